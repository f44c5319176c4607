# SPDX-License-Identifier: Apache-2.0
"""x400drop goes on in the folders of an earlier release, and loses and doubles no file. tests/upgrade/drop.py
says what is in them."""
import re
import shutil

import pytest

from harness import apdu
from harness.ber import bits, integer, tlv
from harness.mta import wait_for
from harness.tester import WANTS_REPORT
from upgrade import recording
from upgrade.drop import LONDON, PARIS, entry_at_bob, from_carl, opened, recorded_content, states, visible

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('drop.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with opened(world, request.param) as made:
        yield made


def after_upgrade(name):
    """The folder "warnings" is merged into "failed"."""
    return re.sub(r'/warnings/(.*)\.json$', r'/failed/\1.notice.json', name)


def test_what_waited_goes_in_its_order_and_all_else_stays(upgraded):
    mta, drop_of, was = upgraded
    drop = drop_of('edi')
    settled = {after_upgrade(name): octets for name, octets in visible(drop).items()
               if '/waiting.' not in name}
    before = {user: len(mta.messages(user)) for user in ('ann', 'bob', 'cy')}
    queued = len(mta.queue())
    expected = sorted([['behind', 'delivered'], *([name, state.replace('waiting', 'delivered')]
                                                  for name, state in was['states'])])
    wait_for(lambda: states(drop.once()) == expected, 'both files are delivered')
    assert [mta.run('mailbox', 'export', 'bob', entry['entry'], '--part', 1, binary=True)[1]
            for entry in mta.messages('bob')[before.pop('bob'):]] == \
        [recorded_content(was, name) for name in ('waiting', 'behind')]
    assert {user: len(mta.messages(user)) for user in before} == before and len(mta.queue()) == queued
    assert settled.items() < visible(drop).items()
    assert [octets.strip() for octets, _ in drop.take('bob')] == [b'not fetched']


def test_old_files_are_still_followed(upgraded):
    mta, drop_of, was = upgraded
    drop = drop_of('edi')
    assert len(drop.take('carl')) == len(drop.take('unknown')) == 1
    mta.ctl('mailbox', 'confirm', 'bob', entry_at_bob(drop, mta, 'delivered'))
    mta.ctl('queue', 'return', '--connector', 'to paris')
    wait_for(lambda: drop.once().states('bob', 'delivered') == ['read'], 'the receipt has found its file')
    wait_for(lambda: drop.once().states('carl') == ['not-delivered'], 'the report has found its file')
    assert (drop.folders / 'carl/failed/sent').read_bytes() == recorded_content(was, 'sent')
    assert not drop.take('carl') + drop.take('unknown') + mta.entries('edi')


@pytest.mark.parametrize('upgraded', recording.releases('drop.json', since='0.7.0'), indirect=True,
                         ids=lambda path: path.name)
def test_a_report_that_spells_our_domain_differently_finds_its_old_file(upgraded):
    mta, drop_of, _ = upgraded
    drop = drop_of('edi')
    [status] = drop.statuses('carl')
    edi, carl = LONDON.user('edi'), PARIS.user('carl')
    subject = apdu.mts_id(edi.replace('ADMD= ', 'ADMD='), status['mts-id'].split(';')[1].removesuffix(']'))
    delivery = tlv(0xa3, apdu.utc(tag=0x80), tlv(0xa1, tlv(0xa0, apdu.utc(tag=0x80))))
    result = tlv(0x31, tlv(0xa0, apdu.oraddress(carl)), integer(1, 0x81), bits(WANTS_REPORT, 0x82), delivery)
    envelope = tlv(0x31, apdu.mts_id(carl, 'respelled'), apdu.orname(edi), apdu.trace(carl))
    from_carl(mta, tlv(apdu.REPORT, envelope, tlv(0x31, subject, tlv(0xa0, result))))
    wait_for(lambda: drop.once().states('carl') == ['delivered'], 'the report has found its file')


def test_an_old_message_is_known_though_the_mta_has_forgotten_it(upgraded):
    mta, drop_of, was = upgraded
    drop = drop_of('edi')
    mta.write_site(mta.ctl('export', '--secrets'))
    mta.stop()
    shutil.rmtree(mta.store)
    from_carl(mta.start(), bytes.fromhex(was['received']))
    assert len(drop.take('carl')) == len(mta.messages('edi')) == 1
    assert not drop.once().take('carl') and not mta.messages('edi')


@pytest.mark.needs('root')
def test_a_submission_whose_answer_was_lost_is_not_doubled(upgraded):
    """The key of a submission belongs to the Unix user, and the recorder was root."""
    mta, drop_of, _ = upgraded
    before = [entry['mts-id'] for entry in mta.messages('cy')]
    [status] = drop_of('unanswered').once().statuses('quiet')
    assert status['state'] == 'delivered' and status['mts-id'] in before
    assert len(mta.messages('cy')) == len(before)


def test_a_file_arrives_once_wherever_the_release_was_killed(upgraded):
    """The user's program takes what has appeared before x400drop is back."""
    mta, drop_of, was = upgraded
    assert was['stages']
    for mailbox, stage in was['stages'].items():
        drop, content = drop_of(mailbox), recorded_content(was, mailbox)
        taken = drop.take('self')
        wait_for(lambda: drop.once().states('self') == ['delivered'], f'it goes on from {stage}')
        assert [octets for octets, _ in taken + drop.take('self')] == [content], stage
        assert not mta.entries(mailbox), stage
        for folder in 'self/in', 'self/out', 'self/failed', 'unknown/in':
            assert not drop.names(folder), stage
        if 'stage-settings' in was:
            sent, received = (drop.find('--direction', direction) for direction in ('out', 'in'))
            assert len(sent) == len(received) == 1, stage
            assert (drop.folders / sent[0]['location']).read_bytes() == content, stage
