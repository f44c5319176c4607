# SPDX-License-Identifier: Apache-2.0
"""A healthy but slow path between a client and a server of any protocol."""
import contextlib
import socket
import threading
import time

from .steps import Stepped, shut

PIECE = 1024


class SlowPath(Stepped, contextlib.AbstractContextManager):
    """After begin(), it passes this many bytes per second in each direction, and each piece from the server
    arrives answer_seconds late. Its buffers are small, so the data waits in the sender's socket."""

    def __init__(self, server, rate, answer_seconds=0):
        self.server, self.rate, self.answer_seconds, self.is_slow = server, rate, answer_seconds, False
        super().__init__((server[0], 0))
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2 * PIECE)

    def begin(self):
        self.is_slow = True

    def __exit__(self, *_):
        self.close()

    def serve(self, connection):
        with socket.socket() as far:
            far.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2 * PIECE)
            far.connect(self.server)
            threading.Thread(target=self.copy, args=[far, connection, self.answer_seconds],
                             daemon=True).start()
            self.copy(connection, far, 0)

    def copy(self, source, to, delay):
        with contextlib.suppress(OSError):
            while piece := source.recv(PIECE):
                if self.is_slow:
                    time.sleep(delay + len(piece) / self.rate)
                to.sendall(piece)
        shut(source, to)
