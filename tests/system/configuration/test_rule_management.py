# SPDX-License-Identifier: Apache-2.0
"""Managing mail rules: the guide's recipes, mistakes, renames, rights and alerts.
tests/conformance/test_mail_rules.py tests what the rules do to mail."""
import os
import pathlib
import re
import subprocess

import pytest
from harness import amhs, apdu
from harness.aftn import Message
from harness.api import Api
from harness.ber import ia5, integer, tlv
from harness.console import trust
from harness.crossing import SENDER, letter
from harness.mta import HANGS, X400CTL, wait_for
from harness.site import Place, site
from harness.tester import Tester, ipm
from upgrade.clock import Calendar

GUIDE = pathlib.Path(__file__).resolve().parents[3] / 'docs/guide/rules.md'
TOWER = '/OU=EGLLZTZX/O=AFTN/PRMD=EG/ADMD=ICAO/C=XX/'


@pytest.fixture
def london(world):
    here, paris = Place('london'), Place('bistro', country='FR')
    mta = trust(world.mta(here, site(here, [paris]))).start()
    mta.partner = Tester(paris, here)
    mta.ctl('rename', 'to bistro', 'Paris')
    mta.ctl('rename', 'ann', 'Ann Smith')
    yield mta
    mta.partner.server.close()


def follow_guide(mta, heading, block=0, warnings=0):
    """Runs a block of commands. The scanner finds the word VIRUS, and fails on the word CRASH."""
    section = GUIDE.read_text().split(f'## {heading}')[1]
    commands = re.findall(r'^```sh\n(.*?)^```', section, re.S | re.M)[block]
    functions = (f'x400ctl() {{ {X400CTL} --socket {mta.socket} "$@"; }}\n'
                 'clamscan() { shift $(($# - 1)); grep -q CRASH "$1" && return 2; ! grep -q VIRUS "$1"; }\n')
    done = subprocess.run(['sh', '-c', functions + commands],
                          capture_output=True, text=True, timeout=HANGS, check=False,
                          env={**os.environ, 'TMPDIR': str(mta.directory)})
    errors = [line for line in done.stderr.splitlines() if not line.startswith('preview: ')]
    assert (done.returncode, errors) == (0, [])
    assert done.stdout.count('warning:') == warnings, done.stdout
    return done.stdout


def test_recipes_block_a_sender_and_catch_all(london):
    follow_guide(london, 'Blocking a sender')
    follow_guide(london, 'A catch-all')
    for sender in 'Mallory', 'Luc':
        london.partner.send([london.place.user('ann'), london.place.user('nobody')], sender=sender)
    assert len(london.messages('Ann Smith')) == len(london.messages('Unsorted')) == 1
    [report] = wait_for(london.partner.take, 'the report')
    assert [result.outcome for result in report.results] == [(5, None)] * 2
    output = follow_guide(london, 'Blocking a sender', 1)
    assert 'the rule Block Mallory rejects it' in output
    assert re.search(r'10 +Block Mallory +yes +1 +reject.*\n +20 +Catch-all +yes +1 +redirect', output)
    route = Api(london).get('/v1/route', address=london.place.user('nobody'))
    assert route['chosen'] == london.place.mailbox('Unsorted')
    assert [[rule['action'] for rule in route[key]] for key in ('rules', 'possible-rules')] == [
        ['redirect'], ['reject']]


def test_recipe_block_list(london):
    def arrives(sender):
        before = len(london.messages('bob'))
        message = apdu.message(f'/S={sender}/PRMD=BISTRO/ADMD= /C=FR/', [london.place.user('bob')],
                               next(london.partner.local_ids), ipm())
        london.partner.transfer(message)
        return len(london.messages('bob')) > before

    follow_guide(london, 'A block list')
    assert [arrives(sender) for sender in ('Trudy', 'OSCAR', 'Luc')] == [False, False, True]
    london.ctl('add', 'contact', 'Luc', 'S=Luc; P=BISTRO; A= ; C=FR')
    london.ctl('add', 'list', 'Inner', '--member', 'Luc')
    london.ctl('set', 'Blocked', 'members=Inner')
    london.ctl('rename', 'Blocked', 'Banned')
    assert [arrives(sender) for sender in ('Trudy', 'Luc')] == [True, False]
    assert 'Block list' in london.run('delete', 'Banned')[2]
    assert 'no distribution list' in london.run('add', 'rule', 'r', 'from-member-of:bob', '--hold')[2]
    assert len(london.ctl('route', 'bob')['possible-rules']) == 1


def test_block_list_of_internet_senders(crossing):
    x = crossing()
    x.mta.ctl('add', 'list', 'Blocked', '--member', SENDER, 'enabled=false')
    x.mta.ctl('add', 'rule', 'Block', 'from-member-of:Blocked', '--reject')
    assert x.codes(letter('blocked')) == ['550 5.7.1']
    assert x.codes(letter('taken'), sender='zoe@example.org') == ['250 2.0.0']


def test_recipe_copy_a_station(london):
    london.ctl('add', 'mailbox', 'Tower', '--address', TOWER)
    follow_guide(london, 'Copying')
    bob = london.place.user('bob')
    for sender, recipient, copies in (TOWER, bob, 1), (bob, TOWER, 2), (bob, bob, 2), (TOWER, TOWER, 3):
        london.send(sender, [recipient])
        assert len(london.messages('Supervisor')) == copies
    london.ctl('set', 'To tower', 'condition=to:LF*')
    london.send(bob, [TOWER])
    assert len(london.messages('Supervisor')) == 3
    london.ctl('set', 'To tower', 'condition=to:EGLL*')
    london.send(bob, [TOWER])
    assert len(london.messages('Supervisor')) == 4


def test_recipe_hold_for_a_script(london):
    follow_guide(london, 'Holding')
    follow_guide(london, 'Holding', 1)
    for text in 'clean', 'CRASH':
        london.partner.send([london.place.user('bob')], content=ipm(tlv(0xa0, tlv(0x31), ia5(text))))
    london.partner.send([london.place.user('bob')], content=ipm(amhs.basic_part(Message('VIRUS', 'SS'))))
    assert london.messages('bob') == []
    follow_guide(london, 'Holding', 1)
    wait_for(lambda: [item['state'] for item in london.queue()] == ['held'], 'one message remains')
    assert len(london.messages('bob')) == len(london.partner.take()) == 1
    assert 'does not release any mail' in follow_guide(london, 'Changing', warnings=1)
    assert len(london.queue()) == 1


def test_mistakes_are_explained(london):
    for words, explanation in [
            (['subject:x', '--hold'], 'unknown field subject'),
            (['from:bbo', '--hold'], 'did you mean "bob"?'),
            (['spam', '--hold'], 'needs a field'), ([' ', '--hold'], 'condition'),
            (['from:@example.org', '--hold'], '*@example.org'), (['from:"XYZ=1"', '--hold'], 'XYZ'),
            (['connector:Pari', '--hold'], 'no connector'), (['content-type:pdf', '--hold'], 'P22'),
            (['to:*'], 'exactly one of'), (['to:*', '--hold', '--reject'], 'exactly one of'),
            (['to:*', 'action=copy'], 'required when'), (['to:*', '--hold', 'target=bob'], 'allowed only'),
            (['to:*', '--hold', 'reason=spam'], "only when action is 'reject'"),
            (['to:*', '--copy', 'nobody'], 'unknown mailbox')]:
        status, _, error = london.run('add', 'rule', 'r', *words)
        assert status != 0 and explanation in error, words
    assert Api(london).get('/v1/rules') == []
    added = london.ctl('add', 'rule', '--copy', london.place.user('typo'), '--', 'r', '-connector:*')
    assert 'will not receive mail' in added['warnings'][0]


def test_rules_follow_renames_and_protect_their_names(london):
    london.ctl('add', 'rule', 'r', 'size>1  -from:BOB,"Ann Smith" connector=paris to:S=bob', '--copy', 'bob')
    for name in 'bob', 'Ann Smith', 'Paris':
        assert 'Rules/cn=r' in london.run('delete', name)[2]
    london.ctl('rename', 'bob', 'Bob "B" Jones')
    london.ctl('rename', 'Paris', 'Lyon')
    [rule] = Api(london).get('/v1/rules')
    assert rule['condition'] == r'size>1  -from:"Bob \"B\" Jones","Ann Smith" connector="Lyon" to:S=bob'
    assert rule['target'] == 'Bob "B" Jones'


def test_copying_and_redirecting_need_the_right_to_contents_and_the_password(london):
    def administrator(contents, confirmed):
        return Api(london, f'name=ada; role=administrator; contents={contents}; confirmed={confirmed}')

    def guarded(*request, **more):
        denied = administrator('no', 'yes').ask(*request, **more)
        assert denied.status == 403 and 'read message contents' in str(denied.body), request
        asked = administrator('yes', 'no').ask(*request, **more)
        assert asked.status == 403 and 'password-again' in str(asked.body), request
        administrator('yes', 'yes').call(*request, **more)

    free = administrator('no', 'no').call
    rules = f'{london.place.base}/cn=Configuration/cn=Rules/cn='
    path = f'/v1/objects{rules}'
    copy = {'condition': 'to:bob', 'action': 'copy', 'target': 'Luc'}
    london.ctl('add', 'contact', 'Luc', london.partner.user('luc'))
    guarded('POST', '/v1/objects', {'class': 'rule', 'name': 'a', 'attributes': copy})
    guarded('PUT', path + 'b', {**copy, 'action': 'redirect'})
    guarded('POST', '/v1/apply', {'objects': {rules + 'c': copy}})
    free('PUT', path + 'd', {'condition': 'to:bob', 'action': 'hold'})
    guarded('PATCH', path + 'd', copy)
    free('PATCH', path + 'a', {'enabled': False, 'note': 'off'})
    for change in {'condition': 'to:*'}, {'target': 'bob'}, {'position': 1}, {'enabled': True}:
        guarded('PATCH', path + 'a', change)
    guarded('POST', f'/v1/revisions/{free("DELETE", path + "a")["revision"]}/revert')
    free('POST', '/v1/rename', {'object': rules + 'a', 'name': 'e'})
    guarded('POST', '/v1/sheet', f'kind,name,target\ncontact,Luc,{london.partner.user("eve")}\n'.encode(),
            headers={'Content-Type': 'text/csv'})
    free('PATCH', f'/v1/objects{london.place.mailbox("bob")}', {'quota': 100})

    team = f'/v1/objects{london.place.base}/cn=Distribution Lists/cn=team'
    london.ctl('add', 'list', 'team', '--member', 'Ann Smith')
    free('PATCH', team, {'members': ['Ann Smith', 'bob']})
    london.ctl('set', 'b', 'target=team')
    london.ctl('set', 'c', f'target={london.place.user("vacant")}')
    guarded('PATCH', team, {'members': ['Ann Smith', 'bob', london.partner.user('eve')]})
    free('PATCH', team, {'members': ['Ann Smith']})
    ann = london.place.mailbox('Ann Smith')
    free('PATCH', f'/v1/objects{ann}', {'deputy': 'team'})
    guarded('PATCH', f'/v1/objects{ann}', {'deputy': 'Luc'})
    free('POST', '/v1/rename', {'object': ann, 'name': 'Ann Jones'})
    guarded('PUT', f'/v1/objects{london.place.mailbox("new")}', {'addresses': [london.place.user('vacant')]})

    london.ctl('set', 'b', 'condition=from-member-of:team', 'target=bob')
    guarded('PATCH', team, {'members': ['Ann Jones', 'new']})
    guarded('PATCH', team, {'members': ['Ann Jones']})
    free('PATCH', f'/v1/objects{london.place.mailbox("Ann Jones")}', {'deputy': 'bob'})


def test_held_mail_raises_alerts(london, tmp_path):
    def alerts():
        return {alert['rule'] for alert in Api(london).get('/v1/attention')
                if alert['level'] != 'solved' and 'held by mail rules' in alert['text']}

    calendar = Calendar(tmp_path / 'calendar')
    london.prefix = calendar.prefix
    london.restart()
    london.ctl('add', 'rule', 'r', 'to:bob', '--hold', 'include-distress=true')
    london.partner.send([london.place.user('bob')], integer(2, 0x47),
                        content=ipm(amhs.basic_part(Message('MAYDAY', 'SS'))))
    assert 'held' not in alerts()
    calendar.elapse(2 * 3600)
    wait_for(lambda: alerts() == {'held', 'distress-waits'}, 'both alerts')
    london.ctl('queue', 'release', london.queue()[0]['item'])
    wait_for(lambda: not alerts(), 'the alerts are resolved')


def test_internet_mail(crossing):
    x = crossing()
    for words in ('set', 'bob', f'addresses+=S=*; {x.here.space}'), ('add', 'alias', '*@example.com', 'bob'):
        assert 'add rule Catch-all' in x.mta.ctl(*words, '--dry-run')['warnings'][0]
    x.mta.ctl('add', 'rule', 'Block', f'from:{SENDER} to:ann', '--reject')
    x.mta.ctl('add', 'rule', 'Tiny', 'size<10', '--reject')  # The size is unknown at RCPT.
    x.mta.ctl('add', 'rule', 'Catch', 'recipient:unknown size>10', '--redirect', 'bob')
    assert x.codes(letter('blocked'), ['ann']) == ['550 5.7.1']
    assert x.codes(letter('taken'), ['ann', 'nobody'], 'zoe@example.org') == ['250 2.0.0'] * 2
    assert len(x.mta.messages('ann')) == len(x.mta.messages('bob')) == 1
    wait_for(lambda: [rule['matches'] for rule in x.mta.ctl('rules')] == [1, 0, 1], 'the refusal is counted')
    [refused] = wait_for(lambda: x.mta.tracked('--from', SENDER), 'it is tracked')
    assert 'under the rule “Block”' in str(x.mta.ctl('track', refused['mts-id']))


def test_internet_mail_cannot_claim_distress(crossing):
    x = crossing()
    x.mta.ctl('set', 'to gate', 'address-spaces+=C=XX; A=ICAO')
    x.mta.ctl('add', 'rule', 'Inspect', 'to:ann', '--hold')
    assert x.codes(letter('help', b'PRI: SS\r\nhello\r\n')) == ['250 2.0.0']
    assert ([item['state'] for item in x.mta.queue()], x.mta.messages('ann')) == (['held'], [])


def test_the_null_sender_meets_the_rules_after_its_mail_is_accepted(crossing):
    x = crossing()
    x.mta.ctl('add', 'rule', 'Block', 'to:ann', '--reject')
    assert x.codes(letter('might be a report'), sender='') == ['250 2.0.0']
    assert (x.mta.ctl('rules')[0]['matches'], x.mta.messages('ann')) == (1, [])
    assert x.codes(letter('blocked')) == ['550 5.7.1']


def test_route_does_not_take_remote_mail_for_a_submission(london):
    def actions(*options):
        route = london.ctl('route', 'bob', *options)
        return [[rule['action'] for rule in route.get(key, [])] for key in ('rules', 'possible-rules')]

    london.ctl('add', 'rule', 'Inspect', 'connector:Paris', '--hold')
    assert actions('--from', london.partner.user('luc')) == [[], ['hold']]
    assert actions('--source', 'Paris') == [['hold'], []]
    assert actions('--from', 'Ann Smith') == [[], []]


def test_a_copy_is_not_resent_in_the_name_of_its_originator(london):
    london.ctl('add', 'rule', 'r', 'to:"Ann Smith"', '--copy', 'bob')
    london.partner.send([london.place.user('ann')])
    assert "a mail rule's copy" in london.run('mailbox', 'resend', 'bob', 'last')[2]
    london.ctl('mailbox', 'resend', 'bob', 'last', '--from', 'bob')
    assert len(london.messages('bob')) == 2
