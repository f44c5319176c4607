# SPDX-License-Identifier: Apache-2.0
"""Runs a command at a terminal, and answers its questions."""
import os
import pty
import select
import subprocess

from harness.mta import HANGS, X400CTL

PROMPT = '[y/N] '


def run_at_terminal(command, answer='n', meanwhile=lambda: None, env=None):
    """Returns the exit status and the screen. meanwhile() runs while a question is open.
    The command leads its process group, like one that is typed into a shell."""
    master, slave = pty.openpty()
    process = subprocess.Popen([*map(str, command)], stdin=slave, stdout=slave, stderr=slave,
                               start_new_session=True,
                               env={**(env or os.environ), 'NO_COLOR': '1'})
    os.close(slave)
    screen = b''
    with open(master, 'r+b', buffering=0) as terminal:
        while True:
            assert select.select([terminal], [], [], HANGS)[0], screen
            try:
                screen += terminal.read(4096)
            except OSError:  # the program has exited
                return process.wait(HANGS), screen.decode()
            if screen.endswith(PROMPT.encode()):
                meanwhile()
                terminal.write(f'{answer}\n'.encode())


def at_terminal(mta, *words, **options):
    return run_at_terminal([X400CTL, '--socket', mta.socket, *words], **options)
