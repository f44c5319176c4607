# SPDX-License-Identifier: Apache-2.0
"""A store with mail that stays queued for a different reason at each connector, and the folders of x400drop.

    Paris   is never connected. One message was queued before a restore, one was rerouted from Rome while it
            was in doubt, and one has never left.
    Berne   is unreachable, and files from a drop folder wait for it in their order.
    Madrid  behaves like PP. A message with an extension waits until Madrid answers the test message.
    Rome    has two pauses and a maintenance window, each from another operator.

Berne has also sent a message in Ann's name, which is quarantined."""
import contextlib
import shutil

from harness import apdu
from harness.api import Api
from harness.console import trust
from harness.doubt import crash_in_transfers
from harness.drop import Drop, order
from harness.mta import wait_for
from harness.p1client import X410
from harness.site import site
from messages.test_doubt import restore
from upgrade import clock, instances, peers, recording
from upgrade.drop import put
from upgrade.monitoring import ANN, BERNE, CARL, DAY, GINA, LONDON, PARIS, ROME, connect

MADRID = peers.place('madrid', recording.NOWHERE)
HOUR = 3600
FILES = 3
# The start and end of each operator's pause, in seconds after the recording.
PAUSES = {'vera': {'from-ms': 5 * DAY, 'until-ms': 6 * DAY}, 'ada': {'until-ms': DAY},
          'otto': {'until-ms': HOUR}}


def queued(mta, mts_id):
    [item] = [item for item in mta.queue() if item['mts-id'] == mts_id]
    return item


def queue_for_paris(mta):
    """Returns the MTS identifiers."""
    sent = {'restored': mta.send(ANN, [CARL], 'restored')}
    restore(mta, mta.directory / 'backup.tar')
    sent['rerouted'] = mta.send(ANN, [GINA], 'rerouted')
    crash_in_transfers(mta, 'to rome', ROME, 1, 'never')
    mta.ctl('set', 'to paris', f'address-spaces+={{space: "{ROME.space}", cost: 90}}')
    mta.ctl('--yes', 'queue', 'reroute', queued(mta, sent['rerouted'])['item'], '--to', 'to paris',
            '--in-doubt')
    return {**sent, 'plain': mta.send(ANN, [CARL], 'plain')}


def new_drop(mta):
    return Drop(mta, 'edi', {'berne': BERNE.user('buyer')})


def queue_files(mta):
    drop = new_drop(mta)
    for number in range(FILES):
        put(drop, 'berne', f'{number}.edi', order(number))
    assert drop.once().states('berne') == ['pending'] * FILES
    return drop


def send_with_extension(mta):
    """Returns the MTS identifier when the message waits for Madrid's encoding."""
    mts_id = mta.send(ANN, [LONDON.user('in-madrid')])
    wait_for(lambda: 'encoding of extensions' in str(queued(mta, mts_id)), 'the message waits')
    return mts_id


def await_an_encoding(mta):
    """Returns the APDU of the test message."""
    mta.ctl('add', 'list', 'in-madrid', '--address', LONDON.user('in-madrid'),
            '--member', MADRID.user('otto'))
    with peers.running(mta, 'madrid') as madrid:
        mts_id = send_with_extension(mta)
        [test] = wait_for(lambda: madrid.received, 'the test message')
        wait_for(lambda: [item['mts-id'] for item in mta.ctl('queue', 'list', '--connector', 'to madrid')
                          ['items']] == [mts_id], 'Madrid has confirmed the test message')
    return test.hex()


def pause_rome(mta):
    for user, times in PAUSES.items():
        Api(mta, f'name={user}; role=operator').post(
            f'/v1/connectors{LONDON.connector(ROME)}/pause',
            {name: clock.now_ms() + seconds * 1000 for name, seconds in times.items()})


def quarantined(mta):
    return mta.ctl('queue', 'list', '--filter', 'kind:quarantine')['items']


def spoof_ann(mta):
    bob = LONDON.user('bob')
    content = apdu.ipm(ANN, [bob], 'spoofed', b'x')
    connect(mta, BERNE, BERNE.password, apdu.message(ANN, [bob], 'spoofed', content, when=clock.now()))
    assert len(quarantined(mta)) == 1


def record(world, out):
    never = {'schedule': 'never'}
    neighbours = [(PARIS, never), (ROME, never), BERNE, (MADRID, {'conformance': X410})]
    mta = trust(world.mta(LONDON, site(LONDON, neighbours, ('ann', 'bob', 'edi'), stack={'port': 0}))).start()
    facts = {'for-paris': queue_for_paris(mta), 'encoding-test': await_an_encoding(mta)}
    drop = queue_files(mta)
    pause_rome(mta)
    spoof_ann(mta)
    mta.stop()
    kept = world.directory / 'queues'
    shutil.copytree(mta.store, kept / 'store')
    shutil.copytree(drop.folders, kept / 'folders')
    recording.pack(kept, out / 'queues.tar.xz')
    recording.write(out / 'queues.json', {**facts, 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def opened(world, release, downtime=0):
    """Yields the running MTA, a Drop over the recorded folders, and the facts. The MTA starts `downtime`
    seconds after the recording."""
    was, kept = recording.read(release / 'queues.json'), world.directory / 'queues'
    recording.unpack(release / 'queues.tar.xz', world.directory)
    instances.keep(kept / 'store', world.directory, lambda _: kept / 'folders')
    with clock.set_to(was['made-ms'] + downtime * 1000):
        mta = trust(world.mta(LONDON, site(LONDON), store=kept / 'store')).start()
        drop = new_drop(mta)
        (kept / 'folders').rename(drop.folders)
        yield mta, drop, was
