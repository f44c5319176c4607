# SPDX-License-Identifier: Apache-2.0
"""Counts the instructions of x400d and its libraries for several jobs, and compares them with an older build.

Both builds are counted in the same run, so the processor, the compiler and the libraries affect both alike.
The load on the machine does not matter either. x400d's clocks are stopped (stopped_clock.c), and it gets its
input in fixed portions, each when it has finished with the previous one. So reads and commits always fall
into the same groups."""
import argparse
import contextlib
import json
import os
import pathlib
import random
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import configuration_changes
import measure
import sheets
import start
import x400
from measure import KIB, MIB, wait_asleep

STOPPED_CLOCK = pathlib.Path(__file__).with_name('stopped_clock.c')
# To accept the cost of a change, raise the job's value and give the reason. A negative value keeps a gain
# over the last release. Reset all values to 0.03 after the next release.
ALLOWED_GROWTH = {'relay-1KiB': 0.03, 'relay-1MiB': 0.03, 'import': 0.03, 'start': 0.03,
                  'quota': 0.03, 'display-name': 0.03, 'leave': 0.03, 'tracking-search': 0.03,
                  'eml': 0.03, 'change': 0.03, 'list-quota': 0.03, 'outcome-search': 0.03,
                  'connector-search': 0.03, 'alias': 0.03}
RELAYED = {KIB: 150, MIB: 6}  # messages of each size
QUEUED, MAILBOXES = 30000, 500
PEOPLE, TRACKED, STORED, TEXT_LINES = 5000, 1000, 1000, 3000  # of the site that has been in use
CONNECTORS = 500  # while a mailbox is changed
ALIASES = 3000
MEMBERS, TO_LIST, PENDING = 100, 10, 500  # of the site with a list
# Whether a write splits a page of the store is a matter of chance, and adds about 5% to a small job.
# Such a job is therefore counted as the mean of many runs.
RUNS = 30
PORTION = 32 * KIB
# Callgrind would count "rep movsb" once for each octet, and copies would then outweigh all else.
TUNABLES = ':'.join(f'glibc.cpu.x86_rep_{name}_threshold={measure.GIB}' for name in ('movsb', 'stosb'))

Job = Callable[[str], object]
Jobs = dict[str, tuple[Job, Sequence[str]]]


class Counted:
    """An x400d under callgrind. Each count leaves its profile in the build directory."""

    def __init__(self, relay: x400.Relay, build: pathlib.Path, stack: contextlib.ExitStack) -> None:
        from harness.mta import wait_for
        self.relay, self.build, self.stack, self.dumps = relay, build, stack, 0
        self.listener = stack.enter_context(socket.create_server((relay.sink.address, relay.sink.port)))
        self.ends: dict[socket.socket, socket.socket] = {}  # where the input of each socket goes
        mta, clock = relay.mta, relay.mta.directory / 'stopped_clock.so'
        subprocess.run(['cc', '-O2', '-shared', '-fPIC', '-o', clock, STOPPED_CLOCK], check=True)
        mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'seccomp': 'off'}))
        mta.prefix = ['env', '-i', f'LD_PRELOAD={clock}', f'GLIBC_TUNABLES={TUNABLES}',
                      f'TMPDIR={mta.directory}', shutil.which('valgrind'), '--tool=callgrind', '--vgdb=no',
                      '--instr-atstart=no', f'--callgrind-out-file={mta.directory}/callgrind']
        mta.spawn(build / start.DAEMON)
        mta.prefix = []
        stack.callback(mta.kill)
        wait_for(lambda: mta.check_running() or mta.socket.exists(), 'x400d starts', x400.TIMEOUT)

    def count(self, name: str = '') -> int:
        """The instructions since the last count."""
        from harness.mta import wait_for
        wait_asleep(self.relay.pid)
        self.dumps += 1
        profile = self.relay.mta.directory / f'callgrind.{self.dumps}'
        os.kill(self.relay.pid, signal.SIGURG)
        total = wait_for(lambda: profile.exists() and re.search(r'\ntotals: (\d+)\n', profile.read_text()),
                         'callgrind writes its counts')
        if name:
            shutil.copy(profile, self.build / f'callgrind.{name}')
        return int(total[1])

    def count_job(self, name: str, job: Job, arguments: Sequence[str]) -> int:
        """The mean of the job's runs. The first run prepares statements, and is not counted."""
        first, *counted = arguments
        job(first)
        self.count()
        for argument in counted:
            job(argument)
            wait_asleep(self.relay.pid)
        return self.count(name) // len(counted)

    def join(self, listener: socket.socket, caller: Any, called: Any) -> None:
        near = listener.accept()[0]
        far = socket.create_connection((called.address, called.port), source_address=(caller.address, 0))
        for one, other in ((near, far), (far, near)):
            one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.ends[self.stack.enter_context(one)] = other

    def pass_portion(self, end: socket.socket) -> None:
        """A side that has already closed answers with a reset. That is passed on like a close, because
        the exit status of x400load and the queue show whether all messages have passed."""
        with contextlib.suppress(ConnectionError):
            if octets := end.recv(PORTION):
                self.ends[end].sendall(octets)
                return
        with contextlib.suppress(OSError):
            self.ends.pop(end).shutdown(socket.SHUT_WR)

    def pass_messages(self, size: int, messages: int, sink: int) -> None:
        """Stands in both connections. The older one, to the sink, goes first, so each message has left
        before the next comes."""
        relay, here = self.relay, self.relay.mta.place
        with socket.create_server((here.address, 0)) as entrance:
            source = subprocess.Popen(
                relay.command('--to', '%s:%d' % entrance.getsockname(), '--recipient', relay.sink.user('bob'),
                              '-m', messages, '-s', size, '-c', 1, '--wait', 120), stdout=subprocess.PIPE)
            self.stack.callback(source.kill)
            entrance.settimeout(x400.TIMEOUT)
            self.join(entrance, relay.source, here)
        while True:
            sources = [source.pid] if source.poll() is None else []
            wait_asleep(relay.pid, sink, *sources)
            ready = select.select([self.listener, *self.ends], [], [], 0.1)[0]
            if self.listener in ready:
                self.join(self.listener, here, relay.side)
            elif ready:
                self.pass_portion(ready[0])
            elif not sources:
                break
        if source.returncode:
            raise RuntimeError(f'x400load: {source.communicate()[0]!r}')


def numbered(pattern: str, first: int = 1) -> list[str]:
    """A different argument for each run of a job."""
    return [pattern.format(number) for number in range(first, first + 1 + RUNS)]


def count_relaying(daemon: Counted) -> Iterator[tuple[str, int]]:
    relay = daemon.relay
    wait_asleep(relay.pid)
    with relay.background('listening', *relay.taking(relay.side), '-m', 0) as sink:
        for size, messages in RELAYED.items():
            name = 'relay-' + measure.size_name(size).replace(' ', '')
            daemon.pass_messages(size, 1, sink.pid)  # the first prepares statements
            daemon.count()
            daemon.pass_messages(size, messages, sink.pid)
            yield name, daemon.count(name) // messages
    if relay.mta.ctl('connector', 'show', relay.mta.place.connector(relay.sink))['queued']:
        raise RuntimeError('x400d has not sent all messages')


def count_import(daemon: Counted) -> int:
    mta = daemon.relay.mta
    gateway = {f'{mta.place.base}/cn=Configuration/cn=Gateways/cn=Internet':
               {'domain': 'x400.example.com', 'or-address': f'{mta.place.space}; O=MailGate'}}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': gateway}).encode())
    daemon.count()
    mta.ctl('import', '-', text_input=sheets.exchange_export(MAILBOXES).encode())
    return daemon.count('import')


def count_change(daemon: Counted) -> int:
    """A change to a mailbox, which affects none of the connectors, nor the gateway."""
    from harness import gateway, site
    mta = daemon.relay.mta
    objects = configuration_changes.objects(mta.place, 'connectors', CONNECTORS)
    objects |= gateway.gateway_objects(mta.place, site.Place('gate'))
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    return daemon.count_job('change', lambda setting: mta.ctl('set', mta.place.mailbox('bob'), setting),
                            numbered('quota={}', 8000))


def count_alias(daemon: Counted) -> int:
    """A new alias, beside many others. It needs the gateway of count_change()."""
    from harness import gateway
    mta, user = daemon.relay.mta, daemon.relay.sink.user
    objects = {f'{gateway.gateway_dn(mta.place)}/cn=Aliases/cn=a{n}':
               {'internet-address': f'a{n}@{gateway.DOMAIN}', 'or-address': user(f'a{n}')}
               for n in range(ALIASES)}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    return daemon.count_job(
        'alias', lambda who: mta.ctl('add', 'alias', f'{who}@{gateway.DOMAIN}', user(who)), numbered('new{}'))


def count_jobs(relay: x400.Relay, build: pathlib.Path, jobs: Jobs) -> Iterator[tuple[str, int]]:
    from harness.mta import wait_for
    with contextlib.ExitStack() as stack:
        daemon = Counted(relay, build, stack)
        wait_for(relay.mta.answers, 'x400d answers', x400.TIMEOUT, every=0.2)
        for name, (job, arguments) in jobs.items():
            yield name, daemon.count_job(name, job, arguments)


def count_used_site(relay: x400.Relay, build: pathlib.Path) -> Iterator[tuple[str, int]]:
    """Jobs whose cost could grow with the site."""
    import search  # The harness looks for the programs when it is imported.
    mta, here = relay.mta, relay.mta.place
    with relay:
        search.fill(relay, TRACKED, random.Random(1))
        relay.load(*relay.sending(STORED, to=here), '-c', 20)
        people = ''.join(f',user{n},Pat,Clerk{n}\n' for n in range(PEOPLE))
        mta.ctl('import', '-', text_input=f'class,login,given name,surname\n{people}'.encode())
        for lines in 1, TEXT_LINES:
            mta.send('bob', ['ann'], 'Order', 'Grüße aus Zürich\n' + 'The pallets leave on Friday.\n' * lines)
        short, long = (entry['id'] for entry in mta.messages('ann'))
        mta.ctl('set', here.server, 'default-size-quota=2G')
        mta.stop()
    jobs: Jobs = {
        'quota': (lambda to: relay.load(*relay.sending(1), '--recipient', here.user(to)),
                  ['ann'] + RUNS * ['bob']),
        'display-name': (lambda to: mta.send('ann', [to]), numbered('Pat Clerk{}')),
        'leave': (lambda who: mta.ctl('leave', who, '--keep-mail'), numbered('user{}', 100)),
        'tracking-search': (lambda term: search.search(relay, '/v1/track/search', term),
                            ['subject:urgently', 'Zimmer']),
        'eml': (lambda entry: mta.look(f'/v1/mailboxes{here.mailbox("ann")}/{entry}/eml'), [short, long])}
    yield from count_jobs(relay, build, jobs)


def count_site_with_list(relay: x400.Relay, build: pathlib.Path) -> Iterator[tuple[str, int]]:
    """The queued messages have the name of the connector "to side" in their recipient's address."""
    import search
    mta, here = relay.mta, relay.mta.place

    def send(to: str, count: int = 1) -> None:
        relay.load(*relay.sending(count), '--recipient', to)

    def track(term: str) -> None:
        search.search(relay, '/v1/track/search', term)

    with relay:
        search.fill(relay, TRACKED, random.Random(1))
        members = ''.join(f',user{n},Pat,Clerk{n},team\n' for n in range(MEMBERS))
        sheet = f'class,login,given name,surname,member of\nlist,team\n{members}'
        mta.ctl('import', '-', text_input=sheet.encode())
        send(here.user('team'), TO_LIST)
        mta.ctl('connector', 'pause', here.connector(relay.side))
        send(relay.side.user('bob'), PENDING)
        mta.ctl('set', here.server, 'default-size-quota=2G')
        mta.stop()
    yield from count_jobs(relay, build, {'outcome-search': (track, ['outcome:bounced', 'outcome:pending']),
                                         'connector-search': (track, ['Zimmer', 'connector:side']),
                                         'list-quota': (send, 2 * [here.user('team')])})


def count_all(build: pathlib.Path, clients: pathlib.Path, scratch: pathlib.Path) -> Iterator[tuple[str, int]]:
    """Only x400d comes from the build that is counted. x400ctl and x400load come from clients."""
    scratch.mkdir()
    with contextlib.ExitStack() as stack:
        daemon = Counted(x400.Relay(clients, scratch / 'relay', 1), build, stack)
        yield from count_relaying(daemon)
        yield 'import', count_import(daemon)
        yield 'change', count_change(daemon)
        yield 'alias', count_alias(daemon)
    relay, used = x400.Relay(clients, scratch / 'start', 1), x400.Relay(clients, scratch / 'used')
    relay.daemon = used.daemon = build / start.DAEMON  # An older x400d may not be able to open a newer store.
    start.fill(relay, QUEUED)
    with contextlib.ExitStack() as stack:
        daemon = Counted(relay, build, stack)
        if not select.select([daemon.listener], [], [], x400.TIMEOUT)[0]:
            raise RuntimeError('x400d does not call the sink')
        yield 'start', daemon.count('start')
    yield from count_used_site(used, build)
    with_list = x400.Relay(clients, scratch / 'list')
    with_list.daemon = used.daemon
    yield from count_site_with_list(with_list, build)


def compiler(build: pathlib.Path) -> str:
    """The compiler's version and optimisation level."""
    words = json.loads((build / 'compile_commands.json').read_text())[0]['command'].split()
    program = words[1] if words[0].endswith('ccache') else words[0]
    version = subprocess.check_output([program, '--version'], text=True).splitlines()[0]
    return ' '.join([version, *(word for word in words if word.startswith('-O'))])


def judge(new: dict[str, int], old: dict[str, int]) -> tuple[list[str], list[str]]:
    """The bounds that were missed, and the lines to print."""
    growth = {name: new[name] / old[name] - 1 for name in ALLOWED_GROWTH}
    rows = [[name, f'{old[name]:,}', f'{new[name]:,}', f'{growth[name]:+.2%}'] for name in growth]
    lines = measure.table(['instructions', 'old', 'new', ''], rows)
    missed = [f'{name} has grown by over {allowed:.0%}' if allowed >= 0 else
              f'{name} no longer needs {-allowed:.0%} less than in the last release'
              for name, allowed in ALLOWED_GROWTH.items() if growth[name] > allowed]
    if missed:
        lines.append('To see the profile of either build: callgrind_annotate BUILD/callgrind.NAME')
    return missed, lines


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    if compiler(arguments.build) != compiler(arguments.against):
        sys.exit(f'The builds cannot be compared: {arguments.build} uses {compiler(arguments.build)}, '
                 f'but {arguments.against} uses {compiler(arguments.against)}. Rebuild one of them.')
    if not shutil.which('valgrind'):
        sys.exit('needs valgrind: tools/deps bench')
    counts: dict[str, dict[str, int]] = {'old': {}, 'new': {}}
    for age, build in ('old', arguments.against), ('new', arguments.build):
        for name, count in count_all(build, arguments.build, pathlib.Path(scratch, age)):
            say(f'  {name}, {age}: {count:,}')
            counts[age][name] = count
    missed, lines = judge(counts['new'], counts['old'])
    return {'instructions': counts['new'], 'against': counts['old'], 'missed': missed}, '\n'.join(lines)
