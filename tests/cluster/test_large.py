# SPDX-License-Identifier: Apache-2.0
"""A large message passes beside other mail."""
import json
import time

from harness.lab import FENCED, FROZEN, GONE, PORT


def test_a_large_message_holds_up_nothing(cold, form):
    def result(load):
        said = load.stdout.read()
        assert load.wait() == 0, said
        return json.loads(said.splitlines()[-1])

    def relay():
        """The sink checks the octets."""
        sink = lab.x400load(lab.sink, '--listen', f'{lab.sink.address}:{PORT}', '--wait', 300)
        try:
            assert 'listening' in sink.stdout.readline()
            began = time.monotonic()
            large = lab.flood(lab.sink, 1, '-c', 1, '-s', form.pick('6M', '256M'), '--wait', 300)
            while sink.poll() is None and not large.poll():
                small = result(lab.flood(lab.place, 10, '-c', 1, '--rate', 50))
                form.figure('the slowest of ten small ones until it is acknowledged, s',
                            small['sent']['latency-us']['max'] / 1e6, 0.5)
            result(large)
            result(sink)
            form.figure('until the large one has arrived, s', time.monotonic() - began)
        finally:
            sink.kill()
            sink.wait()

    lab = cold
    lab.move(lab.addresses[0], lab.nodes[0])
    lab.start(lab.nodes[0])
    lab.undisturbed(relay)
    form.figure('leases lost', len(lab.events(FROZEN, FENCED, GONE)), 0)
