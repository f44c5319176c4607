# SPDX-License-Identifier: Apache-2.0
"""A peer that is there, and stops reading in the middle of a message."""
import errno
import pathlib
import select
import socket
import threading

from harness.mta import HANGS, wait_for
from harness.site import Place, site

BUFFER = 4096  # octets that the kernel keeps for a reader who does not come, so few as it allows
SEEN = 100_000
# More than the kernel keeps for a peer that does not read.
LARGE = 1_000_000 + int(pathlib.Path('/proc/sys/net/ipv4/tcp_wmem').read_text().split()[2])


class Reader:
    """Stands in front of an MTA and hands on what comes, on each connection. On the first one it
    stops reading after SEEN octets, and stays."""

    def __init__(self, place, behind, source):
        self.behind, self.source = behind, source
        self.connections = []
        self.reset = threading.Event()
        self.listener = socket.socket()
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER)
        self.listener.bind((place.address, place.port))
        self.listener.listen()

    def __enter__(self):
        threading.Thread(target=self.accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        while True:
            try:
                caller, _ = self.listener.accept()
            except OSError:
                return
            self.connections.append(caller)
            most = SEEN if len(self.connections) == 1 else None
            threading.Thread(target=self.hand_on, args=(caller, most), daemon=True).start()

    def hand_on(self, caller, most):
        with caller, socket.create_connection((self.behind.address, self.behind.port),
                                              source_address=(self.source, 0)) as mta:
            seen = 0
            while most is None or seen < most:
                for ready in select.select([caller, mta], [], [], HANGS)[0]:
                    octets = ready.recv(BUFFER)
                    if not octets:
                        return
                    (mta if ready is caller else caller).sendall(octets)
                    seen += len(octets) if ready is caller else 0
            self.wait_reset(caller)

    def wait_reset(self, caller):
        """Without reading."""
        poll = select.poll()
        poll.register(caller, 0)  # errors only
        poll.poll(HANGS * 1000)
        if caller.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == errno.ECONNRESET:
            self.reset.set()


def test_peer_that_stops_reading(world, tmp_path):
    """It has answer-timeout for each KiB, though its kernel says all the time that it is there. The
    message goes again, and is there once."""
    london, paris, front = Place('london'), Place('paris', country='FR'), Place('front')
    # Without checkpoints there is none that it would have to confirm first.
    world.mta(paris, site(paris, [london], **{'checkpoint-size': 0})).start()
    through = {'remote-hosts': [front.address], 'remote-port': front.port, 'checkpoint-size': 0}
    mta = world.mta(london, site(london, [(paris, through)], server={'answer-timeout': 2})).start()
    with Reader(front, paris, london.address) as reader:
        body = tmp_path / 'body'
        body.write_bytes(bytes(LARGE))
        mta.send(london.user('ann'), [paris.user('bob')], 'large', 'see below', '--attach', body)
        [event] = mta.wait_event(20045)
        assert event['fields']['seconds'] == 2
        wait_for(reader.reset.is_set, 'the connection is reset')
        [arrived] = world.mtas[0].wait_messages('bob', 1)
        assert arrived['content-length'] > LARGE
        mta.wait_idle()
        assert len(world.mtas[0].messages('bob')) == 1
        assert len(mta.events(20045)) == 1
