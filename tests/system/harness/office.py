# SPDX-License-Identifier: Apache-2.0
"""A site with users: x400d with a stack for user agents, and a tester MTA as its neighbour.

    def test_mail(office):
        office.start()
        sent = office.p3('ann').submit([office.user('bob')])
        assert office.p3('bob').take().identifier == sent.identifier
"""
import pytest

from .mta import WAIT, spared
from .p1client import Transport
from .p3client import P3Client
from .p7client import P7Client
from .rose import Failed, Refused
from .site import Place, free_port, site
from .tester import Tester

PASSWORD = 'secret'
HASH = '$y$j75$abcdefgh$uMUXG79B2cFpoAYyDccUnsaH/aGTyBYMlnQidzyag01'  # of it, at the least cost
ADMITTED = {'password-hash': HASH, 'access': 'both'}  # attributes of a mailbox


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
    """Binds the users of a Place at one address. Keyword arguments go to the client, or else to its
    transport."""

    def __init__(self, place, address, port):
        self.user, self.address, self.port = place.user, address, port
        self.transports = []

    def connect(self, **options):
        self.transports.append(Transport(self.address, self.port, timeout=WAIT / spared(), **options))
        return self.transports[-1]

    def bind(self, client, user, *more, password=PASSWORD, source=None, tls=None, **options):
        return client(self.connect(source=source, tls=tls), **options).bind(self.user(user), password, *more)

    def p3(self, user, *more, **options):
        return self.bind(P3Client, user, *more, **options)

    def p7(self, user, *more, **options):
        return self.bind(P7Client, user, *more, **options)

    def close(self):
        while self.transports:
            self.transports.pop().close()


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
