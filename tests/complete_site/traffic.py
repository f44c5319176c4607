# SPDX-License-Identifier: Apache-2.0
"""The mail on the site: which endpoints write to each other, and the check of the ledger."""
import collections
import concurrent.futures
import contextlib
import threading
import time

from harness import aftn
from harness.mta import spared, wait_for

from . import endpoints
from .application import Application
from .ledger import Exemption, Kind, Path, tokens_in
from .services import BERNE, PARIS

INTERVAL = 2  # seconds between the rounds of one endpoint
PATIENCE = 180  # seconds of a quiet machine for mail to resume after a failure
HURRY_EVERY = 10  # seconds of a quiet machine
BACKLOG_MAX = 20  # messages on one path; on a slow machine, the site could otherwise never catch up

# Every way in and out occurs at least once, and so do paths that cross two companion services. The
# connectors to the air traffic gateways keep the order, and a drop folder sends its oldest file first.
PATHS = [
    Path('ann', 'paris'), Path('paris', 'ann'), Path('berne', 'paris'), Path('console', 'berne'),
    Path('ann', 'internet'), Path('internet', 'ann'), Path('internet', 'paris'),
    Path('folders', 'paris'), Path('paris', 'folders'),
    Path('folders', 'branch', is_ordered=True), Path('branch', 'folders'),
    Path('berne', 'staff'),
    Path('tower', 'aftn', is_ordered=True), Path('aftn', 'tower', is_ordered=True),
    Path('weather', 'swim', is_ordered=True), Path('swim', 'weather', is_ordered=True),
    Path('aftn', 'swim', is_ordered=True), Path('swim', 'aftn', is_ordered=True),
    Path('application', 'paris'), Path('application', 'berne'), Path('paris', 'application')]
PATHS_OF_SECOND_GATEWAYS = [
    Path('tower', 'aftn-ack', is_ordered=True), Path('aftn-ack', 'swim-met', is_ordered=True),
    Path('swim-met', 'tower', is_ordered=True)]


def make_endpoints(site):
    ann = endpoints.Mailbox(site, 'ann', 'Ann Smith', 'G=Ann/S=Smith')
    ann.internet = 'Ann.Smith@x400.example.com'
    # The list Staff and its member Dana come from LDAP.
    yield from (ann, endpoints.Mailbox(site, 'staff', 'dana', 'S=Staff'))
    yield endpoints.Console(site, 'console', 'Desk', 'S=Desk')
    yield endpoints.Terminal(site, 'tower', 'IUTAZTZX', 'p7')
    yield endpoints.Terminal(site, 'weather', 'IUTAYMYX', 'p3')
    folders = {'paris': 'bistro', 'branch': 'branch', **{name: name for name in site.more_drop_partners}}
    yield endpoints.Folders(site, 'folders', 'EDI', folders)
    yield endpoints.RemoteFolders(site, 'branch', 'Branch', {'folders': 'office'})
    yield endpoints.Internet(site, 'internet')
    yield from (site.partner_class(site, place) for place in (PARIS, BERNE))
    yield endpoints.AftnCentre(site, 'aftn', 'BAAAZPZX', 'AFTNLAND', 5000, form=aftn.ITA2, digits=3)
    yield endpoints.SwimApplication(site, 'swim', 'IUTBZPZX', 'amhs')
    if site.has_second_gateways:
        yield endpoints.AftnCentre(site, 'aftn-ack', 'BBBBZPZX', 'FARLAND', 5001, ack=True,
                                   letters=('CIA', 'ICA'))
        yield endpoints.SwimApplication(site, 'swim-met', 'IUTCZPZX', 'met')
    yield Application(site, 'application')


class Traffic:
    def __init__(self, site):
        self.site, self.ledger = site, site.ledger
        self.paths = PATHS + PATHS_OF_SECOND_GATEWAYS * site.has_second_gateways
        self.endpoints = {}
        self.locks = {}  # One thread at a time uses an endpoint.
        self.expected_bounces = set()  # tokens
        self.may_cut_submissions = False
        for endpoint in make_endpoints(site):
            self.add(endpoint)

    def __getitem__(self, name):
        return self.endpoints[name]

    def add(self, endpoint):
        self.endpoints[endpoint.name], self.locks[endpoint.name] = endpoint, threading.Lock()
        self.site.cleanup.callback(endpoint.close)

    # ---- sending and collecting -----------------------------------------------------------------

    def send(self, source, destination, address=None, is_distress=False):
        """With a wrong address, the message must bounce."""
        path = next((path for path in self.paths if path[:2] == (source, destination)),
                    Path(source, destination))
        to = self[destination]
        with self.locks[source]:
            entry = self.ledger.submit(path)
            if address:
                to = endpoints.Endpoint(self.site, destination)
                to.address = address
                self.expected_bounces.add(entry.token)
            if is_distress:
                entry.exemptions.add(Exemption.DISTRESS)
            entry.wants_report = self[source].asks_for_reports
            entry.answer = self[source].send(entry, to)
        return entry

    def send_round(self):
        """Sends one message on each path."""
        return [self.send(path.source, path.destination) for path in self.paths]

    def collect(self, *names):
        for name in names or self.endpoints:
            with self.locks[name]:
                self[name].collect()

    @contextlib.contextmanager
    def flowing(self, intervals=None):
        """Meanwhile all endpoints send and collect mail, each in its own thread. intervals has the seconds
        between the rounds of endpoints that differ from INTERVAL."""
        def work(name):
            while not stopping.wait((intervals or {}).get(name, INTERVAL)):
                backlog = collections.Counter(entry.path for entry in self.ledger.outstanding())
                for path in self.paths:
                    if path.source == name and backlog[path] < BACKLOG_MAX:
                        self.send(name, path.destination)
                self.collect(name)

        stopping = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(self.endpoints)) as pool:
            workers = [pool.submit(work, name) for name in self.endpoints]
            try:
                yield
            finally:
                stopping.set()
            for worker in workers:
                worker.result()

    def crash(self):
        """A context in which a host or a program of the site fails, and is replaced."""
        self.may_cut_submissions = True
        places = {name for name in self.endpoints if self[name].may_see_repeats}
        return self.ledger.crash(places, brokers={'swim', 'swim-met'})

    # ---- waiting --------------------------------------------------------------------------------

    def hurry_counterparts(self):
        for name, endpoint in self.endpoints.items():
            with self.locks[name]:
                endpoint.hurry()
        self.site.expire_dead_connections()
        self.make_branch_log_in()

    def make_branch_log_in(self):
        """x400drop looks for new mail only every five minutes, unless it has a file to send."""
        outstanding = [entry.path for entry in self.ledger.outstanding()]
        has_mail = any(path.destination == 'branch' for path in outstanding)
        is_sending = any(path.source == 'branch' for path in outstanding)
        if has_mail and not is_sending:
            self.send('branch', 'folders')

    def wait(self, condition, what, hurry):
        """The timers of the counterparts are too long for a test, so hurry() is called now and then."""
        def is_met():
            nonlocal hurried
            if condition():
                return True
            if time.monotonic() > hurried + HURRY_EVERY / spared():
                hurry()
                hurried = time.monotonic()
            return False

        hurried = time.monotonic() - HURRY_EVERY / 2
        wait_for(is_met, what, PATIENCE, every=0.3)

    def wait_flowing(self, paths=None, is_unaided=False):
        """While mail is flowing, waits until a message that is sent from now on arrives on each path. Our
        programs must resume by themselves. If is_unaided is set, so must their counterparts."""
        def silent_paths():
            return set(paths or self.paths) - {entry.path for entry in self.ledger.all()[first:]
                                               if entry.arrivals}

        first = len(self.ledger.all())
        with contextlib.suppress(AssertionError):  # The assertion below names the paths.
            self.wait(lambda: not silent_paths(), 'mail flows',
                      (lambda: None) if is_unaided else self.hurry_counterparts)
        assert not silent_paths()

    @contextlib.contextmanager
    def fault(self, name, is_crash=False, is_unaided=False):
        """While mail is flowing, a fault lasts as long as this context. Afterwards, this waits until all
        paths work, prints the Delay of each path, and stores it in the dictionary that it has yielded."""
        delays, began = {}, time.time()
        with self.crash() if is_crash else contextlib.nullcontext():
            yield delays
            ended = time.time()
            self.wait_flowing(is_unaided=is_unaided)
        delays.update({path: self.ledger.delay(path, began, ended) for path in self.paths})
        print(f'{name}, for {ended - began:.1f} s: the longest pause, and the first message after its end')
        for path, delay in delays.items():
            print(f'  {path.source + " to " + path.destination:24}'
                  f'{delay.longest_pause:6.1f} s{delay.first_message:6.1f} s', flush=True)

    # ---- the check ------------------------------------------------------------------------------

    def queued_in_mta(self):
        """Returns {token or item: connector}. Reports have no token, but may still change the ledger."""
        host = wait_for(self.site.answering_host, 'x400d answers', PATIENCE)
        found, page = {}, {'next': None}
        while page := wait_for(lambda: host.get('/v1/queue', cursor=page['next']), 'the queue is listed'):
            for item in page['items']:
                tokens = tokens_in(host.get(f'/v1/queue/{item["id"]}/content') or b'')
                found.update(dict.fromkeys(tokens or [item['id']], item['connector'].rpartition('=')[2]))
            if not page['next']:
                break
        return found

    def queued(self):
        """Returns {token: the name of the connector or endpoint at which it waits}."""
        found = {token: name for name, endpoint in self.endpoints.items() for token in endpoint.queued()}
        return found | self.queued_in_mta()

    def problems(self, unreachable=()):
        self.collect()
        return self.ledger.problems(self.queued(), [name.lower() for name in unreachable])

    def check(self, unreachable=()):
        """Waits until no mail is moving, and then checks the ledger. Only the mail for the unreachable
        connectors may stay queued, and only the mail that had a wrong address may have bounced."""
        def has_settled():
            self.collect()
            queued = self.queued()
            problems = self.ledger.problems(queued, [name.lower() for name in unreachable])
            is_expecting_mail = any(problem.kind in (Kind.LOST, Kind.REPORT_LOST) for problem in problems)
            return not is_expecting_mail and set(queued.values()) <= set(unreachable)

        with contextlib.suppress(AssertionError):  # The assertions below name the messages.
            self.wait(has_settled, 'all mail has arrived', self.hurry_counterparts)
        problems = self.problems(unreachable)
        assert not problems, [(problem.kind, self.ledger.entries[problem.token]) for problem in problems]
        stuck = {token: place for token, place in self.queued().items() if place not in unreachable}
        assert not stuck, f'still queued: {stuck}'
        assert {entry.token for entry in self.ledger.bounced()} == self.expected_bounces
        in_doubt = [entry for entry in self.ledger.all() if Exemption.IN_DOUBT in entry.exemptions]
        assert self.may_cut_submissions or not in_doubt
