# SPDX-License-Identifier: Apache-2.0
"""Who used an earlier release goes on: its store, its backup and its dump open whole, and their mail
arrives once. tests/upgrade/README.md describes the recordings."""
import bisect
import contextlib
import json
import os
import shutil
import types

import pytest

from conformance.test_recovery import Resumer
from harness import p1client, p7client as p7, random_filters
from harness.api import Api
from harness.ber import decode, integer, tlv
from harness.drop import FAULTY
from harness.mta import CtlError, wait_for
from harness.p1server import P1Server
from harness.received import Received
from harness.site import Place, site
from upgrade import peers, recording, store, users
from upgrade.breaks import unintended
from upgrade.compare import missing

DUPLICATE, RESUMED, KEPT_COPY_HELD = 20030, 20350, 20122  # event numbers
QUEUED = ('item', 'mts-id', 'kind', 'priority', 'state', 'connector', 'content-length', 'from')
FORMS = {'store.tar.xz': (), 'backup.tar.xz': (), 'database.dump.xz': pytest.mark.needs('postgresql')}

pytestmark = pytest.mark.unrecorded('the exchanges of other tests')


def over(*left_out, last=recording.releases('store.tar.xz')[-1].name):
    """A test for each recorded file, except those of releases that could not store its subject. What
    the last release has stored is also tested after x400d --copy-from has moved it to the other engine."""
    return pytest.mark.parametrize('upgraded', [
        *(pytest.param((release / name, False), id=f'{release.name}-{name.split(".")[0]}', marks=marks)
          for name, marks in FORMS.items() for release in recording.releases(name)
          if release.name not in left_out and recording.version(release.name) <= recording.version(last)),
        *(pytest.param((recording.HERE / last / name, True), id=f'copied-{name.split(".")[0]}',
                       marks=pytest.mark.needs('postgresql'))
          for name in ('store.tar.xz', 'database.dump.xz'))], indirect=True)


@pytest.fixture
def upgraded(world, request):
    """(today's MTA over the release's store, what the release said of it)"""
    with store.opened(world, *request.param) as (mta, was):
        if 'peers' in was:
            peers.kept_item(mta, was)
        yield mta, was


def ids(entries):
    return sorted(entry['mts-id'] for entry in entries)


@over()
def test_the_store_is_whole(upgraded, request):
    mta, was = upgraded
    file, is_copied = request.node.callspec.params['upgraded']
    if (file.parent.name, file.name, is_copied) == ('0.3.0', 'store.tar.xz', False):
        assert [event['fields']['schema'] for event in mta.events(20941)] == [6]
    queue = {item['item']: item for item in mta.queue()}
    if 'peers' in was:
        del queue[peers.kept_item(mta, was)['item']]
    for item in was['queue']:
        if item['mts-id'] == was.get('in-doubt', {}).get('mts-id'):
            item['state'] = 'ready'  # as all that was being sent is after a start
        assert not missing({name: item[name] for name in QUEUED}, queue[item['item']])
        assert queue[item['item']]['source'] == item['from']
    assert len(queue) == len(was['queue'])
    for box, entries in was['mailboxes'].items():
        now = mta.ctl('mailbox', 'list', box)
        assert [(entry['entry'], entry['mts-id'], entry['read']) for entry in now] == \
            [(entry['entry'], entry['mts-id'], entry['read']) for entry in entries]
        for entry in entries:
            assert store.content_digest(mta, box, entry['entry']) == entry['sha256']
    for mts_id, steps in was['track'].items():
        assert [step['action'] for step in mta.ctl('track', mts_id)] == \
            [step['action'] for step in steps]
    assert [event['number'] for event in mta.ctl('events', '--limit', 1000)][:len(was['events'])] \
        == [event['number'] for event in was['events']]


@over()
def test_the_configuration_holds_and_is_taken_again(upgraded, tmp_path):
    mta, was = upgraded
    assert not unintended(missing(was['export'], mta.ctl('export', '--secrets')))
    written = tmp_path / 'export.json'
    written.write_text(json.dumps(was['export']))
    assert mta.ctl('apply', '--replace', written)['changes'] == []


@over()
def test_its_mail_arrives_once(upgraded, world):
    mta, was = upgraded
    there = Place('paris', address=was['neighbour'], country='FR')
    mta.place.port = mta.listening_port()
    paris = world.mta(there, site(there, [mta.place], users=('carl', 'dora'))).start()
    mta.ctl('set', 'to paris', f'remote-port={there.port}')
    held = [item['item'] for item in mta.queue() if item['state'] in ('held', 'deferred')
            and item['kind'] == 'message']
    mta.ctl('queue', 'release', '--now', *held)
    mta.ctl('connector', 'open', 'to paris')
    sent = was['sent']
    wait_for(lambda: not mta.ctl('queue', 'list', '--connector', 'to paris')['total'], 'all has left')
    assert ids(paris.messages('carl')) == sorted(sent[name] for name in ('ready', 'large', 'held'))
    assert ids(paris.messages('dora')) == sorted(sent[name] for name in ('ready', 'listed') if name in sent)
    assert len(paris.reports('carl')) == 1
    large = paris.run('mailbox', 'export', 'carl', store.entry_of(paris, 'carl', sent['large']), '--part', 1)
    assert large[1].replace('\r\n', '\n') == store.LARGE.replace('\r\n', '\n')
    wait_for(lambda: sent['deferred'] in ids(mta.messages('bob')), 'the deferred message is delivered')
    assert ids(mta.messages('bob')).count(sent['deferred']) == 1
    if 'probe' in sent:
        wait_for(lambda: sent['probe'] in [report['subject-mts-id'] for report in mta.reports('ann')],
                 'the probe is answered')
    paris.stop()


@over()
def test_what_it_had_received_is_known(upgraded):
    """A neighbour that did not hear our acknowledgement sends the same octets again."""
    mta, was = upgraded
    before = len(mta.messages('bob'))
    with p1client.P1Client(mta.place.address, mta.listening_port(), source=was['neighbour']) as client:
        client.bind('paris', 'secret')
        client.transfer(bytes.fromhex(was['received']))
        client.release()
    mta.wait_event(DUPLICATE)
    assert len(mta.messages('bob')) == before


@over()
def test_what_it_had_delivered_is_known_in_other_octets(upgraded):
    """Then the digest of the APDU is of no use, and the claim of the recipient has to be found."""
    mta, was = upgraded
    before = len(mta.messages('bob'))
    [message] = decode(bytes.fromhex(was['received']))
    envelope, content = message.members
    reordered = tlv(envelope.tag, *(member.encoded() for member in reversed(envelope.members)))
    with p1client.P1Client(mta.place.address, mta.listening_port(), source=was['neighbour']) as client:
        client.bind('paris', 'secret')
        client.transfer(tlv(message.tag, reordered, content.encoded()))
        client.release()
    assert len(mta.messages('bob')) == before
    mta.wait_event(DUPLICATE)


@over('0.1.0')
def test_a_half_received_transfer_is_resumed(upgraded):
    mta, was = upgraded
    half = was['half']
    octets = bytes.fromhex(half['head']) + half['line'].encode() * half['lines']
    paris = store.caller(mta, Place('paris', was['neighbour'], store.NOWHERE))
    broken = types.SimpleNamespace(name=half['connection'].encode())
    broken.identifier = lambda: Resumer.identifier(broken)
    before = len(mta.messages('bob'))
    with Resumer(paris, broken) as client:
        client.send(octets, after=half['confirmed'])
    assert mta.wait_event(RESUMED)
    assert len(mta.messages('bob')) == before + 1
    assert mta.run('mailbox', 'export', 'bob', 'last', binary=True)[1] == Received(octets).content


@over('0.1.0')
def test_a_message_in_doubt_stays_on_its_way_and_is_repeated_in_the_same_octets(upgraded):
    """Only so does the neighbour know it for a duplicate."""
    mta, was = upgraded
    [item] = [item for item in mta.queue() if item['mts-id'] == was['in-doubt']['mts-id']]
    order = {'action': 'reroute', 'ids': [item['id']], 'to': mta.place.connector(store.places()[1])}
    [why] = Api(mta).post('/v1/queue/orders', order, dry_run=1)['skipped']
    assert 'twice' in why
    rome, taken = Place('rome', was['doubter']), []
    with contextlib.closing(P1Server(rome, taken.append)):
        mta.ctl('set', 'to rome', f'remote-port={rome.port}')
        mta.ctl('connector', 'open', 'to rome')
        wait_for(lambda: item['mts-id'] not in ids(mta.queue()), 'Rome has confirmed it')
    assert [octets.hex() for octets in taken] == [was['in-doubt']['octets']]


@over('0.1.0')
def test_what_operators_left_is_there_and_a_revision_is_taken_back(upgraded):
    mta, was = upgraded
    # These two are not stored. They are today's wording for the event's stored number and fields.
    for member in 'action', 'summary':
        was['administration']['acknowledged'].pop(member, None)
    assert not missing(was['administration'], store.administration(mta, was['marked']))
    [named] = [r for r in was['administration']['revisions'] if r['comment'] == 'a name for Bob']
    assert 'Bob' in str(mta.ctl('show', 'bob'))
    mta.ctl('revision', 'revert', named['revision'])
    assert 'Bob' not in str(mta.ctl('show', 'bob'))


@over('0.1.0')
def test_nothing_that_was_done_once_is_done_again(upgraded):
    """A submission with its key, and a receipt. A receipt that is still owed is sent."""
    mta, was = upgraded
    before = {user: len(mta.entries(user)) for user in ('ann', 'dan')}
    content = mta.run('mailbox', 'export', 'dan', store.entry_of(mta, 'dan', was['keyed']), binary=True)[1]
    assert store.submit_with_key(mta, content) == was['keyed']
    confirmed, unconfirmed = (store.entry_of(mta, 'dan', was['sent'][name])
                              for name in ('confirmed', 'unconfirmed'))
    assert mta.run('mailbox', 'confirm', 'dan', confirmed)[0] == 1
    assert {user: len(mta.entries(user)) for user in before} == before
    mta.ctl('mailbox', 'confirm', 'dan', unconfirmed)
    wait_for(lambda: len(mta.entries('ann')) == before['ann'] + 1, 'the receipt arrives')


@over('0.1.0', '0.2.0')
def test_users_keep_their_numbers_their_settings_and_their_mail(upgraded, request):
    mta, was = upgraded
    file, _ = request.node.callspec.params['upgraded']
    was = was['users']
    with users.terminals(mta) as terminals:
        eva = terminals.p7('eva', password=users.OWN_PASSWORD)
        assert p7.number_in(eva.bound, 5), 'the bind tells of the missed alert'
        listed = eva.list(children=True)
        # The last entry gets its number only now: after the deleted 6, and after a leap in a restored dump.
        last = listed[-1].number
        assert last > 1_000_000 if file.name == 'database.dump.xz' else last == 7
        assert set(listed[0].values) == {p7.SUBJECT, p7.STATUS}
        assert {entry.number: entry[p7.STATUS].number() for entry in listed} == \
            {1: p7.PROCESSED, 2: p7.LISTED, 3: p7.NEW, 4: p7.NEW, 5: p7.NEW, last: p7.NEW}
        assert eva.fetch(1, p7.CONTENT)[p7.CONTENT].octets().hex() == was['fetched']
        users.send(mta, 'eva', 'no alert')
        users.send(mta, 'eva', 'alert', 'x', '--priority', 'urgent')
        identifier, entry = eva.alert()
        assert (identifier, entry.number, entry[p7.SUBJECT].octets()) == (users.ALERT, last + 2, b'alert')

        fay = terminals.p3('fay', password=users.OWN_PASSWORD)
        assert b'short' in fay.take().content
        fay.register(tlv(0xa1, integer(2 * users.LONGEST)))
        assert b'too long' in fay.take().content
        before = len(mta.queue())
        fay.cancel(types.SimpleNamespace(identifier=bytes.fromhex(was['deferred'])))
        wait_for(lambda: len(mta.queue()) == before - 1, 'the deferred message is cancelled')
    assert not missing(was['remains'], mta.ctl('orphans', 'list')) and not mta.entries('gus')
    mta.ctl('orphans', 'give', was['remains'][0]['id'], 'gus')
    assert ids(mta.entries('gus')) == [was['left']]


@over('0.1.0', '0.2.0', '0.3.0')
def test_the_encoding_that_a_peer_has_shown_is_still_used(upgraded):
    mta, was = upgraded
    assert not unintended(missing(was['encodings'], peers.learned(mta)))
    with peers.running(mta, 'oslo') as peer:
        peers.send_with_extension(mta, 'oslo')
        assert len(peer.received) == 1 and not peer.unread


@over('0.1.0', '0.2.0', last='0.3.0')
def test_guesses_about_peers_are_forgotten_and_a_discarded_message_is_held(upgraded):
    mta, was = upgraded
    assert {one['extensions'] for one in peers.learned(mta).values()} == {'unknown'}
    with peers.running(mta, 'oslo') as peer:
        peers.speak(mta, peer, peer.internal_trace())
        peers.send_with_extension(mta, 'oslo')
        assert len(peer.received) == 1 and not peer.unread
    discarded = Received(bytes.fromhex(was['peers']['discarded']))
    mta.restart()
    kept = peers.kept_item(mta, was)
    assert kept['state'] == 'held' and 'extensions' in kept['reason']
    mta.ctl('set', 'to madrid', 'extensions=explicit')
    mta.ctl('queue', 'release', kept['item'])
    assert not peers.kept_item(mta, was)['expires-ms'], 'a report of failure would mostly be wrong'
    with peers.running(mta, 'madrid') as madrid:
        mta.ctl('connector', 'open', 'to madrid')
        wait_for(lambda: madrid.received, 'the kept copy is sent')
        peers.wait_sent(mta, 'madrid')
        [again] = madrid.take()
    assert (again.identifier, again.content) == (discarded.identifier, discarded.content)


def test_a_kept_copy_becomes_one_item_wherever_the_upgrade_is_killed(world):
    """A bisection of the bytes that x400d may write moves the kills to both sides of the conversion."""
    def is_held():
        with contextlib.suppress(CtlError):
            return was['peers']['kept'] in ids(mta.queue())

    def is_converted_within(limit):
        mta.kill()
        shutil.rmtree(mta.store)
        recording.unpack(archive, mta.directory)
        mta.prefix = ['env', f'LD_PRELOAD={os.environ["LD_PRELOAD"]} {FAULTY}', f'KILL_AFTER_BYTES={limit}']
        mta.spawn()
        wait_for(lambda: not mta.running or is_held(), 'x400d is killed, or holds the copy')
        mta.kill()
        mta.prefix, conversions = usual_prefix, len(mta.events(KEPT_COPY_HELD))
        assert peers.kept_item(mta.start(), was)['state'] == 'held'
        assert ids(mta.restart().queue()) == sorted([*ids(was['queue']), was['peers']['kept']])
        return len(mta.events(KEPT_COPY_HELD)) == conversions

    archive = recording.HERE / '0.3.0/store.tar.xz'
    with store.opened(world, archive) as (mta, was):
        usual_prefix, limits = mta.prefix, range(0, 8 << 20, 8192)
        assert 0 < bisect.bisect_left(limits, True, key=is_converted_within) < len(limits)


@pytest.mark.needs('postgresql')
def test_the_size_quota_applies_before_the_totals_have_been_added(world):
    """The lock delays the upgrade of the schema, as the counting of a large database does."""
    with store.unpacked(world, recording.HERE / '0.8.0/database.dump.xz') as (mta, server, _), \
            server.transaction('LOCK x400.deliveries IN ROW EXCLUSIVE MODE'):
        store.wait_ready(mta.start())
        mta.ctl('add', 'mailbox', 'zoe', 'size-quota=1M')
        for number in range(10):
            mta.send('zoe', ['zoe'], str(number), 'x' * 120_000)
        mta.wait_reports('zoe', 1)
        assert len(mta.messages('zoe')) == 9
        assert server.sql("SELECT value FROM x400.meta WHERE name = 'schema'") == '2'
        mta.stop()


@over()
def test_ruling_records_out_before_parsing_changes_no_result(upgraded):
    random_filters.compare(upgraded[0], 1, 60)
