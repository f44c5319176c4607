# SPDX-License-Identifier: Apache-2.0
"""TLS between MTAs. The peer is Python's ssl with the P1 of the harness, or another x400d."""
import contextlib
import json
import os
import shutil
import socket
import ssl

import pytest
from harness.api import Api
from harness.mta import HANGS, wait_for
from harness.p1client import MODES, P1Error
from harness.pki import AUTHORITY, Certificate, mta_name
from harness.secured import (CALL_FAILED, CALLER_REFUSED, DOUBTFUL, IN_USE, READ, UNUSABLE, WITHDRAWN, Link,
                             assign, check_start)
from harness.site import Place

pytestmark = pytest.mark.unrecorded('it is encrypted')
OLD = ssl.TLSVersion.TLSv1_2


@pytest.fixture
def unstarted(world):
    made = Link(world)
    yield made
    made.peer.server.close()


@pytest.fixture
def link(unstarted):
    unstarted.mta.start()
    return unstarted


@pytest.mark.parametrize('version, newest', [('1.3', ssl.TLSVersion.TLSv1_3), ('1.2', OLD)])
def test_messages_pass_in_both_directions(link, version, newest):
    link.show(link.theirs, newest=newest)
    for mode in MODES:
        with link.call(mode=mode) as client:
            client.transfer(link.peer.message([link.mta.place.user('ann')], content_type=2))
            client.release()
    link.mta.wait_messages('ann', 3)
    text = os.urandom(40000).hex()
    link.mta.send(link.mta.place.user('ann'), [link.peer.user('eve')], 'long', text)
    link.mta.wait_idle()
    assert text.encode() in link.peer.received[0]
    [tls] = [one['tls'] for one in Api(link.mta).get('/v1/associations') if one['direction'] == 'outgoing']
    assert (tls['version'], tls['subject'], tls['issuer']) == (version, 'CN=PARIS', 'CN=root')
    assert link.ca.openssl('x509', '-in', link.theirs.path, '-noout', '-fingerprint', '-sha256').decode() \
        .endswith(f'={tls["fingerprint"]}\n')
    assert f' {version} ' in link.mta.run('associations')[1]
    assert [event['fields']['version'] for event in link.mta.events(IN_USE)] == 4 * [version]
    assert [step['layer'] for step in link.ping()['steps']][:3] == ['TCP', 'TLS', 'association']


def test_each_check_of_a_certificate_is_named(link):
    issue = link.ca.issue
    for certificate, check, field in [
            (issue('rome'), 'name', 'remote-certificate-name'),
            (issue('paris', 'subjectAltName=DNS:*,DNS:paris.example'), 'name', 'remote-certificate-name'),
            (issue('paris', mta_name('paris', 'US', 'TEXAS')), 'name', 'remote-certificate-name'),
            (issue('paris', 'subjectAltName=otherName:2.6.5.6.0;INT:1'), 'name', 'remote-certificate-name'),
            (Certificate(link.ca.home, 'paris'), 'chain', 'trust-anchors'),
            (Certificate(link.ca.home, 'root', AUTHORITY).issue('paris'), 'chain', 'trust-anchors'),
            (link.own.issue('paris'), 'chain', 'trust-anchors'),
            (issue('paris', days=(-2, -1)), 'validity', 'certificate'),
            (issue('paris', days=(1, 2)), 'validity', 'certificate'),
            (issue('paris', 'extendedKeyUsage=emailProtection'), 'usage', 'certificate'),
            (issue('paris', key=['rsa:1024']), 'usage', 'certificate')]:
        link.show(certificate)
        link.fails(check, field)
    link.show(None)
    assert link.refused_call() == 'no-certificate'


def test_names_anchors_and_the_certificate_as_the_only_evidence(link):
    link.show(link.ca.issue('any', mta_name('Paris', 'FR', 'PARIS')))
    link.passes()
    with link.event(48), pytest.raises(P1Error), link.call('wrong'):
        pass
    other = Certificate(link.ca.home, 'other', AUTHORITY)
    assign(link.mta, link.connector, trust_anchors=other.path, remote_certificate_name='mta.example',
           identify_by='certificate')
    link.show(link.ca.issue('mta.example'))
    link.fails('chain', 'trust-anchors')
    link.show(other.issue('any', 'subjectAltName=DNS:www.example,DNS:mta.example'))
    with link.call('wrong', source=Place('elsewhere').address) as client:
        client.release()


def test_pinned_certificates(link):
    first, second, ended = (Certificate(link.ca.home, 'any', days=(-2, end)) for end in (90, 90, -1))
    pins = link.ca.home / 'pins'
    pins.write_text(''.join(one.path.read_text() for one in (first, second, ended)))
    assign(link.mta, link.connector, remote_certificates=pins)
    link.fails('pin', 'remote-certificates')
    link.show(ended)
    link.fails('validity', 'certificate')
    link.show(second)
    link.passes()
    assign(link.mta, link.connector, remote_certificates=f'{pins}.missing')
    link.show(link.theirs)  # the trust anchors do not step in
    link.fails('pin', 'remote-certificates')


def test_revocation(link):
    middle, lists = link.ca.issue('middle', AUTHORITY), link.ca.home / 'lists'
    leaf = middle.issue('paris')
    link.show(leaf)
    assign(link.mta, link.stack, revocation_lists=lists)
    link.fails('revocation-list', 'stack')
    expired = link.ca.revocation_list() + middle.revocation_list(days=(-2, -1))
    assert 'expired on' in link.replace(lists, expired, DOUBTFUL)['detail']
    link.fails('revocation-list', 'stack')
    assert link.attention() == [('stopped', 'A revocation list of “TCP” has expired')]
    assert f'revocation-lists {lists} has expired' in link.mta.run('status')[1]
    link.replace(lists, link.ca.revocation_list() + middle.revocation_list(), READ)
    with link.call() as client:
        revoking = link.ca.revocation_list(middle) + middle.revocation_list()
        assert link.replace(lists, revoking, WITHDRAWN)['check'] == 'revoked'
        with pytest.raises((P1Error, OSError)):
            client.release()
    link.fails('revoked', 'certificate')

    lists = link.ca.home / 'only-of-middle'
    lists.write_bytes(middle.revocation_list())
    assign(link.mta, link.stack, revocation_lists=lists)
    link.fails('revocation-list', 'stack')
    assign(link.mta, link.connector, trust_anchors=middle.path)  # an anchor needs no list about itself
    link.passes()
    in_pem = link.ca.home / 'revoking.pem'
    in_pem.write_bytes(middle.revocation_list(leaf))
    with link.reloading(READ):
        lists.write_bytes(middle.openssl('crl', '-in', in_pem, '-outform', 'DER'))
    link.fails('revoked', 'certificate')


def test_versions_and_a_peer_that_refuses_us(link):
    link.show(link.theirs, anchor=link.theirs, newest=OLD)
    link.fails('own-certificate', 'stack')
    link.show(link.theirs, newest=OLD)
    link.as_client.set_ciphers('ECDHE-ECDSA-AES128-SHA')
    assert link.refused_call() == 'handshake'
    assign(link.mta, link.stack, allow_tls12='false')
    link.fails('version', 'stack')


def test_a_change_warns_of_files_that_it_names(link):
    def warnings(dn, *arguments):
        return link.mta.ctl('set', dn, *arguments)['warnings']

    other = link.ca.issue('other')
    [warning] = warnings(link.stack, f'certificate={other.path}', f'private-key={other.key}', '--dry-run')
    assert 'partners rely on its certificate' in warning
    wrong = link.own.path.with_name('mistyped.pem')
    [warning] = warnings(link.stack, f'private-key={link.theirs.key}', '--dry-run')
    assert 'does not match any certificate' in warning and 'remains in use' in warning
    link.passes()
    assert warnings(link.connector, f'trust-anchors={wrong}') == [
        f'{link.connector}: trust-anchors {wrong}: cannot read the file: No such file or directory; '
        'associations that require this file will fail']
    assert warnings(link.connector, 'window-size=5') == []
    assert warnings(link.connector, f'trust-anchors={link.ca.path}') == []


def test_renewal_keeps_what_works(link):
    def shown():
        with link.call() as client:
            return client.transport.socket.getpeercert()['subject'][0][0][1]

    new, early = link.ca.issue('renewed', days=(-85, 5)), link.ca.issue('early', days=(1, 5))
    text, key = new.path.read_bytes(), new.key.read_bytes()
    assert link.attention() == []
    with link.call() as lasting:
        for certificate, its_key, why in [
                (text, link.own.key.read_bytes(), 'does not match any certificate'),
                (text[:200], key, 'damaged'), (b'', key, 'empty'), (b'\xff' * 99, key, 'no certificate'),
                (text, new.openssl('pkey', '-in', new.key, '-aes128', '-passout', 'pass:word'), 'passphrase'),
                (early.path.read_bytes(), early.key.read_bytes(), 'not valid before')]:
            with link.reloading(UNUSABLE) as event:
                link.own.path.write_bytes(certificate)
                link.own.key.write_bytes(its_key)
            assert why in event['detail']
            assert shown() == 'london'
        assert link.attention() == [('soon', 'A certificate of “TCP” cannot be used')]
        with link.reloading(READ):
            link.own.path.write_bytes(text)
            link.own.key.write_bytes(key)
        assert shown() == 'renewed'
        lasting.release()
    assert link.attention() == [('soon', 'A certificate of “TCP” expires soon')]


def test_start_without_a_usable_certificate(unstarted):
    link, mta = unstarted, unstarted.mta
    assert check_start(mta) == (0, '')
    kept = shutil.move(link.own.key, link.own.home / 'kept')
    os.mkfifo(link.own.key)
    problem = f'cannot read private-key {link.own.key}: not a regular file'
    assert check_start(mta) == (
        3, f'{link.own.path}: certificate of TCP: {problem}\n')
    mta.start()
    assert [file['in-use'] for file in Api(mta).get('/v1/status')['certificates']] == [False, True]
    assert link.attention() == [('stopped', 'A certificate of “TCP” cannot be used')]
    assert mta.run('status')[1].startswith(
        f'WARNING: connector {link.connector}: has no usable certificate, so TLS connections fail: '
        f'certificate {link.own.path} cannot be used: {problem}\n')
    [warning] = mta.ctl('set', link.stack, f'private-key={kept}.gone', '--dry-run')['warnings']
    assert warning.endswith(f'{kept}.gone: No such file or directory; '
                            'associations that require this file will fail')
    assert 'to paris has no usable certificate for TLS' in mta.run('top')[1]
    assert mta.run('status', '--check')[:2] == (0, '')  # a failover would not help
    assign(mta, link.connector, open_interval=3600)
    link.fails('own-certificate', 'stack')
    mta.send(mta.place.user('ann'), [link.peer.user('eve')])
    with link.reloading(READ):
        os.rename(kept, link.own.key)
    wait_for(lambda: link.peer.received, 'the call is repeated at once')
    assert 'WARNING' not in mta.run('status')[1]


def test_settings_that_contradict_each_other_are_refused(link):
    for dn, changes, why in [
            (link.stack, ['tls=off'], "TLS is off on the connector's stack"),
            (link.stack, ['certificate='], "must be set when tls is 'optional'"),
            (link.stack, ['trust-anchors='], 'requires either trust-anchors'),
            (link.connector, ['tls=outgoing', 'identify-by=certificate'], "must be set to 'required'"),
            (link.connector, ['remote-certificates=/a', 'trust-anchors=/b'], 'cannot be combined with')]:
        status, _, text = link.mta.run('set', dn, *changes)
        assert status and why in text
    assign(link.mta, link.stack, tls='required')
    assert "the connector's stack requires TLS" in link.mta.run('set', link.connector, 'tls=off')[2]
    with link.event(CALLER_REFUSED) as event, pytest.raises((P1Error, OSError)):
        link.peer.client()  # ends before the peer could send its password
    assert event['check'] == 'required'


def test_the_guard_and_the_timeout_cover_handshakes(link):
    def begin(octets):
        place = link.mta.place
        connection = sockets.enter_context(socket.create_connection((place.address, place.port), HANGS))
        connection.sendall(octets)

    with contextlib.ExitStack() as sockets:
        assign(link.mta, link.mta.place.server, open_timeout=1)
        link.peer.server.respond = lambda connection: connection.makefile('rb').read()
        with link.event(CALLER_REFUSED) as event:
            with link.mta.paused():  # The timeout must not start before these octets are sent.
                begin(b'\x16\x03\x01')
            assert 'handshake timed out' in link.ping()['refused']['text']
        assert 'timed out' in event['detail']
        assign(link.mta, link.mta.place.server, open_timeout=600, max_unbound=1, bind_failures=1)
        with link.event(20015):
            begin(b'\x16')
            begin(b'\x16')
        for number in (CALLER_REFUSED, 20017):
            with link.event(number):
                begin(b'\x16' * 99)
        with link.call() as client:
            client.release()


def test_a_damaged_record_ends_the_association(link):
    with link.call() as client, link.event(1294) as event:
        os.write(client.transport.socket.fileno(), b'\x17\x03\x03\x00\x20' + bytes(32))
    assert 'TLS error' in event['detail']


def test_two_mtas_move_over_and_never_fall_back(world):
    ca = Certificate(world.directory, 'root', AUTHORITY)
    london, paris = world.pair(server={'bind-failures': 0})
    there, back = london.place.connector(paris.place), paris.place.connector(london.place)
    assign(london, london.place.stack, tls='optional', **ca.issue('london').attributes())
    assign(london, there, tls='outgoing')
    london.send(london.place.user('ann'), [paris.place.user('bob')])
    assert 'may not accept TLS' in london.wait_event(CALL_FAILED, 2)[1]['fields']['detail']
    assert 'tls: off' in paris.wait_event(CALLER_REFUSED)[0]['fields']['detail']
    assert not paris.messages('bob')

    assign(paris, paris.place.stack, tls='optional', **ca.issue('paris').attributes())
    paris.send(paris.place.user('ann'), [london.place.user('bob')])
    paris.wait_messages('bob', 1)
    london.wait_messages('bob', 1)
    assert {one['direction']: 'tls' in one for one in london.ctl('associations')} == {
        'outgoing': True, 'incoming': False}

    assign(london, there, tls='required')
    assert london.wait_event(WITHDRAWN)[0]['fields']['check'] == 'required'
    assert json.loads(paris.run('--json', 'ping', back)[1])['refused']['summary'] == 'london requires TLS'
    assign(paris, back, tls='required')
    paris.send(paris.place.user('ann'), [london.place.user('bob')])
    london.wait_messages('bob', 2)


def test_stacks_with_and_without_tls_share_a_port(unstarted):
    link, place = unstarted, unstarted.mta.place
    objects = json.loads(link.mta.seed.read_text())['objects']
    objects[link.stack].update({'t-selector': 'NEW', 'tls': 'required'})
    objects[f'{place.server}/cn=Clear'] = {'local-addresses': [place.address], 'port': place.port,
                                           't-selector': 'OLD'}
    link.mta.write_site({'objects': objects})
    link.mta.start()
    with link.call(tsel=b'NEW') as client:
        client.release()
    assert link.refused_call(tsel=b'NEW', tls=None) == 'required'
