# SPDX-License-Identifier: Apache-2.0
"""A site is upgraded from the last release's packages under traffic, as NEWS.md and the guide describe.

Only "tools/prove-fresh RELEASE upgrade" provides the packages, so pytest collects these tests only if
X400D_PACKAGES is set (conftest.py). The partners of the second site run the programs of the build."""
import contextlib
import re

from upgrade.breaks import unintended
from upgrade.compare import missing

from . import guide
from .conftest import needs_site
from .forms import INSTALL_NEW_PACKAGES, PACKAGES
from .hosts import SHARED
from .test_second_site import switch_as_planned
from .two_sites import TwoSites

NEW, OLD = f'{SHARED}/packages', f'{SHARED}/packages/old'


def check_release_notes(host):
    """Every package has the notes, so they can be read before the upgrade."""
    notes = host.shell(INSTALL_NEW_PACKAGES + guide.quoted('backup', 'dpkg-deb'))
    assert '### Before you upgrade' in notes
    for package in *PACKAGES, 'x400drop':
        assert notes == host.shell(f'dpkg-deb --fsys-tarfile {NEW}/{package}_*.deb | '
                                   f'tar -xO ./usr/share/doc/{package}/NEWS.md')


def run_checklist(site):
    """The checks under "Before you upgrade" must work with the last release. Status 1 means no match."""
    checklist = re.search(r'^### Before you upgrade\n(.*?)^##?#? ', guide.page('NEWS.md'), re.S | re.M)[1]
    tables = ''.join(re.findall(r'^\| check \|.*?\n\n', checklist, re.S | re.M))
    in_tables = re.findall(r'^\| [^`|]*`(x400.*?)`', tables, re.M)
    in_sentences = re.findall(r'`(x400[^`]*)` (?:shows|lists|prints)', checklist)
    in_blocks = re.findall(r'^(x400.*?)(?: \| jq .*)?$', ''.join(checklist.split('```')[1::2]), re.M)
    checks = {*in_tables, *in_sentences, *in_blocks}
    assert checks or 'x400ctl' not in checklist
    host = site.service_host()
    for check in checks:
        done = host.run(check.replace('CONNECTOR', 'Paris'))
        assert done.returncode == 0 or (done.returncode == 1 and not done.stderr), f'{check}: {done.stderr}'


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


def files_and_units(site):
    """An upgrade must leave these as they are."""
    script = """
        find /etc/x400d /etc/logrotate.d/x400d -type f -printf '%u:%g %m ' -exec sha256sum {} ';' | sort
        find /etc/systemd/system/*.wants -name 'x400*' | sort
        systemctl list-units --plain --no-legend --state=active 'x400*.timer'"""
    return [node.shell(script) for node in site.nodes]


def timer_starts(site):
    """A timer that is restarted may run its job at once, while x400d is still down."""
    return [node.shell('systemctl show -p ActiveEnterTimestampMonotonic x400-backup.timer x400-sync.timer')
            for node in site.nodes]


@contextlib.contextmanager
def berne_is_down(site):
    site.traffic['berne'].close()
    yield
    site.traffic['berne'].reopen()


@contextlib.contextmanager
def berne_is_paused(site):
    """For a partner that is a whole x400d, and must keep running to send."""
    site.shell('x400ctl connector pause Berne')
    yield
    site.shell('x400ctl connector resume Berne')


def change_under_traffic(site, change, outage):
    """Mail flows on all paths, except that the outage keeps the mail for one partner queued."""
    traffic, files, objects = site.traffic, files_and_units(site), site.ctl('export --secrets')
    reachable = [path for path in traffic.paths if path.destination != 'berne']
    with outage(site):
        with traffic.flowing():
            traffic.wait_flowing(reachable)
            change(lambda: traffic.wait_flowing(reachable))
        check_version(site.nodes, NEW)
        assert files_and_units(site) == files
        assert not unintended(missing(objects, site.ctl('export --secrets')))
        traffic.check(unreachable=['Berne'])
        assert 'Berne' in traffic.queued().values()
    traffic.check()
    site.wait_healthy()


def upgrade(site, outage=berne_is_down):
    def upgrade_all_hosts(after_each_step):
        site.upgrade(after_each_step)
        site.branch.shell(f'{INSTALL_NEW_PACKAGES}apt install --only-upgrade --no-remove ./*.deb')
        check_version([site.branch], NEW)
        site.branch.shell('systemctl is-active x400drop-remote')
        after_each_step()

    site.nodes[0].shell('sed -i "s/rotate [0-9]*/rotate 400/" /etc/logrotate.d/x400d')
    check_version(site.nodes, OLD)
    before = timer_starts(site)
    change_under_traffic(site, upgrade_all_hosts, outage)
    assert timer_starts(site) == before


def test_upgrade(site_class, packages, tmp_path):
    with site_class(tmp_path, packages) as site:
        check_release_notes(site.branch)
        run_checklist(site)
        upgrade(site)
        host = site.service_host()
        host.shell('systemctl start x400-backup x400-sync')
        latest = host.shell('ls /var/backups/x400d/site-*').split()[-1]
        members = set(host.shell(f'tar -tf {latest} | cut -d . -f 1').split())
        assert {'x400d', 'x400-admin', 'x400drop', 'x400gw', 'x400aftn', 'x400swim'} <= members


@needs_site('active-active')
def test_a_second_site_takes_over_after_the_upgrade(packages, tmp_path, same_day):
    with TwoSites(tmp_path, packages) as site:
        upgrade(site, berne_is_paused)
        site.main_host.shell('x400-backup copy ex2')
        site.standby.shell(guide.quoted('second-site', 'x400-backup verify'))
        switch_as_planned(site)
        check_version(site.nodes, NEW)
