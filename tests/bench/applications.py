# SPDX-License-Identifier: Apache-2.0
"""What the mail API costs: many waiting clients, and the largest messages. Each part has its own x400d and
x400-admin."""
import base64
import concurrent.futures
import contextlib
import json
import os
import pathlib
import statistics
import time
import uuid

import access
import measure
from access import Figure
from measure import KIB, MIB

CLIENTS, WAITING_CLIENTS = 10, 200
DELIVERIES = 20
LARGEST_FILE = 12 * MIB - KIB  # In base64, it fills a request of 16 MiB.
PAUSE = 0.1  # seconds in which a request that has been sent reaches its waiting state


@contextlib.contextmanager
def running(build, directory):
    """Yields the MTA, which has the mailboxes u1 and u2, and its console."""
    office = access.Office(build, directory, 2)
    from harness import console  # It looks for the programs when it is imported.
    console.trust(office.mta)
    with office:
        admin = console.Console(office.mta).start()
        try:
            yield office, admin
        finally:
            admin.stop()


class Client:
    """An application that keeps its HTTPS connection open. It does not use http.client, which would take
    much more CPU time from the servers than x400load does in the comparison."""

    def __init__(self, socket, token):
        self.socket, self.reader, self.token = socket, socket.makefile('rb'), token

    def request(self, method, path, body=b'', header_lines=''):
        head = (f'{method} /api/v1/mail{path} HTTP/1.1\r\nHost: localhost\r\n{header_lines}'
                f'Authorization: Bearer {self.token}\r\nContent-Length: {len(body)}\r\n\r\n')
        self.socket.sendall(head.encode() + body)

    def response(self):
        status_line, length = self.reader.readline(), 0
        while line := self.reader.readline().strip():
            if line.startswith(b'Content-Length:'):
                length = int(line.split()[1])
        body = self.reader.read(length)
        if not status_line.startswith(b'HTTP/1.1 200'):
            raise RuntimeError(f'a request has failed: {status_line + body}')
        return json.loads(body)

    def send(self, body, count=1):
        for _ in range(count):
            self.request('POST', '/send', body, f'Idempotency-Key: {uuid.uuid4()}\r\n')
            self.response()

    def close(self):
        self.reader.close()
        self.socket.close()


@contextlib.contextmanager
def token_for(admin, mailbox):
    """Yields a function that connects a client. Use the client at once, as idle connections are closed."""
    def connect():
        client = Client(console.Client(admin).connect().sock, token)
        stack.callback(client.close)
        client.request('GET', '/inbox')
        client.response()
        return client

    from harness import console
    token = admin.mta.ctl('token', 'create', mailbox, mailbox)['token']
    with contextlib.ExitStack() as stack:
        yield connect


# ---- waiting ------------------------------------------------------------------------------------

def control_connections(office):
    """The lowest of several counts, because the console also makes short periodic requests."""
    def count():
        time.sleep(PAUSE)
        return pathlib.Path('/proc/net/unix').read_text().count(f' {office.mta.socket}\n')

    return min(count() for _ in range(10))


def start_waiting(client):
    client.request('GET', '/inbox?wait=60')
    return client


def ms_until_seen(sender, mailbox, waiting_clients):
    """From the start of a submission until all clients have listed the message, which is then deleted."""
    start = time.monotonic()
    sender.send(json.dumps({'to': [mailbox], 'text': 'Hello'}).encode())
    [entry_id] = {client.response()['items'][0]['id'] for client in waiting_clients}
    seconds = time.monotonic() - start
    waiting_clients[-1].request('DELETE', f'/inbox/{entry_id}')
    waiting_clients[-1].response()
    return 1000 * seconds


def waiting(arguments, directory):
    with running(arguments.build, directory) as (office, admin), \
            token_for(admin, 'u1') as connect, token_for(admin, 'u2') as connect_other:
        crowd = [start_waiting(connect_other())]
        before = control_connections(office)
        crowd += [start_waiting(connect_other()) for _ in range(WAITING_CLIENTS - 1)]
        yield Figure(f'connections to x400d with {WAITING_CLIENTS} waiting clients, as a ratio to one client',
                     control_connections(office) / before, most=1)
        operator = admin.person('olga', 'operator')
        start = time.monotonic()
        operator.get('/api/v1/queue')
        yield Figure('a request of the console meanwhile: ms', 1000 * (time.monotonic() - start))
        sender, receiver, delays = connect(), connect(), []
        for _ in range(DELIVERIES):
            start_waiting(receiver)
            time.sleep(PAUSE)
            delays.append(ms_until_seen(sender, 'u1', [receiver]))
        yield Figure('from sending until a waiting client sees the mail, median: ms',
                     statistics.median(delays), most=200)
        yield Figure(f'the same, longest of {DELIVERIES}: ms', max(delays))
        yield Figure(f'until all {WAITING_CLIENTS} clients of one mailbox see it: ms',
                     ms_until_seen(sender, 'u2', crowd))


# ---- memory -------------------------------------------------------------------------------------

def peak_kib(pid):
    """The sum of the peak sizes of a process and its present descendants."""
    total = 0
    for member in measure.family(pid):
        with contextlib.suppress(OSError, AttributeError):  # The process has just ended.
            total += measure.memory_kib(member, 'VmHWM')
    return total


def memory(arguments, directory):
    file = {'name': 'large', 'content': base64.b64encode(os.urandom(LARGEST_FILE)).decode()}
    body = json.dumps({'to': ['u2'], 'attachments': [file]}).encode()
    with running(arguments.build, directory) as (office, admin), token_for(admin, 'u1') as connect:
        clients = [connect() for _ in range(CLIENTS)]
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            uploads = [pool.submit(client.send, body) for client in clients]
            peak, unfinished = 0, uploads
            while unfinished:
                unfinished = concurrent.futures.wait(uploads, timeout=0.005).not_done
                peak = max(peak, peak_kib(admin.process.pid))
        for upload in uploads:
            upload.result()
        if len(office.mta.entries('u2')) != CLIENTS:
            raise RuntimeError('not all messages have been delivered')
    yield Figure(f'x400-admin and its workers, while {CLIENTS} clients send the largest message: MiB',
                 peak / 1024, most=256)


def bench(arguments, scratch, say):
    figures = []
    for part in waiting, memory:
        if arguments.only in part.__name__:
            say(part.__name__)
            figures += part(arguments, pathlib.Path(scratch, part.__name__))
    return access.summary(figures)
