# SPDX-License-Identifier: Apache-2.0
"""Active/active under traffic, while nodes, lines and database servers fail. A sleep here is the length
of a failure."""
import time

import pytest

from harness.form import Form
from harness.lab import FENCED, FROZEN, GONE, THAWED
from harness.mta import wait_for
from harness.traffic import BUSY


def test_pause(lab, form):
    def row():
        return lab.database.sql(f'SELECT dead, beat FROM x400.nodes WHERE epoch = {epoch}')

    traffic = lab.traffic()
    with lab.home('peer1').paused():
        time.sleep(form.pick(0.3, 1))
    traffic.flows()
    form.figure('takeovers after a pause of 1 s', len(lab.events(GONE)), 0)
    for seconds in form.pick([0], [2, 5, 30]):
        node = lab.home('peer1')
        with node.paused():
            began = time.time()
            epoch = lab.database.sql(f"SELECT MAX(epoch) FROM x400.nodes WHERE name = '{node.name}'")
            wait_for(lambda: not row().startswith('0|'), 'it is taken for dead', every=0.1)
            last = row()
            if seconds != 2:
                form.figure('until its queue moves again, s', traffic.silence('peer1', began), 3)
            time.sleep(max(0, began + seconds - time.time()))
        with form.within(5, 'from waking until it is ready again'):  # systemd adds 5 s
            with lab.lock:  # a new start would remove the row
                wait_for(lambda: any(str(e['fields']['epoch']) == epoch for e in node.events(FENCED)),
                         'it learns of its death')
                assert row() in (last, ''), 'it has committed since'
            lab.wait_ready(node)
        traffic.flows()
    form.figure('deliveries', traffic.finish())


def test_cut_off(lab, form):
    """One node is taken over. If none reaches the database, none is."""
    traffic = lab.traffic()
    node = lab.home('peer1')
    with lab.network.cut('db1', [node.name]):
        began, process = time.time(), node.process
        with form.within(1.5, 'until binds are refused as busy'):
            wait_for(lambda: lab.knock(node) == BUSY or process.poll(), 'busy')
        wait_for(lambda: not node.is_ready(), 'it is not ready')
        form.figure('until its queue moves again, s', traffic.silence('peer1', began), 3)
        wait_for(lambda: any(e['fields']['name'] == node.name for e in lab.events(GONE)), 'it is gone')
    node.wait_event(FENCED)
    lab.wait_ready()
    traffic.flows()

    gone = len(lab.events(GONE))
    with lab.network.cut('db1', lab.names):
        wait_for(lambda: not any(node.is_ready() for node in lab.nodes), 'no node is ready')
        time.sleep(form.pick(0, 5))
    with form.within(2, 'until all are back'):
        lab.wait_ready()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers when all were cut off', len(lab.events(GONE)) - gone, 0)


@pytest.mark.parametrize('seconds', Form.pick([0], [5, 30]))
def test_failover(cold, form, seconds):
    """The primary's machine falls silent."""
    lab = cold
    standby = lab.add_standby()
    traffic = lab.open().traffic()
    lab.network.unplug('db1')
    lab.database.crash()
    lab.database = standby
    time.sleep(seconds)
    wait_for(lambda: BUSY in map(lab.knock, lab.nodes), 'busy')
    standby.sql('SELECT pg_promote()')
    promoted = time.time()
    traffic.flows()
    form.figure('from the promotion to an acknowledgement, s',
                min(when for when in traffic.acknowledged if when > promoted) - promoted, 2)
    lab.wait_ready()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)
    assert lab.events(FROZEN) and lab.events(THAWED)


def test_commit_in_doubt(lab, form):
    """The server ends the line of a writer, if possible of one that is at work."""
    def cut():
        return lab.database.sql(
            "SELECT pg_terminate_backend(pid) FROM (SELECT pid FROM pg_stat_activity WHERE application_name"
            " LIKE 'x400d writer%' AND backend_start < now() - INTERVAL '200 ms'"
            " ORDER BY state = 'idle', random() LIMIT 1) AS victim") == 't'

    traffic = lab.traffic()
    for _ in range(form.pick(20, 1000)):
        wait_for(cut, 'a writer is connected')
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)
