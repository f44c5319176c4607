# SPDX-License-Identifier: Apache-2.0
"""The release check continues where it stopped, and saves a pass only for a stage that passed on its files.

The tests run the real tools/run-tests with the plan of small_plan.py, in a temporary git repository."""
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys

import pytest
from harness.mta import HANGS, wait_for
from testing import long_stages, plans

pytestmark = pytest.mark.needs('git')

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
LISTINGS = ['tiers', 'long-tests', 'full-forms']
REQUIRED = [*LISTINGS, 'unit', 'system', 'asan', 'coverage', 'lint']
EVERYTHING = ['build', *LISTINGS, 'unit', 'system', 'reset', 'asan', 'coverage', 'lint']
BEFORE_SYSTEM, FROM_SYSTEM = EVERYTHING[:5], EVERYTHING[5:]
FILES = {
    '.gitignore': '/build*/\n', 'source.c': 'int a;\n', 'tests/tiers.txt': 'quick tests/*\n',
    'tests/skips.tsv': '*\tneeds IPv6\tSome machines have none.\n', 'meson/compile_commands.json': '[]',
    'meson/meson-info/intro-targets.json': '[]', 'meson/meson-info/intro-tests.json': '[]',
    'tests/unit/test_unit.py': 'from other.test_imported import case\n',
    'tests/other/test_imported.py': 'from . import test_indirect\n',
    'tests/other/test_indirect.py': 'PAGE = ROOT / "docs/named.md"\n',
    'tests/system/test_system.py': '', 'tests/asan/test_asan.py': '', 'tests/system/helper.py': '',
    'docs/lint.md': '', 'docs/named.md': '', 'docs/unread.md': '',
    'meson.build': "project('x',\n  version: '1.0',\n)\n", 'alerts/old.c': 'int b;\n',
    'docs/internals/testing.md': f'{long_stages.HEADER}\n| --- |\n'
                                 '| alerts | `alerts/*.c` `meson.build` | `month` | a month |\n\nText'}
SCRIPTS = {
    'build': 'true',
    'tiers': 'printf "tests/a.py::%s\\n" unit system asan coverage lint month bounds',
    'long-tests': 'echo tests/a.py::month',
    'full-forms': 'echo tests/a.py::bounds',
    'reset': ': >../control/counts',
    'asan': 'echo counted >>../control/counts; echo PASSED asan',
    'coverage': 'grep -q counted ../control/counts && echo PASSED coverage',
    **{name: f'echo PASSED {name}' for name in ('unit', 'system', 'lint', 'month', 'bounds')},
    'sample': 'echo PASSED unit'}
# A stage that reports a pass and then hangs with a daemon. On Ctrl-C it cleans up, and exits with status 0.
HANGING = f'''echo PASSED system
setsid sleep {HANGS} & daemon=$!
trap 'kill $daemon; exit 0' INT
echo $daemon >../control/daemon.new && mv ../control/daemon.new ../control/daemon
wait'''
GIT = 'git -c user.name=test -c user.email=test@example.org -c commit.gpgSign=false'
EMPTY_COMMIT = f'{GIT} commit -q --allow-empty -m next'


class Outcome:
    def __init__(self, status, output, ran):
        self.status, self.output, self.ran = status, output, ran
        self.last_line = output.splitlines()[-1]


class Repository:
    def __init__(self, directory):
        self.tree, self.control = directory / 'tree', directory / 'control'
        self.env = {name: value for name, value in os.environ.items()
                    if not name.startswith(('X400D_', 'PYTEST_', 'GIT_'))}
        self.env['TMPDIR'] = str(directory)
        self.control.mkdir()
        self.repair()
        self.copy_tools()
        for name, text in FILES.items():
            (self.tree / name).parent.mkdir(parents=True, exist_ok=True)
            (self.tree / name).write_text(text)
        self.shell(f'git init -q && git add . && {GIT} commit -q -m first')
        self.commit('mkdir tests/upgrade && git rev-parse HEAD >tests/upgrade/last-release')

    def copy_tools(self):
        tools = self.tree / 'tools'
        shutil.copytree(ROOT / 'tools/testing', tools / 'testing')
        for file in ROOT / 'tools/run-tests', ROOT / 'tools/supervise', HERE / 'small_plan.py':
            shutil.copy(file, tools)
        (tools / 'testing/__init__.py').write_text('import small_plan\n')

    def shell(self, command):
        return subprocess.check_output(command, shell=True, cwd=self.tree, env=self.env, text=True).strip()

    def script(self, stage, text):
        (self.control / stage).write_text(text)

    def repair(self):
        for stage, text in SCRIPTS.items():
            self.script(stage, text)

    def saved(self, stage):
        [path] = self.tree.glob(f'build-results/*/{stage}.json')
        return path

    def commit(self, change):
        self.shell(f'{change} && git add . && {GIT} commit -q --allow-empty -m next')

    @contextlib.contextmanager
    def started(self, *arguments):
        (self.control / 'ran').write_text('')
        # A shell starts its background jobs with SIGINT ignored, and the runner would inherit that.
        command = ['env', '--default-signal=INT', sys.executable, 'tools/run-tests', *arguments]
        with subprocess.Popen(command, cwd=self.tree, env=self.env, text=True, start_new_session=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as runner:
            try:
                yield runner
            finally:
                runner.kill()

    def outcome(self, runner):
        output = runner.communicate(timeout=HANGS)[0]
        return Outcome(runner.returncode, output, (self.control / 'ran').read_text().split())

    def run(self, *arguments):
        with self.started(*arguments) as runner:
            return self.outcome(runner)

    def check(self, *arguments):
        return self.run('release', *arguments)

    def durations(self):
        """Returns the last, CPU and longest seconds of each stage that the list shows with a duration."""
        rows = [line.split() for line in self.check('list').output.splitlines()]
        return {row[0]: [60 * int(time[:-3]) + int(time[-2:]) for time in row[1:4]]
                for row in rows if ':' in row[1]}

    def wait_for_daemon(self):
        """Returns the directory in /proc of the daemon that HANGING starts."""
        wait_for((self.control / 'daemon').exists, 'the hanging stage')
        return pathlib.Path('/proc', (self.control / 'daemon').read_text().strip())


@pytest.fixture
def repository(tmp_path):
    return Repository(tmp_path)


def test_a_passed_check_is_not_repeated_until_the_product_changes(repository):
    first = repository.check()
    assert (first.status, first.ran) == (0, EVERYTHING), first.output
    assert first.output.splitlines()[-2:] == [
        '8 passed, 0 failed',
        f'Release check of {repository.shell("git rev-parse HEAD")[:9]}: PASSED. '
        f'Stages passed: {", ".join(REQUIRED)}; remaining: none. '
        'Long stages that no change calls for passed: none; remaining: month. '
        'Bounds (not part of the verdict) passed: none; remaining: bounds.']
    for arguments in [], ['status']:
        second = repository.check(*arguments)
        assert (second.status, second.ran, second.last_line) == (0, [], first.last_line)
    repository.commit('echo >>source.c')
    assert repository.check('status').status == 1
    assert repository.check().ran == EVERYTHING


@pytest.mark.parametrize('change, repeated', [
    ('true', []),
    ('echo >>docs/unread.md', LISTINGS),
    ('echo >>docs/lint.md', [*LISTINGS, 'lint']),
    ('echo >>tests/system/test_system.py', [*LISTINGS, 'system']),
    ('touch tests/system/test_new.py', [*LISTINGS, 'system']),
    ('git rm -q tests/system/test_system.py', [*LISTINGS, 'system']),
    ('echo >>tests/other/test_indirect.py', [*LISTINGS, 'unit']),
    ('echo >>docs/named.md', [*LISTINGS, 'unit']),
    ('echo >>tests/asan/test_asan.py', [*LISTINGS, 'asan', 'coverage']),
    ('echo >>tests/system/helper.py', REQUIRED),
    ('chmod +x source.c', REQUIRED),
    ('touch unknown-kind', REQUIRED)])
def test_a_change_discards_only_the_results_that_depend_on_it(repository, change, repeated):
    assert repository.check().status == 0
    repository.commit(change)
    resumed = repository.check()
    assert (resumed.status, [stage for stage in resumed.ran if stage in REQUIRED]) == (0, repeated)


def test_committed_results_are_refused(repository):
    assert repository.check('lint').status == 0
    repository.commit('git add -f build-results/*/lint.json')
    refused = repository.check()
    assert (refused.status, refused.ran) == (1, []) and 'must not be committed' in refused.output


def test_the_long_check_runs_the_rest_and_shares_the_results(repository):
    assert repository.run('long', 'status').status == 1
    long = repository.run('long')
    assert (long.status, long.ran) == (0, ['build', 'month', 'bounds']) and 'INCOMPLETE' in long.last_line
    done = repository.check()
    assert (done.status, done.ran) == (0, EVERYTHING) and 'calls for passed: month;' in done.last_line
    assert repository.check('sample').ran == ['sample']


@pytest.mark.parametrize('change, is_called_for', [
    ('echo >>alerts/old.c', True), ('git mv alerts/old.c moved.c', True), ('echo x >>meson.build', True),
    ('sed -i s/1.0/1.1/ meson.build', False), ('echo >>source.c', False)])
def test_the_verdict_needs_the_long_stages_that_the_changes_call_for(repository, change, is_called_for):
    repository.commit(change)
    partial = repository.check(*REQUIRED)
    assert (': INCOMPLETE.' if is_called_for else ': PASSED.') in partial.last_line
    rest = repository.check()
    assert (rest.status, rest.ran) == (0, ['build', 'month'] if is_called_for else [])
    assert ': PASSED.' in rest.last_line


def test_a_clone_without_the_last_release_cannot_pass(repository):
    repository.commit(f'echo {"1" * 40} >tests/upgrade/last-release')
    refused = repository.check()
    assert (refused.status, refused.ran) == (1, []) and 'full history' in refused.output


def test_the_list_ends_quietly_if_nobody_reads_it(repository):
    reader, writer = os.pipe()
    os.close(reader)
    done = subprocess.run([sys.executable, 'tools/run-tests', 'release', 'list'], cwd=repository.tree,
                          env=repository.env, stdout=writer, stderr=subprocess.PIPE, check=False)
    os.close(writer)
    assert (done.returncode, done.stderr) == (0, b'')


def test_the_real_table_names_existing_paths_and_reaches_the_long_stages(monkeypatch):
    monkeypatch.chdir(ROOT)
    plan, rules = plans.release(), long_stages.read_rules(plans.form_in_turn())
    patterns = [pattern for rule in rules for pattern in rule.patterns]
    assert [pattern for pattern in patterns if not any(ROOT.glob(pattern))] == []
    named = plan.named([stage for rule in rules for stage in rule.stages])
    waiting_for_their_turn = ('site-month', 'site-faults')
    assert [stage.name for stage in plan.long
            if stage not in named and not stage.name.startswith(waiting_for_their_turn)] == []


def test_a_failed_long_stage_fails_the_verdict_until_it_passes(repository):
    assert repository.check().status == 0
    repository.script('month', 'echo FAILED month')
    assert repository.run('long').status == 1
    failed = repository.check()
    assert (failed.status, failed.ran) == (1, []) and ': FAILED.' in failed.last_line
    repository.repair()
    assert ': PASSED.' in repository.run('long').last_line


def test_ctrl_c_is_not_a_pass_and_the_check_continues_there(repository):
    repository.script('system', HANGING)
    with repository.started('release') as runner:
        repository.wait_for_daemon()
        os.killpg(runner.pid, signal.SIGINT)
        interrupted = repository.outcome(runner)
    assert interrupted.status == 130
    assert 'INCOMPLETE.' in interrupted.last_line
    assert 'full-forms, unit; remaining: system, asan, coverage, lint.' in interrupted.last_line
    assert list(repository.durations()) == BEFORE_SYSTEM
    repository.repair()
    resumed = repository.check()
    assert (resumed.status, resumed.ran) == (0, ['build', *FROM_SYSTEM])


@pytest.mark.parametrize('ending', [signal.SIGKILL, signal.SIGTERM], ids=['SIGKILL', 'SIGTERM'])
def test_a_killed_check_leaves_no_process_and_continues_there(repository, ending):
    repository.script('system', HANGING)
    with repository.started('release') as runner:
        daemon = repository.wait_for_daemon()
        runner.send_signal(ending)
        assert repository.outcome(runner).status == -ending
    wait_for(lambda: not daemon.exists(), 'the end of the daemon')
    repository.repair()
    resumed = repository.check()
    assert (resumed.status, resumed.ran) == (0, ['build', *FROM_SYSTEM])


def test_a_stage_is_killed_at_its_deadline_and_the_others_run(repository):
    repository.script('system', HANGING)
    repository.script('short-deadline', '')
    late = repository.check()
    assert (late.status, late.ran) == (1, EVERYTHING)
    assert 'The stage was killed at its deadline of 0.05 minutes.' in late.output
    assert ': FAILED.' in late.last_line and 'remaining: system (failed).' in late.last_line
    assert not repository.wait_for_daemon().exists()


def test_separate_runs_add_up_and_build_only_what_they_need(repository):
    lint = repository.check('lint')
    assert (lint.status, lint.ran) == (0, ['lint']) and 'INCOMPLETE. Stages passed: lint;' in lint.last_line
    assert repository.check('unit', 'system', 'lint').ran == ['build', 'unit', 'system']
    last = repository.check(*LISTINGS, 'coverage', 'unit')
    assert (last.status, last.ran) == (0, [*LISTINGS, 'reset', 'asan', 'coverage'])
    assert ': PASSED.' in last.last_line and last.last_line.endswith('passed: none; remaining: bounds.')


@pytest.mark.parametrize('plan', [['release'], ['--no-save', 'release'], ['ci']], ids=' '.join)
def test_the_list_shows_the_durations_of_stages_and_builds_after_the_next_commit(repository, plan):
    assert repository.durations() == {}
    repository.script('unit', 'sleep 1; echo PASSED unit')
    assert repository.run(*plan, 'unit').status == 0
    assert repository.shell('git status --porcelain') == ''
    repository.shell(EMPTY_COMMIT)
    durations = repository.durations()
    last, cpu, longest = durations['unit']
    assert list(durations) == ['build', 'unit'] and cpu < last == longest


def test_the_list_shows_the_last_and_the_longest_run_and_ignores_a_damaged_line(repository):
    (repository.tree / 'build-results').mkdir()
    (repository.tree / 'build-results/durations.jsonl').write_text(
        '{"stage": "lint", "seconds": 7201, "cpu_seconds": 9000, "passed": true}\n{"stage": "un\n')
    repository.script('lint', 'false')
    assert repository.check('lint').status == 1
    last, cpu, longest = repository.durations()['lint']
    assert max(last, cpu) < longest == 7201
    listed = repository.check('list').output
    assert listed.count('the last run failed') == 1 and 'Line 2 of build-results/durations.jsonl' in listed


def test_a_duration_that_cannot_be_saved_does_not_fail_the_stage(repository):
    (repository.tree / 'build-results/durations.jsonl').mkdir(parents=True)
    done = repository.run('ci', 'lint')
    assert done.status == 0 and 'Cannot save the duration of lint' in done.output


def test_a_test_that_none_of_the_runs_has_run_fails_the_check(repository):
    repository.script('tiers', SCRIPTS['tiers'] + ' forgotten')
    assert repository.check(*REQUIRED[:-1]).status == 0
    last = repository.check('lint')
    assert last.status == 1 and ': FAILED.' in last.last_line
    assert 'FAILED tests/a.py::forgotten (no stage ran it)\n8 passed, 1 failed' in last.output
    unsaved = repository.run('--no-save', 'release')
    assert (unsaved.status, unsaved.last_line) == (1, '8 passed, 1 failed')


def test_a_test_that_no_stage_will_run_fails_the_check_before_the_long_stages(repository):
    repository.commit('echo >>alerts/old.c')
    repository.script('tiers', SCRIPTS['tiers'] + ' forgotten')
    done = repository.check(*REQUIRED)
    assert done.status == 1 and ': FAILED.' in done.last_line and 'remaining: month.' in done.last_line
    assert 'FAILED tests/a.py::forgotten (no stage ran it)\n8 passed, 1 failed' in done.output


@pytest.mark.parametrize('stage', ['month', 'bounds'])
def test_a_listed_test_that_its_long_stage_has_omitted_fails_the_check(repository, stage):
    repository.script(stage, 'echo PASSED another')
    assert repository.check().status == 0
    done = repository.run('long')
    assert done.status == 1 and f'FAILED tests/a.py::{stage} (no stage ran it)' in done.output


@pytest.mark.parametrize('lack, status, repeated', [('IPv6', 0, []), ('root', 1, ['lint'])])
def test_a_stage_with_an_unlisted_skip_remains(repository, lack, status, repeated):
    repository.script('lint', f'echo PASSED other; echo SKIPPED lint needs {lack}')
    assert repository.check().status == repository.check('status').status == status
    repository.repair()
    resumed = repository.check()
    assert (resumed.status, resumed.ran) == (0, repeated)


def test_failed_bounds_are_reported_but_do_not_change_the_verdict(repository):
    repository.script('bounds', 'echo PASSED bounds; echo FAILED system too slow')
    repository.check()
    done = repository.run('long')
    assert done.status == 0 and ': PASSED.' in done.last_line
    assert done.last_line.endswith('passed: none; remaining: bounds (failed).')
    assert '    FAILED tests/a.py::system (bounds)\n    1 passed, 1 failed\n\n9 passed, 0' in done.output
    named = repository.check('bounds')
    assert (named.status, named.ran) == (1, ['build', 'bounds'])


def test_coverage_is_never_measured_from_the_counts_of_an_earlier_run(repository):
    assert repository.check('asan').status == 0
    (repository.control / 'counts').unlink()
    resumed = repository.check('coverage')
    assert (resumed.status, resumed.ran) == (0, ['reset', 'asan', 'coverage'])


def test_a_failed_build_fails_the_run_and_its_stages_remain(repository):
    repository.script('build', 'false')
    broken = repository.check()
    assert broken.status == 1 and 'FAILED build (build)' in broken.output
    assert 'remaining: unit, system.' in broken.last_line


@pytest.mark.parametrize('stage', ['unit', 'build'])
def test_a_repeated_stage_loses_its_pass_if_it_or_its_build_fails(repository, stage):
    assert repository.check().status == 0
    repository.script(stage, 'false')
    assert repository.check('unit').status == 0
    assert repository.check('unit', '--again').status == 1
    repository.repair()
    assert repository.check().ran == ['build', 'unit']


def test_a_damaged_result_makes_the_stage_run_again(repository):
    assert repository.check('lint').status == 0
    saved = repository.saved('lint')
    whole = saved.read_bytes()
    for damaged in (b'', whole[:-9], b'\xff\0', b'[]', b'{"results": [], "listed_tests": []}',
                    whole.replace(b'PASSED', b'PAUSED')):
        saved.write_bytes(damaged)
        resumed = repository.check('lint')
        assert (resumed.status, resumed.ran) == (0, ['lint']) and 'lint.json is damaged' in resumed.output


@pytest.mark.parametrize('change, cause', [
    ('echo >>source.c', ' M source.c'), ('touch new.c', '?? new.c'), ('git rm -q source.c', 'D  source.c'),
    ('rm -rf .git', 'not a git repository')])
def test_only_the_release_check_refuses_a_tree_that_is_not_a_commit(repository, change, cause):
    repository.shell(change)
    refused = repository.check()
    assert (refused.status, refused.ran) == (1, []) and cause in refused.output
    for arguments in ['ci'], ['--no-save', 'release']:
        done = repository.run(*arguments)
        assert (done.status, done.last_line) == (0, '8 passed, 0 failed')
    assert not list(repository.tree.glob('build-results/*/*.json'))


@pytest.mark.parametrize('stage', ['build', 'unit'])
@pytest.mark.parametrize('change, cause', [
    ('echo >>source.c', ' M source.c'), ('touch new.c', '?? new.c'), (EMPTY_COMMIT, 'HEAD has moved'),
    ('echo >>source.c; git checkout -q source.c', 'source.c was written')],
    ids=['edit', 'new-file', 'commit', 'undone-edit'])
def test_a_change_during_a_stage_stops_the_check_and_saves_no_pass(repository, stage, change, cause):
    repository.script(stage, f'{change}; {SCRIPTS[stage]}')
    stopped = repository.check()
    assert (stopped.status, stopped.ran[-1]) == (1, stage) and cause in stopped.output
    assert not list(repository.tree.glob('build-results/*/unit.json'))


def test_the_temporary_files_of_tests_are_not_a_change(repository):
    repository.script('lint', 'mkdir -p web/test/tmpx; touch build/a web/test/tmpx/a.ts; echo PASSED lint')
    assert repository.check('lint').status == 0


def test_a_variable_that_shortens_tests_is_refused(repository):
    repository.env['X400D_SECONDS'] = '1'
    refused = repository.check()
    assert (refused.status, refused.ran) == (1, []) and 'X400D_SECONDS changes the tests' in refused.output


def test_a_second_check_in_the_same_directory_is_refused(repository):
    repository.script('system', HANGING)
    with repository.started('release'):
        daemon = repository.wait_for_daemon()
        second = repository.check('lint')
    assert second.status == 1 and 'another release check is running' in second.output
    wait_for(lambda: not daemon.exists(), 'the end of the daemon')


def test_the_real_plan_ends_with_the_bounds_and_has_one_file_for_each_stage():
    plan = plans.release()
    names = [stage.name for stage in plan.stages()]
    assert len(set(names)) == len(names)
    assert [stage.name for stage in plan.bounds] == names[-2:] == ['bounds-system', 'bounds-cluster']


def test_the_forms_of_the_site_take_turns_and_the_long_check_has_the_others(tmp_path, monkeypatch):
    def site_stages(stages):
        return [stage.name for stage in stages if stage.name.startswith(('site-faults', 'site-restore'))]

    monkeypatch.chdir(tmp_path)
    turns = []
    for release in '0.1.0', '0.1.1', '0.2.0':
        (tmp_path / 'tests/upgrade' / release).mkdir(parents=True)
        plan = plans.release()
        turn = site_stages(plan.required())
        assert len(turn) == 2 and len({*turn, *site_stages(plan.long)}) == 6
        turns += turn
    assert len(set(turns)) == 6


@pytest.mark.parametrize('stage, read, unread', [
    ('system-basic', 'tests/system/test_exchange.py', 'tests/cluster/test_patroni.py'),
    ('system-slow', 'tests/system/test_slow_links.py', 'tests/system/test_exchange.py'),
    ('site-stories', 'tests/complete_site/test_pacemaker.py', 'tests/complete_site/test_restore.py'),
    ('site-month-pacemaker', 'tests/complete_site/test_healthy_month.py', 'tests/system/test_exchange.py'),
    ('cluster-far', 'docs/guide/cluster.md', 'docs/internals/other.md'),
    ('asan-coverage', 'tests/system/test_hostile.py', 'web/test/browser/now.test.ts'),
    ('tsan-system', 'tests/system/swim/test_swim_order.py', 'tests/cluster/test_patroni.py'),
    ('packages-13', 'tests/complete_site/test_upgrade.py', 'OTHER.md')])
def test_the_real_stages_read_their_own_tests_and_documents(monkeypatch, stage, read, unread):
    monkeypatch.chdir(ROOT)
    stage = plans.release().stage(stage)
    assert stage.reads(read) and not stage.reads(unread)


def test_each_release_meets_new_simulator_seeds(monkeypatch, tmp_path):
    def first_seeds(last_release):
        (tmp_path / 'tests/upgrade/last-release').write_text(f'{last_release}\n')
        return [int(command[-2].removeprefix('--from=')) for command in stage.commands()]

    monkeypatch.chdir(ROOT)
    stage = plans.release().stage('sim-new-seeds')
    (tmp_path / 'tests/upgrade').mkdir(parents=True)
    monkeypatch.chdir(tmp_path)
    assert first_seeds('000000aa') == [2_000_000] * 3
    assert first_seeds('000001aa') == [2_002_000] * 3
