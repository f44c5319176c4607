# SPDX-License-Identifier: Apache-2.0
"""Brings queued messages into doubt, as only a crash in their transfer does."""
import contextlib
import threading
import types

from harness.mta import wait_for
from harness.p1server import P1Server


def crash_in_transfers(mta, connector, peer, count, schedule):
    """A stand-in for the peer (a Place) takes so many messages, and confirms none. The MTA is killed,
    and starts again with this schedule."""
    taken, killed = [], threading.Event()

    def take(octets):
        taken.append(octets)
        killed.wait()

    stand_in = types.SimpleNamespace(name=peer.name, password=peer.password, address=peer.address, port=0)
    with contextlib.closing(P1Server(stand_in, take)) as server:
        port = server.listener.getsockname()[1]
        mta.ctl('set', connector, f'remote-port={port}', 'schedule=always', 'threshold=1')
        wait_for(lambda: len(taken) == count, f'the stand-in has {count} messages')
        mta.ctl('set', connector, f'remote-port={peer.port}', f'schedule={schedule}', 'threshold=50')
        mta.kill()
        killed.set()
    mta.start()
