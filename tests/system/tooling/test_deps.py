# SPDX-License-Identifier: Apache-2.0
"""tools/deps announces the servers that it installs. A fake sudo records the commands, and runs none."""
import os
import pathlib
import re
import subprocess

import pytest

DEPS = pathlib.Path(__file__).parents[3] / 'tools/deps'
QUESTION = 'Continue?'


@pytest.fixture(name='deps')
def deps_on_a_bare_host(tmp_path):
    """Returns a function that gives the exit status, the output, and the commands for root."""
    log = tmp_path / 'commands'
    log.touch()
    script = re.sub('/run/systemd/system|/usr/sbin(?=/policy)', str(tmp_path / 'absent'), DEPS.read_text())
    fakes = {'dpkg-query': '', 'apt-get': 'exit 1', 'id': 'echo 1000', 'sudo': f'echo "$*" >>{log}',
             'progress': 'shift; "$@"',
             'deps': re.sub('/(lib|etc)/systemd/system', str(tmp_path), script)}
    for name, script in fakes.items():
        (tmp_path / name).write_text(f'#!/bin/sh\n{script}\n')
        (tmp_path / name).chmod(0o755)

    def run(name, typed=None):
        ours, theirs = os.pipe() if typed is None else os.openpty()
        if typed:
            os.write(ours, typed.encode())
        done = subprocess.run(['sh', tmp_path / 'deps', name], stdout=theirs, timeout=120, check=False,
                              stdin=subprocess.DEVNULL if typed is None else theirs,
                              env={'PATH': f'{tmp_path}:/usr/bin:/bin'})
        os.write(theirs, b'END')
        said = ''
        while not said.endswith('END'):
            said += os.read(ours, 4096).decode()
        os.close(ours)
        os.close(theirs)
        return done.returncode, said, log.read_text()

    return run


@pytest.mark.parametrize('typed', ['\n', 'no\n', '\x04'], ids=['default', 'no', 'end of input'])
def test_nothing_is_changed_without_consent(deps, typed):
    status, said, commands = deps('test-all', typed)
    assert (status, commands) == (1, '')
    assert re.search('installed:.* openssh-server.*masked.* ssh.service.*Continue', said, re.S)


@pytest.mark.parametrize('typed', ['y\n', None], ids=['confirmed', 'no terminal'])
def test_exactly_the_listed_units_are_masked(deps, typed, tmp_path):
    (tmp_path / 'postgresql.service').touch()
    status, said, commands = deps('test-all', typed)
    assert status == 0 and 'satisfy' in commands and (QUESTION in said) == bool(typed)
    masked = re.findall(r'ln -s /dev/null .*/(\S+)', commands)
    assert masked == re.search('masked.*:(.*)', said)[1].split()
    assert len(masked) == len(set(masked)) and 'ssh.service' in masked and 'postgresql.service' not in masked


def test_the_packages_for_the_readme_need_no_confirmation(deps):
    status, said, commands = deps('build', 'no\n')
    assert status == 0 and 'satisfy' in commands and QUESTION not in said and 'ln -s' not in commands


def test_servers_with_init_scripts_stay_off_without_systemd(deps):
    status, _, commands = deps('test-all')
    assert status == 0 and re.search(r'tee \S+/policy-rc.d.*satisfy', commands, re.S)
    disabled = set(re.findall(r'update-rc.d (\S+) disable', commands))
    assert disabled == {'opendkim', 'rabbitmq-server', 'ser2net', 'ssh'}
