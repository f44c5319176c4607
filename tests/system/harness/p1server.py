# SPDX-License-Identifier: Apache-2.0
"""A P1 responder, the counterpart of p1client.py: three protocol modes, monologue. It accepts every bind
and every APDU."""
import contextlib
import socket
import threading

from .ber import decode, ia5, integer, oid, tlv
from .p1client import (AB, AC, AE, AEA, AS, BER_SYNTAX, DN, FN, GT, MIA, MIP, PI_SERIAL, PI_USER_DATA, PT,
                       REQUIREMENTS, P1Error, Transport, item, items, pdv)
from .site import family


class CalledTransport(Transport):
    def __init__(self, connection):
        self.socket, self.input, self.room = connection, b'', 2048 - 3
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.packet(b'\x09\xd0' + self.read_packet()[4:6] + b'\x43\x21\0\xc0\x01\x0b')


class Responder:
    """One association."""

    def __init__(self, connection, place, take):
        self.transport, self.place, self.take = CalledTransport(connection), place, take
        self.normal = True
        self.segments = []

    def run(self):
        self.accept(dict(items(items(self.transport.receive())[0][1])))
        while (tsdu := self.transport.receive())[0] not in (FN, AB):
            self.transfer(tsdu)
        if tsdu[0] == FN:
            data = item(PI_USER_DATA, pdv(1, tlv(0x63, integer(0, 0x80)))) if self.normal else b''
            self.transport.send(item(DN, data))

    def accept(self, parameters):
        shell = decode(parameters.get(PI_USER_DATA) or parameters[194])[0]
        self.normal = shell.child(0xa2) is not None
        request = shell.find(0xbe, 0xb0) if self.normal else shell.child(0xa1)
        sizes = [member.encoded() for member in request.members if member.tag in (0x80, 0x81)]
        members = [*sizes, tlv(0xa2, self.connection_data(request))]
        data = tlv(0x31, tlv(0xa0, integer(int(self.normal), 0x80)),
                   self.accept_normal(tlv(0xb1, *members)) if self.normal else tlv(0xa1, *members))
        version = item(22, b'\x02' if self.normal or 194 in parameters or len(data) > 512 else b'\x01')
        self.transport.send(item(AC, item(5, item(19, b'\0'), version, item(26, b'\0')),
                                 item(20, REQUIREMENTS), item(PI_USER_DATA, data)))

    def connection_data(self, request):
        result = tlv(0xa1, ia5(self.place.name, 0x80), tlv(0xa1, self.credentials(request.find(0xa3, 0xa1))))
        return tlv(0xa0, tlv(0xb1, result) if self.normal else result)

    def credentials(self, _argument):
        return ia5(self.place.password)

    @staticmethod
    def accept_normal(rtoac):
        aare = tlv(0x61, tlv(0xa1, oid('2.6.0.1.6')), tlv(0xa2, integer(0)), tlv(0xa3, tlv(0xa1, integer(0))),
                   tlv(0xbe, tlv(0x28, BER_SYNTAX, integer(3), tlv(0xa0, rtoac))))
        return tlv(0xa2, tlv(0xa5, 3 * tlv(0x30, integer(0, 0x80), oid('2.1.1', 0x81))), pdv(1, aare))

    def transfer(self, tsdu):
        if tsdu[:4] == GT + GT:
            self.segments.append(decode(tsdu[4:])[0].find(0xa0, 0x04).value if self.normal else tsdu[4:])
            return
        [(kind, body)] = items(tsdu[2:])
        if kind == AS:
            self.segments = []
            return
        if kind == AE:
            octets = b''.join(self.segments)
            self.take(decode(octets)[0].child(0xa0).value if self.normal else octets)
        answer = {MIP: MIA, AE: AEA}[kind]
        self.transport.send(PT + item(answer, item(PI_SERIAL, dict(items(body))[PI_SERIAL])))


class P1Server:
    """Listens as the MTA of a Place, and calls take() with the octets of each APDU."""

    def __init__(self, place, take, responder=Responder):
        self.listener = socket.create_server((place.address, place.port), family=family(place.address))
        self.respond = lambda connection: responder(connection, place, take).run()
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        with contextlib.suppress(OSError):  # closed
            while True:
                threading.Thread(target=self.serve, args=self.listener.accept()[:1], daemon=True).start()

    def serve(self, connection):
        with connection, contextlib.suppress(OSError, P1Error):  # the caller has gone
            self.respond(connection)

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
