# SPDX-License-Identifier: Apache-2.0
"""The probation of an AFTN circuit continues after an upgrade, and its messages are not lost.
tests/upgrade/probation.py describes the state."""
import pytest

from harness.mta import wait_for
from harness.received import DELIVERED
from upgrade import aftn, probation, recording

PROBATION = 30  # seconds
DEFERRED = 20522

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.mark.parametrize('release', recording.releases('probation.json'), ids=lambda path: path.name)
def test_the_probation_continues_and_its_messages_are_repeated_and_reported_once(world, release):
    with aftn.one_gateway_opened(world, release, 'probation', 'plain') as (x, was):
        x.centre.close()
        x.gateway.start()
        wait_for(lambda: probation.is_on_probation(x), 'the gateway reports its probation')
        assert not x.tester.received

        x.centre.open()
        taken_over, distress = probation.IN_FLIGHT
        assert x.centre.take() == [distress]
        x.gateway.wait_event(DEFERRED)
        assert not x.tester.received
        x.calendar.elapse(PROBATION)
        assert x.centre.take() == [taken_over]
        assert {report.subject.hex(): list(report.outcomes.values()) for report in x.tester.wait(2)} == \
            dict.fromkeys(was['identifiers'], [DELIVERED])
        wait_for(lambda: not probation.is_on_probation(x), 'the probation ends')
        x.nothing_more()
