# SPDX-License-Identifier: Apache-2.0
"""The probation of an AFTN circuit continues after an upgrade, and its messages are not lost.
tests/upgrade/probation.py describes the state."""
import contextlib
import copy
import itertools
import sqlite3

import pytest

from harness.drop import FAULTY
from harness.mta import wait_for
from harness.received import DELIVERED
from upgrade import aftn, clock, probation, recording

PROBATION = 30  # seconds
DEFERRED = 20522

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


def in_flight(gateway):
    """Counts the messages in flight. The write-ahead log stays as it is."""
    with contextlib.closing(sqlite3.connect(f'file:{gateway.state}/state.db?mode=ro', uri=True)) as db:
        return db.execute('SELECT count(*) FROM queue WHERE destination = 3').fetchone()[0]


def kill_until_migrated(gateway):
    """The migration leaves one of the two messages in flight to the MTA."""
    doomed, libraries = copy.copy(gateway), f'{clock.preloading()["LD_PRELOAD"]}:{FAULTY}'
    for kills in itertools.count():
        if in_flight(gateway) != 2:
            assert in_flight(gateway) == 1 and kills > 1
            return
        doomed.prefix = [*gateway.prefix, 'env', f'LD_PRELOAD={libraries}',
                         f'KILL_AFTER_BYTES={kills * 1024}']
        assert doomed.run()[0] == -9


@pytest.mark.parametrize('release, is_killed', [
    *(pytest.param(path, False, id=path.name) for path in recording.releases('probation.json')),
    pytest.param(recording.HERE / '0.6.0', True, id='killed')])
def test_the_probation_continues_and_its_messages_are_repeated_and_reported_once(world, release, is_killed):
    with aftn.one_gateway_opened(world, release, 'probation', 'plain') as (x, was):
        x.centre.close()
        if is_killed:
            kill_until_migrated(x.gateway)
        x.gateway.start()
        wait_for(lambda: probation.is_on_probation(x), 'the gateway reports its probation')
        assert not x.tester.received

        x.centre.open()
        taken_over, distress = probation.IN_FLIGHT
        assert x.centre.take() == [distress]
        x.gateway.wait_event(DEFERRED)
        assert not x.tester.received
        x.calendar.elapse(PROBATION)
        assert x.centre.take() == [taken_over]
        assert {report.subject.hex(): list(report.outcomes.values()) for report in x.tester.wait(2)} == \
            dict.fromkeys(was['identifiers'], [DELIVERED])
        wait_for(lambda: not probation.is_on_probation(x), 'the probation ends')
        x.nothing_more()
