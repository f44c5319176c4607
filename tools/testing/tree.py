# SPDX-License-Identifier: Apache-2.0
"""Checks that the working tree is exactly one commit, so that a test result can be attributed to it."""
import os
import pathlib
import subprocess

# test_lint.py briefly creates such a directory, while stages in other lanes may be ending.
EXCEPT_TEMPORARY_FILES = ':(exclude)web/test/tmp*'


class TreeError(Exception):
    """The working tree does not correspond to the commit. The text says why."""


def git(*arguments: str) -> str:
    # Without this check, git would search upwards and might find an unrelated repository.
    if not pathlib.Path('.git').exists():
        raise TreeError('this directory is not a git repository')
    try:
        done = subprocess.run(['git', '--no-optional-locks', *arguments], capture_output=True, text=True,
                              errors='surrogateescape', check=False)
    except OSError as error:
        raise TreeError(f'git cannot be run: {error.strerror}') from error
    if done.returncode != 0:
        raise TreeError(f'"git {arguments[0]}" failed:\n{done.stderr.rstrip()}')
    return done.stdout


def head() -> str:
    return git('rev-parse', '--verify', 'HEAD').strip()


def contents(commit: str) -> dict[str, str]:
    """Maps the path of each file to its mode and the hash of its content."""
    entries = (entry.partition('\t') for entry in git('ls-tree', '-r', '-z', commit).split('\0') if entry)
    return {path: content for content, _, path in entries}


def modification_times() -> dict[str, int]:
    return {path: os.lstat(path).st_mtime_ns
            for path in git('ls-files', '-z').split('\0') if os.path.lexists(path)}


class Tree:
    """The working tree in the current directory, as it was when this object was created."""

    def __init__(self) -> None:
        self.commit = head()
        self.files = contents(self.commit)
        self.times = modification_times()
        self.check_unchanged()

    def check_unchanged(self) -> None:
        if head() != self.commit:
            raise TreeError(f'HEAD has moved away from {self.commit[:9]}')
        # Untracked files count too, because tests and sources are found by name.
        if changes := git('status', '--porcelain', '--untracked-files=all', EXCEPT_TEMPORARY_FILES):
            raise TreeError(f'the working tree is modified:\n{changes.rstrip()}')
        # An edit that has been undone may still have been compiled or tested.
        for path, time in modification_times().items():
            if time != self.times.get(path):
                raise TreeError(f'{path} was written during the run')
