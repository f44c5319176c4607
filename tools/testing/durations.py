# SPDX-License-Identifier: Apache-2.0
"""Records how long each stage takes on this host, so that stages can be chosen by their measured cost.

The file has a line for each run of a stage. Lines are only appended, so parallel lanes need no lock."""
import collections
import dataclasses
import json

from .records import DIRECTORY

FILE = DIRECTORY / 'durations.jsonl'


@dataclasses.dataclass(frozen=True)
class Duration:
    stage: str
    seconds: float
    cpu_seconds: float
    passed: bool


def save(duration: Duration) -> None:
    """Raises OSError if the file cannot be written."""
    DIRECTORY.mkdir(exist_ok=True)
    with open(FILE, 'a') as file:
        file.write(json.dumps(dataclasses.asdict(duration)) + '\n')


def load() -> dict[str, list[Duration]]:
    """Returns the runs of each stage, oldest first."""
    runs: dict[str, list[Duration]] = collections.defaultdict(list)
    lines = FILE.read_bytes().splitlines() if FILE.exists() else []
    for number, line in enumerate(lines, 1):
        try:
            duration = Duration(**json.loads(line))
        except (ValueError, TypeError):
            print(f'Line {number} of {FILE} is damaged, and is ignored.')
            continue
        runs[duration.stage].append(duration)
    return runs
