# SPDX-License-Identifier: Apache-2.0
"""Erasing a person removes the data from PostgreSQL itself, and spares a namesake."""
import json

from harness.api import Api
from harness.mta import wait_for

SECRET, KEPT = 'diagnosis-4711', 'welcome-0815'
MANY = 600  # more than one batch


def test_erasing_follows_a_rename_and_spares_a_namesake(lab, tmp_path):
    def is_stored(word):
        """A dump has binary columns in hexadecimal."""
        lab.database.dump(tmp_path / 'dump')
        dump = (tmp_path / 'dump').read_bytes()
        return word.encode() in dump or word.encode().hex().encode() in dump

    first, second, *_ = lab.nodes
    ann, bob = lab.place.user('ann'), lab.place.user('bob')
    first.ask('set', lab.place.server, 'archive=true', 'track-subjects=true')
    first.send(bob, [bob], SECRET, SECRET)
    for _ in range(MANY):
        Api(second).post('/v1/messages', {'originator': ann, 'recipients': [{'address': bob}],
                                          'content-type': 'unidentified', 'content': 'MAA='})
    first.wait_messages('bob', MANY + 1)
    second.ask('rename', 'bob', 'robert')
    left = first.ask('leave', 'robert', '--keep-mail')['revision']
    namesake = {'objects': {lab.place.mailbox('robert'): {'addresses': [bob]}}}
    second.ctl('apply', '-', text_input=json.dumps(namesake).encode())
    first.send(ann, [bob], KEPT, KEPT)
    second.wait_messages('robert', 1)
    assert is_stored(SECRET)

    assert f'specify revision {left}' in second.run('erase', 'robert')[2]
    planned = first.ask('erase', 'robert', '--revision', left, '--dry-run')
    assert is_stored(SECRET) and planned['has-namesake']
    assert second.ask('erase', 'robert', '--revision', left) == planned
    assert planned['entries'] == MANY + 1 and planned['archived'] > MANY and planned['tracked'] > MANY
    wait_for(lambda: not is_stored(SECRET), 'the contents are reclaimed', every=0.5)

    again = first.ask('erase', 'robert', '--revision', left)
    assert (again['entries'], again['archived'], again['tracked']) == (0, 0, 0)
    assert is_stored(KEPT) and len(first.messages('robert')) == 1 and first.ask('orphans', 'list') == []
    [found] = Api(first).get('/v1/track/search', filter='to:robert', subjects=1)['items']
    assert found['subject'] == KEPT
