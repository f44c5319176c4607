# SPDX-License-Identifier: Apache-2.0
"""Distribution lists."""
import time

import pytest
from harness import apdu
from harness.api import Api
from harness.apdu import FOR_DELIVERY, To, extension, extensions, orname, utc
from harness.ber import bits, integer, tlv
from harness.received import DELIVERED, address
from harness.tester import WANTS_FAILURE, WANTS_NOTHING

element = pytest.mark.element
UNKNOWN, TOO_LONG, PROHIBITED, NO_PERMISSION, FAILURE = (1, 0), (1, 7), (1, 28), (1, 29), (1, 30)
HISTORY, WAY_BACK, REPORTING_LIST, EXEMPTED = 26, 30, 31, 42
DL = 3  # type-of-MTS-user
NO_LISTS = extensions(extension(3, integer(1, 0x0a), FOR_DELIVERY))
DISCLOSE, RETURN_CONTENT = bits('1', 0x48), bits('0001', 0x48)


def dl(bed, name, *members, **more):
    more = {key.replace('_', '-'): value for key, value in more.items()}
    return {f'{bed.here.base}/cn=Distribution Lists/cn={name}':
            {'addresses': [bed.user(name), bed.user(name + '-alias')], 'members': list(members), **more}}


def passed(*lists):
    return extensions(extension(HISTORY, tlv(0x30, *(tlv(0x30, orname(name), utc()) for name in lists))))


def names(received, number=HISTORY):
    return [address(step.child(0x60)) for step in received.extensions[number].members]


def outcomes(reports):
    return sorted((result.address, result.outcome) for report in reports for result in report.results)


@element('A-T5', 'Use of distribution list', 'DL expansion history indication')
def test_nested_lists_in_a_loop_serve_each_member_once(bed):
    x, y, z = (land.user('m') for land in bed.lands)
    outer, inner = bed.user('outer'), bed.user('inner')
    one, _, three = bed.start(dl(bed, 'outer', 'ann', x, y, 'inner') |
                              dl(bed, 'inner', bed.user('ann'), 'bob', y.upper(), z, bed.user('outer-alias')))
    sent = one.send([bed.user('ann'), outer], DISCLOSE)
    [to_x], [to_y], [to_z] = bed.outcome()
    for got, member, lists in ((to_x, x, [outer]), (to_y, y, [outer]), (to_z, z, [outer, inner])):
        assert [(r.address, r.number) for r in got.recipients] == [(member, 2)]
        assert (got.identifier, got.originator) == (sent.identifier, sent.originator)
        assert got.content == sent.content and names(got) == lists
        assert [(s.prmd, s.expanded) for s in got.trace] == [('AMHSLAND-1', False), ('IUTLAND', True)]
    assert [len(bed.iut.messages(user)) for user in ('ann', 'bob')] == [1, 1]
    assert len(bed.iut.events(20302)) == 1

    three.report(to_z, UNKNOWN)
    [report], [], [] = bed.outcome()
    assert (report.destination, report.outcomes) == (sent.originator, {z: UNKNOWN})
    assert names(report, WAY_BACK) == [sent.originator, outer, inner]


@element('A-T5')
def test_a_list_within_the_list_of_another_mta(bed):
    theirs, ours, member = bed.lands[1].user('theirs'), bed.user('ours'), bed.lands[2].user('m')
    one, _, _ = bed.start(dl(bed, 'ours', theirs, member, bed.user('gone')))
    one.send([ours], passed(theirs), report=True)
    [], reports, [got] = bed.outcome()
    assert names(got) == [theirs, ours]
    assert {report.destination for report in reports} == {theirs}
    assert outcomes(reports) == [(bed.user('gone'), UNKNOWN), (ours, DELIVERED)]

    one.send([ours], passed(bed.user('ours-alias'), theirs), report=True)
    assert bed.outcome() == [[], [], []]
    one.send([ours], passed(*(one.user(f'list{n}') for n in range(20))))
    [report], [], [] = bed.outcome()
    assert report.outcomes == {ours: FAILURE}


@element('Use of distribution list')
def test_a_loop_through_1984_ends_without_a_history(bed):
    theirs, ours = bed.lands[1].user('theirs'), bed.user('ours')
    one, two, _ = bed.start(dl(bed, 'ours', 'ann', theirs) | {bed.connector(2): {'conformance': '1984'}})
    two.mode = '1984'
    sent = one.send([ours])
    [], [got], [] = bed.outcome()
    assert not got.extensions
    members = tlv(0xa2, *(apdu.recipient(To(to, indicators=WANTS_FAILURE), 7, False)
                          for to in (ours, bed.user('ann'))))
    same = [field.encoded() for field in got.envelope.members if field.tag not in (0xa2, 0x69, 0x46)]
    for trace in (got.envelope.child(0x69), sent.envelope.child(0x69)):  # whole, and cut short
        envelope = tlv(0x31, *same, integer(2, 0x46), trace.encoded(), members)
        two.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, b'converted')))
        assert bed.outcome() == [[], [], []]
    assert len(bed.iut.messages('ann')) == 1


@element('A-T7', 'DL expansion prohibited')
def test_prohibition_stops_lists_only(bed):
    one, two, _ = bed.start(dl(bed, 'all', 'ann'))
    one.send([bed.user('all'), bed.user('bob'), two.user('far')], NO_LISTS)
    [report], [relayed], [] = bed.outcome()
    assert report.outcomes == {bed.user('all'): PROHIBITED}
    assert relayed.extensions[3].number() == 1
    assert [len(bed.iut.messages(user)) for user in ('ann', 'bob')] == [0, 1]


@element('Use of distribution list')
def test_who_may_submit_and_probes(bed):
    tess, closed = bed.lands[0].user('tess'), bed.user('closed')
    one, two, _ = bed.start(dl(bed, 'closed', 'ann', accept_from=[tess, 'door'], message_size_limit=2) |
                            dl(bed, 'door', 'closed'))
    for tester, more, size, expected in ((one, [], 9, DELIVERED), (one, [], 3000, TOO_LONG),
                                         (one, [NO_LISTS], 9, PROHIBITED), (two, [], 9, NO_PERMISSION)):
        tester.probe([closed], *more, size=size)
        assert outcomes(sum(bed.outcome(), [])) == [(closed, expected)]
    two.send([closed])
    [], [report], [] = bed.outcome()
    assert report.outcomes == {closed: NO_PERMISSION} and not bed.iut.messages('ann')
    two.send([bed.user('door')])
    assert bed.outcome() == [[], [], []] and len(bed.iut.messages('ann')) == 1


@element('Use of distribution list')
def test_who_is_told_of_a_member_that_fails(bed):
    member, owner = bed.lands[1].user('gone'), bed.lands[2].user('owner')
    told = {'nobody': (0, 0), 'originator': (1, 0), 'owner': (0, 1), 'both': (1, 1)}
    lists = dl(bed, 'plain', bed.user('typo'), 'bob', owner=owner)
    for name in told:
        lists |= dl(bed, 'to-' + name, member, owner=owner, report_failures_to=name)
    one, two, _ = bed.start(lists)
    for name, (originators, owners) in told.items():
        one.send([bed.user('to-' + name)])
        [], [got], [] = bed.outcome()
        assert got.recipients[0].indicators == (WANTS_FAILURE if originators else WANTS_NOTHING)
        two.report(got, UNKNOWN)
        back, [], aside = bed.outcome()
        assert outcomes(back) == [(member, UNKNOWN)] * originators
        assert outcomes(aside) == [(member, UNKNOWN)] * owners
        for report in aside:
            assert report.destination == owner and report.results[0].indicators[3:5] != '00'
            assert address(report.extensions[REPORTING_LIST]) == bed.user('to-' + name)

    sent = one.send([bed.user('plain')], RETURN_CONTENT)
    [back], [], [aside] = bed.outcome()
    assert back.outcomes == aside.outcomes == {bed.user('typo'): UNKNOWN}
    assert (back.content, aside.content) == (sent.content, None)
    assert len(bed.iut.messages('bob')) == 1 and len(bed.iut.events(20303)) == 5


@element('Use of distribution list')
def test_what_a_delivery_report_is_about(bed):
    about = {'list': ['list'], 'members': ['ann'], 'both': ['ann', 'both']}
    lists = {}
    for name in about:
        lists |= dl(bed, name, 'ann', report_delivery_of=name)
    one, _, _ = bed.start(lists)
    for name, expected in about.items():
        one.send([bed.user(name)], report=True)
        reports, [], [] = bed.outcome()
        assert outcomes(reports) == [(bed.user(user), DELIVERED) for user in expected]
        assert all((r.type_of_user == DL) == (r.address == bed.user(name))
                   for each in reports for r in each.results)


@element('Use of distribution list')
def test_mail_that_reaches_nobody_bounces(bed):
    many = [f'empty{n}' for n in range(300)]
    lists = dl(bed, 'wide', *many, owner='ann', report_failures_to='owner') | dl(bed, 'deep', 'wide')
    lists |= dl(bed, 'yin', 'yang') | dl(bed, 'yang', 'yin')
    for name in many:
        lists |= dl(bed, name)
    one, two, _ = bed.start(lists)
    for name in map(bed.user, ('empty0', 'wide', 'deep', 'yin')):
        one.send([name], report=True)
        one.send([name], passed(two.user('theirs')), report=True)
        one.probe([name])
        to_sender, to_their_list, [] = bed.outcome()
        assert (outcomes(to_sender), outcomes(to_their_list)) == ([(name, FAILURE)] * 2, [(name, FAILURE)])
        assert Api(bed.iut).get('/v1/route', address=name)['obstacle'] == 'empty-list'


@element('Use of distribution list')
def test_a_list_bounces_only_if_no_member_gets_the_message(bed):
    ann, staff, duty = bed.user('ann'), bed.user('staff'), bed.user('duty')
    one, _, _ = bed.start(dl(bed, 'empty') | dl(bed, 'duty', 'ann') |
                          dl(bed, 'staff', 'empty', 'duty', 'bob'))

    def failures(to, *exempted):
        names = tlv(0x31, *(orname(bed.user(name)) for name in exempted))
        one.send(to, *([extensions(extension(EXEMPTED, names))] if exempted else []))
        return outcomes(bed.outcome()[0])

    assert failures([staff]) == failures([staff, duty]) == failures([duty, ann]) == []
    assert failures([staff], 'ann') == failures([duty, ann], 'ann') == []
    assert failures([duty], 'ann') == [(duty, FAILURE)]
    assert failures([staff], 'duty', 'bob') == [(staff, FAILURE)]
    assert [len(bed.iut.messages(user)) for user in ('ann', 'bob')] == [4, 3]
    forecast = Api(bed.iut).get('/v1/route', address=staff, forecast='true')['forecast']
    assert [end['outcome'] for end in forecast['recipients']] == ['reached'] * 2


@element('Use of distribution list')
def test_copies_that_arrive_apart_serve_a_member_once(bed):
    far, ann, bob = bed.lands[1].user('far'), bed.user('ann'), bed.user('bob')
    one, _, _ = bed.start(dl(bed, 'first', 'ann', 'bob', far) | dl(bed, 'second', 'ann', far))
    now, to = time.time(), [bob, bed.user('first'), bed.user('second'), ann]
    for name in to:
        one.transfer(apdu.message(one.user('tess'), [name], 'split', b'content', report=True, when=now))
    reports, [got], [] = bed.outcome()
    assert got.responsible == [far] and outcomes(reports) == sorted((name, DELIVERED) for name in to)
    assert [len(bed.iut.messages(user)) for user in ('ann', 'bob')] == [1, 1]


@element('Use of distribution list')
def test_recipients_and_the_exempted_are_left_out(bed):
    named, exempt = bed.lands[1].user('named'), bed.lands[2].user('exempt')
    one, _, _ = bed.start(dl(bed, 'all', named, exempt, 'ann', 'bob'))
    one.send([bed.user('all'), named],
             extensions(extension(EXEMPTED, tlv(0x31, orname(exempt), orname(bed.user('ann'))))))
    [], [got], [] = bed.outcome()
    assert got.responsible == [named] and HISTORY not in got.extensions and not got.trace[-1].expanded
    assert [len(bed.iut.messages(user)) for user in ('ann', 'bob')] == [0, 1]


@element('Use of distribution list')
def test_a_report_without_a_way_back_goes_to_the_owner(bed):
    far = bed.lands[1].user('far')
    _, two, _ = bed.start(dl(bed, 'owned', far, owner='ann') | dl(bed, 'orphan', far) |
                          dl(bed, 'vain', far, owner=bed.user('vain')))
    for name in ('owned', 'orphan', 'vain'):
        bed.iut.ctl('send', '--from', bed.user(name), '--to', far, '--text', 'hello')
        [], [got], [] = bed.outcome()
        two.report(got, UNKNOWN)
        assert bed.outcome() == [[], [], []]
    assert len(bed.iut.reports('ann')) == 1
