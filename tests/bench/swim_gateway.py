# SPDX-License-Identifier: Apache-2.0
"""One x400swim as "x400ctl swim setup" configures it, beside a plain Proton client that sends to the same
RabbitMQ. Each direction is measured on its own, with a new x400d and a new gateway, and with all messages
queued before the gateway starts."""
import argparse
import contextlib
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

import measure
from access import Figure, summary

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness.amhs import AtsTester, Land, address, outward  # noqa: E402
from harness.mta import BUILD, Daemon, Mta, wait_for  # noqa: E402
from harness.rabbitmq import CLASSIC, RabbitMq  # noqa: E402
from harness.site import Place, free_port, site  # noqa: E402

MESSAGES, QUICK_MESSAGES = 5000, 500  # for a rate
BACKLOG, QUICK_BACKLOG = 100_000, 2000  # for the memory
PATIENCE = 3600  # seconds
FILL_WINDOW, FILL_ASSOCIATIONS = 200, 4

TABLES = pathlib.Path(__file__).parents[1] / 'interop/aftn/tables'
PLAIN, TARGET, SOURCE = QUEUES = 'plain', 'from-amhs', 'to-amhs'
MAILBOX = 'IUTAZTZX'  # the recipient in amqp_sender.c
TEXT = ('X' * 62 + '\r\n') * 16  # 1 KiB
SERIAL = b'#' * 12


class Run(NamedTuple):
    rate: float
    gateway_cpu_ms: float  # for each message, like the next two
    mta_cpu_ms: float
    broker_cpu_ms: float
    memory_mib: float  # the gateway's peak


def send_to_broker(broker: RabbitMq, queue: str, count: int, window: int) -> float:
    """Returns the rate."""
    done = subprocess.run([BUILD / 'tests/bench/amqp_sender', f'{broker.host}:{broker.plain_port}',
                           broker.user, broker.password, broker.address(queue), str(count), str(window)],
                          input=TEXT.encode(), stdout=subprocess.PIPE, timeout=PATIENCE, check=True)
    return count / float(done.stdout)


def check_and_purge(broker: RabbitMq, queue: str, expected: int) -> None:
    wait_for(lambda: broker.depths()[queue] == expected, f'the queue {queue} has {expected} messages')
    broker.ctl('purge_queue', queue)


class Centre(contextlib.ExitStack):
    """A running x400d with a neighbour in the AMHS, and a gateway that is not yet running."""

    def __init__(self, directory: pathlib.Path, broker: RabbitMq) -> None:
        super().__init__()
        here = Land('iutland')
        self.broker = broker
        self.tester = AtsTester(Land('amhsland-1'), here)
        self.callback(self.tester.server.close)
        objects = site(here, [self.tester.place], [], **{'max-associations': FILL_ASSOCIATIONS})['objects']
        objects[here.base] = {'gdi': {'country': 'XX', 'admd': 'ICAO', 'prmd': here.prmd}}
        objects[here.mailbox(MAILBOX)] = {'addresses': [address(MAILBOX)]}
        self.mta = Mta(here, directory / 'mta', {'objects': objects}, debug=False)
        self.gateway = Daemon(Place('x400swim'), directory / 'gateway', ())
        self.gateway.config = self.gateway.directory / 'swim.yaml'
        self.callback(self.mta.kill)
        self.callback(self.gateway.kill)

    def set_up(self) -> None:
        self.mta.start()
        self.mta.ctl('aftn', 'import', TABLES)
        self.mta.ctl('swim', 'setup', 'BAAASWIM', '--directory', self.gateway.directory,
                     '--port', free_port('127.0.0.1'), '--target', f'BA={self.broker.address(TARGET)}',
                     '--source', self.broker.address(SOURCE), f'broker={self.broker.plain_url}',
                     f'broker-user={self.broker.user}', '--password-file', '-',
                     text_input=self.broker.password.encode())

    def fill(self, count: int) -> None:
        """Queues messages for SWIM in x400d. Encoding each one in Python would take too long, so they are
        copies of one APDU with different identifiers."""
        self.tester.local_ids = iter([SERIAL.decode()] * 2)
        template = self.tester.ats(outward(TEXT, 'FF'))

        def transfer(first: int) -> None:
            self.tester.transfer(*(template.replace(SERIAL, b'%012d' % number)
                                   for number in range(first, count, FILL_ASSOCIATIONS)))
        with ThreadPoolExecutor(FILL_ASSOCIATIONS) as pool:
            list(pool.map(transfer, range(FILL_ASSOCIATIONS)))

    def queued(self) -> int:
        return int(self.mta.look('/v1/status', 'status')['queued'])

    def delivered(self) -> int:
        """Notices count too, so that refused messages fail the run instead of making it wait."""
        return sum(mailbox['entries'] for mailbox in self.mta.look('/v1/mailboxes', 'mailboxes'))

    def cpu_seconds(self) -> list[float]:
        return [measure.cpu_of(daemon.process.pid) for daemon in (self.gateway, self.mta, self.broker)]

    def run(self, passed: Callable[[], int], count: int) -> Run:
        """Starts the gateway. The clock runs from the first message that has passed to the last."""
        def has_passed(least: int) -> bool:
            self.gateway.check_running()
            return passed() >= least
        self.gateway.spawn(BUILD / 'src/prog/x400swim/x400swim')
        wait_for(lambda: has_passed(1), 'the first message passes', every=0.002)
        timed = max(1, count - passed())
        began, spent = time.monotonic(), self.cpu_seconds()
        wait_for(lambda: has_passed(count), 'all messages pass', PATIENCE, every=0.05)
        took = time.monotonic() - began
        gateway, mta, broker = (1000 * (now - then) / timed for now, then in zip(self.cpu_seconds(), spent))
        return Run(timed / took, gateway, mta, broker, self.gateway.memory_kib() / 1024)


def to_swim(centre: Centre, count: int) -> Run:
    centre.fill(count)
    run = centre.run(lambda: count - centre.queued(), count)
    check_and_purge(centre.broker, TARGET, count)
    return run


def to_amhs(centre: Centre, count: int) -> Run:
    send_to_broker(centre.broker, SOURCE, count, FILL_WINDOW)
    run = centre.run(centre.delivered, count)
    check_and_purge(centre.broker, SOURCE, 0)
    if centre.delivered() != count or centre.mta.ctl('mailbox', 'list', 'SWIM control'):
        raise RuntimeError('the gateway has sent notices or duplicates')
    return run


DIRECTIONS = {'to SWIM': to_swim, 'to the AMHS': to_amhs}


def run_gateway(broker: RabbitMq, scratch: str, direction: str, count: int) -> Run:
    with tempfile.TemporaryDirectory(dir=scratch) as directory:
        with Centre(pathlib.Path(directory), broker) as centre:
            centre.set_up()
            return DIRECTIONS[direction](centre, count)


def rates(broker: RabbitMq, scratch: str, count: int) -> Iterator[Figure]:
    """The plain client runs between the two directions, so that it is close in time to both."""
    yield Figure('flushes per second of this disk', measure.flush_rate(scratch))
    runs = {'to SWIM': run_gateway(broker, scratch, 'to SWIM', count)}
    plain = send_to_broker(broker, PLAIN, count, 1)
    check_and_purge(broker, PLAIN, count)
    runs['to the AMHS'] = run_gateway(broker, scratch, 'to the AMHS', count)
    yield Figure('plain client: messages per second', plain)
    for direction, run in runs.items():
        yield Figure(f'{direction}: messages per second', run.rate)
        yield Figure(f'{direction}: rate, relative to the plain client', run.rate / plain, least=0.22)
        yield Figure(f'{direction}: CPU of the gateway per message, ms', run.gateway_cpu_ms)
        yield Figure(f'{direction}: CPU of x400d per message, ms', run.mta_cpu_ms)
        yield Figure(f'{direction}: CPU of the broker per message, ms', run.broker_cpu_ms)


def memory(broker: RabbitMq, scratch: str, count: int) -> Iterator[Figure]:
    for direction in DIRECTIONS:
        yield Figure(f'{direction}: peak memory of the gateway with {count:,} queued, MiB',
                     run_gateway(broker, scratch, direction, count).memory_mib, most=40)


def all_figures(arguments: argparse.Namespace, scratch: str) -> Iterator[Figure]:
    with RabbitMq(pathlib.Path(scratch, 'broker'), dict.fromkeys(QUEUES, CLASSIC)) as broker:
        if arguments.only in 'rate':
            for _ in range(1 if arguments.quick else arguments.rounds):
                yield from rates(broker, scratch, QUICK_MESSAGES if arguments.quick else MESSAGES)
        if arguments.only in 'memory':
            yield from memory(broker, scratch, QUICK_BACKLOG if arguments.quick else BACKLOG)


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    """Each figure is the median of its rounds."""
    rounds: dict[str, list[Figure]] = {}
    for figure in all_figures(arguments, scratch):
        say(f'{figure.what}: {figure.value:.4g}')
        rounds.setdefault(figure.what, []).append(figure)
    return summary([same[0]._replace(value=statistics.median(figure.value for figure in same))
                    for same in rounds.values()])
