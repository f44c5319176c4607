# SPDX-License-Identifier: Apache-2.0
"""Mail that a partner forwards or distributes back to us over 1984 P1, which records neither action.

Users are written as user@place. London is linked with Paris by 1984 P1, and with Rome by 1988 P1."""
import pytest
from harness import apdu
from harness.mta import wait_for
from harness.site import Place, site

LOOP_DETECTED = 201
UNKNOWN_ADDRESS = 1, 0  # the reason and diagnostic codes


class Sites:
    def __init__(self, world, deputies, lists):
        self.places = {name: Place(name) for name in ('london', 'paris', 'rome')}
        london, paris, rome = self.places.values()
        objects = {place.name: site(place, peers, ('ann', 'bob', 'eva'))['objects']
                   for place, peers in ((london, [paris, rome]), (paris, [london]), (rome, [london]))}
        objects['london'][london.connector(paris)]['conformance'] = '1984'
        objects['paris'][paris.connector(london)]['conformance'] = '1984'
        objects['paris'][paris.connector(london)]['address-spaces'].append(rome.space)
        objects['rome'][rome.connector(london)]['address-spaces'].append(paris.space)
        for owner, deputy in deputies.items():
            user, place = owner.split('@')
            objects[place][self.places[place].mailbox(user)]['deputy'] = self.address(deputy)
        for name, members in lists.items():
            user, place = name.split('@')
            objects[place][f'{self.places[place].base}/cn=Distribution Lists/cn={user}'] = {
                'addresses': [self.address(name)], 'members': [self.address(one) for one in members]}
        self.mtas = {name: world.mta(place, {'objects': objects[name]}).start()
                     for name, place in self.places.items()}

    def address(self, name):
        user, place = name.split('@')
        return self.places[place].user(user)

    def send(self, sender, to):
        """The umlaut makes the 1984 link convert the content. Returns the reports to the sender."""
        user, place = sender.split('@')
        self.mtas[place].send(self.address(sender), [self.address(one) for one in to], 'Hello',
                              'Grüße\r\n', '--report', 'delivery')
        wait_for(lambda: len(self.mtas[place].reports(user)) >= len(to), 'a report on each recipient')
        for _ in range(3):  # a copy may pass each MTA again
            for mta in self.mtas.values():
                mta.wait_idle()
        return [self.mtas[place].run('mailbox', 'read', self.places[place].mailbox(user), one['entry'])[1]
                for one in self.mtas[place].reports(user)]

    def delivered(self):
        return sorted(f'{user}@{place}' for place, mta in self.mtas.items()
                      for user in ('ann', 'bob', 'eva') for _ in mta.messages(user))


# The sender, the recipient, the forwarding addresses, the lists, and who gets the message.
HEALTHY = {
    'forwarded': ('ann@london', 'bob@paris', {'bob@paris': 'bob@london'}, {}, ['bob@london']),
    'from a third party': ('ann@rome', 'bob@paris', {'bob@paris': 'bob@london'}, {}, ['bob@london']),
    'to a third party': ('ann@london', 'bob@paris', {'bob@paris': 'bob@rome'}, {}, ['bob@rome']),
    'distributed': ('ann@london', 'all@paris', {}, {'all@paris': ['bob@london', 'eva@london', 'bob@paris']},
                    ['bob@london', 'bob@paris', 'eva@london']),
    'back twice': ('ann@london', 'bob@paris', {'bob@paris': 'all@london', 'eva@paris': 'eva@london'},
                   {'all@london': ['bob@london', 'eva@paris']}, ['bob@london', 'eva@london']),
    'back to a list with a local member': ('ann@london', 'all@london', {'bob@paris': 'all@london'},
                                           {'all@london': ['bob@rome', 'bob@paris', 'eva@london']},
                                           ['bob@rome', 'eva@london']),
}


@pytest.mark.parametrize('sender, to, deputies, lists, expected', HEALTHY.values(), ids=HEALTHY)
def test_mail_that_comes_back_is_delivered_once(world, sender, to, deputies, lists, expected):
    sites = Sites(world, deputies, lists)
    [report] = sites.send(sender, [to])
    assert sites.delivered() == expected
    assert 'delivered' in report.lower() and 'not delivered' not in report.lower()
    assert not [event for mta in sites.mtas.values() for event in mta.events(LOOP_DETECTED)]


def test_tracking_does_not_attribute_our_own_report_to_another_mta(office):
    """The partner's alias rewrites the recipient without a trace, and sends the message back."""
    mta, ann, alias = office.start().mta, office.user('ann'), office.peer.place.user('orders')

    def blames_partner(mts_id):
        wait_for(lambda: mta.tracked('--filter', f'id:"{mts_id}" outcome:bounced'), 'the bounce')
        return 'Another MTA reported' in mta.run('--brief', 'track', mts_id)[1]

    returned = mta.send(ann, [alias])
    [got] = wait_for(office.peer.take, 'the transfer')
    local_id = returned.rstrip(']').split(';')[-1]
    office.peer.transfer(apdu.message(ann, [office.user('nobody')], local_id, got.content, report=True))
    assert not blames_partner(returned)

    bounced = mta.send(ann, [alias])
    office.peer.report(*wait_for(office.peer.take, 'the transfer'), UNKNOWN_ADDRESS)
    assert blames_partner(bounced)


RING = {'bob@paris': 'bob@london', 'bob@london': 'bob@paris'}
LOOPS = {
    'forwarding addresses': (RING, {}, ['bob@london', 'bob@paris']),
    'a list and its only member': ({'bob@paris': 'all@london'}, {'all@london': ['bob@paris']},
                                   ['all@london', 'bob@paris']),
    'a forwarding address before the list': ({'bob@paris': 'bob@london', 'bob@london': 'all@london'},
                                             {'all@london': ['bob@paris']}, ['all@london']),
    'a forwarding address after the list': ({'bob@london': 'bob@paris', 'bob@paris': 'all@london'},
                                            {'all@london': ['bob@london']}, ['all@london']),
    'a nested list': ({'bob@paris': 'all@london'},
                      {'all@london': ['in@london'], 'in@london': ['bob@paris']}, ['all@london']),
    'an enclosing list': ({'bob@paris': 'out@london'},
                          {'all@london': ['bob@paris'], 'out@london': ['all@london']}, ['all@london']),
    'two lists with one member': ({'bob@paris': 'too@london'},
                                  {'all@london': ['bob@paris'], 'too@london': ['bob@paris']}, ['all@london']),
}


@pytest.mark.parametrize('text', ['Hello\r\n', 'Grüße\r\n'], ids=['unchanged', 'converted'])
@pytest.mark.parametrize('deputies, lists, starts', LOOPS.values(), ids=LOOPS)
def test_a_real_loop_is_reported(world, deputies, lists, starts, text):
    sites = Sites(world, deputies, lists)
    for place, mta in sites.mtas.items():
        for count, to in enumerate(starts, 1):
            mta.send(sites.address(f'ann@{place}'), [sites.address(to)], 'Hello', text)
            mta.wait_reports('ann', count)
        for report in mta.reports('ann'):
            assert 'loop' in mta.run('mailbox', 'read', mta.place.mailbox('ann'), report['entry'])[1]
    assert sites.delivered() == []
