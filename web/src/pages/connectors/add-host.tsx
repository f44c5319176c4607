// SPDX-License-Identifier: Apache-2.0
// The dialog that adds the address of a rejected partner to its connector.
import { call } from '../../api';
import { nameOf, type Query } from '../../format';
import { shellCommand } from '../../text';
import { Notice } from '../../ui';
import { ifMatch, Review } from '../changes/review';
import { ownValues } from '../directory/values';

interface AddHostProps {
  dn: Api.Dn;
  host: string;
  /** Whether the remote MTA gave the partner's name and password. */
  authenticated: boolean;
  onClose: () => void;
}

export function AddHostDialog({ dn, host, authenticated, onClose }: AddHostProps) {
  // The list is read again for each request, so that a colleague's change to it is kept.
  async function change(query: Query) {
    const object = await call('GET /v1/objects{dn}', { path: { dn } });
    const hosts = (ownValues(object)['remote-hosts'] ?? []) as string[];
    return call('PATCH /v1/objects{dn}', {
      path: { dn },
      query,
      body: { 'remote-hosts': [...new Set([...hosts, host])] },
      headers: ifMatch(object.revision),
    });
  }
  return (
    <Review
      title={`Add ${host} to “${nameOf(dn)}”`}
      nothing="This address is already listed"
      command={shellCommand(['x400ctl', 'set', dn, `remote-hosts+=${host}`])}
      change={change}
      onClose={onClose}
    >
      {!authenticated && (
        <Notice tone="warn">
          The remote MTA was not authenticated. Ask the partner to confirm this address first.
        </Notice>
      )}
      <p>The connector will accept inbound connections from this address, but not connect to it.</p>
    </Review>
  );
}
