# SPDX-License-Identifier: Apache-2.0
"""Makes random changes to a site with mailboxes, lists, rules and a gateway, and sends real mail to every
address after each one. If mail no longer arrives where it did, the change must have warned. If the change
has warned of that, some mail must really have changed its way. X400D_SEEDS=FIRST-LAST runs other seeds."""
import collections
import contextlib
import copy
import itertools
import random
import re

import pytest
from configuration.random_sites import SEEDS
from configuration.rule_site import OUTSIDE, USERS, site_file
from harness import apdu
from harness.api import Api
from harness.crossing import SENDER, letter
from harness.gateway import CONFIGURED, DOMAIN, gateway_dn
from harness.mta import wait_for
from harness.site import Place
from harness.tester import Tester

CHANGES = 10
LISTS = ('red', 'blue')
NAMES = (*USERS, *LISTS)
OLD_DOMAIN = 'old.example.com'
INTERNET_ADDRESSES = [f'info@{DOMAIN}',
                      *(f'{name}@{domain}' for name in NAMES for domain in (DOMAIN, OLD_DOMAIN))]
OURS = 'O=Test; P=LONDON; A= ; C=GB'
# The kinds of warning that say that mail will not arrive where it did.
LOSS_KINDS = {'mail-stopped', 'mail-diverted', 'route-lost', 'route-moved', 'members-lost', 'leads-nowhere',
              'partners-blocked', 'rule-condition'}
AUTHOR = 'abe'  # This mailbox only sends, and never changes.


class RandomSite:
    """`objects` is the site file. Each method in ACCIDENTS, DECISIONS or REFUSALS edits it."""

    def __init__(self, x, partner, seed):
        self.x, self.mta, self.here, self.partner = x, x.mta, x.here, partner
        self.api, self.draw = Api(x.mta), random.Random(seed)
        self.numbers, self.named = itertools.count(), None
        self.gateway = gateway_dn(self.here)
        self.objects = site_file(self.here, partner.place, x.gate)['objects']
        self.objects[self.here.mailbox(AUTHOR)] = {'addresses': [self.here.user(AUTHOR)]}
        self.objects[self.mapping('Main')] = {'domain': DOMAIN, 'or-prefix': OURS}
        self.objects[self.mapping('Old')] = {'domain': OLD_DOMAIN, 'or-prefix': OURS, 'direction': 'to-x400'}
        self.objects[self.alias('info')] = self.alias_for('info')
        for name in LISTS:
            self.objects[self.dn(name)] = {'addresses': [self.here.user(name)],
                                           'members': self.draw.sample(self.targets(name), 2)}
        self.forward()
        self.add_aimed_rule()

    def dn(self, name):
        if name in LISTS:
            return f'{self.here.base}/cn=Distribution Lists/cn={name}'
        return self.here.mailbox(name)

    def mapping(self, name):
        return f'{self.gateway}/cn=Mappings/cn={name}'

    def alias(self, name):
        return f'{self.gateway}/cn=Aliases/cn={name}'

    def alias_for(self, name):
        return {'internet-address': f'{name}@{DOMAIN}', 'or-address': self.here.user(self.draw.choice(NAMES)),
                'direction': 'to-x400'}

    def targets(self, but=None):
        return [name for name in (*NAMES, self.partner.user('luc'), OUTSIDE) if name != but]

    def pick(self, names):
        return self.objects[self.dn(self.draw.choice(names))]

    def add_rule(self, condition, actions):
        rule = {'condition': condition, 'action': self.draw.choice(actions), 'position': next(self.numbers)}
        if rule['action'] != 'reject':
            rule['target'] = self.draw.choice(self.targets())
        self.objects[f'{self.here.base}/cn=Configuration/cn=Rules/cn=r{rule["position"]}'] = rule

    # ---- changes that must warn if they stop or divert mail ----

    def edit_mapping(self):
        self.objects[self.mapping(self.draw.choice(['Main', 'Old']))].update(self.draw.choice([
            {'domain': 'new.example.com'}, {'direction': 'to-internet'}, {'note': 'harmless'},
            {'or-prefix': self.partner.place.space}, {'or-prefix': f'OU1=Sales; {OURS}'}]))

    def remove_object(self):
        del self.objects[self.draw.choice([self.mapping('Main'), self.mapping('Old'), self.alias('info'),
                                           *map(self.dn, NAMES)])]

    def edit_alias(self):
        name = self.draw.choice(['info', 'sales', *USERS])
        self.objects[self.alias(name)] = self.alias_for(name)

    def edit_recipient(self):
        recipient, address = self.pick(NAMES), self.here.user(f'new{next(self.numbers)}')
        recipient.update(self.draw.choice([{'enabled': False}, {'addresses': [address]},
                                           {'addresses': [address, *recipient['addresses']]}]))

    def edit_relay_policy(self):
        self.objects[self.gateway].update(self.draw.choice([
            {'relay-from': [self.partner.place.space]}, {'local-domains': ['example.org']},
            {'local-domains': []}]))

    def edit_routes(self):
        dn = next(dn for dn in self.objects if dn.endswith('cn=Paris'))
        self.objects[dn]['address-spaces'] = [self.draw.choice(['C=FR', 'C=DE'])]

    def add_wide_rule(self):
        self.add_rule(self.draw.choice([
            f'to:*@{DOMAIN}', f'connector:* to:*@{DOMAIN}', 'to:S=b*', 'to:*@example.org', 'recipient:local',
            'recipient:remote', 'recipient:unknown', f'-to:{self.draw.choice(NAMES)}', 'size>1M',
            'from:S=*', 'from:*@*.*']),
            ['reject', 'redirect', 'redirect', 'copy'])

    # ---- changes that say whose mail goes elsewhere; they must warn if an address gets no mail at all ----

    def forward(self):
        name = self.draw.choice(USERS)
        self.objects[self.dn(name)].update({'deputy': self.draw.choice(self.targets(name)),
                                            'deliver-to-both': self.draw.random() < 0.3})

    def edit_members(self):
        name = self.draw.choice(LISTS)
        self.objects[self.dn(name)]['members'] = self.draw.sample(self.targets(name), self.draw.randint(0, 3))

    def add_aimed_rule(self):
        self.add_rule(f'to:{self.draw.choice(NAMES)}', ['redirect', 'copy'])

    # ---- changes that refuse some mail for one recipient; they must warn if other addresses lose theirs ----

    def restrict_senders(self):
        self.named = self.draw.choice(NAMES)
        self.objects[self.dn(self.named)].update(
            self.draw.choice([{'accept-from': [AUTHOR]}, {'reject-from': [self.partner.place.space]}]))

    def reject_recipient(self):
        self.named = self.draw.choice(NAMES)
        self.add_rule(f'to:{self.named}', ['reject'])

    def is_named(self, address):
        """Returns true if the address belongs to the recipient of the last refusal."""
        aliases = {o['internet-address']: o['or-address'] for o in self.objects.values()
                   if 'internet-address' in o}
        if '@' in address:
            address = aliases.get(address, self.here.user(address.partition('@')[0]))
        return address in self.objects[self.dn(self.named)]['addresses']

    REFUSALS = restrict_senders, reject_recipient
    ACCIDENTS = (edit_mapping, edit_mapping, remove_object, edit_alias, edit_recipient, edit_relay_policy,
                 edit_routes, add_wide_rule, add_wide_rule)
    DECISIONS = forward, edit_members, add_aimed_rule

    def apply(self):
        """Returns None if the site file is invalid, or changes nothing."""
        count = len(self.x.gateway.events(CONFIGURED))
        answer = self.api.ask('POST', '/v1/apply', {'objects': self.objects}, replace=1)
        if answer.status != 200 or not answer.body['changes']:
            return None
        if any(change['object'].startswith(self.gateway) for change in answer.body['changes']):
            self.x.gateway.wait_event(CONFIGURED, count + 1)
        return answer.body

    # ---- real mail ----

    def send_everywhere(self):
        """Returns {subject: (sender, address)}."""
        sent = {}

        def subject(sender, address):
            name = f'mail-{next(self.numbers)}-end'
            sent[name] = sender, address
            return name

        addresses = [self.here.user(name) for name in NAMES]
        tess = self.partner.user('tess')
        self.partner.transfer(*(
            self.partner.message([to], content=apdu.ipm(tess, [to], subject('Paris', to), b'hello'))
            for to in addresses))
        for to in addresses:
            self.mta.send(AUTHOR, [to], subject(AUTHOR, to))
        with contextlib.closing(self.x.lmtp()) as client:
            for to in INTERNET_ADDRESSES:
                client.mail(SENDER)
                if client.rcpt(to)[0] == 250:
                    client.data(letter(subject('Internet', to)))
                client.rset()
        return sent

    def collect(self):
        """Yields the places that have received messages, with their identifiers and contents."""
        for name in USERS:
            for entry in self.mta.messages(name) if self.dn(name) in self.objects else []:
                path = f'/v1/mailboxes{self.dn(name)}/{entry["entry"]}'
                yield name, str((entry['mts-id'], self.api.get(f'{path}/content')))
                self.api.exchange('DELETE', path, None, {}, {})
        while self.partner.received:
            octets = self.partner.received.pop()
            if octets[0] == apdu.MESSAGE:
                yield 'Paris', str(octets)
        while self.x.server.mails:
            mail = self.x.server.mails.pop()
            if mail.sender:
                yield 'Internet', str(mail.data)

    def observe(self):
        """Returns {(sender, address): the places that its mail reaches}, without the copies of rules."""
        sent = self.send_everywhere()
        wait_for(lambda: not self.mta.queue(), 'all mail has arrived or bounced')
        places = collections.defaultdict(set)
        for place, text in self.collect():
            for subject in sent.keys() & re.findall(r'mail-\d+-end', text):
                if '.copy' not in text:
                    places[sent[subject]].add(place)
        return places


def check(site, change, answer, before, after):
    warnings = answer.get('harms', [])
    kinds = {warning['kind'] for warning in warnings}
    if change in RandomSite.ACCIDENTS:
        lost = {mail: (places, after.get(mail)) for mail, places in before.items()
                if not places <= after.get(mail, set())}
    else:
        lost = {mail: places for mail, places in before.items() if mail not in after}
    if change in RandomSite.REFUSALS:
        lost = {mail: places for mail, places in lost.items() if not site.is_named(mail[1])}
    print(change.__name__, f'{len(lost)} lost', answer['changes'], warnings, sep='\n    ')
    assert kinds & LOSS_KINDS or not lost, lost
    is_diverted = any(after.get(mail, set()) - before[mail] for mail in lost)
    if is_diverted and change is RandomSite.add_wide_rule:
        assert kinds & {'mail-diverted', 'mail-stopped'}, lost
    # A new accept-from also shuts out the senders that this test does not have.
    return bool(lost), any(warning['kind'] in ('mail-stopped', 'mail-diverted')
                           and 'the new accept-from' not in warning['text'] for warning in warnings)


@pytest.mark.parametrize('seed', SEEDS)
def test_a_change_that_loses_real_mail_has_warned(crossing, seed):
    x = crossing()
    x.gateway.wait_event(CONFIGURED)
    partner = Tester(Place('bistro', country='FR'), x.here)
    with contextlib.closing(partner.server):
        site = RandomSite(x, partner, seed)
        assert site.apply()
        before, losses = site.observe(), 0
        assert {sender for (sender, _), places in before.items() if places & set(USERS)} == {
            AUTHOR, 'Paris', 'Internet'}
        for _ in range(CHANGES):
            answer, old_objects = None, site.objects
            while not answer:
                site.objects = copy.deepcopy(old_objects)
                change = site.draw.choice(site.ACCIDENTS + site.DECISIONS + site.REFUSALS)
                change(site)
                answer = site.apply()
            after = site.observe()
            has_lost, claims_loss = check(site, change, answer, before, after)
            assert before != after or not claims_loss
            losses += has_lost
            # The administrator rolls back, so all addresses keep existing.
            if answer['warnings'] or change in site.REFUSALS:
                site.objects = old_objects
                assert site.apply()
            else:
                before = after
        assert losses > 0
