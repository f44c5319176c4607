# SPDX-License-Identifier: Apache-2.0
"""A clock that is wrong for a while destroys nothing in any program, and expiry resumes by itself
(docs/guide/troubleshooting.md)."""
import pytest

from harness import journal
from harness.aftn import Message
from harness.amhs import outward
from harness.api import Api
from harness.drop import Drop, RemoteDrop
from harness.mta import Daemon, wait_for
from harness.site import Place, site
from upgrade.clock import Calendar

MINUTE, HOUR, DAY, YEAR = 60, 3600, 86400, 365 * 86400
MTA_AWAY, JUMPED, RESUMED = 20549, 20640, 20641


@pytest.fixture(name='calendar')
def calendar_fixture(tmp_path):
    return Calendar(tmp_path / 'calendar')


def jump(calendar, seconds, *daemons):
    before = [len(Daemon.events(daemon, JUMPED)) for daemon in daemons]
    calendar.jump(seconds)
    for daemon, count in zip(daemons, before, strict=True):
        daemon.wait_event(JUMPED, count + 1)


def let_the_hour_pass(calendar, daemon):
    before = len(Daemon.events(daemon, RESUMED))
    calendar.elapse(HOUR)
    daemon.wait_event(RESUMED, before + 1)


class London:
    """An MTA with an archive, whose partner never collects its mail."""

    def __init__(self, world, calendar):
        self.here, self.there, self.calendar = Place('london'), Place('paris'), calendar
        self.mta = world.mta(self.here, site(self.here, [(self.there, {'schedule': 'never'})],
                                             server={'archive': True}), prefix=calendar.prefix).start()

    def send(self):
        return self.mta.send(self.here.user('ann'), [self.there.user('bob')])

    def is_archived(self, mts_id):
        return any(entry['mts-id'] == mts_id for entry in self.mta.ctl('archive', 'list'))

    def has_kept(self, mts_id):
        is_queued = any(item['mts-id'] == mts_id for item in self.mta.queue())
        return is_queued and self.is_archived(mts_id) and not self.mta.reports('ann')

    def alert(self):
        return next((alert for alert in Api(self.mta).get('/v1/attention')
                     if alert['rule'] == 'clock-jump' and alert['level'] != 'solved'), None)


@pytest.fixture(name='london')
def london_fixture(world, calendar):
    return London(world, calendar)


def test_the_clock_is_a_year_ahead_for_a_night(london, calendar):
    calendar.elapse(HOUR + MINUTE)
    mts_id = london.send()
    calendar.jump(YEAR)
    alert = wait_for(london.alert, 'the alert')
    assert alert['severity'] == 'warning' and 'forward by 36' in alert['text']
    let_the_hour_pass(calendar, london.mta)
    calendar.elapse(14 * HOUR)
    wait_for(lambda: 'within 6 d' in london.alert()['text'], 'the morning')
    assert london.alert()['severity'] == 'warning' and london.has_kept(mts_id)
    calendar.jump(-YEAR)
    wait_for(lambda: 'back by 36' in london.alert()['text'], 'the second jump')
    let_the_hour_pass(calendar, london.mta)
    wait_for(lambda: not london.alert(), 'the alert clears')
    assert london.has_kept(mts_id)


def test_a_long_outage_counts_after_a_week(london, calendar):
    mts_id = london.send()
    london.mta.kill()
    calendar.jump(YEAR)
    london.mta.start()
    assert wait_for(london.alert, 'the alert')['severity'] == 'warning'
    london.mta.restart()
    calendar.elapse(6 * DAY)
    wait_for(lambda: london.alert()['severity'] == 'notice', 'the warning becomes a notice')
    assert london.has_kept(mts_id)
    calendar.elapse(DAY + HOUR)
    london.mta.wait_reports('ann', 1)
    wait_for(lambda: not london.alert(), 'the alert clears')
    wait_for(lambda: not london.is_archived(mts_id), 'the archive expires')


def test_a_reboot_raises_nothing_and_a_weekend_only_a_notice(london, calendar):
    london.send()
    calendar.jump(-5 * MINUTE)
    london.mta.stop()
    calendar.jump(20 * MINUTE)
    london.mta.start()
    assert not london.alert() and not london.mta.events(JUMPED)
    london.mta.stop()
    calendar.jump(64 * HOUR)
    london.mta.start()
    assert wait_for(london.alert, 'the notice')['severity'] == 'notice'


def test_mail_from_a_clock_that_was_behind_gets_its_whole_lifetime(london, calendar):
    london.mta.stop()
    calendar.jump(-YEAR)
    london.mta.start()
    mts_id = london.send()
    calendar.jump(YEAR)
    wait_for(lambda: 'forward' in london.alert()['text'], 'the correction')
    let_the_hour_pass(calendar, london.mta)
    calendar.elapse(6 * DAY)
    assert london.has_kept(mts_id)
    calendar.elapse(DAY)
    london.mta.wait_reports('ann', 1)
    assert london.is_archived(mts_id)


def receive_from_aftn(x, filed):
    x.centre.send(Message('INWARD', to=('IUTAMHAA',), filed=filed))
    x.centre.wait_taken()
    wait_for(lambda: [entry['open'] for entry in x.journal(f'{filed} BAAAFTAA')] == [False],
             'it is passed on')


def test_the_aftn_journal_waits_and_then_expires(circuit):
    x = circuit()
    receive_from_aftn(x, '020202')
    jump(x.calendar, YEAR, x.gateway)
    x.gateway.restart()
    let_the_hour_pass(x.calendar, x.gateway)
    x.calendar.elapse(14 * HOUR)
    assert wait_for(lambda: x.journal('020202 BAAAFTAA'), 'the entry is still listed')
    x.calendar.elapse(7 * DAY)
    wait_for(lambda: not journal.rows(x.gateway, "journal WHERE origin LIKE '020202%'"), 'it is deleted')


def test_an_aftn_journal_entry_from_a_clock_that_was_behind_is_kept(circuit):
    x = circuit()
    jump(x.calendar, -YEAR, x.gateway)
    receive_from_aftn(x, '020202')
    jump(x.calendar, YEAR, x.gateway)
    let_the_hour_pass(x.calendar, x.gateway)
    x.calendar.elapse(29 * DAY)
    assert wait_for(lambda: x.journal('020202 BAAAFTAA'), 'the entry is still listed')
    x.calendar.elapse(2 * DAY)
    wait_for(lambda: not journal.rows(x.gateway, "journal WHERE origin LIKE '020202%'"), 'it is deleted')


def test_a_clock_that_is_set_back_does_not_delay_the_alarm_for_distress(circuit):
    x = circuit()
    x.tester.file(outward('MAYDAY', 'SS'))
    x.centre.take()
    x.nothing_more()
    x.calendar.jump(-HOUR)
    wait_for(lambda: any(case['kind'] == 'unacknowledged' for case in x.cases()), 'the alarm')


def test_a_clock_that_is_set_back_does_not_delay_the_alarm_for_the_mta(circuit):
    x = circuit(node={'request-diversion': True})
    x.mta.stop()
    x.centre.send(Message('TEST'))
    wait_for(lambda: journal.rows(x.gateway, "journal WHERE origin LIKE '181030%'"), 'the gateway has it')
    x.calendar.jump(-HOUR)
    assert x.centre.texts()[0].startswith('SVC QSP RQ')
    x.calendar.jump(HOUR)
    x.mta.start()
    assert x.tester.messages() == [Message('TEST')]
    assert x.centre.texts()[0].startswith('SVC QSP CNL')
    assert len(x.gateway.events(MTA_AWAY)) == 1


@pytest.fixture(name='drop')
def drop_fixture(world, calendar):
    here = Place('london')
    drop = Drop(world.mta(here, site(here)).start(), 'ann', {'bob': here.user('bob')})
    drop.prefix = calendar.prefix
    return drop


def test_status_files_wait_and_then_expire(drop, calendar):
    drop.put('bob', 'order')
    with drop:
        wait_for(lambda: drop.states('bob') == ['delivered'], 'the report')
    calendar.jump(YEAR)
    with drop:
        drop.put('bob', 'proof-of-a-round')
        wait_for(lambda: drop.states('bob') == ['delivered'] * 2, 'both status files')
        let_the_hour_pass(calendar, drop)
        drop.put('bob', 'proof-of-another-round')
        wait_for(lambda: drop.states('bob') == ['delivered'] * 3, 'all status files')
        calendar.elapse(7 * DAY)
        wait_for(lambda: not drop.statuses('bob'), 'the status files expire')


def test_runs_from_a_timer_still_expire_status_files(drop, calendar):
    drop.put('bob', 'order')
    drop.once()
    calendar.jump(YEAR)
    assert drop.once().states('bob') == ['delivered']
    calendar.jump(4 * DAY)
    assert drop.once().states('bob') == ['delivered']
    calendar.jump(4 * DAY)
    assert drop.once().states('bob') == []


@pytest.mark.unrecorded('the clock jumps')
def test_x400drop_with_a_provider_warns_about_its_own_clock(office, calendar):
    address = office.start().address
    drop = RemoteDrop(office.mta, 'ann', {'werk': office.peer.user('tess')}, f'{address}:{office.port}')
    drop.prefix = [*calendar.prefix, *drop.prefix]
    with drop:
        wait_for(lambda: drop.run('status')[0] == 0, 'the first poll')
        jump(calendar, -YEAR, drop)
        wait_for(lambda: 'WARNING - the clock has jumped back' in drop.run('status')[1], 'the warning')
        let_the_hour_pass(calendar, drop)
        wait_for(lambda: drop.run('status')[0] == 0, 'the warning clears')
