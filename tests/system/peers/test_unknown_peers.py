# SPDX-License-Identifier: Apache-2.0
"""What x400d sends, with its defaults, to a peer of which it knows nothing yet, and what it learns."""
import contextlib
import json
import sqlite3
import time

import pytest
from harness import apdu
from harness.apdu import extension, extensions
from harness.ber import ia5, integer, tlv
from harness.mta import wait_for
from harness.p1client import MODES, NORMAL, X410, X1984
from harness.pp import Pp
from harness.site import Place, site
from harness.tester import Tester

LABEL, CORRELATOR, HISTORY = 20, 23, 26
LABELLED = extensions(extension(LABEL, tlv(0x31, integer(4))), extension(CORRELATOR, ia5('mine')))
LEFT_OUT, PERHAPS_UNREAD, PERHAPS_DISCARDED = 20140, 20141, 20123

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


@pytest.mark.parametrize('cure', ['setting', 'evidence'])
def test_aborts_change_nothing_and_health_names_the_setting(link, cure):
    it = link(NORMAL, **{'transfer-interval': 1, 'recovery-timeout': 1, 'open-interval': 1})
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    wait_for(lambda: len(it.pp.unread) >= 5, 'it has been offered five times')
    status, said, _ = it.mta.run('health')
    assert status == 1 and 'set extensions to explicit' in said
    assert len(set(it.pp.unread)) == 1 and it.learned()['extensions'] == 'unknown'
    if cure == 'setting':
        it.mta.ctl('set', it.connector, 'extensions=explicit')
    else:
        it.pp_speaks()
    [copy] = it.arrived()
    assert HISTORY in copy.extensions
    it.check_mail_with_extensions()
    wait_for(lambda: it.mta.run('health')[0] == 0, 'all is well again')


def test_what_pp_may_have_discarded_is_named_at_once_and_not_sent_twice(link):
    it = link(X410)
    sent = it.mta.send(it.here.user('ann'), [it.here.user('team')])
    [event] = it.mta.wait_event(PERHAPS_DISCARDED)
    assert event['fields']['mts-id'] == sent and 'extensions to explicit' in event['text']
    status, said, _ = it.mta.run('health')
    assert status == 1 and 'may have been discarded' in said
    it.pp_speaks()
    it.mta.wait_event(PERHAPS_UNREAD)
    it.check_mail_with_extensions()
    assert len(it.pp.unread) == len(it.mta.events(PERHAPS_DISCARDED)) == 1
    it.mta.restart()
    assert 'has turned out to be PP' in it.mta.run('health')[1]
    it.mta.ctl('dismiss', 'discarded')
    assert it.mta.run('health')[0] == 0


@pytest.mark.parametrize('cure', ['setting', 'evidence'])
def test_what_an_earlier_release_took_for_pp_gets_no_guess_and_loses_nothing(link, cure):
    it = link(X410)
    it.pp_speaks()
    it.mta.stop()
    with contextlib.closing(sqlite3.connect(it.mta.store / 'store.db')) as store, store:
        note = json.dumps({'connector': it.connector, 'traits': 34})  # as 0.3.0 wrote it
        assert store.execute("UPDATE notes SET json = ? WHERE topic = 'peer'", [note]).rowcount == 1
    it.mta.start().send(it.here.user('ann'), [it.here.user('team')])
    [item] = wait_for(lambda: [i for i in it.mta.queue() if 'may be PP' in str(i)], 'it waits')
    wait_for(lambda: 'may be PP; set extensions' in it.mta.run('health')[1], 'health names the setting')
    assert not it.pp.received and not item['attempts'] and not it.mta.events(20023)
    if cure == 'setting':
        it.mta.ctl('set', it.connector, 'extensions=explicit')
    else:
        it.pp_speaks()
    it.mta.run('queue', 'release', item['id'])
    [copy] = it.arrived()
    assert HISTORY in copy.extensions and not it.pp.unread


@pytest.mark.parametrize('setting', ['all', 'explicit'])
def test_the_setting_wins_and_ends_the_warning(link, setting):
    it = link(X410, extensions=setting)
    if setting == 'all':
        it.pp_speaks()
    it.source.send([it.to], LABELLED)
    assert (len(it.arrived()), len(it.pp.unread)) == ((0, 1) if setting == 'all' else (1, 0))
    assert not it.mta.events(PERHAPS_DISCARDED)


def test_only_what_the_peer_has_written_is_evidence(link):
    it = link(NORMAL)
    near, far = it.pp.user('tess'), Place('far', country='FR').user('tess')

    def step(user, name=None):
        return tlv(0x30, apdu.domain(user), ia5(name) if name else b'',
                   tlv(0x31, apdu.utc(tag=0x80), integer(0, 0x82)))

    def explicit(kind, value):
        return tlv(0x30, tlv(0xa0, integer(kind)), tlv(0xa2, value))

    def learned_from(way, *fields):
        envelope = tlv(0x31, apdu.mts_id(way[0], next(it.pp.local_ids)), apdu.orname(way[0]),
                       integer(apdu.P22, 0x46), tlv(0x69, *map(step, way)),
                       apdu.recipients([it.here.user('bob')], False), extensions(*fields))
        it.pp.transfer(tlv(apdu.MESSAGE, envelope, tlv(0x04, b'x')))
        return it.learned()['extensions']

    tagged = explicit(CORRELATOR, ia5('x'))
    assert learned_from([far, near], tagged) == 'unknown'
    assert learned_from([far, near], explicit(38, tlv(0x30, step(far, 'old')))) == 'unknown'
    from_afar, two_names = (explicit(38, tlv(0x30, step(first, 'old'), step(near, 'hub')))
                            for first in (far, near))
    assert learned_from([far, near], from_afar) == 'unknown'
    assert learned_from([near], two_names) == 'explicit'  # as PP writes the mail of its gateway
    assert learned_from([far, near], extension(CORRELATOR, ia5('x'))) == 'explicit'
    assert learned_from([far, near], tagged, extension(38, tlv(0x30, step(near, 'hub')))) == 'all'
    assert learned_from([near], tagged) == learned_from([near], two_names) == 'all'
    assert learned_from([far, near], explicit(38, tlv(0x30, step(near, 'hub')))) == 'explicit'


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
