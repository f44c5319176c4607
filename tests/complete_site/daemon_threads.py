# SPDX-License-Identifier: Apache-2.0
"""Finds out when the daemons on some hosts have nothing left to do. Asking the kernel costs less than asking
the daemons, and also works for those that have no interface for it."""
import contextlib
import os
import time

from harness.mta import HANGS

DAEMONS = {b'x400d', b'x400gw', b'x400aftn', b'x400swim', b'x400drop', b'x400-admin'}
RUNNING, WAITING_FOR_DISK = b'R', b'D'
# A thread may pass its work on to another. On a loaded machine, however, some thread is always runnable.
ROUNDS_MAX = 5


def read(path):
    """Returns nothing if the process has ended."""
    with contextlib.suppress(OSError), open(path, 'rb', buffering=0) as file:
        return file.read(64)
    return b''


def is_busy(thread):
    return read(f'{thread}/stat').partition(b') ')[2][:1] in (RUNNING, WAITING_FOR_DISK)


def threads_of(process):
    with contextlib.suppress(OSError):
        return [entry.path for entry in os.scandir(f'{process}/task')]
    return []


def daemons_on(host):
    """Their directories in the host's own /proc."""
    processes = [entry.path for entry in os.scandir(host.path('/proc')) if entry.name.isdigit()]
    return [process for process in processes if read(f'{process}/comm').strip() in DAEMONS]


def wait_asleep(hosts, *children):
    """The children are further servers, which this process has started."""
    processes = [process for host in hosts for process in daemons_on(host)]
    processes += [f'/proc/{child.pid}' for child in children if child.poll() is None]
    threads = [thread for process in processes for thread in threads_of(process)]
    deadline = time.monotonic() + HANGS
    for _ in range(ROUNDS_MAX):
        busy = list(filter(is_busy, threads))
        if not busy:
            return
        while busy:
            assert time.monotonic() < deadline, f'{read(busy[0] + "/stat")} never sleeps'
            time.sleep(0.005)
            busy = list(filter(is_busy, busy))
