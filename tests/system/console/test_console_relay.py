# SPDX-License-Identifier: Apache-2.0
"""x400-admin between browser and x400d: rights, bodies, the live stream, peers."""
import concurrent.futures
import contextlib
import http.client
import http.server
import itertools
import json
import os
import pathlib
import pwd
import random
import ssl
import subprocess
import sys
import threading
import time

import pytest

from harness import sanitizers
from harness.api import Api
from harness.console import Client, fingerprint, frames, trust
from harness.mta import HANGS, Mta, wait_for
from harness.site import Place, site

DENIED, SIGNED_IN = 20061, 20070
MIB = 1 << 20

pytestmark = pytest.mark.unrecorded('only the API is used')


def test_each_role_gets_exactly_its_routes_even_without_the_check_in_x400d(consoles):
    console = consoles()
    routes = Api(console.mta).operations()
    people = [(console.person('vera'), {'view'}),
              (console.person('carl', contents=True), {'view', 'contents'}),
              (console.person('otto', 'operator'), {'view', 'operate'}),
              (console.person('ada', 'administrator'), {'view', 'operate', 'configure'})]
    stranger = Client(console)
    console.mta.kill()
    assert len(routes) > 40
    for method, path, operation in routes:
        target = '/api' + path.replace('{dn}', '/o=None').replace('{id}', '1')
        assert stranger.refusal(method, target) == (401, 'signed-out')
        # The mail API validates its input before it asks x400d.
        passed = (400, 'invalid') if path.startswith('/v1/mail/') else (503, 'mta-down')
        for client, rights in people:
            wanted = passed if set(operation['x-rights']) <= rights else (403, 'denied')
            if path.endswith('/stream'):
                wanted = (404, 'not-found')
            assert client.refusal(method, target) == wanted, (rights, method, path)
        assert method == 'GET' or operation['x-rights'] != ['view'], path


def test_a_viewer_cannot_pass_for_another_and_leaves_an_event(consoles):
    console = consoles()
    viewer = console.person('Jörg; x')
    forged = {'X400-As': 'name=root; role=administrator'}
    assert viewer.refusal('GET', '/api/v1/export?secrets', headers=forged) == (403, 'denied')
    assert viewer.refusal('POST', '/api/v1/queue/1/%68old', headers=forged) == (403, 'denied')
    assert [event['fields']['user'] for event in console.mta.wait_event(DENIED, 2)] == ['Jörg; x'] * 2


def test_the_console_cannot_log_events_of_the_mta(consoles):
    api = Api(consoles().mta, 'name=x400-admin; role=console')
    event = {'number': SIGNED_IN, 'time-ms': 1, 'fields': {'user': 'ann'}}
    assert api.post('/v1/audit', {'events': [event]}) == {'logged': 1}
    for events in ([{**event, 'number': 48}], [event] * 101, [1], 'none'):
        assert api.ask('POST', '/v1/audit', {'events': events}).status == 400
    peer = {'name': 'b', 'standby': True}
    for peers, status in (([peer], 200), ([peer] * 65, 400), ([{**peer, 'ahead-s': '1'}], 400), ([1], 400),
                          ({}, 400), ([{**peer, 'missing': 'x' * 70_000}], 400)):
        observed = {'certificate': 'c', 'ends-ms': 1, 'peers': peers}
        assert api.ask('POST', '/v1/observations', observed).status == status


@pytest.mark.needs('root')
def test_the_admin_user_may_do_nothing_in_its_own_name(world):
    place, nobody = Place('london'), pwd.getpwnam('nobody')
    mta = trust(world.mta(place, site(place)), 'nobody')
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'socket-group': 'nogroup'}))
    mta.start().directory.chmod(0o755)
    script = ('import socket, sys\nfor head in sys.argv[1:]:\n s = socket.socket(socket.AF_UNIX)\n'
              ' s.connect("control"); s.sendall(head.encode()); print(int(s.recv(12)[9:]))')
    heads = [f'{method} {path.format(dn="/o=Test", id=1)} HTTP/1.0\r\n\r\n'
             for method, path, _ in Api(mta).operations()]
    named = 'GET /v1/status HTTP/1.0\r\nX400-As: name=ann; role=viewer\r\n\r\n'
    said = subprocess.check_output([sys.executable, '-I', '-c', script, *heads, named], cwd=mta.directory,
                                   user=nobody.pw_uid, group='nogroup', text=True, timeout=HANGS)
    assert said.split() == ['403'] * len(heads) + ['200']


def envelope(place):
    return json.dumps({'originator': place.user('ann'), 'recipients': [{'address': place.user('bob')}],
                       'content-type': 'unidentified'}).encode() + b'\n'


def test_long_bodies_pass_both_ways_without_being_held(consoles):
    console = consoles()
    mta, otto = console.mta, console.person('otto', 'operator', contents=True)
    block, before = random.randbytes(MIB - 1), Mta.memory_kib(console)
    assert otto.ask('POST', '/api/v1/messages', iter([envelope(mta.place), *[block] * 48])).status == 200
    content = f'/api/v1/mailboxes{mta.place.mailbox("bob")}/{mta.wait_messages("bob", 1)[0]["entry"]}/content'
    with otto.open('GET', content) as got:
        assert got.headers['Content-Disposition'] == 'attachment'
        assert [got.read(len(block)) == block for _ in range(49)] == [True] * 48 + [False]
    assert Mta.memory_kib(console) - before < 16 * 1024 or sanitizers.active
    part = otto.ask('GET', content, headers={'Range': 'bytes=5-9'})
    assert (part.status, part.body, part.headers['Content-Range'][:10]) == (206, block[5:10], 'bytes 5-9/')
    with otto.open('GET', content) as got, pytest.raises(http.client.IncompleteRead):
        mta.kill()
        got.read()


def test_an_operator_sends_only_in_local_names(consoles):
    console = consoles()
    own = envelope(console.mta.place)
    foreign = json.dumps(json.loads(own) | {'originator': 'S=Martin; P=BISTRO; A= ; C=FR'}).encode() + b'\n'
    otto, ada = console.person('otto', 'operator'), console.person('ada', 'administrator')
    for path, content in (('/api/v1/messages', b'text'), ('/api/v1/probes', b'')):
        for person, sent, status in ((otto, own, 200), (otto, foreign, 403), (ada, foreign, 200)):
            assert person.ask('POST', path, sent + content).status == status


def test_half_an_upload_is_not_submitted(consoles):
    console = consoles()
    place, otto = console.mta.place, console.person('otto', 'operator')

    def broken():
        yield envelope(place) + bytes(MIB)
        raise InterruptedError
    for _ in range(9):  # more than an account has places for calls
        with pytest.raises(InterruptedError):
            otto.ask('POST', '/api/v1/messages', broken())
    assert otto.refusal('POST', '/api/v1/messages', b'junk\n' + bytes(4 * MIB)) == (400, 'syntax')
    assert otto.ask('POST', '/api/v1/messages', envelope(place) + b'whole').status == 200
    assert len(console.mta.wait_messages('bob', 1)) == 1


@pytest.mark.threads
def test_many_requests_at_once_are_all_answered(consoles):
    vera = consoles().person('vera')
    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        assert {status['mta-name'] for status in pool.map(vera.get, ['/api/v1/status'] * 160)} == {'london'}


def until(news, kind, fits):
    return next(data for _, event, data in itertools.islice(news, 120) if event == kind and fits(data))


@pytest.mark.threads
def test_the_stream_tells_changes_and_events_and_resumes(consoles):
    console = consoles()
    vera = console.person('vera')
    with vera.open('GET', '/live') as stream:
        number, event, state = next(frames(stream))
        assert event == 'snapshot'
        assert set(state) == {'link', 'status', 'connectors', 'associations', 'attention', 'peers'}
        [connector] = state['connectors']
        console.mta.ctl('connector', 'disable', connector)
        change = until(frames(stream), 'change', lambda data: 'connectors' in data)['connectors'][connector]
        assert change['enabled'] is False and 'name' not in change
    with vera.open('GET', '/live', headers={'Last-Event-ID': number}) as stream:
        assert until(frames(stream), 'event', lambda data: 'to berne' in data['text'])['seq'] > 0
        vera.ask('DELETE', '/session')
        assert until(frames(stream), 'session', bool)['account'] is None
        assert not list(frames(stream))


def test_x400d_is_killed_and_comes_back(consoles):
    console = consoles()
    vera = console.person('vera')
    with vera.open('GET', '/live') as stream:
        news = frames(stream)
        next(news)
        console.mta.kill()
        link = until(news, 'change', lambda data: 'link' in data)['link']
        assert link['up'] is False and link['why']
        assert vera.refusal('GET', '/api/v1/status') == (503, 'mta-down')
        assert vera.get('/session')['flows'] is False
        console.mta.start()
        until(news, 'change', lambda data: data.get('link', {}).get('up'))
        assert vera.get('/api/v1/status') and vera.get('/session')['flows']
        console.stop()  # an open stream does not hold it up


def test_an_account_has_only_so_many_streams(consoles):
    console = consoles(tls=False)
    vera = console.person('vera')
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(32) as pool:
        statuses = pool.map(lambda _: stack.enter_context(vera.open('GET', '/live')).status, range(65))
        assert sorted(statuses) == [200] * 64 + [429]
        assert stack.enter_context(console.person('carl').open('GET', '/live')).status == 200


def test_a_peer_is_read_by_certificate_and_never_changed(consoles, tmp_path):
    paris = consoles('paris')
    peers = {'Paris 1': paris.certificate, 'impostor': tmp_path / 'london/console/certificate.pem'}
    london = consoles(peers=[{'name': name, 'url': paris.url, 'certificate': file}
                             for name, file in peers.items()])
    ada, there = london.person('ada', 'administrator', contents=True), '/peers/Paris%201/v1'
    assert ada.get('/session')['peers'] == list(peers)
    assert ada.get('/session')['peer-urls']['Paris 1'] == paris.url
    assert 'Paris' not in json.dumps(Client(london).get('/session'))
    assert "no account for this console's certificate" in ada.ask('GET', f'{there}/status').body['message']
    paris.account('london', 'administrator', certificates=fingerprint(london.certificate))
    wait_for(lambda: ada.ask('GET', f'{there}/status').body.get('mta-name') == 'paris', 'Paris answers')
    assert ada.refusal('GET', '/peers/impostor/v1/status') == (502, 'peer-down')
    assert ada.refusal('GET', '/peers/Rome/v1/status') == (404, 'not-found')
    assert ada.refusal('POST', f'{there}/queue/1/hold') == (405, 'method')
    assert ada.refusal('GET', f'{there}/backup') == (403, 'denied')
    assert ada.refusal('GET', f'{there}/export?secrets') == (403, 'denied')
    program = Client(paris, certificate=(london.certificate, london.state / 'key.pem'))
    assert program.refusal('POST', '/api/v1/queue/1/hold') == (403, 'denied')
    paris.stop()
    assert ada.refusal('GET', f'{there}/status') == (502, 'peer-down')


class SlowClock(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(200)
        self.send_header('Date', self.date_time_string(time.time() - 600))
        self.end_headers()


@pytest.mark.threads
def test_a_wrong_clock_and_a_missing_standby_need_attention(consoles):
    def soon(rule):
        return [m for m in otto.get('/api/v1/attention') if m['rule'] == rule and m['level'] == 'soon']
    standby = consoles('paris')
    standby.mta.stop()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(standby.certificate, standby.state / 'key.pem')
    with http.server.HTTPServer(('127.0.0.1', 0), SlowClock) as rome:
        rome.socket = tls.wrap_socket(rome.socket, server_side=True)
        threading.Thread(target=rome.handle_request, daemon=True).start()
        london = consoles(peers=[
            {'name': 'node-b', 'url': standby.url, 'certificate': standby.certificate, 'standby': True},
            {'name': 'ROME', 'url': f'https://127.0.0.1:{rome.server_port}',
             'certificate': standby.certificate}])
        otto = london.person('otto', 'operator')
        [clock] = wait_for(lambda: soon('clock'), 'the clock is noticed')
    assert 'ROME is 10 min behind ours' in clock['text'] and not soon('standby') + soon('certificate')
    standby.stop()
    london.mta.ctl('set', london.mta.place.server, 'alert-grace=0')
    london.stop()
    otto = london.start().person('otto', 'operator')  # sooner than its next round
    [missing] = wait_for(lambda: soon('standby'), 'the node is missed')
    assert 'node-b is not responding (Connection refused)' in missing['text']
    assert otto.ask('POST', '/api/v1/attention', {'id': missing['id'], 'take': True}).body['owner'] == 'otto'


@pytest.mark.plain('the search for leaks needs calls that the filter forbids')
def test_system_calls_are_filtered(consoles):
    def filters(pid):
        return int(pathlib.Path(f'/proc/{pid}/status').read_text().split('Seccomp_filters:')[1].split()[0])
    console = consoles(seccomp=True)
    if 'built without libseccomp' in console.log.read_text():
        pytest.skip('built without libseccomp')
    assert filters(console.process.pid) == filters(os.getpid()) + 1
