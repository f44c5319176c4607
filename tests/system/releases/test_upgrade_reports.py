# SPDX-License-Identifier: Apache-2.0
"""Old reports still count for the same recipients. tests/upgrade/reports.py describes them."""
import pytest

from harness.application import Application
from upgrade import applications, recording, reports

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.mark.parametrize('release', recording.releases('reports.json'), ids=lambda path: path.name)
def test_tracking_and_the_mail_api_show_the_same_outcomes(world, release):
    with reports.opened(world, release) as (mta, was), applications.serving(mta) as console:
        assert {local_id: reports.outcomes(mta, local_id) for local_id in was['outcomes']} == was['outcomes']
        assert Application(console, was['secret']).statuses({'id': was['submitted']}) == was['statuses']
