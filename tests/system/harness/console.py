# SPDX-License-Identifier: Apache-2.0
"""A running x400-admin in front of an MTA, and clients that behave like the page."""
import contextlib
import hashlib
import http.client
import json
import os
import pwd
import re
import socket
import socketserver
import ssl
import subprocess
import threading

from harness import sanitizers
from harness.mta import BUILD, HANGS, wait_for
from harness.unix_http import Answer

X400ADMIN = os.environ.get('X400_ADMIN', BUILD / 'src/prog/x400-admin/x400-admin')
PASSWORD = 'correct horse'
HASH = '$y$j75$abcdefgh$Jakf0CHhzdQOivqISxvBXCIRIaxY0Fs1wJGsJSurry/'  # of it, at the least cost
ACCOUNTS = '/o=Test/cn=Administrators/cn='


def trust(mta, user=None):
    """Makes a user, by default ours, the admin-user of an MTA that is not started yet."""
    node = json.loads(mta.config.read_text())
    mta.config.write_text(json.dumps({**node, 'admin-user': user or pwd.getpwuid(os.getuid()).pw_name}))
    return mta


def fingerprint(certificate):
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate.read_text())).hexdigest()


def hyphens(options):
    return {name.replace('_', '-'): value for name, value in options.items()}


class Console:
    def __init__(self, mta, name='console', **config):
        self.mta = mta
        self.state = mta.directory / name
        self.config, self.log = self.state.with_suffix('.yaml'), self.state.with_suffix('.log')
        self.settings = {'listen': ['127.0.0.1:0'], 'control': str(mta.socket), 'state': str(self.state),
                         **sanitizers.settings(), **hyphens(config)}
        self.config.write_text(json.dumps(self.settings, default=str))
        self.certificate = config.get('certificate', self.state / 'certificate.pem')
        self.process = self.url = self.port = None

    def start(self):
        with open(self.log, 'wb') as log:
            self.process = subprocess.Popen([sanitizers.program(X400ADMIN), '-c', self.config],
                                            stdout=log, stderr=log)
        found = wait_for(self.listens, 'x400-admin listens')
        self.url, self.port = found[1], int(found[2])
        return self

    def listens(self):
        assert self.process.poll() is None, self.log.read_text()
        return re.search(r'^listening on (http\S+:(\d+))\n', self.log.read_text(), re.M)

    def stop(self):
        self.process.terminate()
        try:
            wait_for(lambda: self.process.poll() is not None, 'x400-admin ends')
        finally:
            self.process.kill()
        assert self.process.returncode == 0, self.log.read_text()[-6000:]

    def run(self, *arguments, typed=''):
        return subprocess.run([X400ADMIN, '-c', self.config, *arguments], input=typed, text=True,
                              capture_output=True, timeout=HANGS, check=False)

    def account(self, name, role='viewer', **more):
        objects = {ACCOUNTS + name: {'role': role, 'password-hash': HASH, **hyphens(more)}}
        file = self.mta.directory / 'account.yaml'
        file.write_text(json.dumps({'objects': objects}))
        self.mta.ctl('apply', file)

    def person(self, name, role='viewer', **more):
        """A new account, signed in."""
        self.account(name, role, **more)
        client = Client(self)
        assert client.sign_in(name).status == 200
        return client


@contextlib.contextmanager
def relayed_console(mta, watch, **config):
    """Runs a further console, and calls watch(data) for what passes between it and x400d. If watch raises
    an OSError, the connection ends."""
    def relay(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                watch(data)
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    class Relay(socketserver.BaseRequestHandler):
        def handle(self):
            with socket.socket(socket.AF_UNIX) as control:
                control.connect(str(mta.socket))
                threading.Thread(target=relay, args=(control, self.request), daemon=True).start()
                relay(self.request, control)

    with contextlib.ExitStack() as stack:
        server = socketserver.ThreadingUnixStreamServer(str(mta.socket) + '2', Relay)
        server.daemon_threads = True
        stack.enter_context(server)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        stack.callback(server.shutdown)
        console = Console(mta, 'relayed', tls=False, control=server.server_address, **config).start()
        stack.callback(console.stop)
        yield console


class Client:
    """Keeps its cookie. A header with the value None is left out."""

    def __init__(self, console, source='127.0.0.1', certificate=None, headers=None):
        self.console, self.source = console, source
        self.headers = {'X-X400': '1', **(headers or {})}
        secure = console.url.startswith('https')
        self.tls = ssl.create_default_context(cafile=console.certificate) if secure else None
        if secure:  # Python 3.13 asks more of a test's authority than browsers do
            self.tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if certificate:
            self.tls.load_cert_chain(*certificate)

    def connect(self):
        where = {'host': '127.0.0.1', 'port': self.console.port, 'timeout': HANGS,
                 'source_address': (self.source, 0)}
        connection = (http.client.HTTPSConnection(**where, context=self.tls) if self.tls
                      else http.client.HTTPConnection(**where))
        connection.connect()
        return connection

    @contextlib.contextmanager
    def open(self, method, target, body=None, headers=None):
        headers = {**self.headers, **(headers or {})}
        if isinstance(body, dict):
            body, headers['Content-Type'] = json.dumps(body), 'application/json'
        with contextlib.closing(self.connect()) as connection:
            connection.request(method, target, body, {n: v for n, v in headers.items() if v is not None})
            with connection.getresponse() as got:
                yield got

    def ask(self, method, target, body=None, headers=None):
        with self.open(method, target, body, headers) as got:
            data = got.read()
        if got.headers['Set-Cookie']:
            self.headers['Cookie'] = got.headers['Set-Cookie'].split(';')[0]
        is_json = got.headers.get_content_type() == 'application/json'
        return Answer(got.status, got.headers, json.loads(data) if is_json else data)

    def get(self, target):
        answer = self.ask('GET', target)
        assert answer.status == 200, answer
        return answer.body

    def refusal(self, *request, **more):
        answer = self.ask(*request, **more)
        return answer.status, answer.body['error'] if answer.status >= 400 else None

    def sign_in(self, name, password=PASSWORD, **more):
        return self.ask('POST', '/session', {'name': name, 'password': password, **more})

    def name(self):
        """Who is signed in, or None."""
        return (self.get('/session')['account'] or {}).get('name')


def frames(stream):
    """(id, event, data) of server-sent events."""
    frame = {}
    for line in stream:
        name, _, value = line.decode().rstrip('\n').partition(': ')
        frame[name] = value
        if name == 'data':
            yield frame.get('id'), frame['event'], json.loads(value)
