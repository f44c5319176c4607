# SPDX-License-Identifier: Apache-2.0
"""tools/run-tests lets no failure, crash or skip end in a good last line."""
import pathlib
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / 'tools'))

from testing import stages  # noqa: E402
from testing.lanes import Run  # noqa: E402
from testing.results import AllowedSkip, Result, Results, Verdict, read_allowed_skips  # noqa: E402

GOOD = Result('good', Verdict.PASSED)
ALLOWED = [AllowedSkip('net-*', 'needs IPv6', 'Some machines have none.')]


@pytest.fixture(autouse=True)
def own_logs(tmp_path, monkeypatch):
    monkeypatch.setattr(stages, 'LOGS', tmp_path)
    monkeypatch.setattr(stages.tempfile, 'tempdir', str(tmp_path))


def last_line(*results):
    judged = Results([GOOD, *results])
    judged.fail_what_has_not_run(ALLOWED)
    return judged.sum_up()[-1]


@pytest.mark.parametrize('verdict', [Verdict.SKIPPED, Verdict.LEFT])
@pytest.mark.parametrize('test, lack, failed', [('net-a', 'needs IPv6', 0), ('net-a', 'needs root', 1),
                                                ('other', 'needs IPv6', 1)])
def test_a_skip_fails_unless_the_list_names_test_and_lack(verdict, test, lack, failed):
    assert last_line(Result(test, verdict, lack)) == f'1 passed, {failed} failed'


@pytest.mark.parametrize('first, then, line', [
    (Verdict.LEFT, Verdict.PASSED, '2 passed, 0 failed'),
    (Verdict.FAILED, Verdict.PASSED, '1 passed, 1 failed'),
    (Verdict.PASSED, Verdict.SKIPPED, '1 passed, 1 failed')])
def test_a_test_passes_only_in_all_its_runs(first, then, line, tmp_path):
    Results([Result('twice', first)]).save(tmp_path / 'quick')
    results = Results([Result('twice', then)])
    results.load(tmp_path / 'quick')
    assert last_line(*results.by_test.values()) == line


def test_a_stage_that_crashes_or_runs_nothing_has_failed():
    for script in 'echo lint: a: passed; kill -SEGV $$', 'true':
        ran = stages.Checks('lint', ['sh', '-c', script]).run()
        assert Verdict.FAILED in [result.verdict for result in ran]


def test_a_failed_build_fails_the_run_and_stops_only_what_needs_it(capsys):
    build = stages.Build('build', ['sh', '-c', 'echo "[1/2] Compiling"; echo "a.c: error"; false'])
    unit, other = stages.Stage('unit', ['true']).needing(build), stages.Stage('other', ['true'])
    verdicts = {result.test: result.verdict for result in Run([[build], [unit, other]]).run()}
    assert verdicts == {'build': Verdict.FAILED, 'other': Verdict.PASSED}
    said = capsys.readouterr().out
    assert 'a.c: error' in said and 'Compiling' not in said


def test_each_function_of_a_cmocka_program_counts_and_so_does_its_crash():
    said = '[       OK ] a\nneeds root\n[  SKIPPED ] b\n[ RUN      ] c\n'
    test = {'name': 'x400d:unit / io', 'result': 'FAIL', 'stdout': said}
    found = list(stages.Meson('unit', 'build').read_program(test))
    assert [(result.test, result.verdict) for result in found] == [
        ('io: a', Verdict.PASSED), ('io: b', Verdict.SKIPPED), ('io', Verdict.FAILED)]
    assert found[1].detail == 'needs root'


def test_every_allowed_skip_has_a_reason():
    rows = read_allowed_skips(ROOT / 'tests/skips.tsv')
    assert rows and all(row.lack.startswith('needs ') and row.reason.endswith('.') for row in rows)
