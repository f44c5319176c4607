# SPDX-License-Identifier: Apache-2.0
"""The operator hears of a crash, a failover and a missing host once, and of an orderly restart never."""
import json

import pytest

from harness.api import Api
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.site import Place, site

UNCLEAN_STOP = 20632


@pytest.fixture(name='hook')
def hook_fixture():
    with Webhook() as hook:
        yield hook


@pytest.fixture(name='mta')
def mta_fixture(world, hook):
    here = Place('london')
    return as_node(notify_by(world.mta(here, site(here)), webhook=hook.url, delay=0), 'node-a').start()


def as_node(mta, name):
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'node-name': name}))
    return mta


def notified(hook, count):
    return [(alert['id'], alert['state']) for note in hook.wait(count) for alert in note['matters']]


def test_a_crash_is_notified_and_a_restart_is_not(mta, hook):
    mta.restart()
    assert mta.run('health')[0] == 0 and not mta.events(UNCLEAN_STOP)
    for count in 1, 2:
        mta.kill()
        mta.start()
        assert notified(hook, count) == count * [('crashed:node-a', 'open')]
    status, said = mta.run('health')[:2]
    assert status == 1 and 'x400d has failed on node-a, and has been restarted' in said
    assert 'dismiss this alert' in Api(mta).get('/v1/attention')[0]['text']
    mta.ctl('dismiss', 'crashed:node-a')
    assert notified(hook, 3)[2:] == [('crashed:node-a', 'ended')]
    assert mta.run('health')[0] == 0


def test_a_failover_is_one_fault_and_the_witness_another(mta, hook):
    mta.kill()
    as_node(mta, 'node-b').start()
    assert 'x400d has failed on node-a, and node-b has taken over' in hook.wait(1)[0]['text']
    mta.ctl('node', 'missing', 'node-a')
    wait_for(lambda: 'lost its redundancy: node-a is down' in mta.run('health')[1], 'the alert')
    mta.ctl('node', 'missing', 'node-a', 'witness')
    assert notified(hook, 2) == [('crashed:node-a', 'open'), ('host-missing:witness', 'open')]
    mta.ctl('node', 'missing')
    assert notified(hook, 3)[2:] == [('host-missing:witness', 'ended')]


def test_a_planned_reboot_has_the_grace_period(mta, hook):
    mta.ctl('node', 'missing', '--planned', 'node-b', 'witness')
    assert notified(hook, 1) == [('host-missing:witness', 'open')]
    mta.ctl('set', '--class', 'server', 'london', 'alert-grace=0')
    assert notified(hook, 2)[1:] == [('host-missing:node-b', 'open')]


@pytest.mark.parametrize('hosts', [None, 'node-a', [''], [1], ['x' * 256], 33 * ['a']])
def test_a_bad_list_of_hosts_is_rejected(mta, hosts):
    for body in {'hosts': hosts}, {'hosts': [], 'planned': hosts}:
        assert Api(mta).exchange('POST', '/v1/node/missing', body, {}, {}).status == 400
    assert mta.run('health')[0] == 0
