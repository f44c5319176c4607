# SPDX-License-Identifier: Apache-2.0
"""The state of an x400aftn that was killed while its circuit, which has no ACK, was on probation, together
with the store of its MTA.

Two messages are in flight, and neither is reported yet. The gateway has taken over the first, so its state
has the only copy. The second is a distress message, which the MTA keeps and offers again."""
import socket

from harness import journal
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
        identifiers = []
        for message in IN_FLIGHT:
            identifiers.append(x.file(message, report=True).identifier.hex())
            assert x.centre.take() == [message]
        wait_for(lambda: journal.rows(x.gateway, 'queue') == len(IN_FLIGHT), 'both are in flight')
        x.gateway.kill()
        assert len(x.mta.queue()) == 1 and not x.tester.received
        aftn.record_one_gateway(x, out, 'probation', {'identifiers': identifiers})
