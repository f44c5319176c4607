# SPDX-License-Identifier: Apache-2.0
"""The intended breaks of the last release's documented behaviour.

Each key is the heading of an upgrade step in NEWS.md. Its value lists the differences that the break causes
in the comparisons, as (part, pattern). The list is empty if no comparison can see the break.

A part is a key of interface.json, "api" or "mail-api" for an OpenAPI document, or STORED for the recorded
answers about stored data. A pattern is a regular expression that is searched for in each difference."""
import re

STORED = 'stored'

BREAKS = {
    'A less specific route is never a backup route': [(STORED, 'backup-routes')],
    'Connectors convert and order mail differently': [
        (STORED, 'convert-relayed'), (STORED, 'guessed|without-extensions|tried-again-ms')],
    'Internet mail gateways rewrite and verify senders': [(STORED, '/rewrite-senders is gone')],
}


def patterns_of(part, breaks):
    return [pattern for differences in breaks.values() for name, pattern in differences if name == part]


def unintended(differences, part=STORED, breaks=BREAKS):
    """The differences that no break explains."""
    patterns = patterns_of(part, breaks)
    return [line for line in differences if not any(re.search(pattern, line) for pattern in patterns)]


def disagreements(differences, part, breaks=BREAKS):
    """Compares all differences of one part with the list. An unused pattern could hide a later break."""
    unused = [f'no difference in "{part}" matches {pattern}' for pattern in patterns_of(part, breaks)
              if not any(re.search(pattern, line) for line in differences)]
    return unintended(differences, part, breaks) + unused
