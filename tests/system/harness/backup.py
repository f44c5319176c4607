# SPDX-License-Identifier: Apache-2.0
"""Runs x400-backup with the programs of the build."""
import os
import subprocess

from .api import Api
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
