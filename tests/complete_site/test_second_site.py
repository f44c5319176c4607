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


def review_restored_files(site):
    """From now on, the operator passes on those files in restored-in that the application has not had."""
    folders = site.traffic['folders']
    collect_as_usual = folders.collect

    def collect():
        for path, data in folders.files('*/restored-in/*'):
            path.unlink()
            is_new = not any(site.ledger.entries[token].arrivals for token in tokens_in(data))
            if is_new and path.suffix != '.json':
                folders.record(data)
        collect_as_usual()

    folders.collect = collect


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


def switch_as_planned(site):
    traffic = site.traffic
    traffic.send_round()
    wait_for(lambda: not traffic['folders'].queued(), 'all files have been sent', PATIENCE)
    with traffic.flowing(dict.fromkeys(traffic.endpoints, SLOW_INTERVAL) | {'folders': None}):
        site.stop_active_site()
        site.start_mta()
    site.start_companions()
    for gateway in site.aftn_gateways():
        site.main_host.wait_until(f'x400ctl aftn open --gateway {gateway}')
    site.make_synchronous()
    site.relay_old_postfix_queue()
    check_all_paths(site)
    assert not loss_events(site)


# ---- disasters ----------------------------------------------------------------------------------

def excuse_mail_in_companions(site, reported_before_copy):
    """Looks at the frozen host. Only a message that is in a service's own storage there may be lost."""
    def stored_in(directories):
        found = site.main_host.run(f"grep -D skip -rhoaE 'MAIL-[0-9]{{6}}' {directories}")
        return tokens_in(found.stdout)

    frozen = time.time()
    in_postfix = stored_in('/var/spool/postfix')
    in_folders = stored_in('/var/spool/x400drop/{*/in,*/out,.work/taken,.work/arrived}')
    in_aftn = stored_in('/var/lib/x400aftn*')
    ledger = site.ledger
    for entry in ledger.all():
        source, destination, _ = entry.path
        if entry.token in in_postfix:
            ledger.excuse(entry, [*MISSING, Kind.REPORT_LOST], 'Mail and reports in the queue of Postfix')
            ledger.excuse(entry, [Kind.DUPLICATE], 'that was in transit may arrive twice')
        if entry.token in in_folders:
            ledger.excuse(entry, MISSING, 'Files that were still in the folders')
        if entry.token in in_aftn and destination in AFTN:
            ledger.excuse(entry, MISSING, 'Messages that the gateway had not yet transmitted')
            if not entry.arrivals or entry.arrivals[0].time > frozen - CONFIRMATION_SECONDS:
                ledger.excuse(entry, [Kind.REPORT_LOST], 'Reports that it had not yet passed to x400d')
        if source == 'folders' and entry.token not in reported_before_copy:
            ledger.excuse(entry, [Kind.REPORT_LOST], 'Every change of status')


def agree_on_aftn_numbers(site):
    """Each centre is to repeat everything from the first message that x400d has not received."""
    def has_relayed_mail_from_aftn():
        return set(site.traffic.queued_in_mta().values()) <= {'to G1', 'to G2', 'Berne'}

    wait_for(has_relayed_mail_from_aftn, 'the other queues are empty', PATIENCE, every=1)
    site.traffic.collect()
    missing = {entry.token for entry in site.ledger.outstanding()}
    for gateway, centre in site.centres().items():
        numbers = [number for number, message in centre.sent.items() if tokens_in(message.text) & missing]
        commands = guide.block('backup', 'Gateways', number=1, changes={
            '816': str(min(numbers, default=centre.next_number)), '791': str(centre.expected),
            '\n': f' --gateway {gateway}\n'})
        site.main_host.wait_until(f'{commands}echo open')


def take_over(site):
    assert len(guide.block(PAGE, 'Starting the MTA').splitlines()) <= 3
    site.start_mta()
    site.start_companions()
    agree_on_aftn_numbers(site)


def lose_the_site_under_traffic(site):
    traffic, host = site.traffic, site.main_host
    host.shell('x400ctl connector pause Berne')
    traffic.send('console', 'berne')  # Only the replicated store has this message.
    paths = [path for path in traffic.paths if path.destination != 'berne']
    with contextlib.ExitStack() as disaster:
        with traffic.flowing():
            traffic.wait_flowing(paths)
            reported = {entry.token for entry in site.ledger.all() if entry.reports}
            site.copy_services()
            traffic.wait_flowing(paths)
            host.save_journal()
            with traffic.locks['folders']:
                disaster.enter_context(traffic.crash())
                (host.machine.group / 'system.slice/cgroup.freeze').write_text('1')
                excuse_mail_in_companions(site, reported)
                site.lose_active_site()
        take_over(site)
        site.shell('x400ctl connector resume Berne')
        with traffic.flowing(dict.fromkeys(traffic.endpoints, SLOW_INTERVAL)):
            traffic.wait_flowing()
    check_all_paths(site)
    print('excused:', Ledger.problems(site.ledger))
    assert [event['fields']['loss'] for event in loss_events(site)] == ['possible']
    site.shell(guide.quoted(PAGE, 'x400ctl events ack'))


def let_the_lost_site_return(site):
    """The partners still have its address, and the active node restarts while the old primary is up."""
    site.power_on_lost_site()
    unread = site.traffic.send('console', 'ann')
    site.main_host.shell('systemctl restart x400d')
    check_all_paths(site)
    assert unread.arrivals
    assert site.standby.run('x400ctl node ready').returncode != 0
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
    """Each client has seen mail that the standby lacks, and must still get all new mail."""
    traffic = site.traffic
    site.copy_services()
    position = site.main_host.shell("runuser -u postgres -- psql -Atc 'SELECT pg_current_wal_lsn()'").strip()
    site.standby.wait_until(
        f'''runuser -u postgres -- psql -Atc "SELECT 1 WHERE pg_last_wal_replay_lsn() >= '{position}'"''')
    with site.cut_line():
        first = traffic.send_round()[0]
        cursor = send_and_poll(site)
        traffic.check()
        last = traffic.send('ann', 'tower')
        [seen] = wait_for(lambda: listed_over_p7(site, 0), 'the terminal lists the message', PATIENCE)
        accepted = time.time()
        site.main_host.save_journal()
        site.lose_active_site()
    site.ledger.excuse(last, MISSING, 'Everything that the standby had not received')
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


@needs_site('active-active')
def test_a_second_site_takes_over(tmp_path, same_day):
    site = TwoSites(tmp_path)
    site.ledger = DisasterLedger()
    with site:
        review_restored_files(site)
        check_all_paths(site)
        site.wait_healthy()
        check_the_packaged_copies(site)
        for _ in 'there', 'back':
            switch_as_planned(site)
        cut_the_line(site)
        lose_the_site_under_traffic(site)
        let_the_lost_site_return(site)
        lose_the_site_while_the_standby_lags(site)
