// SPDX-License-Identifier: Apache-2.0
// The dialog that starts a protocol trace.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { Dialog, SelectField, TextField } from '../../ui/index.ts';
import { TRACE_RIGHTS, traceName } from './files.ts';

const BY_ADDRESS = 'address';
const MIB = 1024 * 1024;
const DURATIONS = [
  ['600', '10 minutes'],
  ['3600', '1 hour'],
  ['86400', '1 day'],
  ['604800', '7 days'],
] as const;
const SIZES = [
  ['32', '32 MiB'],
  ['256', '256 MiB'],
  ['1024', '1 GiB'],
] as const;

export function StartTraceDialog(props: {
  connector?: Api.Dn;
  onStarted: () => void;
  onClose: () => void;
}) {
  const connectors = live.connectors.value.map(
    ({ connector, name }) => [connector, `Connector ${name}`] as const,
  );
  const [subject, setSubject] = useState(props.connector ?? connectors[0]?.[0] ?? BY_ADDRESS);
  const [address, setAddress] = useState('');
  const [seconds, setSeconds] = useState<string>('3600');
  const [mebibytes, setMebibytes] = useState<string>('32');
  const byAddress = subject === BY_ADDRESS;
  async function run() {
    const body: Api.TraceRequest = {
      name: traceName(byAddress ? address : nameOf(subject)),
      ...(byAddress ? { address: address.trim() } : { connector: subject }),
      'duration-s': Number(seconds),
      'max-size': Number(mebibytes) * MIB,
    };
    await call('POST /v1/traces', { body });
    props.onStarted();
    props.onClose();
  }
  return (
    <Dialog
      title="Start a protocol trace"
      onClose={props.onClose}
      submit={{
        label: 'Start trace',
        need: TRACE_RIGHTS,
        disabled: byAddress && !address.trim() && 'Enter an IP address',
        run,
      }}
    >
      <SelectField
        label="Target"
        value={subject}
        onChange={setSubject}
        options={[...connectors, [BY_ADDRESS, 'An IP address']]}
      />
      {byAddress && (
        <TextField
          label="IP address or network"
          hint="The address of a P3 or P7 client or a remote MTA, such as 192.0.2.7 or 192.0.2.0/24"
          value={address}
          onChange={setAddress}
        />
      )}
      <SelectField label="Time limit" value={seconds} onChange={setSeconds} options={DURATIONS} />
      <SelectField label="Size limit" value={mebibytes} onChange={setMebibytes} options={SIZES} />
      <p class="dim">
        Only new connections are recorded. Passwords are masked, but addresses and message contents
        are not.
      </p>
    </Dialog>
  );
}
