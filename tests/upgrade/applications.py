# SPDX-License-Identifier: Apache-2.0
"""What a store keeps for the mail API: valid, revoked and orphaned tokens, idempotency keys, delivery
statuses, and the data that decides whether an application's cursor is still valid."""
import contextlib

from harness.application import Application, attachment
from harness.console import Console
from harness.mta import wait_for

KEY = 'order-18'
ORDER = {'to': ['buyer'], 'bcc': ['filing'], 'subject': 'order', 'text': 'Größe 5\n', 'report': 'delivery',
         'attachments': [attachment('order.bin', bytes(range(256)))]}
FAILED_KEY = 'order-19'
FAILED_ORDER = {'to': ['/S=nobody/O=Test/PRMD=LONDON/ADMD= /C=GB/'], 'text': 'x'}
MAILBOX = 'erp orders'  # Its name was "erp" when the tokens were created.


@contextlib.contextmanager
def serving(mta):
    """Yields x400-admin. It has no TLS, so that no certificate depends on the date."""
    console = Console(mta, tls=False)
    try:
        yield console.start()
    finally:
        console.stop()


def create_tokens(mta):
    """Returns the secrets by name. The token "orphaned" is for a mailbox whose name has been reused."""
    for user in 'erp', 'buyer', 'filing', 'reused', 'former':
        mta.ctl('add', 'mailbox', user, '--address', mta.place.user(user))
    secrets = {name: mta.ctl('token', 'create', name, *arguments)['token'] for name, arguments in (
        ('active', ['erp']), ('revoked', ['erp']), ('orphaned', ['reused']),
        ('expiring', ['erp', 'buyer', '--expires', '30d']))}
    mta.ctl('token', 'revoke', 'revoked')
    mta.ctl('rename', 'erp', MAILBOX)
    mta.ctl('leave', 'reused', '--delete-mail')
    mta.ctl('add', 'mailbox', 'reused', '--address', mta.place.user('reused'))
    return secrets


def inherit_mail(mta):
    """Moving mail into a mailbox makes its earlier cursors invalid."""
    mta.send(mta.place.user('ann'), [mta.place.user('former')], 'inherited')
    mta.ctl('leave', 'former', '--keep-mail')
    [remains] = mta.ctl('orphans', 'list')
    mta.ctl('orphans', 'give', remains['id'], MAILBOX)


def fill(mta):
    secrets = create_tokens(mta)
    with serving(mta) as console:
        application = Application(console, secrets['active'])
        sent = application.send(KEY, **ORDER)
        failed = application.send(FAILED_KEY, **FAILED_ORDER)
        wait_for(lambda: len(application.ids()) == 3, 'all reports have arrived')
        outdated = application.get('inbox')['next']
        inherit_mail(mta)
        facts = {'secrets': secrets, 'sent': sent, 'status': application.get('status', id=sent['id']),
                 'failed': failed, 'outdated-cursor': outdated, 'inbox': application.get('inbox')}
    wait_for(lambda: any(token.get('used-ms') for token in mta.ctl('token', 'list')), 'the use is saved')
    return {**facts, 'tokens': mta.ctl('token', 'list')}
