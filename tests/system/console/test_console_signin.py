# SPDX-License-Identifier: Apache-2.0
"""Who gets into x400-admin, and for how long."""
import concurrent.futures
import json
import socket
import subprocess
import time

import pytest

from harness.api import Api
from harness.console import ACCOUNTS, HASH, PASSWORD, Client, fingerprint
from harness.mta import HANGS, wait_for
from harness.pki import Certificate, dsa_parameters

SIGNED_IN, REFUSED, SIGNED_OUT, CHANGED, CERTIFICATE_READ, CERTIFICATE_ENDS, BAD_FILE = range(20070, 20077)
OBJECTS = f'/api/v1/objects{ACCOUNTS}'
AGAIN = (403, 'password-again')

pytestmark = pytest.mark.unrecorded('only the API is used')


def test_first_start_and_first_account(consoles):
    console = consoles()
    ann, said = Client(console), console.log.read_text()
    assert fingerprint(console.certificate) in said and ann.get('/session')['first-account'] in said
    assert '8 to 120' in console.run('--first-account', 'ann', typed='short\n').stderr
    assert console.run('--first-account', 'ann', typed=PASSWORD + '\n').returncode == 0
    assert 'already' in console.run('--first-account', 'bob', typed=PASSWORD).stderr
    answer = ann.sign_in('Ann')
    assert answer.body['account']['rights'] == ['view', 'contents', 'operate', 'configure']
    cookie, *attributes = answer.headers['Set-Cookie'].split('; ')
    assert set(attributes) == {'Path=/', 'HttpOnly', 'SameSite=Strict', 'Secure'}
    kept = (console.state / 'state.json').read_text() + console.log.read_text()
    assert cookie.split('__Host-x400=')[1] not in kept and PASSWORD not in kept
    assert {(console.state / name).stat().st_mode & 0o077 for name in ('state.json', 'key.pem')} == {0}
    [event] = console.mta.wait_event(SIGNED_IN)
    assert event['text'] == 'ann signed in from 127.0.0.1 as administrator using password'
    ann.ask('DELETE', '/session')
    assert ann.refusal('GET', '/api/v1/status', headers={'Cookie': cookie}) == (401, 'signed-out')
    assert console.run('--password', 'ann', typed='another one').returncode == 0
    assert [ann.sign_in('ann', password).status for password in (PASSWORD, 'another one')] == [401, 200]


def test_every_refusal_reads_the_same(consoles):
    console = consoles(public_status=False)
    console.account('ann')
    console.account('off', enabled=False)
    console.account('old', expires='2001-01-01')
    console.account('bare', password_hash=None)
    client = Client(console)
    tries = [('ann', 'wrong'), ('ann', HASH), ('off',), ('old',), ('bare', ''), ('my secret',), (1, None)]
    assert {(a.status, a.body['message']) for a in (client.sign_in(*t) for t in tries)} == {
        (401, 'incorrect name or password')}
    assert 'my secret' not in json.dumps(console.mta.wait_event(REFUSED, len(tries)))
    assert not any(client.get('/session').values())


@pytest.mark.threads
def test_guessing_is_throttled_also_in_parallel_and_locks_nobody_else_out(consoles):
    console = consoles()
    console.account('ann')
    guesser = Client(console, source='127.0.0.9')
    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        statuses = pool.map(lambda n: guesser.sign_in('ann', str(n)).status, range(12))
    assert sorted(statuses) == [401] * 5 + [429] * 7
    assert int(guesser.sign_in('ANN').headers['Retry-After']) > 0
    assert guesser.sign_in('/o=Test/cn=Administrators/cn=ann').status == 429
    assert Client(console).sign_in('ann').status == 200


def test_a_source_that_tries_many_names_is_throttled_despite_a_success(consoles):
    console = consoles()
    console.account('ann')
    guesser = Client(console, source='127.0.0.9')
    assert {guesser.sign_in(f'u{n}', 'x').status for n in range(49)} == {401}
    assert Client(console, source='127.0.0.9').sign_in('ann').status == 200
    assert [guesser.sign_in(name, 'x').status for name in ('one', 'two')] == [401, 429]


def test_sessions_accounts_and_audit_outlast_both_programs(consoles):
    console = consoles()
    vera = console.person('vera')
    console.mta.kill()
    assert Client(console, source='127.0.0.7').sign_in('vera').status == 200
    console.process.kill()
    console.process.wait()
    console.start()
    assert vera.name() == 'vera' and Client(console).sign_in('vera').status == 200
    console.mta.start()
    wait_for(lambda: '127.0.0.7' in json.dumps(console.mta.events(SIGNED_IN)), 'the audit arrives')
    console.stop()
    (console.state / 'state.json').write_text('{"sessions":')
    console.start()
    assert vera.name() is None and vera.sign_in('vera').status == 200
    console.mta.wait_event(BAD_FILE)


def test_changes_of_an_account_end_its_sessions(consoles):
    console = consoles()
    ada = console.person('ada', 'administrator')
    ada.sign_in('ada')
    for change in ({'role': 'operator'}, {'contents': True}, {'enabled': False}, {'expires': '2001-01-01'},
                   {'password-hash': HASH + 'x'}, {'display-name': 'Vera'}):
        vera = console.person('vera')
        assert ada.ask('PATCH', OBJECTS + 'vera', change).status == 200
        assert vera.name() == ('vera' if 'display-name' in change else None), change
    console.mta.ctl('delete', ACCOUNTS + 'vera')
    wait_for(lambda: vera.name() is None, 'a change by x400ctl is noticed')
    assert 'ada changed account vera (role)' in [event['text'] for event in console.mta.events(CHANGED)]


def test_a_new_account_has_nothing_of_an_earlier_one_with_its_name(consoles):
    console = consoles()
    ada, vera = console.person('ada', 'administrator'), console.person('vera')
    ada.sign_in('ada')
    assert ACCOUNTS + 'vera' in ada.get('/sessions')['last-sign-in']
    assert ada.ask('DELETE', OBJECTS + 'vera').status == 200
    wait_for(lambda: vera.name() is None, 'the removal is noticed')
    console.account('vera')
    wait_for(lambda: list(ada.get('/sessions')['last-sign-in']) == [ACCOUNTS + 'ada'], 'it is forgotten')
    assert vera.name() is None


def test_own_sessions_and_password_and_those_of_others(consoles):
    console = consoles()
    ada, vera = console.person('ada', 'administrator'), console.person('vera')
    ids = {session['name']: session['id'] for session in ada.get('/sessions')['sessions']}
    assert ACCOUNTS + 'ada' not in json.dumps(vera.get('/sessions'))
    assert vera.refusal('DELETE', f'/sessions/{ids["ada"]}') == (403, 'denied')
    assert Client(console, headers={'Cookie': f'__Host-x400={ids["ada"]}'}).name() is None
    assert ada.ask('DELETE', f'/sessions/{ids["vera"]}').status == 200 and vera.name() is None
    assert 'ended by ada' in console.mta.wait_event(SIGNED_OUT)[0]['text']
    own = {'account': ACCOUNTS + 'vera', 'password': 'nouveau é'}
    vera.sign_in('vera')
    assert vera.refusal('POST', '/password', own) == AGAIN
    vera.sign_in('vera')
    assert vera.refusal('POST', '/password', {**own, 'account': ACCOUNTS + 'ada'}) == (403, 'denied')
    assert vera.refusal('POST', '/password', {**own, 'password': 'short'}) == (400, 'invalid')
    assert vera.ask('POST', '/password', own).status == 200 and vera.name() is None
    assert vera.sign_in('vera', 'nouveau é').body['account']['role'] == 'viewer'


def test_what_takes_the_password_again(consoles):
    console = consoles()
    ada = console.person('ada', 'administrator', contents=True)
    console.account('vera')
    revision = ada.get('/api/v1/status')['revision']
    site_file, delete = f'objects: {{{ACCOUNTS}eve: {{}}}}'.encode(), {'action': 'delete', 'filter': ''}
    guarded = [('POST', f'/api/v1/revisions/{revision}/revert'), ('POST', '/api/v1/apply', site_file),
               ('PUT', OBJECTS + 'vera', {'role': 'operator'}),
               ('PATCH', OBJECTS + 'vera', {'contents': True}),
               ('POST', f'/api/v1/people{console.mta.place.mailbox("ann")}/password',
                {'password': 'xyzzy-1'}),
               ('DELETE', OBJECTS + 'vera'), ('GET', '/api/v1/export?%73ecrets'), ('GET', '/api/v1/backup'),
               ('DELETE', '/api/v1/queue?all'), ('POST', '/api/v1/queue/orders?dry-run=0', delete)]
    for request in guarded:
        assert ada.refusal(*request) == AGAIN, request
    assert ada.refusal('POST', '/api/v1/queue/orders', {**delete, 'action': 'DELETE', 'count': 101}) == AGAIN
    assert ada.refusal('POST', '/api/v1/queue/orders', {**delete, 'count': 100}) == (409, 'wrong-state')
    for request in (('POST', '/api/v1/apply?dry-run', site_file),
                    ('POST', '/api/v1/queue/orders?dry-run', delete),
                    ('PATCH', '/api/v1/objects/o=Test', {'display-name': 'Test'}), ('GET', '/api/v1/export')):
        assert ada.ask(*request).status == 200, request
    assert ada.sign_in('ada', 'wrong').status == 401 and ada.refusal(*guarded[0]) == AGAIN
    ada.sign_in('ada')
    for request in guarded:
        assert ada.ask(*request).status < 300, request


def test_an_account_is_created_with_its_password_or_not_at_all(consoles):
    def create(client, name, password):
        body = {'account': ACCOUNTS + name, 'password': password, 'create': {'role': 'administrator'}}
        return client.ask('POST', '/password', body).status

    console = consoles()
    ada, vera = console.person('ada', 'administrator'), console.person('vera')
    ada.sign_in('ada')
    vera.sign_in('vera')
    assert create(ada, 'new', 'short') == 400 and console.mta.run('show', ACCOUNTS + 'new')[0] == 1
    assert [create(vera, 'new', PASSWORD), create(vera, 'vera', PASSWORD)] == [403, 403]
    assert [create(ada, 'vera', PASSWORD), create(ada, 'new', PASSWORD)] == [412, 200]
    assert Client(console).sign_in('new').status == 200


def test_the_last_administrator_stays_and_accounts_make_sense(consoles):
    console = consoles()
    console.account('ada', 'administrator')
    api, ada = Api(console.mta), f'/v1/objects{ACCOUNTS}ada'
    api.call('PUT', f'/v1/objects{ACCOUNTS}cannot-sign-in', {'role': 'administrator'})
    for request in (('DELETE', ada), ('PATCH', ada, {'role': 'operator'}), ('PATCH', ada, {'enabled': False}),
                    ('PATCH', ada, {'expires': '2090-01-01'}), ('PATCH', ada, {'password-hash': None})):
        answer = api.ask(*request)
        assert answer.status == 422 and 'last administrator' in answer.body['message'], request
    console.account('bob', 'administrator')
    for name, value in (('expires', '2090-02-30'), ('password-hash', 'my plain password'),
                        ('wall-screens', '::1')):
        assert f': {name}: ' in api.ask('PATCH', ada, {name: value}).body['message']
    api.call('DELETE', ada)


def test_only_a_wall_screen_outlasts_the_shift_and_only_at_its_address(consoles):
    console = consoles()
    desk, wall = console.person('wall', wall_screens=['127.0.0.5']), Client(console, source='127.0.0.5')
    assert 'Max-Age=' in wall.sign_in('wall').headers['Set-Cookie']
    console.stop()
    state = json.loads((console.state / 'state.json').read_text())
    for session in state['sessions'].values():
        session['since-ms'] -= 12 * 3600 * 1000
    (console.state / 'state.json').write_text(json.dumps(state))
    console.start()
    assert (desk.name(), wall.name(), Client(console, headers=wall.headers).name()) == (None, 'wall', None)


def make_certificate(path, subject, issuer=None):
    files = path.with_suffix('.pem'), path.with_suffix('.key')
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
                    '-nodes',
                    '-days', '2', '-subj', subject, '-addext', 'subjectAltName=IP:127.0.0.1',
                    '-out', files[0], '-keyout', files[1],
                    *(['-CA', issuer[0], '-CAkey', issuer[1]] if issuer else [])], capture_output=True,
                   check=True)
    return files


def test_a_subject_counts_only_if_the_authority_vouches(consoles, tmp_path):
    authority = make_certificate(tmp_path / 'ca', '/CN=CA')
    console = consoles(client_ca=authority[0])
    console.person('ann', certificates='CN=Other ; CN=Ann Smith,O=Acme')
    subject = '/O=Acme/CN=Ann Smith'
    ann, eve = (Client(console, certificate=make_certificate(tmp_path / 'client', subject, issuer))
                for issuer in (authority, None))
    assert ann.get('/session')['certificate'] and ann.name() is None
    statuses = [client.ask('POST', '/session', {'certificate': True}).status
                for client in (ann, eve, Client(console))]
    assert statuses == [200, 401, 401]
    assert (ann.name(), Client(console, headers=ann.headers).name()) == ('ann', None)


def test_a_new_certificate_is_used_and_a_broken_one_is_not(consoles, tmp_path):
    certificate, key = make_certificate(tmp_path / 'server', '/CN=first')
    console = consoles(certificate=certificate, key=key)
    client = Client(console)
    earlier = client.connect()
    certificate.write_text('broken')
    console.mta.wait_event(BAD_FILE)
    assert client.get('/session')
    assert not console.mta.events(CERTIFICATE_ENDS), 'the first is short-lived, but new'
    aged = Certificate(tmp_path, 'second', 'subjectAltName=IP:127.0.0.1', days=(-88, 2))
    key.write_bytes(aged.key.read_bytes())
    certificate.write_bytes(aged.path.read_bytes())
    assert fingerprint(certificate) in console.mta.wait_event(CERTIFICATE_READ)[0]['text']
    assert Client(console).get('/session') and console.mta.wait_event(CERTIFICATE_ENDS)
    vera = console.person('vera')
    [problem] = wait_for(lambda: [m for m in vera.get('/api/v1/attention') if m['rule'] == 'certificate'],
                         'the alert')
    assert f'{certificate} expires within 2 days' in problem['text']
    earlier.close()


def test_a_new_certificate_is_tried_and_waits_for_its_time(consoles, tmp_path):
    def install(*extensions, **options):
        new = Certificate(tmp_path, 'new', 'subjectAltName=IP:127.0.0.1', *extensions, **options)
        key.write_bytes(new.key.read_bytes())
        certificate.write_bytes(new.path.read_bytes())

    certificate, key = make_certificate(tmp_path / 'server', '/CN=first')
    console = consoles(certificate=certificate, key=key)
    client = Client(console)
    for count, (why, extensions, options) in enumerate([
            ('expired on', [], {'days': (-2, -1)}),
            ('not valid for TLS server', ['extendedKeyUsage=emailProtection'], {}),
            ('', [], {'key': ['dsa:' + str(dsa_parameters(tmp_path))]})], 1):
        install(*extensions, **options)
        assert why in console.mta.wait_event(BAD_FILE, count)[-1]['text']
        assert client.get('/session') and not console.mta.events(CERTIFICATE_READ)
    begins = int(time.time()) + 5
    install(days=(5 / 86400, 2))
    assert fingerprint(certificate) in console.mta.wait_event(CERTIFICATE_READ)[0]['text']
    assert time.time() >= begins


def test_only_the_proxy_is_believed(consoles, tmp_path):
    (tmp_path / 'secret').write_text('sixteen characters\n')
    console = consoles(listen=['127.0.0.1:0', tmp_path / 'web'],
                       proxy={'from': '127.0.0.3', 'header': 'X-Remote-User',
                              'secret-file': tmp_path / 'secret'})
    console.person('ann')
    told = {'X-Remote-User': 'ann', 'X-X400-Proxy': 'sixteen characters', 'X-Forwarded-For': '::1, 192.0.2.7'}
    proxy = Client(console, '127.0.0.3', headers=told)
    assert proxy.name() == 'ann'
    assert [s['from'] for s in proxy.get('/sessions')['sessions'] if s['own']] == ['192.0.2.7']
    for source, change in (('127.0.0.4', {}), ('127.0.0.3', {'X-X400-Proxy': 'wrong'}),
                           ('127.0.0.3', {'X-X400-Proxy': None}), ('127.0.0.3', {'X-Remote-User': 'bob'})):
        assert Client(console, source, headers={**proxy.headers, **change}).name() is None
    with socket.socket(socket.AF_UNIX) as local:
        local.settimeout(HANGS)
        local.connect(str(tmp_path / 'web'))
        local.sendall(b'GET /session HTTP/1.0\r\nHost: localhost\r\nX-Remote-User: ann\r\n\r\n')
        assert b'"name":"ann"' in local.makefile('rb').read()
