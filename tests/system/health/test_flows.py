# SPDX-License-Identifier: Apache-2.0
"""Health follows the flows of connectors and mailboxes: each way in and out is crossed with each fault.
The daemons' calendar is moved on, so that no test waits for an age."""
import contextlib
import json
import re
import socket
import sqlite3
import ssl
import subprocess
import threading

import pytest

from harness.api import Api
from harness.mta import HANGS, X400CTL, wait_for
from harness.notified import Webhook, notify_by
from harness.office import refusal
from harness.p1client import P1Error
from harness.p1server import P1Server
from harness.pki import AUTHORITY, Certificate, context
from harness.secured import assign
from harness.site import Place, free_port, fresh_address, site
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

MINUTE, DAY = 60, 86400
GRACE, NOTIFY_DELAY = 15 * MINUTE, 30
STOPPED, SHUT_OUT = 'Mail to paris is stopped', 'Inbound mail from london is failing'


@pytest.fixture
def calendar(tmp_path):
    return Calendar(tmp_path / 'calendar')


def verdict(mta):
    """The first words of health, or None if it is OK."""
    said = Api(mta).get('/v1/status')['verdict']
    return None if said['level'] == 'ok' else said['text']


def expect(mta, words):
    wait_for(lambda: verdict(mta) == words, f'{mta.place.name} says {words or "OK"}')


def open_rules(mta):
    return {m['rule'] for m in Api(mta).get('/v1/attention') if m['level'] != 'solved' and 'event' not in m}


def rows(mta):
    return [m for m in Api(mta).get('/v1/attention') if m['level'] != 'solved' and 'part-of' not in m]


def faults(mta):
    return [row['headline'] for row in rows(mta) if row['severity'] != 'notice']


def snmp_status(mta):
    answer = subprocess.check_output([X400CTL, '--socket', mta.socket, 'snmp'], text=True, timeout=HANGS,
                                     input='get\n.1.3.6.1.2.1.27.1.1.6.1\n')
    return {'1': 'up', '2': 'down', '3': 'halted', '4': 'congested'}[answer.split()[-1]]


class Pair:
    """london calls paris over TLS. Each fault is a context, whose end is the cure."""

    def __init__(self, world, calendar, hook=None):
        self.here, self.there = Place('london'), Place('paris')
        self.ca = Certificate(world.directory, 'root', AUTHORITY)
        self.certificates = {p.name: self.ca.issue(p.name).attributes() for p in (self.here, self.there)}
        self.london, self.paris = (
            world.mta(own, site(own, [other], server={'bind-failures': 0}, tls='required',
                                stack={'tls': 'optional', **self.certificates[own.name]}),
                      prefix=[*calendar.prefix, *(['CLOCK_SHIFT_UPTIME=1'] if hook else [])])
            for own, other in ((self.here, self.there), (self.there, self.here)))
        self.out, self.back = self.here.connector(self.there), self.there.connector(self.here)
        if hook:
            notify_by(self.london, webhook=hook.url)
            notify_by(self.paris, webhook=hook.url)
        self.london.start()

    @contextlib.contextmanager
    def away(self, how=None):
        if how:
            getattr(self.paris.start(), how)()
        yield
        self.paris.start()

    @contextlib.contextmanager
    def changed(self, mta, dn, wrong, right):
        self.paris.start()
        assign(mta, dn, **wrong)
        yield
        assign(mta, dn, **right)

    @contextlib.contextmanager
    def not_collecting(self):
        assign(self.paris.start(), self.back, two_way_alternate='true')
        assign(self.london, self.out, schedule='remote-initiated', two_way_alternate='true')
        yield
        assign(self.paris, self.back, collect='always')

    def setting(self, mta, dn, name, wrong, right):
        return self.changed(mta, dn, {name: wrong}, {name: right})

    @contextlib.contextmanager
    def without_tls(self):
        assign(self.paris.start(), self.back, tls='outgoing')
        assign(self.paris, self.there.stack, tls='off')
        yield
        assign(self.paris, self.there.stack, tls='optional')

    @contextlib.contextmanager
    def only_with_tls(self):
        assign(self.paris.start(), self.there.stack, tls='required')
        assign(self.london, self.out, tls='off')
        yield
        assign(self.london, self.out, tls='required')

    @contextlib.contextmanager
    def expired(self, calendar):
        assign(self.london, self.here.stack, **self.ca.issue('london', days=(-1, 2)).attributes())
        self.paris.start()
        calendar.advance(3 * DAY)
        # The older alarm comes first, so the leap must be noticed before a call fails.
        expect(self.london, 'A certificate of “TCP” has expired')
        assert re.search(rb'x400d_alert{severity="critical".*,file="/.+"} 1',
                         Api(self.london).get('/metrics'))
        yield
        assign(self.london, self.here.stack, **self.ca.issue('london').attributes())


# The fault, what the sender says, and what the receiver says. A call that never arrives, it cannot see.
BETWEEN_MTAS = {
    'stopped': (lambda p, _: p.away('stop'), STOPPED, None),
    'killed': (lambda p, _: p.away('kill_unnoticed'), STOPPED, None),
    'never started': (lambda p, _: p.away(), STOPPED, None),
    'full disk': (lambda p, _: p.setting(p.paris, p.there.server, 'minimum-free-disk', 60000000, 1),
                  'Mail to paris is not being accepted', 'The store cannot accept mail'),
    'wrong port': (lambda p, _: p.setting(p.london, p.out, 'remote-port', free_port(p.there.address),
                                          p.there.port), STOPPED, None),
    'wrong password': (lambda p, _: p.setting(p.paris, p.back, 'remote-mta-password', 'x', p.here.password),
                       STOPPED, SHUT_OUT),
    'wrong answer': (lambda p, _: p.setting(p.london, p.out, 'remote-mta-password', 'x', p.there.password),
                     STOPPED, SHUT_OUT),
    'wrong address': (lambda p, _: p.setting(p.paris, p.back, 'remote-hosts', fresh_address(),
                                             p.here.address), STOPPED, SHUT_OUT),
    'wrong name': (lambda p, _: p.setting(p.paris, p.back, 'remote-mta-name', 'rome', 'london'),
                   STOPPED, SHUT_OUT),
    'no TLS': (lambda p, _: p.setting(p.london, p.out, 'tls', 'off', 'required'), STOPPED, SHUT_OUT),
    'no TLS on a TLS port': (lambda p, _: p.only_with_tls(), STOPPED, SHUT_OUT),
    'unexpected TLS': (lambda p, _: p.without_tls(), STOPPED, SHUT_OUT),
    'expired certificate': (Pair.expired, 'A certificate of “TCP” has expired', SHUT_OUT),
    'missed collection': (lambda p, _: p.not_collecting(), 'Mail to paris is delayed', None),
}
# For how long the sender stays quiet. The other faults need a person, and have no grace period.
QUIET_FOR = {'stopped': GRACE, 'killed': GRACE, 'never started': GRACE, 'wrong port': GRACE,
             'full disk': GRACE, 'missed collection': DAY + 90 * MINUTE}


@pytest.mark.parametrize('fault', BETWEEN_MTAS)
def test_each_fault_is_one_row_and_one_notification(world, calendar, fault):
    """With the default alert settings. tests/unit/management/test_notify.c checks the exact times."""
    def sent_by(mta):
        return [(one['state'], *(alert['headline'] for alert in one['matters']))
                for one in hook.taken if one['mta-name'] == mta.place.name]

    def expect_notifications(*states):
        calendar.advance(NOTIFY_DELAY + 1)
        for mta, words in expected.items():
            wait_for(lambda m=mta: len(sent_by(m)) >= len(states), f'{mta.place.name} has sent {states}')
            assert sent_by(mta) == [(state, words) for state in states]

    with Webhook() as hook:
        pair, (cause, sender_says, receiver_says) = Pair(world, calendar, hook), BETWEEN_MTAS[fault]
        expected = {pair.london: sender_says, **({pair.paris: receiver_says} if receiver_says else {})}
        with cause(pair, calendar):
            pair.london.send(pair.here.user('ann'), [pair.there.user('bob')])
            if QUIET_FOR.get(fault) == GRACE:
                wait_for(lambda: {'cannot-open', 'transfers-fail'} & open_rules(pair.london), 'the notice')
            if fault in QUIET_FOR:
                calendar.advance(QUIET_FOR[fault] - 3 * MINUTE)
                assert verdict(pair.london) is None
                calendar.advance(3 * MINUTE)
            expect(pair.london, sender_says)
            if receiver_says:
                wait_for(lambda: Api(pair.paris).get('/v1/connectors')[0]['flows']['in']['failures'],
                         'paris has seen the failure')
                calendar.advance(NOTIFY_DELAY)
                expect(pair.paris, receiver_says)
            expect_notifications('open')
            calendar.advance(60 * MINUTE)  # The mail becomes late, which is the same fault.
            for mta, words in expected.items():
                wait_for(lambda m=mta, w=words: faults(m) == [w], f'{words} is the only row')
            expect_notifications('open')
        wait_for(lambda: calendar.advance(1) or pair.paris.entries('bob'), 'the mail arrives', every=0.2)
        wait_for(lambda: not open_rules(pair.london) and not open_rules(pair.paris), 'all is resolved')
        expect_notifications('open', 'ended')
        assert len(hook.taken) == 2 * len(expected) and 'resolved after' in hook.taken[-1]['text']


@pytest.mark.parametrize('tls', ['required', 'off'])
def test_a_proxy_that_closes_connections_gets_the_grace_period(world, calendar, tls):
    """It does that while the MTA behind it restarts, so this is not a TLS mismatch."""
    pair = Pair(world, calendar)
    assign(pair.london, pair.out, tls=tls)
    with socket.create_server((pair.there.address, pair.there.port)) as proxy:
        proxy.settimeout(HANGS)
        pair.london.send(pair.here.user('ann'), [pair.there.user('bob')])
        proxy.accept()[0].close()
        wait_for(lambda: 'cannot-open' in open_rules(pair.london), 'the notice')
        assert verdict(pair.london) is None


def call_in_vain(office, name='paris', password='old', **options):
    with pytest.raises((P1Error, OSError)), office.peer.client(**options) as client:
        client.bind(name, password)


def test_a_partner_that_is_shut_out_is_seen_everywhere_until_it_gets_in(office, calendar):
    mta = office.start({office.here.stack: {'t-selector': 'EX1'}}, prefix=calendar.prefix).mta
    words = 'Inbound mail from paris is failing'
    mta.stop()
    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).start()
        call_in_vain(office, tsel=b'EX2')
        calendar.advance(MINUTE)
        assert hook.wait(1)[0]['subject'] == f'london, warning: {words}'
        code, said, _ = mta.run('health')
        assert code == 1 and said.startswith(f'X400 WARNING - {words}. No connector is fully working.')
        reason = (f'a connection from {office.peer.place.address} was rejected: '
                  'no stack matches the called selector')
        assert reason in said
        [row] = Api(mta).get('/v1/connectors')
        assert row['condition']['tone'] == 'bad' and words in row['condition']['text']
        assert [row['condition'][direction]['word'] for direction in ('in', 'out')] == ['refused', 'idle']
        assert not row['condition']['passes-mail']
        assert row['flows']['in']['failures'] == 1
        assert words in mta.run('connector', 'list')[1]
        assert b'x400d_rule_matters{rule="cannot-receive"} 1' in Api(mta).get('/metrics')

        mta.ctl('events', 'ack', '4293')
        mta.kill_unnoticed()
        calendar.advance(2 * DAY)
        assert verdict(mta.start()) == words
        with office.peer.client(tsel=b'EX1') as client:
            client.bind('paris', office.peer.place.password)
            client.release()
        assert verdict(mta) is None and hook.wait(2)[1]['state'] == 'ended'


@pytest.mark.parametrize('command, closed', [('connector disable', 'disabled'), ('delete', 'deleted')])
def test_taking_a_failing_connector_out_of_use_is_no_recovery(office, calendar, command, closed):
    mta = office.start(prefix=[*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']).mta
    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).restart()
        call_in_vain(office)
        calendar.advance(MINUTE)
        expect(mta, 'Inbound mail from paris is failing')
        hook.wait(1)
        mta.ctl(*command.split(), 'to paris')
        assert [m['closed'] for m in Api(mta).get('/v1/attention') if m['level'] == 'solved'] == [closed]
        ended = hook.wait(2)[1]
    assert (ended['state'], ended['matters'][0]['closed']) == ('ended', closed)
    assert f'“to paris” was {closed}' in ended['text'] and 'resolved' not in ended['text']
    calendar.advance(2 * MINUTE)
    assert verdict(mta) is None
    assert mta.wait_event(20191)[0]['fields']['outcome'] == closed


def notified_rules(hook):
    return [alert['rule'] for sent in hook.taken for alert in sent['matters'] if alert['state'] == 'open']


def acknowledge(mta, rule):
    [row] = wait_for(lambda: [m for m in rows(mta) if m['rule'] == rule], f'the alert {rule}')
    Api(mta).post('/v1/attention', {'id': row['id'], 'acknowledge': True})


def test_acknowledged_silence_does_not_hide_a_rejection(office, calendar):
    mta = office.start({office.here.connector(office.peer.place): {'silence-alarm': 30}},
                       prefix=[*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']).mta
    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).restart()
        wait_for(lambda: calendar.advance(10 * MINUTE) or verdict(mta), 'the silence is noticed')
        acknowledge(mta, 'partner-silent')
        hook.wait(1)
        for _ in range(3):
            call_in_vain(office)
        expect(mta, 'Inbound mail from paris is failing')
        hook.wait(2)
        assert notified_rules(hook) == ['partner-silent', 'cannot-receive']
        assert severities(mta, 'partner-silent') == ['warning']


def severities(mta, rule):
    return [m.get('severity') for m in Api(mta).get('/v1/attention') if m['rule'] == rule]


def test_silence_caused_by_a_rejection_has_a_grace_period_after_the_fix(office, calendar):
    mta = office.start({office.here.connector(office.peer.place): {'silence-alarm': 30},
                        office.here.server: {'alert-grace': 15}},
                       prefix=[*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']).mta
    for _ in range(3):
        call_in_vain(office)
    expect(mta, 'Inbound mail from paris is failing')
    wait_for(lambda: calendar.advance(10 * MINUTE) or severities(mta, 'partner-silent'), 'the silence')
    with office.peer.client() as client:
        client.bind('paris', office.peer.place.password)
        client.release()
    calendar.advance(10 * MINUTE)
    assert severities(mta, 'partner-silent') == ['notice']
    calendar.advance(6 * MINUTE)
    assert severities(mta, 'partner-silent') == ['warning']


def test_the_disk_warning_does_not_delay_the_resolution_of_an_outage(office):
    mta = office.start().mta
    free = Api(mta).get('/v1/status')['disk']['free-mib']
    steps = [(free * 2 // 3, 'disk', 'open'), (free * 3 // 2, 'store', 'open'),
             (free * 2 // 3, 'store', 'ended'), (1, 'disk', 'ended')]
    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).restart()
        for count, (minimum, rule, state) in enumerate(steps, 1):
            mta.ctl('set', office.here.server, f'minimum-free-disk={minimum}')
            assert [(m['rule'], m['state']) for m in hook.wait(count)[-1]['matters']] == [(rule, state)]


def test_an_acknowledged_quarantine_does_not_hide_later_messages(office):
    def send_unreadable(number):
        with office.peer.client() as client:
            client.bind('paris', office.peer.place.password)
            client.transfer(bytes([0xa0, 3, 2, 1, number]))
            client.release()
        return wait_for(lambda: [m for m in rows(mta) if (m['rule'], m['count']) == ('quarantine', number)],
                        'it is counted')[0]

    mta = office.start().mta
    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).restart()
        send_unreadable(1)
        hook.wait(1)
        send_unreadable(2)
        acknowledge(mta, 'quarantine')
        assert 'owner' not in send_unreadable(3)
        assert '3 unreadable or spoofed messages' in hook.wait(2)[1]['text']


def test_each_fault_of_each_ldap_source_has_its_own_alert(office, calendar):
    mta = office.start(prefix=calendar.prefix).mta
    Api(mta).post('/v1/sources', source='corp', alarm=60, **{'left-out': 1})
    Api(mta).post('/v1/sources', source='branch', alarm=60)
    acknowledge(mta, 'source')
    calendar.advance(2 * MINUTE)
    assert {m['id']: 'owner' in m for m in rows(mta)} == {
        'source:skipped:corp': True, 'source:': False, 'source:branch': False}


def test_other_ldap_sources_do_not_rename_an_alert(office):
    def sync(source, alarm=3600):
        Api(mta).post('/v1/sources', source=source, alarm=alarm, withheld=1)
        return {m['id']: 'owner' in m for m in rows(mta) if m['level'] != 'solved'}

    mta = office.start().mta
    sync('corp')
    acknowledge(mta, 'source')
    assert sync('branch') == sync('corp') == {'source:': True, 'source:branch': False}
    assert sync('corp', alarm=0) == sync('branch') == {'source:branch': False}


@pytest.mark.parametrize('change', ["json_replace({}, '$.flow.why', 'reworded')",
                                    """json_remove({}, '$."unlisted-caller"')"""], ids=['field', 'sentence'])
def test_a_refused_address_is_still_offered_after_a_restart(office, change):
    """The last release stored the address only in the sentence."""
    mta, source = office.start().mta, fresh_address()
    for _ in range(3):
        call_in_vain(office, password=office.peer.place.password, source=source)
    wait_for(lambda: rows(mta), 'the alert')
    mta.stop()
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db, db:
        changed = change.format('CAST(json AS TEXT)')
        assert db.execute(f"UPDATE notes SET json = {changed} WHERE instr(json, 'did not list')").rowcount
    mta.start()
    [row] = wait_for(lambda: rows(mta), 'the alert')
    assert row['offers'][0] == {'action': 'add-host', 'with': f'{source}/32'}


def test_a_refused_address_is_one_row_from_its_fix_to_the_retry(office):
    mta, source, password = office.start().mta, fresh_address(), office.peer.place.password
    api = Api(mta)
    for _ in range(3):
        call_in_vain(office, password=password, source=source)
    [events] = wait_for(lambda: [m for m in api.get('/v1/attention') if 'event' in m and m['count'] == 3],
                        'the events are counted')
    [row] = rows(mta)
    assert (row['rule'], row['severity'], events['part-of']) == ('cannot-receive', 'warning', row['id'])
    assert row['offers'][0] == {'action': 'add-host', 'with': f'{source}/32'}
    assert len(mta.run('health')[1].splitlines()) == 2
    wait_for(lambda: snmp_status(mta) == 'congested', 'SNMP agrees')
    assert f'remote-hosts+={source}/32' in mta.run('--brief', 'status')[1]

    assert mta.run('acknowledge', 'rome')[0] == 1
    assert 'remains active' in mta.run('acknowledge', 'paris', '--comment', 'asking them')[1]
    [row] = api.get('/v1/attention')
    assert row['owner'] and (row['comment'], row['severity']) == ('asking them', 'warning')

    mta.ctl('set', 'to paris', f'remote-hosts+={source}/32')
    assert mta.run('health')[1].startswith('X400 OK - Fixed, waiting for paris to retry.')
    assert [(m['id'], m['state']) for m in rows(mta)] == [(row['id'], 'fixed')]
    with office.peer.client(source=source) as client:
        client.bind('paris', password)
        client.release()
    assert not rows(mta)


def test_an_acknowledged_notice_must_be_acknowledged_again_when_it_escalates(world, calendar):
    pair = Pair(world, calendar)
    london, api = pair.london, Api(pair.london)
    london.send(pair.here.user('ann'), [pair.there.user('bob')])
    wait_for(lambda: open_rules(london), 'the notice')
    assert '\nlook: paris has never' in london.run('health')[1]
    assert re.search('look .* paris has never', london.run('top')[1])
    assert re.search('notice +paris has never', london.run('--brief', 'status')[1])
    london.ctl('acknowledge', 'paris has never connected')
    [row] = rows(london)
    assert row['owner'] and not row['alarm'] and row['escalates-ms'] - row['since-ms'] == GRACE * 1000
    assert api.get('/v1/connectors')[0]['condition']['word'] == 'retrying'
    assert b'x400d_alert{' not in api.get('/metrics')
    wait_for(lambda: snmp_status(london) == 'up', 'SNMP agrees')
    calendar.advance(GRACE)
    [row] = rows(london)
    assert row['alarm'] and 'owner' not in row
    wait_for(lambda: snmp_status(london) == 'halted', 'SNMP agrees')
    assert b'x400d_alert{severity="critical",rule="cannot-open",name="to paris"' in api.get('/metrics')


def test_transfers_that_break_are_not_hidden_by_good_binds(office):
    mta = office.start({office.here.server: {'alert-grace': 0}}).mta
    for _ in range(3):
        with office.peer.client(checkpoint=1) as client:
            client.bind('paris', office.peer.place.password)
            client.transfer(office.peer.message([office.user('ann')], content=bytes(9000)), segments=1)
    expect(mta, 'Inbound mail from paris is failing')
    call_in_vain(office)
    with office.peer.client() as client:
        client.bind('paris', office.peer.place.password)
        client.release()
    mta.ctl('rename', 'to paris', 'to France')
    assert verdict(mta) == 'Inbound mail from France is failing'
    office.arrive('ann')
    assert verdict(mta) is None


def test_inbound_transfers_that_break_together_are_one_failure(office, calendar):
    mta = office.start(prefix=calendar.prefix).mta

    def break_three_transfers():
        with contextlib.ExitStack() as stack:
            for _ in range(3):
                client = stack.enter_context(office.peer.client(checkpoint=1))
                client.bind('paris', office.peer.place.password)
                client.transfer(office.peer.message([office.user('ann')], content=bytes(9000)), segments=1)
            calendar.advance(1)
        wait_for(lambda: not mta.look('/v1/associations'), 'the associations are gone')
        calendar.advance(3 * MINUTE)

    for _ in range(2):
        break_three_transfers()
        assert not open_rules(mta)
    break_three_transfers()
    assert verdict(mta) is None and open_rules(mta) == {'cannot-receive'}
    calendar.advance(GRACE)
    assert verdict(mta) == 'Inbound mail from paris is failing'


def test_outbound_transfers_that_break_together_are_one_failure(office, calendar):
    """The partner restarts during three transfers, and is slow to confirm the first one afterwards."""
    def listen(then):
        arrived, may_continue = [], threading.Event()

        def take(apdu):
            arrived.append(apdu)
            may_continue.wait(HANGS)
            then()

        office.peer.server = P1Server(office.peer.place, take)
        return arrived, may_continue

    def crash():
        raise P1Error('the partner has crashed')

    office.peer.server.close()
    arrived, may_crash = listen(crash)
    parallel = {office.here.connector(office.peer.place): {'threshold': 1, 'max-associations': 3}}
    mta = office.start(parallel, prefix=calendar.prefix).mta
    for _ in range(8):
        mta.send(office.user('ann'), [office.peer.user('tess')])
    wait_for(lambda: len(arrived) == 3, 'three transfers are running')
    office.peer.server.close()
    calendar.advance(1)
    may_crash.set()
    wait_for(lambda: 'cannot-open' in open_rules(mta), 'the notice')
    calendar.advance(3 * MINUTE)
    wait_for(lambda: Api(mta).get('/v1/connectors')[0]['flows']['out']['failed-ms'] >
             (calendar.now() - MINUTE) * 1000, 'another attempt has failed')
    arrived, may_confirm = listen(lambda: None)
    wait_for(lambda: arrived, 'the transfers are repeated')
    assert verdict(mta) is None and 'transfers-fail' not in open_rules(mta)
    may_confirm.set()
    mta.wait_idle()


def test_events_are_marked_as_resolved_by_a_later_success(office, calendar):
    def resolved():
        return {m['event']['number']: m['summary'].startswith('resolved: ')
                for m in rows(mta) if 'event' in m}

    aborted, bad_credentials, user_refused = 1294, 48, 20702
    mta = office.start(prefix=calendar.prefix).mta
    with office.peer.client(checkpoint=1) as client:
        client.bind('paris', office.peer.place.password)
        client.transfer(office.peer.message([office.user('ann')], content=bytes(9000)), segments=1)
    call_in_vain(office)
    refusal(office.p7, 'ann', password='typo', source=fresh_address())
    wait_for(lambda: len(resolved()) == 3, 'the events are counted')
    assert not any(resolved().values())

    calendar.advance(1)
    office.arrive('ann')
    office.p7('ann').release()
    # The login came from another address than the refused one, so it proves nothing about that client.
    assert resolved() == {aborted: True, bad_credentials: True, user_refused: False}
    refusal(office.p7, 'ann', password='typo')
    calendar.advance(1)
    office.p7('ann').release()
    wait_for(lambda: resolved()[user_refused], 'the typo is resolved')


def test_strangers_and_scans_leave_a_busy_site_ok(office, calendar):
    connector = office.here.connector(office.peer.place)
    mta = office.start({connector: {'remote-hosts': [office.peer.place.address, '127.0.0.0/8']}},
                       prefix=calendar.prefix).mta
    office.p3('bob', source=fresh_address())
    office.flood('ann', 200)
    stranger, hello = fresh_address(), ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_bio(ssl.MemoryBIO(), hello, False, 'x').do_handshake()
    probes = [b'', b'GET / HTTP/1.0\r\n\r\n', *[hello.read()] * 3]
    for source in office.peer.place.address, stranger:
        for port in office.here.port, office.port:
            for octets in probes:
                with socket.create_connection((office.address, port), source_address=(source, 0)) as scan:
                    scan.sendall(octets)
    for _ in range(3):
        call_in_vain(office, source=stranger)
        refusal(office.p3, 'bob', password='guess', source=stranger)
    calendar.advance(MINUTE)
    assert verdict(mta) is None
    calendar.elapse(13 * 60 * MINUTE)
    call_in_vain(office, tls=ssl._create_unverified_context())
    assert verdict(mta) is None


def test_mail_is_called_stopped_only_without_a_backup_route(world):
    def crash(_):
        server.close()
        raise P1Error('the partner has crashed before confirming the message')

    london, paris, berne = Place('london'), Place('paris', country='FR'), Place('berne', country='CH')
    backup = berne, {'address-spaces': [{'space': paris.space, 'cost': 50}]}
    mta = world.mta(london, site(london, [paris, backup], server={'alert-grace': 0})).start()
    server = P1Server(paris, crash)
    mta.send(london.user('ann'), [paris.user('bob')])
    expect(mta, 'The link to paris is down, and new mail takes a backup route')
    mta.ctl('connector', 'disable', 'to berne')
    expect(mta, STOPPED)


def test_a_dead_peer_is_not_forgotten_with_its_mail(world, calendar):
    pair = Pair(world, calendar)
    london = pair.london
    london.send(pair.here.user('ann'), [pair.there.user('bob')])
    wait_for(lambda: open_rules(london), 'the notice')
    calendar.advance(GRACE)
    expect(london, STOPPED)
    assert london.run('dismiss', 'paris')[0] == 1
    london.stop()
    with socket.create_server((pair.there.address, pair.there.port)):  # The first call will hang.
        assert verdict(london.start()) == STOPPED
    london.ctl('queue', 'delete', london.queue()[0]['id'])
    calendar.advance(MINUTE)
    expect(london, 'Outbound mail to paris is failing')
    pair.paris.start()
    wait_for(lambda: calendar.advance(1) or verdict(london) is None, 'london has called by itself')


@pytest.mark.parametrize('pause', ['maintenance', 'rerouted'])
def test_a_pause_does_not_resolve_an_outage(world, calendar, pause):
    def states():
        calendar.advance(3)
        verdict(london)
        return [sent['state'] for sent in hook.taken]

    with Webhook() as hook:
        pair = Pair(world, calendar, hook)
        london = pair.london
        london.send(pair.here.user('ann'), [pair.there.user('bob')])
        wait_for(lambda: open_rules(london), 'the notice')
        calendar.advance(GRACE)
        wait_for(lambda: states() == ['open'], 'the notification')
        if pause == 'maintenance':
            london.ctl('connector', 'pause', 'to paris', '--from', '+1m', '--until', '+5h')
            calendar.advance(MINUTE)
        else:
            london.ctl('connector', 'pause', 'to paris')
            london.ctl('queue', 'delete', london.queue()[0]['id'])
        wait_for(lambda: states() and verdict(london) is None, 'the alert is only a notice')
        for _ in range(NOTIFY_DELAY // 2):
            assert states() == ['open']

        pair.paris.start()
        recovery_ms = calendar.now() * 1000
        london.ctl('connector', 'resume', 'to paris')
        wait_for(lambda: states() == ['open', 'ended'], 'the resolution')
        assert hook.taken[1]['matters'][0]['ended-ms'] >= recovery_ms


def test_late_mail_is_not_solved_by_a_worse_fault(world, calendar):
    pair = Pair(world, calendar)
    assign(pair.london, pair.out, schedule='remote-initiated', two_way_alternate='true')
    pair.london.send(pair.here.user('ann'), [pair.there.user('bob')])
    calendar.elapse(QUIET_FOR['missed collection'] + MINUTE)
    expect(pair.london, 'Mail to paris is delayed')
    assign(pair.london, pair.out, schedule='always')
    expect(pair.london, STOPPED)
    assert open_rules(pair.london) == {'cannot-open', 'late-normal'}


@pytest.mark.parametrize('protocol', ['p3', 'p7'])
def test_an_agent_with_a_wrong_password(office, calendar, protocol):
    mta, bind = office.start(prefix=calendar.prefix).mta, getattr(office, protocol)
    words = 'Login to mailbox ann failed'
    bind('ann').close()
    mta.restart()
    for cure in lambda: bind('ann'), lambda: mta.ctl('dismiss', 'mailbox ann'):
        for _ in range(2):
            refusal(bind, 'ann', password='old')
            calendar.advance(GRACE)
            assert verdict(mta) is None and open_rules(mta) == {'agent-refused'}
        refusal(bind, 'ann', password='old')
        assert verdict(mta) == words
        cure()
        assert verdict(mta) is None


def test_a_delivery_clears_a_mistyped_password(office, calendar):
    mta = office.start(prefix=calendar.prefix).mta
    agent = office.p3('ann')
    refusal(office.p7, 'ann', password='typo')
    calendar.advance(MINUTE)
    assert open_rules(mta) == {'agent-refused'}
    office.peer.send([office.user('ann')])
    agent.take()
    wait_for(lambda: not open_rules(mta), 'the notice is cleared')


def test_an_agent_that_tls_shuts_out(office, calendar, tmp_path):
    mta, ca = office.start(prefix=calendar.prefix).mta, Certificate(tmp_path, 'root', AUTHORITY)
    office.p7('ann').close()
    office.change(office.stack, {'tls': 'required', **ca.issue('london').attributes()})
    for _ in range(3):
        assert verdict(mta) is None
        calendar.advance(GRACE)
        with pytest.raises((P1Error, OSError)):
            office.p7('ann')
    expect(mta, 'Login to mailbox ann failed')
    office.p7('ann', tls=context(None, ca))
    assert verdict(mta) is None


def test_nobody_collects(office, calendar):
    """To x400d an agent looks the same whether it is stopped, killed, never started, calls a wrong port or
    distrusts the certificate. One with a full disk binds, and takes nothing."""
    users = {'never': {'access': 'p3'}, 'gone': {'access': 'p3'}, 'full': {},
             'quick': {'access': 'none', 'collect-alarm': 5},
             'exempt': {'collect-alarm': 0}, 'person': {'access': 'none'}}
    mta = office.start({office.mailbox(u): a for u, a in users.items()}, users, prefix=calendar.prefix).mta
    office.p3('gone').close()
    full = office.p7('full')
    office.peer.send([office.user(user) for user in users])

    def late():
        return {m['object'].rsplit('=', 1)[1] for m in Api(mta).get('/v1/attention') if m['level'] == 'late'}

    calendar.advance(6 * MINUTE)
    expect(mta, 'Mail in mailbox quick is not being collected')
    assert late() == {'quick'}
    calendar.elapse(DAY)
    wait_for(lambda: late() == {'never', 'gone', 'quick'}, 'a day is too long for a program')
    calendar.elapse(3 * DAY)
    wait_for(lambda: late() == {'never', 'gone', 'full', 'quick'}, 'four days are too long for a person')
    full.close()
    mta.restart()
    assert len(late()) == 4
    office.p3('never').take()
    office.p3('gone').take()
    agent = office.p7('full')
    agent.delete(*agent.numbers())
    Api(mta).post(f'/v1/mailboxes{office.mailbox("quick")}/{mta.entries("quick")[0]["id"]}/read')
    expect(mta, None)


def test_a_full_mailbox_of_an_agent(office, calendar):
    mta = office.start({office.mailbox(u): {'quota': 2} for u in ('ann', 'bob')}, prefix=calendar.prefix).mta
    office.fill('bob', 1)
    office.fill('ann', 2)
    calendar.advance(MINUTE)
    expect(mta, 'Mail in mailbox ann is not being collected')
    assert 'New mail is bouncing, because the mailbox has been full for' in mta.run('health')[1]
    office.p3('ann').take()
    expect(mta, None)


@pytest.mark.parametrize('command', ['dismiss', 'acknowledge'])
def test_an_overdue_report_lasts_until_it_comes_or_is_dismissed(office, calendar, command):
    mta = office.start({office.here.server: {'collect-alarm': 0}}, prefix=calendar.prefix).mta

    def overdue():
        calendar.advance(MINUTE)
        return sum(m['count'] for m in Api(mta).get('/v1/attention') if m['level'] == 'late')

    for _ in range(2):
        mta.send(office.user('ann'), [office.peer.user('tess')], 'order', 'x', '--report', 'delivery')
    first, _ = office.transferred()
    calendar.advance(2 * DAY)
    wait_for(lambda: overdue() == 2, 'both are overdue')
    assert re.search('2 messages. The oldest is .*, sent via “to paris”', mta.run('health')[1])
    office.peer.report(first)
    wait_for(lambda: overdue() == 1, 'one has come')
    with office.stopped_store() as store:
        store.execute('DELETE FROM track')
    mta.start()
    assert [overdue() for _ in range(5)] == [1] * 5
    mta.ctl(command, 'reports are overdue', '--comment', 'paris has it')
    mta.restart()
    assert [overdue() for _ in range(5)] == [0] * 5
    assert mta.events(20192)[0]['fields']['comment'] == 'paris has it'


@pytest.mark.parametrize('polling, overdue_at', [
    ({'collect': ['daily 06:00-22:00']}, (6, 5)),
    ({'collect': 'always', 'schedule': ['daily 08:00-23:10']}, (8, 5)),
    ({'collect': 'always', 'collect-interval': 7200}, (1, 35))], ids=['hours', 'schedule', 'interval'])
def test_a_report_is_not_overdue_before_the_next_poll(world, calendar, polling, overdue_at):
    """Neither partner has a route for its report. Rome is not polled, so its report shows when the
    overdue reports have been counted."""
    def overdue():
        calendar.advance(2)
        return sum(m['count'] for m in Api(mta).get('/v1/attention') if m['rule'] == 'report-overdue')

    london, paris, rome = Place('london'), Place('paris'), Place('rome')
    two_way = {'two-way-alternate': True}
    for partner in paris, rome:
        world.mta(partner, site(partner, [(london, {'address-spaces': ['C=JP'], **two_way})])).start()
    calendar.advance_to(23, 0)
    mta = world.mta(london, site(london, [(paris, {**two_way, **polling}), rome]),
                    prefix=[*calendar.prefix, 'TZ=UTC']).start()
    for partner in paris, rome:
        mta.send(london.user('ann'), [partner.user('bob')], 'order', 'x', '--report', 'delivery')
    mta.wait_idle()
    hour, minute = overdue_at
    calendar.advance_to(hour, minute - 4)
    assert wait_for(overdue, 'the report from rome is overdue') == 1
    calendar.advance(8 * MINUTE)
    wait_for(lambda: overdue() == 2, 'the report from paris is overdue too', every=0.2)


@pytest.mark.needs('minutes')
def test_more_overdue_reports_than_are_followed_at_once(office, calendar):
    def overdue():
        calendar.advance(MINUTE)
        return sum(m['count'] for m in api.get('/v1/attention')
                   if (m['rule'], m['level']) == ('report-overdue', 'late'))

    api = Api(office.start({office.here.server: {'collect-alarm': 0}}, prefix=calendar.prefix).mta)
    envelope = {'originator': office.user('ann'), 'content-type': 'unidentified',
                'recipients': [{'address': office.peer.user('tess'), 'report': 'delivery'}]}
    for _ in range(1400):
        api.post('/v1/messages', json.dumps(envelope).encode() + b'\ntext')
    sent = office.transferred()
    calendar.advance(120 * MINUTE)
    wait_for(lambda: overdue() >= 1000, 'many are overdue')
    for message in sent[1:]:
        office.peer.report(message)
    wait_for(lambda: overdue() == 1, 'the oldest is found behind the others')


def test_distress_outlasts_its_event(office, calendar):
    mta = office.start(prefix=calendar.prefix).mta
    mta.ctl('send', '--from', 'ann', '--to', 'bob', '--ats', 'SS', '--text', 'MAYDAY')
    expect(mta, 'A distress message has arrived')
    last = mta.ctl('events')[-1]['seq']
    office.arrive('ann')
    wait_for(lambda: mta.ctl('events')[-1]['seq'] > last, 'a later event is stored')
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as store, store:  # as expiry would
        store.execute('DELETE FROM events WHERE seq <= ?', [last])
    calendar.advance(61 * MINUTE)
    expect(mta, 'A distress message was never acknowledged')
    mta.restart()
    mta.ctl('dismiss', 'never acknowledged')
    assert verdict(mta) is None


def test_many_mailboxes_leave_room_in_the_list(office, calendar):
    users = [f'u{n}' for n in range(70)]
    mta = office.start(users=users, prefix=calendar.prefix).mta
    office.peer.send([office.user(user) for user in users])
    calendar.elapse(4 * DAY + MINUTE)
    wait_for(lambda: verdict(mta), 'they are late')
    assert Api(mta).get('/v1/status')['verdict']['matters']['late'] == 50
