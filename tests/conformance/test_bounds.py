# SPDX-License-Identifier: Apache-2.0
"""What we make keeps to the constraints of the ASN.1. What others made passes as it is."""
import json
import subprocess

import pytest
from harness import apdu
from harness.ber import bits, ia5, integer, printable, tlv
from harness.mta import HANGS, X400DUMP, CtlError
from harness.tester import ipm

IA5_TEXT = bytes.fromhex('6504 8002 0520')
WITH_EMPTY_SET = tlv(0x65, bits('001', 0x80), tlv(0xa4))  # as earlier releases wrote it
FAULTS = (WITH_EMPTY_SET, printable('too long, and with a _', 0x4a), integer(7, 0x47))


def dump(octets, directory, *options):
    (directory / 'dumped').write_bytes(octets)
    return subprocess.run([X400DUMP, *options, directory / 'dumped'], capture_output=True, text=True,
                          timeout=HANGS, check=True).stdout


def marks(octets, directory, *options):
    """{name of the value: what x400dump says against it}"""
    return {line.split()[0].rstrip(':'): line.partition('  !! ')[2]
            for line in dump(octets, directory, *options).splitlines() if '  !! ' in line}


def test_plain_text_has_no_set_of_extended_types(bed):
    one, _, _ = bed.start()
    ann, tess = bed.user('ann'), one.user('tess')
    bed.iut.send(ann, [tess])
    bed.iut.ctl('probe', '--from', ann, '--to', tess, '--information-type', 'ia5-text')
    got, _, _ = bed.outcome()
    assert [each.envelope.child(0x65).encoded() for each in got] == [IA5_TEXT] * 2


@pytest.mark.parametrize('subject', ['', 'ü' * 300, '件' * 300], ids=['empty', 'accents', 'wide'])
def test_a_subject_is_cut_to_its_bounds(bed, tmp_path, subject):
    one, _, _ = bed.start()
    bed.iut.send(bed.user('ann'), [one.user('tess')], subject)
    [got], _, _ = bed.outcome()
    assert marks(got.octets, tmp_path) == {}
    assert ('extended-subject' in dump(got.octets, tmp_path)) == bool(subject)


@pytest.mark.unrecorded('a name is too long on purpose')
def test_an_identifier_is_quoted_with_a_name_out_of_bounds(bed, tmp_path):
    one, _, _ = bed.start()
    quoted = f'1 of CN={"x" * 65}; C=GB'
    bed.iut.send(bed.user('ann'), [one.user('tess')], 'Re', 'yes', '--in-reply-to', quoted)
    [got], _, _ = bed.outcome()
    assert marks(got.octets, tmp_path) == {'extension-attribute-value': '65 characters, outside SIZE (1..64)'}


def test_a_probe_has_at_most_the_greatest_length(bed):
    one, _, _ = bed.start()
    probe = ('probe', '--from', bed.user('ann'), '--to', one.user('tess'), '--length')
    with pytest.raises(CtlError, match='content-length: X.411 allows at most 2147483647 octets'):
        bed.iut.ctl(*probe, str(2 ** 31))
    assert bed.outcome() == [[], [], []]


@pytest.mark.unrecorded('values are out of bounds on purpose')
def test_values_of_others_are_relayed_and_quoted(bed):
    one, two, _ = bed.start()
    one.send([two.user('bob'), bed.user('nobody')], *FAULTS)
    [report], [relayed], [] = bed.outcome()
    assert all(member in relayed.octets for member in FAULTS)
    assert all(member in report.octets for member in FAULTS[:2])


def test_the_dump_marks_values_and_succeeds(tmp_path):
    content = ipm(heading=[tlv(0xa8, tlv(0x14, b'x' * 129)), printable('1261225182833Z', 0x89)])
    message = apdu.message('/S=a_b/C=GB/', ['/S=x/C=GB/'], 'one', content, more=FAULTS)
    assert marks(message, tmp_path) == {
        'extended-encoded-information-types': '0 items, outside SIZE (1..1024)',
        'content-identifier': '22 characters, outside SIZE (1..16)',
        'priority': '7, outside the named values of Priority',
        'surname': 'octet 2, outside the alphabet of PrintableString',
        'subject': '129 characters, outside SIZE (0..128)',
        'expiry-time': 'outside the syntax YYMMDDhhmm[ss](Z|+hhmm|-hhmm) of UTCTime'}


def test_the_dump_marks_a_password_without_showing_it(tmp_path):
    bind = tlv(0xa1, ia5('m' * 33, 0x80), tlv(0xa1, ia5('s' * 63)))
    text = dump(bind, tmp_path, '--json', '--type', 'bind')
    assert json.loads(text)['constraints'] == ['name  !! 33 characters, outside SIZE (1..32)',
                                               'credentials  !! 63 characters, outside SIZE (0..62)']
    assert 'sss' not in text
