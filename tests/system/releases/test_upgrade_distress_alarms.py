# SPDX-License-Identifier: Apache-2.0
"""Each distress alarm that an earlier x400aftn could not report reaches the control position once.
tests/upgrade/distress_alarms.py describes the state."""
import pytest

from upgrade import aftn, distress_alarms, recording
from upgrade.distress_alarms import ANNOUNCED, UNREPORTED

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('distress-alarms.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with aftn.one_gateway_opened(world, request.param, 'distress-alarms') as opened:
        yield opened


def test_only_the_unreported_alarm_is_announced(upgraded):
    """Alarms are announced oldest first, so a repetition of the old notice would come before the new one."""
    x, _ = upgraded
    distress_alarms.disconnect_from_the_api(x)
    x.gateway.start()
    assert x.tester.messages() == [UNREPORTED]
    _, notice = distress_alarms.wait_notices(x, 2)
    assert UNREPORTED.origin in x.mta.run('mailbox', 'read', 'control', notice['entry'])[1]


def test_confirming_the_announced_alarm_also_confirms_its_notice(upgraded):
    x, was = upgraded
    x.gateway.start()
    [case] = [case['case'] for case in x.cases() if case['message']['origin'] == ANNOUNCED.origin]
    assert x.order({'case': case, 'action': 'confirm'})['confirmed-notices'] == [was['notice']]
