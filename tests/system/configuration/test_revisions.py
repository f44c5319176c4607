# SPDX-License-Identifier: Apache-2.0
"""The directory through the API: schema, tree, conditions, revisions, and what a dry run foresees."""
import concurrent.futures
import contextlib
import json
import sqlite3
import time

import pytest

from harness.api import Api
from harness.console import trust
from harness.site import Place, connector, site

pytestmark = pytest.mark.unrecorded


class London:
    """An MTA whose connectors never call, so that mail stays queued."""

    def __init__(self, world):
        self.place, self.berne = Place('london'), Place('berne')
        self.paris = Place('paris', password='first-word')
        self.mta = world.mta(self.place, site(self.place, [self.paris, self.berne], schedule='never'))
        self.mta.start()
        self.api = Api(self.mta)
        self.to_paris, self.to_berne = self.place.connector(self.paris), self.place.connector(self.berne)

    def write(self, method, dn, body=None, **more):
        return self.api.call(method, f'/v1/objects{dn}', body, **more)

    def set(self, dn, body, **more):
        return self.write('PATCH', dn, body, **more)['revision']

    def read(self, dn):
        return self.api.get(f'/v1/objects{dn}')['object']

    def revert(self, revision, **more):
        return self.api.post(f'/v1/revisions/{revision}/revert', **more)

    def add_mailboxes(self, count):
        objects = {self.place.mailbox(f'u{n}'): {'addresses': [self.place.user(f'u{n}')]}
                   for n in range(count)}
        return self.mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())['revision']

    def stored(self, query):
        self.mta.stop()
        with contextlib.closing(sqlite3.connect(self.mta.store / 'store.db')) as db, db:
            return db.execute(query).fetchone()


@pytest.fixture
def here(world):
    return London(world)


def test_schema_and_origin_of_values(here):
    fields = here.api.get('/v1/schema')['connector']['properties']
    assert list(dict.fromkeys(f['x-page'] for f in fields.values() if 'x-page' in f))[:9] == [
        'General', 'Schedule', 'Stack', 'Security', 'Override', 'Address Space', 'Content',
        'Delivery Restrictions', 'Advanced']
    assert fields['stack']['x-refers'] == 'stack'
    assert fields['remote-mta-name']['x-label'] == 'Remote MTA name'
    assert (fields['remote-hosts']['maxItems'], fields['outgoing-t-selector']['x-max-octets']) == (64, 32)
    defaults = f'{here.place.base}/cn=Configuration/cn=Defaults'
    here.write('PUT', defaults, {'window-size': 5, 'open-interval': 7})
    assert list(here.api.get('/v1/objects', class_='mta-defaults', effective=1)['objects']) == [defaults]
    got = here.api.get(f'/v1/objects{here.to_paris}', effective=1)
    assert got['revision'] == 1
    assert got['effective']['window-size'] == {'value': 5, 'from': defaults}
    assert got['effective']['threshold'] == {'value': 50, 'from': 'built-in'}
    assert got['effective']['open-interval']['otherwise'] == {'value': 7, 'from': defaults}
    assert 'first-word' not in json.dumps(got)
    [change] = here.write('PATCH', here.to_paris, {'window-size': 8}, dry_run=1)['changes']
    assert change['attributes'] == {'window-size': {'from': None, 'to': 8, 'default': 5, 'reload': 'next'}}


def test_tree_and_search(here):
    def names(**query):
        return [item['name'] for item in here.api.get('/v1/directory', **query)['items']]

    here.add_mailboxes(300)
    assert names() == ['Test']
    assert [(i['name'], i['class'], i['has-children']) for i in
            here.api.get('/v1/directory', parent=here.place.base.upper())['items']] == [
        ('Configuration', None, True), ('Recipients', None, True)]
    assert names(search='S=U299 london') == ['u299']
    assert names(search=here.berne.address, class_='connector') == names(name='to-berne') == ['to berne']
    assert names(search='first-word') == names(parent='/o=Tes') == names(name='') == []
    recipients = f'{here.place.base}/cn=Recipients'
    first = here.api.get('/v1/directory', parent=recipients, limit=151)
    here.write('DELETE', first['items'][-1]['dn'])
    second = here.api.get('/v1/directory', parent=recipients, limit=151, cursor=first['next'])
    assert (first['total'], second['total'], second['next']) == (302, 301, None)
    assert len({item['dn'] for item in first['items'] + second['items']}) == 302
    for wrong in ({'limit': 0}, {'class_': 'cat'}, {'search': 'x' * 600}):
        assert here.api.ask('GET', '/v1/directory', **wrong).status == 400


def test_no_update_is_lost(here):
    path = f'/v1/objects{here.to_paris}'
    seen = {'If-Match': here.api.ask('GET', path).headers['ETag']}
    here.set(here.to_berne, {'window-size': 3})
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        answers = list(pool.map(lambda n: here.api.ask('PATCH', path, {'window-size': n}, seen),
                                range(1, 7)))
    assert sorted(a.status for a in answers) == [200] + [412] * 5
    assert {a.body['present']['object']['window-size'] for a in answers if a.status == 412} == {
        here.read(here.to_paris)['window-size']}
    here.set(here.to_berne, {'window-size': 4})
    here.mta.kill()
    here.mta.start()
    assert here.api.ask('DELETE', path, None, seen).status == 412
    whole = connector(here.place, here.paris)
    for spelling in (path, path + ' '):
        assert here.api.ask('PUT', spelling, whole, {'If-None-Match': '*'}).status == 412
    assert here.write('DELETE', here.to_paris, headers={'If-Match': '"9", "3"'})['revision'] == 5
    assert here.api.ask('PUT', path, whole, {'If-Match': '"3"'}).body['present'] is None
    here.write('PUT', here.to_paris, whole, headers={'If-None-Match': '*'})
    assert here.api.ask('POST', '/v1/apply', {'objects': {}}, {'If-Match': '"5"'}).status == 412
    assert here.api.post('/v1/apply', {'objects': {}}, headers={'If-Match': '"6"'})['revision'] == 6


def test_a_refused_revert_names_the_revision_in_its_way(here):
    def refusal():
        return here.api.ask('POST', f'/v1/revisions/{added}/revert').body['message']

    u0, u1, sales = (here.place.mailbox(name) for name in ('u0', 'u1', 'sales'))
    sales = sales.replace('Recipients', 'Distribution Lists')
    added = here.mta.ctl('apply', '-', text_input=json.dumps({'objects': {
        u0: {'addresses': [here.place.user('u0')]}, u1: {'addresses': [here.place.user('u1')]},
        sales: {'class': 'list', 'addresses': [here.place.user('sales')], 'members': [u0]},
    }}).encode())['revision']
    later = [here.set(sales, {'note': 'x'}), here.set(sales, {'members': [u0, u1]})]
    here.set(here.to_paris, {'note': 'unrelated'})
    for revision in reversed(later):
        assert refusal().endswith(f'which would be removed; revert revision {revision} first')
        here.revert(revision)
    assert len(here.revert(added)['changes']) == 3


def test_revert_leaves_later_changes(here):
    here.mta.ctl('set', 'to-paris', 'window-size=8', 'threshold=9', 'open-interval=',
                 '--comment', 'slow line')
    here.set(here.to_paris, {'threshold': 10, 'note': 'x'})
    assert 'comment: slow line' in here.mta.run('revision', 'show', 2)[1]
    assert 'threshold: changed again in a later' in here.mta.run('revision', 'revert', 2, '--dry-run')[1]
    assert here.mta.ctl('status')['revision'] == 3
    assert [left['attribute'] for left in here.revert(2)['not-reverted']] == ['threshold']
    now = here.read(here.to_paris)
    assert [now.get(name) for name in ('window-size', 'threshold', 'open-interval', 'note')] == [
        None, 10, 1, 'x']
    assert here.api.get('/v1/revisions/4')['reverts'] == 2
    here.mta.wait_event(20180)
    assert here.revert(2)['changes'] == []
    added = here.add_mailboxes(2)
    here.set(here.place.mailbox('u1'), {'note': 'in use'})
    assert [c['object'] for c in here.revert(added)['changes']] == [here.place.mailbox('u0')]
    assert [r['revision'] for r in here.mta.ctl('revisions', '--object', 'to-paris')['items']] == [4, 3, 2]
    assert [r['revision'] for r in here.api.get('/v1/revisions', search='SLOW')['items']] == [2]
    page = here.api.get('/v1/revisions', limit=3, cursor=here.api.get('/v1/revisions', limit=3)['next'])
    assert ([r['revision'] for r in page['items']], page['next']) == ([4, 3, 2], None)
    net = here.api.get('/v1/revisions/compare', from_=1)['changes']
    assert [(c['change'], sorted(c['attributes'])) for c in net] == [
        ('changed', ['note', 'threshold']), ('added', ['addresses', 'note'])]
    assert 'threshold: 9 messages -> 10 messages' in here.mta.run('revision', 'compare', 2, 3)[1]


def test_wrong_requests_make_no_revision(here):
    for comment in ('two\nlines', 'x' * 501, b'\xff'):
        answer = here.api.ask('PATCH', f'/v1/objects{here.to_paris}', {'note': 'x'}, comment=comment)
        assert answer.status == 400
    assert here.api.ask('PATCH', f'/v1/objects{here.to_paris}', {'revision': 7}).status == 422
    for number in (0, 1, 2):
        assert here.api.ask('GET', f'/v1/revisions/{number}').status == 404
        assert here.api.ask('POST', f'/v1/revisions/{number}/revert').status == 404
    assert here.api.ask('GET', '/v1/revisions/compare').status == 400
    assert here.mta.run('revision', 'revert', 'last')[0] == 2
    assert here.api.get('/v1/revisions') == {'items': [], 'next': None}


def test_revisions_hold_no_password(here):
    changed = here.set(here.to_paris, {'remote-mta-password': 'second-word'})
    assert [left['attribute'] for left in here.revert(changed)['not-reverted']] == ['remote-mta-password']
    answer = here.revert(here.write('DELETE', here.to_paris)['revision'])
    assert [left['attribute'] for left in answer['not-reverted']] == ['remote-mta-password', 'enabled']
    assert here.read(here.to_paris)['enabled'] is False
    here.mta.stop()
    octets = b''.join(file.read_bytes() for file in here.mta.store.glob('store.db*'))
    assert b'remote-mta-password' in octets and b'first-word' not in octets and b'second-word' not in octets


def test_history_is_bounded(here):
    for n in range(4):  # revisions 2 to 5 with parts 1 to 4
        here.set(here.to_paris, {'note': str(n)})
    here.stored("""UPDATE notes SET json = '{"revision":1001,"part":8193}' WHERE topic = 'revision-head'""")
    here.mta.start()
    spaces = [f'C=FR; A= ; P={n}; O={"o" * 60}' for n in range(400)]  # as large as two parts
    assert here.set(here.to_paris, {'address-spaces': spaces}) == 1002
    assert [(r['revision'], r['kept']) for r in here.api.get('/v1/revisions')['items']] == [
        (1002, True), (5, True), (4, True), (3, False)]
    assert 'are not available' in here.api.ask('POST', '/v1/revisions/3/revert').body['message']
    assert here.api.get('/v1/revisions/compare', from_=2, to=5) == {'changes': [], 'complete': False}
    assert len(here.revert(1002, dry_run=1)['changes']) == 1
    count, until = here.stored("SELECT count(*), max(until_ms) FROM notes WHERE topic = 'revision-part'")
    assert count == 3 and 399 < (until / 1000 - time.time()) / 86400 <= 400


def test_a_difference_that_an_older_release_has_dropped(here):
    revision = here.set(here.to_paris, {'note': 'long ago'})
    here.stored("DELETE FROM notes WHERE topic = 'revision-part'")
    here.mta.start()
    for shown in (here.api.get('/v1/revisions')['items'][0], here.api.get(f'/v1/revisions/{revision}')):
        assert (shown['revision'], shown['kept'], shown['changes']) == (revision, False, [])


def test_a_revision_of_many_parts(here):
    revision = here.add_mailboxes(2100)
    assert len(here.mta.ctl('revision', 'show', revision)['changes']) == 2100
    assert len(here.api.get(f'/v1/revisions/{revision}', limit=200)['changes']) == 200
    [found] = here.api.get('/v1/revisions', object=here.place.mailbox('u999'))['items']
    assert [c['object'] for c in found['changes']] == [here.place.mailbox('u999')]
    compared = here.mta.ctl('revision', 'compare', 1)
    assert (len(compared['changes']), compared['complete']) == (2000, False)
    before = here.mta.run('export')[1]
    removed = here.mta.ctl('revision', 'revert', revision)['revision']
    assert here.api.get('/v1/directory', class_='mailbox')['total'] == 2
    here.mta.ctl('revision', 'revert', removed)
    assert here.mta.run('export')[1] == before


def test_dry_run_names_messages_that_would_go_elsewhere(here):
    def foreseen(method, dn, body=None):
        return here.write(method, dn, body, dry_run=1)['queued']['routes']

    ann, bob, eve = here.place.user('ann'), here.paris.user('bob'), here.paris.user('eve')
    for _ in range(20):
        here.mta.send(ann, [eve])
    sent = [here.mta.send(ann, recipients) for recipients in ([bob], [eve, bob])]
    here.mta.restart()  # so that the envelopes must be read ahead
    for_bob = {'address-spaces': [f'{here.paris.space}; O=Test; S=bob']}
    [route] = foreseen('PATCH', here.to_berne, for_bob)
    assert (route['from'], route['to'], route['count']) == (here.to_paris, here.to_berne, 2)
    assert {m['mts-id'] for m in route['sample'] if 'bob' in m['recipient']} == set(sent)
    rome = Place('rome')
    to_rome, local = here.place.connector(rome), here.place.mailbox('moved')
    assert [r['to'] for r in foreseen('PUT', to_rome, connector(here.place, rome, **for_bob))] == [to_rome]
    # The message for both counts as bouncing, because Bob loses his route.
    assert {r['to']: r['count'] for r in foreseen('PUT', local, {'addresses': [eve]})} == {local: 20, None: 2}
    assert foreseen('PATCH', here.to_berne, {'address-spaces': ['C=CH']}) == []
    assert '22 queued: to paris -> (no route)' in here.mta.run('delete', 'to-paris', '--dry-run')[1]
    assert [item['connector'] for item in here.mta.queue()] == [here.to_paris] * 22


@pytest.mark.needs('minutes')
def test_export_of_100000_mailboxes_applies_again(here):
    here.add_mailboxes(100_000)
    assert here.mta.ctl('show', 'u99999')['class'] == 'mailbox'
    exported = here.mta.run('export', binary=True)[1]
    here.mta.ctl('delete', 'u99999')
    changes = here.mta.ctl('apply', '--replace', '--force', '-', text_input=exported)['changes']
    assert [(c['change'], c['object']) for c in changes] == [('added', here.place.mailbox('u99999'))]


def test_a_user_of_the_socket_is_shown_by_name(world):
    here = Place('london')
    mta = world.mta(here, site(here, []))
    trust(mta).start()
    for quota, user in enumerate(('uid%200', 'uid%20x'), 1):
        Api(mta, f'name={user}; role=administrator').call('PATCH', f'/v1/objects{here.mailbox("ann")}',
                                                          {'quota': quota})
    listed = mta.run('revisions')[1]
    assert 'root (uid 0)' in listed and '(uid x)' not in listed
