# SPDX-License-Identifier: Apache-2.0
"""Finding, keeping, resending and withdrawing interchanges."""
import contextlib
import csv
import datetime
import io
import json
import os
import shutil
import subprocess
import tarfile
import time

import pytest

from harness.ber import ia5, tlv
from harness.disk import MIB, Disk
from harness.drop import X400DROP, Drop, RemoteDrop, edifact, x12
from harness.mta import HANGS, wait_for
from harness.site import Place, site
from harness.tester import ipm
from harness.wire import Wire

pytestmark = pytest.mark.unrecorded('lines are cut')

INTERCHANGE, HELD = 20813, 20830
TRADACOMS = b"STX=ANA:1+5011:SHOP+5022:MILL+301224+T77'MHD=1+ORDHDR:9'MTR=2'MHD=2+ORDERS:9'MTR=2'END=2'"
CALL_OFF = b'51101KUNDE    LIEFERANT0045600457301224\r\n51902\r\n'
ADVICE = b'71103KUNDE    LIEFERANT0000800009301224'.ljust(128) + b'71902'.ljust(128)


@pytest.fixture
def mta(world):
    return world.single()


@pytest.fixture
def drop(mta):
    """Its files come back to its own "in"."""
    return Drop(mta, 'ann', {'p': {'addresses': [mta.place.user('ann')], 'send-as': 'file'}})


def passed(drop, **files):
    """Sends the files, and returns the contents that arrive."""
    for name, octets in files.items():
        drop.put('p', name, octets)
    wait_for(lambda: not {'pending', 'sent'} & set(drop.once().states('p')), 'the reports')
    return [octets for octets, _ in drop.take('p')]


def age(drop, days, *patterns):
    for pattern in patterns:
        for path in drop.folders.glob(pattern):
            os.utime(path, (time.time() - days * 86400,) * 2)


def references(drop, *criteria):
    return [row.get('reference') for row in drop.find('--direction', 'out', *criteria)]


def test_every_interchange_of_every_syntax_is_found_in_both_directions(drop):
    def fields(rows):
        return [tuple(row[key] for key in ('reference', 'type', 'sender', 'recipient')) for row in rows]

    passed(drop, a=edifact(1) + edifact('A"2', ['INVOIC', 'DESADV', 'INVOIC'], 'MÜLLER'), b=x12(33),
           c=TRADACOMS, d=CALL_OFF + CALL_OFF.replace(b'457', b'458'), e=ADVICE,
           f=edifact(6).replace(b"'", b'\n')[:-1])
    expected = [('1', 'ORDERS', 'ACME', 'BISTRO'), ('A"2', 'INVOIC,DESADV', 'MÜLLER', 'BISTRO'),
                ('000000033', '810', 'ACME', 'DINER'), ('T77', 'ORDHDR,ORDERS', '5011', '5022'),
                ('00457', '4905', 'KUNDE', 'LIEFERANT'), ('00458', '4905', 'KUNDE', 'LIEFERANT'),
                ('00009', '4913', 'LIEFERANT', 'KUNDE'), ('6', 'ORDERS', 'ACME', 'BISTRO')]
    assert fields(item for status in drop.statuses('p') for item in status['interchanges']) == expected
    logged = [event['fields'] for event in drop.events(INTERCHANGE)]
    for state in 'delivered', 'received':
        rows = drop.find('--state', state)
        assert fields(rows) == fields(event for event in logged if event['state'] == state) == expected
        assert all(row['submitted'] and row['delivered'] and row['mts-id'] for row in rows)
    for criteria, found in {'--reference 33': ['000000033'], '--reference 3': [], '--reference a"2': ['A"2'],
                            '--type desadv': ['A"2'], '--sender MÜL*': ['A"2'], '--recipient 5022': ['T77'],
                            '--reference 1 --type INVOIC': [], '--file e --partner p': ['00009'],
                            '--partner q': [], '--since +1h': [], '--until -1h': []}.items():
        assert references(drop, *criteria.split()) == found, criteria


def invoices(reference, *numbers):
    body = ''.join(f"UNH+1+INVOIC:D:96A:UN'BGM+380:::X+{number}+9'UNT+3+1'" for number in numbers)
    return f"UNB+UNOC:3+A+B+301224:0900+{reference}'{body}UNZ+{len(numbers)}+{reference}'".encode()


def test_an_invoice_is_found_by_its_number(drop):
    passed(drop, a=invoices(1, 'R-1', 'R?+2,5') + invoices(2, '007', 'R"4'),
           b=x12(3).replace(b'~SE', b'~BIG*20301224*I5**PO6~SE'),
           c=x12(4).replace(b'~SE', b'~BEG*00*SA*PO6~SE'),
           d=TRADACOMS.replace(b"ORDERS:9'", b"ORDERS:9'ORD=O8::301224'"))
    for wanted, found in {'r+2,5': [('1', 'R+2,5')], '7': [('2', '007')], '380': [], '5': [],
                          'R*': [('1', 'R-1,R+2,5'), ('2', 'R"4')], 'I5': [('000000003', 'I5')],
                          'PO6': [('000000004', 'PO6')], 'O8': [('T77', 'O8')]}.items():
        for direction in 'in', 'out':
            rows = drop.find('--direction', direction, '--document', wanted)
            assert [(row['reference'], row['document']) for row in rows] == found, wanted


def test_no_match_is_qualified_if_documents_were_omitted(drop):
    passed(drop, a=invoices(1, *range(1, 10_003)))
    assert drop.statuses('p')[0]['documents-omitted'] == 2 and references(drop, '--document', '9999') == ['1']
    assert 'than are recorded' in drop.run('find', '--document', '10001')[1]
    assert 'than are recorded' not in drop.run('find', '--reference', '2')[1]


def test_interchanges_after_a_truncated_one_are_found(drop):
    drop.settings['partners']['p']['check'] = 'none'
    drop.configure()
    passed(drop, a=edifact(1).split(b'UNZ')[0] + edifact(2) + edifact(3), b=x12(4).split(b'GE*')[0] + x12(5))
    assert [int(row['reference']) for row in drop.find('--direction', 'in')] == [1, 2, 3, 4, 5]
    assert [status['interchange'] for status in drop.statuses('p')] == ['cut', 'cut']


def test_a_day_is_selected_by_its_name(drop):
    passed(drop, a=edifact(1))
    [path] = drop.folders.glob('p/received/*')
    then = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(days=3)
    path.write_text(json.dumps({**json.loads(path.read_text()), 'delivered': then.strftime('%FT%TZ')}))
    for offset, count in (-1, 0), (0, 1), (1, 0):
        day = (then.astimezone() + datetime.timedelta(days=offset)).strftime('%A').lower()
        assert len(drop.find('--since', day, '--until', day)) == count


def test_output_and_mistakes(drop):
    passed(drop, a=edifact('=1,2'), b=b'no interchange')
    rows = list(csv.DictReader(io.StringIO(drop.run('find', '--csv', '--direction', 'out')[1])))
    assert [(row['file'], row['reference']) for row in rows] == [('a', "'=1,2"), ('b', '')]
    assert rows[0]['location'] in drop.run('find')[1]
    for wrong in ('resend', 'withdraw', 'find --state lost', 'find --since someday', 'find --json --csv',
                  'resend --direction in', '--reference 1', 'status --json', 'find --partner a --partner b'):
        assert drop.run(*wrong.split())[0] == 2, wrong
    assert "no partner 'q'" in drop.run('find', '--partner', 'q')[1]
    (drop.folders / 'p/status/x.0000000000000000.json').write_text('{"state": "del')
    status, said = drop.run('find', '--reference', '5')
    assert status == 1 and 'x.0000000000000000.json: the record is damaged' in said
    assert drop.run('resend', '--file', 'a')[0] == 1 and not drop.names('p/out')


def test_a_large_file_with_very_many_interchanges(drop):
    passed(drop, a=b''.join(edifact(n) + b' ' * 400 for n in range(10_003)))
    [status] = drop.statuses('p')
    assert [item['reference'] for item in status['interchanges']] == [str(n) for n in range(10_000)]
    assert status['interchanges-omitted'] == 3


def test_history_outlasts_the_status_file_and_then_expires(drop):
    archived = f'20301224T180000Z-{7:019}-001-ORDERS-123.json'
    everything = '.work/followed/*', '.work/repeats/*', 'p/sent/*.json', 'p/received/*'
    os.utime(drop.put('p', 'a.json', edifact(1)), (1, 1))
    passed(drop)
    [status] = drop.statuses('p')
    copy = drop.folders / f'p/sent/{status["id"]}.json'
    copy.write_text('')  # as after a power failure
    drop.once()
    assert json.loads(copy.read_text()) == status
    age(drop, 89, *everything)
    assert not drop.once().statuses('p') and len(drop.find('--reference', '1')) == 2
    assert (drop.folders / status['location']).read_bytes() == edifact(1)
    (drop.folders / 'p/received/notes.json').write_text('{}')
    (drop.folders / 'p/received' / archived).write_text('{}')
    age(drop, 91, *everything)
    drop.configure(keep_sent=0)
    assert len(drop.once().names('p/sent')) == 2 and drop.names('p/received') == [archived, 'notes.json']
    drop.configure(keep_sent=90)
    assert not drop.once().names('p/sent') + drop.names('.work/repeats')


def test_a_file_without_a_delivery_report_is_kept_too(mta):
    drop = Drop(mta, 'ann', {'p': {'addresses': [mta.place.user('bob')], 'report': 'non-delivery'}})
    drop.put('p', 'a')
    assert drop.once().run('resend', '--file', 'a')[0] == 0
    age(drop.once(), 31, '.work/followed/*')
    assert [row['location'][:7] for row in drop.once().find()] == ['p/sent/'] * 2


def test_the_orders_of_a_day_are_sent_again_once_and_in_order(drop):
    orders = {'z.edi': edifact(1) + edifact(2), 'y' * 245 + '.edi': edifact(3), 'x.edi': edifact(4)}
    for name, octets in {**orders, 'invoice.edi': edifact(5, ['INVOIC'])}.items():
        passed(drop, **{name: octets})
    first, *_, last = (datetime.datetime.fromisoformat(s['times']['taken']).astimezone().date().isoformat()
                       for s in sorted(drop.statuses('p'), key=lambda s: s['id']))
    drop.configure(take=['*.edi'], out_marker='.ok')
    for _ in range(2):
        for _ in range(2):
            assert drop.run('resend', '--type', 'ORDERS', '--since', first, '--until', last)[0] == 0
        assert passed(drop) == list(orders.values())
    original, *copies = drop.statuses('p', 'x.edi')
    assert [(copy['subject'], copy['resend-of']) for copy in copies] == [('x.edi', original['id'])] * 2


@pytest.mark.parametrize('answer, files', [(b'\n', 0), (b'y\n', 1)])
def test_resend_asks_on_a_terminal(drop, answer, files):
    passed(drop, a=edifact(1) + edifact(2))
    keyboard, terminal = os.openpty()
    with open(keyboard, 'wb', 0) as typing, open(terminal) as stdin:
        typing.write(answer)
        done = subprocess.run([X400DROP, 'resend', '-c', drop.config, '--reference', '1'], stdin=stdin,
                              capture_output=True, timeout=HANGS, check=False)
    assert b'has 2 interchanges' in done.stdout and len(drop.names('p/out')) == files


def test_commands_do_not_trust_what_users_can_write(mta, tmp_path):
    partners = {'p': mta.place.user('ann'),
                'q': {'addresses': [mta.place.user('bob')], 'report': 'non-delivery'}}
    drop, outside = Drop(mta, 'ann', partners), tmp_path / 'outside'
    outside.mkdir()
    (outside / 'file').write_bytes(edifact(9))
    drop.put('q', 'private', edifact(2))
    passed(drop, a=edifact(1))
    shutil.copy(next(drop.folders.glob('q/status/*')), drop.folders / 'p/status')
    forged = {'id': '0' * 16, 'state': 'unsent', 'file': '../../.work/identity'}
    (drop.folders / f'p/status/x.{"0" * 16}.json').write_text(json.dumps(forged))
    os.mkfifo(drop.folders / f'p/status/x.{"1" * 16}.json')
    (drop.folders / 'p/out/link').symlink_to(outside / 'file')
    assert references(drop, '--partner', 'p') == ['1'] and drop.run('withdraw', '--partner', 'p')[0] == 1
    shutil.rmtree(drop.folders / 'p/out')
    (drop.folders / 'p/out').symlink_to(outside)
    assert drop.run('resend', '--partner', 'p')[0] == 1 and os.listdir(outside) == ['file']
    (drop.folders / 'p/out').unlink()
    kept = drop.once().folders / drop.statuses('p', 'a')[0]['location']
    kept.unlink()
    kept.symlink_to(outside / 'file')
    assert drop.run('resend', '--partner', 'p')[0] == 1 and not drop.names('p/out') + drop.names('p/failed')


@pytest.mark.needs('root')
@pytest.mark.plain('it changes its user')
def test_root_acts_as_the_owner_of_the_folders(drop):
    passed(drop, a=edifact(1))
    subprocess.run(['chown', '-R', '4711:4712', drop.folders], check=True)
    assert drop.run('resend', '--reference', '1')[0] == 0
    [about] = map(os.stat, drop.folders.glob('p/out/*'))
    assert (about.st_uid, about.st_gid, about.st_mode & 0o777) == (4711, 4712, 0o660)


def test_mail_arrives_although_the_partners_folder_is_read_only(drop, request):
    """Sites that use it as the root directory of an SFTP account have created its subfolders themselves."""
    drop.configure(keep_sent=0)
    (drop.once().folders / 'p').chmod(0o550)
    request.addfinalizer(lambda: (drop.folders / 'p').chmod(0o750))
    if os.geteuid() == 0:
        drop.prefix = ['setpriv', '--bounding-set=-dac_override', '--inh-caps=-dac_override']
    assert passed(drop, a=edifact(1)) == [edifact(1)]
    assert 'is not recorded' in str(drop.events(20805))


def test_a_repeated_interchange_is_held_until_it_is_renamed(drop):
    corrected = edifact(1, ['ORDCHG'])
    assert passed(drop, a=edifact(1), b=edifact(1)) == [edifact(1)]
    assert passed(drop, c=corrected, d=ADVICE, e=b'a;b') == [corrected, ADVICE, b'a;b']
    assert passed(drop, f=edifact(1).replace(b"'", b"'\r\n"), g=edifact(2) + corrected, h=ADVICE,
                  i=b'a;b') == [b'a;b']
    reasons = {event['fields']['file']: event['fields']['detail'] for event in drop.events(HELD)}
    assert 'interchange 1 was already submitted' in reasons['b'] and 'also has new' in reasons['g']
    age(drop, 91, '.work/repeats/*')
    assert drop.once().once().names('p/out') == list('bfgh'), 'a held file never leaves by itself'
    (drop.folders / 'p/out/b').rename(drop.folders / 'p/out/b.resend')
    assert passed(drop) == [edifact(1)] and drop.statuses('p', 'b')[0]['file'] == 'b'


def test_a_failed_file_or_a_copy_for_another_partner_is_no_repetition(mta):
    drop = Drop(mta, 'ann', {'a': mta.place.user('bob'), 'p': mta.place.user('nobody')})
    drop.put('a', 'order', edifact(1))
    passed(drop, order=edifact(1))
    (drop.folders / 'p/failed/order').rename(drop.folders / 'p/out/order')
    passed(drop)
    assert drop.states('p') == ['not-delivered'] * 2


@contextlib.contextmanager
def deferring(mta):
    mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
    yield
    mta.ctl('set', mta.place.server, 'minimum-free-disk=1')


def test_a_copy_of_a_withdrawn_order_is_no_repetition(mta, drop):
    with deferring(mta):
        drop.put('p', 'a', edifact(1))
        assert drop.run('--once')[0] == 1
        drop.put('p', 'a', edifact(1))
        assert drop.run('withdraw', '--state', 'waiting')[0] == 4
    assert passed(drop) == [edifact(1)] and drop.names('p/failed') == ['a']
    (drop.folders / 'p/failed/a').rename(drop.folders / 'p/out/a')
    assert passed(drop) == [], 'the partner has the copy'


def test_a_bounced_order_may_be_written_again(mta):
    drop = Drop(mta, 'ann', {'p': mta.place.user('nobody')})
    passed(drop, a=edifact(1))
    assert [row['state'] for row in drop.find('--state', 'failed')] == ['not-delivered']
    (drop.folders / 'p/failed/a').unlink()
    assert not drop.find('--state', 'failed')
    passed(drop, b=edifact(1))
    assert drop.states('p') == ['not-delivered'] * 2


def test_a_file_that_fails_again_is_resent_again(mta):
    drop = Drop(mta, 'ann', {'p': mta.place.user('nobody')})
    passed(drop, order=edifact(1))
    for count, criteria in enumerate([('--state', 'failed')] * 2 + [('--reference', '1')], 2):
        status, said = drop.run('resend', *criteria)
        assert status == 0 and len(drop.names('p/out')) == 1 and not drop.names('p/failed'), said
        passed(drop)
        assert drop.states('p') == ['not-delivered'] * count
        assert [row['id'] for row in drop.find('--state', 'failed')] == [drop.statuses('p')[-1]['id']]


def test_a_held_copy_stays_when_the_original_bounces(office):
    mta = office.start().mta
    mta.ctl('connector', 'pause', mta.place.connector(office.peer.place))
    drop = Drop(office.mta, 'ann', {'p': office.peer.user('tess')})
    for name in 'abc':
        drop.put('p', name, edifact(1))
    with drop:
        drop.wait_event(HELD, 2)
        [item] = wait_for(office.mta.queue, 'the original is queued')
        office.mta.ctl('queue', 'return', item['item'])
        wait_for(lambda: drop.states('p') == ['not-delivered'], 'the bounce has arrived')
    assert drop.statuses('p')[0]['resend-safe'] and drop.once().names('p/out') == ['b', 'c']
    drop.put('p', 'd', edifact(1))
    assert drop.once().names('p/out') == ['b', 'c'] and len(drop.states('p')) == 2, 'a new file is a decision'


def test_a_copy_of_an_uncertain_order_is_held(mta, drop):
    with deferring(mta):
        drop.put('p', 'a', edifact(1))
        assert drop.run('--once')[0] == 1
    [path] = drop.folders.glob('.work/due/*')
    record = json.loads(path.read_text())
    record['own']['doubt-ms'] = int(time.time() - 86400) * 1000
    path.write_text(json.dumps(record))
    assert passed(drop, a=edifact(1)) == [] and drop.states('p') == ['uncertain']
    assert 'may not have arrived' in drop.events(HELD)[-1]['fields']['detail']
    shutil.copy2(drop.folders / 'p/failed/a', drop.folders / 'p/out/b')
    assert passed(drop) == []
    (drop.folders / 'p/failed/a').rename(drop.folders / 'p/out/a')
    assert passed(drop) == [edifact(1)]


def test_a_waiting_resend_is_not_doubled_and_its_withdrawal_releases_no_copy(mta, drop):
    passed(drop, a=edifact(1))
    [original] = drop.statuses('p')
    with deferring(mta):
        for _ in range(2):
            assert drop.run('resend', '--id', original['id'])[0] == 0
            assert drop.run('--once')[0] == 1 and not drop.names('p/out')
        assert drop.run('withdraw', '--file', 'a')[0] == 4
    assert passed(drop, b=edifact(1)) == []
    (drop.folders / 'p/failed/a').rename(drop.folders / 'p/out/a')
    assert passed(drop) == [edifact(1)]


def test_a_resend_renews_the_memory_of_its_interchanges(drop):
    passed(drop, a=edifact(1))
    age(drop, 91, '.work/repeats/*')
    assert drop.run('resend', '--file', 'a')[0] == 0
    drop.configure(keep_sent=100)
    assert passed(drop) == [edifact(1)]
    drop.configure(keep_sent=90)
    assert passed(drop.once(), b=edifact(1)) == []


def test_an_edited_copy_is_not_resent(drop):
    passed(drop, a=b'quantity;100')
    (drop.folders / drop.statuses('p')[0]['location']).write_bytes(b'quantity;900')
    status, said = drop.run('resend', '--file', 'a')
    assert status == 1 and 'was modified' in said and not drop.names('p/out')


def test_files_that_are_withdrawn_from_out_can_still_be_found(drop):
    passed(drop, a=edifact(1) + edifact(2))
    drop.put('p', 'upload.part', edifact(3))
    drop.put('p', 'private', edifact(4)).chmod(0)
    if os.geteuid() == 0:
        rights = '-dac_override,-dac_read_search'
        drop.prefix = ['setpriv', f'--bounding-set={rights}', f'--inh-caps={rights}']
    assert drop.run('resend', '--reference', '1')[0] == 0
    status, said = drop.run('withdraw', '--file', 'a')
    assert status == 0 and 'has 2 interchanges' in said and 'its state is delivered' in said
    assert drop.run('withdraw', '--partner', 'p')[0] == 0 and drop.names('p/out') == ['upload.part']
    assert {row['state'] for row in drop.find('--reference', '2')} == {'delivered', 'received', 'failed'}
    assert drop.run('withdraw', '--file', 'upload.part')[0] == 0


def test_a_record_does_not_point_to_a_later_file_with_its_name(mta):
    drop = Drop(mta, 'ann', {'p': mta.place.user('nobody')})
    passed(drop, a=edifact(1))
    (drop.folders / 'p/failed/a').unlink()
    passed(drop, a=edifact(22))
    assert [row.get('location') for row in drop.find()] == [None, 'p/failed/a']


@pytest.mark.parametrize('folder', ['sent', 'received'])
def test_an_unusable_history_folder_is_only_a_warning(drop, tmp_path, folder):
    link = drop.once().folders / 'p' / folder
    link.symlink_to(tmp_path)
    with drop:
        for number in 1, 2:
            drop.put('p', str(number), edifact(number))
        wait_for(lambda: drop.states('p') == ['delivered'] * 2 and len(drop.names('p/in')) == 4, 'the files')
        wait_for(lambda: f'WARNING - a file is not recorded in p/{folder}' in drop.run('status')[1], 'it')
        link.unlink()
        assert drop.run('resend', '--reference', '1')[0] == 0
        wait_for(lambda: drop.states('p') == ['delivered'] * 3 and drop.run('status')[0] == 0, 'the recovery')
    age(drop, 31, '.work/followed/*')
    assert len(drop.once().names('p/sent')) == 6


def test_a_large_history_is_expired_once_a_day(drop):
    passed(drop, a=edifact(1))
    for number in range(5000):
        (drop.folders / f'p/sent/{number}').touch()
    age(drop.once(), 91, 'p/received/*')
    assert drop.once().names('p/received')
    age(drop, 2, '.work/history-expired')
    assert not drop.once().names('p/received')


def test_leftovers_are_sent_only_on_request(drop):
    leftovers = {'Desktop.INI': b'[a]', '~$Orders.xlsx': b'\6j.doe', 'a.edi.bak': edifact(1),
                 'zeros.edi': bytes(4096), 'half.csv': b'a;b\n' * 20000 + bytes(600),
                 'half.edi': edifact(2) + bytes(4096)}
    wanted = {'a.tar': tarfile.TarInfo('a').tobuf() + bytes(1024), 'b.txt': 'text'.encode('utf-16-le'),
              'c.xml': b'<order/>', 'padded.edi': edifact(1).ljust(512, b'\0')}
    assert passed(drop, **leftovers, **wanted) == list(wanted.values())
    assert '4 files are held' in drop.run('status')[1]
    for name in 'a.edi.bak', 'half.csv':
        (drop.folders / 'p/out' / name).rename(drop.folders / f'p/out/{name}.resend')
    assert passed(drop) == [leftovers['a.edi.bak'], leftovers['half.csv']]
    assert drop.run('resend', '--file', 'half.csv')[0] == 0 and passed(drop) == [leftovers['half.csv']]


def test_an_oversized_file_is_refused_unread(drop):
    """A scan would take hours, and would then hold the file for its missing trailer."""
    os.truncate(drop.put('p', 'huge', edifact(1)[:-9]), 1 << 39)
    assert references(drop) == [None] and drop.once().names('p/failed') == ['huge']
    (drop.folders / 'p/failed/huge').unlink()
    assert 'size-limit' in drop.statuses('p')[0]['reason']


def test_an_empty_covering_note_is_omitted(office):
    drop = Drop(office.start().mta, 'ann', {'p': office.peer.user('tess')})
    for texts in ('', 'order', '\r\n'), ('',):
        office.arrive('ann', content=ipm(*(tlv(0xa0, tlv(0x31), ia5(text)) for text in texts)))
    assert [(data, about['parts']) for data, about in drop.once().take('p')] == [(b'order', 1), (b'', 1)]


@pytest.mark.needs('namespaces')
def test_a_filling_disk_is_a_warning(mta, drop, tmp_path, monkeypatch):
    monkeypatch.delenv('X400_IGNORE_DISK_SIZE')
    with contextlib.closing(Disk(tmp_path / 'small', 'tmpfs', 4 * MIB)) as disk:
        drop.configure(folders=str(disk.directory))
        drop.prefix = disk.prefix
        assert drop.once().run('status')[0] == 0
        (disk.path / '.filling').write_bytes(bytes(int(3.7 * MIB)))
        assert 'WARNING - the disk' in drop.once().run('status')[1]
        wait_for(lambda: 'folders:disk-low' in str(mta.look('/v1/attention')), 'the alert')
        drop.configure(disk_alarm=0)
        assert drop.once().run('status')[0] == 0


@pytest.mark.needs('namespaces')
@pytest.mark.parametrize('is_shared', [True, False], ids=['one-disk', 'two-disks'])
def test_each_filling_disk_is_one_fault(world, tmp_path, is_shared):
    def filling_disk(name):
        disk = disks.enter_context(contextlib.closing(Disk(tmp_path / name, 'tmpfs', 256 * MIB)))
        (disk.path / 'filling').write_bytes(bytes(136 * MIB))
        return disk

    def disk_alerts():
        alerts = [a for a in mta.look('/v1/attention') if a['id'].startswith(('disk:', 'folders:disk-low'))]
        return alerts if len(alerts) == 2 else None

    def rows():
        return sorted(a['rule'] for a in wait_for(disk_alerts, 'both alerts') if 'part-of' not in a)

    expected = ['disk'] if is_shared else ['disk', 'folders']
    with contextlib.ExitStack() as disks:
        of_store = filling_disk('first')
        of_folders = of_store if is_shared else filling_disk('second')
        london = Place('london')
        mta = world.mta(london, site(london), store=of_store.directory / 'store', prefix=of_store.prefix)
        mta.start().ctl('set', london.server, 'disk-alarm=50')
        (of_folders.path / 'folders').mkdir()
        drop = Drop(mta, 'ann', {'p': london.user('bob')})
        drop.configure(folders=str(of_folders.directory / 'folders'), disk_alarm=50)
        drop.prefix = of_folders.prefix
        drop.once()
        assert rows() == expected

        # The free space is now above the limit of x400d, but not far enough to resolve its alert.
        mta.ctl('set', london.server, 'disk-alarm=40')
        wait_for(lambda: 'until 122 MiB are free' in str(disk_alerts()), 'the new limit')
        assert rows() == expected


def test_files_are_withdrawn_while_the_server_is_down(mta, drop):
    mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
    for name, octets in ('a', edifact(1)), ('b', edifact(2)), ('c', x12(3)):
        drop.put('p', name, octets)
    status, said = drop.run('--once')
    location = drop.statuses('p')[0]['location']
    assert status == 1 and location in said and (drop.folders / location).read_bytes() == edifact(1)
    mta.ctl('set', mta.place.server, 'minimum-free-disk=1')
    mta.stop()
    with drop:
        wait_for(lambda: 'not responding' in drop.run('status')[1], 'the first round')
        status, said = drop.run('withdraw', '--type', 'ORDERS')
    assert status == 0 and 'withdrawn to p/failed/a' in said and drop.names('p/failed') == ['a', 'b']
    mta.start()
    assert passed(drop) == [x12(3)] and drop.run('withdraw', '--reference', '3')[0] == 1
    (drop.folders / 'p/failed/a').rename(drop.folders / 'p/out/a')
    assert passed(drop) == [edifact(1)]


@pytest.fixture
def uploading(office):
    """A large file is first in line, and the next file may not overtake it."""
    with Wire(office.start().address, office.port) as wire:
        partner = {'addresses': [office.user('bob')], 'send-as': 'file'}
        drop = RemoteDrop(office.mta, 'ann', {'p': partner}, wire.at)
        drop.put('p', 'large', b'poison' * (4 * MIB))
        drop.put('p', 'next')
        yield drop, wire


@pytest.mark.parametrize('overtake', ['none', 'others'])
def test_a_file_is_withdrawn_during_its_upload(office, uploading, overtake):
    drop, wire = uploading
    drop.configure(overtake=overtake)
    wire.bulk_may_pass.clear()
    with drop:
        wait_for(lambda: wire.has_met_bulk, 'the upload')
        [row] = drop.statuses('p')
        (drop.folders / f'p/status/{row["id"]}.give-up').touch()
        wire.bulk_may_pass.set()
        wait_for(lambda: drop.states('p') == ['refused', 'delivered'], 'the next file')
    assert drop.statuses('p')[0]['withdrawn'] and len(office.mta.messages('bob')) == 1


def backdate_deferral(drop):
    [path] = drop.folders.glob('.work/due/*')
    record = json.loads(path.read_text())
    record['own']['deferred-ms'] = int(time.time() * 1000) - 241 * 60_000
    path.write_text(json.dumps(record))


def test_a_file_that_is_never_accepted_is_given_up_but_not_in_an_outage(office, uploading):
    drop, wire = uploading
    wire.cuts = lambda data: b'poison' in data
    assert [drop.run('--once')[0] for _ in range(6)] == [1] * 6
    backdate_deferral(drop)
    assert drop.run('--once')[0] == 1 and drop.states('p') == ['waiting'], 'no other file was accepted'
    drop.settings['partners']['q'] = {'addresses': [office.user('cy')]}
    drop.configure(retry_limit=0)
    drop.put('q', 'other')
    assert drop.run('--once')[0] == 1 and not drop.names('q/out')
    assert drop.run('--once')[0] == 1 and drop.states('p') == ['waiting'], 'there is no limit'
    del drop.settings['retry-limit']
    drop.configure()
    wire.refused = range(1000)
    assert drop.run('--once')[0] == 1 and drop.states('p') == ['waiting']
    wire.refused = ()
    assert drop.once().states('p') == ['refused', 'delivered'] and drop.names('p/failed') == ['large']
    assert 'retry-limit' in drop.statuses('p')[0]['reason']


def test_a_full_store_does_not_exhaust_the_retry_limit(mta, drop):
    mta.ctl('set', mta.place.server, 'minimum-free-disk=60000000')
    drop.put('p', 'a')
    for _ in range(6):
        assert drop.run('--once')[0] == 1
        backdate_deferral(drop)
    assert drop.states('p') == ['waiting']
