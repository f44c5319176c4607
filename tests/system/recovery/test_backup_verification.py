# SPDX-License-Identifier: Apache-2.0
"""A backup counts only if it can be restored, and has or names every file of the configuration."""
import os
import shutil
import subprocess

import pytest

from harness.api import Api
from harness.backup import backup, drop_beside, holding, path_with, send_text, zero_page
from harness.mta import wait_for
from upgrade.clock import Calendar

DAMAGED = 4


def damage_table(store):
    zero_page(store / 'store.db', 'ms_counters')


def damage_index(store):
    zero_page(store / 'store.db', 'ms_entries_by_time')


def damage_message(store):
    (store / 'contents').write_bytes((store / 'contents').read_bytes().replace(b'pay 100', b'pay 900', 1))


@pytest.mark.parametrize('damage', [damage_table, damage_index, damage_message])
def test_backups_of_a_damaged_store_fail_and_the_good_one_stays(world, tmp_path, damage):
    mta, nightly = world.single(), tmp_path / 'nightly'
    send_text(mta, 'bob', 'pay 100 ' * 20_000)
    assert backup(mta, 'save', f'{nightly}/') == '' and not holding(mta, 'backup-failed')
    good = next(nightly.iterdir()).rename(nightly / 'site-20200101T000000Z.tar')
    counted = mta.ctl('status')['last-backup-ms']
    mta.stop()
    damage(mta.store)
    assert 'x400d failed verification' in backup(mta.start(), 'save', '--keep', '1', nightly, status=1)
    assert set(nightly.iterdir()) == {good, nightly / 'site.incomplete'}
    assert 'x400d failed verification' in holding(mta.restart(), 'backup-failed')[0]
    code, said, _ = mta.run('health')
    assert code == 2 and 'CRITICAL - The store is damaged.' in said and 'The last backup failed' not in said
    assert mta.ctl('status')['last-backup-ms'] == counted
    mta.stop()
    backup(mta, 'restore', nightly / 'site.incomplete', status=1)
    backup(mta, 'restore', good)
    assert len(mta.start().messages('bob')) == 1 and not list(tmp_path.glob('.x400-backup*'))
    assert not holding(mta, 'store-damaged')
    assert abs(mta.ctl('status')['last-backup-ms'] - counted) < 600_000


def test_x400ctl_does_not_replace_a_good_backup_with_a_damaged_database(world, tmp_path):
    mta, file = world.single(), tmp_path / 'store.tar'
    mta.ctl('backup', file)
    good, counted = file.read_bytes(), mta.ctl('status')['last-backup-ms']
    assert mta.tool('--verify', file)[0] == 0
    mta.stop()
    damage_index(mta.store)
    assert mta.tool('--compact')[0] == DAMAGED
    code, _, said = mta.start().run('backup', file)
    assert code == 1 and 'the store is damaged' in said and file.read_bytes() == good
    assert mta.run('backup', file, '--complete')[0] != 0
    assert holding(mta, 'backup-failed') and mta.ctl('status')['last-backup-ms'] == counted
    assert Api(mta).get('/v1/backup/state')['attempt']['damage']
    assert holding(mta, 'store-damaged')
    assert mta.tool('--verify', f'{file}.incomplete')[0] == DAMAGED
    mta.ctl('backup', tmp_path / 'rescue.tar', '--raw')
    assert holding(mta, 'backup-failed') and mta.ctl('status')['last-backup-ms'] == counted


def test_an_archive_that_the_disk_has_altered_does_not_count(world, tmp_path):
    mta, file = world.single(), tmp_path / 'site.tar'
    file.write_text('the last good one')
    bad_disk = path_with(tmp_path, 'sync', 'sed -i s/SQLite/SQLotl/ "$1"')
    assert 'check the disk' in backup(mta, 'save', file, status=1, path=bad_disk)
    assert file.read_text() == 'the last good one' and 'check the disk' in holding(mta, 'backup-failed')[0]
    backup(mta, 'save', file)
    assert not holding(mta, 'backup-failed') and not holding(mta.restart(), 'backup-failed')
    backup(mta, 'restore', file, 'files')
    backup(mta, 'save', tmp_path / 'not mounted/site.tar', status=1)
    assert 'cannot write to' in holding(mta, 'backup-failed')[0]
    assert mta.run('health')[1].splitlines()[1].count('The last backup') == 1
    assert not holding(mta, 'store-damaged')


@pytest.mark.parametrize('openssl', ['exec $real "$@"', 'echo half; exit 1'], ids=['works', 'fails'])
def test_the_checksums_cover_every_member_with_or_without_openssl(world, tmp_path, openssl):
    file, parts = tmp_path / 'site.tar', tmp_path / 'parts'
    backup(world.single(), 'save', file, path=path_with(tmp_path, 'openssl', openssl))
    subprocess.run(['tar', f'--one-top-level={parts.name}', '-xf', file], cwd=tmp_path, check=True)
    checked = subprocess.check_output(['sha256sum', '--strict', '-c', 'SHA256SUMS'], cwd=parts, text=True)
    assert {*checked.splitlines(), 'SHA256SUMS: OK'} == {f'{part.name}: OK' for part in parts.iterdir()}


def test_a_damaged_state_of_any_service_fails_the_backup(crossing, tmp_path):
    x, console = crossing(), tmp_path / 'console'
    drop = drop_beside(x.mta, x.x400('bob'))
    (drop.folders / '.work/followed/1').write_text('{"cut')
    console.mkdir()
    (console / 'state.json').write_text('{"cut')
    (x.mta.directory / 'admin.yaml').write_text(f'state: {console}')
    x.gateway.stop()
    shutil.copy(x.gateway.config, x.mta.directory / 'gateway.yaml')
    zero_page(x.gateway.state / 'state.db', 'kept_expiry')
    said = backup(x.mta, 'save', tmp_path / 'site.tar', status=1)
    assert all(name in said for name in ('followed/1', 'state.json', 'state.db is damaged'))
    assert x.mta.run('backup', tmp_path / 'store.tar')[0] == 0  # The store alone resolves nothing.
    [alert] = holding(x.mta, 'backup-failed')
    assert 'x400-admin failed verification, x400drop failed verification, x400gw could not be saved' in alert


@pytest.mark.parametrize('name', ['', 'site.tar'], ids=['directory', 'file'])
def test_a_backup_without_the_drop_folders_replaces_no_complete_one(world, tmp_path, name):
    mta, nightly = world.single(), tmp_path / 'nightly'
    drop = drop_beside(mta, mta.place.user('bob'))
    nightly.mkdir()
    backup(mta, 'save', nightly / name)
    good = next(nightly.iterdir()).rename(nightly / (name or 'site-20200101T000000Z.tar'))
    saved = good.read_bytes()
    shutil.rmtree(drop.folders)
    drop.folders.mkdir()  # like a mount point without its disk
    assert 'Check its mount' in backup(mta, 'save', '--keep', '1', nightly / name, status=1)
    assert good.read_bytes() == saved and 'x400drop could not be saved' in holding(mta, 'backup-failed')[0]
    assert 'lacks x400drop' in backup(mta, 'restore', next(nightly.glob('*.incomplete')), status=1)

    drop.folders.rmdir()
    (mta.directory / 'drop.yaml').unlink()
    backup(mta, 'save', nightly / name)
    assert not holding(mta, 'backup-failed')


def test_a_displaced_store_is_not_taken_for_a_passive_node(world, tmp_path):
    mta, file = world.single(), tmp_path / 'site.tar'
    moved = mta.store.rename(tmp_path / 'moved')
    mta.store.mkdir()
    assert 'check its mount' in backup(mta, 'save', '--if-active', file, status=1)
    moved.rename(mta.store)
    mta.stop()
    assert backup(mta, 'save', '--if-active', file) == '' and not file.exists()


def test_a_store_that_cannot_be_compacted_is_kept_in_the_incomplete_archive(world, tmp_path):
    mta = world.single()
    send_text(mta, 'bob', 'the only copy')
    failing = path_with(tmp_path, 'x400d', '[ "$3" = --compact-backup ] || exec $real "$@"; exit 4')
    assert 'x400d failed verification' in backup(mta, 'save', tmp_path / 'site.tar', status=1, path=failing)
    mta.stop()
    assert 'x400d: restored' in backup(mta, 'restore', tmp_path / 'site.tar.incomplete')
    assert len(mta.start().messages('bob')) == 1


def test_backups_dated_in_the_future_displace_no_others(world, tmp_path):
    mta, nightly = world.single(), tmp_path / 'nightly'
    nightly.mkdir()
    files = [nightly / f'site-{year}0101T000000Z.tar' for year in (2019, 2020, 2998, 2999)]
    for file in files:
        file.touch()
    assert backup(mta, 'save', '--keep', '2', nightly).count('dated in the future') == 2
    assert [file.exists() for file in files] == [False, True, True, True] and len(os.listdir(nightly)) == 4


def test_only_the_work_of_earlier_runs_is_removed(world, tmp_path):
    """Our clock is a day ahead of the file system's, so even a new directory looks old."""
    mta, calendar, stale = world.single(), Calendar(tmp_path / 'calendar'), tmp_path / '.x400-backup.killed'
    stale.mkdir()
    calendar.advance(86400)
    backup(mta, 'save', tmp_path / 'site.tar', prefix=calendar.prefix)
    assert not stale.exists()


def test_every_referenced_file_is_saved_or_named(world, tmp_path):
    mta, file, keys = world.single(), tmp_path / 'site.tar', tmp_path / 'keys'
    names = ['ldap.password', 'ldap-ca.pem', 'a "quoted" \\ name: #1']
    (keys / 'page').mkdir(parents=True)
    for name in names:
        (keys / name).write_text(name)
    (mta.directory / 'sync.yaml').write_text(f'password-file: {keys}/ldap.password\n')
    (mta.directory / 'sync-hr.yaml').write_text(f'{{trust-anchors: {keys}/ldap-ca.pem}}\n')
    (mta.directory / 'admin.yaml').write_text(f'key: {keys}/gone\npage: {keys}/page\nstate: {keys}/none')
    mta.ctl('set', mta.place.stack, f'passphrase-file={keys / names[2]}')
    gone, page = backup(mta, 'save', file).splitlines()
    assert f'{keys}/gone was not saved' in gone and f'{keys}/page was not saved' in page
    shutil.rmtree(keys)
    backup(mta, 'restore', file, 'files')
    assert [(keys / name).read_text() for name in names] == names

    (mta.directory / 'sync.yaml').write_text('password-file: [')
    assert 'sync.yaml' in backup(mta, 'save', file, status=1)
    wait_for(lambda: holding(mta, 'backup-failed'), 'the alert')


def test_certificate_links_come_back_as_links(world, tmp_path):
    """The layout is certbot's, which renews a certificate by changing the link in "live"."""
    mta, file, top = world.single(), tmp_path / 'site.tar', tmp_path / 'acme'
    ours, live = mta.directory / 'cert.pem', top / 'live/cert.pem'
    for name in 'archive', 'live':
        (top / name).mkdir(parents=True)
    (top / 'archive/1.pem').write_text('first')
    live.symlink_to('../archive/1.pem')
    ours.symlink_to(live)
    mta.config.symlink_to(mta.config.rename(tmp_path / 'managed.yaml'))
    backup(mta, 'save', file)
    mta.stop()
    shutil.rmtree(top)
    ours.unlink()
    mta.config.write_text(mta.config.read_text() + '\n# newer\n')
    backup(mta, 'restore', file)
    assert (ours.readlink(), os.readlink(live), ours.read_text()) == (live, '../archive/1.pem', 'first')
    assert mta.config.is_symlink() and 'newer' not in mta.config.read_text()

    (top / 'archive/2.pem').write_text('renewed')
    live.unlink()
    live.symlink_to('../archive/2.pem')
    backup(mta, 'restore', file)
    assert ours.read_text() == 'renewed'
    backup(mta, 'restore', file, 'files')
    assert live.is_symlink() and ours.read_text() == 'first'
