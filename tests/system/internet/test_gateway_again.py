# SPDX-License-Identifier: Apache-2.0
"""Mail that has to wait at the gateway, and comes again: to whom, how often, and who else waits."""
import concurrent.futures
import email
import threading

import pytest

from harness.crossing import letter
from harness.gateway import CONFIGURED, gateway_dn
from harness.mta import HANGS, wait_for
from harness.steps import hang_up
from upgrade.gateway import notice

OK, LATER = '250 2.0.0', '451 4.4.1'
DEFERRED = 20522
EVE, ZOE = 'eve@example.org', 'zoe@example.org'

pytestmark = pytest.mark.unrecorded('transfers are cut off')


def slow(x):
    """Nothing is repeated before the test says so."""
    x.mta.ctl('set', 'to gate', 'transfer-interval=3600', 'open-interval=3600', 'recovery-timeout=3600')
    x.server.deferred = {ZOE}
    return x


def repeat_until(x, condition):
    def holds():
        for item in x.mta.queue():
            x.mta.run('queue', 'release', item['id'])
        return condition()
    wait_for(holds, 'the repetitions have their effect', every=0.05)


def change(x, *settings):
    before = len(x.gateway.events(CONFIGURED))
    x.mta.ctl('set', gateway_dn(x.here), *settings)
    x.gateway.wait_event(CONFIGURED, before + 1)


def told(x):
    return [(r['number'], r['diagnostic-text']) for report in x.mta.reports('ann') for r in report['results']]


def counts(x):
    return [len(x.mta.messages(user)) for user in ('ann', 'bob')]


def test_deferred_messages_are_not_returned_and_hold_up_no_other(crossing):
    """Though the connector allows no failed transfer. Waits that doubled would add up to four minutes."""
    x = slow(crossing())
    x.mta.ctl('set', 'to gate', 'max-transfer-retries=0')
    for size in [40000] + [10] * 7:  # with and without a checkpoint
        x.send(['zoe'], 'waits', '--text', 'x' * size)
    x.send(['eve'])
    assert x.wait_mails(1)[0].recipients == [EVE] and len(x.gateway.wait_event(DEFERRED, 8)) == 8
    x.server.deferred.clear()
    repeat_until(x, lambda: not x.mta.queue())
    assert len(x.server.mails) == 9 and not told(x)


def test_a_deferred_recipient_delays_neither_the_others_nor_their_report(crossing):
    """Q147093. Postfix answers 450 to a mistyped domain."""
    x = slow(crossing())
    x.send(['zoe', 'eve', 'unknown'])
    x.gateway.wait_event(DEFERRED)
    assert len(x.server.mails) == 1 and told(x) == [(3, 'unrecognised-OR-name')]
    x.gateway.kill()
    x.gateway.start()
    repeat_until(x, lambda: len(x.gateway.events(DEFERRED)) >= 4)
    x.server.deferred.clear()
    repeat_until(x, lambda: not x.mta.queue())
    assert [mail.recipients for mail in x.server.mails] == [[EVE], [ZOE]] and len(told(x)) == 1


@pytest.mark.parametrize('node, options', [({'partial-timeout': 1}, []), ({}, ['--latest', '+4m'])])
def test_only_those_who_never_got_it_are_reported_when_the_time_is_up(crossing, node, options):
    x = slow(crossing(node))
    x.send(['eve', 'zoe'], 'test', *options)
    repeat_until(x, lambda: not x.mta.queue())
    assert told(x) == [(2, 'maximum-time-expired')] and len(x.server.mails) == 1
    assert '450 no such domain now' in x.results()[0]['supplementary']


def test_new_settings_fail_nobody_who_has_the_message(crossing):
    x = slow(crossing())
    x.send(['eve', 'zoe'])
    x.gateway.wait_event(DEFERRED)
    change(x, 'relay-from=C=FR')
    repeat_until(x, lambda: not x.mta.queue())
    assert told(x) == [(2, 'no-bilateral-agreement')]


@pytest.mark.parametrize('first, then', [(['ann'], [['bob', 'ann']]), (['ann', 'bob'], [['bob'], ['ann']])])
def test_inbound_mail_arrives_once_though_recipients_and_settings_change(crossing, first, then):
    x = crossing(tapped=True)
    x.to_mta.at['acknowledgement'] = hang_up
    assert set(x.codes(letter('once'), first)) == {LATER}
    x.gateway.kill()
    x.mta.ctl('set', gateway_dn(x.here), 'dda-type=SMTP')
    x.gateway.start()
    for users in then:
        assert set(x.codes(letter('once'), users)) == {OK}
    assert counts(x) == [1, 1]


@pytest.mark.parametrize('setting, refusal', [('enabled=false', '550 5.2.1'),
                                              ('accept-from=bob', '550 5.7.1')])
def test_inbound_mail_that_has_arrived_is_not_refused_when_it_comes_again(crossing, setting, refusal):
    x = crossing(tapped=True)
    x.to_mta.at['acknowledgement'] = hang_up
    assert x.codes(letter('once')) == [LATER] and counts(x) == [1, 0]
    x.mta.ctl('set', 'ann', setting)
    assert x.codes(letter('once'), ['nobody', 'ann', 'bob']) == ['550 5.1.1', OK, OK]
    assert x.codes(letter('new'), ['nobody', 'ann', 'bob']) == ['550 5.1.1', refusal, OK]
    x.mta.wait_idle()
    assert counts(x) == [1, 2] and not x.server.mails


def test_inbound_mail_that_never_reached_the_mta_gets_the_new_settings(crossing):
    x = crossing(tapped=True)
    x.to_mta.at['call'] = hang_up
    assert x.codes(letter('waits')) == [LATER]
    change(x, 'dda-type=SMTP')
    assert x.codes(letter('waits')) == [OK]
    assert 'DDA:SMTP' in x.mta.run('mailbox', 'read', 'ann', 'last')[1]


def test_a_bounce_finds_a_mailbox_that_has_another_address_by_now(crossing):
    x = crossing()
    x.send(['eve'])
    [mail] = x.wait_mails(1)
    x.mta.ctl('set', 'ann', f'addresses={x.here.user("married")}')
    bounce = letter('failure', fields=f'In-Reply-To: {email.message_from_bytes(mail.data)["Message-ID"]}\r\n')
    assert x.codes(bounce, ['ann'], sender='') == [OK] and len(x.mta.messages('ann')) == 1
    assert x.codes(bounce, ['nobody'], sender='') == x.codes(letter('late'), ['ann']) == ['550 5.1.1']


def test_a_notice_that_comes_again_is_not_converted_again(crossing):
    """A later release might make another report of it, with another identifier."""
    x = crossing(tapped=True)
    x.send(['eve'])
    dsn = notice({'header': bytes(x.wait_mails(1)[0].data).partition(b'\r\n\r\n')[0].decode()}).encode()
    x.to_mta.at['acknowledgement'] = hang_up
    assert x.codes(dsn, sender='') == [LATER]
    x.to_mta.at['start'] = hang_up
    assert x.codes(dsn, sender='') == [OK] and len(told(x)) == 1


@pytest.mark.parametrize('reply, again', [('552 5.5.3 too many', True), ('552 too many', True),
                                          ('452 4.5.3 too many', True), ('552 5.2.2 full', False)])
def test_recipients_that_are_too_many_follow_at_once(crossing, reply, again):
    x = slow(crossing())
    x.server.at['RCPT'] = lambda: x.server.at.update(RCPT=lambda: reply)
    x.send(['eve', 'al', 'kim'])
    x.mta.wait_idle()
    assert [mail.recipients for mail in x.server.mails] == \
        [[EVE, 'kim@example.org']] + [['al@example.org']] * again
    assert len(told(x)) == (not again)


def test_mail_shares_an_association_if_the_mta_takes_no_second_one(crossing):
    x = crossing(tapped=True)
    refused = threading.Event()
    x.to_mta.at['end'] = lambda: refused.wait(HANGS)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        first = pool.submit(x.codes, letter('first'))
        wait_for(lambda: not x.to_mta.at, 'the first is under way')
        x.to_mta.at['call'] = lambda: (refused.set(), hang_up())
        assert x.codes(letter('second')) == first.result() == [OK]


def test_long_mail_waits_while_the_disk_is_nearly_full_and_short_mail_does_not(crossing):
    """Blind copies make much of little."""
    x = crossing({'minimum-free-disk': 1000000000})
    body, blind = b'line\r\n' * 100000, f'Bcc: {x.internet("bob")}\r\n'
    assert x.codes(letter('long', body * 2)) == ['452 4.3.1']
    assert x.codes(letter('copied', body, blind), ['ann', 'bob']) == ['452 4.3.1'] * 2
    assert x.codes(letter('short', body), ['ann', 'bob']) == [OK] * 2
