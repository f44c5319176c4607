# SPDX-License-Identifier: Apache-2.0
"""x400ctl ping reports a partner that accepts the connection but never responds."""
import socket

from commands.terminal import at_terminal
from harness.site import Place, site


def test_the_reason_is_shown_once(world):
    london, paris = Place('london'), Place('paris', country='FR')
    with socket.create_server((paris.address, 0)) as listener:
        paris.port = listener.getsockname()[1]
        mta = world.mta(london, site(london, [(paris, {})])).start()
        status, screen = at_terminal(mta, 'ping', 'to paris')
    assert status == 1 and screen.count('timed out waiting for a response') == 1, screen
