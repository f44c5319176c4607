# SPDX-License-Identifier: Apache-2.0
"""Copies of a companion service that report to different nodes. A test cannot clone a disk, so it sends the
reports of x400drop itself. tests/system/health/test_second_copies.py has the real services."""
import contextlib
import signal

import pytest

from harness.api import Api
from harness.mta import X400D, Daemon, Mta, wait_for
from health.test_second_copies import NOT_ADMITTED, check_mail
from health.test_side_programs import Aftn, Folders, Internet, Swim


class Reporter:
    def __init__(self, node, identity, valid_s=110):
        self.node, self.identity, self.valid_s, self.run = node, identity, valid_s, 0

    def is_served(self, valid_s=None):
        instance = {'id': self.identity, 'run': f'{self.node.name} {self.run}', 'host': self.node.name,
                    'directory': '/var/spool/x400drop', 'marker': '.work/instance'}
        answer = Api(self.node).ask('POST', '/v1/observations', {
            'drop-mailbox': 'ann', 'folders': 'one', 'instance': instance,
            'valid-s': self.valid_s if valid_s is None else valid_s})
        assert answer.status in (200, 409), answer.body
        return answer.status == 200

    def stop(self):
        self.is_served(valid_s=0)
        self.run += 1


def copy_alerts(lab):
    return [alert for alert in Api(lab.up[0]).get('/v1/attention') if alert['rule'] == 'second-copy'
            and alert['level'] != 'solved']


def serve_on_first_node(lab, **options):
    first = lab.nodes[0]
    lab.start(first)
    first.ask('set', 'ann', 'drop-folders=true')
    live = Reporter(first, 'original', **options)
    assert live.is_served()
    wait_for(lambda: lab.database.sql("SELECT 1 FROM x400.notes WHERE topic = 'service-instance'"),
             'the other nodes can know of it')
    return live


def wait_for_alert(lab, live, copy):
    def find():
        assert live.is_served() and not copy.is_served()
        return copy_alerts(lab)

    [alert] = wait_for(find, 'the alert', every=0.5)
    assert f'on {copy.node.name} is refused as a second copy of ' in alert['text']
    assert f' on {live.node.name}. ' in alert['text']


@pytest.mark.parametrize('identity', ['restored', 'original'], ids=['restored', 'cloned'])
def test_a_copy_on_another_node_stays_refused(cold, identity):
    live, copy = serve_on_first_node(cold), Reporter(cold.nodes[1], identity)
    cold.start(copy.node)
    wait_for_alert(cold, live, copy)

    live.stop()
    cold.end(live.node, signal.SIGTERM)
    copy.run += 1
    assert not copy.is_served()
    cold.start(live.node)
    wait_for_alert(cold, live, copy)
    copy.stop()
    wait_for(lambda: not copy_alerts(cold), 'the alert is resolved', every=0.5)


def test_a_copy_does_not_take_over_because_of_a_stop_that_is_over(cold):
    """A node reads the reports to the other nodes for its alerts, but at most every five seconds."""
    live, copy = serve_on_first_node(cold), Reporter(cold.nodes[1], 'restored')
    stopped = """SELECT 1 FROM x400.notes WHERE topic = 'service-instance'
                 AND position('"valid-s":0' IN json) > 0"""
    live.stop()
    wait_for(lambda: cold.database.sql(stopped), 'the stop is stored')
    cold.start(copy.node)
    Api(copy.node).get('/v1/attention')
    assert live.is_served()
    wait_for(lambda: not cold.database.sql(stopped), 'the restart is stored')
    assert not copy.is_served()
    wait_for_alert(cold, live, copy)


def test_a_service_outlasts_a_crash_of_its_node(cold):
    live = serve_on_first_node(cold)
    cold.end(live.node, signal.SIGKILL)
    cold.start(live.node)
    assert live.is_served()
    cold.end(live.node, signal.SIGKILL)
    cold.start(live.node)
    live.run += 1
    wait_for(live.is_served, 'the previous run of the node is known to be dead', 10, every=0.2)
    assert not copy_alerts(cold)


@pytest.mark.parametrize('how', ['moved', 'forgotten', 'overdue', 'restored'])
def test_a_successor_needs_no_step_and_the_returning_host_is_refused(cold, how):
    old = serve_on_first_node(cold, valid_s=1 if how == 'overdue' else 3600)
    new = Reporter(cold.nodes[1], 'new')
    if how == 'restored':
        new.node.configure(node_name=old.node.name)
    cold.start(new.node)
    if how == 'moved':
        old.stop()
    else:
        cold.end(old.node, signal.SIGKILL)
        assert not new.is_served()
    if how == 'forgotten':
        wait_for(lambda: new.node.run('node', 'forget', old.node.name)[0] == 0, 'the node is gone', every=0.5)
    wait_for(new.is_served, 'the successor is served', every=0.5)
    assert not copy_alerts(cold)

    new.stop()
    if how != 'moved':
        cold.start(old.node)
    wait_for(lambda: not old.is_served(valid_s=0), 'the old node knows of the successor', every=0.5)
    old.valid_s = 110
    wait_for_alert(cold, new, old)


def test_a_shared_disk_moves_to_another_node_and_back(cold):
    """The nodes keep running. The alert about a refused copy shows what the first node knows."""
    here = serve_on_first_node(cold)
    there, copy = Reporter(cold.nodes[1], here.identity), Reporter(cold.nodes[1], 'copy')
    cold.start(there.node)
    wait_for_alert(cold, here, copy)
    for old, new in (here, there), (there, here):
        old.stop()
        wait_for(new.is_served, f'the service is served on {new.node.name}', every=0.5)
        wait_for(lambda: f' on {new.node.name}. ' in copy_alerts(cold)[0]['text'], 'it is known', every=0.5)


@pytest.mark.mixed_versions
@pytest.mark.unrecorded('calls fail on purpose')
@pytest.mark.parametrize('kind', [Folders, Internet, Aftn, Swim])
def test_the_programs_are_upgraded_in_either_order(kind, world, last_release, monkeypatch):
    """The old x400d creates the store, so that both releases can open it."""
    def use_mta(program):
        monkeypatch.setattr(Mta, 'spawn', lambda mta, options=(): Daemon.spawn(mta, program, options))

    def restart_service(is_old):
        program = (last_release if is_old else X400D).parents[1] / name / name
        s.program.kill()
        monkeypatch.setattr(s.program, 'spawn', lambda _: Daemon.spawn(s.program, program))
        s.start()
        check_mail(s)

    name = {Folders: 'x400drop', Internet: 'x400gw', Aftn: 'x400aftn', Swim: 'x400swim'}[kind]
    use_mta(last_release)
    with contextlib.ExitStack() as stack:
        s = kind(world, stack)
        stack.callback(s.program.kill)
        for is_old in True, False, True:
            restart_service(is_old)
        use_mta(X400D)
        s.mta.restart()
        check_mail(s)
        restart_service(is_old=False)
        assert not s.program.events(NOT_ADMITTED) and 'second-copy' not in str(s.api.get('/v1/attention'))
