# SPDX-License-Identifier: Apache-2.0
"""A report reaches the status of the right recipient, however the reporting MTA spells it."""
import random

import pytest

from harness import apdu
from harness.api import Api
from harness.application import Application
from harness.ber import bits, integer, printable, tlv
from harness.console import Console, trust
from harness.drop import Drop
from harness.mta import wait_for
from harness.p1client import NORMAL, X1984
from harness.site import Place, site
from harness.tester import WANTS_REPORT, Tester
from recovery.test_damage import sql

pytestmark = pytest.mark.unrecorded('the reports have unusual values')

# Several of these users differ only in case, or in an attribute that a report may drop.
USERS = ['S=van Dam', 'S=VAN DAM', 'S=vanDam', 'G=Jo/S=van Dam', 'CN=van Dam', 'CN=Order Desk',
         'DD.ID=1/S=van Dam', 'DD.ID=2/S=van Dam', 'DD.ID=3/DD.Plant=West 2/S=Sales']


class Partner:
    def __init__(self, application, tester):
        self.application, self.tester, self.mta = application, tester, application.console.mta
        self.is_1984 = tester.mode == X1984

    def address(self, user):
        return self.tester.user('x').replace('S=x', user)

    def send(self, *users):
        sent = self.application.send(to=[self.address(user) for user in users], text='t', report='delivery')
        wait_for(lambda: set(self.application.statuses(sent)) == {'sent'}, 'the message is relayed')
        return sent

    def transfer_report(self, sent, name, number, delivered=False, domain=None, intended=None, via_list=None):
        """`name` is a user, or the contents of an encoded O/R name."""
        ann, me = self.mta.place.user('ann'), self.tester.user('mta')
        outcome = tlv(0xa0, apdu.utc(tag=0x80)) if delivered else tlv(0xa1, integer(1, 0x80))
        result = tlv(0x31, self.name(0xa0, name), integer(number, 0x81), bits(WANTS_REPORT, 0x82),
                     tlv(0xa3, apdu.utc(tag=0x80), tlv(0xa1, outcome)),
                     self.name(0xa4, intended) if intended else b'')
        envelope = [apdu.mts_id(me, next(self.tester.local_ids)), apdu.orname(ann), apdu.trace(me)]
        if via_list and not self.is_1984:
            history = [tlv(0x30, apdu.orname(one), apdu.utc()) for one in (ann, self.address(via_list))]
            envelope.append(tlv(0xa1, apdu.extension(30, tlv(0x30, *history))))
        self.tester.transfer(tlv(apdu.REPORT, tlv(0x31, *envelope),
                                 tlv(0x31, apdu.mts_id(domain or ann, sent['id']), tlv(0xa0, result))))

    def report(self, sent, *arguments, **options):
        self.transfer_report(sent, *arguments, **options)
        return self.application.statuses(sent)

    def name(self, tag, name):
        return tlv(tag, name if isinstance(name, bytes) else apdu.oraddress(self.address(name)))

    def outcomes(self, local_id):
        [message] = Api(self.mta).get('/v1/track/search', mts_id=local_id)['items']
        return [recipient['outcome'] for recipient in message['recipients']]


@pytest.fixture(name='partner', params=[NORMAL, X1984])
def partner_fixture(request, world):
    here = Place('london')
    tester = Tester(Place('paris', country='FR'), here, request.param)
    mta = trust(world.mta(here, site(here, [tester.place], conformance=request.param))).start()
    console = Console(mta, tls=False).start()
    try:
        yield Partner(Application.create(console, 'ann'), tester)
    finally:
        tester.server.close()
        console.stop()


def respell_values(address, chance):
    def respell(key, value):
        value = chance.choice([str, str.upper, str.lower, str.swapcase])(value)
        if key == 'C':
            return value
        spaces = ' ' * chance.randint(1, 2)
        return chance.choice(['', ' ']) + spaces.join(value.split()) + chance.choice(['', ' '])

    return {key: respell(key, value) for key, value in apdu.address_parts(address).items()}


def as_text(parts):
    return '/'.join(f'{key}={value}' for key, value in parts.items())


def respell_name(address, chance, is_1984):
    """Changes case, spaces, string types and the form of the common name, and reorders or drops DDAs."""
    def extension(number, value):
        return tlv(0x30, integer(number, 0x80), tlv(0xa1, value))

    parts, extensions = respell_values(address, chance), []
    ddas = [(key[3:].swapcase(), value) for key, value in parts.items()
            if key.startswith('DD.') and chance.random() < 0.7]
    if name := parts.get('CN'):
        forms = [extension(1, printable(name)), extension(2, printable(name, 0x14)),
                 extension(24, tlv(0x31, tlv(0x1e, name.encode('utf-16-be'))))]
        if is_1984 or chance.random() < 0.25:
            ddas.append((chance.choice(['Common', 'COMMON']), name))
        else:
            extensions.append(chance.choice(forms))
    if not is_1984 and chance.random() < 0.5:  # The teletex form replaces or accompanies the printable one.
        extensions.append(extension(3, printable(chance.choice([parts.pop, parts.get])('O'), 0x14)))
    chance.shuffle(ddas)
    encoded = [tlv(0x30, printable(key), printable(value)) for key, value in ddas]
    return (apdu.oraddress(as_text(parts)) + (tlv(0x30, *encoded) if ddas else b'') +
            (tlv(0x31, *extensions) if extensions else b''))


def test_a_respelled_report_changes_only_the_status_of_its_recipient(partner):
    for seed in range(4):
        chance = random.Random(seed)
        users = chance.sample(USERS, len(USERS))
        sent, expected = partner.send(*users), ['sent'] * len(users)
        for i in chance.sample(range(len(users)), len(users)):
            name = respell_name(partner.address(users[i]), chance, partner.is_1984)
            domain = as_text(respell_values(partner.mta.place.user('ann'), chance))
            actual, intended = chance.choice([(name, None), (name, None), (name, name), (f'S=New{i}', name)])
            expected[i] = chance.choice(['delivered', 'not-delivered'])
            statuses = partner.report(sent, actual, i + 1, expected[i] == 'delivered', domain, intended)
            assert statuses == expected, (seed, users[i], name)
        assert 'sent' not in partner.outcomes(sent['id'])


def test_wrong_numbers_list_members_and_old_records(partner):
    sent = partner.send('S=One', 'S=Team', 'S=Three')
    assert partner.report(sent, 'S=One', 1, domain=partner.address('S=x')) == ['sent'] * 3
    assert partner.report(sent, 'S=THREE', 1) == ['sent', 'sent', 'not-delivered']
    # On a 1984 link, the first member cannot be told from the target of an alias.
    team = 'not-delivered' if partner.is_1984 else 'member-failed'
    for member, status in ('S=Member1', team), ('S=Member2', 'member-failed'):
        assert partner.report(sent, member, 2, via_list='S=Team') == ['sent', status, 'not-delivered']
    assert partner.report(sent, 'S=Alias', 1) == ['not-delivered', 'member-failed', 'not-delivered']
    if not partner.is_1984:
        other = partner.send('S=One', 'S=Team')
        assert partner.report(other, 'S=Renumbered', 1, via_list='S=Team') == ['sent', 'member-failed']

    partner.mta.stop()
    assert sql(partner.mta, """UPDATE track SET detail = json_remove(CAST(detail AS TEXT), '$.recipient',
                               '$.list-member', '$.via-list')
                               WHERE action LIKE 'reported-%' RETURNING 1""")
    partner.mta.start()
    assert partner.application.statuses(sent) == ['sent', 'sent', 'not-delivered']


def test_a_report_with_further_attributes(partner):
    sent = partner.send('S=Dam', 'G=Jo/S=Dam', 'S=Desk')
    assert partner.report(sent, 'G=Jo/S=Dam', 1) == ['sent', 'not-delivered', 'sent'], 'renumbered'
    assert partner.report(sent, 'G=Al/S=Dam', 1, True) == ['delivered', 'not-delivered', 'sent'], 'completed'
    assert partner.report(sent, 'G=Night/S=Desk', 3, True, intended='S=Desk')[2] == 'delivered'
    assert partner.outcomes(sent['id'])[2:] == ['delivered', 'delivered']


def test_recipient_numbers_of_a_message_from_another_mta(partner):
    users = [partner.mta.place.user('x').replace('S=x', f'DD.ID={n}/S=Desk') for n in range(3)]
    partner.tester.send([apdu.To(users[0], indicators='00101000'), *users[1:]])
    sent = {'id': f'{partner.tester.place.name}.1'}
    assert partner.outcomes(sent['id']) == ['not-delivered'] * 2
    partner.transfer_report(sent, apdu.oraddress(users[1]), 2, True, partner.address('S=x'))
    assert partner.outcomes(sent['id']) == ['delivered', 'not-delivered']


def test_x400drop_and_a_search_recognise_a_respelled_identifier(partner):
    drop = Drop(partner.mta, 'ann', {'one': partner.address('S=One')})
    drop.put('one', 'order', b'ORDER')
    [status] = drop.once().statuses('one')
    domain = partner.mta.place.user('ann').replace('ADMD= ', 'ADMD=').replace('GB', 'gb')
    partner.transfer_report({'id': status['mts-id'].split(';')[1][:-1]}, 'S=ONE', 1, domain=domain)
    assert drop.once().states('one') == ['not-delivered']
    [found] = Api(partner.mta).get('/v1/track/search', filter='outcome:not-delivered')['items']
    assert found['mts-id'] == status['mts-id']
