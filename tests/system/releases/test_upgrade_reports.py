# SPDX-License-Identifier: Apache-2.0
"""Old reports still count for the same recipients. tests/upgrade/reports.py describes them."""
import pytest

from harness.application import Application
from upgrade import applications, recording, reports, results
from upgrade.drop import from_carl
from upgrade.reports import ANN, FAX

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


def today(word):
    """The only list in these recordings has a failed member."""
    return {'relayed': 'sent', 'failed': 'not-delivered', 'expanded': 'member-failed'}.get(word, word)


@pytest.mark.parametrize('release', recording.releases('reports.json'), ids=lambda path: path.name)
def test_tracking_and_the_mail_api_show_the_same_outcomes(world, release):
    with reports.opened(world, release) as (mta, was), applications.serving(mta) as console:
        for local_id, outcomes in was['outcomes'].items():
            assert reports.outcomes(mta, local_id) == {to: today(word) for to, word in outcomes.items()}
        statuses = Application(console, was['secret']).statuses({'id': was['submitted']})
        assert statuses == [today(word) for word in was['statuses']]


@pytest.mark.parametrize('release', recording.releases('reports.json', since='0.8.0'), ids=lambda p: p.name)
def test_the_flags_stay_and_only_a_bounce_follows_a_handover(world, release):
    with reports.opened(world, release) as (mta, was):
        local_id, flags = was['flagged']['id'], was['flagged']['flags']
        assert reports.flags(mta, local_id) == flags
        before = len(mta.reports('ann'))
        for result in results.handed_over(), results.UNKNOWN_NAME:
            from_carl(mta, results.report(local_id, ANN, FAX, result))
        mta.wait_idle()
        [bounce] = mta.reports('ann')[before:]
        assert [result['delivered'] for result in bounce['results']] == [False]
        assert reports.flags(mta, local_id) == [['resend-safe'], *flags[1:]]
