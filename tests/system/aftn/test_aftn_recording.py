# SPDX-License-Identifier: Apache-2.0
"""The recording of a circuit in IA-5 is read whole, and goes through two gateways unchanged.

X400D_RECORDING names the file. Without it, a few messages of our own have the habits of a real centre."""
import collections
import os
import pathlib
import re
import string

from harness.circuit import AFTNLANDS
from harness.mta import wait_for

CONFIGURED = 20502
HEAD = b'GG QQZZYMYX\r\n181030 QQAAYMYX\r\n\x02'
HABITS = [b'\x02CH LR IBA0000', HEAD + b'SVC MIS CH 1020 LR IBA0000', HEAD + b'TWINS', HEAD + b'TWINS',
          HEAD + b'A' * 70, HEAD + b'\nBARE\nDOUBLE\r\r\nBLANK \r\nEND', HEAD + b'Lower case; "signs"']
SAMPLE = b''.join(b'\0\0\x01BIA%04d 181030 \r\n%s\r\n\x0b\x03' % pair for pair in enumerate(HABITS, 1))


def without_heading(frame):
    return frame.partition(b'\r\n')[2]


def test_a_recording_passes_two_gateways_unchanged(circuit, tmp_path):
    name = os.environ.get('X400D_RECORDING')
    frames = re.findall(rb'\x01[^\x01\x03]*\x03', pathlib.Path(name).read_bytes() if name else SAMPLE)
    x = circuit(node={'line-max': 1700, 'full-ia5': True}, second=[f'{AFTNLANDS[2]}; O=AFTN'],
                letters=(frames[0][1:4].decode(), 'IBA'))
    register = tmp_path / 'AmhsMdRegister.csv'
    register.write_text(''.join(f'{letter};XX;ICAO;AFTNLAND-3;XF\n' for letter in string.ascii_uppercase))
    x.mta.ctl('aftn', 'import', register)
    for gateway in x.gateway, x.second:
        gateway.wait_event(CONFIGURED, 2)

    arrived = []

    def keep_as_it_is(frame):
        arrived.append(without_heading(frame))
        return frame[1:8].decode()
    x.second_centre.keep = keep_as_it_is

    # The alignment belongs to the channel, and checks and service messages end there.
    expected = [without_heading(frame).replace(b'\r\r\n', b'\r\n') for frame in frames
                if not re.search(rb'\x02(CH|SVC)\s', frame)]
    for frame in frames:
        x.centre.write(frame, frame[1:8].decode())
    while (count := len(arrived)) < len(expected):
        wait_for(lambda: len(arrived) > count, f'message {count + 1} of {len(expected)}')
    x.centre.wait_taken()
    assert len(arrived) == len(expected) and not collections.Counter(expected) - collections.Counter(arrived)
    assert 'unreadable' not in [case['kind'] for case in x.ask('/v1/aftn/cases', gateway='G1')['items']]
    print(f'{len(frames)} messages read, {len(arrived)} of them passed on')
