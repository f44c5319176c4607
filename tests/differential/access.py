# SPDX-License-Identifier: Apache-2.0
"""asn1ct as the judge of what x400d says to user agents.

asn1ct cannot compile the information objects of X.413: its operations, errors and attributes. So module()
makes a module without them from the ITU's text. It has the types as they stand there, and a named type for
each argument, result, error parameter and attribute syntax. A Judge then does what the tables of objects
would: it chooses the type by the code or the object identifier."""
import functools
import re

from harness.ber import decode
from harness.p1client import AC, DN, GT, PI_REASON, PI_USER_DATA, RF, items
from harness.rose import ERROR, INVOKE, REJECT, RESULT, read_pdu

from .asn1ct import ITU

COPIED = 'MSAbstractService', 'MSGeneralAttributeTypes', 'IPMSMessageStoreAttributes', 'MSUpperBounds'
IMPORTED = 'MTSAbstractService', 'IPMSInformationObjects', 'IPMSHeadingExtensions', 'MTSUpperBounds'
ARCS = {'att': '2.6.4.3', 'sat': '2.6.1.6', 'hat': '2.6.1.7', 'bat': '2.6.1.8', 'nat': '2.6.1.9'}
# What stands for the fields of classes, and for the one parameterised type.
STAND_INS = [(r'[\w-]+\.&id\s*(\(\{\w+\}\))?', 'OBJECT IDENTIFIER '),
             (r'[\w-]+\.&\w+\s*(\(\{\w+\}(\{@.*?\})?\))?', 'ANY '),
             (r'INSTANCE OF [\w-]+', 'EXTERNAL'), (r'IPMSExtension\s*\{\{\w+\}\}', 'ANY'),
             # asn1ct forgets the tag of a type that contains itself.
             ('ReturnedIPMField', '[UNIVERSAL 16] IMPLICIT IPM')]
# The operations whose results x400d sends, and those that it invokes.
PERFORMED = ('mts-bind', 'message-submission', 'probe-submission', 'cancel-deferred-delivery', 'register',
             'delivery-control', 'change-credentials', 'ms-bind', 'summarize', 'list', 'fetch', 'delete',
             'register-MS')
INVOKED = 'message-delivery', 'report-delivery', 'alert'
# Later attributes need modules that asn1ct cannot compile. A Judge fails if it meets one.
LAST_KNOWN = {'att': 41, 'sat': 2, 'hat': 22, 'bat': 26, 'nat': 14}
# The types of body parts and of their parameters are attributes too, which no module lists. Their values are
# the member "encoding" of EXTERNAL. The last type is the private one of our tests.
OF_PARTS = '2.6.1.4.', '2.6.1.11.', '1.2.3.4.5.6.7'
ENCODING = 'CHOICE { single [0] ANY, octets [1] IMPLICIT OCTET STRING, arbitrary [2] IMPLICIT BIT STRING }'


@functools.cache
def assignments(*modules):
    """{name: (its class or type, its definition)}. In the ITU's files they begin in the first column."""
    found = {}
    for name in modules:
        [file] = ITU.glob(f'*_{name}.asn1')
        text = re.sub(r'--.*?(--|$)', '', file.read_text(encoding='utf-8'), flags=re.M)
        for part in re.split(r'\n(?=[A-Za-z])', text):
            if match := re.match(r'([\w-]+)\s+([\w-]*)\s*::=(.*)', part, re.S):
                found[match[1]] = match[2], ' '.join(match[3].split())
    return found


def code_of(definition):
    name = re.search(r'CODE (\S+)', definition)
    return name and int(assignments('MTSAccessProtocol', 'MSAccessProtocol')[name[1]][1].split(':')[1])


@functools.cache
def roots():
    """{name of a type: (what chooses it, its definition)}"""
    services, found = assignments('MTSAbstractService', 'MSAbstractService'), {}
    for kind, word, names in (RESULT, 'RESULT', PERFORMED), (INVOKE, 'ARGUMENT', INVOKED):
        for name in names:
            text = services[name][1]
            found[f'{word.title()}-{name}'] = (kind, code_of(text)), re.search(rf'{word} (\S+)', text)[1]
    for name, (kind, text) in services.items():
        if kind == 'ABSTRACT-ERROR':
            parameter = re.search(r'PARAMETER (.*?)( CODE .*)? }$', text)[1]
            found[f'Error-{name}'] = (ERROR, code_of(text)), parameter
    identifiers = assignments('MSObjectIdentifiers', 'IPMSObjectIdentifiers')
    for name, (kind, text) in assignments(*COPIED).items():
        if kind == 'X413ATTRIBUTE' and (match := re.search(r'SYNTAX (.*?),.* ID (id-\S+) }', text)):
            arc, number = re.search(r'id-(\w+) (\d+)', identifiers[match[2]][1]).groups()
            if int(number) <= LAST_KNOWN.get(arc, -1):
                found[f'Value-{name}'] = f'{ARCS[arc]}.{number}', match[1]
    return found


def module():
    """The roots, and all that they refer to. Types of X.420's attributes have implicit tags."""
    wanted = [(name, ('', text)) for name, (_, text) in roots().items()]
    wanted += [('AlgorithmIdentifier', ('', 'ANY')), ('PartEncoding', ('', ENCODING))]
    lines, imports = {}, {}
    for name, (kind, text) in wanted:
        if name in lines:
            continue
        for pattern, plain in STAND_INS:
            text = re.sub(pattern, plain, text)
        if name in assignments('IPMSMessageStoreAttributes'):
            text = re.sub(r'(\[\d+\]) (?!EXPLICIT|ANY)', r'\1 IMPLICIT ', text)
        lines[name] = f'{name} {kind} ::= {text}'
        for word in re.findall(r'(?<![\w-])(?:[A-Z]|ub-)[\w-]+', text):
            if word in assignments(*COPIED):
                wanted.append((word, assignments(*COPIED)[word]))
            elif source := next((one for one in IMPORTED if word in assignments(one)), None):
                imports.setdefault(source, set()).add(word)
    clauses = (f'{", ".join(sorted(names))} FROM {source}' for source, names in imports.items())
    return '\n'.join(['Access DEFINITIONS ::= BEGIN', 'IMPORTS', *clauses, ';', *lines.values(), 'END\n'])


class Judge:
    """Raises asn1ct.Refused for what the modules do not allow. seen has the names of the roots so far."""

    def __init__(self, oracle):
        oracle.add('Access', module())
        self.oracle, self.seen = oracle, set()
        self.types = {key: name for name, (key, _) in reversed(roots().items())}

    def value(self, name, octets):
        self.seen.add(name)
        self.attributes(self.oracle.decode(f'Access:{name}', octets))

    def attributes(self, value):
        """Decodes the values of attributes, wherever they stand."""
        if isinstance(value, dict):
            is_counted = value.keys() == {'type', 'value', 'count'}
            for octets in [value['value']] if is_counted else value.get('attribute-values', ()):
                kind = value['type' if is_counted else 'attribute-type']
                name = 'PartEncoding' if kind.startswith(OF_PARTS) else self.types[kind]
                self.value(name, bytes.fromhex(octets.removeprefix("x'")))
            value = list(value.values())
        for part in value if isinstance(value, list) else ():
            self.attributes(part)

    def answer_to_bind(self, bind, ppdu, octets):
        self.oracle.decode(ppdu, octets)
        if aare := decode(octets)[0].find(0x61, 0x61):
            self.oracle.decode('AARE', aare.encoded())
            for tag, name in (0xb1, f'Result-{bind}'), (0xb2, f'Error-{bind}-error'):
                if wrapper := aare.find(0xbe, tag):
                    self.value(name, wrapper.value)

    def tsdu(self, bind, octets):
        """bind is the name of the association's bind operation."""
        if octets[:2] == GT:
            self.oracle.decode('UserData', octets[4:])
            if (pdu := read_pdu(octets)).kind != REJECT:
                self.value(self.types[pdu.kind, pdu.code], pdu.value.encoded())
            return
        [(kind, body)] = items(octets)
        parameters = dict(items(body))
        if kind == AC:
            self.answer_to_bind(bind, 'CPA', parameters[PI_USER_DATA])
        elif kind == RF and parameters[PI_REASON][1:]:
            self.answer_to_bind(bind, 'CPR', parameters[PI_REASON][1:])
        elif kind == DN:
            self.oracle.decode('RLRE', decode(parameters[PI_USER_DATA])[0].find(0xa0).value)
