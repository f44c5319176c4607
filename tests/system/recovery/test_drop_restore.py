# SPDX-License-Identifier: Apache-2.0
"""Which mail restored drop folders set aside, and how they name new files. tests/cluster has the
same questions after a promotion."""
import json
import shutil
import time

import pytest

from harness.backup import backup, drop_beside
from harness.drop import RemoteDrop
from harness.mta import wait_for


class Site:
    def __init__(self, mta, file):
        self.mta, self.file = mta, file
        self.drop = drop_beside(mta, mta.place.user('bob'))

    def order(self, *subjects):
        for subject in subjects:
            self.mta.send(self.mta.place.user('bob'), [self.mta.place.user('ann')], subject, 'pay\r\n')
        self.mta.wait_idle()

    def save(self):
        backup(self.mta, 'save', self.file)

    def restore(self, part='x400drop'):
        shutil.rmtree(self.drop.folders)
        backup(self.mta, 'restore', self.file, part)

    def fetch(self):
        """Returns the subjects in "in" and in "restored-in"."""
        return self.drop.once().subjects('*/in'), self.drop.subjects('*/restored-in')

    def publish_without_deleting(self):
        self.drop.publish_without_deleting(*self.mta.ctl('mailbox', 'list', 'ann'))
        assert self.drop.take('bob')


@pytest.fixture
def site(world, tmp_path):
    return Site(world.single(), tmp_path / 'site.tar')


def test_a_copy_of_stopped_folders_sets_nothing_aside(site):
    """The first order waits in the mailbox while the copy is made."""
    site.order('first')
    site.save()
    site.order('second')
    site.restore()
    site.order('third')
    assert site.fetch() == (['first', 'second', 'third'], [])


def test_an_order_that_was_published_but_not_deleted_is_set_aside(site):
    site.save()
    site.order('seen')
    site.publish_without_deleting()
    site.restore()
    site.order('new')
    assert site.fetch() == (['new'], ['seen'])


def test_orders_after_the_stop_are_new_although_the_copy_is_older(site):
    site.save()
    with site.drop:
        site.order('collected')
        wait_for(lambda: not site.mta.messages('ann'), 'the order is fetched')
    site.order('first', 'second')
    site.restore()
    assert site.fetch() == (['first', 'second'], [])


def test_the_doubt_outlasts_a_restart_and_a_further_restore(site):
    """The directory lets x400drop report to x400d, but not fetch."""
    site.save()
    site.order('seen')
    site.publish_without_deleting()
    site.restore()
    (site.drop.folders / '.work/content').mkdir()
    site.drop.run('--once')
    (site.drop.folders / '.work/content').rmdir()
    assert site.mta.messages('ann')
    site.save()
    site.restore()
    site.order('new')
    assert site.fetch() == (['new'], ['seen'])


def test_a_restored_store_puts_even_stopped_folders_in_doubt(site):
    site.order('seen')
    site.save()
    assert site.fetch() == (['seen'], [])
    site.mta.stop()
    second = int(time.time())
    wait_for(lambda: int(time.time()) > second, 'the next second')
    site.restore('all')
    site.mta.start().ctl('events', 'ack', 20940)
    site.order('new')
    assert site.fetch() == (['new'], ['seen'])


def test_counters_never_repeat(site):
    def next_numbers():
        site.order('a', 'b')
        return [int(about['file']) for _, about in site.drop.once().take('bob')]

    site.drop.configure(in_name='{counter}')
    numbers = next_numbers()
    site.save()
    numbers += next_numbers()
    assert numbers == [1, 2, 3, 4]
    for _ in range(2):
        site.restore()
        numbers += next_numbers()
    assert len(numbers) == 8 and numbers == sorted(set(numbers))
    assert next_numbers() == [numbers[-1] + 1, numbers[-1] + 2]


def test_a_complete_copy_continues_the_counter_unless_a_jump_is_pending(site):
    def next_name():
        site.order('order')
        [(_, about)] = site.drop.once().take('bob')
        return about['file']

    site.drop.configure(in_name='{counter}')
    assert next_name() == '00000001'
    site.save()
    site.restore()
    assert next_name() == '00000002'
    site.restore()
    site.drop.once()
    site.save()
    site.restore()
    assert int(next_name()) > 3


def test_a_report_since_the_restore_is_not_the_predecessors(site):
    """Release 0.7 has restored and run the folders. After the upgrade, a neighbour resends a message."""
    now_ms = int(time.time() * 1000)
    site.drop.once()
    (site.drop.folders / '.work/end-of-run').unlink()
    record = {'time-ms': now_ms, 'queued-ms': now_ms + 3_600_000}
    (site.drop.folders / '.work/restored').write_text(json.dumps(record))
    site.order('resent')
    assert site.fetch() == ([], ['resent'])


def test_mail_that_nobody_has_fetched_from_a_provider_is_new(office):
    office.start()
    drop = RemoteDrop(office.mta, 'ann', {'bob': office.user('bob')}, f'{office.address}:{office.port}')
    office.mta.send(office.user('bob'), [office.user('ann')], 'interrupted', 'pay\r\n')
    office.mta.wait_idle()
    obstacle = drop.folders / '.work/unpacking'
    obstacle.parent.mkdir()
    obstacle.touch()
    drop.run('--once')
    obstacle.unlink()
    office.mta.send(office.user('bob'), [office.user('ann')], 'new', 'pay\r\n')
    office.mta.wait_idle()
    restored_ms = int(time.time() + 1) * 1000
    wait_for(lambda: time.time() * 1000 > restored_ms, 'the next second')
    record = {'time-ms': restored_ms, 'queued-ms': restored_ms}
    (drop.folders / '.work/restored').write_text(json.dumps(record))
    assert (drop.once().subjects('*/in'), drop.subjects('*/restored-in')) == (['new'], ['interrupted'])
