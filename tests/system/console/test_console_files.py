# SPDX-License-Identifier: Apache-2.0
"""Files keep their bytes between the mail API and drop folders, or their sender learns why not."""
import base64
import urllib.parse

import pytest

from harness import apdu
from harness.api import Api
from harness.application import Application, attachment
from harness.console import Console, trust
from harness.drop import ORDER, Drop, x12
from harness.mta import wait_for
from harness.p1client import NORMAL, X1984
from harness.site import Place, site

pytestmark = pytest.mark.unrecorded('send-as ia5 puts eight-bit data into IA5 text')

XML = '<?xml version="1.0" encoding="{}"?>\n<city>{}</city>\r\n'
EDIFACT = "UNB+{}:3+A+B+270101:0900+1'NAD+BY+++{}'UNZ+0+1'"
FORMS = None, 'text', 'ia5', 'file', 'binary', 'x435'  # None is the default.
# Each file has its bytes, and its character set as a text, or None if it cannot be sent as a text.
FILES = {
    'edifact': (ORDER, 'iso-8859-1'),
    'x12': (x12(1), 'us-ascii'),
    'vda': (b''.join(record.ljust(128) for record in (
        b'511021234567899876543210000100002270101', b'51801Geh\xe4use', b'51902')), 'iso-8859-1'),
    'xml-latin': (XML.format('ISO-8859-1', 'Zürich').encode('latin-1'), 'iso-8859-1'),
    'xml-utf8': (XML.format('UTF-8', 'Zürich').encode(), 'utf-8'),
    'xml-utf16': (XML.format('UTF-16', 'Zürich').encode('utf-16'), 'utf-16'),
    'xml-utf16-unmarked': (XML.format('UTF-16BE', 'Bern').encode('utf-16-be'), 'utf-16be'),
    'xml-utf16-escape': (XML.format('UTF-16', 'Litoměřice').encode('utf-16'), None),  # U+011B contains ESC.
    'pdf': (b'%PDF-1.7\n%\xe2\xe3\xcf\xd3\n' + bytes(range(256)) + b'\n%%EOF\n', None)}


def expected_result(name, form):
    return 'refused' if form == 'text' and not FILES[name][1] else 'delivered'


def file_as(form, octets, name='a'):
    return [attachment(name, octets) | {'send-as': form}]


def send_from_api(ann, address, name, form):
    answer = ann.ask('POST', 'send', {'to': [address], 'report': 'delivery',
                                      'attachments': file_as(form, FILES[name][0], name)})
    if answer.status != 200:
        assert answer.status == 400 and 'file or binary' in answer.body['message']
        return 'refused'
    [result] = ann.take()['results']
    assert 'warnings' not in answer.body and (result['delivered'] or result['cause'])
    assert ann.statuses(answer.body) == ['delivered' if result['delivered'] else 'not-delivered']
    return 'delivered' if result['delivered'] else 'bounced'


def take_file(ann):
    entry = ann.first()
    [part] = entry['message']['parts']
    download = ann.ask('GET', f'inbox/{entry["id"]}/part', path=1)
    assert part['length'] == len(download.body)
    assert download.headers['X400-Charset'] == part.get('charset')
    ann.call('DELETE', f'inbox/{entry["id"]}')
    return download.body, part


def add_partner(mta, other, mode):
    """Adds the connector as the guide does."""
    password = mta.directory / 'password'
    password.write_text(other.password)
    password.chmod(0o600)
    mta.ctl('add', 'connector', other.name, '--host', other.address, '--port', other.port, '--mta-name',
            other.name, '--space', other.space, '--password-file', password, f'conformance={mode}')


@pytest.fixture(name='partners')
def partners_fixture(world, request):
    """Gives Ann's application in London, and Bob's drop folders in Paris."""
    def start(mode):
        here, there = Place('london'), Place('paris', country='FR')
        london, paris = trust(world.mta(here, site(here))).start(), world.mta(there, site(there)).start()
        add_partner(london, there, mode)
        add_partner(paris, here, mode)
        console = Console(london, tls=False).start()
        request.addfinalizer(console.stop)
        return Application.create(console, 'ann'), Drop(paris, 'bob', {'ann': here.user('ann')})
    return start


@pytest.mark.parametrize('mode', [NORMAL, X1984])
def test_each_file_in_each_form_reaches_a_drop_folder_and_returns(partners, mode):
    ann, drop = partners(mode)
    for form in FORMS:
        folder, drop_form = form or 'default', form or 'text'
        setting = {'send-as': form} if form else {}
        drop.configure(partners={folder: {'addresses': [ann.console.mta.place.user('ann')], **setting}})
        sent = {name: send_from_api(ann, drop.place.user('bob'), name, form) for name in FILES}
        assert sent == {name: expected_result(name, form) for name in FILES}, form
        for name, (octets, _) in FILES.items():
            drop.put(folder, f'{name}.resend', octets)  # Each form sends the same files.
        arrived = dict(drop.once().take(folder))
        assert arrived.keys() == {FILES[name][0] for name in FILES if sent[name] == 'delivered'}, form

        failing = [name for name in FILES if expected_result(name, drop_form) != 'delivered']
        intact = dict(FILES[name] for name in FILES if name not in failing)
        returned = dict(take_file(ann) for _ in intact)
        assert returned.keys() == intact.keys(), form
        for octets, charset in intact.items():
            assert not form or arrived[octets]['type'] == returned[octets]['type']
            if mode == X1984 and drop_form == 'text' and not octets.isascii():
                assert returned[octets]['type'] == 'bilaterally-defined'  # 1984 has no general text.
                continue
            assert form != 'text' or arrived[octets]['charset'] == charset
            assert drop_form != 'text' or returned[octets]['charset'] == charset
        for name in failing:
            wait_for(lambda: drop.once().statuses(folder, name)[0].get('reason'), f'{name} fails as {form}')
    assert ann.ids() == []


def test_data_in_any_field_reaches_a_1984_partner_unchanged(partners):
    def send(**fields):
        """Returns the warnings, and the files that arrive."""
        answer = ann.send(to=[drop.place.user('bob')], report='delivery', **fields)
        assert ann.take()['results'][0]['delivered']
        return ''.join(answer.get('warnings', [])), [octets for octets, _ in drop.once().take('ann')]

    def forward(octets, form):
        """The file is forwarded twice, so that it is in a nested message."""
        ann.send(to=['ann'], attachments=file_as(form, octets))
        for recipient in 'ann', drop.place.user('bob'):
            answer = ann.send(to=[recipient], forward={'id': ann.first()['id']})
            ann.take()
        files = wait_for(lambda: drop.once().take('ann'), 'the forwarded message arrives')
        return ''.join(answer.get('warnings', [])), [octets for octets, _ in files]

    ann, drop = partners(X1984)
    pdf, vda = FILES['pdf'][0], FILES['vda'][0].decode('latin-1')
    ascii_vda = vda.replace('ä', 'a')
    for text, encoding in ((EDIFACT.format('UNOA', 'MUELLER\n'), 'ascii'),
                           (EDIFACT.format('UNOC', 'Müller\n'), 'latin-1'),
                           (EDIFACT.format('UNOE', 'Мюллер'), 'iso8859-5'),
                           (EDIFACT.format('UNOW', 'Müller – 李'), 'utf-8'),
                           ('\ufeff' + EDIFACT.format('UNOW', 'Müller'), 'utf-8'),
                           (EDIFACT.format('UNOY', 'Müller'), 'utf-8'),
                           (EDIFACT.format('UNOW', 'Müller\x1b'), 'utf-8'),
                           (x12(1).decode() + 'ü', 'utf-8'),
                           (vda, 'latin-1'),
                           (XML.format('UTF-8', 'Zürich').replace('?>\n', '?>\r\n'), 'utf-8'),
                           (ascii_vda, 'ascii'),
                           (ascii_vda[:128] + '\n' + ascii_vda[256:], 'ascii'),
                           (ascii_vda[:128] + '\r\n' + ascii_vda[256:], 'ascii')):
        assert send(text=text) == ('', [text.encode(encoding)])
    files = file_as(None, pdf) + file_as(None, b'')
    assert send(text='Gruß', attachments=files) == ('', [b'Gru\xfb', pdf, b''])
    assert send(attachments=file_as(None, pdf), ats='GG', extended=True) == ('', [pdf])
    ann.console.mta.ctl('add', 'list', 'suppliers', f'members={drop.place.user("bob")}')
    ann.send(to=['suppliers'], attachments=file_as(None, pdf))
    assert [octets for octets, _ in wait_for(lambda: drop.once().take('ann'), 'list mail arrives')] == [pdf]

    for name, form in ('pdf', None), ('edifact', 'text'), ('xml-utf16', 'binary'):
        assert forward(FILES[name][0], form) == ('', [FILES[name][0]])
    for name in 'xml-latin', 'xml-utf8', 'xml-utf16', 'vda':
        assert forward(FILES[name][0], 'text') == ('', [FILES[name][0]])


@pytest.fixture(name='ann')
def ann_fixture(consoles):
    return Application.create(consoles(tls=False), 'ann')


# Each text has what the refusal must name.
MISFITS = {EDIFACT.format('UNOC', 'Müller 8–12'): "'–' (U+2013)",
           EDIFACT.format('UNOA', 'MÜLLER'): 'U+00DC',
           XML.format('ISO-8859-1', 'Zürich €'): 'U+20AC',
           XML.format('windows-1252', 'Zürich'): 'U+00FC',
           XML.format('utf-16', 'Bern'): 'UTF-16'}


def test_a_text_is_sent_in_its_declared_encoding(ann):
    for text, encoding in (
            ('Zürich', 'latin-1'),
            ('Müller 8–12', 'utf-8'),
            (EDIFACT.format('UNOC', 'Müller'), 'latin-1'),
            (EDIFACT.format('UNOE', '§ 1'), 'iso8859-5'),
            (EDIFACT.format('UNOW', 'Müller 8–12'), 'utf-8'),
            (XML.format('utf-8', 'Bern'), 'utf-8'),
            (XML.format('windows-1252', 'Bern'), 'ascii'),
            (XML.format('utf-8', 'Zürich'), 'utf-8'),
            ("<?xml version='1.0'?><a encoding='x'>ü</a>", 'utf-8'),
            (XML.format('iso-8859-15', 'Zürich €'), 'iso8859-15')):
        assert 'warnings' not in ann.send(to=['ann'], text=text)
        assert take_file(ann)[0] == text.replace('>\n', '>\r\n').encode(encoding)


def test_a_text_that_does_not_fit_its_declared_encoding_is_refused(ann):
    for text, cause in MISFITS.items():
        answer = ann.ask('POST', 'send', {'to': ['ann'], 'text': text})
        assert (answer.status, answer.body['where']) == (400, 'text') and cause in answer.body['message']
    assert ann.ids() == []


def test_x400ctl_refuses_such_a_text_but_attaches_such_a_file(world, tmp_path):
    mta, file = world.single(), tmp_path / 'order'
    send = 'send', '--from', 'ann', '--to', 'bob'
    for text, cause in MISFITS.items():
        status, _, said = mta.run(*send, '--text', text)
        assert status == 2 and cause in said
    file.write_text(EDIFACT.format('UNOC', 'Müller'), encoding='utf-8')
    status, _, said = mta.run(*send, '--text-file', file)
    assert status == 2 and 'U+00FC' in said and '--attach' in said
    mta.ctl(*send, '--attach', file)
    mta.wait_messages('bob', 1)
    assert exported(mta) == file.read_bytes()


def deliver_text(mta, octets):
    ann, bob = mta.place.user('ann'), mta.place.user('bob')
    content = base64.b64encode(apdu.ipm(ann, [bob], 'data', octets)).decode()
    Api(mta).post('/v1/messages', {'originator': ann, 'recipients': [{'address': bob}],
                                   'content-type': 'p22', 'content': content})


def exported(mta):
    status, octets, _ = mta.run('mailbox', 'export', 'bob', 'last', '--part', 1, binary=True)
    assert status == 0
    return octets


def test_x400ctl_sends_and_exports_vda_records_unchanged(world, tmp_path):
    mta, vda, file = world.single(), FILES['vda'][0], tmp_path / 'call-off'
    deliver_text(mta, vda)
    assert exported(mta) == vda
    file.write_bytes(vda[:128] + b'\n' + vda[256:] + b'\n')
    mta.ctl('send', '--from', 'ann', '--to', 'bob', '--text-file', file)
    assert exported(mta) == file.read_bytes()


@pytest.mark.parametrize('octets', [FILES['vda'][0], b'M\xfcller;1\r\nS\xf8ren;2\n'], ids=['vda', 'csv'])
def test_every_download_of_a_text_has_the_bytes_of_the_sender(ann, octets):
    ann.send(to=['ann'], attachments=file_as('text', octets))
    entry = ann.first()['id']
    for former_parameter in {}, {'exact': 'true'}, {'exact': 'false'}:
        assert ann.get(f'inbox/{entry}/part', path=1, **former_parameter) == octets
    assert ann.ask('GET', f'inbox/{entry}', exact='true').status == 400
    source = f'/v1/mailboxes{ann.console.mta.place.mailbox("ann")}/{entry}/content'
    query = urllib.parse.urlencode({'of': source, 'path': 1})
    assert ann.console.person('ada', 'administrator', contents=True).get(f'/decode/part?{query}') == octets


def test_a_message_for_two_addresses_of_a_mailbox_is_one_entry(ann):
    place = ann.console.mta.place
    ann.console.mta.ctl('set', 'bob', f'addresses+={place.user("orders")}')
    sent = ann.send(to=[place.user('bob'), place.user('orders')], text='order', report='delivery')
    assert [result['delivered'] for result in ann.take()['results']] == [True, True]
    assert ann.statuses(sent) == ['delivered'] * 2
    assert len(Application.create(ann.console, 'bob').ids()) == 1


@pytest.mark.parametrize('form', ['text', 'ia5'])
def test_xml_in_a_wide_encoding_is_readable_and_downloads_unchanged(ann, form):
    for mark, codec, charset in (('\ufeff', 'utf-16-le', 'utf-16'), ('\ufeff', 'utf-16-be', 'utf-16'),
                                 ('', 'utf-16-le', 'utf-16le'), ('', 'utf-16-be', 'utf-16be'),
                                 ('\ufeff', 'utf-32-le', 'utf-32'), ('\ufeff', 'utf-32-be', 'utf-32')):
        city = 'Zürich 😀' if form == 'text' else 'Litoměřice'
        octets = (mark + XML.format(charset, city)).encode(codec)
        assert 'warnings' not in ann.send(to=['ann'], attachments=file_as(form, octets))
        download, part = take_file(ann)
        assert (download, part['charset']) == (octets, charset)
        assert part['text'].startswith('<?xml') and city in part['text'] and 'problem' not in part


@pytest.mark.parametrize('declared, is_wrong', [('UTF-16', True), ('UTF-8', False)])
def test_x400ctl_warns_if_exported_xml_declares_another_encoding(world, declared, is_wrong):
    mta = world.single()
    deliver_text(mta, XML.format(declared, 'Zürich').encode('latin-1' if is_wrong else 'utf-8'))
    status, octets, said = mta.run('mailbox', 'export', 'bob', 'last', '--part', 1, binary=True)
    assert status == 0 and 'Zürich'.encode() in octets
    assert ('XML declaration' in str(said)) == is_wrong


def test_attachments_that_cannot_be_sent_as_requested(ann):
    def refusal(**fields):
        answer = ann.ask('POST', 'send', {'to': ['ann'], **fields})
        assert answer.status == 400
        return answer.body['message']

    for octets, character in ((EDIFACT.format('UNOC', 'Müller').encode(), 'U+00FC'),
                              (EDIFACT.format('UNOC', 'Müller 8–12').encode(), 'U+2013'),
                              (EDIFACT.format('UNOC', 'Müller 8–12').encode('cp1252'), 'U+2013'),
                              (XML.format('UTF-8', 'Zürich').encode('latin-1'), '0xFC')):
        assert character in refusal(attachments=file_as('text', octets))
        assert character in ann.send(to=['ann'], attachments=file_as(None, octets))['warnings'][0]
        assert take_file(ann)[0] == octets
    for form in 'ats', '', 7:
        assert 'send-as must be' in refusal(attachments=file_as(form, ORDER))
    for more in {'text': 't'}, {'cc': ['bob']}, {'bcc': ['bob']}, {'ats': 'FF', 'extended': True}:
        assert 'x435 requires' in refusal(attachments=file_as('x435', ORDER), **more)
    assert ann.ids() == []
