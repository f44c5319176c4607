# SPDX-License-Identifier: Apache-2.0
"""Each test has a short form, and with X400D_FULL=1 a full one, which needs a quiet machine: only there
do figures that depend on its speed count."""
import collections
import contextlib
import os
import statistics
import time


class Figure(collections.namedtuple('Figure', 'what bound worst')):
    """worst is max or min."""

    def holds(self, values):
        return self.bound is None or self.worst(*values, self.bound) == self.bound

    def tell(self, values):
        spread = f' at worst, median of {len(values)}: {statistics.median(values):.2f}' if values[1:] else ''
        bound = '' if self.bound is None else f' (bound: {self.bound})'
        return f'{self.what}: {round(self.worst(values), 2)}{spread}{bound}'


class Form:
    full = os.environ.get('X400D_FULL') == '1'
    distance_ms = int(os.environ.get('X400D_FAR', '0'))  # the round trip to the database

    def __init__(self):
        self.figures = collections.defaultdict(list)

    @classmethod
    def pick(cls, short, full):
        return full if cls.full else short

    def figure(self, what, value, bound=None):
        """A bound is checked when the test has ended, so that a miss hides nothing graver."""
        self.figures[Figure(what, bound, max)].append(value)

    def floor(self, what, value, bound):
        """A figure that must reach its bound: it shows that the test was as hard as it says."""
        self.figures[Figure(what, bound, min)].append(value)

    @contextlib.contextmanager
    def within(self, seconds, what):
        began = time.monotonic()
        yield
        self.figure(f'{what}, s', time.monotonic() - began, seconds)
