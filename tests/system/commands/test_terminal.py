# SPDX-License-Identifier: Apache-2.0
"""No control or direction character of anybody's text is printed, and JSON and files stay exact."""
import contextlib
import json
import os
import pathlib
import pty
import re
import subprocess

import pytest

from harness.mta import HANGS, X400CTL

PROGRAMS = pathlib.Path(X400CTL).parents[1]
COMPLETION = pathlib.Path(__file__).parents[3] / 'dist/x400ctl.bash'
DIRECTIONS = '\u061c\u200e\u200f\u202a\u202e\u2066\u2069\u2028\u2029'
HOSTILE = f'a\x1b[31m\x07\x7f\x9b{DIRECTIONS}z'
CONTROL = re.compile('[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]')


def printed(program, *arguments):
    done = subprocess.run([PROGRAMS / program / program, *map(str, arguments)], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, timeout=HANGS, check=False)
    text = done.stdout.decode()
    assert not CONTROL.search(text), (arguments, text)
    return text


@pytest.fixture
def mta(world, tmp_path):
    """Bob has a message in which everything is hostile."""
    mta = world.single()
    mta.ctl('set', '--class', 'server', mta.place.name, 'archive=true')
    (tmp_path / HOSTILE).write_text(HOSTILE)
    mta.send(mta.place.user('ann'), [mta.place.user('bob')], HOSTILE, HOSTILE * 2000,
             '--attach', tmp_path / HOSTILE)
    mta.wait_messages('bob', 1)
    return mta


def test_messages(mta, tmp_path):
    def ctl(*arguments):
        return printed('x400ctl', '--socket', mta.socket, *arguments)

    assert '???z' in ctl('archive', 'list')
    assert '???z' in ctl('--brief', 'mailbox', 'list', 'bob')
    assert '???z' in ctl('--brief', 'track', '--subject', 'a')
    shown = ctl('mailbox', 'read', 'bob', 'last')
    assert shown.count('?' * len(DIRECTIONS) + 'z') == 2002 and '\ufffd' not in shown
    assert json.loads(ctl('--json', 'archive', 'list'))[0]['subject'] == HOSTILE
    ctl('mailbox', 'export', 'bob', 'last', '--output', tmp_path / 'content')
    assert '???z' in printed('x400dump', '--content', tmp_path / 'content')
    record = json.loads(printed('x400dump', '--content', '--json', tmp_path / 'content'))
    assert any(DIRECTIONS in line for line in record['content'])


def test_an_export_is_exact_except_on_a_terminal(mta):
    export = ['mailbox', 'export', 'bob', 'last', '--part', '2']
    assert mta.run(*export, binary=True)[1] == HOSTILE.encode()
    master, slave = pty.openpty()
    subprocess.run([X400CTL, '--socket', mta.socket, *export], stdout=slave, timeout=HANGS, check=True)
    os.close(slave)
    seen = b''
    with contextlib.suppress(OSError):  # the other side is closed
        while block := os.read(master, 4096):
            seen += block
    os.close(master)
    assert seen.decode() == CONTROL.sub('?', HOSTILE)


def test_configuration_and_events(world):
    mta = world.single()
    name = 'x\u202e\u200fy'
    mta.ctl('set', '--class', 'mailbox', 'bob', f'display-name={name}')
    for command in (['show', '--class', 'mailbox', 'bob'], ['revision', 'show', 2], ['export'],
                    ['show', name], ['set', '--class', 'mailbox', 'bob', f'{name}=1']):
        for options in ([], ['--json']):
            assert re.search(r'(?i)x(\?\?|\\u202e\\u200f)y',
                             printed('x400ctl', '--socket', mta.socket, *options, *command)), command
    assert '"x\\u202E\\u200Fy"' in mta.run('export')[1]


def test_completion_neither_runs_nor_prints_a_name(world, tmp_path):
    mta = world.single()
    site = mta.ctl('export')
    for number, name in enumerate(('$(:>ran)', 'x\u202ey')):
        site['objects'][mta.place.mailbox(name)] = {'class': 'mailbox',
                                                    'addresses': [mta.place.user(f'new{number}')]}
    mta.ctl('apply', '-', text_input=json.dumps(site).encode())
    script = f'''. {COMPLETION}; COMP_WORDS=({X400CTL} --socket {mta.socket} mailbox read ""); COMP_CWORD=5
        _x400ctl_complete; echo "${{COMPREPLY[*]}}"'''
    offered = subprocess.check_output(['bash', '-c', script], cwd=tmp_path, text=True, timeout=HANGS)
    assert sorted(offered.split()) == [r'\$\(:\>ran\)', 'ann', 'bob'] and not (tmp_path / 'ran').exists()


@pytest.mark.parametrize('program', ['x400ctl', 'x400dump', 'x400load', 'x400d', 'x400gw', 'x400-admin',
                                     'x400ua',
                                     'x400drop'])
def test_complaints(program):
    if not (PROGRAMS / program / program).exists():
        pytest.skip('it is not built')
    assert '???z' in printed(program, f'--{HOSTILE}')
