# SPDX-License-Identifier: Apache-2.0
"""The clock of the whole site, which a test can advance. All our programs follow it. systemd, Postfix and the
servers outside stay in real time."""
import contextlib
import pathlib
import shutil
import struct
import subprocess
import time

from upgrade import clock

from .hosts import SHARED

JUMPS_MAX = 100_000
HEADER = JUMP = struct.Struct('qq')  # see struct jumps in site_clock.c
SLICE = 0.04  # SLICE_MS in site_clock.c
CALENDAR = [f'CLOCK_SHIFT_FILE={SHARED}/calendar', 'TZ=UTC']
FOR_COMMANDS = [*CALENDAR, f'LD_PRELOAD={SHARED}/clock.so']
FOR_DAEMONS = [*CALENDAR, f'LD_PRELOAD={SHARED}/site_clock.so:{SHARED}/clock.so', 'CLOCK_SHIFT_UPTIME=1',
               f'CLOCK_JUMPS_FILE={SHARED}/jumps']


class SiteClock(clock.Calendar):
    """Create it before the site's first host."""

    def __init__(self, site):
        shared = site.software.shared
        self.jumps_file, self.jump_count = shared / 'jumps', 0
        self.are_services_behind = False
        self.jumps_file.write_bytes(bytes(JUMPS_MAX * JUMP.size))
        super().__init__(shared / 'calendar')
        shutil.copy(f'{clock.library().name}/clock.so', shared)
        subprocess.run(['cc', '-D_GNU_SOURCE', '-shared', '-fPIC', '-o', shared / 'site_clock.so',
                        pathlib.Path(__file__).with_suffix('.c')], check=True)
        for file in shared.iterdir():
            file.chmod(0o755)
        for unit in list(site.software.tree.rglob('systemd/system/x400*.service')):
            variables = FOR_COMMANDS if 'Type=oneshot' in unit.read_text() else FOR_DAEMONS
            unit.with_suffix('.service.d').mkdir()
            # In real time, the periodic jobs start so often that systemd would refuse them.
            (unit.with_suffix('.service.d') / 'clock.conf').write_text(
                f'[Unit]\nStartLimitIntervalSec=0\n[Service]\nEnvironment={" ".join(variables)}\n')
        for agent in site.software.tree.rglob('resource.d/x400d/x400d'):  # It starts x400d without systemd.
            script = agent.read_text()
            assert script.count(' setsid ') == 1
            agent.write_text(script.replace(' setsid ', f' setsid env {" ".join(FOR_DAEMONS)} '))
        for timer in list(site.software.tree.rglob('systemd/system/x400*.timer')):
            # The timers must not fire in real time, in the middle of a jump or a reboot.
            timer.with_suffix('.timer.d').mkdir()
            (timer.with_suffix('.timer.d') / 'clock.conf').write_text(
                '[Timer]\nOnCalendar=\nOnCalendar=2199-01-01\n')
        site.environment, site.now = FOR_COMMANDS, self.now

    def write(self, offset, data):
        with open(self.jumps_file, 'r+b', buffering=0) as file:
            file.seek(offset)
            file.write(data)

    def write_header(self):
        self.write(0, HEADER.pack(self.jump_count, self.are_services_behind))

    def move(self, part, seconds):
        super().move(part, seconds)
        self.write(HEADER.size + self.jump_count * JUMP.size, JUMP.pack(time.time_ns(), self.shift))
        self.jump_count += 1
        self.write_header()
        self.moved = self.now()

    @contextlib.contextmanager
    def advancing(self, seconds):
        """Within this context, x400d answers requests at the new time, but keeps postponing its timers by a
        second. That last second passes at the end."""
        self.are_services_behind = True
        self.write_header()
        self.advance(seconds - 1)
        try:
            yield
        finally:
            self.are_services_behind = False
            self.write_header()
            self.advance(1)
