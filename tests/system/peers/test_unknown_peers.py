# SPDX-License-Identifier: Apache-2.0
"""What x400d sends, with its defaults, to a peer of which it knows nothing yet, and what it learns."""
import contextlib
import json
import sqlite3
import time

import pytest
from harness import apdu
from harness.apdu import extension, extensions
from harness.api import Api
from harness.ber import ia5, integer, oid, tlv
from harness.mta import wait_for
from harness.p1client import MODES, NORMAL, X410, X1984
from harness.pp import Pp
from harness.site import Place, site
from harness.tester import Tester

LABEL, CORRELATOR, HISTORY, INTERNAL_TRACE, REPORTING_MTA = 20, 23, 26, 38, 39
LABELLED = extensions(extension(LABEL, tlv(0x31, integer(4))), extension(CORRELATOR, ia5('mine')))
LEFT_OUT, PERHAPS_UNREAD, PERHAPS_DISCARDED = 20140, 20141, 20123
TRANSFER_FAILED = 20023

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

    def outcomes(self, mts_id):
        [message] = Api(self.mta).get('/v1/track/search', **{'mts-id': mts_id})['items']
        return {one['address']: one['outcome'] for one in message['recipients']}

    def discard_alerts(self):
        return [one['summary'] for one in Api(self.mta).get('/v1/attention')
                if one['rule'] == 'perhaps-discarded' and one['level'] != 'solved']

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


OWN_DOMAIN = {'remote-gdi': {'country': 'GB', 'admd': ' ', 'prmd': 'LONDON'}}


@pytest.mark.parametrize('mode', MODES)
@pytest.mark.parametrize('spaces', [['C=DE'], ['*'], ['C=DE', 'O=Branch; P=LONDON; A= ; C=GB']])
def test_plain_mail_and_reports_are_read_at_once(link, mode, spaces):
    it = link(mode, **{'address-spaces': spaces})
    it.check_plain_mail()
    it.pp.send([it.here.user('nobody')])
    [report] = it.arrived()
    assert report.kind == apdu.REPORT and not it.mta.events(PERHAPS_DISCARDED)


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


def test_a_change_that_leads_to_a_first_contact_in_x410_mode_warns_as_ping_does(link):
    def warnings(*arguments):
        status, out, err = it.mta.run(*arguments)
        assert status == 0
        return (out + err).count(warning)

    it = link(X410)
    warning = it.mta.ctl('ping', it.connector)['warning']
    add = 'add', 'connector', 'new', '--host', '127.0.0.1', '--mta-name', 'NEW', '--space', 'C=IT'
    assert warnings(*add, '--dry-run') == 0
    assert warnings(*add, f'conformance={X410}', 'extensions=all', '--dry-run') == 0
    assert 'harms' not in it.mta.ctl(*add, f'conformance={X410}', '--dry-run')
    assert warnings(*add, f'conformance={X410}') == 1
    assert warnings('set', 'new', 'open-interval=9') == warnings('rename', 'new', 'newer') == 0
    assert warnings('set', 'newer', 'extensions=explicit') == 0
    assert warnings('set', 'newer', 'extensions=') == 1
    assert warnings('set', 'newer', f'conformance={NORMAL}') == 0
    assert warnings('set', 'newer', f'conformance={X410}') == 1
    it.pp_speaks()
    for mode in NORMAL, X410:
        assert warnings('set', it.connector, f'conformance={mode}') == 0
    assert warnings('set', it.connector, 'remote-mta-name=other') == 1


def test_ping_warns_while_x410_mode_needs_the_setting(link):
    it = link(X410)
    assert 'set extensions to explicit' in it.mta.run('--brief', 'ping', it.connector)[1]
    status, listing, warning = it.mta.run('ping', it.connector)
    assert status == 0 and listing.endswith('ok\n') and 'set extensions to explicit' in warning
    for request in ({'connector': it.here.connector(it.source.place)},
                    {'connector': it.connector, 'draft': {'extensions': 'all'}}):
        answer = Api(it.mta).call('POST', '/v1/ping', request)
        assert answer['ok'] and 'warning' not in answer
    it.pp_speaks()
    assert 'warning' not in it.mta.ctl('ping', it.connector)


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


@pytest.mark.parametrize('fix', ['setting', 'evidence'])
def test_another_form_ends_the_retry_delay(link, fix):
    it = link(NORMAL, **{'transfer-interval': 3600, 'recovery-timeout': 1})
    it.mta.send(it.here.user('ann'), [it.here.user('team')])
    it.mta.wait_event(TRANSFER_FAILED, 2)
    if fix == 'setting':
        it.mta.ctl('set', it.connector, 'extensions=explicit')
    else:
        it.pp_speaks()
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


@pytest.mark.parametrize('meanwhile', ['restart', 'dismiss', 'rename', 'critical'])
def test_discarded_mail_is_tracked_and_keeps_its_alert(link, meanwhile):
    it = link(X410)
    direct, name = it.pp.user('paul'), it.connector
    sent = it.mta.send(it.here.user('ann'), [it.here.user('team'), direct])
    assert len(it.arrived()) == len(it.pp.unread) == 1
    wait_for(lambda: 'lost if the remote MTA runs PP' in it.mta.run('--brief', 'track', sent)[1],
             'it is tracked')
    if meanwhile == 'restart':
        it.mta.restart()
    elif meanwhile == 'critical':
        it.mta.ctl('set', name, 'extensions=critical')
        assert it.discard_alerts()
    elif meanwhile == 'dismiss':
        it.mta.ctl('dismiss', 'discarded')
    else:
        it.mta.ctl('rename', it.connector, name := 'Old')
    it.mta.ctl('set', name, 'extensions=explicit')
    wait_for(lambda: it.outcomes(sent)[it.to] == 'not-delivered', 'the loss is tracked')
    assert it.outcomes(sent)[direct] == 'sent'
    it.mta.ctl('set', name, 'extensions=all')
    it.mta.restart()
    assert it.mta.run('--brief', 'track', sent)[1].count('Discarded by the remote MTA') == 1
    [alert] = it.discard_alerts()
    assert 'has been discarded' in alert
    it.mta.ctl('dismiss', 'discarded')
    it.mta.ctl('set', name, 'extensions=explicit')
    assert not it.discard_alerts()


def test_only_mail_that_went_to_pp_is_tracked_as_discarded(link):
    it = link(X410, X410)
    earlier = it.mta.send(it.here.user('ann'), [it.here.user('team')])
    it.mta.wait_event(PERHAPS_DISCARDED)
    it.mta.ctl('set', it.connector, 'extensions=all')
    assert not it.discard_alerts()
    it.mta.ctl('set', it.connector, 'extensions=auto')
    elsewhere = it.mta.send(it.here.user('ann'), [it.source.user('tess')], 'x', 'x', '--no-lists')
    it.mta.wait_event(PERHAPS_DISCARDED, 2)  # Mail from the source would reveal its encoding.
    count = 210  # more than one batch
    it.source.transfer(*(it.source.message([it.to], LABELLED) for _ in range(count)))
    last = it.mta.wait_event(PERHAPS_DISCARDED, count + 2)[-1]['fields']['mts-id']
    it.pp_speaks()
    wait_for(lambda: it.outcomes(last)[it.to] == 'not-delivered', 'the last loss is tracked')
    assert it.outcomes(earlier)[it.to] == it.outcomes(elsewhere)[it.source.user('tess')] == 'sent'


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
    assert 'The peer runs the PP MTA' in it.mta.run('health')[1]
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
    [item] = wait_for(lambda: [i for i in it.mta.queue() if 'may run the PP MTA' in str(i)], 'it waits')
    wait_for(lambda: 'may run the PP MTA software; if so, set extensions' in it.mta.run('health')[1],
             'health names the setting')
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
