# SPDX-License-Identifier: Apache-2.0
"""The endpoint that uses the mail API, through a client that is generated from the site's OpenAPI
document."""
import base64
import collections
import contextlib
import json
import ssl
import urllib.request
from http import HTTPStatus

from harness.generated_client import GeneratedClient, generate
from harness.mta import HANGS, wait_for
from harness.pacemaker import PATIENCE

from . import guide
from .endpoints import LOCAL, TIMEOUT, Endpoint
from .ledger import Answer


def download_document(console_url):
    """The certificate is not verified, because it may be dated by the site's clock."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                                urllib.request.HTTPSHandler(context=tls))
    with contextlib.suppress(OSError):
        with without_proxy.open(f'{console_url}/api/v1/mail/openapi.json', timeout=HANGS) as response:
            return json.load(response)
    return None


def order(entry):
    entry.content = f"UNB+UNOA:3+ACME+BISTRO+270101:0900+{entry.token}'UNZ+0+{entry.token}'".encode()
    file = {'name': 'order.edi', 'content': base64.b64encode(entry.content).decode()}
    return {'subject': 'Order', 'attachments': [file]}


def flight_plan(entry):
    entry.content = f'(FPL-TST101-IS\n-A320/M-S/C\n-EGLL0900\n-N0450F350 DCT\n-LSZB0120\n-RMK/{entry.token})'
    return {'ats': 'FF', 'text': entry.content}


class Application(Endpoint):
    """It follows the guide: it repeats a request with the same Idempotency-Key until it has a response, and
    deletes an entry after processing it. No crash therefore excuses a lost or repeated submission."""
    address = f'/S=ERP/{LOCAL}'
    takes_files = True

    def __init__(self, site, name):
        super().__init__(site, name)
        self.outbox = collections.deque()  # the ledger's token and the message
        self.undeleted = None  # the ID of an entry that has been recorded
        url = f'https://{site.service_address}:8443'
        document = wait_for(lambda: download_document(url), 'the console answers', PATIENCE, every=0.5)
        host = next(node for node in site.nodes if node.run('pidof x400-admin').stdout)
        host.shell(guide.block('programs', 'Creating a token'))
        # A step of the site's clock would time out an idle connection just as it is being reused.
        headers = {'Authorization': f'Bearer {host.shell("cat erp.token").strip()}', 'Connection': 'close'}
        self.client = GeneratedClient(generate(document, site.directory / name), url, headers, None, TIMEOUT)

    def call(self, operation, **parameters):
        """Raises ConnectionError if the request should be repeated. The token must survive every failure."""
        status, body = self.client.ask(operation, **parameters)
        if status == HTTPStatus.TOO_MANY_REQUESTS or status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            raise ConnectionError(body)
        # An earlier deletion that timed out may have been executed after the listing.
        is_already_deleted = operation == 'deleteEntry' and status == HTTPStatus.NOT_FOUND
        assert status == HTTPStatus.OK or is_already_deleted, (operation, status, body)
        return body

    def flush(self):
        while self.outbox:
            token, message = self.outbox[0]
            [copy] = self.call('sendMessage', idempotencyKey=token, outgoingMessage=message)['sent']
            self.submitted[copy['mts-id']] = token
            self.outbox.popleft()

    def send(self, entry, to):
        compose = flight_plan if to.name == 'berne' else order
        self.outbox.append((entry.token, {'to': [to.address], 'report': 'delivery', **compose(entry)}))
        with contextlib.suppress(ConnectionError):
            self.flush()
        return Answer.ACCEPTED

    def process(self, entry_id):
        entry = self.call('getEntry', id=entry_id)
        if entry['kind'] == 'report':
            self.record_results(entry)
        else:
            self.record(b''.join(self.call('downloadPart', id=entry_id, path=part['path'])
                                 for part in entry['message']['parts']))

    def collect(self):
        with contextlib.suppress(ConnectionError):
            self.flush()  # A report can be matched only after its submission has had a response.
            for item in self.call('listEntries', limit=1000)['items']:
                if item['id'] != self.undeleted:
                    self.process(item['id'])
                self.undeleted = item['id']
                self.call('deleteEntry', id=item['id'])
                self.undeleted = None

    def queued(self):
        return {token for token, _ in list(self.outbox)}

    def close(self):
        self.client.close()
