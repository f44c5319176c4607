# SPDX-License-Identifier: Apache-2.0
"""The error and the trace show a peer's reason for a refusal at any layer, but no password."""
import concurrent.futures
import os
import socket
import struct
import subprocess

import pytest

from harness.ber import integer, oid, tlv
from harness.mta import BUILD, HANGS
from harness.site import Place, site
from harness.traces import TraceFile

pytestmark = pytest.mark.unrecorded('nonstandard refusals')

PASSWORD = 'Qs7Kw9Xj4Vb2'
WORDS = f'LONDON: "{PASSWORD}" expired\x1b; {PASSWORD.upper()[:7]}'.encode()
SHOWN = r'the peer said "LONDON: \"********\" expired\x1b; ********"'
CONFIRM = bytes.fromhex('06d00001000100')


def unit(code, *parts):
    return bytes([code, sum(map(len, parts))]) + b''.join(parts)


def disconnect(parameters=b'', data=b''):
    return bytes([6 + len(parameters)]) + bytes.fromhex('800001000080') + parameters + data


def refuse(data):
    return [CONFIRM, b'\x02\xf0\x80' + unit(12, unit(17, b'\x01'), unit(50, b'\x02', data))]


def abort(data):
    return [CONFIRM, b'\x02\xf0\x80' + unit(25, unit(17, b'\x03'), unit(193, data))]


def acse(tag, *members):
    return tlv(0x61, tlv(0x30, integer(1), tlv(0xa0, tlv(tag, *members))))


def information(value):
    return tlv(0xbe, tlv(0x28, integer(3), tlv(0xa0, value)))


def reject(source, diagnostic, *more):
    return refuse(tlv(0x30, acse(0x61, tlv(0xa1, oid('2.6.0.1.6')), tlv(0xa2, integer(1)),
                                 tlv(0xa3, tlv(source, integer(diagnostic))), *more)))


QUALIFIED_ERROR = tlv(0xb2, tlv(0x31, tlv(0xa0, integer(0, 0x0a)), tlv(0xa1, tlv(0x1b, WORDS))))
OWN_CREDENTIALS = tlv(0xa1, tlv(0x80, b'PARIS'), tlv(0xa1, tlv(0x16, b'Hr6Gz2Qv9')))
REFUSALS = [
    ([disconnect(data=b'no such service\0')], 'the peer said "no such service"'),
    ([disconnect(data=b'x' * 1000)], 'the peer said "' + 'x' * 171 + '..."'),
    ([CONFIRM, disconnect(unit(0xe0, WORDS))], SHOWN),
    ([bytes.fromhex('0470000103')], 'invalid parameter value'),
    (refuse(WORDS), SHOWN),
    (refuse(b'105 account locked\r\n'), 'the peer said "105 account locked"'),
    (refuse(b'busy\r\n'), 'the peer said "busy"'),
    (abort(tlv(0x30)), 'aborted'),
    (refuse(tlv(0x31, integer(2, 0x80), tlv(0xa1, OWN_CREDENTIALS))), 'refused'),
    (abort(WORDS), SHOWN),
    (abort(tlv(0x30, integer(4, 0x80))), 'unrecognized parameter'),
    (abort(tlv(0xa0, acse(0x64, integer(0, 0x80), integer(6, 0x81)))), 'authentication is required'),
    (abort(tlv(0xa0, acse(0x64, integer(0, 0x80),
                          information(tlv(0xb6, integer(6, 0x80), tlv(0xa2, tlv(0x16, WORDS))))))), SHOWN),
    (reject(0xa1, 13), 'authentication failed'),
    (reject(0xa1, 77), 'unknown reason (77)'),
    (reject(0xa2, 2), 'no common ACSE version'),
    (reject(0xa1, 1, information(QUALIFIED_ERROR)), SHOWN)]


def answer(listener, tpdus):
    with listener.accept()[0] as connection, connection.makefile('rb') as stream:
        connection.settimeout(HANGS)
        for tpdu in tpdus:
            stream.read(struct.unpack('>HH', stream.read(4))[1] - 4)
            connection.sendall(struct.pack('>HH', 0x300, 4 + len(tpdu)) + tpdu)
        stream.read()


def check_refusals(listener, connect, directory):
    listener.settimeout(HANGS)
    for number, (tpdus, expected) in enumerate(REFUSALS):
        path = directory / f'{number}.pcapng'
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(answer, listener, tpdus)
            error = connect(path)
        assert expected in error, number
        trace = TraceFile(path)
        trace.assert_hides(PASSWORD, PASSWORD.upper(), 'Hr6Gz2Qv9')
        if expected.startswith('the peer said'):
            assert expected.encode() in path.read_bytes(), number
        else:
            assert 'the peer said' not in error, number


def test_a_partner_refuses(world, tmp_path):
    london, paris = Place('london', password=PASSWORD), Place('paris', country='FR')
    with socket.create_server((paris.address, 0)) as listener:
        paris.port = listener.getsockname()[1]
        mta = world.mta(london, site(london, [(paris, {})])).start()
        check_refusals(listener, lambda path: mta.run('ping', 'to paris', '--trace', path)[1], tmp_path)


def ping(world, tpdus, password=PASSWORD):
    london, paris = Place('london', password=password), Place('paris', country='FR')
    with socket.create_server((paris.address, 0)) as listener, \
            concurrent.futures.ThreadPoolExecutor() as pool:
        listener.settimeout(HANGS)
        paris.port = listener.getsockname()[1]
        mta = world.mta(london, site(london, [(paris, {})])).start()
        pool.submit(answer, listener, tpdus)
        return mta.run('ping', 'to paris')[1]


@pytest.mark.parametrize(('password', 'said', 'shown'), [
    ('London-2026-x', 'LONDON is not known; "London-2026-x", LONDON-20 or Londo is wrong',
     r'LONDON is not known; \"********\", ******** or ******** is wrong'),
    ('open the door', 'open failed: open the door is wrong', 'open failed: ******** is wrong'),
    ('Xkqzvbnm7', 'Xkqzvbnm is wrong', '******** is wrong')])
def test_only_the_password_is_masked(world, password, said, shown):
    assert f'the peer said "{shown}"' in ping(world, refuse(said.encode()), password)


def test_a_provider_refuses(tmp_path):
    def connect(path):
        environment = os.environ | {'HOME': str(tmp_path), 'XDG_CONFIG_HOME': '', 'X400UA_PASSWORD': PASSWORD}
        command = [BUILD / 'src/prog/x400ua/x400ua', 'list', '--trace', path, '--user', 'S=ann; A= ; C=GB',
                   '--server', f'127.0.0.1:{listener.getsockname()[1]}']
        return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=HANGS,
                              check=False).stderr

    with socket.create_server(('127.0.0.1', 0)) as listener:
        check_refusals(listener, connect, tmp_path)
