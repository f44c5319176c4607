# SPDX-License-Identifier: Apache-2.0
"""The preview of a mail rule, the warnings about rules and forwarding, and the forecast of x400ctl route."""
import re

import pytest
from commands.terminal import at_terminal
from configuration.rule_site import OUTSIDE, site_file
from harness.api import Api
from harness.gateway import DOMAIN, gateway_dn
from harness.mta import Mta
from harness.site import Place

PARIS = Place('bistro', country='FR')
FROM_PARIS = '--source', 'Paris', '--from', PARIS.user('luc')
OURS = 'O=Test; P=LONDON; A= ; C=GB'


def populate(mta):
    mta.ctl('add', 'alias', f'ann@{DOMAIN}', 'ann')
    mta.ctl('add', 'alias', f'orders@{DOMAIN}', 'ann', 'direction=to-x400')
    mta.ctl('add', 'list', 'team', '--member', 'ann', '--member', 'bob')
    mta.ctl('set', 'cy', 'deputy=bob', f'addresses+=S=cyril; {OURS}')
    mta.ctl('set', 'di', 'accept-from=team', f'addresses+=G=Di; S=bob; {OURS}')
    return mta


@pytest.fixture(scope='module')
def unchanged(tmp_path_factory):
    here = Place('london')
    mta = Mta(here, tmp_path_factory.mktemp('rules') / 'london', site_file(here, PARIS, Place('gate')))
    yield populate(mta.start())
    mta.stop()


@pytest.fixture
def mta(world):
    here = Place('london')
    return populate(world.mta(here, site_file(here, PARIS, Place('gate'))).start())


def texts_of(answer):
    return '\n'.join(answer['warnings'])


def dry_run(mta, condition, action='reject', **more):
    rule = {'class': 'rule', 'name': 'new', 'attributes': {'condition': condition, 'action': action, **more}}
    answer = Api(mta).post('/v1/objects', rule, dry_run=1)
    return answer['rule-previews'][0], texts_of(answer)


def warnings(mta, *words):
    return texts_of(mta.ctl(*words, '--dry-run'))


@pytest.mark.parametrize('condition, meaning', [
    (f'to:orders@{DOMAIN}', 'To all addresses of the mailbox ann'),
    ('size>10', 'The size is more than 10 bytes'),
    ('content-type:35', 'The content type is: EDI message (X.435)'),
    ('to:INVOICES,a@example.org', 'To the AFTN address INVOICES, or the Internet address a@example.org'),
    ('-from-member-of:team', 'From anybody except the members of the list team (now 2)')])
def test_terms_in_words(unchanged, condition, meaning):
    assert dry_run(unchanged, condition)[0]['terms'] == [meaning]


def test_whose_mail_is_affected(unchanged):
    preview, _ = dry_run(unchanged, 'connector:Paris to:bob')
    assert preview['senders'] == 'addresses behind 1 of 2 connectors (Paris)'
    assert preview['recipients'] == '2 of 4 mailboxes (bob, cy); 1 of 1 list (team)'
    assert preview['examples'][1]['text'].endswith(
        'to team goes to ann, and bounces for bob (the rule new rejects it)')
    assert preview['remarks'] == []
    preview, warning = dry_run(unchanged, 'to:*', enabled=False)
    assert 'disabled' in preview['effect'] and not warning


@pytest.mark.parametrize('condition, warning', [
    (f'to:orders@{DOMAIN}', 'all addresses of the mailbox ann'),
    (f'to="S=cyril; {OURS}"', 'all addresses of the mailbox cy'),
    (f'to:"S=bob; {OURS}"', 'also selects di'),
    ('to:*@* -to:*@example.org', 'also selects local users such as ann'),
    ('from:team', 'from-member-of:"team"'), ('-from:team recipient:remote', 'from-member-of'),
    ('size>10', 'mail for ann will bounce.*write 10M'), ('size<5M', 'mail for ann will bounce'),
    ('recipient:local', 'mail for ann will bounce'), ('-from:bob', 'from a local sender'),
    ('content-type:22', 'mail for ann will bounce'), ('connector:*', 'on the connector Paris will bounce'),
    ('content-type:1..2', 'never match'), ('content-type:35 -content-type:EDI', 'never match'),
    ('size>5M size<1M', 'never match'), ('priority:urgent priority:normal', 'never match'),
    ('to:ann recipient:remote', 'never match'), ('mailbox:ann connector:Paris', 'never match'),
    ('from:*@a.example from:*@b.example', 'both match'), ('-to:*', 'never match'),
    ('connector:Rome*', 'no connector'), ('mailbox:x*', 'no mailbox'), ('to:EDI*', 'AFTN'),
    ('connector:Paris -to:team', 'for team .*passed on to ann.*Exempt'),
    ('connector:Paris -to:team,ann', 'team is allowed, but.*passed on to bob'),
    ('connector:Paris -to:cy', 'for cy .*passed on to bob.*Exempt')])
def test_unintended_effects(unchanged, condition, warning):
    assert re.search(warning, dry_run(unchanged, condition)[1], re.S)


@pytest.mark.parametrize('condition', [
    f'to:ann@{DOMAIN}', 'to:cy', 'to:team', 'size>5M', 'connector:Paris', 'connector:P*', 'mailbox:a*',
    'connector:Paris -to:team,ann,bob', 'to:*@* -to:*@example.org recipient:remote', 'recipient:unknown',
    'from:ann connector:*', 'from:*@spam.example', 'from:"P=BISTRO; C=FR"', 'from:EGLLZTZX', 'label:secret',
    'label:other', 'priority:urgent', 'content-type:1.3.26.*', '-from-member-of:team recipient:remote',
    f'from:{OUTSIDE} to:ann', f'to:ann to:ann@{DOMAIN}', 'recipient:unroutable'])
def test_ordinary_rules_have_examples_and_no_warning(unchanged, condition):
    preview, warning = dry_run(unchanged, condition)
    assert preview['examples'] and warning == ''


@pytest.mark.parametrize('value', [
    '**', '*A*B*', 'ABCDEFGHIJK*', '*@*@*', 'ü*@bücher.example', f'{"x" * 600}@example.org', 'a_b%c@*',
    '"C=*"', '"G=Ann"', '"I=ABCD*"', '"X121=1*"', '"DDA:*=*"', '"S=Müller"', '"CN=*"',
    f'"S={"x" * 39}*"', '"P=abcdefghijklmnop*"', '"C=G*"'])
def test_odd_values_are_still_accepted(unchanged, value):
    for field in 'to:', 'from:', 'to=', '-to:':
        assert dry_run(unchanged, field + value, 'redirect', target='team')[0]['terms']


def test_earlier_rules_and_later_changes(mta):
    mta.ctl('add', 'mailbox', 'INVOICES')
    mta.ctl('add', 'rule', 'First', f'to:INVOICES,sales@{DOMAIN}', '--reject')
    assert 'earlier rule First' in dry_run(mta, 'to:INVOICES size>1M', 'hold')[1]
    assert dry_run(mta, 'to:INVOICES', 'hold', position=0)[1] == ''
    assert 'but an AFTN address' in warnings(mta, 'delete', 'INVOICES')
    assert 'all addresses of' in warnings(mta, 'add', 'alias', f'sales@{DOMAIN}', 'ann', 'direction=to-x400')


def test_an_earlier_rule_selects_the_same_mail_by_another_field(mta):
    trudy = PARIS.user('Trudy')
    mta.ctl('add', 'list', 'Blocked', '--member', trudy, '--member', 'cy')
    mta.ctl('add', 'rule', 'Block', 'from-member-of:Blocked', '--reject')
    for condition in f'connector:Paris from:"{trudy}"', 'mailbox:cy':
        assert 'earlier rule Block' in dry_run(mta, condition, 'hold')[1]
    for condition in f'from:"{trudy}",ann', 'connector:Paris', 'from:"P=BISTRO; C=FR"':
        assert dry_run(mta, condition, 'hold')[1] == ''
    mta.ctl('set', 'Block', 'condition=-from-member-of:Blocked')
    assert dry_run(mta, 'from:"P=BISTRO; C=FR"', 'hold')[1] == ''
    mta.ctl('set', 'Block', f'condition=from:"{trudy}",cy')
    assert 'earlier rule Block' in dry_run(mta, 'from-member-of:Blocked', 'hold')[1]


def test_a_redirection_and_a_forwarding_form_a_loop(mta):
    warning = dry_run(mta, 'to:bob', 'redirect', target='cy')[1]
    assert 'mail for bob will bounce' in warning and warning.count('loop') == 1
    assert dry_run(mta, 'to:bob', 'copy', target='cy')[1] == ''
    assert dry_run(mta, 'to:bob', 'redirect', target='team')[1] == ''
    assert mta.ctl('add', 'rule', 'Loop', 'to:bob', '--redirect', 'ann')['warnings'] == []
    assert re.search('for bob will bounce.*the rule Loop', warnings(mta, 'set', 'ann', 'deputy=bob'))
    assert warnings(mta, 'set', 'ann', 'deputy=bob', 'deliver-to-both=true') == ''


def test_no_field_for_senders_is_suggested_for_recipients(unchanged):
    status, _, error = unchanged.run('add', 'rule', 'r', 'to-member-of:team', '--hold')
    assert status != 0 and 'to:LIST' in error and 'from-member-of' not in error
    assert 'mean from-member-of?' in unchanged.run('add', 'rule', 'r', 'form-member-of:team', '--hold')[2]


def test_lists_that_are_nested_too_deeply(mta):
    Api(mta).post('/v1/apply', {'objects': {
        f'{mta.place.base}/cn=Distribution Lists/cn=deep{n}': {
            'addresses': [mta.place.user(f'deep{n}')], 'members': [f'deep{n - 1}' if n > 1 else 'ann']}
        for n in range(1, 22)}})
    for sender in (), FROM_PARIS:
        assert mta.run('route', 'deep20', *sender)[0] == 0
        status, _, error = mta.run('route', 'deep21', *sender)
        assert status != 0 and 'too many lists' in error
    assert 'too many lists' in dry_run(mta, 'to:deep21', 'hold')[0]['examples'][0]['text']


def test_x400ctl_shows_the_preview(mta):
    _, out, error = mta.run('add', 'rule', 'r', 'to:ann', '--hold')
    assert 'all addresses of the mailbox ann' in error and 'all addresses' not in out
    assert 'all addresses of the mailbox bob' in str(at_terminal(mta, 'set', 'r', 'condition=to:bob'))


def test_large_sites_are_sampled(mta):
    names = [f'user{n:03}' for n in range(496)]
    objects = {mta.place.mailbox(name): {'addresses': [mta.place.user(name)]} for name in names}
    Api(mta).post('/v1/apply', {'objects': objects})
    preview, warning = dry_run(mta, 'to:user123,S=user4*')
    assert preview['recipients'].startswith('10 of 51 sampled mailboxes')
    assert re.fullmatch('rule new: mail for user406 will bounce.*19 other recipients are affected', warning)
    assert preview['remarks'] == ['Only a sample of the 500 mailboxes was tested']
    Api(mta).call('PATCH', f'/v1/objects{mta.place.base}/cn=Distribution Lists/cn=team', {'members': names})
    forecast = mta.ctl('route', 'team')['forecast']
    assert (forecast['totals']['reached'], forecast['certain']) == (256, False)


def ways_to(target):
    return [('set', 'ann', f'deputy={target}'), ('set', 'ann', f'deputy={target}', 'away-from=2090-01-01'),
            ('add', 'list', 'new', '--member', target), ('add', 'rule', 'r', 'to:ann', '--copy', target),
            ('add', 'rule', 'r', 'to:ann', '--redirect', target)]


def test_targets_that_partners_cannot_reach(mta):
    mta.ctl('add', 'contact', 'Luc', PARIS.user('luc'))
    mta.ctl('member', 'add', 'team', 'Luc')
    to_internet = [*ways_to(OUTSIDE), ('set', 'Luc', f'target={OUTSIDE}'),
                   ('add', 'contact', 'Erin', OUTSIDE, f'addresses=S=erin; {OURS}')]
    for words in to_internet:
        assert re.search(f'Paris will .* {OUTSIDE}.*local-domains', warnings(mta, *words)), words
    for words in ways_to('di'):
        assert 'accept-from or reject-from of the mailbox di' in warnings(mta, *words), words
    for words in [('set', 'di', f'deputy={OUTSIDE}'), ('add', 'rule', 'r', 'mailbox:ann', '--copy', OUTSIDE),
                  ('add', 'contact', 'Erin', OUTSIDE), ('member', 'add', 'team', 'di'), *ways_to('Luc')]:
        assert warnings(mta, *words) == '', words
    mta.ctl('set', gateway_dn(mta.place), 'local-domains=example.org')
    for words in to_internet:
        assert warnings(mta, *words) == '', words
    mta.ctl('set', 'Paris', 'accept-from=team')
    assert 'of the connector Paris' in warnings(mta, 'set', 'ann', 'deputy=Luc')
    mta.ctl('add', 'rule', 'Only', 'connector:Paris -to:ann', '--reject')
    assert 'the rule Only rejects it' in warnings(mta, 'set', 'ann', 'deputy=bob')


@pytest.mark.parametrize('originator', [PARIS.user('luc'), 'P=ROMA; A= ; C=IT', 'bob'])
def test_the_sender_behind_a_connector_is_one_of_its_originators(mta, originator):
    mta.ctl('set', 'Paris', f'originators={originator}')
    preview, warning = dry_run(mta, 'connector:Paris')
    assert preview['examples'] and warning == ''
    mta.ctl('set', 'cy', 'accept-from=ann')
    assert 'arrives on the connector Paris will not reach' in warnings(mta, 'member', 'add', 'team', 'cy')
    mta.ctl('add', 'rule', 'Only', 'connector:Paris -to:ann', '--reject')
    assert 'the rule Only rejects it' in warnings(mta, 'set', 'ann', 'deputy=bob')


def test_route_follows_lists_and_the_relay_policy(mta):
    mta.ctl('set', 'ann', f'deputy={OUTSIDE}')
    status, out, _ = mta.run('route', 'ann', *FROM_PARIS)
    assert status != 0 and 'local-domains' in out
    assert mta.ctl('route', 'ann', '--from', 'bob')['chosen']
    assert 'only for some senders' in mta.run('route', 'ann')[2]
    assert mta.ctl('route', 'team', *FROM_PARIS)['forecast']['totals']['bounced'] == 1
    mta.ctl('add', 'rule', 'Only', 'connector:Paris -to:team', '--reject')
    status, _, error = mta.run('route', 'team', *FROM_PARIS)
    assert status != 0 and 'the rule Only rejects it' in error
    assert mta.ctl('list', 'team', *FROM_PARIS)['totals']['fails'] == 2
    mta.ctl('set', 'Only', 'condition=to:team')
    assert [row['outcome'] for row in mta.ctl('list', 'team')['items']] == ['fails']
