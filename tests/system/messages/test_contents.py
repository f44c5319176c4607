# SPDX-License-Identifier: Apache-2.0
"""What people write arrives as they wrote it, in any script, and comes out as the file it was."""
import os
import pty
import re

import pytest

from harness import apdu
from harness.ber import integer, printable, tlv


def read(mta, user):
    code, text, _ = mta.run('mailbox', 'read', mta.place.mailbox(user), 'last')
    assert code == 0
    return text


@pytest.mark.parametrize('subject', ['Angebot über 5 €', 'Заказ 100 €', '見積書', '\U0001f4e6 on its way'])
def test_any_script_arrives(world, tmp_path, subject):
    london, paris = world.pair()
    file = tmp_path / f'{subject}.txt'
    file.write_bytes(b'\x00\x01 as it is \xff')
    london.send(london.place.user('ann'), [paris.place.user('bob')], subject, subject,
                '--attach', file)
    paris.wait_messages('bob', 1)
    shown = read(paris, 'bob')
    assert f'Subject:      {subject}\n' in shown
    assert shown.count(subject) >= 3  # the subject, the text, the file's name
    code, exported, _ = paris.run('mailbox', 'export', paris.place.mailbox('bob'), 'last', '--part',
                                  '2', binary=True)
    assert code == 0 and exported == file.read_bytes()


def test_the_sender_is_told_what_cannot_arrive(world, tmp_path):
    mta = world.single()
    file = bytes(tmp_path) + b'/gr\xfcn.txt'
    with open(file, 'wb') as out:
        out.write(b'x')
    code, _, told = mta.run('send', '--from', mta.place.user('ann'), '--to', mta.place.user('bob'),
                            '--subject', 'é' * 300, '--attach', os.fsdecode(file))
    assert code == 0
    assert 'truncated to 256 characters' in told
    assert "the file's name is not UTF-8" in told
    mta.wait_messages('bob', 1)
    assert f'Subject:      {"é" * 256}\n' in read(mta, 'bob')


def test_the_envelope_says_what_is_inside(world, tmp_path):
    london, paris = world.pair()
    paris.stop()
    file = tmp_path / 'plan.bin'
    file.write_bytes(b'x')
    london.send(london.place.user('ann'), [paris.place.user('bob')], 'types', 'größer', '--attach', file)
    [item] = london.queue()
    assert london.ctl('queue', 'show', item['item'])['encoded-information-types'] == [
        '1.0.10021.7.1.0.1', '1.0.10021.7.1.0.6', '1.0.10021.7.1.0.100', '2.6.1.12.0']
    paris.start()
    paris.wait_messages('bob', 1)


@pytest.mark.parametrize('identifier', ['page 1 of 3', 'plain'])
def test_an_answer_names_the_message_as_it_is_shown(world, identifier):
    """What mailbox read shows is what --in-reply-to takes."""
    mta = world.single()
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    named = f'{identifier} of {bob}'
    for count in (1, 2):
        mta.send(ann, [bob], 'answer', 'yes', '--in-reply-to', named)
        mta.wait_messages('bob', count)
        shown = re.search(r'In reply to: +(.*)', read(mta, 'bob'))[1]
        assert shown.startswith(f'{identifier} of ') and 'S=bob' in shown
        assert count == 1 or shown == named
        named = shown


def deliver(mta, directory, content, content_type='p22'):
    """Any octets, as a content for bob."""
    count = len(mta.messages('bob'))
    (directory / 'content').write_bytes(content)
    mta.ctl('send', '--from', mta.place.user('ann'), '--to', mta.place.user('bob'), '--content',
            directory / 'content', '--content-type', content_type)
    mta.wait_messages('bob', count + 1)


def ipm(*parts, heading=()):
    return tlv(0xa0, tlv(0x31, tlv(0x6b, printable('1')), *heading), tlv(0x30, *parts))


def ia5_text(octets):
    return tlv(0xa0, tlv(0x31), tlv(0x16, octets))


def general_text(registration, octets):
    sets = tlv(0x31, integer(6), integer(registration))
    return tlv(0xaf, tlv(0xa0, tlv(0x06, b'\x56\x01\x0b\x0b'), tlv(0xa0, sets)),
               tlv(0x28, tlv(0x06, b'\x56\x01\x04\x0b'), tlv(0xa0, tlv(0x1b, octets))))


def test_texts_of_other_systems_are_read_or_kept(world, tmp_path):
    mta = world.single()
    interchange = b"UNB+UNOC:3+A+B'NAD+BY+++M\xfcller'"
    pages = tlv(0xa5, tlv(0x31), tlv(0x30, tlv(0x14, b'page one'), tlv(0x14, b'Page two')))
    deliver(mta, tmp_path, ipm(ia5_text('Grüße'.encode()), ia5_text(b'5 \x80'), pages,
                               general_text(100, b'\x1b(B\x1b-A' + interchange),
                               general_text(999, b'\x1b$(}GQ19')))
    shown = read(mta, 'bob')
    assert all(text in shown for text in ('\nGrüße\n', '\n5 €\n', '\npage one\nPage two\n', 'Müller'))
    assert 'GQ19' not in shown and 'character set is not known' in shown

    def export(*options):
        return mta.run('mailbox', 'export', 'bob', 'last', '--part', *options, binary=True)

    assert export(2) == (0, '5 €'.encode(), '')
    assert export(2, '--original') == (0, b'5 \x80', '')
    assert export(4) == (0, interchange, '')
    code, octets, told = export(5)
    assert (code, octets) == (0, b'\x1b$(}GQ19') and 'ISO-IR 6, 999' in told and told.count('\n') == 1


@pytest.mark.parametrize('octets', ["UNB+UNOW:4+Müller'\n".encode(), b"UNB+UNOA:1+A'\nUNZ+0'\n",
                                    b"UNB+UNOX:4+\x1b$BF|\x1b(B'", 'ISA*00*ü\x0f'.encode()])
def test_an_interchange_from_a_file_keeps_its_octets(world, tmp_path, octets):
    mta = world.single()
    (tmp_path / 'order').write_bytes(octets)
    mta.ctl('send', '--from', mta.place.user('ann'), '--to', mta.place.user('bob'), '--text-file',
            tmp_path / 'order')
    mta.wait_messages('bob', 1)
    assert mta.run('mailbox', 'export', 'bob', 'last', '--part', 1, binary=True) == (0, octets, '')


def test_a_subject_for_older_user_agents(world, tmp_path):
    mta = world.single()
    japanese = b'\x1b$BF|K\\\x1b(B'
    heading = tlv(0x31, tlv(0x6b, printable('1')), tlv(0xa8, tlv(0x14, japanese)))
    deliver(mta, tmp_path, tlv(0xa0, heading, tlv(0x30, ia5_text(b'x'))))
    assert mta.run('mailbox', 'reply', 'bob', 'last', '--text', 'ok')[::2] == (0, '')
    mta.wait_messages('ann', 1)
    assert b'Re: ' + japanese in mta.run('mailbox', 'export', 'ann', 'last', binary=True)[1]

    code, _, told = mta.run('send', '--from', mta.place.user('ann'), '--to', mta.place.user('bob'),
                            '--subject', 'Счёт', '--text', 'x')
    assert code == 0 and 'older user agents' in told and told.count('\n') == 1


def test_an_output_file_may_be_a_terminal(world, tmp_path):
    mta = world.single()
    deliver(mta, tmp_path, ipm(tlv(0x8e, '\x1b[31m\u202e'.encode())))
    screen, line = pty.openpty()
    try:
        assert mta.run('mailbox', 'export', 'bob', 'last', '--part', 1, '--output', os.ttyname(line))[0] == 0
        assert os.read(screen, 100) == b'?[31m?'
    finally:
        os.close(screen)
        os.close(line)
    told = mta.run('mailbox', 'export', 'bob', 'last', '--output', tmp_path / 'no\nsuch' / 'file')[2]
    assert 'no?such' in told and told.count('\n') == 1


def test_other_contents_are_named_by_their_type(world, tmp_path):
    mta = world.single()
    mta.ctl('set', '--class', 'server', mta.place.name, 'archive=true')
    for content_type, content, words in (
            ('2.6.7.10.0', b"UNB+UNOA:1'", 'EDI message (X.435)'),
            ('1.3.26.0.4406.0.4.1', ipm(ia5_text(b'orders')), 'P772 military message'),
            ('1.2.3.4', b'\x30\x00', 'content of type 1.2.3.4')):
        deliver(mta, tmp_path, content, content_type)
        shown = read(mta, 'bob')
        assert words in shown and 'malformed' not in shown and ('orders' in shown) == (b'orders' in content)
        assert words in mta.run('archive', 'list', '--limit', 1)[1]
        assert mta.messages('bob')[-1]['content-type'] == content_type
    deliver(mta, tmp_path, b'\x30\x00')
    assert 'is not a valid interpersonal message' in read(mta, 'bob')


def test_a_reply_keeps_the_display_name(world, tmp_path):
    mta = world.single()
    sender = tlv(0xa0, apdu.orname(mta.place.user('ann')), tlv(0x80, b'Ann M\xc8uller'))
    deliver(mta, tmp_path, ipm(ia5_text(b'news'), heading=(sender,)))
    mta.ctl('mailbox', 'reply', 'bob', 'last', '--text', 'thanks')
    mta.wait_messages('ann', 1)
    assert 'To:           Ann Müller <' in read(mta, 'ann')


def test_an_answer_goes_to_the_author_and_not_to_who_sent_it_for_him(world, tmp_path):
    mta = world.single()
    author = tlv(0xa1, tlv(0x31, apdu.orname(mta.place.user('bob'))))
    robot = tlv(0xa0, apdu.orname(mta.place.user('ann')))
    deliver(mta, tmp_path, ipm(ia5_text(b'news'), heading=(robot, author)))
    mta.ctl('mailbox', 'reply', 'bob', 'last', '--text', 'thanks', '--all')
    mta.wait_messages('bob', 2)
    assert not mta.messages('ann')
    wanted = tlv(0xab, tlv(0x31, apdu.orname(mta.place.user('ann'))))
    deliver(mta, tmp_path, ipm(ia5_text(b'news'), heading=(author, wanted)))
    mta.ctl('mailbox', 'reply', 'bob', 'last', '--text', 'thanks')
    mta.wait_messages('ann', 1)
    assert len(mta.messages('bob')) == 3


def test_a_file_is_sent_as_a_content_only_if_nothing_is_lost(world, tmp_path):
    def sent(content_type, *more):
        return mta.run('send', '--from', ann, '--to', ann, '--content', file, '--content-type', content_type,
                       *more)[::2]

    mta, file = world.single(), tmp_path / 'content'
    ann = mta.place.user('ann')
    mta.ctl('set', mta.place.server, 'archive=true')
    mta.send(ann, [mta.place.user('bob')], 'Order', 'text', '--report', 'delivery')
    mta.wait_reports('ann', 1)
    for kind in 'message', 'report':
        entry = mta.ctl('archive', 'list', '--filter', f'kind:{kind}')[0]
        file.write_bytes(mta.run('archive', 'export', entry['id'], binary=True)[1])
        code, said = sent('p22')
        assert code == 2 and 'includes an envelope' in said
    assert sent('unidentified') == (0, '')
    file.write_bytes(mta.run('mailbox', 'export', 'bob', 'last', binary=True)[1])
    assert sent('p22') == (0, '')
    assert '--sensitivity cannot be used' in sent('p22', '--sensitivity', 'private')[1]
    file.write_text("UNB+UNOA:2+A+B'")
    code, said = sent('edi')
    assert code == 0 and 'is not valid content of type edi' in said
