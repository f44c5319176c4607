# SPDX-License-Identifier: Apache-2.0
"""The three forms of the site: one host, active/passive under Pacemaker, and active/active. They differ in
how x400d is installed, upgraded and restored, and share everything else."""
import contextlib
import json
import re
import subprocess
import time

from harness import netns, pacemaker, postgresql
from harness.mta import wait_for
from harness.pacemaker import PATIENCE, VIP

from . import endpoints, guide, hosts, outside, services
from .ledger import Ledger
from .services import DOMAIN, GUIDE_DOMAIN
from .traffic import Traffic

PACKAGES = 'x400d', 'x400d-doc', 'x400d-postgresql', 'x400gw', 'x400aftn', 'x400swim'
COMMON_HOSTS = {'outside': outside.ADDRESS, 'branch': '192.0.2.8', 'spare': '192.0.2.9'}
INSTALL_NEW_PACKAGES = f'cd {hosts.SHARED}/packages\n'
# systemd restarts a program that has crashed, so nothing else would notice.
CRASHED = re.compile(r'refused system call.*|x400\S+: Main process exited, .*/(?:SEGV|ABRT|BUS|FPE|ILL|SYS)')


class Site:
    """Use it as a context manager. Meanwhile this thread, and all threads and processes that it starts, are
    on the host "outside"."""
    own_hosts = {}  # the names and addresses of the site's hosts
    address = VIP  # to which partners and terminals connect
    service_address = VIP  # of the console, Postfix and the AFTN circuits
    gateway_option = ''  # for the commands that create a gateway
    console_settings = ''  # further lines for admin.yaml
    has_second_gateways = True
    partner_class = endpoints.Partner  # of Paris and Berne
    mount_points = {}  # by the device of each shared disk

    def __init__(self, directory, packages=None):
        self.directory, self.cleanup = directory, contextlib.ExitStack()
        self.software = hosts.Software(directory, packages)
        self.ledger = Ledger()
        self.environment = []  # for all commands on the hosts
        self.more_drop_partners = {}
        self.hosts, self.shared_disks = {}, {}
        self.nodes = []  # the hosts that can run x400d
        self.turn = 0
        self.dead_connections = []  # the two ends, as the servers outside see them

    def __enter__(self):
        try:
            self.build()
        except BaseException as failure:
            self.__exit__(failure)
            raise
        return self

    def __exit__(self, failure, *_):
        with self.cleanup:
            for host in self.hosts.values():
                if host.is_on:
                    host.save_journal()
                if host.is_on and failure:
                    state = host.run('set +e; crm_mon -1r; x400ctl health; x400ctl queue list; mailq').stdout
                    print(f'---- {host.name} (journal in {self.directory})\n{state}')
        for journal in () if failure else self.directory.glob('*.journal'):
            assert not CRASHED.findall(journal.read_text(errors='replace')), journal

    def build(self):
        self.network = self.cleanup.enter_context(netns.Network(**COMMON_HOSTS, **self.own_hosts))
        self.cleanup.enter_context(self.network.inside('outside'))
        for place in services.PARIS, services.BERNE:
            self.network.take_address('outside', place.address)
        self.outside = self.cleanup.enter_context(outside.Outside(self.directory))
        self.outside.start()
        self.shared_disks = {path: self.new_disk(path.rpartition('/')[2]) for path in self.mount_points}
        self.branch = self.add_host('branch')
        self.set_up()
        self.traffic = Traffic(self)

    def set_up(self):
        raise NotImplementedError

    # ---- hosts ----------------------------------------------------------------------------------

    def etc_hosts(self):
        names = {**self.network.hosts, services.PUBLIC_NAME: self.address, 'localhost': '127.0.0.1'}
        return ''.join(f'{address} {name}\n' for name, address in names.items())

    def connect(self, host):
        """Is called each time the host is powered on."""
        self.network.plug(host.name)

    def new_disk(self, name, size=256 << 20):
        disk = pacemaker.Disk(self.directory / f'{name}.disk', size)
        self.cleanup.callback((self.directory / f'{name}.disk').unlink)
        self.cleanup.callback(disk.close)
        return disk

    def add_host(self, name, has_x400d=True):
        host = self.hosts[name] = hosts.Host(name, self)
        self.cleanup.callback(host.power_off)
        host.power_on()
        host.shell(hosts.PREPARE.format(smart_host=outside.ADDRESS))
        if has_x400d:
            host.shell(self.software.install_command(*PACKAGES))
        return host

    @property
    def main_host(self):
        """Where the gateways, the console and the drop folders are."""
        return self.nodes[0]

    @property
    def configured_nodes(self):
        """The hosts on which x400d runs while the services are set up."""
        return self.nodes

    @property
    def drop_hosts(self):
        """The hosts that may have the drop folders and Postfix's queue."""
        return self.nodes[:1]

    def service_host(self):
        """Where the gateways are running now."""
        return self.main_host

    def aftn_gateways(self):
        """The endpoint behind each AFTN gateway."""
        return {'G1': 'aftn', 'G2': 'aftn-ack'} if self.has_second_gateways else {'G1': 'aftn'}

    def answering_host(self):
        """A host whose x400d answers, or None. Several such hosts take turns."""
        self.turn += 1
        for number in range(len(self.nodes)):
            host = self.nodes[(self.turn + number) % len(self.nodes)]
            if host.is_on and host.get('/v1/queue/fields'):  # This is the cheapest request.
                return host
        return None

    # ---- x400d ----------------------------------------------------------------------------------

    def now(self):
        return time.time()

    def shell(self, script):
        return wait_for(self.answering_host, 'x400d answers', PATIENCE).shell(script)

    def ctl(self, command):
        return json.loads(self.shell(f'x400ctl --json {command}'))

    def dn_of(self, name):
        return next(dn for dn in self.ctl('export')['objects'] if dn.endswith(f'/cn={name}'))

    def expire_dead_connections(self):
        """The servers outside would take minutes to notice that a host has lost power."""
        while self.dead_connections:
            local, peer = self.dead_connections.pop()
            subprocess.run(['ss', '-tK', 'src', local, 'dst', peer], capture_output=True, check=False)

    def alerts(self):
        """The open warnings and critical alerts."""
        host = wait_for(self.answering_host, 'x400d answers', PATIENCE)
        alerts = host.get('/v1/attention')
        assert alerts is not None, 'x400d does not list its alerts'
        return [alert for alert in alerts if alert.get('severity') in ('warning', 'critical')]

    def hosts_in_details(self, connector):
        details = self.shell(f'x400ctl partner {connector}')
        return re.findall(r'- "(.+)"', re.search(r'^hosts:.*?^port:', details, re.S | re.M)[0])

    def notified_hosts(self):
        """The host of each notification about a failed host."""
        return [alert['id'].partition(':')[2] for notification in self.outside.webhook.taken
                for alert in notification['matters']
                if alert['state'] == 'open' and alert['rule'] in ('crashed', 'node-gone', 'host-missing')]

    def wait_healthy(self):
        def is_healthy():
            """The health status of another node can be a second behind the alerts."""
            statuses = filter(None, (node.get('/v1/status') for node in self.nodes if node.is_on))
            return not self.alerts() and all(status['verdict']['level'] == 'ok' for status in statuses)

        with contextlib.suppress(AssertionError):  # The command below shows the alerts.
            wait_for(is_healthy, 'health is OK', 2 * PATIENCE, every=1)
        self.shell('x400ctl health')

    # ---- replacing the site ---------------------------------------------------------------------

    def lose_all_hosts(self):
        for host in self.hosts.values():
            if host is not self.branch:
                host.power_off()

    def add_bare_host(self):
        """It has only the packages, and its accounts have other IDs. It takes over the site's addresses."""
        spare = self.add_host('spare')
        for number, user in enumerate(('x400d', 'x400drop', 'x400gw', 'x400aftn', 'x400swim'), 4711):
            spare.shell(f'usermod -u {number} {user}')
        spare.shell('systemd-tmpfiles --create x400d.conf')
        for address in {self.address, self.service_address}:
            self.network.take_address('spare', address)
        self.nodes = [spare]
        return spare


class SingleHost(Site):
    own_hosts = {'mta': VIP}

    def set_up(self):
        self.nodes = [self.add_host('mta')]
        self.main_host.shell(guide.block('install', 'The MTA', {GUIDE_DOMAIN: DOMAIN}))
        services.set_up(self)

    def upgrade(self, after_each_step):
        self.main_host.shell(INSTALL_NEW_PACKAGES + guide.block('backup', 'Upgrade'))
        after_each_step()


class Pacemaker(Site):
    """Only SSH and the fence device are simulated."""
    own_hosts = pacemaker.HOSTS
    has_second_gateways = False  # The shipped resources cover one gateway of each kind.
    mount_points = pacemaker.MOUNT_POINTS

    @property
    def configured_nodes(self):
        return self.nodes[:1]

    @property
    def drop_hosts(self):
        return self.nodes

    def set_up(self):
        self.fenced = []
        self.nodes = first, second = [self.add_host(name) for name in pacemaker.NODES]
        self.witness = self.add_host('node-w', has_x400d=False)
        self.witness.write('/etc/default/corosync-qnetd',
                           f'COROSYNC_QNETD_OPTIONS="-l {self.witness.address}"')
        self.cleanup.callback(pacemaker.Controller(self.network, self.fence, self.ssh).close)
        # systemd then changes the owner of the state at each move, which must not make it look like a copy.
        second.shell('usermod -u 4711 x400aftn')

        self.follow_step(2, {GUIDE_DOMAIN: DOMAIN})
        services.set_up(self)
        for step in 3, 4, 5:
            self.follow_step(step)
        first.edit('cluster/fencing.crm', pacemaker.FENCING)
        if 'ExecStart=/bin/true' in first.shell('systemctl cat postfix'):
            first.edit('cluster/gateway.crm', {'unit=postfix': 'unit=postfix@-'})
        first.shell('cat >>cluster/corosync.conf', pacemaker.COROSYNC_IN_NAMESPACE)
        self.follow_step(6)
        self.wait_complete()
        # Each node sees the load of the whole machine, and would throttle itself because of the others.
        first.shell('crm_attribute -n load-threshold -v 5000%')
        self.follow_step(7)
        for node in self.nodes:
            node.shell('systemctl enable --now x400-backup.timer x400-sync.timer')
        self.open_copied_channel()

    def open_copied_channel(self):
        """The AFTN gateway has run before its state was moved to the shared disk."""
        active, _ = self.roles()
        active.wait_until('x400ctl aftn numbers --next-in 1 --next-out 1')
        active.shell('x400ctl aftn open')

    def follow_step(self, step, changes=None):
        """Runs the commands of a numbered step, on the nodes that the first line of each block names."""
        section = pacemaker.edited(guide.section('cluster', f'{step}. '), changes or {})
        targets = {'# On node-a': self.nodes[:1], '# On both nodes': self.nodes}
        for where, script in re.findall(r'^```sh\n(.*?)\n(.*?)^```', section, re.S | re.M):
            for node in targets[where]:
                node.shell(script)

    def fence(self, name):
        self.hosts[name].power_off()
        self.fenced.append(name)

    def ssh(self, name, command, data):
        done = self.hosts[name].run(command, data)
        return done.returncode, done.stdout, done.stderr

    def wait_votes(self, count):
        for node in self.nodes:
            node.wait_until(f'corosync-quorumtool | grep "Total votes: *{count}"')

    def wait_complete(self):
        self.wait_votes(3)
        for node in self.nodes:
            node.wait_until('crm_mon -1 | grep -F "Online: [ node-a node-b ]"')

    def roles(self):
        """The active and the standby node, once Pacemaker has nothing left to do."""
        running = next(node for node in self.nodes if node.is_on)
        active = self.hosts[running.shell('crm_resource --wait; crm_resource -Q --locate -r mta').strip()]
        return active, next(node for node in self.nodes if node is not active)

    def service_host(self):
        return self.roles()[0] if len(self.nodes) > 1 else self.main_host

    def move(self):
        active, standby = self.roles()
        active.shell('crm node standby; crm_resource --wait; crm node online')
        assert self.roles() == (standby, active)

    def upgrade(self, after_each_step):
        install = INSTALL_NEW_PACKAGES + re.search('^apt .*', guide.block('backup', 'Upgrade'), re.M)[0]
        active, standby = self.roles()
        active.shell('x400-backup save /var/backups/before-upgrade.tar')
        for step in (lambda: standby.shell(install), self.move, lambda: active.shell(install)):
            step()
            after_each_step()
        assert self.roles() == (standby, active)
        assert 'Failed' not in active.shell('crm_mon -1')


class ActiveActive(Site):
    own_hosts = {'ex1': '192.0.2.1', 'ex2': '192.0.2.2', 'ex3': '192.0.2.3', 'db1': '192.0.2.4',
                 'new-db': '192.0.2.5'}
    address = '192.0.2.11'
    service_address = own_hosts['ex1']
    gateway_option = f'--host {service_address}'
    database = 'db1'

    def etc_hosts(self):
        """The guide's second database server is optional, so both names lead to the same host."""
        return f'{self.network.hosts[self.database]} db1 db2\n' + re.sub('.* db1\n', '', super().etc_hosts())

    def add_database(self):
        """Returns the certificate of the new server."""
        host = self.add_host(self.database, has_x400d=False)
        host.shell('''echo "listen_addresses = ''" >$(echo /etc/postgresql/*/main)/conf.d/closed.conf
                      systemctl enable --now postgresql''')
        host.shell(guide.block('cluster-active', '1. The database'), f'{postgresql.PASSWORD}\n' * 2)
        return host.shell('cat /etc/postgresql/*/main/db-ca.pem')

    def add_node(self, name, certificate):
        node = self.add_host(name)
        self.install_node(node, certificate, guide.block('cluster-active', '2. The nodes', {'ex1': name}))
        node.shell('editor() { :; }\n' + guide.block('cluster-active', '3. The addresses'))
        node.shell(guide.block('backup', 'Backup').splitlines()[1])
        return node

    @staticmethod
    def install_node(node, certificate, settings):
        node.write('db-ca.pem', certificate)
        edits = {
            'node.yaml': lambda path: node.edit(path, {'(?m)^(node-name: .*\n)?store: .*\n': settings}),
            'pgpass': lambda path: node.write(path, f'*:*:x400d:x400d:{postgresql.PASSWORD}\n'),
            'site.yaml': lambda path: node.edit(path, {
                'country: GB, admd: " ", prmd: ACME': 'country: XX, admd: ICAO, prmd: IUTLAND',
                'Acme': 'IUTLAND', '(?i)London': 'IUT-REGION', '(?s)\n  # This remote MTA.*': ''})}
        for command in guide.block('cluster-active', '2. The nodes', number=1).splitlines():
            if edit := re.match(r'editor (\S+/(\S+))', command):
                edits[edit[2]](edit[1])
            else:
                node.shell(command)

    def set_up(self):
        certificate = self.add_database()
        self.nodes = [self.add_node(name, certificate) for name in ('ex1', 'ex2', 'ex3')]
        services.set_up(self)

    def upgrade(self, after_each_step):
        self.main_host.shell('x400-backup save /var/backups/before-upgrade.tar')
        for node in self.nodes:
            node.shell(INSTALL_NEW_PACKAGES + guide.block('cluster-maintenance', 'Upgrading'))
            node.wait_until('x400ctl node list | grep -cw ready | grep -x 3')
            after_each_step()

    def add_bare_host(self):
        """The database is lost too, so the new node needs an empty one and its certificate."""
        self.database = 'new-db'
        certificate = self.add_database()
        spare = super().add_bare_host()
        for address in '192.0.2.12', '192.0.2.13':  # The other nodes served these.
            self.network.take_address('spare', address)
        spare.shell('install -D -g x400d -m 640 /dev/stdin /etc/x400d/db-ca.pem', certificate)
        return spare


FORMS = {'single-host': SingleHost, 'pacemaker': Pacemaker, 'active-active': ActiveActive}
