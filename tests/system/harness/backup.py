# SPDX-License-Identifier: Apache-2.0
"""Runs x400-backup with the programs of the build."""
import contextlib
import os
import shutil
import sqlite3
import subprocess

from .api import Api
from .drop import Drop
from .mta import BUILD, HANGS

PATH = ':'.join([*map(str, BUILD.glob('src/prog/*')), os.environ['PATH']])


def backup(mta, *words, status=0, path=PATH, prefix=()):
    done = subprocess.run([*prefix, BUILD / 'dist/x400-backup', '-c', mta.config, *words], timeout=HANGS,
                          env={**os.environ, 'PATH': path, 'TMPDIR': str(mta.directory.parent)},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    assert done.returncode == status, done.stdout
    return done.stdout


def holding(mta, rule):
    return [one['text'] for one in Api(mta).get('/v1/attention')
            if one['rule'] == rule and one['level'] != 'solved']


def drop_beside(mta, address):
    """Its folders are outside that of the node files."""
    drop = Drop(mta, 'ann', {'bob': address})
    drop.folders = drop.folders.rename(mta.directory.parent / 'folders')
    drop.configure(folders=str(drop.folders))
    shutil.copy(drop.config, mta.directory / 'drop.yaml')
    return drop.once()


def path_with(directory, tool, script):
    """A PATH in which the tool is this shell script. $real is the real tool."""
    wrapper = directory / f'wrapped-{tool}' / tool
    wrapper.parent.mkdir(exist_ok=True)
    wrapper.write_text(f'#!/bin/sh\nreal={shutil.which(tool, path=PATH)}\n{script}\n')
    wrapper.chmod(0o755)
    return f'{wrapper.parent}:{PATH}'


def send_text(mta, user, text):
    (mta.directory / 'text.log').write_text(text)  # A backup skips files with this ending.
    mta.ctl('send', '--from', mta.place.user('ann'), '--to', mta.place.user(user),
            '--text-file', mta.directory / 'text.log')


def zero_page(database, name):
    """Destroys the first page of a table or index, as a bad sector would."""
    with contextlib.closing(sqlite3.connect(database)) as db:
        [[size]] = db.execute('PRAGMA page_size')
        [[page]] = db.execute('SELECT rootpage FROM sqlite_master WHERE name = ?', [name])
    with open(database, 'r+b') as file:
        file.seek((page - 1) * size)
        file.write(bytes(size))


def repack(archive, script):
    """Runs the script among the members of the archive, and corrects their checksums."""
    subprocess.run(f'mkdir parts; cd parts; tar -xf ../{archive.name}; {script}\nrm SHA256SUMS;'
                   f'sha256sum * >SHA256SUMS; tar -cf ../{archive.name} *; rm -r ../parts',
                   shell=True, cwd=archive.parent, check=True)


def stored_bytes(mta):
    """The contents of an SQLite store's files. A reader may create an empty log and its index."""
    return {path.name: path.read_bytes() for path in mta.store.iterdir()
            if path.is_file() and path.stat().st_size and path.name != 'store.db-shm'}
