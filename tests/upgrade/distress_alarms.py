# SPDX-License-Identifier: Apache-2.0
"""The state of an x400aftn with two distress alarms that it could not report through the API of x400d,
together with the store of its MTA.

The gateway has announced the first alarm with a notice to the control position. It could not reach the MTA
at all when the second distress message arrived, so that message and its notice are still to be sent."""
from harness import journal
from harness.aftn import Message
from harness.mta import wait_for
from upgrade import aftn, clock, recording

ANNOUNCED, UNREPORTED = Message('MAYDAY 1', 'SS', filed='021001'), Message('MAYDAY 2', 'SS', filed='021002')


def disconnect_from_the_api(x):
    x.gateway.configure({'control': str(x.directory / 'no socket')})


def wait_notices(x, count):
    """The mailbox also gets a copy of each case, which is not an alarm notice."""
    def notices():
        found = [entry for entry in x.mta.messages('control') if ';alarm.' in entry['mts-id']]
        return len(found) >= count and found
    return wait_for(notices, f'{count} alarm notices')


def wait_rows(x, condition, count):
    table = f"kept WHERE kind = 'distress-alarms' AND {condition}"
    wait_for(lambda: journal.rows(x.gateway, table) == count, f'{count} rows in {table}')


def record(world, out):
    with aftn.TwoCircuits(world, clock.now_ms()) as x:
        x.mta.start()
        x.gateway.start()
        x.cases()  # The gateway now has its settings.
        disconnect_from_the_api(x)
        x.gateway.restart()
        x.centre.send(ANNOUNCED)
        x.tester.wait()
        [notice] = wait_notices(x, 1)
        wait_rows(x, 'length(value) > 0', 1)
        x.mta.wait_idle()

        x.gateway.configure({'mta': f'{x.here.address}:{recording.NOWHERE}'})
        x.gateway.restart()
        x.centre.send(UNREPORTED)
        x.centre.wait_taken()
        wait_rows(x, 'TRUE', 2)
        x.gateway.stop()
        aftn.record_one_gateway(x, out, 'distress-alarms', {'notice': notice['mts-id']})
