// SPDX-License-Identifier: Apache-2.0
// What an entry of a host list means to x400d, which resolves the names.
import { useEffect, useState } from 'preact/hooks';
import { call } from '../../../api.ts';
import { live } from '../../../live.ts';
import { useApi, useLoad } from '../../../resource.ts';
import { may } from '../../../session.ts';
import { State, Text } from '../../../ui/index.ts';

/** So that the name server is not asked for every key. */
const TYPING_MS = 700;

const isName = (host: string) => !/^[\d.]*$|[:/]/.test(host);

/** The saved names of a connector that runs here; undefined until x400d has answered. */
export function useHostNames(dn = '', saved: readonly string[]): Api.HostName[] | undefined {
  const asked = dn in live.connectorsByDn.peek() && saved.some(isName);
  const { data, error } = useApi('GET /v1/connectors{dn}/names', asked ? { path: { dn } } : null, {
    every: 3000,
    on: [live.revision.value],
  });
  return data ?? (asked && !error ? undefined : []);
}

function Resolution({ addresses = [], error }: Partial<Api.HostName>) {
  const all = addresses.join(', ');
  if (!error)
    return all ? <State tone="ok">Resolves to {all}</State> : <State tone="busy">Resolving…</State>;
  return (
    <State tone={all ? 'warn' : 'bad'}>
      <Text>{`Does not resolve: ${error}${all && `; still using ${all}`}`}</Text>
    </State>
  );
}

/** Draw it with `name` as its key. */
function Lookup({ name }: { name: string }) {
  const [typed, setTyped] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setTyped(true), TYPING_MS);
    return () => clearTimeout(timer);
  }, []);
  const { data, error } = useLoad(typed ? name : null, (signal) =>
    call('POST /v1/resolve', { query: { name }, signal }),
  );
  if (error?.status === 400) return <State tone="bad">This is not a valid host name</State>;
  return error ? <Text>{`Lookup failed: ${error.message}`}</Text> : <Resolution {...data} />;
}

export function HostNote({ host, known }: { host: string; known?: Api.HostName[] }) {
  if (host.includes('/')) return <small>Inbound only</small>;
  if (!isName(host)) return null;
  const inUse = known?.find(({ name }) => name === host);
  return (
    <small class="directory-resolution" role="status">
      {inUse || !known ? (
        <Resolution {...inUse} />
      ) : (
        may('configure') && <Lookup key={host} name={host} />
      )}
    </small>
  );
}
