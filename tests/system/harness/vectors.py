# SPDX-License-Identifier: Apache-2.0
"""The associations in tests/interop/access."""
import collections
import pathlib

FOLDER = pathlib.Path(__file__).resolve().parents[2] / 'interop/access'
HEADERS = 7  # octets of TPKT and TPDU in front of each TSDU
ALICE = '/G=Alice/S=Sender/O=ORG1/PRMD=TESTPRMD/ADMD=TESTADMD/C=XX/'  # the user who binds
BOB = '/G=Bob/S=Recipient/O=ORG2/PRMD=TESTPRMD/ADMD=TESTADMD/C=XX/'

Line = collections.namedtuple('Line', 'is_from_user tsdu')


def read(association):
    """Its TSDUs by name, in their order."""
    lines = (FOLDER / f'{association}.hex').read_text().splitlines()
    return {title.split()[2].rstrip(':'): Line(title.split()[1] == 'user', bytes.fromhex(octets)[HEADERS:])
            for title, octets in zip(lines[::2], lines[1::2], strict=True)}
