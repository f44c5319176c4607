# SPDX-License-Identifier: Apache-2.0
"""The site is complete in each form, and the ledger notices what goes wrong on it."""
import pytest

from harness.mta import wait_for

from . import guide
from .conftest import needs_site
from .forms import SingleHost
from .ledger import Kind


def shipped_units(site):
    """Both lists are read, so that a build without one of the gateways fails too."""
    in_source = {path.name.removesuffix('.in') for pattern in ('*.service.in', '*.timer')
                 for path in (guide.ROOT / 'dist').glob(pattern)}
    installed = {path.name for path in site.software.tree.rglob('systemd/system/*')}
    of_second_site = {'x400-backup-copy.service', 'x400-backup-copy.timer'}  # See test_second_site.py.
    units = (in_source | installed) - of_second_site
    return {unit for unit in units if site.has_second_gateways or '@' not in unit}


def units_in_use(site):
    """The units that are running, and the jobs that run successfully when their timer's command is given."""
    found = {'x400d.service'} if site.answering_host() else set()  # Pacemaker does not use its unit.
    for host in site.hosts.values():
        for unit in host.shell("systemctl list-units --plain --no-legend --state=active 'x400*' "
                               "| cut -d ' ' -f 1").split():
            name, _, kind = unit.rpartition('.')
            found.add(f'{name.partition("@")[0]}@.{kind}' if '@' in name else unit)
            if kind == 'timer':
                host.shell(f'systemctl start {name}')
                found.add(f'{name}.service')
    return found


def check_all_paths_work(site):
    entries = site.traffic.send_round()
    site.traffic.check()
    assert [entry.path for entry in entries if not entry.arrivals] == []


def test_every_shipped_unit_runs_and_every_path_works(site_class, tmp_path, same_day):
    with site_class(tmp_path) as site:
        check_all_paths_work(site)
        of_tower = [entry for entry in site.ledger.all() if 'tower' in entry.path]
        assert len(site.ctl('mailbox list Supervisor')) == len(of_tower)
        assert shipped_units(site) <= units_in_use(site)
        assert any(host.run('ls /var/backups/x400d/site-*').stdout for host in site.nodes)
        site.wait_healthy()
        site.branch.shell('x400drop status')


def faults(site):
    return [(problem.kind, problem.token) for problem in site.traffic.problems()]


def plant_loss(site):
    """The message is accounted for while it is queued, and lost once an operator has deleted it."""
    site.shell('x400ctl connector pause Paris')
    entry = site.traffic.send('ann', 'paris')
    assert site.traffic.queued() == {entry.token: 'Paris'} and faults(site) == []
    [item] = site.ctl('queue list')['items']
    site.shell(f'x400ctl queue delete --yes {item["id"]}; x400ctl connector resume Paris')
    return [(Kind.LOST, entry.token)]


def plant_duplicate(site):
    """The application puts a file into "out" again."""
    entry = site.traffic.send('folders', 'paris')
    wait_for(lambda: site.traffic.collect() or entry.reports, 'the file arrives')
    site.traffic['folders'].send(entry, site.traffic['paris'])
    wait_for(lambda: site.traffic.collect() or entry.reports[1:], 'the copy arrives')
    return [(Kind.REPORT_DUPLICATE, entry.token), (Kind.DUPLICATE, entry.token)]


def plant_false_report(site):
    """The partner reports a delivery, but discards the message."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(site.traffic['berne'], 'record', lambda *_: None)
        entry = site.traffic.send('ann', 'berne')
        wait_for(lambda: site.traffic.collect() or entry.is_confirmed, 'the report arrives')
    return [(Kind.LOST, entry.token), (Kind.FALSE_DELIVERY_REPORT, entry.token)]


def plant_altered_file(site):
    """One bit changes on the disk before the application reads the file."""
    entry = site.traffic.send('paris', 'folders')
    [(path, data)] = wait_for(lambda: [(path, data) for path, data in site.traffic['folders'].files('*/in/*')
                                       if data == entry.content], 'the file arrives')
    path.write_bytes(data[:-1] + bytes([data[-1] ^ 1]))
    wait_for(lambda: site.traffic.collect() or entry.reports, 'the report arrives')
    return [(Kind.ALTERED, entry.token)]


def plant_altered_text(site):
    """One letter changes on the way to the site."""
    paris = site.traffic['paris']
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(paris, 'enqueue', lambda octets: paris.outbox.append(octets.replace(b'LINE', b'LANE')))
        entry = site.traffic.send('paris', 'ann')
    wait_for(lambda: site.traffic.collect() or entry.reports, 'the report arrives')
    return [(Kind.ALTERED, entry.token)]


@needs_site()
def test_the_ledger_finds_planted_faults(tmp_path):
    with SingleHost(tmp_path) as site:
        expected = []
        for plant in plant_loss, plant_duplicate, plant_false_report, plant_altered_file, plant_altered_text:
            expected += plant(site)
            assert faults(site) == expected

        site.main_host.shell('systemctl stop x400swim@MET x400-sync.timer')
        missing = shipped_units(site) - units_in_use(site)
        assert missing == {'x400swim@.service', 'x400-sync.timer', 'x400-sync.service'}
