# SPDX-License-Identifier: Apache-2.0
"""What the archive costs a delivery to a mailbox."""
import argparse
import pathlib
import shutil
import statistics
import time
from collections.abc import Callable

import measure
import sizes
from measure import KIB

FIGURES = {'rate': 'messages/s', 'cpu': 'CPU', 'disk': 'size of the store'}


def deliver(build: pathlib.Path, scratch: str, size: int, messages: int, archive: bool) -> dict[str, float]:
    with sizes.fresh(build, scratch, 'archive') as relay:
        mta = relay.mta
        mta.ctl('set', mta.place.server, f'archive={str(archive).lower()}')
        start, cpu = time.monotonic(), measure.cpu_seconds(relay.pid)
        relay.load(*relay.sending(messages, to=mta.place), '-c', 10, '-s', size)
        run = {'rate': messages / (time.monotonic() - start), 'cpu': measure.cpu_seconds(relay.pid) - cpu}
        if bool(mta.ctl('archive', 'list')) != archive:
            raise RuntimeError('the archive does not follow its setting')
        mta.stop()
        run['disk'] = sum(path.stat().st_size for path in mta.store.iterdir())
    shutil.rmtree(mta.directory)
    return run


def ratio(rounds: list[dict], name: str) -> str:
    values = [runs[True][name] / runs[False][name] for runs in rounds]
    return f'{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})'


def bench(arguments: argparse.Namespace, scratch: str, say: Callable[[str], None]) -> tuple[dict, str]:
    result, rows = {'machine': measure.machine()}, []
    for kib, messages in ((1, 4000), (100, 400)):
        count = messages // 5 if arguments.quick else messages
        rounds = result[f'{kib} KiB'] = []
        for turn in range(1 if arguments.quick else arguments.rounds):
            say(f'{kib} KiB, round {turn + 1}')
            rounds.append({on: deliver(arguments.build, scratch, kib * KIB, count, on)
                           for on in (turn % 2 == 0, turn % 2 == 1)})
        rows.append([f'{kib} KiB', *(ratio(rounds, name) for name in FIGURES)])
    return result, '\n'.join(measure.table(['with, to without', *FIGURES.values()], rows))
