# SPDX-License-Identifier: Apache-2.0
"""A sync is judged by the addresses that stop working, and a reloaded directory keeps its mailboxes."""
import re
import shlex

import pytest

from harness.console import ACCOUNTS, Client
from harness.slapd import SECRET, group, person
from harness.synced import ALIASES, ROLES, Site, at, write

pytestmark = pytest.mark.unrecorded('only the API is used')

ADDRESS, MANY = 'textEncodedORAddress', range(12)


@pytest.fixture
def site(world, slapd, tmp_path):
    """Twelve mailboxes (u), lists (g) and people behind the gateway (f)."""
    site = Site(world.single(), slapd, ALIASES)
    site.mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    slapd.add(person('stays'), person('far', employeeType='elsewhere', mail='far@example.org'))
    for n in MANY:
        slapd.add(person(f'u{n}', mail=[f'first{n}@example.com', f'second{n}@example.com'],
                         **{ADDRESS: [at(f'u{n}'), at(f'old{n}')]}),
                  group(f'g{n}', 'uid=stays', **{ADDRESS: at(f'g{n}')}),
                  person(f'f{n}', employeeType='elsewhere', mail=f'f{n}@example.org',
                         **{ADDRESS: at(f'f{n}')}))
    assert site.sync()['left-out'] == []
    return site


def rewrite(slapd, prefix, attribute, values, numbers=MANY):
    for n in numbers:
        slapd.set(f'{prefix}{n}', attribute, *(value.format(n=n, next=(n + 1) % 12) for value in values))


LOSSES = {
    'primary': ('uid=u', ADDRESS, [at('new{n}'), at('old{n}')], '12 of 15 primary O/R addresses of mailb'),
    'secondary': ('uid=u', ADDRESS, [at('u{n}')], '12 of 27 O/R addresses of mailboxes'),
    'shifted': ('uid=u', ADDRESS, [at('u{next}'), at('old{n}')], '12 of 15 primary O/R addresses'),
    'lists': ('cn=g', ADDRESS, [at('new{n}')], '12 of 12 primary O/R addresses of lists'),
    'internet': ('uid=u', 'mail', ['first{n}@example.com'], '12 of 24 Internet addresses'),
    'internet-shifted': ('uid=u', 'mail', ['first{next}@example.com', 'second{n}@example.com'],
                         '12 of 12 primary Internet addresses'),
    'aliases': ('uid=f', ADDRESS, [at('new{n}')], '12 of 12 O/R addresses of people behind'),
    'aliases-shifted': ('uid=f', ADDRESS, [at('f{next}')], '12 of 12 O/R addresses of people behind'),
    'aliases-gone': ('uid=f', 'employeeType', ['gone'], '12 of 12 O/R addresses of people behind'),
}


@pytest.mark.parametrize('loss', LOSSES)
def test_losing_many_addresses_withholds_the_sync(site, slapd, loss):
    *change, warning = LOSSES[loss]
    before = site.mta.ctl('export')
    rewrite(slapd, *change)
    status, shown, said = site.run_with({})
    assert status == 1 and warning in shown + said and warning in site.attention()
    assert site.mta.ctl('export') == before
    assert site.sync('--force')['changes'] and 'corp' not in site.attention()


def test_changes_that_keep_the_addresses_working_are_applied(site, slapd):
    def applied(*change):
        rewrite(slapd, *change)
        sheet = site.sync()
        assert sheet['changes'] >= 10 and sheet['withheld'] == sheet['left-out'] == []

    applied('uid=u', ADDRESS, [at('new{n}'), at('U{n}'), at('old{n}')])
    applied('uid=u', 'mail', ['second{n}@example.com', 'first{n}@example.com'])
    applied('uid=f', 'mail', ['f{n}@example.net'])  # This removes twelve aliases.
    applied('uid=f', 'employeeType', ['x400'])
    applied('cn=g', ADDRESS, [at('team{n}')], range(10))
    for n in MANY:
        site.mta.ctl('set', f'u{n}', 'deputy=ann', 'deputy-when=disabled')
    applied('uid=u', 'employeeType', ['gone'])
    site.mta.send(at('bob'), [at('u3')])
    site.mta.wait_messages('ann', 1)


def test_an_import_warns_about_lost_addresses(world, tmp_path):
    mta = world.single()

    def warnings(prefix):
        sheet = 'name,address\n' + ''.join(f'u{n},"{at(f"{prefix}{n}")}"\n' for n in MANY)
        return [w['kind'] for w in mta.ctl('import', write(tmp_path / 'people.csv', sheet)).get('harms', [])]

    assert (warnings('u'), warnings('U'), warnings('new')[:2]) == ([], [], ['many-go', 'mail-stopped'])


def without_sources(mta):
    return {dn: {**o, 'source': None} for dn, o in mta.ctl('export')['objects'].items()}


@pytest.mark.parametrize('others', [0, 30])
def test_a_reloaded_directory_keeps_its_objects(consoles, slapd, tmp_path, others):
    console = consoles(ldap_servers=[slapd.plain])
    console.account('root', 'administrator')
    site = Site(mta := console.mta, slapd, ALIASES + ROLES)
    mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    slapd.add(person('di'), person('far', employeeType='elsewhere', mail='far@example.org'),
              group('admins', 'uid=di'), group('helpdesk', 'uid=di'))
    site.sync()
    # The mailbox di now belongs to diana, and a new di gets di-2.
    slapd.tool('ldapmodrdn', '-r', 'uid=di,o=example', 'uid=diana')
    slapd.set('uid=diana', 'cn', 'Diana Married')
    slapd.delete('uid=far', 'cn=admins', 'cn=helpdesk')
    people = {'cy': {'mail': 'cy@example.com'}, 'di': {'cn': 'Di Second'}, 'ann': {'sn': 'Other'},
              'js1': {'cn': 'Jo Smith', 'sn': 'Smith'}, 'js2': {'cn': 'Jo Smith', 'sn': 'Smith'},
              'spoilt': {'mail': 'spoilt@example.com'}, 'boss': {'employeeType': 'none'},
              'far': {'employeeType': 'elsewhere', 'mail': 'far@example.org', ADDRESS: at('far')},
              **{f'u{n}': {ADDRESS: at(f'user{n}')} for n in range(others)}}
    groups = [group('staff', 'uid=cy', 'uid=far', 'uid=diana'),
              group('admins', 'uid=boss', businessCategory='none'),
              group('helpdesk', 'uid=cy', businessCategory='none')]
    slapd.add(*(person(name, **more) for name, more in people.items()), *groups)
    assert site.sync()['left-out'] == []
    mta.ctl('set', 'staff', 'accept-from=bob')
    for name in 'far@example.org', ACCOUNTS + 'boss':
        mta.ctl('set', name, 'note=mine')
    mta.send(at('bob'), [at('cy')])
    before, expected = mta.ctl('export'), without_sources(mta)

    people['diana'] = {'cn': 'Diana Married', 'sn': 'Married'}
    people['spoilt'][ADDRESS] = 'Q='
    slapd.delete(*(f'uid={name}' for name in people), 'cn=staff', 'cn=admins', 'cn=helpdesk')
    slapd.add(*(person(name, **more) for name, more in reversed(people.items())), *groups)
    status, shown, said = site.run_with({})
    assert status == 1 and 'to link them to their mailboxes, use --force' in said and 'di to diana' in shown
    assert mta.ctl('export') == before and 'new identifiers' in site.attention()

    assert site.sync('--force')['relinked'] == len(people) + 1
    slapd.set('uid=spoilt', ADDRESS)
    assert site.sync()['changes'] == 0 and 'corp' not in site.attention()
    assert without_sources(mta) == expected
    mta.send(at('bob'), [at('cy')])
    mta.wait_messages('cy', 2)
    assert Client(console).sign_in('boss', SECRET).status == 200


def test_a_reload_gives_no_mailbox_to_another_person(world, slapd):
    site = Site(world.single(), slapd)
    stay = person('cy'), person('di')
    slapd.add(*stay, person('left'), person('login'), person('jo', cn='Jo Smith'),
              person('twin1', cn='Twin'), person('twin2', cn='Twin'))
    site.sync()
    slapd.delete('uid=left')
    site.sync()
    slapd.delete(*(f'uid={name}' for name in ('cy', 'di', 'login', 'jo', 'twin1', 'twin2')))
    slapd.add(*stay, person('left'), person('login', cn='Somebody Else', sn='Else'),
              person('smith', cn='Jo Smith', **{ADDRESS: at('smith')}), person('twin3', cn='Twin'))
    assert site.sync('--force')['relinked'] == 2
    assert [site[name]['enabled'] for name in ('left', 'login', 'jo', 'twin1', 'twin2')] == [False] * 5


def test_the_fix_for_one_recreated_entry_keeps_its_mailbox(world, slapd):
    site = Site(mta := world.single(), slapd)
    slapd.add(person('cy', mail='cy@example.com'), person('di'))
    mta.ctl('add', 'gateway', 'example.com', '--directory', mta.directory)
    site.sync()
    expected = without_sources(mta)
    slapd.delete('uid=cy')
    slapd.add(person('cy', mail='cy@example.com'))
    [line] = site.sync('--force')['left-out']
    assert 'harms' not in mta.ctl(*shlex.split(re.search(r'x400ctl (set .*) \(', line)[1]))
    assert site.sync()['left-out'] == [] and without_sources(mta) == expected
