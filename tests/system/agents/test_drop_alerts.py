# SPDX-License-Identifier: Apache-2.0
"""x400drop status follows the alert policy: a grace period for outages, none for faults that need
a person, and a count when many files are affected."""
import shutil

import pytest

from harness import pki
from harness.drop import RemoteDrop
from harness.mta import wait_for
from harness.wire import Wire
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('connections are cut')

MINUTE, HOUR = 60, 3600
TROUBLE = 20805
UNKNOWN_ADDRESS = (1, 0)


@pytest.fixture
def calendar(tmp_path):
    return Calendar(tmp_path / 'calendar')


@pytest.fixture
def wire(office):
    with Wire(office.start().address, office.port) as made:
        yield made


@pytest.fixture
def drop(office, wire, calendar):
    made = RemoteDrop(office.mta, 'ann', {'werk': office.peer.user('tess')}, wire.at, poll=1)
    made.prefix = [*calendar.prefix, *made.prefix]
    return made


def status(drop):
    drop.run('--once')
    return drop.run('status')


def test_a_dropped_connection_is_one_notice(drop, wire):
    with drop:
        wait_for(lambda: drop.run('status')[0] == 0, 'the first poll')
        wire.cuts = lambda data: b'secret' in data
        wait_for(lambda: 'nothing has failed' not in drop.run('status')[1], 'the failure')
        code, said = drop.run('status')
        assert code == 0 and said.startswith('X400DROP OK - retrying since') and 'also:' not in said
        wire.cut_at(None)
        wait_for(lambda: 'nothing has failed' in drop.run('status')[1], 'the next poll')
    assert len(drop.events(TROUBLE)) == 1


@pytest.mark.parametrize('priority, has_file, grace, minutes', [
    ('normal', True, 15, 15), ('urgent', False, 15, 15), ('urgent', True, 15, 5), ('normal', True, 60, 30)])
def test_an_outage_escalates_across_runs(drop, wire, calendar, priority, has_file, grace, minutes):
    drop.settings['partners']['werk']['priority'] = priority
    drop.configure(**({} if grace == 15 else {'alert_grace': grace}))
    wire.refused = range(1000)
    if has_file:
        drop.put('werk', 'order')
    assert status(drop)[0] == 0
    calendar.advance((minutes - 1) * MINUTE)
    assert status(drop)[0] == 0
    calendar.advance(MINUTE)
    code, said = status(drop)
    assert code == 2 and wire.at in said

    wire.refused = ()
    assert status(drop) == (0, 'X400DROP OK - nothing has failed or is overdue\n')
    wire.refused = range(1000)
    assert status(drop)[0] == 0


def test_an_outage_does_not_hide_a_warning(office, drop, wire):
    drop.put('werk', 'order')
    drop.once()
    office.peer.report(*office.transferred(), UNKNOWN_ADDRESS)
    assert status(drop)[0] == 1
    wire.refused = range(1000)
    code, said = status(drop)
    assert code == 1 and 'werk/failed' in said


def test_a_broken_handshake_has_a_grace_period_but_a_wrong_certificate_has_none(office, drop, wire, tmp_path):
    authority = pki.Certificate(tmp_path, 'root', pki.AUTHORITY)
    office.change(office.stack, {'tls': 'required', **authority.issue('london').attributes()})
    drop.configure(provider={**drop.settings['provider'], 'trust-anchors': str(authority.path)})
    wire.cuts = lambda data: True
    code, said = status(drop)
    assert code == 0 and 'during the TLS handshake' in said
    wire.cut_at(None)
    code, said = status(drop)
    assert code == 2 and 'is for london' in said


def test_many_files_are_counted_and_the_oldest_is_named(office, drop, calendar):
    for name in 'm|1', 'a', 'z':
        drop.put('werk', name)
        drop.once()
        calendar.advance(MINUTE)
    calendar.advance(4 * HOUR)
    code, said = status(drop)
    assert code == 1 and '3 delivery reports are overdue from werk;' in said and 'werk/status/m_1.' in said
    for message in office.transferred():
        office.peer.report(message, UNKNOWN_ADDRESS)
        drop.once()
    assert status(drop)[1].endswith('there are files in werk/failed; 3 files, the oldest is m?1\n')


@pytest.mark.parametrize('folder', ['werk-ag', 'werk'], ids=['renamed', 'removed'])
def test_a_bounce_for_a_former_partner_is_a_warning(office, drop, calendar, folder):
    drop.put('werk', 'order')
    drop.once()
    drop.configure(partners={'werk-ag': drop.settings['partners']['werk']})
    if folder == 'werk':
        shutil.rmtree(drop.folders / 'werk')
    else:
        (drop.folders / 'werk').rename(drop.folders / folder)
        calendar.advance(5 * HOUR)
        assert '1 delivery report is overdue from werk-ag' in status(drop)[1]
    office.peer.report(*office.transferred(), UNKNOWN_ADDRESS)
    code, said = status(drop)
    assert code == 1 and f'{folder}/failed' in said and drop.states(folder) == ['not-delivered']
    (drop.folders / folder / 'failed/order').unlink()
    assert status(drop)[0] == 0


def test_a_changed_configuration_needs_a_restart(office, drop):
    def says(words):
        return words in drop.run('status')[1]

    with drop:
        wait_for(lambda: says('OK'), 'the first round')
        original = drop.config.read_text()
        drop.settings['partners']['lager'] = {'addresses': [office.user('cy')]}
        drop.configure()
        wait_for(lambda: says('WARNING') and says('restart x400drop'), 'the warning')
        drop.config.write_text('# only a comment\n' + original)
        wait_for(lambda: says('OK'), 'the same settings again')
