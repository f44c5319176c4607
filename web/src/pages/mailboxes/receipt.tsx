// SPDX-License-Identifier: Apache-2.0
// The receipt that a message requests, or has got.
import { call } from '../../api.ts';
import { Button, Time } from '../../ui/index.ts';
import { CHANGE } from './entry-actions.tsx';

export function Receipt(props: {
  dn: Api.Dn;
  id: Api.Id;
  receipt: Api.Receipt;
  onChange: () => void;
}) {
  const { dn, id, receipt, onChange } = props;
  const sent = receipt['sent-ms'];
  const confirm = () =>
    call('POST /v1/mailboxes{dn}/{id}/receipt', { path: { dn, id } }).finally(onChange);
  return (
    <div class="row" role="status">
      {sent ? (
        <span>
          Receipt sent{receipt.automatic && ' automatically by a mailbox rule'}: <Time ms={sent} />
        </span>
      ) : receipt.automatic ? (
        <span>
          The originator requested a receipt. Marking the message as read sends one on behalf of the
          mailbox owner.
        </span>
      ) : (
        <>
          <span>The originator requested a receipt.</span>
          <Button need={CHANGE} onClick={confirm}>
            Confirm receipt
          </Button>
        </>
      )}
    </div>
  );
}
