# SPDX-License-Identifier: Apache-2.0
"""The folders of two x400drop after an accident, together with the store of their MTA.

Those of "ann" were restored by x400-backup, and have since reported to x400d without fetching anything. After
the backup, their predecessor had published one order. The order "doubtful" was in the mailbox when the
predecessor stopped, and the order "new" arrived after that, but before the restore.

Those of "cy" have lost their records."""
import contextlib
import shutil

from harness.backup import backup
from harness.drop import Drop
from harness.mta import wait_for
from harness.site import site
from upgrade import clock, instances, recording
from upgrade.drop import LONDON

BOB = LONDON.user('bob')


def new_drops(mta, kept):
    """Returns those of "ann" and "cy". x400-backup finds only the settings of the first."""
    drops = {mailbox: Drop(mta, mailbox, {'bob': BOB}, in_name='{counter}') for mailbox in ('ann', 'cy')}
    for mailbox, drop in drops.items():
        drop.folders = kept / mailbox
        drop.folders.mkdir(parents=True, exist_ok=True)
        drop.configure(folders=str(drop.folders))
    shutil.copy(drops['ann'].config, mta.directory / 'drop.yaml')
    return drops.values()


def order(mta, subject):
    mta.send(BOB, [LONDON.user('ann')], subject)
    mta.wait_idle()


@contextlib.contextmanager
def unable_to_fetch(drop):
    """A directory is in the place of the file into which x400drop fetches a content."""
    obstacle = drop.folders / '.work/content'
    obstacle.unlink(missing_ok=True)
    obstacle.mkdir()
    yield
    obstacle.rmdir()


def run_the_predecessor(mta, drop):
    """Returns the number in the name of the order that it has published."""
    with drop:
        order(mta, 'collected')
        wait_for(lambda: not mta.messages('ann'), 'the order is fetched')
        with unable_to_fetch(drop):
            order(mta, 'doubtful')
            drop.stop()
    [(_, about)] = drop.take('bob')
    return int(about['file'])


def restore(mta, drop, file):
    shutil.rmtree(drop.folders)
    backup(mta, 'restore', file, 'x400drop')


def lose_records(drop):
    """The folders get a new identity, so a service must first release the mailbox by stopping."""
    with drop:
        wait_for(lambda: drop.run('status')[0] == 0, 'x400drop has reported')
    shutil.rmtree(drop.folders / '.work')
    assert (drop.once().folders / '.work/records-lost').exists()


def record(world, out):
    kept, file = world.directory / 'drop-restored', world.directory / 'site.tar'
    mta = world.mta(LONDON, site(LONDON, users=('ann', 'bob', 'cy'), stack={'port': 0})).start()
    ann, cy = new_drops(mta, kept)
    ann.once()
    backup(mta, 'save', file)
    facts = {'last-number': run_the_predecessor(mta, ann)}
    order(mta, 'new')
    restore(mta, ann, file)
    with unable_to_fetch(ann):
        ann.run('--once')
    assert len(mta.messages('ann')) == 2
    lose_records(cy)
    mta.stop()
    shutil.copytree(mta.store, kept / 'store')
    recording.pack(kept, out / 'drop-restored.tar.xz')
    recording.write(out / 'drop-restored.json', {**facts, 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """Yields the running MTA, the Drop of "ann" and of "cy" over the recorded folders, and the facts."""
    was, kept = recording.read(release / 'drop-restored.json'), world.directory / 'drop-restored'
    recording.unpack(release / 'drop-restored.tar.xz', world.directory)
    instances.keep(kept / 'store', world.directory)
    with clock.set_to(was['made-ms']):
        mta = world.mta(LONDON, site(LONDON), store=kept / 'store').start()
        yield mta, *new_drops(mta, kept), was
