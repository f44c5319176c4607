# SPDX-License-Identifier: Apache-2.0
"""An AMHS/SWIM gateway under test, with the names of tests/interop/aftn:

    AMQP client -- broker -- x400swim G1 -- x400d (IU...) -- tester (AA...)

AFTN addresses that begin with BA lead to the queue FIRST, and those with BC to SECOND. Those with BB are
routed to the gateway, but have no target. The gateway receives from the queue SOURCE."""
import contextlib
import itertools
import json
import subprocess

import proton

from . import amhs, sanitizers
from .aftn import LINE_ADDRESS
from .amhs import AtsTester, Land, outward
from .amqp import Client
from .api import Api
from .circuit import AFTNLANDS, centre_objects
from .gateway import CONFIGURED, Gateway
from .mock_broker import REJECT, MockBroker
from .mta import BUILD, HANGS, Mta, wait_for
from .site import Place, connector

X400SWIM = BUILD / 'src/prog/x400swim/x400swim'
STARTED, STOPPED, LINK_UP, LINK_DOWN, TO_AMHS, FROM_AMHS, NOTICE, BROKER_UNSAFE = range(20560, 20568)
DEFERRED, DEFERRED_TO_MTA = 20568, 20522

FIRST, SECOND, SOURCE = QUEUES = 'first', 'second', 'to-amhs'
DEFAULT_ORIGINATOR = 'BAAASWIM'
TEXT, FILE = 'text/plain; charset="utf-8"', 'application/octet-stream'
CREATED, CREATED_AS_FILING_TIME = 1797589800, '181030'  # 2026-12-18 10:30:00 UTC
BROKER_HOST = LINE_ADDRESS  # outside the network that is recorded, because tshark would expect P1

_numbers = itertools.count(1)


def inward(body, to=('AAAAMHAA',), properties=(), **fields):
    """An AMQP message for the AMHS: a file if the body is bytes, and otherwise a text. properties are
    application properties, and fields are attributes of a proton.Message. None omits either."""
    properties = {'amhs_originator': 'BAAAFTAA', 'amhs_recipients': ','.join(to), **dict(properties)}
    fields = {'id': f'test-{next(_numbers)}', 'creation_time': CREATED, 'durable': True,
              'content_type': FILE if isinstance(body, bytes) else TEXT, **fields}
    return proton.Message(body=body, inferred=isinstance(body, bytes), properties=without_none(properties),
                          **without_none(fields))


def without_none(mapping):
    return {name: value for name, value in mapping.items() if value is not None}


class SwimGateway(Gateway):
    program, started = X400SWIM, STARTED

    def inspect(self, *arguments):
        """Runs another x400swim with the same node configuration file. It must succeed."""
        done = subprocess.run([*self.prefix, sanitizers.program(self.program), '-c', self.config,
                               *map(str, arguments)], capture_output=True, timeout=HANGS, check=False)
        assert done.returncode == 0, done.stderr
        return done

    def output(self, *arguments):
        return self.inspect(*arguments).stdout

    def traffic(self, *options):
        """The entries of the traffic log."""
        return list(map(json.loads, self.output('--log', '--json', *options).splitlines()))

    def octets(self, entry, side):
        return self.output('--log-entry', entry['entry'], '--octets', side)


class SwimSite(contextlib.ExitStack):
    """x400d has the mailboxes "control", which is the control position, and IUTAMHAA. The broker is a
    RabbitMq or a MockBroker with the QUEUES. prefix is put before the commands of both daemons."""

    def __init__(self, directory, broker, prefix=()):
        super().__init__()
        self.directory, self.broker, self.prefix = directory, broker, prefix
        self.client = Client(broker)
        self.here, self.gate = Land('iutland'), Place('G1')
        self.tester = AtsTester(Land('amhsland-1'), self.here)
        self.callback(self.tester.server.close)
        self.dn = f'{self.here.base}/cn=Configuration/cn=SWIM Gateways/cn={self.gate.name}'
        self.connector = self.here.connector(self.gate)
        self.mta = self.gateway = None
        self.notices_read = self.entries_read = 0

    def targets(self, **queues):
        """targets(BA='first') is a value for the attribute "targets"."""
        return [f'{prefix};{self.broker.address(queue)}' for prefix, queue in queues.items()]

    def site(self, attributes):
        return {'objects': centre_objects(self.here, [self.tester], server={'archive': True}) | {
            self.dn: {'control-position': self.here.user('control'), 'default-originator': DEFAULT_ORIGINATOR,
                      'targets': self.targets(BA=FIRST, BC=SECOND), 'sources': [self.broker.address(SOURCE)],
                      **without_none(attributes)},
            self.connector: connector(self.here, self.gate, **{
                'address-spaces': AFTNLANDS, 'max-associations': 2, 'max-transfer-retries': 1000,
                'keep-order': True, 'extensions': 'all'})}}

    def start(self, world=None, node=(), **attributes):
        """node has further keys of the gateway's node configuration file. The attributes are those of the
        swim-gateway, with "_" for "-". A world records the traffic, and stops the daemons."""
        site = self.site({name.replace('_', '-'): value for name, value in attributes.items()})
        if world:
            self.mta = world.mta(self.here, site, prefix=self.prefix)
        else:
            self.mta = Mta(self.here, self.directory / self.here.name, site, prefix=self.prefix)
        self.gateway = SwimGateway(self.gate, self.directory / self.gate.name, self.mta,
                                   {'lmtp': None, **self.broker.node_keys(), **dict(node)}, self.prefix)
        if world:
            world.mtas.insert(0, self.gateway)
        else:
            self.callback(self.mta.kill)
            self.callback(self.gateway.kill)
        self.mta.start()
        self.gateway.start().wait_event(CONFIGURED)
        return self

    def set(self, **attributes):
        """Changes attributes of the swim-gateway, and waits until the gateway has the new settings."""
        count = len(self.gateway.events(CONFIGURED))
        changes = {name.replace('_', '-'): value for name, value in attributes.items()}
        Api(self.mta).call('PATCH', f'/v1/objects{self.dn}', changes)
        self.gateway.wait_event(CONFIGURED, count + 1)

    def file_unsplit(self, message, targets=None, **options):
        return self.send_unsplit(lambda: self.tester.file(message, **options), targets)

    def send_unsplit(self, send, targets=None):
        """Makes x400d send a message for several targets as one APDU, as release 0.5 always does. The message
        is first tried while all its recipients have the same target."""
        self.broker.behave('common', REJECT)
        self.set(targets=self.targets(B='common'))
        deferrals = len(self.gateway.events(DEFERRED_TO_MTA))
        sent = send()
        self.gateway.wait_event(DEFERRED_TO_MTA, deferrals + 1)
        self.set(targets=targets or self.targets(BA=FIRST, BC=SECOND))
        return sent

    def publish(self, *messages):
        self.client.send(SOURCE, *messages)
        return messages[-1]

    def take(self, count=1, queue=FIRST):
        return self.client.take(queue, count)

    def notices(self, count=1):
        """Waits for the next messages to the control position, and returns their entries in its mailbox."""
        first, self.notices_read = self.notices_read, self.notices_read + count
        return self.mta.wait_messages('control', self.notices_read)[first:self.notices_read]

    def read_notice(self, entry):
        """The message as "x400ctl mailbox read" shows it, with each run of white space as one blank."""
        status, shown, complaint = self.mta.run('mailbox', 'read', 'control', entry['entry'])
        assert status == 0, complaint
        return ' '.join(shown.split())

    def logged(self, count=1):
        """Waits for the next entries of the traffic log."""
        first, self.entries_read = self.entries_read, self.entries_read + count
        entries = wait_for(lambda: len(found := self.gateway.traffic()) >= self.entries_read and found,
                           f'{count} more entries in the traffic log')
        return entries[first:self.entries_read]

    def health(self):
        return ' '.join(self.mta.run('health')[1].split())

    def wait_health(self, *words):
        def says_all():
            said = self.health()
            return all(word in said for word in words)
        try:
            wait_for(says_all, f'health says {words}', every=0.2)
        except AssertionError as error:
            raise AssertionError(self.health()) from error

    def nothing_more(self):
        """Nothing but what the test has taken is in the queues, at the tester or at the control position. A
        last message in each direction would come behind anything that is still on its way."""
        self.publish(inward('LAST'))
        assert b'LAST' in self.tester.wait()[0].content
        self.tester.file(outward('LAST', 'KK'))
        self.mta.wait_idle()
        assert [message.body for message in self.client.drain(FIRST)] == ['LAST']
        assert not self.client.drain(SECOND)
        assert not self.tester.received, amhs.Received(self.tester.received[0]).__dict__
        unread = self.mta.messages('control')[self.notices_read:]
        assert not unread, self.read_notice(unread[0])
        self.entries_read += 2


def swim_sites(world):
    """For a fixture. It yields a function that starts a SwimSite, by default with a MockBroker over TLS."""
    def start(broker=None, node=(), prefix=(), **attributes):
        broker = broker or stack.enter_context(MockBroker(world.directory, BROKER_HOST))
        return stack.enter_context(SwimSite(world.directory, broker, prefix)).start(world, node, **attributes)

    with contextlib.ExitStack() as stack:
        yield start
        for daemon in world.mtas:
            daemon.stop()
