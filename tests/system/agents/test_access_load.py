# SPDX-License-Identifier: Apache-2.0
"""Large messages, large mailboxes, and user agents that are slow or greedy."""
import contextlib
import os
import select

import pytest

from harness import p3client as p3, p7client as p7
from harness.ber import tlv
from harness.disk import MIB, Disk
from harness.mta import HANGS, wait_for
from harness.office import failure
from harness.p1client import GT, pdv
from harness.rose import RESOURCE_LIMITATION, Aborted, Failed, invocation

pytestmark = [pytest.mark.unrecorded('too much of it'), pytest.mark.needs('minutes')]
bounded = pytest.mark.plain('memory is measured')


def others_are_served(office):
    cy = office.p3('cy')
    assert office.arrive('cy').identifier == cy.take().identifier
    assert cy.submit([cy.address]).identifier == cy.take().identifier
    cy.release()


def wait_sending(client):
    """Until x400d has begun to send what the client does not read."""
    assert client.transport.input or select.select([client.transport.socket], [], [], HANGS)[0]


@bounded
@pytest.mark.parametrize('megabytes, segment_size', [(50, None), (20, 65_500)], ids=['whole', 'in segments'])
def test_a_large_message_passes_in_little_memory(office, megabytes, segment_size):
    ann, content = office.start().p3('ann'), os.urandom(megabytes * 1000) * 1000
    before, ann.segment_size = office.mta.memory_kib(), segment_size
    ann.submit([office.user('bob')], content=content, content_type=0)
    assert office.mta.memory_kib() - before < 32 * 1024
    office.mta.kill()
    assert len(office.mta.start().entries('bob')) == 1
    is_fetched = office.p7('bob').fetch(1, p7.CONTENT)[p7.CONTENT].octets() == content
    is_delivered = office.p3('bob').take().content == content
    assert is_fetched and is_delivered and office.mta.memory_kib() - before < 32 * 1024


def test_what_is_being_sent_ends_whole_though_it_is_deleted(office):
    content = os.urandom(16_000) * 1000
    office.start().p3('ann').submit([office.user('bob')], content=content, content_type=0)
    store, terminal, other = office.p7('bob'), office.p3('bob'), office.p7('bob')
    fetch = store.invoke(p7.RETRIEVAL, p7.FETCH, p7.fetching(1, p7.CONTENT))
    wait_sending(store)
    wait_sending(terminal)
    other.delete(1)
    others_are_served(office)
    assert failure(other.fetch, 1).code == p7.SEQUENCE_NUMBER_ERROR
    is_fetched = p7.Entry(p7.member(store.outcome(fetch).value, 0))[p7.CONTENT].octets() == content
    is_delivered = terminal.take().content == content
    assert is_fetched and is_delivered


@bounded
def test_clients_that_stall_or_never_read_hold_nobody_up(office):
    office.start(debug=False).arrive('bob', content=bytes(MIB), content_type=0)
    before, stalling = office.mta.memory_kib(), office.p3('ann')
    submission = stalling.submission([office.user('bob')], content=bytes(MIB), content_type=0)
    data = GT + GT + pdv(stalling.contexts[p3.SUBMISSION], invocation(1, p3.MESSAGE_SUBMISSION, submission))
    for start in range(0, MIB // 2, 2000):
        stalling.transport.packet(b'\x02\xf0\0' + data[start:start + 2000])
    office.connect(p7.P7Client)  # and it never binds
    for greedy in [office.p7('bob') for _ in range(4)]:
        greedy.transport.socket.setblocking(False)
        with contextlib.suppress(BlockingIOError, ConnectionError):
            for _ in range(5000):
                greedy.invoke(p7.RETRIEVAL, p7.FETCH, p7.fetching(1, p7.CONTENT))
    others_are_served(office)
    assert office.p7('bob').numbers() == [1] and office.mta.memory_kib() - before < 24 * 1024
    office.close()
    others_are_served(office)
    assert len(office.mta.entries('bob')) == 1


def test_mail_flows_while_a_large_mailbox_is_numbered(office, form):
    count = form.pick(5000, 100_000)
    office.start(debug=False)
    office.flood('bob', count)
    bob, other = office.p7('bob'), office.p7('bob')
    first = bob.invoke(p7.RETRIEVAL, p7.LIST, tlv(0x31, p7.selector(numbers=(None, count - 60))))
    others_are_served(office)
    assert other.summarize()[:2] == (count, (1, count))
    listed = [p7.Entry(row).number for row in p7.list_in(bob.outcome(first).value, 1)]
    assert listed == list(range(1, count - 59)) and bob.summarize(where=p7.IS_NEW).count == 60
    assert bob.numbers(where=p7.IS_NEW, limit=50) == list(range(count - 59, count - 9))
    bob.delete()
    assert other.summarize().count == 0


def test_a_client_that_stops_half_way_is_ended_and_a_silent_one_stays(office):
    office.start({office.here.server: {'answer-timeout': 1}})
    silent, stalling = office.p7('ann'), office.p7('ann')
    stalling.transport.packet(b'\x02\xf0\0' + GT + GT + b'\x61\x80')
    deaf, sent = office.p3('bob'), office.arrive('bob')
    for client in stalling, deaf:
        with pytest.raises(Aborted):
            client.receive()
    assert silent.numbers() == [] and office.p3('bob').take().identifier == sent.identifier


@pytest.mark.needs('namespaces')
def test_a_full_disk_rejects_submissions(office):
    with contextlib.closing(Disk(office.world.directory / 'london/store', 'tmpfs', 32 * MIB)) as disk:
        ann = office.start({office.here.server: {'minimum-free-disk': 0}}, prefix=disk.prefix).p7('ann')
        filling = disk.fill()
        large = {'content': bytes(10 * MIB), 'content_type': 0}
        assert failure(ann.submit, [ann.address], **large).code == RESOURCE_LIMITATION
        filling.unlink()

        def is_taken():
            with contextlib.suppress(Failed):
                return ann.submit([ann.address])
        sent = wait_for(is_taken, 'submissions are taken again')
        assert [entry[p7.IDENTIFIER].encoded() for entry in ann.list(p7.IDENTIFIER)] == [sent.identifier]


def test_kills_under_traffic_lose_and_double_nothing(office):
    """Each time eight submissions and a delivery are under way. The sender repeats what had no result."""
    office.start(debug=False)
    unsent, identifiers, taken, kills = [b'%d' % n * 20_000 for n in range(60)], {}, [], 0
    while unsent:
        ann, bob = office.p3('ann'), office.p3('bob')
        invoked = {content: ann.invoke(p3.SUBMISSION, p3.MESSAGE_SUBMISSION,
                                       ann.submission([bob.address], content=content, content_type=0))
                   for content in unsent[:8]}
        for content in unsent[:1 + kills % 7]:
            identifiers[content] = p3.Submitted(ann.outcome(invoked[content]).value).identifier
            unsent.remove(content)
            taken.append(bob.take())
        office.mta.kill()
        office.mta.start()
        kills += 1
    left, bob = office.mta.entries('bob'), office.p3('bob')
    taken += [bob.take() for _ in left]
    assert {(got.content, got.identifier) for got in taken} == set(identifiers.items())
    assert len(taken) <= len(identifiers) + kills
