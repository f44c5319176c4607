# SPDX-License-Identifier: Apache-2.0
"""Opening associations."""
import json
import socket

import pytest
from harness.api import Api
from harness.ber import integer
from harness.mta import wait_for
from harness.p1client import CN, MODES, NORMAL, RF, P1Error, item
from harness.p1server import P1Server, Responder
from harness.site import Place, fresh_address

element = pytest.mark.element
PI_OPTIONS, EXPEDITED = 0xc6, 1


def told(bed, *words):
    """Waits for a warning that has all these words."""
    def found():
        lines = [json.dumps(event) for event in bed.iut.events() if event['severity'] in ('warning', 'error')]
        return any(all(word in line for word in words) for line in lines)
    wait_for(found, f'a warning with {words}')


@element('A-T13', 'Access management')
@pytest.mark.parametrize('mode', MODES)
def test_wrong_callers_are_refused(bed, mode):
    one, two, three = bed.start(mode=mode)
    stranger = fresh_address()
    for source, name, password in ((one.place.address, 'amhsland-1', 'wrong'),
                                   (two.place.address, 'intruder', 'secret'),
                                   (stranger, 'amhsland-3', 'secret')):
        with pytest.raises(P1Error, match='bind error 2' if mode == NORMAL else 'reason 2'):
            with one.client(source=source) as client:
                client.bind(name, password)
        told(bed, source, name)
    three.send([bed.user('ann')])
    assert len(bed.iut.messages('ann')) == 1


def test_a_user_agent_is_refused_with_a_reason(bed):
    one, _, _ = bed.start()
    duplex_only = item(20, b'\0\2')
    with one.client() as client:
        client.transport.send(item(CN, item(5, item(19, b'\0'), item(22, b'\1')), duplex_only))
        assert client.transport.receive()[0] == RF
    told(bed, '1293', one.place.address, 'refused by this MTA', 'P3 or P7')
    assert bed.iut.events(1294) == []


@pytest.mark.unrecorded
def test_another_transport_class_is_refused_with_a_reason(bed):
    one, _, _ = bed.start()
    class_4_only, disconnect_request = bytes.fromhex('0300000b 06 e0 0000 0007 40'), 0x80
    with socket.create_connection((bed.here.address, bed.here.port),
                                  source_address=(one.place.address, 0)) as line:
        line.sendall(class_4_only)
        assert line.makefile('rb').read(6)[5] == disconnect_request
    told(bed, '1293', one.place.address, 'refused by this MTA', 'class 0')
    assert bed.iut.events(1294) == []


@element('A-T13')
def test_wrong_mta_answers(bed):
    one, two, _ = bed.start({bed.connector(2): {'remote-mta-name': 'expected'}})
    one.send([two.user('bob')])
    told(bed, 'expected', 'amhsland-2')
    assert two.take() == [] and len(bed.iut.queue()) == 1


@element('A-T13')
@pytest.mark.parametrize('mode', MODES)
def test_dialogue_modes(bed, mode):
    one, two, _ = bed.start({bed.connector(2): {'two-way-alternate': True}}, mode)

    def call(tester, dialogue):
        with tester.client() as client:
            client.dialogue = dialogue
            client.bind(tester.place.name, 'secret')
            client.transfer(tester.message([bed.user('ann')]))
            client.release()

    with pytest.raises(P1Error, match='bind error 3' if mode == NORMAL else 'reason 3'):
        call(one, integer(1, 0x82))
    told(bed, 'amhsland-1', 'two-way')
    call(one, b'')  # the default is monologue
    call(two, integer(1, 0x82))
    assert len(bed.iut.messages('ann')) == 2


@element('A-T14')
@pytest.mark.parametrize('version', [4, 6])
def test_ip_versions_and_expedited_data(bed, version):
    if version == 6:
        try:
            bed.here, *bed.lands = (Place(p.name, '::1', country='XX') for p in (bed.here, *bed.lands))
        except OSError:
            pytest.skip('needs IPv6')
    one, two, _ = bed.start()
    with one.client(options=item(PI_OPTIONS, bytes([EXPEDITED]))) as client:
        assert not client.transport.confirmed.get(PI_OPTIONS, b'\0')[0] & EXPEDITED  # declined
        client.bind('amhsland-1', 'secret')
        client.transfer(one.message([two.user('bob')]))
        client.release()
    [], [got], [] = bed.outcome()
    assert got.responsible == [two.user('bob')]


def test_ping_sends_no_password_to_a_host_without_a_connector(bed):
    binds = []

    class Listener(Responder):
        def credentials(self, argument):
            binds.append(argument.encoded())
            return super().credentials(argument)

    def has_sent_password():
        [bind] = binds
        binds.clear()
        return bed.here.password.encode() in bind

    _, two, _ = bed.start()
    two.server.close()
    two.server = P1Server(two.place, None, Listener)
    stranger = Place('stranger')
    server = P1Server(stranger, None, Listener)
    try:
        answer = Api(bed.iut).post('/v1/ping', {'host': stranger.address, 'port': stranger.port})
        assert not has_sent_password() and 'No password was sent' in answer['warning']
        assert answer['summary'].startswith(f'{stranger.address} accepted the bind, but')
        assert 'expected' not in answer['refused']
        bed.iut.run('ping', stranger.address, '--port', stranger.port)
        assert not has_sent_password()
    finally:
        server.close()
    for target in ['amhsland-2'], [two.place.address, '--port', two.place.port]:
        assert bed.iut.ctl('ping', *target)['ok'] and has_sent_password()
