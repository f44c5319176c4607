# SPDX-License-Identifier: Apache-2.0
"""A spreadsheet is imported at one node and reverted at another."""
import time

from harness.lab import FENCED, FROZEN, GONE


def test_an_import_reaches_all_nodes(lab, form, tmp_path):
    rows, sheet = form.pick(300, 40000), tmp_path / 'people.csv'
    sheet.write_text('name\n' + ''.join(f'user{n}\n' for n in range(rows)))
    first, second, third = lab.nodes
    before = third.run('export')[1]

    def timed(what, node, *command):
        began = time.monotonic()
        answer = node.ctl(*command)
        form.figure(f'{what}, s', time.monotonic() - began)
        assert len(answer['changes']) == rows
        return answer['revision']

    revision = timed('import', first, 'import', sheet)
    lab.wait_ready(*lab.nodes)
    assert second.run('import', sheet)[1] == f'{rows} rows: nothing to change.\n'
    timed('revert', third, 'revision', 'revert', '--force', revision)
    lab.wait_ready(*lab.nodes)
    assert third.run('export')[1] == before
    form.figure('leases lost', len(lab.events(FROZEN, FENCED, GONE)), 0)
