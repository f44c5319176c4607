# SPDX-License-Identifier: Apache-2.0
"""What operators see of a gateway in x400d: whether it runs, what it has refused, and what the mail server
has said. What takes a wait, such as finding a dead gateway, is in tests/gateway/test_watched.py."""
import contextlib
import json
import re
import shlex
import socket
import sqlite3
import time

import pytest

from harness.api import Api
from harness.crossing import SENDER, letter
from harness.gateway import DOMAIN, Gateway, gateway_dn, gateway_objects
from harness.mta import wait_for
from harness.site import Place, connector, site
from harness.steps import MailServer

REFUSED, FOLDED, DENIED, NOT_CONFIGURED = 20511, 20499, 20061, 20503


@pytest.fixture
def x(crossing, world):
    made = crossing({'policy': str(world.directory / 'policy'), 'max-message-size': 100})
    made.api = Api(made.mta)
    until(made, 'running')
    return made


def until(x, state):
    return wait_for(lambda: [g for g in x.api.get('/v1/gateways') if g['state'] == state], state)[0]


def tracked(x, text):
    return x.mta.ctl('track', '--filter', text)['messages']


def found(x, text, count=1):
    def rows():
        items = x.api.get('/v1/track/search', filter=text)['items']
        return items if len(items) >= count else None
    return wait_for(rows, f'{text} is tracked')


def ask_policy(x, sender, recipient):
    with socket.socket(socket.AF_UNIX) as client, client.makefile('rb') as lines:
        client.connect(x.gateway.node['policy'])
        client.sendall(f'client_address=192.0.2.7\nsender={sender}\nrecipient={recipient}\n\n'.encode())
        return lines.readline().decode()


def test_refused_mail_is_found_in_tracking_and_events(x):
    assert ask_policy(x, 'mallory@example.org', x.internet('nobody')).startswith('action=550 5.1.1')
    assert x.codes(letter('a'), ['noone']) == ['550 5.1.1']
    long = letter('b', b'0123456789\r\n' * 10000, 'Message-ID:\r\n <too.long@example.org>\r\n')
    assert x.codes(long) == ['552 5.3.4']
    rows = found(x, 'outcome:refused', 3)
    assert [(m['originator'], r['address'], r['reply'][:9]) for m in rows for r in m['recipients']] == [
        (SENDER, x.internet('ann'), '552 5.3.4'), (SENDER, x.internet('noone'), '550 5.1.1'),
        ('mallory@example.org', x.internet('nobody'), '550 5.1.1')]
    assert [m['mts-id'] for m in tracked(x, 'message-id:too.long@example.org')] == [rows[0]['mts-id']]
    assert len(x.mta.ctl('track', '--from', 'mallory@example.org')['messages']) == 1
    assert len(x.mta.ctl('track', '--to', x.internet('noone'))['messages']) == 1
    events = x.mta.wait_event(REFUSED, 3)
    assert [e['fields']['mts-id'] for e in events] == [m['mts-id'] for m in reversed(rows)]
    assert events[0]['fields']['client'] == '192.0.2.7' and 'no such X.400 recipient' in events[0]['text']
    assert 'too.long' not in str(events) + str(x.api.get('/v1/track', **{'mts-id': rows[0]['mts-id']}))
    # Events reach the store later than tracking and the log.
    wait_for(lambda: len(x.api.get('/v1/events/search', filter=f'number:{REFUSED}')['items']) == 3,
             'the events are stored')
    shown = x.mta.run('--brief', 'gateway', 'show')[1]
    assert shown.startswith('The gateway Internet is running') and '0 relayed, 3 rejected' in shown
    assert '<mallory@example.org> to' in shown
    assert len(x.api.get('/v1/events/search', filter='from:mallory to:nobody')['items']) == 1


def map_domain(x):
    mapping = {'domain': 'acme.example', 'or-prefix': f'{x.here.space}; O=Test'}
    assert x.api.ask('PUT', f'/v1/objects{gateway_dn(x.here)}/cn=Mappings/cn=ours', mapping).status == 200


def test_refused_mail_is_found_by_name_and_by_or_address(x):
    map_domain(x)
    x.mta.ctl('add', 'mailbox', 'Sales Desk', f'addresses={x.here.user("orders")}')
    x.gateway.stop()
    events = [refusal('mallory@example.org', recipient='orders@acme.example'),
              refusal('orders@acme.example', recipient='nobody@acme.example')]
    assert x.api.ask('POST', '/v1/observations', observations(x, 1, events)).status == 200
    sent, received = (row['mts-id'] for row in found(x, 'outcome:refused', 2))
    for who in 'Sales Desk', 'sales-desk', x.here.user('orders'), 'S=orders; O=Test':
        assert [m['mts-id'] for m in x.mta.tracked('--to', who)] == [received], who
        assert [m['mts-id'] for m in x.mta.tracked('--from', who)] == [sent], who
        assert len(tracked(x, f'"{who}"')) == 2
        wait_for(lambda who=who: x.api.get('/v1/events/search', filter=f'to:"{who}"')['items'], 'the event')
    assert not x.mta.tracked('--to', 'ann')


def test_a_domain_wildcard_is_explained_with_a_term_that_finds_the_mail(x):
    map_domain(x)
    mts_id = x.mta.send(x.here.user('ann'), [x.here.user('ann')])
    for domain in '*@acme.example', '@acme.example', 'acme.example':
        status, _, hint = x.mta.run('track', '--from', domain)
        assert status == 1
        assert [m['mts-id'] for m in tracked(x, re.search('use (from:".*") instead', hint)[1])] == [mts_id]


def test_a_suggested_command_has_a_strangers_address_as_one_word(x):
    for n, address in enumerate([f'/S=no/O=Test/PRMD=LONDON/ADMD=X/C=GB/@{DOMAIN}',
                                 "a=/DD.RFC-822=(039)(096)id(096)(039)/ADMD=X/C=GB/.b@example.net"]):
        event = refusal(f'{n}@example.org', recipient=address)
        assert x.api.ask('POST', '/v1/observations', observations(x, n, [event])).status == 200
        told = x.mta.run('--brief', 'track', found(x, f'from:{n}@example.org')[0]['mts-id'])[1]
        assert shlex.split(told.splitlines()[-1], comments=True)[-2:] == ['map', address], told


def test_a_stopped_gateway_is_one_problem_that_outlasts_a_restart(x):
    x.send(['eve'])
    x.mta.wait_idle()
    x.gateway.stop()
    wait_for(lambda: x.mta.run('health')[0] == 2, 'it is critical', every=0.2)
    assert not x.mta.events(1294)
    x.mta.stop()
    x.mta.start()
    code, told, _ = x.mta.run('health')
    assert code == 2 and 'stopped: The gateway Internet is not running: it was stopped. Start it' in told
    x.gateway.start()
    until(x, 'running')
    x.mta.stop()
    x.mta.start()
    assert x.mta.run('health')[0] == 0


def test_two_gateways_are_told_apart(x, world):
    here, place = x.here, Place('second', password='of-the-second')
    dn, at = gateway_dn(here).replace('Internet', 'Second'), f'/O=Second/PRMD={here.prmd}/ADMD= /C=GB/'
    x.gateway.configure({'gateway': 'Internet'})
    x.gateway.restart()
    x.api.post('/v1/apply', {'objects': {
        dn: {'domain': 'second.example.com', 'or-address': at},
        here.connector(place): connector(here, place, **{'address-spaces': [f'{here.space}; O=Second']})}})

    def states():
        return {g['name']: (g['state'], g['connector']) for g in x.api.get('/v1/gateways')}

    def deferrals():
        return [r for r in x.api.get('/v1/track', **{'mts-id': x.mta.queue()[0]['mts-id']})
                if r['action'] == 'gateway-deferred']

    def retry_until(condition, what):
        """An item that is still on its way cannot be released, so the order is repeated."""
        items = [item['id'] for item in x.mta.queue()]
        wait_for(lambda: x.mta.run('queue', 'release', *items) and condition(), what, every=0.1)

    with contextlib.closing(MailServer(place.address)) as server:
        second = Gateway(place, world.directory / 'second', x.mta, {'smtp': str(server), 'gateway': 'Second'})
        world.mtas.insert(0, second.start())
        wait_for(lambda: {state for state, _ in states().values()} == {'running'}, 'both run')
        x.server.deferred.add('grey@example.org')
        server.deferred.add('grey@example.org')
        server.deferral = '452 4.2.2 full'
        x.mta.send('ann', [x.x400('grey'), f'/RFC-822=grey(a)example.org{at}'])
        wait_for(lambda: sorted(item['reason'].partition('says ')[2][:3] for item in x.mta.queue()) ==
                 ['450', '452'], 'each item has the words of its own gateway')

        # Only other words are tracked again.
        retry_until(lambda: all(g['counts']['deferred'] > 1 for g in x.api.get('/v1/gateways')), 'both retry')
        server.deferral = '452 4.2.2 still full'
        retry_until(lambda: any('still full' in r['text'] for r in deferrals()), 'the new words are tracked')
        assert len(deferrals()) == 3
        second.stop()
    x.mta.ctl('rename', 'to second', 'out')
    assert states() == {'Internet': ('running', here.connector(x.gate)),
                        'Second': ('stopped', here.connector(place).replace('to second', 'out'))}


def test_a_mail_server_that_does_not_answer_does_not_delay_a_stop(x):
    """A listener whose backlog is full lets a call wait."""
    def is_calling():
        with open('/proc/net/tcp') as table:
            return any(f':{port:04X} 02 ' in line for line in table)

    with socket.create_server((x.gate.address, 0), backlog=0) as deaf:
        port = deaf.getsockname()[1]
        with socket.create_connection(deaf.getsockname()):
            x.gateway.configure({'smtp': f'{x.gate.address}:{port}'})
            x.gateway.restart()
            x.send(['eve'])
            wait_for(is_calling, 'the gateway calls')
            began = time.monotonic()
            x.gateway.stop()
            assert time.monotonic() - began < 15  # The call would be given up after 20 s.


def test_the_words_of_the_mail_server_are_in_queue_tracking_and_connector(x):
    waits = 'the mail server says 450 4.1.2 no such domain now'
    x.server.deferred.add('grey@example.org')
    x.send(['eve', 'unknown', 'grey'])
    wait_for(lambda: [item['reason'] for item in x.mta.queue()] == [waits], 'the queue has the words')

    def replies():
        return [(r['outcome'], r.get('reply')) for r in found(x, 'to:grey')[0]['recipients']]
    wait_for(lambda: all(reply for _, reply in replies()) and
             [outcome for outcome, _ in replies()].count('pending') == 1, 'all replies are tracked')
    assert replies() == [('sent', 'the mail server says 250 ok'),
                         ('not-delivered', 'the mail server says 550 5.1.1 nobody of that name'),
                         ('pending', waits)]
    assert x.mta.ctl('queue', 'show', x.mta.queue()[0]['id'])['reason'] == waits
    connector = x.mta.ctl('connector', 'show', 'to gate')
    assert connector['gateway'] == gateway_dn(x.here) and 'jeopardized' not in str(connector)

    def rows():
        return [m['text'] for m in x.api.get('/v1/attention') if 'to gate' in m.get('object', '')]
    wait_for(lambda: len(rows()) == 1 and 'says 450' in rows()[0], 'Now has one row, with the words')


def problems(x):
    return {m['rule']: m for m in x.api.get('/v1/attention')
            if m['level'] == 'stopped' and 'part-of' not in m}


def failing_directions(x):
    condition = x.mta.ctl('connector', 'show', 'to gate')['condition']
    return {d: condition[d]['word'] for d in ('in', 'out') if condition[d]['tone'] in ('warn', 'bad')}


def test_a_gateway_that_is_blocked_or_stopped_is_one_problem(x):
    gateway = until(x, 'running')
    assert (gateway['domain'], gateway['program'], gateway['source']) == (DOMAIN, 'x400gw', 'told')
    x.server.close()
    x.send(['eve'])
    assert 'the mail server is not available' in until(x, 'blocked')['summary']
    assert failing_directions(x) == {'out': 'retrying'}
    x.mta.ctl('set', x.here.server, 'alert-grace=0')
    assert failing_directions(x) == {'out': 'stopped'}
    assert until(x, 'blocked')['command'] == 'systemctl start postfix'
    assert list(problems(x)) == ['gateway-blocked']
    wait_for(lambda: 'mail server is not available' in x.mta.queue()[0]['reason'], 'the queue says it too')
    x.gateway.stop()
    assert until(x, 'stopped')['why'] == 'it was stopped'
    assert list(problems(x)) == ['gateway-stopped']
    assert failing_directions(x) == {'in': 'stopped', 'out': 'stopped'}
    assert '1 message is queued' in problems(x)['gateway-stopped']['text']
    assert f'x400d_gateway_up{{gateway="{gateway_dn(x.here)}"}} 0' in x.api.get('/metrics').decode()
    assert x.api.get('/v1/status')['verdict']['connectors']['passing'] == 0
    listed = x.mta.run('--brief', 'gateway', 'list')[1]
    assert 'is not running: it was stopped' in listed and 'systemctl start x400gw' in listed
    with contextlib.closing(MailServer(x.gate.address)) as server:  # or it would be blocked again at once
        x.gateway.configure({'smtp': str(server)})
        x.gateway.start()
        until(x, 'running')
        assert 'gateway-stopped' not in problems(x)


def test_a_connector_that_calls_another_port(x):
    wrong = x.here.port + 1  # at the gateway's own address, where nothing else listens
    x.mta.ctl('set', 'to gate', f'remote-port={wrong}')
    assert until(x, 'blocked')['why'] == (
        f'it listens on port {x.gate.port}, while its connector is configured for port {wrong} '
        '(gate cannot be reached)')
    assert list(problems(x)) == ['gateway-blocked']
    x.mta.ctl('set', 'to gate', f'remote-port={x.gate.port}')
    until(x, 'running')


def test_a_gateway_keeps_the_connector_that_a_released_site_file_implies(world):
    def named():
        return api.get(f'/v1/objects{dn}')['object'].get('connector', '').rpartition('=')[2]

    def is_stored():
        mta.stop()
        with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db:
            [(text,)] = db.execute('SELECT json FROM entries WHERE dn = ?', [dn])
        mta.start()
        return 'connector' in json.loads(text)

    here, gate, partner = Place('london'), Place('gate'), Place('partner')
    dn, objects = gateway_dn(here), gateway_objects(here, gate)
    mta = world.mta(here, site(here, [partner], **{'address-spaces': ['*']})).start()
    api = Api(mta)
    api.post('/v1/apply', {'objects': {dn: objects[dn]}})
    assert not named()
    api.post('/v1/apply', {'objects': objects})
    assert not api.post('/v1/apply', {'objects': objects})['changes']
    assert named() == 'to gate'
    mta.ctl('rename', 'to gate', 'out')
    assert 'Internet' in mta.run('delete', 'out')[2]
    mta.ctl('set', 'out', 'address-spaces=C=XA')
    assert is_stored() and named() == 'out'


@pytest.mark.parametrize('change, affects_route', [
    (['add', 'mailbox', 'carol'], False),
    (['add', 'alias', 'pat@example.com', 'C=XA; A= ; P=Far; S=Pat'], False),
    (['add', 'alias', 'anybody@example.invalid', 'C=XA; A= ; P=Far; S=Pat'], True),
    (['set', 'to gate', 'address-spaces=C=XA'], True)])
def test_a_gateway_that_was_stored_without_its_connector_keeps_it(world, change, affects_route):
    here, gate = Place('london'), Place('gate')
    dn = gateway_dn(here)
    mta = world.mta(here, site(here, [Place('partner')], **{'address-spaces': ['*']})).start()
    Api(mta).post('/v1/apply', {'objects': gateway_objects(here, gate)})
    mta.stop()
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db, db:
        db.execute("UPDATE entries SET json = json_remove(json, '$.connector') WHERE dn = ?", [dn])
    mta.start().ctl(*change)
    mta.stop()
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db:
        [(text,)] = db.execute('SELECT json FROM entries WHERE dn = ?', [dn])
    assert ('connector' in json.loads(text)) == affects_route
    assert Api(mta.start()).get(f'/v1/objects{dn}')['object']['connector'] == here.connector(gate)


def observations(x, serial, events=(), **more):
    counts = dict.fromkeys(['to-x400', 'from-x400', 'refused', 'returned', 'deferred'], 0)
    gateway = {'program': 'x400gw', 'version': '9', 'mta-name': 'gate', 'started-ms': 1, 'stopping': False,
               'counts': counts, **more}
    return {'gateway': gateway, 'serial': serial, 'events': list(events), 'replies': [], 'lost': 0}


def refusal(sender, **more):
    return {'number': REFUSED, 'time-ms': 1,
            'fields': {'sender': sender, 'recipient': 'a@b', 'reply': '550 no', **more}}


def test_a_gateway_cannot_forge_events_or_fill_the_store(x):
    def post(body):
        return x.api.ask('POST', '/v1/observations', body).status

    x.gateway.stop()
    good = observations(x, 1, [refusal('first@example.org', user='root', connector='/o=other')])
    for bad in ({'events': [{**refusal(''), 'number': 48}]}, {'events': [{**refusal(''), 'number': FOLDED}]},
                {'events': [1]}, {'events': [refusal('')] * 1001}, {'replies': [{}]}, {'gateway': {}}):
        assert post({**good, **bad}) == 400
    assert post(observations(x, 1, **{'mta-name': 'stranger'})) == 404
    assert post({'certificate': 'c', 'ends-ms': 1, 'peers': []}) == 403
    assert (post(good), post(good)) == (200, 200)  # the second is a repetition
    assert post(observations(x, 2, [refusal('flood@example.org')] * 1000)) == 200
    assert post(observations(x, 3, [refusal(f'{n}@example.org') for n in range(1000)])) == 200
    wait_for(lambda: x.mta.events(FOLDED), 'the rest is counted')
    senders = [e['fields']['sender'] for e in x.mta.events(REFUSED)]
    assert senders.count('first@example.org') == 1 and '100@example.org' in senders
    assert 149 <= senders.count('flood@example.org') <= 151 and 300 <= len(senders) <= 302
    first = x.mta.events(REFUSED)[0]['fields']
    assert 'user' not in first and first['connector'] == x.here.connector(x.gate)

    ends = {'file': '/etc/gate.pem', 'ends-ms': int(time.time() + 3 * 86400) * 1000}
    assert post(observations(x, 4, certificate=ends)) == 200
    texts = {m['rule']: m['text'] for m in x.api.get('/v1/attention')}
    assert '/etc/gate.pem expires within 3 days' in texts['gateway-certificate']
    [listed] = Api(x.mta).get('/v1/certificates')
    assert (listed['file'], listed['state']) == ('/etc/gate.pem', 'ends-soon')
    assert 'it requires TLS, which is disabled on its connector' in texts['gateway-blocked']

    denied = {'cause': 'mail-server-denied', 'object': 'other side', 'text': 'any text'}
    assert post(observations(x, 5, faults=[denied])) == 200
    advice = until(x, 'blocked')['advice']
    assert 'postdrop' in advice and 'start the mail server' not in advice


def test_refusals_outlast_a_restart_of_the_mta(x):
    """That the gateway has missed x400d is not told to x400d, however soon it is back."""
    x.mta.stop()
    x.gateway.wait_event(NOT_CONFIGURED)
    with contextlib.closing(x.lmtp()) as client:
        client.mail(SENDER)
        assert client.rcpt('stranger@example.net')[0] == 550
    x.mta.start()
    assert found(x, 'to:stranger@example.net')[0]['recipients'][0]['step'] == 'refused'
    assert not x.mta.events(DENIED) and not x.mta.events(NOT_CONFIGURED)
