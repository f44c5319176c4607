# SPDX-License-Identifier: Apache-2.0
"""The queue, mailboxes and events as operators list them and give orders, when there is a lot."""
import contextlib
import datetime
import fcntl
import http.client
import json
import os
import pty
import socket
import re
import struct
import subprocess
import termios

import pytest

from harness import site
from harness.mta import HANGS, X400CTL, wait_for
from harness.p1server import P1Server, Responder

PRIORITIES = ('urgent', 'non-urgent', 'normal')
USAGE = 2


@pytest.fixture
def full(world):
    """Nobody is there to take the mail for Paris, and Rome is closed."""
    here, paris, rome = (site.Place(n) for n in ('here', 'paris', 'rome'))
    mta = world.mta(here, site.site(here, [(paris, {'open-interval': 3600}),
                                           (rome, {'schedule': 'never'})]))
    mta.start()
    for i in range(6):
        mta.ctl('send', '--from', here.user('ann'), '--to', paris.user('bob'), '--text', str(i),
                '--priority', PRIORITIES[i % 3])
    for _ in range(3):
        mta.send(here.user('ann'), [rome.user('eva')])
    wait_for(lambda: mta.ctl('events', '--filter', 'number:289'), 'the store has the failure')
    return mta, paris, rome


def get(mta, path):
    client = http.client.HTTPConnection('localhost', timeout=HANGS)
    client.sock = socket.socket(socket.AF_UNIX)
    client.sock.connect(str(mta.socket))
    client.request('GET', path)
    answer = client.getresponse()
    assert answer.status == http.client.OK
    body = json.load(answer)
    client.close()
    return body


def pages(mta, size, *options):
    """Everything, by going on after the last number seen."""
    seen, after = [], 0
    while True:
        page = get(mta, f'/v1/queue?limit={size}&after={after}{"".join(options)}')
        assert page['total'] >= len(page['items'])
        seen += [item['item'] for item in page['items']]
        if page['total'] == len(page['items']):
            return seen
        after = seen[-1]


def test_pages_lose_nothing_and_repeat_nothing(full):
    """Urgent mail came between, and is sent first; the list is by number all the same."""
    mta, paris, _ = full
    whole = [item['item'] for item in mta.ctl('queue', 'list')['items']]
    assert len(whole) == 9 and whole == sorted(whole)
    for size in (1, 2, 4, 9, 100):
        assert pages(mta, size) == whole
    to_paris = f'&connector={mta.place.connector(paris)}'.replace(' ', '%20')
    assert pages(mta, 2, to_paris) == whole[:6]


def test_old_items_are_listed_and_shown(full):
    """After a restart, answers wait until another thread has read the items."""
    mta, _, _ = full
    before = pages(mta, 100)
    mta.stop()
    mta.start()
    assert pages(mta, 100) == pages(mta, 2) == before
    assert get(mta, f'/v1/queue/{before[0]}')['item'] == before[0]


def test_the_list_says_who_and_why(full):
    mta, paris, rome = full
    first, *_, last = mta.ctl('queue', 'list')['items']
    assert first['originator'] == mta.place.user('ann')
    assert first['recipient'] == paris.user('bob')
    assert first['waits-for'] == 'cannot connect to paris'
    assert 'refused' in first['reason']
    assert first['until-ms'] > first['arrival-ms']
    assert last['recipient'] == rome.user('eva')
    assert last['waits-for'] == 'to rome connects only on operator request'


def test_a_broken_transfer_is_not_blamed_on_the_call(world):
    class HangsUp(Responder):
        def transfer(self, tsdu):
            raise ConnectionResetError

    here, paris = site.Place('here'), site.Place('paris')
    mta = world.mta(here, site.site(here, [(paris, {'open-interval': 3600})])).start()
    with contextlib.closing(P1Server(paris, None, HangsUp)):
        mta.send(here.user('ann'), [paris.user('bob')])
        retrying = 'to paris is waiting to retry after a failed transfer'
        [item] = wait_for(lambda: [item for item in mta.queue() if item['waits-for'] == retrying],
                          'the list names the break')
    assert item['reason'] and item['until-ms'] > item['arrival-ms']


def test_a_day_of_outage_returns_nothing_by_default(full):
    """What is shown is what will happen: by default the age counts, else the failures allowed."""
    mta, paris, _ = full
    item = mta.ctl('queue', 'list', '--limit', 1)['items'][0]
    day = 24 * 3600 * 1000
    assert item['expires-ms'] - item['arrival-ms'] >= 2 * day  # an urgent one
    mta.ctl('set', mta.place.connector(paris), 'max-open-retries=5', 'open-interval=600')
    mta.wait_event(289, 2)  # what has changed is tried at once
    shown = mta.ctl('queue', 'show', item['item'])
    assert shown['until-ms'] < shown['expires-ms'] <= shown['until-ms'] + 5 * 600 * 1000


def test_orders_take_a_connector_or_a_state(full):
    mta, _, rome = full
    code, _, err = mta.run('queue', 'hold')
    assert code == USAGE and 'item numbers or selection options' in err
    assert mta.ctl('queue', 'hold', '--connector', 'to rome') == {'done': 3, 'refused': 0}
    held = mta.ctl('queue', 'list', '--state', 'held')['items']
    assert {item['recipient'] for item in held} == {rome.user('eva')}
    for code in ('--reason', '--diagnostic'):  # one that the originator could not read
        assert '99 is not a valid X.411 code' in mta.run('queue', 'return', '--state', 'held', code, 99)[2]
    assert mta.ctl('queue', 'return', '--state', 'held') == {'done': 3, 'refused': 0}
    mta.wait_reports('ann', 3)
    assert mta.ctl('queue', 'delete', '--all') == {'done': 6, 'refused': 0}
    assert mta.ctl('queue', 'list')['total'] == 0


def test_events_are_counted_after_the_filter(full):
    mta, *_ = full
    for n in range(5):  # none of them is a warning
        mta.ctl('set', mta.place.server, f'queue-alarm={n + 1000}')
    warnings = mta.ctl('events', '--severity', 'warning', '--limit', 1)
    assert [event['severity'] for event in warnings] == ['warning']


def on_terminal(mta, columns, *command):
    terminal, end = pty.openpty()
    fcntl.ioctl(end, termios.TIOCSWINSZ, struct.pack('HHHH', 24, columns, 0, 0))
    shown, line = b'', ['timeout', str(HANGS), X400CTL, '--socket', mta.socket, *command]
    with subprocess.Popen(line, stdout=end, env={**os.environ, 'NO_COLOR': '1'}) as ctl:
        os.close(end)
        with contextlib.suppress(OSError):  # a terminal holds little, and ends with EIO
            while octets := os.read(terminal, 65536):
                shown += octets
    os.close(terminal)
    assert ctl.returncode == 0
    return shown.decode().splitlines()


def test_times_on_a_terminal_are_local_and_say_so(full, monkeypatch):
    """Also those of events, which programs get in UTC."""
    mta, *_ = full
    monkeypatch.setenv('TZ', 'EAT-3')
    only_the_start = 'events', '--filter', 'number:9298'
    [event] = mta.ctl(*only_the_start)
    assert event['time'].endswith('Z')
    local = datetime.datetime.fromisoformat(event['time'][:19]) + datetime.timedelta(hours=3)
    assert on_terminal(mta, 200, *only_the_start)[0].startswith(f'{local} EAT ')
    assert mta.run(*only_the_start)[1].startswith(event['time'])
    assert 'SINCE (EAT)' in on_terminal(mta, 200, 'queue', 'list')[0]


def test_a_message_takes_one_line_at_132_columns(full):
    mta, *_ = full
    items = mta.queue()
    lines = on_terminal(mta, 132, 'queue', 'list')
    assert max(map(len, lines)) <= 132
    assert [line.split()[0] for line in lines[1:10]] == [item['id'] for item in items]
    assert lines[1].split()[1:5] == ['queued', 'urgent', 'ann', 'bob']
    assert 'cannot connect to paris: ' in lines[1]
    notes = ' '.join(' '.join(lines[10:]).split())
    assert notes.startswith(f'{items[0]["id"]} and 5 more:') and notes.count(items[0]['reason']) == 1
    assert 'rome' not in notes  # Its reason was not cut.
    assert items[0]['mts-id'].split(';')[1].rstrip(']') in on_terminal(mta, 200, 'queue', 'list')[1]


def test_the_reason_is_complete_at_80_columns(full):
    mta, *_ = full
    lines = on_terminal(mta, 80, 'queue', 'list')
    assert max(map(len, lines)) <= 80
    text = ' '.join(' '.join(lines).split())
    assert text.count(f'cannot connect to paris: {mta.queue()[0]["reason"]}') == 6


def test_the_state_that_people_see_selects_the_same_items(full):
    mta, paris, _ = full
    mta.ctl('queue', 'hold', '--connector', 'to rome')
    mta.send(mta.place.user('ann'), [paris.user('bob')], 'later', 'x', '--deferred', '+2h')
    rows = [line.split() for line in on_terminal(mta, 132, 'queue', 'list')[1:11]]
    for shown, in_json, count in ('queued', 'ready', 6), ('held', 'held', 3), ('deferred', 'deferred', 1):
        expected = [(row[0], in_json) for row in rows if row[1] == shown]
        assert len(expected) == count
        for name in shown, in_json:
            assert get(mta, f'/v1/queue?state={name}')['total'] == count
            for option in ('--state', name), ('--filter', f'state:{name}'):
                assert [(i['id'], i['state']) for i in mta.ctl('queue', 'list', *option)['items']] == expected
                assert mta.ctl('queue', 'delete', '--dry-run', *option)['matched'] == count
    assert 'did you mean queued?' in mta.run('queue', 'list', '--filter', 'state:qeued')[2]


def test_an_empty_list_of_deferred_mail_points_to_queued_mail(full):
    mta, *_ = full
    assert '--state queued' in on_terminal(mta, 80, 'queue', 'list', '--state', 'deferred')[-1]
    assert mta.run('queue', 'list', '--state', 'deferred')[1] == 'the queue is empty\n'


def test_a_page_whose_items_have_all_left_is_not_an_empty_queue(full, tmp_path):
    mta, *_ = full
    page = json.dumps({**get(mta, '/v1/queue'), 'items': [], 'next': None})
    with socket.create_server(str(tmp_path / 's'), family=socket.AF_UNIX) as server, \
            subprocess.Popen([X400CTL, '--socket', tmp_path / 's', 'queue', 'list'],
                             stdout=subprocess.PIPE, text=True) as ctl:
        server.settimeout(HANGS)
        with server.accept()[0] as connection:
            connection.recv(4096)
            connection.sendall(f'HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n{page}'.encode())
        assert ctl.communicate(timeout=HANGS)[0].startswith('the queue is changing too quickly')


def test_a_pipe_gets_the_released_columns_and_states(full):
    mta, *_ = full
    titles, first, *_ = mta.run('queue', 'list')[1].splitlines()
    assert titles.split() == 'ITEM KIND PRIORITY STATE FROM TO SINCE TRIES WAITS FOR MTS-ID'.split()
    assert first.split()[1:4] == ['message', 'urgent', 'ready']


def test_a_table_fits_the_terminal(full):
    mta, *_ = full
    items = mta.queue()
    cut = on_terminal(mta, 60, 'people')
    assert max(map(len, cut)) <= 60 and cut[1].endswith('...')

    told = on_terminal(mta, 100, 'track', items[0]['mts-id'])
    assert max(map(len, told[:-1])) <= 100 and told[-1].startswith('  x400ctl ')  # to be pasted whole
    assert re.search(r'(?m)^  To +S=\w+; O=Test; P=PARIS; A= ; C=\w+$', '\n'.join(told))
    for command in ('show', 'set'):
        shown = on_terminal(mta, 100, command, 'to-rome')
        assert max(map(len, shown)) <= 100 and '...' not in ''.join(shown)
    events = on_terminal(mta, 100, 'events', '--limit', '5')
    assert max(map(len, events)) <= 100 and len(events) > 5
    name = 'x' + 'ü' * 120  # no character is torn apart
    mta.ctl('set', 'to-rome', f'display-name={name}')
    shown = on_terminal(mta, 100, 'show', 'to-rome')
    assert max(map(len, shown)) <= 100 and ''.join(shown).count('ü') == 120
