# SPDX-License-Identifier: Apache-2.0
"""Responsibility for a message passes only when the other side has accepted it. The mock broker fails at
exact steps here; test_swim_faults.py has the faults of a real broker."""
import pytest

from harness.amhs import address, outward
from harness.mock_broker import ACCEPT, MISSING, NEVER_SETTLE, NO_CREDIT, REJECT, RELEASE
from harness.mta import wait_for
from harness.received import DELIVERED
from harness.secured import assign
from harness.steps import hang_up
from harness.swim import DEFERRED, FIRST, SECOND, SOURCE, inward
from swim.exchanges import TOO_LATE, check_notice, local_id

pytestmark = [pytest.mark.threads, pytest.mark.unrecorded('transfers are deferred or cut off')]

BIND_REFUSED, DEFERRED_TO_MTA = 1290, 20522
TO_BOTH = outward('TEST', to=('BAAAFTAA', 'BCAAFTAA'))


def deferrals(x, sent):
    return [event for event in x.gateway.events(DEFERRED_TO_MTA) if local_id(sent) in str(event)]


def wait_deferred(x, sent, count=1):
    wait_for(lambda: len(deferrals(x, sent)) >= count, f'the gateway defers the message {count} times')


def fail(x, queue, behaviour):
    """The gateway connects again, so that it has no credit from before."""
    x.broker.behave(queue, behaviour)
    x.gateway.restart()


@pytest.mark.parametrize('behaviour', [RELEASE, REJECT, NO_CREDIT, MISSING])
def test_a_partly_passed_message_reaches_each_target_once(swim, behaviour):
    x = swim(node={'broker-timeout': 2})
    fail(x, SECOND, behaviour)
    sent = x.file_unsplit(TO_BOTH, report=True)
    assert x.take()[0].properties['amhs_recipients'] == 'BAAAFTAA'
    x.tester.file(outward('PASSES'))
    assert x.take()[0].body == 'PASSES'
    wait_for(lambda: len(x.mta.queue()) == 1, 'only the partly passed message is queued')
    x.gateway.kill()
    x.gateway.start()
    assert x.mta.queue() and not x.tester.received, 'no report before all targets have the message'

    x.broker.behave(SECOND, ACCEPT)
    assert x.take(queue=SECOND)[0].properties['amhs_recipients'] == 'BCAAFTAA'
    assert x.tester.wait()[0].outcomes == dict.fromkeys(sent.responsible, DELIVERED)
    x.nothing_more()


def test_the_remaining_recipients_bounce_after_partial_timeout(swim):
    x = swim(node={'partial-timeout': 1})
    fail(x, SECOND, REJECT)
    x.file_unsplit(TO_BOTH)
    [report] = x.tester.wait()
    assert report.outcomes == {address('BCAAFTAA'): TOO_LATE}
    passed, refused = x.logged(2)
    assert (passed['action'], passed['message-id']) == ('converted', x.take()[0].id)
    check_notice(x, refused, 'BCAAFTAA')
    x.broker.behave(SECOND, ACCEPT)
    x.nothing_more()


def test_partial_timeout_spares_a_message_that_no_target_has(swim):
    x = swim(node={'partial-timeout': 1})
    fail(x, SECOND, REJECT)
    wait_deferred(x, x.tester.file(outward('TEST', to=['BCAAFTAA'])), 3)
    x.broker.behave(SECOND, ACCEPT)
    assert x.take(queue=SECOND)[0].body == 'TEST'
    x.nothing_more()


@pytest.mark.parametrize('fault', ['never settled', 'connection lost', 'gateway killed'])
def test_a_message_without_an_outcome_is_repeated_with_the_same_id(swim, fault):
    x = swim(node={'broker-timeout': 2})
    if fault == 'never settled':
        x.broker.behave(FIRST, NEVER_SETTLE)
    else:
        x.broker.at['stored'] = hang_up if fault == 'connection lost' else x.gateway.kill
    x.tester.file(outward('TEST'))
    wait_for(lambda: x.broker.queues[FIRST], 'the broker has the message')
    x.broker.behave(FIRST, ACCEPT)
    if fault == 'gateway killed':
        wait_for(lambda: not x.gateway.running, 'the gateway is killed')
        x.gateway.start()
    x.mta.wait_idle()
    copies = x.client.drain(FIRST)
    assert len(copies) >= 2 and {(copy.id, copy.body) for copy in copies} == {(copies[0].id, 'TEST')}
    x.nothing_more()


@pytest.mark.parametrize('restarts', [False, True])
def test_a_redelivered_message_reaches_the_amhs_once(swim, restarts):
    x = swim()

    def lose_the_settlement():
        if restarts:
            x.gateway.kill()
        hang_up()
    x.broker.at['accepted'] = lose_the_settlement
    message = x.publish(inward('ONCE'))
    if restarts:
        wait_for(lambda: not x.gateway.running, 'the gateway is killed')
        x.gateway.start()
    wait_for(lambda: not x.broker.depths()[SOURCE], 'the second delivery is settled')
    assert x.broker.deliveries[SOURCE] == 2
    assert b'ONCE' in x.tester.wait()[0].content
    assert len(x.gateway.traffic('--find', message.id)) == 1
    x.nothing_more()


def test_different_messages_with_one_id_both_pass(swim):
    x = swim()
    x.publish(inward('ONE', id='same'), inward('TWO', id='same'))
    first, second = x.tester.wait(2)
    assert b'ONE' in first.content and b'TWO' in second.content and first.identifier != second.identifier
    x.nothing_more()


def test_a_message_is_held_while_the_mta_is_away(swim):
    x = swim()
    x.nothing_more()
    wait_for(lambda: not x.broker.depths()[SOURCE], 'the last message is settled')
    before = x.broker.deliveries[SOURCE]
    x.mta.kill()
    x.publish(inward('ONE'), inward('TWO'))
    x.gateway.wait_event(DEFERRED)
    assert x.broker.depths()[SOURCE] == 2
    x.mta.start()
    first, second = x.tester.wait(2)
    assert b'ONE' in first.content and b'TWO' in second.content
    assert x.broker.deliveries[SOURCE] == before + 2, 'no message was released'
    x.nothing_more()


@pytest.mark.parametrize('fault', ['connection lost', 'broker away'])
def test_a_fault_of_the_broker_does_not_change_the_order(swim, fault):
    x, texts = swim(), ['PLAN', 'CHANGE', 'CANCELLATION']
    x.nothing_more()
    assign(x.mta, x.connector, transfer_interval=600)
    x.broker.at['stored'] = hang_up if fault == 'connection lost' else x.broker.kill
    with x.gateway.paused():
        x.tester.transfer(*(x.tester.ats(outward(text)) for text in texts))
    if fault == 'broker away':
        x.mta.wait_event(BIND_REFUSED)
        x.broker.start()
    x.mta.wait_idle()
    assert [message.body for message in x.client.drain(FIRST)] == ['PLAN', *texts]
