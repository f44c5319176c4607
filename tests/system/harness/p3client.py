# SPDX-License-Identifier: Apache-2.0
"""A user agent that speaks P3, written from X.411's module MTSAbstractService, whose tags are implicit."""
from . import received
from .apdu import P22, To, orname
from .ber import bits, ia5, integer, oid, printable, tlv
from .rose import NULL, Association
from .tester import ipm

MTS_ACCESS, MTS_FORCED_ACCESS, MTS_ACCESS_94 = 0, 1, 7  # application contexts
MTS_BIND, SUBMISSION, DELIVERY, ADMINISTRATION = 11, 1, 2, 6  # abstract syntaxes
BUSY, AUTHENTICATION_ERROR, UNACCEPTABLE_SECURITY_CONTEXT = 0, 2, 4  # errors of the bind

(REGISTER, CONTROL, MESSAGE_SUBMISSION, PROBE_SUBMISSION, MESSAGE_DELIVERY, REPORT_DELIVERY, CANCEL,
 CHANGE_CREDENTIALS) = range(1, 9)
(CONTROL_VIOLATED, ORIGINATOR_INVALID, RECIPIENT_IMPROPERLY_SPECIFIED, NOT_SUBSCRIBED, OLD_CREDENTIALS_WRONG,
 NEW_CREDENTIALS_UNACCEPTABLE, IDENTIFIER_INVALID, CANCELLATION_REJECTED) = range(1, 9)
(REGISTER_REJECTED, INCONSISTENT_REQUEST, SECURITY_ERROR, UNSUPPORTED_CRITICAL_FUNCTION,
 CONTROL_VIOLATES_REGISTRATION) = range(10, 15)

ANY_REPORT, FAILURE_REPORT, NO_REPORT = '00010', '00001', '00000'  # originator-report-request
FOR_SUBMISSION = '100'  # criticality
DISCLOSE, RETURN_CONTENT = bits('1000', 0x48), bits('0001', 0x48)  # per-message-indicators
NON_URGENT, URGENT = integer(1, 0x47), integer(2, 0x47)
NOTHING, ONLY_REPORTS, EVERYTHING = (bits(string, 0x81) for string in ('00', '10', '11'))  # of controls


def name(address):
    """An address as Place.user() writes it, or an ORName that is encoded already."""
    return address if isinstance(address, bytes) else orname(address)


def directory_name(common_name):
    """An ORName without an address."""
    return tlv(0x60, tlv(0x30),
               tlv(0xa0, tlv(0x30, tlv(0x31, tlv(0x30, oid('2.5.4.3'), printable(common_name))))))


def recipients(tag, addresses, request):
    everybody = (to if isinstance(to, To) else To(to) for to in addresses)
    return tlv(tag, *(tlv(0x31, name(to.address), bits(to.indicators or request, 0x80), *to.more)
                      for to in everybody))


class Submitted:
    def __init__(self, result):
        self.result, self.identifier = result, result.child(0x64).encoded()
        self.local_id = received.text(result.child(0x64).child(0x16))
        self.time = received.seconds(result.child(0x80))


class Message:
    """A MessageDeliveryEnvelope, with the content if it follows."""

    def __init__(self, sequence):
        identifier, delivery_time, self.fields, *content = sequence.members
        self.identifier, self.delivery_time = identifier.encoded(), received.seconds(delivery_time)
        self.content = content[0].octets() if content else None
        field = self.fields.child
        self.originator, self.recipient = received.address(field(0x60)), received.address(field(0xa4))
        self.others = field(0xa3) and [received.address(other) for other in field(0xa3).members]
        self.intended = field(0xa5) and received.address(field(0xa5))
        self.content_type, self.priority = received.number(field(0x80)), received.number(field(0x47), 0)
        self.submission_time, self.content_id = received.seconds(field(0x87)), received.text(field(0x88))
        self.extensions = received.extensions(field(0xa9))


class Report:
    """A ReportDeliveryEnvelope. outcomes has DELIVERED or (reason, diagnostic) for each address."""

    def __init__(self, fields):
        self.fields, self.subject = fields, fields.child(0x64).encoded()
        returned = fields.child(0x80) or fields.child(0xa0)
        self.content = returned and returned.octets()
        self.outcomes = {received.address(line.child(0xa0)): self.outcome(*line.child(0xa1).members)
                         for line in fields.child(0x30).members}

    @staticmethod
    def outcome(report):
        if report.tag == 0xa0:
            return received.DELIVERED
        return received.number(report.child(0x80)), received.number(report.child(0x81))


class UserAgent(Association):
    """What P3 and P7 have in common: the bind, and the ports of submission and administration. Arguments
    called more are further members, encoded."""

    address = None

    def bind(self, address, password, *more):
        """The password is a text, or credentials that are encoded already."""
        self.address = address
        credentials = password if isinstance(password, bytes) else ia5(password)
        return self.open(self.connect(tlv(0x31, name(address), tlv(0xa2, credentials), *more)))

    def envelope(self, to, *more, report=FAILURE_REPORT, originator=None, content_type=P22):
        kind = content_type if isinstance(content_type, bytes) else integer(content_type, 0x46)
        return tlv(0x31, name(originator or self.address), kind, recipients(0xa1, to, report), *more)

    def submission(self, to, *more, content=None, **options):
        return tlv(0x30, self.envelope(to, *more, **options),
                   tlv(0x04, ipm() if content is None else content))

    def submit(self, to, *more, **options):
        return Submitted(self.call(SUBMISSION, MESSAGE_SUBMISSION, self.submission(to, *more, **options)))

    def probe(self, to, *more, size=1000, originator=None):
        envelope = tlv(0x31, name(originator or self.address), integer(P22, 0x46), integer(size, 0x80),
                       recipients(0xa3, to, ANY_REPORT), *more)
        return Submitted(self.call(SUBMISSION, PROBE_SUBMISSION, envelope))

    def order(self, syntax, operation, argument):
        assert self.call(syntax, operation, argument).encoded() == NULL

    def cancel(self, submitted):
        self.order(SUBMISSION, CANCEL, submitted.identifier)

    def register(self, *members):
        self.order(ADMINISTRATION, REGISTER, tlv(0x31, *members))

    def change_credentials(self, old, new):
        self.order(ADMINISTRATION, CHANGE_CREDENTIALS, tlv(0x31, tlv(0xa0, ia5(old)), tlv(0xa1, ia5(new))))


class P3Client(UserAgent):
    def __init__(self, transport, context=MTS_ACCESS,
                 syntaxes=(MTS_BIND, SUBMISSION, DELIVERY, ADMINISTRATION), **session):
        super().__init__(transport, context, syntaxes, **session)

    def waiting(self):
        """How many urgent, normal and non-urgent messages the result of the bind has announced."""
        queues = self.bound.child(0xa1)
        return [queues.members[0].child(tag).child(0x80).number() if queues else 0
                for tag in (0xa0, 0xa1, 0xa2)]

    def control(self, *members):
        """Gives the value Waiting."""
        return self.call(DELIVERY, CONTROL, tlv(0x31, *members))

    def offered(self):
        """The next delivery, not yet answered: its invocation, and a Message or a Report."""
        invoked = self.invoked()
        assert invoked.context == self.contexts[DELIVERY]
        return invoked, {MESSAGE_DELIVERY: Message, REPORT_DELIVERY: Report}[invoked.code](invoked.value)

    def confirm(self, invoked):
        self.succeed(invoked, tlv(0x31) if invoked.code == MESSAGE_DELIVERY else NULL)

    def take(self):
        invoked, delivered = self.offered()
        self.confirm(invoked)
        return delivered
