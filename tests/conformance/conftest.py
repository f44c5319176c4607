# SPDX-License-Identifier: Apache-2.0
"""The test bed: x400d, the implementation under test, between three tester MTAs."""
import pytest
from harness.p1client import NORMAL
from harness.site import Place, site
from harness.tester import Tester


class Bed:
    def __init__(self, world):
        self.world = world
        self.here = Place('iutland', country='XX')
        self.lands = [Place(f'amhsland-{n}', country='XX') for n in (1, 2, 3)]
        self.user = self.here.user
        self.iut, self.testers = None, []

    def start(self, changes=None, mode=NORMAL, users=('ann', 'bob'), debug=True, **options):
        """Gives the testers. changes: {DN: attributes}, also of new objects; options: as for site()."""
        objects = site(self.here, self.lands, users, conformance=mode, **options)['objects']
        for dn, attributes in (changes or {}).items():
            objects.setdefault(dn, {}).update(attributes)
        self.testers = [Tester(land, self.here, mode) for land in self.lands]
        self.iut = self.world.mta(self.here, {'objects': objects}, debug=debug).start()
        return self.testers

    def connector(self, number):
        """The DN of the connector to tester 1, 2 or 3."""
        return self.here.connector(self.lands[number - 1])

    def outcome(self):
        """Waits until x400d has sent everything; gives what each tester has got since the last call."""
        self.iut.wait_idle()
        return [tester.take() for tester in self.testers]


@pytest.fixture
def bed(world):
    made = Bed(world)
    yield made
    for tester in made.testers:
        tester.server.close()
