# SPDX-License-Identifier: Apache-2.0
"""The commands of docs/guide/partner-changes.md and ansible.md as they stand."""
import os
import pathlib
import re
import subprocess
import time

import pytest

from harness.api import Api
from harness.console import hyphens, trust
from harness.mta import HANGS, X400CTL, wait_for
from harness.site import Place, site

GUIDE = pathlib.Path(__file__).resolve().parents[3] / 'docs/guide'
ABORTED, NEW_PASSWORD_USED = 1294, 20990


def blocks(page):
    return re.findall(r'^```\w*\n(.*?)^```', (GUIDE / f'{page}.md').read_text(), re.S | re.M)


PLAN, CANCEL, BEGIN, COMPLETE = blocks('partner-changes')


def shell(mta, folder, script, status=0):
    env = {**os.environ, 'PATH': f'{X400CTL.parent}:{os.environ["PATH"]}', 'HOME': str(folder),
           'X400_SOCKET': str(mta.socket), 'LC_ALL': 'C.UTF-8'}
    done = subprocess.run(['sh', '-ec', script], cwd=folder, env=env, input='', text=True,
                          capture_output=True, timeout=HANGS, check=False)
    print(script, done.stdout, done.stderr)
    assert done.returncode == status
    return done.stdout + done.stderr


class Desk:
    def __init__(self, world, folder):
        here, there = Place('london'), Place('paris')
        self.paris = world.mta(there, site(there, [here])).start()
        self.london = world.mta(here, site(here, [there])).start()
        self.london.ctl('rename', 'to paris', 'Paris')
        self.folder = folder

    def shell(self, script, status=0):
        return shell(self.london, self.folder, script, status)

    def send(self):
        self.london.send(self.london.place.user('ann'), [self.paris.place.user('bob')])

    def passes(self, password):
        self.paris.ctl('set', 'to london', f'local-mta-password={password}')
        [status] = {self.paris.run('ping', 'to london')[0], self.london.run('ping', 'Paris')[0]}
        return status == 0


@pytest.fixture
def desk(world, tmp_path):
    return Desk(world, tmp_path)


def test_a_short_pause_leaves_the_maintenance_and_a_colleagues_pause(world):
    def pause(user, **body):
        headers = {'X400-As': f'name={user}; role=operator; contents=no; confirmed=no'}
        return api.exchange('POST', f'{path}/pause', hyphens(body), headers, {}).body.get('warnings')

    def applies():
        return api.get(path).get('pause', {}).get('user')

    def in_ms(seconds):
        return int((time.time() + seconds) * 1000)

    here, there = Place('london'), Place('paris')
    london = trust(world.mta(here, site(here, [there]))).start()
    api, path = Api(london), f'/v1/connectors{here.connector(there)}'
    assert pause('ann') is None and pause('ann', until_ms=in_ms(3600)) is None
    assert pause('bob', until_ms=in_ms(2)) == ['The earlier pause by ann still applies.']
    wait_for(lambda: applies() == 'ann', 'the earlier pause returns')

    pause('cy', from_ms=in_ms(-1), until_ms=in_ms(600))
    assert 'that cy has scheduled still applies' in pause('bob', until_ms=in_ms(60))[0]
    london.restart()
    assert applies() == 'cy'
    api.post(f'{path}/resume', only_maintenance=1)
    assert applies() == 'bob'

    pause('cy', from_ms=in_ms(600), until_ms=in_ms(900))
    assert 'still applies' in api.post(f'{path}/resume')['warnings'][0]
    assert applies() is None and api.get(path)['planned-pause']['user'] == 'cy'


def test_the_test_reports_a_password_that_the_connector_lacks(desk):
    def tested():
        ping = desk.london.ctl('ping', 'Paris')
        [step] = (step for step in ping['steps'] if step['layer'] == 'MTA')
        return step['result'], 'Set remote-mta-password' in ping.get('warning', '')

    assert tested() == ('name and password verified', False)
    desk.london.ctl('set', 'Paris', 'remote-mta-password=')
    assert tested() == ('name verified', True)
    assert desk.paris.run('ping', 'to london')[0] != 0


def test_alerts_follow_a_renamed_connector(desk):
    def alerts(rule):
        return [alert for alert in Api(desk.london).get('/v1/attention') if alert['rule'] == rule]

    desk.london.ctl('set', 'Paris', 'remote-hosts=127.9.9.9')
    assert desk.paris.run('ping', 'to london')[0] != 0
    desk.london.ctl('set', 'Paris', f'remote-hosts={desk.paris.place.address}')
    wait_for(lambda: desk.paris.run('ping', 'to london')[0] == 0 and 'resolved: ' in str(alerts('refused')),
             'the rejection is resolved')
    desk.paris.stop()
    desk.send()
    [before] = wait_for(lambda: alerts('cannot-open'), 'the connector fails')
    Api(desk.london).post('/v1/attention', {'id': before['id'], 'acknowledge': True, 'comment': 'known'})

    desk.london.ctl('rename', 'Paris', 'Lyon')
    assert alerts('refused')[0]['summary'].startswith('resolved: ')
    for _ in range(2):
        [after] = wait_for(lambda: [one for one in alerts('cannot-open') if one['level'] != 'solved'],
                           'the renamed connector fails')
        assert after['object'].endswith('=Lyon') and after['owner'] and after['comment'] == 'known'
        assert after['since-ms'] == before['since-ms'] and len(alerts('cannot-open')) == 1
        desk.london.restart()


def test_a_maintenance_window(desk):
    def planned():
        return Api(desk.london).get('/v1/connectors')[0].get('planned-pause')

    desk.shell(PLAN)
    plan = planned()
    assert round((plan['until-ms'] - plan['from-ms']) / 60000) == 240
    desk.shell('x400ctl rename Paris Lyon; x400ctl rename Lyon Paris')
    desk.london.restart()
    assert planned() == plan and 'Pauses' in desk.shell('x400ctl --brief connector show Paris')
    assert 'Paris has a maintenance window from' in desk.shell('x400ctl --brief connector list')
    desk.send()
    desk.paris.wait_messages('bob', 1)
    desk.shell(CANCEL)
    assert not planned()

    assert 'window that' in desk.shell(PLAN + 'x400ctl connector pause Paris') and planned()
    assert 'was cancelled' in desk.shell(PLAN)
    assert 'a later end' in desk.london.run('connector', 'pause', 'Paris', '--from', '+1h')[2]
    desk.send()
    assert 'look: Mail for Paris is queued: the connector is paused' in desk.shell('x400ctl health')
    desk.london.ctl('set', desk.london.place.server, 'alert-grace=0')
    assert 'WARNING' in desk.shell('x400ctl health', 1)
    end = time.strftime('%FT%TZ', time.gmtime(time.time() + 3600))
    assert f'OK - Paris is in maintenance until {end}.' in desk.shell(
        f'x400ctl --brief connector pause Paris --from now --until {end}; x400ctl health')
    assert len(desk.london.queue()) == 1
    desk.shell(CANCEL)
    desk.paris.wait_messages('bob', 2)


@pytest.mark.unrecorded('the partner is killed')
def test_an_association_may_break_in_a_window(desk):
    desk.send()
    desk.paris.wait_messages('bob', 1)
    desk.london.wait_idle()
    desk.london.ctl('connector', 'pause', 'Paris', '--from', 'now', '--until', '+1h')
    desk.paris.kill()
    wait_for(lambda: "the peer's maintenance" in str(desk.london.events()), 'the association ends')
    assert not desk.london.events(ABORTED)


def test_a_rename_ends_associations_without_a_warning(desk):
    for count, (mta, name) in enumerate([(desk.london, 'Paris'), (desk.paris, 'to london')], 1):
        desk.send()
        desk.paris.wait_messages('bob', count)
        desk.london.wait_idle()
        mta.ctl('rename', name, 'other')
        wait_for(lambda: 'the connector was renamed' in str(mta.events()), 'the association ends')
        assert not mta.events(ABORTED)


@pytest.mark.unrecorded('binds are refused and aborted')
def test_a_new_password(desk):
    assert 'together' in desk.london.run('set', 'Paris', 'new-remote-mta-password=fresh')[2]
    assert 'fresh' not in desk.shell('echo fresh > paris.password\n' + BEGIN + 'x400ctl export')
    assert desk.passes('secret') and not desk.london.events(NEW_PASSWORD_USED)
    desk.shell('x400ctl health')
    assert not desk.passes('wrong') and desk.passes('fresh')
    desk.london.restart()
    assert 'is using its new password' in desk.shell('x400ctl health')
    assert 'Set remote-mta-password to the new password' in str(desk.london.run('health', '--json'))
    assert 'is using its new' not in desk.shell('x400ctl connector list')
    assert len(desk.london.events(NEW_PASSWORD_USED)) == 1

    assert 'immediately' not in str(desk.london.ctl('set', 'Paris', 'old-password-until=2042-01-01'))
    assert 'rejected immediately' in str(desk.london.ctl('set', 'Paris', 'old-password-until=2020-01-01'))
    assert not desk.passes('secret') and desk.passes('fresh')
    assert 'it has expired (old-password-until)' in str(desk.london.events())
    assert 'will be rejected' in desk.shell(COMPLETE.replace(' remote-mta-password', ' --dry-run'))
    assert 'will be rejected' not in desk.shell(COMPLETE + 'x400ctl health')
    assert desk.passes('fresh') and not desk.passes('secret')


def prepare_the_play(folder):
    """Gives the guide's commands that make the template, and that run the play."""
    export, play, run = (block.strip() for block in blocks('ansible'))
    (folder / 'x400.yaml').write_text(play)
    (folder / 'ansible.cfg').write_text(f'[defaults]\ninventory=hosts\nremote_tmp={folder}\n')
    (folder / 'hosts').write_text('[mta]\nlocalhost ansible_connection=local paris_password=n3wword '
                                  'ansible_python_interpreter=/usr/bin/python3\n')
    return export, run


@pytest.mark.needs('ansible')
def test_the_play(desk):
    def edit(old, new):
        text, count = re.subn(old, new, template.read_text())
        assert count == 1
        template.write_text(text)

    export, run = prepare_the_play(desk.folder)
    template = desk.folder / 'site.yaml.j2'
    desk.shell(export)
    edit('remote-mta-password: .*', 'remote-mta-password: {{ paris_password | to_json }}')
    for option, changed in ('--check', 1), ('-vvv', 1), ('', 0):
        said = desk.shell(f'{run} {option}')
        assert f'changed={changed}' in said and 'n3wword' not in said
    here = desk.london.place
    ordinary = f'{template.read_text()}  {here.mailbox("eva")}: {{addresses: ["{here.user("eva")}"]}}\n'
    template.write_text(ordinary)
    assert 'changed=1' in desk.shell(run)
    template.write_text(f'{ordinary}  {here.base}/cn=Configuration/cn=Rules/cn=All: '
                        '{condition: "to:*", action: redirect, target: eva}\n')
    assert 'mail for ann will be redirected to eva' in desk.shell(run, 2)
    assert desk.london.run('show', 'All')[0] == 1
    template.write_text(ordinary)
    edit('remote-mta-password: .*', 'remote-mta-password: null')
    for option in '--check', '':
        assert 'clients can connect without a password' in desk.shell(f'{run} {option}', 2)
    assert desk.passes('n3wword')
    assert 'changed=1' in desk.shell(f'{run} -e risky=true')
