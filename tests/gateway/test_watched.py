# SPDX-License-Identifier: Apache-2.0
"""What x400d shows of a gateway beside a real Postfix, and what it takes some seconds to find out."""
import re
import smtplib

import pytest

from harness.api import Api
from harness.mta import wait_for
from harness.postfix import CAROL, DAVE, MAPPED, OUTSIDE, Office

pytestmark = pytest.mark.needs('postfix')


@pytest.fixture(name='office')
def office_fixture():
    with Office() as office:
        yield office.start()
        office.show()


def until(office, state, source):
    def gateways():
        listed = Api(office.mta).get('/v1/gateways')
        return [g for g in listed if (g['state'], g.get('source')) == (state, source)]
    return wait_for(gateways, f'the gateway is {state}, {source}', 90, 0.2)[0]


def stopped_by(office):
    return [m['rule'] for m in Api(office.mta).get('/v1/attention') if m['level'] == 'stopped']


def test_x400d_has_the_words_of_postfix_and_the_refusals(office):
    def recipients(text):
        found = Api(office.mta).get('/v1/track/search', filter=text)['items']
        return [r for message in found for r in message['recipients'] if 'reply' in r]

    office.send([DAVE])
    [passed] = wait_for(lambda: recipients(f'to:{DAVE}'), 'the reply is tracked')
    queue_id = re.fullmatch(r'the mail server says 250 Ok: queued as (\w+)', passed['reply'])[1]
    wait_for(lambda: queue_id in office.postfix.log.read_text(), "the name leads to Postfix's log")

    with office.postfix.session(OUTSIDE) as client, pytest.raises(smtplib.SMTPRecipientsRefused):
        client.sendmail(CAROL, [f'nobody@{MAPPED}'], b'Subject: x\r\n\r\n')
    [refused] = wait_for(lambda: recipients(f'from:{CAROL} outcome:refused'), 'the refusal is tracked')
    assert refused['address'] == f'nobody@{MAPPED}' and refused['reply'].startswith('550 5.1.1')

    office.mta.ctl('set', office.mta.place.server, 'alert-grace=0')
    office.postfix.kill()
    office.mta.run('ping', 'to gate')
    assert 'the mail server is not available' in until(office, 'blocked', 'told')['why']
    assert stopped_by(office) == ['gateway-blocked']
    office.postfix.start()
    until(office, 'running', 'told')  # without any mail or call


def test_a_killed_gateway_is_found_and_a_silent_one_can_be_excused(office):
    until(office, 'running', 'told')
    office.gateway.kill()
    assert 'cannot be reached' in until(office, 'stopped', 'tested')['why']
    wait_for(lambda: stopped_by(office) == ['gateway-stopped'], 'it needs attention')
    assert not office.mta.queue()

    # Without the control socket it tells nothing, like a gateway on another host.
    office.gateway.configure({'control': None, 'directory': str(office.mta.seed)})
    office.gateway.start()
    assert until(office, 'blocked', 'tested')['silent']
    [alarm] = [m for m in Api(office.mta).get('/v1/attention') if m['rule'] == 'gateway-blocked']
    Api(office.mta).post('/v1/attention', {'id': alarm['id'], 'dismiss': True})
    assert 'version' not in until(office, 'running', 'tested')
    assert not stopped_by(office) and not office.mta.events(20062)


def test_another_mta_at_the_address_is_not_taken_for_the_gateway(office):
    office.gateway.stop()
    itself = office.mta.place
    office.mta.ctl('set', 'to gate', f'remote-hosts={itself.address}', f'remote-port={itself.port}')
    gateway = until(office, 'stopped', 'tested')
    assert gateway['other-answers']
    assert f'is not responding: the program on port {itself.port} is not the gateway' in gateway['summary']


def test_a_postfix_that_cannot_open_the_sockets_is_noticed_without_mail(office):
    office.gateway.configure({'socket-group': 'root'})
    office.gateway.restart()
    assert "Postfix cannot open the gateway's sockets" in until(office, 'blocked', 'told')['why']
    office.gateway.configure({'socket-group': 'postfix'})
    office.gateway.restart()
    until(office, 'running', 'told')
