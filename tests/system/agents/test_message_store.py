# SPDX-License-Identifier: Apache-2.0
"""The message store with unusual contents, results of many portions, and damage."""
import contextlib
import sqlite3

import pytest

from conformance.test_p7 import about, encoded
from harness import p7client as p7
from harness.apdu import orname, utc
from harness.ber import ia5, integer, oid, printable, tlv
from harness.mta import wait_for
from harness.office import failure
from harness.p7client import IS_NEW, SUBJECT, equal, heading, problems
from harness.rose import MISTYPED_ARGUMENT
from harness.tester import ipm
from agents.test_access_load import wait_sending

DELETED = 20750  # an event
SYNOPSIS, PARTS_SUMMARY = oid('2.6.1.6.1'), oid('2.6.1.6.2')


def body(number):
    return oid(f'2.6.1.8.{number}')


def notification(number):
    return oid(f'2.6.1.9.{number}')


def has_values(client, number, expected):
    assert encoded(client.fetch(number, *expected)) == {kind: v for kind, v in expected.items() if v}


def implicit(tag, primitive):
    return bytes([tag]) + primitive[1:]


@pytest.mark.unrecorded('tshark lacks many of these types; asn1ct reads them in test_access_oracle.py')
def test_bodies_and_notifications_have_their_attributes(office):
    bob = office.start().p7('bob')
    me = orname(bob.address)
    text, general_text = tlv(0x31) + ia5('one'), oid('2.6.1.4.11')
    sets = oid('2.6.1.11.11') + tlv(0xa0, tlv(0x31, integer(6)))
    parts = [tlv(0xa0, text), tlv(0x8e, b'\0\1'),
             tlv(0xaf, tlv(0xa0, sets), tlv(0x28, general_text, tlv(0xa0, tlv(0x1b, b'three'))))]
    office.arrive('bob', content=ipm(*parts))
    types = [implicit(0x80, oid(f'2.6.1.4.{n}')) for n in (0, 9, 11)]
    has_values(bob, 1, {
        body(0): tlv(0x30, *parts), body(1): tlv(0x30, text), body(13): tlv(0x31), body(20): ia5('one'),
        body(10): tlv(0x04, b'\0\1'), body(12): general_text, body(3): None, notification(0): None,
        SYNOPSIS: tlv(0x30, tlv(0xa1, types[0], tlv(0xa1, oid('2.6.1.11.0'), tlv(0xa0, tlv(0x31))),
                                integer(5, 0x82)),
                      tlv(0xa1, types[1], integer(4, 0x82)),
                      tlv(0xa1, types[2], tlv(0xa1, sets), integer(7, 0x82)))})
    assert bob.list(PARTS_SUMMARY)[0].values[PARTS_SUMMARY][1].encoded() == tlv(
        0x30, types[1], integer(1, 0x83), integer(4, 0x84), tlv(0x85, b'\xff'))
    assert problems(failure(bob.list, body(0))) == (p7.ATTRIBUTE_ERROR, [(4, body(0))])

    subject, returned = tlv(0x6b, printable('ipm-1')), ipm()[2:]
    office.arrive('bob', content=tlv(0xa1, subject, tlv(0xa1, me), tlv(0xa0, tlv(0xa1, utc(2e9, 0x80)))))
    office.arrive('bob', content=tlv(0xa1, subject, tlv(0xa0, tlv(
        0xa0, integer(0, 0x80), integer(1, 0x81), tlv(0xa3, returned)))))
    has_values(bob, 2, {p7.IPM_ENTRY_TYPE: integer(1, 0x0a), notification(0): subject, p7.THIS_IPM: None,
                        notification(1): tlv(0x31, me), notification(8): utc(2e9),
                        notification(9): integer(0, 0x0a), notification(4): None, notification(7): None})
    has_values(bob, 3, {p7.IPM_ENTRY_TYPE: integer(2, 0x0a), notification(4): integer(0, 0x0a),
                        notification(5): integer(1, 0x0a), notification(7): tlv(0x30, returned),
                        notification(8): None, body(0): None})
    assert bob.numbers(where=equal(notification(0), subject)) == [2, 3]
    assert bob.numbers(where=p7.present(notification(7))) == [3]


def test_extensions_of_the_heading_are_attributes(office):
    bob = office.start().p7('bob')
    me, wide = orname(bob.address), tlv(0x31, tlv(0x1e, 'Größe  Ω'.encode('utf-16-be')))
    with_precedence = tlv(0x31, tlv(0xa0, me), tlv(0xa3, tlv(0x30, oid('2.6.1.20.1'), integer(57))))
    office.arrive('bob', content=ipm(heading=[tlv(0xa2, with_precedence), tlv(
        0xaf, tlv(0x30, oid('2.6.1.5.0')), tlv(0x30, oid('2.6.1.5.8'), wide),
        tlv(0x30, oid('2.6.1.5.1'), tlv(0x31, printable('de'), printable('el'))),
        tlv(0x30, oid('2.6.1.5.5'), tlv(0x18, b'20261218170000Z')))]))
    has_values(bob, 1, {
        heading(17): tlv(0x05), heading(18): printable('de') + printable('el'), heading(30): wide,
        heading(37): integer(57)})
    for where, selected in (
            (equal(heading(30), tlv(0x31, tlv(0x1c, ' GRÖSSE ω'.encode('utf-32-be')))), [1]),
            (equal(heading(18), printable('EL')), [1]), (equal(heading(11), tlv(0x31, tlv(0xa0, me))), [1]),
            (p7.at_most(heading(27), tlv(0x18, b'20261218180000+0100')), [1]),
            (p7.at_most(heading(27), tlv(0x18, b'20261218165959Z')), [])):
        assert bob.numbers(where=where) == selected, where.hex()


@pytest.mark.unrecorded('malformed contents')
def test_a_bad_entry_does_not_close_the_mailbox(office):
    office.start()
    for content in about(b'Damaged'), about(b'Cut')[:12], about(b'Good'):
        office.arrive('bob', content=content)
    with office.stopped_store() as store:
        store.execute("UPDATE objects SET envelope = x'ff' WHERE id = (SELECT MIN(id) FROM objects)")
    office.mta.start()
    bob = office.p7('bob')
    assert [encoded(entry) for entry in bob.list(SUBJECT)] == [{}, {}, {SUBJECT: tlv(0x14, b'Good')}]
    error = failure(bob.fetch, 1, p7.CONTENT)
    assert (error.code, p7.number_in(error.parameter, 0)) == (p7.SERVICE_ERROR, 1)
    assert bob.fetch(2, p7.CONTENT)[p7.CONTENT].octets() == about(b'Cut')[:12]
    bob.delete(where=p7.negated(p7.present(SUBJECT)))
    assert bob.numbers() == [1, 3]
    bob.delete(1)
    assert bob.numbers() == [3]


@pytest.mark.unrecorded('too much of it')
def test_operations_go_on_over_many_portions(office):
    office.start().flood('bob', 1200)
    bob = office.p7('bob')
    entries, following = bob.page(p7.ENVELOPE, heading(0), p7.ORIGINATOR, where=IS_NEW, limit=1100)
    assert b'\x31\x80\xa1\x80\x30\x80' in b''.join(bob.heard), 'it is long enough to be streamed'
    assert ([entry.number for entry in entries], following) == (list(range(1, 1101)), 1101)
    assert bob.summarize(where=IS_NEW)[:2] == (100, (1101, 1200))
    assert bob.summarize(p7.THIS_RECIPIENT, limit=512)[:3] == (512, (1, 512), 513)
    assert bob.search(p7.CONTENT).further == list(range(2, 1201))
    assert problems(failure(bob.delete, *range(600, 1202))) == (
        p7.SEQUENCE_NUMBER_ERROR, [(0, integer(1201))])
    bob.delete(*range(1199, 3, -1), 2, 2)
    assert bob.numbers() == [1, 3, 1200]
    assert office.mta.wait_event(DELETED)[0]['text'].endswith('2, 4-258')


@pytest.mark.unrecorded('too much of it')
@pytest.mark.needs('minutes')
def test_a_broken_fetch_leaves_the_entry_new_and_nothing_pinned(office):
    def stalled_fetch():
        client = office.p7('bob')
        client.invoke(p7.RETRIEVAL, p7.FETCH, p7.fetching(1, p7.CONTENT))
        client.invoke(p7.RETRIEVAL, p7.LIST, tlv(0x31, p7.selector()))
        wait_sending(client)
        return client

    def pins():
        with contextlib.closing(sqlite3.connect(f'file:{office.mta.store}/store.db?mode=ro', uri=True)) as db:
            return db.execute("SELECT id FROM deliveries WHERE mailbox = '(pinned)'").fetchall()
    office.start().p3('ann').submit([office.user('bob')], content=bytes(20_000_000), content_type=0)
    client = stalled_fetch()
    assert len(pins()) == 1
    client.close()
    wait_for(lambda: not pins(), 'the pin is removed')
    assert office.p7('bob').summarize(where=IS_NEW).count == 1
    stalled_fetch()
    office.mta.restart()
    assert office.p7('bob').summarize(where=IS_NEW).count == 1


@pytest.mark.unrecorded('it is wrong on purpose')
def test_a_selector_that_is_not_understood_deletes_nothing(office):
    office.start().fill('bob', 3)
    bob, tagged, two = office.p7('bob'), p7.tagged, integer(2)
    for member in (tagged(1, tagged(0, tlv(0x30, two, two))),  # The ends lack their tags,
                   tagged(1, tagged(1, tlv(0x30, utc(1e9), utc(1e9)))),
                   tagged(1, tagged(0, tlv(0x30, tagged(1, two), tagged(0, two)))),  # or are out of order.
                   tagged(5, equal(p7.SEQUENCE_NUMBER, two)), two):
        argument = tlv(0x31, tagged(1, tlv(0x31, member)))
        assert failure(bob.call, p7.RETRIEVAL, p7.DELETE, argument).code == MISTYPED_ARGUMENT
    bob.delete(numbers=(2, 2))
    assert bob.numbers() == [1, 3]
