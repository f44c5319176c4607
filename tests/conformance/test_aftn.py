# SPDX-License-Identifier: Apache-2.0
"""x400d and x400aftn between three tester MTAs and an AFTN centre. Clauses are those of ICAO Doc 9880 IIB."""
import string

import pytest
from harness import amhs, apdu
from harness.aftn import CENTRE, GATEWAY, Message, service
from harness.amhs import address, outward
from harness.ber import bits, ia5, integer, oid, printable, tlv
from harness.received import DELIVERED

element = pytest.mark.element

PLAN = '(FPL-TST101-IS\r\n-A320/M-SDFGIRWY/S\r\n-BAAA1200\r\n-N0450F350 DCT ALFA\r\n-AAAA0130)'
AIDC = '2.000123-3.BAAA000456-4.261218103000-5.CF71-'
UNKNOWN_NAME = 1, 0
REDIRECTION_HISTORY = 25
NO_LOSS = apdu.extensions(apdu.extension(4, integer(1, 0x0a), apdu.FOR_DELIVERY))
NO_LETTERS = '/S=Smith/O=Office/PRMD=AFTNLAND-1/ADMD=ICAO/C=XX/'


def stations(location, count):
    letters = string.ascii_uppercase
    return tuple(f'{location}F{a}{b}X' for a in letters for b in letters)[:count]


@element('AFTN message to IPM (4.4.2)', 'XF and CAAS addresses (2.5.1)', 'Basic ATS message (3.3.3)')
@element('CT501, CT502', 'CT601, CT602, CT609, CT610')
def test_from_the_aftn(circuit):
    x = circuit()
    for sent in (*(Message(PLAN, priority) for priority in amhs.PRIORITIES),
                 Message('(ACP-TST101)', optional=AIDC), Message('TO MANY', to=stations('AAAA', 21)),
                 Message('FULL', optional='X' * 53), Message('FULL', 'SS', optional='X' * 48),
                 Message('FROM XF', originator='BCAAFTAA'), Message('LIST', to=('AAZZNABX',)),
                 Message('PART\r\n// END PART 01 //'), Message('TWINS'), Message('TWINS')):
        x.centre.send(sent)
        [got] = x.tester.wait()
        assert amhs.read(got) == sent
        assert got.trace[0].prmd == got.envelope.find(0x64, 0x63).child(0x13).value.decode() == 'IUTLAND'
        requests = amhs.content(got).members[0].child(0xa2).members[0].child(0x81)
        assert (requests.value[1:] if requests else b'') == b'\xc0' * (sent.priority == 'SS')

    everywhere = 'AAAAMHAA', 'ABNAMHAA', 'ACAAMHAA'
    x.centre.send(Message('TO ALL', to=everywhere))
    assert [tester.messages() for tester in x.testers] == [[Message('TO ALL', to=(to,))] for to in everywhere]
    x.nothing_more()


@element('IPM to AFTN message (4.5.2)', 'XF and CAAS addresses (2.5.1)', 'Basic ATS message (3.3.3)')
@element('CT401', 'CT402', 'CT407 to CT409')
def test_to_the_aftn(circuit):
    x = circuit()
    for sent in (*(outward(PLAN, priority) for priority in amhs.PRIORITIES),
                 outward('(ACP-TST101)', optional=AIDC), outward('FULL', optional='X' * 53),
                 outward('FULL', 'SS', optional='X' * 48), outward('TO XF', to=['BCAAFTAA', 'BAAAFTAA']),
                 outward('TWINS'), outward('TWINS')):
        x.tester.file(sent)
        assert x.centre.take() == [sent]
    for text, expected in (('Wind; 5*3\r\n', 'WIND? 5?3'), ('A' * 70, 'A' * 69 + '\r\nA'),
                           ('A' * 60 + ' ' + 'B' * 9, 'A' * 60 + '\r\n' + 'B' * 9)):
        x.tester.file(outward(text))
        assert x.centre.texts() == [expected]
    x.tester.file(outward('A\r\nnnnn\r\nZCZC \x01\x02\x03 NNNNNNN +:+: ,,,, Z'))
    assert x.centre.texts()[0].endswith(' Z')
    x.nothing_more()


@element('Splitting (4.5.2.1.7, 4.5.2.1.8)')
@element('CT406')
def test_long_texts_and_many_addressees(circuit):
    x = circuit()
    lines, to = [f'{n:03} ' + 'X' * 60 for n in range(60)], stations('BAAA', 30)
    x.tester.file(outward('\r\n'.join(lines), to=to))
    for group in to[:21], to[21:]:
        parts = x.centre.take(3)
        assert {(part.to, part.origin) for part in parts} == {(group, '181030 AAAAMHAA')}
        assert [line for part in parts for line in part.text.splitlines()[:-1]] == lines
        assert [part.text.splitlines()[-1] for part in parts] == [
            '// END PART 01 //', '// END PART 02 //', '// END PART 03/03 //']
    x.nothing_more()


@element('Rejection codes and texts (4.5.1, 4.5.2.1)')
@element('CT405', 'CT407 to CT409')
def test_what_cannot_be_converted_is_reported(circuit):
    x = circuit()
    ats, plain = x.tester.ats, outward('TEST')
    header = 'ATS-Message-Header or Heading Fields syntax error'
    critical = apdu.extensions(apdu.extension('2.999.1', critical=apdu.FOR_DELIVERY))
    encrypted = apdu.extensions(apdu.extension(17, tlv(0x30, oid('2.16.840.1.101.3.4.1.2'))))
    for octets, codes, cause in (
            (ats(plain, content_type=apdu.P2), (1, 15), None),
            (ats(plain, critical), (1, 18), None),
            (ats(plain, encrypted), (1, 18), None),
            (ats(plain, types=tlv(0x65, bits('0011', 0x80))), (1, 6), None),
            (ats(plain, body=[amhs.basic_part(plain)] * 2), (1, 12), 'multiple body parts'),
            (ats(plain, body=[tlv(0x8e, b'octets')]), (1, 12), 'unsupported body part type'),
            (ats(plain, body=[amhs.text_part('TEST')]), (1, 12), header),
            (ats(outward('TEST', filed='322500')), (1, 12), header),
            (ats(outward('A' * 70), NO_LOSS), (2, 20), None),
            (ats(outward('A;'), NO_LOSS), (2, 23), None),
            (ats(outward('a'), NO_LOSS), (2, 24), None),
            (ats(outward('a;'), NO_LOSS), (2, 25), None),
            (ats(outward('TEST', originator=x.tester.user('tess'))), (1, 11),
             'unrecognized originator O/R address')):
        sent = x.tester.transfer(octets)
        [report] = x.tester.wait()
        assert (report.subject, report.destination) == (sent.identifier, sent.originator)
        assert report.outcomes == dict.fromkeys(sent.responsible, codes)
        assert not cause or report.results[0].supplementary == f'unable to convert to AFTN due to {cause}'
    x.nothing_more()


@element('Rejection codes and texts (4.5.1, 4.5.2.1)')
@pytest.mark.unrecorded('tshark gives up after 500 common names in a packet')
@element('CT412, CT413')
def test_512_recipients_are_the_limit(circuit):
    x, to = circuit(), stations('BAAA', 513)
    x.tester.file(outward('TEST', to=to[:512]))
    assert sum((part.to for part in x.centre.take(25)), ()) == to[:512]
    x.tester.file(outward('TEST', to=to))
    assert [(result.outcome, result.supplementary) for result in x.tester.wait()[0].results] == [
        ((1, 16), 'unable to convert to AFTN due to number of recipients')] * 513
    x.nothing_more()


@element('Delivery reports (4.5.6)', 'Probes (4.5.5)')
@element('CT412, CT413', 'CT421')
def test_reports_and_probes(circuit):
    x = circuit()
    to = [address('BAAAFTAA'), NO_LETTERS]
    for octets in (x.tester.ats(outward('TEST', to=to), report=True),
                   apdu.probe(address('AAAAMHAA'), to, 'probe', more=[amhs.IA5_TEXT])):
        x.tester.transfer(octets)
        results = x.tester.wait()[0].results
        results += x.tester.wait()[0].results if len(results) == 1 else []
        good, bad = sorted(results, key=lambda result: result.number)
        assert (good.outcome, good.type_of_user, bad.outcome) == (DELIVERED, 6, UNKNOWN_NAME)
        assert good.supplementary == ('This report only indicates successful (potential) conversion to AFTN, '
                                      'not delivery to a recipient')
    assert x.centre.take() == [outward('TEST')]
    x.nothing_more()


@element('Acknowledgement of distress messages (4.4.3, 4.5.3)')
@element('CT414, CT418', 'CT415 to CT417, CT419', 'CT505 to CT507', 'CTSW020')
def test_distress_both_ways(circuit, form):
    x = circuit()
    sent = [x.tester.file(outward('MAYDAY', 'SS', filed=filed)) for filed in ('181030', '181031', '181031')]
    x.centre.take(3)
    x.wait_attention('aftn-alarm')
    x.gateway.restart()
    x.nothing_more()
    with form.within(1, 'an acknowledgement becomes a receipt'):
        x.centre.send(Message('R 181030 AAAAMHAA', 'SS', filed='181032'))
        [receipt] = x.tester.wait()
    assert amhs.content(receipt).tag == 0xa1 and amhs.this_ipm(receipt) == amhs.this_ipm(sent[0])
    assert (receipt.originator, receipt.priority) == (address('BAAAFTAA'), 2)
    assert amhs.content(receipt).child(0xa0).find(0xa1, 0x80).value[4:10] == b'181032'
    for unclear in 'R 181031 AAAAMHAA', 'R 010000 AAAAMHAA':  # two subjects, and none
        x.centre.send(Message(unclear, 'SS'))
        [got] = x.tester.wait()
        assert amhs.read(got).text == unclear and b'AFTN service information' in got.content

    with form.within(1, 'a distress message from the AFTN is acknowledged'):
        for filed in '181040', '181041':
            x.centre.send(Message('MAYDAY', 'SS', filed=filed))
        first, second = x.tester.wait(2)
        x.tester.notify(first)
        assert x.centre.take() == [outward(f'R {amhs.read(first).origin}', 'SS', filed='181045')]
    with x.new_case():
        x.tester.notify(second, when=None)

    second.content = sent[0].content
    with x.new_case():
        x.tester.notify(second)
    [result] = x.tester.wait()[0].results
    assert result.outcome == (1, 11) and result.supplementary.endswith('due to misrouted RN')
    x.nothing_more()


@element('Unknown addressees (4.4.4, 4.5.4)')
@element('CT414, CT418', 'CT503, CT504, CT508')
def test_unknown_addressees_both_ways(circuit):
    x = circuit()
    sent = x.tester.file(outward('TEST', to=['BAAAFTAA', 'BAAAFTZZ']))
    x.centre.take()
    for _ in range(2):
        x.centre.send(Message('SVC ADS 181030 AAAAMHAA\r\nGG BAAAFTAA BAAAFTZZ\r\nUNKNOWN BAAAFTZZ',
                              originator=CENTRE))
    [report] = x.tester.wait()
    assert (report.subject, report.outcomes) == (sent.identifier, {address('BAAAFTZZ'): UNKNOWN_NAME})

    for unknown in 'QQAAMHAA', 'IUTAMHZZ', 'ABNAMHZZ':  # to the tables, to x400d, and to a far MTA
        x.centre.send(Message('TEST', 'FF', ('AAAAMHAA', unknown)))
        assert x.tester.messages() == [Message('TEST', 'FF')]
        if unknown == 'ABNAMHZZ':
            x.testers[1].report(*x.testers[1].wait(), UNKNOWN_NAME)
        [answer] = x.centre.take()
        assert answer == outward(f'SVC ADS 181030 BAAAFTAA\r\nFF AAAAMHAA {unknown}\r\nUNKNOWN {unknown}',
                                 'FF', originator=GATEWAY, filed=answer.filed)
    x.nothing_more()


@element('Control position (4.2.6)')
@element('CT503, CT504, CT508')
def test_what_nobody_can_be_told_is_at_the_control_position(circuit):
    x = circuit()
    with x.new_case('QQAAFTAA'):
        x.centre.send(Message('FROM NOWHERE', originator='QQAAFTAA'))
    with x.new_case('181031'):
        x.centre.send(Message('TOO LATE', filed='181031'))
        x.tester.report(*x.tester.wait(), (1, 5))
    with x.new_case('BAAAFTAA'):
        x.tester.file(outward('OLD TABLES', to=['/OU1=BAAAFTAA/O=AFTN/PRMD=AFTNLAND-1/ADMD=ICAO/C=XX/']))
    assert x.centre.take() == [outward('OLD TABLES')]
    with x.new_case():
        x.centre.send(Message('SVC WHO IS ON DUTY', to=(GATEWAY,), originator=CENTRE))
    x.nothing_more()


@element('Extended ATS message (3.3.4)')
def test_extended_heading(circuit):
    x = circuit()
    sent = outward('TEST', 'DD', originator='IUTAMHAA', optional=AIDC)
    x.mta.ctl('send', '--from', sent.originator, '--to', 'BAAAFTAA', '--ats', 'DD', '--extended',
              '--filing-time', sent.filed, '--optional-data', AIDC, '--text', sent.text)
    assert x.centre.take() == [sent]

    x.mta.ctl('send', '--from', 'IUTAMHAA', '--to', 'IUTAMHAA', '--ats', 'KK', '--extended', '--text', 'A')
    x.mta.wait_messages('IUTAMHAA', 1)
    x.mta.ctl('mailbox', 'reply', 'IUTAMHAA', 'last', '--cc', 'AAAAMHAA', '--text', 'B')
    [got] = x.tester.wait()
    assert got.envelope.child(0x46).number() == apdu.P22 and b'PRI' not in got.content
    assert oid('1.3.27.8.0.0') in got.content


@element('Basic ATS message (3.3.3)')
def test_a_reply_reaches_the_teleprinter(circuit):
    x = circuit()
    for n, (asked, options, answered) in enumerate(
            [('FF', [], 'FF'), ('SS', [], 'DD'), ('GG', ['--ats', 'KK'], 'KK')], 1):
        x.centre.send(Message('QUERY', asked, ('IUTAMHAA',)))
        x.mta.wait_messages('IUTAMHAA', n)
        x.mta.ctl('mailbox', 'reply', 'IUTAMHAA', 'last', '--text', 'Yes', '--filing-time', 181031, *options)
        assert x.centre.take() == [outward('YES', answered, originator='IUTAMHAA', filed='181031')]

    # Scripts that know nothing of the ATS options may write any letters, or their own header.
    x.mta.ctl('mailbox', 'reply', 'IUTAMHAA', 'last', '--text', 'Zürich')
    assert x.centre.texts() == ['ZURICH']
    x.mta.ctl('mailbox', 'reply', 'IUTAMHAA', 'last', '--text', '\1PRI: KK\nFT: 181032\n\2OWN')
    assert x.centre.take() == [outward('OWN', 'KK', originator='IUTAMHAA', filed='181032')]


@element('Traffic log (4.3.1)')
def test_the_journal_has_both_identifiers_for_thirty_days(circuit):
    x = circuit()
    x.centre.send(Message('IN'))
    both = {'BIA0001': x.tester.wait()[0], 'IBA0001': x.tester.file(outward('OUT'))}
    x.mta.wait_idle()
    x.calendar.advance(30 * 86400 - 3600)
    x.gateway.restart()
    for identification, message in both.items():
        [found] = x.journal(identification)
        entry = str(x.ask(f'/v1/aftn/journal/{found["entry"]}'))
        assert amhs.read(message).origin in entry
        assert message.envelope.child(0x64).child(0x16).value.decode() in entry
        assert amhs.content(message).find(0x6b).child(0x13).value.decode() in entry


@element('Traffic log (4.3.1)', 'Delivery reports (4.5.6)')
def test_answers_name_their_subjects_for_seven_days(circuit):
    x = circuit(node={'journal-retention': 40})
    content_id, correlator = printable('PLAN-1', 0x4a), apdu.extension(23, ia5('our reference'))
    x.mta.ctl('set', 'IUTAMHAA', 'deputy=BAAAFTZZ')
    sent = x.tester.file(outward('OUT', to=['IUTAMHAA', 'BAAAFTZY']), content_id, apdu.extensions(correlator))
    x.centre.take(2)
    x.centre.send(Message('IN'))
    [inward] = x.tester.wait()
    x.tester.report(inward, UNKNOWN_NAME)
    x.centre.take()
    x.mta.wait_idle()

    def unknown(letters, days_later):
        x.calendar.elapse(days_later * 86400)
        x.centre.send(Message(f'SVC ADS 181030 AAAAMHAA\r\nGG BAAAFTZZ BAAAFTZY\r\nUNKNOWN {letters}',
                              originator=CENTRE), 1)
        return x.tester.wait()[0]
    report = unknown('BAAAFTZZ', 6)
    for copied in content_id, correlator, amhs.IA5_TEXT, integer(apdu.P22, 0x46):
        assert copied in report.octets
    [result] = report.results
    assert (result.address, result.intended) == (address('BAAAFTZZ'), address('IUTAMHAA'))
    assert REDIRECTION_HISTORY in result.extensions
    assert b'AFTN service information' in unknown('BAAAFTZY', 2).content

    x.calendar.elapse(31 * 86400)
    for subject in sent, inward:
        local = subject.envelope.child(0x64).child(0x16).value.decode()
        *_, answer = (entry for entry in x.journal(local)
                      if local in entry.get('subject-mts-id', '') and 'number' in entry)
        assert answer['subject-origin'].startswith('181030') and answer['origin'][7:] in (CENTRE, GATEWAY)
        assert answer['mts-id'] != answer['subject-mts-id']


@element('Control position (4.2.6)')
def test_service_messages_that_need_a_person_and_those_that_do_not(circuit):
    x = circuit()
    x.nothing_more()
    x.centre.send(Message('QJH BAAAYFYX\r\nRYRYRYRY', to=()))
    x.centre.send(service('SVC LR IBA0001 LS BIA0002'))
    x.nothing_more()
    assert not x.cases()
    for text in ('QTA MSR IBA0001', 'QTA OGN IBA0001 INCORRECT', 'QSP RQ BAAA',
                 'ADS IBA0001\r\nKK BAAFTAA\r\nCHECK BAAFTAA'):
        with x.new_case():
            x.centre.send(service(f'SVC {text}'))
    x.nothing_more()
