# SPDX-License-Identifier: Apache-2.0
"""The bounce rows of the fault matrix. Each fault sends one notification that names the place and the
reason, and one more when mail passes again. Typos and spam send none."""
import contextlib
import csv
import datetime
import json

import pytest

from harness import apdu
from harness.api import Api
from harness.crossing import letter
from harness.gateway import DOMAIN, gateway_address, gateway_dn
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.received import DELIVERED
from harness.site import Place, connector
from harness.tester import Tester
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

MINUTE, HOUR, DAY = 60, 3600, 86400
NOTIFIED = 20193
UNKNOWN_ADDRESS, TOO_LONG = (1, 0), (1, 7)


def bounce_alerts(mta):
    return [a for a in Api(mta).get('/v1/attention') if 'bounces' in a['rule'] and a['level'] != 'solved']


class Site:
    """london, with the partners paris and rome. paris bounces mail with self.outcome, if that is set."""

    def __init__(self, office, hook, rome):
        self.office, self.hook, self.paris, self.rome, here = office, hook, office.peer, rome, office.here
        self.calendar = Calendar(office.world.directory / 'calendar')
        objects = {here.connector(rome.place): connector(here, rome.place),
                   office.mailbox('ann'): {'access': 'none'}}
        self.mta = office.start(objects, prefix=[*self.calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']).mta
        self.mta.stop()
        notify_by(self.mta, webhook=hook.url).start()
        self.outcome = None
        self.level, self.changes = 'ok', 0

    def wait(self, seconds):
        for step in 2, *[seconds / 4] * 4:
            self.wait_notified()
            self.calendar.advance(step)
            self.mta.look('/v1/status')  # This wakes the event loop, which then runs its timers.
            wait_for(lambda: all(a['state'] == 'open' for a in self.mta.look('/v1/associations')), 'rest')

    def wait_notified(self):
        """After a change of health, the clock moves in short steps until the change has been notified."""
        level = self.mta.look('/v1/status')['verdict']['level']
        if level != self.level:
            self.level, self.changes = level, self.changes + 1
            wait_for(lambda: self.calendar.advance(3) or len(self.mta.events(NOTIFIED)) >= self.changes,
                     'the notification')

    def answer(self):
        for mail in self.office.transferred():
            if self.outcome and mail.kind == apdu.MESSAGE:
                self.paris.report(mail, self.outcome)
        self.mta.wait_idle()

    def inbound(self, user='ann'):
        self.office.arrive(user, content=bytes(2000))
        self.answer()

    def outbound(self):
        self.mta.send(self.office.user('ann'), [self.paris.user('tess')], 'order', 'x' * 2000)
        self.answer()

    def relayed(self):
        self.rome.send([self.paris.user('tess')])
        self.answer()

    def relayed_among_good_mail(self):
        for _ in range(2):
            self.mta.send(self.office.user('ann'), [self.paris.user('tess')])
        self.office.transferred()
        self.relayed()

    @contextlib.contextmanager
    def setting(self, name, attribute, value):
        self.mta.ctl('set', name, f'{attribute}={value}')
        yield
        self.mta.ctl('set', name, f'{attribute}=')

    @contextlib.contextmanager
    def bouncing(self, outcome=UNKNOWN_ADDRESS):
        self.outcome = outcome
        yield
        self.outcome = None


@pytest.fixture
def s(office):
    rome = Tester(Place('rome'), office.here)
    with Webhook() as hook, contextlib.closing(rome.server):
        yield Site(office, hook, rome)


# The mail, the fault, and the place and the reason that the notification must name.
FAULTS = {
    'typo in originators': (Site.inbound, lambda s: s.setting('to paris', 'originators', 'P=X; A= ; C=FR'),
                            'from paris', 'not allowed to use this originator'),
    'disabled mailbox': (Site.inbound, lambda s: s.setting('ann', 'enabled', 'false'),
                         'from paris', 'the mailbox is disabled'),
    'full mailbox': (Site.inbound, lambda s: s.setting('ann', 'quota', 1), 'mailbox ann', 'is full'),
    'full mailbox of an agent': (lambda s: s.inbound('bob'), lambda s: s.setting('bob', 'quota', 1),
                                 'mailbox bob', 'full'),
    'size limit of a mailbox': (Site.inbound, lambda s: s.setting('ann', 'message-size-limit', 1),
                                'mailbox ann', 'too large'),
    'size limit of a connector': (Site.outbound, lambda s: s.setting('to paris', 'message-size-limit', 1),
                                  'to paris', 'too large'),
    'the partner bounces': (Site.outbound, Site.bouncing, 'to paris', 'address is unknown'),
    'the partner bounces relayed mail': (Site.relayed, Site.bouncing, 'to paris', 'address is unknown'),
    'the partner bounces one sender': (Site.relayed_among_good_mail, Site.bouncing,
                                       'from rome', 'address is unknown'),
}


@pytest.mark.parametrize('fault', FAULTS)
def test_a_fault_notifies_once(s, fault):
    mail, cause, place, reason = FAULTS[fault]
    s.relayed()
    mail(s)
    with cause(s):
        for _ in range(5):
            s.wait(HOUR)
            mail(s)
        fifth_ms = s.calendar.now() * 1000
        s.wait(MINUTE)
        [sent] = s.hook.wait(1)
        assert (sent['severity'], sent['count']) == ('warning', 1) and sent['time-ms'] < fifth_ms + 120_000
        assert place in sent['subject'] and reason in sent['text']
        for _ in range(2):
            mail(s)
            s.wait(HOUR)
        assert s.mta.run('health')[0] == 1
        assert 'mailbox' in place or 'Mail is flowing on 1 of 2 connectors' in s.mta.run('health')[1]
        bouncing = [word for c in Api(s.mta).get('/v1/connectors')
                    for direction, word in (('in', 'from'), ('out', 'to'))
                    if c['condition'][direction]['word'] == 'bouncing']
        assert bouncing == [word for word in ('from', 'to') if f'Mail {word} ' in sent['subject']]
        rows = [a for a in Api(s.mta).get('/v1/attention') if 'part-of' not in a and a['level'] != 'solved']
        assert len(rows) == 1, [row['summary'] for row in rows]
    s.wait(HOUR)
    assert len(s.hook.taken) == 1  # Nothing shows yet that the fix works.
    for _ in range(3):
        mail(s)
    s.wait(10 * MINUTE)
    wait_for(lambda: s.wait(20) or s.hook.taken[-1]['state'] == 'ended', 'the resolution')
    s.wait(HOUR)
    assert len(s.hook.taken) == 2 and s.mta.run('health')[0] == 0


def missing_routes(mta):
    return [a['headline'] for a in Api(mta).get('/v1/attention')
            if a['rule'] == 'no-route' and a['level'] != 'solved']


@pytest.mark.parametrize('mail', [Site.outbound, Site.relayed])
def test_a_mistyped_address_space_notifies_once(s, mail):
    [space] = s.mta.ctl('show', 'to paris')['address-spaces']
    s.mta.ctl('set', 'to paris', 'address-spaces=P=TYPO; A= ; C=FR')
    for n in range(12):
        assert len(missing_routes(s.mta)) == (n >= 5)
        mail(s)
        s.wait(HOUR)
        if n in (2, 8):
            s.mta.restart()
    [sent] = s.hook.wait(1)
    assert (sent['severity'], sent['count']) == ('warning', 1)
    assert 'PARIS' in sent['subject'].upper() and '5 messages had no route' in sent['text']
    rows = [a for a in Api(s.mta).get('/v1/attention') if 'part-of' not in a and a['level'] != 'solved']
    assert [(row['rule'], row['count']) for row in rows] == [('no-route', 12)]
    s.mta.ctl('set', 'to paris', f'address-spaces={space["space"]}')
    wait_for(lambda: s.wait(20) or s.hook.taken[-1]['state'] == 'ended', 'the resolution')
    s.wait(HOUR)
    assert len(s.hook.taken) == 2 and s.mta.run('health')[0] == 0


def test_each_destination_without_a_route_has_its_own_alert(s):
    def send():
        s.rome.send([f'/S=x/PRMD={domain}/ADMD= /C=JP/' for domain in ('KOBE', 'NARA', 'kobe')])
        s.mta.wait_idle()

    for _ in range(5):
        send()
    assert len(missing_routes(s.mta)) == 2
    s.mta.ctl('dismiss', 'Mail for P=NARA')
    s.mta.restart()
    send()
    assert [h.upper() for h in missing_routes(s.mta)] == ['MAIL FOR P=KOBE; A= ; C=JP IS BOUNCING']


def rules_of_rows(mta):
    return sorted(a['rule'] for a in Api(mta).get('/v1/attention')
                  if 'part-of' not in a and a['level'] != 'solved')


@pytest.mark.parametrize('destination, rule', [('O=o{}/PRMD=KOBE', 'no-route'), ('PRMD=P{}', 'bounces-in')])
def test_a_missing_route_to_several_organizations_is_one_fault(s, destination, rule):
    for n in range(18):
        s.rome.send([f'/S=x/{destination.format(n % 3)}/ADMD= /C=JP/'])
        s.mta.wait_idle()
    s.wait(HOUR)
    assert missing_routes(s.mta) and rules_of_rows(s.mta) == [rule]
    assert [sent['count'] for sent in s.hook.wait(1)] == [1]


@pytest.mark.parametrize('is_route_first', [True, False])
def test_a_missing_route_and_other_bounces_do_not_hide_each_other(s, is_route_first):
    unrouted, unknown = '/S=x/PRMD=KOBE/ADMD= /C=JP/', s.office.user('nobody')
    for recipient in [unrouted if is_route_first else unknown] * 5 + [unrouted, unknown] * 6:
        s.rome.send([recipient])
        s.mta.wait_idle()
    assert rules_of_rows(s.mta) == ['bounces-in', 'no-route']


def test_typos_are_no_missing_route(s):
    def send(*recipients):
        s.mta.send(s.office.user('ann'), recipients)

    s.mta.ctl('set', s.office.here.server, 'share-address-space=true')
    send(*(f'S=u{n}; P=GONE{n % 2}; A= ; C=JP' for n in range(20)))
    for n in range(6):
        send(s.office.user('nobody'), f'S=x; P=TYPO{n}; A= ; C=JP')
    for _ in range(6):
        send('S=x; P=HABIT; A= ; C=JP')
        s.wait(DAY)
    assert not missing_routes(s.mta) and not s.hook.taken


def test_the_figures_are_dated_because_later_deliveries_do_not_change_them(s):
    def figures():
        [alert] = bounce_alerts(s.mta)
        counts, _, rest = alert['text'].partition(' deliveries failed, as of ')
        return counts, datetime.datetime.strptime(rest.partition('.')[0], '%Y-%m-%dT%H:%M:%S%z').timestamp()

    before = int(s.calendar.now())
    with s.bouncing(UNKNOWN_ADDRESS):
        for _ in range(5):
            s.outbound()
    counts, counted = figures()
    assert counts == '5 of the last 5' and before <= counted <= s.calendar.now()
    s.wait(MINUTE)
    s.outbound()
    assert figures() == (counts, counted)
    with s.bouncing(UNKNOWN_ADDRESS):
        s.outbound()
    counts, recounted = figures()
    assert counts == '6 of the last 7' and recounted >= counted + MINUTE


def test_the_most_common_reason_and_the_statistics(same_day, s):
    for outcome in DELIVERED, TOO_LONG, *[UNKNOWN_ADDRESS] * 3, TOO_LONG:
        with s.bouncing(outcome):
            s.outbound()
    [alert] = bounce_alerts(s.mta)
    assert alert['text'].startswith('5 of the last 6 ') and 'address is unknown' in alert['text']
    assert s.mta.run('track', '--filter', alert['offers'][0]['with'])[0] == 0
    assert b'name="to paris"} 5' in Api(s.mta).get('/metrics').split(b'TYPE x400d_connector_bounced')[1][:600]
    s.inbound('nobody')
    with s.setting('to paris', 'message-size-limit', 1):
        s.outbound()
    paris, _ = csv.DictReader(s.mta.restart().run('traffic', '--csv')[1].splitlines())
    assert (paris['bounced'], paris['returned'], paris['rejected']) == ('5', '1', '1')


def test_the_alert_survives_a_restart_and_a_rename_until_it_is_dismissed(s):
    for _ in range(5):
        s.inbound('nobody')
    s.mta.ctl('rename', 'to paris', 'to France')
    s.mta.restart()
    s.wait(2 * DAY)
    assert [a['headline'] for a in bounce_alerts(s.mta)] == ['Mail from France is bouncing']
    condition = s.mta.ctl('connector', 'show', 'to France')['condition']
    assert (condition['tone'], condition['word'], condition['in']['word']) == ('warn', 'look', 'bouncing')
    for _ in range(5):
        s.inbound('nobody')
    s.mta.ctl('dismiss', 'is bouncing')
    s.inbound('nobody')
    assert not bounce_alerts(s.mta)


def test_typos_and_an_outdated_circular_are_no_fault(s):
    for user in ['ann', 'ann', 'anne'] * 6:
        s.inbound(user)
        s.wait(10 * MINUTE)
    s.rome.send([s.office.user(f'left{n}') for n in range(20)])
    outcomes = {s.paris.user(f'u{n}'): DELIVERED if n else UNKNOWN_ADDRESS for n in range(4)}
    for _ in range(6):
        s.mta.send(s.office.user('ann'), outcomes)
        with s.bouncing(outcomes):
            s.answer()
    assert not bounce_alerts(s.mta) and not s.hook.taken


def test_internet_spam_is_no_fault_but_a_full_mailbox_is(same_day, crossing):
    x = crossing()
    x.mta.ctl('set', 'ann', 'message-size-limit=1')
    for n in range(6):
        x.post(letter(f'spam {n}', b'buy now\r\n' * 300), ['ann', f'guess{n}'])
    assert Api(x.mta).get('/v1/traffic')['partners'][0]['rejected'] >= 6 and not bounce_alerts(x.mta)
    x.mta.ctl('set', 'bob', 'quota=1')
    for n in range(4):
        x.post(letter(f'order {n}'), ['bob'])
    [alert] = wait_for(lambda: bounce_alerts(x.mta), 'the gateway reports its refusals')
    assert alert['headline'] == 'Mail for the mailbox bob is bouncing'


def test_events_of_one_partner_stay_out_of_the_alert_of_another(s):
    for _ in range(5):
        s.inbound('nobody')
    with s.setting('to rome', 'originators', 'P=X; A= ; C=FR'):
        s.relayed()
    [events] = wait_for(lambda: [a for a in Api(s.mta).get('/v1/attention') if a['id'].endswith('to rome')],
                        'the event is counted')
    assert bounce_alerts(s.mta) and 'part-of' not in events


@pytest.mark.parametrize('limit', ['quota', 'message-size-limit'])
def test_acknowledged_unread_mail_does_not_hide_bounces(s, limit):
    s.mta.ctl('set', 'bob', 'collect-alarm=10')
    s.inbound('bob')
    wait_for(lambda: s.wait(HOUR / 4) or s.hook.taken, 'the unread mail is notified')
    s.mta.ctl('acknowledge', 'not being collected')
    with s.setting('bob', limit, 1):
        for _ in range(5):
            s.mta.send(s.office.user('ann'), [s.office.user('bob')], 'order', 'x' * 2000)
        s.wait(HOUR)
        _, second = s.hook.wait(2)
    assert second['state'] == 'open' and 'bouncing' in second['text']


def test_ordinary_bounces_need_no_acknowledgement(s):
    s.inbound('nobody')
    s.rome.send([s.office.user('typo')])
    wait_for(lambda: s.mta.ctl('status')['unacknowledged'].get('bounces') == 6, 'the events are counted')
    assert not Api(s.mta).get('/v1/attention')


def test_relayed_internet_mail_does_not_hide_bounces(same_day, s, tmp_path):
    here = s.office.here
    gateway = {'domain': DOMAIN, 'or-address': gateway_address(here),
               'connector': here.connector(s.rome.place)}
    (tmp_path / 'gateway.json').write_text(json.dumps({'objects': {gateway_dn(here): gateway}}))
    s.mta.ctl('apply', tmp_path / 'gateway.json')
    with s.bouncing():
        for _ in range(6):
            s.relayed()
        assert Api(s.mta).get('/v1/traffic')['partners'][0]['bounced'] == 6 and not bounce_alerts(s.mta)
        for _ in range(5):
            s.outbound()
    [alert] = bounce_alerts(s.mta)
    assert alert['text'].startswith('5 of the last 5 ')


def test_each_partner_with_overdue_reports_is_notified_once(s):
    def send_to(partner):
        s.mta.send(s.office.user('ann'), [partner.user('tess')], 'order', 'x', '--report', 'delivery')
        s.mta.wait_idle()
        return partner.take()[0]

    def is_notified(name):
        s.calendar.advance(3)
        s.mta.look('/v1/status')
        return any(name in sent['text'] for sent in s.hook.taken)

    first = send_to(s.paris)
    s.calendar.advance(2 * DAY)
    wait_for(lambda: is_notified('to paris'), 'the notification about paris')
    send_to(s.rome)
    s.paris.report(first)
    s.calendar.advance(2 * DAY)
    wait_for(lambda: is_notified('to rome'), 'the notification about rome')
    assert [sent['state'] for sent in s.hook.taken].count('open') == 2


def test_an_overdue_report_is_shown_among_more_recipients_than_are_listed(s):
    """All recipients have the outcome "sent", but only the last one has waited for half an hour."""
    recipients = [*(s.paris.user(f'u{n}') for n in range(1010)), s.rome.user('tess')]
    s.mta.ctl('connector', 'pause', 'to paris')
    s.mta.send(s.office.user('ann'), recipients, 'order', 'x', '--report', 'delivery')
    wait_for(lambda: s.mta.tracked('--filter', 'outcome:sent'), 'the transfer to rome')
    s.calendar.advance(20 * MINUTE)
    s.mta.ctl('connector', 'resume', 'to paris')
    s.mta.wait_idle()
    s.calendar.advance(11 * MINUTE)
    [message] = s.mta.ctl('track', '--filter', 'from:ann')['messages']
    assert {r['outcome'] for r in message['recipients']} == {'sent'}
    assert ['overdue-ms' in r for r in message['recipients']] == [False] * 999 + [True]
