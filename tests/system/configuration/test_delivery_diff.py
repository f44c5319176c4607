# SPDX-License-Identifier: Apache-2.0
"""The warnings about existing addresses that lose their mail, and about values that match nothing."""
import json
import re

import pytest
from commands.terminal import PROMPT, at_terminal, run_at_terminal
from configuration.rule_site import OUTSIDE, site_file
from harness.api import Api
from harness.gateway import DOMAIN, gateway_dn
from harness.mta import X400CTL, Mta
from harness.site import Place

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
    return answer['warnings'] == [] and 'advisories' not in answer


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
    (('set', 'bob', 'accept-from=di'), 'mail-stopped', 'mail for cy will bounce when it is passed on to bob'),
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
    (('member', 'add', 'Blocked', '*@bad.example'), 'matches-nothing', r'\*.*bad.example.*not as a pattern'),
    (('member', 'add', 'Blocked', f'S=*; {PARIS.space}'), 'matches-nothing', 'not as a pattern'),
    (('member', 'add', 'Blocked', PARIS.space), 'matches-nothing', 'not as a pattern'),
    (('set', 'Internet', 'allow-from=*@good.example'), 'matches-nothing', 'not a wildcard'),
    (rule('from:a@one.example;b@one.example', '--reject'), 'matches-nothing', 'with commas'),
    (rule('from:*@münchen.example,a@one.example', '--reject'), 'matches-nothing', 'xn--'),
    (rule('to:S=nobody* recipient:local', '--reject'), 'matches-nothing', 'none of the sample messages')])
def test_a_loss_has_one_warning(unchanged, words, kind, text):
    answer = dry_run(unchanged, words)
    [advisory] = (one for one in answer['advisories'] if one['kind'] != 'domain-changed')
    assert (advisory['kind'], answer['warnings']) == (kind, [])
    assert re.search(text, advisory['text'])


@pytest.mark.parametrize('words, harm', [
    (rule(f'to:*@{DOMAIN}', '--redirect', 'me@elsewhere.example'), 'partners-blocked'),
    (rule('size>100', '--redirect', 'di'), 'rule-condition')])
def test_another_warning_does_not_hide_a_diversion(unchanged, words, harm):
    answer = dry_run(unchanged, words)
    assert answer['harms'][0]['kind'] == harm and answer['advisories'][0]['kind'] == 'mail-diverted'


def test_a_bad_forwarding_does_not_hide_a_lost_address(unchanged):
    answer = dry_run(unchanged, ('set', 'di', f'addresses=S=Diana; {OURS}', 'deputy=Blocked'))
    assert answer['harms'][0]['kind'] == 'leads-nowhere' and 'S=di;' in answer['advisories'][0]['text']


def test_a_restriction_warns_of_mail_that_a_rule_redirects(mta):
    mta.ctl(*rule('to:ann', '--redirect', 'di'))
    [advisory] = dry_run(mta, ('set', 'di', 'accept-from=bob'))['advisories']
    assert advisory['text'].startswith('mailbox di: mail for ann will bounce when it is passed on to di')


def test_a_few_losses_among_many_harmless_edits_are_found(mta):
    here, api = mta.place, Api(mta)
    objects = {here.mailbox(f'u{n:04}'): {'addresses': [here.user(f'u{n}')]} for n in range(1500)}
    api.post('/v1/apply', {'objects': objects})
    for n, attributes in enumerate(objects.values()):
        attributes['addresses'].append(here.user(f'second{n}'))
    assert is_silent(api.post('/v1/apply', {'objects': objects}, dry_run=1))
    objects[here.mailbox('u0701')]['enabled'] = False
    del objects[here.mailbox('u0902')]['addresses'][0]
    advisories = api.post('/v1/apply', {'objects': objects}, dry_run=1)['advisories']
    assert [advisory['object'] for advisory in advisories] == [here.mailbox('u0701'), here.mailbox('u0902')]


@pytest.mark.parametrize('words', [
    ('set', 'ann', 'size-quota=5G'), ('set', 'ann', 'deputy=di'), ('set', 'cy', 'deputy='),
    ('set', 'di', 'accept-from=ann'), ('set', 'di', f'addresses+=S=Diana; {OURS}'),
    ('set', 'Internet', 'allow-from=example.org'), ('set', 'Paris', 'enabled=false'),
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
    assert answer['warnings'] == [] and [one['kind'] for one in answer['advisories']] == ['domain-changed']


def test_scripts_are_not_stopped(mta):
    """Each of these succeeded before there were advisories."""
    api = Api(mta)
    answer = mta.ctl('delete', 'eve')
    # Older releases of x400ctl refuse a removal if `warnings` has more than the texts of `harms`.
    assert answer['advisories'] and answer['warnings'] == []
    objects = mta.ctl('export')['objects']
    objects[mta.place.mailbox('ann')]['enabled'] = False
    site = json.dumps({'objects': objects}).encode()
    assert mta.ctl('apply', '-', '--if-no-impact', text_input=site)['advisories']
    answer = api.call('PATCH', f'/v1/objects{mta.place.mailbox("bob")}', {'enabled': False}, if_no_impact=1)
    assert answer['advisories'] and not {'withheld', 'harms'} & set(answer)
    assert mta.run(*CATCH_ALL)[0] == 0


def test_a_script_at_a_terminal_is_warned_but_not_asked(mta):
    status, screen = run_at_terminal(['sh', '-c', '"$@" && echo next step', 'script',
                                      X400CTL, '--socket', mta.socket, 'delete', 'eve'])
    assert status == 0 and PROMPT not in screen
    assert re.search('(?s)Warning +mailbox eve: mail for.*next step', screen)


def test_people_are_asked(unchanged):
    revision = unchanged.ctl('set', 'ann', 'quota=1', '--dry-run')['revision']
    answer = Api(unchanged).call('DELETE', f'/v1/objects{unchanged.place.mailbox("eve")}', if_no_warning=1)
    assert answer['withheld']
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
