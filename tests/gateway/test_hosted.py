# SPDX-License-Identifier: Apache-2.0
"""The commands of docs/guide/gateway-hosted.md, with a private Postfix and OpenDKIM. A second Postfix stands
for the provider, and hosts example.org. dkimpy verifies what arrives there. It gets the key from the file
that opendkim-genkey has written, so nothing asks a name server."""
import email.policy
import email.utils
import os
import re
import subprocess

import pytest

from harness.gateway import CONFIGURED, DOMAIN, gateway_dn, gateway_objects
from harness.mta import HANGS, X400CTL, Mta, wait_for
from harness.postfix import CAROL, DAVE, INSIDE, OUTSIDE, ROOT, Office, Postfix, listens, run
from harness.site import Place, free_port, site

pytestmark = pytest.mark.needs('postfix', 'dkim')
GUIDE = (ROOT / 'docs/guide/gateway-hosted.md').read_text()
ANN, BOB, TEAM = (f'{name}@{DOMAIN}' for name in ('ann', 'bob', 'team'))


class HostedOffice(Office):
    """Bob forwards his mail to Dave, who is also the member of the list Team. Hans is a partner's user."""

    def __init__(self):
        super().__init__()
        self.provider = Postfix(self.home / 'provider')
        self.partner = Mta(Place('paris'), self.home / 'paris', {}, debug=False)
        self.keys = self.home / 'keys'
        self.keys.mkdir()
        for part in (self.provider, self.partner):
            self.callback(part.kill)

    def start_x400(self):
        here, there = self.place, self.partner.place
        ours, theirs = site(here, [there], ('ann', 'bob', 'postmaster')), site(there, [here], ())
        prefix = f'{here.space}; O=Test'
        ours['objects'].update({
            **gateway_objects(here, self.gateway.place, postmaster=here.user('postmaster')),
            f'{gateway_dn(here)}/cn=Mappings/cn=ours': {'domain': DOMAIN, 'or-prefix': prefix},
            here.mailbox('eve'): {'addresses': [f'{prefix}; OU1=sales; S=eve']},
            here.mailbox('jan'): {'addresses': [f'{prefix}; G=Jan; S=van Dijk']},
            f'{here.base}/cn=Distribution Lists/cn=team': {'addresses': [here.user('team')],
                                                           'members': [self.x400(DAVE)]}})
        ours['objects'][here.mailbox('bob')]['deputy'] = self.x400(DAVE)
        theirs['objects'][there.mailbox('hans')] = {'addresses': [f'{there.space}; O=Werk Nord; S=Hans']}
        for mta, site_file in (self.mta, ours), (self.partner, theirs):
            mta.write_site(site_file)
            mta.start()
        self.gateway.start()

    def join_mail_servers(self):
        """Each server knows only the other's port on loopback."""
        run(ROOT / 'dist/x400gw-postfix', '-c', self.postfix.aged(), '-s', self.gateway.lmtp, DOMAIN)
        for server in self.postfix, self.provider:
            server.configure('-M', 'smtp/unix=smtp unix - - n - - smtp')
        self.postfix.configure('myhostname = gate.example.net', 'virtual_mailbox_domains =',
                               'default_transport = smtp')
        self.postfix.configure('-M', 'tlsmgr/unix=tlsmgr unix - - n 1000? 1 tlsmgr')
        route = f'smtp:[{INSIDE}]:{self.postfix.port}'
        self.provider.configure(f'transport_maps = inline:{{ {DOMAIN}={route} .{DOMAIN}={route} }}',
                                f'smtp_bind_address = {OUTSIDE}')

    def follow_guide(self):
        port, signer_config = free_port(INSIDE), self.home / 'opendkim.conf'
        script = ''.join(re.findall(r'```sh\n(.*?)```', GUIDE, re.S))
        script = re.sub(r'^(apt|systemctl) .*', '', script, flags=re.M)
        for theirs, ours in {'x400ctl': f'{X400CTL} --socket {self.mta.socket}',
                             'local-domains=example.com': 'local-domains=example.org',
                             '[smtp.example.com]:25': f'[{INSIDE}]:{self.provider.port}',
                             'postconf': f'postconf -c {self.postfix.aged()}',
                             '/etc/dkimkeys': self.keys, '/etc/opendkim.conf': signer_config,
                             '/run/opendkim': self.keys, '8891': port}.items():
            assert theirs in script
            script = script.replace(theirs, str(ours))
        configured = len(self.gateway.events(CONFIGURED))
        run('chown', 'opendkim', self.keys)
        subprocess.run(['sh', '-ec', script], timeout=HANGS, check=True,
                       env={**os.environ, 'PATH': os.environ['PATH'] + ':/usr/sbin'})
        with signer_config.open('a') as file:
            file.write('RequireSafeKeys no\n')  # The keys are below a directory that anybody may write to.
        signer = self.enter_context(subprocess.Popen(['/usr/sbin/opendkim', '-f', '-x', signer_config]))
        self.callback(signer.kill)
        wait_for(lambda: listens(port), 'OpenDKIM listens')
        wait_for(lambda: self.gateway.events(CONFIGURED)[configured:], 'the gateway has its new settings')

    def published_key(self, name, **_):
        assert name.decode() == f'x400._domainkey.{DOMAIN}.'
        return ''.join(re.findall('"(.*?)"', (self.keys / 'x400.txt').read_text())).encode()

    def signed_mail(self, user):
        """Takes the next mail of a hosted user, which must pass DMARC and have unquoted senders."""
        import dkim  # It need not be installed where this test is skipped.
        [path] = wait_for(lambda: list(self.provider.home.glob(f'mail/{user}/new/*')), f'a mail for {user}')
        octets = path.read_bytes()
        path.unlink()
        mail = email.message_from_bytes(octets, policy=email.policy.default)
        [author] = mail['From'].addresses
        assert dkim.verify(octets, dnsfunc=self.published_key)
        assert not dkim.verify(octets.replace(b'\nFrom: ', b'\nFrom: x'), dnsfunc=self.published_key)
        assert re.search(rf'\bd={DOMAIN};', mail['DKIM-Signature'])
        for address in {author.addr_spec, mail['Return-Path'].strip('<>')} - {''}:
            assert re.fullmatch(rf'[^" ]+@(\w+\.)?{DOMAIN}', address)
        return mail

    def write(self, sender, to, *fields, options=()):
        """A hosted user sends a mail through the provider."""
        message_id = email.utils.make_msgid(domain='example.org')
        header = [f'From: {sender}', f'To: {to}', f'Message-ID: {message_id}', 'Subject: Lunch', *fields]
        with self.provider.session() as client:
            client.sendmail(email.utils.parseaddr(sender)[1], [to], '\r\n'.join([*header, '', 'At noon?']),
                            rcpt_options=options)

    def reply(self, sender, mail):
        [to] = (mail['Reply-To'] or mail['From']).addresses
        self.write(sender, to.addr_spec, f'In-Reply-To: {mail["Message-ID"]}')


@pytest.fixture(name='office', scope='module')
def office_fixture():
    with HostedOffice() as office:
        office.join_mail_servers()
        office.start_x400()
        office.follow_guide()
        office.postfix.start()
        office.provider.start()
        yield office
        office.show()
        office.gateway.stop()


@pytest.mark.parametrize('user, sender', [
    ('ann', ANN), ('eve', f'eve@sales.{DOMAIN}'), ('jan', r'x4\.\w+@.*'), ('hans', r'x4\.\w+@.*')])
def test_mail_of_x400_users_is_signed_and_can_be_answered(office, user, sender):
    mta = office.partner if user == 'hans' else office.mta
    mta.send(user, [office.x400(CAROL)])
    mail = office.signed_mail('carol')
    assert re.fullmatch(sender, mail['From'].addresses[0].addr_spec)
    office.reply(CAROL, mail)
    mta.wait_messages(user, 1)


def test_the_quoted_address_still_arrives(office):
    before = len(office.mta.messages('jan'))
    office.write(CAROL, f'"Jan.van Dijk"@{DOMAIN}')
    office.mta.wait_messages('jan', before + 1)


@pytest.mark.parametrize('forwarder', [BOB, TEAM])
def test_mail_that_is_passed_on_is_signed_and_replies_reach_its_author(office, forwarder):
    office.write(f'Carol <{CAROL}>', forwarder)
    mail = office.signed_mail('dave')
    [author] = mail['From'].addresses
    assert author.display_name == f'Carol (carol at example.org) via {forwarder.partition("@")[0]}'
    assert (author.addr_spec, mail['Return-Path']) == (forwarder, f'<postmaster@{DOMAIN}>')
    office.reply(DAVE, mail)
    [reply] = office.provider.take('carol', 1)
    assert reply['In-Reply-To'] == mail['Message-ID']


def test_notifications_are_signed_and_can_be_answered(office):
    answers = len(office.mta.messages('postmaster')), len(office.mta.messages('ann'))
    office.write(CAROL, ANN, f'Disposition-Notification-To: {CAROL}', options=['NOTIFY=SUCCESS'])
    dsn = office.signed_mail('carol')
    office.mta.ctl('mailbox', 'confirm', 'ann', 'last')
    receipt = office.signed_mail('carol')
    assert [mail.get_param('report-type') for mail in (dsn, receipt)] == \
        ['delivery-status', 'disposition-notification']
    for mail in dsn, receipt:
        office.reply(CAROL, mail)
    office.mta.wait_messages('postmaster', answers[0] + 1)
    office.mta.wait_messages('ann', answers[1] + 2)


@pytest.mark.parametrize('kind, attribute', [('mailbox', 'deputy'), ('list', 'members')])
def test_a_bounce_of_forwarded_mail_reaches_its_author_once(office, kind, attribute):
    office.mta.ctl('add', kind, f'old-{kind}', f'addresses={office.place.user(f"old-{kind}")}',
                   f'{attribute}={office.x400("nobody@example.org")}')
    office.write(CAROL, f'old-{kind}@{DOMAIN}')
    bounce = office.signed_mail('carol')
    assert bounce['Return-Path'] == '<>' and 'Action: failed' in bounce.as_string()
    office.settle()
    wait_for(lambda: not office.provider.queue(), "the provider's queue is empty")
    assert not list(office.provider.home.glob('mail/*/new/*'))
