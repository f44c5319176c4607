# SPDX-License-Identifier: Apache-2.0
"""The rounds of a mail loop before and after an upgrade count together, and a bulletin stays a bulletin.
tests/upgrade/loops.py describes the store."""
import pytest

from harness.mta import wait_for
from upgrade import loops, recording
from upgrade.loops import RETURNS, go_round
from upgrade.store import open_alerts

CIRCLE_SUSPECTED = 20308

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('loops.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with loops.opened(world, request.param) as opened:
        yield opened


@pytest.mark.parametrize('name', ['renamed', 'same-name'])
def test_a_loop_gets_only_its_remaining_round(upgraded, name):
    mta, _ = upgraded
    assert go_round(mta, name, 2) == [True, False]


def test_a_bulletin_is_not_mistaken_for_a_loop(upgraded):
    mta, _ = upgraded
    assert all(go_round(mta, 'bulletin', RETURNS + 1))


def test_a_doubtful_loop_is_reported_after_its_remaining_round(upgraded):
    mta, _ = upgraded
    assert all(go_round(mta, 'doubtful', 2))
    mta.wait_event(CIRCLE_SUSPECTED)


def test_a_loop_that_was_ended_stays_ended_and_keeps_its_alert(upgraded):
    mta, was = upgraded
    [alert] = wait_for(lambda: open_alerts(mta, 'mail-loop'), 'the alert')
    assert alert['id'] == was['alert']
    assert go_round(mta, 'ended', 1) == [False]
