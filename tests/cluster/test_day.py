# SPDX-License-Identifier: Apache-2.0
"""A database that is used for long, and without autovacuum."""
import json
import os
import time

import pytest

from harness.lab import FROZEN, GONE, PORT
from harness.mta import HANGS, wait_for

RATE, HOURS = 500, 24


def sink(lab, count):
    process = lab.x400load(lab.sink, '--listen', f'{lab.sink.address}:{PORT}', '-m', count, '--wait', HANGS)
    process.stdout.readline()
    return process


def result(load):
    said = json.loads(load.stdout.readlines()[-1])
    assert said['ok'], said
    return said


def test_nodes_vacuum(lab):
    """Just enough deletions, in chunks."""
    lab.database.set('autovacuum', 'off')
    sink(lab, 0)
    lab.undisturbed(lambda: result(lab.flood(lab.sink, 24, '-s', '1M')))
    lab.database.dump(lab.directory / 'dump')
    lab.wait_idle()
    vacuums = "SELECT vacuum_count FROM pg_stat_user_tables WHERE relname = 'chunks'"
    wait_for(lambda: int(lab.database.sql(vacuums)), 'the nodes vacuum', every=0.2)


@pytest.mark.needs('full form')
def test_a_day(lab, form):
    """X400D_DAY is its length in seconds. If nothing were vacuumed, the bound would fall after 190."""
    def size():
        return int(lab.database.sql("SELECT pg_table_size('x400.objects')"))

    seconds, rate = int(os.environ.get('X400D_DAY', 240)), RATE // len(lab.addresses) + 1
    lab.database.set('autovacuum', 'off')
    waiting = lab.backlog(5000)
    receiver = sink(lab, rate * seconds * len(lab.addresses))
    senders = [lab.flood(lab.sink, rate * seconds, '--rate', rate, at=at) for at in lab.addresses]
    living, began = size(), time.monotonic()
    for hour in range(1, HOURS + 1):
        time.sleep(max(0, began + seconds * hour / HOURS - time.monotonic()))
        with form.within(None, 'a dump'):
            lab.database.dump(lab.directory / 'dump')
        form.figure('size of objects, times that of its living rows', size() / living, 20)
    sent = sum(result(sender)['sent']['acknowledged'] for sender in senders)
    arrived = result(receiver)['arrived']
    wait_for(lambda: lab.stored() == waiting, 'nothing is left')
    form.figure('deliveries', sent)
    form.floor('messages a second', arrived['per-second'], 0.98 * RATE)
    form.figure('takeovers', len(lab.events(GONE)), 0)
    form.figure('times that a node froze', len(lab.events(FROZEN)))
