# SPDX-License-Identifier: Apache-2.0
"""When x400drop tries again after its server has failed, in virtual time."""
import contextlib
import itertools
import pathlib
import signal

import pytest

from harness.drop import Drop, RemoteDrop
from harness.mta import wait_for
from harness.office import PASSWORD
from harness.wire import Wire
from upgrade.clock import Calendar

pytestmark = [pytest.mark.unrecorded('lines are cut'), pytest.mark.plain('it preloads a library')]

STATUS, TROUBLE = 20802, 20805
ALWAYS = range(1 << 30)


class Rounds:
    """Moves the clock of x400drop between its rounds. Real time passes too, so the skipped seconds are a
    lower bound of what x400drop sees, and the calendar is exact."""

    def __init__(self, drop):
        self.drop, self.calendar = drop, Calendar(drop.directory / 'clock')
        drop.prefix = self.calendar.prefix

    def is_asleep(self):
        """x400drop blocks SIGHUP except while it waits for its next round. While the kernel delivers the
        signal, it is briefly neither pending nor blocked, but the process is then not sleeping."""
        lines = pathlib.Path(f'/proc/{self.drop.process.pid}/status').read_text().splitlines()
        masks = [int(line.split()[1], 16) for line in lines if line.startswith(('SigBlk', 'ShdPnd'))]
        is_sleeping = any(line.split()[:2] == ['State:', 'S'] for line in lines)
        return is_sleeping and not any(mask & 1 << signal.SIGHUP - 1 for mask in masks)

    def skip(self, seconds):
        wait_for(self.is_asleep, 'the end of the round', every=0.002)
        self.calendar.elapse(seconds)
        self.drop.process.send_signal(signal.SIGHUP)
        wait_for(self.is_asleep, 'the next round', every=0.002)

    def until(self, condition, seconds, step=1):
        for _ in range(int(seconds // step)):
            self.skip(step)
            if condition():
                return
        raise AssertionError(f'not within {seconds} s: {self.drop.run("status")[1]}')


@pytest.fixture
def wire(office):
    with Wire(office.start().address, office.port) as made:
        yield made


@pytest.fixture
def drop(office, wire):
    return RemoteDrop(office.mta, 'ann', {'p': office.user('bob'), 'q': office.user('cy')}, wire.at)


@contextlib.contextmanager
def running(drop):
    rounds = Rounds(drop)
    with drop:
        rounds.skip(0)
        yield rounds


def is_sent(drop, name, partner='p'):
    return drop.states(partner, name) in (['pending'], ['sent'], ['delivered'])


def fill_store(mta, is_full=True):
    mta.ctl('set', mta.place.server, f'minimum-free-disk={60000000 if is_full else 1}')


def test_mail_resumes_soon_after_each_outage_of_the_provider(drop, wire):
    """Each outage ends just after an attempt, which is the worst moment."""
    with running(drop) as rounds:
        for outage, step in (1200, 20), (40, 1), (8, 1):
            began, logged, wire.refused = rounds.calendar.now(), len(drop.events(TROUBLE)), ALWAYS
            drop.put('p', str(outage))
            for _ in range(outage // step):
                rounds.skip(step)
            rounds.until(lambda calls=wire.calls: wire.calls > calls, 300)
            wire.refused = ()
            rounds.until(lambda name=str(outage): is_sent(drop, name),
                         max(3, (rounds.calendar.now() - began) / 10))
            assert len(drop.events(TROUBLE)) - logged <= 4
    assert 'x400drop withdraw' not in str(drop.events(TROUBLE))


@pytest.mark.parametrize('fault', ['selector', 'busy', 'hangs up'])
def test_a_provider_that_rejects_the_bind_is_tried_ever_more_seldom(office, drop, wire, fault):
    with contextlib.ExitStack() as stack:
        if fault == 'busy':
            office.mta.ctl('set', 'ann', 'max-associations=1')
            stack.callback(office.p7('ann').release)
        elif fault == 'hangs up':
            wire.cuts = lambda data: PASSWORD.encode() in data
        else:
            office.mta.ctl('set', office.stack, 't-selector=ours')
            drop.configure(provider={**drop.settings['provider'], 't-selector': 'other'})
        rounds = Rounds(drop)
        began = rounds.calendar.now()
        with drop:
            rounds.until(lambda: wire.calls >= 5, 100)
        assert rounds.calendar.now() - began >= 5 + 10 + 20 + 40


@pytest.mark.parametrize('has_provider', [False, True], ids=['local', 'provider'])
def test_a_deferred_file_leaves_as_soon_as_the_server_has_restarted(office, request, has_provider):
    if has_provider:
        drop = request.getfixturevalue('drop')
        drop.configure(provider={**drop.settings['provider'], 'poll': 3600})
    else:
        drop = Drop(office.start().mta, 'ann', {'p': office.user('bob')})
    fill_store(office.mta)
    drop.put('p', 'order')
    with running(drop) as rounds:
        for _ in range(8):
            rounds.skip(200)
        assert drop.states('p') == ['waiting']
        fill_store(office.mta, False)
        office.mta.kill()
        rounds.skip(3600)
        office.mta.start()
        rounds.until(lambda: is_sent(drop, 'order'), 2)


def test_a_restart_does_not_begin_the_settle_time_again(office):
    drop = Drop(office.start().mta, 'ann', {'p': office.user('bob')}, settle=3000)
    rounds = Rounds(drop)
    drop.put('p', 'before')
    rounds.calendar.elapse(2000)
    with drop:
        rounds.skip(0)
        rounds.skip(500)
        assert drop.states('p') == []
        drop.put('p', 'after')  # By its timestamp, this file is just as old.
        rounds.until(lambda: is_sent(drop, 'before'), 1000, step=100)
        rounds.skip(500)
        assert drop.states('p', 'after') == []


def test_a_submission_resets_the_delay_after_a_lost_association(office, drop):
    drop.configure(provider={**drop.settings['provider'], 'poll': 3600})
    with running(drop) as rounds:
        for name in 'abcd':
            office.mta.kill()
            office.mta.start()
            drop.put('p', name)
            rounds.until(lambda name=name: is_sent(drop, name), 4)


def test_a_provider_that_defers_everything_for_hours_fails_no_file(office, drop):
    drop.configure(retry_limit=240)
    drop.put('q', 'before')
    with running(drop) as rounds:
        rounds.until(lambda: is_sent(drop, 'before', 'q'), 10)
        fill_store(office.mta)
        for name in '123':
            drop.put('p', name)
        for _ in range(36):
            rounds.skip(600)
        assert drop.states('p') == ['waiting']
        fill_store(office.mta, False)
        rounds.until(lambda: is_sent(drop, '3'), 900, 60)
    assert [event['fields']['file'] for event in drop.events(STATUS)
            if event['fields']['state'] == 'sent'] == ['before', '1', '2', '3']


def test_the_pause_grows_with_each_lost_submission_and_ends_by_itself(office, drop, wire):
    def loses(data):
        if b'lost' in data:
            times.append(rounds.calendar.now())
        return b'lost' in data

    times, wire.cuts = [], loses
    with running(drop) as rounds:
        for name in '1234567':
            drop.put('p', name, b'lost')
        rounds.until(lambda: len(times) == 7, 80 * 60, 20)
        drop.put('q', 'next')
        rounds.until(lambda: 'CRITICAL - sending is paused' in drop.run('status')[1], 120, 20)
        rounds.until(lambda: is_sent(drop, 'next', 'q'), 25 * 60, 20)
        drop.put('q', 'last')
        rounds.until(lambda: is_sent(drop, 'last', 'q'), 3)
    pauses = [(later - earlier + 10) // 60 for earlier, later in itertools.pairwise(times)]
    assert pauses[1:] == [3, 6, 12, 24, 24] and not office.mta.messages('bob')
