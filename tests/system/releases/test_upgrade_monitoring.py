# SPDX-License-Identifier: Apache-2.0
"""Statistics, alerts and planned changes survive an upgrade. tests/upgrade/monitoring.py describes them."""
import pytest

from harness.mta import wait_for
from harness.p1client import P1Error
from upgrade import monitoring, recording
from upgrade.breaks import unintended
from upgrade.compare import missing
from upgrade.monitoring import ANN, CARL, DAY, NEW_PASSWORD, PARIS, connect

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


@pytest.fixture(params=recording.releases('monitoring.json'), ids=lambda path: path.name)
def upgraded(world, request):
    return monitoring.opened(world, request.param)


@pytest.mark.parametrize('release', recording.releases('monitoring.json', since='0.9.0'),
                         ids=lambda path: path.name)
def test_the_shift_report_of_an_earlier_day_is_unchanged(world, release):
    mta, _, was = monitoring.opened(world, release)
    assert not missing(was['shift-report'], monitoring.shift_report(mta, was['shift-report']['period']))


@pytest.mark.parametrize('release', recording.releases('monitoring.json'), ids=lambda path: path.name)
def test_a_stack_keeps_the_default_source_address_of_its_release(world, release):
    """Partners accept only the addresses that they know, so a change would lock the site out."""
    mta, _, _ = monitoring.opened(world, release)
    is_recent = release in recording.releases('monitoring.json', since='0.9.0')
    stack = mta.ctl('show', monitoring.LONDON.stack)
    assert stack['connect-from'] == ('public-address' if is_recent else 'system')


def test_the_state_is_complete_and_the_statistics_continue(upgraded):
    mta, calendar, was = upgraded
    assert not unintended(missing(was['state'], monitoring.stored_state(mta)))
    monitoring.receive_from_paris(mta, calendar, CARL, ANN, 'after the upgrade')
    received = was['state']['traffic']['received'] + 1
    wait_for(lambda: monitoring.traffic(mta)['received'] == received, 'the statistics continue')
    harms = mta.ctl('revision', 'revert', was['erased'], '--dry-run')['harms']
    assert 'erased-returns' in [harm['kind'] for harm in harms]


def test_open_alerts_stay_open(upgraded):
    mta, calendar, was = upgraded
    assert monitoring.wait_for_alerts(mta, calendar, {rule for rule, _ in was['alerts']}) == was['alerts']


def test_both_passwords_are_valid_until_the_overlap_ends(upgraded):
    mta, calendar, _ = upgraded
    for password in PARIS.password, NEW_PASSWORD:
        connect(mta, PARIS, password)
    calendar.advance(20 * DAY)
    connect(mta, PARIS, NEW_PASSWORD)
    with pytest.raises(P1Error):
        connect(mta, PARIS, PARIS.password)
