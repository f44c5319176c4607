# SPDX-License-Identifier: Apache-2.0
"""Bounces through the Internet mail gateway reach the sender, once, and name the right recipient."""
import pytest

from harness.crossing import letter


def post_dsn(x, mail, action, subject='Delivery status'):
    """The mail server reports on the only recipient of a mail. Like a server without the DSN extension,
    it identifies the mail only by the header."""
    status = '5.1.1' if action == 'failed' else '2.0.0'
    header = bytes(mail.data).partition(b'\r\n\r\n')[0]
    body = (f'--b\r\nContent-Type: text/plain\r\n\r\n{action}\r\n'
            '--b\r\nContent-Type: message/delivery-status\r\n\r\nReporting-MTA: dns; mail.example.org\r\n\r\n'
            f'Final-Recipient: rfc822; {mail.recipients[0]}\r\nAction: {action}\r\nStatus: {status}\r\n\r\n'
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
