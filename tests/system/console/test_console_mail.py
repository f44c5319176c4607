# SPDX-License-Identifier: Apache-2.0
"""x400-admin decodes and composes messages, in confined processes."""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import signal
import time
import urllib.parse

import pytest

from harness.ber import tlv
from harness.console import ACCOUNTS, HASH, Client, Console, trust
from harness.mta import wait_for
from harness.site import Place, site

DENIED, SIGNED_OUT, CONTENT_READ = 20061, 20072, 20210
MIB = 1024 * 1024

pytestmark = pytest.mark.unrecorded('only the API is used')


class Desk:
    """An operator who may read contents, at an MTA with four mailboxes."""

    def __init__(self, console):
        self.console, self.mta, self.place = console, console.mta, console.mta.place
        self.client = console.person('olga', 'operator', contents=True)

    def compose(self, files=(), client=None, headers=None, **fields):
        form = {'from': self.place.mailbox('ann'), 'to': [self.place.user('bob')],
                'attachments': [{'name': name, 'length': len(data)} for name, data in files], **fields}
        body = json.dumps(form).encode() + b'\n' + b''.join(data for _, data in files)
        return (client or self.client).ask('POST', '/compose', body, headers)

    def last(self, user='bob'):
        return {'mailbox': self.place.mailbox(user), 'id': self.mta.entries(user)[-1]['id']}

    def source(self, user='bob'):
        return '/v1/mailboxes{mailbox}/{id}/content'.format(**self.last(user))

    def target(self, what, of=None, **params):
        return f'/decode/{what}?' + urllib.parse.urlencode({'of': of or self.source(), **params})

    def decode(self, what, of=None, **params):
        return self.client.get(self.target(what, of, **params))

    def send_file(self, option, octets, *more):
        file = self.mta.directory / 'file'
        file.write_bytes(octets)
        self.mta.ctl('send', '--from', self.place.user('ann'), '--to', self.place.user('bob'),
                     *more, option, file)


@pytest.fixture
def desk(world):
    place = Place('london')
    mta = world.mta(place, site(place, users=('ann', 'bob', 'cat', 'dan')))
    console = Console(trust(mta).start()).start()
    try:
        yield Desk(console)
    finally:
        console.stop()


def test_a_message_is_read_answered_and_forwarded(desk):
    files = [('plan.bin', os.urandom(70000)), ('empty', b'')]
    assert desk.compose(files, subject='Заказ', text='größer\r\nb', priority='urgent').status == 200
    first, entry = desk.decode('reading'), desk.last()
    assert (first['subject'], first['parts'][0]['text'], first['shortened']) == ('Заказ', 'größer\nb', False)
    assert [(p['name'], desk.decode('part', path=p['path'])) for p in first['parts'][1:]] == files
    assert desk.mta.entries('bob')[0]['priority'] == 'urgent'
    assert desk.compose(forward=entry, **{'in-reply-to': first['id']}).status == 200
    second = desk.decode('reading')
    assert f'In reply to:  {first["id"]["local"]}' in second['fields']
    assert desk.decode('part', path=second['parts'][0]['forwarded']['parts'][1]['path']) == files[0][1]
    values = {node.get('value') for node in desk.decode('tree')['nodes']}
    assert {'"Заказ"', '"plan.bin"', desk.place.user('ann')} <= values
    subjects = {entry['id']: 'Заказ', desk.last()['id']: None}
    heads = f'/v1/mailboxes{entry["mailbox"]}/heads'
    assert desk.decode('subjects', heads, ids=','.join(subjects)) == subjects
    for path in ('', '0', '2', '1.', '1.2.1', '9' * 30):
        assert desk.client.ask('GET', desk.target('part', path=path)).status == 404, path


def test_a_reply_repeats_the_octets_of_the_subject(desk):
    japanese = b'\x1b$BF|K\\\x1b(B'
    heading = tlv(0x31, tlv(0x6b, tlv(0x13, b'1')), tlv(0xa8, tlv(0x14, japanese)),
                  tlv(0x89, b'660102030405Z'))
    desk.send_file('--content', tlv(0xa0, heading, tlv(0x30)), '--content-type', 'p2')
    first = desk.decode('reading')
    values = {node.get('value') for node in desk.decode('tree')['nodes']}
    assert '"660102030405Z" (2066-01-02 03:04:05Z)' in values
    assert desk.compose(subject='Re: ' + first['subject'], **{'in-reply-to': first['id']}).status == 200
    assert b'Re: ' + japanese in desk.client.get(f'/api{desk.source()}')


def test_blind_copies_stay_blind_and_are_sent_once(desk):
    blind = [desk.place.user('cat'), desk.place.user('dan')]
    first, again = (desk.compose(bcc=blind, headers={'Idempotency-Key': 'k'}).body for _ in range(2))
    assert [copy.get('blind') for copy in first['sent']] == [None, *blind]
    for user, copy in zip(('bob', 'cat', 'dan'), first['sent']):
        content = desk.client.get(f'/api{desk.source(user)}')
        assert {name for name in ('bob', 'cat', 'dan') if name.encode() in content} == {'bob', user}
        assert [entry['mts-id'] for entry in desk.mta.entries(user)] == [copy['mts-id']]
    assert first == again


def submit(desk, key, content):
    envelope = {'originator': desk.place.user('ann'), 'recipients': [{'address': desk.place.user('dan')}]}
    return desk.client.ask('POST', '/api/v1/messages', json.dumps(envelope).encode() + b'\n' + content,
                           {'Idempotency-Key': key})


def test_a_key_is_refused_for_another_content(desk):
    texts = ('at noon', 'at nine', 'at noon')
    assert [desk.compose(text=t, headers={'Idempotency-Key': 'k'}).status for t in texts] == [200, 409, 200]
    long = os.urandom(8 * MIB)
    assert [submit(desk, 'k', long + end).status for end in (b'a', b'b', b'', b'a')] == [200, 409, 409, 200]
    assert len(desk.mta.entries('bob')) == len(desk.mta.entries('dan')) == 1


def test_copies_that_left_are_named_when_a_later_one_is_refused(desk):
    submit(desk, '1-k', b'takes the key of the second copy')
    answer = desk.compose(bcc=[desk.place.user('cat')], headers={'Idempotency-Key': 'k'}).body
    assert answer['sent'] == [{'mts-id': desk.mta.entries('bob')[0]['mts-id']}]
    assert 'Idempotency-Key' in answer['stopped']


def test_probe_and_deferral(desk):
    [probe] = desk.compose(probe=True, priority='urgent').body['sent']
    assert desk.mta.wait_reports('ann', 1)[0]['subject-mts-id'] == probe['mts-id']
    desk.compose(**{'deferred-until-ms': int(time.time() + 3600) * 1000})
    [item] = desk.client.get('/api/v1/queue')['items']
    nodes = desk.decode('tree', f'/v1/queue/{item["id"]}/envelope', syntax='apdu')['nodes']
    assert 'deferred-delivery-time' in [node['name'] for node in nodes]
    assert not desk.mta.entries('bob')


@pytest.mark.parametrize('chunked', [False, True], ids=['length', 'chunks'])
@pytest.mark.parametrize('path', ['/compose', '/api/v1/messages'])
def test_an_account_is_renamed_while_its_mail_is_under_way(desk, path, chunked):
    """What x400d has taken stays, under the old name. What is still being uploaded is refused."""
    [sent] = desk.compose(**{'deferred-until-ms': int(time.time() + 3600) * 1000}).body['sent']
    renamed = {ACCOUNTS + 'olga': None, ACCOUNTS + 'helga': {'role': 'operator', 'password-hash': HASH}}
    cat, length = desk.place.user('cat'), 12 * MIB  # more than the sockets take, so its head was read
    form = {'from': desk.place.mailbox('ann'), 'to': [cat], 'attachments': [{'name': 'a', 'length': length}]}
    envelope = {'originator': desk.place.user('ann'), 'recipients': [{'address': cat}]}
    body = json.dumps(form if path == '/compose' else envelope).encode() + b'\n' + bytes(length)

    def upload():
        yield body if chunked else body[:-1]
        desk.mta.ctl('apply', '--force', '-', text_input=json.dumps({'objects': renamed}).encode())
        desk.mta.wait_event(SIGNED_OUT)
        if not chunked:
            yield body[-1:]

    headers = {'Content-Length': None if chunked else len(body)}
    assert desk.client.refusal('POST', path, upload(), headers) == (401, 'signed-out')
    helga = Client(desk.console)
    assert helga.sign_in('helga').status == 200
    [item] = helga.get('/api/v1/queue')['items']
    assert helga.ask('POST', f'/api/v1/queue/{item["id"]}/return').status == 200
    assert desk.mta.wait_reports('ann', 1)[0]['subject-mts-id'] == sent['mts-id']
    assert 'olga' in json.dumps(desk.mta.ctl('track', sent['mts-id'])) and not desk.mta.entries('cat')


def test_a_refusal_names_the_field_and_nothing_is_sent(desk):
    desk.send_file('--content', b'UNB+', '--content-type', 'unidentified')
    wrong = [('to', []), ('to', 'bob'), ('cc', [1]), ('bcc', ['é' * 300]),
             ('bcc', [desk.place.user('cat')] * 101),
             ('from', desk.place.server), ('from', 'nobody'), ('subject', 'é' * 257), ('text', 'x' * MIB),
             ('priority', 'high'), ('report', ''), ('deferred-until-ms', 5), ('deferred-until-ms', 2 ** 62),
             ('attachments', [{'name': 'a', 'length': -1}]), ('in-reply-to', {'local': '<>'}),
             ('bbc', []), ('forward', {}), ('forward', desk.last())]
    for field, value in wrong:
        answer = desk.compose(**{field: value})
        assert (answer.status, answer.body.get('where')) == (400, field), answer.body
    assert len(desk.mta.entries('bob')) == 1


def test_contents_need_the_right_and_leave_an_event(desk):
    other = desk.console.person('otto', 'operator')
    assert desk.compose(client=other).status == 200
    assert desk.compose(client=other, forward=desk.last()).status == 403
    assert desk.compose(client=desk.console.person('vera', contents=True)).status == 403
    for what in ('tree', 'reading', 'part', 'subjects'):
        assert other.ask('GET', desk.target(what)).status == 403
    assert desk.client.ask('GET', desk.target('reading', '/v1/export')).status == 400
    assert 'otto' in desk.mta.wait_event(DENIED)[0]['text']
    desk.decode('reading')
    [event] = desk.mta.wait_event(CONTENT_READ)
    assert 'olga is reading the content' in event['text']


def test_a_hostile_file_name_stays_a_name(desk):
    desk.compose([('../..\\.<b>"\r\nX-Set: 1;\u202efdp.exe', b'<script>')])
    headers = desk.client.ask('GET', desk.target('part', path=1)).headers
    escaped = '%3Cb%3E%22__X-Set%3A%201%3B_fdp.exe'
    assert headers['Content-Disposition'] == f"attachment; filename*=UTF-8''{escaped}"
    assert (headers['Content-Type'], headers['X-Set']) == ('application/octet-stream', None)


def test_any_octets_give_a_tree(desk):
    desk.compose(subject='Lunch', text='at noon')
    cut = desk.client.get(f'/api{desk.source()}')[:-3]
    for octets in (b'\xff' * 50, b'\x30\x80' * 5000, b'\x05\x00' * MIB, b'\xa0\x88' + b'\xff' * 8, cut):
        desk.send_file('--content', octets, '--content-type', 'p22')
        nodes = desk.decode('tree', syntax='ipm')['nodes']
        assert sum(node['length'] for node in nodes if node['depth'] == 0) == len(octets)
        assert desk.decode('reading')['kind'] == ('message' if octets is cut else 'other')
    [subject] = [node for node in nodes if node['name'] == 'subject']
    assert cut[subject['offset']:][subject['header']:subject['length']] == b'Lunch'
    assert nodes[-1]['value'] == '"at n"' and 'problem' in nodes[-1] and 'problem' not in subject


def test_of_a_long_content_the_beginning_is_decoded(desk):
    desk.send_file('--attach', bytes(33 * MIB), '--subject', 'long', '--text', 'see file')
    reading, tree = desk.decode('reading'), desk.decode('tree')
    assert (reading['subject'], reading['parts'][0]['text']) == ('long', 'see file') and reading['shortened']
    assert (tree['decoded'], tree['nodes'][-1]['length'] - tree['nodes'][-1]['header']) == (MIB, 33 * MIB)
    assert not any('problem' in node for node in tree['nodes'])


def test_slow_downloads_hold_nobody_up(desk):
    octets = os.urandom(12 * MIB)  # more than the sockets take
    desk.send_file('--attach', octets, '--subject', 'long')
    part = desk.target('part', path=1)
    with contextlib.ExitStack() as stack:
        unread = [stack.enter_context(desk.client.open('GET', part)) for _ in range(4)]
        assert [download.status for download in unread] == [200] * 4
        assert desk.decode('reading')['subject'] == 'long' and desk.compose().status == 200
        assert desk.client.ask('GET', part).status == 429
        assert desk.console.person('vera', contents=True).get(part) == unread[0].read() == octets
    wait_for(lambda: desk.client.ask('GET', part).status == 200, 'the places are free again')


def children(pid):
    return [int(child) for child in pathlib.Path(f'/proc/{pid}/task/{pid}/children').read_text().split()]


def filters(pid):
    return int(pathlib.Path(f'/proc/{pid}/status').read_text().split('Seccomp_filters:')[1].split()[0])


@pytest.mark.plain('with a sanitizer the decoder is not confined')
def test_the_decoder_is_confined_and_its_death_costs_one_request(desk):
    desk.send_file('--attach', bytes(31 * MIB))
    [maker] = children(desk.console.process.pid)
    part = desk.target('part', path=1)
    with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
        desk.mta.process.send_signal(signal.SIGSTOP)  # the decoder lives until it has the content
        stack.callback(desk.mta.process.send_signal, signal.SIGCONT)
        asked = pool.submit(desk.client.ask, 'GET', part)
        [child] = wait_for(lambda: children(maker), 'the decoder runs')
        wait_for(lambda: filters(child) > filters(maker), 'its system calls are filtered')
        limits = ' '.join(pathlib.Path(f'/proc/{child}/limits').read_text().split())
        assert 'Max cpu time 3 3' in limits and 'Max open files 0 0' in limits
        assert f'Max data size {160 * MIB}' in limits
        os.kill(child, signal.SIGKILL)
    assert asked.result().status == 413
    assert len(desk.decode('part', path=1)) == 31 * MIB
