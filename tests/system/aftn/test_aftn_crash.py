# SPDX-License-Identifier: Apache-2.0
"""x400aftn or x400d is killed at each step at which one of them becomes responsible for a message."""
import math

import pytest

from aftn.test_aftn_dead_circuit import IN_FLIGHT_MAX
from harness import circuit_kills
from harness.mta import wait_for

pytestmark = [pytest.mark.unrecorded('transfers are cut off'), pytest.mark.needs('minutes')]


@pytest.mark.parametrize('who, kind', [('gateway', 'ack'), ('gateway', 'plain'), ('gateway', 'files'),
                                       ('mta', 'ack')])
def test_nothing_is_lost_and_only_what_was_being_written_comes_twice(circuit, form, who, kind):
    x = circuit(kind, tapped=True)
    victim, steps, twice = getattr(x, who), circuit_kills.steps(kind), 0
    for step in steps:
        count = form.pick(2, math.ceil(1000 / len(steps)))
        doubles = circuit_kills.Round(x, count).run(step, victim.kill, victim.start)
        was_writing = who == 'gateway' and step.place == 'centre' and not step.is_inward
        if was_writing and kind == 'plain':
            # The messages in flight, and the one after them, for which the MTA is still responsible.
            assert doubles <= IN_FLIGHT_MAX + 1, step
        else:
            assert doubles == 0, step
        twice += doubles
        if kind == 'plain':  # The next kill would repeat a message that TCP has not yet confirmed.
            wait_for(lambda: not any(entry['open'] for entry in x.journal('')), 'no message is in flight')
    x.nothing_more()
    form.figure(f'messages that the centre got twice after {len(steps)} kills', twice)
