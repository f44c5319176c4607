# SPDX-License-Identifier: Apache-2.0
"""What depends on a person survives an absence, and is reported when the person is renamed or removed."""
import pytest

pytestmark = pytest.mark.unrecorded('only the API is used')
KING = 'G=Kim; S=King; P=LONDON; C=GB'


@pytest.fixture(name='mta')
def mta_fixture(world):
    mta = world.single(users=('ann', 'bob', 'cy'))
    mta.ctl('add', 'mailbox', 'Kim King')
    mta.ctl('add', 'list', 'team')
    mta.ctl('member', 'add', 'team', 'ann', 'Kim King')
    return mta


def harms(mta, *command, kind='reference-lost'):
    return [harm['text'] for harm in mta.ctl(*command, '--dry-run').get('harms', []) if harm['kind'] == kind]


def test_a_new_address_that_a_rule_or_restriction_misses_is_reported(mta):
    rename = 'rename', 'Kim King', 'Kim Queen', '--new-address'
    address = mta.ctl('people', 'Kim King')['address']
    mta.ctl('add', 'rule', 'By name', 'from:"Kim King"', '--hold')
    mta.ctl('add', 'rule', 'Everybody', 'from:"P=LONDON; C=GB" size>9M', '--hold')
    mta.ctl('set', 'bob', 'reject-from=Kim King')
    assert harms(mta, *rename) == []

    mta.ctl('add', 'rule', 'By address', f'from:"{KING}"', '--hold')
    mta.ctl('set', 'cy', f'reject-from={KING}')
    of_rule, of_mailbox = harms(mta, *rename)
    assert of_rule.startswith('rule By address:') and 'S=Queen' in of_rule and '"Kim Queen"' in of_rule
    assert of_mailbox.startswith('mailbox cy: reject-from does not match')
    assert harms(mta, *rename[:3]) == []
    assert len(harms(mta, 'set', 'Kim King', f'addresses={mta.place.user("Queen")}')) == 2
    assert harms(mta, 'set', 'Kim King', f'addresses+={mta.place.user("Queen")}') == []
    assert mta.ctl('people', 'Kim King')['address'] == address


def test_a_removal_reports_each_setting_that_depends_on_the_person(mta):
    def told():
        return ' '.join(harms(mta, 'leave', 'Kim King'))

    mta.ctl('set', 'team', 'accept-from+=ann', 'accept-from+=Kim King')
    mta.ctl('set', 'ann', 'deputy=Kim King', 'away-until=2020-01-01')
    mta.ctl('set', 'cy', 'deputy=Kim King', 'deputy-when=full')
    assert told() == ''
    for change, words in (
            (('add', 'rule', 'r', f'to:"{KING}"', '--hold'), 'is the address of Kim King'),
            (('set', 'team', 'accept-from-=ann'), 'list team: Kim King is the only sender in accept-from'),
            (('set', 'bob', 'away-deputy=Kim King'), 'mailbox bob: its mail will no longer be forwarded')):
        mta.ctl(*change)
        assert words in told()
    mta.ctl('set', mta.place.server, f'dead-letter-mailbox={mta.place.mailbox("cy")}')
    assert 'cy is its dead-letter-mailbox' in harms(mta, 'leave', 'cy')[0]


def test_deleting_a_rule_reports_held_mail(mta):
    mta.ctl('add', 'rule', 'Check', 'to:bob', '--hold')
    assert harms(mta, 'delete', 'Check', kind='mail-stopped') == []
    mta.send('ann', [mta.place.user('bob')])
    assert 'rule="Check"' in harms(mta, 'delete', 'Check', kind='mail-stopped')[0]
    mta.ctl('delete', 'Check')
    assert mta.ctl('queue', 'list', '--filter', 'rule="Check"')['total'] == 1


def gets_the_mail(mta):
    before = {name: len(mta.messages(name)) for name in ('ann', 'bob', 'cy')}
    mta.send('Kim King', [mta.place.user('ann')])
    mta.wait_idle()
    return [name for name, count in before.items() if len(mta.messages(name)) > count]


def test_an_absence_leaves_the_deputy_for_other_occasions(mta):
    mta.ctl('set', 'ann', 'deputy=bob', 'deputy-when=disabled')
    mta.ctl('set', 'ann', 'away-deputy=cy', 'away-until=2090-01-01')
    assert gets_the_mail(mta) == ['cy'] and mta.ctl('people', 'ann')['deputy']['name'] == 'cy'
    for name, away in ('bob', 'no'), ('cy', 'now'):
        assert mta.ctl('people', name)['deputy-of']['items'][0]['away'] == away
    mta.ctl('set', 'ann', 'deliver-to-both=true')
    assert gets_the_mail(mta) == ['ann', 'cy']
    [warning] = mta.ctl('set', 'ann', 'away-until=2020-01-01')['harms']
    assert 'the absence ended on 2020-01-01' in warning['text']
    assert gets_the_mail(mta) == ['ann'] and mta.ctl('people', 'ann')['deputy']['name'] == 'bob'
    mta.ctl('set', 'ann', 'enabled=false')
    assert gets_the_mail(mta) == ['bob']
    assert 'cannot forward to itself' in mta.run('set', 'ann', 'away-deputy=ann')[2]
    # The away-deputy of the past absence is still set when the next one is meant for the deputy.
    mta.ctl('set', 'ann', 'enabled=true')
    mta.ctl('set', 'ann', 'deputy-when=away', 'away-until=2090-01-01')
    assert gets_the_mail(mta) == ['ann', 'bob']
    mta.ctl('set', 'ann', 'away-until=2020-01-01')
    assert gets_the_mail(mta) == ['ann']


def test_permanent_forwarding_applies_before_and_after_an_absence(mta):
    mta.ctl('set', 'ann', 'deputy=bob')
    mta.ctl('set', 'ann', 'away-deputy=cy', 'away-from=2090-01-01')
    assert gets_the_mail(mta) == ['bob']
    assert 'before and after the absence: bob' in mta.run('--brief', 'people', 'ann')[1]
    assert 'its mail will no longer be forwarded' in ' '.join(harms(mta, 'leave', 'bob'))
    mta.ctl('set', 'ann', 'away-from=2020-01-01', 'away-until=2090-01-01')
    assert gets_the_mail(mta) == ['cy']
    mta.ctl('set', 'ann', 'away-until=2020-02-01')
    person = mta.ctl('people', 'ann')
    assert (person['away'], person['deputy']['name']) == ('now', 'bob')
    assert gets_the_mail(mta) == ['bob'] and 'away-until' not in person['deputy']
    [warning] = mta.ctl('set', 'ann', 'away-until=2090-01-01')['harms']
    assert 'goes to the away-deputy cy, not to the deputy bob' in warning['text']
    mta.ctl('set', 'ann', 'away-until=2020-02-01')
    mta.ctl('set', 'ann', 'away-deputy=')
    assert gets_the_mail(mta) == ['bob']


@pytest.mark.parametrize('former', ['deputy', 'away-deputy'])
def test_a_new_absence_replaces_one_that_is_over(mta, former):
    mta.ctl('set', 'ann', f'{former}=bob', 'away-from=2020-01-01', 'away-until=2020-02-01')
    assert gets_the_mail(mta) == ['ann']
    mta.ctl('set', 'ann', 'away-deputy=cy')
    assert gets_the_mail(mta) == ['cy']
    mta.ctl('set', 'ann', 'away-until=2020-03-01')
    assert gets_the_mail(mta) == ['ann']
    mta.ctl('set', 'ann', 'away-deputy=')
    assert gets_the_mail(mta) == ['ann']
    mta.ctl('set', 'ann', 'away-deputy=cy')
    assert gets_the_mail(mta) == ['cy']
