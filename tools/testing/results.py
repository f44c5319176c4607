# SPDX-License-Identifier: Apache-2.0
"""The outcome of each test, and the totals."""
import collections
import dataclasses
import enum
import fnmatch
import pathlib
from collections.abc import Iterable

ALLOWED_SKIPS = pathlib.Path('tests/skips.tsv')


class Verdict(enum.IntEnum):
    """If a test has run several times, the highest value counts."""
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


def read_allowed_skips(path: pathlib.Path = ALLOWED_SKIPS) -> list[AllowedSkip]:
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

    def fail_unlisted_skips(self, allowed: list[AllowedSkip]) -> None:
        for result in self.having(Verdict.SKIPPED):
            if not any(row.covers(result) for row in allowed):
                self.add([Result(result.test, Verdict.FAILED, stage=f'skipped: {result.detail}')])

    def missing(self, expected: Iterable[str]) -> list[str]:
        """A program with several cases has run if there is a result named "PROGRAM: CASE"."""
        ran = set(self.by_test) | {name.partition(': ')[0] for name in self.by_test}
        return [test for test in expected if test not in ran]

    def fail_missing(self, expected: Iterable[str]) -> None:
        self.add(Result(test, Verdict.FAILED, stage='no stage ran it') for test in self.missing(expected))

    def counted_by_reason(self, verdict: Verdict) -> list[str]:
        reasons = collections.Counter(result.detail or 'no reason given' for result in self.having(verdict))
        return [f'{count:6} {"test " if count == 1 else "tests"}  {reason}'
                for reason, count in reasons.most_common()]

    def is_good(self) -> bool:
        return bool(self.having(Verdict.PASSED)) and not self.having(Verdict.FAILED)

    def sum_up(self) -> list[str]:
        """Lists the failed tests, followed by the summary line."""
        failed = self.having(Verdict.FAILED)
        return [*(f'FAILED {result.test} ({result.stage})' for result in failed),
                f'{len(self.having(Verdict.PASSED))} passed, {len(failed)} failed']

    def report(self) -> list[str]:
        skipped = self.counted_by_reason(Verdict.SKIPPED)
        return ['Skipped:', *skipped, '', *self.sum_up()] if skipped else self.sum_up()
