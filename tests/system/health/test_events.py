# SPDX-License-Identifier: Apache-2.0
"""Searching events and tracking, and acknowledging events."""
import contextlib
import json
import sqlite3
import subprocess
import time

import pytest

from harness import site
from harness.api import Api
from harness.mta import X400CTL, wait_for
from commands.test_queue import on_terminal
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('only the API matters')
PARIS, ROME = '/o=Test/cn=to Paris', '/o=Test/cn=to "Rome"'
REFUSED, UNROUTABLE = 1290, 142


def add_refusals(mta, connectors):
    """While the MTA is stopped: making a long history for real would take too long."""
    event = {'time': '2026-01-01T00:00:00.000Z', 'number': REFUSED, 'name': 'LOCAL_OPEN_REFUSED',
             'severity': 'warning', 'category': 'X.400 Service', 'text': 'refused'}
    mta.stop()
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db, db:
        db.executemany('INSERT INTO events (time_ms, number, severity, json) VALUES (?, ?, 2, ?)', [
            (int(time.time() * 1000), REFUSED,
             json.dumps({**event, 'fields': {'connector': c}}, separators=(',', ':'))) for c in connectors])
    mta.start()


def everything(api, path, **params):
    found, cursor = [], None
    while True:
        page = api.get(path, cursor=cursor, **params)
        found += page['items']
        if not (cursor := page['next']):
            return found


def events(api, text, count=0):
    return wait_for(lambda: len(got := everything(api, '/v1/events/search', filter=text)) >= count and [got],
                    text)[0]


def wait_warnings(mta, count):
    wait_for(lambda: mta.ctl('status')['unacknowledged']['warnings'] == count, f'{count} warnings')


@pytest.fixture
def mta(world):
    """Without the warnings of a start, which depend on the machine."""
    made = world.single()
    events(Api(made), 'number:9298', 1)
    made.run('events', 'ack', '--filter', '', '--quiet', 3600)
    return made


def lose(mta):
    return mta.send(mta.place.user('ann'), ['/S=x/O=y/ADMD= /C=DE/'])


def test_events_are_found_by_filter_and_page(mta):
    api = Api(mta)
    add_refusals(mta, [PARIS, ROME, PARIS] * 3)
    lost = lose(mta)
    [event] = events(api, f'number:{UNROUTABLE} id="{lost}"', 1)
    assert api.get(f'/v1/events/{event["seq"]}') == event and 'address spaces' in event['action']
    paged = [e['seq'] for e in everything(api, '/v1/events/search', limit=2)]
    assert paged == [e['seq'] for e in reversed(api.get('/v1/events')) if e['seq'] <= paged[0]]
    for text, count in [('connector:paris', 6), (f'connector="{PARIS}"', 6), ('connector:test', 0),
                        ('1290 refused', 9), ('number:1290 -connector:paris', 3),
                        ('number:1290 until:-1h', 0),
                        ('number:9298 -acked:no', 2), ('number:9298 -severity:warning', 2),
                        ('number:9298 acked:no', 0), ('number:1290 category:service since:-1h', 9)]:
        assert len(events(api, text)) == len(mta.ctl('events', '--filter', text)) == count, text
    groups = api.get('/v1/events/groups', filter='number:1290')
    assert [(g['last']['fields']['connector'], g['count']) for g in groups['items']] == [
        (PARIS, 6), (ROME, 3)]
    assert api.get('/v1/events/groups', filter='number:1290', after=groups['newest'])['items'] == []
    assert api.ask('GET', '/v1/events/search', filter='numbr:1').body['filter']['meant'] == 'number'
    assert 'acked' in [f['name'] for f in api.get('/v1/events/fields')]
    assert mta.ctl('events', 'explain', 9301) in api.get('/v1/events/catalogue')
    assert lost in mta.run('events', 'explain', UNROUTABLE)[1]
    assert mta.run('events', 'explain', 1)[0] == 1


def test_a_filter_can_be_followed(mta, tmp_path):
    shown, lost = tmp_path / 'shown', []
    command = [X400CTL, '--socket', mta.socket, 'events', '--follow', '--filter', 'number:142']
    with shown.open('w') as out, subprocess.Popen(command, stdout=out) as follower:
        try:
            for _ in range(2):
                lost.append(lose(mta))
                wait_for(lambda: lost[-1] in shown.read_text(), 'its line')
        finally:
            follower.kill()
    assert len(shown.read_text().splitlines()) == 2


def test_an_acknowledgement_covers_what_was_shown_and_survives_a_crash(mta):
    api = Api(mta)
    add_refusals(mta, [PARIS, ROME] * 700)
    wait_warnings(mta, 1400)
    later, shown = api.get('/v1/events/search', filter='connector:paris', limit=301)['items'][-2:]
    api.post('/v1/events/take', {'events': [shown['seq']], 'comment': 'calling'})
    assert api.get(f'/v1/events/{later["seq"]}')['taken']['comment'] == 'calling'
    api.post('/v1/events/ack', {'events': [shown['seq']], 'comment': 'informed'})
    wait_warnings(mta, 1000)
    assert events(api, 'number:20200 user:*', 1)[0]['fields']['comment'] == 'informed'
    assert not {'taken', 'acknowledged'} & set(api.get(f'/v1/events/{later["seq"]}'))
    mta.kill()
    mta.start()
    wait_warnings(mta, 1000)
    api.post('/v1/events/ack', {'events': [shown['seq']], 'comment': 'too late'})
    mta.ctl('events', 'ack', '--filter', 'connector:paris', '--up-to', later['seq'], '--comment', 'second')
    wait_warnings(mta, 999)
    assert [api.get(f'/v1/events/{e["seq"]}')['acknowledged']['comment'] for e in (shown, later)] == [
        'informed', 'second']
    assert [g['count'] for g in mta.ctl('events', 'ack', REFUSED)] == [299, 700]
    wait_warnings(mta, 0)


def test_a_quiet_group_alerts_again_afterwards(mta):
    api = Api(mta)
    lose(mta)
    events(api, 'number:142', 1)
    mta.ctl('events', 'ack', UNROUTABLE, '--quiet', 3600)
    lose(mta)
    assert 'quiet-until-ms' in events(api, 'number:142 acked:yes', 2)[0]
    mta.ctl('events', 'ack', UNROUTABLE, '--quiet', 0)
    lost = lose(mta)
    assert [e['fields']['mts-id'] for e in events(api, 'number:142 acked:no', 1)] == [lost]
    wait_warnings(mta, len(events(api, 'acked:no')))


def test_groups_beyond_the_memory_appear_when_there_is_room(mta):
    add_refusals(mta, ([f'/cn=a{i}' for i in range(150)] + [f'/cn=b{i}' for i in range(2000)]) * 2)
    wait_warnings(mta, 2 * 2048)
    assert [g['count'] for g in mta.ctl('events', '--groups', '--filter', 'acked:no')] == [2] * 2150
    mta.ctl('events', 'ack', '--filter', 'connector:a')
    wait_warnings(mta, 2 * 2000)


def test_a_wrong_acknowledgement_changes_nothing(mta):
    api = Api(mta)
    lose(mta)
    seq, info = (events(api, f'number:{n}', 1)[0]['seq'] for n in (UNROUTABLE, 9298))
    for status, body in [(400, {'events': []}), (400, {'events': ['1']}), (400, {'events': [seq] * 101}),
                         (404, {'events': [seq, 2**63 - 1]}), (404, {'events': [-2**63]}),
                         (409, {'events': [seq, info]}), (400, {'comment': 'x' * 1001}),
                         (400, {'comment': 1}),
                         (400, {'quiet-s': -1}), (400, {'quiet-s': 2**62}), (400, {'quiet': 1})]:
        assert api.ask('POST', '/v1/events/ack', {'events': [seq], **body}).status == status, body
    assert events(api, 'number:142 acked:yes') == []


def tracked(api, text, **params):
    return [m['mts-id'] for m in everything(api, '/v1/track/search', filter=text, **params)]


def test_messages_are_found_with_their_outcomes(world):
    london, paris = world.pair()
    api, here, there = Api(london), london.place, paris.place
    mixed = london.send(here.user('ann'), [there.user('bob'), there.user('nobody')], 's', 't',
                        '--priority', 'urgent', '--report', 'delivery', '--content-id', 'Invoice 7')
    local = london.send(here.user('bob'), [here.user('ann')])
    wait_for(lambda: tracked(api, 'outcome:delivered outcome:not-delivered'), 'both reports')
    for text, found in [('', [local, mixed]), ('from:ann to:bob', [mixed]), ('-to:nobody', [local]),
                        ('to:"S=bob; O=Test; P=PARIS"', [mixed]), ('invoice', [mixed]),
                        ('until:-1h', []),
                        ('to:"P=PARIS; C=FR" to:"P=PARIS; A= ; C=FR"', [mixed]),
                        ('priority:normal since:-1h', [local]), ('-outcome:not-delivered', [local]),
                        (f'id="{local}"', [local]), ('overdue:yes', []), ('overdue:no', [local, mixed])]:
        assert tracked(api, text, limit=1) == found, text
    [message] = api.get('/v1/track/search', mts_id=mixed.split(';')[1][:-1])['items']
    assert (message['priority'], message['content-id']) == ('urgent', 'Invoice 7')
    assert [r['outcome'] for r in message['recipients']] == ['delivered', 'not-delivered']
    assert 'unrecognised' in message['recipients'][1]['diagnostic']
    assert london.ctl('track', '--filter', 'content-id:invoice')['messages'][0]['mts-id'] == mixed
    assert london.ctl('track', '--filter', '', '--limit', 1)['more']
    assert api.get('/v1/track', mts_id=mixed) and api.get('/v1/track')['messages']
    assert 'overdue' in [f['name'] for f in api.get('/v1/track/fields')]


def test_a_message_with_many_records_is_one_row(mta):
    api = Api(mta)
    sent = mta.send(mta.place.user('ann'), [mta.place.user(f'u{i}x') for i in range(1050)])
    for text in ('', 'to:u1049x', 'to:u0x to:u1049x'):
        [message] = everything(api, '/v1/track/search', filter=text, limit=1)
        assert (message['mts-id'], message['more-recipients']) == (sent, 50)
        assert {r['outcome'] for r in message['recipients']} == {'not-delivered'}
    assert tracked(api, '-to:u1049x') == []
    assert [r['action'] for r in mta.ctl('track', sent)] == ['submitted'] * 11 + ['not-delivered'] * 1050 + \
        ['report-generated'] * 2


def test_a_report_is_overdue_until_it_comes(world):
    here, there, far = (site.Place(name) for name in ('london', 'paris', 'rome'))
    calendar = Calendar(world.directory / 'calendar')
    london = world.mta(here, site.site(here, [(there, {'address-spaces': [far.space]})],
                                       server={'report-overdue-urgent': 1}), prefix=calendar.prefix).start()
    paris = world.mta(there, site.site(there, [here, (far, {'schedule': 'never'})])).start()
    api = Api(london)
    for priority, report in [('normal', 'delivery'), ('urgent', 'non-delivery'), ('urgent', 'delivery')]:
        late = london.send(here.user('ann'), [far.user('eva')], 's', 't', '--priority', priority,
                           '--report', report)
    wait_for(lambda: late in tracked(api, 'overdue:yes'), 'the limit')
    assert tracked(api, 'overdue:yes') == [late] and tracked(Api(paris), 'overdue:yes') == []
    london.wait_idle()
    calendar.advance(30)  # The alert rule searches for overdue reports at this interval.
    [problem] = wait_for(lambda: [m for m in api.get('/v1/attention') if m['rule'] == 'report-overdue'],
                         'attention')
    assert problem['count'] == 1
    paris.ctl('queue', 'return', *[item['item'] for item in paris.queue()])
    wait_for(lambda: not tracked(api, 'overdue:yes'), 'the report')


def test_an_internet_address_is_shown_as_it_can_be_typed(mta):
    stored, shown = (f'/DD.RFC-822={name}/O=y/ADMD= /C=DE/' for name in ('f(u)r(042)d(a)x', 'f_r(042)d@x'))
    sent = mta.send(mta.place.user('ann'), [shown])
    assert 'f_r(042)d@x' in on_terminal(mta, 300, 'track')[3].split()
    assert 'DDA:RFC-822=f_r(042)d@x; O=y; A= ; C=DE' in on_terminal(mta, 300, 'track', sent)[3]
    assert stored in mta.run('track')[1]
    assert tracked(Api(mta), f'to="{shown}"') == [sent]
