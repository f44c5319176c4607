# SPDX-License-Identifier: Apache-2.0
"""A failure in the AMHS reaches the control position, even if the gateway has forgotten the message."""
import shutil

from aftn.test_aftn_position import act, seen
from harness.aftn import Message

UNKNOWN_NAME = (1, 0)


def test_a_failure_of_a_forgotten_message_raises_an_alarm(circuit):
    x = circuit()
    x.centre.send(Message('FORGOTTEN'))
    [message] = x.tester.wait()
    x.gateway.stop()
    shutil.rmtree(x.gateway.state)
    x.gateway.start()
    x.wait_connected()

    x.tester.report(message)  # A delivery report needs no case.
    x.tester.report(message, UNKNOWN_NAME)
    case = seen(x, 'misrouted')
    assert case['alarm'] and 'was not delivered to AAAAMHAA' in case['text']
    assert [one['kind'] for one in x.cases()].count('misrouted') == 1
    act(x, 'misrouted', 'answer')
    [told] = x.centre.take()
    assert (told.to, told.text) == (('BAAAFTAA',), 'SVC YOUR MESSAGE NOT DELIVERED TO AAAAMHAA')
