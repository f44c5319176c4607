// SPDX-License-Identifier: Apache-2.0
// The dialog that adds the address of a rejected partner to its connector.
import { nameOf } from '../../format.ts';
import { shellCommand } from '../../text.ts';
import { Notice } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { Review } from '../changes/review.tsx';

interface AddHostProps {
  dn: Api.Dn;
  host: string;
  /** Whether the remote MTA gave the partner's name and password. */
  authenticated: boolean;
  onClose: () => void;
}

export function AddHostDialog({ dn, host, authenticated, onClose }: AddHostProps) {
  return (
    <Review
      title={`Add ${host} to “${nameOf(dn)}”`}
      nothing="This address is already listed"
      command={shellCommand(['x400ctl', 'set', dn, `remote-hosts+=${host}`])}
      change={changeOf('PATCH /v1/objects{dn}', {
        path: { dn },
        body: { 'remote-hosts+': [host] },
      })}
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
