# SPDX-License-Identifier: Apache-2.0
"""The connection details of an active/active cluster name the addresses from which it connects."""
import json
import re
import signal

import pytest

from harness.api import Api
from harness.lab import HOSTS
from harness.mta import wait_for
from harness.site import Place, connector


def hosts_in_details(node, name):
    sheet = node.ask('partner', name)['sheet']
    return re.findall(r'(?:192\.0\.2|198\.51\.100)\.\d+', re.search(r'(?ms)^hosts:.*?(?=^port)', sheet)[0])


def alerts(lab, rule):
    return {alert['object'].rpartition('=')[2]: alert for alert in Api(lab.up[0]).get('/v1/attention')
            if alert['rule'] == rule and alert['level'] != 'solved'}


def notice(lab):
    """The text of the one notice about changing source addresses."""
    found = [alert for alert in Api(lab.up[0]).get('/v1/attention')
             if alert['rule'] == 'source-varies' and alert.get('severity') == 'notice']
    assert len(found) <= 1
    return found[0]['text'] if found else ''


def test_a_new_connector_keeps_one_address(lab):
    first, rome = lab.addresses[0], Place('rome', '192.0.2.83', 102)
    file = lab.directory / 'rome.yaml'
    file.write_text(json.dumps({'objects': {lab.place.connector(rome): connector(lab.place, rome)}}))
    lab.ask('apply', file)
    assert lab.ask('show', 'to rome')['local-address'] == first
    assert lab.ask('apply', file)['changes'] == []
    for node in lab.nodes:
        wait_for(lambda: node.run('show', 'to rome')[0] == 0, f'{node.name} has the connector')
        assert hosts_in_details(node, 'to rome') == [first]
        assert hosts_in_details(node, 'to peer2') == lab.addresses[-1:]
    wait_for(lambda: lab.home('rome') is lab.nodes[0], 'the queue is where its address is')
    assert 'connection details' in str(lab.ask('set', 'to rome', 'local-address=', '--dry-run')['harms'])
    changed = lab.ask('set', 'to rome', f'local-address={lab.addresses[1]}')
    assert 'connection details' in str(changed['harms'])
    assert lab.ask('apply', file)['changes'] == []

    for name, options, expected in ('Oslo', [], first), ('Bonn', ['local-address='], None):
        lab.ask('add', 'connector', name, '--host', '192.0.2.84', '--mta-name', name, *options)
        assert lab.ask('show', name).get('local-address') == expected
    lab.ask('rename', 'Bonn', 'Berlin')
    lab.ask('set', 'Berlin', 'open-interval=60')
    assert 'local-address' not in lab.ask('show', 'Berlin')
    wait_for(lambda: 'the next connectors' in notice(lab), 'one notice covers four connectors')


def test_an_existing_connector_gets_a_notice_and_a_rejection_names_both_addresses(lab):
    peer, home = lab.peers[0], lab.home('peer1')
    assert hosts_in_details(home, 'to peer1') == lab.addresses
    lab.ask('send', '--from', 'ann', '--to', peer.place.user('ann'), '--text', 'first')
    lab.wait_idle()
    [known] = {e['fields']['peer'].split(':')[0] for e in peer.events(20020)}
    peer.ctl('set', 'to cluster', f'remote-hosts={known}')
    wait_for(lambda: f'local-address={known} on “to peer1”' in notice(lab),
             'the notice suggests the address that works')
    assert 'to peer2' not in notice(lab)

    home = lab.holders[known]
    assert lab.end(home, signal.SIGTERM) == 0
    [used] = lab.addresses_of(lab.home('peer1'))
    both = f'peer1 rejected our connection from {used}; it last accepted us from {known}'
    lab.ask('send', '--from', 'ann', '--to', peer.place.user('ann'), '--text', 'second')
    assert both in wait_for(lambda: alerts(lab, 'cannot-open'), 'the alert')['to peer1']['text']
    assert both in lab.up[0].run('ping', 'to peer1')[1].splitlines()[0]

    lab.start(home)
    assert not lab.ask('set', 'to peer1', f'local-address={known}').get('harms')
    lab.wait_idle()
    wait_for(lambda: 'to peer1' not in notice(lab), 'the notice ends')

    # From the address that has worked, a rejection is blamed on the credentials.
    peer.ctl('set', 'to cluster', 'remote-mta-password=other')
    assert 'rejected our name or password' in lab.up[0].run('ping', 'to peer1')[1]


def grow_from_one_host(lab, stack):
    """ex1 runs alone on SQLite, with the only address that peer2 accepts. Its store is then copied."""
    first, known = lab.nodes[0], lab.addresses[-1]
    objects = json.loads(first.seed.read_text())['objects']
    objects[lab.place.stack].update(stack)
    del objects[lab.place.connector(lab.peers[1].place)]['local-address']
    first.write_site({'objects': objects})
    database, single = json.loads(first.config.read_text())['store'], lab.directory / 'single'
    first.configure(store=str(single))
    lab.move(known, first)
    lab.peers[1].spawn()
    lab.start(first)
    lab.wait_ready(lab.peers[1])
    send_to_peer2(lab)
    assert lab.end(first, signal.SIGTERM) == 0
    first.configure(store=database)
    status, said = first.tool('--copy-from', single)
    assert status == 0, said
    lab.start(first)


def send_to_peer2(lab):
    peer = lab.peers[1]
    count = len(peer.messages('ann'))
    lab.ask('send', '--from', 'ann', '--to', peer.place.user('ann'), '--text', 'order')
    peer.wait_messages('ann', count + 1)


@pytest.mark.parametrize('stack', [
    {'local-addresses': [], 'public-hosts': ['192.0.2.13']},
    {'local-addresses': ['192.0.2.13'], 'connect-from': 'system'},
    {'local-addresses': ['192.0.2.13', '192.0.2.12', '192.0.2.11']},
], ids=['public host', 'one address', 'listed beforehand'])
def test_a_host_that_grows_into_a_cluster_keeps_its_address(cold, stack):
    lab, known = cold, cold.addresses[-1]
    first, second, third = lab.nodes
    grow_from_one_host(lab, stack)
    lab.ask('set', lab.place.stack, f'local-addresses={",".join(lab.addresses)}')
    for address, node in zip(lab.addresses, (second, third)):
        lab.move(address, node)
    lab.start(second, third)
    send_to_peer2(lab)
    with lab.without(first, signal.SIGTERM):  # Its heir now has two addresses, and this one is the later.
        send_to_peer2(lab)
    send_to_peer2(lab)

    exported = lab.ask('export', '--secrets')
    exported['objects'][lab.place.stack].update({'public-hosts': lab.addresses[:2],
                                                 'connect-from': 'public-address'})
    first.write_site(exported)
    lab.ask('apply', '--replace', first.seed)
    lab.move(lab.addresses[0], first)
    assert lab.end(first, signal.SIGTERM) == 0
    lab.hand_over(first, third)
    send_to_peer2(lab)
    assert {event['fields']['peer'].split(':')[0] for event in lab.peers[1].events(20020)} == {known}
    assert not lab.peers[1].events(9301) and 'to peer2' not in notice(lab)
    assert known in hosts_in_details(third, 'to peer2')


def test_without_virtual_addresses_the_details_name_every_node(lab):
    own = [HOSTS[name] for name in lab.names]
    lab.ask('set', lab.place.stack, 'local-addresses=')
    for node in lab.nodes:
        wait_for(lambda: sorted(hosts_in_details(node, 'to peer1')) == own, f'{node.name} lists all nodes')
    assert 'local-addresses of the stack' in notice(lab)
    assert lab.end(lab.nodes[-1], signal.SIGTERM) == 0
    wait_for(lambda: lab.ask('node', 'list')[-1]['state'] == 'stopped', 'the node has stopped')
    assert sorted(hosts_in_details(lab.nodes[0], 'to peer1')) == own


def test_each_site_connects_from_its_own_public_address(lab):
    peer, standby_site = lab.peers[0], '198.51.100.10'
    public = [*lab.addresses, standby_site]
    wait_for(lambda: 'to peer1' in notice(lab), 'virtual addresses get the notice')
    lab.ask('set', lab.place.stack, 'local-addresses=', 'connect-from=public-address',
            f'public-hosts={",".join(public)}')
    for node in lab.nodes:
        wait_for(lambda: hosts_in_details(node, 'to peer1') == public, f'{node.name} lists all sites')
    wait_for(lambda: not notice(lab), 'the notice ends')
    lab.ask('add', 'connector', 'Oslo', '--host', '192.0.2.84', '--mta-name', 'OSLO')
    assert 'local-address' not in lab.ask('show', 'Oslo')

    lab.ask('send', '--from', 'ann', '--to', peer.place.user('ann'), '--text', 'first')
    lab.wait_idle()
    [known] = {e['fields']['peer'].split(':')[0] for e in peer.events(20020)}
    peer.ctl('set', 'to cluster', f'remote-hosts={known}')
    assert lab.end(lab.holders[known], signal.SIGTERM) == 0
    lab.ask('send', '--from', 'ann', '--to', peer.place.user('ann'), '--text', 'second')
    text = wait_for(lambda: alerts(lab, 'cannot-open'), 'the alert')['to peer1']['text']
    assert 'accept all hosts' in text and 'local-address=' not in text

    lab.ask('set', lab.place.stack, f'public-hosts={standby_site}')
    wait_for(lambda: 'to peer1' in notice(lab), 'nodes cannot share one public address')
    lab.ask('set', lab.place.stack, f'public-hosts=192.0.2.98,{standby_site}', 'behind-nat=true')
    wait_for(lambda: not notice(lab), 'each site has a NAT router')
    assert hosts_in_details(lab.up[0], 'to peer1') == ['192.0.2.98', standby_site]
    for one_site in '192.0.2.98,192.0.2.99', '192.0.2.98,2001:db8::1':
        lab.ask('set', lab.place.stack, f'public-hosts={one_site}')
        wait_for(lambda: 'to peer1' in notice(lab), f'{one_site} are not two sites')
        lab.ask('set', lab.place.stack, f'public-hosts+={standby_site}')
        wait_for(lambda: not notice(lab), 'the notice ends again')


def test_a_draft_is_tested_on_a_node_without_its_address(lab):
    peer = lab.peers[0].place
    draft = {**connector(lab.place, peer), 'local-address': lab.addresses[0]}
    results = [Api(node).post('/v1/ping', {'connector': lab.place.connector(peer), 'draft': draft})
               for node in lab.nodes]
    assert all(result['ok'] for result in results)
    assert all(('warning' in result) != result['local'].startswith(lab.addresses[0]) for result in results)


def test_a_misplaced_address_raises_an_alert(lab):
    def wait_alerts(severity, *headlines):
        def listed():
            return [(alert['headline'], alert['severity']) for alert in Api(lab.up[0]).get('/v1/attention')
                    if alert['rule'] == 'virtual-address' and alert['level'] != 'solved']
        wait_for(lambda: sorted(listed()) == [(h, severity) for h in headlines], str(headlines), every=0.5)

    first, second, third = lab.addresses
    lab.network.drop_address('ex3', third)
    wait_alerts('notice', f'No node serves the address {third}')
    lab.network.take_address('ex3', third)
    wait_alerts(None)
    lab.network.take_address('ex1', second)
    wait_alerts('warning', f'Several nodes have the address {second}')
    lab.network.drop_address('ex1', second)
    for address, node in zip(lab.addresses, lab.names):
        lab.network.drop_address(node, address)
    wait_alerts('warning', *(f'No node serves the address {address}' for address in (first, second, third)))
