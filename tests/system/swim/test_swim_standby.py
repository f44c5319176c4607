# SPDX-License-Identifier: Apache-2.0
"""A primary and a standby broker."""
import pytest

from harness.amhs import outward
from harness.mock_broker import MISSING, MockBroker, ServedClient
from harness.steps import hang_up
from harness.swim import BROKER_HOST, FIRST, LINK_DOWN, LINK_UP, QUEUES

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


def test_a_missing_queue_does_not_divert_mail(start, primary):
    primary.behave(FIRST, MISSING)
    x = start()
    x.tester.file(outward('WAITS'))
    x.wait_health('amqp:not-found')
    assert x.mta.queue() and not x.broker.clients
