# SPDX-License-Identifier: Apache-2.0
"""The control position of an AFTN gateway is the same at every node."""
import signal

from harness.aftn import Message
from harness.amhs import Land
from harness.api import Api
from harness.circuit import Circuit
from harness.lab import HOSTS, PORT
from harness.mta import wait_for


def test_any_node_shows_cases_and_trouble_and_takes_an_order_once(cold):
    lab = cold
    here = Land('iutland', lab.addresses[0], PORT)
    with lab.network.inside('caller'), Circuit(lab.directory, here, address=HOSTS['caller']) as x:
        for node, address in zip(lab.nodes, lab.addresses):
            node.place = here
            node.write_site(x.site(stack={'local-addresses': lab.addresses, 'freebind': True}))
            lab.move(address, node)
        lab.start(*lab.nodes)
        x.mta = lab.nodes[0]
        x.centre, x.gateway = x.attach(x.gate, 'ack', x.tap())
        x.gateway.start()
        x.centre.send(Message('FROM NOWHERE', originator='QQAAFTAA'))
        apis = [Api(node) for node in reversed(lab.nodes)]
        wait_for(lambda: all('alarm' in api.get('/v1/aftn/channels')[0].get('channel', {}) for api in apis),
                 'all nodes know of the alarm')
        x.wait_attention('aftn-alarm')
        for api in apis:
            assert 'FROM NOWHERE' in api.get('/v1/aftn/cases/1')['message']['octets']
            assert 'FROM NOWHERE' in api.get('/v1/aftn/export', filter='BIA0001')['items'][0]['text']
            assert api.post('/v1/aftn/recall', key='none') == {'memos': []}
        answers = [api.post('/v1/aftn/orders', {'case': '1', 'action': 'tell-originator'}) for api in apis]
        assert ['already-ms' in answer for answer in answers] == [False, True, True]
        assert x.centre.take()[0].to == ('QQAAFTAA',)
        assert apis[1].get('/v1/aftn/cases', closed=1)['items'][0]['closed']['by'] == 'root'
        x.nothing_more()

        def all_say(state):
            return all(api.get('/v1/gateways')[0]['state'] == state for api in apis)

        def notes():
            return int(lab.database.sql("SELECT COUNT(*) FROM x400.notes WHERE topic = 'gateway-trouble'"))

        x.gateway.stop()
        wait_for(lambda: all_say('stopped') and notes(), 'all nodes know that it has stopped', every=0.2)
        lab.end(x.mta, signal.SIGTERM)
        lab.start(x.mta)
        assert all_say('stopped')
        x.gateway.start()
        wait_for(lambda: all_say('running') and not notes(), 'the trouble is forgotten', every=0.2)

        def distress(api):
            return [m for m in api.get('/v1/attention') if m['rule'] == 'distress' and m['level'] != 'solved']
        x.centre.send(Message('MAYDAY', 'SS', to=('IUTAMHAA',)))
        wait_for(lambda: apis[1].get('/v1/events/search', filter='number:20900')['items'], 'it has arrived')
        apis[1].post('/v1/aftn/orders', {'case': '2', 'action': 'confirm'})
        sent = lab.nodes[2].ctl('send', '--from', 'control', '--to', 'IUTAMHAA', '--ats', 'SS', '--text', 'A')
        lab.end(lab.nodes[2], signal.SIGKILL)
        wait_for(lambda: [sent['mts-id'] in m['text'] for m in distress(apis[1])] == [True],
                 'the new alarm outlasts its node, and the confirmed one is gone')
