# SPDX-License-Identifier: Apache-2.0
"""A gateway reports a list of faults. Each has its own alert, and its cause decides the severity."""
import contextlib
import os
import pathlib
import re
import socket

import pytest

from harness.api import Api
from harness.mock_broker import ACCEPT, MISSING
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.swim import FIRST, SECOND, SOURCE, swim_sites
from health.test_side_programs import Internet
from internet.test_gateway_seen import observations

pytestmark = pytest.mark.unrecorded('links fail on purpose')
MINUTE = 60
ROOT = pathlib.Path(__file__).parents[3]


def faults(mta):
    [gateway] = Api(mta).get('/v1/gateways')
    return {fault['object']: fault['cause'] for fault in gateway['faults']}


def wait_faults(mta, expected):
    wait_for(lambda: faults(mta) == expected, f'the faults {expected}', every=0.1)


def alerts(mta):
    return [alert for alert in Api(mta).get('/v1/attention')
            if alert['rule'].startswith('gateway-') and alert['level'] != 'solved']


@pytest.fixture
def swim(world):
    yield from swim_sites(world)


@pytest.fixture
def internet(world):
    with contextlib.ExitStack() as stack:
        s = Internet(world, stack)
        world.mtas.insert(0, s.program)
        s.mta.ctl('set', s.here.server, 'alert-grace=15')
        s.start()
        yield s


def test_the_mail_server_has_a_grace_period_that_a_restart_does_not_extend(internet):
    def severity():
        return [alert['severity'] for alert in alerts(s.mta)]

    s = internet
    s.server.close()
    s.outward()
    wait_faults(s.mta, {'other side': 'mail-server-down'})
    assert severity() == ['notice'] and s.mta.run('health')[0] == 0
    s.calendar.advance(10 * MINUTE)
    s.program.restart()
    wait_for(lambda: severity() == ['notice'], 'the gateway reports again')
    s.calendar.advance(6 * MINUTE)
    wait_for(lambda: severity() == ['critical'], 'the grace period ends')


def test_an_acknowledged_fault_does_not_hide_the_next(crossing, world):
    def notified():
        return [(alert['state'], alert['headline'].removeprefix('The gateway Internet '))
                for notification in hook.taken for alert in notification['matters']]

    def expect(state, headline):
        expected.append((state, headline))
        wait_for(lambda: len(notified()) >= len(expected), f'{state}: {headline}', every=0.1)
        assert notified() == expected

    x, expected = crossing({'policy': str(world.directory / 'policy')}), []
    x.mta.ctl('set', x.here.server, 'alert-grace=0')
    with Webhook() as hook:
        notify_by(x.mta, webhook=hook.url, delay=0).restart()
        x.server.close()
        x.mta.run('ping', 'to gate')
        expect('open', 'cannot reach the mail server')
        x.mta.ctl('acknowledge', 'cannot reach the mail server')
        os.rename(world.directory / 'policy', world.directory / 'moved')
        expect('open', 'cannot be reached by the mail server')
        assert ['owner' in alert for alert in alerts(x.mta)] == [True, False]
        assert 'policy' in x.mta.run('--brief', 'gateway', 'show', 'Internet')[1]
        os.rename(world.directory / 'moved', world.directory / 'policy')
        expect('ended', 'cannot be reached by the mail server')
        x.gateway.stop()
        expect('open', 'is not running')
        x.gateway.start()
        expect('ended', 'is not running')
        assert ['owner' in alert for alert in alerts(x.mta)] == [True]


def test_each_swim_address_has_an_alert_and_the_broker_has_one(swim):
    x = swim()
    missing = {f'target {x.broker.address(SECOND)}': 'target', f'source {x.broker.address(SOURCE)}': 'source'}
    x.gateway.stop()  # Only its next process may report the missing queues.
    for queue in SECOND, SOURCE:
        x.broker.behave(queue, MISSING)
    x.gateway.start()
    wait_faults(x.mta, missing)
    assert [(alert['severity'], 'part-of' in alert) for alert in alerts(x.mta)] == [('critical', False)] * 2
    x.broker.kill()
    wait_faults(x.mta, missing | {'other side': 'broker'})
    [row] = [alert for alert in alerts(x.mta) if 'part-of' not in alert]
    assert row['severity'] == 'critical' and 'the broker' in row['headline']
    for queue in FIRST, SECOND, SOURCE:
        x.broker.behave(queue, ACCEPT)
    x.broker.start()
    wait_faults(x.mta, {})


def test_a_refused_address_is_not_blamed_on_the_broker_after_lost_connections(swim):
    def drop_source_connection(then):
        wait_for(lambda: x.broker.receivers(SOURCE), 'the source is attached')
        wait_faults(x.mta, {})
        with x.broker.lock:
            x.broker.behaviours[SOURCE] = then
            [client] = [client for client in x.broker.clients if client.sources]
            client.socket.shutdown(socket.SHUT_RDWR)
        wait_for(lambda: client not in x.broker.clients, 'the connection ends')

    x = swim()
    drop_source_connection(then=ACCEPT)
    drop_source_connection(then=MISSING)
    wait_faults(x.mta, {f'source {x.broker.address(SOURCE)}': 'source'})


def test_stopping_a_gateway_does_not_make_it_reachable(crossing):
    x = crossing()
    x.mta.ctl('set', 'to gate', f'remote-port={x.gate.port + 1}')
    wait_faults(x.mta, {'outbound P1': 'unreached'})
    x.gateway.stop()
    assert faults(x.mta) == {'process': 'not-running', 'outbound P1': 'unreached'}
    x.mta.ctl('set', 'to gate', f'remote-port={x.gate.port}')
    x.gateway.start()
    wait_faults(x.mta, {})


def test_an_unknown_cause_of_a_newer_gateway_is_a_fault(crossing):
    def report(members):
        assert Api(x.mta).ask('POST', '/v1/observations', observations(x, 1, **members)).status == 200
        return faults(x.mta)

    x = crossing()
    x.gateway.stop()
    assert report({'faults': [{'cause': 'new', 'object': 'new', 'text': 'any text'}]}) == {'new': 'other'}
    assert [alert['severity'] for alert in alerts(x.mta)] == ['critical']


def test_the_manual_lists_every_cause():
    causes = re.findall(r'^CAUSE\(\w+,\s+"(.*?)"', (ROOT / 'src/base/fault_causes.inc').read_text(), re.M)
    manual = (ROOT / 'docs/reference/attention.md').read_text()
    assert causes and [cause for cause in causes if f'`{cause}`' not in manual] == []
