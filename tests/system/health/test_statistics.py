# SPDX-License-Identifier: Apache-2.0
"""Traffic by partner and month, the queries of the Grafana dashboard, and SNMP."""
import concurrent.futures
import contextlib
import csv
import json
import os
import pathlib
import re
import signal
import socket
import sqlite3
import subprocess
import threading
import time
import urllib.parse
import urllib.request

import pytest

from harness.api import Api
from harness.console import fingerprint
from harness.mta import HANGS, X400CTL, wait_for
from harness.needs import ROOT
from harness.pki import AUTHORITY, Certificate
from harness.site import Place, free_port, site

pytestmark = pytest.mark.unrecorded

MIB_2 = '.1.3.6.1.2.1.'


@pytest.fixture
def two(world, same_day):
    here, there = Place('london'), Place('paris')
    return world.mta(here, site(here, [there])).start(), world.mta(there, site(there, [here])).start()


def send(mta, to, user='bob', *more):
    mta.send(mta.place.user('ann'), [to.place.user(user)], 'test', 3000 * 'x', *more)


def figures(mta, *names):
    return [tuple(p.get(name) for name in names) for p in Api(mta).get('/v1/traffic')['partners']]


@contextlib.contextmanager
def running(*command, **options):
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


def test_priorities_and_the_peak_day(two):
    london, paris = two
    priorities = 'urgent', 'normal', 'non-urgent'
    send(london, paris, 'nobody', '--priority', 'urgent')
    for priority in 2 * ['normal'] + 3 * ['non-urgent']:
        send(london, paris, 'bob', '--priority', priority)
    wait_for(lambda: figures(london, 'peak-day-messages') == figures(paris, 'peak-day-messages') == [(7,)],
             'six messages and a report')
    names = [f'{priority}-{way}' for way in ('in', 'out') for priority in priorities]
    assert figures(paris, *names) == [(1, 2, 3, 0, 0, 0)]
    [row] = csv.DictReader(london.restart().run('traffic', '--csv')[1].splitlines())
    assert [int(row[name]) for name in names] == [0, 0, 0, 1, 2, 3]
    assert row['peak-day'] == row['peak-hour'][:10] == london.ctl('traffic')['peak-day']
    assert 'PEAK HOUR' in london.run('traffic')[1].splitlines()[-2]
    shown = london.run('--brief', 'traffic')[1]
    assert re.search(rf'{row["peak-day"]} +7\n[^$]*to paris +0 +0 +0 +1 +2 +3\n', shown), shown


def test_both_sides_count_the_same(two):
    london, paris = two
    send(london, paris)
    send(london, paris, 'nobody')
    wait_for(lambda: figures(london, 'sent', 'received') == figures(paris, 'received', 'sent') == [(2, 1)],
             'two messages and a report')
    assert figures(london, 'octets-out', 'octets-in') == figures(paris, 'octets-in', 'octets-out')
    assert figures(paris, 'rejected', 'returned', 'failures-in') == [(1, 0, 0)]
    assert (figures(london, 'bounced'), figures(paris, 'bounced')) == ([(1,)], [(0,)])
    assert re.search(r'\nto paris +2 +[67]\.\d KiB +0 +0 +\d+ m?s', london.run('traffic', 'to paris')[1])

    paris.ctl('set', 'to london', 'remote-mta-password=other')
    send(london.restart(), paris)
    wait_for(lambda: figures(london, 'failures-out') == figures(paris, 'failures-in') != [(0,)], 'a refusal')
    london.ctl('queue', 'return', london.queue()[0]['id'])
    assert figures(london, 'sent', 'rejected', 'returned') == [(2, 0, 1)]
    for month in ('2026-13', '2001-01', '9999-12', 'May', '-1h', london.ctl('traffic')['month'] + '-01'):
        assert Api(london).ask('GET', '/v1/traffic', month=month).status == 400
    assert Api(london).ask('GET', '/v1/traffic', connector='/o=Test').status == 404


def test_a_deferral_is_no_delay(two):
    london, paris = two
    due = int(time.time()) + 3
    send(london, paris, 'bob', '--deferred', time.strftime('%FT%TZ', time.gmtime(due)))
    wait_for(lambda: figures(london, 'sent') == [(1,)], 'it is sent')
    assert figures(london, 'longest-delay-ms')[0][0] <= 1000 * (time.time() - due)


def test_figures_follow_the_connector_and_not_its_name(two):
    london, paris = two
    odd = '+Zürich, "1"'
    for old, new in (('to paris', 'Paris'), ('Paris', odd)):
        send(london, paris)
        london.wait_idle()
        london.ctl('rename', old, new)
    wait_for(lambda: figures(london, 'name', 'sent') == [(odd, 2)], 'the old figures are stored')
    dn = london.ctl('connector', 'list')[0]['connector']
    for seconds in (600, 86400, 30 * 86400):
        since = {'from': int(time.time() - seconds) * 1000}
        wait_for(lambda: sum(Api(london).get('/v1/series', connector=dn, **since)['counts']['sent']) == 2,
                 'the plot has them')
    assert '0 rejected since the last restart or rename' in london.run('connector', 'show', dn, '--brief')[1]
    assert figures(london.restart(), 'name', 'sent') == [(odd, 2)]
    [row] = csv.DictReader(london.run('traffic', '--csv')[1].splitlines())
    assert (row['name'], row['sent'], row['removed']) == ("'" + odd, '2', 'no') and row['\ufeffmonth']
    assert Api(london).ask('GET', '/v1/traffic/csv', month='May').status == 400

    london.ctl('rename', odd, 'to paris')
    send(london, paris)
    london.wait_idle()
    london.ctl('delete', 'to paris')
    london.ctl('apply', london.seed)
    expected = [('to paris', False, 0), ('to paris', True, 3)]
    wait_for(lambda: figures(london, 'name', 'removed', 'sent') == expected, 'the old figures are stored')
    assert figures(london.restart(), 'name', 'removed', 'sent') == expected


def test_only_a_change_of_connectors_separates_their_figures(two):
    london, paris = two
    for mailbox in 'carol', 'dave':
        send(london, paris)
        london.wait_idle()
        london.ctl('add', 'mailbox', mailbox)
    assert figures(london, 'removed', 'sent') == [(False, 2)]
    london.ctl('delete', 'to paris')
    london.ctl('delete', 'carol')
    london.ctl('apply', london.seed)
    london.ctl('delete', 'dave')
    wait_for(lambda: figures(london, 'removed', 'sent') == [(False, 0), (True, 2)], 'the figures are stored')
    send(london, paris)
    london.wait_idle()
    assert figures(london.restart(), 'removed', 'sent') == [(False, 1), (True, 2)]


def test_figures_that_are_first_sampled_during_a_removal_stay_with_the_old_connector(two):
    london, paris = two
    send(london, paris)
    london.wait_idle()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        with contextlib.closing(sqlite3.connect(london.directory / 'store/store.db', HANGS)) as store:
            store.execute('BEGIN IMMEDIATE')  # This delays the commit, as a slow disk would.
            removal = pool.submit(london.ctl, 'delete', 'to paris')
            assert not concurrent.futures.wait([removal], timeout=0.5).done
            assert figures(london, 'sent') == [(1,)]
        removal.result()
    london.ctl('apply', london.seed)
    assert figures(london.restart(), 'removed', 'sent') == [(False, 0), (True, 1)]


@pytest.mark.needs('prometheus')
def test_each_query_of_the_dashboard_has_data(world, consoles, tmp_path):
    def ask(query):
        for name, value in {'$job': 'x400d', '$partner': '.*', '$__rate_interval': '10m'}.items():
            query = query.replace(name, value)
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        url = f'http://{address}/api/v1/query?query={urllib.parse.quote(query)}'
        with contextlib.suppress(OSError), direct.open(url) as answer:
            return json.load(answer)['data']['result']

    console, there = consoles(), Place('paris')
    london, paris = console.mta, world.mta(there, site(there, [console.mta.place])).start()
    dn = london.place.connector(there)
    change = {'objects': {dn: site(london.place, [there])['objects'][dn]}}
    london.ctl('apply', '-', text_input=json.dumps(change).encode())
    monitor = Certificate(world.directory, 'root', AUTHORITY).issue('monitor').attributes()
    console.account('monitor', certificates=fingerprint(pathlib.Path(monitor['certificate'])))
    (tmp_path / 'prometheus.yml').write_text(json.dumps({'scrape_configs': [{
        'job_name': 'x400d', 'scrape_interval': '1s', 'scheme': 'https', 'metrics_path': '/api/metrics',
        'tls_config': {'ca_file': console.certificate, 'cert_file': monitor['certificate'],
                       'key_file': monitor['private-key']},
        'static_configs': [{'targets': [f'127.0.0.1:{console.port}']}]}]}, default=str))
    address = f'127.0.0.1:{free_port("127.0.0.1")}'
    dashboard = json.loads((ROOT / 'dist/x400d.grafana.json').read_text())
    with running('prometheus', f'--web.listen-address={address}', '--log.level=warn',
                 f'--config.file={tmp_path}/prometheus.yml', f'--storage.tsdb.path={tmp_path}/data'):
        for variable in dashboard['templating']['list'][1:]:
            query, label = re.fullmatch(r'label_values\((.*), (\w+)\)', variable['query']).groups()
            assert wait_for(lambda: ask(query), query)[0]['metric'][label]
        send(london, paris)
        for target in (target for panel in dashboard['panels'] for target in panel['targets']):
            for line in wait_for(lambda: ask(target['expr']), target['expr']):
                assert float(line['value'][1]) >= 0
                assert set(re.findall(r'{{(\w+)}}', target.get('legendFormat', ''))) == set(line['metric'])


def test_snmp_wraps_counters_caps_the_rest_and_orders_many_groups(tmp_path):
    def ask(lines, count):
        print(lines, file=agent.stdin, flush=True)
        return [agent.stdout.readline().strip() for _ in range(count)]

    def variable(lines):
        """A server that has stalled for a second counts as down for a while, and has no rows."""
        def answer():
            [oid] = ask(lines, 1)
            return oid != 'NONE' and [oid, *(agent.stdout.readline().strip() for _ in range(2))]
        return wait_for(answer, lines)

    metrics = f'x400d_received_total {2 ** 32 + 7}\nx400d_queue_length {2 ** 33}\nx400d_attention_level 2\n'
    for i in range(1000):
        metrics += f'x400d_connector_oldest_age_seconds{{connector="/cn=\\"a\\" {i}"}} 1e9\n'
    with socket.create_server(str(tmp_path / 's'), family=socket.AF_UNIX) as server, \
            subprocess.Popen([X400CTL, '--socket', tmp_path / 's', 'snmp'], stdin=subprocess.PIPE,
                             stdout=subprocess.PIPE, text=True) as agent:
        def serve():
            with contextlib.suppress(OSError):
                while True:
                    with server.accept()[0] as call, contextlib.suppress(ConnectionError):
                        call.recv(4096)
                        call.sendall(f'HTTP/1.0 200 OK\r\n\r\n{metrics}'.encode())
        threading.Thread(target=serve, daemon=True).start()
        assert ask(f'set\n{MIB_2}27.1.1.2.1\nstring "x"\n\nPING', 2) == ['not-writable', 'PONG']
        wait_for(lambda: variable(f'get\n{MIB_2}27.1.1.6.1')[2] == '3', 'its status is halted')
        assert ask(f'getnext\n{MIB_2}27.1.1.6.1\nget\n{MIB_2}28.1.1.3.1', 2) == ['NONE', 'NONE']
        rows = [variable(f'getnext\n{MIB_2}28')]
        while len(rows) < 2002:
            rows.append(variable(f'getnext\n{rows[-1][0]}'))
        server.shutdown(socket.SHUT_RDWR)
    assert [int(row[2]) for row in rows[:3]] == [7, 2 ** 32 - 1, 2 ** 31 - 1]
    assert {row[2] for row in rows[1002:]} == {f'"a" {i}' for i in range(1000)}
    assert rows == sorted(rows, key=lambda row: [*map(int, row[0][1:].split('.'))])


@pytest.mark.needs('snmp')
def test_snmpd_serves_both_mibs(two, tmp_path):
    def walk(oid, program='snmpwalk'):
        said = subprocess.run([program, '-v2c', '-c', 'public', '-Onqt', '-t', '5', address, MIB_2 + oid],
                              env=env, capture_output=True, text=True, timeout=HANGS, check=False).stdout
        return dict(line.removeprefix(f'{MIB_2}{oid}.').split(' ', 1) for line in said.splitlines())

    def table(size, *arguments):
        """An x400d that has stalled for a second counts as down for a while, and has few rows."""
        return wait_for(lambda: len(rows := walk(*arguments)) >= size and rows, arguments[0])

    london, paris = two
    for _ in range(2):
        send(london, paris)
    london.wait_idle()
    london.ctl('connector', 'disable', 'to paris')
    send(london, paris)
    address = f'tcp:127.0.0.1:{free_port("127.0.0.1")}'
    env = {**os.environ, 'MIBS': '', 'SNMP_PERSISTENT_DIR': str(tmp_path / 'snmp'),
           'X400_SOCKET': str(london.socket)}
    (tmp_path / 'conf').write_text('rocommunity public 127.0.0.1\n' + ''.join(
        f'pass_persist {MIB_2}{mib} {X400CTL} snmp\n' for mib in (27, 28)))
    with running('snmpd', '-f', '-Le', '-C', '-c', tmp_path / 'conf', '-I', '-smux,mta_sendmail', address,
                 env=env):
        wait_for(lambda: walk('28.1.1') == {'1.1': '3', '2.1': '1', '3.1': '2', '4.1': '0', '5.1': '3',
                                            '6.1': '6', '12.1': '0'}, 'mtaTable')
        groups = table(11, '28.2.1', 'snmpbulkwalk')
        [(index, name)] = [(oid[5:], value) for oid, value in groups.items() if oid.startswith('25.1.')]
        assert name == '"to paris"' and len(groups) == 11
        assert [int(groups[f'{column}.1.{index}']) for column in (2, 4, 5, 6, 7, 8)] == [0, 1, 2, 0, 3, 6]
        own = table(4, '27.1.1')
        assert (own['4.1'], own['5.1'], own['6.1']) == (f'"{london.answers()["version"]}"', '0', '1')
        london.process.send_signal(signal.SIGSTOP)
        try:
            wait_for(lambda: walk('27.1.1') == {'2.1': '"x400d"', '6.1': '2'}, 'it is down')
        finally:
            london.process.send_signal(signal.SIGCONT)
        london.restart()
        wait_for(lambda: 0 < int(walk('27.1.1').get('5.1', 0)) < int(walk('1.3')['0']), 'it is up anew')
        # Each MIB has a process of its own, which keeps its figures for some seconds.
        wait_for(lambda: walk('28.2.1.25.1') == {index: name}, 'the same index')
