# SPDX-License-Identifier: Apache-2.0
"""A stage is one command that builds or tests. Each kind knows how to read its progress and its results."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import xml.etree.ElementTree
from collections.abc import Iterator, Sequence

from .results import Result, Verdict

LOGS = pathlib.Path('build/test-logs')
MEMORY = '/dev/shm'


def has_room_in_memory() -> bool:
    if not os.access(MEMORY, os.W_OK):
        return False
    found = os.statvfs(MEMORY)
    return found.f_bavail * found.f_frsize > 8 << 30 and not found.f_flag & os.ST_NOEXEC


class Stage:
    """A command that is one test: it passes with exit status 0."""
    PROGRESS = re.compile(r'(?!)')  # a share that is done, and perhaps of how many; else of 100

    def __init__(self, name: str, command: Sequence[str], env: dict[str, str] | None = None) -> None:
        self.name, self.command, self.env = name, list(command), env or {}
        self.log = LOGS / (re.sub(r'\W+', '-', name.lower()).strip('-') + '.log')
        self.needed: list[Stage] = []
        self.processor_seconds = 0.0
        self.scratch_parent: str | None = None
        self.scratch: pathlib.Path  # made by run()

    def needing(self, *builds: 'Stage') -> 'Stage':
        self.needed += builds
        return self

    def in_memory(self) -> 'Stage':
        """Flushing to a disk takes a sixth of a system test's processor time, and no kill can tell."""
        self.scratch_parent = MEMORY if has_room_in_memory() else None
        return self

    def in_idle_time(self) -> 'Stage':
        """For a stage that only computes: it must not hold up those that also have timers to wait for."""
        self.command = ['nice', '-n', '10', *self.command]
        return self

    def command_in(self, scratch: str) -> list[str]:
        return self.command

    def run(self) -> list[Result]:
        """Its temporary files stay in self.scratch."""
        scratch = tempfile.mkdtemp(prefix='x400-', dir=self.scratch_parent)
        self.scratch = pathlib.Path(scratch)
        os.chmod(scratch, 0o1777)  # some tests start programs as other users
        env = {**os.environ, 'TMPDIR': scratch, **self.env}
        with open(self.log, 'wb') as log:
            process = subprocess.Popen(self.command_in(scratch), env=env, stdin=subprocess.DEVNULL,
                                       stdout=log, stderr=log)
        _, status, usage = os.wait4(process.pid, 0)
        self.processor_seconds = usage.ru_utime + usage.ru_stime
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

    def read(self) -> Iterator[Result]:
        yield Result(self.name, Verdict.PASSED)

    def percent(self) -> int | None:
        shares = list(self.PROGRESS.finditer(self.said())) if self.log.exists() else []
        if not shares:
            return None
        done, *whole = map(int, shares[-1].groups())
        return 100 * done // whole[0] if whole else done


class Build(Stage):
    PROGRESS = re.compile(r'^\[(\d+)/(\d+)\] ', re.M)

    def read(self) -> Iterator[Result]:
        return iter(())

    def complaint(self) -> str:
        lines = self.said().splitlines()
        return '\n'.join(line[:400] for line in lines if not self.PROGRESS.match(line))


class Meson(Stage):
    """Each test function of a cmocka program counts; any other program counts as one test. A test that is
    skipped says why in a line that begins with "needs"."""
    PROGRESS = re.compile(r'^ *(\d+)/(\d+) ', re.M)
    FUNCTION = re.compile(r'^(?:(needs .*)\n)?\[ +(OK|FAILED|SKIPPED) +\] (?!\d+ test)(\S+)', re.M)
    VERDICTS = {'OK': Verdict.PASSED, 'EXPECTEDFAIL': Verdict.PASSED, 'SKIP': Verdict.SKIPPED,
                'SKIPPED': Verdict.SKIPPED}

    def __init__(self, name: str, build: str, options: Sequence[str] = (),
                 prefix: Sequence[str] = ()) -> None:
        super().__init__(name, [*prefix, 'meson', 'test', '-C', build, '--no-rebuild', *options])
        self.command += ['--logbase', self.log.stem]
        self.build = pathlib.Path(build)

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


class Pytest(Stage):
    PROGRESS = re.compile(r'\[ *(\d+)%\]')

    def __init__(self, name: str, arguments: Sequence[str], env: dict[str, str] | None = None,
                 prefix: Sequence[str] = ()) -> None:
        # Debian's pytest runs on Debian's python, whichever python comes first in PATH.
        super().__init__(name, [*prefix, shutil.which('pytest-3') or 'pytest', *arguments], env)
        self.report = self.log.with_suffix('.xml')
        self.command += ['-v', '--tb=short', '-p', 'no:cacheprovider', '--rootdir=.',
                         f'--junitxml={self.report}',
                         '-o', 'junit_logging=out-err', '-o', 'junit_log_passing_tests=false']

    def command_in(self, scratch: str) -> list[str]:
        return [*self.command, f'--basetemp={scratch}/t']  # the path of a socket must be short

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
    """The tests of the web page. Each of the operators' tasks must have one."""
    PROGRESS = re.compile(r'^# file (\d+) of (\d+)', re.M)
    LINE = re.compile(r'^# file \d+ of \d+: (.*)$|^ *(ok|not ok) \d+ - (.*?)( # (?:SKIP|TODO).*)?$', re.M)

    def read(self) -> Iterator[Result]:
        said, file, titles = self.said(), '', []
        lines = list(self.LINE.finditer(said))
        for line, end in zip(lines, [line.start() for line in lines[1:]] + [len(said)]):
            file = line[1] or file
            if line[2]:
                titles.append(line[3])
                yield (Result(f'{file}: {line[3]}', Verdict.PASSED) if line[2] == 'ok' and not line[4]
                       else Result(f'{file}: {line[3]}', Verdict.FAILED, said[line.start():end]))
        for number, (title, _) in json.loads(pathlib.Path('web/test/tasks.json').read_text()).items():
            task = f'task {number}: {title}'
            if not any(title.endswith(task) for title in titles):
                yield Result(task, Verdict.FAILED, 'no test of this task has run')


class Checks(Stage):
    """A tool that gives its verdict on each linter or planted fault in a line."""
    CHECK = re.compile(r'^((?:lint|planted): .*): (passed|failed|skipped)$', re.M)

    def read(self) -> Iterator[Result]:
        for name, word in self.CHECK.findall(self.said()):
            yield Result(name, Verdict[word.upper()], '' if word == 'passed' else self.said().strip())
