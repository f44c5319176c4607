# SPDX-License-Identifier: Apache-2.0
"""Distribution lists as operators and users see them; the protocol is in tests/conformance."""
import pytest
from harness.api import Api
from harness.mta import CtlError
from harness.site import Place, site


@pytest.fixture
def mta(world):
    here, far = Place('london'), Place('paris', country='FR')
    objects = site(here, [far], schedule='never')['objects']
    lists = {'all': {'members': ['sales', 'ann', here.user('typo'), 'board'], 'owner': 'bob'},
             'sales': {'members': ['bob', here.user('ann'), far.user('luc'), 'all']},
             'board': {'members': ['bob'], 'accept-from': ['bob']}}
    for name, attributes in lists.items():
        objects[f'{here.base}/cn=Distribution Lists/cn={name}'] = {
            'addresses': [here.user(name)], **attributes}
    return world.mta(here, {'objects': objects}).start()


def surname(address):
    return address.split('S=')[1].split('/')[0]


def test_what_an_address_expands_to(mta):
    api, user = Api(mta), mta.place.user
    assert [row['members'] for row in api.get('/v1/lists')] == [4, 1, 4]
    answer = api.get('/v1/expansion', address=user('all'), originator=user('ann'))
    assert [(surname(row['address']), row.get('list', '').split('=')[-1], row['outcome'])
            for row in answer['items']] == [
        ('all', '', 'list'), ('sales', 'all', 'list'), ('ann', 'all', 'mailbox'), ('typo', 'all', 'fails'),
        ('board', 'all', 'fails'), ('bob', 'sales', 'mailbox'), ('ann', 'sales', 'repeated'),
        ('luc', 'sales', 'connector'), ('all', 'sales', 'loop')]
    assert mta.ctl('list', 'all', '--from', user('ann')) == answer
    assert [row['address'] for row in mta.ctl('list', user('all'), '--failing')['items']] == [user('typo')]
    assert '2 delivered here, 1 sent on, 1 failing' in mta.run('list', 'all')[1]
    route = api.get('/v1/route', address=user('board'))
    assert route['chosen'] == route['list'] and route['list'].endswith('cn=board')
    assert 'accept-from' in api.get('/v1/route', address=user('board'), originator=user('ann'))['no-route']
    for wrong, text in ((('list', 'nobody'), '"unknown mailbox, list or contact'),
                        (('list', 'X=1'), 'address: '),
                        (('set', 'sales', 'owner=all'), 'is a list'),
                        (('set', 'sales', 'report-failures-to=owner'), 'owner: required when')):
        with pytest.raises(CtlError, match=text):
            mta.ctl(*wrong)


def test_readers_and_tracking_see_the_lists(mta):
    api, user = Api(mta), mta.place.user
    send = ('send', '--from', user('ann'), '--to', user('all'), '--text', 'hello')
    mts_id = mta.ctl(*send)['mts-id']
    [message], [report] = mta.messages('bob'), mta.reports('bob')
    entry = api.get(f'/v1/mailboxes{mta.place.mailbox("bob")}/{message["id"]}')
    assert [step['address'] for step in entry['expansion-history']] == [user('all'), user('sales')]
    assert mta.run('mailbox', 'read', 'bob', message['id'])[1].count('Via list:') == 2
    assert 'Your list:' in mta.run('mailbox', 'read', 'bob', report['id'])[1]
    [tracked] = api.get('/v1/track/search', filter='outcome:expanded')['items']
    assert {surname(r['address']): r['outcome'] for r in tracked['recipients']} == {
        'all': 'member-failed', 'sales': 'pending', 'ann': 'delivered', 'bob': 'delivered',
        'typo': 'not-delivered', 'board': 'not-delivered', 'luc': 'pending'}
    assert 'distributed' in [record['action'] for record in api.get('/v1/track', **{'mts-id': mts_id})]

    mta.ctl(*send, '--no-lists')
    assert mta.reports('ann')[-1]['results'][0]['diagnostic'] == 28 and len(mta.messages('bob')) == 1
