# SPDX-License-Identifier: Apache-2.0
"""Our decoders against asn1ct and tshark: legal PDUs made from the tables, the same ones
damaged, and those of other people's systems. X400D_DIFFERENTIAL=N makes N rounds instead of one.
docs/internals/differential.md explains the rules."""
import collections
import json
import os
import pathlib
import random
import re

import pytest

from differential import carriers, compare, mutate, tables, tshark
from differential.asn1ct import MODULES
from harness.mta import BUILD

ROOT = pathlib.Path(__file__).resolve().parents[2]
DECODER = BUILD / 'tests/differential/decode_pdus'
GENERATOR = BUILD / 'tests/differential/generate_pdus'
TABLES = BUILD / 'tests/differential/print_tables'
ROUNDS = int(os.environ.get('X400D_DIFFERENTIAL', '1'))
SMALL = 3000  # octets of a PDU that is damaged

# What is tested, and how many PDUs of a round are generated and damaged.
KINDS = {kind: (150, 600) for kind in [
    'BindArgument', 'BindResult', 'P22', 'MessagePart', 'ContentPart', 'TextPart', 'VoicePart', 'FilePart',
    'FileData', 'RTORQ', 'RTOAC', 'RTORJ', 'RTTP', 'RTTR', 'RTAB', 'AARQ', 'AARE', 'RLRQ', 'RLRE', 'ABRT',
    'CP', 'CPA', 'CPR', 'ARU', 'ARP', 'UserData', 'TSDU']} | {'MTS-APDU': (600, 2000)}
NO_BER = {'TSDU'}  # only tshark reads it
# What asn1ct refuses though it is legal.
LEGAL = {'no-segments', 'body-part-1984', 'application-pathname'}


def pdus(kind, seed, step=1):
    """[(origin, octets)] of a round: legal ones, every other of which is plain, and damaged ones."""
    chance = random.Random(seed)
    generated, damaged = KINDS[kind]
    changes = mutate.OCTETS if kind in NO_BER else mutate.CHANGES
    legal = [bytes.fromhex(line) for line in compare.run(GENERATOR, kind, str(seed), str(generated))][::step]
    small = [octets for octets in legal if len(octets) < SMALL]
    assert len(legal) == generated // step and len(small) > len(legal) / 4
    return ([('generated', octets) for octets in legal]
            + [mutate.mutate(chance, chance.choice(small), changes) for _ in range(damaged)])


def assert_explained(verdict, cases):
    summary = f'{len(verdict.unexplained)} of {cases} PDUs; rules used: {verdict.used}'
    assert not verdict.unexplained, '\n'.join([summary, *verdict.unexplained[:10]])


def test_every_kind_is_tested():
    assert sorted(compare.run(GENERATOR)) == sorted(KINDS)


@pytest.mark.parametrize('kind', [kind for kind in KINDS if kind not in NO_BER])
def test_asn1ct_reads_the_same(oracle, kind):
    verdict = compare.Verdict()
    for seed in range(1, ROUNDS + 1):
        origins = pdus(kind, seed)
        answers = list(compare.cases(DECODER, oracle, kind, origins))
        legal = [case for case in answers if case.origin == 'generated']
        assert all('ok' in case.ours for case in legal), 'we take whatever is legal'
        assert all('ok' in case.theirs or case.notes() & LEGAL for case in legal)
        for case in answers:
            verdict.check(case)
        assert_explained(verdict, len(origins))


# Corpora of the fuzzer, and what is in them; in the first are APDUs of other people's systems.
CORPORA = {'p1_message': 'MTS-APDU', 'bind': 'BindArgument', 'ipm': 'P22'}


@pytest.mark.parametrize('corpus', CORPORA)
def test_asn1ct_reads_the_corpus_alike(oracle, corpus):
    """What other people's systems sent, and what fuzzing found."""
    paths = sorted((ROOT / 'tests/fuzz/corpus' / corpus).iterdir())
    origins = [(path.name, path.read_bytes()) for path in paths]
    verdict = compare.Verdict()
    for case in compare.cases(DECODER, oracle, CORPORA[corpus], origins):
        foreign = case.origin.startswith(('isode-', 'pp-', 'p772-'))
        assert not foreign or ('ok' in case.ours and 'ok' in case.theirs), case.origin
        verdict.check(case)
    assert_explained(verdict, len(origins))


@pytest.fixture(name='named', scope='module')
def named_fixture():
    return tshark.numbers(json.loads(line) for line in compare.run(TABLES))


@pytest.mark.parametrize('kind', tshark.FIELDS)
@pytest.mark.needs('tshark')
def test_tshark_reads_the_same(tmp_path, named, kind):
    verdict, compared = compare.Verdict(), 0
    for seed in range(1, ROUNDS + 1):
        origins = [origin for origin in pdus(kind, seed, 2) if len(origin[1]) < carriers.ROOM - 1000]
        answers = tshark.dissect(tmp_path / 'pdus.pcap', kind, [octets for _, octets in origins])
        for case, answer in zip(compare.cases(DECODER, None, kind, origins), answers):
            found, understood = tshark.told(case, answer, named)
            verdict.take(case, found)
            compared += understood
        assert_explained(verdict, len(origins))
    assert compared > KINDS[kind][0] / 8, 'some had no remarks and were compared field by field'


# Where our tables are meant to differ from the module, with the corrections of asn1ct.py.
DISCARDED = (('ipm-expired', 0), ('ipm-obsoleted', 1), ('user-subscription-terminated', 2))
TABLES_DIFFER = {
    # the stored form has none
    ('Message.content', 'presence', 'optional', 'mandatory'),
    # or_address_form() says where it is missing and matters
    ('PersonalName.surname', 'presence', 'optional', 'mandatory'),
    ('TeletexPersonalName.surname', 'presence', 'optional', 'mandatory'),
    ('UniversalPersonalName.surname', 'presence', 'optional', 'mandatory'),
    # so that absence can be told from an empty value
    ('EncodedInformationTypes.g3-facsimile', 'presence', 'optional', 'default'),
    ('EncodedInformationTypes.teletex', 'presence', 'optional', 'default'),
    ('IPMSExtension.value', 'presence', 'optional', 'default'),
    # an open type that is often encoded wrongly; it stays in raw
    ('ReportTransferContent.additional-information', 'member', False, True),
    # our tables have a second "extended" for it, see CORRECTIONS in asn1ct.py
    ('ContentType.relative', 'member', False, True),
    ('DeliveredContentType.relative', 'member', False, True),
    ('Credentials.protected', 'member', True, False),
    ('SecurityContext', 'bounds', (), (1, 256)),
    # absence is told from a value; a file whose compression has no parameter is still a file
    ('FileTransferParameters.contents-type', 'presence', 'optional', 'default'),
    ('CompressionParameter.compression-algorithm-param', 'presence', 'optional', 'mandatory'),
    # not needed here
    ('ForwardedContentParameters.submission-proof', 'member', False, True),
    *((f'CP-type.normal-mode-parameters.{name}', 'member', False, True)
      for name in ('default-context-name', 'extensions', 'initiators-nominated-context', 'protocol-options')),
    *((f'CPA-PPDU.normal-mode-parameters.{name}', 'member', False, True)
      for name in ('responders-nominated-context', 'protocol-options')),
    # X.410-1984 mode is read by the tables of RTSE
    ('CP-type.x410-mode-parameters', 'member', False, True),
    ('CPA-PPDU.x410-mode-parameters', 'member', False, True),
} | {
    # an extensible constraint: the module goes on with the rest up to MAX, which asn1ct does not keep
    ('AARQ-apdu.user-information', 'bounds', (), (1, 1)),
    ('Fully-encoded-data', 'bounds', (1, 'MAX'), (1, 1)),
    ('Presentation-context-identifier', 'bounds', (1, 'MAX'), (1, 127)),
    ('Presentation-selector', 'bounds', (1, 'MAX'), (1, 4)),
    *((f'Presentation-context-{name}-list', 'bounds', (), (0, 7))
      for name in ('definition', 'definition-result', 'identifier')),
    # within per-domain-bilateral-information, whose type CORRECTIONS writes without bounds
    *((f'AdministrationDomainName.{name}', 'bounds', (0, 16), ()) for name in ('numeric', 'printable')),
    # formal-name must be present: the gateway sees to it in Reply-To, and we write neither of the others
    *((where, 'constraint', (), 'WITH COMPONENTS')
      for where in ('Heading.reply-recipients[]', 'ChangeOfAddressAdvice.new-address',
                    'CirculationMember.circulation-recipient')),
    # the alternatives of Password stand in Credentials
    ('Credentials.simple', 'base', 'IA5String', ()),
    ('Credentials.simple', 'bounds', (0, 62), ()),
    ('Credentials.simple', 'members', False, True),
    # one table for argument and result
    *((f'MTABindArgument.authenticated.{side}{name}', 'member', not side, bool(side))
      for side in ('', 'initiator-') for name in ('name', 'credentials')),
    # modules/ has no certificates and signatures
    ('AsymmetricToken', 'members', True, False),
    ('Certificates', 'members', True, False),
    # ISO's name, and the ITU's
    ('DiscardReasonField', 'names', (*DISCARDED, ('ipm-deleted', 3)), (*DISCARDED, ('not-used', 3))),
} | {
    # recognised by their tags, decoded later or never
    (name, 'members', False, True)
    for name in ('StrongCredentials', 'ProtectedPassword', 'G3FacsimileBodyPart', 'TeletexBodyPart',
                 'VideotexBodyPart', 'EncryptedBodyPart', 'IPM', 'G4Class1BodyPart', 'MixedModeBodyPart',
                 'RelatedStoredFile', 'SecurityCategories', 'SecurityContext', 'CirculationMember.checked',
                 'ORName.directory-name', 'ReportingMTAName.mta-directory-name',
                 'ContentsTypeParameter.constraint-set-and-abstract-syntax',
                 'FileAttributes.access-control', 'FileAttributes.attribute-extensions',
                 'RTORQapdu.connectionDataRQ', 'RTOACapdu.connectionDataAC',
                 *(f'{side}-{title}' for title in ('AP-title', 'AE-qualifier')
                   for side in ('AARQ-apdu.called', 'AARQ-apdu.calling', 'AARE-apdu.responding')))
} | {
    # the alternatives of a CHOICE within a CHOICE are in the outer one; X.410-1984 mode as above
    ('CPR-PPDU', 'members', True, True),
    ('ARU-PPDU', 'members', True, True),
} | {
    # likewise; telex, voice and sfd are body parts of 1984
    ('BodyPart.basic', 'member', False, True),
    *((f'BodyPart.{name}', 'member', True, False)
      for name in ('ia5-text', 'telex', 'voice', 'g3-facsimile', 'g4-class1', 'teletex', 'videotex',
                   'encrypted', 'message', 'sfd', 'mixed-mode', 'iso6937-text', 'bilaterally-defined',
                   'nationally-defined')),
} | {
    # invocation identifiers, authentication and names of ASO contexts are not needed here
    (f'AARQ-apdu.{side}-{title}-invocation-identifier', 'member', False, True)
    for side in ('called', 'calling') for title in ('AP', 'AE')
} | {
    (f'AARE-apdu.responding-{title}-invocation-identifier', 'member', False, True)
    for title in ('AP', 'AE')
} | {
    (f'{apdu}-apdu.{name}', 'member', False, True)
    for apdu, side, who in [('AARQ', 'calling', 'sender'), ('AARE', 'responding', 'responder')]
    for name in ('aSO-context-name-list', 'mechanism-name', 'implementation-information',
                 f'{side}-authentication-value', f'{who}-acse-requirements')
}

# Tables without a counterpart: parts of certificates, body parts of 1984, the second alternatives called
# "simple" and "extended", and a list without a name, whose element is compared.
TABLES_ALONE = {'CrossCertificates', 'ForwardCertificationPath', 'ISO6937TextBodyPart', 'SFDBodyPart',
                'TLXBodyPart', 'VoiceBodyPart', 'OCTET STRING', 'RELATIVE-OID', 'SET OF Language'}


def test_the_tables_are_those_of_the_module(oracle):
    """Members, their order, tags and presence; bounds, alphabets and times; named values."""
    ours = [json.loads(line) for line in compare.run(TABLES)]
    modules = [oracle.scratch / f'{name}.asn1db' for name in MODULES]
    theirs = [json.loads(line) for line in
              compare.run('escript', ROOT / 'tests/differential/tables.erl', *modules)]
    comparison = tables.Comparison(ours, theirs)
    assert comparison.differences == TABLES_DIFFER
    assert comparison.unreached() == TABLES_ALONE


def test_a_difference_of_tables_is_told():
    """Each property once: what is in one row is wrong in the other."""
    ours = [{'id': 0, 'type': 'T', 'bounds': [0, 1], 'names': {'a': 1}, 'members': [
                {'name': 'x', 'tag': 'CONTEXT 0', 'presence': 'optional', 'is': 1},
                {'name': 'y', 'tag': None, 'presence': 'default', 'is': 2}]},
            {'id': 1, 'type': 'text', 'members': [], 'base': 'IA5String'},
            {'id': 2, 'type': 'list', 'members': [], 'bounds': [1, 2], 'element': {'is': 1}},
            {'id': 3, 'type': 'stray', 'members': []}]
    theirs = [{'id': 'T', 'type': 'T', 'bounds': [0, 2], 'names': {'a': 2}, 'members': [
                  {'name': 'y', 'tag': 'CONTEXT 1', 'presence': 'mandatory', 'element': {'is': 'Short'}},
                  {'name': 'x', 'tag': 'CONTEXT 2', 'presence': 'optional', 'base': 'PrintableString'},
                  {'name': 'z', 'tag': None, 'presence': 'optional'}]},
              {'id': 'Short', 'type': 'Short', 'base': 'IA5String', 'bounds': [1, 8]}]
    comparison = tables.Comparison(ours, theirs)
    assert {(where, what) for where, what, _, _ in comparison.differences} == {
        ('T', 'bounds'), ('T', 'names'), ('T.z', 'member'), ('T', 'order'), ('T.x', 'tag'), ('T.x', 'base'),
        ('T.y', 'presence'), ('T.y', 'bounds'), ('T.y[]', 'bounds')}
    assert comparison.unreached() == {'stray'}


def test_a_difference_without_a_rule_is_told():
    ours = {'ok': {'probe': {'content-length': 1}}, 'whole': 'same', 'notes': []}
    verdict = compare.Verdict()
    for theirs in ({'ok': {'probe': {'content-length': 2}}}, {'error': 'bad_range'},
                   {'ok': {'probe': {'content-length': 1}}}):
        verdict.check(compare.Case('MTS-APDU', 'here', b'\xa2\x00', ours, theirs))
    verdict.check(compare.Case('MTS-APDU', 'here', b'\xa2\x00', {'error': 'x', 'whole': 'same', 'notes': []},
                               {'ok': {}}))
    assert verdict.agreed == 1
    assert ['content-length' in text or 'bad_range' in text or ': x\n' in text
            for text in verdict.unexplained] == [True] * 3
    assert all(text.endswith('  a200') for text in verdict.unexplained)


# ---- the rules ---------------------------------------------------------------------------------------

def examples(oracle):
    """{kind: [(rule, origin, octets)]} of the examples that this oracle reads differently."""
    found = collections.defaultdict(list)
    for line in (ROOT / 'tests/differential/examples.txt').read_text(encoding='utf-8').splitlines():
        if line and not line.startswith('#'):
            who, rule, kind, origin, pdu = line.split()
            if who == oracle:
                found[kind].append((rule, origin, bytes.fromhex(pdu)))
    return found


def needed(name, case, found):
    """The rules without which this example would be a failure: one for each difference, all of its name."""
    what = f'{name}: {case.kind} {case.octets.hex()}: {found}'
    assert 'ok' in case.ours or case.origin != 'generated', what
    assert found and all([rule.name for rule in rules] == [name] for _, rules in found), what
    return {rules[0] for _, rules in found}


def without_example(rules, shown):
    return [rule for rule in rules if rule not in shown]


def test_every_rule_of_asn1ct_is_needed(oracle):
    shown = set()
    for kind, rows in examples('asn1ct').items():
        answers = compare.cases(DECODER, oracle, kind, [row[1:] for row in rows])
        for (name, *_), case in zip(rows, answers):
            shown |= needed(name, case, compare.told(case))
    assert not without_example(compare.RULES, shown)


@pytest.mark.needs('tshark')
def test_every_rule_of_tshark_is_needed(tmp_path, named):
    shown = set()
    for kind, rows in examples('tshark').items():
        origins = [row[1:] for row in rows]
        answers = tshark.dissect(tmp_path / 'pdus.pcap', kind, [octets for _, octets in origins])
        for (name, *_), case, answer in zip(rows, compare.cases(DECODER, None, kind, origins), answers):
            shown |= needed(name, case, tshark.told(case, answer, named)[0])
    assert not without_example(tshark.RULES, shown)


def test_every_rule_is_documented():
    page = (ROOT / 'docs/internals/differential.md').read_text(encoding='utf-8')
    documented = set(re.findall(r'^\| `([\w-]+)` \|', page, re.M))
    assert documented == {rule.name for rule in compare.RULES + tshark.RULES}
