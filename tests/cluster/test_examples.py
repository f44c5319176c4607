# SPDX-License-Identifier: Apache-2.0
"""The examples and the demo, as they are shipped."""
import os
import pathlib
import re
import subprocess

from harness.mta import BUILD, HANGS, wait_for

ROOT = pathlib.Path(__file__).parents[2]


def test_site_file_of_the_guide(cold):
    for node, address in zip(cold.nodes, cold.addresses):
        node.configure(seed=str(ROOT / 'examples/active-site.yaml'))
        cold.move(address, node)
    cold.start(*cold.nodes)
    wait_for(lambda: cold.home('Old') is cold.nodes[-1], 'the queue is where its address is')


def test_demo(template, form):
    scratch = template.parent / 'demo'
    scratch.mkdir()
    done = subprocess.run([ROOT / 'examples/demo/cluster', BUILD], env={**os.environ, 'TMPDIR': str(scratch)},
                          capture_output=True, text=True, timeout=HANGS, check=False)
    assert done.returncode == 0 and '0 lost, 0 duplicated' in done.stdout, done.stdout + done.stderr
    form.figure('until mail goes on, s', float(re.search(r'resumed after (\S+) s', done.stdout)[1]), 3)
    assert not list(scratch.iterdir())
