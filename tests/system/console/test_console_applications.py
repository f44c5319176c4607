# SPDX-License-Identifier: Apache-2.0
"""Applications send and receive mail through the mail API of x400-admin."""
import base64
import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import signal

import jsonschema
import pytest

from harness import apdu
from harness.api import Api, strict
from harness.application import Application, attachment
from harness.ber import oid, printable, tlv
from harness.console import Console, trust
from harness.mta import wait_for
from harness.site import Place, site
from harness.tester import Tester, ipm
from messages.test_labels import RESTRICTED, SECRET, field
from recovery.test_damage import sql

MIB = 1024 * 1024

pytestmark = pytest.mark.unrecorded('only the API is used')


@pytest.fixture
def console(consoles):
    return consoles()


@pytest.fixture
def ann(console):
    return Application.create(console, 'ann')


@pytest.fixture
def bob(console):
    return Application.create(console, 'bob')


def test_a_message_with_its_report_receipt_and_reply(console, ann, bob):
    subject, name, octets = '<b>Größe</b> "%s"', 'a;b=%0d.html', bytes(range(256)) * 99
    sent = ann.send(to=['bob'], cc=None, subject=subject, text='Grüße\n{"a": 1}\n', priority='urgent',
                    report='delivery', receipt=True,
                    attachments=[attachment(name, octets), attachment('e', b'')])
    entry = bob.first()
    message, path = entry['message'], f'inbox/{entry["id"]}'
    assert (message['subject'], message['text'], entry['priority']) == (
        subject, 'Grüße\n{"a": 1}\n', 'urgent')
    assert 'S=ann' in message['from']['address'] and 'S=bob' in message['to'][0]['address']
    download = bob.client.ask('GET', f'/api/v1/mail/{path}/part?path=2')
    assert (download.body, message['parts'][1]['name']) == (octets, name)
    assert download.headers['Content-Type'] == 'application/octet-stream'
    assert len(bob.get(f'{path}/content')) == entry['content-length']
    assert console.mta.ctl('mailbox', 'read', 'bob', entry['id'], '--peek')['message'] == message

    report = ann.take()
    assert report['subject-mts-id'] == sent['sent'][0]['mts-id'] and report['results'][0]['delivered']
    bob.call('POST', f'{path}/receipt')
    receipt = ann.take()['message']
    assert receipt['received'] and receipt['received-ms'] and receipt['in-reply-to']['local'] == sent['ipm']
    bob.send(reply_to_entry=entry['id'], text='Thanks')
    reply = ann.take()['message']
    assert (reply['subject'], reply['in-reply-to']['local']) == (f'Re: {subject}', sent['ipm'])
    assert [bob.ask('DELETE', path).status for _ in range(2)] == [200, 404]


def test_a_processed_message_is_not_reported_as_discarded(console, ann, bob):
    console.mta.ctl('set', 'bob', 'non-receipts=true')
    ann.send(to=['bob'], text='processed', receipt=True)
    bob.take()
    discarded = ann.send(to=['bob'], text='discarded', receipt=True)
    console.mta.ctl('mailbox', 'delete', 'bob', bob.first()['id'])
    notification = ann.take()['message']
    assert notification['in-reply-to']['local'] == discarded['ipm']
    assert (notification['received'], notification['non-receipt-reason']) == (False, 'discarded')


def test_an_ats_message_and_its_reply(ann, bob):
    ann.send(to=['bob'], ats='FF', filing_time='181030', optional_data='X1', text='(FPL-ABC123-IS)')
    entry = bob.first()
    assert entry['message']['text'].strip() == '(FPL-ABC123-IS)'
    expected = {'priority': 'FF', 'filing-time': '181030', 'optional-data': 'X1'}
    assert expected.items() <= entry['message']['ats'].items()
    bob.send(reply_to_entry=entry['id'], text='ACK')
    assert ann.take()['message']['ats']['priority'] == 'FF'


def test_replies_and_forwarded_messages_weaken_no_security_label(ann, bob):
    def label(*parts, **options):
        return base64.b64encode(field(*parts, **options)).decode()

    high, low = label(SECRET), label(RESTRICTED)
    categories = tlv(0x31, tlv(0x30, oid('2.999.2', 0x80), tlv(0xa1, printable('A'))))
    for original, own, expected in (
            (high, None, high), (high, low, high), (low, high, high), (None, low, low),
            (label(RESTRICTED, categories), label(SECRET, categories), label(SECRET, categories)),
            (label(RESTRICTED, categories), high, None), (low, label(SECRET, oid('2.999.1')), None),
            (label(RESTRICTED, printable('STAFF')), high, None), (low, label(77), None), (low, 'AAAA', None),
            (high, label(RESTRICTED, critical=apdu.FOR_DELIVERY), None)):
        ann.send(to=['bob'], text='t', security_label_field=original)
        entry = bob.ids()[-1]
        for about in {'reply-to-entry': entry}, {'forward': {'id': entry}}:
            answer = bob.ask('POST', 'send', {'to': ['ann'], 'security-label-field': own, **about})
            if expected:
                assert answer.status == 200 and ann.take()['security-label-field'] == expected
            else:
                assert (answer.status, answer.body['where']) == (400, 'security-label-field')


def test_a_spoofed_sender_is_marked(world):
    here = Place('london')
    peer = Tester(Place('paris', country='FR'), here)
    console = Console(trust(world.mta(here, site(here, [peer.place]))).start()).start()
    try:
        ann = Application.create(console, 'ann')
        for originator, mark in (here.user('ghost'), True), (peer.user('tess'), None):
            peer.transfer(apdu.message(originator, [here.user('ann')], str(mark), ipm()))
            assert ann.take().get('originator-borrowed') is mark
    finally:
        console.stop()


def test_a_reply_with_empty_lists_reaches_the_author(ann, bob):
    ann.send(to=['bob'], text='t')
    bob.send(reply_to_entry=bob.first()['id'], to=[], cc=[], bcc=[], subject='Thanks')
    assert ann.take()['message']['subject'] == 'Thanks'


def test_the_status_has_one_item_for_each_recipient_in_order(console, ann):
    unknown = [console.mta.place.user(f'nobody{n}') for n in range(98)]
    sent = ann.send(to=['bob', *unknown, 'bob'], cc=[unknown[0], 'ann'], text='t')
    good, bad = ['delivered'], ['not-delivered']
    assert ann.statuses(sent) == good + bad * 98 + good + bad + good


def test_common_mistakes_are_explained(ann):
    def explanation(**fields):
        return ann.ask('POST', 'send', fields).body['message']

    assert 'address mapping' in explanation(to=['LFPGZPZX'])
    assert "set 'extended'" in explanation(to=['bob'], ats='FF', text='é')
    assert '/api/v1/mail/openapi.json' in ann.ask('GET', 'inbx').body['message']
    assert ann.ask('POST', 'send', {'to': ['bob'], 'forward': {'id': '9'}}).body['where'] == 'forward'


def test_a_client_that_sends_its_whole_body_first_sees_the_refusal(console, ann):
    assert ann.ask('POST', 'send', bytes(20 * MIB)).status == 413
    assert Application(console, 'x400_wrong').ask('POST', 'send', bytes(15 * MIB)).status == 401


def test_concurrent_senders_do_not_get_each_others_messages(ann, bob):
    def send(n):
        return (ann, bob)[n % 2].send(to=['bob'], subject=str(n), text='x' * 5000 * n)['sent'][0]['mts-id']

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        sent = list(pool.map(send, range(16)))
    entries = [bob.get(f'inbox/{entry}') for entry in bob.ids()]
    assert len(entries) == len(sent)
    for entry in entries:
        n, message = sent.index(entry['mts-id']), entry['message']
        assert (message['subject'], message.get('text', '').count('x')) == (str(n), 5000 * n)
        assert ('S=ann', 'S=bob')[n % 2] in message['from']['address']


def sandboxes(console):
    """The IDs of the sandbox processes that are alive."""
    def children(pid):
        return pathlib.Path(f'/proc/{pid}/task/{pid}/children').read_text().split()

    [server] = children(console.process.pid)
    return {int(pid) for pid in children(server)
            if pathlib.Path(f'/proc/{pid}/stat').read_text().rsplit(')', 1)[1].split()[0] != 'Z'}


def test_each_token_keeps_a_sandbox_of_its_own_for_sending(console, bob):
    senders = [Application.create(console, f'app{n}', 'ann') for n in range(10)]
    for count, sender in enumerate(senders, 1):
        sender.send(to=['bob'], text='first')
        assert len(sandboxes(console)) == count
    started = sandboxes(console)
    for sender in senders * 2:
        sender.send(to=['bob'], text='next')
    assert sandboxes(console) == started
    for pid in started:
        os.kill(pid, signal.SIGKILL)
    senders[0].send(to=['bob'], text='last')
    wait_for(lambda: len(bob.ids()) == 31, 'each message arrives once')


def test_a_content_is_loaded_once_for_all_its_parts(console, ann, bob):
    def download(application, entry, path):
        return application.ask('GET', f'inbox/{entry}/part', path=path)

    files = [bytes([n]) * 3000 for n in range(30)]
    for batch in files, [b'other' * 20000]:  # too large for a kept sandbox
        ann.send(to=['bob'], text='t', attachments=[attachment('a', octets) for octets in batch])
    first, second = wait_for(lambda: len(bob.ids()) == 2 and bob.ids(), 'both messages arrive')
    wait_for(lambda: not sandboxes(console), 'the sandboxes that composed them have ended')
    assert download(bob, first, 1).body.strip() == b't'
    [sandbox] = sandboxes(console)
    assert [download(bob, first, n + 2).body for n in range(30)] == files
    assert sandboxes(console) == {sandbox}
    assert len(console.mta.events(20210)) == 31

    # Neither another message nor another token gets this sandbox.
    assert download(bob, second, 2).body == b'other' * 20000
    assert download(Application.create(console, 'twin', 'bob'), first, 2).body == files[0]
    assert len(sandboxes(console)) == 3
    os.kill(sandbox, signal.SIGKILL)
    assert download(bob, first, 3).body == files[1]
    assert download(bob, first, 32).status == 404
    assert download(bob, first, 4).body == files[2]
    bob.call('DELETE', f'inbox/{first}')
    assert download(bob, first, 4).status == 404


def test_one_request_gives_the_status_of_all_recipients(console, ann):
    unknown, remote = console.mta.place.user('nobody'), Place('berne', country='CH').user('ann')
    sent = ann.send(to=[unknown], cc=[remote], bcc=['bob'], text='t')
    assert [copy.get('blind') for copy in sent['sent']] == [None, 'bob']
    assert ann.statuses(sent) == ['not-delivered', 'pending', 'delivered']
    assert ann.get('status', id=sent['id'])['recipients'][0]['diagnostic'] == 'unrecognised-OR-name'
    assert ann.ask('POST', 'send', {'reply-to-entry': ann.first()['id']}).body['where'] == 'reply-to-entry'
    for wrong in '', ',', 'x' * 5000, sent['id'] + ',x':
        assert ann.ask('GET', 'status', id=wrong).status in (400, 404)


def test_a_refusal_names_the_field_and_nothing_is_sent(ann, bob):
    for name, value, fix in (
            ('to', 'bob', 'an array'), ('to', [], 'at least one'), ('to', [7], 'a string'),
            ('to', ['S=x; Q=1'], 'S=x'), ('cc', ['bob'] * 101, 'at most 100'), ('bcc', ['bbo'], 'exact name'),
            ('cc', ['x' * 100_000], 'too long'), ('cc', ['a@example.org'], 'gateway'),
            ('body', 't', 'subject, text'), ('envelope', {}, 'unknown field'), ('subject', 'x' * 257, '256'),
            ('text', 'x' * 300_000, 'as a file'), ('priority', 'high', 'urgent'), ('ats', 'XX', 'SS, DD'),
            ('attachments', [{'name': 'a', 'content': 'not base64!'}], 'base64'),
            ('attachments', [{'name': 'a', 'length': 0}], 'name and content'),
            ('attachments', [attachment('a', b'')] * 255, 'at most 254'), ('deferred-until-ms', 5, 'past'),
            ('reply-to-entry', '../1', 'the ID'), ('forward', {}, 'entry ID'),
            ('security-label-field', 'AAAA', 'security label'), ('in-reply-to', {}, 'identifier')):
        for key in None, 'unused':
            answer = ann.ask('POST', 'send', {'to': ['bob'], 'text': 't', name: value}, key)
            assert answer.status in (400, 413), (name, answer)
            assert answer.body.get('where') == name and fix in answer.body['message'], (name, answer)
    for body in (b'', b'[]', b'to=bob', b'{"text":"\xff"}', b'{"text":"\\u0000"}', b'{"to":[],"to":[]}',
                 b'[' * 4000, b'{"to":[' + b'{},' * MIB + b'{}]}'):
        assert ann.ask('POST', 'send', body).body['where'] == 'body'
    assert ann.ask('POST', 'send', {'to': ['bob']}, 'k' * 121).body['where'] == 'Idempotency-Key'
    assert ann.ask('POST', 'send', {'to': ['bob']}, **{'dry-run': 1}).body['where'] == 'dry-run'
    announced = {'Content-Length': str(16 * MIB + 1)}
    assert ann.client.ask('POST', '/api/v1/mail/send', None, announced).status == 413
    assert ann.ask('POST', 'send', iter([bytes(MIB)] * 17)).status == 413
    for name, value in ('wait', 61), ('wait', 'x'), ('limit', 0), ('cursor', 1), ('after', 7):
        answer = ann.ask('GET', 'inbox', **{name: value})
        assert answer.status == 400 and name in str(answer.body)
    assert ann.ask('GET', 'inbox/1/part').body['where'] == 'path'
    assert bob.ids() == []


def test_a_message_too_large_to_decode_is_refused_and_can_be_downloaded(console, bob, tmp_path):
    (tmp_path / 'large').write_bytes(bytes(33 * MIB))
    console.mta.ctl('send', '--from', 'ann', '--to', 'bob', '--attach', tmp_path / 'large')
    [entry] = bob.ids()
    assert bob.ask('GET', f'inbox/{entry}').status == 413
    assert len(bob.get(f'inbox/{entry}/content')) > 33 * MIB
    preview = console.person('rita', contents=True).get(f'/api/v1/mail/inbox/{entry}?mailbox=bob')
    assert preview['message']['shortened']


def test_a_cursor_survives_a_restart_and_starts_again_after_a_restore(console, ann, tmp_path):
    mta = console.mta
    ann.send(to=['ann'], text='t')
    before = ann.get('inbox')
    assert mta.run('backup', tmp_path / 'backup')[0] == 0
    mta.restart()
    assert ann.ids(after=before['next']) == []
    mta.stop()
    shutil.rmtree(mta.store)
    assert mta.tool('--restore', tmp_path / 'backup')[0] == 0
    mta.start()
    after = ann.get('inbox', after=before['next'])
    assert after['restarted'] and after['items'] == before['items']
    assert ann.ids(after=after['next']) == []


def test_a_cursor_misses_no_entry_that_is_moved_in(console, ann, bob):
    for recipient in 'ann', 'bob', 'bob', 'bob':
        bob.send(to=[recipient], text='t')
    older, own = ann.ids(), bob.ids()
    first = bob.get('inbox', limit=2)
    second = bob.get('inbox', after=first['next'])
    assert [item['id'] for item in first['items'] + second['items']] == own
    assert bob.get('inbox', after=second['next'], wait=1) == second | {'items': [], 'restarted': False}
    with bob.waiting(after=second['next']) as result:
        console.mta.ctl('leave', 'ann', '--give-mail-to', 'bob')
        page = result()[1]
    assert page['restarted'] and [item['id'] for item in page['items']] == older + own
    assert bob.ids(after=page['next']) == []


def test_a_retry_gets_the_first_response_whatever_has_changed(console, ann, bob):
    sent = ann.send('k', to=['bob'], text='t')
    reply = {'reply_to_entry': bob.first()['id'], 'bcc': ['ann'], 'text': 'r'}
    replied = bob.send('k', **reply)
    assert ann.ask('POST', 'send', {'to': ['bob'], 'text': 'other'}, 'k').status == 409
    bob.take()
    assert bob.send('k', **reply) == replied
    console.mta.ctl('set', 'bob', f'addresses={console.mta.place.user("robert")}')
    assert ann.send('k', to=['bob'], text='t') == sent
    console.mta.ctl('rename', 'bob', 'robert')
    assert ann.send('k', to=['bob'], text='t') == sent
    assert (len(ann.ids()), len(bob.ids())) == (2, 0)


def test_keys_belong_to_the_mailbox(console, ann, bob):
    message = {'to': ['bob'], 'bcc': ['bob'], 'text': 't'}
    sent = ann.send('k', **message)
    console.mta.ctl('rename', 'ann', 'orders')
    successor = Application.create(console, 'successor', 'orders')
    console.mta.ctl('token', 'revoke', 'ann')
    assert successor.send('k', **message) == sent and len(bob.ids()) == 2
    assert successor.ask('POST', 'send', message | {'text': 'other'}, 'k').status == 409
    both = Application.create(console, 'both', 'bob', 'orders')
    assert successor.statuses(sent) == both.statuses(sent) == ['delivered'] * 2
    assert bob.ask('GET', 'status', id=sent['id']).status == 404
    assert both.send('k', from_='bob', **message)['id'] != sent['id'] and len(bob.ids()) == 4


def test_the_old_key_does_not_swallow_a_resend(console, ann, bob):
    message = {'to': [console.mta.place.user('carl')], 'text': 't'}
    sent = ann.send('k', **message)
    console.mta.ctl('add', 'mailbox', 'carl')
    answer = ann.ask('POST', 'send', message, 'k')
    assert (answer.status, answer.body['error'], answer.body['id']) == (409, 'already-failed', sent['id'])
    assert not console.mta.messages('carl')
    assert ann.send('k2', **message) == ann.send('k2', **message) and len(console.mta.messages('carl')) == 1
    partly = {'to': ['bob'], 'bcc': [console.mta.place.user('nobody')], 'text': 't'}
    sent = ann.send('k3', **partly)
    assert 'already-failed' not in sent
    assert ann.send('k3', **partly) == sent | {'already-failed': 1} and len(bob.ids()) == 1


def test_a_retry_is_recognised_by_its_meaning(console, ann, bob):
    message = {'to': ['bob'], 'bcc': ['bob'], 'text': 'ü', 'attachments': [attachment('a', b'one')]}
    sent = ann.send('k', **message)
    console.mta.stop()  # The first retry has to send the blind copy, with the original identifier.
    assert sql(console.mta, "DELETE FROM notes WHERE name LIKE '%1-k' RETURNING 1")
    assert sql(console.mta, "DELETE FROM digests RETURNING 1")
    console.mta.start()
    reordered = json.dumps(message, sort_keys=True, indent=2, ensure_ascii=False).encode('utf-8-sig')
    retried = ann.call('POST', 'send', reordered, 'k')
    assert (retried['sent'][0], retried['ipm']) == (sent['sent'][0], sent['ipm'])
    assert ann.send('k', cc=[], receipt=False, subject=None, **message) == retried == ann.send('k', **message)
    for change in {'attachments': [attachment('a', b'two')]}, {'bcc': []}, {'receipt': True}:
        answer = ann.ask('POST', 'send', message | change, 'k')
        assert (answer.status, answer.body['id']) == (409, retried['id'])
        assert answer.headers['Content-Type'] == 'application/json; charset=utf-8'
    console.mta.ctl('rename', 'bob', 'robert')
    assert ann.call('POST', 'send', reordered, 'k') == retried
    assert [bob.get(f'inbox/{entry}')['message']['id']['local'] for entry in bob.ids()] == [sent['ipm']] * 3


def test_a_response_value_that_may_be_null_is_nullable_and_not_a_choice(ann):
    """For a choice between a number and null, some generators make a class that cannot read the number."""
    def choices(part):
        if isinstance(part, dict):
            yield from [part['anyOf']] if 'anyOf' in part else []
            part = list(part.values())
        for inner in part if isinstance(part, list) else []:
            yield from choices(inner)

    document = ann.client.get('/api/v1/mail/openapi.json')
    assert not [one for one in choices(document) if any(choice.get('enum') == [None] for choice in one)]
    delivered = document['components']['schemas']['ReportResult']['properties']['delivery-ms']
    assert (delivered['type'], delivered['nullable']) == ('integer', True)


def test_every_optional_field_is_nullable_and_null_means_absent(ann, bob):
    def nulls(schema):
        optional = schema['properties'].keys() - schema.get('required', [])
        assert all(schema['properties'][name]['nullable'] for name in optional)
        return dict.fromkeys(optional)

    components = ann.client.get('/api/v1/mail/openapi.json')['components']
    schema = components['schemas']['OutgoingMessage']
    message = nulls(schema) | {
        'to': ['bob'], 'in-reply-to': nulls(schema['properties']['in-reply-to']) | {'local': '1'},
        'attachments': [nulls(components['schemas']['Attachment']) | attachment('a', b'')]}
    jsonschema.Draft4Validator(strict(schema | {'components': components})).validate(message)
    ann.call('POST', 'send', message)
    entry = bob.first()
    assert entry['priority'] == 'normal' and 'ats' not in entry['message']


def test_a_retry_is_answered_after_the_sender_was_renamed_or_disabled(console, ann, bob):
    message = {'from': 'ann', 'to': ['bob'], 'text': 't'}
    sent = ann.call('POST', 'send', message, 'k')
    for change in ('set', 'ann', 'enabled=false'), ('rename', 'ann', 'orders'):
        console.mta.ctl(*change)
        assert ann.call('POST', 'send', message, 'k') == sent
        assert ann.ask('POST', 'send', message, 'new').status == 403
    assert len(bob.ids()) == 1


def test_a_retry_that_cannot_be_completed_names_the_copies_that_were_sent(console, ann):
    message = {'to': ['ann'], 'bcc': ['bob'], 'text': 't'}
    sent = ann.send('interrupted', **message)
    console.mta.stop()
    # This leaves the keys as they are after a crash between the two copies.
    assert sql(console.mta, "DELETE FROM notes WHERE instr(name, '1-interrupted') RETURNING 1")
    console.mta.start().ctl('delete', 'bob', '--force')
    retried = ann.send('interrupted', **message)
    assert retried['sent'] == sent['sent'][:1] and retried['stopped']


def test_refused_retries_do_not_block_each_other(ann):
    def reply(n):
        answer = ann.ask('POST', 'send', {'reply-to-entry': '9'}, str(n))
        return answer.status, answer.body.get('where')

    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        assert set(pool.map(reply, range(80))) == {(404, 'reply-to-entry')}


def test_slow_applications_leave_uploads_and_downloads_to_accounts(consoles):
    console = consoles(tls=False, request_timeout=120)
    first, second = (Application.create(console, name, 'ann') for name in ('first', 'second'))
    otto = console.person('otto', 'operator', contents=True)
    message = {'from': 'ann', 'to': ['ann'], 'attachments': [attachment('a', bytes(11 * MIB))]}
    first.send(**message)
    part = f'/api/v1/mail/inbox/{first.ids()[0]}/part?path=1&mailbox=ann'
    with contextlib.ExitStack() as stack:
        downloads = [stack.enter_context(one.client.open('GET', part)) for one in [first, second] * 4]
        assert [download.status for download in downloads] == [200] * 6 + [429] * 2
        for one in first, first, second:
            stack.callback(one.begin_upload().close)
        assert len(otto.get(part)) == 11 * MIB
        assert otto.ask('POST', '/api/v1/mail/send', message).status == 200


def test_200_clients_of_one_host_can_connect_at_once(consoles):
    ann = Application.create(consoles(tls=False, request_timeout=120), 'ann')
    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(contextlib.closing(ann.client.connect())) for _ in range(200)]
        for connection in connections:
            connection.request('GET', '/api/v1/mail/inbox', headers={'Authorization': f'Bearer {ann.token}'})
        assert {connection.getresponse().status for connection in connections} == {200}


def test_retries_across_kills_send_each_copy_once(console, ann, bob):
    def attempt(key):
        with contextlib.suppress(OSError, http.client.HTTPException):
            answer = ann.ask('POST', 'send', {'to': ['bob'], 'bcc': ['bob'] * 2, 'text': key}, key)
            assert answer.status in (200, 502, 503), answer
            return answer.status == 200 and answer.body

    def keep_sending(sender):
        for n in range(80):
            if not kills:
                break
            accepted.append(wait_for(lambda: attempt(f'{sender}-{n}'), 'the message is accepted'))

    def kill_mta():
        console.mta.kill()
        console.mta.start()

    def kill_console():
        console.process.kill()
        console.process.wait()
        console.start()

    accepted, kills = [], [kill_mta, kill_console] * 3
    assert bob.ids() == []
    with concurrent.futures.ThreadPoolExecutor() as pool:
        senders = pool.map(keep_sending, range(4))
        while kills:
            enough = min(len(accepted) + 5, 4 * 80)
            wait_for(lambda: len(accepted) >= enough, 'mail flows')
            kills.pop()()
        list(senders)
    copies = sorted(copy['mts-id'] for sent in accepted for copy in sent['sent'])
    assert len(copies) == 3 * len(accepted)
    assert sorted(item['mts-id'] for item in bob.get('inbox', limit=1000)['items']) == copies


@pytest.mark.threads
def test_waiting_clients_use_no_connection_to_x400d_and_leave_the_console_usable(console, ann, bob):
    def connections():
        return pathlib.Path('/proc/net/unix').read_text().count(str(console.mta.socket))

    with contextlib.ExitStack() as stack:
        results = [stack.enter_context(bob.waiting()) for _ in range(256)]
        assert bob.ask('GET', 'inbox').body['error'] == 'busy'
        wait_for(lambda: connections() == 3, 'only the listener and two streams remain')
        assert console.person('otto', 'operator').get('/api/v1/status')
        ann.send(to=['bob'], text='t')
        assert all(len(result()[1]['items']) == 1 for result in results)


def test_waiting_works_again_after_a_restart_of_x400d(console, ann, bob):
    with bob.waiting() as result:
        console.mta.stop()
        assert result()[0] in (502, 503)
    console.mta.start()
    with bob.waiting() as result:
        ann.send(to=['bob'], text='t')
        assert len(result()[1]['items']) == 1


def resident_kib(pid):
    """Of a process and its descendants."""
    with contextlib.suppress(OSError):
        children = pathlib.Path(f'/proc/{pid}/task/{pid}/children').read_text().split()
        pages = int(pathlib.Path(f'/proc/{pid}/statm').read_text().split()[1])
        return pages * os.sysconf('SC_PAGESIZE') // 1024 + sum(map(resident_kib, children))
    return 0


@pytest.mark.plain
def test_ten_of_the_largest_messages_at_once_fit_into_256_mib(console):
    body = json.dumps({'to': ['bob'], 'attachments': [attachment('a', bytes(12 * MIB - 100))]}).encode()
    senders = [Application.create(console, f'app{n}', 'ann') for n in range(10)]
    peak = 0
    with concurrent.futures.ThreadPoolExecutor(10) as pool:
        sending = [pool.submit(sender.call, 'POST', 'send', body) for sender in senders]
        while concurrent.futures.wait(sending, timeout=0.005).not_done:
            peak = max(peak, resident_kib(console.process.pid))
    assert len({one.result()['id'] for one in sending}) == 10
    print(f'peak: {peak // 1024} MiB')
    assert 16 * 1024 < peak < 256 * 1024


def test_an_account_uses_the_same_routes_within_its_rights(console):
    otto, rita = console.person('otto', 'operator'), console.person('rita', contents=True)
    message = {'from': 'ann', 'to': ['bob'], 'text': 't'}
    assert otto.refusal('POST', '/api/v1/mail/send', message, {'X-X400': None}) == (403, 'forged')
    assert [one.ask('POST', '/api/v1/mail/send', message).status for one in (otto, rita)] == [200, 403]
    assert otto.ask('GET', '/api/v1/mail/inbox?mailbox=bob').status == 403
    assert rita.ask('GET', '/api/v1/mail/inbox').body['where'] == 'mailbox'
    [item] = rita.get('/api/v1/mail/inbox?mailbox=bob')['items']
    assert rita.ask('DELETE', f'/api/v1/mail/inbox/{item["id"]}?mailbox=bob').status == 403


def test_raw_content_that_does_not_match_its_type_gets_a_warning(console, ann, bob):
    def warns(content, content_type=None):
        return 'warnings' in Api(console.mta).post('/v1/messages', {
            'originator': address, 'recipients': [{'address': address}], 'content-type': content_type,
            'content': base64.b64encode(content).decode()})

    address = console.mta.place.user('ann')
    for length in 10, 100_000:
        ann.send(to=['bob'], text='x' * length)
        encoded, text = bob.get(f'inbox/{bob.ids()[-1]}/content'), b'order ' * length
        assert not warns(encoded) and not warns(text, 'unidentified')
        assert warns(text) and warns(text, 'p2') and warns(encoded, 'edi') and warns(encoded[:50])
