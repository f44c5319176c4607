# SPDX-License-Identifier: Apache-2.0
"""What x400d lets x400-admin do on behalf of people."""
import json
import os
import pwd

import pytest

from harness.api import Api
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
    assert answer.body['message'] == 'permission denied: Jörg; may not do this; it takes the role operator'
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
