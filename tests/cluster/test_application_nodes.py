# SPDX-License-Identifier: Apache-2.0
"""Tokens, cursors and idempotency keys are valid on every node of an active/active cluster."""
import concurrent.futures
import itertools
import signal

import pytest

from harness.application import Application
from harness.console import Console, trust
from harness.mta import X400D, wait_for
from harness.site import Place, site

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


@pytest.mark.mixed_versions
def test_keys_are_valid_throughout_a_rolling_upgrade(last_release, cold):
    def versions():
        return {node.get('version') for node in new.ask('node', 'list')}

    def send(application, key):
        return application.send(key, to=['bob'], text='t')['id']

    lab, (new, _, old) = cold, cold.nodes
    old.program = last_release
    for node in lab.nodes:
        trust(node)
    lab.create_site_on(old)
    lab.open()
    consoles = [Console(node).start() for node in (new, old)]
    for console in consoles:
        lab.callback(console.stop)
    token = Application.create(consoles[0], 'ann').token
    at_new, at_old = (Application(console, token) for console in consoles)
    wait_for(lambda: len(versions() - {None}) == 2, 'the old node publishes its version', every=0.2)
    sent = [send(at_new, 'a'), send(at_old, 'b')]
    assert [send(at_old, 'a'), send(at_new, 'b')] == sent
    with lab.without(old, signal.SIGTERM):
        old.program = X400D
    wait_for(lambda: len(versions()) == 1, 'all nodes are upgraded', every=0.2)
    assert [send(at_new, 'a'), send(at_new, 'b')] == sent and len(new.messages('bob')) == 2


def test_send_is_not_repeated_when_the_database_fails_during_its_commit(database, world):
    london = Place('london')
    store = f'postgresql://postgres@/x400d?host={database.data}'
    node = world.mta(london, site(london, []), 'node', store=store).start()
    send = 'send', '--from', 'ann', '--to', 'bob', '--text', 't'
    wait_for(lambda: node.run(*send)[0] == 0, 'the node accepts mail')
    waiting = "FROM pg_locks WHERE NOT granted AND relation = 'x400.objects'::REGCLASS"
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        with database.transaction('LOCK x400.objects IN SHARE MODE'):
            sending = pool.submit(node.run, *send)
            wait_for(lambda: database.sql(f'SELECT pg_terminate_backend(pid) {waiting}'), 'the commit waits')
        assert sending.result()[0] == 0, sending.result()
    assert len(node.messages('bob')) == 2
