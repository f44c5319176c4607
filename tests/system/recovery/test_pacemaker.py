# SPDX-License-Identifier: Apache-2.0
"""An MTA behind a virtual address that a peer knows as its only one, under a real Pacemaker with the
shipped configuration. Whatever fails, mail flows again and nobody has to do anything."""
import re

import pytest

from harness import netns, pacemaker
from harness.mta import X400CTL, X400D, CtlError, Mta, wait_for
from harness.pacemaker import VIP
from harness.site import Place, site

PEER = '192.0.2.80'


class Scene:
    """Two nodes and a witness are one MTA; the peer is another, outside of the cluster."""

    def __init__(self, directory, network, disk):
        self.network, self.disk = network, disk
        self.here, self.there = Place('cluster', address=VIP, port=102), \
            Place('peer', address=PEER, port=102, country='FR')
        self.cluster = pacemaker.Cluster(directory, network, self.changes(disk))
        for node in self.cluster.nodes.values():
            node.mta = Mta(self.here, node.directory, site(self.here, [self.there]), store='/run/store')
        self.peer = Mta(self.there, directory / 'peer', site(self.there, [self.here]),
                        prefix=network.on('peer'))
        self.sent = {'ann': set(), 'bob': set()}

    @staticmethod
    def changes(disk):
        """What differs from the shipped files: the test's own things, and more frequent looks."""
        return {
            r'device=\S+ directory=\S+': f'device={disk.device} directory=/run/store',
            'cidr_netmask=24': 'cidr_netmask=32 nic=eth0',
            'ocf:x400d:x400d': f'ocf:x400d:x400d params binary={X400D} ctl={X400CTL} '
                               'config=/run/x400d/node.yaml log=/run/x400d/stderr.log',
            'monitor interval=10s': 'monitor interval=2s',
            'failure-timeout=600s': 'failure-timeout=10s',
            'interval=2s timeout=20s': 'interval=2s timeout=10s',
            'property': 'property dc-deadtime=2s cluster-recheck-interval=5s',
        }

    def active(self, condition=lambda node: True, what='runs'):
        return self.cluster.wait_place('mta', condition, what)

    def send_out(self, node, subject):
        self.sent['bob'].add(node.mta.send(self.here.user('ann'), [self.there.user('bob')], subject))

    def send_in(self, subject):
        """The peer takes it whether or not the cluster is there."""
        self.sent['ann'].add(self.peer.send(self.there.user('bob'), [self.here.user('ann')], subject))

    def messages(self, user):
        """What has arrived for ann at the cluster, or for bob at the peer."""
        node = self.cluster.place('mta') if user == 'ann' else None
        if user == 'ann' and not node:
            return []
        try:
            return sorted(entry['mts-id'] for entry in (node.mta if node else self.peer).messages(user))
        except CtlError:
            return []

    def wait_mail(self):
        """Everything has arrived on both sides, and once."""
        for user, sent in self.sent.items():
            def arrived():
                there = self.messages(user)
                return len(there) >= len(sent) and there
            assert wait_for(arrived, f'mail for {user}', pacemaker.PATIENCE, every=0.3) == sorted(sent)


pytestmark = pytest.mark.needs('pacemaker', 'namespaces')


@pytest.fixture(scope='module', name='scene')
def scene_fixture(tmp_path_factory):
    directory = tmp_path_factory.mktemp('cluster')
    disk = pacemaker.Disk(directory / 'disk')
    try:
        with netns.Network(peer=PEER, **pacemaker.HOSTS) as network:
            made = Scene(directory, network, disk)
            try:
                made.peer.start()
                with made.cluster:
                    yield made
            finally:
                made.peer.kill()
    finally:
        disk.close()


@pytest.fixture(name='node')
def node_fixture(scene):
    """The node where the MTA runs, with mail on its way in both directions. Afterwards all of it must
    have arrived."""
    found = scene.active()
    scene.send_out(found, 'before')
    scene.send_in('before')
    yield found
    scene.send_in('after')
    scene.wait_mail()
    scene.send_out(scene.active(), 'after')
    scene.wait_mail()


def test_peer_sees_the_virtual_address_only(scene, node):
    scene.wait_mail()
    callers = {event['fields']['peer'].rsplit(':', 1)[0] for event in scene.peer.events(20020)
               if event['fields'].get('direction') != 'out'}
    assert callers == {VIP}
    assert not scene.peer.events(9301)


def test_address_that_vanished_comes_back(scene, node):
    scene.network.drop_address(node.name, VIP)
    scene.active(lambda found: VIP in found.addresses(), 'has its address again')


def test_store_that_became_read_only_is_mounted_anew(scene, node):
    """As after a fault of the disk: the kernel lets nobody write any more."""
    scene.disk.fail()
    assert not writable(node)
    scene.active(writable, 'can write again')


def writable(node):
    return 'yes' in node.run('sh', '-c', 'touch /run/store/probe && rm /run/store/probe && echo yes',
                             check=False)


def test_daemon_that_hangs_is_replaced_and_no_node_fenced(scene, node):
    fenced = list(scene.cluster.fenced)
    pid = node.run('cat', '/run/x400d-mta.pid').strip()
    node.run('kill', '-STOP', pid)
    wait_for(lambda: pid not in node.run('ls', '/proc').split(), 'the hung process is gone',
             pacemaker.PATIENCE, every=0.3)
    scene.active()
    assert scene.cluster.fenced == fenced


def wait_votes(node, count):
    wait_for(lambda: re.search(rf'Total votes: +{count}', node.run('corosync-quorumtool', check=False)),
             f'the cluster has {count} votes', pacemaker.PATIENCE, every=0.3)


def test_daemon_is_restarted_while_the_witness_is_dead(scene, node):
    fenced = list(scene.cluster.fenced)
    wait_votes(node, 3)
    scene.cluster.witness.power_off()
    wait_votes(node, 2)
    pid = node.run('cat', '/run/x400d-mta.pid')
    node.run('kill', '-KILL', pid.strip())
    scene.active(lambda found: found.run('cat', '/run/x400d-mta.pid', check=False) not in ('', pid),
                 'is restarted')
    scene.send_in('without the witness')
    scene.wait_mail()
    assert scene.cluster.fenced == fenced
    scene.cluster.witness.power_on()
    for member in scene.cluster.running():
        wait_votes(member, 3)


def test_fault_of_one_node_bars_no_other(scene, node):
    """The MTA shall move to a node whose node file has a typo. It comes back, and once the typo is
    mended the other node is good again: nobody cleans up."""
    [other] = {scene.cluster.nodes[name] for name in ('node-a', 'node-b')} - {node}
    whole = other.mta.config.read_text()
    other.mta.config.write_text(whole.replace('"store"', '"stroe"'))
    node.run('crm_standby', '-N', node.name, '-v', 'on')
    wait_for(lambda: any('stroe' in reason for reason in scene.cluster.reasons()), 'crm_mon tells why',
             pacemaker.PATIENCE, every=0.3)
    node.run('crm_standby', '-N', node.name, '-D')
    assert scene.active() is node
    scene.wait_mail()
    other.mta.config.write_text(whole)
    node.power_off()
    assert scene.active() is other
