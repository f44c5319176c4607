# SPDX-License-Identifier: Apache-2.0
"""An application that uses the mail API with a token. Its responses are checked against their types."""
import base64
import contextlib
import json
import urllib.parse

from harness.api import Api
from harness.console import Client
from harness.mta import wait_for


def attachment(name, octets):
    return {'name': name, 'content': base64.b64encode(octets).decode()}


class Application:
    def __init__(self, console, token, **options):
        self.console, self.token = console, token
        self.client = Client(console, headers={'Authorization': f'Bearer {token}', 'X-X400': None}, **options)

    @classmethod
    def create(cls, console, name, *arguments):
        """With a new token. By default, the token is for the mailbox of the same name."""
        return cls(console, console.mta.ctl('token', 'create', name, *(arguments or [name]))['token'])

    def ask(self, method, path, /, body=None, key=None, **params):
        target = f'/api/v1/mail/{path}?{urllib.parse.urlencode(params)}'
        answer = self.client.ask(method, target, body, {'Idempotency-Key': key})
        if answer.status == 200 and not isinstance(answer.body, bytes):
            Api(self.console.mta).check(method, f'/v1/mail/{path}', answer)
        return answer

    def call(self, *request, **more):
        answer = self.ask(*request, **more)
        assert answer.status == 200, answer
        return answer.body

    def get(self, path, /, **params):
        return self.call('GET', path, **params)

    def send(self, key=None, **fields):
        message = {name.rstrip('_').replace('_', '-'): value for name, value in fields.items()}
        return self.call('POST', 'send', message, key)

    def ids(self, **params):
        return [item['id'] for item in self.get('inbox', **params)['items']]

    def first(self):
        """Waits for an entry, and returns the oldest."""
        return self.get('inbox/' + wait_for(lambda: self.ids(wait=5), 'an entry arrives')[0])

    def take(self):
        entry = self.first()
        self.call('DELETE', f'inbox/{entry["id"]}')
        return entry

    def statuses(self, sent):
        return [recipient['status'] for recipient in self.get('status', id=sent['id'])['recipients']]

    def begin_upload(self):
        """Returns a connection that has sent most of a large request."""
        connection = self.client.connect()
        connection.request('POST', '/api/v1/mail/send', b' ' * 12_000_000,
                           {'Authorization': f'Bearer {self.token}', 'Content-Length': '16000000'})
        return connection

    @contextlib.contextmanager
    def waiting(self, **params):
        """Begins a long wait, and yields a function that returns its status and body."""
        def ask(**more):
            connection.request('GET', '/api/v1/mail/inbox?' + urllib.parse.urlencode({**params, **more}),
                               headers={'Authorization': f'Bearer {self.token}'})

        def result():
            response = connection.getresponse()
            return response.status, json.load(response)

        with contextlib.closing(self.client.connect()) as connection:
            ask()
            assert result()[1]['items'] == []
            ask(wait=60)
            yield result
