# SPDX-License-Identifier: Apache-2.0
"""What became of each test, and the sum."""
import collections
import dataclasses
import enum
import fnmatch
import json
import pathlib
from collections.abc import Iterable


class Verdict(enum.IntEnum):
    """Of several runs of one test, the highest counts."""
    LEFT = 0  # by the quick part, to the rest
    PASSED = 1
    SKIPPED = 2
    FAILED = 3


@dataclasses.dataclass(frozen=True)
class Result:
    test: str
    verdict: Verdict
    detail: str = ''  # why it was skipped, or what it printed when it failed
    stage: str = ''


@dataclasses.dataclass(frozen=True)
class AllowedSkip:
    """A row of tests/skips.tsv."""
    tests: str
    lack: str
    reason: str

    def covers(self, result: Result) -> bool:
        return fnmatch.fnmatchcase(result.test, self.tests) and result.detail.startswith(self.lack)


def read_allowed_skips(path: pathlib.Path) -> list[AllowedSkip]:
    lines = path.read_text().splitlines()
    return [AllowedSkip(*line.split('\t')) for line in lines if line and not line.startswith('#')]


class Results:
    def __init__(self, results: Iterable[Result] = ()) -> None:
        self.by_test: dict[str, Result] = {}
        self.add(results)

    def add(self, results: Iterable[Result]) -> None:
        for result in results:
            if result.test not in self.by_test or result.verdict > self.by_test[result.test].verdict:
                self.by_test[result.test] = result

    def having(self, verdict: Verdict) -> list[Result]:
        return [result for _, result in sorted(self.by_test.items()) if result.verdict == verdict]

    def save(self, path: pathlib.Path) -> None:
        path.write_text(json.dumps([dataclasses.astuple(result) for result in self.by_test.values()]))

    def load(self, path: pathlib.Path) -> None:
        self.add(Result(test, Verdict(verdict), *more)
                 for test, verdict, *more in json.loads(path.read_text()))

    def fail_what_has_not_run(self, allowed: list[AllowedSkip]) -> None:
        """When all should have run, only the skips that the list names remain skips. What the quick part
        has left, and no later stage has run, counts as skipped."""
        for result in self.having(Verdict.LEFT) + self.having(Verdict.SKIPPED):
            if any(row.covers(result) for row in allowed):
                self.add([dataclasses.replace(result, verdict=Verdict.SKIPPED)])
            else:
                self.add([Result(result.test, Verdict.FAILED, stage=f'skipped: {result.detail}')])

    def counted_by_reason(self, verdict: Verdict) -> list[str]:
        reasons = collections.Counter(result.detail for result in self.having(verdict))
        return [f'{count:6} {"test " if count == 1 else "tests"}  {reason}'
                for reason, count in reasons.most_common()]

    def is_good(self) -> bool:
        return bool(self.having(Verdict.PASSED)) and not self.having(Verdict.FAILED)

    def sum_up(self) -> list[str]:
        """The failed tests, and the last line."""
        failed = self.having(Verdict.FAILED)
        return [*(f'FAILED {result.test} ({result.stage})' for result in failed),
                f'{len(self.having(Verdict.PASSED))} passed, {len(failed)} failed']
