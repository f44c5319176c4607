# SPDX-License-Identifier: Apache-2.0
"""Today's x400-backup restores the archives of earlier releases. tests/upgrade/site_backup.py made them."""
import re

import pytest

from harness.mta import wait_for
from upgrade import clock, recording
from upgrade.breaks import unintended
from upgrade.compare import missing
from upgrade.site_backup import ARCHIVE, PARTIAL, contents, new_host

ACTIVE_OR_ENABLED = """systemctl list-units --plain --no-legend --state=active 'x400*.service' 'x400*.timer'
                       find /etc/systemd/system -path '*.wants/x400*'"""


def start_command(said):
    return re.search('run: (systemctl enable --now .*)', said)[1]


@pytest.mark.needs('systemd', 'namespaces')
@pytest.mark.parametrize('engine', [
    'sqlite', pytest.param('postgresql', marks=pytest.mark.needs('postgresql'))])
@pytest.mark.parametrize('release', recording.releases('site-sqlite.json'), ids=lambda path: path.name)
def test_a_whole_site_is_restored_on_a_new_host(tmp_path, release, engine):
    was = recording.read(release / f'site-{engine}.json')
    with clock.set_to(was['made-ms']), new_host(tmp_path, engine, release / f'site-{engine}.tar.xz') as shell:
        said = shell(f'x400-backup restore {ARCHIVE}')
        assert not shell(ACTIVE_OR_ENABLED)
        shell(start_command(said))
        for unit in was['units']:
            assert f'{unit}: restored' in said
            shell(f'systemctl is-enabled {unit}; systemctl is-active {unit}')
        shell('systemctl is-enabled x400-backup.timer')
        wait_for(lambda: 'IBA001' in shell('x400ctl aftn find text:TST101 || true'), 'the AFTN journal')
        wait_for(lambda: contents(shell)['queue'], 'the queue is loaded')
        assert not unintended(missing(was['contents'], contents(shell)))
        assert shell('x400ctl mailbox export Ann last --part 1').strip() == 'order'

        # Files that may have been processed since the backup are set aside.
        assert 'invoice' in shell('cat /var/spool/x400drop/ann/restored-in/*')
        assert shell('cat /var/log/x400drop/remote/p/restored-out/order') == 'remote order\n'
        set_aside = re.search(r'/\S+\.aftn', said)[0]
        assert 'TST101' in shell(f'cat {set_aside}') and not shell('ls /var/spool/x400aftn/out')
        shell('x400-backup save /var/backups/next.tar')


# Under Pacemaker only the timers are enabled, and release 0.5.0 recorded nothing else.
AS_IF_FROM_PACEMAKER = f"""
mkdir /root/members; cd /root/members; tar -xf {ARCHIVE}
echo x400-backup.timer >enabled
rm SHA256SUMS; sums=$(sha256sum -- *); echo "$sums" >SHA256SUMS; tar -cf {ARCHIVE} -- *
"""


@pytest.mark.needs('systemd', 'namespaces')
def test_services_that_an_old_backup_does_not_list_are_left_to_the_operator(tmp_path):
    [release] = [path for path in recording.releases('site-sqlite.json') if path.name == '0.5.0']
    was = recording.read(release / 'site-sqlite.json')
    with clock.set_to(was['made-ms']), new_host(tmp_path, 'sqlite', release / 'site-sqlite.tar.xz') as shell:
        said = shell(f'{AS_IF_FROM_PACEMAKER} x400-backup restore {ARCHIVE}')
        assert start_command(said) == 'systemctl enable --now x400d x400-backup.timer'
        unused = re.search('disabled when the backup was taken: (.*)', said)[1]
        assert set(unused.split()) == set(was['units']) - {'x400d'}


@pytest.mark.needs('systemd', 'namespaces')
def test_a_restore_resumes_only_what_the_same_host_ran(tmp_path):
    release = recording.releases('site-sqlite.json')[-1]
    was = recording.read(release / 'site-sqlite.json')
    with clock.set_to(was['made-ms']), new_host(tmp_path, 'sqlite', release / 'site-sqlite.tar.xz') as shell:
        shell(start_command(shell(f'x400-backup restore {ARCHIVE}')))
        said = shell(f'systemctl disable --now x400gw; systemctl stop x400d; x400-backup restore {ARCHIVE}')
        assert start_command(said) == 'systemctl enable --now x400gw'
        states = shell('systemctl is-active x400d x400gw x400drop').split()
        assert states == ['active', 'inactive', 'active']

        # A test system must not become a second live copy of the site, now or at its next boot.
        said = shell('systemctl disable --now x400-backup.timer\n'
                     f'echo "node-name: staging" >>/etc/x400d/node.yaml; x400-backup restore {ARCHIVE}')
        assert 'This host was staging' in said and not shell(ACTIVE_OR_ENABLED)
        assert set(start_command(said).split()) >= set(was['units'])


@pytest.mark.needs('systemd', 'namespaces')
def test_restoring_some_parts_starts_no_other_service(tmp_path):
    release = recording.releases('site-sqlite.json')[-1]
    was = recording.read(release / 'site-sqlite.json')
    with clock.set_to(was['made-ms']), new_host(tmp_path, 'sqlite', release / 'site-sqlite.tar.xz') as shell:
        assert 'specify the part "files" too' in shell(f'! x400-backup restore {ARCHIVE} x400d 2>&1')
        said = shell(f'x400-backup restore {ARCHIVE} files x400d')
        assert start_command(said) == 'systemctl enable --now x400d x400-backup.timer'
        shell(start_command(said))
        shell(f'x400-backup restore --no-start {ARCHIVE} files x400d; ! systemctl is-active x400d')
        shell(f'x400-backup restore {ARCHIVE} files x400d')
        states = shell('systemctl is-active x400d x400gw x400drop').split()
        assert states == ['active', 'inactive', 'inactive']


@pytest.mark.needs('systemd', 'namespaces', 'postgresql')
@pytest.mark.parametrize('release', recording.releases('site-services.tar.xz'), ids=lambda path: path.name)
def test_a_partial_backup_restores_the_services_and_is_known_as_partial(tmp_path, release):
    was = recording.read(release / 'site-postgresql.json')
    archives = release / 'site-postgresql.tar.xz', release / 'site-services.tar.xz'
    with clock.set_to(was['made-ms']), new_host(tmp_path, 'postgresql', *archives) as shell:
        shell(start_command(shell(f'x400-backup restore {ARCHIVE} files x400d')))
        said = shell(f'x400-backup restore {PARTIAL} services')
        assert 'This partial backup' in said
        for unit in set(was['units']) - {'x400d'}:
            assert f'{unit}: restored' in said
            shell(f'systemctl start {unit}')
        wait_for(lambda: 'IBA001' in shell('x400ctl aftn find text:TST101 || true'), 'the AFTN journal')
        wait_for(lambda: contents(shell)['queue'], 'the queue is loaded')
        assert not unintended(missing(was['contents'], contents(shell)))
        shell(f'x400-backup save {PARTIAL} services')  # This may replace only a partial backup.
