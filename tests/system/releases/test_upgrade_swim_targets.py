# SPDX-License-Identifier: Apache-2.0
"""x400swim treats the addresses at its broker as the earlier release did. tests/upgrade/swim_targets.py
describes the state."""
import pytest

from harness.amhs import address, outward
from harness.api import Api
from harness.mta import wait_for
from harness.received import DELIVERED, Received
from harness.swim import SECOND, inward
from upgrade import clock, recording, swim_targets
from upgrade.swim_targets import ADDED_SOURCE, ADDED_TARGET, AT_ADDED, AT_SECOND, INITIAL_SOURCE

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
# Later releases make no record of a gateway's initial addresses.
with_initial_addresses = pytest.mark.parametrize(
    'upgraded', [recording.HERE / name for name in ('0.6.0', '0.7.0', '0.8.0')], indirect=True,
    ids=lambda path: path.name)


@pytest.fixture(params=recording.releases('swim-targets.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with swim_targets.opened(world, request.param) as opened:
        yield opened


def serve_the_second_target(x):
    """Starts the gateway. Returns the copy that was queued for the second target, and its report."""
    x.gateway.start()
    [copy], [report] = x.take(queue=SECOND), x.tester.wait()
    return copy, report


def test_a_message_for_two_targets_goes_only_to_the_one_that_lacks_it(upgraded):
    x, was = upgraded
    copy, report = serve_the_second_target(x)
    assert (copy.body, copy.properties['amhs_recipients']) == ('FOR BOTH', AT_SECOND)
    assert report.subject == Received(bytes.fromhex(was['for-both'])).identifier
    assert report.outcomes == {address(AT_SECOND): DELIVERED}
    x.nothing_more()


def test_the_durable_subscription_is_resumed(upgraded):
    """Under another name, the gateway would leave the message in the old subscription."""
    x, was = upgraded
    serve_the_second_target(x)
    x.gateway.stop()
    x.broker.put(was['subscription'], inward('MEANWHILE', creation_time=int(clock.now())).encode())
    x.gateway.start()
    assert b'MEANWHILE' in x.tester.wait()[0].content
    assert x.broker.topics[ADDED_SOURCE] == {was['subscription']: True}


@with_initial_addresses
def test_only_the_added_addresses_have_a_kind(upgraded):
    """The broker would refuse the initial source as a queue, and discard the mail for the added target if the
    gateway did not ask for a queue."""
    x, _ = upgraded
    serve_the_second_target(x)
    wait_for(lambda: list(x.broker.topics[INITIAL_SOURCE].values()) == [False], 'a temporary subscription')
    x.file(outward('KEPT', to=[AT_ADDED]))
    x.mta.wait_idle()
    assert ADDED_TARGET not in x.broker.topics
    assert x.take(queue=ADDED_TARGET)[0].body == 'KEPT'


@with_initial_addresses
def test_the_record_of_initial_addresses_ends_with_default_kind_queue(upgraded):
    x, _ = upgraded
    serve_the_second_target(x)
    assert Api(x.mta).get(f'/v1/objects{x.dn}')['object']['default-kind'] == 'unspecified'
    x.set(default_kind='queue', topics=[INITIAL_SOURCE, ADDED_SOURCE])
    x.set(default_kind='unspecified', sources=['later'], topics=None)
    wait_for(lambda: 'later' in x.broker.topics, 'the broker chooses the kind')


def test_the_rounds_of_a_circling_message_are_still_counted(upgraded):
    x, was = upgraded
    serve_the_second_target(x)
    x.publish(bytes.fromhex(was['next-round']))
    x.notices(2)
    assert x.gateway.traffic()[-2]['action'].startswith('refused')
    x.nothing_more()
