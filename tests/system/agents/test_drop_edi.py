# SPDX-License-Identifier: Apache-2.0
"""What may leave "out", for whom, and under which names files appear in "in"."""
import ctypes
import itertools
import json
import os
import re

import pytest

from harness.drop import FAULTY, Drop
from harness.mta import wait_for

HELD, MISCOUNTED = 20830, 20831


def order(to='WERK:14', reference='7', count=1, lines=1):
    return (f"UNB+UNOA:3+ACME+{to}+301224:0900+{reference}'UNH+1+ORDERS:D'" + "QTY+21:12'" * lines
            + f"UNT+{lines + 2}+1'UNZ+{count}+{reference}'").encode()


@pytest.fixture
def mta(world):
    return world.single()


def held(drop):
    return {event['fields']['file']: event['fields']['detail'] for event in drop.events(HELD)}


def watch_reads(path):
    """An inotify descriptor that has data as soon as any process reads the file."""
    libc, in_access = ctypes.CDLL(None), 1
    watch = open(libc.inotify_init1(os.O_NONBLOCK | os.O_CLOEXEC), 'rb')
    assert libc.inotify_add_watch(watch.fileno(), bytes(path), in_access) >= 0
    return watch


def test_half_an_interchange_stays_until_its_end_comes(mta):
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')}, out_alarm=1)
    cut = {'early': b'UN', 'large': order(lines=450_000)[:-1], 'second': order() + order()[:50]}
    for name, octets in {**cut, 'miscounted': order(count=2), 'plain': b'a;b\n'}.items():
        drop.put('p', name, octets)
    with watch_reads(drop.folders / 'p/out/large') as reads_of_large, drop:
        wait_for(lambda: len(held(drop)) == 3 and 'has no trailer' in mta.run('health')[1], 'the warning')
        assert reads_of_large.read()
        with open(drop.folders / 'p/out/second', 'ab') as file:
            file.write(order()[50:])
        wait_for(lambda: drop.states('p') == ['delivered'] * 3, 'the completed file')
        assert not reads_of_large.read(), 'an unchanged file is scanned only once'
        assert drop.names('p/out') == ['early', 'large']
    assert [event['fields']['file'] for event in drop.events(MISCOUNTED)] == ['miscounted']
    assert [status['interchange'] for status in drop.statuses('p')] == ['miscounted', 'unchecked', 'whole']
    (drop.folders / 'p/out/early').unlink()
    drop.put('p', 'large', cut['large'] + b"'")
    assert not drop.once().names('p/out') and len(mta.messages('bob')) == 4
    wait_for(lambda: mta.run('health')[0] == 0, 'all is well')


def test_whatever_lies_in_out_becomes_a_warning(mta):
    reasons = {'.a.edi': 'hidden', 'a.edi.1f.partial': 'temporary', 'a.edi~': 'temporary',
               'a.csv': "'take' setting", 'a.ed': "'take' setting", 'b.edi': 'marker file is missing',
               'c.edi.ok': 'no matching data file', '.folder': 'hidden'}
    drop = Drop(mta, 'ann', {f'p{n}': mta.place.user(f'u{n}') for n in range(len(reasons))},
                take=['*.edi*'], out_marker='.ok').once()
    (drop.folders / 'p7/out/.folder').mkdir()
    for n, name in enumerate(list(reasons)[:-1]):
        drop.put(f'p{n}', name)
    assert not re.search('not sent|cannot send|cannot be sent', drop.run('--once')[1])
    drop.configure(out_alarm=1)
    with drop:
        wait_for(lambda: len(drop.events(20805)) == len(reasons), 'the warnings')
    warnings = sorted(event['fields']['detail'] for event in drop.events(20805))
    for (name, reason), said in zip(reasons.items(), warnings):
        assert f'/out/{name}: ' in said and reason in said
    drop.put('p5', 'b.edi.ok', b'')
    assert drop.once().states('p5') and not drop.names('p5/out')
    assert not list(drop.folders.glob('.work/marker*'))


def test_files_in_an_out_that_is_not_served_are_a_warning(mta):
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')})
    for folder in 'former', 'unknown':
        path = drop.put(folder, 'order')
        assert f'WARNING - there are files in {folder}/out' in drop.once().run('status')[1]
        path.unlink()
    assert drop.once().run('status') == (0, 'X400DROP OK - nothing has failed or is overdue\n')


def test_status_counts_held_files_and_tells_of_one_beside_out(mta):
    drop = Drop(mta, 'ann', {'a': mta.place.user('bob'), 'b': mta.place.user('cy')}, ignore=['README'])
    half, upload = drop.put('a', 'half', order()[:-1]), drop.put('b', 'order.part')
    drop.put('a', 'ebcdic', order().decode().encode('cp500'))
    drop.put('a', 'preamble', b'JOB 1\n' + order())
    status, said = drop.once().run('status')
    assert status == 0 and said.endswith('; 2 files are held in out folders\n')
    assert [status['interchange'] for status in drop.statuses('a')] == ['unchecked'] * 2
    upload.rename(drop.folders / 'a/README')
    half.rename(drop.folders / 'b/order')
    drop.configure(out_alarm=1)
    warning = "it is in the partner's folder instead of b/out\n"
    wait_for(lambda: drop.once().run('status')[1].endswith(warning), 'the warning')


def test_files_in_the_top_folder_are_a_warning(mta):
    drop = Drop(mta, 'ann', {'a': mta.place.user('bob')}, ignore=['README'], out_alarm=1)
    for name in 'README', 'backups.txt', 'order':  # x400-backup writes the second.
        (drop.folders / name).write_bytes(order())
    strays = {'top folder instead': drop.folders / 'order', 'top-level out folder': drop.put('.', 'order')}
    for place, path in strays.items():
        warning = f'WARNING - cannot send order: it is in the {place}'
        wait_for(lambda: warning in drop.once().run('status')[1], 'the warning')
        # Not everybody who sees alerts may read file names, which become subjects.
        wait_for(lambda: f'cannot send a file: it is in the {place}' in mta.run('health')[1], 'the alert')
        path.unlink()
    assert drop.once().run('status')[0] == 0


def test_a_file_that_nobody_takes_from_in_is_a_warning(mta):
    drop = Drop(mta, 'ann', {'a': mta.place.user('bob')}).once()
    path = drop.folders / 'a/in/order'
    path.write_bytes(order())
    assert drop.once().run('status')[0] == 0
    os.utime(path, (1, 1))
    assert 'WARNING - a file has been waiting in a/in for more than 1440 min' in drop.once().run('status')[1]
    wait_for(lambda: 'has been waiting in a/in' in mta.run('health')[1], 'the matter')
    drop.configure(collect_alarm=0)
    assert drop.once().run('status')[0] == 0


def test_a_name_hides_no_other_warning_and_can_be_ignored(mta):
    def status():
        return drop.once().run('status')[1]

    drop = Drop(mta, 'ann', {'a': mta.place.user('bob'), 'b': mta.place.user('cy')}, out_alarm=1)
    half = drop.put('b', 'half', order()[:-1])
    for partner in 'ab':
        drop.put(partner, '.keep')
    wait_for(lambda: drop.run('--once')[1].count('cannot send') == 3, 'all warnings')
    assert re.search('has no trailer.*also: .*a/out/.keep.*also: .*b/out/.keep', status())
    failed = half.rename(drop.folders / 'b/failed/half')
    assert 'b/failed' in status()
    failed.unlink()
    assert 'hidden' in status()
    drop.configure(ignore=['.keep', 'test*'])
    drop.put('a', 'TEST1')
    assert 'X400DROP OK' in status() and not mta.messages('bob')


@pytest.mark.parametrize('settle, reason', [(0, 'has the file open'), (3600, 'still being written')])
def test_a_writer_that_never_ends_becomes_a_warning(mta, settle, reason):
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')}, out_alarm=1, settle=settle)
    with open(drop.put('p', 'journal'), 'ab', buffering=0) as file, drop:
        wait_for(lambda: file.write(b'x') and reason in str(drop.events(20805)), 'the warning')


def test_the_header_chooses_the_partner(mta):
    drop = Drop(mta, 'ann', {
        'a': {'addresses': [mta.place.user('bob')], 'edi-ids': ['WERK:14'], 'check': 'counts'},
        'b': {'addresses': [mta.place.user('cy')], 'edi-ids': ['WERK', 4012345000009]},
        'c': {'addresses': [mta.place.user('di')], 'check': 'none'}})
    cases = [('unknown', order(), 'a'), ('unknown', order('WERK:ZZZ') * 2, 'b'),
             ('unknown', order('4012345000009'), 'b'), ('c', order('NEW')[:-5], 'c'), ('b', b'text', 'b'),
             ('unknown', order('NEW'), 'NEW with no qualifier'), ('unknown', b'text', 'not an EDI'),
             ('unknown', order() + order('WERK'), 'different'), ('unknown', order()[:-1], 'no trailer'),
             ('c', order(), 'another partner, a'), ('a', order('NEW'), 'recipient NEW'),
             ('a', b'text', 'not an EDI'), ('a', order(count=2), 'incorrect count')]
    for codec in 'utf-16-le', 'utf-16-be':
        octets = order(reference=codec[-2:].upper()).decode().encode(codec)
        cases += [('unknown', octets, 'a'), ('b', octets[:-30], 'no trailer')]
    cases += [('b', b'\0\x0aHelloWorld', 'b'), ('b', b'\0\0x', 'b'), ('b', b'\0', 'no trailer')]
    for n, (folder, octets, _) in enumerate(cases):
        drop.put(folder, str(n), octets)
    drop.put('unknown', '12', order())
    drop.once()
    for n, (folder, octets, end) in enumerate(cases):
        if len(end) == 1:
            assert [status['partner'] for status in drop.statuses('*', str(n))] == [end]
        else:
            assert end in held(drop)[str(n)] and (drop.folders / folder / f'out/{n}').read_bytes() == octets
    assert '12' in drop.names('unknown/out')


def test_names_follow_the_pattern_and_replace_nothing(mta):
    partner = {'addresses': [mta.place.user('ann')], 'send-as': 'file'}
    drop = Drop(mta, 'ann', {'p': partner}, in_name='{reference}_{type}_{sender}_{recipient}_{counter}.edi',
                in_marker='.ok', descriptions_apart=True)
    drop.put('p', '1', order(reference='../../x y'))
    drop.put('p', 'letter.ok', b'Dear Ann')
    wait_for(lambda: len(drop.once().names('p/in')) == 4, 'both files')
    letter, name = drop.names('p/in')[0], '_._.._x_y_ORDERS_ACME_WERK_00000001.edi'
    assert re.fullmatch(r'\d{8}T\d{6}Z-\d{19}-001-letter.ok.data', letter)
    assert drop.names('p/in') == [letter, f'{letter}.ok', name, f'{name}.ok']
    assert json.loads((drop.folders / f'p/descriptions/{name}.json').read_text())['file'] == name

    other = drop.folders / 'p/in/7_ORDERS_ACME_WERK_00000002.edi'
    other.write_bytes(b'older')
    drop.put('p', '2', order())
    wait_for(lambda: 'a file with that name already exists' in drop.run('--once')[1], 'the alarm')
    assert other.read_bytes() == b'older' and len(drop.names('p/descriptions')) == 2
    other.unlink()
    drop.configure(partners={'p': {**partner, 'in-name': 'p{counter}.{date}.{time}.{name}'}})
    drop.put('p', 'x.csv', b'a;b')
    wait_for(lambda: re.fullmatch(r'p00000003\.\d{8}\.\d{6}\.x\.csv', drop.once().names('p/in')[-2]), 'it')
    assert other.read_bytes() == order()

    good = drop.settings
    for key, value, words in [
            ('in_name', '{type}.edi', 'must contain {id}'), ('in_name', 'a/{id}', 'only letters'),
            ('in_name', '.{id}', 'only letters'), ('in_name', '{id', 'one of'),
            ('in_name', '{id}{typ}', 'one of'), ('in_name', '{id}{name}{name}', 'too long'),
            ('in_marker', '.json', 'such as .ok'), ('out_marker', './x', 'such as .ok'),
            ('partners', {'p': {**partner, 'edi-ids': ['A', 'A']}}, 'already uses A')]:
        drop.settings = dict(good)
        drop.configure(**{key: value})
        status, said = drop.run('-t')
        assert status == 78 and words in said


@pytest.mark.needs('minutes')
@pytest.mark.plain('a library is preloaded')
def test_markers_counter_and_common_folder_survive_a_kill_at_every_step(mta):
    def take():
        for marker in drop.folders.glob('p/in/*.ok'):
            assert marker.stem not in got
            got[marker.stem] = marker.with_suffix('').read_bytes()
            for ending in '', '.json', '.ok':
                marker.with_suffix(ending).unlink()

    partner = {'addresses': [mta.place.user('ann')], 'edi-ids': ['WERK'], 'report': 'non-delivery'}
    drop = Drop(mta, 'ann', {'p': partner}, in_name='{counter}', in_marker='.ok', out_marker='.ok').once()
    got, sent = {}, []
    for step in itertools.count(1):
        sent.append(order(reference=step))
        drop.put('unknown', 'order', sent[-1])
        drop.put('unknown', 'order.ok', b'')
        status, _ = drop.run('--once', LD_PRELOAD=FAULTY, KILL_AT=str(step))
        take()
        assert drop.run('--once', LD_PRELOAD=FAULTY)[0] == 0
        take()
        assert list(got.values()) == sent
        assert not drop.names('p/in') + drop.names('p/out') + drop.names('unknown/out')
        if status == 0:
            break
    assert step > 20


def from_sender(sender, **options):
    return order(to='ACME', **options).replace(b'+ACME+ACME+', f'+{sender}+ACME+'.encode())


def deliver(mta, sender, octets):
    mta.send(mta.place.user(sender), [mta.place.user('ann')], 'order', octets.decode())


def test_partners_share_the_address_of_a_clearing_centre(mta):
    centre = mta.place.user('bob')
    partners = {'werk': {'addresses': [centre], 'edi-ids': ['WERK:14']},
                'lager': {'addresses': [centre], 'edi-ids': ['LAGER']},
                'direct': {'addresses': [mta.place.user('cy')], 'edi-ids': ['DIRECT']}}
    drop = Drop(mta, 'ann', partners)
    for sender in 'WERK:14', 'LAGER:ZZZ', 'DIRECT':
        deliver(mta, 'bob', from_sender(sender))
    deliver(mta, 'cy', from_sender('LAGER'))
    drop.once()
    assert {name: [octets.split(b'+')[2] for octets, _ in drop.take(name)] for name in partners} == {
        'werk': [b'WERK:14'], 'lager': [b'LAGER:ZZZ'], 'direct': [b'LAGER']}
    said = drop.run('status')[1]
    assert "EDI sender 'DIRECT'" in said and 'edi-ids' in said and len(drop.take('unknown')) == 1

    drop.configure(partners={**partners, 'centre': {'addresses': [centre]}})
    deliver(mta, 'bob', b'a note from the centre')
    deliver(mta, 'bob', from_sender('WERK:14') + from_sender('LAGER'))
    deliver(mta, 'bob', from_sender('LAGER'))
    assert len(drop.once().take('centre')) == 2 and len(drop.take('lager')) == 1


@pytest.mark.parametrize('apart', [False, True])
def test_the_warning_shows_an_unknown_sender_and_the_setting(office, apart):
    tess = office.start().peer.user('tess')
    shorter = tess.replace('/O=Test', '')
    drop = Drop(office.mta, 'ann', {'other': office.user('bob'), 'werk': shorter}, descriptions_apart=apart)
    office.arrive('ann')
    status, said = drop.once().run('status')
    assert status == 1 and 'partners.werk.addresses' in said

    drop.settings['partners']['werk']['addresses'].append(re.search("the sender '(.*?)'", said)[1])
    drop.configure()
    office.arrive('ann')
    assert drop.once().names('werk/in')


def test_an_arriving_interchange_is_marked_if_it_is_truncated(mta):
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')})
    for octets in order(), order()[:-9], order(count=2), b'UN', vda(b'')[:200]:
        deliver(mta, 'bob', octets)
    taken = drop.once().take('p')
    assert [about.get('interchange') for _, about in taken] == ['whole', 'cut', 'miscounted', None, 'cut']
    assert [event['fields']['file'] for event in drop.events(20812)] == [taken[n][1]['file'] for n in (1, 4)]


def vda(line_end, width=128, items=1):
    records = [b'51101KUNDE    LIEFERANT0045600457301224', *[b'51201WERK 519'] * items,
               b'5190200000010000001']
    return b''.join(record.ljust(width) + line_end for record in records)


def test_a_truncated_vda_file_is_held(mta):
    drop = Drop(mta, 'ann', {'p': {'addresses': [mta.place.user('bob')], 'edi-ids': ['WERK']},
                             'lax': {'addresses': [mta.place.user('cy')], 'check': 'none'}})
    whole = [vda(b''), vda(b'', items=50) + b'\r\n', vda(b'\r\n', items=50) + b'\x1a', vda(b'\n')[:-1],
             vda(b'\n', width=0), b'51101;a list of articles;that is no VDA file;1\n']
    cut = [vda(b'')[:20], vda(b'')[:256], vda(b'')[:-1], vda(b'\r\n')[:260], vda(b'\n', items=50)[:-120],
           vda(b'\n', width=0)[:50], vda(b'') + vda(b'')[:128]]
    for n, octets in enumerate(whole + cut):
        drop.put('p', f'{n:02}', octets.replace(b'00457', b'%05d' % n))
    drop.put('lax', 'cut', cut[1])
    assert drop.once().names('p/out') == [f'{n:02}' for n in range(len(whole), len(whole + cut))]
    assert all('VDA' in reason for reason in held(drop).values()) and not drop.names('lax/out')
