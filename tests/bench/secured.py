# SPDX-License-Identifier: Apache-2.0
"""What TLS costs: two x400d in a row between the ends of x400load, with and without it between them."""
import contextlib
import os
import pathlib
import shutil
import statistics

import measure
import x400
from measure import KIB, MIB

COUNTS = {KIB: 3000, MIB: 80}
SESSIONS, OPENS = 10, 100
OPENING = 'opening an association'


def run(build, directory, with_tls, release=None):
    """{case: (seconds, CPU of both MTAs) for each message or association}. With the x400d of another
    release, only associations are opened."""
    first = x400.Relay(build, directory / 'first')
    from harness import mta, pki, site
    first.daemon = (release or build) / 'src/prog/x400d/x400d'
    ca = pki.Certificate(directory, 'root', pki.AUTHORITY)
    here, there = first.mta.place, site.Place('second')
    between = {'tls': 'required' if with_tls else 'off'}

    def site_of(place, *neighbours):
        return site.site(place, neighbours, stack={'tls': 'optional', **ca.issue(place.name).attributes()},
                         **{'max-associations': SESSIONS, 'threshold': 10})

    def cpu():
        return measure.cpu_seconds(first.pid) + measure.cpu_seconds(second.process.pid)

    onward = (there, {**between, 'address-spaces': [first.sink.space]})
    sink = (first.sink, {'remote-mta-name': first.source.name})
    first.mta.write_site(site_of(here, first.source, onward))
    second = mta.Mta(there, directory / 'second', site_of(there, (here, between), sink), debug=False)
    out = {}
    with first, contextlib.ExitStack() as stack:
        stack.callback(second.kill)
        second.spawn(first.daemon)
        mta.wait_for(second.answers, 'x400d answers')
        before = cpu()
        for _ in range(OPENS):
            first.mta.ctl('ping', here.connector(there))
        out[OPENING] = (None, (cpu() - before) / OPENS)
        for size, count in () if release else COUNTS.items():
            before = cpu()
            seconds = first.measure(size, SESSIONS, count)['seconds']
            out[f'a message of {measure.size_name(size)}'] = (seconds / count, (cpu() - before) / count)
    shutil.rmtree(directory)
    return out


def row(case, rounds):
    def ratio(n):
        low, median, high = measure.spread([one['tls'][case][n] / one['plain'][case][n] for one in rounds])
        return f'{median:.2f} ({low:.2f} to {high:.2f})'

    times = [f'{statistics.median(one[kind][case][1] for one in rounds) * 1e3:.2f} ms'
             for kind in ('plain', 'tls')]
    return [case, *times, ratio(1), ratio(0) if rounds[0]['tls'][case][0] else '']


def surcharge(one):
    return one['tls'][OPENING][1] - one['plain'][OPENING][1]


def bench(arguments, scratch, say):
    def both(n, release=None):
        return {kind: run(arguments.build, pathlib.Path(scratch, kind), kind == 'tls', release)
                for kind in sorted(('plain', 'tls'), reverse=n % 2)}

    rounds, others = [], []
    for n in range(1 if arguments.quick else arguments.rounds):
        say(f'round {n + 1}, load {os.getloadavg()[0]:.1f}')
        rounds.append(both(n))
        if arguments.against:
            others.append(both(n, arguments.against))
    table = measure.table(['', 'CPU in the clear', 'with TLS', 'ratio of CPU', 'ratio of time'],
                          [row(case, rounds) for case in rounds[0]['tls']])
    if others:
        ours, theirs = (statistics.median(map(surcharge, each)) * 1e3 for each in (rounds, others))
        table += ['', f'TLS adds {ours:.2f} ms to an opening, and {theirs:.2f} ms in the other build: '
                  f'ratio {ours / theirs:.2f}']
    return {'machine': measure.machine(), 'rounds': rounds, 'against': others}, '\n'.join(table)
