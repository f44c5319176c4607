# SPDX-License-Identifier: Apache-2.0
"""A failure in the AMHS reaches the control position, under the address that has failed."""
import itertools
import shutil

from aftn.test_aftn_position import act, seen
from harness import apdu
from harness.aftn import Message
from harness.amhs import address
from harness.ber import bits, decode, integer, tlv
from harness.mta import wait_for
from harness.tester import WANTS_FAILURE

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


def name(tag, letters):
    return tlv(tag, decode(apdu.orname(address(letters)))[0].value)


def report_unknown(x, message, letters, number, via_list=None):
    """A report via a list has the list as the originally intended recipient, as some MTAs write it."""
    me, originator = x.tester.user('mta'), message.envelope.child(0x60).encoded()
    codes = tlv(0xa1, integer(UNKNOWN_NAME[0], 0x80), integer(UNKNOWN_NAME[1], 0x81))
    result = [name(0xa0, letters), integer(number, 0x81), bits(WANTS_FAILURE, 0x82),
              tlv(0xa3, apdu.utc(tag=0x80), tlv(0xa1, codes))]
    envelope = [apdu.mts_id(me, next(x.tester.local_ids)), originator, apdu.trace(me)]
    if via_list:
        result.append(name(0xa4, via_list))
        history = [tlv(0x30, one, apdu.utc()) for one in (originator, name(0x60, via_list))]
        envelope.append(tlv(0xa1, apdu.extension(30, tlv(0x30, *history))))
    x.tester.transfer(tlv(apdu.REPORT, tlv(0x31, *envelope),
                          tlv(0x31, message.identifier, tlv(0xa0, tlv(0x31, *result)))))


def test_a_failure_is_attributed_by_its_address_in_any_order(circuit):
    """AAAAMHAA is recipient 1 and has the message. AAAAMHAB is unknown, and AAAAMHAL is a list."""
    x = circuit()
    reports = [('AAAAMHAB', 1), ('AAAAMHAM', 1), ('AAAAMHAN', 3, 'AAAAMHAL')]
    for minute, order in enumerate(itertools.permutations(reports)):
        x.centre.send(Message('TEST', to=('AAAAMHAA', 'AAAAMHAB', 'AAAAMHAL'), filed=f'18100{minute}'))
        [message] = x.tester.wait()
        for report in order:
            report_unknown(x, message, *report)
        assert x.centre.texts()[0].endswith('\r\nUNKNOWN AAAAMHAB')
        wait_for(lambda: len(x.cases()) == 2, 'a case for each member')
        for _ in range(2):
            act(x, 'not-delivered', 'tell-originator')
        assert {text.splitlines()[0].split()[-1] for text in x.centre.texts(2)} == {'AAAAMHAM', 'AAAAMHAN'}
    x.nothing_more()
