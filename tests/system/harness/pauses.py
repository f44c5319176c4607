# SPDX-License-Identifier: Apache-2.0
"""A pytest plugin that finds tests that pass only if they run quickly.

A busy machine can suspend a test at any line while the daemons and their timers keep running. This plugin
does so on purpose. It sleeps before each line of a test, and of the functions that the test calls in its own
file, the first time that the line is reached. Fixtures and other threads are not paused.

    PYTHONPATH=tests/system pytest-3 -p harness.pauses -n 30 tests/system/peers

A sleeping test uses no CPU, so use many workers. The pauses add up, and can exceed a timeout that no single
pause would. To see whether one pause is enough to fail a test, name the line:

    PYTHONPATH=tests/system pytest-3 -p harness.pauses --pause 3 --pause-at 120 FILE::TEST"""
import sys
import time

import pytest


def pytest_addoption(parser):
    parser.addoption('--pause', type=float, default=1.2, metavar='SECONDS', help='the length of each pause')
    parser.addoption('--pause-at', type=int, action='append', metavar='LINE',
                     help='pause only before this line; may be repeated')


@pytest.hookimpl(hookwrapper=True)
def pytest_pyfunc_call(pyfuncitem):
    options, test_file = pyfuncitem.config.option, str(pyfuncitem.path)
    paused_lines = set()

    def trace(frame, event, _):
        if frame.f_code.co_filename != test_file:
            return None
        is_selected = not options.pause_at or frame.f_lineno in options.pause_at
        if event == 'line' and is_selected and frame.f_lineno not in paused_lines:
            paused_lines.add(frame.f_lineno)
            time.sleep(options.pause)
        return trace

    previous = sys.gettrace()
    sys.settrace(trace)
    yield
    sys.settrace(previous)
