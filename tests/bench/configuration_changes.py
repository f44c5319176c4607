# SPDX-License-Identifier: Apache-2.0
"""The cost of a single change in a large configuration, and how long mail has to wait for it."""
import concurrent.futures
import json
import statistics
import time

import http_socket as http
import measure
import sizes
from measure import KIB

CONFIGURED = (('connectors', 0), ('connectors', 1000), ('connectors', 5000), ('mailboxes', 100000),
              ('address spaces', 100000))
REPEATS = 15
CHANGES = 5
PACE = 100  # messages a second meanwhile


def objects(place, kind, count):
    """A document with so many more objects of a kind. The connectors never connect."""
    if kind == 'mailboxes':
        return {place.mailbox(f'user{n}'): {'addresses': [place.user(f'user{n}')]}
                for n in range(count)}
    spaces = 1 if kind == 'connectors' else 1000
    common = {'stack': place.stack, 'schedule': 'never', 'remote-mta-name': 'X',
              'remote-hosts': [place.address]}
    return {f'{place.base}/cn=Configuration/cn=Connections/cn=more{n}':
            {**common, 'address-spaces': [f'C=GB; A= ; P=P{n}X{i}' for i in range(spaces)]}
            for n in range(count // spaces)}


def single_changes(relay):
    """For each kind of change, a request that makes it and one that reverts it. All kinds but the first
    have a routing diff or a preview."""
    here, space = relay.mta.place, relay.side.space
    side, mailbox = here.connector(relay.side), here.mailbox('new')
    [template] = objects(here, 'connectors', 1).values()

    def edit(attribute, new, old):
        return [('PATCH', side, {attribute: new}), ('PATCH', side, {attribute: old})]

    def add(dn, attributes):
        return [('PUT', dn, attributes), ('DELETE', dn, None)]

    return {'attribute': edit('threshold', 100, 101),
            'mailbox': add(mailbox, {'addresses': [here.user('new')]}),
            'mailbox in a new unit': add(mailbox, {'addresses': [f'S=new; O=New; {here.space}']}),
            'connector': add(f'{side} too', {**template, 'address-spaces': ['C=FR; A= ; P=NEW']}),
            'mail rule': add(f'{here.base}/cn=Configuration/cn=Rules/cn=new',
                             {'condition': 'size>5M', 'action': 'reject'}),
            'default route': edit('address-spaces', [space, '*'], [space]),
            'restriction': edit('accept-from', ['ann'], [])}


def send(relay, requests):
    for request in requests:
        http.change(relay.mta.socket, *request)


def cpu_of_changes(relay):
    """The median CPU seconds of one change of each kind."""
    medians = {}
    for kind, requests in single_changes(relay).items():
        spent = []
        for _ in range(REPEATS):
            before = measure.cpu_of(relay.pid)
            send(relay, requests)
            spent.append((measure.cpu_of(relay.pid) - before) / len(requests))
        medians[kind] = statistics.median(spent)
    return medians


def delay_of_mail(relay):
    """Changes one attribute while messages pass, and compares their delay with that without changes."""
    side = relay.mta.place.connector(relay.side)
    idle = relay.measure(KIB, 1, PACE * CHANGES, rate=PACE)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        passing = pool.submit(relay.measure, KIB, 1, PACE * CHANGES, rate=PACE)
        took = []
        for n in range(CHANGES):
            time.sleep(0.5)
            start = time.monotonic()
            send(relay, [('PATCH', side, {'threshold': 20 + n})])
            took.append(time.monotonic() - start)
        busy = passing.result()
    return {'change-seconds': statistics.median(took), 'longest-ms': busy['max'] / 1000,
            'longest-idle-ms': idle['max'] / 1000}


def measure_site(arguments, scratch, measured, kind, count):
    """Measures the x400d of the build `measured`, with the tools of this build."""
    relay = sizes.fresh(arguments.build, scratch, 'configuration')
    relay.daemon = measured / 'src/prog/x400d/x400d'
    with relay:
        document = relay.mta.directory / 'more.yaml'
        document.write_text(json.dumps({'objects': objects(relay.mta.place, kind, count)}))
        before = measure.cpu_seconds(relay.pid)
        relay.mta.ctl('apply', document)
        applied = measure.cpu_seconds(relay.pid) - before
        relay.mta.stop()
    with relay:
        started = measure.cpu_seconds(relay.pid)
        changes = cpu_of_changes(relay)
        return {'kind': kind, 'count': count, 'apply-cpu': applied, 'start-cpu': started,
                'change-cpu': changes['attribute'], 'changes-cpu': changes, **delay_of_mail(relay)}


def name_of(row):
    return f'{row["count"]:,} {row["kind"]}'


def overview_table(rows):
    return measure.table(
        ['directory', 'apply CPU s', 'start CPU s', 'change of one attribute ms', 'its CPU ms',
         'longest transfer meanwhile ms', 'without changes ms'],
        [[name_of(r), f'{r["apply-cpu"]:.2f}', f'{r["start-cpu"]:.2f}',
          f'{r["change-seconds"] * 1000:.1f}', f'{r["change-cpu"] * 1000:.2f}',
          f'{r["longest-ms"]:.0f}', f'{r["longest-idle-ms"]:.0f}'] for r in rows])


def changes_table(rows, others):
    """`others` has the rows of the other build, or is empty."""
    kinds = list(rows[0]['changes-cpu'])

    def cell(n, kind):
        ours = rows[n]['changes-cpu'][kind]
        ratio = f' ({ours / others[n]["changes-cpu"][kind]:.2f})' if others else ''
        return f'{ours * 1000:.2f}{ratio}'

    title = 'CPU ms of one change' + (' (ratio to the other build)' if others else '')
    return measure.table([title, *kinds], [[name_of(row), *(cell(n, kind) for kind in kinds)]
                                           for n, row in enumerate(rows)])


def bench(arguments, scratch, say):
    result = {'bench': 'configuration', 'machine': measure.machine(), 'rows': [], 'against': []}
    for kind, count in CONFIGURED[:2] if arguments.quick else CONFIGURED:
        for key, build in ('rows', arguments.build), ('against', arguments.against):
            if build:
                result[key].append(measure_site(arguments, scratch, build, kind, count))
                say(f'  {result[key][-1]}')
    at = result['machine']
    return result, '\n'.join([f'{at["date"]}, {at["cores"]} cores, load at the start {at["load"]:.1f}.', '',
                              *overview_table(result['rows']), '',
                              *changes_table(result['rows'], result['against'])])
