// SPDX-License-Identifier: Apache-2.0
// Lets an MTA run in the past, with the clock library of the upgrade tests.
import { execFileSync } from 'node:child_process';
import { endianness } from 'node:os';
import { writeFileSync } from 'node:fs';
import type { Mta } from './mta.ts';
import { until } from './process.ts';

/** The tests run in web/test. */
const SOURCE = '../../tests/upgrade/clock.c';
/** The library reads three numbers of 64 bits. The first is the shift in seconds. */
const FILE_SIZE = 24;

export class Calendar {
  private mta: Mta;
  private file: string;

  /** Create it before the MTA starts, which then happens `ageSeconds` ago. */
  constructor(mta: Mta, ageSeconds: number) {
    this.mta = mta;
    const library = `${mta.directory}/clock.so`;
    execFileSync('cc', ['-D_GNU_SOURCE', '-shared', '-fPIC', '-o', library, SOURCE]);
    this.file = `${mta.directory}/calendar`;
    writeFileSync(this.file, Buffer.alloc(FILE_SIZE));
    this.write(ageSeconds);
    // The uptime advances with the calendar, so x400d sees no jump of the clock.
    mta.environment = { LD_PRELOAD: library, CLOCK_SHIFT_FILE: this.file, CLOCK_SHIFT_UPTIME: '1' };
  }

  private write(ageSeconds: number) {
    const shift = Buffer.alloc(8);
    shift[endianness() === 'LE' ? 'writeBigInt64LE' : 'writeBigInt64BE'](BigInt(-ageSeconds));
    writeFileSync(this.file, shift, { flag: 'r+' }); // x400d has mapped the file
  }

  /** Time passes until it is `ageSeconds` ago. */
  async advanceTo(ageSeconds: number): Promise<void> {
    const wanted = Date.now() - ageSeconds * 1000;
    this.write(ageSeconds);
    await until('x400d has the new time', async () => {
      const status = await this.mta.api<Api.Status>('GET /v1/status').catch(() => null);
      return status && status['now-ms'] >= wanted;
    });
  }
}
