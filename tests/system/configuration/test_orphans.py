# SPDX-License-Identifier: Apache-2.0
"""A name is not an identity: what a removed mailbox has left, and who gets it."""
import contextlib
import json
import re
import sqlite3

import pytest

from harness import postgresql
from harness.api import Api
from harness.mta import wait_for
from harness.site import Place, site

GIVEN, DELETED = 20402, 20403


def subjects(mta, user):
    return [re.search('Subject: +(.*)', mta.run('mailbox', 'read', user, entry['entry'])[1])[1]
            for entry in mta.messages(user)]


def remove_bob(mta):
    return mta.ctl('delete', 'bob', '--force')['revision']


def make_bob(mta, person, **more):
    objects = {mta.place.mailbox('bob'): {'addresses': [mta.place.user(person)], **more}}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())


def tour(mta):
    """Two persons have the name bob in turn."""
    ann = mta.place.user('ann')
    mta.ctl('set', 'bob', 'quota=2')
    for subject in ('one', 'two'):
        mta.send(ann, [mta.place.user('bob')], subject)
    first = remove_bob(mta)
    make_bob(mta, 'zoe', quota=2)
    assert subjects(mta, 'bob') == []
    mta.send(ann, [mta.place.user('zoe')], 'for Zoe')
    assert subjects(mta, 'bob') == ['for Zoe']
    [left] = Api(mta).get('/v1/remains')
    assert (left['mailbox'], left['revision'], left['entries']) == (mta.place.mailbox('bob'), first, 2)
    assert mta.run('mailbox', 'read', 'bob', left['id'])[0] == 1
    assert mta.run('orphans', 'delete', mta.entries('bob')[0]['id'])[0] == 1  # it is in use
    assert b'one' in mta.run('orphans', 'export', mta.ctl('orphans', 'list', left['id'])[0]['id'],
                             binary=True)[1]

    remove_bob(mta)
    mta.ctl('revision', 'revert', first)
    assert subjects(mta, 'bob') == ['one', 'two']
    [left] = mta.ctl('orphans', 'list')
    assert left['id'] in mta.run('orphans', 'list')[1]
    mta.ctl('set', 'bob', 'retention=7')
    status, _, said = mta.run('orphans', 'give', left['id'], 'bob')
    assert status != 0 and 'has a retention' in said
    mta.ctl('orphans', 'give', left['id'], 'ann')
    assert subjects(mta, 'ann') == ['for Zoe'] and mta.wait_event(GIVEN)

    remove_bob(mta)
    assert mta.ctl('orphans', 'delete', mta.ctl('orphans', 'list')[0]['id']) == {'removed': 2}
    assert mta.ctl('orphans', 'list') == [] and mta.wait_event(DELETED)
    code, text = mta.tool('--check')
    assert code == 0 and 'probes: 1,' in text, text


def test_two_persons_with_one_name(world):
    tour(world.single())


@pytest.mark.needs('postgresql', 'namespaces')
def test_two_persons_with_one_name_in_a_database(world, tmp_path):
    with postgresql.template('/tmp') as data, contextlib.ExitStack() as stack:
        server = postgresql.Server(data, tmp_path / 'database.log', ['unshare', '-n'], fsync='off')
        stack.callback(server.remove)
        server.start()
        london = Place('london')
        mta = world.mta(london, site(london), store=f'postgresql:///x400d?host={server.data}&user=postgres')
        stack.callback(mta.stop)
        tour(mta.start())
        assert 'records-mib' not in wait_for(lambda: mta.ctl('status')['disk'].get('used'), 'it is counted')


def test_what_an_older_version_left(world):
    """It kept the entries under the name. There are more of them than one request deletes."""
    mta = world.single()
    mta.send(mta.place.user('ann'), [mta.place.user('bob')])
    remove_bob(mta)
    mta.stop()
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db, db:
        db.execute('UPDATE deliveries SET mailbox = ?', [mta.place.mailbox('bob')])
        db.executemany('INSERT INTO deliveries SELECT ?, object_id, mailbox, delivered_ms, seen, envelope'
                       ' FROM deliveries ORDER BY id DESC LIMIT 1', [(n + 1,) for n in range(9000)])
    [left] = mta.start().ctl('orphans', 'list')
    assert left['entries'] == 9001 and 'revision' not in left
    make_bob(mta, 'bob')
    assert mta.entries('bob') == [] and mta.ctl('orphans', 'list') == [left]
    assert mta.ctl('orphans', 'delete', 1) == {'removed': 9001}


def test_archive_tells_namesakes_apart(world):
    mta = world.single(server={'archive': True})

    def found(filter):
        return [entry['subject'] for entry in mta.ctl('archive', 'list', '--filter', filter)]

    mta.send(mta.place.user('ann'), [mta.place.user('bob')], 'for Bob')
    first = remove_bob(mta)
    assert found('mailbox:bob') == found('former:bob') == ['for Bob']
    make_bob(mta, 'zoe')
    mta.send(mta.place.user('ann'), [mta.place.user('zoe')], 'for Zoe')
    assert (found('mailbox:bob'), found('former:bob')) == (['for Zoe'], ['for Bob'])
    assert Api(mta).get('/v1/archive', filter='former:bob')['items'][0]['mailbox-removed'] == first
    assert mta.run('archive', 'list')[1].count('bob (removed)') == 1
    remove_bob(mta)
    mta.ctl('revision', 'revert', first)
    assert (found('mailbox:bob'), found('former:bob')) == (['for Bob'], ['for Zoe'])


def test_new_connector_has_no_past(world):
    london, paris = world.pair()
    dn = london.place.connector(paris.place)
    began = london.ctl('status')['now-ms']

    def sent(count):
        for _ in range(count):
            london.send(london.place.user('ann'), [paris.place.user('bob')])
        wait_for(lambda: not london.queue(), 'all is sent')
        sums = {sum(Api(london).get('/v1/series', connector=dn, **{'from': began - ms})['counts']['sent'])
                for ms in (60_000, 6 * 3600_000, 90 * 24 * 3600_000)}
        return sums.pop() if len(sums) == 1 else sums

    assert sent(2) == 2
    own = london.run('export', '--secrets')[1].encode()
    first = london.ctl('delete', dn, '--force')['revision']
    london.ctl('apply', '-', text_input=own)
    assert sent(0) == 0 and london.ctl('connector', 'show', dn)['sent'] == 0
    assert sent(1) == 1
    london.ctl('delete', dn, '--force')
    london.ctl('revision', 'revert', first)
    assert sent(0) == 2
