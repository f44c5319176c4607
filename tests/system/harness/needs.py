# SPDX-License-Identifier: Apache-2.0
"""What a test needs beyond the packages of the build and the rights of any user.

A test says so with @pytest.mark.needs('postfix', ...), or by using a fixture that has the name of a need.
"make test" never runs such a test, whatever its tier. Where a need is not met, the test is skipped with the
description of the need."""
import collections
import functools
import importlib.util
import os
import pathlib
import shutil
import subprocess

from differential.asn1ct import ITU

from . import postfix, postgresql, rabbitmq
from .form import Form
from .mta import X400D

ROOT = pathlib.Path(__file__).resolve().parents[3]
CLAMSCAN = pathlib.Path(shutil.which('clamscan') or ROOT / 'build-clamscan/usr/bin/clamscan')

Need = collections.namedtuple('Need', 'what is_met')


def is_root():
    return os.geteuid() == 0


def installed(*programs):
    return all(map(shutil.which, programs))


def works(script):
    return subprocess.run(['sh', '-ec', script], capture_output=True, check=False).returncode == 0


def may_make_hosts():
    probe = f'x4-{os.getpid()}-probe'
    return works(f'ip netns add {probe}; trap "ip netns del {probe}" EXIT; ip -n {probe} link set lo up')


def may_mount():
    return works('unshare -m -u -i -p -f sh -ec "mount -t tmpfs tmpfs /run; mkdir /run/a; '
                 'mount -t overlay overlay -o lowerdir=/run/a:/usr/sbin /usr/sbin"')


NEEDS = {
    'root': Need('root', is_root),
    'namespaces': Need('root, and namespaces', lambda: is_root() and may_make_hosts() and may_mount()),
    'postgresql': Need('root, and the PostgreSQL server', lambda: is_root() and postgresql.BIN),
    'pgbouncer': Need('PgBouncer', lambda: installed('pgbouncer')),
    'postfix': Need('root, and Postfix', lambda: is_root() and postfix.MASTER.exists()),
    'dkim': Need('OpenDKIM and dkimpy', lambda: installed('/usr/sbin/opendkim', '/usr/sbin/opendkim-genkey')
                 and importlib.util.find_spec('dkim')),
    'pacemaker': Need('Pacemaker', lambda: installed('corosync', 'pacemakerd', 'crm_mon', 'crm', 'modprobe',
                                                     'mkfs.ext4', 'losetup', 'fuser', 'corosync-qdevice',
                                                     'corosync-qnetd')),
    'keepalived': Need('keepalived', lambda: installed('keepalived')),
    'half-working links': Need('nftables and stunnel', lambda: installed('nft', 'stunnel4')),
    'ser2net': Need('ser2net', lambda: installed('ser2net')),
    'patroni': Need('Patroni and etcd', lambda: installed('patroni', 'etcd')),
    'systemd': Need('systemd and logrotate', lambda: installed('systemd-analyze', 'logrotate')),
    'libsystemd': Need('a build with libsystemd', lambda: b'libsystemd.so' in X400D.read_bytes()),
    'prometheus': Need('Prometheus', lambda: installed('prometheus', 'promtool')),
    'snmp': Need('snmpd and snmpwalk', lambda: installed('snmpd', 'snmpwalk')),
    'slapd': Need("OpenLDAP's server", lambda: installed('/usr/sbin/slapd', 'ldapmodify')),
    'rabbitmq': Need('RabbitMQ (tools/deps swim)', rabbitmq.SERVER.exists),
    'rhea': Need('Node.js and rhea (tools/deps npm)',
                 lambda: installed('node') and (ROOT / 'web/node_modules/rhea').exists()),
    'generator': Need('Node.js and oazapfts (tools/deps npm)',
                      lambda: installed('node') and (ROOT / 'web/node_modules/oazapfts').exists()),
    'samba': Need("Samba's domain controller", lambda: installed('/usr/sbin/samba', 'samba-tool')),
    'file servers': Need("OpenSSH's server, rsync and Samba",
                         lambda: installed('/usr/sbin/sshd', 'rrsync', '/usr/sbin/smbd', 'smbclient')),
    'clamscan': Need('clamscan (tools/deps clamscan)', CLAMSCAN.exists),
    'ansible': Need('Ansible', lambda: installed('ansible-playbook')),
    'shells': Need('zsh and fish', lambda: installed('zsh', 'fish')),
    'man': Need('man', lambda: installed('man')),
    'curl': Need('curl', lambda: installed('curl')),
    'git': Need('git', lambda: installed('git')),
    'tshark': Need('tshark', lambda: installed('tshark')),
    'captures': Need('root, and tshark', lambda: is_root() and installed('tshark') and installed('sharkd')),
    'erlang': Need("Erlang's ASN.1 compiler", lambda: installed('escript', 'erlc')),
    'oracle': Need("the ITU's ASN.1 modules", ITU.exists),
    'linters': Need('the linters', lambda: installed('git', 'clang-format', 'shellcheck', 'flake8', 'mypy')
                    and (ROOT / 'web/node_modules/eslint').exists()),
    'minutes': Need('more time', lambda: True),
    'full form': Need('a quiet machine for a long time: X400D_FULL=1', lambda: Form.full),
}


def of(item):
    """The names of what a test needs."""
    names = [name for mark in item.iter_markers('needs') for name in mark.args]
    names += [name for name in item.fixturenames if name in NEEDS]
    return [*names, 'erlang'] if 'oracle' in names else names


@functools.cache
def is_met(name):
    return bool(NEEDS[name].is_met())
