# SPDX-License-Identifier: Apache-2.0
"""How tests/bench/ratchet.py compares the instruction counts of two builds."""
import json
import pathlib
import subprocess
import sys

import pytest

BENCH = pathlib.Path(__file__).resolve().parents[2] / 'bench'
JOBS = 'relay-1KiB', 'relay-1MiB', 'import', 'start'


def missed_bounds(new, old):
    """In a process of its own, because the benchmarks' modules have names that tests use too."""
    code = f'import json, ratchet; print(json.dumps(ratchet.judge({new}, {old})[0]))'
    return json.loads(subprocess.check_output([sys.executable, '-Bc', code], cwd=BENCH))


@pytest.mark.parametrize('factor, missed', [(0.5, []), (1.029, []), (1.031, ['start has grown by over 3%'])])
def test_only_growth_beyond_three_per_cent_fails(factor, missed):
    old = dict.fromkeys(JOBS, 1_000_000)
    assert missed_bounds({**old, 'start': int(old['start'] * factor)}, old) == missed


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
