// SPDX-License-Identifier: Apache-2.0
// A real x400-admin.
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import type { Attributes, Mta } from './mta.ts';
import { BUILD, Daemon } from './process.ts';

export class AdminConsole {
  readonly mta: Mta;
  private settings: Attributes;
  /** Without a slash at the end. It stays the same after a restart. */
  url = '';
  readonly state: string;
  readonly configuration: string;
  readonly certificate: string;
  private daemon?: Daemon;

  constructor(mta: Mta, settings: Attributes) {
    this.mta = mta;
    this.settings = settings;
    this.state = mkdtempSync(`${mta.directory}/admin-`);
    this.configuration = `${this.state}.yaml`;
    this.certificate = `${this.state}/certificate.pem`;
  }

  async start(): Promise<this> {
    const settings = {
      listen: [this.url ? new URL(this.url).host : `${this.mta.address}:0`],
      control: this.mta.socket,
      state: this.state,
      page: `${BUILD}/web/page`,
      tls: false,
      ...this.settings,
    };
    writeFileSync(this.configuration, JSON.stringify(settings, null, 1));
    const daemon = (this.daemon = new Daemon('x400-admin', this.configuration));
    this.url = await daemon.ready(
      () => /listening on (https?:\/\/[\d.]+:\d+)\D/.exec(daemon.output)?.[1],
    );
    return this;
  }

  stop = async () => this.daemon?.end('SIGTERM');
  kill = async () => this.daemon?.end('SIGKILL');
  fingerprint = () => new X509Certificate(readFileSync(this.certificate)).fingerprint256;
}
