# SPDX-License-Identifier: Apache-2.0
"""x400d serves one copy of each companion service. See also tests/cluster/test_copies_on_nodes.py."""
import contextlib
import copy
import pathlib
import shutil
import socket
import subprocess

import pytest

from harness.api import Api
from harness.crossing import letter
from harness.drop import Drop
from harness.mta import Daemon, wait_for
from harness.site import Place

from health.test_side_programs import Aftn, Folders, Internet, Swim

pytestmark = pytest.mark.unrecorded('calls fail on purpose')
NOT_ADMITTED, SWIM_LINK_UP, DROP_FAILS = 20509, 20562, 20805
EACH_SERVICE = pytest.mark.parametrize('kind', [Folders, Internet, Aftn, Swim])


@pytest.fixture
def stack():
    with contextlib.ExitStack() as made:
        yield made


@pytest.fixture
def s(kind, world, stack):
    made = kind(world, stack)
    stack.callback(made.program.kill)
    made.start()
    check_mail(made)
    return made


def arrived(s):
    """Each file in a drop folder has a description."""
    inward, outward = s.arrived()
    return inward, outward // 2 if isinstance(s, Folders) else outward


def check_mail(s, inward=True):
    before = arrived(s)
    if inward:
        s.inward()
    s.outward()
    wait_for(lambda: arrived(s) == (before[0] + inward, before[1] + 1), 'the mail arrives')
    s.mta.wait_idle()


def state_of(program):
    return program.folders if isinstance(program, Drop) else program.state


def marker_of(program):
    return state_of(program) / ('.work/instance' if isinstance(program, Drop) else '.instance')


def copy_alerts(s):
    return [alert for alert in s.api.get('/v1/attention')
            if alert['rule'] == 'second-copy' and alert['level'] != 'solved']


def copy_of(s, stack):
    """The same counterparts, and a state from "cp -a". Only the addresses that it listens on differ."""
    live, other = s.program, copy.copy(s.program)
    Daemon.__init__(other, live.place, live.directory.with_name('copy'), live.prefix)
    other.process = None
    if isinstance(live, Drop):
        other.folders, other.settings = other.directory / 'folders', dict(live.settings)
        other.configure(folders=str(other.folders), log=[{'to': str(other.events_file), 'level': 'info'}])
        other.start = other.__enter__
    else:
        other.state, other.lmtp, spare = other.directory / 'state', other.directory / 'lmtp', Place('spare')
        other.configure({'state': str(other.state), 'p1-listen': f'{spare.address}:{spare.port}',
                         'lmtp': 'lmtp' in live.node and str(other.lmtp) or None,
                         'log': [{'to': str(other.events_file), 'level': 'info'}]})
    live.stop()
    subprocess.run(['cp', '-a', state_of(live), state_of(other)], check=True)
    s.start()
    check_mail(s)
    stack.callback(lambda: other.process and other.kill())
    return other


def wait_refused(s, other):
    """x400drop reports only twice a minute, but also when it stops."""
    event = DROP_FAILS if isinstance(other, Drop) else NOT_ADMITTED
    other.wait_event(event)
    if isinstance(other, Drop):
        s.program.stop()
        s.start()
    [alert] = wait_for(lambda: copy_alerts(s), 'the alert')
    return alert


@EACH_SERVICE
def test_a_copy_takes_no_mail_until_an_operator_chooses_it(s, stack):
    other = copy_of(s, stack)
    other.start()
    alert = wait_refused(s, other)
    host = socket.gethostname()
    assert (f'{state_of(other)} on {host} is refused as a second copy of {state_of(s.program)} on {host}'
            in alert['text'])
    assert f'delete {marker_of(other)} on {host}' in alert['text']
    for _ in range(4):
        check_mail(s)

    # Neither an outage of the live service nor any restart hands the mail to the copy.
    s.program.stop()
    other.stop()
    s.mta.restart()
    refusals = len(other.events(NOT_ADMITTED) + other.events(DROP_FAILS))
    other.start()
    wait_for(lambda: other.events(NOT_ADMITTED)[refusals:] + other.events(DROP_FAILS)[refusals:], 'refused')
    s.start()
    check_mail(s)
    other.stop()
    wait_for(lambda: not copy_alerts(s), 'the alert is resolved')

    s.program.stop()
    marker_of(other).unlink()
    other.start()
    wait_for(lambda: is_served(s, other), 'the copy is served')
    s.start()
    [alert] = wait_for(lambda: copy_alerts(s), 'the former service is refused')
    assert alert['text'].startswith(f'{state_of(s.program)} on ')


def is_served(s, program):
    if isinstance(program, Drop):
        return program.run('status')[0] == 0
    return s.api.get('/v1/gateways')[0]['state'] != 'stopped'


@pytest.mark.parametrize('kind', [Internet, Swim])
def test_a_copy_asks_before_it_takes_mail_but_a_restarted_gateway_does_not(s, stack):
    """Only the control socket is out of reach, so x400d would accept the mail of both."""
    other = copy_of(s, stack)
    s.program.stop()
    for program in other, s.program:
        program.configure({'control': str(other.directory / 'missing')})
        program.start()
    assert 'has yet to confirm' in other.wait_event(NOT_ADMITTED)[0]['text']
    for _ in range(4):
        check_mail(s, inward=isinstance(s, Swim))
    assert not s.program.events(NOT_ADMITTED)
    assert not other.events(SWIM_LINK_UP)
    if isinstance(s, Internet):
        s.gateway = other
        [reply] = s.post(letter('deferred'))
        assert reply.startswith('4') and 'has not confirmed' in reply


@pytest.mark.parametrize('kind', [Swim])
def test_a_gateway_asks_again_after_a_boot_but_not_after_a_step_of_the_clock(s, monkeypatch):
    s.program.stop()
    s.mta.stop()
    s.calendar.advance(600)
    links = len(s.program.events(SWIM_LINK_UP))
    s.start()
    s.program.wait_event(SWIM_LINK_UP, links + 1)
    assert not s.program.events(NOT_ADMITTED)

    # So far the gateway has read the kernel's file. It must have saved the ID that is in the file.
    s.program.stop()
    monkeypatch.setenv('X400_BOOT_ID', pathlib.Path('/proc/sys/kernel/random/boot_id').read_text().strip())
    s.start()
    s.program.wait_event(SWIM_LINK_UP, links + 2)
    assert not s.program.events(NOT_ADMITTED)

    s.program.stop()
    monkeypatch.setenv('X400_BOOT_ID', 32 * 'b')
    s.start()
    s.program.wait_event(NOT_ADMITTED)
    s.mta.start()
    check_mail(s)


def kill_when_idle(s):
    """Mail that has arrived but is not yet confirmed would be repeated by an older state."""
    s.program.stop()
    s.start()
    s.program.kill()


@pytest.mark.parametrize('kind', [Folders, Internet, Swim])
def test_a_directory_that_is_replaced_and_put_back_needs_no_step(s):
    state = state_of(s.program)
    original = state.with_name('original')
    kill_when_idle(s)
    state.rename(original)
    shutil.copytree(original, state, symlinks=True)
    s.start()
    check_mail(s)
    kill_when_idle(s)
    shutil.rmtree(state)
    original.rename(state)
    s.start()
    check_mail(s)
    assert not s.program.events(NOT_ADMITTED) and not copy_alerts(s)


class Reports:
    """Reports of drop folders on hosts that a test cannot have."""

    def __init__(self, world):
        self.mta, self.mailbox = world.single(), 'ann'
        self.mta.ctl('set', 'ann', 'drop-folders=true')

    def send(self, identity, host, valid_s=110, run=None):
        instance = {'id': identity, 'run': run or host, 'host': host, 'directory': '/spool', 'marker': 'm'}
        report = {'drop-mailbox': self.mailbox, 'folders': 'one', 'valid-s': valid_s, 'instance': instance}
        return Api(self.mta).ask('POST', '/v1/observations', report).status


@pytest.mark.parametrize('identity', ['a', 'b'], ids=['same-disk', 'copied-files'])
def test_a_failover_with_the_store_is_served_at_once(world, identity):
    reports = Reports(world)
    for _ in 'twice':
        for instance in ('a', 'node-a'), (identity, 'node-b'):
            assert reports.send(*instance, run=str(reports.mta.process.pid)) == 200
            reports.mta.restart()


def test_a_copy_stays_refused_after_a_rename_and_after_many_others(world):
    reports = Reports(world)
    assert [reports.send(*instance) for instance in [('a', 'live'), ('b', 'spare')] * 2] == [200, 409] * 2
    wait_for(lambda: reports.send('a', 'live') == 200 and reports.send('b', 'spare') == 409 and
             'second-copy' in str(Api(reports.mta).get('/v1/attention')), 'the alert')
    reports.mta.ctl('rename', 'ann', 'edi')
    reports.mailbox = 'edi'
    for number in range(40):
        assert reports.send(str(number), 'other') == reports.send('b', 'spare') == 409
    assert reports.send('a', 'live', valid_s=0) == 200
    assert reports.send('b', 'spare') == 409
    assert reports.send('a', 'live') == 200


def test_a_report_without_an_instance_is_served_and_a_malformed_one_is_not(world):
    reports = Reports(world)
    assert reports.send('a', 'live') == 200
    Api(reports.mta).post('/v1/observations', {'drop-mailbox': 'ann', 'folders': 'one', 'valid-s': 60})
    assert reports.send(1, 'live') == reports.send('x' * 100, 'live') == 400
