# SPDX-License-Identifier: Apache-2.0
"""With our keepalived.conf, an address moves only after a failure, or when no transfer is using it."""
import contextlib
import pathlib
import re
import signal
import subprocess
import threading
import time

import pytest

from harness import apdu
from harness.api import Api
from harness.mta import X400CTL, wait_for

pytestmark = pytest.mark.needs('keepalived')

EXAMPLE = pathlib.Path(__file__).parents[2] / 'examples/keepalived.conf'
# keepalived moves a free address after one question and a few advertisements.
QUESTIONS_TO_MOVE = 5
OPENED = 20020


class Keepalived:
    """The scripts run as root here, from a build directory that others may write to. Each run is recorded."""

    def __init__(self, lab, node, *options):
        self.log, self.questions = node.directory / 'keepalived.log', node.directory / 'questions'
        self.questions.touch()
        script, config = node.directory / 'x400ctl', node.directory / 'keepalived.conf'
        script.write_text(f'#!/bin/sh\necho $3 >>{self.questions}\n'
                          f'exec {X400CTL} --socket {node.socket} "$@"\n')
        script.chmod(0o755)
        config.write_text(EXAMPLE.read_text().replace('/usr/bin/x400ctl', str(script))
                          .replace('enable_script_security', '').replace('user x400d', 'user root'))
        with open(self.log, 'wb') as log:
            self.process = lab.enter_context(subprocess.Popen(
                [*node.prefix, 'keepalived', '--dont-fork', '--log-console', '--no-syslog', '--vrrp', '-f',
                 config, '-p', node.directory / 'main.pid', '-r', node.directory / 'vrrp.pid', *options],
                stderr=log))
        lab.callback(self.process.terminate)

    def takeovers(self):
        return self.log.read_text().count('Entering MASTER STATE')

    def wait_for_chance_to_move(self, address):
        def asked():
            return self.questions.read_text().split().count(address)

        before = asked()
        wait_for(lambda: asked() >= before + QUESTIONS_TO_MOVE, 'keepalived asks again', every=0.2)


def holders(lab, address):
    return [node for node in lab.nodes
            if subprocess.check_output([*node.prefix, 'ip', 'addr', 'show', 'to', address])]


def wait_at_owners(lab):
    for address, node in zip(lab.addresses, lab.nodes):
        wait_for(lambda: holders(lab, address) == [node], f'{address} is at {node.name}', every=0.1)


def wait_moved(lab, address, node):
    """Returns the new holder."""
    def find():
        found = holders(lab, address)
        return found[0] if len(found) == 1 and found != [node] else None
    return wait_for(find, f'{address} leaves {node.name}', every=0.1)


@pytest.fixture(name='lab')
def lab_fixture(cold):
    """The first node starts with all addresses, as when the guide is followed on one node after another."""
    cold.open(addresses=False)
    first, *others = cold.nodes
    first.keepalived = Keepalived(cold, first)
    wait_for(lambda: holders(cold, cold.addresses[-1]) == [first], 'the first node has all addresses')
    for node in others:
        node.keepalived = Keepalived(cold, node)
    wait_at_owners(cold)
    return cold


@contextlib.contextmanager
def transfer_in_progress(lab, address):
    """The message's last octets are sent when the block ends, and must then be acknowledged."""
    def send_slowly(tsdu):
        if client.activity and not has_begun.is_set() and len(tsdu) > 100:
            send(tsdu)
            has_begun.set()
            may_finish.wait()
        else:
            send(tsdu)

    sender, recipient = lab.caller.user('carol'), lab.place.user('ann')
    message = apdu.message(sender, [recipient], f'slow-{time.monotonic_ns()}'[:32],
                           apdu.ipm(sender, [recipient], 'slow', b'x' * 5000))
    has_begun, may_finish, acknowledged = threading.Event(), threading.Event(), []
    with lab.call(address, checkpoint=1) as client:
        send, client.transport.send = client.transport.send, send_slowly
        thread = threading.Thread(target=lambda: acknowledged.append(client.transfer(message)), daemon=True)
        thread.start()
        wait_for(has_begun.is_set, 'the transfer begins')
        try:
            yield
        finally:
            may_finish.set()
        wait_for(lambda: not thread.is_alive(), 'the transfer ends')
        assert acknowledged


def test_planned_moves_wait_for_a_transfer(lab):
    address, node = lab.addresses[-1], lab.nodes[-1]
    lab.ask('set', lab.place.server, 'stop-timeout=300')
    with transfer_in_progress(lab, address):
        node.ask('node', 'drain', '--no-wait')
        node.keepalived.wait_for_chance_to_move(address)
        assert holders(lab, address) == [node]
    heir = wait_moved(lab, address, node)

    with transfer_in_progress(lab, address):
        node.ask('node', 'resume')
        node.keepalived.wait_for_chance_to_move(address)
        assert holders(lab, address) == [heir]
    wait_at_owners(lab)


def test_a_node_stops_only_when_its_address_has_left(lab):
    """Otherwise the address would leave just after a quick restart, and cut the first transfers."""
    address, node = lab.addresses[-1], lab.nodes[-1]
    assert lab.end(node, signal.SIGTERM) == 0
    assert node not in holders(lab, address)


def test_outbound_mail_does_not_use_a_released_address(lab):
    """Messages are submitted from the moment of the release, and none of their transfers may be cut."""
    address, owner, peer = lab.addresses[-1], lab.nodes[-1], lab.peers[1]
    owner.ask('node', 'drain')
    heir = wait_moved(lab, address, owner)
    wait_for(lambda: lab.home('peer2') is heir, 'the queue follows the address')
    owner.ask('node', 'resume')

    def is_released():
        answer = Api(heir).post('/v1/node/claim', address=address, owner=owner.name)
        return not answer['claims']

    def send_until_moved():
        heir.send(lab.place.user('ann'), [peer.place.user('ann')])
        return holders(lab, address) == [owner]

    wait_for(is_released, 'the address is released', every=0.005)
    wait_for(send_until_moved, 'the address returns')
    lab.wait_idle()
    assert not heir.events(OPENED) and owner.events(OPENED)


def test_a_database_outage_moves_no_address(lab):
    """One address is away from its owner, and must stay there too."""
    address, owner = lab.addresses[-1], lab.nodes[-1]
    owner.ask('node', 'drain')
    wait_moved(lab, address, owner)
    before = [node.keepalived.takeovers() for node in lab.nodes]
    with lab.network.cut('db1', lab.names):
        wait_for(lambda: not any(node.is_ready() for node in lab.nodes), 'no node is ready')
        owner.keepalived.wait_for_chance_to_move(address)
    lab.wait_ready(*lab.others(owner))
    owner.keepalived.wait_for_chance_to_move(address)
    assert [node.keepalived.takeovers() for node in lab.nodes] == before


def test_the_address_leaves_a_node_that_has_lost_the_database(lab):
    address, node = lab.addresses[0], lab.nodes[0]
    with lab.network.cut('db1', [node.name]):
        wait_moved(lab, address, node)
    wait_at_owners(lab)


def test_each_address_is_announced_again_after_a_split(cold):
    """Timing decides whether a split does harm, so keepalived is asked how it has read the example."""
    keepalived = Keepalived(cold, cold.nodes[0], '--dump-conf')
    wait_for(keepalived.takeovers, 'keepalived has started')
    settings = re.findall(r'after receive higher priority advert = (\w+)', keepalived.log.read_text())
    assert len(settings) >= len(cold.addresses) and set(settings) == {'true'}


def test_an_owner_without_keepalived_does_not_block_its_address(lab):
    address, owner = lab.addresses[-1], lab.nodes[-1]
    owner.keepalived.process.terminate()
    heir = wait_moved(lab, address, owner)

    def accepts():
        owner.run('node', 'claim', address, owner.name)  # as a keepalived that cannot add the address
        return heir.run('node', 'claim', address, owner.name)[0] == 0

    wait_for(lambda: not accepts(), 'the address is released')
    wait_for(accepts, 'the owner gives up', every=0.5)
    with lab.call(address) as client:
        client.release()


def test_keepalived_moves_the_only_address_that_a_peer_knows(lab, form):
    address, node = lab.addresses[-1], lab.nodes[-1]
    traffic = lab.traffic()
    for _ in range(form.pick(1, 5)):
        began = time.time()
        lab.end(node, signal.SIGKILL)
        form.figure('until mail reaches that peer again, s', traffic.silence('peer2', began))
        heir = wait_moved(lab, address, node)
        lab.start(node)
        node = heir  # The address is busy, so it stays there.
    form.figure('deliveries', traffic.finish())
    wait_at_owners(lab)
    assert {e['fields']['peer'].split(':')[0] for e in lab.peers[1].events(20020, 9301)} == {
        address, lab.caller.address}
