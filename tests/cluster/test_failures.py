# SPDX-License-Identifier: Apache-2.0
"""Active/active under traffic, while nodes, lines and database servers fail. A sleep here is the length
of a failure."""
import collections
import time

import pytest

from harness.cutter import Cutter
from harness.form import Form
from harness.lab import BROKEN, DUPLICATE, FENCED, FROZEN, GONE, THAWED
from harness.mta import wait_for
from harness.traffic import BUSY


def test_pause(lab, form):
    def row():
        return lab.database.sql(f'SELECT dead, beat FROM x400.nodes WHERE epoch = {epoch}')

    traffic = lab.traffic()
    with lab.home('peer1').paused():
        time.sleep(form.pick(0.3, 1))
    traffic.flows()
    form.figure('takeovers and broken associations after 1 s', len(lab.events(GONE, BROKEN)), 0)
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
            repeated = len(lab.peers[0].events(DUPLICATE))
        with form.within(5, 'from waking until it is ready again'):  # systemd adds 1 s
            with lab.lock:  # a new start would remove the row
                wait_for(lambda: any(str(e['fields']['epoch']) == epoch for e in node.events(FENCED)),
                         'it learns of its death')
                assert row() in (last, ''), 'it has committed since'
            lab.wait_ready(node)
        if seconds != 2:  # its heir has sent all that it had
            form.figure('transfers after waking', len(lab.peers[0].events(DUPLICATE)) - repeated, 0)
        traffic.flows()
    form.figure('deliveries', traffic.finish())


def test_cut_off(lab, form):
    """One node is taken over. If none reaches the database, none is."""
    traffic = lab.traffic()
    node = lab.home('peer1')
    with lab.network.cut('db1', [node.name]):
        began = time.time()
        with form.within(1.5, 'until binds are refused as busy'):
            wait_for(lambda: lab.knock(node) == BUSY, 'busy')
        wait_for(lambda: not node.is_ready(), 'it is not ready')
        form.figure('until its queue moves again, s', traffic.silence('peer1', began), 3)
        wait_for(lambda: any(e['fields']['name'] == node.name for e in lab.events(GONE)), 'it is gone')
    node.wait_event(FENCED)
    lab.wait_ready()
    traffic.flows()

    gone = len(lab.events(GONE))
    for seconds in form.pick([0], [0, 0.5, 1, 2, 5, 10]):
        with lab.network.cut('db1', lab.names):
            wait_for(lambda: not any(node.is_ready() for node in lab.nodes), 'no node is ready')
            time.sleep(seconds)
            for node in form.pick([], lab.nodes):
                with form.within(1.5, 'a bind meanwhile'):
                    assert lab.knock(node) == BUSY
        with form.within(2, 'until all are back'):
            lab.wait_ready()
        traffic.flows()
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


def test_commit_in_doubt(replicated, form):
    """A group that is wrongly taken for stored loses mail or sends it again. One that is wrongly run again
    fails, or meets its own digests."""
    lab = replicated
    cutter = lab.enter_context(Cutter(lab.network, 'db1'))
    lab.use('x400d', servers='%s:%d' % cutter.server_address)
    traffic = lab.open().traffic()
    cutter.wanted = form.pick(8, 1000)
    while (cuts := len(cutter.fates)) < cutter.wanted:
        wait_for(lambda: len(cutter.fates) > cuts, 'another line is cut', every=0.2)
        if ('at once', True) not in cutter.fates and cutter.wanted < 100:  # the node may win that race too
            cutter.wanted = max(cutter.wanted, len(cutter.fates) + 1)
    traffic.flows()
    form.figure('messages a second', traffic.rate())
    form.figure('deliveries', traffic.finish())
    form.figure('cuts', len(cutter.fates))
    for (way, committed), count in sorted(collections.Counter(cutter.fates).items()):
        form.figure(f'came {way}, {"committed" if committed else "not committed"}', count)
    assert ('at once', True) in cutter.fates and ('after the answer', True) not in cutter.fates
    form.figure('takeovers', len(lab.events(GONE)), 0)
    if form.full or not lab.events(GONE, FROZEN):
        assert not lab.events(BROKEN, DUPLICATE) and not lab.repeated()
