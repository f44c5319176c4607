# SPDX-License-Identifier: Apache-2.0
"""Hosts on one machine: network namespaces on a bridge, without a way out."""
import contextlib
import ctypes
import itertools
import os
import socket
import subprocess
import sys

from . import line

_count = itertools.count()
_libc = ctypes.CDLL(None, use_errno=True)
NOBODYS_HARDWARE = '02:00:00:00:00:01'
ETH_P_ARP, ARP_REQUEST = 0x0806, bytes.fromhex('0001 0800 06 04 0001')


def ip(*arguments):
    subprocess.run(['ip', *arguments], check=True, capture_output=True)


def enter(namespace):
    if _libc.setns(namespace.fileno(), 0):
        raise OSError(ctypes.get_errno(), 'setns')


class Network:
    """A switch and hosts with an address each. Use as a context manager: what it made goes."""

    def __init__(self, **hosts):
        self.prefix = f'x4-{os.getpid()}-{next(_count)}'
        self.hosts = hosts
        self.made = []
        self.bridges = dict.fromkeys(hosts, 'br0')
        self.relay = None
        try:
            self.build(hosts)
        except BaseException:
            self.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def namespace(self, host):
        return f'{self.prefix}-{host}'

    def add(self, host):
        ip('netns', 'add', self.namespace(host))
        self.made.append(self.namespace(host))
        ip('-n', self.namespace(host), 'link', 'set', 'lo', 'up')

    def build(self, hosts):
        self.add('switch')
        switch = self.namespace('switch')
        ip('-n', switch, 'link', 'add', 'br0', 'type', 'bridge', 'forward_delay', '0', 'stp_state',
           '0')
        ip('-n', switch, 'link', 'set', 'br0', 'up')
        for host, address in hosts.items():
            self.add(host)
            ip('-n', switch, 'link', 'add', f'v-{host}', 'type', 'veth', 'peer', 'name', 'eth0',
               'netns', self.namespace(host))
            ip('-n', switch, 'link', 'set', f'v-{host}', 'master', 'br0', 'up')
            ip('-n', self.namespace(host), 'link', 'set', 'eth0', 'up')
            ip('-n', self.namespace(host), 'addr', 'add', f'{address}/24', 'dev', 'eth0')

    def move_away(self, hosts, round_trip_ms):
        """These hosts get a switch of their own, at the far end of a line with that round trip."""
        switch = self.namespace('switch')
        ip('-n', switch, 'link', 'add', 'br1', 'up', 'type', 'bridge', 'forward_delay', '0', 'stp_state', '0')
        for host in hosts:
            self.bridges[host] = 'br1'
            self.plug(host)
        for bridge in 'br0', 'br1':
            ip('-n', switch, 'link', 'add', f'{bridge}-port', 'type', 'veth',
               'peer', 'name', f'{bridge}-line')
            ip('-n', switch, 'link', 'set', f'{bridge}-port', 'master', bridge, 'up')
            ip('-n', switch, 'link', 'set', f'{bridge}-line', 'up')
            with self.inside('switch'):
                line.plain(f'{bridge}-port')
        self.relay = subprocess.Popen(
            [*self.on('switch'), sys.executable, line.__file__, 'br0-line', 'br1-line',
             '--delay', str(round_trip_ms / 2), '--rate', '1000000'], stdout=subprocess.PIPE)
        assert self.relay.stdout.readline() == b'ready\n'

    def close(self):
        if self.relay:
            self.relay.terminate()
            self.relay.communicate()
            self.relay = None
        for namespace in reversed(self.made):
            subprocess.run(['ip', 'netns', 'del', namespace], capture_output=True, check=False)
        self.made = []

    def on(self, host):
        """What to put in front of a command that runs on host."""
        return ['ip', 'netns', 'exec', self.namespace(host)]

    @contextlib.contextmanager
    def inside(self, host):
        """Sockets that this thread opens meanwhile are on host."""
        with open('/proc/thread-self/ns/net') as here, open(f'/run/netns/{self.namespace(host)}') as there:
            enter(there)
            try:
                yield
            finally:
                enter(here)

    def unplug(self, host):
        ip('-n', self.namespace('switch'), 'link', 'set', f'v-{host}', 'nomaster')

    def plug(self, host):
        ip('-n', self.namespace('switch'), 'link', 'set', f'v-{host}', 'master', self.bridges[host])

    @contextlib.contextmanager
    def cut(self, one, others):
        """Meanwhile packets between one host and the others vanish without a word."""
        ways = [(self.namespace(a), self.hosts[b])
                for other in others for a, b in ((one, other), (other, one))]
        for namespace, to in ways:
            ip('-n', namespace, 'neigh', 'replace', to, 'lladdr', NOBODYS_HARDWARE, 'dev', 'eth0')
        yield
        for namespace, to in ways:
            ip('-n', namespace, 'neigh', 'del', to, 'dev', 'eth0')

    def take_address(self, host, address):
        """host gets a further address and tells its neighbours (RFC 5227, 2.3)."""
        ip('-n', self.namespace(host), 'addr', 'add', f'{address}/32', 'dev', 'eth0')
        with self.inside(host), socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as s:
            s.bind(('eth0', 0))
            octets = socket.inet_aton(address)
            s.sendto(ARP_REQUEST + s.getsockname()[4] + octets + bytes(6) + octets,
                     ('eth0', ETH_P_ARP, 0, 0, 6 * b'\xff'))

    def drop_address(self, host, address):
        ip('-n', self.namespace(host), 'addr', 'del', f'{address}/32', 'dev', 'eth0')
