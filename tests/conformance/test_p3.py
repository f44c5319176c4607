# SPDX-License-Identifier: Apache-2.0
"""Submission, delivery and administration over P3 (X.411 8)."""
import time

import pytest
from harness import p3client as p3, p7client as p7
from harness.apdu import FOR_DELIVERY, P2, P22, To, extension, oraddress, orname, utc
from harness.ber import bits, ia5, integer, oid, printable, tlv
from harness.office import failure, text_of
from harness.received import DELIVERED, flags
from harness.rose import REJECT

element = pytest.mark.element
UNKNOWN, TOO_LONG = (1, 0), (1, 7)
LATEST_DELIVERY, PROOF_OF_SUBMISSION_REQUEST, FORWARDING_REQUEST = 5, 21, 36
LIFT = tlv(0x80, b'\0')  # restrict FALSE
HOUR = 3600


def extensions(*fields):
    return tlv(0xa2, *fields)


def deferred(seconds):
    return utc(time.time() + seconds, 0x80)


# ---- submission ---------------------------------------------------------------------------------

@element('Message submission', 'Submission through the store')
def test_a_submission_is_transferred_as_it_was_given(office):
    office.start()
    tess, tom, began = office.peer.user('tess'), office.peer.user('tom'), int(time.time())
    given = [printable('ORDER-1', 0x4a), p3.URGENT, tlv(0x65, bits('001', 0x80))]
    for ann in office.p3('ann'), office.p7('ann'):
        for content, kind in (text_of(10), P2), (text_of(100_000), P22):
            sent = ann.submit([tess, To(tom, indicators=p3.ANY_REPORT)], *given, p3.DISCLOSE,
                              content=content, content_type=kind)
            assert began <= sent.time <= time.time() and sent.result.child(0x4a).value == b'ORDER-1'
            [got] = office.transferred()
            assert (got.identifier, got.originator, got.content) == (sent.identifier, ann.address, content)
            assert {*given, integer(kind, 0x46)} <= {member.encoded() for member in got.envelope.members}
            assert flags(got.envelope.child(0x48)) == '10000000'
            assert [(r.address, r.number, r.indicators[:5]) for r in got.recipients] == [
                (tess, 1, '10101'), (tom, 2, '11010')]
            assert [(step.prmd, step.arrival) for step in got.trace] == [('LONDON', sent.time)]
        ann.release()


@element('Message submission')
def test_wrong_submissions_get_their_errors(office):
    alias = office.user('alias')
    office.start({office.mailbox('ann'): {'addresses': [office.user('ann'), alias]}})
    ann, bob, nobody = office.p3('ann'), office.user('bob'), office.user('nobody')
    for other in bob, nobody, office.peer.user('ann'):
        assert failure(ann.submit, [bob], originator=other).code == p3.ORIGINATOR_INVALID
        assert failure(ann.probe, [bob], originator=other).code == p3.ORIGINATOR_INVALID
    bad = [tlv(0x60, tlv(0x30, printable('No country', 0x83))), p3.directory_name('Bob')]
    error = failure(ann.submit, [bad[0], bob, bad[1]])
    assert (error.code, error.parameter.value) == (p3.RECIPIENT_IMPROPERLY_SPECIFIED, b''.join(bad))
    too_soon = extensions(extension(LATEST_DELIVERY, utc(time.time() + HOUR), FOR_DELIVERY))
    assert failure(ann.submit, [bob], deferred(2 * HOUR), too_soon).code == p3.INCONSISTENT_REQUEST
    assert (office.mta.entries('bob'), office.mta.queue()) == ([], [])

    sent, report = ann.submit([nobody], originator=alias), ann.take()
    assert (report.subject, report.outcomes) == (sent.identifier, {nobody: UNKNOWN})


@element('Message submission', 'Proof of submission', 'Forwarding request')
@pytest.mark.unrecorded('tshark knows no private extensions')
def test_extensions_are_passed_on_unless_critical_for_submission(office):
    office.start()
    ann, tess = office.p7('ann'), office.peer.user('tess')
    critical = extension('1.2.3', ia5('?'), p3.FOR_SUBMISSION)
    for field in (critical, extension(200, ia5('?'), p3.FOR_SUBMISSION),
                  extension(FORWARDING_REQUEST, integer(1)),
                  extension(PROOF_OF_SUBMISSION_REQUEST, integer(1, 0x0a), p3.FOR_SUBMISSION)):
        assert failure(ann.submit, [tess], extensions(field)).code == p3.UNSUPPORTED_CRITICAL_FUNCTION
    assert failure(ann.submit, [To(tess, [extensions(critical)])]).code == p3.UNSUPPORTED_CRITICAL_FUNCTION
    general, personal = extension('1.2.3', b'\x16\x81\x03odd'), extension('1.2.4', ia5('!'), FOR_DELIVERY)
    ann.submit([To(tess, [extensions(personal)])], extensions(general))
    [got] = office.transferred()
    assert general in got.envelope.child(0xa3).value
    assert got.recipients[0].fields.child(0xa3).value == personal


@element('Message submission')
def test_a_repetition_after_a_crash_is_one_message(office):
    office.start()
    ann, to = office.p3('ann'), [office.user('bob')]
    ann.invoke(p3.SUBMISSION, p3.MESSAGE_SUBMISSION, ann.submission(to))  # its result is never read
    [stored] = office.mta.wait_messages('bob', 1)
    office.mta.kill()
    office.mta.start()
    ann = office.p3('ann')
    repeated = ann.submit(to)
    assert repeated.local_id in stored['mts-id'] and len(office.mta.entries('bob')) == 1

    # A user who has had the result, or has unbound in order, means a new message.
    second = ann.submit(to)
    ann.release()
    third = office.p3('ann').submit(to)
    assert len({repeated.local_id, second.local_id, third.local_id}) == len(office.mta.entries('bob')) == 3


@element('Message submission', 'Message delivery', 'Stored message fetching')
@pytest.mark.unrecorded('tshark wants every content to be BER')
def test_any_content_passes_and_blocks_no_mailbox(office):
    ann, private = office.start().p3('ann'), oid('1.2.3.4')
    contents = [(0, b'x'), (0, b''), (P22, b''), (P22, b'x'), (P22, text_of(100)[:-9]),
                (P2, b'\xa0\x80' * 5000),
                (35, b'UNB+'), (private, b'y')]
    for kind, content in contents:
        ann.submit([office.user('bob')], content=content, content_type=kind)
    store = office.p7('bob', p7.ASK_CONFIGURATION)
    entries = [store.fetch(entry.number, *p7.ATTRIBUTES) for entry in store.list(p7.SUBJECT)]
    assert entries[-1][p7.CONTENT_TYPE].encoded() == private
    terminal = office.p3('bob')
    for entry, (_, content) in zip(entries, contents, strict=True):
        assert entry[p7.CONTENT].octets() == terminal.take().content == content


@element('Probe submission', 'Report delivery')
def test_a_probe_is_answered_by_reports(office):
    office.start({office.mailbox('cy'): {'message-size-limit': 1}})
    ann, bob, cy, tess = office.p3('ann'), office.user('bob'), office.user('cy'), office.peer.user('tess')
    sent = ann.probe([bob, cy, tess], size=5000)
    [probe] = office.transferred()
    assert (probe.identifier, probe.responsible) == (sent.identifier, [tess])
    assert probe.envelope.child(0x80).number() == 5000
    office.peer.report(probe)
    outcomes = {}
    while len(outcomes) < 3:
        report = ann.take()
        assert report.subject == sent.identifier
        outcomes |= report.outcomes
    assert outcomes == {bob: DELIVERED, cy: TOO_LONG, tess: DELIVERED} and not office.mta.entries('bob')


@element('Deferred delivery cancellation')
def test_only_its_sender_cancels_a_deferred_message(office):
    office.start()
    ann, bob, to = office.p3('ann'), office.p7('bob'), [office.user('cy'), office.peer.user('tess')]
    first, second = ann.submit(to, deferred(HOUR)), ann.submit(to, deferred(2 * HOUR))
    assert failure(bob.cancel, first).code == p3.IDENTIFIER_INVALID
    ann.cancel(first)
    assert failure(ann.cancel, first).code == p3.IDENTIFIER_INVALID
    [item] = office.mta.queue()
    office.mta.ctl('queue', 'release', '--now', item['item'])
    assert [got.identifier for got in office.transferred()] == [second.identifier]
    assert failure(ann.cancel, second).code == p3.CANCELLATION_REJECTED
    assert failure(bob.cancel, second).code == p3.IDENTIFIER_INVALID
    assert (len(office.mta.entries('cy')), office.mta.entries('ann')) == (1, [])

    # What is submitted again after it was cancelled is no repetition.
    ann.cancel(ann.submit(to, tomorrow := deferred(24 * HOUR)))
    assert office.p3('ann').submit(to, tomorrow).local_id in office.mta.queue()[0]['mts-id']


# ---- delivery -----------------------------------------------------------------------------------

@element('Message delivery')
def test_a_delivery_is_deleted_only_after_its_result(office):
    office.start()
    bob, began = office.p3('bob'), int(time.time())
    sent = office.arrive('bob', p3.URGENT, printable('ORDER-1', 0x4a), content=text_of(100_000),
                         when=began - 60)
    _, got = bob.offered()
    assert (got.identifier, got.content, got.content_type) == (sent.identifier, sent.content, P22)
    assert (got.originator, got.recipient, got.intended) == (sent.originator, bob.address, None)
    assert (got.priority, got.content_id, got.submission_time) == (2, 'ORDER-1', began - 60)
    assert began <= got.delivery_time <= time.time()
    bob.release()
    assert office.p3('bob').offered()[1].identifier == sent.identifier
    office.mta.kill()
    assert len(office.mta.start().entries('bob')) == 1
    bob = office.p3('bob')
    assert bob.take().identifier == sent.identifier
    bob.release()
    office.wait_entries('bob', 0)


@element('Message delivery')
def test_waiting_mail_is_announced_and_urgent_comes_first(office):
    office.start()
    slow, first, second, urgent = (office.arrive('bob', priority).identifier
                                   for priority in (p3.NON_URGENT, b'', b'', p3.URGENT))
    sender = office.p3('bob', syntaxes=(p3.MTS_BIND, p3.SUBMISSION))
    bob = office.p3('bob')
    assert bob.waiting() == sender.waiting() == [1, 2, 1]
    assert [bob.take().identifier for _ in range(4)] == [urgent, first, second, slow]


@element('Message delivery')
def test_one_of_several_associations_gets_the_mail(office):
    office.start()
    first, sent = office.p3('bob'), [office.arrive('bob').identifier for _ in range(2)]
    assert (first.take().identifier, first.offered()[1].identifier) == tuple(sent)
    second = office.p3('bob')
    second.submit([office.user('ann')])
    assert second.unread == []
    first.close()
    assert second.take().identifier == sent[1]
    office.wait_entries('bob', 0)


@element('Message delivery', 'Hold for delivery')
def test_a_refused_delivery_stays_in_the_mailbox(office):
    office.start()
    bob, sent = office.p3('bob'), office.arrive('bob')
    bob.fail(bob.invoked(), p3.CONTROL_VIOLATED)
    bob.submit([office.user('ann')])
    assert bob.unread == [] and len(office.mta.entries('bob')) == 1
    bob.control(p3.EVERYTHING)
    invoked, again = bob.offered()
    assert again.identifier == sent.identifier

    # What the user agent cannot take does not keep the rest from it.
    bob.fail(invoked, p3.UNSUPPORTED_CRITICAL_FUNCTION)
    assert office.arrive('bob').identifier == bob.take().identifier
    office.arrive('bob')
    bob.answer(bob.invoked(), REJECT, integer(3, 0x81))
    bob.release()
    office.wait_entries('bob', 2)


@element('Delivery control', 'Hold for delivery')
def test_controls_hold_mail_back(office):
    office.start()
    bob = office.p3('bob')
    assert bob.control(p3.ONLY_REPORTS).members == []
    held = {office.arrive('bob', content=text_of(2000)).identifier,
            office.arrive('bob', p3.NON_URGENT).identifier,
            office.arrive('bob', content_type=P2).identifier}
    fitting = office.arrive('bob')
    assert bob.submit([office.user('nobody')]).identifier == bob.take().subject
    assert flags(bob.control(integer(1000, 0x82)).child(0x80))[:2] == '01', 'messages wait'
    waiting = bob.control(p3.EVERYTHING, integer(0, 0x47), tlv(0xa4, integer(P22, 0x46)))
    assert (flags(waiting.child(0x81))[:2], waiting.child(0xa2).value) == ('11', integer(P2, 0x46))
    assert bob.take().identifier == fitting.identifier
    office.wait_entries('bob', 3)
    bob.control(LIFT)
    assert {bob.take().identifier for _ in held} == held

    bob.control(p3.NOTHING)
    bob.release()
    assert office.arrive('bob').identifier == office.p3('bob').take().identifier


@element('Register', 'User/UA capabilities registration')
def test_a_registration_lasts(office):
    office.start()
    bob = office.p3('bob')
    bob.register(tlv(0xa1, integer(1000)), tlv(0xa3, integer(P22, 0x46)), tlv(0x65, bits('001', 0x80)))
    new_name, new_address = orname(office.user('ann')), tlv(0xa0, tlv(0xa0, tlv(0x12, b'1234')))
    redirection = tlv(0xa4, tlv(0x31, tlv(0xa1, oraddress(office.user('ann')))))
    for member in new_name, new_address, redirection:
        assert failure(bob.register, member, tlv(0xa1, integer(1))).code == p3.REGISTER_REJECTED
    office.mta.kill()
    office.mta.start()
    long = office.arrive('bob', content=text_of(2000))
    office.arrive('bob', content_type=P2)
    office.arrive('bob', tlv(0x65, bits('0001', 0x80)))  # facsimile
    fitting, bob = office.arrive('bob'), office.p3('bob')
    assert bob.take().identifier == fitting.identifier
    assert failure(bob.control, integer(5000, 0x82)).code == p3.CONTROL_VIOLATES_REGISTRATION
    bob.register(tlv(0xa1, integer(5000)))
    assert bob.take().identifier == long.identifier
    office.wait_entries('bob', 2)


@element('Report delivery', 'Return of content')
def test_a_report_brings_the_content_back(office):
    office.start()
    ann, tess, content = office.p3('ann'), office.peer.user('tess'), text_of(100_000)
    sent = ann.submit([office.user('nobody'), tess], p3.RETURN_CONTENT, content=content)
    assert ann.take().content == content
    office.peer.report(*office.transferred(), TOO_LONG, content)
    report = ann.take()
    assert (report.subject, report.outcomes, report.content) == (sent.identifier, {tess: TOO_LONG}, content)
    office.wait_entries('ann', 0)


@element('Disclosure of other recipients')
@pytest.mark.unrecorded('tshark knows no private extensions')
def test_users_see_other_recipients_only_if_disclosed(office):
    office.start()
    others = [office.user('cy'), office.peer.user('Hidden')]
    for_cy, for_bob = (extensions(extension('1.2.3', ia5(words))) for words in ('Private', 'For Bob'))
    to = [To(others[0], [for_cy]), To(office.user('bob'), [for_bob]), others[1]]
    for number, indicators, shown in (1, b'', None), (2, p3.DISCLOSE, others):
        office.p3('ann').submit(to, indicators)
        store = office.p7('bob', p7.ASK_CONFIGURATION)
        entry = store.fetch(number, *p7.ATTRIBUTES)
        assert p3.Message(entry[p7.ENVELOPE]).others == shown
        assert (p7.OTHER_RECIPIENTS in entry.values) == bool(shown)
        assert store.summarize(where=p7.equal(p7.OTHER_RECIPIENTS, orname(others[1]))).count == bool(shown)
        terminal = office.p3('bob')
        got = terminal.take()
        terminal.release()
        assert got.others == shown and got.extensions[oid('1.2.3')[2:]].value == b'For Bob'
        heard = b''.join(store.heard + terminal.heard)
        assert b'Private' not in heard and (b'Hidden' in heard) == bool(shown)
