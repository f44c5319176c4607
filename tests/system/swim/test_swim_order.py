# SPDX-License-Identifier: Apache-2.0
"""Each target of x400swim keeps its order, and a failing target delays no other."""
import itertools
import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import journal
from harness.amhs import outward
from harness.api import Api
from harness.mock_broker import ACCEPT, MISSING, NEVER_SETTLE, NO_CREDIT, REJECT
from harness.mta import wait_for
from harness.rabbitmq import limited
from harness.received import DELIVERED
from harness.secured import assign
from harness.swim import FIRST, FROM_AMHS, SECOND, SOURCE, inward

pytestmark = pytest.mark.unrecorded('transfers are deferred')

DEFERRED_TO_MTA = 20522
AT_FIRST, AT_SECOND, ALSO_AT_SECOND = 'BAAAFTAA', 'BCAAFTAA', 'BCAAFTAB'
MEMORY_KIB = 40 * 1024  # for the gateway; x400d holds the queue


def numbered(count, word='WAITS'):
    return [f'{word} {n}' for n in range(count)]


def send(x, texts, *to, priority='FF'):
    x.tester.transfer(*(x.tester.ats(outward(text, priority, to=to)) for text in texts))


def expect(x, queue, texts):
    assert [message.body for message in x.take(len(texts), queue)] == texts


def deferred(x):
    return {event['fields']['mts-id'] for event in x.gateway.events(DEFERRED_TO_MTA)}


def hold(x, item):
    wait_for(lambda: x.mta.run('queue', 'hold', item['id'])[0] == 0, 'the message is held')


def check_that_others_pass(x):
    for text, priority in ('ROUTINE', 'KK'), ('MAYDAY', 'SS'):
        send(x, [text], AT_FIRST, priority=priority)
        expect(x, FIRST, [text])


@pytest.mark.threads
@pytest.mark.parametrize(('fault', 'size'),
                         [(REJECT, 20), (MISSING, 20), (NO_CREDIT, 20), ('hangs up', 20), (REJECT, 1000)])
def test_a_backlog_keeps_its_order_while_other_mail_passes(swim, fault, size):
    x, backlog = swim(node={'broker-timeout': 2} if fault == NO_CREDIT else {}), numbered(size)
    if fault == 'hangs up':
        x.broker.fatal_text = b'WAITS'
    else:
        x.broker.behave(SECOND, fault)
    x.gateway.restart()
    send(x, backlog, AT_SECOND)
    x.gateway.wait_event(DEFERRED_TO_MTA, 2)
    check_that_others_pass(x)
    assert len(deferred(x)) == 1, 'only the first message is tried'
    x.broker.fatal_text = None
    x.broker.behave(SECOND, ACCEPT)
    send(x, ['NEW'], AT_SECOND)
    expect(x, SECOND, [*backlog, 'NEW'])


def test_a_backlog_for_a_full_queue_of_rabbitmq(swim, rabbitmq):
    x, room, texts = swim(rabbitmq), 300, numbered(1300)
    x.client.drain(FIRST)
    rabbitmq.add_queue('full', limited(room))
    x.set(targets=x.targets(BA=FIRST, BC='full'))
    send(x, texts, AT_SECOND)
    x.gateway.wait_event(DEFERRED_TO_MTA, 2)
    assert len(x.gateway.events(FROM_AMHS)) == room
    check_that_others_pass(x)
    assert len(deferred(x)) == 1
    expect(x, 'full', texts)


@pytest.mark.threads
def test_more_targets_hang_than_the_connector_has_associations(swim):
    """No timeout ends these transfers. One of them is a distress message, with another behind it."""
    x = swim(node={'broker-timeout': 3600})
    hanging = {f'BCAAFTA{letter}': f'hangs-{letter}' for letter in 'ABCD'}
    x.set(targets=x.targets(BA=FIRST, **hanging))
    for (letters, queue), priority in zip(hanging.items(), ['SS', 'DD', 'FF', 'KK']):
        x.broker.behave(queue, NEVER_SETTLE)
        send(x, numbered(2), letters, priority=priority)
    wait_for(lambda: all(x.broker.transfers[queue] for queue in hanging.values()), 'all transfers hang')
    check_that_others_pass(x)
    assert not deferred(x)
    x.broker.kill()


def test_messages_for_two_targets_keep_their_order_at_both(swim):
    x, texts = swim(), numbered(5)
    x.broker.behave(SECOND, REJECT)
    send(x, ['BEFORE'], AT_SECOND)
    send(x, texts, AT_SECOND, AT_FIRST, ALSO_AT_SECOND)
    sent = x.tester.file(outward('AFTER', 'FF', to=[AT_FIRST, AT_SECOND]), report=True)
    expect(x, FIRST, [*texts, 'AFTER'])
    assert x.tester.wait()[0].outcomes == {sent.responsible[0]: DELIVERED}
    x.broker.behave(SECOND, ACCEPT)
    expect(x, SECOND, ['BEFORE', *texts, 'AFTER'])
    assert x.tester.wait()[0].outcomes == {sent.responsible[1]: DELIVERED}
    x.nothing_more()


def test_the_limit_on_recipients_applies_to_all_targets_together(swim):
    x = swim(max_recipients=2)
    send(x, ['TOO MANY'], AT_FIRST, AT_SECOND, ALSO_AT_SECOND)
    assert len(x.tester.wait()[0].outcomes) == 3 and not x.broker.transfers


def test_more_urgent_mail_passes_the_backlog_of_its_own_target(swim):
    x = swim()
    x.broker.rejected_text = b'WAITS'
    send(x, numbered(3), AT_SECOND, priority='KK')
    x.gateway.wait_event(DEFERRED_TO_MTA)
    for priority in 'FF', 'SS':
        send(x, [priority], AT_SECOND, priority=priority)
        expect(x, SECOND, [priority])


@pytest.mark.parametrize('victim', ['mta', 'gateway'])
def test_the_order_survives_a_crash(swim, victim):
    """After a start, x400d needs more than one request to read this many envelopes."""
    x, backlog = swim(), numbered(300)
    x.broker.behave(SECOND, REJECT)
    send(x, backlog, AT_SECOND)
    x.gateway.wait_event(DEFERRED_TO_MTA)
    getattr(x, victim).kill()
    getattr(x, victim).start()
    check_that_others_pass(x)
    x.broker.behave(SECOND, ACCEPT)
    expect(x, SECOND, backlog)


def test_queued_mail_follows_a_change_of_the_targets(swim):
    x, texts = swim(), numbered(5)
    x.broker.behave(SECOND, REJECT)
    send(x, ['TRIED'], AT_SECOND)
    send(x, texts, AT_SECOND, ALSO_AT_SECOND)
    x.gateway.wait_event(DEFERRED_TO_MTA)
    x.set(targets=x.targets(BA=FIRST, BC=SECOND, BCAAFTAB='third'))
    expect(x, 'third', texts)
    x.set(targets=x.targets(BA=FIRST, BC=FIRST))
    send(x, ['NEW'], AT_FIRST)
    expect(x, FIRST, ['TRIED', *texts, 'NEW'])
    x.broker.behave(SECOND, ACCEPT)
    x.nothing_more()


def test_holding_a_rejected_message_frees_its_target(swim):
    x = swim()
    assign(x.mta, x.connector, transfer_interval=600)
    x.broker.rejected_text = b'POISON'
    send(x, ['POISON', 'NEXT'], AT_FIRST)
    x.gateway.wait_event(DEFERRED_TO_MTA, 2)
    [item] = wait_for(lambda: [item for item in x.mta.queue() if item['state'] == 'deferred'], 'a retry')
    assert not x.broker.queues[FIRST]
    hold(x, item)
    expect(x, FIRST, ['NEXT'])


@pytest.mark.parametrize('command', ['hold', 'return'])
@pytest.mark.parametrize('fault', ['rejected_text', 'fatal_text'])
def test_the_alert_names_the_message_that_blocks_its_target(swim, fault, command):
    def has_alert(queue, count, item):
        words = f'target {x.broker.address(queue)}:', f'{count} queued', f'x400ctl queue {command} {item}'
        return any(all(word in line for word in words) for line in x.mta.run('health')[1].splitlines())
    x = swim()
    setattr(x.broker, fault, b'POISON')
    send(x, ['POISON'], AT_SECOND)
    send(x, ['POISON', *numbered(2)], AT_FIRST)
    other, blocking, *_ = sorted(item['id'] for item in x.mta.queue())
    wait_for(lambda: has_alert(FIRST, '3 messages are', blocking), 'the alert', every=0.2)
    wait_for(lambda: has_alert(SECOND, '1 message is', other), "the other target's alert", every=0.2)
    wait_for(lambda: x.mta.run('queue', command, blocking)[0] == 0, 'the command succeeds')
    expect(x, FIRST, numbered(2))
    wait_for(lambda: str(blocking) not in x.health(), 'the message is no longer named')
    if command == 'return':
        [outcome] = x.tester.wait()[0].outcomes.values()
        assert outcome != DELIVERED


def test_a_hanging_transfer_can_be_held_after_a_pause(swim):
    x = swim(node={'broker-timeout': 3600})
    x.broker.behave(FIRST, NEVER_SETTLE)
    send(x, ['HANGS'], AT_FIRST)
    wait_for(lambda: x.broker.transfers[FIRST], 'the transfer hangs')
    [item] = x.mta.queue()
    status, _, error = x.mta.run('queue', 'hold', item['id'])
    assert status and 'pause the connector' in ' '.join(error.split())
    x.mta.ctl('connector', 'pause', x.connector)
    x.broker.kill()
    hold(x, item)


def test_quick_retries_do_not_use_up_the_limit(swim):
    x = swim()
    assign(x.mta, x.connector, transfer_interval=2, max_open_retries=1)
    x.broker.behave(FIRST, REJECT)
    send(x, ['BOUNCES'], AT_FIRST)
    assert x.tester.wait()[0].outcomes
    assert len(x.gateway.wait_event(DEFERRED_TO_MTA, 3)) == 3, 'one quick retry, and one that counts'


def test_a_failing_distress_message_does_not_block_later_ones(swim):
    x, texts = swim(), numbered(3, 'MAYDAY')
    x.broker.rejected_text = b'POISON'
    send(x, ['POISON', *texts], AT_FIRST, priority='SS')
    expect(x, FIRST, texts)


def test_distress_messages_keep_their_order_after_a_full_queue(swim):
    x, texts = swim(), numbered(3)
    x.broker.behave(FIRST, REJECT)
    send(x, texts, AT_FIRST, priority='SS')
    wait_for(lambda: len(deferred(x)) == 2, 'the second message is tried too')
    x.gateway.stop()  # The queue must not get room between the attempts of one round.
    wait_for(lambda: {item['state'] for item in x.mta.queue()} == {'ready'}, 'all retries are due')
    x.broker.behave(FIRST, ACCEPT)
    x.gateway.start()
    expect(x, FIRST, texts)


def test_unsplit_messages_keep_their_place_at_the_working_target(swim):
    x, plans = swim(), numbered(3, 'PLAN')
    x.broker.behave(SECOND, REJECT)
    x.set(targets=x.targets(B=SECOND))
    for count, plan in enumerate(plans, 1):
        send(x, [plan], AT_FIRST, AT_SECOND)
        wait_for(lambda count=count: len(deferred(x)) == count, 'the message is in doubt')
        hold(x, *(item for item in x.mta.queue() if item['state'] != 'held'))
    x.set(targets=x.targets(BA=FIRST, BC=SECOND))
    for number in sorted(item['id'] for item in x.mta.queue()):
        x.mta.ctl('queue', 'release', number)
    send(x, ['CANCEL'], AT_FIRST)
    expect(x, FIRST, [*plans, 'CANCEL'])


def test_a_failing_target_is_one_alert(swim):
    x = swim()
    assign(x.mta, x.here.server, alert_grace=0)
    x.broker.behave(SECOND, REJECT)
    send(x, numbered(5), AT_SECOND)
    x.gateway.wait_event(DEFERRED_TO_MTA, 4)
    x.wait_health('G1', x.broker.address(SECOND))
    alerts = Api(x.mta).get('/v1/attention')
    assert [alert['rule'] for alert in alerts if 'part-of' not in alert] == ['gateway-blocked']


@pytest.mark.needs('minutes')
@pytest.mark.plain('memory is measured')
def test_the_memory_for_a_huge_backlog(swim):
    """Encoding each message in Python would take too long, so they differ only in their identifiers."""
    x, count, senders, serial = swim(), 100_000, 8, b'#' * 12
    node = json.loads(x.mta.config.read_text())
    x.mta.config.write_text(json.dumps(node | {'log': [log | {'level': 'warning'} for log in node['log']]}))
    x.mta.restart()
    x.broker.behave(SECOND, REJECT)
    x.tester.local_ids = itertools.chain([serial.decode()] * 2, x.tester.local_ids)
    template = x.tester.ats(outward('WAITS', to=[AT_SECOND]))

    def transfer(first):
        x.tester.transfer(*(template.replace(serial, b'%012d' % n) for n in range(first, count, senders)))
    assign(x.mta, x.here.connector(x.tester.place), max_associations=senders)
    with ThreadPoolExecutor(senders) as pool:
        list(pool.map(transfer, range(senders)))
    assert x.mta.ctl('status')['queued'] == count
    check_that_others_pass(x)
    peaks = {'x400d': x.mta.memory_kib()}
    x.mta.restart()
    check_that_others_pass(x)
    peaks |= {'x400d after a restart': x.mta.memory_kib(), 'x400swim': x.gateway.memory_kib()}
    print(peaks)
    assert peaks['x400swim'] < MEMORY_KIB


# ---- from one application to another -------------------------------------------------------------

def test_an_application_reaches_another_target_but_not_its_own(swim):
    x = swim()
    x.publish(inward('PLAN', to=[AT_SECOND, 'BAAAFTAB']))
    assert x.take(queue=SECOND)[0].properties['amhs_recipients'] == AT_SECOND
    assert 'BAAAFTAB' in x.read_notice(*x.notices())
    x.nothing_more()


def test_a_bridge_from_a_target_to_a_source_causes_no_endless_loop(swim):
    x = swim()
    x.publish(inward('PLAN', to=[AT_SECOND]))
    for number in range(10):
        [message] = x.take(queue=SECOND)
        message.id = f'bridge-{number}'
        x.client.send(SOURCE, message)
    assert 'keeps coming back from SWIM' in ' '.join(map(x.read_notice, x.notices(2)))
    x.nothing_more()


def test_repeated_messages_from_the_amhs_are_no_loop(swim):
    x = swim()
    send(x, ['SAME'] * 25, AT_FIRST)
    expect(x, FIRST, ['SAME'] * 25)


def test_an_application_may_repeat_its_message(swim):
    x = swim()
    for properties in {}, {'amhs_ipm_id': 'constant'}:
        x.publish(*(inward('STATUS', to=[AT_SECOND], properties=properties) for _ in range(15)))
        expect(x, SECOND, ['STATUS'] * 15)
    x.nothing_more()


def test_a_flood_reveals_a_bridge_that_removes_the_ipm_id(swim):
    x = swim()
    x.publish(inward('PLAN', to=[AT_SECOND]))
    expect(x, SECOND, ['PLAN'])
    x.mta.wait_idle()
    with journal.state(x.gateway) as db:
        db.execute("UPDATE kept SET value = 1000 WHERE kind = 'floods'")
    x.publish(inward('PLAN', to=[AT_SECOND]), inward('PLAN', to=[AT_SECOND], subject='other'))
    assert x.take(queue=SECOND)[0].properties['amhs_subject'] == 'other'
    assert 'keeps coming back from SWIM' in ' '.join(map(x.read_notice, x.notices(2)))
