# SPDX-License-Identifier: Apache-2.0
"""What user agents cost x400d: many that poll, submission beside P1, a large message, and fetching from afar.
Each part has a daemon of its own."""
import argparse
import concurrent.futures
import filecmp
import json
import os
import pathlib
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import measure
import x400

POLL_SECONDS, SESSIONS, ROUND_TRIP_MS = 2, 10, 50
PASSWORD, HASH = 'secret', '$y$j75$abcdefgh$uMUXG79B2cFpoAYyDccUnsaH/aGTyBYMlnQidzyag01'


class Figure(NamedTuple):
    what: str
    value: float
    least: float | None = None
    most: float | None = None

    def bound(self) -> str:
        return f'at least {self.least:g}' if self.least else f'at most {self.most:g}' if self.most else ''

    def is_missed(self) -> bool:
        return bool(self.least and self.value < self.least or self.most and self.value > self.most)


class Run(NamedTuple):
    rate: float
    cpu: float


class Office(x400.Relay):
    """The relay with a stack for users, and the mailboxes u1, u2 and so on."""

    def __init__(self, build: pathlib.Path, directory: pathlib.Path, users: int) -> None:
        super().__init__(build, directory)
        from harness import site
        self.here = self.mta.place
        while (port := site.free_port(self.here.address)) == self.here.port:
            pass
        self.port, self.at = port, f'{self.here.address}:{port}'
        objects = self.site['objects']
        objects[f'{self.here.server}/cn=Users'] = {'local-addresses': [self.here.address], 'port': port,
                                                   'serves': 'users'}
        for user in (f'u{n + 1}' for n in range(users)):
            objects[self.here.mailbox(user)] = {'addresses': [self.here.user(user)], 'access': 'both',
                                                'password-hash': HASH, 'max-associations': 2 * SESSIONS}
        self.mta.write_site(self.site)

    def bind(self, user: str, protocol: str = 'P7') -> Any:
        """Over P3, the client only submits, so that it is not offered the mailbox's entries."""
        from harness import p1client, p3client as p3, p7client
        transport = p1client.Transport(self.here.address, self.port)
        client = (p7client.P7Client(transport) if protocol == 'P7' else
                  p3.P3Client(transport, syntaxes=(p3.MTS_BIND, p3.SUBMISSION)))
        return client.bind(self.here.user(user), PASSWORD)

    def fill(self, user: str, count: int) -> None:
        self.load(*self.sending(count), '--recipient', self.here.user(user), '-c', min(count, 40))


def polling_figures(clients: int, cores: float, baseline: x400.Baseline) -> Iterator[Figure]:
    poll_ms = 1000 * cores * POLL_SECONDS / clients
    yield Figure(f'{clients:,} P7 clients that poll every {POLL_SECONDS} s: cores', cores)
    yield Figure('CPU of a poll, relative to a relayed message', poll_ms / baseline.cpu_ms, most=0.5)


def polling(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    clients, seconds = 1000, 6 if arguments.quick else 30
    with Office(arguments.build, directory, clients) as office:
        office.mta.restart()  # Memory that was freed after reading the site would hide that of the clients.
        before = measure.memory_kib(office.pid)
        with office.background('bound', '--take-p7', office.at, '--user-password', PASSWORD, '-m', 0,
                               '-R', office.here.user('u#'), '-r', clients,
                               '--poll', 1000 * POLL_SECONDS) as load:
            bound = time.monotonic()
            time.sleep(POLL_SECONDS)
            cpu, start = measure.cpu_of(office.pid), time.monotonic()
            time.sleep(seconds)
            cores = (measure.cpu_of(office.pid) - cpu) / (time.monotonic() - start)
            memory = measure.memory_kib(office.pid) - before
            due = clients * (time.monotonic() - bound) / POLL_SECONDS
        result = json.loads(load.stdout.readlines()[-1])
    if not result['ok'] or result['polls-us']['count'] < 0.95 * due:
        raise RuntimeError(f'x400load has not made {due:.0f} polls: {result}')
    yield from polling_figures(clients, cores, x400.baseline(arguments.build, directory / 'baseline'))
    yield Figure('KiB for each client', memory / clients, most=100)
    yield Figure('a poll, 99th percentile: ms', result['polls-us']['p99'] / 1000)


def submission_figures(sessions: int, rounds: list[tuple[Run, Run]]) -> Iterator[Figure]:
    """Each round has a run with P1 and a run with P3."""
    yield Figure(f'P3 submissions of 1 KiB a second, {sessions} at once',
                 statistics.median(p3.rate for _, p3 in rounds))
    yield Figure(f'as a ratio to P1, {sessions} at once',
                 statistics.median(p3.rate / p1.rate for p1, p3 in rounds), least=0.55)
    yield Figure(f'CPU as a ratio to P1, {sessions} at once',
                 statistics.median(p3.cpu / p1.cpu for p1, p3 in rounds))


def submitting(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    def run(protocol: str, sessions: int, number: int) -> Run:
        with Office(arguments.build, directory / f'{protocol}-{sessions}-{number}', 1) as office:
            words = office.sending((500 if arguments.quick else 3000) * sessions)
            if protocol == 'p3':
                words += ['--to', office.at, '--protocol', 'p3', '--user-password', PASSWORD,
                          '--originator', office.here.user('u1')]
            before = measure.cpu_of(office.pid)
            sent = office.load(*words, *office.taking(), '-c', sessions)['sent']
            return Run(sent['per-second'], measure.cpu_of(office.pid) - before)

    for sessions in 1, SESSIONS:
        rounds = [(run('p1', sessions, n), run('p3', sessions, n)) for n in range(arguments.rounds)]
        yield from submission_figures(sessions, rounds)


def peak_mib(process: subprocess.Popen[bytes]) -> float:
    """It is sampled, because what wait4() tells includes the Python that the process was forked from."""
    peak = 0
    while process.poll() is None:
        try:
            peak = measure.memory_kib(process.pid, 'VmHWM')
        except AttributeError:
            pass  # It has just ended.
        time.sleep(0.002)
    if process.returncode or not peak:
        raise RuntimeError(f'{process.args!r} has failed')
    return peak / 1024


def large_message(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    steps = {'submits': ['send', '--protocol', 'p3', '--to', 'u1', '--attach', 'large'],
             'fetches': ['fetch', '1', '--into', 'p7'], 'receives': ['receive', 'p3', '--count', '1']}
    with Office(arguments.build, directory, 1) as office:
        (directory / 'large').write_bytes(os.urandom(10 ** 6) * 100)
        before = measure.memory_kib(office.pid)
        for step, words in steps.items():
            command = [arguments.build / 'src/prog/x400ua/x400ua', *words, '--profile', './none',
                       '--server', office.at, '--user', office.here.user('u1')]
            with subprocess.Popen(command, cwd=directory, env={'X400UA_PASSWORD': PASSWORD},
                                  stdout=subprocess.DEVNULL) as process:
                yield Figure(f'x400ua {step} 100 MB: MiB', peak_mib(process), most=20)
        yield Figure('x400d grows meanwhile: MiB', (measure.memory_kib(office.pid, 'VmHWM') - before) / 1024,
                     most=50)
    copies = directory.glob('p?/*/1-large')
    if [filecmp.cmp(directory / 'large', copy, False) for copy in copies] != [True] * 2:
        raise RuntimeError('the file has changed on its way')


def fetch_from_afar(build: pathlib.Path, release: pathlib.Path, directory: pathlib.Path, count: int,
                    how: str) -> float:
    """The seconds that x400ua of release needs to save so many entries of its x400d."""
    from harness.netns import Network
    with Network(server='10.77.0.1', user='10.77.0.2') as network, network.inside('server'):
        network.move_away(['user'], ROUND_TRIP_MS)
        office, address = Office(build, directory, 1), network.hosts['server']
        office.site['objects'][f'{office.here.server}/cn=Users'] |= {'local-addresses': [address],
                                                                     'tls': 'off'}
        office.mta.write_site(office.site)
        office.daemon = release / 'src/prog/x400d/x400d'
        with office, network.inside('user'):
            with network.inside('server'):
                office.fill('u1', count)
            start = time.monotonic()
            told = subprocess.check_output(
                [release / 'src/prog/x400ua/x400ua', 'fetch', *how.split(), '--into', 'in', '--json',
                 '--profile', './none', '--tls', 'off', '--server', f'{address}:{office.port}',
                 '--user', office.here.user('u1')], cwd=directory, env={'X400UA_PASSWORD': PASSWORD})
            seconds = time.monotonic() - start
            if ([json.loads(line)['number'] for line in told.splitlines()] != [*range(1, count + 1)]
                    or len(os.listdir(directory / 'in')) != count
                    or bool(office.mta.entries('u1')) == ('--delete' in how)):
                raise RuntimeError('not every entry was taken once and in order')
    return seconds


def fetching(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """The builds run side by side, because they mostly wait."""
    count = 250 if arguments.quick else 1000
    for how in '--all --delete', '--new':
        with concurrent.futures.ThreadPoolExecutor() as pool:
            ours, *others = [
                pool.submit(fetch_from_afar, arguments.build, release, directory / f'{n}{how[:5]}', count,
                            how)
                for n, release in enumerate([arguments.build, arguments.against]) if release]
        yield Figure(f'x400ua fetch {how} of {count:,} entries over {ROUND_TRIP_MS} ms: s', ours.result())
        for other in others:
            yield Figure(f'its rate with {how}, to that of the other build', other.result() / ours.result())


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    figures: list[Figure] = []
    if arguments.quick:
        arguments.rounds = 1
    for part in polling, submitting, large_message, fetching:
        if part is fetching and os.geteuid():
            say('fetching is left out, because it needs root')
        elif arguments.only in part.__name__:
            say(part.__name__)
            figures += part(arguments, pathlib.Path(scratch, part.__name__))
    return summary(figures)


def summary(figures: list[Figure]) -> tuple[dict[str, Any], str]:
    rows = [[f.what, f'{f.value:,.0f}' if f.value >= 100 else f'{f.value:.3g}', f.bound()] for f in figures]
    return ({'figures': {f.what: f.value for f in figures},
             'missed': [f.what for f in figures if f.is_missed()]},
            '\n'.join(measure.table(['', 'measured', 'bound'], rows)))
