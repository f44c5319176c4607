# SPDX-License-Identifier: Apache-2.0
"""The states of an x400aftn that was killed during an outage of its circuit, which has no ACK, together with
the stores of its MTA. Each state has an open case that lists messages in doubt, and is named after that case:

    silence       The centre's channel check is missing.
    not-received  The last number that the centre has received is overdue.
    looped-line   The line has returned a message.
    in-doubt      A connection on probation has failed after it carried an operator's message. A distress
                  message has been sent on the next connection, and is therefore still in the MTA."""
import contextlib

from harness.aftn import CHECK, Message
from harness.amhs import outward
from harness.mta import wait_for
from aftn.test_aftn_last_received import MINUTE, listed, say
from aftn.test_aftn_looped_line import Loop
from aftn.test_half_working_circuits import DEFERRED, Site
from upgrade import aftn, clock, probation

NODE = {'check-interval': 1200}
RECEIVED = outward('RECEIVED', filed='021000')
LOST = [outward('LOST 1', filed='021001'), outward('LOST 2', filed='021002')]
COMPLAINT = Message('CH LR IBA0001', to=())
WRITTEN, DISTRESS = 'WRITTEN ON PROBATION', outward('MAYDAY', 'SS', filed='021003')


def is_blocked(x):
    return x.mta.ctl('gateway', 'show', 'G1')['state'] == 'blocked'


def wait_confirmed(x):
    """Otherwise the gateway would repeat the messages by itself at its next start."""
    wait_for(lambda: not any(entry['open'] for entry in x.entries()), 'TCP has acknowledged all messages')


@contextlib.contextmanager
def started(world):
    with aftn.TwoCircuits(world, clock.now_ms(), 'plain') as x:
        x.gateway.configure(NODE)
        x.mta.start()
        x.gateway.start()
        x.wait_connected()
        yield x


def lose_messages(x):
    """One message arrives, and then the line discards everything. Returns the list of what it discards."""
    x.file(RECEIVED)
    assert x.centre.take() == [RECEIVED]
    say(x, CHECK)
    discarded = []
    x.centre.keep = discarded.append
    for message in LOST:
        x.file(message)
    wait_for(lambda: len(discarded) == len(LOST), 'the messages are lost')
    x.mta.wait_idle()
    wait_confirmed(x)  # A message that is still unconfirmed cannot be overdue.
    return discarded


def kill_and_record(x, out, kind, **facts):
    facts['listed'] = listed(x, kind)
    wait_for(lambda: is_blocked(x), 'the gateway reports the outage')
    x.gateway.kill()
    aftn.record_one_gateway(x, out, kind, facts)


def record_silence(world, out):
    with started(world) as x:
        discarded = lose_messages(x)
        x.calendar.advance(23 * MINUTE)
        wait_for(lambda: 'MIS CH' in str(discarded), 'the gateway complains')
        wait_confirmed(x)
        kill_and_record(x, out, 'silence')


def record_not_received(world, out):
    with started(world) as x:
        lose_messages(x)
        x.calendar.advance(5 * MINUTE)
        say(x, COMPLAINT)
        wait_confirmed(x)
        kill_and_record(x, out, 'not-received')


def record_looped_line(world, out):
    with started(world) as x:
        x.file(RECEIVED)
        assert x.centre.take() == [RECEIVED]
        say(x, CHECK)
        x.calendar.advance(MINUTE)
        Loop(x)
        x.file(LOST[0])
        x.case('looped-line')
        x.mta.wait_idle()
        wait_confirmed(x)
        kill_and_record(x, out, 'looped-line')


def record_in_doubt(world, out):
    with started(world) as x:
        probation.begin_probation(x)
        x.order({'action': 'write', 'draft': {'text': WRITTEN}})
        assert x.centre.texts() == [WRITTEN]
        wait_confirmed(x)
        Site(x).drop_connection()
        x.case('in-doubt')
        distress = x.file(DISTRESS, report=True)
        assert x.centre.take() == [DISTRESS]
        x.gateway.wait_event(DEFERRED)
        kill_and_record(x, out, 'in-doubt', distress=distress.identifier.hex())


@contextlib.contextmanager
def opened(world, release, kind):
    """Yields TwoCircuits over the recording, and the facts. x400d runs, and the gateways do not."""
    with aftn.one_gateway_opened(world, release, kind, 'plain') as (x, was):
        x.gateway.configure(NODE)
        yield x, was
