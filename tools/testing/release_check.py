# SPDX-License-Identifier: Apache-2.0
"""Runs the stages of the release check that have not yet passed on the current commit.

A saved result says that a stage has passed, but not that the files it wrote still exist. So whatever a
remaining stage needs always runs again: its builds, and also the stages whose coverage counts it reads."""
import fcntl
import os
import sys
from collections.abc import Sequence

from .lanes import Phase, Run
from .plans import Plan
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


class SavingRun(Run):
    def __init__(self, phases: Sequence[Phase], tree: Tree, records: Records) -> None:
        super().__init__(phases, saves_durations=True)
        self.tree, self.records = tree, records
        self.unsaved_failures: list[Result] = []

    def results_of(self, stage: Stage) -> list[Result]:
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
        self.records = Records(self.tree.commit)

    def report(self, unsaved_failures: Sequence[Result] = ()) -> Standing:
        standing = Standing(self.plan, self.records)
        bounds = standing.results_of(standing.bounds)
        if bounds.by_test:
            print('\nBounds on times and rates (not part of the verdict):')
            print(*(f'    {line}' for line in bounds.report()), sep='\n')
        required = standing.required_results()
        required.add(unsaved_failures)
        print('', *required.report(), standing.last_line(self.tree.commit), sep='\n')
        return standing

    def show_status(self) -> int:
        return 0 if self.report().verdict() == 'PASSED' else 1

    def resume(self, names: Sequence[str], again: bool) -> int:
        """Returns the exit status, which is that of the named stages, or else that of the verdict."""
        chosen = self.plan.named(names) if names else self.plan.tests()
        if again:
            for stage in chosen:
                self.records.forget(stage)
        remaining = Standing(self.plan, self.records).remaining(chosen)
        run = SavingRun(self.plan.phases_for(remaining), self.tree, self.records)
        if skipped := [stage.name for stage in chosen if stage not in run.good]:
            print(f'Already passed on this commit (AGAIN=yes repeats them): {", ".join(skipped)}')
        try:
            run.run()
        except KeyboardInterrupt:
            self.report()
            raise
        standing = self.report(run.unsaved_failures)
        decisive = [stage for stage in self.plan.tests() if stage in chosen] if names else standing.required
        return 1 if run.unsaved_failures or standing.remaining(decisive) or standing.missing_tests() else 0

    def run(self, names: Sequence[str], again: bool) -> int:
        refuse_test_variables()
        # Two runs at once would overwrite each other's logs, builds and coverage counts.
        with open(DIRECTORY / 'lock', 'w') as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                sys.exit('run-tests: another release check is running in this directory. Wait until it ends.')
            return self.resume(names, again)
