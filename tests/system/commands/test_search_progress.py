# SPDX-License-Identifier: Apache-2.0
"""A long search shows its progress at a terminal, and can be cancelled."""
import contextlib
import http.server
import json
import os
import pty
import select
import signal
import socketserver
import sqlite3
import subprocess
import threading
import time

import pytest

from harness.api import Api
from harness.mta import HANGS, X400CTL

ERASE_LINE = '\r\033[K'


@pytest.fixture(name='slow_mta')
def fixture_slow_mta(tmp_path):
    """Answers with an empty page, and delays the last page until may_finish is set."""
    class Pages(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            page = {'items': [], 'next': 999, 'reached-ms': 86_400_000}
            if '=999' in self.path:
                server.is_searching.set()
                server.may_finish.wait(HANGS)
                page = {'items': [], 'next': None}
            with contextlib.suppress(BrokenPipeError):
                self.wfile.write(b'HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n'
                                 + json.dumps(page).encode())

        def do_POST(self):
            server.may_finish.wait(HANGS)

    with socketserver.ThreadingUnixStreamServer(str(tmp_path / 'control'), Pages) as server:
        server.is_searching, server.may_finish = threading.Event(), threading.Event()
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield server
        server.may_finish.set()
        server.shutdown()


def start_search(server, output):
    return subprocess.Popen([X400CTL, '--socket', server.server_address, 'track', '--subject', 'x'],
                            stdout=output, stderr=output, env={**os.environ, 'TZ': 'UTC', 'NO_COLOR': '1'})


def read_until(terminal, text):
    screen = ''
    while text not in screen:
        assert select.select([terminal], [], [], HANGS)[0], screen
        screen += terminal.read(1).decode()
    return screen


def test_progress_is_shown_only_at_a_terminal_and_then_erased(slow_mta):
    piped = start_search(slow_mta, subprocess.PIPE)
    assert slow_mta.is_searching.wait(HANGS)
    master, slave = pty.openpty()
    with open(master, 'rb', buffering=0) as terminal, open(slave, 'wb') as output:
        cancelled = start_search(slow_mta, output)
        assert 'for 0 s' not in read_until(terminal, 'Ctrl-C to cancel')
        cancelled.send_signal(signal.SIGINT)
        assert cancelled.wait(HANGS) == -signal.SIGINT
    master, slave = pty.openpty()
    with open(master, 'rb', buffering=0) as terminal, open(slave, 'wb') as output:
        search = start_search(slow_mta, output)
        read_until(terminal, 'now at 1970-01-02')
        slow_mta.may_finish.set()
        assert read_until(terminal, 'No matching').endswith(ERASE_LINE + 'No matching')
        assert search.wait(HANGS) == 1
    assert b'Searching' not in b''.join(piped.communicate(timeout=HANGS))


def test_the_search_for_an_erasure_shows_progress(slow_mta):
    master, slave = pty.openpty()
    with open(master, 'rb', buffering=0) as terminal, open(slave, 'wb') as output:
        search = subprocess.Popen([X400CTL, '--socket', slow_mta.server_address, 'erase', 'ann', '--dry-run'],
                                  stdout=output, stderr=output)
        read_until(terminal, 'Ctrl-C to cancel')
        search.send_signal(signal.SIGINT)
        assert search.wait(HANGS) == -signal.SIGINT


# Each statement doubles a table with rows that have the given time.
DOUBLING = {
    '/v1/track/search': 'INSERT INTO track (time_ms, mts_id, action, detail)'
                        " SELECT ?, substr(mts_id, 1, instr(mts_id, ';'))"
                        " || hex(randomblob(8)) || ']', action, detail FROM track",
    '/v1/events/groups': 'INSERT INTO events (time_ms, number, severity, json)'
                         ' SELECT ?, number, severity, json FROM events',
    '/v1/archive': 'INSERT INTO deliveries SELECT (SELECT min(id) FROM deliveries) - row_number() OVER (),'
                   ' object_id, mailbox, ?, seen, envelope FROM deliveries',
}


@pytest.mark.parametrize('path', DOUBLING)
def test_a_page_that_ends_early_says_how_far_back_it_has_searched(world, path):
    mta = world.single()
    mta.ctl('set', mta.ctl('status')['server'], 'archive=true')
    for _ in range(3):  # With a power of two, the page could end exactly at an original row.
        mta.send(mta.place.user('bob'), [mta.place.user('ann')])
    page = Api(mta).get(path, filter='nobody')
    assert page['next'] is None and 'reached-ms' not in page
    an_hour_ago = int(time.time() - 3600) * 1000
    for doublings in 12, 1, 1, 1, 1, 1, 1, 1:
        mta.stop()
        with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db, db:
            db.executemany(DOUBLING[path], [[an_hour_ago]] * doublings)
        page = Api(mta.start()).get(path, filter='nobody')
        if page['next']:
            break
    assert page['reached-ms'] == an_hour_ago
