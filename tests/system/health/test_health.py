# SPDX-License-Identifier: Apache-2.0
"""Who is told that mail is stopped: x400ctl health, the metrics with their alert rules, and the command and
the webhook of the node file."""
import contextlib
import json
import pathlib
import re
import signal
import ssl
import subprocess
import urllib.request

import pytest

from harness.api import Api
from harness.console import fingerprint
from harness.mta import HANGS, wait_for
from harness.notified import Webhook, notify_by, script
from harness.pki import AUTHORITY, Certificate, context, machine_rules
from harness.site import Place, free_port, site

pytestmark = pytest.mark.unrecorded

HERE = pathlib.Path(__file__).parent
RULES = HERE / '../../../dist/x400d.rules.yml'
NOTIFIED, NOTIFY_FAILED = 20193, 20194
ODD = '$(touch x) `id` <!here> @all | "a"'


def metrics(mta):
    lines = Api(mta).get('/metrics').decode().splitlines()
    return {name: float(value) for name, value in (line.rsplit(' ', 1) for line in lines if line[0] != '#')}


def test_a_night_with_the_peer_down(world, tmp_path):
    here, there = Place('london'), Place('paris')
    objects = site(here, [there], server={'alert-grace': 0}, **{'open-interval': 3600})['objects']
    dn = here.connector(there).replace('to paris', f'to {ODD}')
    objects[dn] = objects.pop(here.connector(there))
    london, paris = world.mta(here, {'objects': objects}), world.mta(there, site(there, [here]))
    command = script(tmp_path, f'env >{tmp_path}/env; cat >>{tmp_path}/input')
    with Webhook(statuses=[503]) as hook:
        notify_by(london, command=command, webhook=hook.url, delay=0, level='critical').start()
        assert re.match(r'X400 OK - .* has never connected\. No active alerts\. \| queued=0;;;0 ',
                        london.run('health')[1])

        london.send(here.user('ann'), [there.user('bob')])
        wait_for(lambda: london.answers()['verdict']['level'] == 'critical', 'mail is stopped')
        code, said, _ = london.run('health')
        assert (code, said.count('|'), london.run('status', '--check')[0]) == (2, 1, 0)
        assert re.match(r'X400 CRITICAL - Mail to .* is stopped\. 1 message queued, oldest \d+ s\. \|'
                        r'( \w+=\d+(MB)?;;;0(;\d+)?)+\nstopped: .*: paris cannot be reached\n', said)
        seen = {re.sub(r'{connector=.*name=.*\\"a\\""', '{', name): v for name, v in metrics(london).items()}
        assert (seen['x400d_attention_level'], seen['x400d_matters{level="stopped"}']) == (2, 1)
        assert seen['x400d_connector_state{,state="retrying"}'] == seen['x400d_connector_failing{}'] == 1
        assert seen['x400d_connector_oldest_age_seconds{}'] > 0

        refused, stopped = hook.wait(2)
        assert refused == stopped and stopped['matters'][0]['headline'] == f'Mail to {ODD} is stopped'
        assert stopped['text'] == ('london, critical: Mail to $(touch x) \'id\' ‹!here› (at)all | "a" is '
                                   'stopped: paris cannot be reached')
        london.wait_event(NOTIFIED, 2)
        assert f'X400_TEXT={stopped["text"]}\n' in (tmp_path / 'env').read_text()
        assert 'PYTEST' not in (tmp_path / 'env').read_text()
        [failed] = london.events(NOTIFY_FAILED)
        assert failed['fields']['detail'] == 'the server returned HTTP status 503'

        london.restart()
        wait_for(lambda: london.answers()['verdict']['level'] == 'critical', 'mail is stopped again')
        [problem] = [m for m in Api(london).get('/v1/attention') if m['rule'] == 'cannot-open']
        assert {'test', 'open'} <= {offer['action'] for offer in problem['offers']}
        paris.start()
        assert 'sending' not in Api(london).post('/v1/ping', {'connector': dn, 'draft': {}})
        assert Api(london).post('/v1/ping', {'connector': dn})['sending'] == 1
        paris.wait_messages('bob', 1)
        assert london.run('health')[0] == 0
        ended = hook.wait(3)[2]
        assert (ended['state'], ended['matters'][0]['id']) == ('ended', problem['id'])
        london.wait_event(NOTIFIED, 4)
    assert list(map(json.loads, (tmp_path / 'input').read_text().splitlines())) == [stopped, ended]
    assert hook.SECRET not in london.log.read_text() + london.events_file.read_text()
    london.stop()
    assert london.run('health')[:2] == (3, f'X400 UNKNOWN - x400d is not responding on {london.socket}\n')


@pytest.mark.needs('minutes')
def test_health_does_not_wait_for_a_daemon_that_hangs(world):
    place = Place('london')
    mta = world.mta(place, site(place)).start()
    mta.process.send_signal(signal.SIGSTOP)
    try:
        assert mta.run('health')[0] == 3
    finally:
        mta.process.send_signal(signal.SIGCONT)


def is_running(pid):
    with contextlib.suppress(OSError):
        return pathlib.Path(f'/proc/{pid}/stat').read_text().rsplit(') ', 1)[1][0] != 'Z'
    return False


def test_a_test_notification_says_what_goes_wrong(world, tmp_path):
    def tried(lines):
        script(tmp_path, lines)
        return {one['channel']: one.get('error') for one in Api(mta).post('/v1/notifications/test')}

    def child_of_slow_command():
        pid_file = tmp_path / 'child'
        assert tried(f'sleep {HANGS} & echo $! >{pid_file}; wait') == {'command': 'timed out after 1 s'}
        return pid_file.exists() and pid_file.read_text()

    place = Place('london')
    mta = world.mta(place, site(place))
    with Webhook(statuses=[404, 302]) as hook:
        notify_by(mta, command=script(tmp_path, ''), webhook=hook.url, timeout=60).start()
        assert tried('echo no modem >&2; yes | head -c 1000000; exit 3') == {
            'command': 'exit status 3: no modem', 'webhook': 'the server returned HTTP status 404'}
        assert metrics(mta)['x400d_notification_failing{channel="webhook"}'] == 1
        assert tried('kill -TERM $$') == {'command': 'terminated by signal 15',
                                          'webhook': 'the server returned HTTP status 302'}
        script(tmp_path, f'echo $PPID >{tmp_path}/notifier; test "$X400_STATE" = test')
        code, said, _ = mta.run('notify', 'test')
        assert (code, said.count('accepted the test notification')) == (0, 2)
        assert hook.wait(3)[2]['text'] == 'london, test: this is a test notification from node london'
    assert mta.run('notify', 'test')[0] == 1
    notifier = int((tmp_path / 'notifier').read_text())
    mta.kill()
    wait_for(lambda: not is_running(notifier), 'the notifier ends with x400d')

    notify_by(mta, webhook=None, timeout=1).start()
    child = int(wait_for(child_of_slow_command, 'the command starts its child before it times out'))
    wait_for(lambda: not is_running(child), 'what it has started ends too')


@pytest.mark.parametrize('damage, reason', [(pathlib.Path.unlink, 'No such file'),
                                            (lambda file: file.chmod(0o644), 'Permission denied')],
                         ids=['removed', 'not executable'])
def test_a_command_that_can_no_longer_run_raises_a_warning(world, tmp_path, damage, reason):
    place = Place('london')
    command = script(tmp_path, '')
    with Webhook() as hook:
        mta = notify_by(world.mta(place, site(place)), command=command, webhook=hook.url, delay=0).start()
        assert mta.run('health')[0] == 0
        damage(pathlib.Path(command))
        assert mta.run('health')[0] == 1
        assert f'The notification command cannot be used: {reason}' in hook.wait(1)[0]['text']
        mta.wait_event(NOTIFY_FAILED)
        script(tmp_path, '')
        assert mta.run('health')[0] == 0 and hook.wait(2)[1]['state'] == 'ended'


def test_a_webhook_is_not_called_without_a_trusted_certificate_and_may_need_a_proxy(world):
    place = Place('london')
    mta = world.mta(place, site(place))
    ca = Certificate(world.directory, 'root', AUTHORITY)
    with Webhook(tls=context(ca.issue('hook'), ca, server=True)) as hook:
        notify_by(mta, webhook=hook.url).start()
        error = Api(mta).post('/v1/notifications/test')[0]['error']
        assert re.search('self.signed certificate|issuer certificate', error)
        assert not hook.taken
    with Webhook() as proxy:
        notify_by(mta, webhook='http://127.0.0.1:1/behind', proxy=proxy.origin).restart()
        assert mta.run('notify', 'test')[0] == 0
        assert proxy.paths == ['http://127.0.0.1:1/behind']


def test_webhook_and_proxy_must_have_the_lowest_version_of_the_machine(world, monkeypatch):
    place = Place('london')
    mta = world.mta(place, site(place))
    own = Certificate(world.directory, 'hook')
    with Webhook(tls=context(own, own, server=True, newest=ssl.TLSVersion.TLSv1_2)) as old:
        monkeypatch.setenv('OPENSSL_CONF', str(machine_rules(own.home, 'MinProtocol = TLSv1.3')))
        for proxy in None, old.origin:
            notify_by(mta, webhook=old.url, proxy=proxy).start()
            assert 'protocol version' in Api(mta).post('/v1/notifications/test')[0]['error']
            mta.stop()


def test_wrong_settings_are_refused_without_showing_the_secret(world, tmp_path):
    place = Place('london')
    mta = world.mta(place, site(place))
    for settings, text in (({'command': str(tmp_path)}, f'cannot run {tmp_path}: not a regular file'),
                           ({'command': str(tmp_path / 'none')}, f'cannot run {tmp_path}/none: No such file'),
                           ({'command': '/bin/echo hidden'}, 'to pass arguments, use a script'),
                           ({'command': None, 'webhook': 'chat.example/hidden'}, 'must be an https://'),
                           ({'webhook': 'https://chat.example/hidden\u00e4'}, 'notify-webhook')):
        for options in (['-t'], []):
            code, said = notify_by(mta, **settings).tool(*options)
            assert (code, text in said, 'hidden' in said) == (78, True, False), said
    notify_by(mta, webhook=None).start()
    assert 'set notify-command or notify-webhook' in mta.run('notify', 'test')[2]


def test_an_unknown_member_of_a_list_is_one_problem(world):
    place = Place('london')
    objects = site(place)['objects']
    objects[f'{place.base}/cn=Distribution Lists/cn=all'] = {
        'addresses': [place.user('all')], 'members': ['bob', place.user('nobody')]}
    mta = world.mta(place, {'objects': objects}).start()
    api = Api(mta)
    before = api.get('/v1/events/search', filter='severity:warning')['items']
    if before:
        api.post('/v1/events/ack', {'events': [event['seq'] for event in before]})
    mta.send(place.user('ann'), [place.user('all')])
    wait_for(lambda: api.get('/v1/status')['unacknowledged']['warnings'] == 4, 'four warnings')
    [problem] = api.get('/v1/attention')
    assert problem['summary'].startswith('delivery to member nobody of “all” failed: unrecogni')
    events, last = (offer['with'] for offer in problem['offers'])
    found = api.get('/v1/events/search', filter=events)['items']
    assert {event['number'] for event in found} == {62, 142, 290, 20303}
    assert mta.run('health')[0] == 0
    api.post('/v1/events/ack', {'events': [int(last), *problem['event']['related']]})
    wait_for(lambda: not api.get('/v1/attention'), 'one acknowledgement has ended it')


# ---- Prometheus -----------------------------------------------------------------------------------------


def promtool(*arguments, text=None):
    done = subprocess.run(['promtool', *arguments], input=text, capture_output=True, timeout=HANGS,
                          check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.needs('prometheus')
def test_each_alert_fires_for_its_trouble_alone():
    promtool('check', 'rules', RULES)
    promtool('test', 'rules', HERE / 'alert_rules.yml')
    for alert in re.findall(r'alert: (\w+)', RULES.read_text()):
        assert f'alertname="{alert}"' in (HERE / 'alert_rules.yml').read_text()


@pytest.mark.needs('prometheus')
def test_prometheus_scrapes_x400d_and_fires(world, consoles, tmp_path):
    console = consoles()
    mta = console.mta
    ca = Certificate(world.directory, 'root', AUTHORITY)
    own, monitor = ca.issue('london').attributes(), ca.issue('monitor').attributes()
    mta.ctl('set', mta.place.stack, 'tls=optional', *(f'{name}={value}' for name, value in own.items()))
    mta.ctl('set', mta.place.server, 'alert-grace=0')
    notify_by(mta, command=script(tmp_path, '')).restart()
    console.account('monitor', certificates=fingerprint(pathlib.Path(monitor['certificate'])))
    mta.send(mta.place.user('ann'), [Place('berne', country='CH').user('bob')])
    wait_for(lambda: metrics(mta)['x400d_attention_level'] == 2, 'mail is stopped')
    promtool('check', 'metrics', text=Api(mta).get('/metrics'))
    assert set(re.findall(r'x400d_\w+', RULES.read_text())) <= {name.split('{')[0] for name in metrics(mta)}

    (tmp_path / 'rules.yml').write_text(re.sub(r'for: \d+m', 'for: 0s', RULES.read_text()))
    tls = {'ca_file': str(console.certificate), 'cert_file': monitor['certificate'],
           'key_file': monitor['private-key']}
    (tmp_path / 'prometheus.yml').write_text(json.dumps({
        'global': {'scrape_interval': '1s', 'evaluation_interval': '1s'}, 'rule_files': ['rules.yml'],
        'scrape_configs': [{'job_name': 'x400d', 'scheme': 'https', 'metrics_path': '/api/metrics',
                            'tls_config': tls,
                            'static_configs': [{'targets': [f'127.0.0.1:{console.port}']}]}]
    }, default=str))
    address = f'127.0.0.1:{free_port("127.0.0.1")}'

    def firing():
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with contextlib.suppress(OSError), direct.open(f'http://{address}/api/v1/alerts') as answer:
            return [alert['annotations']['summary'] for alert in json.load(answer)['data']['alerts']]
        return []

    options = [f'--config.file={tmp_path}/prometheus.yml', f'--storage.tsdb.path={tmp_path}/data',
               f'--web.listen-address={address}', '--log.level=warn']
    with subprocess.Popen(['prometheus', *options]) as server:
        try:
            wait_for(lambda: 'Mail is stopped on connector "to berne"' in firing(), 'an alert')
        finally:
            server.terminate()
