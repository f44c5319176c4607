# SPDX-License-Identifier: Apache-2.0
"""An application continues to use the mail API after an upgrade, with the tokens, idempotency keys and
cursors that it has. tests/upgrade/applications.py describes them."""
import pytest

from harness.application import Application
from releases.test_upgrade import over, upgraded  # noqa: F401
from upgrade import applications
from upgrade.compare import missing

WITHOUT_MAIL_API = '0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0'

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture
def served(upgraded):  # noqa: F811
    """Yields the MTA, an Application for each token, and the facts."""
    mta, was = upgraded[0], upgraded[1]['applications']
    with applications.serving(mta) as console:
        yield mta, {name: Application(console, secret) for name, secret in was['secrets'].items()}, was


@over(*WITHOUT_MAIL_API)
def test_tokens_keep_their_mailboxes_and_invalid_ones_stay_invalid(served):
    mta, with_token, was = served
    tokens = mta.ctl('token', 'list')
    assert not missing(was['tokens'], tokens) and len(tokens) == len(was['tokens'])
    assert {name: application.ask('GET', 'inbox').status for name, application in with_token.items()
            if name != 'expiring'} == {'active': 200, 'revoked': 401, 'orphaned': 401}
    assert len(with_token['expiring'].ids(mailbox='buyer')) == 1
    assert with_token['active'].ask('GET', 'inbox', mailbox='buyer').status == 403


@over(*WITHOUT_MAIL_API)
def test_a_repeated_request_sends_nothing_and_the_status_is_known(served):
    mta, with_token, was = served
    application = with_token['active']
    assert not missing(was['status'], application.get('status', id=was['sent']['id']))
    assert not missing(was['sent'], application.send(applications.KEY, **applications.ORDER))
    assert [len(mta.messages(user)) for user in ('buyer', 'filing')] == [1, 1]
    another_order = {**applications.ORDER, 'text': 'other'}
    conflict = application.ask('POST', 'send', another_order, applications.KEY)
    assert (conflict.status, conflict.body['id']) == (409, was['sent']['id'])


@over(*WITHOUT_MAIL_API, '0.6.0')
def test_a_request_that_is_repeated_in_another_order_sends_nothing(served):
    mta, with_token, was = served
    reordered = dict(reversed(applications.ORDER.items()))
    assert not missing(was['sent'], with_token['active'].send(applications.KEY, **reordered))
    assert [len(mta.messages(user)) for user in ('buyer', 'filing')] == [1, 1]


@over(*WITHOUT_MAIL_API, '0.6.0', '0.7.0', '0.8.0')
def test_the_key_of_a_failed_message_stays_used(served):
    _, with_token, was = served
    answer = with_token['active'].ask('POST', 'send', applications.FAILED_ORDER, applications.FAILED_KEY)
    assert (answer.status, answer.body['id']) == (409, was['failed']['id'])
    assert answer.body['error'] == 'already-failed'


@over(*WITHOUT_MAIL_API)
def test_a_cursor_misses_no_entry(served, request):
    """Restoring a dump makes every cursor invalid. The listing then begins again, and says so."""
    mta, with_token, was = served
    file, _ = request.node.callspec.params['upgraded']
    old = [entry['id'] for entry in was['inbox']['items']]
    mta.send('buyer', [applications.MAILBOX])
    everything = with_token['active'].get('inbox')
    assert not missing(was['inbox']['items'], everything['items'])
    [new] = [entry['id'] for entry in everything['items'][len(old):]]

    def after(cursor):
        page = with_token['active'].get('inbox', after=cursor)
        return page.get('restarted', False), [entry['id'] for entry in page['items']]

    assert after(was['outdated-cursor']) == (True, [*old, new])
    is_restored = file.name == 'database.dump.xz'
    assert after(was['inbox']['next']) == ((True, [*old, new]) if is_restored else (False, [new]))
