# SPDX-License-Identifier: Apache-2.0
"""The state of x400gw: that of an earlier release opens whole, and that of a later one is left alone."""
import contextlib
import email
import shutil
import sqlite3

import pytest

from harness import apdu
from harness.ber import printable, tlv
from harness.crossing import SENDER
from harness.p1client import P1Client
from harness.tester import ipm
from upgrade import clock, gateway, in_flight, recording, results

CONFIGURED = 20502  # event number

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
with_rewritten_senders = pytest.mark.parametrize(
    'upgraded', recording.releases('gateway.json', since='0.8.0'), indirect=True, ids=lambda path: path.name)


@pytest.fixture(params=recording.releases('gateway.json'), ids=lambda path: path.name)
def upgraded(world, request):
    with gateway.opened(world, request.param) as opened:
        yield opened


def test_a_reply_to_an_old_short_address_arrives(upgraded):
    x, was = upgraded
    assert 'Featherstonehaugh' not in was['outbound']['short-address']
    gateway.post(x, SENDER, was['outbound']['short-address'], gateway.letter('an answer'))
    assert len(x.mta.wait_messages('max', 1)) == 1


def test_a_backup_brings_back_old_aliases_and_what_is_only_in_the_log(upgraded, tmp_path):
    x, was = upgraded
    message, file = gateway.message(x, 'only once', ['eve']), tmp_path / 'saved'
    gateway.transfer(x, message)
    assert x.gateway.run('--backup', file) == (0, '')
    x.gateway.kill()
    status, said = x.gateway.run('--restore', file)
    assert status == 1 and 'is not empty' in said
    shutil.rmtree(tmp_path / 'gateway')
    assert x.gateway.run('--restore', file)[0] == 0
    x.gateway.start()
    gateway.transfer(x, message)
    assert len(x.server.mails) == 1
    gateway.post(x, SENDER, was['outbound']['short-address'], gateway.letter('an answer'))
    assert len(x.mta.wait_messages('max', 1)) == 1


def test_a_notice_about_old_mail_becomes_its_report(upgraded):
    x, was = upgraded
    sent = was['outbound']
    gateway.post(x, '', sent['short-address'], gateway.notice(sent))
    [report] = x.mta.wait_reports('max', 1)
    assert report['subject-mts-id'] == sent['mts-id']
    assert [result['diagnostic-text'] for result in report['results']] == ['unrecognised-OR-name']


def test_a_second_notice_about_old_mail_makes_no_second_report(upgraded):
    x, was = upgraded
    sent = was['reported']
    gateway.post(x, '', sent['short-address'], gateway.notice(sent, 'It has failed again.'))
    assert [entry['kind'] for entry in x.mta.entries('max')] == ['message']


def test_a_receipt_for_old_mail_has_its_subject(upgraded):
    x, was = upgraded
    ann, eve = x.here.user('ann'), gateway.on_the_wire(x, 'eve')
    receipt = tlv(0xa1, tlv(0x6b, printable(was['inbound']['ipm-id'])),
                  tlv(0xa1, tlv(0x60, apdu.oraddress(ann))),
                  tlv(0xa0, tlv(0xa1, apdu.utc(clock.now(), 0x80))))
    gateway.transfer(x, apdu.message(ann, [eve], 'a receipt', receipt, when=clock.now()))
    [notification] = x.server.mails
    assert b'in a thread' in notification.data


def test_a_report_about_old_mail_becomes_its_notice(upgraded):
    x, was = upgraded
    gateway.transfer(x, bytes.fromhex(was['returned']['report']))
    [notice] = x.server.mails
    assert (notice.sender, notice.recipients) == ('', [SENDER])
    for remembered in 'Original-Envelope-Id: ' + was['returned']['envid'], was['returned']['message-id']:
        assert remembered.lower() in notice.data.decode().lower()


def test_a_reply_to_old_mail_stays_in_its_thread(upgraded):
    x, was = upgraded
    mail = was['inbound']
    x.send(['eve'], 'an answer', '--in-reply-to', mail['ipm-id'])
    reply = email.message_from_bytes(x.wait_mails(1)[0].data)
    assert reply['In-Reply-To'].split() == [mail['message-id']]
    assert reply['References'].split() == mail['references']


def test_who_had_a_message_does_not_get_it_again(upgraded):
    x, was = upgraded
    gateway.transfer(x, bytes.fromhex(was['half']))
    assert [mail.recipients for mail in x.server.mails] == [[gateway.ZOE]]


def test_unacknowledged_mail_is_repeated_under_its_old_settings(upgraded):
    """With others x400d would not know it for a duplicate."""
    x, was = upgraded
    first = was['unacknowledged']
    before = len(x.gateway.events(CONFIGURED))
    x.mta.ctl('set', 'Internet', 'dda-type=SMTP')
    x.gateway.wait_event(CONFIGURED, before + 1)
    assert x.codes(first['mail'].encode(), ['bob']) == ['250 2.0.0']
    assert [(m['mts-id'], m['originator']) for m in x.mta.messages('bob')] == \
        [(first['mts-id'], first['originator'])]


@pytest.mark.parametrize('reached', [slice(0), slice(1), slice(1, 2), slice(2)],
                         ids=['none', 'first', 'second', 'all'])
@pytest.mark.parametrize('release', recording.releases('in-flight.json'), ids=lambda path: path.name)
def test_mail_in_flight_arrives_once_though_it_is_converted_otherwise_now(world, release, reached):
    """Whichever of the release's APDUs have reached the MTA."""
    def counts():
        return {user: len(x.mta.entries(user)) for user in ('ann', 'bob', 'carl')}

    with in_flight.opened(world, release) as (x, mails):
        for name, was in mails.items():
            expected = {user: count + (user in was['users']) for user, count in counts().items()}
            with P1Client(x.here.address, x.here.port, source=x.gate.address) as client:
                client.bind(x.gate.name, x.gate.password)
                for octets in was['apdus'][reached]:
                    client.transfer(bytes.fromhex(octets))
                client.release()
            for _ in range(2):
                assert set(x.codes(was['mail'].encode(), was['users'], sender=was['sender'])) == {'250 2.0.0'}
            assert counts() == expected, name


def restart_without_x400d(x, request):
    """The state is unpacked again, because the gateway has already stored the settings of the new x400d."""
    x.gateway.stop()
    x.mta.stop()
    gateway.unpack(request.node.callspec.params['upgraded'], x.gateway.directory.parent)
    x.gateway.start()


def test_the_last_good_settings_serve_while_x400d_is_away(upgraded, request):
    x, _ = upgraded
    restart_without_x400d(x, request)
    gateway.transfer(x, gateway.message(x, 'meanwhile', ['eve']))
    assert [mail.recipients for mail in x.server.mails] == [[SENDER]]


@with_rewritten_senders
def test_the_last_good_settings_still_rewrite_a_sender_to_the_same_short_address(upgraded, request):
    x, was = upgraded
    restart_without_x400d(x, request)
    gateway.send_content(x, ipm())
    assert [mail.sender for mail in x.server.mails] == [was['handed-over']['short-address']]


@with_rewritten_senders
def test_a_reply_to_a_rewritten_sender_arrives(upgraded):
    x, was = upgraded
    assert 'van Dijk' not in was['handed-over']['short-address']
    gateway.post(x, SENDER, was['handed-over']['short-address'], gateway.letter('an answer'))
    assert len(x.mta.wait_messages('jan', 1)) == 1


@with_rewritten_senders
def test_a_bounce_after_an_old_handover_becomes_a_report(upgraded):
    x, was = upgraded
    sent = was['handed-over']
    gateway.post(x, '', sent['short-address'], gateway.notice(sent))
    [report] = x.mta.entries('jan')
    assert report['subject-mts-id'] == sent['mts-id']
    assert [result['delivered'] for result in report['results']] == [False]


@with_rewritten_senders
def test_a_failure_after_an_old_delivery_is_not_passed_on(upgraded):
    x, was = upgraded
    for user in 'dora', 'ed':
        gateway.report_on_mail(x, was['half-delivered'], user, results.UNKNOWN_NAME)
    [notice] = x.server.mails
    assert x.internet('ed').encode() in notice.data


@with_rewritten_senders
def test_only_the_first_content_keeps_the_message_id_of_a_reused_identifier(upgraded):
    x, was = upgraded
    third, first = (gateway.send_content(x, gateway.order(text))['Message-ID'].strip()
                    for text in (b'third', b'first'))
    assert third not in was['reused'].values() and first == was['reused']['plain']


@with_rewritten_senders
def test_a_reply_to_a_reused_identifier_names_its_latest_message_id(upgraded):
    x, was = upgraded
    replied_to = tlv(0xa5, tlv(0x60, apdu.oraddress(gateway.SPACED_NAME)), printable('order'))
    reply = gateway.send_content(x, ipm(heading=[replied_to]))
    assert reply['In-Reply-To'].split() == [was['reused']['tagged']]


# ---- the version -----------------------------------------------------------------------------------

def sql(state, statement):
    with contextlib.closing(sqlite3.connect(state / 'state.db')) as db:
        return db.execute(statement).fetchall()


def files(state):
    return {path.name: path.read_bytes() for path in state.iterdir() if path.is_file()}


def test_a_state_without_a_version_gets_version_1_and_keeps_its_form(world, tmp_path):
    """So the release that knew no version still reads it."""
    release, lasting = recording.HERE / '0.2.0', "SELECT * FROM kept WHERE kind IN ('ids', 'sent', 'aliases')"
    recording.unpack(release / 'gateway.tar.xz', tmp_path / 'before')
    with gateway.opened(world, release) as (x, _):
        x.gateway.stop()
    before, after = tmp_path / 'before/gateway', tmp_path / 'gateway'
    assert [sql(state, 'PRAGMA user_version') for state in (before, after)] == [[(0,)], [(1,)]]
    for statement in 'SELECT sql FROM sqlite_master', lasting:
        assert sql(before, statement) == sql(after, statement) != []


@pytest.mark.parametrize('left', ['in order', 'with a log', 'without WAL'])
@pytest.mark.parametrize('version, said', [(2, 'but this release supports version 1; run the newer x400gw'),
                                           (-1, 'which no release of x400gw uses; restore a backup')])
def test_a_state_of_another_version_is_refused_and_left_alone(crossing, version, said, left):
    """A gateway that was killed may have its version in the log alone."""
    x = crossing()
    x.gateway.stop()
    state = x.gateway.state
    assert sql(state, 'PRAGMA user_version') == [(1,)]
    if left == 'without WAL':
        sql(state, 'PRAGMA journal_mode = DELETE')
    with contextlib.closing(sqlite3.connect(state / 'state.db')) as db:
        db.executescript(f'PRAGMA locking_mode = EXCLUSIVE; DROP TABLE kept; PRAGMA user_version = {version}')
        killed = files(state)
    for name, octets in killed.items() if left == 'with a log' else ():
        (state / name).write_bytes(octets)
    before = files(state)
    for options in [], ['-t']:
        status, printed = x.gateway.run(*options)
        [line] = printed.splitlines()
        assert status == 1 and line.startswith(f'x400gw: {state}/state.db has version {version}, {said}')
    assert files(state) == before and ('state.db-wal' in before) == (left == 'with a log')
