# SPDX-License-Identifier: Apache-2.0
"""The guide's steps for an upgrade, under traffic."""
import os
import pathlib
import shutil
import signal
import time

import pytest

from harness.lab import FROZEN, GONE, Passive
from harness.mta import BUILD, X400D, wait_for

CANNOT_START = 20059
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


def test_upgrade_of_passive_nodes(build, form):
    lab = build(Passive).with_store().open()
    traffic = lab.traffic()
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
