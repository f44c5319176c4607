# SPDX-License-Identifier: Apache-2.0
"""x400gw between x400d and a mail server that the test plays: replies, settings, limits."""
import base64
import concurrent.futures
import contextlib
import os
import pathlib
import random
import signal
import socket
import subprocess
import threading

import pytest

from harness import apdu, sanitizers
from harness.ber import tlv
from harness.crossing import letter
from harness.gateway import CONFIGURED, gateway_dn
from harness.mta import HANGS, memory_kib, wait_for
from harness.p1client import P1Error

OK = '250 2.0.0'
NOT_CONFIGURED, BIND_REFUSED, BUSY, DEFERRED = 20503, 20505, 20506, 20522

unrecorded = pytest.mark.unrecorded('the first test shows what the gateway says')


@pytest.mark.threads
def test_mail_passes_both_ways_and_an_unknown_recipient_stops_no_other(crossing):
    """Q147093. The character set needs a module of the C library, which no converter could load."""
    x = crossing()
    data = letter('in', 'Привет\r\n'.encode('koi8-r'), 'Content-Type: text/plain; charset=koi8-r\r\n')
    replies = x.post(data, ['ann', 'nobody', 'bob'])
    assert [reply[:9] for reply in replies] == [OK, '550 5.1.1', OK]
    assert x.mta.messages('bob')[0]['mts-id'] in replies[2]
    assert 'Привет' in x.mta.run('mailbox', 'read', 'bob', 'last')[1]
    x.send(['eve', 'unknown', 'zoe'])
    assert [(r['reason'], r['diagnostic']) for r in x.results()] == [(1, 0)]
    [mail] = x.server.mails
    assert mail.sender == x.internet('ann') and mail.recipients == ['eve@example.org', 'zoe@example.org']


@unrecorded
@pytest.mark.parametrize('changes', [['conformance=1984'], ['two-way-alternate=true']])
def test_the_mta_may_call_in_other_modes(crossing, changes):
    x = crossing()
    x.mta.ctl('set', 'to gate', *changes)
    for count in 1, 2:
        x.send(['eve'])
        x.wait_mails(count)
    assert x.codes(letter('back')) == [OK]


@unrecorded
@pytest.mark.threads
def test_more_connections_than_threads_and_associations_are_served_in_turn(crossing):
    x = crossing()
    with concurrent.futures.ThreadPoolExecutor(20) as pool:
        with contextlib.ExitStack() as idle:
            for _ in range(110):
                idle.enter_context(socket.socket(socket.AF_UNIX)).connect(str(x.gateway.lmtp))
            answers = pool.map(x.codes, [letter(n) for n in range(40)])
        assert list(answers) == [[OK]] * 40
    assert len(x.mta.messages('ann')) == 40


@unrecorded
def test_many_recipients_go_in_portions_and_only_the_deferred_one_is_repeated(crossing):
    x = crossing()
    names = [f'u{n}' for n in range(150)]
    x.server.at['queued'] = lambda: x.server.at.update(RCPT=lambda: '450 4.2.0 later')
    x.send(names)
    x.mta.wait_idle()
    assert '450 later' in x.gateway.wait_event(DEFERRED)[0]['text']
    assert [mail.recipients for mail in x.server.mails] == \
        [[f'{n}@example.org' for n in portion] for portion in (names[:100], names[101:], [names[100]])]


@unrecorded
def test_a_server_without_dsn_leaves_no_requested_report_out(crossing):
    """Q152928"""
    x = crossing()
    x.server.offers = []
    x.send(['zoe'], 'none is asked for')
    x.send(['eve'], 'asked', '--report', 'delivery')
    x.mta.wait_idle()
    assert len(x.mta.reports('ann')) == 1 and x.results()[0]['delivered']


@unrecorded
def test_no_transfer_is_spent_while_the_mail_server_is_away(crossing):
    x = crossing()
    x.mta.ctl('set', 'to gate', 'max-transfer-retries=0')
    x.server.close()
    x.send(['eve'])
    assert 'Connection refused' in x.gateway.wait_event(BUSY)[0]['text']
    x.server.open()
    x.wait_mails(1)


@unrecorded
def test_mail_resumes_when_the_mail_server_returns_whatever_the_open_interval(crossing):
    x = crossing()
    x.mta.ctl('set', 'to gate', 'open-interval=3600')
    x.server.close()
    x.send(['eve'])
    x.gateway.wait_event(BUSY)
    x.server.open()
    x.wait_mails(1)


@unrecorded
def test_a_neighbour_that_does_not_answer_is_given_up(crossing):
    x = crossing({'timeout': 1}, tapped=True)
    over = threading.Event()
    x.to_mta.at['end'] = x.server.at['dot'] = lambda: over.wait(HANGS)
    x.send(['eve'])
    assert x.codes(letter('late')) == ['451 4.4.1']
    assert 'mail server is not available' in x.gateway.wait_event(DEFERRED)[0]['text']
    over.set()


@unrecorded
def test_name_and_password_are_checked_in_both_directions(crossing):
    x = crossing({'remote-password': 'other'})
    assert "the MTA's password does not match remote-password" in x.post(letter('in'))[0]
    for credentials in ('london', 'secret'), ('paris', 'other'), (None, None):
        with x.call() as client, pytest.raises(P1Error):
            client.bind(*credentials)
    x.gateway.wait_event(BIND_REFUSED, 3)


@unrecorded
def test_what_cannot_be_decoded_is_acknowledged_only_with_a_copy_or_a_report(crossing):
    x = crossing()
    ann, folder, garbage = x.here.user('ann'), x.gateway.state / 'quarantine', tlv(0xa0, tlv(0x02, b'x'))
    without_trace = tlv(0x31, apdu.mts_id(ann, 'one'), apdu.orname(ann), apdu.recipients([ann], False))
    with x.call() as client:
        client.bind('london', 'secret')
        client.transfer(garbage)
        assert [file.read_bytes() for file in folder.iterdir()] == [garbage]
        (folder / 'large').touch()
        os.truncate(folder / 'large', 1 << 30)
        client.transfer(tlv(0xa0, without_trace, tlv(0x04, b'content')))
        assert [(r['reason'], r['diagnostic']) for r in x.results()] == [(1, 14)]
        with pytest.raises(P1Error):
            client.transfer(tlv(0xa0, tlv(0x02, b'y')))


@unrecorded
def test_callers_that_talk_nonsense_or_hang_up_leave_no_thread_behind(crossing):
    x = crossing()
    threads = pathlib.Path(f'/proc/{x.gateway.process.pid}/task')
    with contextlib.closing(x.lmtp()):  # once it answers, all its lasting threads have started
        before, chance = len(os.listdir(threads)) - 1, random.Random(1)
    for size in 0, 3, 100, 100000:
        for connection in (socket.create_connection((x.gate.address, x.gate.port)), x.lmtp().sock,
                           x.call().transport.socket):
            with connection, contextlib.suppress(ConnectionError):
                connection.sendall(chance.randbytes(size))
    with x.call() as client:
        client.bind('london', 'secret')
        client.transfer(apdu.message(x.here.user('ann'), [x.here.user('bob')], 'half', bytes(100000)), 2)
    wait_for(lambda: len(os.listdir(threads)) == before, 'their threads end')
    assert x.codes(letter('in')) == [OK] and not x.server.mails


# ---- limits -------------------------------------------------------------------------------------

@unrecorded
def test_what_is_too_long_is_refused_on_both_sides(crossing):
    x = crossing({'max-message-size': 10})
    assert x.codes(letter('long', b'line\r\n' * 2000)) == ['552 5.3.4']
    x.send(['eve'], 'long', '--return-content', '--text', 'x' * 11000)
    assert [(r['reason'], r['diagnostic']) for r in x.results()] == [(1, 7)]


@unrecorded
def test_an_originator_over_the_rate_waits_and_others_do_not(crossing):
    x = crossing({'rate-limit': 2})
    x.send(['eve', 'zoe'])
    x.mta.wait_idle()
    x.send(['eve'])
    assert 'rate-limit' in x.gateway.wait_event(DEFERRED)[0]['text']
    x.send(['eve'], user='bob')
    assert [mail.sender for mail in x.wait_mails(2)] == [x.internet('ann'), x.internet('bob')]


def processor_seconds(pid):
    ticks = pathlib.Path(f'/proc/{pid}/stat').read_text().split()[13:15]
    return sum(map(int, ticks)) / os.sysconf('SC_CLK_TCK')


@unrecorded
def test_nine_megabytes_of_empty_parts_are_refused_within_a_second(crossing):
    x = crossing()
    before = processor_seconds(x.gateway.process.pid)
    bomb = letter('bomb', b'--b\r\n\r\n\r\n' * 1000000, 'Content-Type: multipart/mixed; boundary=b\r\n')
    assert x.post(bomb) == ['554 5.6.0 the message has too many parts']
    assert processor_seconds(x.gateway.process.pid) - before < 1


def watch_converters(gateway, over):
    """{process: its largest resident size in KiB} of the converters until then."""
    maker = subprocess.check_output(['pgrep', '-P', str(gateway.process.pid)], text=True).strip()
    peaks, others = {}, set()
    while not over.wait(0.01):
        for pid in set(filter(str.isdigit, os.listdir('/proc'))) - others:
            with contextlib.suppress(OSError, IndexError):  # it has ended
                if f'PPid:\t{maker}\n' in pathlib.Path(f'/proc/{pid}/status').read_text(errors='replace'):
                    peaks[pid] = memory_kib(pid)
                else:
                    others.add(pid)
    return peaks


@unrecorded
@pytest.mark.needs('minutes')
def test_a_file_of_100_megabytes_passes_both_ways_in_50_of_memory(crossing, tmp_path):
    x = crossing()
    lines = base64.encodebytes(random.randbytes(57 * 17545)).replace(b'\n', b'\r\n') * 100
    fields = 'Content-Type: application/pdf; name=big.pdf\r\nContent-Transfer-Encoding: base64\r\n'
    content, over = tmp_path / 'content', threading.Event()
    with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as end:
        end.callback(over.set)
        peaks = pool.submit(watch_converters, x.gateway, over)
        assert x.codes(letter('big', lines, fields)) == [OK]
        content.write_bytes(x.mta.run('mailbox', 'export', 'ann', 'last', binary=True)[1])
        end.callback(content.unlink)
        x.mta.ctl('send', '--from', x.here.user('ann'), '--to', x.x400('eve'), '--content', content,
                  '--content-type', 'p22')
        is_equal = lines in x.wait_mails(1)[0].data
    assert is_equal and len(peaks.result()) == 2
    sizes = [*peaks.result().values(), x.gateway.memory_kib(), x.mta.memory_kib()]
    print('KiB of both converters, x400gw, x400d:', sizes)
    assert max(sizes) < 50e6 / 1024 or sanitizers.active


# ---- settings -----------------------------------------------------------------------------------

@unrecorded
@pytest.mark.threads
def test_settings_follow_the_directory_and_outlast_the_mta(crossing):
    x = crossing()
    x.mta.ctl('set', gateway_dn(x.here), 'allow-from=example.org', 'x400-headers=all')
    x.gateway.wait_event(CONFIGURED, 2)
    x.send(['eve'])
    assert b'X400-Originator:' in x.wait_mails(1)[0].data
    x.mta.kill()
    x.gateway.restart()
    assert x.codes(letter('stranger'), sender='max@example.net') == ['550 5.7.1']
    assert x.codes(letter('friend')) == ['451 4.4.1']
    x.mta.start().ctl('delete', gateway_dn(x.here))
    wait_for(lambda: 'mail is deferred' in x.gateway.events(NOT_CONFIGURED)[-1]['text'],
             'the gateway is gone')
    assert x.codes(letter('friend')) == ['451 4.3.5']


@unrecorded
def test_settings_from_a_file_are_read_again_unless_they_are_wrong(crossing):
    x = crossing()
    x.gateway.configure({'control': None, 'directory': str(x.mta.seed)})
    x.gateway.restart()
    assert x.codes(letter('in'), ['nobody']) == [OK]
    assert b'Status: 5.1.1' in x.wait_mails(1)[0].data
    for change, event in (({'allow-from': ['example.net']}, (CONFIGURED, 3)),
                          ({'domian': 'x'}, (NOT_CONFIGURED, 1))):
        x.site['objects'][gateway_dn(x.here)].update(change)
        x.mta.write_site(x.site)
        x.gateway.process.send_signal(signal.SIGHUP)
        x.gateway.wait_event(*event)
        assert x.codes(letter('in')) == ['550 5.7.1']
    status, said = x.gateway.run('-t')
    assert status == 78 and 'site.yaml:' in said and 'domian' in said


@unrecorded
def test_mistakes_in_the_node_file_are_named(crossing):
    gateway = crossing().gateway
    good = gateway.node
    status, said = gateway.run('-t')
    assert status == 0 and gateway.lmtp.stat().st_mode & 0o777 == 0o660
    assert f'{gateway.lmtp}: another process is listening on this socket; x400gw cannot start until' in said
    assert f'{good["p1-listen"]}: address and port already in use' in said
    assert 'ignore this if x400gw is already running' in said
    assert gateway.run() == (1, f'x400gw: {gateway.state}/state.db is in use by another process\n')
    for change, text in (({'lmtp': '0.0.0.0:24'}, 'loopback'),
                         ({'mta': '/x'}, 'mta: must be an address and port'),
                         ({'remote-password': None}, 'remote-password'), ({'timeuot': 1}, 'timeout'),
                         ({'socket-group': 'no-such'}, 'group no-such does not exist'),
                         ({'gateway': 'Other'}, 'Other'),
                         ({'mta-name': 'other'}, 'no connector'), ({'directory': '/x'}, 'either')):
        gateway.node = good
        gateway.configure(change)
        status, said = gateway.run('-t')
        assert status == 78 and text in said
