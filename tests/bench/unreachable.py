# SPDX-License-Identifier: Apache-2.0
"""Relays to a healthy partner while 1,000 other partners, each with a queued message, refuse connections.
The measurement starts when their outage does, because retries are most frequent then. The baseline is the
same site without mail for these partners."""
import argparse
import pathlib
import shutil
import statistics
from collections.abc import Callable

import measure
import x400

PARTNERS = 1000
SESSIONS = 10
LEAST_RATIO = 0.9


def relay_once(build: pathlib.Path, scratch: str, messages: int, retries: bool) -> dict[str, float]:
    relay = x400.Relay(build, pathlib.Path(scratch, 'relay'))
    from harness import mta, site  # The harness looks for the programs when it is imported.
    here = relay.mta.place
    partners = [site.Place(f'down{n}', relay.side.address, relay.side.port) for n in range(PARTNERS)]
    for partner in partners:
        relay.site['objects'][here.connector(partner)] = site.connector(
            here, partner, **{'open-interval': None})
    relay.mta.write_site(relay.site)

    def all_are_retrying() -> bool:
        return sum(row['state'] == 'retrying' for row in relay.mta.ctl('connector', 'list')) == PARTNERS

    with relay:
        if retries:
            recipients = [word for partner in partners for word in ('--to', partner.user('bob'))]
            relay.mta.ctl('send', '--from', here.user('ann'), '--text', 'Hello', *recipients)
            mta.wait_for(all_are_retrying, 'all partners have refused a connection')
        run = relay.measure(measure.KIB, SESSIONS, messages)
    shutil.rmtree(relay.mta.directory)
    return {'rate': messages / run['seconds'], 'cpu-ms': 1000 * run['cpu'] / messages}


def bench(arguments: argparse.Namespace, scratch: str, say: Callable[[str], None]) -> tuple[dict, str]:
    messages = 10_000 if arguments.quick else 50_000
    rounds = []
    for turn in range(1 if arguments.quick else arguments.rounds):
        say(f'round {turn + 1}')
        rounds.append({retries: relay_once(arguments.build, scratch, messages, retries)
                       for retries in (turn % 2 == 0, turn % 2 == 1)})
    ratios, rows = {}, []
    for key, title in (('rate', 'messages/s'), ('cpu-ms', 'CPU ms/message')):
        least, ratios[key], most = measure.spread([runs[True][key] / runs[False][key] for runs in rounds])
        medians = [statistics.median(runs[retries][key] for runs in rounds) for retries in (False, True)]
        rows.append([title, *(f'{median:.4g}' for median in medians),
                     f'{ratios[key]:.2f} ({least:.2f} to {most:.2f})'])
    missed = [f'relaying keeps less than {LEAST_RATIO} of its rate'] if ratios['rate'] < LEAST_RATIO else []
    table = measure.table(['', 'without retries', 'with retries', 'ratio'], rows)
    return {'machine': measure.machine(), 'rounds': rounds, 'missed': missed}, '\n'.join(table)
