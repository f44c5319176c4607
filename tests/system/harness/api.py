# SPDX-License-Identifier: Apache-2.0
"""The API of a running x400d. Every answer is checked against the OpenAPI document that it serves."""
import json
import re
import urllib.parse

from harness import unix_http
from harness.mta import HANGS


def strict(schema):
    """OpenAPI 3.0 as JSON Schema, in which an object has no members but those described."""
    if isinstance(schema, list):
        return [strict(part) for part in schema]
    if not isinstance(schema, dict):
        return schema
    out = {name: strict(part) for name, part in schema.items()}
    if out.get('type') == 'object' and 'properties' in out:
        out.setdefault('additionalProperties', False)
    if out.get('nullable') is True:
        out['type'] = [out['type'], 'null']
    return out


class Api:
    """Keyword arguments are parameters of the query: dry_run=1 is ?dry-run=1."""
    document = validator = None

    def __init__(self, mta, person=None):
        self.socket = str(mta.socket)
        self.headers = {'X400-As': person} if person else {}

    def ask(self, method, path, body=None, headers=None, **params):
        answer = self.exchange(method, path, body, {**self.headers, **(headers or {})}, params)
        if answer.status < 300 and not isinstance(answer.body, bytes):
            self.check(method, path, answer)
        return answer

    def call(self, method, path, body=None, **more):
        """The body of an answer that must be a success."""
        answer = self.ask(method, path, body, **more)
        assert answer.status < 300, f'{method} {path}: {answer.status} {answer.body}'
        return answer.body

    def get(self, path, **more):
        return self.call('GET', path, **more)

    def post(self, path, body=None, **more):
        return self.call('POST', path, body, **more)

    def exchange(self, method, path, body, headers, params):
        query = urllib.parse.urlencode({name.rstrip('_').replace('_', '-'): value
                                        for name, value in params.items() if value is not None})
        if body is not None and not isinstance(body, bytes):
            body, headers = json.dumps(body), {'Content-Type': 'application/json', **headers}
        target = f'{urllib.parse.quote(path)}?{query}'
        return unix_http.exchange(self.socket, method, target, body, headers, HANGS)

    def operations(self):
        """(method, path, its description) of every route."""
        Api.document = Api.document or strict(self.exchange('GET', '/v1/openapi.json', None, {}, {}).body)
        return [(method.upper(), path, operation) for path, methods in Api.document['paths'].items()
                for method, operation in methods.items()]

    def check(self, method, path, answer):
        import jsonschema  # only here: the benchmarks use this module without it
        pattern = re.sub(r'/\d+(?=/|$)', '/{id}', re.sub(r'(/[^/=]*=[^/]*)+', '{dn}', path))
        [operation] = [o for m, p, o in self.operations() if (m, p) == (method, pattern)]
        media = operation['responses'][str(answer.status)]['content'].get('application/json', {})
        # A new validator would search all components before it follows its first reference.
        if not Api.validator:
            Api.validator = jsonschema.Draft4Validator({'components': Api.document['components']})
        errors = Api.validator.evolve(schema=media.get('schema', {})).iter_errors(answer.body)
        wrong = jsonschema.exceptions.best_match(errors)
        assert not wrong, f'{method} {path} is not as described: {list(wrong.absolute_path)}: {wrong.message}'
