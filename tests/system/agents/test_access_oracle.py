# SPDX-License-Identifier: Apache-2.0
"""All that x400d says to user agents in the other tests is valid by the ITU's modules."""
import inspect

import pytest

from agents import test_access_site, test_message_store
from conformance import test_p3, test_p7, test_user_binds
from differential import access
from differential.asn1ct import Refused
from harness import vectors
from harness.p7client import P7Client

SCENARIOS = [test for module in (test_user_binds, test_p3, test_p7, test_access_site)
             for name, test in vars(module).items()
             if name.startswith('test_') and list(inspect.signature(test).parameters) == ['office']]
SCENARIOS += [test_message_store.test_bodies_and_notifications_have_their_attributes,
              test_message_store.test_operations_go_on_over_many_portions]


@pytest.fixture(scope='module')
def judge(oracle):
    return access.Judge(oracle)


@pytest.mark.unrecorded('tshark has read it in the test itself')
@pytest.mark.parametrize('scenario', SCENARIOS, ids=lambda test: test.__name__.removeprefix('test_'))
def test_asn1ct_decodes(judge, office, scenario):
    scenario(office)
    assert any(client.heard for client in office.clients)
    for client in office.clients:
        for tsdu in client.heard:
            judge.tsdu('ms-bind' if isinstance(client, P7Client) else 'mts-bind', tsdu)


@pytest.mark.parametrize('association, line, right, wrong', [
    ('p3', 'p3-deliver', '800116', '460116'),  # the content type with its tag of P1
    ('p7', 'p7-list-result', '470100', '020100'),  # a priority as a plain INTEGER
    ('p7', 'p7-error-range', 'a003020100', '8003000000'),  # an implicit tag
    ('p7-refused', 'p7-bind-refused', 'b2030a0100', 'b203020100')])  # the bind error of P3
def test_the_judge_notices_a_wrong_tag(judge, association, line, right, wrong):
    tsdu = vectors.read(association)[line].tsdu
    judge.tsdu('ms-bind', tsdu)
    with pytest.raises(Refused):
        judge.tsdu('ms-bind', tsdu.replace(bytes.fromhex(right), bytes.fromhex(wrong)))
