# SPDX-License-Identifier: Apache-2.0
"""The state of an x400aftn that was restored from a backup, together with the store of its MTA. Its circuit
has ACK. The state "closed" is from before "x400ctl aftn open", and "state" from after that command.

The backup has the first two flight plans. The lost gateway has also relayed the third, so only x400d knows
its number."""
import shutil

from aftn.test_aftn_reopen import relay, take_over
from upgrade import aftn, clock

LAST_RELAYED = 3


def record(world, out):
    with aftn.TwoCircuits(world, clock.now_ms()) as x:
        x.mta.start()
        x.gateway.start()
        backup = x.directory / 'G1.backup'
        relay(x, *range(1, LAST_RELAYED))
        assert x.gateway.run('--backup', backup) == (0, '')
        relay(x, LAST_RELAYED)
        take_over(x, backup)
        x.gateway.stop()
        shutil.copytree(x.gateway.state, x.directory / 'reopened/closed')
        x.gateway.start()
        x.cases()
        x.mta.ctl('aftn', 'open', '--gateway', 'G1')
        x.gateway.stop()
        aftn.record_one_gateway(x, out, 'reopened', {})
