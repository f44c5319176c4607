# SPDX-License-Identifier: Apache-2.0
"""The life of a site with a standby in another building: docs/guide/second-site.md."""
import contextlib
import datetime
import json
import time

from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import guide
from .conftest import needs_site
from .ledger import CONFIRMATION_SECONDS, Kind, Ledger, tokens_in
from .orders import OrderReview, files_in, mailbox_of_folders, move_to_in
from .services import PUBLIC_NAME
from .two_sites import PAGE, PUBLIC, TwoSites

ADDRESS_RULES = {'source-varies', 'source-address', 'virtual-address', 'listen-address', 'gateway-loopback'}
AFTN = {'aftn', 'aftn-ack'}
SLOW_INTERVAL = 6  # seconds; mail piles up while a site is down
MISSING = Kind.LOST, Kind.FALSE_DELIVERY_REPORT


class DisasterLedger(Ledger):
    """A disaster may harm single messages, but only in a way that the guide names."""

    def __init__(self):
        super().__init__()
        self.excused = set()  # tokens with a Kind

    def excuse(self, entry, kinds, words):
        assert words in guide.page(PAGE)
        self.excused |= {(entry.token, kind) for kind in kinds}

    def outstanding(self):
        return [entry for entry in super().outstanding() if (entry.token, Kind.LOST) not in self.excused]

    def problems(self, queued=(), unreachable=()):
        return [problem for problem in super().problems(queued, unreachable)
                if (problem.token, problem.kind) not in self.excused]


def open_alerts(site):
    """This includes the notices."""
    answer = wait_for(lambda: [found for found in [site.main_host.get('/v1/attention')] if found is not None],
                      'x400d lists its alerts', PATIENCE)
    return [alert for alert in answer[0] if alert['level'] != 'solved']


def loss_events(site):
    return site.ctl("events --filter 'number:20601 acked:no'")


def check_all_paths(site):
    site.traffic.send_round()
    site.traffic.check()
    assert not [alert for alert in open_alerts(site) if alert['rule'] in ADDRESS_RULES]
    for name in 'Paris', 'Berne':
        assert site.hosts_in_details(name) == list(PUBLIC.values())
    site.branch.wait_until('curl -sf --cacert console.pem '
                           f'https://{PUBLIC_NAME}:8443/api/v1/mail/openapi.json')


def send_an_order_that_stays_uncollected(site):
    with site.traffic.locks['folders']:
        order = site.traffic.send('paris', 'folders')
        site.traffic['folders'].left_in_folder.add(order.token)
    return order


def wait_until_in_folder(site, order):
    wait_for(lambda: order.token in files_in(site, 'in'), 'the order is in its folder', PATIENCE, every=0.3)


def leave_an_order_in_the_folder(site):
    order = send_an_order_that_stays_uncollected(site)
    wait_until_in_folder(site, order)
    return order


# ---- without a disaster -------------------------------------------------------------------------

def check_the_packaged_copies(site):
    host = site.main_host
    wait_for(site.has_run_timer, 'the timer makes a copy', 2 * PATIENCE, every=1)
    assert not site.ctl('status').get('last-backup-ms')
    host.shell('systemctl start x400-backup')
    assert (site.standby.shell('sha256sum </var/backups/x400d/other-site.tar')
            == host.shell('sha256sum <$(ls /var/backups/x400d/site-*.tar | tail -n 1)'))
    assert 'x400d.backup' not in site.standby.shell('tar -tf /var/backups/x400d/other-services.tar')


def cut_the_line(site):
    def standby_alerts():
        return [alert for alert in open_alerts(site) if alert['rule'] == 'database-standby']

    with site.traffic.flowing(dict.fromkeys(site.traffic.endpoints, SLOW_INTERVAL)):
        site.traffic.wait_flowing()
        with site.cut_line(), site.traffic.crash():
            wait_for(lambda: 'synchronous_standby_names' in str(open_alerts(site)),
                     'an alert says how to continue', PATIENCE, every=1)
            site.main_host.shell(guide.block(PAGE, 'When the line'))
            site.traffic.wait_flowing()
            wait_for(standby_alerts, 'the standby is still missed', PATIENCE, every=1)
    wait_for(lambda: not standby_alerts(), 'the standby is back', 2 * PATIENCE, every=1)
    site.make_synchronous()
    check_all_paths(site)


def cancel_a_switch(site):
    with site.traffic.flowing(dict.fromkeys(site.traffic.endpoints, SLOW_INTERVAL)):
        site.stop_active_site()
        site.cancel_switch()
    site.make_synchronous()
    check_all_paths(site)
    assert not loss_events(site)


def switch_as_planned(site):
    """Only the files that were in "in" are set aside, and mail that arrives during the switch is not."""
    traffic = site.traffic
    site.wait_replication('sync')
    traffic.send_round()
    wait_for(lambda: not traffic['folders'].queued(), 'all files have been sent', PATIENCE)
    with traffic.flowing(dict.fromkeys(traffic.endpoints, SLOW_INTERVAL) | {'folders': None}):
        order = leave_an_order_in_the_folder(site)
        site.stop_active_site()
        uncollected = set(files_in(site, 'in'))
        traffic.send('paris', 'folders')
        site.start_mta()
    site.start_companions()
    for gateway in site.aftn_gateways():
        site.main_host.wait_until(f'x400ctl aftn open --gateway {gateway}')
    site.make_synchronous()
    set_aside = files_in(site, 'restored-in')
    assert order.token in set_aside and set(set_aside) == uncollected
    for path in set_aside.values():
        move_to_in(path)
    traffic['folders'].left_in_folder.clear()
    site.relay_old_postfix_queue()
    check_all_paths(site)
    assert not loss_events(site)


# ---- disasters ----------------------------------------------------------------------------------

def make_last_copy(site):
    site.copy_services()
    site.main_host.shell('systemctl stop x400-backup-copy.timer x400-backup-copy.service')


def excuse_mail_in_companions(site, copied, reported_before_copy):
    """Looks at the frozen host. Only a message that is in a service's own storage there may be lost, and
    outside Postfix only if it was sent after the copy had begun. No inbound order is excused."""
    def stored_in(directories):
        found = site.main_host.run(f"grep -D skip -rhoaE 'MAIL-[0-9]{{6}}' {directories}")
        return tokens_in(found.stdout)

    frozen = time.time()
    in_postfix = stored_in('/var/spool/postfix')
    in_folders = stored_in('/var/spool/x400drop/{*/out,.work/taken}')
    in_aftn = stored_in('/var/lib/x400aftn*')
    ledger = site.ledger
    for entry in ledger.all():
        source, destination, _ = entry.path
        losses = MISSING if entry.submitted >= copied else ()
        if entry.token in in_postfix:
            ledger.excuse(entry, [*MISSING, Kind.REPORT_LOST], 'Mail and reports in the queue of Postfix')
            ledger.excuse(entry, [Kind.DUPLICATE], 'that was in transit may arrive twice')
        if entry.token in in_folders and source == 'folders':
            ledger.excuse(entry, losses, 'Outbound files that x400d had not yet accepted')
        if entry.token in in_aftn and destination in AFTN:
            ledger.excuse(entry, losses, 'Messages and reports that the gateway had not yet passed on')
            if not entry.arrivals or entry.arrivals[0].time > frozen - CONFIRMATION_SECONDS:
                ledger.excuse(entry, [Kind.REPORT_LOST], 'reports that the gateway had not yet passed on')
        if source == 'folders' and entry.token not in reported_before_copy:
            ledger.excuse(entry, [Kind.REPORT_LOST], 'Every change of status')


def open_aftn_channels(site):
    for gateway in site.aftn_gateways():
        commands = guide.block('backup', 'Gateways', {'\n': f' --gateway {gateway}\n'}, number=1)
        site.main_host.wait_until(f'{commands}echo open')


def take_over(site):
    """Returns the operator's review of the orders."""
    assert len(guide.block(PAGE, 'Starting the MTA').splitlines()) <= 3
    promoted = time.time()
    site.start_mta()
    copied = site.start_companions()
    open_aftn_channels(site)
    site.traffic['folders'].left_in_folder.clear()
    review = OrderReview(site, copied, promoted)
    review.carry_out()
    return review


def let_the_application_process_an_order(site):
    order = site.traffic.send('paris', 'folders')
    wait_for(lambda: order.arrivals, 'the application has the order', PATIENCE, every=0.3)
    return order


def leave_an_order_in_the_mailbox(site):
    """x400drop must not be running."""
    def has_arrived():
        return order.token in {site.traffic['paris'].submitted.get(item['mts-id'])
                               for item in mailbox_of_folders(site)}

    order = send_an_order_that_stays_uncollected(site)
    wait_for(has_arrived, 'the order is in the mailbox', PATIENCE, every=0.3)
    return order


def lose_the_site_under_traffic(site):
    """Besides the usual traffic, there is one order at each stage between x400d and the application."""
    traffic, host = site.traffic, site.main_host
    host.shell('x400ctl connector pause Berne')
    traffic.send('console', 'berne')  # Only the replicated store has this message.
    paths = [path for path in traffic.paths if path.destination != 'berne']
    with contextlib.ExitStack() as disaster:
        with traffic.flowing():
            traffic.wait_flowing(paths)
            copied_and_processed, copied_and_uncollected = (leave_an_order_in_the_folder(site) for _ in 'ab')
            host.shell('systemctl stop x400drop')
            fetched_after_the_copy = leave_an_order_in_the_mailbox(site)
            reported = {entry.token for entry in site.ledger.all() if entry.reports}
            copied = time.time()
            make_last_copy(site)
            host.shell('systemctl start x400drop')
            wait_until_in_folder(site, fetched_after_the_copy)
            traffic['folders'].left_in_folder.remove(copied_and_processed.token)
            processed = let_the_application_process_an_order(site)
            uncollected = leave_an_order_in_the_folder(site)
            traffic.wait_flowing(paths)
            host.save_journal()
            host.shell('systemctl kill --signal STOP x400drop')
            unfetched = leave_an_order_in_the_mailbox(site)
            with traffic.locks['folders']:
                disaster.enter_context(traffic.crash())
                (host.machine.group / 'system.slice/cgroup.freeze').write_text('1')
                excuse_mail_in_companions(site, copied, reported)
                site.lose_active_site()
        backlog = traffic.send('paris', 'folders')
        review = take_over(site)
        site.shell('x400ctl connector resume Berne')
        with traffic.flowing(dict.fromkeys(traffic.endpoints, SLOW_INTERVAL)):
            traffic.wait_flowing()
    check_all_paths(site)
    print('excused:', Ledger.problems(site.ledger))

    review.check()
    assert review.copied >= int(copied)
    assert {copied_and_uncollected.token, unfetched.token} <= review.moved
    assert {fetched_after_the_copy.token, uncollected.token} <= review.resent
    assert {copied_and_processed.token, processed.token} <= review.listed - review.moved - review.resent
    assert backlog.token not in review.listed
    assert [event['fields']['loss'] for event in loss_events(site)] == ['possible']
    site.shell(guide.quoted(PAGE, 'x400ctl events ack'))


def wait_until_the_lost_site_refuses_its_database(site):
    site.standby.wait_until('journalctl -u x400d | grep "the database is superseded"')
    assert site.standby.run('x400ctl node ready').returncode != 0


def let_the_lost_site_return(site):
    """The partners still have its address, and the active node restarts while the old primary is up."""
    site.power_on_lost_site()
    unread = site.traffic.send('console', 'ann')
    site.main_host.shell('systemctl restart x400d')
    check_all_paths(site)
    assert unread.arrivals
    wait_until_the_lost_site_refuses_its_database(site)
    assert 'is not a standby' in site.standby.run(f'x400-backup copy {site.main_host.name}').stderr
    site.rebuild_lost_site()
    site.relay_old_postfix_queue()
    check_all_paths(site)


def listed_over_p7(site, after):
    done = site.traffic['tower'].run(f'list --after {after}')
    assert done.returncode == 0, done.stderr
    return [json.loads(line)['number'] for line in done.stdout.splitlines()]


def send_and_poll(site, **cursor):
    """Waits until the mail API lists a new message after the cursor. Returns the next cursor."""
    def next_cursor():
        listing = site.traffic['application'].call('listEntries', limit=10, **cursor)
        return listing['items'] and listing['next']

    site.traffic.send('ann', 'application')
    return wait_for(next_cursor, 'the application finds the message', PATIENCE, every=0.5)


def lose_the_site_while_the_standby_lags(site):
    """Each client has seen mail that the standby lacks, and must still get all new mail. Returns
    the message that only the old site has, and the start of the loss."""
    traffic = site.traffic
    make_last_copy(site)
    position = site.main_host.shell("runuser -u postgres -- psql -Atc 'SELECT pg_current_wal_lsn()'").strip()
    site.standby.wait_until(
        f'''runuser -u postgres -- psql -Atc "SELECT 1 WHERE pg_last_wal_replay_lsn() >= '{position}'"''')
    with site.cut_line():
        unreplicated = traffic.send_round()
        first = unreplicated[0]
        cursor = send_and_poll(site)
        traffic.check()
        last = traffic.send('ann', 'tower')
        [seen] = wait_for(lambda: listed_over_p7(site, 0), 'the terminal lists the message', PATIENCE)
        wait_for(lambda: traffic.collect('ann') or last.reports, 'the sender has its report', PATIENCE)
        accepted = time.time()
        site.main_host.save_journal()
        site.lose_active_site()
    site.ledger.excuse(last, MISSING, 'Everything that the standby had not received')
    for entry in unreplicated:
        if entry.path.source in AFTN:
            site.ledger.excuse(entry, [Kind.DUPLICATE], 'had already delivered in that period')
    take_over(site)

    span = wait_for(lambda: site.ctl('status').get('lost-span'), 'the loss is reported', PATIENCE, every=1)
    start, end = (datetime.datetime.fromisoformat(span[key]).timestamp() for key in ('from', 'until'))
    assert first.submitted - PATIENCE < start <= first.submitted and accepted <= end
    assert [alert for alert in site.alerts() if alert['rule'] == 'lost-commits']
    traffic.send('ann', 'tower')
    wait_for(lambda: listed_over_p7(site, seen), 'new mail has a higher number', PATIENCE)
    send_and_poll(site, after=cursor)
    check_all_paths(site)
    assert not last.arrivals
    return last, span['from']


def recover_mail_from_the_old_site(site, lost, since):
    host = site.main_host
    site.power_on_lost_site()
    wait_until_the_lost_site_refuses_its_database(site)
    site.disable_lost_site()
    host.shell(guide.block(PAGE, 'Recovering the old'))
    host.wait_until('x400ctl --socket /run/x400d/spare --json status')
    print(host.shell(guide.block(PAGE, 'Recovering the old', {' ann ': ' IUTAZTZX ', 'TIME': since}, 1)))
    check_all_paths(site)
    assert lost.arrivals


@needs_site('active-active')
def test_a_second_site_takes_over(tmp_path, same_day):
    site = TwoSites(tmp_path)
    site.ledger = DisasterLedger()
    with site:
        check_all_paths(site)
        site.wait_healthy()
        check_the_packaged_copies(site)
        cancel_a_switch(site)
        for _ in 'there', 'back':
            switch_as_planned(site)
        cut_the_line(site)
        lose_the_site_under_traffic(site)
        let_the_lost_site_return(site)
        recover_mail_from_the_old_site(site, *lose_the_site_while_the_standby_lags(site))
