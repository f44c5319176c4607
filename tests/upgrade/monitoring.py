# SPDX-License-Identifier: Apache-2.0
"""A store with over a day of history: statistics, alerts that must survive a restart, planned changes, and a
protocol trace."""
import contextlib
import hashlib

from harness import apdu
from harness.api import Api
from harness.console import trust
from harness.mta import wait_for
from harness.p1client import P1Client, P1Error
from harness.site import Place, site
from harness.tester import Tester
from upgrade import clock, recording, store

LONDON, PARIS, ROME = store.places()
BERNE = Place('berne', '127.4.0.4', recording.NOWHERE, 'CH')
ANN, CARL, GINA = LONDON.user('ann'), PARIS.user('carl'), ROME.user('gina')
NEW_PASSWORD = 'the next one'
UNKNOWN_NAME = (1, 0)
MINUTE, DAY = 60, 86400
RULES = {'partner-silent', 'report-overdue', 'distress-waits', 'cannot-receive', 'source', 'no-route'}
UNROUTED = '/S=Sato/PRMD=KOBE/ADMD= /C=JP/'


def new_mta(world, instant_ms, **options):
    """Returns the running MTA and its calendar."""
    calendar = clock.Calendar(world.directory / 'calendar')
    calendar.advance(instant_ms / 1000 - calendar.now())
    objects = site(LONDON, [PARIS, ROME, BERNE], ('ann', 'bob', 'cy'), stack={'port': 0})
    prefix = [*calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']
    return trust(world.mta(LONDON, objects, prefix=prefix, **options)).start(), calendar


def connect(mta, partner, password, *messages):
    with P1Client(LONDON.address, mta.listening_port(), source=partner.address) as client:
        client.bind(partner.name, password)
        for message in messages:
            client.transfer(message)
        client.release()


def receive_from_paris(mta, calendar, sender, recipient, subject):
    content = apdu.ipm(sender, [recipient], subject, b'x')
    connect(mta, PARIS, PARIS.password, apdu.message(sender, [recipient], subject, content,
                                                     when=calendar.now()))


def wait_for_alerts(mta, calendar, rules, step=MINUTE):
    """Returns the open alerts of these rules. The rules run at intervals, so up to ten steps of time pass."""
    steps = iter([step] * 10)

    def alerts():
        calendar.advance(next(steps, 0))
        found = [alert for alert in store.matters(mta)
                 if alert['rule'] in rules and alert['level'] != 'solved']
        return found if {alert['rule'] for alert in found} == rules else None

    return sorted([alert['rule'], alert['id']] for alert in wait_for(alerts, f'the alerts {rules}'))


def traffic(mta):
    [paris] = Api(mta).get('/v1/traffic', connector=LONDON.connector(PARIS))['partners']
    del paris['failures-out']  # Paris is unreachable, so this number keeps growing.
    return paris


def traces(mta):
    """The stored protocol traces, of which only the capture files outlast a restart."""
    def digest(name):
        return hashlib.sha256(mta.run('trace', 'save', name, '-', binary=True)[1]).hexdigest()

    return {trace['name']: {'size': trace['size'], 'sha256': digest(trace['name'])}
            for trace in mta.ctl('trace', 'list')}


def shift_report(mta, period):
    """The figures, and the number of lines in each part, whose wording may change."""
    report = Api(mta).get('/v1/shift-report', **period)
    return {'period': period, 'figures': {figure['name']: figure['value'] for figure in report['figures']},
            'lines': {part['name']: len(part['lines']) for part in report['parts']}}


def stored_state(mta):
    api = Api(mta)
    return {'traffic': traffic(mta), 'sources': api.get('/v1/sources'), 'traces': traces(mta),
            'backup': api.get('/v1/backup/state')['last'],
            'window': mta.ctl('connector', 'show', 'to berne')['planned-pause'],
            'export': mta.ctl('export', '--secrets')}


def exchange_mail(mta, calendar):
    """Paris bounces the second message, and never sends the delivery report for the first."""
    paris = Tester(Place(PARIS.name, PARIS.address, country=PARIS.country),
                   Place(LONDON.name, LONDON.address, mta.listening_port()))
    with contextlib.closing(paris.server):
        mta.ctl('set', 'to paris', f'remote-port={paris.place.port}', 'silence-alarm=1d')
        mta.send(ANN, [CARL], 'order', 'x', '--report', 'delivery')
        mta.wait_idle()
        mta.send(ANN, [PARIS.user('nobody')], 'to nobody')
        mta.wait_idle()
        paris.report(paris.take()[-1], UNKNOWN_NAME)
        mta.ctl('connector', 'close', 'to paris')
        mta.ctl('set', 'to paris', f'remote-port={recording.NOWHERE}')
    mta.ctl('trace', 'start', 'to paris', '--name', 'invoice')
    receive_from_paris(mta, calendar, CARL, ANN, 'invoice')
    mta.ctl('trace', 'stop', 'invoice')


def administer(mta):
    """Returns the revision that removed the erased mailbox."""
    mta.ctl('backup', mta.directory / 'backup.tar')
    Api(mta).post('/v1/sources', source='corp', alarm=3600)
    mta.ctl('set', 'to paris', f'new-remote-mta-password={NEW_PASSWORD}', 'old-password-until=2025-06-20')
    mta.ctl('connector', 'pause', 'to berne', '--from', '+5d', '--until', '+6d')
    mta.ctl('set', 'bob', 'size-quota=1')
    mta.ctl('set', LONDON.server, 'mta-name=RENAMED')
    revision = mta.ctl('leave', 'cy')['revision']
    mta.ctl('erase', 'cy')
    return revision


def record(world, out):
    mta, calendar = new_mta(world, clock.now_ms())
    began_ms = int(calendar.now() * 1000)
    exchange_mail(mta, calendar)
    erased = administer(mta)
    wait_for_alerts(mta, calendar, {'partner-silent'}, step=DAY / 3)
    first_day = {'from': began_ms - MINUTE * 1000, 'to': int(calendar.now() * 1000)}
    mta.send(ANN, [GINA], 'distress', 'MAYDAY', '--ats', 'SS')
    for _ in range(5):
        mta.send(ANN, [UNROUTED])
    for _ in range(3):
        with contextlib.suppress(P1Error):
            connect(mta, ROME, 'wrong')
    facts = {'alerts': wait_for_alerts(mta, calendar, RULES), 'state': stored_state(mta), 'erased': erased,
             'shift-report': shift_report(mta, first_day)}
    mta.stop()
    recording.pack(mta.store, out / 'monitoring.tar.xz')
    recording.write(out / 'monitoring.json', {**facts, 'made-ms': int(calendar.now() * 1000)})


def opened(world, release):
    """Returns today's MTA over the recorded store, its calendar, and what the release reported."""
    was = recording.read(release / 'monitoring.json')
    recording.unpack(release / 'monitoring.tar.xz', world.directory)
    return *new_mta(world, was['made-ms'], store=world.directory / 'monitoring'), was
