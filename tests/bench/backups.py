# SPDX-License-Identifier: Apache-2.0
"""x400-backup: full backups of both engines beside pg_dump, partial backups of the state that a month of
traffic leaves, and a planned switch between two sites. Most rows need root."""
import argparse
import concurrent.futures
import contextlib
import fcntl
import json
import os
import pathlib
import random
import resource
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import measure
import x400
from access import Figure, Office, summary
from harness import journal, postgresql, unix_http
from harness.aftn import Message
from harness.amhs import Land
from harness.backup import PATH
from harness.circuit import CHANNEL_UP, Circuit
from harness.drop import SAFE, Drop, edifact
from harness.mta import X400D, Mta
from measure import MIB
from steps import SUBMISSION
from upgrade import store

MANUAL = pathlib.Path(__file__).resolve().parents[2] / 'docs'
TEXTS, WORDS_IN_A_TEXT = 20_000, 800
ATTACHMENTS, ATTACHMENT_SIZE = 400, MIB
JOURNAL_ENTRIES, ORDERS = 3_000_000, 30_000
SWITCH_MIB = 1000
QUICK = 10  # A quick run has so many times less data.
# The folders in which each order that is sent and received leaves a file.
GROWING_FOLDERS = 'p/status', 'p/sent', 'p/received', '.work/followed', '.work/submitted', '.work/seen', \
    '.work/repeats'


class Cost(NamedTuple):
    seconds: float
    cpu: float


def cost_of(command: list[Any], server: Any = None) -> Cost:
    """The CPU time includes that of the server, which is x400d for SQLite, or else PostgreSQL."""
    def cpu() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime + (measure.cpu_seconds(server.process.pid) if server else 0)

    before, began = cpu(), time.monotonic()
    done = subprocess.run(command, env={**os.environ, 'PATH': PATH}, capture_output=True, text=True,
                          check=False)
    if done.returncode != 0:
        raise RuntimeError(f'{command}: {done.stderr}')
    return Cost(time.monotonic() - began, cpu() - before)


def backup_command(build: pathlib.Path, mta: Mta, *words: Any) -> list[Any]:
    return ['env', f'TMPDIR={mta.directory.parent}', build / 'dist/x400-backup', '-c', mta.config, *words]


def medians(rounds: int, commands: dict[str, list[Any]], server: Any) -> dict[str, Cost]:
    """The commands take turns."""
    runs = [{name: cost_of(command, server) for name, command in commands.items()} for _ in range(rounds)]
    return {name: Cost(*map(statistics.median, zip(*(run[name] for run in runs)))) for name in commands}


def rounds_of(arguments: argparse.Namespace) -> int:
    return 1 if arguments.quick else int(arguments.rounds)


def scaled(arguments: argparse.Namespace, count: int) -> int:
    return count // QUICK if arguments.quick else count


# ---- full backups -------------------------------------------------------------------------------

def texts(count: int) -> Iterator[bytes]:
    """The words have the frequencies of the manual."""
    words = [word for page in sorted(MANUAL.rglob('*.md')) for word in page.read_text().split()]
    dice = random.Random(1)
    for _ in range(count):
        yield ' '.join(dice.choices(words, k=WORDS_IN_A_TEXT)).encode()


def attachments(count: int) -> Iterator[bytes]:
    """They cannot be compressed, like most documents and images."""
    for _ in range(count):
        yield os.urandom(ATTACHMENT_SIZE)


def fill(mta: Mta, contents: Iterator[bytes]) -> None:
    """The mail stays in a mailbox. The store does not look into a content, so these need no heading."""
    envelope = json.dumps({'originator': mta.place.user('ann'), 'content-type': 'p2',
                           'recipients': [{'address': mta.place.user('bob')}]}).encode()
    for content in contents:
        answer = unix_http.exchange(mta.socket, 'POST', '/v1/messages', envelope + b'\n' + content,
                                    {'Content-Type': SUBMISSION}, x400.TIMEOUT)
        if answer.status != 200:
            raise RuntimeError(f'the message was refused: {answer.body}')


def on_postgresql(arguments: argparse.Namespace, mta: Mta, server: Any) -> Iterator[Figure]:
    builds = {'ours': arguments.build} | ({'theirs': arguments.against} if arguments.against else {})
    files = {name: mta.directory.parent / f'{name}.tar' for name in (*builds, 'dump')}
    saves = {name: backup_command(build, mta, 'save', files[name]) for name, build in builds.items()}
    saves['dump'] = [postgresql.BIN / 'pg_dump', '-Fc', '-Z0', '-f', files['dump'], *server.client]
    save = medians(rounds_of(arguments), saves, server)
    yield Figure('uncompressed pg_dump: s', save['dump'].seconds)
    yield Figure('PostgreSQL: s', save['ours'].seconds)
    yield Figure('PostgreSQL: MiB', files['ours'].stat().st_size / MIB)
    yield Figure('PostgreSQL: time relative to pg_dump', save['ours'].seconds / save['dump'].seconds, most=3)
    yield Figure('PostgreSQL: CPU time relative to pg_dump', save['ours'].cpu / save['dump'].cpu)
    mta.stop()
    restores = {name: backup_command(build, mta, 'restore', files[name], 'x400d')
                for name, build in builds.items()}
    restore = medians(rounds_of(arguments), restores, server)
    yield Figure('PostgreSQL: restore, s', restore['ours'].seconds)
    if not arguments.against:
        return
    yield Figure('size relative to the other build',
                 files['ours'].stat().st_size / files['theirs'].stat().st_size, most=1.2)
    for what, costs, most in ('backup', save, None), ('restore', restore, 1.1):
        yield Figure(f'{what}: time relative to the other build',
                     costs['ours'].seconds / costs['theirs'].seconds, most=most)
        yield Figure(f'{what}: CPU time relative to the other build', costs['ours'].cpu / costs['theirs'].cpu)


def full_backups(arguments: argparse.Namespace, directory: pathlib.Path,
                 contents: Iterator[bytes]) -> Iterator[Figure]:
    file = directory / 'sqlite.tar'
    with x400.Relay(arguments.build, directory / 'mta') as relay:
        mta = relay.mta
        fill(mta, contents)
        save = medians(rounds_of(arguments), {'': backup_command(arguments.build, mta, 'save', file)}, mta)
        yield Figure('SQLite: s', save[''].seconds)
        yield Figure('SQLite: MiB', file.stat().st_size / MIB)
        mta.stop()
        with store.database(directory / 'postgresql.log') as server:
            original = store.use_database(mta, server)
            subprocess.run([X400D, '-c', mta.config, '--copy-from', original], check=True,
                           capture_output=True)
            shutil.rmtree(original)  # A backup would take it for a part of the configuration.
            server.sql('VACUUM ANALYZE')
            yield from on_postgresql(arguments, mta.start(), server)


def text_mail(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    return full_backups(arguments, directory, texts(scaled(arguments, TEXTS)))


def attachment_mail(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    return full_backups(arguments, directory, attachments(scaled(arguments, ATTACHMENTS)))


# ---- partial backups ----------------------------------------------------------------------------

def save_services(arguments: argparse.Namespace, mta: Mta, probe: Callable[[], float],
                  parts: str = 'services') -> tuple[Cost, list[float]]:
    """Runs the probe again and again during the backup, and returns its results too."""
    file = mta.directory.parent / f'{parts}.tar'
    results: list[float] = []
    with concurrent.futures.ThreadPoolExecutor() as pool:
        saving = pool.submit(cost_of, backup_command(arguments.build, mta, 'save', file, parts))
        while not results or concurrent.futures.wait([saving], 0.05).not_done:
            results.append(probe())
    return saving.result(), results


def cost_figures(cost: Cost, directory: pathlib.Path) -> Iterator[Figure]:
    file = directory / 'services.tar'
    yield Figure('s', cost.seconds)
    yield Figure('CPU time, s', cost.cpu)
    yield Figure('MiB', file.stat().st_size / MIB)
    subprocess.run(['zstd', '-q', '-1', file], check=True)
    yield Figure('MiB on the line', file.with_suffix('.tar.zst').stat().st_size / MIB)


def aftn_journal(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """The entries are synthetic. The gateway indexes them only slowly, so most of the index is missing."""
    def pass_message() -> float:
        began = time.monotonic()
        x.centre.send(Message('MEANWHILE'))
        x.tester.wait()
        return time.monotonic() - began

    with Circuit(directory, Land('iutland')) as x:
        x.mta = Mta(x.here, directory / 'mta', x.site(), prefix=x.calendar.prefix, debug=False)
        x.callback(x.mta.kill)
        x.mta.start()
        x.centre, x.gateway = x.attach(x.gate, 'ack', {})
        x.gateway.start()
        x.gateway.wait_event(CHANNEL_UP)
        x.nothing_more()
        x.gateway.stop()
        for _ in journal.fill(x.gateway, scaled(arguments, JOURNAL_ENTRIES), x.calendar.now()):
            pass
        shutil.copy(x.gateway.config, x.mta.directory / 'aftn.yaml')
        x.gateway.start()
        x.gateway.wait_event(CHANNEL_UP, 2)
        before = [pass_message() for _ in range(200)]
        cost, during = save_services(arguments, x.mta, pass_message)
    yield from cost_figures(cost, directory)
    for when, seconds in ('before', before), ('meanwhile', during):
        yield Figure(f'a message {when}: median, ms', 1000 * statistics.median(seconds))
        yield Figure(f'a message {when}: slowest, ms', 1000 * max(seconds))


def drop_folders(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """Each file that one real order leaves in the folders is copied under other names."""
    def paused_at() -> float:
        with open(drop.folders / '.work/backup', 'a') as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except BlockingIOError:
                return time.monotonic()
        return 0

    def pause(samples: list[float]) -> float:
        paused = [at for at in samples if at]
        return max(paused) - min(paused) if paused else 0

    with Office(arguments.build, directory / 'mta', 2) as office:
        drop = Drop(office.mta, 'u1', {'p': office.here.user('u1')}, **{
            name.replace('_', '-'): value for name, value in SAFE.items()})
        drop.put('p', 'order.edi', edifact(1))
        drop.once().once().take('p')
        for model in [path for folder in GROWING_FOLDERS for path in (drop.folders / folder).iterdir()]:
            data = model.read_bytes()
            for n in range(scaled(arguments, ORDERS)):
                model.with_name(f'{n:06}{model.name[6:]}').write_bytes(data)
        shutil.copy(drop.config, office.mta.directory / 'drop.yaml')
        os.sync()
        cost, samples = save_services(arguments, office.mta, paused_at)
        _, full_samples = save_services(arguments, office.mta, paused_at, 'all')
    yield Figure('files', sum(len(names) for _, _, names in os.walk(drop.folders)))
    yield from cost_figures(cost, directory)
    yield Figure('pause of x400drop, s', pause(samples))
    yield Figure('pause of x400drop for a full backup, s', pause(full_samples))


# ---- a planned switch ---------------------------------------------------------------------------

def planned_switch(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """Follows the guide on the complete site, there and back, without traffic."""
    from complete_site.two_sites import TwoSites  # Only this row needs systemd.

    def outage() -> float:
        began = time.monotonic()
        site.stop_active_site()
        site.start_mta()
        site.start_companions()
        seconds = time.monotonic() - began
        site.make_synchronous()
        return seconds

    with contextlib.redirect_stdout(sys.stderr), TwoSites(directory) as site:
        empty = outage() + outage()
        for _ in range(scaled(arguments, SWITCH_MIB) // 10):
            site.main_host.shell('head -c 10M /dev/urandom >/run/scan.pdf; x400ctl send --from Supervisor '
                                 '--to Supervisor --deferred +1d --attach /run/scan.pdf')
        for host in site.main_host, site.standby:  # A store normally grows over days.
            host.shell('runuser -u postgres -- psql -c CHECKPOINT; sync')
        size = site.main_host.shell('''runuser -u postgres -- psql -Atc "SELECT pg_database_size('x400d')"''')
        full = outage() + outage()
    yield Figure('size of the store, MiB', int(size) / MIB)
    yield Figure('gateways stopped with an empty store, s', empty / 2)
    yield Figure('gateways stopped with the full store, s', full / 2)
    yield Figure('full store relative to empty store', full / empty, most=1.2)


ROWS = {'text': text_mail, 'attachments': attachment_mail, 'journal': aftn_journal, 'folders': drop_folders,
        'switch': planned_switch}


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    figures = []
    for name in (name for name in ROWS if arguments.only in name):
        directory = pathlib.Path(scratch, name)
        directory.mkdir()
        for figure in ROWS[name](arguments, directory):
            figures.append(figure._replace(what=f'{name}: {figure.what}'))
            say(f'{figures[-1].what}: {figure.value:.4g}')
        shutil.rmtree(directory)
    return summary(figures)
