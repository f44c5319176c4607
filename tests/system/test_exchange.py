# SPDX-License-Identifier: Apache-2.0
"""Two MTAs exchange messages, probes and reports: modes, sizes, numbers of recipients."""
import os
import subprocess

import pytest

from harness import apdu
from harness.mta import X400DUMP, CtlError, wait_for
from harness.p1client import MODES, P1Client
from harness.site import Place, site

MIB = 1024 * 1024
TEMPORARY = 6  # exit status of x400ctl


@pytest.mark.parametrize('mode', MODES)
def test_message_and_delivery_report(world, mode):
    """A message goes over, its delivery report comes back, and both ends call the other."""
    london, paris = world.pair(conformance=mode)
    sent = london.send(london.place.user('ann'), [paris.place.user('bob')], 'Bonjour', 'a text\r\n',
                       '--report', 'delivery')
    [arrived] = paris.wait_messages('bob', 1)
    assert arrived['mts-id'] == sent
    [report] = london.wait_reports('ann', 1)
    shown = london.ctl('mailbox', 'read', london.place.mailbox('ann'), report['entry'])
    assert sent in str(shown)
    for mta in (london, paris):
        mta.wait_idle()


@pytest.mark.parametrize('mode', MODES)
def test_probe_is_answered(world, mode):
    london, paris = world.pair(conformance=mode)
    answer = london.ctl('probe', '--from', london.place.user('ann'), '--to',
                        paris.place.user('bob'), '--report', 'delivery')
    [report] = london.wait_reports('ann', 1)
    shown = london.ctl('mailbox', 'read', london.place.mailbox('ann'), report['entry'])
    assert answer['mts-id'] in str(shown)
    assert not paris.entries('bob')


@pytest.mark.parametrize('mode', MODES)
def test_unknown_recipient_is_reported(world, mode):
    """The non-delivery report says unrecognised-OR-name (X.411: unable-to-transfer 1, 0)."""
    london, paris = world.pair(conformance=mode)
    sent = london.send(london.place.user('ann'), [paris.place.user('nobody')])
    [report] = london.wait_reports('ann', 1)
    shown = str(london.ctl('mailbox', 'read', london.place.mailbox('ann'), report['entry']))
    assert sent in shown
    assert 'unrecognised-OR-name' in shown
    assert not paris.entries('bob')


def test_a_malformed_recipient_costs_the_others_nothing(world, tmp_path):
    """An address with two surnames: its originator hears of it, and x400dump says what is wrong."""
    place, paris = Place('london'), Place('paris', country='FR')
    ann, bob = place.user('ann'), place.user('bob')
    mta = world.mta(place, site(place, [(paris, {'originators': [ann]})])).start()
    octets = apdu.message(ann, [bob, '/G=Tom' + ann], 'X1', apdu.ipm(ann, [bob], 'Hello', b'x'))
    octets = octets.replace(b'\x81\x03Tom', b'\x80\x03Tom')
    with P1Client(place.address, place.port, source=paris.address) as client:
        client.bind('paris', paris.password)
        client.transfer(octets)
        client.release()
    mta.wait_messages('bob', 1)
    mta.wait_reports('ann', 1)
    good, bad = mta.ctl('mailbox', 'read', 'ann', 'last')['results']
    assert good['delivered'] and (bad['reason'], bad['diagnostic']) == (1, 14)
    assert not mta.messages('ann') and not mta.queue()
    (tmp_path / 'apdu').write_bytes(octets)
    dump = subprocess.run([X400DUMP, tmp_path / 'apdu'], capture_output=True, text=True, check=False)
    assert 'recipient 2 cannot be read: surname is malformed' in dump.stdout


@pytest.mark.parametrize('mode', MODES)
def test_two_way_alternate(world, mode):
    """Both directions share one association."""
    london, paris = world.pair(conformance=mode, **{'two-way-alternate': True})
    for n in range(3):
        london.send(london.place.user('ann'), [paris.place.user('bob')], f'there {n}')
        paris.send(paris.place.user('bob'), [london.place.user('ann')], f'back {n}')
    paris.wait_messages('bob', 3)
    london.wait_messages('ann', 3)


@pytest.mark.parametrize('size', [1, 1000, 32 * 1024, 30 * 1024 * 5 + 1, MIB,
                                  16 * MIB, pytest.param(64 * MIB, marks=pytest.mark.needs('minutes'))])
def test_contents_arrive_as_they_left(world, tmp_path, size):
    london, paris = world.pair()
    body = tmp_path / 'body'
    body.write_bytes(os.urandom(size))
    london.send(london.place.user('ann'), [paris.place.user('bob')], 'sized', '',
                '--attach', body)
    [arrived] = paris.wait_messages('bob', 1, seconds=120)
    code, content, _ = paris.run('mailbox', 'export', paris.place.mailbox('bob'), arrived['entry'],
                                 binary=True)
    assert code == 0
    assert body.read_bytes() in content


def test_memory_is_bounded_whatever_the_size(world, tmp_path):
    """The same MTAs carry 64 MiB with hardly more memory than 1 MiB."""
    london, paris = world.pair()
    body = tmp_path / 'body'
    sizes = {}
    for size in (MIB, 64 * MIB):
        body.write_bytes(b'x' * size)
        before = len(paris.messages('bob'))
        london.send(london.place.user('ann'), [paris.place.user('bob')], 'sized', '',
                    '--attach', body)
        paris.wait_messages('bob', before + 1, seconds=120)
        sizes[size] = [mta.memory_kib() for mta in (london, paris)]
    for small, large in zip(sizes[MIB], sizes[64 * MIB]):
        assert large - small < 16 * 1024, f'{small} KiB, then {large} KiB'


@pytest.mark.parametrize('count', [1, 2, 50, 500])
def test_recipients(world, count):
    """Every recipient gets it once, in one transfer."""
    users = [f'user{n}' for n in range(count)]
    london, paris = world.pair(users=['ann', *users])
    london.send(london.place.user('ann'), [paris.place.user(user) for user in users])
    for user in users:
        assert len(paris.wait_messages(user, 1)) == 1
    assert len(paris.wait_event(272)) == 1


def test_urgent_goes_first(world):
    """What waits while the connector is closed leaves by priority, then by age."""
    london, paris = world.pair(schedule='never')
    sent = {}
    for priority in ('non-urgent', 'normal', 'urgent'):
        for n in range(2):
            sent[priority, n] = london.send(london.place.user('ann'), [paris.place.user('bob')],
                                            'order', 'x', '--priority', priority)
    assert len(london.queue()) == 6
    for mta, other in ((paris, london), (london, paris)):
        mta.ctl('set', mta.place.connector(other.place), 'schedule=always', 'max-associations=1',
                'urgent-associations=0')
    paris.wait_messages('bob', 6)
    assert [event['fields']['mts-id'] for event in paris.wait_event(272, 6)] == [
        sent[priority, n] for priority in ('urgent', 'normal', 'non-urgent') for n in range(2)]


def test_queue_waits_for_the_peer(world):
    """Nothing is lost while the other side is down; the connector says why it waits."""
    london, paris = world.pair()
    paris.stop()
    london.send(london.place.user('ann'), [paris.place.user('bob')])
    wait_for(lambda: 'refused' in str(london.ctl('connector', 'list')), 'the connector tells why')
    assert len(london.queue()) == 1
    paris.start()
    paris.wait_messages('bob', 1)
    london.wait_idle()


def test_stop_ends_associations_in_order(world):
    """SIGTERM releases; the other side sees an end, not a failure."""
    london, paris = world.pair()
    london.send(london.place.user('ann'), [paris.place.user('bob')])
    paris.wait_messages('bob', 1)
    london.stop()
    paris.wait_event(20021)
    assert not paris.events(1294)


def test_a_full_disk_refuses_for_now_and_keeps_what_it_has(world):
    """New messages wait at the sender; when there is room again they come, without help."""
    london, paris = world.pair()
    server = '/o=Test/ou=paris/cn=Configuration/cn=Servers/cn=paris'
    paris.ctl('set', server, 'minimum-free-disk=67108864')
    paris.wait_event(9411)
    london.send(london.place.user('ann'), [paris.place.user('bob')])
    wait_for(lambda: [i['attempts'] for i in london.queue()] not in ([], [0]), 'a first attempt')
    assert paris.wait_event(1294)[0]['fields']['detail'] == 'the disk is nearly full'
    with pytest.raises(CtlError) as refused:
        paris.send(paris.place.user('bob'), [london.place.user('ann')])
    assert refused.value.code == TEMPORARY
    assert not paris.messages('bob')
    paris.ctl('set', server, 'minimum-free-disk=1')
    paris.wait_messages('bob', 1)
    london.wait_idle()


def test_debug_level_shows_how_the_protocol_went(world):
    london, paris = world.pair()
    london.send(london.place.user('ann'), [paris.place.user('bob')])
    paris.wait_messages('bob', 1)
    wait_for(lambda: 'sent and acknowledged' in [e['fields']['step'] for e in london.events(20099)],
             'the step at the sender')
    assert [e['fields']['step'] for e in paris.events(20099)][:3] == [
        'the peer requested an association', 'the peer started a transfer', 'the peer completed the transfer']
    assert '20099' not in london.log.read_text()  # stderr has level info


@pytest.mark.parametrize('body_parts, expected', [
    ('', [b'Gr\xc8u\xfbe aus London']),
    ('ia5-text,general-text', [b'charset=ISO-8859-1', b'Gr=FC=DFe aus London'])], ids=['teletex', 'mime'])
def test_peers_of_1984_get_contents_of_1984(world, body_parts, expected):
    london, paris = world.pair(conformance='1984')
    london.ctl('set', london.place.connector(paris.place), f'body-parts={body_parts}')
    text = 'Grüße aus London\r\n'
    london.send(london.place.user('ann'), [paris.place.user('bob')], 'Hello', text)
    [arrived] = paris.wait_messages('bob', 1)
    content = paris.run('mailbox', 'export', paris.place.mailbox('bob'), arrived['entry'],
                        binary=True)[1]
    assert all(octets in content for octets in expected)
