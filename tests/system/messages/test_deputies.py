# SPDX-License-Identifier: Apache-2.0
"""Redirection as originators, readers and operators see it."""
import pytest
from harness.api import Api
from harness.mta import wait_for
from harness.site import Place, site


def start(world, here, others=(), server=None, **mailboxes):
    made = site(here, others, {'ann', 'bob', *mailboxes}, server)
    for name, attributes in mailboxes.items():
        made['objects'][here.mailbox(name)].update(attributes)
    return world.mta(here, made).start()


@pytest.fixture
def mta(world):
    here = Place('london')
    return start(world, here, [(Place('paris'), {'enabled': False, 'reject-from': 'bob'})],
                 {'default-recipients': {'space': here.space, 'to': 'bob'}},
                 cy={'deputy': 'bob', 'accept-from': 'ann'}, di={'deputy': 'ed'}, ed={'deputy': 'di'})


def send(mta, to, *more):
    return mta.ctl('send', '--from', mta.place.user('ann'), '--text', 'hi', '--to', to, *more)['mts-id']


def test_options_of_the_originator(mta):
    bob, cy, nobody = map(mta.place.user, ('bob', 'cy', 'nobody'))
    for options, reason in (([cy], 'deputy'), ([nobody, '--alternate', bob], 'alternate recipient'),
                            ([nobody, '--allow-default'], 'default recipient')):
        send(mta, *options, '--report', 'delivery')
        for reader in ('bob', 'ann'):
            shown = ' '.join(mta.run('mailbox', 'read', reader, 'last')[1].split())
            assert f'Redirected: from {options[0]} ({reason})' in shown
    entry = Api(mta).get(f'/v1/mailboxes{mta.place.mailbox("bob")}/{mta.messages("bob")[0]["id"]}')
    assert [step['intended'] for step in entry['this-recipient']['redirections']] == [cy]
    send(mta, cy, '--no-redirection')
    assert mta.reports('ann')[-1]['results'][0]['diagnostic'] == 26
    status, _, said = mta.run('probe', '--from', bob, '--alternate', bob, '--to', cy)
    assert status and 'must directly follow' in said


def test_an_operator_returns_it_in_spite_of_an_alternate(mta):
    send(mta, Place('paris').user('x'), '--alternate', mta.place.user('bob'))
    mta.ctl('queue', 'return', mta.queue()[0]['id'])
    assert (len(mta.reports('ann')), mta.messages('bob')) == (1, [])


def test_a_copy_that_fails_elsewhere_is_not_reported_to_the_originator(world):
    """It is still queued when its MTA is killed."""
    def outcomes(mta):
        [message] = [row for row in Api(mta).get('/v1/track/search')['items'] if row['mts-id'] == sent]
        return [recipient.get('step', recipient['outcome']) for recipient in message['recipients']]

    here, there = Place('london'), Place('paris', country='FR')
    london = start(world, here, [there], cy={'deputy': there.user('nobody'), 'deliver-to-both': True})
    paris = start(world, there, [here])
    london.ctl('connector', 'pause', 'to paris')
    sent = send(paris, here.user('cy'))
    london.wait_messages('cy', 1)
    london.kill()
    london.start().ctl('connector', 'resume', 'to paris')
    wait_for(lambda: outcomes(london) == ['delivered', 'not-delivered'], 'the report has come back')
    london.wait_idle()
    assert (len(london.entries('cy')), paris.entries('ann')) == (1, [])
    assert 'redirected' not in outcomes(paris)


def test_previews_know_which_mailboxes_are_full(world):
    here = Place('london')
    made = site(here, (), {'ann', 'bob', 'cy', 'di'}, None)
    made['objects'][here.mailbox('cy')].update({'quota': 1, 'deputy': 'di', 'deputy-when': ['full']})
    made['objects'][here.mailbox('di')].update({'quota': 1})
    made['objects'][f'{here.base}/cn=Distribution Lists/cn=all'] = {
        'addresses': [here.user('all')], 'members': ['cy', 'bob']}
    mta = world.mta(here, made).start()
    api = Api(mta)
    for mailbox, obstacle in (('cy', None), ('di', None), ('di', 'full')):
        assert api.get('/v1/route', address=here.user('cy')).get('obstacle') == obstacle
        row = api.get('/v1/expansion', address=here.user('all'))['items'][1]
        assert (row['to'], row['outcome']) == (here.mailbox(mailbox), 'fails' if obstacle else 'mailbox')
        send(mta, here.user('cy'))


def test_route_answer(mta):
    here, api = mta.place, Api(mta)
    ann, bob, cy, di, nobody = map(here.user, ('ann', 'bob', 'cy', 'di', 'nobody'))
    answer = api.get('/v1/route', address=cy, originator=ann)
    assert answer['chosen'] == here.mailbox('bob')
    assert answer['redirections'] == [
        {'mailbox': here.mailbox('cy'), 'why': 'the recipient is away', 'to': bob}]
    assert api.get('/v1/route', address=nobody)['default-recipient'] == bob
    assert [api.get('/v1/route', address=to, originator=bob).get('obstacle')
            for to in (ann, nobody, cy, di, Place('paris').user('x'))] == \
        [None, None, 'restricted', 'circle', 'restricted']
    for question, said in (([di], 'form a loop'), ([cy, '--from', bob], 'does not accept'),
                           ([Place('paris').user('x'), '--from', bob], 'reject-from')):
        status, shown, _ = mta.run('route', *question)
        assert status and said in shown


def test_mistakes_in_the_configuration(mta):
    for *change, said in (('deputy=bbo', "unknown mailbox, list or contact 'bbo'; did you mean bob?"),
                          ('deputy=ann', 'cannot forward to itself'),
                          ('deputy=S=x; Z=1', 'not an O/R address'),
                          ('reject-from=Z=1', 'not an address space'),
                          ('away-from=2030-02-30', 'invalid time'),
                          ('away-from=2030-02-03', 'away-until=2030-02-02', 'must be after')):
        status, _, error = mta.run('set', 'ann', *change)
        assert status and said in error
    assert 'which would be removed' in mta.run('delete', mta.place.mailbox('ed'))[2]


def test_tracking_over_two_mtas(world):
    london, paris = Place('london'), Place('paris')
    first = start(world, london, [paris], cy={'deputy': paris.user('di')})
    start(world, paris, [london], di={'deputy': 'bob'})
    send(first, london.user('cy'), '--report', 'delivery')
    first.wait_reports('ann', 1)
    [message] = [m for m in Api(first).get('/v1/track/search')['items'] if m['kind'] == 'message']
    assert [(r['address'], r['outcome'], r.get('step'), r.get('detail')) for r in message['recipients']] == [
        (london.user('cy'), 'delivered', 'redirected', paris.user('di')),
        (paris.user('di'), 'delivered', 'redirected', paris.user('bob')),
        (paris.user('bob'), 'delivered', None, None)]
