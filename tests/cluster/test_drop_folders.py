# SPDX-License-Identifier: Apache-2.0
"""Drop folders can move from one node to another at the worst moment."""
from harness.api import Api
from harness.drop import FAULTY, ORDER, Drop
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
