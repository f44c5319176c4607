# SPDX-License-Identifier: Apache-2.0
"""Routes by letters: their rank, alternates, diversion, and imported routing tables."""
import contextlib
import json
import os
import re
import sqlite3
import subprocess
import time

import pytest
from configuration.test_setup import new_site, say
from harness.aftn import Message
from harness.amc import TABLES
from harness.amhs import address, outward
from harness.api import Api
from harness.mta import BUILD, wait_for
from upgrade.clock import Calendar

REGISTER = (TABLES / 'AmhsMdRegister.csv').read_text()
BORROWED_NAME = ' 20130 '
NOT_A_BACKUP = 'less specific, so it is not a backup route'
ELSEWHERE = ['C=XX; A=ICAO; P=ELSEWHERE']


@pytest.fixture
def mta(tmp_path):
    """Three connectors, which count as working because they are never tried."""
    mta = new_site(tmp_path / 'centre', 'P=IUTLAND; A=ICAO; C=XX')
    mta.calendar = Calendar(tmp_path / 'calendar')
    mta.prefix = mta.calendar.prefix
    try:
        mta.start()
        say(mta, 'aftn', 'import', TABLES)
        for n in '123':
            say(mta, 'add', 'connector', f'N{n}', '--host', '127.0.0.1', '--port', n, '--mta-name', f'N{n}',
                f'aftn-centre=C{n}', 'remote-mta-password=secret-of-theirs')
        say(mta, 'add', 'mailbox', 'IUTAMHAA')
        yield mta
        mta.stop()
    finally:
        mta.kill()


def leaf(dn):
    return dn and dn.split('=')[-1]


def ways(mta, *addresses):
    return [leaf(Api(mta).get('/v1/route', address=one)['chosen']) for one in addresses]


def table(mta):
    return {r['letters']: (leaf(r['main']), *map(leaf, r['alternates']), leaf(r.get('in-use')))
            for r in Api(mta).get('/v1/aftn/tables')['routes']}


def refusal(mta, *arguments):
    status, _, err = mta.run(*arguments)
    assert status
    return err


def test_the_longest_letters_win_after_mailboxes_and_lists(mta):
    say(mta, 'aftn', 'route', 'N1', 'IUTA', 'B')
    say(mta, 'aftn', 'route', 'N2', 'IUTAYMYX', 'AAAATWRX', '--alternate', 'N3')
    assert say(mta, 'export', '--secrets').count('secret-of-theirs') == 3
    connectors = Api(mta).get('/v1/objects', effective=1, **{'class': 'connector'})['objects']
    assert [one['defaults']['keep-order'] for one in connectors.values()] == [True] * 3
    assert not mta.ctl('add', 'list', 'IUTAZZZX', 'members=IUTAYMYX').get('harms')
    assert ways(mta, 'IUTAMHAA', 'IUTAZZZX', 'IUTAYMYX', 'IUTAYMYA', 'IUTBYMYX', 'BCAAFTAA', 'AAAATWRX') == [
        'IUTAMHAA', 'IUTAZZZX', 'N2', 'N1', None, 'N1', 'N2']
    assert ways(mta, 'CN=BARBARAS; OU1=Sales; O=Acme; P=ACME; A=ICAO; C=XX') == [None]
    told = mta.ctl('route', 'IUTAYMYX')['candidates']
    assert [c.get('passed-over') for c in told] == [None, 'higher cost', NOT_A_BACKUP]
    assert 'IUTAYMYX begins with IUTA' in say(mta, 'route', 'IUTAYMYX')
    assert 'N2 (not tried yet)' in say(mta, 'aftn', 'tables') and 'not tried' in told[0]['why']
    for name, used in ('N2', 'N3'), ('N3', None):
        say(mta, 'connector', 'pause', name)
        assert table(mta)['IUTAYMYX'] == ('N2', 'N3', used)
    assert 'mail waits' in say(mta, 'aftn', 'tables') and ways(mta, 'IUTAYMYX') == ['N2']

    say(mta, 'rename', 'N1', 'North')
    say(mta, 'set', 'N2', 'address-spaces+=C=XX')
    assert ways(mta, 'BCAAFTAA') == ['North']
    assert 'IUTAXXXX: was North, now bounced' in str(mta.ctl('delete', 'North', '--dry-run')['harms'])
    assert 'not a known domain or upper-case AFTN address prefix' in refusal(mta, 'aftn', 'route', 'N2', 'QQ')
    assert 'own alternate' in refusal(mta, 'aftn', 'route', 'N2', 'BA', '--alternate', 'N2')
    for wrong in 'IUTAYMYXX', 'iu', 'C=XX':
        assert 'one to eight uppercase' in refusal(mta, 'set', 'N2', f'aftn-routes+={wrong}')


def test_the_space_of_a_domain_counts_as_its_letters(mta, tmp_path):
    (tmp_path / 'a.csv').write_text(REGISTER + 'BCAB;XX;ICAO;AFTNLAND-3;XF\nBCZZ;XX;ICAO;ISLAND;XF\n')
    say(mta, 'aftn', 'import', tmp_path / 'a.csv')
    say(mta, 'aftn', 'route', 'N3', 'BCAB', '--cost', '9')
    assert ways(mta, 'BCAAFTAA') == [None]
    say(mta, 'aftn', 'route', 'N1', 'AFTNLAND-3')
    say(mta, 'aftn', 'route', 'N2', 'BC', '--cost', '50')
    say(mta, 'aftn', 'route', 'N3', 'B')
    assert ways(mta, 'BCAAFTAA', 'BCABFTAA') == ['N1', 'N3'] and 'BC' not in table(mta)
    say(mta, 'connector', 'pause', 'N1')
    assert ways(mta, 'BCAAFTAA', 'S=Smith; P=AFTNLAND-3; A=ICAO; C=XX') == ['N2', 'N2']
    say(mta, 'aftn', 'route', 'N3', '--rest')
    assert ways(mta, 'BCZZFTAA', 'BCAAFTAA') == ['N3', 'N2']
    say(mta, 'aftn', 'route', 'N3', 'BC', '--cost', '60', '--alternate', 'N2')
    assert table(mta)['BC'] == ('N1', 'N3', 'N2', 'N3')
    assert 'separately from its domain' in mta.run('aftn', 'route', 'N2', 'BCAB')[2]


def test_short_routes_and_equal_costs(mta):
    say(mta, 'set', 'N1', 'aftn-routes=IUT')
    assert ways(mta, 'IUTAZZZX', 'IUTBZZZX') == ['N1', 'N1']
    for name in 'N1', 'N2':
        say(mta, 'aftn', 'route', name, 'BA')
        say(mta, 'set', name, 'schedule=never')
    first = ways(mta, 'BAAAFTAA')
    say(mta, 'send', '--from', 'IUTAMHAA', '--to', 'BAAAFTAA', '--ats', 'FF', '--text', 'FPL')
    assert ways(mta, 'BAAAFTAA') == first and len(mta.queue()) == 1
    assert 'mailbox' not in refusal(mta, 'aftn', 'route', 'N2', 'QQ')


@pytest.mark.parametrize('route', ['address-spaces=P=IUTLAND; A=ICAO; C=XX', 'aftn-routes=IU',
                                   'aftn-routes=I', 'address-spaces=O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX'])
def test_a_new_mailbox_leaves_the_other_stations_their_route(mta, route):
    say(mta, 'set', 'N1', route)
    say(mta, 'set', 'N2', 'address-spaces=*')
    added = mta.ctl('add', 'mailbox', 'IUTBZTZX')
    [line] = added['routing']['changes']
    assert line['text'].endswith('was N1, now mailbox IUTBZTZX') and 'harms' not in added
    person = 'S=Nobody; OU1=IUTB; O=IUT-REGION; P=IUTLAND; A=ICAO; C=XX'
    assert ways(mta, 'IUTBZTZX', 'IUTBYMYX', person) == ['IUTBZTZX', 'N1', None]
    assert [leaf(c['connector']) for c in mta.ctl('route', 'IUTBYMYX')['candidates']] == ['N1']
    back = mta.run('route', 'IUTBYMYX', '--source', 'N1')
    assert back[0] and 'no such local mailbox' in back[1]
    say(mta, 'delete', 'N1', '--force')
    assert ways(mta, 'IUTBYMYX', 'IUTCYMYX') == [None, 'N2']


def test_stations_keep_their_circuit_beside_a_mailbox(circuit):
    """IUTAMHAA is a mailbox, and the other stations of its State are on the second circuit."""
    x = circuit(second=ELSEWHERE)
    x.mta.ctl('aftn', 'route', 'to G2', 'IU')
    sent = Message('WEATHER', to=('IUTAYMYX',))
    x.centre.send(sent)
    assert x.second_centre.take() == [sent]
    x.second_centre.send(Message('ANSWER', to=('IUTAMHAA',), originator='IUTAYMYX'))
    x.mta.wait_messages('IUTAMHAA', 1)
    assert BORROWED_NAME not in x.mta.log.read_text()
    for unknown in 'IUTANONE', 'IUTCNONE':
        x.second_centre.send(Message('REPORT', to=(unknown,), originator='IUTAYMYX'))
        assert f'UNKNOWN {unknown}' in x.second_centre.texts()[0]


def test_a_regional_route_does_not_take_our_stations_abroad(mta, tmp_path):
    (tmp_path / 'register.csv').write_text(REGISTER + 'IV;XX;ICAO;NEXT-DOOR;XF\n')
    (tmp_path / 'routes.csv').write_text('letters;main;alternate\nI;C1\n')
    say(mta, 'aftn', 'import', tmp_path / 'register.csv', tmp_path / 'routes.csv')
    say(mta, 'set', 'N1', 'remote-gdi=P=NEXT-DOOR; A=ICAO; C=XX')
    assert ways(mta, 'IVAAYMYX', 'IUTAYMYX', 'IUTBYMYX') == ['N1', None, None]
    assert Api(mta).get('/v1/route', address='IUTBYMYX')['unknown']
    say(mta, 'set', 'N1', 'own-domain-beyond=true')
    assert ways(mta, 'IUTBYMYX') == ['N1']


def test_the_domains_of_users_can_be_routed(mta, tmp_path):
    def unrouted():
        domains = Api(mta).get('/v1/aftn/tables')['domains']
        return {d['name'] for d in domains if not d['letters'] and 'connector' not in d}

    (tmp_path / 'UserAddresses.csv').write_text(
        ''.join(f'{one};/OU={one}/O=AFTN/PRMD={domain}/ADMD=ICAO/C=XX/\n' for one, domain in (
            ('ABAAXXAO', 'AIRLINES'), ('BAAAXXAO', 'airlines'), ('ABAAXXBO', 'CARGO'),
            ('BCAAXXAO', 'AFTNLAND-3'))) + 'ABAAXXCO;S=Ops; O=Far; A=CARRIER; C=GB\n')
    say(mta, 'aftn', 'import', tmp_path / 'UserAddresses.csv')
    say(mta, 'aftn', 'user', 'QAAAUSER', 'S=Far; P=PRIVATE; A= ; C=GB')
    assert {name.upper() for name in unrouted()} == {'AIRLINES', 'CARGO', 'CARRIER', 'PRIVATE'}
    assert re.search(r'CARGO +\(no route\)', say(mta, 'aftn', 'tables'))
    say(mta, 'aftn', 'route', 'N1', 'AIRLINES')
    say(mta, 'aftn', 'route', 'N2', '--rest')
    assert ways(mta, 'ABAAXXAO', 'BAAAXXAO', 'ABAAXXBO', 'ABAAXXCO', 'QAAAUSER') == ['N1'] * 2 + ['N2'] * 3
    assert not unrouted()


def test_the_register_may_have_rows_of_five_and_six_letters(mta, tmp_path):
    (tmp_path / 'register.csv').write_text(REGISTER + 'BCABX;XX;ICAO;FIVE;XF\nBCABXA;XX;ICAO;SIX;XF\n')
    say(mta, 'aftn', 'import', tmp_path / 'register.csv')
    for name, letters in ('N1', 'BC'), ('N2', 'BCABX'), ('N3', 'SIX'):
        say(mta, 'aftn', 'route', name, letters)
    assert ways(mta, 'BCABYBAA', 'BCABXBAA', 'BCABXAAA') == ['N1', 'N2', 'N3']
    mapped = mta.ctl('aftn', 'map', 'BCABXBAA')
    assert 'P=FIVE' in mapped['there']['address'] and mapped['symmetric']


def test_a_routing_table_does_not_take_the_name_of_a_domain_as_letters(mta, tmp_path):
    routes, register, users = (tmp_path / f'{name}.csv' for name in ('routes', 'register', 'UserAddresses'))
    register.write_text(REGISTER + 'CA;XX;ICAO;BAY;XF\nCB;XX;ICAO;Bay;XF\nCC;XX;ICAO;CC;XF\n')
    users.write_text('ABAAXXAO;/OU=ABAAXXAO/O=AFTN/PRMD=AIRLINES/ADMD=ICAO/C=XX/\n')
    routes.write_text('letters;main;alternate\nBAY;C1\nAIRLINES;C1\nCC;C2\n')
    told = refusal(mta, 'aftn', 'import', routes, register, users)
    assert 'domain are: CA CB' in told and 'route CONNECTOR AIRLINES' in told and 'CC in' not in told
    say(mta, 'aftn', 'import', register, users)
    assert 'domain are: CA CB' in refusal(mta, 'aftn', 'import', routes)
    routes.write_text('letters;main;alternate\nCA;C1\nCC;C2\n')
    say(mta, 'aftn', 'import', routes)
    assert ways(mta, 'CAAAYMYX', 'CCAAYMYX') == ['N1', 'N2']


def test_a_routing_table_can_move_the_domain_of_a_neighbour(mta, tmp_path):
    details, routes = tmp_path / 'details', tmp_path / 'routes.csv'
    domain = 'P=AMHSLAND-1; A=ICAO; C=XX'
    details.write_text(f'mta-name: AA\ndomain: {domain}\naddress-spaces: ["{domain}"]\nhosts: [127.0.0.1]\n')
    say(mta, 'add', 'connector', 'AA', '--from', details, 'aftn-centre=AAAA')
    assert ways(mta, 'AAAAMHAA') == ['AA']
    for main, connector in ('AAAA', 'AA'), ('C1', 'N1'):
        routes.write_text(f'letters;main;alternate\nAA;{main};C2\n')
        harms = mta.ctl('aftn', 'import', routes).get('harms', [])
        assert 'aftn-hidden' not in [harm['kind'] for harm in harms]
        assert ways(mta, 'AAAAMHAA') == [connector]

    # A route that was added by hand comes first, which is worth a warning only if it leads elsewhere.
    say(mta, 'aftn', 'route', 'N3', 'AB')
    routes.write_text('letters;main;alternate\nAA;C1;C2\nAB;C3;C2\n')
    assert not mta.ctl('aftn', 'import', routes).get('harms')


def test_routes_follow_the_edition(mta, tmp_path):
    routes, register = tmp_path / 'ours.csv', tmp_path / 'register.csv'
    for rows, told in (('A;C9', 'aftn-centre=C9'), ('A1;C1', ':2: a route must begin'),
                       ('A;C1;c1', 'must differ'),
                       ('A;C1\nA;C2', 'duplicate row for A'), ('A;;C1', 'a main centre')):
        routes.write_text('letters;main;alternate\n' + rows)
        assert told in refusal(mta, 'aftn', 'import', routes)
    routes.write_text('letters;main;alternate\nA;C9')
    assert not re.search(r':\d+:|line \d', refusal(mta, 'aftn', 'import', routes))
    routes.write_text('Main,Letters,Alternate\nC1,AA,C2\nC1,AB,\nC1,BC,C2\n')
    say(mta, 'aftn', 'import', routes)
    say(mta, 'set', 'N3', 'aftn-routes=BC')
    assert table(mta) == {'AA': ('N1', 'N2', 'N1'), 'AB': ('N1', 'N1'), 'BC': ('N3', 'N3')}
    assert 'a route from table edition initial' in say(mta, 'route', 'AAAAMHAA')
    assert 'aftn-centre=C2' in refusal(mta, 'delete', 'N2')
    say(mta, 'rename', 'N2', 'South')

    routes.write_text('letters;main;alternate\nAA;C2\n')
    register.write_text(REGISTER.replace('AFTNLAND-3', 'NEWLAND'))
    day = time.strftime('%F', time.gmtime(mta.calendar.now() + 2 * 86400))
    harms = str(mta.ctl('aftn', 'import', '--at', day, routes, register)['harms'])
    assert 'mail for AB addresses' in harms and 'NEWLAND' not in harms
    assert ways(mta, 'AAAAMHAA') == ['N1']
    mta.calendar.advance(2 * 86400)
    assert ways(mta, 'AAAAMHAA', 'ABSCMHAA', 'BCAAFTAA', address('BCAAFTAA')) == ['South', None, 'N3', 'N3']


def test_a_future_edition_can_be_tested_and_is_logged_once(mta, tmp_path):
    def routing(*at):
        routes = [mta.ctl('route', letters, *at) for letters in ('AAAAMHAA', 'BCAAFTAA')]
        tables = mta.ctl('aftn', 'tables', *at)
        return ([(route['normal-form'], route['chosen'], route['candidates'][0]['why']) for route in routes],
                [(route['letters'], route['main']) for route in tables['routes']], tables['editions'])

    def logged(count):
        def events():
            return Api(mta).get('/v1/events/search', filter='number:20925')['items']
        wait_for(lambda: len(events()) >= count, 'the edition is logged')
        return [event['fields']['edition'] for event in reversed(events())]

    routes, register = tmp_path / 'ours.csv', tmp_path / 'register.csv'
    routes.write_text('letters;main;alternate\nAA;C1\nBC;C1\n')
    say(mta, 'aftn', 'import', routes)
    routes.write_text('letters;main;alternate\nAA;C2\nBC;C1\n')
    register.write_text(REGISTER.replace('AFTNLAND-3', 'NEWLAND'))
    days = [time.strftime('%F', time.gmtime(mta.calendar.now() + n * 86400)) for n in (2, 4)]
    for day in days:
        assert f'aftn tables --at {day}' in say(mta, 'aftn', 'import', '--at', day, routes, register)
    present, predicted = routing(), routing('--at', days[0])
    assert 'NEWLAND' in str(predicted) and 'NEWLAND' not in str(present)
    assert predicted[0][0][1].endswith('N2') and present[0][0][1].endswith('N1')
    assert Api(mta).get('/v1/route', address='AAAAMHAA', at=days[0])['edition'].endswith(days[0])
    assert 'AFTNLAND-3' not in say(mta, 'aftn', 'tables', '--at', days[0])
    assert Api(mta).ask('GET', '/v1/route', address='AAAAMHAA', at='soon').status == 400
    assert logged(1) == ['initial']

    mta.restart().calendar.advance(2 * 86400)
    assert routing() == predicted and logged(2) == ['initial', days[0]]
    mta.stop()
    mta.calendar.advance(2 * 86400)
    mta.start()
    assert logged(3) == ['initial', *days]


def test_an_old_edition_is_not_logged_as_new(office):
    def noted():
        with contextlib.closing(sqlite3.connect(f'file:{mta.store}/store.db?mode=ro', uri=True)) as store:
            return store.execute("SELECT 1 FROM notes WHERE topic = 'aftn-edition'").fetchall()

    editions = f'{office.here.base}/cn=Configuration/cn=AFTN Tables'
    tables = {'domains': ['BA;XX;ICAO;NEWLAND;XF']}
    mta = office.start({f'{editions}/cn=first': {'from': '2020-01-02', **tables}}).mta
    wait_for(noted, 'the edition is recorded')
    mta.ctl('apply', '-', text_input=json.dumps(
        {'objects': {f'{editions}/cn=second': {'from': '2020-01-30', **tables}}}).encode())
    [event] = wait_for(lambda: mta.events(20925), 'an edition is logged')
    assert 'second' in str(event)


def test_an_import_names_what_it_passes_over(mta, tmp_path):
    folder = tmp_path / 'amc'
    (folder / 'caas').mkdir(parents=True)
    others = ['AmhsCaasTables', 'AmhsCaasTables.csv.1', 'AmhsCaasTables.xlsx', '.hidden.csv']
    for name in others:
        (folder / name).write_text('XX;ICAO;K;ONE;KA**\n')
    (folder / 'AmhsMdRegister.csv').write_text(
        f'CC;CCLAND;CAAS\n#CD;XX;ICAO;D;XF\n{REGISTER}CE;XX;ICAO;E;XF{";" * 35}far\n')
    status, _, told = mta.run('aftn', 'import', folder)
    assert status == 0 and all(f'/{name}: only .csv' in told for name in [*others, 'caas'])
    assert ":1: the row that begins with 'CC'" in told and '#CD' in told and 'column 40 is ignored' in told


def test_an_import_names_hidden_routes(mta, tmp_path):
    say(mta, 'set', 'N1', 'aftn-routes=AAAA')
    say(mta, 'aftn', 'route', 'N1', 'BA')  # These two become address spaces.
    say(mta, 'aftn', 'route', 'N1', 'BB', '--cost', '50')
    routes = tmp_path / 'routes.csv'
    routes.write_text('letters;main;alternate\nAA;C2\nAAAA;C2\nBA;C2\nBAAB;C2\nBB;C2\n')
    for options in ['--dry-run'], []:
        output = ''.join(mta.run('aftn', 'import', routes, *options)[1:])
        assert 'override its routing table rows for AAAA BA\n' in output
    assert ways(mta, 'AAAAMHAA', 'BAAAFTAA', 'BAABFTAA', 'BBAAFTAA') == ['N1', 'N1', 'N2', 'N2']


def test_an_import_names_routes_that_fit_no_address(mta, tmp_path):
    def named(*files):
        harms = mta.ctl('aftn', 'import', *files)['harms']
        return [harm['text'].split(' routes for ')[1] for harm in harms if harm['kind'] == 'aftn-unmapped']

    routes, register, caas = (tmp_path / f'{name}.csv' for name in ('routes', 'register', 'AmhsCaasTables'))
    domains = REGISTER + 'KA;XX;ICAO;K;CAAS\nKB;XX;ICAO;EMPTY;CAAS\nLA**XMT;XX;ICAO;MET;XF\n'
    register.write_text(domains + 'MAAB;XX;ICAO;M;XF\n')
    caas.write_text((TABLES / caas.name).read_text() + 'XX;ICAO;K;ONE;KAZZ\n')
    say(mta, 'aftn', 'user', 'QAAAUSER', 'S=Far; P=Q; A=ICAO; C=XX')
    fit = 'K KAZ KAZZYFYX L LAB LABCX LABCXMTA M QA QAAAUSER'
    idle = 'KAA KAZY KB LABCY MAAC QAAAUSES QB Z'
    routes.write_text('letters;main;alternate\n' + ''.join(f'{one};C1\n' for one in f'{fit} {idle}'.split()))
    assert named(routes, register, caas) == [idle]
    register.write_text(domains)
    assert named(register) == ['M']

    # Each of these patterns makes for 50,000 steps of the search, which ends long before the last.
    states = [first + second for first in 'STUVW' for second in 'ABCDEFGHIJKLMNOPQRSTUVWXYZ']
    register.write_text(REGISTER + ''.join(f'{one}**XMT;XX;ICAO;EMPTY;CAAS\n' for one in states))
    routes.write_text('letters;main;alternate\n' + ''.join(f'{one};C1\n' for one in states))
    assert 10 < len(named(routes, register)[0].split()) < 30


def test_the_page_of_the_guide_can_be_followed(mta, tmp_path):
    say(mta, 'rename', 'N1', 'to G1')
    page = (TABLES.parents[3] / 'docs/guide/aftn-routes.md').read_text()
    script = ''.join(re.findall(r'```sh\n(.*?)```', page, re.S))
    path = f'{BUILD}/src/prog/x400ctl:{os.environ["PATH"]}'
    subprocess.run(['sh', '-ec', script.replace('aftn setup', f'aftn setup --directory {tmp_path}')],
                   cwd=tmp_path, env={**os.environ, 'PATH': path, 'X400_SOCKET': str(mta.socket)}, check=True)
    assert list(table(mta)) == ['BA', 'BAAB', 'IUTAYMYX', 'IUTB', 'IUTC']


def test_stations_of_our_own(circuit):
    x = circuit(second=ELSEWHERE)
    stations = x.second_centre
    x.mta.ctl('aftn', 'route', 'to G2', 'IUTAYMYX', 'IUTB')
    for line, sent in ((x.centre, Message('FROM ABROAD', to=('IUTAYMYX',))),
                       (stations, Message('NEXT DOOR', to=('IUTBZTZX',), originator='IUTAYMYX'))):
        line.send(sent)
        assert stations.take() == [sent]
    stations.send(sent)
    stations.send(*stations.take())
    wait_for(lambda: 'third time' in str(x.ask('/v1/aftn/cases', gateway='G2')), 'the loop is stopped')
    for sent in (*(Message('TO EACH', to=(f'IUTBZTZ{c}',), originator='IUTAYMYX') for c in 'ABC'),
                 *[Message('MAYDAY', 'SS', ('IUTBZTZX',), 'IUTAYMYX')] * 4):
        stations.send(sent)
        assert stations.take() == [sent]
    stations.send(Message('REPORT', to=('IUTANONE',), originator='IUTAYMYX', filed='181031'))
    assert 'UNKNOWN IUTANONE' in stations.texts()[0]
    assert BORROWED_NAME not in x.mta.log.read_text()
    x.centre.send(Message('NOT THEIRS', originator='IUTAYMYX'))
    wait_for(lambda: BORROWED_NAME in x.mta.log.read_text(), 'the warning')

    def goes_back(gateway, letters):
        return x.mta.run('route', letters, '--source', f'to {gateway}')[0] == 0
    x.mta.ctl('set', 'to G1', 'aftn-routes+=BA', 'aftn-routes+=I')
    assert not goes_back('G1', 'IUTCZTZX') and not goes_back('G1', 'IUTANONE')
    x.mta.ctl('set', 'to G1', 'aftn-routes-=I')
    assert goes_back('G2', 'IUTBZTZX') and not goes_back('G1', 'BAAAFTAA')
    x.mta.ctl('set', 'G1', 'send-back=all')
    x.mta.ctl('set', 'G2', 'send-back=none')
    assert goes_back('G1', 'BAAAFTAA') and not goes_back('G2', 'IUTBZTZX')


def test_diversion_by_hand_and_in_an_outage(circuit):
    x = circuit(second=ELSEWHERE)
    x.mta.ctl('aftn', 'route', 'to G1', 'BAAA', '--alternate', 'to G2')
    x.mta.ctl('set', 'to G1', 'open-interval=600', 'transfer-interval=600')  # No timer may help.
    for name in 'to G1', 'to G2':
        x.mta.ctl('connector', 'pause', name)
    x.tester.file(outward('NO ALTERNATE', to=['BCAAFTAA']))
    texts = [str(n) for n in range(60)]
    x.tester.transfer(*(x.tester.ats(outward(text)) for text in texts[:50]))
    x.mta.ctl('connector', 'resume', 'to G2')
    x.tester.transfer(*(x.tester.ats(outward(text)) for text in texts[50:]))
    assert x.second_centre.texts(60) == texts
    x.mta.ctl('connector', 'resume', 'to G1')
    assert x.centre.texts() == ['NO ALTERNATE']
    x.tester.file(outward('BACK'))
    assert x.centre.texts() == ['BACK']
    wait_for(lambda: not x.mta.queue(), 'both are acknowledged')

    x.cut(x.centre, 'G1')
    x.tester.transfer(*(x.tester.ats(outward(text)) for text in 'DEF'))
    assert x.second_centre.texts(3) == list('DEF')
    assert table(x.mta)['BAAA'] == ('to G1', 'to G2', 'to G2')
    assert re.search(r'BAAA .* to G2 +\d', x.mta.run('aftn', 'tables')[1])
    assert re.search(r'last success \d min ago', x.mta.run('route', 'BAAAFTAA')[1])


def test_the_acknowledgement_waits_as_distress(circuit):
    x = circuit()
    x.tester.file(outward('MAYDAY', priority='SS'))
    [sent] = x.centre.take()
    x.mta.ctl('set', 'to amhsland-1', 'schedule=never')
    for n, origin in (1, sent.origin), (2, f'010101 {sent.originator}'):  # a receipt, and a text
        x.centre.send(Message(f'R {origin}', 'SS', (sent.originator,), sent.to[0]))
        wait_for(lambda: f'{n} distress message' in x.mta.run('health')[1], 'the alarm')


def test_a_shorter_prefix_is_no_alternate(mta):
    say(mta, 'aftn', 'route', 'N1', 'IU')
    say(mta, 'aftn', 'route', 'N2', 'IUTA', 'IUTB')
    say(mta, 'connector', 'pause', 'N2')
    say(mta, 'send', '--from', 'IUTAMHAA', '--to', 'IUTBZTZX', '--ats', 'SS', '--text', 'MAYDAY')
    assert table(mta)['IUTB'] == ('N2', None)
    assert [leaf(item['connector']) for item in mta.queue()] == ['N2']
    assert mta.ctl('route', 'IUTBZTZX')['outage'].endswith('remains queued')
