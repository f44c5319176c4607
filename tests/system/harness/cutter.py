# SPDX-License-Identifier: Apache-2.0
"""A relay before a PostgreSQL server that cuts the lines of writers in the midst of a commit."""
import contextlib
import itertools
import random
import select
import socket
import socketserver
import threading
import time

SERVER_PORT, PORT = 5432, 6432
SYNC, READY = b'S\0\0\0\4', b'Z\0\0\0\5I'  # end a transaction, and its answer
ERROR = b'VERROR\0'
PIECE = 1 << 16


class Relay(socketserver.BaseRequestHandler):
    """The rest of a group reaches the server in part, at once, in a race with the node's question what has
    become of it, or after the answer to that: just before the node runs it again."""

    def handle(self):
        with contextlib.suppress(OSError), self.server.connect() as server:
            for end in (self.request, server):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if rest := self.relay(self.request, server):
                self.cut(server, rest, next(self.server.ways))

    def relay(self, node, server):
        """Until one of the first groups with mail. Gives its rest."""
        writes, has_mail, spared = False, False, random.randrange(1, 20)
        while True:
            source = select.select([node, server], [], [])[0][0]
            if not (data := source.recv(PIECE)):
                return None
            writes = writes or (source is node and b'x400d writer' in data)
            has_mail = has_mail or (writes and source is node and b'number-' in data)
            if has_mail and (held := self.server.held.pop(self.client_address[0], None)):
                self.deliver(*held)
            if has_mail and data.endswith(SYNC):
                has_mail, spared = False, spared - 1
                if spared < 0 and len(self.server.fates) < self.server.wanted:
                    return data
            (server if source is node else node).sendall(data)

    def cut(self, server, rest, way):
        if way == 'after the answer':
            self.server.held[self.client_address[0]] = server.dup(), rest, way
            return
        self.request.close()
        time.sleep(random.uniform(0, 0.08) if way == 'in a race' else 0)
        self.deliver(server, rest[:random.randrange(len(rest))] if way == 'in part' else rest, way)

    def deliver(self, server, rest, way):
        answer = b''
        with contextlib.suppress(OSError), server:
            server.sendall(rest)
            while way != 'in part' and not answer.endswith(READY) and (more := server.recv(PIECE)):
                answer += more
        self.server.fates.append((way, answer.endswith(READY) and ERROR not in answer))


class Cutter(socketserver.ThreadingTCPServer):
    """Listens on the server's host. Cuts until it has as many fates as are wanted."""
    daemon_threads, request_queue_size = True, 64

    def __init__(self, network, host):
        self.network, self.host = network, host
        self.wanted, self.held = 0, {}
        self.fates = []  # (way, whether the server has committed the group)
        self.ways = itertools.cycle(['in part', 'at once', 'in a race', 'after the answer'])
        with network.inside(host):
            super().__init__((network.hosts[host], PORT), Relay)
        threading.Thread(target=self.serve_forever, args=[0.1]).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
        for server, *_ in self.held.values():
            server.close()

    def connect(self):
        with self.network.inside(self.host):
            return socket.create_connection((self.network.hosts[self.host], SERVER_PORT))
