# SPDX-License-Identifier: Apache-2.0
"""Draws random rules, lists, forwardings, size limits and protocol modes. The examples of each rule's
preview, and some random messages, are sent as real mail. The preview, the route query and the real outcome
must agree. X400D_SEEDS=FIRST-LAST runs other seeds."""
import contextlib
import random

import pytest
from configuration.random_sites import SEEDS
from configuration.rule_site import OUTSIDE, USERS, site_file
from harness import apdu
from harness.api import Api
from harness.ber import ia5, integer, printable, tlv
from harness.mta import wait_for
from harness.p1client import MODES, NORMAL, X1984, P1Client
from harness.site import Place
from harness.tester import Tester

LISTS = ('red', 'blue')
DELIVERY_FAILED = 62
RULES = 5
RANDOM_MESSAGES = 10
# These lie on both sides of the limits of a mailbox, the connector and the server: 3, 5 and 6 KiB.
SIZES = (500, 3072, 3073, 5120, 5121, 6144, 6145)


class RandomSite:
    def __init__(self, crossing, partner, seed):
        self.x, self.mta, self.here, self.partner = crossing, crossing.mta, crossing.here, partner
        self.api, self.random = Api(self.mta), random.Random(seed)
        self.without_1984_form = f'/UA-ID=42/PRMD={partner.place.prmd}/ADMD= /C={partner.place.country}/'
        self.targets = [*USERS, *LISTS, partner.user('luc'), self.without_1984_form, OUTSIDE]
        self.paris = f'{self.here.base}/cn=Configuration/cn=Connections/cn=Paris'
        self.sent = 0

    def draw_recipients(self):
        draw = self.random
        objects = site_file(self.here, self.partner.place, self.x.gate)['objects']
        for name in LISTS:
            objects[f'{self.here.base}/cn=Distribution Lists/cn={name}'] = {
                'addresses': [self.here.user(name)],
                'members': draw.sample(self.others(name), draw.randint(1, 3))}
        for name in draw.sample(USERS, 2):
            objects[self.here.mailbox(name)].update(
                {'deputy': draw.choice(self.others(name)), 'deliver-to-both': draw.random() < 0.4})
        objects[self.here.mailbox(draw.choice(USERS))].update(
            draw.choice([{'accept-from': ['red']}, {'message-size-limit': 3}, {'enabled': False}]))
        self.api.post('/v1/apply', {'objects': objects})

    def draw_limits(self):
        draw = self.random
        self.partner.mode = draw.choice(MODES)
        # In X.410 mode, mail with extensions would otherwise wait for a test that the partner never answers.
        self.mta.ctl('set', 'Paris', f'conformance={self.partner.mode}', 'extensions=all',
                     *draw.choice([[], ['message-size-limit=5']]),
                     *draw.choice([[], [], [f'originators={self.partner.user("luc")}']]))
        if draw.random() < 0.5:
            self.mta.ctl('set', self.here.server, 'message-size-limit=6')

    def draw_message(self):
        draw = self.random
        if draw.random() < 0.5:
            return self.message(draw.choice(USERS), draw.choice(self.targets), draw.choice(SIZES))
        sender = self.partner.user(draw.choice(['luc', 'max']))
        return self.message(sender, self.here.user(draw.choice([*USERS, *LISTS])), draw.choice(SIZES),
                            source=self.paris)

    @staticmethod
    def message(sender, to, size, **source):
        return {'from': sender, 'to': to, 'size': size, 'content-type': 'p22', 'priority': 'normal', **source}

    def others(self, name):
        return [target for target in self.targets if target != name]

    def add_rule(self, name):
        draw = self.random
        terms = [f'to:{",".join(draw.sample([*USERS, *LISTS], 2))}', f'to:{draw.choice(USERS)}',
                 f'from:{draw.choice(USERS)}', f'from-member-of:{draw.choice(LISTS)}', 'connector:Paris',
                 'recipient:remote', 'to:*@example.org', 'size>4K', 'priority:urgent']
        chosen = draw.sample(terms, draw.randint(1, 2))
        rule = {'condition': ' '.join(draw.choice(['', '', '', '-']) + term for term in chosen),
                'action': draw.choice(['reject', 'hold', 'redirect', 'copy']),
                'position': draw.randrange(100)}
        if rule['action'] in ('redirect', 'copy'):
            rule['target'] = draw.choice(self.targets)
        answer = self.api.post('/v1/objects', {'class': 'rule', 'name': name, 'attributes': rule})
        return answer['rule-previews'][0]

    def content(self, size):
        def padded(length):
            return tlv(0xa0, tlv(0x31, tlv(0x6b, printable(f'ipm-{self.sent}'))),
                       tlv(0x30, tlv(0xa0, tlv(0x31), ia5('x' * length))))
        return padded(2 * size - len(padded(size)))

    def send(self, example):
        self.sent += 1
        content = self.content(example['size'])
        if 'source' not in example:
            file = self.mta.directory / 'content'
            file.write_bytes(content)
            return self.mta.ctl('send', '--from', example['from'], '--to', example['to'], '--content', file,
                                '--content-type', example['content-type'], '--priority', example['priority'])
        source = self.partner.place if example['source'].endswith('Paris') else self.x.gate
        mode = self.partner.mode if source is self.partner.place else NORMAL
        priority = integer(['normal', 'non-urgent', 'urgent'].index(example['priority']), 0x47)
        with P1Client(self.here.address, self.here.port, source=source.address, mode=mode) as client:
            client.bind(source.name, source.password)
            client.transfer(apdu.message(example['from'], [example['to']], f'm{self.sent}', content,
                                         more=[priority]))
            return client.release()

    def settle(self):
        """Releases held mail until the queue is empty. Returns whether any was held."""
        released = []

        def is_empty():
            items = self.mta.queue()
            for item in items:
                if item['state'] == 'held':
                    released.append(self.mta.ctl('queue', 'release', item['item']))
            return not items
        wait_for(is_empty, 'the queue is empty')
        return bool(released)

    def counts(self):
        """The number of messages that each mailbox and connector has received."""
        return {**{user: len(self.mta.messages(user)) for user in USERS},
                'Paris': sum(octets[0] == apdu.MESSAGE for octets in self.partner.received),
                'to gate': sum(bool(mail.sender) for mail in self.x.server.mails)}

    def matches(self, rule):
        return next(each['matches'] for each in self.api.get('/v1/rules') if each['rule'] == rule)

    def route(self, example):
        source = {'source': example['source']} if 'source' in example else {}
        return self.api.get('/v1/route', address=example['to'], originator=example['from'],
                            size=example['size'], forecast=1, **source)

    def check(self, rule, example):
        forecast, route = example['forecast'], self.route(example)
        if route['forecast']['certain']:
            assert route['forecast'] == forecast
        else:  # A route query has no priority.
            assert any('priority' in each['condition'] for each in self.api.get('/v1/rules'))
        matches = self.matches(rule)
        self.send_and_compare(example, forecast)
        assert self.matches(rule) > matches

    def check_route(self, message):
        """Returns why the message bounces for its own recipient, or None."""
        route = self.route(message)
        print(message, route['forecast']['text'])
        if route['forecast']['certain']:
            self.send_and_compare(message, route['forecast'])
            assert (route['chosen'] is None) == ('no-route' in route)
            assert 'no-route' not in route or not route['forecast']['totals']['reached']
        return route.get('no-route')

    def send_and_compare(self, example, forecast):
        before, failures = self.counts(), self.failures()
        ends = forecast['recipients']
        self.send(example)
        wait_for(lambda: all(item['state'] == 'held' for item in self.mta.queue()), 'only held mail is left')
        self.check_outcome([end for end in ends if not end['held']], before, failures)
        assert self.settle() == ('held-by' in forecast)
        self.check_outcome(ends, before, failures)

    def check_outcome(self, ends, before, failures):
        reached = {name for name, count in self.counts().items() if count > before[name]}
        assert reached == {end['to'].rpartition('=')[2] for end in ends if 'why' not in end}
        failing = [end for end in ends if 'why' in end and not end.get('to', '').endswith('to gate')]
        assert (self.failures() > failures) == bool(failing)

    def failures(self):
        """The number of recipients that x400d itself has failed."""
        return self.api.get('/v1/status')['non-delivered']


@pytest.fixture
def site(crossing):
    x = crossing()
    partner = Tester(Place('bistro', country='FR'), x.here)
    with contextlib.closing(partner.server):
        made = RandomSite(x, partner, 0)
        made.api.post('/v1/apply', {'objects': site_file(x.here, partner.place, x.gate)['objects']})
        yield made


@pytest.mark.parametrize('seed', SEEDS)
def test_preview_route_and_real_mail_agree(crossing, seed):
    x = crossing()
    partner = Tester(Place('bistro', country='FR'), x.here)
    with contextlib.closing(partner.server):
        site = RandomSite(x, partner, seed)
        site.draw_recipients()
        site.draw_limits()
        for number in range(RULES):
            preview = site.add_rule(f'r{number}')
            for example in preview['examples']:
                print(example['text'])
                if example['forecast']['certain']:
                    site.check(preview['rule'], example)
        for _ in range(RANDOM_MESSAGES):
            site.check_route(site.draw_message())
        assert site.sent > 0


def test_route_applies_the_tests_of_the_whole_message_and_of_1984(crossing):
    x = crossing()
    partner = Tester(Place('bistro', country='FR'), x.here, X1984)
    with contextlib.closing(partner.server):
        site = RandomSite(x, partner, 0)
        site.api.post('/v1/apply', {'objects': site_file(x.here, partner.place, x.gate)['objects']})
        luc, bob = partner.user('luc'), x.here.user('bob')
        assert site.route(site.message('ann', site.without_1984_form, 500))['chosen'] == site.paris
        x.mta.ctl('set', x.here.server, 'message-size-limit=6')
        x.mta.ctl('set', 'Paris', 'conformance=1984', f'originators={luc}')
        for to in 'bob', luc:
            assert site.check_route(site.message('ann', to, 6144)) is None
            assert 'size limit of this MTA' in site.check_route(site.message('ann', to, 6145))
        assert '1984' in site.check_route(site.message('ann', site.without_1984_form, 500))
        assert site.check_route(site.message(luc, bob, 500, source=site.paris)) is None
        stranger = site.message(partner.user('max'), bob, 500, source=site.paris)
        assert 'originator' in site.check_route(stranger)
        assert site.route(stranger)['originator-refused']
        # Without an originator, only the recipient's address decides.
        assert site.api.get('/v1/route', address=luc)['chosen'] == site.paris
        assert site.api.get('/v1/route', address=site.without_1984_form)['chosen'] is None


def test_a_nested_list_whose_members_all_forward_back_to_it(site):
    site.mta.ctl('add', 'list', 'blue', '--member', 'di')
    site.mta.ctl('add', 'list', 'red', '--member', 'bob', '--member', 'blue')
    site.mta.ctl('set', 'di', 'deputy=blue')
    message = site.message('ann', 'red', 500)
    for bounces in 1, 0:
        assert site.route(message)['forecast']['totals']['bounced'] == bounces
        site.check_route(message)
        site.mta.ctl('set', 'blue', 'members=di', 'members=cy')


def test_mail_that_is_held_for_one_member(site):
    site.mta.ctl('set', 'ann', 'deputy=bob')
    site.mta.ctl('add', 'list', 'sales', '--member', 'ann', '--member', 'cy')
    site.mta.ctl('add', 'rule', 'Copy', 'to:ann', '--copy', 'di')
    preview, = site.mta.ctl('add', 'rule', 'Inspect', 'connector:Paris to:bob', '--hold')['rule-previews']
    example, = (each for each in preview['examples'] if 'sales' in each['to'])
    assert example['forecast']['text'] == (
        'goes to cy, and is copied to di. For the remaining recipients it is held by the rule Inspect. '
        'After its release it goes to bob')
    site.check(preview['rule'], example)


def test_a_loop_bounces_for_the_recipient_that_would_close_it(site):
    site.mta.ctl('set', 'bob', 'deputy=cy')
    site.mta.ctl('set', 'cy', 'deputy=bob')
    message = site.message('ann', 'bob', 500)
    assert site.route(message)['forecast']['text'] == 'bounces for cy (the redirections form a loop)'
    site.check_route(message)
    failure, = site.mta.wait_event(DELIVERY_FAILED)
    assert 'S=cy' in failure['fields']['to']


def test_a_copy_that_is_forwarded_back_fails(site):
    site.mta.ctl('set', 'bob', 'deputy=cy', 'deliver-to-both=true')
    site.mta.ctl('set', 'cy', 'deputy=bob')
    message = site.message('ann', 'bob', 500)
    for lost in 1, 0:
        assert site.route(message)['forecast']['totals']['copy-lost'] == lost
        site.check_route(message)
        site.mta.ctl('set', 'cy', 'deliver-to-both=true')


def test_a_loop_of_a_rules_copy_does_not_bounce_the_mail(site):
    site.mta.ctl('add', 'list', 'blue', '--member', 'di')
    site.mta.ctl('set', 'di', 'deputy=blue')
    answer = site.mta.ctl('add', 'rule', 'Copy', 'to:bob', '--copy', 'blue')
    assert 'will bounce' not in str(answer.get('warnings'))
    message = site.message('ann', 'bob', 500)
    assert site.route(message)['forecast']['totals'] == {
        'reached': 1, 'bounced': 0, 'copied': 0, 'copy-lost': 1}
    site.check_route(message)


def test_a_mailbox_gets_a_rules_copy_too_but_not_its_own_copy_back(site):
    site.mta.ctl('add', 'list', 'blue', '--member', 'bob', '--member', 'di')
    site.mta.ctl('set', 'bob', 'deputy=blue', 'deliver-to-both=true')
    site.mta.ctl('set', 'di', 'deputy=bob', 'deliver-to-both=true')
    site.mta.ctl('add', 'list', 'red', '--member', 'cy', '--member', 'ann')
    site.mta.ctl('set', 'ann', 'deputy=' + site.partner.user('luc'))
    site.mta.ctl('add', 'rule', 'Copy', 'recipient:remote', '--copy', 'cy')
    for to, mailbox, outcomes in ('bob', 'bob', ['reached']), ('red', 'cy', ['reached', 'copied']):
        message = site.message('di', to, 500)
        ends = site.route(message)['forecast']['recipients']
        assert [end['outcome'] for end in ends if end['to'] == site.here.mailbox(mailbox)] == outcomes
        site.check_route(message)
        assert site.counts()[mailbox] == len(outcomes)
