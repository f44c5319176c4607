# SPDX-License-Identifier: Apache-2.0
"""x400-admin between browser and x400d: rights, bodies, the live stream, peers."""
import pytest

from harness.console import Client, frames

pytestmark = pytest.mark.unrecorded('only the API is used')


def test_a_request_is_relayed_and_the_state_is_streamed(consoles):
    console = consoles()
    ann = console.person('ann', 'administrator')
    assert ann.get('/api/v1/status')['mta-name'] == 'london'
    assert ann.ask('PATCH', '/api/v1/objects/o=Test', {'display-name': 'Test'}).status == 200
    assert Client(console).refusal('GET', '/live') == (401, 'signed-out')
    with ann.open('GET', '/live') as stream:
        assert next(frames(stream))[2]['link']['up']
    console.mta.wait_event(20070)
