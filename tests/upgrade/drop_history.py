# SPDX-License-Identifier: Apache-2.0
"""The folders of an x400drop that keeps delivered files and holds repeated ones, together with the store of
its MTA. The address of the partner "self" is that of our own mailbox, so each file also arrives in "in". The
partner "quiet" sends no delivery reports, and has a file whose fate is uncertain. The partner "carl" has
a file for each result in REPORTED, and a bounce that matches no file."""
import contextlib
import json
import os
import shutil

from harness.drop import Drop, edifact, x12
from harness.mta import wait_for
from harness.p1server import P1Server
from harness.site import Place, site
from upgrade import clock, instances, recording, results
from upgrade.drop import LONDON, PARIS, PARTNERS, from_carl, leave_uncertain, put

DAY = 86400
FILES = {'old': edifact(1), 'orders': edifact(2) + edifact(3), 'resent': x12(4), 'withdrawn': edifact(5),
         'invoice': b"UNB+UNOC:3+A+B+301224:0900+6'UNH+1+INVOIC:D:96A:UN'BGM+380+R-17+9'UNT+3+1'UNZ+1+6'"}
HELD = {'repeated': FILES['orders'], 'leftover.bak': edifact(7)}
UNCERTAIN = edifact(9)
REPORTED = {'handed-over': edifact(10), 'bounced': edifact(11), 'expired': edifact(12)}


def new_drop(mta):
    partners = {'self': {'addresses': [LONDON.user('edi')], 'send-as': 'file'}, 'quiet': PARTNERS['quiet'],
                'carl': PARTNERS['carl']}
    return Drop(mta, 'edi', partners)


def exchange(drop):
    """Sends the files in "out", and returns the contents that arrive."""
    wait_for(lambda: not {'waiting', 'pending', 'sent'} & set(drop.once().states('self')), 'the reports')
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


def report(mta, mts_id, result):
    from_carl(mta, results.report(mts_id, LONDON.user('edi'), PARTNERS['carl'], result))


def report_on_file(mta, drop, name, result):
    """Returns the status of the file after that report."""
    [status] = drop.statuses('carl', name)
    report(mta, status['mts-id'], result)
    return wait_for(lambda: [new for new in drop.once().statuses('carl', name) if new != status], name)[0]


def send_to_carl(mta, drop):
    paris, taken = Place(PARIS.name, PARIS.address, country=PARIS.country), []
    with contextlib.closing(P1Server(paris, taken.append)):
        mta.ctl('set', 'to paris', f'remote-port={paris.port}')
        for name, octets in REPORTED.items():
            put(drop, 'carl', name, octets)
        drop.once()
        mta.wait_idle()
        mta.ctl('set', 'to paris', f'remote-port={recording.NOWHERE}')
    assert report_on_file(mta, drop, 'handed-over', results.handed_over())['handover']
    assert report_on_file(mta, drop, 'bounced', results.UNKNOWN_NAME)['resend-safe']
    assert 'resend-safe' not in report_on_file(mta, drop, 'expired', results.EXPIRED)
    report(mta, 'forgotten', results.UNKNOWN_NAME)
    wait_for(lambda: list(drop.once().folders.glob('carl/failed/*.notice')), 'the bounce is saved')


def csv_columns(drop):
    return drop.run('find', '--csv')[1].splitlines()[0].split(',')


def record(world, out):
    mta = world.mta(LONDON, site(LONDON, [PARIS], ['edi', 'cy'], stack={'port': 0})).start()
    drop = new_drop(mta)
    leave_uncertain(drop, UNCERTAIN)
    outlast_the_status_file(drop)
    send(drop, 'orders', 'invoice', 'resent')
    resend(drop, 'resent')
    assert exchange(drop) == [FILES['resent']]
    withdraw(mta, drop)
    send_to_carl(mta, drop)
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


def point_attempts_at_unpacked_files(folders):
    """A failed file is identified by its inode number and creation time, and so are the folders. x400drop
    would otherwise treat the unpacked folders as a copy, in which identities prove nothing."""
    for path in folders.glob('.work/repeats/*-*'):
        about, attempts = path.stat(), json.loads(path.read_text() or '[]')
        identified = [attempt for attempt in attempts if 'identity' in attempt]
        for attempt in identified:
            attempt.update(identity=instances.identity(folders / attempt['file']),
                           folders=instances.identity(folders / '.work'))
        if identified:
            path.write_text(json.dumps(attempts))
            os.utime(path, ns=(about.st_atime_ns, about.st_mtime_ns))


@contextlib.contextmanager
def opened(world, release):
    """Yields the running MTA, a Drop over the recorded folders, and the facts."""
    was, kept = recording.read(release / 'drop-history.json'), world.directory / 'drop-history'
    recording.unpack(release / 'drop-history.tar.xz', world.directory)
    instances.keep(kept / 'store', world.directory, lambda _: kept / 'folders')
    with clock.set_to(was['made-ms']):
        mta = world.mta(LONDON, site(LONDON), store=kept / 'store').start()
        drop = new_drop(mta)
        point_notes_at_unpacked_files((kept / 'folders').rename(drop.folders))
        point_attempts_at_unpacked_files(drop.folders)
        yield mta, drop, was
