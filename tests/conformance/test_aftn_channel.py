# SPDX-License-Identifier: Apache-2.0
"""The channel of x400aftn as the AFTN centre sees it: its kinds, numbers and checks, and a bad line."""
import random

import pytest

from harness.aftn import CENTRE, CHECK, GATEWAY, ITA2, Message, service
from harness.amhs import outward
from harness.mta import wait_for

MIB = 1 << 20


def passes(x, number=None):
    """One message from the AFTN, which must be the next that reaches the tester."""
    sent = Message(f'TEST {random.getrandbits(32)}')
    x.centre.send(sent, number)
    assert x.tester.messages() == [sent]
    return sent


def size_of_state(x):
    return sum(file.stat().st_size for file in x.gateway.state.rglob('*'))


def number_of_next(x):
    x.tester.file(outward('NEXT'))
    [got] = x.centre.take()
    assert got.text == 'NEXT'
    return got.number


@pytest.mark.parametrize('kind, options', [
    ('plain', {}), ('ack', {'calls': True}), ('files', {}),
    ('plain', {'form': ITA2, 'digits': 3, 'calls': True}),
], ids=['plain', 'ack', 'files', 'ita-2'])
@pytest.mark.element('AFTN component (4.2.1)')
def test_each_kind_of_channel_carries_both_ways_and_goes_on_after_a_restart(circuit, kind, options):
    x = circuit(kind, **options)
    for number, priority in enumerate(['FF', 'SS'], 1):
        inward = Message('ONE\r\n\r\n TWO', priority, optional='DATA')
        back = outward('THREE\r\n\r\n FOUR', priority, optional='DATA')
        x.wait_connected()
        x.centre.send(inward)
        x.tester.file(back)
        [got] = x.centre.take()
        assert (got, got.number, x.tester.messages()) == (back, number, [inward])
        x.mta.wait_idle()
        if number == 1:
            x.gateway.restart()
    x.nothing_more()


@pytest.mark.element('AFTN component (4.2.1)')
def test_a_gap_a_step_back_and_a_restart(circuit):
    x = circuit('ack')
    passes(x)
    passes(x, 5)
    [request] = x.centre.take()
    assert (request.text, request.to, request.originator) == ('SVC QTA MIS BIA0002-0004', (CENTRE,), GATEWAY)
    passes(x, 3)
    assert x.centre.texts() == ['SVC LR BIA0003 EXP BIA0006']
    x.nothing_more()
    last = passes(x)
    x.gateway.restart()
    x.centre.send(last, 5)  # as if its ACK had been lost
    passes(x, 7)
    assert x.centre.texts() == ['SVC QTA MIS BIA0006']
    x.nothing_more()


def test_three_digits_go_from_999_to_000(circuit):
    x = circuit('ack', digits=3)
    x.cases()
    x.mta.ctl('aftn', 'numbers', '--next-in', 998, '--next-out', 998)
    for number in 998, 999, 0, 1:
        passes(x, number)
        assert number_of_next(x) == number
    x.nothing_more()


def test_four_digits_skip_0000_and_a_request_for_it_is_no_case(circuit):
    x = circuit('ack')
    x.cases()
    x.mta.ctl('aftn', 'numbers', '--next-out', 9999)
    assert [number_of_next(x), number_of_next(x)] == [9999, 1]
    x.centre.send(service('SVC QTA MIS IBA0000'))
    x.nothing_more()
    assert not x.cases()


@pytest.mark.parametrize('stopped', [False, pytest.param(True, marks=pytest.mark.needs('minutes'))])
def test_numbers_begin_again_at_midnight(circuit, stopped):
    x = circuit('ack')
    passes(x), passes(x)
    assert [number_of_next(x), number_of_next(x)] == [1, 2]
    x.mta.wait_idle()
    if stopped:
        x.gateway.stop()
    x.calendar.advance_to(0, 1)
    if stopped:
        x.calendar.advance_to(9, 1)
        x.gateway.start()
    passes(x, 1)
    assert number_of_next(x) == 1
    x.nothing_more()


@pytest.mark.element('AFTN component (4.2.1)')
def test_the_centre_gets_again_what_it_asks_for(circuit):
    x = circuit('ack')
    sent = [outward(f'TEST {n}', filed=f'18103{n}') for n in (1, 2, 3)]
    for message in sent:
        x.tester.file(message)
    assert x.centre.take(3) == sent
    x.mta.wait_idle()
    x.gateway.restart()
    for request, expected in (('QTA MIS IBA0002-0003', sent[1:]), ('QTA RPT IBA0001', sent[:1]),
                              ('QTA ADS IBA0003 CORRUPT', sent[2:]), ('QTA OGN IBA0001 CORRUPT', sent[:1]),
                              ('QTA RPT 181032 AAAAMHAA', [outward('TEST 2\r\nDUPE', filed='181032')])):
        number = x.centre.expected
        x.centre.send(service(f'SVC {request}'))
        got = x.centre.take(len(expected))
        assert (got, got[0].number) == (expected, number), request
    with x.new_case():
        x.centre.send(service('SVC QTA RPT 010000 AAAAMHAA'))
    x.centre.send(service('SVC LR IBA0009 EXP IBA0100'))
    passes(x)
    assert number_of_next(x) == 100
    x.nothing_more()


@pytest.mark.element('AFTN component (4.2.1)')
def test_channel_checks(circuit):
    x = circuit('plain', node={'check-interval': 1200})
    x.centre.send(CHECK)
    passes(x)
    assert not x.centre.checks
    x.calendar.advance(19 * 60)
    wait_for(lambda: x.centre.checks, 'the gateway checks the channel')
    x.calendar.advance(25 * 60)
    [complaint] = x.centre.texts()
    assert complaint.startswith('SVC MIS CH ') and complaint.endswith('0 LR BIA0002')
    x.nothing_more()
    x.centre.checks.clear()
    x.centre.send(service(f'SVC MIS CH 1220 LR IBA{x.centre.expected - 1:04}'))
    wait_for(lambda: x.centre.checks, 'the gateway answers with a check')
    x.nothing_more()


@pytest.mark.parametrize('kind', ['ack', *(pytest.param(kind, marks=pytest.mark.needs('minutes'))
                                           for kind in ('plain', 'files'))])
def test_bad_messages_are_kept_and_answered_and_take_no_other_with_them(circuit, kind):
    x = circuit(kind)
    for old, new, answer in ((b'\r\n\x0b\x03', b'', 'SVC QTA RPT {}'),
                             (b'\r\n\x0b\x03', b'ENDLESS ' * 10000, 'SVC QTA RPT {}'),
                             (b'GG AAAAMHAA', b'G? #', 'SVC QTA ADS {} CORRUPT'),
                             (b'181030', b'189930', 'SVC QTA OGN {} CORRUPT')):
        identification = x.centre.identification(x.centre.next_number)
        with x.new_case(identification):
            x.centre.next_number += 1
            octets = Message('GARBLED').written(identification).replace(old, new)
            x.centre.write(octets, identification if octets.endswith(b'\x03') else None)
            passes(x)
        assert x.centre.texts() == [answer.format(identification)]
        assert x.journal(identification)

    short = x.centre.send(Message('TEST', to=('AAAAMHAA', 'AAAMHAA')))
    assert x.tester.messages() == [Message('TEST')]
    assert x.centre.texts() == [f'SVC ADS {short}\r\nGG AAAAMHAA AAAMHAA\r\nCHECK AAAMHAA']
    x.centre.send(Message('NEVER MIND QTA QTA'))
    for garble in (lambda octets: b'\xfe noise \x0b\x03\r\n' + octets + b'\0\0',
                   lambda octets: octets.replace(b'\r\n', b'\r\r\n').replace(b'\x0b', b''),
                   lambda octets: octets.replace(b'\r\n', b'\n').replace(b'TI', b'T\0\x7fI'),
                   lambda octets: bytes(octet | octet.bit_count() % 2 << 7 for octet in octets)):
        x.centre.send(Message('UNTIDY'), garble=garble)
        assert x.tester.messages() == [Message('UNTIDY')]
    x.nothing_more()


@pytest.mark.needs('minutes')
@pytest.mark.plain('it measures memory')
def test_noise_fills_nothing_and_messages_pass_within_it(circuit, form):
    x, chance = circuit('plain'), random.Random(1)
    for _ in range(form.pick(4, 1024)):
        x.centre.write(chance.randbytes(MIB))
        passes(x)
    assert x.gateway.memory_kib() < 30 * 1024
    assert len(x.cases()) < 100 and len(x.centre.received) < 100
    form.figure('memory of the gateway, MiB', x.gateway.memory_kib() / 1024)
    # The valid messages fill the write-ahead log, which holds up to 32 MiB and is removed at shutdown.
    assert size_of_state(x) < form.pick(4, 40) * MIB
    x.gateway.stop()
    assert size_of_state(x) < form.pick(1, 4) * MIB
