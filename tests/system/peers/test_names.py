# SPDX-License-Identifier: Apache-2.0
"""A name server that is silent when the MTA starts, as after a boot, and answers later."""
import pathlib
import shutil
import subprocess
import sys
import time

import pytest

from harness import netns
from harness.mta import wait_for
from harness.site import Place, site

HOST = '10.77.0.1'
# Answers each question for an address with that one, once there is the file of its first argument.
SERVER = f'''
import pathlib, socket, sys
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.bind(('{HOST}', 53))
print('ready', flush=True)
while True:
    asked, who = s.recvfrom(512)
    if not pathlib.Path(sys.argv[1]).exists():
        continue
    end = asked.index(0, 12) + 5
    is_a = asked[end - 4:end - 2] == bytes([0, 1])
    answer = bytes.fromhex('c00c000100010000003c0004') + socket.inet_aton('{HOST}')
    s.sendto(asked[:2] + bytes([0x81, 0x80, 0, 1, 0, is_a, 0, 0, 0, 0]) + asked[12:end]
             + answer * is_a, who)
'''


@pytest.fixture
def name_server(tmp_path):
    """A host whose name server is silent until the file is there: (network, file)."""
    answers = tmp_path / 'answers'
    with netns.Network(host=HOST) as network:
        settings = pathlib.Path('/etc/netns', network.namespace('host'))
        settings.mkdir(parents=True)
        (settings / 'resolv.conf').write_text(f'nameserver {HOST}\n')
        server = subprocess.Popen([*network.on('host'), sys.executable, '-c', SERVER, answers],
                                  stdout=subprocess.PIPE)
        try:
            assert server.stdout.readline() == b'ready\n'
            yield network, answers
        finally:
            server.kill()
            server.wait()
            shutil.rmtree(settings)


@pytest.mark.needs('namespaces')
def test_silent_name_server(world, name_server):
    network, answers = name_server
    place, paris = Place('london', address=HOST, port=102), Place('paris', address=HOST, port=1)
    hosts = ['paris.example', *(f'dead{n}.example' for n in range(20))]
    london = world.mta(place, site(place, [(paris, {'remote-hosts': hosts})]),
                       prefix=network.on('host')).start()

    def is_known():
        return f'{HOST}:1' in london.run('ping', place.connector(paris))[1]

    assert not is_known()
    began = time.monotonic()
    london.stop()
    assert time.monotonic() - began < 5  # a lookup takes twice as long
    london.start()
    answers.touch()
    wait_for(is_known, 'the name has an address', every=0.2)
