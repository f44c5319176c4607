# SPDX-License-Identifier: Apache-2.0
"""A TCP relay on loopback that can delay, stall and cut what passes."""
import contextlib
import itertools
import queue
import socket
import socketserver
import threading
import time


class Call(socketserver.BaseRequestHandler):
    def handle(self):
        wire = self.server
        wire.calls += 1
        if wire.calls in wire.refused:
            return
        with contextlib.suppress(OSError), socket.create_connection(wire.target) as far:
            self.ends = self.request, far
            threads = []
            for source, sink in self.ends, self.ends[::-1]:
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                way = queue.Queue(16)
                threads += [threading.Thread(target=work, args=(end, way), daemon=True)
                            for work, end in ((self.read, source), (self.write, sink))]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()

    def read(self, source, way):
        wire, passed = self.server, 0
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                if wire.cuts(data):
                    wire.has_cut = True
                    break
                if (passed := passed + len(data)) > 1 << 20:
                    wire.has_met_bulk = True
                    wire.bulk_may_pass.wait()
                way.put((time.monotonic() + wire.delay, data))
        way.put(None)

    def write(self, sink, way):
        for due, data in iter(way.get, None):
            time.sleep(max(0, due - time.monotonic()))
            with contextlib.suppress(OSError):
                sink.sendall(data)
        for end in self.ends:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


class Wire(socketserver.ThreadingTCPServer):
    """cuts(data) says whether the connection ends in place of passing this piece on. Beyond its first MiB,
    a connection waits for bulk_may_pass. refused has the numbers of calls that are hung up on."""
    daemon_threads = True

    def __init__(self, host, port, round_trip=0.0):
        super().__init__(('127.0.0.1', 0), Call)
        self.target, self.delay, self.at = (host, port), round_trip / 2, '%s:%d' % self.server_address
        self.calls, self.refused, self.has_met_bulk = 0, (), False
        self.bulk_may_pass = threading.Event()
        self.bulk_may_pass.set()
        self.cut_at(None)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def cut_at(self, packet):
        """Counts short TPKTs and not pieces, because TCP joins two of them only in some runs."""
        def cuts(data):
            while packet and data:
                if next(packets) == packet:
                    return True
                data = data[max(4, int.from_bytes(data[2:4], 'big')):]
            return False

        packets = itertools.count(1)
        self.has_cut, self.cuts = False, cuts

    def __exit__(self, *_):
        self.bulk_may_pass.set()
        self.shutdown()
        self.server_close()
