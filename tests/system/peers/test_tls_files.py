# SPDX-License-Identifier: Apache-2.0
"""The files of TLS: the forms that are read, whom they revoke, and the trial before they are used."""
import base64
import codecs
import pathlib
import re
import signal
import ssl
import subprocess
import time

import pytest
from harness.mta import HANGS
from harness.pki import AUTHORITY, Certificate, der, dsa_parameters, machine_rules, pkcs7, pkcs12, put
from harness.secured import DOUBTFUL, READ, UNUSABLE, WITHDRAWN, Link, assign, check_start

pytestmark = pytest.mark.unrecorded('it is encrypted')
SERVER_ONLY = 'extendedKeyUsage=serverAuth'
SECOND = 1 / 86400


@pytest.fixture
def unstarted(world):
    made = Link(world)
    yield made
    made.peer.server.close()


@pytest.fixture
def link(unstarted):
    unstarted.mta.start()
    return unstarted


def shown(link):
    with link.call() as client:
        return client.transport.socket.getpeercert()['subject'][0][0][1]


def whole(certificate):
    return certificate.path.read_bytes() + certificate.key.read_bytes()


def one_file(link, certificate):
    path = put(link.ca.home / 'own', whole(certificate))
    assign(link.mta, link.stack, certificate=path, private_key='')
    return path


def use_lists(link, octets, name='lists'):
    path = put(link.ca.home / name, octets)
    assign(link.mta, link.stack, revocation_lists=path)
    return path


def armoured(label, octets):
    return b'-----BEGIN %s-----\n%s-----END %s-----\n' % (label, base64.encodebytes(octets), label)


def key_of(one, *options):
    return one.openssl('pkey', '-in', one.key, *options)


# ---- forms ----------------------------------------------------------------------------------------------

def test_forms_of_our_certificate_and_key(link):
    """The peer has only the root, so the intermediate must be found and sent, too."""
    middle, sealed = link.ca.issue('middle', AUTHORITY), ('-aes128', '-passout', 'pass:open sesame')
    phrase = put(link.ca.home / 'phrase', b'open sesame\r\n')
    forms = {
        'der': lambda c: (c.openssl('x509', '-in', c.path, '-outform', 'DER') + der(middle.path.read_bytes()),
                          key_of(c, '-outform', 'DER')),
        'p7b': lambda c: (pkcs7(link.ca, middle, c), key_of(c)),
        'p7b-text': lambda c: (armoured(b'PKCS7', pkcs7(middle, c)), key_of(c, *sealed)),
        'p7b-mislabelled': lambda c: (armoured(b'CERTIFICATE', pkcs7(c)), key_of(c, '-traditional', *sealed)),
        'p12': lambda c: (pkcs12(c), None),
        'p12-sealed': lambda c: (pkcs12(c, 'open sesame'), None),
        'marks': lambda c: (codecs.BOM_UTF8 + c.path.read_bytes(), codecs.BOM_UTF8 + key_of(c)),
        'utf-16': lambda c: (whole(c).decode().replace('\n', '\r\n').encode('utf-16'), None)}
    for name, form in forms.items():
        made = middle.issue(name)
        certificate, key = form(made)
        assign(link.mta, link.stack, certificate=put(made.home / 'file', certificate), passphrase_file=phrase,
               private_key=put(made.home / 'its-key', key) if key else '')
        assert shown(link) == name
    assert not link.mta.events(UNUSABLE) + link.mta.events(DOUBTFUL)


def test_what_keeps_a_file_from_being_read_is_named(link):
    own, phrase = link.own, put(link.ca.home / 'phrase', b'wrong\n')
    for octets, passphrase, why in [
            (pkcs12(own, 'secret'), '', 'passphrase-file is not set'),
            (pkcs12(own, 'secret'), phrase, 'the passphrase is wrong'),
            (pkcs12(own, '', '-legacy'), '', 'such as RC2'),
            (pkcs12(own)[:-1], '', 'truncated'),
            (pkcs7(own), '', 'no private key')]:
        [warning] = link.mta.ctl('set', '--dry-run', link.stack, f'certificate={put(own.home / "f", octets)}',
                                 'private-key=', f'passphrase-file={passphrase}')['warnings']
        assert why in warning


def test_forms_of_anchors_and_lists(link):
    other = Certificate(link.ca.home, 'other', AUTHORITY)
    assign(link.mta, link.stack, trust_anchors=put(other.home / 'anchors', pkcs7(other, link.ca)))
    lists = use_lists(link, der(other.revocation_list()) + der(link.ca.revocation_list()))
    link.passes()
    revoking = put(other.home / 'list', link.ca.revocation_list(link.theirs))
    link.replace(lists, link.ca.openssl('crl2pkcs7', '-in', revoking), READ)
    link.fails('revoked', 'certificate')


def ticks(process):
    """The processor time of its event loop, and of all its threads."""
    return [sum(map(int, pathlib.Path(f'/proc/{path}/stat').read_text().rpartition(')')[2].split()[11:13]))
            for path in (f'{process.pid}/task/{process.pid}', process.pid)]


def long_list(link, others):
    (link.ca.home / 'index').write_text(''.join(
        f'R\t491231000000Z\t200101000000Z,keyCompromise\t7F{n:038X}\tunknown\t/CN=x\n'
        for n in range(others)))
    return link.ca.revocation_list(link.theirs)


@pytest.mark.threads
def test_renewals_and_a_stop_while_a_list_is_parsed(link):
    lists = use_lists(link, link.ca.revocation_list())
    large = long_list(link, 5000)
    assert len(large) > 256 << 10
    link.replace(lists, large, READ)
    link.fails('revoked', 'certificate')
    for n in (1, 2):
        put(lists, large + b'\n' * n)
        link.mta.process.send_signal(signal.SIGHUP)
    link.mta.stop()


def test_a_list_of_more_than_eight_megabytes(link):
    """Neither a new name nor a renewal takes the event loop from the mail."""
    large = long_list(link, 120_000)
    assert len(large) > 8 << 20

    def on_the_loop(action, *arguments):
        before = ticks(link.mta.process)
        action(*arguments)
        loop, in_all = (now - then for now, then in zip(ticks(link.mta.process), before))
        return loop / in_all

    assert on_the_loop(use_lists, link, large, 'large') < 1 / 4  # parsed there again, it is about a half
    link.fails('revoked', 'certificate')
    (link.ca.home / 'index').write_text('')
    lists = use_lists(link, link.ca.revocation_list(days=(-2, 7)))
    with link.call(), link.call():
        assert on_the_loop(link.replace, lists, large, READ) < 3 / 4
        assert {event['fields']['check'] for event in link.mta.wait_event(WITHDRAWN, 2)} == {'revoked'}


def test_ip_addresses_as_names(link):
    link.show(link.ca.issue('paris', 'subjectAltName=IP:192.0.2.7,IP:2001:db8::7'))
    link.passes()  # by its common name
    for address in '192.0.2.7', '2001:DB8:0::7':
        assign(link.mta, link.connector, remote_certificate_name=address)
        link.passes()
    assign(link.mta, link.connector, remote_certificate_name='192.0.2.8')
    link.fails('name', 'remote-certificate-name')


# ---- usages ---------------------------------------------------------------------------------------------

def test_a_caller_may_show_the_certificate_of_a_server(link):
    link.show(link.ca.issue('public', AUTHORITY, SERVER_ONLY).issue('paris', SERVER_ONLY))
    link.passes()
    link.show(link.ca.issue('paris', 'extendedKeyUsage=clientAuth'))
    with link.call() as client:
        client.release()
    assert not link.ping()['ok']


def test_our_certificate_without_client_usage(link):
    event = link.replace(one_file(link, link.own), whole(link.ca.issue('public', SERVER_ONLY)), DOUBTFUL)
    assert 'clientAuth' in event['detail']
    assert shown(link) == 'public' and not link.ping()['ok']  # this peer insists on it
    second = link.ca.issue('london', 'extendedKeyUsage=clientAuth')
    assign(link.mta, link.stack, client_certificate=second.path, client_private_key=second.key)
    assert shown(link) == 'public' and link.ping()['ok']
    assert check_start(link.mta) == (0, '') and len(link.mta.events(DOUBTFUL)) == 1


# ---- whom the lists revoke ------------------------------------------------------------------------------

def test_delta_lists(link):
    ca, theirs = link.ca, link.theirs
    use_lists(link, ca.delta_list())
    link.fails('revocation-list', 'stack')
    complete = ca.revocation_list(days=(-3, 7))
    held = ca.delta_list(theirs, reason='certificateHold', days=(-2, 7))
    released = ca.delta_list(theirs, reason='removeFromCRL')
    for n, (deltas, revoked) in enumerate([
            (ca.delta_list(), False), (ca.delta_list() + ca.delta_list(theirs), True), (held, True),
            (released + held, False), (ca.delta_list(theirs, days=(-2, 7)) + released, True)]):
        use_lists(link, complete + deltas, f'lists-{n}')
        link.fails('revoked', 'certificate') if revoked else link.passes()


@pytest.mark.parametrize('with_root', [True, False])
def test_a_revoked_intermediate_among_the_anchors(link, with_root):
    middle = link.ca.issue('middle', AUTHORITY)
    link.show(middle.issue('paris'))
    anchors = middle.path.read_bytes() + (link.ca.path.read_bytes() if with_root else b'')
    assign(link.mta, link.connector, trust_anchors=put(middle.home / 'anchors', anchors))
    lists = use_lists(link, middle.revocation_list())
    link.passes()
    # Where the list names its issuer's key, as real ones do, OpenSSL does not apply it to an anchor.
    revoking = link.ca.revocation_list(middle, extension='authorityKeyIdentifier=keyid:always')
    link.replace(lists, middle.revocation_list() + revoking, READ)
    link.fails('revoked', 'certificate')


def test_a_pin_needs_no_list_but_can_be_revoked(link):
    assign(link.mta, link.connector, remote_certificates=link.theirs.path)
    lists = use_lists(link, b'damaged')
    link.passes()
    link.replace(lists, link.ca.revocation_list(link.theirs), READ)
    link.fails('revoked', 'certificate')


# ---- the trial ------------------------------------------------------------------------------------------

def test_a_certificate_that_would_do_worse_is_held_back(link):
    middle = link.ca.issue('middle', AUTHORITY)
    revoked, bare = middle.issue('new'), middle.issue('new')
    use_lists(link, link.ca.revocation_list() + middle.revocation_list(revoked))
    path = one_file(link, middle.issue('old'))
    foreign = Certificate(link.ca.home, 'other', AUTHORITY).issue('new')
    for octets, why in [
            (whole(middle.issue('new', 'extendedKeyUsage=emailProtection')), 'not valid for TLS server'),
            (whole(middle.issue('new', 'extendedKeyUsage=clientAuth')), 'not valid for TLS server'),
            (whole(middle.issue('new', 'keyUsage=nonRepudiation')), 'does not allow digital signatures'),
            (whole(middle.issue('new', key=['ec', '-pkeyopt', 'ec_paramgen_curve:secp256k1'])), 'handshake'),
            (whole(middle.issue('new', key=[f'dsa:{dsa_parameters(middle.home)}'])), 'handshake'),
            (whole(link.ca.issue('ended', AUTHORITY, days=(-2, -1)).issue('new')), 'CN=ended expired on'),
            (bare.openssl('x509', '-in', bare.path) + key_of(bare),
             "no longer contains the issuer's certificate"),
            (whole(revoked), 'it is revoked'),
            (whole(foreign), 'not a trusted CA')]:
        event = link.replace(path, octets, UNUSABLE)
        assert why in event['detail'] and 'remains in use' in event['effect']
        assert shown(link) == 'old'
    assign(link.mta, link.stack, certificate=link.ca.home / 'mistyped')
    assert shown(link) == 'old'
    assign(link.mta, link.stack, certificate=foreign.path, private_key=foreign.key)
    link.show(link.theirs, anchor=foreign.issuer)
    assert shown(link) == 'new'


def test_the_test_tries_them_too(unstarted):
    link, unfit = unstarted, unstarted.ca.issue('london', 'extendedKeyUsage=emailProtection')
    put(link.own.path, unfit.path.read_bytes())
    put(link.own.key, unfit.key.read_bytes())
    status, said = check_start(link.mta)
    assert status == 3 and 'not valid for TLS server' in said
    assert 'not valid for TLS server' in link.mta.start().wait_event(DOUBTFUL)[0]['text']


def test_a_certificate_is_taken_when_it_begins(link):
    path = one_file(link, link.own)
    begins = int(time.time()) + 3
    with link.event(READ):
        put(path, whole(link.ca.issue('early', days=(3 * SECOND, 9))))
        link.mta.process.send_signal(signal.SIGHUP)
    assert time.time() >= begins and shown(link) == 'early'


def test_a_list_that_would_do_worse_leaves_the_old_one(link):
    ca = link.ca
    lists = use_lists(link, ca.revocation_list(days=(-3, 7)))
    signed = der(ca.revocation_list())
    with link.call() as lasting:
        for octets, number, why in [
                (ca.revocation_list(days=(1, 7)), UNUSABLE, 'is not valid before'),
                (ca.revocation_list(days=(-2, -1)), UNUSABLE, 'expired on'),
                (signed[:-1] + bytes([signed[-1] ^ 1]), UNUSABLE, 'is not signed by that issuer'),
                (ca.revocation_list(extension='2.999.1=critical,ASN1:NULL'), UNUSABLE, 'critical extension'),
                (ca.delta_list(), UNUSABLE, 'without a base CRL'),
                (Certificate(ca.home, 'other', AUTHORITY).revocation_list(), DOUBTFUL,
                 'no longer contains the CRL from')]:
            assert why in link.replace(lists, octets, number)['detail']
            link.passes()
        lasting.release()
    assert not link.mta.events(WITHDRAWN)


def test_a_list_is_taken_when_it_begins_and_no_issuer_holds_up_another(link):
    other = Certificate(link.ca.home, 'other', AUTHORITY)
    lists = use_lists(link, other.revocation_list() + link.ca.revocation_list())
    begins = int(time.time()) + 3
    with link.event(READ):
        put(lists, other.revocation_list() + link.ca.revocation_list(days=(3 * SECOND, 9)))
        link.mta.process.send_signal(signal.SIGHUP)
    assert time.time() >= begins
    link.passes()
    octets = other.revocation_list(days=(-2, -1)) + link.ca.revocation_list(link.theirs)
    event = link.replace(lists, octets, UNUSABLE)
    assert 'CN=other expired on' in event['detail']
    link.fails('revoked', 'certificate')


@pytest.mark.parametrize('old, new, why', [
    ({'days': (-2, 7)}, {}, 'is older than the one dated'),
    ({'days': (-2, 7), 'number': 255}, {'number': 256}, 'is older than the one dated'),
    ({'days': (-1, 7), 'number': 1}, {'days': (-2, 7), 'number': 2}, 'has a lower number'),
    ({'days': (-3, 7)}, {'days': (-2, -1)}, 'is older than the one dated'),
    ({'number': 1}, {'days': (1, 7), 'number': 2}, 'is older than the one dated')],
    ids=['date', 'both', 'number', 'ended', 'early'])
def test_an_older_list_admits_nobody_again(link, old, new, why):
    older = link.ca.revocation_list(**old)
    lists = use_lists(link, link.ca.revocation_list(link.theirs, **new))
    for _ in range(2):
        event = link.replace(lists, older, UNUSABLE)
        assert why in event['detail'] and 'remains in use' in event['effect']
        link.fails('revoked', 'certificate')
    use_lists(link, older, 'on-purpose')
    link.passes()


def test_an_older_list_admits_nobody_after_a_crash(link):
    older = link.ca.revocation_list(days=(-2, 7))
    lists = use_lists(link, older)
    link.replace(lists, link.ca.revocation_list(link.theirs), READ)
    put(lists, older)
    for _ in range(2):
        assign(link.mta, link.stack, note=str(_))  # commits are in order
        link.mta.kill()
        assert 'is older than the one dated' in link.mta.start().run('status')[1]
        link.fails('revoked', 'certificate')
    use_lists(link, older, 'on-purpose')
    use_lists(link, older)
    link.mta.restart()
    link.passes()


def test_a_list_that_is_too_large_to_be_kept_is_missed_after_a_restart(link):
    older = link.ca.revocation_list(days=(-2, 7), number=1)
    with (link.ca.home / 'index').open('a') as index:
        index.writelines(f'R\t491231000000Z\t200101000000Z\t7{n:037X}\tunknown\t/CN={n}\n'
                         for n in range(7000))
    newer = link.ca.revocation_list(link.theirs, number=2)
    lists = use_lists(link, newer)
    put(lists, older)
    for _ in range(2):
        assert 'too large to save' in link.mta.restart().run('status')[1]
    assert 'are still accepted' in link.mta.events(UNUSABLE)[-1]['fields']['effect']
    link.replace(lists, newer, READ)
    assert 'is older' not in link.mta.run('status')[1] + link.mta.restart().run('status')[1]


def test_an_older_list_still_revokes_and_delays_no_other_issuer(link):
    other = Certificate(link.ca.home, 'other', AUTHORITY)
    second, third = other.issue('paris'), link.ca.issue('paris')
    assign(link.mta, link.connector, trust_anchors=put(other.home / 'anchors', pkcs7(other, link.ca)))
    lists = use_lists(link, link.ca.revocation_list(number=2) + other.revocation_list(number=1))
    older = link.ca.revocation_list(third, days=(-2, 7), number=1)
    event = link.replace(lists, older + other.revocation_list(second, number=2), UNUSABLE)
    assert 'CN=root is older' in event['detail']
    link.passes()
    for revoked in second, third:
        link.show(revoked)
        link.fails('revoked', 'certificate')


def test_a_delta_stays_until_something_newer_comes(link):
    ca = link.ca
    complete, first = ca.revocation_list(days=(-4, 7), number=1), ca.delta_list(days=(-3, 7), number=2)
    held = ca.delta_list(link.theirs, reason='certificateHold', days=(-2, 7), number=3)
    lists = use_lists(link, complete + held)
    for octets in complete + first, complete:
        assert 'is older than the delta dated' in link.replace(lists, octets, UNUSABLE)['detail']
        link.fails('revoked', 'certificate')
    link.replace(lists, ca.revocation_list(number=4) + first, READ)
    link.passes()


def test_an_authority_that_counts_anew_still_revokes(link):
    ca = link.ca
    lists = use_lists(link, ca.revocation_list(days=(-3, -2), number=9))
    link.replace(lists, ca.revocation_list(days=(-2, 7), number=5), READ)
    link.passes()
    event = link.replace(lists, ca.revocation_list(link.theirs, number=1), UNUSABLE)
    assert 'has a lower number' in event['detail']
    link.fails('revoked', 'certificate')


def test_pins_that_are_not_valid_yet_leave_the_old_ones(link):
    pins = put(link.ca.home / 'pins', link.theirs.path.read_bytes())
    assign(link.mta, link.connector, remote_certificates=pins)
    event = link.replace(pins, link.ca.issue('paris', days=(1, 9)).path.read_bytes(), UNUSABLE)
    assert 'not valid before' in event['detail']
    link.passes()


# ---- the rules of the machine ---------------------------------------------------------------------------

def start_with(link, rules):
    link.mta.prefix = ['env', f'OPENSSL_CONF={machine_rules(link.ca.home, rules)}']
    link.mta.start()


def agrees(link, *options):
    place = link.mta.place
    done = subprocess.run(['openssl', 's_client', '-connect', f'{place.address}:{place.port}', '-cert',
                           link.theirs.path, '-key', link.theirs.key, *options],
                          stdin=subprocess.DEVNULL, capture_output=True, timeout=HANGS, check=False)
    return b'Cipher is (NONE)' not in done.stdout and b'Cipher is' in done.stdout


def test_the_lowest_version_of_the_machine(unstarted):
    start_with(unstarted, 'MinProtocol = TLSv1.3')
    unstarted.passes()
    unstarted.show(unstarted.theirs, newest=ssl.TLSVersion.TLSv1_2)
    unstarted.fails('version', 'stack')


def test_the_ciphers_and_groups_of_the_machine_are_only_narrowed(unstarted):
    start_with(unstarted, 'MinProtocol = TLSv1\nCipherString = AES256\nGroups = P-256:P-384:ffdhe2048')
    assert [agrees(unstarted, '-groups', group) for group in ('P-384', 'X25519', 'ffdhe2048')] == [
        True, False, False]
    assert [agrees(unstarted, '-tls1_2', '-cipher', f'ECDHE-ECDSA-{cipher}')
            for cipher in ('AES256-GCM-SHA384', 'AES128-GCM-SHA256', 'AES256-SHA384')] == [True, False, False]


@pytest.mark.parametrize('groups, share', [('P-384:P-256:X25519', '001d0020'), ('P-384:P-256', '00170041'),
                                           ('P-384', '00180061')])
def test_a_call_proposes_the_cheapest_group_that_the_machine_allows(unstarted, groups, share):
    """share: the group and length with which a key share begins. The peer insists on P-384."""
    def note_hello(connection, direction, version, content, kind, octets):
        if direction == 'read' and (content, kind) == (22, 1):
            hellos.append(octets.hex())

    hellos = []
    unstarted.as_server.set_ecdh_curve('secp384r1')
    unstarted.as_server._msg_callback = note_hello
    start_with(unstarted, f'Groups = {groups}')
    unstarted.passes()
    assert re.search(f'0033.{{8}}{share}', hellos[0])


def test_the_security_level_of_the_machine(unstarted):
    link = unstarted
    start_with(link, 'CipherString = DEFAULT:@SECLEVEL=3')
    link.passes()
    weak = link.ca.issue('paris', key=['rsa:2048'])
    link.show(weak)
    link.fails('usage', 'certificate')
    assign(link.mta, link.connector, remote_certificates=weak.path)
    link.fails('usage', 'certificate')
