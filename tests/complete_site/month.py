# SPDX-License-Identifier: Apache-2.0
"""Ordinary life on the site on one host: a diary of habits, through which the site's clock is moved. All
alert and retry settings have their defaults."""
import collections
import contextlib
import heapq
import itertools
import json
import math
import re
import socket
import time

from harness import slapd
from harness.api import Api
from harness.mta import Mta, wait_for
from harness.site import Place, site as site_file

from . import endpoints, guide, services
from .forms import SingleHost
from .ledger import Answer, Path
from .site_clock import SiteClock

MINUTE, HOUR, DAY = 60, 3600, 86400
MONDAY, TUESDAY, WEDNESDAY, THURSDAY, FRIDAY, SATURDAY, SUNDAY = EVERY_DAY = range(7)
WORKDAYS = range(5)
FIRST_DAY = THURSDAY
# The steps are short after each action, so that a brief alert has time to notify.
FIRST_STEPS = 25, 40, 115, 300
CHANNEL_CHECK_EVERY = 20 * MINUTE  # the default of x400aftn, and therefore the longest step
SHORTEST_REPORT_INTERVAL = 21  # x400drop renews its status after this many seconds
BRIEF_ALERT_SECONDS = 10  # of a quiet machine; a third of the delay before a notification

ROME = Place('rome', '192.0.2.82', 102, 'IT')  # has office hours
OSLO = Place('oslo', '192.0.2.83', 102, 'NO')  # connects only to collect its mail
DIARY = []


def at(days, *times):
    """Enters a habit in the diary. It may yield a number of seconds to let that time pass."""
    def enter(habit):
        DIARY.extend((day, int(t[:2]) * HOUR + int(t[3:]) * MINUTE, habit) for day in days for t in times)
        return habit
    return enter


def schedule_of(timer):
    """systemd stays in real time, so the diary starts the jobs of the shipped timers."""
    return re.search('^OnCalendar=(.*)', (guide.ROOT / 'dist' / timer).read_text(), re.M)[1]


def subject_of(alert):
    """The name of the partner, gateway or mailbox, or else the rule. A gateway's connector has its name."""
    return alert.get('object', alert['rule']).rpartition('=')[2].removeprefix('to ')


class CollectingPartner(endpoints.Mailbox):
    """Another x400d, because the tester cannot collect mail. It also keeps its reports until it connects."""

    def __init__(self, site, calendar):
        super().__init__(site, OSLO.name, 'bob', 'S=bob')
        self.address, self.dn = OSLO.user('bob'), OSLO.mailbox('bob')
        password = site.shell('x400ctl partner --password').strip()
        here = Place('IUT-REGION', site.address, 102, password=password)
        objects = site_file(OSLO, [(here, {'address-spaces': ['C=XX; A=ICAO']})], schedule='remote-initiated',
                            **{'two-way-alternate': True})
        self.mta = Mta(OSLO, site.directory / OSLO.name, objects, debug=False,
                       prefix=[*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1', 'TZ=UTC']).start()

    def get(self, path, **query):
        return Api(self.mta).exchange('GET', f'/v1/mailboxes{self.dn}{path}', None, {}, query).body

    def close(self):
        self.mta.kill()


class Month(SingleHost):
    def __init__(self, directory):
        super().__init__(directory)
        self.more_drop_partners = {place.name: place.user('bob') for place in (ROME, OSLO)}
        self.clock = SiteClock(self)
        self.clock.advance_to(0, 0)
        self.clock.advance((FIRST_DAY - time.gmtime(self.now()).tm_wday) % 7 * DAY)
        self.sync_every = int(schedule_of('x400-sync.timer').rpartition('/')[2]) * MINUTE
        self.is_postfix_stopped = False
        self.health_checks = 0
        self.open_alerts = {}  # their subjects, by ID
        self.unhealthy = collections.Counter()  # how often each (weekday, subject) was not OK
        self.newcomers = itertools.count(1)

    def build(self):
        super().build()
        for place in ROME, OSLO:
            self.network.take_address('outside', place.address)
        services.add_partner(self, ROME, "schedule='mon-fri 08:00-18:00'")
        services.add_partner(self, OSLO, 'schedule=remote-initiated two-way-alternate=true')
        self.traffic.add(endpoints.Partner(self, ROME))
        self.traffic.add(CollectingPartner(self, self.clock))
        self.oslo = self.traffic['oslo'].mta
        self.wait_healthy()
        self.began = self.now()

    def weekday(self, seconds=None):
        return time.gmtime(seconds or self.now()).tm_wday

    def notifications(self):
        """Without those about gateways whose other side was not connected yet during the set-up."""
        return [notification for notification in self.outside.webhook.taken
                if any(alert['since-ms'] > self.began * 1000 for alert in notification['matters'])]

    # ---- moving the clock -----------------------------------------------------------------------

    def is_transferring(self):
        self.oslo.look('/v1/associations')
        self.main_host.get('/v1/associations')  # A request wakes the event loop, which then runs its timers.
        queued = {c['connector'] for c in self.main_host.get('/v1/connectors') if c['queued']}
        return any(a['state'] != 'open' or a['connector'] in queued
                   for a in self.main_host.get('/v1/associations'))

    def is_postfix_busy(self):
        spool = self.main_host.path('/var/spool/postfix')
        queues = ('incoming', 'active', 'maildrop')
        return not self.is_postfix_stopped and any(any((spool / queue).iterdir()) for queue in queues)

    def have_gateways_reported(self):
        """An AFTN gateway must also have received everything that its centre has sent."""
        gateways = self.main_host.get('/v1/gateways')
        if any(gateway.get('source') != 'told' for gateway in gateways):
            return False
        channels = [gateway['channel'] for gateway in gateways if 'channel' in gateway]
        received = {channel['in'].get('last') for channel in channels if channel['state'] == 'up'}
        return received == {self.traffic[name].last_sent for name in self.aftn_gateways().values()}

    def is_at_rest(self):
        """A jump of the clock in the middle of an exchange would look like a timeout."""
        self.traffic.collect('paris', 'berne', 'rome')
        has_unsent_files = self.traffic['folders'].queued() or self.traffic['branch'].queued()
        return (not has_unsent_files and not self.is_postfix_busy() and not self.is_transferring() and
                self.have_gateways_reported())

    def wait_for_reports(self, since):
        """x400d takes the services for silent until they have noticed the jump."""
        def have_folders_reported():
            statuses = [host.path('/var/spool/x400drop/.health') for host in (self.main_host, self.branch)]
            return all(json.loads(status.read_text())['time-ms'] >= since * 1000 for status in statuses)

        def is_none_silent():
            return not {'console-silent', 'folders-stopped'} & {alert['rule'] for alert in self.alerts()}

        for condition in have_folders_reported, self.have_gateways_reported, is_none_silent:
            wait_for(condition, condition.__name__, every=0.01)

    def check_health(self):
        """A new alert counts only if it lasts for some seconds. The services need a moment to start after a
        reboot, and a jump that hits one of their periodic requests looks like a timeout."""
        def has_no_new_alert():
            nonlocal alerts
            alerts = {alert['id']: subject_of(alert) for alert in self.alerts()}
            return alerts.keys() <= self.open_alerts.keys()

        alerts = {}
        with contextlib.suppress(AssertionError):
            wait_for(has_no_new_alert, 'new alerts clear', BRIEF_ALERT_SECONDS)
        self.open_alerts = alerts
        self.health_checks += 1
        self.unhealthy.update((self.weekday(), subject) for subject in alerts.values())

    def step(self, seconds):
        wait_for(self.is_at_rest, 'the transfers end', every=0.005)
        self.check_health()

        before = self.now()
        self.clock.advance(seconds)

        def has_passed(interval):
            return self.now() // interval > before // interval

        if has_passed(CHANNEL_CHECK_EVERY):
            self.traffic['aftn'].send_check()
        if has_passed(self.sync_every):
            self.main_host.shell('systemctl start x400-sync')
        self.wait_for_reports(before + seconds - SHORTEST_REPORT_INTERVAL)

    def advance_to(self, instant):
        steps = itertools.chain(FIRST_STEPS, itertools.repeat(CHANNEL_CHECK_EVERY))
        while (left := instant - self.now()) > 0:
            until_check = CHANNEL_CHECK_EVERY - self.now() % CHANNEL_CHECK_EVERY
            self.step(min(left, until_check, next(steps)))

    def live(self, days):
        def run(habit):
            yield from habit(self) or ()

        midnight, order = self.now() // DAY * DAY, itertools.count()
        due = sorted((midnight + day * DAY + second, next(order), run(habit))
                     for day in range(math.ceil(days))
                     for weekday, second, habit in DIARY if weekday == self.weekday(midnight + day * DAY))
        while due and due[0][0] < midnight + days * DAY:
            instant, _, action = heapq.heappop(due)
            self.advance_to(instant)
            if pause := next(action, None):
                heapq.heappush(due, (self.now() + pause, next(order), action))

    def send_and_wait(self, paths):
        """The branch gets its mail at its next poll."""
        entries = [self.traffic.send(path.source, path.destination) for path in paths]
        assert {entry.answer for entry in entries} == {Answer.ACCEPTED}

        def have_arrived():
            missing = {entry.path.destination for entry in entries if entry.is_outstanding} - {'branch'}
            return self.traffic.collect(*missing) if missing else True

        wait_for(have_arrived, 'the mail arrives', every=0.2)


# ---- the daily routine --------------------------------------------------------------------------

@at(EVERY_DAY, schedule_of('x400-backup.timer'))
def the_nightly_backup_runs(site):
    site.main_host.shell('systemctl start x400-backup')


@at(WORKDAYS, '06:00', '22:00')
def the_applications_collect_their_files(site):
    site.traffic.collect('folders', 'branch')


@at(WORKDAYS, '09:00', '16:00')
def office_work(site):
    site.send_and_wait(site.traffic.paths)
    site.traffic.send('ann', 'rome')
    site.traffic.send('rome', 'ann')
    site.traffic.collect()


@at(EVERY_DAY, '23:40')
def air_traffic_and_the_internet_never_sleep(site):
    always_open = {'aftn', 'aftn-ack', 'swim', 'swim-met', 'internet', 'paris'}
    site.send_and_wait([path for path in site.traffic.paths if set(path[:2]) <= always_open])


# ---- the habits ---------------------------------------------------------------------------------

@at(WORKDAYS, '06:00')
def a_partner_collects_once_a_day(site):
    def has_collected():
        return not any(c['queued'] for c in site.main_host.get('/v1/connectors') if 'Oslo' in c['connector'])

    site.oslo.ctl('connector', 'open', 'to IUT-REGION')
    wait_for(has_collected, 'Oslo collects')
    site.oslo.wait_idle()
    yield 3 * HOUR
    site.traffic.send('ann', 'oslo')


@at(EVERY_DAY, '03:00')
def a_partner_restarts_at_night(site):
    site.traffic['berne'].close()
    site.traffic.send('ann', 'berne')
    yield 3 * MINUTE
    site.traffic['berne'].reopen()


@at([FRIDAY], '16:40')
def mail_is_unread_over_the_weekend(site):
    site.traffic.send('aftn', 'tower')


@at([SATURDAY], '10:00')
def an_invoice_waits_for_monday(site):
    site.traffic.send('paris', 'folders')


@at([FRIDAY], '17:00')
def a_password_is_mistyped_before_the_weekend(site):
    refused_bind = 4
    assert site.branch.run('X400UA_PASSWORD=sercet x400ua --profile tower status').returncode == refused_bind


@at(WORKDAYS, '19:00')
def orders_ask_for_delivery_reports_out_of_hours(site):
    for partner in 'paris', 'rome', 'oslo':
        site.traffic.send('folders', partner)


@at(WORKDAYS, '11:00')
def addresses_are_mistyped_or_outdated(site):
    site.traffic.send('ann', 'paris', address=services.PARIS.user('unknown'))
    site.traffic.send('paris', 'ann', address=site.traffic['ann'].address.replace('Ann', 'Anne'))
    readers = (services.BERNE.user(f'{"unknown" if n < 6 else "reader"}{n}') for n in range(30))
    circular = site.ledger.submit(Path('console', 'berne'))
    recipients = ' '.join(f"--to '{reader}'" for reader in readers)
    site.shell(f'x400ctl send --from Desk --text {circular.token} {recipients}')
    circular.answer = Answer.ACCEPTED


@at([FRIDAY], '16:00')
def a_partner_announces_maintenance(site):
    site.shell('x400ctl connector pause Berne --from +16h --until +22h')
    yield 16 * HOUR + 5 * MINUTE
    site.traffic['berne'].close()
    site.traffic.send('ann', 'berne')
    yield 5 * HOUR
    site.traffic['berne'].reopen()


@at([FRIDAY, SUNDAY], '04:00')
def the_server_is_patched_and_rebooted(site):
    site.main_host.shut_down()
    site.clock.advance(5 * MINUTE)
    site.main_host.power_on()
    site.traffic['aftn'].send_check()


@at([FRIDAY], '06:20')
def postfix_is_upgraded(site):
    """The package stops Postfix for about a minute."""
    site.main_host.shell('systemctl stop postfix postfix@-')
    site.is_postfix_stopped = True
    site.traffic.send('ann', 'internet')
    yield 70
    site.main_host.shell('systemctl start postfix')
    site.is_postfix_stopped = False


@at([MONDAY], '10:00')
def somebody_joins_and_leaves_again(site):
    name = f'newcomer{next(site.newcomers)}'
    site.outside.ldap.add(slapd.person(name))
    yield HOUR
    assert site.ctl(f'show {name}')['class'] == 'mailbox'
    site.outside.ldap.delete(f'uid={name}')
    yield HOUR
    assert site.ctl(f'show {name}')['enabled'] is False


@at([MONDAY], '22:00')
def an_invoice_run_waits_for_the_morning(site):
    for _ in range(1100):
        site.traffic.send('folders', 'rome')


@at([SATURDAY, TUESDAY], '20:00')
def the_network_is_scanned_and_drops_a_transfer(site):
    for port in 102, 3001, 8443, 25:
        with socket.create_connection((site.address, port)) as scan:
            scan.sendall(b'GET / HTTP/1.0\r\n\r\n')
    paris = site.traffic['paris']
    entry = site.ledger.submit(Path('paris', 'ann'))
    message = paris.message(entry, site.traffic['ann'], padding=9000)
    with paris.tester.client(checkpoint=1) as client:
        client.bind(paris.place.name, paris.place.password)
        client.transfer(message, segments=1)
    yield 10 * MINUTE
    paris.enqueue(message)
    entry.answer = Answer.ACCEPTED
