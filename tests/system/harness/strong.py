# SPDX-License-Identifier: Apache-2.0
"""Strong credentials of a bind (X.411), signed and verified by the openssl command."""
import base64
import os
import re
import ssl
import time

from .ber import decode, ia5, integer, oid, tlv

ASYMMETRIC = '2.6.3.6.0'
NULL = b'\5\0'
ALGORITHMS = {
    ('ec', 'sha1'): tlv(0x30, oid('1.2.840.10045.4.1')),
    ('ec', 'sha256'): tlv(0x30, oid('1.2.840.10045.4.3.2')),
    ('ec', 'sha384'): tlv(0x30, oid('1.2.840.10045.4.3.3')),
    ('ec', 'sha512'): tlv(0x30, oid('1.2.840.10045.4.3.4')),
    ('rsa', 'sha256'): tlv(0x30, oid('1.2.840.113549.1.1.11'), NULL),
    ('rsa', 'sha384'): tlv(0x30, oid('1.2.840.113549.1.1.12'), NULL),
    ('rsa', 'sha512'): tlv(0x30, oid('1.2.840.113549.1.1.13'), NULL),
    ('ed25519', None): tlv(0x30, oid('1.3.101.112')),
}


def token(recipient, algorithm=('ec', 'sha256'), domain=b'', ahead=0, kind=1, random=16):
    """What is signed, in DER."""
    when = time.strftime('%y%m%d%H%M%SZ', time.gmtime(time.time() + ahead))
    data = tlv(0xa0, integer(kind, 0x80), tlv(0xa1, tlv(0x03, b'\0', os.urandom(random)))) if random else b''
    return tlv(0x30, ALGORITHMS[algorithm], tlv(0xa3, domain, ia5(recipient)), ia5(when, 0x17), data)


def pkeyutl(certificate, signed, *arguments):
    algorithm = decode(signed)[0].members[0].encoded()
    [digest] = [digest for (_, digest), octets in ALGORITHMS.items() if octets == algorithm]
    (certificate.home / 'token').write_bytes(signed)
    return certificate.openssl('pkeyutl', '-rawin', '-in', 'token', *(['-digest', digest] if digest else []),
                               *arguments)


def credentials(signer, signed, sent=None, shown=None):
    """sent: other octets than those that are signed; shown: another Certificate, or False for none."""
    signature = pkeyutl(signer, signed, '-sign', '-inkey', signer.key)
    whole = tlv(0x30, sent or signed, decode(signed)[0].members[0].encoded(), tlv(0x03, b'\0', signature))
    user, *issuers = map(base64.b64decode, re.findall('BEGIN CERTIFICATE-+([^-]+)',
                                                      (shown or signer).path.read_text()))
    path = tlv(0x30, *(tlv(0x31, issuer) for issuer in issuers)) if issuers else b''
    return tlv(0xa0, tlv(0xa0, oid(ASYMMETRIC, 0x80), tlv(0xa1, whole)),
               b'' if shown is False else tlv(0xa1, user, path))


def verify(bind, signer):
    """Asserts that the decoded argument or result is the signer's. Gives the recipient's name and the
    number of certificates."""
    strong = bind.child(0xa1).child(0xa0)
    kind, value = strong.child(0xa0).members
    signed, algorithm, signature = value.members[0].members
    assert kind.encoded() == oid(ASYMMETRIC, 0x80) and algorithm.value == signed.members[0].value
    (signer.home / 'signature').write_bytes(signature.value[1:])
    pkeyutl(signer, signed.encoded(), '-verify', '-certin', '-inkey', signer.path, '-sigfile', 'signature')
    shown = strong.child(0xa1).members if strong.child(0xa1) else []
    shown[1:] = [cross.members[0] for path in shown[1:] for cross in path.members]
    assert ''.join(ssl.DER_cert_to_PEM_cert(one.encoded()) for one in shown) in ('', signer.path.read_text())
    return signed.child(0xa3).child(0x16).value.decode(), len(shown)
