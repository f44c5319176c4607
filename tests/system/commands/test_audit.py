# SPDX-License-Identifier: Apache-2.0
"""Last month can be audited: tracking and revisions select by time, write CSV, and admit their gaps."""
import csv
import io
import json
import time

import pytest

from commands.terminal import at_terminal
from harness.api import Api
from harness.mta import wait_for
from harness.site import Place, site
from upgrade.clock import Calendar

DAY = 86400
FORMULA = '=HYPERLINK("http://example.org"), or\tnot'

pytestmark = pytest.mark.unrecorded('the command line is tested')


def rows(mta, *command):
    status, out, err = mta.run(*command, '--csv')
    assert status == 0, err
    return list(csv.DictReader(io.StringIO(out)))


def found(mta, text):
    return {message['mts-id'] for message in mta.tracked('--filter', text)}


def utc(seconds):
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(seconds))


@pytest.fixture
def dated(world):
    calendar, here = Calendar(world.directory / 'calendar'), Place('london')
    return world.mta(here, site(here), prefix=calendar.prefix).start(), calendar


def test_the_csv_of_a_period_has_every_message_and_each_outcome(dated):
    mta, calendar = dated
    ann, bob, nobody = map(mta.place.user, ('ann', 'bob', 'nobody'))
    mta.send(ann, [bob], 'too early')
    calendar.elapse(DAY)
    since = utc(calendar.now() - 60)
    sent = [mta.send(ann, [bob, nobody], FORMULA)] + [mta.send(ann, [bob]) for _ in range(101)]
    calendar.elapse(DAY)
    until = utc(calendar.now() - 60)
    mta.send(ann, [bob], 'too late')
    wait_for(lambda: len(mta.messages('bob')) == 104, 'all mail is delivered')

    for form in ([], ['--filter', 'kind:message']):
        listed = rows(mta, 'track', '--since', since, '--until', until, *form)
        assert [row['mts-id'] for row in listed] == sent[:0:-1] + sent[:1] * 2
        assert [row['outcome'] for row in listed] == ['delivered'] * 102 + ['not-delivered']
        assert 'S=nobody' in listed[-1]['recipient'] and since <= listed[-1]['at'] < until
        assert listed[-1]['subject'].startswith('\'=HYPERLINK("http://example.org"), or')
    assert rows(mta, 'track', sent[0]) == listed[-2:]
    assert mta.run('track', '--csv', '--from', 'S=unknown')[1].splitlines() == [','.join(listed[0])]
    assert mta.run('track', '--csv', '--filter', 'colour:red')[:2] == (1, '')


def test_a_search_beyond_the_retention_says_so(dated):
    mta, _ = dated
    mta.send(mta.place.user('ann'), [mta.place.user('bob')])
    mta.wait_messages('bob', 1)
    for form in ([], ['--csv'], ['--filter', 'from:ann']):
        assert 'kept for 62 days' in mta.run('track', '--since', '-63d', *form)[2]
        assert 'kept for' not in mta.run('track', '--since', '-61d', *form)[2]
    assert 'incomplete' in mta.ctl('track', '--since', '-63d')['notice']
    assert 'incomplete' in Api(mta).get('/v1/track/search', filter='until:-1d')['notice']
    assert 'notice' not in Api(mta).get('/v1/track/search', filter='from:ann')
    assert 'kept for 62 days' in at_terminal(mta, 'track', '--subject', 'unknown')[1]


def test_an_outcome_applies_to_the_recipient_that_the_filter_names(dated):
    mta, _ = dated
    ann, bob, nobody = map(mta.place.user, ('ann', 'bob', 'nobody'))
    mixed = mta.send(ann, [bob, nobody])
    wait_for(lambda: found(mta, 'outcome:not-delivered'), 'the message bounces')
    assert found(mta, 'to:bob outcome:not-delivered') == set()
    assert found(mta, 'to:bob -outcome:delivered') == set()
    for text in ('to:bob outcome:delivered', 'to:nobody outcome:not-delivered',
                 'to:nobody -outcome:delivered', 'to:bob,nobody outcome:not-delivered',
                 '-to:carl outcome:not-delivered'):
        assert found(mta, text) == {mixed}, text


def test_the_new_name_of_a_connector_finds_its_old_mail_but_not_a_namesakes(world):
    london, paris = world.pair()
    ann, bob = london.place.user('ann'), paris.place.user('bob')
    old = {london.send(ann, [bob]), paris.send(bob, [ann])}
    wait_for(lambda: found(london, 'connector="to paris"') == old, 'both messages are relayed')
    london.ctl('rename', 'to paris', 'Seine')
    london.ctl('rename', 'Seine', 'Lutetia')
    assert found(london, 'connector:lutetia') == old
    assert {m['mts-id'] for m in london.tracked('--connector', 'Lutetia')} == old
    assert found(london, '-connector:lutetia') == set()

    london.ctl('delete', 'Lutetia', '--force')
    london.ctl('apply', '-', text_input=json.dumps(site(london.place, [paris.place])).encode())
    later = london.send(ann, [bob])
    wait_for(lambda: later in found(london, 'connector="to paris"'), 'the namesake relays')
    london.ctl('rename', 'to paris', 'Capital')
    assert found(london, 'connector:capital') == {later}


def test_revisions_of_a_period_as_csv(dated):
    mta, calendar = dated
    mta.ctl('set', 'bob', 'quota=1000', '--comment', 'too early')
    calendar.elapse(DAY)
    since = utc(calendar.now() - 60)
    for quota in range(51):
        mta.ctl('set', 'bob', f'quota={2000 + quota}', '--comment', '=1+1, "really"')
    calendar.elapse(DAY)
    until = utc(calendar.now() - 60)
    mta.ctl('set', 'bob', 'quota=3000', '--comment', 'too late')

    listed = rows(mta, 'revisions', '--since', since, '--until', until)
    assert [row['comment'] for row in listed] == ['\'=1+1, "really"'] * 51
    assert all(since <= row['time'] < until and 'quota' in row['change'] for row in listed)
    assert [item['comment'] for item in mta.ctl('revisions', '--since', until)['items']] == ['too late']
    assert mta.run('revisions', '--since', '-500d', '--limit', '100')[2] == ''


def test_revisions_that_have_expired_are_mentioned(dated):
    mta, calendar = dated
    for quota in range(3):
        mta.ctl('set', 'bob', f'quota={1000 + quota}')
    since = utc(calendar.now() - 60)
    calendar.elapse(401 * DAY)
    mta.ctl('set', 'bob', 'quota=2000')
    wait_for(lambda: len(mta.ctl('revisions')['items']) == 1, 'the old revisions are deleted')
    assert 'no longer kept' in mta.run('revisions', '--since', since)[2]
