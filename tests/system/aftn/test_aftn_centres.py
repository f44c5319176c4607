# SPDX-License-Identifier: Apache-2.0
"""Three centres, set up with the commands of the guide, carry x400load's traffic while things fail.

Each has a main and a spare circuit to an AFTN centre, and a link to a neighbour in the AMHS; x400load plays
both. The three are joined by AMHS links, and each is the detour between the other two."""
import collections
import contextlib
import functools
import itertools
import os
import random
import re
import socket
import subprocess
import threading
import time

import pytest

from harness.circuit import AftnGateway
from harness.kit import Kit
from harness.mta import X400CTL, Daemon, Mta, wait_for
from harness.packet_loss import Outage, private_loopback
from harness.site import Place, fresh_address
from harness.steps import shut

pytestmark = [pytest.mark.needs('minutes'), pytest.mark.unrecorded('there is too much'),
              pytest.mark.plain('x400ctl writes the node files')]

# The second letter names the centre. I is its own domain, B lies behind its circuits, and A is its neighbour.
FLOWS = {'BA': 'BB', 'BB': 'AC', 'BC': 'BA', 'AA': 'BC', 'AB': 'AA', 'AC': 'AB'}
STAMP = re.compile(rb'X400LOAD TEST (\d+) (\d+) ')
PORTS = itertools.count(12000)  # below those of callers, one of which could take that of a killed daemon


class Line:
    """A relay that can be broken. It notes run and number of the messages that it has carried."""

    def __init__(self, host, target):
        self.host, self.port, self.target = host, next(PORTS), target
        self.carried, self.ends = set(), []
        self.mend()

    def mend(self):
        self.listener = socket.create_server((self.host, self.port))
        self.thread = threading.Thread(target=self.accept, daemon=True)
        self.thread.start()

    def cut(self):
        shut(self.listener)
        self.thread.join()
        self.listener.close()
        shut(*self.ends)
        self.ends = []

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near = self.listener.accept()[0]
                self.ends.append(near)
                threading.Thread(target=self.serve, args=[near], daemon=True).start()

    def serve(self, near):
        with near, contextlib.suppress(OSError), socket.create_connection(
                (self.host, self.target), source_address=(self.host, 0)) as far:
            back = threading.Thread(target=self.copy, args=[far, near], daemon=True)
            back.start()
            self.copy(near, far)
            back.join()

    def copy(self, source, sink):
        last = b''
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while octets := source.recv(1 << 16):
                self.carried.update((int(run), int(number)) for run, number in STAMP.findall(last + octets))
                sink.sendall(octets)
                last = octets[-64:]
        shut(source, sink)


class Gateway(Daemon):
    def start(self):
        before = len(self.log.read_text()) if self.process else 0
        self.spawn(AftnGateway.program)
        wait_for(lambda: self.check_running() or str(AftnGateway.started) in self.log.read_text()[before:],
                 'the gateway starts')


class Centre:
    def __init__(self, world, cleanup, host, name):
        self.world, self.cleanup, self.host, self.name = world, cleanup, host, name
        self.port, self.neighbour_port, self.links = next(PORTS), next(PORTS), {}
        self.mta = mta = Mta(Place(name, host, self.port), world.directory / name, {})
        mta.config.unlink()
        mta.seed.unlink()
        subprocess.run([X400CTL, 'init', f'O=AFTN; P=I{name}; A=ICAO; C=XX', '--mta-name', name,
                        '--listen', host, '--port', str(self.port), '--directory', mta.directory],
                       check=True, capture_output=True)
        world.mtas.append(mta)
        mta.start().ctl('aftn', 'import', world.directory / 'amc')
        (mta.directory / 'sheet').write_text(mta.run('partner')[1])
        (mta.directory / 'password').write_text(mta.run('partner', '--password')[1])
        self.gateways, self.circuits = zip(self.add_circuit('G1', 'G'), self.add_circuit('G2', 'H'))
        self.route([f'B{name}'], 'to G1', 'to G2')
        mta.ctl('add', 'connector', 'neighbour', '--host', host, '--port', self.neighbour_port, '--mta-name',
                'LOAD', '--space', f'P=A{name}; A=ICAO; C=XX', 'remote-mta-password=secret')
        mta.ctl('aftn', 'route', 'neighbour', f'A{name}')

    def line_to(self, port):
        line = Line(self.host, port)
        self.cleanup.callback(line.cut)
        return line

    def add_circuit(self, name, letter):
        line, gateway = self.line_to(next(PORTS)), Gateway(Place(name), self.mta.directory / name, ())
        self.mta.ctl('aftn', 'setup', f'I{self.name}AAYFY{letter}', '--name', name, '--directory',
                     gateway.directory, '--host', self.host, '--port', next(PORTS), 'ack=true',
                     f'listen={self.host}:{line.target}', f'peer={self.host}', f'circuit-in=BI{letter}',
                     f'circuit-out=IB{letter}', f'centre-address=B{self.name}AAYFYX')
        [gateway.config] = gateway.directory.glob('*.yaml')
        self.world.mtas.insert(0, gateway)
        gateway.start()
        return gateway, line

    def route(self, letters, main, alternate):
        self.mta.ctl('aftn', 'route', main, *letters, '--alternate', alternate)

    def join(self, others):
        for other in others:
            self.links[other.name] = line = self.line_to(other.port)
            self.mta.ctl('add', 'connector', other.name, '--from', other.mta.directory / 'sheet', '--host',
                         self.host, '--port', line.port, '--password-file', other.mta.directory / 'password')
        for far, detour in itertools.permutations(self.links):
            self.route([f'A{far}', f'B{far}'], far, detour)

    def station(self, kind):
        """The options with which x400load is our AFTN centre or our neighbour."""
        if kind == 'A':
            return ['--ats', '--to', f'{self.host}:{self.port}', '--listen',
                    f'{self.host}:{self.neighbour_port}', '--password', 'secret', '--from', self.host]
        return [f'--circuit=call={self.host}:{line.port},ack,in=IB{letter},out=BI{letter},'
                f'own=B{self.name}AAYFYX,gateway=I{self.name}AAYFY{letter}'
                for line, letter in zip(self.circuits, 'GH')]

    def divert(self, connector):
        return [functools.partial(self.mta.ctl, 'connector', verb, connector) for verb in ('pause', 'resume')]

    def both_circuits(self, action):
        return lambda: [action(line) for line in random.sample(self.circuits, 2)]

    def faults(self):
        """Of each: its name, the sender or centre that no message can leave meanwhile, its beginning and
        its end. An AFTN centre sends only on its main circuit."""
        behind, far = [f'B{self.name}'], FLOWS[f'A{self.name}'][1]
        return [(f'{self.name}: {what}', *rest) for what, *rest in (
            ('x400d is killed', [self.name], self.mta.kill, self.mta.start),
            ('x400aftn is killed', behind, self.gateways[0].kill, self.gateways[0].start),
            ('the circuit breaks', behind, self.circuits[0].cut, self.circuits[0].mend),
            ('both circuits break', [self.name], *map(self.both_circuits, (Line.cut, Line.mend))),
            (f'the link to {far} breaks', [], self.links[far].cut, self.links[far].mend),
            ('the circuit is diverted', [], *self.divert('to G1')))]


@pytest.fixture
def centres(world):
    amc, host = world.directory / 'amc', fresh_address()
    amc.mkdir()
    (amc / 'AmhsMdRegister.csv').write_text(
        ''.join(f'{kind}{name};XX;ICAO;{kind}{name};XF\n' for kind in 'IAB' for name in 'ABC'))
    with contextlib.ExitStack() as cleanup:
        made = {name: Centre(world, cleanup, host, name) for name in 'ABC'}
        for centre in made.values():
            centre.join([other for other in made.values() if other is not centre])
        yield made


def links_of(centres, got):
    return [centre.name + far for centre in centres.values() for far, line in centre.links.items()
            if (got['run'], got['number']) in line.carried]


def by_route(centres, arrivals):
    """The numbers in the order of their arrival, for each priority, circuit and set of links."""
    routes = collections.defaultdict(list)
    for got in arrivals:
        routes[got['priority'], got['circuit'], *links_of(centres, got)].append(got['number'])
    return routes


def seconds_with_a_route(got, closed):
    sent, arrived = got['sent-us'] / 1e6, (got['sent-us'] + got['took-us']) / 1e6
    return arrived - sent - sum(max(0, min(arrived, end) - max(sent, begin)) for begin, end in closed)


def start_flows(cleanup, centres, each, rate):
    return {sender: cleanup.enter_context(Kit(
        *centres[sender[1]].station(sender[0]), '-O', f'{sender}AAZPZX', '-R', f'{to}AAZTZX', '-m', each,
        '--rate', rate, '--hold', '1d')) for sender, to in FLOWS.items()}


def check_arrivals(centres, kits, each, closed, form, distress_bound):
    """Stops the flows, and checks that nothing was lost, doubled or reordered. Returns the counts."""
    wait_for(lambda: not any(centre.mta.queue() for centre in centres.values()), 'no copy is left')
    results = {name: kit.stop() for name, kit in kits.items()}
    counts = collections.Counter()
    disorder = []
    for sender, to in FLOWS.items():
        arrived, ats = results[to]['arrived'], results[to]['ats']
        assert (arrived['recipients'], arrived['damaged'], ats['dupe']) == (each, 0, 0)
        twice = [got for got in kits[to].arrivals if got['verdict'] == 'again']
        assert [got['priority'] for got in twice] == ['SS'] * arrived['again']
        counts['second copies of distress'] += len(twice)
        assert results[to]['reports']['not-delivered'] == 0
        counts['repetitions that the last link must drop'] += ats['repeated']
        firsts = [got for got in kits[to].arrivals if got['verdict'] not in ('repeated', 'again')]
        for (priority, circuit, *links), numbers in by_route(centres, firsts).items():
            disorder += [(sender, priority, circuit, links, f'{a} before {b}')
                         for a, b in itertools.pairwise(numbers) if a > b]
            counts.update({'messages': len(numbers), 'on a spare circuit': len(numbers) * (circuit == 2),
                           'through the third centre': len(numbers) * (len(links) > 1)})
        for got in (got for got in firsts if got['priority'] == 'SS'):
            passed = {sender, *''.join(links_of(centres, got))}
            seconds = seconds_with_a_route(got, [span for place in passed for span in closed[place]])
            form.figure('a distress message while it has a route, s', seconds, distress_bound)
            if seconds > distress_bound:
                print(time.strftime('%T', time.localtime(got['sent-us'] / 1e6)), 'slow from', sender, got)
    for what, count in counts.items():
        form.figure(what, count)
    announced = sum(centre.mta.log.read_text().count('may now arrive twice') for centre in centres.values())
    assert counts['second copies of distress'] <= announced
    assert not disorder, '\n'.join(map(str, disorder))
    return counts


def test_three_centres_lose_double_and_reorder_nothing(same_day, centres, form):
    each = -(-int(os.environ.get('X400D_MESSAGES', form.pick(600, 100_000))) // len(FLOWS))
    rate = int(os.environ.get('X400D_RATE', form.pick(5, 25)))  # a second, of each flow
    kinds = list(zip(*(centre.faults() for centre in centres.values())))
    faults = (random.choice(kind) for _ in itertools.count() for kind in random.sample(kinds, len(kinds)))
    counts = collections.Counter()
    closed = collections.defaultdict(list)
    diversions = [centres['B'].divert('to G1'), centres['A'].divert('C')]
    for begin, _ in diversions:
        begin()

    with contextlib.ExitStack() as cleanup:
        started = time.monotonic()
        kits = start_flows(cleanup, centres, each, rate)
        wait_for(lambda: all(kit.numbers for kit in kits.values()), 'all flows arrive, two of them diverted')
        for _, end in diversions:
            end()

        def wait_caught_up():
            """Until all has arrived that is due by now. Gives whether more is to come."""
            due = min(each, int((time.monotonic() - started) * rate) + 1)
            wait_for(lambda: all(kit.numbers.issuperset(range(due)) for kit in kits.values()),
                     f'the first {due} of each flow arrive', 60, every=0.2)
            return due < each

        while wait_caught_up():
            what, places, begin, end = next(faults)
            counts['faults'] += 1
            began, seconds = time.time(), random.choice(form.pick([0, 1], [0, 2, 8]))
            print(f'{time.strftime("%T")} {what} for {seconds} s')
            begin()
            time.sleep(seconds)  # This is the length of the fault, and waits for nothing.
            end()
            for place in places:
                closed[place].append((began, time.time()))
        counts += check_arrivals(centres, kits, each, closed, form, distress_bound=5)

    form.figure('faults', counts['faults'])
    form.floor('faults for each 10,000 messages', counts['faults'] * 10_000 / counts['messages'], 5)
    assert counts['on a spare circuit'] and counts['through the third centre']


@pytest.fixture
def private_network():
    with private_loopback():
        yield


@pytest.mark.needs('namespaces')
def test_three_centres_divert_around_lines_that_drop_packets(same_day, private_network, centres, form):
    """The link from A to C and B's main circuit fail at the same time, until the traffic has left both."""
    each, rate = 500, 10
    link, circuit = centres['A'].links['C'], centres['B'].circuits[0]
    # The relay must not acknowledge for a dead line, so the packets are dropped on the side of our sender.
    outages = Outage(link.host, link.port), Outage(circuit.host, circuit.target)
    with contextlib.ExitStack() as cleanup:
        kits = start_flows(cleanup, centres, each, rate)
        wait_for(lambda: all(len(kit.numbers) > 20 for kit in kits.values()), 'all flows arrive')
        for outage in outages:
            outage.begin()
        began = time.time()

        def diverted(to, is_distress):
            return [got for got in list(kits[to].arrivals)
                    if got['sent-us'] / 1e6 > began and (got['priority'] == 'SS') == is_distress]

        for name, to, bound in ('circuit', 'BB', 25), ('AMHS link', 'BC', 60):
            first = wait_for(lambda: diverted(to, False), f'the traffic leaves the {name}', 70, every=0.5)[0]
            form.figure(f'{name}: until ordinary traffic is diverted, s',
                        (first['sent-us'] + first['took-us']) / 1e6 - began, bound)
            for got in wait_for(lambda: diverted(to, True), 'a distress message is diverted'):
                form.figure(f'{name}: a distress message, s', got['took-us'] / 1e6, 10)
        for outage in outages:
            outage.end()
        # The relay has no timeouts of its own.
        circuit.cut()
        circuit.mend()
        wait_for(lambda: all(len(kit.numbers) == each for kit in kits.values()), 'all arrives', 120)
        # The AFTN centre behind B sends only on its main circuit.
        closed = collections.defaultdict(list, BB=[(began, time.time())])
        check_arrivals(centres, kits, each, closed, form, distress_bound=10)
