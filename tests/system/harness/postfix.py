# SPDX-License-Identifier: Apache-2.0
"""A private Postfix that reaches nothing but loopback (examples/demo/postfix), and an office in which
x400gw joins it to an x400d."""
import contextlib
import email.policy
import json
import os
import pathlib
import signal
import smtplib
import socketserver
import subprocess
import tempfile
import threading

from .gateway import DOMAIN, Gateway, gateway_dn, gateway_objects
from .mta import HANGS, Mta, wait_for
from .site import Place, free_port, site

ROOT = pathlib.Path(__file__).resolve().parents[3]
MASTER = pathlib.Path('/usr/lib/postfix/sbin/master')
INSIDE, OUTSIDE = '127.0.0.1', '127.0.0.9'  # of mynetworks
MAPPED = 'london.example.com'
ANN, BOB = f'ann@{MAPPED}', f'bob@{MAPPED}'
CAROL, DAVE = 'carol@example.org', 'dave@example.org'


def run(*command):
    return subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                          timeout=HANGS, check=True).stdout


def listens(port):
    """Without a connection, for which Postfix would start a process."""
    return f':{port:04X} 00000000:0000 0A' in pathlib.Path('/proc/net/tcp').read_text()


class Postfix:
    def __init__(self, home):
        self.home, self.etc, self.log = home, home / 'etc', home / 'log'
        self.port = free_port(INSIDE)
        self.master = None
        run(ROOT / 'examples/demo/postfix', home, str(self.port), 'carol', 'dave')

    def aged(self):
        """Its programs wait while a file that they read is less than two seconds old."""
        for path in self.etc.iterdir():
            os.utime(path, (0, 0))
        return self.etc

    def configure(self, *arguments):
        return run('/usr/sbin/postconf', '-c', self.aged(), *arguments)

    def start(self):
        self.master = subprocess.Popen([MASTER, '-c', self.aged()], start_new_session=True)
        wait_for(lambda: listens(self.port) or self.master.poll() is not None, 'Postfix listens')
        if status := self.master.poll():
            self.master = None
            log = self.log.read_text() if self.log.exists() else ''
            raise AssertionError(f'Postfix has exited with status {status}\n{log}')

    def kill(self):
        if self.master:
            os.killpg(self.master.pid, signal.SIGKILL)
            self.master.wait()
            wait_for(lambda: not listens(self.port), 'its processes are gone')
            self.master = None

    def session(self, source=INSIDE):
        client = smtplib.SMTP(INSIDE, self.port, 'client.example', HANGS, (source, 0))
        client.ehlo()
        return client

    def queue(self):
        return [json.loads(line) for line in run('/usr/sbin/postqueue', '-c', self.etc, '-j').splitlines()]

    def flush(self):
        run('/usr/sbin/postqueue', '-c', self.etc, '-f')

    def take(self, user, count):
        """Waits for so many mails, and removes them from the mailbox."""
        def arrived():
            return sorted(self.home.glob(f'mail/{user}/new/*'), key=lambda path: path.stat().st_mtime_ns)
        wait_for(lambda: len(arrived()) >= count, f'{count} mails for {user}')
        mails = []
        for path in arrived():
            mails.append(email.message_from_bytes(path.read_bytes(), policy=email.policy.default))
            path.unlink()
        return mails


class AnyPassword(socketserver.StreamRequestHandler):
    """Speaks as much of Dovecot's authentication protocol as Postfix needs."""

    def handle(self):
        self.wfile.write(b'VERSION\t1\t0\nMECH\tPLAIN\tplaintext\nSPID\t1\nDONE\n')
        for request in self.rfile:
            if request.startswith(b'AUTH'):
                self.wfile.write(b'OK\t%s\tuser=somebody\n' % request.split()[1])


class Office(contextlib.ExitStack):
    """Ann and Bob are users of the MTA, Carol and Dave of Postfix. Nothing runs before start()."""

    def __init__(self, within=None):
        super().__init__()
        home = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix='x400-mail.', dir=within)))
        self.place, self.home = Place('london'), home
        self.postfix = Postfix(home / 'postfix')
        self.mta = Mta(self.place, home / 'london', {}, debug=False)
        self.gateway = Gateway(Place('gate'), home / 'gate', self.mta, {
            'smtp': str(self.postfix.home / 'queue/public/x400in'), 'socket-group': 'postfix'})
        for path in (home, self.gateway.directory):
            path.chmod(0o711)
        for part in (self.mta, self.gateway, self.postfix):
            self.callback(part.kill)

    def start(self, **attributes):
        here, site_file = self.place, site(self.place)
        site_file['objects'].update({
            **gateway_objects(here, self.gateway.place, **attributes),
            f'{gateway_dn(here)}/cn=Mappings/cn=ours': {'domain': MAPPED,
                                                        'or-prefix': f'{here.space}; O=Test'}})
        self.mta.write_site(site_file)
        run(ROOT / 'dist/x400gw-postfix', '-c', self.postfix.aged(), '-s', self.gateway.lmtp, DOMAIN, MAPPED)
        for part in (self.postfix, self.mta, self.gateway):
            part.start()
        return self

    def add_remote_host(self, domain, *options):
        """Mail for the domain goes to a server on loopback that knows no DSN and keeps nothing."""
        port = free_port(INSIDE)
        sink = self.enter_context(subprocess.Popen(
            ['/usr/sbin/smtp-sink', '-u', 'nobody', '-N', *options, f'{INSIDE}:{port}', '1000']))
        self.callback(sink.kill)
        self.postfix.configure('-M', 'remote/unix=remote unix - - n - - smtp')
        maps = self.postfix.configure('-h', 'transport_maps').strip()
        self.postfix.configure(f'transport_maps = {maps} inline:{{ {domain}=remote:[{INSIDE}]:{port} }}')
        wait_for(lambda: listens(port), 'the remote host listens')

    def add_login(self):
        """Clients of Postfix can authenticate."""
        server = self.enter_context(socketserver.ThreadingTCPServer((INSIDE, 0), AnyPassword))
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.callback(server.shutdown)
        self.postfix.configure('smtpd_sasl_auth_enable = yes', 'smtpd_sasl_type = dovecot',
                               f'smtpd_sasl_path = inet:{INSIDE}:{server.server_address[1]}')

    def x400(self, address):
        """An Internet address for X.400 users."""
        return f'{self.place.space}; O=MailGate; DDA:RFC-822={address.replace("@", "(a)")}'

    def mail(self, message, **options):
        with self.postfix.session() as client:
            assert client.send_message(message, **options) == {}

    def send(self, recipients, *options):
        """From Ann to the Internet."""
        return self.mta.send(self.place.user('ann'), map(self.x400, recipients), 'Lunch', 'At noon?',
                             *options)

    def read(self, user, count=1):
        """Waits for an X.400 user's message number count, and gives it as x400ctl shows it."""
        entry = self.mta.wait_messages(user, count)[count - 1]['entry']
        return self.mta.ctl('mailbox', 'read', user, entry)['text']

    def settle(self):
        """Until nothing more can arrive: both queues were empty while the gateway did nothing."""
        def quiet():
            before = len(self.gateway.events())
            return not (self.postfix.queue() or self.mta.queue() or self.postfix.queue()) \
                and len(self.gateway.events()) == before
        wait_for(quiet, 'the queues are empty')

    def show(self):
        for log in (self.postfix.log, self.gateway.log, self.mta.log):
            print(f'---- {log}\n{log.read_text(errors="replace")[-5000:] if log.exists() else ""}')
