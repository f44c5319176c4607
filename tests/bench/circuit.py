# SPDX-License-Identifier: Apache-2.0
"""One x400aftn with two editions of world-wide tables: traffic in both directions at once, distress
messages within a long queue, and then an import while the traffic goes on."""
import argparse
import multiprocessing
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from typing import Any

import measure
import x400
from access import Figure, summary

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness import kit  # noqa: E402
from harness.amc import write_edition  # noqa: E402
from harness.amhs import Land  # noqa: E402
from harness.circuit import Circuit  # noqa: E402
from harness.gateway import CONFIGURED  # noqa: E402
from harness.kit import Kit  # noqa: E402
from harness.mta import Mta, wait_for  # noqa: E402

PATIENCE = 600  # seconds
RATE = 'messages a second each way'


def wait_passed(x: Circuit, centre: Kit, outward: int, inward: int) -> None:
    def have_passed() -> bool:
        return len(centre.arrivals) >= outward and any(
            box['entries'] == inward for box in x.ask('/v1/mailboxes'))
    wait_for(have_passed, 'all messages have passed', PATIENCE, every=0.05)


def require_ok(result: dict[str, Any]) -> None:
    if not result['ok']:
        raise RuntimeError(f'x400load: {result}')


def costs(gateway: int, mta: int, centre: int) -> dict[str, float]:
    """What these processes have spent so far. It depends less on the machine's load than a
    rate does."""
    written = pathlib.Path(f'/proc/{gateway}/io').read_text().split('wchar:')[1].split()[0]
    return {'CPU of the gateway for a message, ms': measure.cpu_of(gateway) * 1000,
            'CPU of x400d for a message, ms': measure.cpu_of(mta) * 1000,
            'CPU of the centre for a message, ms': measure.cpu_of(centre) * 1000,
            'written by the gateway for a message, KB': int(written) / 1000}


def stolen_seconds() -> float:
    """How long the host of a virtual machine has kept an average processor waiting. Messages pass one at a
    time, so a rate cannot be judged without it."""
    ticks = int(pathlib.Path('/proc/stat').read_text().split()[8])
    return ticks / os.sysconf('SC_CLK_TCK') / (os.cpu_count() or 1)


def both_ways(x: Circuit, kind: str, count: int) -> Iterator[Figure]:
    """Both sides have their messages ready when the gateway starts."""
    mta = Mta(x.here, x.directory / 'mta', x.site(), prefix=x.calendar.prefix, debug=False)
    x.mta = mta
    x.callback(mta.kill)
    mta.start()
    mta.ctl('aftn', 'import', write_edition(x.directory / 'amc', 1))
    mta.ctl('aftn', 'import', '--at', '2090-01-01', write_edition(x.directory / 'amc', 2))
    line, gateway = x.attach(x.gate, kind, {})
    require_ok(x.kit_as_tester('-m', count).result(seconds=PATIENCE))
    centre = x.kit_as_centre(line, 'IUTAMHAA', '-m', count)
    centre.listening()
    gateway.start()
    wait_for(lambda: centre.arrivals, 'the first message leaves', every=0.002)
    pids = gateway.process.pid, mta.process.pid, centre.process.pid
    began, spent, stolen = time.monotonic(), costs(*pids), stolen_seconds()
    before = len(centre.arrivals), max(box['entries'] for box in x.ask('/v1/mailboxes'))
    wait_for(lambda: len(centre.arrivals) >= count, 'all messages have left', PATIENCE, every=0.05)
    took_outward = time.monotonic() - began
    wait_passed(x, centre, count, count)
    took = time.monotonic() - began
    yield Figure(RATE, (count - max(before)) / took)
    yield Figure('messages a second towards the AFTN', (count - before[0]) / took_outward)
    yield Figure('time taken away by the host, %', 100 * (stolen_seconds() - stolen) / took)
    for what, total in costs(*pids).items():
        yield Figure(what, (total - spent[what]) / (2 * count - sum(before)))
    places = [n for n, got in enumerate(centre.arrivals) if got['priority'] == 'SS']
    yield Figure('place on the line of the first distress message', places[0] + 1, most=1)
    yield Figure(f'place of the last of {len(places)}', places[-1] + 1, most=len(places))
    require_ok(centre.stop())

    mta.ctl('aftn', 'import', write_edition(x.directory / 'amc', 3))
    centre = x.kit_as_centre(line, 'IUTAMHAA', '-m', count // 4)
    require_ok(x.kit_as_tester('-m', count // 4).result(seconds=PATIENCE))
    wait_passed(x, centre, count // 4, count + count // 4)
    gateway.wait_event(CONFIGURED, 2)
    yield Figure('most memory of the gateway, MB', gateway.memory_kib() * 1024 / 1e6, most=30)
    require_ok(centre.stop())


def one_run(scratch: pathlib.Path, kind: str, count: int, x400load: pathlib.Path) -> list[Figure]:
    kit.X400LOAD = x400load  # Both builds get the same one, because that of 0.3.0 lacks options.
    with Circuit(scratch, Land('iutland')) as x:
        return list(both_ways(x, kind, count))


def run_build(build: pathlib.Path, scratch: pathlib.Path, kind: str, count: int) -> list[Figure]:
    """The harness looks for the programs when it is imported, so each run has a new process."""
    scratch.mkdir()
    os.environ['X400D_BUILD'] = str(build)
    with ProcessPoolExecutor(1, multiprocessing.get_context('spawn')) as pool:
        return pool.submit(one_run, scratch, kind, count, kit.X400LOAD).result()


def rate_of(figures: list[Figure]) -> float:
    return next(f.value for f in figures if f.what == RATE)


def one_round(arguments: argparse.Namespace, scratch: pathlib.Path) -> Iterator[Figure]:
    count = 1000 if arguments.quick else 10_000
    scratch.mkdir()
    yield Figure('flushes a second of this disk', measure.flush_rate(scratch))
    for kind in (kind for kind in ('ack', 'plain') if arguments.only in kind):
        baseline = x400.baseline(arguments.build, scratch / f'{kind}-baseline')
        ours = run_build(arguments.build, scratch / kind, kind, count)
        yield from (f._replace(what=f'{kind}: {f.what}') for f in ours)
        yield Figure(f'{kind}: rate, relative to relaying', rate_of(ours) / baseline.rate, least=0.2)
        if arguments.against:
            theirs = run_build(arguments.against, scratch / f'{kind}-other', kind, count)
            yield from (Figure(f'{kind}, the other build: {f.what}', f.value) for f in theirs)
            yield Figure(f'{kind}: rate, to that of the other build', rate_of(ours) / rate_of(theirs))


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    """A figure with an upper bound is the largest of all rounds, and any other their median."""
    rounds: dict[str, list[Figure]] = {}
    for n in range(1 if arguments.quick else arguments.rounds):
        for figure in one_round(arguments, pathlib.Path(scratch, str(n))):
            say(f'round {n + 1}, {figure.what}: {figure.value:.4g}')
            rounds.setdefault(figure.what, []).append(figure)
    return summary([max(same) if same[0].most else
                    same[0]._replace(value=statistics.median(f.value for f in same))
                    for same in rounds.values()])
