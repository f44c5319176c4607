# SPDX-License-Identifier: Apache-2.0
"""The state of x400-admin: that of an earlier release opens whole."""
import pytest

from harness.console import fingerprint
from upgrade import recording
from upgrade.compare import missing
from upgrade.console import browser, code, signed_in, unpacked

SIGNED_IN = 20070  # event number

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture(params=recording.releases('console.json'), ids=lambda path: path.name)
def recorded(world, request):
    with unpacked(world, request.param) as opened:
        yield opened


def test_sessions_go_on_with_their_rights_and_preferences(recorded):
    """x400d is away, so all comes from the state."""
    console, was = recorded
    console.start()
    assert fingerprint(console.certificate) == was['fingerprint']
    for session in was['sessions']['sessions']:
        if session['wall']:
            del session['used-ms']  # it is renewed by itself
    assert not missing(was['sessions'], browser(console, was['cookies']['ada']).get('/sessions'))
    for name, cookie in was['cookies'].items():
        assert not missing(was['accounts'][name], browser(console, cookie).get('/session')['account'])


def test_accounts_sign_in_and_a_used_code_stays_used(recorded):
    console, was = recorded
    console.start()
    step = was['spent-step']
    assert signed_in(console, 'vera').get('/session')['account']['preferences']['theme'] == 'dark'
    for name, typed in ('gone', None), ('otto', None), ('otto', code(step)):
        assert browser(console).sign_in(name, code=typed).status == 401
    assert signed_in(console, 'otto', code=code(step + 1)).name() == 'otto'


def test_the_events_that_waited_reach_x400d_and_the_sessions_hold(recorded):
    console, was = recorded
    console.mta.start()
    console.start()
    assert 'otto' in console.mta.wait_event(SIGNED_IN)[0]['text']
    for cookie in was['cookies'].values():
        assert browser(console, cookie).get('/api/v1/status')['mta-name'] == 'london'
    assert len(console.mta.events(SIGNED_IN)) == 1
