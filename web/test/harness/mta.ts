// SPDX-License-Identifier: Apache-2.0
// A real x400d with its own loopback address, store and socket.
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { userInfo } from 'node:os';
import { text } from 'node:stream/consumers';
import { Daemon, run } from './process.ts';

export type Attributes = Record<string, unknown>;

export const PASSWORD = 'correct horse';
/** SHA-512 crypt, which costs less time than yescrypt. */
const PASSWORD_HASH =
  '$6$tests$NK9nVKc1TdpItMSObKjnYSHgeRyIxFKuqmD0QzldBr3UdU6.LyPPow8nWaw/LPeWNI1/SaPAZkZzR1Ko46OSK0';

export const ACCOUNTS = {
  ada: { role: 'administrator', contents: true },
  alan: { role: 'administrator', contents: false },
  otto: { role: 'operator', contents: true },
  vera: { role: 'viewer', contents: false },
};

const COUNTRIES: Record<string, string> = {
  Paris: 'FR',
  Berne: 'CH',
  Madrid: 'ES',
  Rome: 'IT',
  Oslo: 'NO',
};
const QUICK = { 'open-interval': 1, 'transfer-interval': 1, 'recovery-timeout': 1 };

let hosts = 0;
/** Each run has a network of its own, so that runs can be side by side. */
export function freshAddress(): string {
  hosts++;
  return `127.${250 + Math.floor(hosts / 200)}.${process.pid % 256}.${1 + (hosts % 200)}`;
}

export async function freePort(address: string): Promise<number> {
  const server = createServer().listen(0, address);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

export interface Load {
  to: string;
  count: number;
  from?: string;
  priority?: Api.Priority | 'mixed';
  size?: string;
  reports?: 'none' | 'non-delivery' | 'all';
}

export class Mta {
  readonly name: string;
  readonly directory: string;
  readonly address: string;
  readonly port: number;
  readonly mtaName: string;
  readonly password = 'secret';
  readonly country: string;
  readonly base: Api.Dn;
  readonly server: Api.Dn;
  readonly stack: Api.Dn;
  readonly space: string;
  readonly socket: string;
  /** The site file of the first start. */
  objects: Record<Api.Dn, Attributes> = { '/o=Acme': {} };
  /** Further environment variables for x400d. */
  environment: Record<string, string> = {};
  private daemon?: Daemon;
  private loadAddress?: string;

  constructor(name: string, directory: string, address: string, port: number) {
    this.name = name;
    this.directory = directory;
    this.address = address;
    this.port = port;
    mkdirSync(directory);
    this.mtaName = name.toUpperCase();
    this.country = COUNTRIES[name] ?? 'GB';
    this.base = `/o=Acme/ou=${name}`;
    this.server = `${this.base}/cn=Configuration/cn=Servers/cn=${this.mtaName}`;
    this.stack = `${this.server}/cn=TCP`;
    this.space = `C=${this.country}; A= ; P=${this.mtaName}`;
    this.socket = `${directory}/control`;
    this.seed(this.base, { gdi: { country: this.country, admd: ' ', prmd: this.mtaName } });
    this.seed(this.server, { 'mta-name': this.mtaName, 'mta-password': this.password });
    this.seed(this.stack, { 'local-addresses': [address], port });
    for (const user of ['ann', 'bob'])
      this.seed(this.mailbox(user), { addresses: [this.user(user)] });
    for (const [who, account] of Object.entries(ACCOUNTS)) {
      this.seed(this.account(who), { ...account, 'password-hash': PASSWORD_HASH });
    }
  }

  connector = (other: { name: string }) =>
    `${this.base}/cn=Configuration/cn=Connections/cn=to ${other.name}`;
  mailbox = (user: string) => `${this.base}/cn=Recipients/cn=${user}`;
  account = (name: string) => `/o=Acme/cn=Administrators/cn=${name}`;
  /** An O/R address. */
  user = (surname: string) => `/S=${surname}/O=Acme/PRMD=${this.mtaName}/ADMD= /C=${this.country}/`;

  /** Before the first start: adds an object, or attributes to it. */
  seed(dn: Api.Dn, attributes: Attributes): this {
    this.objects[dn] = { ...this.objects[dn], ...attributes };
    return this;
  }

  /** Before the first start: the connector "to OTHER". */
  connect(other: Mta, changes: Attributes = {}): this {
    return this.seed(this.connector(other), {
      stack: this.stack,
      'remote-mta-name': other.mtaName,
      'remote-mta-password': other.password,
      'remote-hosts': [other.address],
      'remote-port': other.port,
      'address-spaces': [other.space],
      ...QUICK,
      ...changes,
    });
  }

  /** Starting again as another node is what a cluster does when it switches. */
  async start(node = 'node-a', store = `${this.directory}/store`): Promise<this> {
    const { directory, socket, objects } = this;
    const seed = `${directory}/site.yaml`;
    const settings = {
      'node-name': node,
      store,
      socket,
      seed,
      'admin-user': userInfo().username,
      log: [{ to: 'stderr', level: 'warning' }],
    };
    writeFileSync(seed, JSON.stringify({ objects }, null, 1));
    writeFileSync(`${directory}/node.yaml`, JSON.stringify(settings, null, 1));
    this.daemon = new Daemon('x400d', `${directory}/node.yaml`, this.environment);
    await this.daemon.ready(() => this.api('GET /v1/status').catch(() => null));
    return this;
  }

  stop = async () => this.daemon?.end('SIGTERM');
  kill = async () => this.daemon?.end('SIGKILL');

  /** `api<Api.Status>('GET /v1/status')` on the control socket; a refusal throws. */
  async api<T = unknown>(
    line: string,
    body?: unknown,
    headers: Record<string, string> = {},
  ): Promise<T> {
    const [method, ...path] = line.split(' ');
    const sent = request({
      socketPath: this.socket,
      agent: false,
      method,
      path: path.join(' ').replace(/[^!-~]+/g, encodeURIComponent),
      headers: { 'Content-Type': 'application/json', ...headers },
    }).end(JSON.stringify(body));
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    const answer = await text(response);
    if ((response.statusCode ?? 0) >= 300)
      throw new Error(`${line}: ${response.statusCode} ${answer}`);
    return JSON.parse(answer) as T;
  }

  /** x400ctl --json */
  async ctl<T = unknown>(...args: (string | number)[]): Promise<T> {
    return JSON.parse(
      (await run('x400ctl', ['--socket', this.socket, '--json', ...args])) || 'null',
    ) as T;
  }

  /** Submits a message from ann, with more options of x400ctl send; gives its MTS identifier. */
  async send(to: string, subject = 'Lunch', ...more: string[]): Promise<string> {
    const args = [
      '--from',
      this.user('ann'),
      '--to',
      to,
      '--subject',
      subject,
      '--text',
      'At noon?',
    ];
    return (await this.ctl<{ 'mts-id': string }>('send', ...args, ...more))['mts-id'];
  }

  /** Messages by x400load. They come in over the connector "to Load", where their reports wait. */
  async fill({
    to,
    count,
    from = '/S=Smith/PRMD=LOAD/ADMD= /C=GB/',
    ...options
  }: Load): Promise<void> {
    if (!this.loadAddress) {
      this.loadAddress = freshAddress();
      await this.api(`PUT /v1/objects${this.connector({ name: 'Load' })}`, {
        stack: this.stack,
        'remote-mta-name': 'LOAD',
        'remote-hosts': [this.loadAddress],
        'address-spaces': ['C=GB; A= ; P=LOAD'],
        schedule: 'remote-initiated',
        'two-way-alternate': true,
      });
    }
    const all = {
      to: `${this.address}:${this.port}`,
      from: this.loadAddress,
      recipient: to,
      originator: from,
      messages: count,
      associations: Math.min(8, Math.ceil(count / 100)),
      wait: 300,
      ...options,
    };
    await run(
      'x400load',
      Object.entries(all).flatMap(([name, value]) => [`--${name}`, value]),
    );
  }
}
