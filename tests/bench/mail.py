# SPDX-License-Identifier: Apache-2.0
"""Mail through the gateway, beside the same Postfix alone. smtp-source sends, smtp-sink takes."""
import argparse
import email.message
import os
import statistics
import time
from collections.abc import Callable
from typing import NamedTuple

import measure
import x400

SINK = 'erin@sink.example'
WAYS = ('Postfix alone', 'to X.400', 'from X.400')
PARTS = ('Postfix', 'x400d', "the gateway's front", 'converters')


def headed() -> email.message.EmailMessage:
    message = email.message.EmailMessage()
    message['From'], message['To'], message['Subject'] = 'carol@example.org', SINK, 'Order'
    return message


def letter(size: int) -> bytes:
    message = headed()
    message.set_content('The order is attached.\n')
    message.add_attachment(os.urandom((size - 600) * 57 // 78), 'application', 'pdf', filename='order.pdf')
    return bytes(message)


def offer(size: int) -> bytes:
    """Text and HTML, which the gateway renders to see whether both say the same."""
    message, items = headed(), range((size - 500) // 250)
    message.set_content(''.join(
        f'Item {i}: {i + 2} boxes for Zürich, by Friday.\nSee https://example.org/items/{i}\n\n'
        for i in items), cte='quoted-printable')
    message.add_alternative('<html><body>\n' + ''.join(
        f'<p style="margin:0;font-family:Arial"><b>Item {i}:</b> {i + 2} boxes for Zürich, by Friday.<br>\n'
        f'See <a href="https://example.org/items/{i}">https://example.org/items/{i}</a></p>\n'
        for i in items) + '</body></html>\n', 'html', cte='quoted-printable')
    return bytes(message)


class Load(NamedTuple):
    make: Callable[[int], bytes]
    octets: int
    messages: int
    sessions: int
    node: dict[str, int] = {}  # further keys of the gateway's node file


LOADS = {
    '5 KB with an attachment': Load(letter, 5000, 500, 10),
    '5 KB of text and HTML': Load(offer, 5000, 500, 10),
    'the first, with messages-per-converter: 1': Load(letter, 5000, 500, 10, {'messages-per-converter': 1}),
    '10 MB with an attachment': Load(letter, 10_000_000, 10, 2)}


def processor_seconds(postfix: int, mta: int, gateway: int) -> list[float]:
    """So far, for each of PARTS; of these processes and all below them."""
    front = measure.cpu_of(gateway)
    return [measure.cpu_seconds(postfix), measure.cpu_seconds(mta), front,
            measure.cpu_seconds(gateway) - front]


def one_round(scratch: str, load: Load, messages: int) -> dict[str, dict[str, float]]:
    """For each way, messages per second, and milliseconds of CPU that PARTS take for one. What goes to
    X.400 is forwarded there, and waits in x400d's queue until the way back is measured."""
    from harness import postfix  # it looks for the programs when imported

    def source(recipient: str) -> None:
        postfix.run('/usr/sbin/smtp-source', '-d', '-M', 'source.example', '-s', str(load.sessions),
                    '-m', str(messages), '-F', office.home / 'letter', '-f', postfix.CAROL, '-t', recipient,
                    f'{postfix.INSIDE}:{office.postfix.port}')

    def timed(begin: Callable[[], None]) -> None:
        """It looks often, and only at what is new, so that the looking neither lags nor takes a core."""
        pids = office.postfix.master.pid, office.mta.process.pid, office.gateway.process.pid
        before = processor_seconds(*pids)
        with office.postfix.log.open('rb') as log:
            log.seek(0, os.SEEK_END)
            start, sent, rest = time.monotonic(), 0, b''
            begin()
            while sent < messages:
                if time.monotonic() - start > x400.TIMEOUT:
                    raise RuntimeError(f'Postfix has passed on {sent} of {messages}')
                time.sleep(0.005)
                lines, _, rest = (rest + log.read()).rpartition(b'\n')
                sent += lines.count(b' status=sent ')
        rate = messages / (time.monotonic() - start)
        costs = ((now - then) * 1000 / messages for now, then in zip(processor_seconds(*pids), before))
        figures.append({'rate': rate, **dict(zip(PARTS, costs))})

    figures: list[dict[str, float]] = []
    with postfix.Office(scratch) as office:
        office.add_remote_host('sink.example')
        office.postfix.configure('message_size_limit = 20000000')
        office.gateway.configure(load.node)
        office.start(**{'local-domains': ['sink.example']})
        (office.home / 'letter').write_bytes(load.make(load.octets))
        ctl, connector = office.mta.ctl, office.place.connector(office.gateway.place)
        ctl('set', office.place.mailbox('ann'), f'deputy={office.x400(SINK)}')
        ctl('connector', 'pause', connector)
        postfix.wait_for(office.postfix.log.exists, 'Postfix has a log')
        timed(lambda: source(SINK))
        timed(lambda: source(postfix.ANN))
        timed(lambda: ctl('connector', 'resume', connector))
        if office.postfix.log.read_text().count(f' to=<{SINK}>') != 2 * messages:
            raise RuntimeError('some mail has not reached the sink')
    return dict(zip(WAYS, figures))


def median(rounds: list[dict[str, dict[str, float]]], way: str, figure: str) -> float:
    return statistics.median(run[way][figure] for run in rounds)


def bench(arguments: argparse.Namespace, scratch: str, say: Callable[[str], None]) -> tuple[dict, str]:
    os.environ['X400D_BUILD'] = str(arguments.build)
    result, rows, costs = {'machine': measure.machine()}, [], []
    for name, load in LOADS.items():
        if arguments.only not in name:
            continue
        rounds = result[name] = []
        for turn in range(1 if arguments.quick else arguments.rounds):
            say(f'{name}, round {turn + 1}')
            count = load.messages // 5 if arguments.quick else load.messages
            rounds.append(one_round(scratch, load, count))
        ratios = [[run[way]['rate'] / run[WAYS[0]]['rate'] for run in rounds] for way in WAYS]
        rows.append([name, *(f'{median(rounds, way, "rate"):.1f}' for way in WAYS),
                     *('{1:.2f} ({0:.2f} to {2:.2f})'.format(*measure.spread(r)) for r in ratios[1:])])
        for way in WAYS:
            parts = [median(rounds, way, part) for part in PARTS]
            costs.append([name, way, *(f'{ms:.2f}' for ms in (*parts, sum(parts)))])
    return result, '\n'.join([*measure.table(['messages/s', *WAYS, 'ratio to', 'ratio from'], rows), '',
                              *measure.table(['ms of CPU for a mail', '', *PARTS, 'all'], costs)])
