# SPDX-License-Identifier: Apache-2.0
"""The groups, names, logins and failures of ordinary OpenLDAP directories."""
import ssl

import pytest

from harness.console import ACCOUNTS, PASSWORD, Client
from harness.gateway import CONFIGURED
from harness.mta import wait_for
from harness.pki import AUTHORITY, Certificate
from harness.site import Place, site as objects_of
from harness.slapd import SECRET, Slapd, entry, group, person
from harness.synced import ALIASES, Site, at, write

pytestmark = pytest.mark.unrecorded('only the API is used')

# Each of these groups has the member cy, and nobody else who exists.
GROUPS = {
    'unique': {'objectClass': 'groupOfUniqueNames',
               'uniqueMember': ['', "uid=cy,ou=people,o=example#'0101'B"]},
    'posix': {'objectClass': 'posixGroup', 'gidNumber': '500', 'memberUid': ['cy', 'gone*', 'twin']},
    'primary': {'objectClass': 'posixGroup', 'gidNumber': '600'},
    'office': {'objectClass': 'organizationalRole', 'roleOccupant': 'uid=cy,ou=people,o=example'},
    'dynamic': {'objectClass': 'groupOfURLs',
                'memberURL': ['ldap:///ou=people,o=example??one?(sn=cy)', 'ldap:///o=example??one?(sn=cy)']},
    'outer': {'objectClass': 'groupOfNames', 'member': 'cn=hidden,o=example'},
}


def below(unit, uid, **more):
    return person(uid, dn=f'uid={uid},ou={unit},o=example', **more)


def add_groups(slapd):
    slapd.add(*(entry(f'ou={unit}', objectClass='organizationalUnit') for unit in ('people', 'groups')),
              below('people', 'cy', gidNumber='600'), below('people', 'di', gidNumber='700'),
              below('people', 'twin'), person('twin', sn='Other'),
              group('hidden', 'uid=cy,ou=people', 'cn=outer,ou=groups', businessCategory='none'),
              *(entry(f'cn={name},ou=groups', businessCategory='x400',
                      **{**more, 'objectClass': [more['objectClass'], 'extensibleObject']})
                for name, more in GROUPS.items()))


def test_every_kind_of_group_is_a_list(world, slapd):
    site = Site(world.single(), slapd)
    add_groups(slapd)
    slapd.add(group('empty', 'uid=ghost'))
    skipped = ' '.join(site.sync()['not-taken'])
    for name in GROUPS:
        assert set(site[name]['members']) - {name} == {'cy'}, name
    assert 'gone*, twin (ambiguous)' in skipped and 'These lists have no members: empty.' in skipped


def test_every_kind_of_group_is_a_role(consoles, slapd):
    console = consoles()
    console.account('root', 'administrator')
    add_groups(slapd)
    for name in GROUPS:
        site = Site(console.mta, slapd, f'roles: {{operator: "cn={name},ou=groups,o=example"}}\n')
        status, _, said = site.run_with({})
        accounts = {dn: o['role'] for dn, o in console.mta.ctl('export')['objects'].items() if 'ldap-dn' in o}
        assert (status, accounts) == (0, {ACCOUNTS + 'cy': 'operator'}), name
        assert ('twin (ambiguous) was not given an account with role operator' in said) == (name == 'posix')


def test_all_skipped_members_are_named_and_groups_found_among_them(world, slapd):
    site = Site(world.single(), slapd)
    ghosts = [f'uid=ghost{n}' for n in range(150)]
    slapd.add(person('cy'), group('hidden', 'uid=cy', businessCategory='none'),
              group('staff', *ghosts, 'cn=hidden'))
    assert 'and 120 more' in ' '.join(site.run_with({})[1].split())
    skipped = ' '.join(site.sync('--all')['not-taken'])
    assert all(f'{ghost},o=example' in skipped for ghost in ghosts) and site['staff']['members'] == ['cy']


def test_namesakes_and_long_and_foreign_names_get_addresses(world, slapd):
    site = Site(mta := world.single(), slapd)
    smith = {'givenName': 'Ann', 'sn': 'Smith'}
    slapd.add(person('asmith', **smith), person('asmith2', **smith),
              person('long', givenName='Maximiliane-Friederike', sn='Lang'), person('wide', sn='x' * 41),
              person('ivan', givenName='Иван', sn='Петров'), person('Пётр'),
              person('first', sn='Stated'), person('second', textEncodedORAddress=at('Stated')),
              group('g' * 50, 'uid=ivan'), group('g' * 51, 'uid=ivan'))
    sheet = site.sync()
    assert sheet['left-out'] == sheet['withheld'] == []
    assert 'asmith2, long, wide, ivan, first' in str(sheet['remarks'])
    expected = {'asmith': ['G=Ann; ' + at('Smith')], 'ivan': [at('ivan'), 'G=Иван; ' + at('Петров')],
                'second': [at('Stated')], 'g' * 50: [at('g' * 40)], 'g' * 51: [at('g' * 37 + '-2')],
                **{name: [at(name)] for name in ('asmith2', 'long', 'wide', 'first', 'Пётр')}}
    assert {name: site[name]['addresses'] for name in expected} == expected

    mta.ctl('set', 'ivan', 'addresses=G=Иван; ' + at('Петров'))  # as release 0.4 created it
    before = mta.ctl('export')['objects']
    slapd.set('uid=asmith', 'sn', 'Married')
    site.sync()
    assert mta.ctl('export')['objects'] == before, 'existing addresses never change'


def test_entries_without_a_name_or_an_or_address(world, slapd, tmp_path):
    site = Site(mta := world.single(), slapd, ALIASES)
    mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    slapd.add(*(entry(f'cn={cn}', objectClass='inetOrgPerson', sn=cn, employeeType=kind)
                for cn, kind in (('No Login', 'x400'), ('No Address', 'elsewhere'))),
              person('cy'), person('far', employeeType='elsewhere', mail='far@example.org'),
              group('staff', 'uid=far'))
    assert [line.split(' (')[0] for line in site.sync()['left-out']] == [
        'mailbox cn=No Login,o=example', 'alias cn=No Address,o=example']
    [member] = site['staff']['members']
    assert 'far' in member and 'RFC-822' in member and not site['far@example.org']


def test_mail_from_the_default_route_reaches_an_alias_in_a_unit_without_mailboxes(world, slapd, tmp_path):
    here, there = Place('london'), Place('paris')
    london = world.mta(here, objects_of(here, [(there, {'address-spaces': ['*']})])).start()
    paris = world.mta(there, objects_of(there, [here])).start()
    london.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    far, nobody = (f'S={name}; OU1=Exchange; O=Test; P=LONDON; A= ; C=GB' for name in ('far', 'nobody'))
    slapd.add(person('cy'),
              person('far', employeeType='elsewhere', mail='far@example.org', textEncodedORAddress=far))
    synced = Site(london, slapd, ALIASES)
    [withheld] = synced.sync()['withheld']  # Mail from our own users would take the default route.
    assert 'is routed to the connector to paris' in withheld
    synced.sync('--force')

    sent = paris.send(there.user('ann'), [far])
    paris.send(there.user('bob'), [nobody])
    paris.wait_reports('bob', 1)
    wait_for(lambda: [item['mts-id'] for item in london.queue()] == [sent], 'it is queued for the gateway')
    assert 'paris' not in london.queue()[0]['connector'] and not paris.reports('ann')

    # The gateway is not a backup for the default route.
    rerouted, open_failed = 287, 289
    paris.stop()
    london.ctl('queue', 'delete', london.queue()[0]['id'])
    london.restart()
    london.send(here.user('ann'), [far])
    wait_for(lambda: sum('to paris' in e['text'] for e in london.events(open_failed)) >= 2, 'two failures')
    assert 'paris' in london.queue()[0]['connector'] and not london.events(rerouted)


def test_the_forms_of_a_login_name(consoles, slapd):
    def who(name, password=SECRET):
        client = Client(console, f'127.0.0.{next(desks)}')
        client.sign_in(name, password)
        return client.name()

    desks = iter(range(2, 250))
    console = consoles(ldap_servers=[slapd.plain])
    console.account('root', 'administrator')
    site = Site(console.mta, slapd, 'roles: {viewer: "cn=desk,o=example"}\n')
    slapd.add(person('cy'), person('root'), group('desk', 'uid=cy', 'uid=root'))
    site.sync()
    assert 'logins' not in console.mta.ctl('export')['objects'][ACCOUNTS + 'cy']
    assert [who(name) for name in ('CY', 'CORP\\cy', 'cy@corp.example')] == ['cy'] * 3
    assert who('CORP\\root') == 'root-2'
    assert (who('root', PASSWORD), who('root'), who('CORP\\root', PASSWORD)) == ('root', None, None)

    slapd.tool('ldapmodrdn', '-r', 'uid=cy,o=example', 'uid=cyril')
    slapd.set('cn=desk', 'member', 'uid=cyril,o=example')
    site.sync()
    assert [who(name) for name in ('cyril', 'CORP\\cyril', 'cy')] == ['cy'] * 3
    renamed = Client(console)
    renamed.sign_in('cyril', SECRET)
    slapd.add(person('cy', sn='Other', userPassword='another one'))
    slapd.set('cn=desk', 'member', 'uid=cyril,o=example', 'uid=cy,o=example')
    site.sync()
    assert (who('cy', 'another one'), who('cy'), who('cyril')) == ('cy-2', None, 'cy')
    assert renamed.sign_in('cy', SECRET).status == 200 and renamed.name() == 'cy', 'the password again'

    guesses = [Client(console, '127.0.0.251').sign_in(f'D{n}\\cyril', 'wrong').status for n in range(6)]
    assert guesses == [401] * 5 + [429], 'all forms of a name share one limit'


def test_each_tls_failure_has_its_own_cause(world, slapd, tmp_path):
    site = Site(mta := world.single(), slapd)
    der = tmp_path / 'ca.cer'
    der.write_bytes(ssl.PEM_cert_to_DER_cert(slapd.ca.path.read_text()))
    other = Certificate(tmp_path, 'other', AUTHORITY).path
    with Slapd(tmp_path / 'old', days=(-9, -2)) as old:
        for changes, cause in [
                ({slapd.ca.path: der}, 'is in DER format'),
                ({slapd.ca.path: tmp_path / 'missing'}, 'cannot be read: No such file'),
                ({slapd.ca.path: write(tmp_path / 'text', 'hello')}, 'contains no certificate'),
                ({slapd.ca.path: other}, 'was issued by /CN=authority, which does not chain'),
                ({slapd.ca.path: other, slapd.url: slapd.plain}, 'was issued by /CN=authority'),
                ({slapd.url: slapd.misnamed},
                 'does not match host name 127.0.0.2; it was issued for /CN=ldap'),
                ({slapd.ca.path: old.ca.path, slapd.url: old.url}, "server's certificate expired on 20")]:
            status, _, said = site.run_with(changes)
            assert status and cause in said, said
            assert cause in mta.events(20970)[-1]['fields']['detail']


@pytest.mark.needs('slapd')
def test_the_log_has_the_reason_for_a_refused_sign_in(consoles, tmp_path):
    def refused(console, name, password, status, reason):
        assert Client(console).sign_in(name, password).status == status
        wait_for(lambda: reason in console.log.read_text(), reason)

    policy = 'overlay ppolicy\nppolicy_default cn=policy,o=example\nppolicy_use_lockout'
    with Slapd(tmp_path / 'slapd', more=policy) as slapd:
        console = consoles(ldap_servers=[slapd.url], ldap_trust_anchors=slapd.ca.path)
        console.account('root', 'administrator')
        slapd.add(person('cy'), person('di'), group('desk', 'uid=cy', 'uid=di'),
                  entry('cn=policy', objectClass=['device', 'pwdPolicy'], pwdAttribute='userPassword',
                        pwdMustChange='TRUE', pwdLockout='TRUE', pwdMaxFailure='1'))
        Site(console.mta, slapd, 'roles: {viewer: "cn=desk,o=example"}\n').sync()
        slapd.set('uid=cy', 'pwdReset', 'TRUE')
        refused(console, 'cy', SECRET, 401, 'Password must be changed')
        refused(console, 'di', 'wrong', 401, 'wrong password')
        refused(console, 'di', SECRET, 401, 'Account locked')

        console.stop()
        write(console.config, console.config.read_text().replace(slapd.url, slapd.misnamed))
        refused(console.start(), 'cy', SECRET, 503, 'does not match host name 127.0.0.2')


def test_people_whose_mail_stays_elsewhere_get_mail(crossing, slapd):
    def recipients(count):
        return [mail.recipients for mail in gate.wait_mails(count)][count - 1]

    gate = crossing()
    site = Site(mta := gate.mta, slapd, ALIASES)
    slapd.add(person('cy'),
              person('far', employeeType='elsewhere', mail='far@example.org', textEncodedORAddress=at('far')),
              person('off', employeeType='elsewhere', mail='off@example.org'), group('staff', 'uid=off'))
    before = len(gate.gateway.events(CONFIGURED))
    assert site.sync()['withheld'] == []
    wait_for(lambda: gate.gateway.events(CONFIGURED)[before:], 'the gateway has the alias')
    for n, (to, reached) in enumerate([(at('far'), 'far'), ('far@example.org', 'far'), (at('staff'), 'off')]):
        mta.send(at('ann'), [to])
        assert f'{reached}@example.org' in str(recipients(n + 1))
    status, shown, _ = mta.run('route', at('far'))
    assert status == 0 and 'alias' in shown

    slapd.set('cn=staff', 'member', 'uid=far,o=example')
    assert site.sync()['withheld'] == []
    mta.send(at('ann'), [at('staff')])
    assert 'far@example.org' in str(recipients(4))

    slapd.set('uid=far', 'employeeType', 'gone')
    slapd.set('uid=off', 'mail', 'other@example.org')
    slapd.set('cn=staff', 'member', 'uid=cy,o=example')
    assert site.sync()['withheld'] == []
    mta.send(at('ann'), [at('far')])
    mta.wait_reports('ann', 1)
    assert len(gate.server.mails) == 4
