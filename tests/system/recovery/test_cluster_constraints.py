# SPDX-License-Identifier: Apache-2.0
"""What Pacemaker's scheduler decides for the shipped resources. crm_simulate needs only a file for that."""
import re
import subprocess
import xml.etree.ElementTree

import pytest

from harness import pacemaker

pytestmark = pytest.mark.needs('pacemaker', 'namespaces')

COMPANIONS = 'drop', 'gw', 'postfix', 'aftn', 'swim', 'console'
RESOURCES = {'mta-ip', *(name + suffix for name in ('mta', *COMPANIONS) for suffix in ('', '-fs'))}
NOT_INSTALLED, NOT_RUNNING = 5, 7


def simulate(cib, *options):
    """Returns (resource, action, node) for each start and stop, in their order."""
    said = subprocess.check_output(['crm_simulate', '--simulate', '--xml-file', cib, *options], text=True)
    return re.findall(r'Resource action: +(\S+) +(start|stop) on (\S+)', said)


@pytest.fixture(scope='module', name='cib')
def everything_on_node_a(tmp_path_factory):
    directory = tmp_path_factory.mktemp('scheduler')
    shipped = [file.read_text() for file in sorted(pacemaker.CONFIG.glob('*.crm')) if file.stem != 'fencing']
    nodes = 'node 1: node-a\nnode 2: node-b\nproperty stonith-enabled=false\n'
    cib, _ = pacemaker.write_cib(directory, nodes + ''.join(shipped))
    started = simulate(cib, '--quorum=true', '--node-up=node-a', '--save-output', cib)
    assert {name for name, _, _ in started} == RESOURCES
    assert simulate(cib, '--node-up=node-b', '--save-output', cib) == []
    return cib


def crash(cib, name):
    monitor = xml.etree.ElementTree.parse(cib).find(f".//primitive[@id='{name}']//op[@name='monitor']")
    return f'--op-inject={name}_monitor_{monitor.get("interval").removesuffix("s")}000@node-a={NOT_RUNNING}'


@pytest.mark.parametrize('name', ['mta', *COMPANIONS])
def test_a_crash_restarts_only_the_crashed_program(cib, name):
    assert simulate(cib, crash(cib, name)) == [(name, 'stop', 'node-a'), (name, 'start', 'node-a')]


@pytest.mark.parametrize('name', COMPANIONS)
def test_a_companion_that_cannot_start_stops_nothing_else(cib, name):
    assert simulate(cib, f'--op-inject={name}_start_0@node-a={NOT_INSTALLED}') == [(name, 'stop', 'node-a')]


@pytest.mark.parametrize('name', COMPANIONS)
def test_a_program_stops_before_its_failed_disk(cib, name):
    actions = simulate(cib, crash(cib, f'{name}-fs'))
    assert actions.index((name, 'stop', 'node-a')) < actions.index((f'{name}-fs', 'stop', 'node-a'))
    assert ('mta', 'stop', 'node-a') not in actions


def test_the_third_crash_moves_everything_and_x400d_starts_first(cib):
    actions = simulate(cib, *3 * [crash(cib, 'mta')])
    started = [name for name, *action in actions if action == ['start', 'node-b']]
    assert set(started) == RESOURCES
    assert started[:3] == ['mta-fs', 'mta-ip', 'mta']
    assert started.index('gw') < started.index('postfix')
