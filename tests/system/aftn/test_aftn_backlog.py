# SPDX-License-Identifier: Apache-2.0
"""The control position when many messages or cases have piled up."""
import re

from harness.aftn import Message
from harness.amhs import outward
from harness.api import Api
from harness.circuit import AFTNLANDS
from harness.mta import wait_for
from aftn.test_aftn_position import channel, shell

GATEWAY_BUSY = 20506


def test_what_waits_for_a_channel_is_found_behind_newer_messages(circuit, form):
    x = circuit()
    shell(x, 'close')
    x.tester.file(outward('MAYDAY', priority='SS', filed='040404'))
    x.tester.transfer(*(x.tester.ats(outward(f'TEST {n}')) for n in range(form.pick(25, 30_000))))
    for words in 'priority:ss', 'Priority:SS,dd', 'AAAAMHAA -priority:ff,gg', '040404 AAAAMHAA':
        assert [m['filed'] for m in x.mta.ctl('aftn', 'find', words)['tracked']] == ['040404']
    assert 'Nothing' not in shell(x, 'find', 'priority:ss')
    cut = shell(x, 'find', 'AAAAMHAA', '--limit', 22)
    assert cut.count('  pending') == 22 and 'more messages may be queued' in cut and 'only the newest' in cut
    assert 'not searched: messages queued in the MTA' in shell(x, 'find', 'text:mayday', status=1)
    shell(x, 'write', '--text', 'LATER')
    wait_for(lambda: channel(x).get('own-waiting'), 'it is counted')
    assert 'not searched: 1 message queued in a gateway' in shell(x, 'find', 'NOSUCHXX', status=1)

    [failure] = wait_for(lambda: [c['failure'] for c in Api(x.mta).get('/v1/connectors')
                                  if c.get('gateway-trouble') and c['open-attempts'] > 1], 'two calls')
    assert 'closed' in failure['summary'] and failure['fields'] == failure['peer-fields'] == []
    assert len(x.gateway.wait_event(GATEWAY_BUSY)) == 1


def test_the_cases_of_all_gateways_are_one_list(circuit):
    x = circuit(second=[AFTNLANDS[2]])
    routine, alarm = Message('A', to=('QQAAMHAA',)), Message('B', originator='QQAAFTAA')
    arrivals = [(x.second_centre, Message('MAYDAY', 'SS')), (x.centre, alarm), (x.second_centre, alarm),
                (x.second_centre, routine), (x.centre, routine)]
    for count, (centre, message) in enumerate(arrivals, 1):
        centre.send(message)
        wait_for(lambda n=count: len(x.mta.ctl('aftn', 'cases')) == n, 'its case')
    assert [(c['gateway'], c['kind']) for c in x.mta.ctl('aftn', 'cases')] == [
        ('G2', 'distress'), ('G2', 'unknown-originator'), ('G1', 'unknown-originator'),
        ('G1', 'unknown-addressee'), ('G2', 'unknown-addressee')]


def test_all_messages_of_a_new_user_follow_in_order(circuit, form):
    x, count = circuit(), form.pick(4, 1100)
    texts = [f'TEST {n}' for n in range(count)]
    for originator in 'QQAAFTAA', 'QQAAFTAB':
        for text in texts:
            x.centre.send(Message(text, originator=originator))
    x.centre.send(Message('FOR NOBODY', to=('QQAAMHAA',), originator='QQAAFTAA'))
    wait_for(lambda: channel(x).get('cases') == 2 * count + 1, 'the cases')
    assert 'QQAAFTAA has no mapping' in shell(x, 'act', 1, 'again-alike', status=1)
    assert f'similar cases still open: {count} (' in shell(
        x, 'act', 1, 'add-user', '--address', '/CN=QQAAFTAA/O=FAR/PRMD=AFTNLAND-1/ADMD=ICAO/C=XX/')
    assert 'act 1 again-alike' in shell(x, 'case', 1)
    while 'repeat the command' in (said := shell(x, 'act', 1, 'again-alike')):
        pass
    assert '1 still open' in said and 'QQAAMHAA has no mapping' in said
    shell(x, 'act', 1, 'again-alike', status=1)
    assert [re.search(rb'TEST \d+', m.content)[0].decode() for m in x.tester.wait(count)] == texts

    while 'repeat the command' in shell(x, 'act', 2 * count, 'give-up-alike'):
        assert 'closed' in x.mta.ctl('aftn', 'case', 2 * count)
    assert len(x.cases()) == 1
    x.nothing_more()


def test_sending_all_again_leaves_no_backlog_for_distress_to_wait_behind(circuit):
    """The MTA refuses the gateway for a while, which is the slowest that it can be."""
    x, count = circuit(), 40
    for n in range(count):
        x.centre.send(Message(f'TEST {n}', originator='QQAAFTAA'))
    wait_for(lambda: channel(x).get('cases') == count, 'the cases')
    shell(x, 'act', 1, 'add-user', '--address', '/CN=QQAAFTAA/O=FAR/PRMD=AFTNLAND-1/ADMD=ICAO/C=XX/')
    x.tester.wait(1)
    x.mta.ctl('set', 'to G1', 'enabled=false')
    assert '23 still open (repeat the command)' in shell(x, 'act', 1, 'again-alike')
    x.mta.ctl('set', 'to G1', 'enabled=true')
    x.centre.send(Message('MAYDAY', 'SS'))
    assert any(b'MAYDAY' in m.content for m in x.tester.wait(17))
