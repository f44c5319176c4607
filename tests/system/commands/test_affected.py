# SPDX-License-Identifier: Apache-2.0
"""Bulk commands show whose mail they affect, and searches that find nothing explain why."""
import re

import pytest
from commands.terminal import at_terminal
from harness import apdu
from harness.api import Api
from harness.site import Place, site
from harness.tester import ipm

pytestmark = pytest.mark.unrecorded('the tests are about commands')
PARIS = Place('paris')


@pytest.fixture
def mta(world):
    """Ann has sent two messages and Joanna one, each to Bob and to a queue that is never served."""
    here = Place('london')
    config = site(here, [PARIS], ('ann', 'joanna', 'bob'), schedule='never')
    config['objects'][here.server]['archive'] = True
    mta = world.mta(here, config).start()
    for sender, remote in ('ann', 'karl'), ('ann', 'karl'), ('joanna', 'karla'):
        mta.send(here.user(sender), [here.user('bob'), PARIS.user(remote)])
    mta.wait_messages('bob', 3)
    return mta


def counts(affected, role):
    return {party['name']: party['count'] for party in affected[role]['commonest']}


def dry_run(mta, command, text):
    return mta.ctl(*command.split(), '--filter', text, '--dry-run')


FILTERED = ['queue delete', 'queue hold', 'mailbox delete bob', 'mailbox delete --all-mailboxes',
            'archive resend']


def test_each_dry_run_names_the_senders_and_the_exact_form(mta):
    for command in FILTERED:
        for text in 'from:ann', 'ann':
            affected = dry_run(mta, command, text)['affected']
            assert counts(affected, 'from') == {'ann': 2, 'joanna': 1}, command
            [warning] = affected['warnings']
            assert warning['text'].startswith(f'{text} matches 2 different people') and not affected['notes']
        for choice, count in zip(warning['choices'], (2, 1), strict=True):
            exact = dry_run(mta, command, choice['term'])['affected']
            assert counts(exact, 'from') == {choice['name']: count} and not exact['warnings']


def test_only_a_value_that_matches_several_people_is_a_warning(mta):
    def warnings(text, command='queue delete'):
        return [w['text'].split(' matches ')[0] for w in dry_run(mta, command, text)['affected']['warnings']]

    for text in 'from:joanna', 'from=ann,joanna', '-from:bob', 'age<2 h', 'connector:paris':
        assert warnings(text) == [], text
    assert warnings('to:karl') == ['to:karl']
    assert warnings('from:joanna,ann') == ['The value ann in from:joanna,ann']
    assert warnings('mailbox:ann', 'archive resend') == ['mailbox:ann']
    mta.ctl('set', 'ann', f'addresses+={mta.place.user("annie")}')
    mta.send(mta.place.user('annie'), [PARIS.user('karl')])
    assert len(counts(dry_run(mta, 'queue hold', 'from:S=ann')['affected'], 'from')) == 2
    assert warnings('from:S=ann') == []


def test_the_question_shows_it_and_piped_output_does_not(mta):
    for command in ('queue delete --filter from:ann', 'queue return --all', 'archive prune --before now',
                    'mailbox delete bob --filter from:ann', 'archive resend --filter from:ann'):
        status, screen = at_terminal(mta, *command.split())
        assert status == 1
        assert re.search(r'\d from ann\s+\d from joanna\s.*\[y/N\]', screen, re.DOTALL), screen
        assert ('Warning: from:ann matches 2' in screen) == ('from:ann' in command)
        status, out, err = mta.run(*command.split(), '--dry-run')
        assert status == 0 and 'would be' in out and 'joanna' not in out and ' from joanna\n' in err
    first, _, last = (entry['id'] for entry in mta.entries('bob'))
    shown = re.findall(r'(?m)^ *(\d+) ', mta.run('--brief', 'mailbox', 'list', 'bob')[1])
    for entries in (first, last), ('first', 'last'), (shown[0], shown[-1]):
        screen = at_terminal(mta, 'mailbox', 'delete', 'bob', *entries)[1]
        assert re.search(r'1 from ann\s+1 from joanna', screen) and 'not included' not in screen, entries
    status, screen = at_terminal(mta, 'mailbox', 'delete', 'nobody', first, last)
    assert status == 1 and screen.count('nobody') == 1, screen


def test_a_command_that_does_not_ask_still_warns_of_several_people(mta):
    warning = 'Warning: from:ann matches 2 different people'
    assert warning in mta.run('queue', 'hold', '--filter', 'from:ann', '--json')[2]
    assert warning in mta.run('queue', 'priority', '--priority', 'urgent', '--filter', 'from:ann')[2]
    assert mta.run('queue', 'release', '--filter', 'from:joanna')[::2] == (0, '')
    for command, count in (('queue delete', '3 deleted, 0 refused'),
                           ('mailbox delete bob --yes', '3 entries deleted')):
        status, out, err = mta.run(*command.split(), '--filter', 'from:ann')
        assert (status, out) == (0, f'{count}\n') and err.startswith(warning) and 'joanna: from=' in err
    assert warning in mta.run('archive', 'resend', '--filter', 'from:ann')[2]


def test_spellings_that_no_term_can_tell_apart_are_one_person(mta):
    def people(*senders):
        body = {'list': 'queue', 'filter': 'from:karl', 'from': dict.fromkeys(senders, 1)}
        return [len(warning['choices']) for warning in Api(mta).post('/v1/affected', body)['warnings']]

    assert people('/S=Karl/ADMD= /C=FR/', '/S=KARL/ADMD= /C=FR/') == []
    assert people('/RFC-822=karl(a)example.org/O=One/ADMD= /C=GB/',
                  '/RFC-822=Karl(a)example.org/O=Two/ADMD= /C=GB/') == []
    assert people('/S=Karl/ADMD= /C=FR/', '/S=KARL/ADMD= /C=FR/', '/S=Karl/ADMD= /C=DE/') == [2]


def test_orphans_are_described_before_they_are_deleted(mta):
    mta.ctl('delete', 'bob', '--force')
    status, screen = at_terminal(mta, 'orphans', 'delete', mta.ctl('orphans', 'list')[0]['id'])
    assert status == 1 and re.search(r'2 from ann\s+1 from joanna\s.*\[y/N\]', screen, re.DOTALL), screen


def test_an_unreadable_item_is_not_taken_for_a_report(office):
    mta = office.start().mta
    with office.peer.client() as client:
        client.bind('paris', office.peer.place.password)
        client.transfer(bytes([0xa0, 3, 2, 1, 1]))
        client.release()
    preview = dry_run(mta, 'queue delete', 'kind:quarantine')
    assert preview['matched'] == 1 and counts(preview['affected'], 'from') == {}
    [note] = preview['affected']['notes']
    assert '1 item are not included' in note and 'unreadable' in note


def test_items_of_an_older_node_and_wrong_requests(mta):
    api = Api(mta)
    [note] = api.post('/v1/affected', {'list': 'queue', 'unexamined': 7})['notes']
    assert '7 items' in note and 'older release' in note
    for body in ({}, {'list': 'queue', 'from': []}, {'list': 'queue', 'to': {'a': -1}},
                 {'list': 'queue', 'filter': 'mailbox:ann'}):
        assert api.ask('POST', '/v1/affected', body).status == 400


def test_a_common_recipient_is_found_among_more_than_can_be_counted(office):
    office.start()
    mta, remote = office.mta, office.peer.place
    mta.ctl('connector', 'pause', 'to paris')
    for n in range(6):
        rare = [remote.user(f'r{n}x{i}') for i in range(400)]
        mta.send(office.user('ann'), rare + [remote.user('late')] * (n >= 3))
    preview = mta.ctl('queue', 'hold', '--all', '--dry-run')
    assert len(preview['by']['recipient']) == 1000 and preview['approximate']
    assert counts(preview['affected'], 'to')['late'] == 3
    assert 'may be higher' in preview['affected']['notes'][0]


HINTS = {
    'from:ann AND to:bob': 'AND is not an operator',
    'from:ann or from:bob': 'as in from:ann,bob',
    'NOT from:ann': 'as in -from:ann',
    '!from:ann': 'as in -from:ann',
    'from:ann|bob': 'as in from:ann,bob',
    'from:(ann)': 'Brackets',
    "from:'Pat O'Brien' to:bob": 'Use from:"Pat O\'Brien" instead',
    'to:“Ann Smith”': 'Use to:"Ann Smith" instead',
    'from:/carol/': 'not as a regular expression',
    'newer_than:1d': 'Use since:-1d instead',
    'older_than:2d': 'Use until:-2d instead',
    'has_words:x': 'has_words is not a field',
    'from:ann%': 'The only wildcard is *',
    'from:*@example.org': 'a complete Internet address',
    'from=*@example.org': 'Use from:*@example.org instead',
    'since:2020-12-01 until:2020-12-01': 'set until to 2020-12-02T00:00:00Z',
    'since:-1h until:-2h': 'is later than until',
    'since:+2h': 'in the future',
}


def test_syntax_of_other_products_is_explained(mta):
    def hints(text):
        return ' '.join(Api(mta).get('/v1/track/search', filter=text).get('hints', []))

    for text, expected in HINTS.items():
        assert expected in hints(text), text
    for text in ('from:zebra', '"AND"', "from:O'Brien", 'from:"S=x; C=GB"', 'from:nobody@example.org',
                 'from:ann', '-from:a|b from:zebra', 'until:2020-01-01', 'subject:why?',
                 'from:/S=x/', '"newer_than:1d"', 'ORDER_NO=7', 'from:"Carol King"'):
        assert hints(text) == '', text


def test_every_search_has_the_hint_on_standard_error(mta):
    for command in ('track', 'events', 'queue list', 'archive list', 'mailbox list', 'mailbox list bob',
                    'people', 'queue hold', 'queue delete --dry-run', 'archive resend --dry-run',
                    'mailbox delete --all-mailboxes', 'mailbox export bob --format mbox',
                    'archive export --format mbox'):
        plain = mta.run(*command.split(), '--filter', 'zebra')
        status, out, err = mta.run(*command.split(), '--filter', 'zebra AND ann')
        assert err.count('Hint: AND is not an operator') == 1 and 'Hint' not in plain[2], command
        assert (status, out) == plain[:2]
    status, mbox, err = mta.run('mailbox', 'export', 'bob', '--format', 'mbox', '--filter', 'from:joanna')
    assert (status, err) == (0, '') and mbox.startswith('From ')
    assert 'set until to' in mta.run('track', '--since', '2020-12-01', '--until', '2020-12-01')[2]


def test_no_hint_if_one_mailbox_has_a_match(office):
    office.start()
    office.mta.send(office.user('ann'), [office.user('bob')], 'salt and pepper')
    office.peer.transfer(apdu.message(office.peer.place.user('x'), [office.user('cy')], 'other', ipm()))
    status, out, err = office.mta.run('mailbox', 'delete', '--all-mailboxes', '--filter', 'salt and pepper')
    assert (status, out, err) == (0, '1 entry deleted\n', '')
