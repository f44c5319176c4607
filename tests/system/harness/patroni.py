# SPDX-License-Identifier: Apache-2.0
"""Two PostgreSQL servers under Patroni with a synchronous standby, and the etcd that they agree through."""
import contextlib
import http.client
import json
import pathlib
import shutil
import subprocess
import tempfile

from . import postgresql
from .mta import wait_for

API, ETCD = 8008, 2379
NAMES = 'db1', 'db2'
# When its first process is killed, all that Patroni has started ends with it, as on a machine that dies.
MACHINE = ['unshare', '--pid', '--ipc', '--fork', '--mount-proc', '--kill-child',
           'setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups', '--pdeathsig=KILL']


class Patroni(contextlib.ExitStack):
    """template: as for postgresql.Server. etcd runs on the host etcd_host."""

    def __init__(self, network, template, logs, etcd_host):
        super().__init__()
        self.network, self.logs, self.etcd_host = network, logs, etcd_host
        self.home = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(dir=template.parent)))
        shutil.chown(self.home, 'nobody')
        postgresql.run('cp', '-aT', template, self.home / 'db1')
        self.machines = {}

    def spawn(self, host, log, *command):
        with open(self.logs / f'{log}.log', 'ab') as output:
            process = subprocess.Popen([*self.network.on(host), *command], cwd='/', stdin=subprocess.DEVNULL,
                                       stdout=output, stderr=output)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def open(self):
        url = f'http://{self.network.hosts[self.etcd_host]}:{ETCD}'
        self.spawn(self.etcd_host, 'etcd', 'etcd', '--data-dir', self.home / 'etcd',
                   '--listen-client-urls', url, '--advertise-client-urls', url)
        wait_for(lambda: self.ask(self.etcd_host, ETCD, '/health')[0] == 200, 'etcd answers', every=0.1)
        self.start('db1')
        self.wait_leader()
        self.start('db2')
        return self.wait_synchronous()

    def settings(self, name):
        address, sockets = self.network.hosts[name], self.home / f'{name}-sockets'
        sockets.mkdir(exist_ok=True)
        shutil.chown(sockets, 'nobody')
        access = [*postgresql.ACCESS.splitlines(), 'local replication postgres trust',
                  'host all postgres samenet trust']
        return {
            'scope': 'x400', 'name': name, 'watchdog': {'mode': 'off'},
            'restapi': {'listen': f'{address}:{API}', 'connect_address': f'{address}:{API}'},
            'etcd3': {'host': f'{self.network.hosts[self.etcd_host]}:{ETCD}'},
            'bootstrap': {'dcs': {'ttl': 8, 'loop_wait': 1, 'retry_timeout': 3, 'synchronous_mode': True,
                                  'postgresql': {'use_pg_rewind': True}}},
            'postgresql': {
                'listen': '0.0.0.0:5432', 'connect_address': f'{address}:5432', 'pg_hba': access,
                'data_dir': str(self.home / name), 'bin_dir': str(postgresql.BIN),
                'pgpass': str(sockets / 'pgpass'), 'use_unix_socket': True,
                'authentication': {'superuser': {'username': 'postgres'},
                                   'replication': {'username': 'postgres'}},
                'basebackup': {'checkpoint': 'fast'},
                'parameters': {'unix_socket_directories': str(sockets), 'wal_retrieve_retry_interval': 200,
                               'dynamic_shared_memory_type': 'mmap'}}}

    def start(self, name):
        path = self.home / f'{name}.yaml'
        path.write_text(json.dumps(self.settings(name)))
        self.machines[name] = self.spawn(name, name, *MACHINE, 'patroni', path)

    def kill(self, name):
        self.machines[name].kill()
        self.machines.pop(name).wait()

    def ask(self, host, port, path, body=None):
        """(status, text); status 0 if nobody answers."""
        connection = http.client.HTTPConnection(self.network.hosts[host], port, timeout=60 if body else 5)
        try:
            with self.network.inside(host):
                connection.request('POST' if body else 'GET', path, body and json.dumps(body))
            answer = connection.getresponse()
            return answer.status, answer.read().decode()
        except (OSError, http.client.HTTPException) as error:
            return 0, str(error)
        finally:
            connection.close()

    def wait_member(self, role):
        def find():
            return next((name for name in self.machines if self.ask(name, API, f'/{role}')[0] == 200), None)
        return wait_for(find, f'Patroni has a server that is {role}', 90, every=0.2)

    def wait_leader(self):
        return self.wait_member('primary')

    def wait_synchronous(self):
        self.wait_member('synchronous')
        return self

    def switch_over(self):
        leader = self.wait_leader()
        [other] = set(NAMES) - {leader}
        order = {'leader': leader, 'candidate': other}
        wait_for(lambda: self.ask(leader, API, '/switchover', order)[0] == 200 or self.wait_leader() == other,
                 'the switchover is made', 90, every=0.5)

    def sql(self, *statements):
        client = ['-h', self.home / f'{self.wait_leader()}-sockets', '-U', 'postgres', '-d', 'x400d']
        return postgresql.run(postgresql.BIN / 'psql', '-XAtq', '-vON_ERROR_STOP=1', *client,
                              *(f'-c{s}' for s in statements))
