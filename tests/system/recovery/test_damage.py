# SPDX-License-Identifier: Apache-2.0
"""A store that is damaged, restored, or only looked at."""
import contextlib
import lzma
import os
import pathlib
import re
import shlex
import socket
import sqlite3
import tarfile

import pytest

from harness.api import Api
from harness.backup import holding, stored_bytes
from harness.mta import wait_for
from harness.site import Place, site

CONTENT_DAMAGED, CONTENTS_CUT, INQUIRY = 20101, 20102, 20103
REFUSED, USAGE, DAMAGED, PROBLEMS, CONFIG = 1, 2, 4, 7, 78
DAY_MS = 24 * 3600 * 1000
REASON = 'the message content is damaged in the store'


def sql(mta, statement):
    with contextlib.closing(sqlite3.connect(mta.store / 'store.db')) as db, db:
        return db.execute(statement).fetchall()


def send(mta, to, size, *more, mark=b''):
    """A text that ends with the mark."""
    path = mta.directory / 'text'
    path.write_bytes(os.urandom(size // 2).hex().encode() + mark)
    return mta.ctl('send', '--from', mta.place.user('ann'), '--to', to, '--text-file', path, *more)['mts-id']


def exchange(directory, old, new):
    """Changes octets wherever the files of a stopped store have them."""
    files = [path for path in directory.iterdir() if old in path.read_bytes()]
    assert files
    for path in files:
        path.write_bytes(path.read_bytes().replace(old, new))


def held(mta):
    return {item['mts-id']: item for item in mta.queue() if item['reason'] == REASON}


@pytest.mark.unrecorded('tshark joins the segments of a discarded activity to the next one')
@pytest.mark.parametrize('size, changes', [
    (100, {}), (3_000_000, {}), (300_000, {'conformance': '1984'}), (100, {'conformance': '1984'})])
def test_changed_content_is_held_and_the_rest_goes(world, size, changes):
    london, paris = world.pair(**changes)
    london.ctl('connector', 'pause', london.place.connector(paris.place), '--urgent-too')
    bob = paris.place.user('bob')
    bad = send(london, bob, size, mark=b'pay 100')
    send(london, bob, size)
    good = (london.directory / 'text').read_text()
    london.stop()
    assert london.tool('--check')[0] == 0
    exchange(london.store, b'pay 100', b'pay 900')
    code, text = london.tool('--check')
    assert code == DAMAGED and f'{bad}, in the queue' in text and 'with a damaged content: 1' in text

    london.start().ctl('connector', 'resume', london.place.connector(paris.place))
    wait_for(lambda: len(london.queue()) == 1 and held(london), 'one is sent, one held')
    [entry] = paris.wait_messages('bob', 1)
    assert paris.run('mailbox', 'export', 'bob', entry['entry'], '--part', 1)[1].strip() == good
    assert london.wait_event(CONTENT_DAMAGED)[0]['fields']['mts-id'] == bad
    assert london.run('status', '--check')[0] == PROBLEMS
    fault = f'{london.store}: has damaged or missing messages'
    assert f'problem content {fault}' in ' '.join(london.run('--brief', 'status')[1].split())
    assert fault in london.run('node', 'list')[1]
    item = held(london.restart())[bad]

    london.stop()
    exchange(london.store, b'pay 900', b'pay 100')
    london.start().ctl('queue', 'release', item['item'])
    assert len(paris.wait_messages('bob', 2)) == 2


@pytest.mark.parametrize('size', [100, 2_500_000])
def test_changed_content_is_neither_shown_nor_delivered(world, size):
    mta = world.single(server={'archive': True, 'returned-content-limit': 4096})
    bob = mta.place.user('bob')
    send(mta, bob, size, mark=b'pay 100')
    later = send(mta, bob, size, '--deferred', '+1h', '--return-content', mark=b'pay 100')
    good = send(mta, bob, size, '--deferred', '+1h')
    mta.stop()
    exchange(mta.store, b'pay 100', b'pay 900')
    mta.start()
    [entry] = mta.messages('bob')
    archived = mta.ctl('archive', 'list')
    assert [e.get('damaged', False) for e in archived] == [False] + 3 * [size == 100]
    assert mta.ctl('archive', 'list', '--filter', '-subject:nothing') == archived
    items = {item['mts-id']: item['item'] for item in mta.queue()}
    for command in (('mailbox', 'read', 'bob', entry['entry']), ('mailbox', 'export', 'bob', entry['entry']),
                    ('archive', 'export', archived[-1]['id'])):
        code, out, err = mta.run(*command)
        assert (code, out) == (REFUSED, '') and 'damaged or missing in the store' in err, command
    assert mta.wait_event(CONTENT_DAMAGED)
    assert Api(mta).get('/v1/status')['problems'][0]['kind'] == 'content'

    assert 'damaged' in mta.run('queue', 'release', '--now', items[later])[2]
    mta.ctl('queue', 'release', '--now', items[good])
    assert len(mta.wait_messages('bob', 2)) == 2
    wait_for(lambda: list(held(mta)) == [later], 'it is held')
    mta.ctl('queue', 'return', held(mta)[later]['item'])
    [report] = mta.wait_reports('ann', 1)
    assert mta.run('mailbox', 'read', 'ann', report['entry'])[0] == 0


def test_damaged_envelopes_are_held_and_the_rest_goes(world):
    london, paris = world.pair(server={'archive': True})
    london.ctl('connector', 'pause', london.place.connector(paris.place), '--urgent-too')
    for to in (paris, london):
        for _ in range(4):
            send(london, to.place.user('bob'), 100)
    london.stop()
    objects = sql(london, 'SELECT id, mts_id, hex(envelope) FROM objects ORDER BY id')
    assert len(objects) == 8
    for (changed, _, envelope), (garbled, *_), (missing, *_), _ in (objects[:4], objects[4:]):
        for_ann = envelope.replace(b'bob'.hex().upper(), b'ann'.hex())
        assert for_ann != envelope
        sql(london, f"UPDATE objects SET envelope = x'{for_ann}' WHERE id = {changed}")
        sql(london, f"UPDATE objects SET envelope = x'ff' WHERE id = {garbled}")
        sql(london, f'DELETE FROM objects WHERE id = {missing}')
        sql(london, f"DELETE FROM sums WHERE id IN ({garbled}, {missing})")
    code, text = london.tool('--check')
    assert code == DAMAGED and f'envelope damaged or missing: {objects[0][1]}, in the queue' in text
    assert 'item without its object' in text and 'with a damaged envelope: 2' in text

    london.start().ctl('connector', 'resume', london.place.connector(paris.place))
    wait_for(lambda: [item['state'] for item in london.queue()] == 3 * ['held'], 'one is sent, three held')
    assert [entry['mts-id'] for entry in paris.wait_messages('bob', 1)] == [objects[3][1]]
    assert not paris.entries('ann')
    wait_for(lambda: sum('is held' in e['fields']['detail'] for e in london.events(CONTENT_DAMAGED)) == 3,
             'each is told')
    entries = london.entries('bob')
    assert [entry.get('mts-id') for entry in entries] == [None, None, None, objects[7][1]]
    for told in (objects[4][1], objects[5][1], f'entry {entries[2]["entry"]} are missing'):
        wait_for(lambda: any(told in text for e in london.events(CONTENT_DAMAGED)
                             for text in map(str, e['fields'].values())), told)
    code, out, err = london.run('mailbox', 'export', 'bob', entries[0]['entry'])
    assert (code, out) == (REFUSED, '') and 'envelope is damaged' in err
    found = Api(london).get('/v1/archive', filter='direction:received to:bob')['items']
    assert [e.get('damaged', False) for e in found] == [False, True, True, True]
    for item in london.queue():
        assert london.run('queue', 'return', item['item'])[0] == REFUSED
        london.ctl('queue', 'delete', item['item'])
    assert not london.queue()


@pytest.fixture
def saved(world, tmp_path):
    """A backup with four long messages for a neighbour that runs, and a node without a store."""
    london, paris = world.pair(server={'archive': True})
    london.ctl('connector', 'pause', london.place.connector(paris.place), '--urgent-too')
    for _ in range(4):
        send(london, paris.place.user('bob'), 400_000, mark=b'pay 100')
    london.ctl('backup', tmp_path / 'b.tar', '--raw')  # Only this form has a log that can be damaged.
    london.stop()
    again = world.mta(london.place, site(london.place), 'again')
    return tmp_path / 'b.tar', again, paris


@pytest.mark.parametrize('has_sums', [True, False])
def test_half_a_backup_sends_no_zeros(saved, has_sums):
    backup, again, paris = saved
    with tarfile.open(backup) as tar:
        tar.extractall(again.store)
    os.truncate(again.store / 'contents', (again.store / 'contents').stat().st_size - 600_000)
    if not has_sums:  # as older versions wrote it
        sql(again, "DELETE FROM sums")
    again.start()
    assert again.wait_event(CONTENTS_CUT)[0]['fields']['count'] == 2
    assert again.run('status', '--check')[0] == PROBLEMS
    send(again, again.place.user('bob'), 400_000)  # now the hole reads as zeros
    again.restart().ctl('connector', 'resume', again.place.connector(paris.place))
    wait_for(lambda: len(again.queue()) == len(held(again)) == 2, 'two are sent, two held')
    assert len(paris.messages('bob')) == 2
    code, text = again.tool('--check')
    assert code == DAMAGED and text.count('in the queue') == 2
    for item in held(again).values():
        again.ctl('queue', 'return', item['item'])
    assert len(again.wait_reports('ann', 2)) == 2


def test_restore_takes_only_what_is_whole(saved, tmp_path):
    backup, again, paris = saved
    whole, bad = backup.read_bytes(), tmp_path / 'bad.tar'
    with tarfile.open(backup) as tar:
        log, contents = tar.getmember('store.db-wal'), tar.getmember('contents')
    in_log = log.offset_data + log.size - 100
    flipped = whole[:in_log] + bytes([whole[in_log] ^ 1]) + whole[in_log + 1:]
    for octets, why in ((b'', 'is truncated'), (b'no tar' * 999, 'not created by x400ctl backup'),
                        (whole[:2000], 'truncated in store.db'),
                        (whole[:in_log], 'truncated in store.db-wal'),
                        (whole[:contents.offset], 'is truncated'), (whole[:-1], 'its last blocks'),
                        (whole[:-600_000], 'truncated in contents'),
                        (flipped, 'changes are lost'),
                        (whole.replace(b'pay 100', b'pay 900', 1), 'with a damaged content: 1')):
        bad.write_bytes(octets)
        code, text = again.tool('--restore', bad)
        assert code == DAMAGED and why in text and 'nothing was restored' in text, text
        assert [path.name for path in again.store.iterdir()] == ['lock']
    assert again.tool('--restore', tmp_path / 'none')[0] == again.tool('--check')[0] == REFUSED
    assert again.tool('--force')[0] == again.tool('--check', '--restore', backup)[0] == USAGE

    assert again.tool('--restore', '-', input=whole)[0] == 0
    assert 'already contains a store' in again.tool('--restore', backup, '--force')[1]
    again.start()
    assert 'is in use by again' in again.tool('--restore', backup)[1]
    assert again.tool('--check')[0] == 0
    again.ctl('connector', 'resume', again.place.connector(paris.place))
    assert len(paris.wait_messages('bob', 4)) == 4


@pytest.mark.parametrize('backup', sorted(pathlib.Path(__file__).parents[2].glob('upgrade/*/backup.tar.xz')))
def test_backup_of_a_release_is_restored(world, backup):
    london = Place('london')
    mta = world.mta(london, site(london))
    code, text = mta.tool('--restore', '-', input=lzma.decompress(backup.read_bytes()))
    assert code == 0 and 'in order' in text and 'probes: 0,' not in text, text


def test_backup_tells_of_damage_and_check_how_to_remove_it(world, tmp_path):
    mta = world.single(server={'archive': True})
    bob = mta.place.user('bob')
    send(mta, bob, 2_500_000)
    bad = send(mta, bob, 2_500_000, mark=b'pay 100')
    send(mta, bob, 100, '--deferred', '+1h', mark=b'pay 100')
    assert mta.run('backup', tmp_path / 'b.tar') == (0, '', '')
    mta.stop()
    exchange(mta.store, b'pay 100', b'pay 900')
    code, _, warning = mta.start().run('backup', tmp_path / 'b.tar')
    assert code == 0 and '2 messages are damaged' in warning and '--force' in warning
    assert 'damaged messages' in holding(mta, 'backup-failed')[0]
    assert mta.wait_event(CONTENT_DAMAGED)[0]['fields']['mts-id'] == bad

    again = world.mta(mta.place, site(mta.place), 'again')
    code, text = again.tool('--restore', tmp_path / 'b.tar')
    assert code == DAMAGED and '--force to restore everything else' in text
    assert 'a different backup' not in text
    assert again.tool('--restore', tmp_path / 'b.tar', '--force')[0] == 0

    code, _, why = mta.run('archive', 'delete', mta.ctl('archive', 'list')[-1]['id'])
    assert code == REFUSED and 'is not damaged' in why
    commands = re.findall('^to .*?: x400ctl ([^;\n]*)', mta.tool('--check')[1], re.MULTILINE)
    assert len(commands) == 5
    for command in commands:
        mta.ctl(*shlex.split(command))
    assert mta.tool('--check')[0] == 0 and len(mta.messages('bob')) == 1
    assert mta.run('backup', tmp_path / 'b.tar') == (0, '', '')


def test_checks_go_through_more_objects_than_they_read_at_once(world):
    mta = world.single()
    sent = [send(mta, mta.place.user('bob'), 200_000 if n % 45 == 0 else 10,
                 mark=b'pay 100' if n in (64, 65, 135) else b'') for n in range(140)]
    mta.stop()
    exchange(mta.store, b'pay 100', b'pay 900')
    code, text = mta.tool('--check')
    assert code == DAMAGED and 'probes: 140, with a damaged content: 3,' in text
    assert [n for n, mts_id in enumerate(sent) if mts_id in text] == [64, 65, 135]
    assert Api(mta.start()).post('/v1/store/check') == {'damaged': 3, 'next': None}


@pytest.mark.parametrize('change', [
    "x'00000000' || substr(recipients, 5)",  # the recipient who has it already
    "x'00000007'",  # as older versions wrote it, and beyond the envelope
    "substr(recipients, 1, 4) || x'fe' || substr(recipients, 6)"])
def test_item_with_damaged_recipients_is_held(world, change):
    london, paris = world.pair()
    london.ctl('connector', 'pause', london.place.connector(paris.place), '--urgent-too')
    london.send(london.place.user('ann'), [london.place.user('bob'), paris.place.user('bob')])
    good = send(london, paris.place.user('bob'), 100)
    london.stop()
    sql(london, f'UPDATE items SET recipients = CAST({change} AS BLOB)'
                ' WHERE id = (SELECT MIN(id) FROM items)')
    if 'substr' in change:
        code, text = london.tool('--check')
        assert code == DAMAGED and 'recipients damaged: item' in text
    london.start().ctl('connector', 'resume', london.place.connector(paris.place))
    wait_for(lambda: [item['state'] for item in london.queue()] == ['held'], 'one is sent, one held')
    assert [entry['mts-id'] for entry in paris.wait_messages('bob', 1)] == [good]
    [item] = london.queue()
    assert london.wait_event(CONTENT_DAMAGED) and not item.get('recipient')
    london.ctl('queue', 'delete', item['item'])
    assert len(london.messages('bob')) == 1 and london.tool('--check')[0] == 0


def exchange_in(mta, tree, old, new):
    """Changes octets in a table or index of one page, but not in the others."""
    [(page,)] = sql(mta, f"SELECT rootpage FROM sqlite_master WHERE name = '{tree}'")
    octets = bytearray((mta.store / 'store.db').read_bytes())
    at = octets.index(old, (page - 1) * 4096, page * 4096)
    octets[at:at + len(old)] = new
    (mta.store / 'store.db').write_bytes(octets)


@pytest.mark.parametrize('restarts', [False, True])
def test_damaged_references_lead_to_no_other_message(world, restarts):
    london, paris = world.pair()
    london.ctl('connector', 'pause', london.place.connector(paris.place), '--urgent-too')
    secret, *_, good = [send(london, to, 100) for to in (
        london.place.user('ann'), london.place.user('bob'), paris.place.user('bob'), paris.place.user('bob'))]
    london.stop()
    of_ann, of_bob, queued, _ = [n.to_bytes(8, 'big') for n, in sql(london, 'SELECT id FROM objects')]
    exchange_in(london, 'deliveries', of_bob, of_ann)
    exchange_in(london, 'items', queued, of_ann)
    exchange_in(london, 'deliveries_by_mailbox', b'cn=ann', b'cn=bob')
    assert london.tool('--check')[0] == DAMAGED
    london.start().ctl('connector', 'resume', london.place.connector(paris.place))
    entries = london.entries('bob')
    assert len(entries) == 2 and secret not in str(entries)
    for entry in entries:
        assert london.run('mailbox', 'export', 'bob', entry['entry'])[:2] == (REFUSED, '')
    wait_for(lambda: [item['state'] for item in london.queue()] == ['held'], 'one is sent, one held')
    assert [entry['mts-id'] for entry in paris.wait_messages('bob', 1)] == [good]
    assert london.wait_event(CONTENT_DAMAGED)

    london.ctl('mailbox', 'delete', 'bob', entries[0]['entry'])
    if restarts:
        london.restart()
    # New indexes do not make the other rows pass for sound.
    assert london.run('mailbox', 'export', 'bob', entries[1]['entry'])[:2] == (REFUSED, '')
    wait_for(lambda: [item['state'] for item in london.queue()] == ['held'], 'it is still held')
    london.ctl('mailbox', 'delete', 'bob', entries[1]['entry'])
    london.ctl('queue', 'delete', london.queue()[0]['item'])
    assert not london.queue() + london.entries('bob') + london.entries('ann')
    assert london.tool('--check')[0] == london.run('status', '--check')[0] == 0
    send(london, paris.place.user('bob'), 100)
    assert len(paris.wait_messages('bob', 2)) == 2


@pytest.mark.parametrize('tree', ['deliveries', 'deliveries_by_object'])
def test_damaged_reference_does_not_stop_the_pruning_of_the_archive(world, tree):
    mta = world.single(server={'archive': True})
    for _ in range(3):
        send(mta, mta.place.user('bob'), 100)
    for entry in mta.entries('bob')[:2]:
        mta.ctl('mailbox', 'delete', 'bob', entry['entry'])
    mta.stop()
    sql(mta, 'UPDATE deliveries SET delivered_ms = 1e12')
    first = sql(mta, 'SELECT MIN(id) FROM objects')[0][0]
    exchange_in(mta, tree, first.to_bytes(8, 'big'), (first - 1).to_bytes(8, 'big'))
    assert mta.tool('--check')[0] == DAMAGED
    mta.start().ctl('archive', 'prune', '--before', '2020-01-01')
    assert not mta.ctl('archive', 'list') and len(mta.messages('bob')) == 1
    assert mta.tool('--check')[0] == mta.run('status', '--check')[0] == 0


def test_damaged_entry_is_deleted_after_a_restart_and_without_a_receipt(world):
    mta = world.single()
    mta.ctl('set', mta.place.mailbox('bob'), 'non-receipts=true')
    for _ in range(3):
        send(mta, mta.place.user('bob'), 100, '--non-receipt')
    mta.stop()
    *lost, kept = [n for n, in sql(mta, 'SELECT id FROM objects')]
    for n in lost:
        exchange_in(mta, 'deliveries', n.to_bytes(8, 'big'), kept.to_bytes(8, 'big'))
    for objects_left in (3, 1):
        mta.start().ctl('mailbox', 'delete', 'bob', mta.entries('bob')[0]['entry'])
        mta.stop()
        assert len(sql(mta, 'SELECT id FROM objects')) == objects_left
    assert mta.tool('--check')[0] == 0 and len(mta.start().messages('bob')) == 1


def test_force_takes_what_is_left(saved):
    backup, again, paris = saved
    assert again.tool('--restore', '-', '--force', input=backup.read_bytes()[:2000])[0] == DAMAGED
    code, text = again.tool('--restore', '-', '--force', input=backup.read_bytes()[:-600_000])
    assert code == 0 and 'with a damaged content: 2' in text
    again.start().ctl('connector', 'resume', again.place.connector(paris.place))
    wait_for(lambda: len(again.queue()) == len(held(again)) == 2, 'two are sent, two held')


def check_health_of_inquiry(mta):
    [alert] = Api(mta).get('/v1/attention')
    assert (alert['rule'], alert['offers']) == ('inquiry', []) and 'no action is needed' in alert['text']
    health = mta.ctl('status')['verdict']
    assert (health['level'], health['text']) == ('critical', 'x400d is in inquiry mode')
    assert health['detail'].startswith('No mail is flowing')
    assert health['connectors'] == {'all': 1, 'passing': 0}


def test_inquiry_changes_nothing(world, tmp_path):
    london, paris = Place('london'), Place('paris', country='FR')
    own = site(london, [paris], server={'archive': True})
    mta = world.mta(london, own).start()
    for to, more in ((london.user('bob'), ()), (paris.user('bob'), ()), (paris.user('ann'), ()),
                     (london.user('bob'), ('--deferred', '+1h'))):
        send(mta, to, 100, *more)
    mta.ctl('backup', tmp_path / 'b.tar')
    assert not holding(mta, 'inquiry')
    beside = world.mta(london, own, 'beside', store=mta.store)
    assert 'run --inquiry on a copy' in beside.tool('--inquiry')[1]
    mta.stop()
    sql(mta, f'UPDATE deliveries SET delivered_ms = delivered_ms - 40 * {DAY_MS}')
    sql(mta, 'UPDATE items SET next_ms = 1, expires_ms ='
             ' CASE id WHEN (SELECT MIN(id) FROM items) THEN 1 ELSE expires_ms END')

    restored = world.mta(london, own, 'restored')
    assert restored.tool('--inquiry')[0] == CONFIG
    assert len(restored.start('--restore', tmp_path / 'b.tar', '--inquiry').queue()) == 3
    check_health_of_inquiry(restored)
    restored.stop()

    before = stored_bytes(mta)
    with socket.create_server((paris.address, paris.port)) as peer:
        earlier_events = len(mta.events())
        mta.start('--inquiry').wait_event(INQUIRY)
        check_health_of_inquiry(mta)
        items = mta.queue()
        assert {item['waits-for'] for item in items} == {'a restart without --inquiry'}
        for order in (('connector', 'open', london.connector(paris)),
                      ('connector', 'collect', london.connector(paris)),
                      ('ping', london.connector(paris)),
                      ('queue', 'release', '--now', items[-1]['item']), ('queue', 'return', items[0]['item']),
                      ('queue', 'hold', items[0]['item']), ('queue', 'return', '--all'),
                      ('mailbox', 'confirm', 'bob', 'last'), ('mailbox', 'delete', 'bob', 'last'),
                      ('mailbox', 'read', '--mark', 'bob', 'last'),
                      ('set', london.server, 'archive-retention=1'), ('backup', tmp_path / 'c.tar'),
                      ('send', '--from', london.user('ann'), '--to', london.user('bob'), '--text', 'new')):
            code, _, why = mta.run(*order)
            assert code == REFUSED and 'started with --inquiry' in why, order
        assert mta.run('set', london.server, 'archive-retention=1', '--dry-run')[0] == 0
        assert 'inquiry' in mta.run('status', '--check')[1] and not mta.ctl('status')['listeners']
        assert mta.run('mailbox', 'read', 'bob', 'last')[::2] == (0, '')
        mta.ctl('archive', 'export', '--filter', 'to:bob', '--directory', tmp_path / 'export')
        assert Api(mta).post('/v1/store/check')['damaged'] == 0
        assert [len(got) for got in (mta.ctl('archive', 'list'), mta.queue(), mta.entries('bob'),
                                     mta.entries('ann'))] == [5, 3, 1, 0]
        mta.stop()
        peer.setblocking(False)
        with pytest.raises(BlockingIOError):
            peer.accept()
    assert stored_bytes(mta) == before
    assert not [event for event in mta.events()[earlier_events:] if event['severity'] == 'error']

    mta.start()  # now all of that happens, but for the retention
    assert mta.wait_messages('bob', 2)
    assert len(mta.ctl('archive', 'list', '--filter', 'until:-30d')) == 5
    assert mta.wait_reports('ann', 1)
