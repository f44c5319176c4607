# SPDX-License-Identifier: Apache-2.0
"""x400drop finds, resends and recognises the interchanges that an earlier release has passed.
tests/upgrade/drop_history.py describes the folders."""
import shutil

import pytest

from harness.api import Api
from harness.backup import holding
from harness.drop import edifact
from upgrade import drop_history, recording, results
from upgrade.compare import missing
from upgrade.drop import put
from upgrade.drop_history import FILES, HELD, REPORTED, UNCERTAIN, exchange, report_on_file, resend

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
with_files_for_carl = pytest.mark.parametrize(
    'upgraded', recording.releases('drop-history.json', since='0.8.0'), indirect=True, ids=lambda p: p.name)
of_release_0_8 = pytest.mark.parametrize('upgraded', [recording.HERE / '0.8.0'], indirect=True, ids=['0.8.0'])


@pytest.fixture(params=recording.releases('drop-history.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with drop_history.opened(world, request.param) as opened:
        yield opened


@pytest.fixture
def drop(upgraded):
    """x400drop has run, and has sent the only file that was due."""
    _, drop, _ = upgraded
    assert exchange(drop) == [FILES['invoice']]
    return drop


def with_unsent_files_by_name(rows):
    """x400drop lists these files by the time of their last change, which unpacking resets."""
    return sorted(rows, key=lambda row: row['location'] if row['state'] == 'unsent' else '')


def test_old_interchanges_are_found(upgraded):
    _, drop, was = upgraded
    recorded, found = with_unsent_files_by_name(was['found']), with_unsent_files_by_name(drop.find())
    assert not missing(recorded, found) and len(found) == len(recorded)
    assert drop_history.csv_columns(drop)[:len(was['csv-columns'])] == was['csv-columns']
    assert {(row['direction'], row['reference']) for row in drop.find('--document', 'R-17')} == \
        {('in', '6'), ('out', '6')}


def test_kept_files_are_resent(drop):
    original, copy = drop.statuses('self', 'invoice')
    assert copy['resend-of'] == original['id']
    for name in 'old', 'resent':
        resend(drop, name)
        assert exchange(drop) == [FILES[name]]


def test_old_interchanges_are_recognised_as_repetitions(drop):
    for name, octets in FILES.items():
        put(drop, 'self', f'again-{name}', octets)
    put(drop, 'self', 'new', edifact(8))
    assert exchange(drop) == [FILES['withdrawn'], edifact(8)]
    repeated = [f'again-{name}' for name in FILES if name != 'withdrawn']
    assert drop.names('self/out') == sorted([*HELD, *repeated])


def test_a_held_file_leaves_only_when_it_is_renamed(upgraded):
    """It stays even after its interchanges have been forgotten."""
    _, drop, _ = upgraded
    for digest in drop.folders.glob('.work/repeats/*-*'):
        digest.unlink()
    assert exchange(drop) == [FILES['invoice']]
    (drop.folders / 'self/out/repeated').rename(drop.folders / 'self/out/repeated.resend')
    assert exchange(drop) == [HELD['repeated']]


def test_a_failed_file_without_a_record_is_sent_when_it_is_moved_back(upgraded):
    _, drop, _ = upgraded
    [status] = drop.statuses('self', 'withdrawn')
    (drop.folders / '.work/followed' / status['id']).unlink()
    (drop.folders / 'self/failed/withdrawn').rename(drop.folders / 'self/out/withdrawn')
    assert sorted(exchange(drop)) == sorted([FILES['invoice'], FILES['withdrawn']])


@pytest.mark.parametrize('upgraded', recording.releases('drop-history.json', since='0.7.0'), indirect=True,
                         ids=lambda path: path.name)
def test_an_uncertain_file_is_sent_when_it_is_moved_back_but_a_copy_is_held(drop):
    put(drop, 'quiet', 'copy', UNCERTAIN)
    assert drop.once().names('quiet/out') == ['copy']
    (drop.folders / 'quiet/failed/uncertain').rename(drop.folders / 'quiet/out/uncertain')
    assert drop.once().names('quiet/out') == ['copy']
    assert drop.states('quiet') == ['uncertain', 'delivered']


def test_a_withdrawn_file_is_sent_when_it_is_moved_back(drop):
    (drop.folders / 'self/failed/withdrawn').rename(drop.folders / 'self/out/withdrawn')
    assert exchange(drop) == [FILES['withdrawn']]


@with_files_for_carl
def test_a_file_that_was_handed_over_can_still_bounce(upgraded):
    mta, drop, _ = upgraded
    status = report_on_file(mta, drop, 'handed-over', results.UNKNOWN_NAME)
    assert (status['state'], status.get('resend-safe')) == ('not-delivered', True)
    assert (drop.folders / 'carl/failed/handed-over').read_bytes() == REPORTED['handed-over']
    assert not list(drop.folders.glob('carl/sent/*handed-over*'))


@with_files_for_carl
def test_a_new_upload_is_sent_only_if_the_failure_proves_that_nothing_arrived(drop):
    """The uploads keep the size and time of the failed files, which are deleted."""
    for name in 'bounced', 'expired':
        shutil.copy2(drop.folders / 'carl/failed' / name, drop.folders / 'carl/out')
        (drop.folders / 'carl/failed' / name).unlink()
    assert drop.once().names('carl/out') == ['expired']
    assert drop.states('carl', 'bounced') == ['not-delivered', 'pending']


@with_files_for_carl
def test_an_expired_file_is_sent_when_it_is_moved_back(drop):
    (drop.folders / 'carl/failed/expired').rename(drop.folders / 'carl/out/expired')
    assert drop.once().states('carl', 'expired') == ['not-delivered', 'pending']


@of_release_0_8
def test_saved_bounces_and_warnings_become_notices_in_failed(upgraded):
    def contents(pattern):
        return sorted(path.read_bytes() for path in drop.folders.glob(pattern))

    mta, drop, _ = upgraded
    (drop.folders / 'carl/warnings').mkdir(exist_ok=True)
    (drop.folders / 'carl/warnings/order.1.json').write_text('{"state": "member-failed", "file": "order"}')
    saved = contents('carl/bounces/*') + contents('carl/warnings/*')
    drop.once()
    assert len(saved) > 1 and contents('carl/failed/*.notice*') == sorted(saved)
    assert not (drop.folders / 'carl/bounces').exists() and not (drop.folders / 'carl/warnings').exists()
    listed = [row['location'] for row in drop.find('--state', 'failed', '--partner', 'carl')]
    assert sum('.notice' in location for location in listed) == len(saved)
    assert 'carl/failed/order.1.notice.json' in listed
    assert any('carl/failed' in text for text in holding(mta, 'folders'))


@of_release_0_8
def test_a_shift_report_from_before_the_upgrade_says_that_bounces_are_missing(upgraded):
    mta, _, _ = upgraded
    api = Api(mta)
    stopped_ms = api.get('/v1/events/search', filter='number:9299')['items'][0]['time-ms']
    assert 'Bounced at partners' in api.get('/v1/shift-report', **{'from': stopped_ms - 60000})['caveat']
