# SPDX-License-Identifier: Apache-2.0
"""OpenLDAP's server on loopback, with TLS, and entries for it below o=example."""
import base64
import contextlib
import subprocess

from .mta import HANGS, wait_for
from .pki import Certificate
from .site import free_port

SECRET = 'open sesame'
CONFIG = """
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
include /etc/ldap/schema/nis.schema
include /etc/ldap/schema/dyngroup.schema
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
allow bind_anon_dn
TLSCertificateFile {own.path}
TLSCertificateKeyFile {own.key}
database mdb
maxsize 1000000000
dbnosync
suffix o=example
rootdn o=example
rootpw root
directory {home}
limits dn.exact=cn=reader,o=example size.prtotal=unlimited
access to attrs=employeeType by dn.exact=cn=blind,o=example none by * read
access to dn.exact=cn=blind,o=example attrs=objectClass by * none
access to * by * read
{more}
"""


def entry(rdn, **attributes):
    pairs = [(name, value) for name, values in {'dn': f'{rdn},o=example', **attributes}.items()
             for value in (values if isinstance(values, list) else [values])]
    return ''.join(f'{name}:: {base64.b64encode(value.encode()).decode()}\n' if value else f'{name}:\n'
                   for name, value in pairs) + '\n'


def person(uid, **more):
    return entry(f'uid={uid}', **{'objectClass': ['inetOrgPerson', 'extensibleObject'], 'uid': uid, 'sn': uid,
                                  'cn': uid.title(), 'employeeType': 'x400', 'userPassword': SECRET, **more})


def group(cn, *members, **more):
    return entry(f'cn={cn}', objectClass=['groupOfNames', 'extensibleObject'], cn=cn,
                 member=[f'{m},o=example' for m in members], **{'businessCategory': 'x400', **more})


class Slapd(contextlib.AbstractContextManager):
    """days: the validity of its certificate. more: further lines for its database. host: the address
    of its TLS port."""

    def __init__(self, home, days=(-1, 90), more='', host='127.0.0.1'):
        home.mkdir()
        self.ca = Certificate(home, 'authority', 'basicConstraints=critical,CA:true')
        own = self.ca.issue('ldap', f'subjectAltName=IP:{host}', days=days)
        self.config = home / 'slapd.conf'
        self.config.write_text(CONFIG.format(own=own, home=home, more=more))
        self.port, secure = free_port('127.0.0.1'), free_port('127.0.0.1')
        self.plain, self.url = f'ldap://127.0.0.1:{self.port}', f'ldaps://{host}:{secure}'
        self.misnamed = f'ldaps://127.0.0.2:{secure}'
        self.process = subprocess.Popen(['/usr/sbin/slapd', '-d0', '-f', self.config,
                                         '-h', f'{self.plain} {self.url} {self.misnamed}'])

    def __enter__(self):
        wait_for(lambda: self.tool('ldapwhoami', check=False).returncode == 0, 'slapd answers')
        self.add('dn: o=example\nobjectClass: organization\n\n',
                 *(entry(f'cn={cn}', objectClass='person', sn=cn, userPassword=SECRET)
                   for cn in ('reader', 'blind', 'limited')))
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def tool(self, name, *words, text='', check=True):
        return subprocess.run([name, '-xM' if name == 'ldapmodify' else '-x', '-H', self.plain, '-Do=example',
                               '-wroot', *words], input=text, text=True, stdout=subprocess.DEVNULL,
                              timeout=10 * HANGS, check=check)

    def add(self, *entries):
        self.tool('ldapmodify', '-a', text=''.join(entries))

    def load(self, *entries):
        """Writes straight into the database. slapd learns of the attributes from the first entry, and of the
        highest number from the last."""
        first, *bulk, last = entries
        self.add(first)
        subprocess.run(['/usr/sbin/slapadd', '-f', self.config], input=''.join(bulk).encode(), check=True)
        self.add(last)

    def delete(self, *rdns):
        self.tool('ldapdelete', *(f'{rdn},o=example' for rdn in rdns))

    def set(self, rdn, name, *values):
        self.tool('ldapmodify', text=f'dn: {rdn},o=example\nchangetype: modify\nreplace: {name}\n' +
                  ''.join(f'{name}: {value}\n' for value in values))
