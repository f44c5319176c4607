# SPDX-License-Identifier: Apache-2.0
"""A neighbour with the habits of PP 6.0. It reads and writes the type of an extension only with an explicit
tag. When it meets another it aborts in normal mode; in X.410 mode it confirms the object and discards it."""
from . import apdu
from .ber import ia5, integer, tlv
from .p1client import AB, PI_USER_DATA, X1984, P1Error, item, pdv
from .p1server import Responder
from .received import REPORT, Received
from .tester import Tester

PI_TRANSPORT_DISCONNECT, USER_ABORT = 17, b'\3'
UNKNOWN_USER = (1, 0)
RTAB_USER_ERROR = tlv(0xb6, integer(6, 0x80))
ABRT = tlv(0x64, integer(0, 0x80), tlv(0xbe, tlv(0x28, integer(3), tlv(0xa0, RTAB_USER_ERROR))))


def extension_tags(octets):
    """The tags of the types of all extensions of an object."""
    got = Received(octets)
    if got.kind == REPORT:
        sets = [got.envelope.child(0xa1), *(result.fields.child(0xa6) for result in got.results)]
    else:
        sets = [got.envelope.child(0xa3), *(one.fields.child(0xa3) for one in got.recipients)]
    return {field.members[0].tag for fields in sets if fields for field in fields.members}


class Pp(Tester):
    def __init__(self, place, neighbour, mode):
        self.unread = []
        self.readable = {0xa0}  # the tags of types
        super().__init__(place, neighbour, mode, self.responder)

    def responder(self, connection, place, keep):
        def take(octets):
            if extension_tags(octets) <= self.readable:
                keep(octets)
                return
            self.unread.append(octets)
            if made.normal:
                made.transport.send(item(AB, item(PI_TRANSPORT_DISCONNECT, USER_ABORT),
                                         item(PI_USER_DATA, tlv(0xa0, pdv(1, ABRT)))))
                raise P1Error('it cannot be decoded')

        made = Responder(connection, place, take)
        return made

    def speak(self, to, **options):
        return self.send(to, *([] if self.mode == X1984 else [self.internal_trace()]), **options)

    def bounce(self, subject):
        self.report(subject, UNKNOWN_USER, more=[self.internal_trace(0xa1)])

    def internal_trace(self, tag=0xa3, is_empty=False):
        """The member of the envelope that PP adds to all that it sends over 1988 P1."""
        step = tlv(0x30, apdu.domain(self.user('mta')), ia5(self.place.name),
                   tlv(0x31, apdu.utc(tag=0x80), integer(0, 0x82)))
        return tlv(tag, tlv(0x30, tlv(0xa0, integer(38)), tlv(0xa2, tlv(0x30, b'' if is_empty else step))))
