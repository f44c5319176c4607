# SPDX-License-Identifier: Apache-2.0
"""Steady streams of numbered messages to one mailbox, from senders that may be refused."""
import collections
import concurrent.futures
import contextlib
import itertools
import re
import threading
import time

from .api import Api
from .mta import wait_for

INTERVAL = 0.5  # seconds between the messages of one sender
PATIENCE = 180  # seconds of a quiet machine for mail to resume after a failure

_numbers = itertools.count()


class Streams:
    """senders is a list of (kind, function). The function sends one message with the given subject, and
    returns whether it was accepted. The senders run while this object is used as a context manager."""

    def __init__(self, mta, user, senders):
        self.api, self.mailbox = Api(mta), mta.place.mailbox(user)
        self.senders = senders
        self.kinds = sorted({kind for kind, _ in senders})
        self.subject = re.compile(f'({"|".join(self.kinds)})-number-[0-9]{{6}}'.encode())
        self.accepted = []  # subjects
        self.arrivals = []  # mailbox entries
        self.stopping = threading.Event()
        self.pool = concurrent.futures.ThreadPoolExecutor(len(senders))
        self.jobs = []

    def __enter__(self):
        self.jobs = [self.pool.submit(self.keep_sending, *sender) for sender in self.senders]
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.pool.shutdown()
        for job in self.jobs:
            job.result()

    def keep_sending(self, kind, send):
        while not self.stopping.wait(INTERVAL):
            subject = f'{kind}-number-{next(_numbers):06}'
            if send(subject):
                self.accepted.append(subject)

    def arrived(self):
        """How often each subject has arrived."""
        while True:
            last = self.arrivals[-1]['entry'] if self.arrivals else None
            entries = self.read('', after=last)
            if not entries:
                return collections.Counter(entry['subject'] for entry in self.arrivals)
            for entry in entries:
                subject = self.subject.search(self.read(f'/{entry["id"]}/content'))[0].decode()
                self.arrivals.append({**entry, 'subject': subject})

    def read(self, path, **query):
        answer = self.api.exchange('GET', f'/v1/mailboxes{self.mailbox}{path}', None, {}, query)
        assert answer.status == 200, answer.body
        return answer.body

    def wait_flowing(self):
        """Waits until ten messages of each kind that were accepted from now on have arrived."""
        first = len(self.accepted)
        for kind in self.kinds:
            def is_flowing():
                new = self.arrived().keys() & self.accepted[first:]
                return sum(subject.startswith(kind) for subject in new) >= 10
            wait_for(is_flowing, f'{kind} mail flows', PATIENCE, every=1)

    def longest_pause(self, kind, since):
        """The longest time in seconds without an arrival of that kind, from since until now."""
        self.arrived()
        times = [entry['delivered-ms'] / 1000 for entry in self.arrivals if entry['subject'].startswith(kind)]
        times = [since, *(moment for moment in times if moment > since), time.time()]
        return max(later - earlier for earlier, later in itertools.pairwise(times))

    def missing(self):
        return set(self.accepted) - self.arrived().keys()

    def wait_delivered(self):
        with contextlib.suppress(AssertionError):  # The assertion below also names the messages.
            wait_for(lambda: not self.missing(), 'all accepted messages arrive', every=1)
        assert not self.missing(), f'lost: {sorted(self.missing())}'

    def duplicates(self):
        """A message whose sender was cut off before the answer may arrive too, but not twice."""
        return [subject for subject, count in self.arrived().items() if count > 1]
