# SPDX-License-Identifier: Apache-2.0
"""Active/active, while the clocks of the database host or of the nodes are wrong."""
import pathlib
import signal
import tempfile
import time

import pytest

from harness.api import Api
from harness.lab import Active
from harness.mta import wait_for
from upgrade.clock import Calendar

YEAR = 365 * 86400
JUMPED, WRONG = 20640, 20629


@pytest.fixture(name='lab')
def lab_fixture(template, build, tmp_path):
    """The database and each node have a calendar of their own."""
    lab = build(Active)
    # PostgreSQL runs as another user, who cannot enter tmp_path.
    directory = pathlib.Path(lab.enter_context(tempfile.TemporaryDirectory()))
    directory.chmod(0o755)
    lab.database_clock = Calendar(directory / 'calendar')
    lab.database_clock.file.chmod(0o644)
    for node in lab.nodes:
        node.clock = Calendar(tmp_path / f'{node.name}-calendar')
        node.prefix += node.clock.prefix
    return lab.with_store(template, lab.database_clock.prefix).open()


def alerts(lab, rule):
    return [alert for alert in Api(lab.up[0]).get('/v1/attention')
            if alert['rule'] == rule and alert['level'] != 'solved']


def states(lab):
    return {row['node']: row['state'] for row in lab.ask('node', 'list')}


def wait_all_ready(lab):
    wait_for(lambda: list(states(lab).values()) == ['ready'] * 3, 'all nodes are ready')


def test_the_database_clock_warns_and_stops_nothing(lab):
    traffic = lab.traffic()
    assert not alerts(lab, 'database-clock')
    lab.database_clock.jump(4)
    assert wait_for(lambda: alerts(lab, 'database-clock'), 'the warning')[0]['severity'] == 'warning'
    lab.database_clock.jump(YEAR)
    wait_for(lambda: ['365 d' in a['text'] for a in alerts(lab, 'database-clock')] == [True] * 3, 'all warn')
    traffic.flows()
    lab.end(lab.nodes[2], signal.SIGTERM)
    lab.start(lab.nodes[2])
    wait_all_ready(lab)
    traffic.flows()
    lab.database_clock.jump(-YEAR - 4)
    wait_for(lambda: not alerts(lab, 'database-clock'), 'the warning clears')
    assert not lab.events(WRONG, JUMPED)
    traffic.finish()


@pytest.mark.parametrize('error', [YEAR, -YEAR])
def test_all_nodes_are_wrong_without_the_database(lab, error):
    traffic = lab.traffic()
    for jumps, seconds in enumerate((error, -error), 1):
        for node in lab.nodes:
            node.clock.jump(seconds)
        for node in lab.nodes:
            node.wait_event(JUMPED, jumps)
        wait_all_ready(lab)
        traffic.flows()
        wait_for(lambda: alerts(lab, 'clock-jump'), 'the alert')
    traffic.finish()


@pytest.mark.parametrize('error', [YEAR, -YEAR])
def test_mail_that_enters_at_a_node_with_a_wrong_clock_gets_the_right_time(lab, error):
    odd, peer = lab.nodes[1], lab.peers[0]
    others = lab.others(odd)
    sent = []

    def submit():
        before = time.time()
        sent.append(odd.send(lab.place.user('ann'), [peer.place.user('bob')]))
        item, = wait_for(lambda: [row for row in odd.queue() if row['mts-id'] == sent[-1]],
                         'the message is queued')
        assert before - 10 < item['arrival-ms'] / 1000 < time.time() + 10

    lab.ask('connector', 'pause', 'to peer1')
    traffic = lab.traffic(['peer2'])
    odd.clock.jump(error)
    submit()  # The node has not noticed its error yet.
    wait_for(lambda: states(lab)['ex2'] == 'wrong-clock', 'ex2 stops')
    submit()
    lab.end(odd, signal.SIGKILL)
    lab.spawn(odd)
    odd.wait_event(WRONG, 2)
    submit()

    for node in *others, odd:
        lab.end(node, signal.SIGTERM)
    lab.start(odd)  # Now there is no other node to compare the clock with.
    submit()
    lab.start(*others)
    odd.clock.jump(-error)
    wait_all_ready(lab)

    lab.ask('connector', 'resume', 'to peer1')
    wait_for(lambda: sorted(m['mts-id'] for m in peer.messages('bob')) == sorted(sent), 'all mail arrives')
    traffic.finish()
    assert not odd.reports('ann') and not lab.events(JUMPED)


def test_a_node_that_disagrees_with_the_others_stops_although_the_database_agrees(lab):
    odd = lab.nodes[1]
    lab.database_clock.jump(60)
    odd.clock.jump(60)
    wait_for(lambda: states(lab) == {'ex1': 'ready', 'ex2': 'wrong-clock', 'ex3': 'ready'}, 'ex2 stops')
    odd.clock.jump(-60)
    wait_all_ready(lab)
    assert len(lab.events(WRONG)) == 1
