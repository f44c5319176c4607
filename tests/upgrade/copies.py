# SPDX-License-Identifier: Apache-2.0
"""Drop folders and a copy of them, which x400d has refused, together with the store of their MTA.

Both are stopped, so only the store keeps the copy from taking over. One order waits in the mailbox."""
import contextlib
import shutil

from harness.drop import Drop
from harness.mta import wait_for
from harness.site import site
from upgrade import clock, instances, recording
from upgrade.drop import LONDON

BOB = LONDON.user('bob')


def new_drop(mta, kept, name):
    drop = Drop(mta, 'ann', {'bob': BOB}, name)
    drop.folders = kept / name
    drop.configure(folders=str(drop.folders))
    return drop


def is_refused(drop):
    status, said = drop.run('--once')
    return status != 0 and 'is refused as a second copy' in said


def record(world, out):
    kept = world.directory / 'copies'
    mta = world.mta(LONDON, site(LONDON, stack={'port': 0})).start()
    original, copy = new_drop(mta, kept, 'original'), new_drop(mta, kept, 'copy')
    original.folders.mkdir(parents=True)
    shutil.copytree(original.once().folders, copy.folders)
    with original:
        wait_for(lambda: original.run('status')[0] == 0, 'the original has reported')
        assert copy.run('--once')[0] != 0
    assert is_refused(copy)  # The original has reported its stop meanwhile.
    mta.send(BOB, [LONDON.user('ann')], 'order')
    mta.stop()
    shutil.copytree(mta.store, kept / 'store')
    recording.pack(kept, out / 'copies.tar.xz')
    recording.write(out / 'copies.json', {'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """Yields the Drop of the original and of the copy. Their MTA is running."""
    was, kept = recording.read(release / 'copies.json'), world.directory / 'copies'
    recording.unpack(release / 'copies.tar.xz', world.directory)
    instances.keep(kept / 'store', world.directory)
    with clock.set_to(was['made-ms']):
        mta = world.mta(LONDON, site(LONDON), store=kept / 'store').start()
        yield new_drop(mta, kept, 'original'), new_drop(mta, kept, 'copy')
