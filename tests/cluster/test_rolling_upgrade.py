# SPDX-License-Identifier: Apache-2.0
"""The guide's steps for an upgrade, under traffic."""
import contextlib
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import time

import pytest

from harness.aftn import Message
from harness.amhs import address
from harness.circuit import TABLES, AftnGateway
from harness.lab import FROZEN, GONE, HOSTS, Passive
from harness.mta import BUILD, X400D, CtlError, wait_for

CANNOT_START, NOT_FOLLOWED = 20059, 20651
PROGRAM, MODULE = X400D.relative_to(BUILD), 'src/store/postgresql/x400d-postgresql.so'


@pytest.fixture
def releases(tmp_path):
    """This program, and the same with next_schema.c; or that of the build directory X400D_OLD, and this."""
    if old := os.environ.get('X400D_OLD'):
        return pathlib.Path(old).resolve() / PROGRAM, X400D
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


def test_upgrade_of_passive_nodes(build, releases, form):
    lab = build(Passive).with_store()
    lab.nodes[0].program = releases[0]  # The standby is upgraded first.
    traffic = lab.open().traffic()
    for node in lab.nodes:
        install(lab, traffic, node, X400D)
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
        assert f'has schema {after}, this program knows {before}' in str(first.events(CANNOT_START))
    traffic.flows()
    form.floor('messages a second', traffic.rate(), 196)
    form.figure('deliveries', traffic.finish())
    form.figure('takeovers, and nodes that froze', len(lab.events(GONE, FROZEN)), 0)


def test_an_aftn_gateway_is_set_up_only_after_the_last_node_is_new(cold, releases, tmp_path):
    """Without X400D_OLD, a node of today is entered in the database as an old one."""
    lab, (first, *_, last), own = cold, cold.nodes, HOSTS['ex1']
    for node in lab.nodes:
        node.program = releases[0]
    traffic = lab.open().traffic()
    if releases[0] == X400D:
        lab.database.sql(f"UPDATE x400.nodes SET speaks = 1 WHERE name = '{last.name}'")
    else:
        for node in lab.others(last):
            install(lab, traffic, node, X400D)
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


def test_a_node_with_the_same_schema_is_told_by_its_version(cold):
    """A trigger enters a node of today as one of 0.3.0."""
    first, *_, last = cold.nodes
    cold.open()
    cold.database.sql(f"""
        CREATE FUNCTION older() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            NEW.json = convert_to(regexp_replace(convert_from(NEW.json, 'UTF8'), '"version":"[^"]*"',
                                                 '"version":"0.3.0"'), 'UTF8');
            RETURN NEW; END $$;
        CREATE TRIGGER older BEFORE UPDATE ON x400.nodes FOR EACH ROW WHEN (NEW.name = '{last.name}')
            EXECUTE FUNCTION older();
        UPDATE x400.nodes SET json = json WHERE name = '{last.name}'""")
    wait_for(lambda: '0.3.0' in [node.get('version') for node in first.ask('node', 'list')], 'it seems old',
             every=0.2)
    with pytest.raises(CtlError, match=f'node {last.name} runs an older release.* originators'):
        first.ask('set', 'to peer1', 'keep-order=true', 'originators=["*"]')
    with pytest.raises(CtlError, match=f'node {last.name} runs an older release.* connect-from'):
        first.ask('set', 'TCP', 'behind-nat=true', 'connect-from=public-address')
    with pytest.raises(CtlError, match=f'node {last.name} runs an older release'):
        first.ask('connector', 'pause', 'to peer1', '--from', '+1h', '--until', '+2h')
    first.ask('set', 'to peer1', 'keep-order=true')
