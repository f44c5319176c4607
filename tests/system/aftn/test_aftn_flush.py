# SPDX-License-Identifier: Apache-2.0
"""What waits for a flush of the gateway's journal, and what does not."""
import subprocess

from harness.aftn import Message
from harness.amhs import outward
from harness.mta import wait_for

# A flush lasts as long as the file GATE exists, and writes into it meanwhile.
HELD_FLUSH = '''
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>
int fdatasync(int fd)
{
    for (int gate; (gate = open(GATE, O_WRONLY)) >= 0 && write(gate, "x", 1); poll(0, 0, 5))
        close(gate);
    return fsync(fd);
}
'''


def restart_with_gate(x):
    x.gateway.stop()
    gate, library = x.gateway.state / 'gate', x.directory / 'flush.so'
    subprocess.run(['cc', '-shared', '-fPIC', f'-DGATE="{gate}"', '-o', library, '-xc', '-'],
                   input=HELD_FLUSH, text=True, check=True)
    x.gateway.prefix = [word.replace('LD_PRELOAD=', f'LD_PRELOAD={library}:') for word in x.gateway.prefix]
    x.gateway.start()
    return gate


def test_an_idle_circuit_flushes_its_last_confirmation(circuit):
    """Otherwise a power failure could repeat a message that was sent long before."""
    x = circuit('ack')
    gate = restart_with_gate(x)
    x.centre.at['arrived'] = gate.touch
    x.tester.file(outward('OUT'))
    assert x.centre.texts() == ['OUT']
    try:
        wait_for(gate.read_bytes, 'the state is flushed')
    finally:
        gate.unlink()


def test_our_ack_waits_for_the_flush_and_that_of_the_centre_does_not(circuit):
    x = circuit('ack')
    gate = restart_with_gate(x)
    x.nothing_more()

    def send_before_acknowledging():
        gate.touch()
        x.centre.send(Message('IN'))
        wait_for(gate.read_bytes, 'the flush has begun')

    x.centre.at['arrived'] = send_before_acknowledging
    try:
        x.tester.file(outward('OUT'))
        assert x.centre.texts() == ['OUT']
        x.mta.wait_idle()
        assert x.centre.waiting and not x.tester.received
    finally:
        gate.unlink()
    x.centre.wait_taken()
    assert x.tester.messages() == [Message('IN')]
