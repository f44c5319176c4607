# SPDX-License-Identifier: Apache-2.0
"""The two kinds of test that can find a planted fault: the simulator, and a unit test of meson.

A judge has a program, which is a target of the build. Its runs() proposes the runs that may show the fault in
a mutant of that program, each as a line of text, and execute() makes one. COMPLAINT matches what the program
prints when one of its checks fails."""
import dataclasses
import functools
import json
import os
import re
import signal
import subprocess

from mutant import BUILD, ROOT, Failure

PLANS = ROOT / 'tests/sim/seeds'
# tests/meson.build gives these to every test, but meson's list of the tests does not show them.
STRICT = {'X400_STRICT_BER': '1', 'X400_STRICT_READS': '1'}
# A fault may cause an endless loop. A single run takes seconds at most.
TIMEOUT = 300


def capture(command, cwd, env=None, timeout=TIMEOUT):
    return subprocess.run(command, cwd=cwd, env={**os.environ, **STRICT, **(env or {})}, timeout=timeout,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors='replace', check=False)


@dataclasses.dataclass(frozen=True)
class Simulator:
    """A run is the arguments of x400sim. kind has those that make a seed's plan suit the fault."""
    kind: tuple
    seeds: int
    jobs: int

    program = 'tests/sim/x400sim'
    COMPLAINT = r': (\S+) does not hold'

    def runs(self, mutant):
        told = capture([mutant, *self.kind, f'--runs={self.seeds}', f'--jobs={self.jobs}'], PLANS,
                       timeout=TIMEOUT + 5 * self.seeds).stdout
        for seed in re.findall(r'^seed (\d+):', told, re.M):
            yield ' '.join([*self.kind, '--seed', seed])
        plans = sorted(path.name for path in PLANS.glob('*.plan'))
        told = capture([mutant, '--quiet', '--replay', *plans], PLANS).stdout
        for plan in re.findall(r'^(\S+\.plan): \S+ does not hold', told, re.M):
            yield f'--replay {plan}'

    def execute(self, program, run):
        return capture([program, '--quiet', *run.split()], PLANS)

    def __str__(self):
        return f'{self.seeds} seeds and the kept plans'


@functools.cache
def meson_test(name):
    for test in json.loads((BUILD / 'meson-info/intro-tests.json').read_text()):
        if test['name'] == name:
            return test
    raise Failure(f'meson has no test {name}')


@dataclasses.dataclass(frozen=True)
class UnitTest:
    """Its only run is the one that meson makes, and has the name of the test."""
    name: str

    COMPLAINT = r'\[  FAILED  \] (.+)'

    @property
    def program(self):
        return os.path.relpath(meson_test(self.name)['cmd'][0], BUILD)

    def runs(self, mutant):
        yield self.name

    def execute(self, program, run):
        test = meson_test(run)
        return capture([program, *test['cmd'][1:]], test['workdir'] or BUILD, test['env'])

    def __str__(self):
        return f'the test {self.name}'


def complaint(judge, mutant, run):
    """The invariant or the case that fails, or None. A mutant that cannot start, or is killed from outside,
    has shown nothing."""
    done = judge.execute(mutant, run)
    told = re.search(judge.COMPLAINT, done.stdout)
    if done.returncode and told:
        return told[1]
    return 'a crash' if -done.returncode in (signal.SIGABRT, signal.SIGSEGV) else None


@functools.cache
def passes_without_fault(judge, run):
    return judge.execute(BUILD / judge.program, run).returncode == 0
