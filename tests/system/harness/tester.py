# SPDX-License-Identifier: Apache-2.0
"""A tester MTA: a neighbour of x400d in a domain of its own, which sends what a test tells it and keeps
what it gets."""
import itertools

from . import apdu
from .ber import ia5, integer, printable, tlv
from .p1client import NORMAL, P1Client
from .p1server import P1Server, Responder
from .received import DELIVERED, Received

# per-recipient-indicators
WANTS_NOTHING, WANTS_FAILURE, WANTS_REPORT = '10100000', '10101000', '11010000'


def ipm(*body, heading=()):
    """An IPM with these body parts, or a text, and further fields in its heading."""
    text = tlv(0xa0, tlv(0x31), ia5('hello\r\n'))
    return tlv(0xa0, tlv(0x31, tlv(0x6b, printable('ipm-1')), *heading), tlv(0x30, *(body or [text])))


class Tester:
    __test__ = False

    def __init__(self, place, neighbour, mode=NORMAL, responder=Responder):
        self.place, self.neighbour, self.mode = place, neighbour, mode
        self.user = place.user
        self.received = []
        self.local_ids = (f'{place.name}.{n}' for n in itertools.count(1))
        self.server = P1Server(place, self.received.append, responder)

    def client(self, **options):
        """A connection to x400d, not yet bound."""
        return P1Client(self.neighbour.address, self.neighbour.port,
                        **{'mode': self.mode, 'source': self.place.address, **options})

    def transfer(self, *apdus):
        """In one association; gives the last one, read."""
        with self.client() as client:
            client.bind(self.place.name, self.place.password)
            for octets in apdus:
                client.transfer(octets)
            client.release()
        return Received(apdus[-1])

    def message(self, to, *more, content=None, report=False, sender='tess', **options):
        """to: addresses or apdu.To; more: further members of the envelope."""
        wanted = WANTS_REPORT if report else WANTS_FAILURE
        to = [one if isinstance(one, apdu.To) else apdu.To(one) for one in to]
        to = [one._replace(indicators=one.indicators or wanted) for one in to]
        return apdu.message(self.user(sender), to, next(self.local_ids), content or ipm(), more=more,
                            **options)

    def send(self, to, *more, **options):
        return self.transfer(self.message(to, *more, **options))

    def probe(self, to, *more, size=1000):
        return self.transfer(apdu.probe(self.user('tess'), to, next(self.local_ids), size, more))

    def report(self, subject, outcome=DELIVERED, content=None, more=()):
        """On this tester's recipients of a message: to the list that was expanded last, or the originator.
        The outcome is that of all, or {address: outcome}."""
        def last_trace(recipient):
            codes = outcome[recipient.address] if isinstance(outcome, dict) else outcome
            kind = (tlv(0xa0, apdu.utc(tag=0x80)) if codes == DELIVERED else
                    tlv(0xa1, integer(codes[0], 0x80), b'' if codes[1] is None else integer(codes[1], 0x81)))
            return tlv(0xa3, apdu.utc(tag=0x80), tlv(0xa1, kind))
        results = [tlv(0x31, tlv(0xa0, r.fields.child(0x60).value), integer(r.number, 0x81),
                       tlv(0x82, r.fields.child(0x81).value), last_trace(r))
                   for r in subject.recipients if r.responsible]
        destination, history, me = subject.envelope.child(0x60), b'', self.user('mta')
        if lists := subject.extensions.get(26):
            origin = tlv(0x30, destination.encoded(), apdu.utc(subject.trace[0].arrival))
            history = tlv(0xa1, apdu.extension(30, tlv(0x30, origin, lists.value)))
            destination = lists.members[-1].child(0x60)
        envelope = [apdu.mts_id(me, next(self.local_ids)), destination.encoded(), apdu.trace(me), history]
        returned = tlv(0x81, content) if content else b''
        return self.transfer(tlv(apdu.REPORT, tlv(0x31, *envelope, *more),
                                 tlv(0x31, subject.identifier, tlv(0xa0, *results), returned)))

    def take(self):
        """What has arrived since the last call."""
        return [Received(self.received.pop(0)) for _ in range(len(self.received))]
