# SPDX-License-Identifier: Apache-2.0
"""With working days, a weekend raises no alert about collection or silence, except for air traffic."""
import time

import pytest

from harness.api import Api
from harness.mta import CtlError, wait_for
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

HOUR, DAY = 3600, 86400
THURSDAY, FRIDAY, SATURDAY, SUNDAY, MONDAY = range(5)
COLLECTS = 'schedule=remote-initiated', 'two-way-alternate=true'


class Site:
    """Works from Monday to Friday, and starts on a Thursday at midnight."""

    def __init__(self, office):
        self.office, self.calendar = office, Calendar(office.world.directory / 'calendar')
        self.calendar.advance(-time.time() % (7 * DAY))  # 1970 began on a Thursday.
        self.began = self.calendar.now()
        objects = {office.here.server: {'working-days': 'Mon-Fri'}, office.mailbox('ann'): {'access': 'none'}}
        self.mta = office.start(objects, prefix=[*self.calendar.prefix, 'TZ=UTC']).mta

    def rules(self):
        return {a['rule'] for a in Api(self.mta).get('/v1/attention')
                if a.get('severity') in ('warning', 'critical')}

    def expect(self, day, hour, *rules):
        """Some alerts come from periodic tasks, so these get several rounds."""
        self.calendar.elapse(self.began + day * DAY + hour * HOUR - self.calendar.now())
        for _ in range(5):
            self.calendar.elapse(31)
            assert self.rules() <= set(rules)
        wait_for(lambda: self.calendar.elapse(1) or self.rules() == set(rules), f'the alerts {rules}')

    def send(self, *options):
        self.mta.send(self.office.user('ann'), [self.office.peer.user('tess')], 'order', 'x', *options)

    def connect(self):
        peer = self.office.peer
        with peer.client() as client:
            client.bind(peer.place.name, peer.place.password)
            client.release()


@pytest.fixture
def s(office):
    return Site(office)


def mail_for_a_mailbox(s):
    s.mta.ctl('set', 'bob', 'access=p3')
    s.office.arrive('bob')


def mail_for_a_partner(s):
    s.mta.ctl('set', 'to paris', *COLLECTS)
    s.send()


def an_awaited_report(s):
    s.send('--report', 'delivery')
    s.mta.wait_idle()
    s.mta.ctl('set', 'to paris', *COLLECTS)


def a_limit_for_silence(s):
    """A background task records when the silence began. The first alert shows that it has done so."""
    s.mta.ctl('set', 'to paris', 'silence-alarm=1')
    wait_for(lambda: s.calendar.elapse(2) or s.rules(), 'the silence has begun')
    s.mta.ctl('set', 'to paris', 'silence-alarm=24h')


WAITS = {'uncollected': mail_for_a_mailbox, 'late-normal': mail_for_a_partner,
         'report-overdue': an_awaited_report, 'partner-silent': a_limit_for_silence}


@pytest.mark.parametrize('rule', WAITS)
def test_the_weekend_does_not_count(s, rule):
    s.expect(FRIDAY, 9)
    WAITS[rule](s)
    for day, hour in (FRIDAY, 12), (SATURDAY, 15), (SUNDAY, 23), (MONDAY, 8):
        s.expect(day, hour)
    s.expect(MONDAY, 11, rule)


@pytest.mark.parametrize('rule', WAITS)
def test_fridays_alert_stays_open(s, rule):
    WAITS[rule](s)
    s.expect(THURSDAY, 1)
    for day in FRIDAY, SATURDAY, SUNDAY:
        s.expect(day, 12, rule)


def test_a_partner_that_skipped_an_idle_friday_is_missed_on_monday(s):
    s.connect()
    s.expect(SATURDAY, 9)
    mail_for_a_partner(s)
    s.expect(SUNDAY, 23)
    s.expect(MONDAY, 1, 'late-normal')


def test_expiry_does_not_wait_for_monday(s):
    s.mta.ctl('set', 'to paris', *COLLECTS)
    s.expect(FRIDAY, 9)
    s.send('--priority', 'urgent')
    s.expect(SATURDAY, 23)
    s.expect(SUNDAY, 6, 'expiring')


def test_an_air_traffic_link_has_no_weekend(s):
    s.expect(SATURDAY, 1)
    s.mta.ctl('set', 'to paris', 'address-spaces+=A=ICAO; C=XX')
    a_limit_for_silence(s)
    s.expect(SUNDAY, 12, 'partner-silent')


def test_times_of_day_are_rejected(s):
    with pytest.raises(CtlError, match='expected days without times'):
        s.mta.ctl('set', s.office.here.server, 'working-days=mon-fri 08:00-18:00')
