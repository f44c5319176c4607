# SPDX-License-Identifier: Apache-2.0
"""Wherever an address is asked for, the name of a recipient or an Internet address will do."""
import json

import pytest
from harness.api import Api
from harness.mta import CtlError
from harness.site import Place, site

HERE = Place('london')
GATEWAY = f'{HERE.base}/cn=Configuration/cn=Gateways/cn=Internet'
AT_GATEWAY = 'O=MailGate; P=Acme; A=NetOne; C=XA'
CAROL = f'DDA:RFC-822=carol@example.org; {AT_GATEWAY}'


def dn(name):
    return f'{HERE.base}/cn=Recipients/cn={name}'


@pytest.fixture
def mta(world):
    objects = site(HERE, [])['objects']
    objects[dn('ann')]['display-name'] = 'Ann Smith'
    for name, shown in ('bob', 'Twin'), ('bea', 'Twin'), ('desk@example.org', 'ann'):
        objects[dn(name)] = {'addresses': [HERE.user(name[:3])], 'display-name': shown}
    objects[f'{HERE.base}/cn=Distribution Lists/cn=Sales Team'] = {
        'addresses': [HERE.user('sales')], 'members': ['ann', 'carol@example.org', 'desk@example.org']}
    objects[GATEWAY] = {'domain': 'x400.example.com', 'or-address': AT_GATEWAY}
    objects[f'{GATEWAY}/cn=Aliases/cn=bob'] = {
        'internet-address': 'bob@example.com', 'or-address': HERE.user('bob')}
    return world.mta(HERE, {'objects': objects}).start()


def refusal(mta, *arguments):
    with pytest.raises(CtlError) as refused:
        mta.ctl(*arguments)
    return refused.value.code, str(refused.value)


def test_what_a_text_means(mta):
    def meant(text):
        return Api(mta).get('/v1/address', text=text)

    for text in 'ann', 'ANN', 'ann smith', dn('ann'):
        assert meant(text) == {'address': HERE.user('ann'), 'recipient': dn('ann')}, text
    assert meant('sales-team')['address'] == HERE.user('sales')
    assert meant('desk@example.org')['recipient'] == dn('desk@example.org')
    for text in 'carol@example.org', 'Carol Jones <carol@example.org>', 'mailto:carol@example.org':
        assert meant(text) == {'address': CAROL, 'gateway': GATEWAY}, text
    assert meant(CAROL) == {'address': CAROL}

    for text, why in (('anne', "unknown mailbox, list or contact 'anne'; did you mean ann?"),
                      ('Twin', "'Twin' matches 2 recipients"),
                      ('a b@@c', 'the gateway Internet cannot map')):
        code, said = refusal(mta, 'route', text)
        assert code == 2 and why in said, said

    mta.ctl('send', '--from', 'ann', '--to', 'bob@example.com', '--cc', 'bea', '--text', 'hello')
    mta.wait_messages('bob', 1)
    mta.wait_messages('bea', 1)
    assert mta.ctl('route', 'bob@example.com', '--from', 'Ann Smith')['mailbox'] == dn('bob')
    assert Api(mta).get('/v1/route', address='bea', originator='carol@example.org')['mailbox'] == dn('bea')

    branch = f'{HERE.base} Branch'
    mta.ctl('apply', '-', text_input=json.dumps({'objects': {
        branch: {}, f'{branch}/cn=Recipients/cn=Bea': {'addresses': [HERE.user('beatrix')]}}}).encode())
    assert "'bea' matches 2 recipients" in refusal(mta, 'route', 'bea')[1]


def test_the_configuration_takes_internet_addresses(mta):
    def attribute(name, which):
        return mta.ctl('show', name)[which]

    assert attribute('Sales Team', 'members') == ['ann', CAROL, 'desk@example.org']
    assert mta.ctl('apply', str(mta.seed))['changes'] == []
    mta.ctl('set', 'ann', 'deputy=carol@example.org', 'reject-from=[carol@example.org]')
    assert (attribute('ann', 'deputy'), attribute('ann', 'reject-from')) == (CAROL, [CAROL])
    mta.ctl('set', 'ann', 'reject-from=[dan@example.org, bob, carol@example.org]')
    assert attribute('ann', 'reject-from') == [CAROL.replace('carol', 'dan'), 'bob', CAROL]
    for owner, kept in ('carol@example.org', CAROL), ('desk@example.org', 'desk@example.org'):
        mta.ctl('set', 'Sales Team', f'owner={owner}', 'report-failures-to=owner')
        assert attribute('Sales Team', 'owner') == kept

    mta.ctl('delete', f'{GATEWAY}/cn=Aliases/cn=bob')
    mta.ctl('delete', GATEWAY)
    no_gateway = "'dan@example.org' is an Internet address, but no Internet mail gateway is configured"
    assert f'deputy: {no_gateway}' in refusal(mta, 'set', 'bob', 'deputy=dan@example.org')[1]
    assert no_gateway in refusal(mta, 'send', '--from', 'ann', '--to', 'dan@example.org')[1]


def brief(mta, *arguments):
    code, out, err = mta.run('--brief', *arguments)
    assert code == 0, out + err
    return out


def test_searches_take_a_name_with_hyphens(mta):
    mta.ctl('set', HERE.server, 'archive=true')
    mta.ctl('add', 'mailbox', 'Eva Lang')
    mta.ctl('send', '--from', 'eva-lang', '--to', 'sales-team', '--text', 'now')
    mta.wait_messages('ann', 1)
    later = mta.ctl('send', '--from', 'eva-lang', '--to', 'bob', '--text', 'x', '--deferred', '+2h')['mts-id']
    assert len(mta.ctl('track', '--from', 'eva-lang', '--to', 'sales-team')['messages']) == 1
    for term in 'mailbox:eva-lang', 'from:eva-lang':
        assert mta.ctl('archive', 'list', '--filter', term)
    assert mta.ctl('queue', 'list', '--filter', 'from:eva-lang')['total'] == 1
    assert brief(mta, 'queue', 'list', '--filter', 'from:bea') == 'nothing in the queue matches\n'
    local = later.split(';')[1][:-1]
    assert mta.ctl('queue', 'show', local)['mts-id'] == mta.ctl('queue', 'show', later)['mts-id'] == later
    assert 'not in the queue' in refusal(mta, 'queue', 'show', local[:-1])[1]


def test_a_mailbox_is_given_internet_addresses(mta):
    assert 'add alias' in refusal(mta, 'set', 'bea', 'addresses+=info@example.com')[1]
    assert 'add alias' in refusal(mta, 'add', 'mailbox', 'dan', '--address', 'dan@example.com')[1]
    assert 'did you mean ann' in refusal(mta, 'add', 'alias', 'info@example.com', 'anne')[1]
    assert "'addresses+=S=Info; C=GB'" in refusal(mta, 'add', 'alias', 'S=Info; C=GB', 'bea')[1]
    assert 'uses this alias as the sender' in brief(mta, 'add', 'alias', 'info@example.com', 'bea')
    assert 'outbound mail is unchanged' in brief(mta, 'add', 'alias', 'help@example.com', 'bea')
    assert 'already exists' in refusal(mta, 'add', 'alias', 'help@example.com', 'bob')[1]
    assert mta.ctl('people', 'help@example.com')['internet-address'] == 'info@example.com'
    assert mta.ctl('mailbox', 'list', 'help@example.com') == []
    assert refusal(mta, 'mailbox', 'list', 'carol@example.org')[0] == 1
    assert brief(mta, 'gateway', 'map', 'bea').startswith('Internet address: info@example.com')
    told = brief(mta, 'gateway', 'map', 'ann')
    assert told.startswith('Internet address:') and 'refused' not in told, told

    mta.ctl('delete', 'help@example.com')
    mta.ctl('set', GATEWAY, f'postmaster={HERE.user("bea")}')
    harms = str(mta.ctl('delete', 'bea', '--dry-run')['harms'])
    assert 'its postmaster' in harms and 'alias info@example.com' in harms
    moved = mta.ctl('set', 'bea', 'addresses=' + HERE.user('beatrix'), '--dry-run')
    assert 'alias info@example.com' in str(moved['warnings'])


def test_people_are_shown_an_internet_address_as_such(mta):
    mta.ctl('set', HERE.server, 'archive=true')
    mta.ctl('send', '--from', 'ann', '--to', 'd_n@example.org', '--cc', 'bob', '--text', 'hello')
    mta.wait_messages('bob', 1)
    for command in (['member', 'add', 'sales-team', 'd_n@example.org'],
                    ['set', 'bea', 'deputy=d_n@example.org'], ['people'], ['archive', 'list'],
                    ['mailbox', 'read', 'bob', 'last'], ['export', '--format', 'csv']):
        told = brief(mta, *command).partition('Warning')[0]
        assert 'd_n@example.org' in told and 'RFC-822' not in told, told
    assert 'ann' in brief(mta, 'mailbox', 'list', 'bob')  # The message has no subject.
    assert 'DDA:RFC-822' in mta.run('mailbox', 'read', 'bob', 'last')[1]
    for form in 'csv', 'exchange':
        sheet = brief(mta, 'export', '--format', form).encode()
        assert mta.ctl('import', '-', text_input=sheet)['changes'] == []
