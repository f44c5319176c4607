# SPDX-License-Identifier: Apache-2.0
"""A restore leaves mounted folders working and tokens revoked, and drop folders name what they lack."""
import os
import re
import shlex
import shutil

import pytest

from harness.backup import backup, drop_beside, path_with
from harness.drop import edifact


@pytest.fixture
def mta(world):
    return world.single()


@pytest.fixture
def drop(mta):
    return drop_beside(mta, mta.place.user('bob'))


@pytest.fixture
def file(tmp_path):
    return tmp_path / 'site.tar'


@pytest.mark.parametrize('parts', [(), ('x400drop',), ('files', 'services'), ('all',)], ids='+'.join)
def test_a_partners_folders_stay_the_same_directories(mta, drop, file, parts):
    """A mount, like an open descriptor, follows a directory that is moved."""
    def identities():
        return {path: (path.stat().st_ino, path.stat().st_mode) for path in folders}

    drop.put('bob', 'saved')
    folders = [drop.folders, drop.folders / 'bob', *(drop.folders / 'bob').iterdir()]
    saved = identities()
    backup(mta, 'save', file)
    mta.stop()
    drop.put('bob', 'later')
    if parts:
        (drop.folders / 'bob/in').chmod(0o500)
    said = backup(mta, 'restore', file, *parts)
    assert identities() == saved
    if parts:
        assert drop.names('bob/out') == [] and drop.names('bob/restored-out') == ['saved']
        assert os.path.exists(re.search('(.*/later): it had not been sent', said)[1])


def test_the_contents_of_a_folder_are_never_written_through_a_link(mta, drop, file, tmp_path):
    elsewhere = tmp_path / 'elsewhere'
    elsewhere.mkdir()
    (elsewhere / 'own').touch()
    (drop.folders / 'bob/failed/order').touch()
    backup(mta, 'save', file)
    shutil.rmtree(drop.folders / 'bob/failed')
    (drop.folders / 'bob/failed').symlink_to(elsewhere)
    backup(mta, 'restore', file, 'x400drop')
    assert os.listdir(elsewhere) == ['own'] and drop.names('bob/failed') == ['order']


@pytest.mark.needs('namespaces')
@pytest.mark.parametrize('parts, option', [((), 'nofail'), (('x400drop',), 'nofail'), ((), 'noauto')],
                         ids=['kept', 'replaced', 'mounted-by-hand'])
def test_a_bind_mount_of_a_deleted_folder_is_renewed(mta, drop, file, tmp_path, parts, option):
    target, fstab = tmp_path / 'sftp root', tmp_path / 'fstab'
    target.mkdir()
    fstab.write_text(f'{drop.folders}/bob {tmp_path}/sftp\\040root none bind,{option}\n')
    backup(mta, 'save', file)
    mta.stop()
    script = f'mount "$0"; rm -r {drop.folders}/bob; "$@"; echo order >"$0/out/order"'
    backup(mta, 'restore', file, *parts,
           prefix=['env', f'LIBMOUNT_FSTAB={fstab}', 'unshare', '-m', 'sh', '-ec', script, target])
    assert drop.names('bob/out') == ['order']


@pytest.mark.needs('namespaces')
@pytest.mark.parametrize('options, source', [('bind,noauto', 'bob'), ('bind', 'link/private')])
def test_a_restore_mounts_no_noauto_entry_and_follows_no_link(mta, drop, file, tmp_path, options, source):
    target, fstab = tmp_path / 'target', tmp_path / 'fstab'
    target.mkdir()
    (tmp_path / 'private/secret').mkdir(parents=True)
    fstab.write_text(f'{drop.folders}/{source} {target} none {options}\n')
    backup(mta, 'save', file)
    mta.stop()
    (drop.folders / 'link').symlink_to(tmp_path)
    os.lchown(drop.folders / 'link', 65534, 65534)
    script = '"$@"; test -z "$(ls "$0")"'
    backup(mta, 'restore', file,
           prefix=['env', f'LIBMOUNT_FSTAB={fstab}', 'unshare', '-m', 'sh', '-ec', script, target])


def test_every_name_is_listed_on_a_harmless_line(mta, drop, file):
    for name in b'f\xfcr', b'two\nlines', b'\x1b[2Jclear':
        drop.put('bob', os.fsdecode(name))
    backup(mta, 'save', file)
    shutil.rmtree(drop.folders)
    said = backup(mta, 'restore', file, 'x400drop', prefix=['env', 'LC_ALL=C.UTF-8'])
    assert re.findall('restored-out/(.*): set aside', said) == ['?[2Jclear', 'f\ufffdr', 'two?lines']


def test_a_search_that_finds_nothing_names_each_gap(mta, drop, file):
    def search(*criteria):
        status, said = drop.run('find', '--reference', '2', *criteria)
        assert status == 3
        return re.findall('no records from .* run: x400ctl (.*)', said)

    assert not search()
    backup(mta, 'save', file)
    drop.put('bob', 'order', edifact(2))
    assert drop.once().find('--reference', '2')
    backup(mta, 'restore', file, 'x400drop')
    [command] = search()
    assert len(mta.ctl(*shlex.split(command))['messages']) == 1
    assert not search('--until', '2020-01-01')

    # A copy of stopped folders, as for a planned switch, has no gap of its own.
    drop.once()
    backup(mta, 'save', file)
    backup(mta, 'restore', file, 'x400drop')
    drop.once()
    assert search() == [command]


def token_names(mta):
    return [token['name'] for token in mta.ctl('token', 'list')]


def test_revoked_tokens_stay_revoked(mta, file, tmp_path):
    for name in 'leaked', 'good':
        mta.ctl('token', 'create', name, 'ann')
    backup(mta, 'save', file)
    mta.ctl('token', 'revoke', 'leaked')
    mta.stop()
    # The first restore is killed when it has set the store aside.
    killing = path_with(tmp_path, 'x400d', '[ "$3" != --restore ] || kill -KILL 0; exec $real "$@"')
    backup(mta, 'restore', file, status=-9, path=killing, prefix=['setsid'])
    assert 'token' not in backup(mta, 'restore', file).replace(str(tmp_path), '')
    assert token_names(mta.start()) == ['good']

    mta.stop()
    for aside in mta.store.glob('.before-restore*'):
        shutil.rmtree(aside)
    backup(mta, 'restore', file)
    assert token_names(mta.start()) == ['good']


def test_an_unreadable_store_does_not_prevent_the_restore(mta, file):
    mta.ctl('token', 'create', 'good', 'ann')
    backup(mta, 'save', file)
    mta.stop()
    (mta.store / 'store.db').write_text('ruined')
    assert 'may be valid again' in backup(mta, 'restore', file)
    assert token_names(mta.start()) == ['good']


def test_the_environment_of_tar_does_not_divert_a_backup(mta, file, tmp_path):
    tape = tmp_path / 'tape'
    backup(mta, 'save', '-', prefix=['env', f'TAPE={tape}', 'sh', '-c', 'exec "$@" >"$0"', file])
    backup(mta, 'verify', file, prefix=['env', f'TAPE={tape}'])
    assert not tape.exists()


def test_a_file_is_locked_only_while_it_is_open_for_writing(mta, drop, file, tmp_path):
    """NFS requires that of an exclusive lock."""
    as_on_nfs = path_with(tmp_path, 'flock', '''for fd; do :; done
        [ ! -f /dev/fd/$fd ] || stat -c %A /proc/self/fd/$fd | grep -q w || exit 1; exec $real "$@"''')
    backup(mta, 'save', file, path=as_on_nfs)
