# SPDX-License-Identifier: Apache-2.0
"""The guide's steps for an upgrade, under traffic."""
import shutil
import signal
import time

import pytest

from harness.lab import FROZEN, GONE, Passive
from harness.mta import BUILD, X400D, CtlError, wait_for
from upgrade import interface

CANNOT_START, NOT_FOLLOWED = 20059, 20651
PROGRAM, MODULE = X400D.relative_to(BUILD), 'src/store/postgresql/x400d-postgresql.so'
# Each is an object and a setting from src/management/common/new_attributes.c. The last release has
# RELEASED_ATTRIBUTE, and lacks NEW_ATTRIBUTE, which is None until a class gets its first new attribute.
RELEASED_ATTRIBUTE = 'ann', 'away-deputy=bob', 'away-from=2090-01-01'
NEW_ATTRIBUTE = None


@pytest.fixture(params=['next schema', pytest.param('last release', marks=pytest.mark.mixed_versions)])
def releases(request, tmp_path):
    """The old and the new x400d: this one and a copy with next_schema.c, or the last release and this one."""
    if request.param == 'last release':
        return request.getfixturevalue('last_release'), X400D
    for source, name in ((X400D, PROGRAM), (BUILD / 'tests/cluster/next-postgresql.so', MODULE)):
        (tmp_path / name).parent.mkdir(parents=True)
        shutil.copy(source, tmp_path / name)
    return X400D, tmp_path / PROGRAM


def install(lab, traffic, node, program):
    with lab.form.within(30, 'draining'):
        lab.undisturbed(lambda: node.ctl('node', 'drain'))
    with lab.without(node, signal.SIGTERM):
        node.program = program
        traffic.flows()


@pytest.mark.mixed_versions
def test_upgrade_of_passive_nodes(last_release, build, form):
    lab = build(Passive).with_store()
    lab.nodes[0].program = last_release  # The standby is upgraded first.
    traffic = lab.open().traffic()
    old_version = lab.ask('status')['version']
    for node in lab.nodes:
        install(lab, traffic, node, X400D)
        assert lab.ask('status')['version'] != old_version
    form.figure('deliveries', traffic.finish())


def test_upgrade_of_active_nodes(replicated, releases, form):
    def schema():
        return lab.database.sql("SELECT value FROM x400.meta WHERE name = 'schema'")

    lab, (old, new) = replicated, releases
    first, second, third = lab.nodes
    for node in lab.nodes:
        node.program = old
    traffic = lab.open().traffic()
    before = schema()
    for node, program in ((second, new), (second, old), (first, new), (third, new)):
        install(lab, traffic, node, program)
        time.sleep(form.pick(0, 3))
    lab.undisturbed(lambda: second.ctl('node', 'drain'))
    time.sleep(form.pick(0, 5))  # upkeep is with a new program now, and has its rounds
    assert schema() == before
    second.ask('node', 'resume')
    after = lab.database.sql('SELECT MAX(speaks) FROM x400.nodes')
    assert after != before or old != X400D

    with lab.database.transaction('LOCK x400.objects IN ACCESS SHARE MODE'):  # as a dump does
        install(lab, traffic, second, new)
        wait_for(lambda: old != X400D or 'ALTER TABLE objects ADD novelty' in lab.database.log.read_text(),
                 'the step breaks off', every=0.1)
        time.sleep(form.pick(0, 10))
        traffic.flows()
    with form.within(10, 'from the end of a dump to the new schema'):
        wait_for(lambda: schema() == after, 'the step is taken', every=0.2)
    traffic.flows()

    if after != before:
        with lab.without(first, signal.SIGTERM):
            first.spawn(old)
            assert first.wait_end() == 1
        refusal = f'has schema version {after}, but this program supports up to {before}'
        assert refusal in str(first.events(CANNOT_START))
    traffic.flows()
    form.floor('messages a second', traffic.rate(), 196)
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers, and nodes that froze', len(lab.events(GONE, FROZEN)), 0)


def added_attributes(old_node, new_node):
    """The names of the attributes that only the new node has, in the classes that both have."""
    old, new = (interface.classes(interface.description(node)) for node in (old_node, new_node))
    return {attribute for name in old
            for attribute in new[name]['attributes'].keys() - old[name]['attributes'].keys()}


@pytest.mark.mixed_versions
def test_only_new_attributes_are_refused_until_the_last_node_is_upgraded(last_release, cold):
    lab, (first, *_, last) = cold, cold.nodes
    last.program = last_release
    lab.create_site_on(last)
    traffic = lab.open().traffic()
    old_version = last.ask('status')['version']

    def sees_old_node():
        return old_version in [node.get('version') for node in first.ask('node', 'list')]

    wait_for(sees_old_node, 'the old node publishes its version', every=0.2)
    if NEW_ATTRIBUTE:
        with pytest.raises(CtlError, match=f'node {last.name} runs an older release'):
            first.ask('set', *NEW_ATTRIBUTE)
    else:
        assert not added_attributes(last, first), 'set NEW_ATTRIBUTE to one of these attributes'
    revision = first.ask('set', *RELEASED_ATTRIBUTE)['revision']
    wait_for(lambda: last.ask('status')['revision'] == revision, 'the old node applies the setting')
    for writer, reader in (first, last), (last, first):
        name = f'Added on {writer.name}'
        writer.ask('add', 'mailbox', name)
        wait_for(lambda reader=reader, name=name: reader.run('show', name)[0] == 0, 'the change is applied')

    install(lab, traffic, last, X400D)
    wait_for(lambda: not sees_old_node(), 'the node publishes its new version', every=0.2)
    if NEW_ATTRIBUTE:
        first.ask('set', *NEW_ATTRIBUTE)
    traffic.finish()
    assert not lab.events(NOT_FOLLOWED)
