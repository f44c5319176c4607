# SPDX-License-Identifier: Apache-2.0
"""A cluster on one machine: corosync, Pacemaker, fencing and the resource agent are real, each node has
namespaces of its own. The machine's own files and services are not touched."""
import fcntl
import os
import pathlib
import re
import shutil
import signal
import socketserver
import struct
import subprocess
import threading
import xml.etree.ElementTree
import xmlrpc.server

import pytest

from .mta import HANGS, wait_for

HERE = pathlib.Path(__file__).parent
ROOT = HERE.parents[2]
CONFIG = ROOT / 'pacemaker/config'
MOUNT_POINTS = {device: directory for file in sorted(CONFIG.glob('*.crm'))
                for device, directory in re.findall(r'device=(\S+) directory=(\S+)', file.read_text())}
PATIENCE = 60  # seconds of a quiet machine for a cluster to settle; 2 to 15 are usual

# The addresses in the shipped files. One power switch serves both nodes.
VIP = '192.0.2.10'
NODES = {'node-a': '192.0.2.1', 'node-b': '192.0.2.2'}
HOSTS = {**NODES, 'node-w': '192.0.2.3', 'power': '192.0.2.111'}
ETC_HOSTS = '127.0.0.1 localhost\n' + ''.join(f'{address} {name}\n' for name, address in HOSTS.items())
FENCING = {'fence_ipmilan': 'fence_test', r'192\.0\.2\.112': HOSTS['power']}

# Corosync must stay in the control group of its test, where real-time scheduling is not available.
COROSYNC_IN_NAMESPACE = """
system {
    sched_rr: no
    priority: max
    move_to_root_cgroup: no
}
"""

EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH = 0x8004587d, 2


def edited(text, changes):
    """changes is {regular expression: replacement}. Each must match."""
    for pattern, replacement in changes.items():
        text, found = re.subn(pattern, replacement, text)
        assert found, f'the text has no {pattern}'
    return text


def write_cib(directory, configuration):
    """Converts crm's syntax to Pacemaker's XML, with our agents in the subdirectories agents and sbin.
    Returns the file, and crm's complaints."""
    shutil.copytree(ROOT / 'pacemaker/ocf', directory / 'agents/x400d')
    (directory / 'sbin').mkdir()
    shutil.copy(HERE / 'fence_test', directory / 'sbin')
    (directory / 'group.crm').write_text(configuration)
    cib = directory / 'cib.xml'
    cib.write_bytes(subprocess.check_output(['cibadmin', '--empty']))
    load = 'mount -t overlay overlay -o "lowerdir=$0/agents:/usr/lib/ocf/resource.d" ' \
           '/usr/lib/ocf/resource.d && mount -t overlay overlay -o "lowerdir=$0/sbin:/usr/sbin" ' \
           '/usr/sbin && crm -F configure load update "$0/group.crm"'
    env = {**os.environ, 'CIB_file': str(cib), 'HOME': str(directory)}
    done = subprocess.run(['unshare', '-m', 'sh', '-c', load, directory], capture_output=True,
                          text=True, env=env, timeout=HANGS, check=False)
    assert done.returncode == 0, done.stderr
    return cib, done.stderr


class Controller(socketserver.ThreadingMixIn, xmlrpc.server.SimpleXMLRPCServer):
    """Lets programs on the nodes, such as fence_test, call functions of the test. It listens only inside
    the test's network, on the host "power"."""

    def __init__(self, network, *functions):
        with network.inside('power'):
            super().__init__((HOSTS['power'], 80), logRequests=False, allow_none=True, use_builtin_types=True)
        for function in functions:
            self.register_function(function)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()


class Disk:
    """A file system that one node at a time mounts."""

    def __init__(self, path, size=256 << 20):
        path.write_bytes(b'')
        os.truncate(path, size)
        subprocess.run(['mkfs.ext4', '-q', '-e', 'remount-ro', path], check=True)
        done = subprocess.run(['losetup', '--find', '--show', path], capture_output=True, text=True,
                              check=False)
        if done.returncode != 0:
            pytest.skip(f'no loop device: {done.stderr.strip()}')
        self.device = done.stdout.strip()

    def fail(self):
        """The kernel finds a fault in the mounted file system and makes it read-only."""
        name = pathlib.Path(self.device).name
        pathlib.Path(f'/sys/fs/ext4/{name}/trigger_fs_error').write_text('fault of the test\n')

    def lose_power(self, mount_point):
        """If the disk is mounted there, discards everything that has not been flushed. Killing a node's
        processes is not enough for that, because the page cache outlives them."""
        directory = os.open(mount_point, os.O_RDONLY)
        try:
            if os.fstat(directory).st_dev == os.stat(self.device).st_rdev:
                fcntl.ioctl(directory, EXT4_IOC_SHUTDOWN, struct.pack('I', EXT4_GOING_FLAGS_NOLOGFLUSH))
        finally:
            os.close(directory)

    def close(self):
        subprocess.run(['losetup', '-d', self.device], check=False)


class Node:
    """One machine of the cluster. directory is its own, and /run/x400d there."""

    def __init__(self, name, directory, network):
        self.name = name
        self.directory = directory / name
        self.directory.mkdir()
        self.network = network
        self.process = self.first = None

    def power_on(self):
        with open(self.directory / 'console.log', 'ab') as log:
            self.process = subprocess.Popen(
                [*self.network.on(self.name), 'unshare', '-m', '-u', '-i', '-p', '-f',
                 '--kill-child=KILL', '--propagation', 'private', HERE / 'pacemaker-node',
                 self.directory.parent, self.name], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        children = pathlib.Path(f'/proc/{self.process.pid}/task/{self.process.pid}/children')
        self.first = int(wait_for(children.read_text, f'{self.name} has a first process').split()[0])

    def power_off(self):
        """Every process of the node dies at once."""
        if not self.process:
            return
        os.kill(self.first, signal.SIGKILL)
        self.process.wait()
        self.process = None
        for address in self.addresses()[1:]:
            self.network.drop_address(self.name, address)

    def addresses(self):
        shown = subprocess.run([*self.network.on(self.name), 'ip', '-4', '-o', 'addr', 'show', 'eth0'],
                               capture_output=True, text=True, check=True).stdout
        return re.findall(r'inet ([\d.]+)', shown)

    def run(self, *command, check=True):
        """A command in the node, its output."""
        enter = ['nsenter', '-t', str(self.first), '-m', '-u', '-i', '-n', '-p', '--root', '--wd', '--',
                 'env', '-u', 'TMPDIR']  # The machine has a /tmp of its own.
        done = subprocess.run([*enter, 'timeout', '20', *map(str, command)], capture_output=True, text=True,
                              check=False)
        assert done.returncode == 0 or not check, f'{command}: {done.stdout}{done.stderr}'
        return done.stdout


class Cluster:
    """Two nodes, the witness and the power switch, with the shipped configuration of the MTA alone.
    Use as a context manager."""

    def __init__(self, directory, network, changes):
        """network has HOSTS. changes are applied to fencing.crm and mta.crm; see edited()."""
        self.directory = directory
        self.nodes = {name: Node(name, directory, network) for name in NODES}
        self.witness = Node('node-w', directory, network)
        self.fenced = []
        self.write_files()
        self.write_group(changes)
        self.controller = Controller(network, self.fence)

    def __enter__(self):
        for node in self.witness, *self.nodes.values():
            node.power_on()
        return self

    def __exit__(self, *_):
        self.controller.close()
        for node in self.witness, *self.nodes.values():
            node.power_off()

    # ---- what nodes read ------------------------------------------------------------------------

    def write_files(self):
        (self.directory / 'hosts').write_text(ETC_HOSTS)
        (self.directory / 'authkey').write_bytes(os.urandom(256))
        # Creating certificates is slow. The complete site does it, and keeps TLS on.
        corosync = edited((CONFIG / 'corosync.conf').read_text(),
                          {'tls: required': 'tls: off', 'to_syslog: yes': 'to_syslog: no'})
        (self.directory / 'corosync.conf').write_text(corosync + COROSYNC_IN_NAMESPACE)

    def write_group(self, changes):
        shipped = (CONFIG / 'fencing.crm').read_text() + (CONFIG / 'mta.crm').read_text()
        _, complaints = write_cib(self.directory, edited(shipped, {**FENCING, **changes}))
        assert 'ERROR' not in complaints, complaints

    # ---- fencing --------------------------------------------------------------------------------

    def fence(self, name):
        """The node stays off until the test switches it on."""
        self.fenced.append(name)
        self.nodes[name].power_off()

    # ---- what the cluster says ------------------------------------------------------------------

    def running(self):
        return [node for node in self.nodes.values() if node.process]

    def state(self):
        """crm_mon's view, of the first node that answers."""
        for node in self.running():
            text = node.run('crm_mon', '-1', '--output-as=xml', check=False)
            if '<resources' in text:
                return xml.etree.ElementTree.fromstring(text)
        return None

    def place(self, resource):
        """The node where it is started and well, or None."""
        state = self.state()
        for found in state.iter('resource') if state is not None else ():
            if (found.get('id'), found.get('role'), found.get('failed')) == (resource, 'Started', 'false'):
                node = self.nodes[found.find('node').get('name')]
                return node if node.process else None
        return None

    def wait_place(self, resource, condition=lambda node: True, what='runs'):
        return wait_for(lambda: (node := self.place(resource)) and condition(node) and node,
                        f'{resource} {what}', PATIENCE, every=0.3)

    def reasons(self):
        """Why actions failed, as crm_mon shows it."""
        state = self.state()
        return [failure.get('exitreason') for failure in state.iter('failure')] if state is not None else []
