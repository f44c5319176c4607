# SPDX-License-Identifier: Apache-2.0
"""Backups contain no free space and no deleted mail, and --compact returns disk space."""
import contextlib
import itertools
import os
import shutil
import sqlite3
import tarfile

import pytest

from harness.backup import backup, send_text
from harness.crossing import letter
from harness.drop import FAULTY
from harness.site import site

KEPT = [f'kept{n} ' * count + 'end' for n, count in enumerate((11_000, 10, 40_000, 11_001))]
COMPACT_SIZE = 900_000  # eight blocks of contents, and an almost empty database


def texts(mta):
    return [mta.run('mailbox', 'export', 'ann', entry['entry'], '--part', 1)[1].strip()
            for entry in sorted(mta.messages('ann'), key=lambda entry: int(entry['entry']))]


def size_of(store):
    return sum(path.stat().st_size for path in store.iterdir())


@pytest.fixture
def mta(world):
    """Deleted mail lies in the log, in gaps between contents, and behind the end of a content."""
    mta = world.single()
    for text in KEPT[:-1]:
        for count in 60_000, 7000, 7000, 7000, 7000:
            send_text(mta, 'bob', 'PRIVATE ' * count)
        send_text(mta, 'ann', text)
    for entry in mta.messages('bob'):
        mta.ctl('mailbox', 'delete', 'bob', entry['entry'])
    send_text(mta, 'ann', KEPT[-1])
    assert b'PRIVATE' in (mta.store / 'contents').read_bytes()
    return mta


def test_a_backup_has_only_live_data(mta, world, tmp_path):
    mta.ctl('backup', tmp_path / 'store.tar')
    mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
    code, _, warning = mta.run('backup', tmp_path / 'raw.tar')
    assert code == 0 and 'may contain deleted mail' in warning
    assert mta.tool('--verify', tmp_path / 'raw.tar')[0] == 0
    assert backup(mta, 'save', tmp_path / 'site.tar') == ''  # This needs no space on the store's disk.
    mta.stop()
    with tarfile.open(tmp_path / 'site.tar') as archive:
        copies = [(tmp_path / 'store.tar').read_bytes(), archive.extractfile('x400d.backup').read()]
    for n, copy in enumerate(copies):
        assert b'PRIVATE' not in copy and len(copy) < COMPACT_SIZE
        again = world.mta(mta.place, site(mta.place), f'again{n}')
        assert again.tool('--restore', '-', input=copy)[0] == 0
        assert texts(again.start()) == KEPT
        again.stop()


def test_compact_shrinks_a_stopped_store(mta):
    code, said = mta.tool('--compact')
    assert code == 1 and 'in use' in said
    mta.kill()
    assert size_of(mta.store) > 3 * COMPACT_SIZE
    assert mta.tool('--compact')[0] == 0 and size_of(mta.store) < COMPACT_SIZE
    send_text(mta.start(), 'ann', KEPT[0])
    assert texts(mta) == KEPT + KEPT[:1] and mta.run('health')[0] == 0


def test_compact_can_be_killed_while_it_writes(mta, tmp_path):
    """The first writes renumber the contents, and the later ones are those of VACUUM."""
    mta.stop()
    original = shutil.copytree(mta.store, tmp_path / 'original')
    for step in itertools.count(1):
        shutil.rmtree(mta.store)
        shutil.copytree(original, mta.store)
        status, _ = mta.tool('--compact', env={**os.environ, 'ASAN_OPTIONS': 'verify_asan_link_order=0',
                                               'LD_PRELOAD': FAULTY, 'KILL_AFTER_BYTES': str(step**2 * 1000)})
        code, said = mta.tool('--check')
        assert code == 0 and f'probes: {len(KEPT)},' in said, (step, said)
        if status != -9:
            break
    assert status == 0 and step > 10


def test_a_gateway_is_saved_without_free_pages_and_can_be_compacted(crossing, tmp_path):
    x, file = crossing(), tmp_path / 'saved'
    database = x.gateway.state / 'state.db'
    code, said = x.gateway.run('--compact')
    assert code == 1 and 'stop the gateway' in said
    x.gateway.stop()
    with contextlib.closing(sqlite3.connect(database, isolation_level=None)) as db:
        db.execute('PRAGMA secure_delete = OFF')
        db.execute("INSERT INTO kept VALUES ('old', '', 0, ?)", [b'PRIVATE ' * 200_000])
        db.execute("DELETE FROM kept WHERE kind = 'old'")
    assert x.gateway.run('--backup', file) == (0, '') and b'PRIVATE' in database.read_bytes()
    assert x.gateway.run('--compact') == (0, '')
    for path in file, database:
        assert b'PRIVATE' not in path.read_bytes() and path.stat().st_size < 100_000
    x.gateway.start()
    x.post(letter('afterwards'), ['bob'])
    x.mta.wait_messages('bob', 1)
