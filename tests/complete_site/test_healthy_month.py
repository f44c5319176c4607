# SPDX-License-Identifier: Apache-2.0
"""A healthy site with ordinary habits loses no mail and sends no notification, except for the false alarms
that are listed here. month.py has the diary."""
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness.api import Api
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.site import Place, site as site_file
from upgrade.clock import Calendar

from .conftest import needs_site
from .month import DAY, FRIDAY, MINUTE, MONDAY, SATURDAY, SUNDAY, Month, subject_of

NOTIFY_TIMEOUT = 20
# The subject of each false alarm that x400d still raises, and the weekdays on which it is open. The first of
# them has the notification. A row must be removed when its alarm has been fixed.
FALSE_ALARMS = {
    'Internet': [FRIDAY],  # Postfix is stopped for a minute.
    'Oslo': [SATURDAY, SUNDAY, MONDAY],  # It does not collect its mail at weekends.
    'EDI': [SUNDAY, MONDAY],  # Saturday's invoice is collected on Monday.
}


def describe(notifications):
    return '\n'.join(f'{time.strftime("%a %d %H:%M", time.gmtime(n["time-ms"] / 1000))} {n["text"]}'
                     for n in notifications)


def raised(site):
    """The day and the subject of each alert that was notified."""
    return [(notification['time-ms'] // 1000 // DAY, subject_of(alert))
            for notification in site.notifications()
            for alert in notification['matters'] if alert['state'] == 'open']


def wait_for_notification(site, connector):
    """Notifications arrive in order, so this also waits for earlier ones that were still being delivered."""
    def find():
        site.step(MINUTE)
        return [n for n in site.notifications() if connector in n['subject'] and n['time-ms'] > since * 1000]

    since = site.now()
    return wait_for(find, 'a notification')[0]


def check_healthy(site, days):
    first_day = int(site.now() // DAY)
    site.live(days)
    print(describe(site.notifications()))
    print(f'{len(site.ledger.all())} messages, {site.health_checks} health checks')
    assert {(day, name) for day, name in site.unhealthy if day not in FALSE_ALARMS.get(name, ())} == set()
    site.traffic.check(unreachable=['Rome', 'Oslo'])
    assert all(item['arrival-ms'] > (site.now() - DAY) * 1000 for item in site.ctl('queue list')['items'])

    # The silence counts only if a real fault would still have been notified.
    site.shell('echo mistyped | x400ctl set Berne remote-mta-password')
    site.traffic['berne'].close()
    site.traffic['berne'].reopen()
    site.traffic.send('ann', 'berne')
    wait_for_notification(site, 'Berne')
    assert 'Berne' in map(subject_of, site.alerts())
    *false_alarms, _ = raised(site)
    assert sorted(false_alarms) == sorted((day, name) for day in range(first_day, first_day + days)
                                          for name, weekdays in FALSE_ALARMS.items()
                                          if site.weekday(day * DAY) == weekdays[0])


@needs_site()
def test_two_days(tmp_path):
    """Thursday and Friday have backups, syncs, a reboot and an upgrade of Postfix."""
    with Month(tmp_path) as site:
        check_healthy(site, 2)


@needs_site()
def test_a_month(tmp_path):
    with Month(tmp_path) as site:
        check_healthy(site, 30)


@needs_site()
def test_without_a_grace_period_the_first_night_notifies(tmp_path):
    with Month(tmp_path) as site:
        site.shell('x400ctl set --class server IUT-REGION alert-grace=0')
        site.live(4 / 24)
        wait_for(site.notifications, 'the delivery, which takes real time')
        first = describe(site.notifications()[:1])
        assert ' 03:0' in first and 'Berne' in first


def test_moving_the_clock_does_not_time_out_a_notification(world):
    """Otherwise the tests above could miss a notification on a slow host."""
    may_answer, here, calendar = threading.Event(), Place('london'), Calendar(world.directory / 'calendar')
    with Webhook(may_answer=may_answer) as hook, ThreadPoolExecutor() as pool:
        mta = world.mta(here, site_file(here), prefix=[*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1'])
        outcome = pool.submit(Api(notify_by(mta, webhook=hook.url).start()).post, '/v1/notifications/test')
        try:
            hook.wait(1)
            calendar.advance(NOTIFY_TIMEOUT + 1)
        finally:
            may_answer.set()
        assert [channel.get('error') for channel in outcome.result()] == [None]
