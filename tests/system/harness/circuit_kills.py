# SPDX-License-Identifier: Apache-2.0
"""Mail crosses a tapped circuit in both directions while a process is killed at an exact step."""
import collections
import contextlib
import itertools
import threading

from . import aftn, amhs
from .apdu import REPORT
from .mta import HANGS, wait_for
from .received import DELIVERED
from .steps import hang_up

# The steps at which responsibility passes: (the member of the circuit that sees it, its name there).
FROM_THE_AFTN = [('centre', 'half written'), ('centre', 'written'), ('centre', 'confirmed'),
                 ('to_mta', 'start'), ('to_mta', 'end'), ('to_mta', 'acknowledgement')]
TO_THE_AFTN = [('to_gateway', 'end'), ('centre', 'arrived'), ('centre', 'kept'), ('centre', 'acknowledged'),
               ('to_mta', 'end'), ('to_mta', 'acknowledgement'),  # of the report
               ('to_gateway', 'acknowledgement')]
LACKING = {'ack': (), 'plain': ('confirmed', 'acknowledged'),
           'files': ('half written', 'confirmed', 'arrived')}
LONG = '\r\n'.join(['{0} ' + 'X' * 55] * 60)  # three parts

Step = collections.namedtuple('Step', 'is_inward place name')
serials = itertools.count(1000)


def steps(kind):
    return [Step(way is FROM_THE_AFTN, *step) for way in (FROM_THE_AFTN, TO_THE_AFTN) for step in way
            if step[1] not in LACKING[kind]]


def count_duplicates(texts):
    """Only the last messages before a kill may be repeated, and they are the first ones after it."""
    count = len(texts) - len(set(texts))
    if count:
        restart = next(at for at, text in enumerate(texts) if text in texts[:at])
        assert texts[restart:restart + count] == texts[restart - count:restart], 'older mail is repeated'
    return count


class Round:
    """So many messages each way. The first to the AFTN has three parts, and asks for a report."""

    def __init__(self, x, count):
        self.x, x.centre.recovers = x, True
        self.inward = [aftn.Message(f'IN {next(serials)}') for _ in range(count)]
        self.outward = [amhs.outward(('OUT {}' if n else LONG).format(next(serials))) for n in range(count)]
        self.apdus = [x.tester.ats(message, report=not n) for n, message in enumerate(self.outward)]
        self.at_tester = []

    def send(self, is_inward):
        if is_inward:
            for message in self.inward:
                self.x.centre.send(message)
        else:
            self.x.tester.transfer(*self.apdus)

    def run(self, step, kill, revive):
        """Gives how many messages the centre has got twice."""
        sent, killed = threading.Event(), threading.Event()

        def strike():
            sent.wait(HANGS)
            kill()
            killed.set()
            if step.place != 'centre' or (step.name == 'arrived' and not self.x.gateway.running):
                hang_up()

        # The report travels while the next message is written, and a kill would be at two steps at once.
        later = []
        if step.place == 'to_mta' and not step.is_inward:
            self.apdus, later = self.apdus[:1], self.apdus[1:]
        # If the kill is late, TCP has confirmed what the centre then drops. Only the number of a further
        # message shows that gap.
        if step.place == 'centre' and not step.is_inward:
            self.apdus, later = self.apdus[:-1], self.apdus[-1:]
        getattr(self.x, step.place).at[step.name] = strike
        self.send(step.is_inward)
        sent.set()
        wait_for(killed.is_set, f'{step} is reached')
        revive()
        if later:
            self.x.tester.transfer(*later)
        self.send(not step.is_inward)
        self.settle()
        return self.judge(step)

    def at_centre(self):
        return [message for message in self.x.centre.received if not message.text.startswith('SVC')]

    def collect(self):
        """Gives how much has arrived at both ends."""
        self.at_tester += self.x.tester.take_new()
        return len(self.at_tester) + len({message.text for message in self.at_centre()})

    def settle(self):
        x = self.x
        x.wait_connected()
        x.centre.send(aftn.CHECK)  # Without ACK only the next number shows that something is missing.
        with contextlib.suppress(AssertionError):  # judge() says what is missing.
            while (arrived := self.collect()) < len(self.inward) + 1 + len(self.outward) + 2:
                wait_for(lambda: self.collect() > arrived, 'more arrives')
        x.centre.wait_taken()
        x.mta.wait_idle()
        self.collect()

    def judge(self, step):
        reports = [got for got in self.at_tester if got.kind == REPORT]
        inward = [amhs.read(got) for got in self.at_tester if got.kind != REPORT]
        assert sorted(inward, key=lambda message: message.text) == self.inward, step
        assert [list(report.outcomes.values()) for report in reports] == [[DELIVERED]], step
        got = self.at_centre()
        texts = dict.fromkeys(message.text for message in got)
        lines = [line for text in texts for line in text.splitlines() if not line.startswith('// END PART')]
        wanted = [line for sent in self.outward for line in sent.text.splitlines()]
        assert sorted(lines) == sorted(wanted), step
        # On a plain line, what is lost is asked for only when a later number has come.
        assert lines == wanted or not self.x.centre.ack, f'the order has changed: {step}'
        assert len({message.number for message in got}) == len(got), f'a number is used twice: {step}'
        self.x.centre.received.clear()
        return count_duplicates([message.text for message in got])
