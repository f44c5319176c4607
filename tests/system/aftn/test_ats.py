# SPDX-License-Identifier: Apache-2.0
"""ATS messages for people: written, shown, tracked and acknowledged, and the alarms for distress."""
import json

import pytest
from harness import amhs
from harness.aftn import Message
from harness.api import Api
from harness.ber import bits, integer, tlv
from harness.apdu import orname
from harness.mta import wait_for
from harness.tester import ipm
from agents.test_x400ua import Person

DISTRESS_ARRIVED = 20900
PLAN = '(FPL-TST101-IS\r\n-A320/M)'


@pytest.fixture
def bob(office, tmp_path):
    person = Person(tmp_path / 'bob', f'{office.address}:{office.port}', office.user('bob'))
    yield person
    person.leave()


def problems(mta, rule):
    return [m for m in Api(mta).get('/v1/attention') if m['rule'] == rule and m['level'] != 'solved']


def distress(office, text='MAYDAY'):
    asks = tlv(0xa2, tlv(0x31, tlv(0xa0, orname(office.user('bob'))), bits('11', 0x81)))
    return office.arrive('bob', integer(2, 0x47),
                         content=ipm(amhs.basic_part(Message(text, 'SS')), heading=[asks]))


def taken(peer):
    wait_for(lambda: peer.received, 'an APDU at the neighbour')
    return amhs.Received(peer.received.pop(0))


def test_written_shown_and_tracked(office, bob, tmp_path):
    row = f'{office.here.base}/cn=Configuration/cn=AFTN Users/cn=LFPGZTZX'
    tess = office.peer.place.user('tess')
    mta = office.start({row: {'or-address': tess}}).mta
    send = 'send', '--from', 'ann', '--to', 'LFPGZTZX', '--cc', 'bob'
    for priority, of_envelope in amhs.PRIORITIES.items():
        mta.ctl(*send, '--ats', priority, '--filing-time', '181030', '--optional-data', 'REF 1',
                '--text', PLAN)
        got = taken(office.peer)
        heading, body = amhs.content(got).members
        assert (got.envelope.child(0x46).number(), got.priority) == (22, of_envelope)
        assert body.members[0].encoded() == amhs.basic_part(Message(PLAN, priority, optional='REF 1'))
        assert bool(heading.child(0xa2).members[0].child(0x81)) == (priority == 'SS')
    assert 'FF 181030 (FPL-TST101-IS' in mta.run('--brief', 'mailbox', 'list', 'bob')[1]
    mta.ctl('send', '--from', 'ann', '--to', 'bob', '--ats', 'DD', '--filing-time', '181031', '--extended',
            '--subject', 'Pan', '--text', PLAN)
    listed = bob('list', '--ats-fields')
    assert 'FF 181030 (FPL-TST101-IS' in listed and 'DD 181031 Pan' in listed
    assert [e['ats']['priority'] for e in bob.json('list', '--new', '--ats-fields')] == [
        *amhs.PRIORITIES, 'DD']
    shown = bob('fetch', bob.json('list')[2]['number'])
    assert 'FF (flight safety)' in shown and '181030' in shown and 'REF 1' in shown and 'PRI' not in shown

    (tmp_path / 'metar.xml.gz').write_bytes(b'\x1f\x8b weather')
    bob('send', '--to', tess, '--bulletin', tmp_path / 'metar.xml.gz', '--filing-time', '181100')
    got = taken(office.peer)
    assert (got.envelope.child(0x46).number(), got.priority) == (22, amhs.PRIORITIES['GG'])
    heading, body = amhs.content(got).members
    [precedence] = heading.child(0xa2).members[0].child(0xa3).members
    assert precedence.encoded() == bytes.fromhex('3009 060456011401 02011c')
    time, policy = (extension.members[1].value for extension in heading.child(0xaf).members)
    assert (time[6:], policy) == (b'181100Z', bytes.fromhex('2b1b080000'))
    assert len(body.members) == 1 and b'\x1f\x8b weather' in body.encoded()

    for words, expected in (('filed:181100', ['GG']), ('to:LFPGZTZX ats:ss', ['SS']),
                            ('181100 LFPGZTZX', ['GG']), ('from:LFPGZTZX', []), ('filed:181032', [])):
        found = json.loads(mta.run('--json', 'track', '--filter', words)[1])
        assert [m['ats'] for m in found['messages']] == expected

    for wrong, named in ((['--extended'], '--ats'),
                         (['--ats', 'FF', '--filing-time', '321030'], '--filing-time'),
                         (['--ats', 'SS', '--optional-data', 'X' * 49], '--optional-data'),
                         (['--ats', 'SS', '--priority', 'normal'], '--priority'),
                         (['--ats', 'GG', '--attach', __file__], '(add --extended)'),
                         (['--bulletin', __file__], 'only')):
        status, _, complaint = mta.run(*send, '--text', 'A', *wrong)
        assert status == 2 and named in complaint
        assert ('add --extended' in complaint) == ('--attach' in wrong)
    assert '(add --extended)' in mta.run(*send, '--ats', 'GG', '--text', '5 \u00b0C')[2]


def test_distress_is_an_alarm_though_a_terminal_takes_and_acknowledges_it(office, bob):
    mta = office.start().mta
    bob.start('receive', 'inbox', '--acknowledge', '--count', 4)
    office.arrive('bob', integer(2, 0x47))
    distress(office, 'R 181020 BAAAFTAA')
    for count, text in enumerate(['R 181020 ON FIRE.', 'MAYDAY\r\n' * 40000], 1):
        sent = distress(office, text)
        receipt = taken(office.peer)
        assert (amhs.content(receipt).tag, receipt.priority) == (0xa1, 2)
        assert receipt.responsible == [sent.originator]
        assert amhs.this_ipm(receipt) == amhs.this_ipm(sent)
        wait_for(lambda count=count: len(problems(mta, 'distress')) == count, 'the alarm')
        [problem] = (m for m in problems(mta, 'distress') if 'owner' not in m)
        assert problem['alarm']
        Api(mta).post('/v1/attention', {'id': problem['id'], 'take': True})
    assert bob.end().count('DISTRESS: SS 181030') == len(mta.events(DISTRESS_ARRIVED)) == 2
    mta.restart()
    wait_for(lambda: problems(mta, 'distress'), 'the alarm outlasts a restart')
    assert 'No mail is flowing' not in mta.run('health')[1]
    assert not mta.entries('bob') and not office.peer.received

    for left in 1, 0:
        [last] = (offer['with'] for offer in problems(mta, 'distress')[-1]['offers']
                  if offer['action'] == 'acknowledge')
        Api(mta).post('/v1/events/ack', {'events': [int(last)], 'quiet-s': 3600})
        assert len(problems(mta, 'distress')) == left
    distress(office)
    wait_for(lambda: problems(mta, 'distress'), 'distress cannot be made quiet')
    office.arrive('bob')
    asking, plain = bob.json('fetch', '--all', '--into', 'saved')
    for name in 'number', 'folder':
        assert bob.json('acknowledge', asking[name])[0]['acknowledged'] == asking['mts-id']
        assert amhs.content(taken(office.peer)).tag == 0xa1
        assert 'does not request a receipt' in bob('acknowledge', plain[name], status=1)
    assert 'not the folder' in bob('acknowledge', 'saved', status=2)


def test_the_alarm_is_as_durable_as_its_message(office):
    mta = office.start().mta
    for count in 1, 2:
        mta.ctl('send', '--from', 'ann', '--to', 'bob', '--ats', 'SS', '--text', 'MAYDAY')
        mta.kill()
        mta.start()
        wait_for(lambda count=count: len(problems(mta, 'distress')) == count, 'the alarm')
    assert [m['count'] for m in problems(mta, 'distress')] == [1, 1]


def test_distress_with_a_malformed_header_is_an_alarm(office):
    mta = office.start().mta
    harmless = ['\x01PRI: FF\r\nFT: 99\r\n\x02A\r\nPRI: SS', 'WRITE\r\nPRI: SS', 'PRISSY']
    grave = ['\x01PRI: SS\r\nFT: 991030\r\n\x02A', '\x01FT: 181030\r\nPRI: SS\r\n\x02A', '\x01PRI ss\x02A',
             'PRI: SS\r\nFT: 181030\r\nA', '\x01PRI: SS\r\n' + 'A' * 300000]
    for text in harmless + grave:
        office.arrive('bob', content=ipm(amhs.text_part(text)))
    precedence = tlv(0xa3, bytes.fromhex('3009 060456011401 02016b'))
    without_time = [tlv(0xa2, tlv(0x31, tlv(0xa0, orname(office.user('bob'))), precedence)),
                    tlv(0xaf, bytes.fromhex('300d 06045601050c 06052b1b080000'))]
    office.arrive('bob', content=ipm(amhs.text_part('A'), heading=without_time))
    wait_for(lambda: len(problems(mta, 'distress')) > len(grave), 'the alarms')
    events = Api(mta).get('/v1/events/search', filter=f'number:{DISTRESS_ARRIVED}')['items']
    assert len(events) == len(grave) + 1


def test_distress_that_waits_is_an_alarm(office):
    mta = office.start().mta
    connector = office.here.connector(office.peer.place)
    send = 'send', '--from', 'ann', '--to', office.peer.place.user('tess'), '--text', 'MAYDAY'
    mta.ctl('connector', 'disable', connector)
    mta.ctl(*send, '--priority', 'urgent')
    mta.ctl(*send, '--ats', 'SS', '--extended')
    for then in mta.restart, lambda: mta.ctl('connector', 'enable', connector):
        wait_for(lambda: [(m['count'], m['alarm']) for m in problems(mta, 'distress-waits')] == [(1, True)],
                 'the alarm')
        then()
    wait_for(lambda: not problems(mta, 'distress-waits'), 'the alarm ends')


def test_further_distress_that_waits_rings_though_the_first_is_taken(office):
    mta = office.start().mta
    mta.ctl('connector', 'disable', office.here.connector(office.peer.place))
    for count in 1, 2:
        mta.ctl('send', '--from', 'ann', '--to', office.peer.place.user('tess'), '--ats', 'SS', '--text',
                'MAYDAY')
        [problem] = wait_for(lambda n=count: [m for m in problems(mta, 'distress-waits') if m['count'] == n],
                             'the alarm')
        assert 'owner' not in problem
        assert 'solved' not in [m['level'] for m in Api(mta).get('/v1/attention')]
        Api(mta).post('/v1/attention', {'id': problem['id'], 'take': True})


def test_a_subject_does_not_hide_distress_and_a_receipt_is_called_one(office, bob):
    mta = office.start().mta
    bob('send', '--to', office.user('bob'), '--ats', 'SS', '--filing-time', '181030', '--subject', 'Fire',
        '--text', 'MAYDAY')
    wait_for(lambda: 'SS 181030 Fire' in mta.run('--brief', 'mailbox', 'list', 'bob')[1], 'the title')
    bob.start('receive', 'inbox', '--acknowledge', '--count', 2)
    assert 'A receipt from' in bob.end()
