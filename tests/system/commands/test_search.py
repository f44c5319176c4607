# SPDX-License-Identifier: Apache-2.0
"""The search as x400ctl offers it. What it finds in each source is in tests/unit/management/test_search.c."""
import json

import pytest

from harness import random_filters
from harness.api import Api
from harness.console import trust
from harness.gateway import DOMAIN, gateway_address, gateway_dn

SUBJECTS_SEARCHED, ARCHIVE_SEARCHED = 20212, 20400

pytestmark = [pytest.mark.unrecorded('only the API is used'), pytest.mark.threads]


@pytest.fixture
def mta(world):
    mta = world.single()
    mta.ctl('set', mta.place.server, 'archive=true')
    return mta


def tracked(mta, *options):
    return [m['mts-id'] for m in mta.ctl('track', *options)['messages']]


def test_options_are_terms_of_the_filter(mta):
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    wanted = mta.send(ann, [bob], 'Say "cheese", please')
    mta.send(bob, [ann], 'Say "cheese" again')
    mta.send(ann, [bob], 'other')
    assert len(tracked(mta, '--subject', '"CHEESE"')) == 2
    assert tracked(mta, '--subject', 'cheese', '--from', 'ann', '--since', '-1h') == [wanted]
    assert 'Say "cheese", please' in mta.run('track', '--subject', 'please')[1]
    [found] = mta.ctl('track', '--subject', 'please')['messages']
    assert tracked(mta, '--message-id', f'{found["ipm"]} of {ann}') == [wanted]
    assert [e['mts-id'] for e in mta.ctl('mailbox', 'list', 'bob', '--message-id', found['ipm'])] == [wanted]
    assert len(mta.ctl('archive', 'list', '--subject', 'cheese', '--filter', 'direction:sent')) == 2
    mta.wait_event(SUBJECTS_SEARCHED)
    assert 'direction:sent subject:(withheld)' in mta.wait_event(ARCHIVE_SEARCHED)[0]['text']
    mta.ctl('queue', 'delete', '--filter', 'subject:cheese')
    assert 'cheese' not in str(mta.events()).lower()


def test_an_internet_address_finds_what_the_gateway_maps_it_to(mta):
    gateway = gateway_dn(mta.place)
    objects = {gateway: {'domain': DOMAIN, 'or-address': gateway_address(mta.place)},
               f'{gateway}/cn=Mappings/cn=m': {'domain': 'example.net',
                                               'or-prefix': f'{mta.place.space}; O=Test'}}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    sent = [mta.send(mta.place.user('ann'), [mta.place.user(name)]) for name in ('bob', 'ann')]
    assert tracked(mta, '--to', 'Bob@example.net') == sent[:1]
    assert tracked(mta, '--to', 'mailto:Bob@example.net') == sent[:1]
    [shown] = mta.ctl('track', '--to', 'bob')['messages'][0]['recipients']
    assert tracked(mta, '--to', f'{shown["address"]}@{DOMAIN}') == sent[:1]
    assert [m['name'] for m in mta.ctl('mailbox', 'list', '--filter', 'bob@example.net')] == ['bob']
    assert mta.ctl('mailbox', 'list', '--filter', 'bob@example.com') == []


def test_a_name_with_accents_finds_the_address_without(mta):
    ann, address = mta.place.user('ann'), f'/G=Jurgen{mta.place.user("Muller")}'
    mta.ctl('add', 'mailbox', 'jm', f'addresses={address}')
    sent = [mta.send(ann, [to]) for to in (address, ann)]
    for typed in ('Müller', 'MÜLL*R', '"Jürgen Müller"', '"Müller, Jürgen"', '"S=Müller; G=Jürgen"',
                  'Ёж,Müller'):
        assert tracked(mta, '--filter', f'to:{typed}') == sent[:1], typed
    assert tracked(mta, '--filter', 'from:ann -to:Möller,Ёж') == tracked(mta, '--from', 'ann')
    assert tracked(mta, '--filter', 'from:ann -to:Müller') == sent[1:]
    assert len(mta.ctl('archive', 'list', '--filter', 'direction:sent to:Müller')) == 1


def test_orders_select_by_subject_and_identifier(mta):
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    for subject in ('one', 'two', 'three'):
        mta.ctl('send', '--from', ann, '--to', bob, '--subject', subject, '--text', 'x', '--deferred', '+1h')
    assert mta.ctl('queue', 'hold', '--subject', 'ONE')['done'] == 1
    assert mta.ctl('queue', 'delete', '--all', '--subject', 'none')['done'] == 0
    [two] = mta.ctl('track', '--subject', 'two')['messages']
    mta.ctl('queue', 'delete', '--message-id', two['ipm'], '--comment', 'as a job')
    assert sorted(item['state'] for item in mta.ctl('queue', 'list')['items']) == ['deferred', 'held']


def test_ruling_records_out_before_parsing_changes_no_result(mta):
    user = mta.place.user
    people = {'jm': f'/G=Jurgen{user("Muller")}', 'Night Desk': f'/OU=Ops 24{user("4012345")}',
              'street': user('*Stra{251}e'), 'away': user("O'Neil"),
              **{f'm{n}': user(f'Member{n}') for n in range(40)}}
    objects = {mta.place.mailbox(name): {'addresses': [address]} for name, address in people.items()}
    objects[mta.place.mailbox('away')]['deputy'] = 'jm'
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    mta.ctl('add', 'list', 'few', 'members=Night Desk,street', '--address', user('Few'))
    mta.ctl('add', 'list', 'all', f'members={",".join(people)}', '--address', user('All'))
    senders = [user('ann'), *list(people.values())[:4]]
    recipients = [*senders, user('Few'), user('All'), user('Nobody'), '/S=Far/PRMD=X/ADMD=12 34/C=234/',
                  f'/RFC-822=c(u)d(a)example.net{user("gw")}', f'/RFC-822=eve(a)exa(109)ple.net{user("gw")}']
    subjects = ['Order 4711', 'Say "cheese" \\ now', 'Große Straße', 'Ёж in Zürich', '$5 #1', 'long ' * 40]
    for n, recipient in enumerate(recipients * 2):
        mta.send(senders[n % len(senders)], [recipient], subjects[n % len(subjects)], 'Hello',
                 *['--content-id', f'Merger {n}'] * (n % 2))
    mta.wait_idle()
    typed = ['Jürgen Müller', 'night-desk', 'S=Straße', 'c_d@example.net', 'eve@example.net', 'A=1234',
             'C=GB', 'Jurgen.Muller', 'm39', 'normal', 'x4i']
    random_filters.compare(mta, 1, 400, typed)
    assert len(tracked(mta, '--filter', 'to:night-desk')) == 6
    assert len(tracked(mta, '--filter', 'to:eve@example.net')) == 2
    viewer = Api(trust(mta).restart(), 'name=vera; role=viewer')
    for term, count in ('to:night-desk', 6), ('from:ann', 5), ('to:Nobody', 2), ('merger', 0):
        assert len(random_filters.found(viewer, '/v1/track/search', term)) == count, term


def test_a_bounce_is_shown_among_more_recipients_than_are_listed(mta):
    addresses = [mta.place.user(f'u{n}') for n in range(1010)]
    objects = {mta.place.mailbox(f'u{n}'): {'addresses': [address]} for n, address in enumerate(addresses)}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    sent = mta.send(mta.place.user('ann'), [*addresses, mta.place.user('Nobody')])
    mta.wait_idle()
    assert tracked(mta, '--filter', 'outcome:failed') == [sent]
    [message] = mta.ctl('track', '--filter', 'from:ann')['messages']
    assert [r['outcome'] for r in message['recipients']] == ['delivered'] * 999 + ['not-delivered']


def test_a_bounce_of_the_sought_recipients_is_shown_after_another_bounce(mta):
    user = mta.place.user
    addresses = [f'/OU=Beta{user(f"u{n}")}' for n in range(1600)]
    objects = {mta.place.mailbox(f'u{n}'): {'addresses': [address]} for n, address in enumerate(addresses)}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    mta.send(user('ann'), [user('Nobody'), *addresses[:1050], f'/OU=Beta{user("Gone")}', *addresses[1050:]])
    mta.wait_idle()
    row = mta.run('--brief', 'track', '--to', 'OU=Beta')[1]
    assert 'Gone' in row and 'not delivered' in row


def test_a_row_shows_the_recipient_that_was_searched_for(mta):
    def row(*options):
        return mta.run('--brief', 'track', *options)[1]

    user = mta.place.user
    mta.ctl('add', 'list', 'team', 'members=ann', '--address', user('Team'))
    mta.send(user('ann'), [user('Zimmer'), user('bob'), user('Team')])
    mta.wait_idle()
    assert 'bob' in row('--to', 'bob') and 'not delivered' not in row('--to', 'bob')
    assert 'Team' in row('--to', 'team') and '1 delivered' in row('--to', 'team')
    for terms in 'from:ann', 'ann':
        shown = row('--filter', terms)
        assert 'Zimmer +2' in shown and '1 member failed' in shown, terms


def test_pending_finds_a_message_with_any_queued_recipient(world):
    mta, paris = world.pair()
    ann, bob, far = mta.place.user('ann'), mta.place.user('bob'), paris.place.user('bob')
    mta.send(ann, [ann, far])
    mta.wait_idle()
    paris.stop()
    mta.ctl('add', 'contact', 'far', far)
    mta.ctl('add', 'list', 'team', 'members=ann,far', '--address', mta.place.user('Team'))
    mta.ctl('set', 'bob', 'deputy=far')
    pending = [mta.send(ann, to) for to in ([far], [ann, far], [far, ann], [bob], [mta.place.user('Team')])]
    mta.ctl('set', 'bob', 'deliver-to-both=true')
    pending.append(mta.send(ann, [bob]))
    mta.send(ann, [ann])
    mta.wait_messages('ann', 5)
    mta.wait_messages('bob', 1)
    assert tracked(mta, '--filter', 'outcome:pending') == pending


def test_the_default_period_is_mentioned_only_if_it_applies(mta):
    assert '24 hours' in str(mta.run('--brief', 'track', '--to', 'nobody'))
    assert '24 hours' not in str(mta.run('--brief', 'track', '--subject', 'nothing'))
