# SPDX-License-Identifier: Apache-2.0
"""Answers that do not simply retrace their message: on a spare circuit, from lists and deputies, and to the
gateway itself."""
import re
import signal

import pytest
from harness.aftn import CENTRE, GATEWAY, IA5, ITA2, Message
from harness.amhs import address, outward
from harness.api import Api
from harness.circuit import AFTNLANDS
from harness.mta import wait_for

SPARE = [{'space': AFTNLANDS[0], 'cost': 50}]
UNKNOWN_NAME, TOO_LATE = (1, 0), (1, 5)


def cases(x, kind, gateway='G1', count=1):
    """Waits for so many open cases of that kind, and gives all, the newest first."""
    def enough():
        found = [case for case in x.ask('/v1/aftn/cases', gateway=gateway)['items'] if case['kind'] == kind]
        return len(found) >= count and found
    return [x.ask(f'/v1/aftn/cases/{case["case"]}', gateway=gateway) for case in wait_for(enough, kind)]


def act(x, case, action, *more, gateway='G1'):
    x.mta.ctl('aftn', 'act', case['case'], action, '--gateway', gateway, *more)


def confirm(x, mailbox):
    wait_for(lambda: any(box['entries'] for box in Api(x.mta).get('/v1/mailboxes') if mailbox in str(box)),
             'it is delivered')
    x.mta.ctl('mailbox', 'confirm', mailbox, 'last')


def gist(centre):
    [m] = centre.take()
    return m.priority, *m.to, m.originator, m.text


def overdue(x, centre, gateway='G1'):
    """The origins of the messages that are called unacknowledged. The lowest origin is looked at last."""
    centre.send(Message('MAYDAY', 'SS', ('ABNAMHAA',), filed='010000'))
    x.testers[1].wait()
    x.calendar.advance(5 * 60)

    def origins():
        found = [case['message']['origin'] for case in cases(x, 'unacknowledged', gateway)]
        return found[0] == '010000 BAAAFTAA' and found
    return wait_for(origins, 'all have been looked at')[1:]


def test_answers_cross_between_two_circuits(circuit):
    x = circuit(second=SPARE)
    x.second_centre.send(Message('MAYDAY', 'SS', ('IUTAMHAA',)))
    confirm(x, 'IUTAMHAA')
    assert gist(x.centre) == ('SS', 'BAAAFTAA', 'IUTAMHAA', 'R 181030 BAAAFTAA')
    x.second_centre.send(Message('ANOTHER IN THAT MINUTE', 'SS', ('IUTAMHAA',)))
    x.second_centre.send(Message('TEST', 'FF', ('IUTANONE',)))
    assert x.centre.texts() == ['SVC ADS 181030 BAAAFTAA\r\nFF IUTANONE\r\nUNKNOWN IUTANONE']
    x.second_centre.send(Message('TEST', filed='181032'))
    x.tester.report(*x.tester.wait(), TOO_LATE)
    act(x, *cases(x, 'not-delivered'), 'tell-originator')
    assert x.centre.texts() == ['SVC YOUR 181032 BAAAFTAA NOT DELIVERED TO AAAAMHAA']

    x.tester.file(outward('MAYDAY', 'SS'))
    sent = x.tester.file(outward('TEST', filed='181031'))
    x.centre.take(2)
    for _ in range(2):
        x.second_centre.send(Message('SVC ADS 181031 AAAAMHAA\r\nGG BAAAFTAA\r\nUNKNOWN BAAAFTAA',
                                     originator=CENTRE))
    [report] = x.tester.wait()
    assert (report.subject, report.outcomes) == (sent.identifier, {address('BAAAFTAA'): UNKNOWN_NAME})
    x.second_centre.send(Message('R 181030 AAAAMHAA', 'SS'))
    assert x.tester.wait()[0].content[0] == 0xa1, 'a receipt'

    assert overdue(x, x.second_centre, 'G2') == ['181030 BAAAFTAA']
    assert overdue(x, x.centre) == []

    for centre in x.centre, x.second_centre:  # Each asks the other, in vain.
        centre.send(Message('R 020000 AAAAMHAA', 'SS'))
    assert [m.text for m in x.tester.messages(2)] == ['R 020000 AAAAMHAA'] * 2
    assert cases(x, 'unmatched-service') and cases(x, 'unmatched-service', 'G2')
    x.nothing_more()


def test_the_recipient_number_identifies_an_addressee_whose_address_was_rewritten(circuit):
    x = circuit()
    x.centre.send(Message('TEST', 'FF', ('AAAAMHAA', 'AAAAMHAB')))
    [sent] = x.tester.wait()
    first, second = sent.recipients
    first.responsible = False
    name = second.fields.child(0x60)
    name.value = name.value.replace(b'ICAO', b'SITA')
    x.tester.report(sent, UNKNOWN_NAME)
    assert x.centre.texts() == ['SVC ADS 181030 BAAAFTAA\r\nFF AAAAMHAA AAAAMHAB\r\nUNKNOWN AAAAMHAB']

    second.number = first.number  # The number alone must not mark the first addressee as unknown.
    x.tester.report(sent, UNKNOWN_NAME)
    [case] = cases(x, 'not-delivered')
    assert 'SITA' in case['text']
    x.nothing_more()


def test_an_addressee_of_the_other_circuit_acknowledges_only_for_himself(circuit):
    x = circuit(second=[address('BAAAFTAB')])
    x.tester.file(outward('MAYDAY', 'SS', ['BAAAFTAA', 'BAAAFTAB']))
    assert [centre.take()[0].to for centre in (x.centre, x.second_centre)] == [('BAAAFTAA',), ('BAAAFTAB',)]
    x.centre.send(Message('R 181030 AAAAMHAA', 'SS', originator='BAAAFTAB'))
    assert x.tester.wait()[0].content[0] == 0xa1, 'a receipt'
    assert overdue(x, x.centre) == ['181030 AAAAMHAA']
    assert overdue(x, x.second_centre, 'G2') == []


@pytest.mark.parametrize('end', ['stop', pytest.param('kill', marks=pytest.mark.needs('minutes'))])
def test_an_answer_for_a_dead_gateway_is_an_alarm(circuit, end):
    x = circuit(second=SPARE)
    x.second_centre.send(Message('MAYDAY', 'SS', ('IUTAMHAA',)))
    x.second_centre.send(Message('TEST'))
    [plain] = x.tester.wait()
    getattr(x.second, end)()
    confirm(x, 'IUTAMHAA')
    [case] = cases(x, 'other-gateway')
    assert case['alarm'] and all(word in case['text'] for word in ('IUTAMHAA', 'BAAAFTAA', 'CIA0001', 'G2'))
    assert 'in place of DDHHMM' in x.mta.run('aftn', 'act', case['case'], 'answer', '--gateway', 'G1')[2]
    act(x, case, 'answer', '--text', 'R 181030 BAAAFTAA')
    assert gist(x.centre) == ('SS', 'BAAAFTAA', 'IUTAMHAA', 'R 181030 BAAAFTAA')

    x.tester.report(plain, UNKNOWN_NAME)
    act(x, *cases(x, 'other-gateway'), 'answer')
    assert gist(x.centre) == ('FF', 'BAAAFTAA', GATEWAY, 'SVC YOUR MESSAGE NOT DELIVERED TO AAAAMHAA')
    x.centre.send(unknown := Message('SVC ADS 181031 AAAAMHAA\r\nGG BAAAFTAA\r\nUNKNOWN BAAAFTAA'))
    assert x.tester.messages() == [unknown] and cases(x, 'other-gateway')[0]['alarm']
    x.second.start()
    assert overdue(x, x.second_centre, 'G2') == []


@pytest.mark.needs('minutes')
def test_an_answer_that_waits_for_the_other_gateway_survives_a_crash(circuit):
    x = circuit(second=SPARE)
    x.tester.file(outward('MAYDAY', 'SS'))
    x.centre.take()
    x.gateway.process.send_signal(signal.SIGSTOP)
    x.second_centre.send(Message('R 181030 AAAAMHAA', 'SS'))
    x.second_centre.send(Message('OVERTAKES'))
    assert x.tester.messages() == [Message('OVERTAKES')]
    x.second.kill()
    x.gateway.process.send_signal(signal.SIGCONT)
    x.second.start()
    assert x.tester.wait()[0].content[0] == 0xa1, 'a receipt'
    x.nothing_more()


def test_the_journal_names_the_report_and_the_text_of_one_answer(circuit):
    x = circuit()
    x.tester.file(outward('TEST'))
    x.centre.take()
    number = x.centre.send(Message('SVC ADS 181030 AAAAMHAA\r\nUNKNOWN BAAAFTAA BAAAFTZZ', originator=CENTRE))
    x.tester.wait(2)
    [entry] = x.journal(number)
    report = re.fullmatch('.* report (.*); the rest converted to service information', entry['action'])[1]
    assert report != entry['mts-id'] and x.ask('/v1/track', **{'mts-id': report})


def test_a_message_to_the_gateway_is_a_case(circuit):
    x = circuit()
    x.centre.send(Message('WHO IS ON DUTY', 'FF', (GATEWAY, 'AAAAMHAA')))
    assert x.tester.messages() == [Message('WHO IS ON DUTY', 'FF')]
    [case] = cases(x, 'for-operator')
    assert 'WHO IS ON DUTY' in case['message']['octets']
    act(x, case, 'answer', '--text', 'ANN')
    assert gist(x.centre) == ('FF', 'BAAAFTAA', GATEWAY, 'ANN')
    wait_for(lambda: 'Case 1' in x.mta.run('--brief', 'mailbox', 'list', 'control')[1], 'its copy has come')
    x.tester.file(outward('FROM THE AMHS', to=[GATEWAY]))
    wait_for(lambda: 'FROM THE AMHS' in x.mta.run('--brief', 'mailbox', 'read', 'control', 'last')[1],
             'the mailbox has it')
    x.centre.send(Message('MAYDAY', 'SS', (GATEWAY,), 'QQAAFTAA'))
    act(x, *cases(x, 'for-operator'), 'answer')
    assert gist(x.centre) == ('SS', 'QQAAFTAA', GATEWAY, 'R 181030 QQAAFTAA')
    assert overdue(x, x.centre) == []


def test_members_and_deputies_answer_for_the_addressee(circuit):
    x = circuit()
    x.mta.ctl('add', 'list', 'IUTAZRZX', 'members=IUTAMHAA,BCAAFTAA,AAAAMHAA')
    x.centre.send(Message('MAYDAY', 'SS', ('IUTAZRZX',)))
    assert x.centre.take()[0].to == ('BCAAFTAA',)
    confirm(x, 'IUTAMHAA')
    assert x.centre.texts() == ['R 181030 BAAAFTAA']
    x.tester.report(*x.tester.wait(), TOO_LATE)
    [failed] = cases(x, 'not-delivered')
    assert (failed['subject']['direction'], failed['subject']['addressees']) == ('from-aftn', 'IUTAZRZX')

    x.mta.ctl('add', 'mailbox', 'Ann Smith')
    x.mta.ctl('add', 'mailbox', 'IUTAZTZX', 'deputy=Ann Smith')
    x.centre.send(Message('MAYDAY', 'SS', ('IUTAZTZX', 'AAAAMHAA'), filed='181031'))
    x.tester.notify(*x.tester.wait())
    x.centre.take()
    confirm(x, 'Ann Smith')
    act(x, *cases(x, 'notification'), 'answer')
    assert gist(x.centre) == ('SS', 'BAAAFTAA', 'IUTAZTZX', 'R 181031 BAAAFTAA')
    assert overdue(x, x.centre) == []
    act(x, failed, 'again')
    assert x.tester.messages() == [Message('MAYDAY', 'SS')]
    x.nothing_more()


@pytest.mark.parametrize('code, compact', [(IA5, False), (IA5, True), (ITA2, False)])
def test_a_split_text_goes_again_with_all_its_parts(circuit, code, compact):
    x = circuit(form=code, node={'compact-part-marks': compact})
    stations = [f'BAAAFT{letter}X' for letter in 'ABCDEFGHIJKLMNOPQRSTUV']
    x.tester.file(outward('\r\n'.join(f'MAYDAY {n:050}' for n in range(70)), 'SS', stations))
    parts = x.centre.take(6)
    assert parts[-1].text.endswith('03/03//' if compact else '03/03 //')
    for _ in range(2):
        x.calendar.advance(5 * 60)
        act(x, *cases(x, 'unacknowledged'), 'again')
        assert x.centre.take(6) == parts
    x.nothing_more()


@pytest.mark.parametrize('answering', ['centre', 'second_centre'])
def test_distress_gets_its_receipt_in_a_busy_minute(circuit, answering):
    """All these messages have the same origin, and there are more than the gateway recalls at once."""
    x = circuit(second=SPARE)
    x.tester.file(outward('MAYDAY', 'SS'))
    [distress] = x.centre.take()
    others = [outward('R 181029 BAAAFTAA', 'SS'), *(outward(f'PLAN {n}', 'FF') for n in range(35))]
    x.tester.transfer(*map(x.tester.ats, others))
    x.centre.take(len(others))
    getattr(x, answering).send(Message(f'R {distress.origin}', 'SS', filed='181031'))
    [answer] = x.tester.wait()
    assert answer.content[0] == 0xa1, 'it is an IPM, not a notification'
    assert 'unmatched-service' not in [case['kind'] for case in x.mta.ctl('aftn', 'cases')]
