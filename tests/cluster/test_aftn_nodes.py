# SPDX-License-Identifier: Apache-2.0
"""x400aftn beside three active nodes. It calls a virtual address, and any node may call it."""
import math
import re
import select
import signal
import socket
import subprocess
import time

import pytest

from harness import circuit_kills
from harness.aftn import Message
from harness.amhs import Land, address as or_address
from harness.api import Api
from harness.circuit import AFTNLANDS, CHANNEL_UP, TABLES, AftnGateway, Circuit
from harness.lab import HOSTS, PORT
from harness.mta import CtlError, wait_for
from harness.site import Place


def test_nothing_is_lost_or_doubled_when_the_node_at_work_is_killed(cold, form):
    lab, called = cold, cold.addresses[0]
    here = Land('iutland', called, PORT)
    with lab.network.inside('caller'), Circuit(lab.directory, here, address=HOSTS['caller']) as x:
        for node, address in zip(lab.nodes, lab.addresses):
            node.place = here
            node.write_site(x.site(stack={'local-addresses': lab.addresses, 'freebind': True}))
            lab.move(address, node)
        lab.start(*lab.nodes)
        x.mta = lab.nodes[0]
        x.centre, x.gateway = x.attach(x.gate, 'ack', x.tap())
        x.gateway.start()
        x.nothing_more()

        def revive():
            lab.hand_over(victim, lab.up[0])
            lab.start(victim)

        every = circuit_kills.steps('ack')
        steps = form.pick([step for step in every if step.name == 'acknowledgement'], every)
        for step in steps:
            lab.wait_ready()
            victim = lab.holders[called] if step.is_inward or step.place == 'to_mta' else lab.home('G1')
            mail = circuit_kills.Round(x, form.pick(2, math.ceil(1000 / len(steps))))
            assert mail.run(step, lambda: lab.end(victim, signal.SIGKILL), revive) == 0, step
        x.nothing_more()


def test_all_nodes_avoid_a_circuit_on_probation(cold):
    lab, here = cold, Land('iutland', cold.addresses[0], PORT)
    with lab.network.inside('caller'), Circuit(lab.directory, here, address=HOSTS['caller']) as x:
        spare = Place('G2', address=HOSTS['caller'])
        ours = x.site(stack={'local-addresses': lab.addresses, 'freebind': True})
        ours['objects'] |= x.objects_of(spare, 'IUTAYFYH', [{'space': AFTNLANDS[0], 'cost': 50}])
        for node, address in zip(lab.nodes, lab.addresses):
            node.place = here
            node.write_site(ours)
            lab.move(address, node)
        lab.start(*lab.nodes)
        x.mta = lab.others(lab.home('G1'))[0]  # The gateway does not report to the owner of its queue.
        x.centre, x.gateway = x.attach(x.gate, 'ack', {})
        spare_centre, spare_gateway = x.attach(spare, 'ack', {}, letters=('CIA', 'ICA'))
        spare_gateway.start().wait_event(CHANNEL_UP)
        x.gateway.start()
        for count in (1, 2):
            x.gateway.wait_event(CHANNEL_UP, count)
            wait_for(lambda: x.centre.connection, 'the centre is connected').shutdown(socket.SHUT_RDWR)

        def expect_route(centre, connector):
            for node in lab.nodes:
                wait_for(lambda: node.ask('route', 'BAAAZPZX')['chosen'].endswith(f'/cn={connector}'),
                         'the node knows the state of the circuit', every=0.5)
                node.ask('send', '--from', 'IUTAMHAA', '--to', 'BAAAZPZX', '--ats', 'FF', '--text', 'PLAN')
                assert centre.texts() == ['PLAN']

        expect_route(spare_centre, 'to G2')
        x.mta.ask('aftn', 'write', '--text', 'SVC TEST', '--gateway', 'G1')
        assert x.centre.texts() == ['SVC TEST']
        expect_route(x.centre, 'to G1')


def set_up(lab, folder, *options):
    """A gateway with a channel of files, beside the first node. Gives its process."""
    first = lab.nodes[0]
    first.ask('aftn', 'setup', 'IUTAYFYG', f'files-in={folder}/in', f'files-out={folder}/out',
              'circuit-in=BIA', 'circuit-out=IBA', 'centre-address=BAAAYFYX', '--directory', folder, *options)
    first.ask('aftn', 'import', TABLES)
    first.ask('aftn', 'route', 'to G1', 'BA')
    first.ask('add', 'mailbox', 'IUTAZTZX', f'addresses={or_address("IUTAZTZX")}')
    return start_gateway(lab, folder)


def start_gateway(lab, folder):
    first = lab.nodes[0]
    process = lab.enter_context(
        subprocess.Popen([*first.prefix, AftnGateway.program, '-c', folder / 'aftn.yaml']))
    lab.callback(process.kill)
    wait_for(lambda: first.ask('aftn', 'status')[0]['state'] == 'running', 'the gateway runs', every=0.2)
    return process


def send(node, text):
    node.ask('send', '--from', 'IUTAZTZX', '--to', 'BAAAZPZX', '--ats', 'FF', '--text', text)


def wait_sent(folder, text):
    wait_for(lambda: any(text in file.read_text() for file in folder.glob('out/*.aftn')), f'{text} has left')


def test_what_setup_makes_outlives_its_node(cold, tmp_path):
    lab, (first, second, _) = cold.open(), cold.nodes
    with pytest.raises(CtlError, match='add --host'):
        set_up(lab, tmp_path)
    mail = 'add', 'gateway', 'example.com', '--directory', tmp_path
    with pytest.raises(CtlError, match='add --host'):
        first.ask(*mail)
    other = HOSTS[second.name]
    with pytest.raises(CtlError, match='is not an address of this host'):
        first.ask(*mail, '--host', other)
    with pytest.raises(CtlError, match='is not an address of this host'):
        set_up(lab, tmp_path, '--host', other, '--dry-run')
    first.ask(*mail, '--host', HOSTS[first.name])
    set_up(lab, tmp_path, '--host', HOSTS[first.name])
    assert [one.get('warning') for one in first.ask('gateway', 'list')] == [None, None]

    def arrive(message, number):
        (tmp_path / 'draft').write_bytes(message.written(number))
        (tmp_path / 'draft').rename(tmp_path / 'in' / number)

    def told(*command):
        return ' '.join(second.run('--brief', *command)[1].split())

    arrive(Message('FROM NOWHERE', originator='QQAAFTAA'), 'BIA0001')
    wait_for(lambda: 'ALARM' in told('aftn', 'status'), 'the alarm is known', every=0.2)
    with lab.without(first, signal.SIGKILL):
        send(second, 'MEANWHILE')
        wait_sent(tmp_path, 'MEANWHILE')
        arrive(Message('INWARD', to=('IUTAZTZX',)), 'BIA0002')
        second.wait_messages('IUTAZTZX', 1)
        wait_for(lambda: re.search(f'not reporting to node {first.name},.*; an ALARM',
                                   told('aftn', 'status')),
                 'the alarm outlasts the node', every=0.2)
        assert 'Unknown originator (gateway G1)' in told('status')
    send(first, 'AFTERWARDS')
    wait_sent(tmp_path, 'AFTERWARDS')


def test_the_alarm_about_an_unreached_gateway_moves_with_its_queue(cold, tmp_path):
    def states():
        return {Api(node).get('/v1/gateways')[0]['state'] for node in lab.nodes}

    def new_home_has_called():
        assert states() == {'blocked'}
        return select.select([silent], [], [], 0)[0]

    lab, first = cold.open(), cold.nodes[0]
    set_up(lab, tmp_path, '--host', HOSTS[first.name])
    wait_for(lambda: states() == {'running'}, 'all nodes hear it', every=0.2)
    first.ask('set', 'to G1', f'remote-hosts={HOSTS["caller"]}', 'remote-port=1099')
    wait_for(lambda: states() == {'blocked'}, 'all nodes know', every=0.2)
    with lab.network.inside('caller'), socket.create_server((HOSTS['caller'], 1099)) as silent:
        lab.home('G1').ask('node', 'drain')
        wait_for(new_home_has_called, 'the new home calls, and learns nothing', every=0.1)
        until = time.monotonic() + 3  # Nodes publish what they know each second.
        wait_for(lambda: new_home_has_called() and time.monotonic() > until, 'all have published', every=0.1)


def test_a_gateway_on_loopback_is_told_of_and_the_advice_helps(cold, tmp_path):
    lab, (first, second, _) = cold.open(), cold.nodes
    gateway = set_up(lab, tmp_path, '--host', '127.0.0.1')
    wait_for(lambda: 'loopback' in second.run('status', '--brief')[1], 'the status warns', every=0.2)
    first.ask('node', 'drain')
    send(second, 'STUCK')
    wait_for(lambda: 'is running, but only one cluster node' in first.run('aftn', 'status')[1],
             'it says why', every=0.2)

    gateway.terminate()
    gateway.wait()
    file = tmp_path / 'aftn.yaml'
    file.write_text(file.read_text().replace('127.0.0.1', HOSTS[first.name]))
    second.ask('set', 'to G1', f'remote-hosts={HOSTS[first.name]}')
    start_gateway(lab, tmp_path)
    wait_sent(tmp_path, 'STUCK')
    wait_for(lambda: 'loopback' not in second.run('aftn', 'status')[1], 'all nodes know', every=0.2)
