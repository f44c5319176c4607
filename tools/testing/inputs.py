# SPDX-License-Identifier: Apache-2.0
"""Finds the files on which the result of a stage depends, so that other changes do not discard that result.

Every stage depends on every file, except for the tests and documents in SEPARABLE. A new kind of file
therefore discards all results. Of the separable files, a stage depends on those that it declares, on the
Python modules that these import, and on the documents that any of those modules name."""
import ast
import functools
import hashlib
import pathlib
from collections.abc import Iterator, Mapping

from .stages import C_TESTS, MANUAL, PYTHON_TESTS, WEB_TESTS, Stage, matches

SEPARABLE = (*C_TESTS, *PYTHON_TESTS, *WEB_TESTS, *MANUAL, 'tests/complete_site/*.py',
             '[A-Z]*.md', 'docs/*.md', 'tests/*README.md')


@functools.cache
def text_of(module: str) -> str:
    return pathlib.Path(module).read_text(encoding='utf-8', errors='replace')


def imported_names(module: str) -> Iterator[str]:
    """In "from a import b", either a or a.b may be the module, so both are returned."""
    try:
        nodes = ast.walk(ast.parse(text_of(module)))
    except (SyntaxError, ValueError):
        return  # Its stages fail, and report the error.
    for node in nodes:
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            package = pathlib.PurePath(module).parts[:-node.level] if node.level else ()
            parent = '.'.join([*package, node.module] if node.module else package)
            yield parent
            yield from (f'{parent}.{alias.name}' for alias in node.names)


def short_name(document: str) -> str:
    """A test may build a path from parts, so only the last folder and the file's name are searched for."""
    return '/'.join(pathlib.PurePath(document).parts[-2:])


class Inputs:
    def __init__(self, files: Mapping[str, str]) -> None:
        """The argument maps the path of each file in the tree to a text that identifies its content."""
        self.files = files
        self.shared = {path for path in files if not matches(path, SEPARABLE)}
        self.documents = [path for path in files if path.endswith('.md')]
        self.modules = {path for path in files if matches(path, ['tests/*.py'])}
        self.helpers = {path for path in self.modules if not matches(path, PYTHON_TESTS)}
        # Several folders are on Python's path, so a module can be imported by any ending of its path.
        self.modules_by_name: dict[str, list[str]] = {}
        for module in self.modules:
            parts = pathlib.PurePath(module.removesuffix('.py').removesuffix('/__init__')).parts
            for start in range(len(parts)):
                self.modules_by_name.setdefault('.'.join(parts[start:]), []).append(module)
        self.uses: dict[str, set[str]] = {}

    def used_by(self, module: str) -> set[str]:
        """pytest loads some modules without an import, so a test uses all helpers beside and above it."""
        if module not in self.uses:
            used = {path for name in imported_names(module) for path in self.modules_by_name.get(name, [])}
            used.update(path for path in self.documents if short_name(path) in text_of(module))
            if module not in self.helpers:
                used.update(path for path in self.helpers if module.startswith(path[:path.rindex('/') + 1]))
            self.uses[module] = used
        return self.uses[module]

    def of(self, stage: Stage) -> set[str]:
        found = {path for path in self.files if stage.reads(path)}
        unread = found & self.modules
        while unread:
            new = self.used_by(unread.pop()) - found
            found |= new
            unread |= new & self.modules
        return self.shared | found

    def digest(self, stage: Stage) -> str:
        listing = ''.join(f'{self.files[path]} {path}\0' for path in sorted(self.of(stage)))
        return hashlib.sha256(listing.encode(errors='surrogateescape')).hexdigest()[:32]
