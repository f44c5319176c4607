# SPDX-License-Identifier: Apache-2.0
"""Links that silently drop packets are detected and lose no mail; slow links and slow peers are left alone.

Each scenario waits for real timeouts. So all run at the same time, each in a thread with a network namespace
of its own. The short form runs a sample of the table."""
import concurrent.futures
import contextlib
import functools
import itertools
import json
import os
import signal
import subprocess
import threading
import time

import pytest

from harness import postgresql, swim
from harness.amhs import outward
from harness.api import Api
from harness.circuit import circuits
from harness.console import Console, frames, trust
from harness.crossing import Crossing
from harness.form import Form
from harness.line import Line, Quality
from harness.mta import BUILD, HANGS, X400CTL, wait_for
from harness.notified import Webhook, notify_by
from harness.office import PASSWORD, Office
from harness.packet_loss import Outage
from harness.scenarios import STARTING, run_all
from harness.site import Place, site
from harness.slapd import Slapd, person

pytestmark = [pytest.mark.needs('namespaces', 'minutes'),
              pytest.mark.plain('too many daemons run at once')]

ABORTED, OVERTAKEN = 1294, 20901
LONGER_THAN_DETECTION = 55  # seconds


def send(mta, to, subject, *more):
    return mta.send(mta.place.user('ann'), [to.place.user('bob')], subject, 'hello\r\n', *more)


def delivered(mta):
    return [entry['mts-id'] for entry in mta.messages('bob')]


# ---- the kinds of connection ---------------------------------------------------------------------

class Link:
    """A subclass starts both ends, and has server (an address), send() and check_arrival(). The methods
    idle(), before_transfer() and mid_transfer() begin the outage at that moment."""
    both_ends_are_ours = True

    def seconds_allowed(self, _moment):
        return 60

    def cut(self):
        self.watched = {s.ends for s in self.outage.sockets() if self.both_ends_are_ours or not s.is_server}
        self.outage.begin()
        self.cut_at = time.monotonic()

    def is_given_up(self):
        return not self.watched & {s.ends for s in self.outage.sockets()}

    def wait_quiet(self):
        wait_for(lambda: (sockets := self.outage.sockets())
                 and not any(s.unacknowledged or s.unread for s in sockets), 'the connection is quiet')

    def idle(self):
        self.wait_quiet()
        self.cut()

    def before_transfer(self):
        self.idle()
        self.send('SECOND')

    def mid_transfer(self):
        """The receiving process has the data in its socket, but has not answered."""
        self.wait_quiet()
        self.receiver.send_signal(signal.SIGSTOP)
        self.send('SECOND')
        wait_for(lambda: any(s.unread for s in self.outage.sockets()), 'the transfer has begun')
        self.cut()
        self.receiver.send_signal(signal.SIGCONT)


class P1(Link):
    def __init__(self, scenario):
        places = Place('london'), Place('paris', country='FR')
        self.near, self.far = (scenario.mta(here, site(here, [other])).start()
                               for here, other in (places, places[::-1]))
        self.server, self.receiver, self.sent = (places[1].address, places[1].port), self.far.process, []

    def send(self, text):
        self.sent.append(send(self.near, self.far, text))

    def check_arrival(self):
        self.near.wait_idle(90)
        assert sorted(delivered(self.far)) == sorted(self.sent)


class P3(Link):
    """x400ua takes deliveries."""
    waiting = 'receive', 'in', '--follow'

    def __init__(self, scenario):
        self.scenario, self.office = scenario, scenario.enter_context(Office(scenario))
        scenario.callback(self.office.peer.server.close)
        self.mta, self.server = self.office.start().mta, (self.office.address, self.office.port)
        self.count, self.receiver = 0, None

    def agent(self, *arguments):
        home = self.scenario.directory
        process = self.scenario.enter_context(subprocess.Popen(
            [BUILD / 'src/prog/x400ua/x400ua', '--server', '{}:{}'.format(*self.server), '--user',
             self.office.user('bob'), *arguments], cwd=home, stdout=subprocess.DEVNULL,
            env={**os.environ, 'HOME': str(home), 'X400UA_PASSWORD': PASSWORD}))
        self.scenario.callback(process.kill)
        return process

    def restart_agent(self):
        if self.receiver:
            self.receiver.kill()
        self.receiver = self.agent(*self.waiting)

    def send(self, text):
        send(self.mta, self.mta, text)
        self.count += 1

    def check_saved(self):
        assert len(list(self.scenario.directory.glob('in/message-*'))) == self.count

    def check_arrival(self):
        self.restart_agent()
        self.office.wait_entries('bob', 0)
        self.check_saved()


class P7(P3):
    """x400ua waits for an alert from the message store, and fetches the new entries."""
    waiting = ('wait',)

    def check_arrival(self):
        assert self.agent('fetch', '--new', '--into', 'in').wait(HANGS) == 0
        self.check_saved()
        self.restart_agent()

    def mid_transfer(self):
        """The outage begins while a large message is being fetched."""
        self.receiver.kill()
        large = self.scenario.directory / 'large'
        large.write_bytes(bytes(4 << 20))
        send(self.mta, self.mta, 'SECOND', '--attach', large)
        self.count += 1
        with self.mta.paused():
            self.receiver = self.agent('fetch', '--new', '--into', 'in')
            self.receiver.send_signal(signal.SIGSTOP)

        def advance():
            """The two ends take turns, so that the transfer cannot finish unobserved."""
            with self.mta.paused():
                self.receiver.send_signal(signal.SIGCONT)
                wait_for(lambda: any(s.unread and s.is_server for s in self.outage.sockets()), 'a request')
                self.receiver.send_signal(signal.SIGSTOP)
            return wait_for(lambda: sum(s.unread for s in self.outage.sockets() if not s.is_server),
                            'a reply')
        while advance() < 10_000:
            pass
        self.cut()
        self.receiver.send_signal(signal.SIGCONT)


class Aftn(Link):
    both_ends_are_ours = False
    had_output = False

    def __init__(self, kind, scenario):
        self.x = scenario.enter_context(contextlib.contextmanager(circuits)(scenario))(kind)
        self.server, self.sent = self.x.centre.address, set()

    def seconds_allowed(self, moment):
        """A transfer may be interrupted when TCP has already acknowledged all output."""
        return 20 if moment == 'before_transfer' or self.had_output else 60

    def send(self, text):
        self.sent.add(text)
        self.x.tester.file(outward(text))

    def mid_transfer(self):
        """The outage begins when the first message of a burst has reached the centre."""
        self.x.centre.at['arrived'] = self.cut
        for n in range(5):
            self.send(f'BURST {n}')

    def is_given_up(self):
        """The centre serves one connection at a time, and has no timeouts."""
        self.had_output |= any(s.unacknowledged and not s.is_server for s in self.outage.sockets()
                               if s.ends in self.watched)
        given_up = super().is_given_up()
        if given_up:
            self.x.centre.close()
            self.x.centre.open()
        return given_up

    def check_arrival(self):
        wait_for(lambda: self.sent <= {got.text.splitlines()[0] for got in self.x.centre.received},
                 'all messages are at the centre', 90)
        self.x.mta.wait_idle()


class Swim(Link):
    """x400swim has a connection for each target and source, and every message is sent in both directions."""
    both_ends_are_ours = False

    def __init__(self, scenario):
        self.x = scenario.enter_context(contextlib.contextmanager(swim.swim_sites)(scenario))()
        self.broker, self.sent = self.x.broker, []
        self.server = self.broker.listener.address

    def send(self, text):
        self.sent.append(text.encode())
        self.broker.put(swim.SOURCE, swim.inward(text).encode())
        self.x.tester.file(outward(text))

    def mid_transfer(self):
        """The broker has stored a message, and the outcome is lost."""
        self.broker.at['stored'] = self.cut
        self.send('SECOND')

    def is_given_up(self):
        """The mock broker has no timeouts, and would keep the message that it has delivered."""
        given_up = super().is_given_up()
        if given_up:
            self.broker.kill()
            self.broker.start()
        return given_up

    def check_arrival(self):
        wait_for(lambda: not self.broker.depths()[swim.SOURCE], 'the gateway has taken all messages', 90)
        self.x.mta.wait_idle(90)
        for text in self.sent:
            assert any(text in octets for octets in self.broker.queues[swim.FIRST])
            assert sum(text in octets for octets in self.x.tester.received) == 1


class Smtp(Link):
    """The gateway keeps no idle connection for long, except while it waits for a slow server."""
    both_ends_are_ours = False

    def __init__(self, scenario):
        self.x = Crossing(scenario, scenario, {}, False)
        self.server, self.sent, self.over = self.x.server.address, [], threading.Event()
        scenario.callback(self.over.set)

    def send(self, text):
        self.sent.append(f'Subject: {text}'.encode())
        self.x.send(['eve'], text)

    def send_and_act(self, step, action):
        self.x.server.at[step] = action
        self.send('SECOND')

    def idle(self):
        def cut_and_hang():
            Link.idle(self)
            self.over.wait()
        self.send_and_act('DATA', cut_and_hang)

    def before_transfer(self):
        self.send_and_act('DATA', self.cut)

    def mid_transfer(self):
        self.send_and_act('dot', self.cut)

    def check_arrival(self):
        self.x.mta.wait_idle(90)
        assert all(any(subject in mail.data for mail in self.x.server.mails) for subject in self.sent)


class Database(Link):
    """A submission during the outage may be refused, but one that is accepted must arrive."""
    server = '127.0.0.1', 5432

    def __init__(self, scenario):
        self.database = postgresql.Server(scenario.template, scenario.directory / 'database.log', [],
                                          fsync='off', shared_buffers='8MB')
        scenario.callback(self.database.remove)
        self.database.start()
        passfile, place = scenario.directory / 'pgpass', Place('london')
        passfile.touch(0o600)
        passfile.write_text(f'*:*:*:x400d:{postgresql.PASSWORD}\n')
        self.mta = scenario.mta(place, site(place),
                                store=f'postgresql://x400d@127.0.0.1/x400d?passfile={passfile}').start()
        self.pool, self.submissions = scenario.enter_context(concurrent.futures.ThreadPoolExecutor()), []
        scenario.callback(self.mta.kill)

    def send(self, text):
        self.submissions.append(self.pool.submit(send, self.mta, self.mta, text))
        return self.submissions[-1]

    def cut(self):
        """The server uses its own, longer timeouts for a session that x400d has not configured yet."""
        ports = self.database.sql("SELECT string_agg(client_port::text, ' ') FROM pg_stat_activity"
                                  " WHERE client_port > 0 AND query NOT IN ('', 'UNLISTEN *')").split()
        assert ports
        super().cut()
        self.watched -= {s.ends for s in self.outage.sockets()
                         if s.is_server and str(int(s.ends[1].split(':')[1], 16)) not in ports}

    def mid_transfer(self):
        """The outage begins while the transaction that stores the message waits for a lock."""
        table = self.database.sql("SELECT oid::regclass FROM pg_class WHERE relname = 'objects'")
        with self.database.transaction(f'LOCK {table} IN SHARE MODE'):
            self.send('SECOND')
            wait_for(lambda: self.database.sql('SELECT 1 FROM pg_locks WHERE NOT granted'), 'it is blocked')
            self.cut()

    def check_arrival(self):
        wait_for(lambda: not self.send('AGAIN').exception(), 'mail is accepted', 90, every=1)
        accepted = {done.result() for done in self.submissions if not done.exception()}
        # The readers reconnect separately from the writer.
        wait_for(lambda: self.mta.run('mailbox', 'list', 'bob')[0] == 0, 'the mailbox can be read', every=1)
        arrived = delivered(self.mta)
        assert accepted <= set(arrived) and len(arrived) == len(set(arrived))


class Request(Link):
    """A command of x400ctl that makes one request to a server. Its own timeout is longer than the test. A
    subclass has command, and hold() and release(), which keep the server from answering."""
    both_ends_are_ours = False

    def send(self, _):
        self.client = self.scenario.enter_context(subprocess.Popen(
            [X400CTL, '--socket', self.mta.socket, *self.command], stdout=subprocess.DEVNULL))
        self.scenario.callback(self.client.kill)

    def check_arrival(self):
        assert self.client.wait(HANGS) == 0

    def idle(self):
        """The server's TCP has acknowledged the request, and the client waits for the answer."""
        self.hold()
        self.send('SECOND')
        wait_for(lambda: self.has_request() and not any(s.unacknowledged for s in self.outage.sockets()),
                 'the request has arrived')
        self.cut()

    def mid_transfer(self):
        """The server answers during the outage."""
        self.idle()
        self.release()

    def is_given_up(self):
        if self.client.poll() is None:
            return False
        assert self.client.returncode != 0
        self.release()
        return True


class Ldap(Request):
    def __init__(self, scenario):
        place, source = Place('london'), scenario.directory / 'sync.yaml'
        self.scenario, self.mta = scenario, scenario.mta(place, site(place)).start()
        self.slapd = scenario.enter_context(Slapd(scenario.directory / 'slapd'))
        self.slapd.add(person('eve'))
        source.write_text(json.dumps({
            'source': 'corp', 'servers': [self.slapd.plain], 'schema': 'openldap', 'timeout': 600,
            'mailboxes': {'base': 'o=example', 'filter': '(uid=*)'}}))
        self.server, self.command = ('127.0.0.1', self.slapd.port), ('sync', source)

    def hold(self):
        self.slapd.process.send_signal(signal.SIGSTOP)

    def release(self):
        self.slapd.process.send_signal(signal.SIGCONT)

    def has_request(self):
        return any(s.unread for s in self.outage.sockets())


class Notification(Request):
    command = 'notify', 'test'

    def __init__(self, scenario):
        place, self.may_answer = Place('london'), threading.Event()
        self.scenario, self.hook = scenario, scenario.enter_context(Webhook(may_answer=self.may_answer))
        scenario.callback(self.release)
        self.mta = notify_by(scenario.mta(place, site(place)), webhook=self.hook.url, timeout=300).start()
        self.server = self.hook.server_address
        self.release()

    def hold(self):
        self.hook.taken.clear()
        self.may_answer.clear()

    def release(self):
        self.may_answer.set()

    def has_request(self):
        return self.hook.taken


class Browser(Link):
    """x400-admin sends its live stream to a browser that disappears."""

    def __init__(self, scenario):
        place = Place('london')
        self.scenario, self.name = scenario, 'to berne'
        self.mta = trust(scenario.mta(place, site(place, [Place('berne', country='CH')]))).start()
        console = Console(self.mta).start()
        scenario.callback(console.stop)
        self.server, self.browser = ('127.0.0.1', console.port), console.person('vera')

    def send(self, text):
        self.mta.ctl('rename', '--class', 'connector', self.name, f'to {text}')
        self.name = f'to {text}'

    def check_arrival(self):
        stream = self.scenario.enter_context(self.browser.open('GET', '/live'))
        assert any(self.name in str(frame) for frame in frames(stream))

    def wait_quiet(self):
        """Nobody reads the stream any more, so the browser's end may have unread data."""
        wait_for(lambda: not any(s.unacknowledged for s in self.outage.sockets()), 'the stream is quiet')

    def cut(self):
        super().cut()
        self.watched = {s.ends for s in self.outage.sockets() if s.is_server}


KINDS = {'p1': P1, 'p3': P3, 'p7': P7, 'aftn-ack': functools.partial(Aftn, 'ack'),
         'aftn-plain': functools.partial(Aftn, 'plain'), 'swim': Swim, 'smtp': Smtp, 'postgresql': Database}
DIRECTIONS = 'both', 'to-server', 'to-client'
TABLE = [*itertools.product(KINDS, DIRECTIONS, ['idle', 'before_transfer', 'mid_transfer']),
         *itertools.product(KINDS, ['no-route'], ['before_transfer', 'mid_transfer'])]
ADMINISTRATIVE_TABLE = [*itertools.product(['ldap', 'webhook'], DIRECTIONS, ['idle', 'mid_transfer']),
                        *itertools.product(['console'], DIRECTIONS, ['idle', 'before_transfer'])]
ADMINISTRATIVE_TABLE.remove(('webhook', 'to-server', 'mid_transfer'))  # The answer arrives, and ends the job.
KINDS |= {'ldap': Ldap, 'webhook': Notification, 'console': Browser}
SAMPLE = [('p1', 'to-client', 'mid_transfer'), ('p3', 'both', 'before_transfer'), ('p7', 'both', 'idle'),
          ('aftn-ack', 'to-client', 'before_transfer'), ('aftn-plain', 'both', 'before_transfer'),
          ('smtp', 'to-server', 'before_transfer'), ('postgresql', 'both', 'before_transfer'),
          ('swim', 'both', 'mid_transfer')]


def outage_of(server, direction):
    """Without a route, the client's kernel transmits nothing, so no retransmission can time out."""
    if direction == 'no-route':
        return Outage(*server, 'to-server', no_route=True)
    return Outage(*server, direction)


def drop_packets(kind, direction, moment, scenario):
    with STARTING:
        link = KINDS[kind](scenario)
        link.outage, link.cut_at = outage_of(link.server, direction), None
        link.send('FIRST')
        link.check_arrival()
        getattr(link, moment)()
        wait_for(lambda: link.cut_at, 'the outage begins')
    assert link.watched
    wait_for(link.is_given_up, 'the dead connection is closed', 70, every=1)
    bound = link.seconds_allowed(moment)
    scenario.figures.append(('until the connection is closed, s', time.monotonic() - link.cut_at, bound))
    link.outage.end()
    link.send('LAST')
    link.check_arrival()


# ---- keep-order ----------------------------------------------------------------------------------

def divert_in_order(moment, scenario):
    """London reaches Paris directly, or through Berne."""
    london, berne, paris = Place('london'), Place('berne', country='CH'), Place('paris', country='FR')
    detour = berne, {'address-spaces': [{'space': paris.space, 'cost': 50}]}
    neighbours = (london, [paris, detour]), (berne, [london, paris]), (paris, [london, berne])
    with STARTING:
        near, _, far = (scenario.mta(here, site(here, others, **{'keep-order': True})).start()
                        for here, others in neighbours)
    sent = [send(near, far, 'first')]
    near.wait_idle()
    no_route, in_doubt = moment == 'without-a-route', []
    outage = Outage(paris.address, paris.port, 'to-server' if no_route else 'both', no_route, london.address)

    def cut_during_first_of(*subjects):
        far.process.send_signal(signal.SIGSTOP)
        sent.extend(send(near, far, subject) for subject in subjects)
        wait_for(lambda: any(s.unread > 200 for s in outage.sockets()), 'a message is in transfer')
        outage.begin()

    if moment == 'on-a-quiet-link':
        outage.begin()
        time.sleep(1)  # The link has to be idle for this long.
        sent.extend(send(near, far, subject) for subject in ('plan', 'cancellation'))
    elif no_route:
        # The plan follows straight after a confirmation, so the link is not tested first.
        cut_during_first_of('confirmed', 'plan', 'cancellation')
        far.process.send_signal(signal.SIGCONT)
    else:
        # Paris loses the plan unread, which London cannot know.
        cut_during_first_of('plan', 'cancellation')
        far.kill()
        far.start()
        in_doubt.append(sent.pop(-2))
    far.wait_messages('bob', len(sent), 70)
    assert delivered(far) == sent
    assert [event['fields']['mts-id'] for event in near.events(OVERTAKEN)] == in_doubt
    for mts_id in in_doubt:
        wait_for(lambda: any(alert['rule'] == 'overtaken' and mts_id in str(alert)
                             for alert in Api(near).get('/v1/attention')), 'an alert names it')
    outage.end()
    near.wait_idle(90)
    assert delivered(far) == sent + in_doubt


# ---- peers that are alive ------------------------------------------------------------------------

def attachment(scenario, size):
    path = scenario.directory / 'attachment'
    path.write_bytes(bytes(size))
    return '--attach', path


def slow_link(scenario):
    """64 kbit/s, 600 ms and 1 % loss. One association is saturated for a minute, and another is idle."""
    line = scenario.enter_context(Line(f'x4-{os.getpid()}-slow'))
    line.set(Quality(round_trip=600, rate=64, loss=10))
    london, paris = Place('london', line.near, 10102), Place('paris', line.far, 10102, 'FR')
    near = scenario.mta(london, site(london, [paris], **{'keep-order': True}), prefix=line.on('near')).start()
    far = scenario.mta(paris, site(paris, [london]), prefix=line.on('far')).start()
    send(far, near, 'small')
    sent = send(near, far, 'large', *attachment(scenario, LONGER_THAN_DETECTION * 7500))
    wait_for(lambda: not near.queue(), 'the message is confirmed', 300, every=1)
    assert delivered(far) == [sent] and len(delivered(near)) == 1
    assert not near.events(ABORTED) and not far.events(ABORTED)


def stay_unread(outage):
    wait_for(lambda: any(s.unacknowledged > 10_000 for s in outage.sockets()), 'the window is full')
    before = {s.ends for s in outage.sockets()}
    time.sleep(LONGER_THAN_DETECTION)  # This is the length of the fault.
    assert before <= {s.ends for s in outage.sockets()}
    assert any(s.unacknowledged for s in outage.sockets())


def mta_stops_reading(scenario):
    link = P1(scenario)
    link.send('FIRST')
    link.check_arrival()
    with link.far.paused():
        link.sent.append(send(link.near, link.far, 'large', *attachment(scenario, 2 << 20)))
        stay_unread(Outage(*link.server))
    link.check_arrival()
    assert not link.near.events(ABORTED)


def mail_server_stops_reading(scenario):
    x, may_read = Crossing(scenario, scenario, {}, False), threading.Event()
    read_data = x.server.read_data
    x.server.read_data = lambda lines: may_read.wait() and read_data(lines)
    x.send(['eve'], 'large', *attachment(scenario, 2 << 20))
    stay_unread(Outage(*x.server.address))
    may_read.set()
    x.mta.wait_idle()
    assert len(x.server.mails) == 1


# ---- running them --------------------------------------------------------------------------------

def dropping_packets(rows):
    return {'-'.join(row): functools.partial(drop_packets, *row) for row in rows}


SCENARIOS = {
    **{alive.__name__: alive for alive in (slow_link, mta_stops_reading, mail_server_stops_reading)},
    **{f'keep-order-{moment}': functools.partial(divert_in_order, moment)
       for moment in ('on-a-quiet-link', 'on-a-busy-link', 'without-a-route')},
    **dropping_packets(Form.pick(SAMPLE, TABLE))}


@pytest.mark.needs('postgresql')
def test_dead_links_are_detected_and_live_ones_are_kept(tmp_path_factory, form):
    with postgresql.template('/tmp') as template:
        run_all(SCENARIOS, tmp_path_factory, form, template)


@pytest.mark.needs('slapd')
def test_dead_administrative_links_are_detected(tmp_path_factory, form):
    run_all(dropping_packets(ADMINISTRATIVE_TABLE), tmp_path_factory, form)
