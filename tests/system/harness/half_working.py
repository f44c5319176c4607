# SPDX-License-Identifier: Apache-2.0
"""Counterparts that accept connections but do not carry all traffic. Each stands between a client and a
working server of any protocol. It works until begin() is called, and again after end()."""
import contextlib
import select
import socket
import struct
import subprocess
import threading
import time

from .mta import wait_for
from .pki import Certificate
from .site import free_port

PIECE = 1 << 16
POLL_SECONDS = 0.05
DATA_TPDU, CONNECT_SPDU = 0xf0, 13


def reset(connection):
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    connection.close()


def follows_bind(piece):
    """For starts_at of a Relay that carries P1."""
    return piece[5] == DATA_TPDU and piece[7] != CONNECT_SPDU


class Relay(contextlib.AbstractContextManager):
    """Listens at self.address, and connects to the server from source, or else from the client's IP address.
    The faults are:

    'resets'       The connection is reset when the client sends something.
    'never-reads'  The connection stays open, but nothing more is read from the client.
    'flaps'        Nothing more is read, and the connection is reset flap_seconds after it was accepted.

    A fault begins with the first piece of the client's data for which starts_at(piece) is true, so that a
    login can succeed. The server never gets that piece."""

    def __init__(self, server, fault, starts_at=lambda piece: True, address=None, flap_seconds=2,
                 source=None):
        assert fault in ('resets', 'never-reads', 'flaps')
        self.server, self.fault, self.starts_at, self.flap_seconds = server, fault, starts_at, flap_seconds
        self.listener = socket.create_server(address or (server[0], free_port(server[0])))
        self.address, self.source = self.listener.getsockname(), source
        self.is_faulty = self.is_closed = False
        self.accepted = self.failed = 0  # numbers of connections
        threading.Thread(target=self.accept, daemon=True).start()

    def begin(self):
        self.is_faulty = True

    def end(self):
        self.is_faulty = False

    def __exit__(self, *_):
        self.is_closed = True
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, (source, _) = self.listener.accept()
                self.accepted += 1
                threading.Thread(target=self.serve, args=(client, source), daemon=True).start()

    def serve(self, client, source):
        accepted_at = time.monotonic()
        with client, contextlib.suppress(OSError), \
                socket.create_connection(self.server, source_address=(self.source or source, 0)) as server:
            if not self.relay_until_fault(client, server, accepted_at):
                return
            self.failed += 1
            if self.fault != 'resets':
                self.ignore(client, accepted_at)
            reset(client)
            reset(server)

    def must_flap(self, accepted_at):
        return self.is_faulty and self.fault == 'flaps' and time.monotonic() > accepted_at + self.flap_seconds

    def relay_until_fault(self, client, server, accepted_at):
        """Returns False if the connection ends without a fault."""
        readable = select.poll()
        for end in (client, server):
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            readable.register(end, select.POLLIN)
        while not self.is_closed and not self.must_flap(accepted_at):
            for descriptor, _ in readable.poll(POLL_SECONDS * 1000):
                source, target = (client, server) if descriptor == client.fileno() else (server, client)
                piece = source.recv(PIECE)
                if not piece:
                    return False
                if source is client and self.is_faulty and self.starts_at(piece):
                    return True
                target.sendall(piece)
        return not self.is_closed

    def ignore(self, client, accepted_at):
        closed = select.poll()
        closed.register(client, select.POLLRDHUP)
        while self.is_faulty and not self.is_closed and not self.must_flap(accepted_at):
            if closed.poll(POLL_SECONDS * 1000):
                return


class NarrowPath(contextlib.AbstractContextManager):
    """Silently drops long packets to and from the server, as a VPN with a wrong MTU does. It works only
    inside private_loopback(), and needs 'half-working links'."""

    def __init__(self, server, mtu=1400):
        socket.if_nametoindex('void')  # fails outside the private network
        self.address, self.mtu, self.table = server, mtu, f'ip narrow{server[1]}'
        subprocess.run(['ip', 'link', 'set', 'lo', 'mtu', '1500', 'gso_max_segs', '1'], check=True)

    def begin(self):
        host, port = self.address
        subprocess.run(['nft', '-f', '-'], text=True, check=True, input=f'''table {self.table} {{
            chain input {{
                type filter hook input priority 0
                ip daddr {host} tcp dport {port} meta length gt {self.mtu} drop
                ip saddr {host} tcp sport {port} meta length gt {self.mtu} drop
            }}
        }}\n''')

    def end(self):
        subprocess.run(['nft', f'delete table {self.table}'], check=True)

    def __exit__(self, *_):
        """The rules end with the namespace."""


class Stunnel(contextlib.AbstractContextManager):
    """Two real stunnel processes. begin() kills the far one, after which the near one accepts each connection
    and resets it. The server sees connections from source. It needs 'half-working links'."""

    def __init__(self, server, directory, source='127.0.0.1', address=None):
        host = server[0]
        self.directory, self.server, self.source = directory, server, source
        self.address, self.middle = address or (host, free_port(host)), (host, free_port(host))
        self.certificate = Certificate(directory, 'tunnel')
        self.near = self.start('near', self.address, self.middle, 'client = yes')
        self.end()

    def start(self, name, listen, connect, *settings):
        config, log = self.directory / f'stunnel-{name}.conf', self.directory / f'stunnel-{name}.log'
        config.write_text('\n'.join([
            'foreground = yes', 'syslog = no', 'pid =', 'debug = info', '[link]', *settings,
            'accept = {}:{}'.format(*listen), 'connect = {}:{}'.format(*connect), '']))
        with log.open('w') as output:
            process = subprocess.Popen(['stunnel4', config], stderr=output)

        def listens():
            assert process.poll() is None, log.read_text()
            return 'Accepting new connections' in log.read_text()
        wait_for(listens, 'stunnel listens')
        return process

    @property
    def accepted(self):
        return (self.directory / 'stunnel-near.log').read_text().count('accepted connection')

    def begin(self):
        self.far.kill()
        self.far.wait()

    def end(self):
        self.far = self.start('far', self.middle, self.server, f'cert = {self.certificate.path}',
                              f'key = {self.certificate.key}', f'local = {self.source}')

    def __exit__(self, *_):
        for process in (self.near, self.far):
            process.kill()
            process.wait()
