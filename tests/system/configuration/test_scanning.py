# SPDX-License-Identifier: Apache-2.0
"""Exporting held mail as EML, and the guide's script with the real clamscan. The scanner has only signatures
that the test makes for harmless files."""
import email
import gzip
import hashlib
import io
import os
import shlex
import subprocess
import zipfile

import pytest

from harness.api import Api
from harness.ber import ia5, integer, oid, printable, tlv
from harness.mta import HANGS, X400CTL, wait_for
from harness.needs import CLAMSCAN, ROOT
from harness.paged import paged_site
from harness.tester import ipm

pytestmark = pytest.mark.unrecorded('some contents are malformed')

BY_HASH = b'a harmless file that is known by its hash\n' + bytes(range(256))
BY_BEGINNING = b'HARMLESS-MARKED-FILE' + bytes(range(256))
SCRIPT = b'echo a harmless script\necho that is known by its hash\n'
CLEAN = bytes(range(256))
TEXT = tlv(0xa0, tlv(0x31), ia5('See the file.'))


def attached(data):
    return ipm(TEXT, tlv(0x8e, data))


def text_part(data):
    return tlv(0xa0, tlv(0x31), tlv(0x16, data))


def mime_part(media_type, data):
    parameters = tlv(0x30, ia5(media_type), tlv(0x30), tlv(0x30))
    return tlv(0xaf, tlv(0xa0, oid('1.3.6.1.7.1.2.2.1'), tlv(0xa0, parameters)),
               tlv(0x28, oid('1.3.6.1.7.1.2.1.1'), tlv(0xa0, tlv(0x04, data))))


def forwarded(content):
    return ipm(tlv(0xa9, tlv(0x31), b'\x30' + content[1:]))


def forwarded_often(content, times):
    for _ in range(times):
        content = forwarded(content)
    return content


def non_receipt(*returned):
    fields = [integer(0, 0x80), integer(0, 0x81), *(b'\xa3' + content[1:] for content in returned)]
    return tlv(0xa1, tlv(0x6b, printable('ipm-1')), tlv(0xa0, tlv(0xa0, *fields)))


NATIONAL = ipm(TEXT, tlv(0xa7, tlv(0x04, BY_HASH)))
SCRIPTS = [ipm(text_part(SCRIPT)), forwarded(ipm(TEXT, text_part(SCRIPT))),
           ipm(TEXT, mime_part('message/delivery-status', SCRIPT))]
UNCONVERTIBLE = [NATIONAL, forwarded(NATIONAL), BY_HASH, non_receipt(attached(BY_HASH))]


@pytest.fixture
def s(world):
    with paged_site(world) as site:
        site.mta.ctl('add', 'rule', 'Inspect', 'to:bob', '--hold')
        yield site


def hold(s, content):
    return s.paris.send([s.mta.place.user('bob')], content=content)


def export(mta, *options):
    """Removes the only item. Returns the exit status and the output."""
    [item] = mta.queue()
    done = mta.run('queue', 'export', item['item'], '--format', 'eml', *options)
    mta.ctl('queue', 'delete', item['item'])
    return done


def parts(eml):
    return [part.get_payload(decode=True) for part in email.message_from_string(eml).walk()]


def test_a_complete_export_has_every_part_or_fails(s):
    for content in attached(BY_HASH), forwarded(attached(BY_HASH)):
        hold(s, content)
        assert BY_HASH in parts(export(s.mta, '--complete')[1])
    hold(s, non_receipt())
    assert export(s.mta, '--complete')[0] == 0
    for content in UNCONVERTIBLE:
        hold(s, content)
        status, output, error = export(s.mta, '--complete')
        assert (status, output) == (1, '') and 'cannot be converted' in error
        hold(s, content)
        assert '.ber' in export(s.mta)[1]


def test_a_complete_export_has_the_exact_bytes_of_parts_that_the_conversion_changes(s):
    def exported(content):
        hold(s, content)
        eml = email.message_from_string(export(s.mta, '--complete')[1])
        return [part.get_payload(decode=True) for part in eml.walk()
                if part['Content-Transfer-Encoding'] == 'base64']

    for content in SCRIPTS:
        assert SCRIPT in exported(content)
    fields = b'RFC-822-Headers:\r\nReceived: the conversion drops this field\r\n'
    assert fields in exported(ipm(text_part(fields), TEXT))
    entity = b'MIME-Version: 1.0\r\nContent-Type: a/b\r\nContent-Transfer-Encoding: base64\r\n\r\nZmlsZQ=='
    assert exported(ipm(text_part(entity))) == [entity, b'file']
    assert exported(attached(BY_HASH)).count(BY_HASH) == 1


def test_a_complete_export_has_as_many_nested_messages_as_an_ordinary_one(s):
    hold(s, forwarded_often(attached(BY_HASH), 16))
    assert BY_HASH in parts(export(s.mta, '--complete')[1])
    hold(s, forwarded_often(attached(BY_HASH), 17))
    assert 'cannot be converted' in export(s.mta, '--complete')[2]


def test_other_items_and_mistakes(s, tmp_path):
    hold(s, NATIONAL)
    item = s.mta.queue()[0]['item']
    assert s.mta.run('queue', 'export', item, '--output', tmp_path / 'ber')[0] == 0
    assert (tmp_path / 'ber').read_bytes() == NATIONAL
    status, _, error = s.mta.run('queue', 'export', item, '--output', tmp_path / 'raw.eml')
    assert status == 0 and 'add --format eml' in error
    assert (tmp_path / 'raw.eml').read_bytes() == NATIONAL
    assert 'add --format eml' not in s.mta.run('queue', 'export', item, '--format', 'eml',
                                               '--output', tmp_path / 'converted.eml')[2]
    assert 'requires --format eml' in s.mta.run('queue', 'export', item, '--complete')[2]
    assert 'invalid item number' in s.mta.run('queue', 'export', 'last')[2]
    s.mta.ctl('queue', 'delete', item)
    assert Api(s.mta).ask('GET', f'/v1/queue/{item}/eml').status == 404
    s.mta.ctl('set', 'to paris', 'schedule=remote-initiated', 'two-way-alternate=true')
    s.mta.ctl('probe', '--from', 'ann', '--to', s.paris.user('tess'))
    assert 'cannot be converted' in export(s.mta)[2]


def test_an_original_does_not_hide_the_parts_that_were_made_from_it(crossing):
    x = crossing()
    x.mta.ctl('add', 'rule', 'Inspect', 'to:ann', '--hold')
    for options, has_text in ([], False), (['--complete'], True):
        mail = f'From: zoe@example.org\r\nContent-Type: text/html\r\n\r\n<p><b>{has_text}</b></p>\r\n'
        assert x.codes(mail.encode(), ['ann']) == ['250 2.0.0']
        eml = export(x.mta, *options)[1]
        assert 'text/html' in eml and ('text/plain' in eml) == has_text


def encrypted_zip():
    """Only the flag is set, in the local header and in the central directory."""
    file = io.BytesIO()
    with zipfile.ZipFile(file, 'w') as archive:
        archive.writestr('secret', CLEAN)
    data = bytearray(file.getvalue())
    data[6] = data[data.index(b'PK\1\2') + 8] = 1
    return bytes(data)


def nested_too_deeply(data):
    for _ in range(30):
        data = gzip.compress(data)
    return data


@pytest.mark.needs('clamscan')
def test_the_recipe_with_clamscan(s, tmp_path):
    def run_recipe():
        script = (ROOT / 'docs/guide/rules.md').read_text().split('#!/bin/sh')[1].split('```')[0]
        functions = (f'x400ctl() {{ {X400CTL} --socket {s.mta.socket} "$@"; }}\n'
                     f'clamscan() {{ {shlex.quote(str(CLAMSCAN))} --database={signatures} "$@"; }}\n')
        subprocess.run(['sh', '-c', functions + script], timeout=HANGS, check=True,
                       env={**os.environ, 'TMPDIR': str(tmp_path)})

    def held():
        return sorted(item['content-length'] for item in s.mta.queue() if item['state'] == 'held')

    signatures = tmp_path / 'signatures'
    signatures.mkdir()
    clean = [ipm(), attached(CLEAN), attached(gzip.compress(CLEAN)), non_receipt()]
    known = [*map(attached, (BY_HASH, BY_BEGINNING, gzip.compress(BY_HASH))), forwarded(attached(BY_HASH)),
             ipm(tlv(0x8e, BY_HASH)), *SCRIPTS, forwarded_often(attached(BY_HASH), 12)]
    unscannable = [*UNCONVERTIBLE, attached(encrypted_zip()), attached(nested_too_deeply(BY_HASH))]
    for content in unscannable + known + clean:
        hold(s, content)
    run_recipe()  # Without signatures, the scanner fails.
    assert held() == sorted(map(len, unscannable + known + clean))

    (signatures / 'own.hsb').write_text(''.join(f'{hashlib.sha256(file).hexdigest()}:{len(file)}:Own.Hash\n'
                                                for file in (BY_HASH, SCRIPT)))
    (signatures / 'own.ndb').write_text(f'Own.Beginning:0:0:{BY_BEGINNING[:20].hex()}\n')
    run_recipe()
    wait_for(lambda: len(s.mta.queue()) == len(held()), 'the deliveries and reports')
    assert held() == sorted(map(len, unscannable))
    assert sorted(entry['content-length'] for entry in s.mta.messages('bob')) == sorted(map(len, clean))
    assert len(s.paris.take()) == len(known)
