# SPDX-License-Identifier: Apache-2.0
"""One request of HTTP over a Unix socket."""
import collections
import contextlib
import http.client
import json
import socket

Answer = collections.namedtuple('Answer', 'status headers body')


def exchange(path, method, target, body, headers, timeout):
    connection = http.client.HTTPConnection('x400d')
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.settimeout(timeout)
        connection.sock.connect(str(path))
        with contextlib.suppress(BrokenPipeError):  # a refusal does not wait for the body
            connection.request(method, target, body, headers)
        with connection.getresponse() as got:
            kind = got.headers['Content-Type']
            data = b'' if kind == 'text/event-stream' else got.read()
    return Answer(got.status, got.headers, json.loads(data) if kind == 'application/json' else data)
