# SPDX-License-Identifier: Apache-2.0
"""Redirection and delivery restrictions."""
import time

import pytest
from harness import apdu
from harness.api import Api
from harness.apdu import FOR_DELIVERY, To, extension, extensions, orname, utc
from harness.ber import bits, decode, integer, tlv
from harness.received import DELIVERED, address

element = pytest.mark.element
DEPUTY, ALTERNATE, DEFAULT = range(3)
LOOP = (1, 3)
UNKNOWN, UNAVAILABLE, PROHIBITED, CIRCLE, RESTRICTED = (1, 0), (1, 4), (1, 26), (1, 27), (5, None)
DISCLOSE, ALLOWED = bits('1', 0x48), bits('001', 0x48)
NO_REDIRECTION = extensions(extension(1, integer(1, 0x0a), FOR_DELIVERY))


def start(bed, changes=None, **mailboxes):
    named = {bed.here.mailbox(name): attributes for name, attributes in mailboxes.items()}
    return bed.start({**named, **(changes or {})}, users={'ann', 'bob', *mailboxes})


def history(recipient):
    steps = recipient.extensions.get(25)
    return steps and [(address(s.members[0].child(0x60)), s.members[1].number()) for s in steps.members]


def or_else(to, alternate):
    return To(to, more=[extensions(extension(2, orname(alternate)))])


def after(to, *before, when=None):
    steps = [tlv(0x30, tlv(0x30, orname(name), utc(when)), integer(DEPUTY, 0x0a)) for name in before]
    return To(to, more=[extensions(extension(25, tlv(0x30, *steps)))])


def only_result(bed):
    [report], [], [] = bed.outcome()
    [result] = report.results
    return result


def fate(bed, to, *more, **options):
    bed.testers[0].send([to], *more, report=True, **options)
    result = only_result(bed)
    return result.address, result.outcome


@element('A-T7', 'Redirection of incoming messages')
def test_deputy_at_another_mta(bed):
    far = bed.lands[0].user('far')  # back to where the message comes from
    one, _, _ = start(bed, ann={'deputy': far})
    ann, bob = bed.user('ann'), bed.user('bob')
    for more, shown in (([], [far]), ([DISCLOSE], [bob, far])):
        sent = one.send([bob, ann], *more)
        [got], [], [] = bed.outcome()
        assert (got.identifier, got.originator) == (sent.identifier, sent.originator)
        assert got.content == sent.content
        assert ([r.address for r in got.recipients], got.responsible) == (shown, [far])
        new = got.recipients[-1]
        assert (new.number, new.indicators) == (2, sent.recipients[1].indicators)
        assert history(new) == [(ann, DEPUTY)]
        assert [(s.prmd, s.redirected) for s in got.trace] == [('AMHSLAND-1', False), ('IUTLAND', True)]
    assert (len(bed.iut.messages('ann')), len(bed.iut.messages('bob'))) == (0, 2)


@element('Redirection of incoming messages')
def test_reports_on_messages_and_probes_have_the_history(bed):
    one, _, _ = start(bed, ann={'deputy': 'cy'}, cy={'deputy': bed.here.mailbox('bob')})
    ann, cy, bob = map(bed.user, ('ann', 'cy', 'bob'))
    for send in (one.probe, lambda to: one.send(to, report=True)):
        send([ann])
        result = only_result(bed)
        assert (result.address, result.intended, result.outcome) == (bob, ann, DELIVERED)
        assert history(result) == [(ann, DEPUTY), (cy, DEPUTY)]
    assert len(bed.iut.messages('bob')) == 1


@element('Redirection of incoming messages')
def test_when_the_deputy_stands_in(bed):
    def at(hours, form='%F %R'):
        return time.strftime(form, time.gmtime(time.time() + hours * 3600))
    deputy = {
        'away': {'away-from': at(-1), 'away-until': at(1)}, 'lastday': {'away-until': at(0.2, '%F')},
        'east': {'away-from': at(1) + ' +02:00'}, 'off': {'enabled': False, 'away-until': at(-1)},
        'both': {'enabled': False, 'deputy-when': 'away'}}
    own = {'back': {'away-until': at(-1)}, 'soon': {'away-from': at(1)},
           'on': {'deputy-when': 'full, disabled'}}
    nobody = {'shut': {'enabled': False, 'deputy-when': 'full'}}
    start(bed, **{name: {'deputy': 'bob', **more} for name, more in {**deputy, **own, **nobody}.items()})
    for name in [*deputy, *own]:
        assert fate(bed, bed.user(name)) == (bed.user(name if name in own else 'bob'), DELIVERED), name
    assert fate(bed, bed.user('shut')) == (bed.user('shut'), UNAVAILABLE)


@element('Redirection of incoming messages')
def test_full_mailbox(bed):
    one, _, _ = start(bed, ann={'quota': 2, 'deputy': 'bob', 'deputy-when': 'full'}, bob={'quota': 1})
    ann, bob = bed.user('ann'), bed.user('bob')
    one.send([ann] * 4)  # in one transaction
    result = only_result(bed)
    assert (result.number, result.address, result.outcome) == (4, bob, UNAVAILABLE)
    bed.iut.restart()
    assert fate(bed, ann) == (bob, UNAVAILABLE)
    bed.iut.ctl('mailbox', 'delete', 'ann', bed.iut.messages('ann')[0]['id'])
    assert [fate(bed, ann) for _ in range(2)] == [(ann, DELIVERED), (bob, UNAVAILABLE)]
    bed.iut.send(ann, [bed.user('nobody')])
    bed.iut.wait_reports('ann', 1)


@element('A-T7', 'Redirection disallowed by originator')
def test_redirection_prohibited(bed):
    start(bed, ann={'deputy': 'bob'}, cy={})
    ann, cy = bed.user('ann'), bed.user('cy')
    assert fate(bed, ann, NO_REDIRECTION) == (ann, PROHIBITED)
    assert fate(bed, or_else(ann, cy), NO_REDIRECTION) == (cy, DELIVERED)
    assert bed.iut.messages('bob') == []


@element('A-T7', 'Originator requested alternate recipient')
def test_alternate_recipient(bed):
    one, two, three = start(bed, {bed.connector(3): {'max-open-retries': 0, 'remote-mta-name': 'other'}},
                            bob={'enabled': False})
    assert fate(bed, or_else(bed.user('ann'), two.user('alt'))) == (bed.user('ann'), DELIVERED)
    for failing in (bed.user('nobody'), bed.user('bob'), three.user('unreachable')):
        one.send([or_else(failing, two.user('alt'))])
        [], [got], [] = bed.outcome()
        [new] = got.recipients
        assert (new.address, history(new)) == (two.user('alt'), [(failing, ALTERNATE)])
        assert list(new.extensions) == [25]


@pytest.mark.unrecorded
def test_an_unreadable_alternate_is_ignored(bed):
    bed.start()
    unreadable = To(bed.user('nobody'), more=[extensions(extension(2, integer(7)))])
    assert fate(bed, unreadable) == (bed.user('nobody'), UNKNOWN)


@element('A-T7', 'Alternate recipient allowed', 'Alternate recipient assignment')
def test_default_recipient(bed):
    ann, bob, nobody = map(bed.user, ('ann', 'bob', 'nobody'))
    one, _, _ = start(bed, {bed.here.server: {'default-recipients': [
        {'space': bed.here.space, 'to': 'ann'}, {'space': bed.here.space + '; O=Sales', 'to': bob}]}},
        off={'enabled': False})
    one.send([nobody], ALLOWED, report=True)
    result = only_result(bed)
    assert (result.address, history(result)) == (ann, [(nobody, DEFAULT)])
    assert fate(bed, nobody) == (nobody, UNKNOWN)
    assert fate(bed, nobody.replace('Test', 'Sales'), ALLOWED) == (bob, DELIVERED)
    assert fate(bed, or_else(nobody, bob), ALLOWED) == (bob, DELIVERED)
    assert fate(bed, nobody.replace('IUTLAND', 'ELSE'), ALLOWED)[1] == UNKNOWN
    assert fate(bed, bed.user('off'), ALLOWED)[1] == UNAVAILABLE


@pytest.mark.unrecorded  # too many for tshark
def test_many_recipients_go_on_together(bed):
    assigned = [{'space': bed.here.space, 'to': bed.lands[1].user('desk')}]
    one, _, _ = bed.start({bed.here.server: {'default-recipients': assigned}}, debug=False)
    one.send([bed.user(f'n{n}') for n in range(1100)], ALLOWED)
    [], copies, [] = bed.outcome()
    assert len(copies) == 2
    assert sorted(r.number for copy in copies for r in copy.recipients) == list(range(1, 1101))


@element('Redirection of incoming messages')
def test_into_nothing_or_in_a_circle(bed):
    far, nobody = bed.lands[1].user('far'), bed.user('nobody')
    start(bed, ann={'deputy': 'bob'}, bob={'deputy': 'ann'}, lost={'deputy': nobody}, cy={'deputy': far})
    cy = bed.user('cy')
    assert fate(bed, bed.user('lost')) == (nobody, UNKNOWN)
    assert fate(bed, bed.user('ann')) == (bed.user('bob'), CIRCLE)
    assert fate(bed, after(cy, far)) == (cy, CIRCLE)
    assert fate(bed, after(cy, *[nobody] * 512)) == (cy, CIRCLE)
    assert fate(bed, or_else(nobody, nobody)) == (nobody, CIRCLE)
    assert len(bed.iut.events(20321)) == 4


def test_a_visit_that_a_history_explains_is_no_loop(bed):
    one, two, _ = start(bed)
    ann, bob, far, now = bed.user('ann'), bed.user('bob'), two.user('far'), time.time()

    def come_back(to, *more, visits=1, lag=0):
        """From tester 2, which sets no marks in the trace, and whose clock lags. Gives the outcomes."""
        way = [(one.user('x'), now)] + [(ann, now), (far, now - lag)] * visits
        trace = tlv(0x69, *(decode(apdu.trace(*step))[0].value for step in way))
        envelope, content = decode(one.message(to, *more, report=True))[0].members
        fields = [trace if field.tag == 0x69 else field.encoded() for field in envelope.members]
        two.transfer(tlv(apdu.MESSAGE, tlv(0x31, *fields), content.encoded()))
        return dict(item for report in sum(bed.outcome(), []) for item in report.outcomes.items())

    assert come_back([after(bob, far)]) == {bob: DELIVERED}
    assert come_back([after(bob, far, when=now - 300)], lag=300) == {bob: DELIVERED}
    assert come_back([after(bob, far, two.user('further'))], visits=2) == {bob: DELIVERED}
    expanded = extensions(extension(26, tlv(0x30, tlv(0x30, orname(two.user('list')), utc()))))
    assert come_back([bob], expanded) == {bob: DELIVERED}
    assert bed.iut.events(201) == []

    assert come_back([after(bob, far), ann]) == {bob: DELIVERED, ann: LOOP}
    assert come_back([after(bob, far, when=now - 300)]) == {bob: LOOP}
    assert come_back([after(bob, far)], visits=2) == {bob: LOOP}
    assert len(bed.iut.events(201)) == 3


def test_a_second_copy_is_not_redirected_or_delivered(bed):
    one, two, three = start(bed, ann={'deputy': 'bob'})
    sent = one.send([bed.user('ann')])
    two.transfer(sent.octets)
    bed.iut.ctl('set', bed.here.mailbox('ann'), 'deputy=')
    three.transfer(sent.octets)
    assert bed.outcome() == [[], [], []]
    assert (len(bed.iut.messages('ann')), len(bed.iut.messages('bob'))) == (0, 1)


@element('Restricted delivery')
def test_restrictions_of_mailboxes(bed):
    land, lists = bed.lands[0], bed.here.base + '/cn=Distribution Lists/cn='
    start(bed, {lists + 'all': {'addresses': bed.user('all'), 'members': ['team']},
                lists + 'team': {'addresses': bed.user('team'), 'members': [land.user('tess'), 'all']}},
          ann={'accept-from': land.space, 'reject-from': 'S=ev*'}, bob={'accept-from': 'all'},
          cy={'reject-from': '*', 'deputy': 'ann'}, di={'deputy': 'bob'})
    for sender, to, outcome in (
            ('tess', 'ann', DELIVERED), ('Eve', 'ann', RESTRICTED), ('tess', 'bob', DELIVERED),
            ('tom', 'bob', RESTRICTED), ('tess', 'cy', RESTRICTED), ('tom', 'di', RESTRICTED)):
        assert fate(bed, bed.user(to), sender=sender)[1] == outcome, (sender, to)
    assert len(bed.iut.events(20322)) == 4


@element('Restricted delivery')
def test_restrictions_of_connectors(bed):
    dearer = [{'space': bed.lands[1].space, 'cost': 9}]
    one, two, _ = start(bed, {bed.connector(1): {'reject-from': '*'},  # not for reports
                              bed.connector(2): {'accept-from': bed.lands[0].user('tess')},
                              bed.connector(3): {'reject-from': 'S=eve', 'address-spaces': dearer}})
    for sender, copies in (('tess', [0, 1, 0]), ('tom', [0, 0, 1])):
        one.send([two.user('x')], sender=sender)
        assert [len(got) for got in bed.outcome()] == copies
    assert fate(bed, two.user('x'), sender='eve')[1] == RESTRICTED
    bed.iut.ctl('set', bed.connector(2), 'accept-from=')
    one.send([two.user('x')], sender='eve')
    [], [_], [] = bed.outcome()


def test_a_deputy_opens_no_connector_that_is_barred(bed):
    far = bed.lands[1].user('far')
    one, _, _ = start(bed, {bed.connector(2): {'reject-from': 'ann'}},
                      ann={'deputy': 'bob'}, bob={'deputy': far})
    assert fate(bed, bed.user('ann')) == (far, RESTRICTED)
    one.send([bed.user('bob')])
    [], [_], [] = bed.outcome()
    for name, barred in (('ann', True), ('bob', False)):
        shown = bed.iut.run('route', bed.user(name), '--from', one.user('tess'))[1]
        assert ('reject-from' in shown) == barred, shown


def test_nor_does_a_list_as_its_deputy(bed):
    far = bed.lands[1].user('far')
    lists = team_of(bed, 'bob', far, 'inner') | team_of(bed, 'cy', name='inner')
    one, _, _ = start(bed, lists | {bed.connector(2): {'reject-from': 'ann'}},
                      ann={'deputy': 'team'}, cy={'deputy': bed.lands[1].user('further')})
    one.send([bed.user('ann')])
    reports, [], [] = bed.outcome()
    assert [result.outcome for report in reports for result in report.results] == [RESTRICTED] * 2
    assert len(bed.iut.messages('bob')) == 1
    for to in (['team'], ['ann', 'team']):
        one.send([bed.user(name) for name in to])
        assert {name for got in bed.outcome()[1] for name in got.responsible} == \
            {far, bed.lands[1].user('further')}


def test_deputies_and_lists(bed):
    team = {'addresses': bed.user('team'), 'members': ['ann', 'cy'], 'report-failures-to': 'originator'}
    one, _, _ = start(bed, {bed.here.base + '/cn=Distribution Lists/cn=team': team},
                      ann={'deputy': 'team'}, cy={'deputy': 'bob', 'accept-from': 'team'})
    for name in ('ann', 'team'):
        one.send([bed.user(name)])
        assert bed.outcome() == [[], [], []]
    assert [len(bed.iut.messages(name)) for name in ('ann', 'cy', 'bob')] == [0, 0, 2]
    assert bed.iut.events(20302) == []


def team_of(bed, *members, name='team'):
    return {f'{bed.here.base}/cn=Distribution Lists/cn={name}': {
        'addresses': bed.user(name), 'members': list(members), 'report-failures-to': 'originator'}}


def failures(reports):
    return {result.outcome for report in reports for result in report.results}


def test_a_team_that_stands_in_fails_only_if_nobody_is_left(bed):
    one, _, _ = start(bed, team_of(bed, 'ann', 'bob', 'inner') | team_of(bed, 'cy', name='inner'),
                      ann={'deputy': 'team'}, bob={'deputy': 'ann'},
                      cy={'quota': 1, 'deputy': 'team', 'deputy-when': 'full'})
    ann, bob, cy, team = map(bed.user, ('ann', 'bob', 'cy', 'team'))
    one.send([ann], extensions(extension(42, tlv(0x31, orname(cy)))))  # exempted
    assert failures(bed.outcome()[0]) == {CIRCLE}
    one.send([ann, bob])
    assert bed.outcome() == [[], [], []] and len(bed.iut.messages('cy')) == 1
    for to in ([ann], [team], [team, bob]):  # now cy is full
        one.send(to)
        assert failures(bed.outcome()[0]) == {CIRCLE}


def test_the_last_member_elsewhere_who_leads_back_is_reported(bed):
    members = [bed.lands[1].user(name) for name in ('x', 'y')]
    one, two, _ = start(bed, team_of(bed, 'ann', *members), ann={'deputy': 'team'})
    one.send([bed.user('ann')])
    [], [got], [] = bed.outcome()
    told = []
    for member in members:
        back = after(bed.user('team'), member)._replace(indicators=got.recipients[0].indicators)
        fields = [apdu.recipients([back], False) if field.tag == 0xa2 else field.encoded()
                  for field in got.envelope.members if field.tag != 0x69]
        way = got.envelope.child(0x69).value + decode(apdu.trace(member))[0].value
        two.transfer(tlv(apdu.MESSAGE, tlv(0x31, *fields, tlv(0x69, way)), tlv(0x04, got.content)))
        told.append(failures(bed.outcome()[0]))
    assert told == [set(), {CIRCLE}]


def test_a_member_behind_1984_is_not_counted_on(bed):
    team = team_of(bed, 'ann', bed.lands[1].user('x'))
    one, _, _ = start(bed, team | {bed.connector(2): {'conformance': '1984'}}, ann={'deputy': 'team'})
    bed.testers[1].mode = '1984'
    one.send([bed.user('team')])
    reports, [_], [] = bed.outcome()
    assert failures(reports) == {CIRCLE}


@pytest.mark.parametrize('way', ['member', 'deputy'])
def test_nor_is_one_whose_address_has_no_1984_form(bed, way):
    there = bed.lands[1]
    address = f'/UA-ID=42/PRMD={there.prmd}/ADMD= /C={there.country}/'
    team = team_of(bed, 'ann', address if way == 'member' else 'bob')
    one, _, _ = start(bed, team | {bed.connector(2): {'conformance': '1984'}},
                      ann={'deputy': 'team'}, bob={'deputy': address})
    one.send([bed.user('team')])
    reports, [], [] = bed.outcome()
    assert CIRCLE in failures(reports) and len(failures(reports)) == 2
    route = Api(bed.iut).get('/v1/route', address=bed.user('team'), forecast=1)
    assert route['forecast']['totals']['bounced'] == 2


def send_back(tester, got, to, keeps_histories=False, shows_loop=True):
    """The copy of a member comes back for this recipient."""
    back = to._replace(indicators=got.recipients[0].indicators)
    dropped = (0xa2, 0x69) if keeps_histories else (0xa2, 0x69, 0xa3)
    fields = [field.encoded() for field in got.envelope.members if field.tag not in dropped]
    way = [got.envelope.child(0x69).members[0].encoded()]
    if shows_loop:
        way.append(decode(apdu.trace(to[0]))[0].value)
    way.append(decode(apdu.trace(tester.user('x')))[0].value)
    envelope = tlv(0x31, *fields, apdu.recipients([back], False), tlv(0x69, *way))
    tester.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, got.content)))


@pytest.mark.parametrize('first, back, shows_loop', [
    ('team', 'team', True), ('team', 'team', False), ('ann', 'team', False), ('team', 'ann', False),
    ('ann', 'ann', False)])
def test_a_member_who_leads_back_without_histories_is_reported(bed, first, back, shows_loop):
    one, two, _ = start(bed, team_of(bed, 'ann', bed.lands[1].user('x')), ann={'deputy': 'team'})
    one.send([bed.user(first)])
    [], [got], [] = bed.outcome()
    send_back(two, got, To(bed.user(back)), shows_loop=shows_loop)
    assert failures(bed.outcome()[0]) == {CIRCLE}


def test_no_member_elsewhere_counts_after_one_has_led_back_unnamed(bed):
    x, y = (bed.lands[1].user(name) for name in 'xy')
    one, two, _ = start(bed, team_of(bed, x, y))
    one.send([bed.user('team')])
    [], [got], [] = bed.outcome()
    send_back(two, got, To(bed.user('team')))
    assert bed.outcome() == [[], [], []]
    send_back(two, got, after(bed.user('team'), y), keeps_histories=True, shows_loop=False)
    assert failures(bed.outcome()[0]) == {CIRCLE}
