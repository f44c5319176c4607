# SPDX-License-Identifier: Apache-2.0
"""Drop folders as an EDI program and its operator use them. test_drop_crash.py has the failures."""
import base64
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys

import pytest

from harness import apdu, sanitizers
from harness.api import Api
from harness.ber import tlv
from harness.drop import FAULTY, ORDER, Drop, order
from harness.mta import BUILD, HANGS, wait_for
from harness.site import Place, site

ROOT = pathlib.Path(__file__).resolve().parents[3]
ALL_OCTETS = bytes(range(256)) * 300


@pytest.fixture
def mta(world):
    return world.single()


@pytest.fixture
def drop(mta):
    return Drop(mta, 'ann', {'bob': mta.place.user('bob')})


def problems(mta):
    """Returns the texts of each rule's open alerts. A rule has one alert for each cause."""
    texts = {}
    for m in Api(mta).get('/v1/attention'):
        if m['rule'].startswith('folders') and m['level'] != 'solved':
            texts[m['rule']] = texts.get(m['rule'], '') + m['text'] + '\n'
    return texts


def arrive(mta, content, sender='bob', **envelope):
    answer = Api(mta).ask('POST', '/v1/messages', {
        'originator': mta.place.user(sender), 'recipients': [{'address': mta.place.user('ann')}],
        'content-type': 'p22', 'content': base64.b64encode(content).decode(), **envelope})
    assert 'mts-id' in answer.body


def ipm(*parts, tag=0xa0):
    return tlv(tag, tlv(0x31, tlv(0x6b, tlv(0x13, b'id'))) + tlv(0x30, b''.join(parts)))


def ia5(text):
    return tlv(0xa0, tlv(0x31, b'') + tlv(0x16, text))


def test_every_form_keeps_its_octets_and_is_followed_to_its_receipt(world):
    london, paris = world.pair()
    partner = {'addresses': [paris.place.user('bob')], 'receipt': True}
    here = Drop(london, 'ann', {'paris': partner})
    there = Drop(paris, 'bob', {'acme': london.place.user('ann')})
    cases = {'text': [(ORDER, 'general-text', 'iso-8859-1'),
                      (ORDER.replace(b'UNOC', b'UNOD'), 'general-text', 'iso-8859-2'),
                      (ORDER.decode('latin-1').replace('UNOC', 'UNOW').encode(), 'general-text', 'utf-8'),
                      (b'UNB\x1dUNOB\x1f1\x1cUNZ\x1d0\x1c\n\0\x1a', 'ia5-text', None),
                      ('a;€\n'.encode() * 9000, 'general-text', 'utf-8'),
                      (b'a;\x80\xe4\n', 'general-text', None)],
             'ia5': [(order(2), 'ia5-text', None)],
             'file': [(ALL_OCTETS, 'file-transfer', None)],
             'binary': [(ALL_OCTETS, 'bilaterally-defined', None)]}
    for form, files in cases.items():
        here.configure(partners={'paris': {**partner, 'send-as': form}})
        for n, (octets, _, _) in enumerate(files):
            here.put('paris', f'{form}{n}', octets)
        here.once()
    sent = {f'{form}{n}': case for form, files in cases.items() for n, case in enumerate(files)}
    wait_for(lambda: here.once().states('paris') == ['delivered'] * len(sent), 'the reports')
    for octets, about in there.once().take('acme'):
        original, kind, charset = sent.pop(about['subject'])
        assert (octets, about['type'], about['size']) == (original, kind, len(original))
        assert not charset or about['charset'].lower() == charset
        assert about['mts-id'] == here.statuses('paris', about['subject'])[0]['mts-id']
    assert not sent
    wait_for(lambda: set(here.once().states('paris')) == {'read'}, 'the receipts')
    assert set(here.statuses('paris')[0]['times']) == {'taken', 'sent', 'delivered', 'read'}
    assert london.entries('ann') == paris.entries('bob') == here.names('.work/taken') == []


def test_the_same_file_twice_is_two_messages_and_old_records_go(mta, drop):
    for _ in range(2):
        os.utime(drop.put('bob', 'order.edi', b'a;b'), (1, 1))
        drop.once()
    assert len(mta.messages('bob')) == 2 and drop.states('bob') == ['delivered'] * 2
    old, new = drop.statuses('bob')
    os.utime(drop.folders / '.work/followed' / old['id'], (1, 1))
    assert drop.once().statuses('bob') == [new]
    links = [json.loads(link.read_text()) for link in (drop.folders / '.work/submitted').iterdir()]
    assert links == [{'id': new['id']}]


def test_what_cannot_be_sent_comes_back(mta):
    drop = Drop(mta, 'ann', {'gone': mta.place.user('nobody')}, size_limit=1)
    files = {'order.edi': ORDER, 'empty': b'', 'huge': bytes(2**20 + 1), 'escapes': b'\xe4\x1b-Ax',
             'noise': random.Random(1).randbytes(50000)}
    for name, octets in files.items():
        drop.put('gone', name, octets)
    assert drop.once().states('gone') == ['refused'] * 4 + ['not-delivered']
    assert {p.name: p.read_bytes() for p in drop.folders.glob('gone/failed/*')} == files
    assert 'gone/failed. ' in problems(mta)['folders']
    assert not any(name in problems(mta)['folders'] for name in files), 'the name of a file is its subject'
    drop.put('gone', 'order.edi', b'second')
    first, second = drop.once().statuses('gone', 'order.edi')
    assert (first['reason-code'], first['diagnostic-code']) == (1, 0)
    for status, octets in (first, ORDER), (second, b'second'):
        assert (drop.folders / 'gone/failed' / status['failed-file']).read_bytes() == octets


@pytest.mark.parametrize('report', ['delivery', 'non-delivery'])
def test_a_failed_member_is_named_and_the_file_does_not_come_back(mta, report):
    mta.ctl('add', 'list', 'all', 'members=bob')
    mta.ctl('member', 'add', 'all', mta.place.user('nobody'))
    drop = Drop(mta, 'ann', {'all': {'addresses': [mta.place.user('all')], 'report': report}})
    drop.put('all', 'order.edi')
    wait_for(lambda: drop.once().states('all') == ['member-failed'], 'the report')
    [warning] = drop.folders.glob('all/failed/*')
    [member] = json.loads(warning.read_text())['not-delivered-to']
    assert 'S=nobody' in member and warning.name.endswith('.notice.json') and len(mta.messages('bob')) == 1
    assert 'all/failed' in problems(mta)['folders']
    [row] = drop.find('--state', 'failed')
    assert row['submitted'] == json.loads(warning.read_text())['times']['sent']
    warning.unlink()
    drop.once()
    assert not problems(mta)


def test_a_deputy_is_named_and_a_rename_stops_nothing(mta, drop):
    mta.ctl('add', 'mailbox', 'stand-in')
    mta.ctl('set', 'bob', 'deputy=stand-in', 'deputy-when=away')
    drop.once().put('bob', 'order.edi')
    mta.ctl('rename', 'ann', 'edi')
    mta.ctl('set', 'edi', 'display-name=EDI')
    assert drop.run('-t')[0] == 0
    arrive(mta, ipm(ia5(b'x')))
    [status], [(_, about)] = drop.once().statuses('bob'), drop.take('bob')
    assert 'stand-in' in str(status['delivered-to'])
    assert (status['from'], status['to']) == (about['to'], about['from'])


def test_a_restored_store_repeats_no_file(mta, drop, tmp_path):
    arrive(mta, ipm(ia5(b'x')))
    assert mta.run('backup', tmp_path / 'backup')[0] == 0 and len(drop.once().take('bob')) == 1
    mta.stop()
    shutil.rmtree(mta.store)
    assert mta.tool('--restore', tmp_path / 'backup')[0] == 0 and mta.start().entries('ann')
    assert not drop.once().take('bob') and not mta.entries('ann')
    arrive(mta, ipm(ia5(b'x')))
    assert len(drop.once().take('bob')) == 1


@pytest.mark.threads
def test_a_large_file_lets_other_partners_go_first(mta):
    drop = Drop(mta, 'ann', {'a': {'addresses': [mta.place.user('bob')], 'send-as': 'file'},
                             'b': mta.place.user('ann')})
    for partner, name, size in ('b', 'small', 2), ('a', 'large', 4 << 20), ('a', 'later', 2):
        drop.put(partner, name, b'x' * size)
    # If its report arrives quickly, the first event of a file is "delivered" instead of "pending".
    files = [event['fields']['file'] for event in drop.once().events(20802)]
    assert list(dict.fromkeys(files)) == ['small', 'large', 'later']
    mta.send(mta.place.user('bob'), [mta.place.user('bob')])
    bob = Drop(mta, 'bob', {'ann': mta.place.user('ann')}).once()
    assert [event['fields']['file'][-5:] for event in bob.events(20804)][1:] == ['large', 'later']


@pytest.mark.parametrize('overtake, names', [('all', ['later', 'large', 'larger']),
                                             ('none', ['large', 'larger', 'later'])])
def test_small_files_overtake_large_ones(mta, overtake, names):
    drop = Drop(mta, 'ann', {'a': {'addresses': [mta.place.user('bob')], 'send-as': 'file'}},
                overtake=overtake)
    for name, size in ('large', 4 << 20), ('larger', 5 << 20), ('later', 2):
        drop.put('a', name, b'x' * size)
    assert list(dict.fromkeys(event['fields']['file'] for event in drop.once().events(20802))) == names


def test_once_lets_a_file_settle_that_a_slow_round_has_seen_late(mta):
    drop = Drop(mta, 'ann', {'bob': mta.place.user('bob')}, settle=1, settle_unseen=0)
    drop.put('bob', 'order')
    arrive(mta, ipm(ia5(b'slow to fetch')))
    assert drop.once(LD_PRELOAD=FAULTY, SLOW_ON='slow to fetch').names('bob/out') == []


def test_a_held_file_that_takes_a_whole_turn_to_read_stops_no_other(mta):
    drop = Drop(mta, 'ann', {'bob': mta.place.user('bob')})
    drop.put('bob', 'half', ORDER[:-10].replace(b'NAD', b'FTX'))
    drop.put('bob', 'whole')
    assert drop.once(LD_PRELOAD=FAULTY, SLOW_ON='FTX').names('bob/out') == ['half']


def test_non_receipt(mta):
    drop = Drop(mta, 'ann', {'bob': {'addresses': [mta.place.user('bob')], 'receipt': True}})
    mta.ctl('set', 'bob', 'non-receipts=true')
    drop.put('bob', os.fsdecode(b'-M\xfcller\n' + b'\xfc' * 240))
    drop.once()
    mta.ctl('mailbox', 'delete', 'bob', mta.messages('bob')[0]['id'])
    wait_for(lambda: drop.once().states('bob') == ['not-read'], 'the notification')
    assert len(drop.names('bob/failed')) == 1 and 'bob/failed' in problems(mta)['folders']


def test_only_whole_plain_files_are_taken(mta, drop):
    out = drop.put('bob', 'a.TMP').parent
    (out / 'symbolic').symlink_to(drop.config)
    os.link(drop.config, out / 'hard')
    os.mkfifo(out / 'fifo')
    (out / 'folder').mkdir()
    drop.put('bob', '.hidden')
    left = drop.names(out)
    with open(out / 'slow', 'wb', buffering=0) as slow:
        slow.write(b'first half')
        drop.put('bob', 'whole')
        assert [s['file'] for s in drop.once().statuses('bob')] == ['whole']
        slow.write(b', second half')
    assert drop.once().statuses('bob', 'slow')[0]['size'] == 23
    assert drop.names(out) == left and 'cannot send bob/out/...: ' in problems(mta)['folders']


def test_a_file_rests_before_it_is_taken_however_old_it_looks(mta, drop):
    drop.configure(settle=3600)
    os.utime(drop.put('bob', 'appended'), (1, 1))
    arrive(mta, ipm(ia5(b'x')), 'stranger')
    with drop:
        wait_for(lambda: 'folders' in problems(mta), 'a whole round')
    assert drop.names('bob/out') == ['appended']
    drop.configure(settle=1)
    assert drop.once().states('bob') == ['delivered']


def test_all_that_arrives_becomes_files(mta, drop):
    many = ipm(*[ia5(b'x')] * 1000)
    forwarded = tlv(0xa9, tlv(0x31, b'') + ipm(ia5(b'inner'), tag=0x30))
    for content in ipm(ia5(ORDER), tlv(0x8e, b''), forwarded), ipm(), b'\xa0\x05junk', many:
        arrive(mta, content)
    arrive(mta, ipm(ia5(b'no IPM')), **{'content-type': 'voice'})
    arrive(mta, ipm(ia5(b'who?')), 'stranger')
    mta.send(mta.place.user('ann'), [mta.place.user('nobody')])
    got = [(octets, about['part'], about['parts'], 'problem' in about)
           for octets, about in drop.once().take('bob')]
    assert got == [(ORDER, 1, 3, False), (b'', 2, 3, False), (b'inner', 3, 3, False), (b'', 1, 1, True),
                   (b'\xa0\x05junk', 1, 1, True), (many, 1, 1, True), (ipm(ia5(b'no IPM')), 1, 1, True)]
    assert 'unknown/in' in problems(mta)['folders']
    [stranger] = drop.take('unknown')
    assert stranger[0] == b'who?' and drop.names('unknown/failed')
    shutil.rmtree(drop.folders / 'unknown/failed')
    drop.once()
    assert not problems(mta) and not mta.entries('ann')


def test_a_borrowed_name_chooses_no_folder(office):
    mta, bob, tess = office.start().mta, office.user('ghost'), office.peer.user('tess')
    drop = Drop(mta, 'cy', {'bob': bob, 'tess': tess})
    for local_id, name in ('one', bob), ('two', tess):
        office.peer.transfer(apdu.message(name, [office.user('cy')], local_id, ipm(ia5(ORDER))))
    mta.restart()
    [(_, about)] = drop.once().take('unknown')
    assert about['originator-borrowed'] and not drop.take('bob') and len(drop.take('tess')) == 1


def test_names_from_outside_stay_in_the_folder(mta, drop, tmp_path):
    placeholder = b'N' * 200
    file = tmp_path / placeholder.decode()
    file.write_bytes(b'data')
    mta.send('ann', ['bob'], 'subject', 'text', '--attach', file, '--attach', file)
    content = Api(mta).get(f"/v1/mailboxes{mta.place.mailbox('bob')}/{mta.messages('bob')[0]['id']}/content")
    names = {b'../../out/x': 'x', b'..\\..\\x': 'x', b'a.json': 'a.json.data', b'-f $(x);*': '_f___x___',
             b'..': r'part-\d.bin', b'L' * 196 + b'.edi': 'L{124}.edi'}
    for name in names:
        arrive(mta, content.replace(placeholder, name.rjust(len(placeholder), b'/')))
    got = [about['file'] for octets, about in drop.once().take('bob') if octets == b'data']
    for file, expected in zip(got, [name for name in names.values() for _ in 'ab'], strict=True):
        assert re.fullmatch(rf'\d{{8}}T\d{{6}}Z-\d+-00[23]-{expected}', file)
    records = 'seen', 'received'
    left = [p.name for p in drop.folders.rglob('*') if p.is_file() and p.parent.name not in records]
    assert sorted(left) == ['.health', 'clock', 'end-of-run', 'identity', 'instance', 'kept-without-limit',
                            'lock', 'mailbox', 'version']


def test_a_folder_that_is_a_link_holds_up_only_its_own_mail(mta, drop, tmp_path):
    folder, elsewhere = drop.once().folders / 'bob/in', tmp_path / 'elsewhere'
    folder.rename(elsewhere)
    folder.symlink_to(elsewhere)
    for sender in 'bob', 'stranger':
        arrive(mta, ipm(ia5(b'x')), sender)
    assert drop.run('--once')[0] == 1 and 'bob/in' in problems(mta)['folders-stopped']
    assert not os.listdir(elsewhere) and len(drop.take('unknown')) == 1
    folder.unlink()
    assert len(drop.once().take('bob')) == 1 and not problems(mta)


def test_it_outlasts_x400d_is_alone_and_is_missed(mta, drop):
    other = Drop(mta, 'ann', drop.settings['partners'], name='other')
    mta.stop()
    drop.put('bob', 'order.edi')
    with drop:
        assert 'is not responding' in drop.wait_event(20805)[0]['text'] and drop.names('bob/out')
        mta.start()
        wait_for(lambda: drop.states('bob') == ['delivered'], 'it is sent')
        assert 'another x400drop process is using' in drop.run('--once')[1]
        assert f'ann is served by {drop.folders} on ' in other.run('--once')[1]
    assert 'is not running' in problems(mta.restart())['folders-stopped']
    assert 'is refused as a second copy' in other.run('--once')[1]
    (other.folders / '.work/instance').unlink()
    other.once()
    assert not problems(mta)


def test_silence_raises_an_alarm_also_after_a_rename(mta, drop):
    Api(mta).post('/v1/observations', {'drop-mailbox': 'ann', 'folders': 'one', 'valid-s': 1})
    mta.ctl('rename', 'ann', 'edi')
    wait_for(lambda: 'edi: x400drop is not running' in str(problems(mta)), 'the alarm')
    assert 'folders-stopped' in problems(mta.restart())
    mta.ctl('set', 'edi', 'drop-folders=false')
    assert not problems(mta)


def test_a_restart_of_x400drop_ends_no_alarm(mta, drop):
    report = {'drop-mailbox': 'ann', 'folders': 'one', 'valid-s': 60, 'faults': []}
    fault = {'cause': 'other', 'text': 'no room'}
    for said, holds in ({'faults': [fault]}, True), ({'starting': True}, True), ({}, False):
        Api(mta).post('/v1/observations', report | said)
        assert ('folders-stopped' in problems(mta)) == holds


def test_folders_that_were_replaced_do_not_count_against_the_limit(mta, drop):
    for n in range(64):
        Api(mta).post('/v1/observations', {'drop-mailbox': 'ann', 'folders': str(n), 'valid-s': 0})
    drop.once()


def test_demo():
    shown = subprocess.check_output([ROOT / 'examples/demo/access', BUILD], text=True, timeout=HANGS)
    assert re.search(r'ORDERS:.*ORDRSP:.*"state": "read"', shown, re.S)
    assert len(shown.splitlines()) <= 45 and max(map(len, shown.splitlines())) <= 100


def test_mistakes_in_the_configuration(mta, drop):
    good, bob = dict(drop.settings), drop.settings['partners']['bob']
    assert drop.run('-t')[0] == 0 and not drop.names('.')
    for change, text in (({'mailbox': 'bob'}, 'drop-folders=true'), ({'setle': 1}, 'settle'),
                         ({'folders': str(drop.folders / 'x')}, 'No such file'),
                         ({'partners': []}, 'mapping'),
                         ({'partners': {'../x': bob}}, 'invalid partner folder name'),
                         ({'partners': {'a': None}}, 'addresses'),
                         ({'partners': {'unknown': bob}}, 'reserved for mail from unknown senders'),
                         ({'partners': {'a': bob, 'b': bob}}, 'already uses this address'),
                         ({'partners': {'a': {**bob, 'send-as': 'fax'}}}, 'binary')):
        drop.settings = dict(good)
        drop.configure(**change)
        status, said = drop.run('-t')
        assert status == 78 and text in said


def test_the_manual_has_every_key():
    source = (ROOT / 'src/conf/node/drop.c').read_text()
    keys = re.findall(r'^    (?:[A-Z_]+\(|\{\.name = )"([a-z-]+)"', source, re.M)
    assert keys == re.findall(r'^\.It Ic (\S+)', (ROOT / 'man/x400drop.conf.5').read_text(), re.M)


@pytest.mark.needs('root')
def test_its_user_may_use_only_its_mailbox(world):
    place = Place('london')
    mta = world.mta(place, site(place))
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'socket-group': 'nogroup',
                                      'drop-user': 'nobody'}))
    mta.start().directory.chmod(0o755)
    mta.ctl('set', 'ann', 'drop-folders=true')
    mta.send(place.user('ann'), [place.user('bob')])
    entry = mta.messages('bob')[0]['id']
    own, other = (f'/v1/mailboxes{place.mailbox(user)}' for user in ('ann', 'bob'))
    cases = [(f'GET {own}', '', 200), (f'GET {other}', '', 403), (f'DELETE {other}/{entry}', '', 403),
             (f'GET {own}/{entry}/content', '', 404), ('GET /v1/export', '', 403), ('GET /v1/queue', '', 403),
             ('GET /v1/aftn/map?address=AAAAMHAA', '', 200), ('GET /v1/aftn/map?address=bob', '', 403),
             ('GET /v1/address?text=bob', '', 400), ('POST /v1/observations', '{"gateway": "x"}', 400)]
    mta.send(place.user('bob'), [place.user('ann')])
    cases.append((f'DELETE {own}/{mta.messages("ann")[0]["id"]}', '', 200))
    for user, status in ('ann', 200), ('bob', 403):
        envelope = {'originator': place.user(user), 'recipients': [{'address': place.user('bob')}]}
        cases.append(('POST /v1/messages', json.dumps(envelope) + '\nx', status))
    script = ('import socket, sys\n'
              'for request in sys.argv[1:]:\n'
              ' s = socket.socket(socket.AF_UNIX)\n'
              ' s.connect("control"); s.sendall(request.encode()); print(int(s.recv(12)[9:]))')
    requests = [f'{line} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}' for line, body, _ in cases]
    said = subprocess.check_output([sys.executable, '-I', '-c', script, *requests], cwd=mta.directory,
                                   user='nobody', group='nogroup', timeout=HANGS)
    assert list(map(int, said.split())) == [status for _, _, status in cases]
    mta.ctl('mailbox', 'delete', 'bob', entry)
    wait_for(lambda: 'cn=bob' in str(mta.events(20207)), "the operator's deletion is logged")
    assert len(mta.events(20207)) == 1


@pytest.mark.needs('minutes')
def test_many_files_in_order_and_a_large_one_in_little_memory(mta, form):
    count, size = (10_000, 200 << 20) if form.full else (110, 24 << 20)
    drop = Drop(mta, 'ann', {'self': {'addresses': [mta.place.user('ann')], 'send-as': 'file'}})
    files, got = [*(b'%d' % n for n in range(count)), os.urandom(size)], []
    for n, octets in enumerate(files):
        drop.put('self', str(n), octets)
    with drop:
        wait_for(lambda: got.extend(drop.take('self')) or len(got) >= len(files), 'all arrive', HANGS)
        wait_for(lambda: not mta.entries('ann'), 'all reports are read')
        assert sanitizers.active or drop.memory_kib() < 20 << 10
    assert [octets for octets, _ in sorted(got, key=lambda file: file[1]['file'])] == files
    assert drop.states('self') == ['delivered'] * len(files)
