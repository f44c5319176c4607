# SPDX-License-Identifier: Apache-2.0
"""The database is run by Patroni, as many sites do it."""
import time

import pytest

from harness.lab import GONE, Active
from harness.patroni import Patroni

COMMITS_LOST = 20601


@pytest.mark.needs('patroni')
def test_switchover_and_a_killed_primary_lose_nothing(template, build, form):
    def resumes(what, since):
        traffic.flows()
        times = [since] + [when for when in traffic.acknowledged if when > since]
        form.figure(f'longest pause at {what}, s', max(b - a for a, b in zip(times, times[1:])))

    lab = build(Active)
    lab.form.distance_ms = 0  # whatever X400D_FAR says: this test is slow enough
    patroni = lab.enter_context(Patroni(lab.network, template, lab.directory, 'sink'))
    traffic = lab.with_database(patroni.open()).open().traffic()

    began = time.time()
    patroni.switch_over()
    resumes('a switchover', began)

    primary, began = patroni.wait_synchronous().wait_leader(), time.time()
    patroni.kill(primary)
    assert patroni.wait_leader() != primary
    resumes('the death of the primary', began)

    patroni.start(primary)  # it comes back as the standby, and must hide nothing
    patroni.wait_synchronous()
    traffic.flows()
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers', len(lab.events(GONE)), 0)
    assert not lab.events(COMMITS_LOST)
