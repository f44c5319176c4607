# SPDX-License-Identifier: Apache-2.0
"""An upgrade neither hides an alert nor raises a false one. tests/upgrade/alerts.py describes the store."""
import pytest

from harness.mta import wait_for
from upgrade import alerts, recording
from upgrade.alerts import HOUR
from upgrade.monitoring import ANN, DAY, LONDON, wait_for_alerts
from upgrade.store import open_alerts

pytestmark = pytest.mark.unrecorded('only the API is used')
each_release = pytest.mark.parametrize('release', recording.releases('alerts.json'), ids=lambda p: p.name)


def held_alert(mta):
    [alert] = wait_for(lambda: open_alerts(mta, 'held'), 'the alert about held mail')
    return alert


@each_release
def test_open_alerts_and_their_acknowledgements_stay(world, release):
    mta, calendar, was = alerts.opened(world, release)
    assert wait_for_alerts(mta, calendar, {rule for rule, _ in was['alerts']}) == was['alerts']
    assert held_alert(mta)['owner'] == 'otto'


@each_release
def test_an_acknowledgement_does_not_cover_mail_that_became_overdue_during_the_upgrade(world, release):
    mta, _, _ = alerts.opened(world, release, downtime=2 * HOUR)
    wait_for(lambda: not held_alert(mta).get('owner'), 'the acknowledgement ends')


@each_release
def test_entries_before_a_cursor_still_count_as_collected(world, release):
    """x400d checks all mailboxes in one round, so the alert for Eva shows that Bob's has been checked."""
    mta, calendar, _ = alerts.opened(world, release)
    mta.ctl('add', 'mailbox', 'eva', '--address', LONDON.user('eva'), 'collect-alarm=1h')
    mta.send(ANN, [LONDON.user('eva')])
    wait_for_alerts(mta, calendar, {'uncollected'}, step=HOUR)
    assert [alert['object'] for alert in open_alerts(mta, 'uncollected')] == [LONDON.mailbox('eva')]
    assert [entry['read'] for entry in mta.messages('bob')] == [False]


@pytest.mark.parametrize('release', recording.releases('alerts.json', since='0.8.0'), ids=lambda p: p.name)
def test_the_copy_to_the_standby_host_is_still_monitored(world, release):
    mta, calendar, _ = alerts.opened(world, release)
    wait_for_alerts(mta, calendar, {'standby-copy'}, step=DAY / 4)
    [alert] = open_alerts(mta, 'standby-copy')
    assert alerts.COPY_FAILURE in alert['text']
