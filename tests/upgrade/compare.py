# SPDX-License-Identifier: Apache-2.0
"""What a release had, and today's programs have not. Additions are no differences."""

LOWER_BOUNDS = ('minimum', 'minLength', 'minItems')
UPPER_BOUNDS = ('maximum', 'maxLength', 'maxItems', 'x-max-octets')
RESTRICTIONS = (*LOWER_BOUNDS, *UPPER_BOUNDS, 'enum', 'pattern', 'required')
KINDS = {type(None): 'null', bool: 'boolean', int: 'number', float: 'number', str: 'string', list: 'array',
         dict: 'object'}


def missing(old, new, where=''):
    """What of old is not in new: names, values, elements of lists. Lists of structures go by place."""
    if isinstance(old, dict) and isinstance(new, dict):
        return [line for name, value in old.items()
                for line in (missing(value, new[name], f'{where}/{name}') if name in new
                             else [f'{where}/{name} is gone'])]
    if isinstance(old, list) and isinstance(new, list):
        if any(isinstance(value, (list, dict)) for value in old):
            return [line for n, value in enumerate(old)
                    for line in (missing(value, new[n], f'{where}/{n}') if n < len(new)
                                 else [f'{where}/{n} is gone'])]
        return [f'{where}: {value} is gone' for value in old if value not in new]
    return [] if old == new else [f'{where}: {new} instead of {old}']


def narrowed(old, new, where=''):
    """As missing(), for an interface: it may take more than it did, and ask for less."""
    name = where.rpartition('/')[2]
    if name == 'required' and isinstance(new, list):
        return [f'{where}: {member} must now be given' for member in new if member not in old]
    if isinstance(old, int) and name in LOWER_BOUNDS + UPPER_BOUNDS:
        holds = new <= old if name in LOWER_BOUNDS else new >= old
        return [] if holds else [f'{where}: {new} instead of {old}']
    if isinstance(old, dict) and isinstance(new, dict):
        added = [f'{where}/{name} is new' for name in RESTRICTIONS if name in new and name not in old]
        return added + [line for name, value in old.items()
                        for line in (narrowed(value, new[name], f'{where}/{name}') if name in new
                                     else [f'{where}/{name} is gone'])]
    return missing(old, new, where)


def fields(answer, path=''):
    """Every field of a JSON value with its kind, as in "items[].state string"."""
    found = {f'{path or "."} {KINDS[type(answer)]}'}
    if isinstance(answer, list):
        found.update(*(fields(element, f'{path}[]') for element in answer))
    if isinstance(answer, dict):
        found.update(*(fields(value, f'{path}.{name}') for name, value in answer.items()))
    return sorted(found)
