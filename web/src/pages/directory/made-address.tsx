// SPDX-License-Identifier: Apache-2.0
// Shows the address that x400d would make of the name of a new mailbox or list, while it is typed.
import { call } from '../../api.ts';
import { useLoad, useSettled } from '../../resource.ts';
import { whyNot } from '../../session.ts';
import { Button, Text } from '../../ui/index.ts';

/** Until a name is typed, this one shows what the addresses of the site look like. */
const SAMPLE = 'Firstname Surname';

export const getsAddressFromName = (className: string): boolean =>
  ['mailbox', 'list'].includes(className);

/** A dry run gives the address. undefined: x400d makes none of this name, or has not answered yet. */
export function useMadeAddress(
  className: string,
  site: Api.Dn | undefined,
  typed: string,
): string | undefined {
  const name = useSettled(typed || (className === 'list' ? 'Name' : SAMPLE));
  const asks = getsAddressFromName(className) && !whyNot('configure');
  const { data, error } = useLoad(asks ? `${site} ${name}` : null, (signal) =>
    call('POST /v1/objects', {
      query: { 'dry-run': true },
      body: { class: className, name, site },
      signal,
    }),
  );
  const addresses = error ? undefined : data?.changes[0]?.attributes.addresses?.to;
  return (addresses as string[] | undefined)?.[0];
}

export function MadeAddress({ address, onEdit }: { address: string; onEdit?: () => void }) {
  return (
    <p class="row">
      <span>
        <span class="dim">The address will be </span>
        <Text>{address}</Text>
      </span>
      {onEdit && (
        <Button small onClick={onEdit}>
          Edit address
        </Button>
      )}
    </p>
  );
}
