# SPDX-License-Identifier: Apache-2.0
"""The outcome in "aftn find" is the word of tracking. Headings in a pipe are the released keywords."""
from harness.amhs import outward
from aftn.test_aftn_position import shell
from commands.terminal import at_terminal


def test_a_queued_message(circuit):
    x = circuit()
    shell(x, 'close')
    x.tester.file(outward('TEST', filed='040404'))
    command = 'aftn', 'find', '040404', 'AAAAMHAA'
    assert '  pending' in x.mta.run(*command)[1]
    screen = at_terminal(x.mta, *command)[1]
    assert '  pending' in screen and '  waiting' not in screen


def test_the_heading_for_queued_mail_of_a_gateway(circuit):
    mta = circuit().mta
    assert 'WAITING' in mta.run('gateway', 'list')[1]
    assert 'QUEUED' in at_terminal(mta, 'gateway', 'list')[1]
    assert 'Waiting' in mta.run('aftn', 'status')[1]
    assert 'Queued' in at_terminal(mta, 'aftn', 'status')[1]
