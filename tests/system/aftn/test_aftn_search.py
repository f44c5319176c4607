# SPDX-License-Identifier: Apache-2.0
"""Search, export and expiry in a journal of many blocks."""
import concurrent.futures
import functools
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


def search(x, words, path='journal'):
    page, items = {'next': None}, []
    while page['next'] or 'items' not in page:
        page = x.ask(f'/v1/aftn/{path}', filter=words, cursor=page['next'])
        items += page['items']
    return items


def serials(x, words):
    return sorted(int(item['entry']) for item in search(x, words))


def indexed_journal(x, count, texts=None):
    x.nothing_more()
    x.gateway.stop()
    made = list(journal.fill(x.gateway, count, x.calendar.now(), texts))
    x.gateway.start()
    wait_for(lambda: journal.indexed(x.gateway) == count // BLOCK * BLOCK, 'the index')
    return made


def test_the_index_skips_blocks_and_hides_nothing(circuit):
    x = circuit()
    made = indexed_journal(x, 1100)
    found = functools.partial(search, x)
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
    assert not any(map(found, ['text:nowhere', 'text:%%', 'priority:ss', 'metar', 'since:-28d until:-29d']))
    assert Api(x.mta).exchange('GET', '/v1/aftn/journal', None, {},
                               {'filter': made[298].number, 'cursor': '301'}).status >= 400


def test_short_and_odd_texts_and_times_out_of_order_are_found(circuit):
    x = circuit()
    places = [15, 16, 255, 256, 511, 512, 530]
    made = indexed_journal(x, 530, dict.fromkeys(places, 'A "B" \0 GRÜẞE (NOT) 5%_ {X}:^~'))
    for text in '%', '5%', '5%_', '^~', 'grüsse', 'Ü', '(not)', '{x}:^', '5*~', '%_*^~', '%%,^~', 'nowhere,~':
        assert serials(x, f'text:{text}') == places, text
        assert len(search(x, f'text:{text}', 'export')) == len(places), text
    assert serials(x, '-text:metar') == places
    assert serials(x, f'message-id:{made[14].mts_id[-13:-1]} direction:to-aftn') == [15]
    with journal.state(x.gateway) as db:
        db.execute('UPDATE journal SET time_ms = time_ms - ? WHERE serial IN (99, 400)', [50 * DAY * 1000])
    assert serials(x, 'until:-40d') == [99, 400]


def test_a_long_text_is_found_without_being_indexed(circuit):
    x = circuit()
    indexed_journal(x, 260, {20: 'FILLING ' * 600 + 'RARE', 100: 'RARE', 200: 'BIG'})
    for words in 'text:rare', 'text:nowhere,r*are', 'text:rare direction:from-aftn':
        assert serials(x, words) == [20, 100], words
    assert journal.rows(x.gateway, "search('text: (rar are)')") == 1
    assert journal.rows(x.gateway, "search('BIG')") == 1
    x.calendar.elapse(10 * DAY)
    wait_for(lambda: not journal.rows(x.gateway, "search('BIG')"), 'the sweep')


def test_what_has_expired_leaves_the_file_and_the_index_unless_a_case_keeps_it(circuit):
    x = circuit()
    x.centre.send(Message('KEPT', originator='QQAAFTAA'))
    [case] = wait_for(x.cases, 'the case')
    indexed_journal(x, 600, {1: 'KEPT', 20: 'RARE', 290: 'RARE', 303: 'RARE', 590: 'RARE'})
    x.calendar.elapse(15.52 * DAY)
    assert serials(x, 'text:rare,kept') == [303, 590]
    wait_for(lambda: journal.rows(x.gateway, 'journal WHERE serial <= 300') == 1, 'the sweep')
    assert serials(x, 'text:rare,kept') == [303, 590]
    assert journal.rows(x.gateway, "search('text: (rar are)')") == 1
    assert 'KEPT' in x.ask(f'/v1/aftn/cases/{case["case"]}')['message']['octets']
    Api(x.mta).post('/v1/aftn/orders', {'case': case['case'], 'action': 'give-up'})
    x.calendar.elapse(31 * DAY)
    old = ['journal WHERE serial <= 600', "search('met OR kep')", 'cases WHERE id = 1', 'memos', 'parts']
    wait_for(lambda: not any(journal.rows(x.gateway, rows) for rows in old), 'the last sweep')


def test_the_sweep_does_not_wait_for_the_index(circuit):
    x = circuit()
    x.nothing_more()
    x.gateway.stop()
    list(journal.fill(x.gateway, 600, x.calendar.now() - 2 * DAY))
    with journal.state(x.gateway) as db:
        db.executescript('CREATE TABLE swept (next_serial); CREATE TRIGGER sweep AFTER DELETE ON journal'
                         ' BEGIN INSERT INTO swept SELECT * FROM search_progress; END')
    x.gateway.start()
    wait_for(lambda: journal.indexed(x.gateway) == 2 * BLOCK, 'the index')
    assert journal.rows(x.gateway, f'swept WHERE next_serial <= {BLOCK}')


def test_an_idle_gateway_does_not_write(circuit):
    x = circuit()
    x.nothing_more()
    with journal.state(x.gateway) as db:
        versions = []

        def is_quiet():
            versions.append(db.execute('PRAGMA data_version').fetchone())
            return versions.count(versions[-1]) > 12
        wait_for(is_quiet, 'a second without a commit', every=0.1)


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
    assert 'still searching (reached 1970-02-20' in first and '1970-01-26' in second
    assert json.loads(done.stdout)['items'] == []


def test_a_month_of_traffic(circuit, tmp_path, form):
    """With -s it prints the time of each search."""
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
        print(f'{what}: {time.monotonic() - began:.2f} s; the slowest message {max(waits):.3f} s')
        return result.result()

    def until(measure, is_done):
        while not is_done(count := measure()):
            wait_for(lambda was=count: measure() != was, 'progress', every=0.5)

    beside_traffic('indexing', lambda: until(lambda: journal.indexed(x.gateway),
                                             lambda serial: serial > min(MONTH - BLOCK, 10000)))
    # Beside traffic, the rest of a whole month would take hours.
    until(lambda: journal.indexed(x.gateway), lambda serial: serial > MONTH - BLOCK)
    for words in old.origin, old.number, old.mts_id, old.to[0]:
        assert beside_traffic(words, lambda w=words: x.mta.ctl('aftn', 'find', w))['items']
    for words in 'NOSUCHXX', 'priority:ss', 'text:nowhere since:-7d':
        assert beside_traffic(words, lambda w=words: x.mta.run('aftn', 'find', w))[0] == 1
    day = beside_traffic('export of a day', lambda: x.mta.ctl(
        'aftn', 'export', 'since:-15d', 'until:-14d', '--directory', tmp_path / 'day'))
    assert abs(day['entries'] - MONTH / 29) < 1 + MONTH / 10000
    before = journal.rows(x.gateway, 'journal')
    x.calendar.elapse(2 * DAY)
    assert x.mta.run('aftn', 'show', 1)[0] == 1
    until(lambda: journal.rows(x.gateway, 'journal'), lambda count: count < before - MONTH / 32)
