# SPDX-License-Identifier: Apache-2.0
"""What an active/passive and an active/active cluster both promise."""
import signal

from harness.lab import GONE, NOT_READY
from harness.traffic import BUSY

UNKNOWN_CALLER = 9301


def test_kill(either, form):
    """Each time the node dies that has the long queue."""
    lab = either
    waiting = lab.backlog(form.pick(200, 100_000))
    traffic = lab.traffic()
    for _ in range(form.pick(1, 30)):
        with lab.without(lab.home('peer1'), signal.SIGKILL) as killed:
            form.figure('until its queue moves again, s', traffic.silence('peer1', killed), 3)
            traffic.flows('peer2')
        traffic.flows()
    lab.ask('connector', 'resume', 'to peer1')
    form.figure('deliveries', traffic.finish() + waiting)
    assert {box['name']: box['entries'] for box in lab.peers[0].ctl('mailbox', 'list')}['bob'] == waiting
    assert not any(peer.events(UNKNOWN_CALLER) for peer in lab.peers)


def test_upgrade(either, form):
    """The steps of the guide, one node after the other."""
    lab = either
    traffic = lab.traffic()
    for node in lab.nodes:
        with form.within(30, 'draining'):
            lab.undisturbed(lambda: node.ctl('node', 'drain'))
        with lab.without(node, signal.SIGTERM):
            traffic.flows()
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)


def test_drain_and_resume(either):
    def steps():
        try:
            assert node.ctl('node', 'drain')['state'] == 'drained'
            assert node.run('node', 'ready')[:2] == (NOT_READY, node.run('node', 'drain')[1])
            assert either.knock(node) == BUSY
        finally:
            node.run('node', 'resume')
        assert node.run('node', 'ready')[0] == 0
        assert either.knock(node) == 'accepted'
    node = either.nodes[0]
    either.undisturbed(steps)
