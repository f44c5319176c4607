# SPDX-License-Identifier: Apache-2.0
"""docs/conformance.md claims what the tests show."""
import pathlib
import subprocess

ROOT = pathlib.Path(__file__).parents[2]


def make(*arguments):
    return subprocess.run([ROOT / 'tools/conformance', *arguments], capture_output=True, text=True)


def test_page_is_up_to_date():
    done = make()
    assert (done.returncode, done.stderr) == (0, '')
    assert done.stdout == (ROOT / 'docs/conformance.md').read_text()


def test_claims_need_tests_and_lacks_reasons(tmp_path):
    (tmp_path / 'elements.tsv').write_text('Transfer\nProbe\tyes\nTelex\tno\n')
    (tmp_path / 'test_a.py').write_text("@element('Porbe')\ndef test_a(): pass\n")
    done = make(tmp_path)
    assert done.returncode == 1
    assert done.stderr.splitlines() == ['Probe: no test', 'Telex: no reason', 'Porbe: not in elements.tsv']
