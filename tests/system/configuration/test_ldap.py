# SPDX-License-Identifier: Apache-2.0
"""People, lists and sign-in from LDAP, with the files and commands of docs/guide/ldap.md."""
import contextlib
import json
import re
import select
import socket
import threading
import time
import uuid

import pytest

from harness.api import Api
from harness.ber import decode, integer, tlv
from harness.console import ACCOUNTS, PASSWORD, Client
from harness.mta import wait_for
from harness.pki import Certificate
from harness.slapd import SECRET, entry, group, person
from harness.synced import ALIASES, COMMANDS, ROLES, SIGN_IN, Site, at, localised, write

REFUSED, CONFIG, TEMPORARY = 1, 5, 6

pytestmark = pytest.mark.unrecorded('only the API is used')


def behind_gateway(name):
    return f'S={name}; O=MailGate; P=LONDON; A= ; C=GB'


@contextlib.contextmanager
def serving(handle):
    """Gives the URL of a server that calls handle() for each connection."""
    def serve():
        with contextlib.suppress(OSError):
            while True:
                with listener.accept()[0] as peer:
                    handle(peer)

    with socket.create_server(('127.0.0.1', 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield f'ldap://127.0.0.1:{listener.getsockname()[1]}'
        listener.shutdown(socket.SHUT_RDWR)


def stay_silent(peer):
    while peer.recv(9999):
        pass


def test_people_come_change_and_go(world, slapd):
    site = Site(mta := world.single(), slapd)
    slapd.add(person('cy', givenName='Cy', sn='Young'), person('di'), person('Jörg'),
              person('ann', sn='Other'), group('inner', 'UID=JÖRG '),
              group('staff', 'uid=cy', 'uid=di', 'cn=inner', 'uid=ghost', owner='uid=cy,o=example'))
    ann = site['ann']
    commands = COMMANDS.replace('/etc/x400d', str(mta.directory))
    dry, real, _ = (line.split()[1:] for line in commands.splitlines())
    assert '4 mailboxes and 2 lists added' in mta.run(*dry)[1] and not site['cy']
    assert 'skipped: uid=ghost,o=example' in mta.run(*real)[1]
    assert site['ann'] == ann and site['ann-2']['addresses'] == [at('Other')]
    assert (site['staff']['members'], site['staff']['owner']) == (['cy', 'di', 'inner'], 'cy')
    assert site['inner']['members'] == ['Jörg']
    mta.send(at('ann'), [at('staff')])
    mta.wait_messages('cy', 1)
    assert 'corp:' not in mta.run('export', '--format', 'csv')[1]

    assert [harm['kind'] for harm in mta.ctl('set', 'di', 'quota=5', 'enabled=false')['harms']] == [
        'mail-stopped']
    harm = mta.ctl('set', 'di', 'display-name=Mine')['harms'][0]
    assert harm['kind'] == 'copy-changed' and 'the attribute display-name is synchronized' in harm['text']
    slapd.tool('ldapmodrdn', '-r', 'uid=di,o=example', 'uid=diana')
    slapd.set('cn=staff', 'owner')
    site.sync()
    assert (site['di']['display-name'], site['di']['quota'], site['diana']) == ('Di', 5, None)
    assert 'owner' not in site['staff']
    for kind, enabled, members in ('gone', False, ['inner']), ('x400', True, ['cy', 'inner']):
        slapd.set('uid=cy', 'employeeType', kind)
        slapd.set('uid=diana', 'employeeType', kind)
        site.sync()
        assert (site['cy'].get('enabled', True), site['di']['enabled']) == (enabled, False)
        assert site['staff']['members'] == members
        for more in (), ('--forward-to', 'ann'):
            assert ('recreate it' in str(mta.ctl('leave', 'cy', '--dry-run', *more))) == enabled

    slapd.delete('uid=cy')
    slapd.add(person('cy', givenName='Cy', sn='Young'))
    assert 'x400ctl leave' in site.sync()['left-out'][0]
    assert 'skipped 1 row. First row: mailbox cy-2' in site.attention()
    slapd.set('uid=cy', 'sn', 'Younger')
    assert site.sync()['left-out'] == [] and 'corp' not in site.attention()
    assert (len(mta.messages('cy')), mta.messages('cy-2')) == (1, [])

    mta.ctl('set', 'di', 'deputy=staff')
    slapd.delete('cn=staff', 'cn=inner')
    slapd.add(person('bob'))
    [line] = site.sync()['left-out']
    assert (site['staff']['members'], site['inner']) == (['cy-2'], None)
    mta.ctl('set', 'bob', 'source=' + re.search(r'corp:[\w-]+', line)[0])
    assert site.sync()['left-out'] == [] and site['bob']['display-name'] == 'Bob'


def test_addresses_and_wrong_entries(world, slapd, tmp_path):
    site = Site(mta := world.single(), slapd, ALIASES)
    mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    far = {'employeeType': 'elsewhere', 'textEncodedORAddress': behind_gateway('far')}
    slapd.add(*(person(n, textEncodedORAddress=at(n), mail=f'{n}@example.com') for n in ('cy', 'di', 'ed')),
              person('far', mail=['far@example.org', 'f@example.org'], **far),
              group('staff', 'uid=far', 'uid=cy'),
              *(person(f'odd{n}', cn=cn)
                for n, cn in enumerate(["X'41'", 'a\n```\0', '“Al', '\t“Al”', '“Al” ', '=1,"', 'Ã¼\ufffd'])))
    assert site.sync()['left-out'] == []
    assert (site['far'], site['far@example.org']['or-address']) == (None, behind_gateway('far'))
    assert site['f@example.org']['direction'] == 'to-x400'
    assert site['staff']['members'] == [behind_gateway('far'), 'cy']

    wrong = [*(person(f'bad{n}', textEncodedORAddress='S=' + 'x' * 41) for n in range(30)),
             person('a/b'), person('n' * 200, sn='n'),
             person('thief', mail='ed@example.com'), person('twin', mail='twin@example.org', **far),
             person('bare', employeeType='elsewhere'), person('mail', mail='no address'),
             person('many', textEncodedORAddress=[at(f'm{n}') for n in range(101)])]
    slapd.add(*wrong, person('good'))
    ed = site['ed']
    slapd.set('uid=ed', 'textEncodedORAddress', 'S=nowhere; Q=')
    for one, other in ('cy', 'di'), ('di', 'cy'):
        slapd.set(f'uid={one}', 'textEncodedORAddress', at(other))
    assert len(site.sync()['left-out']) == len(wrong) + 1
    assert site['good'] and site['ed'] == ed and site['ed@example.com']['or-address'] == at('ed')
    assert site['cy']['addresses'] == [site['cy@example.com']['or-address']] == [at('di')]

    mta.ctl('set', 'cy@example.com', 'source=')
    own = site['cy@example.com']
    slapd.set('uid=cy', 'mail', 'cyril@example.com')
    slapd.delete('uid=far', 'uid=di')
    mta.ctl('leave', 'di', '--forward-to', 'ann')
    site.sync()
    assert site['cy@example.com'] == own and site['cyril@example.com']['direction'] == 'to-x400'
    assert site['di@example.com'] and site['twin@example.org'] and not site['far@example.org']


def test_an_entry_without_its_key_stops_no_others_and_removes_nobody(consoles, slapd, tmp_path):
    console = consoles()
    console.account('root', 'administrator')
    console.mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    site = Site(console.mta, slapd, ALIASES + 'attributes: {key: description}\n'
                'roles: {viewer: "cn=staff,o=example"}\n')
    slapd.add(*(person(name, description=name) for name in ('cy', 'di')),
              person('far', description='far', employeeType='elsewhere', mail='far@example.org',
                     textEncodedORAddress=behind_gateway('far')),
              group('staff', 'uid=cy', 'uid=di', 'uid=far', description='staff'))
    site.sync()
    before = console.mta.ctl('export')['objects']
    slapd.set('uid=far', 'description')
    for n, key in enumerate([[], ['two words'], ['di']]):
        slapd.set('uid=cy', 'description', *key)
        slapd.add(person(f'new{n}', description=f'new{n}'))
        assert re.search(r'mailbox (cy|di) \(row \d\): the entry requires a unique key',
                         str(site.sync()['left-out']))
        after = console.mta.ctl('export')['objects']
        assert site[f'new{n}'] and all(after[dn] == o for dn, o in before.items() if 'members' not in o)
        assert sorted(site['staff']['members']) == [behind_gateway('far'), 'cy', 'di']

    slapd.set('uid=cy', 'description')
    slapd.delete('uid=di')
    assert re.search('kept until every source entry has a valid key: .*di', str(site.sync()))
    assert ACCOUNTS + 'di' not in console.mta.ctl('export')['objects'] and 'enabled' not in site['di']
    slapd.set('uid=cy', 'description', 'cy')
    site.sync()
    assert site['di']['enabled'] is False and site['staff']['members'] == ['cy', behind_gateway('far')]


@pytest.mark.parametrize('key', [[], ['di'], ['far'], ['of-di']], ids=str)
def test_a_missing_or_shared_key_changes_no_list(consoles, slapd, tmp_path, key):
    console = consoles()
    console.account('root', 'administrator')
    console.mta.ctl('add', 'gateway', 'example.com', '--directory', tmp_path)
    site = Site(console.mta, slapd, ALIASES + 'attributes: {key: description}\n'
                'roles: {viewer: "cn=of-cy,o=example"}\n')
    slapd.add(*(person(n, description=n, mail=f'{n}@example.com') for n in ('cy', 'di', 'ed')),
              *(person(n, description=n, employeeType='elsewhere', mail=f'{n}@example.org',
                       textEncodedORAddress=behind_gateway(n)) for n in ('far', 'off')),
              *(group(f'of-{n}', f'uid={n}', 'uid=ed', description=f'of-{n}', owner=f'uid={n},o=example')
                for n in ('cy', 'di', 'far', 'off')))
    site.sync()
    console.mta.ctl('set', 'di', 'deputy=cy', 'accept-from=cy', 'reject-from=of-cy')
    before = console.mta.ctl('export')['objects']
    for name in 'off', 'cy':
        slapd.set(f'uid={name}', 'description', *key)
        assert site.sync()['left-out']
        assert console.mta.ctl('export')['objects'] == before
    slapd.set('cn=of-cy', 'owner', 'uid=ed,o=example')
    site.sync()
    assert site['of-cy']['owner'] == 'ed'


def test_a_directory_that_is_down_empty_or_half_read_changes_nothing(world, slapd, tmp_path, monkeypatch):
    site = Site(mta := world.single(), slapd, 'alarm: 1\n')
    slapd.add(*(person(f'u{n}') for n in range(510)))
    assert site.sync()['rows'] == 510
    before, called = mta.ctl('export'), []
    monkeypatch.setenv('LDAPTLS_REQCERT', 'never')

    def cut(peer, left=30000):
        with socket.create_connection(('127.0.0.1', slapd.port)) as server:
            while left:
                ready = select.select([peer, server], [], [])[0][0]
                data = ready.recv(left)
                (server if ready is peer else peer).sendall(data)
                left = left - len(data) if data else 0

    hasty = {'alarm:': 'timeout: 1\nalarm:'}
    with (serving(cut) as cutter, serving(lambda peer: cut(peer) or stay_silent(peer)) as staller,
          serving(stay_silent) as silent, serving(called.append) as referred):
        slapd.add(entry('ou=far', objectClass=['referral', 'extensibleObject'], ref=referred))
        for changes, why in [
                ({'cn=reader': 'cn=limited'}, 'Size limit'),
                ({'cn=reader': 'cn=blind'}, 'returned no mailboxes'),
                ({'cn=reader': 'cn=nobody'}, 'Invalid cred'), ({'password-file': '#'}, 'password is empty'),
                ({'base: ': 'base: ou=far,'}, 'Referral'),
                ({slapd.url: slapd.misnamed}, 'cannot establish TLS'),
                ({slapd.ca.path: Certificate(tmp_path, 'other').path}, 'cannot establish TLS'),
                ({slapd.url: f'ldap://localhost:{slapd.port}', 'trust-': '#'}, 'trust-anchors is missing'),
                ({slapd.url: 'nonsense'}, 'expected a server URL'), ({slapd.url: cutter}, "Can't contact"),
                ({slapd.url: staller, **hasty}, 'Timed out'),
                ({slapd.url: silent.replace('ldap', 'ldaps'), **hasty}, 'TLS handshake failed')]:
            status, _, said = site.run_with(changes)
            assert status == TEMPORARY and why in said and said.count('\n') == 1, said
        assert 'nothing to change' in site.run_with({slapd.url: f'{cutter}, {slapd.plain}'})[1]
    assert site.run_with({'alarm:': 'attributes: {key: title}\nalarm:'})[0] == CONFIG
    assert 'did you mean filter' in site.run_with({'filter': 'fitler'})[2]
    slapd.delete(*(f'uid=u{n}' for n in range(52)))
    status, shown, said = site.run_with({})
    assert status == REFUSED and '52 of 512 primary O/R addresses of mailboxes' in shown + said
    assert mta.ctl('export') == before and not called
    mta.restart()
    wait_for(lambda: 'overdue: too many addresses' in site.attention(), 'the alarm')
    assert site.sync('--force')['summary'] == '52 mailboxes changed'
    assert mta.ctl('sync', '--forget', site.file) == Api(mta).get('/v1/sources') == {}
    sheet = 'name,mode\n' + ''.join(f'u{n},delete\n' for n in range(52))
    assert mta.ctl('import', write(tmp_path / 'gone.csv', sheet))['harms'][0]['kind'] == 'many-go'


def test_twenty_thousand_people_make_one_revision(world, slapd):
    site = Site(world.single(), slapd)
    slapd.load(*(person(f'u{n}') for n in range(20000)))
    assert site.sync()['rows'] == 20000


def test_sign_in_by_groups(consoles, slapd):
    settings = dict(line.split(': ') for line in localised(SIGN_IN, slapd).splitlines())
    silences = []
    with serving(lambda peer: silences and silences.pop()(peer)) as first:
        console = consoles(**{**settings, 'ldap-servers': [first, settings['ldap-servers'].strip('[]')]})
        site = Site(console.mta, slapd, ROLES)
        slapd.add(person('cy'), person('di'), person('root'), group('admins', 'cn=inner', 'uid=ghost'),
                  group('inner', 'uid=cy', 'cn=admins'), group('helpdesk', 'uid=cy', 'uid=di', 'uid=root'))
        assert 'local administrator' in site.sync()['left-out'][0]
        console.account('root', 'administrator')
        assert site.sync()['summary'] == '3 accounts added' and 'role' not in site['root-2']
        assert 'last administrator' in console.mta.run('delete', ACCOUNTS + 'root')[2]
        cy, di = Client(console), Client(console)
        assert cy.sign_in('cy', SECRET).body['account']['role'] == 'administrator'
        silences.append(stay_silent)
        assert di.sign_in('di', SECRET).body['account']['role'] == 'viewer' and not silences
        for n, guess in enumerate([('cy', 'wrong'), ('cy', ''), ('nobody', SECRET), ('root', SECRET)]):
            began = time.monotonic()
            answer = Client(console, f'127.0.0.{n + 2}').sign_in(*guess)
            assert (answer.status, answer.body['message']) == (401, 'incorrect name or password')
            assert time.monotonic() - began > 0.29
        change = 'PATCH', f'/api/v1/objects{ACCOUNTS}di'
        assert cy.refusal(*change, {'contents': True}) == (403, 'password-again')
        cy.sign_in('cy', SECRET)
        assert 'authenticates with LDAP' in str(cy.ask(*change, {'password-hash': '$' * 20}).body)
        slapd.set('cn=helpdesk', 'member', 'uid=cy,o=example')
        site.sync()
        wait_for(lambda: di.name() is None, 'the session ends')
        assert cy.name() == 'cy'
        assert 'No such object' in site.run_with({'cn=helpdesk': 'cn=blind'})[2]
        slapd.delete('uid=cy')
        slapd.add(person('cy'))
        assert Client(console, '127.0.0.9').sign_in('cy', SECRET).status == 401, 'a namesake has the DN'
        console.stop()
        slapd.delete('uid=cy')
        site.sync()
        slapd.add(person('cy'))
        site.sync()
        console.start()
        wait_for(lambda: cy.name() is None, "the leaver's session is not the namesake's")
        for shown, member in ('x' * 300, 'uid=ghost'), ('“Cy”', 'uid=cy'), ('\uffff', 'uid=ghost'):
            slapd.set('uid=cy', 'cn', shown)
            slapd.set('cn=inner', 'member', f'{member},o=example')
            site.sync()
            role = console.mta.ctl('export')['objects'][ACCOUNTS + 'cy']['role']
            assert role == ('administrator' if member == 'uid=cy' else 'viewer')
        slapd.process.kill()
        for name in 'cy', *(f'nobody{n}' for n in range(9)), 'root':  # 50 failures would stop all names.
            assert di.sign_in('root', PASSWORD).status == 200
            assert [Client(console).sign_in(name, SECRET).status for _ in range(6)] == [503] * 5 + [429]


def test_active_directory_gives_members_in_ranges(consoles, tmp_path):
    users = {f'CN=u{n},DC=people': {
        'objectGUID': [uuid.UUID(int=n << 100).bytes_le], 'sAMAccountName': [f'u{n}'],
        'proxyAddresses': [f'x400:{at(f"old{n}")}', f'X400:c=GB;a= ;p=LONDON;o=Test;s=u{n};'],
        'userAccountControl': ['514' if n == 4 else '512']} for n in range(5)}
    served = {0: '0-1', 2: '2-3', 4: '4-*'}

    def text(value):
        return tlv(4, value if isinstance(value, bytes) else value.encode())

    def found(base, asked):
        if base != 'CN=all':
            return {dn: user for dn, user in users.items() if dn.endswith(base)}
        low = int(re.search(rb'member;range=(\d)-\*', asked)[1])
        part = {f'member;range={served[low]}': list(users)[low:low + 2]} if low in served else {}
        return {base: part if low else {'objectGUID': [b'\xff' * 16], 'sAMAccountName': ['all'], **part}}

    def play(peer):
        while asked := peer.recv(9999):
            number, operation = decode(asked)[0].members[:2]
            entries = found(operation.members[0].octets().decode(), asked) if operation.tag == 0x63 else {}
            answers = [tlv(0x64, text(dn), tlv(0x30, *(tlv(0x30, text(name), tlv(0x31, *map(text, values)))
                                                       for name, values in attributes.items())))
                       for dn, attributes in entries.items()]
            if operation.tag == 0x42:  # unbind
                return
            answers.append(tlv(0x65 if entries else 0x61, integer(0, 0x0a), text(''), text('')))
            peer.sendall(b''.join(tlv(0x30, number.encoded(), answer) for answer in answers))

    console = consoles()
    console.account('root', 'administrator')
    with serving(play) as url:
        file = write(tmp_path / 'sync.yaml', json.dumps({
            'source': 'ad', 'servers': [url], 'schema': 'active-directory', 'roles': {'viewer': 'CN=all'},
            'mailboxes': {'base': 'DC=people', 'filter': '(a=b)'},
            'lists': {'base': 'CN=all', 'filter': '(a=b)'}}))
        assert console.mta.ctl('sync', file)['sheet']['summary'] == '5 mailboxes, 1 list and 4 accounts added'
        del served[4]
        assert console.mta.run('sync', file)[0] == TEMPORARY
    assert len(console.mta.ctl('show', 'all')['members']) == 5
    last = console.mta.ctl('show', 'u4')
    assert (last['source'], last['addresses']) == (f'ad:{uuid.UUID(int=4 << 100)}', [at('u4'), at('old4')])
