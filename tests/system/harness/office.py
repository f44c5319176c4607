# SPDX-License-Identifier: Apache-2.0
"""A site with users: x400d with a stack for user agents, and a tester MTA as its neighbour.

    def test_mail(office):
        office.start()
        sent = office.p3('ann').submit([office.user('bob')])
        assert office.p3('bob').take().identifier == sent.identifier
"""
import contextlib
import sqlite3
import subprocess

import pytest

from .api import Api
from .ber import ia5, tlv
from .mta import HANGS, WAIT, X400LOAD, spared, wait_for
from .p1client import Transport
from .p3client import P3Client
from .p7client import P7Client
from .rose import Failed, Refused
from .site import Place, free_port, site
from .tester import Tester, ipm

PASSWORD = 'secret'
HASH = '$y$j75$abcdefgh$uMUXG79B2cFpoAYyDccUnsaH/aGTyBYMlnQidzyag01'  # of it, at the least cost
ADMITTED = {'password-hash': HASH, 'access': 'both'}  # attributes of a mailbox


def text_of(size):
    """An IPM with a text of so many octets."""
    return ipm(tlv(0xa0, tlv(0x31), ia5(''.join(f'{n:8}\r\n' for n in range(size // 10)))))


def failure(operation, *arguments, **options):
    """The error or reject with which an operation must be answered."""
    with pytest.raises(Failed) as caught:
        operation(*arguments, **options)
    return caught.value


def refusal(bind, *arguments, **options):
    with pytest.raises(Refused) as caught:
        bind(*arguments, **options)
    return caught.value


class Terminals:
    """Binds the users of a Place at one address. Keyword arguments are those of connect()."""

    def __init__(self, place, address, port):
        self.user, self.address, self.port = place.user, address, port
        self.clients = []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def connect(self, client, source=None, tls=None, **options):
        """A client of that class that has not yet bound."""
        transport = Transport(self.address, self.port, source, timeout=WAIT / spared(), tls=tls)
        self.clients.append(client(transport, **options))
        return self.clients[-1]

    def bind(self, client, user, *more, password=PASSWORD, **options):
        return self.connect(client, **options).bind(self.user(user), password, *more)

    def p3(self, user, *more, **options):
        return self.bind(P3Client, user, *more, **options)

    def p7(self, user, *more, **options):
        return self.bind(P7Client, user, *more, **options)

    def close(self):
        for client in self.clients:
            client.close()


class Office(Terminals):
    def __init__(self, world):
        self.world, self.here, self.mta = world, Place('london'), None
        while (port := free_port(self.here.address)) == self.here.port:
            pass
        super().__init__(self.here, self.here.address, port)
        self.stack, self.mailbox = f'{self.here.server}/cn=Users', self.here.mailbox
        self.peer = Tester(Place('paris', country='FR'), self.here)

    def start(self, changes=None, users=('ann', 'bob', 'cy'), **options):
        """All users may use both protocols. changes is {DN: attributes}, also of new objects."""
        objects = site(self.here, [self.peer.place], users)['objects']
        objects[self.stack] = {'local-addresses': [self.address], 'port': self.port, 'serves': 'users'}
        for user in users:
            objects[self.mailbox(user)].update(ADMITTED)
        for dn, attributes in (changes or {}).items():
            objects.setdefault(dn, {}).update(attributes)
        self.mta = self.world.mta(self.here, {'objects': objects}, **options).start()
        return self

    def arrive(self, user, *more, **options):
        """A message from the neighbour, which is in the user's mailbox afterwards."""
        return self.peer.send([self.user(user)], *more, **options)

    def fill(self, user, count):
        self.peer.transfer(*(self.peer.message([self.user(user)]) for _ in range(count)))

    def flood(self, user, count):
        """As fill(), but fast enough for thousands."""
        there = self.peer.place
        subprocess.run([X400LOAD, '--to', f'{self.address}:{self.here.port}', '--from', there.address,
                        '-n', there.name, '-w', there.password, '-c', '8', '-m', str(count),
                        '-O', there.user('tess'), '-R', self.user(user)], check=True, timeout=HANGS)

    def wait_entries(self, user, count):
        wait_for(lambda: len(self.mta.entries(user)) == count, f'{user} has exactly {count} entries')

    def change(self, dn, attributes):
        Api(self.mta).call('PATCH', f'/v1/objects{dn}', attributes)

    @contextlib.contextmanager
    def stopped_store(self):
        """Stops x400d, and gives a transaction in its database."""
        self.mta.stop()
        with contextlib.closing(sqlite3.connect(self.mta.store / 'store.db')) as store, store:
            yield store

    def transferred(self):
        """Waits until x400d has sent everything; gives what the neighbour has got since the last call."""
        self.mta.wait_idle()
        return self.peer.take()


@pytest.fixture
def office(world):
    made = Office(world)
    yield made
    made.close()
    made.peer.server.close()
