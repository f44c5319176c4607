# SPDX-License-Identifier: Apache-2.0
"""Runs every example of docs/guide/programs.md. Only the console's port and state directory are changed."""
import contextlib
import json
import os
import pathlib
import re
import sqlite3
import subprocess
import sys

import pytest

from harness.console import Console, trust
from harness.mta import HANGS, X400CTL, wait_for
from harness.site import Place, site
from recovery.test_damage import sql

PAGE = (pathlib.Path(__file__).resolve().parents[3] / 'docs/guide/programs.md').read_text()
EDIFACT = b"UNB+UNOC:3+ACME+BISTRO+270101:0900+7'NAD+BY+++M\xfcller'UNZ+0+7'"
VARYING_FIELDS = {'id', 'originator'}


def blocks(language):
    return re.findall(f'^```{language}\n(.*?)^```', PAGE, re.S | re.M)


CREATE_TOKEN, VARIABLES, *CURL_EXAMPLES = blocks('sh')


class Reader:
    """Somebody in London who follows the page, and exchanges mail with Bob in Paris."""

    def __init__(self, console, paris, home):
        self.london, self.paris, self.home = console.mta, paris, home
        self.variables = VARIABLES.replace(':8443', f':{console.port}')
        self.environment = {'PATH': f'{X400CTL.parent}:{os.environ["PATH"]}',
                            'X400_SOCKET': str(self.london.socket)}
        self.london.ctl('add', 'contact', 'Bob', paris.place.user('bob'))
        subprocess.run(['bash', '-ec', CREATE_TOKEN.replace('/var/lib/x400-admin', str(console.state))],
                       cwd=home, env=self.environment, check=True)

    def start(self, script):
        return subprocess.Popen(['bash', '-ec', self.variables + script], cwd=self.home, env=self.environment,
                                stdout=subprocess.PIPE, text=True)

    def run(self, script):
        process = self.start(script)
        output, _ = process.communicate(timeout=HANGS)
        assert process.returncode == 0, script + output
        return output

    def receive_invoice(self, data):
        file = self.paris.directory / 'invoice.edi'
        file.write_bytes(data)
        erp = self.paris.messages('bob')[0]['originator']
        self.paris.send(self.paris.place.user('bob'), [erp], 'Invoice 815', 'Attached.', '--attach', file)

    def read_by_bob(self, count):
        messages = self.paris.wait_messages('bob', count)
        assert len(messages) == count
        return ''.join(str(self.paris.ctl('mailbox', 'read', 'bob', entry['id'])) for entry in messages)


@pytest.fixture(name='reader')
def reader_fixture(world, tmp_path):
    here, there = Place('london'), Place('paris', country='FR')
    console = Console(trust(world.mta(here, site(here, [there], ['ann']))).start()).start()
    try:
        yield Reader(console, world.mta(there, site(there, [here])).start(), tmp_path)
    finally:
        console.stop()


def is_excerpt(shown, actual):
    if isinstance(shown, dict):
        return all(name in actual and (name in VARYING_FIELDS or is_excerpt(value, actual[name]))
                   for name, value in shown.items())
    if isinstance(shown, list):
        return len(shown) == len(actual) and all(map(is_excerpt, shown, actual))
    return shown == actual


@pytest.mark.needs('curl')
def test_the_examples_for_curl(reader):
    def run_until_as_shown(script):
        shown = next(responses)
        return wait_for(lambda: is_excerpt(shown, actual := json.loads(reader.run(script))) and actual,
                        f'{script} prints {shown}')

    send, status, send_ats, list_inbox, read, finish, get_document = CURL_EXAMPLES
    responses = map(json.loads, blocks('json'))
    reader.environment['SENT'] = run_until_as_shown(send)['id']
    assert json.loads(reader.run(send))['id'] == reader.environment['SENT']
    run_until_as_shown(status)
    reader.run(send_ats)

    reader.receive_invoice(EDIFACT)
    reader.environment['ENTRY'] = run_until_as_shown(list_inbox)['items'][-1]['id']
    run_until_as_shown(read)
    assert not list(responses)
    reader.run(finish)
    assert (reader.home / 'invoice.edi').read_bytes() == EDIFACT
    assert not reader.london.messages('ERP')
    received = reader.read_by_bob(3)
    assert all(text in received for text in ('Please ship.', '(DEP-TST101', 'Thank you.'))

    reader.run(get_document)
    assert '/v1/mail/send' in json.loads((reader.home / 'openapi.json').read_text())['paths']


@pytest.mark.unrecorded('one message is too large for a capture')
def test_the_examples_for_python(reader):
    for name, code in zip(('x400', 'send', 'receive'), blocks('python'), strict=True):
        (reader.home / f'{name}.py').write_text(code)
    (reader.home / 'order.edi').write_bytes(EDIFACT)
    assert reader.run(f'{sys.executable} send.py') == reader.run(f'{sys.executable} send.py')
    assert 'order.edi' in reader.read_by_bob(1)

    too_large_to_decode = bytes(33 << 20)
    for data in too_large_to_decode, EDIFACT:
        reader.receive_invoice(data)
    wait_for(lambda: len(reader.london.entries('ERP')) == 3, 'the report and the invoices arrive')
    with reader.start(f'exec {sys.executable} receive.py') as receiver:
        try:
            wait_for(lambda: receiver.poll() or not reader.london.entries('ERP'), 'the mailbox is emptied')
            assert receiver.poll() is None
        finally:
            receiver.kill()
    with contextlib.closing(sqlite3.connect(reader.home / 'mail.db')) as database:
        rows = database.execute('SELECT part, data FROM mail').fetchall()
    assert sorted(json.loads(data)['kind'] for part, data in rows if part == 'json') == ['message', 'report']
    assert dict(rows)['2'] == EDIFACT
    assert len(dict(rows)['content']) > len(too_large_to_decode)


@pytest.mark.unrecorded('the mail is local')
def test_damaged_entries_do_not_stop_the_receiver(reader):
    mta, (library, _, receive) = reader.london, blocks('python')
    (reader.home / 'x400.py').write_text(library)
    (reader.home / 'receive.py').write_text(receive)
    for _ in range(3):
        mta.ctl('send', '--from', 'ann', '--to', 'ERP', '--text', 'Hello')
    mta.stop()
    (garbled,), (missing,), _ = sql(mta, 'SELECT id FROM objects ORDER BY id')
    sql(mta, f'UPDATE objects SET content = zeroblob(content_len) WHERE id = {garbled}')
    sql(mta, f'DELETE FROM objects WHERE id = {missing}')
    damaged = sorted(entry['id'] for entry in mta.start().entries('ERP'))[:2]
    with reader.start(f'exec {sys.executable} receive.py') as receiver:
        try:
            wait_for(lambda: receiver.poll() or len(mta.entries('ERP')) < 3, 'the intact entry is processed')
            assert receiver.poll() is None
        finally:
            receiver.kill()
    assert sorted(entry['id'] for entry in mta.entries('ERP')) == damaged
