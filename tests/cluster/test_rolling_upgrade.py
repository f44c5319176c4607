# SPDX-License-Identifier: Apache-2.0
"""The guide's steps for an upgrade, under traffic."""
import contextlib
import json
import shutil
import signal
import socket
import subprocess
import time

import pytest

from harness.aftn import Message
from harness.amhs import address
from harness.circuit import TABLES, AftnGateway
from harness.gateway import gateway_dn
from harness.lab import FROZEN, GONE, HOSTS, Passive
from harness.mta import BUILD, X400D, CtlError, wait_for
from upgrade import interface

CANNOT_START, NOT_FOLLOWED = 20059, 20651
PROGRAM, MODULE = X400D.relative_to(BUILD), 'src/store/postgresql/x400d-postgresql.so'
# Each is an object and a setting from src/management/common/new_attributes.c. The last release has
# RELEASED_ATTRIBUTE, and lacks NEW_ATTRIBUTE, which is None until a class gets its first new attribute.
RELEASED_ATTRIBUTE = '--class', 'gateway', 'Internet', 'drop-labels-up-to=unclassified'
NEW_ATTRIBUTE = 'ann', 'away-deputy=bob', 'away-from=2090-01-01'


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
    gateway = {'domain': 'x400.example.com', 'or-address': f'O=MailGate; {lab.place.space}'}
    first.ctl('apply', '-', text_input=json.dumps({'objects': {gateway_dn(lab.place): gateway}}).encode())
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


def test_an_aftn_gateway_is_set_up_only_after_the_last_node_is_new(cold, tmp_path):
    """A node of today is entered in the database as one of 0.2.0, the last release without AFTN."""
    lab, (first, *_, last), own = cold, cold.nodes, HOSTS['ex1']
    traffic = lab.open().traffic()
    lab.database.sql(f"UPDATE x400.nodes SET speaks = 1 WHERE name = '{last.name}'")
    first.ask('add', 'mailbox', 'Known To All')
    changes = [('aftn', 'import', TABLES), ('set', 'to peer1', 'reroute-deferred=true'),
               ('aftn', 'setup', 'IUTAYFYG', 'listen=127.0.0.1:5000', 'circuit-in=BIA', 'circuit-out=IBA',
                'centre-address=BAAAYFYX', '--host', own, '--directory', tmp_path)]
    for change in changes:
        with pytest.raises(CtlError, match=f'node {last.name} runs an older release'):
            first.ask(*change)

    install(lab, traffic, last, X400D)
    for change in (*changes, ('aftn', 'route', 'to G1', 'BA'),
                   ('add', 'mailbox', 'IUTAZTZX', f'addresses={address("IUTAZTZX")}')):
        first.ask(*change)
    assert not lab.events(NOT_FOLLOWED)
    traffic.finish()

    def call():
        with lab.network.inside(first.name), contextlib.suppress(ConnectionError):
            return socket.create_connection(('127.0.0.1', 5000), 60)

    command = [*first.prefix, AftnGateway.program, '-c', tmp_path / 'aftn.yaml']
    lab.callback(lab.enter_context(subprocess.Popen(command)).kill)
    with wait_for(call, 'the gateway listens') as centre:
        last.ask('send', '--from', 'IUTAZTZX', '--to', 'BAAAZPZX', '--ats', 'FF', '--text', 'OUTWARD')
        assert any(b'OUTWARD' in line for line in centre.makefile('rb'))
        centre.sendall(Message('INWARD', to=('IUTAZTZX',)).written('BIA0001'))
        wait_for(lambda: 'BAAA' in str(last.messages('IUTAZTZX')), 'the tower has it', every=0.2)


def disguise(lab, node, version):
    """A trigger enters a node of today as one of an earlier release."""
    lab.database.sql(f"""
        CREATE FUNCTION older() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            NEW.json = convert_to(regexp_replace(convert_from(NEW.json, 'UTF8'), '"version":"[^"]*"',
                                                 '"version":"{version}"'), 'UTF8');
            RETURN NEW; END $$;
        CREATE TRIGGER older BEFORE UPDATE ON x400.nodes FOR EACH ROW WHEN (NEW.name = '{node.name}')
            EXECUTE FUNCTION older();
        UPDATE x400.nodes SET json = json WHERE name = '{node.name}'""")
    wait_for(lambda: version in [row.get('version') for row in lab.nodes[0].ask('node', 'list')],
             'it seems old', every=0.2)


def test_a_swim_gateway_is_set_up_only_after_the_last_node_is_new(cold, tmp_path):
    first, *_, last = cold.open().nodes
    setup = ('swim', 'setup', 'IUTASWIM', 'broker=amqp://127.0.0.1', '--host', HOSTS[first.name],
             '--directory', tmp_path)
    disguise(cold, last, '0.4.0')
    with pytest.raises(CtlError, match=f'node {last.name} runs an older release.* default-kind'):
        first.ask(*setup)
    assert not (tmp_path / 'swim.yaml').exists()
    cold.database.sql('DROP TRIGGER older ON x400.nodes')
    cold.end(last, signal.SIGTERM)
    cold.start(last)
    wait_for(lambda: first.run(*setup)[0] == 0, 'all nodes are new', every=0.5)
    assert not cold.events(NOT_FOLLOWED)


def test_a_rule_selects_list_members_only_after_the_last_node_is_new(cold):
    first, *_, last = cold.open().nodes
    disguise(cold, last, '0.6.0')
    first.ask('add', 'list', 'Blocked', '--member', 'bob')
    first.ask('add', 'rule', 'Old', 'from:from-member-of@example.org', '--hold')
    changes = [('add', 'rule', 'New', 'from-member-of:Blocked', '--reject', 'enabled=false'),
               ('set', 'Old', 'condition=to:ann -from-member-of:Blocked')]
    for change in changes:
        with pytest.raises(CtlError, match=f'node {last.name} runs an older release.* from-member-of'):
            first.ask(*change)
    cold.database.sql('DROP TRIGGER older ON x400.nodes')
    cold.end(last, signal.SIGTERM)
    cold.start(last)
    wait_for(lambda: first.run(*changes[0])[0] == 0, 'all nodes are new', every=0.5)
    revision = first.ask(*changes[1])['revision']
    wait_for(lambda: last.ask('status')['revision'] == revision, 'the last node applies the rules')


def test_a_node_with_the_same_schema_is_told_by_its_version(cold):
    first, *_, last = cold.nodes
    cold.open()
    disguise(cold, last, '0.3.0')
    with pytest.raises(CtlError, match=f'node {last.name} runs an older release.* originators'):
        first.ask('set', 'to peer1', 'keep-order=true', 'originators=["*"]')
    with pytest.raises(CtlError, match=f'node {last.name} runs an older release.* connect-from'):
        first.ask('set', 'TCP', 'behind-nat=true', 'connect-from=public-address')
    with pytest.raises(CtlError, match=f'node {last.name} runs an older release'):
        first.ask('connector', 'pause', 'to peer1', '--from', '+1h', '--until', '+2h')
    first.ask('set', 'to peer1', 'keep-order=true')
