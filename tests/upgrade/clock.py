# SPDX-License-Identifier: Apache-2.0
"""Runs programs on the day of a recording.

Nearly all that is recorded expires, and many of its times lie inside octets that only the programs can
read. So the files stay as they were written, and the clock goes back to them."""
import contextlib
import functools
import math
import os
import pathlib
import struct
import subprocess
import tempfile
import threading
import time
from unittest import mock

# Without this lock, two threads could each build the library, and one copy would be deleted while in use.
BUILDING = threading.Lock()


@functools.cache
def library():
    """The directory of clock.so, which goes when this process ends."""
    directory = tempfile.TemporaryDirectory(prefix='x400d-clock-')
    os.chmod(directory.name, 0o755)  # PostgreSQL runs as another user
    subprocess.run(['cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', f'{directory.name}/clock.so',
                    pathlib.Path(__file__).with_suffix('.c')], check=True, umask=0o022)
    return directory


def preloading():
    with BUILDING:
        directory = library()
    return {'LD_PRELOAD': f'{directory.name}/clock.so',
            'ASAN_OPTIONS': os.environ.get('ASAN_OPTIONS', '') + ':verify_asan_link_order=0'}


class Calendar:
    """The time of the processes that are started with prefix. It can be set while they run."""

    def __init__(self, file):
        self.file = file
        self.prefix = ['env', f'CLOCK_SHIFT_FILE={file}', *map('='.join, preloading().items())]
        self.shift = 0
        self.parts = [0, 0, 0]  # of the shift; see clock.c
        file.touch()
        self.advance(0)

    def now(self):
        return time.time() + self.shift

    def move(self, part, seconds):
        self.parts[part] += math.ceil(seconds)
        self.shift = sum(self.parts)
        with open(self.file, 'r+b') as file:
            file.write(struct.pack('3l', *self.parts))

    def advance(self, seconds):
        """The monotonic clock follows only in processes that have CLOCK_SHIFT_UPTIME. The others see a jump
        of the clock, and suspend expiry if it is large."""
        self.move(0, seconds)

    def elapse(self, seconds):
        """This much running time passes for all running processes."""
        self.move(1, seconds)

    def jump(self, seconds):
        """Sets the wall clock, while no time passes."""
        self.move(2, seconds)

    def advance_to(self, hour, minute):
        self.advance((hour * 3600 + minute * 60 - self.now()) % 86400)


@contextlib.contextmanager
def set_to(instant_ms):
    """For the processes that are started meanwhile it is now just after that instant."""
    changes = {**preloading(), 'CLOCK_SHIFT_S': str(math.ceil(instant_ms / 1000 - time.time()))}
    with mock.patch.dict(os.environ, changes):
        yield


def now():
    """Seconds since 1970, as those processes see them."""
    return time.time() + int(os.environ.get('CLOCK_SHIFT_S', 0))


def now_ms():
    return int(now() * 1000)
