# SPDX-License-Identifier: Apache-2.0
"""x400ua against x400d, and against a scripted server with other habits; and x400load as a user."""
import filecmp
import json
import os
import pathlib
import re
import subprocess

import pytest

from harness import p3client as p3, p7client as p7, rose, sanitizers, vectors
from harness.ber import ia5, integer, tlv
from harness.drop import ORDER, Drop
from harness.mta import BUILD, HANGS, X400LOAD, wait_for
from harness.office import PASSWORD, text_of
from harness.pki import AUTHORITY, Certificate
from harness.scripted_server import ScriptedServer
from harness.traces import TraceFile

X400UA = BUILD / 'src/prog/x400ua/x400ua'
REFUSED, USAGE, UNREACHABLE, DENIED, PROFILE, TEMPORARY, NOTHING, IN_DOUBT = range(1, 9)
SUBMIT, DELIVER, REPORT, CONTROL = 3, 5, 6, 2
MTA_NAME = ia5('OTHER', 0x80)


class Person:
    def __init__(self, home, server, address):
        self.home, self.started = home, []
        self.profile = home / '.config/x400ua/default.yaml'
        self.profile.parent.mkdir(parents=True)
        self.profile.write_text(json.dumps({'server': server, 'user': address}))
        self.env = {**os.environ, 'HOME': str(home), 'XDG_CONFIG_HOME': '', 'X400UA_PROFILE': '',
                    'X400UA_PASSWORD': PASSWORD, 'COLUMNS': '200'}

    def start(self, *words, prefix=()):
        self.started.append(subprocess.Popen(
            [*prefix, sanitizers.program(X400UA), *map(str, words)], cwd=self.home, env=self.env, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        return self.started[-1]

    def end(self, status=0, typed=''):
        """The output of the last command, or its complaint if it is to fail."""
        out, complaint = self.started[-1].communicate(typed, timeout=HANGS)
        print('$ x400ua', *self.started[-1].args[1:], f'\n{out[:2000]}{complaint}')
        assert self.started[-1].returncode == status
        return complaint if status else out

    def __call__(self, *words, status=0, typed='', prefix=()):
        self.start(*words, prefix=prefix)
        return self.end(status, typed)

    def json(self, *words, **options):
        return [json.loads(line) for line in self(*words, '--json', **options).splitlines()]

    def leave(self):
        for process in self.started:
            process.kill()
            process.wait()


@pytest.fixture
def people(office, tmp_path):
    made = [Person(tmp_path / n, f'{office.address}:{office.port}', office.user(n)) for n in ('ann', 'bob')]
    yield made
    for person in made:
        person.leave()


@pytest.fixture
def scripted(tmp_path):
    server = ScriptedServer()
    alice = Person(tmp_path / 'alice', server.address, vectors.ALICE)
    yield server, alice
    alice.leave()
    server.close()


def value(name):
    return rose.read_pdu(vectors.read(name[:2])[name].tsdu).value


def test_mail_through_the_message_store(office, people):
    ann, bob = people
    office.start()
    (ann.home / 'plan.bin').write_bytes(plan := os.urandom(70000))
    assert bob('list') == 'There are no entries.\n'
    bob.start('wait', '--wait', HANGS)
    office.mta.wait_event(20751)
    [sent] = ann.json('send', '--to', 'bob', '--bcc', 'cy', '--subject', 'Grüße', '--text', 'At noon?',
                      '--attach', 'plan.bin', '--priority', 'urgent')
    assert bob.end() == '1 entry is waiting to be fetched.\n'
    assert len(sent['blind-copies']) == len(office.mta.messages('cy')) == 1
    assert re.search(r'\n +1 .* ann +Grüße\n', bob('list'))
    assert [(e['mts-id'], e['status']) for e in bob.json('list', '--new')] == [(sent['mts-id'], 'listed')]
    shown = bob('fetch', '--new')
    assert all(word in shown for word in ('Grüße', 'At noon?', 'plan.bin', 'urgent')) and 'S=cy' not in shown
    bob('wait', '--wait', 0, status=NOTHING)
    assert '1 entry, 0 not fetched' in bob('status')
    [kept] = bob.json('fetch', '--all', '--into', 'mail/in', '--delete')
    assert [(bob.home / kept['folder'] / n).read_bytes() for n in kept['files']] == [b'At noon?', plan]
    assert 'no such entry' in bob('delete', 1, status=REFUSED)

    ann('send', '--to', 'No Body', '--subject', 'Lost', '--return-content')
    ann('wait')
    assert re.search('Not delivered to G=No; S=Body.*is unknown.*Subject: +Lost', ann('fetch', 1), re.S)
    assert '(report on ' in ann('list')
    assert ann.json('delete', 1) == [{'deleted': 1}] and not office.mta.entries('ann')


def test_texts_keep_their_octets_between_terminal_and_folder(office, people):
    ann = people[0]
    drop = Drop(office.start().mta, 'bob', {'ann': office.user('ann')})
    (ann.home / 'order').write_bytes(ORDER)
    ann('send', '--to', 'bob', '--text-file', 'order', '--receipt')
    (ann.home / 'content').write_bytes(content := tlv(0xa0, tlv(4, ORDER)))
    ann('send', '--to', 'bob', '--content', 'content', '--content-type', 35)
    drop.put('ann', 'names', names := b'M\xfcller\r\nS\xf8ren\n')
    got = [(octets, about['type'], about['content-type'].lower())
           for octets, about in drop.once().take('ann') + drop.take('unknown')]
    assert got == [(ORDER, 'general-text', 'p22'), (content, 'content', 'edi')]
    wait_for(lambda: '(receipt notification)' in ann('list'), 'the receipt')
    [kept] = [one for one in ann.json('fetch', '--all', '--into', 'in', '--delete') if one['files']]
    [(name, charset)] = kept['charsets'].items()
    assert ((ann.home / kept['folder'] / name).read_bytes(), charset.lower()) == (names, 'iso-8859-1')
    assert not office.mta.entries('ann')
    office.mta.ctl('set', 'ann', 'access=submit')
    assert '--protocol p3' in ann('send', '--to', 'bob', status=DENIED)


def test_entries_are_deleted_together_or_else_one_by_one(scripted):
    server, alice = scripted
    *envelope, content = (member.encoded() for member in value('p3-deliver').members)
    attributes = tlv(0x31, tlv(0x30, p7.ENVELOPE, tlv(0x30, tlv(0x30, *envelope))),
                     tlv(0x30, p7.CONTENT, tlv(0x30, content)))
    alice.start('fetch', 1, 2, '--into', 'in', '--delete')
    server.accept()
    for number in 1, 2:
        server.answer(p7.FETCH, tlv(0x31, tlv(0xa0, tlv(0x30, integer(number), attributes))))
    server.refuse(p7.DELETE, 21, value('p7-error-attribute').encoded())
    assert [server.answer(p7.DELETE, rose.NULL).find(2).number() for _ in 'ab'] == [1, 2]
    server.release()
    alice.end()


def give(server, number, invoked=None):
    """Answers a fetch, which must be for that entry. Its content is its number."""
    envelope = tlv(0x30, *(member.encoded() for member in value('p3-deliver').members[:-1]))
    attributes = tlv(0x31, tlv(0x30, p7.ENVELOPE, tlv(0x30, envelope)),
                     tlv(0x30, p7.CONTENT, tlv(0x30, tlv(4, b'%d' % number))))
    result = tlv(0x31, tlv(0xa0, tlv(0x30, integer(number), attributes)))
    assert server.answer(p7.FETCH, result, invoked).find(2).number() == number


def see_taken(server, alice, numbers):
    assert [n.number() for n in server.answer(p7.DELETE, rose.NULL).members[0].members[0].members] == numbers
    server.release()
    told = [json.loads(line) for line in alice.end().splitlines()]
    assert [one['number'] for one in told] == numbers
    assert [int((alice.home / one['folder'] / 'content.ber').read_text()) for one in told] == numbers
    assert len(list(alice.home.glob('in/message-*'))) == len(numbers)
    assert list(alice.home.glob('in/.arriving-*')) == []


TAKE = '--into', 'in', '--delete', '--json'


def test_eight_fetches_are_under_way_and_may_be_answered_in_any_order(scripted):
    server, alice = scripted
    alice.start('fetch', *range(1, 17), *TAKE)
    server.accept()
    for first in 1, 9:
        for number, invoked in reversed([(first + n, server.expect(p7.FETCH)) for n in range(8)]):
            give(server, number, invoked)
    see_taken(server, alice, [*range(1, 17)])


@pytest.mark.parametrize('habit', ['rejects', 'is busy', 'hangs up', 'ignores'])
def test_a_store_that_takes_one_operation_at_a_time(scripted, habit):
    server, alice = scripted
    alice.start('fetch', *range(1, 11), *TAKE, '--timeout', 4 if habit == 'ignores' else HANGS)
    server.accept()
    first = server.expect(p7.FETCH)
    for _ in range(7):
        if habit == 'is busy':
            server.refuse(p7.FETCH, 27, tlv(0x31, tlv(0xa0, integer(0))))
        else:
            (server.reject if habit == 'rejects' else server.expect)(p7.FETCH)
    give(server, 1, first)
    if habit in ('hangs up', 'ignores'):
        if habit == 'ignores':
            assert server.receive()[0] == rose.AB
        server.accept()
        give(server, 1)  # Only what this association has given may be deleted on it.
    for number in range(2, 11):
        give(server, number)
    see_taken(server, alice, [*range(1, 11)])


@pytest.mark.parametrize('answered', [0, 8, 9, 17])
@pytest.mark.parametrize('is_killed', [True, False])
def test_fetching_is_repeated_after_a_kill_or_a_broken_line(scripted, answered, is_killed):
    server, alice = scripted
    numbers = [*range(1, 21)]
    process = alice.start('fetch', *numbers, *TAKE)
    server.accept()
    for number in numbers[:answered]:
        give(server, number)
    for number in numbers[:answered]:
        assert json.loads(process.stdout.readline())['number'] == number
    server.expect(p7.FETCH)
    give(server, answered + 2)
    if is_killed:
        process.kill()
    elif not answered:  # So early, the store gets a second chance, but no third.
        server.accept()
        server.expect(p7.FETCH)
    server.hang_up()
    alice.end(-9 if is_killed else TEMPORARY)
    assert is_killed or len(os.listdir(alice.home / 'in')) == answered
    alice.start('fetch', *numbers, *TAKE)
    server.accept()
    for number in numbers:
        give(server, number)
    see_taken(server, alice, numbers)


def test_long_entries_and_reports_among_others(office, people):
    ann = people[0]
    office.start()
    sender, texts = office.p3('bob'), [f'{n} ' * (20 if n % 9 else 70000) for n in range(36)]
    heading = tlv(0x31, tlv(0x6b, tlv(0x13, b'1')))
    contents = [tlv(0xa0, heading, tlv(0x30, tlv(0xa0, tlv(0x31), ia5(text)))) for text in texts]
    for n, content in enumerate(contents):
        sender.submit([office.user('ann')], content=content)
        if n == 3:
            ann('send', '--to', 'No Body', '--subject', 'Lost', '--return-content')
    wait_for(lambda: len(office.mta.entries('ann')) == 37, 'all have come')
    ann('fetch', '--new', prefix=['sh', '-c', 'exec "$@" >/dev/full', 'sh'], status=REFUSED)
    assert len(ann.json('list', '--new')) == 37, 'what nobody has seen is still new'
    told = ann.json('fetch', '--all', '--into', 'in', '--delete')
    assert [one['subject'] for one in told if one['kind'] == 'report'] == ['Lost']
    assert contents == [(ann.home / one['folder'] / 'content.ber').read_bytes()
                        for one in told if one['kind'] == 'message']
    assert not office.mta.entries('ann')


@pytest.mark.parametrize('which', ['--new', '--all'])
def test_entries_that_were_under_way_at_a_kill_are_still_new(office, people, which):
    ann = people[0]
    office.start()
    for size in 9, 9, 200000, 9, 9, 9:
        office.arrive('ann', content=text_of(size))
    ann('fetch', 5)
    process = ann.start('fetch', which, '--json')
    assert [json.loads(process.stdout.readline())['number'] for _ in 'ab'] == [1, 2]
    process.stdout.read(1)  # The third does not fit into the pipe.
    store = office.p7('ann')
    wait_for(lambda: store.summarize(where=p7.equal(p7.STATUS, integer(p7.PROCESSED))).count == 6, 'all sent')
    process.kill()
    process.wait()
    store.delete(4)
    assert ann.json('wait', '--wait', 0) == [{'waiting': 2}]
    assert [one['number'] for one in ann.json('fetch', '--new')] == [3, 6]
    assert ann.json('list', '--new') == [] and os.listdir(ann.profile.parent) == ['default.yaml']


def test_receive_tells_of_mail_that_it_does_not_get(office, people):
    office.start().arrive('ann')
    silent = office.p3('ann')
    silent.offered()
    assert 'mail is waiting' in people[0]('receive', 'in', '--wait', 0, status=TEMPORARY)
    assert people[1]('receive', 'in', '--wait', 0) == 'No new mail.\n'


def test_mail_over_p3(office, people):
    ann, bob = people
    office.start()
    ann('setup', '--protocol', 'p3')
    identifier = ann('send', '--to', 'bob', '--deferred', '+1h').split("'")[1]
    ann('cancel', identifier)
    assert 'no deferred message' in ann('cancel', identifier, status=REFUSED)
    assert 'originator-invalid' in ann('send', '--from', 'cy', '--to', 'bob', status=REFUSED)
    [probe] = ann.json('probe', '--to', 'bob')
    for subject in 'one', 'two':  # The report on the probe waits meanwhile.
        ann('send', '--to', 'bob', '--subject', subject, '--text', 'x' * 9000)
    [report] = ann.json('receive', 'in', '--count', 1)
    assert report['subject-mts-id'] == probe['mts-id'] and report['results'][0]['delivered']

    assert '"one" from ann was saved in in/message-' in bob('receive', 'in', '--count', 1)
    wait_for(lambda: len(office.mta.entries('bob')) == 1, 'what was taken is deleted')
    assert '1 message to deliver' in bob('status', '--protocol', 'p3')
    full = ['sh', '-c', 'trap "" XFSZ; ulimit -f 4; exec "$@"', 'sh']
    assert 'cannot write' in bob('receive', 'in', '--follow', prefix=full, status=TEMPORARY)
    assert len(os.listdir(bob.home / 'in')) == len(office.mta.messages('bob')) == 1


@pytest.mark.parametrize('protocol', ['p3', 'p7'])
def test_profile_and_password(office, people, protocol):
    ann = people[0]
    office.start()
    ann.profile.unlink()
    del ann.env['X400UA_PASSWORD']
    setup = ('setup', '--server', f'{office.address}:{office.port}', '--user', office.user('ann'),
             '--protocol', protocol, '--save-password')
    assert 'password is wrong' in ann(*setup, typed='guess\n', status=DENIED)
    assert 'x400ua setup' in ann('list', status=PROFILE)
    ann(*setup, typed=PASSWORD)
    assert [file.stat().st_mode & 0o777 for file in ann.profile.parent.iterdir()] == [0o600] * 2
    assert 'too short' in ann('password', typed='x\n', status=REFUSED)
    ann('password', typed='much better\n')
    office.p3('ann', password='much better').release()
    assert 'Submitted as' in ann('send', '--to', 'bob')
    overruled = ['env', 'X400UA_PASSWORD=much better']
    ann('setup', '--timeout', 100, prefix=overruled)
    ann('password', typed='best of all\n', prefix=overruled)
    assert 'Logged in to' in ann('status'), 'the saved password has followed'
    assert 'no password' in ann('status', '--server', f'{office.address}:{office.here.port}', status=PROFILE)


@pytest.mark.unrecorded('TLS')
def test_the_certificate_is_checked_before_the_password_leaves(office, people):
    ann = people[0]
    authority, stranger = (Certificate(office.world.directory, name, AUTHORITY) for name in ('root', 'other'))
    own = authority.issue('london')
    office.start({office.stack: {'tls': 'required', 'certificate': str(own.path),
                                 'private-key': str(own.key)}})
    named = ('status', '--certificate-name', 'london', '--trust-anchors')
    assert 'is for london' in ann('status', '--trust-anchors', authority.path, status=DENIED)
    assert 'TLS failed' in ann(*named, stranger.path, status=DENIED)
    ann('status', '--pinned-certificates', stranger.path, status=DENIED)
    assert 'may require TLS' in ann('status', status=UNREACHABLE)
    assert not office.mta.events(20700, 20702)
    assert 'with TLS' in ann(*named, authority.path)
    assert 'with TLS' in ann('status', '--pinned-certificates', own.path)
    assert load(office, 'p3', 'p3', '-R', office.user('bob'), '--certificate', own.path)['ok']


def test_a_demand_on_the_certificate_is_never_ignored(office, people):
    ann = people[0]
    office.start()
    ann('setup', '--tls', 'off')
    for demand in '--pinned-certificates', '--trust-anchors', '--certificate-name':
        assert '--tls required' in ann('status', demand, 'london', status=USAGE)
    assert 'no effect' in ann('status', '--tls', 'required', '--pinned-certificates', 'a',
                              '--trust-anchors', 'b', status=USAGE)


def test_mistakes_are_named(scripted):
    server, alice = scripted
    for words, status, hint in [
            ('list --password x', USAGE, 'unknown option'), ('fetch', USAGE, '--new'),
            ('fetch 1 --delete', USAGE, '--into'), ('delete x', USAGE, 'invalid entry number'),
            ('send --to a@example.org', USAGE, 'RFC-822'), ('send --to bob --attach gone', USAGE, 'gone'),
            ('send --to bob --deferred +2h --latest +1h', USAGE, 'before'), ('lsit', USAGE, 'mean list'),
            ('list --server 127.0.0.1:99999', PROFILE, 'HOST:PORT'), ('list --user ann', PROFILE, 'complete'),
            ('list --s-selector 0x1', PROFILE, 'hex'), (f'receive {alice.profile}', USAGE, 'cannot write'),
            ('list --protocol p3', USAGE, 'requires P7'), ('receive in --protocol p7', USAGE, 'requires P3'),
            ('fetch 1 x', USAGE, 'invalid entry number'),
            ('fetch --all --trust-anchors gone', PROFILE, 'gone'),
            ('list --timeout 1', UNREACHABLE, server.address)]:
        assert hint in alice(*words.split(), status=status)
    alice.profile.write_text('password: secret\n')
    assert "unknown setting 'password'" in alice('list', status=PROFILE)


def test_the_manual_has_every_command_and_option(scripted):
    alice = scripted[1]
    manual = (pathlib.Path(__file__).parents[3] / 'man/x400ua.1').read_text()
    commands = re.findall(r'^  (\w+) ', alice('--help'), re.M)
    assert commands == re.findall(r'^\.It Ic (\w+)', manual, re.M)
    options = {name for c in commands for name in re.findall(r'^  --(\S+)', alice(c, '--help'), re.M)}
    assert options == set(re.findall(r'Fl Fl ([\w-]+)', manual))


def test_another_mta_with_selectors_and_session_version_1(scripted):
    server, alice = scripted
    send = ('send', '--protocol', 'p3', '--to', vectors.BOB, '--text', 'x' * 3000)
    alice.start(*send, '--t-selector', '3001', '--s-selector', '0x0001', '--p-selector', 'P')
    assert server.accept(MTA_NAME) == (b'3001', b'\0\1', b'P')
    envelope, content = server.answer(SUBMIT, value('p3-submit-result').encoded()).members
    assert [m.tag for m in envelope.members] == [0x60, 0x65, 0x46, 0xa1] and b'x' * 3000 in content.value
    server.release()
    assert 'Submitted as [/PRMD=TESTPRMD/' in alice.end()
    for ending in lambda: server.expect(SUBMIT), lambda: server.answer(SUBMIT, rose.NULL):
        alice.start(*send)
        server.accept(MTA_NAME)
        ending()
        server.hang_up()
        assert 'may or may not have been submitted' in alice.end(IN_DOUBT)


def test_a_delivery_is_kept_before_it_is_answered_and_only_once(scripted):
    server, alice = scripted
    *envelope, content = (member.encoded() for member in value('p3-deliver').members)

    def deliver(*members):
        return server.invoke(p3.DELIVERY, DELIVER, tlv(0x30, *members)).kind

    def kept():
        return [path.read_bytes() for path in sorted(alice.home.glob('in/message-*/content.ber'))]

    process = alice.start('receive', 'in', '--follow')
    server.accept(MTA_NAME)
    assert server.invoke(p3.SUBMISSION, CONTROL, value('p3-submission-control').encoded()).kind == rose.RESULT
    assert deliver(tlv(4, b'no envelope')) == deliver(*envelope) == rose.REJECT
    assert deliver(*envelope, content) == rose.RESULT
    process.kill()
    assert kept() == [value('p3-deliver').members[-1].value]

    process = alice.start('receive', 'in', '--follow')
    server.accept(MTA_NAME)
    assert deliver(*envelope, content) == deliver(*envelope, tlv(4, b'same identifier')) == rose.RESULT
    assert server.invoke(p3.DELIVERY, REPORT, value('p3-report-ndr').encoded()).kind == rose.RESULT
    process.terminate()
    server.release()
    assert re.search('was already saved.*\n.* was saved.*\nA non-delivery report', alice.end())
    assert kept()[1:] == [b'same identifier'] and len(os.listdir(alice.home / 'in')) == 3


def test_another_message_store(scripted):
    server, alice = scripted
    envelope = tlv(0x30, *(member.encoded() for member in value('p3-deliver').members[:-1]))

    def endless(tag, *parts):
        return bytes([tag, 0x80]) + b''.join(parts) + b'\0\0'

    def entry(number, *attributes):
        each = (endless(0x30, kind, endless(0x30, octets)) for kind, octets in attributes)
        return endless(0x31, endless(0xa0, endless(0x30, integer(number), endless(0x31, *each))))

    def page(*numbers):  # It always claims to have more.
        entries = (tlv(0x30, integer(n)) for n in numbers)
        return tlv(0x31, tlv(0xa0, integer(1)), tlv(0xa1, tlv(0x30, *entries)))

    alice.start('list', '--json')
    server.accept()
    for _ in 'labels', 'attributes of X.420':
        server.refuse(p7.LIST, 21, value('p7-error-attribute').encoded())
    assert p7.SUBJECT not in server.answer(p7.LIST, value('p7-list-result').encoded()).encoded()
    server.release()
    assert [json.loads(line)['kind'] for line in alice.end().splitlines()] == ['message', 'report']

    alice.start('fetch', '--all', '--into', 'in', '--delete')
    server.accept()
    server.answer(p7.LIST, page(0, 7))
    server.answer(p7.FETCH, entry(7, (p7.ENVELOPE, envelope)))  # Without its content it must stay.
    server.answer(p7.LIST, page(9))
    segments = endless(0x24, tlv(4, b'in '), endless(0x24, tlv(4, b'pieces')))
    server.answer(p7.FETCH, entry(9, (p7.CONTENT, segments), (p7.ENVELOPE, envelope)))
    assert server.answer(p7.DELETE, rose.NULL).find(2).number() == 9
    server.answer(p7.LIST, page(9))
    server.release()
    assert 'entry 7 cannot be saved: the result of the fetch operation has no content attribute' in (
        alice.end(REFUSED))
    assert [path.read_bytes() for path in sorted(alice.home.glob('in/*/*.ber'))] == [b'in pieces', envelope]


@pytest.mark.parametrize('has_alerts', [True, False])
def test_waiting_at_another_message_store(scripted, has_alerts):
    server, alice = scripted
    none = tlv(0x31, tlv(0xa1, integer(0)))
    alice.start('wait')
    server.accept()
    server.answer(p7.SUMMARIZE, none)
    if has_alerts:
        server.answer(p7.REGISTER_MS, rose.NULL)
    else:
        server.refuse(p7.REGISTER_MS, 22, value('p7-error-auto-action').encoded())
    server.answer(p7.SUMMARIZE, none)
    if has_alerts:
        assert server.invoke(p7.RETRIEVAL, p7.ALERT, value('p7-alert').encoded()).kind == rose.RESULT
    server.answer(p7.SUMMARIZE, value('p7-summarize-result').encoded())
    if has_alerts:
        assert server.answer(p7.REGISTER_MS, rose.NULL).child(0xa1), 'the registration is taken back'
    server.release()
    assert '2 entries are' in alice.end()


@pytest.mark.needs('minutes')
@pytest.mark.plain('the memory is limited')
@pytest.mark.unrecorded('it is large')
def test_a_file_larger_than_the_memory(office, people):
    ann, bob = people
    office.start()
    small = ['prlimit', f'--data={16 << 20}']
    (ann.home / 'large').write_bytes(os.urandom(1000003) * 40)
    ann('send', '--to', 'bob', '--attach', 'large', prefix=small)
    for taking in ('fetch', 1, '--into', 'p7'), ('receive', 'p3', '--count', 1):
        [kept] = bob.json(*taking, prefix=small)
        assert filecmp.cmp(ann.home / 'large', bob.home / kept['folder'] / '1-large', shallow=False)


def load(office, sending, taking, *more):
    at = f'{office.address}:{office.port}'
    words = ['--json', '--user-password', PASSWORD, '--poll', 20, '-O', office.user('ann'), *more]
    words += ['--to', at, '--protocol', sending] if sending else []
    words += [f'--take-{taking}', at] if taking else []
    done = subprocess.run([X400LOAD, *map(str, words)], stdout=subprocess.PIPE, timeout=HANGS, check=False)
    return json.loads(done.stdout.splitlines()[-1])


@pytest.mark.parametrize('sending, taking', [('p3', 'p7'), ('p7', 'p3')])
def test_x400load_as_users(office, sending, taking):
    office.start(users=('ann', 'u1', 'u2'))
    result = load(office, sending, taking, '-R', office.user('u#'), '-r', 2, '-c', 2, '-m', 6, '-s', '70K')
    assert result['ok'] and result['arrived']['recipients'] == 12
    wait_for(lambda: not office.mta.entries('u1') + office.mta.entries('u2'), 'the mailboxes are empty')
    result = load(office, sending, taking, '-R', office.user('u2'), '-m', 10, '--ats', '--distress', 0)
    assert result['ok'] and result['ats']['distress-us']['count'] == 1

    assert load(office, sending, None, '-R', office.user('u1'), '-m', 2)['ok']
    store, ann = office.p7('u1'), office.p3('ann')
    first, second = (store.fetch(n, p7.CONTENT, p7.CONTENT_ID) for n in store.numbers())
    store.delete(store.numbers()[1])
    for entry, last in (first, first[p7.CONTENT].octets()[-1:]), (second, b'\0'):
        ann.submit([office.user('u1')], entry[p7.CONTENT_ID].encoded(),
                   content=entry[p7.CONTENT].octets()[:-1] + last)
    result = load(office, None, taking, '-R', office.user('u1'), '-m', 2)
    assert not result['ok'] and (result['arrived']['again'], result['arrived']['damaged']) == (1, 1)


@pytest.mark.unrecorded('TLS')
@pytest.mark.parametrize('protocol', ['p3', 'p7'])
def test_a_trace_shows_the_exchange_without_passwords(office, people, protocol):
    ann, new = people[0], 'Kc8Vz3Xq7Jw5Q'
    own = Certificate(office.world.directory, 'root', AUTHORITY).issue('london')
    office.start({office.stack: {'tls': 'required', 'certificate': str(own.path),
                                 'private-key': str(own.key)}})
    trace = TraceFile(ann.home / 'trace.pcapng')
    options = ('--protocol', protocol, '--pinned-certificates', own.path, '--trace')
    assert 'cannot be created' in ann('status', *options, 'no/such', status=USAGE)
    ann('send', '--to', 'bob', '--subject', 'Traced', *options, trace.path)
    assert 'Traced' in trace.dump()
    ann('password', *options, trace.path, typed=f'{new}\n')
    trace.assert_hides(PASSWORD, new)
    assert 'new-credentials' in trace.dump() and 'Traced' not in trace.dump()
    ann.env['X400UA_PASSWORD'] = new
    # A build with coverage would exceed the limit when it saves its counters at exit.
    small_files = ['env', 'GCOV_PREFIX=/dev/null', 'prlimit', '--fsize=500']
    assert 'Submitted as' in ann('send', '--to', 'bob', *options, trace.path, prefix=small_files)
    assert trace.path.stat().st_size <= 500, 'a trace that cannot be written leaves the mail alone'
