# SPDX-License-Identifier: Apache-2.0
"""P1 over links that accept connections but do not carry all mail. London reaches Paris over such a link, and
may have a backup route through Berne. The short form runs a sample of the table."""
import functools
import itertools
import time

import pytest

from harness.api import Api
from harness.form import Form
from harness.half_working import NarrowPath, Relay, Stunnel, follows_bind
from harness.mta import wait_for
from harness.scenarios import STARTING, run_all
from harness.site import Place, site

pytestmark = [pytest.mark.needs('namespaces', 'half-working links', 'minutes'),
              pytest.mark.plain('too many daemons run at once')]

OPEN_FAILED, TRANSFER_FAILED, OVERTAKEN, ON_PROBATION = 289, 20023, 20901, 20915
LONG = 'A line of a long flight plan.\r\n' * 100
TWO_TIMEOUTS = 150  # seconds


class Network:
    def __init__(self, scenario, fault, keeps_order=False, has_backup=False, paris_connects=False):
        london, berne, paris = Place('london'), Place('berne', country='CH'), Place('paris', country='FR')
        client, server = (paris, london) if paris_connects else (london, paris)
        self.link = scenario.enter_context(self.make_link(scenario, fault, client, server))
        to_paris, to_london = {'remote-port': self.link.address[1]}, {}
        if paris_connects:
            to_london = {**to_paris, 'two-way-alternate': True, 'collect': 'always'}
            to_paris = {'two-way-alternate': True, 'schedule': 'remote-initiated'}
        backup = [(berne, {'address-spaces': [{'space': paris.space, 'cost': 50}]})] * has_backup
        settings = {'alert-grace': 0}
        if fault == 'never-reads':
            settings['answer-timeout'] = 10
        if fault == 'narrow' and keeps_order:  # Only air traffic may pass a message that is at fault.
            to_paris['aftn-routes'] = ['LF']
        with STARTING:
            self.london = scenario.mta(london, site(london, [(paris, to_paris), *backup], server=settings,
                                                    **{'keep-order': keeps_order})).start()
            self.paris = scenario.mta(paris, site(paris, [(london, to_london), berne])).start()
            if has_backup:
                scenario.mta(berne, site(berne, [london, paris])).start()
        self.sent = []

    @staticmethod
    def make_link(scenario, fault, client, server):
        address = server.address, server.port
        if fault == 'stunnel':
            return Stunnel(address, scenario.directory, client.address)
        if fault == 'narrow':
            return NarrowPath(address)
        return Relay(address, fault, follows_bind)

    def send(self, text='hello\r\n'):
        sender, recipient = self.london.place.user('ann'), self.paris.place.user('bob')
        self.sent.append(self.london.send(sender, [recipient], 'plan', text))
        return self.sent[-1]

    def delivered(self):
        return [entry['mts-id'] for entry in self.paris.messages('bob')]

    def wait_delivered(self, mts_id, seconds=30):
        wait_for(lambda: mts_id in self.delivered(), 'the message arrives', seconds, every=0.3)

    def route(self):
        return str(self.london.ctl('route', self.paris.place.user('bob')))

    def is_healthy(self):
        """The alert about an overtaken message stays open, and must not stand in for the link's alert."""
        if self.london.events(OVERTAKEN):
            self.london.run('events', 'ack', OVERTAKEN)
        return self.london.run('health')[0] == 0

    def check_recovery(self):
        """The link recovers without help, every message arrives once, and none bounces."""
        self.link.end()
        self.london.wait_idle(TWO_TIMEOUTS)
        wait_for(lambda: 'probation' not in self.route(), 'the probation ends', TWO_TIMEOUTS, every=1)
        self.wait_delivered(self.send())
        wait_for(self.is_healthy, 'health is OK', 60, every=1)
        assert sorted(self.delivered()) == sorted(self.sent) and not self.london.reports('ann')


def fail_repeatedly(fault, keeps_order, has_backup, scenario):
    x = Network(scenario, fault, keeps_order, has_backup)
    x.wait_delivered(x.send())
    x.london.wait_idle()
    assert x.is_healthy()
    x.link.begin()
    x.send()
    x.london.wait_event(OPEN_FAILED if fault == 'stunnel' else ON_PROBATION, seconds=TWO_TIMEOUTS)
    wait_for(lambda: not x.is_healthy(), 'health shows the failure', 60, every=0.5)
    for _ in range(3):
        failures = len(x.london.events(OPEN_FAILED, TRANSFER_FAILED))
        mts_id = x.send()
        if has_backup:
            x.wait_delivered(mts_id)
            assert mts_id not in str(x.london.events(TRANSFER_FAILED))
        else:
            wait_for(lambda: len(x.london.events(OPEN_FAILED, TRANSFER_FAILED)) > failures or x.is_healthy(),
                     'the link is retried', every=0.3)
        assert not x.is_healthy()
    x.check_recovery()


def paris_collects(fault, scenario):
    def collects_until(condition):
        x.paris.run('connector', 'collect', 'to london')
        return condition()

    x = Network(scenario, fault, paris_connects=True)
    x.link.begin()
    x.paris.restart()
    x.send()
    wait_for(lambda: collects_until(lambda: x.london.events(ON_PROBATION)), 'a probation', 90, every=1)
    wait_for(lambda: not x.is_healthy(), 'health shows the failure')
    accepted = x.link.accepted
    wait_for(lambda: collects_until(lambda: x.is_healthy() or x.link.accepted > accepted + 1),
             'Paris reconnects', 90, every=1)
    assert not x.is_healthy()
    x.link.end()
    wait_for(lambda: collects_until(x.is_healthy), 'health is OK', 90, every=1)
    assert x.delivered() == x.sent


def long_message(keeps_order, has_backup, scenario):
    x = Network(scenario, 'narrow', keeps_order, has_backup)
    x.link.begin()
    x.wait_delivered(x.send())
    long, began = x.send(LONG), time.monotonic()
    x.wait_delivered(x.send(), TWO_TIMEOUTS)
    scenario.figures.append(('until the next message arrives, s', time.monotonic() - began,
                             110 if keeps_order else 10))
    if keeps_order:
        x.london.wait_event(ON_PROBATION, seconds=TWO_TIMEOUTS)
    failures = len(x.london.events(TRANSFER_FAILED))
    for _ in range(5):
        x.wait_delivered(x.send())
    assert len(x.london.events(TRANSFER_FAILED)) <= failures + 1, 'the others do not wait for its timeouts'
    assert long not in x.delivered()
    x.check_recovery()


def restart_and_dismiss(scenario):
    x = Network(scenario, 'resets', has_backup=True)
    x.link.begin()
    x.send()
    x.london.wait_event(ON_PROBATION)
    x.london.restart()
    wait_for(lambda: 'on probation' in x.route() and not x.is_healthy(), 'the probation continues')
    assert len(x.london.events(ON_PROBATION)) == 1

    def deletes_all():
        for item in x.london.queue():
            x.london.run('queue', 'delete', '--yes', item['id'])
        return not x.london.queue()
    wait_for(deletes_all, 'the queue is empty')
    [alert] = wait_for(lambda: [alert for alert in Api(x.london).get('/v1/attention')
                                if alert['rule'] == 'cannot-send'], 'the alert remains')
    assert 'The link is on probation' in alert['text']
    x.london.ctl('dismiss', alert['headline'])
    wait_for(lambda: 'on probation' not in x.route(), 'the probation ends')


def variant(keeps_order, has_backup):
    return '-ordered' * keeps_order + '-backup' * has_backup


VARIANTS = list(itertools.product([False, True], repeat=2))
TABLE = {
    **{fault + variant(*v): functools.partial(fail_repeatedly, fault, *v)
       for fault in ('resets', 'never-reads', 'flaps', 'stunnel') for v in VARIANTS},
    **{'narrow' + variant(*v): functools.partial(long_message, *v) for v in VARIANTS},
    **{f'{fault}-collected': functools.partial(paris_collects, fault) for fault in ('resets', 'flaps')},
    'restart': restart_and_dismiss}
SAMPLE = 'resets-backup', 'flaps-ordered-backup', 'stunnel-ordered', 'narrow', 'resets-collected', 'restart'


def test_half_working_links_are_avoided_and_reported(tmp_path_factory, form):
    run_all({name: TABLE[name] for name in Form.pick(SAMPLE, TABLE)}, tmp_path_factory, form)
