# SPDX-License-Identifier: Apache-2.0
"""A change that has an impact says so, an ordinary one is silent, and lists are edited value by value."""
import concurrent.futures
import json
import os
import pathlib
import pty
import re
import select
import subprocess

import pytest
from harness.api import Api
from harness.console import trust
from harness.mta import HANGS, X400CTL, CtlError, Mta, wait_for
from harness.pki import Certificate
from harness.site import Place, connector, site

HERE, PARIS, HUB = Place('london'), Place('paris', country='FR'), Place('hub')
OURS = 'O=Test; P=LONDON; A= ; C=GB'
BRANCH = 'O=Leeds; P=LONDON; A= ; C=GB'
THEIRS = 'O=Test; P=PARIS; A= ; C=FR'
TO_PARIS, TO_HUB = HERE.connector(PARIS), HERE.connector(HUB)
ALL, FEW, RING = (f'{HERE.base}/cn=Distribution Lists/cn={name}' for name in ('all', 'few', 'ring'))
USERS = ['ann', 'bob', 'cy', 'di', 'ed', 'Flo Ray']
ANN, BOB, CY, NEW = map(HERE.mailbox, ('ann', 'bob', 'cy', 'new'))
FOR_USERS = f'{HERE.server}/cn=Users'
IF_FULL = {'deputy-when': ['full']}
FILES = {'certificate': '/none/mta.pem', 'trust-anchors': '/none/ca.pem'}


def site_file():
    hub = {'address-spaces': ['C=GB', 'P=LONDON; A= ; C=GB', BRANCH, 'DDA:RFC-822=*', 'X121=23*']}
    paris = {'tls': 'required', 'authentication': 'strong', 'accept-from': ['ann'], 'originators': [THEIRS]}
    made = site(HERE, [(PARIS, paris), (HUB, hub)], USERS, {'archive': True}, {'tls': 'optional', **FILES})
    made['objects'][ALL] = {'addresses': [HERE.user('all')], 'members': USERS}
    made['objects'][FEW] = {'addresses': [HERE.user('few')], 'members': ['ann', f'S=cy; {OURS}']}
    made['objects'][BOB].update({'deputy': 'ann', 'away-from': '2090-01-01', 'away-until': '2090-01-31'})
    made['objects'][HERE.mailbox('gone')] = {'addresses': [HERE.user('gone')], 'enabled': False}
    return made


@pytest.fixture(scope='module', name='unchanged')
def unchanged_fixture(tmp_path_factory):
    """One MTA for all tests that leave the configuration as it is."""
    mta = Mta(HERE, tmp_path_factory.mktemp('harms') / 'london', site_file()).start()
    yield mta
    mta.stop()


@pytest.fixture(name='mta')
def mta_fixture(world):
    place = Place('london')
    made = site_file()
    made['objects'][HERE.stack].update({'local-addresses': [place.address], 'port': place.port})
    return trust(world.mta(place, made)).start()


def rejecting(condition):
    return {f'{HERE.base}/cn=Configuration/cn=Rules/cn=r': {'condition': condition, 'action': 'reject'}}


def at(*addresses):
    return {'addresses': list(addresses)}


def impact_of(mta, objects):
    """Of a dry run that patches objects. None removes one."""
    present = site_file()['objects']
    whole = {dn: patch and {**present.get(dn, {}), **patch} for dn, patch in objects.items()}
    answer = Api(mta).exchange('POST', '/v1/apply', {'objects': whole}, {}, {'dry_run': 1})
    assert answer.status == 200 and answer.body['changes'], answer.body
    warnings = answer.body.get('harms', [])
    assert [warning['text'] for warning in warnings] == answer.body['warnings'][:len(warnings)]
    return warnings


BREAKING = [
    ('folders-shared', {ANN: {'access': 'p3', 'drop-folders': True}}, 'never reaches'),
    ('receipts-doubled', {ANN: {'access': 'p7', 'receipts': 'on-reading'}}, 'may receive two'),
    ('security-lowered', {FOR_USERS: {'serves': 'users', 'tls': 'off'}}, 'passwords and mail may be sent'),
    ('addresses-claimed', {NEW: at(f'S=Ola; {THEIRS}')}, f'{THEIRS}: was to paris, now bounced.*contact'),
    ('addresses-claimed', {NEW: at(f'S=Ola; {BRANCH}')}, 'to hub'),
    ('addresses-claimed', {NEW: at('S=Ola; P=OTHER; A= ; C=GB')}, 'to hub'),
    ('foreign-domain', {NEW: at('S=Ola; O=Test; P=LODNON; A= ; C=GB')}, 'did you mean P=LONDON; A= ; C=GB'),
    ('foreign-domain', {NEW: at('S=Ola; P=LONDON; A= ; C=UK')}, 'did you mean'),
    ('foreign-domain', {NEW: at('S=Ola; P=WERK; A= ; C=DE')}, 'P=WERK; A= ; C=DE, but our domain is'),
    ('route-lost security-lowered', {TO_PARIS: None}, 'C=FR; A= ; P=PARIS: was to paris, now bounced'),
    ('route-lost', {TO_HUB: {'address-spaces': ['C=GB', 'X121=23*']}}, r'DDA:RFC-822=\*'),
    ('security-lowered identity-changed', {TO_PARIS: {'tls': 'off'}}, 'will be sent unencrypted'),
    ('security-lowered', {TO_PARIS: {'tls': 'outgoing'}}, 'no longer required'),
    ('security-lowered identity-changed', {TO_PARIS: {'authentication': None}}, 'strong to simple'),
    ('wrong-direction', {TO_PARIS: {'reject-from': [THEIRS]}}, 'will still be accepted'),
    ('wrong-direction', {TO_PARIS: {'accept-from': ['ann', PARIS.space]}}, 'set originators'),
    ('wrong-direction', {TO_HUB: {'reject-from': [BRANCH]}}, 'applies to outbound mail'),
    ('wrong-direction', {TO_PARIS: {'address-spaces': [PARIS.space, {'space': BRANCH, 'cost': 50}],
                                    'reject-from': [BRANCH]}}, 'is a remote address'),
    ('security-lowered', {TO_PARIS: {'drop-labels-up-to': 'restricted'}}, 'without its security label'),
    ('security-lowered', {TO_PARIS: {'originators': []}}, 'from any sender address'),
    ('security-lowered', {TO_PARIS: {'accept-from': []}}, 'allows any sender'),
    ('security-lowered', {TO_HUB: {'remote-mta-password': None}}, 'connect without a password'),
    ('security-lowered', {TO_HUB: {'identify-by': ['mta-name']}}, 'is less strict'),
    ('identity-changed', {HERE.server: {'mta-name': 'EX2'}}, 'its mta-name.*of 2 connectors'),
    ('identity-changed', {HERE.server: {'mta-password': 'new'}}, 'its mta-password.*of 1 connector$'),
    ('identity-changed', {HERE.stack: {'port': 1102, 't-selector': 'EX2'}}, 'its port, t-selector'),
    ('identity-changed', {HERE.base: {'gdi': 'P=LONDONN; A= ; C=GB'}}, 'site london: .* its gdi'),
    ('identity-changed', {TO_HUB: {'local-mta-password': 'new'}}, 'of 1 connector$'),
    ('identity-changed', {TO_HUB: {'remote-gdi': HERE.space},
                          **{HERE.mailbox(f'n{n}'): at(f'S=n{n}; O=New; {HERE.space}') for n in range(9)}},
     'partners in our domain'),
    ('implausible-value', {HERE.server: {'message-timeout-normal': '1M'}}, 'will be 1 min'),
    ('implausible-value', {NEW: {**at(HERE.user('new')), 'message-size-limit': 10}}, 'will be 10 KiB'),
    ('calls-itself', {TO_HUB: {'remote-mta-name': 'LONDON'}}, 'name of this MTA'),
    ('mailbox-cut', {ANN: {'retention': 30}}, 'older than 30 days'),
    ('quota-lowered', {HERE.server: {'default-size-quota': 2}}, 'will be limited to 2 MiB'),
    ('archive-cut', {HERE.server: {'archive-retention': 3}}, 'from 30 to 3 days'),
    ('records-cut', {HERE.server: {'tracking-retention': 3}}, 'older tracking records will be'),
    ('mail-stopped', {TO_HUB: {'reject-from': ['*']}}, 'matches every sender'),
    ('records-cut', {HERE.server: {'event-retention': 3}}, 'older events will be'),
    ('security-lowered', {TO_PARIS: None, TO_PARIS + ' 2': connector(HERE, PARIS)}, 'without TLS'),
    ('mail-stopped', {ANN: at(f'S=Smith; {OURS}')}, 'no longer belongs to a recipient'),
    ('mail-stopped', {ALL: {'members': []}}, 'mail for all will'),
    ('members-lost', {ALL: {'members': ['ann']}}, 'will lose 5 of its 6'),
    ('members-lost', {FEW: {'members': ['bob']}}, 'will lose 2 of its 2'),
    ('mail-stopped', {FEW: {'members': ['ring']}, RING: {**at(HERE.user('ring')), 'members': ['few']}},
     'mail for few will'),
    ('leads-nowhere', {ANN: {'deputy': 'ring', **IF_FULL},
                       RING: {**at(HERE.user('ring')), 'members': ['ring']}},
     'that list has no recipients'),
    ('route-lost', {TO_HUB: {'address-spaces': ['C=GB', 'DDA:RFC-822=*']}}, r'X121=23\*'),
    ('wildcard', {NEW: at(f'S=*; {OURS}')}, 'not a wildcard.*add rule Catch-all'),
    ('partners-blocked', {ALL: {'members': [*USERS, f'S=Dupont; {THEIRS}']}}, 'accept-from.*to paris'),
    ('mail-stopped', rejecting('to:*'), 'will bounce.*other recipients'),
    ('rule-condition', rejecting('size:5M'), 'exactly this size'),
    ('rule-condition', rejecting('from:a@example.org from:b@example.org'), 'must both match'),
    ('look-alike', {NEW: at(f'S=O\u2019Neil; {OURS}')}, r"U\+2019.*did you mean 'S=O'Neil;"),
    ('look-alike', {NEW: at(f'S=Meyer\u2013Lange; {OURS}')}, "did you mean 'S=Meyer-Lange;"),
    ('look-alike', {NEW: at(f'S=Zett\u200b; {OURS}')}, "zero-width space.*did you mean 'S=Zett;"),
    ('look-alike', {HERE.mailbox('j\u043ee'): at(f'S=joe; {OURS}')}, "name contains a Cyrillic.*'joe'"),
    ('look-alike', {ANN: {'deputy': f'S=D\u2019Arc; {BRANCH}'}}, "deputy: .*D'Arc"),
    ('leads-nowhere', {ALL: {'members': [*USERS, f'S=anne; {OURS}']}}, 'member S=anne.*no local mailbox'),
    ('leads-nowhere', {ANN: {'deputy': 'S=x; P=WERK; A= ; C=DE', **IF_FULL}},
     'deputy S=x.*no connector'),
    ('leads-nowhere', {ANN: {'deputy': 'gone', **IF_FULL}}, 'disabled'),
    ('mail-stopped', {ANN: {'deputy': 'gone'}}, 'passed on to gone: the mailbox is disabled'),
    ('mail-stopped leads-nowhere', {CY: at(f'S=Cyril; {OURS}')}, 'mail for S=cy'),
    ('leads-nowhere', {f'{HERE.base}/cn=Contacts/cn=x': {'target': 'S=x; P=WERK; A= ; C=DE'}}, 'target'),
    ('mail-stopped', {ANN: {'deputy': 'bob'}}, 'planned absence, mail for ann.*loop'),
    ('mail-stopped mail-stopped', {ANN: {'deputy': 'cy'}, CY: {'deputy': f'S=bob; {OURS}'}}, 'loop'),
    ('mail-stopped', {ANN: {'deputy': 'x'}, f'{HERE.base}/cn=Contacts/cn=x': {'target': f'S=ann; {OURS}'}},
     'loop'),
    ('mail-stopped', {NEW: {**at(HERE.user('new')), 'deputy': 'x'},
                      f'{HERE.base}/cn=Contacts/cn=x': {'target': HERE.user('new')}}, 'loop'),
]

ORDINARY = [
    rejecting('to:* size>1M size<5M from:S=a from:C=GB'),
    {TO_HUB: {'accept-from': ['ann', 'C=GB', OURS, 'O=Other; P=LONDON; A= ; C=GB', '*'],
              'reject-from': [THEIRS]}},
    {HERE.server: {'mta-password': 'new'}, TO_HUB: {'local-mta-password': HERE.password}},
    {HERE.server: {'message-size-limit': '10M', 'access-password': 'new', 'gdi': HERE.space}},
    {ANN: {'access': 'submit', 'receipts': 'on-reading'}},
    {FOR_USERS: {'serves': 'users', 'local-addresses': ['127.0.0.1', '::1']}},
    {NEW: at(f'S=new; {OURS}')},
    {NEW: at('S=new; OU1=Sales; O=Other; P=london; A= ; C=GB')},  # inside the wide spaces of the hub
    {NEW: at(f'S=M\u00fcller; {OURS}', f'S=\u0418\u0432\u0430\u043d\u043e\u0432; {OURS}')},
    {NEW: at(f'S=O\u2019Neil; {OURS}', f"S=O'Neil; {OURS}")},
    {NEW: at(f'S=Ola; {THEIRS}'), HERE.server: {'share-address-space': True}},
    {f'{HERE.base}/cn=Contacts/cn=ola': {'target': f'S=Ola; {THEIRS}'}},
    {ANN: at(f'S=Smith; {OURS}', HERE.user('ann'))},
    {HERE.mailbox('gone'): None},
    {ALL: {'members': USERS[2:]}},
    {ALL: {'members': [f'S={user}; {OURS}' for user in USERS]}},
    {ALL: {'members': [*USERS, f'S=Dupont; {BRANCH}', 'few']}},
    {FEW: {'members': ['ann']}},
    {ALL: {'members': [*USERS, 'few']}, FEW: {'members': ['ann', 'cy', 'all']}},
    {ANN: {'deputy': 'bob', 'away-from': '2090-02-01'}},
    {ANN: {'deputy': 'bob', 'deputy-when': ['full']}},
    {ANN: {'deputy': 'bob', 'deliver-to-both': True}},
    {TO_PARIS: None, TO_PARIS + ' 2': connector(HERE, PARIS, tls='required')},
    {TO_PARIS: {'address-spaces': ['C=FR']}},
    {TO_PARIS: {'remote-mta-password': None}},
    {TO_HUB: {'address-spaces': ['*'], 'reject-from': ['ann'], 'tls': 'outgoing',
              'remote-mta-password': 'another'}},
    {NEW: {'addresses': [HERE.user('new')], 'retention': 30}},
    {HERE.server: {'archive-retention': 90, 'mta-name': 'LONDON'}},
]


def test_each_warning_is_told_once(unchanged):
    for kind, objects, words in BREAKING:
        warnings = impact_of(unchanged, objects)
        assert [warning['kind'] for warning in warnings] == kind.split(), objects
        assert re.search(words, warnings[0]['text']), warnings


def test_ordinary_changes_are_silent(unchanged):
    for objects in ORDINARY:
        assert impact_of(unchanged, objects) == [], objects


def test_a_backup_route_without_tls_for_a_partner_with_tls(world):
    made = site(HERE, [(PARIS, {'tls': 'required'}), HUB], stack={'tls': 'optional', **FILES})
    mta = world.mta(here := Place('london'), made)
    made['objects'][HERE.stack].update({'local-addresses': [here.address], 'port': here.port})

    def lowered(*words):
        harms = mta.ctl(*words).get('harms', [])
        return [harm['text'] for harm in harms if harm['kind'] == 'security-lowered']

    mta.start()
    backup = 'set', 'to hub', f'address-spaces+={{space: "{PARIS.space}", cost: 50}}'
    assert lowered(*backup, 'tls=outgoing', '--dry-run') == []
    assert lowered('set', 'to hub', 'address-spaces+=*') == []
    [warning] = lowered(*backup)
    assert 'to paris, but may be sent without TLS on the connector to hub' in warning
    for unrelated in (('to hub', 'message-size-limit=9000'), ('to paris', 'enabled=false'),
                      ('to paris', 'enabled=')):
        assert lowered('set', *unrelated) == []
    assert lowered('rename', 'to hub', 'Hub') == []
    mta.ctl('set', 'to paris', 'tls=off')
    assert lowered('set', 'to paris', 'tls=outgoing') == []
    assert len(lowered('set', 'to paris', 'tls=required')) == 1


def test_many_of_a_kind_are_folded(unchanged):
    objects = {HERE.mailbox(f'n{n:03}'): at(f'S=O\u2019{n}; {OURS}') for n in range(200)}
    warnings = Api(unchanged).post('/v1/apply', {'objects': objects}, dry_run=1)['harms']
    assert [warning['count'] for warning in warnings] == [1, 1, 1, 197]
    assert warnings[3]['object'] == HERE.mailbox('n003') and warnings[3]['text'].startswith('197 more')
    assert [cause for warning in warnings for cause in warning['causes']] == list(objects)


def test_the_examples_are_silent(world):
    """Each takes the place of a bare site, and one with a gateway goes on top of its site."""
    root = pathlib.Path(__file__).parents[3] / 'examples'
    mta = world.single(users=())
    gateways = {root / 'demo/london.yaml': root / 'demo/internet.yaml'}
    sites = [path for path in root.rglob('*.yaml')
             if '\nobjects:' in path.read_text() and path not in gateways.values()]
    assert len(sites) >= 6
    for path in sites:
        text = path.read_text()
        if path in gateways:
            text += gateways[path].read_text().partition('\nobjects:')[2]
        answer = Api(mta).post('/v1/apply', text.replace('@PORT@', '102').encode(), dry_run=1, replace=1)
        assert 'harms' not in answer, path


@pytest.mark.parametrize('condition', ['if_no_impact', 'if_harmless', 'if_no_warning'])
def test_a_change_with_an_impact_is_withheld_on_request(unchanged, condition):
    answer = Api(unchanged).post('/v1/apply', {'objects': {NEW: at(f'S=Ola; {THEIRS}')}}, **{condition: 1})
    assert answer['withheld'] and unchanged.run('show', NEW)[0] == 1


def test_a_claim_is_applied_for_a_script_named_as_the_reason_and_not_repeated(mta):
    def apply(objects):
        return mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())

    assert apply({NEW: at(f'S=Ola; {THEIRS}')})['harms'][0]['object'] == NEW
    why = Api(mta).get('/v1/route', address=f'S=x; {THEIRS}')['no-route']
    assert 'mailbox new has an address in it' in why
    mta.send('ann', [f'S=x; {THEIRS}'])
    mta.wait_event(142)
    assert 'mailbox new has an address in it' in str(mta.events(142))
    assert 'harms' not in apply({HERE.mailbox('second'): at(f'S=Per; {THEIRS}')})

    # The same impact arises in the opposite order, and when the space is no longer shared.
    assert mta.ctl('delete', 'to paris')['harms'][0]['kind'] == 'route-lost'
    assert 'the mailbox ' in apply({TO_PARIS: connector(HERE, PARIS)})['harms'][0]['text']
    assert 'harms' not in mta.ctl('set', HERE.server, 'share-address-space=true')
    of_hub, of_paris = sorted(mta.ctl('set', HERE.server, 'share-address-space=')['harms'],
                              key=lambda warning: 'to paris' in warning['text'])
    assert f'{OURS}: was to hub' in of_hub['text'] and f'{THEIRS}: was to paris' in of_paris['text']
    assert of_paris['kind'] == 'addresses-claimed' and of_paris['causes'] == [HERE.server]


def test_what_user_agents_and_correspondents_rely_on(mta, tmp_path):
    def told(*command):
        return ' '.join(warning['text'] for warning in mta.ctl(*command, '--dry-run').get('harms', []))

    gateway = f'{HERE.base}/cn=Configuration/cn=Gateways/cn=Internet'
    Api(mta).call('PUT', f'/v1/objects{gateway}', {'domain': 'x.example', 'or-address': f'O=G; {HERE.space}'})
    assert 'use its domain to address mail' in told('set', gateway, 'domain=y.example')
    mta.ctl('user', 'listen', 'port=0')
    mta.ctl('set', ANN, 'access=p3', 'message-size-limit=10')
    for dn, name, value in ((FOR_USERS, 't-selector', 'MS'), (FOR_USERS, 'port', 3002), (ANN, 'access', 'p7'),
                            (HERE.server, 'access-password', 'new'), (ANN, 'addresses', f'S=Smith; {OURS}')):
        assert f'user agents rely on its {name}' in told('set', dn, f'{name}={value}')
    assert 'no longer be able to connect' in told('delete', FOR_USERS)
    assert not told('set', ANN, 'access=both', f'addresses+=S=Smith; {OURS}')
    mta.ctl('set', CY, 'drop-folders=true')
    assert 'drop folder partners' in told('set', CY, f'addresses=S=Orders; {OURS}')
    assert 'drop folder partners' in told('rename', 'cy', 'Orders', '--new-address')
    assert not told('set', CY, f'addresses+=S=Orders; {OURS}')

    mta.ctl('set', gateway, f'connector={TO_HUB}')
    assert re.search('of 1 connector .* node configuration file of 1 gateway',
                     told('set', HERE.stack, 'port=1102'))
    assert re.fullmatch('[^;]*; update the node configuration file.*',
                        told('set', TO_HUB, 'local-mta-name=EX2'))
    assert 'gateway' not in told('set', HERE.stack, 'public-hosts=a.example', 'local-addresses+=127.0.0.1')

    there = 'local-addresses=192.0.2.10', 'freebind=true', 'port=0'
    mta.ctl('set', HERE.stack, *there, 'public-hosts=a.example')
    mta.ctl('set', FOR_USERS, *there, 'tls=off')
    warning = told('set', HERE.stack, 'public-hosts=b.example')
    assert 'users are instructed to connect to will also change' in warning
    assert 'users' not in told('set', HERE.stack, 'public-hosts+=b.example')
    made = Certificate(tmp_path, 'x', 'subjectAltName=DNS:mta.a.example,DNS:B.example')
    listen = 'user', 'listen', '--name', 'TLS', '--certificate', made.path, '--private-key', made.key
    assert 'connect to a.example, but the certificate is for mta.a.example' in told(*listen)
    assert not told(*listen, 'public-hosts=b.example')


def test_a_rename_repeats_no_warning(mta):
    assert mta.ctl('member', 'add', 'few', 'gone')['harms'][0]['kind'] == 'leads-nowhere'
    assert 'harms' not in mta.ctl('rename', 'gone', 'left')
    assert 'harms' not in mta.ctl('rename', 'few', 'some')
    assert [warning['kind'] for warning in mta.ctl('rename', 'some', 's\u043eme')['harms']] == ['look-alike']


def test_many_members_are_added_by_their_display_names(mta):
    people = {f'p{n}': f'Person {n}' for n in range(30)}
    Api(mta).post('/v1/apply', {'objects': {HERE.mailbox(name): {**at(HERE.user(name)), 'display-name': shown}
                                            for name, shown in people.items()}})
    mta.ctl('member', 'add', 'all', *people.values())
    assert members(mta) == [*USERS, *people]


def test_a_file_that_undoes_later_changes(mta):
    def undone(objects, **more):
        warnings = Api(mta).post('/v1/apply', {'objects': objects}, dry_run=1, **more).get('harms', [])
        return {w['object']: w['text'] for w in warnings if w['kind'] == 'later-change-undone'}

    file = mta.ctl('export')['objects']
    mta.ctl('set', ANN, 'quota=5')
    Api(mta, 'name=ada; role=administrator').call('PATCH', f'/v1/objects{ANN}', {'quota': 7})
    mta.ctl('member', 'add', 'few', 'di')
    mta.ctl('delete', 'gone')
    Api(mta).call('PUT', f'/v1/objects{NEW}', at(f'S=new; {OURS}'))
    Api(mta).post('/v1/apply', {'objects': {CY: {**file[CY], 'quota': 9}}})

    file[FEW]['members'].append('ed')
    told = undone(file)
    assert set(told) == {ANN, FEW, HERE.mailbox('gone')}  # The quota of cy was set by a file.
    assert re.search(r'change to quota that .+ made in revision 2 on \d{4}-\d\d-\d\d \d\d:\d\d', told[ANN])
    assert 'recreates this object' in told[HERE.mailbox('gone')]
    assert 'that ada made in revision 3' in undone({ANN: {**file[ANN], 'quota': 5}})[ANN]
    assert undone({ANN: {**file[ANN], 'quota': 100}, NEW: None}) == {}
    assert undone({FEW: {**file[FEW], 'members': [*file[FEW]['members'], 'di']}}) == {}
    assert 'removes this object' in undone(file, replace=1)[NEW]

    mta.ctl('set', 'di', f'addresses+=S=Diana; {OURS}')
    mta.ctl('set', TO_HUB, 'remote-hosts=192.0.2.1')
    fresh = mta.ctl('export')['objects']
    fresh[NEW]['addresses'] = [f'S=newer; {OURS}']
    fresh[HERE.mailbox('di')]['addresses'][1] = f'S=Diane; {OURS}'
    fresh[TO_HUB]['remote-hosts'] = ['192.0.2.2']
    assert undone(fresh) == {}


class Terminal:
    """x400ctl as a person runs it."""

    def __init__(self, mta, *arguments, stdout=None):
        self.master, slave = pty.openpty()
        self.process = subprocess.Popen([X400CTL, '--socket', mta.socket, *arguments],
                                        stdin=slave, stdout=stdout or slave, stderr=slave,
                                        env={**os.environ, 'NO_COLOR': '1'})
        os.close(slave)

    def read(self, typed=None):
        """What it prints until it asks or ends."""
        if typed is not None:
            os.write(self.master, f'{typed}\n'.encode())
        seen = b''
        while not seen.endswith(b'[y/N] '):
            assert select.select([self.master], [], [], HANGS)[0], seen
            try:
                seen += os.read(self.master, 4096)
            except OSError:  # the other side is closed
                os.close(self.master)
                self.process.wait(HANGS)
                break
        return seen.decode()


def members(mta):
    return mta.ctl('show', ALL).get('members', [])


def test_a_terminal_asks_and_applies_what_was_confirmed(mta):
    harmless = Terminal(mta, 'set', 'all', 'members+=few')
    assert '+ few' in harmless.read() and harmless.process.returncode == 0

    declined = Terminal(mta, 'set', 'all', 'members=ann')
    assert 'will lose 6 of its 7' in declined.read()
    assert 'nothing was changed' in declined.read('') and declined.process.returncode == 1
    assert len(members(mta)) == 7

    overtaken = Terminal(mta, 'set', 'all', 'members=ann')
    overtaken.read()
    mta.ctl('member', 'add', 'all', f'S=Dupont; {THEIRS}')
    assert re.search('(?s)in the meantime.*will lose 7 of its 8', overtaken.read('y'))
    assert len(members(mta)) == 8
    assert 'Applied as revision 4' in overtaken.read('yes') and members(mta) == ['ann']

    unasked = Terminal(mta, 'member', 'remove', 'all', 'ann', '--yes')
    assert 'Warning     list all' in unasked.read() and unasked.process.returncode == 0
    assert members(mta) == []


def test_values_are_added_and_removed_by_what_they_mean(mta):
    gateway = {'domain': 'x400.example.com', 'or-address': 'O=Gate; P=LONDON; A= ; C=GB'}
    Api(mta).call('PUT', f'/v1/objects{HERE.base}/cn=Configuration/cn=Gateways/cn=Internet', gateway)
    assert mta.ctl('member', 'add', 'all', 'ANN', 'flo-ray', f'S=BOB; {OURS}', CY)['changes'] == []
    mta.ctl('member', 'add', 'all', 'carol@example.org', 'carol@example.org', f'S=Dupont; {THEIRS}')
    assert len(members(mta)) == 8
    mta.ctl('member', 'remove', 'all', 'Carol <carol@example.org>', PARIS.user('dupont'), HERE.user('ed'))
    mta.ctl('set', 'all', 'members-=ann', 'members-=bob', 'members+=few', 'note=both at once')
    assert members(mta) == ['cy', 'di', 'Flo Ray', 'few']

    for arguments, why in ((('member', 'add', 'all', 'ed', 'anne'), "'anne'; did you mean ann?"),
                           (('member', 'remove', 'all', 'cy', 'ann'), "cannot remove 'ann': not in the list"),
                           (('member', 'add', 'all', 'S=x; Z=1'), 'not an O/R address'),
                           (('set', 'all', 'member+=ann'), 'did you mean members?'),
                           (('set', 'all', 'note+=x'), 'single-valued'),
                           (('set', 'all', 'members+='), 'requires a value')):
        with pytest.raises(CtlError, match=re.escape(why)):
            mta.ctl(*arguments)
    assert members(mta) == ['cy', 'di', 'Flo Ray', 'few']

    mta.ctl('set', TO_HUB, 'address-spaces-=c=gb;p=london;a= ', 'address-spaces+={space: C=GB, cost: 9}',
            'identify-by+=called-tsel')
    hub = mta.ctl('show', TO_HUB)
    assert [space['cost'] for space in hub['address-spaces']] == [9, 1, 1, 1]
    assert hub['identify-by'] == ['address', 'mta-name', 'password', 'called-tsel']

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda n: mta.ctl('member', 'add', 'all', f'S=n{n}; {THEIRS}'), range(8)))
    assert len(members(mta)) == 12


def test_looking_at_a_message_marks_nothing_and_sends_nothing(mta, tmp_path):
    mta.ctl('set', 'di', 'receipts=on-reading', 'non-receipts=true')
    mta.send('ed', [HERE.user('di')], 'test', 'hello', '--receipt')
    mta.wait_messages('di', 1)
    entry = mta.entries('di')[0]['entry']
    path = f'/v1/mailboxes{HERE.mailbox("di")}'
    for target in path, f'{path}/{entry}', f'{path}/{entry}/content', '/v1/archive':
        Api(mta).get(target)
    for command in (['mailbox', 'read', 'di', 'last', '--peek'],
                    ['mailbox', 'export', 'di', 'last', '--output', tmp_path / 'whole'],
                    ['mailbox', 'export', 'di', 'last', '--part', '1'],
                    ['archive', 'export', '--directory', tmp_path / 'inquiry'],
                    ['mailbox', 'reply', 'di', 'last', '--text', 'yes'],
                    ['send', '--from', 'di', '--to', 'cy', '--forward-entry', 'di:last']):
        assert mta.run(*command)[0] == 0, command
    assert re.search('(?s)hello.*Still unread', Terminal(mta, 'mailbox', 'read', 'di', 'last').read())
    assert 'Still unread' in mta.run('--brief', 'mailbox', 'read', 'di', 'last')[1]
    seen = Api(mta).get(f'{path}/{entry}')
    assert not seen['read'] and 'sent-ms' not in seen['receipt']

    piped = Terminal(mta, 'mailbox', 'read', 'di', 'last', stdout=subprocess.DEVNULL)
    assert 'marked as read, which sends a receipt' in piped.read()
    mta.wait_messages('ed', 2)  # the reply and the receipt
    assert '(a receipt)' in mta.run('--brief', 'mailbox', 'list', 'ed')[1]
    mta.run('--brief', 'mailbox', 'read', 'ed', 'first', '--mark')
    mta.ctl('mailbox', 'read', 'ed', 'last')
    assert [entry['read'] for entry in mta.entries('ed')] == [True, True]


def test_an_unknown_name_in_our_own_domain_blames_nobody(unchanged):
    why = Api(unchanged).get('/v1/route', address=f'S=anne; {OURS}')['no-route']
    assert why == 'no local recipient has this address; check the spelling'


def test_rejected_changes_are_counted_apart(mta):
    assert mta.run('set', 'ann', 'deputy=nobody')[0] == 5
    wait_for(lambda: mta.ctl('status')['unacknowledged'].get('rejected-changes') == 1, 'it is counted')
