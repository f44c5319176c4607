# SPDX-License-Identifier: Apache-2.0
"""An AMQP 1.0 client on the protocol engine of python3-qpid-proton, with none of x400swim's code.

SASL is written out here, because Proton's own needs Cyrus modules that a minimal system lacks. Messages are
passed as octets, so that a test can send a damaged message, and can see exactly what the gateway has sent."""
import contextlib
import itertools
import select
import socket
import ssl
import struct
import time
import urllib.parse
import uuid

import proton
from proton import Delivery, Described, Endpoint, symbol, ulong

from .mta import HANGS, WAIT, spared

SASL_HEADER = b'AMQP\x03\x01\x00\x00'
SASL_MECHANISMS, SASL_INIT, SASL_OUTCOME = 0x40, 0x41, 0x44
HEADER, PROPERTIES, APPLICATION_PROPERTIES, DATA, VALUE = 0x70, 0x73, 0x74, 0x75, 0x77
MARKER = 'the end of the queue'  # the subject of the messages that Client.drain() sends


def described(code, value):
    """The octets of a section of a message, or of the body of a frame."""
    data = proton.Data()
    data.put_object(Described(ulong(code), value))
    return data.encode()


def sections(octets):
    """A list of (descriptor, value)."""
    found = []
    while octets:
        data = proton.Data()
        octets = octets[data.decode(octets):]
        data.rewind()
        data.next()
        section = data.get_object()
        found.append((section.descriptor, section.value))
    return found


def decoded(octets):
    """A proton.Message, which also has the attribute "octets"."""
    message = proton.Message()
    message.decode(octets)
    message.octets = octets
    return message


def encoded(message):
    return message if isinstance(message, bytes) else message.encode()


class Peer:
    """One end of a connection. Only one thread may use it."""

    def __init__(self, connected_socket):
        self.socket = connected_socket
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.settimeout(HANGS)
        self.connection, self.transport = proton.Connection(), proton.Transport()
        self.connection.container = str(uuid.uuid4())
        self.transport.max_frame_size = 1 << 17
        self.transport.bind(self.connection)
        self.tags = map(str, itertools.count())

    def read_exactly(self, count):
        octets = b''
        while len(octets) < count:
            more = self.socket.recv(count - len(octets))
            if not more:
                raise ConnectionError('the peer has closed the connection')
            octets += more
        return octets

    def write_sasl(self, code, *fields):
        body = described(code, list(fields))
        self.socket.sendall(struct.pack('>IBBH', 8 + len(body), 2, 1, 0) + body)

    def read_sasl(self, code):
        [size] = struct.unpack('>I4x', self.read_exactly(8))
        [(descriptor, fields)] = sections(self.read_exactly(size - 8))
        assert descriptor == code
        return fields

    def flush(self):
        self.transport.tick(time.monotonic())
        while (count := self.transport.pending()) > 0:
            self.socket.sendall(self.transport.peek(count))
            self.transport.pop(count)

    def read(self, seconds, *wakers):
        """Passes input to the engine, after waiting until there is some, or until a waker is readable."""
        is_buffered = isinstance(self.socket, ssl.SSLSocket) and self.socket.pending()
        if not is_buffered and self.socket not in select.select([self.socket, *wakers], [], [], seconds)[0]:
            return
        self.socket.setblocking(False)
        try:
            octets = self.socket.recv(max(self.transport.capacity(), 1))
        except ssl.SSLWantReadError:
            return
        finally:
            self.socket.settimeout(HANGS)
        if not octets or self.transport.capacity() < 0:
            raise ConnectionError('the peer has closed the connection')
        self.transport.push(octets)

    def transfer(self, sender, octets):
        delivery = sender.delivery(next(self.tags))
        sender.stream(octets)
        sender.advance()
        return delivery

    @staticmethod
    def arrival(receiver):
        """(delivery, octets) of the next message if it is complete, and otherwise None."""
        delivery = receiver.current
        if not delivery or delivery.partial:
            return None
        octets = receiver.recv(delivery.pending) or b''
        receiver.advance()
        return delivery, octets


class BrokerCrash(AssertionError):
    """The broker has ended a session because of an error of its own."""


def repeat_after_crash(action, *arguments):
    """On an overloaded host, RabbitMQ 3 occasionally loses a session."""
    try:
        action(*arguments)
    except BrokerCrash:
        action(*arguments)


class Link(Peer, contextlib.AbstractContextManager):
    """A client's connection with one link. keys are those of x400swim's node configuration file."""

    def __init__(self, keys, address, sends):
        url = urllib.parse.urlsplit(keys['broker'])
        connected = socket.create_connection((url.hostname, url.port), HANGS)
        if url.scheme == 'amqps':
            context = ssl.create_default_context(cafile=keys['broker-trust-anchors'])
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            connected = context.wrap_socket(connected, server_hostname=url.hostname)
        super().__init__(connected)
        self.authenticate(keys['broker-user'], keys['broker-password'])
        session = self.connection.session()
        self.link = session.sender('test') if sends else session.receiver('test')
        (self.link.target if sends else self.link.source).address = address
        self.link.snd_settle_mode = proton.Link.SND_UNSETTLED
        self.endpoints = self.connection, session, self.link
        for endpoint in self.endpoints:
            endpoint.open()
        self.wait(lambda: self.link.state & Endpoint.REMOTE_ACTIVE, f'the broker attaches {address}')

    def __exit__(self, failure, *_):
        """RabbitMQ 3 may forget the last settlements if the connection ends before the link. Its detach frame
        lacks the flag "closed", so that only an event shows it."""
        events = proton.Collector()

        def is_detached():
            while event := events.peek():
                if event.type in (proton.Event.LINK_REMOTE_DETACH, proton.Event.LINK_REMOTE_CLOSE):
                    return True
                events.pop()
            return False
        with self.socket:
            if failure:
                return
            self.connection.collect(events)
            self.link.close()
            self.wait(is_detached, 'the broker detaches the link')
            self.connection.close()
            self.flush()

    def authenticate(self, user, password):
        self.socket.sendall(SASL_HEADER)
        assert self.read_exactly(8) == SASL_HEADER
        self.read_sasl(SASL_MECHANISMS)
        self.write_sasl(SASL_INIT, symbol('PLAIN'), f'\0{user}\0{password}'.encode())
        assert self.read_sasl(SASL_OUTCOME)[0] == 0, 'the broker refuses the password'

    def wait(self, condition, what, seconds=WAIT):
        """Like wait_for(), but it exchanges frames while it waits."""
        while True:
            self.flush()
            if result := condition():
                return result
            errors = [endpoint.remote_condition for endpoint in self.endpoints if endpoint.remote_condition]
            if any(error.name == 'amqp:internal-error' for error in errors):
                raise BrokerCrash(f'{what}: {errors}')
            assert not errors, f'{what}: {errors}'
            assert seconds > 0, f'{what}: timed out'
            began = time.monotonic()
            self.read(0.5)
            seconds -= (time.monotonic() - began) * spared()

    def send(self, *messages):
        deliveries = []
        for message in messages:
            self.wait(lambda: self.link.credit > 0, 'the broker gives credit')
            deliveries.append(self.transfer(self.link, encoded(message)))
        for delivery in deliveries:
            self.wait(lambda: delivery.settled, 'the broker settles a message')
            assert delivery.remote_state == Delivery.ACCEPTED, delivery.remote_state
            delivery.settle()

    def receive(self, seconds=WAIT):
        """Credit is given for one message at a time, so that the broker keeps all others."""
        self.link.flow(1)
        delivery, octets = self.wait(lambda: self.arrival(self.link),
                                     f'a message from {self.link.source.address}', seconds)
        delivery.update(Delivery.ACCEPTED)
        delivery.settle()
        return decoded(octets)


class Client:
    """Uses the queues of a RabbitMq or a MockBroker by name. Each call makes a new connection, so that a test
    may restart the broker at any time."""

    def __init__(self, broker):
        self.broker = broker

    def link(self, queue, sends):
        return Link(self.broker.node_keys(), self.broker.address(queue), sends)

    def send(self, queue, *messages):
        """A message is a proton.Message or octets. Returns when the broker has accepted all of them."""
        with self.link(queue, sends=True) as link:
            link.send(*messages)

    def take(self, queue, count=1, seconds=WAIT):
        with self.link(queue, sends=False) as link:
            return [link.receive(seconds) for _ in range(count)]

    def drain(self, queue):
        """Removes and returns all that the queue holds now. A marker of the lowest priority shows the end."""
        messages = []

        def take_until_marker():
            # A crash may lose the settlements of its session, so the broker may deliver those messages again.
            may_return = [message.id for message in messages]
            marker = str(uuid.uuid4())
            # A durable marker would reappear if the broker were killed before it has stored the settlement.
            self.send(queue, proton.Message(id=marker, subject=MARKER, body='', priority=0, durable=False))
            with self.link(queue, sends=False) as link:
                while (message := link.receive()).id != marker:
                    if message.id in may_return:
                        may_return.remove(message.id)
                    elif message.subject != MARKER:
                        messages.append(message)

        repeat_after_crash(take_until_marker)
        return messages
