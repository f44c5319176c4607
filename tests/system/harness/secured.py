# SPDX-License-Identifier: Apache-2.0
"""An x400d with TLS, and a peer for it: Python's ssl with the P1 of the harness."""
import contextlib
import json
import signal
import subprocess

import pytest

from .api import Api
from .mta import X400D
from .p1client import P1Error
from .pki import AUTHORITY, Certificate, context, put
from .site import Place, site
from .tester import Tester

CALL_FAILED, CALLER_REFUSED, WITHDRAWN, READ, UNUSABLE, IN_USE, DOUBTFUL = range(20360, 20367)


def assign(mta, dn, **attributes):
    mta.ctl('set', dn, *(f'{name.replace("_", "-")}={value}' for name, value in attributes.items()))


class Link:
    """x400d as london, and a tester as paris."""

    def __init__(self, world):
        here, there = Place('london'), Place('paris', country='FR')
        self.ca = Certificate(world.directory, 'root', AUTHORITY)
        self.own, self.theirs = self.ca.issue('london'), self.ca.issue('PARIS')
        self.stack, self.connector = here.stack, here.connector(there)
        domain = {'country': 'FR', 'admd': ' ', 'prmd': 'PARIS'}
        self.mta = world.mta(here, site(
            here, [(there, {'tls': 'required', 'remote-gdi': domain})],
            server={'bind-failures': 0}, stack={'tls': 'optional', **self.own.attributes()}))
        self.peer = Tester(there, here)
        self.answer, self.peer.server.respond = self.peer.server.respond, self.respond
        self.handshakes = 0
        self.show(self.theirs)

    def show(self, certificate, anchor=None, **options):
        self.as_client = context(certificate, anchor or self.ca, **options)
        self.as_server = context(certificate, anchor or self.ca, server=True, **options)

    def respond(self, connection):
        with self.as_server.wrap_socket(connection, server_side=True) as secured:
            self.handshakes += 1
            self.answer(secured)

    @contextlib.contextmanager
    def call(self, password='secret', **options):
        with self.peer.client(**{'tls': self.as_client, **options}) as client:
            client.bind('paris', password)
            yield client

    def ping(self):
        return json.loads(self.mta.run('--json', 'ping', self.connector)[1])

    @contextlib.contextmanager
    def event(self, number):
        """What is within must cause it; its fields are filled in afterwards."""
        before, fields = len(self.mta.events(number)), {}
        yield fields
        fields.update(self.mta.wait_event(number, before + 1)[before]['fields'])

    def refused_call(self, **options):
        with self.event(CALLER_REFUSED) as event, pytest.raises((P1Error, OSError)), self.call(**options):
            pass
        return event['check']

    def passes(self):
        assert self.ping()['ok']
        with self.call() as client:
            client.release()

    def fails(self, check, field):
        """In both directions. No handshake is completed, so our password cannot have been sent."""
        before = self.handshakes
        refused = self.ping()['refused']
        assert (refused['layer'], (refused['fields'] + refused['peer-fields'])[0]) == ('TLS', field), refused
        with self.event(CALL_FAILED) as event:
            self.mta.ctl('connector', 'open', self.connector)
        assert (event['check'], self.refused_call(), self.handshakes) == (check, check, before)

    @contextlib.contextmanager
    def reloading(self, number):
        """Change the files within this block. x400d may notice a change before it is told to reload, and logs
        it only once, so the earlier events must be counted before the change."""
        with self.event(number) as event:
            yield event
            self.mta.process.send_signal(signal.SIGHUP)

    def replace(self, path, octets, number):
        with self.reloading(number) as event:
            put(path, octets)
        return event

    def attention(self):
        return [(problem['level'], problem['headline']) for problem in Api(self.mta).get('/v1/attention')
                if problem['rule'] == 'mta-certificate']


def check_start(mta):
    done = subprocess.run([X400D, '-t', '-c', mta.config], capture_output=True, text=True, check=False)
    return done.returncode, done.stderr
