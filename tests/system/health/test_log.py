# SPDX-License-Identifier: Apache-2.0
"""The log when nobody takes it."""
import json

import pytest

from harness.mta import wait_for
from harness.site import Place, site

MESSAGES = 30  # each makes more events than an unread socket holds (net.unix.max_dgram_qlen)

# A journal of its own for one process, which ends with it and never reads.
JOURNAL = '''
import ctypes, signal, socket, time
ctypes.CDLL(None).prctl(1, signal.SIGKILL)
journal = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
journal.bind('/run/systemd/journal/socket')
time.sleep(3600)
'''
UNREAD = ['unshare', '--mount', 'sh', '-c', f'''
mount -t tmpfs none /run && mkdir -p /run/systemd/journal || exit 1
python3 -c "{JOURNAL}" &
while [ ! -S /run/systemd/journal/socket ]; do sleep 0.02; done
exec "$@"''', 'sh']


@pytest.mark.needs('namespaces', 'libsystemd')
def test_a_journal_that_is_not_read_holds_up_nobody(world):
    place = Place('here')
    mta = world.mta(place, site(place))
    node = json.loads(mta.config.read_text())
    node['log'].append({'to': 'system', 'level': 'debug'})
    mta.config.write_text(json.dumps(node))
    mta.prefix = UNREAD
    mta.spawn()
    mta.prefix = []
    wait_for(mta.answers, 'the MTA answers')
    for n in range(MESSAGES):
        mta.send(place.user('ann'), [place.user('bob')], f'message {n}')
    mta.wait_messages('bob', MESSAGES)
    mta.stop()  # in order, and it does not wait for the journal either
