# SPDX-License-Identifier: Apache-2.0
"""Dumps of a PostgreSQL primary and of its standby, which was promoted a day later and may have lost commits.

The node that reported the possible loss has recorded in its file "commits" that it used the promoted server.
The primary's dump names the standby, and lacks the branch that began with the promotion."""
import contextlib
import shutil

from harness import postgresql
from harness.mta import wait_for
from harness.site import site
from upgrade import clock, recording, store

LONDON = store.places()[0]
LOST_COMMITS = 20601
STANDBY = 'db2'


def new_node(world, name, server):
    """The file "commits" is in the node's directory."""
    prefix = ['env', f'STATE_DIRECTORY={world.directory / name}']
    node = world.mta(LONDON, site(LONDON, stack={'port': 0}), name, prefix=prefix)
    store.use_database(node, server)
    return node


def run_with_a_standby(world, primary, standby):
    """The standby is stopped before the node's last commits."""
    node = new_node(world, 'ex1', primary).start()
    wait_for(lambda: primary.sql("SELECT 1 FROM x400.notes WHERE topic = 'database-standbys'"), 'the note')
    position = primary.sql('SELECT pg_current_wal_flush_lsn()')
    wait_for(lambda: standby.sql(f"SELECT pg_last_wal_replay_lsn() >= '{position}'") == 't', 'the standby')
    standby.stop()
    node.send(LONDON.user('ann'), [LONDON.user('bob')], 'lost')
    node.stop()


def promote(world, standby, kept):
    """Returns the period of the possible loss."""
    assert standby.start().sql('SELECT pg_promote()') == 't'
    node = new_node(world, 'ex2', standby).start()
    [event] = node.wait_event(LOST_COMMITS)
    assert event['fields']['loss'] == 'possible'
    period = wait_for(lambda: node.ctl('status').get('lost-span'), 'the period of the loss')
    node.stop()
    shutil.copy(node.directory / 'commits', kept)
    return period


def record(world, out):
    kept, log = world.directory / 'promotion', world.directory / 'postgresql.log'
    kept.mkdir()
    with store.database(log, world.directory) as primary, contextlib.ExitStack() as stack:
        standby = postgresql.Server(primary.data.with_name('template'), log, [], primary.data,
                                    listen_addresses='', fsync='off', cluster_name=STANDBY)
        stack.callback(standby.remove)
        run_with_a_standby(world, primary, standby.start())
        primary.dump(kept / 'primary.dump')
        primary.stop()
        facts = {'primary-ms': clock.now_ms()}
        with clock.set_to(clock.now_ms() + store.DAY_MS):
            facts['lost-span'] = promote(world, standby, kept)
            standby.dump(kept / 'promoted.dump')
            facts['promoted-ms'] = clock.now_ms()
    recording.pack(kept, out / 'promotion.tar.xz')
    recording.write(out / 'promotion.json', facts)


@contextlib.contextmanager
def opened(world, release, name):
    """Restores the dump "primary" or "promoted" on the day it was made. Yields a new node that uses it, the
    node of the recording, which does not run, and the facts."""
    was, kept = recording.read(release / 'promotion.json'), world.directory / 'promotion'
    recording.unpack(release / 'promotion.tar.xz', world.directory)
    with clock.set_to(was[f'{name}-ms']), store.database(world.directory / 'postgresql.log') as server:
        store.restore(server, kept / f'{name}.dump')
        new, recorded = new_node(world, 'ex3', server), new_node(world, 'ex2', server)
        shutil.copy(kept / 'commits', recorded.directory)
        yield new.start(), recorded, was
        for node in recorded, new:
            node.stop()
