# SPDX-License-Identifier: Apache-2.0
"""What a store keeps about the encoding of extensions that its neighbours read. All three behave like PP:

Oslo has shown its encoding. In the recordings up to 0.8.0, Madrid has confirmed a message and discarded it.
That of 0.3.0 also has a guess for Lisbon, and a copy of Madrid's message (the facts under "peers")."""
import contextlib

from harness.api import Api
from harness.mta import wait_for
from harness.p1client import NORMAL, X410
from harness.pp import Pp
from harness.site import Place, connector
from upgrade import clock
from upgrade.recording import NOWHERE

PEERS = {'oslo': ('127.4.0.5', 'NO', NORMAL), 'lisbon': ('127.4.0.6', 'PT', NORMAL),
         'madrid': ('127.4.0.7', 'ES', X410)}


def place(name, port=0):
    address, country, _ = PEERS[name]
    return Place(name, address, port, country)


@contextlib.contextmanager
def running(mta, name):
    peer = Pp(place(name), Place(mta.place.name, mta.place.address, mta.listening_port()), PEERS[name][2])
    with contextlib.closing(peer.server):
        mta.ctl('set', f'to {name}', f'remote-port={peer.place.port}')
        yield peer
        mta.ctl('connector', 'close', f'to {name}')
        mta.ctl('set', f'to {name}', f'remote-port={NOWHERE}')


def wait_sent(mta, name):
    wait_for(lambda: not any(str(item.get('connector')).endswith(name) for item in mta.queue()),
             f'all has left for {name}')


def send_with_extension(mta, name):
    """The message passes a list, whose history is an extension."""
    mts_id = mta.send(mta.place.user('ann'), [mta.place.user(f'in-{name}')], f'for {name}')
    wait_sent(mta, name)
    return mts_id


def speak(mta, peer, *more):
    peer.send([mta.place.user('ann')], *more, when=clock.now())


def learned(mta):
    return {name: mta.ctl('connector', 'show', f'to {name}')['learned'] for name in PEERS}


def kept_item(mta, was):
    """The item that an upgrade makes of the copy for Madrid."""
    [item] = wait_for(lambda: [item for item in mta.queue() if item['mts-id'] == was['peers']['kept']],
                      'the kept copy is in the queue')
    return item


def fill(mta):
    here = mta.place
    for name, (*_, mode) in PEERS.items():
        there = place(name, NOWHERE)
        Api(mta).call('PUT', f'/v1/objects{here.connector(there)}', connector(here, there, conformance=mode))
        mta.ctl('add', 'list', f'in-{name}', '--address', here.user(f'in-{name}'),
                '--member', there.user('otto'))
    with running(mta, 'oslo') as oslo:
        speak(mta, oslo, oslo.internal_trace())
    wait_for(lambda: not mta.ctl('associations'), 'the associations have ended')
    return learned(mta)
