# SPDX-License-Identifier: Apache-2.0
"""Each fault of faults.py sends exactly one notification and one resolution, both alone and while another
fault of the same program is open and acknowledged. All rows share one site of each form."""
import contextlib

import pytest

from harness.api import Api
from harness.mta import wait_for

from .conftest import EACH_FORM
from .faults import MATRIX, site_for_faults
from .time_lapse import DAY, HOUR, MINUTE

DURATION = HOUR  # of a fault after its notification; queued mail becomes late meanwhile
QUIET_TIME = 8 * MINUTE  # after a resolution
# Several timers may pass a fault on, and each needs a step of the clock, however short its interval is.
SHORT_STEPS = [20] * 15


@pytest.fixture(scope='module', params=EACH_FORM)
def shared_site(request, tmp_path_factory):
    with site_for_faults(request.param, tmp_path_factory.mktemp('site')) as site:
        yield site


@pytest.fixture(name='site')
def healthy_site(shared_site):
    site = shared_site
    if site.now() - site.service_host().get('/v1/status')['last-backup-ms'] / 1000 > DAY:
        site.service_host().shell('systemctl start x400-backup')
    if site.now() % DAY > 20 * HOUR:  # An AFTN outage over midnight opens a case, which is a second fault.
        site.advance_to((site.now() // DAY + 1) * DAY + 30 * MINUTE)  # after the day's first check
    site.expected_rules.clear()
    wait_without_alerts(site)  # An earlier row may have left a fault behind.
    yield site
    site.traffic.check()


class Pager:
    """What the operator has been told, with one entry for each alert in a notification."""

    def __init__(self, site):
        self.site, self.read = site, len(site.notifications())

    def unread(self):
        return [alert for one in self.site.notifications()[self.read:] for alert in one['matters']]

    def take(self, count, within, then):
        """Waits for that many entries, and then for any that should not come."""
        for _ in self.site.steps_to(self.site.now() + within, SHORT_STEPS):
            if len(self.unread()) >= count:
                break
        in_time = self.unread()
        self.site.advance_to(self.site.now() + then)
        entries, self.read = self.unread(), len(self.site.notifications())
        return in_time, entries


def wait_without_alerts(site):
    """Directly after a step, the console and the database have not yet reported at the new time."""
    wait_for(lambda: site.alerts() == [], 'no alert is left', every=0.2)


def states(entries):
    return sorted((entry['state'], entry['id']) for entry in entries)


@contextlib.contextmanager
def notified_once(site, pager, fault, duration):
    """Yields the IDs of the alerts. The fault is fixed even after a failure, for the sake of later rows."""
    objects = [name for name in fault.objects if name != 'MET' or site.has_second_gateways]
    site.expected_rules.add(fault.rule)
    story = fault.story(site)
    next(story)
    try:
        in_time, raised = pager.take(len(objects), fault.within, then=duration)
        assert [(entry['state'], entry['rule']) for entry in raised] == [('open', fault.rule)] * len(objects)
        assert all(any(name in entry['id'] for entry in in_time) for name in objects), states(in_time)
        yield [entry['id'] for entry in raised]
    finally:
        next(story, None)
        _, ended = pager.take(len(objects), HOUR, then=QUIET_TIME)
    assert states(ended) == sorted(('ended', entry['id']) for entry in raised)
    assert not [entry for entry in ended if 'closed' in entry]


@pytest.mark.parametrize('name', MATRIX)
def test_alone(site, name):
    with notified_once(site, Pager(site), MATRIX[name], DURATION):
        pass
    wait_without_alerts(site)


@pytest.mark.parametrize('name', MATRIX)
def test_beside_an_acknowledged_fault(site, name):
    def owners():
        return {alert['id']: alert.get('owner') for alert in site.alerts()}

    fault, pager = MATRIX[name], Pager(site)
    with notified_once(site, pager, MATRIX[fault.beside], duration=0) as [earlier]:
        Api(site.service_host()).post('/v1/attention', {'id': earlier, 'acknowledge': True, 'take': True})
        with notified_once(site, pager, fault, DURATION) as alerts:
            assert not any(owners()[alert] for alert in alerts)
        assert owners()[earlier]
    wait_without_alerts(site)
