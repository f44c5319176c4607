# SPDX-License-Identifier: Apache-2.0
"""EDI messages and notifications (X.435) in the commands, in tracking, and in the drop folders."""
import base64
import itertools
import json
import os
import pwd
import urllib.parse

import pytest

from agents.test_drop_crash import strike
from agents.test_x400ua import Person
from differential.asn1ct import text
from harness import edim, unix_http
from harness.api import Api
from harness.ber import tlv
from harness.drop import FAULTY, Drop, RemoteDrop
from harness.mta import HANGS, memory_kib, wait_for
from harness.site import Place, site
from messages.test_labels import field

ORDER = edim.order()
BODY = tlv(0x80, ORDER)
X12 = (b'ISA*00*          *00*          *ZZ*ACME           *01*BISTRO         *261227*0900*U*00401*'
       b'000000905*0*P*>~GS*PO*A*B*20261227*0900*1*X*004010~ST*850*1~SE*2*1~GE*1*1~IEA*1*000000905~')


class Partner:
    """Bob, who trades with Ann."""

    def __init__(self, mta):
        self.mta, self.bob, self.ann = mta, mta.place.user('bob'), mta.place.user('ann')

    def heading(self, *more, **options):
        return edim.heading(self.bob, self.ann, *more, **options)

    def send(self, content, content_type='edi'):
        return Api(self.mta).ask('POST', '/v1/messages', {
            'originator': self.bob, 'recipients': [{'address': self.ann}], 'content-type': content_type,
            'content': base64.b64encode(content).decode()}).body['mts-id']

    def take(self):
        """Empties his mailbox, and gives the contents."""
        contents = []
        for entry in self.mta.messages('bob'):
            assert entry['content-type-text'] == 'EDI message (X.435)'
            path = urllib.parse.quote(f"/v1/mailboxes{self.mta.place.mailbox('bob')}/{entry['entry']}")
            got, gone = (unix_http.exchange(self.mta.socket, *request, None, {}, HANGS)
                         for request in (('GET', f'{path}/content'), ('DELETE', path)))
            assert got.status == 200 and gone.status < 300
            contents.append(got.body)
        return contents

    def answers(self):
        """The tags of the notifications that he has got: 0xa0 is positive, and 0xa1 negative."""
        return [content[2 + (content[1] & 0x7f if content[1] > 0x7f else 0)] for content in self.take()]


@pytest.fixture
def partner(office):
    return Partner(office.start().mta)


@pytest.fixture(params=['local', 'remote'])
def drop(request, office, partner):
    settings = {'p': {'addresses': [partner.bob], 'send-as': 'x435', 'receipt': True}}
    if request.param == 'remote':
        return RemoteDrop(partner.mta, 'ann', settings, f'{office.address}:{office.port}', receipts=False)
    return Drop(partner.mta, 'ann', settings)  # Its mailbox sends receipts, and must not answer too.


def test_the_commands_read_and_confirm(partner, tmp_path):
    mta = partner.mta
    partner.send(edim.message(partner.heading(tlv(0xad, tlv(0x14, b'ORDERS'))), BODY), '2.6.7.10.0')
    shown = mta.run('mailbox', 'read', 'ann', 'last')[1]
    assert 'EDIFACT ORDERS' in shown and 'Müller' in shown
    assert 'to send it, run x400ctl mailbox confirm' in shown
    mta.run('mailbox', 'export', 'ann', 'last', '--part', 1, '--output', tmp_path / 'order')
    assert (tmp_path / 'order').read_bytes() == ORDER
    assert 'only to an interpersonal' in mta.run('mailbox', 'reply', 'ann', 'last', '--text', 'no')[2]
    assert [mta.run('mailbox', 'confirm', 'ann', 'last')[0] for _ in 'ab'] == [0, 1]
    assert 'Notification: positive' in mta.run('mailbox', 'read', 'bob', 'last')[1]
    assert partner.answers() == [0xa0]
    partner.send(edim.message(partner.heading(edim.COMPRESSED), BODY))
    assert 'unsupported extension' in mta.run('mailbox', 'read', 'ann', 'last')[1]
    mta.ctl('mailbox', 'confirm', 'ann', 'last')
    assert partner.answers() == [0xa1]
    partner.send(edim.message(partner.heading(), BODY), 'p22')
    assert 'no receipt was requested' in mta.run('mailbox', 'confirm', 'ann', 'last')[2]


def test_x400ua_saves_and_acknowledges(office, partner, tmp_path):
    ann = Person(tmp_path / 'ann', f'{office.address}:{office.port}', partner.ann)
    for more in b'', edim.COMPRESSED:
        partner.send(edim.message(partner.heading(more), BODY))
    good, bad = ann.json('fetch', '--all', '--into', 'saved')
    assert 'Müller' in good['text'] and 'extension' in bad['edi']['problem']
    assert [path.read_bytes() for path in ann.home.rglob('*.edi')] == [ORDER]
    ann('acknowledge', good['number'])
    ann('acknowledge', bad['folder'])
    assert partner.answers() == [0xa0, 0xa1]


def test_tracking_finds_the_control_reference(world, tmp_path):
    def found(words):
        return [m['mts-id'] for m in Api(mta).get('/v1/track/search', filter=words)['items']]

    place, user = Place('london'), pwd.getpwuid(os.getuid()).pw_name
    mta, file = world.mta(place, site(place)), tmp_path / 'file'
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'admin-user': user}))
    partner = Partner(mta.start())
    sent = {'000000905': partner.send(edim.message(partner.heading(), tlv(0x80, X12)))}
    stated = tlv(0xa3, tlv(0x30, edim.name(0xa1, partner.ann), tlv(0x87, b'STATED')))
    sent['STATED'] = partner.send(edim.message(tlv(0x30, edim.identifier(partner.bob, '2'), stated), BODY))
    sent['TYPED'] = mta.send(partner.bob, [partner.ann], 'order', edim.order('TYPED').decode('latin-1'))
    for reference, option, size in ('LONG', '--attach', 600_000), ('BINARY', '--bilateral', 0):
        file.write_bytes(edim.order(reference, 'x' * size))
        sent[reference] = mta.send(partner.bob, [partner.ann], 'order', 'It follows.' * 9, option, file)
    for reference, mts_id in sent.items():
        assert found(f'reference={reference}') == found(reference) == [mts_id]
    assert mta.ctl('track', '--filter', 'reference:905')['messages'][0]['reference'] == '000000905'
    assert found('reference=905') == [sent['000000905']]
    other = Api(mta, 'name=al; role=administrator')
    assert other.ask('GET', '/v1/track/search', filter='reference:TYPED').status == 403
    assert not other.get('/v1/track/search', filter='TYPED')['items']
    assert 'TYPED' not in str([other.get('/v1/track/search'), other.get('/v1/track', mts_id=sent['TYPED'])])
    mta.ctl('set', mta.place.server, 'track-subjects=false')
    partner.send(edim.message(partner.heading(), BODY))
    assert found('PO4711') == [sent['STATED']]


def test_tracking_finds_each_interchange_of_a_file(partner):
    def listed(reference):
        found = Api(partner.mta).get('/v1/track/search', filter=f'reference={reference}')['items']
        return [message['reference'] for message in found]

    def message(*interchanges):
        return edim.message(partner.heading(), tlv(0x80, b''.join(interchanges)))

    def long(size):
        return message(edim.order('B1', 'x' * size), edim.order('B2', 'x' * 70_000), edim.order('B3'))

    partner.send(message(edim.order('A1'), X12, edim.order('A3')))
    assert listed('A3') == listed(905) == ['A1, 000000905, A3'] and not listed('A')
    partner.send(long(65_535 - long(0).index(b'B2')))  # The store's first chunk ends within B2.
    assert listed('B2') == listed('B3') == ['B1, B2, B3']
    partner.send(message(*(edim.order(f'C{n:08}') for n in range(2000))))
    assert listed('C00000099')[0].endswith(', ...')
    status, _, hint = partner.mta.run('track', '--filter', 'reference=C00001999')
    assert status == 1 and "'reference=...'" in hint and listed('...') == listed('C00000099')


def test_the_folders_do_not_answer_the_copy_of_a_mail_rule(partner, drop):
    partner.mta.ctl('add', 'mailbox', 'orders')
    partner.mta.ctl('add', 'rule', 'archive', 'to:orders', '--copy', 'ann')
    partner.ann = partner.mta.place.user('orders')
    partner.send(edim.message(partner.heading(), BODY))
    assert [octets for octets, _ in drop.once().take('p')] == [ORDER]
    assert partner.answers() == []


def test_the_folders_get_interchanges_and_answer(partner, drop):
    head = partner.heading
    inner = edim.forwarded(head(tlv(0xb0, tlv(0x80, b'ACME'))), BODY, edim.further(b'one', 0xa0),
                           parameters=tlv(0xa0, tlv(0xa1, tlv(0xa9, field(4)))))
    segments = b'\xa0\x80' + tlv(4, ORDER[:2]) + tlv(4, ORDER[2:]) + b'\0\0'
    partner.send(edim.message(head(edim.HARMLESS), segments), '2.6.7.10.0')
    partner.send(edim.message(head(asks=edim.NN), BODY))
    partner.send(edim.message(head(), edim.forwarded(head(), inner), edim.further(b'two')))
    files = drop.once().take('p')
    assert [octets for octets, _ in files] == [ORDER] * 3 + [b'one', b'two']
    assert files[0][1]['file'].endswith('.edi') and files[2][1]['edi']['sender'] == 'ACME'
    assert 'secret' in files[2][1]['content-security-label'].lower()
    assert partner.answers() == [0xa0] * 2

    listed = Partner(partner.mta)
    listed.ann = partner.mta.place.user('orders')
    partner.mta.ctl('add', 'list', 'orders', f'addresses={listed.ann}', 'members=ann')
    listed.send(edim.message(listed.heading(), BODY))
    partner.send(ORDER)
    assert [octets for octets, _ in drop.once().take('p')] == [ORDER] * 2 and partner.answers() == [0xa0]

    deep = BODY
    for _ in range(9):
        deep = edim.forwarded(head(), deep)
    refused = [(edim.message(head(edim.COMPRESSED), BODY), 'extension'),
               (edim.message(head(), edim.forwarded(head(edim.COMPRESSED), BODY)), 'extension'),
               (edim.message(head(security=edim.SIGNED), BODY), 'signed'),
               (edim.message(head(), tlv(0xa1, tlv(0xa1, head(), tlv(0x30, b'\x80\0')))), 'without its'),
               (edim.message(head(), deep), 'too often'),
               (edim.message(head()), 'cannot be read'),
               (edim.message(head(asks=edim.PN), b'\x85\0'), 'cannot be read'),
               (edim.message(tlv(0x31, tlv(0x6b, tlv(0x13, b'IPM')))), 'not a valid EDI message'),
               (edim.message(b'\x30\0', BODY), 'not a valid EDI message')]
    for content, _ in refused:
        partner.send(content)
    assert not drop.once().take('p')
    for (octets, about), (content, words) in zip(drop.take('unknown'), refused, strict=True):
        assert octets == content and words in about['problem']
    assert partner.answers() == [0xa1] * 6


def test_a_heading_that_names_us_otherwise(partner, drop):
    asked = tlv(0x30, edim.name(0xa1, partner.mta.place.user('other')), tlv(0xa3, tlv(0x80, b'\5\xc0')))
    for count in 1, 2:
        sent = partner.send(edim.message(
            tlv(0x30, edim.identifier(partner.bob, str(count)), tlv(0xa3, asked * count)), BODY))
    assert len(drop.once().take('p')) == 2 and partner.answers() == [0xa0]
    assert [event['fields']['mts-id'] for event in drop.events(20810)] == [sent]


def test_notifications_change_the_status(partner, drop):
    def notify(name, tag, *more):
        subject = edim.identifier(partner.ann, drop.statuses('p', name)[0]['id'])
        partner.send(edim.notification(tag, subject, partner.bob, *more))
        return drop.once().statuses('p', name)[0]

    onward = edim.name(0xa1, partner.mta.place.user('agent')), tlv(0xa2, edim.reason(0, 1))
    for name in 'ab':
        drop.put('p', name, edim.order(name))
    drop.once()
    status = notify('a', 0xa2, *onward)
    assert status['state'] == 'not-read' and 'S=agent' in status['edi']['forwarded-to']
    assert notify('a', 0xa0)['state'] == 'read' and not list(drop.folders.glob('p/failed/*.notice.json'))
    notify('b', 0xa1, tlv(0xa1, edim.reason(1, 1)), tlv(0x82, b'segment 3'))
    status = notify('b', 0xa2, *onward)  # It was overtaken on its way.
    assert status['state'] == 'not-read' and 'syntax error' in status['reason'] and drop.names('p/failed')
    assert status['edi']['supplementary'] == 'segment 3' and not drop.names('unknown/in')


@pytest.fixture(scope='module')
def decode(oracle):
    module = 'EDIMSInformationObjects'
    oracle.add(module, (oracle.scratch / f'{module}.asn1').read_text())
    return lambda octets: oracle.decode(f'{module}:InformationObject', octets)


@pytest.mark.needs('oracle')
@pytest.mark.plain('the oracle is slow to start')
def test_asn1ct_reads_what_we_write(decode, partner, drop):
    files = [ORDER, X12, edim.order('longer than is allowed').replace(b'\xfc', b'u'), b'a;b']
    for number, octets in enumerate(files):
        drop.put('p', str(number), octets)
    drop.once()
    read = [decode(content)['edim'] for content in partner.take()]
    assert [bytes.fromhex(m['body']['primary-body-part']['edi-body-part'][2:]) for m in read] == files
    assert [m['heading']['edi-bodypart-type'] for m in read] == [f'2.6.7.11.{n}' for n in (2, 3, 0, 11)]
    heading, [to] = read[0]['heading'], read[0]['heading']['recipients']
    assert text(to['interchange-control-reference']) == 'PO4711' and to['test-indicator'] == 'true'
    assert to['edi-notification-requests-field']['edi-notification-requests'] == ['pn', 'nn', 'fn']
    assert [set(map(text, code.values())) for code in (
        heading['interchange-sender'], to['interchange-recipient'], heading['syntax-identifier'])] == [
        {'ACME', '14'}, {'BISTRO', 'ZZ'}, {'UNOC', '3'}]
    assert text(heading['edi-message-type'][0]) == 'ORDERS'

    # The envelope names somebody who has forwarded the responsibility, and Bob waits for the answer.
    agent = Partner(partner.mta)
    agent.bob = partner.ann
    receiver = tlv(0xa4, edim.name(0xa0, partner.bob), edim.identifier(partner.bob, 'FIRST'),
                   edim.name(0xa2, partner.mta.place.user('agent')))
    passed_on = edim.message(agent.heading(receiver), edim.forwarded(partner.heading(), BODY))
    assert decode(passed_on)
    agent.send(passed_on)
    partner.send(edim.message(partner.heading(edim.COMPRESSED), BODY))
    drop.once()
    positive, negative = (decode(content)['edin'] for content in partner.take())
    common = positive['positive-notification']['pn-common-fields']
    assert text(common['subject-edim']['user-relative-identifier']) == 'FIRST' and common['first-recipient']
    assert negative['negative-notification']['nn-reason-code']['nn-ua-ms-reason-code'] == {
        'nn-ua-ms-basic-code': 'cannot-deliver-to-user', 'nn-ua-ms-diagnostic': 'unsupported-extension'}


@pytest.mark.needs('minutes')
@pytest.mark.plain('a library is preloaded')
@pytest.mark.unrecorded('lines are cut')
def test_one_notification_wherever_it_is_killed(partner, drop):
    drop.once()
    for step in itertools.count(1):
        partner.send(edim.message(partner.heading(local=str(step)), BODY))
        struck = strike(drop, 'KILL_AT', step)
        assert [octets for octets, _ in drop.once(LD_PRELOAD=FAULTY).take('p')] == [ORDER], step
        answers, doubts = partner.answers(), list(drop.folders.glob('p/failed/*.notice.json'))
        assert answers == [0xa0] or (not answers and doubts and isinstance(drop, RemoteDrop)), step
        for path in doubts:
            path.unlink()
        if not struck:
            break


@pytest.mark.needs('minutes')
@pytest.mark.plain('it measures memory')
def test_a_large_interchange_is_not_loaded(world):
    mta, octets = world.single(), edim.order(middle='x' * 30_000_000)
    with Drop(mta, 'ann', {'p': {'addresses': [mta.place.user('ann')], 'send-as': 'x435'}}) as drop:
        drop.put('p', 'large', octets)
        wait_for(lambda: len(drop.names('p/in')) == 2, 'it comes back')
        assert [got == octets for got, _ in drop.take('p')] == [True]
        assert memory_kib(drop.process.pid) < 25 * 1024


def test_a_missing_notification_is_a_warning(partner, drop):
    def status():
        return drop.once().run('status')

    for name in 'answered', 'forgotten':
        drop.put('p', name, edim.order(name))
    assert status()[0] == 0 and drop.states('p') == ['delivered'] * 2
    for path in drop.folders.glob('.work/followed/*'):
        record = json.loads(path.read_text())
        record['times']['sent'] = '2001-01-01T00:00:00Z'
        path.write_text(json.dumps(record))
        os.utime(path, (1, 1))
    code, said = status()
    assert code == 1 and '2 EDI notifications are overdue from p' in said

    partner.mta.ctl('mailbox', 'confirm', 'bob', partner.mta.messages('bob')[0]['id'])
    said = status()[1]
    assert '1 EDI notification is overdue' in said and 'p/status/forgotten.' in said
    next(drop.folders.glob('p/status/forgotten.*')).unlink()
    assert status()[0] == 0
