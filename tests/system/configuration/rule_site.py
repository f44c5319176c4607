# SPDX-License-Identifier: Apache-2.0
"""A site with a partner and an Internet gateway, for the tests of the rule preview."""
from harness.gateway import gateway_objects
from harness.site import connector, site

USERS = ('ann', 'bob', 'cy', 'di')
OUTSIDE = 'erin@example.org'


def site_file(here, paris, gate):
    made = site(here, users=USERS)
    made['objects'].update(gateway_objects(here, gate))
    made['objects'][here.connector(paris).replace(f'to {paris.name}', 'Paris')] = connector(here, paris)
    return made
