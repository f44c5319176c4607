# SPDX-License-Identifier: Apache-2.0
"""The texts and files that the endpoints send, and how they are compared with what arrives."""
import random
import re

from harness import apdu, ber

ATS_HEADER = re.compile(r'\A\x01PRI: [^\x02]*\x02')
# In their constructed form: OCTET STRING, IA5String, GeneralString, the octet-aligned data of an EXTERNAL,
# and the bilaterally defined body part.
SEGMENTED_STRINGS = 0x24, 0x36, 0x3b, 0xa1, 0xae
BILATERALLY_DEFINED = 0x8e


def text(token):
    """Every network can carry it unchanged, even an AFTN circuit with ITA-2."""
    return f'{token} (A-Z/0.9)\nSECOND  LINE {random.Random(token).randbytes(16).hex().upper()}'


def text_file(token):
    """x400drop sends it as text by default, and must still keep its mixed line endings."""
    return f'{text(token)}\r\n\tlast line \r'.encode()


def file(token):
    """It has every byte value and every kind of line ending."""
    return token.encode() + b'\r\n\n\r' + bytes(range(256)) + random.Random(token).randbytes(500)


def is_unchanged(sent, received):
    """A file must keep every byte. A text may get an ATS header, and the line endings of another network."""
    if isinstance(sent, bytes):
        return received == sent
    if isinstance(received, bytes):
        received = received.decode('latin-1')
    return ATS_HEADER.sub('', received).replace('\r\n', '\n').removesuffix('\n') == sent


def ipm(originator, recipient, subject, content):
    """Encodes a message with one text or one file."""
    if isinstance(content, str):
        return apdu.ipm(originator, [recipient], subject, content.replace('\n', '\r\n').encode())
    [empty] = ber.decode(apdu.ipm(originator, [recipient], subject, b''))
    heading, _ = empty.members
    return ber.tlv(empty.tag, heading.encoded(), ber.tlv(0x30, ber.tlv(BILATERALLY_DEFINED, content)))


def data_of(part):
    """Each type of body part has its data last, after any parameters."""
    while part.members and part.tag not in SEGMENTED_STRINGS:
        part = part.members[-1]
    return part.octets()


def body_of(encoded):
    """The data of all body parts of an IPM. A receipt notification has none."""
    [content] = ber.decode(encoded)
    body = content.child(0x30)
    return b''.join(map(data_of, body.members)) if body else b''
