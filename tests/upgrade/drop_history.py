# SPDX-License-Identifier: Apache-2.0
"""The folders of an x400drop that keeps delivered files and holds repeated ones, together with the store of
its MTA. The address of the partner "self" is that of our own mailbox, so each file also arrives in "in". The
partner "quiet" sends no delivery reports, and has a file whose fate is uncertain."""
import contextlib
import json
import os
import shutil

from harness.drop import SAFE, Drop, edifact, x12
from harness.mta import wait_for
from harness.site import site
from upgrade import clock, recording
from upgrade.drop import LONDON, PARTNERS, leave_uncertain, put

DAY = 86400
FILES = {'old': edifact(1), 'orders': edifact(2) + edifact(3), 'resent': x12(4), 'withdrawn': edifact(5),
         'invoice': b"UNB+UNOC:3+A+B+301224:0900+6'UNH+1+INVOIC:D:96A:UN'BGM+380+R-17+9'UNT+3+1'UNZ+1+6'"}
HELD = {'repeated': FILES['orders'], 'leftover.bak': edifact(7)}
UNCERTAIN = edifact(9)


def new_drop(mta):
    partners = {'self': {'addresses': [LONDON.user('edi')], 'send-as': 'file'}, 'quiet': PARTNERS['quiet']}
    return Drop(mta, 'edi', partners, **SAFE)


def exchange(drop):
    """Sends the files in "out", and returns the contents that arrive."""
    wait_for(lambda: not {'waiting', 'sent'} & set(drop.once().states('self')), 'the reports')
    return [octets for octets, _ in drop.take('self')]


def send(drop, *names):
    for name in names:
        put(drop, 'self', name, FILES[name])
    assert sorted(exchange(drop)) == sorted(FILES[name] for name in names)


def outlast_the_status_file(drop):
    """After 30 days, only the folders "sent" and "received" have a record of the file."""
    send(drop, 'old')
    [status] = drop.statuses('self')
    os.utime(drop.folders / '.work/followed' / status['id'], (int(clock.now()) - 31 * DAY,) * 2)
    assert not drop.once().statuses('self')


def withdraw(mta, drop):
    mta.ctl('set', LONDON.server, 'minimum-free-disk=1000000')
    put(drop, 'self', 'withdrawn', FILES['withdrawn'])
    assert drop.run('--once')[0] == 1
    drop.run('withdraw', '--file', 'withdrawn')
    mta.ctl('set', LONDON.server, 'minimum-free-disk=1')
    assert not exchange(drop) and drop.names('self/failed') == ['withdrawn']


def resend(drop, name):
    status, said = drop.run('resend', '--file', name)
    assert status == 0, said


def csv_columns(drop):
    return drop.run('find', '--csv')[1].splitlines()[0].split(',')


def record(world, out):
    mta = world.mta(LONDON, site(LONDON, users=['edi', 'cy'], stack={'port': 0})).start()
    drop = new_drop(mta)
    leave_uncertain(drop, UNCERTAIN)
    outlast_the_status_file(drop)
    send(drop, 'orders', 'invoice', 'resent')
    resend(drop, 'resent')
    assert exchange(drop) == [FILES['resent']]
    withdraw(mta, drop)
    for name, octets in HELD.items():
        put(drop, 'self', name, octets)
    assert not exchange(drop)
    resend(drop, 'invoice')  # This copy waits in "out".
    [waiting] = set(drop.folders.glob('self/out/*')) - {drop.folders / 'self/out' / name for name in HELD}
    os.utime(waiting, (int(clock.now()),) * 2)
    facts = {'found': drop.find(), 'csv-columns': csv_columns(drop)}
    mta.stop()
    kept = world.directory / 'drop-history'
    shutil.copytree(mta.store, kept / 'store')
    shutil.copytree(drop.folders, kept / 'folders')
    recording.pack(kept, out / 'drop-history.tar.xz')
    recording.write(out / 'drop-history.json', {**facts, 'made-ms': clock.now_ms()})


def point_notes_at_unpacked_files(folders):
    """x400drop identifies a held file by its inode number. An upgrade leaves the files in place, so the notes
    get the numbers of the unpacked files."""
    for path in list(folders.glob('.work/repeats/note *')):
        inode = (folders / json.loads(path.read_text())['file']).stat().st_ino
        _, _, version = path.name.split(' ', 2)
        path.rename(path.with_name(f'note {inode} {version}'))


@contextlib.contextmanager
def opened(world, release):
    """Yields a Drop over the recorded folders, and the facts. x400d runs."""
    was, kept = recording.read(release / 'drop-history.json'), world.directory / 'drop-history'
    recording.unpack(release / 'drop-history.tar.xz', world.directory)
    with clock.set_to(was['made-ms']):
        drop = new_drop(world.mta(LONDON, site(LONDON), store=kept / 'store').start())
        point_notes_at_unpacked_files((kept / 'folders').rename(drop.folders))
        yield drop, was
