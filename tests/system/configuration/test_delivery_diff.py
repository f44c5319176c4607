# SPDX-License-Identifier: Apache-2.0
"""The warnings about existing addresses that lose their mail, and about values that match nothing."""
import json
import re

import pytest
from commands.terminal import PROMPT, at_terminal
from configuration.rule_site import OUTSIDE, site_file
from harness.api import Api
from harness.gateway import DOMAIN, gateway_dn
from harness.mta import Mta
from harness.site import Place, connector

PARIS = Place('bistro', country='FR')
OURS = 'O=Test; P=LONDON; A= ; C=GB'
OLD = 'old.example.com'
CATCH_ALL = 'add', 'rule', 'new', f'to:*@{DOMAIN}', '--redirect', 'di'


def start(mta):
    api, here = Api(mta.start()), mta.place
    mappings = f'{gateway_dn(here)}/cn=Mappings'
    api.post('/v1/apply', {'objects': {
        f'{mappings}/cn=Main': {'domain': DOMAIN, 'or-prefix': OURS},
        f'{mappings}/cn=Old': {'domain': OLD, 'or-prefix': OURS, 'direction': 'to-x400'},
        f'{mappings}/cn=Bistro': {'domain': 'bistro.example', 'or-prefix': PARIS.space}}})
    mta.ctl('add', 'alias', f'info@{DOMAIN}', 'ann')
    mta.ctl('add', 'list', 'team', '--member', 'ann', '--member', OUTSIDE)
    mta.ctl('add', 'list', 'Blocked', '--member', PARIS.user('trudy'), 'enabled=false')
    mta.ctl('add', 'mailbox', 'eve', 'accept-from=di')
    mta.ctl('set', 'cy', 'deputy=bob')
    return mta


@pytest.fixture(scope='module')
def unchanged(tmp_path_factory):
    here = Place('london')
    mta = Mta(here, tmp_path_factory.mktemp('diff') / 'london', site_file(here, PARIS, Place('gate')))
    yield start(mta)
    mta.stop()


@pytest.fixture
def mta(world):
    here = Place('london')
    return start(world.mta(here, site_file(here, PARIS, Place('gate'))))


def dry_run(mta, words):
    options_end = words.index('--') if '--' in words else len(words)
    return mta.ctl(*words[:options_end], '--dry-run', *words[options_end:])


def is_silent(answer):
    return answer['warnings'] == [] and 'harms' not in answer


def rule(condition, *action):
    return 'add', 'rule', 'new', *action, '--', condition


@pytest.mark.parametrize('words, kind, text', [
    (('set', 'Main', 'domain=new.example.com'), 'mail-stopped',
     f'^mapping Main: mail for ann@{DOMAIN} will be refused.*other recipients.*direction=to-x400$'),
    (('set', 'Main', 'direction=to-internet'), 'mail-stopped', 'will be refused'),
    (('set', 'Main', 'or-prefix=O=Other; P=LONDON; A= ; C=GB'), 'mail-stopped', 'will bounce'),
    (('set', 'Old', f'or-prefix={PARIS.space}'), 'mail-diverted', f'ann@{OLD} will go to the remote address'),
    (('delete', 'Old'), 'mail-stopped', f'ann@{OLD} will be refused'),
    (('delete', 'Bistro'), 'mail-stopped', 'addresses such as someone@bistro.example will be refused'),
    (('delete', f'info@{DOMAIN}'), 'mail-stopped', f'info@{DOMAIN} will bounce'),
    (('add', 'alias', f'bob@{DOMAIN}', 'di'), 'mail-diverted', f'bob@{DOMAIN} will go to the mailbox di'),
    (('set', 'Internet', f'relay-from={PARIS.space}'), 'mail-stopped',
     f'^gateway Internet: mail from ann to team will bounce when it is passed on to {OUTSIDE}'),
    (('set', 'di', f'addresses=S=Diana; {OURS}'), 'mail-stopped', 'S=di;.*no longer belongs to a recipient$'),
    (('set', 'bob', 'enabled=false'), 'mail-stopped', '^mailbox bob: mail for bob will bounce'),
    (('set', 'team', 'enabled=false'), 'mail-stopped', 'team will bounce'),
    (('set', 'bob', 'reject-from=ann'), 'mail-stopped',
     'from ann to cy will bounce when it is passed on to bob'),
    (('set', 'di', 'reject-from=*'), 'mail-stopped', 'reject-from matches every sender'),
    (('set', 'di', 'accept-from=ann'), 'mail-stopped', 'every sender that the new accept-from does not name'),
    (('set', 'eve', 'accept-from=cy'), 'mail-stopped', 'the new accept-from'),
    (('set', 'team', 'accept-from=di'), 'mail-stopped', 'the new accept-from'),
    (('set', 'Paris', 'accept-from=di'), 'mail-stopped', 'the new accept-from'),
    (('set', 'Internet', 'allow-from=example.org'), 'mail-stopped', 'the new allow-from'),
    (('set', 'team', 'members='), 'mail-stopped', 'mail for team will'),
    (('set', 'bob', 'deputy=cy'), 'mail-stopped', 'mail for bob will bounce.*loop'),
    (('set', 'bob', 'deputy=cy', 'away-from=2090-01-01'), 'mail-stopped',
     'planned absence, mail for bob.*loop'),
    (('set', 'di', 'deputy=eve', 'away-from=2090-01-01'), 'mail-stopped',
     'absence.*accept-from.*mailbox eve'),
    (rule('-from:ann', '--reject'), 'mail-stopped', 'will bounce'),
    (('delete', 'eve'), 'mail-stopped', 'S=eve;.*will bounce'),
    (CATCH_ALL, 'mail-diverted', 'mail for ann will be redirected to di.*recipient:unknown$'),
    (rule(f'connector:"to gate" to:*@{DOMAIN}', '--redirect', 'di'), 'mail-diverted',
     'mail for ann that arrives on the connector to gate will be redirected'),
    (rule('to:S=b*', '--reject'), 'mail-stopped', 'mail for bob will bounce.*1 other recipient is'),
    (rule('to:bob', '--reject'), 'mail-stopped', 'mail for cy will bounce when it is passed on to bob'),
    (rule('recipient:remote', '--redirect', 'di'), 'mail-diverted',
     f'to team will be redirected to di instead of reaching {OUTSIDE}$'),
    (rule('from:*@*.*', '--redirect', 'di'), 'mail-diverted', 'will be redirected to di.*affected$'),
    (rule(f'from:*@{DOMAIN}', '--redirect', 'di'), 'mail-diverted', 'mail for ann from a local sender will'),
    (rule('from:C=*', '--hold'), 'mail-stopped', 'will be held'),
    (('set', 'Paris', f'originators=O=Sales; {PARIS.space}'), 'mail-stopped',
     'from senders such as S=Doe.* on the connector Paris will bounce'),
    (rule('recipient:local', '--hold'), 'mail-stopped', 'will be held'),
    (('set', 'Paris', 'enabled=false'), 'mail-stopped', '^connector Paris: mail for .* will stay queued'),
    (('set', 'Paris', 'schedule=never'), 'mail-stopped', 'will stay queued'),
    (('set', 'Paris', 'originators=["*"]'), 'security-lowered', "in your users' names"),
    (('set', 'Paris', 'originators=["C=FR", "C=GB"]'), 'security-lowered', "in your users' names"),
    (rule('to:*', '--copy', PARIS.user('luc')), 'security-lowered', 'S=luc.* over the connector Paris'),
    (rule('recipient:local', '--copy', PARIS.user('luc')), 'security-lowered', 'names no sender'),
    (('member', 'add', 'Blocked', '*@bad.example'), 'wildcard', r'\*.*bad.example.*not as a pattern'),
    (('member', 'add', 'Blocked', f'S=*; {PARIS.space}'), 'wildcard', 'not as a pattern'),
    (('member', 'add', 'Blocked', PARIS.space), 'wildcard', 'not as a pattern'),
    (rule('from:a@one.example;b@one.example', '--reject'), 'rule-condition', 'with commas'),
    (rule('from:*@münchen.example,a@one.example', '--reject'), 'rule-condition', 'xn--')])
def test_a_loss_has_one_warning(unchanged, words, kind, text):
    answer = dry_run(unchanged, words)
    [harm] = (one for one in answer['harms'] if one['kind'] != 'domain-changed')
    assert harm['kind'] == kind and re.search(text, harm['text'])


def kinds(answer):
    return [harm['kind'] for harm in answer.get('harms', [])]


@pytest.mark.parametrize('words, expected', [
    (rule(f'to:*@{DOMAIN}', '--redirect', 'me@elsewhere.example'), 'mail-diverted partners-blocked'),
    (rule('size>100', '--redirect', 'di'), 'mail-diverted rule-condition'),
    (('set', 'di', f'addresses=S=Diana; {OURS}', 'deputy=Blocked'), 'mail-stopped leads-nowhere'),
    (('set', 'Internet', 'allow-from=*@good.example'), 'mail-stopped wildcard')])
def test_one_fault_does_not_hide_another(unchanged, words, expected):
    assert kinds(dry_run(unchanged, words)) == expected.split()


def test_a_restriction_warns_of_mail_that_a_rule_redirects(mta):
    mta.ctl(*rule('to:ann', '--redirect', 'di'))
    [warning] = dry_run(mta, ('set', 'di', 'reject-from=bob'))['warnings']
    assert warning.startswith('mailbox di: mail from bob to ann will bounce when it is passed on to di')


def test_a_leave_warns_only_of_other_addresses_that_lose_their_mail(mta):
    assert [harm['kind'] for harm in dry_run(mta, ('leave', 'bob'))['harms']] == ['reference-lost']
    mta.ctl('set', 'cy', 'deputy-when=disabled')
    assert is_silent(dry_run(mta, ('leave', 'bob')))
    mta.ctl('set', 'cy', 'enabled=false')
    [warning] = dry_run(mta, ('leave', 'bob'))['warnings']
    assert 'mail for cy will bounce' in warning
    mta.ctl('member', 'remove', 'team', OUTSIDE)
    [warning] = dry_run(mta, ('leave', 'ann'))['warnings']
    assert 'mail for team will' in warning


def test_a_few_losses_among_many_harmless_edits_are_found(mta):
    """Each kind of edit is harmless for all but one object, and there are more than get every sender."""
    here, api = mta.place, Api(mta)
    names = [f'u{n:04}' for n in range(3000)]
    people = {name: {'addresses': [here.user(name)]} for name in names}
    lists = {name: {'addresses': [here.user(f'{name}-list')], 'members': [name]} for name in names[::10]}

    def apply(**options):
        objects = {**{here.mailbox(name): people[name] for name in people},
                   **{f'{here.base}/cn=Distribution Lists/cn={name}-list': lists[name] for name in lists}}
        return api.post('/v1/apply', {'objects': objects}, **options)

    apply()
    for name, attributes in people.items():
        attributes['addresses'] += [here.user(f'second-{name}')]
        attributes.update({'deputy': 'di', 'away-from': '2090-01-01'})
    for attributes in lists.values():
        attributes['members'] = ['di']
    assert is_silent(apply(dry_run=1))
    people['u2901']['deputy'], people['u2902']['deputy'] = 'u2902', 'u2901'
    people['u2903']['addresses'][0] = here.user('other')
    lists['u2910']['members'] = ['u2910-list']
    causes = {cause.rpartition('=')[2] for harm in apply(dry_run=1)['harms'] for cause in harm['causes']}
    assert causes == {'u2901', 'u2902', 'u2903', 'u2910-list'}


def test_a_rule_for_somebody_outside_the_sample_is_followed(mta):
    here, partners = mta.place, [Place(f'partner{n:02}') for n in range(40)]
    objects = {here.mailbox(f'u{n:04}'): {'addresses': [here.user(f'u{n:04}')]} for n in range(1500)}
    objects[here.mailbox('u0702')]['deputy'] = 'u0703'
    objects.update({here.connector(partner): connector(here, partner) for partner in partners})
    Api(mta).post('/v1/apply', {'objects': objects})
    for words, text in ((rule('to:u0703', '--reject'), 'mail for u0702 will bounce'),
                        (rule('to:u0703', '--redirect', 'u0702'), 'mail for u0703 will bounce.*loop'),
                        (rule('to:S=u0704*', '--redirect', 'di'), 'mail for u0704 will be redirected'),
                        (rule('connector:"to partner17" to:*', '--redirect', 'di'), 'to partner17 will be'),
                        (('set', 'to partner17', f'originators=O=Sales; {partners[17].space}'), 'partner17')):
        assert re.search(text, dry_run(mta, words)['harms'][0]['text']), words


@pytest.mark.parametrize('words', [
    ('set', 'ann', 'size-quota=5G'), ('set', 'ann', 'deputy=di'), ('set', 'cy', 'deputy='),
    ('set', 'di', 'reject-from=ann'), ('set', 'di', f'addresses+=S=Diana; {OURS}'),
    ('set', 'team', 'accept-from=team'), ('set', 'eve', 'accept-from+=ann'),
    ('set', 'Paris', 'schedule=remote-initiated', 'two-way-alternate=true'),
    ('set', 'Paris', 'schedule=mon-fri 08:00-18:00'),
    ('set', 'Paris', 'originators=ann', f'originators+={OURS}', 'originators+=C=FR'),
    rule('to:ann', '--copy', PARIS.user('luc')), rule('connector:Paris', '--copy', PARIS.user('luc')),
    ('set', 'di', 'deputy=cy', 'away-from=2090-01-01'), rule('to:S=nobody* recipient:local', '--reject'),
    ('add', 'alias', f'bob@{DOMAIN}', 'cy', 'direction=to-x400'),  # cy forwards to bob
    ('add', 'alias', f'sales@{DOMAIN}', 'bob'), ('member', 'remove', 'team', OUTSIDE),
    ('member', 'add', 'Blocked', 'mallory@spam.example'), ('rename', 'bob', 'Robert', '--new-address'),
    ('rename', 'Paris', 'Lyon'), ('leave', 'eve'),
    rule('recipient:unknown', '--redirect', 'di'), rule('to:bob', '--redirect', 'di'),
    rule('to:*', '--copy', 'di'), rule('connector:Paris', '--hold'), rule('from:ann', '--reject'),
    rule(f'from:"{PARIS.space}"', '--reject'), rule(f'to:{OUTSIDE}', '--reject'),
    rule('from:j_doe+x@*.example,*@xn--mnchen-3ya.example', '--reject')])
def test_intended_changes_are_silent(unchanged, words):
    assert is_silent(dry_run(unchanged, words))


def test_a_site_without_a_gateway_may_block_internet_senders(world):
    mta = world.single()
    assert is_silent(mta.ctl(*rule('from:j_doe+x@example.org,*@spam.example', '--reject')))


def test_the_advice_for_a_new_domain_keeps_the_addresses(unchanged):
    mappings = f'{gateway_dn(unchanged.place)}/cn=Mappings'
    answer = Api(unchanged).post('/v1/apply', {'objects': {
        f'{mappings}/cn=Main': {'domain': 'new.example.com', 'or-prefix': OURS},
        f'{mappings}/cn=Former': {'domain': DOMAIN, 'or-prefix': OURS, 'direction': 'to-x400'}}}, dry_run=1)
    assert kinds(answer) == ['domain-changed']


def test_a_script_is_stopped_only_on_request(mta):
    objects = mta.ctl('export')['objects']
    objects[mta.place.mailbox('di')]['enabled'] = False
    site = json.dumps({'objects': objects}).encode()
    status, _, error = mta.run('apply', '-', '--if-no-impact', text_input=site)
    assert status == 1 and 'mail for di will bounce' in error and 'enabled' not in mta.ctl('show', 'di')
    assert kinds(mta.ctl('apply', '-', text_input=site)) == ['mail-stopped']
    assert kinds(mta.ctl('delete', 'eve')) == ['mail-stopped']
    assert mta.run(*CATCH_ALL)[0] == 0


def test_people_are_asked(unchanged):
    revision = unchanged.ctl('set', 'ann', 'quota=1', '--dry-run')['revision']
    status, screen = at_terminal(unchanged, *CATCH_ALL)
    assert status == 1 and PROMPT in screen
    assert unchanged.ctl('set', 'ann', 'quota=1', '--dry-run')['revision'] == revision


def test_a_preview_is_short_and_begins_with_the_warning(unchanged):
    _, screen = at_terminal(unchanged, *CATCH_ALL, '--dry-run')
    labels = re.findall(r'(?m)^  (\w+) ', screen)
    assert labels == ['Warning', 'If', 'Effect', 'Senders', 'Recipients', 'Example', 'Example']
    assert re.search('Example +A message from ann to bob goes to di', screen)


def test_a_long_routing_diff_fits_on_the_screen(unchanged):
    spaces = ', '.join(f'"C=DE; A= ; P=P{n}"' for n in range(30))
    _, screen = at_terminal(unchanged, 'set', 'Paris', f'address-spaces+=[{spaces}]', '--dry-run')
    assert screen.count('  Routing ') == 4 and 'routing changes exist (26 not shown)' in screen


@pytest.mark.parametrize('condition', ['to:*@*', 'recipient:remote', 'to:C=FR', 'recipient:unroutable'])
def test_examples_have_plausible_addresses(unchanged, condition):
    [preview] = dry_run(unchanged, rule(condition, '--hold'))['rule-previews']
    assert preview['examples'] and not re.search('=zz|@someone', str(preview))


def test_many_rules_get_a_line_each(mta):
    rules = ''.join(f'  {mta.place.base}/cn=Configuration/cn=Rules/cn=r{n}: '
                    '{condition: "to:ann", action: copy, target: di}\n' for n in range(20))
    _, _, error = mta.run('apply', '-', text_input=f'objects:\n{rules}'.encode())
    assert error.count('preview: Rule') == 8 and '12 not shown' in error
