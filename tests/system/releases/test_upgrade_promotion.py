# SPDX-License-Identifier: Apache-2.0
"""What a cluster has learned about its database servers survives an upgrade.
tests/upgrade/promotion.py describes the dumps."""
import sys

import pytest

from harness.mta import wait_for
from upgrade import promotion, recording
from upgrade.promotion import LOST_COMMITS
from upgrade.store import open_alerts

pytestmark = [pytest.mark.unrecorded('only the API is used'), pytest.mark.needs('postgresql'),
              pytest.mark.parametrize('release', recording.releases('promotion.json'), ids=lambda p: p.name)]


def test_a_standby_that_is_gone_is_reported(world, release):
    with promotion.opened(world, release, 'primary') as (node, _, _):
        [alert] = wait_for(lambda: open_alerts(node, 'database-standby'), 'the alert')
        assert promotion.STANDBY in alert['text']


@pytest.mark.skipif(sys.byteorder != 'little', reason='the file "commits" is in the byte order of its host')
@pytest.mark.parametrize('dump, status', [('primary', 1), ('promoted', 0)])
def test_a_node_refuses_only_the_superseded_server(world, release, dump, status):
    with promotion.opened(world, release, dump) as (_, recorded, _):
        assert recorded.tool('-t')[0] == status
        (recorded.directory / 'commits').unlink()
        assert recorded.tool('-t')[0] == 0


def test_a_possible_loss_is_reported_until_it_is_acknowledged(world, release):
    with promotion.opened(world, release, 'promoted') as (node, _, was):
        assert wait_for(lambda: node.ctl('status').get('lost-span'), 'the period') == was['lost-span']
        [alert] = wait_for(lambda: open_alerts(node, 'lost-commits'), 'the alert')
        assert alert['severity'] == 'critical'
        node.ctl('events', 'ack', LOST_COMMITS)
        wait_for(lambda: not open_alerts(node, 'lost-commits'), 'the alert ends')
