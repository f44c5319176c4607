// SPDX-License-Identifier: Apache-2.0
// One Chromium for all tests of a file.
import { existsSync } from 'node:fs';
import { chromium, type Browser, type BrowserContext } from 'playwright-core';
import { WAIT } from './process.ts';

let browser: Promise<Browser> | undefined;

/** The same engine without a window's tabs and bars, which would be built anew for each profile. */
const PROGRAM = 'chromium-headless-shell';

function launch(): Promise<Browser> {
  const onPath = process.env.PATH?.split(':').map((directory) => `${directory}/${PROGRAM}`);
  return chromium.launch({
    executablePath: process.env.CHROMIUM ?? onPath?.find(existsSync),
    // No name resolves and no address but loopback, so nothing can leave the machine.
    args: [
      '--disable-gpu',
      '--disable-quic',
      '--disable-lcd-text',
      '--no-proxy-server',
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*',
    ],
  });
}

export async function closeBrowser(): Promise<void> {
  await (await browser)?.close();
  browser = undefined;
}

/** A browser profile of its own. What no page may ever do is added to `faults`. */
export async function newProfile(origin: string, faults: string[]): Promise<BrowserContext> {
  const context = await (
    await (browser ??= launch())
  ).newContext({
    baseURL: origin,
    viewport: { width: 1024, height: 768 },
    ignoreHTTPSErrors: true,
    locale: 'en-GB',
    timezoneId: 'Europe/Paris',
    reducedMotion: 'reduce',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  context.setDefaultTimeout(WAIT);
  context.on('weberror', (event) =>
    faults.push(`page error: ${event.error().stack || event.error().message}`),
  );
  context.on('request', (request) => {
    if (new URL(request.url()).origin !== origin) faults.push(`other host: ${request.url()}`);
  });
  await context.addInitScript(() =>
    addEventListener('securitypolicyviolation', (event) => {
      throw new Error(`CSP: ${event.violatedDirective} ${event.blockedURI}`);
    }),
  );
  return context;
}
