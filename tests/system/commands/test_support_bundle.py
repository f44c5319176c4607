# SPDX-License-Identifier: Apache-2.0
"""x400ctl support-bundle collects what a problem report needs, and no secret, subject or content."""
import json
import os
import pathlib
import resource
import signal
import stat
import subprocess
import tarfile

import pytest

from harness.aftn import Message
from harness.api import Api
from harness.drop import Drop
from harness.mta import HANGS, X400CTL, X400D, wait_for
from harness.notified import Webhook, notify_by
from harness.site import Place, site

MARK = 'xyzzy'  # part of every secret, subject and content
STARTED = 'MTA london started'


@pytest.fixture(autouse=True)
def daemon_in_path(monkeypatch):
    monkeypatch.setenv('PATH', f'{pathlib.Path(X400D).parent}:{os.environ["PATH"]}')


@pytest.fixture
def mta(world):
    """The partner is unreachable, so that mail for it stays queued."""
    london = Place('london', password=f'{MARK}-own')
    paris = Place('paris', country='FR', password=f'{MARK}-theirs')
    mta = world.mta(london, site(london, [(paris, {'local-mta-password': f'{MARK}-local'})]))
    mta.paris = paris
    return mta.start()


def unpack(path):
    with tarfile.open(path) as archive:
        return {member.name.split('/', 1)[1]: archive.extractfile(member).read().decode()
                for member in archive}


def bundle(mta, path):
    result = mta.ctl('support-bundle', path)
    files = unpack(path)
    assert sorted(files) == sorted(['README.txt', *(member['name'] for member in result['members'])])
    assert [name for name, text in files.items() if MARK in text.lower()] == []
    return files, result


def bundle_of_files(folder, node='seccomp: on\n', **others):
    """Returns the bundle of a site that is not running."""
    for name, text in {'node': f'socket: {folder}/none\n{node}', **others}.items():
        (folder / f'{name}.yaml').write_text(text)
    subprocess.run([X400CTL, '--socket', folder / 'none', 'support-bundle', folder / 'bundle.tar'],
                   capture_output=True, timeout=HANGS, check=True)
    files = unpack(folder / 'bundle.tar')
    assert [name for name, text in files.items() if MARK in text] == []
    return files


def change_node_file(mta, **settings):
    mta.config.write_text(json.dumps(json.loads(mta.config.read_text()) | settings))


def test_a_bundle_describes_the_site_without_secrets_or_mail(mta, tmp_path):
    connector = mta.place.connector(mta.paris)
    mta.ctl('set', connector, f'new-remote-mta-password={MARK}-new', 'old-password-until=+1d')
    mta.ctl('set', mta.place.server, f'access-password={MARK}-access')
    mta.ctl('user', 'password', 'ann', text_input=f'{MARK}-user-password\n'.encode())
    password_hash = mta.run('export', '--secrets')[1].split('$y$')[1].split()[0]
    change_node_file(mta, **{'notify-webhook': f'http://127.0.0.1:1/{MARK}'})
    for recipient in mta.place.user('bob'), mta.place.user('nobody'), mta.paris.user('luc'):
        mta.send('ann', [recipient], f'{MARK} subject', f'{MARK} content')
    mta.wait_messages('bob', 1)
    mta.wait_reports('ann', 1)
    assert mta.run('track', '--subject', MARK)[0] == 0
    assert mta.run('queue', 'hold', '--subject', MARK)[0] == 0
    wait_for(lambda: 'nobody' in str(mta.ctl('events', '--severity', 'warning')), 'the bounce is stored')

    files, result = bundle(mta, tmp_path / 'bundle.tar')

    assert result['daemon-answered'] and result['missing'] == []
    assert stat.S_IMODE((tmp_path / 'bundle.tar').stat().st_mode) == 0o600
    assert not any(password_hash.strip('\'"') in text for text in files.values())
    assert mta.run('--version')[1] in files['versions.txt'] and '\nx400d 0.' in files['versions.txt']
    assert os.uname().release in files['platform.txt']
    assert connector in files['configuration.yaml'] and mta.paris.address in files['configuration.yaml']
    assert str(mta.store) in files['files/node.yaml'] and str(mta.socket) in files['files/node.yaml']
    assert json.loads(files['connectors.json'])[0]['connector'] == connector
    assert isinstance(json.loads(files['alerts.json']), list)
    assert 'nobody' in files['warnings.json'] and STARTED in files['events.json']
    assert STARTED in files['logs/node-1.jsonl']
    assert all(name in files['README.txt'] for name in files if name != 'README.txt')


def test_a_failing_webhook_does_not_reveal_its_url(mta, tmp_path):
    with Webhook(statuses=[404]) as hook:
        notify_by(mta, webhook=f'{hook.origin}/{MARK}').restart()
        assert mta.run('notify', 'test')[0] == 1 and hook.paths[0] == f'/{MARK}'
        files, _ = bundle(mta, tmp_path / 'bundle.tar')
    assert 'x400d_notification_failing{channel="webhook"} 1' in files['metrics.txt']


def test_an_alert_about_a_drop_folder_does_not_reveal_the_file_name(mta, tmp_path):
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')}).once()
    (drop.folders / 'p/out' / MARK).symlink_to('elsewhere')
    with drop:
        wait_for(lambda: 'symbolic link' in json.dumps(Api(mta).get('/v1/attention')), 'the alert')
        files, _ = bundle(mta, tmp_path / 'bundle.tar')
    assert 'p/out/...' in files['alerts.json']


def test_every_secret_attribute_of_the_schema_is_masked_in_files(mta, tmp_path):
    place, schema = mta.place, Api(mta).get('/v1/schema')
    secret = {name for class_ in schema.values()
              for name, attribute in class_['properties'].items() if attribute.get('format') == 'password'}
    assert {'mta-password', 'totp-secret'} <= secret
    # Each attribute is known in at least one of these objects.
    names = [place.server, place.connector(mta.paris), '/o=Test/cn=Administrators/cn=ada']
    objects = dict.fromkeys(names, dict.fromkeys(secret, MARK))
    mta.stop()  # Only then does the bundle include the site file.
    (mta.directory / 'site.yaml').write_text(json.dumps({'objects': objects}))
    files, _ = bundle(mta, tmp_path / 'bundle.tar')
    assert [name for name in secret if f' {name}: "***"\n' not in files['files/site.yaml']] == []


@pytest.mark.parametrize(('file', 'key', 'value'), [
    ('node', 'store', f'postgresql://x400d:{MARK}@127.0.0.1:1/x400'),
    ('node', 'store', f'postgresql://127.0.0.1:1/x400?oauth_token={MARK}'),
    ('node', 'store', f'postgresql://127.0.0.1:1/x400?sslpassword={MARK}'),
    ('node', 'notify-webhook', f'http://127.0.0.1:1/{MARK}'),
    ('node', 'notify-proxy', f'http://127.0.0.1:1/{MARK}'),
    ('gateway', 'password', MARK), ('gateway', 'remote-password', MARK), ('swim', 'broker-password', MARK),
    ('swim', 'broker-user', f'amhs\n  passwd:{MARK}'), ('swim', 'broker-user', f'>-\n  amhs\n  {MARK}'),
    ('swim', 'broker-virtual-host', f'amqps://u:{MARK}@host'), ('drop', 'take', f'\n- a\n  {MARK}')])
def test_a_secret_in_an_accepted_value_is_masked(tmp_path, file, key, value):
    files = bundle_of_files(tmp_path, **{file: f'{key}: {value}\n'})
    assert f'{key}: "***"\n' in files[f'files/{file}.yaml']


def test_a_secret_is_masked_in_an_invalid_store_and_in_a_partner(tmp_path):
    files = bundle_of_files(tmp_path, node=f'store: host=127.0.0.1 port=1 password = {MARK}\n',
                            drop=f'partners: {{a: {{subject: two words, password: {MARK}}}}}\n')
    assert 'invalid value' in files['files/node.yaml'] and 'two words' in files['files/drop.yaml']


def test_a_provider_needs_no_port(tmp_path):
    files = bundle_of_files(tmp_path, drop='provider: {server: ms.example}\n')
    assert 'ms.example' in files['files/drop.yaml']


@pytest.mark.parametrize('line', [
    f'pasword: {MARK}', f'Remote_Passwd: {MARK}', f'psasword: {MARK}', f'bind-pw: {MARK}',
    f'password: [{MARK}]', f'password: {{{MARK}}}', f'provider: {{password:{MARK}}}',
    f'mta-name: GW\n  password:{MARK}', f'# was {MARK}'])
def test_a_secret_in_an_unusual_place_is_masked(mta, tmp_path, line):
    harmless = 'passphrase-file: /etc/x400d/login\nremote-mta-name: PASSAU\n'
    (mta.directory / 'aftn-second.yaml').write_text(f'{harmless}{line}\n')
    files, _ = bundle(mta, tmp_path / 'bundle.tar')
    assert files['files/aftn-second.yaml'].startswith(harmless)


def test_only_values_that_the_schema_accepts_are_shown(mta, tmp_path):
    settings = {
        'drop': {'provider': {'server': 'shown.example:102', 'password-file': MARK}, MARK: None},
        'drop-b': {'partners': {'a': {'subject': 'shown', 'report': MARK}}, 'provider': MARK},
        'swim': {'broker': f'amhs:{MARK}@127.0.0.1:1', 'broker-user': 'shown', 'mta': MARK},
        'gateway': {'smtp': '/shown', 'log': [{'to': MARK}], 'login': MARK},
        'admin': {'peers': [{'name': 'shown', 'url': f'https://a.example/{MARK}'}], 'listen': [MARK]},
        'admin-b': {'listen': ['[::1]:8443', '/shown'], 'ldap-servers': [f'ldaps://a:{MARK}@b']}}
    for name, keys in settings.items():
        (mta.directory / f'{name}.yaml').write_text(json.dumps(keys))
    files, _ = bundle(mta, tmp_path / 'bundle.tar')
    for name in settings:
        assert 'shown' in files[f'files/{name}.yaml'] and '(invalid value)' in files[f'files/{name}.yaml']
    assert '*** (' not in files['configuration.yaml'] + files['files/node.yaml']


def test_logs_do_not_quote_a_value_that_was_rejected_earlier(mta, tmp_path):
    log = tmp_path / 'old.log'
    log.write_text(f"x400gw[7]: /etc/x400d/gateway.yaml:3: tls: '{MARK}' is not allowed\n"
                   f"x400d[8]: configuration rejected: tls: '{MARK}' is not allowed\nuser 'ann' logged in\n")
    (mta.directory / 'gateway.yaml').write_text(json.dumps({'log': [{'to': str(log)}]}))
    assert MARK in mta.run('set', mta.place.connector(mta.paris), f'tls={MARK}')[2]
    wait_for(lambda: MARK in str(mta.ctl('events', '--severity', 'warning')), 'the event is stored')
    files, _ = bundle(mta, tmp_path / 'bundle.tar')
    assert "'***' is not allowed" in files['warnings.json'] and "'ann'" in files['logs/gateway-1.jsonl']


def test_old_errors_in_a_log_are_masked(tmp_path):
    rejected, command = 'configuration rejected: cn=Acme [', 'x400d: notify-command: cannot run /bin/curl'
    lines = {f"{rejected}test]: tls: '{MARK}' is not allowed": f"{rejected}***' is not allowed",
             f"{rejected}test]: tls: 'a]{MARK}": f'{rejected}***',
             f'{command} -H Key: {MARK}: No such file': f'{command} ***',
             f'{command}: No such file': f'{command}: No such file'}
    (tmp_path / 'old.log').write_text('\n'.join(lines) + '\n')
    files = bundle_of_files(tmp_path, gateway=f'log: [{{to: {tmp_path}/old.log}}]\n')
    assert files['logs/gateway-1.jsonl'].splitlines() == list(lines.values())


def test_a_file_that_is_not_yaml_is_named_and_left_out(mta, tmp_path):
    (mta.directory / 'gateway.yaml').write_text(f'mta-name: GW\npassword: *{MARK}\n')
    files, result = bundle(mta, tmp_path / 'bundle.tar')
    assert [part['name'] for part in result['missing']] == ['files/gateway.yaml']
    assert 'is not valid YAML (line 2)' in files['README.txt']


def test_the_log_of_drop_folders_and_linked_logs_are_left_out(mta, tmp_path):
    (tmp_path / 'private').write_text(MARK)
    (tmp_path / 'link').symlink_to(tmp_path / 'private')
    (mta.directory / 'drop.yaml').write_text(json.dumps({'log': [{'to': str(tmp_path / 'private')}]}))
    (mta.directory / 'gateway.yaml').write_text(json.dumps({'log': [{'to': str(tmp_path / 'link')}]}))
    files, result = bundle(mta, tmp_path / 'bundle.tar')
    assert 'files/drop.yaml' in files
    assert [part['name'] for part in result['missing']] == ['logs/gateway-1.jsonl']


def test_a_long_log_gives_its_last_whole_lines(mta, tmp_path):
    log = tmp_path / 'long.jsonl'
    log.write_text(''.join(json.dumps({'seq': n}) + '\n' for n in range(200_000)))
    (mta.directory / 'gateway.yaml').write_text(json.dumps({'log': [{'to': str(log)}]}))
    tail = bundle(mta, tmp_path / 'bundle.tar')[0]['logs/gateway-1.jsonl']
    numbers = [json.loads(line)['seq'] for line in tail.splitlines()]
    assert len(tail) <= 2**20 and numbers == list(range(numbers[0], 200_000))


def test_a_stopped_daemon_gives_files_logs_and_the_reason(mta, tmp_path):
    mta.stop()
    change_node_file(mta, **{'notify-webhok': f'http://127.0.0.1:1/{MARK}'})
    files, result = bundle(mta, tmp_path / 'bundle.tar')
    assert not result['daemon-answered'] and 'no response from x400d' in files['README.txt']
    assert 'notify-webhok' in files['start-check.txt'] and '(exit status 78)' in files['start-check.txt']
    assert mta.place.connector(mta.paris) in files['files/site.yaml']
    assert STARTED in files['logs/node-1.jsonl']


def start_check(folder, node_lines):
    """Returns what x400d -t has said in the bundle of a site that cannot start."""
    return bundle_of_files(folder, node=f'store: {folder}\n{node_lines}\n')['start-check.txt']


@pytest.mark.parametrize('first', '*&!')
def test_a_password_that_looks_like_yaml_syntax_is_not_quoted(tmp_path, first):
    (tmp_path / 'site.yaml').write_text(f'mta-password: {first}{MARK}\n')
    assert f'begins with {first} in quotes' in start_check(tmp_path, f'seed: {tmp_path}/site.yaml')


@pytest.mark.parametrize(('lines', 'said'), [
    (f"seccomp: on\n  mta-password:it's-{MARK}", "'***' is not allowed: must be on or off"),
    (f'seccomp:\n  mta-password: {MARK}', '{***} is not'),
    (f'log: [{{to: stderr, password:{MARK}}}]', "unknown key '***': must be"),
    (f'notify-webhook:http://127.0.0.1:1/{MARK}: 1', 'notify-webhook:***: unknown attribute'),
    (f'notify-command: curl http://127.0.0.1:1/{MARK}', "notify-command: '***' is not an absolute file"),
    (f'notify-command: /bin/curl http://127.0.0.1:1/{MARK}', 'cannot run /bin/curl...: No such file'),
    (f'seccomp: {MARK}', "seccomp: '***' is not allowed: must be on or off")],
    ids=['continued', 'indented', 'no-space', 'key', 'command', 'arguments', 'value'])
def test_a_misplaced_secret_is_not_quoted(tmp_path, lines, said):
    assert said in start_check(tmp_path, lines)


def test_a_hung_daemon_does_not_hang_the_command(mta, tmp_path):
    mta.wait_logged()
    with mta.paused():
        files, result = bundle(mta, tmp_path / 'bundle.tar')
    assert not result['daemon-answered'] and STARTED in files['logs/node-1.jsonl']


def test_the_node_file_names_the_socket(mta, tmp_path):
    moved = tmp_path / 'elsewhere.yaml'
    moved.write_bytes(mta.config.read_bytes())
    folder = tmp_path / 'current'
    folder.mkdir()
    done = subprocess.run([X400CTL, 'support-bundle', '--config', moved], cwd=folder, text=True,
                          env=os.environ | {'X400_SOCKET': str(tmp_path / 'none')},
                          capture_output=True, timeout=HANGS, check=True)
    [written] = folder.iterdir()
    assert f'written to {written.name}' in done.stdout and done.stderr == ''
    assert {'files/elsewhere.yaml', 'status.json'} <= unpack(written).keys()


def test_an_existing_file_is_kept_and_a_failed_write_leaves_nothing(mta, tmp_path):
    path = tmp_path / 'bundle.tar'
    path.write_text('mine')
    status, _, error = mta.run('support-bundle', path)
    assert status == 2 and 'File exists' in error and path.read_text() == 'mine'
    path.unlink()

    def limit_file_size():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (2000, 2000))

    done = subprocess.run([X400CTL, '--socket', mta.socket, 'support-bundle', path], text=True,
                          preexec_fn=limit_file_size, capture_output=True, timeout=HANGS, check=False)
    assert done.returncode == 1 and 'cannot write' in done.stderr and not path.exists()


def test_aftn_texts_stay_out(circuit, tmp_path):
    x = circuit()
    x.centre.send(Message(MARK.upper(), 'SS'))
    x.centre.send(Message(MARK.upper(), originator='QQAAFTAA'))
    wait_for(lambda: len(x.mta.ctl('aftn', 'cases')) >= 2, 'both messages have a case')
    (x.mta.directory / 'aftn.yaml').write_bytes(x.gateway.config.read_bytes())
    wait_for(lambda: 'distress' in x.mta.run('health')[1].lower(), 'the alarm')
    files, _ = bundle(x.mta, tmp_path / 'bundle.tar')
    assert 'distress' in files['alerts.json'].lower() and 'distress' in files['logs/aftn-1.jsonl']
