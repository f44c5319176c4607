// SPDX-License-Identifier: Apache-2.0
// A real x400aftn beside an MTA. Its channel is two folders, so the test is the centre.
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { freePort, freshAddress, type Mta } from './mta.ts';
import { Daemon } from './process.ts';

export class AftnGateway {
  private readonly mta: Mta;
  private readonly name: string;
  private readonly letters: string;
  private readonly address = freshAddress();
  private port = 0;
  private number = 0;
  private daemon?: Daemon;

  constructor(mta: Mta, name: string, letters: string) {
    this.mta = mta;
    this.name = name;
    this.letters = letters;
  }

  private get directory(): string {
    return `${this.mta.directory}/${this.name}`;
  }

  /** Before the MTA's first start. IUTAMHAA is then a mailbox, and BA... is in the AFTN. */
  async seed(): Promise<this> {
    const { mta } = this;
    const configuration = `${mta.base}/cn=Configuration`;
    const own = (name: string) => `${mta.space}; O=Centre; S=${name}`;
    this.port = await freePort(this.address);
    for (const name of ['control', 'tower'])
      mta.seed(`${mta.base}/cn=Recipients/cn=${name}`, { addresses: [own(name)] });
    mta.seed(`${configuration}/cn=AFTN Gateways/cn=${this.name}`, {
      'aftn-address': this.letters,
      'control-position': own('control'),
    });
    mta.seed(`${configuration}/cn=AFTN Tables/cn=first`, {
      domains: ['BA;XX;ICAO;AFTNLAND;XF'],
      users: [`IUTAMHAA;${own('tower')}`],
    });
    mta.seed(mta.connector({ name: this.name }), {
      stack: mta.stack,
      'remote-mta-name': this.name,
      'remote-hosts': [this.address],
      'remote-port': this.port,
      'address-spaces': ['C=XX; A=ICAO; P=AFTNLAND'],
    });
    return this;
  }

  async start(checkInterval = 0): Promise<this> {
    const { mta } = this;
    const settings = {
      state: `${this.directory}/aftn`,
      gateway: this.name,
      'mta-name': this.name,
      control: mta.socket,
      'files-in': `${this.directory}/in`,
      'files-out': `${this.directory}/out`,
      'circuit-in': 'BIA',
      'circuit-out': 'IBA',
      'centre-address': 'BAAAYFYX',
      'check-interval': checkInterval,
      'check-tolerance': 0,
      'p1-listen': `${this.address}:${this.port}`,
      mta: `${mta.address}:${mta.port}`,
      'remote-mta-name': mta.mtaName,
      'remote-password': mta.password,
    };
    mkdirSync(settings['files-in'], { recursive: true });
    mkdirSync(settings['files-out']);
    writeFileSync(`${this.directory}/aftn.yaml`, JSON.stringify(settings, null, 1));
    this.daemon = new Daemon('x400aftn', `${this.directory}/aftn.yaml`);
    await this.daemon.ready(async () =>
      (await mta.api<Api.Gateway[]>('GET /v1/aftn/channels')).some(
        (g) => g.name === this.name && g.channel?.state === 'up',
      ),
    );
    return this;
  }

  /** As the centre: `arrive('GG IUTAMHAA', '181030 BAAAFTAA', 'TEXT')`. */
  arrive(address: string, origin: string, text: string): void {
    const id = `BIA${String(++this.number).padStart(4, '0')}`;
    const draft = `${this.directory}/draft`;
    writeFileSync(draft, `\x01${id}\r\n${address}\r\n${origin}\r\n\x02${text}\r\n\v\x03`);
    renameSync(draft, `${this.directory}/in/${id}`);
  }

  /** All that has gone to the centre. */
  sent(): string {
    const folder = `${this.directory}/out`;
    return readdirSync(folder)
      .filter((name) => /^\d+\.aftn$/.test(name))
      .map((name) => readFileSync(`${folder}/${name}`, 'latin1'))
      .join('');
  }

  async kill(): Promise<void> {
    await this.daemon?.end('SIGKILL');
  }
}
