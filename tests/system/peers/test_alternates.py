# SPDX-License-Identifier: Apache-2.0
"""Alternate routes never turn a short outage into a bounce, even if no connector has remote-gdi."""
from harness.mta import wait_for
from harness.site import Place, site

REROUTED, OPEN_FAILED = 287, 289


class Ring:
    """Three sites each reach Rome directly, or through the next site. Rome is not started yet."""

    def __init__(self, world, names_own_space):
        self.places = [Place('london'), Place('paris', country='FR'), Place('berne', country='CH')]
        rome = Place('rome', country='IT')
        self.rome, self.sites = world.mta(rome, site(rome, self.places)), []
        for n, here in enumerate(self.places):
            following, previous = self.places[(n + 1) % 3], self.places[n - 1]
            spaces = [{'space': rome.space, 'cost': 50}]
            if names_own_space:
                spaces.append(following.space)
            neighbours = [rome, previous, (following, {'address-spaces': spaces})]
            self.sites.append(world.mta(here, site(here, neighbours)).start())
        self.london = self.sites[0]

    def send(self):
        return self.london.send(self.london.place.user('ann'), [self.rome.place.user('bob')])

    def queued_for_rome(self, mta):
        return [item['mts-id'] for item in mta.queue() if item['connector'].endswith('to rome')]

    def expect_arrival(self, sent):
        self.rome.start()
        self.rome.wait_messages('bob', len(sent))
        for mta in self.sites:
            mta.wait_idle()
        assert sorted(entry['mts-id'] for entry in self.rome.messages('bob')) == sorted(sent)
        assert not self.london.messages('ann')


def has_failed_twice(mta):
    """The first failure has offered the queued mail to the alternate."""
    return len(mta.events(OPEN_FAILED)) >= 2


def test_mail_stays_out_of_a_domain_that_the_address_spaces_name(world):
    ring = Ring(world, names_own_space=True)
    berne, sent = ring.sites[2], []
    for _ in range(2):  # The second message finds the direct routes already marked as failed.
        sent.append(ring.send())
        wait_for(lambda: ring.queued_for_rome(berne) == sent and has_failed_twice(berne), 'Berne keeps it')
    assert not berne.events(REROUTED)
    ring.expect_arrival(sent)


def test_mail_that_comes_back_round_the_ring_waits_for_its_main_route(world):
    ring = Ring(world, names_own_space=False)
    berne, sent = ring.sites[2], [ring.send()]
    wait_for(lambda: berne.events(REROUTED) and ring.queued_for_rome(ring.london) == sent, 'it is back')
    failures = len(ring.london.events(OPEN_FAILED))
    wait_for(lambda: len(ring.london.events(OPEN_FAILED)) > failures, 'London has tried again')
    assert len(ring.london.events(REROUTED)) == 1
    sent.append(ring.send())
    wait_for(lambda: ring.queued_for_rome(ring.london) == sent, 'the second message is back too')
    ring.expect_arrival(sent)
