# SPDX-License-Identifier: Apache-2.0
"""Runs the phases of a plan, with the lanes of each phase in parallel, and shows their progress."""
import collections
import concurrent.futures
import dataclasses
import shutil
import sys
import threading
import time
from collections.abc import Sequence

from . import durations
from .results import Result, Verdict
from .stages import Build, Stage

SECONDS_BETWEEN_LINES = 30  # of progress, where it cannot be rewritten in place
FAILURES_SHOWN = 5  # of one stage
LINES_SHOWN = 120  # of one failure

Lane = Sequence[Stage]
Phase = Sequence[Lane]


def clock(seconds: float) -> str:
    return f'{int(seconds) // 60:2}:{int(seconds) % 60:02}'


def shortened(text: str) -> str:
    lines = [line[:500] for line in text.strip().splitlines()]
    if len(lines) > LINES_SHOWN:
        lines[LINES_SHOWN // 2:-LINES_SHOWN // 2] = ['[...]']
    return '\n'.join(f'    {line}' for line in lines)


class Run:
    def __init__(self, phases: Sequence[Phase], saves_durations: bool = False) -> None:
        self.phases, self.saves_durations = phases, saves_durations
        self.began = time.monotonic()
        self.running: list[Stage] = []
        self.good: dict[Stage, concurrent.futures.Future[bool]] = {
            stage: concurrent.futures.Future() for phase in phases for lane in phase for stage in lane}
        self.results: list[Result] = []
        self.interrupted = False
        self.is_stopping = False  # no further stage may start
        self.screen = threading.Lock()
        self.in_place = sys.stdout.isatty()

    def say(self, text: str, end: str = '\n') -> None:
        with self.screen:
            print('\r\033[K' * self.in_place + text, end=end, flush=True)

    def show_progress(self) -> None:
        shares = [(stage.name, stage.percent()) for stage in self.running[:]]
        line = f'{clock(time.monotonic() - self.began)}  ... ' + '; '.join(
            name if percent is None else f'{name} {percent} %' for name, percent in shares)
        if self.in_place:
            self.say(line[:shutil.get_terminal_size().columns - 1], end='')
        else:
            self.say(line)

    def show_end(self, stage: Stage, results: list[Result], seconds: float) -> None:
        counts = collections.Counter(result.verdict for result in results)
        words = [f'{counts[verdict]} {verdict.name.lower()}'
                 for verdict in (Verdict.PASSED, Verdict.FAILED) if counts[verdict]]
        outcome = ', '.join(words) or ('done' if isinstance(stage, Build) else 'nothing ran')
        lines = [f'{clock(time.monotonic() - self.began)}  {stage.name}: {outcome} '
                 f'in {clock(seconds).strip()} (CPU {clock(stage.processor_seconds).strip()})']
        lines += [f'       {note}' for note in stage.notes()]
        failed = [result for result in results if result.verdict == Verdict.FAILED]
        for result in failed[:FAILURES_SHOWN]:
            lines += ['', f'FAILED {result.test}', shortened(result.detail)]
        if failed:
            files = f', and its files are in {stage.scratch}' if stage.scratch.exists() else ''
            lines += [f'The full output of this stage is in {stage.log}{files}.', '']
        self.say('\n'.join(lines))

    def save_duration(self, duration: durations.Duration) -> None:
        try:
            durations.save(duration)
        except OSError as error:  # The results of the tests remain valid.
            self.say(f'Cannot save the duration of {duration.stage} in {durations.FILE}: {error.strerror}')

    def results_of(self, stage: Stage) -> list[Result]:
        return [dataclasses.replace(result, stage=stage.name) for result in stage.run()]

    def run_stage(self, stage: Stage) -> bool:
        if not all(self.good[needed].result() for needed in stage.needed) or self.is_stopping:
            return False  # the build has failed, and said so
        began = time.monotonic()
        stage.log.unlink(missing_ok=True)
        self.running.append(stage)
        results = self.results_of(stage)
        self.running.remove(stage)
        self.results += results
        is_good = all(result.verdict != Verdict.FAILED for result in results)
        if is_good or self.interrupted or not any(stage.scratch.iterdir()):
            shutil.rmtree(stage.scratch, ignore_errors=True)
        if self.interrupted:
            return is_good
        seconds = time.monotonic() - began
        self.show_end(stage, results, seconds)
        if self.saves_durations:
            self.save_duration(durations.Duration(stage.name, seconds, stage.processor_seconds, is_good))
        return is_good

    def run_lane(self, lane: Lane) -> None:
        try:
            for stage in lane:
                self.good[stage].set_result(self.run_stage(stage))
        finally:  # no other lane may wait for ever
            for stage in lane:
                if not self.good[stage].done():
                    self.good[stage].set_result(False)

    def run_phase(self, phase: Phase) -> None:
        with concurrent.futures.ThreadPoolExecutor(len(phase)) as pool:
            lanes = [pool.submit(self.run_lane, lane) for lane in phase]
            try:
                while concurrent.futures.wait(lanes, 1 if self.in_place else SECONDS_BETWEEN_LINES).not_done:
                    self.show_progress()
            except KeyboardInterrupt:  # the terminal has interrupted the commands too
                self.interrupted = self.is_stopping = True
                self.say('Interrupted; waiting for the tests to end their processes.')
                raise
        for lane in lanes:
            lane.result()

    def run(self) -> list[Result]:
        for phase in self.phases:
            self.run_phase(phase)
        return self.results
