# SPDX-License-Identifier: Apache-2.0
"""The shift report agrees with what the test has done, and with the lists behind Overview's cards."""
import csv
import datetime

import pytest

from harness.api import Api
from harness.drop import Drop
from harness.mta import wait_for
from harness.site import Place, site
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

MINUTE, HOUR, DAY = 60, 3600, 86400
ALERT_RAISED, ALERT_ENDED, CANNOT_CONNECT, BOUNCED_BY_OPERATOR = 20190, 20191, 289, 20043
STARTED, ENTRY_DELETED = 9298, 20207


class Office:
    """london, whose clock the test moves, and its partner paris."""

    def __init__(self, world):
        here, there = Place('london'), Place('paris')
        self.calendar = Calendar(world.directory / 'calendar')
        prefix = [*self.calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']
        self.mta = world.mta(here, site(here, [there]), prefix=prefix).start()
        self.paris = world.mta(there, site(there, [here]), prefix=prefix).start()
        self.api = Api(self.mta)

    def send(self, to, user, count=1):
        for _ in range(count):
            self.mta.send(self.mta.place.user('ann'), [to.place.user(user)])

    def wait(self, seconds):
        """Returns the new time. Reading the series makes x400d count what has happened so far."""
        self.api.get('/v1/series')
        self.calendar.advance(seconds)
        self.api.get('/v1/series')
        self.api.get('/v1/attention')
        return int(self.calendar.now()) * 1000

    def next_minute(self):
        return self.wait(MINUTE - self.calendar.now() % MINUTE) // 60000 * 60000

    def report(self, **period):
        return self.api.get('/v1/shift-report', **period)

    def figures(self, **period):
        return {figure['name']: figure['value'] for figure in self.report(**period)['figures']}

    def lines(self, name, **period):
        return next(part['lines'] for part in self.report(**period)['parts'] if part['name'] == name)

    def outages(self, **period):
        return [line['note'] for line in self.lines('alerts', **period) if 'be reached' in line['text']]

    def wait_stored(self, number, count=1):
        wait_for(lambda: len(self.api.get('/v1/events/search', filter=f'number:{number}')['items']) >= count,
                 f'event {number}')

    def open_alert(self, rule):
        return wait_for(lambda: next((alert for alert in self.api.get('/v1/attention')
                                      if alert['rule'] == rule and alert['level'] != 'solved'), None), rule)

    def listed(self, step, since_ms):
        since = datetime.datetime.fromtimestamp(since_ms / 1000, datetime.timezone.utc)
        return self.api.get('/v1/track/search', filter=f'when:{step} since:{since:%FT%TZ}')['items']


@pytest.fixture
def office(world):
    return Office(world)


def test_the_figures_are_those_of_the_mail(office):
    london, paris = office.mta, office.paris
    london.ctl('connector', 'pause', 'to paris')
    office.send(paris, 'bob', 3)
    start = office.wait(20 * MINUTE) // 60000 * 60000
    london.ctl('queue', 'return', '--all', '--yes')
    london.ctl('connector', 'resume', 'to paris')
    office.send(paris, 'nobody', 7)
    office.send(paris, 'bob', 4)
    office.send(london, 'nobody', 2)
    office.send(london, 'bob', 5)
    paris.wait_messages('bob', 4)
    wait_for(lambda: len(office.listed('bounced', start)) == 12, 'the list has old and new mail')
    london.wait_idle()
    paris.wait_idle()
    end = office.next_minute()
    office.send(london, 'bob')
    london.wait_messages('bob', 6)

    figures = office.figures(**{'from': start, 'to': end})
    [partner] = office.api.get('/v1/traffic')['partners']
    assert figures == {'received': partner['received'], 'submitted': 18, 'sent': 11, 'delivered': 5,
                       'not-delivered': 12, 'bounced-here': 5, 'bounced-at-partners': 7,
                       'most-queued': figures['most-queued']}
    assert partner['bounced'] == 7 and figures['most-queued'] >= 3
    assert office.figures(**{'from': end})['delivered'] == 1
    assert len(office.listed('delivered', start)) == 6 and len(office.listed('delivered', end)) == 1
    assert not office.listed('bounced', end)
    cards = office.api.get('/v1/series', **{'from': start})['counts']
    assert (sum(cards['non-delivered']), sum(cards['bounced']), sum(cards['delivered'])) == (5, 7, 6)

    assert office.figures(**{'from': end - 7 * DAY * 1000, 'to': end})['delivered'] == 5
    london.restart()
    assert office.figures(**{'from': start, 'to': end}) == figures
    office.wait(40 * DAY)
    old = office.report(**{'from': start})
    assert old['from-ms'] % (HOUR * 1000) == 0 and '30 days' in old['caveat']
    assert office.figures(**{'from': start})['not-delivered'] == 12


def test_collected_mail_is_no_operator_action_and_a_restart_no_upgrade(world):
    here = Place('london')
    mta = world.mta(here, site(here, [])).start()
    mta.restart()
    drop = Drop(mta, 'ann', {'bob': here.user('bob')})
    for _ in range(2):
        mta.send('bob', [here.user('ann')])
    mta.wait_idle()
    deleted, _ = (entry['id'] for entry in mta.messages('ann'))
    mta.ctl('mailbox', 'delete', 'ann', deleted)
    drop.once()
    api = Api(mta)
    wait_for(lambda: len(api.get('/v1/events/search', filter=f'number:{ENTRY_DELETED}')['items']) == 2,
             'both deletions are stored')
    report = api.get('/v1/shift-report')
    [actions] = [part['lines'] for part in report['parts'] if part['name'] == 'actions']
    [line] = [line for line in actions if 'delet' in line['text']]
    assert str(deleted) in line['text'] and not line['note'] and 'caveat' not in report


def test_an_alert_is_in_every_period_in_which_it_was_open(office):
    before = office.next_minute()
    office.next_minute()
    office.paris.stop()
    office.send(office.paris, 'bob')
    office.open_alert('cannot-open')
    period = {'from': office.wait(10 * MINUTE), 'to': office.wait(10 * MINUTE)}
    assert office.outages(**period) == ['unresolved']

    office.wait(10 * MINUTE)
    office.paris.start()
    office.mta.ctl('connector', 'open', 'to paris')
    office.paris.wait_messages('bob', 1)
    wait_for(lambda: office.outages(**period) == ['lasted 30 min'], 'the end, before it is logged')
    after = office.wait(5 * MINUTE)
    office.wait_stored(ALERT_ENDED)
    assert office.outages(**period) == office.outages() == ['lasted 30 min']
    assert not office.outages(**{'from': after})
    assert not office.outages(**{'from': before, 'to': before + 60000})


def test_an_alert_that_a_crash_has_ended(office):
    office.paris.stop()
    office.send(office.paris, 'bob')
    office.open_alert('cannot-open')
    period = {'from': office.wait(5 * MINUTE), 'to': office.wait(5 * MINUTE)}
    office.wait_stored(ALERT_RAISED)
    office.mta.kill()
    office.paris.start()
    office.mta.start()
    office.paris.wait_messages('bob', 1)
    office.wait_stored(STARTED, 2)
    # The new process may review its alerts before it has connected. The outage then outlasts the restart.
    events = office.mta.events(STARTED, ALERT_RAISED)
    restart = max(n for n, event in enumerate(events) if event['number'] == STARTED)
    is_raised_again = any('be reached' in event['text'] for event in events[restart:])
    expected = ['lasted 10 min' if is_raised_again else 'until the restart']
    wait_for(lambda: office.outages(**period) == expected, f'the outage is shown as {expected}')


def test_what_operators_did(office):
    london = office.mta
    office.paris.stop()
    office.send(office.paris, 'bob', 4)
    alerts = [office.open_alert('cannot-open'), office.open_alert('events')]
    for alert in alerts:
        office.api.post('/v1/attention', {'id': alert['id'], 'acknowledge': True, 'comment': '=Known'})
    london.ctl('connector', 'disable', 'to paris')
    london.ctl('queue', 'delete', london.queue()[0]['item'], '--yes')
    london.ctl('queue', 'return', '--all', '--yes')
    for _ in range(40):
        office.api.get('/v1/track/search', subjects='true')
        office.api.get('/v1/archive', filter='x')
    office.wait_stored(BOUNCED_BY_OPERATOR, 3)

    actions = [(line['text'], line['note']) for line in office.lines('actions')]
    assert not [text for text, _ in actions if 'search' in text]
    assert [note for text, note in actions if 'bounced from' in text] == ['and 2 more']
    assert [note for text, note in actions if 'deleted from' in text] == ['']
    comments = office.lines('comments')
    assert [line['text'] for line in comments] == ['=Known', '=Known']
    assert {line['note'] for line in comments} == {alert['headline'] for alert in alerts}
    assert any(line['subject'].startswith(f'{CANNOT_CONNECT} ×') for line in office.lines('warnings'))

    assert 'last 400 days' in london.run('shift-report', '--since', '2020-01-01')[2]
    report = london.ctl('shift-report')
    rows = list(csv.DictReader(london.run('shift-report', '--csv')[1].lstrip('\ufeff').splitlines()))
    assert [(row['subject'], int(row['text'])) for row in rows if row['part'] == 'Traffic'] == [
        (figure['title'], figure['value']) for figure in report['figures']]
    assert [row['text'] for row in rows if row['part'] == 'Comments'] == ["'=Known", "'=Known"]
    shown = london.run('--brief', 'shift-report')[1]
    assert 'Bounced here           3\n' in shown and shown.count('=Known') == 2
