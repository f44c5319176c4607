# SPDX-License-Identifier: Apache-2.0
"""Bulk deletions ask at a terminal, truncated listings say so, and printed values are valid input."""
import mailbox
import re

import pytest

from commands.terminal import PROMPT, at_terminal
from harness.mta import wait_for
from harness.site import Place, site
from upgrade.clock import Calendar

DAY = 86400

pytestmark = pytest.mark.unrecorded('the command line is tested')


def send(mta, recipient):
    return mta.send(mta.place.user('ann'), [recipient])


def start(world, prefix=()):
    """Three messages are queued for Paris, and three are in Bob's mailbox."""
    here, paris = Place('london'), Place('paris')
    mta = world.mta(here, site(here, [paris], schedule='never'), prefix=prefix).start()
    mta.remote_user = paris.user('bob')
    mta.ctl('set', here.server, 'archive=true')
    for recipient in [mta.remote_user, here.user('bob')] * 3:
        send(mta, recipient)
    mta.wait_messages('bob', 3)
    wait_for(lambda: mta.ctl('events'), 'the first events are stored')
    return mta


@pytest.fixture
def mta(world):
    return start(world)


def remove_bob(mta):
    mta.ctl('leave', 'bob', '--keep-mail')
    return mta.ctl('orphans', 'list')[0]['id']


def queued(mta):
    return [item['id'] for item in mta.queue() if item['kind'] == 'message']


def archived(mta):
    return mta.ctl('archive', 'list')


def delivered(mta):
    boxes = mta.ctl('mailbox', 'list') + mta.ctl('orphans', 'list')
    return range(sum(box['entries'] for box in boxes))


DELETIONS = {
    'queue': (lambda mta: ['queue', 'delete', '--connector', 'to paris'], queued),
    'items': (lambda mta: ['queue', 'delete', *queued(mta)], queued),
    'bounce': (lambda mta: ['queue', 'return', '--all'], queued),
    'archive': (lambda mta: ['archive', 'prune', '--before', 'now'], archived),
    'mailbox': (lambda mta: ['mailbox', 'delete', 'bob', '--filter', 'from:ann'], delivered),
    'everywhere': (lambda mta: ['mailbox', 'delete', '--all-mailboxes', '--filter', 'from:ann'], delivered),
    'entries': (lambda mta: ['mailbox', 'delete', 'bob', 'first', 'first', 'last'], delivered),
    'orphans': (lambda mta: ['orphans', 'delete', remove_bob(mta)], delivered),
    'leave': (lambda mta: ['leave', 'bob', '--delete-mail'], delivered),
}


@pytest.mark.parametrize('name', DELETIONS)
def test_a_terminal_shows_the_count_and_asks(mta, name):
    prepare, remaining = DELETIONS[name]
    command, count = prepare(mta), len(remaining(mta))
    status, screen = at_terminal(mta, *command, answer='')
    assert status == 1 and re.search(rf'(delete|Bounce) {count} .*\? \[y/N\]', screen), screen
    if command[0] == 'queue':
        assert "Selected 3 items in the queue 'to paris'." in screen
    assert len(remaining(mta)) == count >= 3
    assert at_terminal(mta, *command, answer='y')[0] == 0
    wait_for(lambda: not remaining(mta), 'the deletion')


@pytest.mark.parametrize('name', DELETIONS)
def test_a_script_is_not_asked(mta, name):
    prepare, remaining = DELETIONS[name]
    status, _, errors = mta.run(*prepare(mta))
    assert status == 0 and PROMPT not in errors
    wait_for(lambda: not remaining(mta), 'the deletion')


def test_commands_that_need_no_question(mta):
    for words in (['hold', '--all'], ['delete', '--all', '--dry-run'], ['delete', queued(mta)[0]],
                  ['delete', '--filter', 'to:nobody'], ['delete', '--all', '--yes']):
        assert queued(mta)
        status, screen = at_terminal(mta, 'queue', *words)
        assert status == 0 and PROMPT not in screen, screen
    assert not queued(mta)


@pytest.mark.parametrize('name', ['queue', 'mailbox', 'everywhere'])
def test_mail_that_arrives_during_the_question_is_kept(mta, name):
    def more_mail():
        send(mta, mta.remote_user)
        send(mta, mta.place.user('bob'))
        mta.wait_messages('bob', 4)

    prepare, remaining = DELETIONS[name]
    assert at_terminal(mta, *prepare(mta), answer='y', meanwhile=more_mail)[0] == 0
    assert len(remaining(mta)) == 1


def test_a_shorter_retention_shows_the_count_and_asks(world):
    calendar = Calendar(world.directory / 'calendar')
    mta = start(world, calendar.prefix)
    server, in_archive = mta.place.server, len(archived(mta))
    calendar.advance(5 * DAY)
    for name, attribute, count in ((server, 'tracking-retention', 6), (server, 'event-retention', r'\d+'),
                                   (server, 'archive-retention', in_archive), ('bob', 'retention', 3)):
        status, screen = at_terminal(mta, 'set', name, f'{attribute}=2')
        assert status == 1 and re.search(rf'permanently deleted: {count}\b', screen), screen
    assert 'permanently deleted:' not in at_terminal(mta, 'set', server, 'tracking-retention=20')[1]
    assert at_terminal(mta, 'set', server, 'tracking-retention=70')[0] == 0
    status, screen = at_terminal(mta, 'set', server, 'archive-retention=2', answer='y')
    assert status == 0 and screen.count(PROMPT) == 1


def test_mailbox_delete_removes_only_matches(mta):
    mta.ctl('mailbox', 'read', 'bob', 'first', '--mark')
    for words in [], ['--filter', ' '], ['first', '--filter', 'read:no'], ['first', '--dry-run']:
        assert mta.run('mailbox', 'delete', 'bob', *words)[0] == 2
    for options in ['--dry-run'], []:
        assert mta.ctl('mailbox', 'delete', 'bob', '--filter', 'read:no', *options)['removed'] == 2
    assert [entry['read'] for entry in mta.entries('bob')] == [True]


def test_mailbox_delete_rejects_a_unit_that_may_mean_months(mta):
    for text in 'until:-6m', 'read:no Until=6M', 'until:"6 m ago"', 'read:no -since:-6m':
        status, _, errors = mta.run('mailbox', 'delete', 'bob', '--filter', text)
        assert status == 2 and 'ambiguous unit' in errors, text
    for text in 'until:-60min', 'size:6m', 'subject:6m':
        assert mta.ctl('mailbox', 'delete', 'bob', '--filter', text)['removed'] == 0


def test_truncated_listings_say_how_to_get_the_rest(mta):
    for quota in 10, 20:
        mta.ctl('set', 'bob', f'quota={quota}')
    wait_for(lambda: len(mta.ctl('events')) > 3, 'stored events')
    for command in ('archive list', 'queue list', 'mailbox list', 'mailbox list bob', 'revisions', 'people',
                    'track', 'events', 'events --after 1', 'events --filter since:-1h'):
        for form in [], ['--json'], ['--brief']:
            for limit, is_truncated in ('1', True), ('2,000', False):
                status, _, errors = mta.run(*form, *command.split(), '--limit', limit)
                assert (status, '--limit' in errors) == (0, is_truncated), (command, form, errors)
    for command, rows in ('archive list', len(archived(mta))), ('queue list', 3), ('mailbox list bob', 3):
        assert mta.run(*command.split(), '--limit', rows)[2] == ''
    assert mta.run('queue', 'list', '--limit', 1)[1].endswith('(1 of 3; more with --limit)\n')
    assert len(mta.ctl('queue', 'list', '--limit', 20000)['items']) == 3


def test_printed_quantities_are_accepted(mta):
    for text, count in (('size<1.2M', 3), ('size<1.2 MiB to:bob', 3), ('size>0.1 TiB', 0), ('size>1,000', 0),
                        ('size<1,000 bytes', 3), ('age<2 h 5 min', 3), ('age<2 h nobody', 0)):
        assert mta.ctl('queue', 'list', '--filter', text)['total'] == count, text
    assert mta.ctl('events', '--filter', 'number:1,290') == mta.ctl('events', '--filter', 'number:290,1')
    mta.ctl('set', 'bob', 'size-quota=1.2 GiB', 'quota=1,500')
    assert {'size-quota': 1229, 'quota': 1500}.items() <= mta.ctl('show', 'bob').items()
    assert mta.ctl('route', 'bob', '--size', '1.2 MiB') == mta.ctl('route', 'bob', '--size', 1258291)
    assert mta.run('route', 'bob', '--size', 'plenty')[0] == 2


@pytest.mark.parametrize('selection', [(), ('--filter', 'kind:message')])
def test_the_hint_of_track_leads_to_all_older_messages(world, selection):
    mta = start(world)
    expected = {message['mts-id'] for message in mta.ctl('track')['messages']}
    seen, until = set(), ()
    for _ in expected:
        _, listing, errors = mta.run('track', '--limit', 2, *selection, *until)
        seen |= {mts_id for mts_id in expected if mts_id in listing}
        hint = re.search(r"(--until) '(.*?)'", errors)
        if not hint:
            break
        until = hint.groups()
    assert len(expected) == 6 and seen == expected and not hint


def test_a_printed_personal_name_is_accepted_if_it_is_unique(world):
    mta = start(world)
    address = 'G=Bob; S=Martin; O=Test; P=PARIS; A= ; C=GB'
    mta.ctl('add', 'contact', 'Robert', address)
    assert mta.ctl('route', 'Bob Martin') == mta.ctl('route', 'Robert')
    assert mta.run('route', 'Martin')[0] == mta.run('route', 'Ann Martin')[0] == 2
    mta.ctl('add', 'contact', 'Namesake', address.replace('O=Test', 'O=Sales'))
    assert 'matches 2 recipients' in mta.run('route', 'Bob Martin')[2]
    mta.ctl('set', 'ann', 'display-name=Bob Martin')
    assert mta.ctl('route', 'Bob Martin') == mta.ctl('route', 'ann')


def test_enabling_and_disabling_a_connector_have_a_dry_run(world):
    mta = start(world)
    for verb in 'disable', 'enable':
        before = mta.run('export')[1]
        status, listing, _ = mta.run('connector', verb, 'to paris', '--dry-run')
        assert status == 0 and 'enabled' in listing and 'dry run: nothing was changed' in listing
        assert mta.ctl('connector', verb, 'to paris', '--dry-run')['changes']
        assert mta.run('export')[1] == before
        mta.ctl('connector', verb, 'to paris')
        assert mta.run('export')[1] != before


def test_printed_times_are_accepted(world, monkeypatch):
    monkeypatch.setenv('TZ', 'JST-9')
    mta = start(world)
    started = re.match(r'\S+ \S+ JST', mta.run('--brief', 'events')[1])[0]
    for words in ['--since', started], ['--filter', f'since:{started}'], ['--since', '2 h ago']:
        status, listing, errors = mta.run('--brief', 'track', *words)
        assert status == 0 and '6 messages' in listing and 'interpreted' not in errors, words
    assert mta.run('track', '--until', started)[0] == 1
    assert mta.run('archive', 'prune', '--before', '6m ago')[0] == 2
    told = mta.run('--brief', 'connector', 'pause', 'to paris', '--from', '+8h', '--until', 'in 12 h')[1]
    assert 'in 8 h' in told and 'in 12 h' in told


def test_outcomes_are_standard_at_a_terminal_and_accepted_in_filters(world):
    london, paris = world.pair()
    relayed = send(london, paris.place.user('bob'))
    london.wait_idle()
    london.ctl('connector', 'pause', 'to paris')
    bounced = send(london, paris.place.user('bob'))
    london.ctl('queue', 'return', '--all')
    waiting, failed = send(london, paris.place.user('bob')), send(london, london.place.user('nobody'))
    london.wait_reports('ann', 2)

    def found(text):
        return [m['mts-id'] for m in london.ctl('track', '--filter', text)['messages']]

    for shown, mts_ids in ('sent', [relayed]), ('pending', [waiting]), ('not delivered', [bounced, failed]):
        text = f'outcome:"{shown}"'
        assert found(text) == mts_ids
        assert f'  {shown}  ' in at_terminal(london, 'track', '--filter', text)[1]
        assert f'  {shown.replace(" ", "-")}  ' in london.run('track', '--filter', text)[1]
    assert (found('outcome:relayed'), found('outcome:on-its-way')) == ([relayed], [waiting])
    assert found('outcome:returned') == [bounced]
    assert found('-outcome:bounced') == [relayed, waiting]
    assert found('S=nobody') == [failed]
    for text, hint in ('rule=Block', 'unknown field rule'), ('message_id:7', 'did you mean message-id?'):
        status, listing, error = london.run('track', '--filter', text)
        assert status and not listing and hint in error


def test_severities_are_standard_only_at_a_terminal(mta):
    mta.ctl('set', 'to paris', 'schedule=always', 'new-remote-mta-password=fresh',
            'old-password-until=+2s')
    wait_for(lambda: re.search('(?m)^soon: .*password', mta.run('health')[1]), 'the alert')
    screen = at_terminal(mta, 'health')[1]
    assert re.search('(?m)^warning: .*password', screen) and not re.search('(?m)^(soon|look):', screen)


def test_captions_are_standard_only_at_a_terminal(mta):
    mta.ctl('set', 'bob', 'deputy=ann')
    reverted = mta.ctl('revision', 'revert', mta.ctl('set', 'ann', 'quota=99')['revision'])['revision']
    for command, piped, standard in ((['archive', 'list'], 'OCTETS', 'BYTES'),
                                     (['people', 'bob'], 'Deputy', 'Forwarding'),
                                     (['user', 'list'], 'is bound', 'are connected'),
                                     (['orphans', 'list'], 'has left entries', 'no mail from'),
                                     (['revision', 'show', reverted], 'takes back', 'rolls back')):
        listing, screen = mta.run(*command)[1], at_terminal(mta, *command)[1]
        assert piped in listing and standard not in listing
        assert standard in screen and piped not in screen


def test_orphans_are_exported_as_internet_mail(mta, tmp_path):
    number = remove_bob(mta)
    assert mta.run('orphans', 'export', number, '--format', 'mbox', '--output', tmp_path / 'mbox')[0] == 0
    assert [message['Subject'] for message in mailbox.mbox(tmp_path / 'mbox')] == ['test'] * 3
    assert 'Subject: test' in mta.run('orphans', 'export', number, '--format', 'eml')[1]
    assert mta.run('orphans', 'export', archived(mta)[0]['id'], '--format', 'mbox')[0] == 1


def test_tracking_by_connector(world):
    london, paris = world.pair()
    outbound = london.send(london.place.user('ann'), [paris.place.user('bob')], 'a', 'b',
                           '--report', 'delivery')
    inbound = send(paris, london.place.user('bob'))
    send(london, london.place.user('bob'))
    london.wait_messages('bob', 2)
    london.wait_reports('ann', 1)
    london.wait_idle()
    found = london.ctl('track', '--connector', 'to-paris')['messages']
    assert {message['mts-id'] for message in found} == {outbound, inbound}
    assert 'not found' in london.run('track', '--connector', 'rome')[2]


def test_attributes_and_case_select_among_objects_of_one_name(mta):
    mta.ctl('add', 'mailbox', 'TO PARIS')
    for name, change, expected in (('To Paris', 'window-size=8', 'connector'),
                                   ('to paris', 'quota=50', 'mailbox'),
                                   ('TO PARIS', 'enabled=false', 'mailbox')):
        assert [c['class'] for c in mta.ctl('set', name, change)['changes']] == [expected]
    assert 'ambiguous' in mta.run('set', 'To Paris', 'enabled=false')[2]
    assert 'ambiguous' in mta.run('delete', 'TO PARIS')[2]


def test_a_password_rotation_completes_itself(world):
    def accepts(password):
        paris.ctl('set', 'to london', f'local-mta-password={password}')
        return paris.run('ping', 'to london')[0] == 0

    def is_rotating(name):
        return 'old-password-until' in london.ctl('show', name)

    calendar = Calendar(world.directory / 'calendar')
    here, there, unused = Place('london'), Place('paris'), Place('berne')
    paris = world.mta(there, site(there, [here])).start()
    london = world.mta(here, site(here, [unused, there]), prefix=calendar.prefix).start()
    for name in 'to berne', 'to paris':
        london.ctl('set', name, 'new-remote-mta-password=fresh', 'old-password-until=+5d')
    assert accepts('secret') and accepts('fresh') and is_rotating('to paris')
    calendar.advance(6 * DAY)
    london.restart()
    wait_for(lambda: not is_rotating('to paris'), 'the rotation completes')
    assert accepts('fresh') and not accepts('secret') and is_rotating('to berne')
    revision = london.ctl('revisions')['items'][0]
    assert (revision['user'], revision['comment']) == ('x400d', 'password rotation completed')
    assert 'fresh' not in str(london.events())
