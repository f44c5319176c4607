# SPDX-License-Identifier: Apache-2.0
"""The files of settings of the daemons.

No program lists its keys. So a recording has sample files, which use every key of the manual page, with
the lowest and the highest values that it takes; today's programs must take them too."""
import grp
import json
import os
import pwd
import re
import string
import subprocess

from harness.amc import TABLES
from harness.amhs import address
from harness.circuit import AftnGateway
from harness.console import X400ADMIN
from harness.drop import X400DROP
from harness.gateway import X400GW, gateway_objects
from harness.mta import HANGS, X400CTL, X400D
from harness.site import Place, site
from harness.swim import X400SWIM

PROGRAMS = {'x400d': X400D, 'x400-admin': X400ADMIN, 'x400gw': X400GW, 'x400aftn': AftnGateway.program,
            'x400swim': X400SWIM, 'x400drop': X400DROP}
LOG = [{'to': 'stderr', 'level': 'debug'}, {'to': 'system', 'level': 'warning'}, {'to': 'stderr'},
       {'to': '$here/events.jsonl', 'level': 'error'}, {'to': '$here/more.jsonl', 'level': 'info'}]
NODE = {'store': '$here/store', 'socket': '$here/control', 'seed': '$here/site.yaml'}
CONSOLE = {'control': '$here/control', 'state': '$here/state'}
GATEWAY = {**CONSOLE, 'remote-mta-name': 'L', 'remote-password': 'p'}
TLS = {'tls': 'required', 'certificate': '$here/certificate.pem', 'private-key': '$here/key.pem',
       'passphrase-file': '$here/secret'}
AFTN = {**GATEWAY, 'circuit-in': 'BIA', 'circuit-out': 'IBA', 'centre-address': 'BAAAYFYX'}
STATION = 'IUTAYMYX'
PARTNER = {'addresses': ['S=EDI; P=BISTRO; A= ; C=FR']}
DROP = {'mailbox': 'ann', 'folders': '$here', 'control': '$here/running/control', 'partners': {'p': PARTNER}}
REMOTE_DROP = {**DROP, 'mailbox': 'S=EDI; P=ACME; A= ; C=GB'}
PROVIDER = {'server': '127.0.0.1:1', 'password-file': '$here/secret'}
SYNC = {'source': 'corp', 'servers': ['ldap://127.0.0.1:1'],
        'mailboxes': {'base': 'dc=example,dc=org', 'filter': '(objectClass=person)'}}
SAMPLES = {
    'x400-sync': [
        {**SYNC, 'schema': 'openldap', 'timeout': 1, 'alarm': 1},
        {**SYNC, 'schema': 'active-directory', 'timeout': 600, 'alarm': 2**31 - 1, 'site': 'london',
         'servers': [f'ldaps://127.0.0.1:{n + 1}' for n in range(8)], 'bind-dn': 'cn=reader',
         'trust-anchors': '$here/certificate.pem', 'password-file': '$here/secret',
         'aliases': SYNC['mailboxes'], 'lists': SYNC['mailboxes'], 'attributes': {'display-name': ['cn']},
         'roles': {role: f'cn={role}' for role in ('administrator', 'operator', 'viewer')}}],
    'x400d': [
        NODE,
        {**NODE, 'node-name': 'n', 'database-limit': 0, 'socket-mode': '0600', 'seccomp': 'off',
         'core-dumps': False, 'log': [], 'notify-level': 'all', 'notify-delay': 0, 'notify-timeout': 1},
        {**NODE, 'node-name': 'n' * 64, 'database-limit': 67108864, 'socket-mode': '0666', 'seccomp': 'on',
         'core-dumps': True, 'log': LOG, 'server': '/o=Test/ou=london/cn=Configuration/cn=Servers/cn=london',
         'socket-group': '$group', 'admin-user': '$user', 'gateway-user': 'nobody', 'user': '$user',
         'aftn-user': 'daemon', 'drop-user': 'bin', 'notify-command': '/bin/cat', 'notify-level': 'critical',
         'notify-webhook': 'https://127.0.0.1:1/hook', 'notify-proxy': 'http://127.0.0.1:1',
         'notify-delay': 86400, 'notify-timeout': 300, 'monitor-user': 'sys', 'swim-user': 'games',
         'trace-directory': '$here/traces'}],
    'x400-admin': [
        CONSOLE,
        {**CONSOLE, 'listen': ['127.0.0.1:0', '$here/http'], 'tls': False, 'public-status': False,
         'request-timeout': 1, 'seccomp': 'off', 'log': [], 'session': {'idle': 1, 'longest': 1}},
        {**CONSOLE, 'listen': [f'[::1]:{8443 + n}' for n in range(8)], 'tls': True, 'public-status': True,
         'names': [f'mta{n}.example.org' for n in range(32)], 'certificate': '$here/certificate.pem',
         'key': '$here/key.pem', 'client-ca': '$here/certificate.pem', 'page': '$here', 'seccomp': 'on',
         'request-timeout': 120, 'log': LOG, 'session': {'idle': 10080, 'longest': 10080},
         'passphrase-file': '$here/secret', 'ldap-servers': ['ldaps://127.0.0.1:1'], 'ldap-key': 'nsUniqueId',
         'ldap-trust-anchors': '$here/certificate.pem',
         'proxy': {'from': ['127.0.0.1'], 'secret-file': '$here/secret', 'header': 'X-User'},
         'peers': [{'name': 'PARIS', 'url': 'https://127.0.0.1:1', 'certificate': '$here/certificate.pem',
                    'standby': True}]}],
    'x400gw': [
        GATEWAY,
        {**GATEWAY, 'lmtp': '127.0.0.1:1', 'smtp': '127.0.0.1:1', 'mta-name': 'G', 'password': '',
         'max-message-size': 1, 'minimum-free-disk': 0, 'rate-limit': 0, 'timeout': 1, 'partial-timeout': 1,
         'seccomp': 'off', 'log': [], 'tls': 'off', 'messages-per-converter': 1, 'recipient-delimiter': ''},
        {**GATEWAY, 'lmtp': '$here/lmtp', 'socket-mode': '0666', 'socket-group': '$group',
         'smtp': '$here/smtp', 'p1-listen': '[::1]:1', 'mta': '[::1]:1', 'mta-t-selector': 'x' * 32,
         'mta-name': 'G' * 32, 'password': 'p' * 62, 'remote-mta-name': 'L' * 32, 'remote-password': 'p' * 62,
         'max-message-size': 2000000, 'minimum-free-disk': 1000000000, 'rate-limit': 1000000, 'timeout': 3600,
         'partial-timeout': 604800, 'seccomp': 'on', 'log': LOG, 'policy': '$here/policy',
         'messages-per-converter': 10000, 'recipient-delimiter': '+-'},
        {**GATEWAY, **TLS, 'trust-anchors': '$here/certificate.pem', 'remote-certificate-name': 'L',
         'allow-tls12': False},
        {**GATEWAY, **TLS, 'remote-certificates': '$here/certificate.pem', 'allow-tls12': True},
        {'remote-mta-name': 'L', 'remote-password': 'p', 'state': '$here/state',
         'directory': '$here/gateway.yaml', 'gateway': 'Internet'}],
    'x400aftn': [
        {**AFTN, 'call': '127.0.0.1:1', 'digits': 3, 'heading-time': 'minutes', 'centre-disconnects': True,
         'line-speed': 50},
        {**AFTN, 'files-in': '$here', 'files-out': '$here/running', 'ack': False, 'ack-timeout': 1,
         'digits': 0, 'format': 'ita-2', 'heading-time': 'none', 'text-max': 200, 'line-max': 69,
         'compact-part-marks': False, 'full-ia5': False, 'check-interval': 0, 'check-tolerance': 0,
         'mta-alarm': 1, 'request-diversion': False, 'journal-retention': 30, 'mta-name': 'G', 'password': '',
         'max-message-size': 1, 'minimum-free-disk': 0, 'timeout': 1, 'seccomp': 'off', 'log': []},
        {**AFTN, **TLS, 'trust-anchors': '$here/certificate.pem', 'call': '[::1]:1', 'call-from': '::1',
         'listen': '[::1]:5000', 'peer': [f'127.0.0.{n + 1}' for n in range(16)], 'ack': True,
         'centre-disconnects': False, 'line-speed': 10000000,
         'ack-timeout': 3600, 'digits': 4, 'format': 'ia-5', 'heading-time': 'seconds', 'text-max': 60000,
         'line-max': 59900, 'compact-part-marks': True, 'full-ia5': True, 'check-interval': 86400,
         'check-tolerance': 3600, 'mta-alarm': 86400, 'request-diversion': True, 'journal-retention': 3650,
         'mta': '[::1]:1', 'p1-listen': '[::1]:10103', 'mta-t-selector': 'x' * 32, 'gateway': 'G1',
         'max-message-size': 2000000, 'timeout': 3600, 'seccomp': 'on', 'log': LOG}],
    'x400swim': [
        {**GATEWAY, 'broker': 'amqp://127.0.0.1'},
        {**GATEWAY, 'broker': [f'amqp://127.0.0.1:{n + 1}' for n in range(8)]},
        {**GATEWAY, 'broker': 'amqp://127.0.0.1:1,amqp://127.0.0.1:2'},
        {**GATEWAY, 'broker': 'amqp://[::1]:1/', 'broker-user': 'u', 'broker-password': 'p',
         'broker-virtual-host': 'v', 'broker-timeout': 1, 'partial-timeout': 1, 'log-retention': 30,
         'mta-name': 'G', 'password': '', 'max-message-size': 1, 'minimum-free-disk': 0, 'timeout': 1,
         'seccomp': 'off', 'log': [], 'tls': 'off'},
        {**GATEWAY, **TLS, 'trust-anchors': '$here/certificate.pem', 'broker': 'amqps://localhost:65535',
         'broker-trust-anchors': '$here/certificate.pem', 'broker-certificate': '$here/certificate.pem',
         'broker-private-key': '$here/key.pem', 'broker-user': 'u' * 255, 'broker-password': 'p' * 255,
         'broker-virtual-host': 'v' * 255, 'broker-timeout': 3600, 'partial-timeout': 604800,
         'log-retention': 3650, 'mta': '[::1]:1', 'p1-listen': '[::1]:10104', 'mta-t-selector': 'x' * 32,
         'gateway': 'SWIM', 'max-message-size': 2000000, 'timeout': 3600, 'seccomp': 'on', 'log': LOG}],
    'x400drop': [
        {**DROP, 'settle': 0, 'settle-unseen': 0, 'size-limit': 1, 'keep': 1, 'silence-alarm': 2,
         'seccomp': False, 'log': [], 'overtake': 'none', 'collect-alarm': 0, 'out-alarm': 1, 'ignore': []},
        {**DROP, 'keep-sent': 0, 'hold-repeats': False, 'skip-leftovers': False, 'retry-limit': 0,
         'disk-alarm': 0},
        {**DROP, 'keep-sent': 7300, 'hold-repeats': True, 'skip-leftovers': True, 'retry-limit': 525600,
         'disk-alarm': 50},
        {**REMOTE_DROP, 'working-days': 'mon-fri', 'provider': PROVIDER},
        {**DROP, 'overtake': 'all', 'collect-alarm': 525600, 'out-alarm': 31536000, 'take': ['*.edi'],
         'ignore': ['.keep'], 'out-marker': '.ok', 'in-marker': '.done', 'descriptions-apart': True,
         'in-name': '{counter}-{date}-{time}-{type}-{sender}-{recipient}-{reference}', 'partners': {
             check: {'addresses': [f'S={check}; A= ; C=FR'], 'check': check, 'send-as': 'x435',
                     'edi-ids': [f'{check}:14'], 'in-name': '{id}-{name}'}
             for check in ('none', 'end', 'edi', 'counts')}},
        {**DROP, 'mailbox': STATION, 'notification-alarm': 0, 'partners': {
            'met': {'addresses': [STATION], 'send-as': 'ats', 'bulletin-to': ['BAAAYMYX', 'BCAAYMYX']}}},
        {**DROP, 'notification-alarm': 525600, 'partners': {
            name: {**PARTNER, 'edi-ids': [f'{name}:14']} for name in ('first', 'second')}},
        {**REMOTE_DROP, 'report-alarm': 0, 'alert-grace': 0, 'provider': {
            **PROVIDER, 'poll': 1, 'timeout': 1, 'receipts': False, 'tls': 'off', 't-selector': 'MS',
            's-selector': '0x01', 'p-selector': 'P7'}},
        {**REMOTE_DROP, 'report-alarm': 525600, 'alert-grace': 1440, 'provider': {
            **PROVIDER, 'poll': 86400, 'timeout': 3600, 'receipts': True, 'tls': 'required',
            'trust-anchors': '$here/certificate.pem', 'certificate-name': 'mta.example.org',
            'certificate': '$here/certificate.pem', 'private-key': '$here/key.pem'}},
        {**REMOTE_DROP, 'provider': {**PROVIDER, 'pinned-certificates': '$here/certificate.pem'}},
        {**DROP, 'settle': 3600, 'settle-unseen': 86400, 'size-limit': 2000, 'keep': 3650,
         'silence-alarm': 10080, 'seccomp': True, 'log': LOG, 'partners': {
             form: {'addresses': [f'S={form}{n}; A= ; C=FR' for n in range(count)], 'send-as': form, **more}
             for form, count, more in (
                 ('text', 32, {'report': 'delivery', 'receipt': True, 'subject': 's' * 128}),
                 ('ia5', 1, {'report': 'non-delivery', 'receipt': False, 'priority': 'normal'}),
                 ('file', 1, {'priority': 'urgent'}), ('binary', 1, {'priority': 'non-urgent'}))}}],
}
# The word after "default" is the value, unless it is one of those that continue a sentence.
DEFAULT = re.compile(r'\b[Dd]efault\s(?:\.Pa )?(?!none|standard|(?:the|for|with|port|every|threshold)\b)'
                     r'(\S*[^\s.,;:])')


def documented(manuals):
    """{program: {key: the default that its manual page gives, or None}}; a key of a nested list is "a.b"."""
    found = {}
    for program in SAMPLES:
        keys, outer, key = found.setdefault(program, {}), [], None
        page = (manuals / f'{program}.conf.5').read_text()
        for part in re.split(r'^(?=\.(?:It|Bl|El)\b)', page, flags=re.M):
            if part.startswith('.Bl'):
                outer.append(key)
            elif part.startswith('.El'):
                key = None
                outer.pop()
            elif named := re.match(r'\.It Ic (\S+(?: , \S+)*)(?: Pq (.*))?\n', part):
                default = DEFAULT.search(part)
                for key in named[1].split(' , '):
                    keys['.'.join([*outer[1:], key])] = named[2] or default and default[1]
    return found


def keys_of(sample):
    inner = {key: value[0] if isinstance(value, list) and value else value for key, value in sample.items()}
    return {*sample, *sample.get('provider', ()),
            *(key for partner in sample.get('partners', {}).values() for key in partner),
            *(f'{key}.{name}' for key, value in inner.items() if isinstance(value, dict) for name in value)}


def unsampled(manuals):
    return [f'{program}: {key}' for program, keys in documented(manuals).items() for key in keys
            if not any(key in keys_of(sample) for sample in SAMPLES[program])]


def make_certificate(here):
    """Its key is key.pem."""
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
                    '-nodes', '-subj', '/CN=mta.example.org', '-keyout', here / 'key.pem',
                    '-out', here / 'certificate.pem'], check=True, capture_output=True)
    return here / 'certificate.pem'


def check_command(program, here):
    if program == 'x400-sync':  # --forget reads the file without contacting the LDAP servers.
        return [X400CTL, '--socket', here / 'running/control', 'sync', '--forget']
    return [PROGRAMS[program], '--test', '--config']


def refused(samples, world):
    """What the programs say against the samples."""
    here, london = world.directory, Place('london', port=1)
    file = site(london, stack={'port': 0})
    if 'x400drop' in samples:  # It asks x400d about its mailbox.
        mta = world.mta(london, file, 'running').start()
        mta.ctl('set', 'ann', 'drop-folders=true')
        mta.ctl('aftn', 'import', TABLES)
        mta.ctl('add', 'mailbox', STATION, f'addresses={address(STATION)}', 'drop-folders=true')
    (here / 'site.yaml').write_text(json.dumps(file))
    file['objects'].update(gateway_objects(london, Place('gate', port=1)))
    (here / 'gateway.yaml').write_text(json.dumps(file))
    (here / 'secret').write_text('sixteen or more characters\n')
    make_certificate(here)
    names = {'here': here, 'user': pwd.getpwuid(os.getuid()).pw_name,
             'group': grp.getgrgid(os.getgid()).gr_name}
    said = []
    for program, files in samples.items():
        for sample in files:
            (here / 'sample.yaml').write_text(string.Template(json.dumps(sample)).substitute(names))
            done = subprocess.run([*check_command(program, here), here / 'sample.yaml'], text=True,
                                  capture_output=True, timeout=HANGS, check=False)
            # With valid settings x400drop goes on to connect to the provider, which does not exist.
            is_valid = done.returncode == (1 if 'provider' in sample else 0)
            said += [] if is_valid else [f'{program}: {done.stdout}{done.stderr}']
    return said
