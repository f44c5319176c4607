# SPDX-License-Identifier: Apache-2.0
"""An API client that the public generator oazapfts creates from an OpenAPI document. It knows no path,
method or encoding except those in the document."""
import base64
import collections
import json
import os
import pathlib
import shutil
import subprocess

from .mta import HANGS

MODULES = pathlib.Path(__file__).resolve().parents[3] / 'web/node_modules'

Response = collections.namedtuple('Response', 'status body')


def run(directory, *command):
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def generate(document, directory):
    """Creates the client in a new directory, and returns that directory."""
    directory.mkdir()
    (directory / 'node_modules').symlink_to(MODULES)
    (directory / 'package.json').write_text(json.dumps({'type': 'module'}))
    (directory / 'openapi.json').write_text(json.dumps(document))
    shutil.copy(pathlib.Path(__file__).with_suffix('.ts'), directory / 'main.ts')
    run(directory, MODULES / '.bin/oazapfts', '--argumentStyle=object', 'openapi.json', 'client.ts')
    return directory


def check(directory):
    """The document conforms to the OpenAPI specification, and the generated code has no type errors."""
    run(directory, 'node', '-e', 'require("@apidevtools/swagger-parser").validate("openapi.json")')
    run(directory, MODULES / '.bin/tsc', '--strict', '--noEmit', '--skipLibCheck', '--types', 'node',
        '--module', 'nodenext', '--allowImportingTsExtensions', 'main.ts')


class GeneratedClient:
    """Without a certificate, the client does not verify the server."""

    def __init__(self, directory, console_url, headers, certificate, timeout=HANGS):
        self.console_url, self.headers, self.timeout = console_url, headers, timeout
        trust = {'NODE_EXTRA_CA_CERTS': certificate} if certificate else {'NODE_TLS_REJECT_UNAUTHORIZED': '0'}
        self.process = subprocess.Popen(['node', '--no-warnings', directory / 'main.ts'], text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=os.environ | trust)

    def ask(self, operation, **parameters):
        """The names are those that the generator has chosen. Raises ConnectionError unless a complete
        response arrives."""
        call = {'operation': operation, 'parameters': [parameters] if parameters else [],
                'baseUrl': f'{self.console_url}/api', 'headers': self.headers,
                'timeoutMs': int(self.timeout * 1000)}
        print(json.dumps(call), file=self.process.stdin, flush=True)
        result = json.loads(self.process.stdout.readline())
        if 'bytes' in result:
            return Response(result['status'], base64.b64decode(result['bytes']))
        if result.get('data') is None:
            raise ConnectionError(result.get('failure', 'the body is incomplete'))
        return Response(result['status'], result['data'])

    def call(self, operation, **parameters):
        """The body of a response that must be a success."""
        response = self.ask(operation, **parameters)
        assert response.status < 300, (operation, response)
        return response.body

    def close(self):
        with self.process:
            self.process.kill()
