# SPDX-License-Identifier: Apache-2.0
"""A store with the data that decides whether an alert is raised. Each mailbox has one example:

    ann  has a token that was presented only after it had expired
    bob  has an application that keeps its entries, and whose cursor has passed the only entry
    cy   gets copies from a mail rule, and is disabled
    dan  has two messages that a rule holds; an operator has acknowledged the alert before the second came

The last copy to the standby host has failed, but no copy is overdue until another day has passed."""
from harness.api import Api
from harness.application import Application
from harness.mta import wait_for
from upgrade import applications, clock, monitoring, recording, store
from upgrade.monitoring import ANN, DAY, LONDON, MINUTE, wait_for_alerts

HOUR = 60 * MINUTE
RULES = {'token', 'rule-copies', 'held'}
COPY_FAILURE = 'the standby host is full'


def create_token(mta, calendar, mailbox, seconds):
    body = {'name': mailbox, 'mailboxes': [mailbox], 'expires-ms': int(calendar.now() + seconds) * 1000}
    return Api(mta).post('/v1/tokens', body)['token']


def present_an_expired_token(mta, calendar):
    secret = create_token(mta, calendar, 'ann', HOUR)
    calendar.advance(2 * HOUR)
    with applications.serving(mta) as console:
        assert Application(console, secret).ask('GET', 'inbox').status == 401


def collect_with_a_cursor(mta, calendar):
    """x400d saves cursors periodically. The alert ends only when it has saved this one."""
    def has_ended():
        calendar.advance(MINUTE)
        return not store.open_alerts(mta, 'uncollected')

    mta.ctl('set', 'bob', 'collect-alarm=1h')
    mta.send(ANN, [LONDON.user('bob')])
    wait_for_alerts(mta, calendar, {'uncollected'}, step=HOUR)
    with applications.serving(mta) as console:
        application = Application(console, create_token(mta, calendar, 'bob', 365 * DAY))
        assert application.ids(after=application.get('inbox')['next']) == []
    wait_for(has_ended, 'the entry counts as collected')


def fail_copies(mta):
    mta.ctl('add', 'rule', 'Audit', 'to:ann', '--copy', 'cy')
    mta.ctl('set', 'cy', 'enabled=false')
    for _ in range(3):
        mta.send(LONDON.user('bob'), [ANN])


def hold_after_an_acknowledgement(mta, calendar):
    mta.ctl('add', 'mailbox', 'dan', '--address', LONDON.user('dan'))
    mta.ctl('add', 'rule', 'Inspect', 'to:dan', '--hold')
    mta.send(ANN, [LONDON.user('dan')])
    [(_, alert)] = wait_for_alerts(mta, calendar, {'held'}, step=HOUR)
    Api(mta, store.OPERATOR).post('/v1/attention', {'id': alert, 'acknowledge': True})
    mta.send(ANN, [LONDON.user('dan')])


def record(world, out):
    mta, calendar = monitoring.new_mta(world, clock.now_ms())
    collect_with_a_cursor(mta, calendar)
    present_an_expired_token(mta, calendar)
    fail_copies(mta)
    hold_after_an_acknowledgement(mta, calendar)
    mta.ctl('backup', '-', '--copy-alarm', '1d', '--failed', COPY_FAILURE)
    facts = {'alerts': wait_for_alerts(mta, calendar, RULES)}
    mta.stop()
    recording.pack(mta.store, out / 'alerts.tar.xz')
    recording.write(out / 'alerts.json', {**facts, 'made-ms': int(calendar.now() * 1000)})


def opened(world, release, downtime=0):
    """Returns today's MTA over the recorded store, its calendar, and what the release reported. The MTA
    starts `downtime` seconds after the recording."""
    was = recording.read(release / 'alerts.json')
    recording.unpack(release / 'alerts.tar.xz', world.directory)
    return *monitoring.new_mta(world, was['made-ms'] + downtime * 1000, store=world.directory / 'alerts'), was
