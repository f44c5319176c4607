# SPDX-License-Identifier: Apache-2.0
"""Autoresponders and mailing lists behind Postfix, to which X.400 lists and mailboxes pass mail on. Dave is
the machine, and Bob is the gateway's postmaster."""
import pytest

from gateway.test_postfix import letter
from harness.gateway import DOMAIN
from harness.postfix import ANN, CAROL, DAVE, MAPPED, Office

pytestmark = pytest.mark.needs('postfix')
POSTMASTER, TEAM = f'postmaster@{DOMAIN}', f'team@{MAPPED}'
MANY = 8  # rounds, after which an exchange counts as endless


@pytest.fixture(name='office')
def office_fixture():
    with Office() as office:
        office.start(postmaster=office.place.user('bob'), **{'local-domains': ['example.org']})
        office.mta.ctl('add', 'list', 'team', '--address', office.place.user('team'), '--member', 'ann',
                       '--member', office.x400(DAVE))
        yield office
        office.show()
        office.gateway.stop()


def run_machine(office, react):
    """Gives each of Dave's mails to react(), until no more arrives. Returns their number."""
    count = 0
    while count < MANY:
        office.settle()
        mails = office.postfix.take('dave', 0)
        if not mails:
            return count
        for mail in mails:
            react(mail)
        count += len(mails)
    pytest.fail('the exchange does not end')


def run_autoresponder(office):
    """It answers every return path, and neither sets nor obeys any field that would stop a loop."""
    def answer(mail):
        path = mail['Return-Path'].strip('<>')
        if path:
            office.mail(letter(path, 'I am away.\n', From=DAVE))
    return run_machine(office, answer)


def counts(office):
    return [len(office.mta.messages(user)) for user in ('ann', 'bob')]


@pytest.mark.parametrize('author', ['Internet', 'X.400'])
def test_an_automatic_reply_does_not_reach_the_members_of_a_list(office, author):
    if author == 'Internet':
        office.mail(letter(TEAM))
    else:
        office.mta.send('ann', ['team'])
    assert (run_autoresponder(office), counts(office)) == (1, [1, 1])
    assert 'I am away' in office.read('bob')


def test_a_forwarding_to_an_autoresponder_ends(office):
    office.mta.ctl('set', 'ann', f'deputy={office.x400(DAVE)}')
    office.mail(letter(ANN))
    assert (run_autoresponder(office), counts(office)) == (1, [0, 1])
    # The postmaster's own forwarding passes the answer on once, without a return path.
    for deputy in office.x400(DAVE), 'team':
        office.mta.ctl('set', 'ann', 'deputy=')
        office.mta.ctl('set', 'bob', f'deputy={deputy}')
        office.mail(letter(TEAM))
        assert run_autoresponder(office) == 2


def test_forwarded_mail_keeps_the_fields_that_stop_responders(office):
    fields = {'Precedence': 'bulk', 'X-Loop': CAROL, 'X-Auto-Response-Suppress': 'All'}
    office.mail(letter(TEAM, **fields))
    [mail] = office.postfix.take('dave', 1)
    assert {name: mail[name] for name in fields} == fields
    assert mail['Return-Path'] == f'<{POSTMASTER}>'


def test_a_circle_through_an_internet_list_ends_by_its_trace(office):
    """The list changes the subject in each round, so only the trace shows the loop."""
    def distribute(mail):
        mail.replace_header('Subject', '[list] ' + mail['Subject'])
        del mail['Delivered-To']
        office.mail(mail, from_addr=CAROL, to_addrs=[TEAM])
    office.mail(letter(TEAM))
    assert (run_machine(office, distribute), counts(office)) == (5, [5, 0])


def test_an_alias_that_leads_back_to_the_list_makes_no_second_copy(office):
    def redirect(mail):
        del mail['Delivered-To']
        office.mail(mail, from_addr=mail['Return-Path'].strip('<>'), to_addrs=[TEAM])
    office.mta.send('ann', ['team'])
    assert (run_machine(office, redirect), counts(office)) == (1, [1, 0])
