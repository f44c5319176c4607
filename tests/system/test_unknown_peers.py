# SPDX-License-Identifier: Apache-2.0
"""What x400d sends, with its defaults, to a peer of which it knows nothing yet, and what it learns."""
import contextlib
import json
import sqlite3
import time

import pytest
from harness.apdu import PROBE, extension, extensions
from harness.ber import ia5, integer, tlv
from harness.mta import wait_for
from harness.p1client import MODES, NORMAL, X410, X1984
from harness.pp import Pp
from harness.site import Place, site
from harness.tester import Tester

LABEL, CORRELATOR, HISTORY = 20, 23, 26
LABELLED = extensions(extension(LABEL, tlv(0x31, integer(4))), extension(CORRELATOR, ia5('mine')))
LEFT_OUT, PERHAPS_UNREAD, SENT_AGAIN = 20140, 20141, 20142

pytestmark = pytest.mark.unrecorded('tshark cannot read extensions as PP encodes them')


class Link:
    """x400d between a neighbour that keeps to X.411 and PP."""

    def __init__(self, world, mode, source_mode=NORMAL, **changes):
        self.here = here = Place('london')
        self.pp = Pp(Place('pp', country='DE'), here, mode)
        self.source = Tester(Place('source'), here, source_mode)
        self.to = self.pp.user('otto')
        objects = site(here, [(self.pp.place, {'conformance': mode, **changes}),
                              (self.source.place, {'conformance': source_mode})])
        objects['objects'][f'{here.base}/cn=Distribution Lists/cn=team'] = {
            'addresses': [here.user('team')], 'members': [self.to]}
        self.mta = world.mta(here, objects).start()
        self.connector = here.connector(self.pp.place)

    def arrived(self):
        self.mta.wait_idle()
        return self.pp.take()

    def pp_speaks(self):
        self.pp.send([self.here.user('bob')], *([] if self.pp.mode == X1984 else [self.pp.internal_trace()]))

    def learned(self):
        return self.mta.ctl('connector', 'show', self.connector)['learned']

    def check_plain_mail(self):
        self.mta.send(self.here.user('ann'), [self.to])
        self.source.send([self.to])
        self.source.probe([self.to])
        assert len(self.arrived()) == 3 and not self.pp.unread

    def check_mail_with_extensions(self):
        self.mta.send(self.here.user('ann'), [self.here.user('team')])
        [copy] = self.arrived()
        self.source.send([self.to], LABELLED)
        [labelled] = self.arrived()
        assert HISTORY in copy.extensions and {LABEL, CORRELATOR} <= set(labelled.extensions)
        assert not self.mta.reports('ann') and not self.mta.events(LEFT_OUT)


@pytest.fixture
def link(world):
    made = []
    yield lambda *mode, **changes: made.append(Link(world, *mode, **changes)) or made[-1]
    for one in made:
        one.pp.server.close()
        one.source.server.close()


@pytest.mark.parametrize('mode, spaces', [*((mode, 'C=DE') for mode in MODES), (X410, '*')])
def test_plain_mail_is_read_at_once(link, mode, spaces):
    link(mode, **{'address-spaces': [spaces]}).check_plain_mail()


@pytest.mark.parametrize('mode', MODES)
def test_what_pp_has_shown_outlasts_a_crash(link, mode):
    it = link(mode)
    it.pp_speaks()
    it.mta.kill()
    it.mta.start()
    assert it.learned() == {'domain': 'other', 'extensions': 'unknown' if mode == X1984 else 'explicit',
                            'guessed': False, 'sent-without-extensions': 0}
    it.check_plain_mail()
    if mode != X1984:
        it.check_mail_with_extensions()
    assert not it.pp.unread


def test_aborts_lead_to_the_other_encoding(link):
    it = link(NORMAL)
    it.check_mail_with_extensions()
    assert len(it.pp.unread) == 4 and len(set(it.pp.unread)) == 1
    it.mta.restart()
    learned = it.learned()
    assert learned['extensions'] == 'explicit' and learned['guessed'] and learned['tried-again-ms']
    it.check_mail_with_extensions()
    assert len(it.pp.unread) == 4


def test_what_pp_has_confirmed_and_discarded_is_sent_again(link):
    it = link(X410)
    sent = it.source.send([it.to, it.here.user('bob'), it.pp.user('olga')], LABELLED)
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    assert it.arrived() == [] and len(it.pp.unread) == 2 and it.learned()['guessed']
    it.mta.restart()
    it.pp_speaks()
    wait_for(lambda: len(it.pp.received) == 2, 'both are sent again')
    copy, labelled = sorted(it.arrived(), key=lambda got: LABEL in got.extensions)
    assert HISTORY in copy.extensions and labelled.content == sent.content
    assert [r.number for r in labelled.recipients if r.responsible] == [1, 3]
    it.mta.restart()
    it.check_mail_with_extensions()
    assert [len(it.mta.events(number)) for number in (PERHAPS_UNREAD, SENT_AGAIN)] == [1, 2]
    assert len(it.mta.messages('bob')) == 2


@pytest.mark.parametrize('in_our_domain', [False, True])
def test_a_pp_that_never_sends_is_probed(link, in_our_domain):
    it = link(X410)
    if in_our_domain:
        gdi = {'country': it.here.country, 'admd': ' ', 'prmd': it.here.prmd}
        it.mta.ctl('set', it.connector, f'remote-gdi={json.dumps(gdi)}')
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    assert it.arrived() == [] and len(it.pp.unread) == 1
    it.mta.stop()
    with contextlib.closing(sqlite3.connect(it.mta.store / 'store.db')) as db, db:
        db.execute('UPDATE deliveries SET delivered_ms = delivered_ms - 2 * 60 * 1000')
    it.mta.start()
    wait_for(lambda: it.pp.received, 'the probe comes')
    [probe] = it.arrived()
    assert (probe.kind, probe.extensions, probe.originator) == (PROBE, {}, it.here.user('ann'))
    assert [(r.address, r.indicators[:5]) for r in probe.recipients] == [(it.to, '11100')]
    it.pp.report(probe, more=[it.pp.internal_trace(0xa1)])
    wait_for(lambda: it.pp.received, 'the copy is sent again')
    [copy] = it.arrived()
    assert HISTORY in copy.extensions and len(it.pp.unread) == 1 and not it.mta.reports('ann')


def test_it_is_sent_again_when_the_operator_names_the_encoding(link):
    it = link(X410)
    it.source.send([it.to], LABELLED)
    assert it.arrived() == []
    it.mta.ctl('set', it.connector, 'extensions=explicit')
    wait_for(lambda: it.pp.received, 'it is sent again')


def test_it_is_sent_again_over_a_renamed_connector(link):
    it = link(X410)
    it.source.send([it.to], LABELLED)
    assert it.arrived() == []
    before, after = it.connector.rsplit('/', 1)[1], 'cn=renamed'
    exported = it.mta.ctl('export', '--secrets')
    exported['objects'] = {dn.replace(f'Connections/{before}', f'Connections/{after}'): attributes
                           for dn, attributes in exported['objects'].items()}
    it.mta.ctl('apply', '--replace', '--force', '-', text_input=json.dumps(exported).encode())
    it.mta.restart()
    it.pp_speaks()
    wait_for(lambda: it.pp.received, 'it is sent again')
    assert it.mta.events(SENT_AGAIN)[0]['fields']['connector'].endswith(after)
    assert it.mta.events(PERHAPS_UNREAD)[0]['fields']['connector'].endswith(after)


def test_a_peer_that_keeps_to_x411_gets_nothing_twice(link):
    it = link(NORMAL, X410)
    other = it.source.user('otto')

    def kept():
        with contextlib.closing(sqlite3.connect(it.mta.store / 'store.db')) as db:
            return db.execute("SELECT count(*) FROM deliveries WHERE mailbox LIKE '(%'").fetchone()[0]

    it.mta.ctl('set', f'{it.here.base}/cn=Distribution Lists/cn=team', f'members=["{other}"]')
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    wait_for(kept, 'the copy is kept')
    it.source.send([it.here.user('bob')], LABELLED)
    wait_for(lambda: not kept(), 'it is deleted')
    it.mta.wait_idle()
    assert len(it.source.take()) == 1


def test_another_peer_is_unknown_again(link):
    it = link(NORMAL)
    it.pp_speaks()
    it.mta.ctl('set', it.connector, 'remote-mta-name=other')
    it.mta.restart()
    assert (it.learned()['domain'], it.learned()['extensions']) == ('unknown', 'unknown')


def test_a_ring_in_our_domain_that_looks_foreign_ends_with_a_report(world):
    """No MTA hears from its next hop, so none sends the internal trace. The slow part of the ring lets no
    copy return within its second."""
    ring = [Place(name) for name in ('one', 'two', 'three')]
    mtas = []
    for n, here in enumerate(ring):
        ahead, behind = ring[(n + 1) % 3], ring[n - 1]
        objects = site(here, [(ahead, {'address-spaces': ['C=FR'], 'enabled': n != 1}),
                              (behind, {'address-spaces': [ring[0].space]})], users=['ann'] if n == 0 else [])
        objects['objects'][here.base]['gdi']['prmd'] = ring[0].prmd
        mtas.append(world.mta(here, objects).start())
    mtas[0].send(ring[0].user('ann'), [Place('far', country='FR').user('nobody')])
    mtas[0].wait_idle()
    sent = int(time.time())
    wait_for(lambda: int(time.time()) > sent, 'the next second')
    mtas[1].ctl('connector', 'enable', ring[1].connector(ring[2]))
    [report] = mtas[0].wait_reports('ann', 1)
    assert 'loop-detected' in str(report)
