# SPDX-License-Identifier: Apache-2.0
"""A complete active/passive site, built by running the commands of docs/guide/cluster.md with the installed
configuration files. Each host has its own systemd and system disk, so it can lose power and boot again."""
import contextlib
import os
import pathlib
import re
import subprocess
import threading

from . import netns, pacemaker, systemd
from .mta import BUILD, wait_for
from .pacemaker import CONFIG, HERE, HOSTS, PATIENCE

GUIDE = (pacemaker.ROOT / 'docs/guide/cluster.md').read_text()
MOUNT_POINTS = {device: directory for file in sorted(CONFIG.glob('*.crm'))
                for device, directory in re.findall(r'device=(\S+) directory=(\S+)', file.read_text())}

# What installing the packages would have done.
INSTALL = f"""
systemctl unmask corosync corosync-qdevice corosync-qnetd pacemaker postfix
echo 'COROSYNC_QNETD_OPTIONS="-l {HOSTS['node-w']}"' >/etc/default/corosync-qnetd
ln -s /usr/local/share/x400d /usr/share/
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
cp /usr/share/postfix/master.cf.dist /etc/postfix/master.cf
postconf myhostname=mail.example.com mydestination=mail.example.com inet_protocols=ipv4 alias_maps= \\
    smtpd_peername_lookup=no minimal_backoff_time=1s maximal_backoff_time=2s queue_run_delay=1s
rm -f /var/mail/root
"""
BOOT = """
mount --make-rshared /
mkdir -p /run/resource-agents
systemd-tmpfiles --create x400d.conf
systemctl start systemd-journald dbus $(ls /etc/systemd/system/multi-user.target.wants)
"""


class Host:
    def __init__(self, name, site):
        self.name, self.network, self.shared_disks = name, site.network, site.disks
        self.machine = systemd.Machine(site.tree, site.directory / f'{name}.log', host=site.network.on(name),
                                       disk=site.new_disk(name, 2 << 30).device)
        self.is_on = False
        self.power = threading.Lock()

    def run(self, script, data=''):
        return self.machine.run('sh', '-ec', f'PATH=/usr/local/sbin:/usr/local/bin:$PATH; {script}',
                                text_input=data)

    def shell(self, script, data=''):
        done = self.run(script, data)
        assert done.returncode == 0, f'{self.name}: {script}\n{done.stdout}{done.stderr}'
        return done.stdout

    def wait_until(self, script):
        """Waits until the script prints something."""
        return wait_for(lambda: self.run(script).stdout, f'{self.name}: {script}', PATIENCE, every=1)

    def edit(self, path, changes):
        self.machine.write(path, pacemaker.edited(self.shell(f'cat {path}'), changes))

    def ip(self, *arguments):
        netns.ip('-n', self.network.namespace(self.name), *arguments)

    def power_on(self):
        self.ip('address', 'flush', 'eth0')
        self.ip('address', 'add', f'{self.network.hosts[self.name]}/24', 'dev', 'eth0')
        self.network.plug(self.name)
        self.machine.__enter__()
        self.is_on = True
        self.shell(f'hostname {self.name}; mkdir /dev/mapper; cat >/etc/hosts', pacemaker.ETC_HOSTS)
        for path, disk in self.shared_disks.items():
            number = os.stat(disk.device).st_rdev
            self.shell(f'mknod {path} b {os.major(number)} {os.minor(number)}')
        self.shell(BOOT)

    def power_off(self):
        """No connection is closed, and the shared disks lose everything that was not flushed."""
        with self.power:
            if not self.is_on:
                return
            self.is_on = False
            (self.machine.group / 'system.slice/cgroup.freeze').write_text('1')
            self.network.unplug(self.name)
            for path, disk in self.shared_disks.items():
                with contextlib.suppress(FileNotFoundError):
                    disk.lose_power(f'/proc/{self.machine.first}/root{MOUNT_POINTS[path]}')
            self.machine.__exit__()


class Site:
    """network has pacemaker.HOSTS. Everything is removed when the ExitStack cleanup is closed."""

    def __init__(self, directory, network, cleanup):
        self.directory, self.network, self.cleanup = directory, network, cleanup
        self.tree = directory / 'tree'
        self.install()
        self.disks = {path: self.new_disk(os.path.basename(path)) for path in MOUNT_POINTS}
        self.hosts, self.fenced = {}, []
        self.nodes = [self.add_host(name) for name in pacemaker.NODES]
        self.witness = self.add_host('node-w')
        cleanup.callback(pacemaker.Controller(network, self.fence, self.ssh).close)

    def install(self):
        subprocess.run(['meson', 'install', '-C', BUILD, '--no-rebuild', '--quiet', '--destdir', self.tree],
                       check=True)
        for source, target in (('fence_test', 'usr/sbin/fence_test'), ('ssh_test', 'usr/local/bin/ssh'),
                               ('ssh_test', 'usr/local/bin/scp')):
            subprocess.run(['install', '-D', HERE / source, self.tree / target], check=True)

    def new_disk(self, name, size=256 << 20):
        disk = pacemaker.Disk(self.directory / f'{name}.disk', size)
        self.cleanup.callback(disk.close)
        return disk

    def add_host(self, name):
        host = self.hosts[name] = Host(name, self)
        self.cleanup.callback(host.power_off)
        host.power_on()
        host.shell(INSTALL)
        return host

    def fence(self, name):
        self.hosts[name].power_off()
        self.fenced.append(name)

    def ssh(self, name, command, data):
        done = self.hosts[name].run(command, data)
        return done.returncode, done.stdout, done.stderr

    def follow_guide(self, step, changes=None):
        """Runs the commands of a numbered step, on the nodes that the first line of each block names."""
        section = re.search(rf'^### {step}\. .*?(?=^##)', GUIDE, re.S | re.M)[0]
        section = pacemaker.edited(section, changes or {})
        targets = {'# On node-a': self.nodes[:1], '# On both nodes': self.nodes}
        for where, script in re.findall(r'^```sh\n(.*?)\n(.*?)^```', section, re.S | re.M):
            for node in targets[where]:
                node.shell(script)

    def set_up(self, domain, configure):
        """configure is the script that adds partners and services to the new site."""
        first = self.nodes[0]
        self.follow_guide(2, {"init '.*'": f"init '{domain}'"})
        first.shell(configure)
        for step in 3, 4, 5:
            self.follow_guide(step)
        first.edit('/root/cluster/fencing.crm', pacemaker.FENCING)
        if 'ExecStart=/bin/true' in pathlib.Path('/lib/systemd/system/postfix.service').read_text():
            first.edit('/root/cluster/gateway.crm', {'systemd:postfix': 'systemd:postfix@-'})
        first.shell('cat >>/root/cluster/corosync.conf', pacemaker.COROSYNC_IN_NAMESPACE)
        self.follow_guide(6)
        self.wait_complete()
        # Each node sees the load of the whole machine, and would throttle itself because of the others.
        first.shell('crm_attribute -n load-threshold -v 5000%')
        self.follow_guide(7)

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

    def show(self):
        for host in self.hosts.values():
            if host.is_on:
                (self.directory / f'{host.name}.journal').write_text(host.run('journalctl').stdout)
                print(host.name, host.run('set +e; crm_mon -1r; x400ctl health; mailq').stdout)
