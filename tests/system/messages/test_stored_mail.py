# SPDX-License-Identifier: Apache-2.0
"""Sizes, export, sending again and erasing (docs/guide/stored-mail.md)."""
import contextlib
import email
import email.utils
import json
import mailbox
import pathlib
import re
import shlex
import sqlite3
import time

import pytest

from harness import apdu
from harness.api import Api
from harness.ber import integer, oid, tlv
from harness.gateway import DOMAIN
from harness.mta import wait_for
from harness.tester import ipm
from messages.test_labels import CMS, SECRET, field, label, submit, text

GUIDE = pathlib.Path(__file__).resolve().parents[3] / 'docs/guide/stored-mail.md'
READ, ERASED, RESENT = 20210, 20985, 20986


def follow(mta, title, folder, number=''):
    """Runs the commands of a section, and gives what they say."""
    block = re.search(f'## {title}\n\n```sh\n(.*?)```', GUIDE.read_text(), re.S)[1]
    lines = block.replace('--output ', f'--output {folder}/').replace('NUMBER', number).splitlines()
    results = [mta.run(*shlex.split(line)[1:]) for line in lines]
    assert not [result for result in results if result[0]]
    return [result[1] for result in results]


def mails(path):
    with contextlib.closing(mailbox.mbox(path, create=False)) as box:
        return list(box)


def parts(mail):
    return [part.get_payload(decode=True) for part in mail.walk() if not part.is_multipart()]


def tracking(mta):
    api = Api(mta)
    found = api.get('/v1/track/search', subjects=1, filter='kind:message,report', limit=1000)['items']
    return json.dumps([found, [api.get('/v1/track', mts_id=one['mts-id']) for one in found]]).lower()


def tour(mta, other, folder):
    """The whole page. In a cluster, other is a second node."""
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    big = bytes(range(256)) * 4200
    mta.ctl('set', mta.ctl('status')['server'], 'archive=true')
    mta.send(ann, [bob, ann], 'Grüße', 'one\r\nFrom left-out@here\r\n>From there\r\n')
    mta.send(bob, [mta.place.user('nobody')], 'private matter')
    wait_for(lambda: len(mta.entries('bob')) == 2, 'the report has come')
    assert 'set size-quota' in mta.run('set', 'bob', 'quota=500M')[2]
    mta.ctl('set', 'bob', 'size-quota=1M', 'quota=100')
    submit(mta, bob, field(SECRET), big, **{'content-type': 'unidentified'})
    mta.send(ann, [bob], 'too much')
    wait_for(lambda: 'the mailbox is full' in str(mta.entries('ann')), 'it is returned')
    [box] = Api(other).get('/v1/mailboxes/search', filter='size>1M')['items']
    assert box['octets'] == sum(entry['content-length'] for entry in mta.entries('bob'))
    assert re.match(r'bob +3 +3 +1\.0 +500 ', follow(mta, 'Sizes and quotas', folder)[1].splitlines()[1])
    submit(mta, bob, field(SECRET), priority='urgent', **{'expansion-prohibited': True})

    follow(other, 'Export for a mail program', folder)
    letter, report, opaque, secret = mails(folder / 'bob.mbox')
    assert str(email.header.make_header(email.header.decode_header(letter['Subject']))) == 'Grüße'
    assert re.sub(b'(?m)^>(>*From )', rb'\1', parts(letter)[0]) == b'one\nFrom left-out@here\n>From there\n'
    assert 'ann' in letter['From'].lower() and '@x400.invalid' in letter['From'] and letter['Date']
    assert report.get_content_type() == 'multipart/report' and 'Action: failed' in str(report)
    assert parts(opaque)[-1] == big and opaque['X400-Content-Type'] == 'unidentified'
    for mail in opaque, secret, email.message_from_bytes((folder / 'last.eml').read_bytes()):
        assert 'SECRET' in mail['SIO-Label'] and parts(mail)[0].startswith(b'SECRET') and not mail.defects
    assert len(mails(folder / 'sent.mbox')) == 4 and other.wait_event(READ)
    assert {(folder / name).stat().st_mode & 0o777 for name in ('bob.mbox', 'last.eml')} == {0o600}

    first = mta.ctl('archive', 'list', '--filter', 'direction:sent')[-1]['id']
    wait_for(lambda: 500 in [one.get('size-quota') for one in other.ctl('mailbox', 'list')], 'it has room')
    follow(other, 'Send again', folder, first)
    assert (len(mta.messages('ann')), len(mta.messages('bob'))) == (3, 4) and other.wait_event(RESENT)
    again = mta.ctl('mailbox', 'read', 'ann', mta.messages('ann')[1]['id'])
    assert (again['priority'], again['security-label']) == ('urgent', 'SECRET')
    assert 'dl-expansion-prohibited' in str(again['extensions'])
    mta.ctl('mailbox', 'resend', 'bob', 'first', '--from', 'bob')
    mta.ctl('archive', 'resend', mta.ctl('archive', 'list', '--filter', 'mailbox=bob size>1M')[0]['id'])
    assert mta.run('mailbox', 'export', 'bob', 'last', binary=True)[1] == big
    assert len(mta.messages('ann')) == 3 and len({one['mts-id'] for one in mta.messages('bob')}) == 6
    assert 'bob' in mta.messages('bob')[-2]['originator'].lower()
    assert 'is a report' in mta.run('mailbox', 'resend', 'bob', mta.entries('bob')[1]['id'])[2]

    assert 'remove the mailbox first' in mta.run('erase', 'bob')[2]
    assert 'bob' in tracking(other) and 'private matter' in tracking(other)
    anns = mta.ctl('archive', 'list', '--filter', 'mailbox=ann')
    _, planned, done = follow(mta, 'Erase a person', folder)
    assert done == planned.replace('Would erase', 'Erased') and '7 in the mailbox, 9 in the archive' in done
    for word in 'other mailboxes', 'queue', 'events', 'revisions', 'backups', 'journals', 'free pages':
        assert word in done
    assert not re.findall('.{40}(?:bob|private matter)', tracking(other)) and '=ann' in tracking(other)
    assert other.ctl('archive', 'list') == anns and other.ctl('orphans', 'list') == []
    assert len(mta.messages('ann')) == 3 and '7 mailbox entries' in str(mta.wait_event(ERASED))
    assert Api(mta).post('/v1/people/erase', {'name': 'bob'})['tracked'] == 0
    left = other.ctl('erase', 'bob', '--dry-run')['revision']
    [warning] = other.ctl('revision', 'revert', left, '--dry-run')['harms']
    assert warning['kind'] == 'erased-returns' and 'mailbox bob' in warning['text']


def fill_a_large_mailbox(mta, other):
    """The quota must follow the deliveries and deletions of all nodes."""
    def takes(node, size):
        before = other.ctl('mailbox', 'list')[-1]['entries']
        submit(node, bob, content=bytes(size), **{'content-type': 'unidentified'})
        return other.ctl('mailbox', 'list')[-1]['entries'] > before

    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    Api(mta).post('/v1/messages', {'originator': ann, 'recipients': [{'address': bob}] * 5000,
                                   'content-type': 'unidentified', 'content': 'MAA='})
    mta.ctl('set', 'bob', 'size-quota=1M')
    assert [takes(node, 400_000) for node in (mta, other, mta, other)] == [True, True, True, False]
    mta.ctl('mailbox', 'delete', 'bob', 'last')
    assert takes(other, 400_000)
    assert not takes(other, 1)
    mta.ctl('set', 'bob', 'size-quota=1.5G')
    assert takes(other, 1)


def test_the_quota_of_a_large_mailbox(world):
    mta = world.single()
    fill_a_large_mailbox(mta, mta)


def test_a_revert_warns_only_of_who_was_erased(world):
    mta = world.single()
    left = {name: mta.ctl('leave', name)['revision'] for name in ('ann', 'bob')}
    mta.ctl('erase', 'ann', '--dry-run')
    mta.ctl('erase', 'bob')
    assert 'erased' not in str(mta.restart().ctl('revision', 'revert', left['ann']))
    assert 'was erased' in str(mta.ctl('revision', 'revert', left['bob'])['warnings'])


def test_the_guide(world, tmp_path):
    mta = world.single()
    tour(mta, mta, tmp_path)
    assert mta.tool('--check')[0] == 0


def test_erasing_follows_a_rename_and_spares_a_namesake(world):
    mta = world.single()
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    mta.ctl('set', mta.ctl('status')['server'], 'archive=true')
    Api(mta).post('/v1/messages', {'originator': ann, 'recipients': [{'address': bob}] * 600,
                                   'content-type': 'unidentified', 'content': 'MAA='})
    mta.ctl('archive', 'resend', mta.ctl('archive', 'list', '--filter', 'direction:sent')[0]['id'])
    count = len(mta.entries('bob'))
    mta.ctl('rename', 'bob', 'robert')
    assert mta.run('erase', 'bob')[0] == 1
    undone = mta.ctl('leave', 'robert', '--keep-mail')['revision']
    mta.ctl('revision', 'revert', undone)
    assert mta.run('erase', 'robert', '--revision', undone)[0] == 1
    left = mta.ctl('leave', 'robert', '--keep-mail')['revision']
    objects = {mta.place.mailbox('robert'): {'addresses': [bob]}}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    mta.send(ann, [bob], 'for the new one')
    assert mta.run('erase', 'robert')[0] == 1
    done = mta.ctl('erase', 'robert', '--revision', left)
    assert done['entries'] == done['archived'] == count == 1200
    [kept] = Api(mta).get('/v1/track/search', filter='to:robert', subjects=1)['items']
    assert kept['subject'] == 'for the new one' and len(mta.entries('robert')) == 1
    assert len(mta.ctl('archive', 'list', '--filter', 'direction:received')) == 1


def test_erasing_finds_every_spelling_of_an_address(world):
    mta = world.single()
    user = mta.place.user
    addresses = [user('Van Dyke'), f'/CN=Dyke{user("desk")}', f'/RFC-822=dyke(a)example.net{user("gw")}']
    objects = {mta.place.mailbox('u4711'): {'addresses': addresses}}
    mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
    for address in *addresses, user('VAN  DYKE'), user('*van dyke'), f'/DD.Common=dyke{user("desk")}':
        mta.send(user('ann'), [address])
    mta.send(user('ann'), [user('bob')], 'for somebody else')
    mta.wait_idle()
    mta.ctl('leave', 'u4711', '--keep-mail')
    assert 'dyke' in tracking(mta)
    mta.ctl('erase', 'u4711')
    left = tracking(mta)
    assert 'dyke' not in left and 'u4711' not in left and 'for somebody else' in left


def test_erasing_reads_many_long_records_that_contain_the_name(world):
    mta = world.single()
    recipients = [{'address': mta.place.user(f'bobby{n}')} for n in range(1000)]
    for _ in range(105):
        Api(mta).post('/v1/messages', {
            'originator': mta.place.user('ann'), 'recipients': recipients, 'content-type': 'unidentified',
            'content': 'MAA=', 'deferred-until-ms': int(time.time() + 3600) * 1000})
    mta.ctl('leave', 'bob')
    assert mta.ctl('erase', 'bob')['tracked'] == 0


def test_erasing_spares_those_who_had_the_address_before_and_after(world):
    mta = world.single()
    desk = mta.place.user('desk')
    for name in 'first', 'second', 'third':
        objects = {mta.place.mailbox(name): {'addresses': [desk]}}
        mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())
        mta.send(mta.place.user('ann'), [desk], f'for the {name}')
        mta.ctl('rename', name, f'{name}-clerk')
        mta.ctl('leave', f'{name}-clerk', '--keep-mail')
    mta.ctl('erase', 'second-clerk')
    kept = Api(mta).get('/v1/track/search', filter='to:desk', subjects=1)['items']
    assert {one.get('subject') for one in kept} == {'for the first', 'for the third'}
    assert 'second' not in tracking(mta)


def test_sending_again_neither_vouches_for_a_name_nor_changes_a_label(office):
    mta = office.start().mta
    mta.ctl('set', mta.ctl('status')['server'], 'archive=true')
    office.peer.transfer(apdu.message(office.user('ghost'), [office.user('ann')], 'forged', ipm()))
    [archived] = Api(mta).get('/v1/archive', filter='mailbox=ann')['items']
    for command in ('mailbox', 'resend', 'ann', 'first'), ('archive', 'resend', archived['id']):
        assert 'may be spoofed' in mta.run(*command)[2]
        mta.ctl(*command, '--from', 'cy')
    body = {'originator': office.user('cy'), 'security-label-field': None}
    assert 'accepts only' in str(Api(mta).ask('POST', f'/v1/archive/{archived["id"]}/resend', body).body)
    assert len(mta.messages('ann')) == 3


def test_what_came_by_a_list_or_to_a_deputy_goes_again_only_to_that_mailbox(world):
    mta = world.single()
    ann, team = mta.place.user('ann'), mta.place.user('team')
    mta.ctl('add', 'list', 'team', '--address', team)
    mta.ctl('member', 'add', 'team', 'ann', 'bob')
    mta.send(ann, [team])
    mta.wait_messages('ann', 1)
    mta.ctl('set', 'ann', 'deputy=bob', 'deputy-when=disabled', 'enabled=false')
    mta.send(ann, [ann])
    mta.wait_messages('bob', 2)
    mta.ctl('set', 'ann', 'enabled=true')
    for entry in mta.messages('bob'):
        mta.ctl('mailbox', 'resend', 'bob', entry['id'])
    assert (len(mta.messages('ann')), len(mta.messages('bob'))) == (1, 4)


def test_an_export_skips_nothing_silently(world, tmp_path):
    mta = world.single()
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    export = 'mailbox', 'export', 'bob', '--format', 'mbox', '--output', tmp_path / 'out'
    assert mta.run(*export)[0] == 0 and mails(tmp_path / 'out') == []
    assert mta.run(*export[:3])[0] == mta.run(*export, '--part', '1')[0] == 2
    broken = mta.send(ann, [bob], 'broken')
    submit(mta, bob, content=ipm()[:-3])
    mta.send(bob, [ann], 'confirm this', 'please', '--receipt')
    mta.ctl('mailbox', 'confirm', 'ann', 'last')
    wait_for(lambda: len(mta.entries('bob')) == 3, 'the receipt has come')
    mta.stop()
    with contextlib.closing(sqlite3.connect(next(mta.store.glob('*.db')))) as db, db:
        db.execute('UPDATE objects SET content = zeroblob(content_len) WHERE mts_id = ?', [broken])
    status, _, said = mta.start().run(*export)
    gap, malformed, receipt = mails(tmp_path / 'out')
    assert status == 1 and 'not exported: 1;' in said and mta.entries('bob')[0]['id'] in gap['Subject']
    assert parts(malformed)[1] == ipm()[:-3] and b'receipt' in parts(receipt)[0].lower()
    assert mta.run('mailbox', 'export', 'bob', 'first', '--format', 'eml')[0] != 0
    assert mta.run('mailbox', 'resend', 'bob', 'first')[0] != 0 and len(mta.entries('bob')) == 3


def test_an_export_shows_a_signed_message_and_its_label(world):
    mta, words = world.single(), 'NUR FÜR DIE ÜBUNG'
    order = tlv(0xa0, tlv(0x31, tlv(0x6b, tlv(0x13, b'1')), tlv(0xa8, tlv(0x14, b'Signed order'))),
                tlv(0x30, text('sail at dawn')))
    labelled = tlv(0x30, oid('1.2.840.113549.1.9.16.2.2'), tlv(0x31, label(SECRET, tlv(12, words.encode()))))
    data = tlv(0x30, integer(3), tlv(0x31), tlv(0x30, oid('1.3.26.0.4406.0.4.1'), tlv(0xa0, tlv(4, order))),
               tlv(0x31, tlv(0x30, integer(1), tlv(0x30), tlv(0x30), tlv(0xa0, labelled))))
    content = tlv(0x30, oid('1.2.840.113549.1.7.2'), tlv(0xa0, data))
    submit(mta, mta.place.user('bob'), content=content, **{'content-type': CMS})
    eml = mta.run('mailbox', 'export', 'bob', 'last', '--format', 'eml')[1]
    mail = email.message_from_string(eml)
    marking, shown, attached = parts(mail)
    assert eml.isascii() and mail['Subject'] == 'Signed order' and words in marking.decode()
    assert words in email.utils.collapse_rfc2231_value(mail.get_param('marking', header='SIO-Label'))
    assert b'sail at dawn' in shown and attached == content


@pytest.mark.needs('minutes')
def test_an_export_names_what_is_too_large_and_goes_on(world, tmp_path):
    mta, file = world.single(), tmp_path / 'file'
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    for size in 65, 63, 2:
        file.write_bytes(bytes(size << 20))
        mta.ctl('send', '--from', ann, '--to', bob, '--content', file, '--content-type', 'unidentified')
    status, _, said = mta.run('mailbox', 'export', 'bob', '--format', 'mbox', '--output', file)
    assert status == 1 and 'not exported: 1;' in said
    gap, *others = file.read_bytes().split(b'\nFrom export@')
    assert f'Entry {mta.entries("bob")[0]["id"]} was not exported: it is larger than 64 MiB' in gap.decode()
    assert [len(mail) >> 20 for mail in others] == [85, 2]
    status, _, said = mta.run('mailbox', 'export', 'bob', 'first', '--format', 'eml')
    assert status and 'larger than 64 MiB' in said


def test_an_export_names_a_subject_that_is_too_long(world, tmp_path):
    mta, file = world.single(), tmp_path / 'file'
    file.write_bytes(ipm(heading=[tlv(0xa8, tlv(0x14, b'word ' * 1_000_000))]))
    mta.ctl('send', '--from', mta.place.user('ann'), '--to', mta.place.user('bob'), '--content', file,
            '--content-type', '22')
    wait_for(lambda: mta.entries('bob'), 'the message is delivered')
    status, _, said = mta.run('mailbox', 'export', 'bob', 'first', '--format', 'eml')
    assert status == 1 and 'its subject or other heading fields are too long' in said
    assert mta.run('mailbox', 'export', 'bob', '--format', 'mbox', '--output', file)[0] == 1
    assert b'was not exported: its subject' in file.read_bytes()


def test_a_mistaken_export_says_what_to_do(world, tmp_path):
    mta, out = world.single(), tmp_path / 'out.eml'
    export = 'archive', 'export', '--format', 'mbox', '--output', out
    out.write_text('earlier')
    status, _, said = mta.run(*export)
    assert status == 1
    mta.ctl(*shlex.split(re.search('to enable it, run: x400ctl (.*)', said)[1]))
    mta.send(mta.place.user('ann'), [mta.place.user('bob')])
    mta.wait_messages('bob', 1)
    status, _, said = mta.run(*export, '--filter', 'mailbox=nobody')
    assert status == 1 and 'no entries match' in said and out.read_text() == 'earlier'
    assert mta.run(*export)[0] == 0 and len(mails(out)) == 2
    assert 'add --format eml' in mta.run('mailbox', 'export', 'bob', 'last', '--output', out)[2]


def test_an_export_has_the_addresses_of_the_gateway(crossing):
    mta = crossing().mta
    mta.send(mta.place.user('ann'), [mta.place.user('bob')])
    mail = email.message_from_string(mta.run('mailbox', 'export', 'bob', 'last', '--format', 'eml')[1])
    assert mail['From'].endswith('@' + DOMAIN)
