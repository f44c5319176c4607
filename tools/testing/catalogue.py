# SPDX-License-Identifier: Apache-2.0
"""Finds the tests that Meson and the web console have, under the names that tests/tiers.txt uses."""
import dataclasses
import json
import pathlib
from collections.abc import Callable
from typing import Any


@dataclasses.dataclass(frozen=True)
class MesonTest:
    name: str
    suites: tuple[str, ...]
    targets: tuple[str, ...]  # what ninja must build before the test can run

    @property
    def full_name(self) -> str:
        return f'{self.suites[0]}:{self.name}'


Selection = Callable[[MesonTest], bool]


def introspect(build: str, subject: str) -> Any:
    return json.loads(pathlib.Path(build, f'meson-info/intro-{subject}.json').read_text())


def meson_targets(build: str) -> dict[str, str]:
    """The name for ninja of each target that is built by default, by Meson's ID."""
    return {target['id']: str(pathlib.Path(target['filename'][0]).relative_to(pathlib.Path(build).resolve()))
            for target in introspect(build, 'targets') if target['build_by_default']}


def meson_tests(build: str) -> list[MesonTest]:
    targets = meson_targets(build)
    return [MesonTest(test['name'], tuple(suite.partition(':')[2] for suite in test['suite']),
                      tuple(targets[target] for target in test['depends'] if target in targets))
            for test in introspect(build, 'tests')]


def uncompiled_tests(build: str) -> list[str]:
    """The C tests that no meson.build names."""
    commands = json.loads(pathlib.Path(build, 'compile_commands.json').read_text())
    compiled = {pathlib.Path(command['directory'], command['file']).resolve() for command in commands}
    return [str(path) for path in pathlib.Path('tests').rglob('test_*.c') if path.resolve() not in compiled]


def web_tests() -> list[str]:
    return sorted(map(str, pathlib.Path('web/test').rglob('*.test.ts')))
