# SPDX-License-Identifier: Apache-2.0
"""One target of x400swim fails, while the others work."""
import re
import socket
import time
from functools import partial

import pytest

from harness.amhs import outward
from harness.api import Api
from harness.circuit import AFTNLANDS
from harness.mock_broker import ACCEPT, NEVER_SETTLE, NO_CREDIT, REJECT
from harness.mta import wait_for
from harness.received import DELIVERED
from harness.swim import FIRST, NOTICE, SECOND

pytestmark = [pytest.mark.threads, pytest.mark.unrecorded('transfers are deferred')]

BIND_REFUSED, DEFERRED_TO_MTA, DISTRESS_ARRIVED = 1290, 20522, 20900
AT_FIRST, AT_SECOND = 'BAAAFTAA', 'BCAAFTAA'


def deferrals(x):
    return len(x.gateway.events(DEFERRED_TO_MTA))


def wait_deferrals(x, count):
    wait_for(lambda: deferrals(x) >= count, f'{count} deferrals')


def test_a_reconnection_without_credit_does_not_hold_up_the_other_targets(swim):
    x = swim(node={'broker-timeout': 3600})
    x.tester.file(outward('CONNECTED', to=[AT_SECOND]))
    x.take(queue=SECOND)
    x.broker.fatal_text = b'WAITS'
    x.broker.behave(SECOND, NO_CREDIT)  # The current link keeps the credit that it has.
    x.tester.file(outward('WAITS', to=[AT_SECOND]))
    x.tester.file(outward('PASSES'))
    assert x.take()[0].body == 'PASSES'
    x.broker.fatal_text = None
    x.broker.behave(SECOND, ACCEPT)
    assert x.take(queue=SECOND)[0].body == 'WAITS'


def test_a_replaced_target_gets_the_remaining_recipients_under_a_new_id(swim):
    """A consumer would discard a second message with the same message-id."""
    x = swim()
    x.broker.behave(SECOND, REJECT)
    x.file_unsplit(outward('TEST', to=[AT_FIRST, AT_SECOND]))
    wait_for(lambda: x.broker.transfers[SECOND], 'the second target rejects the message')
    x.set(targets=x.targets(BA=FIRST, BC=FIRST))
    first, second = x.take(2)
    assert [copy.properties['amhs_recipients'] for copy in (first, second)] == [AT_FIRST, AT_SECOND]
    assert first.id != second.id


def add_backup_route(x):
    """The tester becomes the backup route for the addresses of the gateway."""
    spaces = [x.tester.place.space, *({'space': space, 'cost': 50} for space in AFTNLANDS)]
    Api(x.mta).call('PATCH', f'/v1/objects{x.here.connector(x.tester.place)}', {'address-spaces': spaces})


def send(x, text, *recipients, priority='GG'):
    x.mta.ctl('send', '--from', 'IUTAMHAA', '--ats', priority, '--text', text,
              *(word for letters in recipients for word in ('--to', letters)))


def test_only_untried_messages_take_the_backup_route(swim):
    """x400d does not know whether the broker has a message that the gateway has deferred."""
    x = swim()
    add_backup_route(x)
    x.broker.behave(SECOND, REJECT)
    x.send_unsplit(partial(send, x, 'PARTLY PASSED', AT_FIRST, AT_SECOND))
    assert x.take()[0].properties['amhs_recipients'] == AT_FIRST
    wait_for(lambda: x.broker.transfers[SECOND], 'the second target rejects the message')
    x.broker.kill()
    x.mta.wait_event(BIND_REFUSED)
    send(x, 'DIVERTED', AT_FIRST)
    assert b'DIVERTED' in x.tester.wait()[0].content

    x.broker.behave(SECOND, ACCEPT)
    x.broker.start()
    assert x.take(queue=SECOND)[0].properties['amhs_recipients'] == AT_SECOND
    x.nothing_more()


def test_a_stuck_distress_message_does_not_divert_those_for_other_targets(swim, monkeypatch):
    """The working target is still busy with its messages when the stuck one is diverted."""
    x, texts = swim(node={'broker-timeout': 3600}), [f'MAYDAY {n}' for n in range(20)]
    add_backup_route(x)
    put = x.broker.put

    def put_slowly(queue, octets):
        time.sleep(0.3)
        put(queue, octets)
    monkeypatch.setattr(x.broker, 'put', put_slowly)
    x.broker.behave(SECOND, NEVER_SETTLE)
    send(x, 'STUCK', AT_SECOND, priority='SS')
    for text in texts:
        send(x, text, AT_FIRST, priority='SS')
    assert b'STUCK' in x.tester.wait()[0].content
    assert [message.body for message in x.take(len(texts))] == texts
    assert not x.tester.received
    x.broker.kill()


def test_no_message_is_tried_while_the_broker_is_away(swim):
    x = swim()
    add_backup_route(x)
    x.nothing_more()
    x.broker.kill()
    wait_for(lambda: 'outgoing' not in [one['direction'] for one in x.mta.ctl('associations')
                                        if one['connector'] == x.connector],
             'the gateway ends the association', every=0.2)
    send(x, 'DIVERTED', AT_FIRST)
    assert b'DIVERTED' in x.tester.wait()[0].content


def test_no_message_is_tried_before_the_first_connection(swim):
    """The broker's port is open, but nothing responds."""
    x = swim(node={'broker-timeout': 3})
    add_backup_route(x)
    x.gateway.stop()
    x.broker.kill()
    host, port = str(x.broker.listener).split(':')
    with socket.create_server((host, int(port))):
        x.gateway.start()
        send(x, 'DIVERTED', AT_FIRST)
        wait_for(lambda: x.tester.received or deferrals(x), 'the message is diverted or deferred')
    assert not deferrals(x)


def acknowledged_for(notice):
    return re.findall(r'x400ctl send --from (\w+)', notice)


def test_each_target_of_a_distress_message_has_its_own_notice(swim):
    x = swim()
    x.broker.behave(SECOND, REJECT)
    x.tester.file(outward('MAYDAY', 'SS', to=[AT_FIRST, AT_SECOND]))
    assert acknowledged_for(x.read_notice(*x.notices())) == [AT_FIRST]
    x.broker.behave(SECOND, ACCEPT)
    assert acknowledged_for(x.read_notice(*x.notices())) == [AT_SECOND]


def test_a_distress_notice_does_not_wait_for_a_broken_target(swim):
    x = swim()
    x.broker.behave(SECOND, REJECT)
    x.file_unsplit(outward('MAYDAY', 'SS', to=[AT_FIRST, AT_SECOND]), report=True)
    notice = x.read_notice(*x.notices())
    assert acknowledged_for(notice) == [AT_FIRST] and f'NOT accepted the message for {AT_SECOND}' in notice
    assert x.take()[0].body == 'MAYDAY'
    x.mta.wait_event(DISTRESS_ARRIVED)

    wait_deferrals(x, 1)
    x.gateway.restart()
    wait_deferrals(x, deferrals(x) + 1)
    assert len(x.mta.messages('control')) == 1 and not x.tester.received

    x.broker.behave(SECOND, ACCEPT)
    assert x.take(1, SECOND)[0].body == 'MAYDAY'
    notice = x.read_notice(*x.notices())
    assert acknowledged_for(notice) == [AT_FIRST, AT_SECOND] and 'NOT accepted' not in notice
    [report] = x.tester.wait()
    assert list(report.outcomes.values()) == [DELIVERED, DELIVERED]
    x.nothing_more()


def test_each_target_that_recovers_causes_a_distress_notice(swim):
    x, at_third, without_target = swim(), 'BCAAFTAB', 'BCAAFTAC'
    for queue in SECOND, 'third':
        x.broker.behave(queue, REJECT)
    x.file_unsplit(outward('MAYDAY', 'SS', to=[AT_FIRST, AT_SECOND, at_third, without_target]),
                   x.targets(BA=FIRST, BCAAFTAA=SECOND, BCAAFTAB='third'))
    assert f'CANNOT send the message to {without_target},' in x.read_notice(*x.notices())
    x.broker.behave(SECOND, ACCEPT)
    notice = x.read_notice(*x.notices())
    assert acknowledged_for(notice) == [AT_FIRST, AT_SECOND]
    assert f'NOT accepted the message for {at_third}' in notice and not x.tester.received


def test_a_distress_notice_that_cannot_reach_the_mta_is_logged_and_repeated(swim):
    x = swim()
    x.broker.behave(SECOND, REJECT)
    mta_address = x.gateway.node['mta']
    x.gateway.configure({'mta': f'{x.here.address}:1'})
    x.gateway.restart()
    x.file_unsplit(outward('MAYDAY', 'SS', to=[AT_FIRST, AT_SECOND]))
    x.gateway.wait_event(NOTICE)
    wait_deferrals(x, deferrals(x) + 1)
    assert acknowledged_for(x.gateway.events(NOTICE)[0]['fields']['detail']) == [AT_FIRST]
    assert 'rejected a message' in x.gateway.events(DEFERRED_TO_MTA)[-1]['fields']['detail']
    assert not x.mta.messages('control')
    x.gateway.configure({'mta': mta_address})
    x.gateway.restart()
    assert acknowledged_for(x.read_notice(*x.notices())) == [AT_FIRST]


@pytest.mark.parametrize(('priority', 'to'), [('FF', [AT_FIRST, AT_SECOND]), ('SS', [AT_SECOND])],
                         ids=['no distress', 'nobody has it'])
def test_other_deferrals_cause_no_notice(swim, priority, to):
    x = swim()
    x.broker.behave(SECOND, REJECT)
    x.file_unsplit(outward('WAITS', priority, to=to))
    wait_deferrals(x, deferrals(x) + 2)
    assert not x.mta.messages('control')
