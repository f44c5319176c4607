# SPDX-License-Identifier: Apache-2.0
"""Status, attention, series, pauses, test binds and routes, as the API and x400ctl show them."""
import concurrent.futures
import contextlib
import json
import os
import pty
import select
import signal
import socket
import sqlite3
import subprocess
import termios

import pytest

from harness.api import Api
from harness.console import trust
from harness.mta import HANGS, X400CTL, wait_for
from harness.site import Place, connector, site
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded


class Line:
    """London, with its API, and Paris."""

    def __init__(self, world):
        here, there = Place('london'), Place('paris')
        self.paris = world.mta(there, site(there, [here], server={'bind-failures': 1000})).start()
        self.london = trust(world.mta(here, site(here, [there]))).start()
        self.api = Api(self.london, 'name=ann; role=administrator')
        self.dn = here.connector(there)
        self.path = f'/v1/connectors{self.dn}'

    def send(self, *more):
        self.london.send(self.london.place.user('ann'), [self.paris.place.user('bob')], 'test', 'text', *more)


@pytest.fixture
def line(world):
    return Line(world)


def problem(api, rule, level):
    return wait_for(lambda: [m for m in api.get('/v1/attention') if (m['rule'], m['level']) == (rule, level)],
                    f'{rule} is {level}')[0]


def test_a_stopped_connector_is_taken_and_solved(line):
    api = line.api
    line.london.ctl('set', line.dn, 'local-mta-password=wrong')
    line.send()
    stopped = problem(api, 'cannot-open', 'stopped')
    assert stopped['count'] == 1
    assert stopped['text'] == ('paris rejected our name or password; '
                               f'the cause may also be our source address {line.london.place.address}')
    assert stopped['offers'][1] == {'action': 'edit', 'with': 'local-mta-password'}
    assert api.get('/v1/queue', filter=stopped['offers'][2]['with'])['total'] == 1
    assert api.get('/v1/connectors')[0]['failing-since-ms'] == stopped['since-ms']
    assert api.get('/v1/status')['priorities']['normal']['count'] == 1
    refused = problem(Api(line.paris), 'refused', 'refused')
    assert {'action': 'edit', 'with': 'remote-mta-password'} in refused['offers']
    assert Api(line.paris).get('/v1/events/search', filter=refused['offers'][0]['with'])['items']
    assert 'check here' in line.london.run('ping', line.dn)[1]

    api.post('/v1/attention', {'id': stopped['id'], 'take': True})
    api.post('/v1/attention', {'id': stopped['id'], 'comment': 'called Paris'})
    line.london.kill()
    line.london.start()
    wait_for(lambda: 'failure' in api.get(line.path), 'the first attempt after the start has failed')
    assert problem(api, 'cannot-open', 'stopped') == {**stopped, 'owner': 'ann', 'comment': 'called Paris'}
    assert 'owner' not in api.post('/v1/attention', {'id': stopped['id'], 'take': False})

    line.london.ctl('set', line.dn, 'local-mta-password=secret')
    problem(api, 'cannot-open', 'solved')
    assert 'failure' not in api.get(line.path)


def test_a_full_disk_and_a_missing_address(world):
    place = Place('london')
    stack = {'local-addresses': [place.address, '192.0.2.1'], 'freebind': False}
    mta = world.mta(place, site(place, stack=stack))
    api = Api(mta.start())
    assert problem(api, 'listener', 'stopped')['object'] == place.stack
    mta.ctl('set', place.stack, 'freebind=true')
    problem(api, 'listener', 'solved')
    addresses = api.get('/v1/cluster')['addresses']
    assert {a['address'].split(':')[0]: (a['listening'], a['here']) for a in addresses} \
        == {place.address: (True, True), '192.0.2.1': (True, False)}
    free = api.get('/v1/status')['disk']['free-mib']
    mta.ctl('set', place.server, f'minimum-free-disk={free * 2 // 3}')
    problem(api, 'disk', 'soon')
    mta.ctl('set', place.server, f'minimum-free-disk={free * 3 // 2}')
    problem(api, 'store', 'stopped')


def test_dead_letters_need_a_look(line):
    paris = line.paris.place
    line.paris.ctl('set', paris.server, f'dead-letter-mailbox={paris.mailbox("ann")}')
    line.paris.ctl('set', paris.connector(line.london.place), 'address-spaces=C=JP')
    line.london.send(line.london.place.user('ann'), [paris.user('nobody')])
    dead = problem(Api(line.paris), 'dead-letters', 'look')
    assert (dead['object'], dead['count']) == (paris.mailbox('ann'), len(line.paris.entries('ann')))


def test_held_mail_and_dead_letters_give_the_age_of_the_oldest(world):
    here, there = Place('london'), Place('paris')
    calendar = Calendar(world.directory / 'calendar')
    objects = site(here, [there], server={'dead-letter-mailbox': here.mailbox('bob')}, schedule='never')
    mta = trust(world.mta(here, objects))
    mta.prefix = calendar.prefix
    mta.start()

    def texts():
        return {alert['rule']: alert['text'] for alert in Api(mta).get('/v1/attention')}

    mta.send(here.user('ann'), [there.user('bob')], 'oldest')
    for hours in 1, 2:
        calendar.advance(hours * 3600)
        mta.send(here.user('ann'), [there.user('bob')], 'held')
        mta.ctl('queue', 'hold', '--subject', 'held')
        mta.send(here.user('ann'), [here.user('bob')])
        mta.wait_messages('bob', hours)
    calendar.advance(3 * 3600)
    wait_for(lambda: texts().get('held', '').startswith('2 held'), 'both are held for too long')
    assert texts()['held'] == '2 held messages older than 60 min, oldest 5 h'
    wait_for(lambda: texts().get('dead-letters', '').startswith('2 dead'), 'both are counted')
    assert texts()['dead-letters'] == '2 dead letters, oldest 5 h'


def test_each_refusal_of_a_draft_names_its_field_and_side(line):
    line.paris.ctl('set', line.paris.place.stack, 't-selector=T', 's-selector=S', 'p-selector=P')
    right = {'schedule': 'never', **{f'outgoing-{layer}-selector': layer.upper() for layer in 'tsp'}}
    before = line.london.ctl('export')
    for field, value, layer, side in (
            ('remote-hosts', ['127.0.0.0/8'], 'names', 'here'),
            ('remote-hosts', ['localhost'], 'TCP', 'network'),
            ('outgoing-t-selector', 'x', 'transport', 'there'),
            ('outgoing-s-selector', 'x', 'session', 'there'),
            ('outgoing-p-selector', 'x', 'presentation', 'there'),
            ('local-mta-password', 'hidden', 'MTA', 'there'),
            ('remote-mta-password', 'hidden', 'MTA', 'here'),
            ('remote-mta-name', 'rome', 'MTA', 'here')):
        with socket.socket() as deaf:
            deaf.bind(('127.0.0.1', 0))
            port = {'remote-port': deaf.getsockname()[1]} if layer == 'TCP' else {}
            draft = {**right, **port, field: value}
            answer = line.api.post('/v1/ping', {'connector': line.dn, 'draft': draft})
        refused = answer['refused']
        assert (refused['fields'][0], refused['layer'], refused['side']) == (field, layer, side)
        assert 'hidden' not in json.dumps(answer) and 'secret' not in json.dumps(answer)
    assert (refused['expected'], refused['got']) == ('rome', 'paris')
    line.london.ctl('delete', line.dn)
    del before['objects'][line.dn]
    new = connector(line.london.place, line.paris.place, **right)
    assert line.api.post('/v1/ping', {'connector': line.dn, 'draft': new})['ok']
    assert line.london.ctl('export')['objects'] == before['objects']


def test_an_operator_cannot_choose_where_passwords_go(line):
    operator = Api(line.london, 'name=bob; role=operator')
    assert operator.post('/v1/ping', {'connector': line.dn})['ok']
    host = {'host': line.paris.place.address, 'port': line.paris.place.port}
    for body in (host, {'connector': line.dn, **host}, {'connector': line.dn, 'draft': {}}):
        assert operator.ask('POST', '/v1/ping', body).status == 403
        assert line.api.post('/v1/ping', body)['ok']


def test_a_ping_is_seen_while_it_waits(line):
    with concurrent.futures.ThreadPoolExecutor() as pool, socket.create_server(('127.0.0.1', 0)) as mute:
        body = {'host': '127.0.0.1', 'port': mute.getsockname()[1], 'tag': 'mine'}
        answer = pool.submit(line.api.post, '/v1/ping', body)
        [seen] = wait_for(lambda: [p for p in line.api.get('/v1/pings') if p['steps']], 'it is connected')
    assert (seen['tag'], seen['waits-for']) == ('mine', 'transport')
    assert seen['steps'] == answer.result()['steps'][:1]
    assert line.api.get('/v1/pings') == []
    for tag in (1, 'x' * 65):
        assert line.api.ask('POST', '/v1/ping', {'connector': line.dn, 'tag': tag}).status == 400


def test_host_names_are_resolved(line):
    found = line.api.post('/v1/resolve', name='localhost')
    assert '127.0.0.1' in found['addresses']
    line.london.ctl('set', line.dn, 'remote-hosts=[127.0.0.0/8, localhost]')
    wait_for(lambda: line.api.get(f'{line.path}/names') == [found], 'the connector knows the same')
    for name in (None, '', 'a b', 'x' * 300):
        assert line.api.ask('POST', '/v1/resolve', name=name).status == 400
    assert line.api.ask('GET', '/v1/connectors/o=Test/names').status == 404


def test_a_caller_that_goes_on_in_monologue_is_not_refused(line):
    paris = line.paris
    to_london = paris.place.connector(line.london.place)
    Api(paris).post('/v1/ping', {'connector': to_london, 'draft': {'two-way-alternate': True}})
    assert problem(line.api, 'refused', 'refused')['event']['number'] == 55

    paris.ctl('set', to_london, 'two-way-alternate=true')
    paris.send(paris.place.user('bob'), [line.london.place.user('ann')])
    line.london.wait_messages('ann', 1)
    levels = [m['level'] for m in line.api.get('/v1/attention') if m.get('event', {}).get('number') == 55]
    assert levels == ['look']
    wait_for(lambda: line.london.answers()['verdict']['level'] == 'ok', 'all is well')


def test_only_the_missing_address_of_a_known_name_is_offered(line):
    def offered(action, value):
        offer = {'action': action, 'with': value}
        wait_for(lambda: offer in problem(line.api, 'refused', 'refused')['offers'], f'{action} is offered')

    call = {'connector': line.paris.place.connector(line.london.place)}
    prefix = f'{line.paris.place.address}/32'
    line.london.ctl('set', line.dn, 'remote-hosts=[127.0.0.1]')
    Api(line.paris).post('/v1/ping', {**call, 'draft': {'local-mta-name': 'stranger'}})
    offered('edit', 'remote-hosts')
    Api(line.paris).post('/v1/ping', call)
    offered('add-host', prefix)
    line.london.ctl('set', line.dn, f'remote-hosts=[127.0.0.1, {prefix}]')
    offered('edit', 'remote-hosts')


def test_a_pause_outlasts_a_crash_but_not_its_connector(line):
    line.london.ctl('connector', 'pause', 'to-paris', '--until', '+1h')
    line.send()
    line.london.kill()
    line.london.start()
    line.send('--priority', 'urgent')
    line.paris.wait_messages('bob', 1)
    [item] = wait_for(lambda: len(items := line.london.queue()) == 1 and items, 'one is left')
    assert (item['priority'], item['waits-for']) == ('normal', 'to paris is paused')
    assert item['until-ms'] == line.api.get(line.path)['pause']['until-ms']
    line.api.post(f'{line.path}/resume')
    line.paris.wait_messages('bob', 2)
    line.london.wait_idle()
    assert line.api.get('/v1/associations')[0]['sent'] == 2
    for action in ('open', 'close', 'disable', 'enable'):
        line.api.post(f'{line.path}/{action}')
    line.api.post(f'{line.path}/pause', {})
    line.london.ctl('delete', line.dn)
    line.london.ctl('apply', line.london.seed)
    line.london.restart()
    assert line.api.get(line.path)['state'] == 'idle'


def test_a_pause_follows_a_renamed_connector(line):
    london = line.london

    def rename(before, after):
        exported = london.ctl('export', '--secrets')
        exported['objects'] = {dn.replace(f'Connections/cn={before}', f'Connections/cn={after}'): attributes
                               for dn, attributes in exported['objects'].items()}
        london.ctl('apply', '--replace', '--force', '-', text_input=json.dumps(exported).encode())

    def assert_waits(name):
        wait_for(lambda: [item['waits-for'] for item in london.queue()] == [f'{name} is paused'], 'it waits')
    london.ctl('connector', 'pause', 'to-paris')
    line.send()
    for before, after in ('to paris', 'new'), ('new', 'to paris'), ('to paris', 'last'):
        rename(before, after)
        assert_waits(after)
        london.restart()
        assert_waits(after)
    london.stop()
    with contextlib.closing(sqlite3.connect(london.store / 'store.db')) as db, db:  # a crash before the move
        rows = dict(db.execute("SELECT name, json FROM notes WHERE topic = 'pause' ORDER BY name"))
        last, _, former = rows
        db.execute('UPDATE notes SET json = ? WHERE name = ?', (rows[last], former))
        db.execute('DELETE FROM notes WHERE name = ?', (last,))
    london.start()
    assert_waits('last')
    london.ctl('connector', 'resume', 'last')
    line.paris.wait_messages('bob', 1)
    london.restart()
    line.send()
    line.paris.wait_messages('bob', 2)


def test_series_go_on_after_a_restart(line):
    for count in (1, 2, 3):
        line.send()
        line.london.wait_idle()
        for params in ({}, {'connector': line.dn}, {'from_': 0, 'points': 10}):
            series = line.api.get('/v1/series', **params)
            assert sum(series['counts']['sent']) == count
            assert len(series['levels']['queued']['mean']) == series['points'] <= params.get('points', 300)
        line.london.restart()


def test_wrong_requests_are_refused(line):
    for path, body, status in (
            (f'{line.path}/pause', {'until-ms': 1}, 400),
            (f'{line.path}/pause', {'until-ms': 2 ** 63 - 1}, 400),
            (f'{line.path}/pause', {'until': 1}, 400), ('/v1/connectors/o=Test/pause', {}, 404),
            ('/v1/attention', {'id': 'none'}, 404), ('/v1/attention', {'id': 'x', 'comment': 'x' * 501}, 400),
            ('/v1/ping', {'draft': {}}, 400), ('/v1/ping', {'connector': '/o=Test', 'draft': {}}, 404),
            ('/v1/ping', {'connector': 'x' * 5000, 'draft': {}}, 422),
            ('/v1/ping', {'connector': line.dn, 'draft': {'remote-port': -1}}, 422)):
        assert line.api.ask('POST', path, body).status == status, (path, body)
    for params in ({'of': 'sent,'}, {'of': 'disk-free', 'connector': line.dn}, {'points': 1}, {'to': 5},
                   {'from_': 2 ** 63 - 1}):
        assert line.api.ask('GET', '/v1/series', **params).status == 400, params


def test_routes_by_source_and_size(world):
    here, paris, rome, berne = Place('london'), Place('paris'), Place('rome'), Place('berne', country='CH')
    mta = world.mta(here, site(here, [(paris, {'message-size-limit': 1}), berne,
                                      (rome, {'address-spaces': ['C=GB']})])).start()

    def route(**params):
        answer = Api(mta).get('/v1/route', address=paris.user('bob'), **params)
        return answer, [(c['matched'], c['usable'], c['attribute'], c.get('passed-over'))
                        for c in answer['candidates']]

    assert route()[1] == [(True, True, 'P', None),
                          (True, True, 'C', 'less specific, so it is not a backup route'),
                          (False, False, 'C', None)]
    answer, candidates = route(source=here.connector(paris))
    assert (answer['chosen'], candidates[0]) == (here.connector(rome), (True, False, 'P', None))
    assert 'message-size-limit' in route(size=1025)[0]['no-route']
    assert mta.run('route', paris.user('bob'), '--size', 1025, '--source', 'to-rome')[0] == 1


@pytest.mark.parametrize('by_signal', (False, True))
def test_top_follows_the_mta_and_restores_the_terminal(line, by_signal):
    assert 'to paris' in line.london.run('top')[1]
    master, slave = pty.openpty()
    termios.tcsetwinsize(slave, (12, 70))
    mode, shown = termios.tcgetattr(slave), bytearray()

    def shows(text):
        while select.select([master], [], [], 0)[0]:
            shown.extend(os.read(master, 65536))
        return text in shown

    with subprocess.Popen([X400CTL, '--socket', line.london.socket, 'top'], stdin=slave, stdout=slave,
                          stderr=slave, env={**os.environ, 'TERM': 'xterm'}) as top:
        try:
            wait_for(lambda: shows(b'to paris'), 'the first picture')
            line.london.stop()
            wait_for(lambda: shows(b'x400d is not responding'), 'the loss')
            if by_signal:
                top.terminate()
            else:
                os.write(master, b'q')
            assert top.wait(HANGS) == (-signal.SIGTERM if by_signal else 0)
            wait_for(lambda: shows(b'\033[?25h\033[?1049l'), 'the usual screen')
            assert termios.tcgetattr(slave) == mode and b'\033[13H' not in shown
        finally:
            top.kill()
            os.close(master)
            os.close(slave)
