# SPDX-License-Identifier: Apache-2.0
"""Accounts for every message on the site, whichever way it enters.

A message that its sender was told had been accepted must arrive once, unchanged and in the promised order,
stay queued, or be reported to the sender as undeliverable. Each message carries a token, by which it is
recognised in any format. The ledger does no I/O: the endpoints tell it what they have sent and seen."""
import collections
import contextlib
import dataclasses
import enum
import re
import threading
import time

from . import contents

TOKEN = re.compile(r'MAIL-\d{6}')
# A message that was under way this close to a crash may not have been recorded as sent yet.
CONFIRMATION_SECONDS = 10

# Messages on an ordered path must arrive in the order in which they were submitted.
Path = collections.namedtuple('Path', 'source destination is_ordered', defaults=[False])
# Copies of a message have the same identity if their receiver can tell that they are the same message.
Arrival = collections.namedtuple('Arrival', 'place content identity position time')
Problem = collections.namedtuple('Problem', 'kind token path')
# What a fault did to one path, in seconds. first_message is counted from the end of the fault.
Delay = collections.namedtuple('Delay', 'longest_pause first_message')


class Answer(enum.Enum):
    """What the sender was told when it submitted the message."""
    NONE = enum.auto()  # The message may arrive, but not twice.
    ACCEPTED = enum.auto()
    REFUSED = enum.auto()


class Kind(enum.Enum):
    LOST = 'accepted, but neither delivered, queued nor reported'
    DUPLICATE = 'arrived more than once'
    ALTERED = 'arrived with different content'
    OVERTAKEN = 'arrived after a later message'
    MISDELIVERED = 'arrived at the wrong place'
    FALSE_DELIVERY_REPORT = 'reported as delivered, but did not arrive'
    REPORT_LOST = 'arrived, but the delivery report that was requested did not'
    REPORT_DUPLICATE = 'reported more than once'
    FALSE_BOUNCE = 'refused or reported as undeliverable, but arrived'

    def __repr__(self):
        return self.value


class Exemption(enum.Enum):
    """The only exceptions to the rules. Each names the page of the manual that documents it, and words from
    that page."""
    DISTRESS = 'docs/reference/outcomes.md', 'are deliberately resent'
    CRASH = 'docs/reference/outcomes.md', 'if x400d crashes before recording that confirmation'
    RESTORE = 'docs/guide/backup.md', 'Messages that were queued when the backup was taken are sent again'
    # The sender is told that the message may or may not have been accepted.
    IN_DOUBT = 'docs/guide/provider.md', 'P7 offers no way to find out whether the provider accepted it'
    # These two affect only the order.
    HELD_BY_BROKER = 'docs/guide/swim.md', 'redelivers it only after that connection times out'
    REPEATED_ON_REQUEST = 'docs/reference/outcomes.md', 'Later messages can overtake the repetition'


@dataclasses.dataclass
class Entry:
    token: str
    path: Path
    content: str | bytes  # a text, unless the sender replaces it with a file
    answer: Answer = Answer.NONE
    arrivals: list = dataclasses.field(default_factory=list)
    wants_report: bool = False
    may_be_reported_twice: bool = False  # The report is a message too, which a crash can repeat.
    reports: list = dataclasses.field(default_factory=list)  # True for a delivery, and False for a bounce
    submitted: float = dataclasses.field(default_factory=time.time)
    exemptions: set = dataclasses.field(default_factory=set)

    @property
    def is_confirmed(self):
        return True in self.reports

    @property
    def has_bounced(self):
        return False in self.reports

    @property
    def is_outstanding(self):
        is_accepted = self.answer is Answer.ACCEPTED and Exemption.IN_DOUBT not in self.exemptions
        return is_accepted and not self.arrivals and not self.has_bounced

    @property
    def awaits_report(self):
        return self.wants_report and self.answer is Answer.ACCEPTED and self.arrivals and not self.reports

    @property
    def must_keep_order(self):
        may_be_overtaken = {Exemption.DISTRESS, Exemption.HELD_BY_BROKER, Exemption.REPEATED_ON_REQUEST}
        return self.path.is_ordered and not self.exemptions & may_be_overtaken

    def has_forbidden_copies(self):
        if len(self.arrivals) < 2:
            return False
        if self.exemptions & {Exemption.DISTRESS, Exemption.RESTORE}:
            return False
        first, second, *further = self.arrivals
        is_one_identical_copy = first.identity == second.identity and not further
        return not (Exemption.CRASH in self.exemptions and is_one_identical_copy)

    def faults(self, is_queued, can_be_reported):
        if self.is_outstanding and not is_queued:
            yield Kind.LOST
        if self.awaits_report and can_be_reported and Exemption.IN_DOUBT not in self.exemptions:
            yield Kind.REPORT_LOST
        if len(self.reports) > 1 and not self.exemptions and not self.may_be_reported_twice:
            yield Kind.REPORT_DUPLICATE
        if self.has_forbidden_copies():
            yield Kind.DUPLICATE
        if not all(contents.is_unchanged(self.content, arrival.content) for arrival in self.arrivals):
            yield Kind.ALTERED
        if any(arrival.place != self.path.destination for arrival in self.arrivals):
            yield Kind.MISDELIVERED
        if self.is_confirmed and not self.arrivals:
            yield Kind.FALSE_DELIVERY_REPORT
        if self.arrivals and (self.has_bounced or self.answer is Answer.REFUSED):
            yield Kind.FALSE_BOUNCE


def tokens_in(data):
    text = data if isinstance(data, str) else bytes(data).decode('latin-1')
    return set(TOKEN.findall(text))


class Ledger:
    """Any thread may use it."""

    def __init__(self):
        self.entries = {}  # by token, in the order of submission
        self.arrival_count = 0
        self.lock = threading.Lock()

    def all(self):
        with self.lock:
            return list(self.entries.values())

    def submit(self, path):
        """Call this before sending, because the message may arrive before its sender has an answer."""
        with self.lock:
            token = f'MAIL-{len(self.entries) + 1:06}'
            entry = self.entries[token] = Entry(token, path, contents.text(token))
        return entry

    def record_arrival(self, token, place, content, identity=None):
        with self.lock:
            self.arrival_count += 1
            arrival = Arrival(place, content, identity, self.arrival_count, time.time())
            self.entries[token].arrivals.append(arrival)

    def record_report(self, token, is_delivered):
        self.entries[token].reports.append(is_delivered)

    @contextlib.contextmanager
    def crash(self, places, brokers=()):
        """The crash happens at the beginning of this context. The places may get one identical copy of the
        messages and reports that were under way then. Each of the brokers may hold back one message, which
        has been overtaken by the end of the context or is still outstanding."""
        crashed = time.time()
        yield
        for entry in self.all():
            had_left = entry.submitted <= crashed + CONFIRMATION_SECONDS
            had_arrived = entry.arrivals and entry.arrivals[0].time < crashed - CONFIRMATION_SECONDS
            if not had_left or had_arrived:
                continue
            if entry.path.destination in places:
                entry.exemptions.add(Exemption.CRASH)
            if entry.path.source in places:
                entry.may_be_reported_twice = True
        for broker in brokers:
            overtaken = [entry for entry in self.overtaken() if entry.path.source == broker]
            waiting = [entry for entry in self.outstanding() if entry.path.source == broker]
            for entry in (overtaken or waiting)[:1]:
                entry.exemptions.add(Exemption.HELD_BY_BROKER)

    def outstanding(self):
        return [entry for entry in self.all() if entry.is_outstanding]

    def bounced(self):
        return [entry for entry in self.all() if entry.has_bounced]

    def overtaken(self):
        earliest_later = {}  # for each path, the first arrival among the messages that were submitted later
        for entry in reversed(self.all()):
            if not entry.must_keep_order or not entry.arrivals:
                continue
            position = entry.arrivals[0].position
            if position > earliest_later.get(entry.path, position):
                yield entry
            else:
                earliest_later[entry.path] = position

    def problems(self, queued=(), unreachable=()):
        """queued has the tokens that are in any queue. Reports from or to the unreachable places may still be
        on their way. Call this while no other mail is moving."""
        found = []
        for entry in self.all():
            can_be_reported = not {entry.path.source, entry.path.destination} & set(unreachable)
            found += [Problem(kind, entry.token, entry.path)
                      for kind in entry.faults(entry.token in queued, can_be_reported)]
        return found + [Problem(Kind.OVERTAKEN, entry.token, entry.path) for entry in self.overtaken()]

    def delay(self, path, began, ended):
        """Measures a fault that lasted from began to ended. Call this once mail flows on the path again."""
        arrived = [(entry.arrivals[0].time, entry.submitted) for entry in self.all()
                   if entry.path == path and entry.arrivals]
        times = [began, *sorted(arrival for arrival, _ in arrived if arrival > began)]
        # An older message may have passed the site before the fault, and been collected only afterwards.
        first = min(arrival for arrival, submitted in arrived if submitted >= began and arrival >= ended)
        return Delay(max(later - earlier for earlier, later in zip(times, times[1:])), first - ended)
