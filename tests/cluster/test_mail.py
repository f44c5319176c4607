# SPDX-License-Identifier: Apache-2.0
"""One set of mailboxes, keys and tokens, and one gateway."""
import concurrent.futures
import contextlib
import http.client
import signal
import smtplib

import pytest

from harness.api import Api
from harness.crossing import SENDER, letter
from harness.gateway import DOMAIN, Gateway, gateway_address, gateway_objects
from harness.lab import HOSTS, PORT
from harness.mta import HANGS, CtlError, wait_for
from harness.p1client import P1Client, P1Error
from harness.p1server import P1Server, Responder
from harness.pki import AUTHORITY, Certificate
from harness.site import Place
from harness.steps import MailServer
from harness.strong import credentials, token
from messages.test_stored_mail import tour
from recovery.test_mailbox_restore import upload_records

STRONG_REFUSED = 20385


def delete_between_attempts(node):
    """Deletes the queued message, or returns False if it is being transferred."""
    try:
        node.ctl('queue', 'delete', node.queue()[0]['id'])
    except CtlError as error:
        if 'a transfer is in progress' not in str(error):
            raise
        return False
    return True


def insist(node, *request, **params):
    """As a careful client does."""
    def answer():
        with contextlib.suppress(OSError, http.client.HTTPException):
            got = Api(node).ask(*request, **params)
            assert got.status in (200, 503), got.body
            return got.status == 200 and [got.body]
    return wait_for(answer, f'{node.name} answers', every=0.05)[0]


def submit(lab, node, key, *to):
    return insist(node, 'POST', '/v1/messages',
                  {'originator': lab.place.user('ann'), 'content-type': 'unidentified', 'content': 'MAA=',
                   'recipients': [{'address': address, 'report': 'none'} for address in to]},
                  {'Idempotency-Key': str(key)})['mts-id']


def entries(lab, user, **params):
    return insist(lab.up[-1], 'GET', f'/v1/mailboxes{lab.place.mailbox(user)}', **params)


@pytest.mark.threads
def test_a_poller_sees_each_submission_once(lab, form):
    """Each goes to two nodes at once, and one of the three is killed meanwhile."""
    def poll():
        seen.extend(entries(lab, 'ann', after=seen[-1]['id'] if seen else 0))
        return len(seen)

    count, seen, to = form.pick(40, 2000), [], [lab.place.user(user) for user in ('ann', 'bob')]
    lab.ask('set', 'bob', f'quota={count // 4}')
    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        answers = pool.map(lambda n: submit(lab, lab.nodes[n % 3], n // 2, *to), range(2 * count))
        while len(seen) < count:
            before = len(seen)
            wait_for(lambda: poll() > before, 'further entries', every=0.002)
            if before < count // 2 <= len(seen):
                lab.end(lab.nodes[0], signal.SIGKILL)
                lab.spawn(lab.nodes[0])
        answers = list(answers)
    assert answers[::2] == answers[1::2] and submit(lab, lab.nodes[0], 0, *to) == answers[0]
    assert poll() == count and {entry['mts-id'] for entry in seen} == set(answers)
    assert len(entries(lab, 'bob')) == count // 4
    with concurrent.futures.ThreadPoolExecutor(2) as pool:  # what goes meanwhile is not listed in part
        box = f'/v1/mailboxes{lab.place.mailbox("ann")}'
        for entry in reversed(seen):
            last = pool.submit(Api(lab.nodes[1]).ask, 'DELETE', f'{box}/{entry["id"]}')
        while not last.done():
            listed = entries(lab, 'ann') + insist(lab.nodes[2], 'GET', f'{box}/entries')['items']
            assert all('mts-id' in entry for entry in listed)


def test_a_token_counts_once_before_its_note_is_there(lab, tmp_path):
    """A trigger drops the notes, as if each were still on its way from another node."""
    class Signer(Responder):
        def credentials(self, _argument):
            shown.append(replays.pop() if replays else signed())
            return shown[-1]

    def signed():
        return credentials(theirs, token(lab.place.name))

    def bind(node, octets):
        with lab.network.inside('caller'):
            client = P1Client(lab.addresses_of(node)[0], PORT)
        with client:
            client.credentials = octets
            client.bind(lab.caller.name)
            client.release()
        return octets

    def refuse(node, octets):
        with pytest.raises(P1Error) as error:
            bind(node, octets)
        assert 'bind error 2' in str(error.value)

    root = Certificate(tmp_path, 'Root', AUTHORITY)
    ours, theirs = root.issue(lab.place.name), root.issue(lab.caller.name)
    lab.ask('set', lab.place.stack, f'trust-anchors={root.path}', *map('='.join, ours.attributes().items()))
    lab.ask('set', 'to caller', 'authentication=strong', 'association-lifetime=0')
    lab.database.sql("CREATE FUNCTION x400.no() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';"
                     "CREATE TRIGGER skip BEFORE INSERT ON x400.notes FOR EACH ROW WHEN (NEW.topic = 'token')"
                     ' EXECUTE FUNCTION x400.no()')
    first, second = lab.others(lab.home('caller'))
    shown, received, replays = [], [], [lab.undisturbed(lambda: bind(first, signed()))]
    lab.undisturbed(lambda: refuse(second, replays[0]))
    with lab.network.inside('caller'):
        lab.callback(P1Server(lab.caller, lambda _: received.append(shown[-1]), Signer).close)
    submit(lab, first, 1, lab.caller.user('bob'))
    wait_for(lambda: received, 'it goes to who has a new token')
    assert shown[0] not in received
    lab.undisturbed(lambda: refuse(first, received[0]))
    assert {event['fields']['check'] for event in lab.events(STRONG_REFUSED)} == {'replay'}


def test_one_gateway_serves_all_nodes(lab):
    def post():
        with contextlib.suppress(smtplib.SMTPException), smtplib.LMTP(
                str(gateway.lmtp), local_hostname='mail.example.org', timeout=HANGS) as client:
            to = f'/S=bob/O=Test/PRMD={here.prmd}/C={here.country}/@{DOMAIN}'
            return not client.sendmail(SENDER, to, letter('again'))

    def send(node):
        mails = len(server.mails)
        lab.undisturbed(lambda: node.send(
            here.user('ann'), [f'/RFC-822=eve(a)example.org{gateway_address(here)}'], 'test', 'text'))
        wait_for(lambda: server.mails[mails:], 'it reaches the mail server')

    def seen_by(node):
        [seen] = node.ctl('gateway', 'list')
        return seen['state'], seen.get('source')

    here, gate, (beside, called, heir) = lab.place, Place('gate', HOSTS['ex1'], 10102), lab.nodes
    insist(beside, 'POST', '/v1/apply', {'objects': gateway_objects(here, gate)})
    with lab.network.inside(beside.name):
        server = lab.enter_context(contextlib.closing(MailServer('127.0.0.1')))
    gateway = Gateway(gate, lab.directory / 'gate', beside,
                      {'smtp': str(server), 'mta': f'{lab.addresses[1]}:{PORT}'}, lab.network.on(beside.name))
    lab.callback(gateway.kill)
    gateway.start()
    wait_for(post, 'the gateway takes it', every=0.2)
    for node in lab.nodes:
        wait_for(lambda: seen_by(node) == ('running', 'told'), 'every node knows that it runs', every=0.2)
    server.deferred.add('grey@example.org')
    lab.undisturbed(lambda: called.send(
        here.user('ann'), [f'/RFC-822=grey(a)example.org{gateway_address(here)}'], 'test', 'text'))
    for node in lab.nodes:
        wait_for(lambda: [server.deferral in item['reason'] for item in node.queue()] == [True],
                 'every node has the words of the mail server', every=0.2)
    lab.undisturbed(lambda: wait_for(lambda: delete_between_attempts(called), 'it is deleted', every=0.2))
    lab.end(called, signal.SIGTERM)
    lab.hand_over(called, heir)
    wait_for(post, 'its repetition reaches another node', every=0.2)
    assert len(entries(lab, 'bob')) == 1
    lab.end(beside, signal.SIGTERM)
    send(heir)
    assert not post()
    wait_for(lambda: seen_by(heir) == ('blocked', 'tested'), 'the other nodes miss it', every=0.2)


def test_the_guide_to_stored_mail(lab, tmp_path):
    tour(*lab.nodes[:2], tmp_path)


def test_a_deleted_entry_is_restored_on_another_node(lab):
    upload_records(*lab.nodes[:2])
