# SPDX-License-Identifier: Apache-2.0
"""Certificates, made by the openssl command when a test needs them."""
import base64
import os
import pathlib
import ssl
import subprocess
import tempfile
import time

from .ber import ia5, oid, printable, tlv

CURVE = ('ec', '-pkeyopt', 'ec_paramgen_curve:P-256')
AUTHORITY = 'basicConstraints=critical,CA:true'
CONFIG = '''[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
certificate = certificate.pem
private_key = key.pem
default_md = sha256
rand_serial = yes
unique_subject = no
copy_extensions = copy
policy = any
[any]
commonName = supplied
'''


def day(n):
    return time.strftime('%y%m%d%H%M%SZ', time.gmtime(time.time() + n * 86400))


def mta_name(name, country, prmd):
    """The extension with the alternative name of X.402."""
    domain = tlv(0x63, tlv(0x61, printable(country)), tlv(0x62, printable(' ')), printable(prmd))
    other = tlv(0xa0, oid('2.6.5.6.0'), tlv(0xa0, tlv(0x30, domain, ia5(name))))
    return f'subjectAltName=DER:{tlv(0x30, other).hex()}'


def dsa_parameters(directory):
    """For a key that can be read, but that TLS 1.3 has no use for."""
    path = pathlib.Path(directory) / 'dsa'
    subprocess.run(['openssl', 'dsaparam', '-out', path, '2048'], capture_output=True, check=True)
    return path


class Certificate:
    """path: it and its intermediate issuers. Without an issuer it signs itself. days: from today."""

    def __init__(self, directory, name, *extensions, issuer=None, days=(-1, 90), key=CURVE):
        self.home = pathlib.Path(tempfile.mkdtemp(dir=directory))
        self.path, self.key, self.issuer = self.home / 'certificate.pem', self.home / 'key.pem', issuer
        (self.home / 'config').write_text(CONFIG)
        (self.home / 'index').touch()
        request = self.home / 'request'
        self.openssl('req', '-new', '-nodes', '-newkey', *key, '-keyout', self.key, '-subj', f'/CN={name}',
                     '-out', request, *(word for one in extensions for word in ('-addext', one)))
        (issuer or self).ca('-in', request, '-out', self.path, '-notext', '-startdate', day(days[0]),
                            '-enddate', day(days[1]), *([] if issuer else ['-selfsign']))
        if issuer and issuer.issuer:
            self.path.write_text(self.path.read_text() + issuer.path.read_text())

    def openssl(self, *arguments):
        done = subprocess.run(['openssl', *arguments], cwd=self.home, capture_output=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def ca(self, *arguments):
        return self.openssl('ca', '-batch', '-config', 'config', *arguments)

    def issue(self, name, *extensions, **options):
        return Certificate(self.home, name, *extensions, issuer=self, **options)

    def revocation_list(self, *revoked, days=(-1, 7), reason=None, extension=None, number=None):
        """In PEM; what was revoked before stays in it."""
        for certificate in revoked:
            self.ca('-revoke', certificate.path, *(['-crl_reason', reason] if reason else []))
        config = f'{CONFIG}[list]\n{extension or ""}\n'
        if number:
            (self.home / 'number').write_text(f'{number:08X}\n')
            config = config.replace('[own]\n', '[own]\ncrlnumber = number\n')
        (self.home / 'config').write_text(config)
        return self.ca('-gencrl', '-crl_lastupdate', day(days[0]), '-crl_nextupdate', day(days[1]),
                       *(['-crlexts', 'list'] if extension else []))

    def delta_list(self, *revoked, **options):
        """With nothing but these, which it forgets again."""
        index = self.home / 'index'
        before = index.read_text()
        index.write_text('')
        made = self.revocation_list(*revoked, extension='2.5.29.27=critical,ASN1:INTEGER:1', **options)
        index.write_text(before)
        return made

    def attributes(self):
        """Of a stack that shows it, and trusts its issuer."""
        return {'certificate': str(self.path), 'private-key': str(self.key),
                'trust-anchors': str(self.issuer.path)}


def put(path, octets):
    """All at once, so that x400d never reads half of it."""
    path.with_suffix('.new').write_bytes(octets)
    os.rename(path.with_suffix('.new'), path)
    return path


def der(pem):
    return base64.b64decode(b''.join(line for line in pem.splitlines() if not line.startswith(b'-')))


def pkcs7(*certificates):
    files = [word for one in certificates for word in ('-certfile', one.path)]
    return certificates[0].openssl('crl2pkcs7', '-nocrl', '-outform', 'DER', *files)


def pkcs12(one, password='', *options):
    return one.openssl('pkcs12', '-export', '-in', one.path, '-inkey', one.key, '-passout',
                       f'pass:{password}', *options)


def machine_rules(directory, rules):
    """A file for OPENSSL_CONF."""
    text = f'openssl_conf = a\n[a]\nssl_conf = b\n[b]\nsystem_default = c\n[c]\n{rules}\n'
    return put(directory / 'machine', text.encode())


def context(own, anchor, server=False, newest=ssl.TLSVersion.TLSv1_3):
    """For a peer that shows own, if any, and requires a certificate from anchor."""
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if server else ssl.PROTOCOL_TLS_CLIENT)
    made.check_hostname, made.verify_mode, made.maximum_version = False, ssl.CERT_REQUIRED, newest
    made.set_ciphers('DEFAULT:@SECLEVEL=0')  # it may show what x400d must refuse
    made.load_verify_locations(anchor.path)
    if own:
        made.load_cert_chain(own.path, own.key)
    return made
