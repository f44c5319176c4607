# SPDX-License-Identifier: Apache-2.0
"""x400drop loses and doubles nothing, wherever it is killed and whichever call fails."""
import itertools
import json
import os
import re

import pytest

from harness.disk import MIB, Disk
from harness.drop import FAULTY, ORDER, Drop, RemoteDrop, edifact, order
from harness.mta import wait_for
from harness.wire import Wire


def strike(drop, fault, step):
    """Runs x400drop with a fault at this step. Gives the name of the call, or None if there are fewer."""
    status, said = drop.run('--once', LD_PRELOAD=FAULTY, **{fault: str(step)})
    struck = re.search(r'struck at (\w+)', said)
    assert status in ((0,) if not struck else (-9,) if fault == 'KILL_AT' else (0, 1)), said
    return struck and struck[1]


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('fault', ['KILL_AT', 'FAIL_AT'])
@pytest.mark.parametrize('recipient, end', [('ann', 'read'), ('nobody', 'not-delivered')])
def test_every_step(world, fault, recipient, end):
    """The file goes to our own mailbox, so one run has both directions. The program that uses the folders
    takes whatever has appeared before x400drop is back."""
    def take():
        got.extend(octets for octets, _ in drop.take('p'))
        for path in drop.folders.glob('p/failed/*'):
            got.append(path.read_bytes())
            path.unlink()

    mta = world.single()
    drop = Drop(mta, 'ann', {'p': {'addresses': [mta.place.user(recipient)], 'receipt': True}}).once()
    mta.ctl('set', 'ann', 'receipts=on-delivery')
    unstruck = {'renameat', 'unlinkat', 'send', *['write', 'fsync', 'recv'] * (fault == 'FAIL_AT')}
    step, sweeps = 1, 1
    for number in itertools.count(1):
        got, octets = [], order(number)
        drop.put('p', f'file{number}', octets)
        call = strike(drop, fault, step)
        unstruck.discard(call)
        take()
        wait_for(lambda: drop.run('--once', LD_PRELOAD=FAULTY)[0] == 0
                 and drop.states('p', f'file{number}') == [end], f'step {step}')
        take()
        assert got == [octets] and not mta.entries('ann'), step
        for folder in 'p/in', 'p/out', 'unknown/in', '.work/taken', '.work/due', '.work/arrived':
            assert not drop.names(folder), (step, folder)
        if not call and not unstruck:
            break
        # A run has fewer steps if it ends before the MTA has answered. Then all are tried again.
        step, sweeps = (step + 1, sweeps) if call else (1, sweeps + 1)
        assert sweeps <= 10, unstruck


@pytest.mark.needs('minutes')
@pytest.mark.unrecorded('lines are cut')
@pytest.mark.parametrize('fault', ['KILL_AT', 'FAIL_AT', 'cut'])
@pytest.mark.parametrize('recipient, end', [('ann', 'read'), ('nobody', 'not-delivered')])
def test_every_step_over_p7(office, fault, recipient, end):
    """As above. A file or receipt that is cut off in its last block cannot be repeated, which is said."""
    def take(notices=False):
        for path in drop.folders.glob('p/failed/*'):
            if ('.notice' in path.name) == notices:
                yield path.read_bytes()
                path.unlink()

    def is_settled():
        return (drop.let_an_hour_pass().run('--once', LD_PRELOAD=FAULTY)[0] == 0
                and drop.states('p', name) not in (['waiting'], ['sent']))

    with Wire(office.start().address, office.port) as wire:
        partners = {'p': {'addresses': [office.user(recipient)], 'receipt': True}}
        drop, doubts = RemoteDrop(office.mta, 'ann', partners, wire.at).once(), []
        for step in itertools.count(1):
            name, octets = f'file{step}', b'order %d' % step
            drop.put('p', name, octets)
            wire.cut_at(step if fault == 'cut' else None)
            is_struck = drop.run('--once', LD_PRELOAD=FAULTY) and wire.has_cut if fault == 'cut' \
                else strike(drop, fault, step)
            wire.cut_at(None)
            got = [data for data, _ in drop.take('p')] + [*take()]
            wait_for(is_settled, f'step {step}')
            assert got + [data for data, _ in drop.take('p')] + [*take()] == [octets], step
            [state], notices = drop.states('p', name), [*take(notices=True)]
            assert state in (end, 'uncertain') or (state == 'delivered' and notices), step
            doubts += [state] * (state != end)
            for folder in 'p/in', 'p/out', 'unknown/in', '.work/taken', '.work/due', '.work/arrived':
                assert not drop.names(folder), (step, folder)
            if not is_struck:
                break
    assert step > 10 and 'uncertain' in doubts and len(doubts) <= 2 and not office.mta.entries('ann')


@pytest.mark.needs('minutes')
@pytest.mark.unrecorded('lines are cut')
def test_every_step_of_a_batch(office):
    partners = {'p': office.start().peer.place.user('tess')}
    drop = RemoteDrop(office.mta, 'ann', partners, f'{office.address}:{office.port}').once()
    published = set()
    for step in itertools.count(1):
        office.fill('ann', 3)
        sent = [entry['mts-id'] for entry in office.mta.wait_messages('ann', 3)]
        is_struck, got = strike(drop, 'KILL_AT', step), drop.take('p')
        published.add(len(got))
        got += drop.once(LD_PRELOAD=FAULTY).take('p')
        assert [about['mts-id'] for _, about in got] == sent and not office.mta.entries('ann'), step
        if not is_struck:
            break
    assert published == {0, 1, 2, 3}


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('fault', ['KILL_AT', 'FAIL_AT'])
def test_every_step_leaves_a_complete_history(world, fault):
    mta = world.single()
    drop = Drop(mta, 'ann', {'p': mta.place.user('ann')}).once()
    for step in itertools.count(1):
        name, octets = f'file{step}', edifact(step)
        drop.put('p', name, octets)
        is_struck = strike(drop, fault, step)
        wait_for(lambda: drop.run('--once', LD_PRELOAD=FAULTY)[0] == 0
                 and drop.states('p', name) == ['delivered'], f'step {step}')
        [status] = drop.statuses('p', name)
        assert [data for data, _ in drop.take('p')] == [(drop.folders / status['location']).read_bytes()]
        assert json.loads((drop.folders / f'p/sent/{status["id"]}.json').read_text()) == status
        assert len(drop.names('p/received')) == step
        if not is_struck:
            break
    for number in range(1, step + 1):
        drop.put('p', f'again{number}', edifact(number))
    assert len(drop.once().names('p/out')) == step > 10


@pytest.mark.needs('minutes')
def test_every_step_of_a_withdrawal(world):
    mta = world.single()
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')})
    file = drop.put('p', 'order')
    for step in itertools.count(1):
        mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
        assert drop.run('--once')[0] == 1 and drop.run('withdraw', '--state', 'waiting')[0] == 4
        mta.ctl('set', mta.place.server, 'minimum-free-disk=1')
        is_struck = strike(drop, 'KILL_AT', step)
        assert drop.once().states('p') == ['refused'] * step
        assert drop.names('p/failed') == ['order'] and len(drop.names('p/status')) == step
        (drop.folders / 'p/failed/order').rename(file)
        if not is_struck:
            break
    assert step > 5 and not mta.messages('bob')


@pytest.mark.parametrize('report, hours, end', [('non-delivery', 22, 'delivered'),
                                                ('delivery', 25, 'delivered'),
                                                ('non-delivery', 25, 'uncertain')])
def test_the_answer_to_a_submission_was_lost_long_ago(world, report, hours, end):
    mta = world.single()
    drop = Drop(mta, 'ann', {'p': {'addresses': [mta.place.user('bob')], 'report': report}})
    drop.put('p', 'order.edi')
    assert drop.run('--once', LD_PRELOAD=FAULTY, KILL_ON='"mts-id"')[0] == -9
    [path] = drop.folders.glob('.work/due/*')
    record = json.loads(path.read_text())
    record['own']['doubt-ms'] -= hours * 3600_000
    path.write_text(json.dumps(record))
    assert drop.once().states('p') == [end] and len(mta.messages('bob')) == 1
    assert drop.names('p/failed') == ['order.edi'] * (end == 'uncertain')


def test_a_full_store_leaves_no_doubt_and_keeps_the_order(world):
    mta = world.single()
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')})
    mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
    for name in '12':
        drop.put('p', name)
    assert drop.run('--once')[0] == 1 and drop.states('p') == ['waiting'] and drop.names('p/out') == ['2']
    [record] = drop.folders.glob('.work/due/*')
    assert 'doubt-ms' not in record.read_text()
    with open(drop.folders / '.work/taken' / record.name, 'ab') as late_writer:
        late_writer.write(b'more')
    mta.ctl('set', mta.place.server, 'minimum-free-disk=1')
    assert drop.once().states('p') == ['refused', 'delivered'] and len(mta.messages('bob')) == 1


def test_a_program_has_opened_the_file_while_it_was_being_taken(world):
    mta = world.single()
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')})
    mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
    drop.put('p', 'order.edi')
    drop.run('--once')
    mta.ctl('set', mta.place.server, 'minimum-free-disk=1')
    with open(next(drop.folders.glob('.work/taken/*')), 'ab') as late_writer:
        assert drop.once().states('p') == ['refused'] and not mta.messages('bob')
        late_writer.write(b'more')
    assert (drop.folders / 'p/failed/order.edi').read_bytes() == ORDER + b'more'


@pytest.mark.parametrize('end', ['delivered', 'sent'])
def test_what_an_unseen_writer_adds_to_a_sent_file_is_not_deleted(world, end):
    mta, there = world.pair()
    report = 'delivery' if end == 'delivered' else 'non-delivery'
    there = mta if end == 'delivered' else there
    drop = Drop(mta, 'ann', {'p': {'addresses': [there.place.user('bob')], 'report': report}})
    drop.put('p', 'order.edi')
    drop.run('--once', LD_PRELOAD=FAULTY, KILL_ON='"report"')
    [taken] = drop.folders.glob('.work/taken/*')
    taken.write_bytes(ORDER + b'more')
    os.utime(drop.folders / '.work/followed' / taken.name, (1, 1))
    mta.wait_idle()
    assert drop.once().names('p/failed') == ['order.edi'] and len(there.wait_messages('bob', 1)) == 1
    [status] = drop.statuses('p')
    assert (status['state'], status['size']) == (end, len(ORDER)) and 'was modified' in status['problem']


@pytest.mark.needs('namespaces')
def test_a_full_disk(world, tmp_path, request):
    mta, disk = world.single(), Disk(tmp_path / 'small', 'tmpfs', MIB)
    request.addfinalizer(disk.close)
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')}, folders=str(disk.directory))
    drop.prefix, drop.folders = disk.prefix, disk.path
    drop.once().put('p', 'order.edi')
    filling = disk.fill()
    mta.send(mta.place.user('bob'), [mta.place.user('ann')])
    with drop:
        wait_for(lambda: 'No space left' in str(mta.look('/v1/attention')), 'the operator is told')
        assert mta.run('health')[0] == 2 and not drop.names('p/in')
        filling.unlink()
        wait_for(lambda: drop.states('p') == ['delivered'] and not mta.entries('ann'), 'it goes on')
        wait_for(lambda: mta.run('health')[0] == 0, 'all is well')
    assert len(drop.take('p')) == len(mta.messages('bob')) == 1
