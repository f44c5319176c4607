# SPDX-License-Identifier: Apache-2.0
"""x400swim from end to end, with the mock broker: both directions, the traffic log and changed settings."""
import concurrent.futures
import contextlib
import datetime
import json
import re
import shutil
import shlex
import sqlite3
import string

import pytest

from conformance.test_aftn import PLAN
from harness import amqp
from harness.amhs import address, outward
from harness.mta import wait_for
from harness.received import DELIVERED
from harness.swim import FIRST, NOTICE, SECOND, SOURCE, inward
from swim.exchanges import (BAD_CONTENT_TYPE, FILE_TYPES, UNKNOWN_NAME, Ipm, bounces, check_notice,
                            check_report, extended_ats, file_part, is_refused, take_converted, to_amhs,
                            to_swim)
from upgrade.clock import Calendar

DAY = 86400
CLOCK_JUMPED = 20640
WEATHER = b'<iwxxm:METAR/>\xff\x00' * 20_000  # several AMQP frames


def original_of(x, notice):
    """The file that is attached to a notice."""
    status, octets, complaint = x.mta.run('mailbox', 'export', 'control', notice['entry'], '--part', 2,
                                          binary=True)
    assert status == 0, complaint
    return octets


def test_text_and_files_pass_in_both_directions(swim):
    x = swim()
    assert to_swim(x, x.tester.ats(outward(PLAN, 'FF'))).body == PLAN
    assert to_swim(x, extended_ats(x, outward(''), [file_part(WEATHER)], FILE_TYPES)).body == WEATHER
    assert to_amhs(x, inward(PLAN)).body == PLAN
    assert to_amhs(x, inward(WEATHER)).body == WEATHER
    x.nothing_more()
    wait_for(lambda: not x.broker.depths()[SOURCE], 'the gateway has accepted all messages')
    x.wait_health('OK - ')


def test_a_notice_has_the_original_attached(swim):
    x = swim()
    wrong = inward('TEST', content_type='application/xml')
    assert original_of(x, is_refused(x, wrong, 'application/xml')['delivered']) == wrong.encode()
    report = bounces(x, x.tester.ats(outward('NOT P22'), content_type=2), BAD_CONTENT_TYPE)
    assert original_of(x, report.notice) == x.gateway.octets(x.gateway.traffic()[-1], 'amhs')
    assert b'NOT P22' in original_of(x, report.notice)
    assert len(x.gateway.wait_event(NOTICE, 2)) == 2
    x.nothing_more()


def test_each_target_gets_its_own_recipients(swim):
    x = swim()
    sent = x.tester.file(outward('TEST', to=('BAAAFTAA', 'BCAAFTAA', 'BAAAFTAB')))
    entries = {entry['address']: entry for entry in x.logged(2)}
    first, second = (take_converted(x, sent, [entries[x.broker.address(queue)]], queue=queue)
                     for queue in (FIRST, SECOND))
    assert [got.properties['amhs_recipients'] for got in (first, second)] == ['BAAAFTAA,BAAAFTAB', 'BCAAFTAA']
    assert first.id != second.id
    assert x.gateway.traffic('--find', 'baaaftab') == [first.entry]
    assert re.search('AAAAMHAA +BAAAFTAA,BAAAFTAB ', x.gateway.output('--log').decode())
    x.nothing_more()


def report_with_domain(x, received, admd):
    assert b'ICAO' in received.identifier
    received.identifier = received.identifier.replace(b'ICAO', admd, 1)
    x.tester.report(received, UNKNOWN_NAME)


@pytest.mark.parametrize('admd', [b'ICAO', b'icao'])
def test_a_report_from_the_amhs_becomes_a_notice(swim, admd):
    x, message = swim(), inward('TEST')
    report_with_domain(x, to_amhs(x, message).received, admd)
    check_notice(x, *x.logged(), message.id)
    assert [(entry['action'], entry['recipients']) for entry in x.gateway.traffic('--find', message.id)] == [
        ('converted', 'AAAAMHAA'), ('non-delivery report', 'AAAAMHAA')]
    x.nothing_more()


def test_a_report_becomes_a_notice_although_the_gateway_has_lost_its_state(swim):
    x = swim()
    received = to_amhs(x, inward('TEST')).received
    x.gateway.stop()
    shutil.rmtree(x.gateway.state)
    x.entries_read = 0
    x.gateway.start()
    x.tester.report(received, UNKNOWN_NAME)
    [entry] = x.logged()
    notice = x.read_notice(check_notice(x, entry, 'was not delivered to AAAAMHAA'))
    assert 'BAAAFTAA' in notice


def test_a_report_on_the_same_local_identifier_of_another_domain_has_no_subject(swim):
    x = swim()
    report_with_domain(x, to_amhs(x, inward('TEST')).received, b'ELSE')
    check_notice(x, *x.logged(), 'has no record')
    x.nothing_more()


def test_the_command_in_a_distress_notice_acknowledges_the_message(swim):
    x, message = swim(), outward('MAYDAY', 'SS')
    got = to_swim(x, x.tester.ats(message), notice=f'BAAAFTAA (target {x.broker.address(FIRST)})')
    assert [entry['action'] for entry in x.gateway.traffic()] == [
        'converted', 'notice sent to the control position']
    [command] = re.findall("x400ctl (send .*?'.*?')", x.read_notice(got.notice))
    status, _, complaint = x.mta.run(*shlex.split(command))
    assert status == 0, complaint
    answer = Ipm(*x.tester.wait())
    assert (answer.priority, answer.body.strip()) == ('SS', f'R {message.filed} AAAAMHAA')
    assert answer.originator == address('BAAAFTAA')
    assert answer.requests <= {'', '000'}, 'a receipt would bounce at the gateway'
    x.nothing_more()


def test_a_distress_notice_counts_the_recipients_that_get_no_command(swim):
    x, recipients = swim(), [f'BAAAFTA{letter}' for letter in string.ascii_uppercase[:21]]
    got = to_swim(x, x.tester.ats(outward('MAYDAY', 'SS', to=recipients)), notice='1 remaining recipient')
    assert re.findall(r'x400ctl send --from (\w+)', x.read_notice(got.notice)) == recipients[:20]
    one_line = x.gateway.traffic()[-1]['notice']
    assert 'as follows: x400ctl send' in one_line and one_line.count("'; x400ctl send") == 19


def test_the_log_says_whether_a_report_or_a_notice_was_sent(swim):
    x = swim()
    for priority, report, action in (
            ('GG', True, 'report sent to the originator'),
            ('SS', False, 'notice sent to the control position'),
            ('SS', True, 'report sent to the originator, and notice to the control position')):
        sent = x.tester.file(outward('TEST', priority), report=report)
        entries = x.logged(2)
        assert [entry['action'] for entry in entries] == ['converted', action]
        take_converted(x, sent, entries, notice='distress' if priority == 'SS' else None)
        if report:
            check_report(x, sent, DELIVERED)
    x.nothing_more()


def test_properties_may_be_lists_and_numbers(swim):
    x, to = swim(), ['AAAAMHAA', 'AAAAMHAB']
    got = to_amhs(x, inward(b'FILE', properties={'amhs_recipients': to, 'amhs_ftbp_object_size': 4}))
    assert (got.to, got.file_attributes()) == (list(map(address, to)), (None, 4, None))


def test_listing_the_log_waits_for_a_locked_state(swim):
    """A gateway holds such a lock while it recovers its database after a crash."""
    x = swim()
    entry = to_amhs(x, inward('TEST')).entry
    x.gateway.stop()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        with contextlib.closing(sqlite3.connect(x.gateway.state / 'state.db')) as database:
            database.executescript('PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE')
            listing = pool.submit(x.gateway.traffic)
            with pytest.raises(concurrent.futures.TimeoutError):
                listing.result(timeout=1)
        assert listing.result() == [entry]


def test_unread_notices_are_listed_and_marked_as_in_the_guide(swim):
    def unread():
        status, listed, complaint = x.mta.run('mailbox', 'list', 'control', '--filter', 'read=no', '--all')
        assert status == 0, complaint
        return re.findall(r'^ *(\d+)\s', listed, re.M)

    x = swim()
    x.publish(inward('FIRST', to=()), inward('SECOND', to=()))
    x.notices(2)
    assert len(unread()) == 2
    for entry in unread():
        assert 'no amhs_recipients' in x.mta.run('mailbox', 'read', 'control', entry, '--mark')[1]
    assert not unread()


def test_a_message_that_comes_back_is_refused(swim):
    x = swim()
    own = to_swim(x, x.tester.ats(outward('TEST')))
    is_refused(x, amqp.decoded(own.octets), 'loop')
    x.nothing_more()


@pytest.mark.threads
def test_settings_change_while_the_gateway_runs(swim):
    x = swim()
    x.nothing_more()
    x.set(targets=x.targets(**{'*': 'others', 'BAAAF': SECOND}), default_originator='BCAASWIM',
          sources=[x.broker.address('new source')])
    to_swim(x, x.tester.ats(outward('LONGEST PREFIX')), queue=SECOND)
    to_swim(x, x.tester.ats(outward('ANY OTHER', to=['BAAAMHAA'])), queue='others')
    got = to_amhs(x, inward('TEST', properties={'amhs_originator': None}), 'BCAASWIM', source='new source')
    assert got.originator == address('BCAASWIM')
    wait_for(lambda: not x.broker.receivers(SOURCE), 'the gateway leaves its former source')

    x.set(targets=[], sources=[])
    wait_for(lambda: not x.broker.clients, 'the gateway closes all connections')
    check_report(x, x.tester.file(outward('NO TARGET')), UNKNOWN_NAME)
    check_notice(x, *x.logged(), 'BAAAFTAA')

    x.publish(inward('WAITS'))
    x.set(targets=x.targets(BA=FIRST), sources=[x.broker.address(SOURCE)])
    assert b'WAITS' in x.tester.wait()[0].content
    x.nothing_more()


def test_options_of_the_traffic_log(swim, tmp_path):
    calendar = Calendar(tmp_path / 'calendar')
    x = swim(prefix=calendar.prefix)
    old = to_swim(x, x.tester.ats(outward('OLD')))
    calendar.advance(2 * DAY)
    message = inward('NEW', ['AAAAMHAB'], {'amhs_originator': 'BAAAFTAB'})
    x.publish(message)
    [received] = x.tester.wait()

    def numbers(*options):
        return [entry['entry'] for entry in x.gateway.traffic(*options)]
    first, second = x.gateway.traffic('--since', '-3d')
    assert first == old.entry and second['message-id'] == message.id
    assert set(first) == {'entry', 'time', 'direction', 'address', 'message-id', 'mts-id', 'ipm-id',
                          'originator', 'recipients', 'priority', 'action', 'notice', 'missing-bytes'}
    assert abs(datetime.datetime.fromisoformat(second['time']).timestamp() - calendar.now()) < 600
    assert numbers() == [second['entry']], 'the last 24 hours'
    assert numbers('--since', '-3d', '--until', '-1d') == [first['entry']]
    for entry in first, second:
        for member in 'message-id', 'mts-id', 'ipm-id', 'originator', 'recipients':
            assert numbers('--find', entry[member]) == [entry['entry']], member
        assert entry['recipients'] in x.gateway.output('--log-entry', entry['entry']).decode()
        assert json.loads(x.gateway.output('--log-entry', entry['entry'], '--json')) == entry
        shown = x.gateway.output('--log-entry', entry['entry']).decode()
        assert all(entry[member] in shown for member in ('message-id', 'mts-id', 'originator', 'action'))
    assert numbers('--find', 'nothing like it') == []
    listed = x.gateway.output('--log', '--since', '-3d').decode()
    assert listed.index(first['originator']) < listed.index(second['originator'])

    assert x.gateway.octets(first, 'amqp') == old.octets
    assert x.gateway.octets(second, 'amqp') == message.encode()
    assert old.sent.content in x.gateway.octets(first, 'amhs')
    assert received.content in x.gateway.octets(second, 'amhs')

    for options, status, words in ((['--log-entry', '99'], 1, '99'), (['--log-entry', 'first'], 2, 'first'),
                                   (['--log', '--since', 'then'], 2, 'then'),
                                   (['--log-entry', '1', '--octets', 'both'], 2, 'amqp')):
        code, said = x.gateway.run(*options)
        assert code == status and words in said, options
    x.gateway.stop()
    assert x.gateway.traffic('--since', '-3d') == [first, second]
    x.gateway.state.rename(tmp_path / 'moved')
    code, said = x.gateway.run('--log')
    assert code == 1 and 'creates it at its first start' in said


def test_the_traffic_log_is_kept_for_thirty_days(swim, tmp_path):
    calendar = Calendar(tmp_path / 'calendar')
    x = swim(prefix=calendar.prefix)

    def restart_after(seconds):
        x.mta.wait_idle()
        x.gateway.stop()
        calendar.advance(seconds)
        x.gateway.start()
    x.tester.file(outward('OLD'))
    [old] = x.take()
    restart_after(30 * DAY - 3600)
    x.tester.file(outward('NEW'), when=calendar.now())
    [new] = x.take()
    assert x.gateway.traffic('--find', old.id)
    restart_after(DAY + 3600)
    x.gateway.wait_event(CLOCK_JUMPED, 2)
    assert x.gateway.traffic('--find', old.id), 'a long downtime counts only after a week'
    calendar.elapse(7 * DAY)
    wait_for(lambda: not x.gateway.traffic('--find', old.id), 'the old entry is deleted')
    assert x.gateway.traffic('--find', new.id)
