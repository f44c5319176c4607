# SPDX-License-Identifier: Apache-2.0
"""Draws line faults, restarts, states of the alternate and operator actions, across midnight. No message
may be lost unless the operator abandons it, none may bounce, and every answer must be true.
X400D_SEEDS=FIRST-LAST runs other seeds."""
import os
import random
import re

import pytest

from aftn.outage_site import WITH_ALTERNATE, WITHOUT_ALTERNATE, OutageSite, offered, unavailable
from aftn.test_half_working_circuits import PATIENCE
from harness.form import Form
from harness.mta import wait_for

FIRST_SEED, LAST_SEED = map(int, os.environ.get('X400D_SEEDS', Form.pick('1-1', '1-6')).split('-'))
FAULTS = ['dead', 'deaf', 'tunnel', 'loop']
FAULTS_PER_SEED = Form.pick(3, len(FAULTS))
ORIGINATORS = ['AAAAMHAA', 'AAAAMHAB']
WEIGHTS = {'give-up': 1, 'give-up-alike': 12}  # The latter is only offered for a case that is confirmed.


class Trial:
    def __init__(self, site, seed):
        self.site, self.random = site, random.Random(seed)
        self.ever_listed, self.abandoned, self.actions = set(), set(), []

    def send(self, to=None):
        return self.site.send(self.random.choice(['SS', 'FF', 'FF', 'GG']),
                              to or self.random.choice([WITH_ALTERNATE, WITH_ALTERNATE, WITHOUT_ALTERNATE]),
                              self.random.choice(ORIGINATORS))

    def change_alternate(self):
        if not self.site.x.second.running:
            self.site.start_alternate()
        elif self.random.random() < 0.5:
            self.site.stop_alternate()
        else:
            self.site.restrict_originators(*self.random.choice([[], ORIGINATORS[:1], ['BAAAFTAA']]))

    def send_without_alternate(self):
        """x400d keeps this message while the circuit is down, and otherwise sends it into the fault."""
        name = self.send(WITHOUT_ALTERNATE)
        if self.site.fault not in ('tunnel', 'loop'):
            self.site.wait_settled(name)
        if self.site.fault in ('dead', 'deaf'):
            wait_for(lambda: name in self.site.listed(), 'a case lists it')

    def act_at_random(self):
        cases = self.site.cases()
        if not cases:
            return
        case = self.site.show(self.random.choice(cases))
        actions = offered(case)
        weights = [WEIGHTS.get(action, 4) for action in actions]
        if self.site.fault in ('dead', 'tunnel', 'loop'):
            assert 'again' not in actions
        if not self.site.x.second.running:
            assert 'divert' not in actions
        if self.site.fault:  # Otherwise the obstacles may vanish at any moment.
            self.expect_refusals(case)
        if not actions:
            return
        [action] = self.random.choices(actions, weights)
        if action == 'give-up-alike':
            self.give_up_alike(case)
        else:
            self.act(case, action)

    def give_up_alike(self, case):
        """Only the lists of this kind that have no distress count as abandoned."""
        alike = [other for other in self.site.cases() if other['kind'] == case['kind']]
        self.ever_listed.update(self.site.listed())
        status, said = self.site.act(case, 'give-up-alike')
        assert status == 0 or not self.site.fault, said
        self.actions.append('give-up-alike')
        for other in alike:
            if not other.get('listed', {}).get('distress') and 'closed' in self.site.show(other):
                self.abandoned.update(self.site.listed(other))

    def expect_refusals(self, case):
        for action, reason in unavailable(case).items():
            if 'is not working' not in reason or not self.site.x.second.running:
                status, said = self.site.act(case, action)
                assert status != 0 and 'nothing was sent' in said

    def act(self, case, action):
        """While the line works, the centre's requests may shorten the list at any moment."""
        site = self.site
        before = site.listed(case)
        self.ever_listed.update(before)
        centre = site.x.second_centre if action == 'divert' else site.centre
        arrivals_before = len(site.arrived(centre))
        status, said = site.act(case, action)
        if status != 0:
            assert not site.fault and not site.listed(site.show(case)), said
            return
        self.actions.append(action)
        after = site.show(case)
        gone = [name for name in before if name not in site.listed(after)]
        match = re.search(r'(?:diverted|resent|abandoned) (\d+) message', said)
        count = int(match[1]) if match else 0
        if site.fault:
            assert count == len(gone)
            assert ('closed' in after) != bool(re.search('remains open|still lists', said))
        if action == 'give-up':
            self.abandoned.update(gone)
        elif action == 'again' and site.fault:
            wait_for(lambda: set(gone) <= set(site.listed()), 'the lost copies are listed again')
        else:
            wait_for(lambda: len(site.arrived(centre)) >= arrivals_before + count
                     or not site.fault and set(gone) <= site.arrived_anywhere(),
                     'as many arrive as the answer says', PATIENCE)

    def expect_nothing_lost(self):
        def lost():
            listed = set(self.site.listed())
            self.ever_listed |= listed
            return self.ever_listed - listed - self.abandoned - self.site.arrived_anywhere()
        wait_for(lambda: not lost(), 'each message is still listed, abandoned, or has arrived', every=0.1)

    def take_steps(self, count):
        steps = [self.site.restart, self.site.pass_ten_minutes, self.change_alternate,
                 self.send_without_alternate, *[self.act_at_random] * 3]
        for step in self.random.choices(steps, k=count):
            print(step.__name__)
            step()
            self.expect_nothing_lost()

    def live_through(self, fault):
        site = self.site
        print(f'---- {fault}')
        site.wait_reports()
        site.break_line(fault)
        for name in [self.send(WITHOUT_ALTERNATE), *(self.send() for _ in range(self.random.randint(2, 5)))]:
            site.wait_settled(name)
        site.notice_fault()
        wait_for(site.listed, 'a case lists the messages')
        self.act_at_random()
        self.take_steps(Form.pick(4, 10))
        site.repair()
        self.take_steps(2)
        wait_for(lambda: 'avoided' not in str(site.x.mta.ctl('route', WITH_ALTERNATE)), 'routing knows')

    def work_open_cases(self):
        def has_finished():
            for case in map(self.site.show, self.site.cases()):
                if 'again' in offered(case):
                    self.act(case, 'again')
            return not self.site.listed()
        wait_for(has_finished, 'the lists are empty', PATIENCE, 0.2)


@pytest.mark.parametrize('seed', range(FIRST_SEED, LAST_SEED + 1))
def test_no_action_loses_a_message(circuit, seed):
    site = OutageSite(circuit)
    trial = Trial(site, seed)
    site.approach_midnight(minutes=trial.random.choice([15, 25, 35, 55]))
    for fault in trial.random.sample(FAULTS, FAULTS_PER_SEED):
        trial.live_through(fault)
    trial.work_open_cases()
    wait_for(lambda: set(site.names.values()) <= site.arrived_anywhere() | trial.abandoned,
             'each message has arrived or was abandoned', PATIENCE)
    site.wait_reports()  # A non-delivery report would be among these.
    assert trial.actions and len(trial.ever_listed) >= 3 * FAULTS_PER_SEED
