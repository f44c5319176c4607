# SPDX-License-Identifier: Apache-2.0
"""Is the cost a sum or a product? Two things grow tenfold at the same time, and the CPU time of x400d
should then grow about tenfold, not a hundredfold."""
from __future__ import annotations

import dataclasses
import functools
import pathlib
import sys
import tempfile
from typing import Any, Callable

import measure

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / 'system'))

from harness import apdu  # noqa: E402
from harness.ber import decode, ia5, integer, tlv  # noqa: E402
from harness.mta import Mta, wait_for  # noqa: E402
from harness.site import Place, site  # noqa: E402
from harness.tester import Tester  # noqa: E402

GROWTH = 10
BOUND = 25  # a ratio above this is taken for a product
# The copies that leave grow sixtyfold here, from one for 7.5 members to one for 1.3.
OTHER_BOUNDS = {('scattered_members', 'connectors'): 60}
PATIENCE = 600  # seconds
# How many there are in the small run.
MANY, FEW, TRACE, INTERNAL_TRACE, DEPTH = 300, 20, 9, 50, 10
REPEATS = 20  # transfers, where one takes too little time to be measured
TRACE_TAG, INTERNAL_TRACE_EXTENSION = 0x69, 38


def far(n: int, prmd: str = 'FAR') -> str:
    return f'/S=u{n}/O=x{n}/PRMD={prmd}/ADMD= /C=FR/'


@dataclasses.dataclass
class Run:
    """One site and one APDU. Each method below makes one thing grow; the second of a pair is applied
    first, because recipients become members and not the other way round."""
    scale: int

    def __post_init__(self) -> None:
        self.here, self.source, self.sink = Place('here'), Place('source'), Place('sink')
        self.many, self.few = MANY * self.scale, FEW * self.scale
        self.objects = site(self.here, [self.source])['objects']
        self.to = [far(n) for n in range(self.many)]
        self.fields: list[bytes] = []
        self.trace_length = 1
        self.is_report = self.is_probe = False
        self.transfers = 1
        self.is_answered = False  # by reports to the source, not by copies to the sink
        self.copies = 1
        self.connector(0, ['C=FR'])

    def connector(self, n: int, spaces: list[Any], **more: Any) -> None:
        self.objects[f'{self.here.base}/cn=Configuration/cn=Connections/cn=c{n}'] = {
            'stack': self.here.stack, 'remote-mta-name': self.sink.name, 'remote-hosts': [self.sink.address],
            'remote-mta-password': self.sink.password, 'remote-port': self.sink.port,
            'local-mta-name': f'here{n}', 'incoming-t-selector': f'c{n}', 'address-spaces': spaces, **more}

    def add_list(self, name: str, members: list[str], **more: Any) -> None:
        self.objects[f'{self.here.base}/cn=Distribution Lists/cn={name}'] = {
            'addresses': [self.here.user(name)], 'members': members, **more}

    def recipients(self) -> None:
        """Every run has them."""

    def members(self) -> None:
        self.add_list('all', self.to)
        self.to = [self.here.user('all')]

    def scattered_members(self) -> None:
        """Neighbours in the list are behind different connectors."""
        self.to = [far(n, f'P{n % self.few}') for n in range(self.many)]
        self.members()

    def lists_as_recipients(self) -> None:
        for n, member in enumerate(self.to):
            self.add_list(f'l{n}', [member])
        self.to = [self.here.user(f'l{n}') for n in range(self.many)]

    def recipients_of_a_probe(self) -> None:
        self.is_probe = True

    def unknown_recipients(self) -> None:
        self.to = [self.here.user(f'nobody{n}') for n in range(self.many)]
        self.is_answered = True

    def deputies(self) -> None:
        for n, deputy in enumerate(self.to):
            self.objects[self.here.mailbox(f'm{n}')] = {'addresses': [self.here.user(f'm{n}')],
                                                        'deputy': deputy}
        self.to = [self.here.user(f'm{n}') for n in range(self.many)]

    def restricted_mailboxes(self) -> None:
        self.mailboxes()
        self.add_list('writers', ['l0'])
        for n in range(self.many):
            self.objects[self.here.mailbox(f'm{n}')]['accept-from'] = ['writers']
        self.to = [*(self.here.user(f'm{n}') for n in range(self.many)), far(0)]

    def lists_of_the_sender(self) -> None:
        for n in range(self.many):
            self.add_list(f'l{n}', [self.source.user('tess0')])

    def other_lists(self) -> None:
        for n in range(self.many):
            self.add_list(f'l{n}', [far(n)])
        self.connector(0, ['C=FR'], **{'reject-from': ['l0']})

    def depth_of_lists(self) -> None:
        """Each of several senders is in the innermost list, and the connector accepts the outermost."""
        depth = DEPTH * self.scale
        self.add_list('d0', [self.source.user(f'tess{n}') for n in range(REPEATS)])
        for n in range(depth):
            self.add_list(f'd{n + 1}', [f'd{n}'])
        self.connector(0, ['C=FR'], **{'accept-from': [f'd{depth}']})
        self.repeat()

    def results(self) -> None:
        self.is_report = True

    def repeat(self) -> None:
        self.to = self.to[:1]
        self.transfers = self.copies = REPEATS

    def recipients_in_1984(self) -> None:
        self.connector(0, ['C=FR'], conformance='1984')

    def patterns(self) -> None:
        self.connector(1, [f'C=FR; A= ; P=FAR; O=*y{n}*' for n in range(self.few)])

    def sender_patterns(self) -> None:
        self.connector(0, ['C=FR'], **{'reject-from': [f'C=GB; O=*y{n}*' for n in range(self.few)]})

    def connectors_of_one_space(self) -> None:
        for n in range(1, self.few):
            self.connector(n, ['C=FR'])

    def restricted_connectors(self) -> None:
        for n in range(self.few):
            self.connector(n, ['C=FR'], **{'reject-from': [f'C=GB; O=*y{n}*']})

    def refusing_connectors(self) -> None:
        """All but the dearest refuse what our mailboxes pass on."""
        self.connector(0, [{'space': 'C=FR', 'cost': 100}])
        for n in range(1, self.few):
            self.connector(n, ['C=FR'], **{'reject-from': [self.here.space]})

    def own_names(self) -> None:
        for n in range(1, self.many // 3):
            self.connector(n, [f'C=DE; A= ; P=P{n}'])
        self.repeat()

    def ways_of_a_report(self) -> None:
        """They are in our domain, so the internal trace may show them."""
        own = {'remote-gdi': self.objects[self.here.base]['gdi']}
        for n in range(self.few):
            self.connector(n, ['C=FR'], **own)
        self.is_report = True
        self.repeat()

    def connectors(self) -> None:
        for n in range(self.few):
            self.connector(n + 1, [f'C=FR; A= ; P=P{n}'])
        self.to = [far(n, f'P{n * self.few // self.many}') for n in range(self.many)]
        self.copies = self.few

    def extensions(self) -> None:
        self.fields = [apdu.extension(f'2.999.{n}') for n in range(self.many)]

    def trace(self) -> None:
        self.trace_length = TRACE * self.scale

    def internal_trace(self) -> None:
        domain, passage = decode(apdu.trace(self.source.user('mta')))[0].members[0].members
        steps = [tlv(0x30, domain.encoded(), ia5(f'mta{n}'), passage.encoded())
                 for n in range(INTERNAL_TRACE * self.scale)]
        self.fields = [apdu.extension(INTERNAL_TRACE_EXTENSION, tlv(0x30, *steps))]

    def mailboxes(self) -> None:
        for n in range(self.many):
            self.objects[self.here.mailbox(f'm{n}')] = {'addresses': [self.here.user(f'm{n}')]}

    def lists(self) -> None:
        """Each has a few mailboxes of its own, and the next list."""
        for n in range(self.many):
            nested = [f'{self.here.base}/cn=Distribution Lists/cn=l{n + 1}'] if n % 10 < 9 else []
            self.add_list(f'l{n}', [self.here.mailbox(f'm{n}'), far(n), *nested])

    def connectors_with_patterns(self) -> None:
        for n in range(self.many // 3):
            self.connector(n + 1, [f'C=FR; A= ; P=FAR; O=*y{n}z{m}*' for m in range(3)])

    def long_trace(self) -> bytes:
        steps = [apdu.trace(f'/PRMD=D{n}/C=GB/') for n in range(self.trace_length)]
        return tlv(TRACE_TAG, *(decode(step)[0].value for step in steps))

    def message(self, sender: Tester, n: int) -> bytes:
        more = [apdu.extensions(*self.fields)] if self.fields else []
        if self.is_probe:
            return bytes(apdu.probe(sender.user('tess'), self.to, f'probe{n}', more=more))
        envelope, content = decode(sender.message(self.to, *more, sender=f'tess{n}'))[0].members
        members = [self.long_trace() if m.tag == TRACE_TAG else m.encoded() for m in envelope.members]
        return tlv(apdu.MESSAGE, tlv(0x31, *members), content.encoded())

    def report(self, number: int) -> bytes:
        failed = tlv(0xa3, apdu.utc(tag=0x80), tlv(0xa1, tlv(0xa1, integer(1, 0x80))))
        results = [tlv(0x31, tlv(0xa0, apdu.oraddress(address)), integer(n, 0x81), tlv(0x82, b'\0\xa8'),
                       failed) for n, address in enumerate(self.to, 1)]
        envelope = tlv(0x31, apdu.mts_id(self.source.user('mta'), f'report{number}'), apdu.orname(far(0)),
                       self.long_trace(), tlv(0xa1, *self.fields) if self.fields else b'')
        return tlv(apdu.REPORT, envelope, tlv(0x31, apdu.mts_id(far(0), 'subject'), tlv(0xa0, *results)))


def transfer_seconds(run: Run, node: Mta) -> float:
    """From before the call of the source until the last copy or report has left."""
    source, sink = Tester(run.source, run.here), Tester(run.sink, run.here)
    arrived = source.received if run.is_answered else sink.received
    apdus = [run.report(n) if run.is_report else run.message(source, n) for n in range(run.transfers)]
    try:
        node.start()
        before = measure.cpu_of(node.process.pid)
        with source.client() as client:
            client.bind(run.source.name, run.source.password)
            for octets in apdus:
                client.transfer(octets)
            client.release()
        wait_for(lambda: len(arrived) >= run.copies, 'all copies arrive', PATIENCE)
        node.wait_idle(PATIENCE)
        return float(measure.cpu_of(node.process.pid) - before)
    finally:
        source.server.close()
        sink.server.close()


def change_seconds(run: Run, node: Mta) -> float:
    """The whole site is applied to a node that has only itself, and is taken away again."""
    document = node.directory / 'whole.yaml'
    node.seed.rename(document)
    node.write_site(site(run.here))
    node.start()
    before = measure.cpu_of(node.process.pid)
    node.ctl('apply', document)
    node.ctl('apply', '--replace', '--force', node.seed)
    return float(measure.cpu_of(node.process.pid) - before)


def showing_seconds(run: Run, node: Mta) -> float:
    """x400ctl shows where the members of the list would go."""
    node.start()
    before = measure.cpu_of(node.process.pid)
    assert len(node.ctl('list', 'all')['items']) == 1 + run.many
    return float(measure.cpu_of(node.process.pid) - before)


def each_with(firsts: str, seconds: str) -> list[tuple[str, str]]:
    return [(first, second) for first in firsts.split() for second in seconds.split()]


MEASURES: list[tuple[str, Callable[[Run, Mta], float], list[tuple[str, str]]]] = [
    ('relaying', transfer_seconds, [
        *each_with('recipients members',
                   'patterns sender_patterns connectors_of_one_space connectors extensions trace'),
        *each_with('recipients_in_1984 deputies unknown_recipients results', 'extensions trace'),
        *each_with('recipients_of_a_probe', 'connectors_of_one_space extensions'),
        *each_with('deputies', 'connectors_of_one_space restricted_connectors refusing_connectors '
                   'other_lists internal_trace'),
        *each_with('own_names ways_of_a_report', 'internal_trace'),
        ('restricted_mailboxes', 'lists_of_the_sender'), ('depth_of_lists', 'other_lists'),
        ('scattered_members', 'connectors'), ('lists_as_recipients', 'patterns')]),
    ('showing', showing_seconds, each_with('members', 'patterns connectors_of_one_space')),
    ('applying', change_seconds, [
        ('mailboxes', 'lists'), ('mailboxes', 'connectors_with_patterns'),
        ('members', 'connectors_with_patterns'), ('deputies', 'connectors')]),
]


def seconds_of(how: Callable[[Run, Mta], float], pair: tuple[str, str], scratch: str, scale: int) -> float:
    run = Run(scale)
    for name in reversed(pair):
        getattr(run, name)()
    with tempfile.TemporaryDirectory(dir=scratch) as directory:
        node = Mta(run.here, directory, {'objects': run.objects}, debug=False)
        try:
            return how(run, node)
        finally:
            node.kill()


def bench(arguments: Any, scratch: str, say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    rounds = 1 if arguments.quick else arguments.rounds
    rows, missed = [], []
    for doing, how, pairs in MEASURES:
        for pair in pairs:
            name = f'{doing}: ' + ' and '.join(pair).replace('_', ' ')
            if arguments.only not in name:
                continue
            once = functools.partial(seconds_of, how, pair, scratch)
            small, large = (min(once(scale) for _ in range(rounds)) * 1000 for scale in (1, GROWTH))
            rows.append([name, round(small, 1), round(large, 1), round(large / small, 1)])
            say(f'  {rows[-1]}')
            if large > OTHER_BOUNDS.get(pair, BOUND) * small:
                missed.append(f'{name} costs {large / small:.0f} times as much')
    result = {'bench': 'pairs', 'machine': measure.machine(), 'rows': rows, 'missed': missed}
    return result, '\n'.join(measure.table(['', 'CPU ms', 'ten times both', 'ratio'], rows))
