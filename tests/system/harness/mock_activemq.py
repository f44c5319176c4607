# SPDX-License-Identifier: Apache-2.0
"""Mock brokers that treat addresses, subscriptions and redeliveries as ActiveMQ Artemis 2.31 and ActiveMQ
Classic 5.17 do with their default settings."""
import uuid

import proton

from .amqp import decoded
from .mock_broker import MockBroker


def capability(terminus):
    terminus.capabilities.rewind()
    return terminus.capabilities.next() and terminus.capabilities.get_object()


class TopicBroker(MockBroker):
    """A topic copies a message to its current subscriptions, and accepts it even if there are none."""
    grants_durability = True

    def __init__(self, host):
        self.topics = {}  # {address: {queue of a subscription: whether it is durable}}
        super().__init__(host=host)

    @staticmethod
    def address(queue):
        return queue

    def put(self, queue, octets):
        with self.lock:
            for name in self.topics.get(queue, [queue]):
                super().put(name, octets)

    def attach_to_topic(self, link, terminus):
        with self.lock:
            subscriptions = self.topics.setdefault(terminus.address, {})
            if link.is_receiver:
                return terminus.address
            if not self.grants_durability:
                terminus.durability = terminus.NONDURABLE
            is_durable = bool(terminus.durability) and terminus.expiry_policy == terminus.EXPIRE_NEVER
            queue = f'{link.connection.remote_container}.{link.name}' if is_durable else str(uuid.uuid4())
            subscriptions[queue] = is_durable
            return queue

    def detach(self, queue, is_closed):
        for subscriptions in self.topics.values():
            if is_closed or not subscriptions.get(queue):
                subscriptions.pop(queue, None)


class Artemis(TopicBroker):
    """An unknown address becomes a topic, unless the link asks for a queue."""
    product = 'apache-activemq-artemis'

    def __init__(self, host, queues):
        self.known_queues = set(queues)
        super().__init__(host)

    def attach(self, link, terminus):
        if capability(terminus) == 'queue':
            if terminus.address in self.topics:
                return proton.Condition('amqp:illegal-state', 'the address does not support queues')
            self.known_queues.add(terminus.address)
        if terminus.address in self.known_queues:
            return terminus.address
        return self.attach_to_topic(link, terminus)


class Classic(TopicBroker):
    """Only the prefix topic:// makes a topic. A message is encoded again for a redelivery."""
    product = 'ActiveMQ'

    def attach(self, link, terminus):
        if terminus.address.startswith('topic://'):
            return self.attach_to_topic(link, terminus)
        return terminus.address

    def redelivered(self, octets):
        return encoded_differently(octets)


def encoded_differently(octets):
    message = decoded(octets)
    message.delivery_count += 1
    message.properties = dict(reversed(message.properties.items()), JMSXDeliveryCount=2)
    return message.encode()
