# SPDX-License-Identifier: Apache-2.0
"""What an operator sees of a disk that is full, or cannot be written."""
import contextlib
import os
import re
import sqlite3

import pytest

from harness.api import Api
from harness.disk import MIB, Disk
from harness.mta import HANGS, CtlError, wait_for
from harness.site import Place, site

TEMPORARY = 6
DELETED, FAILED = 20042, 20054

pytestmark = pytest.mark.needs('namespaces')


@pytest.fixture
def disk(tmp_path):
    """Makes disks, and takes them away."""
    made = []

    def make(name, kind='tmpfs', size=24 * MIB):
        made.append(Disk(tmp_path / name / 'store', kind, size))
        return made[-1]
    yield make
    for one in made:
        one.close()


def test_seed_that_does_not_fit(world, disk):
    """A start that cannot keep what it has read does not go on as if it had."""
    london = Place('london')
    own = disk('london', size=MIB)
    mta = world.mta(london, site(london, users=[f'user {n} {"x" * 20}' for n in range(4000)]),
                    prefix=own.prefix)
    mta.spawn()
    assert mta.wait_end() == 1
    assert f'cannot start: {mta.seed}: cannot be saved in the store: disk or quota full' \
        in mta.log.read_text()
    assert not mta.events(20002)


def disk_alert(mta):
    return [a['text'] for a in Api(mta).get('/v1/attention') if (a['rule'], a['level']) == ('disk', 'soon')]


def test_the_warning_is_a_share_of_the_disk_and_does_not_flap(world, disk, monkeypatch):
    def warns_with(free_percent):
        stat = os.statvfs(own.path)
        used = (stat.f_blocks - stat.f_bfree) * stat.f_frsize
        own.shell(f'mount -o remount,size={used * 100 // (100 - free_percent)} "$0"')
        return bool(disk_alert(mta))

    monkeypatch.delenv('X400_IGNORE_DISK_SIZE')
    london, own = Place('london'), disk('london', size=200 * MIB)
    own.shell('fallocate -l 150M "$0/ballast"')
    mta = world.mta(london, site(london, server={'minimum-free-disk': 1}), prefix=own.prefix).start()
    for free_percent, warns in (50, False), (11, False), (9, True), (11, True), (13, False), (11, False):
        assert warns_with(free_percent) == warns, free_percent
    mta.ctl('set', london.server, 'disk-alarm=30%')
    assert warns_with(25)
    mta.ctl('set', london.server, 'disk-alarm=0')
    assert not warns_with(5)


def test_what_was_not_done_is_not_told(world, disk):
    """An order that the store cannot keep changes nothing, the log does not say that it did, and
    the reason given is the system's."""
    london, paris = Place('london'), Place('paris', country='FR')
    own = disk('london', 'ext4', 32 * MIB)
    mta = world.mta(london, site(london, [paris]), prefix=own.prefix).start()
    sent = mta.send(london.user('ann'), [paris.user('bob')])
    [item] = mta.queue()
    own.fail()

    def refusal():
        with pytest.raises(CtlError) as refused:
            mta.ctl('queue', 'delete', item['item'])
        return refused.value
    wait_for(lambda: 'the file system is read-only' in refusal().text, 'the reason is told')
    assert refusal().code == TEMPORARY
    assert [queued['mts-id'] for queued in mta.queue()] == [sent]
    [problem] = mta.ctl('status')['problems']
    assert problem['kind'] == 'store' and problem['object'] == str(mta.store)
    assert 'read-only' in problem['text']
    # The kernel gives the second reason to a flush that is under way, such as that of a failed call.
    detail = mta.wait_event(FAILED)[0]['fields']['detail']
    assert re.search('Read-only file system|Input/output error', detail)
    mta.kill()
    own.mount_again()
    mta.start()
    mta.ctl('queue', 'delete', item['item'])
    assert mta.queue() == []
    assert mta.ctl('status')['problems'] == []
    [told] = mta.wait_event(DELETED)
    assert told['fields']['mts-id'] == sent


def take_spare_blocks(own):
    """Those that are allocated behind the end of the log."""
    log = own.path / 'store.db-wal'
    os.truncate(log, log.stat().st_size)
    own.shell('sync -f "$0"')


def test_spare_blocks_of_the_log_go_to_its_index(world, disk):
    london = Place('london')
    own = disk('london', 'ext4', 32 * MIB)
    mta = world.mta(london, site(london), prefix=own.prefix).start()
    mta.restart()  # the first run has emptied the log, for the passwords of the seed
    mta.kill()
    (own.path / 'store.db-shm').unlink()
    filling = own.fill()
    os.truncate(filling, filling.stat().st_size - 12 * 1024)
    assert mta.start().queue() == []


def fill_queue(mta, to):
    """Sends until nothing is taken any more; what was taken."""
    taken = []
    for text in ('x' * 900_000, 'y' * 60_000, 'z'):
        with pytest.raises(CtlError, match='full'):
            while len(taken) < 1000:
                path = mta.directory / 'text'
                path.write_text(text)
                taken.append(mta.ctl('send', '--from', mta.place.user('ann'), '--to', to,
                                     '--subject', 'filling', '--text-file', path)['mts-id'])
    return taken


def test_start_when_the_log_has_no_room_for_one_more_page(world, disk):
    london, paris = Place('london'), Place('paris', country='FR')
    own = disk('london', 'tmpfs', 12 * MIB)
    mta = world.mta(london, site(london, [paris], server={'minimum-free-disk': 0}), prefix=own.prefix).start()
    sent = [mta.send(london.user('ann'), [paris.user('bob')]) for _ in range(5)]
    mta.kill()
    take_spare_blocks(own)
    own.fill()
    assert [item['mts-id'] for item in mta.start().queue()] == sent


@pytest.mark.parametrize('kind, end', [('tmpfs', 'kill'), ('ext4', 'stop')])
def test_queue_that_filled_the_disk_goes_out(world, disk, kind, end):
    """It starts again, though others have taken the last block, sends what it has, and then takes
    new mail, all without help."""
    london, paris = Place('london'), Place('paris', country='FR')
    own = disk('london', kind, 12 * MIB)
    full = world.mta(london, site(london, [paris], server={'minimum-free-disk': 0}),
                     prefix=own.prefix).start()
    taken = fill_queue(full, paris.user('bob'))
    assert len(taken) > 20
    getattr(full, end)()
    own.fill()
    full.start()
    assert len(full.queue()) == len(taken)
    peer = world.mta(paris, site(paris, [london])).start()
    wait_for(lambda: not full.queue(), 'the queue is empty', 120)

    def sent_again():
        try:
            return full.send(london.user('ann'), [paris.user('bob')])
        except CtlError as error:
            assert error.code == TEMPORARY
            return None
    last = wait_for(sent_again, 'new mail is taken')  # the last deletions may still be on their way
    assert last not in taken
    wait_for(lambda: len(peer.messages('bob')) == len(taken) + 1, 'all have arrived')


def test_full_disk_is_no_signal(world, disk):
    """The log's index is mapped memory, and there are blocks for a part of its pages only."""
    london = Place('london')
    own = disk('london', 'ext4', 32 * MIB)
    mta = world.mta(london, site(london), prefix=own.prefix).start()
    mta.kill()
    (own.path / 'store.db-shm').unlink()
    take_spare_blocks(own)
    filling = own.fill()
    os.truncate(filling, filling.stat().st_size - 12 * 1024)
    mta.spawn()
    assert mta.process.wait(HANGS) == 1
    assert 'database or disk is full' in mta.log.read_text()
    filling.unlink()
    mta.start()


def test_archive_that_fills_the_disk(world, disk, tmp_path):
    """The status names it, and cutting it back lets mail in again."""
    london = Place('london')
    own = disk('london')
    mta = world.mta(london, site(london, server={'archive': True, 'minimum-free-disk': 2}),
                    prefix=own.prefix).start()
    (tmp_path / 'text').write_text('x' * 60_000)  # in the database, where deleting takes room too
    send = ('send', '--from', london.user('ann'), '--to', london.user('bob'),
            '--text-file', tmp_path / 'text')
    count = next(n for n in range(999) if mta.run(*send)[0] != 0)

    def used():
        return Api(mta).get('/v1/status')['disk'].get('used', {})
    wait_for(lambda: used().get('mailboxes-mib', 0) >= count * 60_000 // MIB > 5, 'all is counted')
    assert used()['archive-mib'] == used()['mailboxes-mib'] and used()['queue-mib'] == 0
    mta.ctl('set', london.server, 'minimum-free-disk=8')
    assert 'the archive uses' in mta.run('status', '--check')[1]
    assert mta.run('mailbox', 'delete', 'bob', *(entry['entry'] for entry in mta.entries('bob')))[0] == 0
    assert mta.run(*send)[0] == TEMPORARY

    newest = Api(mta).get('/v1/archive', limit=1)['items'][0]['time-ms']
    assert Api(mta).post('/v1/archive/prune', before=newest + 1) == {'removed': 2 * count, 'next': None}
    wait_for(lambda: used()['archive-mib'] == used()['mailboxes-mib'] == 0, 'it is counted again')
    wait_for(lambda: mta.run(*send)[0] == 0, 'mail is taken again')


def free_mib(own):
    stat = os.statvfs(own.path)
    return stat.f_bavail * stat.f_frsize / MIB


def send_file(mta, to, path):
    user = mta.place.user
    return mta.run('send', '--from', user('ann'), '--to', user(to), '--text-file', path)[0]


@pytest.mark.parametrize('kind, size', [('ext4', 60_000), ('tmpfs', 900_000)])
def test_the_reserve_is_kept_and_space_is_returned(world, disk, tmp_path, kind, size):
    """Short messages are stored in the database, and long ones in the file of contents."""
    london, own = Place('london'), disk('london', kind, 48 * MIB)
    mta = world.mta(london, site(london), prefix=own.prefix).start()
    (tmp_path / 'text').write_text('x' * size)
    (tmp_path / 'large').write_text('y' * 6_000_000)
    (tmp_path / 'huge').write_text('z' * 34_000_000)
    free_at_first = free_mib(own)
    assert send_file(mta, 'bob', tmp_path / 'huge') == TEMPORARY
    wait_for(lambda: free_mib(own) > free_at_first - 8, 'the space of the refused message is returned')
    wait_for(lambda: send_file(mta, 'ann', tmp_path / 'text') == 0, 'mail is accepted')
    count = next(n for n in range(999) if send_file(mta, 'bob', tmp_path / 'text') != 0)
    assert count * size > 10 * MIB and 10 <= free_mib(own) < 17
    assert send_file(mta, 'ann', tmp_path / 'large') == TEMPORARY

    *older, newest = sorted((entry['entry'] for entry in mta.entries('bob')), key=int)
    assert mta.run('mailbox', 'delete', 'bob', *older)[0] == 0
    wait_for(lambda: free_mib(own) > free_at_first - 13, 'the space is returned')
    mta.kill()
    mta.start()
    assert abs(mta.ctl('status')['disk']['free-mib'] - free_mib(own)) < 2
    assert send_file(mta, 'ann', tmp_path / 'large') == 0
    assert mta.run('mailbox', 'export', 'bob', newest, '--part', 1)[1].strip() == 'x' * size


def test_free_pages_are_restored_as_holes_that_compaction_allows_for(world, disk, tmp_path):
    def leave_free(mib):
        stat = os.statvfs(own.path)
        used = (stat.f_blocks - stat.f_bfree) * stat.f_frsize
        own.shell(f'mount -o remount,size={used + mib * MIB} "$0"')

    london, saved = Place('london'), tmp_path / 'raw.tar'
    mta = world.mta(london, site(london)).start()
    mta.send(london.user('ann'), [london.user('bob')])
    mta.wait_messages('bob', 1)
    mta.ctl('set', london.server, 'minimum-free-disk=60000000')  # leaves no space to compact the backup
    mta.stop()
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db', isolation_level=None)) as db:
        db.executescript(f"""PRAGMA secure_delete = ON;
            CREATE TABLE backlog AS SELECT randomblob({20 * MIB});
            CREATE TABLE kept AS SELECT randomblob({12 * MIB});
            DROP TABLE backlog""")
    assert mta.start().run('backup', saved)[0] == 0 and saved.stat().st_size > 32 * MIB
    mta.stop()

    own = disk('again', size=24 * MIB)
    again = world.mta(london, site(london), 'again', prefix=own.prefix)
    code, said = again.tool('--restore', saved)
    assert code == 0, said
    leave_free(13)  # for the log that VACUUM writes, but not for the holes that it fills
    code, said = again.tool('--compact')
    assert code == 1 and 'MiB of free space' in said and free_mib(own) > 12
    leave_free(30)
    code, said = again.tool('--compact')
    assert code == 0 and float(re.search(r'from ([0-9.]+) MiB', said)[1]) < 24
    assert len(again.start().entries('bob')) == 1
