# SPDX-License-Identifier: Apache-2.0
"""The hosts of the site. Each has its own systemd, network namespace and system disk, so it can be rebooted,
lose power and boot again. Its files are those of this machine, or of the system in X400D_FRESH."""
import contextlib
import http.client
import os
import pathlib
import subprocess
import threading

from harness import netns, pacemaker, systemd
from harness.api import Api
from harness.mta import BUILD, wait_for
from harness.pacemaker import HERE, PATIENCE

ROOT_FILES = os.environ.get('X400D_FRESH', '/')
SHARED = '/srv/test'  # where every host sees the directory Software.shared

# The administrator confirms apt's list of packages. A new host has all packages already, and no mirror.
SHELL = """
cd /root
apt() { case $* in *--only-upgrade* | remove*) command apt -y "$@" ;; esac; }
"""
# This undoes what keeps the servers from running on a build machine (tools/deps), and gives Postfix the
# configuration of Debian's "Internet Site". The site has no DNS, so a smart host takes all Internet mail.
PREPARE = """
rm -f /usr/sbin/policy-rc.d /var/lib/man-db/auto-update
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/test
systemctl -q unmask corosync corosync-qdevice corosync-qnetd pacemaker postfix postgresql keepalived
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
cp /usr/share/postfix/master.cf.dist /etc/postfix/master.cf
postconf myhostname=mail.example.com mydestination=mail.example.com inet_protocols=ipv4 alias_maps= \\
    smtpd_peername_lookup=no relayhost=[{smart_host}]
"""
# The guide and the shipped files use the paths of the packages.
LINK_BUILD = """
ln -s /usr/local/share/x400d /usr/share/
ln -s /usr/local/share/doc/x400d /usr/share/doc/
ln -s /usr/local/bin/x400ctl /usr/bin/
systemd-tmpfiles --create x400d.conf
"""
BOOT = """
mount --make-rshared /
mkdir -p /run/resource-agents
find /usr/{,local/}lib/tmpfiles.d -name x400d.conf -o -name 'postgresql*' | xargs -r systemd-tmpfiles --create
# Unlike a real boot, systemctl orders a unit only after those that precede it here, as PostgreSQL does x400d.
systemctl start systemd-journald dbus \\
    $(find /etc/systemd/system -path '*.target.wants/*' -printf '%f\\n' | sort)
"""


class Software:
    """What a new host has installed: the Debian packages in a directory, or else the programs in BUILD."""

    def __init__(self, directory, packages=None):
        self.tree, self.shared, self.has_packages = directory / 'tree', directory / 'shared', bool(packages)
        self.tree.mkdir()
        self.shared.mkdir()
        self.shared.chmod(0o755)
        self.add(HERE / 'fence_test', 'usr/sbin/fence_test')
        self.add(HERE / 'ssh_test', 'usr/local/bin/ssh')
        self.add(HERE / 'ssh_test', 'usr/local/bin/scp')
        if packages:
            subprocess.run(['cp', '-r', packages, self.shared / 'packages'], check=True)
        else:
            subprocess.run(['meson', 'install', '-C', BUILD, '--no-rebuild', '--quiet',
                            '--destdir', self.tree], check=True)

    def add(self, source, target):
        subprocess.run(['install', '-D', source, self.tree / target], check=True)

    def install_command(self, *packages):
        """A new host gets the last release, which is in the subdirectory "old"."""
        if not self.has_packages:
            return LINK_BUILD
        return f'cd {SHARED}/packages/old; dpkg --install ' + ' '.join(f'{name}_*.deb' for name in packages)


class Host:
    def __init__(self, name, site):
        self.name, self.site, self.network = name, site, site.network
        self.address = self.network.hosts[name]
        self.machine = systemd.Machine(site.software.tree, site.directory / f'{name}.log', ROOT_FILES,
                                       self.network.on(name), site.new_disk(name, 4 << 30).device,
                                       site.software.shared)
        self.is_on = False
        self.power = threading.Lock()

    # ---- commands and files ---------------------------------------------------------------------

    def run(self, script, data=''):
        environment = ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', 'HOME=/root',
                       *self.site.environment]
        return self.machine.run('env', '-i', *environment, 'bash', '-ec', SHELL + script, text_input=data)

    def shell(self, script, data=''):
        done = self.run(script, data)
        assert done.returncode == 0, f'{self.name}: {script}\n{done.stdout}{done.stderr}'
        return done.stdout

    def wait_until(self, script):
        """Waits until the script prints something."""
        return wait_for(lambda: self.run(script).stdout, f'{self.name}: {script}', PATIENCE, every=0.5)

    def write(self, path, data):
        self.shell(f'cat >{path}', data)

    def edit(self, path, changes):
        self.write(path, pacemaker.edited(self.shell(f'cat {path}'), changes))

    def copy_to(self, other, *paths):
        other.shell('tar -C / -xp', self.shell(f'tar -c {" ".join(paths)}', b''))

    def save_journal(self):
        """Appends it to the journal of earlier boots."""
        with open(self.site.directory / f'{self.name}.journal', 'ab') as file:
            file.write(self.run('journalctl', b'').stdout)

    def path(self, path):
        """The name under which this process sees a file of the host."""
        return pathlib.Path(f'/proc/{self.machine.first}/root{path}')

    # ---- x400d ----------------------------------------------------------------------------------

    @property
    def socket(self):
        return self.path('/run/x400d/control')

    def get(self, path, **query):
        """Returns the response of the API, or None if x400d cannot give it now."""
        with contextlib.suppress(OSError, http.client.HTTPException):
            answer = Api(self).exchange('GET', path, None, {}, query)
            if answer.status == 200:
                return answer.body
        return None

    # ---- power ----------------------------------------------------------------------------------

    def ip(self, *arguments):
        netns.ip('-n', self.network.namespace(self.name), *arguments)

    def power_on(self):
        self.ip('address', 'flush', 'eth0')
        self.ip('address', 'add', f'{self.address}/24', 'dev', 'eth0')
        self.site.connect(self)
        self.machine.__enter__()
        self.is_on = True
        self.shell(f'hostname {self.name}; mkdir /dev/mapper; cat >/etc/hosts', self.site.etc_hosts())
        for path, disk in self.site.shared_disks.items():
            number = os.stat(disk.device).st_rdev
            self.shell(f'mknod {path} b {os.major(number)} {os.minor(number)}')
        self.shell(BOOT)

    def connections(self):
        """The remote and the local end of each TCP connection."""
        listed = subprocess.check_output([*self.network.on(self.name), 'ss', '-Htn', 'state', 'established'],
                                         text=True)
        return [line.split()[:-3:-1] for line in listed.splitlines()]

    def power_off(self):
        """No connection is closed, and the shared disks lose everything that was not flushed."""
        with self.power:
            if not self.is_on:
                return
            self.is_on = False
            try:
                (self.machine.group / 'system.slice/cgroup.freeze').write_text('1')
                self.network.unplug(self.name)
                self.site.dead_connections += self.connections()
                for path, disk in self.site.shared_disks.items():
                    with contextlib.suppress(FileNotFoundError):
                        disk.lose_power(self.path(self.site.mount_points[path]))
            finally:
                self.machine.__exit__()

    def shut_down(self):
        """systemd stops all units in their order."""
        self.shell('systemctl isolate nothing.target')
        wait_for(lambda: not self.shell('systemctl list-jobs --no-legend'), f'{self.name} has stopped')
        self.save_journal()
        self.power_off()
