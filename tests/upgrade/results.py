# SPDX-License-Identifier: Apache-2.0
"""Reports from a partner on a message of which only the identifier is known, as it is after an upgrade."""
import uuid

from harness import apdu
from harness.ber import bits, decode, integer, tlv
from harness.tester import WANTS_REPORT
from upgrade import clock

OTHER_USER = 6  # This type of MTS user marks a delivery as a handover.
UNKNOWN_NAME = tlv(0xa1, integer(1, 0x80), integer(0, 0x81))
EXPIRED = tlv(0xa1, integer(0, 0x80), integer(5, 0x81))


def delivered():
    return tlv(0xa0, apdu.utc(clock.now(), 0x80))


def handed_over():
    return tlv(0xa0, apdu.utc(clock.now(), 0x80), integer(OTHER_USER, 0x81))


def report(mts_id, originator, recipient, result, number=1):
    """Returns the APDU. `mts_id` is the identifier of the message, or only its local part."""
    subject = apdu.mts_id(originator, mts_id.rpartition(';')[2].removesuffix(']'))
    last_trace = tlv(0xa3, apdu.utc(clock.now(), 0x80), tlv(0xa1, result))
    [name] = decode(apdu.orname(recipient))
    fields = tlv(0x31, tlv(0xa0, name.value), integer(number, 0x81), bits(WANTS_REPORT, 0x82), last_trace)
    envelope = tlv(0x31, apdu.mts_id(recipient, uuid.uuid4().hex), apdu.orname(originator),
                   apdu.trace(recipient, clock.now()))
    return tlv(apdu.REPORT, envelope, tlv(0x31, subject, tlv(0xa0, fields)))
