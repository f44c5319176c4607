# SPDX-License-Identifier: Apache-2.0
"""One sharkd for all tests of a process. It has the dissectors of tshark, which needs a third of a second to
start them: longer than most tests take."""
import atexit
import functools
import itertools
import json
import subprocess
import threading

from .mta import HANGS


class Sharkd:
    def __init__(self):
        self.process = subprocess.Popen(['sharkd', '-'], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL, text=True)
        self.requests = itertools.count(1)
        atexit.register(self.process.communicate)  # it ends with its input
        self.ask('setconf', name='tpkt.tcp.port', value='1-65535')

    def ask(self, method, **params):
        request = {'jsonrpc': '2.0', 'id': next(self.requests), 'method': method, 'params': params}
        watchdog = threading.Timer(HANGS, self.process.kill)
        watchdog.start()
        try:
            print(json.dumps(request), file=self.process.stdin, flush=True)
            answer = json.loads(next(line for line in self.process.stdout if line.strip()))
        except BaseException:
            shared.cache_clear()  # the next test gets another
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
        return [frame['num'] for frame in self.ask('frames', filter=unique, column0='frame.number:0')]


@functools.cache
def shared():
    return Sharkd()
