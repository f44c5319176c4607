# SPDX-License-Identifier: Apache-2.0
"""A cluster on one machine: corosync, Pacemaker, fencing and the resource agent are real, each node has
namespaces of its own. The machine's own files and services are not touched."""
import os
import pathlib
import re
import shutil
import signal
import socketserver
import subprocess
import threading
import xml.etree.ElementTree

import pytest

from .mta import HANGS, wait_for

HERE = pathlib.Path(__file__).parent
ROOT = HERE.parents[2]
MANUAL = ROOT / 'pacemaker/ocf/ocf_x400d_x400d.7'
PATIENCE = 60  # seconds of a quiet machine for a cluster to settle; 2 to 15 are usual

COROSYNC = """totem {{
    version: 2
    cluster_name: x400
    transport: udpu
    token: 3000
    crypto_cipher: none
    crypto_hash: none
}}
quorum {{
    provider: corosync_votequorum
}}
nodelist {{
{nodes}}}
logging {{
    to_stderr: yes
    to_syslog: no
}}
system {{
    sched_rr: no
    move_to_root_cgroup: no
}}
"""


def corosync_conf(addresses):
    return COROSYNC.format(nodes=''.join(
        f'    node {{\n        name: {name}\n        nodeid: {number}\n'
        f'        ring0_addr: {address}\n    }}\n'
        for number, (name, address) in enumerate(addresses.items(), 1)))


class Disk:
    """A file system that one node at a time mounts."""

    def __init__(self, path):
        path.write_bytes(b'')
        os.truncate(path, 256 << 20)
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

    def close(self):
        subprocess.run(['losetup', '-d', self.device], check=False)


class Node:
    """One machine of the cluster. directory is its own, and /run/x400d there."""

    def __init__(self, name, directory, network, host):
        self.name = name
        self.directory = directory / name
        self.directory.mkdir()
        self.network, self.host = network, host
        self.process = self.first = None

    def power_on(self):
        with open(self.directory / 'console.log', 'ab') as log:
            self.process = subprocess.Popen(
                [*self.network.on(self.host), 'unshare', '-m', '-u', '-i', '-p', '-f',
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
            self.network.drop_address(self.host, address)

    def addresses(self):
        shown = subprocess.run([*self.network.on(self.host), 'ip', '-4', '-o', 'addr', 'show', 'eth0'],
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
    """Nodes, their power switch, and the group of the manual. Use as a context manager."""

    def __init__(self, directory, network, hosts, changes):
        """hosts: {node name: (host of the network, its address)}; changes: {text of the manual's
        group: text for the test}."""
        self.directory = directory
        self.nodes = {name: Node(name, directory, network, host) for name, (host, _) in hosts.items()}
        self.fenced = []
        self.write_files(hosts)
        self.switch = self.make_switch()
        self.write_group(changes)

    def __enter__(self):
        for node in self.nodes.values():
            node.power_on()
        return self

    def __exit__(self, *_):
        self.switch.shutdown()
        self.switch.server_close()
        for node in self.nodes.values():
            node.power_off()

    # ---- what nodes read ------------------------------------------------------------------------

    def write_files(self, hosts):
        addresses = {name: address for name, (_, address) in hosts.items()}
        (self.directory / 'hosts').write_text('127.0.0.1 localhost\n' + ''.join(
            f'{address} {name}\n' for name, address in addresses.items()))
        (self.directory / 'corosync.conf').write_text(corosync_conf(addresses))
        for source, folder in ((ROOT / 'pacemaker/ocf/x400d', 'agents/x400d'), (HERE / 'fence_test', 'sbin')):
            (self.directory / folder).mkdir(parents=True)
            shutil.copy(source, self.directory / folder)

    def write_group(self, changes):
        """The group as a reader of the manual types it, but for what is the test's own."""
        group = manual_group()
        for text, own in changes.items():
            group, found = re.subn(text, own, group)
            assert found, f'the group of the manual has no {text}'
        (self.directory / 'group.crm').write_text(group)
        empty = subprocess.run(['cibadmin', '--empty'], capture_output=True, text=True, check=True).stdout
        cib = self.directory / 'cib.xml'
        cib.write_text(empty)
        load = 'mount -t overlay overlay -o "lowerdir=$0/agents:/usr/lib/ocf/resource.d" ' \
               '/usr/lib/ocf/resource.d && mount -t overlay overlay -o "lowerdir=$0/sbin:/usr/sbin" ' \
               '/usr/sbin && crm -F configure load update "$0/group.crm"'
        env = {**os.environ, 'CIB_file': str(cib), 'HOME': str(self.directory)}
        done = subprocess.run(['unshare', '-m', 'sh', '-c', load, self.directory], capture_output=True,
                              text=True, env=env, timeout=HANGS, check=False)
        assert done.returncode == 0 and 'ERROR' not in done.stderr, done.stderr

    # ---- fencing --------------------------------------------------------------------------------

    @property
    def switch_path(self):
        return self.directory / 'switch'

    def make_switch(self):
        cluster = self

        class Order(socketserver.StreamRequestHandler):
            """ACTION NODE: "off" and "reboot" end the node; it comes back when the test says so."""

            def handle(self):
                action, name = self.rfile.readline().decode().split()
                if action in ('off', 'reboot'):
                    cluster.fenced.append(name)
                    cluster.nodes[name].power_off()
                self.wfile.write(b'done\n')

        switch = socketserver.ThreadingUnixStreamServer(str(self.switch_path), Order)
        threading.Thread(target=switch.serve_forever, daemon=True).start()
        return switch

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


def manual_group():
    """The example of the resource agent's manual page."""
    source = MANUAL.read_text()
    example = re.search(r'^property .*?(?=^\.Ed$)', source, re.M | re.S)[0]
    return example.replace('\\e\n', '\\\n')
