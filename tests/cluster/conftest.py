# SPDX-License-Identifier: Apache-2.0
"""Fixtures for clusters."""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess

import pytest

from harness import postgresql
from harness.form import Form
from harness.lab import Active, Passive
from harness.mta import BUILD, X400D


def has_database(item):
    return {'template', 'either'} & set(item.fixturenames)


def pytest_collection_modifyitems(items):
    for item in filter(has_database, items):
        item.add_marker(pytest.mark.needs('postgresql'))


@pytest.fixture(scope='session')
def namespaces():
    """Who uses this fixture has the need of its name (harness/needs.py)."""


@pytest.fixture(scope='session')
def template(namespaces):
    in_memory = not Form.full and shutil.disk_usage('/dev/shm').free > 1 << 30
    with postgresql.template('/dev/shm' if in_memory else None) as data:
        yield data


@pytest.fixture
def database(template, tmp_path):
    """A server that is reached by its socket only."""
    server = postgresql.Server(template, tmp_path / 'database.txt', ['unshare', '-n'], fsync='off')
    yield server.start()
    server.remove()


@pytest.fixture
def build(namespaces, tmp_path, form, request):
    """Makes the hosts of a lab of that kind; nothing runs yet."""
    labs = []
    with contextlib.ExitStack() as stack:
        def make(kind):
            labs.append(stack.enter_context(kind()).build(tmp_path, form))
            return labs[-1]
        yield make
        for made in labs:
            if getattr(request.node, 'failed', True) or made.crashes:
                made.show()
            assert not made.crashes
            assert not any(postgresql.PASSWORD in n.log.read_text() for n in made.nodes if n.process)
            assert not any('refused system call' in n.log.read_text() for n in made.nodes if n.process)


@pytest.fixture
def cold(template, build):
    """Active/active; only the database runs."""
    return build(Active).with_store(template)


@pytest.fixture
def replicated(cold, form):
    """In the full form each commit waits for a standby."""
    if form.full:
        cold.add_standby()
    return cold


@pytest.fixture
def lab(replicated):
    return replicated.open()


def version_of(program):
    version = re.search(r'\d+\.\d+\.\d+', subprocess.check_output([program, '-V'], text=True))[0]
    return [int(number) for number in version.split('.')]


@pytest.fixture
def last_release():
    """x400d of the build directory X400D_OLD. Tests that use it are marked mixed_versions."""
    if not os.environ.get('X400D_OLD'):
        pytest.skip('needs a build of the last release in X400D_OLD')
    program = pathlib.Path(os.environ['X400D_OLD']).resolve() / X400D.relative_to(BUILD)
    assert version_of(program) < version_of(X400D), 'X400D_OLD must be a build of an earlier version'
    return program


@pytest.fixture(params=['passive', 'active'])
def either(request, build):
    return request.getfixturevalue('lab') if request.param == 'active' else build(Passive).with_store().open()
