# SPDX-License-Identifier: Apache-2.0
"""What is a person's own in x400-admin: second factor, idle time and preferences."""
import base64
import concurrent.futures
import hmac
import json
import time

import pytest

from harness.api import Api
from harness.console import ACCOUNTS, PASSWORD, Client

REFUSED, SIGNED_OUT, CHANGED = 20071, 20072, 20073
SECRET = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ'
VERA = f'/api/v1/objects{ACCOUNTS}vera'

pytestmark = pytest.mark.unrecorded('only the API is used')


def code(secret=SECRET, ahead=0):
    mac = hmac.digest(base64.b32decode(secret), (int(time.time()) // 30 + ahead).to_bytes(8, 'big'), 'sha1')
    return f'{int.from_bytes(mac[mac[-1] & 15:][:4], "big") % 2**31 % 10**6:06}'


def as_on_another_node(console):
    """Both programs start anew, with nothing but the store."""
    console.stop()
    console.mta.kill()
    (console.state / 'state.json').unlink()
    console.mta.start()
    console.start()


def test_a_person_enrols_and_only_an_administrator_removes(consoles):
    console = consoles()
    ada, vera = console.person('ada', 'administrator'), console.person('vera')
    for path in ('/totp/secret', '/totp'):
        assert vera.refusal('POST', path, {'secret': SECRET, 'code': code()}) == (403, 'password-again')
    vera.sign_in('vera')
    unused, secret = (vera.ask('POST', '/totp/secret').body['secret'] for _ in range(2))
    for key, typed in ((secret, code(unused)), (secret, ''), (1, 2), ('', code('')),
                       (secret[:8], code(secret[:8])), (secret + '","role":"operator', code(secret))):
        assert vera.refusal('POST', '/totp', {'secret': key, 'code': typed}) == (400, 'invalid')
    first = code(secret)
    assert vera.ask('POST', '/totp', {'secret': secret, 'code': first}).status == 200 and vera.name() is None
    assert [vera.sign_in('vera', code=c).status for c in ('', first, code(secret, 1))] == [401, 401, 200]
    assert vera.sign_in('vera').body['account']['totp']
    assert vera.refusal('POST', '/totp', {'secret': SECRET, 'code': code()}) == (409, 'wrong-state')
    assert vera.refusal('PATCH', VERA, {'totp-secret': None}) == (403, 'denied')
    assert console.mta.wait_event(CHANGED, 3)[-1]['text'] == 'vera changed account vera (totp-secret)'
    revision = ada.get('/api/v1/status')['revision']
    for path in (VERA, '/sessions', '/api/v1/export', '/api/v1/events', f'/api/v1/revisions/{revision}'):
        assert secret not in str(ada.get(path)), path
    assert secret not in console.log.read_text() + str(vera.get('/session'))
    ada.sign_in('ada')
    assert ada.ask('PATCH', VERA, {'totp-secret': '1' * 32}).status == 422
    assert ada.ask('PATCH', VERA, {'totp-secret': None}).status == 200 and vera.name() is None
    assert vera.sign_in('vera').status == 200


def test_wrong_codes_read_and_count_like_wrong_passwords(consoles):
    console = consoles()
    console.account('ann', totp_secret=SECRET)
    client, right = Client(console, source='127.0.0.9'), code()
    tries = [('nobody', PASSWORD, right), ('ann', 'wrong', right),
             *(('ann', PASSWORD, typed) for typed in (None, code(ahead=-2), code(ahead=4), right + '0'))]
    answers = [client.sign_in(name, password, code=typed) for name, password, typed in tries]
    assert {(a.status, a.body['message']) for a in answers} == {
        (401, 'incorrect name, password or code')}
    assert client.sign_in('ann', code=right).status == 429
    assert 'correct password, but' in console.mta.wait_event(REFUSED, len(tries))[-1]['text']
    assert console.person('bob').sign_in('ann').status == 401
    assert Client(console).sign_in('ann', code=right).status == 200


def test_a_code_works_once_in_parallel_on_another_node_and_without_x400d(consoles):
    console = consoles()
    console.account('ann', totp_secret=SECRET)
    first = code()
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        answers = pool.map(lambda n: Client(console, f'127.0.0.{n}').sign_in('ann', code=first), range(2, 6))
    assert sorted(answer.status for answer in answers) == [200, 401, 401, 401]
    as_on_another_node(console)
    assert Client(console).sign_in('ann', code=first).status == 401
    console.mta.kill()
    second = code(ahead=1)
    assert Client(console).sign_in('ann', code=second).status == 200
    console.process.kill()
    console.process.wait()
    assert Client(console.start()).sign_in('ann', code=second).status == 401


def test_a_code_works_once_in_an_inquiry(consoles):
    console = consoles()
    console.account('ann', totp_secret=SECRET)
    console.stop()
    console.mta.stop()
    console.mta.start('--inquiry')
    client, typed = Client(console.start()), code()
    assert client.sign_in('ann', code=typed).status == 200
    assert [alert['rule'] for alert in client.get('/api/v1/attention')] == ['inquiry']
    assert Client(console).sign_in('ann', code=typed).status == 401


def test_the_only_administrator_gets_back_in_on_the_machine(consoles):
    console = consoles()
    console.account('ada', 'administrator', totp_secret=SECRET)
    assert console.run('--password', 'ada', typed=PASSWORD).returncode == 0
    assert Client(console).sign_in('ada').status == 401
    assert 'account eve does not exist' in console.run('--remove-totp', 'eve').stderr
    assert console.run('--remove-totp', 'ada').returncode == 0
    assert Client(console).sign_in('ada').status == 200


def let_pass(console, minutes):
    console.stop()
    state = json.loads((console.state / 'state.json').read_text())
    for session in state['sessions'].values():
        session['used-ms'] -= minutes * 60_000
    (console.state / 'state.json').write_text(json.dumps(state))
    console.start()


def test_a_page_that_only_asks_is_idle(consoles):
    console = consoles()
    away, there = console.person('away'), console.person('there')
    wall = console.person('wall', wall_screens=['127.0.0.1'])
    let_pass(console, 20)
    for path in ('/session', '/sessions', '/api/v1/queue'):
        away.get(path)
    there.ask('POST', '/session/activity')
    let_pass(console, 11)
    assert away.refusal('POST', '/session/activity') == (401, 'signed-out')
    assert (there.name(), wall.name()) == ('there', 'wall')
    [screen] = wall.get('/sessions')['sessions']
    assert screen['used-ms'] > screen['since-ms']
    assert 'idle timeout' in console.mta.wait_event(SIGNED_OUT)[0]['text']


def test_preferences_are_ones_own_and_last_as_long_as_the_account(consoles):
    def of(name):
        return Client(console).sign_in(name).body['account'].get('preferences')

    console = consoles()
    ada, vera = console.person('ada', 'administrator'), console.person('vera')
    revision = vera.get('/api/v1/status')['revision']
    for changes in ({'theme': 'dark', 'singleKeys': True}, {'singleKeys': False}):
        assert vera.ask('PATCH', '/preferences', changes).status == 200
    assert vera.get('/api/v1/status')['revision'] == revision
    for bad in ({'theme': 'x' * 1024}, {'theme': {}}, {'theme': None}, b'[]'):
        assert vera.ask('PATCH', '/preferences', bad).status == 400
    assert Client(console).refusal('PATCH', '/preferences', {}) == (401, 'signed-out')
    for client, other in ((vera, 'ada'), (ada, 'vera')):
        assert client.ask('PATCH', f'/api/v1/accounts{ACCOUNTS}{other}', {'preferences': {}}).status == 403
    api = Api(console.mta, 'name=x400-admin; role=console')
    assert api.ask('PATCH', '/v1/accounts/o=Test', {'totp-step': 1}).status == 404
    for bad in ({'role': 'operator'}, {'totp-step': '1'}):
        assert api.ask('PATCH', f'/v1/accounts{ACCOUNTS}vera', bad).status == 400
    as_on_another_node(console)
    assert (of('vera'), of('ada')) == ({'theme': 'dark', 'singleKeys': False}, None)
    console.mta.ctl('delete', ACCOUNTS + 'vera')
    console.account('vera')
    assert of('vera') is None
