# SPDX-License-Identifier: Apache-2.0
"""The complete site under Pacemaker survives the failure of each host, and can be restored in place."""
import contextlib
import re

import pytest

from harness.mta import wait_for
from harness.pacemaker import PATIENCE, VIP

from . import guide
from .conftest import needs_site
from .forms import Pacemaker
from .prometheus import Prometheus
from .recovery import fail_node, rejoin, shorten_postfix_retries

pytestmark = needs_site('pacemaker')


@pytest.fixture(name='site')
def site_fixture(tmp_path):
    with Pacemaker(tmp_path) as site:
        yield site
        assert site.hosts_in_details('Paris') == [VIP]
        assert site.traffic['paris'].sources | site.traffic['berne'].sources == {VIP}


def exchange(site):
    # Pacemaker may report Postfix as started before it listens.
    site.service_host().wait_until('ss -Hltn sport = 25')
    entries = site.traffic.send_round()
    site.traffic.check()
    assert [entry.path for entry in entries if not entry.arrivals] == []


def fail_each_node(site, measured):
    for _ in site.nodes:
        active, standby = site.roles()
        with measured('the active node loses power', 60, is_crash=True):
            site.traffic.send('tower', 'aftn', is_distress=True)
            fail_node(site, active)
        assert site.roles() == (standby, active)
        rejoin(site, active)
    _, standby = site.roles()
    with measured('the standby node loses power', 5):
        fail_node(site, standby)
    rejoin(site, standby)


def fail_witness(site, measured):
    """Restarts and moves must work without it."""
    active, standby = site.roles()
    with measured('the witness loses power', 5):
        site.witness.power_off()
        site.wait_votes(2)
    with measured('x400d is killed', 60, is_crash=True):
        active.shell('kill -KILL $(cat /run/x400d-mta.pid)')
        active.wait_until('crm_failcount --query -r mta | grep -v value=0')
        assert site.roles() == (active, standby)
    with measured('a planned move', 60):
        site.move()
    rejoin(site, site.witness)


def test_each_host_fails_in_turn(site, form):
    @contextlib.contextmanager
    def measured(cause, bound, is_crash=False):
        site.traffic.wait_flowing()
        with site.traffic.fault(cause, is_crash, is_unaided=True) as delays:
            yield
        form.figure(f'{cause}: longest pause, s', max(one.longest_pause for one in delays.values()), bound)

    shorten_postfix_retries(site)
    with site.traffic.flowing(dict.fromkeys(('berne', 'internet', 'folders', 'paris'), 0.5)):
        fail_each_node(site, measured)
        fail_witness(site, measured)
    site.traffic.check()
    assert len(site.fenced) == 3
    for source in 'berne', 'internet', 'folders':
        delivered = sum(entry.path[:2] == (source, 'paris') for entry in site.ledger.all() if entry.arrivals)
        form.floor(f'messages delivered from {source}', delivered, 100)


@contextlib.contextmanager
def notification(site, host):
    expected = [*site.notified_hosts(), host]
    yield
    wait_for(lambda: site.notified_hosts() == expected, f'{host} is notified', 2 * PATIENCE)


@pytest.mark.needs('prometheus')
def test_failures_are_notified_once_and_planned_work_is_not(site):
    prometheus = Prometheus(site, {VIP: site.service_host()})
    with site.traffic.flowing():
        site.shell('x400ctl node drain; x400ctl node resume; crm resource restart mta')
        site.traffic.wait_flowing()
        site.move()
        site.traffic.wait_flowing()
    site.traffic.check()
    prometheus.wait_quiet()

    active, standby = site.roles()
    with notification(site, 'witness'):
        site.witness.power_off()
        prometheus.wait_firing('host-missing')
    rejoin(site, site.witness)
    with notification(site, standby.name):
        fail_node(site, standby)
    rejoin(site, standby)
    with notification(site, active.name), site.traffic.crash():
        fail_node(site, active)
    standby.wait_until(f'x400ctl health | grep "{active.name} is down"')
    rejoin(site, active)
    with notification(site, standby.name), site.traffic.crash():
        standby.shell('kill -KILL $(cat /run/x400d-mta.pid)')
    with site.traffic.crash(), site.traffic.flowing():
        site.traffic.wait_flowing()
    site.traffic.check()
    assert site.notified_hosts() == ['witness', standby.name, active.name, standby.name]


def ruin_and_restore(active, standby):
    """The store, the console's key and a gateway's state are lost, and Pacemaker gives the MTA up."""
    assert not standby.shell('systemctl start x400-backup; find /var/backups -name "site*"')
    active.shell('x400-backup save /var/backups/site.tar; x400ctl add mailbox Later')
    saved = active.shell('cat /var/backups/site.tar', b'')
    assert b'run the restore on that node' in standby.shell('! x400-backup restore - 2>&1', saved)
    active.shell(f'crm resource ban mta-all {standby.name};'
                 'mv /etc/x400d/admin.yaml /root; rm -r /var/lib/x400-admin/* /var/lib/x400gw/*;'
                 'cd /var/lib/x400d; rm store.db*; echo ruined >store.db;'
                 'kill -9 $(cat /run/x400d-mta.pid)')
    active.wait_until('crm_mon -1 | grep mta.start')
    active.shell('crm_resource --wait; ! mountpoint /var/lib/x400gw')
    said = active.shell(guide.block('backup', 'Restore'))
    assert dict(re.findall(r'^(x400\S+): (\w+)', said, re.M)) == {
        'x400d': 'restored', 'x400-admin': 'restored', 'x400gw': 'restored', 'x400aftn': 'kept',
        'x400drop': 'kept', 'x400swim': 'kept'}
    assert 'systemctl' not in said and active.run('systemctl is-enabled x400d x400gw').returncode != 0
    assert 'Later' not in active.shell('x400ctl export')
    active.wait_until('x400ctl health | grep "the store was restored"')
    assert 'Failed' not in active.shell('crm_mon -1')
    standby.shell('x400-backup restore - files; crm resource clear mta-all', saved)


def break_aftn_gateway(site, node):
    """The gateway can no longer start on this node, which must not affect the other services."""
    with site.traffic.crash():
        node.shell('echo typo >>/etc/x400d/aftn.yaml; systemctl kill -s KILL x400aftn')
    wait_for(lambda: re.search(r'aftn\s\S+\s+Stopped.*aftn.start', node.shell('crm_mon -1r'), re.S),
             'the start of the gateway fails', PATIENCE, every=1)
    node.shell('crm_resource --wait; x400ctl node ready; systemctl is-active x400drop')


def test_a_site_survives_a_move_a_restore_and_a_network_split(site):
    first, second = site.roles()
    assert 'submit-users' in second.shell('! sendmail Ann@x400.example.com 2>&1', 'Subject: refused\n')
    second.shell('systemd-tmpfiles --create x400d.conf')  # as an upgrade of the package does
    assert 'not permitted' in second.shell('! timeout 60 x400d -c /etc/x400d/node.yaml 2>&1')
    site.traffic.send_round()
    site.move()
    exchange(site)
    ruin_and_restore(second, first)
    exchange(site)

    break_aftn_gateway(site, second)
    second.shell('sed -i /^typo$/d /etc/x400d/aftn.yaml')
    second.wait_until('crm_mon -1 | grep "aftn.(.*Started"')  # A failed start is soon repeated.
    break_aftn_gateway(site, second)

    with site.traffic.crash():
        site.network.unplug(second.name)
        wait_for(lambda: site.fenced == [second.name], 'the isolated node is fenced', PATIENCE)
        assert site.roles() == (first, second)
        site.expire_dead_connections()
    exchange(site)
