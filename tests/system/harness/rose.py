# SPDX-License-Identifier: Apache-2.0
"""The initiator of an association for remote operations (X.880, X.882): a duplex session without RTSE.

It knows no operation; p3client.py and p7client.py do. It reads only when a test waits for something, so a
test decides when, and whether, an invocation of x400d is answered."""
import collections
import itertools

from .ber import decode, integer, oid, tlv
from .p1client import (AB, AC, BER_SYNTAX, CN, DN, FN, GT, PI_REASON, PI_USER_DATA, RF, P1Error, item, items,
                       pdv)

INVOKE, RESULT, ERROR, REJECT = 0xa1, 0xa2, 0xa3, 0xa4
NULL = b'\x05\0'
DUPLEX = b'\0\x02'
ACSE = '2.2.1.0.1'
PI_ENCLOSURE, PI_REQUIREMENTS = 25, 20

# The problems of a reject: the tag's number says what kind of PDU is rejected, and the value says why.
UNRECOGNIZED_PDU, MISTYPED_PDU, BADLY_STRUCTURED_PDU = ((0, n) for n in range(3))
(DUPLICATE_INVOCATION, UNRECOGNIZED_OPERATION, MISTYPED_ARGUMENT, RESOURCE_LIMITATION, RELEASE_IN_PROGRESS,
 UNRECOGNIZED_LINKED_ID) = ((1, n) for n in range(6))
UNEXPECTED_RESULT, MISTYPED_RESULT, UNEXPECTED_ERROR = (2, 0), (2, 2), (3, 0)

# code is that of the operation or the error, or the problem of a reject. value is a ber.Element or None.
Pdu = collections.namedtuple('Pdu', 'kind context id code value')


class Refused(P1Error):
    """The bind was refused. error is the bind error, if the refusal has come that far."""

    def __init__(self, tsdu):
        reason = dict(items(items(tsdu)[0][1]))[PI_REASON]
        self.octets, self.session_reason = tsdu, reason[0]
        self.aare = decode(reason[1:])[0].find(0x61, 0x61) if reason[1:] else None
        self.parameter = self.aare and self.aare.find(0xbe, 0xb2)
        self.error = self.parameter and self.parameter.members[0].number()
        super().__init__(f'bind error {self.error}: {tsdu.hex()}')


class Aborted(P1Error):
    """x400d has sent an ABORT."""


class Failed(P1Error):
    """An operation was answered with an error, whose code is a number, or a reject, whose code is a pair."""

    def __init__(self, pdu):
        self.code, self.parameter = pdu.code, pdu.value
        super().__init__(f'{"error" if pdu.kind == ERROR else "reject"} {pdu.code} '
                         f'{pdu.value.encoded().hex() if pdu.value else ""}')


def read_pdu(tsdu):
    if tsdu[0] == AB:
        raise Aborted(tsdu.hex())
    assert tsdu[:4] == GT + GT, f'{tsdu[:40].hex()} instead of a whole DATA TRANSFER'
    [user_data] = decode(tsdu[4:])
    [values] = user_data.members
    [pdu] = values.child(0xa0).members
    identifier, *rest = pdu.members
    head = pdu.tag, values.child(0x02).number(), identifier.number() if identifier.tag == 0x02 else None
    if pdu.tag == REJECT:
        return Pdu(*head, (rest[0].tag - 0x80, rest[0].number()), None)
    code, value = rest[0].members if pdu.tag == RESULT else rest
    return Pdu(*head, code.number(), value)


def invocation(identifier, operation, argument):
    return tlv(INVOKE, integer(identifier), integer(operation), argument)


class Association:
    """The application context is 2.6.0.1.context, and the abstract syntaxes are 2.6.0.2.n for each n in
    syntaxes. The first of them is that of the bind."""

    def __init__(self, transport, context, syntaxes, versions=2, units=DUPLEX):
        self.transport, self.context, self.versions, self.units = transport, context, versions, units
        self.contexts = dict(zip(syntaxes, itertools.count(3, 2)))
        self.identifiers = itertools.count(1)
        self.heard = []  # every TSDU of x400d
        self.unread = []  # PDUs that came while a test waited for another
        self.segment_size = None  # if it is set, what is sent is cut into SPDUs of that size
        self.accept = self.aare = self.accepted = self.bound = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        """Without a word, as a terminal that is switched off."""
        self.transport.close()

    def read(self):
        self.heard.append(self.transport.receive())
        return self.heard[-1]

    def connect(self, argument):
        external = tlv(0x28, BER_SYNTAX, integer(3), tlv(0xa0, tlv(0xb0, argument)))
        aarq = tlv(0x60, tlv(0xa1, oid(f'2.6.0.1.{self.context}')), tlv(0xbe, external))
        named = {1: ACSE, **{number: f'2.6.0.2.{syntax}' for syntax, number in self.contexts.items()}}
        contexts = (tlv(0x30, integer(n), oid(syntax), tlv(0x30, BER_SYNTAX)) for n, syntax in named.items())
        data = tlv(0x31, tlv(0xa0, integer(1, 0x80)), tlv(0xa2, tlv(0xa4, *contexts), pdv(1, aarq)))
        return item(CN, item(5, item(19, b'\0'), item(22, bytes([self.versions]))),
                    item(PI_REQUIREMENTS, self.units), item(PI_USER_DATA if len(data) <= 512 else 194, data))

    def open(self, connect):
        """Afterwards accept has the session's parameters, accepted the syntaxes, and bound the result."""
        self.transport.send(connect)
        answer = self.read()
        [(kind, body)] = items(answer)
        if kind != AC:
            self.close()
            raise Refused(answer) if kind == RF else Aborted(answer.hex())
        self.accept = dict(items(body))
        cpa = decode(self.accept[PI_USER_DATA])[0].child(0xa2)
        results = zip(self.contexts, cpa.child(0xa5).members[1:], strict=True)
        self.accepted = [syntax for syntax, result in results if result.child(0x80).number() == 0]
        self.aare = cpa.find(0x61, 0x61)
        [self.bound] = self.aare.find(0xbe, 0xb1).members
        return self

    def send(self, syntax, octets):
        data, size = pdv(self.contexts[syntax], octets), self.segment_size
        if not size:
            self.transport.send(GT + GT + data)
            return
        for start in range(0, len(data), size):
            enclosure = (start == 0) | (start + size >= len(data)) << 1
            header = GT + item(1, item(PI_ENCLOSURE, bytes([enclosure])))
            self.transport.send(header + data[start:start + size])

    def receive(self, is_wanted=lambda pdu: pdu.kind != INVOKE):
        """The next PDU that is wanted: unless told otherwise, the next answer."""
        while not (pdu := next(filter(is_wanted, self.unread), None)):
            self.unread.append(read_pdu(self.read()))
        self.unread.remove(pdu)
        return pdu

    # ---- our invocations ------------------------------------------------------------------------

    def invoke(self, syntax, operation, argument):
        identifier = next(self.identifiers)
        self.send(syntax, invocation(identifier, operation, argument))
        return identifier

    def outcome(self, identifier):
        answer = self.receive(lambda pdu: pdu.kind != INVOKE and pdu.id in (identifier, None))
        if answer.kind != RESULT:
            raise Failed(answer)
        return answer

    def call(self, syntax, operation, argument):
        """The value of the result; Failed is raised for anything else."""
        answer = self.outcome(self.invoke(syntax, operation, argument))
        assert (answer.context, answer.code) == (self.contexts[syntax], operation)
        return answer.value

    # ---- those of x400d -------------------------------------------------------------------------

    def invoked(self):
        return self.receive(lambda pdu: pdu.kind == INVOKE)

    def answer(self, invoked, kind, *members):
        self.transport.send(GT + GT + pdv(invoked.context, tlv(kind, integer(invoked.id), *members)))

    def succeed(self, invoked, value=NULL):
        self.answer(invoked, RESULT, tlv(0x30, integer(invoked.code), value))

    def fail(self, invoked, error, parameter=NULL):
        self.answer(invoked, ERROR, integer(error), parameter)

    def release(self):
        """What x400d still sends before its DISCONNECT is kept in unread."""
        self.transport.send(item(FN, item(PI_USER_DATA, pdv(1, tlv(0x62, integer(0, 0x80))))))
        while (tsdu := self.read())[0] != DN:
            self.unread.append(read_pdu(tsdu))
        self.close()
