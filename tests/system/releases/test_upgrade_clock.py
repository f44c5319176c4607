# SPDX-License-Identifier: Apache-2.0
"""Each program reads the time that the earlier release has saved. If the clock is wrong at the first start
after an upgrade, the program therefore notices the jump, and suspends expiry."""
import pytest

from harness.site import site
from upgrade import clock, drop_history, recording, store, swim

JUMPED = 20640
ERROR_MS = 3650 * store.DAY_MS
RELEASES = recording.releases('store.tar.xz', since='0.6.0')

pytestmark = [pytest.mark.unrecorded('the exchanges of other tests'),
              pytest.mark.parametrize('release', RELEASES, ids=lambda path: path.name)]


def check_jump(daemon):
    [event] = daemon.wait_event(JUMPED)
    assert event['fields']['ms'] == pytest.approx(ERROR_MS, abs=store.DAY_MS / 2)


def test_x400d(world, release):
    was, [london, *_] = recording.read(release / 'answers.json'), store.places()
    mta = world.mta(london, site(london))
    recording.unpack(release / 'store.tar.xz', mta.directory)
    with clock.set_to(was['made-ms'] + ERROR_MS):
        check_jump(mta.start())
        assert was['sent']['ready'] in [item['mts-id'] for item in mta.queue()]


def test_a_gateway(world, release):
    """All gateways save the time with the same code."""
    with swim.opened(world, release) as (x, was), clock.set_to(was['made-ms'] + ERROR_MS):
        check_jump(x.gateway.start())


def test_x400drop(world, release):
    with drop_history.opened(world, release) as (_, drop, was), clock.set_to(was['made-ms'] + ERROR_MS):
        kept = set(drop.names('self/sent'))
        check_jump(drop.once())
        assert kept <= set(drop.names('self/sent'))
