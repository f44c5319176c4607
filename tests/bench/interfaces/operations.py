# SPDX-License-Identifier: Apache-2.0
"""The list of operations. transfers.py and requests.py fill it."""
import enum
from collections.abc import Callable
from typing import NamedTuple

from .meter import Meter
from .sites import Site


class Scope(enum.Enum):
    """What the cost of an operation may depend on."""
    OBJECT = 'one object, or one page of a list'
    MESSAGE = 'the size of one message'
    SITE = 'the size of the site'


class Batch(NamedTuple):
    """One measurement: an operation is repeated `count` times, with messages of `size` bytes."""
    site: Site
    interface: str
    meter: Meter
    count: int
    size: int


class Operation(NamedTuple):
    name: str
    interface: str
    scope: Scope
    run: Callable[[Batch], None]

    def __str__(self) -> str:
        return f'{self.name} ({self.interface})'


OPERATIONS: list[Operation] = []


def operation(name: str, *interfaces: str, scope: Scope = Scope.MESSAGE) -> Callable:
    """Registers a function that prepares a batch, runs it in meter.timed(), and checks the result."""
    def register(run: Callable[[Batch], None]) -> Callable[[Batch], None]:
        OPERATIONS.extend(Operation(name, interface, scope, run) for interface in interfaces)
        return run
    return register


def expect(actual: object, expected: object, what: str) -> None:
    if actual != expected:
        raise RuntimeError(f'{what}: {actual} instead of {expected}')
