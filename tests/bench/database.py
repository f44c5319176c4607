# SPDX-License-Identifier: Apache-2.0
"""Relaying through nodes on PostgreSQL: far away, beside SQLite, beside a plain statement, and with three
nodes. The hosts are those of tests/cluster, in network namespaces, which needs root."""
import argparse
import contextlib
import dataclasses
import functools
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import measure
from access import Figure
from measure import KIB, MIB

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness import postgresql  # noqa: E402
from harness.form import Form  # noqa: E402
from harness.lab import FENCED, FROZEN, GONE, HOSTS, PORT, Active, Passive  # noqa: E402

RECIPIENTS = 1000
QUICK = 4  # a quick run has so many times fewer messages


class Load(NamedTuple):
    size: int
    callers: int
    messages: int


FAR, FEW, MANY, LONG = Load(KIB, 27, 2700), Load(KIB, 9, 5400), Load(KIB, 50, 10000), Load(MIB, 4, 200)


class Cost(NamedTuple):
    """Of one load. With SQLite there is no server, and commits are not counted."""
    rate: float
    server_us: float = 0
    in_a_commit: float = 0


class Result(NamedTuple):
    """Of one row in one round. The figure is made of the details, which have their units in their names."""
    figure: float
    details: dict[str, float]


def ended(process: 'subprocess.Popen[str]') -> dict[str, Any]:
    """The last word of an x400load that has found nothing wrong."""
    said = process.communicate()[0]
    result: dict[str, Any] = json.loads(said.splitlines()[-1])
    if not result['ok'] or result.get('sent', {}).get('lost'):
        raise RuntimeError(f'x400load: {said}')
    return result


@dataclasses.dataclass
class Site:
    """Nodes between a caller and a sink, which has as many associations as it needs."""
    lab: Any
    shared: bool

    def add_nodes(self, count: int) -> None:
        lab = self.lab
        for address, node in list(zip(lab.addresses, lab.nodes))[len(lab.up):count]:
            lab.move(address, node)
            lab.start(node)
        lab.ask('set', lab.place.connector(lab.sink), 'max-associations=50', 'threshold=10')

    def sink(self, messages: int) -> 'subprocess.Popen[str]':
        process: subprocess.Popen[str] = self.lab.x400load(
            self.lab.sink, '--listen', f'{self.lab.sink.address}:{PORT}', '-m', messages)
        assert process.stdout and 'listening' in process.stdout.readline()
        return process

    def relay(self, load: Load) -> float:
        """Messages a second. The callers are spread over the nodes."""
        addresses = self.lab.addresses[:len(self.lab.up)]
        each = load.messages // len(addresses)
        sink = self.sink(each * len(addresses))
        for caller in [self.lab.flood(self.lab.sink, each, '-c', load.callers // len(addresses), '-s',
                                      load.size, at=address) for address in addresses]:
            ended(caller)
        return float(ended(sink)['arrived']['per-second'])

    def commits(self) -> int:
        return int(self.lab.database.sql('SELECT SUM(beat) FROM x400.nodes'))

    def server_seconds(self) -> float:
        return float(measure.cpu_seconds(self.lab.database.process.pid))

    def cost(self, load: Load) -> Cost:
        """Of a site that has been running: a new store spends half of its time for long contents on making
        its files grow. The server uses those of its log again only after a checkpoint."""
        self.relay(load if load.size > KIB else load._replace(messages=load.messages // 5))
        if not self.shared:
            return Cost(self.relay(load))
        self.lab.database.sql('CHECKPOINT')
        commits, seconds = self.commits(), self.server_seconds()
        rate = self.relay(load)
        seconds = self.server_seconds() - seconds
        return Cost(rate, seconds * 1e6 / load.messages, load.messages / (self.commits() - commits))


@dataclasses.dataclass
class Round:
    """Each measurement has fresh hosts and an empty store."""
    build: pathlib.Path
    scratch: pathlib.Path
    template: pathlib.Path
    quick: bool
    against: pathlib.Path | None  # the build that runs on SQLite, if not ours

    def scaled(self, load: Load) -> Load:
        return load._replace(messages=load.messages // QUICK) if self.quick else load

    @contextlib.contextmanager
    def site(self, shared: bool = True, distance_ms: int = 0, nodes: int = 1) -> Iterator[Site]:
        form = Form()
        form.full, form.distance_ms = True, distance_ms  # the full form flushes
        with tempfile.TemporaryDirectory(dir=self.scratch) as home, (Active if shared else Passive)() as lab:
            lab.build(pathlib.Path(home), form)
            site = Site(lab.with_store(self.template) if shared else lab.with_store(), shared)
            if self.against and not shared:
                lab.nodes[0].program = self.against / 'src/prog/x400d/x400d'
            if nodes:
                site.add_nodes(nodes)
            yield site

    def cost(self, load: Load, **where: Any) -> Cost:
        with self.site(**where) as site:
            return site.cost(self.scaled(load))

    def plain_us(self, load: Load) -> float:
        """The yardstick of bench_server, with all callers in each group, from the host of a node."""
        with self.site(nodes=0) as site:
            lab = site.lab
            said = subprocess.check_output(
                [*lab.network.on('ex1'), self.build / 'tests/bench/bench_server',
                 str(self.scaled(load).messages), str(load.callers)], text=True,
                env={**os.environ, 'X400_TEST_SERVER': str(lab.database.process.pid),
                     'X400_TEST_DATABASE': f'postgresql://x400d@{HOSTS["db1"]}/?passfile={lab.passfile}'})
        return float(re.findall(r'plain +(\d+) us', said)[0])

    @functools.cached_property
    def few_callers(self) -> tuple[float, Cost]:
        """The plain statement and one node, which two rows compare with."""
        return self.plain_us(FEW), self.cost(FEW)

    # ---- the rows -------------------------------------------------------------------------------

    def far(self) -> Result:
        cost = self.cost(FAR, distance_ms=20)
        return Result(cost.rate, {'messages a commit': cost.in_a_commit})

    def recipients(self) -> Result:
        """Other mail comes at a steady pace, from before the message until it is acknowledged."""
        rate, seconds = 20, 3
        with self.site(distance_ms=40) as site:
            lab, here = site.lab, site.lab.place
            objects = {here.mailbox(f'u{n}'): {'addresses': [here.user(f'u{n}')]}
                       for n in range(1, RECIPIENTS + 1)}
            lab.up[0].ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
            site.relay(Load(KIB, 9, 9))
            longest_us, message = 0, None
            while not message or message.poll() is None:
                sink = site.sink(rate * seconds)
                other = lab.flood(lab.sink, rate * seconds, '-c', 9, '--rate', rate)
                assert 'opened' in other.stdout.readline()
                message = message or lab.flood(here, 1, '-c', 1, '-r', RECIPIENTS, '-R', here.user('u#'))
                ended(other)
                longest_us = max(longest_us, ended(sink)['arrived']['latency-us']['max'])
            took_us = ended(message)['sent']['latency-us']['max']
            delivered = int(lab.database.sql('SELECT COUNT(*) FROM x400.deliveries'))
            if delivered != RECIPIENTS or lab.events(FROZEN, FENCED, GONE):
                raise RuntimeError(f'{delivered} delivered; {lab.events(FROZEN, FENCED, GONE)}')
        return Result(longest_us / 1e6, {'ms for the message itself': took_us / 1e3})

    def to_sqlite(self, load: Load) -> Result:
        sqlite, shared = self.cost(load, shared=False), self.cost(load)
        return Result(shared.rate / sqlite.rate, {'a second': shared.rate, 'with SQLite': sqlite.rate,
                                                  'us of the server': shared.server_us})

    def to_plain(self) -> Result:
        plain_us, cost = self.few_callers
        return Result(cost.server_us / plain_us,
                      {'us': cost.server_us, 'us plain': plain_us, 'messages a commit': cost.in_a_commit})

    def three_nodes(self) -> Result:
        """Each has a third of the callers, so even the plain statement would cost more."""
        (plain_us, one), three = self.few_callers, self.cost(FEW, nodes=3)
        plain = self.plain_us(FEW._replace(callers=FEW.callers // 3)) / plain_us
        return Result(three.server_us / one.server_us,
                      {'us': three.server_us, 'us with one': one.server_us,
                       'messages a commit': three.in_a_commit, 'with one': one.in_a_commit,
                       'for the plain statement': plain})


class Row(NamedTuple):
    name: str
    what: str
    measure: Callable[[Round], Result]
    least: float | None = None
    most: float | None = None


# The first two rows depend on the speed of the host, so they have no limit. tests/cluster/test_round_trips.py
# checks the number of round trips to the database instead.
ROWS = (
    Row('far', '20 ms away, 27 callers: messages a second', Round.far),
    Row('recipients', '40 ms away, beside one for 1,000 mailboxes: longest way of other mail, s',
        Round.recipients),
    Row('short', "1 KiB, 50 callers: rate to SQLite's", lambda r: r.to_sqlite(MANY), least=0.48),
    Row('long', "1 MiB, 4 callers: rate to SQLite's", lambda r: r.to_sqlite(LONG), least=0.18),
    Row('plain', "9 callers: the server's CPU to the plain statement's", Round.to_plain, most=6),
    Row('nodes', "9 callers: the server's CPU with three nodes, to one", Round.three_nodes, most=3),
)


def number(value: float) -> str:
    return f'{value:,.0f}' if value >= 100 else f'{value:.3g}'


def details_of(results: list[Result]) -> str:
    return ', '.join(f'{number(statistics.median(result.details[name] for result in results))} {name}'
                     for name in results[0].details)


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    rows = [row for row in ROWS if arguments.only in row.name]
    if not rows:
        sys.exit(f'the rows are {", ".join(row.name for row in ROWS)}')
    if os.geteuid() or not postgresql.BIN:
        sys.exit('this needs root, and the PostgreSQL server')
    results: dict[str, list[Result]] = {row.name: [] for row in rows}
    with postgresql.template(scratch) as template:
        for n in range(1 if arguments.quick else arguments.rounds):
            say(f'round {n + 1}, load {os.getloadavg()[0]:.1f}, {measure.flush_rate(scratch):.0f} flushes/s')
            one = Round(arguments.build, pathlib.Path(scratch), template, arguments.quick, arguments.against)
            for row in rows:
                result = row.measure(one)
                results[row.name].append(result)
                say(f'  {row.name}: {number(result.figure)}; {details_of([result])}')
    return summary(rows, results)


def summary(rows: list[Row], results: dict[str, list[Result]]) -> tuple[dict[str, Any], str]:
    lines, missed = [], []
    for row in rows:
        low, median, high = measure.spread([result.figure for result in results[row.name]])
        figure = Figure(row.what, median, row.least, row.most)
        measured = f'{number(median)} ({number(low)} to {number(high)})'
        lines.append([row.name, row.what, figure.bound(), measured, details_of(results[row.name])])
        if figure.is_missed():
            missed.append(f'{row.name}, {figure.bound()}')
    table = measure.table(['row', '', 'bound', 'measured', 'medians'], lines)
    return {'machine': measure.machine(), 'rows': results, 'missed': missed}, '\n'.join(table)
