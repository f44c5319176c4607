# SPDX-License-Identifier: Apache-2.0
"""All nodes give the same verdict, and a matter is told once, whichever node has it."""
import json
import signal

import pytest

from harness.lab import GONE, PORT
from harness.mta import wait_for
from harness.notified import script
from harness.p1client import P1Client, P1Error


def test_a_stop_is_known_everywhere_and_told_once(cold, tmp_path):
    def told():
        lines = (tmp_path / 'told').read_text().split('\n')[:-1]
        return [(problem['state'], note['node']) for note in map(json.loads, lines)
                for problem in note['matters'] if problem['rule'] == 'cannot-open']

    def wait_until_all_say(code, text):
        for node in cold.up:
            wait_for(lambda n=node: (said := n.run('health'))[0] == code and text in said[1].split('\n')[0],
                     f'{node.name} says {text}')

    (tmp_path / 'told').touch()
    for node in cold.nodes:
        node.configure(notify_command=script(tmp_path, f'cat >>{tmp_path}/told'), notify_delay=0)
    lab, peer = cold.open(), cold.peers[0]
    lab.ask('set', lab.place.server, 'alert-grace=0')
    wait_until_all_say(0, 'and 3 more have never connected')
    peer.stop()
    lab.nodes[0].send(lab.place.user('ann'), [peer.place.user('ann')])
    wait_until_all_say(2, 'Mail to peer1 is stopped. 1 message queued')
    home = lab.home('peer1')
    wait_for(told, 'it is told')

    lab.hand_over(home, lab.others(home)[0])
    assert lab.end(home, signal.SIGTERM) == 0
    heir = lab.home('peer1')
    wait_until_all_say(2, 'Mail to peer1 is stopped')
    assert heir.run('notify', 'test')[0] == 0
    peer.start()
    wait_for(lambda: len(told()) > 1, 'the end is told')
    assert told() == [('open', home.name), ('ended', heir.name)]
    assert next(node for node in lab.up if node is not heir).run('notify', 'test', heir.name)[0] == 0


def test_a_refusal_outlasts_its_node_and_ends_at_another(cold):
    def call(node, password):
        with lab.network.inside('peer1'):
            client = P1Client(lab.addresses_of(node)[0], PORT)
        with client:
            client.bind(peer.name, password)
            client.release()

    def wait_until_all_say(is_shut_out):
        for node in lab.up:
            wait_for(lambda n=node: ('from peer1 is failing' in n.run('health')[1]) == is_shut_out,
                     f'{node.name} knows', every=0.2)

    lab, peer = cold.open(), cold.peers[0].place
    home = lab.home('peer1')
    first, second = lab.others(home)[:2]
    for _ in range(3):
        with pytest.raises(P1Error):
            call(first, 'old')
    wait_until_all_say(True)
    assert lab.end(first, signal.SIGTERM) == 0
    wait_until_all_say(True)
    call(second, peer.password)
    wait_until_all_say(False)


def test_each_crash_is_told_once_and_a_restart_never(cold, tmp_path):
    def told():
        lines = (tmp_path / 'told').read_text().split('\n')[:-1]
        return [problem['id'] for note in map(json.loads, lines) for problem in note['matters']
                if problem['state'] == 'open' and problem['rule'] in ('crashed', 'node-gone')]

    def crash(node, is_back_at_once):
        before = told()
        cold.end(node, signal.SIGKILL)
        if not is_back_at_once:
            wait_for(lambda: told() == [*before, f'node-gone:{node.name}'], 'the dead node is told')
        cold.start(node)
        wait_for(lambda: f'x400d has failed on {node.name}' in node.run('health')[1], 'the crash is shown')
        wait_for(lambda: len(told()) > len(before), 'the crash is told')

    (tmp_path / 'told').touch()
    for node in cold.nodes:
        node.configure(notify_command=script(tmp_path, f'cat >>{tmp_path}/told'), notify_delay=3)
    lab = cold.open()
    [upkeep] = wait_for(lambda: [n for n in lab.nodes if '(upkeep)' in n.ask('node', 'ready')['queues']],
                        'a node does the upkeep')
    first, second = lab.others(upkeep)
    assert lab.end(first, signal.SIGTERM) == 0
    lab.start(first)
    crash(second, is_back_at_once=False)
    crash(first, is_back_at_once=True)
    crash(second, is_back_at_once=True)
    assert [name.partition(':')[2] for name in told()] == [second.name, first.name, second.name]


def test_two_nodes_with_one_name_are_reported(lab):
    def has_alert():
        return 'Two nodes are named ex1' in lab.nodes[1].run('health')[1]

    first, _, third = lab.nodes
    lab.end(first, signal.SIGKILL)
    lab.start(first)
    wait_for(lambda: lab.events(GONE), 'the previous run is declared dead')
    assert not [event for event in first.events() if 'Two nodes' in event['text']]
    for name, expected in ('ex1', True), ('ex3', False):
        lab.end(third, signal.SIGTERM)
        third.configure(node_name=name)
        lab.start(third)
        wait_for(lambda: has_alert() == expected, 'the alert follows the name')
