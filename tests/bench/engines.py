# SPDX-License-Identifier: Apache-2.0
"""bench_store on SQLite and on a private PostgreSQL by turns, whose CPU time counts too."""
import os
import pathlib
import re
import statistics
import subprocess

import measure
from measure import KIB, MIB

WITH_SERVER = pathlib.Path(__file__).resolve().parent.parent / 'unit/store/with-postgresql'
LINE = re.compile(r'(\w+) +(\d+) octets +(\d+) concurrent lazy:.* (\d+) messages/s.* cpu +(\d+) us')
# For a size and a number of concurrent messages: the least rate and the most CPU time, relative to SQLite.
LIMITS = {(2 * KIB, 10): (0.27, 5.5), (2 * KIB, 50): (0.17, 7)}
CASES = ((2 * KIB, 1), *LIMITS, (MIB, 10))


def run(build, scratch, seconds):
    said = subprocess.check_output([WITH_SERVER, f'tests/bench/bench_store {scratch} {seconds} 0'], cwd=build,
                                   env={**os.environ, 'FSYNC': 'on', 'TMPDIR': str(scratch)}, text=True)
    return [{'engine': engine, 'case': (int(size), int(at_once)), 'rate': int(rate), 'cpu': int(cpu)}
            for engine, size, at_once, rate, cpu in LINE.findall(said)]


def compare(cells, case, what):
    """The median of the rounds' ratios, and three columns."""
    sqlite, postgresql = ([cell[what] for cell in cells if (cell['engine'], cell['case']) == (engine, case)]
                          for engine in ('sqlite', 'postgresql'))
    low, ratio, high = measure.spread([a / b for a, b in zip(postgresql, sqlite)])
    return ratio, [f'{statistics.median(sqlite):,.0f}', f'{statistics.median(postgresql):,.0f}',
                   f'{ratio:.2f} ({low:.2f} to {high:.2f})']


def bench(arguments, scratch, say):
    cells, rows, missed = [], [], []
    for n in range(1 if arguments.quick else arguments.rounds):
        say(f'round {n + 1}, load {os.getloadavg()[0]:.1f}, {measure.flush_rate(scratch):.0f} flushes/s')
        cells += run(arguments.build, pathlib.Path(scratch).resolve(), 0.2 if arguments.quick else 1)
    for case in CASES:
        (rate, rates), (cpu, cpus) = compare(cells, case, 'rate'), compare(cells, case, 'cpu')
        rows.append([measure.size_name(case[0]), case[1], *rates, *cpus])
        if case not in LIMITS:
            continue
        least_rate, most_cpu = LIMITS[case]
        if rate < least_rate:
            missed.append(f"{least_rate} of SQLite's rate with {case[1]} at once")
        if cpu > most_cpu:
            missed.append(f"{most_cpu} times SQLite's CPU with {case[1]} at once")
    table = measure.table(['content', 'at once', 'SQLite messages/s', 'PostgreSQL', 'ratio',
                           'SQLite CPU us/message', 'PostgreSQL', 'ratio'], rows)
    return {'machine': measure.machine(), 'cells': cells, 'missed': missed}, '\n'.join(table)
