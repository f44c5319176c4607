# SPDX-License-Identifier: Apache-2.0
"""What route, people and the searches say about Internet addresses agrees with the running gateway."""
import contextlib
import itertools
import json
import re
import shlex

import pytest
from commands.terminal import at_terminal

from harness.crossing import SENDER, letter
from harness.gateway import CONFIGURED, DOMAIN, gateway_dn
from harness.site import Place

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
JAN = 'Jan van Dijk'
NUMBERS = itertools.count()  # The gateway would take an identical mail for a retry.


def reconfigure(x, *command):
    configured = len(x.gateway.events(CONFIGURED))
    x.mta.ctl(*command)
    x.gateway.wait_event(CONFIGURED, configured + 1)


@pytest.fixture(name='x')
def site_with_a_mapping(crossing):
    x = crossing()
    reconfigure(x, 'add', 'mapping', 'Main', f'domain={DOMAIN}', f'or-prefix={x.here.space}; O=Test')
    return x


def smtp_reply(x, recipient, sender=SENDER):
    """Offers a mail to the gateway, and sends it if the addresses are accepted."""
    with contextlib.closing(x.lmtp()) as client:
        code, text = client.mail(sender)
        if code == 250:
            code, text = client.rcpt(recipient)
        if code == 250:
            code, text = client.data(letter(f'offer {next(NUMBERS)}'))
    return f'{code} {text.decode()}'


def route(x, *arguments):
    status, out, _ = x.mta.run('--json', 'route', *arguments)
    answer = json.loads(out)
    assert status == (0 if answer['chosen'] else 1)
    return answer


def assert_refused_alike(answer, reply):
    code, status, text = reply.split(' ', 2)
    assert code == '550' and answer['refused-by-gateway'] and answer['forecast']['totals']['bounced'] == 1
    assert answer['no-route'].endswith(f'{code} {status}: {text}')


def test_route_refuses_what_the_gateway_refuses(x):
    x.mta.ctl('add', 'mailbox', 'Unsorted')
    x.mta.ctl('add', 'rule', 'Catch-all', 'recipient:unknown', '--redirect', 'Unsorted')
    outsider, inbound = ('--from', SENDER), ('--source', 'to gate')
    for address in f'ann_smith@{DOMAIN}', f'{"a" * 17}.smith@{DOMAIN}':
        for options in (), outsider, inbound:
            assert_refused_alike(route(x, address, *options), smtp_reply(x, address))
    for options in outsider, inbound:
        assert_refused_alike(route(x, 'dave@example.net', *options), smtp_reply(x, 'dave@example.net'))

    for options in (), outsider, inbound + outsider:
        assert route(x, f'nobody@{DOMAIN}', *options)['mailbox'].endswith('=Unsorted')
    assert smtp_reply(x, f'nobody@{DOMAIN}').startswith('250')
    # Mail from X.400 does not pass the gateway's checks.
    assert route(x, f'ann_smith@{DOMAIN}', '--from', 'ann')['mailbox'].endswith('=Unsorted')
    x.mta.ctl('send', '--from', 'ann', '--to', f'ann_smith@{DOMAIN}', '--text', 'hello')
    x.mta.wait_messages('Unsorted', 2)
    for options in (), ('--from', 'ann'):
        answer = route(x, 'dave@example.net', *options)
        assert answer['chosen'].endswith('=to gate') and answer['address'].startswith('DDA:RFC-822=dave')
    assert 'note: The gateway may remove an extension' in x.mta.run('route', f'ann+shop@{DOMAIN}')[2]

    reconfigure(x, 'set', gateway_dn(x.here), 'allow-from=example.net')
    assert_refused_alike(route(x, 'ann', *outsider), smtp_reply(x, f'ann@{DOMAIN}'))
    assert route(x, 'ann', '--from', 'dave@example.net')['mailbox']


def test_a_short_address_is_shown_and_understood(x):
    x.mta.ctl('add', 'mailbox', JAN, f'addresses=G=Jan; S=van Dijk; {x.here.space}; O=Test')
    short = x.mta.ctl('people', JAN)['sends-as']
    assert 'sends-as' not in x.mta.ctl('people', 'ann')
    x.mta.ctl('send', '--from', JAN, '--to', SENDER, '--text', 'hello')
    assert x.wait_mails(1)[0].sender == short
    assert smtp_reply(x, short).startswith('250')
    x.mta.wait_messages(JAN, 1)

    answer = route(x, short.upper())
    assert answer['mailbox'].endswith(f'={JAN}') and 'only after it has used' in answer['caveat']
    for field in 'from', 'to':
        assert len(x.mta.ctl('track', f'--{field}', short)['messages']) == 1
    strange = f'x4.{"a" * 16}@{DOMAIN}'
    for command in ('route', strange), ('track', '--to', strange):
        assert 'only the gateway Internet knows' in x.mta.run(*command)[2]

    screen = at_terminal(x.mta, 'people', short)[1]
    assert re.search(rf'Sends as +{short}', screen) and f"add alias NAME@{DOMAIN} '{JAN}'" in screen
    x.mta.ctl('add', 'alias', f'jan@{DOMAIN}', JAN)
    assert 'sends-as' not in x.mta.ctl('people', JAN)


def test_names_that_find_nobody_are_explained(x):
    x.mta.ctl('add', 'mailbox', 'Paula Lee')
    assert 'not with the display names' in x.mta.run('track', '--from', 'Carol King')[2]
    assert 'Hint' not in x.mta.run('track', '--from', 'Paula Lee')[2]
    assert 'did you mean Paula Lee?' in x.mta.run('people', 'paula')[2]
    x.mta.ctl('add', 'mailbox', 'Paula Smith')
    assert 'did you mean Paula Lee or Paula Smith?' in x.mta.run('people', 'paula')[2]
    x.mta.ctl('add', 'mailbox', 'Paula Young')
    assert 'Paula Smith or 1 more' in x.mta.run('people', 'paula')[2]


def follow_advice(x, *command):
    """Makes a change, and returns its warnings and the x400ctl command that they recommend."""
    status, out, err = x.mta.run(*command)
    assert status == 0
    return out + err, shlex.split(re.search(r'run: x400ctl (.*)', out + err)[1])


def test_the_advice_on_a_new_domain_works_as_typed(x):
    new = 'mail.example.com'
    said, move_users = follow_advice(x, 'set', '--class', 'gateway', 'Internet', f'domain={new}')
    assert 'x400gw-postfix' in said and f'keep their addresses in {DOMAIN}' in said
    said, keep_old_addresses = follow_advice(x, *move_users)
    assert 'x400gw-postfix' in said and 'will be refused' in said
    answer = x.mta.ctl(*keep_old_addresses)
    assert answer['warnings'] == []
    assert x.mta.ctl('people', 'ann')['internet-address'] == f'ann@{new}'
    for domain in DOMAIN, new:
        assert route(x, f'ann@{domain}', '--from', SENDER)['mailbox'].endswith('=ann')


def test_mail_for_a_deleted_alias_in_a_local_domain_goes_to_the_mail_server(x):
    x.mta.ctl('set', gateway_dn(x.here), 'local-domains=example.com')
    x.mta.ctl('add', 'alias', 'ann@example.com', 'ann')
    [warning] = x.mta.ctl('delete', 'ann@example.com')['harms']
    assert 'will go to the Internet mail server' in warning['text']
    assert route(x, 'ann@example.com')['chosen'].endswith('=to gate')


def test_a_catch_all_does_not_hide_a_block_list(x):
    x.mta.ctl('add', 'mailbox', 'Unsorted')
    x.mta.ctl('add', 'rule', 'Catch-all', 'recipient:unknown', '--redirect', 'Unsorted')
    x.mta.ctl('add', 'list', 'Blocked', '--member', SENDER, 'enabled=false')
    assert 'earlier rule' not in str(x.mta.ctl('add', 'rule', 'Block', 'from-member-of:Blocked', '--reject'))
    assert smtp_reply(x, f'nobody@{DOMAIN}').startswith('550 5.7.1')
    assert smtp_reply(x, f'nobody@{DOMAIN}', 'dave@example.net').startswith('250')
    hidden = x.mta.ctl('add', 'rule', 'Unknown', 'recipient:unknown', '--reject', '--dry-run')
    assert 'earlier rule Catch-all' in str(hidden)


def test_only_an_entry_for_the_gateway_or_an_internet_address_admits_the_internet(x):
    ours, stone = x.here.space, 'stone@example.net'
    reconfigure(x, 'add', 'alias', stone, f'S=Stone; O=MailGate; {ours}')
    x.mta.ctl('add', 'list', 'Friends', '--member', SENDER)
    admitted = {ours: [], f'O=*; {ours}': [], '*': [], f'O=MailGate; {ours}': [SENDER, stone],
                'O=MailGate': [SENDER, stone], SENDER: [SENDER], 'DDA:RFC-822=*': [SENDER],
                'Friends': [SENDER], stone: [stone]}
    for entry, senders in admitted.items():
        x.mta.ctl('set', 'ann', f'accept-from={entry}')
        for sender in SENDER, stone:
            is_admitted = sender in senders
            reply = smtp_reply(x, f'ann@{DOMAIN}', sender)
            assert reply[:9] == ('250 2.0.0' if is_admitted else '550 5.7.1'), (entry, sender)
            assert bool(route(x, 'ann', '--from', sender)['chosen']) == is_admitted, (entry, sender)


def test_our_own_domain_in_accept_from_admits_colleagues_but_not_the_internet(crossing):
    paris = Place('paris')
    x = crossing(partners=[paris])
    colleagues = f'accept-from={x.here.space}'
    x.mta.ctl('add', 'list', 'Staff', '--member', 'ann', f'addresses={x.here.user("staff")}', colleagues)
    for restricted in 'ann', 'to paris':
        x.mta.ctl('set', restricted, colleagues)
    assert x.codes(letter('offer'), ['ann', 'staff', 'bob']) == ['550 5.7.1', '550 5.7.1', '250 2.0.0']
    assert smtp_reply(x, f'/S=luc/O=Test/PRMD={paris.prmd}/C={paris.country}/@{DOMAIN}')[:9] == '550 5.7.1'
    assert x.codes(letter('no sender'), sender='') == ['250 2.0.0']

    for recipient in x.here.user('ann'), x.here.user('staff'), paris.user('luc'):
        x.mta.send('bob', [recipient], 'genuine')
    assert ['S=bob' in message['originator'] for message in x.mta.wait_messages('ann', 2)] == [True] * 2
    assert len(x.mta.queue()) == 1


def test_a_gateway_that_shares_its_address_with_users_is_not_named_by_that_address(crossing):
    x = crossing()
    shared = f'O=Test; {x.here.space}'
    x.mta.ctl('set', 'to gate', 'address-spaces+=DDA:RFC-822=*')
    reconfigure(x, 'set', gateway_dn(x.here), f'or-address={shared}')
    x.mta.ctl('set', 'ann', f'accept-from={shared}')
    assert x.codes(letter('refused')) == ['550 5.7.1']
    assert route(x, 'ann', '--from', 'bob')['chosen']
    x.mta.ctl('set', 'ann', 'accept-from+=DDA:RFC-822=*')
    assert x.codes(letter('admitted')) == ['250 2.0.0']
