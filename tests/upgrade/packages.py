# SPDX-License-Identifier: Apache-2.0
"""Upgrades a running site from the last release's Debian packages and downgrades it again, with the commands
of NEWS.md and docs/guide/backup.md.

Only "tools/prove-fresh RELEASE upgrade" can run this test, so the file has a name that pytest does not
collect. It provides a system on which the packages in /packages/old are installed. The new ones are in
/packages."""
import os
import pathlib
import re

from harness import systemd
from harness.mta import wait_for
from upgrade.packaged_site import BOOT, SET_UP, START_PARTNER, UNITS, Site

ROOT = pathlib.Path(__file__).resolve().parents[2]
GUIDE = (ROOT / 'docs/guide/backup.md').read_text()
NEWS = (ROOT / 'NEWS.md').read_text()
NEW, OLD = '/packages', '/packages/old'
SIGN_IN = """
curl --silent --show-error --fail --cacert /var/lib/x400-admin/certificate.pem -H 'X-X400: 1' \\
    --json '{"name": "ada", "password": "correct horse battery"}' https://127.0.0.1:8443/session
"""
# Nothing listens on the brokers' ports.
SWIM_BROKERS = {'x400swim': '127.0.0.1:5671', 'x400swim@MET': '127.0.0.1:5673'}
ADD_SWIM = f"""
apt install {NEW}/x400swim_*.deb
echo secret >amhs.password
x400ctl swim setup IUTBSWIM --target IUTB=/queues/from-amhs --source /queues/to-amhs \\
    broker=amqps://127.0.0.1:5671 broker-user=amhs --password-file amhs.password
x400ctl swim setup IUTCSWIM --target IUTC=/queues/from-amhs --name MET \\
    broker=amqps://127.0.0.1:5673 broker-user=amhs --password-file amhs.password
systemctl enable --now x400swim x400swim@MET
"""


def guide_commands(heading):
    return re.search(rf'^#+ {heading}\n.*?^```sh\n(.*?)^```', GUIDE, re.S | re.M)[1]


def quoted_command(page, start):
    return re.search(f'`({re.escape(start)}[^`]*)`', page)[1]


def configuration(site):
    files = site.output("find /etc/x400d /etc/logrotate.d/x400d -type f -printf '%u:%g %m ' "
                        "-exec sha256sum {} ';' | sort")
    return files, site.ctl('export --secrets')


def check_site_runs(site, packages):
    version = site.output(f'dpkg-deb --field {packages}/x400d_*.deb Version').strip()
    for unit in UNITS:
        assert site.machine.property(unit, 'ActiveState') == 'active', unit
        assert site.machine.property(unit, 'UnitFileState') == 'enabled', unit
        assert site.machine.property(unit, 'NRestarts') == '0', unit
        running = site.output(f'/proc/{site.machine.property(unit, "MainPID")}/exe --version')
        assert running.split()[1].partition('+')[0] == version, unit
    assert site.machine.property('x400-backup.timer', 'ActiveState') == 'active'
    assert site.machine.property('x400drop-remote', 'ActiveState') == 'inactive'
    assert not site.output("dpkg --audit; systemctl --failed --no-legend list-units 'x400*'")
    assert '"ada"' in site.output(SIGN_IN)


def wait_until_health_is_ok(site):
    wait_for(lambda: site.attempt('x400ctl health').returncode == 0, 'health is OK', 120, 1)
    site.run('x400ctl health')


def check_site_is_healthy(site):
    site.submit_batch()
    site.check_each_message_arrives_once()
    wait_until_health_is_ok(site)


def check_release_notes_are_packaged(site):
    notes = site.output(f'cd {NEW}; ' + quoted_command(GUIDE, 'dpkg-deb'))
    assert 'Before you upgrade' in notes
    for package in re.findall(r'^Package: (.*)', (ROOT / 'debian/control').read_text(), re.M):
        assert notes == site.output(f'dpkg-deb --fsys-tarfile {NEW}/{package}_*.deb | '
                                    f'tar -xO ./usr/share/doc/{package}/NEWS.md')


def install_under_load(site, commands, packages):
    """Runs the commands while mail is being submitted, and mail is queued for a partner that is down."""
    installed = "dpkg-query --show --showformat '${Package} ${Status}\n' 'x400*' | grep ' installed'"
    before = configuration(site), site.output(installed)
    site.run('systemctl stop paris')
    site.submit_batch()
    with site.traffic():
        site.run(f'cd {NEW}\n{commands}')
    check_site_runs(site, packages)
    assert (configuration(site), site.output(installed)) == before
    assert site.ctl('queue list --connector Paris')['items']


def reconnect_partner(site):
    site.run(f'{START_PARTNER}\nx400ctl connector open Paris')


def upgrade(site):
    """Follows the release notes of 0.5.0."""
    def warns_about_postfix():
        return 'every client in mynetworks' in str(site.alerts())

    site.run('systemctl enable --now x400-sync.timer')
    site.run(quoted_command(NEWS, 'systemctl disable --now x400-sync'))
    install_under_load(site, guide_commands('Upgrade'), NEW)
    assert site.machine.property('x400-sync.timer', 'ActiveState') == 'inactive'

    wait_for(warns_about_postfix, 'x400gw warns with event 20515', 120, 1)
    wait_for(lambda: 'Paris' in str(site.alerts()), 'the partner has an alert')
    wait_until_health_is_ok(site)  # An unreachable partner is only a notice at first.
    site.run(quoted_command(NEWS, 'x400gw-postfix -t none').replace('DOMAIN...', 'x400.example.com'))
    site.run(quoted_command(NEWS, 'systemctl reload postfix'))
    site.run(quoted_command(NEWS, 'x400ctl events ack'))
    site.run(quoted_command(NEWS, 'x400ctl set TCP connect-from=public-address'))
    reconnect_partner(site)
    check_site_is_healthy(site)

    # The gateway warns once after each start.
    site.run("systemctl restart x400gw; x400ctl ping 'to Internet'")
    check_site_is_healthy(site)
    assert not warns_about_postfix()


def downgrade(site):
    site.run(quoted_command(NEWS.partition('### Downgrading')[2], 'x400ctl set TCP'))
    install_under_load(site, guide_commands('Downgrade'), OLD)
    reconnect_partner(site)
    check_site_is_healthy(site)


def add_swim_gateways(site):
    site.run(ADD_SWIM)
    for unit, broker in SWIM_BROKERS.items():
        assert site.output(f'stat -c %U /proc/{site.machine.property(unit, "MainPID")}') == 'x400swim\n'
        wait_for(lambda: broker in str(site.alerts()), f'{unit} reports its broker to x400d', 120, 1)


def check_nightly_backup(site):
    site.run('systemctl start x400-backup')
    members = site.output('tar -tf /var/backups/x400d/site-*').split()
    assert {*UNITS, *SWIM_BROKERS} <= {member.partition('.')[0] for member in members}


def downgrade_by_restoring(site):
    """The last release cannot read the configuration, because it has a SWIM gateway."""
    site.run('apt remove x400swim')
    for unit in SWIM_BROKERS:
        assert site.machine.property(unit, 'MainPID') == '0', unit
    site.attempt(f'cd {NEW}\n' + guide_commands('Downgrade'))
    assert site.machine.property('x400d', 'ActiveState') != 'active'
    site.run(quoted_command(GUIDE, 'x400-backup restore /var/backups/before-upgrade.tar'))
    check_site_runs(site, OLD)
    assert site.attempt('x400ctl health').stdout.startswith('X400 CRITICAL')
    assert 'SWIM' not in site.output('x400ctl export')
    site.run(quoted_command(GUIDE, 'x400ctl events ack'))
    check_site_is_healthy(site)


def test_guide_can_be_followed(tmp_path):
    (tmp_path / 'tree').mkdir()
    with systemd.Machine(tmp_path / 'tree', tmp_path / 'log', os.environ['X400D_FRESH']) as machine:
        site = Site(machine)
        try:
            check_release_notes_are_packaged(site)
            site.run(BOOT + SET_UP)
            check_site_runs(site, OLD)
            check_site_is_healthy(site)

            upgrade(site)
            downgrade(site)

            # The site is idle during this backup, so restoring it must not lose or repeat any mail.
            site.run(f'cd {NEW}\n' + guide_commands('Upgrade'))
            check_site_runs(site, NEW)
            add_swim_gateways(site)
            check_nightly_backup(site)
            downgrade_by_restoring(site)
            assert 'refused system call' not in site.output('journalctl')
        except BaseException:
            print(site.attempt('set +e; journalctl -n 100; x400ctl health; x400ctl queue list; mailq').stdout)
            raise
