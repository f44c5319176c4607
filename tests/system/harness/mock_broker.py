# SPDX-License-Identifier: Apache-2.0
"""A small AMQP 1.0 broker in the test's own process. It starts at once, and misbehaves on request."""
import collections
import contextlib
import os
import ssl
import threading
import time

import proton
from proton import Delivery, Endpoint, symbol

from .amqp import SASL_HEADER, SASL_INIT, SASL_MECHANISMS, SASL_OUTCOME, Peer
from .pki import AUTHORITY, Certificate
from .steps import Stepped, hang_up, shut

# What the broker does with the messages for a queue. It stores them only with ACCEPT and NEVER_SETTLE.
ACCEPT, RELEASE, REJECT, NEVER_SETTLE, NO_CREDIT, MISSING = (
    'accept', 'release', 'reject', 'never settle', 'no credit', 'missing')
OUTCOMES = {ACCEPT: Delivery.ACCEPTED, RELEASE: Delivery.RELEASED, REJECT: Delivery.REJECTED}
PREFIX = '/queues/'
CREDIT = 16


class Listener(Stepped):
    def __init__(self, address, serve):
        self.serve = serve
        super().__init__(address)


class MockBroker(contextlib.AbstractContextManager):
    """Every queue exists unless it is MISSING. With a directory for its certificates, the broker uses TLS.
    max_message_size is announced to senders, but not enforced.

    at[step] is called once: "stored" before a sender gets the outcome, "delivered" after a message was
    written to a receiver, and "accepted" before the broker deletes a message that a receiver has accepted. An
    action may be hang_up()."""
    user, password = 'gateway', 'open sesame'
    product = 'mock'

    def __init__(self, directory=None, host='127.0.0.1', max_message_size=0, port=0):
        self.max_message_size = max_message_size
        self.queues = collections.defaultdict(collections.deque)  # of octets
        self.behaviours = collections.defaultdict(lambda: ACCEPT)
        self.rejected_text = None  # Messages that contain these octets are rejected, whatever their queue.
        self.rejection_seconds = 0  # how long the broker takes to reject such a message
        self.outcome_seconds = 0  # how long the broker takes to store a message
        self.rejection = None  # the name of the error condition of a rejection
        self.rejects_by_detaching = False
        self.dead_letters = []  # the octets of the messages that a receiver has rejected
        self.redelivers_rejected = False
        self.fatal_text = None  # A message that contains these octets makes the broker drop the connection.
        self.transfers = collections.Counter()  # from senders, by queue, whatever their outcome
        self.deliveries = collections.Counter()  # to receivers, by queue
        self.refused_links = []  # the time.monotonic() of each attempt to attach to a MISSING queue
        self.clients, self.lock = set(), threading.RLock()
        self.is_down = False
        self.ca = self.tls = None
        if directory:
            self.ca = Certificate(directory, 'broker CA', AUTHORITY)
            own = self.ca.issue('broker', f'subjectAltName=IP:{host}')
            self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.tls.load_cert_chain(own.path, own.key)
        self.listener = Listener((host, port), self.serve)
        self.at, self.reach = self.listener.at, self.listener.reach

    def __exit__(self, *_):
        self.kill()

    @staticmethod
    def address(queue):
        return PREFIX + queue

    def attach(self, link, terminus):
        """Returns the name of the link's queue, or a proton.Condition that refuses the link. The terminus is
        the client's request, and becomes the reply."""
        name = terminus.address.removeprefix(PREFIX)
        if self.behaviours[name] == MISSING:
            return proton.Condition('amqp:not-found', f'no queue {name}')
        return name

    def detach(self, queue, is_closed):
        """Called when a receiver has closed its link, or when its connection has ended."""

    def redelivered(self, octets):
        return octets

    def node_keys(self):
        keys = {'broker': f'amqp://{self.listener}', 'broker-user': self.user,
                'broker-password': self.password}
        if self.tls:
            keys |= {'broker': f'amqps://{self.listener}', 'broker-trust-anchors': str(self.ca.path)}
        return keys

    def kill(self):
        """Closes all connections. The queues keep their messages, and start() makes them available again."""
        self.listener.close()
        with self.lock:
            self.is_down = True
            shut(*(client.socket for client in self.clients))

    def start(self):
        self.is_down = False
        self.listener.open()
        return self

    def behave(self, queue, behaviour):
        self.behaviours[queue] = behaviour
        self.wake()

    def put(self, queue, octets):
        """Stores octets that need not be a message."""
        self.queues[queue].append(octets)
        self.wake()

    def depths(self):
        """The number of messages in each queue, including those that are delivered but not settled."""
        with self.lock:
            depths = collections.Counter({name: len(queue) for name, queue in self.queues.items()})
            depths.update(name for client in self.clients for _, name, _ in client.unsettled)
            return depths

    def receivers(self, queue):
        """How many clients are attached to the queue as receivers."""
        with self.lock:
            return sum(queue in client.sources.values() for client in self.clients)

    def wake(self):
        with self.lock:
            for client in self.clients:
                os.eventfd_write(client.waker, 1)

    def serve(self, connection):
        with self.tls.wrap_socket(connection, server_side=True) if self.tls else connection as connected:
            with self.lock:
                if self.is_down:  # kill() was called during the TLS handshake.
                    return
                client = ServedClient(self, connected)
                self.clients.add(client)
            try:
                client.run()
            finally:
                with self.lock:
                    self.clients.remove(client)
                    client.requeue()
                    for queue in client.sources.values():
                        self.detach(queue, is_closed=False)
                os.close(client.waker)


class ServedClient(Peer):
    """The broker's end of one connection."""

    def __init__(self, broker, connected_socket):
        super().__init__(connected_socket)
        self.broker, self.waker = broker, os.eventfd(0, os.EFD_NONBLOCK)
        self.targets, self.sources = {}, {}  # {link: name of its queue}
        self.unsettled = []  # (delivery, name of its queue, octets)

    def authenticate(self):
        self.socket.sendall(SASL_HEADER)
        if self.read_exactly(8) != SASL_HEADER:
            return False
        offered = proton.Array(proton.UNDESCRIBED, proton.Data.SYMBOL, symbol('PLAIN'))
        self.write_sasl(SASL_MECHANISMS, offered)
        mechanism, response, *_ = self.read_sasl(SASL_INIT)
        credentials = [self.broker.user.encode(), self.broker.password.encode()]
        is_valid = mechanism == 'PLAIN' and bytes(response).split(b'\0')[1:] == credentials
        self.write_sasl(SASL_OUTCOME, proton.ubyte(0 if is_valid else 1))
        return is_valid

    def run(self):
        if not self.authenticate():
            return
        self.connection.properties = {symbol('product'): self.broker.product}
        self.connection.open()
        while not self.connection.state & Endpoint.REMOTE_CLOSED:
            self.read(1, self.waker)
            with contextlib.suppress(BlockingIOError):
                os.eventfd_read(self.waker)
            self.open_endpoints()
            for link, name in self.targets.items():
                self.store(link, name)
            self.settle()
            self.close_endpoints()
            for link, name in self.sources.items():
                self.deliver(link, name)
            self.flush()
        self.connection.close()
        self.flush()

    def open_endpoints(self):
        while session := self.connection.session_head(Endpoint.LOCAL_UNINIT):
            session.open()
        while link := self.connection.link_head(Endpoint.LOCAL_UNINIT):
            name = self.broker.attach(link, link.remote_source if link.is_sender else link.remote_target)
            if isinstance(name, proton.Condition):
                self.broker.refused_links.append(time.monotonic())
                link.condition = name
                link.open()
                link.close()
                continue
            link.source.copy(link.remote_source)
            link.target.copy(link.remote_target)
            if link.is_receiver:
                link.max_message_size = self.broker.max_message_size
            link.open()
            with self.broker.lock:
                (self.sources if link.is_sender else self.targets)[link] = name

    def close_endpoints(self):
        closed_by_client = Endpoint.LOCAL_ACTIVE | Endpoint.REMOTE_CLOSED
        while link := self.connection.link_head(closed_by_client):
            link.close()
            with self.broker.lock:
                name = (self.sources if link.is_sender else self.targets).pop(link)
                self.requeue()
                if link.is_sender:
                    self.broker.detach(name, is_closed=True)
        while session := self.connection.session_head(closed_by_client):
            session.close()

    def store(self, link, name):
        while arrival := self.arrival(link):
            delivery, octets = arrival
            behaviour = self.broker.behaviours[name]
            if self.broker.rejected_text and self.broker.rejected_text in octets:
                time.sleep(self.broker.rejection_seconds)
                behaviour = REJECT
            self.broker.transfers[name] += 1
            if self.broker.fatal_text and self.broker.fatal_text in octets:
                hang_up()
            if behaviour == REJECT and self.broker.rejects_by_detaching:
                link.condition = proton.Condition(self.broker.rejection)
                link.close()
                return
            if behaviour == REJECT and self.broker.rejection:
                delivery.local.condition = proton.Condition(self.broker.rejection)
            if behaviour in (ACCEPT, NEVER_SETTLE):
                time.sleep(self.broker.outcome_seconds)
                self.broker.put(name, octets)
                self.broker.reach('stored')
            if behaviour != NEVER_SETTLE:
                delivery.update(OUTCOMES.get(behaviour, Delivery.RELEASED))
                delivery.settle()
        if self.broker.behaviours[name] != NO_CREDIT and link.credit < CREDIT // 2:
            link.flow(CREDIT)

    def deliver(self, link, name):
        while link.credit > 0:
            with self.broker.lock:
                if not self.broker.queues[name]:
                    return
                octets = self.broker.queues[name].popleft()
                self.unsettled.append((self.transfer(link, octets), name, octets))
                self.broker.deliveries[name] += 1
            self.flush()
            self.broker.reach('delivered')

    def settle(self):
        for entry in [entry for entry in self.unsettled if entry[0].settled]:
            delivery, name, octets = entry
            is_accepted = delivery.remote_state == Delivery.ACCEPTED
            if is_accepted:
                self.broker.reach('accepted')
            with self.broker.lock:
                self.unsettled.remove(entry)
                if delivery.remote_state == Delivery.REJECTED and not self.broker.redelivers_rejected:
                    self.broker.dead_letters.append(octets)
                elif not is_accepted:
                    self.broker.queues[name].appendleft(octets)
                    self.broker.wake()
            delivery.settle()

    def requeue(self):
        """The caller holds the broker's lock."""
        while self.unsettled:
            _, name, octets = self.unsettled.pop()
            self.broker.queues[name].appendleft(self.broker.redelivered(octets))
        self.broker.wake()
