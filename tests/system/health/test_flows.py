# SPDX-License-Identifier: Apache-2.0
"""Health follows the flows of connectors and mailboxes: each way in and out is crossed with each fault.
The daemons' calendar is moved on, so that no test waits for an age."""
import contextlib
import json
import socket
import sqlite3
import ssl

import pytest

from harness.api import Api
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.office import refusal
from harness.p1client import P1Error
from harness.pki import AUTHORITY, Certificate, context
from harness.secured import assign
from harness.site import Place, free_port, fresh_address, site
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

MINUTE, DAY = 60, 86400
STOPPED, SHUT_OUT = 'Mail to paris is stopped', 'Mail from london cannot come in'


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


class Pair:
    """london calls paris over TLS. Each fault is a context, whose end is the cure."""

    def __init__(self, world, calendar):
        self.here, self.there = Place('london'), Place('paris')
        self.ca = Certificate(world.directory, 'root', AUTHORITY)
        self.certificates = {p.name: self.ca.issue(p.name).attributes() for p in (self.here, self.there)}
        self.london, self.paris = (
            world.mta(own, site(own, [other], server={'bind-failures': 0}, tls='required',
                                stack={'tls': 'optional', **self.certificates[own.name]}),
                      prefix=calendar.prefix)
            for own, other in ((self.here, self.there), (self.there, self.here)))
        self.out, self.back = self.here.connector(self.there), self.there.connector(self.here)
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

    def setting(self, mta, dn, name, wrong, right):
        return self.changed(mta, dn, {name: wrong}, {name: right})

    @contextlib.contextmanager
    def without_tls(self):
        assign(self.paris.start(), self.back, tls='outgoing')
        assign(self.paris, self.there.stack, tls='off')
        yield
        assign(self.paris, self.there.stack, tls='optional')

    @contextlib.contextmanager
    def expired(self, calendar):
        assign(self.london, self.here.stack, **self.ca.issue('london', days=(-1, 2)).attributes())
        self.paris.start()
        calendar.advance(3 * DAY)
        # The older alarm comes first, so the leap must be noticed before a call fails.
        expect(self.london, 'A certificate of “TCP” has ended')
        yield
        assign(self.london, self.here.stack, **self.ca.issue('london').attributes())


# The fault, what the sender says, and what the receiver says. A call that never arrives, it cannot see.
BETWEEN_MTAS = {
    'stopped': (lambda p, _: p.away('stop'), STOPPED, None),
    'killed': (lambda p, _: p.away('kill'), STOPPED, None),
    'never started': (lambda p, _: p.away(), STOPPED, None),
    'full disk': (lambda p, _: p.setting(p.paris, p.there.server, 'minimum-free-disk', 1000000, 1),
                  'Mail to paris is not taken', 'The store takes no mail'),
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
    'unexpected TLS': (lambda p, _: p.without_tls(), STOPPED, SHUT_OUT),
    'expired certificate': (Pair.expired, 'A certificate of “TCP” has ended', SHUT_OUT),
}


@pytest.mark.parametrize('fault', BETWEEN_MTAS)
def test_between_mtas(world, calendar, fault):
    pair, (cause, sender_says, receiver_says) = Pair(world, calendar), BETWEEN_MTAS[fault]
    with cause(pair, calendar):
        pair.london.send(pair.here.user('ann'), [pair.there.user('bob')])
        expect(pair.london, sender_says)
        calendar.advance(MINUTE)
        if receiver_says:
            expect(pair.paris, receiver_says)
    pair.paris.wait_messages('bob', 1)
    expect(pair.london, None)
    expect(pair.paris, None)


def call_in_vain(office, name='paris', password='old', **options):
    with pytest.raises((P1Error, OSError)), office.peer.client(**options) as client:
        client.bind(name, password)


def test_a_partner_that_is_shut_out_is_seen_everywhere_until_it_gets_in(office, calendar):
    mta = office.start({office.here.stack: {'t-selector': 'EX1'}}, prefix=calendar.prefix).mta
    words = 'Mail from paris cannot come in'
    mta.stop()
    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).start()
        call_in_vain(office, tsel=b'EX2')
        calendar.advance(MINUTE)
        assert hook.wait(1)[0]['subject'] == f'london, warning: {words}'
        code, said, _ = mta.run('health')
        assert code == 1 and said.startswith(f'X400 WARNING - {words}. No connector passes mail.')
        assert f'a call from {office.peer.place.address} is refused: it is for a selector' in said
        [row] = Api(mta).get('/v1/connectors')
        assert row['condition']['tone'] == 'bad' and words in row['condition']['text']
        assert row['flows']['in']['failures'] == 1
        assert words in mta.run('connector', 'list')[1]
        assert b'x400d_rule_matters{rule="cannot-receive"} 1' in Api(mta).get('/metrics')

        mta.ctl('events', 'ack', '4293')
        mta.kill()
        calendar.advance(2 * DAY)
        assert verdict(mta.start()) == words
        with office.peer.client(tsel=b'EX1') as client:
            client.bind('paris', office.peer.place.password)
            client.release()
        assert verdict(mta) is None and hook.wait(2)[1]['state'] == 'ended'


def test_transfers_that_break_are_not_hidden_by_good_binds(office):
    mta = office.start().mta
    for _ in range(3):
        with office.peer.client(checkpoint=1) as client:
            client.bind('paris', office.peer.place.password)
            client.transfer(office.peer.message([office.user('ann')], content=bytes(9000)), segments=1)
    expect(mta, 'Mail from paris cannot come in')
    call_in_vain(office)
    with office.peer.client() as client:
        client.bind('paris', office.peer.place.password)
        client.release()
    mta.ctl('rename', 'to paris', 'to France')
    assert verdict(mta) == 'Mail from France cannot come in'
    office.arrive('ann')
    assert verdict(mta) is None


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
    calendar.advance(13 * 60 * MINUTE)
    call_in_vain(office, tls=ssl._create_unverified_context())
    assert verdict(mta) is None


def test_a_dead_peer_is_not_forgotten_with_its_mail(world, calendar):
    pair = Pair(world, calendar)
    london = pair.london
    london.send(pair.here.user('ann'), [pair.there.user('bob')])
    expect(london, STOPPED)
    assert london.run('dismiss', 'paris')[0] == 1
    london.stop()
    with socket.create_server((pair.there.address, pair.there.port)):  # The first call will hang.
        assert verdict(london.start()) == STOPPED
    london.ctl('queue', 'delete', london.queue()[0]['id'])
    calendar.advance(MINUTE)
    expect(london, 'Mail to paris cannot go out')
    pair.paris.start()
    wait_for(lambda: calendar.advance(1) or verdict(london) is None, 'london has called by itself')


def test_late_mail_is_not_solved_by_a_worse_fault(world, calendar):
    pair = Pair(world, calendar)
    assign(pair.london, pair.out, schedule='remote-initiated', two_way_alternate='true')
    pair.london.send(pair.here.user('ann'), [pair.there.user('bob')])
    calendar.advance(31 * MINUTE)
    expect(pair.london, 'Mail to paris is late')
    assign(pair.london, pair.out, schedule='always')
    expect(pair.london, STOPPED)
    assert open_rules(pair.london) == {'cannot-open', 'late-normal'}


@pytest.mark.parametrize('protocol', ['p3', 'p7'])
def test_an_agent_with_a_wrong_password(office, calendar, protocol):
    mta, bind = office.start(prefix=calendar.prefix).mta, getattr(office, protocol)
    words = 'The agent of the mailbox ann is refused'
    bind('ann').close()
    mta.restart()
    for cure in lambda: bind('ann'), lambda: mta.ctl('dismiss', 'mailbox ann'):
        refusal(bind, 'ann', password='old')
        calendar.advance(MINUTE)
        assert verdict(mta) == words
        cure()
        assert verdict(mta) is None


def test_an_agent_that_tls_shuts_out(office, calendar, tmp_path):
    mta, ca = office.start(prefix=calendar.prefix).mta, Certificate(tmp_path, 'root', AUTHORITY)
    office.p7('ann').close()
    office.change(office.stack, {'tls': 'required', **ca.issue('london').attributes()})
    for _ in range(3):
        assert verdict(mta) is None
        calendar.advance(15)
        with pytest.raises((P1Error, OSError)):
            office.p7('ann')
    expect(mta, 'The agent of the mailbox ann is refused')
    office.p7('ann', tls=context(None, ca))
    assert verdict(mta) is None


def test_nobody_collects(office, calendar):
    """To x400d an agent looks the same whether it is stopped, killed, never started, calls a wrong port or
    distrusts the certificate. One with a full disk binds, and takes nothing."""
    users = {'never': {}, 'gone': {}, 'full': {}, 'quick': {'access': 'none', 'collect-alarm': 5},
             'exempt': {'collect-alarm': 0}, 'person': {'access': 'none'}}
    mta = office.start({office.mailbox(u): a for u, a in users.items()}, users, prefix=calendar.prefix).mta
    office.p3('gone').close()
    full = office.p7('full')
    office.peer.send([office.user(user) for user in users])

    def late():
        return {m['object'].rsplit('=', 1)[1] for m in Api(mta).get('/v1/attention') if m['level'] == 'late'}

    calendar.advance(6 * MINUTE)
    expect(mta, 'Mail lies uncollected in the mailbox quick')
    assert late() == {'quick'}
    calendar.advance(DAY)
    wait_for(lambda: late() == {'never', 'gone', 'full', 'quick'}, 'a day is too long')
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
    expect(mta, 'Mail lies uncollected in the mailbox ann')
    assert 'It returns new mail, and has been full for' in mta.run('health')[1]
    office.p3('ann').take()
    expect(mta, None)


def test_an_overdue_report_lasts_until_it_comes_or_is_dismissed(office, calendar):
    mta = office.start({office.here.server: {'collect-alarm': 0}}, prefix=calendar.prefix).mta

    def overdue():
        calendar.advance(MINUTE)
        return sum(m['count'] for m in Api(mta).get('/v1/attention') if m['level'] == 'late')

    for _ in range(2):
        mta.send(office.user('ann'), [office.peer.user('tess')], 'order', 'x', '--report', 'delivery')
    first, _ = office.transferred()
    calendar.advance(2 * DAY)
    wait_for(lambda: overdue() == 2, 'both are overdue')
    office.peer.report(first)
    wait_for(lambda: overdue() == 1, 'one has come')
    with office.stopped_store() as store:
        store.execute('DELETE FROM track')
    mta.start()
    assert [overdue() for _ in range(5)] == [1] * 5
    mta.ctl('dismiss', 'reports are overdue', '--comment', 'paris has it')
    mta.restart()
    assert [overdue() for _ in range(5)] == [0] * 5
    assert mta.events(20192)[0]['fields']['comment'] == 'paris has it'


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
    calendar.advance(DAY + MINUTE)
    wait_for(lambda: verdict(mta), 'they are late')
    assert Api(mta).get('/v1/status')['verdict']['matters']['late'] == 50
