# SPDX-License-Identifier: Apache-2.0
"""Rare faults of an AFTN line or its folders, which must not garble, double, hide or hold up a message."""
import os
import pathlib
import shutil
import socket
import threading
import time

import pytest

from harness.aftn import CENTRE, CHECK, GATEWAY, ITA2, Message, service
from harness.amhs import address, outward
from harness.mta import wait_for

pytestmark = pytest.mark.needs('minutes')
CHANNEL_DOWN, DEFERRED, CALL_REFUSED = 20543, 20550, 20551


def test_a_message_that_the_centre_can_never_read_ends_at_the_control_position(circuit):
    x = circuit('ack')
    x.tester.file(outward('ODD'))
    with x.new_case('still cannot read'):
        for _ in range(4):
            [got] = x.centre.take()
            assert got.text == 'ODD'
            x.centre.send(service(f'SVC QTA OGN IBA{got.number:04} CORRUPT'))
    x.nothing_more()


def test_two_messages_that_have_run_together_are_both_asked_for(circuit):
    x = circuit('plain')
    x.centre.write(Message('CLIMB FL350').written('BIA0001')[:-6] + Message('OTHER').written('BIA0002')[3:])
    x.centre.send(Message('THIRD'), 3)
    assert x.tester.messages() == [Message('THIRD')]
    assert x.centre.texts(2) == ['SVC QTA RPT BIA0001', 'SVC QTA MIS BIA0002']


def test_a_whole_message_is_not_taken_for_the_fragment_of_the_next(circuit):
    x = circuit('ack', form=ITA2)
    x.centre.write(Message('ONE').written('BIA0001', ITA2) + Message('TWO').written('BIA0001', ITA2))
    assert [x.tester.messages(), x.tester.messages()] == [[Message('ONE')], [Message('TWO')]]


@pytest.mark.parametrize('old, new', [(b'GG ', b'G? '), (b'181030', b'189930')], ids=['address', 'origin'])
def test_each_unreadable_message_that_cannot_be_asked_for_is_a_case(circuit, old, new):
    x = circuit('plain', node={'digits': 0})
    x.centre.write(Message('GARBLED').written('').replace(old, new) * 25 + Message('GOOD').written(''))
    assert x.tester.messages() == [Message('GOOD')]
    assert len(x.cases()) == 25


def test_a_file_goes_on_after_a_crash_where_the_journal_ends(circuit):
    x = circuit('files')
    x.cases()
    x.mta.stop()
    x.centre.write(CHECK.written('BIA0001') + Message('ONE').written('BIA0002')
                   + Message('TWO').written('BIA0003'))
    x.centre.next_number = 4
    x.gateway.wait_event(DEFERRED)
    x.gateway.kill()
    x.mta.start()
    x.gateway.start()
    assert [x.tester.messages(), x.tester.messages()] == [[Message('ONE')], [Message('TWO')]]
    x.nothing_more()


def test_a_file_that_may_not_be_read_holds_up_no_other(circuit):
    x = circuit('files')
    if os.geteuid() == 0:
        x.gateway.prefix[:0] = ['setpriv', '--bounding-set=-dac_override,-dac_read_search']
        x.gateway.restart()
    draft = x.centre.directory / 'private'
    draft.write_bytes(Message('PRIVATE').written(''))
    draft.chmod(0)
    with x.new_case('000000000.aftn'):
        file = draft.rename(x.centre.to_gateway / '000000000.aftn')
    x.nothing_more()
    assert len(x.cases()) == 1
    file.chmod(0o644)
    assert x.tester.messages() == [Message('PRIVATE')]


def test_a_hidden_file_whose_entry_was_lost_with_the_power_is_not_sent(circuit):
    """The first message has gone and the second is staged, but the journal has flushed neither fact."""
    x = circuit('files')
    x.gateway.stop()
    out = x.centre.directory / 'unwatched'
    x.gateway.config.write_text(x.gateway.config.read_text().replace(str(x.centre.from_gateway), str(out)))
    first = out / '000000000001.aftn'
    first.mkdir(parents=True)  # It keeps the first message unconfirmed.
    x.gateway.start()
    x.tester.file(outward('ONE'))
    wait_for(lambda: x.journal('IBA0001'), 'the first message is journalled')
    x.gateway.kill()
    first.rmdir()
    (out / '.BIA.tmp').write_bytes(outward('TWO').written('IBA0002'))
    x.gateway.start()
    x.tester.file(outward('TWO'))
    wait_for((out / '000000000002.aftn').exists, 'the second message is sent')
    assert not first.exists()


def test_a_long_gap_across_999_looks_like_a_step_back_and_is_a_case(circuit):
    x = circuit('plain', digits=3)
    x.cases()
    x.mta.ctl('aftn', 'numbers', '--next-in', 800)
    x.centre.send(Message('AFTER THE GAP'), 100)
    assert x.tester.messages() == [Message('AFTER THE GAP')]
    assert x.centre.texts() == ['SVC LR BIA100 EXP BIA800']
    assert [case['kind'] for case in x.cases()] == ['numbers']


def test_teleprinter_messages_that_have_run_together(circuit):
    x = circuit('plain', form=ITA2)
    first, second = Message('CLIMB FL350'), Message('OTHER')
    x.centre.write(first.written('BIA0001', ITA2)[:-16] + second.written('BIA0002', ITA2)[3:])
    x.centre.send(Message('THIRD'), 3)
    assert x.tester.messages() == [Message('THIRD')]
    assert x.centre.texts(2) == ['SVC QTA RPT BIA0001', 'SVC QTA MIS BIA0002']
    with x.new_case('BIA0004 was not relayed'):
        x.centre.write(first.written('BIA0004', ITA2)[:-16] + second.written('BIA0005', ITA2)[12:])
    quotation = Message('YOU WROTE\r\nGG AAAAMHAA\r\n181030 BAAAFTAA\r\nOTHER')
    x.centre.send(quotation, 6)
    assert x.centre.texts(3) == ['SVC QTA RPT BIA0004', 'SVC QTA MIS BIA0005', 'SVC QTA RPT BIA0006']
    x.centre.send(quotation)
    assert x.tester.messages() == [quotation]
    x.nothing_more()


def test_a_stray_end_signal_has_the_message_asked_for(circuit):
    x = circuit('plain')
    garbled = Message('CLIMB FL3\x030')
    with x.new_case('was not relayed'):
        x.centre.send(garbled)
    assert x.centre.texts() == ['SVC QTA RPT BIA0001']
    x.centre.send(garbled, garble=lambda octets: octets[:-5])
    assert x.centre.texts() == ['SVC QTA RPT BIA0002']
    x.centre.write(b'0\r\n\x0b\x03')
    x.nothing_more()
    # At the start of a line and before a pause, it is the ending of a centre that sends no VT.
    x.centre.send(Message('CLIMB\r\n\x030'), garble=lambda octets: octets[:-5])
    assert x.tester.messages() == [Message('CLIMB')]
    with x.new_case('BIA0004 may have been relayed in truncated form'):
        x.centre.write(b'0\r\n\x0b\x03')
    assert x.centre.texts() == ['SVC QTA RPT BIA0004']
    x.nothing_more()


def test_a_gap_that_is_taken_for_the_wrong_day_doubles_nothing(circuit):
    """The centre has been held back, and an originator's clock is ahead."""
    x = circuit('ack')
    twin, lost = Message('TWIN'), Message('LOST')
    x.centre.send(twin), x.centre.send(twin)
    assert x.tester.messages(2) == [twin, twin]
    x.mta.wait_idle()
    x.calendar.advance_to(0, 30)
    ahead = Message('AHEAD', filed=time.strftime('%d%H%M', time.gmtime(x.calendar.now())))
    x.centre.send(ahead, 4)
    assert (x.tester.messages(), x.centre.texts()) == ([ahead], ['SVC QTA MIS BIA0001-0003'])
    x.gateway.restart()
    for number, message in enumerate([twin, twin, lost, twin], 1):
        x.centre.send(message, number)
    assert x.tester.messages() == [lost]
    assert x.tester.messages() == [twin]
    x.nothing_more()


def test_a_plain_line_that_is_down_at_midnight_is_a_case_for_each_direction(circuit):
    x = circuit('plain')
    x.nothing_more()
    x.gateway.stop()
    x.calendar.advance_to(0, 1)
    x.gateway.start()
    wait_for(lambda: 'our last message of the day' in str(x.cases()), 'the case about our numbers')
    with x.new_case('lost around midnight'):
        x.centre.send(CHECK, 1)


def test_a_message_without_ack_goes_again_on_a_new_connection_that_is_kept_alive(circuit):
    x = circuit('ack', node={'ack-timeout': 1})
    frames, keep = [], x.centre.keep
    x.centre.keep = lambda octets: frames.append(octets) or len(frames) > 1 and keep(octets)
    x.tester.file(outward('TEST'))
    assert [(got.text, got.number) for got in x.centre.take()] == [('TEST', 1)]
    x.mta.wait_idle()
    assert frames[0] == frames[1]

    def has_keepalive():  # Timer 2 is that of keepalive, in hundredths of a second.
        rows = map(str.split, pathlib.Path('/proc/net/tcp').read_text().splitlines())
        return any(row[2].endswith(f':{x.centre.address[1]:04X}') and row[5].startswith('02:')
                   and int(row[5][3:], 16) <= 3000 for row in rows)
    wait_for(has_keepalive, 'the idle line is probed within 30 s')


def test_a_centre_that_reads_nothing_keeps_its_connection(circuit):
    x, reads = circuit('plain', node={'ack-timeout': 1}), threading.Event()
    x.centre.connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 32768)
    x.centre.at['arrived'] = lambda: reads.wait(100)
    for _ in range(2):
        x.tester.file(outward('\r\n'.join(['A' * 60] * 2000)))
    wait_for(lambda: 'is not accepting data' in x.mta.run('aftn', 'status')[1], 'it stalls', every=0.2)
    assert not x.gateway.events(CHANNEL_DOWN)
    x.gateway.stop()
    reads.set()


def test_an_address_that_reads_as_a_signal_is_reported_and_stops_no_other(circuit):
    x = circuit('plain', form=ITA2)
    odd = ['BAAAZCZC', 'BAAANNNN']
    x.tester.file(outward('TEST', to=['BAAAFTAA', *odd]))
    assert x.centre.take() == [outward('TEST')]
    assert x.tester.wait()[0].outcomes == dict.fromkeys(map(address, odd), (1, 0))
    x.tester.file(outward('TEST', originator='AAAAZCZC'))
    assert x.tester.wait()[0].outcomes == {address('BAAAFTAA'): (1, 11)}


def test_a_message_that_would_read_as_cancelled_goes_changed_with_a_case(circuit):
    x = circuit('plain')
    with x.new_case('was sent as'):
        x.tester.file(outward('', optional='QTA QTA'))
    assert x.centre.take() == [outward('', optional='QTA QT?')]
    for message in outward(''), outward('TEST', optional='QTA QTA'):
        x.tester.file(message)
        assert x.centre.take() == [message]


def test_repetitions_and_service_messages_keep_to_text_max(circuit):
    x = circuit('plain', node={'text-max': 200})
    for length, mark in (194, '\r\nDUPE'), (195, ''):
        full = outward((('A' * 60 + '\r\n') * 4)[:length], filed=f'18{length}0')
        x.tester.file(full)
        assert x.centre.take() == [full]
        x.centre.send(service(f'SVC QTA RPT {full.origin}'))
        assert x.centre.texts() == [full.text + mark]
    unknown = [f'QQAAMHA{letter}' for letter in 'ABCDEFGHIJKLMNOPQRSTU']
    x.centre.send(Message('TEST', to=(*unknown, 'Q' * 300)))
    texts = x.centre.texts(4)
    assert max(map(len, texts)) <= 200
    assert [word for text in texts for word in text.partition('UNKNOWN')[2].split()] == unknown


def test_without_numbers_no_heading_is_written_and_equal_messages_both_pass(circuit):
    x = circuit('plain', node={'digits': 0})
    written = []
    x.centre.keep = written.append
    x.centre.write(Message('SAME').written('') * 2)
    assert x.tester.messages(2) == [Message('SAME')] * 2
    x.tester.file(outward('TEST'))
    wait_for(lambda: written, 'the message is at the centre')
    assert written == [outward('TEST').written('')]


def test_a_caller_that_is_no_peer_is_refused_and_the_centre_keeps_its_line(circuit):
    x = circuit('ack', calls=True, node={'peer': ['127.0.0.1']})
    x.nothing_more()
    line = x.centre.connection
    with socket.create_connection(x.centre.address, 30, (x.centre.address[0], 0)) as stranger:
        assert stranger.recv(1) == b''
    x.gateway.wait_event(CALL_REFUSED)
    x.centre.send(Message('STILL HERE'))
    assert x.tester.messages() == [Message('STILL HERE')]
    assert x.centre.connection is line


@pytest.mark.parametrize('in_place', [False, True])
def test_a_restored_state_keeps_off_the_line_until_its_numbers_are_set(circuit, tmp_path, in_place):
    x = circuit('ack')
    x.cases()
    x.centre.ack = False
    x.tester.file(outward('UNCONFIRMED'))
    assert x.centre.texts() == ['UNCONFIRMED']
    x.mta.ctl('aftn', 'write', '--text', 'SVC OWED')
    x.gateway.kill()
    copy = shutil.copytree(x.gateway.state, tmp_path / 'copy')
    x.centre.ack = True
    x.gateway.start()
    assert x.centre.texts() == ['SVC OWED']
    x.nothing_more()
    assert not x.cases()

    x.gateway.stop()
    if not in_place:
        shutil.rmtree(x.gateway.state)
    shutil.copytree(copy, x.gateway.state, dirs_exist_ok=True)
    x.gateway.start()
    x.gateway.restart()
    assert [(case['kind'], case['alarm']) for case in x.cases()] == [('restored', True)]
    assert not x.centre.connection
    x.mta.ctl('aftn', 'open')
    x.nothing_more()
    [owed] = x.journal('text:owed')
    assert 'withheld' in owed['action']
    x.mta.ctl('aftn', 'again', owed['entry'])
    assert x.centre.texts() == ['SVC OWED']


def test_a_third_station_gets_only_what_was_addressed_to_it(circuit):
    x = circuit('ack')
    sent = outward('PRIVATE', to=['BAAAFTAA', 'BAAAFTAB'])
    x.tester.file(sent)
    x.centre.take()
    for text, originator, to in (('QTA MIS IBA0001', 'BAAAFTAA', GATEWAY),
                                 ('QTA RPT IBA0001', CENTRE, 'AAAAMHAA'),
                                 ('LR IBA0001 EXP IBA0100', 'BCAAYFYX', GATEWAY),
                                 (f'QTA RPT {sent.origin}', 'BCAAFTAA', sent.originator)):
        with x.new_case('was not'):
            x.centre.send(Message(f'SVC {text}', to=(to,), originator=originator))
    x.centre.send(Message(f'SVC QTA RPT {sent.origin}', to=(sent.originator,), originator='BAAAFTAB'))
    [got] = x.centre.take()
    assert (got.text, got.to, got.number) == ('PRIVATE\r\nDUPE', ('BAAAFTAB',), 2)
    x.nothing_more()


def test_a_new_row_of_the_tables_holds_for_the_very_next_message(circuit):
    x = circuit('ack')
    for letters in 'BAAANEWA', 'BAAANEWB', 'BAAANEWC':
        user = f'/C=XX/A=ICAO/P=AFTNLAND-1/O=OTHER/S={letters[4:]}'
        x.mta.ctl('set', 'first', f'users+={letters};{user}')
        x.mta.ctl('send', '--ats', 'FF', '--from', 'IUTAMHAA', '--to', letters, '--text', 'TEST')
        assert list(x.centre.take()[0].to) == [letters]
