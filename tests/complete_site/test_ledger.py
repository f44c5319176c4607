# SPDX-License-Identifier: Apache-2.0
"""The ledger's rules, without a site. test_site.py plants faults in real mail."""
import pytest

from . import contents, guide
from .ledger import CONFIRMATION_SECONDS, Answer, Exemption, Kind, Ledger, Path

PATH = Path('ann', 'bob')


def kinds(ledger, queued=()):
    return [problem.kind for problem in ledger.problems(queued)]


def accept(ledger, path=PATH):
    entry = ledger.submit(path)
    entry.answer = Answer.ACCEPTED
    return entry


@pytest.mark.parametrize('answer, places, report, is_queued, expected', [
    (Answer.ACCEPTED, ['bob'], None, False, []),
    (Answer.ACCEPTED, ['bob'], True, False, []),
    (Answer.ACCEPTED, [], None, True, []),
    (Answer.ACCEPTED, [], False, False, []),
    (Answer.NONE, [], None, False, []),
    (Answer.NONE, ['bob'], None, False, []),
    (Answer.REFUSED, [], None, False, []),
    (Answer.ACCEPTED, [], None, False, [Kind.LOST]),
    (Answer.ACCEPTED, ['bob', 'bob'], None, False, [Kind.DUPLICATE]),
    (Answer.NONE, ['bob', 'bob'], None, False, [Kind.DUPLICATE]),
    (Answer.ACCEPTED, ['eve'], None, False, [Kind.MISDELIVERED]),
    (Answer.ACCEPTED, [], True, True, [Kind.FALSE_DELIVERY_REPORT]),
    (Answer.ACCEPTED, ['bob'], False, False, [Kind.FALSE_BOUNCE]),
    (Answer.REFUSED, ['bob'], None, False, [Kind.FALSE_BOUNCE])])
def test_the_fate_of_one_message(answer, places, report, is_queued, expected):
    ledger = Ledger()
    entry = ledger.submit(PATH)
    entry.answer = answer
    for place in places:
        ledger.record_arrival(entry.token, place, entry.content)
    if report is not None:
        ledger.record_report(entry.token, report)
    assert kinds(ledger, [entry.token] if is_queued else []) == expected


@pytest.mark.parametrize('count, unreachable, expected', [
    (1, [], []), (0, ['ann'], []), (0, [], [Kind.REPORT_LOST]), (2, [], [Kind.REPORT_DUPLICATE])])
def test_a_requested_report_arrives_once(count, unreachable, expected):
    ledger = Ledger()
    entry = accept(ledger)
    entry.wants_report = True
    ledger.record_arrival(entry.token, 'bob', entry.content)
    for _ in range(count):
        ledger.record_report(entry.token, True)
    assert [problem.kind for problem in ledger.problems(unreachable=unreachable)] == expected


@pytest.mark.parametrize('is_ordered, arrivals, overtaken', [
    (True, [0, 1, 2], []), (True, [0, 2, 1], [1]), (True, [2, 0, 1], [1, 0]), (False, [2, 1, 0], [])])
def test_order_counts_only_where_it_is_promised(is_ordered, arrivals, overtaken):
    ledger = Ledger()
    entries = [accept(ledger, Path('ann', 'bob', is_ordered)) for _ in arrivals]
    other = accept(ledger, Path('eve', 'bob', is_ordered))
    for entry in other, *(entries[number] for number in arrivals):
        ledger.record_arrival(entry.token, 'bob', entry.content)
    assert ledger.problems() == [(Kind.OVERTAKEN, entries[n].token, entries[n].path) for n in overtaken]


def test_a_crash_excuses_only_identical_copies_of_mail_that_was_under_way():
    ledger = Ledger()
    old, repeated, changed, replayed = (accept(ledger) for _ in range(4))
    elsewhere = accept(ledger, Path('ann', 'eve'))
    ledger.record_arrival(old.token, 'bob', old.content)
    old.arrivals[0] = old.arrivals[0]._replace(time=old.arrivals[0].time - 2 * CONFIRMATION_SECONDS)
    with ledger.crash({'bob'}):
        ledger.record_arrival(changed.token, 'bob', changed.content, 'other octets')
        later = accept(ledger)
        later.submitted += 2 * CONFIRMATION_SECONDS
    for entry in old, changed, *2 * [repeated, elsewhere, later], *3 * [replayed]:
        ledger.record_arrival(entry.token, entry.path.destination, entry.content)
    assert ledger.problems() == [(Kind.DUPLICATE, entry.token, entry.path)
                                 for entry in (old, changed, replayed, elsewhere, later)]


@pytest.mark.parametrize('exemption', Exemption)
def test_an_exemption_is_in_the_manual(exemption):
    page, words = exemption.value
    assert words in ' '.join(guide.page(page).split())


@pytest.mark.parametrize('exemption', [one for one in Exemption if one is not Exemption.IN_DOUBT])
def test_a_loss_is_excused_only_if_the_sender_was_told(exemption):
    ledger = Ledger()
    entry = accept(ledger)
    entry.exemptions.add(exemption)
    assert kinds(ledger) == [Kind.LOST]


@pytest.mark.parametrize('exemption, expected', [
    (Exemption.DISTRESS, []), (Exemption.CRASH, [Kind.OVERTAKEN]), (Exemption.RESTORE, [Kind.OVERTAKEN]),
    (Exemption.HELD_BY_BROKER, [Kind.DUPLICATE]), (Exemption.REPEATED_ON_REQUEST, [Kind.DUPLICATE])])
def test_an_exemption_excuses_only_its_own_fault(exemption, expected):
    ledger = Ledger()
    first, second = (accept(ledger, Path('ann', 'bob', is_ordered=True)) for _ in range(2))
    first.exemptions.add(exemption)
    for entry in second, first, first:
        ledger.record_arrival(entry.token, 'bob', entry.content)
    assert kinds(ledger) == expected


def test_a_broker_may_hold_back_only_one_message():
    ledger = Ledger()
    with ledger.crash(set(), brokers={'ann'}):
        entries = [accept(ledger, Path('ann', 'bob', is_ordered=True)) for _ in range(3)]
    for number in 2, 0, 1:
        ledger.record_arrival(entries[number].token, 'bob', entries[number].content)
    assert ledger.problems() == [(Kind.OVERTAKEN, entries[1].token, entries[1].path)]


def is_altered(sent, received):
    ledger = Ledger()
    entry = accept(ledger)
    entry.content = sent
    ledger.record_arrival(entry.token, 'bob', received)
    return kinds(ledger) == [Kind.ALTERED]


@pytest.mark.parametrize('make', [contents.text, contents.file])
def test_each_byte_of_the_content_counts(make):
    sent = make('MAIL-000001')
    data = sent if isinstance(sent, bytes) else sent.encode()
    assert not is_altered(sent, data)
    assert is_altered(sent, data + b' ')
    for position, byte in enumerate(data):
        for replacement in b'', bytes([byte ^ 0x20]):
            assert is_altered(sent, data[:position] + replacement + data[position + 1:])


def test_only_a_text_may_change_its_line_endings():
    assert not is_altered('A\nB', b'A\r\nB\r\n')
    assert is_altered(b'A\nB', b'A\r\nB')


@pytest.mark.parametrize('times, expected', [
    ([(1, 2), (10, 11), (12, 27), (28, 29)], (16, 7)),
    ([(11, 23), (24, 44)], (21, 3)),  # Mail stops again after the first message.
    ([(9, 21), (11, 26)], (11, 6)),  # The first message had passed before the fault.
    ([(second, second + 1) for second in range(30)], (1, 0))])
def test_the_delay_of_a_fault_from_second_10_to_20(times, expected):
    ledger = Ledger()
    for path, (submitted, arrived) in [(Path('eve', 'bob'), (15, 20)), *((PATH, pair) for pair in times)]:
        entry = accept(ledger, path)
        ledger.record_arrival(entry.token, 'bob', entry.content)
        entry.submitted, entry.arrivals = submitted, [entry.arrivals[0]._replace(time=arrived)]
    assert ledger.delay(PATH, 10, 20) == expected
