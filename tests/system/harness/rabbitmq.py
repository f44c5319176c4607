# SPDX-License-Identifier: Apache-2.0
"""A private RabbitMQ broker (version 3.10 or 4) for the tests, the benchmark and the demo of x400swim.

It runs as the current user, keeps all its files in one directory, and listens only on loopback or in a
test's own network. It shares nothing with a broker that the system may run.

A shell script starts it with

    PYTHONPATH=tests/system python3 -m harness.rabbitmq DIRECTORY QUEUE...

and waits for the file DIRECTORY/ready, which has shell assignments: broker_url, broker_plain_url, broker_ca,
broker_user, broker_password, and queue_prefix, which turns the name of a queue into its AMQP address. The
broker runs until the script sends SIGTERM."""
import base64
import contextlib
import hashlib
import json
import os
import pathlib
import shlex
import signal
import socket
import subprocess
import sys

from .mta import HANGS, WAIT, wait_for
from .pki import AUTHORITY, Certificate, put
from .site import free_port

# The scripts in /usr/sbin switch to the system's broker.
SCRIPTS = pathlib.Path(os.environ.get('X400D_RABBITMQ', '/usr/lib/rabbitmq/bin'))
SERVER = SCRIPTS / 'rabbitmq-server'
USER, PASSWORD = 'gateway', 'open sesame'
CERTIFIED_USER = 'certified'  # has no password, and authenticates with SASL EXTERNAL

# The arguments of the kinds of queue. All queues are durable.
CLASSIC = {}
QUORUM = {'x-queue-type': 'quorum'}
STREAM = {'x-queue-type': 'stream'}
PRIORITY = {'x-max-priority': 9}

CONFIG = """
listeners.tcp.1 = {broker.host}:{broker.plain_port}
listeners.ssl.1 = {broker.host}:{broker.tls_port}
ssl_options.cacertfile = {broker.ca.path}
ssl_options.certfile = {broker.certificate.path}
ssl_options.keyfile = {broker.certificate.key}
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = false
auth_mechanisms.1 = PLAIN
auth_mechanisms.2 = EXTERNAL
ssl_cert_login_from = common_name
load_definitions = {broker.definitions}
log.console = true
log.console.use_colors = off
log.file = false
{more}
"""

# These apply to every Erlang VM, including the helper that the broker runs while it starts. Idle schedulers
# sleep instead of spinning, and no VM starts an epmd, which would detach and outlive the broker.
ERLANG_FLAGS = ('-start_epmd false -kernel inet_dist_use_interface {127,0,0,1} '
                '+S 2:2 +sbwt none +sbwtdcpu none +sbwtdio none')


def limited(length):
    """The arguments of a queue that refuses further messages while it holds this many."""
    return {'x-max-length': length, 'x-overflow': 'reject-publish'}


def major_version():
    """The installation has a directory such as plugins/rabbit-3.10.8."""
    [core] = SERVER.resolve().parents[1].glob('plugins/rabbit-*')
    return int(core.name.split('-')[1].split('.')[0])


def password_hash(password):
    salt = os.urandom(4)
    return base64.b64encode(salt + hashlib.sha256(salt + password.encode()).digest()).decode()


def is_listening(host, port):
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


def descendants(pid):
    found = []
    for path in pathlib.Path('/proc').glob('[0-9]*/stat'):
        with contextlib.suppress(OSError):  # The process may have ended.
            if int(path.read_text().rsplit(') ', 1)[1].split()[1]) == pid:
                found.append(int(path.parent.name))
    return found + [grandchild for child in found for grandchild in descendants(child)]


def has_ended(pid):
    try:
        return pathlib.Path(f'/proc/{pid}/stat').read_text().rsplit(') ', 1)[1][0] == 'Z'
    except OSError:
        return True


class RabbitMq(contextlib.AbstractContextManager):
    """queues maps names to arguments, such as QUORUM. more has further lines for rabbitmq.conf. The broker
    runs inside a "with" statement."""
    user, password = USER, PASSWORD

    def __init__(self, directory, queues, host='127.0.0.1', more=''):
        assert host.startswith(('127.', '192.0.2.')), 'the broker must stay on loopback or in a test network'
        self.directory = pathlib.Path(directory).resolve()
        self.directory.mkdir(parents=True, exist_ok=True)
        self.log = self.directory / 'broker.out'
        self.definitions = self.directory / 'definitions.json'
        self.host, self.plain_port, self.tls_port = host, free_port(host), free_port(host)
        self.url, self.plain_url = f'amqps://{host}:{self.tls_port}', f'amqp://{host}:{self.plain_port}'
        self.ca = Certificate(self.directory, 'broker CA', AUTHORITY)
        self.certificate = self.ca.issue('broker', f'subjectAltName=IP:{host},DNS:localhost')
        self.queues = dict(queues)
        self.process = self.epmd = self.environment = None
        self.write_definitions()
        (self.directory / 'rabbitmq.conf').write_text(CONFIG.format(broker=self, more=more))
        (self.directory / 'enabled_plugins').write_text('[rabbitmq_amqp1_0,rabbitmq_auth_mechanism_ssl].\n')

    def __enter__(self):
        try:
            return self.start()
        except BaseException:
            self.kill()
            raise

    def __exit__(self, *_):
        self.kill()

    @staticmethod
    def address(queue):
        """The AMQP address of an existing queue."""
        return f'/queues/{queue}' if major_version() >= 4 else f'/amq/queue/{queue}'

    def node_keys(self):
        """The keys of x400swim's node configuration file for TLS with SASL PLAIN."""
        return {'broker': self.url, 'broker-trust-anchors': str(self.ca.path), 'broker-user': USER,
                'broker-password': PASSWORD}

    def external_keys(self, **options):
        """The same for SASL EXTERNAL. The options are those of a Certificate, such as days."""
        client = self.ca.issue(CERTIFIED_USER, 'extendedKeyUsage=clientAuth', **options)
        return {**self.node_keys(), 'broker-user': None, 'broker-password': None,
                'broker-certificate': str(client.path), 'broker-private-key': str(client.key)}

    def write_definitions(self):
        hashes = {USER: password_hash(PASSWORD), CERTIFIED_USER: ''}
        self.definitions.write_text(json.dumps({
            'vhosts': [{'name': '/'}],
            'users': [{'name': name, 'password_hash': digest, 'tags': [],
                       'hashing_algorithm': 'rabbit_password_hashing_sha256'}
                      for name, digest in hashes.items()],
            'permissions': [{'user': name, 'vhost': '/', 'configure': '.*', 'write': '.*', 'read': '.*'}
                            for name in hashes],
            'queues': [{'name': name, 'vhost': '/', 'durable': True, 'auto_delete': False,
                        'arguments': arguments} for name, arguments in self.queues.items()]}, indent=1))

    def new_environment(self):
        home = self.directory
        return {
            'PATH': os.environ['PATH'], 'HOME': str(home), 'LANG': 'C.UTF-8',
            'ERL_AFLAGS': ERLANG_FLAGS, 'ERL_CRASH_DUMP_SECONDS': '0',
            'ERL_EPMD_ADDRESS': '127.0.0.1', 'ERL_EPMD_PORT': str(free_port('127.0.0.1')),
            # The broker checks that this port is unused on every address.
            'RABBITMQ_DIST_PORT': str(free_port('0.0.0.0')),
            'RABBITMQ_CTL_DIST_PORT_MIN': '0', 'RABBITMQ_CTL_DIST_PORT_MAX': '0',
            'RABBITMQ_NODENAME': 'private@localhost',
            'RABBITMQ_CONF_ENV_FILE': str(home / 'rabbitmq-env.conf'),
            'RABBITMQ_CONFIG_FILE': str(home / 'rabbitmq.conf'),
            'RABBITMQ_CONFIG_FILES': str(home / 'conf.d'),
            'RABBITMQ_ADVANCED_CONFIG_FILE': str(home / 'advanced.config'),
            'RABBITMQ_ENABLED_PLUGINS_FILE': str(home / 'enabled_plugins'),
            'RABBITMQ_MNESIA_BASE': str(home / 'data'), 'RABBITMQ_LOG_BASE': str(home / 'logs'),
            # The default arguments bind the schedulers to processors, and reserve large tables.
            'RABBITMQ_SERVER_ERL_ARGS': '+P 65536',
            # With this variable the script replaces itself with the VM, so that kill() reaches the broker.
            'RABBITMQ_ALLOW_INPUT': 'true'}

    def spawn(self, *command):
        with open(self.log, 'ab') as log:
            return subprocess.Popen(command, env=self.environment, cwd=self.directory, stdout=log, stderr=log,
                                    stdin=subprocess.DEVNULL)

    def wait_listening(self, process, host, port):
        def is_ready():
            assert process.poll() is None, f'{process.args[0]} has ended:\n{self.log.read_text()[-4000:]}'
            return is_listening(host, port)
        wait_for(is_ready, f'{process.args[0]} listens on port {port}', 4 * WAIT)

    def start(self):
        """After kill(), this starts the broker again with the same ports and the same stored messages."""
        self.environment = self.new_environment()
        self.epmd = self.spawn('epmd')
        self.wait_listening(self.epmd, '127.0.0.1', int(self.environment['ERL_EPMD_PORT']))
        self.process = self.spawn(SERVER, '-noinput')
        # The broker opens its listeners last, after it has loaded the definitions.
        for port in (self.plain_port, self.tls_port):
            self.wait_listening(self.process, self.host, port)
        return self

    def kill(self):
        """Sends SIGKILL, and waits for the VM's helper processes, which exit when their pipes close."""
        for process in (self.process, self.epmd):
            if process and process.poll() is None:
                helpers = descendants(process.pid)
                process.kill()
                process.wait()
                wait_for(lambda: all(map(has_ended, helpers)), "the broker's helper processes end")

    def ctl(self, *arguments):
        """Runs rabbitmqctl, which takes about a second, and returns its output."""
        done = subprocess.run([SCRIPTS / 'rabbitmqctl', '--quiet', *arguments], env=self.environment,
                              cwd=self.directory, capture_output=True, text=True, timeout=HANGS, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def depths(self):
        """The number of messages in each queue, including those that are delivered but not settled. The
        number for a quorum queue may be five seconds old."""
        rows = json.loads(self.ctl('list_queues', '--formatter', 'json', 'name', 'messages'))
        return {row['name']: row['messages'] for row in rows}

    def add_queue(self, name, arguments=CLASSIC):
        self.queues[name] = arguments
        self.write_definitions()
        self.ctl('import_definitions', self.definitions)
        wait_for(lambda: name in self.depths(), f'the broker creates the queue {name}')


def main(directory, *queues):
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(0))
    with RabbitMq(directory, dict.fromkeys(queues, CLASSIC)) as broker:
        values = {'broker_url': broker.url, 'broker_plain_url': broker.plain_url, 'broker_ca': broker.ca.path,
                  'broker_user': USER, 'broker_password': PASSWORD, 'queue_prefix': broker.address('')}
        lines = [f'{name}={shlex.quote(str(value))}\n' for name, value in values.items()]
        put(broker.directory / 'ready', ''.join(lines).encode())
        sys.exit(f'RabbitMQ has ended with status {broker.process.wait()}; see {broker.log}')


if __name__ == '__main__':
    main(*sys.argv[1:])
