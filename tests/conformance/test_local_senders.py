# SPDX-License-Identifier: Apache-2.0
"""Mail from a neighbour in the name of a local user (docs/reference/delivery.md)."""
import pytest
from harness import apdu
from harness.api import Api
from harness.ber import integer, tlv
from harness.mta import wait_for
from harness.tester import WANTS_FAILURE, ipm

ORIGINATOR_REFUSED = 20131


def recipients(*addresses):
    return [apdu.To(address, indicators=WANTS_FAILURE) for address in addresses]


def in_quarantine(bed):
    return bed.iut.ctl('queue', 'list', '--filter', 'kind:quarantine')['items']


def send_back(tester, got, content, *to):
    """Forwards a message without any history, as 1984 P1 does."""
    envelope = tlv(0x31, got.identifier, got.envelope.child(0x60).encoded(), integer(apdu.P2, 0x46),
                   apdu.trace(tester.user('mta')), apdu.recipients(recipients(*to), False))
    tester.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, content)))


def test_a_forgery_is_quarantined_until_the_neighbour_is_allowed(bed):
    one, two, _ = bed.start()
    ann, bob, far = bed.user('ann'), bed.user('bob'), two.user('far')
    one.transfer(apdu.message(ann, recipients(bob, far), 'forged', ipm()))
    [item] = in_quarantine(bed)
    assert 'spoofed sender' in item['reason']
    assert bed.iut.messages('ann') == bed.iut.messages('bob') == two.take() == []
    bed.iut.wait_event(ORIGINATOR_REFUSED)
    wait_for(lambda: 'in quarantine' in bed.iut.run('health')[1], 'the alert')
    assert 'spoofed sender' in bed.iut.run('--json', 'track', 'forged')[1]
    route = Api(bed.iut).get('/v1/route', address=far, originator=ann, source=bed.connector(1), forecast=1)
    assert route['originator-refused']
    assert route['forecast']['text'].startswith('is quarantined: spoofed sender')
    _, out, err = bed.iut.run('route', far, '--from', ann, '--source', bed.connector(1))
    assert 'would be refused' in out and 'non-delivery' not in out and 'bounce' not in out + err

    status, _, complaint = bed.iut.run('queue', 'release', item['item'])
    assert status == 1 and 'the sender is spoofed' in complaint
    bed.iut.ctl('set', 'to amhsland-1', 'originators+=ann', f'originators+={one.place.space}')
    bed.iut.ctl('queue', 'release', item['item'])
    one.transfer(apdu.message(ann, recipients(bob), 'allowed', ipm()))
    [], [got], [] = bed.outcome()
    assert (got.originator, got.content) == (ann, ipm())
    assert len(bed.iut.messages('bob')) == 2 and in_quarantine(bed) == []


def test_the_address_of_another_partner_passes(bed):
    one, two, three = bed.start()
    to = recipients(bed.user('bob'), three.user('far'))
    one.transfer(apdu.message(two.user('tess'), to, 'detour', ipm()))
    [], [], [_] = bed.outcome()
    assert len(bed.iut.messages('bob')) == 1


@pytest.mark.parametrize('conformance', ['1988-normal', '1984'])
def test_own_mail_comes_back_but_its_identifier_admits_no_other(bed, conformance):
    one, two, _ = bed.start({bed.connector(1): {'conformance': conformance}})
    bed.iut.ctl('send', '--from', bed.user('ann'), '--to', one.user('list'), '--text', 'Grüße')
    [got], [], [] = bed.outcome()
    send_back(one, got, got.content, bed.user('bob'), two.user('far'))
    [], [relayed], [] = bed.outcome()
    assert relayed.identifier == got.identifier and len(bed.iut.messages('bob')) == 1

    send_back(one, got, ipm(), bed.user('bob'), two.user('other'))
    assert len(in_quarantine(bed)) == 1
    assert len(bed.iut.messages('bob')) == 1 and bed.iut.messages('ann') == []
