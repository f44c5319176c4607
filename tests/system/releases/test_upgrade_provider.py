# SPDX-License-Identifier: Apache-2.0
"""x400drop over P7 continues in the folders of an earlier release, without losing or duplicating a file.
tests/upgrade/provider.py describes their contents."""
import pytest

from harness import edim
from harness.drop import Drop
from harness.mta import wait_for
from upgrade import clock, provider, recording
from upgrade.drop import LONDON, entry_at_bob, put, recorded_content, visible

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('provider.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with provider.opened(world, request.param) as made:
        yield made


def run_an_hour_later(drop):
    with clock.set_to(clock.now_ms() + 3_700_000):
        return drop.once()


def test_pending_mail_passes_once_and_the_counter_continues(upgraded):
    mta, drop_of, _ = upgraded
    drop = drop_of('edi')
    before = visible(drop)
    wait_for(lambda: drop.once().states('bob', 'behind') == ['delivered'], 'the pending file is delivered')
    assert before.items() < visible(drop).items()
    assert (len(mta.messages('bob')), len(mta.messages('buyer')), len(mta.queue())) == (2, 1, 1)
    assert drop.names('bob/in')[::2] == ['00000001.edi', '00000002.edi']
    assert [octets.strip() for octets, _ in drop.take('bob')] == [b'fetched', b'not fetched']


def test_reports_receipts_and_edi_notifications_find_their_old_files(upgraded):
    mta, drop_of, was = upgraded
    drop = drop_of('edi')
    mta.ctl('mailbox', 'confirm', 'bob', entry_at_bob(drop, mta, 'delivered'))
    mta.ctl('queue', 'return', '--connector', 'to paris')
    [(order, _)] = Drop(mta, 'buyer', {'edi': LONDON.user('edi')}).once().take('edi')
    assert order == edim.order()
    wait_for(lambda: drop.once().states('bob', 'delivered') == ['read'], 'the receipt')
    wait_for(lambda: drop.once().states('x435') == ['read'], 'the EDI notification')
    wait_for(lambda: drop.once().states('carl') == ['not-delivered'], 'the report')
    assert (drop.folders / 'carl/failed/sent').read_bytes() == recorded_content(was, 'sent')


def test_a_submission_in_doubt_is_not_repeated(upgraded):
    mta, drop_of, was = upgraded
    drop, before = drop_of('doubt'), len(mta.messages('bob'))
    assert drop.once().states('bob') == ['waiting']
    assert run_an_hour_later(drop).states('bob') == ['uncertain']
    assert (drop.folders / 'bob/failed/order').read_bytes() == recorded_content(was, 'in doubt')
    assert len(mta.messages('bob')) == before


@pytest.mark.parametrize('upgraded', recording.releases('provider.json', since='0.7.0'), indirect=True,
                         ids=lambda path: path.name)
def test_the_pause_after_three_unconfirmed_submissions_keeps_its_length(upgraded):
    mta, drop_of, was = upgraded
    drop, before = drop_of('paused'), len(mta.messages('bob'))
    put(drop, 'bob', 'next')
    with clock.set_to(was['paused-ms'] + 3 * provider.MINUTE_MS):
        assert drop.run('--once')[0] == 1
    assert drop.names('bob/out') == ['next']
    with clock.set_to(was['paused-ms'] + 6 * provider.MINUTE_MS):
        wait_for(lambda: drop.once().states('bob', 'next') == ['delivered'], 'the file is delivered')
    assert len(mta.messages('bob')) == before + 1


def test_a_rejected_password_is_reported_until_it_is_replaced(upgraded):
    _, drop_of, _ = upgraded
    drop = drop_of('denied')
    status, said = drop.run('status')
    assert status == 2 and 'password' in said
    assert drop.once().run('status')[0] == 0


@pytest.mark.parametrize('upgraded', recording.releases('provider.json')[1:], indirect=True,
                         ids=lambda path: path.name)
def test_only_the_mail_that_another_client_has_fetched_is_kept_apart(upgraded):
    """The first recording, that of 0.4.0, has no such folders."""
    _, drop_of, _ = upgraded
    drop = drop_of('inherited').once()
    assert [octets.strip() for octets, _ in drop.take('bob')] == [b'interrupted']
    kept_apart = [path for path in drop.folders.glob('bob/previously-fetched/*') if path.suffix != '.json']
    assert [path.read_bytes().strip() for path in kept_apart] == [b'of the other client']


def test_a_file_arrives_once_or_is_handed_back_wherever_the_release_was_killed(upgraded):
    """P7 has no idempotency key, so a file may end as uncertain if the kill came just before it was sent."""
    mta, drop_of, was = upgraded
    assert was['stages']
    for mailbox, stage in was['stages'].items():
        drop = drop_of(mailbox)
        taken = drop.take('self')
        is_lost_in_doubt = stage['in-doubt'] and not stage['mailbox'] and not drop.names('self/out')
        end = 'uncertain' if is_lost_in_doubt else 'delivered'
        wait_for(lambda: run_an_hour_later(drop).states('self') == [end], f'{end} after {stage}')
        arrived = [octets for octets, _ in taken + drop.take('self')]
        handed_back = [path.read_bytes() for path in drop.folders.glob('self/failed/*')]
        assert arrived + handed_back == [recorded_content(was, mailbox)], stage
        assert not mta.entries(mailbox) + drop.names('self/out') + drop.names('unknown/in'), stage
