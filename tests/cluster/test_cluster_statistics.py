# SPDX-License-Identifier: Apache-2.0
"""Traffic and silence are those of the whole MTA, whichever node has the mail and whichever is asked."""
from harness.api import Api
from harness.mta import wait_for


def test_traffic_and_silence_outlast_a_rename(same_day, lab):
    def counted(node):
        partners = Api(node).get('/v1/traffic')['partners']
        return {p['name']: (p['received'], p['sent']) for p in partners if p['peak-messages']}

    def silent(node):
        return [m for m in Api(node).get('/v1/attention')
                if (m['rule'], m['level']) == ('partner-silent', 'look')]

    peer = lab.peers[0]
    lab.ask('set', 'to peer1', 'silence-alarm=1')
    for node in lab.nodes:
        node.send(lab.place.user('ann'), [peer.place.user('ann')], 'test', 'text', '--report', 'none')
    peer.send(peer.place.user('ann'), [lab.place.user('ann')], 'test', 'text', '--report', 'none')
    wait_for(lambda: all(counted(node) == {'to peer1': (1, 3)} for node in lab.nodes), 'all have counted')
    [before] = wait_for(lambda: silent(lab.nodes[0]), 'the alarm', 120, every=2)
    lab.ask('rename', 'to peer1', 'Oslo')
    for node in lab.nodes:
        wait_for(lambda: counted(node) == {'Oslo': (1, 3)}, 'the figures follow')
        assert ',Oslo,1,3,' in node.run('traffic', '--csv')[1]
        wait_for(lambda: [(m['headline'], m['since-ms']) for m in silent(node)]
                 == [('No recent mail from Oslo', before['since-ms'])], 'the alarm follows')
    peer.send(peer.place.user('ann'), [lab.place.user('ann')])
    wait_for(lambda: not any(map(silent, lab.nodes)), 'the alarm ends')


def test_bounces_count_whichever_node_receives_the_reports(lab):
    def alerts(node):
        return [m['text'] for m in Api(node).get('/v1/attention') if m['rule'] == 'bounces-out']

    def send(user, count):
        for _ in range(count):
            home.send(lab.place.user('ann'), [peer.place.user(user)])

    peer, home = lab.peers[1], lab.home('peer2')  # local-address keeps this queue on one node.
    elsewhere = lab.addresses_of(lab.others(home)[0])[0]
    peer.ctl('set', 'to cluster', f'remote-hosts={elsewhere}', f'remote-hosts+={lab.addresses[-1]}')
    send('ann', 5)
    send('nobody', 6)
    for node in lab.nodes:
        [text] = wait_for(lambda: alerts(node), 'the alert')
        assert text.startswith('6 of the last 11 deliveries failed')
    assert b'\nx400d_received_total 0\n' in Api(home).get('/metrics')


def test_failed_copies_count_whichever_node_receives_the_reports(lab):
    def alerts(node):
        return [m['text'] for m in Api(node).get('/v1/attention') if m['rule'] == 'rule-copies']

    peer, home = lab.peers[1], lab.home('peer2')
    elsewhere = lab.addresses_of(lab.others(home)[0])[0]
    peer.ctl('set', 'to cluster', f'remote-hosts={elsewhere}', f'remote-hosts+={lab.addresses[-1]}')
    home.ctl('add', 'rule', 'Audit', 'to:ann', '--copy', peer.place.user('nobody'))
    for _ in range(3):
        home.send(lab.place.user('ann'), [lab.place.user('ann')])
    for node in lab.nodes:
        [text] = wait_for(lambda: alerts(node), 'the alert')
        assert text.startswith('3 of the last 3 deliveries failed')


def test_mail_without_a_route_is_counted_on_all_nodes_together(lab):
    def alerts(node):
        return [m for m in Api(node).get('/v1/attention') if (m['rule'], m['level']) == ('no-route', 'look')]

    for node in lab.nodes:
        for _ in range(4):
            node.send(lab.place.user('ann'), ['S=x; P=KOBE; A= ; C=JP'])
    wait_for(lambda: all(len(alerts(node)) == 1 for node in lab.nodes), 'the alert', every=1)
    lab.ask('set', 'to peer1', 'address-spaces+=C=JP')
    wait_for(lambda: not any(map(alerts, lab.nodes)), 'the resolution', every=1)


def test_every_node_gives_the_same_shift_report(lab):
    def figures(node):
        counted = {f['name']: f['value'] for f in Api(node).get('/v1/shift-report')['figures']}
        return [counted[name] for name in
                ('submitted', 'sent', 'delivered', 'bounced-here', 'bounced-at-partners', 'not-delivered')]

    def open_alerts(node):
        lines = Api(node).get('/v1/shift-report')['parts'][0]['lines']
        return [line['note'] for line in lines if 'paused' in line['text']]

    ann, peer = lab.place.user('ann'), lab.peers[0].place
    for node in lab.nodes:
        for to in peer.user('ann'), peer.user('nobody'), peer.user('nobody'), lab.place.user('nobody'), ann:
            node.send(ann, [to])
    expected = [len(lab.nodes) * each for each in (5, 3, 1, 1, 2, 3)]
    wait_for(lambda: all(figures(node) == expected for node in lab.nodes), 'all have counted')
    for node in lab.nodes:
        listed = Api(node).get('/v1/track/search', filter='when:bounced since:-1h')['items']
        assert len(listed) == expected[-1]

    lab.ask('connector', 'pause', 'to peer1')
    lab.nodes[0].send(ann, [peer.user('ann')])
    wait_for(lambda: all(open_alerts(node) == ['unresolved'] for node in lab.nodes), 'all list the alert')
