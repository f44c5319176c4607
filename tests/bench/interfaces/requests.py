# SPDX-License-Identifier: Apache-2.0
"""The operations that are one command of x400ctl, or one request to the console's API or the mail API.

Each function describes one request in all its forms: the words for x400ctl, and the method, target and body
for the console and for the mail API."""
import base64
import json
import urllib.parse
import uuid
from collections.abc import Callable
from typing import Any, NamedTuple

from harness.gateway import DOMAIN

from .operations import Batch, Scope, expect, operation
from .sites import ALICE, API, BOB, CONSOLE, CTL, TEAM, Connection, Person, Site
from .transfers import PAGE, delivering

MAIL = '/api/v1/mail'
ALL_THREE = CTL, CONSOLE, API


class Request(NamedTuple):
    words: list
    console: tuple
    api: tuple = ()
    typed: bytes | None = None  # the standard input of x400ctl


def get(path: str, /, **query: object) -> tuple:
    names = {name.replace('_', '-'): value for name, value in query.items()}
    return 'GET', f'{path}?{urllib.parse.urlencode(names)}'


def ask_all_pages(connection: Connection, method: str, target: str, body: dict | None = None) -> None:
    page = connection.ask(method, target, body)
    while isinstance(page, dict) and page.get('next'):
        page = connection.ask(method, f'{target}&cursor={urllib.parse.quote(str(page["next"]))}')


def request(name: str, subjects: Callable[[Batch], list], interfaces: tuple = (CTL, CONSOLE),
            scope: Scope = Scope.OBJECT, delivers_to: str = '') -> Callable:
    """`subjects` prepares what the requests of a batch refer to."""
    def register(describe: Callable[[Site, Any], Request]) -> None:
        def run(batch: Batch) -> None:
            requests = [describe(batch.site, subject) for subject in subjects(batch)]
            expect(len(requests), batch.count, 'requests')
            timed = delivering(batch, delivers_to) if delivers_to else batch.meter.timed()
            if batch.interface == CTL:
                with timed:
                    for one in requests:
                        batch.site.ctl(*one.words, text_input=one.typed)
                return
            ask = ask_all_pages if scope is Scope.SITE else Connection.ask
            with batch.site.connect(batch.interface) as connection, timed:
                for one in requests:
                    ask(connection, *(one.api if batch.interface == API else one.console))
        operation(name, *interfaces, scope=scope)(run)
    return register


# ---- subjects -----------------------------------------------------------------------------------

def nothing(batch: Batch) -> list[None]:
    return [None] * batch.count


def texts(batch: Batch) -> list[str]:
    return [batch.site.text(batch.size) for _ in range(batch.count)]


def files(batch: Batch) -> list[bytes]:
    return [batch.site.draw.randbytes(batch.size) for _ in range(batch.count)]


def people(batch: Batch) -> list[Person]:
    return batch.site.draw.sample(batch.site.people, batch.count)


def people_to_change(batch: Batch) -> list[Person]:
    """No later request refers to them."""
    return [batch.site.people.pop() for _ in range(batch.count)]


def new_names(batch: Batch) -> list[str]:
    return [f'new{batch.site.draw.getrandbits(48):x}' for _ in range(batch.count)]


def new_aliases(batch: Batch) -> list[str]:
    batch.site.gateway.check_running()
    return [f'{name}@{DOMAIN}' for name in new_names(batch)]


def with_attachments(recipient: str, contents: list[bytes]) -> dict:
    attachments = [{'name': f'{n}.bin', 'content': base64.b64encode(content).decode()}
                   for n, content in enumerate(contents)]
    return {'from': ALICE, 'to': [recipient], 'subject': 'Drawings', 'text': 'See the attachments.',
            'attachments': attachments}


def entries(batch: Batch) -> list[dict]:
    """New entries of Bob's mailbox, with an attachment. "answer" is what the sender got from the mail API."""
    site, arrived = batch.site, batch.site.arrivals(BOB)
    with site.connect(API) as connection:
        answers = [connection.ask('POST', f'{MAIL}/send', {**with_attachments(BOB, [file]), 'receipt': True})
                   for file in files(batch)]
    mailbox = f'/v1/mailboxes{site.here.mailbox(BOB)}'
    return [{'id': entry['id'], 'path': f'{mailbox}/{entry["id"]}', 'answer': answer}
            for entry, answer in zip(arrived(), answers)]


def leavers(batch: Batch) -> list[Person]:
    persons = people_to_change(batch)
    for person in persons:
        batch.site.ctl('leave', person.login, '--keep-mail')
    return persons


def items(batch: Batch) -> list[int]:
    batch.site.load(batch.site.office.side.user('bob'), batch.count)
    return [item['id'] for item in batch.site.get('/v1/queue', sort='-number', limit=batch.count)['items']]


def revisions(batch: Batch) -> list[int]:
    return [batch.site.mta.ctl('set', person.dn, 'quota=5000')['revision']
            for person in people_to_change(batch)]


# ---- sending ------------------------------------------------------------------------------------

def compose(site: Site, recipient: str, file: bytes = b'', **fields: object) -> tuple:
    form = {'from': site.here.mailbox(ALICE), 'to': [recipient], **fields}
    if file:
        form['attachments'] = [{'name': '0.bin', 'length': len(file)}]
    return 'POST', '/compose', json.dumps(form).encode() + b'\n' + file


def sending(site: Site, recipient: str, text: str = 'Hello') -> Request:
    fields = {'subject': f'Order {uuid.uuid4()}', 'text': text}
    return Request(['send', '--from', ALICE, '--to', recipient, '--subject', fields['subject'],
                    '--text-file', '/dev/stdin'], compose(site, recipient, **fields),
                   ('POST', f'{MAIL}/send', {'from': ALICE, 'to': [recipient], **fields}), text.encode())


@request('send', texts, ALL_THREE, Scope.MESSAGE, delivers_to=BOB)
def send(site: Site, text: str) -> Request:
    return sending(site, site.here.user(BOB), text)


@request('send an attachment', files, ALL_THREE, Scope.MESSAGE, delivers_to=BOB)
def send_attachment(site: Site, file: bytes) -> Request:
    path = site.directory / f'attachment-{uuid.uuid4()}'
    path.write_bytes(file)
    return Request(['send', '--from', ALICE, '--to', BOB, '--attach', path],
                   compose(site, site.here.user(BOB), file),
                   ('POST', f'{MAIL}/send', with_attachments(BOB, [file])))


@request('send by name', people, ALL_THREE)
def send_by_name(site: Site, person: Person) -> Request:
    return sending(site, person.login)


@request('send by display name', people, ALL_THREE)
def send_by_display_name(site: Site, person: Person) -> Request:
    return sending(site, person.display_name)


@request(f'send to a list of {TEAM}', nothing, ALL_THREE, delivers_to='user0')
def send_to_list(site: Site, _: None) -> Request:
    return sending(site, site.first_team)


@request('probe', nothing, ALL_THREE)
def probe(site: Site, _: None) -> Request:
    return Request(['probe', '--from', ALICE, '--to', BOB], compose(site, site.here.user(BOB), probe=True),
                   ('POST', f'{MAIL}/send', {'from': ALICE, 'to': [BOB], 'probe': True}))


# ---- stored mail --------------------------------------------------------------------------------

@request('list a page of a mailbox', nothing, ALL_THREE)
def list_page(site: Site, _: None) -> Request:
    return Request(['mailbox', 'list', BOB, '--limit', PAGE],
                   get(f'/api/v1/mailboxes{site.here.mailbox(BOB)}/entries', limit=PAGE),
                   get(f'{MAIL}/inbox', mailbox=BOB, limit=PAGE))


@request('read', entries, ALL_THREE, Scope.MESSAGE)
def read(_: Site, entry: dict) -> Request:
    return Request(['mailbox', 'read', BOB, entry['id'], '--peek'],
                   get('/decode/reading', of=f'{entry["path"]}/content'),
                   get(f'{MAIL}/inbox/{entry["id"]}', mailbox=BOB))


@request('download an attachment', entries, ALL_THREE, Scope.MESSAGE)
def download(_: Site, entry: dict) -> Request:
    return Request(['mailbox', 'export', BOB, entry['id'], '--part', 2],
                   get('/decode/part', of=f'{entry["path"]}/content', path=2),
                   get(f'{MAIL}/inbox/{entry["id"]}/part', mailbox=BOB, path=2))


@request('download the content', entries, ALL_THREE, Scope.MESSAGE)
def download_content(_: Site, entry: dict) -> Request:
    return Request(['mailbox', 'export', BOB, entry['id']], get(f'/api{entry["path"]}/content'),
                   get(f'{MAIL}/inbox/{entry["id"]}/content', mailbox=BOB))


@request('export as EML', entries, scope=Scope.MESSAGE)
def export_eml(_: Site, entry: dict) -> Request:
    return Request(['mailbox', 'export', BOB, entry['id'], '--format', 'eml'],
                   get(f'/api{entry["path"]}/eml'))


@request('send a receipt', entries, ALL_THREE)
def confirm(_: Site, entry: dict) -> Request:
    return Request(['mailbox', 'confirm', BOB, entry['id']], ('POST', f'/api{entry["path"]}/receipt'),
                   ('POST', f'{MAIL}/inbox/{entry["id"]}/receipt?mailbox={BOB}'))


@request('resend', entries, scope=Scope.MESSAGE, delivers_to=BOB)
def resend(site: Site, entry: dict) -> Request:
    body = {'recipients': [{'address': site.here.user(BOB)}]}
    return Request(['mailbox', 'resend', BOB, entry['id'], '--to', BOB],
                   ('POST', f'/api{entry["path"]}/resend', body))


@request('delete', entries, ALL_THREE, Scope.MESSAGE)
def delete(_: Site, entry: dict) -> Request:
    return Request(['mailbox', 'delete', BOB, entry['id']], ('DELETE', f'/api{entry["path"]}'),
                   ('DELETE', f'{MAIL}/inbox/{entry["id"]}?mailbox={BOB}'))


@request('show the status of a message', entries, ALL_THREE)
def track(_: Site, entry: dict) -> Request:
    mts_id = entry['answer']['sent'][0]['mts-id']
    return Request(['track', mts_id], get('/api/v1/track/search', mts_id=mts_id),
                   get(f'{MAIL}/status', id=entry['answer']['id']))


# ---- the queue ----------------------------------------------------------------------------------

@request('show a queued message', items)
def show_item(_: Site, item: int) -> Request:
    return Request(['queue', 'show', item], get(f'/api/v1/queue/{item}'))


@request('hold a queued message', items)
def hold_item(_: Site, item: int) -> Request:
    return Request(['queue', 'hold', item], ('POST', f'/api/v1/queue/{item}/hold'))


@request('bounce a queued message', items)
def return_item(_: Site, item: int) -> Request:
    return Request(['queue', 'return', item], ('POST', f'/api/v1/queue/{item}/return'))


@request('delete a queued message', items)
def delete_item(_: Site, item: int) -> Request:
    return Request(['queue', 'delete', item], ('DELETE', f'/api/v1/queue/{item}'))


# ---- objects ------------------------------------------------------------------------------------

@request('show an object', people)
def show(_: Site, person: Person) -> Request:
    return Request(['show', person.login], get(f'/api/v1/objects{person.dn}'))


@request('show a person', people)
def show_person(_: Site, person: Person) -> Request:
    return Request(['people', person.login], get(f'/api/v1/people{person.dn}'))


# A connector's condition follows from the alerts of the whole MTA, which are evaluated for each request.
@request('check the health of a connector', nothing, scope=Scope.SITE)
def show_connector(site: Site, _: None) -> Request:
    return Request(['connector', 'show', 'to sink'],
                   get(f'/api/v1/connectors{site.here.connector(site.office.sink)}'))


@request('show a route', new_names)
def route(site: Site, name: str) -> Request:
    address = site.office.sink.user(name)
    return Request(['route', address], get('/api/v1/route', address=address))


@request('expand a list', nothing)
def expand(site: Site, _: None) -> Request:
    return Request(['list', 'team0'], get('/api/v1/expansion', address=site.first_team))


@request('add a mailbox', new_names)
def add(_: Site, name: str) -> Request:
    return Request(['add', 'mailbox', name], ('POST', '/api/v1/objects', {'class': 'mailbox', 'name': name}))


@request('set an attribute', people_to_change)
def change(_: Site, person: Person) -> Request:
    return Request(['set', person.login, 'quota=9000'],
                   ('PATCH', f'/api/v1/objects{person.dn}', {'quota': 9000}))


@request('remove a list member', people_to_change)
def remove_member(_: Site, person: Person) -> Request:
    return Request(['member', 'remove', person.team, person.login],
                   ('PATCH', f'/api/v1/objects{person.team_dn}', {'members-': [person.dn]}))


@request('rename', people_to_change)
def rename(_: Site, person: Person) -> Request:
    name = f'former-{person.login}'
    return Request(['rename', person.login, name],
                   ('POST', '/api/v1/rename', {'object': person.dn, 'name': name}))


@request('leave', people_to_change)
def leave(_: Site, person: Person) -> Request:
    return Request(['leave', person.login, '--keep-mail'], ('POST', f'/api/v1/people{person.dn}/leave', {}))


@request('erase', leavers, scope=Scope.SITE)
def erase(_: Site, person: Person) -> Request:
    return Request(['erase', person.login], ('POST', '/api/v1/people/erase', {'name': person.login}))


@request('add an alias', new_aliases)
def add_alias(_: Site, alias: str) -> Request:
    body = {'class': 'alias', 'name': alias, 'attributes': {'or-address': BOB}}
    return Request(['add', 'alias', alias, BOB], ('POST', '/api/v1/objects', body))


@request('revert a change', revisions)
def revert(_: Site, revision: int) -> Request:
    return Request(['revision', 'revert', revision], ('POST', f'/api/v1/revisions/{revision}/revert'))


@request('create a token', people_to_change)
def create_token(_: Site, person: Person) -> Request:
    return Request(['token', 'create', person.login, person.login],
                   ('POST', '/api/v1/tokens', {'name': person.login, 'mailboxes': [person.dn]}))


# ---- lists and searches -------------------------------------------------------------------------

def listing(name: str, scope: Scope, words: str, path: str, **query: object) -> None:
    def describe(site: Site, _: None) -> Request:
        target = path.format(bob=site.here.mailbox(BOB), member=site.here.mailbox('user0'))
        return Request(words.split(), get(f'/api/v1{target}', **query))
    request(name, nothing, scope=scope)(describe)


listing('list a page of tracking', Scope.OBJECT, f'track --limit {PAGE}', '/track/search', limit=PAGE)
listing('list a page of the archive', Scope.OBJECT, f'archive list --limit {PAGE}', '/archive', limit=PAGE)
listing('list a page of events', Scope.OBJECT, f'events --limit {PAGE}', '/events/search', limit=PAGE)
listing('show the status', Scope.SITE, 'status', '/status')
listing('check health', Scope.SITE, 'health', '/attention')
listing('list the connectors', Scope.SITE, 'connector list', '/connectors')
listing('export the configuration', Scope.SITE, 'export', '/export')
listing('export a mailbox', Scope.SITE, 'mailbox export user0 --format mbox', '/mailboxes{member}/mbox')
listing('search people', Scope.SITE, f'people --search {TEAM}00', '/people', filter=f'{TEAM}00')
listing('search mailboxes', Scope.SITE, 'mailbox list --filter size>1M', '/mailboxes/search',
        filter='size>1M')
listing('search a mailbox', Scope.SITE, f'mailbox list {BOB} --filter subject:nowhere',
        '/mailboxes{bob}/entries', filter='subject:nowhere')
listing('search the queue', Scope.SITE, 'queue list --filter to:Zimmer', '/queue', filter='to:Zimmer')
listing('search tracking', Scope.SITE, 'track --filter to:Zimmer', '/track/search', filter='to:Zimmer')
listing('search the archive', Scope.SITE, 'archive list --filter to:Zimmer', '/archive', filter='to:Zimmer')
listing('search events', Scope.SITE, 'events --filter Zimmer', '/events/search', filter='Zimmer')
