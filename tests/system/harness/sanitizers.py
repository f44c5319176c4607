# SPDX-License-Identifier: Apache-2.0
"""Programs from a build with sanitizers, which X400D_SANITIZED names.

The daemons and x400ua then come from there, and so does x400ctl when it reads what strangers have written.
For its other commands, which a test may call hundreds of times, it stays that of the plain build. Every
finding of every process is written to a file, and a test fails if there is one: also when the process was a
converter that nobody waited for, or was expected to fail."""
import contextlib
import os
import pathlib
import shutil
import tempfile

BUILD = pathlib.Path(os.environ['X400D_SANITIZED']).resolve() if 'X400D_SANITIZED' in os.environ else None
SUPPRESSIONS = pathlib.Path(__file__).resolve().parents[2] / 'tsan-suppressions'

# With gcc, UBSan writes only to stderr. So it aborts, and ASan reports that with the place.
OPTIONS = {'ASAN_OPTIONS': 'detect_stack_use_after_return=1:handle_abort=1',
           'UBSAN_OPTIONS': 'halt_on_error=1:abort_on_error=1',
           'TSAN_OPTIONS': f'second_deadlock_stack=1:suppressions={SUPPRESSIONS}'}

READING_COMMANDS = {'read', 'reply', 'export', 'show', 'track', 'import', 'send', 'case', 'find'}

active = False  # a sanitizer keeps freed memory for a while, so bounds on memory hold only without one


def program(plain):
    """The program to start in place of that one of the plain build."""
    plain = pathlib.Path(plain)
    return BUILD / 'src/prog' / plain.name / plain.name if active else plain


def prefix_for_many_loops():
    """Starts a program in which several threads use libuv."""
    options = os.environ.get('TSAN_OPTIONS')
    return ('env', f'TSAN_OPTIONS={options}:suppressions={SUPPRESSIONS}-libuv') if active else ()


def x400ctl(plain, words):
    return program(plain) if READING_COMMANDS.intersection(words) else plain


def settings(off=False):
    """For a daemon's node file. The search for leaks uses ptrace(), which the daemon's filter forbids."""
    return {'seccomp': off} if active else {}


@contextlib.contextmanager
def watching(monkeypatch):
    global active
    findings = pathlib.Path(tempfile.mkdtemp(prefix='findings-'))
    findings.chmod(0o1777)  # a daemon may become another user
    for name, options in OPTIONS.items():
        monkeypatch.setenv(name, f'{options}:log_path={findings}/process')
    active = True
    try:
        yield
        found = ''.join(path.read_text(errors='replace')[:20000] for path in sorted(findings.iterdir()))
    finally:
        active = False
        shutil.rmtree(findings)
    print(found, end='')  # pytest shows only the first failure at a test's end, which may be an exit status
    assert not found, 'a sanitizer has found what is printed below'
