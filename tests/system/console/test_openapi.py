# SPDX-License-Identifier: Apache-2.0
"""The OpenAPI document has what generators need, and a generated client works."""
import base64
import contextlib
import re

import jsonschema
import pytest

from harness import apdu, generated_client
from harness.api import Api, strict
from harness.mta import wait_for


def operations(document):
    return [(path, operation) for path, item in document['paths'].items() for operation in item.values()]


def objects_in(part):
    if isinstance(part, dict):
        yield part
        part = list(part.values())
    for child in part if isinstance(part, list) else ():
        yield from objects_in(child)


def parameter_names(operation, place):
    return {parameter['name'] for parameter in operation['parameters'] if parameter['in'] == place}


def check_operations(document):
    ids = [operation['operationId'] for _, operation in operations(document)]
    assert len(set(ids)) == len(ids)
    assert all(re.fullmatch('[a-z][A-Za-z0-9]+', name) for name in ids)
    used_tags = {tag for _, operation in operations(document) for tag in operation['tags']}
    assert used_tags == {tag['name'] for tag in document['tags']}
    for path, operation in operations(document):
        assert parameter_names(operation, 'path') == set(re.findall('{(.*?)}', path)), path
        schemes = {name for choice in operation.get('security', document['security']) for name in choice}
        assert schemes <= document['components']['securitySchemes'].keys()


def check_examples(document):
    components = strict(document['components'])
    schemas = [part for part in objects_in(document) if 'example' in part and part.keys() & {'type', 'allOf'}]
    assert schemas
    for schema in schemas:
        jsonschema.Draft4Validator({**strict(schema), 'components': components}).validate(schema['example'])


def test_the_full_document(consoles):
    document = Api(consoles().mta).get('/v1/openapi.json')
    check_operations(document)
    check_examples(document)
    assert document['paths']['/v1/queue/{id}/hold']['post']['operationId'] == 'postQueueByIdHold'
    for path, operation in operations(document):
        assert 'Range' in parameter_names(operation, 'header') or 'Range' not in operation['summary'], path


@pytest.mark.needs('generator')
def test_a_generated_client_administers_the_mta(consoles, tmp_path):
    console = consoles()
    administrator, place = console.person('adam', 'administrator', contents=True), console.mta.place
    document = administrator.get('/api/v1/openapi.json')
    directory = generated_client.generate(document, tmp_path / 'client')
    generated_client.check(directory)
    schemes = document['components']['securitySchemes']
    session = administrator.headers['Cookie'].partition('=')[2]
    headers = {'Cookie': f'{schemes["session"]["name"]}={session}', schemes['csrf']['name']: '1'}
    client = generated_client.GeneratedClient(directory, console.url, headers, console.certificate)
    with contextlib.closing(client):
        client.call('postObjects', newObject=document['components']['schemas']['NewObject']['example'])
        dn = place.mailbox('Ann Smith')
        etag = f'"{client.call("getObjectsByDn", dn=dn)["revision"]}"'
        assert [client.ask('patchObjectsByDn', dn=dn, ifMatch=etag, attributes={'quota': quota}).status
                for quota in (10, 20)] == [200, 412]

        ann, bob, dn = place.user('ann'), place.user('bob'), place.mailbox('bob')
        content = apdu.ipm(ann, [bob], 'order', b'Please ship.')
        message = {'originator': ann, 'recipients': [{'address': bob}],
                   'content': base64.b64encode(content).decode()}
        first, second = (client.call('postMessages', idempotencyKey='1', messageSubmission=message)
                         for _ in range(2))
        assert first == second
        [entry] = wait_for(lambda: client.call('getMailboxesByDn', dn=dn), 'the message arrives')
        part = client.ask('getMailboxesByDnByIdContent', dn=dn, id=entry['id'], range='bytes=-12')
        assert part == (206, 'Please ship.')
