# SPDX-License-Identifier: Apache-2.0
"""The OpenAPI document has what generators need, and a generated client works."""
import base64
import contextlib
import re

import jsonschema
import pytest

from harness import apdu, generated_client
from harness.api import Api, strict
from harness.console import Client, Console, trust
from harness.mta import wait_for
from harness.site import Place, site

MAIL_DOCUMENT = '/api/v1/mail/openapi.json'
# Its character set is ISO 8859-1, so a client that treats a download as UTF-8 would damage it.
EDIFACT = b"UNB+UNOC:3+ACME+BISTRO+270101:0900+7'UNH+1+ORDERS:D:96A:UN'NAD+BY+++M\xfcller'UNT+3+1'UNZ+1+7'"
FLIGHT_PLAN = '(FPL-TST101-IS\n-A320/M-S/C\n-EGLL0900\n-N0450F350 DCT\n-LFPG0050\n-0)'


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


def test_the_harness_notices_an_answer_that_is_not_as_described(consoles):
    api = Api(consoles().mta)
    answer = api.ask('GET', '/v1/queue')
    answer.body['items'].append({'undescribed': 1})
    with pytest.raises(AssertionError, match=r"not as described: \['items', 0"):
        api.check('GET', '/v1/queue', answer)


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


# ---- the document for applications --------------------------------------------------------------

def test_the_mail_document_is_small_public_and_fully_described(consoles):
    console = consoles()
    document, full = Client(console).get(MAIL_DOCUMENT), Api(console.mta).get('/v1/openapi.json')
    check_operations(document)
    check_examples(document)
    assert document['paths'] == {path: item for path, item in full['paths'].items()
                                 if path.startswith('/v1/mail/')}
    schemas = document['components']['schemas']
    used = {part['$ref'].rpartition('/')[2] for part in objects_in(document) if '$ref' in part}
    assert used == set(schemas)
    assert not [f'{name}.{field}' for name, schema in schemas.items() for part in objects_in(schema)
                for field, member in part.get('properties', {}).items() if not member.get('description')]


@pytest.fixture(name='partners')
def partners_fixture(world, tmp_path):
    """The generated client and the address of an application at each of two MTAs."""
    london, paris = Place('london'), Place('paris', country='FR')
    partners, directory = [], tmp_path / 'client'
    with contextlib.ExitStack() as stack:
        for here, there in (london, paris), (paris, london):
            console = Console(trust(world.mta(here, site(here, [there], ['erp']))).start()).start()
            stack.callback(console.stop)
            if not directory.exists():
                generated_client.generate(Client(console).get(MAIL_DOCUMENT), directory)
                generated_client.check(directory)
            headers = {'Authorization': 'Bearer ' + console.mta.ctl('token', 'create', 'erp', 'erp')['token']}
            client = generated_client.GeneratedClient(directory, console.url, headers, console.certificate)
            stack.callback(client.close)
            partners.append((client, here.user('erp')))
        yield partners


@contextlib.contextmanager
def next_entry(client):
    [item] = client.call('listEntries', wait=60)['items']
    yield client.call('getEntry', id=item['id'])
    client.call('deleteEntry', id=item['id'])


def send_and_see_report(client, key, address, status, **fields):
    message = {'to': [address], 'report': 'delivery', **fields}
    sent = client.call('sendMessage', idempotencyKey=key, outgoingMessage=message)
    if status == 'delivered':  # The key of a failed message is refused.
        assert client.call('sendMessage', idempotencyKey=key, outgoingMessage=message) == sent
    with next_entry(client) as report:
        assert report['subject-mts-id'] == sent['sent'][0]['mts-id']
        [result] = report['results']
        assert (result['address'], result['delivered']) == (address, status == 'delivered')
    wait_for(lambda: client.call('getDeliveryStatus', id=sent['id'])['recipients'][0]['status'] == status,
             f'the status is {status}')
    return sent


@pytest.mark.needs('generator')
def test_generated_clients_exchange_an_edifact_file_and_a_flight_plan(partners):
    for (sender, originator), (receiver, address) in partners, partners[::-1]:
        file = {'name': 'order.edi', 'content': base64.b64encode(EDIFACT).decode()}
        sent = send_and_see_report(sender, 'order', address, 'delivered', attachments=[file], receipt=True)
        with next_entry(receiver) as entry:
            assert entry['originator'] == originator
            [path] = [part['path'] for part in entry['message']['parts'] if part['name'] == 'order.edi']
            assert receiver.call('downloadPart', id=entry['id'], path=path) == EDIFACT
            assert EDIFACT in receiver.call('downloadContent', id=entry['id'])
            receiver.call('sendReceipt', id=entry['id'])
        with next_entry(sender) as entry:
            assert entry['message']['received'] and entry['message']['in-reply-to']['local'] == sent['ipm']

        send_and_see_report(sender, 'plan', address, 'delivered', ats='FF', text=FLIGHT_PLAN)
        with next_entry(receiver) as entry:
            assert entry['message']['ats']['priority'] == 'FF'
            assert entry['message']['text'].splitlines() == FLIGHT_PLAN.splitlines()

        send_and_see_report(sender, 'typo', address.replace('erp', 'nobody'), 'not-delivered', text='Hello')
        assert receiver.call('listEntries', wait=0)['items'] == []
