# SPDX-License-Identifier: Apache-2.0
"""Runs scenarios that wait for real timeouts at the same time, each in a thread with a network namespace of
its own. It needs 'namespaces'."""
import concurrent.futures
import contextlib
import os
import re
import threading
import traceback

from .mta import Mta
from .packet_loss import private_loopback

STARTING = threading.Semaphore(2)  # Starting everything at once would starve the scenarios that already run.


class Scenario(contextlib.ExitStack):
    """Stands in for the fixture "world", which cannot be shared between threads."""

    def __init__(self, directory):
        super().__init__()
        self.directory, self.mtas, self.figures = directory, [], []
        self.enter_context(private_loopback())
        self.callback(lambda: [daemon.kill() for daemon in self.mtas])

    def mta(self, place, site_file, **options):
        self.mtas.append(Mta(place, self.directory / place.name, site_file, **options))
        return self.mtas[-1]


def run(play, directory, template):
    with Scenario(directory) as scenario:
        scenario.template = template
        play(scenario)
    assert not [daemon.log for daemon in scenario.mtas if 'refused system call' in daemon.log.read_text()]
    return scenario.figures


def run_all(scenarios, tmp_path_factory, form, template=None):
    """X400D_SCENARIOS selects scenarios by a regular expression."""
    names = [name for name in scenarios if re.search(os.environ.get('X400D_SCENARIOS', ''), name)]
    directories = {name: tmp_path_factory.mktemp('link') for name in names}
    with concurrent.futures.ThreadPoolExecutor(len(scenarios)) as pool:
        results = {name: pool.submit(run, scenarios[name], directories[name], template) for name in names}
    failed = [name for name in names if results[name].exception()]
    for name, result in results.items():
        if name in failed:
            print(f'---- {name}, with logs in {directories[name]}')
            print(*traceback.format_exception(result.exception()))
            continue
        for what, *figure in result.result():
            form.figure(f'{name}: {what}', *figure)
    assert not failed
