# SPDX-License-Identifier: Apache-2.0
"""What a large spreadsheet costs: its import, export and revert, and the mail that passes meanwhile."""
import argparse
import concurrent.futures
import pathlib
import resource
import statistics
import time
from collections.abc import Callable

import measure
import sizes
import x400
from measure import KIB

ROWS = 100000
LISTS = 100
PACE = 50  # messages a second, in runs of a second each


def plain_sheet(rows: int) -> str:
    """Mailboxes whose addresses are to be made, each in one large list and in a smaller one."""
    return ''.join(['class,login,given name,surname,member of\r\n', 'list,everybody\r\n',
                    *(f'list,team{n}\r\n' for n in range(LISTS)),
                    *(f',user{n},Pat,Clerk{n},everybody; team{n % LISTS}\r\n' for n in range(rows))])


def exchange_export(rows: int) -> str:
    """The same people with their addresses, of which the Internet ones become aliases."""
    def members(numbers: range) -> str:
        return '%'.join(f'Recipients/cn=user{n}' for n in numbers)

    space = 'X400:c=GB;a= ;p=RELAY;o=Test;'
    return ''.join([
        'Obj-Class,Directory Name,Display Name,E-mail Addresses,Members\r\n',
        f'dl,everybody,Everybody,{space}s=everybody;,{members(range(rows))}\r\n',
        *(f'dl,team{n},Team {n},{space}s=team{n};,{members(range(n, rows, LISTS))}\r\n'
          for n in range(LISTS)),
        *(f'Mailbox,user{n},Pat Clerk{n},MS:HQ/PO/USER{n}%SMTP:user{n}@example.com%'
          f'{space}s=Clerk{n};g=Pat;\r\n'
          for n in range(rows))])


def cost(relay: x400.Relay, *command: object) -> tuple[dict[str, float], bytes]:
    def clients_cpu() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    daemon, client, start = measure.cpu_seconds(relay.pid), clients_cpu(), time.monotonic()
    status, output, said = relay.mta.run(*command, binary=True)
    if status:
        raise RuntimeError(said)
    seconds = time.monotonic() - start
    relay.mta.ctl('set', '--dry-run', 'ann', 'quota=1')  # waits until the change's memory is freed
    return {'seconds': seconds, 'x400d': measure.cpu_seconds(relay.pid) - daemon,
            'x400ctl': clients_cpu() - client}, output


def longest_transfer(relay: x400.Relay, *command: object) -> float:
    """In milliseconds, while the command runs."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(cost, relay, *command)
        longest = relay.measure(KIB, 1, PACE, rate=PACE)['max']
        while not running.done():
            longest = max(longest, relay.measure(KIB, 1, PACE, rate=PACE)['max'])
        running.result()
    return longest / 1000


def prepare(relay: x400.Relay, text: str) -> pathlib.Path:
    mta = relay.mta
    file = mta.directory / 'people.csv'
    file.write_text(text)
    mta.ctl('apply', '-', text_input=(
        f'objects: {{{mta.place.base}/cn=Configuration/cn=Gateways/cn=Internet: '
        f'{{domain: x400.example.com, or-address: "{mta.place.space}; O=MailGate"}}}}').encode())
    return file


def run(relay: x400.Relay, text: str) -> dict:
    mta, file = relay.mta, prepare(relay, text)
    exported = mta.directory / 'exported.csv'
    steps = {}
    steps['dry run'], _ = cost(relay, 'import', '--dry-run', file)
    steps['import'], _ = cost(relay, 'import', file)
    memory = measure.memory_kib(relay.pid, 'VmHWM')
    revision = mta.ctl('import', '-', text_input=b'name\n')['revision']
    steps['export'], octets = cost(relay, 'export', '--format',
                                   'exchange' if text.startswith('Obj-Class') else 'csv')
    exported.write_bytes(octets)
    for name, again in (('the same import again', file), ('import of the export', exported)):
        steps[name], said = cost(relay, 'import', again)
        if b'nothing to change' not in said:
            raise RuntimeError(f'{name}: {said!r}')
    start = time.monotonic()
    mta.restart()
    steps['restart'] = {'seconds': time.monotonic() - start, 'x400d': measure.cpu_seconds(relay.pid),
                        'x400ctl': 0}
    steps['revert'], _ = cost(relay, 'revision', 'revert', revision)
    return {'steps': steps, 'memory-kib': memory, 'longest-ms': longest_transfer(relay, 'import', file)}


def compare(arguments: argparse.Namespace, scratch: pathlib.Path | str, count: int,
            say: Callable[[str], None]) -> tuple[dict, str]:
    """Only the import of Exchange's export, by two builds in turns."""
    text = exchange_export(count)
    rounds: dict[str, list[tuple[float, float]]] = {'this build': [], 'the other': []}
    for _ in range(1 if arguments.quick else arguments.rounds):
        for name, build in zip(rounds, (arguments.build, arguments.against)):
            relay = sizes.fresh(arguments.build, scratch, 'sheets')
            relay.daemon = build / 'src/prog/x400d/x400d'
            with relay:
                spent, _ = cost(relay, 'import', prepare(relay, text))
                rounds[name].append((spent['x400d'], measure.memory_kib(relay.pid, 'VmHWM') / KIB))
            say(f'  {name}: {rounds[name][-1]}')
    rows = {name: [statistics.median(column) for column in zip(*got)] for name, got in rounds.items()}
    rows['ratio'] = [ours / theirs for ours, theirs in zip(*rows.values())]
    lines = measure.table([f'{count:,} rows', 'x400d CPU s', 'most MiB'],
                          [[name, *(f'{figure:.2f}' for figure in row)] for name, row in rows.items()])
    return {'machine': measure.machine(), 'rows': count, 'rounds': rounds}, '\n'.join(lines)


def bench(arguments: argparse.Namespace, scratch: pathlib.Path | str,
          say: Callable[[str], None]) -> tuple[dict, str]:
    count = ROWS // 10 if arguments.quick else ROWS
    if arguments.against:
        return compare(arguments, scratch, count, say)
    result, lines = {'machine': measure.machine(), 'rows': count}, []
    for name, sheet in (('plain', plain_sheet), ('Exchange', exchange_export)):
        say(f'{name}, {count:,} rows')
        with sizes.fresh(arguments.build, scratch, 'sheets') as relay:
            got = result[name] = run(relay, sheet(count))
        say(f'  {got}')
        lines += [*measure.table([name, 'x400d CPU s', 'x400ctl CPU s', 's'],
                                 [[step, *(f'{spent[key]:.1f}' for key in ('x400d', 'x400ctl', 'seconds'))]
                                  for step, spent in got['steps'].items()]), '',
                  f'Most memory: {got["memory-kib"] // 1024} MiB. '
                  f'Longest transfer during an import: {got["longest-ms"]:.0f} ms.', '']
    return result, '\n'.join(lines)
