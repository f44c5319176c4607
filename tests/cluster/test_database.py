# SPDX-License-Identifier: Apache-2.0
"""A database that is full, slow, read-only, of another schema or encoding, or behind a wrong password;
and one that is used for long."""
import contextlib
import json
import os
import shutil
import signal
import time

import pytest

from harness import postgresql
from harness.disk import MIB, Disk
from harness.lab import FENCED, FROZEN, GONE, PORT, TEMPORARY, Active
from harness.mta import wait_for
from harness.traffic import BUSY

NO_ROOM, FULL, CANNOT_START = 9411, 20052, 20059
UNREACHABLE, LOCKED, AWAITS_STANDBY, RECOVERED = 20600, 20602, 20603, 20609


@contextlib.contextmanager
def read_only(lab):
    lab.database.set('default_transaction_read_only', 'on')
    yield UNREACHABLE, 'read-only'
    lab.database.set('default_transaction_read_only', 'off')


@contextlib.contextmanager
def changed_password(lab):
    lab.database.sql(f"ALTER USER x400d PASSWORD '{postgresql.PASSWORD}-either'")
    lab.database.hang_up()
    yield UNREACHABLE, 'password authentication failed'
    lab.set_password(f'{postgresql.PASSWORD}-either')


@contextlib.contextmanager
def locked(lab):
    with lab.database.transaction('LOCK x400.objects'):
        yield LOCKED, 'lock'


@contextlib.contextmanager
def without_standby(lab):
    lab.database.set('synchronous_standby_names', 'db2')
    yield AWAITS_STANDBY, 'standby'
    lab.database.set('synchronous_standby_names', '')


@contextlib.contextmanager
def restarted(lab):
    lab.database.crash()
    yield UNREACHABLE, 'cannot connect'
    lab.database.start()


@pytest.mark.parametrize('trouble', [read_only, changed_password, locked, without_standby, restarted])
def test_trouble_is_told_once_and_heals(lab, form, trouble):
    traffic = lab.traffic()
    with trouble(lab) as (number, words):
        node, *_ = wait_for(lambda: [n for n in lab.nodes for e in n.events(number) if words in e['text']],
                            f'event {number}', every=0.1)
        wait_for(lambda: BUSY in map(lab.knock, lab.nodes), 'binds are refused as busy')
        time.sleep(form.pick(0, 15))
        form.figure('events at a node', max(len(n.events(number)) for n in lab.nodes), 1)
    with form.within(3, 'until all nodes are ready'):
        lab.wait_ready()
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)
    wait_for(lambda: node.events(RECOVERED, FENCED), 'the end is told')


def test_start_says_what_is_wrong(cold):
    def complaint():
        node.events_file.unlink(missing_ok=True)
        node.spawn()
        assert node.wait_end() == 1, 'systemd must try again'
        [event] = [e for e in node.events() if e['severity'] == 'error']
        assert event['number'] == CANNOT_START
        return event['text']

    def complains(words):
        wait_for(lambda: words in complaint(), words)  # on a busy machine it may be of a timeout

    node, database = cold.nodes[0], cold.database
    cold.use('x400d', f'x400d:{postgresql.PASSWORD}-and-wrong')
    complains('password authentication failed')
    cold.use('typo')
    complains('database "typo" does not exist')
    cold.use('postgres')
    complains('permission denied')
    cold.use('x400d')
    cold.start(node)
    cold.end(node, signal.SIGTERM)
    database.sql("UPDATE x400.meta SET value = 99 WHERE name = 'schema'")
    complains('schema 99')


def test_any_encoding_will_do(cold):
    cold.database.sql("CREATE DATABASE latin OWNER x400d ENCODING 'LATIN1' TEMPLATE template0")
    cold.use('latin')
    first, second, _ = cold.nodes
    cold.start(first)
    first.ask('set', 'bob', 'display-name=Łukasz 李')
    cold.start(second)
    assert 'Łukasz 李' in str(second.ask('show', 'bob'))


@pytest.fixture
def small(template, build, form):
    """The database has a small disk of its own; its WAL is elsewhere."""
    lab = build(Active)
    lab.mib = form.pick(48, 200)
    lab.disk = Disk(template.parent / lab.network.prefix, 'tmpfs', lab.mib * MIB)
    lab.callback(lab.disk.close)
    shutil.chown(lab.disk.path, 'nobody')
    lab.with_store(template, lab.disk.prefix).database.sql(
        f"CREATE TABLESPACE small LOCATION '{lab.disk.directory}'", r'\connect postgres',
        'ALTER DATABASE x400d SET TABLESPACE small')
    return lab


def offer(lab, node):
    """The exit status of submitting half a MiB for Bob at peer1."""
    path = lab.directory / 'attachment'
    path.write_bytes(os.urandom(MIB // 2))
    return node.run('send', '--from', lab.place.user('ann'), '--to', lab.peers[0].place.user('bob'),
                    '--attach', path)[0]


def test_limit_refuses_mail_before_the_disk_is_full(small):
    lab, node = small, small.nodes[0]
    for one in lab.nodes:
        one.configure(database_limit=lab.mib)
    lab.open().ask('connector', 'pause', 'to peer1')
    statuses = []
    wait_for(lambda: statuses.append(offer(lab, node)) or node.events(NO_ROOM, FULL), 'it is full', 120, 0.05)
    for one in lab.nodes:
        wait_for(lambda: statuses.append(offer(lab, one)) or statuses[-1] == TEMPORARY, 'each node refuses')
    waiting = lab.stored()
    assert waiting >= statuses.count(0) > lab.mib / 2
    lab.ask('connector', 'resume', 'to peer1')
    lab.wait_idle()
    assert len(lab.peers[0].messages('bob')) == waiting
    wait_for(lambda: offer(lab, node) == 0, 'there is room again', every=0.2)
    assert 'No space left' not in lab.database.log.read_text()


def test_full_disk_loses_nothing(small, form):
    lab, node = small.open(), small.nodes[0]
    traffic = lab.traffic()
    filling = lab.disk.fill()
    wait_for(lambda: offer(lab, node) == TEMPORARY and node.events(FULL), 'new mail is refused')
    time.sleep(form.pick(0, 15))
    form.figure('events', len(node.events(FULL)), 1)
    filling.unlink()
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)


def test_a_day(lab, form):
    """Without autovacuum, with 24 dumps. X400D_DAY is its length in seconds. The short form has just
    enough deletions, in chunks, for the nodes to vacuum once."""
    def size():
        return int(lab.database.sql("SELECT pg_table_size('x400.objects')"))

    def relay():
        load = lab.flood(lab.sink, *form.pick((24, '-s', '1M'), (500 * seconds, '--rate', 500)))
        for hour in range(form.pick(1, 24)):
            time.sleep(form.pick(0, max(0, began + seconds * (hour + 1) / 24 - time.monotonic())))
            lab.database.dump(lab.directory / 'dump')
            form.figure('size of objects, times that of its living rows', size() / living, 20)
        result = json.loads(load.stdout.readlines()[-1])
        assert result['ok'], result
        form.figure('messages a second', result['sent']['per-second'])

    seconds = int(os.environ.get('X400D_DAY', 600))
    lab.database.set('autovacuum', 'off')
    waiting = lab.backlog(form.pick(20, 5000))
    lab.x400load(lab.sink, '--listen', f'{lab.sink.address}:{PORT}', '-m', 0, '--wait', 600).stdout.readline()
    living, began = size(), time.monotonic()
    lab.undisturbed(relay)
    wait_for(lambda: lab.stored() == waiting, 'all is relayed')
    vacuums = "SELECT SUM(vacuum_count) FROM pg_stat_user_tables WHERE relname IN ('objects', 'chunks')"
    wait_for(lambda: int(lab.database.sql(vacuums)), 'the nodes vacuum', every=0.2)
    form.figure('times that a node froze', len(lab.events(FROZEN)))
