# SPDX-License-Identifier: Apache-2.0
"""Derives the long stages that a release needs from the paths that have changed since the last release.

The rule is the table in docs/internals/testing.md, so that the manual and the runner cannot disagree."""
import dataclasses
import fnmatch
import pathlib
import re
from collections.abc import Iterable

from .tree import git

PAGE = pathlib.Path('docs/internals/testing.md')
HEADER = '| after a change to | paths | stages | what they cover |'
LAST_RELEASE = pathlib.Path('tests/upgrade/last-release')
# Every release changes this line of meson.build, which would otherwise count as a change to the build.
VERSION_LINE = "^ *version: '[^']*',$"


@dataclasses.dataclass(frozen=True)
class Rule:
    patterns: list[str]  # * matches anything, including /
    stages: list[str]

    def applies_to(self, path: str) -> bool:
        return any(fnmatch.fnmatchcase(path, pattern) for pattern in self.patterns)


def read_rules(form_in_turn: str) -> list[Rule]:
    rows = PAGE.read_text().partition(HEADER)[2].partition('\n\n')[0].splitlines()[2:]
    if not rows:
        raise ValueError(f'{PAGE} has no table with the header {HEADER}')
    rules = []
    for row in rows:
        paths, stages = (re.findall('`(.*?)`', cell) for cell in row.split('|')[2:4])
        rules.append(Rule(paths, [stage.replace('FORM', form_in_turn) for stage in stages]))
    return rules


def changed_paths() -> list[str]:
    """A moved file counts under both its names."""
    lines = git('diff', '--numstat', '-z', '--no-renames', f'-I{VERSION_LINE}',
                LAST_RELEASE.read_text().strip(), 'HEAD', '--').split('\0')
    counted = (line.split('\t', 2) for line in lines if line)
    return [path for added, deleted, path in counted if (added, deleted) != ('0', '0')]


def called_for(rules: Iterable[Rule], paths: list[str]) -> list[str]:
    """The names may be prefixes, as on the command line."""
    return [stage for rule in rules if any(map(rule.applies_to, paths)) for stage in rule.stages]
