# SPDX-License-Identifier: Apache-2.0
"""Body parts and character sets for each peer (R3.6). Tester 2 is the peer that takes less."""
import re

import pytest
from differential import tshark
from harness import apdu
from harness.apdu import extension, extensions
from harness.ber import bits, decode, integer, oid, tlv
from harness.doubt import crash_in_transfers
from harness.mta import wait_for
from harness.p1client import endless
from harness.received import flags
from harness.tester import ipm

element = pytest.mark.element
pytestmark = pytest.mark.unrecorded('the testers send odd contents; one test shows ours to tshark')
IA5, TELETEX, GENERAL = 'ia5-text', 'teletex', 'general-text'
FILE, BILATERAL = 'file-transfer', 'bilaterally-defined'
NO_CONVERSION, NO_LOSS = bits('01', 0x48), extensions(extension(4, integer(1, 0x0a)))
SIGNED, ENCRYPTED = (extensions(extension(number, value)) for number, value in (
    (19, tlv(0x30, tlv(0x30, oid('1.2.3')), bits('1', 0x03))), (17, tlv(0x30, oid('1.2.3')))))
UNSUPPORTED, SYNTAX, IMPRACTICAL, PROHIBITED, LOSS = (1, 6), (1, 12), (2, 8), (2, 9), (2, 19)
SETS = {'iso-8859-1': (100, b'-A'), 'iso-8859-2': (101, b'-B'), 'iso-8859-3': (109, b'-C'),
        'iso-8859-4': (110, b'-D'), 'iso-8859-5': (144, b'-L'), 'iso-8859-6': (127, b'-G'),
        'iso-8859-7': (126, b'-F'), 'iso-8859-8': (138, b'-H'), 'iso-8859-9': (148, b'-M'),
        'iso-8859-10': (157, b'-V'), 'iso-8859-15': (203, b'-b'), 'utf-8': (196, b'%G')}
FILE_TYPE = '2.6.1.12.0'


def ia5(octets):
    return tlv(0xa0, tlv(0x31), tlv(0x16, octets))


def teletex(*pages):
    return tlv(0xa5, tlv(0x31), tlv(0x30, *(tlv(0x14, page) for page in pages)))


def extended(number, parameters, data):
    return tlv(0xaf, tlv(0xa0, oid(f'2.6.1.11.{number}'), tlv(0xa0, parameters)),
               tlv(0x28, oid(f'2.6.1.4.{number}'), tlv(0xa0, data)))


def in_sets(data, *registrations):
    return extended(11, tlv(0x31, *map(integer, (1, 6, *registrations))), data)


def general(text, charset='utf-8'):
    registration, designation = SETS[charset]
    return in_sets(tlv(0x1b, b'\x1b(B\x1b', designation, text.encode(charset)), registration)


def file(*pieces, name=None, document='1.0.8571.5.3'):
    size = tlv(0xad, integer(sum(map(len, pieces)), 0x81))
    parameters = tlv(0x30, tlv(0xa1, tlv(0xa0, oid(document))),
                     tlv(0xa4, tlv(0xa0, tlv(0x19, name)) if name else b'', size))
    return extended(12, parameters,
                    tlv(0x30, *(tlv(0x28, oid('1.0.8571.2.4'), tlv(0x81, piece)) for piece in pieces)))


def bilateral(octets):
    return tlv(0x8e, octets)


def forwarded(*body, **options):
    return tlv(0xa9, tlv(0x31), b'\x30' + ipm(*body, **options)[1:])


def set_types(registration):
    return [f'1.0.10021.7.1.0.{n}' for n in (1, 6, registration)]


def types(built_in, *oids):
    return tlv(0x65, bits(built_in, 0x80), tlv(0xa4, *map(oid, oids)) if oids else b'')


def converted(got):
    """The types in x400d's trace element, as types() writes them."""
    eits = got.trace[-1].supplied.child(0x65)
    return eits and tlv(0x65, bits(flags(eits.child(0x80)).rstrip('0') or '0', 0x80),
                        *(member.encoded() for member in eits.members[1:]))


def body_of(got):
    return [part.encoded() for part in decode(got.content)[0].members[1].members]


def start(bed, parts, **options):
    return bed.start({bed.connector(2): {'body-parts': parts}}, **options)


def let_take(bed, parts, sets=(*SETS, 'other')):
    bed.iut.ctl('set', bed.connector(2), f'body-parts={",".join(parts)}',
                f'character-sets={",".join(sets)}')


def relay(bed, content, *more, **options):
    """What tester 2 gets, or the codes that tester 1 is told. Without a content it is a probe."""
    one, two, _ = bed.testers
    if content:
        one.send([two.user('bob')], *more, content=content, **options)
    else:
        one.probe([two.user('bob')], *more)
    reports, copies, [] = bed.outcome()
    [got] = reports + copies
    return got.results[0].outcome if reports else got


FAX = tlv(0xa3, tlv(0x31), tlv(0x30, bits('1', 0x03)))
# body-parts, character-sets, [(what is sent, what arrives)], the types then
CASES = [
    ([IA5, BILATERAL], ['other'], [
        (general('Grüße „Łódź“ 5 €\r\n'), ia5(b'Grusse "Lodz" 5 EUR\r\n')),
        (general('ü 日'), ia5(b'MIME-version: 1.0\r\nContent-type: text/plain; charset=UTF-8\r\n'
                             b'Content-transfer-encoding: quoted-printable\r\n\r\n=C3=BC =E6=97=A5')),
        (teletex(b'caf\xc2e', b'\xa4\xc4 '), ia5(b'cafe\f$~')),
        (general(''), ia5(b'')),
        (file(b'\0\xff', b'more', name=b'a.bin'), bilateral(b'\0\xffmore')),
        (file(b'\x04\x01A'), bilateral(b'\x04\x01A')),
        (file(b''), bilateral(b'')),
        (FAX, FAX),
        (forwarded(forwarded(general('é')), file(b'x')), forwarded(forwarded(ia5(b'e')), bilateral(b'x'))),
    ], types('1011')),
    ([IA5, TELETEX, FILE], ['other'], [
        (general('Grüße #1 {x}', 'iso-8859-1'), ia5(b'Grusse #1 {x}')),
        (general('Łódź #1 $2 ^', 'iso-8859-2'), teletex(b'\xe8\xc2od\xc2z \xa61 \xa42 \xc3 ')),
        (in_sets(endless(0x3b, tlv(0x04, b'\x1b%'), tlv(0x04, b'G\xc3'), tlv(0x04, b'\xa9')), 196),
         teletex(b'\xc2e')),
        (bilateral(b'%PDF'), file(b'%PDF')),
    ], types('001001', FILE_TYPE)),
    ([GENERAL], ['iso-8859-1', 'iso-8859-5'], [
        (teletex(b'caf\xc2e'), general('café', 'iso-8859-1')),
        (general('Привет, Zoë'), general('Привет, Zoe', 'iso-8859-5')),
        (ia5(b'plain'), in_sets(tlv(0x1b, b'\x1b(Bplain'))),
    ], types('0', *set_types(100), set_types(144)[2])),
    ([IA5, GENERAL], ['utf-8'], [
        (general('Ελλάς', 'iso-8859-7'), general('Ελλάς')),
        (tlv(0xad, tlv(0x31), tlv(0x30, tlv(0x80, b'\xc8a'), tlv(0x80, b'b'))), general('ä\r\nb\r\n')),
    ], types('0', *set_types(196))),
]


def copies_of_cases(bed):
    start(bed, [IA5])
    for parts, sets, pairs, _ in CASES:
        let_take(bed, parts, sets)
        yield relay(bed, ipm(*(sent for sent, _ in pairs)), types('1'))


@element('Body parts for each peer', 'Implicit conversion')
def test_body_parts(bed):
    for got, (_, _, pairs, now) in zip(copies_of_cases(bed), CASES):
        assert got.content == ipm(*(arrives for _, arrives in pairs))
        assert (got.envelope.child(0x65).encoded(), converted(got)) == (types('1'), now)


def test_each_character_set(bed):
    start(bed, [GENERAL])
    for charset in list(SETS)[:-1]:
        text = bytes(range(0xb0, 0xfb)).decode(charset, 'ignore')
        let_take(bed, [GENERAL], [charset])
        assert body_of(relay(bed, ipm(general(text)), NO_LOSS)) == [general(text, charset)]


@pytest.mark.needs('tshark')
def test_independent_decoders(bed, oracle, tmp_path):
    inside = {oid('2.6.1.11.11'): 'TextPart', oid('2.6.1.11.12'): 'FilePart', oid('2.6.1.4.12'): 'FileData'}
    copies, seen = list(copies_of_cases(bed)), set()
    for got in copies:
        oracle.decode('MTS-APDU', got.octets)
        assert len(oracle.decode('P22', got.content)['ipm']['body']) == len(body_of(got))
        for part in decode(b''.join(body_of(got))):
            for external in part.members if part.tag == 0xaf else ():
                if kind := inside.get(external.child(0x06).encoded()):
                    oracle.decode(kind, external.child(0xa0).value)
                    seen.add(kind)
    assert seen == set(inside.values())
    for fields, faults in tshark.dissect(tmp_path / 'copies.pcap', 'MTS-APDU', [c.octets for c in copies]):
        assert fields['local-identifier'] and faults == []


@element('Body parts for each peer')
def test_mail_is_converted_however_it_came_in(bed, tmp_path):
    _, two, three = start(bed, [TELETEX, BILATERAL])
    content, path = ipm(general('é'), file(b'x')), tmp_path / 'content'
    path.write_bytes(content)
    sent = bed.iut.send(bed.user('ann'), [two.user('bob'), three.user('eve')], 'Hi', 'Zoë', '--forward', path)
    [], [second], [third] = bed.outcome()
    assert body_of(second) == [teletex(b'Zo\xc8e'), forwarded(teletex(b'\xc2e'), bilateral(b'x'))]
    assert body_of(third) == [general('Zoë', 'iso-8859-1'), forwarded(general('é'), file(b'x'))]
    assert (converted(second), converted(third)) == (types('100001'), None)
    bed.iut.wait_event(20420)
    wait_for(lambda: 'teletex' in bed.iut.run('track', sent)[1], 'the conversion in tracking')
    bed.iut.ctl('send', '--from', bed.user('ann'), '--to', two.user('bob'), '--content', path,
                '--content-type', 'p22')
    [], [finished], [] = bed.outcome()
    for got in finished, relay(bed, content):
        assert (got.content, converted(got)) == (ipm(teletex(b'\xc2e'), bilateral(b'x')), types('100001'))


def test_the_copies_of_lists_and_deputies_are_converted(bed):
    far = bed.lands[1].user('bob')
    team = {'addresses': [bed.user('team')], 'members': [far]}
    one, _, _ = bed.start({bed.connector(2): {'body-parts': [IA5]}, bed.here.mailbox('bob'): {'deputy': far},
                           f'{bed.here.base}/cn=Distribution Lists/cn=team': team})
    for name in 'team', 'bob':
        one.send([bed.user(name)], content=ipm(general('Zoë')))
        [], [relayed], [] = bed.outcome()
        bed.iut.send(bed.user('ann'), [bed.user(name)], 'Hi', 'Zoë')
        [], [composed], [] = bed.outcome()
        assert body_of(relayed) == body_of(composed) == [ia5(b'Zoe')]


def test_what_is_taken_keeps_its_octets(bed):
    start(bed, [IA5])
    inner = endless(0xa9, tlv(0x31), endless(0x30, decode(ipm())[0].value))
    for more in NO_CONVERSION, SIGNED:
        got = relay(bed, ipm(inner), more)
        assert (got.content, converted(got)) == (ipm(inner), None)
    assert relay(bed, ipm(inner, general('é'))).content == ipm(inner, ia5(b'e'))
    assert relay(bed, b'cipher', ENCRYPTED, types('001')).content == b'cipher'
    assert relay(bed, ipm(general('é')), content_type=35).content == ipm(general('é'))


@element('Conversion prohibition', 'Conversion prohibition in case of loss of information')
def test_what_cannot_be_converted_is_reported(bed):
    start(bed, [IA5, BILATERAL])
    deep = general('é')
    for _ in range(20):
        deep = forwarded(deep)
    signatures = tlv(0xaf, tlv(0x30, oid('2.6.1.5.3'), tlv(0x31)))
    cases = [
        (PROHIBITED, ipm(general('e')), NO_CONVERSION),
        (LOSS, ipm(general('é')), NO_LOSS),
        (LOSS, ipm(file(b'x', name=b'a.bin')), NO_LOSS),
        (UNSUPPORTED, ipm(in_sets(tlv(0x1b, b'F|'), 87))),
        (IMPRACTICAL, ipm(file(b'x', document='1.0.8571.5.2'))),
        (IMPRACTICAL, ipm(general('e')), SIGNED),
        (IMPRACTICAL, b'cipher', ENCRYPTED, types('000001')),
        (IMPRACTICAL, ipm(forwarded(general('e'), heading=[signatures]))),
        (IMPRACTICAL, ipm(deep)),
        (SYNTAX, ipm(general('e'))[:-1]),
    ]
    assert [relay(bed, *case) for _, *case in cases] == [code for code, *_ in cases]
    bed.iut.wait_event(20421, len(cases))
    assert body_of(relay(bed, ipm(general('e'), file(b'x')), NO_LOSS)) == [ia5(b'e'), bilateral(b'x')]
    japanese = ipm(in_sets(tlv(0x1b, b'\x1b$BF|')))
    assert relay(bed, japanese).content.endswith(b'=E6=97=A5')
    let_take(bed, [TELETEX])
    assert relay(bed, japanese) == UNSUPPORTED
    let_take(bed, [IA5])
    assert relay(bed, ipm(file(b'x'))) == relay(bed, ipm(bilateral(b'x'))) == UNSUPPORTED


@element('Conversion prohibition', 'Conversion prohibition in case of loss of information')
def test_local_users_can_prohibit(bed):
    _, two, _ = start(bed, [IA5])
    for option in '--no-conversion', '--no-loss':
        bed.iut.send(bed.user('ann'), [two.user('bob')], 'Hi', 'Zoë', option)
        bed.iut.ctl('probe', '--from', bed.user('ann'), '--to', two.user('bob'), option,
                    '--information-type', TELETEX)
    reports = [bed.iut.ctl('mailbox', 'read', 'ann', r['entry']) for r in bed.iut.wait_reports('ann', 4)]
    assert sorted(report['results'][0]['diagnostic'] for report in reports) == [9, 9, 19, 19]
    assert bed.outcome() == [[], [], []]


def test_another_route_gets_the_original(bed):
    spaces = [{'space': 'C=XX; A= ; P=AMHSLAND-2', 'cost': 90}]
    _, two, _ = bed.start({bed.connector(2): {'body-parts': [IA5]},
                           bed.connector(3): {'address-spaces': spaces}})
    bed.iut.send(bed.user('ann'), [two.user('bob')], 'Hi', 'Zoë', '--no-loss')
    [], [], [got] = bed.outcome()
    assert (body_of(got), converted(got)) == ([general('Zoë', 'iso-8859-1')], None)


@element('Implicit conversion')
def test_probes(bed):
    start(bed, [IA5])
    latin = types('0', *set_types(100))
    assert converted(relay(bed, None, latin)) == types('001')
    assert converted(relay(bed, None, types('001'), NO_CONVERSION)) is converted(relay(bed, None)) is None
    assert relay(bed, None, latin, NO_CONVERSION) == PROHIBITED
    assert relay(bed, None, latin, NO_LOSS) == LOSS
    assert relay(bed, None, types('0', FILE_TYPE)) == UNSUPPORTED


def test_an_extended_part_needs_type_22(bed):
    start(bed, [IA5, FILE])
    for part, content_type in (bilateral(b'x'), apdu.P22), (teletex(b'x'), apdu.P2):
        assert relay(bed, ipm(part), content_type=apdu.P2).envelope.child(0x46).number() == content_type


def test_together_with_downgrading(bed):
    start(bed, [IA5, TELETEX, BILATERAL], mode='1984')
    languages = tlv(0xaf, tlv(0x30, oid('2.6.1.5.1'), tlv(0x31, tlv(0x13, b'fr'))))
    got = relay(bed, ipm(general('é'), file(b'x', name=b'a'), heading=[languages]))
    assert got.content == ipm(teletex(b'\xc2e'), bilateral(b'x'))
    assert (got.envelope.child(0x46).number(), converted(got)) == (apdu.P2, types('100001'))


def test_the_defaults_of_1984_bounce_nothing_that_the_downgrade_can_carry(bed):
    bed.start(mode='1984')
    assert body_of(relay(bed, ipm(general('e')), NO_CONVERSION)) == [ia5(b'e')]
    assert relay(bed, ipm(general('é')), NO_CONVERSION) == PROHIBITED
    assert relay(bed, b'no IPM').content == b'no IPM'
    assert b'application/' in relay(bed, ipm(file(b'x', document='1.0.8571.5.2'))).content


def test_downgrading_breaks_no_signature(bed):
    bed.start({bed.connector(2): {'downgrade-content': 'always'}})
    languages = tlv(0xaf, tlv(0x30, oid('2.6.1.5.1'), tlv(0x31, tlv(0x13, b'fr'))))
    inner = extended(7, tlv(0x31), b'\x30' + ipm(ia5(b'e'))[1:])
    for content in ipm(general('e')), ipm(ia5(b'e'), heading=[languages]), ipm(inner):
        assert relay(bed, content).content != content
        assert relay(bed, content, SIGNED) == IMPRACTICAL
    plain = endless(0xa0, decode(ipm(forwarded(ia5(b'e'))))[0].value)
    got = relay(bed, plain, SIGNED)
    assert (got.content, got.envelope.child(0x46).number()) == (plain, apdu.P2)
    assert relay(bed, b'cipher', ENCRYPTED, types('0', *set_types(100))).content == b'cipher'


def test_forwarded_envelope_loses_only_its_empty_set_of_extended_types(bed):
    def with_envelope(content_type, *extended_types):
        ann = apdu.orname(bed.user('ann'))
        types = bits('001', 0x80) + b''.join(extended_types)
        envelope = tlv(0xa1, content_type, ann, tlv(0xa1, types), b'\xa4' + ann[1:], tlv(0xa6, types),
                       tlv(0x87, b'260101120000Z'))
        return ipm(tlv(0xa9, tlv(0x31, envelope), b'\x30' + ipm(ia5(b'e'))[1:]))

    bed.start({bed.connector(2): {'downgrade-content': 'always'}})
    got = relay(bed, with_envelope(integer(apdu.P2, 0x80), tlv(0xa4)))
    assert got.content == with_envelope(integer(apdu.P2, 0x46))


def test_1984_p1_has_no_signature_to_break(bed):
    bed.start(mode='1984')
    one, two, _ = bed.testers
    one.send([two.user('bob')], SIGNED, content=ipm(general('e')))
    [], [got], [] = bed.outcome()
    assert (got.content, got.envelope.child(0xa3)) == (ipm(ia5(b'e')), None)


def test_new_terms_for_what_was_being_sent_before_the_start(bed):
    _, two, _ = bed.start({bed.connector(2): {'schedule': 'remote-initiated', 'two-way-alternate': True}})
    for text in 'Zoë', 'Chloë':
        bed.iut.send(bed.user('ann'), [two.user('bob')], 'Hi', text)
    crash_in_transfers(bed.iut, bed.connector(2), two.place, 2, 'remote-initiated')
    item, other = sorted((row['item'] for row in bed.iut.queue()), key=int)
    assert bed.iut.run('queue', 'reroute', item, '--in-doubt')[0] != 0
    let_take(bed, [IA5])
    assert bed.iut.run('queue', 'reroute', item)[0] != 0
    bed.iut.ctl('queue', 'hold', other)
    bed.iut.run('queue', 'reroute', '--connector', bed.connector(2), '--in-doubt')
    bed.iut.ctl('queue', 'release', other)
    bed.iut.ctl('set', bed.connector(2), 'schedule=always', 'two-way-alternate=false')
    [], copies, [] = bed.outcome()
    assert sorted(map(body_of, copies)) == [[ia5(b'Zoe')], [general('Chloë', 'iso-8859-1')]]


@element('Converted indication')
def test_the_reader_is_told(bed):
    one, _, _ = bed.start()
    envelope, content = decode(one.message([bed.user('ann')]))[0].members
    supplied = tlv(0x31, apdu.utc(tag=0x80), integer(0, 0x82), types('001', *set_types(100), FILE_TYPE))
    trace = tlv(0x69, tlv(0x30, apdu.domain(one.user('tess')), supplied))
    members = [trace if member.tag == 0x69 else member.encoded() for member in envelope.members]
    one.transfer(tlv(apdu.MESSAGE, tlv(0x31, *members), content.encoded()))
    assert re.search(r'Converted to: +ia5-text, general-text \(ISO 8859-1\), file-transfer\n',
                     bed.iut.run('mailbox', 'read', 'ann', 'last')[1])


def test_long_contents(bed):
    """Lines of an odd length put each sequence across the end of a block."""
    start(bed, [TELETEX, BILATERAL], **{'association-lifetime': 0})
    octets = bytes(range(251)) * 8000
    got = relay(bed, ipm(general('Łó–dź\r\n.' * 100_000), file(octets)))
    assert got.content == ipm(teletex(b'\xe8\xc2o-d\xc2z\r\n.' * 100_000), bilateral(octets))
    assert len(bed.iut.wait_event(20020, 2)) == 2  # associations: one in, one out
