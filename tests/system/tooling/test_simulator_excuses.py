# SPDX-License-Identifier: Apache-2.0
"""The excuses of the simulator's judge: each can be earned, and none comes with the settings of a world."""
import pathlib
import re
import subprocess

import pytest
from harness.mta import BUILD

SOURCE = pathlib.Path(__file__).parents[3]
END = '600000 break'  # faults last until the last entry
PAIR = '0 link a=1 b=2'
ORDERED = PAIR + ' ordered=1'
ROBOT = '0 robot robot=1 a=1'
MESH_OF_1984 = [f'0 link a={a} b={b} mode=2 back=2' for a in range(1, 5) for b in range(a + 1, 5)]
# With delay=20, a letter sent at 1000 has arrived at 1070, and its confirmation has not.
IN_DOUBT = '1070 break a=1 b=2'
TO_1984 = '1070 change node=1 peer=2 what=1 value=2'
# A cluster follows the clock of one host only if the step is small.
CLOCK_SET_BACK = ['0 world nodes=2', ORDERED, '1 refuse node=2 on=1', '10000 send node=1 size=9 to=200',
                  '10500 clock node=1 ahead=-4000', '11000 send node=1 size=9 to=200', '14000 refuse node=2']

# A kept plan, or the lines of one.
EARNED_BY = {
    'expired': ['0 world nodes=2 timeout=1', PAIR, '1 refuse node=2 on=1', '2 send node=1 to=200', END],
    'retries-used-up': 'given-up-in-doubt-and-sent-again',
    'unreachable': ['0 world nodes=2 patience=2', PAIR, '1 refuse node=2 on=1', '2 send node=1 to=200', END],
    'too-long': 'limit-lowered-while-waiting',
    'no-1984-form': ['0 world nodes=2', PAIR + ' mode=2', '2 send node=1 latest=900000 to=200'],
    'detour': ['0 world nodes=4 shared=1 alternates=1', *MESH_OF_1984, '1 refuse node=4 on=1',
               '2 send node=1 size=9 report=1 to=400', END],
    'copy-like-a-loop': ['0 world nodes=3 shared=1 delay=20', PAIR, '0 link a=2 b=3 mode=2 back=2',
                         '1000 send node=1 size=9 report=1 to=300', IN_DOUBT, TO_1984, END],
    'no-mailbox-yet': ['0 world nodes=1', '2 send node=1 to=190', '1000 mailbox node=1 user=0'],
    'returned': 'deletion-refused-then-returned',
    'history-lost': 'deputies-in-circles-beyond-relays',
    'deleted': 'return-with-a-failed-read',
    'report-deleted': ['0 world nodes=2', PAIR, '1 refuse node=1 on=1', '2 send node=1 report=2 to=200',
                       '5000 steer node=2 action=2', END],
    'report-expired': ['0 world nodes=2 timeout=1', PAIR, '1 refuse node=1 on=1',
                       '2 send node=1 report=2 to=200', END],
    'report-refused': ['0 world nodes=1 patience=1', ROBOT, '1 answers robot=1 how=9',
                       '2 send node=51 size=9 report=2 to=100', '5000 trip node=1 times=1', END],
    'report-detour': ['0 world nodes=4 shared=1 alternates=1', *MESH_OF_1984, '1 refuse node=4 on=1',
                      '2 send node=4 size=9 report=2 to=100', END],
    'given-up-in-doubt': ['0 world nodes=1 patience=2', ROBOT, '1 answers robot=1 how=13 times=1',
                          '2 send node=1 size=9 report=1 to=5100', '100 answers robot=1 how=3', END],
    'expired-in-doubt': ['0 world nodes=1 timeout=1', ROBOT, '1 answers robot=1 how=13 times=1',
                         '2 send node=1 size=9 report=1 to=5100', '100 answers robot=1 how=3',
                         '4000000 break'],
    'cannot-ask': 'mode-changed-and-never-asked',
    'ordered-in-doubt': 'deleted-in-doubt',
    'second-copy': ['0 world nodes=3 shared=1 alternates=1 patience=1 delay=20', PAIR,
                    '0 link a=1 b=3 mode=2 back=2', '0 link a=2 b=3',
                    '1000 send node=1 size=9 report=1 to=200',
                    '1070 sever a=1 b=2 on=1', '1070 sever a=3 b=2 on=1', IN_DOUBT, END],
    'sent-again': ['0 world nodes=1', ROBOT, '1 send node=51 size=9 report=2 to=194',
                   '20000 mailbox node=1 user=4', '25000 again robot=1'],
    'failed-twice': 'failed-in-two-places',
    'other-octets': ['0 world nodes=2 delay=20', PAIR, '0 robot robot=1 a=2',
                     '1000 send node=1 size=9 report=1 alternate=100 to=5100', IN_DOUBT, TO_1984, END],
    'result-lost': ['0 world nodes=1', '0 terminal node=1', '5000 trip node=1 after=2 times=1',
                    '5000 send node=1 from=1 size=9 to=100', END],
    'lost-place': ['0 world nodes=1', ROBOT, '1 answers robot=1 how=18 value=8000',
                   '1000 send node=1 size=20000 priority=2 to=5100', '12000 send node=1 size=9 to=5100',
                   '200000 answers robot=1'],
    'set-aside': ['0 world nodes=2', ORDERED, '1 refuse node=2 on=1', '1000 send node=1 size=9 to=200',
                  '2000 send node=1 size=9 to=200', '3000 steer node=1', '4000 refuse node=2', END],
    'two-routes': ['0 world nodes=3 alternates=1 patience=1 delay=20', ORDERED, '0 link a=1 b=3 ordered=1',
                   '0 link a=2 b=3', '1000 send node=1 size=9 to=200', '1070 sever a=1 b=2 on=1', IN_DOUBT,
                   '2000 send node=1 size=9 to=200', END],
    'other-node': 'order-of-letters-at-two-nodes',
    'clock-set-back': [*CLOCK_SET_BACK[:2], '0 cluster node=1 members=2', *CLOCK_SET_BACK[2:]],
    'delivery-unreported': 'mode-changed-and-never-asked',
    'list-like-an-alias': ['0 world nodes=1', ROBOT + ' mode=2', '2 send node=1 size=9 report=1 to=5118'],
    'renumbered': ['0 world nodes=1', ROBOT, '0 reporter robot=1 renumbers=1',
                   '2 send node=1 size=9 report=2 to=100,5115'],
    'terms-changed': ['0 world nodes=2', PAIR, '0 takes node=1 ia5=1', '1 refuse node=2 on=1',
                      '2 send node=1 size=90 text=1 to=200', '5000 takes node=1 peer=2',
                      '6000 refuse node=2', END],
    'unquarantined': ['0 world nodes=1', ROBOT, '2 send node=51 size=9 broken=3 to=100',
                      '5000 steer node=1 action=2'],
    'server-full': ['0 world nodes=2 most=1', PAIR + ' twa=1', '0 collect node=1 peer=2 every=60',
                    '0 robot robot=1 a=2', '2000 send node=2 size=9 to=100',
                    *[f'{2000 + i * 10000} send node=2 size=9 to=5100' for i in range(40)]],
    'faults-last': ['0 world nodes=2', PAIR + ' twa=1', '0 collect node=1 peer=2 every=60',
                    '1 refuse node=2 on=1', '2000 send node=2 size=9 to=100', END],
    # The first commit after the start saves the time, so the second one must fail too.
    'disk-failed': ['0 world nodes=2 delay=20', PAIR, '1 refuse node=2 on=1', '2 send node=1 size=9 to=200',
                    '1000 stop node=1 down=100', '1101 fails node=1 calls=1 times=2',
                    '2000 refuse node=2', END],
    'trace-withheld': 'loop-with-a-withheld-trace',
    'old-checkpoint': ['0 world nodes=2 delay=120 commit=20', '0 cluster node=2 members=2',
                       PAIR + ' window=1 checkpoint=24', '1 trip node=1 after=18 how=1 times=1 down=1000',
                       '5000 send node=1 size=100000 report=1 to=200',
                       '5001 send node=1 size=60000 report=1 to=200', '30000 trip'],
    'long-in-doubt': 'limit-lowered-during-a-transfer',
    'copied-again': 'copy-overtakes-its-original',
    'same-identifier': ['0 world nodes=1', ROBOT, '1000 send node=51 size=9 id=7 report=1 to=199',
                        '2000 send node=51 size=19 id=7 report=1 to=100'],
    'taking-over': 'paused-between-commit-and-completion',
    'short-outage': 'short-outage-in-a-slow-commit',
}


def run(*args):
    return subprocess.run([BUILD / 'tests/sim/x400sim', *map(str, args)], capture_output=True, text=True,
                          timeout=500, stdin=subprocess.DEVNULL, check=False)


def replay(plan, tmp_path):
    if isinstance(plan, str):
        return run('--replay', SOURCE / f'tests/sim/seeds/{plan}.plan')
    (tmp_path / 'plan').write_text('\n'.join(['seed 1', *plan, '']))
    return run('--replay', tmp_path / 'plan')


def excuses_in(trace):
    return re.findall(r' excused ([\w-]+), letter', trace)


@pytest.mark.parametrize('excuse', EARNED_BY)
def test_an_excuse_can_be_earned(excuse, tmp_path):
    done = replay(EARNED_BY[excuse], tmp_path)
    assert done.returncode == 0, done.stdout + done.stderr
    assert excuse in excuses_in(done.stdout)


def test_a_single_host_keeps_the_order_when_its_clock_is_set_back(tmp_path):
    done = replay(CLOCK_SET_BACK, tmp_path)
    assert done.returncode == 0, done.stdout + done.stderr
    assert not excuses_in(done.stdout)


def test_mail_makes_no_detour_through_an_mta_that_its_trace_shows(tmp_path):
    done = replay('round-by-another-way', tmp_path)
    assert done.returncode == 0, done.stdout + done.stderr
    assert not excuses_in(done.stdout)


@pytest.mark.parametrize('plan', ['member-of-the-only-remote-list', 'member-of-a-nested-remote-list'])
def test_a_report_on_a_member_shows_the_only_recipient_that_left_to_be_a_list(plan, tmp_path):
    done = replay(plan, tmp_path)
    assert done.returncode == 0 and 'list-like-an-alias' not in excuses_in(done.stdout)


def test_a_loop_that_has_the_internal_trace_needs_no_excuse(tmp_path):
    ring = [f'0 link a={a} b={a % 3 + 1}' for a in (1, 2, 3)]
    done = replay(['0 world nodes=3 shared=1 loops=1', *ring, '1000 send node=1 size=1 report=2 to=9904'],
                  tmp_path)
    assert done.returncode == 0 and ' 201 ' in done.stdout
    assert not excuses_in(done.stdout)


def test_runs_count_each_excuse_and_the_manual_has_the_same_table():
    told = run('--runs', 3, '--from', 9).stdout
    table = re.findall(r'^ *(\d+) ([\w-]+) +(.*)', told, re.M)
    assert [name for _, name, _ in table] == list(EARNED_BY)
    used = [name for seed in (9, 10, 11) for name in excuses_in(run('--seed', seed).stdout)]
    assert used and all(int(count) == used.count(name) for count, name, _ in table)
    assert int(re.search(r'(\d+) recipients judged', told)[1]) > len(used)
    manual = (SOURCE / 'tests/sim/README.md').read_text()
    for _, name, sentence in table:
        row = re.search(re.escape(f'| {name} | {sentence} |') + '(.*)', manual)
        assert row, name
        assert re.search(r'\]\(\.\./\.\./(docs/guide|docs/reference|man)/|^ only here ', row[1]), name


LENIENT = '0 world nodes=2 shared=1 alternates=1 patience=1 timeout=1 extensions=1 most=1'


def test_settings_alone_use_no_excuse(tmp_path):
    done = replay([LENIENT, PAIR, '2 send node=1 size=9 report=2 latest=900000 to=200,260'], tmp_path)
    assert done.returncode == 0
    assert not excuses_in(done.stdout)


def test_settings_alone_excuse_no_failure(tmp_path):
    """Without the link, a recipient who exists is reported as unknown."""
    done = replay([LENIENT, '2 send node=1 size=9 report=1 latest=900000 to=200'], tmp_path)
    assert done.returncode == 1
    assert 'deserved does not hold for letter 1' in done.stdout
