# SPDX-License-Identifier: Apache-2.0
"""The Administrator in front of a long queue: how soon a page of it comes, and what ten browsers cost the
relaying. The browsers are stand-ins that make the requests of the page Queues, because real ones would
take their CPU from the MTA."""
import contextlib
import statistics
import threading
import time

import measure
import sizes
from measure import KIB

BROWSERS = 10
PAGE = '/api/v1/queue?limit=100&sort=age&filter='
FILTERS = ('', 'priority:normal+age%3E1s', 'to:nobody')


def seconds_for(client, text):
    start = time.monotonic()
    client.get(PAGE + text)
    return time.monotonic() - start


def follow(client, stop):
    with client.open('GET', '/live') as stream:
        while not stop.is_set():
            stream.readline()


def refresh(client, stop, first, every):
    pause = first
    while not stop.wait(pause):
        client.get(PAGE)
        pause = every


def period(queued):
    """Seconds between two requests of one page, as in web/src/pages/queue."""
    return max(3, queued / 5000)


@contextlib.contextmanager
def looking(clients, queued):
    every = period(queued)
    stop, threads = threading.Event(), []
    for n, client in enumerate(clients):
        threads += [threading.Thread(target=follow, args=(client, stop)),
                    threading.Thread(target=refresh, args=(client, stop, every * (n + .5) / BROWSERS, every))]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        stop.set()
        for thread in threads:
            thread.join()


def relayed(relay, messages):
    """Messages a second, and seconds of x400d's CPU."""
    before = measure.cpu_seconds(relay.pid)
    result = relay.load(*relay.sending(messages, to=relay.side), *relay.taking(relay.side), '-c', 10,
                        '-s', KIB)
    return result['arrived']['per-second'], measure.cpu_seconds(relay.pid) - before


def compare(relay, clients, queued, rounds, say):
    """[(rate, CPU)] with onlookers, as parts of the same without them."""
    ratios = []
    for turn in range(rounds):
        runs = {}
        for watched in (turn % 2 == 0, turn % 2 == 1):
            with looking(clients if watched else [], queued):
                runs[watched] = relayed(relay, queued // 5)
        ratios.append([seen / alone for seen, alone in zip(runs[True], runs[False])])
        say(f'  alone {runs[False][0]:.0f}/s, watched {runs[True][0]:.0f}/s')
    return ratios


def core_shares(pids, clients, queued):
    """The part of one core that each process uses while nothing but the browsers keeps it busy. That is
    what relaying loses to them, without the noise of the disk."""
    with looking(clients, queued):
        start, before = time.monotonic(), [measure.cpu_seconds(pid) for pid in pids]
        time.sleep(period(queued))  # in which each browser asks once
        return [(measure.cpu_seconds(pid) - used) / (time.monotonic() - start)
                for pid, used in zip(pids, before)]


def bench(arguments, scratch, say):
    relay = sizes.fresh(arguments.build, scratch, 'console')
    from harness import console  # it looks for the programs when imported
    queued = 1000 if arguments.quick else 100000
    console.trust(relay.mta)
    with relay, contextlib.ExitStack() as ends:
        relay.load(*relay.sending(queued), '-c', 50)
        admin = console.Console(relay.mta).start()
        ends.callback(admin.stop)
        clients = [admin.person(f'viewer{n}') for n in range(BROWSERS)]
        unread = seconds_for(clients[0], FILTERS[-1])
        pages = {text: statistics.median(seconds_for(clients[0], text) for _ in range(3)) for text in FILTERS}
        shares = core_shares([relay.pid, admin.process.pid], clients, queued)
        ratios = compare(relay, clients, queued, 1 if arguments.quick else arguments.rounds, say)
        memory = measure.memory_kib(admin.process.pid)
    rows = [[f'first page of {queued:,}, filter "{text}"', f'{took:.3f} s'] for text, took in pages.items()]
    rows.append(['the same the first time, which reads every envelope', f'{unread:.3f} s'])
    for name, values in zip(('messages/s', 'CPU of x400d'), zip(*ratios)):
        rows.append([f'{name} with {BROWSERS} browsers, to without',
                     f'{statistics.median(values):.3f} ({min(values):.3f} to {max(values):.3f})'])
    for name, share in zip(('x400d', 'x400-admin'), shares):
        rows.append([f'part of a core that {name} uses for {BROWSERS} browsers', f'{share:.2%}'])
    rows.append(['memory of x400-admin', f'{memory / 1024:.0f} MiB'])
    result = {'machine': measure.machine(), 'pages': pages, 'unread': unread, 'ratios': ratios,
              'shares': shares, 'kib': memory}
    return result, '\n'.join(measure.table(['', 'median'], rows))
