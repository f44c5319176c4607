# SPDX-License-Identifier: Apache-2.0
"""Each test has a short form, and with X400D_FULL=1 a full one, which needs a quiet machine: only there
do figures that depend on its speed count."""
import contextlib
import os
import time


class Form:
    full = os.environ.get('X400D_FULL') == '1'

    def __init__(self):
        self.figures = {}

    @classmethod
    def pick(cls, short, full):
        return full if cls.full else short

    def figure(self, what, value, bound=None):
        """A bound is checked when the test has ended, so that a miss hides nothing graver."""
        self.figures.setdefault((what, bound), []).append(value)

    @contextlib.contextmanager
    def within(self, seconds, what):
        began = time.monotonic()
        yield
        self.figure(f'{what}, s', time.monotonic() - began, seconds)
