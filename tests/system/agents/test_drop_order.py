# SPDX-License-Identifier: Apache-2.0
"""The files of a drop folder reach their partner in the order of writing, with default settings."""
import os

import pytest

from harness.api import Api
from harness.drop import Drop, order
from harness.mta import wait_for
from harness.site import Place, site
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

TRANSFER_FAILED = 20023
MINUTE, DAY = 60, 86400


class Partners:
    def __init__(self, world, prefix=()):
        here, there = Place('london'), Place('paris', country='FR')
        self.london = world.mta(here, site(here, [there]), prefix=prefix).start()
        self.paris = world.mta(there, site(there, [here]), prefix=prefix).start()
        self.sender = Drop(self.london, 'ann', {'paris': there.user('bob')})
        self.receiver = Drop(self.paris, 'bob', {'london': here.user('ann')})

    def set_disk_full(self, is_full):
        self.paris.ctl('set', self.paris.place.server, f'minimum-free-disk={64 << 20 if is_full else ""}')

    def received(self, count):
        self.paris.wait_messages('bob', count)
        return [octets for octets, _ in self.receiver.once().take('london')]


def test_a_backlog_arrives_in_order(world):
    x, count = Partners(world), 40
    x.london.ctl('connector', 'pause', 'to paris')
    for n in range(count):
        x.sender.put('paris', f'{n}.edi', order(n))
    x.sender.once()
    x.london.restart().ctl('connector', 'resume', 'to paris')
    assert x.received(count) == [order(n) for n in range(count)]


def test_a_backlog_keeps_its_order_when_the_clock_of_x400d_is_set_back(world, tmp_path):
    calendar = Calendar(tmp_path / 'calendar')
    x = Partners(world, calendar.prefix)
    x.london.ctl('connector', 'pause', 'to paris')
    for n in range(3):
        x.sender.put('paris', f'{n}.edi', order(n))
        x.sender.once()
        calendar.jump(-MINUTE)
    x.london.restart().ctl('connector', 'resume', 'to paris')
    assert x.received(3) == [order(n) for n in range(3)]


def test_the_alert_names_the_file_that_blocks_the_others(world, tmp_path):
    calendar = Calendar(tmp_path / 'calendar')
    x = Partners(world, calendar.prefix)
    x.set_disk_full(True)
    for n in range(3):
        x.sender.put('paris', f'{n}.edi', order(n))
    x.sender.once()
    x.london.wait_event(TRANSFER_FAILED)
    calendar.advance(31 * MINUTE)

    def blocked():
        return [a['text'] for a in Api(x.london).get('/v1/attention') if 'blocks 2 later' in a['text']]
    [text] = wait_for(blocked, 'the alert for late mail')
    first = min(x.london.queue(), key=lambda item: int(item['id']))
    assert f'Item {first["id"]} ({first["mts-id"]})' in text and f'queue hold {first["id"]}' in text
    assert {event['fields']['mts-id'] for event in x.london.events(TRANSFER_FAILED)} == {first['mts-id']}

    wait_for(lambda: x.london.run('queue', 'hold', first['id'])[0] == 0, 'the first file is held')
    x.set_disk_full(False)
    calendar.advance(5 * MINUTE)
    assert x.received(2) == [order(1), order(2)]


def test_equal_modification_times_keep_the_order_of_writing(world):
    mta = world.single()
    drop = Drop(mta, 'ann', {'self': mta.place.user('ann')})
    changed_ns = 0
    for n, name in enumerate(('ORDERS.edi', 'ORDCHG.edi')):
        path = drop.put('self', name, order(n))
        wait_for(lambda: os.utime(path, (1e9, 1e9)) or path.stat().st_ctime_ns > changed_ns, 'a clock tick')
        changed_ns = path.stat().st_ctime_ns
    assert [octets for octets, _ in drop.once().once().take('self')] == [order(0), order(1)]


@pytest.mark.parametrize('names, inode_ascends', [(('ORDERS.edi', 'ORDCHG.edi'), True),
                                                  (('9.edi', '10.edi'), False)])
def test_files_that_are_written_within_one_clock_tick_keep_their_order(world, names, inode_ascends):
    """A serial number counts for more than the inode, which may be that of a file just deleted."""
    mta = world.single()
    drop = Drop(mta, 'ann', {'self': mta.place.user('ann')})
    paths = [drop.put('self', name) for name in names]

    def write_in_one_tick():
        for path in paths:
            path.unlink()
        for n in (0, 1) if inode_ascends else (1, 0):
            fd = os.open(paths[n], os.O_WRONLY | os.O_CREAT, 0o644)  # open() would ask for a finer time.
            os.write(fd, order(n))
            os.close(fd)
        a, b = (path.stat() for path in paths)
        same_times = (a.st_mtime_ns, a.st_ctime_ns) == (b.st_mtime_ns, b.st_ctime_ns)
        return same_times and (a.st_ino < b.st_ino) == inode_ascends
    wait_for(write_in_one_tick, 'two files with the same times')
    assert [octets for octets, _ in drop.once().once().take('self')] == [order(0), order(1)]


@pytest.mark.parametrize('step, is_running', [(-DAY, True), (DAY, True), (-DAY, False)])
def test_files_keep_their_order_when_the_clock_is_set(world, tmp_path, step, is_running):
    calendar, mta = Calendar(tmp_path / 'calendar'), world.single()
    drop = Drop(mta, 'ann', {'bob': mta.place.user('bob'), 'self': mta.place.user('ann')}, settle=3600)
    drop.prefix = calendar.prefix

    def wait_for_a_whole_round():
        for _ in range(2):
            mta.send(mta.place.user('bob'), [mta.place.user('ann')])
            wait_for(lambda: drop.take('bob'), 'a file from bob')
    written = drop.put('self', 'order', order(0)).stat().st_mtime
    calendar.jump(0 if is_running else step)
    with drop:
        wait_for_a_whole_round()
        calendar.jump(step if is_running else 0)
        wait_for_a_whole_round()
        os.utime(drop.put('self', 'change', order(1)), (written + step + 1,) * 2)
        wait_for_a_whole_round()
        calendar.elapse(3600)
        wait_for(lambda: sum(not name.endswith('.json') for name in drop.names('self/in')) == 2, 'both files')
    assert [octets for octets, _ in drop.take('self')] == [order(0), order(1)]


def test_a_partner_may_be_named_by_its_contact(world):
    mta = world.single()
    mta.ctl('add', 'contact', 'Luc Dupont', mta.place.user('bob'))
    drop = Drop(mta, 'ann', {'dupont': 'Luc Dupont'})
    drop.put('dupont', 'order.edi')
    mta.send(mta.place.user('bob'), [mta.place.user('ann')])
    drop.once()
    assert len(mta.wait_messages('bob', 1)) == 1 and len(drop.take('dupont')) == 1

    drop.configure(partners={'dupont': {'addresses': ['Luc Dupond']}})
    assert "'Luc Dupond' in the addresses of dupont is neither" in str(drop.run('-t'))
