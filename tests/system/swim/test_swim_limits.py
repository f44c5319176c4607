# SPDX-License-Identifier: Apache-2.0
"""Oversized and damaged input is refused with little memory, and the next message passes."""
import gzip
import itertools
import random
import shlex

import pytest

from harness import amqp, sanitizers
from harness.amhs import outward
from harness.mock_broker import MockBroker
from harness.secured import assign
from harness.swim import BROKER_HOST, FIRST, SOURCE, inward
from swim.exchanges import (FILE_TYPES, TOO_LONG, bounces, check_refused, extended_ats, file_part, is_refused,
                            to_amhs, to_swim, transfer_to_gateway)

MIB = 1 << 20
MEMORY_KIB = 40 * 1024
GZIP = {'swim_compression': 'gzip'}


def check_memory(x):
    assert sanitizers.active or x.gateway.memory_kib() < MEMORY_KIB


def follow_notice(x, notice):
    """Returns the log entries that the command at the end of a notice finds."""
    return x.gateway.traffic(*shlex.split(notice.rsplit('x400swim --log', 1)[1])[:2])


def check_logged_copy(x, notice, side, is_complete):
    """Returns the size of the original according to the log."""
    [entry] = follow_notice(x, notice)
    extraction = x.gateway.inspect('--log-entry', entry['entry'], '--octets', side)
    shown = x.gateway.output('--log-entry', entry['entry']).decode()
    kept = len(extraction.stdout)
    size = kept + entry['missing-bytes']
    if is_complete:
        assert size == kept and not extraction.stderr and 'incomplete' not in notice + shown
    else:
        warning = f'incomplete: only the first {kept} of {size} bytes were kept'
        assert warning in ' '.join(shown.split()) and warning in extraction.stderr.decode()
        assert 'traffic log is incomplete' in notice and 'Ask the sender to send it again' in notice
    return size


@pytest.mark.unrecorded('tshark takes too long for messages of this size')
def test_an_incomplete_copy_in_the_log_is_marked(swim):
    x = swim(max_size=64)
    for size, is_complete in (MIB, True), (2 * MIB, False):
        message = inward(bytes(size), to=('AAAAMHAA', 'AAAAMHAB'))
        notice = x.read_notice(is_refused(x, message, 'max-size, which is 64 KiB')['delivered'])
        assert 'Recipients: AAAAMHAA,AAAAMHAB Priority' in notice
        assert check_logged_copy(x, notice, 'amqp', is_complete) == len(message.encode())

        report = bounces(x, extended_ats(x, outward(''), [file_part(bytes(size))], FILE_TYPES), TOO_LONG)
        assert size < check_logged_copy(x, x.read_notice(report.notice), 'amhs', is_complete) < size + 4096


def test_the_command_in_a_notice_finds_the_message(swim):
    x = swim()
    for message_id, wanted in (('urn:uuid:12-34', 'urn:uuid:12-34'), ('--two words', '--two words'),
                               ("quoted'$(id)`id`!", 'quoted'), ('a\\backslash', 'backslash'),
                               ('Z\u00fcrich\n1', 'rich'), ('x' * 600, 'x' * 128), (None, 'BAAAFTAA')):
        x.publish(inward('TEST', to=(), id=message_id))
        entry = check_refused(x, '')
        notice = x.read_notice(entry.pop('delivered'))
        assert f"x400swim --log --find '{wanted}'" in notice
        assert follow_notice(x, notice) == ([entry] if message_id else x.gateway.traffic())


def test_a_notice_lists_the_first_recipients(swim):
    x = swim()
    entry = is_refused(x, inward('TEST', to=['AAAAMHAA'] * 21, id=None), 'message-id')
    assert 'Recipients: ' + 'AAAAMHAA,' * 20 + '... Priority' in x.read_notice(entry['delivered'])


def test_an_oversized_amqp_message(swim):
    with MockBroker(host=BROKER_HOST) as broker:
        x = swim(broker, max_size=1024)
        broker.put(SOURCE, inward(bytes(48 * MIB)).encode())
        check_refused(x, 'max-size')
        x.nothing_more()
        check_memory(x)


def test_a_compressed_file_that_is_oversized(swim):
    x = swim(max_size=1024)
    assert to_amhs(x, inward(gzip.compress(bytes(MIB)), properties=GZIP)).body == bytes(MIB)
    many_members = gzip.compress(bytes(MIB)) * 900
    for packed in gzip.compress(bytes(MIB + 1)), gzip.compress(bytes(64 * MIB)), many_members:
        assert len(packed) < MIB
        is_refused(x, inward(packed, properties=GZIP), 'max-size')
    for damaged in b'not gzip', gzip.compress(b'weather')[:-5]:
        is_refused(x, inward(damaged, properties=GZIP), 'gzip')
    x.nothing_more()
    check_memory(x)


@pytest.mark.unrecorded('tshark takes too long for a message of this size')
def test_an_oversized_amhs_message(swim):
    x = swim(max_size=1024)
    bounces(x, extended_ats(x, outward(''), [file_part(bytes(48 * MIB))], FILE_TYPES), TOO_LONG,
            'the content size')
    x.nothing_more()
    check_memory(x)


@pytest.mark.needs('minutes')
@pytest.mark.unrecorded('tshark takes too long for messages of this size')
def test_a_file_of_the_largest_max_size_passes(swim):
    file = bytes(64 * MIB)
    with MockBroker(host=BROKER_HOST) as broker:
        x = swim(broker, max_size=len(file) // 1024)
        assign(x.mta, x.here.server, message_size_limit=2 * len(file) // 1024)
        for passed in (to_amhs(x, inward(gzip.compress(file), properties=GZIP)),
                       to_swim(x, extended_ats(x, outward(''), [file_part(file)], FILE_TYPES))):
            assert len(passed.body) == passed.body.count(0) == len(file)
        x.nothing_more()


def test_the_limit_that_the_broker_announces(swim):
    with MockBroker(host=BROKER_HOST, max_message_size=4096) as broker:
        x = swim(broker)
        assert to_swim(x, x.tester.ats(outward('A' * 3000))).body == 'A' * 3000
        bounces(x, x.tester.ats(outward('A' * 4096)), TOO_LONG)
        assert broker.transfers[FIRST] == 1
        x.nothing_more()


def test_a_notice_fits_into_the_size_limit_of_the_mta(swim):
    x, message = swim(), inward(bytes(MIB), to=())
    assign(x.mta, x.here.server, message_size_limit=64)
    entry = is_refused(x, message, 'amhs_recipients')
    assert 'x400swim --log' in x.read_notice(entry['delivered'])
    assert x.gateway.octets(entry, 'amqp') == message.encode()
    x.nothing_more()


@pytest.mark.parametrize('limited', ['server', 'mailbox'])
def test_the_control_position_gets_the_report_for_a_notice_that_bounces(swim, limited):
    x = swim()
    assign(x.mta, x.here.server if limited == 'server' else x.here.mailbox('control'), message_size_limit=1)
    x.publish(inward(bytes(2048), to=()))
    [report] = x.mta.wait_reports('control', 1)
    assert 'too long' in x.read_notice(report).replace('-', ' ')
    x.nothing_more()


@pytest.mark.unrecorded('the identifier exceeds its upper bound')
def test_an_overlong_mts_identifier(swim):
    x = swim()
    x.tester.local_ids = itertools.chain(['A' * 5000] * 2, x.tester.local_ids)
    transfer_to_gateway(x, x.tester.ats(outward('TEST')))
    assert x.take()[0].body == 'TEST'
    x.nothing_more()


def test_octets_that_are_no_message(swim):
    x, whole = swim(), inward('TEST').encode()
    nested = b'\x00\x53\x77' + b'\x00\x53\x01' * 50_000 + b'\x40'
    damaged = [b'', b'\x00', whole[:-1], whole[:20], whole + b'\xff', random.Random(1).randbytes(4000),
               nested, inward(None).encode(),  # no body section at all
               inward('ONE').encode() + amqp.described(amqp.VALUE, 'TWO'),
               inward(b'ONE').encode() + amqp.described(amqp.DATA, b'TWO')]
    for octets in damaged:
        x.broker.put(SOURCE, octets)
        entry = check_refused(x, '')
        assert not octets or x.gateway.octets(entry, 'amqp') == octets
    x.nothing_more()
    check_memory(x)
