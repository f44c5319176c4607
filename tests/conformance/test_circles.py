# SPDX-License-Identifier: Apache-2.0
"""Circles that the envelope does not show: the neighbour submits what it gets as a new message, as the lists
of PP do, or speaks 1984 P1."""
import itertools
import time

import pytest
from harness import amhs, apdu
from harness.aftn import Message
from harness.api import Api
from harness.apdu import To
from harness.ber import bits, decode, integer, printable, tlv
from harness.mta import wait_for
from harness.tester import WANTS_FAILURE, ipm

from conformance.test_lists import dl, passed

CIRCLE_ENDED, REPORT_WITHHELD = 20306, 20307
LOOP, REDIRECTION_LOOP, HELD = (1, 3), (1, 27), 'held'
MANY = 12  # rounds, after which a circle counts as endless


def with_trace(octets, trace):
    envelope, content = decode(octets)[0].members
    fields = [trace if field.tag == 0x69 else field.encoded() for field in envelope.members]
    return tlv(apdu.MESSAGE, tlv(0x31, *fields), content.encoded())


def alerts(bed, rule):
    return [one for one in Api(bed.iut).get('/v1/attention') if one['rule'] == rule]


def held(bed):
    return [item['item'] for item in bed.iut.ctl('queue', 'list', '--filter', 'rule=mail-loop')['items']]


def sent(bed):
    """Like bed.outcome(), but held mail may stay, and the testers' lists are joined."""
    wait_for(lambda: all(item['state'] == 'held' for item in bed.iut.queue()), 'only held mail is queued')
    return [got for tester in bed.testers for got in tester.take()]


def go_round(bed, send_back):
    """Gives each message that leaves to send_back(). Returns their number, and the outcomes reported."""
    for rounds in range(MANY):
        got = sent(bed)
        if not got:
            return rounds, [HELD] * len(held(bed))
        if got[0].kind == apdu.REPORT:
            return rounds, [outcome for report in got for outcome in report.outcomes.values()]
        send_back(*got)
    pytest.fail('the circle does not end')


@pytest.mark.parametrize('back_from', [1, 2], ids=['the-neighbour', 'a-third-mta'])
def test_lists_that_contain_each_other(bed, back_from):
    ours = bed.user('ours')
    testers = bed.start(dl(bed, 'ours', 'bob', bed.lands[1].user('theirs')))
    testers[0].send([ours])

    def send_back(got):
        if len(bed.iut.messages('bob')) == 3:
            bed.iut.restart()
        testers[back_from].send([ours], content=got.content, sender='theirs-request')

    assert go_round(bed, send_back) == (5, [HELD])
    assert len(bed.iut.messages('bob')) == 5 and len(bed.iut.events(CIRCLE_ENDED)) == 1
    testers[back_from].send([ours], content=ipm(tlv(0x8e, b'news')), sender='theirs-request')
    assert len(bed.iut.messages('bob')) == 6


def encodings(author, text):
    """Yields one IPM again and again, each time with other octets."""
    members = [tlv(0x6b, printable('ipm-1')), tlv(0xa0, apdu.orname(author)), tlv(0xa8, tlv(0x14, b'Hello'))]
    for n in itertools.count(1):
        members.reverse()
        parameters = tlv(0x31, integer(5, 0x80) * (n % 2))
        part = tlv(0xa0, parameters, tlv(0x36, tlv(0x04, text[:n]), tlv(0x04, text[n:])))
        yield b'\xa0\x80' + tlv(0x31, *members) + b'\x30\x80' + part + bytes(4)


@pytest.mark.parametrize('size', [100, 8000])
@pytest.mark.parametrize('first_from, first_sender', [(0, 'tess'), (1, 'tess'), (1, 'theirs-request')],
                         ids=['a-third-party', 'the-neighbours-user', 'the-neighbours-list'])
def test_a_neighbour_that_reencodes_the_content(bed, first_from, first_sender, size):
    ours = bed.user('ours')
    testers = bed.start(dl(bed, 'ours', 'bob', bed.lands[1].user('theirs')), debug=False)
    contents = encodings(testers[first_from].user('tess'), b'text\r\n' * (size // 6))
    testers[first_from].send([ours], content=next(contents), sender=first_sender)
    assert go_round(bed, lambda _: testers[1].send([ours], content=next(contents), sender='theirs-request')) \
        == (5, [HELD])
    [alert] = wait_for(lambda: alerts(bed, 'mail-loop'), 'the alert')
    assert alert['severity'] == 'warning' and 'theirs-request' in alert['summary']
    for _ in range(MANY):  # the author may repeat the message
        testers[first_from].send([ours], content=next(contents))
    assert [got.kind for got in sent(bed)] == [apdu.MESSAGE] * MANY


def test_a_long_content_that_the_neighbour_reencodes_once(bed):
    ours = bed.user('ours')
    one, two, _ = bed.start(dl(bed, 'ours', 'bob', bed.lands[1].user('theirs')), debug=False)
    original, reencoded = itertools.islice(encodings(one.user('tess'), b'text\r\n' * 30_000), 2)
    one.send([ours], content=original)
    assert go_round(bed, lambda _: two.send([ours], content=reencoded, sender='theirs-request')) \
        == (6, [HELD])


def test_a_neighbour_that_keeps_the_address_of_an_author_behind_it(bed):
    ours, author = bed.user('ours'), bed.lands[2].user('tess')
    _, two, _ = bed.start(dl(bed, 'ours', 'bob', bed.lands[1].user('theirs')), debug=False)
    content, numbers = next(encodings(author, b'text')), itertools.count()

    def submit(domain_of):
        envelope = tlv(0x31, apdu.mts_id(domain_of, f'm{next(numbers)}'), apdu.orname(author),
                       integer(apdu.P22, 0x46), apdu.trace(domain_of),
                       apdu.recipients([To(ours, indicators=WANTS_FAILURE)], False))
        two.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, content)))

    submit(author)
    assert go_round(bed, lambda _: submit(two.user('theirs'))) == (5, [HELD])


def test_a_loop_that_begins_at_a_third_site_can_be_released(bed):
    ours = bed.user('ours')
    one, _, three = bed.start(dl(bed, 'ours', 'bob', bed.lands[1].user('theirs')))
    content = next(encodings(one.user('tess'), b'text'))

    def send_back(_=None):
        three.send([ours], content=content, sender='third-request')

    send_back()
    assert go_round(bed, send_back) == (5, [HELD])
    bed.iut.run('--yes', 'queue', 'release', '--all')
    assert len(held(bed)) == 1
    bed.iut.ctl('--yes', 'queue', 'release', '--filter', 'rule=mail-loop')
    assert go_round(bed, send_back) == (1, [HELD])
    assert len(bed.iut.messages('bob')) == 6


def rule(bed, action):
    return {f'{bed.here.base}/cn=Configuration/cn=Rules/cn=r1':
            {'position': 1, 'condition': 'to:ann', 'action': action, 'target': bed.lands[1].user('far')}}


@pytest.mark.parametrize('cause, delivered', [('redirect', 0), ('copy', 6), ('deliver-to-both', 5)])
def test_a_circle_through_a_rule_or_a_forwarded_copy(bed, cause, delivered):
    """Of a rule's copy, only the copy is held."""
    ann = bed.user('ann')
    both = {bed.here.mailbox('ann'): {'deputy': bed.lands[1].user('far'), 'deliver-to-both': True}}
    one, two, _ = bed.start(both if cause == 'deliver-to-both' else rule(bed, cause), debug=False)
    one.send([ann], content=next(encodings(one.user('tess'), b'text')))
    assert go_round(bed, lambda got: two.send([ann], content=got.content, sender='far')) == (5, [HELD])
    assert len(bed.iut.messages('ann')) == delivered
    bed.iut.ctl('queue', 'release', *held(bed))
    [], [_], [] = bed.outcome()
    assert len(bed.iut.messages('ann')) == (6 if delivered else 0)


def test_a_circle_through_the_default_recipient(bed):
    far, allowed = bed.lands[1].user('far'), bits('001', 0x48)
    one, two, _ = bed.start({bed.here.server: {'default-recipients': [{'space': bed.here.space, 'to': far}]}})
    one.send([bed.user('gone')], allowed)
    assert go_round(bed, lambda _: two.send([bed.user('gone')], allowed, sender='far')) == (5, [HELD])


def test_distress_traffic_is_never_held(bed):
    """It bounces at the limit on its pace."""
    _, two, _ = bed.start(dl(bed, 'ours', bed.lands[1].user('theirs')), debug=False)
    bed.iut.ctl('set', 'to amhsland-3', 'address-spaces+=C=XX; A=ICAO')
    content = ipm(amhs.basic_part(Message('MAYDAY', 'SS')))
    two.transfer(*(two.message([bed.user('ours')], integer(2, 0x47), content=content, sender='theirs-request')
                   for _ in range(102)))
    kinds = [got.kind for got in sent(bed)]
    assert (kinds.count(apdu.MESSAGE), kinds.count(apdu.REPORT), held(bed)) == (101, 1, [])


def test_deputies_of_each_other(bed):
    ann = bed.user('ann')
    _, two, _ = bed.start({bed.here.mailbox('ann'): {'deputy': bed.lands[1].user('far')}})
    two.send([ann])
    assert go_round(bed, lambda got: two.send([ann], content=got.content, sender='far')) == (5, [HELD])
    assert len(bed.iut.events(CIRCLE_ENDED)) == 1


def test_deputies_whose_neighbour_renews_the_trace_only(bed):
    one, two, _ = bed.start({bed.here.mailbox('ann'): {'deputy': bed.lands[1].user('far')}})
    first = one.send([bed.user('ann')], when=time.time() - 60)
    assert go_round(bed, lambda _: two.transfer(with_trace(first.octets, apdu.trace(two.user('far'))))) == \
        (1, [REDIRECTION_LOOP])


def test_what_is_merely_repeated_passes(bed):
    far = bed.lands[1].user('far')
    one, two, _ = bed.start(dl(bed, 'wide', far) | dl(bed, 'near', 'bob') |
                            {bed.here.mailbox('ann'): {'deputy': far}}, debug=False)
    one.transfer(*(one.message([bed.user('wide')]) for _ in range(MANY)))
    two.transfer(*(two.message([bed.user('near')], content=b'alive') for _ in range(MANY)))
    now = time.time()  # and copies of one message, which lists behind the deputy's connector have made
    two.transfer(*(apdu.message(two.user('tess'), [bed.user('ann')], 'one', b'copy', when=now,
                                more=[passed(two.user(f'list{n}'))]) for n in range(MANY)))
    assert [len(got) for got in bed.outcome()] == [0, 2 * MANY, 0]
    assert len(bed.iut.messages('bob')) == MANY


def test_what_returns_over_1984_is_delivered_once_and_a_routing_loop_ends(bed):
    one, two, three = bed.start({bed.connector(2): {'conformance': '1984'}})
    two.mode = '1984'

    def returned(sent, to, visits):
        """The message for this recipient, after it has passed through x400d and the partner so often."""
        way = [decode(apdu.trace(user))[0].value for user in (bed.user('x'), two.user('x'))] * visits
        fields = [field.encoded() for field in sent.envelope.members if field.tag not in (0xa2, 0x69)]
        envelope = tlv(0x31, *fields, apdu.recipients([To(to, indicators=WANTS_FAILURE)], False),
                       tlv(0x69, sent.envelope.child(0x69).value, *way))
        two.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, sent.content)))
        reports, _, relayed = bed.outcome()
        return [outcome for report in reports for outcome in report.outcomes.values()], len(relayed)

    sent = one.send([two.user('old')])
    [], [_], [] = bed.outcome()
    assert returned(sent, bed.user('bob'), 1) == returned(sent, bed.user('bob'), 2) == ([], 0)
    assert len(bed.iut.messages('bob')) == 1
    assert returned(sent, bed.user('ann'), 4) == ([LOOP], 0)
    assert returned(sent, three.user('far'), 1) == ([], 1)
    assert returned(sent, three.user('far'), 2) == ([LOOP], 0)
    assert returned(sent, two.user('old'), 1) == ([LOOP], 0)


@pytest.mark.parametrize('keeps_trace, expected', [(True, 2), (False, 8)])
def test_a_list_that_sends_our_reports_to_its_members(bed, keeps_trace, expected):
    _, two, _ = bed.start({bed.here.server: {'dead-letter-mailbox': bed.here.mailbox('ann')}})

    def distribute(content, to='gone', trace=None):
        octets = two.message([To(bed.user(to), indicators=WANTS_FAILURE)], passed(two.user('theirs')),
                             content=content, sender='theirs-request')
        two.transfer(with_trace(octets, trace) if trace else octets)
        return bed.outcome()[1]

    reports, rounds = distribute(b'hello'), 0
    while reports and rounds < MANY:
        [report], rounds = reports, rounds + 1
        way = tlv(0x69, report.envelope.child(0x69).value, decode(apdu.trace(two.user('x')))[0].value)
        reports = distribute(b'not delivered: ' + report.identifier, trace=keeps_trace and way)
    assert rounds == expected
    assert len(bed.iut.events(REPORT_WITHHELD)) == len(bed.iut.messages('ann')) == 1
    assert len(distribute(b'hello', to='another')) == 1
    for _ in range(MANY):  # a sender is told every time
        two.send([bed.user('gone')])
    assert len(bed.outcome()[1]) == MANY


@pytest.mark.parametrize('to', ['wide', 'ann'])
def test_a_sender_behind_the_same_connector_may_repeat_himself(bed, to):
    far = bed.lands[1].user('far')
    _, two, _ = bed.start(dl(bed, 'wide', far) | {bed.here.mailbox('ann'): {'deputy': far}}, debug=False)
    for _ in range(MANY):
        two.send([bed.user(to)], content=b'alive')
    assert [got.kind for got in bed.outcome()[1]] == [apdu.MESSAGE] * MANY
