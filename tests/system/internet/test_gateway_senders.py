# SPDX-License-Identifier: Apache-2.0
"""The senders and Message-IDs of Internet mail, as operators see them: rewriting, aliases and exports.
tests/gateway/test_hosted.py has the signatures."""
import email
import email.policy
import json

import pytest

from harness import apdu
from harness.api import Api
from harness.crossing import SENDER, letter
from harness.gateway import DOMAIN, gateway_dn, gateway_objects
from harness.mta import wait_for
from harness.p1client import P1Error
from harness.site import Place, site
from upgrade.gateway import on_the_wire, transfer

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
OUTSIDER = 'paula@example.net'


def parsed(octets):
    return email.message_from_bytes(bytes(octets), policy=email.policy.default)


@pytest.fixture(name='mta')
def mta_with_an_existing_gateway(world):
    here = Place('london')
    made = site(here, [Place('paris')])
    made['objects'].update({
        **gateway_objects(here, Place('gate'), **{'relay-from': ['*']}),
        f'{gateway_dn(here)}/cn=Mappings/cn=ours': {'domain': DOMAIN, 'or-prefix': f'{here.space}; O=Test'}})
    return world.mta(here, made).start()


def warnings_of(mta, *command):
    return [warning['kind'] for warning in mta.ctl(*command, '--dry-run').get('harms', [])]


@pytest.mark.parametrize('former', [{}, {'rewrite-senders': False}], ids=['unset', 'off'])
def test_a_gateway_from_an_old_site_file_forwards_mail_from_its_own_domain(crossing, former):
    x = crossing()
    gateway = {**x.site['objects'][gateway_dn(x.here)], **former}
    x.mta.ctl('apply', '-', text_input=json.dumps({'objects': {gateway_dn(x.here): gateway}}).encode())
    x.gateway.restart()
    x.mta.ctl('set', 'ann', f'deputy={x.x400("paula")}')
    assert x.codes(letter('offer')) == ['250 2.0.0']
    [mail] = x.wait_mails(1)
    [author] = parsed(mail.data)['From'].addresses
    assert (author.domain, mail.sender) == (DOMAIN, f'postmaster@{DOMAIN}')
    assert parsed(mail.data)['Reply-To'] == SENDER


def test_a_sending_alias_in_another_domain_warns(mta):
    assert warnings_of(mta, 'add', 'alias', 'ann@acme.example', 'ann') == ['bounces-off-site']
    for harmless in ((f'info@{DOMAIN}', 'ann'), ('ann@acme.example', 'ann', 'direction=to-x400'),
                     (OUTSIDER, f'S=Paula; O=MailGate; {mta.place.space}')):
        assert warnings_of(mta, 'add', 'alias', *harmless) == [], harmless
    mta.ctl('add', 'alias', 'ann@acme.example', 'ann')
    assert warnings_of(mta, 'set', 'ann@acme.example', 'note=known') == []
    assert warnings_of(mta, 'add', 'alias', 'bob@acme.example', 'bob') == []


def test_a_new_gateway_rewrites_and_rules_still_know_the_quoted_address(world, tmp_path):
    mta = world.single()
    jan = f'G=Jan; S=van Dijk; {mta.place.space}; O=Test'
    mta.ctl('add', 'gateway', DOMAIN, '--directory', tmp_path)
    mta.ctl('add', 'mailbox', 'Jan', f'addresses={jan}')
    as_originator, *_ = Api(mta).get('/v1/gateway/map', address=jan)['roles']
    assert as_originator['there']['rule'] == 'short-address'
    mta.ctl('add', 'rule', 'Block', f'from:*@{DOMAIN}', '--reject')
    mta.send('Jan', [mta.place.user('ann')])
    mta.wait_reports('Jan', 1)
    assert not mta.messages('ann')


def test_the_author_learns_that_the_mail_server_has_refused_forwarded_mail(crossing):
    x = crossing()
    x.mta.ctl('set', 'ann', f'deputy={x.x400("unknown")}')
    assert x.codes(letter('offer')) == ['250 2.0.0']
    [bounce] = x.wait_mails(1)
    assert (bounce.sender, bounce.recipients) == ('', [SENDER]) and b'Action: failed' in bounce.data


def test_internet_mail_that_shows_no_loop_is_held_only_for_its_pace(crossing):
    """A device repeats an alarm through a relay, or a list that drops the trace sends it back."""
    x = crossing()
    x.mta.ctl('set', 'ann', f'deputy={x.x400("paula")}')
    for n in range(102):
        fields = f'Message-ID: <alarm@example.org>\r\nX-Round: {n}\r\n'
        assert x.codes(letter('alarm', fields=fields), sender='relay@example.org') == ['250 2.0.0']
    wait_for(lambda: [item['state'] for item in x.mta.queue()] == ['held'], 'one copy is held')
    assert [mail.recipients for mail in x.server.mails] == [['paula@example.org']] * 101


def test_a_message_with_a_used_identifier_keeps_its_own_message_id_over_a_restart(crossing):
    x = crossing()
    ann, recipients = x.here.user('ann'), [on_the_wire(x, name) for name in ('eve', 'zoe')]
    first, second = (apdu.message(ann, recipients, text, apdu.ipm(ann, [ann], 'order', text.encode()))
                     for text in ('first', 'second'))
    transfer(x, first)
    x.server.deferred.add('zoe@example.org')
    with pytest.raises(P1Error):
        transfer(x, second)
    x.server.deferred.clear()
    x.gateway.kill()
    x.gateway.start()
    transfer(x, second)
    other, attempt, retry = (parsed(mail.data)['Message-ID'] for mail in x.server.mails)
    assert attempt == retry != other


def test_exported_internet_mail_shows_its_author(crossing):
    x = crossing()
    assert x.codes(letter('offer')) == ['250 2.0.0']
    x.mta.wait_messages('ann', 1)
    for options in ('last', '--format', 'eml'), ('--format', 'mbox'):
        status, exported, _ = x.mta.run('mailbox', 'export', 'ann', *options, binary=True)
        assert status == 0
        assert (parsed(exported)['From'], parsed(exported)['Reply-To']) == (SENDER, None)
