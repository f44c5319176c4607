# SPDX-License-Identifier: Apache-2.0
"""Queued mail keeps its doubts, its order and its reasons to wait. tests/upgrade/queues.py describes them."""
import contextlib

import pytest

from harness.api import Api
from harness.drop import order
from harness.mta import wait_for
from harness.p1client import P1Error
from harness.p1server import P1Server
from harness.received import Received
from harness.site import Place
from upgrade import peers, queues, recording
from upgrade.monitoring import ANN, BERNE, DAY
from upgrade.queues import FILES, HOUR, PAUSES

TESTED = 20124  # event number
LIST_HISTORY = 26  # extension

pytestmark = [pytest.mark.unrecorded('the exchanges of other tests'),
              pytest.mark.parametrize('release', recording.releases('queues.json'), ids=lambda p: p.name)]


def test_only_the_message_that_has_never_left_is_safe_to_resend(world, release):
    def is_safe(mts_id):
        def failure():
            [recipient] = Api(mta).get('/v1/track/status', id=mts_id[:-1].split(';')[1])['recipients']
            return 'reason' in recipient and recipient

        return wait_for(failure, 'the bounce').get('resend-safe', False)

    with queues.opened(world, release) as (mta, _, was):
        mta.ctl('--yes', 'queue', 'return', '--connector', 'to paris')
        assert {name: is_safe(mts_id) for name, mts_id in was['for-paris'].items()} == \
            {'restored': False, 'rerouted': False, 'plain': True}


def test_no_file_passes_the_first_while_that_fails(world, release):
    offered, failures = [], 3

    def take(octets):
        offered.extend(number for number in range(FILES) if order(number) in octets)
        if len(offered) <= failures:
            raise P1Error('the transfer is broken off')

    berne = Place(BERNE.name, BERNE.address, country='CH')
    with queues.opened(world, release) as (mta, drop, _), contextlib.closing(P1Server(berne, take)):
        assert drop.once().states('berne') == ['pending'] * FILES
        mta.ctl('set', 'to berne', f'remote-port={berne.port}', 'transfer-interval=1', 'recovery-timeout=1')
        wait_for(lambda: drop.once().states('berne') == ['sent'] * FILES, 'all files have left')
        assert offered == [0] * failures + list(range(FILES))


def test_the_answer_to_the_old_test_message_releases_the_mail(world, release):
    with queues.opened(world, release) as (mta, _, was), peers.running(mta, 'madrid') as madrid:
        assert mta.ctl('connector', 'show', 'to madrid')['learned']['extensions'] == 'unknown'
        madrid.bounce(Received(bytes.fromhex(was['encoding-test'])))
        peers.wait_sent(mta, 'madrid')
        assert [LIST_HISTORY in copy.extensions for copy in madrid.take()] == [True]
        assert mta.ctl('connector', 'show', 'to madrid')['learned']['extensions'] == 'explicit'
        assert not madrid.unread and not mta.events(TESTED) and not mta.reports('ann')


@pytest.mark.parametrize('downtime, current, planned', [
    (0, 'otto', 'vera'), (2 * HOUR, 'ada', 'vera'), (2 * DAY, None, 'vera'), (5 * DAY + HOUR, 'vera', None),
    (7 * DAY, None, None)])
def test_each_pause_keeps_its_operator_and_its_times(world, release, downtime, current, planned):
    with queues.opened(world, release, downtime) as (mta, _, was):
        rome = mta.ctl('connector', 'show', 'to rome')
        for member, user in ('pause', current), ('planned-pause', planned):
            assert rome.get(member, {}).get('user') == user
            for name, seconds in PAUSES.get(user, {}).items():
                assert rome[member][name] == pytest.approx(was['made-ms'] + seconds * 1000, abs=60_000)


def test_the_spoofed_message_stays_in_quarantine_until_its_sender_is_allowed(world, release):
    with queues.opened(world, release) as (mta, _, _):
        [item] = queues.quarantined(mta)
        assert item['mts-id'].endswith(';spoofed]') and not mta.messages('bob')
        assert mta.run('--yes', 'queue', 'release', item['item'])[0] == 1
        mta.ctl('set', 'to berne', f'originators={ANN}')
        mta.ctl('--yes', 'queue', 'release', item['item'])
        assert [message['mts-id'] for message in mta.wait_messages('bob', 1)] == [item['mts-id']]
