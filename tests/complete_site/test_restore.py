# SPDX-License-Identifier: Apache-2.0
"""The site is restored as docs/guide/backup.md describes: after its loss, in place, and on new hardware."""
import re

import pytest

from harness.api import Api
from harness.mta import wait_for

from . import guide, services
from .conftest import needs_site
from .forms import FORMS, ActiveActive
from .ledger import Exemption

ARCHIVE = '/var/backups/site.tar'


def back_up_with_mail_in_the_store(site):
    """Returns the archive. It has queued mail for a partner that is down, and unread mail."""
    traffic = site.traffic
    with traffic.flowing():
        traffic.wait_flowing()
    traffic.check()
    traffic['berne'].close()
    traffic.send('console', 'berne')
    traffic.check(unreachable=['Berne'])

    # Whoever reads these two messages before the loss gets them again afterwards.
    for source, destination in ('aftn', 'tower'), ('paris', 'ann'):
        entry = traffic.send(source, destination)
        entry.exemptions.add(Exemption.RESTORE)
    wait_for(lambda: site.ctl('mailbox list IUTAZTZX'), 'the mail is in the mailbox')
    host = site.service_host()
    host.shell(guide.block('backup', 'Backup'))
    return host.shell(f'cat {ARCHIVE}', b'')


def active_units(host):
    return host.shell("systemctl list-units --plain --no-legend --state=active "
                      "'x400*.service' 'x400*.timer' | cut -d ' ' -f 1").split()


def restore(site, archive):
    spare = site.add_bare_host()
    spare.write(ARCHIVE, archive)
    assert 'can be restored' in spare.shell(guide.block('backup', 'Testing a backup'))
    said = spare.shell(guide.block('backup', 'Restore'))
    print(said)
    assert not active_units(spare)
    spare.shell(re.search('run: (systemctl enable --now .*)', said)[1])
    *join_postfix, ping = services.JOIN_POSTFIX.splitlines()
    spare.shell('\n'.join(['systemctl enable --now postfix', *join_postfix]))
    # In a cluster, the gateway first waits for a report from its lost copy; see docs/reference/copies.md.
    spare.wait_until(f'{ping} >/dev/null && echo connected')
    return spare


def skip_aftn_numbers_since_the_backup(site, spare):
    """The restored tracking lacks the messages after the backup, which their addressees already have."""
    for gateway, name in site.aftn_gateways().items():
        centre = site.traffic[name].centre
        next_in = int(centre.waiting[0][0][3:]) if centre.waiting else centre.next_number
        spare.wait_until(f'x400ctl aftn numbers --next-in {next_in} --gateway {gateway}')
        assert 'skips' in spare.shell(f'x400ctl --json aftn cases --gateway {gateway}')
        spare.shell(f'x400ctl aftn act confirm --filter kind=numbers --gateway {gateway}')


def open_aftn_channels(site, spare):
    for gateway in site.aftn_gateways():
        commands = guide.block('backup', 'Gateways', {'\n': f' --gateway {gateway}\n'}, number=1)
        spare.wait_until(f'{commands}echo open')


def test_the_site_is_lost_and_restored(site_class, tmp_path, same_day):
    with site_class(tmp_path) as site:
        traffic = site.traffic
        archive = back_up_with_mail_in_the_store(site)
        units = active_units(site.service_host())
        for path in traffic.paths:
            if 'berne' not in path:
                traffic.send(path.source, path.destination)
        traffic.check(unreachable=['Berne'])

        lost_nodes = site.nodes
        with traffic.crash():
            site.lose_all_hosts()
            for source, destination in ('paris', 'ann'), ('swim', 'weather'), ('branch', 'folders'):
                traffic.send(source, destination)  # These wait on the sender's side.
            spare = restore(site, archive)
            site.expire_dead_connections()  # Otherwise a broker could also hold back a later message.
        for unit in 'x400d', *units:
            spare.shell(f'systemctl is-enabled {unit}; systemctl is-active {unit}')
        spare.wait_until('x400ctl health | grep CRITICAL')
        skip_aftn_numbers_since_the_backup(site, spare)
        open_aftn_channels(site, spare)

        traffic['berne'].reopen()
        with traffic.flowing():
            traffic.wait_flowing()
        traffic.check()
        for node in lost_nodes[1:] if isinstance(site, ActiveActive) else ():
            spare.shell(f'x400ctl node forget {node.name}')
        for alert in site.alerts():
            if alert['rule'] == 'crashed':  # The database still lists the lost node as running.
                Api(spare).post('/v1/attention', {'id': alert['id'], 'acknowledge': True})
        spare.shell('x400ctl events ack --filter acked:no; systemctl start x400-backup x400-sync')
        site.wait_healthy()


def mount_partner_folders(site, host):
    """The application then reaches its folders only through the mounts of the guide's SFTP recipe."""
    application = site.traffic['folders']
    mount = re.search(r'^mkdir.*^mount.*?\n', guide.block('folder-access', 'SFTP'), re.S | re.M)[0]
    for partner in application.partners.values():
        host.shell(mount.replace('bistro-sftp', 'sftp').replace('bistro', partner))
    application.SPOOL = '/srv/sftp'


@pytest.mark.parametrize('form', [pytest.param(form, marks=needs_site(form))
                                  for form in ('single-host', 'active-active')])
def test_a_restore_with_a_mounted_folder(form, tmp_path, same_day):
    def exchange():
        traffic.send_round()
        traffic.check()

    with FORMS[form](tmp_path) as site:
        traffic, host = site.traffic, site.service_host()
        traffic.paths = [path for path in traffic.paths if 'folders' in path[:2]]
        mount_partner_folders(site, host)
        exchange()
        for damage, parts, words in ((':', 'files x400drop', 'x400drop: restored'),
                                     ('rm -r /var/spool/x400drop/bistro', '', 'missing folders: bistro')):
            host.shell(f'x400-backup save {ARCHIVE}; {damage}')
            with traffic.crash():
                assert words in host.shell(f'x400-backup restore {ARCHIVE} {parts}')
                host.wait_until('x400ctl node ready && echo ready')
            exchange()
        assert not host.shell('find /var/spool/x400drop -path "*/out/*"')


@needs_site()
@pytest.mark.parametrize('form', ['single-host'])  # The release check selects these tests by their form.
def test_a_single_host_moves_to_new_hardware(form, tmp_path, same_day):
    """As the guide says, the applications of the drop folders and Ann's script are stopped. The queue of
    Postfix is not moved. All other mail keeps coming."""
    with FORMS[form](tmp_path) as site:
        traffic, old = site.traffic, site.main_host
        paths = traffic.paths
        traffic.paths = [path for path in paths
                         if path.source != 'ann' and not {'folders', 'internet'} & set(path[:2])]
        with traffic.flowing():
            traffic.wait_flowing()
            old.shell(guide.quoted('backup', 'x400ctl node drain'))
            for gateway in site.aftn_gateways():
                old.wait_until(f'x400ctl aftn status --gateway {gateway} | grep " 0 messages for the AFTN"')
            old.shell(guide.block('backup', 'Moving to new hardware'))
        archive = old.shell('cat /var/backups/move.tar', b'')
        site.lose_all_hosts()
        spare = restore(site, archive)
        open_aftn_channels(site, spare)
        traffic.paths = paths
        traffic.send_round()
        traffic.check()
