# SPDX-License-Identifier: Apache-2.0
"""The default of body-parts follows from the protocol of the connector."""
import contextlib
import email
import email.policy
import json

import pytest

from harness.api import Api
from harness.ber import integer, oid, tlv
from harness.drop import ORDER, Drop
from harness.p1client import X1984
from harness.site import Place, site
from harness.tester import Tester, ipm

OF_1984 = ['ia5-text', 'teletex', 'bilaterally-defined']
ALL = ['ia5-text', 'teletex', 'general-text', 'file-transfer', 'bilaterally-defined']


class London:
    def __init__(self, world, **changes):
        self.here, self.there = Place('london'), Place('paris', country='FR')
        self.mta = world.mta(self.here, site(self.here, [self.there], **changes)).start()
        self.dn = self.here.connector(self.there)

    def body_parts(self, dn=None):
        shown = Api(self.mta).get(f'/v1/objects{dn or self.dn}', effective=1)['object']
        return {**shown['defaults'], **shown}['body-parts']

    def apply(self, *options, **changes):
        text = json.dumps(site(self.here, [self.there], **changes))
        return self.mta.ctl('apply', '-', *options, text_input=text.encode())


@pytest.fixture(name='london')
def london_fixture(world):
    return London(world)


@pytest.mark.parametrize('changes, expected', [
    (['conformance=1984'], OF_1984), (['downgrade-content=always'], OF_1984),
    (['conformance=1988-x410'], ALL), (['conformance=1984', 'downgrade-content=never'], ALL),
    (['conformance=1984', 'body-parts='], OF_1984),
    (['conformance=1984', 'body-parts=ia5-text'], ['ia5-text'])])
def test_the_default_is_that_of_1984_only_if_contents_are_downgraded(london, changes, expected):
    london.mta.ctl('set', london.dn, *changes)
    assert london.body_parts() == expected


def test_applying_the_same_file_again_changes_nothing(london):
    london.apply(conformance='1984')
    assert london.apply(conformance='1984')['changes'] == []
    assert london.body_parts() == OF_1984


def test_the_default_follows_a_change_of_the_protocol(london):
    london.apply(conformance='1984')
    assert not any('body-parts' in text for text in london.apply()['warnings'])
    assert london.body_parts() == ALL


GREEK = 'Καλημέρα'


@pytest.mark.parametrize('body_parts', ['', ','.join(OF_1984), 'ia5-text,bilaterally-defined'],
                         ids=['default', 'stored', 'narrower'])
def test_text_that_teletex_cannot_hold_keeps_its_letters(world, tmp_path, body_parts):
    london, paris = world.pair(conformance='1984')
    london.ctl('set', london.place.connector(paris.place), f'body-parts={body_parts}')
    order, attachment = bytes(range(256)), tmp_path / 'order.bin'
    attachment.write_bytes(order)
    london.send(london.place.user('ann'), [paris.place.user('bob')], 'Hello', f'{GREEK}\r\n',
                '--attach', attachment)
    [arrived] = paris.wait_messages('bob', 1)

    def part(number):
        return paris.run('mailbox', 'export', 'bob', arrived['entry'], '--part', number, binary=True)[1]

    wrapped = email.message_from_bytes(part(1), policy=email.policy.default)
    assert wrapped.get_content().strip() == GREEK
    assert part(2) == order


ORDERS = {'latin-1.edi': ORDER,
          'greek.edi': ORDER.replace(b'UNOC', b'UNOF').replace(b"+1'", b"+2'"),
          'ascii.csv': b'Miller;1\n',
          'windows.csv': 'Müller – 5 €;1\r\n'.encode('cp1252'),
          'utf-8.csv': '\ufeffŁódź;Καλημέρα\n'.encode(),
          'utf-16.xml': '<?xml version="1.0"?><a>Zürich</a>'.encode('utf-16')}


@pytest.mark.parametrize('send_as', ['text', 'file'])
def test_files_of_a_drop_folder_keep_their_bytes(world, send_as):
    london, paris = world.pair(conformance='1984')
    here = Drop(london, 'ann', {'paris': {'addresses': [paris.place.user('bob')], 'send-as': send_as}})
    for name, octets in ORDERS.items():
        here.put('paris', name, octets)
    here.once()
    arrived = [paris.run('mailbox', 'export', 'bob', one['entry'], '--part', 1, binary=True)[1]
               for one in paris.wait_messages('bob', len(ORDERS))]
    assert sorted(arrived) == sorted(ORDERS.values())


def test_data_in_a_relayed_text_keeps_its_bytes(world):
    here = Place('london')
    source, old = Tester(Place('source'), here), Tester(Place('old', country='DE'), here, X1984)
    mta = world.mta(here, site(here, [(source.place, {}), (old.place, {'conformance': X1984})])).start()
    xml = '<?xml version="1.0" encoding="ISO-8859-1"?><a>Zürich</a>'.encode('latin-1')
    call_off = '51101KUNDE    LIEFERANT0000100002301224Müller'.ljust(128).encode('latin-1')
    with contextlib.closing(source.server), contextlib.closing(old.server):
        for data in ORDER, xml, call_off, ORDERS['utf-16.xml']:
            source.send([old.user('bob')], content=ipm(latin_1_text(data)))
            mta.wait_idle()
            assert [copy.content for copy in old.take()] == [ipm(tlv(0x8e, data))]


def latin_1_text(octets):
    sets = tlv(0xa0, oid('2.6.1.11.11'), tlv(0xa0, tlv(0x31, integer(1), integer(6), integer(100))))
    return tlv(0xaf, sets, tlv(0x28, oid('2.6.1.4.11'), tlv(0xa0, tlv(0x1b, b'\x1b(B\x1b-A' + octets))))


def test_leaving_the_1984_protocol_warns_of_explicit_body_parts(london):
    def warns(*changes):
        return any('body-parts' in text for text in london.mta.ctl('set', london.dn, *changes)['warnings'])

    assert not warns('conformance=1984', f'body-parts={",".join(OF_1984)}')
    assert not warns('conformance=1988-normal', 'body-parts=', '--dry-run')
    assert warns('conformance=1988-normal')
    assert not warns('open-interval=9')


def test_the_warning_does_not_stop_a_file_that_removes_an_object(london):
    mta, mailbox = london.mta, london.here.mailbox('spare')
    mta.ctl('add', 'mailbox', 'spare')
    mta.ctl('set', london.dn, 'conformance=1984', f'body-parts={",".join(OF_1984)}')
    connector = {**mta.ctl('export', '--secrets')['objects'][london.dn], 'conformance': '1988-normal'}
    file = json.dumps({'objects': {london.dn: connector, mailbox: None}}).encode()
    assert any('body-parts' in text for text in mta.ctl('apply', '-', text_input=file)['warnings'])


def test_connection_details_with_the_1984_protocol_set_the_body_parts(london, world, tmp_path):
    berne = Place('berne', country='CH')
    partner = world.mta(berne, site(berne, [london.here], conformance='1984')).start()
    details = tmp_path / 'berne.txt'
    details.write_text(partner.run('partner', berne.connector(london.here))[1])
    details.chmod(0o600)
    london.mta.ctl('add', 'connector', 'to berne', '--from', details, 'remote-mta-password=secret')
    assert london.body_parts(london.here.connector(berne)) == OF_1984
