# SPDX-License-Identifier: Apache-2.0
"""After a takeover or a restore, "aftn open" alone neither loses nor repeats a message from the centre."""
import shutil

import pytest
from harness.aftn import CHECK, Message, service
from harness.mta import wait_for

DAY = 24 * 3600


def plans(*numbers):
    return [Message(f'PLAN {number}') for number in numbers]


def relay(x, *numbers):
    for plan in plans(*numbers):
        x.centre.send(plan)
        assert x.tester.messages() == [plan]


def take_over(x, copy, unheard=()):
    """The gateway dies, the centre sends into the dead line, and the gateway starts from the copy."""
    x.mta.wait_idle()
    x.gateway.kill()
    wait_for(lambda: not x.centre.connection, 'the centre notices')
    for plan in plans(*unheard):
        x.centre.sent[x.centre.next_number] = plan
        x.centre.next_number = x.centre.after(x.centre.next_number)
    shutil.rmtree(x.gateway.state)
    assert x.gateway.run('--restore', copy)[0] == 0
    x.gateway.start()
    [case] = x.cases()
    assert case['text'].endswith('x400ctl aftn open --gateway G1') and 'aftn numbers' not in case['text']
    x.centre.recovers = True
    return case


@pytest.fixture
def copied(circuit, tmp_path):
    def start(kind='plain', first=None, **options):
        x = circuit(kind, **options)
        if first:
            x.cases()
            x.centre.next_number = first
            x.mta.ctl('aftn', 'numbers', '--next-in', first)
        relay(x, 1, 2)
        assert x.gateway.run('--backup', tmp_path / 'copy')[0] == 0
        return x, tmp_path / 'copy'
    return start


def expect_only(x, *numbers):
    """The next message shows the gateway which numbers are missing."""
    x.centre.send(Message('NEXT'))
    assert x.tester.messages(1 + len(numbers)) == [Message('NEXT'), *plans(*numbers)]
    x.nothing_more()


@pytest.mark.parametrize('later, unheard, options', [
    ((3, 4, 5), (6, 7), {}), ((3, 4), (), {}), ((), (3,), {}), ((), (), {}),
    ((3, 4, 5), (6,), {'digits': 3, 'first': 997})])
def test_open_requests_exactly_the_messages_that_x400d_lacks(copied, later, unheard, options):
    x, copy = copied(**options)
    relay(x, *later)
    take_over(x, copy, unheard)
    x.mta.ctl('aftn', 'open')
    expect_only(x, *unheard)
    assert not x.cases()


def test_it_also_does_so_after_a_confirmation_a_restart_and_a_rename(copied):
    x, copy = copied()
    relay(x, 3)
    x.centre.send(CHECK)
    x.mta.ctl('rename', 'to G1', 'Circuit')
    x.mta.ctl('aftn', 'act', take_over(x, copy, [4])['case'], 'confirm')
    x.gateway.restart()
    x.cases()
    assert x.mta.ctl('aftn', 'open')['done'] == 'opened the channel, which expects BIA0004 next'
    expect_only(x, 4)


def test_a_copy_of_yesterday_continues_in_the_numbers_of_today(copied):
    x, copy = copied(first=700)
    x.calendar.elapse(DAY)
    x.centre.next_number = 1
    relay(x, 3, 4)
    take_over(x, copy, [5])
    x.mta.ctl('aftn', 'open')
    expect_only(x, 5)


def test_a_message_whose_ack_was_lost_is_not_relayed_twice(copied):
    x, copy = copied('ack')
    relay(x, 3)
    take_over(x, copy)
    x.centre.send(*plans(3), number=3)
    x.mta.ctl('aftn', 'open')
    expect_only(x)


def test_that_number_is_remembered_across_a_restart_until_the_next_message(copied):
    x, copy = copied('ack')
    relay(x, 3)
    take_over(x, copy)
    x.mta.ctl('aftn', 'open')
    x.gateway.restart()
    x.centre.send(*plans(3), number=3)
    expect_only(x)
    x.gateway.restart()
    x.centre.send(*plans(5), number=4)
    assert x.tester.messages() == plans(5)


def test_the_numbers_of_another_gateway_are_not_used(circuit):
    x = circuit('plain', second=['C=XX;A=ICAO;P=ELSEWHERE'])
    relay(x, 1, 2)
    for connector, number in (x.here.connector(x.gate), 2), (x.here.connector(x.second.place), None):
        assert x.ask('/v1/aftn/last-relayed', circuit='BIA', connector=connector).get('number') == number
    assert x.ask('/v1/aftn/last-relayed', circuit='CIA') == {}


def test_numbers_that_an_operator_skips_are_listed_in_a_case(copied):
    x, copy = copied()
    relay(x, 3)
    take_over(x, copy, [4, 5])
    assert 'skipped BIA0004 to BIA0005' in x.mta.ctl('aftn', 'numbers', '--next-in', 6)['done']
    x.mta.ctl('aftn', 'open')
    expect_only(x)
    [case] = x.cases()
    assert case['kind'] == 'numbers' and case['alarm'] and 'BIA0004 to BIA0005' in case['text']
    x.mta.ctl('aftn', 'write', '--text', case['text'].split(': ')[-1])
    assert x.tester.messages(2) == plans(4, 5)


def test_a_number_that_skips_nothing_opens_no_case_and_is_kept(copied):
    x, copy = copied()
    relay(x, 3, 4)
    take_over(x, copy)
    for number in 5, 4:
        assert 'skipped' not in x.mta.ctl('aftn', 'numbers', '--next-in', number)['done']
    x.mta.ctl('aftn', 'open')
    expect_only(x, 4)
    assert not x.cases()


def test_the_centre_corrects_the_outbound_number(copied):
    x, copy = copied()
    take_over(x, copy)
    x.centre.recovers = False
    x.mta.ctl('aftn', 'open')
    x.centre.send(service('SVC LR IBA0001 EXP IBA0040'))
    wait_for(lambda: x.mta.ctl('aftn', 'status')[0]['channel']['out']['next'] == 'IBA0040',
             'the new number')
