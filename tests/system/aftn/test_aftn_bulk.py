# SPDX-License-Identifier: Apache-2.0
"""Resending many messages and handling many cases at the control position."""
import json

import pytest
from commands.terminal import at_terminal
from commands.test_bulk import run_with_fault
from harness.aftn import Message
from harness.amhs import outward
from harness.api import Api
from harness.mta import wait_for

pytestmark = pytest.mark.unrecorded('the tests are about commands')


def test_a_station_gets_the_last_hour_again(circuit):
    x = circuit()
    for text, to in ('ONE', ['BAAAFTAA', 'BAAAFTAB']), ('OTHER', ['BAAAFTAB']), ('TWO', ['BAAAFTAA']):
        x.tester.file(outward(text, to=to))
        x.centre.take()
    x.mta.ctl('aftn', 'again', x.journal('text:TWO')[0]['entry'])
    x.mta.ctl('aftn', 'write', '--to', 'BAAAFTAA', '--text', 'SVC QTA RPT BIA0001')
    x.centre.take(2)
    command = 'aftn', 'again', '--filter', 'to:BAAAFTAA since:-1h', '--to', 'BAAAFTAA'
    status, screen = at_terminal(x.mta, *command)
    assert status == 1 and 'Resend 2 messages to BAAAFTAA?' in screen and '2 GG to the AFTN' in screen
    assert '1 skipped: a copy' in screen and '1 skipped: a service message' in screen
    assert '2 to BAAAFTAA' in screen and '1 to BAAAFTAB' in screen and '2 from ' in screen
    for words in ('again', '--filter'), ('export',):
        status, out, err = x.mta.run('aftn', *words, 'to:BAAAFTA')
        assert (status, out) == (1, '') and 'to=BAAAFTA* for every address' in err
    for text, count in ('to=BAAAFTA*', 3), ('to:BAAAFTAB', 2):
        assert x.mta.ctl('aftn', 'again', '--filter', text, '--dry-run')['matched'] == count
    assert x.journal('to:BAAAFTA')
    for search in ('find', 'to:BAAAFTAA OR to:BAAAFTAB'), ('cases', '--filter', 'zebra OR ann'):
        assert 'Hint: OR is not an operator' in x.mta.run('aftn', *search)[2]
    for options in [], ['--force']:
        run = x.mta.ctl(*command, *options)['run']
        assert x.centre.take(2) == [outward('ONE'), outward('TWO')]
        assert '2 had already been resent' in x.mta.run(*command)[1]
    assert 'copy-of' in Api(x.mta).get('/v1/aftn/journal', filter='text:TWO')['items'][0]
    x.calendar.elapse(2 * 3600)
    assert x.mta.ctl(*command, '--force', '--resume', run)['already-done'] == 2
    x.nothing_more()


def test_copies_are_recognized_without_their_original(circuit):
    x = circuit()
    x.tester.file(outward('ONE'))
    x.centre.take()
    [original] = x.journal('text:ONE')
    for _ in range(2):
        x.mta.ctl('aftn', 'again', original['entry'], '--force')
        x.centre.take()
    copies = 'aftn', 'again', '--filter', f'text:ONE -number:{original["number"]}'
    assert x.mta.ctl(*copies)['done'] == 1 and x.centre.texts(1) == ['ONE']
    assert x.mta.ctl('aftn', 'again', '--filter', 'text:ONE')['done'] == 0

    assert 'other addressees' not in x.mta.run(*copies, '--to', 'baaaftaa', '--dry-run')[1]
    assert 'other addressees' in x.mta.run(*copies, '--to', 'BAAAFTAB', '--dry-run')[1]
    assert [x.mta.ctl(*copies, '--to', 'BAAAFTAB')['done'], x.centre.texts(1)] == [1, ['ONE']]
    assert x.mta.ctl(*copies, '--to', 'BAAAFTAB')['done'] == 0
    assert x.mta.ctl(*copies, '--dry-run')['matched'] == 2  # One message for each station.
    x.nothing_more()


def test_many_cases_and_messages_keep_their_order_across_a_crash(circuit, form):
    many = form.pick(200, 10000)
    x = circuit()
    texts = [f'PLAN {n}' for n in range(many)]
    for n, text in enumerate(texts, 1):
        x.centre.send(Message(text, originator='QQAAFTAA'))
        if n % 100 == 0:
            x.centre.wait_taken()
    done = x.mta.ctl('aftn', 'act', 'correct', '--into', 'aftn', '--to', 'BAAAFTAA',
                     '--filter', 'kind=unknown-originator')
    assert done['done'] == many and x.centre.texts(many) == texts and not x.cases()

    wait_for(lambda: not x.ask('/v1/aftn/journal', limit=1)['items'][0]['open'], 'the last ACK')
    x.mta.ctl('aftn', 'close')  # A crash during a transmission would cause a repetition.
    command = 'aftn', 'again', '--filter', 'to:BAAAFTAA', '--force'
    status, report, _ = run_with_fault(x.mta, lambda _: x.gateway.kill(), '--json', *command)
    first = json.loads(report)
    assert (status, first['done'], first['unknown'], first['not-attempted']) == (6, 5, 1, many - 6)
    x.gateway.start()
    x.cases()
    assert x.mta.ctl(*command, '--resume', first['run'])['already-done'] == 5
    x.mta.ctl('aftn', 'open')
    assert x.centre.texts(many) == texts
    x.nothing_more()


def test_an_action_skips_distress_and_unsuitable_cases(circuit):
    x = circuit()
    for message in (Message('FIRST', originator='QQAAFTAA'), Message('SECOND', to=('QAAAMHAB',)),
                    Message('MAYDAY', 'SS', originator='QQAAFTAA'), Message('THIRD', originator='QQAAFTAB')):
        x.centre.send(message)
    x.centre.wait_taken()
    for text, count in (('kind=unknown-originator', 3), ('from:QQAAFTAA -priority:ss', 1), ('alarm:no', 1),
                        ('to:QAAAMHAB', 1), ('address:QQAAFTAB', 1), ('case<3', 2), ('until:-1h', 0)):
        assert len(Api(x.mta).get('/v1/aftn/cases', filter=text)['items']) == count, text
    affected = x.mta.ctl('aftn', 'act', 'correct', '--from', 'BAAAFTAA', '--filter', 'from=QQAAFTA*',
                         '--dry-run')['affected']
    assert [(party['name'], party['count']) for party in affected['from']['commonest']] == [
        ('QQAAFTAA', 1), ('QQAAFTAB', 1)]
    assert 'only a part of an AFTN address' in x.mta.run('aftn', 'act', 'give-up', '--filter', 'from:QQ')[2]
    assert 'no open case matches' in x.mta.run('aftn', 'act', 'close', '--filter', 'kind=unconfimed')[2]
    status, out, _ = x.mta.run('aftn', 'act', 'forget', '--filter', 'since:-1h')
    assert status == 1 and out.startswith('0 cases') and 'offers only correct, tell-originator' in out
    status, out, _ = x.mta.run('aftn', 'act', 'again', '--filter', 'from:QQAAFTAB')
    assert status == 1 and 'skipped: QQAAFTAB has no mapping' in out

    status, out, _ = x.mta.run('aftn', 'act', 'correct', '--from', 'BAAAFTAA', '--to', 'IUTAMHAA',
                               '--filter', 'since:-1h')
    assert status == 1 and out.startswith('3 cases') and 'must be handled individually' in out
    for entry, text in zip(x.mta.wait_messages('IUTAMHAA', 3), ('FIRST', 'SECOND', 'THIRD')):
        assert text in x.mta.run('mailbox', 'read', 'IUTAMHAA', entry['id'])[1]
    assert {case['message']['priority'] for case in x.cases()} == {'SS'}
