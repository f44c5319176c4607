# SPDX-License-Identifier: Apache-2.0
"""What applications send: the reference's example for rhea, which shares no code with Qpid Proton, and common
mistakes."""
import json
import os
import re
import subprocess

import proton
import pytest

from harness.amhs import outward
from harness.mta import HANGS
from harness.needs import ROOT
from harness.swim import FIRST, QUEUES, SOURCE, inward
from swim.exchanges import check_notice

RHEA_PROGRAM = """
const rhea = require('rhea'), crypto = require('crypto');
const [options, to, from] = JSON.parse(process.argv[1]);
const connection = rhea.connect({...options, reconnect: false});
const sender = connection.open_sender({target: to, snd_settle_mode: 0});
const text = 'FROM RHEA', file = Buffer.from('<file/>');
let accepted = 0;
sender.once('sendable', () => { %s });
sender.on('accepted', () => ++accepted === 2 && connection.open_receiver(from));
connection.on('message', ({message, receiver}) => {
    console.log(JSON.stringify(message));
    setImmediate(() => receiver.close());
});
connection.on('receiver_close', () => connection.close());
"""


@pytest.mark.needs('rhea')
def test_rhea_exchanges_messages_as_the_reference_shows(swim, rabbitmq):
    x = swim(rabbitmq)
    for queue in set(QUEUES) - {SOURCE}:
        x.client.drain(queue)
    [example] = re.findall(r'```js\n(.*?)```', (ROOT / 'docs/reference/swim-mapping.md').read_text(), re.S)
    program = RHEA_PROGRAM % example.replace('IUTBZPZX', 'BAAAFTAA').replace('IUTAZTZX', 'AAAAMHAA')
    options = {'host': rabbitmq.host, 'port': rabbitmq.plain_port, 'username': rabbitmq.user,
               'password': rabbitmq.password}
    x.tester.file(outward('TO RHEA'))
    output = subprocess.check_output(
        ['node', '-e', program, json.dumps([options, rabbitmq.address(SOURCE), rabbitmq.address(FIRST)])],
        env={**os.environ, 'NODE_PATH': str(ROOT / 'web/node_modules')}, timeout=HANGS)
    received = json.loads(output)
    assert received['body'] == 'TO RHEA'
    assert received['application_properties']['amhs_recipients'] == 'BAAAFTAA'
    text, file = x.tester.wait(2)
    assert b'FROM RHEA' in text.content and b'<file/>' in file.content
    x.nothing_more()


def test_a_time_of_the_wrong_type_does_not_stop_a_file(swim):
    x, time = swim(), proton.timestamp(1797589800000)
    x.publish(inward(b'<file/>', properties={'amhs_ftbp_last_mod': time, 'amhs_ats_ft': time}))
    assert b'<file/>' in x.tester.wait()[0].content
    check_notice(x, x.logged()[0], 'without its date')


def test_only_a_message_for_the_amhs_can_raise_the_distress_alarm(swim):
    x = swim()
    for originator, is_distress in (None, False), ('BAAAFTAA', True):
        x.publish(inward(b'<SIGMET/>', priority=7, content_type='application/xml',
                         properties={'amhs_originator': originator, 'amhs_recipients': None}))
        assert ('Distress (SS)' in x.read_notice(x.notices()[0])) == is_distress
