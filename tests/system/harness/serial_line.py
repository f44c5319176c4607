# SPDX-License-Identifier: Apache-2.0
"""Healthy terminal servers, each with a slow serial line to a TCP server. Only the direction towards that
server is paced. They listen at self.address, and work only inside private_loopback()."""
import contextlib
import os
import select
import socket
import subprocess
import threading
import time
import tty

from .mta import wait_for
from .site import free_port

BITS_PER_CHARACTER, STEP_SECONDS = 10, 0.1


class SerialLine(contextlib.ExitStack):
    def __init__(self, server, baud):
        super().__init__()
        socket.if_nametoindex('void')  # fails outside the private network
        # TCP opens its window in steps of a segment, so the segments must have a realistic size.
        subprocess.run(['ip', 'link', 'set', 'lo', 'mtu', '1500', 'gso_max_segs', '1'], check=True)
        self.address = server[0], free_port(server[0])
        self.far = self.enter_context(socket.create_connection(server))
        self.step, self.closing = round(baud / BITS_PER_CHARACTER * STEP_SECONDS), threading.Event()

    def run_until_exit(self, function):
        thread = threading.Thread(target=function)
        thread.start()
        self.callback(thread.join)
        self.callback(self.closing.set)

    def carry(self, descriptor):
        readable = select.poll()
        readable.register(descriptor, select.POLLIN)
        readable.register(self.far, select.POLLIN)
        next_step = time.monotonic()  # A fixed schedule keeps the line's speed on a busy host.
        with contextlib.suppress(OSError):
            while not self.closing.wait(next_step - time.monotonic()):
                next_step += STEP_SECONDS
                for ready, _ in readable.poll(0):
                    if ready != descriptor:
                        os.write(descriptor, self.far.recv(4096))
                    elif characters := os.read(descriptor, self.step):
                        self.far.sendall(characters)
                    else:
                        return


class TerminalServer(SerialLine):
    """A device with a buffer of about two long messages."""

    def __init__(self, server, baud, _directory):
        super().__init__(server, baud)
        self.listener = self.enter_context(socket.create_server(self.address))
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        self.listener.settimeout(STEP_SECONDS)
        self.run_until_exit(self.serve)

    def serve(self):
        while not self.closing.is_set():
            with contextlib.suppress(TimeoutError), self.listener.accept()[0] as client:
                self.carry(client.fileno())


class Ser2net(SerialLine):
    """A real ser2net on a pseudo-terminal. It needs 'ser2net'."""

    def __init__(self, server, baud, directory, *options):
        super().__init__(server, baud)
        # With a quarter of the usual receive buffer, a shorter backlog closes the window.
        subprocess.run(['unshare', '-m', 'sh', '-ec', 'mount -t proc proc /proc; '
                        'echo 4096 32768 32768 >/proc/sys/net/ipv4/tcp_rmem'], check=True)
        # ser2net rejects every IPv4 address on a host that has only 127.0.0.1.
        subprocess.run(['ip', 'address', 'add', f'{self.address[0]}/32', 'dev', 'lo'], check=True)
        line, port = os.openpty()
        for descriptor in line, port:
            self.callback(os.close, descriptor)
        tty.setraw(port)
        config = directory / 'ser2net.yaml'
        config.write_text('\n'.join([
            'connection: &line', '  accepter: tcp,{},{}'.format(*self.address),
            f'  connector: serialdev(nouucplock),{os.ttyname(port)},{baud}n81,local',
            '  options:', *(f'    {option}' for option in ('mdns: false', *options)), '']))
        log = self.enter_context((directory / 'ser2net.log').open('w'))
        without_avahi = {'DBUS_SYSTEM_BUS_ADDRESS': f'unix:path={directory}/no-bus'}
        process = self.enter_context(subprocess.Popen(
            ['/usr/sbin/ser2net', '-n', '-d', '-c', config], stdout=log, stderr=log, env=without_avahi))
        self.callback(process.kill)
        query = ['ss', '-Htln', 'src', '{}:{}'.format(*self.address)]
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(self.close)
            wait_for(lambda: subprocess.check_output(query), 'ser2net listens', every=0.1)
            on_failure.pop_all()
        self.run_until_exit(lambda: self.carry(line))
