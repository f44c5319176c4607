# SPDX-License-Identifier: Apache-2.0
"""The state of x400-admin, and the routes that it answers by itself."""
import base64
import contextlib
import hmac
import itertools
import json
import ssl
import urllib.parse

from harness.console import ACCOUNTS, PASSWORD, Client, Console, fingerprint, frames, trust
from harness.mta import wait_for
from harness.site import Place, site
from upgrade import clock, recording
from upgrade.compare import fields

SECRET = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ'
STEP_S = 30


def code(step, secret=SECRET):
    mac = hmac.digest(base64.b32decode(secret), step.to_bytes(8, 'big'), 'sha1')
    return f'{int.from_bytes(mac[mac[-1] & 15:][:4], "big") % 2**31 % 10**6:06}'


def step_now():
    return int(clock.now()) // STEP_S


def browser(console, cookie=None):
    """The certificate is not judged by the true calendar; a test compares its fingerprint."""
    client = Client(console, headers={'Cookie': cookie})
    client.tls.check_hostname = False
    client.tls.verify_mode = ssl.CERT_NONE
    return client


def signed_in(console, name, **more):
    client = browser(console)
    answer = client.sign_in(name, **more)
    assert answer.status == 200, answer
    return client


def new_mta(world, name):
    place = Place('london', port=1)
    return trust(world.mta(place, site(place, stack={'port': 0}), name))


def record(world, out):
    """x400d goes first, so that an event waits for it, and a used code is known to the console alone."""
    mta = new_mta(world, 'desk').start()
    console = Console(mta).start()
    try:
        console.account('ada', 'administrator', contents=True)
        console.account('otto', 'operator', totp_secret=SECRET)
        console.account('vera', display_name='Vera')
        console.account('wall', wall_screens=['127.0.0.1'])
        console.account('gone', enabled=False)
        clients = {name: signed_in(console, name) for name in ('ada', 'vera', 'wall')}
        clients['vera'].ask('PATCH', '/preferences', {'theme': 'dark', 'singleKeys': True})
        export = mta.ctl('export', '--secrets')
        wait_for(lambda: 'dark' in (console.state / 'state.json').read_text(), 'the preferences are saved')
        mta.stop()
        step = step_now()
        clients['otto'] = signed_in(console, 'otto', code=code(step))
        facts = {'export': export, 'spent-step': step, 'sessions': clients['ada'].get('/sessions'),
                 'cookies': {name: client.headers['Cookie'] for name, client in clients.items()},
                 'accounts': {name: client.get('/session')['account'] for name, client in clients.items()},
                 'fingerprint': fingerprint(console.certificate)}
    finally:
        console.stop()
    recording.pack(console.state, out / 'console.tar.xz')
    recording.write(out / 'console.json', {**facts, 'made-ms': clock.now_ms()})


@contextlib.contextmanager
def unpacked(world, release):
    """(a console over the recorded state, what the release said of it). Neither it nor x400d runs yet."""
    was = recording.read(release / 'console.json')
    mta = new_mta(world, 'desk')
    mta.write_site(was['export'])
    recording.unpack(release / 'console.tar.xz', mta.directory)
    console = Console(mta)
    with clock.set_to(was['made-ms']):
        try:
            yield console, was
        finally:
            if console.process:
                console.stop()


# ---- the routes ------------------------------------------------------------------------------------

class Tour:
    """Asks x400-admin, and notes the status and the fields of each answer."""

    def __init__(self, client):
        self.client, self.seen = client, {}

    def ask(self, method, path, /, body=None, named=None, **parameters):
        query = '?' + urllib.parse.urlencode(parameters) if parameters else ''
        answer = self.client.ask(method, path + query, body)
        asked = sorted({*parameters, *(body if isinstance(body, dict) else ())})
        self.seen[' '.join([method, named or path, *asked])] = {
            'status': answer.status, 'type': answer.headers['Content-Type'],
            'fields': [] if isinstance(answer.body, bytes) else fields(answer.body),
            'error': answer.body['error'] if answer.status >= 400 else None}
        return answer.body

    def mail(self, mta):
        place = mta.place
        form = {'from': place.mailbox('ann'), 'to': [place.user('bob')], 'cc': [place.user('ann')],
                'bcc': [place.user('ann')], 'subject': 'Lunch', 'text': 'At noon?', 'priority': 'urgent',
                'report': 'delivery', 'attachments': [{'name': 'menu.bin', 'length': 3}]}
        self.ask('POST', '/compose', json.dumps(form).encode() + b'\n\0\1\2')
        entry = mta.wait_messages('bob', 1)[0]['id']
        box = f'/v1/mailboxes{place.mailbox("bob")}'
        self.ask('GET', '/decode/tree', of=f'{box}/{entry}/content', syntax='ipm')
        reading = self.ask('GET', '/decode/reading', of=f'{box}/{entry}/content')
        self.ask('GET', '/decode/part', of=f'{box}/{entry}/content', path=reading['parts'][1]['path'])
        subjects = self.ask('GET', '/decode/subjects', of=f'{box}/heads', ids=entry)
        self.seen['GET /decode/subjects ids of']['fields'] = fields({'{id}': subjects[str(entry)]})
        self.ask('GET', '/export/archive', filter='direction:sent')
        for selector in 'ids', 'except':
            self.ask('GET', '/export/archive', filter='direction:sent', **{selector: 1})
        later = {**form, 'attachments': [], 'in-reply-to': reading['id'], 'bcc': [],
                 'forward': {'mailbox': place.mailbox('bob'), 'id': entry},
                 'deferred-until-ms': clock.now_ms() + 3600_000}
        self.ask('POST', '/compose', json.dumps(later).encode() + b'\n', '/compose, a deferred reply')
        probe = {'from': form['from'], 'to': form['to'], 'probe': True}
        self.ask('POST', '/compose', json.dumps(probe).encode() + b'\n', '/compose, a probe')

    def receipts(self, mta):
        mta.send(mta.place.user('ann'), [mta.place.user('bob')], 'confirmed', 'x', '--receipt')
        mta.ctl('mailbox', 'confirm', 'bob', 'last')
        [entry] = mta.wait_messages('ann', 3)[2:]
        found = self.ask('GET', '/decode/receipts', of=f'/v1/mailboxes{mta.place.mailbox("ann")}/heads',
                         ids=entry['id'])
        self.seen['GET /decode/receipts ids of']['fields'] = fields({'{id}': found[str(entry['id'])]})

    def live(self):
        """The members of a snapshot are the answers of routes of x400d, and depend on the moment."""
        with self.client.open('GET', '/live') as stream:
            (_, first, snapshot), (_, second, _) = itertools.islice(
                (frame for frame in frames(stream) if frame[1] != 'event'), 2)
        self.seen['GET /live'] = {'events': [first, second], 'members': sorted(snapshot),
                                  'link': fields(snapshot['link'])}

    def account(self, console):
        signed_in(console, 'vera')
        self.ask('POST', '/session/activity')
        self.ask('PATCH', '/preferences', {'theme': 'dark'})
        self.ask('GET', '/session')
        other = next(s['id'] for s in self.ask('GET', '/sessions')['sessions'] if not s['own'])
        self.ask('DELETE', f'/sessions/{other}', named='/sessions/{id}')
        self.ask('POST', '/totp/secret', named='/totp/secret, without the password again')
        self.client.sign_in('ada')
        self.ask('POST', '/password', {'account': ACCOUNTS + 'vera', 'password': 'another horse'})
        new_account = {'account': ACCOUNTS + 'otto', 'password': PASSWORD, 'create': {'role': 'operator'}}
        review = self.ask('POST', '/password', new_account, **{'dry-run': 1})
        self.ask('POST', '/password', new_account, comment='new', **{'if-revision': review['revision']})
        secret = self.ask('POST', '/totp/secret')['secret']
        step = step_now()
        self.ask('POST', '/totp', {'secret': secret, 'code': code(step, secret)})
        self.ask('POST', '/session', {'name': 'ada', 'password': PASSWORD, 'code': code(step + 1, secret)})
        self.ask('DELETE', '/session')


def routes(world):
    """x400-admin has no description of itself, so each route is called, with all its parameters."""
    mta = new_mta(world, 'tour').start()
    page = mta.directory / 'page'
    page.mkdir()
    (page / 'index.html').write_text('<!doctype html>')
    console = Console(mta, page=page, peers=[{'name': 'PARIS', 'url': f'https://{mta.place.address}:1'}])
    console.start()
    try:
        tour = Tour(browser(console))
        wait_for(lambda: all(map(tour.client.get('/session').get, ('mta-name', 'first-account'))),
                 'the console knows its MTA')
        tour.ask('GET', '/session', named='/session, signed out')
        console.account('ada', 'administrator', contents=True)
        console.account('vera')
        tour.ask('GET', '/')
        tour.ask('HEAD', '/')
        tour.ask('GET', '/api/v1/status', named='/api/v1/status, signed out')
        tour.ask('POST', '/session', {'certificate': True})
        tour.ask('POST', '/session', {'name': 'ada', 'password': PASSWORD})
        tour.ask('GET', '/api/v1/status')
        tour.ask('GET', '/api/metrics')
        tour.ask('GET', '/peers/PARIS/v1/status', named='/peers/{name}/v1/status, which is down')
        tour.live()
        tour.mail(mta)
        tour.receipts(mta)
        tour.account(console)
        return tour.seen
    finally:
        console.stop()
