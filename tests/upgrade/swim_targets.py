# SPDX-License-Identifier: Apache-2.0
"""What x400swim and its MTA keep about the addresses at a broker: which addresses have no kind, a durable
subscription to a topic, a message that one of its two targets has rejected, and the rounds of a message that
circles between a target and a source.

The broker behaves like ActiveMQ Artemis, which treats an unknown address as a topic unless the link asks for
a queue. It is not recorded. The facts contain its subscription, and the message that would come back next."""
import contextlib
import itertools
import shutil

from harness.amhs import outward
from harness.gateway import CONFIGURED
from harness.mock_activemq import Artemis
from harness.mock_broker import REJECT
from harness.mta import wait_for
from harness.swim import BROKER_HOST, DEFERRED_TO_MTA, FIRST, QUEUES, SECOND, SOURCE
from upgrade import clock, instances, recording, swim

# default-kind is unspecified. Both of these sources are topics, but only the added one is marked as such.
INITIAL_SOURCE, ADDED_SOURCE, ADDED_TARGET = 'met', 'notam', 'added'
AT_FIRST, AT_SECOND, AT_ADDED = 'BAAAFTAA', 'BCAAFTAA', 'BCAAADDD'
ROUNDS = 10  # the most that the gateway allows


def new_site(world):
    broker = Artemis(BROKER_HOST, QUEUES)
    broker.topics = {INITIAL_SOURCE: {}, ADDED_SOURCE: {}}
    return swim.Site(world, broker, sources=[SOURCE, INITIAL_SOURCE])


def add_addresses(x):
    """Returns the name of the durable subscription."""
    x.set(sources=[SOURCE, INITIAL_SOURCE, ADDED_SOURCE], topics=[ADDED_SOURCE], subscription_name='centre',
          targets=x.targets(BA=FIRST, BC=SECOND, **{AT_ADDED: ADDED_TARGET}))
    [(name, is_durable)] = wait_for(lambda: x.broker.topics[ADDED_SOURCE], 'the subscription').items()
    assert is_durable
    return name


def circle(x):
    """A bridge publishes each message of the first target to the source, under a new message-id. Returns the
    octets that it has yet to publish."""
    x.produce('round-0', 'CIRCLES', to=[AT_FIRST], properties={'amhs_originator': AT_SECOND})
    for number in range(1, ROUNDS + 1):
        [message] = x.take()
        message.id = f'round-{number}'
        if number < ROUNDS:
            x.publish(message)
    x.wait_settled()
    x.mta.wait_idle()
    return message.encode().hex()


def pass_to_one_of_two_targets(x):
    """The first target has the message and its report has been sent. x400d keeps it for the second."""
    x.broker.behave(SECOND, REJECT)
    sent = x.file(outward('FOR BOTH', to=[AT_FIRST, AT_SECOND]), report=True)
    x.take()
    x.tester.wait()
    x.gateway.wait_event(DEFERRED_TO_MTA)
    wait_for(lambda: len(x.mta.queue()) == 1, 'only the entry for the second target is queued')
    return sent.octets.hex()


def record(world, out):
    kept = world.directory / 'swim-targets'
    with new_site(world) as x:
        x.mta.start()
        x.gateway.start().wait_event(CONFIGURED)
        wait_for(lambda: x.broker.topics[INITIAL_SOURCE], 'the gateway has attached to its initial sources')
        facts = {'subscription': add_addresses(x), 'next-round': circle(x),
                 'for-both': pass_to_one_of_two_targets(x)}
        x.gateway.stop()
        swim.park(x)
        x.mta.stop()
        shutil.copytree(x.mta.store, kept / 'store')
        shutil.copytree(x.gateway.state, kept / 'state')
    recording.pack(kept, out / 'swim-targets.tar.xz')
    recording.write(out / 'swim-targets.json', {**facts, 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """Yields a Site over the recording, and the facts. x400d runs, and the gateway does not."""
    was, kept = recording.read(release / 'swim-targets.json'), world.directory / 'swim-targets'
    recording.unpack(release / 'swim-targets.tar.xz', world.directory)
    with clock.set_to(was['made-ms']), new_site(world) as x:
        (kept / 'store').rename(x.mta.store)
        (kept / 'state').rename(x.gateway.state)
        instances.keep(x.mta.store, x.directory)
        x.broker.topics[ADDED_SOURCE][was['subscription']] = True
        x.tester.local_ids = (f'later.{n}' for n in itertools.count())
        x.mta.start()
        x.apply({dn: attributes for dn, attributes in x.objects.items() if dn != x.dn})
        yield x, was
        x.gateway.stop()
        x.mta.stop()
