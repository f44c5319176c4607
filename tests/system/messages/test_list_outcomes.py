# SPDX-License-Identifier: Apache-2.0
"""An order for a list has the same outcome, in the same word, in x400ctl, the console, the mail API and
x400drop. test_outcomes.py does the same for unusual reports, and web/test/browser/outcomes.test.ts for the
console's pages."""
import contextlib
import json

from harness import random_filters
from harness.api import Api
from harness.application import Application
from harness.console import Console, trust
from harness.drop import Drop, edifact
from harness.mta import wait_for

# An address in capitals is at the partner. Nobody has an address that begins with "gone".
LISTS = {
    'SOUND': ['BOB'], 'MIXED': ['BOB', 'GONE'], 'BROKEN': ['GONE'], 'OUTER': ['ANN', 'MIXED'],
    'sound': ['cy'], 'mixed': ['cy', 'gone'], 'broken': ['gone', 'gone2'],
    'outer-sound': ['gone3', 'sound'], 'outer-broken': ['gone3', 'broken'],
    'far': ['BOB'], 'far-gone': ['GONE'], 'near-and-far': ['cy', 'BOB'], 'near-and-far-gone': ['cy', 'GONE'],
    'gone-and-far': ['gone', 'BOB'], 'far-list': ['MIXED'],
}
# The outcomes while the connector is paused, and in the end.
CASES = {
    'BOB': ('pending', 'delivered'),
    'GONE': ('pending', 'not-delivered'),
    'SOUND': ('pending', 'delivered'),
    'MIXED': ('pending', 'member-failed'),
    'BROKEN': ('pending', 'member-failed'),  # The reports are the same as for MIXED.
    'OUTER': ('pending', 'member-failed'),
    'sound': ('delivered', 'delivered'),
    'mixed': ('member-failed', 'member-failed'),
    'broken': ('not-delivered', 'not-delivered'),
    'outer-sound': ('member-failed', 'member-failed'),
    'outer-broken': ('not-delivered', 'not-delivered'),
    'far': ('pending', 'delivered'),
    'far-gone': ('pending', 'not-delivered'),
    'near-and-far': ('pending', 'delivered'),
    'near-and-far-gone': ('pending', 'member-failed'),
    'gone-and-far': ('pending', 'member-failed'),
    'far-list': ('pending', 'member-failed'),
    'forwarder': ('pending', 'not-delivered'),
}


def folder(name):
    return f'paris-{name.lower()}' if name.isupper() else name


class Site:
    def __init__(self, world, stack):
        self.mta, self.partner = world.pair()
        self.mta.stop()
        trust(self.mta).start()
        console = Console(self.mta, tls=False).start()
        stack.callback(console.stop)
        self.viewer = console.person('vera')
        self.application = Application.create(console, 'ann')
        self.mta.ctl('add', 'mailbox', 'cy', '--address', self.address('cy'))
        self.mta.ctl('add', 'mailbox', 'forwarder', '--address', self.address('forwarder'),
                     f'deputy={self.address("GONE")}')
        for name, members in LISTS.items():
            options = [word for member in members for word in ('--member', self.address(member))]
            self.mta_of(name).ctl('add', 'list', name.lower(), '--address', self.address(name), *options)
        self.drop = Drop(self.mta, 'bob', {folder(name): self.address(name) for name in CASES})

    def mta_of(self, name):
        return self.partner if name.isupper() else self.mta

    def address(self, name):
        return self.mta_of(name).place.user(name.lower())

    def wait_until_quiet(self):
        wait_for(lambda: not any(mta.queue() for mta in (self.mta, self.partner, self.mta)), 'empty queues')

    def check(self, sent, stage):
        self.drop.once()
        in_console = self.viewer.get('/api/v1/track/search')['items']
        in_x400ctl = self.mta.ctl('track')['messages']
        lines = self.mta.run('--brief', 'track')[1].splitlines()
        for name, outcomes in CASES.items():
            expected = outcomes[stage]
            status = self.application.get('status', id=sent[name])
            [file] = self.drop.statuses(folder(name))
            words = [status['status'], status['recipients'][0]['status'], file['state']]
            for local_id in sent[name], file['mts-id'].split(';')[1].rstrip(']'):
                for messages in in_console, in_x400ctl:
                    [message] = [m for m in messages if m['mts-id'].endswith(f';{local_id}]')]
                    words += [message['outcome'], message['recipients'][0]['outcome']]
                [line] = [line for line in lines if line.endswith(local_id)]
                assert f'  {expected.replace("-", " ")}' in line and f'  {name.lower()}  ' in line, line
            assert set(words) == {expected}, (name, words)
            self.check_folders(name, file)

    def check_folders(self, name, file):
        if file['state'] == 'pending':
            assert 'delivered' not in file['times'] and 'delivered-to' not in file, name
        notice = f'order.{file["id"]}.notice.json'
        has_notice = file['state'] == 'member-failed' or (name, file['state']) == ('gone-and-far', 'pending')
        expected = ['order'] if file['state'] == 'not-delivered' else [notice] * has_notice
        assert self.drop.names(f'{folder(name)}/failed') == expected, name


def test_all_programs_summarise_lists_alike(world):
    with contextlib.ExitStack() as stack:
        site = Site(world, stack)
        site.mta.ctl('connector', 'pause', 'to paris')
        sent = {}
        for number, name in enumerate(CASES):
            sent[name] = site.application.send(to=[site.address(name)], text='t', report='delivery')['id']
            site.drop.put(folder(name), 'order', edifact(number))
        site.check(sent, 0)
        assert 'pending, 1 failed' in site.mta.run('--brief', 'track', '--filter', 'from:ann')[1]
        site.mta.ctl('connector', 'resume', 'to paris')
        site.wait_until_quiet()
        site.check(sent, 1)
        for word in 'delivered', 'member-failed', 'not-delivered':
            found = site.mta.ctl('track', '--filter', f'from:ann outcome:{word}')['messages']
            assert [m['outcome'] for m in found] == [end for _, end in CASES.values() if end == word]
        for text in 'to:gone3 outcome:not-delivered', 'when:bounced':
            found = site.mta.ctl('track', '--filter', f'from:ann {text}')['messages']
            assert {m['outcome'] for m in found} == {'member-failed', 'not-delivered'}, text


def test_a_search_by_outcome_finds_the_same_lists_as_without_its_prefilter(world):
    def address(name):
        return (paris if name.isupper() else london).place.user(name.lower())

    def compare():
        for mta in london, paris:
            for among in '', 'to:S=bob', 'to:S=empty', 'to:S=sound':
                random_filters.compare_outcomes(Api(mta), among)

    london, paris = world.pair()
    lists = LISTS | {'empty': [], 'with-empty': ['cy', 'empty'], 'nested': ['sound', 'far'],
                     'overlapping': ['cy', 'sound'], 'ping': ['pong'], 'pong': ['ping'],
                     'with-forwarder': ['cy', 'forwarder'], 'far-forwarder': ['FORWARDER']}
    london.ctl('add', 'mailbox', 'cy', '--address', address('cy'))
    for mta, name in (london, 'forwarder'), (paris, 'FORWARDER'):
        mta.ctl('add', 'mailbox', 'forwarder', '--address', address(name), f'deputy={address("BOB")}')
    for name, members in lists.items():
        options = [word for member in members for word in ('--member', address(member))]
        (paris if name.isupper() else london).ctl('add', 'list', name.lower(), '--address', address(name),
                                                  *options)
    london.ctl('connector', 'pause', 'to paris')
    for name in lists:
        for report in 'delivery', 'non-delivery':
            london.send('ann', [address(name)], name, 'text', '--report', report)
    london.send('ann', [address('sound'), address('FORWARDER')], 'both', 'text', '--report', 'delivery')
    wait_for(lambda: all('to paris' in item['connector'] for item in london.queue()), 'local deliveries')
    compare()
    london.ctl('connector', 'resume', 'to paris')
    wait_for(lambda: not any(mta.queue() for mta in (london, paris, london)), 'empty queues')
    compare()


def test_x400drop_follows_the_queue_without_reports(world):
    london, paris = world.pair()
    drop = Drop(london, 'ann', {'p': {'addresses': [paris.place.user('bob')], 'report': 'non-delivery'}})
    london.ctl('connector', 'pause', 'to paris')
    drop.put('p', 'a', edifact(1))
    drop.put('p', 'b', edifact(2))
    deleted, _ = drop.once().statuses('p')
    assert drop.states('p') == ['pending'] * 2
    with drop:
        london.ctl('--yes', 'queue', 'delete', *(item['item'] for item in london.queue()
                                                 if item['mts-id'] == deleted['mts-id']))
        london.ctl('connector', 'resume', 'to paris')
        wait_for(lambda: drop.states('p') == ['not-delivered', 'sent'], 'both have left the queue')
    assert drop.names('p/failed') == ['a'] and 'resend-safe' not in drop.statuses('p')[0]


def test_resend_handles_the_folder_failed(world):
    mta = world.single()
    user = mta.place.user
    mta.ctl('add', 'list', 'team', '--address', user('team'), '--member', 'bob', '--member', user('gone'))
    drop = Drop(mta, 'ann', {'p': user('late'), 'team': user('team')})
    drop.put('p', 'bounced', edifact(1))
    drop.put('team', 'partly', edifact(2))
    drop.once().put('p', 'withdrawn', edifact(3))
    assert drop.run('withdraw', '--file', 'withdrawn')[0] == 0
    assert {(row['file'], row['state']) for row in drop.find('--state', 'failed')} == {
        ('bounced', 'not-delivered'), ('partly', 'member-failed'), ('withdrawn', 'failed')}

    mta.ctl('add', 'mailbox', 'late', '--address', user('late'))
    status, said = drop.run('resend', '--state', 'failed', '--partner', '*')
    assert status == 0 and said.count('is skipped') == 2
    first, second = drop.once().statuses('p', 'bounced')
    assert (second['state'], second['resend-of']) == ('delivered', first['id'])
    assert drop.names('p/failed') == ['withdrawn'] and len(mta.entries('bob')) == 1
    assert drop.run('resend', '--file', 'withdrawn')[0] == 0
    assert drop.once().states('p', 'withdrawn') == ['delivered'] and not drop.names('p/failed')

    [notice] = drop.folders.glob('team/failed/*')
    assert json.loads(notice.read_text())['state'] == 'member-failed'
    moved = notice.rename(drop.folders / 'team/out' / notice.name)
    drop.once()
    moved.rename(notice)
    assert len(mta.entries('bob')) == 1, 'a notice is never sent'
    assert drop.run('resend', '--reference', '2')[0] == 0 and not drop.names('team/failed')
