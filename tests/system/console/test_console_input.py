# SPDX-License-Identifier: Apache-2.0
"""x400-admin with wrong configurations, and with forged, oversized and slow requests."""
import contextlib
import pathlib
import re
import select
import socket
import subprocess

import pytest

from harness.console import X400ADMIN, Client, Console
from harness.mta import HANGS, wait_for

ROOT = pathlib.Path(__file__).resolve().parents[3]
MIB = 1024 * 1024

pytestmark = pytest.mark.unrecorded('only the API is used')
# From 1.0 on, libmicrohttpd answers some malformed requests itself.
LIBRARY_ANSWERS = subprocess.call(['pkg-config', '--atleast-version=1.0', 'libmicrohttpd']) == 0


@pytest.mark.parametrize('text, complaint', [
    ('{}', None),
    ('', 'the file is empty'),
    ((ROOT / 'examples/admin.yaml').read_text(), None),
    ('tls: no\nlisten: "[::1]:1"\nsession: {idle: 2h}', None),
    ('tls: true\nlistn: x', r':2\b.*did you mean listen'),
    ('listen:\n - 127.0.0.1:1\n - 127.0.0.1:65536', r':3\b.*listen: must be an address and port'),
    ('tls: false\nlisten: [192.0.2.1:80]', 'only loopback'),
    ('session: {idle: 0}', 'idle: 0 is not allowed'),
    ('session: 5', 'session: must be a mapping'),
    ('proxy: {from: 192.0.2.1}', 'from and secret-file'),
    ('certificate: /nonexistent/c\nkey: /nonexistent/k', '/nonexistent/c'),
    ('client-ca: /nonexistent/ca', '/nonexistent/ca'),
    ('peers: [{name: A, url: "http://a.example"}, 1]', 'url: must be a URL without a path, such as https'),
    ('peers: [{name: A}, {name: A}]', 'another peer'),
], ids=lambda value: str(value)[:20])
def test_configuration(tmp_path, text, complaint):
    (tmp_path / 'admin.yaml').write_text(text)
    done = subprocess.run([X400ADMIN, '-t', '-c', tmp_path / 'admin.yaml'], capture_output=True, text=True,
                          timeout=HANGS, check=False)
    assert done.returncode == (78 if complaint else 0)
    assert re.search(complaint or '^$', done.stderr), done.stderr


def test_the_manual_has_every_key():
    table = (ROOT / 'src/conf/node/console.c').read_text()
    keys = re.findall(r'(?:(?:KEY|PATH|NEEDED|NESTED|ENDPOINT)\(|\{\.name = )"([a-z-]+)"', table)
    manual = (ROOT / 'man/x400-admin.conf.5').read_text()
    assert sorted(keys) == sorted(re.findall(r'^\.It Ic (\S+)', manual, re.M))


def test_the_page_is_served_and_nothing_beside_it(consoles, tmp_path):
    (tmp_path / 'page').mkdir()
    for name in ('page/index.html', 'page/main-7QZ2K4XA.js', 'page/.hidden', 'beside'):
        (tmp_path / name).write_text(name)
    client = Client(consoles(page=tmp_path / 'page'), headers={'Sec-Fetch-Site': 'cross-site'})
    pages = re.findall(r"page\('(\w+)'", (ROOT / 'web/src/pages.ts').read_text())
    assert 'now' in pages
    for path in ('', 'directory/o=A%20B?x', *pages):
        assert client.get(f'/{path}') == b'page/index.html'
    for path in ('healthz', 'health', 'readyz', 'metrics', 'status', 'v1/status', '-/healthy', 'nowhere',
                 '.hidden', f'{tmp_path}/beside', 'a' * 5000):
        answer = client.ask('GET', f'/{path}')
        assert (answer.status, answer.body) == (404, b'page/index.html')
    assert client.ask('HEAD', '/healthz').status == 404
    for path in ('/../beside', '/%2e%2e%2fbeside'):
        assert client.refusal('GET', path) == (400, 'syntax')
    for path in ('/index.html%00', '/%zz'):  # a new libmicrohttpd refuses such a path itself, in HTML
        answer = client.ask('GET', path)
        assert answer.status == 400 and (LIBRARY_ANSWERS and isinstance(answer.body, bytes)
                                         or answer.body['error'] == 'syntax')
    for path, cache in (('/', 'no-cache'), ('/main-7QZ2K4XA.js', 'immutable'), ('/session', 'no-store')):
        headers = client.ask('GET', path).headers
        assert cache in headers['Cache-Control']
        assert "default-src 'none'" in headers['Content-Security-Policy']
        assert headers['X-Content-Type-Options'] == 'nosniff' and headers['Strict-Transport-Security']


def test_requests_of_other_sites_are_refused(consoles):
    console = consoles(names=['mta.example'])
    otto, hold = console.person('otto', 'operator'), ('POST', '/api/v1/queue/hold?all')
    for headers in ({'X-X400': None}, {'Origin': 'https://other.example'}, {'Origin': 'https://127.0.0.1:1'},
                    {'Origin': 'null'}, {'Sec-Fetch-Site': 'same-site'}, {'Host': 'other.example'}):
        for request in (hold, ('DELETE', '/session'), ('POST', '/session', {})):
            assert otto.refusal(*request, headers=headers)[1] == 'forged', headers
    for headers in ({'Origin': console.url}, {'Host': 'MTA.example', 'Origin': 'https://mta.example'}):
        assert otto.ask(*hold, headers=headers).status == 200


def dial(console, source='127.0.0.1'):
    return socket.create_connection(('127.0.0.1', console.port), HANGS, (source, 0))


def test_any_number_of_parameters_is_answered(consoles):
    """By x400d too. Their records must not use up the memory that libmicrohttpd has for a connection."""
    console = consoles(tls=False)

    def status(line, path, count, padding=0):
        with line:
            query = '&'.join(['a=' + 'b' * padding] + ['a=b'] * (count - 1))
            line.sendall(f'GET {path}?{query} HTTP/1.1\r\nHost: localhost\r\n\r\n'.encode())
            return int(line.recv(12)[9:])

    def to_mta():
        line = socket.socket(socket.AF_UNIX)
        line.settimeout(HANGS)
        line.connect(str(console.mta.socket))
        return line

    for connect, path, padding, refusal in ((to_mta, '/v1/status', 47000, 413),
                                            (lambda: dial(console), '/session', 15000, 400)):
        assert status(connect(), path, 128, padding) == 200
        for count in 129, 964, 5000, 11000:
            assert status(connect(), path, count) == refusal
        assert status(connect(), path, 100, padding + 15000) == refusal


def test_the_test_tells_where_it_could_not_listen(consoles, tmp_path):
    running = consoles(tls=False)
    (tmp_path / 'file').touch()
    places = [f'127.0.0.1:{running.port}', '127.0.0.1:0', tmp_path / 'file', tmp_path / 'no/socket',
              tmp_path / 'socket']
    done = Console(running.mta, 'second', tls=False, listen=places).run('-t')
    assert done.returncode == 0
    assert [line.split(';')[0] for line in done.stdout.splitlines()[1:]] == [
        f'{places[0]}: address and port already in use', f'{places[2]}: exists and is not a socket',
        f'{places[3]}: the directory does not exist (the systemd unit may create it)']


def test_malformed_and_oversized_requests(consoles):
    console = consoles(tls=False)
    ada = console.person('ada', 'administrator')
    head = f' HTTP/1.1\r\nHost: localhost\r\nX-X400: 1\r\nCookie: {ada.headers["Cookie"]}\r\n'
    for request, status in (
            ('GET / HTTP/1.1\r\n', 400), (f'GET /{head}Host: other.example\r\n', 400), (f'GET *{head}', 400),
            (f'TRACE /{head}', 405), (f'GET /{"a" * 17000}{head}', 400),
            (f'GET /{head}X: {"a" * 50000}\r\n', 431),
            (f'GET /api/v1/status{head}Range: a\rX400-As: b\r\n', 400),
            (f'POST /session{head}Content-Length: 1\r\nTransfer-Encoding: chunked\r\n', 400),
            (f'POST /session{head}Content-Length: -1\r\n', 400),
            (f'POST /session{head}Content-Length: 99999999999\r\n', 413),
            (f'POST /api/v1/apply{head}Content-Length: 99999999999\r\n', 413)):
        with dial(console) as line:
            line.sendall(f'{request}\r\n'.encode())
            assert line.recv(12) == b'HTTP/1.1 %d' % status, (request[:40], request[-60:])
    with dial(console) as line:  # libmicrohttpd 1.0 answers itself with a redirect (RFC 9112 3.2)
        line.sendall(f'GET /api/v1/status?a b{head}\r\n'.encode())
        assert line.recv(12) in (b'HTTP/1.1 400', LIBRARY_ANSWERS and b'HTTP/1.1 301')
    for body in (bytes(5000), iter([bytes(3000)] * 3)):
        assert ada.refusal('POST', '/session', body) == (413, 'too-large')
    for body in (b'', b'[]', b'[' * 4000, b'{"name":"\xff"}', b'{"name":"ada\\u0000"}'):
        assert ada.refusal('POST', '/session', body) == (400, 'syntax')
        assert ada.refusal('POST', '/password', body) == (400, 'syntax')
    assert ada.name() == 'ada'


def test_bodies_in_memory_are_limited_together(consoles):
    console = consoles(tls=False, request_timeout=120)
    otto = console.person('otto', 'operator')
    head = ('POST /compose HTTP/1.1\r\nHost: localhost\r\nX-X400: 1\r\n'
            f'Cookie: {otto.headers["Cookie"]}\r\nContent-Length: %d\r\n\r\n').encode()

    def status(octets):
        """400: it was taken in, and is no form."""
        return otto.ask('POST', '/compose', bytes(octets)).status

    with dial(console) as line:
        line.sendall(head % (16 * MIB + 1))
        assert line.recv(12) == b'HTTP/1.1 413'
    assert status(16 * MIB) == 400
    with contextlib.ExitStack() as stack:
        for _ in range(10):
            stack.enter_context(dial(console)).sendall(head % (16 * MIB) + bytes(16 * MIB - 1))
        wait_for(lambda: status(2 * MIB) == 429, 'the memory for bodies is used up')
        assert status(MIB) == 400 and Client(console).sign_in('otto').status == 200
    wait_for(lambda: status(16 * MIB) == 400, 'it is free again')


def is_closed(line):
    return bool(select.select([line], [], [], 0)[0])


def test_who_trickles_is_cut_off(consoles):
    console = consoles(tls=False, request_timeout=1)
    with dial(console) as silent, dial(console) as head, dial(console) as body:
        head.sendall(b'GET / HTTP/1.1\r\nX: ')
        body.sendall(b'POST /session HTTP/1.1\r\nHost: localhost\r\nX-X400: 1\r\n'
                     b'Content-Length: 4000\r\n\r\n')

        def trickle():
            for line in (head, body):
                with contextlib.suppress(ConnectionError):
                    line.send(b'a')
            return all(map(is_closed, (silent, head, body)))
        wait_for(trickle, 'all are closed', every=0.2)


def test_strangers_displace_only_each_other(consoles):
    console = consoles(request_timeout=120)
    vera = console.person('vera')
    with contextlib.ExitStack() as stack:
        known = stack.enter_context(contextlib.closing(vera.connect()))
        known.request('GET', '/session', headers=vera.headers)
        known.getresponse().read()
        oldest = stack.enter_context(dial(console, '127.0.0.2'))
        crowd = [stack.enter_context(dial(console)) for _ in range(280)]
        wait_for(lambda: sum(map(is_closed, crowd)) == 281 - 256, 'one source displaces only itself')
        others = [stack.enter_context(dial(console, f'127.0.1.{1 + n % 10}')) for n in range(191)]
        wait_for(lambda: sum(map(is_closed, crowd)) == 280 - 64, 'the source is reduced to its share')
        assert not any(map(is_closed, [oldest, *others]))
        stack.enter_context(dial(console, '127.0.0.3'))
        wait_for(lambda: is_closed(oldest), 'all sources are limited')
        assert not is_closed(known.sock) and Client(console).sign_in('vera').status == 200
