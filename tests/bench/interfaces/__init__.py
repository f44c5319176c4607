# SPDX-License-Identifier: Apache-2.0
"""Times every operation through every interface that offers it, on a usual site and on one that is ten times
as large, and with messages of two sizes. docs/internals/benchmarks.md describes the method."""
import argparse
import contextlib
import pathlib
import random
import sys
from collections.abc import Callable
from typing import Any, NamedTuple

import measure

from . import report, requests, targets, transfers  # noqa: F401 (requests registers its operations)
from .meter import Cost, best
from .operations import OPERATIONS, Batch, Operation, Scope
from .report import FACTOR, LARGE_MESSAGE, LARGE_SITE, USUAL
from .sites import AFTN, BOB, CTL, DROP, Scale, Site

MESSAGE_SIZES = 15_000, 25_000  # The seed chooses the usual size in this range.
AFTN_SIZE = 170  # Ten times this size still fits into one AFTN message.
SLOW_INTERFACES, SLOW_SHARE = (CTL, DROP), 5  # They repeat an operation a fifth as often.


class Plan(NamedTuple):
    scale: Scale  # of the usual site
    rounds: int
    count: int  # repetitions of an operation in each round


FULL = Plan(Scale(people=10_000, connectors=50, messages=20_000, queued=1000, team_mail=90, history=100,
                  partners=10), rounds=4, count=25)
QUICK = Plan(Scale(people=1000, connectors=10, messages=2000, queued=100, team_mail=9, history=10,
                   partners=2), rounds=2, count=10)


def cost_of_one(operation: Operation, site: Site, count: int, size: int) -> Cost:
    transfers.add_history(site, operation.interface)
    batch = Batch(site, operation.interface, site.meter(operation.interface), count, size)
    arrived = site.arrivals(BOB)
    operation.run(batch)
    site.delete_entries(BOB, arrived())  # The two sites' mailboxes keep their sizes.
    return batch.meter.cost.times(1 / count)


def measure_operation(operation: Operation, run: targets.Run, size: int) -> dict[str, Cost]:
    """The variants take turns, because the speed of a shared host changes from minute to minute. A missed
    target gets as many rounds again, because some of the many operations always meet a busy moment."""
    def measure_rounds() -> dict[str, Cost]:
        for _ in range(run.rounds):
            rounds.append([cost_of_one(operation, *variant) for variant in variants.values()])
        return dict(zip(variants, map(best, zip(*rounds))))

    count = max(1, run.count // SLOW_SHARE) if operation.interface in SLOW_INTERFACES else run.count
    if operation.scope is Scope.SITE:
        count = 1
    if operation.interface == AFTN:
        size = AFTN_SIZE
    variants = {USUAL: (run.usual, count, size), LARGE_SITE: (run.large, count, size)}
    if operation.scope is Scope.MESSAGE:
        variants[LARGE_MESSAGE] = run.large, count, FACTOR * size
    rounds: list[list[Cost]] = []
    costs = measure_rounds()
    is_missed = any(target.is_missed() for target in report.growth_target({operation: costs}))
    return measure_rounds() if is_missed else costs


def bench(arguments: argparse.Namespace, scratch: str,
          say: Callable[[str], None]) -> tuple[dict[str, Any], str]:
    def is_chosen(name: object) -> bool:
        return any(word in str(name) for word in arguments.only.split(','))

    plan, machine = QUICK if arguments.quick else FULL, measure.machine()
    # Operations on the whole site come first, while the sizes of the two sites still differ tenfold.
    operations = sorted(filter(is_chosen, OPERATIONS),
                        key=lambda one: (one.scope is not Scope.SITE, one.name))
    comparisons = [name for name in targets.COMPARISONS if is_chosen(name)]
    if not operations and not comparisons:
        sys.exit(f'--only matches nothing. Use a part of these names: {", ".join(targets.COMPARISONS)}, '
                 + ', '.join(map(str, OPERATIONS)))
    size, costs, results = random.Random(arguments.seed).randint(*MESSAGE_SIZES), {}, []
    with contextlib.ExitStack() as stack:
        sites = []
        for name, scale in ('usual', plan.scale), ('large', plan.scale.times(FACTOR)):
            say(f'filling the {name} site: {scale}')
            sites.append(stack.enter_context(Site(pathlib.Path(scratch, name), scale, arguments.seed)))
            sites[-1].populate()
        run = targets.Run(*sites, plan.rounds, plan.count)
        for name in comparisons:
            say(name)
            results += targets.COMPARISONS[name](run)
        for operation in operations:
            costs[operation] = measure_operation(operation, run, size)
            say(f'{operation}: ' + ', '.join(f'{report.number(1000 * cost.cpu)} ms {variant}'
                                             for variant, cost in costs[operation].items()))
    result, lines = report.summary(costs, [one for one in results if isinstance(one, report.Ratio)],
                                   [one for one in results if isinstance(one, report.Target)])
    title = (f'{machine["date"]}, {machine["cores"]} cores, load at the start {machine["load"]:.1f}, seed '
             f'{arguments.seed}. The usual site has {plan.scale.people:,} people and {plan.scale.messages:,} '
             f'messages, and the usual message has {size:,} bytes.')
    return {'machine': machine, 'seed': arguments.seed, **result}, '\n'.join([title, *lines])
