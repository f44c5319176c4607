# SPDX-License-Identifier: Apache-2.0
"""The state of an earlier x400aftn opens whole, and what was on its way arrives once. tests/upgrade/aftn.py
says what is in it."""
import contextlib
import copy
import json
import os
import shutil
import signal
import sqlite3
import time

import pytest

from harness import aftn as line, amhs, journal
from harness.aftn import CENTRE, Message, service
from harness.amc import TABLES
from harness.disk import MIB, Disk
from harness.drop import FAULTY
from harness.mta import wait_for
from harness.received import DELIVERED, REPORT, Received
from upgrade import aftn, clock, recording
from upgrade.compare import missing

UNKNOWN_NAME = (1, 0)
EDITION_IN_EFFECT = 20925  # an event number
NOTIFICATION = 0xa1  # the tag of such a content

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('aftn.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with aftn.opened(world, request.param) as opened:
        yield opened


def apdu(was, name):
    return Received(bytes.fromhex(was[name]))


def go_on(x):
    """Starts G1. Gives what it had still to pass to the centre, and to the AMHS."""
    x.gateway.start()
    return x.centre.take(5), x.tester.wait(3)


def assert_whole(x, was):
    """G1 reaches neither the centre nor the MTA's P1, so nothing changes."""
    x.centre.close()
    x.gateway.configure({'mta': f'{x.here.address}:{recording.NOWHERE}'})
    x.gateway.start()
    old, new = was['positions']['G1'], aftn.position(x)
    assert not missing(old, new)
    assert new['numbers'] == old['numbers']
    assert {case['case'] for case in x.cases()} == {n for n, c in old['cases'].items() if 'closed' not in c}
    for number, entry in old['entries'].items():
        for key in {'origin', 'number'} & entry.keys():
            assert number in [found['entry'] for found in x.journal(entry[key])]
    assert [entry['origin'] for entry in x.journal('text:outward')] == [aftn.OUTWARD.origin]
    assert not missing(was['channel'], aftn.channel(x))


def test_the_journal_and_the_cases_are_whole_and_can_be_searched(upgraded):
    assert_whole(*upgraded)


def test_what_was_on_its_way_arrives_once_and_the_numbers_go_on(upgraded):
    x, was = upgraded
    next_in, next_out = was['next']['G1']
    on_the_line, in_the_amhs = go_on(x)
    _, unconfirmed = line.read(bytes.fromhex(was['unconfirmed']), line.IA5)
    assert vars(on_the_line[0]) == vars(unconfirmed)
    assert [message.number for message in on_the_line] == list(range(next_out, next_out + 5))
    parts = [was['first-part'], *(m.text for m in on_the_line if m.origin == aftn.SPLIT.origin)]
    assert '\r\n'.join(part.rpartition('\r\n')[0] for part in parts) == aftn.SPLIT.text
    assert [m.text for m in on_the_line if m.originator == line.GATEWAY] == \
        ['URGENT FOR THE LINE', 'SVC OWED TO THE LINE']
    assert aftn.QUEUED in on_the_line

    [report] = [got for got in in_the_amhs if got.kind == REPORT]
    assert (report.subject, *report.outcomes.values()) == (apdu(was, 'split').identifier, DELIVERED)
    messages = {message.text: message for message in map(amhs.read, set(in_the_amhs) - {report})}
    assert messages.keys() == {'OWED', 'OWED TO THE MTA'} and messages['OWED'] == aftn.OWED

    x.centre.send(aftn.OWED, next_in - 1)  # The centre has missed the last ACK.
    assert 'already-ms' in x.order(aftn.ORDER)
    x.nothing_more()
    assert {case['case'] for case in x.cases()} < was['positions']['G1']['cases'].keys()


def test_old_messages_are_repeated_and_answered_and_old_cases_are_closed(upgraded):
    x, was = upgraded
    go_on(x)
    for named in f'IBA{was["outward-number"]:04}', aftn.OUTWARD.origin:
        x.centre.send(service(f'SVC QTA RPT {named}'))
    assert x.centre.texts(2) == ['OUTWARD', 'OUTWARD\r\nDUPE']
    x.centre.send(Message(f'SVC ADS {aftn.OUTWARD.origin}\r\nUNKNOWN BAAAFTAA', originator=CENTRE))
    [report] = x.tester.wait()
    assert (report.subject, *report.outcomes.values()) == (apdu(was, 'outward').identifier, UNKNOWN_NAME)
    x.tester.report(apdu(was, 'inward'), UNKNOWN_NAME)
    assert x.centre.texts() == [f'SVC ADS {aftn.INWARD.origin}\r\nGG AAAAMHAA\r\nUNKNOWN AAAAMHAA']

    case = x.case('unknown-originator')
    x.order({'case': case, 'action': 'tell-originator'})
    assert x.centre.texts()[0].startswith(f'SVC YOUR {aftn.STRANGER.origin} NOT DELIVERED')
    assert case not in [still['case'] for still in x.cases()]
    x.order({'case': x.case('not-delivered'), 'action': 'again'})
    assert x.tester.messages()[0].text == 'TOO LATE'
    x.nothing_more()


def test_acknowledgements_are_still_awaited_and_the_killed_gateway_passes_its_own_on(upgraded):
    x, was = upgraded
    go_on(x)
    x.cases()  # G1 now answers questions.
    x.second.start()
    [receipt] = x.tester.wait()
    assert (receipt.content[0], receipt.originator) == (NOTIFICATION, amhs.address('BAAAFTAB'))
    assert amhs.this_ipm(receipt) == amhs.this_ipm(apdu(was, 'distress-out'))
    assert not missing(was['positions']['G2'], aftn.position(x, 'G2'))
    x.second_centre.send(Message('NEXT'))
    assert x.tester.messages() == [Message('NEXT')]

    def overdue():
        found = {case['address']: case['case'] for case in x.cases() if case['kind'] == 'unacknowledged'}
        return len(found) >= 3 and found
    x.calendar.advance(5 * 60)
    cases = wait_for(overdue, 'all distress messages are overdue')
    assert cases.keys() == {'AAAAMHAA', 'BAAAFTAC', CENTRE}  # The last is for the SS that the operator wrote.
    assert was['positions']['G1']['cases'].keys().isdisjoint(cases.values())
    x.tester.notify(apdu(was, 'distress-in'))
    assert x.centre.texts() == [f'R {aftn.DISTRESS_IN.origin}']
    x.nothing_more()
    assert not x.second_centre.received


def test_an_old_backup_is_restored_and_known_for_a_copy(upgraded):
    x, was = upgraded
    shutil.rmtree(x.gateway.state)
    status, said = x.gateway.run('--restore', x.directory / 'aftn/G1.backup')
    assert status == 0, said
    x.gateway.start()
    x.case('restored')
    old = was['positions']['G1']['numbers']
    assert [entry.get('number') for entry in x.entries()][:len(old)] == old
    assert len(x.journal('action:withheld')) == 3 and not x.centre.received


@pytest.mark.parametrize('upgraded', recording.releases('aftn.json', since='0.6.0'), indirect=True,
                         ids=lambda path: path.name)
def test_an_edition_of_the_tables_is_not_logged_again(upgraded):
    """The event for a new edition shows that x400d has finished its check."""
    def logged():
        return [event['fields']['edition'] for event in x.mta.ctl('events', '--limit', 1000)
                if event['number'] == EDITION_IN_EFFECT]

    x, _ = upgraded
    tomorrow = time.strftime('%F', time.gmtime(x.calendar.now() + 86400))
    x.mta.ctl('aftn', 'import', '--at', tomorrow, TABLES)
    x.calendar.advance(86400)
    wait_for(lambda: tomorrow in logged(), 'the new edition is logged')
    assert logged() == ['first', tomorrow]


@pytest.mark.parametrize('upgraded', recording.releases('aftn.json', since='0.8.0'), indirect=True,
                         ids=lambda path: path.name)
def test_the_originator_of_an_unknown_message_can_still_be_told_of_its_failure(upgraded):
    x, _ = upgraded
    go_on(x)
    x.order({'case': x.case('misrouted'), 'action': 'answer'})
    [told] = x.centre.take()
    assert (told.to, told.text) == (('BAAAFTAA',), 'SVC YOUR MESSAGE NOT DELIVERED TO AAAAMHAA')


@pytest.mark.parametrize('upgraded', recording.releases('aftn.json', since='0.8.0'), indirect=True,
                         ids=lambda path: path.name)
def test_file_names_continue_after_those_of_a_restored_gateway(upgraded):
    x, was = upgraded
    x.second.start()
    x.ask('/v1/aftn/cases', 'G2')  # G2 now takes orders.
    assert aftn.next_file_name(x) > was['file-name']


# ---- from packed records to tables -----------------------------------------------------------------

BALLAST = 12_000


@pytest.fixture
def packed(world):
    """G1 has so many further memos that its migration takes a while. It must be whole after the test."""
    with aftn.opened(world, recording.HERE / '0.3.0') as (x, was):
        with journal.state(x.gateway) as db:
            db.executemany("INSERT INTO kept VALUES ('memos', ?, 1 << 60, zeroblob(200))",
                           ([b'ballast\0%b%d' % ((1 << 60).to_bytes(8, 'big'), n)] for n in range(BALLAST)))
        yield x.gateway
        assert_whole(x, was)
        assert journal.rows(x.gateway, "memos WHERE key = 'ballast'") == BALLAST
        assert journal.rows(x.gateway, "plans WHERE rejected_addressees = 'BAAAFTAA '") == 1
        assert journal.value(x.gateway, 'PRAGMA integrity_check') == 'ok'
        assert set(journal.value(x.gateway, 'SELECT group_concat(kind) FROM kept').split(',')) <= {
            'settings', 'seal', 'tallies', 'silent', 'counted', 'order', 'clock', 'file-names', 'admission',
            ''}


def progress(gateway):
    """(version, rows in the old table). The log stays as it is."""
    with contextlib.closing(sqlite3.connect(f'file:{gateway.state}/state.db?mode=ro', uri=True)) as db:
        return db.execute('SELECT user_version, count(*) FROM kept, pragma_user_version').fetchone()


def test_a_migration_that_is_killed_goes_on(packed):
    seen, doomed = [progress(packed)], copy.copy(packed)
    libraries = f'{clock.preloading()["LD_PRELOAD"]}:{FAULTY}'
    for octets in 1, 20_000, 60_000, 100_000, 200_000, 400_000, 800_000:
        doomed.prefix = [*packed.prefix, 'env', f'LD_PRELOAD={libraries}', f'KILL_AFTER_BYTES={octets}']
        status, said = doomed.run()
        assert status == -signal.SIGKILL, said
        seen.append(progress(packed))
        if seen[-1][1] < BALLAST / 2:
            break
    assert any(100 < rows < seen[0][1] for _, rows in seen), seen
    assert all(version > 1 for version, rows in seen if rows < seen[0][1]), '0.3.0 must refuse these'


@pytest.mark.needs('namespaces')
def test_a_migration_goes_on_after_a_full_disk(packed, tmp_path):
    _, before = progress(packed)
    with contextlib.closing(Disk(tmp_path / 'small', 'tmpfs', 16 * MIB)) as disk:
        small = copy.copy(packed)
        small.prefix, small.config = [*disk.prefix, *packed.prefix], packed.config.with_name('small.yaml')
        node = json.loads(packed.config.read_text()) | {'state': str(disk.directory)}
        small.config.write_text(json.dumps(node))
        for file in list(packed.state.glob('state.db*')):
            shutil.move(file, disk.path)
        filling = disk.fill()
        for room in 0, 40_000, 100_000, 600_000:
            os.truncate(filling, filling.stat().st_size - room)
            status, said = small.run()
            assert status == 1, said
            assert 'the disk may be full; the migration resumes at the next start' in said, said
        for file in disk.path.glob('state.db*'):
            shutil.copy(file, packed.state)
    assert 100 < progress(packed)[1] < before


def test_a_damaged_record_stops_the_migration_and_is_named(packed):
    with journal.state(packed) as db:
        row = db.execute("INSERT INTO kept VALUES ('plans', zeroblob(32), 1 << 60, x'01')").lastrowid
    status, said = packed.run()
    assert status == 1 and f"rowid {row} of the table 'kept' (plans) is damaged" in said
    with journal.state(packed) as db:
        db.execute('DELETE FROM kept WHERE rowid = ?', [row])
