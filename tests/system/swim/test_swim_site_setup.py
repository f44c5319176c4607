# SPDX-License-Identifier: Apache-2.0
"""Setting up a SWIM gateway with x400ctl, and the validation of its object. The gateway does not run."""
import shlex
from pathlib import Path

import pytest
from harness.api import Api
from configuration.test_setup import new_site, say

TABLES = Path(__file__).parents[2] / 'interop/aftn/tables'
REFUSED, USAGE, CONFIG = 1, 2, 5
BROKER = 'broker=amqps://localhost'
PASSWORD = 'correct: "horse" # battery'


@pytest.fixture(scope='module')
def centre(tmp_path_factory):
    root = tmp_path_factory.mktemp('swim')
    mta = new_site(root / 'centre', 'P=IUTLAND; A=ICAO; C=XX')
    mta.password_file = root / 'password'
    mta.password_file.write_text(PASSWORD + '\n')
    try:
        mta.start()
        say(mta, 'aftn', 'import', TABLES)
        say(mta, 'add', 'mailbox', 'IUTAMHAA')
        mta.setup = ['swim', 'setup', 'IUTASWIM', '--directory', mta.config.parent]
        mta.answer = say(mta, *mta.setup, BROKER, 'broker-user=amhs', '--password-file', mta.password_file,
                         '--target', 'IUTAZ=/queues/fpl', '--target', 'BA=/queues/a=b',
                         '--source', '/queues/in', 'max-size=1MiB')
        yield mta
        mta.stop()
    finally:
        mta.kill()


def attributes(mta, kind, name):
    objects = Api(mta).get('/v1/objects', **{'class': kind})['objects']
    return next(found for dn, found in objects.items() if dn.endswith(name))


def refused(mta, code, *arguments):
    """Returns the error message of a command that must fail without changing anything."""
    def state():
        files = {path.name: path.read_bytes() for path in mta.config.parent.glob('*.yaml')}
        return mta.ctl('status')['revision'], files

    before = state()
    status, _, error = mta.run(*arguments)
    assert status == code, error
    assert state() == before
    return ' '.join(error.split())


def test_what_setup_creates(centre):
    gateway = attributes(centre, 'swim-gateway', 'SWIM')
    connector = attributes(centre, 'connector', 'to SWIM')
    mailbox = attributes(centre, 'mailbox', 'SWIM control')
    assert gateway['targets'] == ['IUTAZ;/queues/fpl', 'BA;/queues/a=b']
    assert (gateway['sources'], gateway['max-size']) == (['/queues/in'], 1024)
    assert (gateway['default-kind'], gateway['subscription-name']) == ('queue', 'x400swim-IUTASWIM')
    assert [gateway['control-position']] == mailbox['addresses']
    assert mailbox['collect-alarm'] == 10 and 'retention' not in mailbox
    assert connector['keep-order'] and connector['transfer-interval'] == 5
    assert not connector.get('reroute-deferred')
    for letters in 'IUTAZPZX', 'BAAAFTAA', 'IUTASWIM':
        assert centre.ctl('route', letters)['chosen'].endswith('cn=to SWIM')
    assert 'to SWIM' not in centre.run('route', 'IUTAMHAA')[1]

    file = centre.config.parent / 'swim.yaml'
    lines = file.read_text().splitlines()
    assert 'broker-user: amhs' in lines
    assert r'broker-password: "correct: \"horse\" # battery"' in lines
    assert f'p1-listen: "127.0.0.1:{connector["remote-port"]}"' in lines
    assert file.stat().st_mode & 0o077 == 0
    assert f'x400swim -c {file}' in centre.answer and 'horse' not in centre.answer


def test_repeating_setup_changes_nothing(centre):
    assert 'a SWIM gateway already exists' in refused(centre, REFUSED, *centre.setup, BROKER)
    assert 'already exists' in refused(centre, CONFIG, *centre.setup, BROKER, '--name', 'SWIM')


def test_a_second_broker(centre):
    answer = say(centre, 'swim', 'setup', 'BCAASWIM', '--directory', centre.config.parent, '--name', 'MET',
                 'broker=amqp://[::1]:5673,amqp://[::1]:5674', '--source', 'met', '--topic', 'met',
                 '--target', '*=/queues/all', '--target', 'BCAA=/queues/met')
    assert "aftn route 'to MET' PREFIX" in answer
    first, second = (attributes(centre, 'swim-gateway', name) for name in ('SWIM', 'MET'))
    assert second['topics'] == ['met']
    assert first['control-position'] == second['control-position']
    assert [route['space'] for route in attributes(centre, 'connector', 'to MET')['aftn-routes']] == ['BCAA']
    assert 'X400SWIM-MET' in (centre.config.parent / 'swim-MET.yaml').read_text()


@pytest.mark.parametrize(('arguments', 'code', 'message'), [
    ([], CONFIG, "the broker's URL"),
    (['broker=mq.example'], CONFIG, 'must be a URL'),
    (['broker=amqps://me:secret@mq.example'], CONFIG, 'without a user name'),
    (['broker=amqps://mq.example:65536'], CONFIG, 'must be a URL'),
    (['broker=amqp://127.example'], CONFIG, 'only for a loopback'),
    (['broker=amqp://localhost', 'broker-trust-anchors=/ca.pem'], CONFIG, 'require TLS'),
    ([BROKER, 'broker-private-key=/key.pem'], CONFIG, 'requires broker-certificate'),
    ([BROKER, 'brokr-user=amhs'], CONFIG, 'did you mean'),
    ([BROKER, 'broker-user=amhs'], USAGE, 'use --password-file'),
    ([BROKER, 'broker-user=amhs', 'broker-password=x'], USAGE, 'not accepted on the command line'),
    ([BROKER, 'broker-user=amhs', '--password-file', '/dev/null'], USAGE, 'is empty'),
    ([BROKER, '--password-file', '/dev/null'], USAGE, 'requires broker-user'),
    ([BROKER, '--target', '/queues/fpl'], USAGE, 'is not PREFIX=QUEUE'),
    ([BROKER, '--target', 'lfpy=/queues/fpl'], CONFIG, 'one to eight uppercase letters'),
    ([BROKER, 'sources=/queues/in'], USAGE, '--source'),
    ([BROKER, 'password=secret'], USAGE, '--password-file'),
    ([BROKER, 'remote-password=secret'], USAGE, '--password-file'),
    ([BROKER, 'mta-name=OTHER'], USAGE, '--name'),
    ([BROKER, 'gateway=OTHER'], USAGE, '--name'),
    ([BROKER, 'remote-mta-name=OTHER'], USAGE, 'broker=URL'),
    ([BROKER, '--port', '10120'], CONFIG, 'swim.yaml'),
])
def test_mistakes_in_setup(centre, arguments, code, message):
    assert message in refused(centre, code, *centre.setup, '--name', 'NEW', *arguments)


@pytest.mark.parametrize(('setting', 'message'), [
    ('targets=BA', 'must be PREFIX;ADDRESS'),
    ('targets=;/queues/a', 'one to eight uppercase letters'),
    ('targets=B*;/queues/a', 'one to eight uppercase letters'),
    ('targets=BAAAAAAAA;/queues/a', 'one to eight uppercase letters'),
    ('targets=BA; /queues/a', 'must not begin or end with a space'),
    ('targets=BA;' + 'q' * 256, 'must be 1 to 255 bytes long'),
    ('targets=BA;/queues/a,BA;/queues/b', 'duplicate row for BA'),
    ('targets=' + ','.join(f'B{"AB"[n // 26]}{chr(65 + n % 26)};/queues/{n}' for n in range(33)),
     'has 33 different AMQP addresses'),
    ('topics=absent', 'neither a target nor a source'),
    ('sources=/queues/fpl', 'is also a target'),
    ('sources=/queues/a,/queues/a', 'twice'),
    ('default-originator=iutaswim', 'eight uppercase letters'),
    ('control-position=nobody=here', 'O/R address'),
    ('max-size=65MiB', 'max-size'),
], ids=lambda value: value[:40])
def test_mistakes_in_the_object(centre, setting, message):
    assert message in refused(centre, CONFIG, 'set', 'SWIM', setting)


def test_changes_that_would_harm_the_gateway_get_a_warning(centre):
    assert 'notices cannot be delivered' in say(centre, 'delete', '--dry-run', 'SWIM control')
    labels = centre.ctl('set', '--dry-run', 'SWIM', 'drop-labels-up-to=secret')
    assert 'drop-labels-up-to is raised' in str(labels['harms'])
    assert 'harms' not in centre.ctl('set', '--dry-run', 'SWIM', 'service-level=extended')


def test_a_new_target_without_a_route_gets_a_warning(centre):
    def warnings(*command):
        return centre.ctl(*command, '--dry-run').get('harms', [])

    add_target = ('set', 'SWIM', 'targets+=IUTC;/queues/other')
    [warning] = warnings(*add_target)
    assert warning['kind'] == 'swim-unrouted'
    for routed in 'BAC', 'IUT', '*':  # by a shorter prefix, by longer prefixes, and not a prefix
        assert not warnings('set', 'SWIM', f'targets+={routed};/queues/other')
    assert not warnings('swim', 'setup', 'BDAASWIM', BROKER, '--directory', centre.config.parent,
                        '--name', 'NEW', '--target', 'BD=/queues/new')
    centre.ctl(*shlex.split(warning['text'].split('x400ctl ')[1]))
    assert not warnings(*add_target)


def test_setup_warns_of_missing_files_and_of_a_directory_that_is_not_backed_up(centre, tmp_path):
    def set_up(name, directory):
        status, output, error = centre.run('swim', 'setup', f'BEAASWI{name}', BROKER, '--name', name,
                                           '--directory', directory, f'broker-trust-anchors={anchors}')
        assert status == 0, error
        return output, ' '.join(error.split())

    anchors = tmp_path / 'ca.pem'
    output, error = set_up('A', tmp_path)
    assert 'x400-backup' in output and f'{anchors} does not exist' in error
    anchors.touch()
    output, error = set_up('B', centre.config.parent)
    assert 'x400-backup' not in output and error == ''


@pytest.mark.needs('namespaces')
@pytest.mark.parametrize(('file', 'is_hidden'), [
    ('/root/ca.pem', True), ('/home/jo/ca.pem', True), ('/etc/x400d/ca.pem', True),
    ('/etc/x400d/swim-ca.pem', True), ('/etc/x400d/swim/link.pem', True),
    ('/etc/x400d/swim/ca.pem', False), ('/etc/ssl/ca.pem', False), ('/homes/ca.pem', False)])
def test_setup_warns_of_files_that_the_unit_hides(centre, tmp_path, monkeypatch, file, is_hidden):
    (tmp_path / 'group').write_text('x400swim:x:990:\n')
    (tmp_path / 'x400d/swim').mkdir(parents=True)
    (tmp_path / 'x400d/ca.pem').touch()
    (tmp_path / 'x400d/swim/link.pem').symlink_to('../ca.pem')
    monkeypatch.setattr(centre, 'prefix',
                        ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc && exec "$@"', tmp_path])
    status, _, error = centre.run('swim', 'setup', 'BFAASWIM', BROKER, '--name', 'NEW', '--dry-run',
                                  f'broker-trust-anchors={file}')
    assert status == 0, error
    assert ('the systemd unit hides' in ' '.join(error.split())) == is_hidden
