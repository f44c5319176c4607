# SPDX-License-Identifier: Apache-2.0
"""Random sites and random changes to them, for the property tests of the routing diff.
X400D_SEEDS=FIRST-LAST runs other seeds."""
import collections
import copy
import fnmatch
import os

from harness.api import Api
from harness.site import Place, connector, site

FIRST_SEED, LAST_SEED = map(int, os.environ.get('X400D_SEEDS', '1-4').split('-'))
SEEDS = range(FIRST_SEED, LAST_SEED + 1)
HERE = Place('london')
PARTNERS = [Place(name) for name in ('alpha', 'beta', 'gamma', 'delta')]
SENDERS = ('ann', 'bob', 'cy')

Message = collections.namedtuple('Message', 'to sender size')


def text_of(attributes):
    return '; '.join(f'{name}={value}' for name, value in attributes.items() if value)


def attributes_of(text):
    pairs = [part.lstrip().split('=') for part in text.upper().split(';') if '=' in part]
    return {name: value.strip() for name, value in pairs}


class Addresses:
    """O/R addresses and address spaces, from so few names that they often overlap."""
    admd = ' '
    objects = {}

    def __init__(self, dice):
        self.pick = dice.choice

    def address(self):
        pick = self.pick
        country, domain = pick([('GB', 'LONDON'), ('FR', 'ALPHA'), ('FR', 'ALPS'), ('FR', 'BETA')])
        organization = pick([None, 'Test', 'Sales'])
        return text_of({'S': pick(['kim', 'lee', 'max']), 'O': organization,
                        'OU1': organization and pick([None, None, 'East']), 'P': domain,
                        'A': pick([' ', ' ', 'ONE', 'TWO']), 'C': country})

    local_address = address

    @staticmethod
    def can_occur(*_):
        return True

    @staticmethod
    def is_elsewhere(address, objects):
        """Returns true if no local recipient is in the address's PRMD."""
        local = [text for attributes in objects.values() for text in attributes.get('addresses', [])]
        return all(attributes_of(text)['P'] != attributes_of(address)['P'] for text in local)

    def route(self):
        pick = self.pick
        domain = pick([None, 'LONDON', 'ALPHA', 'ALPHA', 'ALPS', 'BETA', 'AL*', '*A'])
        space = text_of({'S': pick([None] * 9 + ['k*']), 'O': pick([None, None, None, 'Test', 'Sales', 'S*']),
                         'P': domain, 'A': pick([None, ' ', ' ', 'ONE', 'TWO']),
                         'C': 'GB' if domain == 'LONDON' else 'FR'})
        return 'address-spaces', pick([space] * 7 + ['*'])

    @staticmethod
    def covers(line, address):
        space, have = attributes_of(line['addresses']), attributes_of(address)
        if not have['A']:  # A blank ADMD can stand for any.
            space.pop('A', None)
        is_inside = all(fnmatch.fnmatchcase(have.get(name, ''), value) for name, value in space.items())
        if line['scope'] == 'space':
            return is_inside
        return is_inside and set(have) - set(space) <= {'A', 'S'}


class OwnAdmd(Addresses):
    """Our domain has an ADMD, so an address with a blank one may mean our recipients or a namesake's."""
    admd = 'ONE'
    # The diff tests one recipient in each unit, so no unit has more.
    units = [('m0', 'O=Test'), ('m1', 'O=Sales'), ('m2', 'O=Sales; OU1=East')]

    def address(self):
        name, unit = self.pick(self.units)
        ours = f'S={name}; {unit}; P=LONDON; A={self.pick([" ", " ", "ONE"])}; C=GB'
        return self.pick([ours, super().address()])

    def local_address(self):
        name, unit = self.pick(self.units)
        return f'S={name}; {unit}; P=LONDON; A=ONE; C=GB'

    def route(self):
        ours = 'address-spaces', text_of({'O': self.pick([None, None, 'Sales']), 'P': 'LONDON',
                                          'A': self.pick([None, ' ', 'ONE', 'TWO']), 'C': 'GB'})
        return self.pick([ours, super().route()])


class Aliases(Addresses):
    """People with an alias at an Internet gateway. The diff tests one alias in each unit."""
    gateway = f'{HERE.base}/cn=Configuration/cn=Gateways/cn=Internet'
    gateway_space = 'O=Gate; P=LONDON; A= ; C=GB'
    people = [f'S=kim; {unit}; P=LONDON; A= ; C=GB' for unit in ('O=Test', 'O=Sales', 'O=Staff')]
    objects = {
        gateway: {'domain': 'x400.example', 'or-address': gateway_space, 'local-domains': ['example.org']},
        HERE.connector(PARTNERS[0]):
            connector(HERE, PARTNERS[0], **{'address-spaces': [{'space': gateway_space, 'cost': 1}]})}

    def address(self):
        return self.pick([self.pick(self.people), super().address()])

    def local_address(self):
        return self.pick(self.people).replace('kim', self.pick(['kim', 'lee']))

    def route(self):
        return self.pick([('address-spaces', self.gateway_space), super().route(), super().route()])


class Letters:
    """AFTN addresses, with routes by letters and by the domains of the address tables."""
    admd = ' '
    domains = ['IU;XX;ICAO;IUTLAND;CAAS', 'IA;XX;ICAO;IALAND;XF', 'BA;XX;ICAO;BALAND;XF']
    locations = ['XX;ICAO;IUTLAND;NORTH;IUTA', 'XX;ICAO;IUTLAND;NORTH;IUTB', 'XX;ICAO;IUTLAND;SOUTH;IUSA']
    edition = f'{HERE.base}/cn=Configuration/cn=AFTN Tables/cn=initial'
    objects = {edition: {'domains': domains, 'locations': locations}}

    def __init__(self, dice):
        self.pick = dice.choice

    def address(self):
        location = self.pick(['IUTA', 'IUTB', 'IUSA', 'IAAA', 'BAAA', 'BABB'])
        return location + self.pick(['ZTZX', 'YMYX', 'YFYA'])

    def can_occur(self, example, objects):
        """A made-up name is acceptable only where the tables map no station."""
        rows = objects[self.edition]
        have = attributes_of(example)
        is_mapped = any(f';{have.get("P")};' in row for row in rows['domains'])
        has_location = any(row.endswith(have.get('OU1', '')) for row in rows['locations'])
        return 'S' not in have or not (is_mapped and has_location)

    @staticmethod
    def is_elsewhere(*_):
        return True

    def local_address(self):
        letters = self.pick(['IUTA', 'IUTB']) + self.pick(['OPSA', 'ZTZX'])
        return f'CN={letters}; OU1={letters[:4]}; O=NORTH; P=IUTLAND; A=ICAO; C=XX'

    def route(self):
        if self.pick([True, True, False]):
            return 'aftn-routes', self.address()[:self.pick([1, 2, 3, 4, 4, 6, 8])]
        domain = self.pick(['P=IUTLAND; ', 'O=NORTH; P=IUTLAND; ', 'P=IALAND; ', 'P=BALAND; ', ''])
        return 'address-spaces', f'{domain}A=ICAO; C=XX'

    def covers(self, line, address):
        if line['scope'] == 'letters':
            return fnmatch.fnmatchcase(address, line['addresses'] + '*')
        if line['scope'] == 'address':
            return f'CN={address};' in line['addresses']
        [domain] = [row.split(';')[3] for row in self.domains if address.startswith(row[:2])]
        organization = {'IUT': 'NORTH', 'IUS': 'SOUTH'}.get(address[:3], 'AFTN')
        return Addresses.covers(line, f'O={organization}; OU1={address[:4]}; P={domain}; A=ICAO; C=XX')


KINDS = [Addresses, OwnAdmd, Aliases, Letters]


class RandomSite:
    """The objects of a site, and the changes that an operator might make to them."""
    attributes = {'enabled': [True, False], 'conformance': ['1984', '1988-normal'],
                  'message-size-limit': [0, 500, 2000], 'accept-from': [[], ['ann'], ['ann', 'bob']],
                  'reject-from': [[], ['bob']], 'keep-order': [True, False], 'tls': ['off', 'required']}

    def __init__(self, dice, names, certificate):
        self.dice, self.names = dice, names
        self.objects = {**site(HERE, users=SENDERS)['objects'], **copy.deepcopy(names.objects)}
        self.objects[HERE.base]['gdi']['admd'] = names.admd
        for name in SENDERS:
            self.objects[HERE.mailbox(name)]['addresses'] = [self.sender(name)]
        self.objects[HERE.stack].update({'tls': 'optional', 'certificate': str(certificate.path),
                                         'private-key': str(certificate.key),
                                         'trust-anchors': str(certificate.path)})
        for _ in range(dice.randrange(4, 16)):
            self.change()
        print('site:', self.objects)

    def sender(self, name):
        return f'S={name}; O=Staff; P=LONDON; A={self.names.admd}; C=GB'

    def edits(self):
        edits = [self.add_route] * 6 + [self.remove_route, self.set_attribute, self.move_recipient] * 2
        edits += [self.add_backup, self.remove_connector, self.toggle_sharing]
        if isinstance(self.names, Letters):
            edits.append(self.edit_tables)
        if isinstance(self.names, Aliases):
            edits += [self.edit_alias] * 4
        return edits

    def change(self):
        self.dice.choice(self.edits())()

    def next_version(self):
        """Makes one change or several, and returns a copy of the objects."""
        before = copy.deepcopy(self.objects)
        for _ in range(self.dice.choice([1, 1, 1, 3])):
            self.change()
        print('changed:', {dn: self.objects.get(dn) for dn in {*before, *self.objects}
                           if before.get(dn) != self.objects.get(dn)})
        return copy.deepcopy(self.objects)

    def some_connector(self):
        partner = self.dice.choice(PARTNERS)
        new = connector(HERE, partner, **{'address-spaces': []})
        return self.objects.setdefault(HERE.connector(partner), new)

    def add_route(self):
        self.set_route(*self.names.route(), self.dice.choice([1, 1, 50]))

    def add_backup(self):
        routes = [(attribute, route['space']) for attributes in self.objects.values()
                  for attribute in ('address-spaces', 'aftn-routes')
                  for route in attributes.get(attribute, [])]
        if routes:
            self.set_route(*self.dice.choice(routes), self.dice.choice([60, 70]))

    def set_route(self, attribute, space, cost):
        chosen = self.some_connector()
        others = [route for route in chosen.get(attribute, []) if route['space'] != space]
        chosen[attribute] = [*others, {'space': space, 'cost': cost}]

    def remove_route(self):
        routes = self.some_connector().get(self.names.route()[0])
        if routes:
            routes.remove(self.dice.choice(routes))

    def remove_connector(self):
        self.objects.pop(HERE.connector(self.dice.choice(PARTNERS)), None)

    def set_attribute(self):
        name, values = self.dice.choice(list(self.attributes.items()))
        self.some_connector()[name] = self.dice.choice(values)

    def move_recipient(self):
        folder, name, attributes = self.dice.choice([
            ('Recipients', 'mailbox', {}), ('Distribution Lists', 'list', {'members': ['ann', 'cy']}),
            ('Contacts', 'contact', {'target': self.sender('ann')})])
        dn = f'{HERE.base}/cn={folder}/cn={name}{self.dice.randrange(2)}'
        addresses = [self.names.local_address()]
        if self.objects.pop(dn, None) and self.dice.random() < 0.5:
            return
        self.objects = {other: kept for other, kept in self.objects.items()
                        if kept.get('addresses') != addresses}
        self.objects[dn] = {'addresses': addresses, **attributes}

    def edit_alias(self):
        """Only an alias from a sync is routed to the gateway."""
        n = self.dice.randrange(len(Aliases.people))
        dn = f'{Aliases.gateway}/cn=Aliases/cn=a{n}'
        if self.objects.pop(dn, None) and self.dice.random() < 0.5:
            return
        source = self.dice.choice([{'source': f'ldap:{n}'}] * 3 + [{}])
        self.objects[dn] = {'internet-address': f'a{n}@example.org', 'or-address': Aliases.people[n],
                            **source}

    def toggle_sharing(self):
        server = self.objects[HERE.server]
        server['share-address-space'] = not server.get('share-address-space')

    def edit_tables(self):
        table = self.dice.choice(['domains', 'locations'])
        rows = getattr(self.names, table)
        kept = self.dice.sample(rows[1:], self.dice.choice([1, 2]))
        self.objects[self.names.edition][table] = [rows[0], *kept]


def explain(mta, message):
    """The running MTA's explanation of the route."""
    query = {'address': message.to, 'originator': message.sender, 'size': message.size}
    answer = Api(mta).exchange('GET', '/v1/route', None, {}, query)
    if answer.status != 200:
        assert '=' not in message.to, answer.body  # Only letters can fail to be mapped.
        return {'chosen': None, 'candidates': []}
    # For an alias, only one connector is explained. The gateway's own address shows the others.
    if any('an alias from' in candidate['why'] for candidate in answer.body['candidates']):
        of_gateway = explain(mta, message._replace(to=f'DDA:RFC-822=a(a)b.example; {Aliases.gateway_space}'))
        return {**answer.body, 'candidates': of_gateway['candidates']}
    return answer.body


def destinations(explained):
    """The DNs of the mailbox, list or contact, or of the connectors that share such mail."""
    if 'redirections' in explained:
        return [explained['redirections'][0]['mailbox']]
    sharing = [candidate['connector'] for candidate in explained['candidates']
               if candidate.get('passed-over', '').startswith('equal preference')]
    return sorted({explained['chosen'], *sharing} - {None})


def is_relayed(dns):
    return bool(dns) and '/cn=Connections/' in dns[0]
