# SPDX-License-Identifier: Apache-2.0
"""A cluster of either kind in network namespaces, with two peers and a caller.

peer1 knows all virtual addresses, peer2 only the last. A busy machine may starve a node until it is taken
for dead. That is no fault: nodes start again as under systemd, and ask() and undisturbed() try again."""
import contextlib
import http.client
import json
import re
import signal
import subprocess
import threading
import time
import warnings

from . import netns, postgresql
from .api import Api
from .mta import X400D, X400LOAD, CtlError, Mta, wait_for
from .p1client import P1Client, P1Error
from .site import Place, site
from .traffic import Traffic

HOSTS = {'ex1': '192.0.2.1', 'ex2': '192.0.2.2', 'ex3': '192.0.2.3', 'db1': '192.0.2.21', 'db2': '192.0.2.22',
         'peer1': '192.0.2.81', 'peer2': '192.0.2.82', 'caller': '192.0.2.90', 'sink': '192.0.2.91'}
PORT = 102
# An address that moves takes its connections away without a word.
PEERS = {'server': {'answer-timeout': 5}, 'max-transfer-retries': 1000}
GONE, FENCED, FROZEN, THAWED, SLOW = 20620, 20621, 20622, 20623, 20680
BROKEN, STARTED, DUPLICATE, RECOVERED = 1294, 9298, 20030, 20609
ROUTINE = re.compile(r' info (271|272|20031|2002[01] .*to caller) ')
NO_ANSWER, TEMPORARY, NOT_READY = 3, 6, 7  # exit statuses of x400ctl


class RetryWarning(UserWarning):
    """A step of a test has failed on a starved cluster, and was repeated."""


class Host(Mta):
    """An x400d on a host of its own."""

    def __init__(self, lab, name, place, site_file):
        super().__init__(place, lab.directory / name, site_file, prefix=lab.network.on(name))
        self.name, self.program = name, X400D
        self.configure(log=[{'to': to, 'level': 'info'} for to in ('stderr', str(self.events_file))])

    def spawn(self, program=None, options=()):
        super().spawn(program or self.program, options)

    def configure(self, **settings):
        changes = {name.replace('_', '-'): value for name, value in settings.items()}
        self.config.write_text(json.dumps({**json.loads(self.config.read_text()), **changes}))

    def is_ready(self):
        with contextlib.suppress(OSError, http.client.HTTPException):
            return Api(self).exchange('GET', '/v1/node', None, {}, {}).body.get('state') == 'ready'

    def ask(self, *arguments):
        """As ctl(), as soon as it can answer."""
        def answer():
            try:
                return [self.ctl(*arguments)]
            except CtlError as error:
                if error.code not in (NO_ANSWER, TEMPORARY):
                    raise
        return wait_for(answer, f'{self.name} answers {arguments}', every=0.1)[0]


class Lab(contextlib.ExitStack):
    """What both kinds have. names: of the nodes; addresses: the virtual ones."""

    def build(self, directory, form):
        self.directory, self.form = directory, form
        nodes = {name: f'192.0.2.{n}' for n, name in enumerate(self.names, 1)}
        self.network = self.enter_context(netns.Network(**HOSTS | nodes))
        self.place = Place('cluster', self.addresses[0], PORT)
        peer1, peer2, self.caller, self.sink = (Place(name, HOSTS[name], PORT)
                                                for name in ('peer1', 'peer2', 'caller', 'sink'))
        caller = (self.caller, {'max-associations': 100})
        ours = site(self.place, [peer1, (peer2, {'local-address': self.addresses[-1]}), caller, self.sink],
                    stack={'local-addresses': self.addresses, 'freebind': True})
        for neighbour in peer1, self.caller, self.sink:  # Any node may connect to these.
            ours['objects'][self.place.connector(neighbour)]['local-address'] = None
        self.nodes = [Host(self, name, self.place, ours) for name in self.names]
        self.peers = [Host(self, peer.name, peer,
                           site(peer, [(self.place, {'remote-hosts': known}), caller], **PEERS))
                      for peer, known in ((peer1, self.addresses), (peer2, self.addresses[-1:]))]
        self.holders = {}
        self.up = []
        self.crashes = []
        self.lock = threading.Lock()
        return self

    def look_after_processes(self):
        """They end before what was made so far."""
        for host in self.nodes + self.peers:
            self.callback(host.kill)
        self.repeat(self.supervise, 0.5)
        return self

    def repeat(self, step, interval):
        def loop():
            while not ended.wait(interval):
                step()
        ended, thread = threading.Event(), threading.Thread(target=loop)
        thread.start()
        self.callback(thread.join)
        self.callback(ended.set)

    def show(self):
        for path in sorted(self.directory.rglob('*.log')):
            lines = path.read_text(errors='replace').splitlines()
            print(f'---- {path}', *[line for line in lines if not ROUTINE.search(line)][-40:], sep='\n')

    # ---- nodes ----------------------------------------------------------------------------------

    def supervise(self):
        with self.lock:
            for node in self.up:
                if not node.running:
                    if node.process.returncode != 1:
                        self.crashes.append((node.name, node.process.returncode))
                    node.spawn()

    def spawn(self, *nodes):
        with self.lock:
            for node in nodes:
                node.spawn()
                self.up.append(node)

    def start(self, *nodes):
        self.spawn(*nodes)
        self.wait_ready(*nodes)

    def create_site_on(self, node):
        """An older release cannot read the settings that a newer one gives a new site."""
        self.start(node)
        self.end(node, signal.SIGTERM)

    def end(self, node, how):
        """By that signal. Gives the exit status."""
        with self.lock:
            self.up.remove(node)
        node.process.send_signal(how)
        return node.wait_end()

    def wait_ready(self, *nodes):
        for node in nodes or self.up:
            wait_for(node.is_ready, f'{node.name} is ready', every=0.05)

    def move(self, address, node):
        if address in self.holders:
            self.network.drop_address(self.holders[address].name, address)
        self.network.take_address(node.name, address)
        self.holders[address] = node

    def hand_over(self, node, heir):
        for address in self.addresses_of(node):
            self.move(address, heir)

    def addresses_of(self, node):
        return [address for address, holder in self.holders.items() if holder is node]

    def open(self, addresses=True):
        """Starts all that runs on an ordinary day."""
        working = self.nodes[:len(self.addresses)]
        for address, node in zip(self.addresses if addresses else (), working):
            self.move(address, node)
        for peer in self.peers:
            peer.spawn()
        self.start(*working)
        self.wait_ready(*self.peers)
        return self

    def ask(self, *arguments):
        return self.up[0].ask(*arguments)

    def home(self, peer):
        def find():
            rows = self.ask('node', 'list')
            names = [row['node'] for row in rows if any(dn.endswith(f'to {peer}') for dn in row['queues'])]
            return next((node for node in self.up if node.name in names), None)
        return wait_for(find, f'the queue to {peer} has a home')

    def others(self, node):
        return [other for other in self.nodes if other is not node]

    def events(self, *numbers):
        return [event for node in self.nodes for event in node.events(*numbers)]

    def repeated(self):
        """Transfers that the peers have dropped as duplicates."""
        return sum(len(peer.events(DUPLICATE)) for peer in self.peers)

    def is_slow(self):
        """Has a node that is up told that the database is slow, and not yet the end of it?"""
        told = ([event['number'] for event in node.events(STARTED, SLOW, RECOVERED)
                 if event['number'] != RECOVERED or 'no longer slow' in event['text']] for node in self.up)
        return any(numbers[-1:] == [SLOW] for numbers in told)

    def undisturbed(self, step, signs=(GONE, FENCED, FROZEN)):
        """Runs step(). In the short form a failure does not count if a node was starved meanwhile, as
        these events or a temporary error show. Each retry is reported as a warning."""
        for _ in range(0 if self.form.full else 5):
            before, was_slow = len(self.events(*signs, SLOW)), self.is_slow()  # which hides freezes
            self.wait_ready()
            try:
                return step()
            except (AssertionError, CtlError, OSError, P1Error) as error:
                self.wait_ready()
                starved = was_slow or len(self.events(*signs, SLOW)) > before
                if not starved and getattr(error, 'code', 0) != TEMPORARY:
                    raise
                reason = 'a node was starved' if starved else 'the error is temporary'
                warnings.warn(f'retrying because {reason}: {error!r}', RetryWarning, stacklevel=2)
        return step()

    # ---- mail -----------------------------------------------------------------------------------

    @contextlib.contextmanager
    def call(self, address, **options):
        """An association of the caller."""
        with self.network.inside('caller'):
            client = P1Client(address, PORT, **options)
        with client:
            client.bind(self.caller.name, self.caller.password)
            yield client

    def knock(self, node):
        """How a bind ends there: 'accepted', or why not."""
        try:
            with self.call(self.addresses_of(node)[0]) as client:
                client.release()
        except (OSError, P1Error) as error:
            return str(error)
        return 'accepted'

    def traffic(self, recipients=('peer1', 'peer2')):
        made = Traffic(self, self.form.pick(30, 200), recipients)
        self.callback(made.abandon)
        made.flows()
        return made

    def x400load(self, place, *options):
        process = self.enter_context(subprocess.Popen(
            [*self.network.on(place.name), X400LOAD, '--json', '-n', place.name, '-w', place.password,
             *map(str, options)], stdout=subprocess.PIPE, text=True))
        self.callback(process.kill)
        return process

    def flood(self, to, count, *options, at=None):
        """x400load sends to Bob of that place. Gives its process."""
        return self.x400load(self.caller, '--to', f'{at or self.addresses[0]}:{PORT}', '-c', 20, '-m', count,
                             '-O', self.caller.user('carol'), '-R', to.user('bob'), *options)

    def backlog(self, count):
        """At least so many messages wait for Bob at peer1, behind a pause. Gives how many."""
        def fill():
            load = self.flood(self.peers[0].place, count, '-c', self.form.pick(20, 80))
            said = load.stdout.read()
            assert load.wait() == 0, said
        self.ask('connector', 'pause', 'to peer1')
        self.undisturbed(fill)
        return self.stored()

    def wait_idle(self):
        """However long it takes, as long as the queues get shorter. A failed deletion waits a minute."""
        def queued():
            return sum(peer.ask('status')['queued'] for peer in self.peers) + self.stored()
        while left := queued():
            wait_for(lambda: queued() < left, f'fewer than {left} are queued', 120, every=0.2 + left / 20_000)


class Passive(Lab):
    """Two nodes with one disk and one address. The test does what Pacemaker would."""
    kind, names, addresses = 'active/passive', ['ex1', 'ex2'], ['192.0.2.10']

    def with_store(self):
        for node in self.nodes:
            node.configure(store=str(self.directory / 'store'))
        return self.look_after_processes()

    def stored(self):
        return self.ask('status')['queued']

    @contextlib.contextmanager
    def without(self, node, how):
        """Meanwhile the node is down, by that signal. Gives the time of that."""
        [standby], began = self.others(node), time.time()
        assert self.end(node, how) == (0 if how == signal.SIGTERM else -how)
        self.hand_over(node, standby)
        self.start(standby)
        yield began


class Active(Lab):
    """Three nodes with an address each. The test does what keepalived would."""
    kind, names = 'active/active', ['ex1', 'ex2', 'ex3']
    addresses = ['192.0.2.11', '192.0.2.12', '192.0.2.13']

    def with_store(self, template, prefix=()):
        self.template = template
        return self.with_database(self.server('db1', prefix))

    def with_database(self, database):
        self.database = database
        if self.form.distance_ms:
            self.network.move_away(['db1', 'db2'], self.form.distance_ms)
        self.passfile = self.directory / 'pgpass'
        self.passfile.touch(0o600)
        self.set_password(postgresql.PASSWORD)
        self.use('x400d')
        return self.look_after_processes()

    def server(self, host, prefix=(), **settings):
        made = postgresql.Server(self.template, self.directory / f'{host}.log',
                                 [*prefix, *self.network.on(host)], fsync=self.form.full, **settings)
        self.callback(made.remove)
        return made.start()

    def add_standby(self):
        standby = self.server('db2', primary=HOSTS['db1'], wal_retrieve_retry_interval='200ms')
        self.database.set('synchronous_standby_names', '*')
        wait_for(lambda: self.database.sql('SELECT sync_state FROM pg_stat_replication') == 'sync',
                 'the standby is synchronous')
        return standby

    def set_password(self, password):
        self.passfile.write_text(f'*:*:*:x400d:{password}\n')

    def use(self, database, user='x400d', servers=f'{HOSTS["db1"]},{HOSTS["db2"]}'):
        for node in self.nodes:
            node.configure(store=f'postgresql://{user}@{servers}/{database}?passfile={self.passfile}')

    def stored(self):
        return int(self.database.sql('SELECT COUNT(*) FROM x400.items'))

    @contextlib.contextmanager
    def without(self, node, how):
        """Meanwhile the node is down, by that signal. Gives the time of that."""
        [address], began = self.addresses_of(node), time.time()
        status = self.end(node, how)
        assert status in (0, -how) or node.events(FENCED)
        self.hand_over(node, self.up[0])
        yield began
        self.start(node)
        self.move(address, node)
