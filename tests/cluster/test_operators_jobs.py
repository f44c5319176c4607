# SPDX-License-Identifier: Apache-2.0
"""Jobs that are done at one node and show at another. They share one cluster, which is dear to start."""
import json
import re

import pytest

from harness.api import Api
from harness.backup import backup
from harness.console import Client, Console, trust
from harness.mta import wait_for
from harness.needs import ROOT
from harness.slapd import SECRET, Slapd, group, person
from messages.test_stored_mail import fill_a_large_mailbox
from peers.test_partner_changes import prepare_the_play, shell


def metrics(node):
    return Api(node).exchange('GET', '/metrics', None, {}, {}).body.decode()


def run_the_play(one, other, folder):
    export, run = prepare_the_play(folder)
    shell(one, folder, f'x400ctl set ann quota=77; {export}; sed -i "s/quota: 77/quota: 78/" site.yaml.j2')
    assert 'changed=1' in shell(one, folder, run) and 'changed=0' in shell(other, folder, run)


def sign_in_by_ldap(one, console, slapd, folder):
    console.account('root', 'administrator')
    slapd.add(person('cy'), group('helpdesk', 'uid=cy'))
    (folder / 'sync.yaml').write_text(json.dumps({'source': 'corp', 'servers': slapd.plain,
                                                  'roles': {'viewer': 'cn=helpdesk,o=example'}}))
    shell(one, folder, 'x400ctl sync sync.yaml')
    cy = Client(console)
    assert cy.sign_in('cy', SECRET).status == cy.ask('GET', '/api/v1/traffic/csv').status == 200
    slapd.delete('uid=cy')
    shell(one, folder, 'x400ctl sync sync.yaml')
    wait_for(lambda: cy.name() is None, 'the session ends')


def sum_up_as_the_dashboard_does(lab):
    def scraped():
        return ''.join(map(metrics, lab.nodes))

    for node in lab.nodes:
        node.send(lab.place.user('ann'), [lab.peers[0].place.user('ann')])
    sent = r'(?m)^x400d_connector_sent_total{.*name="to peer1".*} (\d+)'
    wait_for(lambda: sum(map(int, re.findall(sent, scraped()))) == len(lab.nodes), 'each counts once')
    queried = set(re.findall(r'x400d_\w+', (ROOT / 'dist/x400d.grafana.json').read_text()))
    assert queried <= set(re.findall(r'(?m)^\w+', scraped()))


def back_up(lab, one, other, folder):
    assert not Api(other).get('/v1/backup/state').get('last')
    with lab.network.inside(one.name):
        backup(one, 'save', folder / 'site.tar')
    wait_for(lambda: Api(other).get('/v1/backup/state').get('last'), 'the other node knows of it')


@pytest.mark.needs('ansible', 'slapd')
def test_jobs_across_nodes(cold, tmp_path):
    one, other = cold.nodes[0], trust(cold.nodes[1])
    lab = cold.open()
    sum_up_as_the_dashboard_does(lab)
    run_the_play(one, other, tmp_path)
    fill_a_large_mailbox(one, other)
    with Slapd(tmp_path / 'slapd') as slapd:
        console = Console(other, ldap_servers=[slapd.plain]).start()
        lab.callback(console.stop)
        sign_in_by_ldap(one, console, slapd, tmp_path)
    back_up(lab, one, other, tmp_path)
