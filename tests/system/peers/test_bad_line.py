# SPDX-License-Identifier: Apache-2.0
"""A long message between two daemons with default settings, over a line that keeps breaking."""
import contextlib
import random
import select
import socket
import threading

import pytest

from harness.mta import wait_for
from harness.site import QUICK, Place, site

pytestmark = pytest.mark.unrecorded('long, and cut in the middle of PDUs')

MIB = 1 << 20
RESUMED, RESUME_REFUSED, SENT_ANEW = 20350, 20343, 20342


class BadLine:
    """Passes calls on, and breaks each after 2 to 5 MiB. sent includes what was lost on the way."""

    def __init__(self, caller, called, at_break=lambda count: None):
        self.caller, self.called, self.at_break = caller, called, at_break
        self.listener = socket.create_server((called.address, 0))
        self.port = self.listener.getsockname()[1]
        self.random = random.Random(1)
        self.sent = self.breaks = 0
        threading.Thread(target=self.serve, daemon=True).start()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def serve(self):
        with contextlib.suppress(OSError):
            while True:
                near, _ = self.listener.accept()
                with near, contextlib.suppress(OSError):  # after a reset, shutdown() says ENOTCONN
                    with socket.create_connection((self.called.address, self.called.port),
                                                  source_address=(self.caller.address, 0)) as far:
                        self.carry(near, far)
                    near.shutdown(socket.SHUT_WR)
                    while lost := near.recv(MIB):
                        self.sent += len(lost)

    def carry(self, near, far):
        for end in near, far:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        until = self.sent + self.random.randint(2 * MIB, 5 * MIB)
        while self.sent < until:
            for end in select.select([far, near], [], [])[0]:
                octets = end.recv(MIB // 8)
                if not octets:
                    return
                self.sent += len(octets) if end is near else 0
                (far if end is near else near).sendall(octets)
        self.breaks += 1
        self.at_break(self.breaks)


def send(world, line, size):
    """Gives the sending MTA and the attachment."""
    body = b''.join(n.to_bytes(4, 'big') * 1024 for n in range(size // 4096))
    path = world.directory / 'body'
    path.write_bytes(body)
    settings = {**dict.fromkeys(QUICK), 'remote-port': line.port}
    sender = world.mta(line.caller, site(line.caller, [line.called], **settings)).start()
    sender.send(line.caller.user('ann'), [line.called.user('bob')], 'long', 'see', '--attach', path)
    path.unlink()
    return sender, body


def assert_arrives_once(sender, receiver, body):
    sender.wait_idle(seconds=120)
    assert len(receiver.messages('bob')) == 1
    code, got, _ = receiver.run('mailbox', 'export', receiver.place.mailbox('bob'), 'last',
                                '--part', 2, binary=True)
    same = got == body  # too long for pytest to show the difference
    assert code == 0 and same
    assert not sender.events(SENT_ANEW)


@pytest.mark.needs('minutes')
def test_256_mib_arrive_with_less_than_three_tenths_more_sent(world):
    london, paris = Place('london'), Place('paris', country='FR')
    receiver = world.mta(paris, site(paris, [london], **dict.fromkeys(QUICK))).start()
    with contextlib.closing(BadLine(london, paris)) as line:
        sender, body = send(world, line, 256 * MIB)
        assert_arrives_once(sender, receiver, body)
    print(f'{line.breaks} breaks, {line.sent / len(body):.3f} times the size sent')
    assert line.breaks > 50
    assert line.sent < 1.3 * len(body)


def test_receiver_is_killed_and_then_the_other_node_takes_over(world):
    london, paris = Place('london'), Place('paris', country='FR')
    first = world.mta(paris, site(paris, [london], **dict.fromkeys(QUICK))).start()
    second = world.mta(paris, site(paris), name='standby', store=first.store)

    def at_break(count):
        if successor := {2: first, 4: second}.get(count):
            first.kill()
            successor.start()

    with contextlib.closing(BadLine(london, paris, at_break)) as line:
        sender, body = send(world, line, 24 * MIB)
        assert_arrives_once(sender, second, body)
    offsets = [event['fields']['offset'] for event in first.events(RESUMED) + second.events(RESUMED)]
    assert offsets == sorted(offsets)
    assert second.events(RESUMED)[0]['fields']['offset'] > 6 * MIB


def test_sender_is_killed_and_goes_on_from_its_checkpoint(world):
    london, paris = Place('london'), Place('paris', country='FR')
    receiver = world.mta(paris, site(paris, [london], **dict.fromkeys(QUICK))).start()
    started = threading.Event()

    def at_break(count):
        if count in (2, 4):
            started.wait()
            sender.kill()
            sender.start()

    with contextlib.closing(BadLine(london, paris, at_break)) as line:
        sender, body = send(world, line, 24 * MIB)
        started.set()
        wait_for(lambda: line.breaks > 4, 'the sender has been killed twice', seconds=120)
        assert_arrives_once(sender, receiver, body)
    # If the last break loses only the final confirmation, the receiver already has the whole message and
    # refuses to resume it. After any other refusal, the sender would have logged SENT_ANEW.
    assert len(receiver.events(RESUMED)) + len(receiver.events(RESUME_REFUSED)) >= line.breaks
