# SPDX-License-Identifier: Apache-2.0
"""Addresses in our own domain that are mistyped, or written with a blank ADMD."""
import time

from harness import apdu
from harness.api import Api
from harness.ber import decode, tlv

from conformance.test_lists import UNKNOWN

NO_AGREEMENT, LOOP = (1, 17), (1, 3)
PROVIDER = {'address-spaces': ['*']}


def outcomes(bed):
    """The results in the reports to tester 1. Nothing else may have been sent."""
    reports, *others = bed.outcome()
    assert others == [[], []]
    return {address: result for report in reports for address, result in report.outcomes.items()}


def test_a_mistyped_address_from_the_provider_is_unknown(bed):
    one, _, _ = bed.start({bed.connector(1): PROVIDER})
    ann = bed.user('ann')
    mistyped = [bed.user('nobody'), ann.replace('O=Test', 'O=Tset'), ann.replace('/O=Test', ''),
                ann.replace('/O=', '/OU1=Sales/O=')]
    foreign = ann.replace('IUTLAND', 'ELSEWHERE')
    one.send([*mistyped, foreign])
    assert outcomes(bed) == dict.fromkeys(mistyped, UNKNOWN) | {foreign: NO_AGREEMENT}
    answer = Api(bed.iut).get('/v1/route', address=mistyped[1], source=bed.connector(1))
    assert answer['unknown'] and 'no such local mailbox' in answer['no-route']


def test_a_name_that_neither_of_two_mtas_has_is_unknown(bed):
    """The two MTAs share our organization, and one in another domain."""
    hosted = '/S={}/O=Guest/PRMD=HOSTED/ADMD= /C=XX/'.format
    one, two, _ = bed.start({
        bed.here.server: {'share-address-space': True},
        bed.here.mailbox('guest'): {'addresses': [hosted('guest')]},
        bed.connector(1): {'address-spaces': [bed.lands[0].space, bed.here.space, 'C=XX; A= ; P=HOSTED']}})
    names = [bed.user('nobody'), hosted('nobody')]
    one.send(names)
    assert outcomes(bed) == dict.fromkeys(names, UNKNOWN)
    two.send(names)
    [relayed], [], [] = bed.outcome()
    assert relayed.responsible == names


def test_a_mistyped_address_that_the_provider_sends_back_is_unknown(bed):
    one, two, _ = bed.start({bed.connector(2): PROVIDER})
    ann, now = bed.user('ann'), time.time()
    mistyped, foreign = ann.replace('O=Test', 'O=Tset'), ann.replace('IUTLAND', 'ELSEWHERE')
    path = one.user('x'), ann, two.user('x')
    trace = tlv(0x69, *(decode(apdu.trace(step, now))[0].value for step in path))
    envelope, content = decode(one.message([mistyped, ann, foreign]))[0].members
    fields = [trace if field.tag == 0x69 else field.encoded() for field in envelope.members]
    two.transfer(tlv(apdu.MESSAGE, tlv(0x31, *fields), content.encoded()))
    assert outcomes(bed) == {mistyped: UNKNOWN, ann: LOOP, foreign: LOOP}


def under_carrier(bed, changes):
    """Our domain has the ADMD CARRIER, while bed.user() gives addresses with a blank ADMD."""
    def own(name):
        return {'addresses': [bed.user(name).replace('ADMD= ', 'ADMD=CARRIER')]}

    return bed.start({
        bed.here.base: {'gdi': {'country': 'XX', 'admd': 'CARRIER', 'prmd': 'IUTLAND'}},
        bed.here.mailbox('ann'): own('ann'), bed.here.mailbox('bob'): own('bob'),
        f'{bed.here.base}/cn=Distribution Lists/cn=team': own('team') | {'members': ['bob']},
        **changes})


def test_a_blank_admd_finds_our_recipients(bed):
    one, _, _ = under_carrier(bed, {bed.connector(2): PROVIDER})
    one.send([bed.user('ann'), bed.user('team'), bed.user('nobody')])
    assert outcomes(bed) == {bed.user('nobody'): UNKNOWN}
    assert [len(bed.iut.messages(user)) for user in ('ann', 'bob')] == [1, 1]
    for name in 'ann', 'team':
        assert Api(bed.iut).get('/v1/route', address=bed.user(name))['chosen'].endswith(f'={name}')

    others = [bed.user('ann').replace('ADMD= ', 'ADMD=RIVAL'), bed.user('ann').replace('C=XX', 'C=GB')]
    one.send(others)
    [], [relayed], [] = bed.outcome()
    assert relayed.responsible == others


def test_a_report_finds_an_originator_with_a_blank_admd(bed):
    one, two, _ = under_carrier(bed, {})
    bed.iut.ctl('set', 'to amhsland-1', 'originators=["*"]')
    one.transfer(apdu.message(bed.user('ann'), [two.user('far')], 'id', b'content'))
    [], [relayed], [] = bed.outcome()
    two.report(relayed, UNKNOWN)
    bed.iut.wait_reports('ann', 1)
