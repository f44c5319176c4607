# SPDX-License-Identifier: Apache-2.0
"""What a bound user agent gets for PDUs that are odd or wrong (X.880 9)."""
import contextlib
import socket

import pytest
from harness import p3client as p3, p7client as p7, rose, vectors
from harness.ber import ia5, integer, tlv
from harness.office import failure
from harness.p1client import AS, GT, PI_ACTIVITY, P1Error, item, pdv
from harness.rose import ERROR, INVOKE, NULL, REJECT, RESULT, invocation

element = pytest.mark.element
pytestmark = pytest.mark.unrecorded('it is wrong on purpose')
EVERYTHING = tlv(0x31, p7.selector())


@contextlib.contextmanager
def at_once(client):
    """What is sent meanwhile arrives in one segment."""
    client.transport.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
    yield
    client.transport.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 0)


@element('Remote operations')
def test_a_wrong_pdu_gets_its_reject(office):
    ann = office.start().p7('ann')
    for octets, identifier, problem in (
            (invocation(70, 99, NULL), 70, rose.UNRECOGNIZED_OPERATION),
            (invocation(71, p7.ALERT, tlv(0x31)), 71, rose.UNRECOGNIZED_OPERATION),
            (invocation(72, p3.CONTROL, tlv(0x31)), 72, rose.UNRECOGNIZED_OPERATION),
            (invocation(73, p7.LIST, b''), 73, rose.MISTYPED_ARGUMENT),
            (invocation(74, p7.FETCH, tlv(0x31, integer(7, 0x82))), 74, rose.MISTYPED_ARGUMENT),
            (tlv(INVOKE, integer(75), integer(1, 0x80), integer(p7.LIST), EVERYTHING), 75,
             rose.UNRECOGNIZED_LINKED_ID),
            (tlv(RESULT, integer(76)), 76, rose.UNEXPECTED_RESULT),
            (tlv(ERROR, integer(77), integer(1), NULL), 77, rose.UNEXPECTED_ERROR),
            (tlv(0xa5, integer(78)), None, rose.UNRECOGNIZED_PDU),
            (tlv(INVOKE, NULL, integer(p7.LIST), EVERYTHING), None, rose.MISTYPED_PDU)):
        ann.send(p7.RETRIEVAL, octets)
        assert ann.receive() == (REJECT, ann.contexts[p7.RETRIEVAL], identifier, problem, None)
        assert ann.summarize().count == 0
    ann.send(p7.RETRIEVAL, tlv(REJECT, integer(79), integer(1, 0x81)))
    assert (ann.summarize().count, ann.unread) == (0, []), 'a reject is never answered'
    terminal = office.p3('ann')
    assert failure(terminal.call, p3.DELIVERY, p7.LIST, EVERYTHING).code == rose.UNRECOGNIZED_OPERATION


@element('Remote operations')
def test_every_operation_rejects_an_argument_of_another_type(office):
    office.start()
    shared = [(p3.SUBMISSION, code) for code in (p3.MESSAGE_SUBMISSION, p3.PROBE_SUBMISSION, p3.CANCEL)]
    shared += [(p3.ADMINISTRATION, p3.REGISTER), (p3.ADMINISTRATION, p3.CHANGE_CREDENTIALS)]
    for client, own in ((office.p3('ann'), [(p3.DELIVERY, p3.CONTROL)]),
                        (office.p7('ann'), [(p7.RETRIEVAL, code) for code in range(p7.SUMMARIZE, p7.ALERT)])):
        for syntax, code in shared + own:
            for argument in ia5('no'), tlv(0x30, client.envelope([office.user('bob')])):
                assert failure(client.call, syntax, code, argument).code == rose.MISTYPED_ARGUMENT, code
        assert failure(client.submit, []).code == p3.INCONSISTENT_REQUEST
    assert office.mta.entries('bob') == []


@element('Remote operations')
def test_any_identifier_and_context_will_do(office):
    ann = office.start().p7('ann')
    for identifier in 0, -1, 2 ** 31, -2 ** 62, 2 ** 70:
        ann.send(p3.SUBMISSION, invocation(identifier, p7.SUMMARIZE, EVERYTHING))
        assert ann.receive()[:4] == (RESULT, ann.contexts[p3.SUBMISSION], identifier, p7.SUMMARIZE)
    ann.segment_size = 1
    ann.submit([ann.address])
    assert ann.numbers() == [1]


@element('Remote operations')
def test_eight_invocations_at_once(office):
    ann = office.start().p3('ann')
    with at_once(ann):
        for identifier in 1, 2, 2, *range(3, 10):
            ann.send(p3.SUBMISSION, invocation(identifier, p3.MESSAGE_SUBMISSION,
                                               ann.submission([office.user('bob')])))
    ann.release()  # the results still come
    assert {pdu.id: pdu.code for pdu in ann.unread if pdu.kind != RESULT} == {
        2: rose.DUPLICATE_INVOCATION, 9: rose.RESOURCE_LIMITATION}
    assert sorted(pdu.id for pdu in ann.unread if pdu.kind == RESULT) == list(range(1, 9))
    assert len({entry['mts-id'] for entry in office.mta.entries('bob')}) == 8


@element('Remote operations', 'Message delivery')
def test_an_unreadable_result_confirms_no_delivery(office):
    office.start().arrive('bob')
    bob = office.p3('bob')
    bob.succeed(bob.invoked(), ia5('thanks'))
    assert bob.receive().code == rose.MISTYPED_RESULT
    bob.release()
    assert len(office.mta.entries('bob')) == 1


@element('Remote operations')
def test_nonsense_ends_the_association(office):
    office.start()
    for tsdus in ([GT + GT + pdv(5, tlv(0xa5))] * 3, [GT + item(AS, item(PI_ACTIVITY, integer(1)))],
                  [GT + GT + pdv(99, invocation(1, p7.LIST, EVERYTHING))]):
        ann = office.p7('ann')
        for tsdu in tsdus:
            ann.transport.send(tsdu)
        with pytest.raises(rose.Aborted):
            ann.receive(lambda pdu: pdu.kind != REJECT)


@element('Filters and ranges')
def test_costly_requests_are_refused(office):
    office.start().arrive('ann')
    ann, deep = office.p7('ann'), [p7.present(p7.STATUS)]
    while len(deep) <= 2000:
        deep.append(p7.negated(deep[-1]))
    assert ann.numbers(where=deep[14]) == ann.numbers(where=p7.any_of(*deep[:1] * 250)) == [1]
    refusals = p7.INVALID_PARAMETERS, p7.SERVICE_ERROR, rose.MISTYPED_ARGUMENT
    for where in deep[18], deep[2000], p7.any_of(*deep[:1] * 300):
        assert failure(ann.list, where=where).code in refusals
    assert failure(ann.list, *map(p7.general, range(1000))).code in refusals
    assert p7.problems(failure(ann.list, where=p7.equal(p7.STATUS, ia5('new')))) == (
        p7.ATTRIBUTE_ERROR, [(0, p7.STATUS)])


@element('Remote operations')
@pytest.mark.needs('minutes')
def test_pdus_that_are_cut_at_each_octet_do_no_harm(office):
    office.start({office.mailbox('ann'): {'addresses': [vectors.ALICE], 'max-associations': 100},
                  office.mailbox('bob'): {'addresses': [vectors.BOB]},
                  office.here.server: {'bind-failures': 0}},
                 debug=False)
    bind, *others = (line.tsdu for line in vectors.read('bad').values() if line.is_from_user)
    for tsdu in bind, *others:
        for size in range(1, len(tsdu)):
            with office.connect(p3.P3Client) as client, contextlib.suppress(ConnectionError):
                if tsdu is not bind:
                    client.open(bind)
                with contextlib.suppress(P1Error, rose.Refused):
                    if tsdu is bind:
                        client.open(tsdu[:size])
                        pytest.fail(f'{size} octets of a bind are accepted')
                    client.transport.send(tsdu[:size])
                    client.release()
                assert all(pdu.kind != RESULT for pdu in client.unread), tsdu[:size].hex()
    assert office.mta.entries('bob') == []
    office.p3('cy').submit([vectors.BOB])
    assert len(office.mta.entries('bob')) == 1
