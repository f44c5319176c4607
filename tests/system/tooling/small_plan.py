# SPDX-License-Identifier: Apache-2.0
"""A small plan for test_release_check.py, which makes a copy of tools/run-tests import this file.

Each stage adds its name to ../control/ran, and then runs the script ../control/NAME."""
import os

from testing import plans, stages
from testing.results import Result, Verdict


def script(name):
    return ['sh', '-c', f'echo {name} >>../control/ran; . ../control/{name}']


class Scripted(stages.Stage):
    """Reads lines of the form "VERDICT TEST [DETAIL]"."""

    def __init__(self, name):
        super().__init__(name, script(name))

    def read(self):
        for line in self.said().splitlines():
            word, test, detail = [*line.split(' ', 2), '', ''][:3]
            if word in Verdict.__members__:
                yield Result(f'tests/a.py::{test}', Verdict[word], detail)


def small_plan():
    build, reset = stages.Build('build', script('build')), stages.Build('reset', script('reset'))
    inventory, full_forms = stages.Inventory('tiers', 'meson', ['quick']), stages.FullForms('full-forms')
    inventory.command, full_forms.command = script('tiers'), script('full-forms')
    unit, system = Scripted('unit').needing(build), Scripted('system').needing(build)
    asan = Scripted('asan').needing(reset)
    coverage = Scripted('coverage').needing(asan)
    lint, bounds = Scripted('lint'), Scripted('bounds').needing(build)
    if os.path.exists('../control/short-deadline'):
        system.within(minutes=0.05)
    lane = [inventory, full_forms, unit, system, reset, asan, coverage, lint]
    return plans.Plan('build', [[[build]], [lane], [[bounds]]], bounds=[bounds])


plans.PLANS.update(release=small_plan, ci=small_plan)
