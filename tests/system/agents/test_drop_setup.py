# SPDX-License-Identifier: Apache-2.0
"""Starting with a provider: x400drop setup, -t, and a mailbox that another client has used."""
import json
import shutil
import subprocess

import pytest

from harness import p7client as p7, sanitizers
from harness.drop import X400DROP, RemoteDrop
from harness.mta import HANGS, wait_for
from harness.scripted_server import ScriptedServer
from harness.wire import Wire

pytestmark = pytest.mark.unrecorded('connections are relayed or cut')

PREVIOUSLY_FETCHED = 20811


@pytest.fixture
def wire(office):
    with Wire(office.start().address, office.port) as made:
        yield made


class Setup:
    def __init__(self, office, server, directory):
        self.config = directory / 'drop.yaml'
        self.password = directory / 'drop.yaml.password'
        self.first = ('--server', server, '--folders', directory / 'f', '--mailbox', office.user('ann'),
                      '--partner', 'werk: ' + office.user('bob'))

    def __call__(self, *options, password='secret'):
        done = subprocess.run([sanitizers.program(X400DROP), 'setup', '-c', self.config, *options],
                              input=password + '\n', text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=HANGS, check=False)
        return done.returncode, done.stdout


@pytest.fixture
def command(office, wire, tmp_path):
    return Setup(office, wire.at, tmp_path)


def test_setup_can_be_repeated_and_keeps_what_works(office, command):
    status, said = command(*command.first, password='mistyped')
    assert status == 1 and 'the configuration was saved, but the test failed' in said
    status, said = command(*command.first, '--partner', 'lager:' + office.user('cy'))
    assert status == 0 and 'werk/out are sent' in said and 'lager/out are sent' in said

    edited = '# by hand\nkeep: 7\n' + command.config.read_text()
    command.config.write_text(edited)
    command.config.chmod(0o640)
    new_partner = ('--partner', 'dee:' + office.user('dee'), '--partner', 'dee:' + office.user('dee2'))
    assert command(*new_partner, password='mistyped')[0] == 1
    assert command('--partner', 'dee: no address')[0] == 78
    assert command(*command.first)[0] == 0
    assert (command.config.read_text(), command.password.read_text()) == (edited, 'secret')

    status, said = command(*new_partner, password='')
    text = command.config.read_text()
    assert status == 0 and said.count('/out are sent') == 3 and 'keep:' in text and 'dee2' in text
    assert command.config.with_suffix('.yaml.old').read_text() == edited
    assert command.config.stat().st_mode & 0o777 == 0o640 and command.password.read_text() == 'secret'


def test_setup_corrects_the_name_of_a_partner(office, command):
    assert command(*command.first)[0] == 0
    status, said = command('--partner', 'werk:', '--partner', 'werk-ag:' + office.user('bob'))
    assert status == 0 and 'werk-ag/out' in said and 'werk/out' not in said


def test_setup_leaves_the_configuration_for_x400d_alone(command):
    command.config.write_text('mailbox: EDI\n')
    assert command(*command.first)[0] == 78 and command.config.read_text() == 'mailbox: EDI\n'


def test_setup_takes_urls(wire, command):
    for wrong in f'https://{wire.at}', f'x400://ann@{wire.at}', f'x400://{wire.at}/inbox':
        assert command(*command.first, '--server', wrong)[0] == 78 and not command.config.exists()
    assert command(*command.first, '--server', f'x400s://{wire.at}', '--tls', 'off')[0] == 78
    assert wire.calls == 0
    wire.refused = [1]
    status, said = command(*command.first, '--server', f' X400S://{wire.at}/')
    assert status == 1 and wire.calls == 1 and 'tls: required' in command.config.read_text()
    assert command('--server', f'x400://{wire.at}', '--tls', 'off')[0] == 0


def test_setup_takes_selectors(command, request):
    store = ScriptedServer()
    request.addfinalizer(store.close)
    with subprocess.Popen([X400DROP, 'setup', '-c', command.config, *command.first, '--server', store.address,
                           '--t-selector', 'MS', '--s-selector', '0x0102', '--p-selector', 'P7'],
                          stdin=subprocess.PIPE) as process:
        process.stdin.write(b'secret\n')
        process.stdin.close()
        assert store.accept() == (b'MS', b'\1\2', b'P7')
        store.close()


def fetch_with_another_client(office, count):
    client = office.p7('ann')
    for number in client.numbers()[-count:]:
        client.fetch(number, p7.ENVELOPE, p7.CONTENT)
    client.release()


def old_files(drop):
    return list(drop.folders.glob('p/previously-fetched/*.json'))


def test_mail_that_another_client_has_fetched_is_kept_apart(office, wire):
    drop = RemoteDrop(office.mta, 'ann', {'p': office.peer.user('tess')}, wire.at)
    office.fill('ann', 3)
    fetch_with_another_client(office, 2)
    for _ in range(2):
        status, said = drop.run('-t')
        assert status == 0 and 'holds 3 entries' in said and 'already fetched: 2' in said

    drop.once()
    assert len(drop.take('p')) == 1 and len(old_files(drop)) == len(drop.events(PREVIOUSLY_FETCHED)) == 2
    status, said = drop.run('status')
    assert status == 1 and 'p/previously-fetched' in said and '2 files' in said
    shutil.rmtree(drop.folders / 'p/previously-fetched')
    assert drop.once().run('status')[0] == 0 and not office.mta.entries('ann')


def test_another_mailbox_is_checked_anew_and_old_mail_gets_no_receipt(office, wire):
    sender = RemoteDrop(office.mta, 'bob', {'p': {'addresses': [office.user('ann')], 'receipt': True}},
                        wire.at)
    drop = RemoteDrop(office.mta, 'cy', {'p': office.user('bob')}, wire.at).once()
    sender.put('p', 'a')
    sender.put('p', 'b')
    sender.once()
    fetch_with_another_client(office, 1)
    drop.configure(mailbox=office.user('ann'))
    assert len(drop.once().take('p')) == len(old_files(drop)) == 1
    assert sender.once().states('p') == ['read', 'delivered']


def convert_to_release_0_4(drop):
    (drop.folders / '.work/version').unlink()
    (drop.folders / '.work/previously-fetched').unlink(missing_ok=True)
    identity = drop.folders / '.work/identity'
    identity.write_text(json.dumps({'id': json.loads(identity.read_text())['id']}))


def test_old_mail_is_kept_apart_after_release_0_4_has_failed_to_log_in(office, wire):
    drop = RemoteDrop(office.mta, 'ann', {'p': office.peer.user('tess')}, wire.at)
    office.fill('ann', 2)
    fetch_with_another_client(office, 1)
    wire.refused = [1]
    assert drop.run('--once')[0] == 1
    convert_to_release_0_4(drop)
    assert len(drop.once().take('p')) == len(old_files(drop)) == 1


def convert_to_release_0_5(drop):
    (drop.folders / '.work/version').unlink()
    path = drop.folders / '.work/previously-fetched'
    path.write_text(json.dumps({'mailbox': json.loads(path.read_text())['mailbox'], 'entries': {}}))


def after_a_trial(office, wire):
    drop = RemoteDrop(office.mta, 'ann', {'p': office.peer.user('tess')}, wire.at)
    office.arrive('ann')
    assert len(drop.once().take('p')) == 1
    return drop


@pytest.mark.parametrize('convert', [None, convert_to_release_0_4, convert_to_release_0_5])
def test_an_interrupted_fetch_is_not_taken_for_another_clients(office, wire, convert):
    drop = after_a_trial(office, wire)
    office.mta.send(office.user('bob'), [office.user('ann')], 'order', 'interrupted')
    wire.cuts = lambda data: b'interrupted' in data
    assert drop.run('--once')[0] == 1
    wire.cut_at(None)
    wait_for(lambda: 'already fetched: 1' in drop.run('-t')[1], 'the retrieval status')
    if convert:
        convert(drop)
    assert len(drop.once().take('unknown')) == 1 and not drop.events(PREVIOUSLY_FETCHED)


@pytest.mark.parametrize('convert', [None, convert_to_release_0_4, convert_to_release_0_5])
def test_the_old_client_has_stayed_in_use_after_a_trial(office, wire, convert):
    drop = after_a_trial(office, wire)
    if convert:
        convert(drop)
        health = json.loads((drop.folders / '.health').read_text())
        (drop.folders / '.health').write_text(json.dumps({**health, 'time-ms': health['time-ms'] - 7200_000}))
    office.fill('ann', 3)
    fetch_with_another_client(office, 2)
    wire.refused = range(1000)
    assert [drop.run('--once')[0] for _ in range(2)] == [1, 1]
    wire.refused = ()
    assert len(drop.once().take('p')) == 1
    assert len(old_files(drop)) == len(drop.find('--state', 'previously-fetched')) == 2


@pytest.mark.needs('minutes')
def test_all_pages_of_the_first_listing_count(office, wire):
    drop = RemoteDrop(office.mta, 'ann', {'p': office.peer.user('tess')}, wire.at)
    office.fill('ann', 252)
    fetch_with_another_client(office, 1)
    assert 'holds 252 entries' in drop.run('-t')[1]
    assert len(drop.once().take('p')) == 251 and len(old_files(drop)) == 1


def test_early_polls_end_when_the_report_has_arrived(office, wire):
    """Only a file whose requested report is outstanding causes a login two seconds later."""
    quiet = {'addresses': [office.peer.user('tom')], 'report': 'non-delivery'}
    partners = {'p': office.peer.user('tess'), 'near': office.user('bob'), 'quiet': quiet}
    drop = RemoteDrop(office.mta, 'ann', partners, wire.at)
    drop.configure(out_alarm=4)
    drop.put('p', 'order')
    with drop:
        office.peer.report(*wait_for(office.transferred, 'the order'))
        wait_for(lambda: drop.states('p') == ['delivered'], 'an early poll')
        for partner in 'near', 'quiet':
            drop.put(partner, 'order')
        wait_for(lambda: drop.states('near') + drop.states('quiet') == ['delivered', 'sent'], 'more orders')
        logins = wire.calls
        # The warning for a held file shows that x400drop has worked for some more seconds.
        drop.put('p', 'held.tmp')
        wait_for(lambda: 'held.tmp' in drop.run('status')[1], 'the warning')
        assert wire.calls == logins
