# SPDX-License-Identifier: Apache-2.0
"""Derives the state and the verdict of the release check from the saved results that apply to a commit."""
from collections.abc import Sequence

from .plans import Plan
from .records import Records
from .results import Results, Verdict, read_allowed_skips
from .stages import Inventory, Listing, Stage


class Standing:
    def __init__(self, plan: Plan, records: Records) -> None:
        self.plan = plan
        self.required = plan.required()
        self.saved = {stage: record for stage in plan.tests() if (record := records.load(stage))}
        self.allowed_skips = read_allowed_skips()

    def results_of(self, stages: Sequence[Stage]) -> Results:
        results = Results(result for stage in stages if stage in self.saved
                          for result in self.saved[stage].results)
        results.fail_unlisted_skips(self.allowed_skips)
        return results

    def has_passed(self, stage: Stage) -> bool:
        return stage in self.saved and not self.results_of([stage]).having(Verdict.FAILED)

    def remaining(self, stages: Sequence[Stage]) -> list[Stage]:
        return [stage for stage in stages if not self.has_passed(stage)]

    def missing_tests(self) -> list[str]:
        """The tests that no stage has run, and that no remaining stage could still run."""
        # The long stages need not be awaited, because their tests are listed.
        if any(stage not in self.plan.long for stage in self.remaining(self.required)):
            return []
        expected, postponed = set(), set()
        for stage, record in self.saved.items():
            if isinstance(stage, Inventory):
                expected.update(record.listed_tests)
            elif isinstance(stage, Listing) and self.remaining(stage.stages):
                postponed.update(record.listed_tests)
        return self.results_of(self.plan.tests()).missing(expected - postponed)

    def decisive_results(self) -> Results:
        """A long stage may be optional, but once it has failed, the commit has a known fault."""
        results = self.results_of([stage for stage in self.plan.tests() if stage not in self.plan.bounds])
        results.fail_missing(self.missing_tests())
        return results

    def verdict(self) -> str:
        if self.decisive_results().having(Verdict.FAILED):
            return 'FAILED'
        return 'INCOMPLETE' if self.remaining(self.required) else 'PASSED'

    def progress(self, stages: Sequence[Stage]) -> str:
        passed = [stage.name for stage in stages if self.has_passed(stage)]
        remaining = [f'{stage.name} (failed)' if stage in self.saved else stage.name
                     for stage in self.remaining(stages)]
        return f'passed: {", ".join(passed) or "none"}; remaining: {", ".join(remaining) or "none"}'

    def last_line(self, commit: str) -> str:
        return (f'Release check of {commit[:9]}: {self.verdict()}. Stages {self.progress(self.required)}. '
                f'Long stages that no change calls for {self.progress(self.plan.optional_long())}. '
                f'Bounds (not part of the verdict) {self.progress(self.plan.bounds)}.')
