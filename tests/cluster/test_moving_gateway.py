# SPDX-License-Identifier: Apache-2.0
"""x400aftn and x400drop follow an active/passive MTA, as docs/guide/cluster.md says. Two machines have
systemd, Pacemaker and the installed programs. There is no fencing: only the test switches one off."""
import contextlib
import os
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
DISKS = {'mta': 'x400d', 'aftn': 'x400aftn', 'drop': 'x400drop'}
MTA = f"""
x400ctl init 'O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX'
cat >/etc/x400d/drop.yaml <<END
mailbox: EDI
partners: {{tower: {{addresses: [CN=IUTAZTZX; O=IUT-REGION; OU1=IUTA; P=IUTLAND; A=ICAO; C=XX]}}}}
END
systemctl start x400d
x400ctl set TCP freebind=true local-addresses={VIP}
x400ctl aftn import /tables
x400ctl aftn setup IUTAYFYG call={CENTRE}:5000 call-from={VIP} circuit-in=BIA circuit-out=IBA \\
    centre-address=BAAAYFYX check-interval=0
x400ctl aftn route 'to G1' BA
x400ctl add mailbox IUTAZTZX
x400ctl add mailbox EDI drop-folders=true
systemctl stop x400d
"""


def shell(machine, script, text=''):
    done = machine.run('sh', '-ec', 'PATH=$PATH:/usr/local/sbin:/usr/local/bin; ' + script, text_input=text)
    assert done.returncode == 0, script + done.stdout + done.stderr
    return done.stdout


def prepare(machine, name, disks):
    shell(machine, f'hostname {name}; mkdir -p /dev/mapper /run/resource-agents;'
                   'systemctl unmask corosync pacemaker; systemctl start systemd-journald dbus;'
                   'systemd-tmpfiles --create x400d.conf; rm -f /var/lib/pacemaker/cib/*')
    for label, disk in disks.items():
        device = os.stat(disk.device).st_rdev
        shell(machine, f'mknod /dev/mapper/{label} b {os.major(device)} {os.minor(device)}')
    machine.write('/etc/corosync/corosync.conf',
                  pacemaker.corosync_conf(NODES).replace('votequorum', 'votequorum\n    two_node: 1'))


def groups():
    mta = re.search(r'^primitive mta-fs.*?(?=^location)', pacemaker.manual_group(), re.S | re.M)[0]
    return 'property stonith-enabled=false\n' + mta + re.search(r'```crm\n(.*?)```', GUIDE, re.S)[1]


def exchange(machine, listener, number):
    """A message passes each way under the next number, and a dropped file is delivered."""
    def wait_until(script):
        wait_for(lambda: shell(machine, f'{script} || :'), script, pacemaker.PATIENCE, every=0.5)

    line, (caller, _) = listener.accept()
    assert caller == VIP
    line.settimeout(listener.gettimeout())
    shell(machine, f'x400ctl send --from IUTAZTZX --to BAAAZPZX --ats FF --text OUT{number}')
    got = b''.join(iter(lambda: line.recv(1) or b'\x03', b'\x03')).decode()
    assert f'IBA{number:04}' in got and f'OUT{number}' in got
    line.sendall(Message(f'IN{number}', to=('IUTAZTZX',)).written(f'BIA{number:04}'))
    wait_until(f'x400ctl mailbox read IUTAZTZX last | grep IN{number}')
    assert 'IN1' in shell(machine, 'x400ctl aftn export')
    wait_until('systemctl is-active x400drop | grep -x active')
    shell(machine, f'echo ORDER >/var/spool/x400drop/tower/out/order{number}')
    wait_until(f'grep -l delivered /var/spool/x400drop/tower/status/order{number}*')
    assert shell(machine, 'x400ctl --json mailbox list IUTAZTZX').count('"mts-id"') == 2 * number
    return line


@pytest.mark.needs('full form', 'systemd', 'pacemaker', 'namespaces')
def test_numbers_and_journal_survive_a_move_and_a_power_failure(tmp_path):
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
            for label, user in DISKS.items():
                shell(a, f'mount /dev/mapper/{label} /mnt; chown {user}: /mnt; chmod 2750 /mnt; umount /mnt')
            shell(a, f'mount /dev/mapper/mta /var/lib/x400d; {MTA} umount /var/lib/x400d')
            shell(b, 'usermod -u 4711 x400aftn; base64 -d | tar -C /etc -x',
                  shell(a, 'tar -C /etc -c x400d | base64'))
            for machine in a, b:
                shell(machine, 'systemctl start pacemaker')
            wait_for(lambda: 'Online: [ node-a node-b ]' in a.run('crm_mon', '-1').stdout, 'both are online',
                     pacemaker.PATIENCE, every=1)
            shell(a, 'crm configure load update -', groups() + 'location first mta-all 1: node-a\n')
            keep(exchange(a, listener, 1))
            shell(a, 'crm resource move mta-all node-b force')
            keep(exchange(b, listener, 2))
            shell(b, 'crm resource clear mta-all; x400aftn --backup /tmp/saved')
            shell(b, 'echo typo >>/etc/x400d/aftn.yaml; systemctl kill -s KILL x400aftn')
            wait_for(lambda: re.search(r'x400aftn\):\s+Stopped.*aftn.start', shell(b, 'crm_mon -1r'), re.S),
                     'the gateway is given up', pacemaker.PATIENCE, every=1)
            shell(b, 'crm_resource --wait; x400ctl node ready; systemctl is-active x400drop')
            shell(b, 'ip link set eth0 down')
        keep(exchange(a, listener, 3))
