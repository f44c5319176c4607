# SPDX-License-Identifier: Apache-2.0
"""The state of x400swim with unfinished transfers in both directions, together with the store of its MTA.

The same state is recorded in three forms: after the gateway was killed, when the last commits are only in
SQLite's write-ahead log; after a clean shutdown; and as a backup. The broker is not recorded. The facts
contain the messages that it would deliver again."""
import contextlib
import hashlib
import itertools
import json
import shutil
import subprocess

from harness import journal
from harness.amhs import outward
from harness.backup import backup
from harness.gateway import CONFIGURED
from harness.mock_broker import NEVER_SETTLE, MockBroker
from harness.mta import HANGS, wait_for
from harness.swim import BROKER_HOST, DEFERRED, SECOND, SOURCE, SwimGateway, SwimSite, inward
from upgrade import clock, instances, recording
from upgrade.recording import NOWHERE

FORMS = ('killed', 'stopped', 'backup')
KINDS_OF_RECORD = ('done', 'settings', 'lost-spans', 'lost-lines', 'clock', 'rejected', 'admission')
TOWER = 'IUTAMHAA'
PARTLY_PASSED = outward('MAYDAY OUT', 'SS', ['BAAAFTAA', 'BCAAFTAA'])


class Site(SwimSite):
    """Neither daemon runs yet. The broker has no TLS, so that no certificate depends on the date.
    The attributes are those of the swim-gateway."""

    def __init__(self, world, broker=None, **attributes):
        super().__init__(world.directory, broker or MockBroker(host=BROKER_HOST))
        self.enter_context(self.broker)
        self.objects = self.site({'default-kind': 'unspecified', **attributes})['objects']
        self.mta = world.mta(self.here, {'objects': self.objects}, debug=False)
        self.gateway = SwimGateway(self.gate, world.directory / self.gate.name, self.mta,
                                   {'lmtp': None, **self.broker.node_keys()})
        world.mtas.insert(0, self.gateway)
        self.lost_list = self.gateway.state / 'lost.txt'

    def apply(self, objects):
        self.mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())

    def file(self, message, **options):
        return self.tester.file(message, when=clock.now(), **options)

    def produce(self, name, body, **options):
        """Publishes a message whose message-id is the name, and returns its octets."""
        return self.publish(inward(body, id=name, creation_time=int(clock.now()), **options).encode())

    def wait_settled(self):
        wait_for(lambda: not self.broker.depths()[SOURCE], 'the gateway has settled all messages')

    def log(self):
        """The whole traffic log, with a digest of the octets of each side, or None if it has no such side."""
        def digest(entry, side):
            octets = subprocess.run([self.gateway.program, '-c', self.gateway.config, '--octets', side,
                                     '--log-entry', str(entry['entry'])],
                                    capture_output=True, timeout=HANGS, check=False).stdout
            return hashlib.sha256(octets).hexdigest() if octets else None

        return [{**entry, 'octets': {side: digest(entry, side) for side in ('amqp', 'amhs')}}
                for entry in self.gateway.traffic()]

    def lose_in_a_restore(self, name):
        """x400d accepts a message, and is then restored from an earlier backup. Returns the lines of the
        gateway's list of lost messages."""
        file, count = self.directory / 'store.tar', len(self.mta.messages(TOWER))
        self.mta.ctl('backup', '--store-only', file)
        self.produce(name, 'LOST', to=[TOWER])
        self.mta.wait_messages(TOWER, count + 1)
        self.wait_settled()
        self.mta.stop()
        backup(self.mta, 'restore', file)
        self.mta.start()
        wait_for(lambda: self.lost_list.exists() and name in self.lost_list.read_text(), 'the list')
        return self.lost_list.read_text().splitlines()


# ---- filling ---------------------------------------------------------------------------------------

def pass_to_swim(x):
    """One message is converted and confirmed by a report, and one has no target."""
    x.file(outward('OUTWARD'), report=True)
    x.take()
    x.tester.wait()
    x.mta.ctl('send', '--from', TOWER, '--to', 'BBAAFTAA', '--ats', 'FF', '--text', 'NO TARGET')
    x.mta.wait_reports(TOWER, 1)
    x.notices()


def pass_to_amhs(x):
    """Returns the octets of both sides, by message-id. The AMHS has not answered any of these messages."""
    passed = {}
    for name, body, options in (('text', 'INWARD', {}), ('file', bytes(range(256)) * 20, {}),
                                ('distress', 'MAYDAY IN', {'priority': 6})):
        published = x.produce(name, body, **options)
        passed[name] = {'amqp': published.hex(), 'amhs': x.tester.wait()[0].octets.hex()}
    x.produce('refused', 'NO RECIPIENT', to=[])
    x.notices()
    return passed


def pass_partly(x):
    """The first target accepts a distress message, which causes an interim notice. The second target stores
    its copy, but never confirms it."""
    x.broker.behave(SECOND, NEVER_SETTLE)
    sent = x.file_unsplit(PARTLY_PASSED, when=clock.now(), report=True)
    x.take()
    x.notices()
    return {'partly-passed': sent.octets.hex(), 'unconfirmed': x.broker.queues[SECOND][0].hex()}


def park(x):
    """The recorded MTA must not use any port, until a test gives it the addresses of its neighbours."""
    x.apply({dn: {**attributes, 'remote-port': NOWHERE} for dn, attributes in x.objects.items()
             if 'remote-port' in attributes} | {x.here.stack: {'local-addresses': ['127.4.0.1'], 'port': 0}})


def hold(x):
    """The gateway logs a message that it cannot pass on, because x400d has stopped."""
    deferrals = len(x.gateway.events(DEFERRED))
    x.mta.stop()
    held = x.produce('held', 'HELD')
    x.gateway.wait_event(DEFERRED, deferrals + 1)
    assert x.gateway.traffic('--find', 'held')
    return held.hex()


def empty_tables(gateway):
    with journal.state(gateway) as db:
        tables = [name for name, in db.execute("SELECT name FROM sqlite_master WHERE type = 'table'")]
    tables += [f"kept WHERE kind = '{kind}'" for kind in KINDS_OF_RECORD]
    return [name for name in tables if not journal.rows(gateway, name)]


def record(world, out):
    kept = world.directory / 'swim'
    with Site(world) as x:
        x.gateway.configure({'broker-timeout': 3})
        x.mta.start()
        x.gateway.start().wait_event(CONFIGURED)
        x.lose_in_a_restore('lost')
        x.lost_list.unlink()  # as the operator does after dealing with the list
        pass_to_swim(x)
        facts = {'to-amhs': pass_to_amhs(x), **pass_partly(x)}
        park(x)
        facts |= {'held': hold(x), 'log': x.log(), 'notices': x.notices_read}
        shutil.copytree(x.mta.store, kept / 'store')
        assert x.gateway.run('--backup', kept / 'backup') == (0, '')
        x.gateway.kill()
        shutil.copytree(x.gateway.state, kept / 'killed')
        assert (kept / 'killed/state.db-wal').stat().st_size
        x.gateway.start().stop()
        shutil.copytree(x.gateway.state, kept / 'stopped')
        assert not empty_tables(x.gateway), f'the recording would lack these: {empty_tables(x.gateway)}'
    recording.pack(kept, out / 'swim.tar.xz')
    recording.write(out / 'swim.json', {**facts, 'made-ms': clock.now_ms()})


# ---- opening ---------------------------------------------------------------------------------------

@contextlib.contextmanager
def opened(world, release, form='stopped'):
    """Yields a Site over the recording, and the facts. x400d runs, and the gateway does not."""
    was, kept = recording.read(release / 'swim.json'), world.directory / 'swim'
    recording.unpack(release / 'swim.tar.xz', world.directory)
    with clock.set_to(was['made-ms']), Site(world) as x:
        (kept / 'store').rename(x.mta.store)
        if form == 'backup':
            status, said = x.gateway.run('--restore', kept / form)
            assert status == 0, said
        else:
            (kept / form).rename(x.gateway.state)
        instances.keep(x.mta.store, x.directory)
        x.notices_read, x.entries_read = was['notices'], len(was['log'])
        x.tester.local_ids = (f'later.{n}' for n in itertools.count())
        x.mta.start()
        x.apply(x.objects)
        yield x, was
        x.gateway.stop()
        x.mta.stop()
