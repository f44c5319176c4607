# SPDX-License-Identifier: Apache-2.0
"""Wherever an address is asked for, the name of a recipient or an Internet address will do."""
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

    for text, why in (('anne', "there is no mailbox, list or contact 'anne'; did you mean ann?"),
                      ('Twin', "'Twin' is the name of 2 recipients"),
                      ('a b@@c', 'the gateway Internet cannot map')):
        code, said = refusal(mta, 'route', text)
        assert code == 2 and why in said, said

    mta.ctl('send', '--from', 'ann', '--to', 'bob@example.com', '--cc', 'bea', '--text', 'hello')
    mta.wait_messages('bob', 1)
    mta.wait_messages('bea', 1)
    assert mta.ctl('route', 'bob@example.com', '--from', 'Ann Smith')['mailbox'] == dn('bob')
    assert Api(mta).get('/v1/route', address='bea', originator='carol@example.org')['mailbox'] == dn('bea')


def test_the_configuration_takes_internet_addresses(mta):
    def attribute(name, which):
        return mta.ctl('show', name)[which]

    assert attribute('Sales Team', 'members') == ['ann', CAROL, 'desk@example.org']
    assert mta.ctl('apply', str(mta.seed))['changes'] == []
    mta.ctl('set', 'ann', 'deputy=carol@example.org', 'reject-from=[carol@example.org]')
    assert (attribute('ann', 'deputy'), attribute('ann', 'reject-from')) == (CAROL, [CAROL])
    for owner, kept in ('carol@example.org', CAROL), ('desk@example.org', 'desk@example.org'):
        mta.ctl('set', 'Sales Team', f'owner={owner}', 'report-failures-to=owner')
        assert attribute('Sales Team', 'owner') == kept

    mta.ctl('delete', f'{GATEWAY}/cn=Aliases/cn=bob')
    mta.ctl('delete', GATEWAY)
    no_gateway = "'dan@example.org' is an Internet address, and there is no gateway to Internet mail"
    assert f'deputy: {no_gateway}' in refusal(mta, 'set', 'bob', 'deputy=dan@example.org')[1]
    assert no_gateway in refusal(mta, 'send', '--from', 'ann', '--to', 'dan@example.org')[1]
