# SPDX-License-Identifier: Apache-2.0
"""Whom the gateway refuses: in answer to Postfix's policy requests, and over LMTP."""
import contextlib
import itertools
import json
import re
import socket

from harness.crossing import SENDER, letter
from harness.mta import HANGS, wait_for

FRIEND = 'zoe@example.org'
NO_POLICY, SOURCE_UNTOLD = 20507, 20514


def request(sender, recipient):
    return f'request=smtpd_access_policy\nsasl_sender=\nsender={sender}\nrecipient={recipient}\n\n'.encode()


def ask(path, *pieces):
    with socket.socket(socket.AF_UNIX) as line:
        line.settimeout(HANGS)
        line.connect(str(path))
        for piece in pieces:
            line.sendall(piece)
        line.shutdown(socket.SHUT_WR)
        with line.makefile() as replies:
            return re.findall(r'action=(.*)\n\n', replies.read())


def test_what_the_mta_would_return_is_refused_at_rcpt(crossing, world):
    def policy(sender, user):
        [action] = ask(world.directory / 'policy', request(sender, x.internet(user)))
        assert 'S=' not in action.replace(f'S={user}', '')  # no deputy is named
        return action[:9].replace('DUNNO', ok)

    def lmtp(sender, user):
        with contextlib.closing(x.lmtp()) as client:
            client.mail(sender)
            code, text = client.rcpt(x.internet(user))
            if code == 250 and policy(sender, user) != ok:  # it has to see that this is no repetition
                assert sender
                code, text = client.data(letter('is refused'))
        return f'{code} {text[:5].decode()}'

    x, ok = crossing({'policy': str(world.directory / 'policy')}), '250 2.1.5'
    here, zoe = x.here, f'{x.here.space}; O=MailGate; DDA:RFC-822=zoe(a)example.org'
    mailboxes = {'left': {'enabled': False}, 'heir': {'enabled': False, 'deputy': 'bob'},
                 'picky': {'accept-from': [zoe]}, 'shy': {'reject-from': [zoe]}, 'via': {'deputy': 'picky'},
                 'lost': {'deputy': here.user('nobody')}, 'di': {'deputy': 'ed'}, 'ed': {'deputy': 'di'},
                 'alone': {'deputy': 'empty'}, 'full': {'quota': 1}}
    lists = {'closed': {'members': ['ann', zoe], 'accept-from': ['closed']}, 'empty': {},
             'old': {'members': ['ann', 'left']}}
    objects = {f'{here.base}/cn={folder}/cn={name}': {'addresses': [here.user(name)], **more}
               for folder, kind in (('Recipients', mailboxes), ('Distribution Lists', lists))
               for name, more in kind.items()}
    x.mta.ctl('apply', '-', text_input=json.dumps({'objects': objects}).encode())

    # For a stranger, a friend, and the null sender, with which mail servers verify addresses.
    closed = ['550 5.7.1', ok, ok]
    for user, wanted in {'left': ['550 5.2.1'] * 3, 'heir': [ok] * 3, 'picky': closed, 'via': closed,
                         'closed': closed, 'shy': [ok, '550 5.7.1', ok], 'lost': ['550 5.1.1'] * 3,
                         'di': ['550 5.4.6'] * 3, 'alone': ['550 5.2.4'] * 3, 'empty': ['550 5.2.4'] * 3,
                         'old': [ok] * 3}.items():
        for way in policy, lmtp:
            assert [way(sender, user) for sender in (SENDER, FRIEND, '')] == wanted, (way, user)
    assert x.codes(letter('is taken'), ['via', 'closed'], FRIEND) == ['250 2.0.0'] * 2
    assert len(x.mta.messages('picky')) == len(x.mta.messages('ann')) == 1

    assert x.codes(letter('fills it', b'hello\r\n' * 200), ['full']) == ['250 2.0.0']
    assert [policy(SENDER, 'full'), policy('', 'full'), lmtp(SENDER, 'full')] == \
        ['550 5.2.2', ok, '550 5.2.2']

    for default, wanted in ('bob', ok), ('left', '550 5.2.1'), ('empty', '550 5.2.4'):
        server = {**x.site['objects'][here.server],
                  'default-recipients': [{'space': here.space, 'to': default}]}
        x.mta.ctl('apply', '-', text_input=json.dumps({'objects': {here.server: server}}).encode())
        assert policy(SENDER, 'nobody') == wanted


def test_a_mail_server_that_vouches_for_nobody_is_told_once(crossing):
    x = crossing()
    for subject in 'one', 'two':
        assert x.codes(letter(subject), ['ann'], x.internet('bob')) == ['250 2.0.0']
    assert ['O=MailGate' in message['originator'] for message in x.mta.messages('ann')] == [True] * 2
    assert len(x.gateway.events(SOURCE_UNTOLD)) == 1


def test_postfix_is_answered_however_its_questions_are_cut(crossing, world):
    x = crossing({'policy': str(world.directory / 'policy')})
    asked = (request(SENDER, x.internet('ann')) + request('', x.internet('no body')) + b'other=a\n\n' +
             request('e' * 9000, x.internet('ann')) + request(SENDER, 'postmaster') + b'sender=')
    for size in 3, len(asked):
        actions = ask(world.directory / 'policy', *(asked[n:n + size] for n in range(0, len(asked), size)))
        assert [action[:9] for action in actions] == ['DUNNO', '550 5.1.1', '451 4.3.5', '553 5.1.3', 'DUNNO']


def test_gateway_says_if_postfix_cannot_ask_and_passes_mail(crossing, world):
    x = crossing({'policy': str(world.directory / 'missing/policy')})
    assert len(x.gateway.events(NO_POLICY)) == 1 and x.codes(letter('passes')) == ['250 2.0.0']


def test_only_further_mails_of_a_connection_rely_on_an_earlier_yes(crossing, world):
    """Not for long, and not for another sender. All others learn at once that somebody has left."""
    def reply_to(user, sender=SENDER):
        busy.rset()
        busy.mail(sender)
        code = busy.rcpt(x.internet(user))[0]
        return busy.data(letter(next(subjects)))[0] if code == 250 else code

    x, subjects = crossing({'policy': str(world.directory / 'policy')}), itertools.count()
    x.mta.ctl('set', 'bob', f'reject-from={x.here.space}; O=MailGate; DDA:RFC-822=zoe(a)example.org')
    with contextlib.closing(x.lmtp()) as busy:
        busy.sendmail(SENDER, [x.internet('ann')], letter('first'))
        replies = [reply_to('bob'), reply_to('bob', FRIEND), reply_to('nobody'), reply_to('bob')]
        assert replies == [250, 550, 550, 250]
        x.mta.ctl('set', 'bob', 'enabled=false')
        assert ask(world.directory / 'policy', request(SENDER, x.internet('bob')))[0].startswith('550 5.2.1')
        assert x.codes(letter('second'), ['bob']) == ['550 5.2.1']
        wait_for(lambda: reply_to('bob') == 550, 'the yes is forgotten')


def test_a_claimed_name_counts_only_for_reject_from(crossing):
    x, home = crossing(), 'bob@home.example'
    x.mta.ctl('add', 'alias', home, 'bob')
    x.mta.ctl('set', 'ann', f'reject-from={home}')
    x.mta.ctl('set', 'bob', f'accept-from={home}')
    x.gateway.restart()
    assert x.codes(letter('claimed'), ['ann', 'bob'], home) == ['550 5.7.1'] * 2
    assert x.codes(letter('other'))[0].startswith('250')
