# SPDX-License-Identifier: Apache-2.0
"""Pages and filters of the queue, and orders about many items."""
import json
import subprocess

import pytest

from harness.api import Api
from harness.doubt import crash_in_transfers
from harness.mta import HANGS, X400LOAD, wait_for
from harness.site import Place, site
from upgrade.clock import Calendar

ORDERS, ORDER_GIVEN, ORDER_INTERRUPTED = '/v1/queue/orders', 20170, 20174

pytestmark = pytest.mark.unrecorded('the API is tested')


class Scene:
    """London, whose connectors to Paris and Berne send nothing."""

    def __init__(self, world, prefix=()):
        self.here, self.paris, self.berne, self.source = map(Place, ('london', 'paris', 'berne', 'source'))
        others = [self.paris, self.berne, (self.source, {'schedule': 'always'})]
        self.mta = world.mta(self.here, site(self.here, others, schedule='never'), prefix=prefix).start()
        self.api = Api(self.mta)

    def fill(self, count, user='bob', *more):
        subprocess.run([X400LOAD, '--name', 'source', '--password', 'secret', '--from', self.source.address,
                        '--originator', self.source.user('load'), '--recipient', self.paris.user(user),
                        '--to', f'{self.here.address}:{self.here.port}', '-m', str(count), '-c', '4', *more],
                       check=True, capture_output=True, timeout=HANGS)

    def items(self, **params):
        return self.api.get('/v1/queue', limit=1000, **params)['items']

    def count(self, text):
        return self.api.get('/v1/queue', filter=text, limit=1)['total']

    def until(self, job, state):
        return wait_for(lambda: (now := self.api.get(f'/v1/jobs/{job["job"]}'))['state'] == state and now,
                        f'the job is {state}')

    def order(self, action, **members):
        return self.until(self.api.post(ORDERS, {'action': action, **members}), 'done')


@pytest.fixture
def scene(world):
    return Scene(world)


@pytest.mark.parametrize('sort', ['number', 'priority', '-age', 'size'])
def test_pages_lose_nothing_while_items_leave(scene, sort):
    scene.fill(30, 'bob', '--priority', 'mixed')
    whole, seen, cursor = scene.items(sort=sort), [], None
    while not seen or cursor:
        page = scene.api.get('/v1/queue', sort=sort, limit=4, cursor=cursor)
        seen, cursor = seen + [item['id'] for item in page['items']], page['next']
        scene.api.call('DELETE', f'/v1/queue/{seen[-1]}')
    assert seen == [str(item['item']) for item in whole] and len(set(seen)) == 30
    if sort == 'priority':
        assert [item['rank'] for item in whole] == ['urgent'] * 10 + ['normal'] * 10 + ['non-urgent'] * 10


def test_each_field_of_the_filter_selects(scene):
    scene.fill(40)
    ann = scene.here.user('ann')
    sent = scene.mta.send(ann, [scene.berne.user('eva'), scene.berne.user('udo')], 'big', 'x' * 5000,
                          '--priority', 'urgent', '--content-id', 'INVOICE')
    scene.order('hold', filter='eva')
    scene.mta.restart()  # so that envelopes come from the disk
    one = ['state:held', 'priority:urgent', 'size>4k', 'connector:berne', 'reason:operator', 'from:ann',
           'to:udo', f'id="{sent}"', 'content-id:invoice', 'expires<6d', '-to:bob', 'udo',
           'subject:big']
    every = ['kind:message', 'age<1h', 'attempts:0', 'to:bob,eva', 'message-id:*']
    assert {text: scene.count(text) for text in one} == dict.fromkeys(one, 1)
    assert [(scene.count(text), scene.count(f'-{text}')) for text in every] == [(41, 0)] * len(every)
    by_rule = 'rule:*'  # An operator holds this item. test_mail_rules.py has items that match.
    assert (scene.count(by_rule), scene.count(f'state:held -{by_rule}')) == (0, 1)
    for field in scene.api.get('/v1/queue/fields'):
        assert any(text.startswith(field['name']) for text in one + every + [by_rule])
    page = scene.api.get('/v1/queue', state='held')
    assert page['counts'] == {'ready': 40, 'held': 1, 'deferred': 0, 'sending': 0}
    assert [item['to'] for item in page['items']] == [[scene.berne.user('eva'), scene.berne.user('udo')]]
    wrong = scene.api.ask('GET', '/v1/queue', filter='bob conector:x')
    assert (wrong.status, wrong.body['filter']) == (400, {'at': 4, 'length': 10, 'meant': 'connector'})


def test_a_large_preview_reads_only_a_sample_but_checks_every_name(scene):
    scene.fill(10001, 'ann')
    scene.fill(1, 'joanna')
    sampled = scene.api.post(ORDERS, {'action': 'hold', 'filter': ''}, dry_run=1)
    assert (sampled['matched'], sampled['examined']) == (10002, 5001)
    assert scene.api.ask('POST', ORDERS, {'action': 'hold', 'filter': 'to:ann'}, dry_run=1).status == 400


def test_an_order_touches_what_was_shown_and_runs_once(scene):
    scene.fill(20, 'eva')
    scene.fill(5)
    preview = scene.api.post(ORDERS, {'action': 'return', 'filter': 'to:eva'}, dry_run=1)
    assert preview['by'] == {'connector': {scene.here.connector(scene.paris): 20}, 'priority': {'normal': 20},
                             'sender': {scene.source.user('load'): 20},
                             'recipient': {scene.paris.user('eva'): 20}}
    scene.fill(3, 'eva')
    order = {'action': 'return', 'selection': preview['selection'], 'count': 20, 'comment': 'Eva has left'}
    assert scene.api.ask('POST', ORDERS, {**order, 'count': 2}).status == 409
    assert scene.api.ask('POST', ORDERS, {**order, 'action': 'delete'}).status == 404
    assert scene.order(**order)['done'] == scene.order(**order)['done'] == 20
    assert [scene.count(text) for text in ('to:eva', 'to:bob', 'kind:report')] == [3, 5, 20]
    [event] = scene.mta.wait_event(ORDER_GIVEN)
    assert 'started bulk return of 20 queued items (filter: to:eva; reason: Eva has left)' in event['text']
    assert len(scene.api.get('/v1/jobs')) == 1
    for kind in ('message', 'report'):
        row = scene.items(filter=f'kind:{kind}')[0]
        assert scene.api.get(f'/v1/queue/{row["id"]}')['to'] == row['to'] != []


def test_a_delayed_deletion_can_be_undone_and_does_not_outlive_the_mta(scene):
    scene.fill(40)
    scene.mta.send(scene.here.user('ann'), [scene.paris.user('eva')], 'later', 'x', '--deferred', '+2h')
    scene.order('hold', ids=[scene.items()[0]['id']])
    before = scene.items()
    order = {'action': 'delete', 'filter': '', 'delay-s': 3600}
    job = scene.until(scene.api.post(ORDERS, order), 'waiting')
    assert scene.count('state:held') == 41
    scene.until(scene.api.call('DELETE', f'/v1/jobs/{job["job"]}'), 'stopped')
    assert scene.items() == before
    scene.mta.restart()
    assert scene.items() == before
    scene.until(scene.api.post(ORDERS, order), 'waiting')
    scene.mta.restart()
    assert scene.items() == before
    [event] = scene.mta.wait_event(ORDER_INTERRUPTED)
    assert 'cancelled after 0 of 41 queued items' in event['text']
    scene.until(scene.api.post(ORDERS, order), 'waiting')
    scene.order('priority', ids=[before[1]['id']], priority='urgent')  # These two rewrite rows.
    scene.mta.ctl('rename', 'to-paris', 'to France')
    wait_for(lambda: scene.count('connector:france') == 40, 'the queue has followed its connector')
    scene.mta.kill()
    scene.mta.start()
    assert [item['id'] for item in scene.items(filter='state:held')] == [before[0]['id']]
    assert scene.order(**{**order, 'delay-s': 1})['done'] == 41 and not scene.items()


def test_an_order_leaves_out_the_excepted_items(scene):
    scene.fill(5)
    items = scene.items()
    order = {'action': 'delete', 'filter': '', 'except': [items[1]['id'], items[4]['id']]}
    preview = scene.api.ask('POST', ORDERS, order, dry_run='true').body
    times = [items[n]['arrival-ms'] for n in (0, 2, 3)]
    assert (preview['matched'], preview['oldest-ms'], preview['newest-ms']) == (3, min(times), max(times))
    for wrong in {'except': ['x']}, {'except': 'x'}:
        assert scene.api.ask('POST', ORDERS, {**order, **wrong}).status == 400
    assert scene.order(**order)['first'] == items[0]['id']
    assert [item['id'] for item in scene.items()] == order['except']


def test_rerouting_leaves_what_is_held_or_in_doubt(scene):
    scene.fill(2)
    crash_in_transfers(scene.mta, scene.here.connector(scene.paris), scene.paris, 2, 'never')
    scene.fill(4)
    scene.mta.restart()  # which brings no more into doubt
    scene.order('hold', ids=[scene.items()[-1]['id']])
    assert sum('in-doubt' in scene.api.get(f'/v1/queue/{item["id"]}') for item in scene.items()) == 2
    command = ['queue', 'reroute', '--connector', 'to-paris', '--to', 'to-berne']
    code, out, _ = scene.mta.run(*command, '--dry-run')
    assert code == 0 and '3 would be rerouted' in out and '2 skipped: the peer may have it' in out
    assert scene.count('connector:berne') == 0
    code, out, _ = scene.mta.run(*command)
    assert code == 1 and 'arrive twice; use --in-doubt to reroute it' in out
    assert scene.count('connector:berne') == 3
    scene.mta.run(*command, '--in-doubt')
    back = scene.order('reroute', filter='', to=scene.here.connector(scene.source))
    assert back['refused'] == {'no other connector is available for this message': 5}
    assert scene.mta.ctl('queue', 'reroute', '--filter', 'connector:berne')['done'] == 5
    scene.mta.kill()
    scene.mta.start()
    assert scene.count('connector:paris') == scene.count('') == 6


def test_an_item_that_is_moved_ahead_goes_first_also_after_a_crash(scene, world):
    scene.fill(3)
    last = scene.items()[-1]
    scene.mta.ctl('queue', 'priority', '--priority', 'urgent', last['id'])
    scene.mta.kill()
    scene.mta.start()
    paris = world.mta(scene.paris, site(scene.paris, [scene.here])).start()
    scene.mta.ctl('set', 'to-paris', 'schedule=always', 'max-associations=1', 'urgent-associations=0')
    first = paris.wait_messages('bob', 3)[0]
    assert (first['mts-id'], first['priority']) == (last['mts-id'], 'normal')


def test_a_delayed_deletion_spares_what_is_released_meanwhile(world):
    calendar = Calendar(world.directory / 'calendar')
    scene = Scene(world, [*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1'])
    scene.fill(3)
    saved = scene.items()[1]['id']
    job = scene.until(scene.api.post(ORDERS, {'action': 'delete', 'filter': '', 'delay-s': 600}), 'waiting')
    scene.api.post(f'/v1/queue/{saved}/release')
    calendar.advance(600)
    assert scene.until(job, 'done')['refused'] == {'the item was not on hold when the delay expired': 1}
    assert [item['id'] for item in scene.items()] == [saved]


def test_a_misspelt_dry_run_is_not_carried_out(scene):
    scene.fill(1)
    order = {'action': 'delete', 'filter': ''}
    for value, status in (('True', 400), ('yes', 400), ('true', 200), ('', 200), ('false', 202), ('0', 202)):
        assert scene.api.ask('POST', ORDERS, order, dry_run=value).status == status, value


def test_an_item_that_is_named_twice_counts_once(scene):
    scene.fill(2)
    first, second = [item['id'] for item in scene.items()]
    job = scene.order('return', ids=[first, second, first, f'0{second}'])
    assert (job['done'], job['of'], job['refused']) == (2, 2, {})


def test_wrong_orders_touch_nothing(scene):
    scene.fill(2)
    for wrong in ({}, {'filtre': 'x', 'state': 'ready'}, {'filter': None}, {'filter': 'to:'}, {'ids': [1]},
                  {'ids': [], 'filter': ''}, {'filter': '', 'delay-s': -1}, {'filter': '', 'action': 'burn'},
                  {'filter': '', 'action': 'return', 'reason': 99}, {'filter': '', 'action': 'priority'},
                  {'filter': '', 'action': 'reroute', 'to': '(quarantine)'}):
        assert scene.api.ask('POST', ORDERS, {'action': 'delete', **wrong}).status == 400, wrong
    for more in ([], ['--comment', 'x']):
        assert scene.mta.run('queue', 'delete', '--filter', ' ', *more)[0] != 0
    old, *_ = [scene.api.post(ORDERS, {'action': 'delete', 'filter': ''}, dry_run=1) for _ in range(40)]
    assert scene.api.ask('POST', ORDERS, {'action': 'delete', 'selection': old['selection']}).status == 404
    assert scene.count('kind:message') == 2
    assert {'code': 1, 'name': 'unable-to-transfer'} in scene.api.get('/v1/codes')['reasons']


@pytest.mark.parametrize('path, more', [('/v1/messages', {'content': 'MAA='}), ('/v1/probes', {})])
def test_a_submission_with_a_key_is_sent_once(scene, path, more):
    body = {'originator': scene.here.user('ann'), 'recipients': [{'address': scene.paris.user('bob')}],
            'content-type': 'p2', **more}

    def ask(key, **changes):
        return scene.api.ask('POST', path, {**body, **changes}, {'Idempotency-Key': key})

    assert ask('a', originator='nobody').status == ask('a' * 200).status == 400
    assert ask('a').body == ask('a').body != ask('b').body
    first = ask('a').body
    scene.mta.kill()
    scene.mta.start()
    assert ask('a').body == first
    assert ask('a', priority='urgent').status == 409
    assert not more or ask('a', content='MQA=').status == 409
    assert scene.count('') == 2


def test_a_long_envelope_is_read_beside_its_content(scene):
    """Other threads parse and decode it, while the upload waits or goes on."""
    line = json.dumps({'originator': scene.here.user('ann'), 'content-type': 'p2',
                       'recipients': [{'address': scene.paris.user(f'u{n}')} for n in range(2100)]})
    line = line.encode().ljust(300_000)

    def ask(body, **headers):
        return scene.api.ask('POST', '/v1/messages', body,
                             {'Content-Type': 'application/vnd.x400d.submission', **headers})

    wrong = ask(line + b'}\ntext')
    assert wrong.status == 400 and 'end of file expected' in str(wrong.body)
    assert ask(line + b'\n' + bytes(500_000)).status == 200
    first, again = (ask(line + b'\n\ntext', **{'Idempotency-Key': 'k'}).body for _ in range(2))
    assert first == again
    assert sorted(item['content-length'] for item in scene.items()) == [5, 500_000]


def test_a_dry_run_that_cannot_be_made_changes_nothing(scene):
    scene.fill(1)
    mailbox = f'/v1/objects{scene.here.mailbox("ann")}'
    assert scene.api.ask('DELETE', '/v1/queue', filter='bob', dry_run=1).status == 400
    assert scene.api.ask('DELETE', mailbox, dry_run='yes').status == 400
    assert scene.count('') == 1 and scene.api.get(mailbox)


def test_a_name_is_found_as_lists_show_it(scene):
    for given in ('/G=Clara/I=M', '/G=Urs', ''):
        scene.mta.send(scene.here.user('ann'), [given + scene.paris.user('Keller')])
    assert [scene.count(f'to:"{name}"') for name in ('clara keller', 'G=Urs; S=Keller', 'kell')] == [1, 1, 3]


@pytest.mark.plain('it measures memory')
@pytest.mark.parametrize('path', ['/v1/probes', '/v1/messages', '/v1/apply'])
@pytest.mark.parametrize('value', [b'{},', b'[],', b'0,'])
def test_a_request_takes_memory_of_the_order_of_its_size(world, path, value):
    mta = world.single()
    body, before = b'[' + value * 1000000 + b'0]\n', mta.memory_kib()
    answer = Api(mta).ask('POST', path, body, {'Content-Type': 'application/json'})
    assert answer.status == 400 and 'too many JSON values' in str(answer.body)
    assert (mta.memory_kib() - before) * 1024 < 10 * len(body)


def test_a_limit_may_exceed_the_largest_page(scene):
    scene.fill(10_004)
    _, listing, errors = scene.mta.run('--json', 'queue', 'list', '--limit', 10_002)
    assert len({item['id'] for item in json.loads(listing)['items']}) == 10_002 and '2 not shown' in errors
