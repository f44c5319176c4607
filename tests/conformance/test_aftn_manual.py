# SPDX-License-Identifier: Apache-2.0
"""The subjects of the AMHS Manual's conformance tests (EUR Doc 020, appendix D) that test_aftn.py leaves out.
docs/conformance.md says where the numbers come from."""
import pytest
from harness import amhs, apdu
from harness.aftn import CENTRE, Message
from harness.amhs import address, outward
from harness.ber import bits, ia5, integer, oid, printable, tlv
from harness.office import ADMITTED, Terminals
from harness.received import DELIVERED, Received
from harness.site import free_port
from test_aftn import NO_LETTERS, UNKNOWN_NAME, stations
from test_conversion import NO_CONVERSION, extended, file, general, in_sets
from test_lists import NO_LISTS

element = pytest.mark.element

CONFIGURED = 20502
PLAIN = outward('TEST')
HEADER = '\x01PRI: GG\r\nFT: 181030\r\n\x02'
BAD_TYPES, TOO_LONG, BAD_ARGUMENTS, BAD_SYNTAX, TOO_MANY = (1, 6), (1, 7), (1, 11), (1, 12), (1, 16)


def icao(attributes):
    return f'/{attributes}/ADMD=ICAO/C=XX/'


def types(*extended_types, built_in='0'):
    """Encoded information types. A number is the registration of a character set."""
    names = [oid(f'1.0.10021.7.1.0.{one}' if isinstance(one, int) else one) for one in extended_types]
    return tlv(0x65, bits(built_in, 0x80), tlv(0xa4, *names) if names else b'')


def passes(x, octets, expected=PLAIN):
    x.tester.transfer(octets)
    assert x.centre.take() == [expected]


def is_reported(x, octets, outcome, words=''):
    sent = x.tester.transfer(octets)
    [report] = x.tester.wait()
    assert (report.subject, report.outcomes) == (sent.identifier, dict.fromkeys(sent.responsible, outcome))
    assert words in (report.results[0].supplementary or '')


def probe(x, to, *more, originator='AAAAMHAA', size=100):
    return apdu.probe(address(originator), list(map(address, to)), next(x.tester.local_ids), size,
                      [amhs.IA5_TEXT, *more])


@pytest.fixture
def x(circuit):
    """The circuit, at whose end nothing may be left over."""
    started = circuit()
    yield started
    started.nothing_more()


@pytest.fixture
def terminal(x):
    """IUTAMHAA, bound over P3."""
    here, port = x.here, free_port(x.here.address)
    x.mta.ctl('set', 'IUTAMHAA', *(f'{name}={value}' for name, value in ADMITTED.items()))
    x.mta.ctl('user', 'listen', '--address', here.address, '--port', port)
    with Terminals(here, here.address, port) as terminals:
        yield terminals.p3(address('IUTAMHAA'))


@element('CT101', 'Delivery to a user', 'Transfer between domains', 'CT303', 'CT410, CT411')
def test_submission_delivery_and_transfer(x, terminal):
    far = x.testers[1]
    for priority, of_envelope in amhs.PRIORITIES.items():
        content = Received(x.tester.ats(outward('OUT', priority, originator='IUTAMHAA'))).content
        terminal.submit([address('AAAAMHAA'), address('BAAAFTAA')], integer(of_envelope, 0x47),
                        content=content)
        assert x.tester.messages() == [Message('OUT', priority, originator='IUTAMHAA')]
        assert x.centre.take() == [outward('OUT', priority, originator='IUTAMHAA')]

        sent = x.tester.file(outward('IN', priority, ['IUTAMHAA', 'ABNAMHAA'], optional='REF 1'))
        for got in terminal.take(), *far.wait():
            assert (got.identifier, got.content, got.priority) == (sent.identifier, sent.content, of_envelope)

    # Only the gateway judges contents.
    for body in [amhs.text_part('NO HEADER')], [general(HEADER + 'é', 'iso-8859-1'), file(b'weather')]:
        sent = x.tester.file(outward('', to=['IUTAMHAA', 'ABNAMHAA']), body=body)
        assert terminal.take().content == far.wait()[0].content == sent.content
    is_reported(x, x.tester.ats(outward('TEST', to=['IUTAMHZZ'])), UNKNOWN_NAME)
    is_reported(x, probe(x, ['IUTAMHAA']), DELIVERED)
    x.mta.ctl('set', x.here.connector(far.place), 'message-size-limit=8192')
    is_reported(x, probe(x, ['ABNAMHAA'], size=2 ** 31 - 1), TOO_LONG)
    sent = x.tester.transfer(probe(x, ['ABNAMHAA'], size=4 << 20))
    far.report(*far.wait())
    assert x.tester.wait()[0].subject == sent.identifier

    # The envelope says who gets a message, whatever its heading has as copies and blind copies.
    copies = [tlv(tag, tlv(0x31, tlv(0xa0, apdu.orname(address(name)))))
              for tag, name in ((0xa3, 'BAAAFTAB'), (0xa4, 'BAAAFTAC'))]
    content = Received(x.tester.ats(PLAIN, heading=copies)).content
    everybody = 'BAAAFTAB', 'ABNAMHAA', 'BAAAFTAC'
    x.mta.ctl('add', 'list', 'IUZZNABX', 'members=' + ','.join(everybody))
    for to in everybody, ['IUZZNABX']:
        passes(x, x.tester.message(list(map(address, to)), content=content, sender=address('AAAAMHAA')),
               outward('TEST', to=everybody[::2]))
        assert far.wait()[0].responsible == [address('ABNAMHAA')]
    is_reported(x, x.tester.ats(outward('TEST', to=['IUZZNABX']), NO_LISTS), (1, 28))


@element('CT402', 'CT404', 'CT405', 'CT422 to CT426', 'CTSW001, CTSW002, CTSW005')
@pytest.mark.unrecorded('the tester sends contents that are not of their type')
def test_headers_types_and_body_parts(x):
    ats = x.tester.ats
    for good, bad in ('GG', ''), ('GG', 'QQ'), ('181030', ''), ('181030', '18XX30'), ('\x02', ''):
        is_reported(x, ats(PLAIN, body=[amhs.text_part(HEADER.replace(good, bad) + 'TEST')]), BAD_SYNTAX,
                    'Heading Fields syntax error')
    passes(x, ats(outward('')), outward(''))
    passes(x, ats(PLAIN, body=[amhs.text_part(HEADER.replace('\x02', 'OHI: \r\n\x02TEST'))]))
    for priority, most in ('FF', 53), ('SS', 48):
        with x.new_case('optional-data'):
            passes(x, ats(outward('TEST', priority, optional='X' * (most + 1))),
                   outward('TEST', priority, optional='X' * most))

    for content_type in 0, 2, 35:
        is_reported(x, ats(PLAIN, content_type=content_type), (1, 15))
    for good in b'', types('2.6.3.4.2'), types(1), types(2), types(1, 6, 100), types(1, 6, built_in='001'):
        passes(x, ats(PLAIN, types=good))
    for bad in types(built_in='1'), types('2.6.3.4.0'), types(3), types(1, 6, 7), types('2.6.1.12.0'):
        is_reported(x, ats(PLAIN, types=bad), BAD_TYPES)
    passes(x, ats(PLAIN, NO_CONVERSION))
    is_reported(x, ats(PLAIN, NO_CONVERSION, types=types(1, 6, 100)), (2, 9), 'unable to convert to AFTN')

    text, ita2 = HEADER + 'TEST', tlv(0x31, integer(2, 0x80))
    for part in (extended(0, tlv(0x31), ia5(text)), extended(0, ita2, ia5(text)), tlv(0xa0, ita2, ia5(text)),
                 in_sets(ia5(text, 0x1b)), general(HEADER + 'Tést', 'iso-8859-1')):
        passes(x, ats(PLAIN, body=[part]))
    for part in file(b'weather'), *(general(text, name) for name in ('iso-8859-2', 'iso-8859-5', 'utf-8')):
        is_reported(x, ats(PLAIN, body=[part]), BAD_SYNTAX, 'unsupported body part type')

    def latest(seconds):
        return apdu.extensions(apdu.extension(5, apdu.utc(x.calendar.now() + seconds), apdu.FOR_DELIVERY))
    passes(x, ats(PLAIN, latest(3600)))
    is_reported(x, ats(PLAIN, latest(-3600)), (1, 5))

    fields = tlv(0xaf, tlv(0x30, oid('2.6.1.5.5'), printable('20261218113000+0100', 0x18)),
                 tlv(0x30, oid('2.6.1.5.11'), tlv(0x31, tlv(0x1e, 'REF 1'.encode('utf-16-be')))),
                 tlv(0x30, oid('2.6.1.5.12'), oid('1.3.27.8.0.0')))
    for priority, precedence in zip(amhs.PRIORITIES, (107, 71, 57, 28, 14), strict=True):
        copies = tlv(0xa3, *(tlv(0x31, tlv(0xa0, apdu.orname(address('BAAAFTAA'))),
                                 tlv(0xa3, tlv(0x30, oid('2.6.1.20.1'), integer(value))))
                             for value in (14, precedence)))
        sent = outward('TEST', priority, optional='REF 1')
        passes(x, ats(sent, heading=[copies, fields], body=[amhs.text_part('TEST')]), sent)


@element('CT403', 'CT406', 'CT421', 'CT415 to CT417, CT419', 'CT505 to CT507')
@pytest.mark.unrecorded('tshark gives up after 500 common names in a packet')
@element('CT402', 'CT405')
def test_requests_probes_and_stray_answers(x):
    content = Received(x.tester.ats(PLAIN)).content
    nothing, failure, report, audited = '00', '01', '10', '11'
    for of_mta in failure, report, audited:
        for of_user in nothing, failure, report:
            octets = x.tester.message([apdu.To(address('BAAAFTAA'), indicators=f'1{of_mta}{of_user}000')],
                                      content=content, sender=address('AAAAMHAA'))
            passes(x, octets)
            if of_mta != failure or of_user == report:
                [got] = x.tester.wait()
                assert (got.subject, got.results[0].outcome) == (Received(octets).identifier, DELIVERED)

    is_reported(x, probe(x, stations('BAAA', 512), size=10_000), DELIVERED)
    is_reported(x, probe(x, stations('BAAA', 513)), TOO_MANY)
    is_reported(x, probe(x, [NO_LETTERS]), UNKNOWN_NAME)
    is_reported(x, probe(x, ['BAAAFTAA'], originator=x.tester.user('tess')), BAD_ARGUMENTS)

    unasked = outward('MAYDAY', 'SS', filed='181031')
    passes(x, x.tester.ats(PLAIN, body=[amhs.basic_part(unasked)]), unasked)
    for answer in (Message('R 181031 AAAAMHAA', 'SS'),
                   Message('SVC ADS 020202 AAAAMHAA\r\nGG BAAAFTZZ\r\nUNKNOWN BAAAFTZZ', originator=CENTRE)):
        with x.new_case('unmatched-service'):
            x.centre.send(answer)
        [got] = x.tester.wait()
        assert amhs.read(got) == answer and b'AFTN service information' in got.content
    passes(x, x.tester.ats(outward('MAYDAY', 'SS', filed='181032')), outward('MAYDAY', 'SS', filed='181032'))
    with x.new_case('QQAAFTAA'):
        x.centre.send(Message('R 181032 AAAAMHAA', 'SS', originator='QQAAFTAA'))
    x.centre.send(Message('NO DISTRESS'))
    with x.new_case('notification'):
        x.tester.notify(*x.tester.wait())

    x.mta.ctl('set', x.dn(x.gate), 'split-long-texts=false', 'convert-latin1=false',
              'cut-optional-data=false', 'extended-recipients=ABNAMHAA')
    x.gateway.wait_event(CONFIGURED, 2)
    is_reported(x, x.tester.ats(outward('LINE\r\n' * 301)), TOO_LONG, 'message text length')
    is_reported(x, probe(x, ['BAAAFTAA'], size=10_000), TOO_LONG)
    is_reported(x, x.tester.ats(PLAIN, body=[general(HEADER + 'é', 'iso-8859-1')]), BAD_SYNTAX)
    for priority, most in ('FF', 53), ('SS', 48):
        full, over = (outward('TEST', priority, optional='X' * n) for n in (most, most + 1))
        is_reported(x, x.tester.ats(over), BAD_SYNTAX, 'Heading Fields syntax error')
        passes(x, x.tester.ats(full), full)
    x.centre.send(Message('EXTENDED', to=('ABNAMHAA',)))
    heading, body = amhs.content(x.testers[1].wait()[0]).members
    assert body.find(0x16).value == b'EXTENDED' and oid('1.3.27.8.0.0') in heading.encoded()


@element('CT601, CT602, CT609, CT610', 'CT603 to CT606', 'CT607, CT608', 'XF and CAAS addresses (2.5.1)')
def test_addresses(x):
    ats = x.tester.ats
    in_aftn = {'BAAAFTAA': address('BAAAFTAA'), 'BCAAFTAA': address('BCAAFTAA'),
               'BBAAFTAA': icao('CN=BBAAFTAA/OU1=BBAA/O=BB-REGION/PRMD=AFTNLAND-2'),
               'BAABFTAA': icao('CN=BAABFTAA/OU1=BAAB/O=BB-ISLES/PRMD=AFTNLAND-2'),
               'BAAAOPSX': icao('CN=BAAAOPSX/OU1=OPS/O=CENTRE/PRMD=AFTNLAND-1')}
    in_amhs = [(0, 'AAAATWRX', icao('G=OFFICER/S=DUTY/O=TOWER/PRMD=AMHSLAND-1')),
               (1, 'ABSAMHAA', icao('CN=ABSAMHAA/OU1=ABSA/O=AB-SOUTH/PRMD=AMHSLAND-2')),
               (1, 'ABSCMHAA', icao('CN=ABSCMHAA/OU1=ABSC/O=AB-CENTRE/PRMD=AMHSLAND-2')),
               (2, 'ACAAMHAA', address('ACAAMHAA')),
               (2, 'BAAAXMTX', icao('OU1=BAAAXMTX/O=AFTN/PRMD=AMHSLAND-3'))]
    for (land, letters, name), station in zip(in_amhs, in_aftn, strict=True):
        x.testers[land].file(outward('OUT', to=in_aftn.values(), originator=name))
        assert x.centre.take() == [outward('OUT', to=in_aftn, originator=letters)]
        x.centre.send(Message('IN', to=(letters,), originator=station))
        [got] = x.testers[land].wait()
        assert (got.originator, got.responsible) == (in_aftn[station], [name])
    passes(x, ats(outward('TEST', to=[icao('CN=baaaFtaa/OU1=baaa/O=ba-region/PRMD=Aftnland-1')])))
    assert not x.cases()

    for form in ('CN={0}X/OU1={0:.4}/O=REGION', 'CN={0:.7}/OU1={0:.4}/O=REGION', 'OU1={0:.4}/O=REGION',
                 'CN={0:.7}1/OU1={0:.4}/O=REGION', 'CN={0}/O=REGION', 'CN={0}/OU1={0:.4}',
                 'OU1={0}X/O=AFTN', 'OU1={0:.7}/O=AFTN', 'O=AFTN', 'OU1={0}', 'OU1={0}/O=OTHER'):
        is_reported(x, ats(outward('TEST', to=[icao(form.format('BAAAFTAA') + '/PRMD=AFTNLAND-1')])),
                    UNKNOWN_NAME)
        is_reported(x, ats(outward('TEST', originator=icao(form.format('AAAAMHAA') + '/PRMD=AMHSLAND-1'))),
                    BAD_ARGUMENTS, 'unrecognized originator')

    # These have the wrong domain, scheme or location for their letters.
    for letters, name in (('BCAAFTAB', 'OU1={}/O=AFTN/PRMD=AFTNLAND-1'),
                          ('BCAAFTAC', 'CN={}/OU1=BCAA/O=AFTN/PRMD=AFTNLAND-3'),
                          ('BAAAFTAD', 'CN={}/OU1=BAAZ/O=BA-REGION/PRMD=AFTNLAND-1')):
        with x.new_case(letters):
            passes(x, ats(outward('TEST', to=[icao(name.format(letters))])), outward('TEST', to=[letters]))
    for letters, name in (('AAAAMHAB', 'OU1={}/O=AFTN/PRMD=AMHSLAND-1'),
                          ('ABNAMHAC', 'CN={}/OU1=ABNA/O=AA-REGION/PRMD=AMHSLAND-1')):
        with x.new_case(letters):
            passes(x, ats(outward('TEST', originator=icao(name.format(letters)))),
                   outward('TEST', originator=letters))


@element('CT509', 'CT701 to CT706')
def test_reports_with_any_codes(x, terminal):
    """X.411 names the reasons up to 8 and the diagnostics up to 78, and allows both up to 32767."""
    codes = [(n % 9, n) for n in range(1, 79)] + [(n, None) for n in range(9)]
    codes += [pair for n in (79, 255, 32767) for pair in ((n, 11), (1, n))]
    far, to = x.testers[1], stations('ABNA', len(codes))
    outcomes = dict(zip(map(address, to), codes, strict=True))

    x.tester.file(outward('TEST', to=to))
    far.report(*far.wait(), outcomes)
    assert x.tester.wait()[0].outcomes == outcomes
    terminal.submit(list(outcomes))
    far.report(*far.wait(), outcomes)
    assert terminal.take().outcomes == outcomes
    for n in range(0, len(to), 21):
        x.centre.send(Message('TEST', to=to[n:n + 21], filed=f'1810{n // 21:02}'))
        with x.new_case(f'1810{n // 21:02}'):
            far.report(*far.wait(), outcomes)
    told = str(x.cases())
    assert [letters for letters in to if letters not in told] == []
    with x.new_case('misrouted'):
        far.report(Received(far.ats(Message('NEVER SENT', to=('ABNAMHAA',)))), UNKNOWN_NAME)
