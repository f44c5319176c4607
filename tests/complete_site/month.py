# SPDX-License-Identifier: Apache-2.0
"""Ordinary life on the site: a diary of habits, through which the site's clock is moved. The site states its
working days, and all other alert and retry settings have their defaults."""
import contextlib
import heapq
import itertools
import math
import re
import socket
import time

from harness import slapd
from harness.mta import wait_for
from harness.site import Place

from . import certificates, contents, endpoints, guide, services
from .ledger import Answer, Path
from .time_lapse import (DAY, EVERY_DAY, FORMS, FRIDAY, HOUR, MINUTE, MONDAY, SATURDAY, SUNDAY, TUESDAY,
                         time_of_day)
from .traffic import PATIENCE

WORKDAYS = range(5)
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


class CollectingPartner(endpoints.X400dPartner):
    """Another x400d, because the tester cannot collect mail. It also keeps its reports until it connects."""

    def __init__(self, site, calendar):
        attributes = {'schedule': 'remote-initiated', 'two-way-alternate': True,
                      'address-spaces': ['C=XX; A=ICAO']}
        super().__init__(site, OSLO, [*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1', 'TZ=UTC'], **attributes)

    def notice_time(self):
        self.mta.look('/v1/associations')


@contextlib.contextmanager
def ordinary_site(kind, directory):
    site = FORMS[kind](directory)
    site.more_drop_partners = {place.name: place.user('bob') for place in (ROME, OSLO)}
    with site:
        site.shell('x400ctl set --class server IUT-REGION working-days=Mon-Fri')
        for place in ROME, OSLO:
            site.network.take_address('outside', place.address)
        services.add_partner(site.service_host(), ROME, "schedule='mon-fri 08:00-18:00'")
        services.add_partner(site.service_host(), OSLO, 'schedule=remote-initiated two-way-alternate=true')
        site.traffic.add(endpoints.Partner(site, ROME))
        site.traffic.add(CollectingPartner(site, site.clock))
        # Both are due for renewal within the first two days.
        for is_of_console, days in (False, (-3.5, 2.5)), (True, (-29.5, 15.5)):
            certificates.install(site, certificates.in_use(site, is_of_console),
                                 *certificates.issue(site, days))
        yield site


def live(site, days):
    def run(habit):
        yield from habit(site) or ()

    midnight, order = site.now() // DAY * DAY, itertools.count()
    due = sorted((midnight + day * DAY + second, next(order), run(habit))
                 for day in range(math.ceil(days))
                 for weekday, second, habit in DIARY if weekday == time.gmtime(midnight + day * DAY).tm_wday)
    while due and due[0][0] < midnight + days * DAY:
        instant, _, action = heapq.heappop(due)
        site.advance_to(instant)
        if pause := next(action, None):
            heapq.heappush(due, (site.now() + pause, next(order), action))


def send_and_wait(site, paths):
    """The branch gets its mail at its next poll."""
    entries = [site.traffic.send(path.source, path.destination) for path in paths]
    assert {entry.answer for entry in entries} == {Answer.ACCEPTED}

    def have_arrived():
        missing = {entry.path.destination for entry in entries if entry.is_outstanding} - {'branch'}
        return site.traffic.collect(*missing) if missing else True

    wait_for(have_arrived, 'the mail arrives', every=0.2)


# ---- the daily routine --------------------------------------------------------------------------

@at(EVERY_DAY, schedule_of('x400-backup.timer'))
def the_nightly_backup_runs(site):
    for node in site.nodes:
        node.shell('systemctl start x400-backup')


@at(EVERY_DAY, '03:00', '11:00', '19:00')
def short_lived_certificates_are_renewed(site):
    for is_of_console, days in (False, 6), (True, 45):
        file = certificates.in_use(site, is_of_console)
        assert round((file['ends-ms'] - file['begins-ms']) / 1000 / DAY) == days
        if file['ends-ms'] / 1000 - site.now() < days * DAY / 3:
            certificates.install(site, file, *certificates.issue(site, (0, days)))
            yield 3 * HOUR
            assert certificates.in_use(site, is_of_console)['ends-ms'] > file['ends-ms']


@at(WORKDAYS, '06:00', '22:00')
def the_applications_collect_their_files(site):
    site.traffic.collect('folders', 'branch')


@at(WORKDAYS, '09:00', '16:00')
def office_work(site):
    send_and_wait(site, site.traffic.paths)
    site.traffic.send('ann', 'rome')
    site.traffic.send('rome', 'ann')
    site.traffic.collect()


@at(EVERY_DAY, '23:40')
def air_traffic_and_the_internet_never_sleep(site):
    always_open = {'aftn', 'aftn-ack', 'swim', 'swim-met', 'internet', 'paris'}
    send_and_wait(site, [path for path in site.traffic.paths if set(path[:2]) <= always_open])
    print(f'{time_of_day(site.now())} {site.steps} steps, {len(site.ledger.all())} messages', flush=True)


# ---- the habits ---------------------------------------------------------------------------------

@at(WORKDAYS, '06:00')
def a_partner_collects_once_a_day(site):
    def has_collected():
        connectors = site.service_host().get('/v1/connectors')
        return not any(c['queued'] for c in connectors if 'Oslo' in c['connector'])

    oslo = site.traffic['oslo'].mta
    oslo.ctl('connector', 'open', 'to IUT-REGION')
    wait_for(has_collected, 'Oslo collects')
    oslo.wait_idle()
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
    site.shell(f"x400ctl send --from Desk --text '{circular.content}' {recipients}")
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
def a_server_is_patched_and_rebooted(site):
    site.wait_at_rest()
    site.patch_and_reboot()


@at([FRIDAY], '06:20')
def postfix_is_upgraded(site):
    """Postfix is stopped for about a minute."""
    with site.without('postfix'):
        site.stop_service('postfix')
        site.traffic.send('ann', 'internet')
        yield 70
        site.start_service('postfix')


@at([MONDAY], '10:00')
def somebody_joins_and_leaves_again(site):
    name = f'newcomer{site.now() // DAY:.0f}'
    site.outside.ldap.add(slapd.person(name))
    yield HOUR
    assert site.ctl(f'show {name}')['class'] == 'mailbox'
    site.outside.ldap.delete(f'uid={name}')
    yield HOUR
    assert site.ctl(f'show {name}')['enabled'] is False


@at([MONDAY], '22:00')
def an_invoice_run_waits_for_the_morning(site):
    def are_confirmed():
        site.traffic.collect('rome', 'folders')
        return all(invoice.reports for invoice in invoices)

    out = site.service_host().path(endpoints.Folders.SPOOL) / 'rome/out'
    invoices = [site.ledger.submit(Path('folders', 'rome')) for _ in range(1100)]
    for invoice in invoices:
        invoice.content = contents.text_file(invoice.token)
        (out / 'invoice.tmp').write_bytes(invoice.content)
        (out / 'invoice.tmp').rename(out / invoice.token.lower())
        invoice.answer, invoice.wants_report = Answer.ACCEPTED, True
    yield (8 * HOUR - site.now()) % DAY  # until Rome opens
    # While x400drop is fetching the reports, a step would make its current request time out.
    wait_for(are_confirmed, 'the invoices are confirmed', PATIENCE, every=1)


@at([SATURDAY, TUESDAY], '20:00')
def the_network_is_scanned_and_drops_a_transfer(site):
    mta, other = site.address, site.service_address
    for listener in (mta, 102), (mta, 3001), (other, 8443), (other, 25):
        with socket.create_connection(listener) as scan:
            scan.sendall(b'GET / HTTP/1.0\r\n\r\n')
    paris = site.traffic['paris']
    entry = site.ledger.submit(Path('paris', 'ann'))
    entry.content += ' ' * 9000
    message = paris.message(entry, site.traffic['ann'])
    with paris.tester.client(checkpoint=1) as client:
        client.bind(paris.place.name, paris.place.password)
        client.transfer(message, segments=1)
    yield 10 * MINUTE
    paris.enqueue(message)
    entry.answer = Answer.ACCEPTED
