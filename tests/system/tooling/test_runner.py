# SPDX-License-Identifier: Apache-2.0
"""tools/run-tests lets no failure, crash or skip end in a good last line."""
import pathlib
import signal
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / 'tools'))

from testing import plans, stages  # noqa: E402
from testing.lanes import Run  # noqa: E402
from testing.results import AllowedSkip, Result, Results, Verdict, read_allowed_skips  # noqa: E402
from testing.tiers import Tiers  # noqa: E402

GOOD = Result('good', Verdict.PASSED)
ALLOWED = [AllowedSkip('net-*', 'needs IPv6', 'Some machines have none.')]


@pytest.fixture(autouse=True)
def own_logs(tmp_path, monkeypatch):
    monkeypatch.setattr(stages, 'LOGS', tmp_path)
    monkeypatch.setattr(stages.tempfile, 'tempdir', str(tmp_path))


def last_line(*results):
    judged = Results([GOOD, *results])
    judged.fail_unlisted_skips(ALLOWED)
    return judged.sum_up()[-1]


@pytest.mark.parametrize('test, lack, failed', [('net-a', 'needs IPv6', 0), ('net-a', 'needs root', 1),
                                                ('other', 'needs IPv6', 1)])
def test_a_skip_fails_unless_the_list_names_test_and_lack(test, lack, failed):
    assert last_line(Result(test, Verdict.SKIPPED, lack)) == f'1 passed, {failed} failed'


@pytest.mark.parametrize('first, then, line', [
    (Verdict.PASSED, Verdict.PASSED, '2 passed, 0 failed'),
    (Verdict.FAILED, Verdict.PASSED, '1 passed, 1 failed'),
    (Verdict.PASSED, Verdict.SKIPPED, '1 passed, 1 failed')])
def test_a_test_passes_only_in_all_its_runs(first, then, line):
    assert last_line(Result('twice', first), Result('twice', then)) == line


def test_a_stage_that_crashes_or_runs_nothing_has_failed():
    for script in 'echo lint: a: passed; kill -SEGV $$', 'true':
        ran = stages.Checks('lint', ['sh', '-c', script]).run()
        assert Verdict.FAILED in [result.verdict for result in ran]


def test_the_figures_of_full_forms_are_shown():
    figures = ['test_kill: takeovers: 0', 'test_upgrade[last release]: draining, s: 0.3 (bound: 30)']
    stage = stages.Pytest('bounds', [])
    stage.log.write_text('\n'.join(['tests/test_a.py::test_kill PASSED', *figures, '2 passed']))
    assert stage.notes() == figures


def test_a_failed_build_fails_the_run_and_stops_only_what_needs_it(capsys):
    build = stages.Build('build', ['sh', '-c', 'echo "[1/2] Compiling"; echo "a.c: error"; false'])
    unit, other = stages.Stage('unit', ['true']).needing(build), stages.Stage('other', ['true'])
    verdicts = {result.test: result.verdict for result in Run([[[build]], [[unit, other]]]).run()}
    assert verdicts == {'build': Verdict.FAILED, 'other': Verdict.PASSED}
    said = capsys.readouterr().out
    assert 'a.c: error' in said and 'Compiling' not in said


def test_each_function_of_a_cmocka_program_counts_and_so_does_its_crash():
    said = '[       OK ] a\nneeds root\n[  SKIPPED ] b\n[ RUN      ] c\n'
    test = {'name': 'x400d:unit / io', 'result': 'FAIL', 'stdout': said}
    found = list(stages.Meson('unit', 'build', plans.is_quick).read_program(test))
    assert [(result.test, result.verdict) for result in found] == [
        ('io: a', Verdict.PASSED), ('io: b', Verdict.SKIPPED), ('io', Verdict.FAILED)]
    assert found[1].detail == 'needs root'


@pytest.mark.parametrize('summary', ['1 test(s), listed below:', 'tests: 1 test(s), listed below:'])
def test_the_summary_of_a_cmocka_program_is_not_counted_as_a_test(summary):
    output = f'[  FAILED  ] a\n[  FAILED  ] {summary}\n[  FAILED  ] a\n'
    test = {'name': 'x400d:unit / io', 'result': 'FAIL', 'stdout': output}
    found = stages.Meson('unit', 'build', plans.is_quick).read_program(test)
    assert [result.test for result in found] == ['io: a']


def test_every_allowed_skip_has_a_reason():
    rows = read_allowed_skips(ROOT / 'tests/skips.tsv')
    assert rows and all(row.lack.startswith('needs ') and row.reason.endswith('.') for row in rows)


def test_a_test_that_no_stage_ran_has_failed():
    results = Results([GOOD, Result('program: case', Verdict.PASSED)])
    results.fail_missing(['good', 'program', 'forgotten'])
    assert results.sum_up() == ['FAILED forgotten (no stage ran it)', '2 passed, 1 failed']


@pytest.fixture
def tiers(tmp_path):
    table = tmp_path / 'tiers.txt'
    table.write_text('# comment\n\nrelease a/x.py::slow[1]\nquick a/x.py::slow\nci  a/*\n')
    return Tiers(table)


@pytest.mark.parametrize('test, tier', [('a/x.py::slow[1]', 'release'), ('a/x.py::slow[2]', 'quick'),
                                        ('a/x.py::slower', 'ci'), ('b/x.py::slow', None)])
def test_the_first_matching_row_gives_the_tier(tiers, test, tier):
    assert tiers.tier_of(test) == tier


def test_a_test_without_a_tier_and_a_row_without_a_test_are_errors(tiers):
    tests = ['a/x.py::slow[1]', 'a/x.py::slow[2]', 'a/y.py::other']
    assert list(tiers.errors(tests)) == []
    assert list(tiers.errors([*tests[1:], 'b/x.py::new'])) == [
        'b/x.py::new belongs to no tier. Add it to tests/tiers.txt.',
        'The row "release a/x.py::slow[1]" of tests/tiers.txt applies to no test.']


def test_a_single_stage_runs_with_everything_that_it_needs():
    plan = plans.release()
    phases = plan.phases_for(plan.named(['asan-coverage']))
    assert {stage.name for phase in phases for lane in phase for stage in lane} == {
        'build-optimised', 'build-asan', 'reset-coverage', 'asan-unit', 'asan-system', 'asan-coverage'}
    with pytest.raises(SystemExit, match='there is no stage "asa"'):
        plan.named(['asa'])


def test_a_stage_that_leaves_a_daemon_running_fails_and_the_daemon_is_killed():
    stage = stages.Stage('leaky', ['sh', '-c', 'setsid sleep 600 & echo $!'])
    assert not Results(stage.run()).is_good()
    pid = stage.said().split()[0]
    assert stage.notes() == [f'supervise: killed a process that was left running: {pid} sleep 600']
    assert not pathlib.Path('/proc', pid).exists()


def test_an_orphan_that_ends_by_itself_is_no_failure():
    assert Results(stages.Stage('tidy', ['sh', '-c', 'setsid sleep 0.2 &']).run()).is_good()


def test_a_terminated_stage_leaves_no_daemon():
    command = [stages.SUPERVISE, 'sh', '-c', 'setsid sleep 600 & echo $!; wait']
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as supervisor:
        pid = supervisor.stdout.readline().strip()
        supervisor.terminate()
    assert supervisor.returncode == 128 + signal.SIGTERM
    assert not pathlib.Path('/proc', pid).exists()


def test_an_interrupted_stage_fails_even_if_its_command_succeeds():
    command = [stages.SUPERVISE, 'sh', '-c', 'echo started; read line']
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as supervisor:
        supervisor.stdout.readline()
        supervisor.send_signal(signal.SIGINT)
        supervisor.communicate('go on\n')
    assert supervisor.returncode == 128 + signal.SIGINT
