# SPDX-License-Identifier: Apache-2.0
"""Measures what a piece of work costs the servers on its path."""
import contextlib
import functools
import os
import pathlib
import struct
import subprocess
import time
import unittest.mock
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

import measure

PATIENCE = 600  # seconds
# The least CPU time of a block, in seconds. Costs are divisors, and in a virtual machine the kernel can
# count no time at all for one short request.
LEAST_CPU = 1e-6
SOURCE, COUNTERS = pathlib.Path(__file__).with_name('counters.c'), struct.Struct('qq')


class Cost(NamedTuple):
    """Times are in seconds. CPU time and flushes are those of all servers on the path, with their workers."""
    cpu: float = 0
    elapsed: float = 0
    flushes: float = 0

    def plus(self, other: 'Cost') -> 'Cost':
        return Cost(*(ours + theirs for ours, theirs in zip(self, other)))

    def times(self, factor: float) -> 'Cost':
        return Cost(*(value * factor for value in self))


def best(costs: Iterable[Cost]) -> Cost:
    """Other load on the host only ever adds to a cost, so the lowest figure is the most accurate one."""
    return Cost(*map(min, zip(*costs)))


class Counters:
    """The file in which one server counts with counters.c."""

    def __init__(self, file: pathlib.Path) -> None:
        self.file = file
        file.write_bytes(bytes(COUNTERS.size))

    @contextlib.contextmanager
    def preloaded(self) -> Iterator[None]:
        """For starting the server."""
        library = self.file.with_name('counters.so')
        if not library.exists():
            subprocess.run(['cc', '-O2', '-shared', '-fPIC', '-o', library, SOURCE], check=True)
        with unittest.mock.patch.dict(os.environ, LD_PRELOAD=str(library), COUNTERS_FILE=str(self.file)):
            yield

    def read(self) -> Cost:
        flushes, workers_us = COUNTERS.unpack(self.file.read_bytes())
        return Cost(cpu=workers_us / 1e6, flushes=flushes)


class Meter:
    """Adds up the cost of all its timed() blocks. `servers` has the counters of each server by its pid."""

    def __init__(self, servers: dict[int, Counters]) -> None:
        self.servers, self.cost = servers, Cost()

    def processes(self) -> list[int]:
        return [pid for server in self.servers for pid in measure.family(server)]

    def read_at_rest(self) -> Cost:
        measure.wait_asleep(*self.processes(), pause=0.003)
        total = Cost(elapsed=time.monotonic())
        for pid in self.processes():
            with contextlib.suppress(OSError):  # It has just ended, so the counters include it.
                total = total.plus(Cost(cpu=measure.cpu_of_threads(pid)))
        return functools.reduce(Cost.plus, (counters.read() for counters in self.servers.values()), total)

    @contextlib.contextmanager
    def timed(self, until: Callable[[], object] | None = None) -> Iterator[None]:
        """The CPU time includes what the servers do after they have answered. For work that the block only
        starts, `until` tells whether it is complete. It is asked only while the servers rest."""
        start = self.read_at_rest()._replace(elapsed=time.monotonic())
        yield
        answered = time.monotonic()
        end = self.read_at_rest()
        while until and not until():
            if end.elapsed - answered > PATIENCE:
                raise RuntimeError(f'the work is not complete after {PATIENCE} s')
            time.sleep(0.01)
            end = self.read_at_rest()
        if not until:
            end = end._replace(elapsed=answered)
        block = end.plus(start.times(-1))
        self.cost = self.cost.plus(block._replace(cpu=max(block.cpu, LEAST_CPU)))
