# SPDX-License-Identifier: Apache-2.0
"""A store with the marks by which x400d ends loops through a neighbour that submits mail anew. The list
"ring" has one member, in Rome. Each content has gone to that list:

    renamed    Carl sent it from Paris. A list in Rome has returned it under its own name.
    bulletin   Carl keeps sending it from Paris.
    ended      Like the first, but x400d holds the last copy, and has raised the alert.

The loop that is still running has one round left before x400d ends it."""
import contextlib
import uuid

from harness import apdu
from harness.ber import integer, tlv
from harness.mta import wait_for
from harness.p1client import P1Client
from harness.site import site
from upgrade import clock, recording, store

LONDON, PARIS, ROME = store.places()
RING, CARL = LONDON.user('ring'), PARIS.user('carl')
RETURNS = 4  # x400d forwards this many returns of a content.
# For each content, the neighbour from which it keeps arriving, and its originator there.
ROUNDS = {'renamed': (ROME, ROME.user('list')), 'bulletin': (PARIS, CARL), 'ended': (ROME, ROME.user('list'))}


def is_forwarded(mta, name, neighbour, originator):
    """Submits the content anew at the neighbour. Rome is unreachable, so a forwarded copy stays queued."""
    local_id, content = uuid.uuid4().hex, apdu.ipm(CARL, [RING], name, b'x')
    submitter = neighbour.user('mta')
    envelope = tlv(0x31, apdu.mts_id(submitter, local_id), apdu.orname(originator), integer(apdu.P22, 0x46),
                   apdu.trace(submitter, clock.now()), apdu.recipients([RING], False))
    with P1Client(LONDON.address, mta.listening_port(), source=neighbour.address) as client:
        client.bind(neighbour.name, neighbour.password)
        client.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, content)))
        client.release()
    return any(local_id in item['mts-id'] and item['state'] != 'held' for item in mta.queue())


def go_round(mta, name, count):
    """Returns for each round whether x400d has forwarded the content."""
    return [is_forwarded(mta, name, *ROUNDS[name]) for _ in range(count)]


def record(world, out):
    mta = world.mta(LONDON, site(LONDON, [PARIS, ROME], stack={'port': 0})).start()
    mta.ctl('add', 'list', 'ring', '--address', RING, '--member', ROME.user('list'))
    for name in 'renamed', 'bulletin', 'bulletin', 'ended':
        assert is_forwarded(mta, name, PARIS, CARL)
    for name in 'renamed', 'ended':
        assert all(go_round(mta, name, RETURNS - 1))
    assert go_round(mta, 'ended', 2) == [True, False]
    [alert] = wait_for(lambda: store.open_alerts(mta, 'mail-loop'), 'the alert')
    mta.stop()
    recording.pack(mta.store, out / 'loops.tar.xz')
    recording.write(out / 'loops.json', {'alert': alert['id'], 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release):
    """Yields today's MTA over the recorded store, and the facts. An hour has passed, so the limits on the
    pace of a loop no longer apply."""
    was = recording.read(release / 'loops.json')
    recording.unpack(release / 'loops.tar.xz', world.directory)
    with clock.set_to(was['made-ms'] + store.DAY_MS // 24):
        yield world.mta(LONDON, site(LONDON), store=world.directory / 'loops').start(), was
