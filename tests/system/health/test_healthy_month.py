# SPDX-License-Identifier: Apache-2.0
"""A healthy site with ordinary habits sends no notification. The clock is moved through a diary, and all
alert and retry settings have their defaults. The same diary with stricter settings must notify."""
import collections
import contextlib
import heapq
import itertools
import json
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import apdu, unix_http
from harness.api import Api
from harness.mta import HANGS, wait_for
from harness.notified import Webhook, notify_by
from harness.office import refusal
from harness.p1server import P1Server
from harness.received import DELIVERED
from harness.site import QUICK, Place, connector, fresh_address, site
from harness.tester import Tester
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('connections fail on purpose')

MINUTE, HOUR, DAY = 60, 3600, 86400
MONDAY, TUESDAY, WEDNESDAY, THURSDAY, FRIDAY, SATURDAY, SUNDAY = EVERY_DAY = range(7)
WORKDAYS = range(5)
DEFAULT_TIMERS = dict.fromkeys(QUICK)
UNKNOWN_ADDRESS = (1, 0)
NOTIFY_TIMEOUT = 20
DIARY = []


def at(days, *times):
    """Enters a habit in the diary. It may yield a number of seconds to let that time pass."""
    def enter(habit):
        DIARY.extend((day, int(t[:2]) * HOUR + int(t[3:]) * MINUTE, habit) for day in days for t in times)
        return habit
    return enter


class Site:
    """Paris is always open, Rome has office hours, Berne is restarted at night, and Oslo connects only to
    collect its mail. Ann is a person with a P7 client, and edi is a program that polls its mailbox."""

    def __init__(self, office, hook, settings):
        self.office, self.hook, here = office, hook, office.here
        self.calendar = Calendar(office.world.directory / 'calendar')
        self.calendar.advance_to(0, 0)
        self.calendar.advance((THURSDAY - time.gmtime(self.calendar.now()).tm_wday) % 7 * DAY)
        prefix = [*self.calendar.prefix, 'CLOCK_SHIFT_UPTIME=1', 'TZ=UTC']
        self.paris = office.peer
        self.rome, self.berne = (Tester(Place(name), here) for name in ('rome', 'berne'))
        oslo, two_way = Place('oslo'), {'two-way-alternate': True}
        partners = [(self.rome.place, {'schedule': ['mon-fri 08:00-18:00']}), (self.berne.place, {}),
                    (oslo, {'schedule': 'remote-initiated', **two_way})]
        objects = {here.connector(p): connector(here, p, **DEFAULT_TIMERS, **more) for p, more in partners}
        self.mta = office.start({**objects, here.server: settings}, ('ann', 'edi'), prefix=prefix,
                                debug=False).mta
        self.api = Api(self.mta)
        office.change(here.connector(self.paris.place), DEFAULT_TIMERS)
        self.mta.stop()
        notify_by(self.mta, webhook=hook.url).start()
        # Oslo also keeps its reports until it connects.
        self.oslo = office.world.mta(oslo, site(oslo, [here], schedule='remote-initiated', **two_way),
                                     prefix=prefix, debug=False).start()
        self.sent = self.arrived = self.samples = 0
        self.not_ok = collections.Counter()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for partner in self.rome, self.berne:
            with contextlib.suppress(OSError):  # A test may fail while the partner is down.
                partner.server.close()

    def send(self, sender, *addresses, report='non-delivery'):
        envelope = {'originator': self.office.user(sender), 'content-type': 'unidentified',
                    'recipients': [{'address': address, 'report': report} for address in addresses]}
        answer = unix_http.exchange(self.mta.socket, 'POST', '/v1/messages',
                                    json.dumps(envelope).encode() + b'\ntext', {}, HANGS)
        assert answer.status < 300, answer.body
        self.sent += 1

    def empty_mailbox(self, user):
        with self.office.p7(user) as agent:
            if numbers := agent.numbers():
                agent.delete(*numbers)
            agent.release()

    def answer_mail(self):
        """The partners confirm orders, and bounce the addresses that they do not know."""
        for partner in self.paris, self.rome, self.berne:
            for mail in partner.take():
                if mail.kind != apdu.MESSAGE:
                    continue
                self.arrived += 1
                outcomes = {r.address: UNKNOWN_ADDRESS if 'unknown' in r.address else DELIVERED
                            for r in mail.recipients}
                if UNKNOWN_ADDRESS in outcomes.values() or partner.user('orders') in outcomes:
                    partner.report(mail, outcomes)

    def is_at_rest(self):
        """A jump of the clock in the middle of an exchange would look like a timeout."""
        self.oslo.look('/v1/associations')
        self.mta.look('/v1/associations')  # A request wakes the event loop, which then runs its timers.
        queued = {c['connector'] for c in self.mta.look('/v1/connectors') if c['queued']}
        return all(a['state'] == 'open' and a['connector'] not in queued
                   for a in self.mta.look('/v1/associations'))

    def step(self, seconds):
        wait_for(self.is_at_rest, 'the transfers end', every=0.002)
        self.answer_mail()
        verdict = self.mta.look('/v1/status')['verdict']
        self.samples += 1
        if verdict['level'] != 'ok':
            self.not_ok[verdict['text']] += 1
        self.calendar.advance(seconds)

    def live(self, days):
        """The steps are short after each action, so that a brief alert has time to notify."""
        def run(habit):
            yield from habit(self) or ()

        midnight, order = self.calendar.now() // DAY * DAY, itertools.count()
        due = sorted((midnight + day * DAY + second, next(order), run(habit)) for day in range(days)
                     for weekday, second, habit in DIARY if weekday == (THURSDAY + day) % 7)
        while due and due[0][0] < midnight + days * DAY:
            instant, _, action = heapq.heappop(due)
            steps = itertools.chain([10, 40, 40, 90, 120, 300, 600], itertools.repeat(30 * MINUTE))
            while (left := instant - self.calendar.now()) > 0:
                self.step(min(left, next(steps)))
            if pause := next(action, None):
                heapq.heappush(due, (self.calendar.now() + pause, next(order), action))

    def notifications(self):
        return [f'{time.strftime("%a %H:%M", time.gmtime(n["time-ms"] / 1000))} {n["text"]}'
                for n in self.hook.taken]


# ---- the daily routine --------------------------------------------------------------------------

@at(EVERY_DAY, '01:00')
def backup(s):
    s.api.get('/v1/backup')


@at(EVERY_DAY, '06:00', '22:00')
def the_program_polls(s):
    s.empty_mailbox('edi')


@at(WORKDAYS, '09:00', '16:00')
def office_work(s):
    s.empty_mailbox('ann')
    for partner in s.paris, s.rome, s.berne:
        s.send('ann', partner.user('tess'))
        partner.send([s.office.user('edi')])


# ---- the habits ---------------------------------------------------------------------------------

@at(EVERY_DAY, '06:00')
def a_partner_collects_once_a_day(s):
    s.oslo.ctl('connector', 'open', 'to london')
    wait_for(lambda: not any(c['queued'] for c in s.mta.look('/v1/connectors') if 'oslo' in c['connector']),
             'oslo collects')
    s.oslo.wait_idle()
    yield 3 * HOUR
    s.send('ann', s.oslo.place.user('bob'))


@at(WORKDAYS, '19:00')
def evening_mail_waits_for_office_hours(s):
    s.send('ann', s.rome.user('tess'))


@at(EVERY_DAY, '03:00')
def a_partner_restarts_at_night(s):
    s.berne.server.close()
    s.send('edi', s.berne.user('tess'))
    yield 3 * MINUTE
    s.berne.server = P1Server(s.berne.place, s.berne.received.append)


@at([FRIDAY], '16:30')
def mail_is_unread_over_the_weekend(s):
    s.office.arrive('ann')


@at([FRIDAY], '17:00')
def a_password_is_mistyped_before_the_weekend(s):
    refusal(s.office.p7, 'ann', password='sercet')


@at(WORKDAYS, '19:00')
def orders_ask_for_delivery_reports_out_of_hours(s):
    for address in s.paris.user('orders'), s.rome.user('orders'), s.oslo.place.user('bob'):
        s.send('edi', address, report='delivery')


@at(WORKDAYS, '11:00')
def addresses_are_mistyped_or_outdated(s):
    s.send('ann', s.paris.user('unknown'))
    s.office.arrive('anne')
    s.send('ann', *(s.berne.user(f'{"unknown" if n < 6 else "reader"}{n}') for n in range(30)))


@at([FRIDAY], '16:00')
def a_partner_announces_maintenance(s):
    s.mta.ctl('connector', 'pause', 'to paris', '--from', '+16h', '--until', '+22h')
    yield 16 * HOUR + 5 * MINUTE
    s.paris.server.close()
    s.send('edi', s.paris.user('tess'))
    yield 5 * HOUR
    s.paris.server = P1Server(s.paris.place, s.paris.received.append)


@at([SUNDAY], '04:00')
def the_server_is_patched_and_rebooted(s):
    s.mta.stop()
    s.calendar.advance(5 * MINUTE)
    s.mta.start()


@at([MONDAY], '22:00')
def an_invoice_run_waits_for_the_morning(s):
    for _ in range(1100):
        s.send('edi', s.rome.user('accounts'))


@at([SATURDAY, TUESDAY], '20:00')
def the_network_is_scanned_and_drops_a_transfer(s):
    scanner = fresh_address(), 0
    for port in s.office.here.port, s.office.port:
        with socket.create_connection((s.office.address, port), source_address=scanner) as scan:
            scan.sendall(b'GET / HTTP/1.0\r\n\r\n')
    message = s.paris.message([s.office.user('edi')], content=bytes(9000))
    with s.paris.client(checkpoint=1) as client:
        client.bind('paris', s.paris.place.password)
        client.transfer(message, segments=1)
    yield 10 * MINUTE
    s.paris.transfer(message)


# ---- the tests ----------------------------------------------------------------------------------

def check_healthy(office, form, days):
    with Webhook() as hook, Site(office, hook, {}) as s:
        s.live(days)
        form.figure('messages sent', s.sent)
        form.figure('health checks', s.samples)
        assert not hook.taken, '\n'.join([f'{len(hook.taken)} notifications', *s.notifications()])
        assert not s.not_ok
        last_day = [item for item in s.mta.queue() if item['arrival-ms'] > (s.calendar.now() - DAY) * 1000]
        assert s.arrived + len(s.oslo.messages('bob')) + len(last_day) == s.sent

        # The silence counts only if a real fault would still have been notified. Notifications
        # arrive in order, so this also finds an earlier one that was still being delivered.
        fault_ms = s.calendar.now() * 1000
        s.berne.place.password = 'changed'
        s.send('ann', s.berne.user('tess'))
        wait_for(lambda: s.step(MINUTE) or hook.taken, 'a notification')
        assert 'berne' in hook.taken[0]['subject'] and hook.taken[0]['time-ms'] > fault_ms


def test_a_long_weekend(office, form):
    """From Thursday to Tuesday, each habit occurs at least once."""
    check_healthy(office, form, 6)


@pytest.mark.needs('minutes')
def test_a_month(office, form):
    check_healthy(office, form, 30)


def test_without_a_grace_period_the_first_night_notifies(office):
    with Webhook() as hook, Site(office, hook, {'alert-grace': 0}) as s:
        s.live(1)
        hook.wait(1)  # The delivery takes real time, and may outlast the simulated day.
        first = s.notifications()[0]
        assert first.startswith('Thu 03:0') and 'berne' in first


def test_moving_the_clock_does_not_time_out_a_notification(office):
    """Otherwise the tests above could miss a notification on a slow host."""
    may_answer = threading.Event()
    with Webhook(may_answer=may_answer) as hook, Site(office, hook, {}) as s, ThreadPoolExecutor() as pool:
        outcome = pool.submit(s.api.post, '/v1/notifications/test')
        try:
            hook.wait(1)
            s.calendar.advance(NOTIFY_TIMEOUT + 1)
        finally:
            may_answer.set()
        assert [channel.get('error') for channel in outcome.result()] == [None]
