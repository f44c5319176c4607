# SPDX-License-Identifier: Apache-2.0
"""x400d and x400gw, with the test in the place of the mail server."""
import contextlib
import email.utils
import smtplib

import pytest

from .gateway import DOMAIN, Gateway, gateway_address, gateway_objects
from .mta import HANGS, wait_for
from .p1client import P1Client
from .site import Place, site
from .steps import MailServer, Tap

SENDER = 'eve@example.org'
RECEIVED = email.utils.formatdate()


def letter(subject, body=b'hello\r\n', fields=''):
    return (f'Received: by mail.example.org; {RECEIVED}\r\nFrom: {SENDER}\r\n'
            f'Subject: {subject}\r\n{fields}\r\n').encode() + body


class Crossing:
    """tapped: P1 goes through to_mta and to_gateway."""

    def __init__(self, world, stack, node, tapped, partners=()):
        self.here, self.gate = here, gate = Place('london'), Place('gate', password='of-the-gate')
        self.server = stack.enter_context(contextlib.closing(MailServer(gate.address)))
        self.site = site(here, partners)
        self.site['objects'].update(gateway_objects(here, gate))
        node = {'smtp': str(self.server), **node}
        self.listener = gate
        if tapped:
            self.to_mta = stack.enter_context(contextlib.closing(Tap(gate, here)))
            # The tap has the gateway's port. With another, x400d would make calls of its own to see
            # whether its connector reaches the gateway at all.
            self.listener = Place(gate.name, port=gate.port)
            self.to_gateway = stack.enter_context(contextlib.closing(
                Tap(here, self.listener, (gate.address, gate.port))))
            node.update({'mta': str(self.to_mta), 'p1-listen': f'{self.listener.address}:{gate.port}'})
        self.mta = world.mta(here, self.site).start()
        self.gateway = Gateway(gate, world.directory / 'gate', self.mta, node)
        world.mtas.insert(0, self.gateway)
        self.gateway.start()

    def internet(self, user):
        """The Internet address of a user of the MTA."""
        return f'/S={user}/O=Test/PRMD={self.here.prmd}/C={self.here.country}/@{DOMAIN}'

    def x400(self, name):
        """The O/R address of name@example.org."""
        return f'/RFC-822={name}(a)example.org{gateway_address(self.here)}'

    def lmtp(self):
        client = smtplib.LMTP(str(self.gateway.lmtp), local_hostname='mail.example.org', timeout=HANGS)
        client.ehlo()
        return client

    def post(self, data, users=('ann',), sender=SENDER):
        """The reply that decides for each user, as text."""
        with contextlib.closing(self.lmtp()) as client:
            first = client.mail(sender)
            replies = [client.rcpt(self.internet(user)) if first[0] == 250 else first for user in users]
            for n, i in enumerate([i for i, (code, _) in enumerate(replies) if code == 250]):
                replies[i] = client.getreply() if n else client.data(data)
        return [f'{code} {text.decode()}' for code, text in replies]

    def codes(self, *arguments, **options):
        return [reply[:9] for reply in self.post(*arguments, **options)]

    def send(self, names, subject='test', *more, user='ann'):
        return self.mta.send(self.here.user(user), map(self.x400, names), subject, 'hello\r\n', *more)

    def wait_mails(self, count):
        wait_for(lambda: len(self.server.mails) >= count, f'{count} mails at the mail server')
        return self.server.mails

    def results(self, count=1):
        """Of the last of so many reports to ann."""
        self.mta.wait_reports('ann', count)
        return self.mta.ctl('mailbox', 'read', 'ann', 'last')['results']

    def call(self, **options):
        return P1Client(self.listener.address, self.listener.port, **options)


@pytest.fixture
def crossing(world):
    with contextlib.ExitStack() as stack:
        def start(node=None, tapped=False, partners=()):
            return Crossing(world, stack, node or {}, tapped, partners)

        yield start
