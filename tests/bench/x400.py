# SPDX-License-Identifier: Apache-2.0
"""An x400d that relays between two ends of x400load."""
import contextlib
import json
import os
import pathlib
import subprocess
import sys
from typing import NamedTuple

import measure
from measure import TIMEOUT

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

FAR_PORT = 1024 + 102
BASELINE_MESSAGES = 2000


class Relay:
    """A fresh x400d with an empty store in directory, a neighbour that sends and one that takes."""
    name = 'x400d'
    daemon: pathlib.Path | None = None  # the x400d of another build, which takes the place of ours

    def __init__(self, build, directory, associations=50, line=None):
        """line: the sink is at its far end, and connectors have their defaults, as for anybody."""
        os.environ['X400D_BUILD'] = str(build)
        from harness import mta, site  # they look for the programs when imported
        self.program = pathlib.Path(build, 'src/prog/x400load/x400load')
        self.source, here = site.Place('source'), site.Place('relay')
        self.sink = site.Place('sink', line.far, FAR_PORT) if line else site.Place('sink')
        self.side = site.Place('side')
        limits = {'max-associations': associations, 'threshold': 10, 'open-interval': 600,
                  'remote-mta-name': self.source.name}
        sink = self.sink
        if line:
            limits = {'remote-mta-name': self.source.name, **dict.fromkeys(site.QUICK)}
            sink = (self.sink, {'local-address': line.near})
        neighbours = [self.source, sink, self.side]
        server = {'max-associations': 10000, 'max-connections': 10000}
        self.site = site.site(here, neighbours, server=server, **limits)
        self.mta = mta.Mta(here, directory, self.site, debug=False)

    def add_rules(self, count: int) -> None:
        """Adds mail rules that match none of the load, with each kind of field and address in turn."""
        conditions = ('from:"S=Spam{n}; P=OTHER; C=FR"', 'to:"S=Left{n}"', 'from:*@spam{n}.example',
                      'from:user{n}@example.org', 'to:EGLLZTZX,LF*', 'to:ann', 'size>{n}G', 'mailbox:bob',
                      'connector:"to side" content-type:EDI', 'priority:urgent', 'label:secret',
                      'recipient:unknown')
        for n in range(1, count + 1):
            self.site['objects'][f'{self.mta.place.base}/cn=Configuration/cn=Rules/cn=rule {n}'] = {
                'condition': conditions[n % len(conditions)].format(n=n), 'action': 'reject'}
        self.mta.write_site(self.site)

    def __enter__(self):
        from harness.mta import X400D, wait_for
        self.mta.spawn(self.daemon or X400D)
        wait_for(self.mta.answers, 'x400d answers')
        return self

    def __exit__(self, *_):
        self.mta.kill()

    @property
    def pid(self):
        return self.mta.process.pid

    def command(self, *arguments):
        return [self.program, '--json', '--name', self.source.name, '--password',
                self.source.password, '--from', self.source.address, '--originator',
                self.source.user('load'), *map(str, arguments)]

    def sending(self, messages, to=None):
        """Arguments for messages to somebody at the sink."""
        here = self.mta.place
        return ['--to', f'{here.address}:{here.port}', '-m', messages, '--recipient',
                (to or self.sink).user('bob')]

    def taking(self, at=None):
        at = at or self.sink
        return ['--listen', f'{at.address}:{at.port}']

    def load(self, *arguments):
        """Runs x400load to its end; the object that it ends with."""
        done = subprocess.run(self.command('--wait', 120, *arguments), stdout=subprocess.PIPE,
                              timeout=TIMEOUT, check=False)
        result = json.loads(done.stdout.splitlines()[-1])
        if not result['ok'] or result['sent'].get('lost'):
            raise RuntimeError(f'x400load: {result}')
        return result

    @contextlib.contextmanager
    def background(self, stage, *arguments):
        """x400load that goes on meanwhile, once it has come to a stage: listening, holding."""
        process = subprocess.Popen(self.command(*arguments), stdout=subprocess.PIPE)
        try:
            while stage not in (line := json.loads(process.stdout.readline())):
                if 'ok' in line:
                    raise RuntimeError(f'x400load: {line}')
            yield process
        finally:
            process.terminate()
            process.wait()

    def measure(self, size, sessions, messages, rate=None):
        """One run: what went through, and what it cost. x400load is at both ends."""
        before = measure.cpu_seconds(self.pid)
        pace = ['--rate', rate] if rate else []
        result = self.load(*self.sending(messages), *self.taking(), '-c', sessions, '-s', size,
                           *pace)
        latency = result['arrived']['latency-us']
        return {'seconds': result['arrived']['seconds'],
                'cpu': measure.cpu_seconds(self.pid) - before, 'load-cpu': result['cpu-seconds'],
                'p50': latency['p50'], 'p99': latency['p99'], 'max': latency['max'],
                'memory': measure.memory_kib(self.pid, 'VmHWM')}


class Baseline(NamedTuple):
    """Relaying messages of 1 KiB, one at a time. A benchmark that has no closer comparison divides by these
    figures, so that its limits do not depend on the speed of the host. Such a ratio still depends on the
    disk, so its limit needs a wide margin."""
    rate: float
    cpu_ms: float  # of x400d, for each message


def baseline(build: pathlib.Path, directory: pathlib.Path) -> Baseline:
    with Relay(build, directory, 1) as relay:
        run = relay.measure(measure.KIB, 1, BASELINE_MESSAGES)
    return Baseline(BASELINE_MESSAGES / run['seconds'], 1000 * run['cpu'] / BASELINE_MESSAGES)
