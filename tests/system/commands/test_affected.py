# SPDX-License-Identifier: Apache-2.0
"""Bulk commands show whose mail they affect, and refuse a filter that matches inside another name.
Searches that find nothing explain why."""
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


ACTING = FILTERED + ['queue release', 'queue return', 'queue reroute', 'queue priority --priority urgent',
                     'mailbox export bob --format mbox', 'archive export --format mbox']


def everything(mta):
    return mta.ctl('queue', 'list')['counts'], mta.entries('bob'), mta.ctl('archive', 'list')


def matched(mta, text, command='queue hold'):
    """Returns the number of selected items, or the refusal."""
    status, out, err = mta.run(*command.split(), '--filter', text, '--dry-run')
    return err if status else int(out.split()[0])


def test_each_dry_run_names_the_senders(mta):
    for command in FILTERED:
        for text, senders in (('from:*ann*', {'ann': 2, 'joanna': 1}), ('from=ann', {'ann': 2}),
                              ('from:joanna', {'joanna': 1})):
            affected = dry_run(mta, command, text)['affected']
            assert counts(affected, 'from') == senders and not affected['notes'], command


def test_no_command_acts_on_a_match_inside_another_name(mta, tmp_path):
    before = everything(mta)
    for command in ACTING + ['queue delete --yes', 'queue delete --dry-run', 'queue hold --comment why',
                             f'archive export --directory {tmp_path}/export']:
        status, out, err = mta.run(*command.split(), '--filter', 'from:ann')
        assert (status, out) == (1, ''), command
        assert 'only a part of "joanna"' in err and 'from="ann"' in err and 'from:"*ann*"' in err, command
    status, screen = at_terminal(mta, 'queue', 'delete', '--filter', 'to:karl')
    assert status == 1 and '[y/N]' not in screen
    assert matched(mta, re.search(r'write (to=".*?")', screen)[1]) == 2
    assert everything(mta) == before and not (tmp_path / 'export').exists()
    assert mta.ctl('queue', 'list', '--filter', 'from:ann')['total'] == 3
    assert len(mta.ctl('mailbox', 'list', 'bob', '--filter', 'from:ann')) == 3


def test_items_in_another_state_cause_no_refusal(mta):
    mta.ctl('queue', 'hold', '--filter', 'from=ann')
    assert matched(mta, 'from:ann', 'queue delete --state held') == 2
    mta.ctl('queue', 'hold', '--filter', 'from=joanna')
    assert 'only a part of "joanna"' in matched(mta, 'from:ann', 'queue delete --state held')


def test_a_word_without_a_field_is_checked_in_a_message_id_too(mta):
    def send(sender):
        mta.ctl('send', '--from', sender, '--to', 'bob', '--subject', 'Hello', '--text', 'Hello')

    mta.ctl('mailbox', 'delete', 'bob', '--filter', 'from:*ann*')
    mta.ctl('archive', 'prune', '--before', 'now')
    send('ann')
    mta.wait_messages('bob', 1)
    assert matched(mta, 'ann', 'mailbox delete bob') == 1
    send('joanna')
    mta.wait_messages('bob', 2)
    for command in 'mailbox delete bob', 'archive resend':
        refusal = matched(mta, 'ann', command)
        assert 'only a part of "joanna"' in str(refusal) and 'write from="ann"' in refusal, command
    assert matched(mta, '*ann*', 'mailbox delete bob') == 2
    assert len(mta.ctl('mailbox', 'list', 'bob', '--filter', 'ann')) == 2


def test_a_whole_name_is_accepted_by_every_command(mta, tmp_path):
    for command in reversed(ACTING + [f'archive export --directory {tmp_path}/export']):
        assert 'only a part' not in mta.run(*command.split(), '--filter', 'from:joanna')[2], command
    assert len(list((tmp_path / 'export').glob('*.ber'))) == 2
    assert len(mta.entries('bob')) == 2 and mta.ctl('queue', 'list', '--filter', 'from=ann')['total'] == 2


def test_the_api_refuses_it_too(mta):
    api, before = Api(mta), everything(mta)
    for answer in (api.ask('DELETE', '/v1/queue', filter='from:ann'),
                   api.ask('POST', '/v1/queue/hold', filter='from:ann'),
                   api.ask('POST', '/v1/queue/orders', {'action': 'delete', 'filter': 'from:ann'}),
                   api.ask('GET', '/v1/archive/mbox', filter='mailbox:ann'),
                   api.ask('GET', '/v1/archive', filter='mailbox:ann', for_action=1)):
        assert answer.status == 400 and 'only a part of "joanna"' in answer.body['message']
    assert everything(mta) == before
    assert len(api.get('/v1/archive', filter='mailbox:ann')['items']) == 3


def test_all_pages_are_checked_before_the_first_is_sent(mta):
    mta.send(mta.place.user('ann'), [PARIS.user('karl')])
    api = Api(mta)
    assert api.ask('GET', '/v1/archive', for_action=1, limit=1, filter='from:ann').status == 400
    page = api.get('/v1/archive', for_action=1, limit=1, filter='from:joanna')
    assert len(page['items']) == 1 and page['next']


def test_it_is_refused_if_the_person_has_no_mail(mta):
    mta.ctl('queue', 'delete', '--filter', 'from=ann')
    assert 'write from="ann"' in matched(mta, 'from:ann')
    assert 'write to="NAME OR ADDRESS"' in matched(mta, 'to:karl')


def test_only_a_match_that_changes_the_selection_is_refused(mta):
    for text in 'ann', '-from:ann', 'from:bob,ann', 'from:ann*', 'from:*ann', 'to:S=karl':
        assert 'only a part of' in matched(mta, text), text
    for text, count in (('from:joanna,ann', 3), (f'from:ann to="{PARIS.user("karl")}"', 2),
                        ('from:jo*', 1), ('to:karl*', 3), ('from:london', 3),
                        ('-from:bob', 3), ('connector:par', 3), ('from:nobody', 0)):
        assert matched(mta, text) == count, text
    mta.ctl('queue', 'delete', '--all')
    mta.send(mta.place.user('ann'), [PARIS.user('karla'), PARIS.user('karl')])
    assert matched(mta, 'to:karl') == 1


def test_a_name_that_several_local_recipients_share_is_refused(mta):
    for name in 'Eve Smith', 'Eve Jones':
        address = '/G=Eve' + mta.place.user(name.split()[1])
        mta.ctl('add', 'mailbox', name, f'addresses={address}')
        mta.send(address, [PARIS.user('karl')])
    for text, command in ('from:eve', 'queue hold'), ('mailbox:eve', 'archive resend'):
        assert re.search(r'write \w+="Eve \w+"', matched(mta, text, command))
        assert matched(mta, text.replace('eve', 'smith'), command) == 1
        assert matched(mta, text.replace('eve', '"eve jones"'), command) == 1
        assert matched(mta, text + '*', command) == 2


def test_the_question_shows_it_and_piped_output_does_not(mta):
    for command in ('queue delete --filter from:*ann*', 'queue return --all', 'archive prune --before now',
                    'mailbox delete bob --filter from:*ann*', 'archive resend --filter from:*ann*'):
        status, screen = at_terminal(mta, *command.split())
        assert status == 1
        assert re.search(r'\d from ann\s+\d from joanna\s.*\[y/N\]', screen, re.DOTALL), screen
        status, out, err = mta.run(*command.split(), '--dry-run')
        assert status == 0 and 'would be' in out and 'joanna' not in out and ' from joanna\n' in err
    first, _, last = (entry['id'] for entry in mta.entries('bob'))
    shown = re.findall(r'(?m)^ *(\d+) ', mta.run('--brief', 'mailbox', 'list', 'bob')[1])
    for entries in (first, last), ('first', 'last'), (shown[0], shown[-1]):
        screen = at_terminal(mta, 'mailbox', 'delete', 'bob', *entries)[1]
        assert re.search(r'1 from ann\s+1 from joanna', screen) and 'not included' not in screen, entries
    status, screen = at_terminal(mta, 'mailbox', 'delete', 'nobody', first, last)
    assert status == 1 and screen.count('nobody') == 1, screen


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


def test_unexamined_items_and_wrong_requests(mta):
    api = Api(mta)
    [note] = api.post('/v1/affected', {'list': 'queue', 'unexamined': 7})['notes']
    assert '7 items' in note and 'only sampled' in note
    for body in ({}, {'list': 'queue', 'from': []}, {'list': 'queue', 'to': {'a': -1}}):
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
