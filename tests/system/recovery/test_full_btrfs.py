# SPDX-License-Identifier: Apache-2.0
"""On a full btrfs, a write to SQLite's memory-mapped index would end a program with SIGBUS."""
import contextlib
import errno
import itertools

import pytest

from harness.crossing import letter
from harness.disk import MIB, Disk
from harness.mta import CtlError, wait_for
from harness.site import Place, site

pytestmark = [pytest.mark.needs('namespaces'), pytest.mark.unrecorded('transfers fail on purpose')]


@pytest.fixture
def disk(tmp_path):
    with contextlib.closing(Disk(tmp_path / 'disk', 'btrfs', 200 * MIB)) as made:
        yield made


def fill(disk):
    """Each sync frees some space, and makes the mapped pages read-only again."""
    for size in MIB, 4096, 4096:
        with open(disk.path / 'filling', 'ab', buffering=0) as file, pytest.raises(OSError) as full:
            while True:
                file.write(bytes(size))
        assert full.value.errno == errno.ENOSPC
        disk.shell('sync -f "$0"')


def count_accepted(disk, program, offer, snapshot):
    """Offers mail before, while and after the disk is full, and stops the program on a full disk."""
    def run_out_of_space(name):
        if snapshot:
            disk.shell(f'btrfs subvolume snapshot "$0" "$0/{name}"')
        fill(disk)

    assert offer()
    run_out_of_space('first')
    results = []
    for _ in range(3):
        results.append(offer())
        program.check_running()
        fill(disk)
    assert not all(results)
    disk.shell('rm "$0/filling" && sync -f "$0"')
    wait_for(offer, 'mail is accepted again', every=0.5)
    run_out_of_space('second')
    program.check_running()
    program.stop()
    disk.shell('rm "$0/filling" && sync -f "$0"')
    program.start()
    return 2 + sum(results)


@pytest.mark.parametrize('snapshot', [False, True])
def test_existing_store(world, disk, snapshot):
    def offer():
        mta.messages('bob')  # Reading must always work.
        try:
            return bool(mta.send('ann', ['bob']))
        except CtlError:
            return False

    here = Place('london')
    mta = world.mta(here, site(here), store=disk.directory, prefix=disk.prefix).start()
    mta.kill()
    disk.shell('cd "$0" && cat store.db-shm >copy && mv copy store.db-shm')  # as an earlier release leaves it
    mta.start()
    assert 'C' in disk.shell('lsattr "$0/store.db-shm"').split()[0]
    assert 'C' not in disk.shell('lsattr "$0/store.db"').split()[0]
    assert count_accepted(disk, mta, offer, snapshot) == len(mta.messages('bob'))


def test_gateway_state(crossing, disk):
    def offer():
        return x.codes(letter(f'number {next(numbers)}'))[0].startswith('250')

    x, numbers = crossing(), itertools.count()
    x.gateway.configure({'state': str(disk.directory)})
    x.gateway.prefix = disk.prefix
    x.gateway.restart()
    assert count_accepted(disk, x.gateway, offer, snapshot=True) == len(x.mta.messages('ann'))
