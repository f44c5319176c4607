# SPDX-License-Identifier: Apache-2.0
"""OpenSSL verifies signed mail in the mailbox, and after a deputy has sent it back to the Internet."""
import email
import subprocess

import pytest

from harness.crossing import SENDER, letter

HEADER = b'Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: '
SEVEN_BIT = HEADER + b'quoted-printable\r\n\r\nGr=C3=BC=C3=9Fe \r\n.\r\n'
EIGHT_BIT = HEADER + '8bit\r\n\r\nGrüße \r\n'.encode()


@pytest.mark.unrecorded('test_gateway_front.py shows what the gateway says')
def test_a_signature_holds_on_both_sides(crossing, tmp_path):
    def openssl(*arguments, given=None):
        return subprocess.run(['openssl', *arguments], input=given, cwd=tmp_path, check=True,
                              stdout=subprocess.PIPE).stdout

    def verified(data, form='SMIME'):
        return openssl('cms', '-verify', '-inform', form, '-CAfile', 'eve.pem', given=data)

    openssl('req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
            '-subj', f'/emailAddress={SENDER}', '-keyout', 'eve.key', '-out', 'eve.pem')
    x = crossing()
    x.mta.ctl('set', 'bob', f'deputy={x.x400("zoe")}')
    cases = [(SEVEN_BIT, []), (EIGHT_BIT, []), (SEVEN_BIT, ['-nodetach']),
             (EIGHT_BIT, ['-nodetach', '-stream'])]
    for count, (content, opaque) in enumerate(cases, 1):
        signed = openssl('cms', '-sign', '-signer', 'eve.pem', '-inkey', 'eve.key', *opaque, given=content)
        header, body = signed.replace(b'\r\n', b'\n').replace(b'\n', b'\r\n').split(b'\r\n\r\n', 1)
        assert x.codes(letter(count, body, header.decode() + '\r\n'), ['ann', 'bob']) == ['250 2.0.0'] * 2

        assert 'Grüße' in x.mta.run('mailbox', 'read', 'ann', 'last')[1]
        saved = tmp_path / f'original{count}'
        x.mta.run('mailbox', 'export', 'ann', 'last', '--part', '2' if opaque else '3',
                  '--output', str(saved))
        assert verified(saved.read_bytes(), 'DER' if opaque else 'SMIME') == content

        back = x.wait_mails(count)[-1].data
        assert back.isascii()
        if content == EIGHT_BIT and not opaque:
            attached = email.message_from_bytes(back).get_payload()[-1]
            assert attached.get_filename() == 'signed.eml'
            back = attached.get_payload(decode=True)
        assert verified(back) == content
