# SPDX-License-Identifier: Apache-2.0
"""Messages through a relay that accepts each durably: x400d beside Postfix or another build, in turns."""
import functools
import pathlib
import shutil
import sys
import types

import measure
import postfix
import x400
from measure import KIB, MIB

SESSIONS = (1, 10, 20, 50)
SIZES = (KIB, 10 * KIB, MIB)
# Messages of one run by size, over one session and over several: some seconds for each system.
COUNTS = {
    'x400d': {KIB: (1000, 8000), 10 * KIB: (800, 5000), MIB: (80, 200)},
    'Postfix': {KIB: (500, 1500), 10 * KIB: (400, 1000), MIB: (60, 120)},
}
QUICK = 8  # a quick run has so many times fewer
# At a gentle pace: every session sends a message about every half second.
PACED = {'size': KIB, 'sessions': 50, 'rate': 100, 'messages': 600}


def count(system, size, sessions, quick):
    messages = COUNTS.get(system, COUNTS['x400d'])[size][sessions > 1] // (QUICK if quick else 1)
    return max(messages, sessions)


def name(size: int, sessions: int) -> str:
    """As --only has it: 1KiB/10"""
    return f'{measure.size_name(size)}/{sessions}'.replace(' ', '')


def chosen(only: str) -> list[tuple[int, int]]:
    """Sizes and sessions of the cells in a list with commas; all for an empty one."""
    cells = {name(size, sessions): (size, sessions) for size in SIZES for sessions in SESSIONS}
    wanted = only.split(',') if only else list(cells)
    if set(wanted) - set(cells):
        sys.exit(f'--only takes one or more of {",".join(cells)}')
    return [cells[one] for one in wanted]


class Bench:
    def __init__(self, build, scratch, quick, say, only='', rules=0):
        self.rules = rules
        self.build, self.scratch, self.quick, self.say = build, scratch, quick, say
        self.cells, self.is_paced = chosen(only), not only
        self.without = postfix.missing()
        self.serial = 0

    def x400(self, daemon=None, with_rules=True, **cell):
        self.serial += 1
        directory = pathlib.Path(self.scratch, f'x400d-{self.serial}')
        try:
            relay = x400.Relay(self.build, directory)
            relay.daemon = daemon
            if with_rules:
                relay.add_rules(self.rules)
            with relay:
                return relay.measure(**cell)
        finally:
            shutil.rmtree(directory, ignore_errors=True)

    def measured(self, system, cell, result):
        rate = cell['messages'] / result['seconds']
        cpu = result['cpu'] / cell['messages'] * 1e3
        self.say(f'  {system:8} {measure.size_name(cell["size"]):>7} {cell["sessions"]:3} sessions: '
                 f'{rate:8.0f} messages/s, {cpu:7.3f} ms CPU each')
        return {'system': system, **cell, **result}

    def round(self, peer, other):
        """All cells once, both systems side by side."""
        cells = []
        for size, sessions in self.cells:
            for system, run in (('x400d', self.x400), (other, peer and peer.measure)):
                if run:
                    cell = {'size': size, 'sessions': sessions,
                            'messages': count(system, size, sessions, self.quick)}
                    cells.append(self.measured(system, cell, run(**cell)))
        return cells

    def paced(self, peer, other):
        if not self.is_paced:
            return []
        size, sessions = PACED['size'], PACED['sessions']
        messages = PACED['messages'] // (2 if self.quick else 1)
        cell = {'size': size, 'sessions': sessions, 'messages': messages}
        out = [self.measured('x400d', cell, self.x400(**cell, rate=PACED['rate']))]
        if peer:
            pace = {'pause': 1} if other == 'Postfix' else {'rate': PACED['rate']}
            out.append(self.measured(other, cell, peer.measure(**cell, **pace)))
        return out

    def run(self, rounds, against=None):
        """against: the build whose x400d takes the place of Postfix. With rules, the default is this
        build. The other x400d never has rules."""
        result = {'machine': measure.machine(), 'flushes': [], 'cells': [], 'paced': [],
                  'without': self.without, 'other': 'Postfix'}
        if against or self.rules:
            run = functools.partial(self.x400, (against or self.build) / 'src/prog/x400d/x400d', False)
            return self.rounds(rounds, types.SimpleNamespace(measure=run),
                               {**result, 'without': None, 'other': 'other' if against else 'no rules'})
        peer = None if self.without else postfix.Postfix(pathlib.Path(self.scratch, 'postfix'))
        if not peer:
            self.say(f'Without Postfix: {self.without}')
            return self.rounds(rounds, None, result)
        with peer:
            result['postfix'] = peer.version()
            peer.measure(KIB, max(SESSIONS), 200)  # starts its processes
            return self.rounds(rounds, peer, result)

    def rounds(self, rounds, peer, result):
        for n in range(rounds):
            flushes = measure.flush_rate(self.scratch)
            self.say(f'round {n + 1} of {rounds}: {flushes:.0f} flushes/s')
            result['flushes'].append(flushes)
            for kind, run in (('cells', self.round), ('paced', self.paced)):
                result[kind] += [{'round': n, **cell} for cell in run(peer, result['other'])]
        return result


# ---- the result ---------------------------------------------------------------------------------


def rate(cell):
    return cell['messages'] / cell['seconds']


def cpu_ms(cell):
    return cell['cpu'] / cell['messages'] * 1e3


def load_us(cell):
    return cell['load-cpu'] / cell['messages'] * 1e6


def runs(result, system, size, sessions):
    return [c for c in result['cells']
            if (c['system'], c['size'], c['sessions']) == (system, size, sessions)]


def three(values, form):
    """smallest / median / largest"""
    return ' / '.join(form.format(v) for v in measure.spread(values))


def ratio(ours, theirs, form):
    """Of the medians, and of the runs of one round: smallest and largest."""
    pairs = [a / b for a, b in zip(ours, theirs)]
    middle = measure.spread(ours)[1] / measure.spread(theirs)[1]
    return f'{form.format(middle)} ({form.format(min(pairs))} to {form.format(max(pairs))})'


def rows(result):
    flushes = result['flushes']
    for size in SIZES:
        for sessions in SESSIONS:
            ours, theirs = (runs(result, s, size, sessions) for s in ('x400d', result['other']))
            if not ours:
                continue
            row = [measure.size_name(size), sessions, three(map_list(rate, ours), '{:.0f}')]
            if theirs:
                row += [three(map_list(rate, theirs), '{:.0f}'),
                        ratio(map_list(rate, ours), map_list(rate, theirs), '{:.2f}')]
            row += [three(map_list(cpu_ms, ours), '{:.3f}')]
            if theirs:
                row += [three(map_list(cpu_ms, theirs), '{:.2f}'),
                        ratio(map_list(cpu_ms, ours), map_list(cpu_ms, theirs), '{:.3f}')]
            per_flush = [rate(c) / flushes[c['round']] for c in ours]
            yield row + [three(per_flush, '{:.2f}')]


def map_list(function, cells):
    return [function(c) for c in cells]


def latency_rows(result):
    for system in ('x400d', result['other']):
        cells = [c for c in result['paced'] if c['system'] == system]
        if cells:
            yield [system, three(map_list(rate, cells), '{:.0f}'),
                   *(three([c[q] / 1e3 for c in cells], '{:.1f}') for q in ('p50', 'p99', 'max')),
                   three(map_list(cpu_ms, cells), '{:.2f}')]


def text(result):
    """Tables in Markdown."""
    at, both, other = result['machine'], not result['without'], result['other']
    head = ['message', 'sessions', 'x400d messages/s']
    head += [f'{other} messages/s', 'ratio'] if both else []
    head += ['x400d CPU ms/message'] + ([f'{other} CPU ms/message', 'ratio'] if both else [])
    lines = [f'{at["date"]}, {at["cores"]} cores ({at["cpu"]}), kernel {at["kernel"]}, load at the '
             f'start {at["load"]:.1f}; {three(result["flushes"], "{:.0f}")} flushes/s of 4 KiB. All '
             'figures: smallest / median / largest of '
             f'{len(result["flushes"])} rounds; ratios of medians (and within each round).', '']
    lines += measure.table([*head, 'x400d messages/flush'], rows(result))
    if not result['paced']:
        return '\n'.join(lines)
    lines += ['', f'At about {PACED["rate"]} messages of {measure.size_name(PACED["size"])} a second '
              f'over {PACED["sessions"]} sessions:', '']
    lines += measure.table(['', 'messages/s', 'p50 ms', 'p99 ms', 'max ms', 'CPU ms/message'],
                           latency_rows(result))
    loads = {s: [load_us(c) for c in result['cells'] if c['system'] == s and c['size'] == KIB]
             for s in ('x400d', result['other'])}
    lines += ['', 'CPU of source and sink for each message of 1 KiB: ' + ', '.join(
        f'{three(v, "{:.0f}")} us around {s}' for s, v in loads.items() if v) + '.']
    return '\n'.join(lines)
