# SPDX-License-Identifier: Apache-2.0
"""A property test of the routing diff. It applies random changes to random sites, and asks the running
MTA for the routes of random messages before and after each. Every route that has changed must be
covered by a line of the diff, every line must be true, and mail for another domain must not begin to
bounce without a warning, nor any mail move to a higher cost. test_routing_diff_outages.py tests the lines
about backup routes."""
import copy
import random

import pytest
from configuration.random_sites import (
    HERE, KINDS, SEEDS, SENDERS, Message, RandomSite, destinations, explain, is_relayed)
from harness.api import Api
from harness.mta import Mta
from harness.pki import Certificate
from harness.site import site

CHANGES, MESSAGES = 25, 60
KIB = 1024


def random_message(dice, made):
    sender, size = dice.choice([(None, None)] * 3 + [(made.sender(dice.choice(SENDERS)), None),
                                                     (None, dice.choice([1000, 3000]) * KIB)])
    return Message(made.names.address(), sender, size)


def route(mta, message):
    return destinations(explain(mta, message))


def costs_more(before, after, old_objects, objects):
    """Returns true if mail moves from a route other than * to a higher cost, and not because a connector
    is disabled."""
    was, now = destinations(before), destinations(after)
    if not is_relayed(was) or not is_relayed(now) or set(now) <= set(was):
        return False
    if any(version.get(dn, {}).get('enabled') is False for version in (old_objects, objects) for dn in was):
        return False
    old, new = (next(row for row in explained['candidates'] if row['connector'] == explained['chosen'])
                for explained in (before, after))
    return old['space'] != '*' and new['cost'] > old['cost']


def check_change(mta, old_objects, objects, names, routes):
    """Applies the objects, and brings the routes up to date. Returns how many of them have changed."""
    answer = Api(mta).post('/v1/apply', {'objects': objects}, replace=1, dry_run=1)
    diff = answer.get('routing', {'changes': [], 'not-listed': 0, 'complete': True})
    assert diff['complete'] and not diff['not-listed']
    examples = [(Message(line['example'], line.get('sender'), line.get('size')), line)
                for line in diff['changes']]
    for message, line in examples:
        assert route(mta, message) == line['before'], line
        assert names.can_occur(message.to, objects), line
    assert Api(mta).post('/v1/apply', {'objects': objects}, replace=1).get('routing') == answer.get('routing')
    for message, line in examples:
        assert route(mta, message) == line['after'] != line['before'], line

    changed = 0
    for message, old in routes.items():
        new = routes[message] = explain(mta, message)
        before, after = destinations(old), destinations(new)
        if after == before:
            continue
        changed += 1
        is_restricted = message.sender or message.size
        covering = [line for line in diff['changes']
                    if (line['before'], line['after']) == (before, after) and names.covers(line, message.to)
                    and (is_restricted or not {'sender', 'size'} & set(line))]
        assert covering, f'{message} {before} {after} {[line["text"] for line in diff["changes"]]}'
        is_lost = is_relayed(before) and not after and names.is_elsewhere(message.to, old_objects)
        if not is_restricted and (is_lost or costs_more(old, new, old_objects, objects)):
            assert answer.get('harms'), (message, before, [line['text'] for line in diff['changes']])
    return changed


@pytest.fixture(scope='module', name='mta')
def mta_fixture(tmp_path_factory):
    mta = Mta(HERE, tmp_path_factory.mktemp('random') / 'london', site(HERE), debug=False).start()
    yield mta
    mta.stop()


@pytest.mark.parametrize('seed', SEEDS)
@pytest.mark.parametrize('kind', KINDS)
def test_the_diff_covers_every_changed_route_and_is_true(mta, tmp_path, kind, seed):
    dice = random.Random(seed)
    names = kind(dice)
    made = RandomSite(dice, names, Certificate(tmp_path, 'london'))
    Api(mta).post('/v1/apply', {'objects': made.objects}, replace=1)
    messages = [random_message(dice, made) for _ in range(MESSAGES)]
    routes = {message: explain(mta, message) for message in messages}
    changed = 0
    for _ in range(CHANGES):
        before = copy.deepcopy(made.objects)
        changed += check_change(mta, before, made.next_version(), names, routes)
    assert changed, 'the changes have not moved any mail'
