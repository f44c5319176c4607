# SPDX-License-Identifier: Apache-2.0
"""The receivers of x400d's notifications: a webhook on loopback, and a command."""
import http.server
import json
import threading

from .mta import wait_for


def notify_by(mta, **settings):
    """Sets attributes notify-NAME in the node file, or removes them with None."""
    node = {**json.loads(mta.config.read_text()), **{f'notify-{name}': v for name, v in settings.items()}}
    mta.config.write_text(json.dumps({name: value for name, value in node.items() if value is not None}))
    return mta


def script(directory, lines):
    """It is read-only, because an x400d that is not root warns about a command that it could change."""
    path = directory / 'notify.sh'
    path.unlink(missing_ok=True)
    path.write_text(f'#!/bin/sh\n{lines}\n')
    path.chmod(0o555)
    return str(path)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        assert self.headers['Content-Type'] == 'application/json'
        self.server.paths.append(self.path)
        self.server.taken.append(json.loads(self.rfile.read(int(self.headers['Content-Length']))))
        if self.server.may_answer:
            self.server.may_answer.wait()
        self.send_response(self.server.statuses.pop(0) if self.server.statuses else 204)
        self.end_headers()

    def log_message(self, *arguments):
        pass


class Webhook(http.server.HTTPServer):
    """Answers with the given statuses first, and then with success. Each answer waits for the event
    may_answer, if there is one."""
    SECRET = 'T0ken-of-the-chat'

    def __init__(self, statuses=(), tls=None, may_answer=None, host='127.0.0.1'):
        super().__init__((host, 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.statuses, self.taken, self.paths = list(statuses), [], []
        self.may_answer = may_answer
        self.origin = f'{"https" if tls else "http"}://{host}:{self.server_port}'
        self.url = f'{self.origin}/hooks/{self.SECRET}'
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def wait(self, count):
        wait_for(lambda: len(self.taken) >= count, f'{count} notifications')
        assert set(self.paths) == {f'/hooks/{self.SECRET}'}
        return self.taken

    def __exit__(self, *error):
        self.shutdown()
        self.server_close()
