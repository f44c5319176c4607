# SPDX-License-Identifier: Apache-2.0
"""What the control position says about a message, before and after sending it, is what happens."""
import pytest

from aftn.test_aftn_position import ORDERS, seen, shell
from harness.aftn import Message
from harness.api import Api

KNOWN, UNKNOWN = 'IUTAMHAA', 'IUTAZZZZ'


def test_a_message_that_would_bounce_is_not_sent(circuit):
    x = circuit()
    x.centre.send(Message('PLAN', to=(KNOWN,)))
    x.mta.wait_messages(KNOWN, 1)
    [entry] = x.journal('BIA0001')
    for command in ['again', entry['entry']], ['write', '--into', 'amhs', '--text', 'HELLO']:
        refusal = shell(x, *command, '--to', UNKNOWN, status=1)
        assert f'the copy for {UNKNOWN} would bounce' in refusal and 'nothing was sent' in refusal
    order = {'action': 'write', 'draft': {'into': 'amhs', 'addressees': UNKNOWN, 'text': 'HELLO'}}
    assert 'would bounce' in Api(x.mta).post('/v1/aftn/preview', order)['problems'][-1]
    assert len(x.journal('')) == 1

    order['draft']['addressees'] = f'{KNOWN} {UNKNOWN}'
    [problem] = Api(x.mta).post('/v1/aftn/preview', order)['problems']
    assert problem.startswith(f'The message will be sent, but the copy for {UNKNOWN} would bounce')
    assert f'{UNKNOWN} would bounce' in Api(x.mta).post(ORDERS, order)['done']
    assert 'bounce' not in shell(x, 'again', entry['entry'])
    x.mta.wait_messages(KNOWN, 3)


def test_the_preview_of_a_correction_agrees_with_sending(circuit):
    x = circuit()
    api = Api(x.mta)
    text = 'MAIL OPS_DESK@EXAMPLE'
    x.centre.send(Message(text))
    assert x.tester.messages() == [Message(text)]
    [entry] = x.journal('BIA0001')
    order = {'action': 'correct', 'entry': entry['entry']}
    for changes in {'priority': 'FF'}, {'text': text + ' NOW'}:
        shown = api.post('/v1/aftn/preview', {**order, 'draft': {'text': text, **changes}})
        assert not shown['problems']
        api.post(ORDERS, {**order, 'draft': changes})
        [arrived] = x.tester.messages()
        assert shown['messages'] == [f'{arrived.priority} AAAAMHAA\n181030 BAAAFTAA\n{arrived.text}']
    outward = {**order, 'draft': {'text': text, 'into': 'aftn'}}
    assert 'cannot be sent' in api.post('/v1/aftn/preview', outward)['problems'][-1]
    assert api.ask('POST', ORDERS, {**order, 'draft': {'into': 'aftn'}}).status == 400


@pytest.mark.parametrize('message', [Message('FIRST\r\n2ND LINE', filed='18Z030'),
                                     Message('FIRST\r\n2ND LINE', priority='QQ')], ids=['origin', 'address'])
def test_the_correction_of_an_unreadable_message_starts_with_its_text(circuit, message):
    x = circuit()
    x.centre.send(message, garble=lambda octets: octets.replace(b'\x02', b''))
    [draft] = [a['draft'] for a in seen(x, 'unreadable')['actions'] if a['action'] == 'correct']
    assert draft['text'] == 'FIRST\n2ND LINE'


def test_a_bare_call_sign_leads_to_the_search_of_texts(circuit):
    x = circuit()
    x.centre.send(Message('(FPL-BAW123-IS)'))
    x.tester.messages()
    assert 'x400ctl aftn find text:BAW123' in shell(x, 'find', 'BAW123', status=1)
    assert 'BIA0001' in shell(x, 'find', 'text:BAW123')
