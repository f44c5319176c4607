# SPDX-License-Identifier: Apache-2.0
"""The comparisons that have a target of their own. Each yields its ratios and its targets."""
import concurrent.futures
import contextlib
import json
import resource
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

import applications
import search
from harness import console
from measure import KIB

from .meter import Cost, best
from .operations import expect
from .report import Ratio, Target
from .requests import MAIL, with_attachments
from .sites import ALICE, API, BOB, CAROL, CTL, P1, P3, QUOTA, Connection, Site

PAUSE = 0.25  # seconds between two messages, for the slow pace
ATTACHMENT, DOWNLOAD = 100_000, 1_500_000  # bytes
FEW_PARTS = 10
CLIENTS = 10
DELETIONS = 1000


class Run(NamedTuple):
    usual: Site
    large: Site
    rounds: int
    count: int  # the number of repetitions of a quick operation

    def alternate(self, *works: Callable[[], Cost]) -> list[Cost]:
        return [best(costs) for costs in zip(*([work() for work in works] for _ in range(self.rounds)))]


def empty_mailbox(site: Site) -> None:
    site.ctl('mailbox', 'delete', CAROL, '--filter', 'read:no')


def quota(run: Run) -> Iterator[Ratio | Target]:
    """Setting the quota is a change of the configuration, so the cost of a first message is included."""
    def deliver(site: Site, size: str, recipient: str, bursts: int, count: int) -> Callable[[], Cost]:
        def work() -> Cost:
            meter = site.meter(P1)
            site.set_quota(size)
            for burst in range(bursts):
                time.sleep(PAUSE if burst else 0)
                with meter.timed():
                    site.load(recipient, count)
            return meter.cost
        return work

    ratios = []
    for name, site in ('usual', run.usual), ('large', run.large):
        for who, recipient in ('one full mailbox', site.here.user(BOB)), ('a list', site.first_team):
            for pace, bursts, count in ('in a burst', 1, run.count), ('with pauses', 3, 1):
                free, limited = run.alternate(deliver(site, '', recipient, bursts, count),
                                              deliver(site, QUOTA, recipient, bursts, count))
                ratios.append(Ratio.of(f'quota, to none: {who}, {pace}, {name} site', limited, free))
    yield from ratios
    worst = max(ratios, key=lambda ratio: ratio.cpu)
    yield Target('a delivery with a size quota, to one without', worst.cpu, 1.2,
                 worst.what.partition(': ')[2])


@contextlib.contextmanager
def message_with(site: Site, parts: int, size: int) -> Iterator[str]:
    """Yields the path of a new entry in the mail API. Its first attachment is part 2."""
    arrived = site.arrivals(CAROL)
    with site.connect(API) as connection:
        connection.ask('POST', f'{MAIL}/send',
                       with_attachments(CAROL, [site.draw.randbytes(size) for _ in range(parts)]))
    [entry] = arrived()
    yield f'{MAIL}/inbox/{entry["id"]}'
    site.delete_entries(CAROL, [entry])


def download(connection: Connection, entry: str, part: int, size: int) -> None:
    expect(len(connection.ask('GET', f'{entry}/part?mailbox={CAROL}&path={part}')), size, 'bytes')


def attachments(run: Run) -> Iterator[Ratio | Target]:
    def fetch_all(parts: int) -> Cost:
        site, meter = run.usual, run.usual.meter(API)
        with message_with(site, parts, ATTACHMENT) as entry, site.connect(API) as connection, meter.timed():
            connection.ask('GET', f'{entry}?mailbox={CAROL}')
            for part in range(2, parts + 2):
                download(connection, entry, part, ATTACHMENT)
        return meter.cost

    few, many = run.alternate(lambda: fetch_all(FEW_PARTS), lambda: fetch_all(10 * FEW_PARTS))
    yield Ratio.of('fetching all parts: for each part, 100 attachments to 10', many, few.times(10))
    yield Target('fetching all parts of a message with 100 attachments, to one with 10',
                 many.cpu / few.cpu, 12, f'{1000 * many.cpu:.0f} and {1000 * few.cpu:.0f} ms of CPU')


def kept_connection(run: Run) -> Iterator[Ratio | Target]:
    """The kernel's segment size depends on what a connection has carried, so several cases are tried."""
    def download_after(*histories: list[str]) -> Cost:
        meter = site.meter(API)
        for history in histories:
            with site.connect(API) as connection:
                for path in history:
                    connection.ask('GET', f'{path}?mailbox={CAROL}')
                with meter.timed():
                    download(connection, entry, 2, DOWNLOAD)
        return meter.cost

    site, inbox = run.usual, f'{MAIL}/inbox'
    with message_with(site, 1, DOWNLOAD) as entry:
        new, kept = run.alternate(lambda: download_after([], [], []),
                                  lambda: download_after([inbox], [inbox, entry], [inbox] * 5))
    yield Target('a download on a kept connection, to a new one', kept.elapsed / new.elapsed, 1.2,
                 f'{1000 * kept.elapsed / 3:.0f} and {1000 * new.elapsed / 3:.0f} ms elapsed')


def sending_rate(run: Run) -> Iterator[Ratio | Target]:
    """Ten clients send messages of 1 KiB at the same time. P3 sends more, so that its run is as long."""
    def with_p3() -> Cost:
        meter, count = site.meter(P3), 5 * each * CLIENTS
        with meter.timed():
            sent = site.load(recipient, count, '-c', CLIENTS, '-s', KIB, protocol=P3)['sent']
        return meter.cost._replace(elapsed=sent['seconds']).times(1 / count)

    def with_api(tokens: list[str]) -> Cost:
        meter, arrived, browser = site.meter(API), site.arrivals(CAROL), console.Client(site.admin)
        with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            clients = [applications.Client(browser.connect().sock, token) for token in tokens]
            for client in clients:
                stack.callback(client.close)
            with meter.timed():
                list(pool.map(lambda client: client.send(body, each), clients))
        expect(len(arrived()), each * CLIENTS, 'delivered messages')
        return meter.cost.times(1 / (each * CLIENTS))

    site, each, recipient = run.large, 2 * run.count, run.large.here.user(CAROL)
    body = json.dumps({'to': [recipient], 'subject': 'Order', 'text': site.text(KIB)}).encode()
    tokens = [site.mta.ctl('token', 'create', f'sender{n}', ALICE)['token'] for n in range(CLIENTS)]
    p3, one, ten = run.alternate(with_p3, lambda: with_api(tokens[:1] * CLIENTS), lambda: with_api(tokens))
    empty_mailbox(site)
    for name, cost in ('one token', one), ('ten tokens', ten):
        yield Ratio.of(f'ten clients send (mail API, {name}): to P3', cost, p3)
        yield Target(f"the mail API's rate of sending, to P3's: {name}", p3.elapsed / cost.elapsed, 0.25,
                     f'{1 / cost.elapsed:,.0f} and {1 / p3.elapsed:,.0f} messages/s', is_minimum=True)


def deletion(run: Run) -> Iterator[Ratio | Target]:
    site, meter = run.large, run.large.meter(CTL)
    site.load(site.here.user(CAROL), DELETIONS, '-c', 10)
    with meter.timed():
        empty_mailbox(site)
    expect(site.mta.entries(CAROL), [], 'remaining entries')
    yield Target(f'flushes for {DELETIONS:,} deletions by filter', meter.cost.flushes, 50)


def tracking_search(run: Run) -> Iterator[Ratio | Target]:
    """An administrator of Postfix would search the log with grep."""
    def with_grep() -> Cost:
        def now() -> Cost:
            return Cost(sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]), time.monotonic())
        start = now()
        search.grep(run.large.log_copy)
        return now().plus(start.times(-1))

    def searching(path: str, term: str) -> Callable[[], Cost]:
        def work() -> Cost:
            meter = run.large.meter(CTL)
            with meter.timed():
                search.search(run.large.office, path, term)
            return meter.cost
        return work

    searches = {name: searching(*how) for name, how in search.SEARCHES.items() if name.startswith('track')}
    grep, *costs = run.alternate(with_grep, *searches.values())
    ratios = [Ratio.of(f'{name}: to grep', cost, grep) for name, cost in zip(searches, costs)]
    worst = max(ratios, key=lambda ratio: ratio.elapsed)
    yield worst
    yield Target(f'the slowest tracking search among {run.large.scale.messages:,} messages, to grep',
                 worst.elapsed, search.MOST_TO_GREP,
                 f'{worst.what.rpartition(":")[0]}; grep takes {1000 * grep.elapsed:.0f} ms')


# The tracking search is first, because the others add messages that grep would not have to read.
COMPARISONS = {'tracking search': tracking_search, 'quota': quota, 'attachments': attachments,
               'kept connection': kept_connection, 'deletion by filter': deletion,
               'sending rate': sending_rate}
