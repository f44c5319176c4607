# SPDX-License-Identifier: Apache-2.0
"""Resending and deleting stored mail by filter (BULK COMMANDS in x400ctl(1))."""
import concurrent.futures
import contextlib
import json
import re
import select
import signal
import socket
import subprocess

import pytest
from commands.terminal import at_terminal
from harness import apdu
from harness.api import Api
from harness.mta import HANGS, X400CTL, wait_for
from harness.tester import ipm
from messages.test_stored_mail import follow

pytestmark = pytest.mark.unrecorded('the tests are about commands')


@pytest.fixture
def mta(office):
    office.start({office.here.server: {'archive': True}})
    return office.mta


def run_with_fault(mta, fault, *words, request=5):
    """Runs x400ctl through a relay, which calls fault(process) while it holds back the response to the
    request with this number. Returns the exit status, standard output and standard error."""
    path, items = mta.directory / 'relay', 0
    with socket.create_server(str(path), family=socket.AF_UNIX) as listener:
        listener.settimeout(HANGS)
        process = subprocess.Popen([X400CTL, '--socket', path, *words], text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        client = listener.accept()[0]
    with (concurrent.futures.ThreadPoolExecutor() as pool, client, socket.socket(socket.AF_UNIX) as server,
          contextlib.suppress(ConnectionError)):
        output = pool.submit(process.communicate, timeout=HANGS)
        server.connect(str(mta.socket))
        while True:
            sender = select.select([client, server], [], [], HANGS)[0][0]
            data = sender.recv(65536)
            if not data:
                break
            is_request = sender is client and data.startswith((b'POST ', b'DELETE '))
            items += is_request and not data.startswith(b'POST /v1/affected')
            if items == request and data.startswith(b'HTTP/'):
                fault(process)
            (server if sender is client else client).sendall(data)
    return process.returncode, *output.result()


def lengths(mta, user):
    return [entry['content-length'] for entry in mta.messages(user)]


def test_each_recipient_gets_one_copy_and_failures_are_named(mta, office):
    ann, bob, cy = map(office.user, ('ann', 'bob', 'cy'))
    mta.send(ann, [bob, cy], 'first', 'x', '--report', 'delivery')
    office.peer.transfer(apdu.message(office.user('ghost'), [ann], 'forged', ipm()))
    mta.send(ann, [bob], 'second', 'x' * 50)
    mta.wait_reports('ann', 1)
    before, command = lengths(mta, 'bob'), ('archive', 'resend', '--filter', 'since:-30m')
    _, forged, _ = mta.ctl(*command, '--dry-run')['items']
    status, screen = at_terminal(mta, *command)
    assert status == 1 and 'Resend 3 messages?' in screen and lengths(mta, 'bob') == before
    assert '3 skipped: a copy of a selected message' in screen and 'skipped: a report' in screen

    status, screen = at_terminal(mta, *command, answer='y')
    assert status == 1 and '2 messages resent' in screen
    assert f'{forged["id"]} failed: the sender of this message may be spoofed' in screen
    assert lengths(mta, 'bob') == 2 * before and lengths(mta, 'cy') == 2 * before[:1]


@pytest.mark.parametrize('fault', ['interrupted', 'killed', 'crash'])
def test_a_resumed_run_sends_everything_once_and_in_order(mta, office, fault, form):
    many = form.pick(120, 10000)
    office.flood('ann', many)
    command = 'archive', 'resend', '--filter', 'since:-1h', '--to', 'bob'  # Also matches the new copies.

    def crash(_):
        mta.kill()
        mta.start()
        raise ConnectionError

    faults = {'interrupted': lambda process: process.send_signal(signal.SIGINT),
              'killed': lambda process: process.kill(), 'crash': crash}
    status, report, errors = run_with_fault(mta, faults[fault], *command)
    run = re.search(r'--resume (\d+)', errors)[1]
    if fault == 'crash':
        assert status == 3 and '\n4 messages resent' in report and '1 may or may not' in report
    if fault == 'interrupted':
        assert status == 6 and report.startswith('5 messages resent')
    if fault != 'killed':
        assert f' {many - 5} not attempted' in report and f'--resume {run}' in report
    result = mta.ctl(*command, '--resume', run)
    assert (result['already-done'], result['done']) == (5, many - 5)
    assert result['items'] == sorted(result['items'], key=lambda item: int(item['id']))
    assert [item['mts-id'] for item in result['items']] == [entry['mts-id'] for entry in mta.entries('bob')]
    assert mta.ctl('mailbox', 'delete', '--all-mailboxes', '--filter', 'kind:message')['done'] == 2 * many
    assert not mta.entries('ann') and not mta.entries('bob')


def test_a_forwarded_copy_is_resent_only_without_its_original(mta, office):
    mta.ctl('set', 'ann', 'deputy=bob', 'deputy-when=away', 'deliver-to-both=true')
    office.arrive('ann')
    mta.wait_messages('bob', 1)
    assert mta.ctl('archive', 'resend', '--filter', 'mailbox=bob', '--dry-run')['matched'] == 1
    assert mta.ctl('archive', 'resend', '--filter', 'since:-1h')['done'] == 1
    assert len(mta.wait_messages('bob', 2)) == len(mta.messages('ann')) == 2


@pytest.mark.parametrize('change, status, report', [
    ('rename ann dora', 1, '200 entries deleted\n       3 failed, as listed above\n'),
    ('mailbox delete ann last', 0, '202 entries deleted\n       1 had already been deleted\n')])
def test_a_missing_mailbox_is_an_error_but_a_missing_entry_is_not(mta, office, change, status, report):
    """The change comes after the first request, which deletes a batch of 200 entries."""
    office.fill('ann', 203)
    result = run_with_fault(mta, lambda _: mta.ctl(*change.split()),
                            'mailbox', 'delete', 'ann', '--filter', 'kind:message', request=1)
    assert result[0] == status and result[1].endswith(report)
    assert result[1].count('the mailbox does not exist') == 3 * status


def test_an_order_changes_only_entries_of_the_named_mailboxes(mta, office):
    office.fill('ann', 2)
    office.fill('bob', 1)
    ann, bob = (office.here.mailbox(name) for name in ('ann', 'bob'))
    first, second, bobs = (entry['id'] for name in ('ann', 'bob') for entry in mta.entries(name))
    archived = mta.ctl('archive', 'list')[0]['id']

    def order(action, *entries):
        body = {'action': action, 'entries': [{'mailbox': dn, 'id': number} for dn, number in entries]}
        answer = Api(mta).ask('POST', '/v1/mailboxes/orders', body)
        return [item['outcome'] for item in answer.body['items']] if answer.status == 200 else answer.status

    assert order('read', (ann, second), (bob, bobs)) == ['done', 'done']
    assert [entry['read'] for entry in mta.entries('ann')] == [False, True]
    assert order('delete', (ann, bobs), (ann, archived), (ann, first)) == ['failed', 'failed', 'done']
    assert order('delete', ('(archive)', archived), (ann, first)) == ['failed', 'already-done']
    assert order('unread', (ann, first), (ann, second)) == ['failed', 'done']
    for entries in [], [(ann, second)] * 2, [(ann, 'last')], [(ann, str(n + 1)) for n in range(201)]:
        assert order('delete', *entries) == 400
    assert order('burn', (ann, second)) == 400
    assert [[entry['read'] for entry in mta.entries(name)] for name in ('ann', 'bob')] == [[False], [True]]
    assert len(mta.ctl('archive', 'list')) == 3


def test_a_search_by_ids_never_widens(mta, office):
    office.fill('ann', 4)
    ids = [row['id'] for row in Api(mta).get('/v1/archive')['items']]
    for parameters, expected in (({'ids': f'{ids[2]},{ids[0]}'}, [ids[0], ids[2]]),
                                 ({'except': f'{ids[2]},{ids[0]}'}, [ids[1], ids[3]])):
        assert [row['id'] for row in Api(mta).get('/v1/archive', **parameters)['items']] == expected
    for text in '', ',', f'{ids[0]},', f'{ids[0]} {ids[1]}', 'all':
        assert Api(mta).ask('GET', '/v1/archive', ids=text).status == 400, text


def test_a_key_belongs_to_one_entry(mta, office):
    office.fill('ann', 2)
    paths = [f'/v1/archive/{row["id"]}/resend' for row in mta.ctl('archive', 'list')]
    first, again, other = (Api(mta).ask('POST', paths[n], {}, {'Idempotency-Key': 'k'}) for n in (0, 0, 1))
    assert again.body == {**first.body, 'repeated': True} and other.status == 409
    assert len(mta.entries('ann')) == 3


def test_the_guide(mta, office, tmp_path):
    for subject in 'Salaries', 'Lunch':
        mta.send(office.user('ann'), [office.user('bob'), office.user('cy')], subject)
    preview, report = follow(mta, 'Delete a message from all mailboxes', tmp_path)
    assert re.fullmatch('2 entries would be deleted 2 from .*=ann.*: Salaries Of these: 1 in bob 1 in cy',
                        ' '.join(preview.split()))
    wait_for(lambda: len(mta.events(20207)) == 2, 'both deletions are logged')
    assert report == '2 entries deleted\n' and 'Lunch' in mta.run('mailbox', 'read', 'cy', 'first')[1]
    assert follow(mta, "Send a day's mail again", tmp_path)[1] == '2 messages resent\n'
    assert len(mta.entries('bob')) == 3


def test_mistakes_change_nothing(mta, office):
    office.fill('ann', 1)
    for line in ('archive resend', 'archive resend 1 --dry-run', 'archive resend --filter=',
                 'archive resend --filter until:now --resume 5', 'mailbox delete --filter until:now',
                 'mailbox delete --all-mailboxes', 'mailbox delete ann --all-mailboxes --filter until:now',
                 'mailbox delete --all-mailboxes --filter until:-6m', 'mailbox restore ann',
                 'aftn again', 'aftn again 1 --dry-run', 'aftn act close', 'aftn act 1 close --dry-run'):
        assert mta.run(*line.split())[0] == 2, line
    for text in 'since:', 'since:"-1h', 'since:never', 'size>much':
        status, _, errors = mta.run('--json', 'archive', 'resend', '--filter', text)
        assert status == 1 and 'filter' in json.loads(errors), text
    assert len(mta.entries('ann')) == 1
