# SPDX-License-Identifier: Apache-2.0
"""Archives of x400-backup, saved on an installed site that runs every service under systemd.

Each engine has a full backup. There is also a partial backup with the parts that a second site gets."""
import base64
import contextlib
import json
import lzma
import os
import shutil
import subprocess

from harness import postgresql, systemd
from harness.mta import BUILD, wait_for
from upgrade import clock, recording

ENGINES = ('sqlite', 'postgresql')
UNITS = 'x400d x400-admin x400gw x400aftn x400swim x400drop x400drop-remote'
ARCHIVE, PARTIAL = '/var/backups/site.tar', '/var/backups/services.tar'
BOOT = """
systemd-tmpfiles --create x400d.conf
ip link set lo up
systemctl start systemd-journald
systemctl import-environment LD_PRELOAD CLOCK_SHIFT_S
"""
EMPTY_DATABASE = f"""
install -d -o postgres /run/db
cd /run/db
runuser -u postgres -- sh -ec '
    {postgresql.BIN}/initdb --no-sync --auth peer --encoding UTF8 --no-locale data
    {postgresql.BIN}/pg_ctl -D data -l log -t 600 -o "-F -k /run/db -c listen_addresses=" start
    createuser -h /run/db x400d
    createdb -h /run/db --owner x400d x400d'
"""
INIT = "x400ctl init 'O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX' --host 127.0.0.1"
USE_DATABASE = """
sed -i /^store:/d /etc/x400d/node.yaml
echo 'store: postgresql://x400d@/x400d?host=/run/db' >>/etc/x400d/node.yaml
"""
# Neither the mail server nor the provider answers, so their mail stays queued. There is no broker either.
# x400swim has no target, so it refuses the message that it gets, which adds an entry to its traffic log.
SET_UP = f"""
cd /run
systemctl enable --now x400d
mkdir amc
printf '%s\\n' 'IU;XX;ICAO;IUTLAND;CAAS' 'BA;XX;ICAO;AFTNLAND;XF' 'BAAAX;XX;ICAO;ENCLAVE;XF' \\
    >amc/AmhsMdRegister.csv
echo 'XX;ICAO;IUTLAND;IUT-REGION;IU**' >amc/AmhsCaasTables.csv
x400ctl aftn import amc
x400ctl aftn setup IUTAYFYG files-in=/var/spool/x400aftn/in files-out=/var/spool/x400aftn/out \\
    format=ita-2 digits=3 circuit-in=BIA circuit-out=IBA centre-address=BAAAYFYX --host 127.0.0.1
x400ctl aftn route 'to G1' BA
x400ctl add mailbox IUTAZTZX

install -d /etc/x400d/swim
openssl req -x509 -newkey ed25519 -nodes -subj /CN=broker -keyout broker.key -out /etc/x400d/swim/ca.pem
echo secret >broker-password
x400ctl swim setup IUTBSWIM --source /queues/to-amhs broker=amqps://127.0.0.1:1 broker-user=amhs \\
    broker-trust-anchors=/etc/x400d/swim/ca.pem --password-file broker-password --host 127.0.0.1

x400ctl add gateway x400.example.com --host 127.0.0.1
sed -i -E '/^(lmtp|smtp|socket-group):/d' /etc/x400d/gateway.yaml
printf '%s\\n' 'lmtp: 127.0.0.1:2424' 'smtp: 127.0.0.1:1' >>/etc/x400d/gateway.yaml

x400ctl add mailbox Ann
x400ctl add mailbox EDI drop-folders=true
printf '%s\\n' 'mailbox: EDI' 'settle: 0' 'partners:' \\
    '  ann: {{addresses: ["S=Ann; O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX"]}}' >/etc/x400d/drop.yaml
install -d -o x400drop -g x400drop /var/log/x400drop/remote
echo secret | x400drop setup --server 127.0.0.1:1 --folders /var/log/x400drop/remote \\
    --mailbox 'S=a; O=o; A= ; C=GB' --partner 'p: S=b; O=o; A= ; C=GB' || test -e /etc/x400drop/drop.yaml

systemctl enable --now {UNITS}
systemctl enable x400-backup.timer
echo 'correct horse battery' | x400-admin --first-account ada
"""
TRAFFIC = """
x400ctl send --from IUTAZTZX --to BAAAZPZX --ats FF --text '(ARR-TST101-BAAA-IUTA1330)'
x400ctl send --from IUTAZTZX --to IUTBSWIM --ats FF --text 'NO TARGET'
x400ctl send --from Ann --to EDI --text invoice
x400ctl send --from Ann --to eve@example.org --text queued
echo order >/var/spool/x400drop/ann/out/order
echo 'remote order' >/var/log/x400drop/remote/p/out/order
"""
HAS_PASSED = """
grep -q TST101 /var/spool/x400aftn/out/* && grep -q invoice /var/spool/x400drop/ann/in/* &&
    x400swim --log | grep -q IUTAZTZX &&
    grep -q '"state": "delivered"' /var/spool/x400drop/ann/status/* && echo yes || true
"""
SWIM_LOG = 'test ! -e /etc/x400d/swim.yaml || x400swim --log --json'  # Release 0.4.0 has no x400swim.
# The files that a restore must bring back unchanged, with their owners and modes.
FILES = """
find /etc/x400d /etc/x400drop /var/lib/x400-admin/*.pem /var/spool/x400drop/ann/status -type f \\
    -printf '%u:%g %m ' -exec sha256sum {} ';'
"""


@contextlib.contextmanager
def new_host(directory, engine, archive=None, partial=None):
    """Yields a function that runs a script on a host where the programs are installed but not set up."""
    def shell(script):
        done = machine.run('env', 'LD_PRELOAD=/usr/lib/clock.so', 'bash', '-ec',
                           'PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin\n' + script)
        assert done.returncode == 0, script + done.stdout + done.stderr
        return done.stdout

    tree = directory / 'tree'
    subprocess.run(['meson', 'install', '-C', BUILD, '--no-rebuild', '--quiet', '--destdir', tree],
                   check=True)
    shutil.copy(os.environ['LD_PRELOAD'], tree / 'usr/lib')
    (tree / 'var/backups').mkdir(parents=True)
    (tree / 'etc/hostname').write_text('mta.example.org\n')
    for path, recorded in (ARCHIVE, archive), (PARTIAL, partial):
        if recorded:
            (tree / path[1:]).write_bytes(recording.octets(recorded))
    with systemd.Machine(tree, directory / 'log') as machine:
        try:
            shell(BOOT)
            if engine == 'postgresql':
                shell(EMPTY_DATABASE)
            yield shell
        except BaseException:
            print(machine.run('journalctl', '--no-pager', '-n', '40').stdout)
            raise


def contents(shell):
    def ctl(command):
        return json.loads(shell(f'x400ctl --json {command}'))

    return {'files': sorted(shell(FILES).splitlines()), 'export': ctl('export --secrets'),
            'queue': [item['mts-id'] for item in ctl('queue list')['items']],
            'mailbox': [entry['mts-id'] for entry in ctl('mailbox list Ann')],
            'swim-log': list(map(json.loads, shell(SWIM_LOG).splitlines()))}


def copy_from_host(shell, path, to):
    to.write_bytes(lzma.compress(base64.b64decode(shell(f'base64 {path}'))))


def record(world, out):
    for engine in ENGINES:
        with new_host(world.directory / engine, engine) as shell:
            shell(INIT)
            if engine == 'postgresql':
                shell(USE_DATABASE)
            shell(SET_UP + TRAFFIC)
            wait_for(lambda: shell(HAS_PASSED), 'the mail has passed')
            shell(f'x400-backup save {ARCHIVE}')
            copy_from_host(shell, ARCHIVE, out / f'site-{engine}.tar.xz')
            if engine == 'postgresql':
                # x400-backup falls back to its earlier format if zstd is missing.
                shell(f'tar -xOf {ARCHIVE} x400d.backup | zstd -t')
                shell(f'x400-backup save {PARTIAL} files services')
                copy_from_host(shell, PARTIAL, out / 'site-services.tar.xz')
            recording.write(out / f'site-{engine}.json', {
                'contents': contents(shell), 'units': UNITS.split(), 'made-ms': clock.now_ms()})
