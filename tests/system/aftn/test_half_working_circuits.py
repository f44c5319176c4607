# SPDX-License-Identifier: Apache-2.0
"""AFTN circuits whose counterpart accepts connections, but carries the traffic slowly or not at all.

The scenarios wait for a real probation, so they run at the same time. The short form runs a sample."""
import collections
import contextlib
import functools
import itertools
import json
import socket
import threading
import time

import pytest

from aftn.test_aftn_answers import SPARE
from aftn.test_aftn_dead_circuit import FROM_AMHS
from harness.aftn import LINE_ADDRESS, Message
from harness.amhs import basic_part, outward
from harness.circuit import AFTNLANDS, CHANNEL_UP, circuits
from harness.form import Form
from harness.half_working import NarrowPath, Relay, Stunnel
from harness.mta import wait_for
from harness.received import DELIVERED, Received
from harness.scenarios import STARTING, run_all
from harness.serial_line import Ser2net, TerminalServer
from harness.site import free_port

PROBATION, ACK_TIMEOUT = 30, 5  # seconds
PATIENCE = 4 * PROBATION
ABORTED, OPENED, TRANSFER_FAILED, DEFERRED = 1294, 20020, 20023, 20522
CHANNEL_DOWN, IMPAIRED, UNIMPAIRED = 20543, 20552, 20553
UNCOLLECTED_MAX = 50  # files
LONGEST = 27  # lines of filler that fit into one AFTN message
SERVERS = {'ser2net': Ser2net, 'small-buffer': TerminalServer}


class CallingRelay(Relay):
    """Connects to a listening gateway, and treats it as the client."""

    def __init__(self, server, fault, gateway):
        self.gateway = gateway
        super().__init__(server, fault)

    def accept(self):
        while not self.is_closed:
            with contextlib.suppress(OSError), socket.socket() as client:
                shrink_buffer(client)
                client.connect(self.gateway)
                self.accepted += 1
                self.serve(client, self.server[0])
            time.sleep(0.2)  # the interval between its attempts

    def must_flap(self, accepted_at):
        """Behind a full buffer it cannot see that the gateway has closed, so it needs a timeout."""
        has_timed_out = self.is_faulty and time.monotonic() > accepted_at + 2 * ACK_TIMEOUT
        return has_timed_out or super().must_flap(accepted_at)


def shrink_buffer(end):
    """Without ACK, a counterpart that does not read looks healthy until its buffer is full."""
    end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)


class Site:
    """A circuit, and a ledger of its messages, each of which asks for a delivery report."""

    def __init__(self, x, interval=1):
        self.x, self.names, self.counterpart = x, {}, None
        x.mta.ctl('set', 'to G1', f'open-interval={interval}', f'transfer-interval={interval}')

    def send(self, priority='FF', lines=0, envelope_as=None):
        name = f'PLAN {len(self.names):04}'
        text = '\r\n'.join([name, *['X' * 60] * lines])
        apdu = self.x.tester.ats(outward(text, envelope_as or priority),
                                 body=[basic_part(outward(text, priority))], report=True)
        self.names[Received(apdu).identifier] = name
        self.x.tester.transfer(apdu)
        return name

    def arrived(self, centre=None):
        return [got.text[:9] for got in (centre or self.x.centre).received if got.text.startswith('PLAN')]

    def reported(self):
        reports = [Received(octets) for octets in set(self.x.tester.received) if b'INWARD' not in octets]
        assert all(list(report.outcomes.values()) == [DELIVERED] for report in reports)
        return collections.Counter(self.names[report.subject] for report in reports)

    def wait_arrival(self, name, centre=None):
        """Returns the seconds that it took."""
        began = time.monotonic()
        wait_for(lambda: name in self.arrived(centre), f'{name} arrives', PATIENCE)
        return time.monotonic() - began

    def wait_reports(self):
        wait_for(lambda: len(self.reported()) == len(self.names), 'all are reported', PATIENCE, 0.5)
        assert self.reported() == collections.Counter(self.names.values())

    def status(self):
        return next(gateway for gateway in self.x.ask('/v1/gateways') if gateway['name'] == 'G1')

    def is_on_probation(self):
        return self.status().get('other-side', {}).get('probation', False)

    def connections(self):
        """A long probation has more connections than the gateway logs."""
        return len(self.x.gateway.events(CHANNEL_UP))

    def failed_transfers(self):
        return self.x.mta.log.read_text().count(f' {TRANSFER_FAILED} ')

    def wait_retry(self):
        """x400d logs only the first few retries of a distress message."""
        def due_times():
            return {item['next-ms'] for item in self.x.mta.queue() if item['state'] == 'deferred'}
        before = wait_for(due_times, 'the message is deferred', every=0.1)
        wait_for(lambda: due_times() - before, 'x400d retries', every=0.1)

    def wait_connection(self, number):
        self.x.gateway.wait_event(CHANNEL_UP, number)

    def reconfigure(self, node):
        number = self.connections() + 1
        self.x.gateway.configure(node)
        self.x.gateway.restart()
        self.wait_connection(number)

    def drop_connection(self):
        number = self.connections() + 1
        self.drop_unlogged_connection()  # The gateway may log the new connection before the centre has it.
        self.wait_connection(number)

    def drop_unlogged_connection(self):
        dropped = wait_for(lambda: self.x.centre.connection, 'the centre is connected')
        dropped.shutdown(socket.SHUT_RDWR)
        wait_for(lambda: self.x.centre.connection not in (None, dropped), 'the gateway reconnects')

    def begin_probation(self):
        self.drop_connection()
        self.drop_connection()
        wait_for(self.is_on_probation, 'the probation begins', every=0.2)

    def expect_failing_health(self, connections):
        def count():
            return self.counterpart.accepted if self.counterpart else self.connections()
        last = count() + connections

        def has_failed_again():
            assert self.status()['state'] == 'blocked'
            return count() >= last
        wait_for(has_failed_again, 'the circuit is retried', PATIENCE, 0.3)
        self.x.wait_attention('gateway-blocked')

    def wait_recovery(self):
        wait_for(lambda: self.status()['state'] == 'running', 'the gateway is healthy', PATIENCE, 0.5)


def start(scenario, kind, **options):
    with STARTING:
        return Site(scenario.enter_context(contextlib.contextmanager(circuits)(scenario))(kind, **options))


def insert_counterpart(scenario, site, role, fault):
    centre, enter = site.x.centre.address, scenario.enter_context
    if role == 'call':
        is_tunnel = fault == 'stunnel'
        counterpart = enter(Stunnel(centre, scenario.directory) if is_tunnel else Relay(centre, fault))
        if fault == 'never-reads':
            shrink_buffer(counterpart.listener)
        address = counterpart.address
    else:
        address = LINE_ADDRESS, free_port(LINE_ADDRESS)
        site.x.gateway.configure({'call': None})
        if fault == 'stunnel':
            tunnel = enter(Stunnel(address, scenario.directory))
            counterpart = enter(CallingRelay(centre, 'flaps', tunnel.address))
        else:
            counterpart = enter(CallingRelay(centre, fault, address))
    site.reconfigure({role: '{}:{}'.format(*address)})
    site.wait_arrival(site.send())
    site.wait_reports()
    site.counterpart = counterpart
    return counterpart


def fail_twice(site, counterpart, lines=0):
    """Some faults only show under traffic. The last message is sent after the failures, not into them."""
    third = site.connections() + 2
    counterpart.begin()

    def send_one_more():
        has_failed = site.connections() >= third or site.is_on_probation()
        site.send(lines=lines)
        return has_failed
    wait_for(send_one_more, 'two connections have failed, or one has stalled', PATIENCE, 1)
    wait_for(site.is_on_probation, 'the probation begins', every=0.2)


def diverts(kind, role, fault, scenario):
    site = start(scenario, kind, second=SPARE, node={'ack-timeout': ACK_TIMEOUT})
    x, counterpart = site.x, insert_counterpart(scenario, site, role, fault)
    fail_twice(site, counterpart, LONGEST if fault == 'never-reads' else 0)
    before_probation = set(list(site.names.values())[:-1])
    for _ in range(3):
        site.wait_arrival(site.send(), x.second_centre)
        # A stalled connection is kept, and one that is reset only under traffic gets none.
        site.expect_failing_health(0 if kind == 'plain' and fault in ('resets', 'never-reads') else 1)
    scenario.figures.append(('distress, s', site.wait_arrival(site.send('SS'), x.second_centre), 10))
    swallowed = before_probation & set(site.reported()) if kind == 'plain' else set()

    counterpart.end()
    site.wait_recovery()
    site.wait_reports()
    assert set(site.names.values()) == {*site.arrived(), *site.arrived(x.second_centre), *swallowed}
    before = set(site.names.values())
    wait_for(lambda: site.send() and set(site.arrived()) - before, 'mail returns to the circuit', every=1)


def keeps_mail_without_an_alternate(kind, role, fault, scenario):
    site = start(scenario, kind)
    x, counterpart = site.x, insert_counterpart(scenario, site, role, fault)
    fail_twice(site, counterpart)
    plans = [site.send(), site.send(), site.send(lines=2 * LONGEST), site.send()]
    site.expect_failing_health(3)
    x.gateway.kill()
    x.gateway.start()
    site.expect_failing_health(2)
    assert not set(plans) & set(site.reported())

    counterpart.end()
    site.wait_reports()
    assert [name for name in site.arrived() if name in plans] == plans
    assert sum(got.text.count('X' * 60) for got in x.centre.received) >= 2 * LONGEST
    site.wait_recovery()
    assert 'unconfirmed' not in [case['kind'] for case in x.cases()]


def holds_all_but_distress(scenario):
    """The centre never speaks, so only time ends the probation."""
    site = start(scenario, 'plain')
    site.begin_probation()
    site.x.centre.close()  # The probation cannot end while the circuit is down.
    plans = [site.send(), site.send(lines=2 * LONGEST), *(site.send() for _ in range(40))]
    early = site.send('SS')
    site.x.centre.open()
    site.wait_arrival(early)
    site.drop_connection()
    connected_at = time.monotonic()
    wait_for(lambda: site.arrived() == [early] * 2, 'distress from the failed connection is repeated')
    distress = [site.send('SS') for _ in range(8)]
    scenario.figures.append(('eight distress messages, s', sum(map(site.wait_arrival, distress)), 10))
    assert not site.reported()
    site.wait_arrival(plans[0])
    assert time.monotonic() - connected_at > PROBATION * 2 / 3
    site.wait_reports()
    site.wait_arrival(plans[-1])
    assert site.arrived() == [early] * 2 + distress + plans
    site.wait_recovery()
    assert {case['kind'] for case in site.x.cases()} == {'distress'}


def repeats_lost_distress_before_the_backlog(scenario):
    site = start(scenario, 'plain')
    site.begin_probation()
    distress = site.send('SS')
    site.wait_arrival(distress)

    def is_repetition_postponed():
        copies = len(site.arrived())
        site.drop_unlogged_connection()
        site.wait_retry()
        return len(site.arrived()) == copies
    wait_for(is_repetition_postponed, 'the burst of repetitions is used up', PATIENCE)
    plans = [site.send() for _ in range(3)]
    site.x.centre.send(Message('INWARD'))
    site.wait_reports()
    site.wait_arrival(plans[-1])
    assert site.arrived()[-4:] == [distress, *plans]


def logs_few_retries_of_unproven_distress(scenario):
    site = start(scenario, 'plain')
    site.begin_probation()
    site.wait_arrival(site.send('SS'))

    def logged_after(retries):
        for _ in range(retries):
            site.drop_unlogged_connection()  # A connection that lasted would end the probation.
            site.wait_retry()
        log = site.x.mta.log.read_text()
        return [log.count(f' {number} ') for number in (OPENED, ABORTED, TRANSFER_FAILED)]
    logged = logged_after(10)
    assert min(logged) >= 9 and logged_after(4) == logged
    site.x.centre.send(Message('INWARD'))
    site.wait_reports()


def recognizes_distress_by_its_ats_priority(scenario):
    """Held mail of all three P1 priorities must also leave an association for distress."""
    site = start(scenario, 'plain')
    site.begin_probation()
    first = site.send('SS', envelope_as='FF')
    site.wait_arrival(first)
    held = [site.send('GG'), site.send('FF'), site.send('FF', envelope_as='SS')]
    second = site.send('SS')
    site.wait_arrival(second)
    assert site.arrived() == [first, second] and not site.reported()
    site.x.centre.send(Message('INWARD'))
    site.wait_reports()
    wait_for(lambda: sorted(site.arrived()) == [first, *held, second], 'each has arrived once')


def serves_a_centre_that_closes_idle_connections(idle_seconds, scenario):
    site = start(scenario, 'plain')
    serve = site.x.centre.serve
    site.x.centre.serve = lambda connection: connection.settimeout(idle_seconds) or serve(connection)
    site.drop_connection()
    wait_for(site.is_on_probation, 'the probation begins', PATIENCE, 0.2)
    plans = [site.send() for _ in range(3)]
    site.wait_reports()
    site.wait_arrival(plans[-1])
    assert site.arrived() == plans


def saves_its_numbers(fault, scenario):
    site = start(scenario, 'plain', node={'check-interval': 1200})
    counterpart = insert_counterpart(scenario, site, 'call', fault)
    site.x.centre.recovers = True
    counterpart.begin()
    wait_for(site.is_on_probation, 'the probation begins', every=0.2)
    plans = [site.send() for _ in range(3)]
    site.expect_failing_health(16)
    lost_checks = len(site.x.journal('action:check'))
    assert lost_checks <= 8
    counterpart.end()
    # The centre ends the probation by requesting a lost check. If the tunnel has reset every connection
    # before a check was written, the centre sees no gap and stays silent. It then looks like a dead tunnel
    # for the whole probation, and mail that was sent sooner could be lost.
    what = f'from the repair to the first plan, with {lost_checks} lost checks, s'
    scenario.figures.append((what, site.wait_arrival(plans[0]), 10 if lost_checks else PROBATION + 10))
    site.wait_arrival(plans[-1])
    assert site.arrived() == list(site.names.values())


def keeps_distress_that_a_tunnel_loses(remedy, scenario):
    site = start(scenario, 'plain', second=SPARE)
    x, counterpart = site.x, insert_counterpart(scenario, site, 'call', 'flaps')
    x.second.stop()
    counterpart.begin()
    wait_for(site.is_on_probation, 'the probation begins', every=0.2)
    distress = site.send('SS')

    def copies():
        return x.ask('/v1/aftn/journal', gateway='G1', filter='priority:SS')['items']
    wait_for(copies, 'it is written into the tunnel', PATIENCE, 0.5)
    site.expect_failing_health(Form.pick(2, 40))
    assert len(copies()) <= 10, 'repetitions do not use up the sequence numbers'
    assert distress not in site.reported()
    if remedy == 'alternate':
        x.second.start()
        scenario.figures.append(('distress, s', site.wait_arrival(distress, x.second_centre), 10))
        site.wait_reports()
    counterpart.end()
    site.wait_recovery()
    site.wait_reports()
    assert site.arrived().count(distress) == (0 if remedy == 'alternate' else 1)
    assert 'in-doubt' not in [case['kind'] for case in x.ask('/v1/aftn/cases', gateway='G1')['items']]


def keeps_order_through_a_long_stall(scenario):
    site, reads = start(scenario, 'plain'), threading.Event()
    x = site.x
    scenario.callback(reads.set)
    shrink_buffer(x.centre.listener)
    site.drop_connection()
    x.centre.at['arrived'] = reads.wait
    plans = [site.send(lines=LONGEST // 2) for _ in range(20)]

    def has_deferred_often():
        x.calendar.elapse(5)
        return site.failed_transfers() > 7
    wait_for(has_deferred_often, 'more transfers fail than keep-order allows', PATIENCE, 0.2)
    site.expect_failing_health(0)
    route = str(x.mta.ctl('route', 'BAAAFTAA'))
    assert 'stalled' in route and 'probation' not in route
    written = len(x.journal('text:plan'))
    assert written <= len(x.gateway.events(FROM_AMHS)) + 2, 'little waits in our own socket'
    reads.set()
    site.wait_reports()
    site.wait_arrival(plans[-1])
    assert site.arrived() == plans and site.connections() == 2 and not x.cases()
    site.wait_recovery()


def clears_a_backlog(kind, server, baud, count, scenario):
    """The short form has a faster line, and a shorter timeout to match."""
    site = start(scenario, kind, node=Form.pick({'ack-timeout': 1}, {}))
    line = scenario.enter_context(SERVERS[server](site.x.centre.address, baud, scenario.directory))
    site.reconfigure({'call': '{}:{}'.format(*line.address)})
    plans = [site.send(lines=LONGEST) for _ in range(count)]
    if kind == 'plain':
        wait_for(lambda: 'stalled' in str(site.status()), 'the window stays closed', PATIENCE, 0.3)
    for plan in plans:
        site.wait_arrival(plan)
    site.wait_reports()
    site.wait_arrival(site.send())
    assert site.arrived() == list(site.names.values())
    assert site.connections() == 2 and not site.x.cases()
    site.wait_recovery()


def paced_line(scenario, baud, line_speed, *options):
    site = start(scenario, 'plain', node={'line-speed': line_speed, **Form.pick({'ack-timeout': 1}, {})})
    line = scenario.enter_context(Ser2net(site.x.centre.address, baud, scenario.directory, *options))
    site.reconfigure({'call': '{}:{}'.format(*line.address)})
    return site


def paces_a_backlog(baud, count, scenario):
    """With kickolduser, as in Debian's example, ser2net discards its buffer when the gateway reconnects."""
    site = paced_line(scenario, baud, baud, 'kickolduser: true')
    x, keep = site.x, site.x.centre.keep
    x.centre.keep = lambda octets: keep(octets[octets.rfind(b'\x01'):])  # skips a message that was cut off
    plans = [site.send(lines=LONGEST) for _ in range(count)]
    site.wait_arrival(plans[1])
    distress = site.send('SS')
    handed_over = len(x.journal('text:plan'))
    longest_message_seconds = 2100 * 10 / baud
    scenario.figures.append(('distress, s', site.wait_arrival(distress), longest_message_seconds + 5))
    assert site.arrived().index(distress) <= handed_over + 1 < count
    x.gateway.restart()
    for plan in plans:
        site.wait_arrival(plan)
    site.wait_reports()
    arrived = [name for name in site.arrived() if name != distress]
    assert list(dict.fromkeys(arrived)) == plans and len(site.arrived()) <= len(site.names) + 1


def tolerates_a_wrong_line_speed(baud, line_speed, count, scenario):
    site = paced_line(scenario, baud, line_speed)
    plans = [site.send(lines=LONGEST) for _ in range(count)]
    for plan in plans:
        site.wait_arrival(plan)
    site.wait_reports()
    assert site.arrived() == plans and site.connections() == 2 and not site.x.cases()


def tolerates_a_far_too_low_line_speed(scenario):
    """Each long message seems to need six minutes, which exceeds all timeouts of x400d and the gateway."""
    site = start(scenario, 'plain', node={'line-speed': 50})
    plans = [site.send(lines=lines) for lines in (LONGEST, LONGEST, 0, 0)]

    def hasten(condition, what):
        wait_for(lambda: site.x.calendar.elapse(10) or condition(), what, PATIENCE, 0.2)
    hasten(lambda: 'line-speed is too low' in str(site.status()), 'the status names the setting')
    hasten(lambda: len(site.reported()) == len(plans), 'all are reported')
    site.wait_reports()
    site.wait_recovery()
    assert site.arrived() == plans and site.connections() == 1 and not site.x.cases()


def recovers_from_a_late_ack(baud, scenario):
    site = start(scenario, 'ack')
    line = scenario.enter_context(Ser2net(site.x.centre.address, baud, scenario.directory))
    site.reconfigure({'call': '{}:{}'.format(*line.address)})
    site.x.centre.at['arrived'] = lambda: wait_for(lambda: site.connections() > 2, 'a timeout', PATIENCE, 1)
    plans = [site.send(lines=LONGEST) for _ in range(2)]
    wait_for(lambda: len(site.reported()) == 2, 'both are reported', 3 * PATIENCE, 1)
    assert site.arrived() == plans and site.connections() == 3


def outlasts_the_answer_timeout(kind, scenario):
    """The centre takes a message every 60 s, so x400d gives up several transfers of the long text."""
    site, permits, lines = start(scenario, kind), threading.Semaphore(0), 12 * LONGEST
    x, keep = site.x, site.x.centre.keep
    x.centre.keep = lambda octets: permits.acquire(timeout=PATIENCE * 10) and keep(octets)
    scenario.callback(permits.release, 1000)
    ahead = [site.send() for _ in range(UNCOLLECTED_MAX if kind == 'files' else 0)]
    site.wait_reports()
    plans = [site.send(lines=lines), site.send(lines=LONGEST), site.send(lines=LONGEST)]
    steps = itertools.count(1)

    def has_sent_all():
        x.calendar.elapse(5)
        if next(steps) % 12 == 0:
            permits.release()
        return len(site.reported()) == len(site.names)
    wait_for(has_sent_all, 'all are reported', PATIENCE, 0.2)
    permits.release(1000)
    site.wait_arrival(plans[-1])
    assert f' {TRANSFER_FAILED} ' in x.mta.log.read_text()
    assert site.arrived() == ahead + plans and not x.cases()
    assert sum(got.text.count('X' * 60) for got in x.centre.received[:-2]) == lines


def passes_a_narrow_path(kind, role, mtu, scenario):
    site = start(scenario, kind, calls=role == 'listen')
    NarrowPath(site.x.centre.address, mtu).begin()
    plans = [site.send(lines=lines) for lines in (0, LONGEST, *[5] * 20)]
    site.wait_reports()
    assert list(dict.fromkeys(site.arrived())) == plans
    assert site.connections() == (1 if mtu >= 1280 else 2)
    site.wait_recovery()


def diverts_from_an_uncollected_folder(scenario):
    site = start(scenario, 'files', second=SPARE)
    site.wait_arrival(site.send('SS'))
    site.wait_reports()
    site.x.centre.close()
    site.send()
    site.wait_reports()
    distress = site.send('SS')
    scenario.figures.append(('distress, s', site.wait_arrival(distress, site.x.second_centre), 10))
    assert site.arrived(site.x.second_centre) == [distress]


def chosen_rows(play, short, full):
    return {'-'.join([play.__name__, *map(str, row)]): functools.partial(play, *row)
            for row in Form.pick(short, full)}


def rows(play, sample, *columns):
    return chosen_rows(play, sample, itertools.product(('plain', 'ack'), ('call', 'listen'), *columns))


SCENARIOS = {
    **rows(diverts, [('plain', 'call', 'stunnel'), ('plain', 'listen', 'flaps'), ('ack', 'call', 'resets')],
           ('resets', 'never-reads', 'flaps', 'stunnel')),
    **rows(keeps_mail_without_an_alternate, [('plain', 'call', 'flaps')], ('flaps', 'stunnel')),
    **rows(passes_a_narrow_path, [('plain', 'call', 1280), ('ack', 'listen', 576)], (1280, 576)),
    **chosen_rows(serves_a_centre_that_closes_idle_connections, [(6,)], [(6,), (20,)]),
    **chosen_rows(saves_its_numbers, [('stunnel',)], [('stunnel',), ('flaps',)]),
    **chosen_rows(keeps_distress_that_a_tunnel_loses, [('alternate',)], [('alternate',), ('repair',)]),
    **chosen_rows(recovers_from_a_late_ack, [], [(300,)]),
    **chosen_rows(outlasts_the_answer_timeout, [], [('ack',), ('files',)]),
    **chosen_rows(clears_a_backlog, [('plain', 'ser2net', 19200, 45)], [
        ('plain', 'ser2net', 2400, 45), ('plain', 'small-buffer', 300, 5), ('ack', 'ser2net', 300, 3)]),
    **chosen_rows(paces_a_backlog, [(9600, 10)], [(2400, 12)]),
    **chosen_rows(tolerates_a_wrong_line_speed, [], [(9600, 115200, 45), (9600, 1200, 5)]),
    **{play.__name__: play for play in (
        tolerates_a_far_too_low_line_speed,
        repeats_lost_distress_before_the_backlog, recognizes_distress_by_its_ats_priority,
        holds_all_but_distress, keeps_order_through_a_long_stall, diverts_from_an_uncollected_folder,
        logs_few_retries_of_unproven_distress)}}


@pytest.mark.needs('namespaces', 'half-working links', 'ser2net', 'minutes')
@pytest.mark.plain('too many daemons run at once')
def test_a_connection_is_not_a_recovery(tmp_path_factory, form):
    run_all(SCENARIOS, tmp_path_factory, form)


@pytest.mark.parametrize('calls', [False, True], ids=['call', 'listen'])
def test_one_restart_of_the_centre_causes_no_probation(circuit, form, calls):
    site = Site(circuit('plain', calls=calls))
    site.x.centre.close()
    wait_for(lambda: site.status()['state'] == 'blocked', 'the circuit is down')
    site.x.centre.open()
    with form.within(5, 'from the restart to the report'):
        site.wait_arrival(site.send())
        assert not site.is_on_probation()
        site.wait_reports()


def test_an_ack_ends_the_probation(circuit):
    site = Site(circuit('ack'))
    site.begin_probation()
    wait_for(lambda: 'probation' in site.x.mta.run('--brief', 'aftn', 'status')[1], 'the operator sees why')
    site.wait_arrival(site.send())
    wait_for(lambda: not site.is_on_probation(), 'the probation ends', PROBATION / 2)


def test_the_log_does_not_grow_with_the_connections_of_a_probation(circuit):
    site = Site(x := circuit('plain'))

    def logged():
        return [event['number'] for event in x.gateway.events(CHANNEL_UP, CHANNEL_DOWN, IMPAIRED, UNIMPAIRED)]
    site.begin_probation()
    for _ in range(12):
        site.drop_unlogged_connection()
    assert logged() == [CHANNEL_UP, CHANNEL_DOWN] * 2 + [IMPAIRED] + [CHANNEL_UP, CHANNEL_DOWN] * 9
    assert 'on probation' in x.gateway.events(IMPAIRED)[0]['text']

    before = logged()
    x.centre.send(Message('INWARD'))
    x.gateway.wait_event(UNIMPAIRED)
    site.drop_connection()
    assert logged() == [*before, CHANNEL_UP, UNIMPAIRED, CHANNEL_DOWN, CHANNEL_UP]


def test_an_alternate_on_probation_is_better_than_a_circuit_that_is_down(circuit, form):
    site = Site(circuit('plain', second=[{'space': AFTNLANDS[0], 'cost': 1}]))
    site.x.mta.ctl('set', 'to G1', f'address-spaces={json.dumps(SPARE)}')
    site.wait_arrival(site.send(), site.x.second_centre)
    site.wait_reports()
    site.begin_probation()
    site.x.second.stop()
    form.figure('distress, s', site.wait_arrival(site.send('SS')), 10)
    assert site.is_on_probation()


def test_a_centre_may_disconnect_after_each_message_if_configured(circuit):
    site = Site(circuit('plain', calls=True, node={'centre-disconnects': True}))
    for _ in range(4):
        site.wait_arrival(site.send())
        site.wait_reports()
        site.drop_connection()
        assert not site.is_on_probation()
    assert site.arrived() == list(site.names.values())


def test_an_operators_distress_waits_only_for_the_message_in_progress(circuit):
    site = Site(x := circuit('plain', node={'line-speed': 4800}))
    distress = site.send('SS')
    site.wait_reports()
    [entry] = x.journal('priority:SS')
    plans = [site.send(lines=LONGEST) for _ in range(4)]
    site.wait_arrival(plans[1])
    x.mta.ctl('aftn', 'again', entry['entry'])
    before = site.arrived()
    wait_for(lambda: len(site.arrived()) > len(before), 'the next message arrives')
    assert distress in site.arrived()[1:len(before) + 1]


def test_a_low_line_speed_repeats_nothing_if_the_centre_disconnects_early(circuit):
    site = Site(circuit('plain', calls=True, node={'centre-disconnects': True, 'line-speed': 50}))
    for _ in range(2):
        site.wait_arrival(site.send(lines=LONGEST))
        site.drop_connection()
        site.wait_reports()
    assert site.arrived() == list(site.names.values())


def test_a_message_from_the_centre_ends_the_probation(circuit):
    site = Site(circuit('plain', calls=True))
    site.begin_probation()
    plan, distress = site.send(), site.send('SS')
    site.wait_arrival(distress)
    site.x.centre.send(Message('INWARD'))
    wait_for(lambda: not site.is_on_probation(), 'the probation ends', PROBATION / 2)
    site.wait_arrival(plan)
    site.wait_reports()
    assert site.arrived() == [distress, plan]


def test_unproven_distress_is_repeated_in_full_after_a_crash(circuit):
    site = Site(x := circuit('plain'))
    site.begin_probation()
    distress = site.send('SS', lines=2 * LONGEST)
    x.gateway.wait_event(DEFERRED)
    x.gateway.kill()
    x.gateway.start()
    wait_for(lambda: sum(got.text.count('X' * 60) for got in x.centre.received) == 4 * LONGEST, 'two copies')
    assert not site.reported()
    x.centre.send(Message('INWARD'))
    site.wait_reports()
    assert site.arrived() == [distress] * 2


@pytest.mark.parametrize('program', ['gateway', 'mta'])
def test_mail_resumes_soon_after_each_crash(circuit, form, program):
    x = circuit('plain')
    site, daemon = Site(x, interval=5), getattr(x, program)  # the interval that aftn setup sets
    for crash in range(3):
        daemon.kill()
        daemon.start()
        with form.within(3, 'from the restart to mail in both directions'):
            site.wait_arrival(site.send())
            x.centre.send(Message(f'INWARD {crash}'))
            wait_for(lambda n=crash: f'INWARD {n}' in str(x.tester.received), 'the message is relayed')
        assert not site.is_on_probation()


def test_an_mta_that_gets_no_status_reports_diverts_all_mail(circuit):
    site = Site(circuit('plain', second=SPARE))
    site.wait_arrival(site.send())
    site.wait_reports()
    site.reconfigure({'control': str(site.x.directory / 'missing')})
    site.drop_connection()
    site.drop_connection()
    for _ in range(3):
        site.wait_arrival(site.send(), site.x.second_centre)
    assert len(site.arrived()) == 1


def test_a_folder_that_opens_but_takes_no_file_is_on_probation(circuit):
    site = Site(circuit('files'))
    obstacle = site.x.centre.from_gateway / '.BIA.tmp'
    obstacle.mkdir()
    plan = site.send()
    wait_for(site.is_on_probation, 'the probation begins', every=0.2)
    site.expect_failing_health(1)
    obstacle.rmdir()
    site.wait_arrival(plan)
    wait_for(lambda: not site.is_on_probation(), 'the probation ends', PROBATION / 2)
