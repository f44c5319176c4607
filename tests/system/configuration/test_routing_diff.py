# SPDX-License-Identifier: Apache-2.0
"""The routing diff of a change: its lines, and which of them are warnings."""
import pytest
from harness.api import Api
from harness.mta import Mta
from harness.site import Place, connector, site

HERE, PARIS, BERNE, ZUG = Place('london'), Place('paris', country='FR'), Place('berne'), Place('zug')
TO_PARIS, TO_BERNE, TO_ZUG = map(HERE.connector, (PARIS, BERNE, ZUG))
DEFAULTS = f'{HERE.base}/cn=Configuration/cn=MTA Defaults'
NEW, OTHER = HERE.mailbox('new'), HERE.mailbox('other')
OURS, THEIRS = 'O=Test; P=LONDON; A= ; C=GB', 'O=Sales; P=PARIS; A= ; C=FR'


def spaces(*items):
    return {'address-spaces': list(items)}


def backup(space):
    return {'space': space, 'cost': 50}


PROVIDER = {TO_BERNE: spaces(BERNE.space, '*')}
BACKUP = {TO_BERNE: spaces(BERNE.space, backup(PARIS.space))}
ONLY_ANN = {TO_PARIS: {'accept-from': ['ann']}}
CARRIER = {TO_PARIS: spaces('C=FR; A=ONE; P=PARIS')}
OWN_ADMD = {HERE.base: {'gdi': {'country': 'GB', 'admd': 'ONE', 'prmd': 'LONDON'}}, HERE.mailbox('bob'): None,
            HERE.mailbox('ann'): {'addresses': ['S=ann; O=Test; P=LONDON; A=ONE; C=GB']}}


@pytest.fixture(scope='module', name='mta')
def mta_fixture(tmp_path_factory):
    mta = Mta(HERE, tmp_path_factory.mktemp('routing') / 'london', site(HERE, [PARIS, BERNE])).start()
    yield mta
    mta.stop()


def patched(objects, patches):
    merged = {**objects, **{dn: patch and {**objects.get(dn, {}), **patch} for dn, patch in patches.items()}}
    return {dn: attributes for dn, attributes in merged.items() if attributes is not None}


def plan(mta, start, change):
    """The dry run of a change, on the site with the patches of start."""
    before = patched(site(HERE, [PARIS, BERNE])['objects'], start)
    Api(mta).post('/v1/apply', {'objects': before}, replace=1)
    return Api(mta).post('/v1/apply', {'objects': patched(before, change)}, replace=1, dry_run=1)


def lines(answer):
    return [line['text'] for line in answer.get('routing', {}).get('changes', [])]


def kinds(answer):
    return [warning['kind'] for warning in answer.get('harms', [])]


# What is there at the start, the change, the kind of its warning, and all lines of the diff.
CHANGES = {
    'a forgotten cost': ({}, {TO_BERNE: spaces(BERNE.space, PARIS.space)}, 'route-moved',
                         [f'{PARIS.space}: was to paris, now to berne or to paris']),
    'a later name': ({}, {TO_ZUG: connector(HERE, ZUG, **spaces(PARIS.space))}, 'route-moved',
                     [f'{PARIS.space}: was to paris, now to paris or to zug']),
    'the cost is added': ({TO_BERNE: spaces(BERNE.space, PARIS.space)}, BACKUP, None,
                          [f'{PARIS.space}: was to berne or to paris, now to paris']),
    'a part of a partner': ({}, {TO_BERNE: spaces(BERNE.space, THEIRS)}, 'route-moved',
                            [f'{THEIRS}: was to paris, now to berne']),
    'a partner falls to the provider': (PROVIDER, {TO_PARIS: None}, 'route-moved',
                                        [f'{PARIS.space}: was to paris, now to berne']),
    'a second line to a partner': ({}, {TO_ZUG: connector(HERE, PARIS)}, None,
                                   [f'{PARIS.space}: was to paris, now to paris or to zug']),
    'a new partner': ({}, {TO_ZUG: connector(HERE, ZUG)}, None, [f'{ZUG.space}: was bounced, now to zug']),
    'a new partner beside a provider': (PROVIDER, {TO_ZUG: connector(HERE, ZUG)}, None,
                                        [f'{ZUG.space}: was to berne, now to zug']),
    'a provider': ({}, PROVIDER, None, ['all other addresses (*): was bounced, now to berne']),
    'a forgotten cost beside a provider': (
        PROVIDER, {TO_PARIS: spaces(PARIS.space, '*')}, 'route-moved',
        ['all other addresses (*): was to berne, now to berne or to paris']),
    'a backup for a provider': (PROVIDER, {TO_PARIS: spaces(PARIS.space, backup('*'))}, None, []),
    'a backup route': ({}, BACKUP, None, []),
    'the backup takes over': (BACKUP, {TO_PARIS: {'enabled': False}}, None,
                              [f'{PARIS.space}: was to paris, now to berne']),
    'and hands back': ({**BACKUP, TO_PARIS: {'enabled': False}}, {TO_PARIS: {'enabled': True}}, None,
                       [f'{PARIS.space}: was to berne, now to paris']),
    'a disabled rival is enabled': ({TO_BERNE: {**spaces(PARIS.space), 'enabled': False}},
                                    {TO_BERNE: {'enabled': True}}, 'route-moved',
                                    [f'{PARIS.space}: was to paris, now to berne or to paris']),
    'the only connector is disabled': ({}, {TO_PARIS: {'enabled': False}}, 'mail-stopped', []),
    'and then its backup': ({TO_BERNE: spaces(backup(PARIS.space)), TO_PARIS: {'enabled': False}},
                            {TO_BERNE: {'schedule': 'never'}}, 'mail-stopped',
                            [f'{PARIS.space}: was to berne, now to paris']),
    'a new partner is not enabled yet': (PROVIDER, {TO_ZUG: connector(HERE, ZUG, enabled=False)}, None,
                                         [f'{ZUG.space}: was to berne, now to zug']),
    'the last route': ({}, {TO_PARIS: None}, 'route-lost', [f'{PARIS.space}: was to paris, now bounced']),
    'a second ADMD': (CARRIER, {TO_ZUG: connector(HERE, ZUG, **spaces('C=FR; A=TWO; P=PARIS'))},
                      'route-lost', ['P=PARIS; A= ; C=FR: was to paris, now bounced',
                                     'C=FR; A=TWO; P=PARIS: was bounced, now to zug']),
    'our PRMD with a blank ADMD': (OWN_ADMD, {TO_BERNE: spaces(BERNE.space, HERE.space)}, 'route-moved',
                                   [f'S=ann; {OURS}: was mailbox ann, now to berne',
                                    f'{HERE.space}: was bounced, now to berne',
                                    f'other addresses in {OURS}: was bounced, now to berne']),
    'our PRMD with our ADMD': (OWN_ADMD, {TO_BERNE: spaces(BERNE.space, 'C=GB; A=ONE; P=LONDON')}, None,
                               ['C=GB; A=ONE; P=LONDON: was bounced, now to berne']),
    'a mailbox': (PROVIDER, {NEW: {'addresses': [f'S=new; {OURS}']}}, None,
                  [f'S=new; {OURS}: was bounced, now mailbox new']),
    'a mailbox in a new unit': (PROVIDER, {NEW: {'addresses': ['S=new; O=New; P=LONDON; A= ; C=GB']}}, None,
                                ['other addresses in O=New; P=LONDON; A= ; C=GB: was to berne, now bounced',
                                 'S=new; O=New; P=LONDON; A= ; C=GB: was to berne, now mailbox new']),
    'a mailbox at a partner': ({}, {NEW: {'addresses': [f'S=new; {THEIRS}']}}, 'addresses-claimed',
                               [f'other addresses in {THEIRS}: was to paris, now bounced',
                                f'S=new; {THEIRS}: was to paris, now mailbox new']),
    'a leaver': ({}, {HERE.mailbox('bob'): None}, 'mail-stopped',
                 [f'{HERE.user("bob")}: was mailbox bob, now bounced']),
    'a restriction': ({}, ONLY_ANN, 'mail-stopped',
                      [f'{PARIS.space} from senders that are not in accept-from: was to paris, now bounced']),
    'the same beside a provider': (PROVIDER, {TO_PARIS: {'reject-from': ['bob']}}, None,
                                   [f'{PARIS.space} from bob: was to paris, now bounced']),
    'the same beside a backup': (BACKUP, {TO_PARIS: {'reject-from': ['bob']}}, 'restriction-bypassed',
                                 [f'{PARIS.space} from bob: was to paris, now to berne']),
    'a limit beside a backup': (BACKUP, {TO_PARIS: {'message-size-limit': 1024}}, 'restriction-bypassed',
                                [f'{PARIS.space} larger than 1024 KiB: was to paris, now to berne']),
    'a backup beside a restriction': (
        ONLY_ANN, BACKUP, 'restriction-bypassed',
        [f'{PARIS.space} from senders that are not in accept-from: was bounced, now to berne']),
    'a bypass that was there': (
        {**BACKUP, **ONLY_ANN}, {TO_PARIS: {'accept-from': ['ann', 'bob']}}, None,
        [f'{PARIS.space} from bob: was to berne, now to paris']),
    'no route is concerned': ({}, {TO_PARIS: {'threshold': 7}, HERE.mailbox('ann'): {'quota': 9}}, None, []),
}


@pytest.mark.parametrize('name', CHANGES)
def test_the_lines_and_the_warning_of_a_change(mta, name):
    start, change, kind, expected = CHANGES[name]
    answer = plan(mta, start, change)
    assert lines(answer) == [f'Mail for {line}' for line in expected]
    assert kinds(answer) == ([kind] if kind else [])
    if kind and kind != 'mail-stopped':  # That warning does not come from a line.
        assert answer['routing']['changes'][0]['warning'] == kind
        assert answer['harms'][0]['causes'] == [answer['harms'][0]['object']] == list(change)


def test_a_blank_admd_that_is_no_longer_ambiguous_leaves_a_third_route(mta):
    start = {TO_PARIS: spaces('C=FR; A=ONE; P=PARIS; O=Test'), TO_BERNE: spaces('C=FR; P=PA*; O=Sales'),
             TO_ZUG: connector(HERE, ZUG, **spaces('C=FR; A=TWO; P=PARIS'))}
    answer = plan(mta, start, {TO_PARIS: spaces()})
    assert 'Mail for O=Sales; P=PARIS; A= ; C=FR: was to berne, now to zug' in lines(answer)


def backup_lines(answer):
    return [line['text'] for line in answer.get('routing', {}).get('backups', [])]


def of_paris(change, main='paris', space=PARIS.space):
    return f'Backup route for {space}: {change} (main route: to {main})'


THIRD_ROUTE = {TO_ZUG: connector(HERE, ZUG, **spaces({'space': PARIS.space, 'cost': 70}))}
NO_BACKUP = {TO_BERNE: spaces(BERNE.space)}
ADDED, REMOVED = 'was none, now to berne', 'was to berne, now none'
# What is there at the start, the change, the kinds of its warnings, and all lines about backup routes.
BACKUP_CHANGES = {
    'added': ({}, BACKUP, [], [of_paris(ADDED)]),
    'removed': (BACKUP, NO_BACKUP, ['backup-lost'], [of_paris(REMOVED)]),
    'disabled': ({TO_BERNE: spaces(backup(PARIS.space))}, {TO_BERNE: {'enabled': False}},
                 ['backup-lost'], [of_paris(REMOVED)]),
    'another remains': ({**BACKUP, **THIRD_ROUTE}, NO_BACKUP, [], [of_paris('was to berne, now to zug')]),
    'a third route': (BACKUP, THIRD_ROUTE, [], []),
    'in use': (BACKUP, {TO_PARIS: {'enabled': False}}, [], [of_paris(REMOVED, 'berne')]),
    'the main route goes': (BACKUP, {TO_PARIS: None}, ['route-moved', 'backup-lost'],
                            [of_paris(REMOVED, 'berne')]),
    'one of two lines goes': ({TO_ZUG: connector(HERE, PARIS)}, {TO_ZUG: None}, ['backup-lost'],
                              [of_paris('was to zug, now none')]),
    'a narrower route hides it': (BACKUP, {TO_PARIS: spaces(PARIS.space, THEIRS)}, ['backup-lost'],
                                  [of_paris(REMOVED, space=THEIRS)]),
    'restricted': (BACKUP, {TO_BERNE: {'reject-from': ['bob']}}, [],
                   [of_paris(REMOVED, space=f'{PARIS.space} from bob')]),
    'a new partner beside two providers': (
        {TO_PARIS: spaces('*'), TO_BERNE: spaces(backup('*'))}, {TO_ZUG: connector(HERE, ZUG)}, [],
        [of_paris(REMOVED, 'zug', ZUG.space)]),
    'a default route': ({}, PROVIDER, [], []),
}


@pytest.mark.parametrize('name', BACKUP_CHANGES)
def test_the_backup_routes_of_a_change(mta, name):
    start, change, warnings, expected = BACKUP_CHANGES[name]
    answer = plan(mta, start, change)
    assert (backup_lines(answer), kinds(answer)) == (expected, warnings)
    for line in answer.get('routing', {}).get('backups', []):
        assert ('warning' in line) == ('backup-lost' in warnings) and line['object'] in change


def test_backup_routes_are_listed_and_counted_apart_from_other_changes(mta):
    many = [f'C=DE; A= ; P=P{n}' for n in range(150)]
    start = {TO_PARIS: spaces(*many), TO_BERNE: spaces(*map(backup, many))}
    routing = plan(mta, start, {TO_BERNE: None})['routing']
    assert (routing['changes'], routing['not-listed']) == ([], 0)
    assert (len(routing['backups']), routing['backups-not-listed']) == (100, 50)
    _, listing, errors = mta.run('delete', TO_BERNE, '--dry-run')
    assert errors.count('routing: Backup route for') == 20 and '(130 not shown)' in errors
    assert 'Backup route' not in listing
    assert 'routing' not in mta.ctl('rename', TO_BERNE, 'Alpha', '--dry-run')


@pytest.mark.parametrize('old, cost, warns', [('C=FR', 50, True), ('C=FR', 1, False), ('*', 50, False)])
def test_a_narrower_route_warns_if_it_costs_more(mta, old, cost, warns):
    answer = plan(mta, {TO_PARIS: spaces(old), TO_BERNE: spaces()},
                  {TO_BERNE: spaces({'space': PARIS.space, 'cost': cost})})
    assert lines(answer) == [f'Mail for {PARIS.space}: was to paris, now to berne']
    assert kinds(answer) == (['route-moved'] if warns else [])
    assert ('at cost 50 instead of 1. The most specific' in str(answer['warnings'])) == warns


def test_the_end_of_sharing_warns_of_another_domain_behind_the_default_route(mta):
    shared = {**PROVIDER, HERE.server: {'share-address-space': True}}
    guest = {NEW: {'addresses': ['S=new; O=Sales; P=ROMA; A= ; C=IT']}}
    change = {HERE.server: {'share-address-space': False}}
    assert kinds(plan(mta, {**shared, **guest}, change)) == ['addresses-claimed']
    assert kinds(plan(mta, shared, change)) == []


def test_a_warning_names_every_recipient_that_causes_it(mta):
    claimants = {dn: {'addresses': [f'S={dn[-3:]}; {THEIRS}']} for dn in (NEW, OTHER)}
    [warning] = plan(mta, {}, {**claimants, HERE.mailbox('cy'): {'addresses': [f'S=cy; {OURS}']}})['harms']
    assert sorted(warning['causes']) == list(claimants)


def test_a_warning_names_every_recipient_in_a_foreign_domain(mta):
    strays = {HERE.mailbox(f'n{n}'): {'addresses': [f'S=n{n}; P=FAR{n // 2 % 2}; A= ; C=DE']}
              for n in range(6)}
    causes = [[dn[-2:] for dn in warning['causes']] for warning in plan(mta, {}, strays)['harms']]
    assert causes == [['n0', 'n1', 'n4', 'n5'], ['n2', 'n3']]


@pytest.mark.parametrize('keeps_order, reason',
                         [(False, 'equal preference'), (True, 'both connectors have keep-order')])
def test_connectors_with_keep_order_do_not_share_mail(mta, keeps_order, reason):
    order = {'keep-order': keeps_order}
    plan(mta, {TO_PARIS: order, TO_BERNE: {**order, **spaces(PARIS.space)}}, {})
    candidates = mta.ctl('route', PARIS.user('bob'))['candidates']
    [loser] = [candidate for candidate in candidates if 'passed-over' in candidate]
    assert loser['connector'] == TO_PARIS and loser['passed-over'].startswith(reason)


def test_a_long_diff_is_cut_short_and_begins_with_the_warnings(mta):
    many = [f'C=DE; A= ; P=P{n}' for n in range(150)]
    mailboxes = {HERE.mailbox(f'n{n}'): {'addresses': [HERE.user(f'n{n}')]} for n in range(50)}
    routing = plan(mta, {}, {**mailboxes, TO_BERNE: spaces(BERNE.space, *many, PARIS.space)})['routing']
    assert (len(routing['changes']), routing['not-listed'], routing['complete']) == (100, 101, True)
    assert routing['changes'][0]['after'] == [TO_BERNE, TO_PARIS]


def test_a_truncated_diff_says_how_many_more_lines_the_json_has(mta):
    plan(mta, {}, {})
    many = ', '.join(f'"C=DE; A= ; P=P{n}"' for n in range(150))
    command = ('set', TO_BERNE, f'address-spaces+=[{many}]', '--dry-run')
    errors = mta.run(*command)[2]
    assert errors.count('routing: ') == 20 and '(130 not shown); --json lists 80 of them' in errors
    assert len(mta.ctl(*command)['routing']['changes']) == 100


def test_each_source_of_change_has_the_diff(mta, tmp_path):
    def dry_run(*command):
        status, listing, errors = mta.run(*command, '--dry-run')
        assert status == 0 and 'routing:' not in listing  # Scripts read what they read in 0.4.0.
        return errors

    plan(mta, {}, {})
    moved = f'routing: Mail for {PARIS.space}: was to paris, now to berne or to paris\n'
    command = 'set', TO_BERNE, f'address-spaces+={PARIS.space}'
    assert moved in dry_run(*command)
    assert 'routing:' not in ''.join(mta.run(*command)[1:])
    revision = mta.ctl('set', TO_BERNE, f'address-spaces-={PARIS.space}')['revision']
    assert moved in dry_run('revision', 'revert', revision)
    (tmp_path / 'people.csv').write_text('name\nCy Young\n')
    for command, words in ((('import', tmp_path / 'people.csv'), 'now mailbox Cy Young'),
                           (('add', 'list', 'all', '--member', 'ann'), 'now list all'),
                           (('rename', 'ann', 'Ann Lee', '--new-address'), 'now mailbox Ann Lee'),
                           (('leave', 'bob', '--forward-to', 'ann'), 'was mailbox bob, now contact'),
                           (('delete', TO_PARIS), 'was to paris, now bounced')):
        assert words in dry_run(*command), command
    assert 'routing' not in mta.ctl('rename', TO_PARIS, 'Alpha', '--dry-run')
