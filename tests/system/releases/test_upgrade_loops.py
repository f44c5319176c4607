# SPDX-License-Identifier: Apache-2.0
"""A mail loop that is running during an upgrade ends, and a bulletin stays a bulletin.
tests/upgrade/loops.py describes the store."""
import pytest

from harness.mta import wait_for
from upgrade import loops, recording
from upgrade.loops import RETURNS, go_round
from upgrade.store import open_alerts

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('loops.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with loops.opened(world, request.param) as opened:
        yield opened


def test_a_running_loop_ends(upgraded):
    """The count may begin anew."""
    mta, _ = upgraded
    first, *_, last = go_round(mta, 'renamed', RETURNS + 2)
    assert (first, last) == (True, False)


def test_a_bulletin_is_not_mistaken_for_a_loop(upgraded):
    mta, _ = upgraded
    assert all(go_round(mta, 'bulletin', RETURNS + 2))


def test_a_loop_that_was_ended_keeps_its_alert(upgraded):
    mta, was = upgraded
    [alert] = wait_for(lambda: open_alerts(mta, 'mail-loop'), 'the alert')
    assert alert['id'] == was['alert']
