# SPDX-License-Identifier: Apache-2.0
"""A small plan for test_release_check.py, which makes a copy of tools/run-tests import this file.

Each stage adds its name to ../control/ran, and then runs the script ../control/NAME."""
import dataclasses
import os

from testing import plans, stages
from testing.results import Result, Verdict


def script(name):
    return ['sh', '-c', f'echo {name} >>../control/ran; . ../control/{name}']


class Scripted(stages.Stage):
    """Reads lines of the form "VERDICT TEST [DETAIL]"."""
    arguments = []

    def __init__(self, name):
        super().__init__(name, script(name))
        self.reading(f'tests/{name}/*', f'docs/{name}.md')

    def read(self):
        for line in self.said().splitlines():
            word, test, detail = [*line.split(' ', 2), '', ''][:3]
            if word in Verdict.__members__:
                yield Result(f'tests/a.py::{test}', Verdict[word], detail)


def listing(name, listed):
    stage = stages.Listing(name, [])
    stage.command, stage.stages = script(name), [listed]
    return stage


def small_plan():
    build, reset = stages.Build('build', script('build')), stages.Build('reset', script('reset'))
    inventory = stages.Inventory('tiers', 'meson', ['quick'])
    inventory.command = script('tiers')
    unit, system = Scripted('unit').needing(build), Scripted('system').needing(build)
    asan = Scripted('asan').needing(reset)
    coverage = Scripted('coverage').needing(asan)
    lint, sample = Scripted('lint'), Scripted('sample')
    month, bounds = Scripted('month').needing(build), Scripted('bounds').needing(build)
    if os.path.exists('../control/short-deadline'):
        system.within(minutes=0.05)
    lane = [inventory, listing('long-tests', month), listing('full-forms', bounds), unit, system, reset, asan,
            coverage, lint, sample]
    return plans.Plan('build', [[[build]], [lane], [[month, bounds]]], long=[month], bounds=[bounds],
                      repeats=[sample])


plans.PLANS.update(release=small_plan, ci=small_plan,
                   long=lambda: dataclasses.replace(small_plan(), is_long_check=True))
