# SPDX-License-Identifier: Apache-2.0
"""The state of an x400aftn that was killed while its circuit, which has no ACK, was on probation, together
with the store of its MTA.

There is an ordinary message and a distress message, and neither is reported yet. The MTA has both. In the
recording of 0.6.0 both are in flight instead, and the gateway's state has the only copy of the first."""
import socket

from harness.amhs import outward
from harness.circuit import CHANNEL_UP
from harness.mta import wait_for
from upgrade import aftn, clock

IN_FLIGHT = outward('TAKEN OVER', filed='021001'), outward('MAYDAY', 'SS', filed='021002')


def is_on_probation(x):
    return x.mta.ctl('gateway', 'show', 'G1').get('other-side', {}).get('probation', False)


def begin_probation(x):
    for connection in 1, 2:
        x.gateway.wait_event(CHANNEL_UP, connection)
        wait_for(lambda: x.centre.connection, 'the centre is connected').shutdown(socket.SHUT_RDWR)
    x.gateway.wait_event(CHANNEL_UP, 3)
    wait_for(lambda: is_on_probation(x), 'the probation begins')


def record(world, out):
    with aftn.TwoCircuits(world, clock.now_ms(), 'plain') as x:
        x.mta.start()
        x.gateway.start()
        begin_probation(x)
        x.gateway.kill()
        identifiers = [x.file(message, report=True).identifier.hex() for message in IN_FLIGHT]
        wait_for(lambda: len(x.mta.queue()) == len(IN_FLIGHT), 'both are queued')
        aftn.record_one_gateway(x, out, 'probation', {'identifiers': identifiers})
