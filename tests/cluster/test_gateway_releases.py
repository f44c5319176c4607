# SPDX-License-Identifier: Apache-2.0
"""x400gw and x400d work together while only one of them has been upgraded."""
import email
import email.utils

import pytest

from harness.api import Api
from harness.crossing import SENDER, letter
from harness.gateway import DOMAIN, Gateway
from harness.mta import Daemon, Mta, wait_for

pytestmark = [pytest.mark.mixed_versions, pytest.mark.unrecorded('the exchanges of other tests')]


@pytest.mark.parametrize('old', ['x400gw', 'x400d'])
def test_forwarded_mail_leaves_from_the_site(crossing, last_release, monkeypatch, old):
    if old == 'x400gw':
        monkeypatch.setattr(Gateway, 'program', last_release.parents[1] / 'x400gw/x400gw')
    else:
        monkeypatch.setattr(Mta, 'spawn', lambda mta, *_, **more: Daemon.spawn(mta, last_release, **more))
    x = crossing()
    version = wait_for(lambda: Api(x.mta).get('/v1/gateways')[0].get('version'), 'the gateway reports')
    assert version != x.mta.ctl('status')['version']
    x.mta.ctl('set', 'ann', f'deputy={x.x400("paula")}')
    assert x.codes(letter('offer')) == ['250 2.0.0']
    [mail] = x.wait_mails(1)
    header = email.message_from_bytes(bytes(mail.data))
    assert email.utils.parseaddr(header['From'])[1].endswith(f'@{DOMAIN}')
    assert header['Reply-To'] == SENDER
