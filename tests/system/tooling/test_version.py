# SPDX-License-Identifier: Apache-2.0
"""--version names the commit of a development version, and never the commit of another project."""
import pathlib
import shutil
import subprocess

import pytest

from harness.mta import BUILD

ROOT = pathlib.Path(__file__).resolve().parents[3]


def output(*command):
    return subprocess.check_output(command, text=True, stderr=subprocess.STDOUT)


def script_in(tree):
    (tree / 'tools').mkdir(parents=True)
    return shutil.copy(ROOT / 'tools/source-commit', tree / 'tools')


@pytest.mark.parametrize('version, commit, printed', [('1.2.0~dev', '0123abcd', '1.2.0~dev+g0123abcd'),
                                                      ('1.2.0~dev', '', '1.2.0~dev'),
                                                      ('1.2.0', '0123abcd', '1.2.0')])
def test_the_output_is_one_line_of_two_words(tmp_path, version, commit, printed):
    source = (ROOT / 'src/base/version.c.in').read_text().replace('@VCS_TAG@', commit)
    (tmp_path / 'main.c').write_text(source + 'int main(void) { version_print("x400d"); }\n')
    output('cc', '-I', ROOT / 'src', f'-DX400D_VERSION="{version}"', '-o', tmp_path / 'main',
           tmp_path / 'main.c')
    assert output(tmp_path / 'main') == f'x400d {printed}\n'


def test_a_tree_without_history_has_no_commit(tmp_path):
    assert output(script_in(tmp_path)) == ''


@pytest.mark.needs('git')
def test_a_copy_keeps_the_saved_commit_and_ignores_an_enclosing_repository(tmp_path):
    git = ('git', '-C', tmp_path, '-c', 'user.name=test', '-c', 'user.email=test@example.org')
    commit = (*git, 'commit', '--allow-empty', '--no-gpg-sign', '--message', 'test')
    checkout, copy = script_in(tmp_path), script_in(tmp_path / 'copy')
    output(*git, 'init')
    output(*commit)
    first = output(*git, 'rev-parse', 'HEAD')[:8] + '\n'
    assert (output(checkout), output(copy)) == (first, '')
    output(checkout, '--save', tmp_path / 'copy')
    output(*commit)
    assert output(copy) == first != output(checkout)


def test_a_new_commit_relinks_only_the_programs():
    relinked = [line.split()[1] for line in (BUILD / 'build.ninja').read_text().splitlines()
                if ': c_LINKER ' in line and 'libversion.a' in line]
    programs = [path.parent.name for path in ROOT.glob('src/prog/*/meson.build')]
    assert sorted(relinked) == sorted(f'src/prog/{name}/{name}:' for name in programs)
