# SPDX-License-Identifier: Apache-2.0
"""A tester MTA that writes and reads ATS messages (ICAO Doc 9880, IIB 3.3), in the domains of
tests/interop/aftn/tables."""
import re

from . import apdu
from .aftn import Message
from .ber import bits, decode, ia5, integer, printable, tlv
from .mta import wait_for
from .received import Received
from .site import Place
from .tester import Tester

PRIORITIES = {'SS': 2, 'DD': 0, 'FF': 0, 'GG': 1, 'KK': 1}  # of P1
CAAS = {'IU': ('IUTLAND', 'IUT-REGION'), 'AA': ('AMHSLAND-1', 'AA-REGION'), 'AB': ('AMHSLAND-2', 'AB-NORTH'),
        'BA': ('AFTNLAND-1', 'BA-REGION')}
XF = {'AC': 'AMHSLAND-3', 'BC': 'AFTNLAND-3'}
IA5_TEXT = tlv(0x65, bits('001', 0x80))  # as original-encoded-information-types


def address(name):
    """The O/R address of eight letters. An O/R address stays as it is."""
    if name.startswith('/'):
        return name
    if name[:2] in XF:
        return f'/OU1={name}/O=AFTN/PRMD={XF[name[:2]]}/ADMD=ICAO/C=XX/'
    domain, region = CAAS[name[:2]]
    return f'/CN={name}/OU1={name[:4]}/O={region}/PRMD={domain}/ADMD=ICAO/C=XX/'


def letters(text):
    parts = apdu.address_parts(text)
    name = parts.get('CN') or parts['OU1']
    assert address(name) == text
    return name


def outward(text, priority='GG', to=('BAAAFTAA',), originator='AAAAMHAA', **more):
    """A message for the AFTN. One from there is a plain Message."""
    return Message(text, priority, tuple(to), originator, **more)


def text_part(text):
    return tlv(0xa0, tlv(0x31), ia5(text))


def basic_part(message):
    optional = message.optional and f'OHI: {message.optional}\r\n'
    return text_part(f'\x01PRI: {message.priority}\r\nFT: {message.filed}\r\n{optional}\x02{message.text}')


def content(received):
    return decode(received.content)[0]


def this_ipm(received):
    """Of an IPM, or the subject-ipm of a notification."""
    return sorted(member.encoded() for member in content(received).find(0x6b).members)


def read(received):
    """The Message in an IPM of the basic service."""
    assert received.envelope.child(0x46).number() == apdu.P22
    [part] = content(received).members[1].members
    priority, filed, optional, text = re.fullmatch(
        '\x01PRI: (..)\r\nFT: (.{6})\r\n(?:OHI: ([^\r]+)\r\n)?\x02(.*)',
        part.members[1].octets().decode(), re.S).groups('')
    assert received.priority == PRIORITIES[priority]
    return Message(text, priority, tuple(map(letters, received.responsible)), letters(received.originator),
                   filed, optional)


class Land(Place):
    """A domain of the AMHS."""

    @property
    def space(self):
        return f'C=XX; A=ICAO; P={self.prmd}'

    def user(self, user):
        return user if user.startswith('/') else f'/S={user}/O=Test/PRMD={self.prmd}/ADMD=ICAO/C=XX/'


class AtsTester(Tester):
    def __init__(self, place, neighbour):
        super().__init__(place, neighbour)
        self.seen = set()

    def ats(self, message, *more, body=None, heading=(), types=IA5_TEXT, **options):
        """The APDU. A distress message asks for a receipt."""
        sender, to = address(message.originator), list(map(address, message.to))
        asks = bits('11', 0x81) * (message.priority == 'SS')
        fields = [tlv(0x6b, apdu.orname(sender), printable(next(self.local_ids))),
                  tlv(0xa0, apdu.orname(sender)),
                  tlv(0xa2, *(tlv(0x31, tlv(0xa0, apdu.orname(one)), asks) for one in to)), *heading]
        ipm = tlv(0xa0, tlv(0x31, *fields), tlv(0x30, *(body or [basic_part(message)])))
        return self.message(to, types, integer(PRIORITIES[message.priority], 0x47), *more, content=ipm,
                            sender=sender, **options)

    def file(self, message, *more, **options):
        return self.transfer(self.ats(message, *more, **options))

    def notify(self, subject, when='261218104500Z'):
        """A receipt from the first recipient; without a time, a non-receipt."""
        who = subject.responsible[0]
        fields = tlv(0xa1, printable(when, 0x80)) if when else tlv(0xa0, integer(1, 0x80))
        ipn = tlv(0xa1, content(subject).find(0x6b).encoded(), tlv(0xa1, apdu.orname(who)), tlv(0xa0, fields))
        return self.send([subject.originator], integer(PRIORITIES['SS'], 0x47), content=ipn, sender=who)

    def wait(self, count=1):
        """The next APDUs."""
        wait_for(lambda: len(self.received) >= count, f'{count} APDUs at {self.place.name}')
        self.seen.update(self.received[:count])
        return [Received(self.received.pop(0)) for _ in range(count)]

    def take_new(self):
        """An MTA that was killed may repeat its last transfers in the same octets, which P1 leaves to the
        receiver to drop."""
        new = {got.octets: got for got in self.take() if got.octets not in self.seen}
        self.seen.update(new)
        return list(new.values())

    def messages(self, count=1):
        return list(map(read, self.wait(count)))
