# SPDX-License-Identifier: Apache-2.0
"""x400swim as a member of a site: alerts, tracking, statistics, restrictions, backup and failover."""
import csv
import shlex
import shutil
import subprocess
import tarfile
import time

import pytest

from harness.api import Api
from harness.backup import PATH, backup, holding
from harness.gateway import CONFIGURED
from harness.mock_broker import ACCEPT, MISSING, REJECT
from harness.mta import HANGS, X400CTL, wait_for
from harness.secured import assign
from harness.steps import hang_up
from harness.swim import FIRST, FROM_AMHS, SECOND, SOURCE, SwimGateway, inward
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('the daemons are stopped and replaced')
TOWER = 'IUTAMHAA'


def shown(mta, *command):
    return ' '.join(mta.run(*command)[1].split())


def send(x, text, to='BAAAFTAA', priority='FF'):
    return x.mta.ctl('send', '--from', TOWER, '--to', to, '--ats', priority, '--text', text)['mts-id']


def publish(x, text, **properties):
    return x.publish(inward(text, [TOWER], properties))


def texts(x):
    """The last word of each message in the tower's mailbox."""
    return [x.mta.run('mailbox', 'read', TOWER, entry['entry'])[1].split()[-1]
            for entry in x.mta.messages(TOWER)]


def alerts(x, rule):
    return {alert['headline']: alert['text'] for alert in Api(x.mta).get('/v1/attention')
            if alert['rule'] == rule}


def has_no_target(x):
    return 'problem' in x.mta.ctl('gateway', 'show', 'G1').get('other-side', {})


def put_beside_mta(x):
    """x400-backup and the support bundle look for swim.yaml next to x400d's node configuration file."""
    shutil.copy(x.gateway.config, x.mta.directory / 'swim.yaml')


def test_tracking_and_statistics_show_both_directions(same_day, swim):
    x = swim()
    mts_id = send(x, 'PLAN')
    [message] = x.take()
    wait_for(lambda: f'message-id {message.id}' in shown(x.mta, 'track', mts_id), 'it is tracked')
    assert x.broker.address(FIRST) in shown(x.mta, 'track', mts_id)
    publish(x, 'METAR')
    [entry] = x.mta.wait_messages(TOWER, 1)
    assert 'G1' in shown(x.mta, 'track', entry['mts-id'])

    send(x, 'NO TARGET', 'BBAAFTAA')
    x.mta.wait_reports(TOWER, 1)
    x.publish(inward('NO RECIPIENT', []))
    x.notices(2)
    expected = {'to-x400': 1, 'from-x400': 1, 'refused': 1, 'returned': 1, 'deferred': 0}
    wait_for(lambda: x.mta.ctl('gateway', 'show', 'G1')['counts'] == expected, 'the counts')
    gateway = x.mta.ctl('gateway', 'show', 'G1')
    assert (gateway['state'], gateway['default-originator']) == ('running', 'BAAASWIM')
    assert not x.mta.ctl('aftn', 'status')
    wait_for(lambda: x.mta.ctl('gateway', 'show', 'G1')['refusals'], 'the refusal is listed')
    [refused] = wait_for(lambda: x.mta.tracked('--filter', 'outcome:refused'), 'tracking')
    assert 'during the conversion' in shown(x.mta, 'track', refused['mts-id'])
    metrics = Api(x.mta).ask('GET', '/metrics').body.decode()
    assert f'x400d_gateway_to_x400_total{{gateway="{x.dn}"}} 1' in metrics
    x.mta.wait_idle()  # The gateway acknowledges a refused message only after it has sent the report.
    [row] = csv.DictReader(x.mta.run('traffic', x.connector, '--csv')[1].splitlines())
    assert (row['sent'], row['received']) == ('2', '4')  # including the report and the notices


def test_health_names_a_broken_target_until_it_works_again(swim):
    x = swim()
    # Stop the gateway first, so that only its next process reports the missing queue.
    # A restart of the broker would make the other links log a fault as well.
    x.gateway.stop()
    x.broker.behave(SECOND, MISSING)
    x.gateway.start()
    wait_for(lambda: f'no queue {SECOND}' in x.health(), 'the alert', every=0.2)
    assert f'target {x.broker.address(SECOND)}' in x.health()
    assert 'Check the broker' in x.mta.ctl('gateway', 'show', 'G1')['advice']
    x.broker.behave(SECOND, ACCEPT)
    wait_for(lambda: 'resolved: the SWIM target' in x.health(), 'the warning is resolved', every=0.2)
    assert x.health().startswith('X400 OK')


@pytest.mark.parametrize('targets', [[SECOND], [FIRST, SECOND]], ids=['one target', 'all targets'])
def test_the_alert_names_the_faults_of_both_directions(swim, targets):
    def missing_queues():
        text = str([alert['text'] for alert in Api(x.mta).get('/v1/attention')
                    if alert['rule'] == 'gateway-blocked' and alert['level'] != 'solved'])
        return {queue for queue in (FIRST, SECOND, SOURCE) if f'no queue {queue}' in text}

    x = swim()
    for queue in *targets, SOURCE:
        x.broker.behave(queue, MISSING)
    x.broker.kill()
    x.broker.start()
    wait_for(lambda: missing_queues() == {*targets, SOURCE}, 'both faults', every=0.2)
    x.mta.run('ping', x.connector)  # The gateway then knows whether any target works.
    wait_for(lambda: has_no_target(x) == (FIRST in targets), 'the status report', every=0.2)
    assert missing_queues() == {*targets, SOURCE}
    x.broker.behave(SOURCE, ACCEPT)
    wait_for(lambda: missing_queues() == {*targets}, 'only the remaining fault', every=0.2)


def test_the_alert_names_a_fault_of_the_whole_broker_once(swim):
    x = swim(node={'broker-password': 'wrong'})
    wait_for(lambda: has_no_target(x) and x.mta.ctl('gateway', 'show', 'G1')['flows']['in']['failures'],
             'both directions fail', every=0.2)
    assert str(alerts(x, 'gateway-blocked')).count('refused authentication') == 1


def test_tracking_points_to_the_traffic_log(swim):
    x = swim()
    message = x.publish(inward('NO RECIPIENT', []))
    wait_for(lambda: x.mta.run('track', '--filter', 'outcome:refused')[0] == 0, 'tracking')
    [refused] = x.mta.ctl('track', '--filter', 'outcome:refused')['messages']
    advice = shown(x.mta, '--brief', 'track', refused['mts-id'])
    assert 'gateway map' not in advice
    [entry] = x.gateway.traffic(*advice.split('x400swim --log ')[1].split())
    assert entry['message-id'] == message.id
    assert "x400swim --log --find 'an id'" in shown(x.mta, '--brief', 'track', 'an id')


def test_ping_shows_why_the_broker_is_not_reached(swim):
    x = swim(node={'broker-password': 'wrong'})
    x.wait_health('refused authentication')
    answer = shown(x.mta, '--brief', 'ping', x.connector)
    assert 'SWIM broker' in answer and 'refused authentication' in answer
    assert 'Check the broker' in x.mta.ctl('gateway', 'show', 'G1')['advice']


def test_a_failing_target_is_not_overstated(swim):
    x = swim()
    x.broker.behave(SECOND, REJECT)
    send(x, 'WAITS', 'BCAAFTAA')
    wait_for(lambda: 'rejected a message' in shown(x.mta, 'queue', 'list'), 'the reason', every=0.2)
    assert shown(x.mta, 'queue', 'list').count('rejected a message') == 1
    assert list(wait_for(lambda: alerts(x, 'gateway-blocked'), 'the alert')) == [
        'The gateway G1 has a failing target']


def test_a_control_position_has_no_days_off(swim, tmp_path):
    calendar = Calendar(tmp_path / 'calendar')
    x = swim(prefix=calendar.prefix)
    in_three_days = time.strftime('%a', time.localtime(time.time() + 3 * 86400))
    x.mta.ctl('set', x.mta.place.server, f'working-days={in_three_days}')
    for mailbox in 'control', TOWER:
        x.mta.ctl('set', '--class', 'mailbox', mailbox, 'collect-alarm=10')
    publish(x, 'METAR')
    x.publish(inward('NO RECIPIENT', []))
    x.notices()
    calendar.advance(11 * 60)
    assert list(wait_for(lambda: alerts(x, 'uncollected'), 'the alert')) == [
        'Mailbox control has unread notices from a SWIM gateway']


def test_the_alert_for_unread_notices_says_how_to_read_them(swim, tmp_path):
    calendar = Calendar(tmp_path / 'calendar')
    x = swim(prefix=calendar.prefix)
    for mailbox in 'control', TOWER:
        x.mta.ctl('set', '--class', 'mailbox', mailbox, 'collect-alarm=10')
    publish(x, 'METAR')
    x.publish(inward('NO RECIPIENT', []))
    [notice] = x.notices()
    calendar.advance(11 * 60)
    wait_for(lambda: len(holding(x.mta, 'uncollected')) == 2, 'the alerts')
    raised = alerts(x, 'uncollected')
    assert 'Check the program' in raised[f'Mail in mailbox {TOWER} is not being collected']
    text = raised['Mailbox control has unread notices from a SWIM gateway']
    x.mta.ctl(*shlex.split(text.split('x400ctl ')[1].replace('ENTRY', str(notice['entry']))))
    calendar.advance(60)
    wait_for(lambda: len(holding(x.mta, 'uncollected')) == 1, 'the alert is resolved')


def test_distress_for_swim_raises_an_alert(swim):
    x = swim()
    send(x, 'ROUTINE')
    x.take()
    assert not holding(x.mta, 'distress')
    send(x, 'MAYDAY', priority='SS')
    assert [message.body for message in x.take()] == ['MAYDAY']
    wait_for(lambda: holding(x.mta, 'distress'), 'the alert')
    x.mta.ctl('events', 'ack', '20900')
    wait_for(lambda: not holding(x.mta, 'distress'), 'the alert is cleared as in the guide')


def test_only_permitted_senders_reach_swim(swim):
    x = swim()
    assign(x.mta, x.connector, accept_from='control')
    send(x, 'FORBIDDEN')
    x.mta.wait_reports(TOWER, 1)
    assign(x.mta, x.connector, accept_from=TOWER)
    send(x, 'PERMITTED')
    assert [message.body for message in x.take()] == ['PERMITTED']


def test_a_forbidden_originator_from_swim_is_reported(swim):
    """The non-delivery report goes to the forged address, which may or may not lead back to the gateway."""
    x = swim()
    assign(x.mta, x.connector, originators='BAAAFTAA')
    forged = [publish(x, 'FORGED', amhs_originator=letters) for letters in ('BAAAFTAB', 'AAAAMHAA', TOWER)]
    publish(x, 'GENUINE')
    x.mta.wait_messages(TOWER, 1)
    assert texts(x) == ['GENUINE']
    notice = x.read_notice(x.notices()[0])
    assert forged[0].id in notice and 'restricted-delivery' in notice
    wait_for(lambda: 'is not listed in the originators' in x.health(), 'the alert')
    for message in forged:
        entry = x.gateway.traffic('--find', message.id)[0]
        assert 'not allowed to use this originator' in shown(x.mta, 'track', entry['mts-id'])


def test_a_lost_site_is_restored_with_its_traffic_log(swim, tmp_path):
    x, file = swim(), tmp_path / 'site.tar'
    put_beside_mta(x)
    saved = publish(x, 'SAVED')
    x.mta.wait_messages(TOWER, 1)
    assert backup(x.mta, 'save', file) == ''
    done = subprocess.run([X400CTL, '--socket', x.mta.socket, 'backup', tmp_path / 'mta.tar'], check=True,
                          capture_output=True, text=True, timeout=HANGS)
    assert 'G1' in done.stderr and 'x400swim --backup' in done.stderr

    x.gateway.stop()
    x.mta.stop()
    shutil.rmtree(x.gateway.state)
    (x.mta.directory / 'swim.yaml').unlink()
    assert 'x400swim: restored' in backup(x.mta, 'restore', file)
    assert (x.mta.directory / 'swim.yaml').read_text() == x.gateway.config.read_text()
    x.mta.start()
    x.gateway.start()
    assert [entry['message-id'] for entry in x.gateway.traffic()] == [saved.id]
    x.publish(saved)
    publish(x, 'LATER')
    x.mta.wait_messages(TOWER, 2)
    assert texts(x) == ['SAVED', 'LATER']


def test_the_gateway_lists_what_a_restored_mta_has_lost(swim, tmp_path):
    x, file = swim(), tmp_path / 'store.tar'
    for count, text in enumerate(['SAVED', 'LOST'], 1):
        x.mta.run('backup', file)
        last = publish(x, text)
        x.mta.wait_messages(TOWER, count)
    x.mta.stop()
    backup(x.mta, 'restore', file)
    x.mta.start()
    listing = x.gateway.state / 'lost.txt'
    wait_for(lambda: f'1 listed in {listing}' in str(holding(x.mta, 'restored')), 'the alert')
    [line] = listing.read_text().splitlines()
    assert last.id in line and texts(x) == ['SAVED']


def test_another_host_continues_with_the_state(swim, world):
    """The first gateway dies after x400d has a message, and before the broker learns of that."""
    x = swim()
    old = x.gateway

    def lose_the_acceptance():
        old.kill()
        hang_up()

    x.broker.at['accepted'] = lose_the_acceptance
    publish(x, 'ONCE')
    wait_for(lambda: not old.running and not x.broker.receivers(SOURCE), 'the gateway is killed')
    assert x.broker.depths()[SOURCE] == 1
    send(x, 'MEANWHILE')

    keys = {'lmtp': None, 'state': str(old.state), **x.broker.node_keys()}  # Both hosts use the same path.
    x.gateway = SwimGateway(x.gate, world.directory / 'standby', x.mta, keys)
    world.mtas[0] = x.gateway
    shutil.copytree(old.state.rename(old.directory / 'original'), old.state)
    x.gateway.start().wait_event(CONFIGURED)
    publish(x, 'AFTERWARDS')
    x.mta.wait_messages(TOWER, 2)
    assert texts(x) == ['ONCE', 'AFTERWARDS']
    assert [message.body for message in x.take()] == ['MEANWHILE']
    assert [entry['direction'] for entry in x.gateway.traffic()].count('to-amhs') == 2


def test_the_support_bundle_has_the_settings_but_no_password_or_mail(swim, tmp_path, monkeypatch):
    monkeypatch.setenv('PATH', PATH)
    x, file = swim(), tmp_path / 'bundle.tar'
    put_beside_mta(x)
    send(x, 'XYZZY')
    publish(x, 'XYZZY', amhs_subject='XYZZY')
    x.publish(inward('XYZZY', [], {'amhs_subject': 'XYZZY'}))
    x.take()
    x.notices()
    x.gateway.wait_event(FROM_AMHS)
    x.mta.ctl('support-bundle', file)
    with tarfile.open(file) as archive:
        files = {member.name.split('/', 1)[1]: archive.extractfile(member).read().decode()
                 for member in archive}
    assert [name for name, text in files.items() if x.broker.password in text or 'XYZZY' in text] == []
    assert x.broker.node_keys()['broker'] in files['files/swim.yaml']
    assert 'x400swim 0.' in files['versions.txt']
    assert any('sent to SWIM' in text for text in files.values())
