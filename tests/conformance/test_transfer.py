# SPDX-License-Identifier: Apache-2.0
"""Transfer and reports."""
import calendar
import time

import pytest
from harness import apdu
from harness.apdu import FOR_DELIVERY, FOR_TRANSFER, To, extension, extensions, utc
from harness.ber import bits, decode, ia5, integer, oid, tlv
from harness.mta import wait_for
from harness.p1client import MODES
from harness.received import DELIVERED, Received
from harness.tester import ipm

element = pytest.mark.element
IA5_TEXT = tlv(0x65, bits('001', 0x80))
NORMAL, NON_URGENT, URGENT = range(3)
DISCLOSE, RETURN_CONTENT = bits('1', 0x48), bits('0001', 0x48)
UNKNOWN, LOOP, EXPIRED, TOO_LONG, CRITICAL = (1, 0), (1, 3), (1, 5), (1, 7), (1, 18)


def priority(value):
    return integer(value, 0x47)


def latest(seconds):
    return extensions(extension(5, utc(seconds), FOR_DELIVERY))


@element('A-T1', 'Message identification', 'Content type indication',
         'Original encoded information types indication')
@pytest.mark.parametrize('mode', MODES)
def test_relay_changes_only_the_trace(bed, mode):
    one, two, _ = bed.start(mode=mode, extensions='all', **{'internal-trace': 'send'})
    sent = one.send([two.user('bob')], IA5_TEXT, priority(URGENT), content_type=apdu.P2)
    [], [got], [] = bed.outcome()
    for member in sent.envelope.members:
        assert member.tag == 0x69 or got.envelope.child(member.tag).value == member.value
    assert got.content == sent.content
    assert [step.prmd for step in got.trace] == ['AMHSLAND-1', 'IUTLAND']
    assert sent.trace[0].arrival == got.trace[0].arrival <= got.trace[1].arrival <= time.time()
    assert [step.mta for step in got.internal_trace] == ([] if mode == '1984' else ['iutland'])


def test_relay_keeps_the_type_of_a_dda(bed):
    """Q245585: a gateway reads SMTP as RFC-822, but an MTA must not write one for the other."""
    one, two, _ = bed.start()
    to = [f'/DD.{kind}=a(u)b(a)example.org{two.user("bob")}' for kind in ('SMTP', 'RFC-822')]
    one.send(to)
    [], [got], [] = bed.outcome()
    assert [r.fields.child(0x60).encoded() for r in got.recipients] == [apdu.orname(name) for name in to]


@element('A-T2', 'Multi-destination delivery', 'Disclosure of other recipients')
def test_one_copy_for_each_hop(bed):
    one, two, three = bed.start()
    to = [two.user('a'), three.user('b'), two.user('c')]
    for more, shown in (([DISCLOSE], [[1, 2, 3], [1, 2, 3]]), ([], [[1, 3], [2]])):
        one.send(to, *more)
        [], [second], [third] = bed.outcome()
        assert (second.responsible, third.responsible) == ([to[0], to[2]], [to[1]])
        for copy, numbers in zip((second, third), shown):
            assert [(r.number, r.address) for r in copy.recipients] == [(n, to[n - 1]) for n in numbers]


@element('A-T3', 'Non-delivery notification', 'Return of content')
def test_unknown_recipients(bed):
    one, _, _ = bed.start()
    to = [bed.user('nobody'), bed.user('ann'), bed.user('noone')]
    for more, returned in (([], None), ([RETURN_CONTENT], ipm())):
        sent = one.send(to, *more)
        [report], [], [] = bed.outcome()
        assert (report.subject, report.destination) == (sent.identifier, sent.originator)
        assert report.outcomes == {to[0]: UNKNOWN, to[2]: UNKNOWN}
        assert ([result.number for result in report.results], report.content) == ([1, 3], returned)
    assert len(bed.iut.messages('ann')) == 2


@element('Delivery notification', 'Delivery time stamp indication', 'Submission time stamp indication')
def test_delivery_and_its_times(bed):
    one, _, _ = bed.start()
    began = int(time.time())
    one.send([bed.user('ann')], report=True, when=began - 600)
    [report], [], [] = bed.outcome()
    [entry] = bed.iut.messages('ann')
    assert report.outcomes == {bed.user('ann'): DELIVERED}
    assert began <= entry['delivered-ms'] // 1000 <= report.results[0].delivery <= time.time()
    read = bed.iut.ctl('mailbox', 'read', 'ann', entry['id'])
    assert read['trace'][0]['arrival-ms'] == (began - 600) * 1000


@element('Prevention of non-delivery notification')
def test_originator_wants_no_report(bed):
    one, _, _ = bed.start()
    for wanted, reports in (('none', 0), ('non-delivery', 1)):
        bed.iut.send(bed.user('ann'), [one.user('nobody')], 'test', 'hello', '--report', wanted)
        [got], [], [] = bed.outcome()
        one.report(got, UNKNOWN)
        assert len(bed.iut.reports('ann')) == reports


@element('A-T4', 'Probe')
def test_probes(bed):
    one, two, _ = bed.start()
    sent = one.probe([bed.user('ann'), bed.user('nobody'), two.user('bob')])
    [report], [probe], [] = bed.outcome()
    assert report.outcomes == {bed.user('ann'): DELIVERED, bed.user('nobody'): UNKNOWN}
    assert report.subject == probe.identifier == sent.identifier
    assert (probe.kind, probe.responsible) == (apdu.PROBE, [two.user('bob')])
    assert bed.iut.entries('ann') == []


@element('A-T6', 'Transfer between domains')
def test_loop(bed):
    one, two, three = bed.start()
    sent = one.send([two.user('bob')])
    [], [got], [] = bed.outcome()
    onward = b''.join(decode(apdu.trace(tester.user('mta')))[0].value for tester in (two, three))
    members = [tlv(m.tag, m.value, onward if m.tag == 0x69 else b'') for m in got.envelope.members]
    three.transfer(tlv(apdu.MESSAGE, tlv(0x31, *members), tlv(0x04, got.content)))
    [report], [], [] = bed.outcome()
    assert (report.subject, report.outcomes) == (sent.identifier, {two.user('bob'): LOOP})


@element('A-T7', 'Deferred delivery', 'Deferred delivery cancellation')
def test_deferred_delivery(bed):
    one, two, _ = bed.start()
    bed.iut.send(bed.user('ann'), [two.user('bob')], 'cancelled', 'hello', '--deferred', '+2h')
    [item] = bed.iut.queue()
    bed.iut.ctl('queue', 'delete', item['id'])
    due = int(time.time()) + 2
    sent = one.send([two.user('bob')], utc(due, 0x80))
    [], [got], [] = bed.outcome()
    assert time.time() >= due and got.identifier == sent.identifier


@element('A-T7', 'Latest delivery designation')
def test_latest_delivery(bed):
    one, two, _ = bed.start()
    to = [bed.user('ann'), two.user('bob')]
    late, timely = (one.send(to, latest(time.time() + seconds)) for seconds in (-60, 3600))
    [report], [got], [] = bed.outcome()
    assert (report.subject, report.outcomes) == (late.identifier, dict.fromkeys(to, EXPIRED))
    assert got.extensions[5].value == timely.extensions[5].value
    assert len(bed.iut.messages('ann')) == 1


@element('A-T8')
@pytest.mark.unrecorded('tshark objects to extensions that it does not know')
def test_unknown_extensions(bed):
    one, two, _ = bed.start()
    local, remote = bed.user('ann'), two.user('bob')
    for critical, failing in (('', []), (FOR_DELIVERY, [local]), (FOR_TRANSFER, [local, remote])):
        field = extension('2.999.1', ia5('private'), critical)
        one.send([local, remote], extensions(field))
        one.send([To(address, [extensions(field)]) for address in (local, remote)])
        reports, copies, [] = bed.outcome()
        assert [r.outcomes for r in reports] == ([dict.fromkeys(failing, CRITICAL)] * 2 if failing else [])
        assert [field in copy.octets for copy in copies] == ([] if remote in failing else [True, True])
    assert len(bed.iut.messages('ann')) == 2


@element('A-T9', 'Grade of delivery selection')
@pytest.mark.unrecorded('too many messages for tshark')
@pytest.mark.needs('minutes')
def test_urgent_overtakes_ten_thousand(bed):
    one, two, _ = bed.start({bed.connector(2): {'enabled': False, 'max-associations': 1,
                                                'urgent-associations': 0}}, debug=False)
    to = [two.user('bob')]
    grades = {'KK': NON_URGENT, 'GG': NON_URGENT, 'FF': NORMAL, 'DD': NORMAL, 'SS': URGENT}
    texts = {pri: ipm(tlv(0xa0, tlv(0x31), ia5(f'\1PRI: {pri}\r\nFT: 251200\r\n\2text'))) for pri in grades}
    one.transfer(*(one.message(to, priority(NON_URGENT)) for _ in range(10000)),
                 *(one.message(to, priority(grades[pri]), content=texts[pri]) for pri in grades))
    bed.iut.ctl('connector', 'enable', bed.connector(2))
    wait_for(lambda: len(two.received) == 10005, 'all arrive', 120)
    got = [Received(octets) for octets in two.received[:3] + two.received[-2:]]
    assert [(m.priority, m.content) for m in got] == [(grades[p], texts[p]) for p in 'SS FF DD KK GG'.split()]


@element('A-T10')
@pytest.mark.unrecorded('too long for tshark')
def test_size_limit(bed):
    one, two, _ = bed.start(server={'message-size-limit': 2048})
    fits, too_long = (one.send([two.user('bob')], content=b'x' * (2 ** 21 + more), content_type=0)
                      for more in (0, 1))
    [report], [got], [] = bed.outcome()
    assert (got.identifier, got.content) == (fits.identifier, fits.content)
    assert (report.subject, report.outcomes) == (too_long.identifier, {two.user('bob'): TOO_LONG})


@element('User/UA capabilities registration')
def test_size_limit_of_a_mailbox(bed):
    one, _, _ = bed.start({bed.here.mailbox('ann'): {'message-size-limit': 1}})
    for size, outcome in ((1024, DELIVERED), (1025, TOO_LONG)):
        one.send([bed.user('ann')], content=tlv(0x04, bytes(size - 4)), content_type=0, report=True)
        one.probe([bed.user('ann')], size=size)
        assert [report.outcomes for report in bed.outcome()[0]] == [{bed.user('ann'): outcome}] * 2


@element('A-T12')
def test_century_of_two_digit_years(bed):
    one, two, _ = bed.start()
    this = time.gmtime().tm_year
    years = [year for year in range(max(1975, this - 59), this + 41) if year != this]
    one.transfer(*(one.message([two.user(year)], latest(calendar.timegm((year, 1, 1, 0, 0, 0))))
                   for year in years))
    reports, copies, [] = bed.outcome()
    assert {a: o for report in reports for a, o in report.outcomes.items()} == {
        two.user(year): EXPIRED for year in years if year < this}
    assert sorted(copy.responsible for copy in copies) == [[two.user(year)] for year in years if year > this]


@element('Message security labelling', 'Content confidentiality', 'Content integrity',
         'Message origin authentication', 'Probe origin authentication', 'Message sequence integrity',
         'Non-repudiation of origin', 'Non-repudiation of delivery', 'Proof of delivery',
         'Requested delivery method', 'Explicit conversion')
@pytest.mark.unrecorded('the signatures are made up')
def test_services_of_others_pass(bed):
    one, two, _ = bed.start()
    algorithm = tlv(0x30, oid('1.2.840.10045.4.3.2'))
    signature = tlv(0x30, algorithm, bits('10' * 32, 0x03))
    of_message = [extension(17, algorithm), extension(19, signature, FOR_DELIVERY),
                  extension(20, tlv(0x31, integer(3)), FOR_DELIVERY)]
    of_recipient = [extension(6, tlv(0x30, integer(2))), extension(9, bits('001', 0x03), FOR_DELIVERY),
                    extension(16, tlv(0x30, oid('2.6.3.6.0', 0x80), tlv(0xa1, signature))),
                    extension(18, signature), extension(22, integer(1, 0x0a), FOR_DELIVERY)]
    of_probe = extension(24, signature, FOR_DELIVERY)
    one.send([To(two.user('bob'), [integer(0, 0x82), extensions(*of_recipient)])], extensions(*of_message))
    [], [message], [] = bed.outcome()
    one.probe([two.user('bob')], extensions(of_probe))
    [], [probe], [] = bed.outcome()
    assert all(field in message.octets for field in of_message + of_recipient) and of_probe in probe.octets
    assert message.recipients[0].fields.child(0x82).number() == 0


def test_a_repetition_with_a_new_trace_time_is_a_repetition(bed):
    one, two, _ = bed.start({bed.here.mailbox('bob'): {'deputy': bed.lands[1].user('far')}})
    to, now = [bed.user(name) for name in ('ann', 'bob', 'nobody')], time.time()

    def attempt(content, ago):
        one.transfer(apdu.message(one.user('tess'), to, 'order-1', content, report=True, when=now - ago))
        reports, copies, [] = bed.outcome()
        return sum(len(report.results) for report in reports), len(copies), len(bed.iut.messages('ann'))

    assert attempt(b'pay 100', 120) == (2, 1, 1)
    assert attempt(b'pay 100', 60) == (0, 0, 1)
    assert attempt(b'pay 200', 60) == (2, 1, 2)
