# SPDX-License-Identifier: Apache-2.0
"""A database that is full, slow, read-only, of another schema or encoding, or behind a wrong password."""
import concurrent.futures
import contextlib
import http.client
import os
import shutil
import signal
import smtplib
import time

import pytest

from harness import postgresql
from harness.api import Api
from harness.console import Console, trust
from harness.crossing import SENDER, letter
from harness.disk import MIB, Disk
from harness.form import Form
from harness.gateway import DOMAIN, Gateway, gateway_objects
from harness.lab import FENCED, FROZEN, GONE, HOSTS, NO_ANSWER, PORT, TEMPORARY, Active
from harness.mta import HANGS, wait_for
from harness.site import Place
from harness.traffic import BUSY, LOCAL_ID, Mailbox, pattern

NO_ROOM, REFUSED_FOR_NOW, FULL, FAILS, CANNOT_START = 9411, 20024, 20052, 20054, 20059
UNREACHABLE, LOCKED, AWAITS_STANDBY, UNSAFE, OLD_SNAPSHOT = 20600, 20602, 20603, 20604, 20605
UNKEPT, RECOVERED, SLOW, WRONG_SCHEMA = 20606, 20609, 20680, 20681
CAUSES = NO_ROOM, FULL, FAILS, UNREACHABLE, LOCKED, AWAITS_STANDBY, OLD_SNAPSHOT, UNKEPT, SLOW, WRONG_SCHEMA
LONG = pytest.mark.needs('full form')


@pytest.fixture
def lab(cold):
    """Without a standby, whose absence after a restart would be a second trouble."""
    return cold.open()


def shown(node, label):
    """Those lines of x400ctl status."""
    return [line for line in node.run('status')[1].splitlines() if line.startswith(f'{label}: store ')]


def wait_told(lab, number, words, label='PROBLEM'):
    """By an event and in the status. Gives a node that has told it."""
    def tells(node):
        return words in str(node.events(number)) and words in str(shown(node, label))
    return wait_for(lambda: next(filter(tells, lab.up), None), f'event {number}', 90, 0.2)


def count_causes(lab):
    lab.form.figure('events at a node', max(len(node.events(*CAUSES)) for node in lab.nodes), 1)


@contextlib.contextmanager
def altered(lab, change, back):
    lab.database.sql(change)
    yield
    lab.database.sql(back)


def triggered(lab, when, action):
    return altered(
        lab, f'CREATE FUNCTION public.ail() RETURNS TRIGGER LANGUAGE plpgsql'
        f' AS $$BEGIN {action}; RETURN NULL; END$$;'
        f'CREATE TRIGGER ail BEFORE {when} EXECUTE FUNCTION ail()', 'DROP FUNCTION ail CASCADE')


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
        yield LOCKED, 'holds a lock'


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


@contextlib.contextmanager
def without_table(lab):
    with altered(lab, 'ALTER TABLE x400.objects RENAME TO old', 'ALTER TABLE x400.old RENAME TO objects'):
        yield WRONG_SCHEMA, 'objects'


@contextlib.contextmanager
def without_column(lab):
    with altered(lab, 'ALTER TABLE x400.nodes RENAME beat TO old',
                 'ALTER TABLE x400.nodes RENAME old TO beat'):
        yield WRONG_SCHEMA, 'beat'


@contextlib.contextmanager
def without_rights(lab):
    with altered(lab, 'REVOKE INSERT ON x400.items FROM x400d', 'GRANT INSERT ON x400.items TO x400d'):
        yield WRONG_SCHEMA, 'items'


@pytest.mark.parametrize('trouble', [read_only, changed_password, locked, without_standby, restarted,
                                     without_table, *Form.pick([], [without_column, without_rights])])
def test_trouble_is_told_once_and_heals(lab, form, trouble):
    traffic, refused = lab.traffic(), form.pick([TEMPORARY, NO_ANSWER], [TEMPORARY])
    with trouble(lab) as (number, words):
        node = wait_told(lab, number, words)
        wait_for(lambda: BUSY in map(lab.knock, lab.nodes), 'binds are refused as busy')
        time.sleep(form.pick(0, 15))
        count_causes(lab)
        if form.full or trouble is read_only:  # else a node that starts anew may be ready for a moment
            wait_for(lambda: not node.is_ready(), 'it is frozen')
            assert offer(lab, node) in refused and node.run('set', 'bob', 'display-name=B')[0] in refused
    with form.within(3, 'until all nodes are ready'):
        lab.wait_ready()
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)
    wait_for(lambda: node.events(RECOVERED, FENCED), 'the end is told')
    assert not lab.events(FAILS)
    wait_for(lambda: not shown(node, 'PROBLEM'), 'the status is clear', every=0.1)


def test_events_about_a_past_outage_are_marked_as_resolved(lab):
    def summaries():
        return [alert['summary'] for alert in lab.nodes[0].look('/v1/attention')
                if alert.get('event', {}).get('number') in (number, node_frozen)]

    node_frozen = 20622
    with read_only(lab) as (number, words):
        node = wait_told(lab, number, words)
        wait_for(lambda: not node.is_ready(), 'it is frozen')
    lab.wait_ready()
    wait_for(lambda: {text.split(':')[0] for text in summaries()} == {'resolved'}, 'the notices', every=0.5)


def test_the_console_marks_a_list_that_lacks_other_nodes(cold):
    def marker():
        answer = viewer.ask('GET', '/api/v1/associations')
        assert answer.status == 200
        return answer.headers.get('X400-Incomplete')

    trust(cold.nodes[0])
    lab = cold.open()
    console = Console(lab.nodes[0]).start()
    lab.callback(console.stop)
    viewer = console.person('viewer')
    wait_for(lambda: marker() is None, 'the list is complete')
    with read_only(lab):
        wait_for(lambda: marker() == 'yes', 'the list is marked', every=0.1)


def slowed(lab):
    """Each commit takes more than half of a lease."""
    return triggered(lab, 'UPDATE OF beat ON x400.nodes', 'PERFORM pg_sleep(0.7)')


def test_node_starts_on_a_slow_database(cold):
    node = cold.nodes[0]
    cold.start(node)
    cold.end(node, signal.SIGTERM)
    with slowed(cold):
        cold.spawn(node)
        wait_told(cold, SLOW, 'take', 'WARNING')
    cold.wait_ready()


def held_at_commit(lab, seconds):
    """Each commit keeps its locks for so long, as while it waits for a standby."""
    return altered(
        lab, f'CREATE FUNCTION public.ail() RETURNS TRIGGER LANGUAGE plpgsql'
        f' AS $$BEGIN PERFORM pg_sleep({seconds}); RETURN NULL; END$$;'
        'CREATE CONSTRAINT TRIGGER ail AFTER UPDATE OF beat ON x400.nodes INITIALLY DEFERRED'
        ' FOR EACH ROW EXECUTE FUNCTION ail()', 'DROP FUNCTION ail CASCADE')


def one_held_before_its_fence(lab, seconds):
    """Its row is not locked meanwhile, and the other nodes are quick."""
    return triggered(lab, 'UPDATE OF beat ON x400.nodes', f'PERFORM pg_sleep({seconds})'
                     f" WHERE current_setting('application_name') = 'x400d writer {lab.nodes[0].name}'")


@pytest.mark.parametrize('slowness', [held_at_commit, one_held_before_its_fence])
def test_slow_commits_refuse_no_bind_and_end_no_node(lab, form, slowness):
    """All nodes deliver to one mailbox, so they take turns at its lock."""
    def send(number):
        with lab.call(lab.addresses_of(lab.nodes[number])[0], timeout=120) as client:
            client.transfer(message.replace(LOCAL_ID % 0, LOCAL_ID % number))
            client.release()

    to, numbers = (lab.place.user('ann'), lab.peers[0].place.user('ann')), range(len(lab.nodes))
    message = pattern(lab.caller.user('carol'), to, 800)
    here, there = Mailbox(lab.nodes), Mailbox([lab.peers[0]])
    with slowness(lab, form.pick(1.8, 5)), concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(send, numbers))
        wait_for(lambda: len(there.numbers()) == len(numbers), 'the mail is passed on', 120, 0.1)
    lab.wait_ready()
    lab.wait_idle()
    assert here.numbers() == there.numbers() == dict.fromkeys(numbers, 1)
    assert not lab.events(GONE, FENCED, LOCKED, AWAITS_STANDBY)


@LONG
def test_slow_commits_refuse_no_submission(lab):
    """All nodes deliver to one mailbox, so each is without a lease for the commits of all three. The
    submissions begin at all times of that round."""
    def submit(number):
        time.sleep(2 * number)
        node = lab.nodes[number % len(lab.nodes)]
        if number % 4 != 3:
            return node.send(here.user('ann'), [here.user('bob')])
        with smtplib.LMTP(str(gateway.lmtp), local_hostname='mail.example.org', timeout=HANGS) as client:
            return client.sendmail(SENDER, f'/S=bob/O=Test/PRMD={here.prmd}/C={here.country}/@{DOMAIN}',
                                   letter(f'number {number}'))

    here, gate, beside, count = lab.place, Place('gate', HOSTS['ex1'], 10102), lab.nodes[0], 16
    Api(beside).call('POST', '/v1/apply', {'objects': gateway_objects(here, gate)})
    gateway = Gateway(gate, lab.directory / 'gate', beside,
                      {'smtp': '127.0.0.1:25', 'mta': f'{lab.addresses[1]}:{PORT}'},
                      lab.network.on(beside.name))
    lab.callback(gateway.kill)
    gateway.start()
    with held_at_commit(lab, 5), concurrent.futures.ThreadPoolExecutor(count) as pool:
        list(pool.map(submit, range(count)))
    lab.wait_ready()  # Dropping the trigger locks the nodes' table, which can freeze them for a moment.
    assert len(beside.messages('bob')) == count
    assert not lab.events(GONE, FENCED)


def test_a_backlog_does_not_take_a_slow_commit_for_each_message(lab):
    lab.ask('connector', 'pause', 'to peer1')
    assert lab.flood(lab.peers[0].place, 60).wait() == 0
    with held_at_commit(lab, 1.1):
        wait_for(lambda: all(node.events(SLOW) for node in lab.nodes), 'it is slow', every=0.1)
        lab.ask('connector', 'resume', 'to peer1')
        before = int(lab.database.sql('SELECT MAX(beat) FROM x400.nodes'))
        wait_for(lambda: len(lab.peers[0].messages('bob')) == 60, 'all has arrived', 120, 0.2)
        assert int(lab.database.sql('SELECT MAX(beat) FROM x400.nodes')) - before < 20


@LONG
def test_slow_commits_are_told_once(lab, form):
    traffic = lab.traffic()
    with slowed(lab):
        node = wait_told(lab, SLOW, 'take', 'WARNING')
        time.sleep(15)
    count_causes(lab)
    form.figure('times that freezing is told', len(node.events(FROZEN)), 2)
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)
    wait_for(lambda: 'no longer slow' in str(node.events(RECOVERED)), 'the end is told', every=0.2)


@LONG
def test_other_errors_are_told_once(lab, form):
    traffic = lab.traffic()
    with triggered(lab, 'INSERT ON x400.objects', "RAISE data_corrupted USING MESSAGE = 'invalid page'"):
        node = wait_told(lab, FAILS, 'invalid page')
        wait_for(lambda: lab.events(REFUSED_FOR_NOW), 'peers are told to try again')
        time.sleep(15)
    count_causes(lab)
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    node.wait_event(RECOVERED)


@LONG
def test_old_snapshot_is_told_once(lab):
    with lab.database.transaction('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ'):
        node = wait_told(lab, OLD_SNAPSHOT, 'server process', 'WARNING')
    node.wait_event(RECOVERED)
    count_causes(lab)


def test_status_warns_of_an_asynchronous_standby(cold):
    words, node = 'none of its standbys is synchronous: second', cold.nodes[0]
    cold.server('db2', primary=HOSTS['db1'], cluster_name='second')
    wait_for(lambda: cold.database.sql('SELECT state FROM pg_stat_replication'), 'the standby follows')
    cold.start(node)
    wait_told(cold, UNSAFE, words, 'WARNING')
    assert words in str(Api(node).get('/v1/status')['warnings']) and words not in str(shown(node, 'PROBLEM'))
    line = f'warning store {node.ask("status")["store"]}: may lose accepted mail'
    assert line in ' '.join(node.run('--brief', 'status')[1].split())
    cold.database.set('synchronous_standby_names', 'second')
    wait_for(lambda: words not in str(shown(node, 'WARNING')), 'the warning goes', every=0.1)


def complains(node, words):
    def complaint():
        node.events_file.unlink(missing_ok=True)
        node.spawn()
        assert node.wait_end() == 1, 'systemd must try again'
        [event] = [e for e in node.events() if e['severity'] == 'error']
        assert event['number'] == CANNOT_START
        return event['text']
    wait_for(lambda: words in complaint(), words)  # on a busy machine it may be of a timeout


def test_start_says_what_is_wrong(cold, form):
    node = cold.nodes[0]
    cold.use('x400d', f'x400d:{postgresql.PASSWORD}-and-wrong')
    complains(node, 'password authentication failed')
    cold.use('typo')
    complains(node, 'database "typo" does not exist')
    cold.use('postgres')
    complains(node, 'permission denied')
    cold.use('x400d')
    cold.passfile.chmod(0o644)
    complains(node, 'have mode 0600')
    cold.passfile.chmod(0o600)
    cold.start(node)
    cold.end(node, signal.SIGTERM)
    for trouble in without_table, without_rights, read_only, *form.pick([], [without_standby]):
        with trouble(cold) as (_, words):
            complains(node, words)
    cold.start(node)
    cold.database.sql("UPDATE x400.meta SET value = 99 WHERE name = 'schema'")
    wait_for(lambda: 'schema version 99' in str(node.events(WRONG_SCHEMA, CANNOT_START)),
             'a running node tells it')
    cold.end(node, signal.SIGTERM)
    complains(node, 'schema version 99')


def test_any_encoding_will_do(cold, form):
    """The server cannot convert between most of these and the encoding that its clients are to have."""
    kinds = ["'EUC_JP'", "'UTF8' LOCALE_PROVIDER icu ICU_LOCALE 'en-US'",
             *form.pick([], ["'LATIN1'", "'SQL_ASCII'", "'WIN1251'", "'MULE_INTERNAL'"])]
    (first, second, _), name, octets = cold.nodes, 'Łukasz 李', cold.directory / 'octets'
    octets.write_bytes(bytes(range(256)) * 300)
    cold.database.sql("ALTER USER x400d SET client_encoding = 'LATIN2'")
    for number, kind in enumerate(kinds):
        cold.database.sql(f'CREATE DATABASE d{number} OWNER x400d TEMPLATE template0 ENCODING {kind}')
        cold.use(f'd{number}')
        cold.start(first)
        first.ask('set', 'bob', f'display-name={name}')
        first.ask('send', '--from', cold.place.user('ann'), '--to', cold.place.user('bob'),
                  '--attach', octets)
        cold.start(second)
        assert name in str(second.ask('show', 'bob'))
        export = 'mailbox', 'export', 'bob', 'last'
        wait_for(lambda: octets.read_bytes() in second.run(*export, binary=True)[1], 'the content is intact')
        for node in first, second:
            cold.end(node, signal.SIGKILL)
    assert not cold.events(FAILS, WRONG_SCHEMA)


def test_no_answer_shows_the_password_of_the_database(cold):
    """The logs are searched after every test."""
    def get(path):
        try:
            return api.exchange('GET', path, None, {}, {}).body
        except http.client.IncompleteRead as error:  # a download breaks off without the database
            return error.partial

    def search():
        said = [get(path) for path in paths]
        said += [node.run('export', '--secrets'), node.events()]
        assert HOSTS['db1'] in str(said) and postgresql.PASSWORD not in str(said)

    node, api = cold.nodes[0], Api(cold.nodes[0])
    cold.use('x400d', f'x400d:{postgresql.PASSWORD}')
    cold.start(node)
    paths = [path for method, path, _ in api.operations() if method == 'GET' and '{' not in path]
    search()
    with changed_password(cold) as (number, words):
        wait_told(cold, number, words)
        paths = cold.form.pick(['/v1/status', '/v1/node', '/v1/cluster'], paths)  # others may take long
        search()
    assert postgresql.PASSWORD not in cold.database.log.read_text()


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
    count_causes(lab)
    assert 'No space left' not in lab.database.log.read_text()


def test_full_disk_loses_nothing(small, form):
    lab, node = small, small.nodes[0]
    filling = lab.disk.fill()
    complains(node, 'No space left')
    filling.unlink()
    traffic = lab.open().traffic()
    filling = lab.disk.fill()
    wait_for(lambda: offer(lab, node) == TEMPORARY and node.events(FULL), 'new mail is refused')
    time.sleep(form.pick(0, 15))
    wait_told(lab, FULL, 'No space left')
    assert len(node.events(FULL)) <= 1 + len(node.events(RECOVERED, FENCED))
    count_causes(lab)
    filling.unlink()
    wait_for(lambda: 'has free space again' in str(lab.events(RECOVERED)), 'the end is told', every=0.1)
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)
