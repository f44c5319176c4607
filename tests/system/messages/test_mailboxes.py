# SPDX-License-Identifier: Apache-2.0
"""Pages of mailboxes and entries, and contents by range."""
import base64
import contextlib
import os
import sqlite3
import time

import pytest

from harness.api import Api

CONTENT_READ, HEADS_READ = 20210, 20211

pytestmark = pytest.mark.unrecorded('only the API is used')


def box(mta, user='bob'):
    return f'/v1/mailboxes{mta.place.mailbox(user)}'


def envelope(mta, to='bob', sender='ann', **more):
    return {'originator': mta.place.user(sender), 'recipients': [{'address': mta.place.user(to)}],
            'content-type': 'unidentified', **more}


def submit(mta, content=b'x', **more):
    body = envelope(mta, content=base64.b64encode(content).decode(), **more)
    return Api(mta).post('/v1/messages', body)['mts-id']


def pages(mta, path, **params):
    page = Api(mta).get(path, **params)
    rest = pages(mta, path, **{**params, 'cursor': page['next']}) if page['next'] else []
    return [page['items'], *rest]


def test_pages_of_entries_lose_nothing_while_the_mailbox_changes(world):
    mta = world.single()
    api = Api(mta)
    sent = [submit(mta) for _ in range(40)]
    first = api.get(f'{box(mta)}/entries', limit=20)
    last = first['items'][-1]
    assert api.call('DELETE', f'{box(mta)}/{last["id"]}') == {'id': last['id'], 'entry': int(last['id'])}
    submit(mta)
    [second] = pages(mta, f'{box(mta)}/entries', limit=20, cursor=first['next'])
    assert [e['mts-id'] for e in first['items'] + second] == sent[::-1]
    assert api.get(box(mta))[0] == second[-1]
    assert sum(pages(mta, f'{box(mta)}/entries', sort='delivered', limit=17), []) == api.get(box(mta))
    assert pages(mta, f'{box(mta)}/entries', sort='-delivered') == [api.get(box(mta))[::-1]]
    assert api.ask('GET', f'{box(mta)}/entries', sort='name').status == 400
    assert api.ask('GET', f'/v1/mailboxes{mta.place.server}/entries').status == 404


def test_entries_by_filter(world):
    mta = world.single()
    api = Api(mta)
    plain, urgent = submit(mta), submit(mta, b'x' * 3000, priority='urgent')
    lost = api.post('/v1/probes', envelope(mta, 'nobody', 'bob'))['mts-id']
    mta.wait_reports('bob', 1)
    entries = [f'{box(mta)}/{e["id"]}' for e in api.get(box(mta))]
    for path in (f'{entries[0]}/read', f'{entries[1]}/read', f'{entries[1]}/unread'):
        api.post(path)
    assert [api.get(e)['read'] for e in entries] == [True, False, False]
    cases = {'read:no': [lost, urgent], 'kind:report': [lost], 'priority:urgent': [urgent],
             'size>2K': [urgent], 'outcome:not-delivered': [lost], 'outcome:delivered': [],
             'from:"S=ann; O=Test"': [urgent, plain], 'nobody': [lost],
             f'id="{lost}"': [lost], 'since:-1h': [lost, urgent, plain], 'until:-1h': [],
             'subject:*': [], 'message-id:*': []}
    for text, wanted in cases.items():
        found = mta.ctl('mailbox', 'list', 'bob', '--filter', text)
        assert [e.get('subject-mts-id', e['mts-id']) for e in found] == wanted, text
    for field in api.get('/v1/mailboxes/entries/fields'):
        assert any(text.startswith(field['name']) for text in cases)
    assert api.ask('GET', f'{box(mta)}/entries', filter='knid:report').body['filter']['meant'] == 'kind'


def test_a_long_search_goes_on_with_its_cursor(world):
    mta = world.single()
    submit(mta)
    mta.stop()
    with contextlib.closing(sqlite3.connect(next(mta.store.glob('*.db')))) as db, db:
        db.executemany('INSERT INTO deliveries SELECT ?, object_id, mailbox, delivered_ms, ?, envelope'
                       ' FROM deliveries LIMIT 1', [(n, n > 1) for n in range(1, 280000)])
    mta.start()
    assert [len(page) for page in pages(mta, f'{box(mta)}/entries', filter='read:no')] == [1, 1]
    for params, total in (({}, 280000), ({'filter': 'read:no'}, 2),
                          ({'filter': 'read:yes', 'cursor': 9}, 279998)):
        page = Api(mta).get(f'{box(mta)}/entries', total='true', limit=1, **params)
        assert (len(page['items']), page['total']) == (1, total)
    assert len(mta.ctl('mailbox', 'list', 'bob', '--limit', '1001')) == 1001
    for listed in (mta.ctl('mailbox', 'list'), mta.ctl('mailbox', 'list', '--limit', '2')):
        assert [(m['entries'], m['unread']) for m in listed] == [(0, 0), (280000, 2)]


def test_pages_of_mailboxes(world):
    users = ['ann'] + [f'user{n:04}' for n in range(300)]
    mta = world.single(users=users)
    api = Api(mta)
    submit(mta, to='user0299')
    assert sum(pages(mta, '/v1/mailboxes/search'), []) == api.get('/v1/mailboxes')
    for text in ('unread>0', 'entries=1', 'name:0299', 'address:S=user0299', '0299'):
        assert [m['name'] for m in mta.ctl('mailbox', 'list', '--filter', text)] == ['user0299']
    assert 'unread' in [field['name'] for field in api.get('/v1/mailboxes/fields')]
    cursor = api.get('/v1/mailboxes/search', limit=2)['next']
    mta.ctl('delete', mta.place.mailbox(users[2]))
    assert api.get('/v1/mailboxes/search', cursor=cursor)['items'][0]['name'] == users[3]


def test_mailboxes_sorted_and_counted(world):
    mta = world.single(users=['ann', 'Bob'] + [f'user{n:02}' for n in range(30)])
    api, path = Api(mta), '/v1/mailboxes/search'
    for user in ('user29', 'user29', 'user29', 'user07', 'user07', 'user20'):
        submit(mta, to=user)
    for entry in api.get(box(mta, 'user29')):
        api.post(f'{box(mta, "user29")}/{entry["id"]}/read')
    boxes = api.get('/v1/mailboxes')
    for sort, key in {'dn': boxes.index, 'name': lambda m: m['name'].lower(),
                      'entries': lambda m: -m['entries'], 'unread': lambda m: -m['unread']}.items():
        assert sum(pages(mta, path, sort=sort, limit=2), []) == sorted(boxes, key=key), sort
        assert sum(pages(mta, path, sort=f'-{sort}', limit=5), []) == sorted(boxes, key=key)[::-1], sort
    assert [m['name'] for m in mta.ctl('mailbox', 'list', '--sort', 'unread')[:2]] == ['user07', 'user20']
    for text, total in (('', 32), ('name:user1', 10), ('entries>1', 2), ('nobody', 0)):
        page = api.get(path, filter=text, total='true', limit=1, cursor=boxes[20]['mailbox'])
        assert page['total'] == total
    for wrong in ({'sort': 'colour'}, {'sort': '-'}, {'cursor': '3/o=x'},
                  {'sort': 'unread', 'cursor': '/o=x'}):
        assert api.ask('GET', path, **wrong).status == 400, wrong


def test_contents_by_range(world):
    mta = world.single()
    api, content = Api(mta), os.urandom(200_000)
    submit(mta, content)
    submit(mta, content, **{'deferred-until-ms': int(time.time() + 3600) * 1000})
    mta.restart()  # so that they have to be read ahead
    item = f'/v1/queue/{api.get("/v1/queue")["items"][0]["id"]}'
    apdu = api.get(f'{item}/envelope')
    assert apdu[0] == 0xa0 and b'bob' in apdu and len(apdu) < 1000
    assert api.get(f'{item}/envelope', headers={'Range': 'bytes=5-9'}) == apdu[5:10]
    for path in (f'{item}/content', f'{box(mta)}/{api.get(box(mta))[0]["id"]}/content'):
        def ask(text):
            answer = api.ask('GET', path, headers={'Range': f'bytes={text}'})
            return answer.status, answer.headers['Content-Range'], answer.body

        for text, first, last in (('0-0', 0, 0), ('65000-140000', 65000, 140000),
                                  ('199990-', 199990, 199999), ('-7', 199993, 199999),
                                  ('-300000', 0, 199999), ('9-' + '9' * 30, 9, 199999)):
            assert ask(text) == (206, f'bytes {first}-{last}/200000', content[first:last + 1]), text
        for text in ('200000-', '-0', '9' * 30 + '-'):
            assert ask(text)[:2] == (416, 'bytes */200000'), text
        for text in ('', '-', '5', '9-5', '0-1,5-6', 'x-'):
            assert ask(text) == (200, None, content), text
    assert api.ask('GET', '/v1/queue/1/content').status == 404


def test_heads_come_only_from_the_mailbox_that_the_event_names(world):
    mta = world.single()
    api = Api(mta)
    submit(mta, b'a' * 10000)
    submit(mta, to='ann')
    own, other = (api.get(box(mta, user))[0]['id'] for user in ('bob', 'ann'))
    assert api.get(f'{box(mta)}/heads', ids=f'0,{other},{own}') == {own: '61' * 8192}
    assert mta.place.mailbox('bob') in mta.wait_event(HEADS_READ)[0]['text']
    assert not mta.events(CONTENT_READ)
    for ids in (None, '', '1,', '-1', '1x', ','.join('1' * 101)):
        assert api.ask('GET', f'{box(mta)}/heads', ids=ids).status == 400
