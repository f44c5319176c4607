# SPDX-License-Identifier: Apache-2.0
"""Searches in a database: how long they take when it is far away, and what an older node shows."""
import json

import pytest

from harness.api import Api
from harness.mta import wait_for

ROWS, MAILBOXES = 100, 200


def test_lists_of_a_hundred_rows(cold, form):
    """With the database 20 ms away, a round trip for each row would take 2 s."""
    lab = cold.open()
    node, here, api = lab.nodes[0], lab.place, Api(lab.nodes[0])
    objects = {here.mailbox(f'u{n}'): {'addresses': [here.user(f'u{n}')]} for n in range(MAILBOXES)}
    node.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    node.ctl('set', here.server, 'archive=true')
    wait_for(lambda: all(Api(n).get('/v1/archive')['enabled'] for n in lab.nodes), 'all nodes archive')
    lab.backlog(ROWS)
    assert lab.flood(here, ROWS).wait() == 0
    sent = node.send(here.user('ann'), [here.user('u7'), lab.peers[0].place.user('bob')], 'Needle')
    bob = f'/v1/mailboxes{here.mailbox("bob")}'
    for path, params, member, count in (
            ('/v1/track', {'originator': 'S=carol', 'until-ms': 2 ** 50}, 'messages', ROWS),
            ('/v1/mailboxes/search', {'sort': 'entries', 'limit': MAILBOXES}, 'items', MAILBOXES),
            ('/v1/queue', {'filter': 'from:carol'}, 'items', ROWS),
            (f'{bob}/entries', {'filter': 'from:carol', 'total': 'true'}, 'items', ROWS),
            ('/v1/archive', {'filter': 'mailbox:bob'}, 'items', ROWS),
            ('/v1/events/search', {'limit': 10}, 'items', 10)):
        with form.within(1.5, f'GET {path}'):
            assert len(api.get(path, **params)[member]) == count
    for path in '/v1/track/search', '/v1/queue', f'/v1/mailboxes{here.mailbox("u7")}/entries', '/v1/archive':
        assert {row['mts-id'] for row in api.get(path, filter='subject:needle')['items']} == {sent}


@pytest.mark.mixed_versions
def test_an_older_node_tracks_a_message_without_showing_its_subject(last_release, cold):
    new, old = cold.nodes[:2]
    old.program = last_release
    cold.create_site_on(old)
    here = cold.open().place
    sent = new.send(here.user('ann'), [here.user('bob')], 'Needle')
    assert Api(new).get('/v1/track/search', filter='subject:needle')['items']
    for path, params in (('/v1/track', {'mts-id': sent}), ('/v1/track', {}), ('/v1/track/search', {})):
        for shown in Api(old).get(path, **params), Api(new).get(path, **params):
            assert sent in str(shown) and 'Needle' not in str(shown) and "'=" not in str(shown)
