# SPDX-License-Identifier: Apache-2.0
"""The store of an x400d whose clock has been a year ahead for a day. It has a queued message from before the
jump, which expires only when the jump has been in doubt for a week. Two more messages follow it, and the
clock was set back a little between them, so the last is stored with a sort key."""
from harness.mta import wait_for
from upgrade import clock, monitoring, recording, store
from upgrade.monitoring import ANN, CARL, DAY, MINUTE

JUMPED, RESUMED = 20640, 20641  # event numbers


def record(world, out):
    mta, calendar = monitoring.new_mta(world, clock.now_ms())
    mta.ctl('set', 'to paris', 'schedule=never')
    queued = mta.send(ANN, [CARL])
    calendar.jump(365 * DAY)
    mta.wait_event(JUMPED)
    calendar.elapse(DAY)
    mta.wait_event(RESUMED)
    wait_for(lambda: store.open_alerts(mta, 'clock-jump'), 'the alert')
    later = [mta.send(ANN, [CARL])]
    calendar.jump(-2 * MINUTE)
    later.append(mta.send(ANN, [CARL]))
    assert len(mta.queue()) == 3 and not mta.reports('ann')
    mta.stop()
    recording.pack(mta.store, out / 'wrong-clock.tar.xz')
    recording.write(out / 'wrong-clock.json',
                    {'queued': queued, 'later': later, 'made-ms': int(calendar.now() * 1000)})


def opened(world, release):
    """Returns today's MTA over the recorded store, its calendar, which is still wrong, and the facts."""
    was = recording.read(release / 'wrong-clock.json')
    recording.unpack(release / 'wrong-clock.tar.xz', world.directory)
    return *monitoring.new_mta(world, was['made-ms'], store=world.directory / 'wrong-clock'), was
