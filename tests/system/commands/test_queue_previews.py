# SPDX-License-Identifier: Apache-2.0
"""A preview says what will happen to queued mail."""
import pytest

from commands.test_orders import Scene
from harness.mta import wait_for

pytestmark = pytest.mark.unrecorded('the API is tested')


def test_deleting_a_connector_says_what_happens_to_its_mail(world):
    scene = Scene(world)
    scene.fill(3, 'ann')
    scene.mta.send(scene.here.user('ann'), [scene.paris.user('ann'), scene.paris.user('bob')])
    scene.mta.ctl('set', 'to berne', f'address-spaces+={scene.paris.user("ann")}')
    for option in '--dry-run', '--force':
        said = ''.join(scene.mta.run('delete', 'to paris', option)[1:])
        assert '1 queued message will bounce' in said and '3 queued messages will be rerouted' in said
    scene.mta.wait_reports('ann', 1)
    wait_for(lambda: scene.count('connector:berne') == 4, 'each message has a recipient with a route')
