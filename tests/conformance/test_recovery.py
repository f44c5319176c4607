# SPDX-License-Identifier: Apache-2.0
"""Association-recovery and transfer-resumption, with a tester that encodes them by itself."""
import os
import random
import subprocess

import pytest
from harness.ber import decode, integer, tlv
from harness.mta import X400DUMP
from harness.p1client import (AE, AEA, AS, ED, GT, MIA, MIP, MODES, NORMAL, PI_ACTIVITY, PI_REASON, PI_SERIAL,
                              PT, RTTR_FORMS, P1Client, P1Error, item, items)
from harness.p1server import Responder
from harness.pki import AUTHORITY, Certificate, context
from harness.received import Received
from harness.site import fresh_address
from harness.tester import ipm

element = pytest.mark.element
AR, AI, AIA, AD, ADA, LINKING = 0x1d, 0x19, 0x1a, 0x39, 0x3a, 33
GTC, GTA = 0x15, 0x16
COMPLETED, UNKNOWN = 3, 6
INITIATOR, RESPONDER, CHOICE = b'\0', b'\x15', b'\x2a'
TIME = tlv(0x17, b'261122110000Z')


def long_message(sender, to):
    return sender.message([to.user('bob')], content=ipm(tlv(0x8e, random.randbytes(8000))))


class Resumer(P1Client):
    """Binds, or recovers the association of another Resumer. Waits for each checkpoint."""

    def __init__(self, tester, old=None, name=None, source=None, tls=None, **attributes):
        super().__init__(tester.neighbour.address, tester.neighbour.port, tester.mode, checkpoint=1,
                         source=source or tester.place.address, tls=tls)
        self.old, self.name, self.window = old, name or os.urandom(4).hex().encode(), 1
        self.began_on, self.began_as = old, 1
        self.external = lambda apdu: tlv(0x28, integer(5), tlv(0xa0, apdu))
        vars(self).update(attributes)
        try:
            self.bind(tester.place.name, tester.place.password)
        except P1Error:
            self.transport.close()
            raise

    def identifier(self):
        return item(10, tlv(0x04, self.name)) + item(11, TIME)

    def connection_data(self, argument):
        return tlv(0xa1, tlv(0x14, self.old.name), TIME) if self.old else super().connection_data(argument)

    def say(self, kind, *parameters):
        self.transport.send(GT + item(kind, *parameters))

    def send(self, apdu, after=0, until=None):
        """With after, resumes activity began_as of the connection began_on."""
        data = self.external(apdu) if self.mode == NORMAL else apdu
        parts = [data[i:i + 1024] for i in range(0, len(data), 1024)]
        self.begin(after)
        for serial, part in enumerate(parts[after:until], after + 1):
            self.transport.send(GT + GT + (RTTR_FORMS[self.form](part) if self.mode == NORMAL else part))
            self.say(MIP if serial < len(parts) else AE, item(PI_SERIAL, b'%d' % serial))
            assert self.expect(MIA if serial < len(parts) else AEA) == serial

    def begin(self, after):
        self.activity += 1
        link = item(LINKING, self.began_on.identifier() if self.began_on else b'',
                    item(PI_ACTIVITY, integer(self.began_as)), item(PI_SERIAL, b'%d' % after))
        self.say(AR if after else AS, link if after else b'', item(PI_ACTIVITY, integer(self.activity)))

    def is_refused(self, apdu, after, reason):
        with pytest.raises(P1Error, match=rf'SPDU {ED} \(32010{reason}\)'):
            self.send(apdu, after)
        self.say(AD, item(PI_REASON, b'\0'))
        assert self.transport.receive() == PT + item(ADA)


def arrived(bed):
    return [got.content for got in bed.outcome()[1]]


@pytest.mark.unrecorded
@pytest.mark.parametrize('mode', MODES)
def test_a_sender_that_ignores_the_window_is_served(bed, mode):
    one, two, _ = bed.start(mode=mode, debug=False, **{'downgrade-content': 'never'})
    apdu = one.message([two.user('bob')], content=ipm(tlv(0x8e, random.randbytes(400_000))))
    with one.client(checkpoint=1) as client:
        client.bind(one.place.name, one.place.password)
        assert client.window == 3
        client.window = 1000
        client.transfer(apdu)
        client.release()
    assert arrived(bed) == [Received(apdu).content]


@element('Resumption')
@pytest.mark.parametrize('mode',
                         [NORMAL, *(pytest.param(m, marks=pytest.mark.unrecorded) for m in MODES[1:])])
def test_receiver_goes_on(bed, mode):
    one, two, _ = bed.start(mode=mode, **{'downgrade-content': 'never'})
    apdus = [long_message(one, two) for _ in range(3)]
    with Resumer(one) as first:  # on the same association
        first.send(apdus[0], until=4)
        first.say(AI, item(PI_REASON, b'\5'))
        assert first.transport.receive() == PT + item(AIA)
        first.send(apdus[0], after=4)
    with Resumer(one) as first:  # which still looks alive, and has lost a confirmation
        first.send(apdus[1], until=4)
        with Resumer(one, first) as second:
            second.send(apdus[1], after=3)
    assert arrived(bed) == [Received(apdu).content for apdu in apdus[:2]]
    with Resumer(one) as first:
        first.send(apdus[2], until=4)
        bed.iut.kill()
    bed.iut.start()
    with Resumer(one, first) as second:
        second.send(apdus[2], after=4)
    with Resumer(one, second) as third:  # as if the last confirmation was lost
        third.is_refused(apdus[2], 6, COMPLETED)
    assert arrived(bed).count(Received(apdus[2]).content) == 1


@element('Resumption')
@pytest.mark.unrecorded
def test_second_resumption_by_any_name(bed):
    one, two, _ = bed.start()
    for connection, activity in (0, 1), (1, 8), (0, 8):
        apdu = long_message(one, two)
        with Resumer(one) as bound, Resumer(one, bound) as first:  # nothing is kept of bound itself
            first.send(apdu, until=2)
        with Resumer(one, bound, began_on=first, activity=7) as second:
            second.send(apdu, after=2, until=5)
        bed.iut.kill()
        bed.iut.start()
        with Resumer(one, (bound, second)[connection], began_on=(first, second)[connection],
                     began_as=activity) as third:
            third.send(apdu, after=5)
        assert Received(apdu).content in arrived(bed)
    with pytest.raises(P1Error, match='refused'):
        Resumer(one, connection_data=lambda _: tlv(0xa1, tlv(0x14, b''), tlv(0x17, b'')))


@element('Resumption')
@pytest.mark.unrecorded
def test_external_of_indefinite_length(bed):
    one, two, _ = bed.start()
    apdu = long_message(one, two)
    for zeros in 2, 6, 4:
        def external(octets, zeros=zeros):
            return b'\x28\x80' + integer(5) + b'\xa0\x80' + octets + bytes(zeros)

        with Resumer(one, external=external) as first:
            first.send(apdu, until=4)
        with Resumer(one, first, external=external) as second:
            if zeros == 4:
                second.send(apdu, after=4)
                second.send(apdu)  # a duplicate
            else:
                second.is_refused(apdu, 4, UNKNOWN)
    assert arrived(bed) == [Received(apdu).content]


@element('Resumption')
@pytest.mark.unrecorded
def test_wrong_resumptions_are_refused(bed):
    one, two, _ = bed.start()
    apdu, other = long_message(one, two), long_message(one, two)
    with Resumer(one) as first:
        first.is_refused(apdu, 2, UNKNOWN)
    for octets, after in (apdu, 6), (other, 3), (apdu[:-100], 4):
        with Resumer(one) as first:
            first.send(apdu, until=4)
        with Resumer(one, first) as second:
            second.is_refused(octets, after, UNKNOWN)
    with Resumer(one, name=b'twin') as first, Resumer(one, name=b'twin') as twin:
        first.send(apdu, until=4)
        twin.send(other, until=4)
        first.say(AI, item(PI_REASON, b'\5'))
        first.transport.receive()
        first.is_refused(apdu, 4, UNKNOWN)
        first.send(apdu)
    assert arrived(bed) == [Received(apdu).content]


@element('Resumption')
@pytest.mark.unrecorded
def test_recover_is_no_way_round_the_bind(bed):
    one, two, _ = bed.start(mode='1984', **{'identify-by': ['mta-name', 'password']})

    def is_refused(**options):
        with pytest.raises(P1Error, match='refused, reason 1'):
            Resumer(one, first, **options)

    with Resumer(one) as first:
        first.send(long_message(one, two), until=4)
    is_refused(source=fresh_address())
    is_refused(source=two.place.address)
    name, first.name = first.name, b'guess'
    for _ in range(32):
        is_refused()
    first.name = name
    is_refused()
    Resumer(one).release()
    Resumer(one, first).release()


@element('Resumption', 'TLS')
@pytest.mark.unrecorded('it is encrypted')
def test_recover_is_no_way_round_tls(bed):
    ca = Certificate(bed.world.directory, 'root', AUTHORITY)
    one, two, _ = bed.start(stack={'tls': 'optional', **ca.issue(bed.here.name).attributes()})
    apdu, right = long_message(one, two), context(ca.issue(one.place.name), ca)
    with Resumer(one, tls=right) as first:
        first.send(apdu, until=4)
    for wrong in None, ca.issue(two.place.name), Certificate(ca.home, one.place.name):
        with pytest.raises(P1Error, match='refused'):
            Resumer(one, first, tls=wrong and context(wrong, ca))
    with Resumer(one, first, tls=right) as second:
        second.send(apdu, after=4)
    assert arrived(bed) == [Received(apdu).content]


@element('Resumption')
@pytest.mark.unrecorded
def test_responder_that_may_choose_keeps_the_turn_only_to_resume(bed):
    one, two, _ = bed.start({bed.connector(1): {'two-way-alternate': True, 'schedule': 'remote-initiated'}})
    two_way = {'dialogue': integer(1, 0x82)}
    with Resumer(one, **two_way) as first, Resumer(one, first, tokens=CHOICE, **two_way) as second:
        assert second.tokens == INITIATOR
        two.transfer(long_message(two, one))
        assert second.transport.receive()[0] == PT[0]
        second.transport.send(item(GTC))
        assert second.transport.receive() == item(GTA)
        assert [second.transport.receive()[2] for _ in range(3)] == [AS, GT[0], MIP]
        second.transport.send(PT + item(MIA, item(PI_SERIAL, b'1')))
        assert second.transport.receive()[:4] == GT + GT
    with Resumer(one, first, tokens=CHOICE, **two_way) as third:
        assert (third.tokens, third.transport.receive()[2]) == (RESPONDER, AR)
    with Resumer(one, third, tokens=CHOICE, **two_way) as fourth:  # although nothing was confirmed on third
        assert fourth.tokens == RESPONDER


class Breaker(Responder):
    """Hangs up at checkpoints 4 and 6, and notes what a connection says of the former ones."""

    def __init__(self, connection, tester, before):
        super().__init__(connection, tester.place, tester.received.append)
        self.old = before[-1] if before else None
        self.references = self.activity = self.link = self.asked = None
        self.breaks_at = {0: b'4', 1: b'6'}.get(len(before), 'none')
        before.append(self)

    def accept(self, parameters):
        self.references = dict(items(parameters[1]))
        super().accept(parameters)

    def connection_data(self, request):
        self.asked = request.child(0xa3).members[0]
        return self.asked.encoded() if self.old else super().connection_data(request)

    def transfer(self, tsdu):
        parameters = {} if tsdu[:4] == GT + GT else dict(items(items(tsdu[2:])[0][1]))
        self.activity = parameters.get(PI_ACTIVITY, self.activity)
        if tsdu[2] == AR:
            self.link = dict(items(parameters[LINKING]))
            self.segments = self.old.segments[:int(self.link[PI_SERIAL])]
        elif parameters.get(PI_SERIAL) == self.breaks_at:
            raise P1Error('the line breaks')
        else:
            super().transfer(tsdu)


@element('Resumption')
@pytest.mark.parametrize('mode', MODES)
def test_sender_goes_on(bed, mode):
    one, two, _ = bed.start(mode=mode, **{'checkpoint-size': 1, 'window-size': 1,
                                          'downgrade-content': 'never'})
    calls = []
    two.server.respond = lambda connection: Breaker(connection, two, calls).run()
    sent = one.transfer(long_message(one, two))
    assert arrived(bed) == [sent.content]
    first, second, third = calls
    assert second.asked.tag == 0xa1
    assert [m.value for m in second.asked.members] == [decode(r)[0].value for r in first.references.values()]
    assert second.link == {**first.references, PI_ACTIVITY: first.activity, PI_SERIAL: b'3'}
    assert third.asked.encoded() == second.asked.encoded()
    assert third.link == {**second.link, PI_SERIAL: b'5'}
    assert second.references[10] != first.references[10]
    for record in bed.world.records:
        shown = subprocess.run([X400DUMP, record.stop().path], capture_output=True, text=True,
                               check=False).stdout
        assert (shown.count('APDUs: 1 messages'), shown.count('problem')) == (2, 0), shown
