# SPDX-License-Identifier: Apache-2.0
"""The state of x400aftn after a circuit without ACK has failed, together with the store of its MTA.

The gateway has taken some messages from the MTA that the centre never got, so its state has the only copy.
The state is recorded in two forms: killed just after the failure, and stopped after it has opened a case for
each of these messages."""
import contextlib
import shutil

from harness import journal
from harness.mta import wait_for
from harness.packet_loss import private_loopback
from aftn.test_aftn_dead_circuit import Traffic
from upgrade import aftn, clock, recording

FORMS = ('killed', 'stopped')


def record(world, out):
    kept = world.directory / 'unconfirmed'
    with private_loopback(), aftn.TwoCircuits(world, clock.now_ms(), 'plain') as x:
        x.mta.start()
        x.gateway.start()
        x.wait_connected()
        # The centre's acknowledgements still pass, so the gateway knows exactly which messages have arrived.
        traffic = Traffic(x, 'to-server')
        traffic.cut_with_messages_in_flight()
        traffic.expect_reports(len(traffic.arrived()))
        x.gateway.kill()
        shutil.copytree(x.gateway.state, kept / 'killed')
        pending = traffic.sent[len(traffic.arrived()):]
        in_flight = len(pending) - len(x.mta.queue())
        assert in_flight > 0
        aftn.park(x)
        x.mta.stop()
        shutil.copytree(x.mta.store, kept / 'store')

        x.gateway.start()
        wait_for(lambda: journal.rows(x.gateway, 'cases') >= in_flight, 'the cases are open')
        x.gateway.stop()
        shutil.copytree(x.gateway.state, kept / 'stopped')
        recording.pack(kept, out / 'unconfirmed.tar.xz')
        recording.write(out / 'unconfirmed.json', {
            'pending': {text: traffic.identifiers[text].hex() for text in pending}, 'in-flight': in_flight,
            'next': [x.centre.next_number, x.centre.expected], 'made-ms': int(x.calendar.now() * 1000)})


@contextlib.contextmanager
def opened(world, release, form):
    """Yields TwoCircuits over the recording, and the facts. x400d runs, and the gateways do not."""
    with aftn.one_gateway_opened(world, release, 'unconfirmed', 'plain', form) as (x, was):
        x.centre.recovers = True
        yield x, was
