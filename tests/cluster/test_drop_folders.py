# SPDX-License-Identifier: Apache-2.0
"""Drop folders, and the queue of their files, can move from one node to another at the worst moment."""
import signal

from harness.api import Api
from harness.drop import FAULTY, ORDER, Drop, order
from harness.mta import wait_for


def test_another_node_finishes_a_submission_and_all_know_of_trouble(lab, form):
    first, second, third = lab.nodes
    first.ctl('add', 'mailbox', 'edi')
    drop = Drop(first, 'edi', {'self': {'addresses': [Api(first).get('/v1/address', text='edi')['address']],
                                        'report': 'non-delivery'}})
    try:
        drop.put('self', 'order.edi')
        assert drop.run('--once', LD_PRELOAD=FAULTY, KILL_ON='"mts-id"')[0] == -9
        drop.configure(control=str(second.socket))
        drop.put('self', 'empty', b'')
        wait_for(lambda: drop.run('--once')[0] == 0, 'the node knows the mailbox')
        assert drop.states('self') == ['refused', 'delivered']
        assert [octets for octets, _ in drop.take('self')] == [ORDER]
        if form.full:  # Nodes read each other's notes only twice a minute.
            wait_for(lambda: 'self/failed' in str(Api(third).get('/v1/attention')), 'it needs attention', 60)
    finally:
        first.ctl('set', 'edi', 'drop-folders=false')


def test_files_keep_their_order_when_the_node_of_their_queue_is_killed(lab):
    def write(numbers):
        for n in numbers:
            sender.put('peer1', f'{n}.edi', order(n))
        wait_for(lambda: sender.run('--once')[0] == 0 and not sender.names('peer1/out'), 'all are submitted')

    peer, home, count = lab.peers[0], lab.home('peer1'), 40
    sender = Drop(lab.others(home)[0], 'ann', {'peer1': peer.place.user('bob')})
    receiver = Drop(peer, 'bob', {'cluster': lab.place.user('ann')})
    peer.stop()
    write(range(count // 2))
    with lab.without(home, signal.SIGKILL):
        write(range(count // 2, count))
        assert lab.stored() == count
        peer.start().wait_messages('bob', count)
    assert [octets for octets, _ in receiver.once().take('cluster')] == [order(n) for n in range(count)]
