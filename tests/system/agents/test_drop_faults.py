# SPDX-License-Identifier: Apache-2.0
"""Each fault of x400drop has its own alert in x400d, and a common cause has only one."""
import contextlib
import os
import resource
import time

import pytest

from harness.api import Api
from harness.disk import MIB, Disk
from harness.drop import ORDER, Drop, RemoteDrop, edifact
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from upgrade.clock import Calendar

HOUR, DAY = 3600, 86400
SATURDAY = 5
HELD = 20830


@pytest.fixture
def mta(world):
    return world.single()


def alerts(mta):
    """By the part of the ID that precedes the mailbox."""
    return {a['id'].partition('/o=')[0].rstrip(':'): a for a in Api(mta).get('/v1/attention')
            if a['rule'].startswith('folders') and a['level'] != 'solved'}


def acknowledge(mta, name):
    Api(mta).post('/v1/attention', {'id': alerts(mta)[name]['id'], 'acknowledge': True})


def plant(drop, path):
    path = drop.folders / path
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(ORDER)
    return path


@pytest.mark.parametrize('is_running', [False, True])
def test_deleted_records_are_reported_and_release_no_repeat(mta, is_running):
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')})
    for name in 'ab':
        drop.put('p', name, edifact(1))
    with drop:
        drop.wait_event(HELD)
        wait_for(lambda: drop.states('p') == ['delivered'] and not mta.entries('ann'), 'the report')
        wait_for(lambda: drop.run('status')[0] == 0 and not alerts(mta), 'new folders have lost nothing')
        if not is_running:
            drop.stop()
        (drop.folders / '.work').rename(drop.directory / 'deleted')
        if is_running:
            alert = wait_for(lambda: alerts(mta).get('folders-stopped:folders-replaced'), 'the alert')
            assert 'removed' in alert['headline'] and 'without its records' in alert['text']
        status, said = drop.run('status')
        assert status == 2 and '.work are missing' in said
    with drop:
        alert = wait_for(lambda: alerts(mta).get('folders:records-lost'), 'the alert')
    marker = drop.folders / '.work/records-lost'
    assert f'delete {marker}' in alert['text']
    drop.put('p', 'new', edifact(2))
    assert drop.once().names('p/out') == ['b'] and 'folders:records-lost' in alerts(mta)
    assert 'may have been sent before' in drop.events(HELD)[-1]['fields']['detail']
    marker.unlink()
    assert drop.once().names('p/out') == ['b'] and not alerts(mta)
    assert len(mta.wait_messages('bob', 2)) == 2
    (drop.folders / 'p/out/b').rename(drop.folders / 'p/out/b.resend')
    assert not drop.once().names('p/out') and len(mta.wait_messages('bob', 3)) == 3


def test_deleted_records_are_reported_while_the_mailbox_is_still_reserved(mta):
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')}).once()
    (drop.folders / '.work').rename(drop.directory / 'deleted')
    assert drop.run('--once')[0] == 1
    status, said = drop.run('status')
    assert status == 2 and 'becomes available when' in said and 'records in .work were missing' in said


def test_each_fault_is_notified_and_resolved_beside_an_acknowledged_one(mta):
    drop = Drop(mta, 'ann', {'a': mta.place.user('bob'), 'b': mta.place.user('cy')}).once()
    causes = {'a/failed': 'files-failed', 'b/failed': 'files-failed', 'a/restored-in': 'files-to-review',
              'a/in': 'files-uncollected', 'former/in': 'former-partner', 'former/out': 'former-partner'}

    def notified(state):
        return sorted(m['id'] for sent in hook.taken for m in sent['matters'] if m['state'] == state)

    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).restart()
        plant(drop, 'former/in/left-over.json')
        os.utime(plant(drop, 'unknown/in/secret'), (1, 1))
        drop.once()
        [stranger] = alerts(mta)
        acknowledge(mta, stranger)
        files = [plant(drop, f'{folder}/secret') for folder in causes]
        os.utime(drop.folders / 'a/in/secret', (1, 1))
        said = drop.once().run('status')[1]
        found = alerts(mta)
        assert set(found) == {stranger, *(f'folders:{cause}:{folder}' for folder, cause in causes.items())}
        assert [name for name, alert in found.items() if 'owner' in alert] == [stranger]
        shown = ' '.join(mta.run('--brief', 'status')[1].split())
        assert shown.count('acknowledged by') == 1 and shown.count('journalctl') == 1, shown
        assert 'secret' not in str(found) and said.count('1 file: secret') == len(found)
        wait_for(lambda: notified('open') == sorted(a['id'] for a in found.values()), 'the notifications')
        for file in files:
            file.unlink()
        drop.once()
        del found[stranger]
        wait_for(lambda: notified('ended') == sorted(a['id'] for a in found.values()), 'the resolutions')


def test_further_bounces_are_notified_once_after_each_acknowledgement(mta):
    drop = Drop(mta, 'ann', {'a': mta.place.user('nobody')}).once()
    name = 'folders:files-failed:a/failed'

    def bounce(*files):
        for file in files:
            drop.put('a', file)
            drop.once()
            assert 'owner' not in alerts(mta)[name]

    def states():
        return [m['state'] for sent in hook.taken for m in sent['matters'] if m['rule'] == 'folders']

    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).restart()
        bounce('1', '2')
        wait_for(states, 'the first notification')
        acknowledge(mta, name)
        mta.restart()
        drop.once()
        assert 'owner' in alerts(mta)[name]
        bounce('3', '4', '5')
        for file in '345':
            (drop.folders / 'a/failed' / file).unlink()
        drop.once()
        acknowledge(mta, name)
        bounce('6')
        wait_for(lambda: len(states()) >= 3, 'the third notification')
        assert 'owner' not in alerts(mta.restart())[name]
        for file in '126':
            (drop.folders / 'a/failed' / file).unlink()
        drop.once()
        wait_for(lambda: 'ended' in states(), 'the resolution')
        assert states() == ['open'] * 3 + ['ended']


def test_many_partners_hide_no_kind_of_fault(mta):
    names = [f'p{n:03}' for n in range(200)]
    drop = Drop(mta, 'ann', {name: mta.place.user(name) for name in names})
    rest = 'folders:files-failed:other folders'
    for name in names[1:]:
        plant(drop, f'{name}/failed/order')
    plant(drop, 'p199/restored-in/order')
    with drop:
        before = wait_for(lambda: alerts(mta), 'the first round')
        assert len(before) == 12 and 'folders:files-to-review:p199/restored-in' in before
        assert ': 189,' in before[rest]['text']
        acknowledge(mta, rest)
        plant(drop, 'p000/failed/order')
        wait_for(lambda: ': 190,' in alerts(mta)[rest]['text'], 'the next partner')
        assert alerts(mta).keys() == before.keys() and 'owner' not in alerts(mta)[rest]
    drop.once()
    assert alerts(mta).keys() == before.keys()


def test_removing_a_partner_does_not_resolve_its_failed_files(mta):
    def states():
        return [m['state'] for sent in hook.taken for m in sent['matters'] if m['rule'] == 'folders']

    drop = Drop(mta, 'ann', {'a': mta.place.user('bob'), 'b': mta.place.user('cy')}).once()
    with Webhook() as hook:
        notify_by(mta, webhook=hook.url, delay=0).restart()
        order = plant(drop, 'a/failed/order')
        drop.once()
        wait_for(states, 'the notification')
        drop.configure(partners={'b': drop.settings['partners']['b']})
        drop.once()
        assert list(alerts(mta)) == ['folders:former-partner:a/failed']
        order.unlink()
        plant(drop, 'b/failed/order')
        drop.once()
        wait_for(lambda: len(states()) >= 3 and 'b/failed' in str(hook.taken), 'the next notifications')
        assert sorted(states()) == ['ended', 'open', 'open']


def test_a_full_disk_is_one_alert(mta):
    drop = Drop(mta, 'ann', {name: mta.place.user(name) for name in ('bob', 'cy', 'di')})
    with drop:
        drop.wait_for_version()
        resource.prlimit(drop.process.pid, resource.RLIMIT_FSIZE, (0, resource.RLIM_INFINITY))
        mta.send('bob', ['ann'])
        with drop.paused():
            for name in drop.settings['partners']:
                drop.put(name, 'order')
            plant(drop, 'di/failed/order')
        expected = {'folders-stopped:folders-full', 'folders:files-failed:di/failed'}
        wait_for(lambda: alerts(mta).keys() >= expected, 'a whole round')
        assert alerts(mta).keys() == expected


@pytest.mark.needs('namespaces')
def test_the_status_names_a_full_disk(mta, tmp_path):
    with contextlib.closing(Disk(tmp_path / 'small', 'tmpfs', MIB)) as disk:
        drop = Drop(mta, 'ann', {'bob': mta.place.user('bob')}, folders=str(disk.directory))
        drop.prefix = disk.prefix
        assert 'has never run' in drop.run('status')[1]
        drop.once()
        (disk.path / '.health').unlink()  # x400drop does this when it cannot replace the file.
        disk.fill()
        code, said = drop.once().run('status')
        assert code == 2 and f'the disk that holds {disk.directory} is full' in said


def test_two_broken_folders_are_two_alerts(mta, tmp_path):
    drop = Drop(mta, 'ann', {name: mta.place.user(name) for name in ('bob', 'cy')}).once()
    for name in 'bob', 'cy':
        (drop.folders / name / 'in').rmdir()
        (drop.folders / name / 'in').symlink_to(tmp_path)
        mta.send(mta.place.user(name), ['ann'])
    with drop:
        wait_for(lambda: len(alerts(mta)) == 2, 'both alerts')
        (drop.folders / 'bob/in').unlink()
        wait_for(lambda: list(alerts(mta)) == ['folders-stopped:fetch-fails:cy'], 'the first is resolved')


def test_an_unknown_cause_is_a_fault_that_outlasts_a_restart(mta):
    def report(**members):
        Api(mta).post('/v1/observations', {'drop-mailbox': 'ann', 'folders': 'one', 'valid-s': 60, **members})
        return {name: alert['level'] for name, alert in alerts(mta).items()}

    mta.ctl('set', 'ann', 'drop-folders=true')
    assert report(faults=[{'cause': 'new', 'text': 'a'}]) == {'folders-stopped:other': 'stopped'}
    assert report(faults=[], starting=True) and not report(faults=[])


@pytest.mark.parametrize('has_provider', [False, True])
def test_an_invoice_may_wait_over_the_weekend(office, tmp_path, has_provider):
    mta, partners = office.start().mta, {'a': office.user('bob')}
    if has_provider:
        drop = RemoteDrop(mta, 'ann', partners, f'{office.address}:{office.port}')
        drop.configure(working_days='weekdays')
        assert 'such as mon-fri' in drop.run('-t')[1]
        drop.configure(working_days='mon-fri')
    else:
        drop = Drop(mta, 'ann', partners, working_days='mon-fri')
        assert 'on the server' in drop.run('-t')[1]
        del drop.settings['working-days']
        drop.configure()
        mta.ctl('set', mta.place.server, 'working-days=mon-fri')
    calendar = Calendar(tmp_path / 'calendar')
    drop.prefix = [*calendar.prefix, 'TZ=UTC', *drop.prefix]
    calendar.advance_to(10, 0)
    calendar.advance((SATURDAY - time.gmtime(calendar.now()).tm_wday) % 7 * DAY)
    os.utime(plant(drop, 'a/in/invoice'), (calendar.now(),) * 2)
    calendar.advance(2 * DAY + 13 * HOUR)
    assert drop.once().run('status')[0] == 0
    calendar.advance(2 * HOUR)
    assert 'WARNING - a file has been waiting in a/in' in drop.once().run('status')[1]
