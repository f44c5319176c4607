# SPDX-License-Identifier: Apache-2.0
"""The alerts about a database standby that is gone or behind."""
import shlex
import signal

import pytest

from harness.api import Api
from harness.lab import HOSTS
from harness.mta import wait_for

UNSAFE = 20604


def alerts(node, rule='database-standby'):
    return [alert for alert in Api(node).get('/v1/attention') if alert['rule'] == rule]


def open_alerts(node, rule='database-standby'):
    return [alert for alert in alerts(node, rule) if alert['level'] != 'solved']


def wait_alert(node, words):
    wait_for(lambda: words in str(open_alerts(node)), words, 120, 0.5)
    [alert] = open_alerts(node)
    assert alert['severity'] == 'warning'
    return alert


def wait_resolved(node):
    wait_for(lambda: not open_alerts(node), 'the alert ends', 120, 0.5)


def remembered(lab):
    return lab.database.sql("SELECT 1 FROM x400.notes WHERE topic = 'database-standbys'")


@pytest.fixture
def standby(cold):
    server = cold.server('db2', primary=HOSTS['db1'], cluster_name='paris', max_standby_streaming_delay=-1)
    cold.start(cold.nodes[0])
    wait_for(lambda: remembered(cold), 'the standby is known')
    assert not alerts(cold.nodes[0])
    return server


def test_a_vanished_standby_is_one_alert_until_it_returns_or_is_dismissed(cold, standby):
    def assert_missing(node):
        alert = wait_alert(node, 'previously: paris')
        [notice] = wait_for(lambda: [a for a in alerts(node, 'events') if a['event']['number'] == UNSAFE],
                            'the notice about asynchronous replication')
        assert notice['part-of'] == alert['id'] and 'resolved' not in notice['summary']

    first, second, _ = cold.nodes
    wait_for(lambda: 'paris' in first.run('status')[1], 'the standby is reported as asynchronous')
    standby.crash()
    assert_missing(first)
    assert 'none of its standbys is synchronous' in first.run('status')[1]
    cold.end(first, signal.SIGTERM)
    cold.start(first, second)
    assert_missing(second)
    standby.start()
    wait_resolved(second)

    standby.crash()
    wait_alert(second, 'previously: paris')
    second.ask('dismiss', 'standby')
    for node in first, second:
        wait_for(lambda: 'missing a standby' not in str(node.ask('status').get('warnings')), 'the status')
    assert [alert['closed'] for alert in alerts(second)] == ['dismissed'] and not remembered(cold)


def test_a_standby_that_does_not_replay(cold, standby):
    node = cold.nodes[0]
    cold.database.sql('GRANT pg_read_all_stats TO x400d')
    standby.sql('SELECT pg_wal_replay_pause()')
    wait_alert(node, 'paris is over 30 s behind')
    assert node.run('dismiss', 'standby')[0] != 0
    standby.sql('SELECT pg_wal_replay_resume()')
    wait_resolved(node)


def test_a_former_primary_that_cannot_follow_must_be_rebuilt(cold, standby):
    node, former = cold.nodes[0], cold.database
    former.sql('GRANT pg_read_all_stats TO x400d')
    wait_for(lambda: standby.sql("SELECT pg_has_role('x400d', 'pg_read_all_stats', 'MEMBER')") == 't',
             'the standby has the grant')
    cold.end(node, signal.SIGTERM)
    standby.sql('SELECT pg_promote()')
    standby.set('wal_keep_size', '200MB')
    former.sql('CREATE TABLE diverged ()')
    former.set('primary_conninfo', f'host={HOSTS["db2"]} user=postgres application_name=london')
    former.stop()
    (former.data / 'standby.signal').touch()
    former.start()
    cold.database = standby
    cold.start(node)
    assert 'rebuild it' in wait_alert(node, 'london is connected, but receives nothing')['text']

    former.stop()
    cold.server('db1', primary=HOSTS['db2'], cluster_name='london')
    wait_resolved(node)


def test_a_silent_standby_keeps_its_alert_when_it_is_disconnected(cold, standby):
    node = cold.nodes[0]
    cold.database.sql('GRANT pg_read_all_stats TO x400d')
    cold.database.set('wal_sender_timeout', '0')
    with cold.network.cut('db1', ['db2']):
        silent = wait_alert(node, 'paris has confirmed nothing')
        cold.database.set('wal_sender_timeout', '1s')
        gone = wait_alert(node, 'previously: paris')
    assert (silent['id'], silent['since-ms']) == (gone['id'], gone['since-ms'])


def test_the_alert_says_how_to_continue_without_a_synchronous_standby(cold, standby):
    node = cold.nodes[0]
    cold.database.set('synchronous_standby_names', 'paris')
    standby.crash()
    alert = wait_for(lambda: [a for a in open_alerts(node, 'store') if 'To continue without' in a['text']],
                     'mail has stopped', every=0.5)[0]
    words = shlex.split(alert['offers'][0]['with'])
    cold.database.sql(*(sql for option, sql in zip(words, words[1:]) if option == '-c'))
    cold.wait_ready()
    node.ask('send', '--from', cold.place.user('ann'), '--to', cold.place.user('bob'), '--text', 'hello')
    wait_alert(node, 'previously: paris')
