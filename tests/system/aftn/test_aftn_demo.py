# SPDX-License-Identifier: Apache-2.0
"""make demo-aftn."""
import pathlib
import re
import subprocess

from harness.mta import BUILD, HANGS

ROOT = pathlib.Path(__file__).resolve().parents[3]


def test_all_three_scenes_fit_one_screen():
    shown = subprocess.check_output([ROOT / 'examples/demo/aftn', BUILD], text=True, timeout=HANGS)
    _, plan, distress, unknown = shown.split('\n== ')
    assert re.search(r'x400ua receive.*FF \(flight safety\).*\(FPL-TST101', plan, re.S)
    assert re.search(r'prints.*SS BAAAYCYX.*MAYDAY TST101.*receipt notification', distress, re.S)
    assert re.search(r'Not delivered to.*BAAAQQQX.*The address is unknown', unknown, re.S)
    assert re.search(r'From: +BAAAZPZX \(O=AFTN', plan) and 'to BAAAQQQX (' in unknown
    assert 'BAAAYCYX (O=AFTN' in distress
    assert len(shown.splitlines()) <= 45 and max(map(len, shown.splitlines())) <= 100
