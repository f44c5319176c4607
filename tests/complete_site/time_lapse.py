# SPDX-License-Identifier: Apache-2.0
"""The three forms of the site with a clock that advances in steps. Each step waits until the site has done
what it would have done in that time, and then checks the health status."""
import contextlib
import itertools
import json
import re
import time
from unittest import mock

from harness.api import Api
from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import daemon_threads, endpoints, forms, guide
from .site_clock import FOR_COMMANDS, SLICE, SiteClock

MINUTE, HOUR, DAY = 60, 3600, 86400
MONDAY, TUESDAY, WEDNESDAY, THURSDAY, FRIDAY, SATURDAY, SUNDAY = EVERY_DAY = range(7)
FIRST_DAY = THURSDAY
# The steps are short after each action, so that a brief alert has time to notify.
FIRST_STEPS = 25, 40, 115, 300
CHANNEL_CHECK_EVERY = 20 * MINUTE  # the default of x400aftn, and therefore the longest step
SHORTEST_REPORT_INTERVAL = 21  # x400drop renews its status after this many seconds
ONE_REPORT_STEP = 40  # x400drop reports to x400d every 30 s, and each report is valid for 110 s
BRIEF_ALERT_SECONDS = 10  # a third of the delay before a notification
SYNC_EVERY = 30 * MINUTE  # A sync costs as much as a step. Its timer runs more often, which is only safer.
REBOOT_TIME = 5 * MINUTE


def time_of_day(seconds):
    return time.strftime('%a %d %H:%M:%S', time.gmtime(seconds))


def describe(notification):
    return f'{time_of_day(notification["time-ms"] / 1000)} notified: {notification["text"]}'


class TimeLapse(forms.Site):
    def __init__(self, directory):
        super().__init__(directory)
        self.clock = SiteClock(self)
        self.clock.advance_to(0, 0)
        self.clock.advance((FIRST_DAY - time.gmtime(self.now()).tm_wday) % 7 * DAY)
        self.synced = self.now()
        self.checked_period = self.now() // CHANNEL_CHECK_EVERY
        self.out_of_order = []  # see without()
        self.expected_rules = set()  # Steps do not wait for the alerts of these rules to clear.
        self.open_alerts = set()  # their IDs
        self.raised_alerts = []  # a line for each
        self.steps = self.printed_notifications = 0

    def build(self):
        super().build()
        self.wait_in_service()
        self.wait_at_rest()
        self.wait_healthy()
        self.began = self.now()

    def notifications(self):
        """Without those about gateways whose other side was not connected yet during the set-up."""
        return [notification for notification in self.outside.webhook.taken
                if any(alert['since-ms'] > self.began * 1000 for alert in notification['matters'])]

    # ---- what differs between the forms ---------------------------------------------------------

    def running_nodes(self):
        return [self.service_host()]

    def wait_in_service(self):
        """Waits until a cluster has settled after its set-up, or after planned work."""

    def repeat_periodic_requests(self):
        """Makes the requests that x400d expects of programs that stay in real time."""

    def stop_service(self, unit):
        self.service_host().shell(f'systemctl stop {"postfix postfix@-" if unit == "postfix" else unit}')

    def start_service(self, unit):
        self.service_host().shell(f'systemctl start {unit}')

    def patch_and_reboot(self):
        raise NotImplementedError

    # ---- waiting for the site -------------------------------------------------------------------

    @contextlib.contextmanager
    def without(self, part):
        """Meanwhile the steps do not expect a gateway, "folders", "postfix" or "ldap" to work."""
        self.out_of_order.append(part)
        try:
            yield
        finally:
            self.out_of_order.remove(part)

    def ask_nodes(self, path):
        return [wait_for(lambda: node.get(path), f'{node.name} answers') for node in self.running_nodes()]

    def folders(self):
        """The host of each endpoint whose x400drop works."""
        hosts = {'folders': self.service_host(), 'branch': self.branch}
        return {name: host for name, host in hosts.items() if name not in self.out_of_order}

    def have_folders_reported(self):
        statuses = [host.path('/var/spool/x400drop/.health') for host in self.folders().values()]
        since = self.clock.moved - SHORTEST_REPORT_INTERVAL
        return all(json.loads(status.read_text())['time-ms'] >= since * 1000 for status in statuses)

    def have_folders_sent(self):
        return not any(self.traffic[name].queued() for name in self.folders())

    def is_postfix_idle(self):
        spool = self.service_host().path('/var/spool/postfix')
        queues = ('incoming', 'active', 'maildrop')
        return 'postfix' in self.out_of_order or not any(any((spool / queue).iterdir()) for queue in queues)

    def have_transfers_ended(self):
        partners = [name for name, endpoint in self.traffic.endpoints.items()
                    if isinstance(endpoint, endpoints.Partner)]
        self.traffic.collect(*partners)
        if not any(node['counts']['associations'] for node in self.ask_nodes('/v1/node')):
            return True
        host = self.service_host()
        queued = {c['connector'] for c in host.get('/v1/connectors') if c['queued']}
        queued -= {g['connector'] for g in host.get('/v1/gateways') if g['state'] == 'blocked'}
        return all(a['state'] == 'open' and a['connector'] not in queued
                   for a in host.get('/v1/associations'))

    def has_reported(self, gateway):
        """An AFTN gateway must also have received everything that its centre has sent."""
        if gateway['name'] in self.out_of_order:
            return True
        if gateway.get('source') != 'told':
            return False
        if gateway['name'] not in self.aftn_gateways():
            return True
        channel, centre = gateway.get('channel', {}), self.traffic[self.aftn_gateways()[gateway['name']]]
        return channel.get('state') == 'up' and channel['in'].get('last') == centre.last_sent

    def have_gateways_reported(self):
        """The other nodes of a cluster learn of a change in real time."""
        def states(gateways):
            return {gateway['name']: (gateway['state'], gateway.get('source')) for gateway in gateways}

        own, *others = self.ask_nodes('/v1/gateways')
        return all(map(self.has_reported, own)) and all(states(other) == states(own) for other in others)

    def wait_at_rest(self):
        """A jump of the clock in the middle of an exchange would look like a timeout."""
        for condition in (self.have_folders_reported, self.have_folders_sent, self.is_postfix_idle,
                          self.have_gateways_reported, self.have_transfers_ended):
            wait_for(condition, f'{time_of_day(self.now())}: {condition.__name__}', PATIENCE, every=0.01)

    # ---- health ---------------------------------------------------------------------------------

    def current_alerts(self):
        """In a cluster, the health status of each node costs less than the merged list."""
        is_healthy = all(status['verdict']['level'] == 'ok' for status in self.ask_nodes('/v1/status'))
        return [] if is_healthy else self.alerts()

    def check_health(self):
        """A new alert counts only if it lasts for some seconds. The services need a moment to start after a
        reboot, and a jump that hits one of their periodic requests looks like a timeout."""
        def is_settled():
            nonlocal alerts
            alerts = self.current_alerts()
            is_known = all(a['id'] in self.open_alerts or a['rule'] in self.expected_rules for a in alerts)
            return is_known or time.monotonic() > deadline

        alerts, deadline = [], time.monotonic() + BRIEF_ALERT_SECONDS
        wait_for(is_settled, 'new alerts clear', PATIENCE)
        for alert in alerts:
            if alert['id'] not in self.open_alerts:
                self.raised_alerts.append(f'{time_of_day(self.now())} alert {alert["id"]}: {alert["text"]}')
                print(self.raised_alerts[-1], flush=True)
        self.open_alerts = {alert['id'] for alert in alerts}
        for notification in self.notifications()[self.printed_notifications:]:
            print(describe(notification), flush=True)
            self.printed_notifications += 1

    # ---- moving the clock -----------------------------------------------------------------------

    def send_channel_check_if_due(self):
        period = (self.now() + 1) // CHANNEL_CHECK_EVERY  # The last second of the step is still to come.
        if period > self.checked_period and 'G1' not in self.out_of_order:
            self.traffic['aftn'].send_check()
        self.checked_period = period

    def step(self, seconds):
        self.send_channel_check_if_due()  # Real time passes too.
        self.wait_at_rest()
        self.check_health()
        daemon_threads.wait_asleep(self.running_nodes())  # Work under way would seem to take the whole step.

        with self.clock.advancing(seconds):
            noticed = time.monotonic() + SLICE
            self.repeat_periodic_requests()
            self.send_channel_check_if_due()
            time.sleep(max(0, noticed - time.monotonic()))
            daemon_threads.wait_asleep([self.service_host()], self.outside.broker.process)
        self.ask_nodes('/v1/queue/fields')  # A request wakes the event loop, which then runs its timers.
        for endpoint in self.traffic.endpoints.values():
            endpoint.notice_time()
        if self.now() >= self.synced + SYNC_EVERY:
            sync = self.service_host().run('systemctl start x400-sync')
            assert sync.returncode == 0 or 'ldap' in self.out_of_order, sync.stderr
            self.synced = self.now()
        daemon_threads.wait_asleep(self.running_nodes())
        self.steps += 1

    def steps_to(self, instant, first_steps=FIRST_STEPS):
        """Yields after each step."""
        steps = itertools.chain(first_steps, itertools.repeat(CHANNEL_CHECK_EVERY))
        while (left := instant - self.now()) > 0:
            until_check = CHANNEL_CHECK_EVERY - self.now() % CHANNEL_CHECK_EVERY
            self.step(min(left, until_check, next(steps)))
            yield

    def advance_to(self, instant):
        for _ in self.steps_to(instant):
            pass

    def prepare_long_step(self, seconds):
        """A step across the time of a channel check would make the check late, and raise an alarm."""
        until_check = CHANNEL_CHECK_EVERY - self.now() % CHANNEL_CHECK_EVERY
        if until_check < seconds + 2 * MINUTE:  # Real time passes until the step begins.
            self.advance_to(self.now() + until_check)


class SingleHost(TimeLapse, forms.SingleHost):
    def patch_and_reboot(self):
        self.main_host.shut_down()
        self.clock.advance(REBOOT_TIME)
        self.main_host.power_on()
        self.traffic['aftn'].send_check()


class Pacemaker(TimeLapse, forms.Pacemaker):
    START_OF_CLUSTER = 6  # a step of the guide

    def follow_step(self, step, changes=None):
        """corosync stays in real time, so its certificates must not be from the future."""
        environment = [] if step == self.START_OF_CLUSTER else self.environment
        with mock.patch.object(self, 'environment', environment):
            super().follow_step(step, changes)

    def wait_in_service(self):
        self.wait_complete()
        self.active, _ = self.roles()

    def service_host(self):
        return self.active

    def stop_service(self, unit):
        self.active.shell(f'crm resource stop {unit.removeprefix("x400")}; crm_resource --wait')

    def start_service(self, unit):
        """The resource agent leaves a slow start to systemd, and the clock must not jump before it ends."""
        self.active.shell(f'crm resource start {unit.removeprefix("x400")}; crm_resource --wait')
        wait_for(lambda: not self.active.shell(f"systemctl list-jobs --no-legend '{unit}*'"),
                 f'{unit} has started', PATIENCE, every=0.5)

    def wait_reported(self, is_host_missing):
        """The resource agent reports in real time."""
        def is_reported():
            rules = {a['rule'] for a in self.active.get('/v1/attention') if a['level'] != 'solved'}
            return is_host_missing == ('host-missing' in rules)

        wait_for(is_reported, 'the resource agent reports', PATIENCE, every=0.5)

    def patch_and_reboot(self):
        """The services stay where they have moved, so the nodes take turns."""
        node = self.active
        node.shell(guide.quoted('cluster', 'crm node standby'))
        self.active, _ = self.roles()
        assert self.active is not node
        self.traffic['aftn'].send_check()
        node.shut_down()
        self.wait_reported(is_host_missing=True)
        self.advance_to(self.now() + REBOOT_TIME)
        node.power_on()
        node.wait_until(f'crm_mon -1 | grep "Node {node.name}: standby"')
        node.shell(guide.quoted('cluster', 'crm node online'))
        self.wait_in_service()
        self.wait_reported(is_host_missing=False)
        assert not self.fenced


class ActiveActive(TimeLapse, forms.ActiveActive):
    def add_host(self, name, has_x400d=True):
        host = super().add_host(name, has_x400d)
        if name == self.database:
            variables = ''.join("{} = '{}'\n".format(*variable.split('=')) for variable in FOR_COMMANDS)
            host.write('/etc/postgresql/*/main/environment', variables)
        return host

    def set_up(self):
        super().set_up()
        keepalived = self.main_host.shell('cat /etc/keepalived/keepalived.conf')
        self.address_owners = dict(re.findall(r'node claim (\S+) (\w+)', keepalived))
        self.next_to_patch = itertools.cycle(self.nodes)

    def running_nodes(self):
        return [node for node in self.nodes if node.is_on]

    def repeat_periodic_requests(self):
        """A node forgets a virtual address that keepalived has not asked about for ten seconds."""
        for address, owner in self.address_owners.items():
            for node in [self.hosts[owner]] if self.hosts[owner].is_on else self.running_nodes():
                Api(node).exchange('POST', '/v1/node/claim', None, {}, {'address': address, 'owner': owner})

    def wait_in_service(self):
        """The node that has the queue "(upkeep)" watches x400drop. On another host it would get the reports
        through the database, and too late after each jump."""
        if '(upkeep)' not in self.main_host.get('/v1/node')['queues']:
            for command, node in itertools.product(('drain', 'resume'), self.nodes[1:]):
                node.shell(f'x400ctl node {command}')
        for address, owner in self.address_owners.items():
            self.hosts[owner].wait_until(f'ip -brief address | grep -F {address}/')
        self.main_host.wait_until('x400ctl node list | grep -cw ready | grep -x 3')

    def renew_stored_report(self):
        """After a long step, another node may get x400drop's report too late, and store that x400drop is
        silent. A restarted node would load that state. A short step replaces it with a current report."""
        self.step(ONE_REPORT_STEP)
        self.wait_at_rest()

    def patch_and_reboot(self):
        """The nodes take turns. The companion services do not fail over, so a reboot of their host would be
        a real outage. There, only x400d is upgraded."""
        node = next(self.next_to_patch)
        if node is self.main_host:
            self.renew_stored_report()
            node.shell(guide.block('cluster-maintenance', 'Upgrading', {'apt .*\n': ''}))
        else:
            node.shell(guide.quoted('cluster-maintenance', 'x400ctl node drain'))
            node.shut_down()
            self.advance_to(self.now() + REBOOT_TIME)
            node.power_on()
        self.wait_in_service()


FORMS = {'single-host': SingleHost, 'pacemaker': Pacemaker, 'active-active': ActiveActive}
