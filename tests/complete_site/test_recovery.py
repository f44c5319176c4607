# SPDX-License-Identifier: Apache-2.0
"""A crash restarts only the program that crashed, and a busy host restarts nothing. The benchmark "recovery"
measures how long the same events take."""
import contextlib
import os
import pathlib

from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import recovery
from .conftest import needs_site
from .forms import ActiveActive, Pacemaker
from .recovery import processes

BUSY_LOOPS = 4 * os.cpu_count()
BUSY_SECONDS = 60  # three times the timeout of x400d's monitor
STALL_SECONDS = 6  # three times its interval


def test_a_crash_restarts_only_the_crashed_program(site_class, tmp_path):
    with recovery.with_x400d_partners(site_class(tmp_path)) as site:
        recovery.shorten_postfix_retries(site)
        with site.traffic.flowing():
            site.traffic.wait_flowing()
            for program in recovery.PROGRAMS:
                recovery.crash(site, program)
            if isinstance(site, ActiveActive):
                recovery.crash(site, 'keepalived')
        site.traffic.check()


def kill_x400d(host):
    pid = processes(host)['x400d']
    host.shell(f'kill -KILL {pid}')
    return pid


@needs_site('pacemaker')
def test_x400d_is_restarted_beside_a_hanging_start_and_moved_after_three_crashes(tmp_path):
    with Pacemaker(tmp_path) as site:
        active, standby = site.roles()
        before = processes(active)
        active.write('never-ready', '#!/bin/sh\nexec sleep infinity\n')
        active.shell(f'install never-ready $(command -v x400swim); kill -KILL {before["x400swim"]}')
        hanging = recovery.wait_restarted(active, 'x400swim', before['x400swim'])
        for _ in range(2):
            recovery.wait_restarted(active, 'x400d', kill_x400d(active))
            assert site.roles() == (active, standby)
            assert processes(active).get('x400swim') == hanging
        wait_for(lambda: any(alert['rule'] == 'gateway-stopped' for alert in site.alerts()),
                 'the gateway is reported', 3 * PATIENCE, every=1)

        kill_x400d(active)
        standby.wait_until('pidof x400d')
        assert site.roles() == (standby, active) and not site.fenced
        site.traffic.send_round()
        site.traffic.check()


@needs_site('pacemaker')
def test_pacemaker_reports_companions_that_keep_failing(tmp_path):
    with Pacemaker(tmp_path) as site:
        active, standby = site.roles()
        before = processes(active)
        active.shell("""
            install /bin/false $(command -v x400swim)
            echo typo >>/etc/x400d/admin.yaml
            systemctl kill -s KILL --kill-who=main x400swim x400-admin""")
        active.wait_until('crm_mon -1 | grep "x400swim has crashed"')
        active.wait_until('crm_mon -1 | grep "x400-admin failed to start"')
        assert {name for name, _ in before.items() ^ processes(active).items()} == {'x400swim', 'x400-admin'}
        site.move()
        assert processes(standby).keys() == before.keys() and not site.fenced


@contextlib.contextmanager
def busy(host):
    """The loops compete with the host's services for the processors, and a writer competes for the disk."""
    host.shell(f"""
        for number in $(seq {BUSY_LOOPS}); do systemd-run -u busy-$number sh -c 'while :; do :; done'; done
        systemd-run -u busy-disk -p RuntimeMaxSec={BUSY_SECONDS} \\
            sh -c 'while dd if=/dev/zero of=/ballast bs=1M count=8 conv=fsync status=none; do :; done'""")
    yield
    wait_for(lambda: host.run('systemctl is-active busy-disk').returncode != 0, 'the load ends',
             2 * BUSY_SECONDS, every=2)
    assert float(pathlib.Path('/proc/loadavg').read_text().split()[0]) > BUSY_LOOPS / 2
    host.shell("systemctl stop 'busy-*'")


def processes_and_addresses(site):
    return [(processes(node), node.shell('ip -4 -brief address')) for node in site.nodes]


def test_a_busy_host_causes_no_restart_and_no_failover(site_class, tmp_path):
    with site_class(tmp_path) as site:
        host = site.service_host()
        with site.traffic.flowing():
            site.traffic.wait_flowing()
            before = processes_and_addresses(site)
            with busy(host):
                site.traffic.wait_flowing()
            if not isinstance(site, ActiveActive):  # There, the other nodes take over after three seconds.
                pids = ' '.join(processes(host).values())
                host.shell(f'kill -STOP {pids}; sleep {STALL_SECONDS}; kill -CONT {pids}')
            site.traffic.wait_flowing()
        site.traffic.check()
        assert processes_and_addresses(site) == before
        assert site.notified_hosts() == []
        if isinstance(site, Pacemaker):
            assert not site.fenced and 'Failed' not in host.shell('crm_mon -1')
