# SPDX-License-Identifier: Apache-2.0
"""The store of an x400d that was killed after Rome had received a message, but before Rome confirmed it.

Rome also serves a part of our domain, so the copy lacks the internal trace only because Rome's encoding of
extensions was neither known nor configured. The queued item must record that reason."""
import contextlib

from harness.mta import wait_for
from harness.p1server import P1Server
from harness.site import Place, site
from upgrade import clock, recording, store

LONDON, _, ROME = store.places()


@contextlib.contextmanager
def rome(mta, take):
    """Makes Rome reachable. `take` gets each APDU before Rome confirms it."""
    place = Place(ROME.name, ROME.address, country=ROME.country)
    with contextlib.closing(P1Server(place, take)):
        mta.ctl('set', 'to rome', f'remote-port={place.port}')
        yield


def record(world, out):
    to_rome = {'resume-transfers': False, 'address-spaces': [ROME.space, f'O=Branch; {LONDON.space}']}
    mta, taken = world.mta(LONDON, site(LONDON, [(ROME, to_rome)], stack={'port': 0})).start(), []

    def kill_before_confirming(octets):
        mta.ctl('set', 'to rome', f'remote-port={recording.NOWHERE}')
        mta.kill()
        taken.append(octets)
        raise ConnectionError

    with rome(mta, kill_before_confirming):
        mta.ctl('connector', 'pause', 'to rome')  # x400ctl must have its answer before x400d is killed.
        mta.send(LONDON.user('ann'), [ROME.user('gina')], 'in doubt')
        mta.run('connector', 'resume', 'to rome')
        wait_for(lambda: taken, 'Rome has the message')
    recording.pack(mta.store, out / 'killed.tar.xz')
    recording.write(out / 'killed.json', {'octets': taken[0].hex(), 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """Yields today's MTA over the recorded store, and the facts."""
    was = recording.read(release / 'killed.json')
    recording.unpack(release / 'killed.tar.xz', world.directory)
    with clock.set_to(was['made-ms']):
        yield world.mta(LONDON, site(LONDON), store=world.directory / 'killed').start(), was
