#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""record.py CHECKOUT [PART...]: writes down what a release stored and promised; see README.md.

CHECKOUT is a checkout of that release, built in its directory "build". Run it as root.
The parts are sqlite, postgresql, promotion, killed, console, gateway, in-flight, aftn, unconfirmed,
probation, silence, not-received, looped-line, in-doubt, distress-alarms, swim, swim-targets, drop,
drop-history, drop-restored, provider, monitoring, alerts, reports, loops, site-backup and interface.
The default is all."""
import calendar
import os
import pathlib
import re
import socket
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
# Stores, events and certificates name their host and their files, so these exist for the recording only.
HOST, PLACE = 'mta.example.org', pathlib.Path('/srv')
# So long ago that all has expired which can: a test that depends on the true calendar fails at once.
DAY_MS = calendar.timegm((2025, 6, 2, 10, 0, 0)) * 1000


def record(checkout, wanted):
    """The harness reads X400D_BUILD when it is imported."""
    os.environ['X400D_BUILD'] = str(checkout / 'build')
    sys.path[0:1] = [str(HERE.parent), str(HERE.parent / 'system')]
    from conftest import World
    from harness.mta import X400D
    from upgrade import (aftn, alerts, clock, console, distress_alarms, drop, drop_history, drop_restored,
                         gateway, in_flight, interface, killed, loops, monitoring, outages, probation,
                         promotion, provider, reports, site_backup, store, swim, swim_targets, unconfirmed)

    out = HERE / subprocess.check_output([X400D, '--version'], text=True).split()[1].partition('~')[0]
    out.mkdir(exist_ok=True)
    parts = {'sqlite': store.record_sqlite, 'postgresql': store.record_postgresql,
             'promotion': promotion.record, 'killed': killed.record,
             'console': console.record, 'gateway': gateway.record, 'in-flight': in_flight.record,
             'aftn': aftn.record, 'unconfirmed': unconfirmed.record, 'probation': probation.record,
             'silence': outages.record_silence, 'not-received': outages.record_not_received,
             'looped-line': outages.record_looped_line, 'in-doubt': outages.record_in_doubt,
             'distress-alarms': distress_alarms.record, 'swim': swim.record,
             'swim-targets': swim_targets.record, 'drop': drop.record, 'drop-history': drop_history.record,
             'drop-restored': drop_restored.record, 'provider': provider.record,
             'monitoring': monitoring.record, 'alerts': alerts.record, 'reports': reports.record,
             'loops': loops.record, 'site-backup': site_backup.record,
             'interface': lambda world, out: interface.record(world, out, checkout)}
    for name in wanted or parts:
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
    return out


def check_neutral(out, words):
    from upgrade import recording
    for path in out.iterdir():
        octets = recording.octets(path)
        in_hex = re.findall(rb'\\x((?:[0-9a-f]{2})+)', octets)  # as PostgreSQL dumps values
        octets += b' '.join(bytes.fromhex(value.decode()) for value in in_hex)
        for word in words:
            if re.search(rf'(?<![\w+]){re.escape(word)}\b'.encode(), octets):
                sys.exit(f'{path} contains {word}')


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
    out = record(checkout, sys.argv[2:])
    check_neutral(out, [os.environ['RECORDING_HOST'], str(checkout), str(HERE.parents[1]), '/tmp'])


if __name__ == '__main__':
    main()
