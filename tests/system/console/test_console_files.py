# SPDX-License-Identifier: Apache-2.0
"""Files keep their bytes between the mail API and drop folders, or their sender learns why not."""
import pytest

from harness.application import Application, attachment
from harness.console import Console, trust
from harness.drop import ORDER, Drop, x12
from harness.mta import wait_for
from harness.p1client import NORMAL, X1984
from harness.site import Place, site

pytestmark = pytest.mark.unrecorded('send-as ia5 puts eight-bit data into IA5 text')

XML = '<?xml version="1.0" encoding="{}"?>\n<city>{}</city>\r\n'
EDIFACT = "UNB+{}:3+A+B+270101:0900+1'NAD+BY+++{}'UNZ+0+1'"
FORMS = 'text', 'ia5', 'file', 'binary', 'x435'
# Each file has its bytes, and its character set as a text.
FILES = {
    'edifact': (ORDER, 'iso-8859-1'),
    'x12': (x12(1), 'us-ascii'),
    'vda': (b''.join(record.ljust(128) for record in (
        b'511021234567899876543210000100002270101', b'51801Geh\xe4use', b'51902')), 'iso-8859-1'),
    'xml-latin': (XML.format('ISO-8859-1', 'Zürich').encode('latin-1'), 'iso-8859-1'),
    'xml-utf8': (XML.format('UTF-8', 'Zürich').encode(), 'utf-8'),
    'pdf': (b'%PDF-1.7\n%\xe2\xe3\xcf\xd3\n' + bytes(range(256)) + b'\n%%EOF\n', None)}


def expected_result(name, form, mode):
    if (name, form) == ('pdf', 'text'):
        return 'refused'
    needs_1988 = form == 'file' or (form == 'text' and not FILES[name][0].isascii())
    return 'bounced' if mode == X1984 and needs_1988 else 'delivered'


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
    assert ann.statuses(answer.body) == ['delivered' if result['delivered'] else 'failed']
    return 'delivered' if result['delivered'] else 'bounced'


def take_file(ann):
    entry = ann.first()
    [part] = entry['message']['parts']
    download = ann.ask('GET', f'inbox/{entry["id"]}/part', path=1, exact=True)
    assert download.headers['X400-Charset'] == part.get('charset')
    ann.call('DELETE', f'inbox/{entry["id"]}')
    return download.body, part


@pytest.mark.parametrize('mode', [NORMAL, X1984])
def test_each_file_in_each_form_reaches_a_drop_folder_and_returns(world, request, mode):
    here, there = Place('london'), Place('paris', country='FR')
    london = trust(world.mta(here, site(here, [there], conformance=mode))).start()
    drop = Drop(world.mta(there, site(there, [here], conformance=mode)).start(), 'bob', {})
    console = Console(london, tls=False).start()
    request.addfinalizer(console.stop)
    ann = Application.create(console, 'ann')
    for form in FORMS:
        drop.configure(partners={form: {'addresses': [here.user('ann')], 'send-as': form}})
        expected = {name: expected_result(name, form, mode) for name in FILES}
        assert {name: send_from_api(ann, there.user('bob'), name, form) for name in FILES} == expected, form
        for name, (octets, _) in FILES.items():
            drop.put(form, name, octets)
        arrived = dict(drop.once().take(form))
        intact = dict(FILES[name] for name in FILES if expected[name] == 'delivered')
        returned = dict(take_file(ann) for _ in intact)
        assert arrived.keys() == returned.keys() == intact.keys(), form
        for octets, charset in intact.items():
            assert arrived[octets]['type'] == returned[octets]['type']
            assert form != 'text' or arrived[octets]['charset'] == returned[octets]['charset'] == charset
        for name in FILES:
            if expected[name] != 'delivered':
                wait_for(lambda: drop.once().statuses(form, name)[0].get('reason'), f'{name} fails as {form}')
    assert ann.ids() == []


@pytest.fixture(name='ann')
def ann_fixture(consoles):
    return Application.create(consoles(tls=False), 'ann')


def test_a_text_has_its_declared_encoding_or_gets_a_warning(ann):
    for text, encoding, warning in (
            (EDIFACT.format('UNOC', 'Müller'), 'latin-1', None),
            (EDIFACT.format('UNOE', '§ 1'), 'iso8859-5', None),
            (EDIFACT.format('UNOW', 'Müller'), 'utf-8', None),
            (EDIFACT.format('UNOC', 'Müller 8–12'), 'utf-8', "'–' (U+2013)"),
            (EDIFACT.format('UNOA', 'MÜLLER'), 'utf-8', 'U+00DC'),
            (XML.format('utf-8', 'Bern'), 'utf-8', None),
            (XML.format('utf-8', 'Zürich'), 'utf-8', 'send-as'),
            ("<?xml version='1.0'?><a encoding='x'>ü</a>", 'utf-8', 'send-as'),
            (XML.format('iso-8859-15', 'Zürich €'), 'iso8859-15', 'send-as'),
            (XML.format('ISO-8859-1', 'Zürich €'), 'utf-8', 'U+20AC'),
            (XML.format('windows-1252', 'Zürich'), 'utf-8', 'U+00FC'),
            (XML.format('utf-16', 'Bern'), 'utf-8', 'UTF-16')):
        warnings = ann.send(to=['ann'], text=text).get('warnings', [])
        assert [warning in one for one in warnings] == ([True] if warning else []), text
        usual = ann.get(f'inbox/{ann.first()["id"]}/part', path=1)
        assert usual == take_file(ann)[0] == text.replace('>\n', '>\r\n').encode(encoding)

    ann.send(to=['ann'], text='Zürich')
    url = f'inbox/{ann.first()["id"]}/part'
    assert ann.get(url, path=1) == ann.get(url, path=1, exact='false') == 'Zürich'.encode()
    assert ann.ask('GET', url, path=1, exact='yes').body['where'] == 'exact'
    assert take_file(ann)[0] == 'Zürich'.encode('latin-1')


def test_x400ctl_warns_of_xml_that_may_be_recoded(world, tmp_path):
    def complaint(*options):
        status, _, said = mta.run('send', '--from', 'ann', '--to', 'bob', *options)
        assert status == 0
        return said

    mta, text = world.single(), XML.format('UTF-8', 'Zürich')
    (tmp_path / 'a.xml').write_text(text, encoding='utf-8')
    for options in ['--text', text], ['--text-file', tmp_path / 'a.xml']:
        assert 'add --no-conversion' in complaint(*options)
        assert 'warning' not in complaint(*options, '--no-conversion')
    for harmless in XML.format('UTF-8', 'Bern'), 'Zürich', EDIFACT.format('UNOC', 'Müller'):
        assert 'warning' not in complaint('--text', harmless)
    mta.wait_messages('bob', 7)
    status, _, said = mta.run('mailbox', 'reply', 'bob', 'last', '--text', text, '--no-conversion')
    assert status == 0 and 'warning' not in said


@pytest.mark.parametrize('declared, is_wrong', [('UTF-16', True), ('UTF-8', False)])
def test_x400ctl_warns_if_exported_xml_declares_another_encoding(world, declared, is_wrong):
    mta = world.single()
    mta.ctl('send', '--from', 'ann', '--to', 'bob', '--text', XML.format(declared, 'Zürich'))
    mta.wait_messages('bob', 1)
    status, exported, said = mta.run('mailbox', 'export', 'bob', 'last', '--part', 1, binary=True)
    assert status == 0 and 'Zürich'.encode() in exported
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
