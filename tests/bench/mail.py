# SPDX-License-Identifier: Apache-2.0
"""Mail through the gateway, beside the same Postfix alone. smtp-source sends, smtp-sink takes."""
import argparse
import email.message
import os
import statistics
import time
from collections.abc import Callable

import measure
import x400

SINK = 'erin@sink.example'
LOADS = {'5 KB': (5000, 500, 10), '10 MB': (10_000_000, 10, 2)}  # octets, messages, sessions
WAYS = ('Postfix alone', 'to X.400', 'from X.400')


def letter(size: int) -> bytes:
    message = email.message.EmailMessage()
    message['From'], message['To'], message['Subject'] = 'carol@example.org', SINK, 'Order'
    message.set_content('The order is attached.\n')
    message.add_attachment(os.urandom((size - 600) * 57 // 78), 'application', 'pdf', filename='order.pdf')
    return bytes(message)


def one_round(scratch: str, size: int, messages: int, sessions: int) -> dict[str, float]:
    """Messages per second. What goes to X.400 is forwarded there, and waits in x400d's queue until the
    way back is measured."""
    from harness import postfix  # it looks for the programs when imported

    def source(recipient: str) -> None:
        postfix.run('/usr/sbin/smtp-source', '-d', '-M', 'source.example', '-s', str(sessions),
                    '-m', str(messages), '-F', office.home / 'letter', '-f', postfix.CAROL, '-t', recipient,
                    f'{postfix.INSIDE}:{office.postfix.port}')

    def timed(begin: Callable[[], None]) -> None:
        start, wanted = time.monotonic(), messages * (len(rates) + 1)
        begin()
        postfix.wait_for(lambda: office.postfix.log.read_bytes().count(b' status=sent ') == wanted,
                         'Postfix has passed on all', x400.TIMEOUT)
        rates.append(messages / (time.monotonic() - start))

    rates: list[float] = []
    with postfix.Office(scratch) as office:
        office.add_remote_host('sink.example')
        office.postfix.configure('message_size_limit = 20000000')
        office.start(**{'local-domains': ['sink.example']})
        (office.home / 'letter').write_bytes(letter(size))
        ctl, connector = office.mta.ctl, office.place.connector(office.gateway.place)
        ctl('set', office.place.mailbox('ann'), f'deputy={office.x400(SINK)}')
        ctl('connector', 'pause', connector)
        timed(lambda: source(SINK))
        timed(lambda: source(postfix.ANN))
        timed(lambda: ctl('connector', 'resume', connector))
        if office.postfix.log.read_text().count(f' to=<{SINK}>') != 2 * messages:
            raise RuntimeError('some mail has not reached the sink')
    return dict(zip(WAYS, rates))


def bench(arguments: argparse.Namespace, scratch: str, say: Callable[[str], None]) -> tuple[dict, str]:
    os.environ['X400D_BUILD'] = str(arguments.build)
    result, rows = {'machine': measure.machine()}, []
    for name, (size, messages, sessions) in LOADS.items():
        rounds = result[name] = []
        for turn in range(1 if arguments.quick else arguments.rounds):
            say(f'{name}, round {turn + 1}')
            rounds.append(one_round(scratch, size, messages // 5 if arguments.quick else messages, sessions))
        rates = [[run[way] for run in rounds] for way in WAYS]
        rows.append([name, *(f'{statistics.median(r):.1f} ({min(r):.1f} to {max(r):.1f})' for r in rates)])
    return result, '\n'.join(measure.table(['messages/s', *WAYS], rows))
