# SPDX-License-Identifier: Apache-2.0
"""One sharkd for all tests of a process. It has the dissectors of tshark, which needs a third of a second to
start them: longer than most tests take."""
import atexit
import functools
import itertools
import json
import subprocess
import threading

from .mta import HANGS, memory_kib

LARGEST_KIB = 300 << 10  # sharkd grows with every file that it reads, to several GB in one test run.


class Sharkd:
    def __init__(self):
        self.process = subprocess.Popen(['sharkd', '-'], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL, text=True)
        self.requests = itertools.count(1)
        atexit.register(self.stop)
        self.ask('setconf', name='tpkt.tcp.port', value='1-65535')

    def stop(self):
        """The next test starts a new sharkd."""
        atexit.unregister(self.stop)
        shared.cache_clear()
        self.process.kill()
        self.process.wait()

    def ask(self, method, **params):
        request = {'jsonrpc': '2.0', 'id': next(self.requests), 'method': method, 'params': params}
        watchdog = threading.Timer(HANGS, self.process.kill)
        watchdog.start()
        try:
            print(json.dumps(request), file=self.process.stdin, flush=True)
            answer = json.loads(next(line for line in self.process.stdout if line.strip()))
        except BaseException:
            self.stop()
            raise
        finally:
            watchdog.cancel()
        assert 'result' in answer, f'sharkd: {answer}'
        return answer['result']

    def frames(self, path, display_filter):
        """The numbers of the frames that pass the filter, all TCP being read as RFC 1006."""
        assert self.ask('load', file=str(path)) == {'status': 'OK'}
        # It remembers which frames passed a filter by the filter's text, even for another file.
        unique = f'({display_filter}) and frame.number != {2 ** 31 + next(self.requests)}'
        found = self.ask('frames', filter=unique, column0='frame.number:0')
        if memory_kib(self.process.pid) > LARGEST_KIB:
            self.stop()
        return [frame['num'] for frame in found]


@functools.cache
def shared():
    return Sharkd()
