# SPDX-License-Identifier: Apache-2.0
"""Our descriptor tables against the modules. Both come as the rows that tables.erl describes. Types of
the same name are compared, and from there on their members and elements, whatever those are called."""

# What restricts a value. A table must have the same as the module: no less, and no more.
CONSTRAINTS = ('base', 'bounds', 'values', 'constraint')


class Comparison:
    """differences: (type or type.member, what, ours, theirs). reached: the ids of our tables that were
    compared."""

    def __init__(self, ours, theirs):
        self.ours, self.theirs = ({row['id']: row for row in rows} for rows in (ours, theirs))
        self.differences, self.reached, self.done = set(), set(), set()
        for row in ours:
            if row['type'] in self.theirs:
                self.types(row['type'], {'is': row['id']}, {'is': row['type']})

    def resolved(self, node):
        """A type of the module, with all that it has from the types that it refers to."""
        if node.get('is') not in self.theirs:
            return node
        return self.resolved(self.theirs[node['is']]) | {
            key: value for key, value in node.items() if value and key != 'is'}

    def types(self, where, reference, node):
        mine, other = self.ours[reference['is']], self.resolved(node)
        if (mine['id'], str(other)) in self.done:
            return
        self.done.add((mine['id'], str(other)))
        if mine['type'] in self.theirs and 'constraint' not in other:
            where = mine['type']
        self.reached.add(mine['id'])
        for what in CONSTRAINTS + (('names',) if other.get('names') else ()):
            if mine.get(what) != other.get(what):
                self.differences.add((where, what, plain(mine.get(what)), plain(other.get(what))))
        if 'element' in mine and 'element' in other:
            self.types(f'{where}[]', mine['element'], other['element'])
        elif 'element' in mine or 'element' in other:
            self.differences.add((where, 'members', 'element' in mine, 'element' in other))
        self.members(mine['type'] if mine['members'] and mine['type'][0].isupper() else where,
                     mine.get('members', []), other.get('members', []))

    def members(self, where, mine, other):
        names = [[member['name'] for member in row] for row in (mine, other)]
        if any(names) and not set(names[0]) & set(names[1]):
            self.differences.add((where, 'members', bool(names[0]), bool(names[1])))
            return
        for name in set(names[0]) ^ set(names[1]):
            self.differences.add((f'{where}.{name}', 'member', name in names[0], name in names[1]))
        common = [tuple(name for name in dict.fromkeys(row) if name in names[0] and name in names[1])
                  for row in names]
        if common[0] != common[1]:
            self.differences.add((where, 'order', *common))
        by_name = {member['name']: member for member in reversed(mine)}
        for member in other:
            if member['name'] in by_name:
                self.member(f'{where}.{member["name"]}', by_name[member['name']], member)

    def member(self, where, mine, other):
        for what in ('tag', 'presence'):
            if mine[what] != other[what] and None not in (mine[what], other[what]):
                self.differences.add((where, what, mine[what], other[what]))
        self.types(where, mine, other)

    def unreached(self):
        """The names of our tables that were compared with nothing."""
        return {row['type'] for row in self.ours.values() if row['id'] not in self.reached}


def plain(value):
    if isinstance(value, str):
        return value
    return tuple(value.items() if isinstance(value, dict) else value or ())
