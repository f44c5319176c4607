# SPDX-License-Identifier: Apache-2.0
"""The control position of an AFTN gateway, through x400ctl and the API."""
import concurrent.futures
import dataclasses
import json
import re
import signal
import socket
import subprocess
import sys

import pytest
from commands.terminal import PROMPT, at_terminal
from harness import journal
from harness.aftn import CENTRE, GATEWAY, Message, service
from harness.amhs import address, outward, text_part
from harness.api import Api
from harness.console import trust
from harness.mta import HANGS, WAIT, wait_for
from harness.site import Place, site
from harness.tester import ipm

DAY = 86400
READ, DONE, REPEATED, IN_DOUBT, EXPORTED, SEARCHED = 20210, 20920, 20921, 20922, 20923, 20924
ARRIVED = 20900
ORDERS = '/v1/aftn/orders'


def seen(x, kind):
    """Waits for an open case of that kind, and gives all that is known of it."""
    found = wait_for(lambda: [case for case in x.cases() if case['kind'] == kind], f'a case "{kind}"')
    return Api(x.mta).get(f'/v1/aftn/cases/{found[0]["case"]}')


def act(x, kind, action, **draft):
    case = seen(x, kind)
    assert action in [offered['action'] for offered in case['actions']]
    Api(x.mta).post(ORDERS, {'case': case['case'], 'action': action, 'draft': draft})
    assert case['case'] not in [still['case'] for still in x.cases()]
    return case


def shell(x, *words, status=0):
    code, out, err = x.mta.run('--brief', 'aftn', *words)
    print('$ x400ctl aftn', *words, f'\n{out}{err}')
    assert code == status
    return out + err


def logged(x, number, count=1):
    """Waits for so many events, and gives the fields of all, oldest first."""
    def enough():
        events = Api(x.mta).get('/v1/events/search', filter=f'number:{number}')['items']
        return len(events) >= count and [event['fields'] for event in reversed(events)]
    return wait_for(enough, f'{count} events {number}')


def channel(x):
    return Api(x.mta).get('/v1/aftn/channels')[0].get('channel', {})


def alarms(x):
    return [m for m in Api(x.mta).get('/v1/attention')
            if m['rule'] == 'aftn-alarm' and m['level'] != 'solved']


def find_all_after_30_days(x):
    """The message of each closed case, by each of the four keys that it has."""
    def messages():
        return [case['message'] for case in x.ask('/v1/aftn/cases', closed=1)['items']]
    wait_for(lambda: not any(entry['open'] for entry in messages()), 'all have been passed on')
    x.calendar.elapse(30 * DAY - 3600)
    entries = messages()
    assert entries
    for entry in entries:
        keys = [entry[key] for key in ('origin', 'addressees', 'mts-id', 'number') if entry.get(key)]
        assert keys
        for key in keys:
            rows = x.mta.ctl('aftn', 'find', key)['items']
            assert any(entry.items() <= row.items() for row in rows), key


def test_cases_about_addresses(circuit):
    x = circuit()
    stranger = Message('FROM NOWHERE', originator='QQAAFTAA', optional='1.ABC')
    x.centre.send(stranger)
    case = seen(x, 'unknown-originator')['case']
    assert 'ALARM: Unknown originator' in shell(x, 'cases')
    assert f'aftn act {case} add-user' in shell(x, 'case', case)
    assert 'QQAAFTAA has no mapping' in shell(x, 'act', case, 'again', status=1)
    assert 'tell-originator' in shell(x, 'act', case, 'forget', status=1)
    shell(x, 'act', case, 'add-user', '--address', '/CN=QQAAFTAA/O=FAR/PRMD=AFTNLAND-1/ADMD=ICAO/C=XX/')
    [got] = x.tester.wait()
    assert '/O=FAR/' in got.originator and b'OHI: 1.ABC\r\n\x02FROM NOWHERE' in got.content
    assert 'reconverted' in shell(x, 'act', case, 'confirm', status=1)
    assert f'Case {case}: Unknown originator' in x.mta.run('--brief', 'mailbox', 'list', 'control')[1]

    x.centre.send(dataclasses.replace(stranger, originator='QQAAFTAB'))
    act(x, 'unknown-originator', 'tell-originator')
    [told] = x.centre.take()
    assert (told.to, told.originator) == (('QQAAFTAB',), GATEWAY)
    assert told.text == 'SVC YOUR 181030 QQAAFTAB NOT DELIVERED\r\nUNKNOWN ORIGINATOR'

    x.centre.send(Message('MISTYPED', to=('AAAAMHAA', 'QAAAMHAB')))
    assert x.tester.messages() == [Message('MISTYPED')] and 'UNKNOWN' in x.centre.texts()[0]
    case = seen(x, 'unknown-addressee')
    shell(x, 'act', case['case'], 'correct', '--to', 'aaaamhab')
    assert x.tester.messages() == [Message('MISTYPED', to=('AAAAMHAB',))]
    assert f'see entry {case["message"]["entry"]}' in x.journal('to:AAAAMHAB')[0]['action']

    for letters in 'BAAAFTAB', 'BAAAFTAA', 'BAAAFTAA':
        x.tester.file(outward('OLD', to=[f'/OU1={letters}/O=AFTN/PRMD=AFTNLAND-1/ADMD=ICAO/C=XX/']))
        x.centre.take()
    assert re.search('O=AFTN.*O=BA-REGION', act(x, 'asymmetric-mapping', 'close-alike')['text'])
    assert act(x, 'asymmetric-mapping', 'close')['address'] == 'BAAAFTAB'

    for action in 'again', 'tell-originator':
        x.centre.send(Message('TOO LATE', to=('AAAAMHAA', 'ABNAMHAA')))
        x.tester.wait()
        x.testers[1].report(*x.testers[1].wait(), (1, 5))
        assert 'TOO LATE' in act(x, 'not-delivered', action)['subject']['octets']
        if action == 'again':
            assert x.testers[1].messages() == [Message('TOO LATE', to=('ABNAMHAA',))]
    assert 'NOT DELIVERED TO ABNAMHAA' in x.centre.texts()[0]
    x.nothing_more()
    assert not x.cases() and len(x.mta.ctl('aftn', 'cases', '--closed')) == 8
    assert len(logged(x, DONE, 7)) == 7
    find_all_after_30_days(x)


def test_a_held_message_is_given_up_only_by_an_action_that_says_so(circuit):
    x = circuit()
    x.centre.send(Message('TOO LATE'))
    x.tester.report(*x.tester.wait(), (1, 5))
    late = seen(x, 'not-delivered')
    assert 'delivered to AAAAMHAA (CN=' in late['text']
    x.centre.send(Message('PLAN', originator='QQAAFTAA'))
    plan = seen(x, 'unknown-originator')
    x.centre.write(b'\1\r\nGG AAAAMHAA\r\nNO ORIGIN\r\n\2TEXT\r\n\v\3')
    garbled = seen(x, 'unreadable')
    for case in late, plan:
        assert 'remains open' in shell(x, 'act', case['case'], 'confirm', '--comment', 'I ask')
        assert 'has confirmed it: I ask' in seen(x, case['kind'])['text']
    wait_for(lambda: not alarms(x), 'the bell stops')
    assert 'abandoned the message' in shell(x, 'act', garbled['case'], 'give-up')

    x.calendar.elapse(31 * DAY)
    wait_for(lambda: journal.rows(x.gateway, 'journal WHERE expires_ms = 0') == 3, 'the sweep')
    act(x, 'not-delivered', 'again')
    assert x.tester.messages() == [Message('TOO LATE')]
    assert 'abandoned the message' in shell(x, 'act', plan['case'], 'tell-originator')
    assert not journal.rows(x.gateway, 'journal WHERE expires_ms = 0')


def test_service_text_for_another_station_is_held_with_an_alarm(circuit):
    x = circuit()
    x.mta.ctl('aftn', 'route', 'to G1', 'IUTB')
    x.centre.send(service('SVC WHO IS ON DUTY'))
    assert not act(x, 'service', 'close')['alarm']

    message = Message('SVC PLEASE CALL', to=('IUTBZTZX',))
    x.centre.send(message)
    wait_for(lambda: alarms(x), 'the alarm')
    assert 'remains open' in shell(x, 'act', seen(x, 'service')['case'], 'confirm')
    x.nothing_more()
    act(x, 'service', 'pass-on')
    assert x.centre.take() == [message]


@pytest.mark.parametrize('kind, message', [('service', Message('SVC PLEASE CALL', to=('IUTBZTZX',))),
                                           ('unknown-originator', Message('PLAN', originator='QQAAFTAA'))])
def test_closing_never_abandons_a_message(circuit, kind, message):
    x = circuit()
    x.centre.send(message)
    case = seen(x, kind)['case']
    for is_confirmed in False, True:
        if is_confirmed:
            shell(x, 'act', case, 'confirm')
        for action in 'close', 'close-alike':
            assert re.search('holds a message .* give-up', shell(x, 'act', case, action, status=1))
        shell(x, 'act', 'close', '--filter', 'since:-1h', status=1)
    assert 'abandoned the message' in shell(x, 'act', case, 'give-up')
    assert not x.cases()


def test_held_distress_says_so_after_the_bell(circuit):
    x = circuit()
    x.centre.send(Message('MAYDAY', 'SS', originator='QQAAFTAA'))
    shell(x, 'act', seen(x, 'unknown-originator')['case'], 'confirm')
    assert 'DISTRESS (SS) IS HELD' in shell(x, 'cases')
    act(x, 'distress', 'confirm')
    wait_for(lambda: not alarms(x), 'the bell stops')
    status, said, _ = x.mta.run('health')
    assert status == 2 and 'still holds a distress message' in said
    act(x, 'unknown-originator', 'give-up')
    wait_for(lambda: x.mta.run('health')[0] != 2, 'it is over')


def test_distress_is_an_alarm_until_somebody_confirms_it(circuit):
    x = circuit()
    for filed in '181040', '181041':
        x.centre.send(Message('MAYDAY', 'SS', filed=filed))
    first, second = x.tester.wait(2)
    x.tester.notify(first)
    x.centre.take()
    x.tester.notify(second, when=None)
    assert act(x, 'notification', 'confirm')['subject']['origin'] == '181041 BAAAFTAA'
    wait_for(lambda: [(m['count'], m['alarm']) for m in alarms(x)] == [(2, True)], 'two alarms')
    assert 'ALARM' in shell(x, 'status')
    assert ['181045 AAAAMHAA' in shell(x, 'show', entry) for entry in (1, 2)] == [True, False]
    assert re.search(rb'x400d_aftn_alarms{.*} 2', Api(x.mta).get('/metrics'))

    x.gateway.kill()
    x.calendar.advance(5 * 60)
    x.gateway.start()
    assert act(x, 'unacknowledged', 'confirm')['message']['origin'] == '181041 BAAAFTAA'
    assert [offered['action'] for offered in act(x, 'distress', 'confirm')['actions']] == [
        'confirm', 'confirm-alike']
    case = seen(x, 'distress')['case']
    shell(x, 'act', case, 'confirm', '--comment', 'RCC knows')
    assert 'has confirmed it: RCC knows' in shell(x, 'case', case)
    assert 'has confirmed it: RCC knows' in shell(x, 'export', '181040')
    assert not x.cases() and not alarms(x)

    sent = x.tester.file(outward('MAYDAY', 'SS', to=['BAAAFTAA', '/S=NONE/PRMD=AFTNLAND-1/ADMD=ICAO/C=XX/']))
    seen(x, 'distress')
    x.centre.send(Message('LESS GRAVE', originator='QQAAFTAA'))
    seen(x, 'unknown-originator')
    assert x.cases()[-1]['kind'] == 'unknown-originator'
    act(x, 'unknown-originator', 'give-up')
    for action in 'again', 'confirm':
        assert x.centre.texts() == ['MAYDAY']
        x.calendar.advance(5 * 60)
        act(x, 'unacknowledged', action)
    assert act(x, 'distress', 'confirm')['message']['direction'] == 'to-aftn'
    act(x, 'irregular-distress', 'confirm')
    second.content = sent.content
    x.tester.notify(second)
    act(x, 'misrouted', 'close')
    x.centre.send(Message('R 010000 AAAAMHAA', 'SS'))
    act(x, 'unmatched-service', 'confirm')
    assert not x.cases()
    find_all_after_30_days(x)


def test_confirming_many_alarms_leaves_newer_and_held_distress(circuit):
    x = circuit()

    def cases(kind):
        return sorted(int(case['case']) for case in x.cases() if case['kind'] == kind)
    for n, originator in enumerate(['QQAAFTAA'] * 2 + ['BAAAFTAA'] * 3):
        x.centre.send(Message('MAYDAY', 'SS', originator=originator, filed=f'18104{n}'))
    wait_for(lambda: len(cases('distress')) == 5, 'five alarms')
    first, *_, chosen, newer = cases('distress')
    held = cases('unknown-originator')
    for case, action in (chosen, 'close-alike'), (held[1], 'confirm-alike'), (held[1], 'give-up-alike'):
        assert 'not available' in shell(x, 'act', case, action, status=1)
    whole = x.mta.ctl('aftn', 'case', chosen)
    assert (whole['alike'], whole['alike-alarms']) == (0, 4)
    assert 'closed 4 cases' in shell(x, 'act', chosen, 'confirm-alike', '--comment', 'exercise')
    assert (cases('distress'), cases('unknown-originator')) == ([newer], held)
    assert 'has confirmed it: exercise' in shell(x, 'case', first)
    assert 'confirm-alike' not in shell(x, 'case', newer)


def test_abandoning_many_messages_asks_only_at_a_terminal(circuit):
    x = circuit()

    def hold_three_messages(hour):
        for n in range(3):
            x.centre.send(Message('NOTAM', 'GG', originator='QQAAFTAA', filed=f'18{hour}0{n}'))
        wait_for(lambda: len(x.cases()) == 3, 'three cases')
        return x.cases()[0]['case']
    case = hold_three_messages(10)
    status, screen = at_terminal(x.mta, 'aftn', 'act', case, 'give-up-alike', answer='n')
    assert status == 1 and 'Abandon 3 messages' in screen and len(x.cases()) == 3, screen
    status, screen = at_terminal(x.mta, 'aftn', 'act', case, 'give-up-alike', answer='y')
    assert status == 0 and not x.cases(), screen
    assert PROMPT not in shell(x, 'act', hold_three_messages(11), 'give-up-alike') and not x.cases()


def test_confirming_many_alarms_for_a_mailbox(circuit):
    x = circuit()
    for n in range(25):
        x.centre.send(Message('MAYDAY', 'SS', to=('IUTAMHAA',), filed=f'1810{n:02}'))
    logged(x, ARRIVED, 25)
    assert 'closed 24 cases' in shell(x, 'act', 24, 'confirm-alike')
    events = x.ask('/v1/events/search', filter=f'number:{ARRIVED}')['items']
    assert ['acknowledged' in event for event in events] == [False] + [True] * 24
    act(x, 'distress', 'confirm')
    x.calendar.advance(2)
    wait_for(lambda: x.mta.run('health')[0] != 2, 'no alarm remains')


def test_events_ack_covers_every_distress_event_that_it_counts(circuit):
    def events():
        return x.ask('/v1/events/search', filter=f'number:{ARRIVED}')['items']

    x = circuit()
    for n in range(4):
        x.centre.send(Message('MAYDAY', 'SS', to=('IUTAMHAA',), filed=f'18100{n}'))
    logged(x, ARRIVED, 4)
    groups = x.mta.ctl('events', 'ack', ARRIVED, '--up-to', events()[1]['seq'])
    assert [group['count'] for group in groups] == [3]
    assert ['acknowledged' in event for event in events()] == [False, True, True, True]


def test_distress_for_a_mailbox_is_confirmed_once(circuit):
    x = circuit()

    def ringing():
        return [(m['rule'], m['count']) for m in x.ask('/v1/attention')
                if m['rule'] in ('distress', 'aftn-alarm') and m['level'] != 'solved']
    for filed in '181040', '181041':
        x.centre.send(Message('MAYDAY', 'SS', to=('IUTAMHAA',), filed=filed))
    local = x.mta.ctl('send', '--from', 'control', '--to', 'IUTAMHAA', '--ats', 'SS', '--text', 'A')['mts-id']
    logged(x, ARRIVED, 3)
    x.calendar.advance(2)
    wait_for(lambda: sorted(ringing()) == [('aftn-alarm', 2), ('distress', 1)], 'one alarm for each')
    shell(x, 'act', 2, 'confirm', '--comment', 'RCC knows')
    assert sorted(ringing()) == [('aftn-alarm', 1), ('distress', 1)]
    shell(x, 'act', 1, 'confirm')
    assert ringing() == [('distress', 1)]
    events = x.ask('/v1/events/search', filter=f'number:{ARRIVED}')['items']
    assert [e['fields']['mts-id'] for e in events if 'acknowledged' not in e] == [local]
    assert 'RCC knows' in str(events)


def test_each_addressee_owes_an_acknowledgement(circuit):
    x = circuit()
    x.tester.file(outward('MAYDAY', 'SS', to=['BAAAFTAA', 'BAAAFTAB', 'BAAAFTAC']))
    x.tester.file(outward('FOR ONE', 'SS', filed='181031'))
    x.centre.take(2)
    for filed, sender in (181030, 'BAAAFTAB'), (181030, 'BAAAFTAB'), (181030, CENTRE), (181031, CENTRE):
        x.centre.send(Message(f'R {filed} AAAAMHAA', 'SS', originator=sender))
    x.tester.wait(4)
    x.centre.send(Message('INWARD', 'SS', to=('AAAAMHAA', 'ABNAMHAA', 'QAAAMHAB')))
    x.tester.notify(*x.tester.wait())
    x.centre.take(2)
    x.calendar.advance(5 * 60)
    seen(x, 'unacknowledged')
    owing = {case['address']: case['case'] for case in x.cases() if case['kind'] == 'unacknowledged'}
    assert set(owing) == {'BAAAFTAA BAAAFTAC', 'ABNAMHAA'}
    shell(x, 'act', owing['BAAAFTAA BAAAFTAC'], 'again')
    assert [(m.text, m.to) for m in x.centre.take()] == [('MAYDAY', ('BAAAFTAA', 'BAAAFTAC'))]
    assert ' BAAAFTAA+2 ' in x.mta.run('aftn', 'find', 'BAAAFTAC')[1]

    x.tester.send([address('BAAAFTAA')], content=ipm(text_part('\x01PRI: SS\r\n\x02NO TIME')))
    wait_for(lambda: 'was refused' in x.cases()[0]['text'], 'malformed distress is the first alarm')


def test_cases_about_the_line(circuit):
    x = circuit()
    origin = {'originator': 'BAAAFTAA', 'filing-time': '181030'}
    for action, draft in ('ask-repetition', {}), ('correct', origin):
        number = x.centre.send(Message('GARBLED', filed='18Z030'))
        x.centre.take()
        assert '<STX>GARBLED' in act(x, 'unreadable', action, **draft)['message']['octets']
        if not draft:
            assert x.centre.texts() == [f'SVC QTA RPT {number}']
    assert x.tester.messages() == [Message('GARBLED')]

    x.centre.send(service('SVC QTA RPT 010203 AAAAMHAA'))
    act(x, 'repetition-missing', 'ask-originator')
    assert x.tester.messages()[0].text == f'PLEASE REPEAT YOUR 010203 AAAAMHAA FOR {CENTRE}'
    x.centre.send(service('SVC WHO IS ON DUTY'))
    act(x, 'service', 'answer', text='svc ann\nuntil noon\n')
    assert x.centre.texts() == ['SVC ANN\r\nUNTIL NOON']
    x.centre.send(Message('SVC PLEASE CALL', to=(GATEWAY, 'AAAAMHAA')))
    act(x, 'service', 'pass-on')
    assert x.tester.messages() == [Message('SVC PLEASE CALL')]
    x.tester.file(outward('TEST', optional='A' * 60))
    x.centre.take()
    act(x, 'optional-data', 'close')
    x.nothing_more()

    for _ in range(3):
        x.centre.send(Message('ROUND'))
        x.tester.wait()
        x.tester.file(outward('ROUND', originator='BAAAFTAA'))
        wait_for(lambda: x.cases() or x.centre.received and x.centre.take(), 'the message comes round')
    act(x, 'loop', 'give-up')
    find_all_after_30_days(x)


def test_cases_about_silence(circuit):
    x = circuit(node={'check-interval': 1200})
    x.nothing_more()
    x.calendar.advance(2 * 1200 + 200)
    act(x, 'silence', 'confirm')
    x.mta.stop()
    x.centre.send(Message('HELD'))
    x.gateway.wait_event(20550)
    x.calendar.advance(601)
    x.gateway.wait_event(20549)
    x.mta.start()
    act(x, 'mta-away', 'confirm')


def test_search_and_export_after_30_days(circuit, tmp_path):
    x = circuit()
    x.centre.send(Message('HI \x1b[2J<B>\r\nEntry 99', originator='QQAAFTAA', filed='010101'))
    x.centre.send(Message('INWARD', to=('IUTAMHAA',), filed='020202'))
    x.centre.wait_taken()
    x.tester.file(outward('OUTWARD', to=['BAAAFTAB'], filed='030303'))
    x.centre.take()
    x.nothing_more()
    assert re.search(r'(?s)<STX>INWARD.*In the AMHS: Delivered', shell(x, 'find', 'BIA0002'))
    x.calendar.elapse(30 * DAY - 600)
    for origin, to, number in [('020202 BAAAFTAA', 'IUTAMHAA', 'BIA0002'),
                               ('030303 AAAAMHAA', 'BAAAFTAB', 'IBA0001')]:
        [entry] = x.journal(number)
        assert (entry['origin'], entry['addressees']) == (origin, to)
        assert x.journal(origin) == x.journal(to.lower()) == [entry]
        assert x.mta.ctl('aftn', 'find', entry['mts-id'])['items'] == [entry]
    assert not x.journal('INWARD') and len(x.journal('text:inward priority:GG')) == 1
    assert logged(x, SEARCHED)[0]['filter'] == 'text:(withheld) priority:GG'
    assert logged(x, READ)[0]['entry'] == '2'
    assert 'origin' in shell(x, 'find', 'orign:1', status=1)
    paged, cursor = [], None
    while cursor or not paged:
        page = Api(x.mta).get('/v1/aftn/journal', limit=2, cursor=cursor)
        paged, cursor = paged + [entry['entry'] for entry in page['items']], page['next']
    assert paged == list('54321')

    shell(x, 'write', '--text', 'svc new day')
    x.centre.take()
    shell(x, 'export', '--directory', tmp_path / 'all')
    assert {file.stat().st_mode & 0o777 for file in (tmp_path / 'all').iterdir()} == {0o600}
    old, new = (file.read_text() for file in sorted((tmp_path / 'all').iterdir()))
    assert re.findall(r'(?m)^Entry (\d+)', old) == list('12345') and 'SVC NEW DAY' in new
    assert '  | <STX>HI <1B>[2J<3C>B>\n  | Entry 99\n' in old
    assert shell(x, 'export', 'since:-1d') == new
    assert 'exists' in shell(x, 'export', '--directory', tmp_path / 'all', status=1)
    assert logged(x, EXPORTED)[0]['count'] > 0

    x.calendar.elapse(DAY)
    assert not x.journal('010101')
    assert '<STX>HI <1B>' in shell(x, 'case', seen(x, 'unknown-originator')['case'])


def test_orders_to_the_channel(circuit):
    x = circuit()
    x.tester.file(outward('ONCE MORE', optional='1.ABC'))
    [sent] = x.centre.take()
    entry = x.journal('IBA0001')[0]['entry']
    for wrong, why in [(['numbers'], 'specify next-in'), (['numbers', '--next-in', 10000], 'from 1 to 9999'),
                       (['write'], 'text: missing'), (['write', '--text', 'A\nNNNN'], 'ZCZC or NNNN'),
                       (['write', '--text', 'A', '--to', 'BAAA'], 'not an eight-letter AFTN address'),
                       (['correct', entry], 'no correction specified'),
                       (['again', 99], 'entry 99 does not exist')]:
        assert why in shell(x, *wrong, status=1)
    shell(x, 'numbers', '--next-in', 500, '--next-out', 700)
    x.centre.next_number, x.centre.expected = 500, 700
    shell(x, 'again', entry)
    assert 'Duplicate command ignored' in shell(x, 'again', entry)
    shell(x, 'again', entry, '--force')
    assert [(again, again.number) for again in x.centre.take(2)] == [(sent, 700), (sent, 701)]
    assert len(Api(x.mta).get(f'/v1/aftn/journal/{entry}')['related']) == 2

    shell(x, 'close', '--comment', 'work on the line')
    wait_for(lambda: channel(x).get('state') == 'closed', 'the channel is shown as closed')
    x.tester.file(outward('WAITS', filed='040404'))
    found = x.mta.ctl('aftn', 'find', '040404', 'AAAAMHAA')
    assert not found['items'] and len(found['tracked']) == 1
    assert 'tracking also has' in shell(x, 'find', 'AAAAMHAA')
    assert 'aftn open' in shell(x, 'status')
    assert x.mta.ctl('gateway', 'show', 'G1')['channel']['state'] == 'closed'
    shell(x, 'open')
    assert x.centre.texts() == ['WAITS']
    x.nothing_more()
    wait_for(lambda: (channel(x)['in'].get('last'), channel(x)['out']['last']) == ('BIA0500', 'IBA0703'),
             'the last numbers are shown')
    assert [event['action'] for event in logged(x, DONE, 5)] == [
        'numbers', 'again', 'again', 'close-channel', 'open-channel']


def test_an_order_that_is_repeated_after_a_failure_sends_once(circuit):
    x = circuit()
    order = {'action': 'write', 'draft': {'text': 'ONLY ONCE', 'into': 'amhs', 'addressees': 'AAAAMHAA'}}
    x.cases()
    assert 'already-ms' not in Api(x.mta).post(ORDERS, order)
    x.gateway.kill()
    x.mta.kill()
    x.mta.start()
    x.gateway.start()
    x.cases()
    assert 'already-ms' in Api(x.mta).post(ORDERS, order) and logged(x, REPEATED)
    assert x.tester.messages()[0].text == 'ONLY ONCE'
    # If x400d was killed before it had noted the transfer, it repeats the same octets. A second order would
    # give others, and they would come before this message.
    x.centre.send(Message('BEHIND IT'))
    wait_for(lambda: any(b'BEHIND IT' in octets for octets in x.tester.received), 'the next message')
    assert len(x.tester.take_new()) == 1
    x.nothing_more()

    # The test takes the place of a gateway that gets an order, and says no more.
    state = wait_for(lambda: channel(x), 'the state of the channel')
    x.gateway.process.send_signal(signal.SIGSTOP)
    Api(x.mta).post('/v1/aftn/poll', {'channel': state})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        asked = pool.submit(x.mta.run, 'aftn', 'write', '--text', 'IN DOUBT')
        wait_for(lambda: Api(x.mta).post('/v1/aftn/poll', {'channel': state}), 'the order is handed over')
        x.gateway.kill()
        x.mta.stop()
        assert asked.result()[0] != 0
    assert str(IN_DOUBT) in x.mta.log.read_text()


def test_rights_and_names(circuit):
    x = circuit()
    x.mta.stop()
    trust(x.mta)
    x.mta.start()
    x.centre.send(Message('SECRET', originator='QQAAFTAA'))
    case = seen(x, 'unknown-originator')['case']
    vera, otto = Api(x.mta, 'name=vera; role=viewer'), Api(x.mta, 'name=otto; role=operator')
    for path in 'cases', f'cases/{case}', 'journal', 'journal/1':
        answer = str(vera.get(f'/v1/aftn/{path}'))
        assert 'QQAAFTAA' in answer and 'SECRET' not in answer
    divert = {'entry': '1', 'action': 'again', 'draft': {'addressees': 'IUTAMHAA'}}
    confirm = {'case': case, 'action': 'confirm'}
    assert {answer.status for answer in (
        vera.ask('POST', ORDERS, confirm), otto.ask('GET', '/v1/aftn/export'),
        otto.ask('GET', '/v1/aftn/journal', filter='text:secret'), otto.ask('POST', '/v1/aftn/poll', {}),
        otto.ask('POST', ORDERS, divert))} == {403}
    for wrong in {}, {**confirm, 'case': 1}, {**confirm, 'user': 'ada'}, {**confirm, 'comment': 'a\nb'}:
        assert otto.ask('POST', ORDERS, wrong).status == 400
    otto.post(ORDERS, {**confirm, 'action': 'give-up'})
    assert vera.get('/v1/aftn/cases', closed=1)['items'][0]['closed']['by'] == 'otto'
    assert [event['user'] for event in logged(x, DONE)] == ['otto']


def test_one_list_for_two_gateways(circuit):
    x = circuit(second=['C=XX; A=ICAO; P=FARLAND'])
    for centre, name in (x.centre, 'G1'), (x.second_centre, 'G2'):
        centre.send(Message('TEST', originator='QQAAFTAA'))
        centre.wait_taken()
        x.ask('/v1/aftn/cases', gateway=name)
    assert 'several' in shell(x, 'act', 1, 'confirm', status=1)
    shell(x, 'act', 1, 'give-up', '--gateway', 'g1')
    assert 'aftn case --gateway G2 1' in shell(x, 'cases')
    x.gateway.stop()
    assert re.search('(?s)CIA0001.*G1 is not running', shell(x, 'find', 'QQAAFTAA', status=6))


def test_a_gateway_accepts_commands_as_soon_as_it_reports_that_it_is_ready(circuit, monkeypatch, tmp_path):
    x = circuit()
    api = Api(x.mta)
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
        manager.bind(str(tmp_path / 'notify'))
        manager.settimeout(WAIT)
        monkeypatch.setenv('NOTIFY_SOCKET', str(tmp_path / 'notify'))

        def restart_gateway():
            x.gateway.stop()
            x.gateway.spawn(x.gateway.program)
            while manager.recv(1000) != b'READY=1':
                pass

        for _ in range(5):
            restart_gateway()
            assert 'items' in api.get('/v1/aftn/cases')
        x.mta.stop()
        restart_gateway()  # The gateway also becomes ready without x400d.


@pytest.mark.needs('root')
def test_only_the_aftn_user_takes_orders_and_it_gives_none(world):
    place = Place('london')
    mta = world.mta(place, site(place))
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'socket-group': 'nogroup',
                                      'gateway-user': 'nobody', 'aftn-user': 'daemon'}))
    mta.start().directory.chmod(0o755)
    script = ('import socket\n'
              'for path in b"poll", b"orders":\n'
              ' s = socket.socket(socket.AF_UNIX); s.connect("control")\n'
              ' s.sendall(b"POST /v1/aftn/%s HTTP/1.0\\r\\nContent-Length: 2\\r\\n\\r\\n{}" % path)\n'
              ' print(int(s.recv(12)[9:]))')
    for user, expected in ('nobody', ['403', '403']), ('daemon', ['400', '403']):
        assert subprocess.check_output([sys.executable, '-I', '-c', script], cwd=mta.directory, user=user,
                                       group='nogroup', text=True, timeout=HANGS).split() == expected


def test_an_alarm_is_notified_without_delay(circuit, tmp_path):
    x = circuit()
    told, command = tmp_path / 'told', tmp_path / 'notify'
    told.touch()
    command.write_text(f'#!/bin/sh\ncat >> {told}\n')
    command.chmod(0o755)
    node = json.loads(x.mta.config.read_text())
    x.mta.config.write_text(json.dumps(node | {'notify-command': str(command), 'notify-delay': 600}))
    x.mta.restart()
    began = x.calendar.now()
    for filed in map(str, range(181040, 181047)):  # Only five other notifications may follow each other.
        x.centre.send(Message('MAYDAY', 'SS', filed=filed))
        wait_for(lambda f=filed: x.cases() and alarms(x) and f'{f} BAAAFTAA' in told.read_text(),
                 'the notification')
        assert x.calendar.now() - began < 60


def test_people_are_told_what_matters(circuit):
    x = circuit()
    x.centre.send(Message('MAYDAY', 'SS', to=('IUTAMHAA',), originator='BCAAFTAA'))
    x.centre.send(Message('R 010101 AAAAMHAA', 'SS'))
    seen(x, 'unmatched-service')
    assert x.cases()[0]['kind'] == 'distress'

    def listed(mailbox):
        return x.mta.run('--brief', 'mailbox', 'list', mailbox)[1]
    wait_for(lambda: re.search(' BCAAFTAA +SS 181030 MAYDAY', listed('IUTAMHAA')), 'eight letters')
    for sender, options, advice in (('control', ['--ats', 'FF'], 'has an AFTN address'),
                                    ('IUTAMHAA', [], '--ats')):
        sent = x.mta.ctl('send', '--from', sender, '--to', 'BAAAFTAA', '--text', 'A', *options)['mts-id']
        wait_for(lambda m=sent, words=advice: words in x.mta.run('--brief', 'track', m)[1], advice)
    wait_for(lambda: 'The sender has no AFTN address' in listed('control'), 'the report says why')


def test_setting_sequence_numbers_says_which_have_changed(circuit):
    def done(*options):
        return x.mta.ctl('aftn', 'numbers', *options)['done']

    x = circuit()
    done('--next-in', 10, '--next-out', 20)
    assert done('--next-in', 11) == 'set the next number expected from 10 to 11'
    assert done('--next-out', 21) == 'set the next number sent from 20 to 21'
    assert done('--next-in', 12, '--next-out', 22) == (
        'set the next number expected from 11 to 12, and the next sent from 21 to 22')
