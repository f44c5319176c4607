# SPDX-License-Identifier: Apache-2.0
"""Every identifier that mailbox read shows can be given to --in-reply-to."""
import re

from harness.ber import ia5, printable, tlv


def user(*attributes):
    return tlv(0x60, tlv(0x30, tlv(0x61, printable('XX')), tlv(0x62, printable('ICAO')), *attributes))


STATION = user(tlv(0xa2, printable('BA')), printable('AFTN', 0x83), tlv(0xa6, printable('BAAAZPZX')))
IDENTIFIERS = [  # the user, the local identifier, and whether the text alone is enough
    (tlv(0x60, tlv(0x30)), '17', True), (STATION, '18', True), (b'', 'page 1 of 3', True),
    (STATION, '', False), (b'', 'a_b@c', False), (b'', 'x' * 70, False), (b'', ' 19 ', False),
    (b'', '1 of /S=a/A=b/C=GB/', False)]


def test_a_shown_identifier_is_quoted_unchanged(world, tmp_path):
    mta, content, sent = world.single(), tmp_path / 'content', []

    def shown_after_sending(label, *options):
        mta.ctl('send', '--from', mta.place.user('ann'), '--to', mta.place.user('bob'), *options)
        sent.append(label)
        mta.wait_messages('bob', len(sent))
        return re.search(f'^{label}: +(.*)', mta.run('mailbox', 'read', 'bob', 'last')[1], re.M)[1]

    for name, local, is_plain in IDENTIFIERS:
        heading = tlv(0x31, tlv(0x6b, name, printable(local)))
        content.write_bytes(tlv(0xa0, heading, tlv(0x30, tlv(0xa0, tlv(0x31), ia5('text')))))
        shown = shown_after_sending('Message', '--content', content, '--content-type', '22')
        assert ('#' not in shown) == is_plain and not shown.rstrip().endswith(' of')
        quoted = shown_after_sending('In reply to', '--text', 'thanks', '--in-reply-to', shown)
        assert quoted.split('#')[0] == shown.split('#')[0]
