// SPDX-License-Identifier: Apache-2.0
// The MTAs, consoles and browsers of a test.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { BrowserContext } from 'playwright-core';
import { newProfile } from './browser.ts';
import { AdminConsole } from './console.ts';
import { startDatabase, type Database } from './database.ts';
import { AftnGateway } from './aftn.ts';
import { Gateway } from './gateway.ts';
import { freePort, freshAddress, Mta, PASSWORD, type ACCOUNTS, type Attributes } from './mta.ts';
import { Operator } from './operator.ts';
import { until } from './process.ts';

export class World {
  readonly directory = mkdtempSync(`${tmpdir()}/x400-`);
  readonly acts: string[] = [];
  readonly faults: string[] = [];
  readonly profiles: BrowserContext[] = [];
  private daemons: (Mta | AdminConsole | Database | Gateway | AftnGateway)[] = [];

  /** Not started yet. It has the mailboxes ann and bob, and ACCOUNTS. */
  async mta(name: string): Promise<Mta> {
    const address = freshAddress();
    const mta = new Mta(name, `${this.directory}/${address}`, address, await freePort(address));
    this.daemons.push(mta);
    return mta;
  }

  /** London with a running gateway to the Internet, and a console. */
  async gateway() {
    const london = await this.mta('London');
    const gateway = await new Gateway(london).seed();
    this.daemons.push(gateway);
    await london.start();
    await gateway.start();
    return { london, gateway, admin: await this.console(london) };
  }

  /** An MTA with a gateway to the AFTN. */
  async aftn({ withSpare = false, checkInterval = 0 } = {}) {
    const london = await this.mta('London');
    const gateway = await new AftnGateway(london, 'G1', 'IUTAYFYG').seed();
    const spare = new AftnGateway(london, 'G2', 'IUTAYFYH');
    if (withSpare) await spare.seed();
    this.daemons.push(gateway, spare);
    await london.start();
    await gateway.start(checkInterval);
    if (withSpare) await spare.start();
    return { mta: london, gateway, spare, admin: await this.console(london) };
  }

  /** An empty one, for several nodes to share. */
  async database(): Promise<Database> {
    const database = await startDatabase();
    this.daemons.push(database);
    return database;
  }

  /** Started, with these keys of admin.yaml. Each of the peers gets a console too; nodes have theirs. */
  async console(
    mta: Mta,
    {
      peers = [],
      nodes = [],
      ...settings
    }: Attributes & { peers?: Mta[]; nodes?: Attributes[] } = {},
  ): Promise<AdminConsole> {
    const far = await Promise.all(peers.map((peer) => this.console(peer, { tls: true })));
    const known = [
      ...far.map(({ mta, url, certificate }) => ({ name: mta.mtaName, url, certificate })),
      ...nodes,
    ];
    const near = new AdminConsole(mta, { ...settings, ...(known.length && { peers: known }) });
    this.daemons.push(near);
    await near.start();
    for (const peer of peers) {
      await peer.api(`PUT /v1/objects${peer.account(mta.name)}`, {
        certificates: near.fingerprint(),
      });
    }
    return near;
  }

  /** London runs, with a console and these changes to its connector; Paris is yet to be started. */
  async pair(toParis: Attributes = {}) {
    const [london, paris] = [await this.mta('London'), await this.mta('Paris')];
    paris.connect(london);
    await london.connect(paris, toParis).start();
    return { london, paris, admin: await this.console(london) };
  }

  /** A new browser, with nothing loaded. */
  async visitor(admin: AdminConsole): Promise<Operator> {
    const profile = await newProfile(admin.url, this.faults);
    this.profiles.push(profile);
    return new Operator(await profile.newPage(), this.acts);
  }

  /** A new browser that is signed in; no act. */
  async signIn(
    admin: AdminConsole,
    name: keyof typeof ACCOUNTS = 'ada',
    path = '/now',
  ): Promise<Operator> {
    const operator = await this.visitor(admin);
    const { request } = operator.page;
    await until('x400-admin takes the password', async () => {
      const answer = await request.post('/session', {
        data: { name, password: PASSWORD },
        headers: { 'X-X400': '1', Origin: admin.url },
      });
      if (!answer.ok() && answer.status() !== 503) throw new Error(await answer.text());
      return answer.ok();
    });
    return operator.open(path);
  }

  /** What was done so far only led to where the task starts. */
  startCounting(): void {
    this.acts.length = 0;
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.profiles.map((profile) => profile.close()));
    await Promise.all(this.daemons.map((daemon) => daemon.kill()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}
