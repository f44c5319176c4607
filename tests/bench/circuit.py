# SPDX-License-Identifier: Apache-2.0
"""One x400aftn with two editions of world-wide tables: traffic in both directions at once, a distress
message behind a long queue, and then an import while the traffic goes on."""
import argparse
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

import measure
from access import Figure, summary

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness.aftn import Message  # noqa: E402
from harness.amc import write_edition  # noqa: E402
from harness.amhs import Land, outward  # noqa: E402
from harness.circuit import Circuit  # noqa: E402
from harness.gateway import CONFIGURED  # noqa: E402
from harness.mta import Mta, wait_for  # noqa: E402

PATIENCE = 600  # seconds
PLAN = ('(FPL-TST{}-IS\r\n-A320/M-SDFGHIRWY/EB1\r\n-BAAA1115\r\n-N0460F350 ALPHA1 ALPHA UW29 BRAVO\r\n'
        '-AAAA0050 ACAA\r\n-PBN/B2B3B4B5D1O1S2 DOF/261218)')


def filed(n: int) -> str:
    return f'18{n // 60 % 24:02}{n % 60:02}'


def send_inward(centre: Any, numbers: range) -> None:
    for n in numbers:
        centre.send(Message(PLAN.format(n), 'FF', ('IUTAMHAA',), filed=filed(n)))


def wait_passed(x: Circuit, centre: Any, count: int) -> None:
    def have_passed() -> bool:
        return (len(centre.received) > count and not centre.waiting and any(
            box['entries'] == count for box in x.ask('/v1/mailboxes')))
    wait_for(have_passed, 'all messages have passed', PATIENCE, every=0.05)


def costs(gateway: int, mta: int) -> dict[str, float]:
    """What these processes and this one have spent so far. It depends less on the machine's load than a
    rate does."""
    written = pathlib.Path(f'/proc/{gateway}/io').read_text().split('wchar:')[1].split()[0]
    return {'CPU of the gateway for a message, ms': measure.cpu_of(gateway) * 1000,
            'CPU of x400d for a message, ms': measure.cpu_of(mta) * 1000,
            'CPU of the centre for a message, ms': measure.cpu_of(os.getpid()) * 1000,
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
    centre, gateway = x.attach(x.gate, kind, {})
    sent = [outward(PLAN.format(n), 'FF', filed=filed(n)) for n in range(count + count // 4)]
    distress = outward('MAYDAY', 'SS')
    x.tester.transfer(*map(x.tester.ats, [*sent[:count], distress]))
    gateway.start()
    wait_for(lambda: centre.received, 'the first message leaves', every=0.002)
    began, before, spent = time.monotonic(), len(centre.received), costs(gateway.process.pid, mta.process.pid)
    stolen = stolen_seconds()
    send_inward(centre, range(count))
    wait_passed(x, centre, count)
    took = time.monotonic() - began
    yield Figure('messages a second each way', (count - before) / took, least=500)
    yield Figure('time taken away by the host, %', 100 * (stolen_seconds() - stolen) / took)
    for what, total in costs(gateway.process.pid, mta.process.pid).items():
        yield Figure(what, (total - spent[what]) / (2 * count - before))
    yield Figure(f'place on the line of a distress message filed after {count:,}',
                 centre.received.index(distress) + 1, most=1)

    mta.ctl('aftn', 'import', write_edition(x.directory / 'amc', 3))
    send_inward(centre, range(count, len(sent)))
    x.tester.transfer(*map(x.tester.ats, sent[count:]))
    wait_passed(x, centre, len(sent))
    gateway.wait_event(CONFIGURED, 2)
    yield Figure('most memory of the gateway, MB', gateway.memory_kib() * 1024 / 1e6, most=30)
    if [message for message in centre.received if message != distress] != sent:
        raise RuntimeError('the centre has not received what was sent')


def one_round(scratch: pathlib.Path, count: int) -> Iterator[Figure]:
    scratch.mkdir()
    yield Figure('flushes a second of this disk', measure.flush_rate(scratch))
    for kind in 'ack', 'plain':
        (scratch / kind).mkdir()
        with Circuit(scratch / kind, Land('iutland')) as x:
            yield from (f._replace(what=f'{kind}: {f.what}') for f in both_ways(x, kind, count))


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    """A figure with an upper bound is the largest of all rounds, and any other their median."""
    rounds: dict[str, list[Figure]] = {}
    for n in range(1 if arguments.quick else arguments.rounds):
        for figure in one_round(pathlib.Path(scratch, str(n)), 1000 if arguments.quick else 10_000):
            say(f'round {n + 1}, {figure.what}: {figure.value:.4g}')
            rounds.setdefault(figure.what, []).append(figure)
    return summary([max(same) if same[0].most else
                    same[0]._replace(value=statistics.median(f.value for f in same))
                    for same in rounds.values()])
