# SPDX-License-Identifier: Apache-2.0
"""Numbered messages from a well-behaved caller, and the books on them."""
import collections
import concurrent.futures
import contextlib
import functools
import http.client
import itertools
import random
import re
import threading
import time

from . import apdu
from .api import Api
from .ber import integer
from .mta import spared, wait_for
from .p1client import P1Error

BUSY = 'refused, bind error 0'
URGENT = integer(2, 0x47)
NO_DELIVERY_REPORT = '10101000'
LOCAL_ID = b'number-%09d'
CALL = 2  # seconds of an association; the next begins with the first address again
PATIENCE = 3  # seconds without an answer, after which the next address gets the same message


@functools.cache
def pattern(sender, to, size):
    content = apdu.ipm(sender, to, 'test', b'x' * size)
    recipients = [apdu.To(address, indicators=NO_DELIVERY_REPORT) for address in to]
    return apdu.message(sender, recipients, (LOCAL_ID % 0).decode(), content, more=[URGENT])


class Mailbox:
    """A user's, at an MTA with a store of its own or at any node. Reads only what is new."""

    def __init__(self, mtas, user='ann'):
        self.mtas, self.user = mtas, user
        self.place = mtas[0].place
        self.arrivals = []  # (number of the message, time)
        self.last = None

    def page(self):
        for mta in self.mtas:
            with contextlib.suppress(OSError, http.client.HTTPException):
                answer = Api(mta).exchange('GET', f'/v1/mailboxes{self.place.mailbox(self.user)}', None, {},
                                           {'after': self.last, 'limit': 500})
                if answer.status == 200:
                    return answer
        return None

    def read(self):
        while entries := wait_for(self.page, f'{self.place.name} lists a mailbox').body:
            self.arrivals += [(int(re.search(r'-(\d+)]', e['mts-id'])[1]), e['delivered-ms'] / 1000)
                              for e in entries]
            self.last = entries[-1]['entry']
        return self.arrivals

    def numbers(self):
        return collections.Counter(number for number, _ in self.read())


class Traffic:
    """Goes to each address of the cluster and through each peer, until finish(). All is urgent, so that
    it passes a backlog at a paused connector. A message for all is followed by one for each of recipients."""

    def __init__(self, lab, rate, recipients):
        pattern.cache_clear()  # a trace has a time
        self.lab, self.began = lab, time.monotonic()
        self.numbers = itertools.count()
        self.mailboxes = {'cluster': Mailbox(lab.nodes), **{p.place.name: Mailbox([p]) for p in lab.peers}}
        self.due = {name: set() for name in self.mailboxes}
        self.acknowledged = []  # when, by the cluster itself
        self.refusals = set()
        self.ending, self.abandoned = threading.Event(), threading.Event()
        ring, turns = list(lab.addresses), [list(self.due), *([name] for name in recipients)]
        streams = [(ring[n:] + ring[:n], turns) for n in range(len(ring))]
        streams += [([peer.place.address], [['cluster']]) for peer in lab.peers]
        streams *= lab.form.pick(1, 5)  # each waits for its acknowledgements
        self.pool = concurrent.futures.ThreadPoolExecutor(len(streams))
        self.streams = [self.pool.submit(self.stream, *s, len(streams) / rate) for s in streams]

    def compose(self, names):
        """Each fiftieth is long enough to be stored in chunks."""
        number = next(self.numbers)
        sender, to = self.lab.caller.user('carol'), tuple(self.mailboxes[n].place.user('ann') for n in names)
        for name in names:
            self.due[name].add(number)
        return pattern(sender, to, 800 if number % 50 else 150_000).replace(LOCAL_ID % 0, LOCAL_ID % number)

    def paced(self, recipients, interval):
        """The short form offers a busy machine less; the full one makes up for an outage."""
        due = time.monotonic() - random.uniform(0, interval)
        for names in itertools.cycle(recipients):
            yield self.compose(names)
            due = self.lab.form.pick(max(due + interval / spared(), time.monotonic() - 1), due + interval)
            if self.ending.wait(due - time.monotonic()):
                return

    def stream(self, addresses, recipients, interval):
        messages = self.paced(recipients, interval)
        message = next(messages)
        failures = 0
        while message:
            address = addresses[failures % len(addresses)]
            try:
                with self.lab.call(address, timeout=PATIENCE) as client:
                    until = time.monotonic() + CALL
                    while message and time.monotonic() < until:
                        client.transfer(message)
                        if address in self.lab.addresses:
                            self.acknowledged.append(time.time())
                        message = next(messages, None)
                    client.release()
                failures = 0
            except (OSError, P1Error) as error:
                failures += 1
                if str(error).startswith('refused'):
                    self.refusals.add(str(error))
                if self.abandoned.wait(0.1):
                    return

    def rate(self):
        """Messages a second so far."""
        return len(set().union(*self.due.values())) / (time.monotonic() - self.began)

    def flows(self, *names):
        """Waits until something that is sent from now on has reached these peers, or both."""
        mark = next(self.numbers)
        for name in names or ('peer1', 'peer2'):
            wait_for(lambda: any(number > mark for number, _ in self.mailboxes[name].read()[-100:]),
                     f'new mail reaches {name}', every=0.1)

    def silence(self, name, since):
        """Waits as flows(); gives the seconds from since to the end of the peer's longest wait."""
        self.flows(name)
        times = [since] + sorted(when for _, when in self.mailboxes[name].arrivals if when > since)
        return max(itertools.pairwise(times), key=lambda pair: pair[1] - pair[0])[1] - since

    def stop(self):
        self.ending.set()
        wait_for(lambda: all(stream.done() for stream in self.streams), 'all is acknowledged')
        for stream in self.streams:
            stream.result()

    def finish(self):
        """Every message arrives once, and no bind was refused for good. Gives the number of deliveries."""
        self.stop()
        self.lab.wait_idle()
        for name, mailbox in self.mailboxes.items():
            arrived = mailbox.numbers()
            assert self.due[name] - set(arrived) == set(), f'lost on the way to {name}'
            assert arrived - collections.Counter(self.due[name]) == {}, f'too often at {name}'
        assert self.refusals <= {BUSY}
        return sum(map(len, self.due.values()))

    def abandon(self):
        self.ending.set()
        self.abandoned.set()
        self.pool.shutdown()
