# SPDX-License-Identifier: Apache-2.0
"""Writes and reads the IPMs of the SWIM tests, and passes one message through the gateway.

Each exchange checks everything that the gateway must do for its input: the output, the report, the notice
to the control position, and the entries in the traffic log. x is a SwimSite."""
import re

from conformance.test_conversion import extended, types
from harness import amhs, apdu
from harness.amhs import address
from harness.ber import integer, oid, printable, tlv
from harness.p1client import P1Client
from harness.received import DELIVERED, Received, flags, text
from harness.received import address as read_address
from harness.swim import FIRST, SOURCE

PRECEDENCES = {'SS': 107, 'DD': 71, 'FF': 57, 'GG': 28, 'KK': 14}
AMQP_PRIORITIES = {'SS': 6, 'DD': 5, 'FF': 4, 'GG': 3, 'KK': 2}
PRECEDENCE, AUTHORIZATION_TIME, REFERENCE, POLICY = '2.6.1.20.1', '2.6.1.5.5', '2.6.1.5.11', '2.6.1.5.12'
AMHS_POLICY, FILE_TRANSFER, UNSTRUCTURED_BINARY = '1.3.27.8.0.0', '2.6.1.12.0', '1.0.8571.5.3'
DUE_TO = 'unable to convert to AMQP due to '
TOO_LATE, BAD_TYPES, TOO_LONG, BAD_ARGUMENTS, BAD_SYNTAX = (1, 5), (1, 6), (1, 7), (1, 11), (1, 12)
UNKNOWN_NAME, BAD_CONTENT_TYPE, TOO_MANY = (1, 0), (1, 15), (1, 16)


def information_types(*extended_types, built_in='0'):
    """A number is the registration of a character set."""
    return types(built_in, *(f'1.0.10021.7.1.0.{one}' if isinstance(one, int) else one
                             for one in extended_types))


FILE_TYPES, LATIN_1_TYPES = information_types(FILE_TRANSFER), information_types(1, 6, 100)


def file_part(octets, name=None, modified=None, application=None, description=None):
    environment = [tlv(0xa0, oid(application, 0x80)) if application else b'',
                   tlv(0xa3, printable(description, 0x19)) if description else b'']
    attributes = [tlv(0xa0, printable(name, 0x19)) if name else b'',
                  tlv(0xa5, printable(modified, 0x81)) if modified else b'',
                  tlv(0xad, integer(len(octets), 0x81))]
    parameters = tlv(0x30, tlv(0xa1, tlv(0xa0, oid(UNSTRUCTURED_BINARY))), tlv(0xa2, *environment),
                     tlv(0xa4, *attributes))
    return extended(12, parameters, tlv(0x30, tlv(0x28, oid('1.0.8571.2.4'), tlv(0x81, octets))))


def extended_ats(x, message, body, eits, precedences=None, heading=()):
    """The APDU of a message of the extended service. precedences has one for each recipient."""
    sender, to = address(message.originator), list(map(address, message.to))
    precedences = precedences or [PRECEDENCES[message.priority]] * len(to)
    recipients = [tlv(0x31, tlv(0xa0, apdu.orname(one)),
                      tlv(0xa3, tlv(0x30, oid(PRECEDENCE), integer(value))))
                  for one, value in zip(to, precedences, strict=True)]
    reference = tlv(0x30, oid(REFERENCE), tlv(0x31, tlv(0x1e, message.optional.encode('utf-16-be'))))
    extensions = [tlv(0x30, oid(AUTHORIZATION_TIME), printable(f'202612{message.filed}00Z', 0x18)),
                  reference if message.optional else b'', tlv(0x30, oid(POLICY), oid(AMHS_POLICY))]
    fields = tlv(0x31, tlv(0x6b, apdu.orname(sender), printable(next(x.tester.local_ids))),
                 tlv(0xa0, apdu.orname(sender)), tlv(0xa2, *recipients), *heading, tlv(0xaf, *extensions))
    return x.tester.message(to, eits, integer(amhs.PRIORITIES[message.priority], 0x47), sender=sender,
                            content=tlv(0xa0, fields, tlv(0x30, *body)))


def probe(x, to, eits=amhs.IA5_TEXT, originator='AAAAMHAA', size=100):
    return apdu.probe(address(originator), list(map(address, to)), next(x.tester.local_ids), size, [eits])


def local_id(received):
    return text(received.envelope.child(0x64).child(0x16))


def ipm_id(received):
    return text(amhs.content(received).find(0x6b).child(0x13))


class Ipm:
    """An ATS message of either service with one body part, as the tester has received it."""

    def __init__(self, received):
        assert received.envelope.child(0x46).number() == apdu.P22
        self.received = received
        self.heading, parts = amhs.content(received).members
        self.originator = read_address(self.heading.child(0xa0).child(0x60))
        self.specifiers = self.heading.child(0xa2).members
        self.to = [read_address(specifier.find(0xa0, 0x60)) for specifier in self.specifiers]
        self.requests = {flags(specifier.child(0x81))[:3] for specifier in self.specifiers}
        eits = received.envelope.child(0x65)
        self.built_in_types = flags(eits.child(0x80)).rstrip('0')
        oids = eits.child(0xa4).members if eits.child(0xa4) else ()
        self.extended_types = {one.encoded() for one in oids}
        [part] = parts.members
        self.read_part(part)
        if self.heading.child(0xaf):
            self.read_heading_fields()
        else:
            self.read_ats_header()
        assert received.priority == amhs.PRIORITIES[self.priority]

    def read_part(self, part):
        if part.tag == 0xa0:
            self.kind, self.body = 'ia5-text', part.members[1].octets().decode('ascii')
            return
        self.parameters, data = (external.child(0xa0).members[0] for external in part.members)
        kinds = {oid('2.6.1.4.0'): 'ia5-text-body-part', oid('2.6.1.4.11'): 'general-text-body-part',
                 oid('2.6.1.4.12'): 'file-transfer-body-part'}
        self.kind = kinds[part.members[1].child(0x06).encoded()]
        if self.kind == 'file-transfer-body-part':
            self.body = b''.join(external.members[-1].octets() for external in data.members)
        else:
            self.body = re.sub(rb'\x1b[ -/]*[0-~]', b'', data.octets()).decode('latin-1')

    def read_ats_header(self):
        self.level = 'basic'
        self.priority, self.filed, self.optional, self.body = re.fullmatch(
            '\x01PRI: (..)\r\nFT: (.{6})\r\n(?:OHI: ([^\r]+)\r\n)?\x02(.*)', self.body, re.S).groups('')

    def read_heading_fields(self):
        self.level = 'extended'
        fields = {one.members[0].encoded(): one.members[1] for one in self.heading.child(0xaf).members}
        assert fields[oid(POLICY)].encoded() == oid(AMHS_POLICY)
        self.authorized = text(fields[oid(AUTHORIZATION_TIME)])
        self.filed = self.authorized[6:12]
        [precedence] = {specifier.child(0xa3).find(0x02).number() for specifier in self.specifiers}
        self.priority = {value: name for name, value in PRECEDENCES.items()}[precedence]

    def file_attributes(self):
        """(name, size, time of the last modification), each None if it is absent."""
        attributes = self.parameters.child(0xa4)
        name, size, modified = (attributes and attributes.child(tag) for tag in (0xa0, 0xad, 0xa5))
        return text(name), size and size.child(0x81).number(), text(modified)


def check_notice(x, entry, words=''):
    """The control position has the notice of that log entry. Returns its entry in the mailbox."""
    [notice] = x.notices()
    assert entry['notice'] and words in entry['notice']
    paragraphs = re.sub("(--text '[^']*');", r'\1', entry['notice'])  # The log has a ";" between commands.
    assert ' '.join(paragraphs.split()) in x.read_notice(notice)
    return notice


def check_amhs_input(entry, sent):
    assert entry['direction'] == 'to-swim' and local_id(sent) in entry['mts-id']


def to_swim(x, octets, notice=None, queue=FIRST):
    """Returns the AMQP message, with the attributes "sent" and "entry". notice: words of the notice."""
    sent = x.tester.transfer(octets)
    return take_converted(x, sent, x.logged(1 if notice is None else 2), notice, queue)


def take_converted(x, sent, entries, notice=None, queue=FIRST):
    [got] = x.take(queue=queue)
    got.sent, got.entry = sent, entries[0]
    check_amhs_input(got.entry, sent)
    assert got.entry['action'].startswith('converted')
    expected = {'address': x.broker.address(queue), 'message-id': got.id,
                'ipm-id': ipm_id(sent), 'originator': amhs.letters(sent.originator),
                'priority': got.properties['amhs_ats_pri'], 'recipients': got.properties['amhs_recipients']}
    assert {name: got.entry[name] for name in expected} == expected
    if notice is not None:
        got.notice = check_notice(x, entries[1], notice)
    return got


def check_report(x, sent, outcome, cause=None):
    [report] = x.tester.wait()
    assert (report.subject, report.destination) == (sent.identifier, sent.originator)
    assert report.outcomes == dict.fromkeys(sent.responsible, outcome)
    if cause:
        assert {result.supplementary for result in report.results} == {DUE_TO + cause}
    return report


def check_refusal(x, sent, entry, outcome, cause=None):
    report = check_report(x, sent, outcome, cause)
    check_amhs_input(entry, sent)
    assert entry['message-id'] == '' and '{}/{}'.format(*outcome) in entry['action']
    assert sent.kind == apdu.PROBE or entry['action'].startswith('refused')
    report.notice = check_notice(x, entry, cause or '')
    return report


def bounces(x, octets, outcome, cause=None):
    """A message or probe gets a non-delivery report for all recipients, which is returned."""
    return check_refusal(x, x.tester.transfer(octets), *x.logged(), outcome, cause)


def probe_succeeds(x, octets):
    sent = x.tester.transfer(octets)
    check_report(x, sent, DELIVERED)
    [entry] = x.logged()
    check_amhs_input(entry, sent)
    assert (entry['message-id'], entry['notice']) == ('', '')


def to_amhs(x, message, notice=None, source=SOURCE):
    """Returns the Ipm, with the attribute "entry". notice: words of the notice."""
    x.client.send(source, message)
    [received] = x.tester.wait()
    got = Ipm(received)
    [got.entry] = x.logged()
    expected = {'direction': 'to-amhs', 'address': x.broker.address(source), 'message-id': str(message.id),
                'ipm-id': ipm_id(received), 'originator': amhs.letters(received.originator),
                'priority': got.priority}
    assert {name: got.entry[name] for name in expected} == expected
    assert got.entry['action'].startswith('converted') and local_id(received) in got.entry['mts-id']
    if notice is None:
        assert got.entry['notice'] == ''
    else:
        check_notice(x, got.entry, notice)
    return got


def check_refused(x, words):
    """Returns the log entry, which also has the notice's entry in the mailbox as "delivered"."""
    [entry] = x.logged()
    assert entry['direction'] == 'to-amhs' and entry['action'].startswith('refused')
    return entry | {'delivered': check_notice(x, entry, words)}


def is_refused(x, message, words):
    """An AMQP message causes nothing but a notice with these words."""
    x.publish(message)
    entry = check_refused(x, words)
    assert isinstance(message, bytes) or entry['message-id'] == (message.id or '')
    return entry


def answer(x, subject, **options):
    """The tester sends a receipt or a non-receipt. Returns the log entry."""
    sent = x.tester.notify(subject, **options)
    [entry] = x.logged()
    check_amhs_input(entry, sent)
    message_ids = [earlier['message-id'] for earlier in x.gateway.traffic('--find', ipm_id(subject))
                   if earlier['direction'] == 'to-amhs']
    assert (entry['ipm-id'], [entry['message-id']]) == (ipm_id(subject), message_ids or [''])
    check_notice(x, entry)
    return entry


def transfer_to_gateway(x, octets):
    """Passes an APDU to the gateway in x400d's place, for input that x400d itself would not relay."""
    with P1Client(x.gate.address, x.gate.port, source=x.here.address) as client:
        client.bind(x.here.name, x.here.password)
        client.transfer(octets)
        client.release()
    return Received(octets)
