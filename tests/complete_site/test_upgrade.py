# SPDX-License-Identifier: Apache-2.0
"""A site is upgraded from the last release's packages under traffic, as NEWS.md and the guide describe.

Only "tools/prove-fresh RELEASE upgrade" provides the packages, so pytest collects these tests only if
X400D_PACKAGES is set (conftest.py)."""
import re

import pytest

from . import guide
from .forms import INSTALL_NEW_PACKAGES, PACKAGES
from .hosts import SHARED

NEW, OLD = f'{SHARED}/packages', f'{SHARED}/packages/old'


@pytest.fixture(scope='session', autouse=True)
def programs():
    """Unlike all other tests, these need no build."""


def check_release_notes(host):
    """Fails if the notes gain a step, so that a required step is added to these tests too."""
    notes = host.shell(INSTALL_NEW_PACKAGES + guide.quoted('backup', 'dpkg-deb'))
    steps = re.search(r'^### Before you upgrade\n(.*?)^#', notes, re.S | re.M)[1]
    assert re.findall('`(.*?)`', steps) == ['x400-backup save']
    for package in *PACKAGES, 'x400drop':
        assert notes == host.shell(f'dpkg-deb --fsys-tarfile {NEW}/{package}_*.deb | '
                                   f'tar -xO ./usr/share/doc/{package}/NEWS.md')


def daemons(host):
    """The process IDs of the daemons that are running."""
    return host.run('pidof x400d x400-admin x400drop x400gw x400aftn x400swim').stdout.split()


def check_version(hosts, packages):
    """No program still runs from a file that the packages have replaced."""
    for host in hosts:
        version = host.shell(f'dpkg-deb --field {packages}/x400d_*.deb Version').strip()
        for pid in daemons(host):
            running = host.run(f'/proc/{pid}/exe --version').stdout  # A converter may have ended meanwhile.
            assert not running or running.split()[1].partition('+')[0] == version, f'{host.name}: {running}'
        assert not host.shell('dpkg --audit')
        assert set(host.shell("systemctl show --value -p NRestarts 'x400*.service'").split()) <= {'0'}
        # A sync fails if its time happens to come while x400d is restarting.
        assert not host.shell("systemctl --failed --no-legend list-units 'x400*' | sed /x400-sync/d")


def configuration(site):
    """All that an upgrade must leave as it is."""
    script = """
        find /etc/x400d /etc/logrotate.d/x400d -type f -printf '%u:%g %m ' -exec sha256sum {} ';' | sort
        find /etc/systemd/system/*.wants -name 'x400*' | sort
        systemctl list-units --plain --no-legend --state=active 'x400*.timer'"""
    return site.ctl('export --secrets'), [node.shell(script) for node in site.nodes]


def timer_starts(site):
    """A timer that is restarted may run its job at once, while x400d is still down."""
    return [node.shell('systemctl show -p ActiveEnterTimestampMonotonic x400-backup.timer x400-sync.timer')
            for node in site.nodes]


def change_under_traffic(site, change, packages):
    """Mail flows on all paths, except that some is queued for a partner that is down."""
    traffic, before = site.traffic, configuration(site)
    reachable = [path for path in traffic.paths if path.destination != 'berne']
    traffic['berne'].close()
    with traffic.flowing():
        traffic.wait_flowing(reachable)
        change(lambda: traffic.wait_flowing(reachable))
    check_version(site.nodes, packages)
    assert configuration(site) == before
    traffic.check(unreachable=['Berne'])
    assert 'Berne' in traffic.queued().values()
    traffic['berne'].reopen()
    traffic.check()
    site.wait_healthy()


def upgrade(site):
    def upgrade_all_hosts(after_each_step):
        site.upgrade(after_each_step)
        site.branch.shell(f'{INSTALL_NEW_PACKAGES}apt install --only-upgrade --no-remove ./*.deb')
        check_version([site.branch], NEW)
        site.branch.shell('systemctl is-active x400drop-remote')
        after_each_step()

    site.nodes[0].shell('sed -i "s/rotate [0-9]*/rotate 400/" /etc/logrotate.d/x400d')
    check_version(site.nodes, OLD)
    before = timer_starts(site)
    change_under_traffic(site, upgrade_all_hosts, NEW)
    assert timer_starts(site) == before


def test_upgrade(site_class, packages, tmp_path):
    with site_class(tmp_path, packages) as site:
        check_release_notes(site.branch)
        upgrade(site)
        host = site.service_host()
        host.shell('systemctl start x400-backup x400-sync')
        latest = host.shell('ls /var/backups/x400d/site-*').split()[-1]
        members = set(host.shell(f'tar -tf {latest} | cut -d . -f 1').split())
        assert {'x400d', 'x400-admin', 'x400drop', 'x400gw', 'x400aftn', 'x400swim'} <= members
