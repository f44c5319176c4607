# SPDX-License-Identifier: Apache-2.0
"""debian/rules runs the tests unless nocheck is set, and the workflow runs the commands of the README."""
import os
import pathlib
import re
import subprocess

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[3]


@pytest.mark.parametrize('options, runs_tests', [('', True), ('noopt', True), ('noopt nocheck', False)])
def test_the_package_builds_and_runs_tests_unless_nocheck_is_set(options, runs_tests):
    commands = subprocess.check_output(
        ['make', '--dry-run', '-f', 'debian/rules', 'override_dh_auto_configure', 'override_dh_auto_test'],
        cwd=ROOT, env={'PATH': os.environ['PATH'], 'DEB_BUILD_OPTIONS': options}, text=True)
    assert ('-Dtests=enabled' in commands) == runs_tests
    assert ('tools/run-tests package' in commands) == runs_tests


def test_the_package_declares_what_make_test_needs_and_nothing_more_for_its_tests():
    installed = set(re.search(r'^build="(.*?)"', (ROOT / 'tools/deps').read_text(), re.M | re.S)[1].split())
    field = re.search(r'^Build-Depends:\n((?: .*\n)+)', (ROOT / 'debian/control').read_text(), re.M)[1]
    declared = set(re.findall(r'^ ([^ ,]+)', field, re.M))
    for_tests = set(re.findall(r'^ (\S+) <!nocheck>', field, re.M))
    implied = {'build-essential', 'ninja-build', 'python3'}  # by Debian's policy, and by meson
    assert installed - implied <= declared
    assert for_tests and for_tests <= installed


def test_the_workflow_runs_the_first_commands_of_the_readme():
    block = re.search(r'^```sh\n(.*?)^```', (ROOT / 'README.md').read_text(), re.M | re.S)[1]
    commands = [line.partition('#')[0].strip() for line in block.splitlines()]
    workflow = (ROOT / '.github/workflows/readme.yml').read_text()
    assert re.findall(r"su newcomer -c '(.*)'", workflow) == commands
