# SPDX-License-Identifier: Apache-2.0
"""Military messages (P772) are read and shown (docs/reference/military.md)."""
import re
import subprocess

import pytest

from harness.apdu import orname
from harness.ber import ia5, integer, oid, printable, tlv
from harness.mta import BUILD
from harness.tester import ipm
from agents.test_x400ua import Person
from messages.test_labels import CMS, SECRET, label, submit

MMHS = '1.3.26.0.4406.0'
P772 = f'{MMHS}.4.1'
FIELDS = (
    (0, integer(4), 'precedence', 'flash'),
    (1, integer(19), 'copy-precedence', '19'),
    (2, tlv(0x31, integer(3, 0x80), tlv(0x81, b'BLUE TIDE')), 'type', 'drill: BLUE TIDE'),
    (4, tlv(0x30, tlv(0x31, tlv(0x80, b'Depot')), tlv(0x31, orname('/S=Yard/ADMD=X/C=GB/'))), 'exempted',
     'Depot\nS=Yard; A=X; C=GB'),
    (5, tlv(0x17, b'2701010025+0100'), 'dtg', '312325Z DEC 26'),
    (6, tlv(0x31, tlv(0xa0, printable('ABC'), printable('XYZ'))), 'sics', 'ABC XYZ'),
    (7, tlv(0x30, printable('BY HAND'), printable('AT ONCE')), 'handling', 'BY HAND\nAT ONCE'),
    (8, tlv(0x30, printable('ANSWER')), 'instructions', 'ANSWER'),
    (10, printable('LOG 4'), 'reference', 'LOG 4'),
    (11, tlv(0x30, tlv(0x31, integer(1, 0x80), tlv(0x81, b'PILOT'))), 'other-recipients', 'copy: PILOT'),
    (14, printable('NORTH PIER'), 'plad', 'NORTH PIER'))


def heading(*fields):
    return [tlv(0xaf, *(tlv(0x30, oid(f'{MMHS}.2.{arc}'), value) for arc, value, *_ in fields))]


def part(arc, data):
    return tlv(0xaf, tlv(0x28, oid(f'{MMHS}.7.{arc}'), tlv(0xa0, data)))


def signed(content):
    within = tlv(0x30, oid(P772), tlv(0xa0, tlv(0x24, tlv(4, content[:9]), tlv(4, content[9:]))))
    data = tlv(0x30, integer(3), tlv(0x31), within, tlv(0x31))
    return tlv(0x30, oid('1.2.840.113549.1.7.2'), tlv(0xa0, data))


EARLIER = ipm(heading=heading((0, integer(2)), (2, integer(1)), (6, b''), (9, integer(5)), (18, b''),
                              (17, tlv(0x30, label(SECRET, tag=0xa0)))))
ORDER = ipm(part(0, tlv(0x80, b'OPER/ONE//\r\n')), part(0, tlv(0xa1, ia5('OPER/TWO//'), ia5('AKNLDG/NO//'))),
            part(9, b'\x30' + EARLIER[1:]), part(0, integer(1)), heading=heading(*FIELDS))


@pytest.mark.unrecorded('some fields are malformed')
@pytest.mark.parametrize('kind, content', [(P772, ORDER), (CMS, signed(ORDER))], ids=['plain', 'signed'])
def test_every_reader_shows_it(office, tmp_path, kind, content):
    mta = office.start().mta
    submit(mta, office.user('bob'), content=content, **{'content-type': kind})
    mta.wait_messages('bob', 1)
    assert mta.run('mailbox', 'export', 'bob', 'last', binary=True)[1] == content
    sets = mta.run('mailbox', 'export', 'bob', 'last', '--part', 2)[1]
    assert sets.split() == ['OPER/TWO//', 'AKNLDG/NO//']
    file = tmp_path / 'content'
    file.write_bytes(content)
    dump = subprocess.check_output([BUILD / 'src/prog/x400dump/x400dump', '--content', file], text=True)
    assert kind == CMS or ('flash (4)' in dump and 'setOriented' in dump)
    bob = Person(tmp_path / 'bob', f'{office.address}:{office.port}', office.user('bob'))
    entries = mta.ctl('mailbox', 'read', 'bob', 'last', '--peek'), bob.json('receive', 'in', '--count', 1)[0]
    for entry in entries:
        assert entry['military'] == {key: words for _, _, key, words in FIELDS}
        assert entry['content-security-label'] == 'SECRET'
    for shown in dump, *(entry['text'] for entry in entries):
        lines = {re.sub(' +', ' ', line).strip() for line in shown.splitlines()}
        assert {'Precedence: flash', 'DTG: 312325Z DEC 26', 'SICs: ABC XYZ', 'AT ONCE', 'OPER/ONE//',
                'AKNLDG/NO//', 'Precedence: priority', 'Extension: message-type', 'Label: SECRET',
                'Extension: codress-message', f'Extension: {MMHS}.2.18'} <= lines
        assert ('Signature: not checked' in lines) == (kind == CMS) and 'part cannot be read' in shown
    forwarding = mta.run('send', '--from', 'ann', '--to', 'bob', '--forward', file)
    assert forwarding[0] == (0 if kind == P772 else 2), forwarding
