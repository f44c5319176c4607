# SPDX-License-Identifier: Apache-2.0
"""A healthy site with ordinary habits loses no mail and sends no notification. month.py has the diary."""
import os
import pathlib
import socket
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.api import Api
from harness.mta import wait_for
from harness.notified import Webhook, notify_by
from harness.site import Place, site as site_file
from upgrade.clock import Calendar

from .conftest import EACH_FORM, needs_site
from .month import live, ordinary_site
from .time_lapse import CHANNEL_CHECK_EVERY, DAY, MINUTE, describe

NOTIFY_TIMEOUT = 20


def wait_for_notification(site, connector):
    """Notifications arrive in order, so this also waits for earlier ones that were still being delivered."""
    def find():
        site.step(MINUTE)
        return [n for n in site.notifications() if connector in n['subject'] and n['time-ms'] > since * 1000]

    since = site.now()
    return wait_for(find, 'a notification')[0]


def check_healthy(site, days):
    live(site, days)
    false_alerts = list(site.raised_alerts)
    site.traffic.check(unreachable=['Rome', 'Oslo'])
    assert all(item['arrival-ms'] > (site.now() - DAY) * 1000 for item in site.ctl('queue list')['items'])

    print('The silence counts only if a real fault is still notified:')
    site.expected_rules.add('cannot-open')
    site.shell('echo mistyped | x400ctl set Berne remote-mta-password')
    site.traffic['berne'].close()
    site.traffic['berne'].reopen()
    site.traffic.send('ann', 'berne')
    planted = wait_for_notification(site, 'Berne')
    site.check_health()
    assert any('Berne' in alert for alert in site.open_alerts)
    assert false_alerts + [describe(n) for n in site.notifications() if n is not planted] == []
    assert planted['count'] == 1


@needs_site()
def test_two_days(tmp_path):
    """Thursday and Friday have backups, syncs, a reboot and an upgrade of Postfix."""
    with ordinary_site('single-host', tmp_path) as site:
        check_healthy(site, 2)


@pytest.mark.parametrize('kind', EACH_FORM)
def test_a_month(kind, tmp_path):
    with ordinary_site(kind, tmp_path) as site:
        check_healthy(site, int(os.environ.get('X400D_DAYS', 30)))


@needs_site()
def test_without_a_grace_period_the_first_night_notifies(tmp_path):
    with ordinary_site('single-host', tmp_path) as site:
        site.shell('x400ctl set --class server IUT-REGION alert-grace=0')
        live(site, 4 / 24)
        first = describe(wait_for(site.notifications, 'the delivery, which takes real time')[0])
        assert ' 03:0' in first and 'Berne' in first


@needs_site()
def test_a_step_does_not_time_out_an_api_connection(tmp_path):
    """Pacemaker's monitor connects in real time. If its request failed, Pacemaker would restart the site."""
    with ordinary_site('single-host', tmp_path) as site, socket.socket(socket.AF_UNIX) as client:
        client.connect(str(site.service_host().socket))
        site.step(CHANNEL_CHECK_EVERY)
        client.sendall(b'GET /v1/status HTTP/1.0\r\n\r\n')
        assert client.makefile('rb').readline().split()[1] == b'200'


def test_moving_the_clock_does_not_time_out_a_notification(world):
    """Otherwise the tests above could miss a notification on a slow host."""
    may_answer, here, calendar = threading.Event(), Place('london'), Calendar(world.directory / 'calendar')
    with Webhook(may_answer=may_answer) as hook, ThreadPoolExecutor() as pool:
        mta = world.mta(here, site_file(here), prefix=[*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1'])
        outcome = pool.submit(Api(notify_by(mta, webhook=hook.url).start()).post, '/v1/notifications/test')
        try:
            hook.wait(1)
            calendar.advance(NOTIFY_TIMEOUT + 1)
        finally:
            may_answer.set()
        assert [channel.get('error') for channel in outcome.result()] == [None]


@pytest.mark.parametrize('run', [1, 2])
def test_moving_the_clock_during_a_request_does_not_age_a_new_alert(world, run):
    """The jump makes x400drop seem silent, but that alert must still wait for notify-delay. The first run of
    libmicrohttpd accepts the connection, and the second one normally reads the request."""
    def is_healthy():
        """The jump may time out a connection, and x400ctl then asks again."""
        return mta.look('/v1/status', 'status')['verdict']['level'] == 'ok'

    here, calendar = Place('london'), Calendar(world.directory / 'calendar')
    library, trigger = world.directory / 'late_jump.so', world.directory / 'jump'
    subprocess.run(['cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', library,
                    pathlib.Path(__file__).with_name('late_jump.c')], check=True)
    prefix = [word.replace('LD_PRELOAD=', f'LD_PRELOAD={library}:') for word in calendar.prefix]
    prefix += ['CLOCK_SHIFT_UPTIME=1', f'JUMP_TRIGGER={trigger}', f'JUMP_AT_RUN={run}']
    with Webhook() as hook:
        mta = notify_by(world.mta(here, site_file(here), prefix=prefix), webhook=hook.url, delay=1800).start()
        mta.ctl('set', here.mailbox('ann'), 'drop-folders=true')
        assert is_healthy()
        trigger.touch()
        wait_for(lambda: not is_healthy(), 'the alert')
        assert not is_healthy()  # This reviews the alert again.
        Api(mta).post('/v1/notifications/test')  # An earlier notification would arrive before this one.
        assert len(hook.taken) == 1
