# SPDX-License-Identifier: Apache-2.0
"""The answers of `x400ctl list` are compared with what happens to real mail."""
import pytest
from harness.site import Place, site

PEOPLE = ('ann', 'gus', 'sup', 'ida', 'joe')
STAFF = ['ann', 'gus', 'sup']
TO_STAFF = {'ida': {'deputy': 'staff'}}
BOTH_TO_STAFF = {'ida': {'deputy': 'staff', 'deliver-to-both': True}}


def start(world, lists, mailboxes, rule=()):
    here = Place('london')
    made = site(here, (), {*PEOPLE, 'sender', 'owner'}, None)
    for name, attributes in mailboxes.items():
        made['objects'][here.mailbox(name)].update(attributes)
    for name, members in lists.items():
        made['objects'][f'{here.base}/cn=Distribution Lists/cn={name}'] = {
            'addresses': [here.user(name)], 'members': members, 'owner': 'owner'}
    mta = world.mta(here, made).start()
    if rule:
        mta.ctl('add', 'rule', 'check', *rule)
    return mta


def ask(mta, *options):
    return mta.ctl('list', 'all', '--from', mta.place.user('sender'), *options)


def send(mta):
    """Returns the mailboxes that get the mail, once for each message."""
    mta.ctl('send', '--from', mta.place.user('sender'), '--to', mta.place.user('all'), '--text', 'hi')
    return [name for name in PEOPLE for _ in mta.messages(name)]


def mailboxes_in(answer):
    return sorted(row['to'].split('=')[-1] for row in answer['items'] if row['outcome'] == 'mailbox')


CASES = {
    'forwarding to a list': ({'all': ['ida'], 'staff': STAFF}, TO_STAFF, (), STAFF, 0),
    'rule redirects a member': (
        {'all': ['ida'], 'staff': STAFF}, {}, ('to:ida', '--redirect', 'staff'), STAFF, 0),
    'rule redirects the list': (
        {'all': ['ida'], 'staff': STAFF}, {}, ('to:all', '--redirect', 'staff'), STAFF, 0),
    'failure behind forwarding': (
        {'all': ['ida'], 'staff': STAFF}, {**TO_STAFF, 'gus': {'enabled': False}}, (), ['ann', 'sup'], 1),
    'list is reached twice': ({'all': ['ida', 'staff', 'ann'], 'staff': STAFF}, TO_STAFF, (), STAFF, 0),
    'mailbox is reached twice': ({'all': ['ida', 'ann']}, {'ida': {'deputy': 'ann'}}, (), ['ann'], 0),
    'copy to a list': ({'all': ['ida'], 'staff': STAFF}, BOTH_TO_STAFF, (), [*STAFF, 'ida'], 0),
    'copy to its own list': ({'all': ['staff'], 'staff': ['ida']}, BOTH_TO_STAFF, (), ['ida'], 0),
    'copy of a copy': (
        {'all': ['joe'], 'staff': STAFF},
        {**BOTH_TO_STAFF, 'joe': {'deputy': 'ida', 'deliver-to-both': True}},
        (), PEOPLE, 0),
    'copy back to a redirected list': (
        {'all': ['ann']}, {'ida': {'deputy': 'all', 'deliver-to-both': True}},
        ('to:all', '--redirect', 'ida'), ['ida'], 0),
    'only member forwards back': ({'all': ['ida']}, {'ida': {'deputy': 'all'}}, (), [], 1),
    'one member forwards back': ({'all': ['ida', 'ann']}, {'ida': {'deputy': 'all'}}, (), ['ann'], 0),
    'only member of both lists': ({'all': ['ida'], 'staff': ['ida']}, TO_STAFF, (), [], 1),
    'circle of lists, and a colleague': (
        {'all': ['ida', 'ann'], 'staff': ['all']}, TO_STAFF, (), ['ann'], 0),
    'circle of lists, and a member of the deputy': (
        {'all': ['ida'], 'staff': ['inner', 'gus'], 'inner': ['all']}, TO_STAFF, (), ['gus'], 0),
    'circle of lists for a copy': (
        {'all': ['ida'], 'staff': ['inner'], 'inner': ['all']}, BOTH_TO_STAFF, (), ['ida'], 0),
    'forwarding to an empty list': ({'all': ['ida', 'ann'], 'staff': []}, TO_STAFF, (), ['ann'], 1),
}


@pytest.mark.parametrize('case', CASES)
def test_answer_agrees_with_real_mail(world, case):
    lists, mailboxes, rule, reached, bounces = CASES[case]
    mta = start(world, lists, mailboxes, rule)
    answer, failing = ask(mta), ask(mta, '--failing')
    assert mailboxes_in(answer) == sorted(send(mta)) == sorted(reached)
    assert answer['totals']['mailbox'] == len(reached)
    assert answer['totals']['fails'] == len(failing['items']) == bounces
    assert bool(mta.reports('owner')) == bool(bounces)


@pytest.mark.parametrize('lists', [{'staff': ['all']}, {'staff': ['inner'], 'inner': ['all']}])
def test_a_circle_of_lists_that_reaches_nobody_is_reported(world, lists):
    mta = start(world, {'all': ['ida'], **lists}, TO_STAFF)
    assert mailboxes_in(ask(mta)) == send(mta) == []
    [result] = mta.reports('owner')[0]['results']
    assert result['diagnostic'] == 27


def test_copy_that_a_rule_rejects(world):
    mta = start(world, {'all': ['ida']}, {'ida': {'deputy': 'ann', 'deliver-to-both': True}},
                ('to:ann', '--reject'))
    assert mailboxes_in(ask(mta)) == send(mta) == ['ida']
    [row] = ask(mta, '--failing')['items']
    assert row['why'] == 'forwarded copy; the rule check rejects it'


@pytest.mark.parametrize(('condition', 'at_once'), [('to:gus', ['ann', 'ida']), ('to:staff', ['ida'])])
def test_held_mail(world, condition, at_once):
    mta = start(world, {'all': ['ida', 'staff'], 'staff': ['ann', 'gus']}, {}, (condition, '--hold'))
    answer = ask(mta)
    not_held = [row for row in answer['items'] if 'held by the rule check' not in row.get('why', '')]
    assert mailboxes_in({'items': not_held}) == send(mta) == at_once
    assert mailboxes_in(answer) == ['ann', 'gus', 'ida']


def test_advice_for_a_list_that_contains_only_an_empty_list(world):
    mta = start(world, {'all': ['staff'], 'staff': []}, {})
    assert ask(mta)['totals']['fails'] == 1
    assert send(mta) == []
    [result] = mta.reports('sender')[0]['results']
    assert result['cause']['advice'].startswith('Ask the list owner to add members')
