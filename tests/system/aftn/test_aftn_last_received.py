# SPDX-License-Identifier: Apache-2.0
"""Outages of a connected circuit without ACK, which only the channel procedures of Annex 10 reveal."""
import re

import pytest

from aftn.test_aftn_answers import SPARE
from aftn.test_half_working_circuits import LONGEST, PATIENCE, Site
from harness.aftn import CHECK, Message, service
from harness.mta import wait_for

MINUTE = 60
REPORTS = {'missed-check': service('SVC MIS CH 1020 LR IBA0001'),
           'totals': service('SVC LR IBA0001 LS BIA0001'),
           'check': Message('CH LR IBA0001', to=())}


def lose_plans(site, count):
    """One plan arrives. Then the line discards everything, until repair() is called."""
    centre = site.x.centre
    site.wait_arrival(site.send())
    site.discarded = []
    centre.keep = site.discarded.append
    lost = [site.send() for _ in range(count)]
    wait_for(lambda: len(site.discarded) == count, 'the plans are lost')
    site.wait_reports()
    return lost


def repair(site):
    del site.x.centre.keep
    site.x.centre.recovers = True


def say(x, message, number=None):
    def count():
        return len(x.journal('number:BIA', gateway='G1'))
    before = count()
    x.centre.send(message, number)
    wait_for(lambda: count() > before, 'the gateway has processed it')


def cases(x, kind='not-received'):
    return [case for case in x.ask('/v1/aftn/cases', gateway='G1')['items'] if case['kind'] == kind]


def listed(x, kind='not-received'):
    [case] = wait_for(lambda: cases(x, kind), 'the case')
    return [int(number) for number in re.findall(r'IBA(\d+)', case['text'].partition('repeated:')[2])]


def act(x, action, kind='not-received'):
    x.mta.ctl('aftn', 'act', cases(x, kind)[0]['case'], action, '--gateway', 'G1')


def expect_diversion(site):
    wait_for(lambda: 'avoided' in str(site.x.mta.ctl('route', 'BAAAFTAA')), 'routing knows', every=0.2)
    assert site.status()['state'] == 'blocked'
    site.wait_arrival(site.send(), site.x.second_centre)


@pytest.mark.parametrize('report', REPORTS)
def test_an_overdue_number_diverts_mail_until_the_centre_receives(circuit, report):
    site = Site(x := circuit('plain', second=SPARE))
    lost = lose_plans(site, 3)
    x.calendar.advance(5 * MINUTE)
    say(x, REPORTS[report])
    assert listed(x) == [2, 3, 4]
    expect_diversion(site)
    x.gateway.kill()
    x.gateway.start()
    site.wait_connection(2)
    say(x, REPORTS['check'])
    act(x, 'confirm')
    assert listed(x) == [2, 3, 4]
    expect_diversion(site)

    repair(site)
    act(x, 'again')  # The centre notices the gap, and requests the same messages.
    site.wait_recovery()
    x.centre.wait_taken()
    say(x, CHECK)
    wait_for(lambda: site.send() and len(site.arrived()) > 4, 'mail returns to the circuit', every=0.5)
    assert [name for name in site.arrived() if name in lost] == lost and not cases(x)


def test_silence_diverts_mail_until_the_centre_is_heard(circuit):
    site = Site(x := circuit('plain', second=SPARE))
    site.reconfigure({'check-interval': 1200})
    site.wait_arrival(site.send())
    say(x, CHECK)
    lost = lose_plans(site, 2)
    x.calendar.advance(23 * MINUTE)
    assert listed(x, 'silence') == [2, 3, 4]
    x.gateway.restart()
    site.wait_connection(3)
    wait_for(lambda: site.status()['state'] != 'stopped', 'the new gateway has reported to x400d')
    expect_diversion(site)
    act(x, 'divert', 'silence')
    for plan in lost:
        site.wait_arrival(plan, x.second_centre)
    say(x, CHECK)
    site.wait_recovery()


def test_a_centre_that_has_never_sent_checks_keeps_its_mail(circuit):
    site = Site(x := circuit('plain', second=SPARE))
    site.reconfigure({'check-interval': 1200})
    site.wait_arrival(site.send())
    x.calendar.advance(23 * MINUTE)
    [case] = wait_for(lambda: cases(x, 'silence'), 'the case')
    assert 'IBA0001' not in case['text']
    act(x, 'confirm', 'silence')
    site.wait_arrival(site.send())
    site.wait_reports()
    assert site.status()['state'] == 'running' and not site.is_on_probation()


@pytest.mark.parametrize('is_line_dead', [True, False], ids=['dead', 'quiet'])
def test_silence_before_the_first_check_diverts_mail_unless_the_centre_often_pauses(circuit, is_line_dead):
    site = Site(x := circuit('plain', second=SPARE))
    site.reconfigure({'check-interval': 1200})
    say(x, Message('INWARD 1'))
    x.calendar.advance(23 * MINUTE)
    expect_diversion(site)
    say(x, Message('INWARD 2'), 3 if is_line_dead else 2)
    site.wait_recovery()
    wait_for(lambda: not cases(x, 'silence'), 'the first case is closed')
    x.calendar.advance(23 * MINUTE)
    wait_for(lambda: cases(x, 'silence'), 'the second case')
    if is_line_dead:
        expect_diversion(site)
    else:
        assert sum('set check-interval' in case['text'] for case in cases(x, 'silence')) == 1
        site.wait_arrival(site.send())


def begin_outage(circuit, kind):
    """Returns the site, and the plans that were lost as numbers 2 and 3."""
    site = Site(x := circuit('plain', node={'check-interval': 1200}))
    say(x, CHECK)
    lost = lose_plans(site, 2)
    if kind == 'silence':
        x.calendar.advance(23 * MINUTE)
        wait_for(lambda: 'MIS CH' in str(site.discarded), 'the gateway complains')
    else:
        x.calendar.advance(5 * MINUTE)
        say(x, REPORTS['check'])
    assert listed(x, kind)[-2:] == [2, 3]
    return site, lost


@pytest.mark.parametrize('kind, action', [('silence', 'give-up'), ('not-received', 'again')])
def test_losses_after_a_case_was_closed_get_a_new_case(circuit, kind, action):
    site, lost = begin_outage(circuit, kind)
    x = site.x
    act(x, action, kind)
    later = [site.send(), *(lost if action == 'again' else [])]
    wait_for(lambda: str(site.discarded).count('PLAN') == len(lost + later), 'they are lost too')
    site.wait_reports()
    wait_for(lambda: len(listed(x, 'in-doubt')) == len(later), 'they are listed while the outage lasts')
    del x.centre.keep  # This centre requests no missing numbers.
    x.calendar.advance(41 * MINUTE)
    say(x, CHECK)
    site.wait_recovery()
    path = f'/v1/aftn/cases/{cases(x, "in-doubt")[0]["case"]}'
    wait_for(lambda: x.ask(path, gateway='G1')['actions'][0]['action'] == 'again', 'the gateway offers it')
    assert len(listed(x, 'in-doubt')) == len(later)
    act(x, 'again', 'in-doubt')
    wait_for(lambda: sorted(site.arrived()[1:]) == sorted(later), 'they are repeated')


@pytest.mark.parametrize('report', [REPORTS['check'], service('SVC QTA RPT IBA0001')], ids=['LR', 'RPT'])
def test_a_number_from_before_the_silence_leaves_the_lost_messages_listed(circuit, report):
    site, _ = begin_outage(circuit, 'silence')
    say(site.x, report)
    assert listed(site.x, 'silence')[-2:] == [2, 3]


@pytest.mark.parametrize('action', ['divert', 'give-up', 'confirm'])
def test_an_operators_message_that_a_probation_may_have_lost_raises_an_alarm(circuit, action):
    site = Site(x := circuit('plain', second=SPARE))
    x.second.stop()
    plans = [site.send(), site.send()]
    site.wait_reports()

    def resend(number):
        x.mta.ctl('aftn', 'again', '--filter', f'number:IBA{number:04}', '--gateway', 'G1', '--force')
        wait_for(lambda: site.arrived() == plans + plans[:number], 'the copy is sent')
        wait_for(lambda: not x.ask('/v1/aftn/journal', gateway='G1')['items'][0]['open'], 'it is confirmed')

    site.begin_probation()
    resend(1)
    assert not cases(x, 'in-doubt')
    site.drop_connection()
    assert listed(x, 'in-doubt') == [3]
    act(x, 'confirm', 'in-doubt')

    resend(2)
    x.gateway.kill()
    x.centre.close()
    x.gateway.start()
    wait_for(lambda: listed(x, 'in-doubt') == [3, 4], 'one case lists both', PATIENCE)
    if action == 'divert':
        x.second.start()
        site.wait_arrival(site.send(), x.second_centre)
    act(x, action, 'in-doubt')
    if action == 'divert':
        wait_for(lambda: set(plans) < set(site.arrived(x.second_centre)), 'the alternate carries both')
        site.wait_reports()
        x.second.stop()

    x.centre.open()
    wait_for(lambda: x.centre.connection, 'the gateway reconnects')
    say(x, CHECK)
    site.wait_recovery()
    site.wait_arrival(site.send())
    expected = plans * (3 if action == 'confirm' else 2)
    wait_for(lambda: [name for name in site.arrived() if name in plans] == expected, 'the repetitions')
    assert not cases(x, 'in-doubt')


def test_messages_that_were_lost_before_midnight_are_listed_and_repeated(circuit):
    site = Site(x := circuit('plain'))
    for _ in range(5):
        say(x, CHECK)
    lost = lose_plans(site, 2)
    x.calendar.advance(10 * MINUTE)
    x.calendar.advance_to(0, 4)
    repair(site)
    x.centre.expected = 1
    today = [site.send() for _ in range(4)]
    site.wait_arrival(today[-1])
    say(x, service('SVC LR IBA0001 LS BIA0005'), 1)
    assert listed(x) == [2, 3]
    act(x, 'again')
    site.wait_arrival(lost[-1])
    assert site.arrived()[1:] == today + lost
    wait_for(site.is_on_probation, 'nothing shows yet that the centre receives')
    x.calendar.advance(41 * MINUTE)
    wait_for(lambda: not site.is_on_probation(), 'the centre has stopped complaining')


def test_an_outage_that_the_totals_reveal_may_continue_after_midnight(circuit):
    site = Site(x := circuit('plain'))
    for _ in range(5):
        say(x, CHECK)
    lose_plans(site, 2)
    x.calendar.advance(10 * MINUTE)
    x.calendar.advance_to(0, 4)
    say(x, service('SVC LR IBA0001 LS BIA0005'), 1)
    act(x, 'again')
    site.send()
    site.wait_reports()
    x.calendar.advance(20 * MINUTE)
    say(x, Message('CH LR IBA0000', to=()), 2)
    wait_for(lambda: listed(x) == [1, 2, 3], "today's losses are listed")


def test_messages_that_the_centre_requests_leave_the_list(circuit):
    site = Site(x := circuit('plain'))
    lost = lose_plans(site, 2)
    x.calendar.advance(5 * MINUTE)
    say(x, REPORTS['check'])
    assert listed(x) == [2, 3]
    repair(site)
    site.send()  # Without an alternate, mail still takes the circuit.
    site.wait_arrival(lost[-1])
    wait_for(lambda: not x.cases(), 'the alarm ends with its list')


def test_a_backlog_on_a_slow_line_raises_nothing_until_it_stops_moving(circuit):
    """Each message needs a minute at 300 baud."""
    site = Site(x := circuit('plain'))
    for _ in range(40):
        site.send(lines=LONGEST)
    site.wait_reports()
    for received in 10, 20:
        x.calendar.advance(10 * MINUTE)
        say(x, service(f'SVC MIS CH 1020 LR IBA{received:04}'))
    say(x, Message('CH LR IBA0035', to=()))
    assert not x.cases() and not site.is_on_probation()
    x.calendar.advance(4 * MINUTE)
    say(x, Message('CH LR IBA0035', to=()))
    assert listed(x) == [36, 37, 38, 39, 40]


def test_a_complete_day_and_another_stations_report_raise_nothing(circuit):
    site = Site(x := circuit('plain'))
    for _ in range(3):
        site.wait_arrival(site.send())
        say(x, CHECK)
    x.calendar.advance(10 * MINUTE)
    say(x, Message('SVC MIS CH 1020 LR IBA0001'))
    wait_for(lambda: x.centre.checks, 'it is answered with number 4')
    x.calendar.advance_to(0, 1)
    for _ in range(6):
        site.wait_arrival(site.send())
    x.calendar.advance(10 * MINUTE)
    say(x, service('SVC LR IBA0004 LS BIA0004'), 1)
    say(x, Message('CH LR IBA0006', to=()))
    assert not x.cases() and not site.is_on_probation()
