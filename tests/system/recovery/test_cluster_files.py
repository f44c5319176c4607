# SPDX-License-Identifier: Apache-2.0
"""The files that are shipped for active/passive clusters, as far as they can be tested without a cluster."""
import contextlib
import re
import subprocess

import pytest

from harness.pacemaker import CONFIG, MOUNT_POINTS, ROOT, Disk

GUIDE = (ROOT / 'docs/guide/cluster.md').read_text()
LOCK = ROOT / 'pacemaker/lock-mount-point'


def test_guide_and_manual_match_the_shipped_files():
    manual = (ROOT / 'pacemaker/ocf/ocf_x400d_x400d.7').read_text()
    shipped = {file.name for file in CONFIG.glob('*.crm')}
    assert set(re.findall(r'\w+\.crm', GUIDE)) == set(re.findall(r'\w+\.crm', manual)) == shipped
    [excerpt] = re.findall(r'```crm\n(.*?)```', GUIDE, re.S)
    assert excerpt in (CONFIG / 'fencing.crm').read_text()
    locked = re.findall(r'/var/\S+', re.search(r'/lock-mount-point (.*?)```', GUIDE, re.S)[1])
    assert {*locked, '/var/spool/postfix'} == set(MOUNT_POINTS.values())


@pytest.mark.parametrize('argument, reason', [('relative', 'not an absolute path'),
                                              ('{}/file', 'not a directory')])
def test_bad_argument_locks_nothing(tmp_path, argument, reason):
    (tmp_path / 'file').touch()
    done = subprocess.run([LOCK, tmp_path / 'good', argument.format(tmp_path)], cwd=tmp_path,
                          capture_output=True, text=True, check=False)
    assert done.returncode == 1 and reason in done.stderr
    assert [path.name for path in tmp_path.iterdir()] == ['file']


def test_without_chattr_the_error_names_the_package(tmp_path):
    done = subprocess.run([LOCK, tmp_path / 'good'], env={'PATH': tmp_path}, capture_output=True, text=True)
    assert done.returncode == 1 and 'install the package e2fsprogs' in done.stderr


@pytest.mark.needs('pacemaker', 'namespaces')
def test_locked_mount_point_is_writable_only_while_mounted(tmp_path):
    script = """
        mount "$1" "$2"; cd "$2"
        install -d -m 2750 -o 4711 -g 4712 'the folders' 'the folders.local'
        echo order >'the folders/.buried'
        echo older >'the folders.local/kept'
        "$0" "$PWD/the folders/" "$PWD/new"
        "$0" "$PWD/the folders"
        grep order 'the folders.local/.buried'
        grep older 'the folders.local.~1~/kept'
        test "$(stat -c '%a %u %g' 'the folders')" = '2750 4711 4712'
        mkdir 'the folders/out' 2>&1 | grep 'not permitted'
        touch new/file 2>&1 | grep 'not permitted'

        mount -t tmpfs tmpfs 'the folders'
        "$0" "$PWD/the folders" 2>&1 | grep 'is mounted'
        mkdir 'the folders/out'"""
    with contextlib.closing(Disk(tmp_path / 'disk')) as disk:
        subprocess.run(['unshare', '-m', 'env', 'LC_ALL=C', 'sh', '-exc', script, LOCK, disk.device,
                        tmp_path], check=True)
