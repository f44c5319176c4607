# SPDX-License-Identifier: Apache-2.0
"""Writes the contents of X.435 as a partner would."""
from .apdu import orname
from .ber import tlv

PN, NN = 0x80, 0x40
COMPRESSED = tlv(0xb3, tlv(0x30, tlv(0x80, b'\x2a\x03'), tlv(0x81, b'\xff')))
HARMLESS = tlv(0xb3, tlv(0x30, tlv(0x80, b'\x2a\x03')))
SIGNED = tlv(0x81, b'\x07\x80')


def order(reference='PO4711', middle=''):
    return (f"UNB+UNOC:3+ACME:14+BISTRO:ZZ+261227:0900+{reference}++++++1'UNH+1+ORDERS:D:96A:UN'"
            f"NAD+BY+++Müller{middle}'\nUNT+3+1'UNZ+1+{reference}'").encode('latin-1')


def name(tag, address):
    return bytes([tag]) + orname(address)[1:]


def identifier(address, local):
    return tlv(0xa1, name(0xa0, address), tlv(0x81, local.encode()))


def heading(sender, to, *more, asks=PN | NN, security=b'', local='ID-1'):
    requests = tlv(0xa3, tlv(0x80, bytes([5, asks])), security)
    return tlv(0x30, identifier(sender, local), name(0xa2, sender),
               tlv(0xa3, tlv(0x30, name(0xa1, to), requests)), *more)


def message(head, *body):
    return tlv(0xa0, head, tlv(0x30, *body))


def forwarded(head, primary, *more, parameters=b''):
    return tlv(0xa1, parameters, tlv(0xa1, head, tlv(0x30, tlv(0xa1, primary), *more)))


def further(octets, tag=0x30):
    """A list of one additional body part. In a forwarded message it has the tag 0xa0."""
    return tlv(0x30, tlv(tag, tlv(0x80, b'\1'), tlv(0xa1, tlv(0x28, b'\x06\x02\x2a\x03', tlv(0x81, octets)))))


def notification(tag, subject, sender, *more):
    common = tlv(0xa0, subject, name(0xa2, sender), tlv(0x84, b'261227090000Z'), tlv(0x86, b'\0'))
    return tlv(0xa1, tlv(tag, common, *more))


def reason(giver, code):
    return tlv(0xa0 + giver, tlv(0x80, bytes([code])))
