# SPDX-License-Identifier: Apache-2.0
"""Finds the oldest message in a large store, on SQLite and on PostgreSQL. The comparison is grep over the
SQLite file, which is how an administrator of Postfix searches a log. Each batch of messages has its own
sender, recipient and identifier prefix, and every tenth batch is delivered and archived."""
import argparse
import base64
import concurrent.futures
import contextlib
import os
import pathlib
import random
import shutil
import sqlite3
import subprocess
import threading
import time
import urllib.parse
from collections.abc import Callable

import measure
import x400
from harness import postgresql, unix_http
from harness.mta import X400D, wait_for
from upgrade import store

BATCH = 500
MOST_TO_GREP = 3
NAMES = ('Smith', 'Garcia', 'Dubois', 'Nowak', 'Rossi', 'Schulz', 'Tanaka', 'Orders', 'Invoices')
SEARCHES = {
    **{f'track {term}': ('/v1/track/search', term) for term in (
        'to:S=Zimmer', 'from:ann', 'subject:urgently', 'outcome:not-delivered', 'outcome:pending',
        'connector:side', 'Zimmer')},
    'archive to:Zimmer': ('/v1/archive', 'to:Zimmer'),
    'archive from:ann': ('/v1/archive', 'from:ann'),
    'archive subject:urgently': ('/v1/archive', 'subject:urgently'),
    'events Zimmer': ('/v1/events/search', 'Zimmer'),
}


def fill(relay: x400.Relay, messages: int, draw: random.Random) -> str:
    """Returns the identifier of the oldest message."""
    mta, here, batch = relay.mta, relay.mta.place, min(BATCH, messages // 10)
    mta.ctl('set', here.server, 'archive=true')
    mta.ctl('add', 'mailbox', 'leaver', f'addresses={here.user("Leaver")}')
    with relay.background('listening', *relay.taking(relay.side), '-m', 0):
        oldest = mta.send(here.user('ann'), [here.user('Zimmer'), relay.side.user('bob')], 'Needed urgently')
        mta.wait_idle()
    mta.send(here.user('bob'), [here.user('Zimmer')], 'Still queued', 'Hello', '--deferred', '+1d')
    for n in range(messages // batch):
        sender = ['--originator', relay.source.user(f'{draw.choice(NAMES)}{n}'), '-c', 20]
        if n % 10 == 0:
            relay.load(*relay.sending(batch, to=here), *sender, '-s', 200)
            continue
        recipient = relay.sink.user(f'{draw.choice(NAMES)}{n}')
        relay.load(*relay.sending(batch), *relay.taking(), *sender, '--recipient', recipient)
    mta.ctl('delete', 'leaver')
    return oldest


def vary_subjects(file: pathlib.Path) -> None:
    """x400load has only one subject, so the excerpts in the tracking records are rewritten."""
    def rewrite(number: int, detail: str) -> str:
        digits, rest = detail.removeprefix(opening).split('"', 1)
        subject = f'Delivery note {number} for {NAMES[number % len(NAMES)]}'.encode()
        field = bytes([0xa8, len(subject) + 2, 0x14, len(subject)]) + subject
        excerpt = base64.b64decode(digits).replace(b'\xa8\x0a\x14\x08x400load', field)
        return f'{opening}{base64.b64encode(excerpt).decode()}"{rest}'

    opening = '{"kind":"='
    with contextlib.closing(sqlite3.connect(file, isolation_level=None)) as database:
        database.create_function('rewrite', 2, rewrite)
        database.execute('UPDATE track SET detail = rewrite(id, detail) WHERE detail LIKE ?', [opening + '%'])
        database.execute('VACUUM')


def get(relay: x400.Relay, path: str, query: dict) -> dict:
    target = f'{urllib.parse.quote(path)}?{urllib.parse.urlencode(query)}'
    answer = unix_http.exchange(str(relay.mta.socket), 'GET', target, None, {}, x400.TIMEOUT)
    if answer.status != 200:
        raise RuntimeError(f'{target}: {answer.body}')
    return answer.body


def search(relay: x400.Relay, path: str, term: str) -> None:
    pages = [get(relay, path, {'filter': term})]
    while pages[-1]['next']:
        pages.append(get(relay, path, {'filter': term, 'cursor': pages[-1]['next']}))
    if 'Zimmer' not in str(pages):
        raise RuntimeError(f'{path} does not find the message by {term}')


def best_seconds(rounds: int, work: Callable, *arguments: object) -> float:
    times = []
    for _ in range(rounds):
        start = time.monotonic()
        work(*arguments)
        times.append(time.monotonic() - start)
    return min(times)


def grep(file: pathlib.Path) -> None:
    subprocess.run(['env', 'LC_ALL=C', 'grep', '-aic', 'zimmer', file], capture_output=True, check=True)


def ask_all(relay: x400.Relay, daemon: pathlib.Path, oldest: str, rounds: int) -> dict[str, float]:
    mta = relay.mta
    pages = {'status of one message': ('/v1/track/search', {'mts-id': oldest}),
             'status for the mail API': ('/v1/track/status', {'id': oldest.split(';')[1].rstrip(']')}),
             'first page of the queue': ('/v1/queue', {}),
             'first page of tracking': ('/v1/track/search', {}),
             'first page of the archive': ('/v1/archive', {}),
             'first page of a mailbox': (f'/v1/mailboxes{mta.place.mailbox("bob")}/entries', {})}
    mta.spawn(daemon)
    try:
        wait_for(mta.answers, 'x400d answers')
        seconds = {name: best_seconds(rounds, search, relay, *how) for name, how in SEARCHES.items()}
        seconds |= {name: best_seconds(rounds, get, relay, *how) for name, how in pages.items()}
        seconds['erase --dry-run'] = best_seconds(1, mta.ctl, 'erase', 'leaver', '--dry-run')
    finally:
        mta.stop()
    return seconds


def relaying_during_search(relay: x400.Relay) -> float:
    def keep_searching() -> None:
        while not has_ended.is_set():
            search(relay, *SEARCHES['track to:S=Zimmer'])

    has_ended = threading.Event()
    with relay, concurrent.futures.ThreadPoolExecutor() as pool:
        alone = relay.measure(measure.KIB, 10, 5000)['seconds']
        searching = pool.submit(keep_searching)
        try:
            beside = relay.measure(measure.KIB, 10, 5000)['seconds']
        finally:
            has_ended.set()
        searching.result()
        relay.mta.stop()
    return alone / beside


def measure_size(arguments: argparse.Namespace, scratch: str, messages: int) -> dict:
    def ask_builds(engine: str) -> None:
        seconds[engine] = ask_all(relay, X400D, oldest, arguments.rounds)
        if arguments.against:
            other = arguments.against / 'src/prog/x400d/x400d'
            seconds[f'{engine}, other build'] = ask_all(relay, other, oldest, 1)

    seconds: dict[str, dict[str, float]] = {}
    with x400.Relay(arguments.build, pathlib.Path(scratch, 'relay')) as relay:
        oldest = fill(relay, messages, random.Random(arguments.seed))
        relay.mta.stop()
    file = relay.mta.store / 'store.db'
    vary_subjects(file)
    result = {'grep': best_seconds(3, grep, file), 'bytes': file.stat().st_size, 'seconds': seconds}
    ask_builds('SQLite')
    result['relaying'] = relaying_during_search(relay)
    if postgresql.BIN and os.geteuid() == 0 and arguments.only != 'sqlite':
        with store.database(pathlib.Path(scratch, 'postgresql.log')) as server:
            original = store.use_database(relay.mta, server)
            subprocess.run([X400D, '-c', relay.mta.config, '--copy-from', original], check=True,
                           capture_output=True)
            server.sql('VACUUM ANALYZE')
            ask_builds('PostgreSQL')
    shutil.rmtree(relay.mta.directory)
    return result


def bench(arguments: argparse.Namespace, scratch: str, say: Callable[[str], None]) -> tuple[dict, str]:
    sizes, lines, missed = {}, [], []
    for messages in (100_000,) if arguments.quick else (100_000, 1_000_000):
        say(f'{messages:,} messages')
        result = sizes[messages] = measure_size(arguments, scratch, messages)
        columns = result['seconds']
        ratios = {name: seconds / result['grep'] for name, seconds in columns['SQLite'].items()}
        rows = [[name, *(f'{column[name]:.3f}' for column in columns.values()), f'{ratio:.1f}']
                for name, ratio in ratios.items()]
        lines += [f'{messages:,} messages take {result["bytes"] >> 20} MiB, and grep {result["grep"]:.2f} s. '
                  f'Relaying keeps {result["relaying"]:.2f} of its rate during a search.', '',
                  *measure.table(['seconds', *columns, 'SQLite to grep'], rows), '']
        missed += [f'{name} among {messages:,}' for name, ratio in ratios.items()
                   if name.startswith('track') and ratio > MOST_TO_GREP]
    return {'machine': measure.machine(), 'sizes': sizes, 'missed': missed}, '\n'.join(lines)
