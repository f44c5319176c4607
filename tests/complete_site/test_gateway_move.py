# SPDX-License-Identifier: Apache-2.0
"""The gateways of an active/active cluster raise their distress alarms while x400d is down on their host.
They are then moved as docs/guide/gateway-move.md describes: as planned work, and from a dead host."""
import re

from harness import aftn
from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from . import guide, services
from .conftest import needs_site
from .forms import ActiveActive
from .ledger import Answer, Path

PAGE, ARCHIVE = 'gateway-move', '/var/backups/gateway.tar'
EXAMPLE = 'x400aftn', 'aftn.yaml', 'to G1'
GATEWAYS = [*re.findall(r'^\|.*\| `(\S+)` \| `(\S+)` \| `(.*)` \|$', guide.page(PAGE), re.M),
            ('x400swim@MET', 'swim-MET.yaml', 'to MET')]
BEHIND_GATEWAYS = {'aftn', 'aftn-ack', 'swim', 'swim-met', 'internet'}


class MovingSite(ActiveActive):
    """The console and the drop folders stay behind, and get no mail here."""

    @property
    def drop_hosts(self):
        return self.nodes


def for_each_gateway(script):
    """Repeats each command that names the guide's gateway for all gateways."""
    def adapt(line, gateway):
        names = dict(zip(EXAMPLE, gateway))
        return re.sub('|'.join(EXAMPLE), lambda found: names[found[0]], line)

    lines = (adapt(line, gateway) for line in script.splitlines(keepends=True) for gateway in GATEWAYS)
    return ''.join(dict.fromkeys(lines))


def are_gateways_served(host):
    """x400d accepts their status reports only when those from a dead host are overdue."""
    gateways = host.get('/v1/gateways') or []
    return {(gateway.get('source'), gateway.get('node')) for gateway in gateways} == {('told', host.name)}


def restore_on(site, old, new, archive):
    mta = 'cat /etc/x400d/node.yaml; systemctl show -p MainPID x400d'
    before = new.shell(mta)
    new.write(ARCHIVE, archive)
    commands = guide.block(PAGE, '2. ').replace('192.0.2.2', new.address)
    print(new.shell(for_each_gateway(commands.replace(r'192\.0\.2\.1', re.escape(old.address)))))
    assert new.shell(mta) == before
    wait_for(lambda: are_gateways_served(new), 'x400d serves the restored gateways', PATIENCE, every=1)
    new.shell(f'systemctl enable --now postfix\n{services.JOIN_POSTFIX}')
    site.service_address = new.address
    for name in site.aftn_gateways().values():
        centre = site.traffic[name].centre
        centre.address = new.address, centre.address[1]


def check_gateways(site):
    with site.traffic.flowing():
        site.traffic.wait_flowing()
    site.traffic.check()
    for _, _, connector in GATEWAYS:
        site.shell(f"x400ctl ping '{connector}'")


def notified(site, rule):
    problems = [problem for one in site.outside.webhook.taken for problem in one['matters']]
    return [problem for problem in problems if problem['rule'] == rule and problem['state'] == 'open']


def critical(site, rule):
    return [alert for alert in site.alerts() if alert['rule'] == rule and alert['severity'] == 'critical']


def raise_distress_without_x400d(site, host):
    def send_distress(addressee, filed):
        site.traffic['aftn'].transmit(aftn.Message('MAYDAY', 'SS', (addressee,), 'BAAAZPZX', filed))

    def wait_notified(rule, count):
        wait_for(lambda: len(notified(site, rule)) >= count, f'{count} notifications of {rule}', PATIENCE)

    host.shell('x400ctl node drain; systemctl stop x400d')
    send_distress('IUTAZZZX', '010101')  # It has two alarms: its arrival, and its unknown addressee.
    wait_notified('distress', 2)
    site.traffic.send('tower', 'swim', is_distress=True)
    wait_notified('distress', 3)
    assert len(critical(site, 'distress')) == 3

    host.shell('systemctl start x400d')
    wait_for(lambda: critical(site, 'aftn-alarm'), 'the gateway reports its cases', PATIENCE, every=1)
    # A repeated notification would come before the one for this message.
    send_distress('IUTAZTZX', '020202')
    wait_notified('aftn-alarm', 1)
    assert not [problem for problem in notified(site, 'aftn-alarm') if '020202' not in str(problem)]
    assert len(notified(site, 'distress')) == 3

    def cases():
        return (site.nodes[-1].get('/v1/aftn/cases', gateway='G1') or {'items': []})['items']

    wait_for(lambda: len(cases()) == 3, 'another node shows all cases', PATIENCE, every=1)
    for case in cases():
        host.shell(f'x400ctl aftn act {case["case"]} confirm --gateway G1')
    wait_for(lambda: len(critical(site, 'distress')) == 1, "only SWIM's alarm is left", PATIENCE, every=1)
    site.shell('x400ctl events ack 20900')


def move_as_planned(site, old, new):
    with site.traffic.flowing():
        site.traffic.wait_flowing()
        old.shell(for_each_gateway(guide.block(PAGE, '1. ')))
        left_behind = site.ledger.submit(Path('internet', 'ann'))
        old.shell(f'sendmail -f {site.traffic["internet"].internet} {site.traffic["ann"].internet}',
                  f'Subject: Test\n\n{left_behind.content}\n')
        left_behind.answer = Answer.ACCEPTED
        restore_on(site, old, new, old.shell(f'cat {ARCHIVE}', b''))
        for gateway in site.aftn_gateways():
            new.wait_until(guide.block(PAGE, '3. ', {'\n': f' --gateway {gateway}\n'}))
        old.shell(guide.block(PAGE, '3. ', number=1))
    check_gateways(site)
    assert left_behind.arrivals
    old.shell('x400-backup save /var/backups/without-gateways.tar')


def move_from_dead_host(site, old, new):
    old.shell('systemctl start x400-backup')
    archive = old.shell('cat /var/backups/x400d/site-*.tar', b'')
    check_gateways(site)  # The backup lacks this mail.
    with site.traffic.crash():
        old.power_off()
        site.traffic.send_round()
        restore_on(site, old, new, archive)
    for gateway in site.aftn_gateways():
        commands = guide.block('backup', 'Gateways', {'\n': f' --gateway {gateway}\n'}, number=1)
        new.wait_until(f'{commands}echo open')
    check_gateways(site)

    new.shell(f'x400-backup restore {ARCHIVE} files; systemctl restart x400d')
    new.wait_until('x400ctl node ready && echo ready')
    assert f'node-name: {new.name}\n' in new.shell('cat /etc/x400d/node.yaml')
    new.shell('systemctl start x400-backup')


@needs_site('active-active')
def test_gateways_ring_without_their_node_and_can_be_moved(tmp_path, same_day):
    with MovingSite(tmp_path) as site:
        site.traffic.paths = [path for path in site.traffic.paths if BEHIND_GATEWAYS & set(path[:2])]
        first, second, third = site.nodes
        check_gateways(site)
        raise_distress_without_x400d(site, first)
        move_as_planned(site, first, second)
        move_from_dead_host(site, second, third)
