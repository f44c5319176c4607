# SPDX-License-Identifier: Apache-2.0
"""Traffic as others see it: the kernel records, tshark dissects."""
import collections
import functools
import pathlib
import subprocess

from . import ber, pcap, sharkd
from .mta import HANGS

Expert = collections.namedtuple('Expert', 'message severity group')
WARNING, ERROR = 0x00600000, 0x00800000  # severities
SEQUENCE = 0x02000000  # a group
UNIDENTIFIED = 'P1 Unknown Content (unknown built-in content-type)'  # as for type 0, which is legal
# All frames of which complaints() may keep something: not those with which TCP only ends a connection.
SUSPECT = (f'_ws.malformed or _ws.expert.severity >= {ERROR} or '
           f'(_ws.expert.severity >= {WARNING} and (tcp.len > 0 or _ws.expert.group !== {SEQUENCE}))')
# Nor those of which tshark says only what complaints() passes over.
TELLING = rf'any _ws.expert.message matches r"(?-i)^(?!\Q{UNIDENTIFIED}\E$|.*TCP)"'
# sharkd reads a file twice, and the second time it looks for a transfer in the CONNECT and ACCEPT of an
# X.410 mode.
NOT_BY_REREADING = 'not ses.type in {13, 14} or any _ws.expert.message != "Internal error, zero-byte P1 PDU"'
# The PDUs of P3 and P7 that tshark 4.0 cannot read, and all that it may say of each.
BEYOND_TSHARK = {
    # Of the submission port it knows neither the errors nor cancel-deferred-delivery.
    'ros.errcode in {1..4, 7, 8, 11..13} or ros.opcode == 7':
        'ROS: Dissector for OID 2.6.0.2.1 not implemented',
    # Nor those of a change of credentials by register-MS.
    'ros.errcode in {5, 6}': 'ROS: Dissector for OID 2.6.0.2.5 not implemented',
    # Nor the attributes for the lines of a report, and for the body parts of IA5 text.
    'p7.attribute_type in {2.6.4.3.30, 2.6.1.8.1, 2.6.1.8.13, 2.6.1.8.20}': 'BER: Dissector for OID not',
    # It takes the implicit tags of a probe, and of its result, for explicit ones.
    'p7.MSProbeSubmissionArgument_element': 'Malformed Packet|BER Error',
    'p7.MSProbeSubmissionResult_element': 'BER Error: UTCTime expected',
    # It reads the argument of register as that of 1994.
    'p1.RegisterArgument_element': 'BER Error: (Unknown|Wrong) field',
    # It does not know the parameters of auto-actions.
    'p7.AutoActionRegistration_element': 'BER: Dissector for OID not|BER Error: This field lies beyond',
}
WITHIN_TSHARK = ' and '.join(f'not (({pdu}) and all _ws.expert.message matches "^({words})|TCP")'
                             for pdu, words in BEYOND_TSHARK.items())
CONNECT = b'\x0d'
X410_MODE = bytes.fromhex('a0 03 80 01 00')  # the Mode-selector of X.226
USER_DATA = b'\x61'  # Fully-encoded-data: presentation in normal mode
GT = b'\x01\x00'
ACTIVITY_START, ACTIVITY_RESUME, ACTIVITY_END, DATA = 0x2d, 0x1d, 0x29, 0x01


class Recording:
    """A file of TCP traffic, every connection of it to or from an MTA."""

    def __init__(self, path):
        self.path = pathlib.Path(path)

    @functools.cached_property
    def contents(self):
        return pcap.read(self.path)

    @functools.cached_property
    def connections(self):
        """Those in which something was said."""
        return [one for one in self.contents[1] if any(packet.payload for packet in one.packets)]

    @functools.cached_property
    def lost(self):
        """The connections in which tshark follows the bind only."""
        return [one for one in self.connections if loses_tshark(one)]

    def fields(self, display_filter, *names):
        """The values of fields in the frames that pass the filter: a list of tuples."""
        return dissect(self.path, self.connections, display_filter, names)

    def faults(self, again=None):
        """What tshark finds malformed or wrong, or warns of: (frame, messages), the frames being those of
        the file *.shown beside this one. again is a further recording to look at.

        Transfers in the lost connections are passed over. They also confuse tshark in later connections
        of the same file, so they are shown last."""
        followed = [one for one in self.connections if one not in self.lost]
        followed += again.connections if again else []
        shown = followed + self.lost
        if not shown:
            return []
        path = self.path.with_suffix('.shown')
        pcap.write(path, self.contents[0], shown)
        last_followed = sum(len(one.packets) for one in followed)
        suspect = (f'({SUSPECT}) and {TELLING} and {WITHIN_TSHARK} and '
                   f'(frame.number <= {last_followed} or not ses.type == {DATA})')
        if not sharkd.shared().frames(path, f'{suspect} and ({NOT_BY_REREADING})'):
            return []
        rows = dissect(path, shown, suspect,
                       ['frame.number', *(f'_ws.expert.{name}' for name in Expert._fields)], '|')
        found = [(frame, complaints(*experts)) for frame, *experts in rows]
        return [(frame, messages) for frame, messages in found if messages]

    def apdus(self, only=None):
        """The APDUs that were transferred whole, in all connections or in some."""
        for connection in self.connections if only is None else only:
            for octets in connection.directions():
                for transfer in transfers(octets):
                    yield unwrap(transfer) if transfer[0][:1] == USER_DATA else b''.join(transfer)


def dissect(path, connections, display_filter, names, between_values=','):
    """The source ports are named too. Otherwise tshark would take SMTP from port 57000 for IRC."""
    used = {end[1] for one in connections for end in (one.call.source, one.call.destination)}
    ports = [f'-dtcp.port=={port},tpkt' for port in used]
    done = subprocess.run(['tshark', '-n', '-r', path, *ports, '-Y', display_filter, '-Tfields',
                           f'-Eaggregator={between_values}', *(f'-e{name}' for name in names)],
                          capture_output=True, text=True, timeout=HANGS, check=True)
    return [tuple(line.split('\t')) for line in done.stdout.splitlines()]


def complaints(*columns):
    """Of what tshark says of one frame. Its warnings of the group "sequence" are TCP's: resets, full
    windows, retransmissions."""
    experts = [Expert(*values) for values in zip(*(column.split('|') for column in columns), strict=True)]
    return [expert.message for expert in experts
            if int(expert.severity) >= (ERROR if int(expert.group) == SEQUENCE else WARNING)
            and 'TCP' not in expert.message and expert.message != UNIDENTIFIED]


def loses_tshark(connection):
    """It does not follow the X.410 modes, and takes the rest of a resumed activity for a whole APDU."""
    said = [tsdu for octets in connection.directions() for tsdu in tsdus(octets)]
    return any((tsdu[:1] == CONNECT and X410_MODE in tsdu) or tsdu[:3] == GT + bytes([ACTIVITY_RESUME])
               for tsdu in said)


class Capture(Recording):
    """Records the TCP of a network on an interface of this thread's namespace, until stop()."""

    def __init__(self, path, net, interface='lo'):
        super().__init__(path)
        self.tap = pcap.Tap(net, interface)

    def stop(self):
        """Writes all that was sent so far to the file; once."""
        tap, self.tap = self.tap, None
        assert not tap or tap.close(self.path), 'the test has more traffic than can be recorded'
        return self


def transfers(octets):
    """What one direction of a connection transferred whole: the user data of each S-DATA."""
    transfer = []
    for tsdu in tsdus(octets):
        if tsdu[:2] != GT or len(tsdu) < 3:
            continue
        if tsdu[2] == ACTIVITY_START:
            transfer = []
        elif tsdu[2] == ACTIVITY_RESUME:
            transfer = None
        elif tsdu[2] == DATA and transfer is not None:
            transfer.append(tsdu[4:])
        elif tsdu[2] == ACTIVITY_END and transfer:
            yield transfer


def unwrap(transfer):
    """The APDU of a transfer in normal mode: segments in presentation data, then in EXTERNAL."""
    segments = [ber.decode(data)[0].find(0x30, 0xa0).members[0] for data in transfer]
    external = ber.decode(b''.join(segment.octets() for segment in segments))[0]
    return external.child(0xa0).value


def tsdus(octets):
    """The TSDUs in one direction of an RFC 1006 connection."""
    pos, tsdu = 0, []
    while pos + 4 <= len(octets):
        size = int.from_bytes(octets[pos + 2:pos + 4], 'big')
        tpdu, pos = bytes(octets[pos + 4:pos + size]), pos + size
        if tpdu[1:2] != b'\xf0':
            continue
        tsdu.append(tpdu[1 + tpdu[0]:])
        if tpdu[2] & 0x80:
            yield b''.join(tsdu)
            tsdu = []
