# SPDX-License-Identifier: Apache-2.0
"""x400drop holds an XML file that ends before its root element is closed."""
import pytest

from harness.drop import Drop
from harness.mta import wait_for

STATUS, HELD = 20802, 20830
INVOICE = ('<?xml version="1.0" encoding="{}"?>\n<!DOCTYPE Invoice SYSTEM "invoice.dtd">\n<!-- </Invoice> -->'
           '<Invoice xmlns="urn:example:invoice" note="a > b"><Größe>5 € &amp; &nbsp;</Größe><?print now?>'
           '<Note><![CDATA[</Invoice>]]></Note><Empty/></Invoice>')


@pytest.fixture
def drop(world):
    mta = world.single()
    return Drop(mta, 'ann', {'p': mta.place.user('bob')})


def stays(drop, files):
    for name, octets in files.items():
        drop.put('p', name, octets)
    return set(drop.once().names('p/out'))


@pytest.mark.parametrize('encoding, codec, step', [
    ('UTF-8', 'utf-8', 1), ('UTF-8', 'utf-8-sig', 9), ('windows-1252', 'cp1252', 9), ('UTF-8', 'cp1252', 9),
    ('UTF-16', 'utf-16', 9), ('UTF-16BE', 'utf-16-be', 9)])
def test_a_file_is_held_wherever_it_is_cut(drop, encoding, codec, step):
    whole = INVOICE.format(encoding).encode(codec)
    cut = {f'cut{length}': whole[:length] for length in range(len(whole) - 1, 0 if step == 1 else 4, -step)}
    assert stays(drop, {**cut, 'whole': whole}) == set(cut)
    assert drop.states('p') == ['delivered']


def test_only_truncated_xml_is_held(drop):
    laughs = b'<?xml version="1.0"?><!DOCTYPE a [<!ENTITY e0 "ha">' + b''.join(
        b'<!ENTITY e%d "%s">' % (n + 1, b'&e%d;' % n * 10) for n in range(12)) + b']><a b="&e12;">&e12;'
    held = {'by-name.XML': b'<order><line/>', 'by-namespace': b'<o:order xmlns:o="urn:x"><line/>',
            'after-blanks': b'\r\n<?xml version="1.0"?><order>', 'zeros.xml': b'<order>' + bytes(500),
            'entities': laughs}
    sent = {'page.html': b'<html><body><p>Hello', 'note.txt': b'<urgent> call me', 'table.xml': b'a;b\n1;2\n',
            'malformed.xml': b'<a><b></a>', 'padded.xml': b'<a/>\x1a\0\0', 'whole-entities': laughs + b'</a>',
            'deep.xml': b'<a>' * 1_000_000}
    assert stays(drop, {**held, **sent}) == set(held)
    assert {event['fields']['detail'] for event in drop.events(HELD)} == {
        'the XML file is truncated: the root element is not closed'}
    drop.configure(partners={'p': {**drop.settings['partners']['p'], 'check': 'none'}})
    assert not stays(drop, {})


def test_large_files_are_held_until_they_are_complete(drop):
    """They have more elements than would fit into the memory of a scan."""
    begun = b'<orders>' + b'<l n="1"/>' * 450_000
    for name in 'a.xml', 'b.xml':
        drop.put('p', name, begun)
    with drop:
        drop.wait_event(HELD, 2)
        with open(drop.folders / 'p/out/b.xml', 'ab') as file:
            file.write(b'</orders>')
        wait_for(lambda: drop.states('p') == ['delivered'], 'the completed file')
    assert drop.names('p/out') == ['a.xml']


def test_a_large_file_of_another_format_is_not_scanned(drop):
    """A scan of the image would need a second turn, so the next partner's file would be sent first."""
    partner = {**drop.settings['partners']['p'], 'send-as': 'file'}
    drop.configure(partners={'p': partner, 'q': {**partner, 'addresses': [drop.place.user('ann')]}})
    drop.put('p', 'image', b'\0\1' * (5 << 19))
    drop.put('q', 'table', b'1;2\n' * (1 << 20))
    files = [event['fields']['file'] for event in drop.once().events(STATUS)]
    assert list(dict.fromkeys(files)) == ['image', 'table']
