# SPDX-License-Identifier: Apache-2.0
"""The site with a standby in another subnet, set up and operated as docs/guide/second-site.md describes."""
import contextlib
import datetime
import re
import time

from harness import aftn, netns, pacemaker, postgresql
from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import endpoints, guide, services
from .forms import INSTALL_NEW_PACKAGES, ActiveActive, Site

PAGE = 'second-site'
ROUND_TRIP_MS = 20
# The kernel would not choose these addresses, because each is the second one of its host.
PUBLIC = {'ex1': '192.0.2.10', 'ex2': '198.51.100.10'}
SUBNETS = {'ex1': '192.0.2.0/24', 'ex2': '198.51.100.0/24'}
PSQL = "runuser -u postgres -- psql -c 'SELECT "
DECISION_SECONDS = 60  # in the benchmark, from the loss of a site to the promotion


class InformedPartner(endpoints.X400dPartner):
    """It uses and accepts only the addresses in the connection details, which it gets once."""

    def __init__(self, site, place):
        super().__init__(site, place, **{'remote-hosts': site.hosts_in_details(place.name.title())})


class TwoSites(Site):
    """Only SSH and DNS are simulated. The partners and the branch are in the first site's subnet."""
    own_hosts = {'ex1': '192.0.2.1', 'ex2': '198.51.100.1', 'power': pacemaker.HOSTS['power']}
    gateway_option = '--host 127.0.0.1'
    console_settings = guide.quoted(PAGE, 'names:').replace('mta.example.com', services.PUBLIC_NAME)

    # ---- the network ----------------------------------------------------------------------------

    def ip(self, name, *arguments):
        netns.ip('-n', self.network.namespace(name), *arguments)

    def add_route(self, name):
        self.ip(name, 'route', 'replace', SUBNETS['ex1' if name == 'ex2' else 'ex2'], 'dev', 'eth0')

    def connect(self, host):
        super().connect(host)
        self.add_route(host.name)
        if host.name in PUBLIC:
            self.ip('outside', 'neigh', 'flush', 'to', PUBLIC[host.name], 'nud', 'permanent')
            self.network.take_address(host.name, PUBLIC[host.name])

    def cut_line(self):
        return self.network.cut('ex1', ['ex2'])

    def lose_active_site(self):
        """Partners get no error, not even from a failure of ARP."""
        self.ip('outside', 'neigh', 'replace', self.address, 'lladdr', netns.NOBODYS_HARDWARE, 'dev', 'eth0')
        self.main_host.power_off()

    def ssh(self, name, command, data):
        done = self.hosts[name].run(command, data)
        return done.returncode, done.stdout, done.stderr

    def change_dns(self):
        self.address = self.service_address = PUBLIC[self.main_host.name]
        self.branch.write('/etc/hosts', self.etc_hosts())
        self.traffic['application'].client.console_url = f'https://{self.address}:8443'
        for centre in self.centres().values():
            centre.address = self.address, centre.address[1]
            aftn.shut(*filter(None, [centre.connection]))

    def centres(self):
        return {gateway: self.traffic[name].centre for gateway, name in self.aftn_gateways().items()}

    # ---- setting up -----------------------------------------------------------------------------

    def set_up(self):
        self.partner_class = InformedPartner
        self.network.move_away(['ex2'], ROUND_TRIP_MS)
        for name in 'outside', 'power':
            self.add_route(name)
        self.cleanup.callback(pacemaker.Controller(self.network, self.ssh).close)
        self.nodes, self.standby = [self.add_host('ex1')], self.add_host('ex2')
        self.set_up_first_site(self.main_host)
        self.main_host.shell(guide.block(PAGE, '2. '), f'{postgresql.PASSWORD}\n' * 2)
        for host, other in (self.main_host, 'ex2'), (self.standby, 'ex1'):
            host.write('/etc/default/x400-site', guide.block(PAGE, '2. ', number=1, changes={
                'THIS=.*': f'THIS={host.name}', 'OTHER=.*': f'OTHER={other}', SUBNETS['ex2']: SUBNETS[other],
                'x400gw': 'x400aftn@G2 x400swim@MET x400gw'}))
            host.shell(guide.block(PAGE, '2. ', {'PASSWORD': postgresql.PASSWORD}, number=2))
        self.create_standby()
        self.make_synchronous()
        self.copy_services()

    def set_up_first_site(self, host):
        host.shell('''echo "listen_addresses = ''" >$(echo /etc/postgresql/*/main)/conf.d/closed.conf
                      systemctl enable --now postgresql''')
        host.shell(guide.block('cluster-active', '1. The database', {'DNS:db': 'DNS:ex'}),
                   f'{postgresql.PASSWORD}\n' * 2)
        certificate = host.shell('cat /etc/postgresql/*/main/db-ca.pem')
        ActiveActive.install_node(host, certificate, guide.block(PAGE, '1. '))
        host.shell(guide.block(PAGE, '1. ', {'LONDON': 'IUT-REGION'}, number=1))
        self.service_address = '0.0.0.0'  # The services listen there.
        services.set_up(self)
        self.service_address = self.address
        self.branch.write('console.pem', host.wait_until('cat /var/lib/x400-admin/certificate.pem'))

    def wait_replication(self, state):
        query = guide.quoted(PAGE, PSQL + 'state').strip()
        self.main_host.wait_until(f'{query} | grep "streaming *| {state}"')

    def create_standby(self):
        self.standby.shell(guide.block(PAGE, '3. '))
        self.wait_replication('async')

    def make_synchronous(self):
        self.main_host.shell(guide.block(PAGE, '4. '))
        self.wait_replication('sync')

    def copy_services(self):
        print(self.main_host.shell(guide.block(PAGE, '2. ', number=3)))

    def has_run_timer(self):
        """The first copy follows a minute after the timer's start."""
        return 'Copied to' in self.main_host.shell('journalctl -u x400-backup-copy')

    def upgrade(self, after_each_step):
        self.standby.shell(INSTALL_NEW_PACKAGES + guide.block(PAGE, 'Upgrading'))
        assert not self.standby.shell("systemctl list-units --no-legend --state=active 'x400*'")
        after_each_step()
        self.main_host.shell(INSTALL_NEW_PACKAGES + guide.block('backup', 'Upgrade'))
        after_each_step()

    # ---- changing sites -------------------------------------------------------------------------

    def stop_active_site(self):
        self.main_host.shell(''.join(guide.blocks(PAGE, 'A planned switch')))
        query = guide.quoted(PAGE, PSQL + 'pg_last')
        wait_for(lambda: self.main_host.shell(query) == self.standby.shell(query), 'the standby has all WAL',
                 PATIENCE)

    def cancel_switch(self):
        self.main_host.shell(guide.block(PAGE, 'Cancelling'))

    def start_mta(self):
        self.nodes, self.standby = [self.standby], self.main_host
        self.main_host.shell(guide.block(PAGE, 'Starting the MTA'))

    def start_companions(self):
        """Returns the time of the copy, as the restore shows it."""
        host = self.main_host
        host.wait_until(f'x400ctl node list | grep -E "{self.standby.name}.*(stopped|gone)"')
        output = host.shell(guide.block(PAGE, 'Starting the companion'))
        print(output)
        host.shell(f'systemctl enable --now postfix\n{services.JOIN_POSTFIX}')
        self.change_dns()
        self.expire_dead_connections()
        return datetime.datetime.fromisoformat(re.search(r'backup of (\S+) contains', output)[1]).timestamp()

    def relay_old_postfix_queue(self):
        self.standby.shell(guide.block('gateway-move', '3. ', {r'192\.0\.2\.2': self.address}, number=1))

    def power_on_lost_site(self):
        with contextlib.suppress(AssertionError):  # x400d refuses to start.
            self.standby.power_on()
        self.standby.wait_until('pg_isready -q && echo ready')

    def disable_lost_site(self):
        self.standby.shell(guide.block(PAGE, 'Rebuilding') + guide.quoted(PAGE, 'rm -f'))

    def rebuild_lost_site(self):
        self.disable_lost_site()
        self.create_standby()


def promotion(site):
    """The event of the recovery benchmark. The fault ends just before the first command of the takeover.
    The other paths wait for an operator, so the traffic must be limited to P1."""
    if not site.standby.is_on:
        site.power_on_lost_site()
        site.rebuild_lost_site()
        site.make_synchronous()
        site.traffic.wait_flowing()
    with site.traffic.crash():
        site.lose_active_site()
        lost = time.time()
        time.sleep(DECISION_SECONDS)
        promoted = time.time()
        site.start_mta()
        site.traffic.wait_flowing(is_unaided=True)
    site.change_dns()
    return {path: site.ledger.delay(path, lost, promoted) for path in site.traffic.paths}
