# SPDX-License-Identifier: Apache-2.0
"""Fills the store of an MTA, of either engine, with something of every kind, and opens it again."""
import atexit
import contextlib
import functools
import hashlib
import json
import types

from conformance.test_recovery import Resumer
from harness import apdu, postgresql
from harness.api import Api
from harness.console import ACCOUNTS, HASH, trust
from harness.mta import wait_for
from harness.p1client import NORMAL, P1Client
from harness.p1server import P1Server
from harness.site import Place, site
from upgrade import applications, clock, peers, recording, rules, users
from upgrade.recording import NOWHERE

LARGE = 'A line of a text that fills several chunks.\r\n' * 2500
CONFIRMED = 70  # checkpoints of 1 KiB of the half-received transfer, which is more than one chunk
OPERATOR = 'name=otto; role=operator'
CONSOLE = 'name=x400-admin; role=console'
DAY_MS = 24 * 3600 * 1000
SERVER = {'archive': True, 'alert-grace': 20, 'default-size-quota': 500, 'disk-alarm': 1,
          'working-days': 'mon-sat'}


def places(addresses=('127.4.0.1', '127.4.0.2', '127.4.0.3')):
    """The MTA itself; the neighbour for which most mail waits; the one that has not confirmed a message."""
    return [Place(name, address, NOWHERE, country)
            for name, address, country in zip(('london', 'paris', 'rome'), addresses, ('GB', 'FR', 'IT'))]


def use_store(mta, place):
    """Gives the place that it had before."""
    settings = json.loads(mta.config.read_text())
    mta.config.write_text(json.dumps({**settings, 'store': str(place)}))
    return settings['store']


def use_database(mta, server):
    return use_store(mta, f'postgresql://x400d:{postgresql.PASSWORD}@/x400d?host={server.data}')


@contextlib.contextmanager
def template(parent):
    with postgresql.template(parent) as original:
        with open(original / 'pg_hba.conf', 'a') as access:
            access.write('local all x400d scram-sha-256\nlocal replication postgres trust\n')
        yield original


@functools.cache
def shared_template():
    """initdb takes longer than most tests, so its result is kept until this process ends."""
    stack = contextlib.ExitStack()
    original = stack.enter_context(template(None))
    atexit.register(stack.close)
    return original


@contextlib.contextmanager
def database(log, parent=None):
    """A private server with an empty database, on a Unix socket only."""
    with template(parent) if parent else contextlib.nullcontext(shared_template()) as original:
        server = postgresql.Server(original, log, [], listen_addresses='', fsync='off')
        try:
            yield server.start()
        finally:
            server.remove()


def restore(server, dump):
    postgresql.run(postgresql.BIN / 'pg_restore', '--clean', '--if-exists', '--create', *server.client,
                   '-d', 'postgres', dump)


# ---- filling ---------------------------------------------------------------------------------------

def new_mta(world, name):
    london, paris, rome = places()
    berne = Place('berne', '127.4.0.4', NOWHERE, 'CH')
    file = site(london, [paris, (rome, {'resume-transfers': False}), (berne, {'collect-alarm': 120})],
                users=('ann', 'bob', 'cy', 'dan'), server=SERVER,
                stack={'port': 0, 'connect-from': 'public-address'},
                **{'open-interval': 600, 'transfer-interval': 600})
    objects = file['objects']
    objects[london.mailbox('cy')]['deputy'] = 'dan'
    objects[f'{london.base}/cn=Distribution Lists/cn=team'] = {
        'addresses': [london.user('team')], 'owner': 'ann', 'members': ['dan', paris.user('dora')]}
    objects[f'{london.base}/cn=Distribution Lists/cn=former team'] = {
        'addresses': [london.user('former-team')], 'members': ['dan'], 'enabled': False}
    objects[ACCOUNTS + 'ada'] = {'role': 'administrator', 'contents': True, 'password-hash': HASH,
                                 'logins': ['alovelace']}
    return trust(world.mta(london, file, name))


def submit(mta):
    """Gives the identifiers, by what they are examples of."""
    london, paris, _ = places()
    ann, bob, dan, carl = london.user('ann'), london.user('bob'), london.user('dan'), paris.user('carl')
    sent = {
        'read': mta.send(ann, [bob], 'read'),
        'unread': mta.send(ann, [bob], 'unread and large', LARGE),
        'ready': mta.send(ann, [carl, paris.user('dora')], 'ready'),
        'large': mta.send(ann, [carl], 'ready and large', LARGE),
        'held': mta.send(ann, [carl], 'held', 'x', '--priority', 'urgent'),
        'deferred': mta.send(ann, [bob], 'deferred', 'x', '--deferred', '+2d'),
        'returned': mta.send(ann, [london.user('nobody')], 'to nobody'),
        'confirmed': mta.send(ann, [dan], 'confirmed', 'x', '--receipt', '--report', 'delivery'),
        'unconfirmed': mta.send(ann, [dan], 'not yet confirmed', 'x', '--receipt'),
        'redirected': mta.send(ann, [london.user('cy')], 'for the deputy'),
        'listed': mta.send(ann, [london.user('team')], 'to the list'),
        'probe': mta.ctl('probe', '--from', ann, '--to', carl)['mts-id'],
    }
    mta.ctl('queue', 'hold', *(i['item'] for i in mta.queue() if i['mts-id'] == sent['held']))
    mta.ctl('mailbox', 'read', 'bob', entry_of(mta, 'bob', sent['read']))
    mta.ctl('mailbox', 'confirm', 'dan', entry_of(mta, 'dan', sent['confirmed']))
    return sent


def entry_of(mta, user, mts_id):
    return next(entry['entry'] for entry in mta.messages(user) if entry['mts-id'] == mts_id)


def submit_with_key(mta, content=None):
    """Gives the MTS identifier. A repetition needs the content of the first request."""
    ann, dan = mta.place.user('ann'), mta.place.user('dan')
    envelope = {'originator': ann, 'recipients': [{'address': dan}], 'content-type': 'p22'}
    body = json.dumps(envelope).encode() + b'\n' + (content or apdu.ipm(ann, [dan], 'with a key', b'x'))
    headers = {'Idempotency-Key': 'order-17', 'Content-Type': 'application/vnd.x400d.submission'}
    return Api(mta, OPERATOR).post('/v1/messages', body, headers=headers)['mts-id']


def from_paris(subject, text):
    london, paris, _ = places()
    bob, carl = london.user('bob'), paris.user('carl')
    return apdu.message(carl, [bob], subject, apdu.ipm(carl, [bob], subject, text), when=clock.now())


def receive(mta):
    """A message from the neighbour, and one that cannot be decoded; gives the first one's octets."""
    london, paris, _ = places()
    taken = from_paris('from afar', b'x')
    with P1Client(london.address, mta.listening_port(), source=paris.address) as client:
        client.bind(paris.name, paris.password)
        client.transfer(taken)
        client.transfer(b'\xa0\x05\x31\x03\x02\x01\x07')
        client.release()
    mta.wait_messages('bob', 3)
    return taken.hex()


def caller(mta, paris):
    """What a Resumer needs to call the MTA as Paris."""
    neighbour = Place(mta.place.name, mta.place.address, mta.listening_port())
    return types.SimpleNamespace(place=paris, neighbour=neighbour, mode=NORMAL)


def receive_half(mta):
    """The line breaks in a transfer. Gives the name of the connection, and the APDU in two parts: the
    envelope with the heading, and how many lines of text follow."""
    line, count = b'A line of a message that comes in two transfers.\r\n', 1500
    octets = from_paris('in halves', line * count)
    with Resumer(caller(mta, places()[1])) as client:
        client.send(octets, until=CONFIRMED)
    wait_for(lambda: not mta.ctl('associations'), 'the association has ended')
    return {'connection': client.name.decode(), 'confirmed': CONFIRMED, 'line': line.decode(), 'lines': count,
            'head': octets.removesuffix(line * count).hex()}


def leave_in_doubt(mta):
    """Rome takes a message and hangs up without confirming it."""
    london, _, rome = places()
    rome, taken = Place(rome.name, rome.address, country=rome.country), []

    def take(octets):
        taken.append(octets)
        server.close()
        raise ConnectionError

    server = P1Server(rome, take)
    mta.ctl('set', 'to rome', f'remote-port={rome.port}')
    mts_id = mta.send(london.user('ann'), [rome.user('gina')], 'in doubt')
    wait_for(lambda: taken and not mta.ctl('associations'), 'Rome has the message')
    mta.ctl('set', 'to rome', f'remote-port={NOWHERE}')
    return {'mts-id': mts_id, 'octets': taken[0].hex()}


def operate(mta):
    """What operators leave behind. Gives the acknowledged event and the matter that somebody has taken."""
    api = Api(mta, OPERATOR)
    api.post(f'/v1/connectors{mta.place.base}/cn=Configuration/cn=Connections/cn=to berne/pause',
             {'until-ms': clock.now_ms() + DAY_MS, 'urgent-passes': True})
    Api(mta, CONSOLE).call('PATCH', f'/v1/accounts{ACCOUNTS}ada', {'preferences': {'theme': 'dark'}})
    Api(mta).call('PATCH', f'/v1/objects{mta.place.mailbox("bob")}', {'display-name': 'Bob'},
                  comment='a name for Bob')
    warning = api.get('/v1/events', severity='warning')[0]['seq']
    api.post('/v1/events/ack', {'events': [warning], 'comment': 'seen'})
    matter = wait_for(lambda: [m for m in matters(mta) if 'quarantine' in m['rule']], 'a matter')[0]['id']
    api.post('/v1/attention', {'id': matter, 'take': True, 'comment': 'mine'})
    return {'event': warning, 'matter': matter}


def matters(mta):
    return Api(mta).get('/v1/attention')


def open_alerts(mta, rule):
    return [alert for alert in matters(mta) if alert['rule'] == rule and alert['level'] != 'solved']


def administration(mta, marked):
    """What the store holds beside mail, configuration, tracking and events."""
    api = Api(mta)
    revisions = api.get('/v1/revisions')['items']
    archive = api.get('/v1/archive')['items']
    return {'revisions': [api.get(f'/v1/revisions/{row["revision"]}') for row in reversed(revisions)],
            'archive': [{**row, 'sha256': hashlib.sha256(api.get(f'/v1/archive/{row["id"]}')).hexdigest()}
                        for row in archive],
            'accounts': Api(mta, CONSOLE).get('/v1/accounts'),
            'pause': mta.ctl('connector', 'show', 'to berne')['pause'],
            'acknowledged': api.get(f'/v1/events/{marked["event"]}'),
            'taken': wait_for(lambda: [[m.get('owner'), m.get('comment')]
                                       for m in matters(mta) if m['id'] == marked['matter']], 'the matter')}


def fill(mta):
    """Gives what the tests need to know, and what the MTA itself says of its store."""
    london, paris, rome = places()
    sent = submit(mta)
    facts = {'address': london.address, 'neighbour': paris.address, 'doubter': rome.address, 'sent': sent,
             'keyed': submit_with_key(mta), 'received': receive(mta), 'half': receive_half(mta),
             'in-doubt': leave_in_doubt(mta), 'applications': applications.fill(mta),
             'rules': rules.fill(mta, paris), 'users': users.fill(mta), 'encodings': peers.fill(mta),
             'marked': operate(mta)}
    boxes = {london.mailbox(user): [{**entry, 'sha256': content_digest(mta, user, entry['entry'])}
                                    for entry in mta.entries(user)] for user in ('ann', 'bob', 'dan')}
    return {**facts, 'mailboxes': boxes, 'administration': administration(mta, facts['marked']),
            'export': mta.ctl('export', '--secrets'),
            'queue': [{**item, **mta.ctl('queue', 'show', item['item'])} for item in mta.queue()],
            'track': {mts_id: mta.ctl('track', mts_id) for mts_id in sent.values()},
            'events': mta.ctl('events', '--limit', 1000)}


def content_digest(mta, box, entry):
    code, content, said = mta.run('mailbox', 'export', box, entry, binary=True)
    assert code == 0, said
    return hashlib.sha256(content).hexdigest()


def record_sqlite(world, out):
    """The backup is that of the running MTA, the store what a stop in order leaves just after it."""
    mta = new_mta(world, 'london').start()
    answers = fill(mta)
    mta.ctl('backup', mta.directory / 'backup.tar')
    mta.stop()
    recording.compress(mta.directory / 'backup.tar', out / 'backup.tar.xz')
    recording.pack(mta.store, out / 'store.tar.xz')
    recording.write(out / 'answers.json', {**answers, 'made-ms': clock.now_ms()})


def record_postgresql(world, out):
    """The dump is made while the node runs, as docs/guide/cluster-maintenance.md has it."""
    with database(world.directory / 'postgresql.log', world.directory) as server:
        mta = new_mta(world, 'ex1')
        use_database(mta, server)
        wait_ready(mta.start())
        answers = fill(mta)
        server.dump(mta.directory / 'x400d.dump')
        mta.stop()
    recording.compress(mta.directory / 'x400d.dump', out / 'database.dump.xz')
    recording.write(out / 'database.json', {**answers, 'made-ms': clock.now_ms()})


def wait_ready(mta):
    def is_home():
        [node] = [node for node in mta.ctl('node', 'list') if node['self']]
        return node['state'] == 'ready' and {'(upkeep)', '(deferred)', '(quarantine)'} < set(node['queues'])
    wait_for(is_home, 'the node is ready, and has the queues')


# ---- opening ---------------------------------------------------------------------------------------

@contextlib.contextmanager
def unpacked(world, file):
    """(a stopped MTA over a recorded store, backup or dump, its database server or None, what the release
    said of it), on the day it was made."""
    is_dump = file.name == 'database.dump.xz'
    was = recording.read(file.with_name('database.json' if is_dump else 'answers.json'))
    here = Place('london', was['address'], NOWHERE)
    with contextlib.ExitStack() as stack:
        stack.enter_context(clock.set_to(was['made-ms']))
        mta, server = trust(world.mta(here, site(here), 'ex1' if is_dump else 'london')), None
        if is_dump:
            server = stack.enter_context(database(world.directory / 'postgresql.log'))
            (mta.directory / 'x400d.dump').write_bytes(recording.octets(file))
            restore(server, mta.directory / 'x400d.dump')
            use_database(mta, server)
        else:  # a backup holds the files of the store, the other archive its directory
            recording.unpack(file, mta.store if file.name == 'backup.tar.xz' else mta.directory)
        yield mta, server, was


@contextlib.contextmanager
def opened(world, file, copied=False):
    """(a running MTA over a recorded file, what the release said of it).
    copied: the store has first been copied into the other engine."""
    with unpacked(world, file) as (mta, server, was), contextlib.ExitStack() as stack:
        is_dump = server is not None
        if copied:
            original = (use_store(mta, mta.store) if is_dump else
                        use_database(mta, stack.enter_context(database(world.directory / 'postgresql.log'))))
            status, said = mta.tool('--copy-from', original)
            assert status == 0 and postgresql.PASSWORD not in said, said
        mta.start()
        if is_dump != copied:
            wait_ready(mta)
        yield mta, was
        mta.stop()
