# SPDX-License-Identifier: Apache-2.0
"""The verdict of tests/bench/ratchet.py on counts that differ from its record."""
import json
import pathlib
import subprocess
import sys

import pytest

BENCH = pathlib.Path(__file__).resolve().parents[2] / 'bench'
RECORD = json.loads((BENCH / 'ratchet.json').read_text())


def judged(part, **changes):
    """In a process of its own, because the benchmarks' modules have names that tests use too."""
    found = {**RECORD, part: {**RECORD[part], **changes}}
    code = f'import json, ratchet; print(json.dumps(ratchet.judge({found}, {RECORD})))'
    missed, lines = json.loads(subprocess.check_output([sys.executable, '-Bc', code], cwd=BENCH))
    return missed, '\n'.join(lines)


@pytest.mark.parametrize('factor, missed', [(0.5, []), (1.029, []), (1.031, ['start has grown by over 3%'])])
def test_only_growth_beyond_three_per_cent_fails(factor, missed):
    got, said = judged('instructions', start=int(RECORD['instructions']['start'] * factor))
    assert got == missed and 'toolchain' not in said


def test_another_library_is_named():
    assert 'sqlite3: 9.9 here' in judged('toolchain', sqlite3='9.9')[1]
