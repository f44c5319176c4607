# SPDX-License-Identifier: Apache-2.0
"""TLS between MTAs."""
import pytest
from harness.p1client import P1Error
from harness.pki import AUTHORITY, Certificate, context, mta_name


@pytest.mark.element('TLS')
@pytest.mark.unrecorded('it is encrypted')
def test_a_certificate_admits_only_the_mta_that_it_names(bed):
    ca = Certificate(bed.world.directory, 'root', AUTHORITY)
    one, two, three = bed.start({bed.connector(n): {'tls': 'required'} for n in (1, 2)},
                                stack={'tls': 'optional', **ca.issue(bed.here.name).attributes()})
    tls = context(ca.issue('an MTA', mta_name(one.place.name, one.place.country, one.place.prmd)), ca)
    with two.client(tls=tls) as client, pytest.raises(P1Error):
        client.bind(two.place.name, two.place.password)
    with one.client(tls=tls) as client:
        client.bind(one.place.name, one.place.password)
        client.transfer(one.message([three.user('eve')]))
        client.release()
    assert [len(got) for got in bed.outcome()] == [0, 0, 1]
