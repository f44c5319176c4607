# SPDX-License-Identifier: Apache-2.0
"""The clock of the whole site is a year ahead for a while, and later a year behind. No mail bounces, no
record is erased, and an alert names the clock. PostgreSQL keeps the true time."""
import re

from harness.mta import wait_for
from harness.pacemaker import PATIENCE

from .forms import SingleHost
from .site_clock import SiteClock

HOUR, YEAR = 3600, 365 * 86400
LONGEST_RETRY_INTERVAL = 600


class Records:
    """Samples of the queue, the archive and the tracking records, taken at each setting of the clock."""

    def __init__(self, site):
        self.site, self.tokens, self.archived = site, set(), []

    def queued_for_berne(self):
        queued = self.site.traffic.queued_in_mta()
        return {token for token, connector in queued.items() if connector == 'Berne'}

    def take_sample(self):
        token = self.site.traffic.send('paris', 'berne').token
        wait_for(lambda: token in self.queued_for_berne(), 'the message is queued', every=1)
        self.tokens.add(token)
        self.archived.append(self.site.ctl('archive list --limit 1')[0])

    def check(self):
        assert self.tokens <= self.queued_for_berne()
        host = wait_for(self.site.answering_host, 'x400d answers', PATIENCE)
        for entry in self.archived:
            assert host.get(f'/v1/archive/{entry["id"]}/envelope'), entry
            assert self.site.ctl(f"track '{entry['mts-id']}'"), entry


def wait_for_alert(site, words):
    wait_for(lambda: any(alert['rule'] == 'clock-jump' and words in alert['text'] for alert in site.alerts()),
             f'an alert says that the clock has {words}', PATIENCE, every=1)


def test_the_clock_is_a_year_ahead_and_a_year_behind(site_class, tmp_path, same_day):
    site = site_class(tmp_path)
    clock = SiteClock(site)
    with site:
        traffic = site.traffic
        traffic['berne'].close()
        # A file's name begins with its delivery time, so only the number after that shows the order.
        for folders in traffic['folders'], traffic['branch']:
            folders.sort_key = lambda name: re.sub(r'\d{8}T\d{6}Z', '', name)
        # Certificates expire without waiting, so the paths that use TLS stop while the clock is wrong.
        paths = [path for path in traffic.paths if path[:2] in {('paris', 'folders'), ('folders', 'paris')}]
        records = Records(site)
        # Each message from Berne or to Berne would lengthen the queue that the test lists.
        intervals = {'berne': 10, 'console': 10, 'application': 10}
        with traffic.flowing(intervals):
            traffic.wait_flowing(paths)
            records.take_sample()
            for error in YEAR, -YEAR:
                for seconds in error, -error:
                    clock.jump(seconds)
                    wait_for_alert(site, 'jumped forward' if seconds > 0 else 'jumped back')
                    traffic.wait_flowing(paths)
                    records.take_sample()
                    records.check()
        traffic.check(unreachable=['Berne'])

        # In a cluster, passing time needs the further measures of time_lapse.py.
        if isinstance(site, SingleHost):
            clock.advance(HOUR)
            wait_for(lambda: all(alert['rule'] != 'clock-jump' for alert in site.alerts()),
                     'the alert clears')
            records.check()
        traffic['berne'].reopen()
        if isinstance(site, SingleHost):
            clock.advance(LONGEST_RETRY_INTERVAL)
        with traffic.flowing():
            traffic.wait_flowing()
        traffic.check()
