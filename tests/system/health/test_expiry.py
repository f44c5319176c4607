# SPDX-License-Identifier: Apache-2.0
"""Alerts about certificates and tokens that expire, and about applications that stop collecting."""
import pytest

from harness.application import Application
from harness.console import Console
from harness.mta import wait_for
from harness.paged import DAY, HOUR, paged_site
from harness.pki import AUTHORITY, Certificate, put

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture
def s(world):
    with paged_site(world) as site:
        yield site


@pytest.fixture
def console(s):
    started = Console(s.mta, tls=False).start()
    yield started
    started.stop()


def application(s, console, name, days, mailboxes=('ann',)):
    body = {'name': name, 'mailboxes': mailboxes, 'expires-ms': int(s.calendar.now() + days * DAY) * 1000}
    return Application(console, s.api.post('/v1/tokens', body)['token'])


def use(s, app):
    """Returns the HTTP status, once x400d has recorded the use."""
    before = s.api.get('/v1/tokens')
    status = app.ask('GET', 'inbox', mailbox='ann').status
    wait_for(lambda: s.api.get('/v1/tokens') != before, 'the use is recorded')
    return status


@pytest.mark.parametrize('attribute, lifetime, warning', [
    ('certificate', 6, 1.5), ('certificate', 45, 11.25), ('certificate', 365, 21),
    ('revocation-lists', 1, 0.25), ('revocation-lists', 7, 1)])
def test_the_warning_period_depends_on_the_lifetime(s, tmp_path, attribute, lifetime, warning):
    def state():
        return next(file['state'] for file in s.api.get('/v1/certificates') if file['attribute'] == attribute)

    ca = Certificate(tmp_path, 'root', AUTHORITY, days=(-1, 900))
    files = ca.issue('london', days=(0, lifetime if attribute == 'certificate' else 900)).attributes()
    if attribute == 'revocation-lists':
        files[attribute] = put(tmp_path / 'list', ca.revocation_list(days=(0, lifetime)))
    s.mta.ctl('set', s.mta.place.stack, 'tls=optional', *(f'{name}={file}' for name, file in files.items()))
    s.expect(after=(lifetime - warning) * DAY - HOUR)
    assert state() == 'ok'
    s.expect('mta-certificate warning', after=HOUR)
    assert state() == 'ends-soon'


def test_the_expiry_of_the_consoles_certificate_is_notified_again(s, tmp_path):
    own = Certificate(tmp_path, 'console', 'subjectAltName=IP:127.0.0.1', days=(0, 6))
    console = Console(s.mta, certificate=own.path, key=own.key).start()
    try:
        wait_for(lambda: s.api.get('/v1/certificates'), 'the console reports')
        s.expect(after=4 * DAY)
        s.expect('certificate warning', after=DAY)
        s.expect('certificate critical', after=DAY)
    finally:
        console.stop()


def test_a_token_in_use_is_notified_before_and_at_its_expiry(s, console):
    erp = application(s, console, 'erp', 20)
    s.mta.ctl('set', 'ann', 'collect-alarm=24h')
    assert use(s, erp) == 200
    s.expect(after=14 * DAY)
    s.expect('token warning', after=DAY)
    s.mta.restart()
    successor = application(s, console, 'successor', 365)
    s.expect()
    s.expect('token critical', after=5 * DAY)
    s.paris.send([s.mta.place.user('ann')])
    s.expect(after=2 * DAY)  # The uncollected mail is a symptom.
    successor.take()
    s.expect('token ended')


def test_unused_idle_and_replaced_tokens_expire_quietly(s, console):
    application(s, console, 'unused', 10, ['bob'])
    use(s, application(s, console, 'idle', 90, ['ann', 'bob']))
    old, new = application(s, console, 'old', 10), application(s, console, 'new', 365)
    for app in old, new, old, new, new:  # The application finishes a retry with the old token.
        use(s, app)
        s.expect()
    for days in 9, 2, 70, 20:
        s.expect(after=days * DAY)
    assert use(s, old) == 401
    s.expect('token critical')
    s.mta.ctl('token', 'revoke', 'old')
    s.expect('token ended')


def test_applications_that_share_a_mailbox_do_not_replace_each_other(s, console):
    sender, receiver = application(s, console, 'sender', 20), application(s, console, 'receiver', 365)
    for app in [sender, receiver] * 3:
        use(s, app)
        s.expect(after=2 * DAY)
    s.expect('token warning', after=4 * DAY)


def test_a_client_with_a_cursor_is_notified_only_when_it_stops(s, console):
    def deliver(total):
        s.paris.send([s.mta.place.user('ann')])
        wait_for(lambda: len(erp.ids()) == total, 'the message is delivered')

    erp = application(s, console, 'erp', 365)
    s.mta.ctl('set', 'ann', 'collect-alarm=24h')
    deliver(total=1)
    cursor = erp.get('inbox')['next']
    assert erp.ids(after=cursor) == []
    s.expect()
    s.mta.restart()
    s.expect(after=2 * DAY)
    deliver(total=2)
    cursor = erp.get('inbox', after=cursor)['next']  # It crashes before it has processed this page.
    s.expect('uncollected warning', after=DAY)
    assert erp.ids(after=cursor) == [] and len(erp.ids()) == 2
    s.expect('uncollected ended')
