# SPDX-License-Identifier: Apache-2.0
"""x400drop: many orders over a distant mailbox, their rate against another build, a search, and small files
beside a large one with both back ends."""
import argparse
import contextlib
import os
import pathlib
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import Any

from access import ROUND_TRIP_MS, Figure, Office, summary

LARGE, PATIENCE = 100_000_000, 600
# Sending an order needs one round trip, and receiving shares round trips among many orders. One more round
# trip for each order exceeds either limit.
MOST_ROUND_TRIPS = {'sent, with their reports': 1.7, 'received': 0.7}


@contextlib.contextmanager
def office_behind(build: pathlib.Path, directory: pathlib.Path,
                  delay_ms: int) -> Iterator[tuple[Office, str]]:
    """An office with two mailboxes, and the address at which it answers with that round-trip time."""
    with Office(build, directory, 2) as office:
        from harness.wire import Wire  # Office has told the harness which build it is.
        with Wire(office.here.address, office.port, delay_ms / 1000) as wire:
            yield office, wire.at


def pair(office: Office, server: str | None) -> list[Any]:
    from harness.drop import Drop, RemoteDrop
    ends = [(own, {'p': {'addresses': [office.here.user(other)], 'send-as': 'file'}})
            for own, other in (('u1', 'u2'), ('u2', 'u1'))]
    return [RemoteDrop(office.mta, *end, server) if server else Drop(office.mta, *end) for end in ends]


def time_orders(build: pathlib.Path, directory: pathlib.Path, count: int, delay_ms: int,
                other_build: pathlib.Path | None = None) -> list[float]:
    """The seconds for sending the orders, and for receiving them. The x400drop of either build runs with the
    settings that setup writes."""
    seconds = []
    with office_behind(build, directory, delay_ms) as (office, server):
        from harness.drop import SAFE, X400DROP, edifact
        program = other_build / 'src/prog/x400drop/x400drop' if other_build else X400DROP
        sender, recipient = pair(office, server)
        for n in range(count):
            sender.put('p', str(n), edifact(n))
        for drop in sender, recipient:
            drop.configure(**SAFE)
            start = time.monotonic()
            drop.spawn(program, ['--once'])
            drop.process.wait(PATIENCE)
            seconds.append(time.monotonic() - start)
        if sender.states('p') != ['delivered'] * count or len(recipient.take('p')) != count:
            raise RuntimeError('not all orders have arrived')
    return seconds


def orders(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """The time for flushes and computing depends on the host. A run without a delay measures that time, and
    the limit applies to the rest."""
    count = 200 if arguments.quick else 1000
    near = time_orders(arguments.build, directory / 'near', count, 0)
    far = time_orders(arguments.build, directory / 'far', count, ROUND_TRIP_MS)
    one_round_trip_each = count * ROUND_TRIP_MS / 1000
    for (what, most), near_seconds, far_seconds in zip(MOST_ROUND_TRIPS.items(), near, far):
        yield Figure(f'{count:,} orders over {ROUND_TRIP_MS} ms {what}: round trips each',
                     far_seconds / one_round_trip_each)
        yield Figure(f'{what}: round trips each, less the time without a delay',
                     (far_seconds - near_seconds) / one_round_trip_each, most=most)


def rate(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """There is no network delay, which would hide a difference. The builds take turns to run first, because
    a run may be slowed by the disk writes of the previous one."""
    if not arguments.against:
        return
    count, rounds = (200, 1) if arguments.quick else (1000, arguments.rounds)
    ratios = []
    for n in range(rounds):
        builds = [('theirs', arguments.against), ('ours', None)]
        if n % 2:
            builds.reverse()
        seconds = {name: time_orders(arguments.build, directory / f'{name}{n}', count, 0, other_build)
                   for name, other_build in builds}
        ratios.append([old / new for old, new in zip(seconds['theirs'], seconds['ours'])])
    for what, values in zip(MOST_ROUND_TRIPS, zip(*ratios)):
        yield Figure(f'orders {what}: rate relative to the other build', statistics.median(values), least=0.9)


def ordered(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """A backlog crosses a distant P1 link twice: from a drop folder, and as ordinary mail of its mailbox."""
    os.environ['X400D_BUILD'] = str(arguments.build)
    from harness.drop import edifact
    from harness.mta import Mta
    from harness.site import QUICK, Place, site
    from harness.wire import Wire
    count, rates = 200 if arguments.quick else 1000, {}
    here, there = Place('london'), Place('paris', country='FR')
    with contextlib.ExitStack() as stack:
        wire = stack.enter_context(Wire(there.address, there.port, ROUND_TRIP_MS / 1000))
        host, port = wire.server_address[:2]
        links = [(here, (there, {'remote-hosts': [host], 'remote-port': port})),
                 (there, (here, {'remote-hosts': [host]}))]
        london, paris = (Mta(place, directory / place.name, site(place, [link], **dict.fromkeys(QUICK)),
                             debug=False) for place, link in links)
        for mta in london, paris:
            stack.callback(mta.start().kill)
        for is_folder in True, False:
            london.ctl('set', 'ann', f'drop-folders={str(is_folder).lower()}')
            london.ctl('connector', 'pause', 'to paris')
            for n in range(count):
                london.send(here.user('ann'), [there.user('bob')], 'order', edifact(n).decode())
            start = time.monotonic()
            london.ctl('connector', 'resume', 'to paris')
            london.wait_idle(PATIENCE)
            rates[is_folder] = count / (time.monotonic() - start)
    yield Figure(f'P1 over {ROUND_TRIP_MS} ms, other mail: messages/s', rates[False])
    yield Figure(f'P1 over {ROUND_TRIP_MS} ms, one folder in order: messages/s', rates[True])
    yield Figure('one folder in order: round trips each', 1000 / ROUND_TRIP_MS / rates[True], most=1.5)


def best_seconds(*command: str | pathlib.Path) -> float:
    """The output goes to a pipe, because grep stops at the first match if it writes to /dev/null."""
    seconds = []
    for _ in range(3):
        start = time.monotonic()
        subprocess.run(command, stdout=subprocess.PIPE, check=True)
        seconds.append(time.monotonic() - start)
    return min(seconds)


def search(arguments: argparse.Namespace, directory: pathlib.Path) -> Iterator[Figure]:
    """The records are copies of a real status file and a real inbound record, with other references."""
    count, reference = 10_000 if arguments.quick else 100_000, 'REF7304418'
    with Office(arguments.build, directory, 2) as office:
        from harness.drop import X400DROP, Drop, edifact
        drop = Drop(office.mta, 'u1', {'p': office.here.user('u1')})
        drop.put('p', 'order.edi', edifact(reference))
        drop.once().once()
        for folder, direction in ('status', 'out'), ('received', 'in'):
            [model], [row] = drop.folders.glob(f'p/{folder}/*'), drop.find('--direction', direction)
            text = model.read_text()
            for n in range(count // 2 - 1):
                copy = model.with_name(model.name.replace(row['id'], f'{n:016}'))
                copy.write_text(text.replace(row['id'], f'{n:016}').replace(reference, f'REF{n:07}'))
        if len(drop.find('--reference', 'REF0000007')) != 2:
            raise RuntimeError('the search does not find the copies')
        os.sync()
        ours = best_seconds(X400DROP, 'find', '-c', drop.config, '--reference', reference)
        yield Figure(f'search among {count:,} records: s', ours)
        yield Figure('search: time relative to grep -r',
                     ours / best_seconds('grep', '-r', reference, drop.folders), most=3)


def race(drop: Any, what: str, event: int) -> Iterator[Figure]:
    """The large file is first in line. The event tells that a file is through."""
    from harness.mta import wait_for

    def seconds_until(name: str) -> float:
        wait_for(lambda: any(e['fields']['file'].endswith(name) for e in drop.events(event)), name, PATIENCE)
        return time.monotonic() - start

    with drop:
        start = time.monotonic()
        small, large = seconds_until('behind'), seconds_until('large')
        yield Figure(f'{what}: s', large)
        yield Figure(f'{what}: share of that for a small file behind it', small / large, most=0.5)
        yield Figure(f'{what}: MiB', drop.memory_kib() / 1024, most=25)


def large_file(office: Office, server: str | None) -> Iterator[Figure]:
    (sender, recipient), octets = pair(office, server), os.urandom(LARGE)
    for drop in sender, recipient:
        drop.configure(overtake='all')
    way = 'over P7' if server else 'through x400d'
    with open(sender.put('p', 'large', octets), 'rb') as file:
        os.fsync(file.fileno())
    sender.put('p', 'next-behind')
    yield from race(sender, f'100 MB sent {way}', 20802)
    office.mta.ctl('mailbox', 'delete', 'u2', office.mta.entries('u2')[0]['id'])
    sender.put('p', 'behind')
    sender.once()
    yield from race(recipient, f'100 MB received {way}', 20804)
    if recipient.take('p')[0][0] != octets:
        raise RuntimeError('the large file has changed')


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    figures: list[Figure] = []
    parts = {'orders': orders, 'rate': rate, 'ordered': ordered, 'search': search}
    for part in (name for name in (*parts, 'large-remote', 'large-local') if arguments.only in name):
        say(part)
        directory = pathlib.Path(scratch, part)
        if part in parts:
            figures += parts[part](arguments, directory)
            continue
        with office_behind(arguments.build, directory, ROUND_TRIP_MS) as (office, server):
            figures += large_file(office, server if part == 'large-remote' else None)
    return summary(figures)
