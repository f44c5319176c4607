# SPDX-License-Identifier: Apache-2.0
"""x400swim passes no message that its disk has no room to log."""
import contextlib
import os

import pytest

from harness.amhs import outward
from harness.disk import MIB, Disk
from harness.mta import wait_for
from harness.swim import DEFERRED, FIRST, inward

pytestmark = [pytest.mark.needs('namespaces'), pytest.mark.unrecorded('transfers are deferred')]

DEFERRED_TO_MTA, BUSY = 20522, 20506


@pytest.fixture
def disk(tmp_path):
    with contextlib.closing(Disk(tmp_path / 'small' / 'disk', 'tmpfs', 32 * MIB)) as small:
        yield small


def start(swim, disk, reserve=0):
    node = {'state': str(disk.directory / 'state'), 'minimum-free-disk': reserve}
    return swim(prefix=disk.prefix, node=node)


@pytest.mark.parametrize('reserve', [0, 8])
def test_both_directions_wait_for_free_space(disk, swim, reserve):
    x = start(swim, disk, reserve)
    filling = disk.fill()
    os.truncate(filling, filling.stat().st_size - reserve * MIB)
    x.tester.file(outward('OUT'))
    wait_for(lambda: x.broker.queues[FIRST] or x.gateway.events(BUSY), 'x400d tries to send the message')
    assert not x.broker.queues[FIRST]
    x.publish(inward('IN'))
    x.gateway.wait_event(DEFERRED)
    assert not x.tester.received
    wait_for(lambda: 'too full for the traffic log' in x.health(), 'the alert', every=0.2)
    assert 'link-fault' not in x.mta.ctl('gateway', 'show', 'G1')

    filling.unlink()
    assert x.take()[0].body == 'OUT' and b'IN' in x.tester.wait()[0].content
    assert sorted(entry['direction'] for entry in x.logged(2)) == ['to-amhs', 'to-swim']
    x.nothing_more()


def test_a_full_disk_is_not_blamed_on_a_failing_broker(disk, swim):
    def status_with(problem):
        status = x.mta.ctl('gateway', 'show', 'G1')
        return problem in status.get('other-side', {}).get('problem', '') and status

    x = start(swim, disk)
    x.broker.kill()
    x.tester.file(outward('OUT'))
    assert wait_for(lambda: status_with('the broker'), 'the broker is reported', every=0.2)['link-fault']
    disk.fill()
    assert 'link-fault' not in wait_for(lambda: status_with('too full'), 'the disk is reported', every=0.2)


def test_a_large_message_waits_for_enough_space(disk, swim):
    x, text = start(swim, disk), 'A' * (2 * MIB)
    filling = disk.fill()
    os.truncate(filling, filling.stat().st_size - 4 * MIB)
    x.tester.file(outward(text))
    wait_for(lambda: x.broker.queues[FIRST] or x.gateway.events(DEFERRED_TO_MTA), 'the message is tried')
    assert not x.broker.queues[FIRST]

    filling.unlink()
    assert x.logged()[0]['message-id'] == x.take()[0].id
