# SPDX-License-Identifier: Apache-2.0
"""Neighbours of the gateway that let a test act at an exact step of a transfer."""
import collections
import contextlib
import socket
import threading

from .p1client import AE, AEA, AS

Mail = collections.namedtuple('Mail', 'sender recipients data')


def hang_up():
    """An action that ends the connection, as the death of the neighbour would."""
    raise ConnectionError


def shut(*ends):
    for end in ends:
        with contextlib.suppress(OSError):
            end.shutdown(socket.SHUT_RDWR)


class Stepped:
    """A server. at[step] is called once, before that step is answered or passed on."""

    def __init__(self, address):
        self.at = {}
        self.address = address
        self.open()

    def open(self):
        self.listener = socket.create_server(self.address)
        self.address = self.listener.getsockname()
        threading.Thread(target=self.listen, args=[self.listener], daemon=True).start()

    def close(self):
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def __str__(self):
        return '{}:{}'.format(*self.address)

    def listen(self, listener):
        with contextlib.suppress(OSError):  # closed
            while True:
                threading.Thread(target=self.run, args=listener.accept()[:1], daemon=True).start()

    def run(self, connection):
        with connection, contextlib.suppress(OSError):
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.serve(connection)

    def reach(self, step):
        return self.at.pop(step, lambda: None)()


class MailServer(Stepped):
    """Steps: each command, whose action may give the reply; "dot" before the mail is kept, and "queued"
    after it. Recipients that begin with "unknown" are refused, and those in deferred get deferral."""

    def __init__(self, host, port=0):
        self.mails = []
        self.deferred = set()
        self.deferral = '450 4.1.2 no such domain now'
        self.offers = ['PIPELINING', 'DSN']
        super().__init__((host, port))

    def serve(self, connection):
        connection.sendall(b'220 mail.example.org\r\n')
        with connection.makefile('rb') as lines:
            for line in lines:
                verb, path = line[:4].decode(), line.decode().partition('<')[2].partition('>')[0]
                if reply := self.reach(verb):
                    pass
                elif verb == 'EHLO':
                    reply = ''.join(f'250-{x}\r\n' for x in ['mail.example.org', *self.offers]) + '250 SIZE'
                elif verb == 'MAIL':
                    sender, recipients = path, []
                elif verb == 'RCPT' and path.startswith('unknown'):
                    reply = '550 5.1.1 nobody of that name'
                elif verb == 'RCPT' and path in self.deferred:
                    reply = self.deferral
                elif verb == 'RCPT':
                    recipients.append(path)
                elif verb == 'DATA':
                    connection.sendall(b'354 go on\r\n')
                    self.mails.append(Mail(sender, recipients, self.read_data(lines)))
                    self.reach('queued')
                elif verb == 'QUIT':
                    reply = '221 bye'
                connection.sendall(f'{reply or "250 ok"}\r\n'.encode())

    def read_data(self, lines):
        data = bytearray()
        for line in lines:
            if line == b'.\r\n':
                self.reach('dot')
                return data
            data += line.removeprefix(b'.')
        return hang_up()


class SmtpTap(Stepped):
    """Passes SMTP on to a Unix socket, with the steps of MailServer."""

    def __init__(self, host, path):
        self.path = path
        super().__init__((host, 0))

    def serve(self, connection):
        with socket.socket(socket.AF_UNIX) as far:
            far.connect(str(self.path))
            threading.Thread(target=self.copy, args=[far, connection], daemon=True).start()
            self.copy(connection, far)

    def copy(self, source, to):
        with contextlib.suppress(OSError), source.makefile('rb') as lines:
            for line in lines:
                step = 'dot' if line == b'.\r\n' else 'queued' if b'queued as' in line else line[:4].decode()
                self.reach(step)
                to.sendall(line)
        shut(source, to)


class Tap(Stepped):
    """Passes P1 on from the address of one Place to another. Steps: "call", and of an activity "start",
    "end" and "acknowledgement"."""
    STEPS = {bytes([1, 0, AS]): 'start', bytes([1, 0, AE]): 'end', bytes([2, 0, AEA]): 'acknowledgement'}

    def __init__(self, caller, called, listen=None):
        self.caller, self.called, self.calls = caller, called, 0
        super().__init__(listen or (called.address, 0))

    def serve(self, connection):
        self.calls += 1
        self.reach('call')
        with socket.create_connection((self.called.address, self.called.port),
                                      source_address=(self.caller.address, 0)) as far:
            far.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=self.copy, args=[far, connection], daemon=True).start()
            self.copy(connection, far)

    def copy(self, source, to):
        with contextlib.suppress(OSError), source.makefile('rb') as packets:
            while header := packets.read(4):
                tpdu = packets.read(int.from_bytes(header[2:], 'big') - 4)
                self.reach(self.STEPS.get(tpdu[3:6]))
                to.sendall(header + tpdu)
        shut(source, to)
