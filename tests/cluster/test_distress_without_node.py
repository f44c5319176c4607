# SPDX-License-Identifier: Apache-2.0
"""The distress alarms of an AFTN gateway reach the operator once, although x400d is down on its host."""
import signal

import pytest

from harness.aftn import Message
from harness.amhs import Land, outward
from harness.api import Api
from harness.circuit import Circuit
from harness.lab import HOSTS, PORT
from harness.mta import wait_for
from harness.notified import Webhook


class Centre:
    """The gateway uses the control socket of the node `own`, and connects to a virtual address."""

    def __init__(self, lab, x, webhook):
        self.lab, self.x, self.webhook = lab, x, webhook
        self.own, self.other, _ = lab.nodes

    def notified(self, rule, state='open'):
        problems = [problem for one in self.webhook.taken for problem in one['matters']]
        return [problem for problem in problems if (problem['rule'], problem['state']) == (rule, state)]

    def wait_notified(self, rule, count):
        wait_for(lambda: len(self.notified(rule)) >= count, f'{count} notifications of {rule}')
        assert len(self.notified(rule)) == count

    def critical(self, rule):
        return [alert for alert in Api(self.other).get('/v1/attention')
                if alert['rule'] == rule and alert.get('severity') == 'critical']

    def wait_notices(self, count):
        def arrived():
            events = Api(self.other).get('/v1/events/search', filter='number:20900')['items']
            return [event for event in events if ';alarm.' in event['fields']['mts-id']]
        wait_for(lambda: len(arrived()) >= count, f'{count} alarm notices', every=0.2)
        assert len(arrived()) == count


@pytest.fixture
def centre(cold):
    lab = cold
    here = Land('iutland', lab.addresses[0], PORT)
    with lab.network.inside('caller'), Circuit(lab.directory, here, address=HOSTS['caller']) as x:
        webhook = x.enter_context(Webhook(host=HOSTS['caller']))
        for node, address in zip(lab.nodes, lab.addresses):
            node.place = here
            node.configure(notify_webhook=webhook.url)
            node.write_site(x.site(stack={'local-addresses': lab.addresses, 'freebind': True}))
            lab.move(address, node)
        lab.start(*lab.nodes)
        x.mta = lab.nodes[0]
        x.centre, x.gateway = x.attach(x.gate, 'ack', x.tap())
        x.gateway.start()
        x.nothing_more()
        yield Centre(lab, x, webhook)


@pytest.mark.parametrize('how', [signal.SIGTERM, signal.SIGKILL], ids=['stopped', 'killed'])
def test_each_alarm_is_notified_once(centre, how):
    x = centre.x
    with centre.lab.without(centre.own, how):
        x.centre.send(Message('FOR A NEIGHBOUR', 'SS', filed='010101'))
        centre.wait_notified('distress', 1)
        # The message and the notice about it both reach a mailbox.
        x.centre.send(Message('FOR A MAILBOX', 'SS', to=('IUTAMHAA',), filed='010102'))
        centre.wait_notices(2)
        centre.wait_notified('distress', 2)
        # Two cases about one message share a notice.
        x.centre.send(Message('FROM NOWHERE', 'SS', originator='QQAAFTAA', filed='010103'))
        centre.wait_notified('distress', 3)
        x.tester.file(outward('FOR THE AFTN', 'SS', filed='010104'))
        x.centre.take()
        wait_for(lambda: len(centre.critical('distress')) == 4, 'four critical alerts', every=0.2)
        x.gateway.stop()
        x.calendar.advance(5 * 60)  # The three messages that have passed are still unacknowledged.
        x.gateway.start()
        centre.wait_notices(7)
        centre.wait_notified('distress', 7)

    wait_for(lambda: centre.critical('aftn-alarm'), 'the gateway reports its cases', every=0.2)
    # A repeated notification would come before the one for this message.
    x.centre.send(Message('AFTERWARDS', 'SS', filed='020202'))
    centre.wait_notified('aftn-alarm', 1)
    assert '020202' in str(centre.notified('aftn-alarm'))
    assert len(centre.notified('distress')) == 7 and not centre.notified('distress', 'ended')
    centre.wait_notices(7)

    newest = max((case['case'] for case in x.cases() if case['kind'] == 'distress'), key=int)
    Api(centre.own).post('/v1/aftn/orders', {'case': newest, 'action': 'confirm-alike'})
    for case in x.cases():
        Api(centre.own).post('/v1/aftn/orders', {'case': case['case'], 'action': 'confirm'})
    wait_for(lambda: not centre.critical('distress'), 'confirming the cases clears the alerts', every=0.2)


def test_a_reported_alarm_and_an_ordinary_one_get_no_notice(centre):
    x = centre.x
    x.centre.send(Message('BEFORE', 'SS', filed='010101'))
    centre.wait_notified('aftn-alarm', 1)
    x.cases()  # The poll that answers this comes after the one that has reported the alarm.
    with centre.lab.without(centre.own, signal.SIGKILL):
        x.gateway.stop()
        x.gateway.start()
        x.centre.send(Message('ROUTINE', originator='QQAAFTAA'))
        x.centre.send(Message('MEANWHILE', 'SS', filed='010102'))
        centre.wait_notified('distress', 1)
        centre.wait_notices(1)
        centre.other.ask('events', 'ack', '20900')
    centre.wait_notices(1)
    wait_for(lambda: [alert['count'] for alert in centre.critical('aftn-alarm')] == [3], 'three alarms')
    assert '010102' not in str(centre.notified('aftn-alarm'))


def test_an_alarm_whose_notice_has_bounced_is_notified_when_the_node_returns(centre):
    centre.other.ask('--yes', 'set', centre.x.here.mailbox('control'), 'enabled=false')
    with centre.lab.without(centre.own, signal.SIGTERM):
        centre.x.centre.send(Message('MAYDAY', 'SS', filed='010101'))
        wait_for(lambda: ';alarm.' in str(Api(centre.other).get('/v1/events/search')), 'the notice bounces',
                 every=0.2)
    centre.wait_notified('aftn-alarm', 1)
    assert not centre.notified('distress')

    # Confirming changes nothing but the gateway's alarms, and every node must learn of that too.
    Api(centre.own).post('/v1/aftn/orders', {'case': '1', 'action': 'confirm'})
    for node in centre.lab.nodes:
        wait_for(lambda: not Api(node).get('/v1/gateways')[0]['channel']['alarms'], f'{node.name} knows')
