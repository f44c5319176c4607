# SPDX-License-Identifier: Apache-2.0
"""The recipes of docs/guide/folder-access.md with the real servers and clients. They run in namespaces that
have their own /etc, and no network but loopback."""
import collections
import contextlib
import itertools
import os
import re
import subprocess

import pytest

from harness.drop import FAULTY, RemoteDrop, edifact, x12
from harness.mta import HANGS, wait_for
from harness.needs import ROOT
from harness.wire import Wire

pytestmark = [pytest.mark.needs('namespaces', 'file servers'), pytest.mark.unrecorded('lines are cut')]

GROUP = 4712
HOST = f"""
umask 022
ip link set lo up
for place in /run /srv /var/spool /var/log /var/lib/samba /var/cache/samba; do
    mount -t tmpfs -o mode=755 tmpfs $place
done
mkdir /run/upper /run/work /run/sshd /run/samba /var/spool/x400drop /var/lib/samba/private /var/log/samba
mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work /etc
mount --bind "$0" /var/spool/x400drop
sed -i /^x400drop:/d /etc/group
echo x400drop:x:{GROUP}: >> /etc/group
echo HOME=/run > /etc/default/useradd
echo 127.0.0.1 localhost edi.example.com $(hostname) > /etc/hosts
ssh-keygen -q -t ed25519 -N '' -f erp
ssh-keygen -q -t ed25519 -N '' -f /run/host
echo edi.example.com $(cat /run/host.pub) > /etc/ssh/ssh_known_hosts
printf '%s\\n' "IdentityFile $PWD/erp" 'IdentitiesOnly yes' 'UserKnownHostsFile none' > /etc/ssh/ssh_config
printf '%s\\n' 'ListenAddress 127.0.0.1' 'HostKey /run/host' 'Subsystem sftp internal-sftp' \\
    'AuthenticationMethods publickey' 'KexAlgorithms curve25519-sha256' > /etc/ssh/sshd_config
printf '%s\\n' '[global]' 'interfaces = 127.0.0.1' 'bind interfaces only = yes' 'load printers = no' \\
    > /etc/samba/smb.conf
printf '%s\\n' username=bistro-smb password=secret > credentials
mkdir inbox outbox
systemctl() {{ :; }}
smbpasswd() {{ printf 'secret\\nsecret\\n' | command smbpasswd -s "$@"; }}
"""
SERVERS = {'SFTP': '/usr/sbin/sshd', 'rsync': '/usr/sbin/sshd', 'Samba': '/usr/sbin/smbd'}


class Application:
    """Uses the folders only through the commands of the guide."""

    def __init__(self, tool, folders, home):
        page = (ROOT / 'docs/guide/folder-access.md').read_text()
        section = page.partition(f'\n## {tool}\n')[2].partition('\n## ')[0]
        setup, self.sending, self.collecting = re.findall(r'^```sh\n(.*?)^```', section, re.S | re.M)
        self.home, self.outbox = home, home / 'outbox' if tool == 'rsync' else home
        home.mkdir()
        # All servers end with the first process of the namespace, when its input is closed.
        script = f'{HOST}{setup}{SERVERS[tool]} </dev/null\ntouch ready\nread -r'
        self.host = subprocess.Popen(['unshare', '--mount', '--net', '--pid', '--kill-child', '--mount-proc',
                                      'bash', '-ec', script, folders], cwd=home, stdin=subprocess.PIPE)

    def close(self):
        self.host.communicate(timeout=HANGS)

    def is_ready(self):
        assert self.host.poll() is None
        return (self.home / 'ready').exists() and self.shell('ss -Htln')

    def shell(self, script):
        return subprocess.check_output(
            ['nsenter', '-t', str(self.host.pid), '-m', '-n',
             f'--pid=/proc/{self.host.pid}/ns/pid_for_children', 'env', '-C', self.home,
             'bash', '-eo', 'pipefail', '-c', script], stdin=subprocess.DEVNULL, timeout=HANGS)

    def send(self, name, octets):
        (self.outbox / name).write_bytes(octets)
        (self.outbox / name).chmod(0o600)
        self.shell(self.sending.replace('order.edi', name))

    def collect(self):
        self.shell(self.collecting)
        for path in sorted(self.home.glob('inbox/*')):
            if path.suffix != '.json':
                yield path.read_bytes()
            path.unlink()


def is_settled(ours, theirs):
    """Like an operator who has asked the partner, this moves uncertain files back to "out"."""
    for path in ours.folders.glob('bistro/failed/*'):
        path.rename(ours.folders / 'bistro/out' / path.name)
    status = ours.let_an_hour_pass().run('--once')[0]
    theirs.once()
    return status == 0 and not any(map(ours.names, ('bistro/out', 'bistro/failed', '.work/taken')))


@pytest.mark.parametrize('tool', SERVERS)
def test_each_interchange_passes_once_through_kills_and_outages(office, tmp_path, tool):
    def exchange():
        for make in edifact, x12:
            number = next(numbers)
            ledger.append(make(number))
            application.send(f'{number}.edi', ledger[-1])
            theirs.put('acme', str(number), ledger[-1])

    numbers, ledger, collected = itertools.count(1), [], []
    with Wire(office.start().address, office.port) as wire:
        ours = RemoteDrop(office.mta, 'ann', {'bistro': office.user('bob')}, wire.at, poll=1)
        theirs = RemoteDrop(office.mta, 'bob', {'acme': office.user('ann')}, '%s:%d' % wire.target)
        os.chown(ours.folders, -1, GROUP)
        ours.folders.chmod(0o2750)
        with contextlib.closing(Application(tool, ours.once().folders, tmp_path / 'erp')) as application:
            wait_for(application.is_ready, 'the server')
            for step in 20, 45, 70:
                with ours:
                    exchange()
                    ours.kill()
                exchange()
                theirs.once()
                assert ours.run('--once', LD_PRELOAD=FAULTY, KILL_AT=str(step))[0] == -9
                collected += application.collect()
                wire.cut_at(step // 4)
                ours.run('--once')
                wire.cut_at(None)
                ours.let_an_hour_pass()  # Sending pauses if both the kill and the cut have hit a submission.
            with ours:
                office.mta.kill()
                exchange()
                office.mta.start()
            theirs.once()
            wait_for(lambda: is_settled(ours, theirs), 'all files are delivered')
            collected += application.collect()
            application.send('again.edi', ledger[0])
            application.send('desktop.ini', b'[.ShellClassInfo]')
        assert ours.once().names('bistro/out') == ['again.edi', 'desktop.ini'] and not ours.names('bistro/in')
    kept = list(ours.folders.glob('bistro/sent/*.edi'))
    for files in collected, [data for data, _ in theirs.once().take('acme')], [p.read_bytes() for p in kept]:
        assert collections.Counter(files) == collections.Counter(ledger)
    assert {(path.stat().st_gid, path.stat().st_mode & 0o040) for path in kept} == {(GROUP, 0o040)}
    for state in 'delivered', 'received':
        found = sorted(int(row['reference']) for row in ours.find('--state', state))
        assert found == list(range(1, len(ledger) + 1))
