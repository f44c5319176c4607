# SPDX-License-Identifier: Apache-2.0
"""x400swim continues with the state of an earlier release, without losing or duplicating a message.
tests/upgrade/swim.py describes the state."""
import pytest

from harness import amqp
from harness.mock_activemq import encoded_differently
from harness.received import DELIVERED, REPORT, Received
from harness.swim import SECOND
from swim.exchanges import UNKNOWN_NAME, Ipm, answer, check_notice, local_id, transfer_to_gateway
from upgrade import recording, swim
from upgrade.compare import missing

pytestmark = [pytest.mark.unrecorded('the exchanges of other tests'),
              pytest.mark.parametrize('release', recording.releases('swim.json'), ids=lambda path: path.name)]
each_form = pytest.mark.parametrize('form', swim.FORMS)


@pytest.fixture
def form():
    return 'stopped'


@pytest.fixture
def upgraded(world, release, form):
    with swim.opened(world, release, form) as opened:
        yield opened


def passed_to_amhs(was, name):
    return Received(bytes.fromhex(was['to-amhs'][name]['amhs']))


def finish_the_partly_passed_message(x):
    """Starts the gateway. Returns the copy for the second target, and the report."""
    x.gateway.start()
    [copy], [report] = x.take(queue=SECOND), x.tester.wait()
    _, answers = x.logged(2)
    check_notice(x, answers, 'BCAAFTAA')
    return copy, report


@each_form
def test_the_traffic_log_reads_the_same_and_continues(upgraded):
    x, was = upgraded
    assert not missing(was['log'], x.log()), 'before the first start'
    finish_the_partly_passed_message(x)
    log = x.log()
    assert not missing(was['log'], log)
    assert [entry['entry'] for entry in log] == list(range(1, len(was['log']) + 3))
    for entry in was['log']:
        for text in filter(None, (entry['message-id'], entry['mts-id'])):
            assert entry['entry'] in [found['entry'] for found in x.gateway.traffic('--find', text)]


@each_form
def test_a_partly_passed_message_goes_only_to_the_remaining_target_and_keeps_its_id(upgraded):
    """That target may have the first copy, and its consumers can recognise the second only by the id."""
    x, was = upgraded
    copy, report = finish_the_partly_passed_message(x)
    unconfirmed = amqp.decoded(bytes.fromhex(was['unconfirmed']))
    assert (copy.id, copy.body) == (unconfirmed.id, unconfirmed.body)
    sent = Received(bytes.fromhex(was['partly-passed']))
    assert (report.kind, report.subject) == (REPORT, sent.identifier)
    assert report.outcomes == dict.fromkeys(sent.responsible, DELIVERED)
    x.nothing_more()


@each_form
@pytest.mark.parametrize('encode', [bytes, encoded_differently])
def test_redelivered_messages_reach_the_amhs_once(upgraded, encode):
    """x400d has all of them already, except for the message that the gateway was holding."""
    x, was = upgraded
    finish_the_partly_passed_message(x)
    x.publish(*(encode(bytes.fromhex(message['amqp'])) for message in was['to-amhs'].values()),
              encode(bytes.fromhex(was['held'])))
    [held] = x.tester.wait()
    [entry] = x.gateway.traffic('--find', 'held')
    assert Ipm(held).body == 'HELD' and local_id(held) in entry['mts-id']
    x.wait_settled()
    assert len(x.gateway.traffic()) == x.entries_read
    x.nothing_more()


def test_repeated_apdus_cause_no_second_message_report_or_notice(upgraded):
    """x400d repeats an APDU if it has missed the gateway's acknowledgement."""
    x, was = upgraded
    finish_the_partly_passed_message(x)
    converted, refused, *_ = (entry for entry in was['log']
                              if entry['direction'] == 'to-swim' and entry['octets']['amhs'])
    assert converted['action'].startswith('converted') and refused['action'].startswith('refused')
    for entry in converted, refused:
        transfer_to_gateway(x, x.gateway.octets(entry, 'amhs'))
    assert len(x.gateway.traffic()) == x.entries_read
    x.nothing_more()
    assert len(x.mta.reports(swim.TOWER)) == 1


def test_receipts_and_reports_find_their_old_messages(upgraded):
    x, was = upgraded
    finish_the_partly_passed_message(x)
    assert answer(x, passed_to_amhs(was, 'distress'))['message-id'] == 'distress'
    x.tester.report(passed_to_amhs(was, 'file'), UNKNOWN_NAME)
    [entry] = x.logged()
    assert entry['message-id'] == 'file'
    check_notice(x, entry)
    x.nothing_more()


def test_the_stored_settings_and_address_tables_work_without_the_api_of_x400d(upgraded):
    x, _ = upgraded
    x.gateway.configure({'control': str(x.directory / 'no socket')})
    finish_the_partly_passed_message(x)
    x.nothing_more()


def test_a_lost_message_is_not_listed_again_after_another_restore(upgraded):
    x, _ = upgraded
    finish_the_partly_passed_message(x)
    x.mta.wait_idle()
    lines = x.lose_in_a_restore('later')
    assert not [line for line in lines if 'message-id lost ' in line]
