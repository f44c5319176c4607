# SPDX-License-Identifier: Apache-2.0
"""A restored x400aftn neither loses nor repeats a message, whether its channel is opened before or after an
upgrade. tests/upgrade/reopened.py describes the states."""
import pytest

from aftn.test_aftn_reopen import expect_only, plans
from upgrade import aftn, recording
from upgrade.reopened import LAST_RELAYED

pytestmark = [pytest.mark.unrecorded('the exchanges of other tests'),
              pytest.mark.parametrize('release', recording.releases('reopened.json'), ids=lambda p: p.name)]


def test_a_closed_channel_opens_after_the_last_message_that_x400d_has(world, release):
    with aftn.one_gateway_opened(world, release, 'reopened', state='closed') as (x, _):
        x.gateway.start()
        assert [case['kind'] for case in x.cases()] == ['restored']
        done = x.mta.ctl('aftn', 'open', '--gateway', 'G1')['done']
        assert f'BIA{LAST_RELAYED + 1:04}' in done
        expect_only(x)
        assert not x.cases()


def test_an_opened_channel_does_not_relay_that_message_again(world, release):
    """The centre repeats the message if its ACK was lost."""
    with aftn.one_gateway_opened(world, release, 'reopened') as (x, _):
        x.gateway.start()
        x.centre.send(*plans(LAST_RELAYED), number=LAST_RELAYED)
        expect_only(x)
        assert not x.cases()
