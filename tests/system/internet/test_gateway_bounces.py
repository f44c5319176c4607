# SPDX-License-Identifier: Apache-2.0
"""Bounces through the Internet mail gateway reach the sender, once, and name the right recipient."""
import contextlib
import email
import re
import shutil
import socket
import socketserver
import threading

import pytest

from harness import apdu
from harness.api import Api
from harness.ber import bits, integer, tlv
from harness.crossing import SENDER, letter
from harness.gateway import DOMAIN
from harness.mta import wait_for
from harness.received import Received
from harness.site import Place
from harness.steps import shut
from harness.tester import WANTS_FAILURE, Tester, ipm

CONFIGURED, DEFERRED, BOUNCE_DROPPED = 20502, 20522, 20525


def post_dsn(x, mail, action, subject='Delivery status', member=None):
    """The mail server reports on the only recipient of a mail. Like a server without the DSN extension,
    it identifies the mail only by the header."""
    status = '5.1.1' if action == 'failed' else '2.0.0'
    original = f'Original-Recipient: rfc822; {mail.recipients[0]}\r\n' if member else ''
    header = bytes(mail.data).partition(b'\r\n\r\n')[0]
    body = (f'--b\r\nContent-Type: text/plain\r\n\r\n{action}\r\n'
            '--b\r\nContent-Type: message/delivery-status\r\n\r\nReporting-MTA: dns; mail.example.org\r\n\r\n'
            f'{original}Final-Recipient: rfc822; {member or mail.recipients[0]}\r\n'
            f'Action: {action}\r\nStatus: {status}\r\n\r\n'
            '--b\r\nContent-Type: text/rfc822-headers\r\n\r\n').encode() + header + b'\r\n\r\n--b--\r\n'
    fields = ('MIME-Version: 1.0\r\n'
              'Content-Type: multipart/report; report-type=delivery-status; boundary=b\r\n')
    assert x.codes(letter(subject, body, fields), sender='') == ['250 2.0.0']


@pytest.mark.parametrize('reporter', ['mail server', 'gateway'])
def test_a_bounce_follows_a_handover(crossing, reporter):
    """The gateway reports the handover itself if the mail server does not offer DSN."""
    x = crossing()
    if reporter == 'gateway':
        x.server.offers.remove('DSN')
    x.send(['carol'], 'order', '--report', 'delivery')
    [mail] = x.wait_mails(1)
    if reporter == 'mail server':
        post_dsn(x, mail, 'relayed')
    assert [result['delivered'] for result in x.results(1)] == [True]

    post_dsn(x, mail, 'relayed', 'the same result again')
    post_dsn(x, mail, 'failed')
    assert [result['delivered'] for result in x.results(2)] == [False]
    assert len(x.mta.reports('ann')) == 2 and not x.mta.messages('ann')


def test_the_failure_of_one_member_of_an_alias_names_that_member(crossing):
    x = crossing()
    sent = x.send(['team'], 'order', '--report', 'delivery')
    [mail] = x.wait_mails(1)
    post_dsn(x, mail, 'expanded')
    post_dsn(x, mail, 'failed', member='gone@example.org')
    [result] = x.results(2)
    assert 'gone' in result['address'] and 'team' in result['intended']
    [message] = Api(x.mta).get('/v1/track/search', mts_id=sent)['items']
    assert [(r['outcome'], r.get('step')) for r in message['recipients']] == [
        ('not-delivered', 'redirected'), ('not-delivered', None)]
    assert 'resend-safe' not in message['recipients'][0]


@pytest.fixture(name='x')
def crossing_with_partner(crossing):
    paris = Place('paris', country='FR')
    tester = Tester(paris, None)
    with contextlib.closing(tester.server):
        x = crossing(partners=[paris])
        tester.neighbour = x.here
        x.partner = tester
        yield x


def at_partner(x, user):
    return f'/S={user}/O=Test/PRMD={x.partner.place.prmd}/C=FR/@{DOMAIN}'


def post_to_partner(x, *addresses):
    """Returns the message that arrives at the partner."""
    with contextlib.closing(x.lmtp()) as client:
        assert not client.sendmail(SENDER, addresses, letter('order'))
    return wait_for(x.partner.take, 'the partner has the message')[0]


def bounce(x, subject, *results, destination=None):
    """The partner reports failures. A result is a surname and a recipient number."""
    me = x.partner.user('mta')
    failure = tlv(0xa3, apdu.utc(tag=0x80), tlv(0xa1, tlv(0xa1, integer(1, 0x80))))
    each = [tlv(0x31, tlv(0xa0, apdu.oraddress(x.partner.user(user))), integer(number, 0x81),
                bits(WANTS_FAILURE, 0x82), failure) for user, number in results]
    to = apdu.orname(destination) if destination else subject.envelope.child(0x60).encoded()
    envelope = tlv(0x31, apdu.mts_id(me, next(x.partner.local_ids)), to, apdu.trace(me))
    x.partner.transfer(tlv(apdu.REPORT, envelope, tlv(0x31, subject.identifier, tlv(0xa0, *each))))


def failed_recipients(mail):
    """Returns the Original-Recipient of each failure in a DSN, or '' where it has none."""
    status = email.message_from_bytes(bytes(mail.data)).get_payload(1)
    return [group.get('Original-Recipient', '').removeprefix('rfc822;').strip()
            for group in status.get_payload() if group['Action'] == 'failed']


def test_a_bounce_names_the_recipient_that_failed(x):
    """Ann is recipient 1 and has the mail. Hans and a list at the partner are 2 and 3."""
    hans, team = at_partner(x, 'hans'), at_partner(x, 'team')
    message = post_to_partner(x, x.internet('ann'), hans, team)
    table = [([('hans', 2)], [hans]),
             ([('HANS', 1)], [hans]),  # renumbered, and spelled differently
             ([('secret', 1)], ['']),
             ([('secret', 3)], ['']),
             ([('secret', 2), ('hans', 3)], ['', hans])]
    for count, (results, expected) in enumerate(table, 1):
        bounce(x, message, *results)
        dsn = x.wait_mails(count)[-1]
        assert failed_recipients(dsn) == expected and b'secret' not in bytes(dsn.data).lower()


def test_a_bounce_for_another_address_belongs_to_the_only_recipient(x):
    alias = at_partner(x, 'alias')
    bounce(x, post_to_partner(x, alias), ('target', 7))
    [dsn] = x.wait_mails(1)
    assert failed_recipients(dsn) == [alias]
    parsed = email.message_from_bytes(bytes(dsn.data))
    assert alias in parsed['Subject'] and b'target' not in bytes(dsn.data)
    assert f'a recipient of the mail for {alias}' in parsed.get_payload(0).get_payload(decode=True).decode()


def test_a_bounce_does_not_name_a_member_behind_a_1984_link(x):
    x.mta.ctl('set', 'to paris', 'conformance=1984')
    x.mta.ctl('add', 'list', 'Team', '--member', x.partner.user('secret'), f'addresses={x.here.user("team")}')
    bounce(x, post_to_partner(x, x.internet('team')), ('secret', 1))
    [dsn] = x.wait_mails(1)
    assert failed_recipients(dsn) == [x.internet('team')] and b'secret' not in bytes(dsn.data)


def lose_state(x):
    x.gateway.stop()
    shutil.rmtree(x.gateway.state)
    before = len(x.gateway.events(CONFIGURED))
    x.gateway.start()
    x.gateway.wait_event(CONFIGURED, before + 1)


def test_a_bounce_passes_although_the_gateway_has_lost_its_state(x):
    message = post_to_partner(x, at_partner(x, 'hans'))
    lose_state(x)
    bounce(x, message, ('hans', 1))
    [dsn] = x.wait_mails(1)
    assert dsn.recipients == [SENDER] and failed_recipients(dsn) == [at_partner(x, 'hans')]
    assert not x.gateway.events(BOUNCE_DROPPED)


class ApiTap(socketserver.ThreadingUnixStreamServer):
    """Passes requests on to x400d's control socket, but breaks off those for tracking while is_broken."""
    daemon_threads = True
    is_broken = True

    def __init__(self, path, mta):
        super().__init__(str(path), None)
        self.mta = mta
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def finish_request(self, near, _):
        with socket.socket(socket.AF_UNIX) as far:
            far.connect(str(self.mta.socket))
            threading.Thread(target=self.copy, args=[far, near], daemon=True).start()
            self.copy(near, far)

    def copy(self, source, to):
        with contextlib.suppress(OSError):
            while (data := source.recv(65536)) and not (self.is_broken and b'GET /v1/track' in data):
                to.sendall(data)
        shut(source, to)


def test_a_bounce_is_deferred_while_tracking_cannot_be_asked(x, world):
    message = post_to_partner(x, at_partner(x, 'hans'))
    with ApiTap(world.directory / 'tap', x.mta) as tap:
        x.gateway.configure({'control': tap.server_address})
        lose_state(x)
        bounce(x, message, ('hans', 1))
        x.gateway.wait_event(DEFERRED)
        assert not x.server.mails
        tap.is_broken = False
        assert x.wait_mails(1)[0].recipients == [SENDER]
        assert not x.gateway.events(BOUNCE_DROPPED)
        x.gateway.stop()
        tap.shutdown()


def test_no_backscatter_for_mail_that_did_not_come_through_the_gateway(x):
    """Each of these reports is dropped with a warning."""
    victim = x.x400('victim').replace('/RFC-822', '/DD.RFC-822')
    genuine = post_to_partner(x, at_partner(x, 'hans'))
    lose_state(x)
    bounce(x, genuine, ('hans', 1), destination=victim)
    x.mta.wait_event(BOUNCE_DROPPED, 1)

    # Its identifier has the form of the gateway's, and tracking knows it, but from another connector.
    forged = x.partner.transfer(apdu.message(victim, [x.here.user('bob')], 'a' * 30, ipm()))
    x.mta.wait_messages('bob', 1)
    bounce(x, forged, ('hans', 1))
    x.mta.wait_event(BOUNCE_DROPPED, 2)

    for count, local_id in enumerate(['b' * 30, ' '], 3):
        never_sent = Received(apdu.message(victim, [x.here.user('bob')], local_id, ipm()))
        bounce(x, never_sent, ('hans', 1))
        x.mta.wait_event(BOUNCE_DROPPED, count)
    x.mta.wait_idle()
    assert not x.server.mails


def test_a_bounce_names_the_list_and_only_its_owner_learns_the_member(crossing):
    """One member is a disabled mailbox in a nested list, and the mail server refuses another."""
    x = crossing()
    x.mta.ctl('add', 'mailbox', 'Retired', 'enabled=false')
    x.mta.ctl('add', 'list', 'Inner', '--member', 'Retired', '--member', 'bob')
    x.mta.ctl('add', 'list', 'Team', '--member', 'Inner', '--member', x.x400('unknown'),
              f'addresses={x.here.user("team")}', 'owner=ann')
    assert x.codes(letter('offer'), ['team', 'ann']) == ['250 2.0.0'] * 2
    for dsn in x.wait_mails(2):
        assert (dsn.recipients, failed_recipients(dsn)) == ([SENDER], [x.internet('team')])
        assert not re.search(rb'(?i)retired|inner|unknown', dsn.data)
        parsed = email.message_from_bytes(bytes(dsn.data))
        assert f'a member of the list {x.internet("team")}' in parsed.get_payload(0).get_payload()
    assert len(x.mta.messages('bob')) == 1
    x.mta.wait_reports('ann', 2)
    assert 'Retired' in str(x.mta.reports('ann'))
