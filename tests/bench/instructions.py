# SPDX-License-Identifier: Apache-2.0
"""Instructions of x400d and its libraries for a message that it relays on SQLite, in two builds.

At full speed timing decides how transactions fall into groups, which makes a difference of several per
cent. So each message has left before the next comes, and both builds run in the same minute. Each build
directory gets its last profile, for callgrind_annotate."""
import concurrent.futures
import json
import pathlib
import re
import shutil
import statistics
import subprocess
import sys

import measure
import x400

WARMING, MESSAGES, RATE = 10, 240, 4
MOST = 1.01


def count(relay, build):
    def order(*words):
        subprocess.run(['vgdb', f'--pid={relay.pid}', *words], check=True,
                       capture_output=True, timeout=x400.TIMEOUT)

    from harness.mta import wait_for
    mta, profile = relay.mta, relay.mta.directory / 'callgrind.out'
    mta.config.write_text(json.dumps({**json.loads(mta.config.read_text()), 'seccomp': 'off'}))
    mta.prefix = ['valgrind', '--tool=callgrind', '--instr-atstart=no', f'--callgrind-out-file={profile}']
    mta.spawn(build / 'src/prog/x400d/x400d')
    mta.prefix = []
    try:
        wait_for(mta.answers, 'x400d answers', every=0.2)
        order('instrumentation', 'on')
        with relay.background('listening', *relay.taking(), '-m', WARMING + MESSAGES, '--wait', 120) as sink:
            relay.load(*relay.sending(WARMING), '--rate', RATE)
            mta.wait_idle()
            order('zero')
            relay.load(*relay.sending(MESSAGES), '--rate', RATE)
            order('instrumentation', 'off')
            if sink.wait(x400.TIMEOUT):
                raise RuntimeError(f'x400load: {sink.stdout.read()}')
        if 'libpq' in pathlib.Path(f'/proc/{relay.pid}/maps').read_text():
            sys.exit(f'{build} has loaded libpq')
        mta.stop()
    finally:
        mta.kill()
    shutil.copy(profile, build)
    return int(re.search(r'^totals: (\d+)', profile.read_text(), re.MULTILINE).group(1)) / MESSAGES


def bench(arguments, scratch, say):
    if not shutil.which('valgrind'):
        sys.exit('needs valgrind: tools/deps bench')
    rounds = []
    for n in range(1 if arguments.quick else arguments.rounds):
        say(f'round {n + 1}')
        relays = [x400.Relay(arguments.build, pathlib.Path(scratch, f'{name}{n}'), 1) for name in 'ab']
        with concurrent.futures.ThreadPoolExecutor() as pool:
            rounds.append(list(pool.map(count, relays, (arguments.against, arguments.build))))
    ratio = statistics.median(new / old for old, new in rounds)
    table = measure.table([str(arguments.against), str(arguments.build), 'ratio'],
                          [[f'{old:,.0f}', f'{new:,.0f}', f'{new / old:.4f}'] for old, new in rounds])
    missed = [f'{MOST} times the instructions'] if ratio > MOST else []
    return {'rounds': rounds, 'missed': missed}, '\n'.join(table)
