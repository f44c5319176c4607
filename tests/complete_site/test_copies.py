# SPDX-License-Identifier: Apache-2.0
"""A second copy of the site appears while the site has traffic: a backup is restored on a spare host, or the
old host returns after a takeover. The applications use only the live site, and miss nothing."""
import re

import pytest

from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import guide
from .conftest import needs_site
from .forms import ActiveActive, SingleHost
from .test_second_site import SLOW_INTERVAL, check_all_paths, make_last_copy, take_over
from .two_sites import PAGE, TwoSites

ARCHIVE = '/var/backups/site.tar'
UNITS = 'x400aftn x400aftn@G2 x400swim x400swim@MET x400gw x400drop'
SERVICES = {'G1', 'G2', 'SWIM', 'MET', 'Internet', 'EDI'}


def slowly_flowing(site):
    return site.traffic.flowing(dict.fromkeys(site.traffic.endpoints, SLOW_INTERVAL))


def copy_alerts(site):
    return [alert for alert in site.alerts() if alert['rule'] == 'second-copy']


def wait_until_all_are_refused(site, copy):
    def refused():
        return {alert['object'].rpartition('=')[2] for alert in copy_alerts(site)}

    wait_for(lambda: refused() == SERVICES, 'an alert about each copy', 2 * PATIENCE, every=2)
    alerts = copy_alerts(site)
    assert len([alert for alert in alerts if 'part-of' not in alert]) == 1
    for alert in alerts:
        assert f' on {copy.name} is refused' in alert['text']
        assert f' on {site.main_host.name}. Stop' in alert['text']


def check_that_copies_stay_refused(site, copy):
    """A restart of the live services must not hand the mail to a copy."""
    site.traffic.wait_flowing()
    with site.traffic.crash():
        site.main_host.shell(f'systemctl stop {UNITS}')
        site.traffic.send_round()
        copy.shell(f'systemctl restart {UNITS}')
        site.main_host.shell(f'systemctl start {UNITS}')
        site.traffic.wait_flowing()
    wait_until_all_are_refused(site, copy)


def start_restored_services(site, spare):
    """The operator even adapts the addresses, as for a move of the gateways."""
    spare.shell(f"sed -i 's/{re.escape(site.service_address)}:/{spare.address}:/' "
                '/etc/x400d/{aftn,swim,gateway}*.yaml; systemctl start x400d')
    spare.wait_until('x400ctl --json status')
    spare.shell(f'systemctl start {UNITS}')


@pytest.mark.parametrize('form', [pytest.param(SingleHost, marks=needs_site(), id='sqlite'),
                                  pytest.param(ActiveActive, marks=needs_site('active-active'),
                                               id='postgresql')])
def test_a_trial_restore_takes_no_mail(form, tmp_path, same_day):
    with form(tmp_path) as site:
        spare = site.add_host('spare')
        with slowly_flowing(site):
            site.traffic.wait_flowing()
            site.main_host.shell(guide.block('backup', 'Backup'))
            spare.write(ARCHIVE, site.main_host.shell(f'cat {ARCHIVE}', b''))
            print(spare.shell(f'x400-backup restore {ARCHIVE}'))
            spare.shut_down()
            spare.power_on()
            site.traffic.wait_flowing()
            assert not spare.shell("systemctl list-units --no-legend --state=active 'x400*'")

            if form is ActiveActive:  # A restored SQLite store is a site of its own.
                start_restored_services(site, spare)
                wait_until_all_are_refused(site, spare)
                check_that_copies_stay_refused(site, spare)
                spare.shell(f'systemctl stop {UNITS}; systemctl stop x400d')
                wait_for(lambda: not copy_alerts(site), 'the alert is resolved', PATIENCE, every=1)
        site.traffic.check()


@needs_site('active-active')
def test_the_old_host_returns_after_a_takeover(tmp_path, same_day):
    with TwoSites(tmp_path) as site:
        check_all_paths(site)
        make_last_copy(site)
        site.lose_active_site()
        take_over(site)
        check_all_paths(site)
        old = site.standby

        with slowly_flowing(site):
            site.power_on_lost_site()
            old.wait_until('journalctl -u x400d | grep "the database is superseded"')
            site.traffic.wait_flowing()

            # Without its database server, the old node joins the new site when it is started.
            old.shell("systemctl stop 'postgresql@*'; systemctl reset-failed; systemctl restart x400d")
            wait_until_all_are_refused(site, old)
            check_that_copies_stay_refused(site, old)

            site.rebuild_lost_site()
            site.main_host.shell(f'OTHER={old.name}\n' + guide.quoted(PAGE, 'x400ctl node forget'))
            wait_for(lambda: not copy_alerts(site), 'the alert is resolved', PATIENCE, every=1)
            site.traffic.wait_flowing()
        check_all_paths(site)
