# SPDX-License-Identifier: Apache-2.0
"""User agents together with the rest of a site: lists, deputies, quotas, receipts, and what operators do."""
import hashlib
import time

import pytest

from conformance.test_receipts import Notification, asking
from harness import p3client as p3, p7client as p7
from harness.api import Api
from harness.apdu import extension, orname, utc
from harness.ber import integer, tlv
from harness.mta import wait_for
from harness.office import ADMITTED, Terminals, failure, refusal, text_of
from harness.received import address
from harness.rose import Aborted, Failed
from harness.site import free_port
from releases.test_upgrade import over, upgraded  # noqa: F401

REDIRECTION_HISTORY, DL_HISTORY = 25, 26
NO_PERMISSION = (1, 29)
LAST_NUMBER = 2 ** 31 - 1
NUMBERS_USED_UP = 20752  # an event


def team(office, **more):
    return {f'{office.here.base}/cn=Distribution Lists/cn=team':
            {'addresses': [office.user('team')], 'members': ['bob', 'cy', office.peer.user('tess')], **more}}


def is_aborted(client):
    with pytest.raises(Aborted):
        client.receive()
    return True


def test_a_list_reaches_terminals_stores_and_neighbours(office):
    office.start(team(office))
    sent = office.p3('ann').submit([office.user('team')], p3.DISCLOSE)
    bob, cy = office.p3('bob'), office.p7('cy', p7.ASK_CONFIGURATION)
    assert [got.identifier for got in office.transferred()] == [sent.identifier]
    for client, got in (bob, bob.take()), (cy, p3.Message(cy.fetch(1, *p7.ATTRIBUTES)[p7.ENVELOPE])):
        assert (got.identifier, got.recipient) == (sent.identifier, client.address)
        [expansion] = got.extensions[DL_HISTORY].members
        assert address(expansion.child(0x60)) == office.user('team')
        assert b'tess' not in b''.join(client.heard), 'the members of a list are not disclosed'


def test_a_closed_list_is_closed_to_terminals(office):
    """Also to one that claims that its message has come through somebody who may send."""
    office.start(team(office, **{'accept-from': ['bob']}))
    ann, to = office.p3('ann'), office.user('team')
    claim = tlv(0xa2, extension(DL_HISTORY, tlv(0x30, tlv(0x30, orname(office.user('bob')), utc()))))
    for more in b'', claim:
        ann.submit([to], more)
        assert office.transferred() == []
        assert ann.take().outcomes == {to: NO_PERMISSION}
    assert office.p7('bob').submit([to]).identifier == office.p3('cy').take().identifier


def test_a_deputy_sees_for_whom_it_was_meant(office):
    office.start({office.mailbox('bob'): {'deputy': 'cy', 'deliver-to-both': True}})
    office.p3('ann').submit([office.user('bob')])
    office.wait_entries('cy', 1)
    store = office.p7('cy', p7.ASK_CONFIGURATION)
    assert address(store.fetch(1, *p7.ATTRIBUTES)[p7.INTENDED]) == office.user('bob')
    copy, own = office.p3('cy').take(), office.p3('bob').take()
    assert (copy.recipient, copy.intended) == (office.user('cy'), office.user('bob'))
    assert REDIRECTION_HISTORY in copy.extensions
    assert (own.recipient, own.intended) == (office.user('bob'), None)


def test_deleting_and_taking_make_room_in_a_full_mailbox(office):
    office.start({office.mailbox('bob'): {'quota': 2, 'deputy': 'cy', 'deputy-when': ['full']}})
    office.fill('bob', 3)
    office.wait_entries('cy', 1)
    store = office.p7('bob')
    store.delete(1)
    office.fill('bob', 2)
    assert store.numbers() == [2, 3]
    office.p3('bob').take()
    office.wait_entries('bob', 1)
    office.fill('bob', 2)
    assert store.numbers() == [3, 4]
    office.wait_entries('cy', 3)


def test_the_size_limit_holds_for_submissions(office):
    ann = office.start({office.here.server: {'message-size-limit': 10}}).p3('ann')
    assert failure(ann.submit, [ann.address], content=text_of(200_000)).code == p3.CONTROL_VIOLATED
    assert ann.submit([ann.address]).identifier == ann.take().identifier


def test_fetching_and_deleting_send_the_notifications_of_the_mailbox(office):
    office.start({office.mailbox('bob'): {'receipts': 'on-reading', 'non-receipts': True}})
    ann, bob = office.p7('ann'), office.p7('bob')
    for _ in range(2):
        office.arrive('bob', content=asking(bob.address))
    bob.list(p7.SUBJECT)
    for _ in range(2):
        bob.fetch(1, p7.CONTENT)
    bob.delete(1, 2)
    wait_for(lambda: len(office.peer.received) >= 2, 'two notifications')
    assert sorted(bool(Notification(got).receipt) for got in office.transferred()) == [False, True]

    ann.submit([bob.address], content=asking(bob.address))
    bob.fetch(3, p7.CONTENT)
    office.wait_entries('ann', 1)
    assert ann.fetch(1, p7.IPM_ENTRY_TYPE)[p7.IPM_ENTRY_TYPE].number() == 1, 'a receipt'


def test_a_blind_copy_stays_unseen(office):
    office.start().mta.send(office.user('ann'), [office.user('bob')], 'Hello', 'x',
                            '--bcc', office.peer.user('Hidden'))
    store = office.p7('bob', p7.ASK_CONFIGURATION)
    assert store.fetch(1, *p7.ATTRIBUTES)[p7.SUBJECT].value == b'Hello'
    terminal = office.p3('bob')
    terminal.take()
    assert b'Hidden' not in b''.join(store.heard + terminal.heard)


def test_a_submission_is_tracked_and_archived(office):
    office.start({office.here.server: {'archive': True}})
    sent = office.p3('ann').submit([office.user('bob')])
    [entry] = office.mta.entries('bob')
    office.p3('bob').take()
    office.wait_entries('bob', 0)
    assert sent.local_id in entry['mts-id']
    assert {'submitted', 'delivered'} <= {step['action'] for step in office.mta.ctl('track', entry['mts-id'])}
    archived = [(row['direction'], row['mts-id']) for row in Api(office.mta).get('/v1/archive')['items']]
    assert sorted(archived) == [('received', entry['mts-id']), ('sent', entry['mts-id'])]


def test_a_renamed_mailbox_keeps_all_that_its_user_knows(office):
    office.start().fill('bob', 3)
    bob = office.p7('bob')
    bob.delete(1, 3)
    bob.fetch(2, p7.CONTENT)
    bob.register_ms(p7.tagged(2, tlv(0x31, p7.STATUS)))
    bob.change_credentials('secret', 'his own password')
    later = bob.submit([office.user('ann')], utc(time.time() + 3600, 0x80))
    office.arrive('bob')
    office.mta.ctl('rename', 'bob', 'robert')
    assert is_aborted(bob)
    office.arrive('bob')
    bob = office.p7('bob', password='his own password')
    assert [(entry.number, entry[p7.STATUS].number()) for entry in bob.list()] == [
        (2, p7.PROCESSED), (4, p7.NEW), (5, p7.NEW)]

    Api(office.mta).call('PUT', f'/v1/objects{office.mailbox("bob")}',
                         {'addresses': [office.user('new')], **ADMITTED})
    namesake = office.p7('new')
    assert namesake.numbers() == [] and failure(namesake.cancel, later).code == p3.IDENTIFIER_INVALID
    bob.cancel(later)


def test_a_new_mailbox_inherits_nothing_from_a_removed_one(office):
    office.start().arrive('bob')
    bob, api, path = office.p7('bob'), Api(office.mta), f'/v1/objects{office.mailbox("bob")}'
    bob.delete(1)
    bob.register(tlv(0xa1, integer(1)))
    bob.change_credentials('secret', 'his own password')
    api.call('DELETE', path)
    assert is_aborted(bob)
    api.call('PUT', path, {'addresses': [office.user('bob')], **ADMITTED})
    sent = office.arrive('bob')
    assert office.p7('bob').numbers() == [2] and office.p3('bob').take().identifier == sent.identifier


def test_withdrawn_access_ends_associations(office):
    office.start()
    terminal, store, bob, cy = office.p3('ann'), office.p7('ann'), office.p7('bob'), office.p3('cy')
    office.change(office.mailbox('ann'), {'access': 'p7'})
    office.change(office.mailbox('bob'), {'enabled': False})
    assert is_aborted(terminal) and is_aborted(bob)
    assert store.submit([cy.address]).identifier == cy.take().identifier


def test_draining_and_stopping_abort_idle_users(office):
    ann = office.start().p3('ann')
    assert office.mta.ctl('node', 'drain')['state'] == 'drained' and is_aborted(ann)
    assert (refusal(office.p3, 'ann').error, refusal(office.p7, 'ann').error) == (p3.BUSY, p7.BUSY)
    office.mta.ctl('node', 'resume')
    ann = office.p7('ann')
    office.mta.stop()
    assert is_aborted(ann)


def test_the_last_sequence_number_is_not_followed_by_the_first(office):
    office.start().arrive('bob')
    office.p7('bob').delete(1)
    with office.stopped_store() as store:
        assert store.execute('UPDATE ms_counters SET last_number = ?', [LAST_NUMBER - 1]).rowcount == 1
    office.mta.start()
    office.fill('bob', 2)
    bob = office.p7('bob')
    assert bob.numbers() == [LAST_NUMBER]
    assert 'bob' in office.mta.wait_event(NUMBERS_USED_UP)[0]['text']
    bob.delete(LAST_NUMBER)
    assert bob.numbers() == [] and len(office.mta.entries('bob')) == 1


def wait_served(store):
    """A database gets its new tables a moment after the start, and until then P7 is busy."""
    def answers():
        try:
            return store.summarize()
        except Failed as error:
            assert (error.code, p7.number_in(error.parameter, 0)) == (p7.SERVICE_ERROR, 0)
    wait_for(answers, 'the store serves P7')


@over()
@pytest.mark.unrecorded('the exchanges of other tests')
def test_what_an_earlier_release_has_delivered_is_served(upgraded):  # noqa: F811
    mta, was = upgraded
    api, here = Api(mta), mta.place
    with Terminals(here, here.address, free_port(here.address)) as terminals:
        api.call('PUT', f'/v1/objects{here.server}/cn=Users',
                 {'local-addresses': [here.address], 'port': terminals.port, 'serves': 'users'})
        for mailbox, entries in was['mailboxes'].items():
            api.call('PATCH', f'/v1/objects{mailbox}', ADMITTED)
            user = mailbox.rpartition('=')[2]
            wait_served(store := terminals.p7(user))
            listed = store.list(p7.ENTRY_TYPE, where=p7.IS_NEW)
            for old, entry in zip(entries, listed, strict=True):
                assert ('message', 'report')[entry[p7.ENTRY_TYPE].number()] == old['kind']
                if old['kind'] == 'message':
                    got = store.fetch(entry.number, p7.CONTENT, p7.THIS_RECIPIENT)
                    assert address(got[p7.THIS_RECIPIENT]) == here.user(user)
                    assert hashlib.sha256(got[p7.CONTENT].octets()).hexdigest() == old['sha256']
            terminal = terminals.p3(user)
            assert sorted(type(terminal.take()).__name__.lower() for _ in entries) == sorted(
                old['kind'] for old in entries)
