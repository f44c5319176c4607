# SPDX-License-Identifier: Apache-2.0
"""What x400drop does without any optional setting: nothing is sent, written or deleted by accident."""
import contextlib
import os
import pathlib
import re
import shutil

import pytest

from harness import apdu, edim
from harness.ber import tlv
from harness.disk import MIB, Disk
from harness.drop import Drop, RemoteDrop, edifact
from harness.mta import wait_for
from harness.received import DELIVERED, Received

GUIDE = pathlib.Path(__file__).resolve().parents[3] / 'docs/guide/folders.md'
HELD = 20830


def top_keys(text):
    return set(re.findall(r'^([a-z-]+):', text, re.M))


def by_hand(office):
    return Drop(office.mta, 'ann', {'bistro': office.user('bob')})


def from_release_0_8(office):
    drop = by_hand(office)
    drop.configure(hold_repeats=False, skip_leftovers=False)
    return drop


def from_the_guide(office):
    drop = by_hand(office)
    text = re.search(r"drop.yaml <<'END'\n(.*?)^END", GUIDE.read_text(), re.M | re.S)[1]
    assert top_keys(text) == {'mailbox', 'partners'}
    text = re.sub(r'\[.*\]', f'["{office.user("bob")}"]', text.replace('mailbox: EDI', 'mailbox: ann'))
    drop.config.write_text(f'{text}folders: {drop.folders}\ncontrol: {office.mta.socket}\n')
    return drop


def from_setup(office):
    server = f'{office.address}:{office.port}'
    drop = RemoteDrop(office.mta, 'ann', {}, server)
    drop.config.unlink()
    status, said = drop.run('setup', '--server', server, '--folders', drop.folders, '--mailbox',
                            office.user('ann'), '--partner', f'bistro:{office.user("bob")}', typed='secret\n')
    assert status == 0, said
    assert top_keys(drop.config.read_text()) == {'mailbox', 'folders', 'provider', 'partners'}
    return drop


def send(drop, partner, **files):
    for name, octets in files.items():
        drop.put(partner, name, octets)
    wait_for(lambda: set(drop.once().states(partner)) == {'delivered'}, 'the reports')


def age_sent_files(drop, days):
    for path in drop.folders.glob('*/sent/*.json'):
        os.utime(path, (path.stat().st_mtime - days * 86400,) * 2)


@pytest.mark.parametrize('create', [by_hand, from_release_0_8, from_the_guide, from_setup])
def test_the_defaults_do_not_depend_on_who_wrote_the_file(office, create):
    drop = create(office.start())
    others = {'copy': edifact(1), 'order.bak': edifact(2), 'desktop.ini': b'[a]', '~$prices.xlsx': b'Ann'}
    send(drop, 'bistro', order=edifact(1), **others)
    assert drop.names('bistro/out') == sorted(others) and len(office.mta.messages('bob')) == 1
    for days, kept in (89, 2), (2, 0):
        age_sent_files(drop, days)
        assert len(list(drop.folders.glob('bistro/sent/*'))) == 2
        wait_for(lambda: len(drop.once().names('bistro/sent')) == kept, 'the expiry')


def test_a_file_that_repeats_on_purpose_is_sent_or_reported(office):
    drop = by_hand(office.start())
    drop.configure(out_alarm=1)
    for _ in range(2):
        send(drop, 'bistro', **{'stock.csv': b'nails;0\n', 'stock.xml': b'<stock/>',
                                'prices.edi.resend': edifact(1, ['PRICAT'])})
    assert not drop.names('bistro/out') and len(office.mta.messages('bob')) == 6
    assert drop.run('status')[0] == 0

    drop.put('bistro', 'prices.edi', edifact(1, ['PRICAT']))
    wait_for(lambda: drop.once().run('status')[0] == 1, 'the warning')
    assert '.resend' in drop.run('status')[1] and '.resend' in drop.events(HELD)[0]['text']
    wait_for(lambda: 'already submitted' in str(office.mta.look('/v1/attention')), 'the alert')


def test_the_default_deletes_no_file_that_release_0_8_would_have_kept(office):
    """That release kept the files in "sent" for ever once keep-sent had been removed."""
    drop = by_hand(office.start())
    send(drop, 'bistro', earlier=edifact(1))
    earlier = drop.names('bistro/sent')
    (drop.folders / '.work/kept-without-limit').unlink()
    send(drop, 'bistro', later=edifact(2))
    age_sent_files(drop, 400)
    assert drop.once().names('bistro/sent') == earlier
    drop.configure(keep_sent=365)
    assert not drop.once().names('bistro/sent')


@pytest.mark.parametrize('damaged', [b'', b'{"last-id": "20', b'{}', b'{"last-id": "0"}'])
def test_a_damaged_note_of_those_files_is_replaced(office, damaged):
    drop = by_hand(office.start())
    send(drop, 'bistro', earlier=edifact(1))
    earlier = drop.names('bistro/sent')
    (drop.folders / '.work/kept-without-limit').write_bytes(damaged)
    send(drop, 'bistro', later=edifact(2))
    age_sent_files(drop, 400)
    assert drop.once().names('bistro/sent') == earlier


@pytest.mark.needs('namespaces')
def test_a_full_disk_at_the_first_start_neither_stops_x400drop_nor_deletes_those_files(office, tmp_path):
    office.start()
    with contextlib.closing(Disk(tmp_path / 'small', 'tmpfs', MIB)) as disk:
        drop = Drop(office.mta, 'ann', {'bistro': office.user('bob')}, folders=str(disk.directory))
        drop.prefix, drop.folders = disk.prefix, disk.path
        send(drop, 'bistro', earlier=edifact(1))
        earlier, note = drop.names('bistro/sent'), drop.folders / '.work/kept-without-limit'
        age_sent_files(drop, 400)
        note.unlink()
        disk.fill()
        assert len(earlier) == 2 and drop.once().names('bistro/sent') == earlier and not note.exists()


# ---- commands --------------------------------------------------------------------------------------

@pytest.fixture
def two_partners(office):
    office.start()
    return Drop(office.mta, 'ann', {'werk': office.user('bob'), 'shop': office.user('cy')})


def is_refused(drop, *command):
    status, said = drop.run(*command)
    return status == 1 and 'several partners' in said and 'werk' in said and 'shop' in said


def test_resend_needs_the_partner_only_if_several_match(two_partners):
    def resent(*criteria):
        assert drop.run('resend', *criteria)[0] == 0
        partners = sorted(path.parent.parent.name for path in drop.folders.glob('*/out/*'))
        drop.once()
        return partners

    drop = two_partners
    send(drop, 'werk', a=edifact(4710), b=edifact(4711))
    send(drop, 'shop', c=edifact(4711))
    for more in [], ['--yes']:
        assert is_refused(drop, 'resend', '--reference', '4711', *more)
    assert not list(drop.folders.glob('*/out/*')) and len(drop.find('--reference', '4711')) == 2
    assert resent('--reference', '4710') == ['werk']
    assert resent('--reference', '4711', '--partner', 'shop') == ['shop']
    assert resent('--reference', '4711', '--partner', '*') == ['shop', 'werk']


def test_withdraw_does_not_take_another_partners_file_for_one_that_has_left(two_partners):
    drop = two_partners
    send(drop, 'werk', a=edifact(4711))
    for name, reference in ('b', 4711), ('c', 4712):
        drop.put('shop', name, edifact(reference))
    assert is_refused(drop, 'withdraw', '--reference', '4711') and drop.names('shop/out') == ['b', 'c']
    assert drop.run('withdraw', '--reference', '4712')[0] == 0
    assert drop.run('withdraw', '--reference', '4711', '--partner', 'shop')[0] == 0
    assert drop.names('shop/failed') == ['b', 'c']


# ---- one message, one file -------------------------------------------------------------------------

@pytest.fixture(params=['local', 'remote'])
def drop(request, office):
    """Mail reaches its mailbox "ann" in four ways."""
    mta, partners = office.start().mta, {'p': office.peer.user('tess')}
    mta.ctl('set', 'ann', f'addresses+={office.user("orders")}')
    mta.ctl('add', 'list', 'buyers', 'members=ann')
    mta.ctl('set', 'cy', 'deputy=ann', 'deputy-when=away')
    if request.param == 'local':
        return Drop(mta, 'ann', partners)
    return RemoteDrop(mta, 'ann', partners, f'{office.address}:{office.port}')


def order_for(office, names, **options):
    recipients = [office.user(name) for name in names]
    content = apdu.ipm(office.peer.user('tess'), recipients, 'order', edifact(1))
    office.peer.send(recipients, content=content, **options)


@pytest.mark.parametrize('names', [('ann', 'orders'), ('ann', 'ann'), ('buyers', 'orders'),
                                   ('orders', 'buyers'), ('cy', 'ann'), ('cy', 'buyers', 'orders', 'ann')],
                         ids='+'.join)
def test_a_message_becomes_one_file_and_each_recipient_is_reported(office, drop, names):
    def results():
        return sorted((result.number, result.outcome) for octets in office.peer.received
                      for result in Received(octets).results)

    order_for(office, names, report=True)
    assert [octets for octets, _ in drop.once().take('p')] == [edifact(1)]
    assert not office.mta.entries('ann')
    expected = [(number, DELIVERED) for number in range(1, len(names) + 1)]
    wait_for(lambda: sorted(set(results())) == expected, 'the reports')


def test_two_messages_with_the_same_content_are_two_files(office, drop):
    content = apdu.ipm(office.peer.user('tess'), [office.user('ann')], 'order', edifact(1))
    for name in 'ann', 'orders', 'ann':
        office.peer.send([office.user(name)], content=content)
    assert [octets for octets, _ in drop.once().take('p')] == [edifact(1)] * 3


def test_a_further_copy_is_recognised_while_the_first_cannot_be_published(office, drop):
    folder = drop.once().folders / 'p/in'
    shutil.rmtree(folder)
    folder.touch()
    order_for(office, ['cy', 'ann'])
    assert drop.run('--once')[0] == 1
    folder.unlink()
    assert len(drop.once().take('p')) == 1 and not office.mta.entries('ann')


def test_a_further_copy_gets_its_edi_notification(office, drop):
    """Only the recipient whose entry comes second asks for one."""
    tess, ann, cy = office.peer.user('tess'), office.user('ann'), office.user('cy')
    content = edim.message(edim.heading(tess, cy), tlv(0x80, edim.order()))
    office.peer.send([ann, cy], content=content, content_type=35)
    assert len(drop.once().take('p')) == 1
    [notification] = wait_for(office.peer.take, 'the notification')
    assert notification.responsible == [tess]
