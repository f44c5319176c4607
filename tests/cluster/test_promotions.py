# SPDX-License-Identifier: Apache-2.0
"""Promotions, recoveries and upgrades of the database: which raise an alert, and which servers a node
refuses afterwards. The node `first` is at the site of db1, and `second` is at the site of db2."""
import datetime
import json
import re
import signal
import socket
import subprocess
import time

import pytest

from harness import postgresql
from harness.api import Api
from harness.backup import backup
from harness.lab import HOSTS
from harness.mta import HANGS, X400D, wait_for
from harness.needs import ROOT

CANNOT_START, UNREACHABLE, LOST_COMMITS = 20059, 20600, 20601


class Sites:
    def __init__(self, lab):
        self.lab, self.old = lab, lab.database
        self.first, self.second, self.third = lab.nodes
        for node in lab.nodes:
            node.prefix += ['env', f'STATE_DIRECTORY={node.directory}']
        self.new = lab.server('db2', primary=HOSTS['db1'])
        self.catch_up()

    def catch_up(self):
        lsn = self.old.sql('SELECT pg_current_wal_flush_lsn()')
        wait_for(lambda: self.new.sql(f"SELECT pg_last_wal_replay_lsn() >= '{lsn}'") == 't', 'the standby')

    def cut_replication(self):
        self.catch_up()
        self.new.crash()

    def promote(self):
        self.old.crash()
        if self.new.process.poll() is not None:
            self.new.start()
        assert self.new.sql('SELECT pg_promote()') == 't'
        self.lab.database = self.new

    def send(self, node):
        """Returns the times before and after."""
        before, user = time.time(), self.lab.place.user
        node.ask('send', '--from', user('ann'), '--to', user('bob'), '--text', 'hello')
        return before, time.time()

    def stop(self, *nodes):
        for node in nodes:
            self.lab.end(node, signal.SIGTERM)

    def kill(self, node):
        self.lab.end(node, signal.SIGKILL)

    def switch(self):
        """A planned switch, with one message before it."""
        self.lab.start(self.first)
        self.send(self.first)
        self.stop(self.first)
        self.old.stop()
        self.promote()
        self.lab.start(self.second)

    def number_floor(self):
        """New entries of all mailboxes get higher P7 sequence numbers."""
        return int(self.lab.database.sql("SELECT last_number FROM x400.ms_counters WHERE mailbox = ''") or 0)

    def new_entries(self, node, **query):
        return Api(node).get(f'/v1/mailboxes{self.lab.place.mailbox("bob")}/new', **query)

    def assert_no_loss(self):
        sql = self.lab.database.sql
        wait_for(lambda: not sql("SELECT 1 FROM x400.meta WHERE name ~ '^unconfirmed'"), 'the confirmations')
        assert not sql("SELECT encode(json, 'escape') FROM x400.notes WHERE topic = 'lost-commits'")
        assert not self.lab.events(LOST_COMMITS)


@pytest.fixture
def sites(cold):
    return Sites(cold)


def assert_loss(node, kind, *messages):
    """Waits for the alert, checks that its period covers the messages, and returns the period."""
    def find():
        return [alert for alert in node.look('/v1/attention', 'attention')
                if alert['rule'] == 'lost-commits' and f'lost commits: {kind}' in alert['text']]

    wait_for(node.is_ready, 'the node is ready')
    [alert] = wait_for(find, f'the alert about a {kind} loss', every=0.2)
    assert alert['severity'] == 'critical'
    assert ('has lost' in alert['headline']) == (kind == 'certain')
    period = re.search(r' stored from (\S+) to (\S+);', alert['text']).groups()
    since, until = (datetime.datetime.fromisoformat(text).timestamp() for text in period)
    assert time.time() - 300 < since < until < time.time() + 2
    for before, after in messages:
        assert since <= before and after <= until
    return dict(zip(('from', 'until'), period))


def assert_refuses(node):
    node.spawn()
    assert node.wait_end() == 1
    assert 'the database is superseded' in node.events(CANNOT_START)[-1]['text']


def outside_the_unit(node):
    """A prefix for a command that an operator types. Only that command sees the node's files in /var/lib."""
    script = ('mount -t tmpfs none /var/lib && ln -s "$STATE_DIRECTORY" /var/lib/x400d && '
              'exec env -u STATE_DIRECTORY "$@"')
    return [*node.prefix, 'unshare', '--mount', 'sh', '-c', script, 'sh']


def declare_recovery(server):
    server.sql(re.search('^UPDATE x400.meta .*', (ROOT / 'man/x400d.8').read_text(), re.M)[0])


# ---- losses -------------------------------------------------------------------------------------

def test_a_new_node_reports_a_possible_loss_and_the_old_node_proves_it(sites):
    lab, first, second = sites.lab, sites.first, sites.second
    lab.start(first)
    sites.send(first)
    sites.cut_replication()
    lost = [sites.send(first), sites.send(first)]
    cursor = sites.new_entries(first)['next']
    sites.kill(first)
    sites.promote()
    lab.start(second)
    assert sites.number_floor() >= 1_000_000
    assert sites.new_entries(second, after=cursor)['restarted']
    period = assert_loss(second, 'possible', *lost)
    wait_for(lambda: second.ask('status').get('lost-span') == period, 'the period for gateways', 30)
    assert 'may have lost commits' in second.run('status')[1]

    second.ask('events', 'ack', LOST_COMMITS)
    floor = sites.number_floor()
    sites.stop(second)
    lab.start(second)
    assert sites.number_floor() == floor and len(lab.events(LOST_COMMITS)) == 1
    lab.start(first)
    assert_loss(second, 'certain', *lost)


def test_a_node_behind_a_cut_line_does_not_confirm_the_other_site(sites):
    lab, first, second = sites.lab, sites.first, sites.second
    lab.start(first, second)
    with lab.network.cut('db1', [second.name]):
        sites.send(first)
        sites.cut_replication()
        lost = sites.send(first)
        sites.kill(first)
        sites.promote()
    wait_for(lambda: second.events(LOST_COMMITS), 'the event')
    assert_loss(second, 'possible', lost)


def test_a_standby_that_missed_a_whole_run(sites):
    lab, first = sites.lab, sites.first
    lab.create_site_on(first)
    # Both servers then issue the same epoch, as they do for starts within the same second.
    sites.old.sql("UPDATE x400.meta SET value = 1900000000 WHERE name = 'epoch'")
    sites.cut_replication()
    lab.start(first)
    lost = sites.send(first)
    sites.stop(first)
    sites.promote()
    lab.start(sites.second)
    assert sites.new.sql("SELECT epoch FROM x400.nodes WHERE name = 'ex2'") == '1900000001'
    assert_loss(sites.second, 'possible', lost)
    lab.start(first)
    assert_loss(sites.second, 'certain', lost)


def test_a_former_primary_that_never_followed_the_other_site(sites):
    """Its node finds all its own commits, and the database has never heard of the other node."""
    sites.switch()
    lost = sites.send(sites.second)
    sites.kill(sites.second)
    sites.old, sites.new = sites.new, sites.old
    (sites.new.data / 'standby.signal').touch()
    sites.promote()
    sites.lab.start(sites.first)
    assert_loss(sites.first, 'possible', lost)
    assert sites.number_floor() >= 1_000_000


def test_a_dump_that_was_restored_by_hand(sites):
    lab, dump = sites.lab, sites.lab.directory / 'dump'
    lab.start(sites.first)
    sites.send(sites.first)
    sites.old.dump(dump)
    lost = sites.send(sites.first)
    sites.stop(sites.first)
    postgresql.run(postgresql.BIN / 'pg_restore', '--clean', *sites.old.client, dump)
    lab.start(sites.second)
    assert_loss(sites.second, 'possible', lost)


# ---- no losses ----------------------------------------------------------------------------------

def test_a_planned_switch_and_back(sites):
    sites.switch()
    sites.send(sites.second)
    sites.assert_no_loss()
    sites.old, sites.new = sites.new, sites.old
    (sites.new.data / 'standby.signal').touch()
    sites.new.start().set('primary_conninfo', f'host={HOSTS["db2"]} user=postgres')
    sites.catch_up()
    sites.stop(sites.second)
    sites.old.stop()
    sites.promote()
    sites.lab.start(sites.first, sites.second)
    sites.assert_no_loss()
    assert len(sites.first.messages('bob')) == 2 and sites.number_floor() == 0


def test_a_synchronous_failover_in_which_a_node_dies_with_the_primary(sites):
    sites.old.set('synchronous_standby_names', '*')
    sites.lab.start(sites.first, sites.second)
    sites.send(sites.first)
    sites.old.crash()
    sites.kill(sites.first)
    sites.promote()
    sites.send(sites.second)
    sites.assert_no_loss()
    assert sites.number_floor() == 0


def switch_under_running_nodes(sites):
    sites.lab.start(sites.first, sites.second)
    sites.old.stop()
    sites.promote()
    sites.send(sites.first)
    sites.send(sites.second)
    sites.assert_no_loss()


def test_an_asynchronous_switchover_under_running_nodes(sites):
    switch_under_running_nodes(sites)


@pytest.mark.mixed_versions
def test_the_last_release_confirms_its_commits_and_shares_its_file(sites, last_release):
    lab, first = sites.lab, sites.first
    first.program = last_release
    lab.create_site_on(first)
    switch_under_running_nodes(sites)
    for losses, program in enumerate([X400D, last_release], 1):
        sites.send(first)
        sites.stop(first)
        sites.new.sql("UPDATE x400.nodes SET beat = beat - 1 WHERE name = 'ex1'")
        first.program = program
        lab.start(first)
        assert sites.new.sql("SELECT COUNT(*) FROM x400.notes WHERE topic = 'lost-commits'") == str(losses)


def test_pg_upgrade_resets_the_timeline(sites):
    sites.switch()
    sites.kill(sites.second)
    sites.new.stop()
    data, programs = sites.new.data, postgresql.BIN
    former = data.rename(data.with_suffix('.former'))
    sites.lab.callback(postgresql.run, 'rm', '-r', former)
    as_owner = [*sites.lab.network.on('db2'), *postgresql.AS_NOBODY, 'env', '-C', former]
    postgresql.run(*as_owner, programs / 'initdb', '-D', data, '-U', 'postgres', '-E', 'UTF8', '--no-locale',
                   '-N', '-A', 'reject')
    (data / 'pg_hba.conf').write_text(postgresql.ACCESS)
    postgresql.run(*as_owner, programs / 'pg_upgrade', '-b', programs, '-d', former, '-D', data, '-N',
                   '-U', 'postgres')
    assert sites.new.start().sql('SELECT timeline_id FROM pg_control_checkpoint()') == '1'
    sites.lab.start(sites.second, sites.first)
    sites.assert_no_loss()
    assert len(sites.second.messages('bob')) == 1 and sites.number_floor() == 0


@pytest.mark.parametrize('refusal', [
    'REVOKE EXECUTE ON FUNCTION pg_walfile_name, pg_last_xact_replay_timestamp FROM PUBLIC',
    'ALTER FUNCTION pg_control_system RENAME TO hidden'], ids=['denied', 'missing'])
def test_a_server_that_refuses_the_functions(sites, refusal):
    sites.old.sql(refusal)
    sites.lab.start(sites.first)
    sites.send(sites.first)
    sites.cut_replication()
    lost = sites.send(sites.first)
    sites.stop(sites.first)
    sites.promote()
    sites.lab.start(sites.second)
    sites.send(sites.second)
    sites.assert_no_loss()
    assert not sites.second.ask('status')['problems']
    sites.lab.start(sites.first)
    assert_loss(sites.second, 'certain', lost)


# ---- superseded databases -----------------------------------------------------------------------

def test_a_superseded_database_is_refused_until_a_recovery_is_declared(sites):
    lab, second, third = sites.lab, sites.second, sites.third
    sites.switch()
    lab.create_site_on(third)
    lost = sites.send(second)
    sites.old.start()
    sites.kill(second)
    lab.start(second)
    assert len(second.messages('bob')) == 2
    sites.new.crash()
    wait_for(lambda: 'the database is superseded' in str(second.events(UNREACHABLE)), 'the running node')
    sites.kill(second)
    assert_refuses(second)

    declare_recovery(sites.old)
    lab.database = sites.old
    lab.start(second)
    assert_loss(second, 'certain', lost)
    assert sites.number_floor() > 20_000_000
    lab.start(third)
    sites.stop(second, third)
    sites.old.crash()
    sites.new.start()
    assert_refuses(second)


def test_the_backup_and_the_start_test_refuse_a_superseded_database(sites):
    """The former primary comes first in the node's address."""
    node, file = sites.second, sites.lab.directory / 'site.tar'

    def save(status):
        return backup(node, 'save', file, status=status, prefix=node.prefix)

    def check_start(status, prefix=node.prefix):
        done = subprocess.run([*prefix, X400D, '-c', node.config, '-t'], timeout=HANGS,
                              capture_output=True, text=True, check=False)
        assert done.returncode == status, done.stderr
        return done.stderr

    sites.switch()
    sites.send(node)
    save(0)
    good = file.read_bytes()

    sites.old.start()
    check_start(0)
    assert 'the database is superseded' in save(1)
    sites.stop(node)
    sites.new.stop()
    assert 'the database is superseded' in check_start(1)
    assert 'the database is superseded' in check_start(1, outside_the_unit(node))
    assert 'the database is superseded' in save(1)
    assert file.read_bytes() == good
    assert 'do not replace it' in backup(node, 'restore', file, status=1, prefix=node.prefix)

    declare_recovery(sites.old)
    sites.lab.database = sites.old
    check_start(0)
    sites.lab.start(node)
    save(0)


def test_a_node_reports_what_it_accepted_on_the_former_primary(sites):
    lab, first, second = sites.lab, sites.first, sites.second
    sites.switch()
    sites.old.start()
    with lab.network.cut('db2', [first.name]):
        lab.start(first)
        lost = sites.send(first)
        sites.stop(first, second)
    stopped = time.time()
    sites.old.crash()
    lab.start(second)

    wait_for(lambda: time.time() > stopped + 3, 'a later promotion is outside the period')
    sites.new.stop()
    (sites.new.data / 'standby.signal').touch()
    sites.promote()
    sites.send(second)
    sites.assert_no_loss()
    lab.start(first)
    period = assert_loss(second, 'certain', lost)
    assert datetime.datetime.fromisoformat(period['until']).timestamp() <= stopped + 2


def is_marked(server):
    return bool(server.sql("SELECT 1 FROM x400.meta WHERE name ~ '^superseded'"))


def test_a_returning_node_asks_the_other_server(sites):
    """The former primary waits for its synchronous standby, which must not block the mark."""
    lab, first = sites.lab, sites.first
    sites.switch()
    sites.old.start().set('synchronous_standby_names', '*')
    assert 'the database is superseded' in backup(first, 'save', lab.directory / 'site.tar', status=1,
                                                  prefix=first.prefix)
    assert not is_marked(sites.old)
    assert_refuses(first)
    assert HOSTS['db2'] in first.events(CANNOT_START)[-1]['text']
    assert not is_marked(sites.new)

    sites.stop(sites.second)
    sites.new.stop()
    assert_refuses(first)
    assert_refuses(sites.third)
    sites.old.set('synchronous_standby_names', '')
    declare_recovery(sites.old)
    lab.database = sites.old
    lab.start(first, sites.third)
    sites.send(first)


def test_all_nodes_stop_when_one_reaches_the_promoted_server_later(sites):
    lab, first, third = sites.lab, sites.first, sites.third
    sites.switch()
    sites.old.start()
    with lab.network.cut('db2', [third.name]):
        with lab.network.cut('db2', [first.name]):
            lab.start(first, third)
            sites.send(first)
        for node in first, third:
            wait_for(lambda: 'the database is superseded' in str(node.events(UNREACHABLE)), 'the refusal')
            wait_for(lambda: not node.is_ready(), 'the node accepts no mail')
    assert sites.new.sql("SELECT encode(name, 'escape') FROM x400.nodes WHERE dead = 0") == sites.second.name
    sites.send(sites.second)


def count_scouts(server):
    return len(re.findall('authorized: .* scout', server.log.read_text()))


def wait_for_two_rounds_of_the_scout(server):
    """The start of the second round shows that the first has ended."""
    before = count_scouts(server)
    wait_for(lambda: count_scouts(server) >= before + 2, 'the scout', 60, every=0.2)


def test_a_frozen_node_stays_frozen(sites):
    """Its writer is disconnected only once, and it does not move even when its server stops."""
    lab, first = sites.lab, sites.first
    sites.new.set('log_connections', 'on')
    rehearse_takeover(sites)
    lab.start(sites.second)
    wait_for(lambda: 'the database is superseded' in str(first.events(UNREACHABLE)), 'the refusal', every=0.2)
    mark = "SELECT xmin FROM x400.meta WHERE name ~ '^superseded'"
    marked = sites.old.sql(mark)
    wait_for_two_rounds_of_the_scout(sites.new)
    assert sites.old.sql(mark) == marked

    sites.old.stop()
    wait_for(lambda: 'Connection refused' in str(first.ask('status')['problems']), 'the node tries again')
    assert not first.is_ready()
    assert not re.search(f'authorized: .* writer {first.name}', sites.new.log.read_text())


@pytest.mark.parametrize('is_rehearsed', [False, True], ids=['promoted', 'rehearsed'])
def test_an_inquiry_supersedes_nothing(sites, is_rehearsed):
    lab, first, second = sites.lab, sites.first, sites.second
    sites.new.set('log_connections', 'on')
    if is_rehearsed:
        rehearse_takeover(sites)
    else:
        promote_beside_the_first_site(sites)
    sites.send(first)
    connections = "SELECT 1 FROM pg_stat_activity WHERE application_name ~ ' (writer|watcher) '"
    wait_for(lambda: not sites.new.sql(connections), 'the server has noticed that no node is left')
    second.start('--inquiry')
    wait_for_two_rounds_of_the_scout(sites.new)
    sites.send(first)
    assert not is_marked(sites.old) and not is_marked(sites.new)

    second.stop()
    lab.start(second)
    wait_for(lambda: is_marked(sites.old), 'a real takeover is still noticed', every=0.2)


def test_a_promoted_server_that_no_node_has_used_supersedes_nothing(sites):
    sites.lab.create_site_on(sites.first)
    sites.catch_up()
    assert sites.new.sql('SELECT pg_promote()') == 't'
    sites.lab.start(sites.first)
    backup(sites.first, 'save', sites.lab.directory / 'site.tar', prefix=sites.first.prefix)
    sites.send(sites.first)
    assert not is_marked(sites.old)


def promote_beside_the_first_site(sites):
    sites.lab.start(sites.first)
    sites.catch_up()
    assert sites.new.sql('SELECT pg_promote()') == 't'
    store = json.loads(sites.second.config.read_text())['store']
    sites.second.configure(store=store.replace(HOSTS['db1'] + ',', ''))


def rehearse_takeover(sites):
    """The first site keeps running, and cannot see that the second uses the promoted standby."""
    lab = sites.lab
    promote_beside_the_first_site(sites)
    with lab.network.cut('db2', [sites.first.name]):
        lab.start(sites.second)
        sites.send(sites.second)
        sites.stop(sites.second)


def test_a_finished_rehearsal_supersedes_nothing(sites):
    lab, first = sites.lab, sites.first
    sites.old.set('log_connections', 'on')
    rehearse_takeover(sites)
    wait_for(lambda: re.search('authorized: .* scout', sites.old.log.read_text()), 'the scout', every=0.2)
    backup(first, 'save', lab.directory / 'site.tar', prefix=first.prefix)
    lab.start(sites.third)
    sites.stop(first, sites.third)
    lab.start(first)
    sites.send(first)
    assert not is_marked(sites.old)


def test_a_wrong_mark_is_removed_without_a_loss(sites):
    lab, first = sites.lab, sites.first
    rehearse_takeover(sites)
    lab.start(sites.second)
    wait_for(lambda: not first.is_ready(), 'the node accepts no mail', every=0.2)
    assert is_marked(sites.old)
    sites.stop(sites.second)
    sites.new.stop()
    sites.old.sql(re.search('^DELETE FROM x400.meta .*', (ROOT / 'man/x400d.8').read_text(), re.M)[0])
    lab.wait_ready(first)
    sites.send(first)
    assert not first.events(LOST_COMMITS) and sites.number_floor() == 0


def test_a_returning_site_is_refused_while_the_other_node_is_stopped(sites):
    sites.switch()
    sites.stop(sites.second)
    sites.old.start()
    assert_refuses(sites.first)


def test_a_silent_server_delays_neither_start_nor_stop(sites):
    """The node would wait for an hour, and the server never answers."""
    lab, first = sites.lab, sites.first
    sites.new.stop()
    first.configure(store=json.loads(first.config.read_text())['store'] + '&connect_timeout=3600')
    with lab.network.inside('db2'):
        listener = lab.enter_context(socket.create_server(('', 5432)))
    listener.settimeout(HANGS)
    lab.start(first)
    with listener.accept()[0]:
        sites.send(first)
        assert lab.end(first, signal.SIGTERM) == 0


def test_a_fork_is_refused_whatever_its_timeline_and_address(sites):
    sites.switch()
    sites.stop(sites.second)
    sites.new.stop()
    sites.lab.use('x400d', servers=HOSTS['db1'])
    for timeline in '2', '3':
        (sites.old.data / 'standby.signal').touch()
        sites.old.start().sql('SELECT pg_promote()')
        assert_refuses(sites.second)
        sites.lab.create_site_on(sites.first)
        assert sites.old.sql("SELECT value FROM x400.meta WHERE name = 'timeline'") == timeline
        assert_refuses(sites.second)
        sites.old.stop()


def test_all_nodes_accept_a_restored_dump_from_before_the_promotion(sites):
    dump = sites.lab.directory / 'dump'
    sites.lab.create_site_on(sites.first)
    sites.old.dump(dump)
    sites.switch()
    sites.stop(sites.second)
    postgresql.run(postgresql.BIN / 'pg_restore', '--clean', *sites.new.client, dump)
    sites.lab.start(sites.third)
    sites.lab.start(sites.second)
    assert_loss(sites.second, 'certain')


def test_a_declared_recovery_protects_clients_after_a_snapshot(sites):
    """A standby that starts as a primary keeps its timeline, like a reverted disk."""
    sites.lab.start(sites.first)
    sites.send(sites.first)
    sites.cut_replication()
    lost = sites.send(sites.first)
    cursor = sites.new_entries(sites.first)['next']
    sites.kill(sites.first)
    sites.old.crash()
    (sites.new.data / 'standby.signal').unlink()
    sites.lab.database = sites.new.start()
    declare_recovery(sites.new)
    sites.lab.start(sites.second)
    assert_loss(sites.second, 'possible', lost)
    assert sites.number_floor() > 1_000_000 and sites.new_entries(sites.second, after=cursor)['restarted']
