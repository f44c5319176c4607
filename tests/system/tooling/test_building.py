# SPDX-License-Identifier: Apache-2.0
"""A user's build is as docs/reference/building.md says, and the RPM spec agrees with it and with the Debian
packages. tools/prove-fresh compiles and installs what is only configured or read here."""
import json
import os
import pathlib
import re
import shutil
import subprocess

from harness.mta import HANGS

ROOT = pathlib.Path(__file__).resolve().parents[3]
MESON, SPEC, MANUAL = ((ROOT / name).read_text()
                       for name in ('meson.build', 'dist/rpm/x400d.spec', 'docs/reference/building.md'))
LIBRARIES = {name: least for name, least
             in re.findall(r"dependency\('([^']+)'(?:, version: '>= ([\d.]+)')?", MESON) if name != 'threads'}


def set_up_without_libraries(tmp_path, *options):
    """Meson finds neither libpq nor GMime."""
    finder, machine = tmp_path / 'pkg-config', tmp_path / 'machine.ini'
    finder.write_text('#!/bin/sh\ncase "$*" in *libpq* | *gmime*) exit 1 ;; esac\n'
                      f'exec {shutil.which("pkg-config")} "$@"\n')
    finder.chmod(0o755)
    machine.write_text("[binaries]\ncmake = 'false'\n")
    return subprocess.run(['meson', 'setup', f'--native-file={machine}', *options, tmp_path / 'build', ROOT],
                          env={**os.environ, 'PKG_CONFIG': str(finder)}, capture_output=True, text=True,
                          timeout=HANGS, check=False)


def test_parts_that_are_left_out_are_named_and_not_installed(tmp_path):
    done = set_up_without_libraries(tmp_path, '-Daftn-gateway=disabled', '-Dpage=disabled')
    assert done.returncode == 0, done.stdout
    assert re.findall(r'LEFT OUT: (needs \w+|\S+)', done.stdout)[:4] == [
        'needs libpq', 'needs GMime', '-Daftn-gateway=disabled', '-Dpage=disabled']
    installed = json.loads((tmp_path / 'build/meson-info/intro-installed.json').read_text()).values()
    assert '/usr/local/sbin/x400d' in installed
    optional = [path for path in installed if re.search('x400gw|aftn|postgresql|/page|demo/mail', path)]
    assert optional == ['/usr/local/share/x400d/backup/postgresql.bash']  # x400-backup loads all its modules.
    commands = (tmp_path / 'build/compile_commands.json').read_text()
    assert '-Werror' not in commands and '"output": "tests/' not in commands


def test_a_part_that_is_insisted_on_stops_the_setup(tmp_path):
    done = set_up_without_libraries(tmp_path, '-Dpostgresql=enabled')
    assert done.returncode != 0 and re.search('ERROR: .*libpq', done.stdout), done.stdout


def test_the_manual_has_the_least_version_of_each_library():
    assert len(LIBRARIES) > 10
    assert dict(re.findall(r'\| `([\w.-]+)` \| (?:([\d.]+)|any) \|', MANUAL)) == LIBRARIES


def test_the_spec_has_this_version_these_libraries_and_the_packages_of_debian():
    assert re.search(r'^Version: +(.*)', SPEC, re.M)[1] == re.search(r"  version: '(.*)'", MESON)[1]
    assert dict(re.findall(r'pkgconfig\((.*)\)(?: >= (.*))?', SPEC), cmocka='') == LIBRARIES
    named = re.findall(r'^%files (-n )?(.*)', SPEC, re.M)
    packages = {'x400d', *(name if is_whole else f'x400d-{name}' for is_whole, name in named)}
    assert packages == set(re.findall(r'^Package: (.*)', (ROOT / 'debian/control').read_text(), re.M))


def test_the_release_notes_begin_with_this_version_and_are_in_every_rpm():
    heading = re.search(r"  version: '(.*)'", MESON)[1].replace('~dev', ' (in development)')
    assert re.search(r'^## (.*)', (ROOT / 'NEWS.md').read_text(), re.M)[1] == heading
    file_lists = SPEC.split('\n%files')[1:]
    assert file_lists and all(re.search(r'^%doc \S*NEWS.md$', files, re.M) for files in file_lists)
