# SPDX-License-Identifier: Apache-2.0
"""The tables of AFTN addresses: mapping, import, editions, typed letters, and setting up a gateway."""
import contextlib
import itertools
import json
import os
import re
import shlex
import sqlite3
import string
import subprocess
import time
from pathlib import Path

import pytest
from harness import amhs
from harness.aftn import Message
from harness.amc import LAST_USER, write_edition
from harness.amhs import outward
from harness.api import Api
from harness.circuit import AftnGateway
from harness.drop import ORDER, Drop
from harness.mta import BUILD, HANGS, wait_for
from configuration.test_saved_files import SAVED
from configuration.test_setup import new_site, say, wait_subject
from upgrade.clock import Calendar

VECTORS = Path(__file__).parents[2] / 'interop/aftn'
TABLES = VECTORS / 'tables'
REGISTER = (TABLES / 'AmhsMdRegister.csv').read_text()
REFUSED, USAGE, CONFIG = 1, 2, 5
CONFIGURED = 20502
CIRCUIT = ['call=127.0.0.1:1', 'circuit-in=BIA', 'circuit-out=IBA', 'centre-address=BAAAYFYX']
XF = 'O=AFTN; OU1=BCAAFTAA; P=AFTNLAND-3; A=ICAO; C=XX'


@pytest.fixture(scope='module')
def centre(tmp_path_factory):
    root = tmp_path_factory.mktemp('aftn')
    mta = new_site(root / 'centre', 'P=IUTLAND; A=ICAO; C=XX')
    mta.calendar = Calendar(root / 'calendar')
    mta.prefix = mta.calendar.prefix
    try:
        mta.start()
        assert '6 domains have no route' in say(mta, 'aftn', 'import', TABLES)
        say(mta, 'aftn', 'setup', 'IUTAYFYG', '--directory', mta.config.parent, *CIRCUIT)
        say(mta, 'aftn', 'route', 'to G1', 'BA', 'aftnland-3')
        say(mta, 'add', 'mailbox', 'IUTAMHAA')
        yield mta
        mta.stop()
    finally:
        mta.kill()


def mapped(mta, address, **more):
    return Api(mta).get('/v1/aftn/map', address=address, **more)


def attributes(mta, kind, name):
    objects = Api(mta).get('/v1/objects', **{'class': kind})['objects']
    return next(o for dn, o in objects.items() if dn.endswith(name))


def refused(mta, code, *arguments):
    status, _, err = mta.run(*arguments)
    assert status == code, err
    return err


def test_the_vectors_both_ways(centre):
    rows = [line.split('\t') for line in (VECTORS / 'addresses.tsv').read_text().splitlines()
            if line[0] != '#']
    assert len(rows) == 19
    for letters, address, way, _, remark in rows:
        if '>' in way:
            spelt = address.replace('OU=', 'OU1=').replace('PRMD', 'P').replace('ADMD', 'A')
            spelt = spelt.strip('/').split('/')
            assert set(mapped(centre, letters)['there'].get('address', '!unknown').split('; ')) == set(spelt)
        if '<' in way:
            answer = mapped(centre, address)
            assert answer['there'].get('address', '!unknown') == letters
            assert answer['symmetric'] == (letters != '!unknown' and 'asymmetric' not in remark)
    for more in 'S=X; ', 'OU2=X; ', 'CN=SMITH; ', 'DDA:A=B; ':
        assert mapped(centre, more + XF)['there']['rule'] == 'none'
    assert 'locations: XX;ICAO;AMHSLAND-2;AB-CENTRE;ABSC' in say(centre, 'aftn', 'map', 'abscmhaa')
    refused(centre, REFUSED, 'aftn', 'map', 'QQAAMHAA')


def test_files_however_they_were_saved(centre, tmp_path):
    lines = REGISTER.splitlines()
    titles = ('sep=;\nRegister of 2030\n'
              'Country;Addressing scheme;PRMD-name;ADMD-name;country-name;Prefix;ATNDir\n')
    texts = [REGISTER.replace(';', ','), REGISTER.replace(';', ' \t'), REGISTER.replace('\n', ';;\n;;;;;;\n'),
             ''.join(f'"{line}"\n' for line in lines), 'Von;Land;Netz;Name;Art\n' + REGISTER,
             titles + ''.join(f'"Côte; d";{";".join(line.split(";")[::-1])};c=AA\n' for line in lines)]
    for saved in [text.encode() for text in texts] + [save(texts[-1]) for save in SAVED.values()]:
        (tmp_path / 'Book1.csv').write_bytes(saved)
        assert centre.ctl('aftn', 'import', tmp_path)['changes'] == [], saved
    told = centre.run('aftn', 'import', tmp_path)[2]
    assert [n for n in range(1, 9) if f'column {n} is ignored' in told] == [1, 7]


@pytest.mark.parametrize('name, text, told', [
    ('Register', 'B4;XX;ICAO;X;XF\n' + REGISTER, ":1: 'B4' is not a valid AFTN address prefix"),
    ('Register', REGISTER + '\nCA;XX;ICAO;X;CASS', ":12: 'CASS' is not a valid addressing scheme"),
    ('Register', REGISTER + 'CA;XX;ICAO;LA', ':11: a row must have five fields'),
    ('Register', 'CA;XX;ICAO;' + 'P' * 900 + ';XF', 'is not a valid PRMD'),
    ('Register', '', 'no rows for the domains table'),
    ('Caas', 'XX;ICAO;X;Y;AA*', ":1: 'AA*' is not a valid location"),
    ('UserAddresses', 'AAAATWRX;S=Duty', 'C is missing'),
    ('Notes', 'Dear colleagues', 'unrecognised table: expected domains'),
    ('Register', 'ED;DE;VIAT;LAND;CASS\n' + REGISTER, ":1: 'CASS' is not a valid addressing scheme"),
    ('UserAddresses', 'AAAATWRX;tower\nAAAATWRY;/S=a/PRMD=K/ADMD=ICAO/C=XX/', ':1: '),
], ids=range(10))
def test_a_wrong_row_is_named(centre, tmp_path, name, text, told):
    (tmp_path / name).write_text(text)
    err = refused(centre, CONFIG, 'aftn', 'import', tmp_path / name)
    assert told in err and name in err and 'nothing was changed' in err


@pytest.mark.needs('minutes')
def test_a_table_that_is_too_long_is_named(centre, tmp_path):
    (tmp_path / 'AmhsCaasTables.csv').write_text(''.join(f'XX;ICAO;K;O{n};KA**\n' for n in range(200_001)))
    err = refused(centre, CONFIG, 'aftn', 'import', tmp_path / 'AmhsCaasTables.csv')
    assert '200001 rows of locations, but the limit is 200000' in err


def test_rows_that_disagree_and_own_users(centre, tmp_path):
    (tmp_path / 'a.csv').write_text(
        REGISTER + 'BC;XX;ICAO;OTHER;XF\nAC**;XX;ICAO;amhsland-3;\nK;XX;ICAO;K;CAAS')
    (tmp_path / 'b.csv').write_text('XX;ICAO;K;ONE;KA**\nXX;ICAO;K;TWO;K*B*\nXX;ICAO;OTHER;THREE;KAAA')
    (tmp_path / 'c.csv').write_text('KAAATWRX;S=Duty; P=K; A=ICAO; C=XX;remark')
    done = centre.ctl('aftn', 'import', tmp_path)
    assert 'contradict each other' in done['harms'][0]['text']
    rules = {'BCAAFTAA': 'none', 'ACAAFTAA': 'xf', 'KABAFTAA': 'none', 'KAAATWRX': 'user'}
    assert {letters: mapped(centre, letters)['there']['rule'] for letters in rules} == rules
    assert 'O=ONE' in mapped(centre, 'KAAAFTAA')['there']['address']
    say(centre, 'aftn', 'user', 'KAAATWRX', 'S=Own; P=K; A=ICAO; C=XX')
    assert 'S=Own' in mapped(centre, 'KAAATWRX')['there']['address']
    say(centre, 'revision', 'revert', str(done['revision']))
    assert 'S=Own' in mapped(centre, 'KAAATWRX')['there']['address']
    assert mapped(centre, 'BCAAFTAA')['there']['address'] == XF


def test_a_later_edition_takes_over_by_itself(centre, tmp_path):
    day = time.strftime('%F', time.gmtime(centre.calendar.now() + 2 * 86400))
    (tmp_path / 'new.csv').write_text(REGISTER.replace('AFTNLAND-3', 'NEWLAND'))
    say(centre, 'add', 'contact', 'Tower', 'BCAAFTAA')
    out = say(centre, 'aftn', 'import', '--dry-run', '--at', day, tmp_path)
    assert '- BC;XX;ICAO;AFTNLAND-3;XF\n    + BC;XX;ICAO;NEWLAND;XF' in out
    done = centre.ctl('aftn', 'import', '--at', day, tmp_path)
    assert {harm['kind'] for harm in done['harms']} == {'aftn-unreachable', 'aftn-moved'}
    assert 'NEWLAND' in mapped(centre, 'BCAAFTAA', at=day)['there']['address']
    assert mapped(centre, 'BCAAFTAA', at=f'{day} 00:59+01:00')['there']['address'] == XF
    centre.restart()
    assert Api(centre).get('/v1/address', text='BCAAFTAA')['address'] == XF
    centre.calendar.advance(2 * 86400)
    assert 'NEWLAND' in Api(centre).get('/v1/address', text='BCAAFTAA')['address']
    assert [e['state'] for e in Api(centre).get('/v1/aftn/tables')['editions']] == ['past', 'in-force']
    assert mapped(centre, 'BAAAFTAA')['symmetric']
    assert 'in the past' in centre.run('aftn', 'import', '--dry-run', '--at', day, tmp_path)[2]
    assert 'never take effect' in refused(centre, REFUSED, 'aftn', 'import', '--at', '2020-01-02', tmp_path)
    say(centre, 'revision', 'revert', str(done['revision']))
    assert mapped(centre, 'BCAAFTAA')['there']['address'] == XF


def test_route_tests_the_mail_rules_with_a_later_edition(centre, tmp_path):
    duty = 'S=Duty; P=K; A=ICAO; C=XX'
    (tmp_path / 'users.csv').write_text(f'KAAATWRX;{duty};remark')
    centre.ctl('aftn', 'import', '--at', '2090-01-01', tmp_path)
    centre.ctl('add', 'rule', 'r', 'to:KAAATWRX', '--hold')
    assert 'rules' not in Api(centre).get('/v1/route', address=duty)
    assert Api(centre).get('/v1/route', address=duty, at='2090-01-02')['rules']


def write_world(folder):
    pairs = [a + b for a, b in itertools.product(string.ascii_uppercase, repeat=2)]
    places = [state + place for state in pairs[:300] for place in pairs[:100]]
    (folder / 'a.csv').write_text(''.join(f'{p};XX;ICAO;LAND-{p};CAAS\n' for p in pairs[:300]))
    (folder / 'b.csv').write_text(''.join(f'XX;ICAO;LAND-{p[:2]};{p * 15};{p}\n' for p in places))
    (folder / 'c.csv').write_text(''.join(f'{p}TWRX;/S={p}/P=LAND/A=ICAO/C=XX/\n' for p in places[::10]))
    return places


def test_a_world_wide_set_is_imported_and_reverted(centre, tmp_path):
    places = write_world(tmp_path)
    done = centre.ctl('aftn', 'import', tmp_path)
    assert f'O={places[-1] * 15};' in mapped(centre, places[-1] + 'ZPZX')['there']['address']
    routed = centre.ctl('aftn', 'route', 'to G1', '--rest', '--cost', '5', '--dry-run')
    spaces = routed['changes'][0]['attributes']['address-spaces']['to']
    names = [item['space'].split('P=')[1] for item in spaces]
    assert len([name for name in names if name.startswith('LAND-')]) == 300
    assert {'AFTNLAND-1', 'AFTNLAND-3', 'LAND'} <= set(names)  # the earlier routes, and the users' domain
    say(centre, 'revision', 'revert', str(done['revision']))
    assert mapped(centre, 'BCAAFTAA')['there']['address'] == XF


def test_eight_capitals_are_an_address(centre, tmp_path):
    say(centre, 'add', 'mailbox', 'Briefing', 'addresses=IUTAZPZX')
    say(centre, 'add', 'mailbox', 'ACCOUNTS')
    assert 'S=ACCOUNTS' in Api(centre).get('/v1/address', text='ACCOUNTS')['address']
    assert mapped(centre, attributes(centre, 'mailbox', 'IUTAMHAA')['addresses'][0])['symmetric']
    say(centre, 'send', '--from', 'IUTAMHAA', '--to', 'IUTAZPZX', '--subject', 'plan', '--text', 'x')
    wait_subject(centre, 'Briefing', 'plan')
    assert 'to G1' in say(centre, 'route', 'BAAAFTAA')
    say(centre, 'add', 'list', 'IUZZNABX', 'members=BAAAFTAA,ACCOUNTS')
    say(centre, 'member', 'add', 'IUZZNABX', 'BCAAFTAA')
    say(centre, 'member', 'remove', 'IUZZNABX', 'BAAAFTAA')
    assert attributes(centre, 'list', 'IUZZNABX')['members'] == ['ACCOUNTS', XF]
    assert 'no domain matches' in refused(centre, CONFIG, 'set', 'IUZZNABX', 'members=QQAAMHAA')
    assert 'uppercase' in refused(centre, USAGE, 'send', '--from', 'IUTAMHAA', '--to', 'barbaras', '--text',
                                  'x')
    (tmp_path / 'people.csv').write_text('name,class,address,members\nMet,list,IUTAYMYX,BCAAFTAA\n')
    say(centre, 'import', tmp_path / 'people.csv')
    met = attributes(centre, 'list', 'Met')
    assert met['members'] == [XF] and 'CN=IUTAYMYX' in met['addresses'][0]


def test_letters_name_their_holder_and_fit_every_attribute(centre, tmp_path):
    say(centre, 'add', 'mailbox', 'Apron', 'addresses=IUTAZTZX,IUTAZTZA')
    say(centre, 'add', 'list', 'Crew', '--address', 'IUZZCRWX')
    say(centre, 'member', 'add', 'IUZZCRWX', 'IUTAZTZX')
    say(centre, 'send', '--from', 'IUTAMHAA', '--to', 'IUZZCRWX', '--subject', 'crew', '--text', 'x')
    wait_subject(centre, 'IUTAZTZA', 'crew')
    assert 'is not a mailbox' in refused(centre, REFUSED, 'mailbox', 'list', 'IUZZCRWX')
    for word in 'IUTAZTZX', '181030', '181030 IUTAZTZX':
        assert f"--filter '{word}'" in refused(centre, REFUSED, 'track', word)

    say(centre, 'add', 'gateway', 'example.com', '--directory', tmp_path)
    say(centre, 'add', 'alias', 'tower@example.com', 'IUTAZTZX')
    for name, *keys in (('Apron', 'deputy', 'accept-from', 'reject-from'), ('Crew', 'owner'),
                        ('G1', 'control-position'), ('Internet', 'postmaster'),
                        ('tower@example.com', 'or-address')):
        for key in keys:
            assert XF in say(centre, 'set', '--dry-run', name, f'{key}=BCAAFTAA')


def test_x400drop_takes_letters(circuit):
    x = circuit()
    drop = Drop(x.mta, 'control', {'met': 'ACAAYMYX', 'far': 'QQAAYMYX'})
    x.mta.ctl('aftn', 'user', 'IUTAYMYX', 'control')
    drop.configure(mailbox='IUTAYMYX')
    for partner in 'met', 'far':
        drop.put(partner, 'metar')
    x.testers[2].send([x.here.user('control')], sender=amhs.address('ACAAYMYX'))
    x.mta.wait_messages('control', 1)
    for option in '-t', '--once':
        status, said = drop.run(option)
        assert status and 'aftn map QQAAYMYX' in said
    assert x.testers[2].wait()[0].responsible == [amhs.address('ACAAYMYX')]
    assert len(drop.take('met')) == 1 and drop.names('far/out') == ['metar']
    x.mta.ctl('aftn', 'user', 'QQAAYMYX', x.tester.user('tess'))
    drop.once()
    assert ORDER in x.tester.wait()[0].content


def test_x400ua_takes_letters(centre, tmp_path):
    say(centre, 'user', 'listen', '--port', '0')
    say(centre, 'user', 'password', 'IUTAMHAA', text='a long password\n')
    server = next(one['local'] for one in Api(centre).get('/v1/status')['listeners']
                  if one.get('serves') == 'users')

    def x400ua(verb, user, *more):
        return subprocess.run([BUILD / 'src/prog/x400ua/x400ua', verb, '--profile', tmp_path / 'none',
                               '--server', server, '--user', user, *more],
                              capture_output=True, text=True, timeout=HANGS, check=False,
                              env={**os.environ, 'X400UA_PASSWORD': 'a long password'})

    def send(user, to, *more):
        return x400ua('send', user, '--to', to, '--text', 'x', *more)

    own = mapped(centre, 'IUTAMHAA')['there']['address']
    assert send('IUTAMHAA', 'IUTAMHAA', '--subject', 'tables', '--aftn-tables', TABLES).returncode == 0
    wait_subject(centre, 'IUTAMHAA', 'tables')
    assert send(own, 'IUTAMHAA', '--subject', 'location').returncode == 0
    wait_subject(centre, 'IUTAMHAA', 'location')
    assert '--aftn-tables' in send(own, 'BAAAFTAA').stderr
    say(centre, 'send', '--from', 'IUTAMHAA', '--to', 'IUTAMHAA', '--to', 'AAAATWRX', '--text', 'x')
    receive = 'receive', own, tmp_path / 'in', '--show', '--aftn-tables', TABLES
    wait_for(lambda: 'AAAATWRX (' in x400ua(*receive).stdout, 'the letters are shown')


def test_a_centre_without_a_gateway_keeps_copies(tmp_path):
    mta = new_site(tmp_path / 'centre', 'P=IUTLAND; A=ICAO; C=XX')
    try:
        mta.start()
        [server] = Api(mta).get('/v1/objects', **{'class': 'server'})['objects']
        say(mta, 'set', server, 'archive-retention=90', 'tracking-retention=5', 'mta-password=kept')
        before = attributes(mta, 'server', '')
        assert 'archive is enabled' in say(mta, 'aftn', 'import', TABLES)
        after = attributes(mta, 'server', '')
        assert after.items() >= (before | {'tracking-retention': 30, 'archive': True}).items()
        assert 'kept' in say(mta, 'export', '--secrets')
        say(mta, 'add', 'mailbox', 'IUTAMHAA')
        say(mta, 'send', '--from', 'IUTAMHAA', '--to', 'IUTAMHAA', '--ats', 'FF', '--text', 'PLAN')
        wait_for(lambda: Api(mta).get('/v1/archive')['items'], 'the message is archived')

        assert [harm['kind'] for harm in mta.ctl('set', server, 'archive=false')['harms']] == ['aftn-duty']
        say(mta, 'aftn', 'import', '--at', '2090-01-01', TABLES)
        assert not attributes(mta, 'server', '').get('archive')
        mta.stop()
    finally:
        mta.kill()


def test_the_first_import_enables_the_archive_and_an_older_centre_is_told(tmp_path):
    def notices():
        return [alert for alert in Api(mta).get('/v1/attention')
                if alert['rule'] == 'aftn-archive' and alert['level'] != 'solved']

    mta = new_site(tmp_path / 'centre', 'P=IUTLAND; A=ICAO; C=XX')
    try:
        mta.start()
        assert not notices()
        for options in ['--dry-run'], []:
            answer = mta.ctl('aftn', 'import', *options, TABLES)
            server, tables = sorted(answer['changes'], key=lambda change: change['class'] != 'server')
            assert tables['class'] == 'aftn-tables'
            assert server['attributes']['archive']['to'] is True
        assert not notices()

        [dn] = Api(mta).get('/v1/objects', **{'class': 'server'})['objects']
        Api(mta).call('PATCH', '/v1/objects' + dn, {'archive': None})  # as release 0.4.0 left it
        [notice] = wait_for(notices, 'the operator is told')
        assert notice['severity'] == 'notice' and mta.run('health')[0] == 0
        [command] = re.findall(r"x400ctl set .*?=true", str(notice))
        say(mta, *shlex.split(command)[1:])
        wait_for(lambda: not notices(), 'the offered command ends the notice')
        say(mta, 'set', dn, 'archive=false')
        assert not notices()
        mta.stop()
    finally:
        mta.kill()


def test_what_setup_makes(centre):
    connector, server = attributes(centre, 'connector', 'to G1'), attributes(centre, 'server', '')
    pace = [connector[name] for name in ('open-interval', 'transfer-interval', 'max-associations')]
    assert pace == [5, 5, 2] and connector['keep-order'] and connector['extensions'] == 'all'
    assert server['archive'] and server['message-timeout-urgent'] == 7 * 1440
    assert 'message-timeout-non-urgent' not in server
    for days, kinds in (29, ['records-cut', 'aftn-duty']), (30, ['records-cut']), (62, []):
        done = centre.ctl('set', '--dry-run', connector['stack'].rsplit('/', 1)[0],
                          f'tracking-retention={days}')
        assert [harm['kind'] for harm in done.get('harms', [])] == kinds
    assert 'cannot be delivered by mail' in say(centre, 'delete', '--dry-run', 'AFTN control')
    folder = centre.config.parent
    again = ['aftn', 'setup', 'IUTAYFYH', '--directory', folder, *CIRCUIT]
    assert '--name' in refused(centre, REFUSED, *again)
    assert 'did you mean' in refused(centre, CONFIG, *again, '--name', 'G2', 'digts=3')
    say(centre, *again, '--name', 'G2', 'digits=3', 'convert-latin1=false')
    second = attributes(centre, 'aftn-gateway', 'G2')
    assert attributes(centre, 'mailbox', 'AFTN control')['retention'] == 30
    assert [second['control-position']] == attributes(centre, 'mailbox', 'AFTN control')['addresses']
    for letters in 'IUTAYFYG', 'IUTAYFYH':
        say(centre, 'send', '--from', 'IUTAMHAA', '--to', letters, '--subject', letters, '--text', 'x')
        wait_subject(centre, 'AFTN control', letters)
    assert second['convert-latin1'] is False and 'X400AFTN-G2' in (folder / 'aftn-G2.yaml').read_text()
    checked = subprocess.run([AftnGateway.program, '-t', '-c', folder / 'aftn-G2.yaml'], capture_output=True,
                             text=True, timeout=HANGS, check=False)
    assert checked.returncode == 0, checked.stderr


@pytest.mark.needs('namespaces')
def test_a_node_file_of_the_system_names_the_socket_that_was_used(centre, tmp_path, monkeypatch):
    (tmp_path / 'group').write_text('x400aftn:x:990:\n')
    with monkeypatch.context() as patch:
        patch.setattr(centre, 'prefix',
                      ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc && exec "$@"', tmp_path])
        say(centre, 'aftn', 'setup', 'IUTAYFYS', '--name', 'S', *CIRCUIT)
    assert f'control: {centre.socket}' in (tmp_path / 'x400d/aftn-S.yaml').read_text().replace('"', '')


def test_setup_warns_of_a_password_that_the_connector_does_not_get(centre, tmp_path):
    setup = 'aftn', 'setup', 'IUTAYFYP', '--name', 'P', '--directory', tmp_path, *CIRCUIT
    assert 'warning' not in centre.run(*setup, '--dry-run')[2]
    status, _, error = centre.run(*setup, '--dry-run', 'password=secret')
    assert status == 0 and 'warning: password' in error


def test_setup_minds_the_ports_and_folders_of_the_machine(centre, tmp_path):
    def setup(name, *more):
        return 'aftn', 'setup', f'IUTAYFY{name}', '--name', name, '--directory', tmp_path, *CIRCUIT[1:], *more

    say(centre, *setup('L', 'listen=127.0.0.1:5000', 'p1-listen=127.0.0.2:5001'))
    connector = attributes(centre, 'connector', 'to L')
    assert (connector['remote-hosts'], connector['remote-port']) == (['127.0.0.2'], 5001)
    mta = centre.ctl('status')['listeners'][0]['local']
    for taken, by in ('127.0.0.1:5000', 'aftn-L.yaml'), ('0.0.0.0:5001', 'aftn-L.yaml'), (mta, 'by x400d'):
        assert by in refused(centre, CONFIG, *setup('M', f'listen={taken}', 'peer=127.0.0.1', '--dry-run'))
    say(centre, *setup('M', 'listen=127.0.0.2:5000', '--dry-run'))
    assert '--host' in refused(centre, USAGE, *setup('M', CIRCUIT[0], '--host', 'here'))
    assert 'connect to itself' in refused(centre, CONFIG, *setup('M', 'listen=127.0.0.2:5000',
                                                                 'call=127.0.0.2:5000', '--dry-run'))

    folders = f'files-in={tmp_path}/spool/in', f'files-out={tmp_path}/spool/out/'
    say(centre, *setup('F', *folders, '--dry-run'))
    assert not (tmp_path / 'spool').exists()
    assert 'cannot create' in refused(centre, REFUSED,
                                      *setup('F', f'files-in={tmp_path}/aftn-L.yaml/in', folders[1]))
    say(centre, *setup('F', *folders))
    assert [made.stat().st_mode & 0o7777 for made in (tmp_path / 'spool').iterdir()] == [0o2770] * 2
    assert 'aftn-F.yaml' in refused(centre, CONFIG, *setup('M', *folders))

    assert [one['name'] for one in centre.ctl('aftn', 'status', '--gateway', 'f')] == ['F']
    assert 'G9' in refused(centre, REFUSED, 'aftn', 'status', '--gateway', 'G9')
    assert say(centre, 'aftn', 'status').count('gateway list') == 1


def test_another_station_is_never_suggested(centre):
    send = 'send', '--from', 'IUTAMHAA', '--text', 'x', '--to'
    assert 'must be uppercase: BAAAMHAA' in refused(centre, USAGE, *send, 'baaamhaa')
    assert 'did you mean' not in refused(centre, USAGE, *send, 'qqtamhaa')


def test_the_gateway_takes_a_later_edition_at_its_time(circuit, tmp_path):
    x = circuit()
    moment = time.strftime('%F %H:%M', time.gmtime(x.calendar.now() + 180))
    (tmp_path / 'new.csv').write_text(REGISTER.replace('AMHSLAND-1;CAAS', 'AMHSLAND-3;XF'))
    known = len(x.gateway.events(CONFIGURED))
    x.mta.ctl('aftn', 'import', '--at', moment, tmp_path / 'new.csv')
    x.gateway.wait_event(CONFIGURED, known + 1)
    x.centre.send(Message('BEFORE'))
    x.testers[0].wait()
    x.calendar.advance(180)
    x.centre.send(Message('AFTER'))
    x.testers[2].wait()
    assert not x.testers[0].received


@contextlib.contextmanager
def new_settings(x):
    known = len(x.gateway.events(CONFIGURED))
    yield
    x.gateway.wait_event(CONFIGURED, known + 1)


def assert_edition(x, number):
    x.centre.send(Message('WHERE', to=(LAST_USER,)))
    x.testers[number - 1].wait()


def test_the_state_has_the_rows_of_the_last_two_settings(circuit, tmp_path):
    x = circuit()
    for number in 3, 2:
        with new_settings(x):
            x.mta.ctl('aftn', 'import', write_edition(tmp_path, number, states=6))
    (edition,) = x.ask('/v1/aftn/editions')
    assert 'next' in x.ask('/v1/aftn/rows', version=edition['version'])
    assert not x.ask('/v1/aftn/rows', version=edition['version'], offset=2 ** 63 - 1)['users']
    x.gateway.stop()
    with contextlib.closing(sqlite3.connect(x.gateway.state / 'state.db')) as db:
        assert len(db.execute('SELECT DISTINCT version FROM edition_pages').fetchall()) == 2
    x.gateway.configure({'control': str(tmp_path / 'away')})
    x.gateway.start()
    assert_edition(x, 2)


def test_the_tables_come_from_a_site_file_too(circuit, tmp_path):
    x = circuit()
    x.gateway.stop()
    site = x.site()
    edition = next(o for o in site['objects'].values() if 'locations' in o)
    edition['users'] = (write_edition(tmp_path, 3, states=6) / 'UserAddresses.csv').read_text().splitlines()
    (tmp_path / 'site.yaml').write_text(json.dumps(site))
    x.gateway.configure({'control': None, 'directory': str(tmp_path / 'site.yaml')})
    assert x.gateway.run('-t')[0] == 0
    x.gateway.start()
    assert_edition(x, 3)


@pytest.mark.needs('minutes')
@pytest.mark.unrecorded('there is too much')
@pytest.mark.plain('it measures memory')
def test_two_world_wide_editions_and_an_import_under_traffic_fit_into_30_mb(circuit, tmp_path):
    x = circuit()
    x.gateway.stop()
    x.mta.ctl('aftn', 'import', write_edition(tmp_path, 2))
    x.mta.ctl('aftn', 'import', '--at', '2090-01-01', write_edition(tmp_path, 1))
    x.gateway.start()
    assert_edition(x, 2)
    inward, back = ([make(f'TEST {n}') for n in range(300)] for make in (Message, outward))
    with new_settings(x):
        x.mta.ctl('aftn', 'import', write_edition(tmp_path, 3))
        for message in inward:
            x.centre.send(message)
        x.tester.transfer(*map(x.tester.ats, back))
    assert (x.tester.messages(len(inward)), x.centre.take(len(back))) == (inward, back)
    assert_edition(x, 3)
    assert x.gateway.memory_kib() * 1024 < 30e6
