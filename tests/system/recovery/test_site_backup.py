# SPDX-License-Identifier: Apache-2.0
"""x400-backup, and what the programs make of a restored MTA. test_user_guide.py runs it under systemd,
and tests/complete_site on a whole site."""
import contextlib
import fcntl
import os
import pathlib
import re
import shutil
import sqlite3
import subprocess
import tarfile
import tempfile
import time
import types

import pytest

from harness.aftn import Message
from harness.api import Api
from harness.backup import PATH, backup, drop_beside, holding
from harness.crossing import SENDER, letter
from harness.drop import ORDER
from harness.mta import wait_for
from upgrade.clock import Calendar

RESTORED, MAIL_LOST = 20940, 20590


def test_side_programs_list_what_the_mta_has_lost_and_repeat_nothing(crossing, tmp_path):
    x, file = crossing(), tmp_path / 'site.tar'
    mta, drop = x.mta, drop_beside(x.mta, x.x400('bob'))
    assert 'the gateway gate has no configuration file' in backup(mta, 'save', file)
    shutil.copy(x.gateway.config, mta.directory / 'gateway.yaml')
    connector = Api(mta).get('/v1/gateways')[0]['connector']
    x.post(letter('saved'), ['bob'], 'early@example.org')
    mta.ctl('connector', 'pause', connector)
    x.send(['carol'])
    assert backup(mta, 'save', file) == ''
    mta.ctl('connector', 'resume', connector)
    mta.wait_idle()
    [reply] = x.post(letter('lost'), ['bob'])
    mta.ctl('connector', 'pause', connector)
    drop.put('bob', 'order')
    assert drop.once().states('bob') == ['pending']

    assert f'process {x.gateway.process.pid}' in backup(mta, 'restore', file, status=1)
    x.gateway.stop()
    mta.stop()
    said = backup(mta, 'restore', file)
    assert 'x400gw: kept' in said and 'x400drop: kept' in said
    mta.start().ctl('connector', 'resume', connector)
    x.gateway.start()
    wait_for(lambda: SENDER in str(holding(mta, 'restored')), 'the gateway raises its alarm')
    lost = x.gateway.state / 'lost.txt'
    [line] = lost.read_text().splitlines()
    assert len(line.split()[1]) > 20 and line.split()[1] in reply
    assert drop.once().states('bob') == ['uncertain']
    assert (drop.folders / 'bob/failed/order').read_bytes() == ORDER
    mta.wait_idle()
    assert len(x.server.mails) == 1 and mta.run('health')[0] == 2
    assert Api(mta).get('/v1/status')['verdict']['connectors'] == {'all': 1, 'passing': 1}

    mta.ctl('events', 'ack', '--filter', 'acked:no')
    mta.restart()
    wait_for(lambda: holding(mta, 'restored'), 'the alarm returns, because the list is still there')
    assert len(mta.events(RESTORED)) == 1 and mta.events(MAIL_LOST)[-1]['fields']['count'] == 1

    lost.unlink()
    mta.run('backup', file)
    x.post(letter('lost later'), ['bob'], 'late@example.org')
    mta.stop()
    backup(mta, 'restore', file)
    mta.start()
    wait_for(lambda: 'late@example.org' in str(mta.events(MAIL_LOST)), 'the second list')
    assert SENDER not in lost.read_text()


def test_the_journal_names_what_a_restored_mta_lacks(circuit, tmp_path):
    x, file = circuit('ack'), tmp_path / 'store.tar'
    for text in 'SAVED', 'LOST':
        x.mta.run('backup', file)
        x.centre.send(Message(text))
        x.tester.messages()
    x.mta.stop()
    backup(x.mta, 'restore', file, prefix=x.calendar.prefix)
    x.mta.start()
    alarm = f'(1 listed in {x.gateway.state / "lost.txt"}): Entry'
    wait_for(lambda: alarm in str(holding(x.mta, 'restored')), 'the gateway raises its alarm')
    assert 'LOST' in x.mta.run('aftn', 'show', (x.gateway.state / 'lost.txt').read_text().split()[1])[1]


def test_a_lost_site_comes_back_although_its_restore_is_killed(world, tmp_path):
    mta, file, key = world.single(), tmp_path / 'site.tar', tmp_path / 'private keys/passphrase'
    drop = drop_beside(mta, mta.place.user('bob'))
    key.parent.mkdir(0o710)
    key.write_text('secret')
    (mta.directory / 'admin.yaml').write_text(f'passphrase-file: {key}\nstate: {tmp_path}/console')
    order = drop.put('bob', 'order')
    written = order.stat().st_mtime_ns
    backup(mta, 'save', file)
    mta.stop()
    for folder in mta.directory, drop.folders, key.parent:
        shutil.rmtree(folder)

    (tmp_path / 'bad').write_bytes(file.read_bytes().replace(b'secret', b'Secret'))
    assert 'damaged' in backup(mta, 'restore', tmp_path / 'bad', status=1) and not mta.config.exists()
    (tmp_path / 'sync').write_text('#!/bin/sh\n[ "$1" != -f ] || kill -KILL $PPID\n')
    (tmp_path / 'sync').chmod(0o755)
    backup(mta, 'restore', file, status=-9, path=f'{tmp_path}:{PATH}')
    assert mta.tool()[0] == 78
    assert 'x400drop: restored' in backup(mta, 'restore', file)
    assert key.read_text() == 'secret' and key.parent.stat().st_mode & 0o777 == 0o710
    assert (drop.folders / 'bob/restored-out/order').rename(order).stat().st_mtime_ns == written
    mta.start()
    drop.once()
    assert len(mta.messages('bob')) == 1

    mta.run('backup', file)
    mta.stop()
    os.truncate(file, 2000)
    assert 'the store and the files are unchanged' in backup(mta, 'restore', file, status=1)
    assert len(mta.start().messages('bob')) == 1


def test_a_refused_restore_takes_its_files_back(world, tmp_path):
    mta, file = world.single(), tmp_path / 'site.tar'
    backup(mta, 'save', file)
    mta.stop()
    subprocess.run('mkdir parts; cd parts; tar -xf ../site.tar; truncate -s 2000 x400d.backup; rm SHA256SUMS;'
                   'sha256sum * >SHA256SUMS; tar -cf ../site.tar *', shell=True, cwd=tmp_path, check=True)
    mta.config.write_text(newer := mta.config.read_text() + '\n# newer\n')
    mta.seed.unlink()
    assert 'are unchanged' in backup(mta, 'restore', file, status=1)
    assert mta.config.read_text() == newer and not mta.seed.exists()


def test_only_a_backup_holds_drop_folders_and_only_a_long_one_is_an_alarm(world, tmp_path):
    mta = world.single()
    drop = drop_beside(mta, mta.place.user('bob'))
    with open(drop.folders / '.work/backup', 'w') as held:
        fcntl.flock(held, fcntl.LOCK_EX)
        drop.put('bob', 'order')
        assert not drop.once().states('bob')
        os.utime(held.name, (0, 0))
        drop.run('--once')
        assert 'a backup has been running' in mta.run('health')[1]
    folder = os.open(drop.folders, os.O_RDONLY)
    fcntl.flock(folder, fcntl.LOCK_EX)
    backup(mta, 'save', tmp_path / 'site.tar')
    assert drop.once().states('bob')
    os.close(folder)


@pytest.mark.parametrize('node_file', ['drop.yaml', 'drop-two.yaml'])
def test_restored_drop_folders_repeat_nothing_unasked(world, tmp_path, node_file):
    mta, file = world.single(), tmp_path / 'site.tar'
    drop = drop_beside(mta, mta.place.user('bob'))
    (mta.directory / 'drop.yaml').rename(mta.directory / node_file)

    def invoice():
        mta.send(mta.place.user('bob'), [mta.place.user('ann')], 'invoice', 'pay\r\n')
        mta.wait_idle()

    invoice()
    drop.once().put('bob', 'waiting')
    mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
    drop.run('--once')
    assert drop.states('bob') == ['waiting']
    mta.ctl('set', mta.place.server, 'minimum-free-disk=')
    invoice()
    drop.put('bob', 'order')
    second = int(time.time())
    backup(mta, 'save', file)
    mta.stop()
    shutil.rmtree(drop.folders)
    wait_for(lambda: int(time.time()) > second, 'the next second')
    assert 'bob/restored-out/order: set aside' in backup(mta, 'restore', file)
    assert drop.names('bob/in') == drop.names('bob/out') == []
    mta.start()
    invoice()
    assert drop.once().states('bob') == ['uncertain'] and not mta.messages('bob')
    assert len(drop.take('bob')) == 1 and len(drop.names('bob/restored-in')) == 4
    for folder in 'bob/failed', 'bob/restored-in', 'bob/restored-out':
        drop.once()
        assert f'there are files in {folder}' in str(Api(mta).get('/v1/attention'))
        shutil.rmtree(drop.folders / folder)


def test_what_was_queued_at_the_backup_is_not_collected_twice(world, tmp_path):
    mta, file = world.single(), tmp_path / 'site.tar'
    drop = drop_beside(mta, mta.place.user('bob'))
    mta.send(mta.place.user('bob'), [mta.place.user('ann')], 'invoice', 'pay\r\n', '--deferred', '+1h')
    second = int(time.time())
    backup(mta, 'save', file)
    mta.stop()
    wait_for(lambda: int(time.time()) > second, 'the next second')
    assert 'will go to restored-in' in backup(mta, 'restore', file, 'all')
    calendar = Calendar(tmp_path / 'calendar')
    calendar.advance(3700)
    mta.prefix = calendar.prefix
    mta.start().wait_messages('ann', 1)
    assert not drop.once().names('bob/in') and len(drop.names('bob/restored-in')) == 2


def test_a_gateway_with_a_channel_of_files_on_a_machine_of_its_own(circuit, tmp_path):
    x, file = circuit('files'), tmp_path / 'gateway.tar'
    x.centre.send(Message('SAVED'))
    x.tester.messages()
    said = backup(x.mta, 'save', tmp_path / 'site.tar')
    assert 'the gateway G1 ' in said and f'run "x400-backup save" on {x.gate.address}\n' in said
    x.gateway.stop()

    there = types.SimpleNamespace(directory=tmp_path / 'etc', config=tmp_path / 'etc/node.yaml')
    there.directory.mkdir()
    assert 'no other program' in backup(there, 'save', file, status=1)
    folders = {key: tmp_path / 'spool' / key for key in ('files-in', 'files-out')}
    for key, folder in folders.items():
        folder.mkdir(parents=True)
        folder.chmod(0o2770)
        (folder / '1.aftn').write_text(key)
    x.gateway.config = there.directory / 'aftn.yaml'
    x.gateway.configure({key: str(folder) for key, folder in folders.items()})
    assert 'contains only: x400aftn' in backup(there, 'save', '--if-active', file)
    assert 'set aside' not in backup(there, 'restore', file, 'all')
    assert all(os.listdir(folder) == ['1.aftn'] for folder in folders.values())

    for folder in there.directory, x.gateway.state, tmp_path / 'spool':
        shutil.rmtree(folder)
    named = re.findall('(.*): set aside', backup(there, 'restore', file))
    assert [pathlib.Path(path).read_text() for path in named] == list(folders)
    assert [(os.listdir(f), f.stat().st_mode & 0o7777) for f in folders.values()] == [([], 0o2770)] * 2
    x.gateway.start()
    assert len(x.journal('text:SAVED')) == 1


@pytest.mark.needs('root')
def test_root_writes_a_state_only_where_its_owner_cannot_interfere(crossing, tmp_path):
    """The script calls sync after it has looked for links, and tar for each step of writing."""
    def shell(script):
        return subprocess.check_output(['sh', '-ec', script], cwd=top, text=True)

    def restore_with(tool, script, **expected):
        (tmp_path / tool).write_text(f'#!/bin/sh\n(cd {top}; {script})\nexec {shutil.which(tool)} "$@"\n')
        (tmp_path / tool).chmod(0o755)
        backup(x.mta, 'restore', file, 'x400gw', path=f'{tmp_path}:{top}:{PATH}', **expected)
        (tmp_path / tool).unlink()

    x, file = crossing(), tmp_path / 'site.tar'
    x.gateway.stop()
    with tempfile.TemporaryDirectory(dir='/tmp') as top:
        shell(f'chmod 755 .; mkdir -m 755 home roots; touch roots/own; cp {x.gateway.program} .;'
              f'mv {x.gateway.state} home; touch home/state/note; chown -R nobody: home/state;'
              'chgrp daemon home/state/note')
        x.gateway.configure({'state': f'{top}/home/state'})
        os.chmod(shutil.copy(x.gateway.config, x.mta.directory / 'gateway.yaml'), 0o644)
        backup(x.mta, 'save', file)
        owners = 'cd home/state; stat -c %U . state.db backups.txt note; stat -c %G note'
        restore_with('tar', 'case $2 in */home/state) stat -c %U:%a "$2" >>seen; esac')
        assert set(shell('cat seen').split()) == {'root:700'}
        assert shell(owners).split() == ['nobody'] * 4 + ['daemon']

        shell('chown nobody home')
        restore_with('sync', ':')
        assert shell(owners).split()[:4] == ['nobody'] * 4
        restore_with('sync', '[ -L home/state ] || { mv home/state old; ln -s ../roots home/state; }',
                     status=1)
        assert shell('ls -A roots; stat -c %U:%a roots').split() == ['own', 'root:755']


@pytest.mark.needs('root')
def test_files_come_back_to_their_place_and_through_no_link_of_a_user(world, tmp_path):
    mta, file = world.single(), tmp_path / 'site.tar'
    with tempfile.TemporaryDirectory(dir='/tmp') as name:
        top = pathlib.Path(name)
        subprocess.run('chmod 755 .; mkdir -p home/keys up roots;'
                       'echo x | tee note key secret home/own home/keys/k;'
                       'ln -s ../secret home/link; chown -hR nobody home', shell=True, cwd=top, check=True)
        mta.ctl('set', mta.place.stack, f'note={top}/note', f'passphrase-file={top}/up/../key')
        (mta.directory / 'admin.yaml').write_text(
            f'key: {top}/home/own\ncertificate: {top}/home/keys/k\nclient-ca: {top}/home/link\n')
        backup(mta, 'save', file)
        with tarfile.open(file) as site, tarfile.open(fileobj=site.extractfile('files.tar')) as files:
            assert f'.{top}/key' in files.getnames() and f'.{top}/note' not in files.getnames()
        subprocess.run('rm -r key up home/*; ln -s ../roots home/keys', shell=True, cwd=top, check=True)
        assert backup(mta, 'restore', file, 'files', status=1).count('NOT restored') == 2
        assert (top / 'up/../key').exists() and (top / 'home/own').owner() == 'nobody'
        assert not os.listdir(top / 'roots') and not (top / 'home/link').exists()


@pytest.mark.needs('namespaces')
def test_a_state_is_known_by_its_folder_and_not_by_its_name(world, tmp_path):
    mta, file = world.single(), tmp_path / 'site.tar'
    drop = drop_beside(mta, mta.place.user('bob'))
    backup(mta, 'save', file)
    for mount, status in ('mount -t tmpfs none $0', 0), (':', 1):
        command = ['unshare', '-m', 'sh', '-ec', f'{mount}; exec 3>$0/open; echo; read x', drop.folders]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
            assert other.stdout.readline()
            backup(mta, 'restore', file, 'x400drop', status=status)
    drop.folders.symlink_to(drop.folders.rename(tmp_path / 'moved'))
    os.lchown(drop.folders, 65534, -1)
    assert 'is not owned by root' in backup(mta, 'restore', file, 'x400drop', status=1)


def test_an_old_backup_is_a_warning_until_a_whole_one_is_made(world, tmp_path):
    mta, folder = world.single(), tmp_path / 'nightly'
    assert not holding(mta, 'backup')
    backup(mta, 'save', f'{folder}/')
    old = next(folder.iterdir()).rename(folder / 'site-20200101T000000Z.tar')
    mta.stop()
    assert backup(mta, 'save', '--if-active', folder) == '' and list(folder.iterdir()) == [old]
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db, db:
        db.execute("UPDATE notes SET json = json_set(CAST(json AS TEXT), '$.time-ms', ?)"
                   " WHERE CAST(topic AS TEXT) = 'backup'", [int(time.time() - 4 * 86400) * 1000])
    mta.start()
    assert wait_for(lambda: holding(mta, 'backup'), 'the warning') == [
        'No full site backup has been taken for 4 days']
    assert mta.run('health')[0] == 1
    drop_beside(mta, mta.place.user('bob'))
    mta.run('backup', tmp_path / 'store.tar')
    assert holding(mta, 'backup')
    mta.restart()
    wait_for(lambda: holding(mta, 'backup'), 'the store alone does not count after a restart either')

    (mta.directory / 'aftn-two.yaml').write_text(f'state: {tmp_path}/none')
    assert 'x400aftn@two could not be saved' in backup(mta, 'save', '--keep', '1', folder, status=1)
    assert old.exists() and holding(mta, 'backup')
    (mta.directory / 'aftn-two.yaml').unlink()
    (tmp_path / 'second/.work').mkdir(parents=True)
    (mta.directory / 'drop-two.yaml').write_text(f'mailbox: bob\nfolders: {tmp_path}/second')
    backup(mta, 'save', '--keep', '1', folder)
    assert not old.exists() and not holding(mta, 'backup')
    assert [file.stat().st_mode & 0o777 for file in folder.glob('*.tar')] == [0o600]
    with tarfile.open(next(folder.glob('*.tar'))) as site:
        assert 'x400drop@two.tar' in site.getnames()


def test_the_first_status_knows_of_backup_and_restore(world, tmp_path):
    mta, file = world.single(), tmp_path / 'store.tar'

    def first_status():
        mta.spawn()
        return wait_for(mta.answers, 'the first answer')

    assert 'none recorded' in mta.run('--brief', 'status')[1]
    mta.ctl('backup', file)
    made = wait_for(lambda: Api(mta).get('/v1/backup/state').get('last'), 'its record')['time-ms']
    assert mta.ctl('status')['last-backup-ms'] == made
    mta.stop()
    assert first_status()['last-backup-ms'] == made
    mta.stop()
    backup(mta, 'restore', file)
    assert first_status()['verdict']['level'] != 'ok'
    wait_for(lambda: holding(mta, 'restored'), 'the alarm')
