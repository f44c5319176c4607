# SPDX-License-Identifier: Apache-2.0
"""Queued mail keeps its lifetime and its order if the clock was wrong before an upgrade.
tests/upgrade/wrong_clock.py describes the store."""
import pytest

from harness.mta import wait_for
from harness.site import Place, site
from upgrade import recording, store, wrong_clock
from upgrade.monitoring import DAY, LONDON, PARIS

HOUR = 3600

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('wrong-clock.json'), ids=lambda path: path.name)
def upgraded(world, request):
    return wrong_clock.opened(world, request.param)


def severities(mta):
    return [alert['severity'] for alert in store.open_alerts(mta, 'clock-jump')]


def bounced(mta):
    return [report['subject-mts-id'] for report in mta.reports('ann')]


def test_the_week_of_doubt_continues(upgraded):
    """One day of it has passed before the upgrade."""
    mta, calendar, was = upgraded
    assert wait_for(lambda: severities(mta), 'the alert') == ['notice']
    mta.send('bob', ['bob'], 'shows that the timers have run', 'x', '--deferred', '+4d')
    calendar.elapse(5 * DAY)
    mta.wait_messages('bob', 1)
    assert severities(mta) == ['notice']
    assert was['queued'] in [item['mts-id'] for item in mta.queue()] and was['queued'] not in bounced(mta)
    calendar.elapse(DAY + HOUR)
    wait_for(lambda: was['queued'] in bounced(mta), 'the message expires')
    wait_for(lambda: not severities(mta), 'the alert clears')


def test_the_mail_leaves_in_the_order_of_its_submission(upgraded, world):
    mta, calendar, was = upgraded
    arrival = {item['mts-id']: item['arrival-ms'] for item in mta.queue()}
    before_step, after_step = was['later']
    assert arrival[after_step] < arrival[before_step]
    there = Place(PARIS.name, PARIS.address, country='FR')
    paris = world.mta(there, site(there, [LONDON], ['carl']), prefix=calendar.prefix).start()
    mta.ctl('set', 'to paris', f'remote-port={there.port}', 'keep-order=true', 'schedule=always')
    wait_for(lambda: not mta.queue(), 'all mail has left')
    arrived = [message['mts-id'] for message in paris.wait_messages('carl', 3)]
    assert arrived == [was['queued'], before_step, after_step]
