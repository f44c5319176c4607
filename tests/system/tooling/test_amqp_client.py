# SPDX-License-Identifier: Apache-2.0
"""The tests' AMQP client neither adds nor hides a duplicate, so tests can count what x400swim has sent."""
import itertools

import proton
import pytest

from harness.amqp import BrokerCrash, Client, Link
from harness.mock_broker import MockBroker

SENT = ['a', 'b', 'b', 'c']


@pytest.mark.parametrize('received_before_crash', range(len(SENT) + 2))
def test_a_crash_of_the_session_does_not_change_what_is_drained(monkeypatch, received_before_crash):
    def receive_or_crash(link):
        if next(calls) == received_before_crash:
            raise BrokerCrash()  # The last settlement has not been written yet, so it is lost.
        return receive(link)

    calls, receive = itertools.count(), Link.receive
    monkeypatch.setattr(Link, 'receive', receive_or_crash)
    with MockBroker() as broker:
        client = Client(broker)
        client.send('queue', *(proton.Message(id=name, body=name) for name in SENT))
        assert [message.id for message in client.drain('queue')] == SENT
        assert client.drain('queue') == []
