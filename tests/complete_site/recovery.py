# SPDX-License-Identifier: Apache-2.0
"""The events from which the site must recover by itself, for the tests and for the benchmark "recovery".
Each event happens while mail is flowing, and returns the ledger's Delay for each path."""
from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import endpoints
from .forms import Pacemaker

PROGRAMS = 'x400d', 'x400gw', 'x400aftn', 'x400swim', 'x400drop', 'x400-admin', 'x400drop-remote'


def with_x400d_partners(site):
    site.partner_class = endpoints.X400dPartner
    return site


def shorten_postfix_retries(site):
    """Postfix would wait for minutes after a failed delivery, and so hide how soon x400gw works again."""
    for host in site.drop_hosts:
        host.shell('postconf minimal_backoff_time=1s maximal_backoff_time=2s queue_run_delay=1s')
    site.service_host().shell('postfix reload')


def processes(host):
    """The process ID of each service that is running on the host, by the name of its unit."""
    listed = host.shell("""
        systemctl show -p Id,MainPID,Type 'x400*.service' keepalived.service
        printf '\\nId=postfix MainPID=%d\\n' $(cat /var/spool/postfix/pid/master.pid)
        printf '\\nId=x400d MainPID=%d\\n' $(cat /run/x400d-mta.pid)""")
    units = [dict(word.split('=') for word in block.split()) for block in listed.split('\n\n')]
    return {unit['Id'].removesuffix('.service'): unit['MainPID'] for unit in units
            if unit['MainPID'] != '0' and unit.get('Type') != 'oneshot'}


def wait_restarted(host, program, old_pid):
    def new_pid():
        pid = processes(host).get(program)
        return pid != old_pid and pid

    return wait_for(new_pid, f'{program} is restarted', PATIENCE, every=0.3)


def fail_node(site, node):
    expected = [*site.fenced, node.name]
    node.power_off()
    wait_for(lambda: site.fenced == expected, f'{node.name} is fenced', PATIENCE)


def rejoin(site, host):
    before = site.roles()
    host.power_on()
    site.wait_complete()
    assert site.roles() == before


def no_fault(site):
    with site.traffic.fault('nothing fails', is_unaided=True) as delays:
        site.traffic.wait_flowing(is_unaided=True)
    return delays


def crash(site, program):
    """Fails if any other service is restarted. Pacemaker cannot unmount a disk without doing that."""
    host = site.branch if program == 'x400drop-remote' else site.service_host()
    before = processes(host)
    with site.traffic.fault(f'{program} crashes', is_crash=True, is_unaided=True) as delays:
        host.shell(f'kill -KILL {before[program]}')
    wait_restarted(host, program, before[program])
    if isinstance(site, Pacemaker):  # The third failure of x400d would move the site.
        site.service_host().shell('crm resource cleanup; crm_resource --wait')
    assert {name for name, _ in before.items() ^ processes(host).items()} == {program}
    return delays


def planned_move(site):
    with site.traffic.fault('a planned move', is_unaided=True) as delays:
        site.move()
    return delays


def power_loss(site):
    """The fault ends when the active node has been fenced."""
    active, _ = site.roles()
    with site.traffic.fault('the active node loses power', is_crash=True, is_unaided=True) as delays:
        fail_node(site, active)
    site.expire_dead_connections()  # The broker would hold back one message until the next event.
    rejoin(site, active)
    return delays
