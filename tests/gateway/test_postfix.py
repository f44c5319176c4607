# SPDX-License-Identifier: Apache-2.0
"""Postfix, x400gw and x400d together. Python's email package stands for the mail program, x400ctl for the
X.400 user agent. README.md says what each test proves."""
import email.message
import email.policy
import email.utils
import itertools
import json
import re
import subprocess
import threading

import pytest

from harness import postfix
from harness.gateway import DOMAIN
from harness.mta import BUILD, HANGS, wait_for
from harness.postfix import ANN, BOB, CAROL, DAVE, MAPPED, OUTSIDE, ROOT, Office
from harness.site import free_port
from harness.steps import SmtpTap, Tap, hang_up

pytestmark = pytest.mark.needs('postfix')
POLICY = email.policy.SMTP.clone(max_line_length=998)
SOURCE_UNTOLD, MYNETWORKS_TRUSTED = 20514, 20515
RELAY = '127.0.0.7'
FILES = {'Übersicht.pdf': b'%PDF-1.4\r\n', 'empty.bin': b'', 'all.bin': bytes(range(256)) * 400,
         'dots and lines.dat': b'\r\n.\r\n\n.\n', 'order.edi': b"UNB+UNOA:1'"}


@pytest.fixture(name='planned')
def planned_fixture():
    with Office() as office:
        yield office
        office.show()
        office.gateway.stop()


@pytest.fixture(name='office')
def office_fixture(planned):
    return planned.start()


def letter(to=ANN, text='At noon?\n', **fields):
    message = email.message.EmailMessage(POLICY)
    fields = {'From': CAROL, 'To': to, 'Subject': 'Lunch', 'Date': email.utils.formatdate(),
              'Message_ID': email.utils.make_msgid(domain='example.org'), **fields}
    for name, value in fields.items():
        message[name.replace('_', '-')] = value
    message.set_content(text, cte='quoted-printable')
    return message


def text_of(mail):
    return mail.get_body(('plain',)).get_content().replace('\r\n', '\n')


def files_of(mail):
    return {part.get_filename(): part.get_payload(decode=True) for part in mail.iter_attachments()}


def notice(mail, kind='delivery-status'):
    """The groups of fields of a DSN or MDN."""
    assert (mail['Return-Path'], mail.get_param('report-type')) == ('<>', kind)
    return [{name: re.sub('; +', ';', value) for name, value in group.items()}
            for group in mail.get_payload(1).get_payload() if group]


def line(shown, name):
    return re.search(f'^{name}: +(.*)$', shown, re.M)[1]


def results(office):
    """What Ann has been told, by recipient number."""
    office.settle()
    return sorted((result for report in office.mta.reports('ann') for result in report['results']),
                  key=lambda result: result['number'])


def forward(office, user, address):
    office.mta.ctl('set', office.place.mailbox(user), f'deputy={office.x400(address)}')


def test_mail_is_the_same_after_crossing_twice(planned):
    office = planned.start(**{'local-domains': ['example.org']})
    forward(office, 'ann', DAVE)
    for subject, text in (('Grüße aus Köln', 'Grüße\n.\n..\n' + 'x' * 10000 + ' \n'), ('Привет', 'Привет\n')):
        sent = letter(f'Ann Smith <{ANN}>', text, Subject=subject, Cc=f'{BOB}, e_f@example.net',
                      From=f'Carol Müller <{CAROL}>', In_Reply_To='<2@example.org>',
                      References='<1@example.org> <2@example.org>')
        for name, octets in FILES.items():
            sent.add_attachment(octets, 'application', 'octet-stream', filename=name)
        office.mail(sent, to_addrs=[ANN])
        [got] = office.postfix.take('dave', 1)
        for name in ('To', 'Cc', 'Subject', 'Message-ID', 'In-Reply-To', 'References'):
            assert got[name].strip() == sent[name]
        assert (got['From'].addresses[0].addr_spec, got['Reply-To']) == (ANN, sent['From'])
        assert (text_of(got), files_of(got)) == (text, FILES)


def test_x400_message_is_the_same_after_crossing_twice(planned, tmp_path):
    """Bob gets it directly, and through an alias of Postfix."""
    planned.postfix.configure(f'virtual_alias_maps = inline:{{ {DAVE}={BOB} }}')
    office = planned.start()
    for name, octets in FILES.items():
        (tmp_path / name).write_bytes(octets)
    office.send([DAVE], '--cc', office.place.user('bob'), *(f'--attach={tmp_path / name}' for name in FILES))
    unknown_type = ', of 2.16.840.1.113694.2.2.1.1'
    assert office.read('bob', 2).replace(unknown_type, '') == office.read('bob', 1)
    for part, octets in enumerate(FILES.values(), 2):
        assert office.mta.run('mailbox', 'export', 'bob', 'last', '--part', part, binary=True)[1] == octets


def test_replies_stay_in_one_thread_whatever_the_length_of_identifiers(office):
    """Bob gets Ann's answers within X.400, which shows their identifiers."""
    thread = []
    for turn, length in enumerate((20, 62, 63, 90, 900)):
        own = f'<{"@example.org":m>{length}}>'
        before = {'In_Reply_To': thread[-1], 'References': ' '.join(thread)} if thread else {}
        office.mail(letter(Message_ID=own, **before))
        shown = office.read('ann', turn + 1)
        if thread:
            assert line(shown, 'In reply to') == line(office.read('bob', turn), 'Message')
        office.mta.ctl('mailbox', 'reply', 'ann', 'last', '--text', 'Yes', '--cc', office.place.user('bob'))
        [answer] = office.postfix.take('carol', 1)
        assert answer['In-Reply-To'].strip() == answer['References'].split()[-1] == own
        assert answer['References'].split()[0] == [*thread, own][0]  # the others are in another folder
        assert (answer['From'], answer['Cc']) == (ANN, BOB)
        thread += [own, answer['Message-ID'].strip()]


def test_delivery_is_notified_once_and_only_on_request(office):
    office.mail(letter(f'{BOB}, nobody@{MAPPED}'), rcpt_options=['NOTIFY=NEVER'])
    office.mail(letter(BOB))
    office.mail(letter(), mail_options=['ENVID=order+2B7'],
                rcpt_options=['NOTIFY=SUCCESS,FAILURE', 'ORCPT=rfc822;Sales@example.net'])
    assert 'receipt' not in office.read('ann')  # Q152949
    office.settle()
    [dsn] = office.postfix.take('carol', 1)
    message, recipient = notice(dsn)
    assert message['Original-Envelope-Id'] == 'order+7'
    assert recipient.items() >= {'Action': 'delivered', 'Status': '2.0.0',
                                 'Original-Recipient': 'rfc822;Sales@example.net'}.items()
    assert len(office.mta.messages('bob')) == 2


def test_stranger_learns_of_an_unknown_name_at_rcpt(planned):
    planned.postfix.configure('relay_recipient_maps = inline:{ frank@backup.example=ok }')
    office = planned.start(**{'allow-from': ['example.net']})
    with office.postfix.session(OUTSIDE) as client:
        refused = client.send_message(letter(f'nobody@{MAPPED}, {ANN}', From='erin@example.net'))
    [(address, (code, text))] = refused.items()
    assert (address, code, text[:5]) == (f'nobody@{MAPPED}', 550, b'5.1.1')
    assert 'erin@example.net' in office.read('ann')


def rcpt(office, sender, recipient):
    """What Postfix answers a stranger."""
    with office.postfix.session(OUTSIDE) as client:
        client.mail(sender)
        code, text = client.rcpt(recipient)
    return f'{code} {text[:5].decode()}'


def test_nobody_is_taken_whom_the_gateway_would_refuse(planned):
    """Postfix is set up as a relay, in a chroot. Ann has written, so notices to her are still awaited."""
    planned.postfix.configure('parent_domain_matches_subdomains =', 'smtpd_recipient_restrictions = permit',
                              'relay_recipient_maps = inline:{ frank@backup.example=ok }')
    planned.postfix.configure('-F', '*/inet/chroot = y')
    office, erin = planned.start(**{'allow-from': ['example.net']}), 'erin@example.net'
    office.mta.ctl('set', 'bob', f'addresses={office.place.space}; O=Test; OU1=sales; S=bob')
    assert [rcpt(office, erin, f'{name}@sales.{MAPPED}') for name in ('bob', 'al')] == \
        ['250 2.1.5', '550 5.1.1']
    assert [rcpt(office, sender, ANN) for sender in (erin, CAROL)] == ['250 2.1.5', '550 5.7.1']
    office.send([CAROL])
    office.settle()
    office.mta.ctl('delete', office.place.mailbox('ann'), '--force')
    assert [rcpt(office, sender, ANN) for sender in (erin, '')] == ['550 5.1.1', '250 2.1.5']
    assert rcpt(office, '', f'nobody@{MAPPED}') == '550 5.1.1'
    office.gateway.stop()
    assert rcpt(office, erin, f'bob@sales.{MAPPED}').startswith('451')
    office.gateway.start()


def test_nobody_is_taken_whom_the_mta_would_refuse(planned):
    """smtpd is in a chroot. Ann takes mail only from Erin, and Bob has left."""
    planned.postfix.configure('-F', '*/inet/chroot = y')
    office, erin = planned.start(), 'erin@example.net'
    office.mta.ctl('set', 'ann', f'accept-from={office.x400(erin)}')
    assert [rcpt(office, sender, BOB) for sender in ('"e r"@example.net', 'erin', f'{erin}.')] == \
        ['250 2.1.5'] * 3
    office.mta.ctl('set', 'bob', 'enabled=false')
    assert [rcpt(office, *pair) for pair in ((CAROL, ANN), (erin, BOB))] == ['550 5.7.1', '550 5.2.1']
    with office.postfix.session(OUTSIDE) as client:
        assert not client.send_message(letter(From=erin))
    assert erin in office.read('ann')


def test_an_alias_of_postfix_in_our_domain_needs_no_mailbox(planned):
    """The entry for the parent domain lets nobody else pass."""
    planned.postfix.configure(
        f'virtual_alias_maps = inline:{{ example.com=virtual, abuse@{MAPPED}={DAVE}, @all.{MAPPED}={DAVE} }}',
        f'canonical_maps = inline:{{ david@{MAPPED}={DAVE} }}', 'recipient_delimiter = +',
        f'recipient_canonical_maps = inline:{{ root={DAVE} }}', f'myorigin = {MAPPED}',
        f'transport_maps = inline:{{ fax@{MAPPED}=virtual:, old.{MAPPED}=virtual:, '
        f'.lab.{MAPPED}=virtual:, .com=virtual: }}', 'masquerade_classes = envelope_recipient',
        f'masquerade_domains = !own.hq.{MAPPED} hq.{MAPPED}')
    planned.postfix.configure('-F', '*/inet/chroot = y')
    office = planned.start()
    for name in ('nobody@', 'nobody+shop@', 'root@sales.', 'nobody@sales.', 'al@lab.', 'al@hq.',
                 'al@pc.own.hq.'):
        assert rcpt(office, CAROL, name + MAPPED) == '550 5.1.1', name
    for name in ('abuse+shop@', 'anybody@all.', 'david@', 'root@', 'fax+123@', 'anybody@old.',
                 'al@a.b.lab.', 'al@pc.hq.'):
        assert rcpt(office, CAROL, name + MAPPED) == '250 2.1.5', name
    with office.postfix.session(OUTSIDE) as client:
        assert not client.send_message(letter(f'Abuse@{MAPPED}'))
    assert office.postfix.take('dave', 1)[0]['Subject'] == 'Lunch'


def test_an_address_may_have_an_extension(office):
    """Ann's name has a plus, and so is not Bob's."""
    office.mta.ctl('set', 'ann', f'addresses={office.place.user("bob+ann")}')
    with office.postfix.session(OUTSIDE) as client:
        for name in 'bob+shop', 'bob+a_b+c', 'bob+ann':
            assert not client.send_message(letter(f'{name}@{MAPPED}', Disposition_Notification_To=CAROL))
    for user, count, name in ('bob', 1, 'bob'), ('bob', 2, 'bob'), ('ann', 1, 'bob+ann'):
        shown = office.read(user, count)
        assert f'S={name};' in line(shown, 'To') and 'receipt' in shown
    forward(office, 'bob', DAVE)
    assert [rcpt(office, CAROL, f'{name}+shop@{MAPPED}') for name in ('bob', 'al')] == \
        ['250 2.1.5', '550 5.1.1']


def test_only_senders_whom_postfix_knows_are_x400_users(planned):
    """All write as Bob. Dave's mailbox stands for a filter that hands mail in again from within."""
    def is_bob():
        shown = office.read('ann', next(numbers))
        names = line(shown, 'From'), office.mta.messages('ann')[-1]['originator']
        [verdict] = {'O=MailGate' not in name for name in names}
        return verdict

    planned.add_login()
    office, numbers = planned.start(), itertools.count(1)
    office.mail(letter(From=BOB))
    assert is_bob()
    with office.postfix.session(OUTSIDE) as client:
        client.login('bob', 'secret')
        client.send_message(letter(From=BOB))
    assert is_bob()
    with office.postfix.session(OUTSIDE) as client:
        client.send_message(letter(DAVE, From=BOB))
        client.send_message(letter(From=BOB))
    assert not is_bob()
    office.mail(*office.postfix.take('dave', 1), to_addrs=[ANN])
    assert not is_bob()
    office.mta.ctl('mailbox', 'reply', 'ann', 'last', '--text', 'Was that you?')
    assert 'Was that you?' in office.read('bob')

    office.mta.ctl('set', 'ann', 'accept-from=bob')
    assert rcpt(office, BOB, ANN) == '550 5.7.1'
    office.mail(letter(From=BOB))
    assert is_bob() and not office.gateway.events(SOURCE_UNTOLD)


def run_setup(office, *options):
    """Runs x400gw-postfix as Office.start() does, and returns its exit status and its warnings."""
    command = [ROOT / 'dist/x400gw-postfix', '-c', office.postfix.aged(), '-s', office.gateway.lmtp]
    done = subprocess.run([*command, *options, DOMAIN, MAPPED], capture_output=True, text=True,
                          timeout=HANGS, check=False)
    return done.returncode, done.stderr


def restart_postfix(office):
    office.settle()
    office.postfix.kill()
    office.postfix.start()


def passes_as_bob(office, source):
    count = len(office.mta.messages('ann'))
    with office.postfix.session(source) as client:
        client.send_message(letter(From=BOB))
    return 'O=MailGate' not in office.mta.wait_messages('ann', count + 1)[-1]['originator']


def test_a_relay_in_mynetworks_is_trusted_only_if_it_is_named(planned):
    """This Postfix also rewrites the headers of mynetworks, as many do."""
    planned.postfix.configure(f'mynetworks = 127.0.0.1/32 {RELAY}/32',
                              'local_header_rewrite_clients = permit_mynetworks')
    assert '-t NETWORK' in run_setup(planned)[1]
    office = planned.start()
    assert [passes_as_bob(office, client) for client in ('127.0.0.1', RELAY)] == [True, False]

    before = office.postfix.configure('-n')
    for wrong in 'relay.example', '192.0.2.1/24', '192.0.2':
        status, said = run_setup(office, '-t', wrong)
        assert status == 1 and wrong in said
    assert office.postfix.configure('-n') == before
    assert run_setup(office, '-t', OUTSIDE, '-t', '[2001:db8::]/32') == run_setup(office) == (0, '')
    restart_postfix(office)
    assert [passes_as_bob(office, client) for client in (OUTSIDE, RELAY)] == [True, False]
    assert not office.gateway.events(MYNETWORKS_TRUSTED)


def test_setup_names_a_permit_that_keeps_a_relays_mail_from_being_marked(planned):
    planned.postfix.configure(f'mynetworks = 127.0.0.1/32 {RELAY}/32',
                              'local_header_rewrite_clients = permit_mynetworks',
                              'smtpd_data_restrictions = permit_mynetworks, reject_unauth_pipelining')
    advice = 'move $x400_mark in front of permit_mynetworks'
    assert advice in run_setup(planned)[1] and advice in run_setup(planned)[1]
    planned.postfix.configure(
        'smtpd_data_restrictions = $x400_mark, permit_mynetworks, reject_unauth_pipelining')
    assert run_setup(planned) == (0, '')
    office = planned.start()
    assert [passes_as_bob(office, client) for client in ('127.0.0.1', RELAY)] == [True, False]


def test_nobody_is_trusted_while_postfix_has_an_earlier_setup_that_trusts_mynetworks(planned):
    planned.postfix.configure(f'mynetworks = 127.0.0.1/32 {RELAY}/32')
    office = planned.start()
    test = office.postfix.configure('-h', 'x400_test').strip().replace('x400test-trusted', 'x400test')
    office.postfix.configure('-X', 'x400_trusted')
    office.postfix.configure(
        f'x400_test = {test}', 'x400_permit = $x400_known',
        'x400_known = permit_mynetworks permit_sasl_authenticated permit_tls_clientcerts')
    office.gateway.stop()
    office.postfix.kill()
    office.gateway.start()  # It cannot ask Postfix yet.
    office.postfix.start()
    assert [passes_as_bob(office, client) for client in (RELAY, '127.0.0.1')] == [False, False]
    office.gateway.wait_event(MYNETWORKS_TRUSTED)
    assert '-t NETWORK' in run_setup(office)[1]
    restart_postfix(office)
    assert [passes_as_bob(office, client) for client in ('127.0.0.1', RELAY)] == [True, False]


def test_setup_names_the_setting_that_hides_users_behind_a_filter(planned):
    """Postfix itself stands for the filter, and passes all mail to the service that amavis would use."""
    server, back = planned.postfix, f'127.0.0.1:{free_port("127.0.0.1")}'
    server.configure('-M', 'scan/unix=scan unix - - n - - smtp',
                     f'{back}/inet={back} inet n - n - - smtpd -o content_filter= '
                     '-o myhostname=back.example.org -o local_header_rewrite_clients= '
                     '-o smtpd_restriction_classes= -o smtpd_recipient_restrictions=permit_mynetworks,reject '
                     '-o smtpd_data_restrictions=reject_unauth_pipelining')
    server.configure(f'content_filter = scan:{back.replace("127.0.0.1", "[127.0.0.1]")}')
    office = planned.start()
    assert not passes_as_bob(office, '127.0.0.1')
    [setting] = re.findall(r"postconf -P '(.*)'", run_setup(office)[1])
    server.configure('-P', setting)
    assert 'local_header_rewrite_clients' not in run_setup(office)[1]
    restart_postfix(office)
    assert [passes_as_bob(office, client) for client in ('127.0.0.1', OUTSIDE)] == [True, False]


def test_each_internet_recipient_is_reported(planned):
    """Delivered; at a host without DSN (Q152928); refused at RCPT; refused later."""
    planned.add_remote_host('old.example')
    planned.add_remote_host('example.net', '-f', 'RCPT', '-B', '552 5.2.2 mailbox full')
    office = planned.start()
    sent = office.send([CAROL, 'erin@old.example', 'nobody@example.org', 'erin@example.net'],
                       '--report', 'delivery')
    told = results(office)
    assert [(result['number'], result['delivered']) for result in told] == \
        [(1, True), (2, True), (3, False), (4, False)]
    assert {report['subject-mts-id'] for report in office.mta.reports('ann')} == {sent}
    assert not office.mta.messages('ann')
    assert told[1]['supplementary'] == 'relayed, no further report'
    assert (told[2]['reason'], told[2]['diagnostic']) == (1, 0)
    assert re.match(r'550 5\.1\.1 .*User unknown', told[2]['supplementary'])
    assert told[3]['supplementary'] == '552 5.2.2 mailbox full'


def test_many_unknown_recipients_do_not_hold_up_the_known_one(office):
    office.send([*(f'nobody{n}@example.org' for n in range(60)), CAROL])
    assert [result['number'] for result in results(office)] == list(range(1, 61))
    assert len(office.postfix.take('carol', 1)) == 1


def test_message_that_is_too_long_for_postfix_is_returned(planned):
    planned.postfix.configure('message_size_limit = 10000')
    office = planned.start()
    office.send([CAROL], '--text', 'x' * 10000)
    assert [result['diagnostic-text'] for result in results(office)] == ['content-too-long']


def test_stranger_can_answer_any_form_of_address(office):
    """At a subdomain, in quotes, with a plus, and too long for a local part."""
    names = ['O=Test; OU1=sales; S=Ford', 'O=R+D (new); S=van Dam', f'O={"x" * 60}; S=Long']
    for n, name in enumerate(names):
        address = f'{office.place.space}; {name}'
        office.mta.ctl('apply', '-', text_input=json.dumps(
            {'objects': {office.place.mailbox(f'user{n}'): {'addresses': [address]}}}).encode())
        office.mta.send(address, [office.x400(CAROL)])
    with office.postfix.session(OUTSIDE) as client:
        assert not client.send_message(letter(', '.join(m['From'] for m in office.postfix.take('carol', 3))))
    for n in range(len(names)):
        office.read(f'user{n}')


def test_one_unconvertible_recipient_of_three_gives_one_notice(office):
    """Q147093"""
    office.mail(letter(f'{ANN}, борис@{MAPPED}, {BOB}'))
    office.settle()
    [dsn] = office.postfix.take('carol', 1)
    assert re.findall(r'^Status: (\S+)', str(dsn), re.M) == ['5.6.7']
    assert [len(office.mta.messages(user)) for user in ('ann', 'bob')] == [1, 1]


def test_nothing_is_lost_or_doubled_when_postfix_is_killed(planned):
    """x400d has the mail, and Postfix dies before it learns that."""
    tap = Tap(planned.gateway.place, planned.place)
    planned.callback(tap.close)
    planned.gateway.configure({'mta': str(tap)})
    office = planned.start()
    sent = threading.Event()
    tap.at['acknowledgement'] = lambda: sent.wait(HANGS) and office.postfix.kill()
    office.mail(letter())
    sent.set()
    wait_for(lambda: not office.postfix.master, 'Postfix is dead')
    assert len(office.mta.messages('ann')) == 1
    office.send([DAVE])
    office.postfix.start()
    office.settle()
    assert f' to=<{ANN}>' in office.postfix.log.read_text().split('daemon started')[2]
    assert len(office.mta.messages('ann')) == len(office.postfix.take('dave', 1)) == 1


def test_postfix_is_killed_at_each_other_step(planned):
    """Only the loss of its reply 250 doubles a mail. It delivers at the end, for a kill might double that."""
    p1 = Tap(planned.gateway.place, planned.place)
    smtp = SmtpTap(postfix.INSIDE, planned.gateway.node['smtp'])
    planned.callback(p1.close), planned.callback(smtp.close)
    planned.gateway.configure({'mta': str(p1), 'smtp': str(smtp)})
    planned.postfix.configure('defer_transports = virtual')
    office = planned.start()
    for tap, step in (p1, 'call'), (p1, 'end'), (smtp, 'RCPT'), (smtp, 'dot'), (smtp, 'queued'):
        reached, restarted = threading.Event(), threading.Event()
        tap.at[step] = lambda: (reached.set(), restarted.wait(HANGS), tap is smtp and hang_up())
        if tap is p1:
            office.mail(letter(Subject=step))
        else:
            office.send([DAVE], '--subject', step)
        assert reached.wait(HANGS)
        office.postfix.kill()
        office.postfix.start()
        restarted.set()
        office.settle() if tap is p1 else office.mta.wait_idle()
    wait_for(lambda: office.postfix.flush() or not office.postfix.queue(), 'Postfix has delivered')
    mails = office.postfix.take('dave', 4)
    assert sorted(mail['Subject'] for mail in mails) == ['RCPT', 'dot', 'queued', 'queued']
    assert len({mail['Message-ID'] for mail in mails}) == 3 and len(office.mta.messages('ann')) == 2


def test_postfix_keeps_the_mail_while_x400d_is_away(office):
    office.mta.stop()
    for n in range(3):
        office.mail(letter(Subject=f'number {n}'))
    wait_for(lambda: [item['queue_name'] for item in office.postfix.queue()] == ['deferred'] * 3, 'they wait')
    for item in office.postfix.queue():
        assert re.search(r'451 4\.4\.1 .*X\.400', item['recipients'][0]['delay_reason'])
    office.mta.start()
    office.postfix.flush()
    office.settle()
    assert sorted(line(office.read('ann', n), 'Subject')[-1] for n in (1, 2, 3)) == ['0', '1', '2']
    assert len(office.mta.messages('ann')) == 3 and not office.postfix.take('carol', 0)


def test_receipt_names_the_mail_that_asked_for_it(office):
    """Q129706, Q146929; and no notice of delivery comes instead, Q149029."""
    sent = letter(Disposition_Notification_To=f'Carol <{CAROL}>', Message_ID=f'<{"A" * 70}@example.org>')
    office.mail(sent)
    office.read('ann')
    office.mta.ctl('mailbox', 'confirm', 'ann', 'last')
    office.settle()
    [mdn] = office.postfix.take('carol', 1)
    [fields] = notice(mdn, 'disposition-notification')
    assert fields['Original-Message-ID'].strip() == sent['Message-ID']
    assert fields['Final-Recipient'] == f'rfc822;{ANN}'
    assert fields['Disposition'] == 'manual-action/MDN-sent-manually;displayed'
    assert 'Lunch' in text_of(mdn)


@pytest.mark.parametrize('reverse_path', ['', CAROL])
def test_receipt_names_the_x400_message_that_asked_for_it(office, reverse_path):
    """RFC 8098 wants the null sender, but mail programs also use their own address."""
    office.send([CAROL], '--receipt', '--cc', office.place.user('bob'))
    [mail] = office.postfix.take('carol', 1)
    mdn = (ROOT / 'examples/demo/receipt.eml').read_text()
    with office.postfix.session() as client:
        client.sendmail(reverse_path, [mail['Disposition-Notification-To']],
                        mdn.replace('@TO@', ANN).replace('@ID@', mail['Message-ID']))
    shown = office.read('ann')
    assert line(shown, 'Kind') == 'receipt notification'
    assert line(shown, 'About') == line(office.read('bob'), 'Message')


def test_stranger_cannot_relay_by_an_encapsulated_address(office):
    """Q237927, Q264330"""
    gate = 'O=MailGate/PRMD=LONDON/C=GB'
    tricks = [f'"/RFC-822=dave(a)example.org/{gate}/"@{DOMAIN}', f'"/RFC-822=dave(a)example.org/"@{MAPPED}',
              f'"/DD.SMTP=dave(a)example.org/{gate}/"@{DOMAIN}', f'IMCEASMTP-dave+40example+2Eorg@{DOMAIN}',
              'IMCEAX400-c=GB+3Ba=+20+3Bp=LONDON+3Bo=MailGate+3BDDA+3ARFC-822='
              f'dave+28a+29example+2Eorg@{DOMAIN}',
              f'dave%example.org@{DOMAIN}', f'example.org!dave@{MAPPED}', f'"dave@example.org"@{DOMAIN}']
    clients = {trick: office.enter_context(office.postfix.session(OUTSIDE)) for trick in tricks}
    for trick, client in clients.items():
        client.mail('erin@example.net')
        client.putcmd(f'RCPT TO:<{trick}>')
    for trick, client in clients.items():
        code, text = client.getreply()
        assert code // 100 == 5 and b'5.7.1' in text, trick


def test_other_x400_domains_reach_only_our_own(planned):
    office = planned.start(**{'local-domains': ['example.org'], 'relay-from': ['C=FR']})
    office.send([CAROL, 'erin@example.net', 'erin(p)example.net@example.org'])
    assert [(result['number'], result['diagnostic-text']) for result in results(office)] == \
        [(2, 'no-bilateral-agreement'), (3, 'no-bilateral-agreement')]
    assert len(office.postfix.take('carol', 1)) == 1


def test_no_mail_is_smuggled_within_another(office):
    ends = ('\n.\r\n', '\r.\r\n', '\n.\n', '\r\n.\n', '\r\n.\r')
    text = ''.join(f'x{end}MAIL FROM:<>\r\nRCPT TO:<{DAVE}>\r\nRCPT TO:<{BOB}>\r\nDATA\r\n' for end in ends)
    with office.postfix.session(OUTSIDE) as client:
        client.mail(CAROL)
        client.rcpt(ANN)
        assert client.docmd('DATA')[0] == 354
        client.send(f'Subject: one\r\n\r\n{text}.\r\n')
        assert client.getreply()[0] == 250
    office.mta.send(office.place.user('ann'), [office.x400(CAROL)], 'two', text)
    office.settle()
    assert office.read('ann').count('MAIL FROM') == len(ends)
    assert text_of(*office.postfix.take('carol', 1)).count('MAIL FROM') == len(ends)
    assert not office.mta.entries('bob') and not office.postfix.take('dave', 0)


@pytest.mark.parametrize('origin', ['Internet', 'X.400'])
def test_forwards_to_each_other_end_with_one_report(planned, origin):
    """Q262124"""
    planned.postfix.configure(f'virtual_alias_maps = inline:{{ {DAVE}={BOB} }}')
    office = planned.start(**{'local-domains': ['example.org']})
    forward(office, 'bob', DAVE)
    if origin == 'Internet':
        office.mail(letter(BOB))
        office.settle()
        [dsn] = office.postfix.take('carol', 1)
        assert notice(dsn)[1]['Status'] == '5.4.6'
    else:
        office.send([DAVE])
        assert [result['diagnostic-text'] for result in results(office)] == ['loop-detected']
    # A bounce of Internet mail retraces the loop, because each round has the postmaster as its sender.
    rounds, bounces = 5, 5 if origin == 'Internet' else 0
    assert [len(re.findall(f' to=<{to}>.* status=sent', office.postfix.log.read_text()))
            for to in (BOB, f'postmaster@{DOMAIN}')] == [rounds, bounces]


def test_blind_copies_stay_blind(office):
    """Q161943"""
    office.send([CAROL], '--bcc', office.x400(DAVE))
    office.mail(letter(), to_addrs=[ANN, BOB])
    office.postfix.take('dave', 1)
    assert 'dave' not in str(*office.postfix.take('carol', 1))
    office.read('bob')
    assert 'S=bob' not in office.mta.run('mailbox', 'read', 'ann', 'last', '--envelope')[1]


def test_setup_keeps_what_postfix_has_and_can_be_repeated(planned):
    def setup(*arguments):
        return subprocess.run([ROOT / 'dist/x400gw-postfix', '-c', server.aged(), *arguments],
                              capture_output=True, timeout=HANGS, check=False).returncode
    server = planned.postfix
    server.configure('relay_domains = backup.example', 'smtpd_forbid_bare_newline = reject')
    before = server.configure('-n')
    assert [setup('-n', DOMAIN), setup(), setup('a b'), setup('Example.org'), setup('org')] == [0, 2, 1, 1, 1]
    assert server.configure('-n') == before
    assert setup(DOMAIN) == setup(MAPPED) == 0
    assert server.configure('-xh', 'relay_domains', 'smtpd_forbid_bare_newline') == \
        f'backup.example, {MAPPED} .{MAPPED}\nreject\n'


def test_demo():
    shown = postfix.run(ROOT / 'examples/demo/mail', BUILD)
    for wanted in ('"menu.csv"', 'In-Reply-To: <lunch-1@example.org>', 'Action: delivered',
                   'Original-Message-ID: <lunch-1@example.org>', 'receipt notification',
                   'Converted to: ia5-text\n', '== Done'):
        assert wanted in shown
