# SPDX-License-Identifier: Apache-2.0
"""x400aftn --backup and --restore. test_user_guide.py runs them under systemd, with the gateway's user."""
import concurrent.futures
import contextlib
import fcntl
import shutil
import sqlite3
import subprocess

import pytest

from harness import journal
from harness.aftn import Message
from harness.mta import X400CTL, wait_for

pytestmark = pytest.mark.needs('minutes')


def refuses(gateway, option, file, words):
    status, said = gateway.run(option, file)
    assert status == 1 and words in said, said


def test_a_backup_under_traffic_brings_the_journal_back(circuit, tmp_path):
    x, file = circuit('ack'), tmp_path / 'saved'
    x.centre.send(Message('BEFORE'))
    x.tester.messages()
    with contextlib.closing(sqlite3.connect(x.gateway.state / 'state.db', timeout=60)) as db, db:
        db.execute("INSERT INTO kept VALUES ('several steps', '', 1 << 60, zeroblob(20000000))")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        backup = pool.submit(x.gateway.run, '--backup', file)
        while not backup.done():
            x.centre.send(Message(f'DURING {x.centre.next_number}'))
            x.tester.messages()
    assert backup.result() == (0, '') and file.stat().st_mode & 0o777 == 0o600
    x.centre.send(Message('AFTER'))
    x.tester.messages()
    refuses(x.gateway, '--restore', file, 'is not empty')

    x.gateway.stop()
    shutil.rmtree(x.gateway.state)
    assert x.gateway.run('--restore', file)[0] == 0
    x.gateway.start()
    assert [case['kind'] for case in x.cases()] == ['restored']
    assert x.journal('text:before') and not x.journal('text:after')
    x.mta.ctl('aftn', 'open')
    x.nothing_more()
    assert not x.cases()
    wait_for(lambda: 'after a restore' not in x.mta.run('health')[1], 'the alarm ends')

    done = subprocess.run([X400CTL, '--socket', x.mta.socket, 'backup', tmp_path / 'mta.tar'], check=True,
                          capture_output=True, text=True)
    assert 'G1' in done.stderr and 'x400aftn --backup' in done.stderr


def test_file_names_do_not_repeat_after_restores(circuit, tmp_path):
    x, file = circuit('files'), tmp_path / 'saved'
    assert x.gateway.run('--backup', file)[0] == 0
    x.nothing_more()
    assert int(x.centre.collected_names[0].removesuffix('.aftn')) < 100
    for _ in range(2):
        x.gateway.stop()
        shutil.rmtree(x.gateway.state)
        assert x.gateway.run('--restore', file)[0] == 0
        x.gateway.start()
        wait_for(x.cases, 'the case about the restore')
        x.mta.ctl('aftn', 'open')
        x.nothing_more()
    x.gateway.stop()
    x.gateway.start()
    x.nothing_more()
    names = x.centre.collected_names
    assert len(names) >= 4 and names == sorted(set(names))
    assert {len(name) for name in names} == {len('000000000001.aftn')}


def test_a_backup_leaves_checkpoints_to_a_running_gateway(circuit, tmp_path):
    """gateway/state/backup.c says how one of its own could lose messages."""
    x = circuit('ack')
    x.centre.send(Message('ONLY IN THE LOG'))
    x.tester.messages()
    assert x.gateway.run('--backup', tmp_path / 'saved') == (0, '')
    assert b'ONLY IN THE LOG' in (tmp_path / 'saved').read_bytes()
    assert b'ONLY IN THE LOG' not in (x.gateway.state / 'state.db').read_bytes()


def test_what_is_not_whole_is_neither_saved_nor_restored(circuit, tmp_path):
    gateway, file, bad = circuit('ack').gateway, tmp_path / 'saved', tmp_path / 'bad'
    database = gateway.state / 'state.db'
    gateway.kill()
    with open(tmp_path / 'saved.part', 'w') as part:
        fcntl.flock(part, fcntl.LOCK_EX)
        refuses(gateway, '--backup', file, 'another backup')
    assert gateway.run('--backup', file) == (0, '')
    whole = file.read_bytes()

    refuses(gateway, '--backup', database, 'the live state database')
    gateway.configure({'minimum-free-disk': 10 ** 9})
    refuses(gateway, '--backup', file, 'minimum-free-disk')
    gateway.configure({'minimum-free-disk': None})
    database.write_bytes(whole[:4096].ljust(database.stat().st_size, b'\xff'))
    refuses(gateway, '--backup', file, 'is damaged')
    assert file.read_bytes() == whole and not list(tmp_path.glob('saved?*'))

    database.write_bytes(whole)
    status, said = gateway.run()
    assert status == 78 and '--restore' in said
    shutil.rmtree(gateway.state)
    flipped = [whole[:at] + bytes([whole[at] ^ 1]) + whole[at:][1:] for at in (0, len(whole) // 2, -40, -1)]
    for octets in (b'', whole[:-1], whole[:-96], whole + b'\0', *flipped):
        bad.write_bytes(octets)
        refuses(gateway, '--restore', bad, 'is damaged')
    gateway.configure({'mta-name': 'G2'})
    refuses(gateway, '--restore', file, 'is a backup of x400aftn G1')
    assert not gateway.state.exists()
    gateway.configure({'mta-name': 'G1'})
    assert gateway.run('--restore', file)[0] == 0
    gateway.start()


def test_no_index_hides_what_a_restore_has_withheld(circuit, tmp_path):
    x = circuit('ack')
    x.nothing_more()
    wait_for(lambda: not x.mta.queue(), 'all is confirmed')
    x.gateway.stop()
    list(journal.fill(x.gateway, 510, x.calendar.now()))
    x.gateway.start()
    x.cases()
    x.centre.ack = False
    x.mta.ctl('aftn', 'write', '--text', 'SVC LAST OF ITS BLOCK')
    assert x.centre.texts() == ['SVC LAST OF ITS BLOCK']
    x.mta.ctl('aftn', 'write', '--priority', 'SS', '--text', 'MAYDAY')
    x.gateway.kill()
    with journal.state(x.gateway) as db:  # So all that are due are written at the start, in one go.
        db.execute("INSERT INTO search (search) VALUES ('delete-all')")
        db.execute('UPDATE search_progress SET next_serial = 0')
    x.gateway.start()
    wait_for(lambda: journal.indexed(x.gateway) and x.journal('text:block'), 'the index')
    assert x.gateway.run('--backup', tmp_path / 'saved') == (0, '')
    x.gateway.kill()
    shutil.rmtree(x.gateway.state)
    assert x.gateway.run('--restore', tmp_path / 'saved')[0] == 0
    x.gateway.start()
    assert '511' in [entry['entry'] for entry in x.journal('action:withheld')]
    assert len(x.journal('action:withheld text:MAYDAY')) == 1
