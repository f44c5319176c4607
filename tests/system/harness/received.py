# SPDX-License-Identifier: Apache-2.0
"""Reads the P1 APDUs that a tester gets (X.411, Figure 4), with none of x400d's code."""
import datetime

from .apdu import MESSAGE, PROBE, REPORT
from .ber import decode

DELIVERED = 'delivered'


def text(element):
    return element and element.octets().decode('latin-1')


def number(element, default=None):
    return element.number() if element else default


def flags(element):
    """A BIT STRING as '10100000'."""
    return ''.join(f'{octet:08b}' for octet in (element.value[1:] if element else b'')).ljust(8, '0')


def seconds(element):
    return element and int(datetime.datetime.strptime(text(element), '%y%m%d%H%M%S%z').timestamp())


def address(name):
    """An ORName as Place.user() writes it."""
    standard = name.child(0x30)
    further = {number(one.child(0x80)): one.child(0xa1)
               for one in (name.child(0x31).members if name.child(0x31) else ())}
    parts = {'CN': further.get(1), 'G': standard.find(0xa5, 0x81), 'S': standard.find(0xa5, 0x80),
             'OU1': standard.find(0xa6, 0x13), 'O': standard.child(0x83),
             'PRMD': standard.child(0xa2), 'ADMD': standard.child(0x62), 'C': standard.child(0x61)}
    return '/' + ''.join(f'{key}={text(value)}/' for key, value in parts.items() if value)


def extensions(element):
    """{number of a standard extension, or octets of an object identifier: its value or None}"""
    out = {}
    for field in element.members if element else ():
        kind, value = field.members[0], field.child(0xa2)
        out[kind.value if kind.tag == 0x83 else kind.octets()[-1]] = value and value.members[0]
    return out


class Step:
    """An element of the external or internal trace."""

    def __init__(self, element):
        self.supplied = element.child(0x31)
        self.prmd, self.mta = text(element.child(0x63).child(0x13)), text(element.child(0x16))
        self.arrival, self.deferred = (seconds(self.supplied.child(tag)) for tag in (0x80, 0x81))
        self.redirected, self.expanded = (bit == '1' for bit in flags(self.supplied.child(0x83))[:2])


class Recipient:
    def __init__(self, fields):
        self.fields, self.address = fields, address(fields.child(0x60))
        self.number, self.indicators = number(fields.child(0x80)), flags(fields.child(0x81))
        self.responsible = self.indicators[0] == '1'
        self.extensions = extensions(fields.child(0xa3))


class Result:
    """Of one recipient in a report. outcome: DELIVERED, or (reason, diagnostic)."""

    def __init__(self, fields):
        self.fields, self.address = fields, address(fields.child(0xa0))
        self.number, self.indicators = number(fields.child(0x81)), flags(fields.child(0x82))
        self.intended = fields.child(0xa4) and address(fields.child(0xa4))
        self.supplementary, self.extensions = text(fields.child(0x85)), extensions(fields.child(0xa6))
        [report] = fields.child(0xa3).child(0xa1).members
        if report.tag == 0xa0:
            self.outcome, self.delivery = DELIVERED, seconds(report.child(0x80))
            self.type_of_user = number(report.child(0x81), 0)
        else:
            self.outcome = number(report.child(0x80)), number(report.child(0x81))


class Received:
    """A message, probe or report."""

    def __init__(self, octets):
        [apdu] = decode(octets)
        self.octets, self.kind = octets, apdu.tag
        self.envelope = apdu if self.kind == PROBE else apdu.members[0]
        self.identifier = self.envelope.child(0x64).encoded()
        self.extensions = extensions(self.envelope.child(0xa1 if self.kind == REPORT else 0xa3))
        self.trace = [Step(element) for element in self.envelope.child(0x69).members]
        internal = self.extensions.get(38)
        self.internal_trace = [Step(element) for element in internal.members] if internal else []
        if self.kind == REPORT:
            self.read_report(apdu.members[1])
            return
        self.originator = address(self.envelope.child(0x60))
        self.priority = number(self.envelope.child(0x47), 0)
        self.recipients = [Recipient(fields) for fields in self.envelope.child(0xa2).members]
        self.responsible = [recipient.address for recipient in self.recipients if recipient.responsible]
        self.content = apdu.members[1].octets() if self.kind == MESSAGE else None

    def read_report(self, content):
        self.destination, self.subject = address(self.envelope.child(0x60)), content.child(0x64).encoded()
        self.results = [Result(fields) for fields in content.child(0xa0).members]
        self.outcomes = {result.address: result.outcome for result in self.results}
        returned = content.child(0x81) or content.child(0xa1)
        self.content = returned and returned.octets()
