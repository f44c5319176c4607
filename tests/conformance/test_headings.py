# SPDX-License-Identifier: Apache-2.0
"""Interpersonal messages (X.420): what a tester finds in ours, and what a reader sees of a tester's."""
import re

import pytest
from harness.apdu import orname
from harness.ber import bits, decode, oid, printable, tlv
from harness.received import address, flags, text
from harness.tester import ipm

element = pytest.mark.element


@element('IP-message identification', 'Originator indication', 'Primary and copy recipients indication',
         'Blind copy recipient indication', 'Subject indication', 'Replying IP-message indication',
         'Obsoleting indication', 'Cross-referencing indication', 'Importance indication',
         'Sensitivity indication', 'Reply request indication', 'Receipt notification request indication',
         'Non-receipt notification request indication', 'Forwarded IP-message indication', 'Multi-part body',
         'Typed body')
def test_composed(bed, tmp_path):
    one, two, three = bed.start()
    (tmp_path / 'earlier').write_bytes(ipm())
    bed.iut.send(bed.user('ann'), [one.user('to')], 'Lunch', 'At noon?', '--cc', two.user('cc'),
                 '--bcc', three.user('blind'), '--in-reply-to', 'asked', '--obsoletes', 'old',
                 '--related', 'menu', '--importance', 'high', '--sensitivity', 'private', '--receipt',
                 '--non-receipt', '--reply-requested', '--forward', tmp_path / 'earlier')
    [got], [_], [blind] = bed.outcome()
    heading, body = decode(got.content)[0].members
    assert text(heading.child(0x6b).child(0x13)) and text(heading.child(0xa8)) == 'Lunch'
    assert [address(heading.child(tag).find(0x60)) for tag in (0xa0, 0xa2, 0xa3)] == [
        bed.user('ann'), one.user('to'), two.user('cc')]
    assert [text(heading.child(tag)) for tag in (0xa5, 0xa6, 0xa7)] == ['asked', 'old', 'menu']
    assert [heading.child(tag).number() for tag in (0x8c, 0x8d)] == [2, 2]
    [specifier] = heading.child(0xa2).members
    assert flags(specifier.child(0x81)) == '11000000' and specifier.child(0x82).number()
    assert [part.tag for part in body.members] == [0xa0, 0xa9]
    assert body.members[1].child(0x30).value == decode(ipm())[0].value
    assert b'blind' not in got.octets and blind.responsible == [three.user('blind')]


@element('Authorizing users indication', 'Auto-forwarded indication', 'Body part encryption indication',
         'Expiry date indication', 'Incomplete copy indication', 'Language indication')
def test_shown(bed):
    one, _, _ = bed.start()
    languages = tlv(0x30, oid('2.6.1.5.1'), tlv(0x31, printable('fr')))
    heading = [tlv(0xa1, tlv(0x31, orname(one.user('chief')))), printable('300615120000Z', 0x89),
               tlv(0x8e, b'\xff'), tlv(0xaf, tlv(0x30, oid('2.6.1.5.0')), languages)]
    encrypted = tlv(0xa8, tlv(0x31, tlv(0x30, oid('1.2.840.113549.1.1.1'))), bits('10101010', 0x03))
    one.send([bed.user('ann')], content=ipm(encrypted, heading=heading))
    read = bed.iut.ctl('mailbox', 'read', 'ann', 'last')['text']
    for line in ('Authorized by: +S=chief', 'Expires: +2030-06-15 12:00', 'Forwarded: +automatically',
                 'incomplete.copy', r'language.*\bfr\b', 'encrypted'):
        assert re.search(line, read, re.I), line
