# SPDX-License-Identifier: Apache-2.0
"""The benchmarks run and draw; what they measure here means nothing. Their limits are tested with given
figures."""
import argparse
import json
import math
import multiprocessing
import os
import pathlib
import subprocess
import sys
import tempfile
import xml.etree.ElementTree

import pytest

from harness.mta import BUILD, HANGS

BENCH = pathlib.Path(__file__).resolve().parent.parent / 'bench'
sys.path.insert(0, str(BENCH))

import access  # noqa: E402
import applications  # noqa: E402
import backups  # noqa: E402
import chart  # noqa: E402
import circuit  # noqa: E402
import configuration_changes  # noqa: E402
import database  # noqa: E402
import engines  # noqa: E402
import folders  # noqa: E402
import interfaces  # noqa: E402
import links  # noqa: E402
import measure  # noqa: E402
import postfix  # noqa: E402
import relay  # noqa: E402
import secured  # noqa: E402
import sheets  # noqa: E402
import sizes  # noqa: E402
import steps  # noqa: E402
import swim_gateway  # noqa: E402
import x400  # noqa: E402
from measure import KIB, MIB  # noqa: E402


@pytest.fixture(name='small')
def small_fixture(monkeypatch):
    """Few sessions and messages."""
    monkeypatch.setattr(relay, 'SESSIONS', (1, 3))
    monkeypatch.setattr(relay, 'SIZES', (KIB, MIB))
    monkeypatch.setattr(relay, 'COUNTS', {system: {KIB: (5, 10), MIB: (2, 3)}
                                          for system in ('x400d', 'Postfix')})
    monkeypatch.setattr(relay, 'PACED', {'size': KIB, 'sessions': 2, 'rate': 50, 'messages': 10})


def heard(lines):
    return lambda line: lines.append(line)


def test_relay_without_a_peer(small, monkeypatch, tmp_path):
    monkeypatch.setattr(postfix, 'missing', lambda: 'not wanted')
    result = relay.Bench(BUILD, tmp_path, False, heard([])).run(2)
    assert len(result['cells']) == 8 and len(result['flushes']) == 2
    assert all(c['cpu'] > 0 and c['seconds'] > 0 and c['p99'] >= c['p50'] for c in result['cells'])
    assert 'Postfix' not in relay.text(result)
    drawing = xml.etree.ElementTree.fromstring(chart.chart(result))
    assert len(drawing.findall('{http://www.w3.org/2000/svg}polyline')) == 2 * 4


def test_relay_of_one_cell_against_a_build(small, tmp_path):
    result = relay.Bench(BUILD, tmp_path, False, heard([]), only='1KiB/3').run(1, against=BUILD)
    assert [(c['system'], c['size'], c['sessions']) for c in result['cells']] == [
        ('x400d', KIB, 3), ('other', KIB, 3)]
    assert 'other CPU ms/message | ratio' in relay.text(result) and 'Postfix' not in relay.text(result)
    with pytest.raises(SystemExit, match='1KiB/1,1KiB/3,1MiB/1,1MiB/3'):
        relay.chosen('1KiB/2')


@pytest.mark.needs('postfix')
def test_relay_beside_postfix(small):
    with tempfile.TemporaryDirectory() as scratch:
        os.chmod(scratch, 0o711)  # Postfix's processes run as another user
        result = relay.Bench(BUILD, scratch, False, heard([])).run(1)
    assert {c['system'] for c in result['cells']} == {'x400d', 'Postfix'}
    assert all(c['cpu'] > 0 for c in result['cells'])
    assert relay.text(result).count('\n| ') == 1 + 4 + 1 + 2 + 2
    drawing = xml.etree.ElementTree.fromstring(chart.chart(result))
    assert len(drawing.findall('{http://www.w3.org/2000/svg}polyline')) == 2 * 2 * 4


def test_idle_queue_and_growth(monkeypatch, tmp_path):
    monkeypatch.setattr(sizes, 'IDLE', (0, 3))
    monkeypatch.setattr(sizes, 'SETTLED', 0.3)
    monkeypatch.setattr(sizes, 'QUEUED', (20,))
    monkeypatch.setattr(sizes, 'GROWTH', (MIB,))
    for bench, rows in ((sizes.idle, 4), (sizes.queue, 1), (sizes.growth, 1)):
        result = bench(BUILD, tmp_path, False, heard([]))
        assert len(result['rows']) == rows
        assert sizes.text(result).count('\n| ') == 2 + rows


def test_configuration_against_a_build(monkeypatch, tmp_path):
    monkeypatch.setattr(configuration_changes, 'CONFIGURED', (('connectors', 3),))
    for name, value in (('REPEATS', 1), ('CHANGES', 1), ('PACE', 5)):
        monkeypatch.setattr(configuration_changes, name, value)
    both = argparse.Namespace(build=BUILD, quick=False, against=BUILD)
    result, text = configuration_changes.bench(both, tmp_path, heard([]))
    assert all(cpu > 0 for key in ('rows', 'against') for cpu in result[key][0]['changes-cpu'].values())
    assert text.count('| 3 connectors') == 2 and 'ratio to the other build' in text


def test_applications(monkeypatch):
    sizes_for_a_test = {'CLIENTS': 2, 'WAITING_CLIENTS': 3, 'DELIVERIES': 2, 'LARGEST_FILE': MIB}
    for name, value in sizes_for_a_test.items():
        monkeypatch.setattr(applications, name, value)
    arguments = argparse.Namespace(build=BUILD, quick=True, only='')
    with tempfile.TemporaryDirectory() as scratch:  # tmp_path is too long for a control socket.
        figures = applications.bench(arguments, scratch, heard([]))[0]['figures']
    assert len(figures) == 6 and all(value > 0 for value in figures.values())


def run_interfaces(monkeypatch, only):
    """Both sites are tiny, and nothing is measured twice."""
    scale = interfaces.Scale(people=200, connectors=1, messages=10, queued=2, team_mail=1, history=1,
                             partners=1)
    monkeypatch.setattr(interfaces, 'QUICK', interfaces.Plan(scale, rounds=1, count=1))
    monkeypatch.setattr(interfaces, 'FACTOR', 1)
    monkeypatch.setattr(interfaces.report, 'MOST_GROWTH', math.inf)
    sizes_for_a_test = {'PAUSE': 0, 'ATTACHMENT': 100, 'DOWNLOAD': 100, 'FEW_PARTS': 1, 'DELETIONS': 3}
    for name, value in sizes_for_a_test.items():
        monkeypatch.setattr(interfaces.targets, name, value)
    with tempfile.TemporaryDirectory() as scratch:  # tmp_path is too long for a control socket.
        return interfaces.bench(argparse.Namespace(quick=True, only=only, seed=2), scratch, heard([]))


def check_costs_of_sending(result, interface_count):
    costs = [cost for name, costs in result['costs'].items() if name.startswith('send (')
             for cost in costs.values()]
    assert len(costs) == 3 * interface_count
    assert all(cost['cpu'] > interfaces.meter.LEAST_CPU and cost['flushes'] >= 1 for cost in costs)


def test_a_cost_that_reads_as_zero_can_be_compared():
    meter = interfaces.meter.Meter({})
    with meter.timed():
        pass
    assert interfaces.report.Ratio.of('nothing', meter.cost, meter.cost).cpu == 1


def test_one_of_the_interfaces(monkeypatch):
    result, _ = run_interfaces(monkeypatch, 'send (mail API)')
    check_costs_of_sending(result, 1)


def test_all_interfaces(monkeypatch):
    result, text = run_interfaces(monkeypatch, '')
    check_costs_of_sending(result, 10)
    assert len(result['costs']) == len(interfaces.OPERATIONS) and len(result['targets']) == 8
    assert text.index('worst ratios') < text.index('| target') < text.index('ms of CPU;')


@pytest.mark.parametrize('large_cpu, missed', [(1.5, []), (1.6, [interfaces.report.GROWTH])])
def test_interfaces_prints_the_worst_ratio_first(large_cpu, missed):
    def measured(name, interface, scope, *cpu):
        columns = interfaces.USUAL, interfaces.LARGE_SITE, interfaces.LARGE_MESSAGE
        return {interfaces.Operation(name, interface, interfaces.Scope[scope], None):
                {column: interfaces.Cost(one, 1) for column, one in zip(columns, cpu)}}

    costs = (measured('send', 'P3', 'MESSAGE', 1, large_cpu, 2) | measured('export', 'x400ctl', 'SITE', 1, 30)
             | measured('send', 'LMTP', 'MESSAGE', 2, 2, 40))
    rate = interfaces.report.Target('rate', 0.3, 0.25, is_minimum=True)
    result, _ = interfaces.report.summary(costs, [], [rate])
    assert [(ratio['what'], ratio['cpu']) for ratio in result['ratios'][:4]] == [
        ('send (LMTP): to P3, large message', 20),
        ('export (x400ctl): for each object, large site to usual', 3),
        ('send (LMTP): for each byte, large message to usual', 2),
        ('send (P3): large site, to usual', large_cpu)]
    assert result['missed'] == missed and rate._replace(value=0.2).is_missed()


def test_sheets(monkeypatch, tmp_path):
    for name, value in (('ROWS', 4), ('LISTS', 2)):
        monkeypatch.setattr(sheets, name, value)
    monkeypatch.setattr(sheets, 'longest_transfer', lambda *_: 0)
    _, text = sheets.bench(argparse.Namespace(build=BUILD, quick=False, against=None), tmp_path, heard([]))
    assert text.count('| revert') == 2
    both = argparse.Namespace(build=BUILD, quick=False, against=BUILD, rounds=1)
    assert '| ratio' in sheets.bench(both, tmp_path, heard([]))[1]


def test_tls_beside_the_clear(monkeypatch, tmp_path):
    monkeypatch.setattr(secured, 'COUNTS', {MIB: 2})
    monkeypatch.setattr(secured, 'SESSIONS', 1)
    monkeypatch.setattr(secured, 'OPENS', 1)
    _, text = secured.bench(argparse.Namespace(build=BUILD, quick=True, against=BUILD), tmp_path, heard([]))
    assert text.count('\n| ') == 1 + 2 and 'in the other build: ratio' in text


@pytest.mark.needs('rabbitmq')
def test_swim_beside_a_plain_client(monkeypatch):
    monkeypatch.setattr(swim_gateway, 'QUICK_MESSAGES', 20)
    monkeypatch.setattr(swim_gateway, 'QUICK_BACKLOG', 30)
    with tempfile.TemporaryDirectory() as scratch:  # tmp_path is too long for a control socket.
        result, text = swim_gateway.bench(argparse.Namespace(quick=True, only=''), scratch, heard([]))
    assert text.count('relative to the plain client') == 2 and text.count('with 30 queued') == 2
    assert all(value > 0 for what, value in result['figures'].items() if 'CPU' not in what)


@pytest.mark.needs('postgresql')
@pytest.mark.parametrize('row', ['text', 'attachments', 'journal', 'folders'])
def test_backups(monkeypatch, row):
    for name in 'TEXTS', 'ATTACHMENTS', 'JOURNAL_ENTRIES', 'ORDERS':
        monkeypatch.setattr(backups, name, 3 * backups.QUICK)
    arguments = argparse.Namespace(build=BUILD, quick=True, only=row, against=BUILD)
    with tempfile.TemporaryDirectory() as scratch:  # tmp_path is too long for a control socket.
        figures = backups.bench(arguments, scratch, heard([]))[0]['figures']
    sizes_of_archives = [value for what, value in figures.items() if what.endswith(': MiB')]
    assert sizes_of_archives and min(sizes_of_archives) > (3 if row == 'attachments' else 0)


def test_the_baseline_is_per_message(monkeypatch, tmp_path):
    run = x400.Relay.measure
    monkeypatch.setattr(x400, 'BASELINE_MESSAGES', 4)
    monkeypatch.setattr(x400.Relay, 'measure', lambda *load: run(*load) | {'seconds': 2, 'cpu': 1})
    assert x400.baseline(BUILD, tmp_path) == x400.Baseline(rate=2, cpu_ms=250)


def test_a_message_that_goes_astray_fails_the_run(tmp_path):
    with x400.Relay(BUILD, tmp_path) as node:
        nowhere = ['--recipient', node.mta.place.user('nobody')]
        with pytest.raises(RuntimeError, match='missing'):
            node.load(*node.sending(1), *nowhere, *node.taking(), '--wait', 1)


def test_the_command_writes_json_and_chart(tmp_path):
    done = subprocess.run([BENCH / 'run', 'growth', BUILD, '--quick', '--store', tmp_path, '--json',
                           tmp_path / 'out.json'], capture_output=True, text=True, timeout=HANGS,
                          check=False)
    assert done.returncode == 0, done.stderr
    assert '1 MiB' in done.stdout
    assert json.loads((tmp_path / 'out.json').read_text())['bench'] == 'growth'
    assert [p.name for p in tmp_path.iterdir()] == ['out.json']  # it has cleaned up


@pytest.mark.needs('namespaces')
def test_links_between_namespaces(monkeypatch, tmp_path):
    """In a process of its own: it enters a namespace for good."""
    monkeypatch.setattr(postfix, 'missing', lambda: 'not wanted')
    monkeypatch.setattr(links, 'QUICK', (links.Case(
        links.Quality(40, 20000), links.Load(5, KIB), links.Load(1, 100 * KIB)),))
    context = multiprocessing.get_context('fork')
    answer = context.SimpleQueue()
    child = context.Process(target=lambda: answer.put(
        links.Bench(BUILD, tmp_path, True, heard([])).run()))
    child.start()
    child.join(HANGS)
    assert child.exitcode == 0
    result = answer.get()
    assert [c['messages'] for c in result['cells']] == [5, 1]
    assert all(c['x400d'] > 0.12 for c in result['cells'])  # three round trips to open
    assert links.text(result).count('\n| ') == 3


# ---- limits -------------------------------------------------------------------------------------


class Host:
    """Replaces the measurements of a benchmark with the figures of a real run. All work
    takes `slowness` times as long, and the work named by `regression` takes `factor` times as long again.
    Each benchmark's method returns the limits that were missed."""

    def __init__(self, monkeypatch, scratch, slowness, regression=None, factor=1):
        self.patch, self.scratch = monkeypatch.setattr, scratch
        self.slowness, self.regression, self.factor = slowness, regression, factor
        self.baseline = x400.Baseline(960 / slowness, 0.67 * slowness)
        self.patch(x400, 'baseline', lambda *_: self.baseline)
        self.patch(measure, 'flush_rate', lambda *_: 5000 / slowness)

    def time(self, documented, work=None):
        return documented * self.slowness * (self.factor if work and work == self.regression else 1)

    def rate(self, documented, work=None):
        return documented / self.time(1, work)

    def missed(self, benchmark, only=''):
        arguments = argparse.Namespace(build=BUILD, against=None, quick=False, rounds=1, only=only)
        return benchmark.bench(arguments, self.scratch, heard([]))[0]['missed']

    def access(self):
        figures = list(access.polling_figures(1000, self.time(0.06, 'poll'), self.baseline))
        for sessions, rate, ratio in (1, 1000, 0.79), (10, 3000, 0.86):
            p1 = access.Run(self.rate(rate / ratio), self.time(1))
            p3 = access.Run(self.rate(rate, f'P3 {sessions}'), self.time(1))
            figures += access.submission_figures(sessions, [(p1, p3)])
        return access.summary(figures)[0]['missed']

    def aftn(self):
        self.patch(circuit, 'run_build',
                   lambda build, scratch, kind, count: [access.Figure(circuit.RATE, self.rate(400, kind))])
        return self.missed(circuit)

    def database(self):
        def cost(_, load, shared=True, distance_ms=0, nodes=1):
            if load == database.FEW:
                return database.Cost(1, self.time(308, 'server') if nodes == 1 else self.time(491, 'nodes'))
            rate, ratio = documented[load]
            return database.Cost(self.rate(rate, load) if shared else self.rate(rate / ratio))

        documented = {database.FAR: (550, 1), database.MANY: (3000, 0.72), database.LONG: (69, 0.28)}
        self.patch(database.Round, 'cost', cost)
        self.patch(database.Round, 'plain_us', lambda *_: self.time(77))
        one = database.Round(BUILD, self.scratch, self.scratch, False, None)
        results = {row.name: [row.measure(one)] for row in database.ROWS if row.name != 'recipients'}
        results['recipients'] = [database.Result(self.time(0.4), {})]
        return database.summary(database.ROWS, results)[0]['missed']

    def engines(self):
        documented = {(2 * KIB, 1): (2623, 208, 1340, 611), (2 * KIB, 10): (9789, 60, 3997, 218),
                      (2 * KIB, 50): (18570, 39, 4909, 185), (MIB, 10): (298, 1315, 53, 18920)}
        cells = []
        for case, (sqlite_rate, sqlite_cpu, rate, cpu) in documented.items():
            cells += [{'engine': 'sqlite', 'case': case, 'rate': self.rate(sqlite_rate),
                       'cpu': self.time(sqlite_cpu)},
                      {'engine': 'postgresql', 'case': case, 'rate': self.rate(rate, f'rate {case[1]}'),
                       'cpu': self.time(cpu, f'CPU {case[1]}')}]
        self.patch(engines, 'run', lambda *_: cells)
        return self.missed(engines)

    def folders(self):
        """The delay of the network is the same on every host. A regression adds one round trip."""
        def time_orders(build, directory, count, delay_ms):
            return [count * (self.time(work_ms) + delay_ms * (round_trips + (way == self.regression))) / 1000
                    for way, work_ms, round_trips in (('sent', 24, 1), ('received', 10, 0.08))]

        self.patch(folders, 'time_orders', time_orders)
        return self.missed(folders, 'orders')

    def steps(self):
        rows = [{'what': 'a message', 'cpu-ms': self.time(24, 'step'), 'ms': 0, 'has-limit': True},
                {'what': 'connectors', 'cpu-ms': self.time(1000), 'ms': 0, 'has-limit': False}]
        self.patch(steps, 'longest_steps', lambda *_: rows)
        return self.missed(steps)

    def swim(self):
        def run_gateway(broker, scratch, direction, count):
            rate = self.rate({'to SWIM': 320, 'to the AMHS': 372}[direction], direction)
            return swim_gateway.Run(rate, self.time(1), self.time(1), self.time(1), 17)

        self.patch(swim_gateway, 'run_gateway', run_gateway)
        self.patch(swim_gateway, 'send_to_broker', lambda *_: self.rate(1110))
        self.patch(swim_gateway, 'check_and_purge', lambda *_: None)
        return access.summary(list(swim_gateway.rates(None, self.scratch, 1)))[0]['missed']


# The benchmark, the work that has become slower, and a part of the name of the limit that detects it.
REGRESSIONS = [
    ('access', 'poll', 'CPU of a poll'), ('access', 'P3 1', ' 1 at once'), ('access', 'P3 10', '10 at once'),
    ('aftn', 'ack', 'ack: rate'), ('aftn', 'plain', 'plain: rate'),
    ('database', database.MANY, 'short'), ('database', database.LONG, 'long'),
    ('database', 'server', 'plain'), ('database', 'nodes', 'nodes'),
    ('engines', 'rate 10', 'rate with 10'), ('engines', 'CPU 10', 'CPU with 10'),
    ('engines', 'rate 50', 'rate with 50'), ('engines', 'CPU 50', 'CPU with 50'),
    ('folders', 'sent', 'sent'), ('folders', 'received', 'received'),
    ('steps', 'step', 'a message'),
    ('swim', 'to SWIM', 'to SWIM: rate'), ('swim', 'to the AMHS', 'to the AMHS: rate')]
# Twice the time is detected, except by the limits that are relative to x400.baseline().
FACTORS = {'poll': 3, 'ack': 2.5, 'plain': 2.5, 'step': 5}
SLOWNESS = 1 / 3, 1, 3


@pytest.mark.parametrize('slowness', SLOWNESS)
@pytest.mark.parametrize('benchmark', sorted({benchmark for benchmark, *_ in REGRESSIONS}))
def test_the_speed_of_the_host_misses_no_limit(monkeypatch, tmp_path, benchmark, slowness):
    assert getattr(Host(monkeypatch, tmp_path, slowness), benchmark)() == []


@pytest.mark.parametrize('slowness', SLOWNESS)
@pytest.mark.parametrize('benchmark, regression, limit', REGRESSIONS)
def test_a_regression_misses_its_limit(monkeypatch, tmp_path, benchmark, regression, limit, slowness):
    host = Host(monkeypatch, tmp_path, slowness, regression, FACTORS.get(regression, 2))
    [missed] = getattr(host, benchmark)()
    assert limit in missed
