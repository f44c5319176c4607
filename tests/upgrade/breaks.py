# SPDX-License-Identifier: Apache-2.0
"""The intended breaks of the last release's documented behaviour.

Each key is the heading of an upgrade step in NEWS.md. Its value lists the differences that the break causes
in the comparisons, as (part, pattern). The list is empty if no comparison can see the break.

A part is a key of interface.json, "api" or "mail-api" for an OpenAPI document, or STORED for the recorded
answers about stored data. A pattern is a regular expression that is searched for in each difference."""
import re

STORED = 'stored'

BREAKS = {
    'A restore on a new host starts no service': [],
    'Commands refuse a filter that matches inside another name': [
        *((part, r'\.affected\.warnings array is gone') for part in ('json-of-a-site', 'aftn')),
        ('api', r'^POST /v1/affected')],
    'A bulk release leaves mail that a rule holds': [],
    'Closing an AFTN case never abandons a message': [],
    'x400drop always holds repeated interchanges and leftovers': [
        ('documented-settings', '/x400drop/(hold-repeats|skip-leftovers) is gone')],
    'x400drop has new defaults for keep-sent, retry-limit and overtake': [
        ('documented-settings', '/x400drop/(keep-sent: 90|retry-limit: 240) instead of')],
    "x400drop's resend and withdraw need the partner if several match": [],
    "Downloads of body parts have the sender's bytes": [
        ('routes', '/part: exact is gone'), ('api', '/part parameters.exact is gone'),
        ('mail-api', '/part parameters.exact is gone')],
    'A text must fit its declared encoding': [],
    'Internet mail gateways always rewrite senders': [
        ('classes', '/rewrite-senders is gone'), ('json-of-a-site', r'\.rewrite-senders\b'),
        (STORED, '/rewrite-senders is gone')],
    'Your own domain in accept-from does not admit the Internet': [],
    'x400gw trusts no sender while Postfix trusts all of mynetworks': [],
    'A new SWIM gateway treats broker addresses as queues': [('classes', '/default-kind/default: ')],
    'Mail in the name of a local user is quarantined': [],
    'Mail for an empty list bounces': [('events', '/20304 is gone')],
    'Distress messages pass rules only on a site with air traffic': [],
    'A ping sends no password to a host without a connector': [],
    '`--if-no-impact` refuses changes that stop or divert mail': [
        ('json', r'\.advisories'), ('api', 'advisories')],
    'A less specific route is never a backup route': [
        (part, 'backup-routes') for part in ('classes', 'json', STORED)] + [('api', 'diverted-to')],
    'The default of `connect-from` is `public-address`': [('classes', 'connect-from/default')],
    'A connector keeps the source address that its partner has accepted': [],
    'Older connectors get the defaults of `body-parts` and `keep-order`': [],
    'Drop folders keep their order': [],
    'Connectors convert relayed mail too': [
        (part, 'convert-relayed') for part in ('classes', STORED)],
    'In X.410 mode, mail with extensions waits for an unknown peer': [
        *((part, 'guessed|without-extensions|tried-again-ms') for part in ('api', STORED)),
        # The recorded store has no other alert about a connector.
        ('json', r'guessed|without-extensions|connector list: \[\]\.attention'),
        *((part, 'perhaps-discarded') for part in ('metrics', 'database'))],
    'A second copy of a gateway or of drop folders stays refused': [],
    'Tracking keeps 62 days': [('classes', 'tracking-retention/default')],
    'The mail API has new words for the delivery status': [
        (part, r'/status .*\.status: (relayed|expanded|failed) is gone') for part in ('api', 'mail-api')],
    'x400drop shows `pending` while x400d has a file': [],
    'x400drop keeps all failures in the folder `failed`': [],
    'Tracking has five outcomes': [
        ('filters', 'outcome/words: on-its-way is gone'), ('api', r'/v1/track.*\.outcome: [a-z-]+ is gone')],
    'Undocumented names and values of old releases are gone': [
        ('commands', '^/commands/remains .* is gone'),
        ('console', 'application/json; charset=utf-8 instead of')],
    'Looping mail is held instead of bounced': [('events', '/20308 is gone')],
    "List mail and forwarded Internet mail have the postmaster's return path": [],
    'Idempotency keys belong to the mailbox': [],
    'A message that may have left has exit status 8': [],
    'A held repeat never leaves by itself': [],
    'A store that has been copied is refused': [],
    "A pause no longer replaces maintenance or another user's pause": [],
    'The last administrator needs a password or certificate': [],
    'A restart cancels a delayed deletion': [],
    '`mailbox delete MAILBOX --filter` reports like other bulk commands': [],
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
