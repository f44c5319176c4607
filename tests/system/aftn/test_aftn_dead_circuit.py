# SPDX-License-Identifier: Apache-2.0
"""A message counts as sent only when the centre has confirmed it. These circuits silently drop packets."""
import concurrent.futures
import contextlib
import os
import shutil
import socket
import subprocess
import threading
import time

import pytest

from aftn.test_aftn_answers import SPARE
from harness.amhs import outward
from harness.line import Line, Quality
from harness.mta import HANGS, wait_for
from harness.netns import enter
from harness.packet_loss import Outage, ip, private_loopback
from harness.received import DELIVERED, Received
from harness.steps import hang_up

pytestmark = [pytest.mark.needs('namespaces'), pytest.mark.unrecorded('it has a network of its own')]

CHANNEL_DOWN, FROM_AMHS = 20543, 20545
IN_FLIGHT_MAX = 32
NOT_TAKEN = 0, 48


@pytest.fixture(autouse=True)
def network():
    with private_loopback():
        yield


def journalled_plans(x):
    return len(x.ask('/v1/aftn/journal', gateway='G1', filter='text:plan', limit=1000)['items'])


def tracking(x, case):
    return ' '.join(x.mta.run('--brief', 'track', case['message']['mts-id'])[1].split())


class Traffic:
    """Numbered flight plans, each of which asks for a delivery report."""

    def __init__(self, x, direction='both'):
        self.x, self.sent, self.identifiers = x, [], {}
        self.outage = Outage(*x.centre.address, direction)
        x.centre.recovers = True
        x.mta.ctl('set', 'to G1', 'open-interval=1', 'transfer-interval=1')

    def send(self, count=1):
        texts = [f'PLAN {len(self.sent) + n:04}' for n in range(count)]
        self.sent += texts
        messages = [self.x.tester.ats(outward(text, 'FF'), report=True) for text in texts]
        self.identifiers.update({text: Received(m).identifier for text, m in zip(texts, messages)})
        self.x.tester.transfer(*messages)

    def cut_while_busy(self, further):
        """Returns the time of the cut. The traffic never pauses, so the gateway is writing ahead."""
        arrived_before = len(self.arrived())
        while len(self.arrived()) < arrived_before + 3:
            self.send()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            cutting = pool.submit(self.outage.begin)
            while not cutting.done():
                self.send()
        cutting.result()
        cut_at = time.monotonic()
        self.send(further)
        return cut_at

    def unconfirmed(self):
        return journalled_plans(self.x) - len(self.x.gateway.events(FROM_AMHS))

    def cut_with_messages_in_flight(self):
        """If the machine stalls for a second at the cut, the circuit is no longer busy. Then we try again."""
        for _ in range(5):
            cut_at = self.cut_while_busy(3)
            with contextlib.suppress(AssertionError):
                wait_for(lambda: self.unconfirmed() >= 3, 'they are written', 3)
                return cut_at
            self.outage.end()
            wait_for(lambda: self.arrived() == self.sent, 'the circuit has recovered')
        raise AssertionError('the gateway does not write ahead')

    def kill_with_messages_in_flight(self):
        self.cut_with_messages_in_flight()
        wait_for(lambda: journalled_plans(self.x) >= len(self.arrived()) + 2, 'they are written')
        self.x.gateway.kill()

    def repair(self):
        """The centre has no timeouts, so it is restarted to drop its dead connection."""
        self.x.centre.close()
        self.x.centre.open()
        self.outage.end()

    def arrived(self, centre=None):
        return [message.text for message in (centre or self.x.centre).received]

    def cases(self):
        """The open cases, by the text of their messages."""
        whole = [self.x.ask(f'/v1/aftn/cases/{case["case"]}', gateway='G1')
                 for case in self.x.ask('/v1/aftn/cases', gateway='G1')['items']]
        assert all(case['kind'] == 'unconfirmed' for case in whole)
        return {next(text for text in self.sent if text in case['message']['octets']): case for case in whole}

    def expect_reports(self, count):
        assert [list(got.outcomes.values()) for got in self.x.tester.wait(count)] == [[DELIVERED]] * count

    def expect_nothing_more(self):
        self.x.mta.wait_idle()
        assert not self.cases()
        self.x.centre.received.clear()
        self.x.nothing_more()


def test_on_an_idle_circuit_the_message_stays_in_the_mta(circuit):
    x = circuit('plain')
    traffic = Traffic(x)
    traffic.outage.begin()
    traffic.send(2)
    wait_for(lambda: any(end.unacknowledged for end in traffic.outage.sockets()), 'the first is written')
    x.gateway.kill()
    assert len(x.mta.queue()) == 2 and not x.tester.received and not x.gateway.events(FROM_AMHS)
    traffic.repair()
    x.gateway.start()
    traffic.expect_reports(2)
    assert x.centre.texts(2) == traffic.sent
    traffic.expect_nothing_more()


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('direction', ['both', 'to-server', 'to-client'])
def test_on_a_busy_circuit_each_message_is_diverted_queued_or_listed(circuit, form, direction):
    x = circuit('plain', second=SPARE)
    traffic = Traffic(x, direction)
    cut_at = traffic.cut_with_messages_in_flight()
    traffic.send(IN_FLIGHT_MAX + 2)
    wait_for(lambda: 'is not responding' in str(x.gateway.events(CHANNEL_DOWN)), 'the circuit is down', 60)
    form.figure('detection of the dead circuit, s', time.monotonic() - cut_at, 20)
    cases = wait_for(traffic.cases, 'the messages in flight are listed')
    wait_for(lambda: traffic.sent[-1] in traffic.arrived(x.second_centre), 'the rest is diverted')

    confirmed = traffic.sent[:len(x.gateway.events(FROM_AMHS))]
    diverted = traffic.arrived(x.second_centre)
    in_doubt = traffic.sent[len(confirmed) + len(cases):-len(diverted)]
    assert len(in_doubt) == sum(item['connector'].endswith('G1') for item in x.mta.queue()) <= 1
    assert [*confirmed, *sorted(cases), *in_doubt, *diverted] == traffic.sent
    assert set(confirmed) <= set(traffic.arrived()) and len(cases) <= IN_FLIGHT_MAX
    assert sum(case['alarm'] for case in cases.values()) == 1
    traffic.expect_reports(len(confirmed) + len(diverted))
    assert not x.tester.received

    x.mta.ctl('connector', 'pause', 'to G2')
    x.centre.received.clear()
    traffic.repair()
    assert x.centre.texts(len(cases) + len(in_doubt)) == [*sorted(cases), *in_doubt]
    traffic.expect_reports(len(cases) + len(in_doubt))
    assert not x.centre.received, 'the request for the missing numbers has caused second copies'
    traffic.expect_nothing_more()


def test_messages_in_flight_survive_kills_and_can_be_given_up(circuit):
    x = circuit('plain')
    traffic = Traffic(x)
    traffic.kill_with_messages_in_flight()
    x.gateway.start()
    cases = wait_for(traffic.cases, 'the messages in flight are listed')
    confirmed = traffic.sent.index(min(cases))
    assert set(traffic.sent[:confirmed]) <= set(traffic.arrived())
    traffic.expect_reports(confirmed)
    assert not x.tester.received

    given_up, *kept = traffic.sent[confirmed:]
    x.mta.ctl('aftn', 'act', cases[given_up]['case'], 'give-up')
    [report] = x.tester.wait()  # The circuit is still down.
    assert (report.subject, list(report.outcomes.values())) == (traffic.identifiers[given_up], [NOT_TAKEN])
    # The gateway passes this to x400d from memory, so the kill must not come first.
    wait_for(lambda: 'never confirmed the message' in tracking(x, cases[given_up]), 'the loss is tracked')
    x.gateway.kill()
    x.centre.received.clear()
    traffic.repair()
    x.gateway.start()
    assert x.centre.texts(len(kept)) == kept
    traffic.expect_reports(len(kept))
    assert not x.centre.received
    traffic.expect_nothing_more()


def test_an_operator_can_divert_a_message_in_flight(circuit):
    x = circuit('plain', second=SPARE)
    traffic = Traffic(x)
    traffic.kill_with_messages_in_flight()
    x.gateway.start()
    text, case = min(wait_for(traffic.cases, 'the messages in flight are listed').items())
    x.mta.ctl('aftn', 'act', case['case'], 'correct', '--into', 'amhs', '--gateway', 'G1')
    wait_for(lambda: outward(text, 'FF') in x.second_centre.received, 'it takes the spare circuit')
    assert text not in traffic.cases()
    traffic.repair()
    wait_for(lambda: 'Relayed by the gateway: resent by an operator' in tracking(x, case),
             'it is not tracked as lost')
    traffic.expect_reports(len(traffic.sent) - 1)  # A non-delivery report would be among these.


def test_a_restored_state_withholds_its_messages_in_flight(circuit):
    x = circuit('plain')
    traffic = Traffic(x)
    traffic.kill_with_messages_in_flight()
    shutil.copytree(x.gateway.state.rename(x.directory / 'original'), x.gateway.state)
    x.gateway.start()
    assert [case['kind'] for case in x.cases()] == ['restored']
    assert len(x.journal('action:withheld')) >= 2


def test_a_short_outage_repeats_nothing(circuit):
    x = circuit('plain')
    traffic = Traffic(x)
    traffic.cut_while_busy(3)
    traffic.outage.end()
    traffic.expect_reports(len(traffic.sent))
    assert x.centre.texts(len(traffic.sent)) == traffic.sent and not x.gateway.events(CHANNEL_DOWN)
    traffic.expect_nothing_more()


def test_a_message_in_flight_that_the_mta_repeats_gets_no_early_report(circuit):
    x = circuit('plain', tapped=True)
    traffic = Traffic(x)
    traffic.cut_while_busy(1)
    repeated = threading.Event()

    def lose_acknowledgement():
        x.to_gateway.at['acknowledgement'] = repeated.set
        hang_up()

    x.to_gateway.at['acknowledgement'] = lose_acknowledgement
    traffic.send()
    wait_for(repeated.is_set, 'the gateway acknowledges the repeated APDU')
    x.mta.ctl('aftn', 'write', '--into', 'amhs', '--to', 'AAAAMHAA', '--text', 'BEHIND THE REPORTS')
    [marker] = wait_for(lambda: [got for got in x.tester.received if b'BEHIND' in got], 'the marker arrives')
    x.tester.received.remove(marker)
    assert len(x.tester.received) <= len(traffic.arrived()) < len(traffic.sent)
    traffic.outage.end()
    traffic.expect_reports(len(traffic.sent))
    assert x.centre.texts(len(traffic.sent)) == traffic.sent
    traffic.expect_nothing_more()


def test_a_restart_under_traffic_repeats_nothing(circuit):
    x = circuit('plain')
    traffic = Traffic(x)
    x.mta.ctl('connector', 'pause', 'to G1')
    traffic.send(100)
    x.mta.ctl('connector', 'resume', 'to G1')
    wait_for(lambda: len(traffic.arrived()) > 3, 'the circuit is busy', every=0.002)
    x.gateway.stop()
    x.gateway.start()
    traffic.expect_reports(100)
    assert x.centre.texts(100) == traffic.sent and not x.centre.received


@pytest.mark.parametrize('kind, fault', [('plain', 'dead'), ('plain', 'dead-behind-a-plan'), ('ack', 'dead'),
                                         ('ack', 'dead-behind-a-plan'), ('plain', 'stuck'), ('ack', 'stuck')])
def test_distress_takes_the_spare_circuit(circuit, form, kind, fault):
    """A centre that is stuck has stopped reading, but its TCP still answers."""
    x, released = circuit(kind, second=SPARE), threading.Event()
    x.nothing_more()
    if fault == 'stuck':
        x.centre.at['arrived'] = lambda: released.wait(3 * HANGS)
        long_text = '\r\n'.join(['X' * 60] * 2000)
        x.tester.transfer(*(x.tester.ats(outward(long_text, filed=f'18100{n}')) for n in range(4)))
        wait_for(lambda: 'arrived' not in x.centre.at, 'the centre has stopped')
        if kind == 'plain':
            wait_for(lambda: is_window_closed(x), 'its buffer is full', every=0.1)
    else:
        Outage(*x.centre.address).begin()
    if fault == 'dead-behind-a-plan':
        x.tester.file(outward('PLAN', 'FF'))
        wait_for(lambda: journalled_plans(x), 'the plan is written')
    try:
        with form.within(10, 'distress over the spare circuit'):
            x.tester.file(outward('MAYDAY', 'SS'))
            wait_for(lambda: outward('MAYDAY', 'SS') in x.second_centre.received, 'it has been diverted')
        assert not x.gateway.events(CHANNEL_DOWN), 'it has waited until the circuit was given up'
    finally:
        released.set()


def sockets_to_centre(x):
    return subprocess.check_output(['ss', '-Htnoi', 'dst', '{}:{}'.format(*x.centre.address)], text=True)


def is_window_closed(x):
    """The kernel runs its persist timer while it probes a closed window."""
    return 'persist' in sockets_to_centre(x)


def test_a_killed_gateway_leaves_nothing_for_the_kernel_to_deliver_late(circuit):
    x = circuit('plain')
    traffic = Traffic(x)
    traffic.outage.begin()
    traffic.send()
    wait_for(lambda: 'backoff:5' in sockets_to_centre(x), 'the kernel has retransmitted for 6 s', every=0.2)
    x.gateway.kill()
    assert not sockets_to_centre(x)


def kill_before_the_outage_is_noticed(x, traffic):
    """Only the present connection loses its packets, so that a new gateway can connect. Returns the rule that
    drops them. If the machine stalls for 2 s, the gateway does notice, and we try again."""
    for _ in range(5):
        rule = f'pref 10 ipproto 6 sport {x.centre.connection.getpeername()[1]} lookup 5'
        ip(f'rule add {rule}')
        traffic.send()
        wait_for(lambda: any(end.unacknowledged for end in traffic.outage.sockets()), 'it is written')
        x.gateway.kill()
        is_retransmitting = bool(sockets_to_centre(x))
        x.centre.close()
        x.centre.open()
        x.gateway.start()
        if is_retransmitting:
            return rule
        wait_for(lambda: traffic.arrived() == traffic.sent, 'the circuit has recovered')
    raise AssertionError('the kernel keeps nothing')


def test_after_a_kill_the_old_connection_ends_before_the_new_one_is_used(circuit):
    x = circuit('plain')
    traffic = Traffic(x)
    rule = kill_before_the_outage_is_noticed(x, traffic)
    wait_for(lambda: 'still closing' in x.mta.run('aftn', 'status')[1], 'the gateway waits')
    assert traffic.sent[-1] not in traffic.arrived()
    ip(f'rule del {rule}')
    traffic.expect_reports(len(traffic.sent))
    assert 'FIN-WAIT-1' not in sockets_to_centre(x)
    assert x.centre.texts(len(traffic.sent)) == traffic.sent
    traffic.expect_nothing_more()


def test_a_centre_that_stops_reading_loses_nothing_when_the_gateway_stops(circuit):
    x, released = circuit('plain', node={'ack-timeout': 2}), threading.Event()
    x.mta.ctl('set', 'to G1', 'open-interval=1', 'transfer-interval=1')
    x.centre.at['arrived'] = lambda: released.wait(3 * HANGS)
    texts = ['\r\n'.join([f'{n:060}'] * 25) for n in range(150)]
    try:
        x.tester.transfer(*(x.tester.ats(outward(text)) for text in texts))
        wait_for(lambda: 'is not accepting data' in x.mta.run('aftn', 'status')[1], 'it stalls', every=0.2)
        x.gateway.stop()
        assert not x.centre.connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR), 'it was reset'
    finally:
        released.set()
    x.gateway.start()
    x.mta.wait_idle()
    x.tester.file(outward('LAST'))
    wait_for(lambda: outward('LAST') in x.centre.received, 'the last message arrives')
    arrived = x.centre.texts(len(x.centre.received))
    assert list(dict.fromkeys(arrived)) == [*texts, 'LAST']
    assert len(arrived) <= len(texts) + 2 * IN_FLIGHT_MAX, 'only unconfirmed messages may arrive twice'
    x.nothing_more()


def move_centre_behind(line, x):
    x.gateway.stop()
    x.centre.close()
    subprocess.run([*line.on('near'), 'ip', 'link', 'set', 'eth0', 'netns', str(threading.get_native_id())],
                   check=True)
    ip(f'address add {line.near}/24 dev eth0', 'link set eth0 up')
    host, port = x.centre.address
    x.centre.address = line.far, port
    with open('/proc/thread-self/ns/net') as near, open(f'/run/netns/{line.space["far"]}') as far:
        enter(far)
        x.centre.open()
        enter(near)
    x.gateway.config.write_text(x.gateway.config.read_text().replace(f'{host}:{port}', f'{line.far}:{port}'))
    x.gateway.start()
    x.wait_connected()


@pytest.mark.needs('minutes')
def test_a_slow_and_distant_circuit_stays_up_and_is_kept_busy(circuit, form):
    x = circuit('plain')
    texts = ['\r\n'.join([f'{n:060}'] * 8) for n in range(250)]
    with Line(f'x4-{os.getpid()}-aftn') as line:
        line.set(Quality(round_trip=600, rate=64, loss=10))
        move_centre_behind(line, x)
        began = time.monotonic()
        x.tester.transfer(*(x.tester.ats(outward(text)) for text in texts))
        assert [x.centre.texts()[0] for _ in texts] == texts
        form.floor('messages per round trip', 0.6 * len(texts) / (time.monotonic() - began), 2)
        x.gateway.wait_event(FROM_AMHS, len(texts))
        assert not x.gateway.events(CHANNEL_DOWN) and not x.cases()
