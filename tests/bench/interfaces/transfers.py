# SPDX-License-Identifier: Apache-2.0
"""The operations of the mail protocols, the drop folders and the gateways.

To send is to put a message into a local mailbox. To receive is to get a message that another local user or a
partner has just sent, so its cost includes that submission."""
import contextlib
import os
import smtplib
import uuid
from collections.abc import Callable, Iterator

from harness import amhs, apdu, crossing, gateway, p7client as p7, swim
from harness.aftn import Message
from harness.amqp import encoded
from harness.tester import ipm

from .operations import Batch, Scope, expect, operation
from .sites import (AFTN, ALICE, BOB, CAROL, DROP, EDI, FROM_AMHS, LMTP, P1, P3, P7, SWIM, TEAM, TO_AMHS,
                    TOWER, Site)

PAGE = 50


@contextlib.contextmanager
def delivering(batch: Batch, mailbox: str = BOB, kind: str = 'message',
               and_until: Callable[[], bool] = lambda: True) -> Iterator[None]:
    """Times the block until the messages of the batch are in the mailbox."""
    arrived = batch.site.arrivals(mailbox)
    with batch.meter.timed(lambda: len(arrived()) >= batch.count and and_until()):
        yield
    expect([entry['kind'] for entry in arrived()], [kind] * batch.count, 'the new entries')


# ---- P1, P3 and P7 ------------------------------------------------------------------------------

@operation('send', P1, P3, P7)
def send(batch: Batch) -> None:
    with delivering(batch):
        batch.site.load(batch.site.here.user(BOB), batch.count, '-s', batch.size, protocol=batch.interface)


@operation(f'send to a list of {TEAM}', P1, P3, P7, scope=Scope.OBJECT)
def send_to_list(batch: Batch) -> None:
    with delivering(batch, 'user0'):
        batch.site.load(batch.site.first_team, batch.count, protocol=batch.interface)


@operation('receive', P1, P3)
def receive(batch: Batch) -> None:
    site, office = batch.site, batch.site.office
    recipient, taking = office.sink.user('bob'), office.taking()
    if batch.interface == P3:
        recipient, taking = site.here.user(CAROL), ['--take-p3', office.at]
    with batch.meter.timed():
        result = site.load(recipient, batch.count, '-s', batch.size, *taking, protocol=P3)
    expect(result['arrived']['transfers'], batch.count, 'received messages')


@operation('relay', P1)
def relay(batch: Batch) -> None:
    office = batch.site.office
    with batch.meter.timed():
        batch.site.load(office.sink.user('bob'), batch.count, '-s', batch.size, *office.taking())


@operation('probe', P1, scope=Scope.OBJECT)
def probe_as_partner(batch: Batch) -> None:
    peer, recipients = batch.site.amhs_peer, [batch.site.here.user(BOB)]
    probes = [apdu.probe(peer.user('tess'), recipients, next(peer.local_ids)) for _ in range(batch.count)]
    with batch.meter.timed(lambda: len(peer.received) == batch.count):
        peer.transfer(*probes)
    peer.received.clear()


@operation('probe', P3, P7, scope=Scope.OBJECT)
def probe_as_user(batch: Batch) -> None:
    with batch.site.office.bind(ALICE, batch.interface) as client, delivering(batch, ALICE, kind='report'):
        for _ in range(batch.count):  # An identical probe would be taken for a repetition.
            client.probe([batch.site.here.user(BOB)], size=batch.site.draw.randrange(1, 10 ** 7))


@contextlib.contextmanager
def new_entries(batch: Batch) -> Iterator[tuple[p7.P7Client, list[int]]]:
    """Bob's user agent, and the sequence numbers of the messages that he has just received."""
    site = batch.site
    with site.office.bind(BOB) as client:
        last = client.summarize().span[1]
        site.load(site.here.user(BOB), batch.count, '-s', batch.size)
        numbers = client.numbers(numbers=(last + 1, None))
        expect(len(numbers), batch.count, 'new entries')
        yield client, numbers


@operation('log in', P3, P7, scope=Scope.OBJECT)
def log_in(batch: Batch) -> None:
    """P3 removes the mail that it delivers, so its user has an empty mailbox."""
    user = BOB if batch.interface == P7 else CAROL
    with batch.meter.timed():
        for _ in range(batch.count):
            batch.site.office.bind(user, batch.interface).close()


@operation('list a page of a mailbox', P7, scope=Scope.OBJECT)
def list_page(batch: Batch) -> None:
    with batch.site.office.bind(BOB) as client, batch.meter.timed():
        for _ in range(batch.count):
            client.list(p7.ORIGINATOR, p7.SUBJECT, p7.CREATION_TIME, p7.CONTENT_LENGTH, limit=PAGE)


@operation('list a new entry', P7, scope=Scope.OBJECT)
def list_new(batch: Batch) -> None:
    site = batch.site
    with site.office.bind(BOB) as client, site.office.bind(ALICE, P3) as sender:
        client.numbers(where=p7.IS_NEW)  # From now on they are not new.
        for _ in range(batch.count):
            sender.submit([site.here.user(BOB)], content=ipm(amhs.text_part(uuid.uuid4().hex)))
            with batch.meter.timed():
                expect(len(client.list(p7.ORIGINATOR, p7.SUBJECT, where=p7.IS_NEW)), 1, 'new entries')


@operation('read', P7)
def fetch(batch: Batch) -> None:
    with new_entries(batch) as (client, numbers), batch.meter.timed():
        for number in numbers:
            client.fetch(number, p7.ENVELOPE, p7.CONTENT)


@operation('delete', P7)
def delete(batch: Batch) -> None:
    with new_entries(batch) as (client, numbers), batch.meter.timed():
        for number in numbers:
            client.delete(number)


# ---- drop folders and Internet mail -------------------------------------------------------------

def interchange(site: Site, size: int) -> bytes:
    reference, lines = uuid.uuid4().hex[:14], site.text(size * 3 // 4).split('\r\n')
    segments = ''.join(f"FTX+AAI+++{line}'" for line in lines)
    return (f"UNB+UNOC:3+ACME:14+BISTRO:14+301224:0900+{reference}'UNH+1+ORDERS:D:96A:UN'{segments}"
            f"UNT+{len(lines) + 2}+1'UNZ+1+{reference}'").encode()


@operation('send', DROP)
def send_files(batch: Batch) -> None:
    """It includes the delivery reports, without which x400drop does not count a file as sent."""
    site = batch.site
    files = [interchange(site, batch.size) for _ in range(batch.count)]
    with delivering(batch, and_until=lambda: not site.mta.entries(EDI)):
        for file in files:
            site.drop.put(BOB, uuid.uuid4().hex, file)


@operation('receive', DROP)
def receive_files(batch: Batch) -> None:
    site = batch.site
    with batch.meter.timed(lambda: not site.mta.entries(EDI)):
        site.load(site.here.user(EDI), batch.count, '-s', batch.size, protocol=P3)
    expect(len(site.drop.take(ALICE)), batch.count, 'received files')


@operation('send', LMTP)
def send_mail(batch: Batch) -> None:
    site = batch.site
    recipient = f'/S={BOB}/O=Test/PRMD={site.here.prmd}/C={site.here.country}/@{gateway.DOMAIN}'
    mails = [crossing.letter(os.urandom(8).hex(), site.text(batch.size).encode()) for _ in range(batch.count)]
    with smtplib.LMTP(str(site.gateway.lmtp), local_hostname='mail.example.org') as client, delivering(batch):
        for mail in mails:
            client.sendmail(crossing.SENDER, recipient, mail)


@operation('receive', LMTP)
def receive_mail(batch: Batch) -> None:
    site, mails = batch.site, batch.site.mail_server.mails
    recipient = f'/RFC-822=eve(a)example.org{gateway.gateway_address(site.here)}'
    with batch.meter.timed(lambda: len(mails) == batch.count):
        site.load(recipient, batch.count, '-s', batch.size, protocol=P3)
    mails.clear()


# ---- AFTN and SWIM ------------------------------------------------------------------------------

@operation('send', AFTN)
def send_on_circuit(batch: Batch) -> None:
    site = batch.site
    messages = [Message(site.text(batch.size), to=(TOWER,)) for _ in range(batch.count)]
    with delivering(batch, TOWER):
        for message in messages:
            site.centre.send(message)


@operation('send', SWIM)
def publish(batch: Batch) -> None:
    site, originator = batch.site, {'amhs_originator': 'BCAAFTAA'}
    messages = [encoded(swim.inward(site.text(batch.size), [TOWER], originator)) for _ in range(batch.count)]
    with delivering(batch, TOWER):
        for message in messages:
            site.broker.put(TO_AMHS, message)


@operation('receive', AFTN, SWIM)
def receive_ats(batch: Batch) -> None:
    site = batch.site
    addressee, arrived = (('BAAAFTAA', site.centre.received) if batch.interface == AFTN else
                          ('BCAAFTAA', site.broker.queues[FROM_AMHS]))
    apdus = [site.amhs_peer.ats(amhs.outward(site.text(batch.size), to=[addressee]))
             for _ in range(batch.count)]
    with batch.meter.timed(lambda: len(arrived) == batch.count):
        site.amhs_peer.transfer(*apdus)
    arrived.clear()


def add_history(site: Site, interface: str) -> None:
    """These services keep a record of each message, so their cost could grow with their age."""
    senders = {DROP: send_files, AFTN: send_on_circuit, SWIM: publish}
    if interface in senders and interface not in site.has_history:
        site.has_history.add(interface)
        senders[interface](Batch(site, interface, site.meter(interface), site.scale.history, 500))
