# SPDX-License-Identifier: Apache-2.0
"""What an active/passive and an active/active cluster both promise."""
import signal

import pytest

from harness.lab import GONE, NOT_READY, PORT
from harness.p1client import P1Client, P1Error
from harness.traffic import BUSY, Mailbox

UNKNOWN_CALLER = 9301


def test_kill(either, form):
    """Each time the node dies that has the long queue."""
    lab, count = either, form.pick(200, 100_000)
    waiting = lab.backlog(count)
    traffic = lab.traffic(form.pick(1, 9) * ['peer2'])  # a paused connector opens a single association
    kills = form.pick(1, 30)
    for _ in range(kills):
        node = lab.home('peer1')
        peers = [peer.name for peer in lab.peers if lab.home(peer.name) is node]
        with lab.without(node, signal.SIGKILL) as killed:
            for peer in peers:
                form.figure(f'until its queue to {peer} moves again, s', traffic.silence(peer, killed), 3)
        traffic.flows()
    form.floor('messages a second', traffic.rate(), 196)
    traffic.stop()
    assert lab.stored() >= waiting
    lab.ask('connector', 'resume', 'to peer1')
    form.figure('deliveries', traffic.finish() + waiting)
    backlog = Mailbox(lab.peers[:1], 'bob').numbers()
    assert (len(backlog), backlog.total()) == (count, waiting)
    assert not any(peer.events(UNKNOWN_CALLER) for peer in lab.peers)
    form.figure('transfers that were repeated, and dropped by the peers', lab.repeated())
    form.figure('takeovers', len(lab.events(GONE)), kills)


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


def test_a_connection_without_a_bind_does_not_delay_draining(either):
    """Load balancers and port scanners make such connections, and a moved address leaves some behind."""
    def steps():
        with either.network.inside('caller'):
            client = P1Client(either.addresses_of(node)[0], PORT)
        try:
            with client:
                assert node.ctl('node', 'drain')['state'] == 'drained'
                with pytest.raises(P1Error) as refusal:
                    client.bind(either.caller.name, either.caller.password)
                assert str(refusal.value) == BUSY
        finally:
            node.run('node', 'resume')
    node = either.nodes[0]
    either.undisturbed(steps)
