# SPDX-License-Identifier: Apache-2.0
"""A machine with a systemd of its own, in namespaces: units run as they will run, and nothing of this
machine's is touched."""
import os
import pathlib
import signal
import subprocess

import pytest

from .mta import HANGS, wait_for

HERE = pathlib.Path(__file__).parent


def cgroups():
    """Where this machine has its control groups of version 2, or None."""
    mounts = [line.split() for line in pathlib.Path('/proc/mounts').read_text().splitlines()]
    return next((pathlib.Path(path) for _, path, kind, *_ in mounts if kind == 'cgroup2'), None)


class Machine:
    """Runs while it is a context manager. tree is laid over the files below root. It has no network,
    unless host is the Network.on() of one. With a block device as disk, it keeps its files between runs.
    It can read the directory shared as /srv/test."""

    def __init__(self, tree, log, root='/', host=(), disk='', shared=''):
        if not cgroups():
            pytest.skip('this machine has no control groups of version 2')
        self.tree, self.log, self.root, self.host, self.disk = tree, log, root, host, disk
        self.shared = shared
        self.group = cgroups() / f'x400-{os.getpid()}-{id(self)}'
        self.process = self.first = None

    def __enter__(self):
        try:
            self.group.mkdir()
        except OSError as error:
            pytest.skip(f'this machine lets nobody make control groups: {error}')
        unshare = ' '.join([*self.host, 'unshare']) if self.host else 'unshare -n'
        enter = f'echo $$ >"$1/cgroup.procs" && exec {unshare} -m -u -i -p -f -C --kill-child=KILL ' \
                '--propagation private "$2" "$3" "$4" "$5" "$6"'
        with open(self.log, 'wb') as log:
            self.process = subprocess.Popen(['sh', '-c', enter, 'sh', self.group, HERE / 'systemd-machine',
                                             self.tree, self.root, self.disk, self.shared],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            wait_for(self.is_up, 'systemd answers')
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        if self.first:
            os.kill(self.first, signal.SIGKILL)
        else:
            self.process.kill()
        self.process.wait()
        self.first = None
        wait_for(self.remove_groups, 'its control groups can go')

    def remove_groups(self):
        try:
            for path, _, _ in os.walk(self.group, topdown=False):
                os.rmdir(path)
        except OSError:
            return False
        return True

    def is_up(self):
        if self.process.poll() is not None:
            pytest.skip(f'no systemd can run here: {self.log.read_text()[-500:]}')
        children = pathlib.Path(f'/proc/{self.process.pid}/task/{self.process.pid}/children').read_text()
        if not children:
            return False
        self.first = int(children.split()[0])
        return self.run('systemctl', 'is-active', 'nothing.target').stdout == 'active\n'

    def run(self, *command, text_input=''):
        """A command on that machine. If the input is bytes, so is the output."""
        enter = ['nsenter', '-t', str(self.first), '-m', '-u', '-i', '-n', '-p', '-C', '--root', '--wd', '--',
                 'env', '-u', 'TMPDIR']  # The machine has a /tmp of its own.
        return subprocess.run([*enter, 'timeout', str(HANGS), *map(str, command)], input=text_input,
                              capture_output=True, text=isinstance(text_input, str), check=False)

    def write(self, path, text):
        """Owner and mode of the file stay."""
        self.run('tee', path, text_input=text)

    def property(self, unit, name):
        return self.run('systemctl', 'show', '--value', '-p', name, unit).stdout.strip()
