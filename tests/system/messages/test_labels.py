# SPDX-License-Identifier: Apache-2.0
"""Security labels are shown with their message, and no way out loses one silently
(docs/reference/labels.md)."""
import base64
import email
import email.policy

import pytest

from harness import amhs
from harness.apdu import FOR_DELIVERY, To, extension, extensions, orname, utc
from harness.api import Api
from harness.ber import bits, ia5, integer, oid, printable, tlv
from harness.crossing import letter
from harness.drop import Drop
from harness.gateway import gateway_dn
from harness.mta import wait_for
from harness.site import Place, connector
from harness.tester import Tester, ipm
from agents.test_x400ua import Person

LIMIT, NOT_CARRIED = 'drop-labels-up-to', 20145
RESTRICTED, CONFIDENTIAL, SECRET = 2, 3, 4
CMS = '1.2.840.113549.1.9.16.1.6'
RETURN_CONTENT = bits('0001', 0x48)


def label(classification, *more, tag=0x31):
    return tlv(tag, integer(classification), *more)


def field(classification, *more, critical=''):
    return extension(20, label(classification, *more), critical)


def envelope(*arguments, **options):
    return extensions(field(*arguments, **options))


def with_token(address, classification):
    algorithm = tlv(0x30, oid('2.999.1'))
    data = tlv(0xa0, integer(2, 0x80), tlv(0xa1, tlv(0x30, label(classification, tag=0xa2))))
    signed = tlv(0x30, tlv(0x30, algorithm, orname(address), utc(), data), algorithm, bits('1', 0x03))
    return To(address, [extensions(extension(16, tlv(0x30, oid('2.6.3.6.0', 0x80), tlv(0xa1, signed))))])


def heading(classification, *of_parts):
    labels = tlv(0x30, label(classification, tag=0xa0), tlv(0xa2, *of_parts) if of_parts else b'')
    return [tlv(0xaf, tlv(0x30, oid('2.6.1.5.4'), labels))]


def text(line='hello'):
    return tlv(0xa0, tlv(0x31), ia5(line + '\r\n'))


def forwarded(content):
    return tlv(0xa9, tlv(0x31), b'\x30' + content[1:])


def steps(mta):
    api = Api(mta)
    return str([api.get('/v1/track', **{'mts-id': m['mts-id']})
                for m in api.get('/v1/track/search')['items']])


def submit(mta, to, labelled=None, content=None, **more):
    Api(mta).call('POST', '/v1/messages', {
        'originator': mta.place.user('ann'), 'recipients': [{'address': to}],
        'content': base64.b64encode(content or ipm()).decode(), **more,
        **({'security-label-field': base64.b64encode(labelled).decode()} if labelled else {})})


def why_returned(mta, count):
    mta.wait_reports('ann', count)
    [result] = mta.ctl('mailbox', 'read', 'ann', 'last')['results']
    assert LIMIT in result['supplementary'] and 'security label' in result['cause']['text']
    return result['diagnostic'], result['supplementary'].split(': ')[-1]


def test_every_reader_sees_the_labels(office, tmp_path):
    mta = office.start({office.here.server: {'archive': True}}).mta
    words, within = 'SECRET, BOARD (policy 2.999.7)', 'CONFIDENTIAL; RESTRICTED; RESTRICTED, PAY'
    content = ipm(text(), forwarded(ipm(heading=heading(CONFIDENTIAL))),
                  heading=heading(RESTRICTED, label(RESTRICTED, printable('PAY'), tag=0xa1)))
    for user in 'ann', 'bob', 'cy':
        office.arrive(user, envelope(SECRET, oid('2.999.7'), printable('BOARD')), content=content)
    ann, bob = (Person(tmp_path / n, f'{office.address}:{office.port}', office.user(n))
                for n in ('ann', 'bob'))
    first = f'Label:        {words}\nLabel within: {within}\n'
    shown = mta.run('mailbox', 'read', 'ann', 'last', '--peek')[1]
    assert shown.startswith(first) and 'Extension' not in shown
    assert 'ia5-text\nLabel:        RESTRICTED, PAY\n' in shown and '    Label:        CONFIDENTIAL' in shown
    for listed in (ann('list'), mta.run('--brief', 'mailbox', 'list', 'ann')[1],
                   mta.run('archive', 'list')[1]):
        assert '[SECRET, BOARD]' in listed
    assert first in ann('fetch', '--all')
    drop = Drop(mta, 'cy', {'tess': office.peer.user('tess')})
    drop.once()
    entry = mta.ctl('mailbox', 'read', 'ann', 'last')
    for about in entry, bob.json('receive', 'in', '--count', 1)[0], drop.take('tess')[0][1]:
        assert (about['security-label'], about['content-security-label']) == (words, within)
    assert words in mta.run('--brief', 'track', entry['mts-id'])[1] and words in steps(mta)

    office.change(office.here.connector(office.peer.place), {'schedule': 'never'})
    submit(mta, office.peer.user('tess'), field(SECRET))
    [item] = Api(mta).get('/v1/queue')['items']
    for command in ('queue', 'list'), ('queue', 'show', item['id']):
        assert 'SECRET' in mta.run(*command)[1] and 'SECRET' in mta.run('--brief', *command)[1]
    submit(mta, office.peer.user('tess'), field(RESTRICTED), content)
    assert 'CONFIDENTIAL' in mta.run('--brief', 'queue', 'show', mta.queue()[-1]['id'])[1]


def signed(classification):
    attribute = tlv(0x30, oid('1.2.840.113549.1.9.16.2.2'), tlv(0x31, label(classification)))
    signers = tlv(0x31, tlv(0x30, integer(1), tlv(0xa0, attribute)))
    data = tlv(0x30, integer(3), tlv(0x31), tlv(0x30), signers)
    return tlv(0x30, oid('1.2.840.113549.1.7.2'), tlv(0xa0, data))


@pytest.mark.unrecorded('the signed content has only what leads to its label')
def test_a_row_has_the_highest_label(office):
    mta, secret = office.start({office.here.server: {'archive': True}}).mta, ipm(heading=heading(SECRET))
    for kind, content in (('p22', ipm(text('x' * 300000), forwarded(secret))),
                          ('1.3.26.0.4406.0.4.1', secret), (CMS, signed(SECRET))):
        submit(mta, office.user('bob'), field(RESTRICTED), content, **{'content-type': kind})
    for command in ('mailbox', 'list', 'bob'), ('archive', 'list', '--filter', 'mailbox:bob'):
        listed = mta.run('--brief', *command)[1]
        assert listed.count('[SECRET]') == 3 and 'RESTRICTED' not in listed


def test_a_label_of_the_heading_is_shown_without_the_content(office):
    mta = office.start({office.here.connector(office.peer.place): {'schedule': 'never'},
                        office.here.server: {'track-subjects': False}}).mta
    api, box = Api(mta), f'/v1/mailboxes{office.mailbox("bob")}'
    for to in office.user('bob'), office.peer.user('tess'):
        for size in 1, 300000:
            submit(mta, to, content=ipm(text('x' * size), heading=heading(SECRET)))
    rows = api.get(box) + api.get('/v1/queue')['items'] + api.get('/v1/track/search')['items']
    assert [row.get('security-label') for row in rows] == ['SECRET'] * 8
    assert api.get(f'{box}/{rows[0]["id"]}')['content-security-label'] == 'SECRET'
    for command in ('mailbox', 'list', 'bob'), ('queue', 'list'):
        assert mta.run(*command)[1].count('SECRET') == 2
    for form in (), ('--brief',):
        for search in ('--from', 'ann'), ('--filter', 'from:ann'):
            assert mta.run(*form, 'track', *search)[1].count('[SECRET]') == 4


def test_what_follows_from_a_message_has_its_label(office):
    tess, secret = office.peer.user('tess'), field(SECRET, critical=FOR_DELIVERY)
    team = f'{office.here.base}/cn=Distribution Lists/cn=team'
    mta = office.start({office.mailbox('cy'): {'deputy': tess},
                        office.mailbox('ann'): {'non-receipts': True},
                        team: {'addresses': [office.user('team')], 'members': [tess]}}).mta
    wants_it_back = tlv(0xa2, tlv(0x31, tlv(0xa0, orname(office.user('ann'))), bits('011', 0x81)))
    office.arrive('ann', extensions(secret), content=ipm(heading=[wants_it_back]))
    office.arrive('bob', envelope(RESTRICTED))
    forward = 'send', '--from', office.user('ann'), '--to', tess, '--forward-entry', 'ann:last'
    assert 'different security labels' in mta.run(*forward, '--forward-entry', 'bob:last')[2]
    mta.ctl(*forward)
    mta.ctl('mailbox', 'reply', 'ann', 'last', '--text', 'yes')
    mta.ctl('mailbox', 'delete', 'ann', 'last')
    for user in 'cy', 'team':
        submit(mta, office.user(user), secret)
    wait_for(lambda: len(office.peer.received) == 5, 'all five have left')
    assert all(secret in copy.octets for copy in office.transferred())
    answer = Api(mta).ask('POST', '/v1/probes', {
        'originator': office.user('ann'), 'recipients': [{'address': tess}],
        'security-label-field': base64.b64encode(extension(23, ia5('x'))).decode()})
    assert answer.status == 400 and 'security-label-field' in str(answer.body)


def test_answers_to_a_label_in_a_token_or_heading(office):
    mta, ann = office.start().mta, office.user('ann')
    asks = [tlv(0xa2, tlv(0x31, tlv(0xa0, orname(ann)), bits('11', 0x81))), tlv(0xa8, tlv(0x14, b'Plans'))]
    for to, labels in (with_token(ann, SECRET), []), (ann, heading(SECRET)):
        office.peer.send([to], content=ipm(heading=asks + labels))
        assert mta.run('mailbox', 'read', 'ann', 'last')[1].splitlines()[0].endswith(' SECRET')
        mta.ctl('mailbox', 'reply', 'ann', 'last', '--text', 'yes')
        assert field(SECRET) in office.transferred()[0].octets
        mta.ctl('mailbox', 'confirm', 'ann', 'last')
        assert b'Plans' not in office.transferred()[0].octets
        office.peer.send([to], envelope(RESTRICTED), content=ipm(heading=labels))
        mta.ctl('mailbox', 'reply', 'ann', 'last', '--text', 'yes')
        assert field(SECRET) in office.transferred()[0].octets
    office.peer.send([with_token(office.user('nobody'), SECRET)], RETURN_CONTENT)
    assert field(SECRET) in office.transferred()[0].octets


@pytest.mark.parametrize('way', [{'conformance': '1984'}, {'extensions': 'critical'}])
def test_a_label_in_a_token_is_not_lost(office, way):
    here, other = office.here, Tester(Place('rome', country='IT'), office.here)
    link, tess = here.connector(office.peer.place), office.peer.user('tess')
    team = {'addresses': [office.user('team')], 'members': [tess]}
    mta = office.start({link: way | {LIMIT: 'restricted'},
                        f'{here.base}/cn=Distribution Lists/cn=team': team,
                        here.connector(other.place): connector(here, other.place)}).mta
    for to, level in (tess, SECRET), (office.user('team'), SECRET), (tess, RESTRICTED):
        other.send([with_token(to, level)])
    assert all('SECRET' in event['text'] for event in mta.wait_event(NOT_CARRIED, 2))
    assert len(office.transferred()) == 1
    told = 'only as text' if 'conformance' in way else 'without its security label'
    wait_for(lambda: f'{told}: RESTRICTED' in steps(mta), 'the loss is tracked')
    other.server.close()


def test_a_link_of_1984(office):
    link, tess = office.here.connector(office.peer.place), office.peer.user('tess')
    mta = office.start({link: {'conformance': '1984'}}).mta
    submit(mta, tess, content=ipm(heading=heading(RESTRICTED)))
    assert why_returned(mta, 1) == (47, 'RESTRICTED')
    submit(mta, tess, field(RESTRICTED))
    assert why_returned(mta, 2) == (47, 'RESTRICTED')
    assert all('RESTRICTED' in event['text'] for event in mta.wait_event(NOT_CARRIED, 2))

    office.change(link, {LIMIT: 'confidential'})
    submit(mta, tess, field(RESTRICTED), ipm(forwarded(ipm(heading=heading(SECRET)))))
    assert why_returned(mta, 3) == (47, 'SECRET RESTRICTED')
    submit(mta, tess, field(RESTRICTED), ipm(forwarded(ipm(heading=heading(CONFIDENTIAL)))))
    [copy] = office.transferred()
    assert copy.content == ipm(text('RESTRICTED'), forwarded(ipm(text('CONFIDENTIAL'), text())))
    wait_for(lambda: 'only as text: CONFIDENTIAL; RESTRICTED' in steps(mta), 'the loss is tracked')

    for more, returned in ((), ipm()), ((envelope(SECRET),), None):
        office.arrive('nobody', RETURN_CONTENT, *more)
        assert [report.content for report in office.transferred()] == [returned]


def test_a_link_with_only_critical_extensions(office):
    link, tess = office.here.connector(office.peer.place), office.peer.user('tess')
    mta = office.start({link: {'extensions': 'critical', LIMIT: 'restricted'}}).mta
    submit(mta, tess, field(SECRET))
    assert why_returned(mta, 1) == (47, 'SECRET')
    inner, long, marking = forwarded(ipm()), text('x' * 300000), text('RESTRICTED')
    for labelled, kind, content, expected in (
            (field(SECRET, critical=FOR_DELIVERY), 'p22', ipm(), ipm()),
            (field(RESTRICTED), 'p2', ipm(long), ipm(marking, long)),
            (field(RESTRICTED), '1.3.26.0.4406.0.4.1', ipm(), ipm(marking, text())),
            (field(RESTRICTED), 'p22', ipm(inner, heading=heading(SECRET)),
             ipm(inner, marking, heading=heading(SECRET))),
            (field(RESTRICTED), 'unidentified', ia5('data'), ia5('data'))):
        submit(mta, tess, labelled, content, **{'content-type': kind})
        assert [copy.content for copy in office.transferred()] == [expected]
    wait_for(lambda: 'without its security label: RESTRICTED' in steps(mta), 'the loss is tracked')


def test_another_route_is_taken(office):
    here, other = office.here, Tester(Place('rome', country='IT'), office.here)
    mta = office.start({here.connector(office.peer.place): {'conformance': '1984'},
                        here.connector(other.place): connector(here, other.place)
                        | {'address-spaces': [{'space': office.peer.place.space, 'cost': 50}]}}).mta
    for labelled, content in (None, None), (field(SECRET), None), (None, ipm(heading=heading(SECRET))):
        submit(mta, office.peer.user('tess'), labelled, content)
    assert (len(office.transferred()), len(other.take())) == (1, 2)
    other.server.close()


@pytest.mark.unrecorded('tshark does not know the heading extension with mail fields')
def test_internet_mail(crossing):
    x = crossing()
    mta, eve = x.mta, x.x400('eve')
    submit(mta, eve, content=ipm(forwarded(ipm(heading=heading(RESTRICTED)))))
    assert why_returned(mta, 1) == (18, 'RESTRICTED')
    mta.ctl('set', gateway_dn(x.here), f'{LIMIT}=restricted')
    x.gateway.restart()
    submit(mta, eve, field(SECRET))
    assert why_returned(mta, 2) == (18, 'SECRET')
    for count, (part, expected) in enumerate(((text(), [b'RESTRICTED\r\n\r\nhello\r\n']),
                                              (tlv(0x8e, b'data'), [b'RESTRICTED', b'data'])), 1):
        submit(mta, eve, field(RESTRICTED), ipm(part))
        mail = email.message_from_bytes(x.wait_mails(count)[-1].data, policy=email.policy.default)
        assert mail['SIO-Label'] == 'marking="RESTRICTED"; type=":x411"; label="MQMCAQI="'
        assert [p.get_payload(decode=True) for p in mail.walk() if not p.is_multipart()] == expected
    wait_for(lambda: 'was sent only as text: RESTRICTED' in steps(mta), 'the loss is tracked')

    for level in SECRET, RESTRICTED:
        submit(mta, eve, content=signed(level), **{'content-type': CMS})
    assert why_returned(mta, 3) == (18, 'SECRET (signature not checked)')
    smime = email.message_from_bytes(x.wait_mails(3)[-1].data)
    assert 'RESTRICTED' in smime['SIO-Label']
    assert smime.get_payload(1).get_payload(decode=True) == signed(RESTRICTED)
    wait_for(lambda: 'as text: RESTRICTED (signature' in steps(mta), 'the loss is tracked')

    x.post(letter('marked', fields=f'SIO-Label: {mail["SIO-Label"]}\r\nX-Mailer: Pen\r\n'))
    assert x.gateway.wait_event(20961)[0]['text'].endswith('X-Mailer')
    assert Api(mta).get('/v1/track/search', filter='subject:marked')['items']
    entry = mta.ctl('mailbox', 'read', 'ann', 'last')
    assert entry['text'].startswith('Sender marks: RESTRICTED\n') and 'security-label' not in str(entry)


def test_the_aftn(circuit):
    x = circuit()
    x.mta.ctl('set', f'{x.here.base}/cn=Configuration/cn=AFTN Gateways/cn=G1', f'{LIMIT}=restricted')
    x.gateway.restart()
    x.wait_connected()
    plain = amhs.outward('TEST')
    for octets in (x.tester.ats(plain, envelope(SECRET)),
                   x.tester.message([with_token(amhs.address(plain.to[0]), SECRET)]),
                   x.tester.message([amhs.address(plain.to[0])], content=ipm(heading=heading(SECRET)))):
        x.tester.transfer(octets)
        [result] = x.tester.wait()[0].results
        assert result.outcome == (1, 18) and result.supplementary.endswith('does not allow: SECRET')
    x.tester.transfer(x.tester.ats(plain, envelope(RESTRICTED, oid('2.999.7'))))
    assert x.centre.take()[0].text == 'RESTRICTED POLICY 2.999.7\r\nTEST'
    wait_for(lambda: 'was sent only as text: RESTRICTED' in steps(x.mta), 'the loss is tracked')
