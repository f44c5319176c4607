# SPDX-License-Identifier: Apache-2.0
"""Drops the packets of chosen TCP connections without telling either end, as a failed line behind a router
does. It needs 'namespaces'."""
import contextlib
import ctypes
import pathlib
import socket
import struct
import subprocess
from typing import NamedTuple

from .netns import enter

CLONE_NEWNET = 0x40000000
ESTABLISHED = '01'


def ip(*commands):
    subprocess.run(['ip', '-batch', '-'], input='\n'.join(commands), text=True, check=True)


@contextlib.contextmanager
def private_loopback():
    """Puts this thread, and the threads and processes that it starts, into a new network namespace. Its
    routing table 5 leads to an interface where nobody listens."""
    with open('/proc/thread-self/ns/net') as original:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), 'unshare')
        try:
            ip('link set lo up', 'link add void type veth peer name void-end', 'link set void-end up',
               'link set void up arp off mtu 65535', 'route add default dev void src 127.0.0.1 table 5',
               'rule add pref 100 lookup local', 'rule del pref 0')
            # /proc/sys is read-only in some containers.
            subprocess.run(['unshare', '-m', 'sh', '-ec', 'mount -t proc proc /proc; '
                            'echo 1 >/proc/sys/net/ipv4/conf/void/route_localnet'], check=True)
            yield
        finally:
            enter(original)


class Socket(NamedTuple):
    ends: tuple
    is_server: bool
    unacknowledged: int
    unread: int


class Outage:
    """Affects the connections to one server inside private_loopback(). direction is 'both', 'to-server' or
    'to-client'. With no_route the sender's kernel knows that it cannot transmit."""

    def __init__(self, host, port, direction='both', no_route=False, client='all'):
        socket.if_nametoindex('void')  # fails outside the private network
        selectors = {'to-server': f'from {client} to {host} dport {port}',
                     'to-client': f'from {host} to {client} sport {port}'}
        action = 'unreachable' if no_route else 'lookup 5'
        self.rules = [f'pref 10 ipproto 6 {selector} {action}' for name, selector in selectors.items()
                      if direction in (name, 'both')]
        self.server = f'{struct.unpack("=I", socket.inet_aton(host))[0]:08X}:{port:04X}'

    def begin(self):
        ip(*(f'rule add {rule}' for rule in self.rules))

    def end(self):
        ip(*(f'rule del {rule}' for rule in self.rules))

    def sockets(self):
        """Both ends of the established connections."""
        rows = [line.split() for line in pathlib.Path('/proc/thread-self/net/tcp').read_text().splitlines()]
        return [Socket((local, remote), local == self.server, *(int(n, 16) for n in queues.split(':')))
                for _, local, remote, state, queues, *_ in rows
                if state == ESTABLISHED and self.server in (local, remote)]
