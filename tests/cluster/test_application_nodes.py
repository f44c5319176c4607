# SPDX-License-Identifier: Apache-2.0
"""Tokens, cursors and idempotency keys are valid on every node of an active/active cluster."""
import concurrent.futures
import itertools
import signal

from harness.application import Application
from harness.console import Console, trust
from harness.mta import wait_for

EACH = 25


def test_an_application_can_use_any_node(cold):
    def send(sender):
        return [sender.send(to=['bob'], text='t')['sent'][0]['mts-id'] for _ in range(EACH)]

    for node in cold.nodes:
        trust(node)
    lab = cold.open()
    consoles = [Console(node).start() for node in lab.nodes]
    for console in consoles:
        lab.callback(console.stop)
    tokens = [Application.create(consoles[0], name).token for name in ('ann', 'bob')]
    anns, bobs = ([Application(console, token) for console in consoles] for token in tokens)

    # All nodes commit deliveries concurrently, while one cursor moves from node to node.
    seen, cursor = [], ''
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        senders = [pool.submit(send, ann) for ann in anns * 2]
        for bob in itertools.cycle(bobs):
            is_last = all(sender.done() for sender in senders)
            page = bob.get('inbox', after=cursor, limit=1000)
            seen += [item['mts-id'] for item in page['items']]
            cursor = page['next']
            if is_last:
                break
    assert sorted(seen) == sorted(mts_id for sender in senders for mts_id in sender.result())

    lab.nodes[0].ctl('rename', 'bob', 'orders')
    wait_for(lambda: bobs[1].ask('GET', 'inbox').status == 200, 'the other node has the new name')
    with bobs[1].waiting(after=cursor) as result:
        sent = anns[0].send('once', to=['orders'], text='t')
        assert [item['mts-id'] for item in result()[1]['items']] == [sent['sent'][0]['mts-id']]
    lab.end(lab.nodes[0], signal.SIGKILL)
    assert anns[0].ask('GET', 'inbox').status == 503
    assert anns[2].send('once', to=['orders'], text='t') == sent
    assert anns[1].statuses(sent) == ['delivered'] and len(bobs[1].ids(after=cursor)) == 1
    lab.nodes[1].ctl('token', 'revoke', 'ann')
    assert anns[2].ask('GET', 'inbox').status == 401
