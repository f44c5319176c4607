# SPDX-License-Identifier: Apache-2.0
"""A store that x400d --copy-from has replaced, and an earlier backup of it.

The backup has the tokens "good" and "leaked". The second was revoked afterwards."""
import contextlib
import shutil

from harness.site import site
from upgrade import clock, recording, store

LONDON, _, _ = store.places()


def record(world, out):
    kept = world.directory / 'replaced'
    kept.mkdir()
    mta = world.mta(LONDON, site(LONDON, stack={'port': 0})).start()
    for name in 'good', 'leaked':
        mta.ctl('token', 'create', name, 'ann')
    mta.ctl('backup', kept / 'backup.tar')
    mta.ctl('token', 'revoke', 'leaked')
    mta.stop()
    status, said = mta.tool('--copy-from', store.use_store(mta, mta.directory / 'successor'))
    assert status == 0, said
    shutil.copytree(mta.store, kept / 'store')
    recording.pack(kept, out / 'replaced.tar.xz')
    recording.write(out / 'replaced.json', {'made-ms': clock.now_ms()})


@contextlib.contextmanager
def unpacked(world, release):
    """Yields a stopped MTA over the recorded store, and the file of the backup."""
    was, kept = recording.read(release / 'replaced.json'), world.directory / 'replaced'
    recording.unpack(release / 'replaced.tar.xz', world.directory)
    with clock.set_to(was['made-ms']):
        yield world.mta(LONDON, site(LONDON), store=kept / 'store'), kept / 'backup.tar'
