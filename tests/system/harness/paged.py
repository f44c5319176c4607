# SPDX-License-Identifier: Apache-2.0
"""An MTA with a webhook and a clock that the test advances, for tests that count notifications."""
import contextlib

from upgrade.clock import Calendar

from .api import Api
from .console import trust
from .mta import wait_for
from .notified import Webhook, notify_by
from .site import Place, site
from .tester import Tester

MINUTE, HOUR, DAY = 60, 3600, 86400


class PagedSite:
    def __init__(self, world, hook):
        here, paris = Place('london'), Place('paris', country='FR')
        self.hook, self.read = hook, 0
        self.calendar = Calendar(world.directory / 'calendar')
        self.mta = trust(world.mta(here, site(here, [paris]), prefix=self.calendar.prefix))
        notify_by(self.mta, webhook=hook.url).start()
        self.mta.ctl('set', here.server, 'backup-alarm=0')
        self.api, self.paris = Api(self.mta), Tester(paris, here)

    def alerts(self):
        return [alert for alert in self.api.get('/v1/attention')
                if alert.get('severity') in ('warning', 'critical')]

    def wait_for_background_reads(self):
        """Some alerts depend on periodic reads of the store. If the clock ran ahead of those, an outdated
        alert would outlast notify-delay. This request is queued behind them on the same reader thread."""
        self.mta.look('/v1/tokens', 'token', 'list')

    def step(self, seconds):
        """Returns the new notifications. A console cannot keep up with the clock, so it is ignored."""
        self.calendar.elapse(seconds)
        self.alerts()
        self.wait_for_background_reads()
        entries = [entry for notification in self.hook.taken for entry in notification['matters']]
        return [f'{entry["rule"]} {entry["severity"] if entry["state"] == "open" else entry["state"]}'
                for entry in entries if entry['rule'] != 'console-silent'][self.read:]

    def expect(self, *expected, after=0):
        """Exactly these are notified. The many steps let each periodic task run several times."""
        self.step(0)  # After a restart, x400d waits only seconds to read what it has already notified.
        self.step(after)
        wait_for(lambda: len(self.step(6)) >= len(expected), f'the notifications {expected}', every=0.02)
        for _ in range(30):
            notified = self.step(6)
            assert notified == list(expected), notified
        self.read += len(expected)


@contextlib.contextmanager
def paged_site(world):
    with Webhook() as hook:
        paged = PagedSite(world, hook)
        with contextlib.closing(paged.paris.server):
            yield paged
