# SPDX-License-Identifier: Apache-2.0
"""Two AFTN gateways at one MTA, hours without the channel or the MTA, and steady traffic."""
import os
import random
import time

import pytest

from harness.aftn import Message
from harness.amhs import outward
from harness.circuit import AFTNLANDS
from harness.mta import wait_for

CHARACTERS = "ABCDEFGHIJKLMOPQRSTUVWXY0123456789-?().'=/+"  # They cannot form a start or an end signal.
ORDER_ON_THE_LINE = {'SS': 1, 'DD': 2, 'FF': 2, 'GG': 3, 'KK': 3}
CHANNEL_DOWN, MTA_AWAY = 20543, 20549
HOUR = 3600


def any_message(chance):
    def line(longest, characters):
        return ''.join(chance.choices(characters, k=chance.choice([0, longest, chance.randrange(longest)])))
    lines = [line(69, CHARACTERS + '    ') for _ in range(chance.randrange(24))]
    to = tuple(f'BCAAFT{letter}X' for letter in chance.sample(CHARACTERS[:24], chance.randint(1, 21)))
    return Message('\r\n'.join([*lines, 'END']), chance.choice(list(ORDER_ON_THE_LINE)), to,
                   filed=f'{chance.randint(1, 31):02}{chance.randrange(24):02}{chance.randrange(60):02}',
                   optional=line(48, CHARACTERS))


@pytest.mark.threads
def test_a_message_through_two_gateways_is_unchanged(circuit, form):
    x, chance = circuit(second=[f'{AFTNLANDS[2]}; O=AFTN']), random.Random(1)
    for _ in range(form.pick(20, 1000)):
        x.centre.send(sent := any_message(chance))
        assert x.second_centre.take() == [sent]

    x.centre.send(Message('MAYDAY', 'SS', ('BCAAFTAA',)))
    [distress] = x.second_centre.take()
    answer = Message(f'R {distress.origin}', 'SS', ('BAAAFTAA',), 'BCAAFTAA', '181031')
    x.second_centre.send(answer)
    assert x.centre.take() == [answer]
    x.nothing_more()


@pytest.mark.needs('minutes')
def test_mail_takes_the_second_gateway_while_the_channel_of_the_first_is_cut(circuit):
    x = circuit(second=[{'space': AFTNLANDS[0], 'cost': 50}])
    x.nothing_more()
    x.cut(x.centre, 'G1')
    sent = [outward(f'TEST {n}') for n in range(5)]
    x.tester.transfer(*map(x.tester.ats, sent))
    assert sorted(x.second_centre.texts(5)) == [message.text for message in sent]

    def takes_the_first():
        x.tester.file(outward('BACK'))
        x.mta.wait_idle()
        return x.centre.received
    x.centre.open()
    wait_for(takes_the_first, 'mail takes the first gateway again', every=0.2)
    assert x.centre.received == [outward('BACK')] and not x.tester.received


@pytest.mark.needs('minutes')
def test_when_both_channels_were_cut_mail_takes_the_one_that_returns(circuit):
    """Meanwhile a message must not use up its ten reroutes between the two."""
    x = circuit(second=[{'space': AFTNLANDS[0], 'cost': 50}])
    x.nothing_more()
    for name, centre in ('G1', x.centre), ('G2', x.second_centre):
        x.mta.ctl('set', f'to {name}', 'open-interval=1')
        x.cut(centre, name)
    x.tester.file(outward('WAITS'))
    wait_for(lambda: sum(one['open-attempts'] for one in x.mta.ctl('connector', 'list')) >= 8,
             'each has been tried often', every=0.5)
    [item] = x.mta.queue()
    other = x.second_centre if item['connector'].endswith('G1') else x.centre
    other.open()
    assert other.texts() == ['WAITS'] and x.mta.log.read_text().count(': rerouted from') == 2


@pytest.mark.needs('minutes')
@pytest.mark.unrecorded('there is too much')
def test_after_an_hour_without_the_channel_mail_leaves_by_priority(circuit, form):
    x, chance = circuit(), random.Random(1)
    x.nothing_more()
    x.cut(x.centre, 'G1')
    x.wait_attention('gateway-blocked')
    priorities = [*chance.choices(['DD', 'FF', 'GG', 'KK'], k=form.pick(200, 10_000) - 3), 'SS', 'SS', 'SS']
    sent = [outward(f'TEST {n}', priority) for n, priority in enumerate(priorities)]
    x.tester.transfer(*map(x.tester.ats, sent))
    x.calendar.advance(HOUR)
    assert x.mta.ctl('status')['queued'] == len(sent)
    x.centre.open()
    got = [x.centre.texts()[0] for _ in sent]
    assert got == [one.text for one in sorted(sent, key=lambda one: ORDER_ON_THE_LINE[one.priority])]
    x.nothing_more()


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('kind', ['ack', 'plain'])
def test_for_an_hour_without_the_mta_the_centre_is_held_back(circuit, form, kind):
    x = circuit(kind, node={'request-diversion': True})
    x.mta.stop()
    sent = [Message(f'TEST {n}') for n in range(form.pick(20, 1000))]
    for message in sent:
        x.centre.send(message)
    wait_for(lambda: len(x.centre.waiting) < len(sent), 'the gateway has the first')
    began = x.calendar.now()
    wait_for(lambda: x.gateway.events(MTA_AWAY) or x.calendar.advance(30), 'the alarm', every=0.1)
    assert x.calendar.now() - began >= 600
    assert x.centre.texts()[0].startswith('SVC QSP RQ')
    x.calendar.advance(began + HOUR - x.calendar.now())
    assert kind == 'plain' or len(x.centre.waiting) == len(sent) - 1
    x.mta.start()
    assert x.tester.messages(len(sent)) == sent
    assert x.centre.texts()[0].startswith('SVC QSP CNL')
    x.nothing_more()


@pytest.mark.needs('minutes')
@pytest.mark.unrecorded('there is too much')
@pytest.mark.plain('it measures memory')
def test_a_hundred_messages_a_second_each_way(circuit, form):
    seconds = int(os.environ.get('X400D_SECONDS', form.pick(2, HOUR)))
    # Like the fixture same_day, but for the whole duration: the sequence numbers restart at midnight.
    wait_for(lambda: time.time() % 86400 < 86400 - 240 - seconds, 'midnight in UTC', 300 + seconds)
    x = circuit()
    place = x.tester.place
    traffic = '-m', 100 * seconds, '--rate', 100, '--distress', form.pick(0, '5s')
    x.centre.close()
    x.gateway.wait_event(CHANNEL_DOWN)
    neighbour = x.kit_as_tester('--listen', f'{place.address}:0', '--hold', '1d', *traffic)
    x.mta.ctl('set', 'to amhsland-1', f'remote-port={neighbour.listening().split(":")[1]}')
    kits = neighbour, x.kit_as_centre(x.centre, 'AAAAMHAA', *traffic)
    wait_for(lambda: all(len(kit.numbers) == 100 * seconds for kit in kits), 'all arrive', seconds + 30)
    x.mta.wait_idle()
    for kit in kits:
        assert kit.stop()['ok'], kit.said
        assert kit.said['ats']['repeated'] == kit.said['ats']['dupe'] == 0
        assert kit.said['arrived']['foreign'] <= seconds  # the answer to each SS
        form.floor('messages a second each way', kit.said['arrived']['per-second'], 99)
    form.figure('memory of the gateway, MiB', x.gateway.memory_kib() / 1024)
    assert x.gateway.memory_kib() < 30 * 1024


def test_waiting_messages_keep_their_order_when_the_mta_learns_about_the_peer(circuit):
    """The peer's first message shows what it understands, so the older half is stored anew."""
    x = circuit()
    x.mta.ctl('connector', 'pause', 'to amhsland-1')
    for n in range(6):
        if n == 3:
            x.tester.file(outward('FIRST EVER'))
            x.centre.take()
            wait_for(lambda: len(x.mta.queue()) == 3, 'it has left the queue')
        x.centre.send(Message(str(n)))
        wait_for(lambda: len(x.mta.queue()) == n + 1, 'it is queued')
    x.mta.ctl('connector', 'resume', 'to amhsland-1')
    assert [message.text for message in x.tester.messages(6)] == list('012345')
