# SPDX-License-Identifier: Apache-2.0
"""ATS messages in drop folders, to and from the AFTN."""
import gzip
import itertools
import os
import time

import pytest
from agents.test_drop_crash import strike
from harness.aftn import Message
from harness.amhs import address
from harness.drop import FAULTY, Drop
from harness.mta import wait_for

US = 'IUTAMHAA'
STATION = {'addresses': [US], 'send-as': 'ats'}


def file(text, priority='FF', to='BAAAFTAA', origin=f'181030 {US}', end='NNNN\r\n'):
    return f'{priority} {to}\r\n{origin}\r\n{text}\r\n{end}'.encode()


def arrived(drop):
    return [octets.decode(about['charset']).split('\r\n')[2] for octets, about in drop.take('fdp')]


def results(drop, name, state):
    wait_for(lambda: drop.once().states('fdp', name) == [state], f'{name} is {state}')
    return {letters: row['state'] for letters, row in drop.statuses('fdp', name)[0]['addressees'].items()}


def deliver(x, *messages):
    for text, priority in messages:
        x.centre.send(Message(text, priority, (US,)))
    wait_for(lambda: len(x.mta.entries(US)) == len(messages), 'all are in the mailbox')


@pytest.fixture
def station(circuit):
    x = circuit()
    return x, Drop(x.mta, US, {'fdp': STATION}, settle_unseen=0).once()


def test_a_station_has_no_days_off(station):
    x, drop = station
    in_three_days = time.strftime('%a', time.localtime(time.time() + 3 * 86400))
    x.mta.ctl('set', x.mta.place.server, f'working-days={in_three_days}')
    path = drop.folders / 'fdp/in/plan'
    path.touch()
    os.utime(path, (time.time() - 25 * 3600,) * 2)
    assert 'has been waiting in fdp/in' in drop.once().run('status')[1]


def test_identical_messages_are_all_sent(station):
    x, drop = station
    for name in 'ab':
        drop.put('fdp', name, file('METAR NIL', to=US))
        results(drop, name, 'delivered')
    assert arrived(drop.once()) == ['METAR NIL'] * 2


def test_each_address_of_a_station_acknowledges_distress(station):
    x, drop = station
    second = 'IUTAMHAB'
    x.mta.ctl('set', x.here.mailbox(US), f'addresses+={address(second)}')
    x.centre.send(Message('MAYDAY', 'SS', (US, second), 'BCAAFTAA', '181031'))
    wait_for(lambda: len(x.mta.entries(US)) == 2, 'both entries')
    assert arrived(drop.once()) == ['MAYDAY']
    assert {message.originator for message in x.centre.take(2)} == {US, second}


def test_both_ways_with_results_and_receipts(station):
    x, drop = station
    drop.put('fdp', 'plan', f'FF BAAAFTAA\nBCAAFTAA\n312359 {US} REF 1\n(FPL-A\n -B) \nNNNN'.encode())
    assert results(drop, 'plan', 'delivered') == {'BAAAFTAA': 'delivered', 'BCAAFTAA': 'delivered'}
    assert x.centre.take() == [
        Message('(FPL-A\r\n -B) ', 'FF', ('BAAAFTAA', 'BCAAFTAA'), US, '312359', 'REF 1')]
    assert drop.statuses('fdp')[0]['ats'] == {'priority': 'FF', 'filing-time': '312359', 'originator': US}

    drop.put('fdp', 'some', b'\1' + file('\2a; b', to=f'{US} IUTANONE QQQQQQQQ', end='\v\3'))
    assert results(drop, 'some', 'member-failed') == {
        US: 'delivered', 'IUTANONE': 'not-delivered', 'QQQQQQQQ': 'not-delivered'}
    assert arrived(drop) == ['a; b'] and drop.names('fdp/failed')[0].endswith('.notice.json')
    drop.put('fdp', 'none', file('A; B', to='QQQQQQQQ IUTANONE'))
    results(drop, 'none', 'not-delivered')
    assert [name.split('.')[0] for name in drop.names('fdp/failed')] == ['none', 'some']

    drop.put('fdp', 'help', file('Mayday;', 'SS', 'BAAAFTAA BCAAFTAA'))
    results(drop, 'help', 'delivered')
    assert x.centre.texts() == ['MAYDAY?']
    x.centre.send(Message(f'R 181030 {US}', 'SS', (US,)))
    wait_for(lambda: results(drop, 'help', 'delivered')['BAAAFTAA'] == 'read', 'the first receipt')
    x.centre.send(Message(f'R 181030 {US}', 'SS', (US,), 'BCAAFTAA'))
    results(drop, 'help', 'read')

    for filed, receipts in ('181031', 'manual'), ('181032', 'on-reading'), ('181033', 'on-delivery'):
        x.mta.ctl('set', x.here.mailbox(US), f'receipts={receipts}')
        x.centre.send(Message('MAYDAY\r\n 2', 'SS', (US,), 'BCAAFTAA', filed, 'REF'))
        [(octets, about)] = wait_for(lambda: drop.once().take('fdp'), 'the file')
        assert octets == file('MAYDAY\r\n 2', 'SS', US, f'{filed} BCAAFTAA REF')
        assert (about['file'][8:], about['ats']['originator']) == ('.SS', 'BCAAFTAA')
        assert x.centre.texts() == [f'R {filed} BCAAFTAA']
    x.nothing_more()

    send = 'send', '--to', US, '--from'
    x.mta.ctl(*send, US, '--ats', 'GG', '--extended', '--text', '5°C')
    x.mta.ctl(*send, US, '--text', 'no ATS message')
    x.mta.ctl(*send, 'control', '--ats', 'GG', '--text', 'no letters')
    assert arrived(drop.once()) == ['5°C'] and len(drop.take('unknown')) == 2


def test_a_heading_is_ignored(station):
    x, drop = station
    files = [b'ZCZC ABC0123 181030\r\n' + file('A;', end='\n' * 7 + 'NNNN'), b'ZCZC\n' + file('B'),
             b'ZCZC ' + file('C'), b'\1ABC0124\r\n' + file('\2D', end='\v\3'),
             (b'ZCZC 001\r\n' + file('E\r\nF')).replace(b'\r', b'\r\r'),
             b'ZCZC ABC0125\r\n' + file('MAYDAY', 'SS')]
    for n, (octets, text) in enumerate(zip(files, ['A?', 'B', 'C', 'D', 'E\r\r\nF', 'MAYDAY'])):
        drop.put('fdp', str(n), octets)
        results(drop, str(n), 'delivered')
        assert x.centre.texts() == [text]
    assert drop.statuses('fdp', '0')[0]['unfit-line'] == 4 and drop.statuses('fdp', '5')[0]['distress']
    for name, octets in ('empty', b'ZCZC\nNNNN'), ('two', files[1] * 2):
        drop.put('fdp', name, octets)
        results(drop, name, 'refused')


def test_bulletins(station):
    x, drop = station
    xml = f'<METAR xmlns="http://icao.int/iwxxm/3.0">{"<t>5°C</t>" * 10000}</METAR>\n'.encode()
    drop.put('fdp', 'early.xml', xml)
    results(drop, 'early.xml', 'refused')
    assert 'set bulletin-to' in drop.statuses('fdp')[0]['reason']

    drop.configure(partners={'fdp': STATION | {'bulletin-to': [US]}})
    for name, octets in ('A_LAIU31.xml', xml), ('A_LAIU32.xml.gz', gzip.compress(xml)):
        drop.put('fdp', name, octets)
        assert results(drop, name, 'delivered') == {US: 'delivered'}
        [(got, about)] = drop.once().take('fdp')
        assert got == octets and about['file'].endswith(name)
        assert about['ats']['extended'] and about['ats']['priority'] == 'GG'
        assert drop.statuses('fdp', name)[0]['ats'].items() <= about['ats'].items()
    drop.put('fdp', 'empty.xml.gz', b'')
    results(drop, 'empty.xml.gz', 'refused')

    drop.configure(partners={'fdp': STATION | {'bulletin-to': [US, 'BAAAFTAA']}})
    drop.put('fdp', 'both.xml.gz', gzip.compress(xml))
    assert results(drop, 'both.xml.gz', 'member-failed')['BAAAFTAA'] == 'not-delivered'

    drop.put('fdp', '1.xml', xml[:-20])
    drop.put('fdp', '2', file('METAR', 'GG'))
    drop.run('--once')
    assert x.centre.texts() == ['METAR'] and drop.names('fdp/out') == ['1.xml']


def test_text_is_converted_as_for_x400ctl_send(station):
    x, drop = station
    text = 'CRANE 120 ft AGL `A` RMK AO2 $'
    x.mta.ctl('send', '--from', US, '--to', 'BAAAFTAA', '--ats', 'GG', '--text', text)
    drop.put('fdp', 'notam', file(text))
    results(drop, 'notam', 'delivered')
    assert x.centre.texts(2) == ['CRANE 120 FT AGL ?A? RMK AO2 ?'] * 2
    assert drop.statuses('fdp', 'notam')[0]['unfit-line'] == 3


def test_distress_passes_or_is_critical(station):
    x, drop = station
    drop.put('fdp', 'odd', b'\xef\xbb\xbf' + file('MAYDAY\r\n50°N\0\aX', 'SS'))
    results(drop, 'odd', 'delivered')
    assert x.centre.texts() == ['MAYDAY\r\n50??N??X'] and drop.statuses('fdp')[0]['unfit-line'] == 4
    for octets in file('A', 'SS', 'BAAA'), file('A' * 70000, 'SS'), file('A', 'SS', 'IUTANONE'):
        assert drop.once().run('status')[0] < 2
        drop.put('fdp', 'bad', octets)
        wait_for(lambda: (drop.run('--once')[0], drop.run('status')[0]) == (1, 2), 'it is critical')
        [status] = (drop.folders / 'fdp/failed-distress').iterdir()
        status.unlink()
    drop.configure(settle_unseen=3600)
    drop.put('fdp', 'cut', file('MAYDAY', 'SS', end=''))
    with drop:
        wait_for(lambda: 'does not end with NNNN' in x.mta.run('health')[1], 'x400d tells of it')
        assert x.mta.run('health')[0] == 2


def test_diverted_mail_and_an_inner_ending(station):
    x, drop = station
    x.tester.file(Message('NNNN\r\nA NNNN\r\nNNNN', 'FF', (US,), 'BAAAFTAA'))
    [(octets, about)] = wait_for(lambda: drop.once().take('fdp'), 'the file')
    assert octets.endswith(b'BAAAFTAA\r\n????\r\nA NNNN\r\n????\r\nNNNN\r\n') and about['originator-borrowed']


def test_refusals(station):
    x, drop = station
    bad = {'truncated': file('A', end='NNN'), 'ASCII': file('5°C'), 'another message': file('A') * 2,
           'originator must': file('A', origin='181030 AAAAMHAA'), 'a priority': b'X\n' + file('A'),
           'eight capital': file('A', to='BAAAFTAA BAAA'), 'filing time': file('A', origin=f'329999 {US}'),
           '64 KiB': file('A' * 70000), 'all addressees are unknown': file('A', to='QQQQQQQQ'),
           'text is empty': file(''), 'at most 53': file('A', origin=f'181030 {US} ' + 'X' * 54)}
    for words, octets in bad.items():
        drop.put('fdp', words, octets)
    for status in drop.once().statuses('fdp'):
        assert status['state'] == 'refused' and status['file'] in status['reason']
    assert drop.names('fdp/failed') == sorted(bad)
    drop.configure(partners={'fdp': STATION | {'check': 'none'}})
    drop.put('fdp', 'bare', file('BARE', end=''))
    drop.once(LD_PRELOAD=FAULTY, SLOW_ON='BARE')  # The first look outlasts the time to settle.
    assert x.centre.texts() == ['BARE']
    for words, settings in {
            'first address': {'partners': {'fdp': STATION | {'addresses': ['BAAAFTAA']}}},
            'own AFTN address': {'partners': {'fdp': STATION | {'addresses': [address(US)]}}},
            'invalid AFTN address BAAA': {'partners': {'fdp': STATION | {'bulletin-to': ['BAAA']}}},
            'requires send-as: ats': {'partners': {'fdp': {'addresses': [US], 'bulletin-to': [US]}}},
            'must be the only partner': {'partners': {'fdp': STATION, 'b': {'addresses': ['BAAAFTAA']}}},
            'cannot map': {'mailbox': address(US), 'partners': {'fdp': STATION},
                           'provider': {'server': f'{x.here.address}:{x.here.port}',
                                        'password-file': str(drop.config)}}}.items():
        drop.configure(**settings)
        status, said = drop.run('-t')
        assert status == 78 and words in said


def test_order_and_distress(station):
    x, drop = station
    drop.configure(partners={'fdp': STATION | {'report': 'non-delivery'}}, settle=3600, settle_unseen=3600)
    for name, octets in (('10', file('CNL')), ('9', file('FPL', end='')), ('11', file('METAR', 'GG')),
                         ('12', file('CUT', 'SS', end='')), ('13', file('MAYDAY', 'SS'))):
        drop.put('fdp', name, octets)
    with drop:
        assert x.centre.texts() == ['MAYDAY']
    (drop.folders / 'fdp/out/12').unlink()
    drop.configure(settle=0)
    with drop:
        assert x.centre.texts() == ['METAR'] and drop.names('fdp/out') == ['10', '9']
        drop.put('fdp', '9', file('FPL'))
        assert x.centre.texts(2) == ['FPL', 'CNL']

    deliver(x, ('FPL', 'FF'), ('CNL', 'FF'), ('METAR', 'GG'), ('MAYDAY', 'SS'))
    obstacles = [drop.folders / f'fdp/in/0000000{n}.FF' for n in (2, 3)]
    for path in obstacles:
        path.touch()
    assert drop.run('--once')[0] == 1
    for path in obstacles:
        path.unlink()
    assert arrived(drop) == ['MAYDAY', 'METAR'] and arrived(drop.once()) == ['FPL', 'CNL']


@pytest.mark.needs('minutes')
def test_distress_behind_a_page_of_mail(station):
    x, drop = station
    texts = [f'N {n}' for n in range(210)]
    deliver(x, *((text, 'FF') for text in texts))
    x.mta.ctl('send', '--from', US, '--to', US, '--ats', 'SS', '--text', 'MAYDAY')
    assert arrived(drop.once()) == ['MAYDAY', *texts]


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('fault', ['KILL_AT', 'FAIL_AT'])
def test_order_across_faults(station, fault):
    """Each message also goes to ourselves, so one run has both directions."""
    x, drop = station
    drop.configure(partners={'fdp': STATION | {'report': 'non-delivery'}})
    for step in itertools.count(1, 7):
        texts = [f'FPL {step}', f'CNL {step}']
        for n, text in enumerate(texts):
            drop.put('fdp', f'{step}-{n}', file(text, to=f'BAAAFTAA {US}'))
        struck = strike(drop, fault, step)
        assert arrived(drop) + arrived(drop.once()) == x.centre.texts(2) == texts
        assert [state in ('pending', 'sent') for state in drop.states('fdp', f'{step}-?')] == [True] * 2
        if not struck:
            break
    assert step > 50
    x.nothing_more()
