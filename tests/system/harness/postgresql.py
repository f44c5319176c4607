# SPDX-License-Identifier: Apache-2.0
"""Private PostgreSQL servers. Each is a copy of one template, so any can be the standby of another."""
import contextlib
import pathlib
import shutil
import signal
import subprocess
import tempfile

from .mta import wait_for

BIN = max((path.parent for path in pathlib.Path('/usr/lib/postgresql').glob('*/bin/initdb')), default=None)
AS_NOBODY = ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups', '--pdeathsig=QUIT']
PASSWORD = 'never-in-a-log'
ACCESS = """local all postgres trust
host replication postgres samenet trust
host all x400d samenet scram-sha-256
"""


def run(*command, **more):
    done = subprocess.run(command, cwd='/', capture_output=True, text=True, check=False, **more)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


@contextlib.contextmanager
def template(parent):
    """A data directory with the user x400d, who has no special rights, and its database."""
    with tempfile.TemporaryDirectory(prefix='x400d-postgresql-', dir=parent) as home:
        shutil.chown(home, 'nobody')
        data = pathlib.Path(home, 'template')
        run(*AS_NOBODY, BIN / 'initdb', '-D', data, '-U', 'postgres', '-E', 'UTF8', '--no-locale', '-N',
            '-A', 'reject')
        (data / 'pg_hba.conf').write_text(ACCESS)
        run(*AS_NOBODY, BIN / 'postgres', '--single', '-F', '-D', data, 'postgres',
            input=f"CREATE USER x400d PASSWORD '{PASSWORD}'\nCREATE DATABASE x400d OWNER x400d\n")
        yield data


class Server:
    """prefix puts it on its host. With a primary's address it is that one's standby."""

    def __init__(self, original, log, prefix, primary=None, **settings):
        self.data = pathlib.Path(tempfile.mkdtemp(dir=original.parent))
        run('cp', '-aT', original, self.data)
        if primary:
            (self.data / 'standby.signal').touch()
            settings['primary_conninfo'] = f'host={primary} user=postgres'
        self.log = log
        self.client = ['-h', self.data, '-U', 'postgres', '-d', 'x400d']
        self.command = [*prefix, *AS_NOBODY, BIN / 'postgres', '-D', self.data, '-k', self.data,
                        '-h', '0.0.0.0', *(f'--{name}={value}' for name, value in settings.items())]
        self.process = None

    def start(self):
        with open(self.log, 'ab') as log:
            self.process = subprocess.Popen(self.command, cwd='/', stdin=subprocess.DEVNULL, stderr=log)
        wait_for(self.answers, 'the database answers')
        return self

    def answers(self):
        assert self.process.poll() is None, self.log.read_text()
        return subprocess.run([BIN / 'pg_isready', '-q', *self.client], check=False).returncode == 0

    def crash(self):
        if self.process:
            self.process.send_signal(signal.SIGQUIT)
            self.process.wait()

    def stop(self):
        """In order, so that a connected standby receives everything."""
        self.process.send_signal(signal.SIGINT)
        assert self.process.wait() == 0

    def remove(self):
        self.crash()
        run('rm', '-r', self.data)

    def sql(self, *statements):
        return run(BIN / 'psql', '-XAtq', '-vON_ERROR_STOP=1', *self.client, *(f'-c{s}' for s in statements))

    def set(self, name, value):
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'", 'SELECT pg_reload_conf()')

    def dump(self, path):
        run(BIN / 'pg_dump', '-Fc', '-Z0', '--no-sync', '-f', path, *self.client)

    def rows(self):
        """All rows and sequence values of the database, as text."""
        dump = run(BIN / 'pg_dump', '--data-only', *self.client)
        return [line for line in dump.splitlines() if 'restrict ' not in line]  # That key is random.

    def hang_up(self):
        """Ends all connections of the nodes."""
        self.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'x400d'")

    @contextlib.contextmanager
    def transaction(self, statement):
        """Somebody has run this, and does not commit meanwhile."""
        with subprocess.Popen([BIN / 'psql', '-XAtq', '-vON_ERROR_STOP=1', *self.client], text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as session:
            print(f"BEGIN; {statement}; SELECT 'done';", file=session.stdin, flush=True)
            assert session.stdout.readline() == 'done\n'
            yield
