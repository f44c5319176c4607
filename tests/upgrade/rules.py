# SPDX-License-Identifier: Apache-2.0
"""Mail rules of every action, and a held message that carries a history for the rules.

Gil in Paris has written to the mailbox "away", whose deputy is a list that contains the list "crew". The
message was held for "crew", released, and held again by a second rule, which was then renamed. After the next
release, the outcome for each member depends on a different part of the stored history:

    hal  gets the message, unless one of the two rules holds it again
    ida  is rejected by a rule for the connector on which the original message arrived
    jon  is in Paris, whose connector refuses mail that the mailbox "away" has forwarded"""
from harness import apdu
from harness.mta import wait_for
from harness.p1client import P1Client
from upgrade import clock

LOCAL_MEMBERS = ('hal', 'ida')
HOLDING_RULE = 'Inspection'
REASON = 'Closed for business'


def held(mta, rule):
    return mta.ctl('queue', 'list', '--filter', f'state:held rule={rule}')['items']


def configure(mta, paris):
    for user in *LOCAL_MEMBERS, 'away', 'closed', 'moved', 'watched', 'desk', 'blocked':
        mta.ctl('add', 'mailbox', user, '--address', mta.place.user(user))
    mta.ctl('add', 'list', 'crew', '--member', 'hal', '--member', 'ida', '--member', paris.user('jon'))
    mta.ctl('add', 'list', 'deputies', '--member', 'crew')
    mta.ctl('add', 'list', 'block list', '--member', 'blocked')
    mta.ctl('set', 'away', 'deputy=deputies')
    mta.ctl('set', 'to paris', 'reject-from+=away')
    for rule in (['First', 'to:crew', '--hold'], ['Second', 'to:crew', '--hold', 'include-distress=true'],
                 ['No French', 'connector:"to paris" to:ida', '--reject'],
                 ['Disabled', 'to:moved', '--reject', 'enabled=false'],
                 ['Closed', 'to:closed', '--reject', f'reason={REASON}'],
                 ['Block list', 'from-member-of:"block list"', '--reject'],
                 ['Moved', 'to:moved', '--redirect', 'desk'],
                 ['Watched', 'to:watched size<1M', '--copy', 'desk']):
        mta.ctl('add', 'rule', *rule)


def fill(mta, paris):
    """Returns the rules, and the MTS identifier of the held message."""
    configure(mta, paris)
    gil, away = paris.user('gil'), mta.place.user('away')
    with P1Client(mta.place.address, mta.listening_port(), source=paris.address) as client:
        client.bind(paris.name, paris.password)
        client.transfer(apdu.message(gil, [away], 'inspected', apdu.ipm(gil, [away], 'inspected', b'x'),
                                     when=clock.now()))
        client.release()
    [item] = wait_for(lambda: held(mta, 'First'), 'the first rule holds the message')
    mta.ctl('queue', 'release', item['item'])
    [item] = wait_for(lambda: held(mta, 'Second'), 'the second rule holds the message')
    mta.ctl('rename', 'Second', HOLDING_RULE)
    return {'held': item['mts-id'], 'rules': listed(mta)}


def listed(mta):
    """The numbers of matches are left out, because they begin again at each start."""
    return [{name: value for name, value in rule.items() if name != 'matches'} for rule in mta.ctl('rules')]
