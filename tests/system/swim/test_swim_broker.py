# SPDX-License-Identifier: Apache-2.0
"""x400swim's AMQP client: its settings, TLS and SASL, and brokers that are slow, silent or faulty."""
import contextlib
import json
import socket
import ssl
import struct
import threading
import time

import proton
import pytest

from harness import rabbitmq
from harness.amhs import outward
from harness.amqp import SASL_HEADER, SASL_INIT, SASL_MECHANISMS, SASL_OUTCOME, described
from harness.mock_broker import MockBroker, ServedClient
from harness.mta import HANGS, wait_for
from harness.pki import AUTHORITY, Certificate, put
from harness.site import free_port
from harness.slow_path import SlowPath
from harness.swim import BROKER_HOST, BROKER_UNSAFE, FIRST, LINK_DOWN, LINK_UP, QUEUES, SOURCE, inward

BEGIN, TRANSFER = 0x11, 0x14
CLIENT_USE = 'extendedKeyUsage=clientAuth'
HEARTBEAT = struct.pack('>IBBH', 8, 2, 0, 0)
MIB = 1 << 20


def wait_fault(site, *words):
    """Waits until the gateway reports a broken link with all these words."""
    def details():
        return [event['fields']['detail'] for event in site.gateway.events(LINK_DOWN)]

    try:
        wait_for(lambda: any(all(word in detail for word in words) for detail in details()), words)
    except AssertionError as error:
        raise AssertionError(details()) from error


def passes_both_ways(site):
    site.tester.file(outward('TO SWIM'))
    assert site.take()[0].body == 'TO SWIM'
    site.publish(inward('TO AMHS'))
    assert b'TO AMHS' in site.tester.wait()[0].content


def frame(code, fields, payload=b'', channel=0):
    body = described(code, fields) + payload
    return struct.pack('>IBBH', 8 + len(body), 2, 0, channel) + body


def transfer(number, payload, more=False, aborted=False):
    fields = [proton.uint(0), proton.uint(number), bytes([number]), proton.uint(0), False, more,
              None, None, None, aborted]
    return frame(TRANSFER, fields, payload)


@pytest.fixture
def broker(tmp_path):
    with MockBroker(tmp_path, BROKER_HOST) as started:
        yield started


@pytest.fixture
def intervene(monkeypatch):
    """intervene(action) makes the mock broker call action(socket) when it first has credit for a message. The
    broker then says nothing more on that connection, and closes it at the end of the test."""
    finished = threading.Event()

    def arrange(action):
        actions, deliver = [action], ServedClient.deliver

        def misbehave(client, link, name):
            if link.credit == 0 or not actions:
                return deliver(client, link, name)
            client.flush()
            actions.pop()(client.socket)
            finished.wait(HANGS)
            raise ConnectionError

        monkeypatch.setattr(ServedClient, 'deliver', misbehave)

    yield arrange
    finished.set()


# ---- settings ----------------------------------------------------------------------------------------------


def test_invalid_broker_settings_are_explained(swim):
    gateway = swim().gateway
    valid = dict(gateway.node)
    plain = {'broker-trust-anchors': None}
    bad_urls = ['broker.example', 'amqps://', 'amqps://host:0', 'amqps://host:65536', 'amqps://host/vhost',
                'amqps://user:secret@host', 'amqps://::1', 'amqps://[::1', 'amqps://[host]']
    for changes, words in [
            *(({'broker': url}, 'broker must be a URL') for url in bad_urls),
            ({**plain, 'broker': 'amqp://192.0.2.1'}, 'only for a loopback address'),
            ({**plain, 'broker': 'amqp://127.example'}, 'only for a loopback address'),
            ({'broker': 'amqp://127.0.0.1'}, 'require TLS'),
            ({**plain, 'broker': ['amqp://127.0.0.1', 'amqp://192.0.2.1']}, 'only for a loopback address'),
            ({'broker': []}, 'broker'),
            ({'broker-password': None}, 'both broker-user and broker-password'),
            ({'broker-private-key': '/key'}, 'requires broker-certificate'),
            ({'broker-certificate': str(gateway.directory / 'absent')}, 'broker-certificate cannot be used'),
            ({'broker-trust-anchors': str(gateway.config)}, 'broker-trust-anchors cannot be used')]:
        gateway.node = valid
        gateway.configure(changes)
        status, output = gateway.run('-t')
        assert status == 78 and words in output and 'secret' not in output, (changes, output)
    for changes in [{'broker': 'amqps://broker.example/'}, {'broker': 'amqps://[::1]:5671'},
                    {**plain, 'broker': 'amqp://localhost'}]:
        gateway.node = valid
        gateway.configure(changes)
        status, output = gateway.run('-t')
        assert status == 0, (changes, output)


# ---- TLS and SASL ------------------------------------------------------------------------------------------


def test_a_host_name_is_resolved_and_verified(swim, tmp_path):
    """The gateway runs with its system call filter."""
    with MockBroker(tmp_path, '127.0.0.1') as broker:
        own = broker.ca.issue('broker', 'subjectAltName=IP:127.0.0.1,DNS:localhost')
        broker.tls.load_cert_chain(own.path, own.key)
        requested_names = []
        broker.tls.sni_callback = lambda _socket, name, _context: requested_names.append(name)
        passes_both_ways(swim(broker, {'broker': f'amqps://localhost:{broker.listener.address[1]}'}))
        assert 'localhost' in requested_names


@pytest.mark.needs('namespaces')
@pytest.mark.parametrize('alive, dead', [(BROKER_HOST, '127.0.0.1'), ('127.0.0.1', BROKER_HOST)],
                         ids=['first', 'second'])
def test_each_address_of_the_broker_is_tried(swim, tmp_path, alive, dead):
    """The resolver sorts the addresses, so either case may be the one that needs the second address."""
    hosts = tmp_path / 'hosts'
    hosts.write_text(f'{BROKER_HOST} broker.test\n127.0.0.1 broker.test\n')
    with_hosts = ['unshare', '-m', 'sh', '-ec', 'mount --bind "$0" /etc/hosts; exec "$@"', hosts,
                  'env', 'RESOLV_MULTI=on']
    port = free_port('127.0.0.1')
    with MockBroker(tmp_path, alive, port=port) as broker, socket.socket() as not_listening:
        not_listening.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        not_listening.bind((dead, port))
        own = broker.ca.issue('broker', f'subjectAltName=IP:{alive},DNS:broker.test')
        broker.tls.load_cert_chain(own.path, own.key)
        site = swim(broker, {'broker': f'amqps://broker.test:{port}'}, with_hosts)
        wait_for(lambda: site.gateway.events(LINK_UP) or site.gateway.events(LINK_DOWN), 'the first attempt')
        assert not site.gateway.events(LINK_DOWN)
        passes_both_ways(site)


@pytest.mark.parametrize('host, days, words', [
    ('127.9.9.9', (-1, 90), ['is for 127.9.9.9', 'the URL in broker']),
    (BROKER_HOST, (-9, -1), ['expired on', "the broker's certificate"])], ids=['other-host', 'expired'])
def test_a_bad_certificate_of_the_broker_is_refused(swim, broker, host, days, words):
    own = broker.ca.issue('broker', f'subjectAltName=IP:{host}', days=days)
    broker.tls.load_cert_chain(own.path, own.key)
    site = swim(broker)
    wait_fault(site, *words)
    assert not site.gateway.events(LINK_UP)


def test_a_replaced_ca_file_needs_no_restart(swim, broker, tmp_path):
    anchors = put(tmp_path / 'anchors.pem', Certificate(tmp_path, 'other CA', AUTHORITY).path.read_bytes())
    site = swim(broker, {'broker-trust-anchors': str(anchors)})
    wait_fault(site, 'not a trusted CA', 'broker-trust-anchors')
    put(anchors, broker.ca.path.read_bytes())
    passes_both_ways(site)


def test_a_renewed_client_certificate_needs_no_restart(swim, broker, tmp_path):
    def install(days):
        issued = broker.ca.issue('gateway', CLIENT_USE, days=days)
        return put(tmp_path / 'client.pem', issued.path.read_bytes() + issued.key.read_bytes())

    broker.tls.verify_mode = ssl.CERT_REQUIRED
    broker.tls.load_verify_locations(broker.ca.path)
    site = swim(broker, {'broker-certificate': str(install((-9, -1)))})
    wait_fault(site, 'expired on', 'renew broker-certificate')
    install((-1, 90))
    site.tester.file(outward('RENEWED'))
    wait_for(lambda: broker.depths()[FIRST] == 1, 'the message reaches the broker')


def test_an_alert_precedes_the_expiry_of_the_client_certificate(swim, broker):
    client = broker.ca.issue('gateway', CLIENT_USE, days=(-87, 3))
    site = swim(broker, {'broker-certificate': str(client.path), 'broker-private-key': str(client.key)})
    wait_for(lambda: 'expires soon' in site.health(), 'an alert about the certificate')
    renewed = broker.ca.issue('gateway', CLIENT_USE, days=(-1, 365))
    put(client.key, renewed.key.read_bytes())
    put(client.path, renewed.path.read_bytes())
    wait_for(lambda: 'expires soon' not in site.health(), 'the alert ends, although no link has reconnected')


def test_tls_and_plain_ports_are_told_apart(swim):
    with MockBroker(None, BROKER_HOST) as plain:
        site = swim(plain, {'broker': f'amqps://{plain.listener}'})
        wait_fault(site, 'TLS with the broker', "the broker's TLS port")


def test_a_broker_that_closes_without_an_answer_may_be_stopping(swim):
    with socket.create_server((BROKER_HOST, 0)) as server:
        server.settimeout(HANGS)
        site = swim(node={'broker': f'amqp://{BROKER_HOST}:{server.getsockname()[1]}',
                          'broker-trust-anchors': None})
        connection, _ = server.accept()
        with connection:
            assert connection.recv(MIB).startswith(b'AMQP')
        wait_fault(site, 'unless it is stopping or starting', 'AMQP 1.0 is enabled')


def test_a_mechanism_that_the_broker_lacks_is_named(swim):
    site = swim(node={'broker-user': None, 'broker-password': None})
    wait_fault(site, 'does not offer authentication with SASL ANONYMOUS', 'set broker-user')


@pytest.mark.parametrize(('mechanism', 'node', 'advice'), [
    ('PLAIN', {}, 'check broker-virtual-host'),
    ('ANONYMOUS', {'broker-user': None, 'broker-password': None}, 'set broker-user'),
], ids=['with a user', 'anonymous'])
def test_a_broker_that_hangs_up_after_authentication(swim, monkeypatch, mechanism, node, advice):
    def authenticate_and_hang_up(client):
        client.socket.sendall(SASL_HEADER)
        client.read_exactly(len(SASL_HEADER))
        offered = proton.Array(proton.UNDESCRIBED, proton.Data.SYMBOL, proton.symbol(mechanism))
        client.write_sasl(SASL_MECHANISMS, offered)
        client.read_sasl(SASL_INIT)
        client.write_sasl(SASL_OUTCOME, proton.ubyte(0))
        client.socket.recv(MIB)

    monkeypatch.setattr(ServedClient, 'run', authenticate_and_hang_up)
    wait_fault(swim(node=node), f'did not open the connection after SASL {mechanism}', advice)


# ---- faulty brokers ----------------------------------------------------------------------------------------


def check_recovery(site, words):
    wait_fault(site, words)
    site.publish(inward('AFTERWARDS'))
    assert b'AFTERWARDS' in site.tester.wait()[0].content


@pytest.mark.parametrize('octets, words', [
    (struct.pack('>IBBH', 0xfffffff0, 2, 0, 0), 'malformed frame'),
    (transfer(0, b'first') + transfer(1, b'second'), 'without credit'),
    (frame(BEGIN, [None, proton.uint(0), proton.uint(1), proton.uint(1)], channel=7), 'of its own')],
    ids=['huge frame', 'no credit', 'own session'])
def test_a_protocol_violation_ends_the_connection(swim, broker, intervene, octets, words):
    intervene(lambda connection: connection.sendall(octets))
    check_recovery(swim(broker), words)


@pytest.mark.parametrize('octets, words', [
    (transfer(0, b'part', more=True), 'in the middle of a message'),
    (b'', 'no heartbeat')], ids=['half a message', 'idle'])
def test_a_silent_broker_is_given_up(swim, broker, intervene, octets, words):
    intervene(lambda connection: connection.sendall(octets))
    check_recovery(swim(broker, {'broker-timeout': 2}), words)


def test_a_silent_transfer_is_given_up_in_spite_of_heartbeats(swim, broker, intervene):
    def send_only_heartbeats(connection):
        connection.sendall(transfer(0, b'part', more=True))
        with contextlib.suppress(OSError):
            while True:
                connection.sendall(HEARTBEAT)
                time.sleep(0.5)  # the interval between heartbeats

    intervene(send_only_heartbeats)
    check_recovery(swim(broker, {'broker-timeout': 2}), 'in the middle of a message')


def test_a_slow_frame_may_outlast_the_timeouts(swim, broker):
    """A TLS record takes 8 s, and a frame twice as long."""
    with SlowPath(broker.listener.address, 2000) as path:
        site = swim(broker, {'broker': f'amqps://{path}', 'broker-timeout': 3})
        passes_both_ways(site)
        path.begin()
        broker.put(SOURCE, inward(bytes(50_000), id='long').encode())
        wait_for(lambda: not broker.depths()[SOURCE] or site.gateway.events(LINK_DOWN), 'the transfer ends')
        assert not site.gateway.events(LINK_DOWN)
        assert len(site.tester.wait()[0].content) > 50_000


def test_an_aborted_message_is_forgotten(swim, broker, intervene):
    def abort_and_send(connection):
        connection.sendall(transfer(0, inward('ABORTED').encode(), more=True))
        connection.sendall(transfer(0, b'', aborted=True))
        connection.recv(MIB)  # the new credit
        connection.sendall(transfer(1, inward('COMPLETE').encode()))

    intervene(abort_and_send)
    site = swim(broker)
    assert b'COMPLETE' in site.tester.wait()[0].content


def test_heartbeats_keep_an_idle_link_open(swim, broker, intervene, monkeypatch):
    """The broker asks for two heartbeats a second. Ten of them outlast the gateway's own idle time-out."""
    def run_with_time_out(client, run=ServedClient.run):
        client.transport.idle_timeout = 2
        run(client)

    def echo_heartbeats(connection):
        with connection.makefile('rb') as frames:
            for _ in range(10):
                assert frames.read(len(HEARTBEAT)) == HEARTBEAT
                connection.sendall(HEARTBEAT)
        connection.sendall(transfer(0, inward('STILL THERE').encode()))

    monkeypatch.setattr(ServedClient, 'run', run_with_time_out)
    intervene(echo_heartbeats)
    assert b'STILL THERE' in swim(broker, {'broker-timeout': 2}).tester.wait()[0].content


@pytest.mark.plain('it measures memory')
def test_an_oversized_message_is_discarded_as_it_arrives(swim, broker):
    site = swim(broker, max_size=64)
    passes_both_ways(site)
    before = site.gateway.memory_kib()
    broker.put(SOURCE, inward(bytes(48 * MIB), id='huge').encode())
    notice = site.read_notice(site.notices()[0])
    assert 'huge' in notice and 'max-size, which is 64 KiB' in notice and 'raise max-size' in notice
    assert site.gateway.memory_kib() - before < 16 * 1024


# ---- RabbitMQ ----------------------------------------------------------------------------------------------


@pytest.fixture(scope='module')
def rabbit(tmp_path_factory):
    with rabbitmq.RabbitMq(tmp_path_factory.mktemp('rabbitmq'), dict.fromkeys(QUEUES, rabbitmq.CLASSIC),
                           BROKER_HOST, 'max_message_size = 50000') as started:
        yield started


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_with_a_client_certificate(swim, rabbit):
    site = swim(rabbit, rabbit.external_keys())
    passes_both_ways(site)
    assert bool(site.gateway.events(BROKER_UNSAFE)) == (rabbitmq.major_version() == 3)


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_gets_no_address_that_would_lose_messages(swim, rabbit):
    site = swim(rabbit, targets=['BA;bare', 'BB;/queue/implicit', f'BC;{rabbit.address("absent")}'])
    wait_fault(site, '"bare"', 'not durable', rabbit.address('NAME'))
    wait_fault(site, '"/queue/implicit"', 'not durable')
    wait_fault(site, 'amqp:not-found', 'absent')
    assert not {'bare', 'implicit', 'absent'} & set(rabbit.depths())


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_gets_no_mail_for_a_queue_that_cannot_be_checked(swim, rabbit):
    """The user has the permissions of the guide, which do not cover a misspelt name."""
    rabbit.ctl('set_permissions', rabbitmq.CERTIFIED_USER, '^$', r'^amq\.default$', f'^({FIRST}|{SOURCE})$')
    try:
        site = swim(rabbit, rabbit.external_keys(), targets=[f'BA;{rabbit.address("frist")}'],
                    sources=[rabbit.address('to-ahms')])
        site.tester.file(outward('KEPT'))
        if rabbitmq.major_version() == 3:
            site.wait_health('frist', 'check the spelling', 'read permission on that queue')
            wait_fault(site, 'to-ahms', 'spelling', 'broker-virtual-host')
        else:
            wait_fault(site, 'frist')
        assert not site.gateway.traffic()
        site.set(targets=site.targets(BA=FIRST))
        assert site.take()[0].body == 'KEPT'
    finally:
        rabbit.ctl('set_permissions', rabbitmq.CERTIFIED_USER, '.*', '.*', '.*')


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_confirms_every_kind_of_queue(swim, rabbit):
    kinds = {'BA': rabbitmq.QUORUM, 'BB': rabbitmq.PRIORITY, 'BC': rabbitmq.STREAM}
    for name, arguments in kinds.items():
        rabbit.add_queue(name, arguments)
    site = swim(rabbit, targets=[f'{name};{rabbit.address(name)}' for name in kinds], sources=[])
    site.gateway.wait_event(LINK_UP, len(kinds))
    assert not site.gateway.events(LINK_DOWN)


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_with_a_queue_that_is_deleted_later(swim, rabbit):
    """Version 3 discards messages until the gateway asks for the queue again. Version 4 loses none."""
    def sends_until_noticed():
        texts.append(f'NUMBER {len(texts)}')
        site.tester.file(outward(texts[-1]))
        return site.gateway.events(LINK_DOWN)

    texts = []
    rabbit.add_queue('doomed')
    site = swim(rabbit, targets=[f'BA;{rabbit.address("doomed")}'], sources=[])
    site.gateway.wait_event(LINK_UP)
    rabbit.ctl('delete_queue', 'doomed')
    wait_for(sends_until_noticed, 'the gateway notices that the queue is gone', HANGS)
    if rabbitmq.major_version() == 3:
        wait_fault(site, 'amqp:not-found', 'doomed')
        return
    wait_fault(site, 'released a message', 'leads to a queue')
    rabbit.add_queue('doomed')
    assert {message.body for message in site.take(len(texts), 'doomed')} == set(texts)


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_refuses_a_user_or_a_virtual_host(swim, rabbit):
    site = swim(rabbit, {'broker-virtual-host': 'vhost:absent'})
    wait_fault(site, 'broker-virtual-host')
    site.gateway.stop()
    site.gateway.configure({'broker-virtual-host': None, 'broker-password': 'wrong'})
    site.gateway.start()
    wait_fault(site, 'refused authentication with SASL PLAIN', 'broker-password')


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_has_no_source_that_would_lose_messages(swim, rabbit):
    rabbit.add_queue('stream', rabbitmq.STREAM)
    site = swim(rabbit, sources=[rabbit.address('stream'), '/exchange/amq.topic/met', rabbit.address(SOURCE)])
    site.wait_health('has a stream at this address', 'has no durable subscriptions')
    passes_both_ways(site)


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_answers_every_check_of_a_source(swim, rabbit):
    """About one time in ten, version 4.0 ignores a session that reuses a channel number at once."""
    def reports_about_source():
        events = site.gateway.events(LINK_UP) + site.gateway.events(LINK_DOWN)
        return [event for event in events if event['fields']['address'] == rabbit.address(SOURCE)]

    site = swim(rabbit)
    for earlier in range(40):
        if earlier:
            site.gateway.restart()
        wait_for(lambda: len(reports_about_source()) > earlier, 'the source is checked', HANGS)
        assert not site.gateway.events(LINK_DOWN)


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_gets_no_mail_for_an_exchange_without_a_route(swim, rabbit, tmp_path):
    is_old = rabbitmq.major_version() == 3
    exchange = '/exchange/amq.topic/a' if is_old else '/exchanges/amq.topic/a'
    site = swim(rabbit, targets=[f'BA;{exchange}'])
    site.tester.file(outward('KEPT'))
    site.wait_health('an exchange cannot route' if is_old else 'released a message')
    binding = {'vhost': '/', 'source': 'amq.topic', 'routing_key': 'a', 'destination': FIRST,
               'destination_type': 'queue', 'arguments': {}}
    definitions = put(tmp_path / 'binding.json', json.dumps({'bindings': [binding]}).encode())
    rabbit.ctl('import_definitions', definitions)
    wait_for(lambda: 'amq.topic' in rabbit.ctl('list_bindings'), 'the broker has the binding')
    site.set(topics=[exchange])
    assert site.take()[0].body == 'KEPT'


@pytest.mark.needs('rabbitmq')
def test_rabbitmq_bounces_a_message_that_is_too_large(swim, rabbit):
    site = swim(rabbit)
    site.tester.file(outward('X' * 60000))
    assert list(site.tester.wait()[0].outcomes.values()) == [(1, 7)]
    passes_both_ways(site)
    assert not site.gateway.events(LINK_DOWN)
