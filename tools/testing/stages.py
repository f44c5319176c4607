# SPDX-License-Identifier: Apache-2.0
"""A stage is one command that builds or tests. Each kind knows how to read its progress and its results."""
import fnmatch
import functools
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import xml.etree.ElementTree
from collections.abc import Callable, Iterator, Sequence

from . import catalogue
from .results import Result, Verdict
from .tiers import Tiers

LOGS = pathlib.Path('build/test-logs')
MEMORY = '/dev/shm'
# A deadline only ends a stage that hangs. It is at least three times the stage's duration on two busy cores.
DEFAULT_DEADLINE_MINUTES = 90
SUPERVISE = pathlib.Path(__file__).resolve().parents[1] / 'supervise'
# Debian's pytest-3 runs on Debian's Python, whichever Python comes first in PATH.
PYTEST = [shutil.which('pytest-3') or 'pytest', '-p', 'no:cacheprovider', '--rootdir=.']
COLLECT = [*PYTEST, '--collect-only', '--quiet', '--disable-warnings']
# gcc runs briefly, thousands of times, and spends a tenth of that time on growing its heap.
COMPILER_TUNING = {'GLIBC_TUNABLES': ':'.join(
    f'glibc.malloc.{setting}' for setting in ('hugetlb=1', 'tcache_count=4000', 'top_pad=4194304'))}
# The files that only some stages read (see inputs.py). In these patterns, * also matches a slash.
C_TESTS = ('tests/unit/*/test_*.c',)
PYTHON_TESTS = ('tests/*/test_*.py',)
WEB_TESTS = ('web/test/*.test.ts', 'web/test/harness/*')
MANUAL = ('docs/guide/*', 'docs/reference/*', 'docs/images/*')  # The web console shows it as its help.


def matches(path: str, patterns: Sequence[str]) -> bool:
    return any(fnmatch.fnmatchcase(path, pattern) for pattern in patterns)


def has_room_in_memory() -> bool:
    if not os.access(MEMORY, os.W_OK):
        return False
    found = os.statvfs(MEMORY)
    return found.f_bavail * found.f_frsize > 8 << 30 and not found.f_flag & os.ST_NOEXEC


def terminate_at(pid: int, deadline: float) -> None:
    """Waits until the child has ended. It is not reaped, so its ID cannot pass to another process."""
    timer = threading.Timer(deadline - time.monotonic(), os.kill, (pid, signal.SIGTERM))
    timer.start()
    try:
        os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
    finally:
        timer.cancel()
        timer.join()


class Stage:
    """A command that is one test: it passes with exit status 0."""
    PROGRESS = re.compile(r'(?!)')  # captures the amount done and the total (default: 100)
    # Lines of the output that are shown even if the stage passes.
    NOTE = re.compile(r'^(?:supervise: |proved for |== \S+ took ).*', re.M)

    def __init__(self, name: str, command: Sequence[str], env: dict[str, str] | None = None) -> None:
        self.name, self.command, self.env = name, list(command), env or {}
        self.log = LOGS / (re.sub(r'\W+', '-', name.lower()).strip('-') + '.log')
        self.description = ''
        self.needed: list[Stage] = []
        self.read_patterns: Sequence[str] = ['*']
        self.deadline_minutes: float = DEFAULT_DEADLINE_MINUTES
        self.processor_seconds = 0.0
        self.scratch_parent: str | None = None
        self.scratch: pathlib.Path  # made by run()

    def described(self, description: str) -> 'Stage':
        self.description = description
        return self

    def needing(self, *builds: 'Stage') -> 'Stage':
        self.needed += builds
        return self

    def reading(self, *patterns: str) -> 'Stage':
        """Names the tests and documents that the stage reads. By default, it is assumed to read all."""
        self.read_patterns = patterns
        return self

    def reads(self, path: str) -> bool:
        """A stage that evaluates the output of other tests also depends on whatever these read."""
        if matches(path, self.read_patterns):
            return True
        return any(needed.reads(path) for needed in self.needed if not isinstance(needed, Build))

    def within(self, minutes: float) -> 'Stage':
        self.deadline_minutes = minutes
        return self

    def in_memory(self) -> 'Stage':
        """Flushing takes a sixth of a system test's CPU time, and makes no difference to a killed process."""
        self.scratch_parent = MEMORY if has_room_in_memory() else None
        return self

    def in_idle_time(self) -> 'Stage':
        """For a stage that only computes: it must not hold up those that also have timers to wait for."""
        self.command = ['nice', '-n', '10', *self.command]
        return self

    def commands(self) -> Iterator[list[str]]:
        """Each command is requested only after the previous one has succeeded."""
        yield self.command

    def execute(self, deadline: float) -> int:
        """Returns the status of the first command that fails or leaves a process running, or else 0."""
        env = {**os.environ, 'TMPDIR': str(self.scratch), **self.env}
        with open(self.log, 'wb') as log:
            for command in self.commands():
                process = subprocess.Popen([sys.executable, str(SUPERVISE), *command], env=env,
                                           stdin=subprocess.DEVNULL, stdout=log, stderr=log)
                terminate_at(process.pid, deadline)  # The supervisor then kills all processes of the stage.
                _, status, usage = os.wait4(process.pid, 0)
                self.processor_seconds += usage.ru_utime + usage.ru_stime
                if status != 0:
                    return status
        return 0

    def run(self) -> list[Result]:
        """Its temporary files stay in self.scratch."""
        self.scratch = pathlib.Path(tempfile.mkdtemp(prefix='x400-', dir=self.scratch_parent))
        self.scratch.chmod(0o1777)  # some tests start programs as other users
        deadline = time.monotonic() + 60 * self.deadline_minutes
        status = self.execute(deadline)
        if status != 0 and time.monotonic() >= deadline:  # Its reports may be half written.
            cause = f'The stage was killed at its deadline of {self.deadline_minutes:g} minutes.'
            return [Result(self.name, Verdict.FAILED, f'{cause} Its output:\n{self.complaint()}')]
        results = list(self.read())
        if status != 0 and all(result.verdict != Verdict.FAILED for result in results):
            results.append(Result(self.name, Verdict.FAILED, self.complaint()))
        elif not results and not isinstance(self, Build):
            results.append(Result(self.name, Verdict.FAILED, 'it has run no test'))
        return results

    def said(self) -> str:
        return self.log.read_text(errors='replace')

    def complaint(self) -> str:
        return self.said()

    def notes(self) -> list[str]:
        return self.NOTE.findall(self.said())

    def read(self) -> Iterator[Result]:
        yield Result(self.name, Verdict.PASSED)

    def listed_tests(self) -> list[str]:
        """The tests that this stage has found, and that other stages must run."""
        return []

    def percent(self) -> int | None:
        shares = list(self.PROGRESS.finditer(self.said())) if self.log.exists() else []
        if not shares:
            return None
        done, *whole = map(int, shares[-1].groups())
        return 100 * done // whole[0] if whole else done


class NewSeeds(Stage):
    """Runs the simulator with seeds that are new for each release.

    If they depended on the current commit, any new commit would make a failing seed disappear."""
    RUNS = 2000  # as in "make sim"
    FIRST_SEED = 2_000_000  # above all fixed seeds

    def __init__(self, name: str, command: Sequence[str]) -> None:
        super().__init__(name, command, {'X400_STRICT_BER': '1', 'X400_STRICT_READS': '1'})
        self.reading()

    def commands(self) -> Iterator[list[str]]:
        last_release = pathlib.Path('tests/upgrade/last-release').read_text()
        first = self.FIRST_SEED + int(last_release[:6], 16) * self.RUNS
        for form in '', '--dense', '--cluster':
            yield [*self.command, *form.split(), f'--from={first}', f'--runs={self.RUNS}']


class Build(Stage):
    PROGRESS = re.compile(r'^\[(\d+)/(\d+)\] ', re.M)

    def __init__(self, name: str, command: Sequence[str]) -> None:
        super().__init__(name, command, COMPILER_TUNING)

    def read(self) -> Iterator[Result]:
        return iter(())

    def complaint(self) -> str:
        lines = self.said().splitlines()
        return '\n'.join(line[:400] for line in lines if not self.PROGRESS.match(line))


class MesonBuild(Build):
    """Configures a directory, and builds the targets that a function chooses there, or else all targets."""

    def __init__(self, name: str, directory: str, targets: Callable[[str], list[str]] | None = None) -> None:
        super().__init__(name, ['ninja', '-C', directory])
        self.directory, self.targets = directory, targets

    def commands(self) -> Iterator[list[str]]:
        yield ['tools/setup', self.directory, '-Dtests=enabled']
        yield self.command + (self.targets(self.directory) if self.targets else [])


class Meson(Stage):
    """Each test function of a cmocka program counts; any other program counts as one test. A test that is
    skipped says why in a line that begins with "needs"."""
    PROGRESS = re.compile(r'^ *(\d+)/(\d+) ', re.M)
    # The summary lines read "1 test(s)", or "GROUP: 1 test(s)" in the cmocka of Debian 13.
    FUNCTION = re.compile(r'^(?:(needs .*)\n)?\[ +(OK|FAILED|SKIPPED) +\] (?!.*\d test\(s\))(\S+)', re.M)
    VERDICTS = {'OK': Verdict.PASSED, 'EXPECTEDFAIL': Verdict.PASSED, 'SKIP': Verdict.SKIPPED,
                'SKIPPED': Verdict.SKIPPED}

    def __init__(self, name: str, build: str, selects: catalogue.Selection,
                 prefix: Sequence[str] = ()) -> None:
        super().__init__(name, [*prefix, 'meson', 'test', '-C', build, '--no-rebuild'])
        self.command += ['--logbase', self.log.stem]
        self.build, self.selects = pathlib.Path(build), selects
        self.reading(*C_TESTS)

    def commands(self) -> Iterator[list[str]]:
        names = [test.name for test in catalogue.meson_tests(str(self.build)) if self.selects(test)]
        if names:  # Without names, Meson would run all tests.
            yield [*self.command, *names]

    def run(self) -> list[Result]:
        for report in self.reports():
            report.unlink()
        return super().run()

    def reports(self) -> list[pathlib.Path]:
        return list(self.build.glob(f'meson-logs/{self.log.stem}*.json'))

    def read(self) -> Iterator[Result]:
        for report in self.reports():
            for line in report.read_text(errors='replace').splitlines():
                yield from self.read_program(json.loads(line))

    def read_program(self, test: dict[str, str]) -> Iterator[Result]:
        name = test['name'].split(' / ')[-1]
        verdict = self.VERDICTS.get(test['result'], Verdict.FAILED)
        said = (test.get('stdout') or '') + '\n' + (test.get('stderr') or '')
        functions: dict[str, Result] = {}
        for lack, word, function in self.FUNCTION.findall(said):
            if word == 'FAILED':
                functions[function] = Result(f'{name}: {function}', Verdict.FAILED, said)
            else:  # cmocka repeats the skipped ones at its end, without the reason
                functions.setdefault(function, Result(f'{name}: {function}', self.VERDICTS[word], lack))
        yield from functions.values()
        if verdict == Verdict.FAILED and all(f.verdict != verdict for f in functions.values()):
            yield Result(name, verdict, f'{said}\n{test["result"]}')
        elif not functions:
            yield Result(name, verdict, said.strip() if verdict == Verdict.SKIPPED else '')


def has_marker(file: str, marker: str) -> bool:
    return f'mark.{marker}'.encode() in pathlib.Path(file).read_bytes()


class Pytest(Stage):
    PROGRESS = re.compile(r'\[ *(\d+)%\]')
    NOTE = re.compile(r'^supervise: .*|^test_\w+(?:\[.*\])?: .*|\bRetryWarning: .*', re.M)

    def __init__(self, name: str, arguments: Sequence[str], env: dict[str, str] | None = None,
                 prefix: Sequence[str] = ()) -> None:
        super().__init__(name, [*prefix, *PYTEST, *arguments], env)
        self.report = self.log.with_suffix('.xml')
        self.command += ['-v', '--tb=short', f'--junitxml={self.report}',
                         '-o', 'junit_logging=out-err', '-o', 'junit_log_passing_tests=false']
        self.arguments = arguments
        self.reading(*MANUAL)

    def values_of(self, option: str) -> list[str]:
        """Only for options that are written as one word, such as --tier=ci or -m=threads."""
        return [word.partition('=')[2] for word in self.arguments if word.startswith(f'{option}=')]

    @functools.cached_property
    def test_files(self) -> set[str]:
        """The files from which the stage can take a test. Keywords and excluded markers are ignored."""
        def below(places: Sequence[str]) -> set[str]:
            paths = [pathlib.Path(place.partition('::')[0]) for place in places]
            return {str(file) for path in paths for file in (path, *path.rglob('test_*.py'))}

        places = [word for word in self.arguments if word.startswith('tests')]
        files = below(places or ['tests']) - below(self.values_of('--ignore'))
        if tiers := self.values_of('--tier'):
            files &= {file for tier in tiers for file in Tiers().pytest_files(tier)}
        for marker in self.values_of('-m'):
            files = {file for file in files if file.endswith('.py') and has_marker(file, marker)}
        return files

    def reads(self, path: str) -> bool:
        return path in self.test_files or super().reads(path)

    def commands(self) -> Iterator[list[str]]:
        yield [*self.command, f'--basetemp={self.scratch}/t']  # the path of a socket must be short

    def run(self) -> list[Result]:
        self.report.unlink(missing_ok=True)
        return super().run()

    def read(self) -> Iterator[Result]:
        if not self.report.exists():
            return
        for case in xml.etree.ElementTree.parse(self.report).getroot().iter('testcase'):
            name = f'{case.get("classname", "").replace(".", "/")}.py::{case.get("name")}'
            skipped = case.find('skipped')
            if case.find('failure') is not None or case.find('error') is not None:
                yield Result(name, Verdict.FAILED, '\n'.join(part.text or '' for part in case))
            elif skipped is not None:
                yield Result(name, Verdict.SKIPPED, skipped.get('message', ''))
            else:
                yield Result(name, Verdict.PASSED)


class Page(Stage):
    """Tests of the web console. When all of them run, each of the operators' tasks must have a test."""
    PROGRESS = re.compile(r'^# file (\d+) of (\d+)', re.M)
    LINE = re.compile(r'^# file \d+ of \d+: (.*)$|^ *(ok|not ok) \d+ - (.*?)( # (?:SKIP|TODO).*)?$', re.M)

    def __init__(self, name: str, files: list[str]) -> None:
        super().__init__(name, ['web/test/run', *files], {'REPORTER': 'tap'})
        self.is_sample = files != catalogue.web_tests()
        self.reading(*WEB_TESTS, *MANUAL)

    def read(self) -> Iterator[Result]:
        said, file, titles = self.said(), '', []
        lines = list(self.LINE.finditer(said))
        for line, end in zip(lines, [line.start() for line in lines[1:]] + [len(said)]):
            file = line[1] or file
            if line[2]:
                titles.append(line[3])
                yield (Result(f'{file}: {line[3]}', Verdict.PASSED) if line[2] == 'ok' and not line[4]
                       else Result(f'{file}: {line[3]}', Verdict.FAILED, said[line.start():end]))
        if self.is_sample:
            return
        for number, (title, _) in json.loads(pathlib.Path('web/test/tasks.json').read_text()).items():
            task = f'task {number}: {title}'
            if not any(title.endswith(task) for title in titles):
                yield Result(task, Verdict.FAILED, 'no test of this task has run')


def collected_tests(output: str) -> list[str]:
    return re.findall(r'^tests/\S+\.py::.*', output, re.M)


class Listing(Stage):
    """Lists the tests that some stages would run, so that the release check need not await these stages."""

    def __init__(self, name: str, stages: Sequence[Stage]) -> None:
        super().__init__(name, COLLECT)
        self.stages = [stage for stage in stages if isinstance(stage, Pytest)]

    def commands(self) -> Iterator[list[str]]:
        for stage in self.stages:
            yield [*self.command, *stage.arguments]

    def listed_tests(self) -> list[str]:
        return collected_tests(self.said())


class Inventory(Stage):
    """Lists all tests in the tree, and checks them against tests/tiers.txt."""

    def __init__(self, name: str, build: str, expected_tiers: Sequence[str]) -> None:
        super().__init__(name, [*COLLECT, 'tests'])
        self.build, self.expected_tiers, self.tiers = build, expected_tiers, Tiers()

    def tests(self) -> dict[str, str]:
        """Maps the name of each test in tests/tiers.txt to its name in the results."""
        names = {name: name for name in collected_tests(self.said()) + catalogue.web_tests()}
        return names | {test.full_name: test.name for test in catalogue.meson_tests(self.build)}

    def listed_tests(self) -> list[str]:
        return [result_name for name, result_name in self.tests().items()
                if self.tiers.tier_of(name) in self.expected_tiers]

    def read(self) -> Iterator[Result]:
        errors = list(self.tiers.errors(self.tests()))
        errors += [f'{file} is in no meson.build.' for file in catalogue.uncompiled_tests(self.build)]
        yield Result(self.name, Verdict.FAILED if errors else Verdict.PASSED, '\n'.join(errors))


class Checks(Stage):
    """A tool that prints one result line for each linter or planted fault."""
    CHECK = re.compile(r'^((?:lint|planted): .*): (passed|failed|skipped)$', re.M)

    def read(self) -> Iterator[Result]:
        for name, word in self.CHECK.findall(self.said()):
            yield Result(name, Verdict[word.upper()], '' if word == 'passed' else self.said().strip())
