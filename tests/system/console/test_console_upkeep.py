# SPDX-License-Identifier: Apache-2.0
"""The export of the archive, backups and the list of certificates, as x400-admin and x400ctl give them."""
import contextlib
import http.client
import io
import json
import socket
import sqlite3
import tarfile

import pytest

from harness.api import Api
from harness.console import Client, Console, relayed_console, trust
from harness.disk import MIB, Disk
from harness.mta import HANGS, wait_for
from harness.pki import AUTHORITY, Certificate, mta_name, put
from harness.site import Place, site

pytestmark = pytest.mark.unrecorded('only the API is used')

EXPORTS = '/export/archive', '/api/v1/archive/mbox'


@pytest.fixture
def console(world):
    place = Place('london')
    made = Console(trust(world.mta(place, site(place, server={'archive': True}))).start(), tls=False).start()
    yield made
    made.stop()


def send_large(mta):
    """More than the buffers of all sockets on the way hold, so that a download can be caught halfway."""
    file = put(mta.directory / 'large', bytes(24 * 1024 * 1024))
    mta.send(mta.place.user('ann'), [mta.place.user('bob')], 'large', 'see the file', '--attach', file)


def unpacked(answer):
    assert answer.status == 200, answer.body
    with tarfile.open(fileobj=io.BytesIO(answer.body)) as tar:
        return {one.name.removeprefix('x400-archive/'): tar.extractfile(one).read() for one in tar}


def test_an_export_has_what_x400ctl_writes_and_names_what_is_damaged(console, tmp_path):
    mta, olga = console.mta, console.person('olga', 'operator', contents=True)
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    assert unpacked(olga.ask('GET', '/export/archive')) == {'index.jsonl': b''}
    for number in range(101):  # with the deliveries, more than a page of the search
        Api(mta).post('/v1/messages', {'originator': ann, 'recipients': [{'address': bob}],
                                       'content-type': 'unidentified', 'content': 'AAAA' * (number + 1)})
    whole = unpacked(olga.ask('GET', '/export/archive'))
    mta.ctl('archive', 'export', '--directory', tmp_path / 'out')
    assert len(whole) == 203 and whole == {one.name: one.read_bytes() for one in (tmp_path / 'out').iterdir()}
    assert not list(console.state.glob('export*'))
    wrong = olga.ask('GET', '/export/archive?filter=form:ann')
    assert wrong.status == 400 and 'did you mean from?' in wrong.body['message']
    assert console.person('alan', 'administrator').refusal('GET', '/export/archive') == (403, 'denied')

    mta.stop()
    with sqlite3.connect(mta.store / 'store.db') as database:
        database.execute("UPDATE objects SET envelope = x'ff' WHERE id = (SELECT MIN(id) FROM objects)")
    database.close()
    mta.start()
    rest = unpacked(olga.ask('GET', '/export/archive?filter=direction:sent'))
    [(number, why)] = [line.split(': ') for line in rest['missing.txt'].decode().splitlines()]
    indexed = [json.loads(line)['id'] for line in rest['index.jsonl'].splitlines()]
    assert 'damaged' in why and len(indexed) == 100 and number not in indexed and len(rest) == 102


def test_downloads_that_break_off_do_not_look_whole(console, tmp_path):
    mta, ada = console.mta, console.person('ada', 'administrator', contents=True)

    def state():
        return Api(mta).get('/v1/backup/state')

    assert state() == {'possible': True}
    assert ada.refusal('POST', '/api/v1/backup/prepare') == (403, 'password-again')
    ada.sign_in('ada')
    mta.ctl('backup', tmp_path / 'whole.tar')
    last = wait_for(lambda: state().get('last'), 'the backup is on record')
    assert last['octets'] == (tmp_path / 'whole.tar').stat().st_size

    send_large(mta)
    with ada.open('GET', '/api/v1/backup'):
        assert state()['attempt']['state'] == 'running'
        assert 'another backup' in ada.ask('POST', '/api/v1/backup/prepare').body['message']
    wait_for(lambda: state()['attempt']['state'] == 'broken', 'the backup has broken off')
    with ada.open('GET', '/api/v1/backup') as backup, ada.open('GET', '/export/archive') as export:
        mta.kill()
        for download in (backup, export):
            with pytest.raises(http.client.IncompleteRead):
                download.read()
    mta.start()
    assert state() == {'possible': True, 'last': last}


@contextlib.contextmanager
def get_over_http_1_0(client, target):
    """By default, nginx uses HTTP/1.0, which has no chunks to show where a response ends."""
    with socket.create_connection(('127.0.0.1', client.console.port), HANGS) as line:
        line.sendall(f'GET {target} HTTP/1.0\r\nHost: localhost\r\n'
                     f'Cookie: {client.headers["Cookie"]}\r\n\r\n'.encode())
        with http.client.HTTPResponse(line) as response:
            response.begin()
            yield response


def test_an_export_over_http_1_0_has_a_length_or_is_an_error(console):
    olga = console.person('olga', 'operator', contents=True)
    send_large(console.mta)
    wait_for(lambda: len(Api(console.mta).get('/v1/archive')['items']) == 2, 'both copies are archived')
    for target in EXPORTS:
        with get_over_http_1_0(olga, target) as export:
            assert (export.status, export.headers['Content-Disposition']) == (200, 'attachment')
            assert export.length == len(export.read()) == len(olga.get(target)) > 48 * 1024 * 1024
    with get_over_http_1_0(olga, '/live') as events:
        assert events.status == 200 and events.readline()
    console.state.rename(console.state.with_name('gone'))
    console.state.write_text('no directory')
    with get_over_http_1_0(olga, '/api/v1/archive/mbox') as export:
        assert export.status == 507 and b'proxy_http_version 1.1' in export.read()
    console.state.unlink()
    console.state.with_name('gone').rename(console.state)


def archive_message(mta):
    """Each export then has over 2 MiB. Returns a test for data from x400d that is part of the attachment."""
    file = put(mta.directory / 'zeros', bytes(MIB))
    mta.send(mta.place.user('ann'), [mta.place.user('bob')], 'zeros', 'see the file', '--attach', file)
    wait_for(lambda: len(Api(mta).get('/v1/archive')['items']) == 2, 'both copies are archived')
    return lambda data: bytes(60) in data or b'A' * 60 in data


@pytest.mark.parametrize('target', EXPORTS)
def test_an_export_over_http_1_0_that_breaks_off_is_an_error(console, target):
    def cut_halfway(data):
        passed.append(len(data) if is_attachment(data) else 0)
        if passed[-1] and sum(passed) > MIB // 2:
            raise ConnectionResetError

    is_attachment, passed = archive_message(console.mta), []
    with relayed_console(console.mta, cut_halfway) as relayed:
        with get_over_http_1_0(relayed.person('olga', 'operator', contents=True), target) as export:
            assert (export.status, json.load(export)['error']) == (502, 'network')
            assert 'Content-Disposition' not in export.headers
        assert not list(relayed.state.glob('export*'))


@pytest.mark.needs('namespaces')
def test_an_export_over_http_1_0_leaves_free_space_when_the_disk_fills_meanwhile(console, tmp_path):
    def fill_disk(data):
        if is_attachment(data) and filling and not filling.exists():
            filling.write_bytes(bytes(5 * MIB))

    is_attachment, filling = archive_message(console.mta), None
    with (contextlib.closing(Disk(tmp_path / 'small', 'tmpfs', 8 * MIB)) as disk,
          relayed_console(console.mta, fill_disk, state=disk.path / 'state') as relayed):
        olga = relayed.person('olga', 'operator', contents=True)
        for _ in range(4):  # Each export returns its space.
            with get_over_http_1_0(olga, '/export/archive') as export:
                assert export.status == 200 and len(export.read()) > 2 * MIB
        filling = disk.path / 'filling'
        with get_over_http_1_0(olga, '/export/archive') as export:
            assert export.status == 507


def test_all_certificates_with_what_is_wrong(consoles, tmp_path):
    root = Certificate(tmp_path, 'root', AUTHORITY)
    own = root.issue('london', mta_name('LONDON', 'GB', 'LONDON'), days=(-85, 5))
    console = consoles(client_ca=root.path)
    mta, lists = console.mta, put(tmp_path / 'lists', root.revocation_list(root.issue('thief')))
    [connector] = [one['connector'] for one in Api(mta).get('/v1/connectors')]
    mta.ctl('set', mta.place.stack, 'tls=optional', f'revocation-lists={lists}',
            *(f'{name}={value}' for name, value in own.attributes().items()))
    mta.ctl('set', connector, f'trust-anchors={root.path}')
    mta.ctl('set', mta.place.stack, f'client-certificate={tmp_path}/absent', f'client-private-key={own.key}')

    def files(*options):
        return {(one['attribute'], bool(one['used-by'])): one for one in mta.ctl('certificates', *options)}

    wait_for(lambda: len(Api(mta).get('/v1/certificates')) == 6, 'the console has told of its files')
    found = files()
    assert {key: one['state'] for key, one in found.items()} == {
        ('certificate', True): 'ends-soon', ('trust-anchors', True): 'ok', ('revocation-lists', True): 'ok',
        ('client-certificate', True): 'unusable', ('certificate', False): 'ok', ('client-ca', False): 'ok'}
    [ours] = found['certificate', True]['contents']
    assert (ours['subject'], ours['issuer'], ours['names']) == ('CN=london', 'CN=root', 'LONDON')
    assert found['trust-anchors', True]['used-by'] == [mta.place.stack, connector]
    assert found['revocation-lists', True]['contents'][0]['revoked'] == 1
    assert '127.0.0.1' in found['certificate', False]['contents'][0]['names']
    said = mta.run('certificates')[1]
    assert said.startswith('2 of 6 certificate files need attention') and 'expires within 5 days' in said

    renewed = root.issue('london')
    put(own.path, renewed.path.read_bytes())
    kept = files('--reload')['certificate', True]
    assert kept['state'] == 'held-back' and 'key' in kept['text'] and kept['contents'] == [ours]
    put(own.key, renewed.key.read_bytes())
    taken = files('--reload')['certificate', True]
    assert taken['state'] == 'ok' and taken['ends-ms'] > kept['ends-ms']


def test_two_consoles_under_one_host_name_keep_their_sessions(consoles):
    both = [consoles('london'), consoles('paris')]
    jar = {}

    def ask(console, method, body=None):
        cookies = '; '.join(f'{name}={value}' for name, value in jar.items() if value)
        answer = Client(console, headers={'Cookie': cookies}).ask(method, '/session', body)
        jar.update(line.split(';')[0].split('=') for line in answer.headers.get_all('Set-Cookie', []))
        return answer.body['account'] is not None

    for console in both:
        console.account('vera')
        ask(console, 'POST', {'name': 'vera', 'password': 'correct horse'})
    assert [ask(console, 'GET') for console in both] == [True, True]
    ask(both[1], 'DELETE')
    assert [ask(console, 'GET') for console in both] == [True, False]
