# SPDX-License-Identifier: Apache-2.0
"""Turns costs into ratios, and prints the worst first."""
from collections.abc import Iterator
from typing import Any, NamedTuple

import measure

from .meter import Cost
from .operations import Operation, Scope
from .sites import AFTN

FACTOR = 10
MOST_GROWTH = 1.5
SHOWN = 30
USUAL, LARGE_SITE, LARGE_MESSAGE = 'usual', 'large site', 'large message'
GROWTH = 'an operation on one object or message, on a site ten times as large'

Costs = dict[Operation, dict[str, Cost]]


class Ratio(NamedTuple):
    what: str
    cpu: float
    elapsed: float

    @classmethod
    def of(cls, what: str, cost: Cost, base: Cost) -> 'Ratio':
        return cls(what, cost.cpu / base.cpu, cost.elapsed / base.elapsed)


class Target(NamedTuple):
    what: str
    value: float
    limit: float
    detail: str = ''
    is_minimum: bool = False

    def is_missed(self) -> bool:
        return self.value < self.limit if self.is_minimum else self.value > self.limit


def growth(costs: Costs) -> list[Ratio]:
    """Of the operations whose cost must not depend on the size of the site."""
    return [Ratio.of(f'{operation}: large site, to usual', cost[LARGE_SITE], cost[USUAL])
            for operation, cost in costs.items() if operation.scope is not Scope.SITE]


def growth_target(costs: Costs) -> Iterator[Target]:
    if ratios := growth(costs):
        worst = max(ratios, key=lambda ratio: ratio.cpu)
        above = sum(ratio.cpu > MOST_GROWTH for ratio in ratios)
        yield Target(GROWTH, worst.cpu, MOST_GROWTH,
                     f'{worst.what.partition(":")[0]}; {above} of {len(ratios)} miss the target')


def unit_costs(costs: Costs) -> Iterator[Ratio]:
    """Work that is ten times as large may cost ten times as much."""
    for operation, cost in costs.items():
        if operation.scope is Scope.SITE:
            yield Ratio.of(f'{operation}: for each object, large site to usual', cost[LARGE_SITE],
                           cost[USUAL].times(FACTOR))
        if operation.scope is Scope.MESSAGE:
            yield Ratio.of(f'{operation}: for each byte, large message to usual', cost[LARGE_MESSAGE],
                           cost[LARGE_SITE].times(FACTOR))


def interface_gaps(costs: Costs) -> Iterator[Ratio]:
    """Each interface has one ratio for an operation, at the message size where its gap is wider."""
    def gap(operation: Operation, size: str) -> Ratio:
        rivals = [operation, *(other for other in costs if other.name == operation.name
                               and other.interface != AFTN)]  # Its messages are much shorter.
        cheapest = min(rivals, key=lambda other: costs[other][size].cpu)
        return Ratio.of(f'{operation}: to {cheapest.interface}' + (f', {size}' if size != USUAL else ''),
                        costs[operation][size], costs[cheapest][size])

    for operation, cost in costs.items():
        worst = max((gap(operation, size) for size in cost if size != LARGE_SITE), key=lambda r: r.cpu)
        if worst.cpu > 1:
            yield worst


def number(value: float) -> str:
    return f'{value:,.0f}' if value >= 100 else f'{value:.3g}'


def cost_cell(cost: Cost | None) -> str:
    return f'{number(1000 * cost.cpu)}; {number(1000 * cost.elapsed)}' if cost else ''


def summary(costs: Costs, ratios: list[Ratio], targets: list[Target]) -> tuple[dict[str, Any], list[str]]:
    """Every ratio would be 1 or less in an ideal product, so one order serves for all of them."""
    ratios = sorted([*ratios, *growth(costs), *unit_costs(costs), *interface_gaps(costs)],
                    key=lambda ratio: -ratio.cpu)
    targets = [*growth_target(costs), *targets]
    columns = USUAL, LARGE_SITE, LARGE_MESSAGE
    ratio_rows = [[ratio.what, number(ratio.cpu), number(ratio.elapsed)] for ratio in ratios[:SHOWN]]
    target_rows = [[target.what, number(target.value),
                    f'{"at least" if target.is_minimum else "at most"} {target.limit:g}',
                    'MISSED' if target.is_missed() else 'met', target.detail] for target in targets]
    cost_rows = [[operation, *(cost_cell(cost.get(column)) for column in columns),
                  number(cost[LARGE_SITE].cpu / cost[USUAL].cpu), number(cost[USUAL].flushes)]
                 for operation, cost in costs.items()]
    tables = [(['worst ratios', 'CPU', 'elapsed'], ratio_rows),
              (['target', 'measured', 'limit', 'result', 'details'], target_rows),
              (['ms of CPU; ms elapsed', *columns, 'CPU, large site to usual', 'flushes'], cost_rows)]
    result = {'ratios': [ratio._asdict() for ratio in ratios],
              'targets': [target._asdict() for target in targets],
              'costs': {str(operation): {column: one._asdict() for column, one in cost.items()}
                        for operation, cost in costs.items()},
              'missed': [target.what for target in targets if target.is_missed()]}
    return result, [line for head, rows in tables if rows for line in ('', *measure.table(head, rows))]
