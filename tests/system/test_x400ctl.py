# SPDX-License-Identifier: Apache-2.0
"""x400ctl as people use it, on running MTAs."""
import http.client
import json
import os
import pathlib
import pty
import re
import socket
import subprocess

import pytest

from harness import apdu
from harness.ber import bits, integer, tlv
from harness.mta import HANGS, OUR_USER, X400CTL, CtlError, wait_for
from harness.p1client import P1Client
from harness.site import Place, site

COMPLETION = pathlib.Path(__file__).parents[2] / 'dist/x400ctl.bash'
MIB = 1024 * 1024
REFUSED, USAGE = 1, 2


def last_text(mta, user):
    """The newest message of a mailbox, as people read it."""
    return mta.ctl('mailbox', 'read', user, 'last')['text']


@pytest.fixture
def pair(world):
    """London and Paris, and a message from Ann to Bob that has arrived."""
    london, paris = world.pair()
    london.send(london.place.user('ann'), [paris.place.user('bob')], 'One', 'the first\r\n')
    paris.wait_messages('bob', 1)
    return london, paris


def test_answer_and_forward_a_stored_message(pair):
    """Body parts in order; identifiers as "mailbox read" shows them."""
    london, paris = pair
    ann, bob = london.place.user('ann'), paris.place.user('bob')
    first = re.search(r'^Message: +(.*)$', last_text(paris, 'bob'), re.M)[1]
    paris.send(bob, [ann], 'Two', 'see below\r\n', '--forward-entry', 'bob:last',
               '--in-reply-to', first, '--related', first, '--related', 'Y2', '--obsoletes', 'X1')
    london.wait_messages('ann', 1)
    text = last_text(london, 'ann')
    assert f'In reply to:  {first}\n' in text
    assert f'Related to:   {first}\n' in text and 'Related to:   Y2\n' in text
    assert 'Obsoletes:    X1\n' in text
    assert re.search(r'\[1\] ia5-text\s+see below\s+\[2\] message.*the first', text, re.S)


def test_a_reader_gets_the_message_and_not_its_envelope(pair, tmp_path):
    """But for who sent it, if the message names somebody else."""
    london, paris = pair
    ann, bob, content = london.place.user('ann'), paris.place.user('bob'), tmp_path / 'content'
    code, shown, _ = paris.run('mailbox', 'read', 'bob', 'last')
    assert code == 0 and re.fullmatch(
        r'Date: .*\nMessage: .*\nFrom: .*\nTo: .*\nSubject: +One\n\n\[1\] ia5-text\nthe first\s+', shown)
    assert 'encoded-information-types' in paris.run('mailbox', 'read', 'bob', 'last', '--envelope')[1]
    assert paris.run('mailbox', 'export', 'bob', 'last', '--output', content)[0] == 0
    paris.ctl('send', '--from', bob, '--to', ann, '--content', content, '--content-type', 'p2')
    london.wait_messages('ann', 1)
    assert f'\nSent by:      {bob}\n' in london.run('mailbox', 'read', 'ann', 'last')[1]


def test_a_refused_export_leaves_the_file_alone(world, tmp_path):
    mta = world.single()
    kept, new, empty = (tmp_path / name for name in ('kept', 'new', 'empty'))
    kept.write_text('precious')
    empty.touch()
    mta.send(mta.place.user('ann'), [mta.place.user('bob')], 'One', 'x', '--attach', empty)
    mta.wait_messages('bob', 1)

    def export(file, *what):
        return mta.run('mailbox', 'export', *what, '--output', file)[0]

    for what in (('bob', 999), ('nobody', 'last'), ('bob', 'last', '--part', 3)):
        assert export(kept, *what) == export(new, *what) == REFUSED
        assert kept.read_text() == 'precious' and not new.exists()
    assert export(new / 'below', 'bob', 'last') == USAGE
    assert export('/dev/full', 'bob', 'last') == REFUSED
    assert export(kept, 'bob', 'last', '--part', 2) == 0 and kept.read_bytes() == b''


def test_nobody_learns_of_a_blind_copy(pair):
    """Not from the heading, not from an envelope; he himself sees why he got it."""
    london, paris = pair
    ann, bob = (paris.place.user(user) for user in ('ann', 'bob'))
    sender = london.place.user('ann')
    sent = london.ctl('send', '--from', sender, '--to', ann, '--bcc', bob, '--bcc', sender,
                      '--disclose', '--subject', 'Secret', '--text', 'x')
    assert [copy['address'] for copy in sent['blind-copies']] == [bob, sender]
    paris.wait_messages('ann', 1)
    paris.wait_messages('bob', 2)
    london.wait_messages('ann', 1)
    seen = paris.ctl('mailbox', 'read', 'ann', 'last')
    assert 'Bcc' not in seen['text'] and 'Bob' not in json.dumps(seen)
    for mta, user in ((paris, 'bob'), (london, 'ann')):
        text = last_text(mta, user)
        assert 'Subject:      Secret\n' in text and len(re.findall('^Bcc:', text, re.M)) == 1
        assert len(re.findall('^To:', text, re.M)) == 1


def test_who_sent_what_and_what_became_of_it(pair):
    """By address, by time, and by what partners or reports give of an identifier."""
    london, paris = pair
    ann, bob = london.place.user('ann'), paris.place.user('bob')
    nobody = paris.place.user('nobody')
    sent = london.send(ann, [bob, nobody], 'Two')
    london.wait_reports('ann', 1)
    assert london.run('mailbox', 'read', 'ann', 'last')[1].endswith(
        f'\nNot delivered to {nobody}: unable-to-transfer, unrecognised-OR-name, '
        'there is no such recipient\n')
    london.ctl('connector', 'disable', 'to-paris')
    kept = [london.send(ann, [bob]) for _ in range(2)]
    items = {item['mts-id']: item['item'] for item in london.queue()}
    london.ctl('queue', 'delete', items[kept[0]])
    london.ctl('queue', 'return', items[kept[1]])
    london.wait_reports('ann', 2)

    found = london.ctl('track', '--from', ann, '--to', 'S=Bob', '--since', 'yesterday')['messages']
    outcomes = {m['mts-id']: {r['address'].split('/')[1]: r.get('step', r['outcome'])
                              for r in m['recipients']}
                for m in found}
    assert outcomes[sent] == {'S=bob': 'sent', 'S=nobody': 'not-delivered'}
    assert outcomes[kept[0]] == {'S=bob': 'deleted'}
    assert outcomes[kept[1]] == {'S=bob': 'returned'}
    assert len(found) == 4 and {m['user'] for m in found} == {OUR_USER}
    code, out, _ = london.run('track', '--to', 'S=Nobody')
    assert code == 0 and 'unable-to-transfer/unrecognised-OR-name' in out
    assert london.run('track', '--until', 'yesterday')[0] == REFUSED
    code, _, told = london.run('track', ann)
    assert code == REFUSED and 'to search by address, use --from or --to' in told
    report = str(london.ctl('mailbox', 'list', 'ann')[-1]['entry'])
    assert london.run('mailbox', 'delete', 'ann', 'last')[1] == f'{report} deleted\n'

    local = sent.split(';')[1].rstrip(']')
    whole = london.ctl('track', sent)
    assert [step['action'] for step in whole] == ['submitted', 'transfer-out', 'reported-failed']
    assert london.ctl('track', local) == whole == london.ctl('track', f'c=GB;l={local}')
    assert {'deleted'} < {step['action'] for step in london.ctl('track', kept[0])}


def redirected(address, intended):
    """A recipient that somebody else's message was redirected to, as an MTA on the way writes him."""
    history = tlv(0x30, tlv(0x30, tlv(0x30, apdu.orname(intended), apdu.utc()), integer(0, 0x0a)))
    extension = tlv(0x30, integer(25, 0x80), tlv(0xa2, history))
    return tlv(0x31, apdu.orname(address), integer(1, 0x80), bits('10101000', 0x81),
               tlv(0xa3, extension))


def test_a_report_says_whom_a_redirected_message_was_meant_for(world, monkeypatch):
    place, neighbour = Place('london'), Place('paris', country='FR')
    mta = world.mta(place, site(place, [(neighbour, {'originators': ['ann']})])).start()
    ann, nobody, bob = (place.user(user) for user in ('ann', 'nobody', 'bob'))
    monkeypatch.setattr(apdu, 'recipient', lambda text, *_: redirected(text, bob))
    with P1Client(place.address, place.port, source=neighbour.address) as client:
        client.bind('paris', neighbour.password)
        client.transfer(apdu.message(ann, [nobody], 'X1', apdu.ipm(ann, [nobody], 'Lunch', b'x')))
        client.release()
    mta.wait_reports('ann', 1)
    [result] = mta.ctl('mailbox', 'read', 'ann', 'last')['results']
    assert 'S=nobody' in result['address'] and 'S=bob' in result['intended']


@pytest.mark.unrecorded('what is damaged on purpose')
def test_who_cannot_release_is_told_what_to_do(world):
    """Of an APDU in quarantine, by how much of it can be read."""
    place, neighbour = Place('london'), Place('paris', country='FR')
    mta = world.mta(place, site(place, [neighbour])).start()
    ann, bob = place.user('ann'), neighbour.user('bob')
    whole = apdu.message(bob, [ann], 'X1', apdu.ipm(bob, [ann], 'Lunch', b'x'))
    for count, damaged in enumerate((whole[:-3], whole[:30]), 1):
        with P1Client(place.address, place.port, source=neighbour.address) as client:
            client.bind('paris', neighbour.password)
            client.transfer(damaged)
            client.release()
        wait_for(lambda count=count: len(mta.queue()) == count, 'it is in quarantine')
    good, bad = (item['item'] for item in mta.queue())
    assert [item['expires-ms'] for item in mta.queue()] == [0, 0]  # never
    for item, order in (good, 'return'), (bad, 'delete'):
        assert f'queue {order} {item}' in mta.run('--brief', 'queue', 'show', item)[1]
    for item in (good, bad):
        code, _, told = mta.run('queue', 'release', item)
        assert code == REFUSED and 'return it to its originator, or delete it' in told
    code, _, told = mta.run('queue', 'return', bad)
    assert code == REFUSED and 'the message cannot be bounced, only deleted' in told
    assert mta.run('queue', 'delete', bad)[0] == 0 == mta.run('queue', 'return', good)[0]


def test_units_are_those_of_numbers(pair):
    """A selector is no number of octets, though its length is given in octets."""
    london, paris = pair
    london.ctl('set', london.place.connector(paris.place), 'outgoing-t-selector=PARIS')
    paris.ctl('set', paris.place.stack, 't-selector=PARIS')
    _, shown, _ = london.run('show', london.place.connector(paris.place))
    assert re.search(r'^outgoing-t-selector +PARIS +- +here$', shown, re.M)
    assert re.search(r'^checkpoint-size +30 +KiB +default$', shown, re.M)


def test_forward_a_file_and_a_bilateral_part(pair, tmp_path):
    london, paris = pair
    ann, content, octets = london.place.user('ann'), tmp_path / 'content', tmp_path / 'octets'
    octets.write_bytes(bytes(range(256)))
    assert paris.run('mailbox', 'export', 'bob', 'first', '--output', content)[0] == 0
    london.ctl('send', '--from', ann, '--to', ann, '--bilateral', octets, '--forward', content,
               '--importance', 'high', '--sensitivity', 'private')
    london.wait_messages('ann', 1)
    text = last_text(london, 'ann')
    assert re.search(r'\[1\] bilaterally-defined, 256 octets\s+\[2\] message.*the first', text, re.S)
    assert re.search(r'Importance: +high\nSensitivity: +private\n', text)
    _, part, _ = london.run('mailbox', 'export', 'ann', 'last', '--part', 1, binary=True)
    assert part == octets.read_bytes()
    _, part, _ = london.run('mailbox', 'export', 'ann', 'last', '--part', 2, binary=True)
    assert part == content.read_bytes()


def test_what_cannot_be_forwarded_is_told(pair, tmp_path):
    london, paris = pair
    ann, bob = london.place.user('ann'), paris.place.user('bob')
    (tmp_path / 'text').write_text('hello')
    london.send(ann, [paris.place.user('nobody')])
    london.wait_reports('ann', 1)
    for arguments, status, said in (
            (('--forward', tmp_path / 'text'), USAGE, 'invalid interpersonal message content'),
            (('--forward-entry', 'ann'), USAGE, "invalid value 'ann': expected MAILBOX:ENTRY"),
            (('--forward-entry', 'ann:last'), REFUSED, 'the entry is a report, not a message'),
            (('--forward-entry', 'eve:last'), REFUSED, 'mailbox eve not found; available: ann, bob'),
            (('--text-file', '/bin/true'), USAGE, 'not UTF-8 text; use --attach for any other file'),
            (('--in-reply-to', 'a_b'), USAGE, "--in-reply-to: invalid identifier 'a_b'"),
            (('--in-reply-to', 'a of S=; C=GB'), USAGE, "invalid identifier 'a of S=; C=GB'")):
        code, _, err = london.run('send', '--from', ann, '--to', bob, *arguments)
        assert code == status and said in err, arguments


def test_mappings_are_shown_as_site_files_have_them(pair):
    """And set takes them."""
    london, _ = pair
    spaces = '[{space: C=DE; A=GOLD, cost: 5}, {space: "*", cost: 100}]'
    assert london.run('set', 'to-paris', f'address-spaces={spaces}')[0] == 0
    assert f'  {spaces}  ' in london.run('show', 'to-paris')[1]
    assert london.run('set', 'to-paris', f'address-spaces={spaces}')[1] == 'nothing to change\n'


def test_what_would_be_left_behind_is_deleted_with_force_only(pair):
    london, paris = pair
    code, _, err = paris.run('delete', 'bob')
    assert code == REFUSED
    assert '1 entry will be left behind' in err and 'nothing was changed; use --force' in err
    assert paris.messages('bob')
    paris.ctl('delete', 'bob', '--force')
    with pytest.raises(CtlError, match='mailbox bob not found'):
        paris.ctl('mailbox', 'list', 'bob')
    london.ctl('connector', 'disable', 'to-paris')
    london.send(london.place.user('ann'), [paris.place.user('ann')])
    code, _, err = london.run('delete', 'to-paris')
    assert code == REFUSED and '1 queued message will bounce' in err and 'rerouted' not in err
    assert [item['state'] for item in london.queue()] == ['ready']
    london.ctl('delete', 'ann', '--dry-run')  # empty, and only asked for
    london.ctl('delete', 'bob')
    london.ctl('delete', 'to-paris', '--force')
    london.wait_reports('ann', 1)


def test_a_deferred_message_is_released_before_its_time_only_now(world):
    london, paris = world.pair()
    london.send(london.place.user('ann'), [paris.place.user('bob')], 'Later', 'x', '--deferred',
                '+1d')
    [item] = london.queue()
    assert item['state'] == 'deferred'
    assert london.ctl('queue', 'show', item['item'])['deferred-until-ms'] == item['next-ms']
    code, _, err = london.run('queue', 'release', item['item'])
    assert code == REFUSED and 'scheduled for deferred delivery' in err
    london.ctl('queue', 'hold', item['item'])
    london.ctl('queue', 'release', item['item'])
    [item] = london.queue()
    assert item['state'] == 'deferred'
    london.ctl('queue', 'release', '--now', item['item'])
    [entry] = paris.wait_messages('bob', 1)
    [passage] = paris.ctl('mailbox', 'read', 'bob', entry['entry'])['trace']
    assert passage['arrival-ms'] <= passage['deferred-ms'] < item['next-ms']


def test_a_long_message_shows_how_far_it_is(world, tmp_path):
    """On a terminal only: a program that reads standard error sees none of it."""
    london = world.single()
    ann, content = london.place.user('ann'), tmp_path / 'content'
    content.write_bytes(bytes(16 * MIB))
    command = [X400CTL, '--socket', london.socket, 'send', '--from', ann, '--to', ann, '--content',
               content, '--content-type', 'unidentified']
    try:
        master, slave = pty.openpty()
    except OSError:
        pytest.skip('no pseudo-terminals here')
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=slave) as process:
        os.close(slave)
        seen = b''
        try:
            while block := os.read(master, 4096):
                seen += block
        except OSError:  # the other side is closed
            pass
        assert process.wait(HANGS) == 0
    os.close(master)
    assert re.search(rb'\r\d+ of 16 MiB', seen)
    quiet = subprocess.run(command, capture_output=True, timeout=HANGS, check=True)
    assert quiet.stderr == b''
    wait_for(lambda: len(london.messages('ann')) == 2, 'both arrived')


def test_a_recipient_sees_the_others_only_if_they_are_disclosed(world):
    london = world.single()
    ann, bob = london.place.user('ann'), london.place.user('bob')
    for more, shown in (([], None), (['--disclose'], [ann, bob])):
        london.send(ann, [ann, bob], 'Hello', 'x', *more)
        entry = london.ctl('mailbox', 'read', 'bob', 'last')
        assert entry['this-recipient']['address'] == bob
        others = entry.get('recipients')
        assert (others and [r['address'] for r in others]) == shown


def post_json(node, path, body):
    """Status and body of the API's answer."""
    with socket.socket(socket.AF_UNIX) as s:
        client = http.client.HTTPConnection('localhost')
        client.sock = s
        s.settimeout(HANGS)
        s.connect(str(node.socket))
        client.request('POST', path, json.dumps(body), {'Content-Type': 'application/json'})
        answer = client.getresponse()
        return answer.status, answer.read().decode()


@pytest.mark.parametrize('member, value, wanted', [
    ('deferred-until-ms', 1.9e12, 'deferred-until-ms: must be an integer'),
    ('defered-until-ms', 1900000000000, 'defered-until-ms: unknown field'),
    ('deferred-until-ms', 9000000000000, 'inconsistent'),  # 2255: no UTCTime says so
    ('priority', 2, 'priority: must be a string'),
    ('return-content', 'yes', 'return-content: must be true or false'),
    ('recipients', [{'address': 'S=x', 'reports': 'none'}], 'reports: unknown field'),
    ('content-identifier', '', 'must be 1 to 16 letters'),
    ('content-identifier', 'x' * 17, 'must be 1 to 16 letters'),
    ('content-identifier', 'a_b', 'must be 1 to 16 letters'),
    ('encoded-information-types', [f'1.2.{n}' for n in range(1025)], 'at most 1024 object identifiers'),
])
def test_a_submission_is_understood_as_a_whole_or_refused(world, member, value, wanted):
    """What was meant to wait must not go at once because of a slip."""
    london = world.single()
    ann = london.place.user('ann')
    envelope = {'originator': ann, 'recipients': [{'address': ann}], 'content': ''}
    assert post_json(london, '/v1/messages', {**envelope, 'return-content': None})[0] == 200
    status, text = post_json(london, '/v1/messages', {**envelope, member: value})
    assert status == 400 and wanted in text


def test_an_originator_sees_the_results_that_he_asked_for(world):
    """Reports of two recipients come as one; he wanted to hear of one of them (R4.2c)."""
    london = world.single()
    unknown = [london.place.user(name) for name in ('eve', 'zoe')]
    envelope = {'originator': london.place.user('ann'), 'recipients': [
        {'address': unknown[0], 'report': 'none'},
        {'address': unknown[1], 'report': 'non-delivery'}]}
    assert post_json(london, '/v1/probes', envelope)[0] == 200
    london.wait_reports('ann', 1)
    [result] = london.ctl('mailbox', 'read', 'ann', 'last')['results']
    assert result['address'] == unknown[1]
    assert 'for-originator' not in result


COMPLETIONS = [
    (['que'], 'queue'), (['queue', 're'], 'release reroute return'),
    (['connector', 'show', ''], 'to-paris'),
    (['show', 'a'], 'ann'), (['queue', 'release', '--n'], '--now'),
    (['send', '--priority', ''], 'urgent normal non-urgent'),
    (['probe', '--report', 'd'], 'delivery'), (['mailbox', 'read', 'ann', ''], 'first last'),
    (['queue', 'list', '--connector', 't'], 'to-paris'), (['nonsense', ''], ''),
    (['send', '--attach', '/etc/hostn'], '/etc/hostname'),
    (['set', 'to-p'], 'to-paris'), (['set', 'to-paris', 'remote-m'],
                                    'remote-mta-name= remote-mta-password='),
    (['set', 'to-paris', 'enabled', '='], 'true false'),
    (['set', 'to-paris', 'enabled', '=', 'no', 'schedule', '=', 'r'], 'remote-initiated'),
    (['set', 'to-paris', 'schedule=n'], 'schedule=never'),
    (['set', 'to-paris', 'window-size', '='], ''),
    (['send', '--from', 'ann', '--to', 'a'], 'ann'), (['route', 'b'], 'bob'),
    (['set', 'ann', 'deputy', '=', 'b'], 'bob'), (['set', 'ann', 'deputy=b'], 'deputy=bob'),
    (['set', '--class', 'mailbox', 'ann', 'deputy=b'], 'deputy=bob'),
    (['add', 'mailbox', 'cy', 'deputy', '=', 'b'], 'bob'), (['set', 'to-paris', 'stack', '='], 'TCP'),
]


def test_what_can_be_set_is_listed_as_json_too(world):
    london = world.single()
    listed = london.ctl('set', 'TCP')
    assert {'attribute': 'port', 'value': '0 to 65535'}.items() < next(
        row for row in listed if row['attribute'] == 'port').items()
    table = london.run('set', 'TCP')[1]
    assert all(row['meaning'] and f'\n{row["attribute"]} ' in table for row in listed)


def test_bash_completes(world):
    """Commands and options of the help, names of the MTA."""
    london, _ = world.pair()
    script = f'''. {COMPLETION}
        COMP_WORDS=(x400ctl --socket {london.socket} "$@"); COMP_CWORD=$(( $# + 2 ))
        _x400ctl_complete; echo "${{COMPREPLY[*]}}"'''
    environment = {**os.environ, 'PATH': f'{X400CTL.parent}:{os.environ["PATH"]}'}
    for words, wanted in COMPLETIONS:
        done = subprocess.run(['bash', '-c', script, 'bash', *words], env=environment,
                              capture_output=True, text=True, timeout=HANGS, check=False)
        assert done.stdout.strip() == wanted, (words, done.stderr)
