# SPDX-License-Identifier: Apache-2.0
"""How tests/bench/ratchet.py compares the instruction counts of two builds."""
import json
import pathlib
import subprocess
import sys

import pytest

BENCH = pathlib.Path(__file__).resolve().parents[2] / 'bench'


def missed_bounds(allowed, factor):
    """In a process of its own, because the benchmarks' modules have names that tests use too."""
    code = (f'import json, ratchet; ratchet.ALLOWED_GROWTH = dict(start={allowed});'
            f'print(json.dumps(ratchet.judge(dict(start={1000 * factor}), dict(start=1000))[0]))')
    return json.loads(subprocess.check_output([sys.executable, '-Bc', code], cwd=BENCH))


@pytest.mark.parametrize('allowed, factor, missed', [
    (0.03, 0.5, []), (0.03, 1.029, []), (0.03, 1.031, ['start has grown by over 3%']),
    (-0.8, 0.19, []), (-0.8, 0.21, ['start no longer needs 80% less than in the last release'])])
def test_only_growth_or_the_loss_of_a_gain_fails(allowed, factor, missed):
    assert missed_bounds(allowed, factor) == missed


def configured_build(directory, compiler, level):
    directory.mkdir()
    (directory / 'cc').write_text(f'#!/bin/sh\necho {compiler}\n')
    (directory / 'cc').chmod(0o755)
    (directory / 'compile_commands.json').write_text(json.dumps([{'command': f'{directory}/cc -O{level}'}]))
    return directory


@pytest.mark.parametrize('compiler, level', [('gcc 14', '2'), ('gcc 12', 'g')])
def test_builds_with_different_compilers_are_not_compared(tmp_path, compiler, level):
    new = configured_build(tmp_path / 'new', 'gcc 12', '2')
    old = configured_build(tmp_path / 'old', compiler, level)
    done = subprocess.run([sys.executable, BENCH / 'run', 'ratchet', new, '--against', old],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert f'uses gcc 12 -O2, but {old} uses {compiler} -O{level}' in done.stderr
