# SPDX-License-Identifier: Apache-2.0
"""Each node of the active/active site is drained, restarted and killed in turn, under traffic."""
import pytest

from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import guide
from .conftest import needs_site
from .forms import ActiveActive
from .prometheus import Prometheus

pytestmark = [needs_site('active-active'), pytest.mark.needs('prometheus')]

# x400d logs this when an address has left while an association was using it.
STRANDED = 'no longer assigned to this host'


def start_consoles(site):
    for node in site.nodes[1:]:
        node.write('/etc/x400d/admin.yaml', f'listen: ["{node.address}:8443"]\n')
        node.shell(guide.quoted('monitoring', 'systemctl enable --now x400-admin'))
    return {node.address: node for node in site.nodes}


def wait_all_ready(site):
    for node in site.nodes:
        node.wait_until('x400ctl node list | grep -cw ready | grep -x 3')


def drain_and_restart(site, node):
    with site.traffic.fault(f'{node.name} is drained'):
        node.shell('x400ctl node drain')
        node.wait_until('ip -brief address | grep -q "192.0.2.1[123]" || echo released')
        node.shell('x400ctl node resume')
    with site.traffic.fault(f'{node.name} is restarted'):
        node.shell('systemctl restart x400d')
        wait_all_ready(site)


def kill(site, node, prometheus):
    """x400d is killed on the host of the gateways, and the other hosts lose power."""
    expected = [*site.notified_hosts(), node.name]
    with site.traffic.fault(f'{node.name} fails', is_crash=True):
        if node is site.main_host:
            node.shell('systemctl kill -s KILL x400d')
        else:
            node.power_off()
            prometheus.wait_firing('node-gone')
    wait_for(lambda: site.notified_hosts() == expected, f'{node.name} is notified', PATIENCE)
    if not node.is_on:
        node.power_on()
    wait_all_ready(site)


def test_each_node_is_restarted_and_killed_in_turn(tmp_path):
    with ActiveActive(tmp_path) as site:
        details = {name: site.hosts_in_details(name) for name in ('Paris', 'Berne')}
        assert details == {'Paris': [site.address], 'Berne': [site.address]}
        site.shell('x400ctl set Berne local-address=192.0.2.13')
        prometheus = Prometheus(site, start_consoles(site))
        site.traffic.send_round()
        site.traffic.check()
        prometheus.wait_quiet()

        with site.traffic.flowing():
            for node in site.nodes:
                drain_and_restart(site, node)
        site.traffic.check()
        assert not [node.name for node in site.nodes if STRANDED in node.shell('journalctl -u x400d')]
        assert site.notified_hosts() == []

        with site.traffic.flowing():
            for node in site.nodes:
                kill(site, node, prometheus)
        site.traffic.check()
        assert site.notified_hosts() == [node.name for node in site.nodes]
        for name, address in ('Paris', site.address), ('Berne', '192.0.2.13'):
            assert site.hosts_in_details(name) == [address]
            assert site.traffic[name.lower()].sources == {address}
