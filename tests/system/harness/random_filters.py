# SPDX-License-Identifier: Apache-2.0
"""Compares random searches with and without clues (src/management/search/clues.h). The values are parts of
what the store holds, respelled as users type them."""
import random
import re

from harness.api import Api

# This value matches nothing. It has no words, so a term that lists it cannot rule any record out.
NO_CLUE = '"^^^"'
TEXT_FIELDS = {
    '/v1/track/search': {'from': 'originator', 'to': 'address', 'subject': 'subject',
                         'connector': 'connector|source', 'content-id': 'content-id', '': '.*'},
    '/v1/events/search': {'from': 'originator|sender', 'to': 'to|recipient|mailbox', 'text': 'text',
                          'id': 'mts-id', 'connector': 'connector', 'user': 'user', '': '.*'},
}


def found(api, path, condition, **more):
    rows, cursor = [], None
    while True:
        query = {'filter': condition, 'cursor': cursor, **more}
        answer = api.exchange('GET', path, None, api.headers, query)
        assert answer.status == 200, (condition, answer.body)
        rows += answer.body['items']
        if not (cursor := answer.body['next']):
            return rows


def texts_of(value, keys, key=''):
    if isinstance(value, dict):
        return [text for name, member in value.items() for text in texts_of(member, keys, name)]
    if isinstance(value, list):
        return [text for item in value for text in texts_of(item, keys, key)]
    return [value] if isinstance(value, str) and value and re.fullmatch(keys, key) else []


def respell(draw, text):
    text = text[:150]
    start, end = sorted(draw.sample(range(len(text) + 1), 2))
    attributes = text.strip('/').split('/')
    with_semicolons = '; '.join(attributes).replace('PRMD=', 'P=').replace('ADMD=', 'A=')
    values = [attribute.split('=')[-1] for attribute in attributes]
    typed = draw.choice([text, text[start:end], f'{text[:start]}*{text[end:]}', with_semicolons[start:end],
                         '; '.join(draw.sample(attributes, min(2, len(attributes)))), ' '.join(values[:2]),
                         values[0].replace('(a)', '@'), values[-1].replace(' ', '-')]) or text
    typed = draw.choice([typed, typed.upper(), typed.casefold()])
    return '"' + re.sub(r'["\\]', r'\\\g<0>', typed) + '"'


def draw_term(draw, texts):
    field = draw.choice([field for field in texts if texts[field]])
    values = [respell(draw, draw.choice(texts[field])) for _ in range(draw.choice([1, 1, 2]))]
    return draw.choice(['', '', '', '-']) + (field and field + draw.choice(':::=')) + ','.join(values)


def names(rows):
    return [row.get('seq') or row.get('id') or row['mts-id'] for row in rows]


def compare_texts(api, draw, path, count, typed):
    """Returns how many filters found some rows, but not all."""
    everything = found(api, path, '', **({'subjects': 'true'} if 'track' in path else {}))
    texts = {field: texts_of(everything, keys) + typed for field, keys in TEXT_FIELDS[path].items()}
    known = set(names(everything))  # Events may be added at any time.
    selective = 0
    for _ in range(count):
        terms = [draw_term(draw, texts) for _ in range(draw.choice([1, 1, 1, 2]))]
        fast = names(found(api, path, ' '.join(terms), limit=draw.choice([7, 100])))
        slow = names(found(api, path, ' '.join(f'{term},{NO_CLUE}' for term in terms)))
        assert [name for name in fast if name in known] == [name for name in slow if name in known], terms
        selective += 0 < len(fast) < len(everything)
    return selective


def compare_with_negation(api, path, terms, among=''):
    """Negated terms have no fast path, and select exactly the other rows."""
    everything = sorted(names(found(api, path, among)))
    for term in terms:
        rows = found(api, path, f'{among} {term}') + found(api, path, f'{among} -{term}')
        assert sorted(names(rows)) == everything, (among, term)


def compare_outcomes(api, among=''):
    outcomes = ('pending held sent delivered expanded member-failed not-delivered refused returned deleted '
                'cancelled dead-letter redirected report-overdue bounced').split()
    compare_with_negation(api, '/v1/track/search', [f'outcome:{word}' for word in outcomes], among)


def compare(mta, seed, count, typed=()):
    """typed has further values that users might search for."""
    api, draw = Api(mta), random.Random(seed)
    for path in reversed(TEXT_FIELDS):  # Each search of subjects adds an event.
        assert compare_texts(api, draw, path, count, list(typed)) > 0
    compare_outcomes(api)
    compare_with_negation(api, '/v1/track/search', ['priority:normal', 'priority:urgent', 'kind:probe'])
    addresses = texts_of(found(api, '/v1/archive', ''), 'originator|to')
    compare_with_negation(api, '/v1/archive', [
        f'{draw.choice(["from", "to"])}:{respell(draw, draw.choice([*addresses, *typed]))}'
        for _ in range(count // 4 if addresses else 0)])
