# SPDX-License-Identifier: Apache-2.0
"""Saves the results of the release check, in directories named after the digest of each stage's inputs."""
import dataclasses
import json
import os
import pathlib
from collections.abc import Mapping

from .results import Result, Verdict
from .stages import Stage

DIRECTORY = pathlib.Path('build-results')


@dataclasses.dataclass(frozen=True)
class Record:
    """The outcome of a stage that has run to its end."""
    results: list[Result]
    listed_tests: list[str]


def parse(text: str) -> Record:
    """Raises ValueError, KeyError or TypeError if the text is damaged."""
    fields = json.loads(text)
    results = [Result(str(test), Verdict[verdict], str(detail), str(stage))
               for test, verdict, detail, stage in fields['results']]
    if not results:
        raise ValueError('every stage has at least one result')
    return Record(results, [str(test) for test in fields['listed_tests']])


class Records:
    def __init__(self, digests: Mapping[Stage, str]) -> None:
        self.digests = digests
        DIRECTORY.mkdir(exist_ok=True)

    def path(self, stage: Stage) -> pathlib.Path:
        return DIRECTORY / self.digests[stage] / f'{stage.name}.json'

    def save(self, stage: Stage, record: Record) -> None:
        rows = [[result.test, result.verdict.name, result.detail, result.stage] for result in record.results]
        temporary = self.path(stage).with_suffix('.new')
        temporary.parent.mkdir(exist_ok=True)
        with open(temporary, 'w') as file:
            json.dump({'results': rows, 'listed_tests': record.listed_tests}, file)
            file.flush()
            os.fsync(file.fileno())
        temporary.replace(self.path(stage))

    def forget(self, stage: Stage) -> None:
        self.path(stage).unlink(missing_ok=True)

    def load(self, stage: Stage) -> Record | None:
        try:
            return parse(self.path(stage).read_text())
        except FileNotFoundError:
            return None
        except (ValueError, KeyError, TypeError):
            print(f'{self.path(stage)} is damaged, so the stage {stage.name} must run again.')
            return None
