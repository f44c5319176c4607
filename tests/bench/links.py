# SPDX-License-Identifier: Apache-2.0
"""Mail over lines with delay, narrow bands and loss: x400d beside Postfix, both with their defaults,
over the same line. The source and the first MTA are at its near end, whoever takes the mail is at
its far end."""
import ctypes
import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any, NamedTuple

import measure
import postfix
import x400
from measure import KIB, MIB

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness.line import Line, Quality  # noqa: E402

CLONE_NEWNET = 0x40000000
SINK_PORT = 2525


class Load(NamedTuple):
    messages: int
    size: int


class Case(NamedTuple):
    line: Quality
    small: Load
    large: Load


FAST, MODEM = (Load(200, KIB), Load(1, 5 * MIB)), (Load(40, KIB), Load(1, 100 * KIB))
CASES = (
    *(Case(Quality(trip, 20000), *FAST) for trip in (50, 150, 600)),
    *(Case(Quality(trip, 2000), *FAST) for trip in (50, 150, 600)),
    *(Case(Quality(trip, 64), *MODEM) for trip in (50, 150, 600)),
    *(Case(Quality(trip, 20000, 10), *FAST) for trip in (50, 150, 600)),
    Case(Quality(150, 2000, 10), *FAST),
    Case(Quality(150, 64, 10), *MODEM),
)
QUICK = (Case(Quality(600, 20000), Load(40, KIB), Load(1, 5 * MIB)),)


def enter(namespace: str) -> None:
    """This process, and what it starts from now on, is in that network namespace."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open(f'/run/netns/{namespace}', 'rb') as handle:
        if libc.setns(handle.fileno(), CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), f'cannot enter {namespace}')


def await_sent(log: pathlib.Path, messages: int) -> float:
    """When the relay has logged that the far end has acknowledged so many."""
    end = time.monotonic() + x400.TIMEOUT
    while log.read_bytes().count(b' sent to ') < messages:
        if time.monotonic() > end:
            raise RuntimeError(f'x400d has not sent {messages} messages')
        time.sleep(0.01)
    return time.monotonic()


def over_x400(build: pathlib.Path, directory: pathlib.Path, line: Line, load: Load) -> float:
    """Seconds from the start of the source until the relay logs the last message, as for Postfix."""
    with x400.Relay(build, directory, line=line) as relay:
        # The sink runs until it is told to end, because its last acknowledgement may have to be repeated.
        sink = subprocess.Popen([*line.on('far'), *map(str, relay.command(*relay.taking(), '-m', 0))],
                                stdout=subprocess.PIPE)
        try:
            assert sink.stdout
            sink.stdout.readline()  # it listens
            start = time.monotonic()
            relay.load(*relay.sending(load.messages), '-s', load.size, '-c',
                       min(4, load.messages))
            end = await_sent(relay.mta.log, load.messages)
            sink.terminate()
            if sink.wait(600):
                raise RuntimeError(f'x400load: {sink.stdout.read().decode()}')
            return end - start
        finally:
            sink.kill()
            sink.wait()


def over_smtp(directory: pathlib.Path, line: Line, load: Load) -> float:
    peer = postfix.Postfix(directory, sink=(line.far, SINK_PORT), prefix=line.on('far'))
    with peer:
        return peer.measure(load.size, min(4, load.messages), load.messages)['seconds']


class Bench:
    def __init__(self, build: pathlib.Path, scratch: pathlib.Path, quick: bool,
                 say: Callable[[str], None]):
        self.build, self.scratch, self.say = build, pathlib.Path(scratch), say
        self.cases = QUICK if quick else CASES
        self.without = postfix.missing()

    def cell(self, line: Line, case: Case, load: Load) -> dict[str, Any]:
        out: dict[str, Any] = {**case.line._asdict(), **load._asdict()}
        runs = {'x400d': lambda at: over_x400(self.build, at, line, load)}
        if not self.without:
            runs['Postfix'] = lambda at: over_smtp(at, line, load)
        for system, run in runs.items():
            directory = self.scratch / system
            out[system] = run(directory)
            shutil.rmtree(directory, ignore_errors=True)
            self.say(f'  {name(case.line)}: {load.messages} x {measure.size_name(load.size)} over '
                     f'{system}: {out[system]:.1f} s')
        return out

    def run(self) -> dict[str, Any]:
        cells = []
        with Line(f'x4-{os.getpid()}') as line:
            enter(line.space['near'])
            for case in self.cases:
                line.set(case.line)
                cells += [self.cell(line, case, load) for load in (case.small, case.large)]
        return {'machine': measure.machine(), 'without': self.without, 'cells': cells}


def name(line: Quality) -> str:
    rate = f'{line.rate / 1000:g} Mbit/s' if line.rate >= 1000 else f'{line.rate:g} kbit/s'
    return f'{rate}, {line.round_trip:g} ms' + (f', {line.loss / 10:g} % loss' if line.loss else '')


def shown(cell: dict[str, Any], system: str) -> str:
    if system not in cell:
        return '-'
    if cell['messages'] > 1:
        return f'{cell["messages"] / cell[system]:.1f}/s'
    return f'{cell[system]:.2f} s'


def text(result: dict[str, Any]) -> str:
    at = result['machine']
    rows = []
    for small, large in zip(result['cells'][::2], result['cells'][1::2]):
        line = Quality(small['round_trip'], small['rate'], small['loss'])
        rows.append([name(line), *(shown(small, s) for s in ('x400d', 'Postfix')),
                     measure.size_name(large['size']),
                     *(shown(large, s) for s in ('x400d', 'Postfix'))])
    head = ['line', 'x400d, 1 KiB', 'Postfix, 1 KiB', 'long message', 'x400d', 'Postfix']
    return '\n'.join([f'{at["date"]}, {at["cores"]} cores, load at the end {at["load"]:.1f}.', '',
                      *measure.table(head, rows)])
