# SPDX-License-Identifier: Apache-2.0
"""The time from the start of x400d until the first message of a long queue has reached the next MTA."""
import argparse
import contextlib
import os
import pathlib
import shutil
import sqlite3
import statistics
import time
from collections.abc import Callable
from typing import Any

import measure
import x400

QUEUED, QUEUED_QUICK = 1000000, 50000
REAL = 100  # the messages at the head of the queue
SENT = b' info 271 '  # the event in the log
DAEMON = 'src/prog/x400d/x400d'


def fill(relay: x400.Relay, count: int) -> None:
    """Leaves a store with so many items for the sink. Receiving them all would take minutes, so the last real
    one is copied, ten to a millisecond. The copies share its object, because a start reads only items."""
    with relay:
        relay.load(*relay.sending(REAL))
        relay.mta.stop()
    with contextlib.closing(sqlite3.connect(relay.mta.store / 'store.db')) as db, db:
        steps = {'id': ' + 2 * n', 'arrival_ms': ' + n / 10', 'expires_ms': ' + n / 10'}
        columns = ', '.join(name + steps.get(name, '')
                            for _, name, *_ in db.execute('PRAGMA table_info(items)'))
        db.execute('CREATE TEMP TABLE model AS SELECT * FROM items ORDER BY id DESC LIMIT 1')
        db.execute('WITH RECURSIVE copies (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM copies WHERE n < ?)'
                   f' INSERT INTO items SELECT {columns} FROM copies, model', (count - REAL,))


def first_message(relay: x400.Relay, build: pathlib.Path) -> dict[str, float]:
    mta = relay.mta
    with relay.background('listening', *relay.taking(), '-m', 0), open(mta.log, 'w+b') as log:
        began, said = time.monotonic(), b''
        mta.spawn(build / DAEMON)
        try:
            while SENT not in (said := said + log.read()):
                mta.check_running()
                if time.monotonic() - began > x400.TIMEOUT:
                    raise RuntimeError(f'{build} sends nothing')
                time.sleep(0.002)
            return {'s': time.monotonic() - began, 'CPU s': measure.cpu_of(relay.pid),
                    'MiB': measure.memory_kib(relay.pid) / 1024}
        finally:
            mta.kill()


def copy(source: pathlib.Path, to: pathlib.Path) -> None:
    """The copy is flushed, or the first commit of the start would wait for that."""
    shutil.rmtree(to, ignore_errors=True)
    for file in shutil.copytree(source, to).glob('store.db*'):
        with open(file, 'rb') as opened:
            os.fsync(opened.fileno())


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    builds = [build for build in (arguments.against, arguments.build) if build]
    stores = [pathlib.Path(scratch, f'store{n}') for n in range(len(builds))]
    count = QUEUED_QUICK if arguments.quick else QUEUED
    relay = x400.Relay(arguments.build, pathlib.Path(scratch, 'start'))
    relay.daemon = builds[0] / DAEMON
    fill(relay, count)
    for build, store in zip(builds, stores):
        relay.daemon = build / DAEMON
        with relay:  # this migrates the store
            relay.mta.stop()
        shutil.copytree(relay.mta.store, store)
    runs: list[list[dict[str, float]]] = [[] for _ in builds]
    for _ in range(1 if arguments.quick else arguments.rounds):
        for build, store, results in zip(builds, stores, runs):
            copy(store, relay.mta.store)
            results.append(first_message(relay, build))
            say(f'  {build}: {results[-1]}')
    units = list(runs[0][0])
    rows = [[statistics.median(run[unit] for run in results) for unit in units] for results in runs]
    if arguments.against:
        rows.append([ours / theirs for theirs, ours in zip(*rows)])
    table = measure.table([f'{count:,} queued', *units],
                          [[name, *(f'{n:.3g}' for n in row)] for name, row in zip([*builds, 'ratio'], rows)])
    return {'machine': measure.machine(), 'queued': count, 'runs': runs}, '\n'.join(table)
