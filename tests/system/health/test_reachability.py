# SPDX-License-Identifier: Apache-2.0
"""The status shows when nobody can connect, because x400d is stopping or the host lacks an address."""
import contextlib

import pytest

from harness import netns
from harness.api import Api
from harness.console import Console, trust
from harness.gateway import Gateway, gateway_objects
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.p1client import P1Client
from harness.site import Place, site
from harness.steps import MailServer
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('connections fail on purpose')
HOST, FIRST, SECOND, PARTNER = '192.0.2.2', '192.0.2.10', '192.0.2.11', '192.0.2.20'
STACK_CLOSED, ATTENTION = 20012, 20190


def test_a_stopping_node_is_not_ready_and_notifies_nobody(world):
    place, slow = Place('london'), Place('slow', country='FR')
    mta = world.mta(place, site(place, [slow], server={'stop-timeout': 3600}))
    with Webhook() as webhook:
        notify_by(mta, webhook=webhook.url, delay=0).start()
        with P1Client(place.address, place.port, source=slow.address) as client:
            client.bind(slow.name, slow.password)
            client.transfer(bytes(200_000), segments=1)
            wait_for(lambda: 'started a transfer' in str(mta.events(20099)), 'the transfer has begun')
            assert (mta.run('node', 'ready')[0], mta.run('health')[0]) == (0, 0)
            mta.process.terminate()
            mta.wait_event(STACK_CLOSED)

            code, _, error = mta.run('node', 'resume')
            assert code != 0 and 'is stopping' in error
            code, text, _ = mta.run('node', 'ready')
            assert code == 7 and 'draining: connections are refused: x400d is stopping' in text
            code, text, _ = mta.run('health')
            assert code == 2 and 'The MTA is stopping' in text
            assert mta.run('status', '--check')[0] == 7
            metrics = Api(mta).get('/metrics').decode()
            assert 'x400d_node_ready{node="london"} 0' in metrics
            assert 'x400d_attention_level 2' in metrics
        assert mta.wait_end() == 0
        assert not mta.events(ATTENTION) and not webhook.taken


@pytest.fixture
def network():
    """The test and its processes run on a host of their own."""
    with netns.Network(host=HOST) as made, made.inside('host'):
        yield made


def open_alerts(mta):
    return [alert for alert in Api(mta).get('/v1/attention') if alert['level'] != 'solved']


def missing(mta):
    return {alert['headline']: alert['severity'] for alert in open_alerts(mta)
            if alert['rule'] == 'listen-address'}


@pytest.mark.needs('namespaces')
@pytest.mark.parametrize('freebind', [True, False])
def test_a_stack_loses_its_addresses(world, network, freebind):
    place, paris = Place('london', address=FIRST, port=102), Place('paris', address=PARTNER, port=102)
    calendar = Calendar(world.directory / 'calendar')
    stack = {'local-addresses': [FIRST, SECOND, '127.0.0.1'], 'freebind': freebind}
    first, second = (f'The stack TCP cannot be reached at {address}' for address in (FIRST, SECOND))
    network.take_address('host', FIRST)
    network.take_address('host', SECOND)
    mta = world.mta(place, site(place, [paris], stack=stack),
                    prefix=[*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']).start()
    assert not missing(mta)

    network.drop_address('host', SECOND)
    assert missing(mta) == {second: 'notice'}
    calendar.advance(16 * 60)
    assert missing(mta) == {second: 'warning'}

    network.drop_address('host', FIRST)
    mta.send(place.user('ann'), [paris.user('bob')])
    wait_for(lambda: 'cannot-open' in str(open_alerts(mta)), 'outbound mail fails too')
    calendar.advance(16 * 60)
    assert missing(mta) == {first: 'critical', second: 'critical'}
    assert {alert['rule'] for alert in open_alerts(mta) if 'part-of' not in alert} == {'listen-address'}

    network.take_address('host', FIRST)
    network.take_address('host', SECOND)
    assert not missing(mta)


@pytest.mark.needs('namespaces')
def test_a_gateway_and_the_console_lack_their_addresses(world, network):
    place, gate = Place('london'), Place('gate', address=FIRST, port=10104)
    objects = site(place, stack={'local-addresses': []})['objects'] | gateway_objects(place, gate)
    mta = world.mta(place, {'objects': objects})
    trust(mta)
    mta.start()
    network.take_address('host', FIRST)
    expected = [f'The gateway Internet cannot be reached at {FIRST}',
                f'The web console cannot be reached at {SECOND}']
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(contextlib.closing(MailServer('127.0.0.1')))
        node = {'smtp': str(server)}
        stack.callback(Gateway(gate, world.directory / 'gate', mta, node).start().stop)
        stack.callback(Console(mta, listen=['0.0.0.0:8444', f'{HOST}:8443', f'{SECOND}:8443']).start().stop)
        network.drop_address('host', FIRST)
        wait_for(lambda: missing(mta) == dict.fromkeys(expected, 'notice'), 'the notices')
        mta.ctl('set', place.server, 'alert-grace=0')
        assert missing(mta) == dict.fromkeys(expected, 'warning')
        network.take_address('host', FIRST)
        network.take_address('host', SECOND)
        wait_for(lambda: not missing(mta), 'the alerts are resolved')
