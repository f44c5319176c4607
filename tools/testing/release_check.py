# SPDX-License-Identifier: Apache-2.0
"""Runs the stages of the release check that have not yet passed on the files of the current commit.

A saved result says that a stage has passed, but not that the files it wrote still exist. So whatever a
remaining stage needs always runs again: its builds, and also the stages whose coverage counts it reads."""
import fcntl
import os
import sys
from collections.abc import Sequence

from . import long_stages
from .inputs import Inputs
from .lanes import Phase, Run
from .plans import Plan, form_in_turn
from .records import DIRECTORY, Record, Records
from .results import Result, Verdict
from .stages import Build, Stage
from .standing import Standing
from .tree import Tree, TreeError

HINT = 'To run a stage without saving its result, use: tools/run-tests --no-save release STAGE'
# These variables only say where files are. The others, such as X400D_SECONDS, can shorten or omit tests.
HARMLESS_VARIABLES = {'X400D_BUILD', 'X400D_ITU_MODULES'}


def refuse_test_variables() -> None:
    for name in os.environ:
        if name.startswith(('X400D_', 'PYTEST_ADDOPTS')) and name not in HARMLESS_VARIABLES:
            sys.exit(f'run-tests: the variable {name} changes the tests. Unset it for the release check.\n'
                     f'{HINT}')


def require_long_stages(plan: Plan) -> None:
    try:
        paths = long_stages.changed_paths()
    except TreeError as error:
        sys.exit(f'run-tests: cannot compare this commit with the last release: {error}\n'
                 'Use a clone with the full history.')
    plan.called_for = plan.named(long_stages.called_for(long_stages.read_rules(form_in_turn()), paths))


class SavingRun(Run):
    def __init__(self, phases: Sequence[Phase], tree: Tree, records: Records) -> None:
        super().__init__(phases, saves_durations=True)
        self.tree, self.records = tree, records
        self.unsaved_failures: list[Result] = []

    def results_of(self, stage: Stage) -> list[Result]:
        if not isinstance(stage, Build):
            self.records.forget(stage)
        results = super().results_of(stage)
        if self.interrupted:
            return results
        try:
            self.tree.check_unchanged()
        except TreeError as error:
            self.is_stopping = True
            detail = f'The result was not saved, and the release check stops, because {error}'
            failure = Result(stage.name, Verdict.FAILED, detail, 'the source changed during the run')
            self.unsaved_failures.append(failure)
            return [failure]
        if isinstance(stage, Build):
            self.unsaved_failures += results  # A successful build has no results.
        else:
            has_failed = any(result.verdict == Verdict.FAILED for result in results)
            self.records.save(stage, Record(results, [] if has_failed else stage.listed_tests()))
        return results


class ReleaseCheck:
    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        try:
            self.tree = Tree()
        except TreeError as error:
            sys.exit(f'run-tests: the release check needs an unmodified commit, but {error}\n{HINT}')
        if any(path.startswith(f'{DIRECTORY}/') for path in self.tree.files):
            sys.exit(f'run-tests: this commit contains {DIRECTORY}, but saved results must not be committed. '
                     f'Remove them with: git rm -r --cached {DIRECTORY}')
        require_long_stages(plan)
        inputs = Inputs(self.tree.files)
        self.records = Records({stage: inputs.digest(stage) for stage in plan.tests()})

    def report(self, unsaved_failures: Sequence[Result] = ()) -> Standing:
        standing = Standing(self.plan, self.records)
        bounds = standing.results_of(self.plan.bounds)
        if bounds.by_test:
            print('\nBounds on times and rates (not part of the verdict):')
            print(*(f'    {line}' for line in bounds.report()), sep='\n')
        decisive = standing.decisive_results()
        decisive.add(unsaved_failures)
        print('', *decisive.report(), standing.last_line(self.tree.commit), sep='\n')
        return standing

    def exit_status(self, standing: Standing) -> int:
        """The bounds do not count."""
        wanted = [stage for stage in self.plan.unnamed() if stage not in self.plan.bounds]
        return 1 if standing.remaining(wanted) or standing.verdict() == 'FAILED' else 0

    def show_status(self) -> int:
        return self.exit_status(self.report())

    def resume(self, names: Sequence[str], again: bool) -> int:
        """Returns the exit status, which is that of the named stages, or else that of the whole check."""
        chosen = self.plan.named(names) if names else self.plan.unnamed()
        tests = [stage for stage in self.plan.tests() if stage in chosen]
        if again:
            for stage in tests:
                self.records.forget(stage)
        remaining = Standing(self.plan, self.records).remaining(chosen)
        run = SavingRun(self.plan.phases_for(remaining), self.tree, self.records)
        if skipped := [stage.name for stage in chosen if stage not in run.good]:
            print(f'Already passed on the same files (AGAIN=yes repeats them): {", ".join(skipped)}')
        try:
            run.run()
        except KeyboardInterrupt:
            self.report()
            raise
        standing = self.report(run.unsaved_failures)
        if run.unsaved_failures:
            return 1
        if names:
            return 1 if standing.remaining(tests) or standing.missing_tests() else 0
        return self.exit_status(standing)

    def run(self, names: Sequence[str], again: bool) -> int:
        refuse_test_variables()
        # Two runs at once would overwrite each other's logs, builds and coverage counts.
        with open(DIRECTORY / 'lock', 'w') as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                sys.exit('run-tests: another release check is running in this directory. Wait until it ends.')
            return self.resume(names, again)
