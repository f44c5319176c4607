# SPDX-License-Identifier: Apache-2.0
"""x400swim and a real RabbitMQ when things fail: nothing is lost, and health gives the reason."""
import math
import time

import pytest

from harness import amqp, apdu
from harness.amhs import address, outward
from harness.amqp import Client
from harness.api import Api
from harness.ber import integer, tlv
from harness.mta import WAIT, wait_for
from harness.secured import assign
from harness.swim import DEFERRED, FIRST, FROM_AMHS, LINK_DOWN, QUEUES, SOURCE, TO_AMHS, inward
from swim.exchanges import (AMQP_PRIORITIES, Ipm, bounces, check_notice, check_refused, is_refused, to_amhs,
                            to_swim)

pytestmark = pytest.mark.unrecorded('connections fail on purpose')

DELIVERY_LIMIT = 20  # how often RabbitMQ 4 delivers a message from a quorum queue again, before it drops it
RESTRICTED, SECRET = 2, 4
RESTRICTED_DELIVERY = 5  # a reason in a report


@pytest.fixture
def site(swim, rabbitmq):
    """Starts a site with empty queues. Its alerts have no grace period."""
    def start(**options):
        for queue in QUEUES:
            Client(rabbitmq).drain(queue)
        x = swim(rabbitmq, **options)
        assign(x.mta, x.here.server, alert_grace=0)
        return x
    yield start
    if rabbitmq.process.poll() is not None:
        rabbitmq.start()


def wait_healthy(x):
    """Warning events stay on the list until somebody acknowledges them, so they do not count."""
    def alerts():
        return [alert for alert in Api(x.mta).get('/v1/attention')
                if alert['level'] != 'solved' and 'event' not in alert]
    try:
        wait_for(lambda: not alerts(), 'all alerts are resolved', every=0.2)
    except AssertionError as error:
        raise AssertionError(alerts()) from error


# ---- 1. kill -9 ----------------------------------------------------------------------------------

@pytest.mark.threads
@pytest.mark.parametrize('count, kills_each', [(90, 1), (1000, 4)], ids=['short', 'long'])
def test_nothing_is_lost_by_killing(site, rabbitmq, count, kills_each):
    x = site()
    victims = [x.gateway, x.mta, rabbitmq] * kills_each
    texts, size = [f'MESSAGE {n}' for n in range(count)], math.ceil(count / len(victims))
    kills_in_traffic = 0

    def passed():
        return [len(x.gateway.events(number)) for number in (FROM_AMHS, TO_AMHS)]

    for victim, first in zip(victims, range(0, count, size), strict=True):
        batch, before = texts[first:first + size], passed()
        with x.gateway.paused():
            x.tester.transfer(*(x.tester.ats(outward(text)) for text in batch))
            x.publish(*(inward(text, ['IUTAMHAA'], id=text) for text in batch))
        wait_for(lambda: all(now > then for now, then in zip(passed(), before)), 'both directions flow',
                 every=0.002)
        victim.kill()
        kills_in_traffic += any(now < then + len(batch) for now, then in zip(passed(), before))
        victim.start()
        x.mta.wait_idle(2 * WAIT)
        x.mta.wait_messages('IUTAMHAA', first + len(batch), 2 * WAIT)
    assert kills_in_traffic

    copies = {(copy.body, copy.id) for copy in x.client.drain(FIRST)}
    assert sorted(text for text, _ in copies) == sorted(texts), 'each text has exactly one message-id'
    assert len({identifier for _, identifier in copies}) == count
    x.nothing_more()
    message_ids = {entry['mts-id']: entry['message-id'] for entry in x.gateway.traffic()}
    assert sorted(message_ids[entry['mts-id']] for entry in x.mta.messages('IUTAMHAA')) == sorted(texts)


# ---- 2. mail waits, and health says why ----------------------------------------------------------

def check_that_mail_waits(x, words, fix):
    """A message from SWIM is already in the broker."""
    x.tester.file(outward('WAITS'))
    x.wait_health('G1', *words)
    assert len(x.mta.queue()) == 1 and not x.tester.received
    fix()
    assert x.take()[0].body == 'WAITS' and b'WAITS' in x.tester.wait()[0].content
    x.nothing_more()
    wait_healthy(x)


def test_the_broker_is_away(site, rabbitmq):
    x = site()
    x.gateway.stop()
    x.publish(inward('WAITS'))
    rabbitmq.kill()
    x.gateway.start()
    check_that_mail_waits(x, [f'{rabbitmq.host}:{rabbitmq.tls_port}', 'refused'], rabbitmq.start)


def test_a_wrong_password(site, rabbitmq):
    def fix():
        x.gateway.configure(rabbitmq.node_keys())
        x.gateway.restart()
    x = site(node={'broker-password': 'wrong'})
    x.publish(inward('WAITS'))
    check_that_mail_waits(x, ['broker-password'], fix)


def test_an_expired_client_certificate(site, rabbitmq):
    def fix():
        x.gateway.configure(rabbitmq.external_keys())
        x.gateway.restart()
    x = site(node=rabbitmq.external_keys(days=(-30, -1)))
    x.publish(inward('WAITS'))
    check_that_mail_waits(x, ['certificate', 'expired'], fix)


def test_a_full_queue(site, rabbitmq):
    x = site()
    x.set(targets=x.targets(BA=FIRST, BC='short'))
    x.tester.file(outward('FITS', to=['BCAAFTAA']))
    x.mta.wait_idle()
    x.tester.file(outward('WAITS', to=['BCAAFTAA']))
    x.wait_health('G1', rabbitmq.address('short'))
    assert len(x.mta.queue()) == 1
    assert [x.take(queue='short')[0].body for _ in range(2)] == ['FITS', 'WAITS']
    x.nothing_more()
    wait_healthy(x)


def test_a_missing_queue_does_not_hold_up_the_others(site, rabbitmq):
    x = site()
    x.set(targets=x.targets(BA=FIRST, BC='new-target'),
          sources=[rabbitmq.address(queue) for queue in ('new-source', SOURCE)])
    waiting = [f'WAITS {n}' for n in range(20)]
    x.tester.transfer(*(x.tester.ats(outward(text, to=['BCAAFTAA'])) for text in waiting))
    x.tester.file(outward('PASSES'))
    x.publish(inward('PASSES'))
    assert x.take()[0].body == 'PASSES' and b'PASSES' in x.tester.wait()[0].content

    x.wait_health('G1', rabbitmq.address('new-source'))
    rabbitmq.add_queue('new-source')
    x.client.send('new-source', inward('NEW SOURCE'))
    assert b'NEW SOURCE' in x.tester.wait()[0].content

    x.wait_health('G1', rabbitmq.address('new-target'))
    wait_for(lambda: len(x.mta.queue()) == len(waiting), 'only the messages for the missing queue wait')
    rabbitmq.add_queue('new-target')
    assert [message.body for message in x.take(len(waiting), 'new-target')] == waiting
    x.nothing_more()
    wait_healthy(x)


# ---- 3. x400d is away ----------------------------------------------------------------------------

@pytest.mark.parametrize('seconds', [2, 75], ids=['short', 'long'])
def test_a_quorum_queue_drops_nothing_while_the_mta_is_away(site, rabbitmq, seconds):
    """The long outage outlasts the broker's idle timeout, and more retries than its delivery limit. A
    gateway that is restarted during the outage must not use up deliveries either."""
    x = site(sources=[rabbitmq.address(queue) for queue in ('quorum', SOURCE)])
    x.nothing_more()
    x.mta.kill()
    texts = [f'HELD {n}' for n in range(3)]
    x.client.send('quorum', *map(inward, texts))
    x.gateway.wait_event(DEFERRED)
    time.sleep(seconds)  # This is the length of the fault.
    assert not x.gateway.events(LINK_DOWN)
    for _ in range(DELIVERY_LIMIT + 2):
        x.gateway.restart()
    x.mta.start()
    assert [Ipm(received).body for received in x.tester.wait(len(texts))] == texts
    x.nothing_more()


# ---- 4. traps, restrictions and damage -----------------------------------------------------------

def test_a_priority_queue_delivers_in_the_order_of_ats_priorities(site):
    """Qpid Proton leaves out the default priority 4, which RabbitMQ then treats as the lowest."""
    x = site()
    x.set(targets=x.targets(BA='priority'))
    for priority in 'KK', 'GG', 'FF', 'DD', 'SS':
        x.tester.file(outward(priority, priority))
        x.mta.wait_idle()
    assert [message.body for message in x.take(5, 'priority')] == list(AMQP_PRIORITIES)


def test_an_absent_priority_is_ff(site):
    x, message = site(), inward('TEST')
    assert amqp.sections(message.encode())[0] == (amqp.HEADER, [True])
    assert to_amhs(x, message).priority == 'FF'


def test_a_body_of_several_sections_is_never_cut(site):
    """Qpid Proton's message decoder keeps only the last section."""
    x = site()
    is_refused(x, inward(b'FIRST').encode() + amqp.described(amqp.DATA, b'LAST'), 'body')
    x.nothing_more()


def test_a_labelled_message(site):
    def labelled(classification):
        label = apdu.extension(20, tlv(0x31, integer(classification)))
        return x.tester.ats(outward('CLASSIFIED TEXT'), apdu.extensions(label))
    x = site()
    report = bounces(x, labelled(RESTRICTED), (1, 18))
    assert 'RESTRICTED' in report.results[0].supplementary
    x.set(drop_labels_up_to='restricted')
    got = to_swim(x, labelled(RESTRICTED))
    assert got.body == 'CLASSIFIED TEXT' and 'label was dropped: RESTRICTED' in got.entry['action']
    bounces(x, labelled(SECRET), (1, 18))
    x.nothing_more()


def test_forbidden_originators(site):
    x = site()
    assign(x.mta, x.connector, accept_from=address('AAAAMHAA'), originators='C=XX; A=ICAO; P=AFTNLAND-1')
    to_swim(x, x.tester.ats(outward('ALLOWED')))
    x.tester.file(outward('FORBIDDEN', originator='AAAAMHAB'))
    [result] = x.tester.wait()[0].results
    assert result.outcome[0] == RESTRICTED_DELIVERY

    to_amhs(x, inward('ALLOWED'))
    forbidden = x.publish(inward('FORBIDDEN', properties={'amhs_originator': 'BCAAFTAA'}))
    converted, report = x.logged(2)
    assert converted['message-id'] == forbidden.id
    check_notice(x, report, forbidden.id)
    x.nothing_more()


def test_a_damaged_message_does_not_block_the_next(site):
    """The broker passes only well-formed AMQP, so the damage is in the text and in the compressed file."""
    x = site()
    not_utf_8 = inward('TEST').encode().replace(b'\x04TEST', b'\x04T\xff\xfeT')
    x.publish(not_utf_8, inward(b'\x1f\x8b\x08damaged', properties={'swim_compression': 'gzip'}))
    check_refused(x, 'UTF-8')
    check_refused(x, 'gzip')
    assert to_amhs(x, inward('NEXT')).body == 'NEXT'
    x.nothing_more()
