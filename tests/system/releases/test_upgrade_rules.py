# SPDX-License-Identifier: Apache-2.0
"""Mail rules, and the messages that they hold, survive an upgrade. tests/upgrade/rules.py describes them."""
import pytest

from harness.api import Api
from harness.mta import wait_for
from releases.test_upgrade import over, upgraded  # noqa: F401
from upgrade import rules
from upgrade.compare import missing

WITHOUT_RULES = '0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0'

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@over(*WITHOUT_RULES)
def test_the_rules_still_apply(upgraded):  # noqa: F811
    mta, was = upgraded
    assert not missing(was['rules']['rules'], rules.listed(mta))
    sent = {user: mta.send('hal', [user]) for user in ('closed', 'moved', 'watched')}
    [report] = mta.wait_reports('hal', 1)
    assert report['subject-mts-id'] == sent['closed']
    assert rules.REASON in str(Api(mta).get(f'/v1/mailboxes{mta.place.mailbox("hal")}/{report["id"]}'))
    redirected, copy = mta.wait_messages('desk', 2)
    assert redirected['mts-id'] == sent['moved'] and copy['mts-id'].endswith('.copy]')
    assert [len(mta.messages(user)) for user in sent] == [0, 0, 1]


@over(*WITHOUT_RULES, '0.6.0')
def test_a_rule_still_selects_the_members_of_a_list(upgraded):  # noqa: F811
    mta, _ = upgraded
    rejected, accepted = (mta.send(sender, ['desk']) for sender in ('blocked', 'hal'))
    assert [report['subject-mts-id'] for report in mta.wait_reports('blocked', 1)] == [rejected]
    assert [entry['mts-id'] for entry in mta.wait_messages('desk', 1)] == [accepted]


@over(*WITHOUT_RULES)
def test_a_held_message_keeps_its_rule_and_its_history(upgraded):  # noqa: F811
    mta, was = upgraded
    [item] = rules.held(mta, rules.HOLDING_RULE)
    assert item['mts-id'] == was['rules']['held']
    assert not any(map(mta.messages, rules.LOCAL_MEMBERS))
    mta.ctl('queue', 'release', item['item'])
    mta.wait_messages('hal', 1)
    wait_for(lambda: item['mts-id'] not in [row['mts-id'] for row in mta.queue()], 'no copy waits for Jon')
    assert {user: len(mta.messages(user)) for user in rules.LOCAL_MEMBERS} == {'hal': 1, 'ida': 0}
