# SPDX-License-Identifier: Apache-2.0
"""What P3 leaves behind for operators and originators."""
from harness.apdu import utc
from harness.api import Api
from harness.mta import wait_for


def story(office, sent):
    wanted, api = {'mts-id': sent.local_id}, Api(office.mta)
    [message] = api.get('/v1/track/search', **wanted)['items']
    return ([step['text'] for step in api.get('/v1/track', **wanted)],
            [recipient.get('step', recipient['outcome']) for recipient in message['recipients']])


def test_tracking_tells_of_user_agents_in_words(office):
    ann, bob = office.start().p3('ann'), office.p3('bob')
    sent, cancelled = ann.submit([bob.address]), office.p7('ann').submit([bob.address], utc(2e9, 0x80))
    ann.cancel(cancelled)
    bob.take()
    office.wait_entries('bob', 0)
    steps, outcomes = story(office, sent)
    assert steps[0].startswith('Submitted by ann over P3, ') and outcomes == ['delivered']
    assert steps[1:] == ['Delivered to mailbox “bob”', 'Delivered over P3 to the user agent of mailbox “bob”']
    steps, outcomes = story(office, cancelled)
    assert steps[0].startswith('Submitted by ann over P7, ') and outcomes == ['cancelled']
    assert steps[1:] == ['Deferred delivery cancelled by ann over P3']


def test_a_delivery_counts_as_reading(office):
    office.start({office.mailbox('bob'): {'receipts': 'on-reading', 'non-receipts': True}})
    office.mta.send(office.user('ann'), [office.user('bob')], 'Hello', 'x', '--receipt')
    got = office.p3('bob').take()
    assert office.p3('ann').take().originator == got.recipient
    [message] = Api(office.mta).get('/v1/track', originator='ann')['messages']
    notified = wait_for(lambda: [step['detail']['kind'] for step in office.mta.ctl('track', message['mts-id'])
                                 if step['action'] == 'notified'], 'the notification is tracked')
    assert notified == ['receipt']


def test_a_damaged_entry_stays_and_lets_the_others_pass(office):
    office.start().arrive('bob')
    whole = office.arrive('bob')
    with office.stopped_store() as store:
        store.execute("UPDATE objects SET envelope = x'a000' WHERE id = (SELECT MIN(id) FROM objects)")
    office.mta.start()
    assert office.p3('bob').take().identifier == whole.identifier
    assert 'damaged' in str(office.mta.wait_event(20735))
    office.wait_entries('bob', 1)
