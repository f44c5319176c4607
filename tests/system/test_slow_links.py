# SPDX-License-Identifier: Apache-2.0
"""Counterparts that are healthy, but need longer than our default timeouts, get all their data once.

Each scenario takes minutes of real time, so all run at the same time."""
import contextlib
import functools
import os
import socket
import subprocess
import threading
import time

import pytest
from test_dead_links import ABORTED, P3, attachment, send

from harness import application, postgresql
from harness.console import Console, trust
from harness.crossing import Crossing
from harness.mta import X400CTL, wait_for
from harness.scenarios import STARTING, run_all
from harness.site import Place, site
from harness.steps import Stepped, shut

pytestmark = [pytest.mark.needs('namespaces', 'minutes'), pytest.mark.plain('too many daemons run at once')]
PATIENCE = 400  # seconds


class SlowLine(Stepped):
    """Relays rate bytes per second in each direction, and has no limit after the given seconds. Unless it
    is buffered like a proxy, the backlog stays in the sender's kernel."""

    def __init__(self, scenario, server, rate, seconds=3600, is_buffered=False):
        self.server, self.rate, self.is_buffered, self.connections = server, rate, is_buffered, 0
        self.slow_until = time.monotonic() + seconds
        super().__init__((server[0], 0))
        self.size_buffer(self.listener)
        scenario.callback(self.close)

    def size_buffer(self, end):
        end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20 if self.is_buffered else 4096)

    def serve(self, connection):
        self.connections += 1
        with socket.socket() as far:
            self.size_buffer(far)
            far.bind((connection.getpeername()[0], 0))
            far.connect(self.server)
            threading.Thread(target=self.copy, args=[far, connection], daemon=True).start()
            self.copy(connection, far)

    def copy(self, source, to):
        with contextlib.suppress(OSError):
            while piece := source.recv(self.rate // 4):
                if time.monotonic() < self.slow_until:
                    time.sleep(len(piece) / self.rate)
                to.sendall(piece)
        shut(source, to)


def wait_sent(mta):
    wait_for(lambda: not mta.queue() or mta.events(ABORTED), 'the transfer ends', PATIENCE, every=2)
    assert not mta.events(ABORTED)


def p1(scenario, size, checkpoint=30, timers=None, **quality):
    london, paris = Place('london'), Place('paris', country='FR')
    with STARTING:
        far = scenario.mta(paris, site(paris, [london], **{'checkpoint-size': checkpoint})).start()
        line = SlowLine(scenario, (paris.address, paris.port), **quality)
        changes = {'remote-port': line.address[1], 'checkpoint-size': checkpoint}
        near = scenario.mta(london, site(london, [paris], server=timers, **changes)).start()
    sent = send(near, far, 'long', *attachment(scenario, size))
    wait_sent(near)
    assert [entry['mts-id'] for entry in far.messages('bob')] == [sent] and line.connections == 1


def user_agent(scenario, **quality):
    with STARTING:
        link = P3(scenario)
    link.server = SlowLine(scenario, link.server, **quality).address
    return link


def retrieval(scenario, command, size, **quality):
    link = user_agent(scenario, **quality)
    send(link.mta, link.mta, 'long', *attachment(scenario, size))
    assert link.agent(*command, 'in').wait(PATIENCE) == 0
    assert len(list(scenario.directory.glob('in/message-*'))) == 1
    if command == ['receive']:
        link.office.wait_entries('bob', 0)


def submission(scenario):
    link = user_agent(scenario, rate=240)
    arguments = '--to', link.office.user('ann'), '--subject', 'long', *attachment(scenario, 36_000)
    assert link.agent('send', *arguments).wait(PATIENCE) == 0
    assert len(link.mta.messages('ann')) == 1


def mail_server(scenario, delays, **node):
    """delays has the seconds that the server takes for steps of MailServer, and for its greeting."""
    with STARTING:
        x = Crossing(scenario, scenario, node, False)
    serve = x.server.serve
    x.server.reach = lambda step: time.sleep(delays.get(step, 0))
    x.server.serve = lambda connection: x.server.reach('greeting') or serve(connection)
    x.send(['eve'])
    wait_for(lambda: not x.mta.queue(), 'the message is relayed', PATIENCE, every=2)
    assert len(x.server.mails) == 1 and not x.mta.reports('ann')


def slow_application(scenario, **quality):
    place = Place('london')
    with STARTING:
        mta = scenario.mta(place, site(place))
        trust(mta)
        console = Console(mta.start()).start()
        scenario.callback(console.stop)
        ann = application.Application.create(console, 'ann')
    console.port = SlowLine(scenario, ('127.0.0.1', console.port), **quality).address[1]
    return mta, ann


def upload(scenario):
    mta, ann = slow_application(scenario, rate=1200)
    ann.send(to=['bob'], attachments=[application.attachment('a', os.urandom(40_000))])
    assert len(mta.messages('bob')) == 1


def download(scenario):
    mta, ann = slow_application(scenario, rate=1200, seconds=180)
    mta.send(mta.place.user('bob'), [mta.place.user('ann')], 'long', 'text', *attachment(scenario, 6 << 20))
    [entry] = ann.ids()
    assert len(ann.get(f'inbox/{entry}/content')) > 6 << 20


def pager(scenario):
    place = Place('london')
    with STARTING:
        mta = scenario.mta(place, site(place)).start()
    send(mta, mta, 'long', *attachment(scenario, 6 << 20))
    command = [X400CTL, '--socket', mta.socket, 'mailbox', 'export', 'bob', 'last']
    with subprocess.Popen(command, stdout=subprocess.PIPE) as reader:
        time.sleep(135)  # This is the length of the reader's pause.
        assert len(reader.stdout.read()) > 6 << 20 and reader.wait() == 0


def database(scenario):
    place, passfile = Place('london'), scenario.directory / 'pgpass'
    passfile.touch(0o600)
    passfile.write_text(f'*:*:*:x400d:{postgresql.PASSWORD}\n')
    with STARTING:
        server = postgresql.Server(scenario.template, scenario.directory / 'database.log', [],
                                   fsync='off', shared_buffers='8MB')
        scenario.callback(server.remove)
        server.start()
        line = SlowLine(scenario, ('127.0.0.1', 5432), rate=125_000)
        store = f'postgresql://x400d@{line}/x400d?passfile={passfile}'
        mta = scenario.mta(place, site(place), store=store).start()
        scenario.callback(mta.kill)
    send(mta, mta, 'long', *attachment(scenario, 3 << 20))
    code, content, _ = mta.run('mailbox', 'export', 'bob', 'last', binary=True)
    assert code == 0 and len(content) > 3 << 20 and len(mta.messages('bob')) == 1


SCENARIOS = {
    'p1-2400-baud': functools.partial(p1, size=36_000, rate=240),
    'p1-behind-a-proxy': functools.partial(p1, size=140_000, rate=960, is_buffered=True),
    'p1-without-checkpoints': functools.partial(p1, size=6 << 20, checkpoint=0, rate=960, seconds=150),
    'p3-delivery': functools.partial(retrieval, command=['receive'], size=78_000, rate=240),
    'p7-fetch': functools.partial(retrieval, command=['fetch', '--new', '--into'],
                                  size=6 << 20, rate=960, seconds=150),
    'smtp-greeting': functools.partial(mail_server, delays={'greeting': 30}),
    'smtp-content-filter': functools.partial(mail_server, delays={'dot': 280}),
    'smtp-each-step': functools.partial(mail_server, delays={'MAIL': 20, 'dot': 20}, timeout=30),
    **{play.__name__: play for play in (submission, upload, download, pager, database)}}


def test_a_transfer_may_outlast_the_answer_timeout(tmp_path_factory, form):
    shortened = functools.partial(p1, size=100_000, rate=4000,
                                  timers={'answer-timeout': 18, 'open-timeout': 18})
    run_all({'acknowledged-by-tcp': functools.partial(shortened, checkpoint=0),
             'confirmed-by-checkpoints': functools.partial(shortened, checkpoint=8, is_buffered=True),
             'p3-delivery': functools.partial(retrieval, command=['receive'], size=10_000, rate=1000)},
            tmp_path_factory, form)


@pytest.mark.needs('postgresql')
def test_slow_counterparts_get_their_data_once(tmp_path_factory, form):
    with postgresql.template('/tmp') as template:
        run_all(SCENARIOS, tmp_path_factory, form, template)
