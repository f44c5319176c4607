# SPDX-License-Identifier: Apache-2.0
"""What other programs have written: Thunderbird (thunderbird/record), the gateway of PP 6.0
(tests/interop/captures), and a second x400gw."""
import email.message
import json
import re
import socket
import struct

import pytest

from harness.gateway import CONFIGURED, gateway_dn
from harness.mta import HANGS
from harness.p1client import AE
from harness.postfix import ANN, CAROL, DAVE, ROOT, Office

pytestmark = pytest.mark.needs('postfix')


def post_as_thunderbird(office, name, change=bytes):
    path, data = (ROOT / 'tests/gateway/thunderbird' / name).read_bytes().split(b'\r\n', 1)
    with office.postfix.session() as client:
        client.sendmail(path.decode().removeprefix('Return-Path: '), [ANN], change(data))
    return email.message_from_bytes(data)


def test_thunderbird_gets_the_receipt_it_asks_for_and_its_own_is_understood():
    with Office() as office:
        asked = post_as_thunderbird(office.start(), 'asks.eml')['Message-ID']
        assert 'Grüße! At *noon*?' in office.read('ann')
        office.mta.ctl('mailbox', 'confirm', 'ann', 'last')
        [mdn] = office.postfix.take('carol', 1)
        assert mdn['References'] == mdn.get_payload(1).get_payload(0)['Original-Message-ID'] == asked

        office.send([CAROL], '--receipt', '--cc', office.place.user('bob'))
        ours = office.postfix.take('carol', 1)[0]['Message-ID'].strip().encode()
        post_as_thunderbird(office, 'receipt.eml', lambda data: re.sub(rb'<\S+@MHS>', ours, data))
        identifier = re.search('^Message: +(.*)', office.read('bob'), re.M)[1]
        assert re.search(f'^About: +{identifier}$.*^Kind: +receipt', office.read('ann', 2), re.M | re.S)


def packets_of_caller(name):
    """The TPKTs to port 102, from a pcap file of Ethernet and IPv4 without retransmissions."""
    rest, stream = (ROOT / f'tests/interop/captures/{name}.pcap').read_bytes()[24:], b''
    while rest:
        end = 16 + struct.unpack_from('<I', rest, 8)[0]
        tcp, rest = rest[16 + 14 + 20:end], rest[end:]
        if tcp[2:4] == bytes([0, 102]):
            stream += tcp[tcp[12] // 16 * 4:]
    while stream:
        end = int.from_bytes(stream[2:4], 'big')
        yield stream[:end]
        stream = stream[end:]


def replay(office, name):
    """PP's side of the association, up to the end of its first transfer."""
    gate = office.gateway.place
    with socket.create_connection((gate.address, gate.port), HANGS) as line, line.makefile('rb') as answers:
        for number, packet in enumerate(packets_of_caller(name)):
            line.sendall(packet)
            if number < 2:  # the transport and the session are accepted
                answers.read(int.from_bytes(answers.read(4)[2:], 'big') - 4)
            if packet[7:10] == bytes([1, 0, AE]):
                break
        return office.postfix.take('dave', 1)[0]


def test_mail_that_pp_has_converted_gets_its_fields_back():
    """PP's content correlator, in the modes of 1988, shows what Subject, Message-ID and To were."""
    with Office() as office:
        office.gateway.configure({'remote-mta-name': 'pp-mta', 'remote-password': 'ppa-pass'})
        office.postfix.configure(
            f'virtual_alias_maps = regexp:{{ {{/^dump@/ {DAVE}}}, {{/^fred@/ {CAROL}}} }}')
        office.start(**{'local-domains': ['ppb.test']})
        office.mta.ctl('apply', '-', text_input=json.dumps({'objects': {
            f'{gateway_dn(office.place)}/cn=Mappings/cn={name}':
            {'domain': f'{name}.test', 'or-prefix': f'C=GB; A=INTEROP; P={name}'}
            for name in ('ppa', 'ppb')}}).encode())
        office.gateway.wait_event(CONFIGURED, 2)
        for mode, local in ('88', '6440.mubwxi26u9'), ('x410', '9895.mulrpz8va_'), ('84', '8027.mu0dh1e1nb'):
            mail = replay(office, f'{mode}-msg-2rcpt')
            assert (mail['Message-ID'], mail['Subject']) == (f'<{local}@ppa.test>', f'two recipients {mode}')
            assert mail['To'] == f'dump@m{mode}.ppb.test, fred@m{mode}.ppb.test'
            assert mail['From'].addresses[0].addr_spec == f'fred@m{mode}.ppa.test'
            assert mail.get_content() == 'Hello from PP\n'
        text, forwarded = replay(office, '88-fwd-ipm').iter_parts()
        assert (text.get_content(), forwarded.get_content().get_content()) == ('see below\n', 'inner text\n')


def body(part):
    if part.is_multipart():
        return len(part.get_payload())
    content = part.get_content()
    return content.replace('\r\n', '\n') if isinstance(content, str) else content


def tree(mail):
    return [(part.get_content_type(), part.get_filename(), part['Content-ID'], part['Message-ID'],
             part['Subject'], body(part)) for part in mail.walk()]


def test_a_second_strict_gateway_restores_the_mime_structure(tmp_path):
    """They share no state: the X.400 content is all that passes from one to the other, and back."""
    sent = email.message.EmailMessage()
    sent['From'], sent['To'], sent['Subject'] = CAROL, DAVE, 'Привет'
    sent['Message-ID'] = f'<{"m" * 52}@example.org>'  # too long for X.400
    sent.set_content('Grüße\n')
    sent.add_alternative('<img src="cid:logo@example.org">Grüße', 'html')
    sent.get_payload(1).add_related(b'\x89PNG', 'image', 'png', cid='<logo@example.org>')
    sent.add_attachment(bytes(range(256)), 'application', 'pdf', filename='Übersicht.pdf')
    with Office() as one, Office() as two:
        mail, offices = sent, [office.start(**{'body-mapping': 'strict'}) for office in (one, two)]
        for here, there in (offices, reversed(offices)):
            here.mail(mail, from_addr=CAROL, to_addrs=[ANN])
            here.read('ann')
            (tmp_path / 'ipm').write_bytes(here.mta.run('mailbox', 'export', 'ann', 'last', binary=True)[1])
            there.mta.ctl('send', '--from', there.place.user('ann'), '--to', there.x400(DAVE),
                          '--content', tmp_path / 'ipm', '--content-type', 'p22')
            [mail] = there.postfix.take('dave', 1)
            assert tree(mail) == tree(sent)
            del mail['Delivered-To']
