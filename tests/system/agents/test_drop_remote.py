# SPDX-License-Identifier: Apache-2.0
"""x400drop over a provider's mailbox, for which x400d or a scripted store stands in."""
import concurrent.futures
import contextlib
import json
import os
import re
import signal
import socket
import subprocess
import time

import pytest

from harness import p3client as p3, p7client as p7, pki, rose, sanitizers, vectors
from harness.apdu import orname, utc
from harness.ber import integer, tlv
from harness.drop import ORDER, X400DROP, Drop, RemoteDrop, order
from harness.mta import HANGS, wait_for
from harness.scripted_server import ScriptedServer
from harness.wire import Wire

pytestmark = pytest.mark.unrecorded('lines are cut, or have TLS')


@pytest.fixture
def wire(office):
    with Wire(office.start().address, office.port) as made:
        yield made


def folders(office, wire, user='ann', to='bob', provider=None, **partner):
    return RemoteDrop(office.mta, user, {'p': {'addresses': [office.user(to)], **partner}}, wire.at,
                      **provider or {})


def says(drop, status, words):
    got = drop.run('status')
    return got[0] == status and words in got[1]


def edit(path, change):
    value = json.loads(path.read_text())
    change(value)
    path.write_text(json.dumps(value))


def test_from_nothing_to_the_first_order(office, wire, tmp_path):
    def run(*words):
        return subprocess.run([sanitizers.program(X400DROP), *words, '-c', 'etc/drop.yaml'], cwd=tmp_path,
                              input=b'secret\n', timeout=HANGS, check=False).returncode

    setup = ('setup', '--server', wire.at, '--folders', tmp_path / 'f',
             '--partner', 'p: ' + office.user('bob'))
    assert (run('status'), run(*setup), run(*setup, '--mailbox', 'ann')) == (3, 2, 78)
    assert [run(*setup, '--mailbox', office.user('ann')) for _ in range(2)] == [0, 0]
    assert (tmp_path / 'etc/drop.yaml.password').stat().st_mode & 0o777 == 0o600
    with open(tmp_path / 'etc/drop.yaml', 'a') as file:
        file.writelines(f'{k}: {json.dumps(v)}\n' for k, v in {'settle': 0, **sanitizers.settings()}.items())
    assert (run('status'), run('--once')) == (2, 0)
    (tmp_path / 'f/p/out/order').write_bytes(ORDER)
    assert (run('--once'), run('status'), len(office.mta.messages('bob'))) == (0, 0, 1)


@pytest.mark.needs('namespaces')
@pytest.mark.plain('it has an empty /etc')
def test_setup_gives_new_folders_to_the_service(office, wire, tmp_path):
    etc = re.search(r'(\S+)/x400drop/drop.yaml', subprocess.check_output([X400DROP, '-h'], text=True))[1]
    script = ('mount -t tmpfs none "$0" && mount -t tmpfs none /etc && '
              'echo x400drop:x:71:72::/: >/etc/passwd && "$@" && stat -c %u "$0"/x400drop/*.password')
    said = subprocess.check_output(
        ['unshare', '--mount', 'sh', '-c', script, etc, X400DROP, 'setup', '--server', wire.at, '--mailbox',
         office.user('ann'), '--partner', 'p:' + office.user('bob'), '--folders', tmp_path / 'f'],
        input='secret\n', text=True, timeout=HANGS)
    about = (tmp_path / 'f').stat()
    assert (about.st_uid, about.st_gid, about.st_mode & 0o7777) == (71, 72, 0o2750)
    assert f'ReadWritePaths={tmp_path}/f ' in said and said.endswith('\n71\n')


@pytest.mark.parametrize('receipts, end', [(True, 'read'), (False, 'delivered')])
def test_orders_reports_and_receipts(office, wire, receipts, end):
    ann = folders(office, wire, receipt=True)
    bob = folders(office, wire, 'bob', 'ann', {'receipts': receipts, 'poll': 1})
    files = [b'%d' % n for n in range(10)]
    for octets in files:
        ann.put('p', octets.decode(), octets)
    with bob:
        wait_for(lambda: says(bob, 0, 'OK'), 'the first round')
        ann.once()
        office.wait_entries('bob', 0)
    assert [octets for octets, _ in bob.take('p')] == files
    assert ann.once().states('p') == [end] * 10 and not office.mta.entries('ann')


def test_status(office, wire):
    drop = folders(office, wire, to='nobody')
    with drop:
        wait_for(lambda: says(drop, 0, 'X400DROP OK'), 'all is well')
        drop.put('p', 'order')
        wait_for(lambda: says(drop, 1, 'p/failed'), 'the report')
        drop.process.send_signal(signal.SIGSTOP)
        edit(drop.folders / '.health', lambda h: h.update({'time-ms': h['time-ms'] - 112_000}))
        assert says(drop, 2, 'not updated its status since')
        drop.kill()
    assert says(drop, 2, 'is not running') and drop.states('p') == ['not-delivered']
    drop.configure(alert_grace=0)
    wire.refused = range(1000)
    drop.put('p', 'next')
    assert drop.run('--once')[0] == 1 and says(drop, 2, wire.at) and drop.names('p/out') == ['next']


def test_an_overdue_report_is_a_warning_until_a_person_ends_it(office, wire):
    drop = RemoteDrop(office.mta, 'ann', {'p': office.peer.place.user('tess')}, wire.at)
    drop.put('p', 'order')
    assert says(drop.once(), 0, 'OK')
    [record] = drop.folders.glob('.work/followed/*')
    edit(record, lambda r: r['times'].update(sent='2001-01-01T00:00:00Z'))
    os.utime(record, (1, 1))
    assert says(drop.once().once(), 1, f'p/status/order.{record.name}.json')
    next(drop.folders.glob('p/status/*')).unlink()
    assert says(drop.once(), 0, 'OK')


def test_a_refused_password_is_not_tried_again_soon(office, wire):
    drop = folders(office, wire)
    drop.password.write_text('wrong')
    assert [drop.run('--once')[0] for _ in range(3)] == [1] * 3 and wire.calls == 1
    assert says(drop, 2, 'password is wrong')
    edit(drop.folders / '.work/denied', lambda d: d.update({'time-ms': d['time-ms'] - 901_000}))
    assert [drop.run('--once')[0] for _ in range(2)] == [1] * 2 and wire.calls == 2
    drop.password.write_text('secret')
    assert says(drop.once(), 0, 'OK')


def test_a_submission_in_doubt_is_told_and_not_repeated(office, wire):
    drop = folders(office, wire)
    drop.put('p', 'a', b'the first order')
    drop.put('p', 'b')
    wire.cuts = lambda data: b'the first order' in data
    assert drop.run('--once')[0] == 1
    wire.cut_at(None)
    assert drop.once().states('p') == ['waiting', 'delivered'] and says(drop, 1, 'may or may not')
    [named] = [event for event in map(str, drop.events(20805)) if 'succeeded for a:' in event]
    assert drop.statuses('p', 'a')[0]['id'] in named and 'after an hour' in named
    assert drop.let_an_hour_pass().once().states('p', 'a') == ['uncertain']
    assert drop.names('p/failed') == ['a'] and len(office.mta.messages('bob')) == 1


def test_a_person_ends_a_doubt_after_one_more_poll(office, wire):
    drop = folders(office, wire)
    drop.put('p', 'a', b'the first order')
    wire.cuts = lambda data: b'the first order' in data
    assert drop.run('--once')[0] == 1
    wire.cut_at(None)
    with drop:
        wait_for(lambda: says(drop, 1, 'touch'), 'the advice')
        office.arrive('ann')
        request = drop.folders / drop.run('status')[1].split()[-1]
        request.touch()
        wait_for(lambda: drop.states('p') == ['uncertain'], 'the end of the doubt')
        assert drop.take('unknown') and drop.names('p/failed') == ['a'] and not request.exists()
    assert not office.mta.messages('bob')


def test_files_stay_in_out_while_submissions_get_no_answer(office, wire):
    drop = folders(office, wire)
    for name in 'abc':
        drop.put('p', name, b'an order')
    wire.cuts = lambda data: b'an order' in data
    assert [drop.run('--once')[0] for _ in 'abc'] == [1] * 3
    assert drop.names('p/out') == ['c'] and says(drop, 2, 'two consecutive')
    wire.cut_at(None)
    assert drop.let_an_hour_pass().once().states('p') == ['uncertain', 'uncertain', 'delivered']


def test_a_receipt_whose_answer_is_lost_is_told_and_not_repeated(office, wire):
    def follows_the_receipt(data):
        pieces.append(data)
        return sum(status['id'].encode() in piece for piece in pieces[:-1]) == 2

    ann, bob, pieces = folders(office, wire, receipt=True), folders(office, wire, 'bob', 'ann'), []
    ann.put('p', 'order')
    [status] = ann.once().statuses('p')
    wire.cuts = follows_the_receipt
    assert bob.run('--once')[0] == 1
    wire.cut_at(None)
    assert says(bob.once(), 1, 'p/failed') and len(bob.take('p')) == len(office.mta.entries('ann')) == 1
    assert json.loads(next(bob.folders.glob('p/failed/*')).read_text())['files']


def test_tls(office):
    def caller():
        with pki.context(own, authority, server=True).wrap_socket(listener.accept()[0], True) as call:
            return str(call.getpeercert()['subject'])

    def attempt(**more):
        drop.configure(provider={**drop.settings['provider'], **more})
        return drop.run('-t')

    authority = pki.Certificate(office.world.directory, 'root', pki.AUTHORITY)
    own, ours = authority.issue('london'), authority.issue('customer')
    office.start({office.stack: {'tls': 'required', **own.attributes()}})
    drop = RemoteDrop(office.mta, 'ann', {'p': office.user('bob')}, f'{office.address}:{office.port}')
    assert 'is for london' in attempt(**{'trust-anchors': str(authority.path)})[1]
    assert attempt(**{'certificate-name': 'london'})[0] == 0
    drop.put('p', 'order')
    assert drop.once().states('p') == ['delivered']
    with socket.create_server(('127.0.0.1', 0)) as listener, concurrent.futures.ThreadPoolExecutor() as pool:
        listener.settimeout(HANGS)
        shown = pool.submit(caller)
        attempt(server=f'localhost:{listener.getsockname()[1]}', **ours.attributes())
        assert 'customer' in shown.result()
    assert attempt(tls='off')[0] == 78


@pytest.mark.needs('minutes')
@pytest.mark.plain('it measures memory')
def test_a_large_file_holds_nothing_up_and_outlasts_a_kill(office, wire):
    ann = folders(office, wire, **{'send-as': 'file'})
    bob, large = folders(office, wire, 'bob', 'ann', {'poll': 1}), os.urandom(24 << 20)
    for drop in ann, bob:
        drop.configure(overtake='all')
    wire.bulk_may_pass.clear()
    ann.put('p', 'large', large)
    with ann:
        wait_for(lambda: wire.has_met_bulk, 'it is under way')
        ann.put('p', 'small')
        wait_for(lambda: ann.states('p') == ['waiting', 'delivered'], 'the small one')
        ann.kill()
    wire.bulk_may_pass.set()
    assert ann.once().states('p') == ['delivered'] * 2
    wire.bulk_may_pass.clear()
    ann.put('p', 'later')
    ann.once()
    with bob:
        office.wait_entries('bob', 1)
        assert [octets for octets, _ in bob.take('p')] == [order(1), order(2)]
        wire.bulk_may_pass.set()
        office.wait_entries('bob', 0)
        assert bob.memory_kib() < 25 << 10
    assert [octets for octets, _ in bob.take('p')] == [large]


@pytest.mark.needs('minutes')
@pytest.mark.threads
def test_only_other_partners_pass_a_large_file(office, wire):
    ann, bob = folders(office, wire, **{'send-as': 'file'}), folders(office, wire, 'bob', 'ann')
    ann.put('p', 'large', b'x' * (5 << 20))
    ann.put('p', 'later')
    ann.once()
    office.arrive('bob')
    wire.bulk_may_pass.clear()
    with bob:
        office.wait_entries('bob', 2)
        assert bob.take('unknown') and not bob.names('p/in')
        wire.bulk_may_pass.set()
        office.wait_entries('bob', 0)
    assert [event['fields']['file'][-5:] for event in bob.events(20804)][1:] == ['large', 'later']


@pytest.mark.needs('minutes')
def test_a_file_that_breaks_the_line_starves_nobody_and_is_tried_ever_more_seldom(office, wire):
    def is_poison(data):
        if b'poison' in data:
            attempts.append(time.monotonic())
        return b'poison' in data

    drop = RemoteDrop(office.mta, 'ann', {'a': {'addresses': [office.user('cy')], 'send-as': 'file'},
                                          'b': office.user('bob')}, wire.at)
    drop.configure(overtake='none')
    drop.put('a', 'large', b'poison' * (4 << 20))
    drop.put('b', 'order')
    attempts, wire.cuts = [], is_poison
    assert drop.run('--once')[0] == 1 and drop.states('b') == ['delivered']
    attempts.clear()
    drop.configure(overtake='others')
    drop.put('a', 'later')
    with drop:
        for count in 3, 4:
            wait_for(lambda: len(attempts) >= count, 'the next attempt', 30)
    assert attempts[3] - attempts[2] >= 10 and drop.names('a/out') == ['later']


@pytest.mark.needs('minutes')
@pytest.mark.threads
def test_a_large_file_needs_no_second_association(office, wire):
    ann, bob = folders(office, wire, **{'send-as': 'file'}), folders(office, wire, 'bob', 'ann')
    ann.put('p', 'large', b'x' * (4 << 20))
    for drop in ann, bob:
        wire.refused = [wire.calls + 2]
        drop.once()
    assert ann.states('p') == ['delivered'] and len(bob.take('p')) == 1


def test_status_beside_x400d(office, wire):
    drop = Drop(office.mta, 'ann', {'p': office.peer.place.user('tess')})
    drop.put('p', 'order')
    [record] = drop.once().folders.glob('.work/followed/*')
    edit(record, lambda r: r['times'].update(sent='2001-01-01T00:00:00Z'))
    assert says(drop.once(), 0, 'OK'), 'x400d watches for reports itself'
    office.mta.stop()
    assert drop.run('--once')[0] == 1 and says(drop, 2, 'x400d is not responding')


class Store(ScriptedServer):
    """It knows no lengths."""

    @staticmethod
    def entry(number, attributes):
        return tlv(0x30, integer(number),
                   tlv(0x31, *(tlv(0x30, kind, tlv(0x30, value)) for kind, value in attributes.items())))

    def show(self, *numbers, time_as=p7.CREATION_TIME):
        self.refuse(p7.LIST, 21, tlv(0x31))
        entries = [self.entry(n, {time_as: utc(1e9), p7.STATUS: integer(p7.NEW)}) for n in numbers]
        self.answer(p7.LIST, tlv(0x31, tlv(0xa1, tlv(0x30, *entries))) if numbers else tlv(0x31))

    def give(self, number, attributes, invoked=None):
        self.answer(p7.FETCH, tlv(0x31, tlv(0xa0, self.entry(number, attributes))), invoked)


def recorded(name):
    return [member.encoded() for member in rose.read_pdu(vectors.read('p3')[name].tsdu).value.members]


@pytest.fixture
def scripted(office, request):
    store = Store()
    request.addfinalizer(store.close)
    drop = RemoteDrop(office.start().mta, 'ann', {'p': office.user('bob')}, store.address)
    request.addfinalizer(drop.kill)
    drop.spawn(X400DROP, ['--once'])
    store.accept()
    return store, drop


def test_a_store_without_creation_times_is_left_alone(scripted):
    store, drop = scripted
    store.show(1, time_as=p7.DELIVERY_TIME)
    store.release()
    assert drop.wait_end() == 1 and says(drop, 2, 'creation-time')


def test_entries_without_a_status_count_as_previously_fetched(scripted):
    store, drop = scripted
    for _ in range(2):
        store.refuse(p7.LIST, 21, tlv(0x31))
    store.answer(p7.LIST, tlv(0x31, tlv(0xa1, tlv(0x30, store.entry(1, {p7.CREATION_TIME: utc(1e9)})))))
    store.give(1, {p7.ENVELOPE: tlv(0x30, *recorded('p3-deliver')[:-1]), p7.CONTENT: tlv(4, b'order')})
    store.answer(p7.DELETE, rose.NULL)
    store.show()
    store.release()
    assert drop.wait_end() == 0 and drop.names('unknown/previously-fetched') and not drop.names('unknown/in')


@pytest.mark.parametrize('rejected, words', [(p7.LIST, 'cannot be listed'), (p7.FETCH, 'fetching mail'),
                                             (p7.DELETE, 'deleting mail')])
def test_the_test_fails_if_an_operation_is_rejected(office, rejected, words):
    store = Store()
    drop = RemoteDrop(office.start().mta, 'ann', {'p': office.user('bob')}, store.address)
    with contextlib.closing(store), concurrent.futures.ThreadPoolExecutor() as pool:
        result = pool.submit(drop.run, '-t')
        store.accept()
        if rejected != p7.LIST:
            store.show(1)
        if rejected == p7.DELETE:
            store.refuse(p7.FETCH, 28, tlv(0x31))
        store.reject(rejected)
        store.release()
        status, said = result.result()
    assert status == 1 and words in said


@pytest.mark.parametrize('highest, is_tested', [(1, True), (2_000_000_000, True), (2**31 - 2, False)])
def test_the_test_accepts_an_empty_fetch_result_and_says_what_it_has_tried(office, highest, is_tested):
    store = Store()
    drop = RemoteDrop(office.start().mta, 'ann', {'p': office.user('bob')}, store.address)
    with contextlib.closing(store), concurrent.futures.ThreadPoolExecutor() as pool:
        result = pool.submit(drop.run, '-t')
        store.accept()
        store.show(highest)
        if is_tested:
            store.answer(p7.FETCH, tlv(0x31))
            store.refuse(p7.DELETE, p7.SEQUENCE_NUMBER_ERROR, tlv(0x31))
        store.release()
        status, said = result.result()
    assert status == 0 and 'holds 1 entry' in said
    assert ('fetching and deleting work' in said, 'were not tested' in said) == (is_tested, not is_tested)


def test_a_report_counts_without_its_returned_content(scripted):
    store, drop = scripted
    store.show(1)
    envelope = tlv(0x31, *(member for member in recorded('p3-report-ndr') if member[0] != 0x80))
    store.give(1, {p7.REPORT_ENVELOPE: envelope, p7.CHILDREN: integer(2)})
    store.refuse(p7.FETCH, 21, tlv(0x31))
    store.answer(p7.DELETE, rose.NULL)
    store.show()
    store.release()
    assert drop.wait_end() == 0
    [description] = drop.folders.glob('*/failed/*.notice.json')
    assert json.loads(description.read_text())['results']


def test_a_receipt_is_sent_although_the_store_delivers_under_another_name(office, scripted):
    store, _ = scripted
    store.show(1)
    asked = tlv(0x31, tlv(0xa0, orname(office.user('ann'))), tlv(0x81, b'\6\xc0'))
    content = tlv(0xa0, tlv(0x31, tlv(0x6b, tlv(0x13, b'id')), tlv(0xa2, asked)), tlv(0x30))
    store.give(1, {p7.ENVELOPE: tlv(0x30, *recorded('p3-deliver')[:-1]), p7.CONTENT: tlv(4, content)})
    store.expect(p3.MESSAGE_SUBMISSION)


@pytest.mark.parametrize('habit', ['rejects', 'hangs up'])
def test_a_store_without_lengths_that_takes_one_operation_at_a_time(scripted, habit):
    def give(number, invoked=None):
        store.give(number, {p7.ENVELOPE: tlv(0x30, *recorded('p3-deliver')[:-1]),
                            p7.CONTENT: tlv(4, b'%d' % number)}, invoked)

    store, drop = scripted
    store.show(1, 2)
    first = store.expect(p7.FETCH)
    if habit == 'rejects':
        store.reject(p7.FETCH)
        give(1, first)
    else:
        store.accept()
        store.show(1, 2)
        give(1)
        store.answer(p7.DELETE, rose.NULL)
    give(2)
    store.answer(p7.DELETE, rose.NULL)
    store.show()
    store.release()
    assert drop.wait_end() == 0 and [octets for octets, _ in drop.take('unknown')] == [b'1', b'2']
