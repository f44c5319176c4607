# SPDX-License-Identifier: Apache-2.0
"""The routing diff of an AMHS centre: AFTN addresses as examples, alternates, and lists that take the
address of a station."""
import shlex

import pytest
from configuration.test_routing_diff import backup_lines, kinds, lines
from configuration.test_setup import new_site, say
from harness.amc import TABLES

AA = 'P=AMHSLAND-1; A=ICAO; C=XX'
BC = 'P=AFTNLAND-3; A=ICAO; C=XX'
CLERK = f'S=Clerk; O=Office; {AA}'


def write_table(folder, *rows):
    (folder / 'routes.csv').write_text('\n'.join(['letters;main;alternate', *rows, '']))
    return folder / 'routes.csv'


@pytest.fixture(scope='module', name='centre')
def centre_fixture(tmp_path_factory):
    folder = tmp_path_factory.mktemp('aftn')
    mta = new_site(folder / 'centre', 'P=IUTLAND; A=ICAO; C=XX').start()
    try:
        say(mta, 'aftn', 'import', TABLES)
        for n, name in ('1', 'AAAA'), ('2', 'ABAA'):
            say(mta, 'add', 'connector', f'G{n}', '--host', '127.0.0.1', '--port', n, '--mta-name', f'G{n}',
                'remote-mta-password=secret-of-theirs', f'aftn-centre={name}')
        say(mta, 'set', 'G1', 'aftn-routes=[{space: IUTB, cost: 9}, {space: IU, cost: 9}]',
            f'address-spaces={AA}')
        say(mta, 'aftn', 'import', write_table(folder, 'B;AAAA;', 'AC;AAAA;ABAA'))
        say(mta, 'aftn', 'route', 'G1', 'IUTAYMYX')
        say(mta, 'add', 'mailbox', 'IUTAZTZX')
        say(mta, 'add', 'list', 'IUTDYMYX', '--member', 'IUTAZTZX')
        say(mta, 'add', 'contact', 'Clerk', CLERK)
        yield mta
        mta.stop()
    finally:
        mta.kill()


def dry_run(mta, command):
    return mta.ctl(*shlex.split(command), '--dry-run')


@pytest.mark.parametrize('command, warnings, expected', [
    ('set G2 aftn-routes=IUTBYM', [], ['IUTBYM addresses such as IUTBYMXX: was G1, now G2']),
    ('aftn route G2 IUTBYM --cost 90', ['route-moved'],
     ['IUTBYM addresses such as IUTBYMXX: was G1, now G2']),
    ('aftn route G2 BC', [], ['BC addresses such as BCXXXXXX: was G1, now G2']),
    ('aftn route G2 BC --cost 90', ['route-moved'], ['BC addresses such as BCXXXXXX: was G1, now G2']),
    ('set G2 aftn-routes=IUTB', ['route-moved'], ['IUTB addresses such as IUTBXXXX: was G1, now G2']),
    ('set G1 aftn-routes=IUTAYMYX', ['route-lost'] * 4,
     [f'{prefix} addresses such as {prefix:X<8}: was G1, now bounced'
      for prefix in ('IU', 'IUTB', 'IUTA', 'IUTD')]),
    ('add mailbox IUTBZTZX', [],
     ['CN=IUTBZTZX; O=IUT-REGION; OU1=IUTB; P=IUTLAND; A=ICAO; C=XX: was G1, now mailbox IUTBZTZX']),
    ('add mailbox Far addresses=BCAAZTZX', ['addresses-claimed'],
     [f'O=AFTN; OU1=BCAAZTZX; {BC}: was G1, now mailbox Far']),
    (f'set G1 "address-spaces+={BC}"', [], []),
    ('aftn route G2 AB', [], ['C=XX; A=ICAO; P=AMHSLAND-2, such as ABNXXXXX: was bounced, now G2']),
    ('set G2 address-spaces=*', [], ['all other addresses (*), such as ABNXXXXX: was bounced, now G2']),
    (f'set G2 "address-spaces=OU1=AAAB; O=AA-REGION; {AA}"', ['route-moved'],
     [f'OU1=AAAB; O=AA-REGION; {AA}, such as AAABXXXX: was G1, now G2']),
    ('set G1 address-spaces= aftn-routes+=AA', ['route-lost', 'mail-stopped'],
     [f'{CLERK}: was G1, now bounced']),
    ('set G2 "address-spaces=P=BISTRO; A= ; C=FR"', [], ['P=BISTRO; A= ; C=FR: was bounced, now G2']),
])
def test_the_lines_are_about_addresses_that_can_occur(centre, command, warnings, expected):
    answer = dry_run(centre, command)
    assert lines(answer) == [f'Mail for {line}' for line in expected], str(lines(answer))
    assert kinds(answer) == warnings


def test_the_alternates_of_a_routing_table(centre, tmp_path):
    answer = dry_run(centre, f'aftn import {write_table(tmp_path, "B;AAAA;ABAA", "AC;AAAA;")}')
    assert (lines(answer), kinds(answer)) == ([], ['backup-lost'])
    assert backup_lines(answer) == [
        'Backup route for AC addresses such as ACXXXXXX: was G2, now none (main route: G1)',
        'Backup route for B addresses such as BAXXXXXX: was none, now G2 (main route: G1)']


@pytest.mark.parametrize('command, station', [
    ('add list IUTBZTZX --member IUTBZTZX --member IUTAZTZX', 'IUTBZTZX'),
    ('add list Copies addresses=IUTBZTZX --member IUTAZTZX', 'IUTBZTZX'),
    ('add list IUTAYMYX --member IUTAZTZX', 'IUTAYMYX'),
    ('add list IUTAYFYA --member IUTAYFYA --member IUTAZTZX', 'IUTAYFYA'),
    ('add list IUTCZTZX --member IUTAZTZX', 'IUTCZTZX'),
    ('add list Far addresses=BCAAZTZX --member IUTAZTZX', 'BCAAZTZX'),
    ('member add IUTDYMYX IUTDYMYX', 'IUTDYMYX'),
    ('member add IUTDYMYX IUTBZTZX', None),
    ('add list IUTAALLX --member IUTBZTZX --member IUTAZTZX', None),
    ('add list IUZZNAXX --member IUTBZTZX --member IUTAZTZX', None),
    ('rename IUTDYMYX Weather', None),
])
def test_a_list_that_cuts_off_a_station(centre, command, station):
    answer = dry_run(centre, command)
    assert kinds(answer) == (['station-cut-off'] if station else [])
    if station:
        assert f'the station {station} behind the connector G1' in answer['warnings'][0]
        assert all(line['warning'] == 'station-cut-off'
                   for line in answer.get('routing', {}).get('changes', []))
