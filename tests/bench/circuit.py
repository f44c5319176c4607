# SPDX-License-Identifier: Apache-2.0
"""One x400aftn with two editions of world-wide tables: traffic in both directions at once, a distress
message behind a long queue, and then an import while the traffic goes on."""
import argparse
import multiprocessing
import os
import pathlib
import socket
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from typing import Any

import measure
from access import Figure, summary

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness.aftn import Centre, Message, TcpCentre  # noqa: E402
from harness.amc import write_edition  # noqa: E402
from harness.amhs import Land, outward  # noqa: E402
from harness.circuit import Circuit  # noqa: E402
from harness.gateway import CONFIGURED  # noqa: E402
from harness.mta import Mta, wait_for  # noqa: E402

PATIENCE = 600  # seconds
RATE = 'messages a second each way'
PLAN = ('(FPL-TST{}-IS\r\n-A320/M-SDFGHIRWY/EB1\r\n-BAAA1115\r\n-N0460F350 ALPHA1 ALPHA UW29 BRAVO\r\n'
        '-AAAA0050 ACAA\r\n-PBN/B2B3B4B5D1O1S2 DOF/261218)')


class LeanCentre(TcpCentre):
    """A real centre has a machine of its own, so this one takes little of ours. It reads the messages when
    the clock has stopped, and the thread that gets an ACK sends the next one."""

    def keep(self, octets: bytes) -> str:
        self.received.append(octets)
        return octets[1:8].decode()

    def messages(self) -> list[Message]:
        strict = Centre()
        for octets in self.received:
            strict.keep(octets)
        return strict.take(len(self.received))

    def write(self, octets: bytes, identification: str | None = None) -> None:
        with self.changed:
            super().write(octets, identification)
            if self.ack and len(self.waiting) == 1:
                self.connection.sendall(octets)

    def write_all(self, connection: socket.socket) -> None:
        if not self.ack:
            super().write_all(connection)

    def answer(self, frame: bytes) -> bytes:
        if not frame.startswith(b'\x01\x06'):
            return b'\x01\x06%b\x03' % self.keep(frame + b'\x03').encode()
        if frame[2:].decode() != self.waiting.popleft()[0]:
            raise RuntimeError(f'a wrong ACK: {frame!r}')
        return self.waiting[0][1] if self.waiting else b''

    def read_all(self, connection: socket.socket) -> None:
        if not self.ack:
            super().read_all(connection)
            return
        rest = b''
        while more := connection.recv(1 << 12):
            *frames, rest = (rest + more).split(b'\x03')
            with self.changed:
                connection.sendall(b''.join(map(self.answer, frames)))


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
    yield Figure(RATE, (count - before) / took, least=500)
    yield Figure('time taken away by the host, %', 100 * (stolen_seconds() - stolen) / took)
    for what, total in costs(gateway.process.pid, mta.process.pid).items():
        yield Figure(what, (total - spent[what]) / (2 * count - before))
    yield Figure(f'place on the line of a distress message filed after {count:,}',
                 centre.messages().index(distress) + 1, most=1)

    mta.ctl('aftn', 'import', write_edition(x.directory / 'amc', 3))
    send_inward(centre, range(count, len(sent)))
    x.tester.transfer(*map(x.tester.ats, sent[count:]))
    wait_passed(x, centre, len(sent))
    gateway.wait_event(CONFIGURED, 2)
    yield Figure('most memory of the gateway, MB', gateway.memory_kib() * 1024 / 1e6, most=30)
    if [message for message in centre.messages() if message != distress] != sent:
        raise RuntimeError('the centre has not received what was sent')


def one_run(scratch: pathlib.Path, kind: str, count: int) -> list[Figure]:
    with Circuit(scratch, Land('iutland')) as x:
        x.tcp_centre = LeanCentre
        return list(both_ways(x, kind, count))


def run_build(build: pathlib.Path, scratch: pathlib.Path, kind: str, count: int) -> list[Figure]:
    """The harness looks for the programs when it is imported, so each run has a new process."""
    scratch.mkdir()
    os.environ['X400D_BUILD'] = str(build)
    with ProcessPoolExecutor(1, multiprocessing.get_context('spawn')) as pool:
        return pool.submit(one_run, scratch, kind, count).result()


def rate_of(figures: list[Figure]) -> float:
    return next(f.value for f in figures if f.what == RATE)


def one_round(arguments: argparse.Namespace, scratch: pathlib.Path) -> Iterator[Figure]:
    count = 1000 if arguments.quick else 10_000
    scratch.mkdir()
    yield Figure('flushes a second of this disk', measure.flush_rate(scratch))
    for kind in (kind for kind in ('ack', 'plain') if arguments.only in kind):
        ours = run_build(arguments.build, scratch / kind, kind, count)
        yield from (f._replace(what=f'{kind}: {f.what}') for f in ours)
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
