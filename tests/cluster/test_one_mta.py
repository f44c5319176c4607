# SPDX-License-Identifier: Apache-2.0
"""Three nodes are one MTA, to peers and to operators."""
import concurrent.futures
import contextlib
import itertools
import os
import signal
import threading
import time

from harness.api import Api
from harness.lab import BROKEN
from harness.mta import wait_for
from harness.p1client import P1Error
from harness.traffic import BUSY

SEEDED, LISTENS, OPENED, CLOSED = 20002, 20010, 20020, 20021
LIMIT = 5


def together(function, items):
    def run(item):
        barrier.wait()
        return function(item)
    barrier = threading.Barrier(len(items))
    with concurrent.futures.ThreadPoolExecutor(len(items)) as pool:
        return list(pool.map(run, items))


def send(lab, node, *options):
    return node.send(lab.place.user('ann'), [lab.peers[0].place.user('ann')], 'test', 'text', *options)


def test_limit_of_incoming_associations(lab, form):
    def rush():
        """Thirty call at once, and stay until all have their answer."""
        def call(address):
            try:
                return calls.enter_context(lab.call(address))
            except P1Error as error:
                assert str(error) == BUSY
        with contextlib.ExitStack() as calls:
            accepted = list(filter(None, together(call, 10 * lab.addresses)))
            for client in accepted:
                client.release()
        assert len(accepted) <= LIMIT
        form.figure('associations at once', len(accepted), LIMIT)
        return len(accepted)

    lab.ask('set', 'to caller', f'max-associations={LIMIT}', 'urgent-associations=0')
    for _ in range(form.pick(2, 50)):
        wait_for(lambda: lab.undisturbed(rush) == LIMIT, 'the limit is reached')


def test_limit_of_outgoing_associations(lab, form):
    """By the peer's count, while the queue changes its home."""
    def empty_a_queue():
        lab.backlog(form.pick(300, 10_000))
        home, old = lab.home('peer1'), len(counts())
        home.ctl('connector', 'resume', 'to peer1')
        wait_for(lambda: counts()[old:], 'it has begun')
        try:
            home.ctl('node', 'drain')
            lab.wait_idle()
        finally:
            home.run('node', 'resume')
        assert 1 < max(counts()[old:]) <= LIMIT
        form.figure('associations at once', max(counts()), LIMIT)
        callers = {e['fields']['peer'].split(':')[0] for e in peer.events(OPENED)}
        form.floor('nodes that called', len(callers), 2)

    def counts():
        """A node that drains drops the associations that it is still opening, so not all are closed."""
        numbers, found = set(), []
        for event in peer.events(OPENED, CLOSED, BROKEN):
            change = numbers.add if event['number'] == OPENED else numbers.discard
            change(event['fields']['association'])
            found.append(len(numbers))
        return found

    peer = lab.peers[0]
    peer.ctl('set', 'to cluster', 'max-associations=100')
    lab.ask('set', 'to peer1', f'max-associations={LIMIT}', 'urgent-associations=0', 'threshold=1')
    lab.undisturbed(empty_a_queue)


def test_urgent_mail_from_another_node_overtakes(lab, form):
    """The peer stands still until the home has heard of the first, so that speed does not decide. The others
    come while the queue is being sent."""
    def submit():
        began = time.time()
        mts_id = send(lab, lab.others(home)[0], '--priority', 'urgent')
        wait_for(lambda: home.ask('queue', 'list', '--filter', 'priority:urgent')['items'], 'it is queued')
        return began, mts_id

    def arrival(began, mts_id):
        [entry] = wait_for(lambda: [e for e in peer.messages('ann') if e['mts-id'] == mts_id], 'it arrives')
        form.figure('until it has arrived, s', entry['delivered-ms'] / 1000 - began, 1)
        return entry['entry']

    peer = lab.peers[0]
    lab.ask('set', 'to peer1', 'max-associations=1', 'urgent-associations=0')
    lab.backlog(form.pick(100, 15_000))
    home = lab.home('peer1')
    with peer.paused():
        home.ask('connector', 'resume', 'to peer1')
        began, mts_id = lab.undisturbed(submit)
    assert arrival(began, mts_id) < min(e['entry'] for e in peer.wait_messages('bob', 1))
    for node in form.pick(0, 10) * lab.others(home):
        arrival(time.time(), send(lab, node, '--priority', 'urgent'))
    form.floor('messages that the last one has passed', lab.stored(), 10_000)


def test_one_queue(lab, form):
    def item(node, mts_id):
        return next((item for item in node.queue() if item['mts-id'] == mts_id), {})

    def orders(node):
        for verbs in (('hold', 'release', 'delete'), ('return',)):
            mts_id = send(lab, node)
            number = wait_for(lambda: item(node, mts_id), 'it is listed')['id']
            for verb in verbs:
                with form.within(1, 'an order, and its effect at all nodes'):
                    node.ctl('queue', verb, number)
                    states = {item(other, mts_id).get('state') for other in lab.nodes}
                assert states == {{'hold': 'held', 'release': 'ready'}.get(verb)}
            assert {other.run('queue', 'hold', number)[0] for other in lab.nodes} == {1}
        for other in lab.nodes:
            wait_for(lambda: mts_id in str(other.reports('ann')), f'{other.name} has the report')
            wait_for(lambda: other.ctl('track', mts_id) == node.ctl('track', mts_id), 'one story')

    lab.ask('connector', 'pause', 'to peer1')
    for node in lab.nodes:
        lab.undisturbed(lambda: orders(node))
    assert not lab.peers[0].entries('ann')


def test_a_window_and_a_new_password_hold_at_every_node(lab):
    def rules(node):
        return {m['rule'] for m in Api(node).get('/v1/attention') if m['level'] != 'solved'}

    lab.ask('connector', 'resume', 'to peer1')
    plan = lab.ask('connector', 'pause', 'to peer1', '--from', '+1h', '--until', '+2h')['pause']
    with lab.without(lab.home('peer1'), signal.SIGTERM):
        wait_for(lambda: lab.ask('connector', 'show', 'to peer1').get('planned-pause') == plan, 'it is kept')
    lab.ask('connector', 'pause', 'to peer1', '--from', 'now', '--until', '+2h')
    for node in lab.nodes:
        send(lab, node)
        assert 'closed' not in rules(node)
        wait_for(lambda: '; to peer1 is in maintenance until' in node.run('health')[1], 'all know')
    wait_for(lambda: len(lab.nodes[0].queue()) == len(lab.nodes), 'all of it waits')
    lab.ask('connector', 'resume', 'to peer1')
    lab.wait_idle()

    lab.ask('set', 'to caller', 'new-remote-mta-password=fresh', 'old-password-until=2041-01-31')
    assert {lab.knock(node) for node in lab.nodes} == {'accepted'}
    lab.caller.password = 'fresh'
    assert lab.knock(lab.others(lab.home('caller'))[0]) == 'accepted'
    wait_for(lambda: all('password' in rules(node) for node in lab.nodes), 'all nodes tell of the change')
    lab.ask('set', 'to caller', 'remote-mta-password=fresh', 'new-remote-mta-password=',
            'old-password-until=')


def test_configuration(lab, form):
    def change():
        lab.caller.password = f'word{next(numbers)}'
        with form.within(1, 'until all nodes take the new password'):
            lab.nodes[0].ctl('set', 'to caller', f'remote-mta-password={lab.caller.password}')
            assert {lab.knock(node) for node in lab.nodes} == {'accepted'}

    def race():
        seen = {'If-Match': apis[0].ask('GET', path).headers['ETag']}
        wishes = [(api, {'threshold': next(numbers)}) for api in apis]
        statuses = together(lambda wish: wish[0].ask('PATCH', path, wish[1], seen).status, wishes)
        assert statuses.count(200) == 1 and set(statuses) <= {200, 409, 412, 503}
        _, winner = wishes[statuses.index(200)]
        assert {api.get(path)['object']['threshold'] for api in apis} == {winner['threshold']}

    numbers = itertools.count(100)
    apis, path = [Api(node) for node in lab.nodes], f'/v1/objects{lab.place.connector(lab.caller)}'
    for _ in range(form.pick(2, 30)):
        lab.undisturbed(change)
        lab.undisturbed(race)


def test_nodes_that_start_at_once_agree_on_one_seed(cold):
    """Each has read its own before any can store it."""
    lab, first = cold, cold.nodes[0]
    first.seed.rename(first.directory / 'away')
    wait_for(lambda: first.spawn() or first.wait_end() == os.EX_CONFIG, 'it makes the tables')
    (first.directory / 'away').rename(first.seed)
    with lab.database.transaction('LOCK x400.entries IN SHARE MODE'):
        lab.spawn(*lab.nodes)
        for node in lab.nodes:
            node.wait_event(LISTENS)
    for address, node in zip(lab.addresses, lab.nodes):
        lab.move(address, node)
        wait_for(lambda: lab.knock(node) == 'accepted', f'{node.name} knows the caller', every=0.2)
    assert len(lab.events(SEEDED)) == 1


def how_it_has_left(other):
    return wait_for(lambda: {node['state'] for node in other.ask('node', 'list')} & {'stopped', 'gone'},
                    'the node has left')


def test_a_node_that_stops_right_after_its_start_has_not_failed(cold):
    """It has no queue to give away and perhaps no lease yet, so nothing keeps it."""
    stays, leaves = cold.nodes[:2]
    stays.start()
    for _ in range(3):
        leaves.start().stop()
        assert how_it_has_left(stays) == {'stopped'}

    leaves.start()
    for number in (signal.SIGSTOP, signal.SIGTERM, signal.SIGINT, signal.SIGCONT):
        leaves.process.send_signal(number)  # so it gets the second signal before it can begin to drain
    assert leaves.wait_end() == 0
    assert how_it_has_left(stays) == {'stopped'}


def test_a_rename_takes_mail_and_queue_along(lab):
    """Each node takes mail for the mailbox and for the paused connector while both are renamed."""
    def work(node):
        for _ in range(0 if node is None else 3):
            send(lab, node, '--to', lab.place.user('bob'))
        for old, new in () if node else names:
            lab.ask('rename', old, new)

    def queued():
        return [item['connector'].rsplit('=', 1)[1] for item in lab.ask('queue', 'list')['items']]

    names = ('bob', 'Robert'), ('to peer1', 'first peer')
    had, count = len(lab.nodes[0].messages('bob')), 1 + 3 * len(lab.nodes)
    lab.ask('connector', 'pause', 'to peer1', '--urgent-too')
    send(lab, lab.nodes[0], '--to', lab.place.user('bob'))
    together(work, [None, *lab.nodes])
    try:
        wait_for(lambda: queued() == count * ['first peer'], 'the queue has moved')
        assert len(lab.nodes[1].wait_messages('Robert', had + count)) == had + count
    finally:
        for old, new in names:
            lab.ask('rename', new, old)
        lab.ask('connector', 'resume', 'to peer1')
    lab.wait_idle()


def test_delivery_to_both_outlasts_the_home_of_the_copies(lab):
    """Each node delivers to the mailbox, and the one that holds the copies for the deputy is killed."""
    peer, bob = lab.peers[0], lab.place.user('bob')
    had = len(lab.nodes[0].messages('bob')), len(peer.messages('bob'))
    lab.ask('set', 'bob', f'deputy={peer.place.user("bob")}', 'deliver-to-both=true')
    lab.ask('connector', 'pause', 'to peer1', '--urgent-too')
    together(lambda node: node.send(lab.place.user('ann'), [bob]), lab.nodes)
    with lab.without(lab.home('peer1'), signal.SIGKILL):
        lab.ask('connector', 'resume', 'to peer1')
        peer.wait_messages('bob', had[1] + len(lab.nodes))
    lab.wait_idle()
    now = len(lab.nodes[0].messages('bob')), len(peer.messages('bob'))
    assert now == (had[0] + len(lab.nodes), had[1] + len(lab.nodes))


def test_mail_rules_apply_and_are_counted_at_every_node(lab):
    def held():
        items = lab.ask('queue', 'list', '--state', 'held')['items']
        return [str(item['item']) for item in items] if len(items) == count else None

    peer, count = lab.peers[0], len(lab.nodes)
    copies, relayed = len(lab.nodes[0].messages('bob')), len(peer.messages('ann'))
    lab.ask('add', 'rule', 'Monitor', 'mailbox:ann', '--copy', 'bob')
    lab.ask('add', 'rule', 'Inspect', 'mailbox:ann', '--hold')
    try:
        together(lambda node: send(lab, node), lab.nodes)
        for node in lab.nodes:
            wait_for(lambda: [(rule['position'], rule['matches']) for rule in Api(node).get('/v1/rules')] ==
                     [(10, count), (20, count)], 'the matches of all nodes are added up')
        items = wait_for(held, 'all messages are held')
        assert len(peer.messages('ann')) == relayed
        for node, item in zip(lab.nodes, items):
            node.ask('queue', 'release', item)
        peer.wait_messages('ann', relayed + count)
    finally:
        lab.ask('delete', 'Monitor')
        lab.ask('delete', 'Inspect')
    lab.wait_idle()
    assert len(lab.nodes[0].messages('bob')) == copies + count
