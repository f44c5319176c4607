# SPDX-License-Identifier: Apache-2.0
"""TLS between x400gw and x400d: mail in both directions, peers that must not pass, and renewal."""
import contextlib
import pathlib
import re
import signal
import ssl
import subprocess

import pytest

from harness.api import Api
from harness.ber import tlv
from harness.crossing import letter
from harness.mta import wait_for
from harness.p1client import P1Error
from harness.pki import AUTHORITY, Certificate, context, put
from harness.secured import CALL_FAILED, DOUBTFUL, IN_USE, READ, UNUSABLE, assign
from harness.steps import shut

pytestmark = pytest.mark.unrecorded('TLS hides P1')

OK, WAITS = '250 2.0.0', '451 4.4.1'
TLS_FAILED = 20508
SECRETS = b'confidential', b'of-the-gate', b'secret'  # the subject, and the two passwords


class Secured:
    """A crossing with TLS, and taps that keep all octets between x400d and the gateway."""

    def __init__(self, world, crossing):
        self.ca = Certificate(world.directory, 'root', AUTHORITY)
        self.of_mta, self.of_gateway = self.ca.issue('london'), self.ca.issue('gate')
        self.x = x = crossing({'tls': 'required', **self.of_gateway.attributes()}, tapped=True)
        self.gateway, self.mta, self.octets = x.gateway, x.mta, bytearray()
        x.to_mta.copy = x.to_gateway.copy = self.copy
        assign(x.mta, x.here.stack, tls='optional', **self.of_mta.attributes())
        assign(x.mta, 'to gate', tls='required', open_interval=3600)

    def copy(self, source, to):
        with contextlib.suppress(OSError):
            while octets := source.recv(65536):
                self.octets += octets
                to.sendall(octets)
        shut(source, to)

    def seen(self):
        return [secret for secret in SECRETS if secret in self.octets]

    def passes(self, body=b'hello\r\n'):
        messages, mails = len(self.mta.messages('ann')), len(self.x.server.mails)
        assert self.x.codes(letter(f'confidential {messages}', body)) == [OK]
        self.mta.wait_messages('ann', messages + 1)
        self.x.send(['eve'], 'confidential')
        self.x.wait_mails(mails + 1)

    def failures(self, count):
        """The first so many, without the gateway's repetitions. Both sides call again by themselves after a
        failure, but no call has two events."""
        def by_peer():
            failed = [event['fields'] for event in self.gateway.events(TLS_FAILED)]
            callers = [fields['peer'] for fields in failed if fields['direction'] == 'incoming']
            assert len(set(callers)) == len(callers), failed
            assert len(failed) - len(callers) <= self.x.to_mta.calls, failed
            found = list(dict.fromkeys((f['peer'], f['direction'], f['check']) for f in failed))
            return len(found) >= count and found
        return [failure[1:] for failure in wait_for(by_peer, f'{count} failures of TLS')[:count]]

    def fails(self, check):
        """In both directions, with one event for each. The mail waits."""
        [reply] = self.x.post(letter('confidential'))
        assert reply.startswith(WAITS) and "TLS failed; see the gateway's log for details" in reply
        self.x.send(['eve'], 'confidential')
        self.mta.wait_event(CALL_FAILED)
        assert self.failures(2) == [('outgoing', check), ('incoming', check)]
        assert (len(self.mta.queue()), self.mta.messages('ann'), self.x.server.mails) == (1, [], [])

    def restart_with(self, node):
        self.gateway.configure(node)
        self.gateway.restart()

    def reload(self, number, count=1):
        before = len(self.gateway.events(number))
        self.gateway.process.send_signal(signal.SIGHUP)
        return self.gateway.wait_event(number, before + count)[-1]['fields']

    def damage_certificate(self):
        """x400gw may notice the file before it is told to reload, and logs a fault only once, so the earlier
        events must be counted before the change."""
        before = len(self.gateway.events(UNUSABLE))
        put(self.of_gateway.path, b'damaged')
        self.gateway.process.send_signal(signal.SIGHUP)
        return self.gateway.wait_event(UNUSABLE, before + 1)[-1]['fields']


@pytest.fixture
def s(world, crossing):
    return Secured(world, crossing)


def test_mail_passes_both_ways_and_nothing_is_in_the_clear(s):
    s.passes()
    s.passes(b'a confidential line of a long mail\r\n' * 100000)
    assert len(s.octets) > 3500000 and s.seen() == [] and not s.gateway.events(TLS_FAILED)
    assert {(e['fields']['version'], e['fields']['subject']) for e in s.mta.events(IN_USE)} == {
        ('1.3', 'CN=gate')}


def test_the_same_taps_see_everything_with_tls_off(s):
    s.restart_with({'tls': 'off'})
    s.x.send(['eve'], 'confidential')
    assert s.failures(1) == [('incoming', 'handshake')]
    assign(s.mta, 'to gate', tls='off')
    assign(s.mta, s.x.here.stack, tls='off')
    s.mta.ctl('connector', 'open', 'to gate')
    s.x.wait_mails(1)
    s.passes()
    assert s.seen() == list(SECRETS)


def test_an_mta_with_a_wrong_name_is_refused(s):
    assign(s.mta, s.x.here.stack, **s.ca.issue('mta.example.net').attributes())
    s.fails('name')
    s.restart_with({'remote-certificate-name': 'mta.example.net'})
    s.mta.ctl('connector', 'open', 'to gate')
    s.x.wait_mails(1)
    s.passes()


def test_an_mta_from_an_untrusted_issuer_is_refused_unless_it_is_pinned(s, world):
    other = Certificate(world.directory, 'root', AUTHORITY).issue('london')
    s.restart_with({'trust-anchors': str(other.issuer.path)})
    s.fails('chain')
    s.restart_with({'trust-anchors': None, 'remote-certificates': str(s.of_mta.path)})
    s.mta.ctl('connector', 'open', 'to gate')
    s.x.wait_mails(1)
    s.passes()


def test_the_gateway_does_not_follow_an_mta_into_the_clear(s):
    assign(s.mta, 'to gate', tls='off')
    assign(s.mta, s.x.here.stack, tls='off')
    assert s.x.codes(letter('confidential')) == [WAITS]
    s.x.send(['eve'], 'confidential')
    assert s.failures(2) == [('outgoing', 'handshake'), ('incoming', 'required')]
    assert s.seen() == [] and len(s.mta.queue()) == 1


def test_callers_with_the_password_need_tls_and_a_certificate(s):
    def bind(tls):
        with s.x.call(tls=tls) as client:
            client.bind('london', 'secret')
            client.release()

    old = context(s.of_mta, s.ca, newest=ssl.TLSVersion.TLSv1_2)
    bind(old)
    s.restart_with({'allow-tls12': False})
    bind(context(s.of_mta, s.ca))
    for count, tls in enumerate([None, context(None, s.ca), old], 1):
        with pytest.raises((P1Error, OSError)):
            bind(tls)
        failures = s.failures(count)
    assert failures == [('incoming', check) for check in ('required', 'no-certificate', 'version')]


def test_mail_goes_on_after_a_restart_of_either(s):
    s.passes()
    s.gateway.restart()
    s.passes()
    s.mta.restart()
    s.passes()
    assert s.seen() == []


def test_a_renewed_certificate_is_shown_after_a_reload_and_a_damaged_one_is_not(s):
    def shown():
        return s.mta.events(IN_USE)[-1]['fields']['fingerprint']

    assert s.x.codes(letter('first')) == [OK]
    s.mta.wait_event(IN_USE)
    first, renewed = shown(), s.ca.issue('gate')
    put(s.of_gateway.key, renewed.key.read_bytes())
    put(s.of_gateway.path, renewed.path.read_bytes())
    assert s.reload(READ, 2)['attribute'] == 'certificate'
    assert s.x.codes(letter('second')) == [OK]
    wait_for(lambda: shown() != first, 'the MTA sees the new certificate')
    assert s.damage_certificate()['effect'] == 'the previously loaded version remains in use'
    s.passes()


def test_an_open_association_does_not_outlast_the_trust_in_its_peer(s, world):
    with s.x.call(tls=context(s.of_mta, s.ca)) as client:
        client.bind('london', 'secret')
        put(s.ca.path, Certificate(world.directory, 'other', AUTHORITY).path.read_bytes())
        assert s.gateway.wait_event(READ, 3)[-1]['fields']['attribute'] == 'trust-anchors'  # by itself
        with pytest.raises((P1Error, OSError)):
            client.transfer(tlv(0xa0, tlv(0x02, b'x')))
    assert s.failures(1) == [('incoming', 'chain')]


def test_an_idle_association_ends_with_the_trust_in_its_peer(s, world):
    # If the MTA shared the gateway's file, it could notice the change first and end the association itself.
    unchanged = world.directory / 'anchors-of-mta.pem'
    unchanged.write_bytes(s.ca.path.read_bytes())
    assign(s.mta, s.x.here.stack, trust_anchors=str(unchanged))
    s.x.send(['eve'], 'confidential')
    s.x.wait_mails(1)
    put(s.ca.path, Certificate(world.directory, 'other', AUTHORITY).path.read_bytes())
    assert s.failures(1)[0] == ('incoming', 'chain')


def test_a_certificate_that_the_mta_refuses_is_not_blamed_on_the_password(s):
    s.restart_with(s.ca.issue('wrong').attributes())
    [reply] = s.x.post(letter('confidential'))
    assert reply.startswith(WAITS) and "rejected the gateway's certificate" in reply
    s.restart_with(s.ca.issue('gate', days=(-9, -1)).attributes())
    [reply] = s.x.post(letter('confidential'))
    assert reply.startswith(WAITS) and 'TLS failed' in reply
    assert 'own certificate expired' in s.gateway.wait_event(TLS_FAILED)[0]['fields']['detail']


def test_the_check_refuses_a_certificate_for_another_name(s):
    wrong = s.ca.issue('wrong')
    s.gateway.configure(wrong.attributes())
    status, output = s.gateway.run('-t')
    assert status == 78 and 'is for wrong, not for gate' in output, output
    assign(s.mta, 'to gate', remote_certificate_name='wrong', tls='off')
    status, output = s.gateway.run('-t')
    assert status == 0 and 'mail cannot be transferred until the connector "to gate"' in output, output
    assign(s.mta, 'to gate', remote_certificate_name='', remote_certificates=str(wrong.path))
    assert s.gateway.run('-t')[0] == 0


def test_each_side_in_the_clear_points_to_tls(s):
    assign(s.mta, 'to gate', tls='off')
    assert 'may require TLS' in Api(s.mta).post('/v1/ping', {'connector': s.x.here.connector(s.x.gate)})[
        'refused']['summary']
    assign(s.mta, 'to gate', tls='required')
    assign(s.mta, s.x.here.stack, tls='required')
    s.restart_with({'tls': 'off'})
    assert 'the MTA may require TLS' in s.x.post(letter('confidential'))[0]


def test_a_key_that_everybody_can_read_is_warned_of(s):
    def warnings():
        return [e for e in s.gateway.events(20064) if e['fields']['measure'] == 'private-key']

    s.of_gateway.key.chmod(0o600)
    assert 'contains a private key' not in s.gateway.run('-t')[1]
    s.of_gateway.key.chmod(0o644)
    status, output = s.gateway.run('-t')
    assert status == 0
    assert f'{s.of_gateway.key}: contains a private key but is readable by everybody' in output
    s.gateway.restart()
    wait_for(warnings, 'the start warns')


def test_the_check_and_the_start_name_what_cannot_be_used(s):
    good, missing = dict(s.gateway.node), str(s.gateway.directory / 'missing')
    assert s.gateway.run('-t')[0] == 0
    s.gateway.stop()
    for change, text in [({'certificate': missing}, f'certificate cannot be used: {missing}: No such file'),
                         ({'private-key': missing}, f'certificate cannot be used: {missing}: No such file'),
                         ({'private-key': str(s.of_mta.key)}, 'certificate cannot be used'),
                         ({'trust-anchors': missing}, f'trust-anchors cannot be used: {missing}'),
                         ({'trust-anchors': None}, 'requires certificate, and either trust-anchors'),
                         ({'tls': None}, 'add tls: required'), ({'tls': 'optional'}, 'required')]:
        s.gateway.configure({**good, **change})
        for status, output in s.gateway.run('-t'), s.gateway.run():
            assert status == 78 and text in output, output
    s.gateway.configure({**good, **s.ca.issue('gate', days=(-9, -1)).attributes()})
    assert s.gateway.run('-t')[0] == 78
    s.gateway.start().wait_event(DOUBTFUL)  # the clock may be wrong, or the file about to be renewed


def writable_memory(pid):
    proc = pathlib.Path(f'/proc/{pid}')
    with open(proc / 'mem', 'rb') as memory:
        for start, end in re.findall(r'^(\w+)-(\w+) rw', (proc / 'maps').read_text(), re.M):
            memory.seek(int(start, 16))
            yield memory.read(int(end, 16) - int(start, 16))


@pytest.mark.needs('root')
@pytest.mark.plain('it reads all memory')
def test_only_the_main_process_has_the_key(s):
    def children(pid):
        return [int(child) for child in subprocess.run(
            ['pgrep', '-P', str(pid)], stdout=subprocess.PIPE, check=False).stdout.split()]

    def has_key(pid):
        return any(form in region for region in writable_memory(pid) for form in forms)

    text = s.of_gateway.openssl('pkey', '-in', s.of_gateway.key, '-text', '-noout').decode()
    number = bytes.fromhex(re.search(r'priv:(.*)pub:', text, re.S)[1].replace(':', ''))[-24:]
    forms = number, number[::-1], s.of_gateway.key.read_bytes().splitlines()[2]
    main = s.gateway.process.pid
    [maker] = children(main)
    s.reload(READ, 2)

    def converters_alive():
        assert s.x.codes(letter(f'mail {len(s.mta.messages("ann"))}')) == [OK]
        s.gateway.process.send_signal(signal.SIGSTOP)  # or it would end them when they are idle
        if not (found := children(maker)):
            s.gateway.process.send_signal(signal.SIGCONT)
        return found

    converters = wait_for(converters_alive, 'a converter waits')
    try:
        assert has_key(main) and not any(map(has_key, [maker, *converters]))
    finally:
        s.gateway.process.send_signal(signal.SIGCONT)
