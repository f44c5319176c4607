# SPDX-License-Identifier: Apache-2.0
"""Crosses the ways through each side program with what can go wrong there. Health must then name the
place, and become OK by itself after the cure. A fault is a generator, which cures it after its yield."""
import contextlib
import json
import resource
import signal
import socket
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import aftn, swim
from harness.amhs import Land, outward
from harness.api import Api
from harness.circuit import Circuit
from harness.console import ACCOUNTS, HASH, Console, trust
from harness.crossing import Crossing, letter
from harness.drop import Drop
from harness.gateway import Gateway, gateway_objects
from harness.mock_broker import MockBroker
from harness.mta import HANGS, wait_for
from harness.notified import Webhook, notify_by
from harness.pki import AUTHORITY, Certificate, put
from harness.secured import assign
from harness.site import Place, site
from harness.steps import MailServer
from upgrade.clock import Calendar

pytestmark = pytest.mark.unrecorded('calls fail on purpose')
DAY = 86400


def open_rules(mta):
    return {m['rule']: m for m in Api(mta).get('/v1/attention')
            if m['level'] != 'solved' and 'event' not in m}


def open_rows(mta):
    return [alert['rule'] for alert in Api(mta).get('/v1/attention')
            if alert['level'] != 'solved' and 'event' not in alert and 'part-of' not in alert]


class Watched:
    """x400d and one side program, which does not run yet. Both share a calendar."""
    grace = 15

    def start_mta(self, world, objects):
        self.prefix = ['sh', '-c', 'trap "" XFSZ; exec "$@"', 'sh', *self.calendar.prefix]
        self.mta = world.mta(self.here, objects, debug=False,
                             prefix=[*self.calendar.prefix, 'CLOCK_SHIFT_UPTIME=1']).start()
        self.api = Api(self.mta)
        assign(self.mta, self.here.server, **{'backup-alarm': 0, 'alert-grace': self.grace})

    def secure(self):
        self.ca = Certificate(self.mta.directory, 'root', AUTHORITY, days=(-1, 900))
        self.own = self.ca.issue(self.gate.name, days=(-1, 30))
        self.program.configure({'tls': 'required', **self.own.attributes()})
        of_mta = self.ca.issue(self.here.name, days=(-1, 900))
        assign(self.mta, self.here.stack, tls='optional', **of_mta.attributes())
        assign(self.mta, self.here.connector(self.gate), tls='required')

    def start(self):
        self.program.start()

    def configure(self, changes):
        self.program.configure(changes)

    def is_well(self):
        return (all(g['state'] == 'running' and not g['queued'] for g in self.api.get('/v1/gateways')) and
                self.api.get('/v1/status')['verdict']['level'] == 'ok')


class Internet(Watched, Crossing):
    place = 'gateway Internet'
    grace = 0  # test_gateway_faults.py tests its grace period. The other gateways must have none.

    def __init__(self, world, stack):
        self.here, self.gate = Place('london'), Place('gate', password='of-the-gate')
        self.calendar, self.count = Calendar(world.directory / 'calendar'), 0
        self.server = stack.enter_context(contextlib.closing(MailServer(self.gate.address)))
        self.start_mta(world, {'objects': site(self.here)['objects'] | gateway_objects(self.here, self.gate)})
        self.program = self.gateway = Gateway(self.gate, world.directory / 'gate', self.mta,
                                              {'smtp': str(self.server)}, self.prefix)
        self.secure()

    def inward(self):
        self.count += 1
        self.post(letter(f'number {self.count}'))

    def outward(self):
        self.send(['eve'])

    def arrived(self):
        return len(self.mta.messages('ann')), len(self.server.mails)


class Aftn(Watched):
    place = 'gateway G1'

    def __init__(self, world, stack):
        self.x = x = stack.enter_context(Circuit(world.directory, Land('iutland')))
        self.here, self.gate, self.calendar = x.here, x.gate, x.calendar
        centre = x.site()
        centre['objects'][x.here.server]['archive'] = True  # Otherwise there is a notice.
        self.start_mta(world, centre)
        x.mta = self.mta
        self.centre, self.program = x.attach(x.gate, 'files', {})
        self.program.prefix = self.prefix
        self.secure()

    def inward(self):
        self.centre.send(aftn.Message('PLAN', to=('IUTAMHAA',)))

    def outward(self):
        self.x.tester.file(outward('PLAN'))

    def arrived(self):
        return len(self.mta.messages('IUTAMHAA')), len(self.centre.received)


class Swim(Watched):
    place = 'gateway G1'

    def __init__(self, world, stack):
        self.broker = stack.enter_context(MockBroker(host=swim.BROKER_HOST))
        self.x = x = stack.enter_context(swim.SwimSite(world.directory, self.broker))
        self.here, self.gate, self.calendar = x.here, x.gate, Calendar(world.directory / 'calendar')
        centre = x.site({})
        centre['objects'][x.here.server]['archive'] = True  # Otherwise there is a notice.
        self.start_mta(world, centre)
        self.program = swim.SwimGateway(x.gate, world.directory / 'gate', self.mta,
                                        {'lmtp': None, **self.broker.node_keys()}, self.prefix)
        self.secure()

    def inward(self):
        self.x.publish(swim.inward('PLAN', ['IUTAMHAA']))

    def outward(self):
        self.x.tester.file(outward('PLAN'))

    def arrived(self):
        return len(self.mta.messages('IUTAMHAA')), self.broker.depths()[swim.FIRST]


class Folders(Watched):
    place = 'drop folders of ann'

    def __init__(self, world, _):
        self.here, self.calendar = Place('london'), Calendar(world.directory / 'calendar')
        self.start_mta(world, site(self.here))
        self.program = Drop(self.mta, 'ann', {'bob': self.here.user('bob')})
        self.program.prefix, self.program.node = self.prefix, self.program.settings

    def start(self):
        self.program.__enter__().wait_for_version()

    def configure(self, changes):
        self.program.configure(**changes)

    def inward(self):
        self.program.put('bob', 'order.edi')

    def outward(self):
        self.mta.send('bob', ['ann'])

    def arrived(self):
        return len(self.mta.messages('bob')), len(self.program.names('bob/in'))


def never_started(s):
    open_rules(s.mta)
    s.calendar.advance(40)
    yield
    s.start()


def stopped(s):
    s.program.stop()
    s.calendar.advance(2)
    yield
    s.start()


def killed(s):
    s.program.kill()
    open_rules(s.mta)
    s.calendar.advance(111 if isinstance(s, Folders) else 10)
    yield
    s.start()


def full_disk(s):
    """A limit on the size of files has the same effect, and needs no privileges."""
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.prlimit(s.program.process.pid, resource.RLIMIT_FSIZE, (0, limits[1]))
    yield
    resource.prlimit(s.program.process.pid, resource.RLIMIT_FSIZE, limits)


def wrong(key, value):
    def fault(s):
        right = s.program.node[key]
        for setting in value(s), right:
            s.program.stop()
            s.configure({key: setting})
            s.start()
            if setting != right:
                yield
    fault.__name__ = f'wrong {key}'
    return fault


def closed_port(s):
    return f'{s.gate.address}:{s.gate.port + 1}'


def lost_socket(s):
    for _ in wrong('control', lambda s: str(s.mta.directory / 'gone'))(s):
        s.calendar.advance(10)
        yield


def expired_certificate(s):
    s.calendar.advance(31 * DAY)
    yield
    renewed = s.ca.issue(s.gate.name, days=(-1, 900))
    put(s.own.key, renewed.key.read_bytes())
    put(s.own.path, renewed.path.read_bytes())
    s.program.process.send_signal(signal.SIGHUP)


def mail_server_takes_nothing(s):
    s.server.deferral = '452 4.3.1 insufficient system storage'
    s.server.deferred.add('eve@example.org')
    s.outward()
    s.outward()
    yield
    s.server.deferred.clear()


def centre_collects_nothing(s):
    lying = s.mta.directory / 'lying'
    lying.mkdir()
    for _ in wrong('files-out', lambda _: str(lying))(s):
        s.outward()
        [file] = wait_for(lambda: list(lying.glob('*.aftn')), 'the message lies in the folder')
        s.calendar.advance(301)
        yield
        file.rename(s.centre.from_gateway / file.name)


def broker_is_down(s):
    s.broker.kill()
    yield
    s.broker.start()


def nobody_collects(s):
    s.outward()
    wait_for(lambda: s.program.names('bob/in'), 'a file has come')
    s.calendar.advance(DAY)
    yield
    s.program.take('bob')


def upload_is_never_finished(s):
    file = s.program.put('bob', 'order.part')
    s.calendar.advance(20)  # With the day that has passed, the file is old already.
    yield
    file.unlink()


def both_ways_pass(s):
    before = s.arrived()
    s.inward()
    s.outward()
    wait_for(lambda: all(now > then for now, then in zip(s.arrived(), before)), 'mail flows', every=0.1)


# The fault, the way that mail then tries (None: it is noticed without any), and the rule.
OF_GATEWAYS = [
    (never_started, None, 'gateway-stopped'),
    (stopped, None, 'gateway-stopped'),
    (killed, None, 'gateway-stopped'),
    (full_disk, 'inward', 'gateway-blocked'),
    (full_disk, 'outward', 'gateway-blocked'),
    (wrong('mta', closed_port), 'inward', 'gateway-blocked'),
    (wrong('p1-listen', closed_port), None, 'gateway-blocked'),
    (wrong('password', lambda _: 'wrong'), 'inward', 'gateway-blocked'),
    (wrong('remote-password', lambda _: 'wrong'), 'outward', 'gateway-blocked'),
]
CELLS = {
    Internet: [*OF_GATEWAYS,
               (wrong('smtp', closed_port), 'outward', 'gateway-blocked'),
               (lost_socket, None, 'gateway-blocked'),
               (mail_server_takes_nothing, 'outward', 'gateway-blocked'),
               (expired_certificate, None, 'gateway-certificate')],
    Aftn: [*OF_GATEWAYS,
           (lost_socket, None, 'gateway-silent'),
           (centre_collects_nothing, None, 'gateway-blocked'),
           (expired_certificate, None, 'gateway-certificate')],
    Swim: [*OF_GATEWAYS,
           (lost_socket, None, 'gateway-silent'),
           (broker_is_down, None, 'gateway-blocked'),
           (wrong('broker-password', lambda _: 'wrong'), None, 'gateway-blocked'),
           (expired_certificate, None, 'gateway-certificate')],
    Folders: [(never_started, None, 'folders-stopped'),
              (stopped, None, 'folders-stopped'),
              (killed, None, 'folders-stopped'),
              (lost_socket, None, 'folders-stopped'),
              (full_disk, 'inward', 'folders-stopped'),
              (full_disk, 'outward', 'folders-stopped'),
              (nobody_collects, None, 'folders'),
              (upload_is_never_finished, None, 'folders')],
}
# The others wait for the real timers of a gateway.
QUICK = (never_started, stopped, killed, centre_collects_nothing, expired_certificate, nobody_collects,
         upload_is_never_finished)


def check_cell(s, fault, way, rule):
    def is_named():
        return rule in open_rules(s.mta) and s.place in s.mta.run('health')[1].splitlines()[0]

    cell = f'{fault.__name__}, {way}'
    for _ in fault(s):
        if way:
            getattr(s, way)()
        wait_for(is_named, f'{cell}: it is noticed', every=0.2)
        code, said, _ = s.mta.run('health')
        assert code in (1, 2) and s.place in said.splitlines()[0], cell
        wait_for(lambda: open_rows(s.mta) == [rule], f'{cell}: it is one row', every=0.2)
    wait_for(s.is_well, f'{cell}: it is OK after the cure', every=0.2)


@pytest.mark.parametrize('slow', [False, pytest.param(True, marks=pytest.mark.needs('minutes'))])
@pytest.mark.parametrize('kind', CELLS)
def test_every_fault_is_named_and_ends_with_its_cure(world, kind, slow):
    with contextlib.ExitStack() as stack:
        s = kind(world, stack)
        world.mtas.insert(0, s.program)
        stack.callback(s.program.stop)
        for cell in CELLS[kind]:
            if cell[0] is never_started or slow != (cell[0] in QUICK):
                check_cell(s, *cell)
        both_ways_pass(s)


@pytest.fixture
def started(world):
    with contextlib.ExitStack() as stack:
        def start(kind):
            s = kind(world, stack)
            world.mtas.insert(0, s.program)
            stack.callback(s.program.stop)
            check_cell(s, *CELLS[kind][0])
            return s

        yield start


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('way', ['inward', 'outward'])
@pytest.mark.parametrize('kind', [Internet, Aftn, Swim])
def test_an_expired_certificate_is_the_cause_of_a_blocked_gateway(started, kind, way):
    s = started(kind)
    for _ in expired_certificate(s):
        s.mta.restart()  # An open association would not need the certificate.
        getattr(s, way)()
        wait_for(lambda: 'gateway-blocked' in open_rules(s.mta), 'mail fails', every=0.2)
        wait_for(lambda: open_rows(s.mta) == ['gateway-certificate'], 'it is one row', every=0.2)
        assert 'certificate of the gateway' in s.mta.run('health')[1].splitlines()[0]
    wait_for(s.is_well, 'it is OK after the renewal', every=0.2)


def test_an_expired_certificate_of_the_mta_is_the_cause_of_a_blocked_gateway(started):
    s = started(Swim)
    assign(s.mta, s.here.stack, **s.ca.issue(s.here.name, days=(-1, 2)).attributes())
    s.calendar.advance(3 * DAY)
    s.program.restart()
    wait_for(lambda: 'gateway-blocked' in open_rules(s.mta), 'the gateway cannot bind', every=0.2)
    wait_for(lambda: open_rows(s.mta) == ['mta-certificate'], 'it is one row', every=0.2)


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('fault, words', [(broker_is_down, 'the broker'), (full_disk, 'state')])
def test_an_expired_certificate_does_not_hide_another_fault_of_the_gateway(started, fault, words):
    def is_named():
        return [alert for alert in s.api.get('/v1/attention')
                if alert['rule'] == 'gateway-blocked' and words in alert['text']]

    s = started(Swim)
    both_ways_pass(s)
    s.program.wait_event(swim.TO_AMHS)  # The clock must not jump before both transfers are acknowledged.
    s.mta.wait_idle()
    s.calendar.advance(31 * DAY)
    for _ in fault(s):
        if fault is full_disk:
            s.inward()
        [alert] = wait_for(is_named, 'the fault is noticed', every=0.2)
        assert 'part-of' not in alert and 'gateway-certificate' in open_rows(s.mta)


@pytest.mark.needs('minutes')
def test_a_full_disk_is_the_cause_of_a_failing_circuit(started):
    """The disk also holds the outgoing folder, so the circuit fails although the centre is working."""
    def both_alerts():
        alerts = {alert['id']: alert for alert in s.api.get('/v1/attention') if alert['level'] != 'solved'}
        return alerts if {circuit, storage} <= alerts.keys() else None

    s = started(Aftn)
    [gateway] = s.api.get('/v1/gateways')
    circuit, storage = (f'gateway-blocked:{part}{gateway["gateway"]}' for part in ('', 'state'))
    for _ in full_disk(s):
        s.outward()
        alerts = wait_for(both_alerts, 'both faults are noticed', every=0.2)
        assert alerts[circuit].get('part-of') == storage and 'part-of' not in alerts[storage]
    wait_for(lambda: s.is_well() and s.centre.received, 'the message is sent after the fix', every=0.2)


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('kind', CELLS)
def test_a_fault_is_notified_once_and_resolved_once(started, kind):
    """Waits for the real notify-delay, because a clock jump would make the service look silent."""
    s = started(kind)
    with Webhook() as hook:
        notify_by(s.mta, webhook=hook.url).restart()
        both_ways_pass(s)
        for fault in killed, full_disk:
            hook.taken.clear()
            for _ in fault(s):
                s.outward()
                wait_for(lambda: hook.taken, 'the alert is notified', 120, every=0.5)
            wait_for(lambda: len(hook.taken) > 1, 'its end is notified', 120, every=0.5)
            assert [(one['state'], one['count']) for one in hook.taken] == [('open', 1), ('ended', 1)]
            assert all(s.place in one['subject'] for one in hook.taken)


def test_strangers_cannot_turn_the_verdict(crossing):
    x = crossing()
    for n in range(5):
        with socket.create_connection((x.gate.address, x.gate.port)) as scanner, x.lmtp() as client:
            scanner.sendall(b'GET / HTTP/1.0\r\n\r\n')
            assert client.docmd('NONSENSE')[0] >= 500
        assert x.codes(letter(str(n)), ['nobody']) == ['550 5.1.1']
    [gateway] = wait_for(lambda: [g for g in Api(x.mta).get('/v1/gateways')
                                  if g.get('counts', {}).get('refused') == 5], 'all is told')
    assert [flow['failed-ms'] for flow in gateway['flows'].values()] == [0, 0] and not open_rules(x.mta)


def test_no_restart_ends_the_alarm_about_a_flow(crossing):
    def fault_age_ms():
        [gateway] = Api(x.mta).get('/v1/gateways')
        return time.time() * 1000 - gateway['faults'][0]['since-ms']

    x = crossing({'password': 'wrong'})
    for n in range(3):
        assert x.codes(letter(str(n))) == ['451 4.4.1']
    wait_for(lambda: 'gateway-blocked' in open_rules(x.mta), 'it is noticed')
    # A gateway that notices an outage of x400d clears the inbound faults of the last three seconds.
    wait_for(lambda: fault_age_ms() > 3000, 'the fault is too old to be cleared', every=0.2)
    assert 'gateway-blocked' in open_rules(x.mta.restart())
    x.gateway.restart()
    [gateway] = wait_for(lambda: [g for g in Api(x.mta).get('/v1/gateways') if g['state'] != 'stopped'],
                         'it is heard again')
    assert [(fault['cause'], fault['direction']) for fault in gateway['faults']] == [
        ('mta-credentials', 'in')]
    metric = f'x400d_flow_failing_seconds{{object="{gateway["gateway"]}",name="Internet",direction="in"}} '
    _, value = Api(x.mta).get('/metrics').decode().split(metric)
    assert float(value.split()[0]) > 0


def test_no_restart_ends_the_alarm_about_a_connector(crossing):
    x = crossing()
    assign(x.mta, x.here.connector(x.gate), **{'remote-port': x.gate.port + 1})
    wait_for(lambda: 'gateway-blocked' in open_rules(x.mta), 'it is noticed')
    assert 'its connector is configured for port' in open_rules(x.mta.restart())['gateway-blocked']['text']
    assign(x.mta, x.here.connector(x.gate), **{'remote-port': x.gate.port})
    wait_for(lambda: not open_rules(x.mta), 'it has ended')


def test_a_mail_server_that_takes_nothing(crossing):
    def row_after(count, least):
        return wait_for(lambda: [g for g in Api(x.mta).get('/v1/gateways') if g['state'] != 'stopped' and
                                 g.get('counts', {}).get(count, -1) >= least], f'{least} {count}')[0]

    def refuse_three(reply, total):
        x.server.deferral = reply
        for _ in range(3):
            x.send(['eve'])
        return row_after('returned', total)

    x = crossing()
    x.server.deferred.add('eve@example.org')
    x.server.deferral = '451 4.3.0 temporary lookup failure'
    x.send(['eve'])
    assert row_after('deferred', 3)['state'] == 'running'
    x.mta.ctl('queue', 'delete', x.mta.queue()[0]['item'])
    row = refuse_three('550 5.1.1 unknown', 3)
    assert row['state'] == 'running' and not row['flows']['out']['succeeded-ms']
    assert 'relay denied' in refuse_three('554 5.7.1 relay denied', 6)['why']
    x.gateway.restart()
    assert 'relay denied' in refuse_three('550 5.1.1 unknown', 3)['why']
    x.mta.ctl('dismiss', 'relay denied')
    wait_for(lambda: not open_rules(x.mta), 'it is dismissed')
    assert refuse_three('554 5.7.1 relay denied', 6)['state'] == 'blocked'
    x.send(['fred'])
    wait_for(lambda: not open_rules(x.mta), 'a mail has passed')


def test_a_gateway_that_was_blocked_for_a_moment_leaves_no_bounce_alert(crossing):
    x = crossing()
    x.server.deferred.add('eve@example.org')
    x.server.deferral = '554 5.7.1 relay denied'
    connector = x.here.connector(x.gate)
    assign(x.mta, connector, keep_order='true')
    x.mta.ctl('connector', 'pause', connector)
    for name in *['eve'] * 6, 'fred':
        x.send([name])
    x.mta.ctl('connector', 'resume', connector)
    x.wait_mails(1)
    x.mta.wait_reports('ann', 6)
    wait_for(lambda: not open_rules(x.mta), 'the last mail has resolved the fault')


@pytest.mark.parametrize('kind', [Internet, Aftn, Swim])
def test_a_waiting_login_does_not_delay_the_stop_of_a_gateway(started, kind):
    s = started(kind)
    with socket.create_server((s.here.address, 0)) as silent, ThreadPoolExecutor() as background:
        silent.settimeout(HANGS)
        s.program.stop()
        s.configure({'mta': '{}:{}'.format(*silent.getsockname())})
        s.start()
        background.submit(s.inward)
        with silent.accept()[0]:
            s.program.process.terminate()
            wait_for(lambda: not s.program.running, 'the gateway stops', seconds=15)
    assert s.program.process.returncode == 0


def test_drop_folders_that_are_stuck_are_notified_again_when_they_crash(world):
    with contextlib.ExitStack() as stack:
        s, hook = Folders(world, stack), stack.enter_context(Webhook())
        world.mtas.insert(0, s.program)
        notify_by(s.mta, webhook=hook.url, delay=0).restart()
        s.start()
        next(full_disk(s))
        s.inward()
        hook.wait(1)
        s.mta.ctl('acknowledge', 'drop folders of ann are stopped')
        next(killed(s))
        assert 'owner' not in open_rules(s.mta)['folders-stopped']
        wait_for(lambda: any('cannot reach x400d' in sent['text'] for sent in hook.taken), 'the crash')
        assert [sent['state'] for sent in hook.taken] == ['open', 'open']


def test_events_of_a_cured_fault_are_over(world):
    with contextlib.ExitStack() as stack:
        s = Internet(world, stack)
        world.mtas.insert(0, s.program)
        s.start()
        check_cell(s, full_disk, 'inward', 'gateway-blocked')
        assert "resolved: the gateway's state.db" in s.mta.run('health')[1]


def test_neither_an_upgrade_nor_a_dismissal_ends_distress(world):
    def ended():
        return {m['id'] for n in hook.taken for m in n['matters']
                if m['state'] == 'ended' and 'gateway' not in m['rule']}

    def time_passes():
        for _ in range(2):
            s.calendar.advance(200)
            s.mta.ctl('notify', 'test')
            open_rules(s.mta)

    with contextlib.ExitStack() as stack, Webhook() as hook:
        s = Aftn(world, stack)
        world.mtas.insert(0, s.program)
        notify_by(s.mta, webhook=hook.url, delay=0).restart()
        s.start()
        s.centre.send(aftn.Message('MAYDAY', 'SS', to=('IUTAMHAA',)))
        alarm = wait_for(lambda: open_rules(s.mta).get('aftn-alarm'), 'it rings')['id']
        wait_for(lambda: alarm in json.dumps(hook.taken), 'it is told')
        s.mta.wait_messages('IUTAMHAA', 1)
        s.program.kill()
        s.mta.stop()
        old = alarm.replace(':', ':1')  # The notes become those that release 0.3.0 leaves.
        with contextlib.closing(sqlite3.connect(next(s.mta.directory.rglob('*.db')))) as db, db:
            assert db.execute("DELETE FROM notes WHERE topic LIKE 'gateway-observation'").rowcount
            assert db.execute('UPDATE notes SET name = ?1, json = replace(json, ?2, ?1) WHERE name = ?2',
                              (old, alarm)).rowcount
        s.mta.start()
        time_passes()
        wait_for(lambda: '"distress:' in json.dumps(hook.taken), 'the event is told meanwhile')
        s.start()
        wait_for(lambda: 'aftn-alarm' in open_rules(s.mta), 'it rings again')
        for _ in lost_socket(s):
            silent = wait_for(lambda: open_rules(s.mta).get('gateway-silent'), 'it is missed')
            s.api.post('/v1/attention', {'id': silent['id'], 'dismiss': True})
            assert set(open_rules(s.mta)) == {'aftn-alarm'}
        time_passes()
        assert not ended()
        for case in s.x.cases():
            s.mta.ctl('aftn', 'act', case['case'], 'confirm')
        wait_for(lambda: 'aftn-alarm' not in open_rules(s.mta), 'it has ended')
        time_passes()
        wait_for(lambda: {old, alarm} <= ended(), 'both ids are solved')


def test_distress_stays_open_until_it_is_confirmed(circuit):
    x = circuit()
    with Webhook() as hook:
        notify_by(x.mta, webhook=hook.url).restart()
        for n in 1, 2:
            x.centre.send(aftn.Message('MAYDAY', 'SS', filed=f'18104{n}'))
            wait_for(lambda: open_rules(x.mta).get('aftn-alarm', {}).get('count') == n, 'it rings')
            assert f'18104{n}' in json.dumps(hook.wait(n))
    assert [m['level'] for m in x.ask('/v1/attention') if m['rule'] == 'aftn-alarm'] == ['stopped']
    x.gateway.kill()
    assert open_rules(x.mta.restart())['aftn-alarm']['count'] == 2
    x.gateway.start()
    for case in x.cases():
        x.mta.ctl('aftn', 'act', case['case'], 'confirm')
    wait_for(lambda: 'aftn-alarm' not in open_rules(x.mta), 'it has ended')


def test_a_console_that_has_stopped_keeps_its_alarm(world):
    def observe(file, days):
        body = {'certificate': file, 'ends-ms': int(calendar.now() + days * DAY) * 1000, 'peers': []}
        Api(mta).post('/v1/observations', body, headers={'X400-As': 'name=x400-admin; role=console'})
        calendar.elapse(3600)

    here, calendar = Place('london'), Calendar(world.directory / 'calendar')
    mta = trust(world.mta(here, site(here), prefix=calendar.prefix)).start()
    observe('old.pem', 3)
    assert 'old.pem' in open_rules(mta.restart())['certificate']['text']
    observe('new.pem', 90)
    assert set(open_rules(mta)) == {'console-silent'}
    observe('new.pem', 3)
    Api(mta).post('/v1/attention', {'id': open_rules(mta)['certificate']['id'], 'dismiss': True})
    assert not open_rules(mta.restart())


def test_a_console_is_missed_once_there_are_accounts(world):
    def after_a_minute():
        assert not open_rules(mta)
        calendar.advance(61)
        return set(open_rules(mta))

    here, calendar = Place('london'), Calendar(world.directory / 'calendar')
    with Webhook() as hook:
        mta = trust(world.mta(here, site(here), prefix=calendar.prefix))
        notify_by(mta, webhook=hook.url, delay=0).start()
        assert not after_a_minute()
        Api(mta).call('PUT', f'/v1/objects{ACCOUNTS}ann',
                      {'role': 'administrator', 'password-hash': HASH})
        assert after_a_minute() == {'console-silent'} and hook.wait(1)
        assert mta.restart().run('health')[1].startswith('X400 WARNING - The console is not running.')
        Api(mta).post('/v1/observations', {'certificate': 'own.pem', 'ends-ms': 1 << 50, 'peers': []},
                      headers={'X400-As': 'name=x400-admin; role=console'})
        assert 'resolved after' in hook.wait(2)[1]['text']
        assert after_a_minute() == {'console-silent'} and hook.wait(3)
        mta.ctl('dismiss', 'console')
        assert 'dismissed after' in hook.wait(4)[3]['text'] and hook.taken[3]['matters'][0]['dismissed-by']
        mta.restart()
        assert not after_a_minute()


def test_a_console_without_tls_reports_too(world):
    here, calendar = Place('london'), Calendar(world.directory / 'calendar')
    console = Console(trust(world.mta(here, site(here), prefix=calendar.prefix)).start(), tls=False)
    console.account('ann')
    wait_for(lambda: calendar.advance(61) or open_rules(console.mta), 'it is missed')
    with contextlib.ExitStack() as stack:
        stack.callback(console.start().stop)
        wait_for(lambda: not open_rules(console.mta), 'it is heard')
