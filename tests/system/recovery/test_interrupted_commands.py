# SPDX-License-Identifier: Apache-2.0
"""However a command is ended, it leaves no temporary copy of mail."""
import json
import os
import signal
import socket
import subprocess

import pytest

from harness.backup import PATH, backup, send_text
from harness.mta import BUILD, HANGS, X400CTL, X400D, wait_for

MAIL = b'confidential order ' * 20_000
pytestmark = pytest.mark.parametrize('ending', ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGKILL'])


@pytest.fixture
def scratch(tmp_path):
    (tmp_path / 'scratch').mkdir()
    return tmp_path / 'scratch'


def start(command, scratch):
    def reset_signals():
        for number in signal.SIGINT, signal.SIGHUP:
            signal.signal(number, signal.SIG_DFL)

    return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True,
                            env=os.environ | {'TMPDIR': str(scratch), 'PATH': PATH}, preexec_fn=reset_signals)


def has_mail(directory):
    return subprocess.run(['grep', '-rqs', MAIL[:100], directory], check=False).returncode == 0


def interrupt(process, ending, scratch):
    wait_for(lambda: has_mail(scratch), 'the temporary copy')
    os.killpg(process.pid, signal.Signals[ending])
    process.communicate(timeout=HANGS)
    assert process.returncode != 0
    wait_for(lambda: set(os.listdir(scratch)) <= {'lock'}, 'the copy is removed')


def test_commands_that_unpack_or_write_a_backup(world, tmp_path, scratch, ending):
    mta, empty = world.single(), tmp_path / 'empty.yaml'
    send_text(mta, 'bob', MAIL.decode())
    mta.run('backup', tmp_path / 'store.tar')
    backup(mta, 'save', tmp_path / 'site.tar')
    empty.write_text(json.dumps({'store': str(scratch)}))
    script = [BUILD / 'dist/x400-backup', '-c', mta.config]
    for command, source in (([X400D, '-c', empty, '--verify'], 'store.tar'),
                            ([X400D, '-c', empty, '--compact-backup'], 'store.tar'),
                            ([X400D, '-c', empty, '--restore'], 'store.tar'),
                            ([*script, 'restore'], 'site.tar')):
        octets = (tmp_path / source).read_bytes()
        with start([*command, '-'], scratch) as process:
            process.stdin.write(octets[:octets.rindex(MAIL[:100])])
            process.stdin.flush()
            interrupt(process, ending, scratch)
    with start([*script, 'save', '-'], scratch) as process:
        assert process.stdout.read(1)  # The copy is now complete, and the full pipe blocks the command.
        interrupt(process, ending, scratch)


def test_a_download(tmp_path, scratch, ending, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with socket.socket(socket.AF_UNIX) as daemon:
        daemon.bind('control')
        daemon.listen()
        daemon.settimeout(HANGS)
        command = [X400CTL, '--socket', 'control', 'backup', scratch / 'store.tar']
        with start(command, scratch) as process, daemon.accept()[0] as connection:
            connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 9999999\r\n\r\n' + MAIL)
            interrupt(process, ending, scratch)
