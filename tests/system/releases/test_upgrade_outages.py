# SPDX-License-Identifier: Apache-2.0
"""An outage of an AFTN circuit continues after an upgrade, and its messages in doubt can still be repeated.
tests/upgrade/outages.py describes the states."""
import pytest

from aftn.test_aftn_last_received import act, cases, listed, say
from aftn.test_aftn_looped_line import Loop
from aftn.test_half_working_circuits import IMPAIRED, UNIMPAIRED
from harness.aftn import CHECK, Message
from harness.circuit import CHANNEL_UP
from harness.mta import wait_for
from harness.received import DELIVERED
from upgrade import outages, probation, recording
from upgrade.outages import DISTRESS, LOST, WRITTEN, is_blocked

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')
each_release = pytest.mark.parametrize('release', recording.releases('in-doubt.json'), ids=lambda p: p.name)


def start_in_the_outage(x):
    x.gateway.start()
    x.gateway.wait_event(CHANNEL_UP)
    x.gateway.wait_event(IMPAIRED)
    wait_for(lambda: is_blocked(x), 'x400d knows of the outage')


def end_the_outage(x, message_of_the_centre):
    assert not x.gateway.events(UNIMPAIRED)
    say(x, message_of_the_centre)
    x.gateway.wait_event(UNIMPAIRED)


def repeat_lost_messages(x, kind):
    act(x, 'again', kind)
    assert [message for message in x.centre.take(2) if message in LOST] == LOST


@each_release
def test_a_silence_lasts_until_the_centre_is_heard(world, release):
    with outages.opened(world, release, 'silence') as (x, was):
        start_in_the_outage(x)
        assert listed(x, 'silence') == was['listed']
        end_the_outage(x, CHECK)
        repeat_lost_messages(x, 'silence')
        assert not cases(x, 'silence')


@each_release
def test_an_overdue_number_lasts_until_the_centre_names_a_later_one(world, release):
    with outages.opened(world, release, 'not-received') as (x, was):
        start_in_the_outage(x)
        say(x, outages.COMPLAINT)
        assert listed(x, 'not-received') == was['listed']
        repeat_lost_messages(x, 'not-received')
        end_the_outage(x, Message(f'CH LR IBA{x.centre.expected - 1:04}', to=()))
        assert not cases(x, 'not-received')


@each_release
def test_what_a_probation_may_have_lost_is_repeated_once(world, release):
    with outages.opened(world, release, 'in-doubt') as (x, was):
        x.centre.close()
        x.gateway.start()
        assert listed(x, 'in-doubt') == was['listed']

        x.centre.open()
        assert x.centre.take() == [DISTRESS]
        assert not x.tester.received
        say(x, CHECK)
        assert x.centre.texts() == [WRITTEN]
        [report] = x.tester.wait()
        assert (report.subject.hex(), list(report.outcomes.values())) == (was['distress'], [DELIVERED])
        wait_for(lambda: not probation.is_on_probation(x), 'the probation ends')
        assert not cases(x, 'in-doubt')
        x.nothing_more()


@pytest.mark.parametrize('release', recording.releases('looped-line.json'), ids=lambda path: path.name)
def test_a_looped_line_carries_no_mail_until_a_line_test_does_not_return(world, release):
    with outages.opened(world, release, 'looped-line') as (x, was):
        loop, (echoed, queued) = Loop(x), LOST
        x.file(queued)
        x.gateway.start()
        loop.hasten(lambda: loop.frames, 'the gateway uses the line')
        assert b'QJH' in loop.frames[0]
        assert listed(x, 'looped-line') == was['listed']

        loop.end()
        loop.hasten(lambda: x.centre.received, 'the loop ends')
        assert x.centre.take() == [queued]
        act(x, 'again', 'looped-line')
        assert x.centre.take() == [echoed]
        assert not cases(x, 'looped-line')
