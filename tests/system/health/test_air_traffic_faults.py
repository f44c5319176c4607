# SPDX-License-Identifier: Apache-2.0
"""The air traffic rows of the fault matrix. A failed circuit or link also causes alarms, cases and events,
but it is one row, one notification and one resolution."""
import signal

import pytest

from aftn.test_aftn_answers import SPARE
from aftn.test_aftn_dead_circuit import IN_FLIGHT_MAX, Traffic
from harness.aftn import CHECK
from harness.api import Api
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.packet_loss import Outage, private_loopback
from harness.site import Place, site
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('links fail on purpose')

MINUTE = 60
# Shorter than the default, so that alerts which are raised a few seconds apart are not sent together.
NOTIFY_DELAY = 2


@pytest.fixture
def hook():
    with Webhook() as webhook:
        yield webhook


@pytest.fixture
def network():
    with private_loopback():
        yield


def open_alerts(mta):
    return [alert for alert in Api(mta).get('/v1/attention') if alert['level'] != 'solved']


def faults(mta):
    return [alert['rule'] for alert in open_alerts(mta)
            if 'part-of' not in alert and alert['severity'] != 'notice']


def symptoms(mta):
    return {alert['rule']: alert for alert in open_alerts(mta) if 'part-of' in alert}


def expect_notifications(hook, *states):
    wait_for(lambda: len(hook.taken) >= len(states), f'the notifications {states}', 60, every=0.2)
    assert [(sent['state'], sent['count']) for sent in hook.taken] == [(state, 1) for state in states], \
        [sent['text'] for sent in hook.taken]


@pytest.mark.needs('namespaces')
def test_a_busy_circuit_that_drops_packets(network, hook, circuit):
    x = circuit('plain', second=SPARE)
    notify_by(x.mta, webhook=hook.url, delay=NOTIFY_DELAY).restart()
    wait_for(lambda: all(g['state'] == 'running' for g in x.ask('/v1/gateways')), 'the gateways report')
    traffic = Traffic(x)
    traffic.cut_with_messages_in_flight()
    traffic.send(IN_FLIGHT_MAX + 2)
    wait_for(lambda: traffic.sent[-1] in traffic.arrived(x.second_centre), 'the rest is diverted', 60)
    wait_for(lambda: 'gateway-blocked' in faults(x.mta) and
             {'aftn-alarm', 'aftn-cases'} <= set(symptoms(x.mta)), 'the cases are inside the row', every=0.2)
    assert faults(x.mta) == ['gateway-blocked']
    expect_notifications(hook, 'open')
    assert hook.taken[0]['severity'] == 'critical' and 'G1' in hook.taken[0]['subject']

    traffic.repair()
    wait_for(lambda: not traffic.cases() and not x.mta.queue(), 'the messages are repeated', 60, every=0.5)
    x.calendar.advance(MINUTE)
    expect_notifications(hook, 'open', 'ended')


def test_a_silent_circuit_fails_again_before_its_alarm_is_confirmed(hook, circuit):
    x = circuit(node={'check-interval': 1200})
    notify_by(x.mta, webhook=hook.url, delay=NOTIFY_DELAY).restart()
    x.centre.send(CHECK)
    states = []
    for _ in range(2):
        x.nothing_more()
        x.calendar.advance(2 * 1200 + 200)
        states.append('open')
        expect_notifications(hook, *states)
        x.calendar.advance(MINUTE)
        wait_for(lambda: faults(x.mta) == ['gateway-blocked'], 'the circuit counts as failing', every=0.2)
        assert 'aftn-alarm' in symptoms(x.mta)

        x.calendar.advance(MINUTE)
        recovery_ms = x.calendar.now() * 1000
        x.centre.received.clear()
        x.nothing_more()
        states.append('ended')
        expect_notifications(hook, *states)
        assert hook.taken[-1]['matters'][0]['ended-ms'] >= recovery_ms
        assert faults(x.mta) == ['aftn-alarm']


def test_a_gateway_crashes_during_its_acknowledged_alert(hook, circuit):
    x = circuit()
    notify_by(x.mta, webhook=hook.url, delay=NOTIFY_DELAY).restart()
    x.centre.close()
    expect_notifications(hook, 'open')
    x.mta.ctl('acknowledge', 'gateway G1', '--comment', 'the carrier is on it')
    assert 'Comment: the carrier is on it' in x.mta.run('--brief', 'status')[1]

    x.gateway.kill()
    expect_notifications(hook, 'open', 'open')
    [row] = [alert for alert in open_alerts(x.mta) if alert['rule'] in faults(x.mta)]
    assert symptoms(x.mta)['gateway-blocked']['part-of'] == row['id']
    assert row['rule'] == 'gateway-stopped' and 'owner' not in row
    assert hook.taken[1]['matters'][0]['id'] == row['id']


def test_an_amhs_link_fails_during_a_transfer(world, hook):
    """The flight plan is in doubt, so it stays queued for Paris while its cancellation goes through Berne."""
    def send(subject):
        return near.send(london.user('ann'), [paris.user('bob')], subject)

    london, berne, paris = Place('london'), Place('berne', country='CH'), Place('paris', country='FR')
    calendar = Calendar(world.directory / 'calendar')
    detour = berne, {'address-spaces': [{'space': paris.space, 'cost': 50}]}
    air_traffic = {'keep-order': True, 'aftn-routes': ['LF']}
    near = world.mta(london, site(london, [(paris, air_traffic), detour]), prefix=calendar.prefix)
    notify_by(near, webhook=hook.url, delay=NOTIFY_DELAY).start()
    world.mta(berne, site(berne, [london, paris])).start()
    far = world.mta(paris, site(paris, [london, berne])).start()
    send('first')
    near.wait_idle()

    far.process.send_signal(signal.SIGSTOP)
    plan = send('plan')
    send('cancellation')
    wait_for(lambda: any(item['state'] == 'sending' for item in near.queue()), 'the plan is in transfer')
    far.kill()
    overtaken = wait_for(lambda: symptoms(near).get('overtaken'), 'the message in doubt is inside the row')
    assert faults(near) == ['cannot-open']
    assert plan in overtaken['summary'] and '--in-doubt' in overtaken['summary']
    assert '--in-doubt' in near.run('--brief', 'status')[1]
    expect_notifications(hook, 'open')
    assert hook.taken[0]['subject'] == ('london, critical: The link to paris is down, '
                                        'and new mail takes a backup route')
    near.ctl('acknowledge', 'The link to paris is down')

    far.start()
    near.wait_idle()
    calendar.advance(MINUTE)
    expect_notifications(hook, 'open', 'ended')
    assert faults(near) == ['overtaken']
    near.ctl('acknowledge', 'after later messages')
    wait_for(lambda: not faults(near), 'acknowledging closes it')


@pytest.mark.needs('namespaces')
def test_an_idle_amhs_link_that_drops_packets(network, world, hook):
    """No mail is queued, so only the loss of the open association shows the fault."""
    london, paris = Place('london'), Place('paris', country='FR')
    air_traffic = {'keep-order': True, 'aftn-routes': ['LF']}
    near = world.mta(london, site(london, [(paris, air_traffic)]))
    notify_by(near, webhook=hook.url, delay=NOTIFY_DELAY).start()
    world.mta(paris, site(paris, [london])).start()
    near.send(london.user('ann'), [paris.user('bob')])
    near.wait_idle()

    outage = Outage(paris.address, paris.port, 'both', False, london.address)
    outage.begin()
    expect_notifications(hook, 'open')
    assert 'paris has stopped responding' in hook.taken[0]['text']
    assert faults(near) == ['cannot-send']

    outage.end()
    expect_notifications(hook, 'open', 'ended')
