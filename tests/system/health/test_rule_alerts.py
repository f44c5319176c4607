# SPDX-License-Identifier: Apache-2.0
"""Alerts about held mail, and about the copies that mail rules make."""
import itertools

import pytest

from harness.ber import ia5, tlv
from harness.mta import wait_for
from harness.paged import HOUR, MINUTE, paged_site
from harness.tester import ipm

pytestmark = pytest.mark.unrecorded('only the alerts are of interest')

UNKNOWN_ADDRESS = 1, 0
NUMBERS = itertools.count()


@pytest.fixture
def s(world):
    with paged_site(world) as site:
        yield site


def send(s, count=1):
    """Each message has its own text, because identical ones that go back to Paris look like a loop."""
    for _ in range(count):
        text = tlv(0xa0, tlv(0x31), ia5(f'message {next(NUMBERS)}\r\n'))
        s.paris.send([s.mta.place.user('ann')], content=ipm(text))


def acknowledge(s):
    [alert] = s.alerts()
    assert not alert.get('owner')
    s.api.post('/v1/attention', {'id': alert['id'], 'acknowledge': True})


def test_an_acknowledgement_does_not_cover_mail_that_a_rule_holds_later(s):
    s.mta.ctl('add', 'rule', 'Inspect', 'to:ann', '--hold')
    send(s)
    s.expect('held warning', after=HOUR)
    acknowledge(s)
    send(s)  # A working scanner releases this one in time.
    s.expect()
    s.mta.ctl('queue', 'release', max(s.mta.queue(), key=lambda item: item['arrival-ms'])['item'])
    s.mta.restart()
    s.expect(after=2 * HOUR)
    send(s, 3)
    s.expect('held warning', after=HOUR)
    send(s)
    s.expect(after=HOUR)
    acknowledge(s)
    send(s)
    s.expect(after=55 * MINUTE)
    s.mta.stop()
    s.calendar.elapse(3 * MINUTE)
    s.mta.start()
    s.expect('held warning')


def test_an_acknowledgement_does_not_cover_mail_that_an_operator_holds_later(s):
    s.mta.ctl('connector', 'pause', 'to paris')
    for _ in range(2):
        s.mta.send(s.mta.place.user('ann'), [s.paris.user('tess')])
        s.mta.ctl('queue', 'hold', *(item['item'] for item in s.mta.queue() if item['state'] != 'held'))
        s.expect('held warning', after=HOUR)
        acknowledge(s)


@pytest.mark.parametrize('target', ['bob', 'Auditors'])
@pytest.mark.parametrize('fault, fix', [('enabled=false', 'enabled=true'), ('quota=1', 'quota=0')])
def test_copies_that_fail_here(s, target, fault, fix):
    s.mta.ctl('add', 'list', 'Auditors', 'members=bob')
    s.mta.ctl('add', 'mailbox', 'Records')
    s.mta.ctl('add', 'rule', 'Audit', 'to:ann', '--copy', target)
    s.mta.ctl('add', 'rule', 'Healthy', 'to:ann', '--copy', 'Records')
    send(s)
    s.mta.ctl('set', 'bob', fault)
    send(s, 2)
    s.expect()
    send(s)
    s.expect('rule-copies warning')
    [alert] = s.alerts()
    assert 'rule Audit' in alert['headline'] and '3 of the last 4' in alert['text']
    s.mta.restart()
    s.mta.ctl('set', 'bob', fix)
    s.expect(after=HOUR)
    send(s)
    s.expect('rule-copies ended')


def test_copies_that_a_partner_bounces(s):
    def copy(outcome=None):
        send(s)
        [mail] = wait_for(s.paris.take, 'the copy')
        if outcome:
            s.paris.report(mail, outcome)
        s.mta.wait_idle()

    s.mta.ctl('add', 'rule', 'Audit', 'to:ann', '--copy', s.paris.user('auditor'))
    for _ in range(3):
        copy(UNKNOWN_ADDRESS)
    s.expect('rule-copies warning')
    for _ in range(3):
        copy(UNKNOWN_ADDRESS)
    s.expect()
    for _ in range(3):
        copy()
    s.expect('rule-copies ended', after=HOUR)
