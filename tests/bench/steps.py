# SPDX-License-Identifier: Apache-2.0
"""The longest step of the event loop while something large is asked for: so long everybody else
waits. Steps are measured from inside, by steps.c."""
import http.client
import json
import os
import pathlib
import socket
import struct
import time

import configuration_changes
import measure
import sizes
import x400

# The limit of a step, as the number of messages that x400d relays with the same CPU time. It is generous,
# because a single maximum can differ by a factor of two between runs.
MOST_MESSAGES = 150
ZERO = bytes(16)
SUBMISSION = 'application/vnd.x400d.submission'


def start(build, scratch, measured):
    """A relay whose loop is watched, and the file in which its longest step stands."""
    steps = pathlib.Path(scratch, 'steps')
    steps.write_bytes(ZERO)
    os.environ.update(LD_PRELOAD=str(build / 'tests/bench/libsteps.so'), LOOP_STEPS=str(steps))
    try:
        relay = sizes.fresh(build, scratch, 'steps-relay')
        relay.mta.spawn(measured / 'src/prog/x400d/x400d')
    finally:
        del os.environ['LD_PRELOAD']
    while not relay.mta.answers():
        time.sleep(0.05)
    return relay, steps


def submit(mta, recipients):
    envelope = {'originator': mta.place.user('ann'), 'content-type': 'p2',
                'recipients': [{'address': address} for address in recipients]}
    client = http.client.HTTPConnection('localhost')
    client.sock = socket.socket(socket.AF_UNIX)
    client.sock.connect(str(mta.socket))
    client.request('POST', '/v1/messages', json.dumps(envelope).encode() + b'\ntext',
                   {'Content-Type': SUBMISSION})
    answer = client.getresponse()
    answer.read()
    client.close()
    if answer.status != http.client.OK:
        raise RuntimeError(f'submission: {answer.status}')


def make_single_changes(relay):
    for requests in configuration_changes.single_changes(relay).values():
        configuration_changes.send(relay, requests)


def configuration_orders(relay, quick):
    """Large changes, and messages to the lists that they make. Each order builds on the last."""
    from harness.amc import write_edition  # The relay has put the harness on the path.
    mta, here = relay.mta, relay.mta.place
    mailboxes = 1000 if quick else 100000
    document = mta.directory / 'more.yaml'
    boxes = configuration_changes.objects(here, 'mailboxes', mailboxes)
    document.write_text(json.dumps({'objects': boxes}))
    members, lists = min(mailboxes, 10000), mta.directory / 'lists.yaml'
    lists.write_text(json.dumps({'objects': {
        f'{here.base}/cn=Distribution Lists/cn={name}': {'addresses': [here.user(name)], 'members': whom}
        for name, whom in (('near', list(boxes)[:members]),
                           ('far', [relay.sink.user(f'user{n}') for n in range(members)]))}}))
    amc = mta.directory / 'amc'
    return [
        (f'{mailboxes:,} mailboxes are applied', lambda: mta.run('apply', document)),
        ('single changes among them', lambda: make_single_changes(relay)),
        (f'two lists of {members:,} members are applied', lambda: mta.ctl('apply', lists)),
        ('a message to the list of mailboxes', lambda: submit(mta, [here.user('near')])),
        ('a message to the list of addresses behind a connector', lambda: submit(mta, [here.user('far')])),
        ('x400ctl list shows that list', lambda: mta.ctl('list', 'far')),
        ('AFTN tables of 33,000 rows are imported',
         lambda: mta.ctl('aftn', 'import', write_edition(amc, 1))),
        ('a later edition of them',
         lambda: mta.ctl('aftn', 'import', '--at', '2090-01-01', write_edition(amc, 2))),
        ('the edition in force is replaced', lambda: mta.ctl('aftn', 'import', write_edition(amc, 3))),
        ('an AFTN user is added', lambda: mta.ctl('aftn', 'user', 'AAAAOPSX', here.user('user0'))),
        ('lists, mailboxes and tables are removed',
         lambda: mta.run('apply', '--replace', '--force', mta.seed)),
    ]


def connector_orders(relay, quick):
    mta = relay.mta
    connectors = 100 if quick else 5000
    document = mta.directory / 'connectors.yaml'
    objects = configuration_changes.objects(mta.place, 'connectors', connectors)
    document.write_text(json.dumps({'objects': objects}))
    return [
        (f'{connectors:,} connectors are applied', lambda: mta.ctl('apply', document)),
        ('single changes among them', lambda: make_single_changes(relay)),
        ('the connectors are removed', lambda: mta.ctl('apply', '--replace', '--force', mta.seed)),
    ]


def recipient_orders(relay, quick):
    mta, here = relay.mta, relay.mta.place
    recipients = 1000 if quick else 32767
    return [
        (f'a message to {recipients:,} recipients behind a connector',
         lambda: submit(mta, [relay.sink.user(f'user{n}') for n in range(recipients)])),
        ('its connector cannot be opened',
         lambda: mta.run('connector', 'open', here.connector(relay.sink))),
        ('the same again', lambda: mta.run('connector', 'open', here.connector(relay.sink))),
        (f'a message to {recipients:,} recipients that do not exist',
         lambda: submit(mta, [here.user(f'nobody{n}') for n in range(recipients)])),
    ]


PARTS = {'configuration and lists': configuration_orders, 'recipients': recipient_orders}
# Steps with thousands of connectors are much longer, and would hide the others in the comparison of
# two builds. This part therefore runs only with --only, and has no limit.
OPTIONAL_PARTS = {'connectors': connector_orders}


def longest_steps(arguments, scratch, measured, parts, say):
    relay, file = start(arguments.build, scratch, measured)
    mta, rows = relay.mta, []
    try:
        for part, what, order in ((part, *each) for part in parts for each in part(relay, arguments.quick)):
            with open(file, 'r+b') as steps:  # x400d has it mapped: it must not become shorter
                steps.write(ZERO)
            order()
            time.sleep(1)
            mta.ctl('status')  # the last step has ended then
            cpu, wall = struct.unpack('QQ', file.read_bytes())
            if not cpu:
                raise RuntimeError('no step was measured: is tests/bench/libsteps.so built?')
            rows.append({'what': what, 'cpu-ms': cpu / 1e6, 'ms': wall / 1e6,
                         'has-limit': part in PARTS.values()})
            say(f'  {rows[-1]}')
    finally:
        mta.kill()
    return rows


def bench(arguments, scratch, say):
    offered = PARTS | OPTIONAL_PARTS if arguments.only else PARTS
    parts = [part for name, part in offered.items() if arguments.only in name]
    if not parts:
        raise SystemExit(f'--only: the parts are {", ".join(map(repr, offered))}')
    result = {'bench': 'steps', 'machine': measure.machine()}
    rows = result['rows'] = longest_steps(arguments, scratch, arguments.build, parts, say)
    message_ms = x400.baseline(arguments.build, pathlib.Path(scratch, 'baseline')).cpu_ms
    limit_ms = result['limit-ms'] = MOST_MESSAGES * message_ms
    result['missed'] = [f'{row["what"]}: {row["cpu-ms"]:.1f} ms, over {limit_ms:.1f}'
                        for row in rows if row['has-limit'] and row['cpu-ms'] > limit_ms]
    lines = [sizes.text(result), '',
             f'Relaying {MOST_MESSAGES} messages takes {limit_ms:.1f} ms of CPU time.']
    if arguments.against:
        result['against'] = longest_steps(arguments, scratch, arguments.against, parts, say)
        ours, theirs = (max(row['cpu-ms'] for row in result[key]) for key in ('rows', 'against'))
        lines += ['', f'{arguments.against}:', '', *sizes.steps_table(result['against']), '',
                  f'The longest step: {ours:.1f} ms to {theirs:.1f} ms, {ours / theirs:.2f}.']
    return result, '\n'.join(lines)
