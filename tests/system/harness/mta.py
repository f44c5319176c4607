# SPDX-License-Identifier: Apache-2.0
"""A running x400d with its own store, socket and log, and x400ctl to talk to it."""
import contextlib
import http.client
import json
import os
import pathlib
import re
import signal
import subprocess
import time
import urllib.parse

from . import sanitizers, unix_http

BUILD = pathlib.Path(os.environ.get('X400D_BUILD', 'build')).resolve()
X400D = BUILD / 'src/prog/x400d/x400d'
X400CTL = BUILD / 'src/prog/x400ctl/x400ctl'
X400LOAD = BUILD / 'src/prog/x400load/x400load'
X400DUMP = BUILD / 'src/prog/x400dump/x400dump'

OUR_USER = f'uid {os.geteuid()}' if os.geteuid() else 'root'  # as x400d names who calls its API

WAIT = 30  # seconds of a quiet machine that anything may take before a test fails
BLOCKED = 2  # seconds of a quiet machine after which a log that is behind counts as blocked
LOG_DELAY = re.compile(rb'^x400d_log_delay_seconds (.*)', re.M)
HANGS = 600  # seconds after which a command or a peer that does not end or answer is given up


def spared():
    """The part of a processor that one more process gets on this machine now."""
    average, _, _, running, _ = pathlib.Path('/proc/loadavg').read_text().split()
    wanted = max(float(average), int(running.split('/')[0]))
    return min(1, os.cpu_count() / wanted)


def wait_for(condition, what, seconds=WAIT, every=0.02):
    """Polls until condition() is true, and gives what it returned. While others take the processors
    away, the time passes as much slower as everything else. A look may start a process, so a long
    wait polls more seldom, and so does one whose looks take long."""
    began = last = time.monotonic()
    while True:
        asked = time.monotonic()
        result = condition()
        if result:
            return result
        if seconds < 0:
            raise AssertionError(f'{what}: not within {time.monotonic() - began:.0f} s')
        time.sleep(max(every, min(0.25, max((last - began) / 8, (time.monotonic() - asked) * 6))))
        now = time.monotonic()
        seconds -= (now - last) * spared()
        last = now


def is_stopped(pid):
    return pathlib.Path(f'/proc/{pid}/stat').read_text().rsplit(') ', 1)[1][0] in 'Tt'


def memory_kib(pid):
    """The largest resident size so far."""
    status = pathlib.Path(f'/proc/{pid}/status').read_text()
    return int(status.split('VmHWM:')[1].split()[0])


class CtlError(Exception):
    """x400ctl failed; code is its exit status."""

    def __init__(self, code, text):
        super().__init__(f'x400ctl: exit status {code}: {text.strip()}')
        self.code, self.text = code, text


class Daemon:
    """A process with a node file and events. prefix is put in front of the commands (ip netns exec ...)."""

    def __init__(self, place, directory, prefix):
        self.place = place
        self.directory = pathlib.Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.log = self.directory / 'stderr.log'
        self.events_file = self.directory / 'events.jsonl'
        self.config = self.directory / 'node.yaml'
        self.prefix = list(prefix)
        self.process = None

    def spawn(self, program=X400D, options=()):
        with open(self.log, 'ab') as log:
            command = [*self.prefix, sanitizers.program(program), '-c', self.config, *options]
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def check_running(self):
        if self.process.poll() is not None:
            raise AssertionError(f'{self.place.name} ended with status {self.process.returncode}:\n'
                                 + self.log.read_text(errors='replace')[-4000:])

    @property
    def running(self):
        return self.process is not None and self.process.poll() is None

    def kill(self):
        """As a power failure would."""
        process = self.process  # Another thread may start the next process as soon as this one ends.
        if self.running:
            process.send_signal(signal.SIGKILL)
            process.wait()

    def stop(self):
        """In order. The exit status must be 0, and not come from a kill."""
        if not self.running:
            return
        self.process.terminate()
        status = self.wait_end()
        assert status == 0, f'{self.place.name} ended with status {status}'

    def wait_end(self):
        """Waits until it has ended by itself; gives its exit status."""
        try:
            wait_for(lambda: self.process.poll() is not None, f'{self.place.name} ends')
        except AssertionError:
            self.kill()
            raise
        return self.process.returncode

    def restart(self):
        self.stop()
        return self.start()

    @contextlib.contextmanager
    def paused(self):
        process = self.process
        process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            process.send_signal(signal.SIGCONT)

    def memory_kib(self):
        return memory_kib(self.process.pid)

    # ---- events ---------------------------------------------------------------------------------

    def events(self, *numbers):
        """Events so far, as JSON objects; only those numbers when given."""
        if not self.events_file.exists():
            return []
        out, wanted = [], re.compile(f'"number":({"|".join(map(str, numbers))})')  # decoding all is slow
        for line in filter(wanted.search, self.events_file.read_text(errors='replace').splitlines()):
            try:
                event = json.loads(line)
            except ValueError:
                continue  # the line a kill cut in two
            if not numbers or event['number'] in numbers:
                out.append(event)
        return out

    def wait_event(self, number, count=1, seconds=WAIT):
        return wait_for(lambda: (got := Daemon.events(self, number)) and len(got) >= count and got,
                        f'{count} events {number} at {self.place.name}', seconds)


class Mta(Daemon):
    """One node."""

    def __init__(self, place, directory, site, store=None, prefix=(), debug=True):
        super().__init__(place, directory, prefix)
        self.store = store or self.directory / 'store'
        self.socket = self.directory / 'control'
        self.seed = self.directory / 'site.yaml'
        self.has_answered = False  # since its events were last read
        self.write_site(site)
        self.config.write_text(json.dumps({
            'node-name': self.directory.name, 'store': str(self.store),
            'socket': str(self.socket), 'seed': str(self.seed), **sanitizers.settings('off'),
            'log': [{'to': 'stderr', 'level': 'info'},
                    *([{'to': str(self.events_file), 'level': 'debug'}] if debug else [])]},
            indent=1) + '\n')

    def write_site(self, site):
        self.seed.write_text(json.dumps(site, indent=1) + '\n')

    # ---- life -----------------------------------------------------------------------------------

    def start(self, *options):
        self.spawn(options=options)
        wait_for(self.answers, f'{self.place.name} answers')
        return self

    def tool(self, *options, **more):
        """x400d with options that make it end: (exit status, all that it has printed)."""
        done = subprocess.run([*self.prefix, X400D, '-c', self.config, *options], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=HANGS, check=False, **more)
        return done.returncode, done.stdout.decode(errors='replace')

    def answers(self):
        self.check_running()
        try:
            return self.socket.exists() and self.look('/v1/status', 'status')
        except CtlError:
            return None

    def listening_port(self):
        [listener] = self.look('/v1/status', 'status')['listeners']
        return int(listener['local'].rsplit(':', 1)[1])

    # ---- x400ctl --------------------------------------------------------------------------------

    def run(self, *arguments, text_input=None, binary=False):
        """x400ctl as it is: (exit status, stdout, stderr)."""
        words = [*map(str, arguments)]
        done = subprocess.run([*self.prefix, sanitizers.x400ctl(X400CTL, words), '--socket', self.socket,
                               *words], input=text_input, capture_output=True,
                              timeout=HANGS, check=False)
        out = done.stdout if binary else done.stdout.decode(errors='replace')
        return done.returncode, out, done.stderr.decode(errors='replace')

    def ctl(self, *arguments, **options):
        """x400ctl --json, its answer decoded."""
        code, out, err = self.run('--json', *arguments, **options)
        if code != 0:
            raise CtlError(code, out + err)
        return json.loads(out) if out.strip() else None

    def look(self, path, *arguments):
        """What x400ctl gives for these arguments, which is the answer to GET path. Tests look some
        thousand times, and x400ctl takes ten times as long to start as the answer to come; so it is only
        started to tell of a failure."""
        with contextlib.suppress(OSError, http.client.HTTPException):
            answer = unix_http.exchange(self.socket, 'GET', urllib.parse.quote(path), None, {}, HANGS)
            if answer.status == 200:
                self.has_answered = True
                return answer.body
        return self.ctl(*arguments)

    def kill_unnoticed(self):
        """As kill(), for a test of other alerts: the next start does not report the crash."""
        self.kill()
        (self.store / 'lock').write_text('')

    def wait_logged(self):
        """Until the logs have all events so far; a thread writes them a moment later. It does not wait for
        an MTA that does not answer, nor for a log that is blocked."""
        began, patience = time.monotonic(), BLOCKED / spared()
        with contextlib.suppress(OSError, http.client.HTTPException):
            while True:
                waited = time.monotonic() - began
                metrics = unix_http.exchange(self.socket, 'GET', '/metrics', None, {}, patience)
                delay = metrics.status == 200 and LOG_DELAY.search(metrics.body)
                if not delay or not waited < float(delay[1]) < patience:
                    return
                time.sleep(0.003)

    def events(self, *numbers):
        may_hang = not isinstance(self.store, pathlib.Path) and not self.has_answered  # with its database
        if self.running and not may_hang and not is_stopped(self.process.pid):
            self.wait_logged()
        self.has_answered = False
        return super().events(*numbers)

    def send(self, sender, recipients, subject='test', text='hello\r\n', *more):
        """Submits an IPM for one of this MTA's users; gives its MTS identifier."""
        to = [part for address in recipients for part in ('--to', address)]
        answer = self.ctl('send', '--from', sender, *to, '--subject', subject, '--text', text, *more)
        return answer['mts-id']

    def tracked(self, *arguments):
        """The messages that "x400ctl track" finds. It exits with 1 if there are none yet."""
        try:
            return self.ctl('track', *arguments)['messages']
        except CtlError as error:
            if error.code != 1 or '"messages": []' not in error.text:
                raise
            return []

    def entries(self, user):
        """What lies in a user's mailbox."""
        mailbox = self.place.mailbox(user)
        return self.look(f'/v1/mailboxes{mailbox}', 'mailbox', 'list', mailbox)

    def messages(self, user):
        return [e for e in self.entries(user) if e['kind'] == 'message']

    def reports(self, user):
        return [e for e in self.entries(user) if e['kind'] == 'report']

    def wait_messages(self, user, count, seconds=WAIT):
        """Waits until at least count messages have arrived; gives them."""
        return wait_for(lambda: (got := self.messages(user)) and len(got) >= count and got,
                        f'{count} messages for {user} at {self.place.name}', seconds)

    def wait_reports(self, user, count, seconds=WAIT):
        return wait_for(lambda: (got := self.reports(user)) and len(got) >= count and got,
                        f'{count} reports for {user} at {self.place.name}', seconds)

    def queue(self):
        """Mail may pass through the queue faster than x400d can build a page. A page that is empty only for
        that reason is requested again."""
        def page():
            got = self.look('/v1/queue', 'queue', 'list')
            return got if got['items'] or not got['total'] else None
        return wait_for(page, f'the queue of {self.place.name} can be read')['items']

    def wait_idle(self, seconds=WAIT):
        """Waits until nothing is queued."""
        wait_for(lambda: not self.queue(), f'{self.place.name} has nothing queued', seconds)
