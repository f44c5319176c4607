// SPDX-License-Identifier: Apache-2.0
// A real x400gw beside an MTA, with a stand-in for its mail server.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { freePort, freshAddress, type Mta } from './mta.ts';
import { Daemon } from './process.ts';

/** It refuses recipients that begin with "unknown", and puts off those that begin with "grey". */
function serveSmtp(client: Socket): void {
  const say = (reply: string) => client.write(`${reply}\r\n`);
  let inData = false;
  client.on('error', () => client.destroy());
  say('220 mail.example.org');
  createInterface({ input: client, crlfDelay: Infinity })
    .on('error', () => client.destroy())
    .on('line', (line) => {
      if (inData) {
        inData = line !== '.';
        if (!inData) say('250 queued as 4Xq7');
      } else if (line === 'DATA') {
        inData = true;
        say('354 go on');
      } else if (line.startsWith('RCPT TO:<unknown')) say('550 5.1.1 no such user');
      else if (line.startsWith('RCPT TO:<grey')) say('450 greylisted');
      else say('250 ok');
    });
}

export class Gateway {
  private readonly mta: Mta;
  readonly dn: Api.Dn;
  private readonly address = freshAddress();
  private readonly mailServer = createServer(serveSmtp);
  private port = 0;
  private daemon?: Daemon;

  constructor(mta: Mta) {
    this.mta = mta;
    this.dn = `${mta.base}/cn=Configuration/cn=Gateways/cn=Internet`;
  }

  /** The O/R address of name@example.org. */
  user = (name: string) => `${this.mta.space}; O=MailGate; DDA:RFC-822=${name}(a)example.org`;

  /** Before the MTA's first start. Its users are then SURNAME@x400.example.com. */
  async seed(): Promise<this> {
    const { mta } = this;
    const domain = 'x400.example.com';
    this.port = await freePort(this.address);
    mta.seed(this.dn, { domain, 'or-address': `${mta.space}; O=MailGate` });
    mta.seed(`${this.dn}/cn=Mappings/cn=ours`, { domain, 'or-prefix': `${mta.space}; O=Acme` });
    mta.seed(mta.connector({ name: 'Internet' }), {
      stack: mta.stack,
      'remote-mta-name': 'X400GW',
      'remote-hosts': [this.address],
      'remote-port': this.port,
      'address-spaces': [`${mta.space}; O=MailGate`],
    });
    return this;
  }

  async start(): Promise<this> {
    const { mta, address } = this;
    await once(this.mailServer.listen(0, address).unref(), 'listening');
    const settings = {
      lmtp: `${mta.directory}/lmtp`,
      policy: `${mta.directory}/policy`,
      state: `${mta.directory}/gateway`,
      control: mta.socket,
      smtp: `${address}:${(this.mailServer.address() as AddressInfo).port}`,
      'p1-listen': `${address}:${this.port}`,
      mta: `${mta.address}:${mta.port}`,
      'remote-mta-name': mta.mtaName,
      'remote-password': mta.password,
    };
    writeFileSync(`${mta.directory}/gateway.yaml`, JSON.stringify(settings, null, 1));
    this.daemon = new Daemon('x400gw', `${mta.directory}/gateway.yaml`);
    await this.daemon.ready(async () =>
      (await mta.api<Api.Gateway[]>('GET /v1/gateways')).some((g) => g.source === 'told'),
    );
    return this;
  }

  /** Asks about a recipient as Postfix does, and gives the answer. */
  async offer(sender: string, recipient: string): Promise<string> {
    const client = connect(`${this.mta.directory}/policy`);
    client.write(`client_address=192.0.2.7\nsender=${sender}\nrecipient=${recipient}\n\n`);
    const [answer] = (await once(client, 'data')) as [Buffer];
    client.destroy();
    return String(answer);
  }

  stop = async () => this.daemon?.end('SIGTERM');

  async kill(): Promise<void> {
    this.mailServer.close();
    await this.daemon?.end('SIGKILL');
  }
}
