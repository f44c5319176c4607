# SPDX-License-Identifier: Apache-2.0
"""What x400d sends, with its defaults, to a peer of which it knows nothing yet, and what it learns."""
import time

import pytest
from harness import apdu
from harness.apdu import extension, extensions
from harness.api import Api
from harness.ber import ia5, integer, oid, tlv
from harness.mta import wait_for
from harness.p1client import MODES, NORMAL, X410, X1984
from harness.pp import UNKNOWN_USER, Pp, extension_tags
from harness.site import Place, site
from harness.tester import Tester

LABEL, CORRELATOR, HISTORY, INTERNAL_TRACE, REPORTING_MTA = 20, 23, 26, 38, 39
LABELLED = extensions(extension(LABEL, tlv(0x31, integer(4))), extension(CORRELATOR, ia5('mine')))
TESTED = 20124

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
        self.pp.speak([self.here.user('bob')])

    def learned(self):
        return self.mta.ctl('connector', 'show', self.connector)['learned']

    def take_test(self, peer):
        wait_for(lambda: peer.received, 'the test message')
        [test] = peer.take()
        assert not test.extensions and 'x400d-encoding-test' in test.recipients[0].address
        return test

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
        assert not self.mta.reports('ann')


@pytest.fixture
def link(world):
    made = []
    yield lambda *mode, **changes: made.append(Link(world, *mode, **changes)) or made[-1]
    for one in made:
        one.pp.server.close()
        one.source.server.close()


OWN_DOMAIN = {'remote-gdi': {'country': 'GB', 'admd': ' ', 'prmd': 'LONDON'}}


@pytest.mark.parametrize('mode', MODES)
@pytest.mark.parametrize('spaces', [['C=DE'], ['*'], ['C=DE', 'O=Branch; P=LONDON; A= ; C=GB']])
def test_plain_mail_and_reports_are_read_at_once(link, mode, spaces):
    it = link(mode, **{'address-spaces': spaces})
    it.check_plain_mail()
    it.pp.speak([it.here.user('nobody')])
    [report] = it.arrived()
    assert report.kind == apdu.REPORT and not it.pp.unread and not it.mta.events(TESTED)


def test_reports_name_their_mta_once_the_peer_has_used_an_extension(link):
    it = link(NORMAL)
    it.pp.send([it.here.user('nobody')], it.pp.internal_trace())
    assert [set(report.extensions) for report in it.arrived()] == [{REPORTING_MTA}]


@pytest.mark.parametrize('mode, settings, expected', [
    (NORMAL, OWN_DOMAIN, {INTERNAL_TRACE}), (X410, OWN_DOMAIN, set()),
    (X410, OWN_DOMAIN | {'extensions': 'all'}, {INTERNAL_TRACE}),
    (X410, {'internal-trace': 'send'}, {INTERNAL_TRACE})])
def test_our_own_domain_gets_the_internal_trace_unless_that_risks_a_loss(link, mode, settings, expected):
    it = link(NORMAL, mode)
    Api(it.mta).call('PATCH', f'/v1/objects{it.here.connector(it.source.place)}', settings)
    it.mta.send(it.here.user('ann'), [it.source.user('tess')])
    if 'internal-trace' in settings:
        it.source.report(it.take_test(it.source), UNKNOWN_USER)
    it.mta.wait_idle()
    assert [set(copy.extensions) for copy in it.source.take()] == [expected]


# The only octet of the second identifier, read as a number, would mean the internal trace.
@pytest.mark.parametrize('name', ['1.3.6.1.4.1.32473.1', '0.38'])
def test_private_extensions_are_translated_in_both_directions(link, name):
    it = link(X410, extensions='explicit')
    standard, of_pp, in_tag_3 = (extensions(tlv(0x30, kind, tlv(0xa2, integer(1))))
                                 for kind in (oid(name, 0x83), tlv(0xa0, oid(name)), tlv(0xa3, oid(name))))
    for sender, receiver, sent, expected in ((it.source, it.pp, standard, of_pp),
                                             (it.source, it.pp, in_tag_3, of_pp),
                                             (it.pp, it.source, of_pp, standard)):
        sender.send([apdu.To(receiver.user('otto'), [sent])], sent)
        it.mta.wait_idle()
        assert [copy.octets.count(expected) for copy in receiver.take()] == [2]


def test_a_user_agent_gets_standard_extensions(office):
    office.start().arrive('ann', extensions(tlv(0x30, tlv(0xa0, oid('2.999.1')), tlv(0xa2, integer(1)))))
    assert list(office.p3('ann').take().extensions) == [oid('2.999.1')[2:]]


@pytest.mark.parametrize('mode', MODES)
def test_what_pp_has_shown_outlasts_a_crash(link, mode):
    it = link(mode)
    it.pp_speaks()
    it.mta.kill()
    it.mta.start()
    assert it.learned() == {'domain': 'other', 'extensions': 'unknown' if mode == X1984 else 'explicit'}
    it.check_plain_mail()
    if mode != X1984:
        it.check_mail_with_extensions()
    assert not it.pp.unread


@pytest.mark.parametrize('keeps_order', [False, True])
@pytest.mark.parametrize('mode', [NORMAL, X410])
def test_the_first_mail_with_extensions_reaches_pp(link, mode, keeps_order):
    it = link(mode, **{'keep-order': keeps_order})
    it.mta.send(it.here.user('ann'), [it.here.user('team')], 'first', 'first', '--priority', 'urgent')
    test = it.take_test(it.pp)
    if keeps_order:
        it.mta.send(it.here.user('ann'), [it.to], 'second', 'second', '--priority', 'urgent')
    it.pp.bounce(test)
    first, *others = it.arrived()
    assert HISTORY in first.extensions and len(others) == keeps_order
    assert bool(it.pp.unread) == (mode == NORMAL)
    assert not it.mta.reports('ann') and it.learned()['extensions'] == 'explicit'
    wait_for(lambda: it.mta.run('health')[0] == 0, 'a healthy MTA')


@pytest.mark.parametrize('mode', [NORMAL, X410])
def test_a_conforming_peer_is_tested_only_in_x410_mode(link, mode):
    it = link(NORMAL, mode)
    it.mta.send(it.here.user('ann'), [it.source.user('tess')], 'x', 'x', '--no-lists')
    if mode == X410:
        it.source.report(it.take_test(it.source), UNKNOWN_USER)
    it.mta.wait_idle()
    assert [extension_tags(copy.octets) for copy in it.source.take()] == [{0x80}]
    assert len(it.mta.events(TESTED)) == (mode == X410) and not it.mta.reports('ann')


@pytest.mark.parametrize('fix', ['setting', 'mail', 'mail with an empty trace'])
def test_mail_for_a_silent_peer_waits_with_an_alert(link, fix):
    it = link(X410)
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    it.take_test(it.pp)
    [item] = wait_for(lambda: [i for i in it.mta.queue() if 'encoding of extensions' in str(i)], 'it waits')
    assert not item['attempts'] and it.mta.run('health')[0] == 0
    if fix == 'setting':
        it.mta.ctl('queue', 'release', item['item'])  # This ends the first delay early.
        wait_for(lambda: 'set extensions to explicit' in it.mta.run('health')[1], 'the alert')
        it.mta.ctl('set', it.connector, 'extensions=explicit')
    else:
        it.pp.send([it.here.user('bob')], it.pp.internal_trace(is_empty=fix != 'mail'))
    [copy] = it.arrived()
    assert HISTORY in copy.extensions and not it.pp.unread and len(it.mta.events(TESTED)) == 1
    wait_for(lambda: it.mta.run('health')[0] == 0, 'the end of the alert')


def test_the_setting_ends_the_retry_delay_after_an_abort(link):
    it = link(NORMAL, **{'transfer-interval': 3600, 'recovery-timeout': 1})
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    it.take_test(it.pp)
    it.mta.ctl('set', it.connector, 'extensions=explicit')
    assert len(it.arrived()) == 1


def test_health_names_the_setting_when_another_mta_has_replaced_pp(link):
    it = link(NORMAL, **{'transfer-interval': 1, 'recovery-timeout': 1, 'open-interval': 1})
    it.pp_speaks()
    assert 'explicit tags' in it.mta.run('--brief', 'connector', 'show', it.connector)[1]
    it.pp.readable = {0x80, 0x83}
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    wait_for(lambda: 'set it to all' in str(Api(it.mta).get('/v1/attention')), 'the setting is named')
    it.mta.ctl('set', it.connector, 'extensions=all')
    assert len(it.arrived()) == 1


@pytest.mark.parametrize('setting', ['all', 'explicit'])
def test_the_setting_wins(link, setting):
    it = link(X410, extensions=setting)
    if setting == 'all':
        it.pp_speaks()
    it.source.send([it.to], LABELLED)
    assert (len(it.arrived()), len(it.pp.unread)) == ((0, 1) if setting == 'all' else (1, 0))
    assert not it.mta.events(TESTED)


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


def test_extensions_that_cannot_be_decoded_are_no_evidence(link):
    it = link(X410)
    bad_criticality = tlv(0x81, b'\x09\x00')
    it.pp.send([it.here.user('bob')], extensions(tlv(0x30, tlv(0xa0, integer(CORRELATOR)), bad_criticality)))
    wait_for(lambda: it.pp.received or it.pp.unread, 'the report')
    assert [report.kind for report in it.pp.take()] == [apdu.REPORT] and not it.pp.unread
    assert it.learned() == {'domain': 'other', 'extensions': 'unknown'}


def test_another_peer_is_unknown_again(link):
    it = link(NORMAL)
    it.pp_speaks()
    it.mta.ctl('set', it.connector, 'remote-mta-name=other')
    it.mta.restart()
    assert (it.learned()['domain'], it.learned()['extensions']) == ('unknown', 'unknown')


@pytest.mark.parametrize('space', ['C=FR', '*'])
def test_a_ring_in_our_domain_without_internal_trace_ends_with_a_report(world, space):
    """No MTA hears from its next hop, so none sends the internal trace. The slow part of the ring lets no
    copy return within its second."""
    ring = [Place(name) for name in ('one', 'two', 'three')]
    mtas = []
    for n, here in enumerate(ring):
        ahead, behind = ring[(n + 1) % 3], ring[n - 1]
        objects = site(here, [(ahead, {'address-spaces': [space], 'enabled': n != 1}),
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
