# SPDX-License-Identifier: Apache-2.0
"""What x400d lets x400-admin do on behalf of people, and the gateways for themselves."""
import json
import os
import pwd
import subprocess
import sys
import urllib.parse

import pytest

from harness.api import Api
from harness.crossing import letter
from harness.gateway import gateway_dn
from harness.mta import HANGS
from harness.site import Place, site

ROLES = {'viewer': {'view'}, 'operator': {'view', 'operate'}, 'console': {'view', 'console', 'observe'},
         'administrator': {'view', 'operate', 'configure'}}
DENIED = 20061

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture
def mta(world):
    place = Place('london')
    made = world.mta(place, site(place))
    node = json.loads(made.config.read_text())
    made.config.write_text(json.dumps({**node, 'admin-user': pwd.getpwuid(os.getuid()).pw_name}))
    return made.start()


def test_each_role_is_refused_exactly_the_routes_beyond_its_rights(mta):
    for role, rights in ROLES.items():
        for contents, more in (('no', set()), ('yes', {'contents'})):
            api = Api(mta, f'name=ann; role={role}; contents={contents}')
            for method, path, operation in api.operations():
                status = api.ask(method, path.replace('{dn}', '/o=None').replace('{id}', '1')).status
                assert (status != 403) == (set(operation['x-rights']) <= rights | more), (role, method, path)
            assert (api.ask('GET', '/v1/export', secrets=1).status == 200) == (role == 'administrator')


def test_a_refusal_names_the_person_and_the_role_that_it_takes(mta):
    answer = Api(mta, 'name=J%C3%B6rg%3B; role=viewer').ask('POST', '/v1/queue/1/hold')
    assert answer.body['message'] == (
        'permission denied: Jörg; is not allowed to do this without the operator role')
    assert 'by user Jörg;' in mta.wait_event(DENIED)[0]['text']


def test_a_malformed_person_may_do_nothing(mta):
    for person in ('role=viewer', 'name=ann', 'name=ann; role=root', 'name=a%0Ab; role=viewer', 'ann',
                   'name=%ff; role=viewer', f'name={"a" * 2000}; role=viewer'):
        assert Api(mta, person).ask('GET', '/v1/status').status == 403, person


def test_only_the_admin_user_asks_for_others(world):
    answer = Api(world.single(), 'name=ann; role=viewer').ask('GET', '/v1/status')
    assert answer.status == 403 and 'not the admin-user' in answer.body['message']


def test_only_the_console_reads_hashes(mta):
    path, hashed = '/v1/objects/o=Test/cn=Administrators/cn=ann', '$y$j9T$salt$hash'
    ann = Api(mta, 'name=ann; role=administrator; contents=yes')
    ann.call('PUT', path, {'password-hash': hashed})
    assert hashed not in json.dumps(ann.get(path))
    [account] = Api(mta, 'name=x400-admin; role=console').get('/v1/accounts')
    assert (account['name'], account['role'], account['password-hash']) == ('ann', 'viewer', hashed)


def test_every_answer_in_json_is_described(mta):
    media = {(method, path): operation['responses']['200']['content'].get('application/json')
             for method, path, operation in Api(mta).operations()}
    assert [route for route, described in media.items() if described == {}] == []


def test_what_is_made_from_a_subject_is_as_secret(mta):
    def send():
        return mta.send(mta.place.user('ann'), [mta.place.user('bob')], 'Dismissal', 'text',
                        '--content-id', 'Dismissal', '--deferred', '+1h')

    def telling(api, mts_id):
        """The routes whose answers have it."""
        paths = [path for method, path, operation in api.operations()
                 if method == 'GET' and operation['x-rights'] == ['view'] and 'stream' not in path]
        answers = {path: api.exchange('GET', path.replace('{id}', item), None, api.headers, {}).body
                   for path in paths} | {'records': api.get('/v1/track', mts_id=mts_id)}
        return {path for path, body in answers.items() if 'Dismissal' in str(body)}

    def found(api, text):
        answers = [api.ask('GET', path, filter=text) for path in ('/v1/track/search', '/v1/queue')]
        return [len(answer.body['items']) if answer.status == 200 else answer.status for answer in answers]

    reader, other = Api(mta, 'name=rita; role=viewer; contents=yes'), Api(mta, 'name=al; role=administrator')
    first = send()
    item = reader.get('/v1/queue')['items'][0]['id']
    reader.get('/v1/archive', filter='Dismissal')
    mta.ctl('queue', 'hold', '--filter', 'content-id:Dismissal')
    assert telling(other, first) == set()
    assert telling(reader, first) == {'/v1/track', '/v1/track/search', 'records', '/v1/queue/{id}'}
    assert (found(reader, 'content-id:dis'), found(other, 'content-id:dis')) == ([1, 1], [403, 403])
    assert found(other, 'Dismissal') == [0, 0]

    mta.ctl('set', mta.place.server, 'track-subjects=false')
    assert (telling(reader, first), found(reader, 'content-id:dis')) == ({'/v1/queue/{id}'}, [0, 1])
    send()
    mta.ctl('set', mta.place.server, 'track-subjects=true')
    assert found(reader, 'content-id:dis') == [1, 2]
    assert 'Dismissal' not in str(mta.events())


ASK = """
import json, socket, sys
for line in sys.argv[2:]:
    with socket.socket(socket.AF_UNIX) as s:
        s.connect('control')
        body = sys.argv[1] if line == 'POST /v1/observations' else ''
        s.sendall(f'{line} HTTP/1.0\\r\\nContent-Length: {len(body)}\\r\\n\\r\\n{body}'.encode())
        head, _, text = s.makefile(errors='replace').read().partition('\\n\\n')
        print(json.dumps([int(head[9:12]), text]))
"""


@pytest.mark.needs('root')
def test_a_gateway_gets_only_what_it_needs_though_it_is_in_the_group(crossing):
    def allowed(user, *lines, observation=''):
        """{request: the text of its answer}, without those that are denied."""
        said = subprocess.check_output(
            [sys.executable, '-I', '-c', ASK, observation,
             *(urllib.parse.quote(line, '/?=').replace('%20', ' ', 1) for line in lines)],
            cwd=mta.directory, user=user, group='nogroup', text=True, timeout=HANGS)
        answers = map(json.loads, said.splitlines())
        return {line: text for line, (status, text) in zip(lines, answers, strict=True) if status != 403}

    def get(user, target):
        return json.loads(allowed(user, f'GET {target}')[f'GET {target}'])

    x = crossing()
    mta, internet, aftn, swim = x.mta, 'nobody', 'daemon', 'sys'
    assert x.codes(letter('Dismissal')) == ['250 2.0.0']
    own = mta.wait_messages('ann', 1)[0]['mts-id']
    foreign = mta.send(x.here.user('ann'), [x.here.user('bob')], 's', 't', '--deferred', '+1h')
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'socket-group': 'nogroup',
                                      'gateway-user': internet, 'aftn-user': aftn, 'swim-user': swim}))
    mta.restart()
    mta.directory.chmod(0o755)
    assert allowed('bin', 'GET /v1/export?secrets=1') and not allowed(internet, 'GET /v1/export')

    of_all = {'GET /v1/status', 'GET /v1/gateways', 'POST /v1/observations',
              f'GET /v1/objects{x.here.connector(x.gate)}',
              *(f'GET /v1/objects?class={name}' for name in ('organization', 'site', 'connector'))}
    of_internet = {'GET /v1/route',
                   *(f'GET /v1/objects?class={name}' for name in ('gateway', 'alias', 'mapping'))}
    tables = {'GET /v1/aftn/editions', 'GET /v1/aftn/rows', 'GET /v1/objects?class=aftn-user'}
    of_aftn = {*tables, 'POST /v1/aftn/poll', 'POST /v1/aftn/recall', 'GET /v1/objects?class=aftn-gateway',
               'GET /v1/queue?filter=id:1', 'GET /v1/route', 'GET /v1/aftn/last-relayed'}
    of_swim = {*tables, 'GET /v1/objects?class=swim-gateway'}
    every = {*of_all, *of_internet, *of_aftn, *of_swim, 'GET /v1/objects?class=account',
             'GET /v1/queue?filter=bob', 'GET /v1/queue?filter=id:1 to:bob',
             *(f'{method} {path.format(dn=x.here.mailbox("ann"), id=1)}'
               for method, path, _ in Api(mta).operations())}
    assert set(allowed(internet, *every)) == of_all | of_internet
    assert set(allowed(aftn, *every)) == of_all | of_aftn
    assert set(allowed(swim, *every)) == of_all | of_swim

    [arrival] = [record['detail'] for record in get(internet, f'/v1/track?mts-id={own}') if record['detail']]
    assert 'S=ann' in arrival['recipients'][0] and 'content-id' not in arrival
    for user, mts_id in (internet, foreign), (aftn, own), (swim, own):
        records = get(user, f'/v1/track?mts-id={mts_id}')
        assert records[0]['mts-id'] == mts_id and not any(r['detail'] or 'ann' in r['text'] for r in records)
    page = get(aftn, f'/v1/queue?filter=id:"{foreign}"')
    assert (page['total'], page['items'], get(internet, '/v1/gateways')) == (1, [], [])
    told = json.dumps({'events': [], 'replies': [], 'gateway': {
        'program': 'x400gw', 'version': '1', 'mta-name': 'gate', 'object': gateway_dn(x.here),
        'started-ms': 1, 'stopping': False,
        'counts': dict.fromkeys(('to-x400', 'from-x400', 'refused', 'returned', 'deferred'), 0)}})
    assert 'valid-s' in str(allowed(internet, 'POST /v1/observations', observation=told))
    assert not allowed(aftn, 'POST /v1/observations', observation=told)
    assert not allowed(swim, 'POST /v1/observations', observation=told)
