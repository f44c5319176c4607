# SPDX-License-Identifier: Apache-2.0
"""Compares two OpenAPI descriptions, field by field. How their types are named and split does not count."""
from upgrade.compare import LOWER_BOUNDS, UPPER_BOUNDS

PROSE = ('description', 'summary', 'example', 'x-example', 'x-label', 'x-page', 'x-order', 'x-group')


def without_prose(part, are_names=False):
    if isinstance(part, list):
        return [without_prose(element) for element in part]
    if not isinstance(part, dict):
        return part
    return {key: without_prose(value, not are_names and key == 'properties')
            for key, value in part.items() if are_names or key not in PROSE}


def forms(schema, types, within=()):
    """The plain schemas, each with the references that led to it, one of which a value fits."""
    if '$ref' in schema:
        name = schema['$ref'].rpartition('/')[2]
        return [] if name in within else forms(types[name], types, (*within, name))
    found = [({key: value for key, value in schema.items() if key not in ('allOf', 'anyOf')}, within)]
    choices = [forms(part, types, within) for part in schema.get('allOf', [])]
    if 'anyOf' in schema:
        choices.append([form for part in schema['anyOf'] for form in forms(part, types, within)])
    for choice in choices:
        found = [(joined(one, other), (*a, *b)) for one, a in found for other, b in choice]
    return found


def joined(one, other):
    return {**one, **other, 'properties': {**one.get('properties', {}), **other.get('properties', {})},
            'required': one.get('required', []) + other.get('required', [])}


def flatten(schema, types, out, path, within=()):
    """out[path] gets the forms of a value; its members and elements have longer paths."""
    for form, led_here in forms(schema, types, within):
        out.setdefault(path, []).append(form)
        inner = {f'.{name}': member for name, member in form.get('properties', {}).items()}
        inner.update({'[]': form.get('items'), '.*': form.get('additionalProperties')})
        for step, part in inner.items():
            if isinstance(part, dict):
                flatten(part, types, out, path + step, led_here)


def contract(document):
    """What a caller may send, what it gets, and the rights that it needs."""
    types = document['components']['schemas']
    sent, got, rights = {}, {}, {}
    for path, operations in document['paths'].items():
        for method, operation in operations.items():
            route = f'{method.upper()} {path}'
            rights[route] = set(operation.get('x-rights', []))
            parameters = operation['parameters']
            flatten({'properties': {p['name']: p['schema'] for p in parameters},
                     'required': [p['name'] for p in parameters if p.get('required')]},
                    types, sent, f'{route} parameters')
            for kind, media in operation.get('requestBody', {}).get('content', {}).items():
                flatten(media.get('schema', {}), types, sent, f'{route} body {kind} ')
            for status, response in operation['responses'].items():
                for kind, media in response.get('content', {}).items():
                    flatten(media.get('schema', {}), types, got, f'{route} answer {status} {kind} ')
    return sent, got, rights


def kinds(some):
    return {form.get('type') for form in some} | {'null' for form in some if form.get('nullable')}


def required(some):
    return set.intersection(*(set(form.get('required', [])) for form in some))


def words_gone(old, new):
    if any('enum' not in form and form.get('type') in kinds(old) for form in new):
        return []
    words = [word for form in new for word in form.get('enum', [])]
    return [f'{word} is gone' for form in old for word in form.get('enum', []) if word not in words]


def takes_less(old, new):
    lines = [f'takes no {kind}' for kind in kinds(old) - kinds(new) if None not in kinds(new)]
    lines += [f'{name} must now be given' for name in required(new) - required(old)]
    if any('enum' not in form for form in old) and all('enum' in form for form in new):
        lines.append('takes only some words')
    for keys, widest, none in (LOWER_BOUNDS, min, float('-inf')), (UPPER_BOUNDS, max, float('inf')):
        for key in keys:
            was, now = (widest(form.get(key, none) for form in some) for some in (old, new))
            if widest(was, now) != now:
                lines.append(f'{key} {now} instead of {was}')
    return lines + words_gone(old, new)


def promises_less(old, new):
    lines = [f'may now be {kind}' for kind in kinds(new) - kinds(old) if None not in kinds(old)]
    lines += [f'{name} may now be absent' for name in required(old) - required(new)]
    return lines + words_gone(old, new)


def operation_ids(document):
    return {(f'{method.upper()} {path}', operation['operationId'])
            for path, operations in document['paths'].items() for method, operation in operations.items()
            if 'operationId' in operation}


def breaks(old_document, new_document):
    """Where a program that was written against the old description would fail."""
    (*olds, old_rights), (*news, new_rights) = contract(old_document), contract(new_document)
    for rights in old_rights.values():
        if 'console' in rights:  # Only the role console has that right, and it has observe too.
            rights.add('observe')
    lines = [f'{route} needs more rights' for route, rights in old_rights.items()
             if new_rights.get(route, rights) - rights]
    lines += [f'{route} is no longer named {name}'
              for route, name in operation_ids(old_document) - operation_ids(new_document)]
    for old, new, worse in zip(olds, news, (takes_less, promises_less)):
        for path, was in old.items():
            lines += [f'{path}: {line}' for line in worse(was, new[path])] if path in new \
                else [f'{path} is gone']
    return lines
