# SPDX-License-Identifier: Apache-2.0
"""A primary and a standby broker."""
import proton
import pytest

from harness.amhs import outward
from harness.api import Api
from harness.mock_broker import MISSING, MockBroker, ServedClient
from harness.mta import wait_for
from harness.steps import hang_up
from harness.swim import BROKER_HOST, FIRST, LINK_DOWN, LINK_UP, QUEUES, SOURCE, inward

pytestmark = [pytest.mark.threads, pytest.mark.unrecorded('transfers are deferred or cut off')]


@pytest.fixture
def primary():
    with MockBroker(host=BROKER_HOST) as broker:
        yield broker


@pytest.fixture
def start(swim, primary):
    """The test's own client uses the standby."""
    with MockBroker(host=BROKER_HOST) as standby:
        urls = [broker.node_keys()['broker'] for broker in (primary, standby)]
        yield lambda: swim(standby, {'broker': urls, 'broker-timeout': 3})


def test_the_standby_is_used_only_after_the_primary_has_failed(start, primary):
    x = start()
    x.gateway.wait_event(LINK_UP, len(QUEUES))
    assert len(primary.clients) == len(QUEUES) and not x.broker.clients
    primary.kill()
    x.nothing_more()
    x.broker.kill()
    x.wait_health(str(primary.listener), str(x.broker.listener))
    x.client.broker = primary.start()
    x.nothing_more()


def test_health_has_a_notice_while_the_standby_is_in_use(start, primary):
    def alerts():
        return [alert for alert in Api(x.mta).get('/v1/attention') if alert['level'] != 'solved']

    def is_on_primary():
        [row] = Api(x.mta).get('/v1/gateways')
        return row['state'] == 'running' and 'other-side' in row and 'uses the standby' not in x.health()
    x = start()
    x.gateway.wait_event(LINK_UP, len(QUEUES))
    wait_for(is_on_primary, 'the primary causes no notice')
    primary.kill()
    x.wait_health('X400 OK', f'uses the standby broker {x.broker.listener}')
    assert [alert['severity'] for alert in alerts() if alert['rule'] == 'swim-standby'] == ['notice']
    wait_for(lambda: [alert['rule'] for alert in alerts() if 'part-of' not in alert] == ['swim-standby'],
             "the primary's failure is part of the notice")
    assert 'resolved: the SWIM' not in x.health()
    x.mta.restart()
    x.wait_health('uses the standby broker')
    primary.start()
    x.gateway.restart()
    wait_for(is_on_primary, 'the notice ends')


def close_connection(client):
    client.connection.close()


@pytest.mark.parametrize('step, fault', [
    ('authenticate', lambda client: hang_up()),
    ('open_endpoints', close_connection),
    ('open_endpoints', lambda client: None)], ids=['hangs up', 'closes', 'never attaches'])
def test_a_primary_that_accepts_tcp_and_then_fails(start, primary, monkeypatch, step, fault):
    working = getattr(ServedClient, step)
    monkeypatch.setattr(ServedClient, step,
                        lambda client: (fault if client.broker is primary else working)(client))
    x = start()
    x.nothing_more()
    [event] = x.gateway.events(LINK_DOWN)
    assert event['fields']['address'] == str(primary.listener)
    assert f'uses {x.broker.listener} instead' in event['fields']['detail']


def test_a_primary_that_fails_at_every_message(start, primary):
    primary.fatal_text = b'TEXT'
    x = start()
    x.tester.file(outward('TEXT'))
    assert x.take()[0].body == 'TEXT' and primary.transfers[FIRST]
    assert any(f'uses {x.broker.listener} instead' in event['fields']['detail']
               for event in x.gateway.events(LINK_DOWN))


def test_a_primary_that_stops_in_the_middle_of_a_message(start, primary, monkeypatch):
    def transfer_half(client, sender, octets):
        if client.broker is not primary:
            return working(client, sender, octets)
        delivery = sender.delivery('half')
        sender.stream(octets[:len(octets) // 2])
        return delivery
    working = ServedClient.transfer
    monkeypatch.setattr(ServedClient, 'transfer', transfer_half)
    primary.put(SOURCE, inward('STALLS').encode())
    x = start()
    x.publish(inward('PASSES'))
    assert b'PASSES' in x.tester.wait()[0].content


def test_a_primary_that_does_not_answer_the_queue_check(start, primary, monkeypatch):
    def open_only_one_link(client):
        if client.broker is not primary or not client.connection.link_head(proton.Endpoint.LOCAL_ACTIVE):
            working(client)
    working = ServedClient.open_endpoints
    monkeypatch.setattr(ServedClient, 'open_endpoints', open_only_one_link)
    primary.product = 'RabbitMQ'
    x = start()
    x.publish(inward('PASSES'))
    assert b'PASSES' in x.tester.wait()[0].content


def test_health_has_a_reason_for_each_broker(swim):
    brokers = [MockBroker(host=BROKER_HOST) for _ in range(4)]
    for broker in brokers:
        broker.kill()
    x = swim(brokers[0], {'broker': [broker.node_keys()['broker'] for broker in brokers]})
    x.wait_health(*(str(broker.listener) for broker in brokers))


@pytest.mark.needs('namespaces')
def test_a_host_whose_first_address_fails_at_every_message(swim, tmp_path):
    hosts = tmp_path / 'hosts'
    other_host = BROKER_HOST.rpartition('.')[0] + '.254'
    hosts.write_text(f'{BROKER_HOST} localhost\n{other_host} localhost\n')
    prefix = ['unshare', '-m', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', str(hosts)]
    with MockBroker(host=BROKER_HOST) as one, MockBroker(host=other_host) as other:
        port = one.listener.address[1]
        other.kill()
        other.listener.address = other_host, port
        other.start()
        x = swim(one, {'broker': f'amqp://localhost:{port}'}, prefix)
        x.gateway.wait_event(LINK_UP, len(QUEUES))
        first, second = (one, other) if one.clients else (other, one)
        first.fatal_text = b'TEXT'
        x.tester.file(outward('TEXT'))
        x.client.broker = second
        assert x.take()[0].body == 'TEXT'


def test_a_missing_queue_does_not_divert_mail(start, primary):
    primary.behave(FIRST, MISSING)
    x = start()
    x.tester.file(outward('WAITS'))
    x.wait_health('amqp:not-found')
    assert x.mta.queue() and not x.broker.clients
