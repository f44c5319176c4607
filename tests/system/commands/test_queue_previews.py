# SPDX-License-Identifier: Apache-2.0
"""A preview says what will happen to queued mail."""
import pytest

from commands.test_orders import ORDERS, Scene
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


def test_the_preview_of_a_reroute_asks_the_router(world):
    scene = Scene(world)
    scene.fill(8)
    order = {'action': 'reroute', 'filter': ''}
    preview = scene.api.post(ORDERS, order, **{'dry-run': 'true'})
    assert (preview['matched'], preview['by']['connector']) == (0, {})
    assert preview['skipped'] == {'no other connector is available for this message': 8}
    assert scene.mta.run('queue', 'reroute', '--all', '--dry-run')[1].startswith('0 would be rerouted')

    scene.fill(3, 'ann')
    scene.mta.ctl('set', 'to berne', f'address-spaces+={scene.paris.user("ann")}')
    before = scene.items()
    preview = scene.api.post(ORDERS, order, **{'dry-run': 'true'})
    assert (preview['matched'], sum(preview['skipped'].values())) == (3, 8)
    assert scene.items() == before
    assert scene.order('reroute', selection=preview['selection'])['done'] == 3
    assert scene.count('connector:berne') == 3
