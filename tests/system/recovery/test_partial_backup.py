# SPDX-License-Identifier: Apache-2.0
"""Backups of chosen parts, and their copy to a standby host. tests/complete_site runs the timer."""
import concurrent.futures
import os
import pathlib
import shutil
import subprocess
import tarfile

import pytest

from harness.backup import backup, drop_beside, holding, path_with
from harness.drop import ORDER, SAFE, edifact
from harness.mta import wait_for


def members(file):
    with tarfile.open(file) as archive:
        return set(archive.getnames()) - {'site', 'stamp', 'enabled', 'links', 'SHA256SUMS'}


def files_in(folder):
    """The backups themselves write the files that are left out."""
    return {path.relative_to(folder): (path.stat().st_mode, path.is_file() and path.read_bytes())
            for path in folder.rglob('*') if path.name not in ('backups.txt', 'backup', 'restored')}


@pytest.fixture
def mta(world):
    return world.single()


@pytest.fixture
def drop(mta):
    return drop_beside(mta, mta.place.user('ann'))


def test_a_part_in_place_of_the_file_is_a_warning(mta, drop, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert 'saving a full backup to ./x400drop' in backup(mta, 'save', 'x400drop')
    assert 'x400d.backup' in members('x400drop')
    assert backup(mta, 'save', './x400drop') == ''


def test_a_partial_backup_neither_counts_nor_displaces_a_full_one(mta, drop, tmp_path):
    nightly, file = tmp_path / 'nightly', tmp_path / 'site.tar'
    backup(mta, 'save', f'{nightly}/', 'all')
    full = next(nightly.iterdir()).rename(nightly / 'site-20200101T000000Z.tar')
    shutil.copy(full, file)
    counted = mta.ctl('status')['last-backup-ms']
    mta.ctl('backup', '-', '--failed', 'last night')

    assert backup(mta, 'save', nightly, 'services') == ''
    old = next(nightly.glob('partial-*')).rename(nightly / 'partial-20200101T000000Z.tar')
    assert members(old) == {'partial', 'x400drop.tar'}
    backup(mta, 'save', '--keep', '1', nightly, 'x400d', 'files')
    [new] = set(nightly.iterdir()) - {full}
    assert members(new) == {'partial', 'x400d.backup', 'files.tar'}

    assert 'replaces only another partial' in backup(mta, 'save', file, 'services', status=1)
    reserved = nightly / 'site-20210101T000000Z.tar'
    assert 'reserved for full backups' in backup(mta, 'save', reserved, 'services', status=1)
    assert 'x400aftn is not set up' in backup(mta, 'save', new, 'x400aftn', status=1)
    assert 'specify a file before the part' in backup(mta, 'save', 'x400drop', 'files', status=1)
    assert file.read_bytes() == full.read_bytes()
    assert mta.ctl('status')['last-backup-ms'] == counted and holding(mta, 'backup-failed') == ['last night']

    backup(mta, 'save', '--keep', '1', nightly)
    assert new.exists() and not full.exists()


def test_the_services_are_restored_without_the_store(mta, drop, tmp_path):
    file = tmp_path / 'services.tar'
    drop.configure(**SAFE)
    drop.put('bob', 'order', edifact(1))
    assert drop.once().once().take('bob')
    assert all(drop.names(f'bob/{history}') for history in ('status', 'sent', 'received'))
    backup(mta, 'save', file, 'files', 'services')
    with tarfile.open(file) as archive, tarfile.open(fileobj=archive.extractfile('x400drop.tar')) as state:
        assert len(state.getnames()) == len(set(state.getnames()))
        assert all('mtime' in member.pax_headers for member in state if member.isfile())
    saved = files_in(drop.folders)
    shutil.rmtree(drop.folders)
    (mta.directory / 'drop.yaml').unlink()

    assert 'does not contain x400d' in backup(mta, 'restore', file, 'x400d', status=1)
    said = backup(mta, 'restore', file, 'services')
    assert 'contains: files x400drop' in said and 'x400drop: restored' in said
    assert files_in(drop.folders) == saved and (mta.directory / 'drop.yaml').exists()


def test_drop_folders_are_paused_for_their_records_but_not_for_their_history(mta, drop, tmp_path):
    log = tmp_path / 'pauses'
    watched = path_with(tmp_path, 'tar', f'''case $* in */x400drop.tar*)
        flock -sn {drop.folders}/.work true; echo $? >>{log} ;; esac; exec $real "$@"''')
    backup(mta, 'save', tmp_path / 'services.tar', 'services', path=watched)
    assert log.read_text().split() == ['1', '0', '0']  # the records, the history, and reading both back


def test_the_free_space_must_hold_the_headers_of_many_small_files(mta, drop, tmp_path):
    file, nearly_full = tmp_path / 'services.tar', path_with(tmp_path, 'df', f'echo {260 * 1024}')
    backup(mta, 'save', file, 'services', path=nearly_full)
    for number in range(2000):
        (drop.folders / f'.work/seen/{number}').touch()
    assert 'MiB of free space' in backup(mta, 'save', file, 'services', status=1, path=nearly_full)


def test_a_damaged_state_does_not_replace_a_good_partial_backup(mta, drop, tmp_path):
    file = tmp_path / 'services.tar'
    backup(mta, 'save', file, 'services')
    good = file.read_bytes()
    (drop.folders / '.work/followed/1').write_text('{')
    assert 'x400drop failed verification' in backup(mta, 'save', file, 'services', status=1)
    assert file.read_bytes() == good and not holding(mta, 'backup-failed')


class Standby:
    """Its ssh runs the command here, with the paths moved below a directory of the standby's own."""

    def __init__(self, mta, directory):
        self.mta, self.directory, self.root = mta, directory, directory / 'standby'
        self.backups = self.root / 'backups'
        path_with(directory, 'systemctl', f'test -e {directory}/active')
        self.set_line('cat')

    def set_line(self, program, **wrapped_tools):
        self.path = path_with(self.directory, 'ssh', f'''for command; do :; done
            command=$(echo "$command" | sed 's,{self.directory},{self.root},g')
            {program} | PATH={self.directory}/wrapped-systemctl:$PATH sh -c "$command"''')
        for tool, script in wrapped_tools.items():
            path_with(self.directory, tool, script)
            self.path = f'{self.directory}/wrapped-{tool}:{self.path}'

    def copy(self, *options, host='ex2', status=0):
        return backup(self.mta, 'copy', *options, host, self.directory / 'backups', status=status,
                      path=self.path, prefix=['env', f'RUNTIME_DIRECTORY={self.directory}/run'])


@pytest.fixture
def standby(mta, drop, tmp_path):
    return Standby(mta, tmp_path)


def test_only_a_whole_copy_replaces_the_previous_one(mta, drop, standby, tmp_path):
    (mta.directory / 'key.pem').write_text('secret')
    assert 'files x400drop' in standby.copy()
    copy = standby.backups / 'other-services.tar'
    settings = standby.root / mta.directory.relative_to(tmp_path)
    good = copy.read_bytes()
    assert good == (tmp_path / 'backups/services.tar').read_bytes() and copy.stat().st_mode & 0o77 == 0
    assert (settings / 'key.pem').read_text() == 'secret' and not (settings / mta.config.name).exists()

    drop.put('bob', 'order', ORDER)
    standby.set_line('head -c -10')
    assert 'the copy to ex2 failed' in standby.copy(status=1)
    standby.set_line('cat')
    (tmp_path / 'active').touch()
    assert 'it is not a standby' in standby.copy(status=1)
    assert copy.read_bytes() == good and list(standby.backups.iterdir()) == [copy]
    assert not holding(mta, 'standby-copy') and not holding(mta, 'backup-failed')


@pytest.mark.parametrize('rest', ['cat', 'head -c 1000'], ids=['completed', 'cut'])
def test_a_transfer_that_has_hung_leaves_a_later_copy_alone(mta, standby, tmp_path, rest):
    """The standby's end of a broken connection may live on for hours."""
    def copy(fill, status=0):
        (tmp_path / 'backups/site-20200101T000000Z.tar').write_bytes(fill)
        standby.copy('--full', status=status)

    (tmp_path / 'backups').mkdir()
    line, newer = tmp_path / 'line', os.urandom(500_000)
    os.mkfifo(line)
    standby.set_line(f'{{ head -c 1000; cat {line}; {rest}; }}')
    with concurrent.futures.ThreadPoolExecutor() as pool:
        hung = pool.submit(copy, os.urandom(500_000), status=1)
        with open(line, 'w'):
            wait_for(lambda: list(standby.backups.glob('*.new*')), 'the first transfer begins')
            (tmp_path / 'wrapped-ssh/ssh').unlink()  # It is still running.
            (tmp_path / 'backups/site-20200101T000000Z.tar').unlink()
            standby.set_line('cat')
            copy(newer)
        hung.result()
    assert [file.read_bytes() == newer for file in standby.backups.iterdir()] == [True]


def test_a_full_disk_leaves_the_keys_of_the_standby_whole(mta, standby, tmp_path):
    key = mta.directory / 'keys/key.pem'
    key_there = standby.root / key.relative_to(tmp_path)
    key.parent.mkdir(0o750)
    key.write_text('old')
    standby.copy()
    names = set(key_there.parents[1].iterdir())
    key.write_text('new')
    key.chmod(0o640)
    standby.set_line('cat', tar='case $* in *-xpf*) trap "" XFSZ; ulimit -f 0 ;; esac; exec $real "$@"')
    standby.copy(status=1)
    assert key_there.read_text() == 'old'
    standby.set_line('cat')
    standby.copy()
    assert key_there.read_text() == 'new' and set(key_there.parents[1].iterdir()) == names
    for here, there in zip([key, *key.parents[:2]], [key_there, *key_there.parents[:2]]):
        assert here.stat().st_mode == there.stat().st_mode


def test_the_standby_gets_the_files_behind_links(mta, standby, tmp_path):
    here, there = mta.directory, standby.root / mta.directory.relative_to(tmp_path)
    renewed, own = tmp_path / 'renewed', standby.root / 'own.pem'
    renewed.mkdir()
    there.mkdir(parents=True)
    for name, target in ('tls', renewed), ('mta.pem', renewed / 'mta.pem'), ('dangling', tmp_path / 'none'):
        (here / name).symlink_to(target)
        (there / name).symlink_to(standby.root / 'missing')  # as a plain tar leaves it
    for text in 'old', 'new':
        (renewed / 'mta.pem').write_text(text)
        standby.copy()
        assert (there / 'mta.pem').read_text() == (there / 'tls/mta.pem').read_text() == text

    # After a switch, the other host is the one whose certificate is renewed.
    own.write_text('newest')
    (there / 'mta.pem').unlink()
    (there / 'mta.pem').symlink_to(own)
    standby.copy()
    assert (there / 'mta.pem').is_symlink() and own.read_text() == 'newest'
    os.utime(own, (0, 0))
    standby.copy()
    assert (there / 'mta.pem').read_text() == 'new' and own.read_text() == 'newest'


def test_the_node_file_of_a_retired_service_is_renamed_on_the_standby(mta, standby, tmp_path):
    there = standby.root / mta.directory.relative_to(tmp_path)
    there.mkdir(parents=True)
    for name in 'aftn-G2.yaml', 'inquiry.yaml', mta.config.name:
        (there / name).touch()
    standby.copy()
    assert [path.name for path in there.glob('*.retired')] == ['aftn-G2.yaml.retired']
    assert (there / 'drop.yaml').exists()


def test_a_restore_that_begins_during_a_copy_does_not_reach_the_standby(mta, standby):
    """Its marker would keep x400d from starting at a takeover."""
    marker = mta.directory / 'unfinished-restore'
    standby.set_line(f'{{ touch {marker}; cat; }}')
    assert 'a restore is unfinished' in standby.copy(status=1) and not standby.backups.exists()
    marker.unlink()
    standby.set_line(f'{{ case $command in *zstd*) touch {marker} ;; esac; cat; }}')
    standby.copy()
    assert marker.exists() and not list(standby.root.rglob(marker.name))


def test_only_the_timer_starts_the_monitoring(mta, standby, tmp_path):
    def reports():
        return log.read_text().count('--copy-alarm')

    log = tmp_path / 'reports'
    log.touch()
    standby.set_line('cat', x400ctl=f'echo "$@" >>{log}; exec $real "$@"')
    standby.copy()
    (tmp_path / 'active').touch()
    standby.copy(status=1)
    assert reports() == 0
    standby.copy('--every', '5', host='', status=1)
    assert reports() == 1 and 'set OTHER' in log.read_text()


def test_a_copy_that_keeps_failing_has_its_own_alert(mta, standby, tmp_path):
    mta.ctl('backup', '-', '--copy-alarm', '1')
    (tmp_path / 'active').touch()
    standby.copy('--every', '5', status=1)
    [alert] = wait_for(lambda: holding(mta, 'standby-copy'), 'the alert')
    assert 'it is not a standby' in alert
    backup(mta, 'save', f'{tmp_path}/backups/')
    assert holding(mta.restart(), 'standby-copy') == [alert]
    (tmp_path / 'active').unlink()
    standby.copy('--every', '5')
    assert not holding(mta, 'standby-copy')


def test_the_timer_rests_four_times_as_long_as_a_copy_took(standby, tmp_path):
    def rest():
        with open('/proc/uptime') as uptime:
            return int((tmp_path / 'run/next-copy').read_text()) - float(uptime.read().split()[0])

    assert 'Copied' in standby.copy('--every', '60')
    assert standby.copy('--every', '60') == '' and 3000 < rest() <= 3600
    assert 'Copied' in standby.copy() and 'Copied' in standby.copy('--every', '60')
    module = pathlib.Path(__file__).parents[3] / 'dist/backup/copy.bash'
    script = f'. {module}; EVERY=5; for took in 0 60 200; do rest_after $took; alarm_after $took; done'
    assert subprocess.check_output(['bash', '-c', script], text=True).split() == [
        '300', '900s', '300', '1080s', '800', '3300s']


def test_the_newest_full_backup_is_copied(mta, standby, tmp_path):
    assert 'has no full backup' in standby.copy('--full', status=1) and holding(mta, 'backup-failed')
    backup(mta, 'save', f'{tmp_path}/backups/')
    [newest] = (tmp_path / 'backups').iterdir()
    for other in 'site-20200101T000000Z.tar', 'site-29990101T000000Z.tar':
        newest.with_name(other).write_text('older, or from a wrong clock')
    standby.copy('--full')
    assert (standby.backups / 'other-site.tar').read_bytes() == newest.read_bytes()
