# SPDX-License-Identifier: Apache-2.0
"""Every place that asks for a time or a duration takes every spelling. The unit test base-quantity has
their meanings."""
import re
import subprocess
import time

from harness.api import Api
from harness.drop import Drop
from harness.mta import BUILD, HANGS, X400CTL, X400LOAD

X400UA = BUILD / 'src/prog/x400ua/x400ua'
DAY = time.strftime('%F', time.gmtime(time.time() - 3 * 86400))
TIMES = ['-1w', '-1h30min', 'yesterday', DAY, f'{DAY}T08:00+01:00', f'{DAY} 08:00:00.5 UTC']
DURATIONS = ['90', '2m', '1 h 30 min']
OPTIONS = [
    (X400CTL, 'track', ['since', 'until'], TIMES),
    (X400CTL, 'archive prune', ['before'], TIMES),
    (X400CTL, 'connector pause', ['until'], TIMES),
    (X400CTL, 'send', ['deferred', 'latest'], TIMES),
    (X400UA, 'send', ['deferred', 'latest'], TIMES),
    (X400CTL, 'node drain', ['timeout'], DURATIONS),
    (X400CTL, 'events ack', ['quiet'], DURATIONS),
    (X400UA, 'wait', ['wait', 'timeout'], DURATIONS),
    (X400UA, 'receive', ['wait'], DURATIONS),
    (X400LOAD, '', ['wait', 'hold', 'poll'], DURATIONS),
]


def test_options():
    for program, command, options, spellings in OPTIONS:
        for option in options:
            for texts, status in (spellings, 0), (['lunchtime'], 2):
                words = [program, *command.split(), *(f'--{option}={text}' for text in texts), '--help']
                assert subprocess.run(words, capture_output=True, timeout=HANGS).returncode == status, words


def test_filters_and_parameters(world):
    london = world.single()
    api = Api(london)
    lists = ['/v1/track/search', '/v1/events/search', '/v1/events/groups', '/v1/archive',
             f'/v1/mailboxes{london.place.mailbox("ann")}/entries']
    places = [('GET', path, {'filter': field + ':"{}"'}) for path in lists for field in ('since', 'until')]
    places += [
        ('GET', '/v1/track', {'since-ms': '{}'}), ('GET', '/v1/track', {'until-ms': '{}'}),
        ('GET', '/v1/series', {'from': '{}'}), ('GET', '/v1/series', {'to': '{}'}),
        ('POST', '/v1/archive/prune', {'before': '{}'}),
        ('GET', '/v1/aftn/map', {'address': 'BAAAFTAA', 'at': '{}'})]
    spans = [('GET', '/v1/queue', {'filter': field + '>"{}"'}) for field in ('age', 'expires')]
    for some, spellings in (places, TIMES), (spans, DURATIONS[1:]):
        for method, path, parameters in some:
            for text in [*spellings, 'lunchtime']:
                query = {name: value.format(text) for name, value in parameters.items()}
                answer = api.exchange(method, path, None, {}, query)
                assert answer.status == (400 if text == 'lunchtime' else 200), (path, query, answer.body)


def test_attributes_store_what_earlier_releases_read(world, tmp_path):
    london = world.single()
    api, ann = Api(london), london.place.mailbox('ann')
    account = '/o=Test/cn=Administrators/cn=eve'
    api.call('PUT', '/v1/objects' + account, {'class': 'account', 'role': 'viewer'})
    tables = tmp_path / 'domains.csv'
    tables.write_text('AA;XX;ICAO;AMHSLAND-1;XF\n')
    day = r'\d{4}-\d\d-\d\d'
    moment = day + r'T\d\d:\d\d:\d\dZ'
    for text, stored in zip(TIMES, [moment, moment, day, DAY, re.escape(TIMES[4]), f'{DAY}T08:00:00Z']):
        for dn, name, form in ((ann, 'away-from', stored), (ann, 'away-until', stored),
                               (account, 'expires', day)):
            [change] = api.call('PATCH', '/v1/objects' + dn, {name: text}, dry_run=1)['changes']
            assert re.fullmatch(form, change['attributes'][name]['to']), (name, text)
        changes = london.ctl('aftn', 'import', '--dry-run', '--at', text, tables)['changes']
        [change] = (change for change in changes if change['class'] == 'aftn-tables')
        assert re.fullmatch(stored, change['attributes']['from']['to'])
    [change] = london.ctl('set', london.ctl('status')['server'], 'tracking-retention=2 weeks 24h')['changes']
    assert change['attributes']['tracking-retention']['to'] == 15
    drop = Drop(london, 'ann', {'bob': london.place.user('bob')}, keep='2w', settle='1min',
                collect_alarm='1d')
    assert drop.run('-t')[0] == 0


def test_an_answer_names_the_zone_that_was_assumed(world, monkeypatch):
    london = world.single()
    london.ctl('send', '--from', 'ann', '--to', 'bob', '--text', 'x')
    monkeypatch.setenv('TZ', 'JST-9')
    hour_ago = time.strftime('%FT%R', time.gmtime(time.time() + 8 * 3600))
    for words, status, zones in ((['--since', hour_ago], 0, ['JST']), (['--until', hour_ago], 1, ['JST']),
                                 (['--since', hour_ago, '--filter', 'from:ann'], 0, ['JST']),
                                 (['--filter', f'since:{hour_ago}'], 1, ['UTC']),
                                 (['--filter', f'since:{hour_ago}+09:00'], 0, []),
                                 (['--since', '1h'], 0, [])):
        got, _, said = london.run('track', *words)
        assert (got, re.findall(r'is interpreted as (\w+)', said)) == (status, zones), words


def test_pruning_refuses_what_may_mean_months(world):
    london = world.single()
    for text, status in ('6M', 2), ('-6m', 2), ('6min', 0), ('- 2h', 0), ('1h30m', 0):
        assert london.run('archive', 'prune', f'--before={text}')[0] == status, text
        answer = Api(london).exchange('POST', '/v1/archive/prune', None, {}, {'before': text})
        assert answer.status == (400 if status else 200), text


def test_the_zone_of_an_attribute_is_named(world):
    london = world.single()
    for text, is_told in ('2037-01-05 18:00', True), ('2037-01-05T18:00+01:00', False):
        said = london.run('--brief', 'set', 'ann', f'away-until={text}')[2]
        assert ('is interpreted as UTC' in said) == is_told
