# SPDX-License-Identifier: Apache-2.0
"""Reads tests/tiers.txt, which assigns each test to the first tier that runs it."""
import dataclasses
import functools
import pathlib
import re
from collections.abc import Collection, Iterator, Sequence

TABLE = pathlib.Path(__file__).resolve().parents[2] / 'tests/tiers.txt'
TIERS = ('quick', 'ci', 'release')


@dataclasses.dataclass(frozen=True)
class Row:
    tier: str
    pattern: str

    @functools.cached_property
    def expression(self) -> re.Pattern[str]:
        """Only * is special, because the names of parametrised tests contain brackets."""
        return re.compile('.*'.join(map(re.escape, self.pattern.split('*'))) + r'(::.*|\[.*)?')


class Tiers:
    def __init__(self, path: pathlib.Path = TABLE) -> None:
        self.rows = []
        for number, line in enumerate(path.read_text().splitlines(), 1):
            if not line.strip() or line.startswith('#'):
                continue
            tier, _, pattern = line.partition(' ')
            if tier not in TIERS or not pattern.strip():
                raise ValueError(f'{path}:{number}: expected one of {", ".join(TIERS)}, and then a pattern')
            self.rows.append(Row(tier, pattern.strip()))

    def row_of(self, test: str) -> Row | None:
        return next((row for row in self.rows if row.expression.fullmatch(test)), None)

    def tier_of(self, test: str) -> str | None:
        row = self.row_of(test)
        return row.tier if row else None

    def pytest_files(self, tier: str) -> list[str]:
        """The files that can contain a test of the tier. Importing the others would only take time."""
        rows = [Row(tier, row.pattern.partition('::')[0]) for row in self.rows if row.tier == tier]
        files = sorted(map(str, pathlib.Path('tests').rglob('test_*.py')))
        return [file for file in files if any(row.expression.fullmatch(file) for row in rows)]

    def errors(self, tests: Collection[str]) -> Iterator[str]:
        """An unused row is an error too, or a renamed test would silently drop out of its tier."""
        rows = {test: self.row_of(test) for test in tests}
        for test, row in rows.items():
            if row is None:
                yield f'{test} belongs to no tier. Add it to tests/tiers.txt.'
        used = set(rows.values())
        for row in self.rows:
            if row not in used:
                yield f'The row "{row.tier} {row.pattern}" of tests/tiers.txt applies to no test.'


def up_to(tier: str) -> Sequence[str]:
    return TIERS[:TIERS.index(tier) + 1]
