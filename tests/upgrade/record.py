#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""record.py CHECKOUT [PART...]: writes down what a release stored and promised; see README.md.

CHECKOUT is a checkout of that release, built in its directory "build". Run it as root.
The parts are sqlite, postgresql, promotion, killed, console, gateway, in-flight, aftn, unconfirmed,
probation, silence, not-received, looped-line, in-doubt, distress-alarms, reopened, swim, swim-targets,
drop, drop-history, drop-restored, provider, copies, monitoring, alerts, reports, loops, queues, replaced,
wrong-clock, site-backup and interface. The default is all."""
import calendar
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
# Stores, events and certificates name their host and their files, so these exist for the recording only.
HOST, PLACE = 'mta.example.org', pathlib.Path('/srv')
# So long ago that all has expired which can: a test that depends on the true calendar fails at once.
DAY_MS = calendar.timegm((2025, 6, 2, 10, 0, 0)) * 1000
# A short host name can occur in binary data by chance, but only a real leak occurs each time.
ATTEMPTS = 5


def record(checkout, wanted, local_words):
    """No recorded file may contain one of the local words."""
    # The harness reads X400D_BUILD when it is imported.
    os.environ['X400D_BUILD'] = str(checkout / 'build')
    sys.path[0:1] = [str(HERE.parent), str(HERE.parent / 'system')]
    from conftest import World
    from harness.mta import X400D
    from upgrade import (aftn, alerts, clock, console, copies, distress_alarms, drop, drop_history,
                         drop_restored, gateway, in_flight, interface, killed, loops, monitoring, outages,
                         probation, promotion, provider, queues, reopened, replaced, reports, site_backup,
                         store, swim, swim_targets, unconfirmed, wrong_clock)

    out = HERE / subprocess.check_output([X400D, '--version'], text=True).split()[1].partition('~')[0]
    out.mkdir(exist_ok=True)
    parts = {'sqlite': store.record_sqlite, 'postgresql': store.record_postgresql,
             'promotion': promotion.record, 'killed': killed.record,
             'console': console.record, 'gateway': gateway.record, 'in-flight': in_flight.record,
             'aftn': aftn.record, 'unconfirmed': unconfirmed.record, 'probation': probation.record,
             'silence': outages.record_silence, 'not-received': outages.record_not_received,
             'looped-line': outages.record_looped_line, 'in-doubt': outages.record_in_doubt,
             'distress-alarms': distress_alarms.record, 'reopened': reopened.record, 'swim': swim.record,
             'swim-targets': swim_targets.record, 'drop': drop.record, 'drop-history': drop_history.record,
             'drop-restored': drop_restored.record, 'provider': provider.record, 'copies': copies.record,
             'monitoring': monitoring.record, 'alerts': alerts.record, 'reports': reports.record,
             'loops': loops.record, 'queues': queues.record, 'replaced': replaced.record,
             'wrong-clock': wrong_clock.record, 'site-backup': site_backup.record,
             'interface': lambda world, out: interface.record(world, out, checkout)}

    def record_part(name):
        """Returns the files that the part has written."""
        before = {path: path.stat().st_mtime_ns for path in out.iterdir()}
        shutil.rmtree(PLACE / name, ignore_errors=True)
        world = World(PLACE / name, record=False)
        world.directory.mkdir()
        try:
            with clock.set_to(DAY_MS):
                parts[name](world, out)
        except BaseException:
            world.show()
            raise
        finally:
            world.end(check=False)
        return [path for path in out.iterdir() if path.stat().st_mtime_ns != before.get(path)]

    for name in wanted or parts:
        for _ in range(ATTEMPTS):
            if not (leak := find_leak(record_part(name), local_words)):
                break
        else:
            sys.exit(leak)


def find_leak(paths, words):
    from upgrade import recording
    for path in paths:
        octets = recording.octets(path)
        in_hex = re.findall(rb'\\x((?:[0-9a-f]{2})+)', octets)  # as PostgreSQL dumps values
        octets += b' '.join(bytes.fromhex(value.decode()) for value in in_hex)
        for word in words:
            if re.search(rf'(?<![\w+]){re.escape(word)}\b'.encode(), octets):
                return f'{path} contains {word}'
    return None


def main():
    if len(sys.argv) < 2 or sys.argv[1].startswith('-'):
        sys.exit(__doc__)
    if 'RECORDING_HOST' not in os.environ:
        os.environ['RECORDING_HOST'] = socket.gethostname()
        os.execvp('unshare', ['unshare', '--mount', '--uts', '--net', sys.executable, *sys.argv])
    socket.sethostname(HOST)
    subprocess.run(['mount', '-t', 'tmpfs', 'none', PLACE], check=True)
    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
    checkout = pathlib.Path(sys.argv[1]).resolve()
    # "meson install" writes a log, and the checkout must stay as it is.
    subprocess.run(['mount', '-t', 'tmpfs', 'none', checkout / 'build/meson-logs'], check=True)
    local_words = [os.environ['RECORDING_HOST'], str(checkout), str(HERE.parents[1]), '/tmp']
    record(checkout, sys.argv[2:], local_words)


if __name__ == '__main__':
    main()
