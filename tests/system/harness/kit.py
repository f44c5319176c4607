# SPDX-License-Identifier: Apache-2.0
"""x400load as a station of air navigation."""
import json
import subprocess
import threading

from .mta import HANGS, X400LOAD, wait_for


class Kit:
    """A running x400load. arrivals are the lines of --trace, and numbers those of their messages."""

    def __init__(self, *options):
        command = [X400LOAD, '--json', '--trace', '--distress', 0, '--wait', HANGS, *options]
        self.process = subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE)
        self.arrivals, self.numbers, self.said = [], set(), {}
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        with self.process.stdout as lines:
            for line in map(json.loads, lines):
                if 'verdict' in line:
                    self.arrivals.append(line)
                    self.numbers.add(line['number'])
                else:
                    self.said |= line

    def listening(self):
        return wait_for(lambda: self.said.get('listening'), 'x400load listens')

    def result(self, **patience):
        wait_for(lambda: not self.reader.is_alive(), 'x400load ends', **patience)
        assert self.process.wait() == (0 if self.said['ok'] else 1)
        return self.said

    def stop(self):
        self.process.terminate()
        return self.result()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
