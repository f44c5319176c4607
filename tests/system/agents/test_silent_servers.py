# SPDX-License-Identifier: Apache-2.0
"""A server that stops answering neither makes a client look hung, nor delays its stop. The timeouts are
longer than the harness waits for a process to end."""
import os
import subprocess
import threading

import pytest

from harness.drop import Drop, RemoteDrop
from harness.mta import BUILD, wait_for
from harness.wire import Wire
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('connections stall')
LOGGED_IN, TROUBLE = 20700, 20805


@pytest.fixture
def wire(office):
    """It stalls at the first piece that contains stalls_at."""
    def stall(data):
        if made.stalls_at in data:
            made.has_stalled = True
            return is_over.wait()
        return False

    is_over = threading.Event()
    with Wire(office.start().address, office.port) as made:
        made.cuts, made.stalls_at, made.has_stalled = stall, b'secret', False
        yield made
        is_over.set()


@pytest.fixture
def drop(office, wire):
    return RemoteDrop(office.mta, 'ann', {'p': office.user('bob')}, wire.at, timeout=3600)


def test_a_waiting_login(drop, wire, tmp_path):
    calendar = Calendar(tmp_path / 'calendar')
    drop.prefix = [*calendar.prefix, *drop.prefix]
    with drop:
        wait_for(lambda: wire.has_stalled and drop.run('status')[0] == 0, 'the first status')
        calendar.elapse(300)
        wait_for(lambda: drop.run('status')[0] == 0, 'the status is renewed')
    assert wire.calls == 1 and not drop.events(TROUBLE)


def test_a_waiting_login_does_not_end_a_fault(drop, wire):
    drop.configure(alert_grace=0)
    wire.refused = range(2)
    assert drop.run('--once')[0] == 1
    before = (drop.folders / '.health').read_text()
    with drop:
        wait_for(lambda: (drop.folders / '.health').read_text() != before, 'the status is renewed')
        code, said = drop.run('status')
        assert code == 2 and wire.at in said


@pytest.mark.parametrize('overtake', ['none', 'all'])
def test_a_stalled_upload_is_repeated_after_a_stop(office, drop, wire, overtake):
    drop.settings['partners']['p'].update({'send-as': 'binary', 'check': 'none'})
    drop.configure(overtake=overtake)
    wire.stalls_at = b'large' * 3
    drop.put('p', 'order', b'large' * (4 << 20))
    with drop:
        wait_for(lambda: wire.has_stalled, 'the upload')
    wire.cut_at(None)
    assert drop.once().states('p') == ['delivered'] and len(office.mta.messages('bob')) == 1


def test_an_unconfirmed_submission_is_not_repeated_after_a_stop(office, drop, wire):
    wire.stalls_at = b'an order'
    drop.put('p', 'order', b'an order')
    with drop:
        wait_for(lambda: wire.has_stalled, 'the submission')
    wire.cut_at(None)
    assert 'may or may not' in drop.once().run('status')[1] and not office.mta.messages('bob')


def test_a_frozen_x400d(world):
    mta = world.single()
    drop = Drop(mta, 'ann', {'p': mta.place.user('bob')})
    with mta.paused(), drop:
        wait_for(lambda: 'is starting' in drop.run('status')[1], 'the first status')
    assert not drop.events(TROUBLE)


@pytest.mark.parametrize('stage', ['login', 'idle'])
def test_x400ua_can_be_interrupted(office, wire, tmp_path, stage):
    if stage == 'idle':
        wire.stalls_at = b'not before the login'
    command = [BUILD / 'src/prog/x400ua/x400ua', '--profile', tmp_path / 'none', '--server', wire.at,
               '--user', office.user('ann'), '--timeout', '3600', 'wait']
    with subprocess.Popen(command, env={**os.environ, 'X400UA_PASSWORD': 'secret'}) as client:
        try:
            wait_for(lambda: wire.has_stalled or office.mta.events(LOGGED_IN), 'the login')
            wire.stalls_at = b''
            client.terminate()
            wait_for(lambda: client.poll() is not None, 'x400ua ends')
        finally:
            client.kill()
