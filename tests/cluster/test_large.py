# SPDX-License-Identifier: Apache-2.0
"""A large message passes a node beside other mail."""
import concurrent.futures
import filecmp
import json
import random
import time

from harness.lab import FENCED, FROZEN, GONE, PORT, SLOW

MIB = 1024 * 1024


def result(load):
    said = load.stdout.read()
    assert load.wait() == 0, said
    return json.loads(said.splitlines()[-1])


def test_a_large_message_holds_up_nothing(cold, form, tmp_path):
    def beside_small_mail(what, step, *arguments):
        began = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            large = pool.submit(step, *arguments)
            while not large.done():
                small = result(lab.flood(lab.place, 10, '-c', 1, '--rate', 50))['sent']
                form.figure(f'{what}: the slowest of ten small ones, s', small['latency-us']['max'] / 1e6, 1)
        form.figure(f'{what}, s', time.monotonic() - began)
        large.result()

    def relay():
        """The sink checks the octets."""
        sink = lab.x400load(lab.sink, '--listen', f'{lab.sink.address}:{PORT}', '--wait', 300)
        try:
            assert 'listening' in sink.stdout.readline()
            beside_small_mail('receiving', result, lab.flood(lab.sink, 1, '-c', 1, '-s', size, '--wait', 300))
            beside_small_mail('sending', result, sink)
        finally:
            sink.kill()
            sink.wait()

    def submit_and_fetch():
        """No window of checkpoints slows these down."""
        ann, sent, fetched = lab.place.user('ann'), tmp_path / 'sent', tmp_path / 'fetched'
        with open(sent, 'wb') as file:
            file.writelines(random.Random(n).randbytes(MIB) for n in range(size // MIB))
        beside_small_mail('submitting', node.ctl, 'send', '--from', ann, '--to', ann, '--content', sent,
                          '--content-type', 'unidentified')
        beside_small_mail('fetching', node.ctl, 'mailbox', 'export', lab.place.mailbox('ann'),
                          node.messages('ann')[0]['entry'], '--output', fetched)
        assert filecmp.cmp(sent, fetched, shallow=False)
        sent.unlink()
        fetched.unlink()

    lab, node, size = cold, cold.nodes[0], form.pick(5, 256) * MIB
    lab.move(lab.addresses[0], node)
    lab.start(node)
    lab.undisturbed(relay)
    lab.undisturbed(submit_and_fetch)
    form.figure('leases lost', len(lab.events(FROZEN, FENCED, GONE, SLOW)), 0)
