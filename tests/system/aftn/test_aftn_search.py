# SPDX-License-Identifier: Apache-2.0
"""Search, export and expiry in a journal of many blocks."""
import concurrent.futures
import http.server
import json
import socketserver
import subprocess
import threading
import time

from harness import journal
from harness.aftn import Message
from harness.api import Api
from harness.form import Form
from harness.mta import HANGS, X400CTL, wait_for

DAY, BLOCK = 86400, 256
MONTH = Form.pick(600, 3_000_000)


def test_summaries_skip_blocks_and_hide_nothing(circuit):
    x = circuit()
    x.nothing_more()
    x.gateway.stop()
    made = list(journal.fill(x.gateway, 1100, x.calendar.now()))
    x.gateway.start()
    wait_for(lambda: journal.rows(x.gateway, 'summary') == 4, 'the summaries')

    def found(words, path='journal'):
        page, items = {'next': None}, []
        while page['next'] or 'items' not in page:
            page = x.ask(f'/v1/aftn/{path}', filter=words, cursor=page['next'])
            items += page['items']
        return items
    for e in (made[serial - 1] for serial in (1, 255, 256, 767, 1023, 1024)):
        for words in (e.number, e.origin, f'id:"{e.mts_id}"', e.to[-1].lower(), f'to:NOSUCHXX,{e.to[0][1:]}',
                      f'{e.number[:3]}*{e.number[3:]} -NOSUCHXX priority:{e.priority} {e.origin}'):
            assert str(e.serial) in [item['entry'] for item in found(words)], words
        assert len(found(e.number, 'export')) == 1
    page = x.ask('/v1/aftn/journal', cursor='500', limit=1)
    assert abs(page['reached-ms'] / 1000 - made[498].time) < 1
    assert len(found('since:-10d')) == sum(e.time > x.calendar.now() - 10 * DAY for e in made)

    x.gateway.stop()
    journal.damage(x.gateway, 300)
    x.gateway.start()
    assert found(f'id:"{made[0].mts_id}"')
    assert Api(x.mta).exchange('GET', '/v1/aftn/journal', None, {},
                               {'filter': made[298].number, 'cursor': '301'}).status >= 400


def test_a_long_search_says_how_far_it_has_come(tmp_path):
    days = list(range(75))

    class EmptyPages(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            day = days.pop() if '/journal' in self.path else 0
            page = {'items': [], 'next': str(day) if days else None, 'reached-ms': (day * DAY + 1) * 1000}
            self.wfile.write(b'HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n'
                             + json.dumps(page).encode())

    with socketserver.UnixStreamServer(str(tmp_path / 'control'), EmptyPages) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        done = subprocess.run([X400CTL, '--socket', tmp_path / 'control', '--json', 'aftn', 'find', 'text:x',
                               '--gateway', 'G1'], capture_output=True, text=True, timeout=HANGS, check=False,
                              env={'TZ': 'UTC'})
        server.shutdown()
    first, second = done.stderr.splitlines()
    assert 'still searching, now at 1970-02-20' in first and '1970-01-26' in second
    assert json.loads(done.stdout)['items'] == []


def test_a_month_of_traffic(circuit, tmp_path):
    """With -s it prints the figures of docs/reference/performance.md."""
    x = circuit()
    x.nothing_more()
    x.gateway.stop()
    [old] = (e for e in journal.fill(x.gateway, MONTH, x.calendar.now()) if e.serial == 301)
    x.gateway.start()

    def beside_traffic(what, work):
        began, waits = time.monotonic(), []
        with concurrent.futures.ThreadPoolExecutor() as pool:
            result = pool.submit(work)
            while not waits or concurrent.futures.wait([result], 0.1).not_done:
                sent = time.monotonic()
                x.centre.send(Message('MEANWHILE'))
                x.tester.wait()
                waits.append(time.monotonic() - sent)
        print(f'{what}: {time.monotonic() - began:.1f} s; the slowest message {max(waits):.3f} s')
        return result.result()

    def until_rows(kind, is_done):
        while not is_done(count := journal.rows(x.gateway, kind)):
            wait_for(lambda was=count: journal.rows(x.gateway, kind) != was, f'progress of {kind}', every=0.5)

    beside_traffic('summing up', lambda: until_rows('summary', lambda count: count >= MONTH // BLOCK))
    for words in old.origin, old.number, old.mts_id, old.to[0]:
        assert beside_traffic(words, lambda w=words: x.mta.ctl('aftn', 'find', w))['items']
    for words in 'NOSUCHXX', 'priority:ss', 'text:nowhere since:-7d':
        assert beside_traffic(words, lambda w=words: x.mta.run('aftn', 'find', w))[0] == 1
    day = beside_traffic('export of a day', lambda: x.mta.ctl(
        'aftn', 'export', 'since:-15d', 'until:-14d', '--directory', tmp_path / 'day'))
    assert abs(day['entries'] - MONTH / 29) < 1 + MONTH / 10000
    before = journal.rows(x.gateway, 'journal')
    x.calendar.advance(2 * DAY)
    assert x.mta.run('aftn', 'show', 1)[0] == 1
    until_rows('journal', lambda count: count < before - MONTH / 32)
