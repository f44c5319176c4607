# SPDX-License-Identifier: Apache-2.0
"""A line that returns the gateway's own output, as during a carrier's loop test."""
import re

import pytest

from aftn.test_aftn_answers import SPARE
from aftn.test_aftn_last_received import MINUTE, act, cases, say
from aftn.test_half_working_circuits import LONGEST, PATIENCE, PROBATION, Site
from harness.aftn import CHECK, GATEWAY, ITA2, Message
from harness.mta import wait_for

SAME_LETTERS = 'IBA', 'IBA'


class Loop:
    """Cuts the centre off, and returns every frame until end() is called."""

    def __init__(self, x, garble=bytes):
        self.x, self.garble, self.frames, self.is_closed = x, garble, [], True
        self.keep, self.ack = x.centre.keep, x.centre.ack
        x.centre.keep, x.centre.ack = self.carry, False

    def carry(self, frame):
        is_line_test = re.match(rf'(\x01|ZCZC )QJH {GATEWAY}\r', frame.decode())
        if self.is_closed:
            self.frames.append(frame)
            self.x.centre.connection.sendall(self.garble(frame))
        elif not is_line_test:
            return self.keep(frame)
        return None

    def end(self):
        self.is_closed, self.x.centre.ack = False, self.ack

    def line_tests(self):
        return sum(b'QJH' in frame for frame in self.frames)

    def hasten(self, condition, what):
        def is_met():
            self.x.calendar.elapse(1)
            return condition()
        wait_for(is_met, what, PATIENCE, 0.3)


def wait_alarm(site):
    [case] = wait_for(lambda: cases(site.x, 'looped-line'), 'the alarm')
    assert case['alarm']
    wait_for(lambda: site.status()['state'] == 'blocked', 'the health status follows')
    wait_for(lambda: 'looped back' in site.x.mta.run('--brief', 'aftn', 'status')[1], 'the status says why')


def kinds_of_cases(x):
    return [case['kind'] for case in x.ask('/v1/aftn/cases', gateway='G1')['items']]


@pytest.mark.parametrize('letters, garble', [
    (('BIA', 'IBA'), bytes), (SAME_LETTERS, bytes),
    (SAME_LETTERS, lambda frame: frame.replace(b'AAAAMHAA', b'AAAA?HAA'))], ids=['own', 'same', 'garbled'])
def test_an_echo_is_no_acknowledgement(circuit, letters, garble):
    site = Site(x := circuit('ack', letters=letters, node={'ack-timeout': 3}))
    loop = Loop(x, garble)
    plan = site.send()
    wait_alarm(site)
    loop.hasten(lambda: len(loop.frames) >= 4, 'the message is repeated, and a test follows')
    assert not [frame for frame in loop.frames if frame.startswith(b'\x01\x06')]
    assert not x.tester.received and kinds_of_cases(x) == ['looped-line']
    loop.end()
    loop.hasten(site.reported, 'the centre acknowledges the message')
    loop.hasten(lambda: site.status()['state'] == 'running', 'the outage ends')
    assert site.arrived() == [plan]
    site.wait_reports()


@pytest.mark.parametrize('options', [{}, {'letters': SAME_LETTERS, 'form': ITA2, 'digits': 3}],
                         ids=['own', 'same'])
def test_without_ack_mail_is_queued_until_a_line_test_does_not_return(circuit, options):
    site = Site(x := circuit('plain', **options))
    before = site.send()
    site.wait_arrival(before)
    x.calendar.advance(MINUTE)
    loop = Loop(x)
    lost = site.send()
    wait_alarm(site)
    x.gateway.kill()
    x.gateway.start()
    held = [site.send('SS'), site.send(), site.send()]
    loop.hasten(lambda: loop.line_tests() >= 2, 'the line is tested')
    assert len(loop.frames) == 1 + loop.line_tests()
    assert set(site.reported()) == {before, lost} and len(x.journal('action:echo')) == 1
    assert kinds_of_cases(x) == ['looped-line']
    loop.end()
    loop.hasten(lambda: len(site.arrived()) == 1 + len(held), 'the queued mail arrives')
    site.wait_recovery()
    act(x, 'again', 'looped-line')
    site.wait_arrival(lost)
    site.wait_reports()
    assert sorted(site.arrived()) == list(site.names.values())


def test_the_echo_of_a_check_diverts_mail_and_lists_what_a_dead_line_lost_before(circuit):
    site = Site(x := circuit('plain', second=SPARE))
    site.reconfigure({'check-interval': 1200})
    say(x, CHECK)
    discarded = []
    x.centre.keep = discarded.append
    lost = site.send()
    site.wait_reports()
    wait_for(lambda: b'PLAN' in b''.join(discarded), 'the plan is lost')
    del x.centre.keep
    loop = Loop(x)
    x.calendar.advance(20 * MINUTE)
    wait_alarm(site)
    site.wait_arrival(site.send(), x.second_centre)
    x.calendar.advance(45 * MINUTE)
    loop.hasten(loop.line_tests, 'the line is tested')
    assert kinds_of_cases(x) == ['looped-line']
    act(x, 'divert', 'looped-line')
    site.wait_arrival(lost, x.second_centre)


def test_a_message_that_the_loop_has_cut_in_half_is_listed(circuit):
    site = Site(x := circuit('plain'))
    Loop(x, lambda frame: frame[len(frame) // 2:] if b'PLAN 0000' in frame else frame)
    site.send(lines=LONGEST)
    site.send()
    wait_alarm(site)
    [case] = cases(x, 'looped-line')
    assert re.findall(r'IBA\d+', case['text']) == ['IBA0001', 'IBA0002']


def test_distress_that_a_probation_sent_into_the_loop_is_repeated(circuit):
    site = Site(x := circuit('plain'))
    site.begin_probation()
    loop = Loop(x)
    distress = site.send('SS')
    wait_alarm(site)
    assert not site.reported()
    loop.end()
    loop.hasten(site.reported, 'the message is reported')
    assert site.arrived() == [distress]


def test_a_probation_does_not_end_during_a_loop(circuit):
    site = Site(x := circuit('plain', second=SPARE))
    site.begin_probation()
    loop = Loop(x)
    x.mta.ctl('aftn', 'write', '--to', 'BAAAFTAA', '--priority', 'SS', '--text', 'PLAN HELP', '--force',
              '--gateway', 'G1')
    wait_alarm(site)
    wait_for(lambda: cases(x, 'in-doubt'), 'the message is listed')
    loop.hasten(loop.line_tests, 'the line is tested')
    x.calendar.elapse(PROBATION)
    loop.hasten(lambda: loop.line_tests() >= 3, 'the connection has outlasted a probation')
    assert site.is_on_probation()
    act(x, 'divert', 'in-doubt')
    site.wait_arrival('PLAN HELP', x.second_centre)
    loop.end()
    loop.hasten(lambda: not site.is_on_probation(), 'the probation ends after the loop')


@pytest.mark.parametrize('kind', ['looped-line', 'silence'])
def test_the_message_in_progress_is_listed_after_the_first_case_is_closed(circuit, kind):
    site = Site(x := circuit('plain', second=SPARE, node={'line-speed': 300}))
    loop = Loop(x, lambda frame: b'')
    if kind == 'silence':
        site.reconfigure({'check-interval': 1200})
        say(x, CHECK)
    site.send()
    site.send(lines=LONGEST)
    loop.hasten(lambda: b'PLAN 0001' in b''.join(loop.frames), 'the long message is in progress')
    if kind == 'silence':
        x.calendar.jump(25 * MINUTE)
        wait_for(lambda: cases(x, kind), 'the silence')
    x.centre.connection.sendall(loop.frames[0])
    loop.garble = bytes
    wait_alarm(site)
    act(x, 'divert', kind)
    loop.hasten(lambda: cases(x, 'in-doubt'), 'a new case lists the long message')
    act(x, 'divert', 'in-doubt')
    wait_for(lambda: site.arrived(x.second_centre) == list(site.names.values()), 'both arrive')


def test_a_loop_ends_while_the_centre_sends_a_backlog(circuit):
    site = Site(x := circuit('plain'))
    loop = Loop(x)
    site.send()
    wait_alarm(site)
    loop.end()
    distress = site.send('SS')
    x.centre.send(Message('FIRST'))
    x.centre.connection.sendall(b'\x01BIA0002\r\nFF IUTAMHAA\r\n181100 BAAAFTAA\r\n\x02')

    def has_arrived_during_long_message():
        x.centre.connection.sendall(b'WX\r\n')
        return distress in site.arrived()
    loop.hasten(has_arrived_during_long_message, 'distress arrives')


def test_an_echo_without_a_heading(circuit):
    site = Site(x := circuit('plain', node={'digits': 0}))
    Loop(x)
    site.send()
    wait_alarm(site)
    site.wait_reports()


@pytest.mark.parametrize('circuit_in', ['IBA', 'BIA'], ids=['agreed', 'misconfigured'])
def test_a_centre_that_uses_our_letters_and_numbers_is_no_echo(circuit, circuit_in):
    x = circuit('plain', letters=SAME_LETTERS, node={'circuit-in': circuit_in, 'check-interval': 1200})
    site = Site(x)
    site.wait_arrival(site.send())
    x.centre.send(Message('FIRST'))
    wait_for(lambda: 'FIRST' in str(x.tester.received), 'the message is relayed')
    x.calendar.advance(20 * MINUTE)
    wait_for(lambda: x.centre.checks, 'the gateway sends a check')
    x.centre.send(CHECK)
    assert x.centre.checks[0].number == 2 and x.centre.next_number == 3
    site.wait_arrival(site.send())
    x.centre.send(Message('SECOND'))
    wait_for(lambda: 'SECOND' in str(x.tester.received), 'the message is relayed')
    assert not x.cases() and not x.journal('action:echo')
