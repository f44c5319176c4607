# SPDX-License-Identifier: Apache-2.0
"""What x400ctl shows of the people and parts of Internet mail, and whom it answers."""
import email.policy
import itertools

import pytest

from harness.crossing import RECEIVED
from harness.gateway import gateway_dn
from harness.mta import wait_for

ROBOT = 'bounces@example.org'
FORWARD = ('Content-Type: multipart/mixed; boundary=b\n\n--b\n\nsee this\n--b\n'
           'Content-Type: message/rfc822; name="Order 77.eml"\n\n'
           'Content-Type: multipart/mixed; boundary=c\n\n--c\n\ninner\n--c\n'
           'Content-Type: application/pdf; name=in.pdf\n\nDATA\n--c--\n--b--\n')


@pytest.mark.unrecorded('test_gateway_front.py shows what the gateway says')
def test_readers_see_the_mail_as_it_was_written(crossing):
    x, numbers = crossing(), itertools.count()

    def read(header, rest='\nhello\n'):
        mail = f'Received: by mail.example.org; {RECEIVED}\nMessage-ID: <1@example.org>\n{header}\n{rest}'
        assert x.codes(mail.replace('\n', '\r\n').encode(), sender=ROBOT) == ['250 2.0.0']
        return x.mta.run('mailbox', 'read', 'ann', 'last')[1]

    def reply():
        return x.mta.run('mailbox', 'reply', 'ann', 'last', '--text', 'yes')

    def export(part):
        return x.mta.run('mailbox', 'export', 'ann', 'last', '--part', part)

    shown = read('From: Ștefan <jo@example.org>\nSender: Robot <list@example.org>\n'
                 'Date: 1 Dec 2001 12:00 +0000', FORWARD)
    assert shown.startswith('Date:         1 Dec 2001 12:00 +0000, delivered ')
    assert '\nFrom:         Ștefan <' in shown and '\nSender:       Robot <' in shown
    assert '\n[2] message "Order 77.eml", ' in shown and '\n    [2.2] file-transfer "in.pdf"' in shown
    for_programs = x.mta.ctl('mailbox', 'read', 'ann', 'last')['text']
    assert '\nFrom:         Robot <' in for_programs and '\nAuthorized by: Ștefan <' in for_programs
    assert export('2.2') == (0, 'DATA', '')
    assert [export(part)[0] for part in ('2.3', '1.1', '0', '2.', '2..2')] == [1, 1, 1, 2, 2]
    assert reply()[::2] == (0, '')

    assert '\nFrom:         Jörg <jörg@example.org>\n' in read('From: Jörg <jörg@example.org>')
    code, _, told = reply()
    assert code == 1 and "the author's Internet address cannot be represented" in told

    read('From: jo@example.org\nReply-To: jörg@example.org')
    code, _, told = reply()
    assert code == 0 and 'the Reply-To address cannot be represented' in told

    x.mta.ctl('set', gateway_dn(x.here), 'extra-fields=false')
    wait_for(lambda: 'Mail fields' not in read(f'From: jörg@example.org\nKeywords: {next(numbers)}'),
             'mail without a field list')
    assert reply()[0] == 1
    named, bare = (str(email.message_from_bytes(bytes(mail.data), policy=email.policy.default)['To'])
                   for mail in x.wait_mails(2))
    assert named.endswith('tefan <jo@example.org>') and bare == 'jo@example.org'
