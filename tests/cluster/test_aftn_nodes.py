# SPDX-License-Identifier: Apache-2.0
"""x400aftn beside three active nodes. It calls a virtual address, and any node may call it."""
import math
import signal

from harness import circuit_kills
from harness.amhs import Land
from harness.circuit import Circuit
from harness.lab import HOSTS, PORT


def test_nothing_is_lost_or_doubled_when_the_node_at_work_is_killed(cold, form):
    lab, called = cold, cold.addresses[0]
    here = Land('iutland', called, PORT)
    with lab.network.inside('caller'), Circuit(lab.directory, here, address=HOSTS['caller']) as x:
        for node, address in zip(lab.nodes, lab.addresses):
            node.place = here
            node.write_site(x.site(stack={'local-addresses': lab.addresses, 'freebind': True}))
            lab.move(address, node)
        lab.start(*lab.nodes)
        x.mta = lab.nodes[0]
        x.centre, x.gateway = x.attach(x.gate, 'ack', x.tap())
        x.gateway.start()
        x.nothing_more()

        def revive():
            lab.hand_over(victim, lab.up[0])
            lab.start(victim)

        every = circuit_kills.steps('ack')
        steps = form.pick([step for step in every if step.name == 'acknowledgement'], every)
        for step in steps:
            lab.wait_ready()
            victim = lab.holders[called] if step.is_inward or step.place == 'to_mta' else lab.home('G1')
            mail = circuit_kills.Round(x, form.pick(2, math.ceil(1000 / len(steps))))
            assert mail.run(step, lambda: lab.end(victim, signal.SIGKILL), revive) == 0, step
        x.nothing_more()
