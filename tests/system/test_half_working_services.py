# SPDX-License-Identifier: Apache-2.0
"""A broker, mail server, provider, database or path that accepts connections but does not carry the mail.

Each row begins a fault, and checks that health keeps failing, that nothing is reported as delivered, that
other mail still gets through, and that the link recovers. Counterparts that are only slow or busy must get
all their mail, once and in order. The short form runs a sample of the tables."""
import concurrent.futures
import contextlib
import functools
import itertools
import json
import os
import subprocess
import threading
import time

import pytest

from harness import postgresql, swim
from harness.amhs import outward
from harness.api import Api
from harness.circuit import AFTNLANDS
from harness.crossing import Crossing
from harness.drop import X400DROP, RemoteDrop
from harness.form import Form
from harness.half_working import NarrowPath, Relay, Stunnel
from harness.mock_broker import ACCEPT, NEVER_SETTLE, MockBroker
from harness.mta import BUILD, wait_for
from harness.office import PASSWORD, Office
from harness.scenarios import STARTING, run_all
from harness.site import Place, connector, site
from harness.slow_path import SlowPath
from harness.tester import Tester

pytestmark = [pytest.mark.needs('namespaces', 'minutes', 'half-working links'),
              pytest.mark.plain('too many daemons run at once')]

DEFERRED, SET_ASIDE, DROP_TROUBLE, DELIVERY_IN_DOUBT = 20522, 20735, 20805, 20850
WATCHED = Form.pick(8, 45)  # seconds; the long form outlasts a probation
PROBATION, PATIENCE = 30, 180
TIMEOUT = 10  # of the programs that have such a setting
PADDING = ('\r\n' + 'X' * 60) * 100
SLOW_RATE = 5000  # bytes per second
LONG = PADDING * 20  # At that rate, this takes more than twice the TIMEOUT.


def eventually(condition, what, seconds=PATIENCE):
    """The rows wait for real timeouts, so the limit is not extended on a busy machine."""
    deadline = time.monotonic() + seconds

    def is_true_in_time():
        assert time.monotonic() < deadline, what
        return condition()
    wait_for(is_true_in_time, what, seconds, every=0.5)


class Link:
    """A subclass starts both ends with self.through(server) between them, and has send() and copies(). A
    relay lets the login pass, and fails when breaks_at() is true."""
    lets_short_mail_pass = True
    add_alternate = None
    timeout = TIMEOUT

    def __init__(self, scenario, fault):
        self.scenario, self.fault = scenario, fault

    def through(self, server):
        if self.fault == 'narrow':
            path = NarrowPath(server)
        elif self.fault in ('slow', 'busy'):
            path = SlowPath(server, SLOW_RATE, TIMEOUT / 4 if self.fault == 'busy' else 0)
        elif self.fault == 'stunnel':
            path = Stunnel(server, self.scenario.directory)
        else:
            path = Relay(server, self.fault, self.breaks_at)
        self.path = self.scenario.enter_context(path)
        return '{}:{}'.format(*path.address)

    def breaks_at(self, piece):
        return b'TEXT-' in piece

    def begin(self, text):
        self.path.begin()
        self.send(text)

    def health(self):
        return self.mta.run('health')[:2]

    def is_failing(self):
        return self.health()[0] != 0

    def has_failed_twice(self):
        return self.path.failed >= 2 if self.fault == 'resets' else self.is_failing()

    def check_unconfirmed(self):
        assert self.mta.queue()

    def recover(self):
        self.path.end()


# ---- gateways ------------------------------------------------------------------------------------

class Gateway(Link):
    def has_failed_twice(self):
        """While the gateway cannot even connect, it defers nothing."""
        if self.fault in ('stunnel', 'flaps') and self.is_failing():
            return self.fault == 'stunnel' or self.path.failed >= self.connections * 2
        return len(self.x.gateway.events(DEFERRED)) >= 2

    def diverted(self, text):
        return sum(text.encode() in octets for octets in self.tester.received)


class Swim(Gateway):
    connections = 3

    def failures(self):
        return self.x.gateway.events(swim.LINK_DOWN)

    def start(self):
        self.broker = self.scenario.enter_context(MockBroker(host=swim.BROKER_HOST))
        node = {'broker': f'amqp://{self.through(self.broker.listener.address)}',
                'broker-timeout': self.timeout}
        sites = self.scenario.enter_context(contextlib.contextmanager(swim.swim_sites)(self.scenario))
        self.x = sites(self.broker, node)
        self.mta, self.tester = self.x.mta, self.x.tester


class ToBroker(Swim):
    """A target keeps its order, so a long message does hold up those behind it."""
    lets_short_mail_pass = False

    def send(self, text):
        if 'DIVERTED' in text:  # Mail is never routed back to the MTA that it came from.
            self.mta.ctl('send', '--from', 'IUTAMHAA', '--to', 'BAAAFTAA', '--ats', 'GG', '--text', text)
        else:
            self.tester.file(outward(text), report='STUCK' in text)

    def copies(self, text):
        return sum(text.encode() in octets for octets in list(self.broker.queues[swim.FIRST]))

    def check_unconfirmed(self):
        assert self.mta.queue() and not self.tester.received

    def add_alternate(self):
        spaces = [self.tester.place.space, {'space': AFTNLANDS[0], 'cost': 50}]
        Api(self.mta).call('PATCH', f'/v1/objects{self.x.here.connector(self.tester.place)}',
                           {'address-spaces': spaces})


class FromBroker(Swim):
    """The broker decides the order of its queue, so a long message does hold up those behind it."""
    lets_short_mail_pass = False

    def start(self):
        super().start()
        self.x.set(targets=[])  # Their faults would hide whether that of the source is reported.

    def breaks_at(self, piece):
        return b'\x00\x53\x13' in piece or b'\x00\x53\x15' in piece  # flow or disposition

    def begin(self, text):
        """The first connection still has credit for one message."""
        self.path.begin()
        if self.fault != 'narrow':
            self.send('TEXT-ON CREDIT')
        self.send(text)

    def send(self, text):
        self.broker.put(swim.SOURCE, swim.inward(text).encode())

    def has_failed_twice(self):
        if self.fault == 'stunnel':
            return self.is_failing()
        return len(self.x.gateway.events(swim.LINK_DOWN)) >= 2

    def copies(self, text):
        return self.diverted(text)

    def check_unconfirmed(self):
        assert self.broker.depths()[swim.SOURCE]


class ToMailServer(Gateway):
    connections = 1

    def start(self):
        self.x = Crossing(self.scenario, self.scenario, {'timeout': TIMEOUT}, False)
        self.x.gateway.configure({'smtp': self.through(self.x.server.address)})
        self.x.gateway.restart()
        self.mta, self.tester = self.x.mta, Tester(Place('paris', country='FR'), self.x.here)
        self.scenario.callback(self.tester.server.close)
        self.mta.ctl('set', self.x.here.connector(self.x.gate), 'max-transfer-retries=1000')
        self.mta.ctl('set', self.x.here.server, 'alert-grace=0')

    def send(self, text):
        self.mta.send(self.x.here.user('ann'), [self.x.x400('eve')], 'test', text)

    def copies(self, text):
        return sum(text.encode() in mail.data for mail in self.x.server.mails)

    def check_unconfirmed(self):
        assert self.mta.queue() and not self.mta.reports('ann')

    def add_alternate(self):
        here, there = self.x.here, self.tester.place
        spaces = {'address-spaces': [{'space': f'{here.space}; O=MailGate', 'cost': 50}]}
        Api(self.mta).call('PUT', f'/v1/objects{here.connector(there)}', connector(here, there, **spaces))


# ---- user agents ---------------------------------------------------------------------------------

def count_in_mailbox(mta, user, text):
    status, listing, _ = mta.run('--json', 'mailbox', 'list', user)
    entries = json.loads(listing) if status == 0 else []
    return sum(text in mta.run('mailbox', 'read', user, entry['entry'])[1] for entry in entries)


class Agent(Link):
    """The client uses the mailbox bob."""

    def start(self):
        self.office = self.scenario.enter_context(Office(self.scenario))
        self.scenario.callback(self.office.peer.server.close)
        self.mta, self.identifiers = self.office.start().mta, {}
        self.server = self.through((self.office.address, self.office.port))

    def breaks_at(self, piece):
        """Anything after the bind: a data TPDU that begins with the session's GT and DT."""
        return piece[5:11] == b'\xf0\x80\x01\x00\x01\x00'

    def send(self, text):
        user = self.office.user
        self.identifiers[text.split('\r')[0]] = self.mta.send(user('ann'), [user('bob')], 'test', text)

    def copies(self, text):
        return sum(text.encode() in path.read_bytes() for path in self.saved())

    def check_unconfirmed(self):
        assert self.is_in_mailbox('TEXT-STUCK')

    def is_in_mailbox(self, text):
        return self.identifiers[text] in [entry['mts-id'] for entry in self.mta.messages('bob')]


class FromProvider(Agent):
    def start(self):
        super().start()
        self.drop = RemoteDrop(self.mta, 'bob', {'ann': self.office.user('ann')}, self.server,
                               poll=2, timeout=self.timeout)
        self.drop.configure(alert_grace=0)
        self.scenario.enter_context(self.drop)

    def failures(self):
        """An overloaded host may need longer than TIMEOUT to check a password."""
        return [event for event in self.drop.events(DROP_TROUBLE) if 'bind response' not in str(event)]

    def saved(self):
        return [path for path in self.drop.folders.glob('ann/in/[!.]*') if path.suffix != '.json']

    def health(self):
        return self.drop.run('status')


class ToProvider(FromProvider):
    """A submission without a result is never repeated automatically, because P7 cannot detect duplicates."""
    breaks_at = Link.breaks_at

    def send(self, text):
        self.drop.put('ann', text.split('\r')[0], text.encode())

    def has_failed_twice(self):
        return self.is_failing()

    def copies(self, text):
        return count_in_mailbox(self.mta, 'ann', text)

    def check_unconfirmed(self):
        assert self.drop.states('ann', 'TEXT-STUCK') in ([], ['waiting'])

    def recover(self):
        """The operator gives up waiting for a report, and sends the file again."""
        self.path.end()
        eventually(lambda: self.copies('TEXT-STUCK') or 'give-up' in self.health()[1], 'a result')
        if self.copies('TEXT-STUCK'):
            return
        [status], folder = self.drop.statuses('ann', 'TEXT-STUCK'), self.drop.folders / 'ann'
        (folder / f'status/{status["id"]}.give-up').touch()
        eventually(lambda: self.drop.states('ann', 'TEXT-STUCK') != ['waiting'], 'the file is returned')
        for path in list(folder.glob('failed/*')):
            if path.read_bytes().startswith(b'TEXT-STUCK'):
                path.rename(folder / 'out/TEXT-STUCK')
            else:
                path.unlink()


class Client(Agent):
    """x400ua runs again and again. x400d allows a client collect-alarm to take its mail."""
    status = 0

    def start(self):
        super().start()
        self.mta.ctl('set', 'bob', 'collect-alarm=1')
        self.is_over = threading.Event()
        thread = threading.Thread(target=self.keep_collecting)
        thread.start()
        self.scenario.callback(thread.join)
        self.scenario.callback(self.is_over.set)

    def failures(self):
        return self.mta.events(SET_ASIDE)

    def keep_collecting(self):
        home = self.scenario.directory
        with (home / 'x400ua.log').open('w') as log:
            while not self.is_over.wait(2):
                self.status = subprocess.run(
                    [BUILD / 'src/prog/x400ua/x400ua', '--server', self.server, '--timeout', str(TIMEOUT),
                     '--user', self.office.user('bob'), *self.command],
                    cwd=home, stdout=log, stderr=log, check=False, timeout=PATIENCE,
                    env={**os.environ, 'HOME': str(home), 'X400UA_PASSWORD': PASSWORD}).returncode

    def has_failed_twice(self):
        return self.is_failing()

    def copies(self, text):
        return sum(any(text.encode() in path.read_bytes() for path in message.iterdir())
                   for message in self.scenario.directory.glob('in/message-*'))


class P7Client(Client):
    command = 'fetch', '--new', '--into', 'in'

    def health(self):
        """P7 does not acknowledge the result of a fetch, so only the client knows if it was lost."""
        return (self.status, 'x400ua') if self.fault == 'narrow' else super().health()


class P3Client(Client):
    """Through a relay the message arrives, and only its acknowledgement is lost."""
    command = 'receive', 'in'

    def copies(self, text):
        return 0 if self.is_in_mailbox(text) else super().copies(text)

    def recover(self):
        """An entry that was set aside is retried after ten minutes, which a restart cuts short."""
        self.path.end()
        self.send('TEXT-NEXT')
        eventually(lambda: self.copies('TEXT-NEXT'), 'new mail is delivered')
        if self.mta.events(SET_ASIDE):
            assert self.is_failing()
            self.mta.restart()


# ---- the database --------------------------------------------------------------------------------

class Database(Link):
    """Commits are strictly ordered, so nothing is accepted while one of them cannot get through."""
    lets_short_mail_pass = False

    def start(self):
        scenario = self.scenario
        self.database = postgresql.Server(scenario.template, scenario.directory / 'database.log', [],
                                          fsync='on', shared_buffers='8MB')
        scenario.callback(self.database.remove)
        self.database.start()
        passfile, place = scenario.directory / 'pgpass', Place('london')
        passfile.touch(0o600)
        passfile.write_text(f'*:*:*:x400d:{postgresql.PASSWORD}\n')
        url = f'postgresql://x400d@{self.through(("127.0.0.1", 5432))}/x400d?passfile={passfile}'
        self.mta = scenario.mta(place, site(place), store=url).start()
        self.pool = scenario.enter_context(concurrent.futures.ThreadPoolExecutor())
        scenario.callback(self.mta.kill)

    def send(self, text):
        user = self.mta.place.user
        self.submission = self.pool.submit(self.mta.send, user('ann'), [user('bob')], 'test', text)

    def copies(self, text):
        return count_in_mailbox(self.mta, 'bob', text)

    def check_unconfirmed(self):
        assert not self.submission.done() or self.submission.exception()

    def recover(self):
        """A submission that was refused is repeated."""
        self.path.end()
        eventually(lambda: not self.is_failing(), 'the store works')
        if self.submission.exception() and not self.copies('TEXT-STUCK'):
            self.send('TEXT-STUCK')


# ---- the table -----------------------------------------------------------------------------------

def check_health_keeps_failing(link):
    eventually(link.has_failed_twice, 'the second failure')
    eventually(link.is_failing, 'health reports the second failure', 15)
    until = time.monotonic() + WATCHED

    def has_failed_throughout():
        status, said = link.health()
        assert status != 0, said
        return time.monotonic() > until
    eventually(has_failed_throughout, 'the end of the observation')


def half_work(kind, fault, scenario):
    link, sent = KINDS[kind](scenario, fault), ['TEXT-FIRST', 'TEXT-STUCK', 'TEXT-LAST']
    with STARTING:
        link.start()
        link.send('TEXT-FIRST')
        eventually(lambda: link.copies('TEXT-FIRST') and not link.is_failing(), 'the link works', 60)
    link.begin('TEXT-STUCK' + PADDING * (fault == 'narrow'))
    check_health_keeps_failing(link)
    link.check_unconfirmed()
    assert not link.copies('TEXT-STUCK')

    diverts = link.add_alternate and fault != 'narrow'
    if fault == 'narrow' and link.lets_short_mail_pass:
        sent.append('TEXT-SHORT')
        began = time.monotonic()
        link.send('TEXT-SHORT')
        eventually(lambda: link.copies('TEXT-SHORT'), 'the short message passes the long one')
        scenario.figures.append(('until a short message arrives, s', time.monotonic() - began, 90))
    elif diverts:
        link.add_alternate()
        for n in range(3):
            link.send(f'TEXT-DIVERTED {n}')
            eventually(lambda n=n: link.diverted(f'TEXT-DIVERTED {n}'), 'the alternate gets new mail', 30)

    def arrived(text):
        return link.copies(text) + (link.diverted(text) if diverts else 0)

    link.recover()
    eventually(lambda: arrived('TEXT-STUCK'), 'the delayed message arrives')
    eventually(lambda: not link.is_failing(), 'health is OK again')
    link.send('TEXT-LAST')
    eventually(lambda: link.copies('TEXT-LAST'), 'the link is used again')
    assert list(map(arrived, sent)) == [1] * len(sent)


def work_slowly(kind, fault, scenario):
    link, texts = KINDS[kind](scenario, fault), ['TEXT-1', 'TEXT-2']
    with STARTING:
        link.start()
        link.send('TEXT-FIRST')
        eventually(lambda: link.copies('TEXT-FIRST') and not link.is_failing(), 'the link works', 60)
    link.path.begin()
    link.send(texts[0] + LONG * (fault == 'slow'))
    link.send(texts[1])
    eventually(lambda: link.copies(texts[1]), 'the second message arrives')
    assert link.copies(texts[0]) == 1
    eventually(lambda: not link.is_failing(), 'health is OK')
    assert list(map(link.copies, texts)) == [1, 1] and not link.failures()


def impatient_gateway(scenario, timeout):
    link = ToBroker(scenario, 'resets')
    link.timeout = timeout
    with STARTING:
        link.start()
        link.send('TEXT-FIRST')
        eventually(lambda: link.copies('TEXT-FIRST') and not link.mta.queue(), 'the link works', 60)
    return link


def late_outcomes(scenario):
    """The broker needs longer than broker-timeout for each message."""
    link = impatient_gateway(scenario, 4)
    link.broker.outcome_seconds = 5
    link.send('TEXT-1')
    link.send('TEXT-2')
    eventually(lambda: link.copies('TEXT-2') and not link.mta.queue(), 'both messages are accepted')
    assert link.copies('TEXT-1') <= 3 and link.copies('TEXT-2') == 1


def blocked_broker(scenario):
    """The broker keeps each copy, and gives no outcome."""
    link = impatient_gateway(scenario, 2)
    link.mta.ctl('set', link.x.connector, 'transfer-interval=1')
    link.broker.behave(swim.FIRST, NEVER_SETTLE)
    link.send('TEXT-HELD')
    eventually(lambda: len(link.x.gateway.events(DEFERRED)) >= 9, 'x400d has retried often')
    assert link.copies('TEXT-HELD') <= 4
    link.tester.file(outward('TEXT-URGENT', 'SS'))
    # With pauses, which double from more than 15 s, five copies would take longer than PATIENCE.
    eventually(lambda: link.copies('TEXT-URGENT') >= 5, 'the distress message is never paused')
    link.broker.behave(swim.FIRST, ACCEPT)
    eventually(lambda: link.copies('TEXT-URGENT') and not link.mta.queue(), 'the queue is empty')


def absent_broker(scenario):
    """A proxy closes each connection. With delays that double, eight attempts would take half a minute."""
    link, attempts = impatient_gateway(scenario, TIMEOUT), []
    link.broker.kill()
    link.broker.listener.serve = attempts.append
    link.broker.start()
    link.send('TEXT-WAITS')
    eventually(lambda: len(attempts) >= 8 * link.connections, 'eight attempts of each link', 28)
    link.broker.listener.serve = link.broker.serve
    eventually(lambda: link.copies('TEXT-WAITS'), 'the message arrives')


def silent_host(kind, scenario):
    """The host returns when the kernel has begun to wait 16 s between its SYN packets."""
    link = KINDS[kind](scenario, 'narrow')
    link.timeout = 60
    with STARTING:
        link.start()
        client = link.x.gateway if kind == 'from-broker' else link.drop
        client.stop()
        link.path.mtu = 0
        link.path.begin()
        link.send('TEXT-WAITS')
        client.spawn(swim.X400SWIM if kind == 'from-broker' else X400DROP)
    time.sleep(22)
    link.path.end()
    began = time.monotonic()
    eventually(lambda: link.copies('TEXT-WAITS'), 'the message arrives')
    scenario.figures.append(('until mail resumes, s', time.monotonic() - began, 5))


def idle_broker_links(scenario):
    """One restart of the broker is forgotten at once. After a second, the links must stay connected."""
    link = ToBroker(scenario, 'resets')
    with STARTING:
        link.start()

    def wait_links(event, count, seconds=PATIENCE):
        eventually(lambda: len(link.x.gateway.events(event)) >= count * link.connections,
                   f'event {event} for each link', seconds)

    for count in 1, 2:
        wait_links(swim.LINK_UP, count, PROBATION - 5)
        link.broker.kill()
        began = time.monotonic()
        link.broker.start()
    wait_links(swim.LINK_UP, 3)
    assert time.monotonic() - began >= PROBATION - 1
    eventually(lambda: not link.is_failing(), 'health is OK without any mail')


def ignored_deliveries(scenario):
    """An agent that gets a delivery and unbinds without answering it has a working link."""
    link = Agent(scenario, 'resets')
    with STARTING:
        link.start()
    link.send('TEXT-IGNORED')
    for _ in range(6):
        agent = link.office.p3('bob')
        time.sleep(1.5)  # The delivery has to be this old.
        agent.release()
    assert link.mta.events(DELIVERY_IN_DOUBT) and not link.mta.events(SET_ASIDE)


KINDS = {'to-broker': ToBroker, 'from-broker': FromBroker, 'smtp': ToMailServer, 'to-provider': ToProvider,
         'from-provider': FromProvider, 'p3': P3Client, 'p7': P7Client, 'postgresql': Database}
TABLE = list(itertools.product(KINDS, ['resets', 'never-reads', 'flaps', 'narrow', 'stunnel']))
SAMPLE = [('to-broker', 'resets'), ('from-broker', 'flaps'), ('smtp', 'resets'), ('to-provider', 'stunnel'),
          ('from-provider', 'resets'), ('postgresql', 'resets')]
SLOW_TABLE = list(itertools.product(['to-broker', 'from-broker', 'to-provider', 'from-provider', 'p3', 'p7'],
                                    ['slow', 'busy']))
SLOW_SAMPLE = [('to-broker', 'slow'), ('to-provider', 'slow')]
PLAYS = [idle_broker_links, ignored_deliveries, blocked_broker, absent_broker]


@pytest.mark.needs('postgresql')
def test_a_connection_alone_is_no_recovery(tmp_path_factory, form):
    rows = {'-'.join(row): functools.partial(half_work, *row) for row in Form.pick(SAMPLE, TABLE)}
    rows |= {'-'.join(row): functools.partial(work_slowly, *row)
             for row in Form.pick(SLOW_SAMPLE, SLOW_TABLE)}
    rows |= {play.__name__: play for play in Form.pick(PLAYS, [*PLAYS, late_outcomes])}
    rows |= {f'{kind}-silent': functools.partial(silent_host, kind)
             for kind in Form.pick([], ['from-broker', 'from-provider'])}
    with postgresql.template('/tmp') as template:
        run_all(rows, tmp_path_factory, form, template)
