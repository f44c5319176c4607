# SPDX-License-Identifier: Apache-2.0
"""An unattended LDAP sync withholds what needs confirmation, and keeps local settings."""
import pytest

from harness.api import Api
from harness.console import ACCOUNTS, Client
from harness.mta import wait_for
from harness.slapd import SECRET, group, person
from harness.synced import ALIASES, ROLES, Site, at

pytestmark = pytest.mark.unrecorded('the wire format is not the subject')


def subjects(sheet):
    return sorted(line.split(':')[0] for line in sheet['withheld'])


def test_an_address_at_a_partner_is_withheld_and_the_rest_applied(world, slapd):
    london, paris = world.pair()
    site = Site(london, slapd)
    slapd.add(person('stays'), person('leaver'), group('staff', 'uid=stays', 'uid=leaver'))
    assert site.sync()['withheld'] == [] and 'corp' not in site.attention()

    guests = [f'guest{n}' for n in range(60)]
    slapd.add(*(person(name, textEncodedORAddress=paris.place.user(name)) for name in guests),
              person('joiner'))
    slapd.delete('uid=leaver')
    status, shown, _ = london.run('sync', '--dry-run', site.file)
    assert status == 0 and 'Withheld: mailbox guest0: ' in shown and 'corp' not in site.attention()
    assert subjects(site.sync()) == sorted(f'mailbox {name}' for name in guests)
    assert site['joiner'] and site['leaver']['enabled'] is False and not site['guest0']
    assert site['staff']['members'] == ['stays']
    london.send(at('ann'), [paris.place.user('bob')])
    paris.wait_messages('bob', 1)

    assert site.run_with({'cn=reader': 'cn=nobody'})[0], 'a failed run resolves nothing'
    london.restart()
    wait_for(lambda: 'did not apply 60 changes' in site.attention(), 'the alert')
    assert london.run('health')[0] == 1 and Api(london).get('/v1/sources')['corp']['withheld'] == 60
    slapd.delete(*(f'uid={name}' for name in guests[1:]))
    assert subjects(site.sync()) == ['mailbox guest0']
    assert london.ctl('sync', '--dry-run', '--force', site.file)['harms'] and not site['guest0']
    site.sync('--force')
    assert site['guest0'] and site.sync()['withheld'] == [] and 'corp' not in site.attention()


def test_lists_and_changed_addresses_are_withheld_until_corrected(world, slapd):
    site = Site(mta := world.single(), slapd)
    names = [f'u{n}' for n in range(8)]
    slapd.add(*(person(name) for name in names), group('inner', 'uid=u7'),
              group('staff', 'cn=inner', *(f'uid={name}' for name in names)))
    site.sync()
    mta.ctl('add', 'list', 'own', f'members={at("u3")}')
    staff = site['staff']

    slapd.set('cn=staff', 'member', 'uid=u0,o=example')
    slapd.delete('cn=inner')
    slapd.set('uid=u3', 'textEncodedORAddress', at('moved'))
    for name in 'u1', 'u5':
        slapd.set(f'uid={name}', 'textEncodedORAddress', at(f'{name}-new'))
    slapd.add(person('joiner'))
    assert subjects(site.sync()) == ['list staff', 'mailbox u3']
    assert site['staff'] == staff and site['inner'] and site['u3']['addresses'] == [at('u3')]
    assert site['joiner'] and site['u5']['addresses'] == [at('u5-new')]

    slapd.set('cn=staff', 'member', *(f'uid={name},o=example' for name in names))
    slapd.set('uid=u3', 'textEncodedORAddress', at('u3'))
    assert site.sync()['withheld'] == [] and 'corp' not in site.attention()
    assert site['staff']['members'] == names and not site['inner']


def test_a_member_whose_mail_stays_in_exchange_joins_a_list_without_a_warning(world, slapd, tmp_path):
    site = Site(mta := world.single(), slapd, ALIASES)
    mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    slapd.add(person('cy'), group('staff', 'uid=cy', 'uid=far'),
              person('far', employeeType='elsewhere', mail='far@example.org', textEncodedORAddress=at('far')))
    assert site.sync()['withheld'] == []
    assert site['staff']['members'] == ['cy', at('far')]
    [warning] = mta.ctl('add', 'list', 'typo', f'members={at("fra")}', '--dry-run')['harms']
    assert warning['kind'] == 'leads-nowhere'


def test_a_member_that_partners_cannot_reach_is_added_with_a_warning(world, slapd):
    london, _ = world.pair()
    site = Site(london, slapd)
    slapd.add(person('cy'), person('di'), group('staff', 'uid=cy'))
    assert site.sync()['withheld'] == []
    london.ctl('set', 'di', 'accept-from=cy')
    slapd.set('cn=staff', 'member', 'uid=cy,o=example', 'uid=di,o=example')
    status, shown, complaint = london.run('sync', site.file)
    assert status == 0 and 'accept-from or reject-from of the mailbox di' in shown + complaint
    assert site['staff']['members'] == ['cy', 'di'] and 'corp' not in site.attention()
    assert not london.ctl('sync', site.file).get('warnings')


def test_joiners_and_leavers_need_no_confirmation(world, slapd, tmp_path):
    london, _ = world.pair()
    london.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    site = Site(london, slapd, ALIASES)
    slapd.add(elsewhere('far', at('far')), elsewhere('gone', at('gone')))
    slapd.add(*(person(name, mail=f'{name}@example.com') for name in ('stays', 'leaver', 'alone')),
              group('staff', 'uid=stays', 'uid=leaver'), group('desk', 'uid=alone'))
    assert site.sync()['withheld'] == []

    slapd.delete('uid=leaver', 'uid=gone')
    slapd.add(person('joiner', mail='joiner@example.com'))
    slapd.set('cn=staff', 'member', 'uid=stays,o=example', 'uid=joiner,o=example')
    answer = london.ctl('sync', site.file)
    assert answer['warnings'] == answer['sheet']['withheld'] == []
    assert site['leaver']['enabled'] is False and sorted(site['staff']['members']) == ['joiner', 'stays']

    # A leaver loses access even if other addresses then lose their mail. The sync says so.
    london.ctl('set', 'ann', 'deputy=alone')
    slapd.delete('uid=alone')
    answer = london.ctl('sync', site.file)
    [warning] = answer['warnings']
    assert warning.startswith('mailbox alone: mail for') and '1 other recipient' in warning
    assert site['alone']['enabled'] is False and answer['sheet']['withheld'] == []
    assert 'corp' not in site.attention()


def test_an_alias_that_takes_the_mail_of_a_local_mailbox_is_withheld(world, slapd, tmp_path):
    site = Site(mta := world.single(), slapd, ALIASES)
    mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    slapd.add(elsewhere('far', at('far')), person('cy'), person('di', mail='ann@example.com'))
    [withheld] = site.sync()['withheld']
    assert 'mail for ann@example.com will go to the mailbox di' in withheld and site['cy']


def test_very_many_warnings_do_not_hold_up_a_leaver_or_a_joiner(world, slapd):
    site = Site(world.single(), slapd)
    slapd.add(person('leaver'), person('stays'))
    site.sync()
    slapd.delete('uid=leaver')
    slapd.add(*(person(f'p\u0430ul{n}', sn=f'Paul{n}') for n in range(80)))  # with a Cyrillic a
    slapd.add(person('adam'), person('\u0438\u0432\u0430\u043d'))  # sorted before and after those
    withheld = site.sync()['withheld']
    assert len(withheld) == 80 and all(line.startswith('mailbox p\u0430ul') for line in withheld)
    assert 'Cyrillic' in withheld[0] and 'look-alike' in withheld[-1]
    assert site['leaver']['enabled'] is False and not site['p\u0430ul79']
    assert site['adam'] and site['\u0438\u0432\u0430\u043d']


def elsewhere(name, address, domain='example.org'):
    return person(name, employeeType='elsewhere', mail=f'{name}@{domain}', textEncodedORAddress=address)


def routing(answer):
    return sorted(line['text'] for line in answer['routing']['changes'])


def test_aliases_that_would_take_or_lose_mail_are_withheld(world, slapd, tmp_path):
    london, paris = world.pair()
    london.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    site = Site(london, slapd, ALIASES)
    slapd.add(person('cy'), elsewhere('stays', at('stays')), elsewhere('leaver', at('leaver')))
    assert site.sync()['withheld'] == []

    slapd.delete('uid=leaver')
    guests = [f'guest{n}' for n in range(60)]
    slapd.add(elsewhere('joiner', at('joiner')), elsewhere('circle', at('circle'), 'example.com'),
              *(elsewhere(name, paris.place.user(name)) for name in guests),
              elsewhere('partner', paris.place.user('bob'), 'example.com'))
    gateway = london.ctl('route', at('stays'))['chosen'].rpartition('=')[2]
    assert routing(london.ctl('sync', '--dry-run', site.file)) == [
        f'Mail for {at("joiner")}: was bounced, now {gateway}',
        f'Mail for {at("leaver")}: was {gateway}, now bounced']
    sheet = site.sync()
    assert subjects(sheet) == ['alias circle@example.com', *sorted(f'alias {n}@example.org' for n in guests)]
    assert sum('is routed to the connector to paris' in line for line in sheet['withheld']) == 60
    assert site['joiner@example.org'] and site['partner@example.com'] and not site['leaver@example.org']

    site.sync('--force')
    slapd.add(elsewhere('later', paris.place.user('later')))
    assert site.sync()['withheld'] == []


def test_a_default_route_does_not_take_the_mail_of_an_alias_unnoticed(world, slapd, tmp_path):
    london, paris = world.pair()
    london.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    site = Site(london, slapd, ALIASES)
    east, west = (f'O={name}; P=LONDON; A= ; C=GB' for name in ('East', 'West'))
    slapd.add(person('cy'), elsewhere('near', at('near')), elsewhere('east', f'S=east; {east}'))
    assert site.sync()['withheld'] == []
    gateway, provider = london.ctl('route', at('near'))['chosen'], london.place.connector(paris.place)

    def warnings(*command):
        return [(warning['kind'], warning['causes']) for warning in london.ctl(*command).get('harms', [])]

    assert warnings('set', provider, 'address-spaces+=*') == [('route-moved', [provider])]
    assert warnings('add', 'mailbox', 'anchor', f'addresses=S=anchor; {east}') == []
    anchor = london.place.mailbox('anchor')
    assert warnings('delete', anchor, '--dry-run') == [('route-moved', [anchor]), ('mail-stopped', [anchor])]

    slapd.add(elsewhere('west', f'S=west; {west}'))
    assert subjects(site.sync()) == ['alias west@example.org']
    assert warnings('set', gateway, f'address-spaces+={west}') == []
    assert site.sync()['withheld'] == [] and site['west@example.org']


def test_a_mass_loss_raises_the_alert_at_once(world, slapd):
    site = Site(world.single(), slapd)
    slapd.add(*(person(f'u{n}') for n in range(20)))
    site.sync()
    slapd.delete(*(f'uid=u{n}' for n in range(11)))
    assert site.run_with({})[0] == 1 and 'did not apply 11 changes' in site.attention()
    site.sync('--force')
    assert 'corp' not in site.attention()


def test_a_list_returns_with_its_restriction(world, slapd, tmp_path):
    site = Site(mta := world.single(), slapd, ALIASES)
    mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    slapd.add(person('cy'), group('inner', 'uid=cy'), group('plain', 'uid=cy'),
              group('staff', 'uid=cy', 'cn=inner', mail='staff@example.com'),
              person('off', employeeType='elsewhere', mail='off@example.org'),
              person('far', employeeType='elsewhere', mail='far@example.org', textEncodedORAddress=at('far')))
    site.sync()
    mta.ctl('set', 'staff', 'accept-from=bob')
    mta.ctl('set', 'far@example.org', 'note=mine')
    before = mta.ctl('export')['objects']

    def find(category, kind):
        for name in 'staff', 'inner', 'plain':
            slapd.set(f'cn={name}', 'businessCategory', category)
        slapd.set('uid=far', 'employeeType', kind)
        assert site.sync()['withheld'] == []

    find('other', 'other')
    assert site['staff']['enabled'] is False and not site['plain'] and not site['inner']
    assert 'is a disabled list' in mta.run('people', 'staff')[1]
    [warning] = mta.ctl('set', 'ann', 'deputy=staff', '--dry-run')['harms']
    assert warning['text'].endswith('the list is disabled')
    mta.send(at('bob'), [at('staff')])
    mta.wait_reports('bob', 1)
    assert 'harms' not in mta.ctl('leave', 'staff', '--dry-run')

    find('x400', 'elsewhere')
    assert mta.ctl('export')['objects'] == before
    [warning] = mta.ctl('set', 'ann', 'deputy=staff', '--dry-run')['harms']
    assert warning['kind'] == 'mail-stopped' and 'not in accept-from' in warning['text']
    mta.send(at('ann'), [at('staff')], 'refused')
    mta.wait_reports('ann', 1)
    mta.send(at('bob'), [at('staff')], 'accepted')
    assert len(mta.wait_messages('cy', 1)) == len(mta.reports('bob')) == 1


def test_accounts_return_with_their_settings(consoles, slapd):
    console = consoles(ldap_servers=[slapd.plain])
    console.account('root', 'administrator')
    site = Site(mta := console.mta, slapd, ROLES)
    names = ['plain', 'barred', 'coded']
    slapd.add(*map(person, names), group('helpdesk', 'cn=admins', businessCategory='none'),
              group('admins', *(f'uid={name}' for name in names), businessCategory='none'))
    site.sync()
    mta.ctl('set', ACCOUNTS + 'barred', 'enabled=false')
    mta.ctl('set', ACCOUNTS + 'coded', 'totp-secret=' + 'A' * 32)
    mta.ctl('set', ACCOUNTS + 'plain', 'note=mine')
    before = mta.ctl('export')['objects']
    session = Client(console)
    assert session.sign_in('plain', SECRET).status == 200

    slapd.set('cn=admins', 'member', 'uid=ghost,o=example')
    assert site.sync()['withheld'] == []
    wait_for(lambda: session.name() is None, 'the session ends')
    assert Client(console).sign_in('plain', SECRET).status == 401

    slapd.set('cn=admins', 'member', *(f'uid={name},o=example' for name in names))
    site.sync()
    assert mta.ctl('export')['objects'] == before
    assert [Client(console).sign_in(name, SECRET).status for name in names] == [200, 401, 401]
