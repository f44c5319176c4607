# SPDX-License-Identifier: Apache-2.0
"""x400aftn repeats the messages that an earlier release wrote to a dead circuit without ACK.
tests/upgrade/unconfirmed.py describes the state."""
import pytest

from harness.mta import wait_for
from harness.received import DELIVERED
from upgrade import recording, unconfirmed

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.mark.parametrize('form', unconfirmed.FORMS)
@pytest.mark.parametrize('release', recording.releases('unconfirmed.json'), ids=lambda path: path.name)
def test_unconfirmed_messages_are_listed_and_then_arrive_once_in_their_order(world, release, form):
    with unconfirmed.opened(world, release, form) as (x, was):
        x.centre.close()
        x.gateway.start()
        wait_for(lambda: [case['kind'] for case in x.cases()] == ['unconfirmed'] * was['in-flight'],
                 'each message in flight has a case')
        assert not x.tester.received

        x.centre.open()
        assert x.centre.texts(len(was['pending'])) == sorted(was['pending'])
        reports = x.tester.wait(len(was['pending']))
        assert {report.subject.hex(): list(report.outcomes.values()) for report in reports} == \
            dict.fromkeys(was['pending'].values(), [DELIVERED])
        x.nothing_more()
        assert not x.cases()
