# SPDX-License-Identifier: Apache-2.0
"""One x400aftn with traffic in both directions at once, and a distress message behind a long queue."""
import argparse
import pathlib
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

import measure
from access import Figure, summary

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness.aftn import Message  # noqa: E402
from harness.amhs import Land, outward  # noqa: E402
from harness.circuit import Circuit  # noqa: E402
from harness.mta import Mta, wait_for  # noqa: E402

PATIENCE = 600  # seconds
PLAN = ('(FPL-TST{}-IS\r\n-A320/M-SDFGHIRWY/EB1\r\n-BAAA1115\r\n-N0460F350 ALPHA1 ALPHA UW29 BRAVO\r\n'
        '-AAAA0050 ACAA\r\n-PBN/B2B3B4B5D1O1S2 DOF/261218)')


def filed(n: int) -> str:
    return f'18{n // 60 % 24:02}{n % 60:02}'


def both_ways(x: Circuit, kind: str, count: int) -> Iterator[Figure]:
    """Both sides have their messages ready when the gateway starts."""
    mta = Mta(x.here, x.directory / 'mta', x.site(), prefix=x.calendar.prefix, debug=False)
    x.mta = mta
    x.callback(mta.kill)
    mta.start()
    centre, gateway = x.attach(x.gate, kind, {})
    sent = [outward(PLAN.format(n), 'FF', filed=filed(n)) for n in range(count)]
    distress = outward('MAYDAY', 'SS')
    x.tester.transfer(*map(x.tester.ats, [*sent, distress]))
    gateway.start()
    wait_for(lambda: centre.received, 'the first message leaves', every=0.002)
    began, before, cpu = time.monotonic(), len(centre.received), measure.cpu_of(gateway.process.pid)
    for n in range(count):
        centre.send(Message(PLAN.format(n), 'FF', ('IUTAMHAA',), filed=filed(n)))

    def have_passed() -> bool:
        return (len(centre.received) > count and not centre.waiting and any(
            box['entries'] == count for box in x.ask('/v1/mailboxes')))
    wait_for(have_passed, 'all messages have passed', PATIENCE, every=0.05)
    yield Figure(f'{kind}: messages a second each way', (count - before) / (time.monotonic() - began),
                 least=500)
    yield Figure(f'{kind}: CPU of the gateway for a message, ms',
                 (measure.cpu_of(gateway.process.pid) - cpu) * 1000 / (2 * count))
    yield Figure(f'{kind}: its memory, MB', gateway.memory_kib() * 1024 / 1e6, most=30)
    yield Figure(f'{kind}: place on the line of a distress message filed after {count:,}',
                 centre.received.index(distress) + 1, most=1)
    if [message for message in centre.received if message != distress] != sent:
        raise RuntimeError('the centre has not received what was sent')


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    figures = [Figure('flushes a second of this disk', measure.flush_rate(scratch))]
    for kind in 'ack', 'plain':
        say(kind)
        pathlib.Path(scratch, kind).mkdir()
        with Circuit(pathlib.Path(scratch, kind), Land('iutland')) as x:
            figures += both_ways(x, kind, 1000 if arguments.quick else 10_000)
    return summary(figures)
