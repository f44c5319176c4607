# SPDX-License-Identifier: Apache-2.0
"""Oversized and damaged input is refused with little memory, and the next message passes."""
import gzip
import itertools
import random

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
