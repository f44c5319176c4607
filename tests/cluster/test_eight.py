# SPDX-License-Identifier: Apache-2.0
"""The largest cluster, and all smaller ones."""
import signal
import time

import pytest

from harness.lab import GONE, Active


class Eight(Active):
    names = [f'ex{n}' for n in range(1, 9)]
    addresses = [f'192.0.2.1{n}' for n in range(1, 9)]


@pytest.mark.needs('full form')
def test_eight_nodes_die_until_one_is_left(template, build, form):
    lab = build(Eight).with_store(template)
    lab.add_standby()
    traffic = lab.open().traffic()
    while len(lab.up) > 1:
        node, killed = lab.home('peer1'), time.time()
        lab.end(node, signal.SIGKILL)
        lab.hand_over(node, lab.up[0])
        form.figure('until its queue moves again, s', traffic.silence('peer1', killed), 3)
        traffic.flows()
    form.figure('messages a second', traffic.rate())
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 7)
