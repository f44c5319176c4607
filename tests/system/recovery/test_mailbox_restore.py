# SPDX-License-Identifier: Apache-2.0
"""Restoring one mailbox from a backup, while the site is running."""
import base64

import pytest
from harness import apdu
from harness.api import Api
from harness.backup import backup
from harness.office import text_of
from harness.site import Place, site
from harness.tester import ipm

pytestmark = pytest.mark.unrecorded('the tests are about stored mail')

RESTORED = 20926


def path_of(mta, user, entry):
    return f'/v1/mailboxes{mta.place.mailbox(user)}/{entry["id"]}'


def content_of(mta, user, entry):
    return mta.run('mailbox', 'export', user, entry['id'], binary=True)[1]


def snapshot(mta, user):
    return [(Api(mta).get(path_of(mta, user, entry)), content_of(mta, user, entry))
            for entry in mta.entries(user)]


def empty(mta, user):
    mta.ctl('mailbox', 'delete', user, '--filter', 'size>=0')


def test_entries_return_as_they_were(office, tmp_path):
    mta = office.start().mta
    ann, bob = office.user('ann'), office.user('bob')
    office.peer.transfer(apdu.message(office.user('ghost'), [ann], 'forged', ipm()))
    mta.send(bob, [office.user('cy'), ann], 'invoice', 'text', '--receipt')
    mta.ctl('mailbox', 'confirm', 'ann', 'last')
    mta.ctl('mailbox', 'read', 'ann', 'last', '--mark')
    office.arrive('ann', content=text_of(17 << 20))
    mta.send(ann, [office.user('nobody')])
    mta.wait_reports('ann', 1)
    saved, file = snapshot(mta, 'ann'), tmp_path / 'site.tar'
    backup(mta, 'save', file)
    empty(mta, 'ann')
    empty(mta, 'cy')
    office.arrive('ann')
    newer, terminal = snapshot(mta, 'ann'), office.p7('ann')
    assert len(terminal.numbers()) == 1

    preview = backup(mta, 'restore-mailbox', file, 'ann', '--dry-run')
    assert [line.strip() for line in preview.splitlines()] == [
        '4 entries would be restored', '1 from an MTA (reports)', '1 from bob', '1 from ghost', '1 from tess']
    assert backup(mta, 'restore-mailbox', file, 'ann', '--filter', 'subject:invoice') == '1 entry restored\n'
    report = backup(mta, 'restore-mailbox', file, 'ann')
    assert '3 entries restored' in report and '1 skipped: still in the mailbox' in report
    assert len(terminal.numbers()) == 5 and len(mta.events(RESTORED)) == 4
    mta.kill()
    assert snapshot(mta.start(), 'ann') == saved + newer and not mta.entries('cy')
    assert 'may be spoofed' in mta.run('mailbox', 'resend', 'ann', 'first')[2]
    assert 'has not been deleted' in backup(mta, 'restore-mailbox', file, 'ann', '--to', 'bob', status=1)
    assert mta.tool('--check')[0] == 0 and not list(mta.directory.parent.glob('.x400-backup.*'))


def test_an_application_with_a_cursor_sees_restored_entries(office, tmp_path):
    mta, file = office.start().mta, tmp_path / 'site.tar'
    listing = f'/v1/mailboxes{mta.place.mailbox("ann")}/new'
    office.arrive('ann')
    backup(mta, 'save', file)
    empty(mta, 'ann')
    office.arrive('ann')
    cursor = Api(mta).get(listing)['next']
    backup(mta, 'restore-mailbox', file, 'ann')
    page = Api(mta).get(listing, after=cursor)
    assert page['restarted'] and len(page['items']) == 2


def test_a_large_renamed_mailbox_from_a_backup_of_the_store(office, tmp_path, form):
    many = form.pick(300, 10000)
    mta, file = office.start().mta, tmp_path / 'store.tar'
    office.flood('ann', many)
    saved = mta.entries('ann')
    mta.ctl('backup', file)
    empty(mta, 'ann')
    mta.ctl('rename', 'ann', 'dora')
    assert 'current name with --to' in backup(mta, 'restore-mailbox', file, 'dora', status=1)
    backup(mta, 'restore', '--dry-run', file, status=2)
    backup(mta, 'restore-mailbox', file, 'ann', '--to', 'dora')
    assert mta.entries('dora') == saved
    file.write_bytes(file.read_bytes()[:20000])
    assert 'nothing was restored' in backup(mta, 'restore-mailbox', file, 'bob', status=1)


def save_one_message(world, place, file):
    mta = world.mta(place, site(place), file.stem).start()
    mta.send(place.user('bob'), [place.user('ann')])
    mta.wait_messages('ann', 1)
    mta.ctl('backup', file)
    return mta


@pytest.mark.parametrize('name', ['paris', 'london'])
def test_a_backup_of_another_site_needs_force(world, tmp_path, name):
    file = tmp_path / 'other.tar'
    save_one_message(world, Place(name, country='FR'), file).stop()
    mta = world.single().restart()  # Its entry numbers are now above those of the backup.
    assert mta.place.name == 'london'
    for options in ['--dry-run'], ['--yes']:
        assert 'backup is of another site' in backup(mta, 'restore-mailbox', *options, file, 'ann', status=1)
    assert not mta.entries('ann')
    assert backup(mta, 'restore-mailbox', '--force', file, 'ann') == '1 entry restored\n'


def test_a_site_knows_its_backup_after_a_move_but_not_with_a_new_domain(world, tmp_path):
    london, file = Place('london'), tmp_path / 'old.tar'
    save_one_message(world, london, file).stop()
    moved = world.mta(london, site(london), 'new-host')
    assert moved.tool('--restore', file)[0] == 0
    empty(moved.start(), 'ann')
    api = Api(moved)
    assert api.ask('PATCH', f'/v1/objects{london.server}', {'mta-name': 'thames'}).status == 200
    assert backup(moved, 'restore-mailbox', file, 'ann') == '1 entry restored\n'
    empty(moved, 'ann')
    domain = {'country': 'GB', 'admd': 'NEW', 'prmd': 'THAMES'}
    assert api.ask('PATCH', f'/v1/objects{london.base}', {'gdi': domain}).status == 200
    assert 'changed the domain' in backup(moved, 'restore-mailbox', file, 'ann', status=1)
    assert backup(moved, 'restore-mailbox', '--force', file, 'ann') == '1 entry restored\n'


def upload_records(mta, other):
    """In a cluster, other is a second node."""
    for size in 70000, 10:
        mta.send(mta.place.user('ann'), [mta.place.user('bob')], 'test', 'x' * size)
    first, _ = mta.wait_messages('bob', 2)
    saved = snapshot(mta, 'bob')
    record = Api(mta).get(path_of(mta, 'bob', first) + '/record')
    record['content'] = base64.b64encode(saved[0][1]).decode()
    mta.ctl('mailbox', 'delete', 'bob', 'first')
    other.ctl('set', 'bob', 'retention=30', 'quota=1')
    for change, status in (({'envelope': 'AAAA'}, 400), ({'recipient': 1}, 400), ({'content-length': 5}, 400),
                           ({'id': 'x'}, 400), ({'read': None}, 400), ({'mailbox': '(archive)'}, 404),
                           ({'delivered-ms': 1000}, 409), ({'id': saved[1][0]['id']}, 409)):
        assert Api(other).ask('POST', '/v1/mailboxes/entries', {**record, **change}).status == status, change
    assert [Api(other).post('/v1/mailboxes/entries', record)['repeated'] for _ in range(2)] == [False, True]
    assert snapshot(mta, 'bob') == saved and not mta.ctl('orphans', 'list')
    return record


def test_only_a_valid_record_is_stored_and_only_once(world):
    mta = world.single()
    record = upload_records(mta, mta)
    assert Api(mta).ask('POST', '/v1/mailboxes/entries', {**record, 'id': str(1 << 62)}).status == 409
    mta.stop()
    mta.start('--inquiry')
    assert '--inquiry' in Api(mta).ask('POST', '/v1/mailboxes/entries', record).body['message']
    assert mta.tool('--check')[0] == 0
