# SPDX-License-Identifier: Apache-2.0
"""A site that has been in use, with the guide's recommended settings and all its companion services.

Alice sends. Bob's mailbox holds a tenth of the site's mail, and receives. Carol collects her mail at once,
and EDI belongs to the drop folders. The other people are in teams of equal size, of which only the first
has mail."""
import contextlib
import functools
import json
import pathlib
import random
import shutil
import urllib.parse
from collections.abc import Callable
from typing import Any, NamedTuple

import access
import configuration_changes
import search
from harness import amhs, console, gateway, site
from harness.aftn import GATEWAY, TcpCentre
from harness.amc import TABLES
from harness.circuit import channel_keys
from harness.drop import SAFE, Drop
from harness.mock_broker import MockBroker
from harness.mta import BUILD, Daemon, wait_for
from harness.steps import MailServer
from harness.swim import BROKER_HOST

from .meter import Counters, Meter

P1, P3, P7, API, DROP, LMTP, AFTN, SWIM, CTL, CONSOLE = (
    'P1', 'P3', 'P7', 'mail API', 'drop folders', 'LMTP', 'AFTN', 'SWIM', 'x400ctl', 'console')
ALICE, BOB, CAROL, EDI, TOWER = 'u1', 'bob', 'u2', 'u3', 'IUTAMHAA'  # TOWER has an AFTN address.
# The companion services on the path of an interface, by their names in Site.
COMPANIONS = {API: ['admin'], CONSOLE: ['admin'], DROP: ['drop'], LMTP: ['gateway'], AFTN: ['aftn'],
              SWIM: ['swim']}
QUOTA = '2G'
TEAM = 100
FROM_AMHS, TO_AMHS = 'from-amhs', 'to-amhs'  # the broker's queues
WORDS = 'ORDER', 'PALLET', 'FRIDAY', 'INVOICE', 'HARBOUR', 'STEEL', 'CONFIRM', 'DELAYED', 'GATE', 'CARGO'


class Scale(NamedTuple):
    people: int
    connectors: int
    messages: int  # in message tracking
    queued: int
    team_mail: int  # entries in each mailbox of the first team
    history: int  # messages that have passed through each of x400drop, x400aftn and x400swim
    partners: int  # of the drop folders

    def times(self, factor: int) -> 'Scale':
        return Scale(*(value * factor for value in self))


class Person(NamedTuple):
    login: str
    display_name: str
    team: str
    team_dn: str
    dn: str


class Connection:
    """An HTTPS connection to x400-admin that is kept open. It must be used at once."""

    def __init__(self, client: console.Client) -> None:
        self.connection = client.connect()
        self.headers = {name: value for name, value in client.headers.items() if value}

    def ask(self, method: str, target: str, body: dict | bytes | None = None) -> Any:
        headers = dict(self.headers)
        if isinstance(body, dict):
            body, headers['Content-Type'] = json.dumps(body).encode(), 'application/json'
        self.connection.request(method, urllib.parse.quote(target, '/?&=%+'), body, headers)
        with self.connection.getresponse() as response:
            data = response.read()
        if response.status >= 300:
            raise RuntimeError(f'{method} {target}: {response.status} {data[:400]!r}')
        return json.loads(data) if response.headers.get_content_type() == 'application/json' else data

    def close(self) -> None:
        self.connection.close()


class Site(contextlib.ExitStack):
    """Companion services start when they are first used, so that --only needs less time."""

    def __init__(self, directory: pathlib.Path, scale: Scale, seed: int) -> None:
        super().__init__()
        self.directory, self.scale, self.draw = directory, scale, random.Random(seed)
        self.office = access.Office(BUILD, directory, 3)
        self.mta, self.here = console.trust(self.office.mta), self.office.here
        self.log_copy = directory / 'mail.db'
        self.counters: dict[str, Counters] = {}
        self.amhs_peer = amhs.AtsTester(amhs.Land('amhsland-1'), self.here)
        self.callback(self.amhs_peer.server.close)
        self.callback(self.mta.kill)
        self.first_team = self.here.user('team0')
        self.people: list[Person] = []
        self.has_history: set[str] = set()

    # ---- x400d ----------------------------------------------------------------------------------

    def populate(self) -> None:
        """The store is copied before most people are added, because the copy stands for a mail log."""
        objects = self.office.site['objects']
        objects[self.here.mailbox(BOB)] |= {'access': 'both', 'password-hash': access.HASH}
        objects[self.here.mailbox(TOWER)] = {'addresses': [amhs.address(TOWER)]}
        objects[self.here.connector(self.amhs_peer.place)] = site.connector(self.here, self.amhs_peer.place)
        self.mta.write_site(self.office.site)
        with self.office:
            search.fill(self.office, self.scale.messages, self.draw)
            self.add_teams(range(1))
            self.load(self.first_team, self.scale.team_mail, '-c', 3)
            self.ctl('connector', 'pause', self.here.connector(self.office.side))
            self.load(self.office.side.user('bob'), self.scale.queued, '-c', 20)
            self.mta.stop()
        search.vary_subjects(self.mta.store / 'store.db')
        shutil.copy(self.mta.store / 'store.db', self.log_copy)
        with self.counting('mta'):
            self.mta.start()
        self.people = self.add_teams(range(1, self.scale.people // TEAM))
        self.draw.shuffle(self.people)
        self.apply(configuration_changes.objects(self.here, 'connectors', self.scale.connectors))
        self.set_quota(QUOTA)

    def add_teams(self, numbers: range) -> list[Person]:
        rows, people = ['class,login,given name,surname,member of'], []
        for number in numbers:
            team = f'team{number}'
            team_dn = f'{self.here.base}/cn=Distribution Lists/cn={team}'
            rows.append(f'list,{team}')
            for n in range(number * TEAM, (number + 1) * TEAM):
                login, surname = f'user{n}', f'{self.draw.choice(search.NAMES)}{n}'
                rows.append(f',{login},Pat,{surname},{team}')
                people.append(Person(login, f'Pat {surname}', team, team_dn, self.here.mailbox(login)))
        self.ctl('import', '-', text_input='\n'.join(rows).encode())
        return people

    def ctl(self, *words: object, **options: Any) -> bytes:
        status, output, complaint = self.mta.run('--yes', *words, binary=True, **options)
        if status and words[0] != 'health':  # Its exit status is the health status.
            raise RuntimeError(f'x400ctl {str(words)[:200]}: {complaint}')
        return output

    def apply(self, objects: dict) -> None:
        self.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())

    def set_quota(self, size: str) -> None:
        self.ctl('set', self.here.server, f'default-size-quota={size}')

    def get(self, path: str, **query: object) -> Any:
        return search.get(self.office, path, query)

    def delete_entries(self, mailbox: str, entries: list[dict]) -> None:
        if entries:
            self.ctl('mailbox', 'delete', mailbox, *(entry['id'] for entry in entries))

    def arrivals(self, mailbox: str) -> Callable[[], list[dict]]:
        """Returns a function that lists the entries that have arrived since this call."""
        path = f'/v1/mailboxes{self.here.mailbox(mailbox)}'
        newest = max((entry['id'] for entry in self.get(path, last='true')), default=0)
        return lambda: self.get(path, after=newest)

    def load(self, recipient: str, count: int, *options: object, protocol: str = P1) -> dict:
        """x400load sends as a partner over P1, and as Alice over P3 and P7."""
        words = [*self.office.sending(count), '--recipient', recipient]
        if protocol != P1:
            words += ['--to', self.office.at, '--protocol', protocol.lower(), '--user-password',
                      access.PASSWORD, '--originator', self.here.user(ALICE)]
        return self.office.load(*words, *options)

    def text(self, size: int) -> str:
        """Every interface can carry this text, even the AFTN."""
        lines = [' '.join(self.draw.choices(WORDS, k=7)) for _ in range(size // 30 + 1)]
        return '\r\n'.join(lines)[:size].strip()

    def counting(self, server: str) -> contextlib.AbstractContextManager:
        self.counters[server] = Counters(self.directory / f'{server}.counters')
        return self.counters[server].preloaded()

    def meter(self, interface: str) -> Meter:
        servers = ['mta', *COMPANIONS.get(interface, [])]
        return Meter({getattr(self, server).process.pid: self.counters[server] for server in servers})

    # ---- x400-admin -----------------------------------------------------------------------------

    @functools.cached_property
    def admin(self) -> console.Console:
        with self.counting('admin'):
            admin = console.Console(self.mta).start()
        self.callback(admin.stop)
        return admin

    @functools.cached_property
    def administrator(self) -> console.Client:
        return self.admin.person('ada', 'administrator', contents=True)

    @functools.cached_property
    def application(self) -> console.Client:
        token = self.mta.ctl('token', 'create', 'erp', ALICE, BOB, CAROL)['token']
        return console.Client(self.admin, headers={'Authorization': f'Bearer {token}', 'X-X400': None})

    def connect(self, interface: str) -> contextlib.closing[Connection]:
        if interface == API:
            return contextlib.closing(Connection(self.application))
        self.administrator.sign_in('ada')  # Some requests need a recently entered password.
        return contextlib.closing(Connection(self.administrator))

    # ---- the other companion services -----------------------------------------------------------

    @functools.cached_property
    def drop(self) -> Drop:
        partners = {f'p{n}': self.office.sink.user(f'p{n}') for n in range(self.scale.partners)}
        partners |= {name: self.here.user(name) for name in (ALICE, BOB)}
        with self.counting('drop'):
            return self.enter_context(Drop(self.mta, EDI, partners, **SAFE))

    @functools.cached_property
    def mail_server(self) -> MailServer:
        return self.enter_context(contextlib.closing(MailServer(site.fresh_address())))

    @functools.cached_property
    def gateway(self) -> gateway.Gateway:
        """There is an alias for every ten people."""
        place, dn = site.Place('gate'), gateway.gateway_dn(self.here)
        aliases = {f'{dn}/cn=Aliases/cn=a{n}': {'internet-address': f'a{n}@{gateway.DOMAIN}',
                                                'or-address': self.office.sink.user(f'a{n}')}
                   for n in range(self.scale.people // 10)}
        self.apply(gateway.gateway_objects(self.here, place) | aliases)
        daemon = gateway.Gateway(place, self.directory / 'gate', self.mta, {'smtp': str(self.mail_server)})
        daemon.configure({'log': [{'to': str(daemon.events_file), 'level': 'info'}]})
        self.callback(daemon.kill)
        with self.counting('gateway'):
            return daemon.start()

    @functools.cached_property
    def centre(self) -> TcpCentre:
        return self.enter_context(contextlib.closing(TcpCentre(ack=True)))

    @functools.cached_property
    def aftn(self) -> Daemon:
        keys = {**channel_keys(self.centre), 'ack': 'true', 'check-interval': 0}
        daemon = self.aviation_gateway('aftn', GATEWAY, *(f'{key}={value}' for key, value in keys.items()))
        self.ctl('aftn', 'route', 'to G1', 'BA')
        wait_for(lambda: daemon.check_running() or self.centre.connection, 'the circuit is up')
        return daemon

    @functools.cached_property
    def broker(self) -> MockBroker:
        return self.enter_context(MockBroker(host=BROKER_HOST))

    @functools.cached_property
    def swim(self) -> Daemon:
        broker = self.broker
        daemon = self.aviation_gateway(
            'swim', 'BCAASWIM', '--target', f'BC={broker.address(FROM_AMHS)}', '--source',
            broker.address(TO_AMHS), f'broker=amqp://{broker.listener}', f'broker-user={broker.user}',
            '--password-file', '-', text_input=broker.password.encode())
        wait_for(lambda: daemon.check_running() or broker.receivers(TO_AMHS), 'x400swim connects')
        return daemon

    def aviation_gateway(self, kind: str, *arguments: object, **options: Any) -> Daemon:
        daemon = Daemon(site.Place(kind), self.directory / kind, ())
        self.ctl('aftn', 'import', TABLES)
        self.ctl(kind, 'setup', *arguments, '--directory', daemon.directory,
                 '--port', site.free_port('127.0.0.1'), **options)
        [daemon.config] = daemon.directory.glob('*.yaml')
        with self.counting(kind):
            daemon.spawn(BUILD / f'src/prog/x400{kind}/x400{kind}')
        self.callback(daemon.kill)
        return daemon
