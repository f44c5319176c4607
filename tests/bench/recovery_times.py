# SPDX-License-Identifier: Apache-2.0
"""How long mail pauses on the complete site after a crash, a planned move and a power failure. Both partners
are x400d. The result is the table in docs/reference/sizing.md. It needs root."""
import collections
import contextlib
import fnmatch
import functools
import pathlib
import statistics
import sys
import time

from complete_site import forms, recovery, two_sites

FORMS = {**forms.FORMS, 'two-sites': two_sites.TwoSites}
# figure is a member of the ledger's Delay. The targets are in seconds, for P1 and for all other paths.
Event = collections.namedtuple('Event', 'title run figure targets')
EVENTS = {
    'none': Event('no fault', recovery.no_fault, 'longest_pause', (3, 5)),
    **{program: Event(f'{program} crashes', functools.partial(recovery.crash, program=program),
                      'longest_pause', (5, 5)) for program in recovery.PROGRAMS},
    'move': Event('a planned move', recovery.planned_move, 'longest_pause', (3, 12)),
    'power': Event('power loss, from the end of fencing', recovery.power_loss, 'first_message', (5, 12)),
    'promotion': Event('loss of a site, from the promotion', two_sites.promotion, 'first_message', (10, 10))}
# x400drop-remote has its own host, which is the same in all forms.
ONLY_IN_FORM = {'move': 'pacemaker', 'power': 'pacemaker', 'x400drop-remote': 'single-host',
                'promotion': 'two-sites'}
FORM_TITLES = {'single-host': 'one host', 'pacemaker': 'active/passive', 'active-active': 'active/active',
               'two-sites': 'two sites'}
# A path counts in the column of each of its ends, and as P1 if it has no other column.
COLUMNS = {'P1': set(), 'Internet': {'internet'}, 'AFTN': {'aftn', 'aftn-ack'}, 'SWIM': {'swim', 'swim-met'},
           'folders': {'folders', 'branch'}, 'console and API': {'console', 'application'}}
# These endpoints send twice as often as the others, because P1 has the shortest pauses.
P1_ENDPOINTS = 'ann', 'staff', 'paris', 'berne'


def columns_of(path):
    return [column for column, ends in COLUMNS.items() if ends & {path.source, path.destination}] or ['P1']


def selected_events(kind, only):
    default = kind if kind in forms.FORMS else None
    return [event for name, event in EVENTS.items() if ONLY_IN_FORM.get(name, default) == kind
            and any(fnmatch.fnmatch(f'{kind}/{name}', pattern) for pattern in (only or '*').split(','))]


def measure(site, event, rounds):
    """Returns the median of each path, and the largest of these medians in each column."""
    runs = [event.run(site) for _ in range(rounds)]
    medians = {path: statistics.median(getattr(run[path], event.figure) for run in runs) for path in runs[0]}
    return {'paths': {f'{path.source} to {path.destination}': median for path, median in medians.items()},
            'columns': {column: max(medians[path] for path in medians if column in columns_of(path))
                        for column in COLUMNS if any(column in columns_of(path) for path in medians)}}


def table_line(cells):
    return f'| {" | ".join(cells)} |'


def row_text(row):
    cells = {column: f'{value:.1f}' for column, value in row['columns'].items()}
    return table_line([row['form'], row['event'], *(cells.get(column, '-') for column in COLUMNS)])


def measure_form(kind, events, arguments, directory):
    rounds = 1 if arguments.quick else arguments.rounds
    directory.mkdir()
    with recovery.with_x400d_partners(FORMS[kind](directory)) as site:
        recovery.shorten_postfix_retries(site)
        if kind == 'two-sites':  # The other paths wait until an operator restores their services.
            site.traffic.paths = [path for path in site.traffic.paths if columns_of(path) == ['P1']]
        intervals = dict.fromkeys(site.traffic.endpoints, arguments.interval)
        with site.traffic.flowing(intervals | dict.fromkeys(P1_ENDPOINTS, arguments.interval / 2)):
            site.traffic.wait_flowing()
            for event in events:
                yield {'form': FORM_TITLES[kind], 'event': event.title, 'targets': event.targets,
                       **measure(site, event, rounds)}
        site.traffic.check()


def missed_targets(row):
    for_p1, for_others = row['targets']
    for column, seconds in row['columns'].items():
        target = for_p1 if column == 'P1' else for_others
        if seconds > target:
            yield f'Over the target of {target} s: {row["form"]}, {row["event"]}, {column}'


def bench(arguments, scratch, say):
    plan = {kind: events for kind in FORMS if (events := selected_events(kind, arguments.only))}
    if not plan:
        sys.exit(f'--only matches no FORM/EVENT. Forms: {", ".join(FORMS)}. Events: {", ".join(EVENTS)}.')
    rows, began = [], time.monotonic()
    with contextlib.redirect_stdout(sys.stderr):  # The site prints every path after every event.
        for kind, events in plan.items():
            for row in measure_form(kind, events, arguments, pathlib.Path(scratch) / kind):
                say(f'{row_text(row)} after {time.monotonic() - began:.0f} s')
                rows.append(row)
    heading = ['form', 'event', *COLUMNS]
    lines = [table_line(heading), table_line(['---'] * len(heading)), *map(row_text, rows), '',
             *(line for row in rows for line in missed_targets(row))]
    return {'rows': rows}, '\n'.join(lines)
