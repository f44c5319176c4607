# SPDX-License-Identifier: Apache-2.0
"""A new partner that keeps connecting without a transfer is reported. Tests, probes and polls are not."""
import pytest

from harness.api import Api
from harness.mta import wait_for
from harness.site import Place, site
from health.test_flows import call_in_vain, rows
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded

MINUTE, DAY = 60, 86400
ALERT = ['paris keeps connecting, but has never sent mail']


@pytest.fixture
def calendar(tmp_path):
    return Calendar(tmp_path / 'calendar')


def alerts(mta):
    return [a['headline'] for a in Api(mta).get('/v1/attention') if a.get('severity') == 'warning']


@pytest.fixture
def connect(office, calendar):
    def repeat(times, every=30 * MINUTE):
        for _ in range(times):
            calendar.elapse(every)
            with office.peer.client() as client:
                client.bind(office.peer.place.name, office.peer.place.password)
                client.release()
            wait_for(lambda: not office.mta.look('/v1/associations'), 'the release')
        return alerts(office.mta)

    office.start({office.here.server: {'backup-alarm': 0}}, prefix=calendar.prefix)
    return repeat


def test_the_alert_lasts_until_the_first_transfer(office, connect):
    assert not connect(7)
    assert connect(1) == ALERT
    assert Api(office.mta).get('/v1/status')['verdict']['connectors']['passing'] == 0
    office.mta.restart()
    assert connect(1, every=DAY) == ALERT
    office.arrive('ann')
    assert not alerts(office.mta)


def test_an_acknowledgement_does_not_hide_a_rejection(office, connect):
    assert connect(8) == ALERT
    office.mta.ctl('acknowledge', 'keeps connecting')
    for _ in range(3):
        call_in_vain(office)
    expected = {ALERT[0]: True, 'Inbound mail from paris is failing': False}
    wait_for(lambda: {row['headline']: 'owner' in row for row in rows(office.mta)} == expected, 'two rows')


def test_connection_tests_are_no_fault(connect):
    assert not connect(20, every=MINUTE)
    assert not connect(10, every=DAY)


def test_probes_of_a_working_partner_are_no_fault(office, connect):
    office.arrive('ann')
    office.mta.restart()
    assert not connect(12)


def test_a_dismissal_is_permanent(office, connect):
    assert connect(8) == ALERT
    office.mta.ctl('dismiss', 'keeps connecting')
    office.mta.restart()
    assert not connect(12)


@pytest.mark.parametrize('two_way', [False, True])
def test_only_monologue_associations_count(world, calendar, two_way):
    here, there, mode = Place('london'), Place('paris'), {'two-way-alternate': two_way}
    london = world.mta(here, site(here, [there], **mode), prefix=calendar.prefix).start()
    paris = world.mta(there, site(there, [here], **mode)).start()
    for _ in range(8):
        calendar.elapse(30 * MINUTE)
        paris.ctl('ping', 'to london')
        wait_for(lambda: not london.look('/v1/associations'), 'the release')
    assert alerts(london) == ([] if two_way else ALERT)
