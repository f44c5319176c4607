# SPDX-License-Identifier: Apache-2.0
"""Packets of TCP over IPv4 and Ethernet: from an interface into a file of libpcap's format, and from such a
file into connections."""
import collections
import contextlib
import ctypes
import ipaddress
import socket
import struct
import time

FILE_HEADER, PACKET_HEADER, ETHERNET = 24, 16, 14
SYN, ACK = 0x02, 0x10

# The packet with its header, as it stands in the file; (address, port) of both ends; TCP's fields.
Packet = collections.namedtuple('Packet', 'raw source destination flags sequence payload')

ETH_P_ALL, SOL_PACKET, PACKET_STATISTICS, SO_ATTACH_FILTER, SO_RCVBUFFORCE = 3, 263, 6, 26, 33
LONGEST = 1 << 18  # packet
KEPT = 1 << 29  # octets of packets


def only_tcp(net, is_loopback):
    """A program of classic BPF. Loopback shows each packet twice, when it leaves and when it arrives."""
    word, half, octet, mask, equal, leave = 0x20, 0x28, 0x30, 0x54, 0x15, 0x06
    packet_type = 0xfffff004
    network = ipaddress.ip_network(net)
    once = [(word, 0, 0, packet_type), (equal, 0, 11, socket.PACKET_OUTGOING)]
    # Each row: the operation, how many rows to skip if it is true and if it is false, the operand.
    return once * is_loopback + [
        (half, 0, 0, 12), (equal, 0, 9, 0x0800),
        (octet, 0, 0, ETHERNET + 9), (equal, 0, 7, socket.IPPROTO_TCP),
        (word, 0, 0, ETHERNET + 12), (mask, 0, 0, int(network.netmask)), (equal, 3, 0, int(network[0])),
        (word, 0, 0, ETHERNET + 16), (mask, 0, 0, int(network.netmask)), (equal, 0, 1, int(network[0])),
        (leave, 0, 0, LONGEST),
        (leave, 0, 0, 0)]


class Tap:
    """The packets wait in the kernel until close(), so none is lost because a recorder got no processor."""

    def __init__(self, net, interface):
        rows = only_tcp(net, interface == 'lo')
        program = ctypes.create_string_buffer(b''.join(struct.pack('HBBI', *row) for row in rows))
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK, 0)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER,
                               struct.pack('HP', len(rows), ctypes.addressof(program)))
        self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, KEPT)
        self.socket.bind((interface, ETH_P_ALL))

    def close(self, path):
        """Writes the file; gives whether it has all packets. All of them bear the time of this call."""
        now, room = int(time.time()), memoryview(bytearray(LONGEST))
        with self.socket, open(path, 'wb') as file:
            file.write(struct.pack('=IHHiIII', 0xa1b2c3d4, 2, 4, 0, 0, LONGEST, 1))
            with contextlib.suppress(BlockingIOError):
                while size := self.socket.recv_into(room):
                    file.write(struct.pack('=IIII', now, 0, size, size))
                    file.write(room[:size])
            _, dropped = struct.unpack('II', self.socket.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))
        return dropped == 0


def packets(octets):
    at = FILE_HEADER
    while at + PACKET_HEADER <= len(octets):
        [size] = struct.unpack_from('=I', octets, at + 8)
        raw, at = octets[at:at + PACKET_HEADER + size], at + PACKET_HEADER + size
        ip = raw[PACKET_HEADER + ETHERNET:]
        tcp = ip[4 * (ip[0] & 0x0f):]
        source, destination, sequence = struct.unpack_from('>HHI', tcp)
        yield Packet(raw, (bytes(ip[12:16]), source), (bytes(ip[16:20]), destination), tcp[13], sequence,
                     tcp[4 * (tcp[12] >> 4):])


class Connection:
    def __init__(self, call):
        self.call = call
        self.packets = []

    @property
    def port(self):
        """That was called."""
        return self.call.destination[1]

    def directions(self):
        """The octets that the caller has sent, and those of the other side."""
        return self.sent_by(self.call.source), self.sent_by(self.call.destination)

    def sent_by(self, end):
        own = [packet for packet in self.packets if packet.source == end]
        parts = [((packet.sequence - own[0].sequence - 1) % (1 << 32), packet.payload)
                 for packet in own if packet.payload]
        octets = bytearray()
        for offset, payload in sorted(parts, key=lambda part: part[0]):  # retransmissions overlap
            octets += payload[max(0, len(octets) - offset):]
        return octets


def read(path):
    """The file's header, and the connections whose beginning it has, in their order."""
    octets = memoryview(path.read_bytes())
    found, by_ends = [], {}
    for packet in packets(octets):
        ends = frozenset((packet.source, packet.destination))
        known = by_ends.get(ends)
        if packet.flags & (SYN | ACK) == SYN and not (known and known.call.sequence == packet.sequence):
            found.append(Connection(packet))
            by_ends[ends] = found[-1]
        if ends in by_ends:
            by_ends[ends].packets.append(packet)
    return bytes(octets[:FILE_HEADER]), found


def write(path, header, connections):
    with open(path, 'wb') as file:
        file.write(header)
        file.writelines(packet.raw for connection in connections for packet in connection.packets)
