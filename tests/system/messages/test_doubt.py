# SPDX-License-Identifier: Apache-2.0
"""No failure is resend-safe once a copy may have left, and x400ctl says when a message may have left."""
import contextlib
import shutil
import socket
import subprocess
import threading

import pytest

from harness.apdu import utc
from harness.api import Api
from harness.doubt import crash_in_transfers
from harness.mta import HANGS, X400CTL, wait_for
from harness.site import Place, site
from harness.tester import Tester

pytestmark = pytest.mark.unrecorded('transfers are broken off')

UNKNOWN_NAME = (1, 0)
NOT_RUNNING, IN_DOUBT = 3, 8


class Routes:
    """London, whose connector to Paris sends nothing. Berne is the backup route to Paris."""

    def __init__(self, world, berne):
        self.here, self.paris, self.berne = Place('london'), Place('paris', country='FR'), berne
        berne.neighbour = self.here
        self.mta = world.mta(self.here, site(self.here, [self.paris, berne.place], schedule='never')).start()
        self.main, self.backup = self.here.connector(self.paris), self.here.connector(berne.place)
        self.mta.ctl('set', self.backup, f'address-spaces+={{space: "{self.paris.space}", cost: 90}}')

    def send(self, *more):
        return self.mta.send('ann', [self.paris.user('bob')], 'order', 'text', *more)

    def send_in_doubt(self):
        sent = self.send()
        crash_in_transfers(self.mta, self.main, self.paris, 1, 'never')
        return sent

    def command(self, *arguments):
        for item in self.mta.queue():
            self.mta.ctl('--yes', 'queue', arguments[0], item['item'], *arguments[1:])

    def failure(self, mts_id):
        def reported():
            [recipient] = Api(self.mta).get('/v1/track/status', id=mts_id[:-1].split(';')[1])['recipients']
            return 'reason' in recipient and recipient

        return wait_for(reported, 'the message has failed')

    def safe_resends(self, *messages):
        return [self.failure(sent).get('resend-safe', False) for sent in messages]

    def bounce_at_berne(self, count):
        wait_for(lambda: len(self.berne.received) == count, 'Berne has the messages')
        self.mta.wait_idle()
        for message in self.berne.take():
            self.berne.report(message, UNKNOWN_NAME)


@pytest.fixture
def routes(world):
    berne = Tester(Place('berne', country='CH'), None)
    with contextlib.closing(berne.server):
        yield Routes(world, berne)


def test_a_bounce_from_the_second_route_says_nothing_about_the_first_copy(routes):
    doubtful, plain = routes.send_in_doubt(), routes.send()
    routes.command('reroute', '--to', routes.backup, '--in-doubt')
    routes.mta.ctl('set', routes.backup, 'schedule=always')
    routes.bounce_at_berne(2)
    assert routes.safe_resends(doubtful, plain) == [False, True]


def test_our_own_bounce_admits_the_doubt_after_a_reroute_and_a_restart(routes):
    doubtful, plain = routes.send_in_doubt(), routes.send()
    routes.command('reroute', '--to', routes.backup, '--in-doubt')
    routes.mta.restart()
    routes.command('return')
    assert routes.safe_resends(doubtful, plain) == [False, True]
    assert routes.failure(doubtful)['reason'] == 'transfer-failure'


def test_a_bounce_of_a_repeated_transfer_may_be_about_the_repetition(routes):
    sent = routes.mta.send('ann', [routes.berne.user('bob')])
    crash_in_transfers(routes.mta, routes.backup, routes.berne.place, 1, 'always')
    routes.bounce_at_berne(1)
    assert routes.safe_resends(sent) == [False]


def restore(mta, file):
    mta.ctl('backup', file)
    mta.stop()
    shutil.rmtree(mta.store)
    assert mta.tool('--restore', file)[0] == 0
    mta.start()


def test_a_restore_puts_every_queued_message_in_doubt(routes, tmp_path):
    mta, held = routes.mta, routes.send()
    routes.command('hold')
    restored = [held, routes.send(), routes.send('--deferred', '+1h')]
    restore(mta, tmp_path / 'backup.tar')
    new = routes.send()
    mta.restart()
    assert [Api(mta).get(f'/v1/queue/{item["item"]}').get('in-doubt', False) for item in mta.queue()
            if item['mts-id'] in (*restored[:2], new)].count(True) == 2
    routes.command('return')
    assert routes.safe_resends(*restored, new) == [False, False, False, True]


def test_cancelling_a_restored_message_does_not_make_it_resend_safe(office, tmp_path):
    def submit(user):
        return office.p3(user).submit([office.user('cy')], utc(2e9, 0x80))

    mta = office.start().mta
    sent = {'ann': submit('ann')}
    restore(mta, tmp_path / 'backup.tar')
    sent['bob'] = submit('bob')
    for user, message in sent.items():
        office.p3(user).cancel(message)
    statuses = [Api(mta).get('/v1/track/status', id=message.local_id) for message in sent.values()]
    assert [status['status'] for status in statuses] == ['not-delivered'] * 2
    assert ['resend-safe' in status['recipients'][0] for status in statuses] == [False, True]


@contextlib.contextmanager
def losing_responses(mta, path, count):
    """Relays connections from a socket at `path` to x400d. The first responses to submissions are lost.
    If count is 0, none is lost, but the socket disappears after the first."""
    def pass_requests(client, server, submissions):
        with contextlib.suppress(OSError):
            while octets := client.recv(65536):
                submissions += [True] * octets.count(b'POST /v1/messages')
                server.sendall(octets)
            server.shutdown(socket.SHUT_WR)

    def relay(client):
        with client, socket.socket(socket.AF_UNIX) as server, contextlib.suppress(OSError):
            server.connect(str(mta.socket))
            submissions = []
            threading.Thread(target=pass_requests, args=(client, server, submissions), daemon=True).start()
            while octets := server.recv(65536):
                if submissions and len(lost) < count:
                    lost.append(octets)
                    break
                if submissions and count == 0:
                    path.unlink(missing_ok=True)
                    octets = octets.replace(b'\r\n', b'\r\nConnection: close\r\n', 1)
                client.sendall(octets)
            client.shutdown(socket.SHUT_RDWR)

    def accept():
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=relay, args=(listener.accept()[0],), daemon=True).start()

    lost = []
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(path))
        listener.listen()
        threading.Thread(target=accept, daemon=True).start()
        yield
        listener.shutdown(socket.SHUT_RDWR)
    assert lost or count == 0


def send_through(path, *more):
    arguments = ['send', '--from', 'ann', '--to', 'bob', '--text', 't', *more]
    return subprocess.run([X400CTL, '--socket', path, *arguments],
                          capture_output=True, text=True, timeout=HANGS, check=False)


def test_send_repeats_a_submission_whose_response_is_lost(world):
    mta = world.single()
    with losing_responses(mta, mta.directory / 'relay', 2):
        done = send_through(mta.directory / 'relay')
    assert (done.returncode, done.stderr) == (0, '')
    assert [entry['mts-id'] for entry in mta.messages('bob')] == [done.stdout.strip()]


def test_send_has_an_exit_status_for_a_message_that_may_have_left(world):
    mta = world.single()
    with losing_responses(mta, mta.directory / 'relay', 1000):
        done = send_through(mta.directory / 'relay')
    assert done.returncode == IN_DOUBT and 'may or may not' in done.stderr
    assert len(mta.messages('bob')) == 1
    assert send_through(mta.directory / 'absent').returncode == NOT_RUNNING


def test_send_has_that_status_if_only_a_blind_copy_has_not_left(world):
    mta = world.single()
    with losing_responses(mta, mta.directory / 'relay', 0):
        done = send_through(mta.directory / 'relay', '--bcc', 'ann')
    assert done.returncode == IN_DOUBT and 'preceding recipients, but not to' in done.stderr
    assert len(mta.messages('bob')) == 1 and not mta.messages('ann')
