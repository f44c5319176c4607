# SPDX-License-Identifier: Apache-2.0
"""Mail rules, as the neighbouring MTAs see them (docs/reference/mail-rules.md)."""
import json
import time

import pytest
from commands.terminal import at_terminal
from harness import amhs, apdu
from harness.aftn import Message
from harness.api import Api
from harness.apdu import FOR_DELIVERY, To, extension, extensions, orname, utc
from harness.ber import bits, integer, tlv
from harness.mta import wait_for
from harness.received import DELIVERED
from harness.tester import WANTS_NOTHING, ipm
from upgrade.clock import Calendar

UNKNOWN, PROHIBITED, CIRCLE, RESTRICTED = (1, 0), (1, 26), (1, 27), (5, None)
NO_REDIRECTION = extensions(extension(1, integer(1, 0x0a), FOR_DELIVERY))
URGENT = integer(2, 0x47)
ALTERNATE_ALLOWED = bits('001', 0x48)
SECRET = extensions(extension(20, tlv(0x31, integer(4))))
UNROUTABLE, COPY_WITHHELD = 142, 20327
EXPIRED = 5
EXEMPTED_RECIPIENTS = 42


def start(bed, *rules, members=('ann', 'bob'), **mailboxes):
    """Each rule is (condition, action[, target]). They are named r1, r2 and so on."""
    objects = {f'{bed.here.base}/cn=Configuration/cn=Rules/cn=r{number}':
               {'position': number, **dict(zip(('condition', 'action', 'target'), rule))}
               for number, rule in enumerate(rules, 1)}
    objects[f'{bed.here.base}/cn=Distribution Lists/cn=team'] = {
        'addresses': [bed.user('team')], 'members': list(members)}
    objects.update({bed.here.mailbox(name): attributes for name, attributes in mailboxes.items()})
    return bed.start(objects, users={'ann', 'bob', 'desk', *mailboxes})


def add_air_traffic(bed):
    bed.iut.ctl('set', 'to amhsland-3', 'address-spaces+=C=XX; A=ICAO')


def counts(bed):
    return tuple(len(bed.iut.messages(name)) for name in ('ann', 'bob', 'desk'))


def matches(bed):
    return [rule['matches'] for rule in bed.iut.ctl('rules')]


def results(bed):
    reports, [], [] = bed.outcome()
    return sorted((result.address, result.outcome) for report in reports for result in report.results)


def held(bed, rule):
    def find():
        return bed.iut.ctl('queue', 'list', '--filter', f'rule={rule}')['items']
    [item] = wait_for(find, f'{rule} holds a message')
    return item['item']


def tracking(bed, local_id):
    return ' '.join(bed.iut.run('--json', 'track', local_id)[1].split())


def test_conditions(bed):
    """Each condition is a copy rule, so that all are tested for each message."""
    expected = {
        'to:*': 'abcd', 'to:ann': 'a', '-to:ann,bob': 'cd', 'to:joanna': '', 'to:"S=an*"': 'a',
        f'to:"{bed.user("ann")}"': 'a', 'from:"s=TESS; P=AMHSLAND-1"': 'ac', 'from:S=tes': '',
        'from="S=tess; P=AMHSLAND-1; C=XX"': '', f'from="{bed.lands[0].user("tess")}"': 'ac',
        'connector:"to amhsland-2"': 'b', 'connector:*': 'abc', '-connector:*': 'd', 'mailbox:bob': 'd',
        'mailbox:ann': '', 'size>2K': 'b', 'priority:urgent': 'a', 'priority:urgent size>2K': '',
        'label:secret': 'b', 'label:top-secret': '', 'label:none': 'acd',
        'content-type:p22 connector:*': 'abc',
        'content-type:EDI': '', 'recipient:local': 'ab', 'recipient:unknown': 'c', 'recipient:remote': 'd',
        'recipient:unroutable': '', 'to:*@example.org': 'd', 'to:Carol@example.org': 'd',
        'to:*@example.com': ''}
    one, two, three = start(bed, *((condition, 'copy', 'desk') for condition in expected), joanna={},
                            ann={'addresses': [bed.user('ann'), bed.user('annie')]})
    carol = f'DDA:RFC-822=carol(a)example.org; O=Gate; {three.place.space}'
    messages = {
        'a': lambda: one.send([bed.user('annie')], URGENT),
        'b': lambda: two.send([bed.user('bob')], SECRET, content=ipm(tlv(0xae, b'x' * 3000))),
        'c': lambda: one.send([bed.user('nobody')]),
        'd': lambda: bed.iut.send(bed.user('bob'), [carol])}
    seen = dict.fromkeys(expected, '')
    for name, send in messages.items():
        send()
        for condition, count in zip(expected, matches(bed)):
            seen[condition] += name * (count - len(seen[condition]))
    assert seen == expected
    assert len(bed.iut.messages('desk')) == len(messages)


def test_reject_applies_to_members_deputies_and_probes_but_not_to_reports(bed):
    one, two, _ = start(bed, ('connector:"to amhsland-1" to:bob', 'reject'), away={'deputy': 'bob'})
    for name in 'bob', 'team', 'away':
        one.send([bed.user(name)])
        assert results(bed) == [(bed.user('bob'), RESTRICTED)], name
    one.probe([bed.user('bob')])
    assert results(bed) == [(bed.user('bob'), RESTRICTED)]
    two.send([bed.user('bob')])
    assert (counts(bed), matches(bed)) == ((1, 1, 0), [4])
    assert 'Matched the reject rule “r1” for bob' in tracking(bed, f'{one.place.name}.1')
    bed.iut.send(bed.user('bob'), [one.user('tess')])
    [sent], [], [] = bed.outcome()
    one.report(sent, UNKNOWN)
    bed.iut.wait_reports('bob', 1)


def test_a_rejected_message_is_reported_once_and_may_be_resent(bed):
    one, _, _ = start(bed, ('to:*', 'copy', 'desk'), ('to:ann', 'reject'))
    message = one.message([bed.user('ann')])
    one.transfer(message, message)
    assert results(bed) == [(bed.user('ann'), RESTRICTED)]
    bed.iut.ctl('set', 'r2', 'enabled=false')
    one.transfer(message)
    assert (counts(bed), matches(bed)) == ((1, 0, 1), [1, 1])


def test_held_mail_survives_a_crash_and_meets_the_later_rules(bed):
    one, two, _ = start(bed, ('to:*', 'copy', 'desk'), ('connector:* -to:team', 'hold'),
                        ('to:ann', 'hold'), ('connector:"to amhsland-1" to:bob', 'reject'),
                        members=['ann', 'bob', bed.lands[1].user('far')])
    one.probe([bed.user('ann')])
    assert results(bed) == [(bed.user('ann'), DELIVERED)]
    message = one.message([bed.user('team')])
    one.transfer(message)
    bed.iut.kill()
    bed.iut.start()
    one.transfer(message)
    assert (counts(bed), two.take()) == ((0, 0, 1), [])
    assert 'Held by the rule “r2” for ann, bob, far' in tracking(bed, f'{one.place.name}.2')
    bed.iut.ctl('rename', 'r2', 'scan')
    assert bed.iut.ctl('queue', 'list', '--filter', 'rule=r2,r3')['items'] == []
    bed.iut.ctl('rename', 'to amhsland-1', 'first')
    bed.iut.ctl('queue', 'release', held(bed, 'scan'))
    second = held(bed, 'r3')
    assert counts(bed) == (0, 0, 1)
    bed.iut.ctl('queue', 'release', second)
    [report], [relayed], [] = bed.outcome()
    assert [(result.address, result.outcome) for result in report.results] == [(bed.user('bob'), RESTRICTED)]
    assert (relayed.responsible, counts(bed)) == ([two.user('far')], (1, 0, 1))


def test_held_mail_can_be_returned_and_expires(bed, tmp_path):
    one, _, _ = start(bed, ('to:*', 'hold'))
    calendar = Calendar(tmp_path / 'calendar')
    bed.iut.prefix = calendar.prefix
    bed.iut.restart()
    one.send([To(bed.user('ann'), more=[extensions(extension(2, orname(bed.user('bob'))))])])
    assert len(bed.iut.ctl('queue', 'list', '--filter', 'state:held rule:*')['items']) == 1
    bed.iut.ctl('queue', 'return', held(bed, 'r1'))
    assert results(bed) == [(bed.user('ann'), (1, None))]
    one.send([bed.user('ann')], extensions(extension(5, utc(time.time() + 600), FOR_DELIVERY)))
    held(bed, 'r1')
    calendar.elapse(700)
    [(_, (_, diagnostic))] = results(bed)
    assert (diagnostic, counts(bed)) == (EXPIRED, (0, 0, 0))


def test_deferred_mail_meets_the_rules_at_its_time_and_queued_mail_never(bed):
    one, two, _ = start(bed)
    bed.iut.ctl('connector', 'pause', 'to amhsland-2')
    one.send([bed.user('ann')], utc(time.time() + 3600, 0x80))
    [deferred] = bed.iut.queue()
    one.send([two.user('far')])
    bed.iut.ctl('add', 'rule', 'all', 'to:*', '--hold')
    bed.iut.ctl('set', 'to amhsland-3', f'address-spaces+={two.place.space}')
    bed.iut.ctl('delete', '--force', 'to amhsland-2')
    bed.iut.ctl('queue', 'release', '--now', deferred['item'])
    bed.iut.ctl('queue', 'release', held(bed, 'all'))
    [], [], [relayed] = bed.outcome()
    assert (relayed.responsible, counts(bed), matches(bed)) == ([two.user('far')], (1, 0, 0), [1])


def test_catch_all_obeys_prohibitions_and_restrictions(bed):
    one, _, _ = start(bed, ('recipient:unknown', 'redirect', 'desk'), desk={'reject-from': ['S=spam']})
    nobody, abroad, desk = bed.user('nobody'), '/S=x/PRMD=NOWHERE/ADMD= /C=XX/', bed.user('desk')
    one.send([nobody], report=True)
    assert results(bed) == [(desk, DELIVERED)]
    assert not bed.iut.events(UNROUTABLE)
    one.send([abroad])
    assert results(bed) == [(abroad, UNKNOWN)]
    assert bed.iut.events(UNROUTABLE)
    one.send([nobody], NO_REDIRECTION)
    assert results(bed) == [(nobody, PROHIBITED)]
    one.send([nobody], sender='spam')
    assert (results(bed), counts(bed)) == ([(desk, RESTRICTED)], (0, 0, 1))


def test_a_default_recipient_raises_no_warning(bed):
    one, _, _ = start(bed)
    change = bed.iut.ctl('set', bed.here.server, 'default-recipients=[{"space": "*", "to": "desk"}]')
    assert 'add rule Catch-all' in change['warnings'][0]
    one.send([bed.user('nobody')], bits('001', 0x48))
    assert counts(bed) == (0, 0, 1)
    assert not bed.iut.events(UNROUTABLE)


@pytest.mark.parametrize('rules, to, delivered', [
    ([('to:ann', 'bob'), ('to:bob', 'ann')], 'ann', (0, 1, 0)),
    ([('to:ann', 'bob'), ('to:bob', 'desk')], 'ann', (0, 0, 1)),
    ([('to:*', 'desk'), ('to:*', 'bob')], 'ann', (0, 0, 1)),
    ([('to:*', 'team')], 'desk', (1, 1, 0)),
    ([('to:*', 'team')], 'team', (1, 1, 0)),
    ([('to:*', 'away')], 'desk', (1, 1, 0))])
def test_redirections_do_not_loop(bed, rules, to, delivered):
    one, _, _ = start(bed, *((condition, 'redirect', target) for condition, target in rules),
                      away={'deputy': 'team'})
    one.send([bed.user(to)])
    assert (results(bed), counts(bed)) == ([], delivered)


def test_members_that_all_lead_back_to_their_list_are_reported(bed):
    one, _, _ = start(bed, ('to:ann,bob', 'redirect', 'away'), away={'deputy': 'team'})
    one.send([bed.user('team')])
    assert {outcome for _, outcome in results(bed)} == {CIRCLE}
    bed.iut.ctl('add', 'list', 'inner', '--member', 'desk')
    bed.iut.ctl('member', 'add', 'team', 'inner')
    one.send([bed.user('team')])
    assert (results(bed), counts(bed)) == ([], (0, 0, 1))
    bed.iut.ctl('set', 'r1', 'condition=to:ann,bob,inner')
    one.send([bed.user('team')])
    assert {outcome for _, outcome in results(bed)} == {CIRCLE}


def test_the_sender_learns_nothing_of_a_copy(bed):
    one, two, three = start(bed, ('to:*', 'copy', bed.lands[2].user('far')), ('to:*', 'copy', 'team'),
                            ('to:*', 'copy', 'off'), members=['bob', 'off'], off={'enabled': False},
                            bob={'receipts': 'on-delivery'})
    asks_bob = tlv(0xa2, tlv(0x31, tlv(0xa0, orname(bed.user('bob'))), bits('11', 0x81)))
    sent = one.send([two.user('a'), two.user('b')], SECRET, content=ipm(heading=[asks_bob]), report=True)
    [], [relayed], [copy] = bed.outcome()
    assert not any(step.redirected for step in relayed.trace)
    assert (copy.originator, copy.content) == (sent.originator, sent.content)
    assert copy.identifier != sent.identifier and 20 in copy.extensions
    three.report(copy, UNKNOWN)
    [entry] = bed.iut.messages('bob')
    bed.iut.ctl('mailbox', 'delete', 'bob', entry['id'])
    assert bed.outcome() == [[], [], []]
    assert 'Copied to far by the rule “r1”, as ' in tracking(bed, f'{one.place.name}.1')


def test_a_copy_obeys_prohibitions_restrictions_and_labels(bed):
    one, _, _ = start(bed, ('to:ann', 'copy', 'desk'), ('to:bob', 'copy', bed.lands[1].user('far')),
                      desk={'accept-from': [bed.here.space, 'S=tess']})
    bed.iut.ctl('set', 'to amhsland-2', 'conformance=1984')
    one.send([bed.user('ann')], NO_REDIRECTION)
    bed.iut.wait_event(COPY_WITHHELD)
    one.send([bed.user('ann')], sender='spam')
    one.send([bed.user('bob')], SECRET)
    assert (results(bed), counts(bed)) == ([], (2, 1, 0))
    one.send([bed.user('ann'), bed.user('bob')])
    [], [copy], [] = bed.outcome()
    assert (copy.responsible, counts(bed)) == ([bed.lands[1].user('far')], (3, 2, 1))


def test_a_copy_that_comes_back_is_not_copied_again(bed):
    one, _, _ = start(bed, ('to:ann', 'copy', 'desk'))
    for local_id, copies in ('forged.copy', 1), ('OTHER.1.copy', 1), ('bulletin', 2):
        one.transfer(apdu.message(one.user('tess'), [bed.user('ann')], local_id, ipm()))
        assert len(bed.iut.messages('desk')) == copies, local_id


def test_distress_is_stopped_only_by_a_rule_that_says_so(bed):
    one, _, _ = start(bed, ('to:ann', 'copy', 'desk'), ('to:ann', 'reject'), ('to:ann', 'hold'),
                      ('to:ann', 'redirect', 'bob'))
    add_air_traffic(bed)
    mayday = ipm(amhs.basic_part(Message('MAYDAY', 'SS')))
    one.send([bed.user('team')], URGENT, content=mayday)
    assert (results(bed), counts(bed)) == ([], (1, 1, 1))
    assert 'Exempt from the rule “r2” for ann' in tracking(bed, f'{one.place.name}.1')
    bed.iut.ctl('set', 'r3', 'include-distress=true')
    one.send([bed.user('ann')], URGENT, content=mayday)
    bed.iut.ctl('queue', 'release', held(bed, 'r3'))
    assert (results(bed), counts(bed), matches(bed)) == ([], (2, 1, 2), [2, 0, 1, 0])


def test_distress_is_exempt_only_on_a_site_with_air_traffic(bed):
    one, _, _ = start(bed, ('to:ann', 'reject'))
    ann, bob = bed.user('ann'), bed.user('bob')
    bed.iut.ctl('set', bed.here.server, 'default-size-quota=1')
    one.send([bob], content=ipm(tlv(0xae, bytes(1 << 20))))

    def refusals():
        one.send([ann, bob], URGENT, content=ipm(amhs.basic_part(Message('MAYDAY', 'SS'))))
        routes = [Api(bed.iut).get('/v1/route', address=to, **{'ats-priority': 'SS'}) for to in (ann, bob)]
        return [to for to, _ in results(bed)], [route.get('obstacle') for route in routes]
    assert refusals() == ([ann, bob], ['restricted', 'full'])
    add_air_traffic(bed)
    assert refusals() == ([], [None, None])
    bed.iut.ctl('set', 'to amhsland-3', 'address-spaces-=C=XX; A=ICAO')
    assert refusals() == ([ann, bob], ['restricted', 'full'])


def test_catch_all_takes_looping_mail_only_from_permitted_originators(bed):
    one, two, _ = start(bed, ('recipient:unknown', 'redirect', 'desk'))
    bed.iut.ctl('set', 'to amhsland-1', f'originators+={one.place.space}')
    steps = [tlv(0x30, apdu.domain(place.user('mta')), tlv(0x31, utc(tag=0x80), integer(0, 0x82)))
             for place in (one, bed, one)]
    for sender, delivered in (two.user('spoofed'), 0), (one.user('tess'), 1):
        envelope = tlv(0x31, apdu.mts_id(sender, 'looped'), orname(sender), integer(apdu.P22, 0x46),
                       tlv(0x69, *steps), apdu.recipients([bed.user('nobody')], False))
        one.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, ipm())))
        assert counts(bed) == (0, 0, delivered)


def test_catch_all_leaves_receipts_to_the_former_holder_of_an_address(bed):
    one, _, _ = start(bed, ('recipient:unknown', 'redirect', 'desk'))
    bed.iut.ctl('set', 'ann', f'addresses=["{bed.user("married")}"]')
    one.send([To(bed.user('ann'), indicators=WANTS_NOTHING)])
    assert counts(bed) == (1, 0, 0)
    one.send([To(bed.user('nobody'), indicators=WANTS_NOTHING)])
    one.send([bed.user('ann')])
    assert counts(bed) == (1, 0, 2)


def test_a_released_member_is_not_redirected_back_to_its_list(bed):
    one, _, _ = start(bed, ('to:ann', 'hold'), ('to:*', 'redirect', 'away'), away={'deputy': 'team'})
    one.send([bed.user('desk')])
    bed.iut.restart()
    bed.iut.ctl('queue', 'release', held(bed, 'r1'))
    assert (results(bed), counts(bed)) == ([], (1, 1, 0))


def hold_nested_list(bed, *members):
    bed.iut.ctl('add', 'list', 'inner', *(word for member in members for word in ('--member', member)))
    bed.iut.ctl('member', 'add', 'team', 'inner')
    bed.iut.ctl('add', 'rule', 'r', 'to:inner', '--hold')


def test_a_release_keeps_the_restrictions_on_forwarding(bed):
    one, two, _ = start(bed, away={'deputy': 'team'})
    hold_nested_list(bed, two.user('far'))
    bed.iut.ctl('set', 'to amhsland-2', 'reject-from+=away')
    for name, relayed in ('away', 0), ('team', 1):
        one.send([bed.user(name)])
        bed.iut.ctl('queue', 'release', held(bed, 'r'))
        reports, messages, [] = bed.outcome()
        assert (len(reports), len(messages)) == (1 - relayed, relayed)


def test_a_held_list_leaves_out_the_other_recipients(bed):
    one, two, _ = start(bed)
    hold_nested_list(bed, two.user('named'), two.user('other'), 'ann', 'desk')
    one.send([bed.user('team'), two.user('named'), bed.user('desk')])
    bed.iut.ctl('queue', 'release', held(bed, 'r'))
    [], relayed, [] = bed.outcome()
    assert sorted(message.responsible for message in relayed) == [[two.user('named')], [two.user('other')]]
    assert counts(bed) == (1, 1, 1)


def test_a_copy_to_a_list_leaves_out_the_exempted(bed):
    one, _, _ = start(bed, ('to:desk', 'copy', 'team'))
    exempted = extension(EXEMPTED_RECIPIENTS, tlv(0x31, orname(bed.user('ann'))))
    one.send([bed.user('desk')], extensions(exempted))
    assert counts(bed) == (0, 1, 1)


def test_a_suspected_loop_of_copies_does_not_stop_the_originals(bed):
    one, _, _ = start(bed, ('to:team', 'copy', bed.lands[1].user('far')))
    for sender in ['tess'] + ['other'] * 7:
        one.send([bed.user('team')], sender=sender)
    wait_for(lambda: [item['state'] for item in bed.iut.queue()] == ['held'] * 3, 'three copies are held')
    reports, copies, [] = (tester.take() for tester in bed.testers)
    assert (reports, len(copies), counts(bed)) == ([], 5, (8, 8, 0))


@pytest.mark.parametrize('protocol', ['p3', 'p7'])
def test_rules_apply_to_submissions_of_user_agents(office, protocol):
    rules = f'{office.here.base}/cn=Configuration/cn=Rules'
    mta = office.start({
        f'{rules}/cn=r1': {'position': 1, 'condition': 'mailbox:ann', 'action': 'copy', 'target': 'cy'},
        f'{rules}/cn=r2': {'position': 2, 'condition': 'mailbox:ann to:bob', 'action': 'reject'}}).mta
    connect, bob = getattr(office, protocol), office.user('bob')
    ann = connect('ann')
    refused = ann.submit([bob])
    report = (ann if protocol == 'p3' else office.p3('ann')).take()
    assert (report.subject, report.outcomes) == (refused.identifier, {bob: RESTRICTED})
    assert (len(mta.messages('bob')), len(mta.messages('cy'))) == (0, 1)
    connect('cy').submit([bob])
    mta.wait_messages('bob', 1)
    assert [rule['matches'] for rule in mta.ctl('rules')] == [1, 1]


@pytest.mark.parametrize('way', ['copy', 'redirect', 'default recipient'])
def test_the_default_quota_does_not_stop_distress(bed, way):
    one, _, _ = start(bed, ('to:ann', 'copy', 'desk'), ('to:bob', 'redirect', 'desk'))
    to = bed.user({'copy': 'ann', 'redirect': 'bob', 'default recipient': 'nobody'}[way])
    add_air_traffic(bed)
    bed.iut.ctl('set', 'r2', 'include-distress=true')
    bed.iut.ctl('set', bed.here.server, 'default-size-quota=1',
                'default-recipients=' + json.dumps([{'space': bed.here.space, 'to': 'desk'}]))
    one.send([bed.user('desk')], content=ipm(tlv(0xae, bytes(1 << 20))))

    def stored_after(priority, text):
        one.send([to], URGENT, ALTERNATE_ALLOWED, content=ipm(amhs.basic_part(Message(text, priority))))
        return len(bed.iut.messages('desk'))

    def obstacle(priority):
        route = Api(bed.iut).get('/v1/route', address=bed.user('desk'), **{'ats-priority': priority})
        return route.get('obstacle')
    assert stored_after('FF', 'PLAN') == 1
    assert stored_after('SS', 'MAYDAY') == 2
    assert (obstacle('FF'), obstacle('SS')) == ('full', None)
    bed.iut.ctl('set', 'desk', 'size-quota=1')
    assert stored_after('SS', 'MAYDAY AGAIN') == 2
    assert obstacle('SS') == 'full'


def test_a_redirection_by_a_rule_is_not_attributed_to_a_deputy(bed):
    one, _, _ = start(bed, ('to:ann', 'redirect', 'bob'))
    one.send([bed.user('ann')])
    screen = at_terminal(bed.iut, 'mailbox', 'read', 'bob', 'last')[1]
    assert '(forwarding or mail rule)' in ' '.join(screen.split())


def test_content_types_match_in_every_form(bed, tmp_path):
    types = [('EDI', '35', '2.6.7.10.0'), ('p22', '022', '2.6.1.10.1'), ('P2', '2', '2.6.1.10.0'),
             ('unidentified', '0', '2.6.3.3.0'), ('voice', '40'), ('77',), ('1.2.3',), ('1.2.4',)]
    forms = [form for same in types for form in same]
    start(bed, *((f'content-type:{form}', 'copy', 'desk') for form in forms))
    (tmp_path / 'content').write_bytes(ipm())
    for same in types:
        for form in same:
            before = matches(bed)
            bed.iut.ctl('send', '--from', 'bob', '--to', 'ann', '--content', tmp_path / 'content',
                        '--content-type', form)
            assert tuple(f for f, old, new in zip(forms, before, matches(bed)) if new > old) == same


def test_exit_codes_for_invalid_content_types(bed, tmp_path):
    start(bed)
    (tmp_path / 'content').write_bytes(ipm())
    send = 'send', '--from', 'bob', '--to', 'ann', '--content', tmp_path / 'content', '--content-type'
    expected = {'32767': 0, '99999': 2, '1..2': 2, 'p3': 2, '': 2}
    assert {form: bed.iut.run(*send, form)[0] for form in expected} == expected


def test_a_copy_that_its_target_keeps_and_forwards_is_not_copied_again(bed):
    one, _, _ = start(bed, ('to:*', 'copy', 'desk'),
                      desk={'addresses': [bed.user('desk')], 'deputy': 'bob', 'deliver-to-both': True})
    one.send([bed.user('ann')])
    assert (counts(bed), matches(bed)) == ((1, 1, 1), [1])
