# SPDX-License-Identifier: Apache-2.0
"""Mappings, aliases, the gateway and the site are removed, renamed and changed while mail is under way."""
import contextlib
import email
import json

import pytest

from harness.crossing import SENDER, letter
from harness.gateway import CONFIGURED, gateway_dn
from harness.mta import wait_for

CHANGES = ['removed', 'renamed', 'another domain', 'another prefix']


def apply(x, objects, *options):
    before = len(x.gateway.events(CONFIGURED))
    x.mta.ctl('apply', '--force', *options, '-', text_input=json.dumps({'objects': objects}).encode())
    x.gateway.wait_event(CONFIGURED, before + 1)


def map_domain(x, domain, prefix):
    """Gives the ways in which the new mapping can change."""
    dn, mapping = f'{gateway_dn(x.here)}/cn=Mappings/cn=m', {'domain': domain, 'or-prefix': prefix}
    x.gateway.kill()  # a start is quicker than its next look at the settings
    x.mta.ctl('apply', '-', text_input=json.dumps({'objects': {dn: mapping}}).encode())
    x.gateway.start()
    return dict(zip(CHANGES, [{dn: None}, {dn: None, f'{dn}2': mapping},
                              {dn: {**mapping, 'domain': 'example.net'}},
                              {dn: {**mapping, 'or-prefix': f'O=Other; {x.here.space}'}}]))


def bounce(x, mail):
    identifier = email.message_from_bytes(mail.data)['Message-ID']
    with contextlib.closing(x.lmtp()) as client:
        client.sendmail('', [mail.sender], letter('failure', fields=f'In-Reply-To: {identifier}\r\n'))


@pytest.mark.parametrize('what', CHANGES)
def test_a_bounce_finds_its_sender_after_the_mapping_has_changed(crossing, what):
    x = crossing()
    changes = map_domain(x, 'acme.example.com', f'O=Test; {x.here.space}')
    x.send(['eve'])
    [mail] = x.wait_mails(1)
    assert mail.sender == 'ann@acme.example.com'
    apply(x, changes[what])
    bounce(x, mail)
    assert len(x.mta.messages('ann')) == 1


@pytest.mark.parametrize('what', CHANGES)
def test_what_waits_for_a_mapped_address(crossing, what):
    """A report goes to who has written, a message to who has the address now."""
    x = crossing()
    x.mta.ctl('set', gateway_dn(x.here), 'local-domains=example.org,example.net')
    changes = map_domain(x, 'example.org', f'OU1=Net; O=MailGate; {x.here.space}')
    x.mta.ctl('set', 'to gate', 'remote-port=1')
    x.mta.ctl('set', 'bob', 'message-size-limit=1')
    assert x.codes(letter('is returned', b'hello\r\n' * 200), ['bob']) == ['250 2.0.0']
    x.mta.send(x.here.user('ann'), [f'S=eve; OU1=Net; O=MailGate; {x.here.space}'])
    apply(x, changes[what])
    x.mta.ctl('set', 'to gate', f'remote-port={x.gate.port}')
    wait_for(lambda: not x.mta.queue(), 'both have left')
    notices = [mail.recipients for mail in x.server.mails if not mail.sender]
    messages = [mail.recipients for mail in x.server.mails if mail.sender]
    now = {'renamed': [[SENDER]], 'another domain': [['eve@example.net']]}.get(what, [])
    assert notices == [[SENDER]] and messages == now
    assert len(x.mta.reports('ann')) == (not now)


@pytest.mark.parametrize('what', ['removed', 'renamed', 'given to another'])
def test_mail_and_bounces_outlast_a_change_of_an_alias(crossing, what):
    """A bounce goes to who has written; what waits leaves under the address that its sender has now."""
    x = crossing()
    dn = f'{gateway_dn(x.here)}/cn=Aliases/cn=sales'
    alias = {'internet-address': 'sales@example.com', 'or-address': x.here.user('ann')}
    x.gateway.kill()
    x.mta.ctl('apply', '-', text_input=json.dumps({'objects': {dn: alias}}).encode())
    x.gateway.start()
    x.send(['eve'])
    [mail] = x.wait_mails(1)
    assert mail.sender == 'sales@example.com'
    x.mta.ctl('set', 'to gate', 'enabled=false')
    x.send(['zoe'])
    apply(x, {'removed': {dn: None}, 'renamed': {dn: None, f'{dn}2': alias},
              'given to another': {dn: {**alias, 'or-address': x.here.user('bob')}}}[what])
    x.mta.ctl('set', 'to gate', 'enabled=true')
    later = x.wait_mails(2)[1]
    assert (later.sender == mail.sender) == (what == 'renamed') and later.recipients == ['zoe@example.org']
    bounce(x, mail)
    assert len(x.mta.messages('ann')) == 1 and not x.mta.entries('bob')


def test_the_gateway_follows_its_site_to_another_name(crossing):
    x = crossing()
    x.send(['eve'])
    [mail] = x.wait_mails(1)
    apply(x, json.loads(json.dumps(x.site['objects']).replace('/ou=london', '/ou=other')), '--replace')
    bounce(x, mail)
    assert len(x.mta.ctl('mailbox', 'list', x.here.mailbox('ann').replace('/ou=london', '/ou=other'))) == 1


@pytest.mark.parametrize('what', ['removed for a while', 'renamed', 'another address'])
def test_mail_and_bounces_outlast_a_change_of_the_gateway(crossing, what):
    x = crossing()
    dn = gateway_dn(x.here)
    gateway = x.site['objects'][dn]
    x.send(['eve'])
    [mail] = x.wait_mails(1)
    x.mta.ctl('set', 'to gate', 'enabled=false')
    x.send(['zoe'])
    if what == 'removed for a while':
        x.mta.ctl('delete', dn)
        wait_for(lambda: x.codes(letter('waits'), ['bob']) == ['451 4.3.5'], 'the gateway is gone')
        x.mta.ctl('set', 'to gate', 'enabled=true')
    moved = {**gateway, 'domain': 'example.net', 'or-address': f'O=Other; {x.here.space}'}
    apply(x, {'removed for a while': {dn: gateway}, 'renamed': {dn: None, f'{dn}2': gateway},
              'another address': {dn: moved}}[what])
    x.mta.ctl('set', 'to gate', 'enabled=true')
    wait_for(lambda: not x.mta.queue(), 'it has left')
    assert [later.recipients for later in x.server.mails[1:]] == [['zoe@example.org']]
    bounce(x, mail)
    assert len(x.mta.messages('ann')) == 1
