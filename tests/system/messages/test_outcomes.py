# SPDX-License-Identifier: Apache-2.0
"""The same reports, in every order, give the same outcome in tracking, the mail API, x400drop and x400gw.
tests/unit/mts/test_recipient_outcome.c has the rule's finer points."""
import collections
import contextlib
import email
import itertools
import json
import os
import shutil

import pytest

from harness import apdu
from harness.api import Api
from harness.application import Application
from harness.ber import bits, integer, printable, tlv
from harness.console import Console, trust
from harness.crossing import SENDER, letter
from harness.drop import SAFE, Drop, edifact
from harness.gateway import DOMAIN
from harness.mta import wait_for
from harness.site import Place
from harness.tester import WANTS_REPORT, Tester, ipm

pytestmark = pytest.mark.unrecorded('the reports have unusual values')

DELIVERED = tlv(0xa0, apdu.utc(tag=0x80))
HANDED_OVER = tlv(0xa0, apdu.utc(tag=0x80), integer(6, 0x81))
UNKNOWN = tlv(0xa1, integer(1, 0x80), integer(0, 0x81))
EXPIRED = tlv(0xa1, integer(0, 0x80), integer(5, 0x81))

# Every message goes to "team". A report without a history is what a 1984 link leaves.
Report = collections.namedtuple('Report', 'result surname number has_history is_redirected',
                                defaults=['team', 1, False, False])
Shown = collections.namedtuple('Shown', 'tracking status state folder flag', defaults=[None])
ARRIVED = Shown('delivered', 'delivered', 'delivered', 'sent')
BOUNCED = Shown('not-delivered', 'not-delivered', 'not-delivered', 'failed', 'resend-safe')
DOUBTFUL = BOUNCED._replace(flag=None)
PARTLY = Shown('member-failed', 'member-failed', 'member-failed', 'sent')

CASES = {
    'renumbered and respelled': ([Report(UNKNOWN, 'TEAM', 7)], BOUNCED),
    'handover': ([Report(HANDED_OVER)], ARRIVED._replace(flag='handover')),
    'bounce after a handover': ([Report(HANDED_OVER), Report(UNKNOWN)], BOUNCED),
    'bounce of an alias after a handover': ([Report(HANDED_OVER), Report(UNKNOWN, 'alias')], DOUBTFUL),
    'another copy fails': ([Report(DELIVERED), Report(UNKNOWN)], ARRIVED),
    'expiry': ([Report(EXPIRED)], DOUBTFUL),
    'expiry of a copy that arrived': ([Report(EXPIRED), Report(DELIVERED, 'alias')], ARRIVED),
    'alias': ([Report(DELIVERED, 'alias')], ARRIVED),
    'alias fails': ([Report(UNKNOWN, 'alias')], DOUBTFUL),
    'member, with history': ([Report(UNKNOWN, 'gone', 2, True)], PARTLY),
    'members': ([Report(UNKNOWN, 'gone'), Report(DELIVERED, 'dino')], PARTLY),
    'list and members': ([Report(DELIVERED), Report(UNKNOWN, 'gone'), Report(DELIVERED, 'dino')],
                         PARTLY),
}


class Site:
    """One MTA with a gateway, a mail API client, drop folders and a partner."""

    def __init__(self, crossing, partner, stack):
        self.x, self.mta, self.partner = crossing, crossing.mta, partner
        self.mta.stop()
        trust(self.mta).start()
        console = Console(self.mta, tls=False).start()
        stack.callback(console.stop)
        self.application = Application.create(console, 'ann')
        self.drop = Drop(self.mta, 'bob', {'p': partner.user('team')}, **SAFE)

    def arrival(self):
        [message] = wait_for(self.partner.take, 'the partner has the message')
        return message

    def send_order(self, reference):
        self.drop.put('p', str(reference), edifact(reference))
        self.drop.once()
        return self.arrival()

    def send_mail(self, reference):
        with contextlib.closing(self.x.lmtp()) as client:
            address = f'/S=team/O=Test/PRMD={self.partner.place.prmd}/C=FR/@{DOMAIN}'
            assert not client.sendmail(SENDER, [address], letter(f'order {reference}'))
        return self.arrival()

    def redirection_from_team(self):
        team = self.partner.user('team')
        step = tlv(0x30, tlv(0x30, apdu.orname(team), apdu.utc()), integer(0, 0x0a))
        return tlv(0xa4, apdu.oraddress(team)) + tlv(0xa6, apdu.extension(25, tlv(0x30, step)))

    def report(self, subject, report):
        me, originator = self.partner.user('mta'), subject.envelope.child(0x60).encoded()
        result = tlv(0x31, tlv(0xa0, apdu.oraddress(self.partner.user(report.surname))),
                     integer(report.number, 0x81), bits(WANTS_REPORT, 0x82),
                     tlv(0xa3, apdu.utc(tag=0x80), tlv(0xa1, report.result)),
                     self.redirection_from_team() if report.is_redirected else b'')
        envelope = [apdu.mts_id(me, next(self.partner.local_ids)), originator, apdu.trace(me)]
        if report.has_history:
            names = originator, apdu.orname(self.partner.user('team'))
            history = tlv(0x30, *(tlv(0x30, name, apdu.utc()) for name in names))
            envelope.append(tlv(0xa1, apdu.extension(30, history)))
        return tlv(apdu.REPORT, tlv(0x31, *envelope), tlv(0x31, subject.identifier, tlv(0xa0, result)))

    def tracked(self, local_id):
        [message] = Api(self.mta).get('/v1/track/search', mts_id=local_id)['items']
        return message['recipients'][0]

    def bounced_surnames(self):
        """Takes the gateway's DSNs, and returns the recipient of each failure."""
        self.mta.wait_idle()
        mails, self.x.server.mails[:] = self.x.server.mails[:], []
        groups = [group for mail in mails
                  for group in email.message_from_bytes(bytes(mail.data)).get_payload(1).get_payload()]
        return [group['Final-Recipient'].lower().partition('s=')[2].partition('/')[0]
                for group in groups if group['Action'] == 'failed']


@pytest.fixture(name='site')
def site_fixture(crossing):
    partner = Tester(Place('paris', country='FR'), None)
    with contextlib.closing(partner.server), contextlib.ExitStack() as stack:
        x = crossing(partners=[partner.place])
        partner.neighbour = x.here
        yield Site(x, partner, stack)


def flags(shown):
    return [flag for flag in ('handover', 'resend-safe') if shown.get(flag)]


def check_order(site, reference, reports, expected):
    drop = site.drop
    sent = site.application.send(to=[site.partner.user('team')], text='t', report='delivery')
    subjects = [site.arrival(), site.send_order(reference), site.send_mail(reference)]
    # A copy that waits from the start must not leave on the way to an outcome that forbids it.
    is_ever_safe = any(r.result == UNKNOWN and r.surname.lower() == 'team' for r in reports)
    if not is_ever_safe:
        drop.put('p', 'copy', edifact(reference))
    for report in reports:
        site.partner.transfer(*(site.report(subject, report) for subject in subjects))
        drop.once()
    drop.put('p', 'copy', edifact(reference))
    [state] = drop.once().statuses('p', str(reference))
    [status] = site.application.get('status', id=sent['id'])['recipients']
    tracked = site.tracked(sent['id'])

    assert (tracked['outcome'], status['status'], state['state']) == expected[:3]
    assert flags(tracked) == flags(status) == flags(state) == ([expected.flag] if expected.flag else [])
    assert site.tracked(state['mts-id'])['outcome'] == expected.tracking
    is_partial = expected.state == 'member-failed'
    assert tracked.get('member-failed', False) == is_partial
    assert not is_partial or list(drop.folders.glob(f'p/failed/{reference}.*.notice.json'))
    assert ('failed-file' in state) == (expected.folder == 'failed')
    copies = [path for folder in ('p/sent', 'p/failed', '.work/taken')
              for path in drop.folders.glob(f'{folder}/*') if path.read_bytes() == edifact(reference)]
    assert [path.parent.name for path in copies if path.name.endswith(str(reference))] == [expected.folder]
    assert drop.names('p/out') == ([] if expected.flag == 'resend-safe' else ['copy'])
    if expected.flag == 'resend-safe':
        site.arrival()
    (drop.folders / 'p/out/copy').unlink(missing_ok=True)

    # A DSN cannot be taken back, so the gateway passes on each failure that no delivery has preceded.
    failures = {r.surname.lower() for i, r in enumerate(reports) if r.result in (UNKNOWN, EXPIRED) and
                not any(e.result == DELIVERED and e.surname == r.surname for e in reports[:i])}
    assert site.bounced_surnames() == ['team'] * len(failures)  # A DSN names no member.


def test_all_programs_agree_in_every_order(site):
    references = itertools.count(100)
    for name, (reports, expected) in CASES.items():
        for order in itertools.permutations(reports):
            print(name, order)
            check_order(site, next(references), order, expected)
    assert not site.drop.names('p/in') and not site.drop.names('unknown/in')
    assert not Api(site.mta).get('/v1/track/search', filter='outcome:sent from:ann')['items']
    assert len(Api(site.mta).get('/v1/track/search', filter='outcome:expanded from:ann')['items']) == 3


def test_without_keep_sent_a_file_is_kept_only_while_it_can_bounce(site):
    site.drop.configure(keep_sent=0)
    handed_over, delivered = site.send_order(1), site.send_order(2)
    site.partner.transfer(site.report(handed_over, Report(HANDED_OVER)),
                          site.report(delivered, Report(DELIVERED)))
    assert len(site.drop.once().names('.work/taken')) == 1
    site.partner.transfer(site.report(handed_over, Report(UNKNOWN)))
    assert site.drop.once().states('p') == ['not-delivered', 'delivered']
    assert (site.drop.folders / 'p/failed/1').read_bytes() == edifact(1)


def send_untracked_order(site):
    """Tracking does not know the record's identifier, so x400drop decides alone, as with a provider."""
    order = site.send_order(1)
    [path] = site.drop.folders.glob('.work/followed/*')
    record = json.loads(path.read_text())
    path.write_text(json.dumps({**record, 'mts-id': record['mts-id'].partition(';')[0] + ';unknown]'}))
    return order, path


def test_two_steps_of_a_forwarding_are_not_members_of_a_list(site):
    order, _ = send_untracked_order(site)
    [status] = site.drop.statuses('p')
    site.partner.transfer(site.report(order, Report(EXPIRED, 'deputy', is_redirected=True)),
                          site.report(order, Report(DELIVERED, 'dino', is_redirected=True)))
    assert site.drop.once().states('p') == [site.tracked(status['mts-id'])['outcome']] == ['delivered']


def test_a_record_of_an_earlier_release_keeps_its_evidence(site):
    order, path = send_untracked_order(site)
    site.partner.transfer(site.report(order, Report(DELIVERED, 'dino')))
    site.drop.once()
    record = json.loads(path.read_text())
    del record['own']['results']
    path.write_text(json.dumps(record))
    (site.drop.folders / '.work/version').unlink()
    site.partner.transfer(site.report(order, Report(UNKNOWN, 'gone')))
    [status] = site.drop.once().statuses('p')
    assert status['state'] == 'member-failed' and status['delivered-to'] == record['delivered-to']


def test_a_new_upload_after_a_doubtful_failure_is_held_but_the_file_itself_leaves(site):
    drop, failed = site.drop, site.drop.folders / 'p/failed'
    for reference in 1, 2:
        site.partner.transfer(site.report(site.send_order(reference), Report(EXPIRED)))
    modified_ns = (drop.once().folders / 'p/failed/1').stat().st_mtime_ns
    (failed / '1').unlink()
    os.utime(drop.put('p', '1', edifact(1)), ns=(modified_ns, modified_ns))
    (failed / '2').rename(drop.folders / 'p/out/2')
    assert drop.once().once().names('p/out') == ['1'] and edifact(2) in site.arrival().content


def test_a_file_can_be_moved_back_after_the_folders_were_copied(site):
    drop = site.drop
    site.partner.transfer(site.report(site.send_order(1), Report(EXPIRED)))
    original = drop.once().folders.rename(drop.directory / 'original')
    shutil.copytree(original, drop.folders)
    (drop.folders / 'p/failed/1').rename(drop.folders / 'p/out/1')
    assert not drop.once().names('p/out') and edifact(1) in site.arrival().content


def test_receipts_show_that_a_failure_was_a_members(site):
    drop, order = site.drop, site.send_order(1)
    site.partner.transfer(site.report(order, Report(UNKNOWN, 'gone')))
    [status] = drop.once().statuses('p')
    receipt = tlv(0xa1, tlv(0x6b, printable(status['id'])), tlv(0xa0, tlv(0xa1, apdu.utc(tag=0x80))))
    for member in 'dino', 'tina':
        site.partner.send([site.mta.place.user('bob')], content=receipt, sender=member)
        assert drop.once().states('p') == ['member-failed']
        assert drop.names('p/failed') == [f'1.{status["id"]}.notice.json']


def alerts(mta):
    return [alert['text'] for alert in Api(mta).get('/v1/attention')
            if alert['rule'].startswith('folders') and alert['level'] != 'solved']


def test_a_bounce_without_a_record_raises_an_alert(site):
    drop, order = site.drop, site.send_order(1)
    for folder in 'followed', 'submitted', 'taken':
        shutil.rmtree(drop.folders / '.work' / folder)
    site.partner.transfer(site.report(order, Report(UNKNOWN)))
    [text] = drop.once().folders.glob('p/failed/*.txt.notice')
    assert 'S=team' in text.read_text() and drop.statuses('p')[0]['mts-id'] in text.read_text()
    [alert] = alerts(site.mta)
    assert 'p/failed' in alert and not drop.names('unknown/in') and not drop.find('--direction', 'in')
    shutil.rmtree(text.parent)
    drop.once()
    assert not alerts(site.mta)


def test_an_order_that_a_postmaster_returns_is_not_inbound_mail(site):
    def enclosing(content):
        return ipm(tlv(0xa9, tlv(0x31), b'\x30' + content[1:]))

    drop, order, bob = site.drop, site.send_order(1), site.mta.place.user('bob')
    site.partner.send([bob], content=enclosing(order.content), sender='postmaster')
    site.partner.send([bob], content=enclosing(ipm()), sender='postmaster')
    site.partner.send([bob], content=enclosing(order.content), sender='team')
    drop.once()
    assert edifact(1) in [path.read_bytes() for path in drop.folders.glob('p/failed/*.notice')]
    assert [octets for octets, _ in drop.take('p')] == [edifact(1)], 'a partner may quote our order'
    assert [octets == edifact(1) for octets, _ in drop.take('unknown')] == [False]


@pytest.mark.parametrize('command', ['return', 'delete'])
def test_a_reported_delivery_outranks_the_operator(site, command):
    """The order has reached the partner, but is still queued here."""
    earlier = site.send_order(1)
    site.mta.ctl('connector', 'pause', 'to paris')
    sent = site.application.send(to=[site.partner.user('team')], text='t', report='delivery')
    site.mta.ctl('--yes', 'queue', command, wait_for(site.mta.queue, 'it is queued')[0]['item'])
    [status] = site.application.get('status', id=sent['id'])['recipients']
    assert status['status'] == 'not-delivered'
    assert flags(status) == (['resend-safe'] if command == 'return' else [])
    earlier.identifier = apdu.mts_id(site.mta.place.user('ann'), sent['id'])
    site.mta.ctl('connector', 'resume', 'to paris')
    site.partner.transfer(site.report(earlier, Report(DELIVERED)))
    [status] = site.application.get('status', id=sent['id'])['recipients']
    assert status['status'] == 'delivered' and not flags(status) and 'cause' not in site.tracked(sent['id'])
