# SPDX-License-Identifier: Apache-2.0
"""Queues, topics, redeliveries and rejections with brokers that behave like ActiveMQ."""
import hashlib
import shlex
import struct

import proton
import pytest

from harness import journal
from harness.amhs import address, outward
from harness.api import Api
from harness.mock_activemq import Artemis, Classic
from harness.mock_broker import ACCEPT, REJECT, MockBroker
from harness.mta import wait_for
from harness.steps import hang_up
from harness.swim import BROKER_HOST, FIRST, LINK_DOWN, QUEUES, SECOND, SOURCE, inward
from swim.exchanges import check_notice

pytestmark = pytest.mark.unrecorded('transfers are deferred or cut off')


@pytest.fixture
def artemis():
    with Artemis(BROKER_HOST, QUEUES) as broker:
        broker.topics['met'] = {}
        yield broker


@pytest.fixture
def classic():
    with Classic(BROKER_HOST) as broker:
        yield broker


def kind_notices(x):
    return [alert for alert in Api(x.mta).get('/v1/attention')
            if alert['rule'] == 'swim-address-kinds' and alert['level'] != 'solved']


def check_subscription_survives(x, topic):
    wait_for(lambda: list(x.broker.topics.get(topic, {}).values()) == [True], 'a durable subscription')
    for end in x.gateway.stop, x.gateway.kill:
        end()
        wait_for(lambda: not x.broker.clients, 'the broker has seen the gateway leave')
        x.client.send(topic, inward('MEANWHILE'))
        x.gateway.start()
        assert b'MEANWHILE' in x.tester.wait()[0].content
    x.nothing_more()


def test_mail_for_a_mistyped_target_is_kept(swim, artemis):
    x = swim(artemis)
    x.set(targets=['BA;frist'])
    x.tester.file(outward('KEPT'))
    x.mta.wait_idle()
    assert x.take(queue='frist')[0].body == 'KEPT'
    assert not kind_notices(x)


def test_a_target_may_be_a_topic(swim, artemis):
    artemis.topics['met'] = {FIRST: True}
    x = swim(artemis, targets=['BA;met'], topics=['met'])
    x.nothing_more()


def test_an_unmarked_topic_is_refused_until_it_is_marked(swim, artemis):
    x = swim(artemis, sources=[SOURCE, 'met'], subscription_name='centre')
    x.wait_health('source met', "list it in the gateway's topics")
    assert not artemis.topics['met']
    x.set(topics=['met'])
    check_subscription_survives(x, 'met')


def test_each_topic_has_a_subscription_with_a_fixed_name(swim, classic):
    topics = ['topic://met', 'topic://notam']
    x = swim(classic, sources=[SOURCE, *topics], subscription_name='centre')
    for topic in topics:
        check_subscription_survives(x, topic)
        name = f'centre-{hashlib.sha256(topic.encode()).hexdigest()[:16]}'
        assert list(classic.topics[topic]) == [f'{name}.{name}']


def test_sources_that_would_lose_messages_are_refused(swim, classic):
    classic.grants_durability = False
    x = swim(classic, sources=[SOURCE, 'topic://met', 'notam', 'temp-queue://a'], topics=['notam'],
             subscription_name='centre')
    x.wait_health('did not grant a durable subscription', 'topic://NAME', 'temporary address')
    x.nothing_more()


def test_a_broker_that_grants_a_topic_in_place_of_a_queue(swim):
    class Broker(MockBroker):
        def attach(self, link, terminus):
            if terminus.address == 'met':
                terminus.capabilities.clear()
                terminus.capabilities.put_object(
                    proton.Array(proton.UNDESCRIBED, proton.Data.SYMBOL, proton.symbol('topic')))
            return super().attach(link, terminus)

    with Broker(host=BROKER_HOST) as broker:
        x = swim(broker, targets=['BA;met'])
        x.tester.file(outward('WAITS'))
        x.wait_health('target met', 'has a topic at this address')
        assert x.mta.queue() and not broker.transfers


def test_addresses_without_a_kind_work_as_before_until_the_fix_is_applied(swim, artemis):
    x = swim(artemis, sources=[SOURCE, 'met'], default_kind='unspecified')
    wait_for(lambda: list(artemis.topics['met'].values()) == [False], 'a temporary subscription')
    x.client.send('met', inward('AS BEFORE'))
    assert b'AS BEFORE' in x.tester.wait()[0].content
    [notice] = wait_for(lambda: kind_notices(x), 'the notice')
    assert notice['severity'] == 'notice'
    x.mta.ctl(*shlex.split(notice['offers'][0]['with'])[1:], 'topics+=met')
    wait_for(lambda: not kind_notices(x), 'the notice ends')
    check_subscription_survives(x, 'met')
    assert not x.gateway.events(LINK_DOWN)


@pytest.mark.parametrize('target, source', [('/exchange/a/b', SOURCE), (FIRST, '/queues/may-be-a-stream')])
def test_no_command_is_offered_that_could_stop_mail(swim, target, source):
    x = swim(targets=[f'BA;{target}'], sources=[source], default_kind='unspecified')
    [notice] = wait_for(lambda: kind_notices(x), 'the notice')
    assert 'default-kind' not in str(notice.get('offers'))
    assert 'would otherwise refuse these addresses' in notice['text']


def test_a_gateway_from_a_site_file_asks_for_queues(swim, artemis):
    """Otherwise Artemis would create a topic for the unknown target, and discard the mail."""
    x = swim(artemis, targets=['BA;frist'])
    assert 'default-kind' not in x.site({})['objects'][x.dn]
    x.tester.file(outward('KEPT'))
    x.mta.wait_idle()
    assert x.take(queue='frist')[0].body == 'KEPT'


@pytest.mark.parametrize('redelivers', [False, True], ids=['dead-letter queue', 'redelivery'])
def test_a_refused_message_is_rejected_and_blocks_no_other(swim, redelivers):
    x = swim()
    x.broker.redelivers_rejected = redelivers
    wrong = inward('WRONG', priority=10).encode()
    x.publish(wrong)
    x.publish(inward('RIGHT'))
    assert b'RIGHT' in x.tester.wait()[0].content
    wait_for(lambda: not x.broker.depths()[SOURCE], 'the gateway has settled all messages')
    assert x.broker.dead_letters == ([] if redelivers else [wrong])
    assert x.broker.deliveries[SOURCE] == 2 + redelivers


def test_a_redelivery_in_another_encoding_is_recognised(swim, classic):
    x = swim(classic)
    classic.at['accepted'] = hang_up
    x.publish(inward('ONCE', properties={'a': 1, 'b': True}, correlation_id='c', priority=3))
    assert b'ONCE' in x.tester.wait()[0].content
    wait_for(lambda: not classic.depths()[SOURCE], 'the second delivery is settled')
    assert classic.deliveries[SOURCE] == 2
    x.nothing_more()


def test_messages_that_differ_in_one_value_are_no_redeliveries(swim):
    x = swim()
    changes = [{}, {'to': ['AAAAMHAB']}, {'subject': 'other'}, {'creation_time': 1797589801},
               {'properties': {'amhs_ats_pri': 'GG'}}, {'correlation_id': 'other'},
               {'group_id': 'g', 'group_sequence': 1}, {'group_id': 'g', 'group_sequence': 2},
               {'properties': {'a': 1, 'b': 2}}, {'properties': {'a': 2, 'b': 1}},
               {'properties': {'b': 1, 'a': 2}, 'priority': 3}]
    x.publish(*(inward('TEXT', id='same', **change) for change in changes))
    x.tester.wait(len(changes))
    x.nothing_more()


@pytest.mark.parametrize('condition, detaches, codes', [
    ('amqp:link:message-size-exceeded', False, (1, 7)),
    ('amqp:link:message-size-exceeded', True, (1, 7)),
    ('amqp:invalid-field', False, (1, 11))], ids=['too large', 'link closed', 'invalid'])
def test_a_permanent_rejection_bounces_the_message(swim, condition, detaches, codes):
    x = swim()
    x.broker.rejected_text, x.broker.rejection, x.broker.rejects_by_detaching = b'BAD', condition, detaches
    x.tester.file(outward('BAD'))
    assert x.tester.wait()[0].outcomes == {address('BAAAFTAA'): codes}
    check_notice(x, x.logged()[0], 'broker')
    assert x.broker.transfers[FIRST] == 1
    x.nothing_more()
    assert not x.gateway.events(LINK_DOWN)


@pytest.mark.parametrize('condition', ['amqp:resource-limit-exceeded', 'amqp:unauthorized-access'])
def test_any_other_rejection_is_retried(swim, condition):
    x = swim()
    x.broker.rejected_text, x.broker.rejection = b'LATER', condition
    x.tester.file(outward('LATER'))
    x.wait_health(condition)
    x.broker.rejected_text = None
    assert x.take()[0].body == 'LATER'
    x.nothing_more()


def test_a_rejection_is_not_stored_because_release_0_5_could_not_read_it(swim):
    x = swim()
    x.broker.behave(FIRST, REJECT)
    x.broker.behave(SECOND, REJECT)
    x.file_unsplit(outward('TEXT', to=['BAAAFTAA', 'BCAAFTAA']))
    wait_for(lambda: x.broker.transfers[SECOND], 'both targets have been tried')
    x.broker.behave(SECOND, ACCEPT)
    x.broker.rejection = 'amqp:invalid-field'
    assert x.tester.wait()[0].outcomes == {address('BAAAFTAA'): (1, 11)}
    x.mta.wait_idle()
    with journal.state(x.gateway) as db:
        records = b''.join(value for value, in db.execute("SELECT value FROM kept WHERE kind = 'done'"))
    passed = 1
    assert [outcome for _, _, outcome in struct.iter_unpack('>3q', records)] == [passed]
