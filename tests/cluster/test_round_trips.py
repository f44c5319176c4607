# SPDX-License-Identifier: Apache-2.0
"""What mail asks of the database, counted: so it holds at any distance, and on a machine of any speed.
tests/bench/run database has the times."""
import json
import re

import pytest

from harness.mta import wait_for

STATEMENT = re.compile(r'^x400d (?:writer|reader) .*?LOG:  execute \S+: (.*)', re.M)


@pytest.fixture
def logged(cold):
    """A lab whose server logs each statement."""
    for name, value in (('log_line_prefix', '%a '), ('log_parameter_max_length', 0),
                        ('log_statement', 'all')):
        cold.database.set(name, value)
    return cold


def start(lab):
    lab.move(lab.addresses[0], lab.nodes[0])
    lab.start(lab.nodes[0])


def statements_of(lab, step):
    """What writer and readers run meanwhile."""
    before = lab.database.log.stat().st_size
    step()
    return STATEMENT.findall(lab.database.log.read_bytes()[before:].decode(errors='replace'))


def finish(load):
    said = load.stdout.read()
    assert load.wait() == 0, said


def test_a_thousand_recipients_take_a_few_statements(logged):
    """Heartbeats and events come by the clock, and are left out."""
    lab, here, count = logged, logged.place, 1000
    start(lab)
    objects = {here.mailbox(f'u{n}'): {'addresses': [here.user(f'u{n}')]} for n in range(1, count + 1)}
    lab.nodes[0].ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())

    def deliver():
        return statements_of(lab, lambda: finish(lab.flood(here, 1, '-c', 1, '-r', count,
                                                           '-R', here.user('u#'))))
    of_mail = [text for text in lab.undisturbed(deliver)
               if re.search('objects|deliveries|digests|track', text)]
    assert int(lab.database.sql('SELECT COUNT(DISTINCT mailbox) FROM x400.deliveries')) == count
    assert 0 < len(of_mail) <= 20, of_mail


def test_the_receipts_of_a_long_list_share_reads_and_commits(logged):
    lab, here, count = logged, logged.place, 1000
    start(lab)
    members = [f'u{n}' for n in range(1, count + 1)]
    objects = {here.mailbox(name): {'addresses': [here.user(name)], 'receipts': 'on-delivery'}
               for name in members}
    everybody = here.mailbox('all').replace('cn=Recipients', 'cn=Distribution Lists')
    objects[everybody] = {'addresses': [here.user('all')], 'members': members}
    lab.nodes[0].ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())

    def entries(condition):
        return int(lab.database.sql(f'SELECT COUNT(*) FROM x400.deliveries WHERE mailbox {condition}'))

    def ask_for_receipts():
        lab.nodes[0].ctl('send', '--from', here.user('ann'), '--to', here.user('all'), '--receipt',
                         '--text', 'hello')
        wait_for(lambda: entries("= '(receipts)'") == 0, 'all receipts are sent')
    statements = statements_of(lab, ask_for_receipts)
    assert entries("LIKE '%cn=ann'") == count
    scans = [text for text in statements if re.match('SELECT .* FROM deliveries WHERE mailbox', text)]
    commits = [text for text in statements if re.search('FROM objects .* FOR UPDATE', text)]  # locks once
    assert 0 < len(scans) <= count / 10
    assert 0 < len(commits) <= count / 10


def test_callers_share_a_commit_when_the_database_is_far(logged):
    """Two halves that take turns would need two commits for a message of each."""
    lab, callers, turns = logged, 4, 20
    if not lab.form.distance_ms:
        lab.network.move_away(['db1'], 20)
    start(lab)
    lab.ask('connector', 'pause', 'to sink')

    def commits_with_mail():
        load = statements_of(lab, lambda: finish(lab.flood(lab.sink, callers * turns, '-c', callers)))
        return sum('INSERT INTO objects' in text for text in load)
    wait_for(lambda: commits_with_mail() < 1.5 * turns, 'the callers come back together')
