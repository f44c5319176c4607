# SPDX-License-Identifier: Apache-2.0
"""The files of settings of the three daemons.

No program lists its keys. So a recording has sample files, which use every key of the manual page, with
the lowest and the highest values that it takes; today's programs must take them too."""
import grp
import json
import os
import pwd
import re
import string
import subprocess

from harness.console import X400ADMIN
from harness.gateway import X400GW, gateway_objects
from harness.mta import HANGS, X400D
from harness.site import Place, site

PROGRAMS = {'x400d': X400D, 'x400-admin': X400ADMIN, 'x400gw': X400GW}
LOG = [{'to': 'stderr', 'level': 'debug'}, {'to': 'system', 'level': 'warning'}, {'to': 'stderr'},
       {'to': '$here/events.jsonl', 'level': 'error'}, {'to': '$here/more.jsonl', 'level': 'info'}]
NODE = {'store': '$here/store', 'socket': '$here/control', 'seed': '$here/site.yaml'}
CONSOLE = {'control': '$here/control', 'state': '$here/state'}
GATEWAY = {**CONSOLE, 'remote-mta-name': 'L', 'remote-password': 'p'}
SAMPLES = {
    'x400d': [
        NODE,
        {**NODE, 'node-name': 'n', 'database-limit': 0, 'socket-mode': '0600', 'seccomp': 'off',
         'core-dumps': False, 'log': []},
        {**NODE, 'node-name': 'n' * 64, 'database-limit': 67108864, 'socket-mode': '0666', 'seccomp': 'on',
         'core-dumps': True, 'log': LOG, 'server': '/o=Test/ou=london/cn=Configuration/cn=Servers/cn=london',
         'socket-group': '$group', 'admin-user': '$user', 'gateway-user': 'nobody', 'user': '$user'}],
    'x400-admin': [
        CONSOLE,
        {**CONSOLE, 'listen': ['127.0.0.1:0', '$here/http'], 'tls': False, 'public-status': False,
         'request-timeout': 1, 'seccomp': 'off', 'log': [], 'session': {'idle': 1, 'longest': 1}},
        {**CONSOLE, 'listen': [f'[::1]:{8443 + n}' for n in range(8)], 'tls': True, 'public-status': True,
         'names': [f'mta{n}.example.org' for n in range(32)], 'certificate': '$here/certificate.pem',
         'key': '$here/key.pem', 'client-ca': '$here/certificate.pem', 'page': '$here', 'seccomp': 'on',
         'request-timeout': 120, 'log': LOG, 'session': {'idle': 10080, 'longest': 10080},
         'proxy': {'from': ['127.0.0.1'], 'secret-file': '$here/secret', 'header': 'X-User'},
         'peers': [{'name': 'PARIS', 'url': 'https://127.0.0.1:1', 'certificate': '$here/certificate.pem',
                    'standby': True}]}],
    'x400gw': [
        GATEWAY,
        {**GATEWAY, 'lmtp': '127.0.0.1:1', 'smtp': '127.0.0.1:1', 'mta-name': 'G', 'password': '',
         'max-message-size': 1, 'minimum-free-disk': 0, 'rate-limit': 0, 'timeout': 1, 'partial-timeout': 1,
         'seccomp': 'off', 'log': []},
        {**GATEWAY, 'lmtp': '$here/lmtp', 'socket-mode': '0666', 'socket-group': '$group',
         'smtp': '$here/smtp', 'p1-listen': '[::1]:1', 'mta': '[::1]:1', 'mta-t-selector': 'x' * 32,
         'mta-name': 'G' * 32, 'password': 'p' * 62, 'remote-mta-name': 'L' * 32, 'remote-password': 'p' * 62,
         'max-message-size': 2000000, 'minimum-free-disk': 1000000000, 'rate-limit': 1000000, 'timeout': 3600,
         'partial-timeout': 604800, 'seccomp': 'on', 'log': LOG},
        {'remote-mta-name': 'L', 'remote-password': 'p', 'state': '$here/state',
         'directory': '$here/gateway.yaml', 'gateway': 'Internet'}],
}


def documented(manuals):
    """{program: {key: the default that its manual page gives, or None}}; a key of a nested list is "a.b"."""
    found = {}
    for program in PROGRAMS:
        keys, outer, key = found.setdefault(program, {}), [], None
        page = (manuals / f'{program}.conf.5').read_text()
        for part in re.split(r'^(?=\.(?:It|Bl|El)\b)', page, flags=re.M):
            if part.startswith('.Bl'):
                outer.append(key)
            elif part.startswith('.El'):
                key = None
                outer.pop()
            elif named := re.match(r'\.It Ic (\S+)\n', part):
                key = named[1]
                default = re.search(r'\b[Dd]efault\s(?:\.Pa )?(?!none|standard)(\S*[^\s.,;:])', part)
                keys['.'.join([*outer[1:], key])] = default and default[1]
    return found


def keys_of(sample):
    inner = {key: value[0] if isinstance(value, list) and value else value for key, value in sample.items()}
    return {*sample, *(f'{key}.{name}' for key, value in inner.items() if isinstance(value, dict)
                       for name in value)}


def unsampled(manuals):
    return [f'{program}: {key}' for program, keys in documented(manuals).items() for key in keys
            if not any(key in keys_of(sample) for sample in SAMPLES[program])]


def refused(samples, here):
    """What the programs say against the samples."""
    london = Place('london', port=1)
    file = site(london, stack={'port': 0})
    (here / 'site.yaml').write_text(json.dumps(file))
    file['objects'].update(gateway_objects(london, Place('gate', port=1)))
    (here / 'gateway.yaml').write_text(json.dumps(file))
    (here / 'secret').write_text('sixteen or more characters\n')
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
                    '-nodes', '-subj', '/CN=mta.example.org', '-keyout', here / 'key.pem',
                    '-out', here / 'certificate.pem'], check=True, capture_output=True)
    names = {'here': here, 'user': pwd.getpwuid(os.getuid()).pw_name,
             'group': grp.getgrgid(os.getgid()).gr_name}
    said = []
    for program, files in samples.items():
        for sample in files:
            (here / 'sample.yaml').write_text(string.Template(json.dumps(sample)).substitute(names))
            done = subprocess.run([PROGRAMS[program], '--test', '--config', here / 'sample.yaml'], text=True,
                                  capture_output=True, timeout=HANGS, check=False)
            said += [f'{program}: {done.stdout}{done.stderr}'] if done.returncode else []
    return said
