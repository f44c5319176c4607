# SPDX-License-Identifier: Apache-2.0
"""A site with a circuit without ACK (G1) whose line can fail, an alternate (G2), and an operator."""
from aftn.test_aftn_answers import SPARE
from aftn.test_aftn_last_received import MINUTE, say
from aftn.test_aftn_looped_line import Loop
from aftn.test_half_working_circuits import PATIENCE, Site
from harness.aftn import Message, service
from harness.amhs import address, outward
from harness.mta import wait_for
from harness.received import Received

DAY = 86400
WITH_ALTERNATE, WITHOUT_ALTERNATE = 'BAAAFTAA', 'BCAAFTAA'
LISTING_KINDS = ('silence', 'not-received', 'in-doubt', 'looped-line')


class OutageSite(Site):
    """Each message has a filing time of its own, so its origin identifies it in a case."""

    def __init__(self, circuit):
        super().__init__(circuit('plain', second=SPARE))
        self.reconfigure({'check-interval': 1200})
        self.centre, self.by_origin = self.x.centre, {}
        self.centre.recovers = True
        self.fault, self.discarded, self.loop = None, [], None
        self.day = self.x.calendar.now() // DAY
        self.wait_arrival(self.send())
        self.check()

    def send(self, priority='FF', to=WITH_ALTERNATE, originator='AAAAMHAA'):
        count = len(self.names)
        message = outward(f'PLAN {count:04}', priority, (to,), originator,
                          filed=f'18{count // 60:02}{count % 60:02}')
        apdu = self.x.tester.ats(message, report=True)
        self.names[Received(apdu).identifier] = self.by_origin[message.origin] = message.text
        self.x.tester.transfer(apdu)
        return message.text

    def arrived_anywhere(self):
        return set(self.arrived() + self.arrived(self.x.second_centre))

    # ---- the line and the centre

    def check(self):
        if self.fault in (None, 'deaf'):
            say(self.x, Message(f'CH LR IBA{self.centre.expected - 1:04}', to=()))

    def pass_ten_minutes(self):
        self.x.calendar.advance(10 * MINUTE)
        if self.x.calendar.now() // DAY > self.day:
            self.begin_day()
        self.check()

    def begin_day(self):
        centre = self.centre
        totals = service(f'SVC LR IBA{centre.expected - 1:04} LS BIA{centre.next_number - 1:04}')
        self.day += 1
        centre.next_number = centre.expected = 1
        if self.fault in (None, 'deaf'):
            say(self.x, totals)

    def approach_midnight(self, minutes):
        """The gateway is stopped meanwhile, so that it misses no channel check."""
        self.x.gateway.stop()
        self.x.calendar.advance_to(23, 60 - minutes)
        self.restart()
        self.pass_ten_minutes()

    def break_line(self, fault):
        """The line is "dead" in both directions, "deaf" only towards the centre, a "loop", or a "tunnel"
        that accepts one more connection. Call notice_fault() after sending the messages that it loses."""
        self.fault = fault
        self.discarded.clear()
        self.centre.keep = self.discarded.append
        if fault == 'tunnel':
            self.drop_unlogged_connection()

    def wait_settled(self, name):
        """The message has left x400d, and no gateway is still waiting for its confirmation."""
        wait_for(lambda: self.reported()[name], f'{name} is reported', PATIENCE, 0.1)

    def lose(self, *arguments, **options):
        name = self.send(*arguments, **options)
        self.wait_settled(name)
        return name

    def problem(self):
        return self.status().get('channel', {}).get('problem', '')

    def notice_fault(self):
        if self.fault == 'tunnel':
            self.centre.close()
            wait_for(self.is_on_probation, 'the probation begins', every=0.2)
            return
        if self.fault == 'loop':
            del self.centre.keep
            self.loop = Loop(self.x)
            self.centre.connection.sendall(b''.join(self.discarded))
            wait_for(lambda: 'looped back' in self.problem(), 'the gateway reports the loop', every=0.1)
            return
        for _ in range(3):
            self.pass_ten_minutes()
        words = 'no channel checks' if self.fault == 'dead' else 'not arriving'
        wait_for(lambda: words in self.problem(), f'the gateway reports "{words}"', every=0.1)

    def repair(self):
        """A test message shows the centre which of today's numbers it has missed."""
        wait = wait_for
        if self.fault == 'loop':
            self.loop.end()
            wait = self.loop.hasten
        else:
            del self.centre.keep
        if self.fault == 'tunnel':
            self.centre.open()
            self.x.wait_connected()
        self.fault = None
        text = f'TEST {len(self.names)}'
        self.x.mta.ctl('aftn', 'write', '--text', f'SVC {text}', '--force', '--gateway', 'G1')
        wait(lambda: any(text in got.text for got in self.centre.received), 'the test arrives')
        self.check()
        wait_for(lambda: not self.problem(), 'the outage ends', PATIENCE, 0.1)

    def restart(self):
        connection = self.centre.connection
        self.x.gateway.kill()
        self.x.gateway.start()
        if self.fault != 'tunnel':
            wait_for(lambda: self.centre.connection not in (None, connection), 'the gateway reconnects')
        if not self.fault:  # The gateway may have been killed before it saved the end of a probation.
            self.check()

    # ---- the alternate

    def alternate_state(self):
        return next(gateway['state'] for gateway in self.x.ask('/v1/gateways') if gateway['name'] == 'G2')

    def stop_alternate(self):
        self.x.second.stop()
        wait_for(lambda: self.alternate_state() == 'stopped', 'x400d knows that G2 has stopped')

    def start_alternate(self):
        self.x.second.start()
        wait_for(lambda: self.alternate_state() == 'running', 'x400d knows that G2 runs', PATIENCE)

    def restrict_originators(self, *letters):
        self.x.mta.ctl('set', 'to G1', f'originators={address(letters[0])}' if letters else 'originators=',
                       *[f'originators+={address(more)}' for more in letters[1:]])

    # ---- the operator

    def cases(self):
        found = self.x.ask('/v1/aftn/cases', gateway='G1')['items']
        return [case for case in found if case['kind'] in LISTING_KINDS]

    def show(self, case):
        return self.x.ask(f'/v1/aftn/cases/{case["case"]}', gateway='G1')

    def only_case(self):
        [case] = wait_for(self.cases, 'a case is open')
        return self.show(case)

    def listed(self, case=None):
        messages = [message for one in ([case] if case else self.cases())
                    for message in one.get('listed', {}).get('messages', [])]
        return [self.by_origin[message['origin']] for message in messages]

    def act(self, case, action):
        """Returns the exit status and the output."""
        status, out, err = self.x.mta.run('aftn', 'act', case['case'], action, '--gateway', 'G1')
        print(f'{case["kind"]} {case["case"]}, {action}: {out}{err}', end='')
        return status, ' '.join((out + err).split())


def offered(case):
    return [action['action'] for action in case['actions']]


def unavailable(case):
    return {action['action']: action['reason'] for action in case.get('unavailable', [])}
