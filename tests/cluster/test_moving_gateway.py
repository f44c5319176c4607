# SPDX-License-Identifier: Apache-2.0
"""All side programs follow an active/passive MTA, as docs/guide/cluster.md says. Two machines have
systemd, Pacemaker and the installed programs. There is no fencing: only the test switches one off."""
import concurrent.futures
import contextlib
import os
import pathlib
import re
import socket

import pytest

from harness import netns, pacemaker, postgresql, systemd
from harness.aftn import Message
from harness.circuit import TABLES
from harness.mta import BUILD, wait_for

GUIDE = (pacemaker.ROOT / 'docs/guide/cluster.md').read_text()
VIP, CENTRE = '192.0.2.10', '192.0.2.7'
NODES = {'node-a': '192.0.2.1', 'node-b': '192.0.2.2'}
DISKS = {'mta': '/var/lib/x400d', **dict(re.findall(r'device=/dev/mapper/(\w+) directory=(\S+)', GUIDE))}
RESTORE = re.search(r'^x400-backup restore.*', (pacemaker.ROOT / 'docs/guide/backup.md').read_text(), re.M)[0]
TOWER = 'CN=IUTAZTZX; O=IUT-REGION; OU1=IUTA; P=IUTLAND; A=ICAO; C=XX'
ANN = 'S=Ann; O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX'
PARIS = 'x400ctl --socket /run/paris/control'
POSTFIX = '''
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
cp /usr/share/postfix/master.cf.dist /etc/postfix/master.cf
mount -t tmpfs tmpfs /var/mail
postconf myhostname=mail.example.com mydestination=mail.example.com inet_protocols=ipv4 alias_maps= \\
    minimal_backoff_time=1s maximal_backoff_time=2s queue_run_delay=1s
x400gw-postfix x400.example.com; usermod -aG x400gw postfix; usermod -aG postdrop x400gw
systemctl unmask postfix
'''
MTA = f"""
x400ctl init 'O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX'
cat >/etc/x400d/drop.yaml <<END
mailbox: EDI
partners: {{tower: {{addresses: [{TOWER}]}}}}
END
echo 'listen: ["{VIP}:8443"]' >/etc/x400d/admin.yaml
systemctl start x400d
x400ctl set TCP freebind=true local-addresses={VIP}
x400ctl aftn import /tables
x400ctl aftn setup IUTAYFYG call={CENTRE}:5000 call-from={VIP} circuit-in=BIA circuit-out=IBA \\
    centre-address=BAAAYFYX check-interval=0
x400ctl aftn route 'to G1' BA
x400ctl add mailbox IUTAZTZX
x400ctl add mailbox EDI drop-folders=true
x400ctl add gateway x400.example.com
x400ctl add mailbox Ann
x400ctl user listen
echo 'correct horse' | x400ctl user password Ann
x400ctl init 'O=Paris; P=BISTRO; A= ; C=FR' --directory /run/paris --listen {NODES['node-a']} --port 10200
x400d -c /run/paris/node.yaml >/dev/null 2>&1 &
until {PARIS} status; do sleep 0.1; done
x400ctl partner >/run/us; x400ctl partner --password >/run/our-password
{PARIS} add connector Centre --from /run/us --password-file /run/our-password --host {VIP}
{PARIS} set Centre open-interval=1
{PARIS} partner >/run/them; {PARIS} partner --password >/run/their-password
x400ctl add connector Paris --from /run/them --password-file /run/their-password --host {NODES['node-a']}
systemctl stop x400d
"""


def shell(machine, script, text=''):
    done = machine.run('sh', '-ec', 'PATH=$PATH:/usr/local/sbin:/usr/local/bin; ' + script, text_input=text)
    assert done.returncode == 0, script + done.stdout + done.stderr
    return done.stdout


def prepare(machine, name, disks):
    shell(machine, f'hostname {name}; mkdir -p /dev/mapper /run/resource-agents;'
                   'systemctl unmask corosync pacemaker; systemctl start systemd-journald dbus;'
                   'systemd-tmpfiles --create x400d.conf; rm -f /var/lib/pacemaker/cib/*' + POSTFIX)
    for label, disk in disks.items():
        device = os.stat(disk.device).st_rdev
        shell(machine, f'mknod /dev/mapper/{label} b {os.major(device)} {os.minor(device)}')
    machine.write('/etc/corosync/corosync.conf',
                  pacemaker.corosync_conf(NODES).replace('votequorum', 'votequorum\n    two_node: 1'))


def groups():
    mta = re.search(r'^primitive mta-fs.*?(?=^location)', pacemaker.manual_group(), re.S | re.M)[0]
    others = re.search(r'```crm\n(.*?)```', GUIDE, re.S)[1]
    if 'ExecStart=/bin/true' in pathlib.Path('/lib/systemd/system/postfix.service').read_text():
        others = others.replace('systemd:postfix', 'systemd:postfix@-')
    return 'property stonith-enabled=false dc-deadtime=2s load-threshold=5000%\n' + mta + others


def wait_until(machine, script):
    return wait_for(lambda: shell(machine, f'{script} || :'), script, pacemaker.PATIENCE, every=0.5)


class Traffic:
    """Mail of every kind. The partner runs on the first machine, outside of the cluster."""

    def __init__(self, first, listener):
        self.first, self.listener = first, listener
        self.rounds = self.from_partner = 0
        self.line = self.certificate = None

    def from_paris(self):
        shell(self.first, f"{PARIS} send --from postmaster --to '{ANN}' --text P1")
        self.from_partner += 1

    def connect(self, machine):
        self.close()
        self.line, (caller, _) = self.listener.accept()
        assert caller == VIP
        self.line.settimeout(self.listener.gettimeout())
        shell(machine, 'crm_resource --wait')

    def close(self):
        if self.line:
            self.line.close()

    def send(self, machine):
        """The AFTN messages have the next numbers. Nothing else is waited for."""
        number = self.rounds = self.rounds + 1
        shell(machine, f'x400ctl send --from IUTAZTZX --to BAAAZPZX --ats FF --text OUT{number}')
        got = b''.join(iter(lambda: self.line.recv(1) or b'\x03', b'\x03')).decode()
        assert f'IBA{number:04}' in got and f'OUT{number}' in got
        self.line.sendall(Message(f'IN{number}', to=('IUTAZTZX',)).written(f'BIA{number:04}'))
        self.from_paris()
        shell(machine, f"""
            export HOME=/run
            echo 'correct horse' | x400ua setup --server 127.0.0.1:3001 --user '{ANN}' --save-password
            for protocol in p3 p7; do x400ua send --protocol $protocol --to '{ANN}' --text UA; done
            x400ctl send --from Ann --to root@mail.example.com --text MAIL{number}
            x400ctl send --from IUTAZTZX --to EDI --text INVOICE
            echo Subject: SMTP | sendmail Ann@x400.example.com
            echo ORDER >/var/spool/x400drop/tower/out/order{number}""")

    def check(self, machine):
        """All has arrived once, and the console has the key that it had at first."""
        for mailbox, count in ('IUTAZTZX', 2 * self.rounds), ('Ann', 3 * self.rounds + self.from_partner):
            wait_until(machine, f'x400ctl --json mailbox list {mailbox} | grep -o \\"mts-id | wc -l |'
                                f'grep -x {count}')
        wait_until(machine, f'ls /var/spool/x400drop/tower/in | grep -c json | grep -x {self.rounds}')
        wait_until(machine, f'grep -l delivered /var/spool/x400drop/tower/status/order{self.rounds}*')
        wait_until(machine, f'grep MAIL{self.rounds} /var/mail/root')
        assert 'IN1' in shell(machine, 'x400ctl aftn export')
        shown = wait_until(machine, f'openssl s_client -connect {VIP}:8443 | openssl x509')
        self.certificate = self.certificate or shown
        assert shown == self.certificate

    def exchange(self, machine):
        self.connect(machine)
        self.send(machine)
        self.check(machine)


def move_under_traffic(traffic, machine):
    traffic.send(machine)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        move = pool.submit(shell, machine, 'crm resource ban mta-all node-a; crm_resource --wait')
        wait_for(lambda: traffic.from_paris() or move.done(), 'the groups have moved', pacemaker.PATIENCE,
                 every=1)
    move.result()


def ruin_and_restore(active, passive):
    """The store, the console's key and a gateway's state are lost, and Pacemaker gives the MTA up."""
    assert not shell(passive, 'systemctl start x400-backup; find /var/backups -name "site*"')
    shell(active, 'x400-backup save /var/backups/site.tar; x400ctl add mailbox Later')
    saved = shell(active, 'gzip -1 </var/backups/site.tar | base64')
    assert 'restore there' in shell(passive, '! base64 -d | gunzip | x400-backup restore - 2>&1', saved)
    shell(active, 'mv /etc/x400d/admin.yaml /root; rm -r /var/lib/x400-admin/* /var/lib/x400gw/*;'
                  'cd /var/lib/x400d; rm store.db*; echo ruined >store.db;'
                  'kill -9 $(cat /run/x400d-mta.pid)')
    wait_until(active, 'crm_mon -1 | grep mta.start')
    shell(active, 'crm_resource --wait; ! mountpoint /var/lib/x400gw')
    said = shell(active, RESTORE)
    assert dict(re.findall(r'^(x400\S+): (\w+)', said, re.M)) == {
        'x400d': 'restored', 'x400-admin': 'restored', 'x400gw': 'restored', 'x400aftn': 'kept',
        'x400drop': 'kept'}
    assert 'Later' not in shell(active, 'x400ctl export')
    wait_until(active, 'x400ctl health | grep "the store was restored"')
    assert 'Failed' not in shell(active, 'crm_mon -1')


@pytest.mark.needs('full form', 'systemd', 'pacemaker', 'namespaces')
def test_a_site_survives_a_move_a_restore_and_a_power_failure(tmp_path):
    tree = tmp_path / 'tree'
    postgresql.run('meson', 'install', '-C', BUILD, '--no-rebuild', '--destdir', tree)
    postgresql.run('cp', '-r', TABLES, tree / 'tables')
    with contextlib.ExitStack() as stack:
        keep = stack.enter_context
        disks = {label: keep(contextlib.closing(pacemaker.Disk(tmp_path / label))) for label in DISKS}
        network = keep(netns.Network(centre=CENTRE, **NODES))
        with network.inside('centre'):
            listener = keep(socket.create_server((CENTRE, 5000)))
        listener.settimeout(2 * pacemaker.PATIENCE)
        a, b = (systemd.Machine(tree, tmp_path / name, host=network.on(name)) for name in NODES)
        keep(a)
        stack.callback(lambda: print(shell(a, 'crm_mon -1r ||:; journalctl -n 40')))
        with b:
            for machine, name in zip((a, b), NODES):
                prepare(machine, name, disks)
            for label, folder in DISKS.items():
                shell(a, f'mkdir -p {folder}; mount /dev/mapper/{label} /mnt;'
                         f'cp -a {folder}/. /mnt; umount /mnt')
            shell(a, f'mount /dev/mapper/mta /var/lib/x400d; {MTA} umount /var/lib/x400d')
            shell(b, 'usermod -u 4711 x400aftn; base64 -d | tar -C /etc -x',
                  shell(a, 'tar -C /etc -c x400d | base64'))
            for machine in a, b:
                shell(machine, 'systemctl start pacemaker')
            wait_for(lambda: 'Online: [ node-a node-b ]' in a.run('crm_mon', '-1').stdout, 'both are online',
                     pacemaker.PATIENCE, every=1)
            shell(a, 'crm configure load update -', groups() + 'location first mta-all 1: node-a\n')
            traffic = keep(contextlib.closing(Traffic(a, listener)))
            traffic.exchange(a)
            move_under_traffic(traffic, a)
            traffic.exchange(b)
            ruin_and_restore(b, a)
            shell(b, 'crm resource clear mta-all')
            traffic.exchange(b)
            shell(b, 'echo typo >>/etc/x400d/aftn.yaml; systemctl kill -s KILL x400aftn')
            wait_for(lambda: re.search(r'x400aftn\):\s+Stopped.*aftn.start', shell(b, 'crm_mon -1r'), re.S),
                     'the gateway is given up', pacemaker.PATIENCE, every=1)
            shell(b, 'crm_resource --wait; x400ctl node ready; systemctl is-active x400drop')
            shell(b, 'ip link set eth0 down')
        traffic.exchange(a)
