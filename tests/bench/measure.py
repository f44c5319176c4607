# SPDX-License-Identifier: Apache-2.0
"""What is measured outside of the programs: the disk, processor time, memory, the machine."""
import contextlib
import os
import pathlib
import platform
import re
import statistics
import time

KIB, MIB, GIB = 1024, 1024 ** 2, 1024 ** 3
TIMEOUT = 900  # seconds that any one measurement may take
TICK = os.sysconf('SC_CLK_TCK')


def flush_rate(directory, seconds=1.0):
    """4 KiB writes into a file of fixed length that reach the disk, one after the other, a second."""
    path = pathlib.Path(directory, 'flushes')
    blocks, block = 1024, b'x' * 4096
    with open(path, 'wb', buffering=0) as file:
        file.write(block * blocks)
        os.fsync(file.fileno())
        count, start = 0, time.monotonic()
        while time.monotonic() - start < seconds:
            os.pwrite(file.fileno(), block, count % blocks * len(block))
            os.fdatasync(file.fileno())
            count += 1
        rate = count / (time.monotonic() - start)
    path.unlink()
    return rate


def family(pid):
    """A process and its descendants at this moment."""
    children = []
    with contextlib.suppress(OSError):  # The process or a thread has just ended.
        for task in pathlib.Path(f'/proc/{pid}/task').iterdir():
            children += (task / 'children').read_text().split()
    return [pid, *(member for child in children for member in family(int(child)))]


def wait_asleep(*pids, pause=0.2):
    """Returns when all threads sleep, and none has run between two looks. The looks become rarer, until
    they are `pause` seconds apart."""
    def look():
        words = []
        for pid in pids:
            try:
                for task in pathlib.Path(f'/proc/{pid}/task').iterdir():
                    words += re.findall(r'\n(?:State|voluntary_ctxt_switches):\s(\w+)',
                                        (task / 'status').read_text())
            except (FileNotFoundError, ProcessLookupError):
                words += 'R' if os.path.exists(f'/proc/{pid}') else 'Z', ''  # It or a thread has ended.
        return words

    began = time.monotonic()
    while set((seen := look())[::2]) - {'S', 'Z'} or seen != look():
        if (waited := time.monotonic() - began) > TIMEOUT:
            raise RuntimeError('the servers do not come to rest')
        time.sleep(min(0.001 + waited / 2, pause))


def cpu_of_threads(pid):
    """Seconds that the threads of one process have run."""
    return time.clock_gettime(~pid << 3 | 2)  # what clock_getcpuclockid() gives


def cpu_of(pid):
    """The same with its children that have ended."""
    fields = pathlib.Path(f'/proc/{pid}/stat').read_text().rsplit(')', 1)[1].split()
    return cpu_of_threads(pid) + (int(fields[13]) + int(fields[14])) / TICK


def cpu_seconds(pid):
    """The same of a process and all below it."""
    total = 0.0
    for one in family(pid):
        try:
            total += cpu_of(one)
        except OSError:
            continue  # it has ended: its parent's figure has it
    return total


def memory_kib(pid, what='VmRSS'):
    """Resident size now, or VmHWM: the largest so far."""
    status = pathlib.Path(f'/proc/{pid}/status').read_text()
    return int(re.search(rf'{what}:\s+(\d+)', status).group(1))


def machine():
    cpu = re.search(r'model name\s*: (.*)', pathlib.Path('/proc/cpuinfo').read_text())
    return {'date': time.strftime('%Y-%m-%d %H:%M UTC', time.gmtime()), 'cores': os.cpu_count(),
            'cpu': cpu.group(1) if cpu else platform.machine(), 'kernel': platform.release(),
            'load': os.getloadavg()[0]}


def spread(values):
    """(smallest, median, largest)"""
    return min(values), statistics.median(values), max(values)


def size_name(octets):
    for unit, name in ((GIB, 'GiB'), (MIB, 'MiB'), (KIB, 'KiB')):
        if octets >= unit:
            return f'{octets / unit:g} {name}'
    return f'{octets} octets'


def table(head, rows):
    """Lines of a table in Markdown."""
    lines = ['| ' + ' | '.join(head) + ' |', '| ' + ' | '.join('---' for _ in head) + ' |']
    return lines + ['| ' + ' | '.join(map(str, row)) + ' |' for row in rows]
