# SPDX-License-Identifier: Apache-2.0
"""The intended breaks of the last release's documented behaviour.

Each key is the heading of an upgrade step in NEWS.md. Its value lists the differences that the break causes
in the comparisons, as (part, pattern). The list is empty if no comparison can see the break.

A part is a key of interface.json, "api" or "mail-api" for an OpenAPI document, or STORED for the recorded
answers about stored data. A pattern is a regular expression that is searched for in each difference."""
import re

STORED = 'stored'

BREAKS = {
    'Building needs GCC 16 and Node.js 26': [],
    'A less specific route is never a backup route': [
        *((part, 'backup-routes') for part in ('classes', 'json', STORED)),
        ('api', 'diverted-to')],
    'Connectors convert and order mail differently': [
        *((part, 'convert-relayed') for part in ('classes', STORED)),
        *((part, 'guessed|without-extensions|tried-again-ms') for part in ('api', STORED)),
        ('api', r'learned\.extensions: critical is gone'),
        # The recorded store has no other alert about a connector.
        ('json', r'guessed|without-extensions|connector list: \[\]\.attention'),
        *((part, 'perhaps-discarded') for part in ('metrics', 'database'))],
    'Source addresses are stable': [
        ('classes', 'connect-from/default')],
    'Mail in the name of a local user is quarantined': [],
    'Lists, loops and rules treat some mail differently': [
        ('events', '/20304 is gone'),
        ('events', '/20308 is gone')],
    'Internet mail gateways rewrite and verify senders': [
        ('classes', '/rewrite-senders is gone'), ('json-of-a-site', r'\.rewrite-senders\b'),
        (STORED, '/rewrite-senders is gone')],
    'A new SWIM gateway treats broker addresses as queues': [
        ('classes', '/default-kind/default: ')],
    'x400drop has safer defaults': [
        ('documented-settings', '/x400drop/(hold-repeats|skip-leftovers) is gone'),
        ('documented-settings', '/x400drop/(keep-sent: 90|retry-limit: 240) instead of')],
    'x400drop has new states and one folder for failures': [],
    'Delivery outcomes have new names': [
        ('filters', 'outcome/words: on-its-way is gone'), ('api', r'/v1/track.*\.outcome: [a-z-]+ is gone'),
        *((part, r'/status .*\.status: (relayed|expanded|failed) is gone') for part in ('api', 'mail-api'))],
    'The mail API keeps bytes, and shares keys within a mailbox': [
        ('routes', '/part: exact is gone'), ('api', '/part parameters.exact is gone'),
        ('mail-api', '/part parameters.exact is gone')],
    '`--if-no-impact` refuses changes that stop or divert mail': [
        ('json', r'\.advisories'), ('api', 'advisories')],
    'Some commands refuse more, or answer differently': [
        *((part, r'\.affected\.warnings array is gone') for part in ('json-of-a-site', 'aftn')),
        ('api', r'^POST /v1/affected'),
        ('api', r'^POST /v1/observations .*\.(look|stuck) is gone'),
        ('commands', '^/commands/remains .* is gone'),
        ('console', 'application/json; charset=utf-8 instead of')],
    'Copies of a site do not start by themselves': [],
    'The last administrator needs a password or certificate': [],
    'Exports behind nginx need HTTP/1.1 to start at once': [],
    'Tracking keeps 62 days': [
        ('classes', 'tracking-retention/default')],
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
