# SPDX-License-Identifier: Apache-2.0
"""The tokens of applications: their life cycle, and everything that they must not do."""
import contextlib
import json
import pathlib
import re
import time
import urllib.parse

import pytest

from harness.api import Api
from harness.application import Application, attachment
from harness.console import Client, Console, relayed_console
from harness.mta import wait_for
from harness.site import Place, site
from recovery.test_damage import sql

DENIED, CREATED, REVOKED, USED, REFUSED, DELETED, CONTENT_READ = 20061, *range(20203, 20208), 20210
HANDLERS = pathlib.Path(__file__).parents[3] / 'src/prog/x400-admin/handlers.c'

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture
def console(consoles):
    return consoles(tls=False)


def test_a_token_is_shown_once_audited_and_revoked_for_good(console):
    mta = console.mta
    secret = mta.run('token', 'create', 'erp', 'ann')[1].strip()
    assert 'used-ms' not in mta.ctl('token', 'list')[0]
    mta.restart()
    erp = Application(console, secret, source='127.0.0.7')
    erp.send(to=['ann'], text='t')
    erp.take()
    wait_for(lambda: Api(mta).get('/v1/tokens')[0].get('used-from') == '127.0.0.7', 'the use is recorded')
    assert re.search(r'erp +\d+ +active .* 127.0.0.7 +ann', mta.run('token', 'list')[1])
    assert mta.run('token', 'revoke', 'erp')[:2] == (0, 'token erp revoked\n')
    Application.create(console, 'erp', 'ann')
    assert {erp.ask('GET', 'inbox').status for _ in range(20)} == {401}
    for number in CREATED, USED, CONTENT_READ, DELETED, REVOKED:
        assert 'token erp' in mta.wait_event(number)[0]['text']
    assert '127.0.0.7' in mta.wait_event(REFUSED)[0]['text']
    mta.stop()
    files = [file for file in mta.directory.rglob('*')
             if file.is_file() and console.state not in file.parents]
    assert any(b'created-by' in file.read_bytes() for file in files)
    assert not any(secret[-64:].encode() in file.read_bytes() for file in files)
    mta.start()


def test_a_mailbox_shows_its_tokens_and_says_that_they_outlast_its_access(console):
    mta = console.mta
    erp = Application.create(console, 'erp', 'ann')
    mta.ctl('rename', 'ann', 'anna')
    assert re.search(r'API tokens +erp\n', mta.run('people', 'anna')[1])
    anna = Api(mta).get('/v1/people' + mta.place.mailbox('anna'))
    assert [token['name'] for token in anna['tokens']] == ['erp']
    assert 'tokens' not in mta.ctl('people', 'bob')

    def warns(*words, **options):
        status, _, error = mta.run(*words, **options)
        assert status == 0, error
        return 'the API token erp still works' in error

    assert warns('set', 'anna', 'access=none'), 'also if nothing changes'
    assert warns('user', 'password', 'anna', '--access', 'none', text_input=b'long enough\n')
    assert not warns('set', 'anna', 'access=p7')
    assert warns('set', 'anna', 'access=')
    closed = {'class': 'mailbox', 'addresses': [mta.place.user('ann')], 'access': 'none'}
    document = json.dumps({'objects': {mta.place.mailbox('anna'): closed}}).encode()
    for command, text in ('apply', document), ('import', b'name,access\nanna,none\n'):
        mta.ctl('set', 'anna', 'access=p7')
        assert warns(command, '-', text_input=text), command
        assert not warns(command, '-', text_input=text), 'an unchanged file is applied silently'
    assert erp.ask('GET', 'inbox').status == 200
    assert not warns('set', 'bob', 'access=none')
    assert not warns('set', 'anna', 'access=none', 'enabled=false')
    assert erp.ask('GET', 'inbox').status != 200


def test_creating_needs_both_rights_the_password_and_valid_fields(console):
    body = {'name': 'erp', 'mailboxes': ['ann']}
    for person, error in (('role=operator; contents=yes', 'denied'), ('role=administrator', 'denied'),
                          ('role=administrator; contents=yes; confirmed=no', 'password-again')):
        assert Api(console.mta, f'name=ada; {person}').ask('POST', '/v1/tokens', body).body['error'] == error
    ada = Api(console.mta, 'name=ada; role=administrator; contents=yes; confirmed=yes')
    for wrong in ({'name': 'a b'}, {'name': 7}, {'mailboxes': []}, {'mailboxes': ['nobody']},
                  {'mailboxes': [7]}, {'expires-ms': 5}, {'expires-ms': 'soon'}, {'expires': 5}):
        answer = ada.ask('POST', '/v1/tokens', body | wrong)
        assert answer.status == 400 and next(iter(wrong)) in answer.body['message']
    assert ada.post('/v1/tokens', body)['created-by'] == 'ada'
    assert ada.ask('POST', '/v1/tokens', body).status == 409


def test_a_token_expires(console):
    def create():
        body = {'name': 'brief', 'mailboxes': ['ann'], 'expires-ms': int(time.time() * 1000) + 500}
        return Api(console.mta).ask('POST', '/v1/tokens', body).body.get('token')

    brief = Application(console, wait_for(create, 'the token is created in time'))
    lasting = Application.create(console, 'lasting', 'ann', '--expires', '30d')
    wait_for(lambda: brief.ask('GET', 'inbox').body.get('message') == 'the token has expired', 'it expires')
    assert lasting.ids() == []
    assert [token['state'] for token in console.mta.ctl('token', 'list')] == ['expired', 'active']


def test_every_route_with_a_token_a_foreign_token_and_a_revoked_token(console):
    mta, mailbox = console.mta, console.mta.place.mailbox('ann')
    own, foreign = Application.create(console, 'ann'), Application.create(console, 'bob')
    revoked = Application.create(console, 'old', 'ann')
    mta.ctl('token', 'revoke', 'old')
    foreign.send(to=['ann'], text='t', receipt=True)
    entry = own.first()['id']
    values = {'mailbox': 'ann', 'path': '1', 'id': own.send(to=['bob'], text='t')['id']}
    message = {'from': 'ann', 'to': ['bob'], 'text': 't'}
    allowed = 0
    for method, path, operation in sorted(Api(mta).operations(), key=lambda route: route[0] == 'DELETE'):
        target = '/api' + urllib.parse.quote(path.format(dn=mailbox, id=entry))
        body = message if 'requestBody' in operation else None
        if path == '/v1/mail/openapi.json':
            continue
        expected = [401, 403, 403]
        if path.startswith('/v1/mail/'):
            names = [p['name'] for p in operation.get('parameters', []) if p.get('in') == 'query']
            query = {name: values[name] for name in names if name in values}
            if '{id}' in path:
                in_own_mailbox = urllib.parse.urlencode(query | {'mailbox': 'bob'})
                assert foreign.client.ask(method, f'{target}?{in_own_mailbox}').status == 404, path
            target += '?' + urllib.parse.urlencode(query)
            assert Client(console, headers={'X-X400': None}).ask(method, target, body).status == 401
            expected = [401, 404 if path.endswith('status') else 403, 200]
            allowed += 1
        statuses = [one.client.ask(method, target, body).status for one in (revoked, foreign, own)]
        assert statuses == expected, path
    assert allowed == 8

    rows = re.findall(r'\{"(\w+)", "([^"]+)", API_', HANDLERS.read_text())
    assert len(rows) > 15
    for method, path in rows:
        assert [one.client.ask(method, path).status for one in (revoked, own)] == [401, 403], path
    assert own.client.name() is None
    assert own.client.ask('POST', '/session', {}, {'X-X400': '1'}).status >= 400
    assert own.client.ask('GET', '/api/v1/mail/../status').status == 400
    assert 'token ' in mta.wait_event(DENIED)[0]['text']


def test_x400d_also_confines_an_application_to_its_mailbox(console):
    def allowed(user):
        return {f'{method} {path}'.replace('/v1/mailboxes{dn}', '') for method, path, _ in routes
                if api.ask(method, path.format(dn=place.mailbox(user), id=1)).status != 403}

    place, routes = console.mta.place, Api(console.mta).operations()
    api = Api(console.mta, f'name=erp; role=application; mailbox={urllib.parse.quote(place.mailbox("ann"))}')
    general = {'POST /v1/messages', 'POST /v1/probes', 'GET /v1/address', 'GET /v1/track/status'}
    assert allowed('bob') == general
    assert allowed('ann') - general == {'GET /new', 'GET /{id}', 'GET /{id}/content', 'POST /{id}/read',
                                        'POST /{id}/receipt', 'DELETE /{id}'}
    for user, status in ('ann', 200), ('bob', 403):
        probe = {'originator': place.user(user), 'recipients': [{'address': place.user('bob')}]}
        assert api.ask('POST', '/v1/probes', probe).status == status


def test_a_token_follows_its_mailbox_and_not_the_name(console):
    mta, erp = console.mta, Application.create(console, 'erp', 'ann')
    erp.send(to=['ann'], text='t')
    page = erp.get('inbox')
    mta.ctl('rename', 'ann', 'orders')
    Api(mta).call('PUT', '/v1/objects' + mta.place.mailbox('ann'), {'addresses': [mta.place.user('new')]})
    assert erp.get('inbox', mailbox='orders') == page
    assert erp.ask('GET', 'inbox', mailbox='ann').status == 403

    mta.ctl('set', 'orders', 'enabled=false')
    assert 'disabled' in erp.ask('POST', 'send', {'to': ['bob']}).body['message']
    mta.ctl('set', 'orders', 'enabled=true')
    removal = mta.ctl('delete', 'orders', '--force')['revision']
    assert erp.ask('GET', 'inbox').status == 401
    Api(mta).post(f'/v1/revisions/{removal}/revert')
    assert erp.get('inbox')['items'] == page['items']
    mta.ctl('delete', 'orders', '--force')
    Api(mta).call('PUT', '/v1/objects' + mta.place.mailbox('orders'), {'addresses': [mta.place.user('ann')]})
    assert erp.ask('GET', 'inbox').status == 401
    assert mta.ctl('token', 'list')[0]['state'] == 'orphaned'
    assert Application.create(console, 'orders').ids() == []


def test_a_token_with_two_mailboxes_must_choose(console):
    both = Application.create(console, 'both', 'ann', 'bob')
    refusal = both.ask('POST', 'send', {'to': ['bob']}).body
    assert refusal['where'] == 'from' and refusal['message'].endswith('ann, bob')
    both.send(from_='ann', to=['bob'], text='t')
    assert (len(both.ids(mailbox='ann')), len(both.ids(mailbox=console.mta.place.mailbox('bob')))) == (0, 1)


def test_a_token_obeys_restrictions_and_learns_nothing_about_others(console):
    mta, ann = console.mta, Application.create(console, 'ann')
    mta.ctl('add', 'mailbox', 'hidden')
    mta.ctl('add', 'mailbox', 'closed', 'reject-from=ann')
    mta.ctl('add', 'mailbox', 'away', 'deputy=bob')
    mta.ctl('add', 'list', 'staff', '--member', 'hidden')
    assert 'hidden' in Api(mta).ask('GET', '/v1/address', text='hiden').body['message']
    assert 'hidden' not in ann.ask('POST', 'send', {'to': ['hiden']}).body['message']
    sent = ann.send(to=['staff', 'away', 'closed'], text='t')
    wait_for(lambda: ann.statuses(sent) == ['delivered', 'delivered', 'not-delivered'], 'all outcomes')
    assert not re.search('hidden|bob|cn=|S=', json.dumps(ann.get('status', id=sent['id'])))
    assert 'S=staff' in Api(mta).get('/v1/track/status', id=sent['id'])['recipients'][0]['address']
    theirs = {'mailbox': mta.place.mailbox('bob'), 'id': mta.wait_messages('bob', 1)[0]['id']}
    assert ann.ask('POST', 'send', {'to': ['ann'], 'forward': theirs}).status == 403
    assert ann.ask('POST', 'send', {'to': ['ann'], 'reply-to-entry': theirs['id']}).status == 404


def test_guessing_is_throttled_without_locking_others_out(console):
    ann, bob = Application.create(console, 'ann'), Application.create(console, 'bob')
    answers = [Application(console, f'{ann.token[:-64]}{n:064x}').ask('GET', 'inbox') for n in range(12)]
    assert [answer.status for answer in answers] == [401] * 10 + [429] * 2
    assert int(answers[-1].headers['Retry-After']) > 0
    assert Application(console, f'x400_7_{0:064}').ask('GET', 'inbox').status == 429
    assert ann.ids() == bob.ids() == []


def test_wrong_tokens_do_not_erase_failed_sign_ins(console):
    console.account('vera')
    assert [Client(console).sign_in('vera', f'wrong {n}').status for n in range(4)] == [401] * 4
    for n in range(4200):  # more source addresses than a table of guesses holds
        stranger = Application(console, 'x400_wrong', source=f'127.0.{1 + n // 250}.{1 + n % 250}')
        assert stranger.ask('GET', 'inbox').status == 401
    assert [Client(console).sign_in('vera', f'again {n}').status for n in range(2)] == [401, 429]


def test_a_missing_admin_user_is_explained(world):
    place = Place('london')
    console = Console(world.mta(place, site(place)).start(), tls=False).start()
    try:
        assert 'admin-user' in Application.create(console, 'ann').ask('GET', 'inbox').body['message']
    finally:
        console.stop()


def test_an_ambiguous_name_revokes_nothing(console):
    mta = console.mta
    ids = [mta.ctl('token', 'create', name, 'ann')['id'] for name in ('twin1', 'twin2')]
    mta.stop()
    sql(mta, "UPDATE notes SET json = replace(json, 'twin2', 'twin1') WHERE instr(json, 'twin2')")
    mta.start()
    assert 'several tokens' in str(mta.run('token', 'revoke', 'twin1'))
    assert [mta.ctl('token', 'revoke', name)['id'] for name in (ids[0], 'twin1')] == ids


def test_a_revocation_is_noticed_during_an_upload(console):
    def is_refused():
        upload.send(b' ' * 1000)
        return console.mta.events(REFUSED)

    with contextlib.closing(Application.create(console, 'ann').begin_upload()) as upload:
        console.mta.wait_event(USED)
        console.mta.ctl('token', 'revoke', 'ann')
        wait_for(is_refused, 'the token is verified again')


def send_on(connection, application, **fields):
    connection.request('POST', '/api/v1/mail/send', json.dumps({'to': ['bob'], 'text': 't', **fields}),
                       {'Authorization': f'Bearer {application.token}'})
    with connection.getresponse() as response:
        return response.status, json.load(response)


def test_every_change_applies_to_the_next_message_on_a_kept_connection(console):
    api, mailbox = Api(console.mta), '/v1/objects' + console.mta.place.mailbox('ann')
    ann, bob = Application.create(console, 'ann'), Application.create(console, 'bob')
    other = Application.create(console, 'other', 'ann')
    ids = {token['name']: token['id'] for token in api.get('/v1/tokens')}
    with contextlib.closing(ann.client.connect()) as line:
        assert [send_on(line, ann)[0] for _ in range(2)] == [200, 200]
        assert send_on(line, ann, **{'from': 'bob'})[0] == 403
        assert send_on(line, Application(console, ann.token[:-4] + 'aaaa'))[0] == 401
        assert send_on(line, ann)[0] == 200
        api.call('DELETE', f'/v1/tokens/{ids["other"]}')
        status, sent = send_on(line, ann, bcc=['ann'], attachments=[attachment('a', b'octets')])
        assert (status, len(sent['sent'])) == (200, 2)
        api.call('PUT', mailbox, {'addresses': [console.mta.place.user('ann')], 'enabled': False})
        assert send_on(line, ann)[0] == 403
        assert send_on(line, other)[0] == 401
        assert send_on(line, bob)[0] == 200
        assert len(wait_for(lambda: len(bob.ids()) >= 5 and bob.ids(), 'the messages arrive')) == 5
        for fields in {}, {'to': ['nobody of that name']}:
            sender = Application.create(console, 'brief', 'bob')
            [token] = [one for one in api.get('/v1/tokens') if one['name'] == 'brief']
            assert send_on(line, sender)[0] == 200
            api.call('DELETE', f'/v1/tokens/{token["id"]}')
            assert send_on(line, sender, **fields)[0] == 401
    assert len(console.mta.wait_event(DENIED)) == 1


def test_a_message_on_a_kept_connection_needs_no_new_verification(console):
    def count(data):
        checks.extend(re.findall(b'POST /v1/tokens/check', data))

    checks = []
    with contextlib.ExitStack() as stack:
        counted = stack.enter_context(relayed_console(console.mta, count))
        ann = Application.create(counted, 'ann')
        line = stack.enter_context(contextlib.closing(ann.client.connect()))
        start = time.monotonic()
        assert {send_on(line, ann)[0] for _ in range(30)} == {200}
        assert 1 <= len(checks) <= 1 + time.monotonic() - start  # It is repeated once a second.


def test_a_revocation_reaches_a_waiting_client(console):
    ann, bob = Application.create(console, 'ann'), Application.create(console, 'bob')
    with ann.waiting() as result:
        console.mta.ctl('token', 'revoke', 'ann')
        bob.send(to=['ann'], text='t')
        assert result()[0] == 401
