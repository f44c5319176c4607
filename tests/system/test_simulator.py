# SPDX-License-Identifier: Apache-2.0
"""The simulator: networks of MTAs under virtual time, thousands of them, and what must hold."""
import pathlib
import re
import subprocess
import sys

import pytest
from harness.mta import BUILD

SIM = BUILD / 'tests/sim/x400sim'
SOURCE = pathlib.Path(__file__).parents[2]
SEEDS = sorted((SOURCE / 'tests/sim/seeds').glob('*.plan'))


def run(*args, timeout=500):
    return subprocess.run([SIM, *map(str, args)], capture_output=True, text=True, timeout=timeout,
                          stdin=subprocess.DEVNULL, check=False)


@pytest.mark.needs('minutes')
def test_networks_resume_transfers():
    """The first 170 run in the tests of meson, and "make sim" runs 2,000."""
    done = run('--from', 171, '--runs', 305, '--jobs', 2, timeout=3600)
    print(done.stdout.splitlines()[-1])
    assert done.returncode == 0, done.stdout + done.stderr
    assert int(re.search(r'(\d+) resumed', done.stdout)[1]) > 50


@pytest.mark.needs('minutes')
def test_clusters():
    done = run('--cluster', '--runs', 150, '--jobs', 2, timeout=3600)
    assert done.returncode == 0, done.stdout + done.stderr
    takeovers, moves = map(int, re.search(r'(\d+) takeovers, (\d+) moves', done.stdout).groups())
    assert takeovers > 150 and moves > 1500


def test_a_plan_with_a_cluster_is_what_its_seed_does(tmp_path):
    plan = tmp_path / 'plan'
    plan.write_text(run('--cluster', '--seed', 17, '--plan').stdout)
    trace = run('--replay', plan).stdout
    assert ' moves (upkeep) to ' in trace
    assert trace.splitlines()[:-1] == run('--cluster', '--seed', 17).stdout.splitlines()[:-1]


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('mode', [0, 1, 2], ids=['1988-normal', '1988-x410', '1984'])
@pytest.mark.parametrize('node,how', [(2, 0), (1, 1), (2, 1), (2, 3)],
                         ids=['line cut', 'sender killed', 'receiver killed', 'other machine'])
def test_one_delivery_whichever_pdu_is_the_last(mode, node, how, tmp_path):
    """The sweep also fails if it is sent anew after a living sender has had a checkpoint confirmed."""
    plan = tmp_path / 'plan'
    plan.write_text('seed 1\n0 world nodes=2 delay=2 commit=2\n'
                    f'0 link a=1 b=2 mode={mode} back={mode} window=1 checkpoint=24\n'
                    f'1 trip node={node} how={how} times=1 down=1000\n'
                    '2 send node=1 size=100000 report=1 to=200\n'
                    '600000 trip\n')
    done = run('--replay', '--sweep', plan)
    print(done.stdout)
    assert done.returncode == 0
    edges, resumed = map(int, re.search(r'(\d+) edges, resumed at (\d+)', done.stdout).groups())
    assert edges >= 40
    assert node == 1 or resumed >= 16


@pytest.mark.parametrize('receiver', ['', '0 cluster node=2 members=2\n'], ids=['single', 'cluster'])
def test_a_killed_sender_resumes_whichever_pdu_is_the_last(receiver, tmp_path):
    """The line is so slow that bookmarks are written, and the disk so slow that they can be outdated."""
    plan = tmp_path / 'plan'
    plan.write_text(f'seed 1\n0 world nodes=2 delay=120 commit={20 if receiver else 400}\n{receiver}'
                    '0 link a=1 b=2 window=1 checkpoint=24\n'
                    '1 trip node=1 how=1 times=1 down=1000\n'
                    '5000 send node=1 size=100000 report=1 to=200\n'
                    '5001 send node=1 size=60000 report=1 to=200\n'
                    '30000 trip\n')
    done = run('--replay', '--sweep', plan)
    assert done.returncode == 0, done.stdout
    assert int(re.search(r'resumed at (\d+)', done.stdout)[1]) >= 16


@pytest.mark.parametrize('how', [0, 1], ids=['line cut', 'killed'])
@pytest.mark.parametrize('habit', [0, 2], ids=['P3', 'P7'])
def test_a_terminal_gets_its_own_letter_once_whichever_pdu_is_the_last(habit, how, tmp_path):
    plan = tmp_path / 'plan'
    plan.write_text(f'seed 1\n0 world nodes=1 delay=2 commit=2\n0 terminal node=1 how={habit}\n'
                    f'5000 trip node=1 how={how} times=1 down=1000\n'
                    '5000 send node=1 size=9 to=100\n9000 trip\n')
    done = run('--replay', '--sweep', plan)
    assert done.returncode == 0, done.stdout
    assert int(re.search(r'(\d+) edges', done.stdout)[1]) >= 8


@pytest.mark.parametrize('member', [271, 471], ids=['behind 1984', 'behind a relay and 1984'])
def test_a_list_whose_only_member_leads_back_to_it_is_reported(member, tmp_path):
    """The judge knows no list as a deputy, so the trace is read here."""
    letters = [(node, to) for node in (1, 2, 3, 4) for to in (180, member)]
    plan = tmp_path / 'plan'
    plan.write_text('seed 1\n0 world nodes=4 shared=1\n'
                    '0 link a=1 b=2 mode=2 back=2\n0 link a=1 b=3\n0 link a=3 b=4 mode=2 back=2\n'
                    f'0 list name=180 owner=101 to={member}\n0 deputy node={member // 100} user=71 to=180\n' +
                    ''.join(f'{n}000 send node={node} size=9 report=1 to={to}\n'
                            for n, (node, to) in enumerate(letters, 1)))
    trace = run('--replay', plan).stdout
    sent = re.findall(r'accepted as (.*)', trace)
    assert len(sent) == len(letters)
    assert re.findall(r'report about (.*) delivered to .*cn=U0', trace) == sent


@pytest.mark.parametrize('seed', [3, 41, 189, 235])
def test_the_same_seed_gives_the_same_trace(seed):
    first = run('--seed', seed)
    assert first.returncode == 0, first.stdout
    assert first.stdout.count('\n') > 20
    assert first.stdout == run('--seed', seed).stdout


def test_seeds_make_use_of_all_there_is():
    """Every kind of entry, and every argument of it: what no plan has is never shown to hold."""
    lines = re.findall(r'^([\w-]+) +[\w-]+ +.*:((?: \w+)+)$', run('--list').stdout, re.M)
    there_is = {(kind, argument) for kind, arguments in lines for argument in arguments.split()}
    assert len(there_is) > 80
    used = set()
    for seed in [*range(1, 301), *range(1000000, 1000400, 20)]:  # those have clusters
        for line in run('--seed', seed, '--plan').stdout.splitlines()[1:]:
            _, kind, *arguments = line.split()
            used |= {(kind, argument.split('=')[0]) for argument in arguments}
    assert not there_is - used


def test_dense_plans_always_have_the_services():
    for seed in range(1, 21):
        kinds = {line.split()[1] for line in run('--dense', '--seed', seed, '--plan').stdout.splitlines()}
        assert {'list', 'deputy', 'trip'} <= kinds


@pytest.mark.parametrize('hardship,sign', [
    ('lodgers', r'delivered to \S+=Lodger1'),
    ('damage', r' 20101 .* is held'),
    ('team', r'redirected from /S=U52.* to /S=U51'),
    ('circle', r' 20306 '),
    ('list-circle', r' 20306 .* for /S=U55'),
    ('redirection', r'to /S=U54/PRMD=R.* sent to R'),
    ('label', r'refuses so many labelled'),
    ('choking', r'hangs up in what is longer'),
    ('overrun', r'sends beyond the window'),
    ('bad-minutes', r'has a bad minute(?s:.*) 20023 '),
    ('reports', r'reports a failure .*: (.*)(?s:.*) 20032 \1'),
    ('users', r'terminal \d of \d+ has letter')])
def test_a_hardship_comes_about(hardship, sign):
    for seed in range(1, 6):
        done = run('--dense', '--faults', 'robot,damage', '--with', hardship, '--seed', seed)
        assert done.returncode == 0, done.stdout.splitlines()[-1]
        if re.search(sign, done.stdout):
            return
    pytest.fail('no run shows it')


def test_an_unknown_hardship_is_refused():
    assert run('--with', 'damage,hail', '--seed', 1).returncode == 2


def test_a_plan_is_what_its_seed_does(tmp_path):
    plan = tmp_path / 'plan'
    plan.write_text(run('--seed', 41, '--plan').stdout)
    replayed = run('--replay', plan).stdout.splitlines()
    assert replayed[:-1] == run('--seed', 41).stdout.splitlines()[:-1]


@pytest.mark.needs('minutes')
@pytest.mark.parametrize('path', SEEDS, ids=lambda path: path.stem)
def test_a_bug_stays_away(path):
    done = run('--replay', '--quiet', path)
    assert done.returncode == 0, done.stdout


MANNERS = re.findall(r'^(answers|calls) how=(\d+): it (.*)', run('--list').stdout, re.M)


@pytest.mark.parametrize('kind,how,name', MANNERS[1:], ids=lambda value: str(value))
def test_what_a_robot_does_harms_nobody(kind, how, name, tmp_path):
    """Each manner of each kind, as soon as something goes, late, and in every mode."""
    plan = tmp_path / 'plan'
    lines = ['0 world nodes=2 delay=20 pieces=1', '0 link a=1 b=2']
    for robot, value in (1, 0), (2, 20001), (3, 4000):
        at = 2 if kind == 'calls' else 60000
        lines += [
            f'0 robot robot={robot} a=1 mode={robot - 1} twa={robot % 2} checkpoint={robot}',
            f'1 {kind} robot={robot} how={how} value={value} times=1',
            f'2 send node=1 size=30000 report=2 to={5000 + robot * 100},200',
            f'{at} send node={50 + robot} size=30000 report=2 to=100,201']
    lines.sort(key=lambda line: int(line.split()[0]))
    plan.write_text('\n'.join(['seed 1', *lines, '']))
    told = run('--replay', plan)
    assert told.returncode == 0, told.stdout
    for robot in 1, 2, 3:
        assert re.search(rf'R{robot} (is called|calls), and {re.escape(name)}\n', told.stdout)


def test_a_failure_is_told_and_shrinks(tmp_path):
    """A message that no route leads to is reported as failed; a plan that says that its recipient
    exists, but whose sites have no link, must fail."""
    plan = tmp_path / 'plan'
    plan.write_text('seed 1\n0 world nodes=2\n'
                    '5 send node=2 size=7 report=2 to=201\n'
                    '10 send node=1 size=100 report=2 to=101,201\n'
                    '20 kill node=2 down=5\n')
    told = run('--replay', plan)
    assert told.returncode == 1
    assert re.search(r'deserved does not hold for letter 2: recipient 201', told.stdout)
    shrunk = run('--replay', '--shrink', plan)
    assert shrunk.returncode == 1
    assert shrunk.stdout == 'seed 1\n0 world nodes=2\n10 send node=1 report=1 to=201\n'


def test_help():
    done = run('--help')
    assert done.returncode == 0 and done.stdout.startswith('usage: x400sim --seed N')
    for option in ('replay', 'shrink', 'plan', 'runs', 'from', 'jobs', 'faults', 'without', 'list'):
        assert f'--{option}' in done.stdout


@pytest.mark.parametrize('args', [('--runs', 'x'), ('--seed',), ('--jobs', 0, '--runs', 1), ()])
def test_usage(args):
    done = run(*args)
    assert done.returncode == 2
    assert done.stderr.startswith('usage:') or 'usage:' in done.stderr


def test_faults_can_still_be_planted():
    """tests/planted names places in the source, which must keep up with it."""
    subprocess.run([SOURCE / 'tests/planted/run', '--check'], check=True)


def test_a_fault_that_no_test_finds_is_a_failure():
    table = {'conf-week': {'a harmless change': [('src/conf/schema/week.c', 'end > start', 'start < end')]}}
    program = (f'import runpy, unit_faults; unit_faults.BY_TEST = {table}; '
               'runpy.run_path("run", run_name="__main__")')
    done = subprocess.run([sys.executable, '-B', '-c', program, '--read-only', 'a harmless change'],
                          cwd=SOURCE / 'tests/planted', capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert done.stdout.endswith('not found by the test conf-week\nplanted: a harmless change: failed\n')


@pytest.mark.parametrize('world, is_diverted', [('', True), ('wide=1', False)],
                         ids=['equal', 'less specific'])
def test_an_outage_diverts_mail_only_as_the_world_allows(world, is_diverted, tmp_path):
    plan = tmp_path / 'plan'
    plan.write_text(f'seed 1\n0 world nodes=3 alternates=1 {world}\n'
                    '0 link a=1 b=2\n0 link a=1 b=3\n0 link a=2 b=3\n'
                    '1 refuse node=2 on=1\n2 send node=1 to=200\n60000 break\n')
    done = run('--replay', plan)
    assert done.returncode == 0, done.stdout + done.stderr
    assert ('rerouted' in done.stdout) == is_diverted
